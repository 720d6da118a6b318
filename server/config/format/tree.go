package format

import (
	"bytes"
	"encoding/json"
	"math/big"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/fault"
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

// Value is a value of a content with its position. It must not be changed: YAML aliases share their values.
type Value struct {
	Kind Kind
	// Text is the text of a string, true or false, or a number as JSON writes it.
	Text string
	// Untyped marks strings that applications convert to the type that they need: all values in properties, and
	// yes, no, on and off in YAML.
	Untyped bool
	Items   []*Value
	Members []Member
	// From and To are the offsets at which the value starts and ends. To is 0 for lists and objects.
	From, To int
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
	// Values has one value, or several for a YAML content with several documents.
	Values []*Value
	report *report
}

// HasTree reports whether Parse supports a format.
func (t Type) HasTree() bool { return t == YAML || t == JSON || t == TOML || t == Properties }

// Parse returns the values of a content. Properties are an object whose names contain dots. It returns an Invalid
// fault with line and column if the content has a syntax error, and a Limited fault if it is too large. It panics if
// the format has no tree.
func Parse(t Type, content []byte) (*Document, error) {
	d := &Document{Type: t, report: newReport(content)}
	r := d.report
	r.most, r.errorsOnly = 1, true
	if t != JSON {
		r.tree = d
	}
	s := &pairs{err: errNotWanted}
	if r.checkUTF8(true) {
		parsers[t](r, s)
	}
	if list := r.problems(); len(list) > 0 {
		return nil, fault.New(fault.Invalid, "line %d, column %d: %s", list[0].Line, list[0].Column, list[0].Text)
	}
	if s.err != errNotWanted {
		return nil, s.err
	}
	if t == JSON {
		text, from := r.body()
		p := &jsonReader{Decoder: json.NewDecoder(bytes.NewReader(text)), text: text, base: from}
		p.UseNumber()
		d.Values = []*Value{p.value()}
	}
	return d, nil
}

// errNotWanted is a sentinel that stops the parsers from collecting pairs.
var errNotWanted = fault.New(fault.Invalid, "no pairs are needed")

// Problem returns a problem between two offsets of the content.
func (d *Document) Problem(severity, code string, from, to int, args ...any) Problem {
	r := &report{text: d.report.text, most: 1, lines: d.report.lineStarts()}
	r.add(severity, code, from, to, args)
	return r.problems()[0]
}

// jsonReader reads valid JSON with positions.
type jsonReader struct {
	*json.Decoder
	text []byte
	base int
}

// start returns the offset of the next token.
func (p *jsonReader) start() int {
	at := int(p.InputOffset())
	for at < len(p.text) && bytes.IndexByte([]byte(" \t\r\n,:"), p.text[at]) >= 0 {
		at++
	}
	return at + p.base
}

func (p *jsonReader) value() *Value {
	v := &Value{From: p.start()}
	token, err := p.Token()
	if err != nil {
		return v // impossible: parseJSON has accepted the text
	}
	switch t := token.(type) {
	case bool:
		v.Kind, v.Text = Bool, strconv.FormatBool(t)
	case json.Number:
		v.Kind, v.Text = Number, t.String()
	case string:
		v.Kind, v.Text = String, t
	case json.Delim:
		v.Kind = List
		if t == '{' {
			v.Kind = Object
		}
		for p.More() {
			if v.Kind == List {
				v.Items = append(v.Items, p.value())
				continue
			}
			m := Member{From: p.start()}
			name, _ := p.Token()
			m.Name, _ = name.(string)
			m.To, m.Value = int(p.InputOffset())+p.base, p.value()
			v.Members = append(v.Members, m)
		}
		_, _ = p.Token()
		return v
	}
	v.To = int(p.InputOffset()) + p.base
	return v
}

// setNumber makes v a number, or a string if JSON can't represent the number. text uses Go or YAML notation.
func (v *Value) setNumber(text string) {
	v.Kind, v.Text = Number, strings.TrimPrefix(strings.ReplaceAll(text, "_", ""), "+")
	if isNumber([]byte(v.Text)) {
		return
	}
	if n, ok := new(big.Int).SetString(v.Text, 0); ok && len(v.Text) < 1000 {
		v.Text = n.String()
		return
	}
	f, err := strconv.ParseFloat(v.Text, 64)
	if v.Text = strconv.FormatFloat(f, 'g', -1, 64); err != nil || !isNumber([]byte(v.Text)) {
		v.Kind, v.Text = String, text
	}
}

// IsNumber reports whether text is a number in JSON's notation.
func IsNumber(text string) bool { return isNumber([]byte(text)) }
