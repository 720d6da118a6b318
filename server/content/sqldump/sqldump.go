// Package sqldump reads the rows of some tables from a script for MySQL or PostgreSQL, without a database.
//
// It follows the statements that dump tools and people write: table definitions, inserts, and simple updates and
// deletions. It refuses a script, with the line, if the result for these tables would depend on anything else. Other tables
// are skipped as they are read, and take no memory.
package sqldump

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// Table describes a table to read. All names are in lower case.
type Table struct {
	Name string
	// Columns is the order of the values if the script names no columns. The last Optional ones may be missing.
	Columns  []string
	Optional int
	// ID is the generated primary key. Unique is the other unique key; a table without its columns is another
	// application's.
	ID     string
	Unique []string
}

// Dialect is the database that a script is written for.
type Dialect string

// These are the supported SQL dialects. They differ mainly in the meaning of a backslash in a string.
const (
	MySQL    Dialect = "mysql"
	Postgres Dialect = "postgres"
)

// Options say what to read.
type Options struct {
	Dialect Dialect
	Tables  []Table
	// MaxRows and MaxBytes limit the number of rows of Tables and the size of all their values.
	MaxRows  int
	MaxBytes int64
	// MaxValue limits the size of one value of these tables.
	MaxValue int
	// DecodedFrom is the declared character set from which the script was converted to UTF-8, "" if it wasn't converted.
	// Strings under another declaration must be ASCII, unless this is AnyCharset.
	DecodedFrom string
}

// AnyCharset is the Options.DecodedFrom of a script whose encoding is known, whatever it declares.
const AnyCharset = "*"

// Error is the reason why a script can't be read. It never quotes a value.
type Error struct {
	Line int
	Text string
	// TooLarge means that the script exceeds a limit of Options.
	TooLarge bool
	// Syntax means that the script isn't valid in the dialect, rather than unsupported. Foreign means that it has the
	// syntax of another database.
	Syntax, Foreign bool
	// Undecodable means that a string isn't valid UTF-8.
	Undecodable bool
}

// Error implements error.
func (e *Error) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Text) }

// Row is a row of a table.
type Row struct {
	// Line is where the row was inserted.
	Line    int
	values  map[string]value
	deleted bool
}

// Text returns the value of a column, "" for NULL. It returns an *Error if only a database could compute it.
func (r *Row) Text(column string) (string, error) {
	v := r.values[column]
	if v.unknown != nil {
		return "", &Error{Line: v.unknown.Line, Text: "the value of " + column + " " + v.unknown.Text, Undecodable: v.unknown.Undecodable}
	}
	return v.text, nil
}

// Equal reports whether two rows have the same columns, with the same text in each column.
func (r *Row) Equal(other *Row) bool {
	return maps.EqualFunc(r.values, other.values, func(a, b value) bool { return a.text == b.text })
}

// Database has the rows that a script leaves in one database.
type Database struct {
	Name string
	// Rows has the rows of Options.Tables by table, in the order of their insertion.
	Rows map[string][]*Row
	// Others are the other tables into which rows are inserted, sorted.
	Others []string
}

// Result has the databases and rows that would exist after the script had run.
type Result struct {
	Databases []Database
	// Ambiguous means that MySQL and PostgreSQL may read different values from the script, because a string has a backslash, or because
	// CRLF was read as LF.
	Ambiguous bool
}

// Read reads a script in UTF-8. It returns an *Error, or the error of r.
func Read(r io.Reader, o Options) (*Result, error) {
	s := &script{lexer: newLexer(r, o.Dialect, o.MaxValue), Options: o, databases: map[string]*database{}, variables: map[string]value{}}
	s.run()
	if s.err != nil {
		return nil, s.err
	}
	var all []Database
	for _, name := range slices.Sorted(maps.Keys(s.databases)) {
		db := s.databases[name]
		out := Database{Name: name, Rows: map[string][]*Row{}, Others: slices.Sorted(maps.Keys(db.others))}
		for name, t := range db.tables {
			out.Rows[name] = slices.DeleteFunc(t.rows, func(r *Row) bool { return r.deleted })
		}
		all = append(all, out)
	}
	return &Result{all, s.ambiguous}, nil
}

// DeclaredCharset returns the first character set that a script declares before it changes rows, in lower case and
// without hyphens. It returns "" if there is none.
func DeclaredCharset(r io.Reader) string {
	const most = 1 << 20
	l := newLexer(io.LimitReader(r, most), MySQL, most)
	for l.next(); l.kind != eof && !l.is("insert", "replace", "copy"); {
		if !l.accept("set") {
			l.next()
			continue
		}
		l.accept("session", "local")
		if l.accept("names", "charset", "character_set_client", "client_encoding") || l.accept("character") && l.accept("set") {
			l.accept("=", "to")
			return strings.ReplaceAll(strings.ToLower(l.token), "-", "")
		}
	}
	return ""
}

// Detect reports whether a text starts like an SQL script.
func Detect(r io.Reader) bool {
	const most = 1 << 20
	l := newLexer(io.LimitReader(r, most), MySQL, most)
	l.next()
	for l.kind == end {
		l.next()
	}
	if l.executable { // only MySQL has such comments
		return true
	}
	isPgDump := l.openDumps > 0 || l.is(`\`) && l.skip("restrict ")
	return isPgDump || l.is("create", "drop", "insert", "replace", "set", "use", "begin", "start", "lock", "delete", "truncate")
}
