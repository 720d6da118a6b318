package sqldb

import (
	"context"
	"errors"
	"math"
	"slices"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/storage"
)

// adoptAtOnce is how many keys are compared in one transaction, which also records the changes found.
const adoptAtOnce = 64

// Held gives access to a node's in-memory state. Its functions must be safe for concurrent use.
type Held struct {
	// Revision returns the database revision that memory reflects.
	Revision    func() uint64
	Config      func(config.Key) *config.Item
	EachConfig  func(func(config.Key, *config.Item) bool)
	Namespaces  func() []*namespace.Namespace
	Users       func() []*auth.User
	Permissions func() []auth.Permission
	// IsNew means that memory was loaded so recently that other nodes may still have the contents that an edit by SQL has
	// replaced. Reconcile then leaves such edits to them, because only they can add the history row.
	IsNew bool
}

// Reconcile finds changes by other programs, such as Nacos or manual SQL, which don't increment the revision in
// nacre_revision. It covers configurations with their canary releases and tags, namespaces, users and permissions.
// Each row that differs from the in-memory state gets a revision and an entry in the change log, so that all nodes
// apply the changes in the same order. The replaced version of a configuration is kept. Reconcile returns the
// number of rows found, or an Unavailable fault if the database can't be used.
//
// A deletion without a history entry takes two calls, between which the caller must pause; see missing_rows.go.
// Several nodes may run Reconcile at once: the change log tells each node what another one has already recorded.
func (m *DB) Reconcile(ctx context.Context, have Held) (found int, err error) {
	found, err = m.reconcile(ctx, have)
	return found, m.readFault(ctx, err)
}

func (m *DB) reconcile(ctx context.Context, have Held) (found int, err error) {
	previous := m.missing.Swap(nil)
	if _, err := m.Place(ctx); err != nil {
		return 0, err // for example, the DSN now leads to another database
	}
	if m.readOnly.Load() {
		return 0, nil
	}
	if err := m.dialect.advanceIDs(ctx); err != nil {
		m.opts.Log.Warn("advance ids failed", "error", m.readFault(ctx, err))
	}
	if err := m.completeKeys(m.db.WithContext(ctx)); err != nil {
		return 0, err
	}
	since := have.Revision()
	suspects, err := m.scan(ctx, have)
	if err == nil && len(suspects) > 0 {
		_, _, err = m.checkLoss(m.db.WithContext(ctx))
	}
	if err != nil {
		return 0, err
	}
	db := m.db.WithContext(ctx)
	if err := m.suspectUnseen(db, suspects); err != nil {
		return 0, err
	}
	if err := m.suspectOldCanaries(db, have, suspects); err != nil {
		return 0, err
	}
	d := &deletions{postponed: missingRows{}}
	if found, err = m.adoptAll(ctx, have, since, suspects, d); err != nil {
		return found, err
	}
	if previous != nil && d.confirm(*previous) {
		n, err := m.adoptAll(ctx, have, since, previous.configs(), d)
		if found += n; err != nil {
			return found, err
		}
	}
	m.missing.Store(&d.postponed)
	return found, nil
}

// adoptAll records the changes of some configurations, and of all namespaces, users and permissions.
func (m *DB) adoptAll(ctx context.Context, have Held, since uint64, suspects map[config.Key]struct{}, d *deletions) (found int, err error) {
	authors := authorsOf(have, suspects)
	for part := range slices.Chunk(sortedKeys(suspects), adoptAtOnce) {
		n, err := m.adopt(ctx, func(t *transaction) error {
			t.authors, t.deletions = authors, d
			return t.compareConfigs(have, since, part)
		})
		if found += n; err != nil {
			return found, err
		}
	}
	n, err := m.adopt(ctx, func(t *transaction) error {
		t.deletions = d
		return t.compareOthers(have, since)
	})
	return found + n, err
}

// adopt records the changes that `compare` finds. It first compares without locking rows, because there are rarely
// any changes.
func (m *DB) adopt(ctx context.Context, compare func(*transaction) error) (int, error) {
	changed := false
	err := m.snapshot(ctx, reading, func(t *transaction) error {
		err := compare(t)
		changed = t.changed()
		return err
	})
	if errors.Is(err, ErrTrimmed) {
		return 0, nil // this node must reload first
	}
	if err != nil || !changed {
		return 0, err
	}
	n := 0
	record := func(t *transaction) error {
		err := compare(t)
		n = t.external
		if err != nil || !t.changed() {
			return err
		}
		t.revision = max(t.revision, t.counted+1)
		return t.logChanges(m.opts.Node)
	}
	err = m.exclusively(ctx, func(ctx context.Context) error {
		_, err := m.try(ctx, m.rowLockTimeout(), record)
		return err
	})
	if err != nil {
		return 0, m.writeFault(err)
	}
	return n, nil
}

// changedSince returns the rows in the change log after a revision, which memory may not reflect yet.
func (t *transaction) changedSince(since uint64) (map[storage.LogKey]struct{}, error) {
	keys, _, err := t.keysAfter(Place{Revision: since}, math.MaxInt)
	changed := make(map[storage.LogKey]struct{}, len(keys))
	for _, k := range keys {
		changed[k] = struct{}{}
	}
	return changed, err
}

func (t *transaction) compareConfigs(have Held, since uint64, keys []config.Key) error {
	err := t.hold(func() error {
		t.configs.pullsOld = true
		for _, k := range keys {
			t.configs.keys[k] = struct{}{}
		}
		return nil
	})
	if err != nil {
		return err
	}
	t.revision = t.counted
	return t.recordExternal(have, since, keys)
}

// compareOthers compares tables that are read completely: namespaces, users and permissions.
func (t *transaction) compareOthers(have Held, since uint64) error {
	changed, err := t.changedSince(since)
	if err != nil {
		return err
	}
	if err := t.hold(func() error { return nil }); err != nil { // creates the parts that logChanges needs
		return err
	}
	spaces, err := storage.Find(t.tx.Where("kp = ? AND tenant_id IS NOT NULL", storage.TenantKind).Order("tenant_id"), t.db.namespaces)
	if err != nil {
		return err
	}
	users, err := usersOf(t.tx, t.tx)
	if err != nil {
		return err
	}
	permissions, err := storage.Find(t.tx, &storage.PermissionTable)
	if err != nil {
		return err
	}
	var held []*auth.Permission
	for _, p := range have.Permissions() {
		held = append(held, &p)
	}
	t.revision = t.counted
	compareRows(t, &storage.NamespaceTable, changed, have.Namespaces(), spaces, func(a, b *namespace.Namespace) bool { return *a == *b })
	compareRows(t, &storage.UserTable, changed, have.Users(), users, func(a, b *auth.User) bool { return a.Hash == b.Hash && sameTexts(a.Roles, b.Roles) })
	compareRows(t, &storage.PermissionTable, changed, held, permissions, func(_, _ *auth.Permission) bool { return true })
	return nil
}

// compareRows records the differences between the rows in memory (`was`) and in the database (`is`). It skips the
// rows in `changed`, because the node gets them from the change log.
func compareRows[T any](t *transaction, table *storage.Table[T], changed map[storage.LogKey]struct{}, was, is []*T, same func(a, b *T) bool) {
	differ := make(map[storage.LogKey]journal.Change)
	held := make(map[storage.LogKey]*T)
	for _, row := range was {
		k := table.Log(row)
		held[k], differ[k] = row, table.Change(row, nil)
	}
	for _, row := range is {
		k := table.Log(row)
		if before := held[k]; before != nil && same(before, row) {
			delete(differ, k)
		} else {
			differ[k] = table.Change(before, row)
		}
	}
	for k, c := range differ {
		if _, late := changed[k]; late {
			continue
		}
		_, after, _ := table.Rows(c)
		if after == nil && t.deletions.postpone(k, config.Key{}) {
			continue
		}
		if removesRole(c) && t.deletions.postpone(storage.LogKey{"roles", k[1]}, config.Key{}) {
			continue
		}
		t.changes = append(t.changes, c)
		t.external++
	}
}

// removesRole reports whether a user loses a role by a change, which means that a row of the table roles is missing.
func removesRole(c journal.Change) bool {
	u, ok := c.(auth.UserChange)
	if !ok || u.Before == nil || u.After == nil {
		return false
	}
	return slices.ContainsFunc(u.Before.Roles, func(role string) bool { return !slices.Contains(u.After.Roles, role) })
}
