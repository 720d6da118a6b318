package journal

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

// Committer makes a group of commands durable, applies it on this node, and returns one result per command.
// Calls are never concurrent.
type Committer interface {
	Commit(ctx context.Context, group []Command) ([]Result, error)
}

// GroupConfig configures a Group. Zero values select the defaults.
type GroupConfig struct {
	// MaxCommands is the maximum number of commands in a group. Default 1024.
	MaxCommands int
	// MaxBytes is the maximum total size of the bodies in a group; a single larger command gets its own
	// group. Default 4 MiB.
	MaxBytes int
	// MaxWaiting is how many commands can be queued. Further commands are rejected. Default 16384.
	MaxWaiting int
	// MaxWaitingBytes is the maximum total size of the queued bodies. Default 256 MiB.
	MaxWaitingBytes int
	// OnGroup, if set, is called with the number of commands of each committed group.
	OnGroup func(commands int)
}

func (c GroupConfig) withDefaults() GroupConfig {
	if c.MaxCommands <= 0 {
		c.MaxCommands = 1024
	}
	if c.MaxBytes <= 0 {
		c.MaxBytes = 4 << 20
	}
	if c.MaxWaiting <= 0 {
		c.MaxWaiting = 16384
	}
	if c.MaxWaitingBytes <= 0 {
		c.MaxWaitingBytes = 256 << 20
	}
	return c
}

// Group is a Journal that commits commands in groups. It works only while Run is running.
type Group struct {
	to  Committer
	cfg GroupConfig

	mu       sync.Mutex // guards the fields below; only held briefly
	waiting  []*wait
	bytes    int
	closed   bool
	expected int // length of `waiting` that ends the wait for the next group
	wake     chan struct{}

	groups, commands atomic.Uint64
}

var _ Journal = (*Group)(nil)

type wait struct {
	cmd    Command
	result Result
	err    error
	done   chan struct{}
}

// NewGroup returns a Group that commits its commands with the given Committer.
func NewGroup(to Committer, cfg GroupConfig) *Group {
	return &Group{to: to, cfg: cfg.withDefaults(), wake: make(chan struct{}, 1)}
}

// Stats returns the number of groups and commands committed since the start.
func (g *Group) Stats() (groups, commands uint64) { return g.groups.Load(), g.commands.Load() }

// Waiting returns the number of queued commands.
func (g *Group) Waiting() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.waiting)
}

// Submit implements Journal. It blocks until the command's group is committed or ctx ends.
func (g *Group) Submit(ctx context.Context, cmd Command) (Result, error) {
	w := &wait{cmd: cmd, done: make(chan struct{})}
	if err := g.enqueue(w); err != nil {
		return Result{}, err
	}
	select {
	case <-w.done:
		return w.result, w.err
	case <-ctx.Done():
		return Result{}, fault.Unconfirmed(ctx.Err(), "the write was not confirmed in time")
	}
}

func (g *Group) enqueue(w *wait) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case g.closed:
		return fault.New(fault.Unavailable, "the server is stopping; try another node, or try again later")
	case len(g.waiting) >= g.cfg.MaxWaiting:
		return fault.New(fault.Limited, "limit of %d pending writes reached; try again later", len(g.waiting))
	case g.bytes > 0 && g.bytes+len(w.cmd.Body) > g.cfg.MaxWaitingBytes:
		return fault.New(fault.Limited, "pending writes have %d bytes, the limit is %d; try again later", g.bytes, g.cfg.MaxWaitingBytes)
	}
	g.waiting = append(g.waiting, w)
	g.bytes += len(w.cmd.Body)
	if len(g.waiting) == 1 || len(g.waiting) == g.expected {
		select {
		case g.wake <- struct{}{}:
		default:
		}
	}
	return nil
}

// Run commits groups until ctx ends. Then it commits the commands that are already queued and rejects new
// ones.
func (g *Group) Run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			g.drain()
			return nil
		case <-g.wake:
			// Check ctx here too, so that a steady stream of commands can't delay the shutdown.
			for ctx.Err() == nil && g.commitNext(ctx) {
			}
		}
	}
}

func (g *Group) drain() {
	g.mu.Lock()
	g.closed = true
	g.mu.Unlock()
	// These commands were accepted before the shutdown, so their callers must get a result.
	for g.commitNext(context.Background()) {
	}
}

func (g *Group) commitNext(ctx context.Context) bool {
	batch := g.take()
	if len(batch) == 0 {
		return false
	}
	group := make([]Command, len(batch))
	for i, w := range batch {
		group[i] = w.cmd
	}
	begin := clock.Mono()
	results, err := g.to.Commit(context.WithoutCancel(ctx), group)
	if err == nil && len(results) != len(batch) {
		err = fault.New(fault.Internal, "%d results for %d commands", len(results), len(batch))
	}
	if err == nil {
		g.groups.Add(1)
		g.commands.Add(uint64(len(batch)))
		if g.cfg.OnGroup != nil {
			g.cfg.OnGroup(len(batch))
		}
	}
	expected := g.expect(len(batch))
	for i, w := range batch {
		if w.err = err; err == nil {
			w.result = results[i]
		}
		close(w.done)
	}
	g.linger(expected, Linger(clock.Mono().Sub(begin)))
	return true
}

// Linger returns how long to wait at most for the writers of a commit that took the given time. Busy writers submit
// again at once. If the next commit started without them, they would split into groups that take turns, and need
// twice the disk syncs. A single writer never waits.
func Linger(commit time.Duration) time.Duration { return min(commit, 5*time.Millisecond) }

// expect returns the size of the next group if n more commands arrive, and makes the last of them wake Run.
func (g *Group) expect(n int) int {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.expected = min(len(g.waiting)+n, g.cfg.MaxCommands)
	return g.expected
}

// linger waits until the expected number of commands is queued, but not longer than limit.
func (g *Group) linger(expected int, limit time.Duration) {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	for g.Waiting() < expected {
		select {
		case <-g.wake:
		case <-timer.C:
			return
		}
	}
}

func (g *Group) take() []*wait {
	g.mu.Lock()
	defer g.mu.Unlock()
	n, size := 0, 0
	for n < len(g.waiting) && n < g.cfg.MaxCommands {
		body := len(g.waiting[n].cmd.Body)
		if n > 0 && size+body > g.cfg.MaxBytes {
			break
		}
		size += body
		n++
	}
	batch := g.waiting[:n:n]
	if rest := g.waiting[n:]; len(rest) > 0 {
		g.waiting = append(make([]*wait, 0, max(len(rest), 64)), rest...)
	} else {
		g.waiting = nil
	}
	g.bytes -= size
	return batch
}
