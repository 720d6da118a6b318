package api

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/apitest"
	"github.com/nacre-server/nacre/web/api/nacre"
)

// TestEveryMethodIsDocumented sends each HTTP method to each documented path. The server must support exactly the
// documented methods.
func TestEveryMethodIsDocumented(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	doc := servedDocument(t, s.URL)
	for path, methods := range doc["paths"].(map[string]any) {
		url := s.URL + strings.NewReplacer("{id}", "x", "{nid}", "1").Replace(path)
		if strings.HasSuffix(path, "/feed") {
			url += "?since=none" // invalid, because the response to a valid request never ends
		}
		for _, method := range []string{"GET", "PUT", "POST", "DELETE", "PATCH"} {
			_, documented := methods.(map[string]any)[strings.ToLower(method)]
			status, body := call(t, method, url, "")
			if exists := status != http.StatusMethodNotAllowed && !bytes.Contains(body, []byte("unknown path")); exists != documented {
				t.Errorf("%s %s: documented %v, but the answer is %d %s", method, path, documented, status, body)
			}
		}
	}
}

// TestResponsesMatchOpenAPIDocument checks that real responses match the schemas in the OpenAPI document that the server returns.
// The test is not parallel, because closing its webhook also closes connections of the default HTTP client.
func TestResponsesMatchOpenAPIDocument(t *testing.T) {
	s, c := servertest.Start(t), servertest.Cluster(t, 2)
	const inCluster, asAdmin = "in a cluster: ", "as an administrator: "
	if _, err := s.Users().Setup.AddFirst(t.Context(), "nacos", auditPassword); err != nil {
		t.Fatal(err)
	}
	doc := servedDocument(t, s.URL)
	client := s.Delivery().Open(delivery.Client{ID: "test", Transport: delivery.GRPC}, apitest.SilentClient{})
	defer client.Close()
	if _, err := client.Listen([]delivery.Watch{{Key: config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a"}, MD5: "9dd4e461268c8034f5c8564e155c67a6"}}); err != nil {
		t.Fatal(err)
	}
	register(t, s.URL, "serviceName=orders&ip=10.0.0.7&port=8080&metadata=%7B%22zone%22%3A%22a%22%7D")
	const instance = "service=orders&ip=10.0.0.7&port=8080"
	existing, err := s.Locks().Acquire(t.Context(), journal.Actor{}, lock.Request{Key: "held", Owner: "w1", Lease: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	token := fmt.Sprint(existing.Token)
	_, apiToken, err := s.Users().APITokens.Create(t.Context(), auth.Actor{User: "nacos"}, auth.TokenRequest{Owner: "nacos", Name: "old", Access: apitoken.AccessRead})
	if err != nil {
		t.Fatal(err)
	}
	set, err := s.Configs().ChangeSet(t.Context(), journal.Actor{}, []config.SetItem{{Publish: &config.PublishRequest{Key: config.Key{Namespace: "public", Group: "g", DataID: "set"}, Content: []byte("x")}}})
	if err != nil {
		t.Fatal(err)
	}
	hook := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer hook.Close()
	if err := s.Users().Accounts.AddUser(t.Context(), auth.Actor{User: "nacos"}, "author", "correct horse battery staple", auth.RoleAdmin); err != nil {
		t.Fatal(err)
	}
	s.Propose(t, "author", ops.NewRequest{Changes: []ops.Change{ops.Removal(config.Key{Namespace: "public", Group: "g", DataID: "set"}, "", config.Note{})}})
	started := startOutdatedRollout(t, s)
	paths := doc["paths"].(map[string]any)
	seen := make(map[string]bool)
	for _, one := range []struct{ method, template, path, body string }{
		{"POST", "/namespaces", "/namespaces", `{"id":"dev","name":"n"}`},
		{"GET", "/namespaces", "/namespaces", ""},
		{"GET", "/namespaces/{id}", "/namespaces/dev", ""},
		{"PUT", "/namespaces/{id}", "/namespaces/dev", `{"name":"m","desc":"d"}`},
		{"PUT", "/config", "/config?dataId=a", `{"content":"x","tags":["t"],"desc":"d"}`},
		{"PUT", "/config", "/config?dataId=a", `{"content":"y","gray":{"ips":"1.1.1.1"}}`},
		{"PUT", "/config", "/config?dataId=gray", `{"content":"y","gray":{"tag":"t"}}`},
		{"GET", "/config", "/config?dataId=a", ""},
		{"GET", "/config", "/config?dataId=gray", ""},
		{"GET", "/config", "/config?dataId=none", ""},
		{"GET", "/config", "/config", ""},
		{"GET", "/configs", "/configs", ""},
		{"POST", "/imports/plan", "/imports/plan", `{"configs":[{"group":"g","dataId":"a","md5":"x"},{"group":"","dataId":"a","md5":"x"}]}`},
		{"POST", "/imports", "/imports", `{"configs":[{"group":"g","dataId":"a","content":"x"},{"group":"","dataId":"a","content":"x"}]}`},
		{"GET", "/history", "/history?dataId=a", ""},
		{"GET", "/history/{nid}", "/history/1", ""},
		{"GET", "/history/{nid}", "/history/77", ""},
		{"GET", "/search", "/search?q=x", ""},
		{"GET", "/series", "/series", ""},
		{"GET", "/series", "/series?range=24h", ""},
		{"DELETE", "/config", "/config?dataId=a", ""},
		{"GET", "/deleted", "/deleted", ""},
		{"GET", "/activity", "/activity", ""},
		{"POST", "/restore", "/restore?dataId=a&revision=5&deleted=true", ""},
		{"POST", "/restore", "/restore?dataId=a&revision=1", ""},
		{"POST", "/promote", "/promote?dataId=gray&gray=tag_t", ""},
		{"POST", "/changes", "/changes?namespace=together", `{"changes":[{"group":"g","dataId":"a","content":"x"}]}`},
		{"POST", "/namespaces", "/namespaces", `{"id":"together","name":"together"}`},
		{"POST", "/changes", "/changes?namespace=together", `{"changes":[{"group":"g","dataId":"a","content":"x"}]}`},
		{"POST", "/changes", "/changes?namespace=together", `{"changes":[{"group":"g","dataId":"a","content":"x","ifAbsent":true}]}`},
		{"PUT", "/config", "/config?dataId=keys.yaml", `{"content":"a: 1"}`},
		{"PATCH", "/config/keys", "/config/keys?dataId=keys.yaml", `{"keys":[{"key":"a","value":"2"}]}`},
		{"GET", "/config/keys", "/config/keys?dataId=keys.yaml&key=a", ""},
		{"PUT", "/config", "/config?namespace=together&dataId=keys.yaml", `{"content":"a: 1"}`},
		{"PUT", "/stages", asAdmin + "/stages?namespace=together", `{"previous":"public"}`},
		{"GET", "/stages", "/stages", ""},
		{"GET", "/stages/keys", "/stages/keys?dataId=keys.yaml", ""},
		{"GET", "/promotions", "/promotions?to=together&all=true", ""},
		{"POST", "/promotions/keep", "/promotions/keep?to=together", `{"choices":[{"key":"a"}]}`},
		{"POST", "/promotions", "/promotions?to=together&file=keys.yaml", `{"choices":[{"key":"a"}]}`},
		{"GET", "/changes", "/changes?set=" + set[0].Set, ""},
		{"POST", "/changes/revert", "/changes/revert?set=" + set[0].Set, ""},
		{"GET", "/rollback", fmt.Sprint("/rollback?namespace=public&atMs=", time.Now().Add(-time.Hour).UnixMilli()), ""},
		{"POST", "/rollback", fmt.Sprint("/rollback?namespace=public&atMs=", time.Now().Add(-time.Hour).UnixMilli()), ""},
		{"GET", "/requests", "/requests", ""},
		{"POST", "/requests", asAdmin + "/requests", `{"changes":[{"group":"g","dataId":"a","content":"x"}]}`},
		{"GET", "/requests/{id}", "/requests/1", ""},
		{"GET", "/requests/{id}", "/requests/1?contents=true", ""},
		{"GET", "/requests/{id}", "/requests/9", ""},
		{"POST", "/requests/{id}", asAdmin + "/requests/1?action=approve", ""},
		{"GET", "/rollouts", "/rollouts", ""},
		{"GET", "/rollouts/{id}", "/rollouts/" + started.Rollout, ""},
		{"POST", "/update-gray", "/update-gray?group=g&dataId=steps&gray=percent", ""},
		{"POST", "/rollouts/{id}", "/rollouts/" + started.Rollout + "?action=stop", ""},
		{"POST", "/users", asAdmin + "/users", `{"name":"scripted","password":"seven green teapots 41"}`},
		{"PATCH", "/users", asAdmin + "/users?name=scripted", `{"permissions":[{"resource":"dev:*:*","action":"r"}]}`},
		{"GET", "/users", asAdmin + "/users", ""},
		{"DELETE", "/users", asAdmin + "/users?name=scripted", ""},
		{"PATCH", "/access", asAdmin + "/access?namespace=public", `{"exempt":["dubbo"]}`},
		{"GET", "/access", asAdmin + "/access?namespace=public", ""},
		{"PUT", "/rollout-default", asAdmin + "/rollout-default?namespace=public&guarded=true", ""},
		{"GET", "/approvals", "/approvals", ""},
		{"PUT", "/approvals", asAdmin + "/approvals?namespace=dev&required=true", ""},
		{"GET", "/versions", "/versions?dataId=a", ""},
		{"GET", "/outcome", "/outcome?dataId=a", ""},
		{"GET", "/outcome", "/outcome?dataId=none", ""},
		{"GET", "/outcomes", "/outcomes?change=1&change=999", ""},
		{"GET", "/outcomes", "/outcomes?change=x", ""},
		{"GET", "/version", "/version?dataId=a&revision=1", ""},
		{"GET", "/version", "/version?dataId=a&revision=5", ""},
		{"DELETE", "/namespaces/{id}", "/namespaces/dev", ""},
		{"GET", "/status", "/status", ""},
		{"GET", "/ldap", "/ldap", ""},
		{"POST", "/changes/applied", "/changes/applied", `{"files":[{"group":"g","dataId":"none","revision":1}]}`},
		{"POST", "/validate", "/validate", `{"content":"a: 1\na: 2","type":"yaml"}`},
		{"PUT", "/config", "/config?dataId=a&wait=sync&timeout=10ms", `{"content":"x"}`},
		{"GET", "/delivery", "/delivery?dataId=a", ""},
		{"GET", "/delivery/clients", "/delivery/clients", ""},
		{"GET", "/delivery/clients/{id}", "/delivery/clients/test", ""},
		{"GET", "/delivery/summary", "/delivery/summary", ""},
		{"GET", "/naming/services", "/naming/services", ""},
		{"GET", "/naming/service", "/naming/service?service=orders", ""},
		{"GET", "/naming/service", "/naming/service?service=none", ""},
		{"PATCH", "/naming/override", "/naming/override?" + instance, `{"weight":5,"enabled":true,"metadata":{"a":"b"}}`},
		{"GET", "/naming/instances", "/naming/instances?service=orders", ""},
		{"GET", "/naming/instances/events", "/naming/instances/events?" + instance, ""},
		{"GET", "/naming/overrides", "/naming/overrides?service=orders", ""},
		{"POST", "/naming/drain", "/naming/drain?" + instance, ""},
		{"GET", "/naming/drain", "/naming/drain?" + instance, ""},
		{"DELETE", "/naming/drain", "/naming/drain?" + instance, ""},
		{"POST", "/naming/host", "/naming/host?ip=10.0.0.7&force=true", ""},
		{"GET", "/naming/host", "/naming/host?ip=10.0.0.7", ""},
		{"DELETE", "/naming/host", "/naming/host?ip=10.0.0.7", ""},
		{"DELETE", "/naming/override", "/naming/override?" + instance, ""},
		{"GET", "/incidents", "/incidents", ""},
		{"DELETE", "/incidents/{id}", "/incidents/none", ""},
		{"GET", "/findings", "/findings", ""},
		{"PUT", "/bridges", "/bridges?id=a", `{"addresses":["http://127.0.0.1:1/nacos"]}`},
		{"PUT", "/bridges/run", "/bridges/run?id=a", `{"instances":true}`},
		{"GET", "/bridges", "/bridges", ""},
		{"PUT", "/bridges/probe", "/bridges/probe", ""},
		{"DELETE", "/bridges/probe", "/bridges/probe", ""},
		{"PUT", "/bridges/copies", "/bridges/copies?id=a", `{"copies":[{"key":{"kind":"namespace","namespace":"dev"},"base":"x"}]}`},
		{"GET", "/bridges/copies", "/bridges/copies?id=a&kinds=namespace", ""},
		{"POST", "/bridges/rows", asAdmin + "/bridges/rows?id=a", `{"rows":[{"key":{"kind":"user","name":"none"}}]}`},
		{"GET", "/bridges/rows", asAdmin + "/bridges/rows?id=a&kinds=user", ""},
		{"DELETE", "/bridges", "/bridges?id=a", ""},
		{"DELETE", "/bridges", "/bridges?id=a", ""},
		{"GET", "/naming/hold", "/naming/hold", ""},
		{"DELETE", "/naming/hold", "/naming/hold", ""},
		{"GET", "/naming/clients", "/naming/clients", ""},
		{"GET", "/naming/clients/{id}", "/naming/clients/10.0.0.7:8080%23true", ""},
		{"GET", "/sd/prometheus", "/sd/prometheus", ""},
		{"POST", "/archive/tickets", "/archive/tickets", `{"user":"nacos","password":"wrong"}`},
		{"DELETE", "/archive/tickets", "/archive/tickets", ""},
		{"GET", "/archive", "/archive", ""},
		{"POST", "/archive/rows", "/archive/rows", `{"rows":[]}`},
		{"POST", "/archive/parts", "/archive/parts", `{"offset":0,"data":""}`},
		{"POST", "/archive/restore", "/archive/restore", `{}`},
		{"GET", "/archive/restore", "/archive/restore", ""},
		{"DELETE", "/archive/restore", "/archive/restore", ""},
		{"GET", "/archive/backups", "/archive/backups", ""},
		{"POST", "/locks", "/locks", `{"key":"a/b","owner":"w1","waitMs":1}`},
		{"POST", "/locks", "/locks", `{"key":"a/b","owner":"w2","waitMs":1}`},
		{"PUT", "/notifications/{name}", "/notifications/ops", `{"kind":"webhook","url":"` + hook.URL + `","events":["node.down"],"groups":["g"]}`},
		{"PUT", "/notifications/{name}", "/notifications/ops", `{"kind":"webhook","events":[]}`},
		{"GET", "/notifications", "/notifications", ""},
		{"GET", "/notifications/{name}", "/notifications/ops", ""},
		{"GET", "/notifications/{name}", "/notifications/none", ""},
		{"POST", "/notifications/{name}/test", "/notifications/ops/test", ""},
		{"GET", "/notifications/{name}/deliveries", "/notifications/ops/deliveries", ""},
		{"POST", "/notifications/{name}/retry", "/notifications/ops/retry?id=none", ""},
		{"DELETE", "/notifications/{name}", "/notifications/ops", ""},
		{"GET", "/locks", "/locks", ""},
		{"GET", "/locks/{key}", "/locks/a%2Fb", ""},
		{"GET", "/locks/{key}", "/locks/free", ""},
		{"PUT", "/locks/{key}", "/locks/held", `{"token":` + token + `}`},
		{"PUT", "/locks/{key}", "/locks/held", `{"token":1}`},
		{"DELETE", "/locks/{key}", "/locks/held?token=" + token, ""},
		{"GET", "/tokens", "/tokens", ""},
		{"POST", "/tokens", asAdmin + "/tokens", `{"name":"ci","namespaces":["dev"]}`},
		{"POST", "/tokens", asAdmin + "/tokens", `{"name":"ci"}`},
		{"GET", "/tokens", asAdmin + "/tokens", ""},
		{"DELETE", "/tokens/{id}", asAdmin + "/tokens/" + apiToken.ID, ""},
		{"DELETE", "/tokens/{id}", asAdmin + "/tokens/none", ""},
		{"DELETE", "/login", asAdmin + "/login", ""},
		{"GET", "/audit", "/audit", ""},
		{"GET", "/audit", asAdmin + "/audit?size=3", ""},
		{"GET", "/secrets/keys", "/secrets/keys", ""},
		{"POST", "/secrets/keys/rotate", "/secrets/keys/rotate", ""},
		{"GET", "/cluster", "/cluster", ""},
		{"PUT", "/schemas/{name}", "/schemas/any", `{"namespaces":["public"],"dataId":"*","schema":"{\"required\":[\"no\"]}"}`},
		{"PUT", "/schemas/{name}", "/schemas/any?ifVersion=0", `{"namespaces":["public"],"dataId":"*","schema":"{}"}`},
		{"PUT", "/schemas/{name}", "/schemas/bad", `{"namespaces":["public"],"dataId":"*","schema":"{"}`},
		{"POST", "/schemas", "/schemas", `{"namespaces":["public"],"dataId":"*","schema":"{}"}`},
		{"GET", "/schemas", "/schemas", ""},
		{"GET", "/schemas/{name}", "/schemas/any", ""},
		{"GET", "/schemas/{name}", "/schemas/none", ""},
		{"DELETE", "/schemas/{name}", "/schemas/any", ""},
		{"GET", "/cluster", inCluster + "/cluster", ""},
		{"POST", "/cluster/transfer", inCluster + "/cluster/transfer", `{}`},
		{"POST", "/cluster/transfer", inCluster + "/cluster/transfer", `{"to":"none"}`},
		{"POST", "/cluster/remove", inCluster + "/cluster/remove", `{"member":"none"}`},
		{"POST", "/cluster/remove", inCluster + "/cluster/remove", `{"member":"` + c.Nodes[1].Members().Self().Addr() + `"}`},
	} {
		base := s.URL
		if rest, ok := strings.CutPrefix(one.path, inCluster); ok {
			base, one.path = c.Nodes[0].URL, rest
		}
		if rest, ok := strings.CutPrefix(one.path, asAdmin); ok {
			base, one.path = strings.Replace(s.URL, "://", "://"+url.UserPassword("nacos", auditPassword).String()+"@", 1), rest
		}
		op := paths[nacre.Prefix+one.template].(map[string]any)[strings.ToLower(one.method)].(map[string]any)
		status, body := call(t, one.method, base+nacre.Prefix+one.path, one.body)
		schema, err := answerSchema(doc, op, status)
		if err != nil {
			t.Errorf("%s %s: %v: %s", one.method, one.path, err, body)
			continue
		}
		var value any
		if err := json.Unmarshal(body, &value); err != nil {
			t.Errorf("%s %s: %v", one.method, one.path, err)
		} else if err := apitest.Validate(doc, schema, value); err != nil {
			t.Errorf("%s %s: %v\n%s", one.method, one.path, err, body)
		}
		seen[one.method+" "+one.template] = true
	}
	for path, methods := range paths {
		for method := range methods.(map[string]any) {
			if name := strings.ToUpper(method) + " " + strings.TrimPrefix(path, nacre.Prefix); !seen[name] && name != "GET /export" && name != "GET /feed" {
				t.Errorf("no answer of %s was compared", name)
			}
		}
	}
}

func answerSchema(doc, op map[string]any, status int) (map[string]any, error) {
	r, ok := op["responses"].(map[string]any)[fmt.Sprint(status)].(map[string]any)
	if !ok {
		return nil, fmt.Errorf("the status %d is not documented", status)
	}
	if _, ok := r["$ref"]; ok {
		r = doc["components"].(map[string]any)["responses"].(map[string]any)[fmt.Sprint(status)].(map[string]any)
	}
	return r["content"].(map[string]any)["application/json"].(map[string]any)["schema"].(map[string]any), nil
}

func servedDocument(t *testing.T, base string) map[string]any {
	t.Helper()
	status, body := call(t, "GET", base+nacre.DocumentPath, "")
	doc, err := apitest.Decoded(body)
	if status != http.StatusOK || err != nil {
		t.Fatalf("the document: %d %v", status, err)
	}
	return doc
}

type idleClient struct{}

func (idleClient) Notify() {}

// startOutdatedRollout starts a rollout of public/g/steps, and then publishes a hot fix.
func startOutdatedRollout(t *testing.T, s *servertest.Server) ops.Result {
	k := config.Key{Namespace: "public", Group: "g", DataID: "steps"}
	for i := range 10 {
		if _, err := s.Delivery().Open(delivery.Client{ID: fmt.Sprint(i), Transport: "grpc", IP: fmt.Sprint("127.0.1.", i)}, idleClient{}).Listen([]delivery.Watch{{Key: k}}); err != nil {
			t.Fatal(err)
		}
	}
	write := func(content string, plan *rollout.Plan) ops.Result {
		out, err := s.Ops().Configs.Write(t.Context(), s.Ops().System(), ops.Change{PublishRequest: config.PublishRequest{Key: k, Content: []byte(content)}, Rollout: plan})
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	write("a\n-\nb\n", nil)
	defer write("a\n-\nB\n", nil)
	return write("A\n-\nb\n", rollout.DefaultPlan())
}
