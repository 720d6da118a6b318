package sqldb

import (
	"cmp"
	"context"
	"database/sql"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/pressly/goose/v3"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/storage"
)

const (
	versionTable = "nacre_schema"
	// takeOverVersion is the version of the migration that has no file, because its statements depend on the
	// existing schema.
	takeOverVersion = 5
)

// catalog describes the existing schema of a database.
type catalog struct {
	tables  map[string]bool
	columns map[[2]string]column // by table and name
	indexes map[[2]string]bool
	// oldTables are the tables of canary releases of Nacos up to 2.4 that are kept in step.
	oldTables []oldTable

	// Only PostgreSQL reports the rest.
	uniqueKeys map[[2]string]bool // by table and sorted columns
	flaws      map[string]string  // why a table can't be used
	forbidden  map[string]bool    // the account lacks a privilege on the table
}

// column describes an existing column.
type column struct {
	// kind is the database's name of the type.
	kind string
	// length is the maximum number of characters of a varchar, or of bytes of a text; 0 if there is no limit.
	length int
	// charset is "" unless the column has text.
	charset string

	// Only PostgreSQL reports the rest.
	required, hasDefault    bool
	isTime, finerThanMillis bool
	// sequence generates the column's values. identity means that it needs no privilege.
	sequence string
	identity bool
}

func newCatalog() *catalog {
	return &catalog{
		tables: map[string]bool{}, columns: map[[2]string]column{}, indexes: map[[2]string]bool{},
		uniqueKeys: map[[2]string]bool{}, flaws: map[string]string{}, forbidden: map[string]bool{},
	}
}

func (c *catalog) has(table string) bool { return c.tables[table] }

func (c *catalog) hasColumn(table, name string) bool {
	_, ok := c.columns[[2]string{table, name}]
	return ok
}

// isOwn reports whether a PostgreSQL table such as config_info was created by Nacre and not by Nacos. Nacre uses identity
// columns for IDs, while the schemas of Nacos use serials.
func (c *catalog) isOwn(table string) bool {
	return c.columns[[2]string{table, generatedIDs[table]}].identity
}

type querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
}

// eachResult calls f for each row of a query whose columns are never NULL. f must not keep the slice.
func eachResult(ctx context.Context, db querier, query string, f func(values []string)) error {
	rows, err := db.QueryContext(ctx, query)
	if err != nil {
		return err
	}
	defer rows.Close()
	names, err := rows.Columns()
	if err != nil {
		return err
	}
	values := make([]string, len(names))
	into := make([]any, len(names))
	for i := range values {
		into[i] = &values[i]
	}
	for rows.Next() {
		if err := rows.Scan(into...); err != nil {
			return err
		}
		f(values)
	}
	return rows.Err()
}

func hasRows(ctx context.Context, db querier, query string, args ...any) (bool, error) {
	rows, err := db.QueryContext(ctx, query, args...)
	if err != nil {
		return false, err
	}
	defer rows.Close()
	return rows.Next(), rows.Err()
}

// migrate brings the tables up to date. It derives the required statements from the existing schema.
func (m *DB) migrate(ctx context.Context) error {
	c, err := m.checkedCatalog(ctx)
	if err != nil {
		return err
	}
	if err := m.checkIdentity(ctx, c); err != nil {
		return err
	}
	if err := m.checkTables(ctx, c); err != nil {
		return err
	}
	// A database that Nacre has used before is checked for lost configurations before the migration writes anything.
	if c.has("nacre_secret") {
		if err := m.checkContents(ctx, c); err != nil {
			return err
		}
	}
	steps, err := m.neededSteps(ctx, c)
	if err != nil {
		return err
	}
	if err := m.checkTakeover(ctx, c); err != nil || len(steps) == 0 {
		return err
	}
	notes, err := m.takeoverNotes(ctx, c, steps)
	if err != nil {
		return err
	}
	if takesOver(steps) && c.has("config_info") {
		m.opts.Log.Info("taking over the tables of Nacos; persistent instances and service settings stay in its own files", "to_copy_them", "nacre migrate follow")
	}
	for _, note := range notes {
		m.opts.Log.Warn("takeover needs attention", "note", note)
	}
	return m.dialect.apply(ctx, c, steps)
}

// checkedCatalog reads the schema, and refuses one that this version can't use.
func (m *DB) checkedCatalog(ctx context.Context) (*catalog, error) {
	c, err := m.dialect.readCatalog(ctx, m.pool)
	if err != nil {
		return nil, err
	}
	if err := m.dialect.checkCatalog(c); err != nil {
		return nil, err
	}
	m.old = c.oldTables
	return c, m.checkVersion(ctx, c)
}

// neededSteps returns the missing steps, or refuses a database that would be unusable after them.
func (m *DB) neededSteps(ctx context.Context, c *catalog) ([]step, error) {
	steps, err := m.missingSteps(ctx, m.pool, c)
	if err != nil {
		return nil, err
	}
	if takesOver(steps) {
		return steps, m.dialect.checkUsable(ctx, c, steps)
	}
	var problems []string
	for _, table := range m.tables() {
		if missing := c.missingColumns(table, steps); c.has(table) && missing != "" {
			problems = append(problems, missing)
		}
	}
	return steps, m.unusable(problems)
}

// step is a numbered migration with the statements that this database needs for it.
type step struct {
	version    int64
	statements []string
	// isCompatible means that the previous release can use the tables after this step. Such a step isn't recorded, because that
	// release refuses a higher version. It runs whenever the tables lack something of it.
	isCompatible bool
}

// compatibleMark is the line that marks the file of a compatible step.
const compatibleMark = "-- +nacre Compatible\n"

// record records the step as applied, unless it is compatible.
func (s step) record(ctx context.Context, exec func(context.Context, string, ...any) (sql.Result, error)) (err error) {
	if !s.isCompatible {
		_, err = exec(ctx, recordStep, s.version)
	}
	return err
}

// recordStep is the statement that marks a step as applied.
const recordStep = "INSERT INTO " + versionTable + " (version_id, is_applied) VALUES (?, TRUE)"

func takesOver(steps []step) bool {
	return slices.ContainsFunc(steps, func(s step) bool { return s.version == takeOverVersion })
}

// checkVersion refuses a schema written by a later version.
func (m *DB) checkVersion(ctx context.Context, c *catalog) error {
	applied, err := appliedSteps(ctx, m.pool, c)
	if err != nil || len(applied) == 0 {
		return err
	}
	steps, err := m.steps(ctx, m.pool, c)
	if err != nil {
		return err
	}
	if has, last := slices.Max(applied), steps[len(steps)-1].version; has > last {
		return &storage.NewerError{Path: "the database " + m.name, Has: has, Supports: last}
	}
	return nil
}

// checkTables refuses a database that has lost tables, because the migration would recreate them, and the server would run
// without their data. The table of root keys may be missing: config.State.CheckKeys finds out separately whether any
// encrypted contents need the lost keys.
func (m *DB) checkTables(ctx context.Context, c *catalog) error {
	applied, err := appliedSteps(ctx, m.pool, c)
	if err != nil {
		return err
	}
	used, err := m.hasID(ctx, c)
	if err != nil {
		return err
	}
	lostIn := func(c *catalog) (lost []string, err error) {
		steps, err := m.steps(ctx, m.pool, c)
		for _, s := range steps {
			if !slices.Contains(applied, s.version) && (!used || s.version > m.dialect.firstVersion()) {
				continue
			}
			for _, statement := range s.statements {
				if t := creates.FindStringSubmatch(statement); t != nil && t[1] != storage.RootKeyTable.Name {
					lost = append(lost, t[1])
				}
			}
		}
		return lost, err
	}
	lost, err := lostIn(c)
	if err == nil && len(lost) > 0 { // another node may have created them since c was read
		if c, err = m.dialect.readCatalog(ctx, m.pool); err == nil {
			lost, err = lostIn(c)
		}
	}
	if err != nil || len(lost) == 0 {
		return err
	}
	return fault.New(fault.Invalid, "the database %s was used before, but has lost the tables %s; nothing was changed there. "+
		"Restore the whole database, or move the data folder aside, start with an empty database, and run `nacre restore`", m.name, strings.Join(lost, ", "))
}

// hasID reports whether the database has its id. It gets one after the first migration, which may have lost its record.
func (m *DB) hasID(ctx context.Context, c *catalog) (bool, error) {
	if !c.hasColumn("nacre_revision", "database_id") {
		return false, nil
	}
	return hasRows(ctx, m.pool, "SELECT 1 FROM nacre_revision WHERE database_id IS NOT NULL")
}

func appliedSteps(ctx context.Context, db querier, c *catalog) (versions []int64, err error) {
	if !c.has(versionTable) {
		return nil, nil
	}
	rows, err := db.QueryContext(ctx, "SELECT version_id FROM "+versionTable+" WHERE is_applied")
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var v int64
		if err := rows.Scan(&v); err != nil {
			return nil, err
		}
		versions = append(versions, v)
	}
	return versions, rows.Err()
}

// missingSteps returns the migration steps that must run: steps that aren't recorded as applied, and recorded steps whose
// columns or indexes are missing. A recorded step can be missing because restoring a dump of Nacos replaces tables, but
// leaves the record of migrations unchanged.
func (m *DB) missingSteps(ctx context.Context, db querier, c *catalog) ([]step, error) {
	applied, err := appliedSteps(ctx, db, c)
	if err != nil {
		return nil, err
	}
	steps, err := m.steps(ctx, db, c)
	var missing []step
	for _, s := range steps {
		if s.isCompatible || slices.Contains(applied, s.version) {
			// A repeated step doesn't copy the canaries from the old tables of Nacos again. After the first copy, the
			// scans for external changes keep the old and new tables in sync.
			s.statements = slices.DeleteFunc(s.statements, func(statement string) bool { return strings.HasPrefix(statement, copyVariants) })
			if !slices.ContainsFunc(s.statements, changesSchema) {
				continue
			}
		}
		missing = append(missing, s)
	}
	return missing, err
}

func changesSchema(statement string) bool {
	return strings.HasPrefix(statement, "CREATE ") || strings.HasPrefix(statement, "ALTER ")
}

// steps returns all migrations in order, omitting statements for tables or columns that already exist. This lets an
// administrator run the statements in advance if Nacre lacks the privilege to alter tables.
func (m *DB) steps(ctx context.Context, db querier, c *catalog) ([]step, error) {
	files := m.dialect.migrations()
	names, err := fs.Glob(files, "*.sql")
	if err != nil {
		return nil, err
	}
	steps := []step{{}} // goose requires a record of version 0
	for _, name := range names {
		v, err := goose.NumericComponent(name)
		if err != nil {
			return nil, err
		}
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return nil, err
		}
		statements := slices.DeleteFunc(statementsOf(string(text)), func(s string) bool {
			if a := adds.FindStringSubmatch(s); a != nil {
				return c.hasColumn(a[1], a[2])
			}
			if i := createsIndex.FindStringSubmatch(s); i != nil {
				return c.indexes[[2]string{i[2], i[1]}]
			}
			if i := inserts.FindStringSubmatch(s); i != nil {
				return c.has(i[1]) // the first rows of a table that the same step creates
			}
			if t := requiresTenant.FindStringSubmatch(s); t != nil {
				return c.has(t[1]) && (!c.isOwn(t[1]) || c.columns[[2]string{t[1], "tenant_id"}].required)
			}
			t := creates.FindStringSubmatch(s)
			return t != nil && c.has(t[1])
		})
		steps = append(steps, step{v, statements, strings.Contains(string(text), compatibleMark)})
	}
	statements, err := m.dialect.takeOver(ctx, db, c)
	if err != nil {
		return nil, err
	}
	if c.wasRestored() {
		statements = slices.Concat(forgetReplacedTable, statements)
	}
	steps = append(steps, step{version: takeOverVersion, statements: statements})
	slices.SortFunc(steps, func(a, b step) int { return cmp.Compare(a.version, b.version) })
	return steps, nil
}

var (
	creates      = regexp.MustCompile("^CREATE TABLE IF NOT EXISTS `?(\\w+)`?")
	createsIndex = regexp.MustCompile("^CREATE INDEX `?(\\w+)`? ON `?(\\w+)`?")
	inserts      = regexp.MustCompile(`^INSERT INTO (\w+)`)
	adds         = regexp.MustCompile("^ALTER TABLE `?(\\w+)`? ADD COLUMN `?(\\w+)`?")

	requiresTenant = regexp.MustCompile(`^(?:UPDATE|ALTER TABLE) (\w+) .*tenant_id (?:IS|SET NOT) NULL$`)
)

// tables returns the names of all tables that the migrations create.
func (m *DB) tables() (names []string) {
	files := m.dialect.migrations()
	// Reading can't fail, because the migration files are embedded in the binary.
	paths, _ := fs.Glob(files, "*.sql")
	for _, path := range paths {
		text, _ := fs.ReadFile(files, path)
		for _, statement := range statementsOf(string(text)) {
			if t := creates.FindStringSubmatch(statement); t != nil {
				names = append(names, t[1])
			}
		}
	}
	return names
}

// plan returns the statements that migrate would execute to change the schema.
func (m *DB) plan(ctx context.Context) ([]string, error) {
	c, err := m.checkedCatalog(ctx)
	if err != nil {
		return nil, err
	}
	if err := m.checkTables(ctx, c); err != nil {
		return nil, err
	}
	// Check for lost configurations now, because the planned statements delete the stored row count, which is the only
	// evidence of a loss.
	if c.wasRestored() {
		if err := m.checkContents(ctx, c); err != nil {
			return nil, err
		}
	}
	steps, err := m.neededSteps(ctx, c)
	if err != nil {
		return nil, err
	}
	if err := m.checkTakeover(ctx, c); err != nil {
		return nil, err
	}
	var all []string
	if !c.has(versionTable) {
		all = append(all, m.dialect.createVersions())
	}
	for _, s := range steps {
		all = append(all, s.statements...)
	}
	notes, err := m.takeoverNotes(ctx, c, steps)
	for i := range notes {
		notes[i] = "-- " + notes[i]
	}
	return append(notes, m.dialect.script(c, all)...), err
}

// statementsOf splits a migration into statements. Each ends with a ';' at the end of a line.
func statementsOf(text string) []string {
	var all []string
	var statement strings.Builder
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "--") || strings.TrimSpace(line) == "" {
			continue
		}
		statement.WriteString(line)
		if s := strings.TrimSpace(statement.String()); strings.HasSuffix(s, ";") {
			all = append(all, strings.TrimSuffix(s, ";"))
			statement.Reset()
		}
	}
	return all
}
