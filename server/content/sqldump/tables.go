package sqldump

import (
	"slices"
)

// table is one of Options.Tables in a database.
type table struct {
	*Table
	// columns is nil if the script doesn't define the table.
	columns  []string
	defaults map[string]value
	rows     []*Row
	byKey    map[string]*Row
}

func newTable(t *Table) *table {
	return &table{Table: t, defaults: map[string]value{}, byKey: map[string]*Row{}}
}

func (t *table) clear() {
	t.rows = nil
	t.byKey = map[string]*Row{}
}

// isForeign reports whether the table only has the name of the one to read.
func (t *table) isForeign() bool {
	return t.columns != nil && slices.ContainsFunc(t.Unique, func(column string) bool { return !slices.Contains(t.columns, column) })
}

func (s *script) described(name string) *Table {
	if i := slices.IndexFunc(s.Tables, func(t Table) bool { return t.Name == name }); i >= 0 {
		return &s.Tables[i]
	}
	return nil
}

// tableName reads the name of a table, which may include its database.
func (s *script) tableName() (*database, string) {
	in, name := s.current, s.name()
	if s.accept(".") {
		in, name = name, s.name()
	}
	in = s.connected + in
	if s.current == "" && in != "" && s.described(name) != nil && s.databases[in] == nil { // the script is meant to run in this database
		s.current = in
		s.databases[in] = s.databases[""]
		delete(s.databases, "")
	}
	if s.databases[in] == nil {
		s.spend(len(in) + 16*valueCost)
		s.databases[in] = &database{tables: map[string]*table{}, others: map[string]bool{}}
	}
	return s.databases[in], name
}

// table reads the name of a table. It returns nil unless that is one to read.
func (s *script) table() *table { return s.tableIn(s.tableName()) }

func (s *script) tableIn(db *database, name string) *table {
	if described := s.described(name); described != nil && db.tables[name] == nil {
		db.tables[name] = newTable(described)
	}
	if t := db.tables[name]; t != nil && !t.isForeign() {
		return t
	}
	return nil
}

// column reads the name of a column of t.
func (s *script) column(t *table) string {
	line, name := s.line, s.name()
	for s.accept(".") {
		name = s.name()
	}
	if t.columns != nil && !slices.Contains(t.columns, name) {
		s.failAt(line, "the table %s has no column %.64q", t.Name, name)
	}
	s.spend(valueCost)
	return name
}

// ifExists consumes IF EXISTS or IF NOT EXISTS, and reports whether there was one.
func (s *script) ifExists() bool {
	if !s.accept("if") {
		return false
	}
	s.accept("not")
	s.expect("exists")
	return true
}

func (s *script) create() {
	replaces := s.accept("or") && s.accept("replace")
	if !s.accept("table") {
		s.skipStatement(!s.is("index", "unique", "fulltext", "view", "algorithm")) // triggers and procedures can write
		return
	}
	optional := s.ifExists()
	db, name := s.tableName()
	old := db.tables[name]
	exists := !replaces && old != nil && (old.columns != nil || len(old.rows) > 0)
	switch {
	case s.described(name) == nil, exists && optional:
		s.skipStatement(mayRead)
		return
	case exists:
		s.fail("the table %s already exists", name)
	}
	t := newTable(s.described(name))
	t.columns = []string{}
	db.tables[name] = t
	s.expect("(")
	for more := true; more; more = s.accept(",") {
		s.definition(t)
	}
	s.expect(")")
	for !s.ended() && !s.is("select", "insert", "replace") { // the options of the table
		s.skipTerm()
	}
}

func (s *script) isKey() bool {
	return s.is("primary", "unique", "key", "index", "constraint", "foreign", "fulltext", "check")
}

// inClause reports whether the token still belongs to the current item of a list.
func (s *script) inClause() bool { return !s.ended() && !s.is(",", ")", "insert", "replace") }

func (s *script) skipClause() {
	for s.inClause() {
		s.skipTerm()
	}
}

const maxColumns = 256

// definition reads a key, or adds or modifies a column.
func (s *script) definition(t *table) {
	if s.isKey() {
		s.skipClause()
		return
	}
	name := s.name()
	isOfOther := s.is("bigserial", "bytea")
	if s.postgres {
		isOfOther = s.is("longtext", "datetime")
	}
	if isOfOther || s.is("varchar2", "clob", "number") {
		s.foreign("the type " + s.token)
	}
	at := slices.Index(t.columns, name)
	isNew := at < 0
	if isNew {
		at = len(t.columns)
	} else {
		t.columns = slices.Delete(t.columns, at, at+1)
	}
	delete(t.defaults, name)
	for s.inClause() {
		switch {
		case s.accept("default"):
			t.defaults[name] = s.operand()(scope{})
		case s.is("as"):
			t.defaults[name] = unknownValue(s.line, needsDatabase)
			s.next()
		case s.is("first", "after") && t.columns == nil:
			s.fail("the order of the columns is unknown, because the file doesn't create %s", t.Name)
		case s.accept("first"):
			at = 0
		case s.accept("after"):
			at = slices.Index(t.columns, s.column(t)) + 1
		default:
			s.skipTerm()
		}
	}
	if max(len(t.columns), len(t.defaults)) >= maxColumns {
		s.fail("the table %s has too many columns: fewer than %d are allowed", t.Name, maxColumns)
	}
	if t.columns == nil {
		return
	}
	t.columns = slices.Insert(t.columns, at, name)
	for _, r := range t.rows {
		if isNew && s.spend(valueCost) {
			r.values[name] = t.defaults[name]
		}
	}
}

func (s *script) alter() {
	var t *table
	if s.accept("table") {
		t = s.table()
	}
	if t == nil {
		s.skipStatement(mayNotName)
		return
	}
	for more := true; more; more = s.accept(",") {
		switch {
		case s.accept("add", "modify"):
			s.accept("column")
			s.ifExists()
			s.definition(t)
		case s.is("disable", "enable", "auto_increment", "comment", "engine", "row_format", "convert", "default"), s.accept("drop") && s.isKey():
			s.skipClause()
		default:
			s.fail("this change of the table %s is not supported", t.Name)
		}
	}
}

func (s *script) truncate() {
	s.accept("table")
	for more := true; more; more = s.accept(",") {
		if t := s.table(); t != nil {
			t.clear()
		}
	}
}

func (s *script) drop() {
	switch {
	case s.accept("database", "schema"):
		s.ifExists()
		delete(s.databases, s.name())
	case s.accept("table", "tables"):
		s.ifExists()
		for more := true; more; more = s.accept(",") {
			db, name := s.tableName()
			delete(db.tables, name)
			delete(db.others, name)
		}
		s.accept("cascade", "restrict")
	default:
		s.skipStatement(mayRead)
	}
}
