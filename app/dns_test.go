package app

import (
	"context"
	"log/slog"
	"net"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/edge/dns"
	"github.com/nacre-server/nacre/server/ops"
)

// loadingBackend reports "loading" until its `ready` field is set.
type loadingBackend struct {
	ready  atomic.Bool
	checks atomic.Int64 // calls of Ready
}

func (k *loadingBackend) Ready() error {
	k.checks.Add(1)
	if k.ready.Load() {
		return nil
	}
	return fault.New(fault.Unavailable, "loading")
}

// A closed port makes resolvers try another node; a SERVFAIL response would not.
func TestDNSPortIsClosedWhileLoading(t *testing.T) {
	t.Parallel()
	k := &loadingBackend{}
	addr, err := dns.Reserve("127.0.53.1:0") // on 127.0.0.1, another test could take the port meanwhile
	if err != nil {
		t.Fatal(err)
	}
	d := dns.New(ops.ServiceList{}, k.Ready, slog.New(slog.DiscardHandler))
	ctx, stop := context.WithCancel(t.Context())
	serving, ended := make(chan struct{}), make(chan error, 1)
	close(serving)
	go func() { ended <- d.ServeWhileReady(ctx, addr, serving) }()
	answers := func() bool {
		c, err := net.Dial("tcp", addr)
		if err != nil {
			return false
		}
		c.Close()
		return true
	}
	await.True(t, "the server has checked three times whether it can answer", func() bool {
		checks := k.checks.Load()
		if answers() {
			t.Fatal("the port is open while the node loads")
		}
		return checks >= 3
	})
	k.ready.Store(true)
	await.True(t, "the port is open", answers)
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}
