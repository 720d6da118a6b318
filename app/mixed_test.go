package app

import (
	"context"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
	"github.com/nacre-server/nacre/server/domain/draft/draftpb"
)

// recordingJournal is a journal that only remembers the last command.
type recordingJournal struct{ body []byte }

func (l *recordingJournal) Submit(_ context.Context, cmd journal.Command) (journal.Result, error) {
	l.body = cmd.Body
	return journal.Result{Outcome: config.Outcome{}}, nil
}

// TestOlderNodesGetOnlyWhatTheyUnderstand submits commands that use every field added since the first release.
func TestOlderNodesGetOnlyWhatTheyUnderstand(t *testing.T) {
	attributes := func(owner *string, kept config.Fields) *configpb.Attributes {
		return &configpb.Attributes{Type: "text", Owner: owner, Kept: uint32(kept)}
	}
	for name, c := range map[string]struct{ sent, want proto.Message }{
		"publish":        {&configpb.Publish{Attributes: attributes(nil, config.FieldDesc)}, &configpb.Publish{Attributes: attributes(nil, 0)}},
		"owner":          {&configpb.Publish{Attributes: attributes(proto.String("team-a"), 0)}, nil},
		"no owner":       {&configpb.Publish{Attributes: attributes(proto.String(""), 0)}, &configpb.Publish{Attributes: attributes(nil, 0)}},
		"owner in batch": {&configpb.PublishMany{Items: []*configpb.Publish{{}, {Attributes: attributes(proto.String("team-a"), 0)}}}, nil},
		"change set":     {&configpb.ChangeSet{Items: []*configpb.ChangeSet_Item{{}}}, nil},
		"age of history": {&configpb.TrimHistory{BeforeMs: 7, RanMs: 5, Marks: []int64{1, 2}}, &configpb.TrimHistory{BeforeMs: 7}},
		"single sign-on": {&authpb.Admit{Hash: "h", RolesKept: "timeout"}, &authpb.Admit{Hash: "h"}},
		"LDAP user":      {&authpb.SyncUser{Name: "LDAP_anna"}, nil},
		"draft":          {&draftpb.Save{Type: "text", Owner: "team-a"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			for _, older := range []string{"", "10.0.0.2:8848"} {
				last, sent, want := &recordingJournal{}, proto.Clone(c.sent), c.want
				if older == "" {
					want = c.sent
				}
				j := journal.Mixed{Journal: last, Older: func() string { return older }}
				_, err := journal.SubmitMessage[config.Outcome](t.Context(), j, time.Second, config.KindPublish, sent)
				if want == nil {
					if last.body != nil || fault.KindOf(err) != fault.Unavailable || !strings.Contains(err.Error(), older) {
						t.Errorf("with older nodes: %v", err)
					}
					continue
				}
				got := want.ProtoReflect().New().Interface()
				if err := proto.Unmarshal(last.body, got); err != nil || !proto.Equal(got, want) {
					t.Errorf("with older nodes %q: sent %v, want %v", older, got, want)
				}
			}
		})
	}
}
