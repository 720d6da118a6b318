// Package notifytest provides a notification service without a server, for tests.
package notifytest

import (
	"context"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/notify"
)

// Journal executes commands on a state, as a standalone server does.
type Journal struct {
	State *notify.State

	mu       sync.Mutex
	failing  error
	failures int
}

// Fail makes all further commands fail with err, or none if err is nil.
func (j *Journal) Fail(err error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.failing = err
}

// Failures returns how many commands have failed because of Fail.
func (j *Journal) Failures() int {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.failures
}

// Submit implements journal.Journal.
func (j *Journal) Submit(_ context.Context, cmd journal.Command) (journal.Result, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.failing != nil {
		j.failures++
		return journal.Result{}, j.failing
	}
	out, _, err := j.State.Decide(cmd)
	return journal.Result{Outcome: out}, err
}

// New returns a service with its journal.
func New(v notify.Vault) (*notify.Service, *Journal) {
	s, state := notify.New(clock.System{})
	j := &Journal{State: state}
	s.Use(j, v)
	return s, j
}

// Save saves a target that selects all types of notifications and has no filters. f, if not nil, can modify the
// target first.
func Save(t testing.TB, s *notify.Service, name string, kind notify.Kind, x notify.Secrets, f func(*notify.Target)) {
	t.Helper()
	target := notify.Target{Name: name, Kind: kind, Events: append([]notify.Type(nil), notify.Types...), Language: "en"}
	if f != nil {
		f(&target)
	}
	if _, err := s.Save(t.Context(), notify.Actor{User: "nacos"}, target, x, false); err != nil {
		t.Fatal(err)
	}
}
