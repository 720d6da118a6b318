package format

import (
	"bytes"
	"strings"

	"github.com/nacre-server/nacre/server/base/fastjson"
)

// jsonPrinter writes the tokens and comments of valid JSON, with one value per line.
type jsonPrinter struct {
	out   []byte
	depth int
	// wantsLine and wantsSpace say what must precede the next token.
	wantsLine, wantsSpace bool
}

func prettyJSON(content []byte) ([]byte, error) {
	var p jsonPrinter
	s := fastjson.Scanner{Text: BlankJSONComments(content)}
	isEmpty := false // nothing has followed the last opening bracket
	for {
		gap := s.At
		kind, from, _ := s.Next()
		hasComments := p.comments(content[gap:from])
		switch kind {
		case fastjson.End:
			return append(p.out, '\n'), nil
		case '}', ']':
			p.depth--
			p.wantsLine = !isEmpty || hasComments
		case ',', ':':
			p.wantsSpace = false
		}
		p.write(content[from:s.At])
		isEmpty = kind == '{' || kind == '['
		if isEmpty {
			p.depth++
		}
		p.wantsLine, p.wantsSpace = isEmpty || kind == ',', kind == ':'
	}
}

// comments writes the comments between two tokens, and reports whether there are any. A comment starts a line only if it
// did so before.
func (p *jsonPrinter) comments(gap []byte) bool {
	end := 0
	endsLine := p.wantsLine
	for from, to := range JSONComments(gap) {
		p.wantsLine, p.wantsSpace = bytes.ContainsAny(gap[end:from], "\r\n"), true
		p.write(bytes.ReplaceAll(gap[from:to], []byte("\r\n"), []byte("\n")))
		end = to
	}
	p.wantsLine = endsLine || end > 0 && bytes.ContainsAny(gap[end:], "\r\n")
	return end > 0
}

func (p *jsonPrinter) write(text []byte) {
	switch {
	case len(p.out) == 0:
	case p.wantsLine:
		p.out = append(p.out, '\n')
		p.out = append(p.out, strings.Repeat("  ", p.depth)...)
	case p.wantsSpace:
		p.out = append(p.out, ' ')
	}
	p.out = append(p.out, text...)
}
