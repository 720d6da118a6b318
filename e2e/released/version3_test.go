package released

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
)

// storeVersion3 stores the kinds of data that format version 3 added, and returns the paths that show them.
func storeVersion3(admin client, f *facts) []string {
	admin.ok("POST /nacre/v1/namespaces", `{"id":"live","name":"Shop","production":true}`)
	admin.ok("PUT /nacre/v1/rollout-default?namespace=live&guarded=true", "")
	admin.ok("PUT /nacre/v1/approvals?namespace=live&required=true", "")
	admin.ok("POST /nacos/v3/admin/ai/mcp", url.Values{
		"serverSpecification":   {`{"name":"com.example/weather","description":"Forecasts","version":"1.0.0","protocol":"mcp-sse","remoteServerConfig":{"exportPath":"/sse"}}`},
		"endpointSpecification": {`{"type":"DIRECT","data":{"address":"127.0.0.1","port":"8000"}}`},
	}.Encode())

	promoted := startRollout(admin, "promoted.txt")
	admin.ok("POST /nacre/v1/rollouts/"+promoted+"?action=promote", "")
	f.Rollout = startRollout(admin, "paused.txt")
	admin.ok("POST /nacre/v1/rollouts/"+f.Rollout+"?action=pause", "")
	return []string{
		"/nacre/v1/rollouts/" + promoted, "/nacre/v1/rollouts/" + f.Rollout,
		"/nacre/v1/config?dataId=promoted.txt", "/nacre/v1/versions?dataId=promoted.txt", "/nacre/v1/versions?dataId=paused.txt",
	}
}

// startRollout publishes "before", starts a rollout of "after", and returns its ID.
func startRollout(admin client, dataID string) string {
	admin.ok("PUT /nacre/v1/config?dataId="+dataID, `{"content":"before"}`)
	process.Listen(admin.t, 10, admin.token, dataID, admin.base)
	await.True(admin.t, "all clients listen", func() bool {
		return strings.Contains(admin.ok("GET /nacre/v1/delivery?dataId="+dataID, ""), `"total":10`)
	})
	started := admin.ok("PUT /nacre/v1/config?dataId="+dataID, `{"content":"after","rollout":{"steps":[50,100]}}`)
	return admin.find(started, `"rollout":"([^"]+)"`)
}

func useVersion3(t *testing.T, base string, rec recording, whole bool) {
	admin := clientOf(t, base, "nacos")
	admin.expect(http.StatusForbidden, "PUT /nacre/v1/config?namespace=live&dataId=direct.txt", `{"content":"x"}`, "reason")
	admin.ok("GET /v0.1/servers/com.example%2Fweather/versions/latest", "", "http://127.0.0.1:8000/sse")
	if !whole {
		return
	}
	admin.ok("GET /nacre/v1/config?dataId=paused.txt", "", `"content":"before"`)
	admin.ok("POST /nacre/v1/rollouts/"+rec.Rollout+"?action=promote", "", `"state":"completed"`)
	admin.ok("GET /nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=paused.txt", "", "after")

	nacre(t, base, "rollback", "promoted.txt", "-y", "--user", "nacos")
	admin.ok("GET /nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=promoted.txt", "", "before")
}
