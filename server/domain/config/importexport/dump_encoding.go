package importexport

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"slices"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
)

// sampleSize is how much of a dump decides about its encoding.
const sampleSize = 4 << 20

// convertDump is ToUTF8 for a dump, which may not fit in memory. `from` is "" if it can't be converted.
func convertDump(r io.ReaderAt, size, most int64) (converted func() (io.Reader, error), from string) {
	text, err := dumpText(r, size, most)
	if err != nil {
		return nil, ""
	}
	page, from := encodingOf(sampleOf(text))
	if page == nil {
		return nil, ""
	}
	converted = func() (io.Reader, error) {
		text, err := dumpText(r, size, most)
		return page.NewDecoder().Reader(text), err
	}
	if text, err = converted(); err != nil || !isCleanText(text) {
		return nil, ""
	}
	return converted, from
}

// sampleOf returns the first part of a text that isn't plain ASCII, or nil.
func sampleOf(text io.Reader) []byte {
	for {
		sample, err := io.ReadAll(io.LimitReader(text, sampleSize))
		if err != nil || len(sample) == 0 {
			return nil
		}
		if !slices.ContainsFunc(sample, func(c byte) bool { return c == 0 || c >= utf8.RuneSelf }) {
			continue
		}
		if len(sample) == sampleSize { // end it between characters: those of several bytes have none below '0'
			sample = bytes.TrimRightFunc(sample, func(r rune) bool { return r >= '0' })
		}
		return sample
	}
}

// encodingOf returns the encoding of a sample and its name, or nil unless it looks like UTF-16 or GBK.
func encodingOf(sample []byte) (encoding.Encoding, string) {
	switch bytes.IndexByte(sample, 0) { // SQL starts with ASCII
	case 0:
		return unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), "UTF-16"
	case 1:
		return unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), "UTF-16"
	}
	if _, from := ToUTF8(sample); from == "GBK" {
		return simplifiedchinese.GB18030, from
	}
	return nil, ""
}

// isCleanText reports whether a decoder's output ends without invalid or control characters.
func isCleanText(decoded io.Reader) bool {
	in := bufio.NewReader(decoded)
	for {
		r, _, err := in.ReadRune()
		if err != nil {
			return errors.Is(err, io.EOF)
		}
		if r == utf8.RuneError || isStrayControl(r) {
			return false
		}
	}
}
