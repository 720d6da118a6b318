// Package format checks, flattens and formats configuration content: it reports syntax errors with their
// position, lists the keys, sets and removes single ones, and pretty-prints.
//
// This package decides whether a content is well formed; the editor shows its results. All functions are
// pure, never panic on any input, and take time and memory proportional to the size of the content.
package format

import (
	"bytes"
	"slices"
	"strconv"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Type is a format, named as in Nacos.
type Type string

// The formats. Text is used for everything else, including the type "unset".
const (
	Text       Type = "text"
	YAML       Type = "yaml"
	JSON       Type = "json"
	TOML       Type = "toml"
	Properties Type = "properties"
	XML        Type = "xml"
	HTML       Type = "html"
)

// Types returns all formats in the order in which the console offers them.
func Types() []Type { return []Type{Text, YAML, Properties, JSON, TOML, XML, HTML} }

// Valid reports whether t is one of Types.
func (t Type) Valid() bool { return slices.Contains(Types(), t) }

// Limits for the results of one content.
const (
	// MostProblems is the maximum number of problems that Check returns.
	MostProblems = 100
	// MostPairs is the maximum number of pairs that Flatten returns.
	MostPairs = 100_000
	// MostDepth is the maximum nesting depth.
	MostDepth = 1000
	// MostFlattened is the maximum total size in bytes of the keys and values that Flatten returns. Deep
	// nesting and aliases can make them much larger than the content.
	MostFlattened = 64 << 20
)

// Severities of problems.
const (
	// Error means that parsers reject the content.
	Error = "error"
	// Warning means that parsers accept the content, but may interpret it differently than the author
	// intended.
	Warning = "warning"
)

// Problem is a syntax error or warning in a content.
type Problem struct {
	// Line starts at 1. A line ends with LF, CR or CRLF.
	Line int `json:"line"`
	// Column and EndColumn count UTF-16 code units from 1, like browser editors. The problem ends before EndColumn,
	// on the same line. If the problem is a missing token, both are the position where it was expected.
	Column    int    `json:"column"`
	EndColumn int    `json:"endColumn"`
	Severity  string `json:"severity"`
	// Code identifies the problem; it is one of the keys of Texts. Args are the strings and ints in its text.
	Code string `json:"code"`
	Args []any  `json:"args"`
	// Text is the English message, with a suggested fix. It quotes no values, which may be secret.
	Text string `json:"text"`
}

// Pair is a key of a content with its value.
type Pair struct {
	// Key is the path from the root, such as spring.redis.host or list[0].name. Dots in names are not
	// escaped, as in properties.
	Key string
	// Value is the text of a string, or the source text of any other value. Empty objects and lists are "{}"
	// and "[]".
	Value string
	// Quoted means that Value is a string, in a format that also has non-string types. It distinguishes "1" from 1.
	Quoted bool
	// Line is the line of the key, from 1.
	Line int
}

// Check returns the problems in content, ordered by line, at most MostProblems. Checking stops at the first
// syntax error.
func Check(t Type, content []byte) []Problem { return NewContent(t, content).Check() }

// Check is the function Check for this content.
func (c *Content) Check() []Problem {
	r := c.newReport()
	r.checkConflicts()
	if p := parsers[c.typ]; r.checkBytes(p != nil) && p != nil {
		p(r, nil)
	}
	return r.problems()
}

// CheckConfig is Check in the format of TypeOf. If the stored type doesn't name that format, all problems except
// merge conflicts are warnings. A content that only resembles the detected format is checked as Text.
func CheckConfig(stored, dataID string, content []byte) []Problem {
	return checkConfig(nil, stored, dataID, content)
}

func checkConfig(parsed *Contents, stored, dataID string, content []byte) []Problem {
	t := TypeOf(stored, dataID, content)
	problems := parsed.Of(t, content).Check()
	if t == Text || string(t) == stored {
		return problems
	}
	_, named := Named(stored, dataID)
	for i := range problems {
		p := &problems[i]
		if !named && (p.Severity == Error || p.Code == "propNoValue") {
			return Check(Text, content)
		}
		if p.Code != codeConflict {
			p.Severity = Warning
		}
	}
	return problems
}

// Flatten returns the keys of content in order, with the DocumentPath before those of later documents. Duplicate
// keys are returned twice. It returns an Invalid fault if the content has an error or if the format is unknown or
// has no keys, and a Limited fault if MostPairs or MostFlattened is exceeded.
func Flatten(t Type, content []byte) ([]Pair, error) {
	p := parsers[t]
	if p == nil || t == HTML {
		return nil, fault.New(fault.Invalid, "content of type %q has no keys; supported types are yaml, json, toml, properties and xml", string(t))
	}
	r := newReport(content)
	r.most = 1
	r.errorsOnly = true
	s := new(pairs)
	if r.checkUTF8(true) {
		p(r, s)
	}
	if s.err != nil {
		return nil, s.err
	}
	if list := r.problems(); len(list) > 0 {
		return nil, fault.New(fault.Invalid, "line %d, column %d: %s", list[0].Line, list[0].Column, list[0].Text)
	}
	return s.list, nil
}

// parsers has the parser of each format with a syntax. A parser reports the problems to r and adds the pairs
// to s, which is nil if the pairs aren't needed.
var parsers = map[Type]func(r *report, s *pairs){
	YAML: parseYAML, JSON: parseJSON, TOML: parseTOML, Properties: parseProperties, XML: parseXML, HTML: parseHTML,
}

// pairs collects the pairs that Flatten returns.
type pairs struct {
	list []Pair
	size int
	err  error
	// visit, if set, receives each value, which is then not added to `list`. See Locate.
	visit func(p Pair, from, to int)
}

// wanted reports whether more pairs are needed.
func (s *pairs) wanted() bool { return s != nil && s.err == nil }

func (s *pairs) add(p Pair) {
	if !s.wanted() {
		return
	}
	s.size += len(p.Key) + len(p.Value)
	switch {
	case len(s.list) == MostPairs:
		s.err = fault.New(fault.Limited, "the content has more than %d keys", MostPairs)
	case s.size > MostFlattened:
		s.err = fault.New(fault.Limited, "the keys and values of the content have more than %d bytes", MostFlattened)
	default:
		s.list = append(s.list, p)
	}
}

// place adds a pair whose value is at content[from:to].
func (s *pairs) place(p Pair, from, to int) {
	if s.visit == nil {
		s.add(p)
		return
	}
	if s.size += len(p.Key); s.size > MostFlattened {
		s.err = fault.New(fault.Limited, "the keys of the content have more than %d bytes", MostFlattened)
		return
	}
	s.visit(p, from, to)
}

func (s *pairs) tooDeep() {
	s.err = fault.New(fault.Limited, "the content is nested deeper than %d levels", MostDepth)
}

func (s *pairs) tooLarge() {
	if s != nil {
		s.err = fault.New(fault.Limited, "the content has too many values: about %d are allowed", mostWork)
	}
}

// child returns the path of a member with this name in the object at path.
func child(path, name string) string {
	if path == "" {
		return name
	}
	return path + "." + name
}

// element returns the path of the element with index i in the list at path.
func element(path string, i int) string { return path + "[" + strconv.Itoa(i) + "]" }

var bom = []byte("\xef\xbb\xbf")

// body returns the text without its byte order mark, and the offset at which it starts.
func (r *report) body() ([]byte, int) {
	if bytes.HasPrefix(r.text, bom) {
		return r.text[len(bom):], len(bom)
	}
	return r.text, 0
}
