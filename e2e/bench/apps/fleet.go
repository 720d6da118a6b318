// Package apps imitates applications with the Java SDK 2.5.1: how they start, stay connected and reconnect.
package apps

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/wire"
)

// Node is a server in the applications' list.
type Node struct {
	URL  string // of the HTTP port
	GRPC *wire.Client
}

// Service is a service, with the instances that subscribers must end up with.
type Service struct {
	Name string
	want atomic.Pointer[wire.Digest]
}

// Expect sets the instances: n of them, with consecutive ports.
func (s *Service) Expect(firstPort, n int) {
	var d wire.Digest
	for i := range n {
		d.Add(firstPort + i)
	}
	s.want.Store(&d)
}

// Fleet is what applications share. Set its fields before the first Start.
type Fleet struct {
	Nodes []Node
	// Login returns an access token for an application that has none.
	Login func(ctx context.Context, url string) (string, error)
	// RedoTimer makes a reconnected application wait for the SDK's timer before it registers and subscribes again.
	// Without it, all timers fire at once, which is the worst case for the server.
	RedoTimer bool
	// Gate keeps applications from connecting while it is locked.
	Gate sync.RWMutex

	// Connections counts the established connections. Pushes counts the lists of instances that were received, and
	// WrongLists those that weren't the expected ones.
	Connections, Pushes, WrongLists atomic.Int64

	running  sync.WaitGroup
	mu       sync.Mutex
	failures map[string]int
}

// Wait waits until all applications have ended.
func (f *Fleet) Wait() { f.running.Wait() }

func (f *Fleet) failed(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.failures == nil {
		f.failures = make(map[string]int)
	}
	f.failures[err.Error()]++
}

// Failures returns how often each error made an application retry.
func (f *Fleet) Failures() map[string]int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return maps.Clone(f.failures)
}

// ResetCounts resets the counters and the failures.
func (f *Fleet) ResetCounts() {
	f.Connections.Store(0)
	f.Pushes.Store(0)
	f.WrongLists.Store(0)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.failures = nil
}

// Await waits until each application has been served; see App.Lacks.
func Await(ctx context.Context, all []*App, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for i, a := range all {
		for lacks := a.Lacks(); lacks != ""; lacks = a.Lacks() {
			if !Sleep(ctx, 10*time.Millisecond) {
				return fmt.Errorf("application %d of %d lacks %s after %s", i+1, len(all), lacks, timeout)
			}
		}
	}
	return nil
}

// Sleep waits for d, and reports whether ctx is still running.
func Sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}
