package format

import (
	"bytes"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/fastjson"
)

// parseProperties parses the format of Java's Properties class. Each logical line has a key and a value and
// can span several natural lines.
func parseProperties(r *report, s *pairs) {
	p := &propParser{report: r, s: s, seen: make(map[string]int)}
	if r.tree != nil {
		r.tree.Values = []*Value{{Kind: Object}}
	}
	for _, p.at = r.body(); p.at < len(r.text); {
		p.logical()
	}
	if p.beyond > 0 {
		r.warn("propUnicode", p.firstBeyond, p.firstBeyond+1, p.beyond)
	}
}

type propParser struct {
	*report
	s                   *pairs
	at                  int
	seen                map[string]int // offsets of keys
	beyond, firstBeyond int            // number and first offset of lines with non-ASCII characters
}

// natural returns the end of a natural line and the start of the next one. from is an offset in the line.
func (p *propParser) natural(from int) (end, next int) {
	i := bytes.IndexAny(p.text[from:], "\r\n")
	if i < 0 {
		return len(p.text), len(p.text)
	}
	end, next = from+i, from+i+1
	if p.text[end] == '\r' && next < len(p.text) && p.text[next] == '\n' {
		next++
	}
	return end, next
}

func isBlank(c byte) bool { return c == ' ' || c == '\t' || c == '\f' }

func (p *propParser) skipBlanks(from, end int) int {
	for from < end && isBlank(p.text[from]) {
		from++
	}
	return from
}

// propText is a logical line with its escapes decoded.
type propText struct {
	key, value []byte
	part       int
	separated  bool // the separator contains = or :
	warned     bool // a lost backslash was already reported
	from       int  // offset of the value, 0 if it is empty
}

// The parts of a logical line.
const (
	propKey   = iota
	propGap   // white space, possibly with = or :
	propValue // to the end of the line
)

// logical parses one logical line.
func (p *propParser) logical() {
	end, next := p.natural(p.at)
	from := p.skipBlanks(p.at, end)
	p.at = next
	if from == end || p.text[from] == '#' || p.text[from] == '!' {
		return
	}
	if from+1 == end && p.text[from] == '\\' && next < len(p.text) {
		return // only a backslash: the next line is the first part of this logical line
	}
	var t propText
	key, last := from, from
	for {
		goesOn := p.piece(&t, from, end)
		last = end
		if !goesOn {
			break
		}
		if next >= len(p.text) {
			p.warn("propContinuation", end-1, end)
			break
		}
		end, next = p.natural(next)
		from = p.skipBlanks(p.startOf(end, last), end)
		p.at = next
	}
	if last > key && isBlank(p.text[last-1]) && len(t.value) > 0 {
		start := last
		for isBlank(p.text[start-1]) {
			start--
		}
		p.warn("propTrailing", start, last)
	}
	p.pair(&t, key, last)
}

// startOf returns the start of the line that ends at end. last is the end of the previous line.
func (p *propParser) startOf(end, last int) int {
	start := last + 1
	if p.text[last] == '\r' && start < len(p.text) && p.text[start] == '\n' {
		start++
	}
	return min(start, end)
}

func (p *propParser) pair(t *propText, key, last int) {
	name := string(t.key)
	if !t.separated && len(t.value) == 0 {
		p.warn("propNoValue", key, last)
	}
	if first, twice := p.seen[name]; twice {
		p.warn("propDuplicate", key, key+len(t.key), shown(name), p.line(first))
	} else {
		p.seen[name] = key
	}
	if at, c := hidden(name, true); at >= 0 {
		p.warnHidden(key, at, c)
	} else if at, c := hidden(string(t.value), false); at >= 0 {
		p.warnHidden(key, at, c)
	}
	if p.s.wanted() {
		p.s.place(Pair{Key: name, Value: string(t.value), Line: p.line(key)}, t.from, max(t.from, last))
	}
	if p.tree != nil {
		all := p.tree.Values[0]
		v := &Value{Kind: String, Text: string(t.value), Untyped: true, From: key, To: last}
		all.Members = append(all.Members, Member{name, key, min(key+len(name), last), v})
	}
}

// piece parses one natural line of a logical line. It returns true if the next natural line continues it.
func (p *propParser) piece(t *propText, from, end int) (goesOn bool) {
	beyond := false
	for i := from; i < end; i++ {
		c := p.text[i]
		if c >= utf8.RuneSelf && !beyond {
			if beyond = true; p.beyond == 0 {
				p.firstBeyond = i
			}
			p.beyond++
		}
		if c == '\\' {
			if i+1 == end {
				return true
			}
			p.checkBackslash(t, i)
			b, n := p.escape(i, end)
			if t.part == propGap {
				t.part = propValue
			}
			t.start(i)
			t.write(b...)
			i += n - 1
			continue
		}
		if t.gap(c) {
			continue
		}
		t.start(i)
		t.write(c)
	}
	return false
}

// gap reports whether c belongs to the separator between key and value.
func (t *propText) gap(c byte) bool {
	switch {
	case t.part == propValue:
		return false
	case isBlank(c):
		t.part = propGap
		return true
	case (c == '=' || c == ':') && !t.separated:
		t.part, t.separated = propGap, true
		return true
	case t.part == propGap:
		t.part = propValue
	}
	return false
}

// start notes where the value starts.
func (t *propText) start(at int) {
	if t.part == propValue && t.from == 0 {
		t.from = at
	}
}

func (t *propText) write(b ...byte) {
	if t.part == propValue {
		t.value = append(t.value, b...)
	} else {
		t.key = append(t.key, b...)
	}
}

// checkBackslash warns about the backslash at i if the author probably meant a literal one, as in a Windows
// path or a regular expression.
func (p *propParser) checkBackslash(t *propText, i int) {
	c := p.text[i+1]
	drive := len(t.value) == 2 && isLetter(t.value[0]) && t.value[1] == ':'
	known := bytes.IndexByte([]byte("tnrfu"), c) >= 0
	if t.warned || t.part == propKey || known && !drive || !known && !isLetter(c) && (c < '0' || c > '9') && bytes.IndexByte([]byte(".[](){}*+?^$|"), c) < 0 {
		return
	}
	t.warned = true
	p.warn("propBackslash", i, i+2)
}

// escape decodes the escape sequence at i and returns the result and the length of the sequence.
func (p *propParser) escape(i, end int) ([]byte, int) {
	switch c := p.text[i+1]; c {
	case 't':
		return []byte{'\t'}, 2
	case 'n':
		return []byte{'\n'}, 2
	case 'r':
		return []byte{'\r'}, 2
	case 'f':
		return []byte{'\f'}, 2
	case 'u':
		c, n := fastjson.UnicodeEscape(p.text[i:end])
		if n == 0 {
			p.fail("propEscape", i, min(i+6, end))
			return nil, 2
		}
		return utf8.AppendRune(nil, c), n
	default:
		return []byte{c}, 2
	}
}
