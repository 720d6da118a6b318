package sqldump

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// keysOf returns the values of a row's unique keys, as far as they are known.
func (t *table) keysOf(r *Row) (keys []string) {
	if id := r.values[t.ID]; id.isSet {
		keys = append(keys, "#"+id.text)
	}
	var parts []string
	for _, column := range t.Unique {
		if !r.values[column].isSet { // NULL equals nothing
			return keys
		}
		parts = append(parts, r.values[column].text)
	}
	return append(keys, fmt.Sprintf("%q", parts))
}

func (t *table) duplicateOf(r *Row) *Row {
	for _, k := range t.keysOf(r) {
		if other := t.byKey[k]; other != nil {
			return other
		}
	}
	return nil
}

func (t *table) remove(r *Row) {
	r.deleted = true
	for _, k := range t.keysOf(r) {
		delete(t.byKey, k)
	}
}

func (s *script) index(t *table, r *Row, line int) {
	if other := t.duplicateOf(r); other != nil {
		s.failAt(line, "%s already has a row with the same id or name, from line %d", t.Name, other.Line)
	}
	r.deleted = false
	for _, k := range t.keysOf(r) {
		s.spend(len(k))
		t.byKey[k] = r
	}
}

// writes notes that the current statement changes rows.
func (s *script) writes() {
	if s.inTransaction || s.manualCommit {
		s.uncommitted = cmp.Or(s.uncommitted, s.line)
	}
}

// assignments are columns with their new values. A nil expression stands for DEFAULT.
type assignments struct {
	line    int
	columns []string
	values  []expression
}

func (s *script) valueOrDefault() expression {
	s.spend(valueCost)
	if s.accept("default") {
		return nil
	}
	return s.expression()
}

func (s *script) assignments(t *table) assignments {
	a := assignments{line: s.line}
	for more := true; more; more = s.accept(",") {
		a.columns = append(a.columns, s.column(t))
		s.expect("=")
		a.values = append(a.values, s.valueOrDefault())
	}
	return a
}

// assign sets columns from left to right, so that each expression sees the earlier ones.
func (s *script) assign(t *table, a assignments, in scope) {
	for i, column := range a.columns {
		v := t.defaults[column]
		if a.values[i] != nil {
			v = a.values[i](in)
		}
		if !s.spend(len(v.text) + 1) { // each use counts, because the caller may copy it
			return
		}
		in.row[column] = v
	}
}

func (s *script) insert() {
	replaces := s.is("replace")
	s.next()
	if s.postgres && !s.is("into") {
		s.foreign("this INSERT")
	}
	s.accept("low_priority", "delayed", "high_priority")
	ignores := s.accept("ignore")
	s.accept("into")
	db, name := s.tableName()
	s.writes()
	t := s.tableIn(db, name)
	if t == nil {
		s.noteOther(db, name)
		s.skipStatement(mayRead)
		return
	}
	rows := s.newRows(t)
	var onDuplicate assignments
	switch {
	case !s.accept("on"):
	case s.postgres:
		s.expect("conflict")
		if s.is("(") {
			s.skipTerm()
		}
		if !s.accept("do") || !s.accept("nothing") {
			s.fail("only ON CONFLICT DO NOTHING is supported; load the file into a database, and dump that")
		}
		ignores = true
	case s.is("conflict"):
		s.foreign("ON CONFLICT")
	default:
		s.expect("duplicate", "key", "update")
		onDuplicate = s.assignments(t)
	}
	for _, r := range rows {
		other := t.duplicateOf(r)
		for ; replaces && other != nil; other = t.duplicateOf(r) {
			t.remove(other)
		}
		switch {
		case other != nil && onDuplicate.columns != nil:
			s.change(t, other, onDuplicate, r.values)
		case other == nil || !ignores:
			s.index(t, r, r.Line)
			t.rows = append(t.rows, r)
		}
	}
}

// noteOther records that a table which isn't read has rows.
func (s *script) noteOther(db *database, name string) {
	if !db.others[name] && s.spend(len(name)+valueCost) {
		db.others[name] = true
	}
}

// columnList reads the columns that a statement names. Without any, it returns those of the table.
func (s *script) columnList(t *table) (columns []string) {
	if !s.accept("(") {
		return t.columns
	}
	for more := true; more; more = s.accept(",") {
		columns = append(columns, s.column(t))
	}
	s.expect(")")
	return columns
}

// newRows reads the columns and values of an INSERT.
func (s *script) newRows(t *table) (rows []*Row) {
	columns := s.columnList(t)
	if s.accept("overriding") {
		s.expect("system", "value")
	}
	values := func() assignments {
		a := assignments{line: s.line, columns: columns}
		for more := true; more; more = s.accept(",") {
			if s.postgres && s.kind == quotedName {
				s.foreign("this string")
			}
			a.values = append(a.values, s.valueOrDefault())
		}
		return a
	}
	switch {
	case s.postgres && s.is("set", "value"):
		s.foreign("this INSERT")
	case s.accept("set"):
		return []*Row{s.newRow(t, s.assignments(t))}
	case s.accept("select"):
		a := values()
		if s.selectsRow() {
			rows = append(rows, s.newRow(t, a))
		}
		return rows
	case !s.accept("values", "value"):
		s.unexpected("VALUES")
	}
	for more := true; more; more = s.accept(",") {
		s.expect("(")
		a := values()
		s.expect(")")
		rows = append(rows, s.newRow(t, a))
	}
	return rows
}

// selectsRow reads the rest of SELECT values [FROM DUAL] [WHERE NOT EXISTS (SELECT 1 FROM table WHERE …)].
func (s *script) selectsRow() bool {
	const unsupported = "rows from a query are not supported; load the file into a database, and dump that"
	if s.accept("from") && !s.accept("dual") {
		s.fail(unsupported)
	}
	if !s.accept("where") {
		return true
	}
	s.expect("not", "exists", "(", "select")
	s.skipTerm()
	s.expect("from")
	t := s.table()
	if t == nil {
		s.fail(unsupported)
		return false
	}
	found := s.where(t)
	s.expect(")")
	return len(found) == 0
}

func (s *script) newRow(t *table, a assignments) *Row {
	if a.columns == nil {
		n := max(len(a.values), len(t.Columns)-t.Optional)
		a.columns = t.Columns[:min(n, len(t.Columns))]
	}
	r := &Row{Line: a.line, values: maps.Clone(t.defaults)}
	s.spend(len(r.values) * valueCost)
	s.rows++
	if s.rows > s.MaxRows {
		s.failAt(a.line, "there are more than %d rows", s.MaxRows)
	}
	if len(a.values) != len(a.columns) {
		s.failAt(a.line, "the row has %d values for %d columns", len(a.values), len(a.columns))
		return r
	}
	for _, column := range t.Unique {
		if t.columns == nil && !slices.Contains(a.columns, column) {
			r.values[column] = textValue("")
		}
	}
	s.assign(t, a, scope{row: r.values})
	if id := r.values[t.ID]; !id.isSet || id.text == "0" {
		r.values[t.ID] = unknownValue(a.line, needsDatabase)
	}
	return r
}

func (s *script) change(t *table, r *Row, a assignments, proposed map[string]value) {
	if s.err != nil {
		return
	}
	t.remove(r)
	s.assign(t, a, scope{r.values, proposed})
	s.index(t, r, a.line)
}

func (s *script) update() {
	t := s.table()
	if t == nil {
		s.skipStatement(!s.is("set")) // a join can change any of its tables
		return
	}
	s.writes()
	s.expect("set")
	a := s.assignments(t)
	for _, r := range s.where(t) {
		s.change(t, r, a, nil)
	}
}

func (s *script) deleteRows() {
	var t *table
	if s.accept("from") {
		t = s.table()
	}
	if t == nil {
		s.skipStatement(!s.is("where"))
		return
	}
	s.writes()
	for _, r := range s.where(t) {
		t.remove(r)
	}
}
