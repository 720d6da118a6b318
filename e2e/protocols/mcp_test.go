package protocols

import (
	"net/url"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/ops/ai"
	"github.com/nacre-server/nacre/web/api/apitest"
)

func TestRegistryAndAdminAPI(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	for _, server := range []string{`"name":"com.example/a","version":"1"`, `"name":"com.example/a","version":"2"`, `"name":"b","version":"1"`} {
		if _, err := s.Ops().AI.ReleaseServer(t.Context(), s.Ops().System(), ai.ServerRelease{
			Namespace: "public", Server: []byte(`{` + server + `,"protocol":"mcp-sse","remoteServerConfig":{"exportPath":"/sse"}}`),
			Endpoint: []byte(`{"type":"DIRECT","data":{"address":"::1","port":"81"}}`),
		}); err != nil {
			t.Fatal(err)
		}
	}
	const one, admin = "/v0.1/servers/com.example%2Fa/versions", "/nacos/v3/admin/ai"
	get := func(path string, status int, has ...string) apitest.Scenario {
		return apitest.Scenario{Name: path, Method: "GET", Path: path, Status: status, Has: has}
	}
	apitest.Run(t, s.URL, s.Configs(), []apitest.Scenario{
		get("/v0.1/servers?limit=2", 200, `"count":2`, `"nextCursor":"com.example/a:2"`),
		get("/v0/servers?limit=1&cursor=com.example/a:1", 200, `"count":1`, `"version":"2"`),
		get("/v0/servers?cursor=com.example/a:2", 200, `"metadata":{"count":1}`, `"name":"local.nacre/b"`, `"description":"b"`),
		get("/v0/servers/local.nacre%2Fb/versions/1", 200),
		get("/v0/servers/b/versions/1", 200),
		get("/nacos/v0/servers?version=latest&search=EXAMPLE", 200, `"metadata":{"count":1}`, `"version":"1"`),
		get("/v0/servers?updated_since=2999-01-01T00:00:00Z", 200, `"servers":[]`),
		get("/v0/servers?limit=101", 400, "from 1 to 100"),
		get(one, 200, `"count":2`),
		get(one+"/latest", 200, `"isLatest":true`, `"remotes":[{"type":"sse","url":"http://[::1]:81/sse"}]`),
		get(one+"/3", 404, `{"error":"`),
		{Name: "publish", Method: "POST", Path: "/v0.1/publish", Status: 501, Has: []string{"read-only"}},

		get(admin+"/mcp?mcpName=b", 200, `"description":null`, `"frontProtocol":"mcp-sse"`, `"toolSpec":null`),
		get(admin+"/mcp", 400, `"code":10000`),
		get(admin+"/mcp?mcpName=c", 404, `"code":50000`),
		get(admin+"/mcp?mcpName=b&version=2", 404, `"code":50001`),
		get(admin+"/mcp/list?pageSize=2&pageNo=2", 200, `"totalCount":2`, `"pageItems":[]`),
		get(admin+"/mcp/list?pageSize=1001", 400, "at most 1000"),
		get(admin+"/a2a?agentName=b", 404, `"code":50100`),
		get(admin+"/skills/list", 501, "but not RAD"),
		get("/nacos/v3/client/ai/capabilities", 404),
		{Name: "the router names its namespace only in the specification", Method: "PUT", Path: admin + "/mcp", Status: 404, Has: []string{"in namespace dev"},
			Form: url.Values{"serverSpecification": {`{"name":"b","version":"2","protocol":"stdio","namespaceId":"dev"}`}}},
		{Name: "create twice", Method: "POST", Path: admin + "/mcp", Form: url.Values{"serverSpecification": {`{"name":"b","version":"2"}`}}, Status: 409, Has: []string{`"code":20005`}},
	})
}
