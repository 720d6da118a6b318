package app

import (
	"bytes"
	"context"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken/apitokenpb"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
	"github.com/nacre-server/nacre/server/domain/auth/twofactor"
	"github.com/nacre-server/nacre/server/domain/bridge"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/rollout/rolloutpb"
	"github.com/nacre-server/nacre/server/domain/rootkey"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/telemetry/audit"
	views "github.com/nacre-server/nacre/views/audit"
	"github.com/nacre-server/nacre/views/i18n"
)

// TestEveryCommandKindIsAuditedOrExempt fails if a new kind of command isn't recorded in the audit log,
// unless it is listed as exempt.
func TestEveryCommandKindIsAuditedOrExempt(t *testing.T) {
	nobodys := []journal.Kind{config.KindTrimHistory, config.KindSeal, rootkey.KindCreate, rootkey.KindProgress, auth.KindExtend, auth.KindSweep, auth.KindMarkPassword, naming.KindSweep, lock.KindAcquire, lock.KindRenew, lock.KindEnter, lock.KindExtend, lock.KindLeave, notify.KindRecord, lock.KindExpire, apitoken.KindRecordUse, twofactor.KindUseCode, twofactor.KindSeal, review.KindSweep, review.KindSeal, review.KindReserve, timeline.KindRecord, timeline.KindRecordReads, bridge.KindPut}
	bodies := map[journal.Kind]proto.Message{ // audited per item, so each needs at least one item
		config.KindPublishMany: &configpb.PublishMany{Items: []*configpb.Publish{{}}}, config.KindRemoveMany: &configpb.RemoveMany{Items: []*configpb.Remove{{}}},
		apitoken.KindRevoke:   &apitokenpb.Revoke{Tokens: []*apitokenpb.Revoke_Token{{}}},
		auth.KindChangeAccess: &authpb.ChangeAccess{Users: []*authpb.ChangeAccess_User{{AddRoles: []string{"a"}}}},
		rollout.KindSave:      &rolloutpb.Save{Record: []byte(`{"plan":{"steps":[100]},"events":[{"state":"rolledBack"}]}`)},
		config.KindChangeSet:  &configpb.ChangeSet{Items: []*configpb.ChangeSet_Item{{}}},
	}
	domains := allDomains()
	for _, d := range domains {
		_, isNaming := d.(*naming.State)
		_, isAuth := d.(*auth.State)
		for kind := range journal.Kind(2000) {
			if _, isDraft := d.(*draft.State); isDraft || !d.Owns(kind) {
				continue
			}
			var body []byte
			if m := bodies[kind]; m != nil {
				body, _ = proto.Marshal(m)
			}
			if isNaming && kind != naming.KindSweep { // only changes with an actor are recorded
				body = actorOnlyBody(kind)
			}
			if isAuth && slices.Contains([]journal.Kind{auth.KindSetRole, auth.KindPermit, auth.KindAdopt}, kind) {
				body = map[journal.Kind][]byte{auth.KindSetRole: {0x12, 1, 'u'}, auth.KindPermit: {0x0a, 0}, auth.KindAdopt: {0x0a, 0}}[kind]
			}
			all := domains.AuditRecords(journal.ByConsole, journal.Command{Kind: kind, Body: body}, nil)
			for i := range all {
				// These commands are empty, so canary and review commands get action names that never occur
				// in practice.
				if a := all[i].Action; a != "" && a != "request." && a != "config.promote" {
					requireName(t, a)
				}
			}
			if left := slices.Contains(nobodys, kind); (len(all) == 0) != left {
				t.Errorf("a command of kind %d is %d records", kind, len(all))
			}
		}
	}
}

var (
	// hasOwnRow matches the actions that the feed reads from the history, requests, rollouts, incidents or instances.
	hasOwnRow = regexp.MustCompile(`^((gray|emergency|request|rollout|incident)\..*|config\.(publish|remove|adopt)|instance\.(health|override|restore|drain))$`)
	// onlyAudited matches logins, credentials, reads, test messages, the parts of a restore, and what only Nacos' APIs offer.
	onlyAudited = regexp.MustCompile(`^(login.*|logout|access\.denied|audit\..*|user\.(password|ldap)|twofactor\.(enable|disable|recovery)|` +
		`config\.(reveal|export|quota)|service\.reveal|server\.(backup|support)|notify\.(test|retry)|.*\.adopt)$`)
)

// requireName fails if the console has no label for an audit action. The console's filter only lists actions
// that have one. It also fails if the feed has no row for the action, unless the action is listed as exempt.
func requireName(t *testing.T, action string) {
	t.Helper()
	if !ops.IsOperation(action) && !hasOwnRow.MatchString(action) && !onlyAudited.MatchString(action) {
		t.Errorf("the action %q has no row in the feed; add it in server/ops/activity_operations.go", action)
	}
	for _, w := range i18n.All {
		texts := views.TextsIn(w)
		kind, _, _ := strings.Cut(action, ".")
		if i := slices.IndexFunc(texts.Kinds(), func(k views.Kind) bool { return k.ID == kind }); texts.ActionNames.Of(action) == action || i < 0 || texts.Kinds()[i].Text == kind {
			t.Errorf("the action %q or its kind has no text in views/audit/texts.go (%s)", action, w.Tag)
		}
	}
}

// TestActionsOutsideCommandsHaveTexts checks the actions that the code records without a command.
func TestActionsOutsideCommandsHaveTexts(t *testing.T) {
	recorded := regexp.MustCompile(`(?:AuditRecord\{+Action: |[aA]ction[\w., ]* = (?:[^"\n]*, )?)"([a-z]+\.\w+)"`)
	found := map[string]bool{"gray.publish": true, "gray.remove": true, "gray.promote": true}
	for _, act := range []string{
		review.ActOpen, review.ActComment, review.ActApprove, review.ActReject, review.ActWithdraw, review.ActSchedule, review.ActCancel,
		review.ActUpdate, review.ActPublished, review.ActStale, review.ActFailed, review.ActBlocked,
	} {
		found["request."+act] = true
	}
	for _, dir := range []string{"../server", "../web"} {
		err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}
			text, err := os.ReadFile(path)
			for _, m := range recorded.FindAllSubmatch(text, -1) {
				found[string(m[1])] = true
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, action := range []string{"config.reveal", "login.failed", "server.backup", "server.clients", "notify.test", "audit.gap"} {
		if !found[action] {
			t.Errorf("the action %q was not found in the code", action)
		}
	}
	delete(found, audit.ActionFile) // the audit page doesn't show it
	for action := range found {
		requireName(t, action)
	}
}

func allDomains() journal.Domains {
	return newStoppedDomains(newEnvironment(settings.Settings{}, Options{})).states.Domains
}

// TestEachKindOfCommandHasOneDomain fails if two domains own the same kind of command.
func TestEachKindOfCommandHasOneDomain(t *testing.T) {
	owners := make(map[journal.Kind]journal.Domain)
	for _, d := range allDomains() {
		for kind := range journal.Kind(math.MaxUint16) {
			if !d.Owns(kind) {
				continue
			}
			if other := owners[kind]; other != nil {
				t.Errorf("%T and %T both decide commands of kind %d", other, d, kind)
			}
			owners[kind] = d
		}
	}
}

// actorOnlyBody returns the body of a naming command that contains only an actor.
func actorOnlyBody(kind journal.Kind) []byte {
	by := &namingpb.Actor{User: "ann"}
	m := map[journal.Kind]proto.Message{
		naming.KindRegister: &namingpb.Register{Actor: by}, naming.KindDeregister: &namingpb.Deregister{Actor: by}, naming.KindHealth: &namingpb.Health{Actor: by, Ones: []*namingpb.Health_One{{}}},
		naming.KindDescribe: &namingpb.Describe{Actor: by}, naming.KindRemove: &namingpb.Remove{Actor: by}, naming.KindSetCluster: &namingpb.SetCluster{Actor: by},
		naming.KindOverride: &namingpb.Override{Actor: by}, naming.KindSwitch: &namingpb.Switch{Actor: by}, naming.KindAdopt: &namingpb.Adopt{Actor: by},
		naming.KindOverrides: &namingpb.Overrides{Actor: by, Overrides: []*namingpb.Override{{Actor: by}}},
	}[kind]
	body, _ := proto.Marshal(m)
	return body
}

// noopJournal is a journal that accepts each command immediately, without storing it.
type noopJournal struct{}

func (noopJournal) Submit(context.Context, journal.Command) (journal.Result, error) {
	return journal.Result{Outcome: config.Outcome{Revision: 1 << 20}}, nil
}

// BenchmarkAuditedPublish measures how much the audit log adds to a publish of 1 KiB.
func BenchmarkAuditedPublish(b *testing.B) {
	l, err := audit.Open(audit.Options{Dir: b.TempDir(), Clock: clock.System{}, MaxSize: 64 << 20, Records: allDomains().AuditRecords})
	if err != nil {
		b.Fatal(err)
	}
	ctx, cancel := context.WithCancel(b.Context())
	done := make(chan struct{})
	go func() { defer close(done); l.Run(ctx) }()
	body, err := proto.Marshal(&configpb.Publish{
		Key: &configpb.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataId: "application.yaml"}, Content: bytes.Repeat([]byte("a: b\n"), 200),
		Md5: "900150983cd24fb0d6963f7d28e17f72", Attributes: &configpb.Attributes{Type: "yaml"}, Actor: &configpb.Actor{User: "nacos", Ip: "10.0.0.1"}, AtMs: 1 << 40,
	})
	if err != nil {
		b.Fatal(err)
	}
	j, cmd, by := l.Around(noopJournal{}), journal.Command{Kind: config.KindPublish, Body: body}, journal.WithSource(ctx, journal.ByV1)
	b.ReportAllocs()
	for b.Loop() {
		_, _ = j.Submit(by, cmd)
	}
	cancel()
	<-done
	if err := l.Close(); err != nil {
		b.Error(err)
	}
}
