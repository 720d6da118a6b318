package fuzzy

import (
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
)

// maxPattern is the maximum length of a pattern in bytes. Longer patterns can't match any valid name.
const maxPattern = 1024

// Pattern selects names of one namespace. In group and name, a * matches any characters. The * may be the
// whole group or name, or be at its beginning, its end, or both.
type Pattern struct {
	text      string
	namespace string
	group     glob
	name      glob
}

// glob matches group or service names. It may have a * at each end.
type glob struct {
	text         string
	front, back  bool // there is a * at this end
	isEverything bool
}

// Parse parses a pattern of the form namespace>>group>>name. It returns an Invalid fault for any other text.
func Parse(text string) (Pattern, error) {
	parts := strings.Split(text, ">>")
	if len(parts) != 3 || len(text) > maxPattern || parts[1] == "" || parts[2] == "" {
		return Pattern{}, fault.New(fault.Invalid, "invalid pattern %.100q, must be namespace>>group>>name, with * as a wildcard in group and name", text)
	}
	p := Pattern{text: text, namespace: strings.TrimSpace(parts[0]), group: parseGlob(parts[1]), name: parseGlob(parts[2])}
	if p.namespace == "" {
		p.namespace = "public"
	}
	return p, nil
}

func parseGlob(s string) glob {
	if s == "*" || s == "**" {
		return glob{isEverything: true}
	}
	g := glob{}
	s, g.front = strings.CutPrefix(s, "*")
	s, g.back = strings.CutSuffix(s, "*")
	g.text = s
	return g
}

func (g *glob) matches(s string) bool {
	switch {
	case g.isEverything:
		return true
	case g.front && g.back:
		return strings.Contains(s, g.text)
	case g.front:
		return strings.HasSuffix(s, g.text)
	case g.back:
		return strings.HasPrefix(s, g.text)
	}
	return s == g.text
}

// String returns the pattern as it was written.
func (p *Pattern) String() string { return p.text }

// Matches reports whether p selects k.
func Matches[K Name](p *Pattern, k K) bool {
	namespace, group, name := k.Parts()
	return namespace == p.namespace && p.group.matches(group) && p.name.matches(name)
}
