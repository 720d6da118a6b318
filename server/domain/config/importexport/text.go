package importexport

import (
	"fmt"
	"unicode/utf8"
)

// BlankText is the result of CheckText for a blank content.
const BlankText = "blank content"

// CheckText returns why content is invalid for a configuration, "" if it is valid.
func CheckText(content []byte) string {
	var t textCheck
	t.write(content)
	return t.end()
}

// textCheck checks whether data written in pieces is valid UTF-8 and not blank.
type textCheck struct {
	rest  [utf8.UTFMax]byte // an incomplete character
	n     int
	at    int64
	badAt int64
	bad   bool
	ink   bool // the data has a character other than white space
}

func (t *textCheck) write(b []byte) {
	for t.n > 0 && len(b) > 0 && !t.bad {
		t.rest[t.n] = b[0]
		t.n++
		b = b[1:]
		if utf8.FullRune(t.rest[:t.n]) {
			t.take(t.rest[:t.n])
			t.n = 0
		}
	}
	if t.bad || len(b) == 0 {
		return
	}
	whole := len(b)
	for i := 1; i < utf8.UTFMax && i <= len(b); i++ {
		if utf8.RuneStart(b[len(b)-i]) {
			if !utf8.FullRune(b[len(b)-i:]) {
				whole = len(b) - i
			}
			break
		}
	}
	t.take(b[:whole])
	if !t.bad {
		t.n = copy(t.rest[:], b[whole:])
	}
}

func (t *textCheck) take(b []byte) {
	if !utf8.Valid(b) {
		for i := 0; i < len(b); {
			r, n := utf8.DecodeRune(b[i:])
			if r == utf8.RuneError && n <= 1 {
				t.bad, t.badAt = true, t.at+int64(i)
				return
			}
			i += n
		}
	}
	t.at += int64(len(b))
	for i := 0; !t.ink && i < len(b); i++ {
		t.ink = b[i] > ' '
	}
}

func (t *textCheck) end() string {
	switch {
	case !t.bad && t.n > 0:
		t.bad, t.badAt = true, t.at
		fallthrough
	case t.bad:
		return fmt.Sprintf("not UTF-8: invalid byte %d", t.badAt)
	case !t.ink:
		return BlankText
	}
	return ""
}
