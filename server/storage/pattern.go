package storage

import (
	"strings"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

// In a search pattern, '*' matches any characters. All other characters match only themselves.

// MaxPattern is the maximum length of a search pattern in bytes. It is SQLite's limit for GLOB.
const MaxPattern = 50_000

type condition struct {
	sql  string
	args []any
}

var (
	// forLike converts a pattern for LIKE. The escape character is |, so that a backslash matches
	// itself.
	forLike = strings.NewReplacer("|", "||", "%", "|%", "_", "|_", "*", "%")
	// forGlob converts a pattern for SQLite's GLOB, which can use indexes, unlike LIKE with an escape
	// character.
	forGlob = strings.NewReplacer("?", "[?]", "[", "[[]")
)

// isExact reports whether the pattern p matches only itself, because exact is set or because p has no '*'.
func isExact(p string, exact bool) bool { return exact || !strings.Contains(p, "*") }

// matches returns the condition that a column of names matches the pattern p or, if exact is set, equals p. Case counts.
func matches(db *gorm.DB, column, p string, exact bool) condition {
	switch {
	case isExact(p, exact):
		return compared(db, column, " = ?", p)
	case isExternal(db):
		return compared(db, column, like, forLike.Replace(p))
	}
	return condition{column + " GLOB ?", []any{forGlob.Replace(p)}}
}

const like = " LIKE ? ESCAPE '|'"

// The most tags in a filter, and the most patterns among them. SQLite limits the arguments and the depth of a condition.
const maxFilterTags, maxTagPatterns = 10_000, 200

// splitTags returns the tags of f that match only themselves, and the patterns.
func splitTags(f config.Filter) (names, patterns []string) {
	for _, tag := range f.Tags {
		if isExact(tag, f.Exact) {
			names = append(names, tag)
		} else {
			patterns = append(patterns, tag)
		}
	}
	return names, patterns
}

func checkTags(f config.Filter) error {
	if _, patterns := splitTags(f); len(f.Tags) > maxFilterTags || len(patterns) > maxTagPatterns {
		return fault.New(fault.Invalid, "%d tags given, %d of them with *; at most %d are allowed, and %d with *",
			len(f.Tags), len(patterns), maxFilterTags, maxTagPatterns)
	}
	return nil
}

// hasTag returns the condition that a configuration has one of the tags of f.
func hasTag(db *gorm.DB, f config.Filter) condition {
	var alternatives []string
	var args []any
	add := func(c condition) { alternatives, args = append(alternatives, c.sql), append(args, c.args...) }
	names, patterns := splitTags(f)
	if len(names) > 0 {
		add(isOneOf(db, "tag_name", names))
	}
	for _, p := range patterns {
		add(matches(db, "tag_name", p, false))
	}
	return condition{"id IN (SELECT id FROM config_tags_relation WHERE " + strings.Join(alternatives, " OR ") + ")", args}
}

// contains returns the condition that the content matches the pattern p. In SQLite contents are blobs, which
// GLOB would read only up to the first zero byte. So a search for a substring uses instr. For other patterns,
// instr finds rows with the longest part of the pattern, and resource.MatchPattern checks these.
func contains(db *gorm.DB, p string) condition {
	if isExternal(db) {
		return condition{"content" + like, []any{forLike.Replace(p)}}
	}
	if isExact(p, false) {
		return condition{"content = ?", []any{[]byte(p)}}
	}
	longest, pieces := "", 0
	for piece := range strings.FieldsFuncSeq(p, func(r rune) bool { return r == '*' }) {
		pieces++
		if len(piece) > len(longest) {
			longest = piece
		}
	}
	switch {
	case pieces == 1 && p[0] == '*' && p[len(p)-1] == '*':
		return condition{"instr(content, ?) > 0", []any{[]byte(longest)}}
	case pieces == 0:
		return condition{"1 = 1", nil}
	}
	return condition{"instr(content, ?) > 0 AND nacre_match(?, content)", []any{[]byte(longest), p}}
}

func checkPattern(patterns ...string) error {
	for _, p := range patterns {
		if len(p) > MaxPattern {
			return fault.New(fault.Invalid, "the search text has %d bytes, at most %d are allowed", len(p), MaxPattern)
		}
	}
	return nil
}
