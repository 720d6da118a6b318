package web

import (
	"net/http"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
)

func TestDataRoutesReturn503UntilStateIsLoaded(t *testing.T) {
	t.Parallel()
	r := start(t, func(c *Config) {
		c.CheckOpen = func() error { return fault.New(fault.Unavailable, "the storage was not read yet") }
	})
	status := func(path string) int {
		res, _ := r.do(t, http.MethodGet, path, nil)
		return res.StatusCode
	}
	for _, path := range []string{
		"/nacos/v1/cs/configs", "/nacos/v1/ns/instance/list", "/nacos/prometheus", "/nacos/prometheus/namespaceId/public", "/nacos/v1/console/namespaces",
		"/nacos/v2/console/namespace/list", "/nacos/v2/console/namespace", "/nacos/v3/admin/core/namespace/list", "/nacos/v3/console/core/namespace", "/nacre/v1/namespaces",
		"/nacos/v3/admin/ai/mcp/list", "/nacos/v0.1/servers",
	} {
		if got := status(path); got != http.StatusServiceUnavailable {
			t.Errorf("%s: %d", path, got)
		}
	}
	for _, path := range []string{"/nacos/v1/console/server/state", "/nacos/v2/core/cluster/node/self", "/nacre/v1/cluster", "/own"} {
		if got := status(path); got == http.StatusServiceUnavailable {
			t.Errorf("%s: %d, though it asks for nothing that is kept", path, got)
		}
	}
}
