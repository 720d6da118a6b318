package app

import (
	"context"
	"log/slog"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/edge/dns"
)

// dnsInterval is how often the server checks whether it can answer.
const dnsInterval = 100 * time.Millisecond

// loadingBackend is a backend that reports "loading" until its `ready` field is set.
type loadingBackend struct {
	backend
	ready atomic.Bool
}

func (k *loadingBackend) Ready() error {
	if k.ready.Load() {
		return nil
	}
	return fault.New(fault.Unavailable, "loading")
}

func (*loadingBackend) Removed() bool                 { return false }
func (*loadingBackend) CanServe() (can, settled bool) { return false, false }

// A closed port makes resolvers try another node; a SERVFAIL response would not.
func TestDNSPortIsClosedWhileLoading(t *testing.T) {
	k := &loadingBackend{}
	addr, err := dns.Reserve("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	d := dns.New(nil, (&readiness{backend: k}).canServe, slog.New(slog.DiscardHandler))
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
	for end := time.Now().Add(3 * dnsInterval); time.Now().Before(end); time.Sleep(dnsInterval / 10) {
		if answers() {
			t.Fatal("the port is open while the node loads")
		}
	}
	k.ready.Store(true)
	for end := time.Now().Add(10 * time.Second); !answers(); time.Sleep(dnsInterval / 10) {
		if time.Now().After(end) {
			t.Fatal("the port stays closed")
		}
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}
