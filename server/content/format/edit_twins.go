package format

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
)

// This file finds the existing key that a user probably means by a key in the notation of .NET; see json_twins.go.

// checkTwin refuses a new key that has a twin.
func (o *Outline) checkTwin(k Key) error {
	twin := o.twinOf(k)
	if twin == nil {
		return nil
	}
	const text = "can't add %s: .NET would read it as %s in line %d; use that spelling, or put a name in double quotes to add it anyway"
	return fault.New(fault.Invalid, text, k.Path, twin.path(), o.line(twin.start)).WithCode(CodeAmbiguousKey)
}

// twinOf returns the value of JSON whose key differs from k only in these ways, or nil. A key with quotes has no twin.
func (o *Outline) twinOf(k Key) *entry {
	path := splitKey(k.Path)
	if o.typ != JSON || slices.ContainsFunc(path, step.isExact) {
		return nil
	}
	names := make([]string, len(path))
	for i, s := range path {
		names[i] = looseName(s)
	}
	return o.documents[0].findLoosely(strings.Join(names, "."))
}

// looseName returns a name with dots for its colons, or an index without its brackets.
func looseName(s step) string {
	if isIndex(s) {
		return strings.Trim(s.name, "[]")
	}
	return strings.ReplaceAll(s.name, ":", ".")
}

// findLoosely returns the value below e whose loose names, joined with dots, are a key in any case. It returns nil if there is none.
func (e *entry) findLoosely(key string) *entry {
	for _, c := range e.children {
		name := looseName(c.names[0])
		if len(name) > len(key) || !strings.EqualFold(key[:len(name)], name) {
			continue
		}
		if len(name) == len(key) && len(c.children) == 0 {
			return c
		}
		if rest, isBelow := strings.CutPrefix(key[len(name):], "."); isBelow {
			if found := c.findLoosely(rest); found != nil {
				return found
			}
		}
	}
	return nil
}
