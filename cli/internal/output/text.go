package output

import (
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"

	"golang.org/x/term"
)

// WriteContent writes content unchanged, unless out is a terminal: there, control characters are escaped, so that
// content can't control the terminal, and a missing newline is added.
func WriteContent(out io.Writer, content string) error {
	if IsTerminal(out) {
		content = EscapeControl(content)
		if !strings.HasSuffix(content, "\n") {
			content += "\n"
		}
	}
	_, err := io.WriteString(out, content)
	return err
}

// EscapeControl escapes control characters, which a terminal would execute, and characters that change the text direction.
func EscapeControl(text string) string {
	var b strings.Builder
	for i, r := range text {
		switch {
		case r == '\n' || r == '\t' || r == '\r' && strings.HasPrefix(text[i:], "\r\n"):
			b.WriteRune(r)
		case r < ' ' || r == 0x7f:
			fmt.Fprintf(&b, `\x%02x`, r)
		case isControl(r):
			fmt.Fprintf(&b, `\u%04x`, r)
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

func isControl(r rune) bool {
	overridesDirection := r >= 0x202a && r <= 0x202e
	isolatesDirection := r >= 0x2066 && r <= 0x2069
	return unicode.IsControl(r) || overridesDirection || isolatesDirection
}

// Plural returns n followed by the singular or the plural text.
func Plural(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

// Printable returns text for printing. It replaces control characters, which file names can contain.
func Printable(text string) string {
	return strings.Map(func(r rune) rune {
		if isControl(r) {
			return '\uFFFD'
		}
		return r
	}, strings.ToValidUTF8(text, "\uFFFD"))
}

// IsTerminal reports whether f is a terminal.
func IsTerminal(f any) bool {
	if _, ok := f.(guarded); ok {
		return true
	}
	file, ok := f.(*os.File)
	if !ok {
		return false
	}
	raw, err := file.SyscallConn() // unlike Fd, it doesn't switch the file to blocking mode
	if err != nil {
		return false
	}
	is := false
	return raw.Control(func(fd uintptr) { is = term.IsTerminal(int(fd)) }) == nil && is
}

// Bytes formats a number of bytes with a suitable unit.
func Bytes(n int64) string {
	const kib = 1 << 10
	switch {
	case n < kib:
		return fmt.Sprintf("%d B", n)
	case n < kib*kib:
		return fmt.Sprintf("%.1f KiB", float64(n)/kib)
	case n < kib*kib*kib:
		return fmt.Sprintf("%.1f MiB", float64(n)/(kib*kib))
	}
	return fmt.Sprintf("%.1f GiB", float64(n)/(kib*kib*kib))
}
