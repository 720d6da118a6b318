package sqldb

import (
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/hex"
	"errors"
	"slices"
	"strings"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/storage"
)

// CodeOtherDatabase is the fault code for a database that was replaced or rolled back since the node opened it. The
// node then neither writes to it nor uses its content.
const CodeOtherDatabase fault.Code = "otherDatabase"

// Place is a position in the sequence of a database's changes.
type Place struct {
	Revision uint64
	// Change identifies the change that created this revision, "" if unknown. It is needed because after a
	// failover to a lagging replica, another change can get the same revision.
	Change string
}

// Reaches reports whether a node at position p has applied the change at position q.
func (p Place) Reaches(q Place) bool {
	return p.Revision > q.Revision || p.Revision == q.Revision && (p.Change == q.Change || p.Change == "" || q.Change == "")
}

// counter is the only row of nacre_revision, which every writing transaction locks first. It contains the
// database's current revision. Attempt comes from the change log and identifies the transaction that
// committed that revision.
type counter struct {
	Revision                       uint64
	Attempt                        string
	DefaultTenant                  *string
	DatabaseID                     string
	Instances, Services, Overrides int64
	// ServerReadOnly is the value of MySQL's variable read_only. For PostgreSQL, it is always "off".
	ServerReadOnly string
}

// readCounter reads the counter. If `lock` is true, it also locks the row, which blocks all other writers. It
// returns a fault if the database was replaced, or if its revision is lower than `seen`. For `seen`, pass the value
// of m.seen from before the transaction began.
func (m *DB) readCounter(tx *gorm.DB, seen uint64, lock bool) (c counter, err error) {
	query := "SELECT r.revision, c.attempt, r.default_tenant, r.database_id, r.instances, r.services, r.overrides, " +
		m.dialect.readOnlySetting() + " AS server_read_only FROM nacre_revision r " +
		"LEFT JOIN nacre_change c ON c.revision = r.revision AND c.part = 0 WHERE r.id = 1"
	if lock {
		var clause string
		clause, err = m.dialect.lockCounter(tx)
		query += clause
	}
	found := false
	if err == nil {
		res := tx.Raw(query).Scan(&c)
		found, err = res.RowsAffected == 1, res.Error
	}
	switch {
	case causeOf(err) == causeMissing:
		return c, m.otherDatabase("has lost its Nacre tables: it was recreated or replaced")
	case err != nil:
		return c, err
	case !found:
		return c, fault.New(fault.Unavailable, "the table nacre_revision has lost its row; restore it (INSERT INTO nacre_revision (id, database_id, revision, instances, services, overrides) "+
			"SELECT 1, '%s', GREATEST((SELECT COALESCE(MAX(revision), 0) FROM his_config_info), (SELECT COALESCE(MAX(revision), 0) FROM nacre_change)), "+
			"COUNT(CASE kind WHEN '%s' THEN 1 END), COUNT(CASE kind WHEN '%s' THEN 1 END), COUNT(CASE kind WHEN '%s' THEN 1 END) FROM nacre_registry) and restart",
			m.id, storage.RegistryInstance, storage.RegistryService, storage.RegistryOverride)
	case c.DatabaseID != m.id:
		return c, m.otherDatabase("is not the one this node started with (its id is " + c.DatabaseID + ", expected " + m.id + ")")
	case c.Revision < seen:
		return c, m.otherDatabase("has lost changes that this node has seen: it was restored from a backup, or failed over to a lagging replica")
	}
	m.readOnly.Store(isOn(c.ServerReadOnly))
	return c, nil
}

// isOn reports whether a value of MySQL's variable read_only means that the server is read-only. Every value but "", "0"
// and "off" does, including the words that MariaDB 12 uses, such as NO_LOCK.
func isOn(setting string) bool {
	return !slices.Contains([]string{"", "0", "off"}, strings.ToLower(setting))
}

func (m *DB) otherDatabase(what string) error {
	return fault.New(fault.Unavailable, "the database %s %s. Writes are refused, reads are answered from memory. "+
		"Restore the right database, or restart this node to serve the current one (if its id differs, move the data folder aside first)", m.name, what).WithCode(CodeOtherDatabase)
}

// saw records a committed revision in m.seen. If the database later reports a lower revision, it was replaced or
// rolled back.
func (m *DB) saw(revision uint64) {
	for has := m.seen.Load(); has < revision && !m.seen.CompareAndSwap(has, revision); has = m.seen.Load() {
	}
}

// transaction returns a transaction that starts at the revision in c. It is read-only if `reads` is true.
func (c *counter) transaction(tx *gorm.DB, db *DB, reads bool) *transaction {
	t := &transaction{
		tx: tx, db: db, reads: reads, attempt: newAttempt(), counted: c.Revision, countedBy: c.Attempt, tenant: storage.TenantNew,
		totals: naming.Totals{Instances: c.Instances, Services: c.Services, Overrides: c.Overrides},
	}
	if c.DefaultTenant != nil {
		t.tenant = *c.DefaultTenant
	}
	return t
}

// identify reads the database's id, and first creates one if there is none.
func (m *DB) identify(ctx context.Context) error {
	return m.readOrCreate(ctx, &m.id, "SELECT database_id FROM nacre_revision WHERE id = 1 AND database_id IS NOT NULL",
		"UPDATE nacre_revision SET database_id = ? WHERE id = 1 AND database_id IS NULL", hex.EncodeToString(newAttempt()))
}

// readTokenKey reads the key that signs tokens, and first creates one if there is none.
func (m *DB) readTokenKey(ctx context.Context) error {
	fresh := make([]byte, 32)
	_, _ = rand.Read(fresh) // never fails
	return m.readOrCreate(ctx, &m.tokenKey, "SELECT value FROM nacre_secret WHERE name = 'tokens'", m.addSecret(), "tokens", fresh)
}

// readOrCreate reads one value. If the query has no row, it executes `create` and reads again.
func (m *DB) readOrCreate(ctx context.Context, value any, query, create string, args ...any) error {
	if err := m.pool.QueryRowContext(ctx, query).Scan(value); !errors.Is(err, sql.ErrNoRows) {
		return err
	}
	if _, err := m.pool.ExecContext(ctx, create, args...); err != nil {
		return err
	}
	return m.pool.QueryRowContext(ctx, query).Scan(value)
}

// countExistingRows raises the revision counter from 0 to config.ExternalRevision if Nacos has already written
// configurations. Nacre's first change then gets a higher revision than these existing rows have.
func (m *DB) countExistingRows(ctx context.Context) error {
	const uncounted = " WHERE id = 1 AND revision = 0 AND (EXISTS (SELECT 1 FROM config_info) OR EXISTS (SELECT 1 FROM config_info_gray))"
	found, err := hasRows(ctx, m.pool, "SELECT 1 FROM nacre_revision"+uncounted)
	if found {
		_, err = m.pool.ExecContext(ctx, "UPDATE nacre_revision SET revision = ?"+uncounted, config.ExternalRevision)
	}
	return err
}

// addSecret returns the statement that adds a name and a value to nacre_secret, unless the name exists.
func (m *DB) addSecret() string {
	return m.dialect.insertMissing("nacre_secret (name, value) VALUES (?, ?)")
}

// setSecrets returns the statement that stores n names and values in nacre_secret.
func (m *DB) setSecrets(n int) string {
	return "INSERT INTO nacre_secret (name, value) VALUES (?, ?)" + strings.Repeat(", (?, ?)", n-1) + m.dialect.upsert([]string{"name"}, []string{"value"})
}

// TokenKey returns the key that signs access tokens on all nodes that use this database.
func (m *DB) TokenKey() []byte { return m.tokenKey }

// checkIdentity returns a fault if Options.Database is set and the database has another id. Call it before
// changing anything in the database.
func (m *DB) checkIdentity(ctx context.Context, c *catalog) error {
	if m.opts.Database == "" {
		return nil
	}
	id := ""
	if c.hasColumn("nacre_revision", "database_id") {
		if err := m.pool.QueryRowContext(ctx, "SELECT COALESCE(MAX(database_id), '') FROM nacre_revision").Scan(&id); err != nil {
			return err
		}
	}
	if id == m.opts.Database {
		return nil
	}
	is := "has the id " + id
	if id == "" {
		is = "is a new one"
	}
	return fault.New(fault.Invalid, "the database %s %s, but this node's data folder belongs to the database with the id %s; nothing was changed there. "+
		"Set the right database in the DSN, or move the data folder aside", m.name, is, m.opts.Database).WithCode(CodeOtherDatabase)
}

// ID returns the id that the database got when Nacre first used it.
func (m *DB) ID() string { return m.id }

// Name returns the database's name and address, without user and password.
func (m *DB) Name() string { return m.name }

// newAttempt returns 16 random bytes, which identify one attempt to commit a group in the change log.
func newAttempt() []byte {
	b := make([]byte, 16)
	_, _ = rand.Read(b) // never fails
	return b
}

// happened determines whether a transaction with an unconfirmed COMMIT took effect. It waits for the
// counter's lock, which that transaction holds until it is committed or rolled back, and then looks for its
// entry in the change log.
func (m *DB) happened(ctx context.Context, t *transaction) (bool, error) {
	seen := m.seen.Load()
	tx, done, err := m.session(ctx)
	if err != nil {
		return false, err
	}
	broken := true
	defer func() { done(broken) }()
	if err := m.begin(tx, writing); err != nil {
		return false, err
	}
	if _, err := m.readCounter(tx, seen, true); err != nil {
		return false, err
	}
	var n int64
	err = tx.Raw("SELECT COUNT(*) FROM nacre_change WHERE revision = ? AND attempt = ?", t.revision, t.attempt).Scan(&n).Error
	if err != nil || n == 0 {
		broken = m.rollback(ctx, tx) != nil
		return false, err
	}
	// The transaction may be visible without having reached a synchronous standby. This COMMIT waits for both.
	err = tx.Exec("COMMIT").Error
	broken = err != nil
	return true, err
}
