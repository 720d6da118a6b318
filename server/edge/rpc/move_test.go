package rpc

import (
	"errors"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

func TestDisconnectSendsNoResetAndKeepsInstances(t *testing.T) {
	t.Parallel()
	s, p := connectSDK(t, goVersion, moduleNaming)
	p.send("InstanceRequest", registration)
	p.conn.Disconnect()
	await.Receive(t, "the end of the stream", p.Ended())
	if len(p.requests) > 0 {
		t.Errorf("received a %s, want only the end of the connection", (<-p.requests).Type)
	}
	shutDown(t, s) // waits until the server has handled the end of the connection
	if n := p.instances(); n != 1 {
		t.Errorf("%d instances are left, want 1", n)
	}
}

// A connection lingers after the server has hung up, and the monitor may find its client quiet in that time.
func TestDisconnectedClientDoesNotCountAsSilent(t *testing.T) {
	t.Parallel()
	s, p := connectSDK(t, javaVersion, moduleNaming)
	p.send("InstanceRequest", registration)
	p.conn.Disconnect()
	monitorAfterActivity(s, ownerSilenceTimeout+tick)
	shutDown(t, s) // waits until the server has handled the end of the connection
	if n := p.instances(); n != 1 {
		t.Errorf("%d instances are left, want 1", n)
	}
	if n := s.timedOut.Load(); n != 0 {
		t.Errorf("%d clients count as timed out, want 0", n)
	}
}

func TestResetNamesPeerUnlessItHasATarget(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t, func(c *Config) {
		c.Peer = func() (string, string) { return "127.0.0.2", "8848" }
	})
	p := connectClient(t, addr, false, rpctest.Options{})
	for _, tt := range []struct{ ip, port, want string }{{"", "", "127.0.0.2:8848"}, {"127.0.0.3", "80", "127.0.0.3:80"}} {
		s.Reload(0, tt.ip, tt.port)
		m := p.next("ConnectResetRequest")
		if got := m.Text("serverIp") + ":" + m.Text("serverPort"); got != tt.want {
			t.Errorf("the reset names %s, want %s", got, tt.want)
		}
	}
	if m := p.call("HealthCheckRequest", `{}`); m.Int("resultCode") != 200 {
		t.Errorf("after the resets, a health check got %s, want success", m)
	}
}

func TestRefusedServerCheckEndsConnection(t *testing.T) {
	t.Parallel()
	var isBehind atomic.Bool
	s, addr := startServer(t, refuseWhile(&isBehind))
	p := connectClient(t, addr, false, rpctest.Options{NoSetup: true})
	waitOpen(t, s, 1)
	isBehind.Store(true)
	if m := p.call("ServerCheckRequest", `{}`); m.Int("errorCode") != codeStarting {
		t.Errorf("the server check got %s, want code %d", m, codeStarting)
	}
	waitOpen(t, s, 0)
}

func TestClientIsRefusedBetweenServerCheckAndSetup(t *testing.T) {
	t.Parallel()
	var isBehind atomic.Bool
	_, addr := startServer(t, refuseWhile(&isBehind))
	p := connectClient(t, addr, false, rpctest.Options{NoSetup: true})
	isBehind.Store(true)
	if err := p.Open(); err != nil {
		t.Fatal(err)
	}
	if err := p.Send("ConnectionSetupRequest", rpctest.JavaSetup("late")); err != nil {
		t.Fatal(err)
	}
	select {
	case <-p.Ended():
	case m := <-p.sent:
		t.Errorf("the client received a %s, want the end of its stream", m.Type)
	}
}

func refuseWhile(isBehind *atomic.Bool) func(*Config) {
	return func(c *Config) {
		c.AcceptsClients = func(string) error {
			if isBehind.Load() {
				return errors.New("behind")
			}
			return nil
		}
	}
}
