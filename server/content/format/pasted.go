package format

import (
	"bytes"
	"fmt"
	"slices"
	"unicode"
	"unicode/utf8"
)

// This file explains syntax errors that are caused by pasted characters, which are invisible or only look like ASCII. They come
// from web pages, word processors or Chinese keyboards. The usual error message is no help there, because the text looks right.

// PastedCharacter checks the syntax of a content, and returns the message of the first problem that is caused by an
// invisible or full-width character. It returns "" if there is no such problem.
func PastedCharacter(t Type, content []byte) string {
	for _, p := range Check(t, content) {
		if slices.Contains([]string{"invisible", "lookAlike", "hidden", "yamlWideColon"}, p.Code) {
			return p.Text
		}
	}
	return ""
}

func isInvisible(c rune) bool { return c >= utf8.RuneSelf && unicode.In(c, unicode.Z, unicode.Cf) }

var lookAlikes = map[rune]rune{'“': '"', '”': '"', '‘': '\'', '’': '\'', '【': '[', '】': ']', '。': '.', '、': ',', '−': '-', '–': '-'}

// asciiFor returns the ASCII character that c looks like, such as ':' for the full-width '：', or 0 if there is none.
func asciiFor(c rune) rune {
	if c >= '！' && c <= '～' {
		return c - '！' + '!'
	}
	return lookAlikes[c]
}

// runeAt returns the character that starts at an offset, or utf8.RuneError.
func (r *report) runeAt(at int) rune {
	if at < 0 || at >= len(r.text) {
		return utf8.RuneError
	}
	c, _ := utf8.DecodeRune(r.text[at:])
	return c
}

// failIfPasted checks whether the character at an offset is invisible or only looks like ASCII. If so, it reports an error that names the
// character, and returns true.
func (r *report) failIfPasted(at int) bool {
	switch c := r.runeAt(at); {
	case isInvisible(c):
		r.fail("invisible", at, at+1, fmt.Sprintf("%U", c))
	case asciiFor(c) != 0:
		r.fail("lookAlike", at, at+1, fmt.Sprintf("%#U", c), string(asciiFor(c)))
	default:
		return false
	}
	return true
}

// offendingOffset returns the offset at which an invisible or full-width character could have caused a syntax error, or -1. It doesn't
// search strings and comments, where such characters are valid.
func (r *report) offendingOffset(code string, from, to int) int {
	from = min(max(from, 0), len(r.text))
	switch code {
	case "jsonValue", "jsonKey", "jsonColon", "jsonComma", "jsonAfter", "tomlSyntax", "xmlSpace", "xmlText", "yamlBlock":
		return from
	case "jsonWord", "jsonNumber", "tomlNumber", "tomlDate", "propEscape", "xmlDeclaration":
		for at := from; at < min(to, len(r.text)) && r.text[at] != '>'; at++ {
			if r.text[at] >= utf8.RuneSelf {
				return at
			}
		}
	case "yamlSpace":
		if isInvisible(r.runeAt(from + 1)) {
			return from + 1
		}
	case "yamlKey":
		return r.invisibleIndent(r.line(from))
	case "yamlIndent", "yamlDeeper": // The parser often notices a wrong indentation only in the next line.
		return max(r.invisibleIndent(r.line(from)), r.invisibleIndent(r.line(from)-1))
	}
	return -1
}

// invisibleIndent returns the offset of an invisible character in the indentation of a line or after the dash of a YAML list item, or -1.
func (r *report) invisibleIndent(line int) int {
	if line < 1 {
		return -1
	}
	_, base := r.body()
	rest := bytes.TrimLeft(r.text[max(r.lineStarts()[line-1], base):], " ")
	at := len(r.text) - len(bytes.TrimPrefix(rest, []byte("-")))
	if !isInvisible(r.runeAt(at)) {
		return -1
	}
	return at
}

// failIfPastedInTag is like failIfPasted for the part of an XML tag between two offsets. It skips quoted values.
func (r *report) failIfPastedInTag(from, to int) bool {
	if r.runeAt(from) != '<' || r.runeAt(from+1) == '!' {
		return false
	}
	var quote rune
	for at := from; at < to; at++ {
		switch c := r.runeAt(at); {
		case c == quote:
			quote = 0
		case quote != 0:
		case c == '"' || c == '\'':
			quote = c
		case r.failIfPasted(at):
			return true
		}
	}
	return false
}
