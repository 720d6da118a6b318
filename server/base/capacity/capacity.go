// Package capacity keeps a node within its file descriptors and memory. A full node refuses new clients, so that the
// connected ones, the console and the storage keep working.
package capacity

import (
	"fmt"
	"log/slog"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/installation"
)

const (
	// New clients are refused while more than fullPercent of the memory limit is in use. The rest is for garbage and bursts.
	fullPercent = 70
	// Clients may always use clientPercent of the limit. Refusing so few would not save a node that is filled with data.
	clientPercent = 20
	// clientBytes is the assumed memory of a client that is still subscribing, which takes up to settleTime, or that no
	// garbage collection has measured yet.
	clientBytes = 16 << 10
	settleTime  = 5 * time.Second

	logInterval = 10 * time.Second
	// reportFor is how long a refusal is a finding. SDKs retry at least every 5 seconds.
	reportFor = time.Minute
)

// RetryDelay is how long a listener waits before it asks Guard.HasRoom again.
const RetryDelay = 5 * time.Millisecond

// From BusyHandshakes concurrent TLS handshakes, a listener waits HandshakePause before each further connection. Handshakes
// take much memory, and would all finish late. A hard limit would let silent connections block the port.
const (
	BusyHandshakes = 256
	HandshakePause = time.Millisecond
)

// Use is what a file descriptor is needed for. Each use leaves a reserve to the one before it, and the first one to
// the storage and to connections between nodes.
type Use int64

// The uses, by falling priority.
const (
	HTTP   Use = iota + 1 // a connection to an HTTP port: console, logins, probes
	GRPC                  // a connection to the gRPC port, if only to refuse its client
	client                // a connection that stays
)

// Memory is the state of the process' memory.
type Memory struct {
	// Live is what the last garbage collection has kept, in bytes.
	Live int64
	// Collections counts the garbage collections.
	Collections uint64
}

// Guard counts the connections of all ports. Its methods are safe for concurrent use.
type Guard struct {
	log    *slog.Logger
	memory func() Memory

	maxFiles, maxMemory atomic.Int64
	sockets             atomic.Int64
	unread              unread
	refusalLog          rate.Sometimes

	mu          sync.Mutex
	clients     int64
	measured    int64 // clients that Memory.Live includes
	collections uint64
	arrivals    arrivals
	refusal     finding.Finding // the latest
	refusedAt   time.Time
}

// New returns a guard that knows no limits yet. memory is called only while there is a memory limit.
func New(log *slog.Logger, memory func() Memory) *Guard {
	g := &Guard{log: log, memory: memory}
	g.refusalLog.Interval = logInterval
	g.unread.log.Interval = logInterval
	g.unread.holders = make(map[*byte]holders)
	return g
}

// SetLimits sets the limits of the process: file descriptors, and memory in bytes. 0 means none.
func (g *Guard) SetLimits(files, memory int64) {
	g.maxFiles.Store(files)
	g.maxMemory.Store(memory)
}

// filesFor returns the number of connections up to which a use gets another file descriptor.
func (g *Guard) filesFor(use Use) int64 {
	files := g.maxFiles.Load()
	if files == 0 {
		return math.MaxInt64
	}
	return files - int64(use)*g.Reserve()
}

// Reserve returns the number of file descriptors that each Use leaves to the one before it.
func (g *Guard) Reserve() int64 {
	const most = 1024
	files := g.maxFiles.Load()
	if files == 0 {
		return most
	}
	return min(max(files/32, 64), files/6, most)
}

// HasRoom reports whether a listener may accept a connection. If not, it must leave them in the kernel's queue.
func (g *Guard) HasRoom(use Use) bool { return g.sockets.Load() < g.filesFor(use) }

// Crowded reports whether connections that aren't admitted should be closed after their response.
func (g *Guard) Crowded() bool { return !g.HasRoom(client) }

// AddSockets counts accepted connections, or closed ones if n is negative.
func (g *Guard) AddSockets(n int64) { g.sockets.Add(n) }

// Seat is the admission of one connection as a client. The zero value is not admitted.
type Seat struct {
	taken atomic.Bool
	left  bool // guarded by Guard.mu
}

// Taken reports whether the connection is admitted.
func (s *Seat) Taken() bool { return s.taken.Load() }

// Admit lets a connection stay until Leave. It returns an Unavailable fault if the node is full, but never for a
// connection that is already admitted.
func (g *Guard) Admit(s *Seat) error {
	if s.Taken() {
		return nil
	}
	reason := g.take(s)
	if reason == "" {
		return nil
	}
	g.refusalLog.Do(func() { g.log.Warn("server is full, refusing new clients", "why", reason) })
	return fault.New(fault.Unavailable, "the server is full: %s; raise the limit or add nodes", reason)
}

// take takes the seat, or returns why it can't.
func (g *Guard) take(s *Seat) (reason string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case s.left || s.Taken():
		return ""
	case g.clients >= g.filesFor(client):
		files := g.maxFiles.Load()
		g.refusal = finding.NoFilesForClients.New("", g.clients, files, installation.OfServer().FileLimit())
		reason = fmt.Sprintf("%d client connections with a limit of %d open files", g.clients, files)
	case g.lacksMemoryLocked():
		mib := g.maxMemory.Load() >> 20
		g.refusal = finding.NoMemoryForClients.New("", g.clients, mib)
		reason = fmt.Sprintf("%d client connections with a memory limit of %d MiB", g.clients, mib)
	default:
		s.taken.Store(true)
		g.clients++
		g.arrivals.add()
		return ""
	}
	g.refusedAt = clock.Mono()
	return reason
}

func (g *Guard) lacksMemoryLocked() bool {
	limit := g.maxMemory.Load()
	if limit == 0 || g.clients*clientBytes < limit/100*clientPercent {
		return false
	}
	m := g.memory()
	if m.Collections != g.collections {
		g.collections = m.Collections
		g.measured = g.clients
	}
	unmeasured := max(g.clients-g.measured, min(g.arrivals.recent(), g.clients))
	return m.Live+unmeasured*clientBytes > limit/100*fullPercent
}

// arrivals counts the clients that were admitted in the current and the previous period of settleTime.
type arrivals struct {
	since             time.Time // start of the current period
	current, previous int64
}

func (a *arrivals) add() {
	a.advance()
	a.current++
}

func (a *arrivals) recent() int64 {
	a.advance()
	return a.current + a.previous
}

func (a *arrivals) advance() {
	now := clock.Mono()
	switch age := now.Sub(a.since); {
	case age >= 2*settleTime:
		*a = arrivals{since: now}
	case age >= settleTime:
		*a = arrivals{since: now, previous: a.current}
	}
}

// Leave frees the seat of a closed connection, if it has one.
func (g *Guard) Leave(s *Seat) {
	g.mu.Lock()
	defer g.mu.Unlock()
	s.left = true
	if s.taken.Swap(false) {
		g.clients--
	}
}

// Findings reports whether clients were refused recently.
func (g *Guard) Findings() []finding.Finding {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.refusedAt.IsZero() || clock.Mono().Sub(g.refusedAt) > reportFor {
		return nil
	}
	return []finding.Finding{g.refusal}
}
