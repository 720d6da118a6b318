// Package journaltest provides a journal in memory, for tests of domains and of the code above them.
package journaltest

import (
	"context"
	"sync"

	"github.com/nacre-server/nacre/server/base/journal"
)

// Journal applies each command at once, as a group of its own. It is safe for concurrent use.
type Journal struct {
	mu      sync.Mutex
	domains journal.Domains
	index   uint64
	failure error
	applied func(journal.Command, []journal.Change)
}

// New returns a journal that passes commands to the given states.
func New(domains ...journal.Domain) *Journal { return &Journal{domains: domains} }

// Submit implements journal.Journal.
func (j *Journal) Submit(_ context.Context, cmd journal.Command) (journal.Result, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.failure != nil {
		return journal.Result{}, j.failure
	}
	outcome, changes, err := j.domains.Execute(cmd)
	if err != nil {
		return journal.Result{}, err
	}
	j.index++
	if j.applied != nil {
		j.applied(cmd, changes)
	}
	return journal.Result{Index: j.index, Outcome: outcome}, nil
}

// Fail makes Submit return err without applying the command, until Fail is called with nil.
func (j *Journal) Fail(err error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.failure = err
}

// Count returns the number of commands so far, including those that their domain rejected.
func (j *Journal) Count() int {
	j.mu.Lock()
	defer j.mu.Unlock()
	return int(j.index)
}

// OnApply makes the journal call f with each command and the rows that it changed, in order, before Submit returns.
// f must not call the journal.
func (j *Journal) OnApply(f func(journal.Command, []journal.Change)) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.applied = f
}

// Func is a function that serves as a journal.
type Func func(context.Context, journal.Command) (journal.Result, error)

// Submit implements journal.Journal.
func (f Func) Submit(ctx context.Context, cmd journal.Command) (journal.Result, error) {
	return f(ctx, cmd)
}
