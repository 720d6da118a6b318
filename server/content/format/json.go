package format

import (
	"bytes"
	"fmt"
	"strconv"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/fastjson"
)

// jsonParser parses JSON according to RFC 8259, but with comments and trailing commas, and stops at the first error.
type jsonParser struct {
	*report
	fastjson.Scanner
	s     *pairs
	opens []int // offsets of the open brackets
	seen  []map[string]int
	twins *twinFinder
}

func parseJSON(r *report, s *pairs) {
	_, from := r.body()
	text := BlankJSONComments(r.text)
	if len(bytes.TrimSpace(text[from:])) == 0 {
		r.fail("jsonEmpty", len(r.text), len(r.text))
		return
	}
	p := &jsonParser{report: r, Scanner: fastjson.Scanner{Text: text, At: from}, s: s}
	if !r.errorsOnly && p.Peek() == '{' {
		p.twins = newTwinFinder()
	}
	var root *Value
	if r.tree != nil {
		root = new(Value)
		r.tree.Values = []*Value{root}
	}
	if p.value("", p.start(), root) && p.start() < len(p.text) {
		p.unexpected("jsonAfter")
	}
}

// start skips white space and returns the offset of the next token.
func (p *jsonParser) start() int {
	p.Peek()
	return p.At
}

// unexpected reports an error at the current position and returns false, so that callers can return its result. If
// the cause is known, such as an unclosed comment or bracket, it reports that cause instead of `code`.
func (p *jsonParser) unexpected(code string, args ...any) bool {
	if p.At >= len(p.text) && len(p.opens) > 0 {
		o := p.opens[len(p.opens)-1]
		p.fail("jsonEnd", p.At, p.At, string(p.text[o]), p.line(o))
		return false
	}
	_, size := utf8.DecodeRune(p.text[p.At:])
	switch rest := p.text[p.At:]; {
	case bytes.HasPrefix(rest, []byte("/*")):
		p.fail("jsonOpenComment", p.At, p.At+2)
	case p.Peek() == '#':
		p.fail("jsonComment", p.At, p.lineEnd(p.line(p.At)))
	case p.Peek() == '\'':
		p.fail("jsonSingleQuote", p.At, p.At+1)
	default:
		p.fail(code, p.At, p.At+size, args...)
	}
	return false
}

func (p *jsonParser) here() string {
	if p.At >= len(p.text) {
		return "the end"
	}
	_, size := utf8.DecodeRune(p.text[p.At:])
	return shown(p.text[p.At : p.At+size])
}

// value parses one value. It returns false after an error. key is the offset of the value's key or, in an
// array, of the value itself. It determines the line of the value's pairs. into is nil if no tree is needed.
func (p *jsonParser) value(path string, key int, into *Value) bool {
	c := p.Peek()
	from := p.At
	if into != nil {
		into.Kind, into.From = jsonKind(c), from
	}
	var v fastjson.Value
	var ok bool
	switch {
	case c == '{':
		return p.object(path, key, into)
	case c == '[':
		return p.array(path, key, into)
	case c == '"':
		v, ok = p.quoted()
	case isWordByte(c):
		v, ok = p.bare()
	default:
		return p.unexpected("jsonValue", p.here())
	}
	if ok {
		p.checkTwin(key)
	}
	if ok && p.s.wanted() {
		p.s.place(Pair{path, v.String(), c == '"', p.line(key)}, from, p.At)
	}
	if ok && into != nil {
		if into.To = p.At; !v.IsNull() {
			into.Text = v.String()
		}
	}
	return ok
}

// jsonKind returns the kind of a valid value by its first byte.
func jsonKind(first byte) Kind {
	switch first {
	case '{':
		return Object
	case '[':
		return List
	case '"':
		return String
	case 't', 'f':
		return Bool
	case 'n':
		return Null
	}
	return Number
}

func isLetter(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c == '_' || c == '$' || c >= utf8.RuneSelf
}

// isWordByte reports whether c can be part of a mistyped number or literal, such as +1 or True.
func isWordByte(c byte) bool {
	return isLetter(c) || c >= '0' && c <= '9' || c == '+' || c == '-' || c == '.'
}

// bare parses true, false, null or a number. An error covers the whole word.
func (p *jsonParser) bare() (v fastjson.Value, ok bool) {
	from := p.At
	v, ok = p.Scalar()
	for ; p.At < len(p.text) && isWordByte(p.text[p.At]); p.At++ {
		ok = false
	}
	switch {
	case ok:
	case isLetter(p.text[from]):
		p.fail("jsonWord", from, p.At)
	default:
		p.fail("jsonNumber", from, p.At)
	}
	return v, ok
}

// quoted parses a string.
func (p *jsonParser) quoted() (v fastjson.Value, ok bool) {
	from := p.At
	v, ok = p.Scalar()
	switch rest := p.text[p.At:]; {
	case ok:
	case len(rest) == 0 || rest[0] == '\n' || rest[0] == '\r':
		p.fail("jsonString", from, p.At)
	case rest[0] == '\\':
		p.fail("jsonEscape", p.At, p.At+2, shown(rest[:min(2, len(rest))]))
	default:
		p.fail("jsonControl", p.At, p.At+1, int(rest[0]), fmt.Sprintf(`\u%04x`, rest[0]))
	}
	return v, ok
}

// open enters an object or array. It returns false if the nesting is too deep.
func (p *jsonParser) open() bool {
	if len(p.opens) == MostDepth {
		p.fail("tooDeep", p.At, p.At+1, MostDepth)
		return false
	}
	p.opens = append(p.opens, p.At)
	p.At++
	return true
}

// next moves to the next member of the current object or array, whose closing character is `end`. `more` is false
// after the last member; `ok` is false after an error.
func (p *jsonParser) next(end byte) (more, ok bool) {
	switch c := p.Peek(); {
	case c == end:
		p.At++
		p.opens = p.opens[:len(p.opens)-1]
		return false, true
	case c == ',':
		p.At++
		if p.Peek() == end {
			return p.next(end)
		}
		return true, true
	case c == ']' || c == '}':
		o := p.opens[len(p.opens)-1]
		return false, p.unexpected("jsonMismatch", string(c), string(p.text[o]), p.line(o))
	}
	return false, p.unexpected("jsonComma")
}

func (p *jsonParser) array(path string, key int, into *Value) bool {
	if !p.open() {
		return false
	}
	if p.Peek() == ']' {
		return p.empty(path, "[]", key)
	}
	for i := 0; ; i++ {
		at := ""
		if p.s.wanted() {
			at = element(path, i)
		}
		if p.twins != nil {
			p.twins.moveTo(len(p.opens), strconv.Itoa(i))
		}
		if !p.value(at, p.start(), into.item()) {
			return false
		}
		if more, ok := p.next(']'); !more {
			return ok
		}
	}
}

func (p *jsonParser) empty(path, text string, key int) bool {
	p.At++
	p.opens = p.opens[:len(p.opens)-1]
	if p.s.wanted() {
		p.s.add(Pair{path, text, false, p.line(key)})
	}
	return true
}

func (p *jsonParser) object(path string, key int, into *Value) bool {
	if !p.open() {
		return false
	}
	if p.Peek() == '}' {
		return p.empty(path, "{}", key)
	}
	seen := p.names(len(p.opens))
	for {
		from := p.start()
		if p.Peek() != '"' {
			return p.unexpected("jsonKey", p.here())
		}
		quoted, ok := p.quoted()
		if !ok {
			return false
		}
		name := quoted.String()
		if first, twice := seen[name]; twice && !p.full() {
			p.warn("jsonDuplicate", first, first+1, shown(name), p.line(from))
			p.warn("jsonDuplicate", from, p.At, shown(name), p.line(first))
		}
		if !p.errorsOnly {
			seen[name] = from
		}
		var member *Value
		if into != nil {
			member = new(Value)
			into.Members = append(into.Members, Member{name, from, p.At, member})
		}
		if !p.Accept(':') {
			return p.unexpected("jsonColon")
		}
		at := ""
		if p.s.wanted() {
			at = child(path, name)
		}
		p.twins.moveTo(len(p.opens), name)
		if !p.value(at, from, member) {
			return false
		}
		if more, ok := p.next('}'); !more {
			return ok
		}
	}
}

// names returns an empty map for the keys of an object at this depth. It reuses the previous map only if that
// was small, because the time to clear a map depends on its largest size so far.
func (p *jsonParser) names(depth int) map[string]int {
	for len(p.seen) <= depth {
		p.seen = append(p.seen, nil)
	}
	if m := p.seen[depth]; m == nil || len(m) > 64 {
		p.seen[depth] = make(map[string]int)
	} else {
		clear(m)
	}
	return p.seen[depth]
}
