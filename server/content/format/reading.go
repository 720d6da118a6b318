package format

import (
	"bytes"
	"slices"
	"strings"
)

// This file defines how applications read a content beyond its syntax: which names are the same key, where
// documents start, and which of them depend on a profile. It follows Spring Boot. Validation rules, search and
// comparisons all use it.

// HasProfiles reports whether Spring Boot reads the format itself, with relaxed names and several documents.
func (t Type) HasProfiles() bool { return t == YAML || t == Properties }

// IsDash reports whether c only separates the words of a name, so that relaxed names ignore it.
func IsDash(c byte) bool { return c == '-' || c == '_' }

// Canonical returns the same text for all spellings of a key: max-size, max_size and maxSize become maxsize. Map keys
// in [brackets] stay as they are, and so does a dash at the start of a name, as in _id.
func Canonical(key string) string {
	if !strings.ContainsFunc(key, func(c rune) bool { return c == '-' || c == '_' || c >= 'A' && c <= 'Z' }) {
		return key
	}
	out, literal := make([]byte, 0, len(key)), false
	for i := range len(key) {
		c := key[i]
		switch {
		case c == '[' || c == ']':
			literal = c == '['
		case literal:
		case IsDash(c) && i > 0 && key[i-1] != '.':
			continue
		case c >= 'A' && c <= 'Z':
			c += 'a' - 'A'
		}
		out = append(out, c)
	}
	return string(out)
}

// DocumentPath returns the path that the keys of document n start with. The first document is 0 and has none.
func DocumentPath(n int) string {
	if n == 0 {
		return ""
	}
	return element("---", n)
}

// StartsDocument reports whether the line of a properties file that starts at offset `at` separates two documents. That
// is #--- or !--- without indentation, unless the line before or after it is a comment with the same character. The
// line must not continue a value.
func StartsDocument(text []byte, at int) bool {
	line := text[at:]
	if len(line) < 4 || line[0] != '#' && line[0] != '!' || string(line[1:4]) != "---" {
		return false
	}
	next := trimBlanks(line[4:])
	if len(next) > 0 && next[0] != '\r' && next[0] != '\n' {
		return false
	}
	next = bytes.TrimPrefix(bytes.TrimPrefix(next, []byte{'\r'}), []byte{'\n'})
	before := bytes.TrimSuffix(bytes.TrimSuffix(text[:at], []byte{'\n'}), []byte{'\r'})
	before = before[bytes.LastIndexAny(before, "\r\n")+1:]
	return !bytes.HasPrefix(trimBlanks(before), line[:1]) && !bytes.HasPrefix(trimBlanks(next), line[:1])
}

// The keys that restrict a document to profiles, since Spring Boot 2.4 and before.
const (
	activateKey = "spring.config.activate."
	profilesKey = "spring.profiles"
)

// isCondition reports whether the value with this canonical path restricts its document to profiles.
func isCondition(path string) bool {
	return strings.HasPrefix(path, activateKey) || path == profilesKey || strings.HasPrefix(path, profilesKey+"[")
}

// mayHoldCondition reports whether the section with this canonical path can restrict its document to profiles.
func mayHoldCondition(path string) bool {
	return path == profilesKey || strings.HasPrefix(activateKey, path+".")
}

// IsConditional reports whether applications use the document v only with certain profiles.
func (v *Value) IsConditional() bool { return v.hasCondition("") }

func (v *Value) hasCondition(parent string) bool {
	return slices.ContainsFunc(v.Members, func(m Member) bool {
		path := child(parent, Canonical(m.Name))
		if m.Value.Kind != Object {
			return m.Value.Kind != Null && isCondition(path)
		}
		return mayHoldCondition(path) && m.Value.hasCondition(path)
	})
}
