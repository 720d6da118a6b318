package format

import (
	"bytes"
	"errors"
	"regexp"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"
)

// syntax reports an error of go-yaml at the position where the author made the mistake.
func (p *yamlParser) syntax(err error) {
	var e *yaml.LoadError
	if !errors.As(err, &e) {
		p.fail("yamlSyntax", len(p.text), len(p.text), shown(err.Error()))
		return
	}
	at, began := p.offset(e.Mark.Line, e.Mark.Column), p.offset(e.ContextMark.Line, e.ContextMark.Column)
	end := p.lineEnd(p.line(at))
	_, size := utf8.DecodeRune(p.text[at:])
	m := e.Message
	switch {
	case m == "found character that cannot start any token" && at < len(p.text) && p.text[at] == '\t', strings.Contains(m, "tab"):
		p.fail("yamlTab", at, at+1)
	case m == "found character that cannot start any token" && at < len(p.text),
		m == "did not find expected node content" && at < end:
		p.fail("yamlStart", at, at+size, string(p.text[at:at+size]))
	case p.byteAt(began) == '!' && strings.Contains(e.ContextMsg+m, "tag"):
		p.fail("yamlStart", began, began+1, "!")
	case m == "mapping keys are not allowed in this context":
		p.fail("yamlStart", at, at+1, "?")
	case m == "block sequence entries are not allowed in this context":
		p.fail("yamlDash", at, at+1)
	case m == "did not find expected comment or line break":
		p.fail("yamlBlock", at, end)
	case m == missingSpace:
		p.fail("yamlComment", at, at+1)
	case m == "mapping values are not allowed in this context":
		p.unexpectedColon(at)
	case m == "did not find expected alphabetic or numeric character":
		p.fail("yamlStart", began, began+1, string(p.text[began:min(began+1, len(p.text))]))
	case m == "did not find expected key", m == "did not find expected '-' indicator", m == "did not find expected <document start>":
		if isInvisible(p.runeAt(at)) {
			p.failIfPasted(at)
		} else if !p.afterQuote(at) && !p.afterBracket(at) {
			p.fail("yamlIndent", at, end)
		}
	case m == "could not find expected ':'":
		if !p.badSeparator(began) {
			p.fail("yamlKey", began, p.lineEnd(p.line(began)))
		}
	case strings.HasPrefix(m, "did not find expected ',' or") && began < len(p.text):
		if p.failIfPasted(at) {
			return
		}
		where := at
		if p.line(at) != p.line(began) {
			where = began
		}
		closing := map[byte]string{'[': "]", '{': "}"}[p.text[began]]
		p.fail("yamlFlow", where, where+1, string(p.text[began]), p.line(began), closing)
	case strings.HasPrefix(m, "found unexpected end of stream"), strings.HasPrefix(m, "found unexpected document indicator"):
		p.fail("yamlQuote", began, p.lineEnd(p.line(began)))
	case m == "found unknown escape character":
		p.fail("yamlEscape", at, at+2)
	case strings.HasPrefix(m, "unknown anchor"):
		name := strings.TrimSuffix(strings.TrimPrefix(m, "unknown anchor '"), "' referenced")
		p.fail("yamlAnchor", at, at+1+len(name))
	case m == "did not find expected node content":
		p.fail("yamlEnd", at, at)
	case m == "found unknown directive name":
		p.fail("yamlDirective", began, end)
	case strings.HasPrefix(m, "exceeded max depth"):
		p.fail("tooDeep", at, at+1, MostDepth)
	default:
		p.fail("yamlSyntax", at, max(at+size, at), m)
	}
}

// keySeparator matches the end of a key: a colon followed by white space or the end of the line.
var keySeparator = regexp.MustCompile(`:(\s|$)`)

// unexpectedColon reports a colon that can't end a key. go-yaml detects it late: the mistake may be in a line
// above, which was parsed as the start of a multi-line text.
func (p *yamlParser) unexpectedColon(at int) {
	line := p.line(at)
	start := p.lineStarts()[line-1]
	if keySeparator.Match(p.text[start:at]) {
		p.fail("yamlColon", at, at+1)
		return
	}
	first := 0 // start of the run of keyless lines directly above
	for above := line - 1; above > 0; above-- {
		from, to := p.lineStarts()[above-1], p.lineEnd(above)
		if text := bytes.TrimSpace(p.text[from:to]); len(text) == 0 || keySeparator.Match(text) {
			break
		}
		first = from
		if p.badSeparator(from) {
			return
		}
	}
	if first > 0 || line > 1 && !keySeparator.Match(p.text[:start]) {
		from := first + len(p.text[first:]) - len(bytes.TrimLeft(p.text[first:], " "))
		p.fail("yamlKey", from, p.lineEnd(p.line(from)))
		return
	}
	from := start + len(p.text[start:]) - len(bytes.TrimLeft(p.text[start:], " "))
	p.fail("yamlDeeper", from, p.lineEnd(line))
}

// badSeparator reports a wrong separator in place of ": " in the line that contains offset pos. It returns
// false if there is none.
func (p *yamlParser) badSeparator(pos int) bool {
	line := p.line(pos)
	from := p.lineStarts()[line-1]
	text := p.text[from:p.lineEnd(line)]
	if i := bytes.Index(text, []byte("：")); i >= 0 {
		p.fail("yamlWideColon", from+i, from+i+len("："))
		return true
	}
	i := bytes.IndexAny(text, ":=")
	switch {
	case i < 0 || keySeparator.Match(text):
		return false
	case text[i] == '=':
		p.fail("yamlEquals", from+i, from+i+1)
	default:
		p.fail("yamlSpace", from+i, from+i+1)
	}
	return true
}

// afterQuote reports a quoted string that ends directly before offset pos and is followed by more text on the same
// line. It returns false if there is none.
func (p *yamlParser) afterQuote(pos int) bool {
	before := bytes.TrimRight(p.text[:pos], " ")
	if len(before) < 2 || p.line(len(before)-1) != p.line(pos) {
		return false
	}
	quote := before[len(before)-1]
	escaped := map[byte]string{'\'': `''`, '"': `\"`}[quote]
	began := bytes.LastIndexByte(before[:len(before)-1], quote)
	switch {
	case escaped == "" || began < 0:
		return false
	case p.line(began) != p.line(pos):
		p.fail("yamlQuote", began, p.lineEnd(p.line(began)))
	case pos < len(p.text) && p.text[pos] == ':':
		p.fail("yamlSpace", pos, pos+1)
	case p.runeAt(pos) == '：':
		p.fail("yamlWideColon", pos, pos+1)
	default:
		p.fail("yamlAfterQuote", pos, p.lineEnd(p.line(pos)), escaped)
	}
	return true
}

// afterBracket reports a value that starts with a bracket and goes on after the closing one, such as {cipher}abc. pos
// is the offset of the text after the closing bracket. It returns false if there is none.
func (p *yamlParser) afterBracket(pos int) bool {
	start := p.lineStarts()[p.line(pos)-1]
	before := bytes.TrimRight(p.text[start:pos], " ")
	began := bytes.IndexAny(before, "{[")
	if began < 0 || !bytes.ContainsAny(before[len(before)-1:], "}]") {
		return false
	}
	p.fail("yamlStart", start+began, start+began+1, string(before[began]))
	return true
}
