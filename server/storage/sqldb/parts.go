package sqldb

import (
	"slices"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/naming"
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

// newParts returns the parts of all domains for a transaction, and sets t.states.
func (t *transaction) newParts() (parts []part) {
	t.states = nil
	for _, d := range storage.Domains {
		var p part
		state := d.New()
		switch s := state.(type) {
		case *config.State:
			t.configs = newConfigPart(t, s)
			p = t.configs
		case *naming.State:
			t.naming = newNamingPart(t, s)
			p = t.naming
		case *namespace.State:
			p = newNamespacePart(t, s)
		case *auth.State:
			p = newAuthPart(s)
		case *draft.State:
			p = newDraftPart(s)
		default:
			p = &keyed{Domain: state, table: tableOf(d.Tables[0]), touches: d.Touches}
		}
		parts, t.states = append(parts, p), append(t.states, state)
	}
	return parts
}

// keyed is a part with a single table. It loads the rows that each command needs, or all if touches is nil.
type keyed struct {
	journal.Domain
	table[storage.AnyRow]
	touches func(journal.Command) ([]string, error)
	all     bool
}

// touch implements the part interface.
func (k *keyed) touch(cmd journal.Command) error {
	if k.touches == nil {
		k.all = true
		return nil
	}
	names, err := k.touches(cmd)
	k.all = k.all || slices.Contains(names, journal.AllRows)
	key := k.Log(new(storage.AnyRow))
	for _, name := range names {
		key[1] = name
		k.wantLogged(key)
	}
	return err
}

// load implements the part interface.
func (k *keyed) load(t *transaction) error {
	if !k.all {
		return k.loadWanted(t, k.Domain)
	}
	column, _ := k.id(new(storage.AnyRow))
	return k.loadRows(t.rows().Order(column), k.Domain)
}

// logged implements the part interface.
func (k *keyed) logged() []logged { return []logged{&k.table} }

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

// touch marks the rows that are needed to execute a command, in both domains if it is guarded. Executing it reports
// unknown kinds.
func (t *transaction) touch(cmd journal.Command) error {
	commands, err := cmd.Parts()
	for _, c := range commands {
		for _, p := range t.parts {
			if err == nil && p.Owns(c.Kind) {
				err = p.touch(c)
			}
		}
	}
	return err
}
