// Package charset turns the bytes of a file into text. A file is UTF-8, or what its byte order mark says, or what the
// user names. Nothing is detected.
package charset

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
	"golang.org/x/text/transform"
)

// Encoding is the name of an encoding, as Named returns it.
type Encoding string

const (
	// Default is UTF-8 when the user has named no encoding.
	Default Encoding = ""
	// UTF8 differs from Default in that Decode accepts NUL bytes.
	UTF8 Encoding = "utf-8"

	utf32LE Encoding = "utf-32le"
	utf32BE Encoding = "utf-32be"
)

// MarkSize is the length of the longest byte order mark.
const MarkSize = 4

// Examples are the encodings that messages and forms suggest.
const Examples = "gbk, big5, shift_jis, euc-kr, windows-1252, utf-16le"

// Named returns the encoding with this name. Names mean what they do in browsers, so latin1 is windows-1252.
func Named(name string) (Encoding, error) {
	e := Encoding(strings.ToLower(strings.TrimSpace(name)))
	switch e.codec() {
	case nil, encoding.Replacement, charmap.XUserDefined: // the last two stand for what browsers don't decode
		return Default, fmt.Errorf("unknown encoding %.40q; use a name such as %s", name, Examples)
	case unicode.UTF8:
		return UTF8, nil
	}
	return e, nil
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (e *Encoding) UnmarshalText(name []byte) (err error) {
	*e, err = Named(string(name))
	return err
}

// codec returns nil for an unknown name.
func (e Encoding) codec() encoding.Encoding {
	switch e {
	case utf32LE:
		return utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM)
	case utf32BE:
		return utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM)
	}
	if c, err := htmlindex.Get(string(e)); err == nil {
		return c
	}
	c, _ := ianaindex.IANA.Encoding(string(e)) // browsers lack the code pages of names in ZIP files, such as cp437
	return c
}

// Of returns the encoding of a file that starts with head: that of its byte order mark, or else e.
func (e Encoding) Of(head []byte) Encoding {
	switch {
	case bytes.HasPrefix(head, []byte("\xff\xfe\x00\x00")): // it starts like that of UTF-16
		return utf32LE
	case bytes.HasPrefix(head, []byte("\x00\x00\xfe\xff")):
		return utf32BE
	case bytes.HasPrefix(head, []byte("\xff\xfe")):
		return "utf-16le"
	case bytes.HasPrefix(head, []byte("\xfe\xff")):
		return "utf-16be"
	case bytes.HasPrefix(head, []byte("\ufeff")):
		return UTF8
	}
	return e
}

// IsUTF8 reports whether e is Default or UTF8.
func (e Encoding) IsUTF8() bool { return e == Default || e == UTF8 }

// ForEntry returns the encoding of a name or content in a folder or archive for which the user has named e. Windows mixes
// encodings there, so e doesn't apply to UTF-8. UTF-16 and UTF-32 would turn almost any bytes into text, so they apply only if
// there is a NUL, as each of their ASCII characters has one.
func (e Encoding) ForEntry(b []byte) Encoding {
	if IsText(b) || e.isWide() && bytes.IndexByte(b, 0) < 0 {
		return Default
	}
	return e
}

// isWide reports whether e needs several bytes for an ASCII character.
func (e Encoding) isWide() bool {
	if e.IsUTF8() {
		return false
	}
	letter, _ := e.codec().NewEncoder().String("a") // every encoding has this letter
	return len(letter) > 1
}

// Decode returns the text of a file in UTF-8, without a byte order mark. The result may share memory with b. The
// error is an *Error.
//
// A NUL is refused unless e is UTF8, because that is how UTF-16 without a mark would be misread.
func (e Encoding) Decode(b []byte) ([]byte, error) {
	text := e.Convert(b)
	if !IsText(text) {
		if err := e.Check(bytes.NewReader(b)); err != nil {
			return nil, err
		}
	}
	return bytes.TrimLeft(text, "\ufeff"), nil // converting a file with a mark can add a second one
}

// IsText reports whether b is valid UTF-8 without NUL bytes.
func IsText(b []byte) bool { return utf8.Valid(b) && bytes.IndexByte(b, 0) < 0 }

// Convert is Decode for a file of which only parts matter, such as settings between comments. It refuses nothing:
// what can't be decoded is invalid UTF-8 in the result.
func (e Encoding) Convert(b []byte) []byte {
	if e.Of(b).IsUTF8() {
		return bytes.TrimPrefix(b, []byte("\ufeff"))
	}
	text, _, _ := transform.Bytes(e.decoder(b), b) // decoders don't fail
	return text
}

// Reader is Convert for a stream.
func (e Encoding) Reader(r io.Reader) io.Reader {
	in := bufio.NewReader(r)
	head, _ := in.Peek(MarkSize) // after an error, the next read fails, too
	return transform.NewReader(in, e.decoder(head))
}

// Check returns the *Error for which Decode would refuse a stream, or the error of r.
func (e Encoding) Check(r io.Reader) error {
	file := bufio.NewReader(r)
	head, _ := file.Peek(MarkSize) // after an error, the next read fails, too
	found := e.ErrorIn(head, 1)
	allowsNUL := e == UTF8 && found.As == UTF8
	for text := bufio.NewReader(e.Reader(file)); ; {
		switch c, size, err := text.ReadRune(); {
		case err == io.EOF:
			return nil
		case err != nil:
			return err
		case c == '\n':
			found.Line++
		case c == 0 && !allowsNUL, c == utf8.RuneError && size == 1:
			found.IsNUL = c == 0
			return found
		}
	}
}

// ErrorIn returns the error for a line of a file that starts with head.
func (e Encoding) ErrorIn(head []byte, line int) *Error {
	return &Error{Line: line, As: cmp.Or(e.Of(head), UTF8), HasMark: Default.Of(head) != Default}
}

func (e Encoding) decoder(head []byte) transform.Transformer {
	actual := e.Of(head)
	if actual.IsUTF8() {
		return unicode.BOMOverride(transform.Nop)
	}
	written, _ := actual.codec().NewEncoder().Bytes([]byte("\ufffd")) // nil for most encodings
	// The decoder turns a mark into that of UTF-8, which BOMOverride removes.
	return transform.Chain(unreplaced{actual.codec().NewDecoder(), written}, unicode.BOMOverride(transform.Nop))
}

// unreplaced is a decoder that writes invalid UTF-8 for undecodable bytes. Those of x/text write U+FFFD, which a file
// may also really contain.
type unreplaced struct {
	transform.Transformer
	written []byte // U+FFFD in the file's encoding
}

// Transform implements transform.Transformer.
func (u unreplaced) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	nDst, nSrc, err = u.Transformer.Transform(dst, src, atEOF)
	text, replacement := dst[:nDst], []byte("\ufffd")
	if n := bytes.Count(text, replacement); n > 0 && (u.written == nil || n > bytes.Count(src[:nSrc], u.written)) {
		copy(text, bytes.ReplaceAll(text, replacement, []byte("\xff\xff\xff")))
	}
	return nDst, nSrc, err
}
