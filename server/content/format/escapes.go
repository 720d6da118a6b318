package format

import (
	"bytes"
	"fmt"
	"html"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/fastjson"
)

// AppendUnescaped appends a text with its backslash escapes decoded: a key or value of properties, or a string in
// double quotes of the other formats. An unknown escape loses its backslash, as does the end of a continued line.
func AppendUnescaped(out []byte, t Type, text []byte) []byte {
	names, values := "tnrf", "\t\n\r\f"
	if t != Properties {
		names, values = "tnrfb0ave", "\t\n\r\f\b\x00\a\v\x1b"
	}
	for {
		before, after, _ := bytes.Cut(text, []byte{'\\'})
		if out = append(out, before...); len(after) == 0 {
			return out
		}
		text = text[len(before):]
		if r, n := codePoint(t, text); n > 0 {
			out, text = utf8.AppendRune(out, r), text[n:]
			continue
		}
		c := after[0]
		if i := strings.IndexByte(names, c); i >= 0 {
			c = values[i]
		}
		out, text = append(out, c), after[1:]
	}
}

// Escape returns the source text of a string, or of a part of one: for properties a value, for XML a text or an attribute's value,
// and for the other formats what is between double quotes.
func Escape(t Type, text string) string {
	switch t {
	case Properties:
		return new(Outline).escapeProperty(text, "")
	case XML:
		var b strings.Builder
		for i, c := range text {
			if isOuter := i == 0 || i == len(text)-1; c < ' ' || c == ' ' && isOuter { // readers trim or replace these
				fmt.Fprintf(&b, "&#%d;", c)
			} else {
				b.WriteString(html.EscapeString(string(c)))
			}
		}
		return b.String()
	}
	quoted := doubleQuoted(text)
	return quoted[1 : len(quoted)-1]
}

// codePoint decodes the \u, \x or \U escape at the start of text. n is its length, 0 if there is none.
func codePoint(t Type, text []byte) (r rune, n int) {
	switch {
	case text[1] == 'u':
		return fastjson.UnicodeEscape(text)
	case t == Properties:
		return 0, 0
	case text[1] == 'x':
		n = 4
	case text[1] == 'U':
		n = 10
	}
	if n == 0 || n > len(text) {
		return 0, 0
	}
	code, err := strconv.ParseUint(string(text[2:n]), 16, 31)
	if err != nil {
		return 0, 0
	}
	return rune(code), n
}
