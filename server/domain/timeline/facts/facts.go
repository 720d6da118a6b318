// Package facts stores decisions that must hold on every node of a cluster, also on one that starts later.
//
// A fact is a row of the timeline that has only a name. Such a row never expires and isn't part of a backup.
package facts

import (
	"context"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/domain/timeline/timelinepb"
)

// Fact is the name of a row, with at most 64 characters.
type Fact string

const (
	// Waited means that a node of the empty cluster has refused clients, so any data may be from an incomplete restore.
	Waited Fact = "fact/waited"
	// Started means that the empty cluster has found no backup, and serves. It overrides Waited.
	Started Fact = "fact/started"
	// HadData means that the cluster has had data, so its backups are its own even if it is empty now. Doubted overrides it.
	HadData Fact = "fact/had-data"
	// Doubted means that a node has found earlier backups after the empty cluster had begun to serve.
	Doubted Fact = "fact/doubted"
	// Opened means that the cluster was restored, or goes on without its backups on purpose. It overrides the others.
	Opened Fact = "fact/opened"
	// Restoring starts the names of the facts that say that a restore has begun to write and hasn't finished.
	Restoring Fact = "fact/restoring/"
	// AccountsRestored starts the name of the fact that has the time of the newest backup whose accounts were restored.
	AccountsRestored Fact = "fact/accounts-restored/"
)

// Removed returns the fact that the node with this ID was removed from a cluster on an external database.
func Removed(id string) Fact { return Fact("fact/removed/" + id) }

const (
	submitTimeout = 10 * time.Second
	// maxAttempts limits the retries of a write that conflicts with batches of the timeline.
	maxAttempts = 10
)

// Store reads and writes facts. It is safe for concurrent use. All fields are required.
type Store struct {
	State   *timeline.State
	Journal journal.Journal
	// CatchUp waits until State has all changes that were acknowledged before the call.
	CatchUp func(context.Context) error
}

// Has reports whether this node has received a fact.
func (s Store) Has(f Fact) bool { return s.State.Get(string(f)) != nil }

// WithPrefix returns the facts that this node has received whose names start with prefix, in no particular order.
func (s Store) WithPrefix(prefix Fact) (found []Fact) {
	for row := range s.State.Each {
		if strings.HasPrefix(row.Name, string(prefix)) {
			found = append(found, Fact(row.Name))
		}
	}
	return found
}

// Add stores a fact.
func (s Store) Add(ctx context.Context, f Fact) error {
	return s.write(ctx, &timelinepb.Row{Name: string(f), Body: []byte("{}")})
}

// Delete deletes a fact if it exists.
func (s Store) Delete(ctx context.Context, f Fact) error {
	return s.write(ctx, &timelinepb.Row{Name: string(f)})
}

// write leaves the timeline's head unchanged, so that the leader's next batch doesn't conflict with it.
func (s Store) write(ctx context.Context, row *timelinepb.Row) error {
	for attempt := 1; ; attempt++ {
		record := &timelinepb.Record{IfVersion: s.State.Head().Version, Rows: []*timelinepb.Row{row}}
		_, err := journal.SubmitMessage[timeline.Outcome](ctx, s.Journal, submitTimeout, timeline.KindRecord, record)
		if fault.KindOf(err) != fault.Conflict || attempt == maxAttempts {
			return err
		}
		if err := s.CatchUp(ctx); err != nil {
			return err
		}
	}
}
