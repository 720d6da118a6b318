package search

import (
	"bytes"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

// maxParsed is the size in bytes up to which walkAll uses a parser, which can take 300 times that in memory.
const maxParsed = 1 << 20

// walkAll is walk, followed by the keys that only a parser finds: those that YAML gets through aliases and merges, and
// those in the inline tables of TOML. The slow parser runs only if the content has such forms and f has not ended the
// walk. Keys may be visited twice.
func walkAll(t syntax, content []byte, f visit) {
	t = t.of(content)
	more := true
	walk(t, content, func(path, value []byte, start int) bool {
		more = f(path, value, start)
		return more
	})
	if !more {
		return
	}
	if parsed, isNeeded := parserFor(t, content); isNeeded {
		walkParsed(parsed, content, f)
	}
}

// parserFor returns the format of a content, if that may have keys which only a parser finds.
func parserFor(t syntax, content []byte) (_ format.Type, isNeeded bool) {
	switch {
	case len(content) > maxParsed:
	case t == yaml:
		return format.YAML, startsName(content, '&') && startsName(content, '*') || bytes.Contains(content, []byte("<<:"))
	case t == toml:
		return format.TOML, bytes.IndexByte(content, '{') >= 0
	}
	return "", false
}

// startsName reports whether YAML content may have an anchor or alias, whose names start with the given mark.
func startsName(content []byte, mark byte) bool {
	for at := after(content, mark, 0); at+1 < len(content); at = after(content, mark, at+1) {
		if next := content[at+1]; next > ' ' && next != mark && (at == 0 || strings.IndexByte(" \n[{,", content[at-1]) >= 0) {
			return true
		}
	}
	return false
}

// walkParsed visits the keys that the parser finds. A content with an error has none.
func walkParsed(t format.Type, content []byte, f visit) {
	// Parsers reject the character that mask.Blank puts in place of secrets.
	pairs, err := format.Flatten(t, bytes.ReplaceAll(content, []byte{0x7f}, []byte("\ue000")))
	if err != nil {
		return
	}
	var starts []int
	for at := 0; at <= len(content); at = after(content, '\n', at) + 1 {
		starts = append(starts, at)
	}
	for _, p := range pairs {
		if !f([]byte(p.Key), []byte(strings.ReplaceAll(p.Value, "\ue000", "\x7f")), starts[min(p.Line, len(starts))-1]) {
			return
		}
	}
}

// hasEscapes reports whether keys or values of a content may differ from the text in which they are written.
func hasEscapes(t syntax, content []byte) bool {
	return bytes.IndexByte(content, '\\') >= 0 ||
		(t == yaml || t == unnamed) && bytes.Contains(content, twoQuotes) ||
		(t == xmlText || t == unnamed) && bytes.IndexByte(content, '&') >= 0
}
