package rpc

import (
	"errors"
	"io"
	"net"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

const registration = `{"type":"registerInstance","namespace":"public","groupName":"g","serviceName":"s","instance":{"ip":"127.0.0.1","port":1}}`

func (p *sdkClient) instances() int {
	return len(p.registry.Instances(naming.Key{Namespace: "public", Group: "g", Name: "s"}, ""))
}

// A reset would make the Go and Java SDKs reconnect twice: for the request, and for the end of the connection.
func TestShutdownHangsUpWithoutReset(t *testing.T) {
	t.Parallel()
	for _, version := range []string{goVersion, javaVersion, pythonVersion} {
		for _, module := range []string{"config", moduleNaming} {
			s, p := connectSDK(t, version, module)
			shutDown(t, s)
			await.Receive(t, "the end of the stream", p.Ended())
			if len(p.requests) > 0 {
				t.Errorf("%s, %s: received a %s, want only the end of the connection", version, module, (<-p.requests).Type)
			}
			if st := s.Stats(); st.Open != 0 || st.Registered != 0 {
				t.Errorf("%s, %s: %+v, want no connections", version, module, st)
			}
		}
	}
}

func TestShutdownKeepsInstances(t *testing.T) {
	t.Parallel()
	s, p := connectSDK(t, javaVersion, moduleNaming)
	p.send("InstanceRequest", registration)
	shutDown(t, s)
	if n := p.instances(); n != 1 {
		t.Errorf("%d instances are left, want 1", n)
	}
}

// An error response is a reason to reconnect, and the Go SDK takes a health check's code 300 for success.
func TestCallsFailWithoutResponseDuringShutdown(t *testing.T) {
	t.Parallel()
	s, p := connectSDK(t, goVersion, moduleNaming)
	s.stopAccepting()
	defer s.closeAll(t.Context())
	for _, typ := range []string{"HealthCheckRequest", "ServerCheckRequest", "ServiceListRequest"} {
		if m, err := p.Call(t.Context(), typ, []byte(`{}`)); status.Code(err) != codes.Unavailable {
			t.Errorf("%s: %s, %v; want the gRPC status Unavailable", typ, m, err)
		}
	}
}

// gRPC dials again as soon as its connection ends.
func TestShutdownAcceptsNoConnection(t *testing.T) {
	t.Parallel()
	s, _ := connectSDK(t, javaVersion, moduleNaming)
	shutDown(t, s)
	if err := s.listeners[0].Close(); !errors.Is(err, net.ErrClosed) {
		t.Errorf("the gRPC port is still open: %v", err)
	}
	client, fromHTTPPort := net.Pipe()
	defer client.Close()
	s.Handle(fromHTTPPort)
	if _, err := client.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("a connection from the HTTP port is served: %v", err)
	}
}

// If requests of nacos-sdk-python are refused before the connection ends, it connects twice, and may never listen again.
func TestShutdownRefusesNoRequestOfBusyClient(t *testing.T) {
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
