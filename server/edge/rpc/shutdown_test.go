package rpc

import (
	"errors"
	"io"
	"net"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// discoverySetup returns the setup of a Java client for discovery.
func discoverySetup() map[string]any {
	setup := rpctest.JavaSetup("test")
	setup["labels"] = map[string]string{"source": "sdk", "module": moduleNaming}
	return setup
}

func TestShutdownResetsAndDisconnectsDiscoveryClients(t *testing.T) {
	t.Parallel()
	Simulate(t, func(t *testing.T, s Simulated) {
		clients := []*testClient{
			connectClient(t, "pipe", false, rpctest.Options{Dial: s.Dial, Setup: discoverySetup()}),
			connectClient(t, "pipe", true, rpctest.Options{Dial: s.Dial, Setup: discoverySetup()}),
			connectClient(t, "pipe", false, rpctest.Options{Dial: s.Dial, Setup: map[string]any{"clientVersion": "Nacos-Java-Client:v2.1.0", "labels": discoverySetup()["labels"]}}),
		}
		began := clock.Mono()
		shutDown(t, s.Server)
		if took := clock.Mono().Sub(began); took < time.Second || took > 2*time.Second {
			t.Errorf("a client that doesn't answer delayed the shutdown by %v of simulated time", took)
		}
		for _, p := range clients {
			p.next("ConnectResetRequest")
			_ = p.waitEnd()
		}
		if st := s.Stats(); st.Open != 0 || st.Registered != 0 {
			t.Errorf("%+v", st)
		}
	})
}

// The Go SDK sends a health check before it follows a reset, and treats the codes 300 to 399 as healthy.
func TestHealthCheckFailsDuringShutdown(t *testing.T) {
	t.Parallel()
	s, addr := startOn(t, withNaming(), func(cfg *Config) { cfg.ShutdownWait = time.Hour })
	p := connectClient(t, addr, true, rpctest.Options{Setup: discoverySetup()})
	ended := make(chan error, 1)
	go func() { ended <- s.Shutdown(t.Context()) }()
	reset := p.next("ConnectResetRequest")
	if m := p.call("HealthCheckRequest", `{}`); m.Int("resultCode") != 500 || m.Int("errorCode") != 500 {
		t.Error(m)
	}
	if m := p.call("ServerCheckRequest", `{}`); m.Int("resultCode") != 500 || m.Int("errorCode") != 300 {
		t.Errorf("server check: %s", m) // the Go SDK would treat 500 as success and then wait in vain
	}
	for _, typ := range []string{"ServerCheckRequest", "ServiceListRequest"} {
		if m := p.call(typ, `{}`); m.Text("message") != "the server is stopping" {
			t.Errorf("%s: %s", typ, m)
		}
	}
	if err := errors.Join(p.Ack(reset), await.Receive(t, "the end of the shutdown", ended)); err != nil {
		t.Fatal(err)
	}
	_ = p.waitEnd()
	waitOpen(t, s, 0)
	if err := s.listeners[0].Close(); !errors.Is(err, net.ErrClosed) {
		t.Errorf("it still listens: %v", err)
	}
}

// gRPC dials again as soon as its connection ends, which may be long before the last client has left.
func TestShutdownAcceptsNoConnectionWhileClientsLeave(t *testing.T) {
	t.Parallel()
	s, addr := startOn(t, withNaming(), func(cfg *Config) { cfg.ShutdownWait = time.Hour })
	p := connectClient(t, addr, true, rpctest.Options{Setup: discoverySetup()})
	ended := make(chan error, 1)
	go func() { ended <- s.Shutdown(t.Context()) }()
	reset := p.next("ConnectResetRequest")

	if err := s.listeners[0].Close(); !errors.Is(err, net.ErrClosed) {
		t.Errorf("the gRPC port is still open: %v", err)
	}
	client, fromHTTPPort := net.Pipe()
	defer client.Close()
	s.Handle(fromHTTPPort)
	if _, err := client.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("a connection from the HTTP port is served: %v", err)
	}

	if err := errors.Join(p.Ack(reset), await.Receive(t, "the end of the shutdown", ended)); err != nil {
		t.Fatal(err)
	}
	_ = p.waitEnd()
}

// nacos-sdk-python can't read a ConnectResetRequest. If its requests are refused before the connection ends, it
// connects twice, and may never listen again.
func TestShutdownDisconnectsClientsThatIgnoreResets(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t)
	setup := rpctest.JavaSetup("test")
	setup["clientVersion"] = "Nacos-Python-Client:v3.2.0"
	p := connectClient(t, addr, true, rpctest.Options{Setup: setup})
	asking, refusal := make(chan struct{}), make(chan string, 1)
	go func() {
		defer close(refusal)
		for first := true; ; first = false {
			m, err := p.Call(t.Context(), "ConfigBatchListenRequest", []byte(`{"configListenContexts":[{"dataId":"a","group":"g","md5":""}]}`))
			if err != nil {
				return // the server has closed the connection
			}
			if m.Int("resultCode") != 200 {
				refusal <- m.String()
				return
			}
			if first {
				close(asking)
			}
		}
	}()
	await.Receive(t, "the first response", asking)
	if err := s.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}
	if m := await.Receive(t, "the end of the calls", refusal); m != "" {
		t.Errorf("a request was refused: %s", m)
	}
	_ = p.waitEnd()
}
