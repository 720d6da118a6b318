package format

import (
	"math/big"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/base/fault"
)

// Kind is the kind of a Value.
type Kind int

// The kinds of values. Dates and times are strings.
const (
	Null Kind = iota
	Bool
	Number
	String
	List
	Object
)

// Value is a parsed value with its position in the content. It must not be changed, because YAML aliases share
// their values.
type Value struct {
	Kind Kind
	// Text is the text of a string, true or false, or a number as JSON writes it.
	Text string
	// Untyped marks values that applications convert to the type that they need: all values in properties and YAML,
	// except for numbers whose text YAML changes, such as 1.10.
	Untyped bool
	Items   []*Value
	Members []Member
	// From and To are the offsets at which the value starts and ends. To is 0 for lists and objects.
	From, To int

	// springText is the string that a Spring application gets for this YAML scalar, such as 1000 for 1_000.
	springText string
}

// Member is a key of an object with its value. From and To are the offsets of the key.
type Member struct {
	Name     string
	From, To int
	Value    *Value
}

// Document is a parsed content.
type Document struct {
	Type Type
	// Values has one value, or one for each document of YAML or properties.
	Values []*Value
	report *report
}

// HasTree reports whether Parse supports a format.
func (t Type) HasTree() bool { return t == YAML || t == JSON || t == TOML || t == Properties }

// Parse returns the values of a content. Properties are an object whose names contain dots. It returns an Invalid
// fault with line and column if the content has a syntax error, and a Limited fault if it is too large. It panics if
// the format has no tree.
func Parse(t Type, content []byte) (*Document, error) { return NewContent(t, content).Tree() }

// Tree is the function Parse for this content.
func (c *Content) Tree() (*Document, error) {
	d := &Document{Type: c.typ, report: c.newReport()}
	d.report.tree = d
	if err := d.report.parse(func(s *pairs) { parsers[c.typ](d.report, s) }); err != nil {
		return nil, err
	}
	return d, nil
}

// parse runs a parser without collecting pairs, and returns the faults of Parse.
func (r *report) parse(parser func(*pairs)) error {
	r.most, r.errorsOnly = 1, true
	s := &pairs{err: errNotWanted}
	if r.checkUTF8(true) {
		parser(s)
	}
	if list := r.problems(); len(list) > 0 {
		return fault.New(fault.Invalid, "line %d, column %d: %s", list[0].Line, list[0].Column, list[0].Text)
	}
	if s.err != errNotWanted {
		return s.err
	}
	return nil
}

// errNotWanted is a sentinel that stops the parsers from collecting pairs.
var errNotWanted = fault.New(fault.Invalid, "no pairs are needed")

// Problem returns a problem between two offsets of the content.
func (d *Document) Problem(severity, code string, from, to int, args ...any) Problem {
	r := &report{text: d.report.text, most: 1, lines: d.report.lineStarts()}
	r.add(severity, code, from, to, args)
	return r.problems()[0]
}

// Size returns the length of the content in bytes.
func (d *Document) Size() int { return len(d.report.text) }

// item adds an element to a list. It returns nil if v is nil.
func (v *Value) item() *Value {
	if v == nil {
		return nil
	}
	v.Items = append(v.Items, new(Value))
	return v.Items[len(v.Items)-1]
}

// setNumber makes v a number, or a string if JSON can't represent the number. text uses Go or YAML notation.
func (v *Value) setNumber(text string) {
	v.Kind, v.Text = Number, strings.TrimPrefix(strings.ReplaceAll(text, "_", ""), "+")
	if fastjson.IsNumber(v.Text) {
		return
	}
	if n, ok := new(big.Int).SetString(v.Text, 0); ok && len(v.Text) < 1000 {
		v.Text = n.String()
		return
	}
	f, err := strconv.ParseFloat(v.Text, 64)
	if v.Text = strconv.FormatFloat(f, 'g', -1, 64); err != nil || !fastjson.IsNumber(v.Text) {
		v.Kind, v.Text = String, text
	}
}
