package api

import (
	"encoding/json"
	"net/url"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
	"github.com/nacre-server/nacre/web/api/apitest"
)

// portRule requires server.port to be between 1 and 65535.
const portRule = `{"type":"object","properties":{"server":{"type":"object","required":["port"],"properties":{"port":{"type":"integer","minimum":1,"maximum":65535}}}}}`

func ruleJSON(more string) string {
	text, _ := json.Marshal(portRule)
	return `{"namespaces":["public"],"dataId":"app*.yml","schema":` + string(text) + more + `}`
}

// TestRulesRejectInvalidContentInAllAPIs publishes invalid content through every API.
func TestRulesRejectInvalidContentInAllAPIs(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	const at, good, bad = "/nacre/v1/schemas/ports", "server: {port: 80}", "# shop\nserver:\n  port: 80800\n"
	const because = "app.yml breaks the validation rule ports: line 3, server.port: must be at most 65535"
	form := func(more ...string) string {
		v := url.Values{"dataId": {"app.yml"}, "group": {"DEFAULT_GROUP"}, "groupName": {"DEFAULT_GROUP"}, "content": {bad}}
		for i := 0; i < len(more); i += 2 {
			v.Set(more[i], more[i+1])
		}
		return v.Encode()
	}
	created := func(dataID string) []string { return []string{"+public/DEFAULT_GROUP/" + dataID} }
	changed := []string{"~public/DEFAULT_GROUP/app.yml"}
	nacre := func(content string) string {
		b, _ := json.Marshal(map[string]string{"content": content})
		return string(b)
	}
	apitest.Run(t, s.URL, s.Configs(), []apitest.Scenario{
		{Name: "an old content", Method: "PUT", Path: "/nacre/v1/config?dataId=app.yml", Body: nacre(bad), Published: created("app.yml")},
		{Name: "an invalid schema", Method: "PUT", Path: at, Body: `{"namespaces":["public"],"dataId":"*","schema":"{\"type\":\"int\"}"}`, Status: 400, Has: []string{"invalid JSON Schema: line 1: type: expected one of"}},
		{Name: "no namespace", Method: "PUT", Path: at, Body: `{"namespaces":[],"dataId":"*","schema":"{}"}`, Status: 400, Has: []string{"must have 1 to 100; * stands for all"}},
		{Name: "a preview", Method: "POST", Path: "/nacre/v1/schemas", Body: ruleJSON(""), Want: `{"matching":1,"checked":1,"broken":1,"first":[{"namespace":"public","group":"DEFAULT_GROUP","dataId":"app.yml","gray":"","problems":1,"line":3,"path":"server.port","text":"must be at most 65535"}],"next":""}`},
		{Name: "a rule that only warns", Method: "PUT", Path: at + "?ifVersion=0", Body: ruleJSON(""), Has: []string{`"version":1`, `"enforced":false`, `"broken":1`}},
		{Name: "it doesn't refuse", Method: "PUT", Path: "/nacre/v1/config?dataId=app.yml", Body: nacre(bad + "\n"), Published: changed},
		{Name: "but warns", Method: "POST", Path: "/nacre/v1/validate", Body: `{"content":"server: {port: a}","namespace":"public","dataId":"app.yml"}`, Has: []string{`"valid":true`, `"severity":"warning","code":"schemaType","text":"expected integer, found string","path":"server.port","rule":"ports"`}},
		{Name: "another user's change", Method: "PUT", Path: at + "?ifVersion=0", Body: ruleJSON(""), Status: 409, Has: []string{"already exists"}},
		{Name: "it is enforced", Method: "PUT", Path: at + "?ifVersion=1&operator=alice", Body: ruleJSON(`,"enforced":true`), Has: []string{`"version":2`, `"modifiedBy":"alice"`}},
		{Name: "it is listed", Method: "GET", Path: "/nacre/v1/schemas", Has: []string{`"total":1`, `"name":"ports"`, `"enforced":true`}},

		{Name: "v1", Method: "POST", Path: "/nacos/v1/cs/configs?" + form(), Status: 400, Has: []string{"caused: " + because + ";"}},
		{Name: "v2", Method: "POST", Path: "/nacos/v2/cs/config?" + form(), Status: 400, Has: []string{because}},
		{Name: "v3", Method: "POST", Path: "/nacos/v3/admin/cs/config?" + form(), Status: 400, Has: []string{because}},
		{Name: "a canary", Method: "POST", Path: "/nacos/v1/cs/configs?" + form("tag", "b"), Status: 400, Has: []string{because}},
		{Name: "its own API", Method: "PUT", Path: "/nacre/v1/config?dataId=app.yml", Body: nacre(bad), Status: 400, Has: []string{`"kind":"invalid"`, because}},
		{Name: "only its canary", Method: "PUT", Path: "/nacre/v1/config?dataId=app.yml", Body: strings.TrimSuffix(nacre(bad), "}") + `,"gray":{"percent":10}}`, Status: 400, Has: []string{because}},
		{Name: "a change set", Method: "POST", Path: "/nacre/v1/changes", Body: `{"changes":[{"group":"DEFAULT_GROUP","dataId":"b.yml","content":"a: 1"},{"group":"DEFAULT_GROUP","dataId":"app.yml","content":"server: {port: 0}"}]}`, Status: 400, Has: []string{"must be at least 1"}},
		{Name: "an import", Method: "POST", Path: "/nacre/v1/imports", Body: `{"configs":[{"group":"DEFAULT_GROUP","dataId":"b.yml","content":"a: 1"},{"group":"DEFAULT_GROUP","dataId":"app2.yml","content":"server: {port: 0}"}]}`, Has: []string{`"created":1`, "app2.yml breaks the validation rule ports"}, Published: created("b.yml")},
		{Name: "broken YAML", Method: "PUT", Path: "/nacre/v1/config?dataId=app.yml", Body: nacre("a: b: c"), Status: 400, Has: []string{"line 1, column"}},
		{Name: "a valid content", Method: "PUT", Path: "/nacre/v1/config?dataId=app.yml", Body: nacre(good), Published: changed},
		{Name: "a placeholder", Method: "PUT", Path: "/nacre/v1/config?dataId=app.yml", Body: nacre("server.port: ${PORT:80}"), Published: changed},
		{Name: "an old version", Method: "POST", Path: "/nacre/v1/restore?dataId=app.yml&revision=1", Status: 400, Has: []string{because}},
		{Name: "another name", Method: "PUT", Path: "/nacre/v1/config?dataId=other.yml", Body: nacre(bad), Published: created("other.yml")},
		{Name: "a type without keys", Method: "PUT", Path: "/nacre/v1/config?dataId=app.yml", Body: `{"content":"<a/>","type":"xml"}`, Status: 400, Has: []string{"xml can't be validated by a rule"}},
	})

	client, err := rpctest.Dial(t.Context(), s.GRPC, rpctest.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	res, err := client.Call(t.Context(), "ConfigPublishRequest", map[string]any{"dataId": "app.yml", "group": "DEFAULT_GROUP", "tenant": "", "content": bad})
	if err != nil || res.Int("resultCode") == 200 || !strings.Contains(res.Text("message"), because) {
		t.Errorf("gRPC: %s, %v", res, err)
	}

	own, _ := json.Marshal(map[string]string{"content": "a: x", "schema": `{"properties":{"a":{"type":"integer"}}}`})
	apitest.Run(t, s.URL, s.Configs(), []apitest.Scenario{
		{Name: "deleted", Method: "DELETE", Path: at, Want: `{"existed":true}`},
		{Name: "once", Method: "DELETE", Path: at, Want: `{"existed":false}`},
		{Name: "not found", Method: "GET", Path: at, Status: 404},
		{Name: "schemas of the configurations", Method: "PUT", Path: "/nacre/v1/schemas/own", Body: `{"namespaces":["*"],"dataId":"*","ownSchema":true,"enforced":true}`},
		{Name: "any text in the attribute", Method: "PUT", Path: "/nacre/v1/config?dataId=c.yml", Body: `{"content":"a: x","schema":"v1"}`, Published: created("c.yml")},
		{Name: "a schema", Method: "PUT", Path: "/nacre/v1/config?dataId=c.yml", Body: string(own), Status: 400, Has: []string{"c.yml breaks the validation rule own: line 1, a: expected integer, found string"}},
	})
}
