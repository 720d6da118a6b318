package rpc

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// TestUnregisteredCallErrorHintsAtProxy simulates a proxy that opens a new connection for each call.
func TestUnregisteredCallErrorHintsAtProxy(t *testing.T) {
	t.Parallel()
	_, addr := startServer(t)
	stray := func() *testClient { return connectClient(t, addr, false, rpctest.Options{NoSetup: true}) }
	for range splitThreshold {
		if m := stray().call("HealthCheckRequest", "{}"); m.Int("errorCode") != codeUnknown || m.Text("message") != "Connection is unregistered." {
			t.Errorf("without another client: %s", m)
		}
	}
	connectClient(t, addr, false, rpctest.Options{})
	if m := stray().call("HealthCheckRequest", "{}"); m.Int("errorCode") != codeUnknown || !strings.Contains(m.Text("message"), "grpc_pass") {
		t.Errorf("beside a client from the same address: %s", m)
	}
}
