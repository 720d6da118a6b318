package mysql

import (
	"bytes"
	"context"
	"errors"
	"math"
	"slices"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/storage"
)

// adoptAtOnce is how many keys are compared in one transaction, which also records the changes found.
const adoptAtOnce = 256

// Held gives Reconcile access to a node's in-memory state. Reconcile calls the functions on its own
// goroutine.
type Held struct {
	// Revision returns the database revision that memory reflects.
	Revision    func() uint64
	Config      func(config.Key) *config.Item
	EachConfig  func(func(config.Key, *config.Item) bool)
	Namespaces  func() []*namespace.Namespace
	Users       func() []*auth.User
	Permissions func() []auth.Permission
}

// Reconcile finds changes by other programs, such as Nacos or manual SQL, which don't increment the revision in
// nacre_revision. It covers configurations with their canary releases and tags, namespaces, users and permissions.
// Each row that differs from the in-memory state gets a revision and an entry in the change log, so that all nodes
// apply the changes in the same order. An md5 that doesn't match the content is corrected. Reconcile returns the
// number of rows found, or an Unavailable fault if the database can't be used.
//
// Several nodes may run Reconcile at once: the change log tells each node what another one has already recorded.
func (m *DB) Reconcile(ctx context.Context, have Held) (found int, err error) {
	found, err = m.reconcile(ctx, have)
	return found, m.readFault(ctx, err)
}

func (m *DB) reconcile(ctx context.Context, have Held) (found int, err error) {
	if _, err := m.Place(ctx); err != nil {
		return 0, err // for example, the DSN now leads to another database
	}
	since := have.Revision()
	suspects, err := m.scan(ctx, have)
	if err == nil && len(suspects) > 0 {
		_, _, err = m.checkLoss(m.db.WithContext(ctx))
	}
	if err != nil {
		return 0, err
	}
	for part := range slices.Chunk(sortedKeys(suspects), adoptAtOnce) {
		n, err := m.adopt(ctx, func(t *transaction) error { return t.compareConfigs(have, since, part) })
		if found += n; err != nil {
			return found, err
		}
	}
	n, err := m.adopt(ctx, func(t *transaction) error { return t.compareOthers(have, since) })
	return found + n, err
}

// adopt records the changes that `compare` finds. It first compares without locking rows, because there are rarely
// any changes.
func (m *DB) adopt(ctx context.Context, compare func(*transaction) error) (int, error) {
	n := 0
	err := m.snapshot(ctx, func(t *transaction) error {
		err := compare(t)
		n = len(t.changes)
		return err
	})
	if errors.Is(err, ErrTrimmed) {
		return 0, nil // this node must reload first
	}
	if err != nil || n == 0 {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, m.opts.WriteTimeout)
	defer cancel()
	select {
	case m.writing <- struct{}{}:
		defer func() { <-m.writing }()
	case <-ctx.Done():
		return 0, ctx.Err()
	}
	_, err = m.try(ctx, func(t *transaction) error {
		err := compare(t)
		if n = len(t.changes); err != nil || n == 0 {
			return err
		}
		if err := t.adopted(); err != nil {
			return err
		}
		return t.logChanges(m.opts.Node)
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
	changed, err := t.changedSince(since)
	if err != nil {
		return err
	}
	err = t.hold(func() error {
		for _, k := range keys {
			t.configs.keys[k] = struct{}{}
		}
		return nil
	})
	if err != nil {
		return err
	}
	t.revision = t.counted
	for _, k := range keys {
		is, was := t.configs.Get(k), have.Config(k)
		if is == nil {
			is = &config.Item{}
		}
		if was == nil {
			was = &config.Item{}
		}
		if _, late := changed[storage.ConfigTable.Log(&config.Entry{Key: k})]; !late {
			t.compareEntry(was.Formal.Stored(), is.Formal)
		}
		t.compareGrays(k, was.Grays, is.Grays, changed)
	}
	return nil
}

func (t *transaction) compareEntry(was, is *config.Entry) {
	if is == nil && was == nil {
		return
	}
	if is != nil {
		right := rightMD5(&is.EncryptedDataKey, is.Content, is.MD5)
		if was != nil && is.MD5 == right && sameEntry(was, is) {
			return
		}
		t.revision++
		is.MD5, is.Revision = right, t.revision
	} else {
		t.revision++
	}
	t.changes = append(t.changes, config.EntryChange{Before: was, After: is})
}

// rightMD5 returns the correct value for a row's md5 column. For an encrypted content, it returns the current
// value, `has`, because only a node with the key can compute the MD5. If another program replaced an encrypted
// content with plaintext, rightMD5 also removes the name of our data key from *key.
func rightMD5(key *string, content []byte, has string) string {
	if secret.IsSealed(*key) {
		if secret.LooksSealed(content) {
			return has
		}
		_, *key = secret.Split(*key)
	}
	return md5Of(content)
}

func sameEntry(a, b *config.Entry) bool {
	return a.ID == b.ID && a.MD5 == b.MD5 && bytes.Equal(a.Content, b.Content) && a.ModifiedMs == b.ModifiedMs && a.SrcUser == b.SrcUser && a.SrcIP == b.SrcIP &&
		a.Differ(&b.Attributes)&^config.FieldTags == 0 && sameTexts(a.Tags, b.Tags)
}

func (t *transaction) compareGrays(k config.Key, was, is []*config.Gray, changed map[storage.LogKey]struct{}) {
	late := func(g *config.Gray) bool {
		_, late := changed[storage.GrayTable.Log(g)]
		return late
	}
	named := func(all []*config.Gray, name string) *config.Gray {
		if i := slices.IndexFunc(all, func(g *config.Gray) bool { return g.Name == name }); i >= 0 {
			return all[i]
		}
		return nil
	}
	for _, g := range is {
		before, right := named(was, g.Name).Stored(), rightMD5(&g.EncryptedDataKey, g.Content, g.MD5)
		if late(g) || before != nil && g.MD5 == right && sameGray(before, g) {
			continue
		}
		t.revision++
		g.MD5, g.Revision = right, t.revision
		t.changes = append(t.changes, config.GrayChange{Before: before, After: g})
	}
	for _, g := range was {
		if !late(g) && named(is, g.Name) == nil {
			t.revision++
			t.changes = append(t.changes, config.GrayChange{Before: g})
		}
	}
}

func sameGray(a, b *config.Gray) bool {
	return a.ID == b.ID && a.MD5 == b.MD5 && bytes.Equal(a.Content, b.Content) && a.Rule == b.Rule && a.ModifiedMs == b.ModifiedMs &&
		a.SrcUser == b.SrcUser && a.SrcIP == b.SrcIP && a.AppName == b.AppName && a.EncryptedDataKey == b.EncryptedDataKey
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
	spaces, err := storage.Find(t.tx.Where("kp = ?", storage.TenantKind).Order("tenant_id"), &storage.NamespaceTable)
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
		if _, late := changed[k]; !late {
			t.changes = append(t.changes, c)
		}
	}
}

// adopted writes the new revision and the correct md5 to the rows that another program changed.
func (t *transaction) adopted() error {
	if t.revision == t.counted {
		t.revision++
	}
	for _, c := range t.changes {
		table, id, sum, revision, key := "", int64(0), "", uint64(0), ""
		switch c := c.(type) {
		case config.EntryChange:
			if e := c.After; e != nil {
				table, id, sum, revision = "config_info", e.ID, e.MD5, e.Revision
				key = e.EncryptedDataKey
			}
		case config.GrayChange:
			if g := c.After; g != nil {
				table, id, sum, revision = "config_info_gray", g.ID, g.MD5, g.Revision
				key = g.EncryptedDataKey
			}
		}
		if table == "" {
			continue
		}
		if err := t.tx.Exec("UPDATE "+table+" SET revision = ?, md5 = ?, encrypted_data_key = ? WHERE id = ?", revision, sum, key, id).Error; err != nil {
			return err
		}
	}
	return nil
}
