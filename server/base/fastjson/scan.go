package fastjson

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Scanner is the server's JSON tokenizer. Parsers use Peek, Accept and Scalar, which follow RFC 8259. Callers
// that must tolerate invalid or unfinished text use Next. No method allocates or validates UTF-8.
type Scanner struct {
	Text []byte
	// At is the offset of the next unread byte.
	At int
	// SingleLine makes Next end a string at a line feed if its closing quote is missing.
	SingleLine bool
}

// Classes of the bytes that end a word.
const (
	space     = 1
	delimiter = 2
)

var classes = [256]uint8{
	' ': space, '\t': space, '\n': space, '\r': space,
	'{': delimiter, '}': delimiter, '[': delimiter, ']': delimiter,
	':': delimiter, ',': delimiter, '"': delimiter,
}

// Peek skips white space and returns the next byte without consuming it, 0 at the end of the text.
func (s *Scanner) Peek() byte {
	for i := s.At; i < len(s.Text); i++ {
		if c := s.Text[i]; classes[c] != space {
			s.At = i
			return c
		}
	}
	s.At = len(s.Text)
	return 0
}

// Accept skips white space and consumes the next byte if it is c, which must not be 0.
func (s *Scanner) Accept(c byte) bool {
	if s.Peek() != c {
		return false
	}
	s.At++
	return true
}

// Scalar reads a string, a number, true, false or null, and ignores what follows. If a string is invalid, At
// is left at the control character, at the backslash of the invalid escape, or at the end of the text.
func (s *Scanner) Scalar() (v Value, ok bool) {
	c := s.Peek()
	from := s.At
	switch c {
	case '"':
		s.At++
		v.kind = text
		v.escaped, ok = s.restOfString()
	case 't':
		v.kind, ok = boolean, s.literal("true")
	case 'f':
		v.kind, ok = boolean, s.literal("false")
	case 'n':
		v.kind, ok = null, s.literal("null")
	default:
		v.kind, ok = number, s.number()
	}
	v.raw = s.Text[from:s.At]
	return v, ok
}

// Kinds of tokens other than punctuation.
const (
	// End is the end of the text.
	End = 0
	// Quoted is a string. It may contain control characters and invalid escapes.
	Quoted = '"'
	// Unclosed is a string that the end of the text cuts off.
	Unclosed = 'u'
	// Word is any text up to white space, punctuation or a quote. In valid JSON, it is a number or a literal.
	Word = 'w'
)

// Next reads the next token of possibly invalid JSON, which spans Text[from:At]. kind is End, Quoted,
// Unclosed, Word, or one of the characters {}[]:, for punctuation. text is a word, or a string without its
// quotes and with unresolved escapes.
func (s *Scanner) Next() (kind byte, from int, text []byte) {
	c := s.Peek()
	from = s.At
	if from == len(s.Text) {
		return End, from, nil
	}
	s.At++
	switch {
	case c == '"':
		if _, ok := s.restOfString(); ok || s.skipInvalidString() {
			return Quoted, from, s.Text[from+1 : s.At-1]
		}
		return Unclosed, from, s.Text[from+1:]
	case classes[c] == delimiter:
		return c, from, nil
	}
	for s.At < len(s.Text) && classes[s.Text[s.At]] == 0 {
		s.At++
	}
	return Word, from, s.Text[from:s.At]
}

// restOfString advances past the closing quote of the current string, or to its next error.
func (s *Scanner) restOfString() (escaped, ok bool) {
	b, i := s.Text, s.At
	for i < len(b) {
		switch c := b[i]; {
		case c == '"':
			s.At = i + 1
			return escaped, true
		case escapes[c] == 0:
			i += plainPrefix(b[i:])
		case c == '\\' && i+1 < len(b) && unescapes[b[i+1]] != 0:
			i, escaped = i+2, true
		case codeUnit(b[i:]) >= 0:
			i, escaped = i+6, true
		default:
			s.At = i
			return escaped, false
		}
	}
	s.At = i
	return escaped, false
}

// skipInvalidString advances from an error in a string to the end of the string. It returns false if the text
// ends first.
func (s *Scanner) skipInvalidString() bool {
	for !s.SingleLine || !s.skip('\n') {
		if s.skip('\\'); s.At == len(s.Text) {
			return false
		}
		s.At++
		if _, ok := s.restOfString(); ok {
			break
		}
	}
	return true
}

// skip is like Accept, but doesn't skip white space.
func (s *Scanner) skip(c byte) bool {
	if s.At == len(s.Text) || s.Text[s.At] != c {
		return false
	}
	s.At++
	return true
}

func (s *Scanner) literal(word string) bool {
	if len(s.Text)-s.At < len(word) || string(s.Text[s.At:s.At+len(word)]) != word {
		return false
	}
	s.At += len(word)
	return true
}

func (s *Scanner) number() bool {
	s.skip('-')
	if !s.skip('0') && !s.digits() || s.skip('.') && !s.digits() {
		return false
	}
	if !s.skip('e') && !s.skip('E') {
		return true
	}
	if !s.skip('+') {
		s.skip('-')
	}
	return s.digits()
}

func (s *Scanner) digits() bool {
	from := s.At
	for s.At < len(s.Text) && s.Text[s.At] >= '0' && s.Text[s.At] <= '9' {
		s.At++
	}
	return s.At > from
}

// IsNumber reports whether text is a JSON number.
func IsNumber(text string) bool {
	s := Scanner{Text: []byte(text)}
	return s.number() && s.At == len(text)
}

// unescapes maps the character after a backslash to the one that it stands for, except for \u.
var unescapes = [256]byte{
	'"': '"', '\\': '\\', '/': '/', 'b': '\b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t',
}

// unescape appends a validated string with its escapes resolved.
func unescape(out, b []byte) []byte {
	for {
		i := bytes.IndexByte(b, '\\')
		if i < 0 {
			return append(out, b...)
		}
		out = append(out, b[:i]...)
		if c := unescapes[b[i+1]]; c != 0 {
			out, b = append(out, c), b[i+2:]
			continue
		}
		r, n := UnicodeEscape(b[i:])
		out, b = utf8.AppendRune(out, r), b[i+n:]
	}
}

// UnicodeEscape decodes the \uXXXX escape or the surrogate pair of two such escapes at the start of b. n is
// the number of bytes read, 0 if there is no valid escape. An unpaired surrogate becomes U+FFFD.
func UnicodeEscape(b []byte) (r rune, n int) {
	switch r = codeUnit(b); {
	case r < 0:
		return 0, 0
	case !utf16.IsSurrogate(r):
		return r, 6
	}
	if r = utf16.DecodeRune(r, codeUnit(b[6:])); r == utf8.RuneError {
		return r, 6
	}
	return r, 12
}

// codeUnit returns the value of the \uXXXX escape at the start of b, or a negative number if there is none.
func codeUnit(b []byte) rune {
	if len(b) < 6 || b[0] != '\\' || b[1] != 'u' {
		return -1
	}
	return hexDigits[b[2]]<<12 | hexDigits[b[3]]<<8 | hexDigits[b[4]]<<4 | hexDigits[b[5]]
}

// hexDigits maps each hexadecimal digit to its value, and all other bytes to -1.
var hexDigits = func() (t [256]rune) {
	for c := range t {
		t[c] = rune(strings.IndexRune("0123456789abcdef", unicode.ToLower(rune(c))))
	}
	return t
}()
