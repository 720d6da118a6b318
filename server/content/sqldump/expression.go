package sqldump

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"slices"
	"strings"
	"unicode/utf8"
)

// value is an SQL value. The zero value is NULL.
type value struct {
	text  string
	isSet bool
	// unknown says why the value can't be determined, which matters only if it is used.
	unknown *Error
}

func textValue(s string) value { return value{text: s, isSet: true} }

func unknownValue(line int, why string) value { return value{unknown: &Error{Line: line, Text: why}} }

const needsDatabase = "is computed by the database; write it as a string"

// scope has the row that an expression refers to and, in ON DUPLICATE KEY UPDATE, the one that wasn't inserted.
type scope struct{ row, proposed map[string]value }

type expression func(scope) value

func constant(v value) expression { return func(scope) value { return v } }

const maxDepth = 64

func (s *script) expression() expression {
	s.depth++
	defer func() { s.depth-- }()
	if s.depth > maxDepth {
		s.fail("the expression is nested too deeply: at most %d levels are allowed", maxDepth)
	}
	line := s.line
	e := s.operand()
	s.skipCasts()
	for s.accept("+", "-", "*", "/", "%", "|", ".") {
		s.accept("|")
		s.operand()
		s.skipCasts()
		e = constant(unknownValue(line, needsDatabase))
	}
	return e
}

func (s *script) operand() expression {
	line, token, isWord := s.line, s.token, s.kind == word
	computed := constant(unknownValue(line, needsDatabase))
	switch {
	case s.kind == text:
		return s.literal(s.charset)
	case s.is("("):
		s.skipTerm()
		return computed
	case s.accept("-", "+"):
		s.skipTerm()
		return computed
	case s.accept("interval"):
		s.skipTerm()
		s.name()
		return computed
	case s.accept("null"):
		return constant(value{})
	case !s.isName():
		s.unexpected("a value")
		return computed
	}
	s.next()
	switch {
	case !isWord:
	case s.is("("):
		return s.call(token, line)
	case strings.HasPrefix(token, "0x"):
		return constant(decode(hex.DecodeString, token[2:], line))
	case token == "x" && s.kind == text:
		return constant(decode(hex.DecodeString, s.literal("")(scope{}).text, line))
	case token == "n" && s.kind == text:
		return s.literal("")
	case token[0] == '_' && s.kind == text:
		return s.literal(token[1:])
	case token[0] == '_' && isUTF8(token[1:]):
		return s.expression()
	case s.kind == text: // such as TIMESTAMP '…'
		s.next()
		return computed
	case strings.Trim(token, "0123456789") == "":
		return constant(textValue(cmp.Or(strings.TrimLeft(token, "0"), "0")))
	case token[0] == '@':
		return constant(lookUp(s.variables, token, line))
	}
	return func(in scope) value { return lookUp(in.row, token, line) }
}

func lookUp(values map[string]value, name string, line int) value {
	if v, ok := values[name]; ok {
		return v
	}
	return unknownValue(line, needsDatabase)
}

func isUTF8(charset string) bool {
	return slices.Contains([]string{"", "utf8", "utf8mb3", "utf8mb4", "binary", "default"}, charset)
}

// literal reads adjacent strings as one.
func (s *script) literal(charset string) expression {
	line := s.line
	var parts []string
	for size := 0; s.kind == text && s.fits(size+len(s.token)); {
		size += len(s.token)
		s.spend(len(s.token) + 16)
		parts = append(parts, s.token)
		s.next()
	}
	if s.err != nil {
		return constant(value{})
	}
	return constant(s.stringValue(strings.Join(parts, ""), charset, line))
}

// stringValue returns the value of a string that is declared to be in a character set.
func (s *script) stringValue(all, charset string, line int) value {
	wasDecodedSo := charset == s.DecodedFrom || s.DecodedFrom == "" && isUTF8(charset)
	readable := wasDecodedSo || charset == "" || s.DecodedFrom == AnyCharset
	if !readable && strings.ContainsFunc(all, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return unknownValue(line, "is declared to be in a character set that is unknown, or differs from the start of the file; "+
			"use mysqldump --default-character-set=utf8mb4, or pg_dump --encoding=UTF8")
	}
	if !utf8.ValidString(all) {
		return value{unknown: &Error{Line: line, Text: "is not UTF-8", Undecodable: true}}
	}
	return textValue(all)
}

func decode(with func(string) ([]byte, error), encoded string, line int) value {
	b, err := with(encoded)
	if err != nil {
		return unknownValue(line, "has an invalid encoding")
	}
	if !utf8.Valid(b) {
		return unknownValue(line, "encodes bytes that are not UTF-8")
	}
	return textValue(asString(b))
}

// list reads expressions in parentheses.
func (s *script) list() (all []expression) {
	s.expect("(")
	for more := true; more; more = s.accept(",") {
		s.spend(valueCost)
		all = append(all, s.expression())
	}
	s.expect(")")
	return all
}

func (s *script) call(function string, line int) expression {
	if !slices.Contains([]string{"values", "ifnull", "concat", "replace", "unhex", "from_base64"}, function) {
		s.skipTerm()
		return constant(unknownValue(line, needsDatabase))
	}
	arguments := s.list()
	if function == "values" {
		return func(in scope) value { return arguments[0](scope{row: in.proposed}) }
	}
	if function == "ifnull" {
		return func(in scope) value {
			if v := arguments[0](in); v != (value{}) {
				return v
			}
			return arguments[len(arguments)-1](in)
		}
	}
	return func(in scope) value {
		texts := make([]string, len(arguments))
		size := 0
		for i, argument := range arguments {
			v := argument(in)
			if !v.isSet || !s.spend(len(v.text)+1) {
				return v
			}
			size += len(v.text)
			if !s.fits(size) {
				return value{}
			}
			texts[i] = v.text
		}
		return s.apply(function, texts, line)
	}
}

func (s *script) apply(function string, a []string, line int) value {
	switch {
	case function == "concat":
		return textValue(strings.Join(a, ""))
	case function == "unhex" && len(a) == 1:
		return decode(hex.DecodeString, a[0], line)
	case function == "from_base64" && len(a) == 1:
		return decode(base64.StdEncoding.DecodeString, a[0], line)
	case function != "replace" || len(a) != 3:
	case a[1] == "":
		return textValue(a[0])
	case !s.fits(len(a[0]) + strings.Count(a[0], a[1])*(len(a[2])-len(a[1]))):
	case s.spend(strings.Count(a[0], a[1]) * len(a[2])):
		return textValue(strings.ReplaceAll(a[0], a[1], a[2]))
	}
	return unknownValue(line, needsDatabase)
}

// comparison is the condition that a column has one of some values.
type comparison struct {
	line   int
	column string
	values []expression
}

// where reads an optional WHERE clause, and returns the rows that it selects.
func (s *script) where(t *table) (rows []*Row) {
	const supported = "only conditions with =, IN and AND are supported; load the file into a database, and dump that"
	var all []comparison
	for more := s.accept("where"); more; more = s.accept("and") {
		parenthesized := s.accept("(")
		c := comparison{line: s.line, column: s.column(t)}
		switch {
		case s.accept("="):
			c.values = []expression{s.expression()}
		case s.accept("in"):
			c.values = s.list()
		default:
			s.fail(supported)
		}
		if parenthesized && !s.accept(")") {
			s.fail(supported)
		}
		all = append(all, c)
	}
	if !s.ended() && !s.is(")") {
		s.fail(supported)
	}
	for _, r := range t.rows {
		if s.spend(1) && !r.deleted && s.matches(r, all) {
			rows = append(rows, r)
		}
	}
	return rows
}

func (s *script) matches(r *Row, all []comparison) bool {
	var doubtful *comparison
	for i, c := range all {
		equal, unsure := false, false
		a := r.values[c.column]
		for _, e := range c.values {
			b := e(scope{row: r.values})
			s.spend(1)
			if a.isSet && b.isSet {
				equal = equal || a.text == b.text
				unsure = unsure || strings.EqualFold(strings.TrimRight(a.text, " "), strings.TrimRight(b.text, " "))
			}
			unsure = unsure || a.unknown != nil || b.unknown != nil
		}
		if !equal && !unsure {
			return false
		}
		if !equal {
			doubtful = &all[i]
		}
	}
	if doubtful != nil {
		s.failAt(doubtful.line, "only a database can tell whether %s matches the row of line %d", doubtful.column, r.Line)
	}
	return true
}
