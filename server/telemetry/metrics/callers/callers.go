// Package callers counts a node's requests by application and operation, so that the console can say who is behind a
// peak in a chart. Clients choose their names, so everything has a fixed size. Nothing is written to disk.
package callers

import (
	"hash/maphash"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// Applications without a name of their own. That of a client that sends none is "".
const (
	// Others stands for the applications for which there was no room.
	Others = "\x00others"
	// Console stands for the users of the console.
	Console = "\x00console"
)

const (
	// A call has its cell in one bucket of `ways` cells.
	buckets, ways = 2048, 8
	// maxName is the length in bytes to which names of applications are cut.
	maxName = 128
)

// Call is a kind of request. Method is "" for gRPC. Method and Route must come from the server's own tables.
type Call struct{ App, Method, Route string }

// Operation returns the name under which a Report lists the route.
func (c Call) Operation() string { return strings.TrimSpace(c.Method + " " + c.Route) }

// cell counts one call since the last collection.
type cell struct {
	Call
	hash             uint64
	requests, errors atomic.Uint64
}

// Counter counts requests, and remembers them for a day. It is safe for concurrent use.
type Counter struct {
	seed  maphash.Seed
	cells [buckets * ways]atomic.Pointer[cell]
	// overflow counts the calls whose bucket is full.
	overflow cell

	mu sync.Mutex // guards the fields below; Count doesn't use it
	// evicted has the cells that the last collection removed. A request may have counted in one just afterwards.
	evicted     []*cell
	slots       []slot // oldest first
	collectedAt time.Time
}

// New returns an empty Counter. Call Run.
func New() *Counter {
	c := &Counter{seed: maphash.MakeSeed(), collectedAt: clock.Mono()}
	c.overflow.App = Others
	return c
}

// Count counts a request, and whether it failed because of the server. It takes no lock, and allocates only for a call
// that it hasn't seen recently. call.App may refer to a buffer that is reused. A nil Counter does nothing.
func (c *Counter) Count(call Call, failed bool) {
	if c == nil {
		return
	}
	call.App = call.App[:min(len(call.App), maxName)]
	x := c.cellOf(call)
	x.requests.Add(1)
	if failed {
		x.errors.Add(1)
	}
}

// cellOf finds or adds a cell. After an eviction, a call can get a second one, which is harmless.
func (c *Counter) cellOf(call Call) *cell {
	hash := 31*maphash.String(c.seed, call.App) + maphash.String(c.seed, call.Route)
	bucket := c.cells[hash%buckets*ways:][:ways]
	for i := range bucket {
		x := bucket[i].Load()
		if x == nil {
			x = &cell{Call: Call{strings.Clone(call.App), call.Method, call.Route}, hash: hash}
			if bucket[i].CompareAndSwap(nil, x) {
				return x
			}
		} else if x.hash == hash && x.Call == call {
			return x
		}
	}
	return &c.overflow
}
