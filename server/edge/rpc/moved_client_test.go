package rpc

import (
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/naming"
)

func TestInstancesOfARedirectedClientStayWithoutItsAnswer(t *testing.T) {
	t.Parallel()
	for _, redirected := range []bool{true, false} {
		_, p := connectSDK(t, goVersion, "naming")
		p.send("InstanceRequest", `{"type":"registerInstance","namespace":"public","groupName":"g","serviceName":"s","instance":{"ip":"127.0.0.1","port":1}}`)
		if redirected {
			p.mute.Store(true)
			p.conn.Redirect("", "")
			await.Receive(t, "the request to move", p.requests)
		}
		p.Close()
		k := naming.Key{Namespace: "public", Group: "g", Name: "s"}
		var absent []*naming.Instance
		await.True(t, "the server has kept or removed the instance", func() bool {
			var confirmed int
			confirmed, absent = p.registry.Queries.Confirmed(k)
			return confirmed == 0
		})
		if kept := len(absent) == 1; kept != redirected {
			t.Errorf("redirected: %t, the instance was kept: %t", redirected, kept)
		}
	}
}
