package app

import (
	"io"
	"log/slog"
	"net"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/cluster/link"
)

// TestClosedRaftPortSkipsQueuedHandshakes closes the raft port while connections are queued on it.
// The node has no identity yet, so it must not start a handshake with them.
func TestClosedRaftPortSkipsQueuedHandshakes(t *testing.T) {
	l, err := link.New(link.Config{Clock: clock.System{}, Log: slog.New(slog.NewTextHandler(io.Discard, nil)), Self: func() link.Identity {
		t.Error("it was asked who it is before it knows")
		return link.Identity{}
	}})
	if err != nil {
		t.Fatal(err)
	}
	for range 50 {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		r := &raftTransport{Listener: ln, link: l, accepting: sync.OnceValue(func() *link.Listener { return l.Listen(ln) })}
		for range 3 {
			c, err := net.Dial("tcp", ln.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
		}
		if err := r.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
