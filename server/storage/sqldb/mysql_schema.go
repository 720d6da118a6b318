package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strconv"
	"strings"

	driversql "github.com/go-sql-driver/mysql"
	"gorm.io/gorm"

	"github.com/nacre-server/nacre/migrations"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/storage"
)

const (
	copyVariants = "INSERT INTO config_info_gray"
	anyGray      = "SELECT 1 FROM config_info_gray LIMIT 1"
)

// columns lists the columns to add to Nacos' tables if they are missing: Nacre's own, and those from newer Nacos
// versions (noted on each line). All are nullable, so that older Nacos servers can still insert rows without them.
//
// The revision is a column because a separate table would cost a second write per publish. It is the revision of
// Nacre's last write: NULL in rows that only Nacos wrote, and outdated until a later change by Nacos is recorded.
var columns = []struct{ table, column, definition string }{
	{"config_info", "encrypted_data_key", "varchar(1024) DEFAULT ''"},     // 2.1
	{"his_config_info", "encrypted_data_key", "varchar(1024) DEFAULT ''"}, // 2.1
	{"his_config_info", "publish_type", "varchar(50) DEFAULT 'formal'"},   // 2.5
	{"his_config_info", "gray_name", "varchar(50) DEFAULT NULL"},          // 2.5
	{"his_config_info", "ext_info", "longtext DEFAULT NULL"},              // 2.5
	{"config_info", "revision", "bigint unsigned DEFAULT NULL"},
	{"config_info_gray", "revision", "bigint unsigned DEFAULT NULL"},
	{"his_config_info", "revision", "bigint unsigned DEFAULT NULL"},
}

// indexes lists the indexes that Nacre adds: one to count a namespace's rows for quotas, and one to find
// history by revision.
var indexes = []struct{ table, name, columns string }{
	{"config_info", "nacre_tenant", "`tenant_id`, `group_id`"},
	{"his_config_info", "nacre_revision", "`revision`"},
}

// grayCopies describes how to copy canary releases to config_info_gray from the separate tables that Nacos
// used up to 2.4. The takeover copies them only if config_info_gray is empty.
var grayCopies = []oldTable{
	{table: "config_info_beta", name: "'beta'", ruleType: canary.RuleBeta, exprColumn: "beta_ips",
		rule: fmt.Sprintf(`CONCAT('{"type":"beta","version":"%s","expr":', JSON_QUOTE(COALESCE(beta_ips, '')), ',"priority":%d}')`, canary.RuleVersion, canary.PriorityBeta)},
	{table: "config_info_tag", name: "CONCAT('tag_', tag_id)", ruleType: canary.RuleTag, exprColumn: "tag_id",
		rule: fmt.Sprintf(`CONCAT('{"type":"tag","version":"%s","expr":', JSON_QUOTE(tag_id), ',"priority":%d}')`, canary.RuleVersion, canary.PriorityTag)},
}

func (*mysqlDialect) migrations() fs.FS { return migrations.MySQL() }

func (*mysqlDialect) firstVersion() int64 { return takeOverVersion }

func (*mysqlDialect) readCatalog(ctx context.Context, db querier) (*catalog, error) {
	c := newCatalog()
	// Not a join: MariaDB would open the tables of all databases to answer it.
	err := eachPair(ctx, db, "SELECT table_name, '' FROM information_schema.tables WHERE table_schema = DATABASE()",
		func(table, _ string) { c.tables[table] = true })
	if err != nil {
		return nil, err
	}
	err = eachResult(ctx, db, "SELECT LOWER(table_name), LOWER(column_name), LOWER(data_type), COALESCE(character_maximum_length, 0), "+
		"LOWER(COALESCE(character_set_name, '')) FROM information_schema.columns WHERE table_schema = DATABASE()", func(v []string) {
		length, _ := strconv.Atoi(v[3])
		c.columns[[2]string{v[0], v[1]}] = column{kind: v[2], length: length, charset: v[4]}
	})
	if err != nil {
		return nil, err
	}
	err = eachPair(ctx, db, "SELECT DISTINCT table_name, index_name FROM information_schema.statistics WHERE table_schema = DATABASE()",
		func(table, index string) { c.indexes[[2]string{table, index}] = true })
	for _, o := range grayCopies {
		if c.has(o.table) {
			o.hasDataKey = c.hasColumn(o.table, "encrypted_data_key")
			c.oldTables = append(c.oldTables, o)
		}
	}
	return c, err
}

// eachPair calls f for each row of a query with two columns, in lower case.
func eachPair(ctx context.Context, db querier, query string, f func(a, b string)) error {
	return eachResult(ctx, db, query, func(v []string) { f(strings.ToLower(v[0]), strings.ToLower(v[1])) })
}

// checkCatalog refuses tables whose character set would alter stored text.
func (*mysqlDialect) checkCatalog(c *catalog) error {
	for _, table := range []string{"config_info", "config_info_gray", "his_config_info"} {
		if set := c.columns[[2]string{table, "content"}].charset; set != "" && !strings.HasPrefix(set, "utf8") {
			return fault.New(fault.Invalid, "the table %s has the character set %s, must be utf8 or utf8mb4; convert it first "+
				"(ALTER TABLE %[1]s CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_bin)", table, set)
		}
	}
	return nil
}

// takeOver returns the statements that add missing columns and indexes to existing Nacos tables and copy old canary
// releases. Another step creates missing tables with the current Nacos schema, so those tables need only the
// Nacre-specific columns and indexes.
func (*mysqlDialect) takeOver(ctx context.Context, db querier, c *catalog) ([]string, error) {
	var all []string
	for _, a := range columns {
		fresh := !c.has(a.table)
		if c.hasColumn(a.table, a.column) || fresh && a.column != "revision" {
			continue
		}
		all = append(all, fmt.Sprintf("ALTER TABLE `%s` ADD COLUMN `%s` %s", a.table, a.column, a.definition))
	}
	for _, i := range indexes {
		if !c.indexes[[2]string{i.table, i.name}] {
			all = append(all, fmt.Sprintf("CREATE INDEX `%s` ON `%s` (%s)", i.name, i.table, i.columns))
		}
	}
	grays := false
	if c.has("config_info_gray") {
		var err error
		if grays, err = hasRows(ctx, db, anyGray); err != nil {
			return nil, err
		}
	}
	if !grays {
		for _, o := range c.oldTables {
			all = append(all, o.copyStatement()+" ORDER BY id")
		}
	}
	return all, nil
}

// apply skips a statement that another node has executed in the meantime. It doesn't use GET_LOCK, which some
// clusters don't support.
func (m *mysqlDialect) apply(ctx context.Context, c *catalog, steps []step) error {
	if m.readOnly.Load() {
		return m.refusedWrites(errReadOnly)
	}
	// Altering a large table may take an hour, during which the connection is silent.
	cfg := m.cfg.Clone()
	cfg.ReadTimeout, cfg.WriteTimeout = 0, 0
	pool, err := openMySQLPool(cfg, m.settings, 1, patient)
	if err != nil {
		return err
	}
	defer pool.Close()
	if err := m.checkPrivileges(ctx, pool, c, steps); err != nil {
		return err
	}
	if !c.has(versionTable) {
		if err := execute(ctx, pool, m.createVersions()); err != nil {
			return err
		}
	}
	for _, s := range steps {
		if err := applyStep(ctx, pool, s); err != nil {
			return err
		}
	}
	return nil
}

// createVersions creates the table that records applied steps, in the format of goose, which Nacre 1 uses for
// migrations.
func (*mysqlDialect) createVersions() string {
	return "CREATE TABLE IF NOT EXISTS `" + versionTable + "` (\n  `id` bigint unsigned NOT NULL AUTO_INCREMENT,\n  `version_id` bigint NOT NULL,\n" +
		"  `is_applied` boolean NOT NULL,\n  `tstamp` datetime NULL DEFAULT CURRENT_TIMESTAMP,\n  PRIMARY KEY (`id`)\n) ENGINE=InnoDB"
}

// applyStep executes the statements and records the step.
func applyStep(ctx context.Context, db *sql.DB, s step) error {
	copies := slices.IndexFunc(s.statements, func(statement string) bool { return strings.HasPrefix(statement, copyVariants) })
	if copies < 0 {
		copies = len(s.statements)
	}
	for _, statement := range s.statements[:copies] {
		if err := execute(ctx, db, statement); err != nil {
			return err
		}
	}
	if copies < len(s.statements) {
		if err := copyGrays(ctx, db, s.statements[copies:]); err != nil {
			return err
		}
	}
	return s.record(ctx, db.ExecContext)
}

// execute executes a statement. It ignores the error that the object already exists, because another node may
// have just created it.
func execute(ctx context.Context, db *sql.DB, statement string) error {
	_, err := db.ExecContext(ctx, statement)
	var e *driversql.MySQLError
	// The table, column or index exists.
	if errors.As(err, &e) && (e.Number == 1050 || e.Number == 1060 || e.Number == 1061) {
		return nil
	}
	if err != nil {
		return &statementError{statement, err}
	}
	return nil
}

// copyGrays copies all canary releases or none, and only if config_info_gray is empty. It locks the row of
// nacre_revision, which an earlier step created, so that no other node copies at the same time. In a Galera
// cluster, concurrent copies are rolled back except for the first.
func copyGrays(ctx context.Context, db *sql.DB, statements []string) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	err = func() error {
		if _, err := hasRows(ctx, tx, "SELECT 1 FROM nacre_revision WHERE id = 1 FOR UPDATE"); err != nil {
			return err
		}
		if copied, err := hasRows(ctx, tx, anyGray); err != nil || copied {
			return err
		}
		for _, s := range statements {
			if _, err := tx.ExecContext(ctx, s); err != nil {
				return &statementError{s, err}
			}
		}
		return nil
	}()
	if err != nil {
		return errors.Join(err, tx.Rollback())
	}
	return tx.Commit()
}

func (m *mysqlDialect) checkUsable(ctx context.Context, c *catalog, steps []step) error {
	if err := m.checkDialect(ctx); err != nil {
		return err
	}
	engines := make(map[string]string)
	err := eachPair(ctx, m.pool, "SELECT table_name, COALESCE(engine, 'view') FROM information_schema.tables WHERE table_schema = DATABASE()",
		func(table, engine string) { engines[table] = engine })
	if err != nil {
		return err
	}
	generated := make(map[string]string)
	err = eachPair(ctx, m.pool, "SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = DATABASE() AND extra LIKE '%auto_increment%'",
		func(table, column string) { generated[table] = column })
	if err != nil {
		return err
	}
	var problems []string
	for table, needed := range nacosColumns() {
		if !c.has(table) {
			continue
		}
		first := needed[0]
		missing := c.missingColumns(table, steps)
		switch {
		case missing != "":
			problems = append(problems, missing)
		case slices.Contains([]string{"myisam", "aria", "memory", "csv", "archive", "view"}, engines[table]):
			problems = append(problems, "the table "+table+" ("+engines[table]+") has no transactions (ALTER TABLE "+table+" ENGINE=InnoDB)")
		case (first == "id" || first == "nid") && generated[table] != first:
			problems = append(problems, "the column "+table+"."+first+" must be AUTO_INCREMENT")
		}
	}
	return m.unusable(problems)
}

// checkDialect tries the SQL that servers which only imitate MySQL may lack.
func (m *mysqlDialect) checkDialect(ctx context.Context) error {
	tx, done, err := m.session(ctx)
	if err != nil {
		return err
	}
	defer done(true)
	for _, statement := range []string{repeatableRead, startSnapshot, "SELECT BIT_XOR(" + m.digest("CRC32('')") + ")", "ROLLBACK"} {
		err := tx.Exec(statement).Error
		if e, ok := errors.AsType[*driversql.MySQLError](err); ok && causeOf(err) == causeOther {
			return fault.Wrap(fault.Invalid, err, "the database %s doesn't support %s (%s); nothing was changed there. "+
				"Use MySQL or MariaDB, or copy the data with `nacre migrate follow`", m.name, statement, e.Message)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// checkPrivileges detects a missing privilege before the first change, with statements that have no effect.
func (m *mysqlDialect) checkPrivileges(ctx context.Context, db *sql.DB, c *catalog, steps []step) error {
	var probes []string
	mayWrite := func(table, column string) {
		probes = append(probes, "UPDATE "+table+" SET `"+column+"` = `"+column+"` WHERE FALSE", "DELETE FROM "+table+" WHERE FALSE",
			"INSERT INTO "+table+" (nacre_missing) VALUES (1)")
	}
	mayWrite(versionTable, "is_applied")
	for table, columns := range nacosColumns() {
		if takesOver(steps) && c.has(table) {
			mayWrite(table, columns[0])
		}
	}
	for _, s := range steps {
		for _, statement := range s.statements {
			if added := adds.FindStringSubmatch(statement); added != nil {
				probes = append(probes, "ALTER TABLE "+added[1]+" DROP COLUMN nacre_missing")
			}
			if index := createsIndex.FindStringSubmatch(statement); index != nil {
				probes = append(probes, "CREATE INDEX nacre_missing ON "+index[2]+" (nacre_missing)")
			}
			if t := creates.FindStringSubmatch(statement); t != nil {
				probes = append(probes, "CREATE TABLE "+t[1]+" (nacre_missing int, nacre_missing int)")
			}
		}
	}
	slices.Sort(probes)
	for _, probe := range slices.Compact(probes) {
		// The statements only test privileges: they match no rows, or name an invalid column on purpose. MySQL checks
		// privileges first, so an error about the column means that the account has the privilege.
		if _, err := db.ExecContext(ctx, probe); m.denied(err) != nil || causeOf(err) != causeOther && causeOf(err) != causeMissing {
			return err
		}
	}
	return nil
}

func (*mysqlDialect) script(_ *catalog, statements []string) []string { return statements }

func (*mysqlDialect) completeKeys(db *gorm.DB, table string, ids []int64, tenant string) error {
	return db.Exec("UPDATE IGNORE "+table+" "+setCompleteKey+" WHERE id IN "+storage.IDList(ids), tenant).Error
}

// advanceIDs does nothing, because AUTO_INCREMENT follows inserted ids.
func (*mysqlDialect) advanceIDs(context.Context) error { return nil }

func (*mysqlDialect) tableFile() string { return "0" }

var nextID = regexp.MustCompile(`\n\).*\bAUTO_INCREMENT ?= ?(\d+)`)

// truncated reports whether config_info would assign used ids again, as after TRUNCATE but not after DELETE. It
// doesn't ask information_schema, which MySQL caches for a day.
func (*mysqlDialect) truncated(tx *gorm.DB, was, is tableStats) (bool, error) {
	var name, definition string
	if err := tx.Raw("SHOW CREATE TABLE config_info").Row().Scan(&name, &definition); err != nil {
		return false, err
	}
	found := nextID.FindStringSubmatch(definition)
	if found == nil {
		return is.rows == 0, nil // the next id is not shown if it is 1
	}
	next, err := strconv.ParseInt(found[1], 10, 64)
	return next <= was.lastID, err
}
