package rpc

import (
	"errors"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

func TestRedirectAllRejectsClientBeforeItsSetup(t *testing.T) {
	t.Parallel()
	var isCutOff atomic.Bool
	s, addr := startServer(t, func(c *Config) {
		c.AcceptsClients = func(string, bool) error {
			if isCutOff.Load() {
				return errors.New("cut off")
			}
			return nil
		}
	})
	connected := connectClient(t, addr, false, rpctest.Options{})
	checked := connectClient(t, addr, false, rpctest.Options{NoSetup: true})

	isCutOff.Store(true)
	if n := s.RedirectAll(); n != 1 {
		t.Errorf("%d clients were asked to move, want 1", n)
	}
	connected.next("ConnectResetRequest")

	if err := checked.Open(); err != nil {
		t.Fatal(err)
	}
	if err := checked.Send("ConnectionSetupRequest", rpctest.JavaSetup("late")); err != nil {
		t.Fatal(err)
	}
	select {
	case <-checked.Ended():
	case m := <-checked.sent:
		t.Errorf("the late client received a %s, want the end of its stream", m.Type)
	}
}

func TestRedirectAllReachesClientDuringItsSetup(t *testing.T) {
	t.Parallel()
	var server atomic.Pointer[Server]
	s, addr := startServer(t, func(c *Config) {
		c.AcceptsClients = func(string, bool) error {
			server.Load().RedirectAll()
			return nil
		}
	})
	server.Store(s)
	connectClient(t, addr, false, rpctest.Options{}).next("ConnectResetRequest")
}
