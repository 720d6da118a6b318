package api

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/schema"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

// denials returns the entries of the audit log about denied requests, newest first.
func denials(t *testing.T, s *servertest.Server) []audit.Entry {
	t.Helper()
	page, err := s.Audit().Find(t.Context(), audit.Filter{Action: "access.denied"}, 0, 100)
	if err != nil {
		t.Fatal(err)
	}
	return page.Entries
}

func TestMissingApprovalIsAuditedOnceInAllAPIs(t *testing.T) {
	t.Parallel()
	s, _, writes := startWithWriters(t)
	if err := s.Requests().SetPolicy(t.Context(), review.Actor{User: "nacos"}, "prod", true); err != nil {
		t.Fatal(err)
	}
	for _, w := range append(writes, writes...) {
		if status, answer := send(t, s, loginOf("alice"), w.method, w.target, w.body); !strings.Contains(answer, "require an approval") {
			t.Errorf("%s %s is answered %d %s, want a refusal", w.method, w.target, status, answer)
		}
	}
	wantGRPCRefused(t, s, "require an approval")
	counts := make(map[string]int)
	for _, e := range denials(t, s) {
		counts[e.Part]++
		counts[e.Via]++
		if e.User != "alice" || e.Namespace != "prod" || e.Result != audit.Refused || !strings.Contains(e.Why, "require an approval") {
			t.Errorf("the audit log has %+v, want a refusal of alice for a missing approval in prod", e)
		}
	}
	want := map[string]int{"POST /nacos/v1/cs/configs": 3, "grpc": 2} // for three files, and for two requests
	for _, w := range writes {
		path, _, _ := strings.Cut(w.target, "?")
		want[w.method+" "+path] = max(want[w.method+" "+path], 1)
	}
	for request, n := range want {
		if counts[request] != n {
			t.Errorf("%s has %d entries, want %d", request, counts[request], n)
		}
	}
}

func TestRefusalsByPoliciesAreAudited(t *testing.T) {
	t.Parallel()
	s, ctx := servertest.Start(t), t.Context() // without authentication
	s.CreateNamespaces(t, "approved")
	admin := review.Actor{User: "nacos"}
	if err := s.Requests().SetPolicy(ctx, admin, "approved", true); err != nil {
		t.Fatal(err)
	}
	if err := s.Requests().SetAccess(ctx, admin, "fenced", review.AccessChange{Networks: []string{"10.0.0.0/8"}}); err != nil {
		t.Fatal(err)
	}
	rule := schema.Rule{Name: "ports", Namespaces: []string{"ruled"}, Group: "*", DataID: "*", Enforced: true}
	rule.Schema = `{"required":["port"]}`
	if _, err := s.Ops().Rules.Save(ctx, s.Ops().System(), ops.RuleChange{Rule: rule}); err != nil {
		t.Fatal(err)
	}
	const twoFiles = `[{"group":"g","dataId":"a.yaml","content":"a: 1"},{"group":"g","dataId":"b.yaml","content":"a: 1"}]`
	for _, tc := range []struct{ name, target, body, why string }{
		{name: "dry run", target: "/nacre/v1/changes?namespace=approved&dryRun", body: `{"changes":` + twoFiles + `}`},
		{name: "dry run of an import", target: "/nacre/v1/imports?namespace=approved&dryRun", body: `{"configs":` + twoFiles + `}`},
		{name: "list", target: "/nacre/v1/changes?namespace=approved", body: `{"changes":` + twoFiles + `}`, why: "require an approval"},
		{name: "import", target: "/nacre/v1/imports?namespace=approved", body: `{"configs":` + twoFiles + `}`, why: "require an approval"},
		{
			name: "network", target: "/nacos/v1/ns/instance", body: "namespaceId=fenced&serviceName=a&ip=127.0.0.1&port=80",
			why: "outside the networks",
		},
		{
			name: "rule", target: "/nacos/v1/cs/configs", body: "tenant=ruled&group=g&dataId=a.yaml&content=a: 1",
			why: "a.yaml breaks a validation rule",
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			before := len(denials(t, s))
			_, answer := send(t, s, "", http.MethodPost, tc.target, tc.body)
			added := denials(t, s)
			added = added[:len(added)-before]
			if tc.why == "" && len(added) > 0 || tc.why != "" && (len(added) != 1 || !strings.Contains(added[0].Why, tc.why)) {
				t.Errorf("the answer %s added %+v to the audit log, want %q", answer, added, tc.why)
			}
		})
	}
}

func TestRolloutIsRequiredForAMinuteAfterARestart(t *testing.T) {
	t.Parallel()
	now := clock.NewFixed(time.Now())
	options := []servertest.Option{servertest.InDir(t.TempDir()), servertest.OnClock(now)}
	s := servertest.Start(t, options...)
	first := config.PublishRequest{Key: config.Key{Namespace: "prod", Group: "g", DataID: "a"}, Content: []byte("first")}
	if _, err := s.Configs().Publish(t.Context(), journal.Actor{}, first); err != nil {
		t.Fatal(err)
	}
	required := review.AccessChange{RequireRollout: new(true)}
	if err := s.Requests().SetAccess(t.Context(), review.Actor{User: "nacos"}, "prod", required); err != nil {
		t.Fatal(err)
	}
	publish := func(content string, wantStatus int, wantText string) {
		t.Helper()
		status, answer := send(t, s, "", http.MethodPost, "/nacos/v1/cs/configs", "tenant=prod&group=g&dataId=a&content="+content)
		if status != wantStatus || !strings.Contains(answer, wantText) {
			t.Fatalf("publishing %s is answered %d %s, want %d %s", content, status, answer, wantStatus, wantText)
		}
	}
	publish("installed", http.StatusOK, "true")
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}
	s = servertest.Start(t, options...)
	now.Add(health.ReconnectTime - time.Second)
	publish("early", http.StatusForbidden, "may still be reconnecting; try again in 1 s")
	now.Add(time.Second)
	publish("late", http.StatusOK, "true")
}
