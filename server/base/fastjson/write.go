package fastjson

import (
	"encoding/binary"
	"math/bits"
	"strings"
	"unicode/utf8"
	"unsafe"
)

// 64-bit words in which every byte is 0x01 (ones) or 0x80 (highs).
const (
	ones  = 0x0101010101010101
	highs = 0x8080808080808080
)

// AppendString appends s as a JSON string. Invalid UTF-8 becomes U+FFFD.
func AppendString(b []byte, s string) []byte {
	if !utf8.ValidString(s) {
		s = strings.ToValidUTF8(s, "\uFFFD")
	}
	return AppendUTF8(b, unsafe.Slice(unsafe.StringData(s), len(s)))
}

// AppendUTF8 is like AppendString, but for text that is known to be valid UTF-8, such as the content of a
// configuration. It checks eight bytes at a time for characters to escape, so that most text is simply
// copied.
func AppendUTF8(b, text []byte) []byte {
	b = append(b, '"')
	for len(text) > 0 {
		n := plainPrefix(text)
		b = append(b, text[:n]...)
		text = text[n:]
		// Escapes are often adjacent, for example a quote before a line end.
		for len(text) > 0 && escapes[text[0]] != 0 {
			b = appendEscape(b, text[0])
			text = text[1:]
		}
	}
	return append(b, '"')
}

// plainPrefix returns how many bytes at the start of text need no escape.
func plainPrefix(text []byte) int {
	i := 0
	for ; i+8 <= len(text); i += 8 {
		w := binary.LittleEndian.Uint64(text[i:])
		if m := mustEscape(w); m != 0 {
			return i + bits.TrailingZeros64(m)/8
		}
	}
	for ; i < len(text); i++ {
		if escapes[text[i]] != 0 {
			break
		}
	}
	return i
}

// mustEscape finds the first byte in w that is a control character, a quote or a backslash. The lowest bit
// set in the result is in that byte. Higher bits may be wrong. The result is 0 if there is no such byte.
func mustEscape(w uint64) uint64 {
	quote := w ^ ones*'"'
	slash := w ^ ones*'\\'
	return (((w - ones*0x20) & ^w) | ((quote - ones) & ^quote) | ((slash - ones) & ^slash)) & highs
}

// escapes maps each byte that needs an escape to the letter after the backslash, 'u' for the long form.
var escapes = func() (t [256]byte) {
	for c := range 0x20 {
		t[c] = 'u'
	}
	t['\b'], t['\t'], t['\n'], t['\f'], t['\r'], t['"'], t['\\'] = 'b', 't', 'n', 'f', 'r', '"', '\\'
	return t
}()

func appendEscape(b []byte, c byte) []byte {
	e := escapes[c]
	if e != 'u' {
		return append(b, '\\', e)
	}
	const hex = "0123456789ABCDEF"
	return append(b, '\\', 'u', '0', '0', hex[c>>4], hex[c&15])
}
