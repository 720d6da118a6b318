package sqldump

import (
	"slices"
	"strings"
)

// script is the state of a session that runs a script.
type script struct {
	*lexer
	Options
	databases map[string]*database
	current   string // the selected database, "" until the script names one
	connected string // with PostgreSQL, the database that has the schemas, followed by a dot
	variables map[string]value
	charset   string
	// manualCommit and inTransaction say whether changes need a COMMIT. uncommitted and locked are the lines of the
	// statements that still need a COMMIT or UNLOCK TABLES.
	manualCommit, inTransaction bool
	uncommitted, locked         int

	depth, rows int
	spent       int64
}

type database struct {
	tables map[string]*table
	others map[string]bool
}

// valueCost is about the memory that a value takes besides its text.
const valueCost = 64

// spend counts memory or work against MaxBytes, and reports whether to go on.
func (s *script) spend(n int) bool {
	s.spent += int64(n)
	if s.spent > s.MaxBytes {
		s.exceed("the rows need more than %d bytes", s.MaxBytes)
	}
	return s.err == nil
}

func (s *script) run() {
	s.variables["@@sql_mode"] = textValue("")
	s.variables["@@character_set_client"] = textValue("")
	s.variables["@@autocommit"] = textValue("1")
	for s.next(); s.kind != eof; s.next() {
		if s.postgres {
			s.postgresStatement()
		} else {
			s.statement()
		}
		if !s.ended() {
			s.unexpected("the end of the statement")
		}
	}
	if s.openDumps > 0 {
		s.fail("the last comment of pg_dump is missing; the file may be truncated")
	}
	if s.uncommitted != 0 {
		s.failAt(s.uncommitted, "no COMMIT follows this statement; the file may be truncated")
	}
	if s.locked != 0 {
		s.failAt(s.locked, "no UNLOCK TABLES follows this statement; the file may be truncated")
	}
}

func (s *script) statement() {
	line := s.line
	if s.is("begin", "start", "commit", "create", "drop", "alter", "truncate", "lock", "unlock") { // these commit
		s.uncommitted = 0
		s.inTransaction = s.is("begin", "start")
	}
	switch {
	case s.ended():
	case s.is("delimiter"):
		s.setDelimiter()
	case s.is("use"):
		s.use()
	case s.is("insert", "replace"):
		s.insert()
	case s.accept("update"):
		s.update()
	case s.accept("delete"):
		s.deleteRows()
	case s.accept("set"):
		s.set()
	case s.accept("create"):
		s.create()
	case s.accept("alter"):
		s.alter()
	case s.accept("drop"):
		s.drop()
	case s.accept("truncate"):
		s.truncate()
	case s.accept("lock"):
		s.locked = line
		s.skipStatement(mayRead)
	case s.accept("unlock"):
		s.locked = 0
		s.skipStatement(mayRead)
	case s.accept("begin", "start", "commit", "select", "show", "grant", "revoke", "flush", "analyze", "optimize", "change"):
		s.skipStatement(mayRead)
	case s.accept("rename", "call", "load"):
		s.skipStatement(mayNotName)
	case s.accept("prepare"):
		s.prepare()
	case s.accept("execute"): // only what prepare has accepted
		s.name()
	case s.accept("deallocate"):
		s.skipStatement(mayNotName)
	case s.is("copy", "comment", `\`):
		s.foreign("this statement")
	case s.is("source", "rollback", "savepoint", "with"):
		s.fail("%s is not supported; load the file into a database, and dump that", strings.ToUpper(s.token))
	default:
		s.unexpected("a statement")
	}
}

// prepare accepts only the statements with which Percona's mysqldump sets an option of RocksDB.
func (s *script) prepare() {
	s.name()
	s.expect("from")
	isOption := strings.Contains(s.token, "rocksdb") || strings.Contains(s.token, "bulk_load")
	if s.kind != word || !isOption {
		s.fail("PREPARE is not supported; load the file into a database, and dump that")
	}
	s.next()
}

// setDelimiter and use read commands of the client, which end with their line.
func (s *script) setDelimiter() {
	const maxDelimiter = 16
	words := strings.Fields(s.restOfLine())
	if len(words) == 0 || len(words[0]) > maxDelimiter {
		s.fail("invalid delimiter")
		return
	}
	s.delimiter = words[0]
	s.kind = end
}

func (s *script) use() {
	s.next()
	if !s.isName() {
		s.unexpected("a name")
		return
	}
	s.current = s.token
	for s.skip("-") { // the client needs no quotes for such names
		s.next()
		s.current += "-" + s.token
	}
	s.kind = end
}

// What a skipped statement may do with the tables to read.
const (
	mayRead    = false
	mayNotName = true
)

// skipStatement consumes the rest of a statement. It fails if that could change a table to read, as after a missing
// semicolon.
func (s *script) skipStatement(strict bool) {
	s.discards = true
	defer func() { s.discards = false }()
	writes, depth := false, 0
	for ; !s.ended(); s.next() {
		switch {
		case s.is("("):
			depth++
		case s.is(")"):
			depth--
		case s.is("into", "insert", "update", "delete", "truncate"):
			writes = true
		case s.is("select", "on"):
			writes = false
		case s.isName() && (strict || writes) && s.described(s.token) != nil:
			s.fail("this statement on %s is not supported, or a semicolon is missing before it", s.token)
		}
	}
	if depth > 0 {
		s.unexpected(`")"`)
	}
}

func (s *script) set() {
	for more := true; more; more = s.accept(",") {
		isGlobal := s.is("global", "@@global", "persist")
		s.accept("global", "@@global", "persist", "session", "@@session", "local")
		s.accept(".")
		if s.accept("character") {
			s.token = "names" // CHARACTER SET
		}
		name := s.name()
		s.accept(":")
		if name == "names" || name == "charset" {
			name = "character_set_client"
		} else if !s.accept("=") { // such as SET TRANSACTION
			s.skipStatement(mayRead)
			return
		}
		v := s.setting(name)
		if s.accept("collate") {
			s.skipTerm()
		}
		if !strings.HasPrefix(name, "@") {
			name = "@@" + name
		}
		if !isGlobal {
			s.assignVariable(name, v)
		}
	}
}

// setting reads the value of a variable. Those of system variables can be plain words.
func (s *script) setting(name string) value {
	isSystem := !strings.HasPrefix(name, "@") || strings.HasPrefix(name, "@@")
	if !isSystem || s.kind != word || s.token[0] == '@' || string(s.peek(1)) == "(" {
		return s.expression()(scope{})
	}
	v := textValue(s.token)
	s.expression()
	return v
}

func (s *script) assignVariable(name string, v value) {
	s.spend(len(name) + valueCost)
	s.variables[name] = v
	switch name {
	case "@@character_set_client":
		s.charset = strings.ToLower(v.text)
	case "@@sql_mode":
		if v.unknown != nil {
			s.failAt(v.unknown.Line, "sql_mode %s", v.unknown.Text)
		}
		modes := strings.Split(strings.ToLower(v.text), ",")
		s.noEscapes = slices.Contains(modes, "no_backslash_escapes")
		s.ansiQuotes = slices.Contains(modes, "ansi_quotes") || slices.Contains(modes, "ansi")
	case "@@autocommit":
		s.manualCommit = v.text == "0" || strings.EqualFold(v.text, "off")
		if !s.manualCommit {
			s.uncommitted = 0
		}
	case "@@standard_conforming_strings", "@@search_path", "@@client_encoding":
		s.foreign("this setting")
	}
}
