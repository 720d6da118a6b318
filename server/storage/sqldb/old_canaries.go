package sqldb

// Nacos up to 2.4 keeps beta and tag releases in tables of their own. Nacre writes its changes to these tables, too, and
// copies their changes to config_info_gray. To tell which side has changed, nacre_secret has a mark with the digest of
// each row of the old tables as Nacre last saw it. Only the catalog of MySQL reports these tables, so the SQL here is
// MySQL's.

import (
	"encoding/hex"
	"maps"
	"slices"
	"strings"
	"time"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/storage"
)

// oldTable is a table of canary releases of Nacos up to 2.4.
type oldTable struct {
	table string
	// name and rule are the SQL expressions for gray_name and gray_rule.
	name, rule string
	// ruleType is the type of its rules, and exprColumn the column with their expression.
	ruleType, exprColumn string
	hasDataKey           bool
}

// copyStatement returns the statement that copies the table to config_info_gray. A condition can be appended.
func (o *oldTable) copyStatement() string {
	key := "''"
	if o.hasDataKey {
		key = "COALESCE(encrypted_data_key, '')"
	}
	const same = "data_id, group_id, content, md5, src_user, src_ip, gmt_create, gmt_modified, app_name"
	return copyVariants + " (" + same + ", tenant_id, gray_name, gray_rule, encrypted_data_key) SELECT " + same +
		", COALESCE(tenant_id, ''), " + o.name + ", " + o.rule + ", " + key + " FROM " + o.table
}

// canStore reports whether Nacos would serve a canary from this table.
func (o *oldTable) canStore(g *config.Gray) bool {
	name := canary.GrayBeta
	if o.ruleType == canary.RuleTag {
		name = canary.GrayTagPrefix + g.Rule.Expr
	}
	readable := g.EncryptedDataKey == "" || o.hasDataKey && !secret.IsSealed(g.EncryptedDataKey)
	return readable && g.Name == name && g.Rule.Type == o.ruleType
}

// oldRow is a row of an oldTable.
type oldRow struct {
	Row          idRow `gorm:"embedded"`
	Digest, Expr string
	ContentSum   uint32
	of           *oldTable
}

// oldRows returns the rows that `query` selects in the old tables. If one was dropped, as after an upgrade of Nacos, they
// are no longer in use, and the result is nil.
func (m *DB) oldRows(query *gorm.DB) (map[grayKey]oldRow, error) {
	if len(m.old) == 0 {
		return nil, nil
	}
	query = query.Session(&gorm.Session{})
	found := make(map[grayKey]oldRow)
	for i := range m.old {
		o := &m.old[i]
		var rows []oldRow
		err := m.dialect.useKeyIndex(query.Table(o.table), o.table).Where("NOT (" + incompleteKey + ")").Order("id").
			Select("id, data_id, group_id, tenant_id, " + o.name + " AS gray_name, " + o.exprColumn + " AS expr, CRC32(content) AS content_sum, " +
				"CONCAT_WS(' ', id, CRC32(content), CRC32(" + o.exprColumn + "), gmt_modified + 0) AS digest").Find(&rows).Error
		if causeOf(err) == causeMissing {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		for _, r := range rows {
			r.of = o
			found[grayKey{r.Row.key(), r.Row.GrayName}] = r
		}
	}
	return found, nil
}

const (
	markPrefix = "canary:"
	setMark    = "REPLACE INTO nacre_secret (name, value) VALUES (?, ?)"
	deleteMark = "DELETE FROM nacre_secret WHERE name = ?"
)

func (k grayKey) mark() string {
	return markPrefix + hex.EncodeToString(storage.RowID(k.Namespace, k.Group, k.DataID, k.name))
}

// changedOldRows returns the keys of the old rows that were added, changed or deleted since they were marked. It finds
// deletions among `canaries`.
func changedOldRows(db *gorm.DB, rows map[grayKey]oldRow, canaries []grayKey) (changed []grayKey, err error) {
	keys := make(map[string]grayKey)
	for _, k := range slices.AppendSeq(canaries, maps.Keys(rows)) {
		keys[k.mark()] = k
	}
	for names := range slices.Chunk(slices.Sorted(maps.Keys(keys)), keysAtOnce) {
		var marks []struct{ Name, Value string }
		if err := db.Table("nacre_secret").Where("name IN ?", names).Find(&marks).Error; err != nil {
			return nil, err
		}
		digests := make(map[string]string)
		for _, mark := range marks {
			digests[mark.Name] = mark.Value
		}
		for _, name := range names {
			if k := keys[name]; rows[k].Digest != digests[name] {
				changed = append(changed, k)
			}
		}
	}
	return changed, nil
}

// acceptOldCanaries marks all old rows. They were just copied, or are leftovers that must not come back.
func (m *DB) acceptOldCanaries(db *gorm.DB) error {
	rows, err := m.oldRows(db)
	for k, r := range rows {
		if err := db.Exec("INSERT IGNORE INTO nacre_secret (name, value) VALUES (?, ?)", k.mark(), r.Digest).Error; err != nil {
			return err
		}
	}
	return err
}

// suspectOldCanaries adds the configurations whose old rows have changed to `suspects`.
func (m *DB) suspectOldCanaries(db *gorm.DB, have Held, suspects map[config.Key]struct{}) error {
	rows, err := m.oldRows(db)
	if rows == nil {
		return err
	}
	var canaries []grayKey
	have.EachConfig(func(k config.Key, it *config.Item) bool {
		for _, g := range it.Grays {
			canaries = append(canaries, grayKey{k, g.Name})
		}
		return true
	})
	changed, err := changedOldRows(db, rows, canaries)
	for _, k := range changed {
		suspects[k.Key] = struct{}{}
	}
	return err
}

// pullOldCanaries copies the changes of the old tables to config_info_gray, which has the rows `grays` for these keys.
// It reports whether there were any.
func (t *transaction) pullOldCanaries(keys []config.Key, grays []*config.Gray) (bool, error) {
	rows, err := t.db.oldRows(whereKeys(t.rows(), keys))
	if rows == nil {
		return false, err
	}
	current := make(map[grayKey][]*config.Gray)
	for _, g := range grays {
		k := grayKey{g.Key, g.Name}
		k.Namespace = storage.NamespaceOf(k.Namespace)
		current[k] = append(current[k], g)
	}
	changed, err := changedOldRows(t.tx, rows, slices.Collect(maps.Keys(current)))
	for _, k := range changed {
		if err := t.pullOldRow(k, rows[k], current[k]); err != nil {
			return false, err
		}
	}
	return len(changed) > 0, err
}

// pullOldRow replaces the rows of a canary by r, which is zero if it was deleted.
func (t *transaction) pullOldRow(k grayKey, r oldRow, current []*config.Gray) error {
	isSame := func(g *config.Gray) bool {
		return g.Rule.Expr == r.Expr && g.Sealing.StoredSum(g.Content) == r.ContentSum
	}
	if r.of != nil && slices.ContainsFunc(current, isSame) { // later versions of Nacos can write both tables
		return t.repair(setMark, k.mark(), r.Digest)
	}
	for _, g := range current {
		if err := t.repair("DELETE FROM config_info_gray WHERE id = ?", g.ID); err != nil {
			return err
		}
	}
	if r.of == nil {
		return t.repair(deleteMark, k.mark())
	}
	err := t.repair(r.of.copyStatement()+" WHERE id = ?", r.Row.ID)
	if c := causeOf(err); c == causeData || c == causeDuplicate {
		t.db.opts.Log.Warn("canary of Nacos does not fit into config_info_gray", "config", k.String(), "canary", k.name, "error", err)
	} else if err != nil {
		return err
	}
	return t.repair(setMark, k.mark(), r.Digest)
}

// pushOldCanary writes a canary to the old tables. It deletes it there if g is nil, or if they can't store it.
func (t *transaction) pushOldCanary(k grayKey, g *config.Gray) error {
	if k.name != canary.GrayBeta && !strings.HasPrefix(k.name, canary.GrayTagPrefix) {
		return nil
	}
	find := func() (map[grayKey]oldRow, error) { return t.db.oldRows(whereKeys(t.rows(), []config.Key{k.Key})) }
	rows, err := find()
	if rows == nil {
		return err
	}
	if r, exists := rows[k]; exists {
		if err := t.exec("DELETE FROM "+r.of.table+" WHERE id = ?", r.Row.ID); err != nil {
			return err
		}
	}
	i := slices.IndexFunc(t.db.old, func(o oldTable) bool { return g != nil && o.canStore(g) })
	if i < 0 {
		return t.exec(deleteMark, k.mark())
	}
	err = t.insertOldRow(&t.db.old[i], g)
	if c := causeOf(err); c == causeData || c == causeDuplicate {
		t.db.opts.Log.Warn("canary does not fit into the table of Nacos", "config", k.String(), "canary", k.name, "error", err)
		return t.exec(deleteMark, k.mark())
	}
	if err != nil {
		return err
	}
	if rows, err = find(); err != nil {
		return err
	}
	return t.exec(setMark, k.mark(), rows[k].Digest)
}

func (t *transaction) insertOldRow(o *oldTable, g *config.Gray) error {
	columns := "data_id, group_id, tenant_id, content, md5, src_user, src_ip, app_name, gmt_create, gmt_modified, " + o.exprColumn
	args := []any{
		g.Key.DataID, g.Key.Group, storage.TenantsOf(g.Key.Namespace)[0], notNull(g.Content), g.MD5, g.SrcUser, g.SrcIP, g.AppName,
		time.UnixMilli(seconds(g.CreatedMs)), time.UnixMilli(seconds(g.ModifiedMs)), g.Rule.Expr,
	}
	if o.hasDataKey {
		columns += ", encrypted_data_key"
		args = append(args, g.EncryptedDataKey)
	}
	return t.exec("INSERT INTO "+o.table+" ("+columns+") VALUES (?"+strings.Repeat(", ?", len(args)-1)+")", args...)
}
