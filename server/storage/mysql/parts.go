package mysql

import (
	"fmt"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/auth/twofactor"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rootkey"
	"github.com/nacre-server/nacre/server/domain/schema"
	"github.com/nacre-server/nacre/server/storage"
)

// part handles the rows of one domain in a transaction. It loads the rows that a group touches, executes the
// group's commands on them in memory, and writes the changes.
type part interface {
	journal.Domain
	// touch marks the rows that are needed to execute a command.
	touch(journal.Command) error
	// load loads the marked rows, in the order of their keys. It locks them unless t is read-only.
	load(t *transaction) error
	// add collects a change. It returns false if the change belongs to another domain.
	add(journal.Change) (bool, error)
	// flush writes the collected changes.
	flush(t *transaction) error
	// read passes all rows that belong in memory to visit.
	read(tx *gorm.DB, visit func(journal.Change)) error
	// logged returns the tables whose changes other nodes follow.
	logged() []logged
}

// logged is a table in the change log.
type logged interface {
	// logKey returns the change log's key for the row that c changes. ok is false if the row belongs to
	// another table.
	logKey(c journal.Change) (k storage.LogKey, ok bool)
	// wantLogged marks a row for loading. It returns false if the row belongs to another table.
	wantLogged(storage.LogKey) bool
	// present returns the loaded row as a change. An existing row is in After. For a missing row, Before has
	// only the key.
	present(storage.LogKey) journal.Change
}

// newParts returns the parts of all domains for a transaction.
func (t *transaction) newParts() []part {
	t.configs, t.naming = newConfigPart(t), newNamingPart(t)
	return []part{
		// Root keys come first, because the other rows are encrypted with them. A command needs all of them.
		&allRows[rootkey.Row]{Domain: rootkey.NewState(nil), table: tableOf(&storage.RootKeyTable)},
		t.configs, newNamespacePart(), newAuthPart(), newDraftPart(), t.naming,
		&keyed[notify.Row]{Domain: notify.NewState(), table: tableOf(&storage.NotifyTable), touches: storage.TouchedNotifications},
		&keyed[lock.Lock]{Domain: lock.NewState(), table: tableOf(&storage.LockTable), touches: storage.TouchedLocks},
		&keyed[schema.Rule]{Domain: schema.NewState(), table: tableOf(&storage.RuleTable), touches: storage.TouchedRules},
		&keyed[apitoken.Token]{Domain: apitoken.NewState(), table: tableOf(&storage.TokenTable), touches: storage.TouchedTokens},
		&keyed[twofactor.Factor]{Domain: twofactor.NewState(), table: tableOf(&storage.FactorTable), touches: storage.TouchedFactors},
		&keyed[storage.ReviewRow]{Domain: review.NewState(), table: tableOf(&storage.ReviewTable), touches: storage.TouchedReviews},
	}
}

// allRows is a part with a single small table, which is loaded completely for each command of its domain.
type allRows[T any] struct {
	journal.Domain
	table[T]
	touched bool
}

// touch implements the part interface.
func (a *allRows[T]) touch(journal.Command) error {
	a.touched = true
	return nil
}

// load implements the part interface.
func (a *allRows[T]) load(t *transaction) error {
	if !a.touched {
		return a.loadWanted(t, a.Domain)
	}
	column, _ := a.id(new(T))
	return a.loadRows(t.rows().Order(column), a.Domain)
}

// logged implements the part interface.
func (a *allRows[T]) logged() []logged { return []logged{&a.table} }

// keyed is a part with a single table. It loads only the rows that each command needs.
type keyed[T any] struct {
	journal.Domain
	table[T]
	touches func(journal.Command) ([]*T, error)
}

// touch implements the part interface.
func (k *keyed[T]) touch(cmd journal.Command) error {
	rows, err := k.touches(cmd)
	for _, row := range rows {
		k.want(row)
	}
	return err
}

// load implements the part interface.
func (k *keyed[T]) load(t *transaction) error { return k.loadWanted(t, k.Domain) }

// logged implements the part interface.
func (k *keyed[T]) logged() []logged { return []logged{&k.table} }

// hold creates the parts of all domains, calls `note` to mark rows for loading, and then loads those rows.
func (t *transaction) hold(note func() error) error {
	t.parts = t.newParts()
	if err := note(); err != nil {
		return err
	}
	for _, p := range t.parts {
		if err := p.load(t); err != nil {
			return err
		}
	}
	return nil
}

// partOf returns the part that executes commands of a kind.
func (t *transaction) partOf(kind journal.Kind) (part, error) {
	for _, p := range t.parts {
		if p.Owns(kind) {
			return p, nil
		}
	}
	return nil, fmt.Errorf("unknown command kind %d, written by a newer version", kind)
}
