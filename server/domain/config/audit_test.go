package config

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
)

// TestPublishAuditRecordMatchesFullDecode compares the audit record from the partial decoder with one built
// from the full message.
func TestPublishAuditRecordMatchesFullDecode(t *testing.T) {
	key, by := &configpb.Key{Namespace: "dev", Group: "g", DataId: "app-é.yaml"}, &configpb.Actor{User: "ann", Ip: "10.0.0.7"}
	for _, p := range []*configpb.Publish{
		{},
		{Key: key, Actor: by, Content: []byte("secret"), Md5: "x", AtMs: 7, CasMd5: "y", Note: &configpb.Note{Comment: "secret"}},
		{Key: key, Actor: by, Note: &configpb.Note{Comment: "outage", Emergency: true}},
		{Key: &configpb.Key{DataId: "only"}, Actor: &configpb.Actor{Ip: "::1"}, Attributes: &configpb.Attributes{Type: "yaml", Tags: []string{"t"}}, IfRevision: 3},
		{Key: key, Actor: by, Content: []byte("secret"), Gray: &configpb.Gray{Name: "beta", Type: "beta", Version: "1", Expr: "10.0.0.1", Priority: 5, MaxPerConfig: 10}},
	} {
		body, err := proto.Marshal(p)
		if err != nil {
			t.Fatal(err)
		}
		out := Outcome{Revision: 9, Fault: fault.New(fault.Conflict, "no")}
		got := (*State)(nil).AuditRecords("", journal.Command{Kind: KindPublish, Body: body}, out)
		if want := auditRecord("publish", p.Actor, p.Key, p.Gray.GetName(), p.Note, out); len(got) != 1 || got[0] != want {
			t.Errorf("read was %+v, want %+v", got, want)
		}
	}
}

func FuzzPublishAuditRecord(f *testing.F) {
	body, _ := proto.Marshal(&configpb.Publish{Key: &configpb.Key{Group: "g"}, Gray: &configpb.Gray{Name: "beta"}})
	f.Add(body)
	f.Add([]byte{0x0a, 4, 0x0a, 9, 'x', 'y'})
	f.Fuzz(func(t *testing.T, body []byte) {
		_ = publishAuditRecord(body, Outcome{})
	})
}
