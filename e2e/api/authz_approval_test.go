package api

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

type write struct{ method, target, body string }

// startWithWriters starts a server with a configuration in prod and a canary of it. alice and bob may write there, carol also
// in an emergency, and eve may read. It returns each way to change prod over HTTP.
func startWithWriters(t *testing.T) (*servertest.Server, config.Key, []write) {
	s, _, _ := startWithDevUser(t)
	ctx, admin := t.Context(), auth.Actor{User: "nacos"}
	k := config.Key{Namespace: "prod", Group: "g", DataID: "a"}
	for user, action := range map[string]string{"alice": auth.ReadWrite, "bob": auth.ReadWrite, "carol": auth.EmergencyWrite, "eve": auth.Read} {
		if err := s.Users().Accounts.AddUser(ctx, admin, user, password, user+"s"); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Users().Accounts.Permit(ctx, admin, false, auth.Permission{Role: user + "s", Resource: "prod:*:*", Action: action}); err != nil {
			t.Fatal(err)
		}
	}
	earlier := s.Configs().Item(k).Formal.Revision
	set, err := s.Configs().ChangeSet(ctx, journal.Actor{User: "alice"}, []config.SetItem{{Publish: &config.PublishRequest{Key: k, Content: []byte("before")}}})
	if err != nil {
		t.Fatal(err)
	}
	gray := config.PublishRequest{Key: k, Content: []byte("canary"), Gray: &config.GrayTarget{Name: "beta", Rule: canary.BetaRule("10.0.0.1")}}
	if _, err := s.Configs().Publish(ctx, journal.Actor{}, gray); err != nil {
		t.Fatal(err)
	}
	id := s.Configs().Item(k).Formal.ID
	const key, v3, content = "dataId=a&group=g", "dataId=a&groupName=g&namespaceId=prod", "content=changed&type=text"
	return s, k, []write{
		{"POST", "/nacos/v1/cs/configs", key + "&tenant=prod&" + content},
		{"POST", "/nacos/v1/cs/configs", "dataId=new&group=g&tenant=prod&" + content},
		{"DELETE", "/nacos/v1/cs/configs?" + key + "&tenant=prod", ""},
		{"DELETE", "/nacos/v1/cs/configs?delType=ids&ids=" + wireID(id), ""},
		{"POST", "/nacos/v1/cs/configs?clone=true&tenant=prod&policy=OVERWRITE", `[{"cfgId":"` + wireID(id) + `","dataId":"b","group":"g"}]`},
		{"POST", "/nacos/v2/cs/config", key + "&namespaceId=prod&" + content},
		{"DELETE", "/nacos/v2/cs/config?" + key + "&namespaceId=prod", ""},
		{"POST", "/nacos/v3/admin/cs/config", v3 + "&" + content},
		{"DELETE", "/nacos/v3/admin/cs/config?" + v3, ""},
		{"DELETE", "/nacos/v3/admin/cs/config/batch?namespaceId=prod&ids=" + wireID(id), ""},
		{"PUT", "/nacre/v1/config?namespace=prod&" + key, `{"content":"changed"}`},
		{"PUT", "/nacre/v1/config?namespace=prod&" + key, `{"content":"changed","gray":{"ips":"10.0.0.9"}}`},
		{"DELETE", "/nacre/v1/config?namespace=prod&" + key, ""},
		{"POST", "/nacre/v1/changes?namespace=prod", `{"changes":[{"group":"g","dataId":"a","content":"changed"}]}`},
		{"POST", "/nacre/v1/changes/revert?set=" + set[0].Set, ""},
		{"POST", "/nacre/v1/imports?namespace=prod&policy=overwrite", `{"configs":[{"group":"g","dataId":"a","content":"changed"}]}`},
		{"POST", "/nacre/v1/restore?namespace=prod&" + key + "&revision=" + fmt.Sprint(earlier), ""},
		{"POST", "/nacre/v1/promote?namespace=prod&" + key + "&gray=beta", ""},
	}
}

// wantGRPCRefused checks that alice can neither publish nor delete over gRPC, and returns the connection.
func wantGRPCRefused(t *testing.T, s *servertest.Server, text string) *rpctest.Client {
	t.Helper()
	ctx, revision := t.Context(), s.ConfigRevisions()
	client, err := rpctest.Dial(ctx, s.GRPC, rpctest.Options{Setup: rpctest.JavaSetup("prod")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	login := map[string]string{"username": "alice", "password": password}
	for _, typ := range []string{"ConfigPublishRequest", "ConfigRemoveRequest"} {
		answer, err := client.CallWith(ctx, typ, login, map[string]any{"dataId": "a", "group": "g", "tenant": "prod", "content": "changed"})
		if err != nil || s.ConfigRevisions() != revision || !strings.Contains(string(answer.Body), text) {
			t.Fatalf("%s is answered %s %v", typ, answer.Body, err)
		}
	}
	return client
}

type idleSubscriber struct{}

func (idleSubscriber) Notify() {}

func TestRequiredRolloutHoldsInAllAPIs(t *testing.T) {
	t.Parallel()
	s, k, writes := startWithWriters(t)
	ctx := t.Context()
	subscriber := s.Delivery().Open(delivery.Client{ID: "c", IP: "127.0.0.1", Transport: delivery.GRPC}, idleSubscriber{})
	defer subscriber.Close()
	if _, err := subscriber.Listen([]delivery.Watch{{Key: k, MD5: config.MD5([]byte("before"))}}); err != nil {
		t.Fatal(err)
	}
	if err := s.Requests().SetAccess(ctx, review.Actor{User: "nacos"}, "prod", review.AccessChange{RequireRollout: new(true)}); err != nil {
		t.Fatal(err)
	}
	const refusal = "requires a guarded rollout"
	for _, w := range writes {
		createsFile := strings.Contains(w.body, "dataId=new") || strings.Contains(w.target, "clone")
		goesBack := strings.Contains(w.target, "/revert") || strings.Contains(w.target, "/restore")
		if createsFile || goesBack {
			continue
		}
		revision := s.ConfigRevisions()
		for _, user := range []string{"alice", "nacos"} {
			status, answer := send(t, s, loginOf(user), w.method, w.target, w.body)
			if !strings.Contains(answer, refusal) || s.ConfigRevisions() != revision {
				t.Errorf("%s %s of %s is answered %d %s", w.method, w.target, user, status, answer)
			}
		}
	}
	client := wantGRPCRefused(t, s, refusal)

	answer, err := client.CallWith(ctx, "ConfigPublishRequest", map[string]string{"username": "carol", "password": password, "Nacre-Reason": "outage"},
		map[string]any{"dataId": "a", "group": "g", "tenant": "prod", "content": "urgent"})
	if err != nil || !strings.Contains(string(answer.Body), `"resultCode":200`) {
		t.Errorf("an emergency is answered %s %v", answer.Body, err)
	}
	wantEmergencyRecord(t, s)
}

// wantEmergencyRecord checks that the audit log has one emergency: a publish by carol, because of an outage.
func wantEmergencyRecord(t *testing.T, s *servertest.Server) {
	t.Helper()
	ctx := t.Context()
	s.Audit().Written(ctx)
	page, err := s.Audit().Find(ctx, audit.Filter{Action: "emergency"}, 0, 9)
	if err != nil || len(page.Entries) != 1 || page.Entries[0].Action != "emergency.publish" || page.Entries[0].User != "carol" || page.Entries[0].Part != "outage" {
		t.Errorf("%v: the audit log has %+v", err, page.Entries)
	}
}

// TestProtectedNamespaceRequiresApprovalByAnotherUser tries each way to change a configuration in a namespace that requires an
// approval: as a user who may write there, as the author of a request, and without a login.
func TestProtectedNamespaceRequiresApprovalByAnotherUser(t *testing.T) {
	t.Parallel()
	s, k, writes := startWithWriters(t)
	ctx := t.Context()
	if status, body := send(t, s, loginOf("alice"), "PUT", "/nacre/v1/approvals?namespace=prod&required=true", ""); status != http.StatusForbidden {
		t.Fatalf("a user without the role of an administrator sets the policy: %d %s", status, body)
	}
	if err := s.Requests().SetPolicy(ctx, review.Actor{User: "nacos"}, "prod", true); err != nil {
		t.Fatal(err)
	}

	revision := s.ConfigRevisions()
	const key, content = "dataId=a&group=g", "content=changed&type=text"
	refused := func(user, method, target, body string) {
		t.Helper()
		status, answer := send(t, s, loginOf(user), method, target, body)
		if status == http.StatusOK && !strings.Contains(answer, "require an approval") && !strings.Contains(answer, "false") {
			t.Errorf("%s %s of %s is answered %d %s", method, target, user, status, answer)
		}
		if now := s.ConfigRevisions(); now != revision {
			t.Fatalf("%s %s of %s changed something: %s", method, target, user, answer)
		}
	}
	for _, w := range writes {
		refused("alice", w.method, w.target, w.body)
	}
	client := wantGRPCRefused(t, s, "require an approval")

	// The author can't approve, and neither can users without a login or without permission.
	ask := func(user, body string) uint64 {
		t.Helper()
		status, answer := send(t, s, loginOf(user), "POST", "/nacre/v1/requests?namespace=prod&comment=bigger", body)
		var r struct{ ID uint64 }
		if err := json.Unmarshal([]byte(answer), &r); err != nil || status != http.StatusOK || r.ID == 0 {
			t.Fatalf("a request is answered %d %s", status, answer)
		}
		return r.ID
	}
	act := func(user string, id uint64, action string, want int) string {
		t.Helper()
		status, answer := send(t, s, loginOf(user), "POST", fmt.Sprintf("/nacre/v1/requests/%d?action=%s&text=%s", id, action, url.QueryEscape("because")), "")
		if status != want {
			t.Errorf("%s of request %d by %s is answered %d %s, want %d", action, id, user, status, answer, want)
		}
		return answer
	}
	base, configs := s.Configs().Item(k).Formal.Revision, s.Configs().Stats().Configs
	const two = `{"changes":[{"group":"g","dataId":"a","content":"after"},{"group":"g","dataId":"b","content":"new","ifAbsent":true}]}`
	first, outdated := ask("alice", two), ask("alice", `{"changes":[{"group":"g","dataId":"a","delete":true}]}`)
	act("alice", first, "approve", http.StatusForbidden)
	act("alice", first, "publish", http.StatusConflict)
	act("eve", first, "approve", http.StatusForbidden)
	act("eve", first, "comment", http.StatusOK)
	act("dev", first, "comment", http.StatusNotFound)
	act("nobody", first, "approve", http.StatusUnauthorized)
	for _, name := range []string{"ALICE", "LDAP_alice", "ldap_Alice"} {
		if _, err := s.Requests().Act(ctx, review.Actor{User: name}, first, review.Action{Name: review.ActApprove}); err == nil {
			t.Errorf("the author approves as %s", name)
		}
	}
	if s.Configs().Item(k).Formal.Revision != base || s.Configs().Stats().Configs != configs {
		t.Fatal("a request changed something before it was published")
	}
	act("bob", first, "approve", http.StatusOK)
	if answer := act("alice", first, "publish", http.StatusOK); !strings.Contains(answer, `"status":"published"`) || !strings.Contains(answer, `"reviewer":"bob"`) || !strings.Contains(answer, `{"user":"bob","atMs":`) {
		t.Error(answer)
	}
	if got := string(s.Configs().Item(k).Formal.Content); got != "after" {
		t.Errorf("published was %q", got)
	}
	list, err := s.Configs().Versions.List(ctx, k, 0, 1)
	if err != nil || list[0].Request != first || list[0].User != "alice" || list[0].Set == "" || list[0].Emergency {
		t.Errorf("%v: the history has %+v", err, list)
	}
	revision = s.ConfigRevisions()
	act("alice", first, "publish", http.StatusOK)
	if now := s.ConfigRevisions(); now != revision {
		t.Errorf("publishing the request again led to %s, want no change after %s", now, revision)
	}
	if answer := act("bob", outdated, "approve", http.StatusConflict); !strings.Contains(answer, "is stale: g/a has changed") {
		t.Error(answer)
	}
	if r := s.Requests().Get(outdated); r.Status != review.Open {
		t.Errorf("a request whose base has changed is %s", r.Status)
	}
	revision = s.ConfigRevisions()
	refused("alice", "POST", "/nacre/v1/changes/revert?set="+list[0].Set, "")

	// Publishing without an approval requires a permission, and is recorded as a separate action in the audit log.
	for _, w := range writes {
		refused("carol", w.method, w.target, w.body)
		refused("nacos", w.method, w.target, w.body)
	}
	refused("carol", "PUT", "/nacre/v1/config?namespace=prod&"+key+"&comment=outage", `{"content":"urgent"}`)
	for query, want := range map[string]int{"": http.StatusBadRequest, "&required=": http.StatusBadRequest, "&required=true&reason=required": http.StatusOK} {
		if status, answer := send(t, s, loginOf("nacos"), "PUT", "/nacre/v1/approvals?namespace=prod"+query, `{"required":true}`); status != want {
			t.Errorf("the policy %q is answered %d %s", query, status, answer)
		}
	}
	for reason, want := range map[string]string{"": "give the reason", "outage": `"resultCode":200`} {
		answer, err := client.CallWith(ctx, "ConfigPublishRequest", map[string]string{"username": "carol", "password": password, "Nacre-Reason": reason},
			map[string]any{"dataId": "a", "group": "g", "tenant": "prod", "content": "changed"})
		if err != nil || !strings.Contains(string(answer.Body), want) {
			t.Errorf("a publish with the reason %q is answered %s %v", reason, answer.Body, err)
		}
	}
	wantEmergencyRecord(t, s)
	if status, _ := send(t, s, loginOf("nacos"), "PUT", "/nacre/v1/approvals?namespace=prod&required=false", ""); status != http.StatusOK {
		t.Errorf("an administrator ends the policy: %d", status)
	}
	if status, answer := send(t, s, loginOf("alice"), "POST", "/nacos/v1/cs/configs", key+"&tenant=prod&"+content); status != http.StatusOK {
		t.Errorf("without the policy, a publish is answered %d %s", status, answer)
	}
}
