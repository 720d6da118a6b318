//nacre:test system

package scenario

import (
	"context"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/e2e/bench/apps"
	"github.com/nacre-server/nacre/e2e/bench/netx"
	"github.com/nacre-server/nacre/e2e/bench/wire"
	"github.com/nacre-server/nacre/internal/testutil/await"
)

// A follower can lack a configuration that the leader has just stored.
func TestApplicationListensToAllAfterAFailedRead(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t)
	client := wire.NewClient(wire.Options{Addr: server.GRPC, Dial: netx.NewDialer(3).Dial, Timeout: await.Limit})
	publisher, err := client.Dial(t.Context(), "config", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer publisher.Close()

	fleet := &apps.Fleet{Nodes: []apps.Node{{URL: server.URL, GRPC: client}}}
	ctx, stop := context.WithCancel(t.Context())
	defer fleet.Wait()
	defer stop()
	app := &apps.App{
		Identity: wire.Identity{App: "orders", IP: "127.0.0.1", Token: "not needed"},
		Configs:  []*apps.Config{{ID: "first"}, {ID: "second"}},
	}
	publish := func(content string) {
		t.Helper()
		for _, c := range app.Configs {
			c.Expect(content)
			if err := publisher.Publish(c.ID, content); err != nil {
				t.Fatal(err)
			}
		}
		if err := apps.Await(ctx, []*apps.App{app}, await.Limit); err != nil {
			t.Fatalf("after publishing %q: %v", content, err)
		}
	}

	fleet.Start(ctx, app)
	await.True(t, "the first read has failed", func() bool { return len(fleet.Failures()) > 0 })
	publish("initial")
	publish("changed")
}
