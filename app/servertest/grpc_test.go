package servertest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// grpcClients connects one client for configurations and one for services.
func grpcClients(t *testing.T, s *Server) map[string]*rpctest.Client {
	t.Helper()
	clients := map[string]*rpctest.Client{}
	for _, module := range []string{"config", "naming"} {
		setup := rpctest.JavaSetup("test")
		setup["labels"] = map[string]string{"source": "sdk", "module": module, "AppName": "test"}
		client, err := rpctest.Dial(t.Context(), s.GRPC, rpctest.Options{Setup: setup})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(client.Close)
		clients[module] = client
	}
	return clients
}

// checkServesFromMemory checks that reads and ephemeral registrations still work while publishes fail with the text
// in `refusal`. Configuration "a" in group "g" must contain "before".
func checkServesFromMemory(t *testing.T, when string, clients map[string]*rpctest.Client, refusal string) {
	t.Helper()
	for _, call := range []struct{ module, ask, body, want string }{
		{"config", "HealthCheckRequest", `{}`, `"success":true`},
		{"config", "ConfigQueryRequest", `{"dataId":"a","group":"g","tenant":""}`, "before"},
		{"naming", "InstanceRequest", `{"namespace":"public","serviceName":"s","groupName":"g","type":"registerInstance","instance":{"ip":"10.0.0.9","port":9,"ephemeral":true}}`, `"success":true`},
		{"naming", "ServiceQueryRequest", `{"namespace":"public","serviceName":"s","groupName":"g"}`, "10.0.0.9"},
		{"config", "ConfigPublishRequest", `{"dataId":"a","group":"g","tenant":"","content":"lost"}`, refusal},
	} {
		if m, err := clients[call.module].Call(t.Context(), call.ask, json.RawMessage(call.body)); err != nil || !strings.Contains(m.String(), call.want) {
			t.Errorf("%s: %s is answered %s, %v", when, call.ask, m, err)
		}
	}
}

func TestNodeWithoutQuorumRedirectsClientsAndServesReads(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3, hastyExceptFirst())
	last := c.Nodes[2]
	c.Nodes[0].mustPublish(t, "a", "before")
	waitContent(t, c, "a", "before")
	clients := grpcClients(t, last)
	for _, s := range c.Nodes[:2] {
		if err := s.Stop(); err != nil {
			t.Fatal(err)
		}
	}
	await.Until(t, func() error {
		if status, body := last.readyz(t); status != http.StatusServiceUnavailable {
			return fmt.Errorf("readiness is %d %s", status, body)
		}
		return nil
	})
	for module, client := range clients {
		await.Receive(t, "the redirect of the client for "+module, client.Ended())
	}
	await.Until(t, func() error { // clients are rejected at first, so that they try another node
		client, err := rpctest.Dial(t.Context(), last.GRPC, rpctest.Options{})
		if err == nil {
			client.Close()
		}
		return err
	})
	// The node may have been handed the leadership. Until it steps down, the outcome of a write is unknown.
	await.Until(t, func() error {
		if _, body := httpDo(t, http.MethodGet, last.URL+"/nacre/v1/cluster", ""); !strings.Contains(body, `"leader":""`) {
			return fmt.Errorf("the cluster is %s", body)
		}
		return nil
	})
	checkServesFromMemory(t, "clients that reconnected for lack of another node", grpcClients(t, last), "no quorum")
}

// The Go SDK ignores a reset that names no server.
func TestReloadWithoutAddressNamesAnotherNode(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 2)
	resets := make(chan rpctest.Message, 1)
	client, err := rpctest.Dial(t.Context(), c.Nodes[0].GRPC, rpctest.Options{Push: func(m rpctest.Message) bool {
		if m.Type == "ConnectResetRequest" {
			resets <- m
		}
		return true
	}})
	succeed(t, err)
	defer client.Close()
	await.Until(t, func() error { // only a member that is known to be up is named
		if _, body := httpDo(t, http.MethodGet, c.Nodes[0].URL+"/nacre/v1/cluster", ""); strings.Count(body, `"UP"`) != 2 {
			return fmt.Errorf("the cluster is %s", body)
		}
		return nil
	})
	httpDo(t, http.MethodGet, c.Nodes[0].URL+"/nacos/v2/core/loader/reloadCurrent?count=0", "")
	m := await.Receive(t, "the reset", resets)
	if got := "http://" + m.Text("serverIp") + ":" + m.Text("serverPort"); got != c.Nodes[1].URL {
		t.Errorf("the reset names %s, want %s", got, c.Nodes[1].URL)
	}
}
