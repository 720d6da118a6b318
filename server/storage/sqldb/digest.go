package sqldb

// This file stores what reveals edits by SQL while no node was running; see config.Digest.

import (
	"context"
	"fmt"
	"strconv"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage"
)

// These rows of nacre_secret have the last config.Digest, and the last config.Unrecorded.
const digestName, unrecordedName = "digest", "unrecorded"

// unrecordedKey stands for a config.Unrecorded in the change log. Earlier releases take it for a configuration that doesn't exist.
var unrecordedKey = storage.ConfigTable.Log(&config.Entry{})

func digestValue(d config.Digest) string {
	return fmt.Sprintf("%d %d %d", d.Revision, d.Contents, d.Attributes)
}

// readNumbers reads the numbers in a row of nacre_secret, and reports whether it has them.
func readNumbers(tx *gorm.DB, name string, into ...any) (found bool, _ error) {
	var values []string
	if err := tx.Table("nacre_secret").Where("name = ?", name).Pluck("value", &values).Error; err != nil || len(values) == 0 {
		return false, err
	}
	n, _ := fmt.Sscan(values[0], into...)
	return n == len(into), nil
}

func readDigest(tx *gorm.DB) (d config.Digest, found bool, err error) {
	found, err = readNumbers(tx, digestName, &d.Revision, &d.Contents, &d.Attributes)
	return d, found, err
}

// readUnrecorded returns the last config.Unrecorded. Its revision is 0 if there is none.
func readUnrecorded(tx *gorm.DB) (u config.Unrecorded, err error) {
	_, err = readNumbers(tx, unrecordedName, &u.Revision)
	return u, err
}

// IsReadOnly reports whether MySQL's variable read_only was on when it was last read.
func (m *DB) IsReadOnly() bool { return m.readOnly.Load() }

// Digest returns the digest that a node has stored last, if there is one.
func (m *DB) Digest(ctx context.Context) (d config.Digest, found bool, err error) {
	d, found, err = readDigest(m.db.WithContext(ctx))
	return d, found, m.readFault(ctx, err)
}

// StoreDigest stores the digest of a node whose memory is known to follow from the history. It takes no revision.
func (m *DB) StoreDigest(ctx context.Context, d config.Digest) error {
	if _, err := m.Place(ctx); err != nil {
		return err // for example, the DSN now leads to another database
	}
	if m.readOnly.Load() {
		return m.refusedWrites(errReadOnly)
	}
	_, err := m.pool.ExecContext(ctx, m.setSecrets(1), digestName, digestValue(d))
	return m.refusedWrites(err)
}

// RecordUnexplained gives the unknown changes between the stored digest and the current one a revision, at which the feed has
// a gap, and replaces the digest. It does nothing, and returns false, if another node has replaced the digest first.
func (m *DB) RecordUnexplained(ctx context.Context, stored, current config.Digest) (recorded bool, _ error) {
	record := func(t *transaction) error {
		d, _, err := readDigest(t.tx)
		if recorded = d == stored; err != nil || !recorded {
			return err
		}
		t.revision = t.counted + 1
		t.changes = append(t.changes, config.Unrecorded{Revision: t.revision})
		if err := t.exec(m.setSecrets(2), digestName, digestValue(current), unrecordedName, strconv.FormatUint(t.revision, 10)); err != nil {
			return err
		}
		return t.logChanges(m.opts.Node)
	}
	err := m.exclusively(ctx, func(ctx context.Context) error {
		_, err := m.try(ctx, m.rowLockTimeout(), record)
		return err
	})
	return recorded && err == nil, m.writeFault(err)
}
