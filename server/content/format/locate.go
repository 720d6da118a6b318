package format

import (
	"bytes"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Locate calls visit with each value of content and its byte range, content[from:to]. The range includes quotes
// and, in YAML, the indicator of a block scalar. An empty range means that the value is missing. Locate returns the
// errors of Flatten, but has no limit on the number of values.
//
// Values are visited in the same order as in Flatten. A value that YAML aliases refer to is visited once per alias.
// The text of an XML element is visited in pieces, split at its child elements. Empty objects and lists are
// skipped. The keys of properties have no DocumentPath.
func Locate(t Type, content []byte, visit func(p Pair, from, to int)) error {
	return NewContent(t, content).Locate(visit)
}

// locatedValues has the arguments of all calls that Locate makes.
type locatedValues struct {
	all []locatedValue
	// isTooLarge means that aliases or deep nesting have multiplied the size of the content, and `all` is empty.
	isTooLarge bool
}

type locatedValue struct {
	Pair
	from, to int
}

// Locate is the function Locate for this content.
func (c *Content) Locate(visit func(p Pair, from, to int)) error {
	if !c.isKept {
		return c.locate(visit)
	}
	values, err := c.values.get(c.collectValues)
	if values.isTooLarge {
		return c.locate(visit)
	}
	for _, v := range values.all {
		visit(v.Pair, v.from, v.to)
	}
	return err
}

func (c *Content) collectValues() (values locatedValues, err error) {
	const valueSize, mostGrowth = 64, 16
	room := mostGrowth * (len(c.text) + valueSize)
	err = c.locate(func(p Pair, from, to int) {
		if room -= valueSize + len(p.Key); room >= 0 {
			values.all = append(values.all, locatedValue{p, from, to})
		}
	})
	if room < 0 {
		return locatedValues{isTooLarge: true}, nil
	}
	return values, err
}

func (c *Content) locate(visit func(p Pair, from, to int)) error {
	p := parsers[c.typ]
	if p == nil || c.typ == HTML {
		return fault.New(fault.Invalid, "content of type %q has no keys", string(c.typ))
	}
	r := c.newReport()
	r.most, r.errorsOnly = 1, true
	s := &pairs{visit: visit}
	if r.checkUTF8(true) {
		p(r, s)
	}
	if s.err != nil {
		return s.err
	}
	if list := r.problems(); len(list) > 0 {
		return fault.New(fault.Invalid, "line %d, column %d: %s", list[0].Line, list[0].Column, list[0].Text)
	}
	return nil
}

// skipAnchorAndTag returns the offset of the YAML value whose node starts at an offset.
func (r *report) skipAnchorAndTag(at int) int {
	for r.byteAt(at) == '&' || r.byteAt(at) == '!' {
		for r.byteAt(at) > ' ' {
			at++
		}
		at = r.nextToken(at)
	}
	return at
}

// extent returns the byte range of a scalar without its anchor and tag.
func (p *yamlParser) extent(n *yaml.Node) (from, to int) {
	at := p.skipAnchorAndTag(p.offset(n.Line, n.Column))
	switch {
	case n.Style&(yaml.DoubleQuotedStyle|yaml.SingleQuotedStyle) != 0:
		return at, quotedEnd(p.text, at)
	case n.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0:
		return at, blockEnd(p.text, at)
	}
	return at, plainEnd(p.text, at, n.Value)
}

// quotedEnd returns the end of the YAML string that starts with a quote at the given offset.
func quotedEnd(text []byte, at int) int {
	if at >= len(text) {
		return at
	}
	quote := text[at]
	for i := at + 1; i < len(text); i++ {
		switch {
		case text[i] == '\\' && quote == '"':
			i++
		case text[i] == quote && quote == '\'' && i+1 < len(text) && text[i+1] == quote:
			i++
		case text[i] == quote:
			return i + 1
		}
	}
	return len(text)
}

// blockEnd returns the end of the block scalar whose indicator is at the given offset, without its last line break.
func blockEnd(text []byte, at int) int {
	head := at
	for head < len(text) && text[head] != '\n' {
		head++
	}
	indent := 0 // indent of the text, set by the first non-empty line
	if explicit := bytes.IndexAny(text[at:min(at+3, head)], "123456789"); explicit >= 0 {
		start := bytes.LastIndexByte(text[:at], '\n') + 1
		indent = indentOf(text[start:]) + 1
	}
	end := head
	for start := head + 1; start < len(text); {
		stop := len(text)
		if i := bytes.IndexByte(text[start:], '\n'); i >= 0 {
			stop = start + i
		}
		if line := text[start:stop]; len(bytes.TrimSpace(line)) > 0 {
			in := indentOf(line)
			if indent == 0 {
				if in == 0 && start > 0 && !isTopLevel(text, at) {
					break
				}
				indent = in
			}
			if in < indent {
				break
			}
			end = stop
		}
		start = stop + 1
	}
	for end > at && text[end-1] == '\r' {
		end--
	}
	return end
}

func indentOf(line []byte) int { return len(line) - len(bytes.TrimLeft(line, " ")) }

// isTopLevel reports whether a block scalar is the whole document, so that its lines need no indentation.
func isTopLevel(text []byte, at int) bool {
	start := bytes.LastIndexByte(text[:at], '\n') + 1
	return len(bytes.Trim(text[start:at], "- ")) == 0
}

// plainEnd returns the end of the unquoted scalar with the given value. In `value`, line breaks are already folded.
func plainEnd(text []byte, at int, value string) int {
	end := at
	for i := 0; i < len(value); {
		c, n := utf8.DecodeRuneInString(value[i:])
		i += n
		if c == ' ' || c == '\n' || c == '\t' {
			continue
		}
		for at < len(text) && (text[at] == ' ' || text[at] == '\t' || text[at] == '\n' || text[at] == '\r') {
			at++
		}
		at = min(at+n, len(text))
		end = at
	}
	return end
}

// locateText visits the text that starts at the given offset and ends at the current one, without surrounding space.
func (p *xmlParser) locateText(from int) {
	if !p.s.wanted() || p.s.visit == nil {
		return
	}
	to := p.offset()
	for from < to && p.text[from] <= ' ' {
		from++
	}
	for to > from && p.text[to-1] <= ' ' {
		to--
	}
	if from < to {
		p.s.place(Pair{p.open[len(p.open)-1].path, string(p.text[from:to]), true, 0}, from, to)
	}
}

// attributePlaces returns the byte ranges of the attribute values in the tag that starts at the given offset,
// without their quotes. The tag has n attributes.
func (p *xmlParser) attributePlaces(from, n int) [][2]int {
	places := make([][2]int, 0, n)
	if p.s == nil || p.s.visit == nil {
		return make([][2]int, n)
	}
	quote, start := byte(0), 0
	for i := from; i < p.offset() && i < len(p.text); i++ {
		switch c := p.text[i]; {
		case quote == 0 && (c == '"' || c == '\''):
			quote, start = c, i+1
		case quote != 0 && c == quote:
			quote = 0
			places = append(places, [2]int{start, i})
		}
	}
	for len(places) < n { // impossible: the parser requires quotes
		places = append(places, [2]int{from, p.offset()})
	}
	return places
}
