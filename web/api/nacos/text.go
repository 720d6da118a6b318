// Package nacos contains what the versions of Nacos' HTTP API have in common: parameters, responses, and the
// spelling of names and namespaces.
//
// Quirks of a single version belong in that version's package. Only this package knows the spellings of the
// default namespace ("", "public", "null").
package nacos

import (
	"encoding/csv"
	"io"
	"strings"
	"time"
	"unsafe"
)

// Blank reports whether s is empty or only white space.
func Blank(s string) bool { return strings.TrimSpace(s) == "" }

// textOf returns b as a string that shares its memory.
func textOf(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// unsafeBytes returns the bytes of s without copying them. They must not be modified.
func unsafeBytes(s string) []byte { return unsafe.Slice(unsafe.StringData(s), len(s)) }

func modified(ms int64) time.Time { return time.UnixMilli(ms) }

// ByteOrderMark at the start of a CSV file makes Excel read it as UTF-8.
const ByteOrderMark = "\uFEFF"

// NoFormula escapes a client-supplied value so that spreadsheets don't evaluate it as a formula.
func NoFormula(s string) string {
	if s != "" && strings.ContainsRune("=+-@\t\r", rune(s[0])) {
		return "'" + s
	}
	return s
}

// Sheet writes a CSV file for a spreadsheet.
type Sheet struct{ out *csv.Writer }

// NewSheet returns a Sheet that writes to w. It doesn't report the errors of w.
func NewSheet(w io.Writer) Sheet { return Sheet{csv.NewWriter(w)} }

// Row writes a row in which no cell is a formula.
func (s Sheet) Row(cells ...string) {
	row := make([]string, len(cells))
	for i, cell := range cells {
		row[i] = NoFormula(cell)
	}
	_ = s.out.Write(row)
}

// Flush passes the buffered rows on.
func (s Sheet) Flush() { s.out.Flush() }

// LabelPart converts text for use in a Prometheus label name: everything except ASCII letters and digits
// becomes _. The result may start with a digit, which a label name must not.
func LabelPart(text string) string {
	return strings.Map(func(r rune) rune {
		if r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' {
			return r
		}
		return '_'
	}, text)
}
