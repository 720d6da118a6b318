// Package notifytest provides a notification service without a server, for tests.
package notifytest

import (
	"testing"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/domain/notify"
)

// Journal is a journal with the state that it changes.
type Journal struct {
	*journaltest.Journal
	State *notify.State
}

// New returns a service with its journal.
func New(v notify.Vault) (*notify.Service, *Journal) {
	s, state := notify.New(clock.System{})
	j := &Journal{Journal: journaltest.New(state), State: state}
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
	if _, err := s.Save(t.Context(), journal.Actor{User: "nacos"}, target, x, false); err != nil {
		t.Fatal(err)
	}
}
