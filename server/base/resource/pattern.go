package resource

import (
	"bytes"
	"strings"
)

// MatchPattern reports whether all of s matches a pattern, in which '*' matches any characters.
func MatchPattern(pattern string, s []byte) bool {
	first, rest, wild := strings.Cut(pattern, "*")
	if !bytes.HasPrefix(s, []byte(first)) {
		return false
	}
	s = s[len(first):]
	if !wild {
		return len(s) == 0
	}
	for {
		piece, more, wild := strings.Cut(rest, "*")
		if !wild {
			return bytes.HasSuffix(s, []byte(piece))
		}
		i := bytes.Index(s, []byte(piece))
		if i < 0 {
			return false
		}
		s, rest = s[i+len(piece):], more
	}
}
