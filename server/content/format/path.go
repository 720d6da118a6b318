package format

import (
	"slices"
	"strings"
)

// KeyPath is the parsed name of a key or section, such as quota.tenants[1001]. Use it to compare names that may be spelled differently.
type KeyPath struct {
	steps keyPath
	// exact is the number of leading steps of the path that must match exactly. Later steps also match other spellings, such as maxSize for
	// max-size.
	exact int
}

// Path returns the path of a Field.Key, or of a key that a user typed.
func (t Type) Path(key string) KeyPath {
	p := KeyPath{steps: splitKey(key)}
	if !t.HasProfiles() {
		p.exact = len(p.steps)
	}
	return p
}

// Path returns the path of the field's key, without its profile.
func (f *Field) Path() KeyPath { return f.in.typ.Path(f.Key) }

// Is reports whether two paths name the same key. In YAML and properties, max-size and maxSize are the same key, but node-1-11
// and node-11-1 are not.
func (p KeyPath) Is(other KeyPath) bool { return len(p.steps) == len(other.steps) && p.IsIn(other) }

// Depth returns the number of steps in the path, such as 2 for db.pool.
func (p KeyPath) Depth() int { return len(p.steps) }

// IsIn reports whether p names the given section itself, or a key inside that section.
func (p KeyPath) IsIn(section KeyPath) bool {
	if len(p.steps) < len(section.steps) {
		return false
	}
	for i, s := range section.steps {
		own := p.steps[i]
		isExact := i < max(p.exact, section.exact) || own.exact || s.exact
		if own.name != s.name && (isExact || !isSpellingOf(own.name, s.name)) {
			return false
		}
	}
	return true
}

// Among returns a copy of p, a path that a user typed, for searching a file with the given keys. The leading parts of p
// that occur in the file exactly as typed then match no other spelling. For example, zh-CN doesn't select zh_CN in a file
// that has both, but does select it in a file that has only zh_CN.
func (p KeyPath) Among(keys []string) KeyPath {
	for _, key := range keys {
		steps, n := splitKey(key), 0
		for n < min(len(steps), len(p.steps)) && steps[n].name == p.steps[n].name {
			n++
		}
		p.exact = max(p.exact, n)
	}
	return p
}

// Sections returns the names of the sections that contain a key, outermost first: a and a.b for the key a.b.c.
func (p KeyPath) Sections() (names []string) {
	whole, end := p.steps.String(), 0
	for i, s := range p.steps {
		if i > 0 {
			names = append(names, whole[:end])
		}
		if i > 0 && !s.inBrackets() {
			end += len(".")
		}
		end += len(s.name)
	}
	return names
}

// isSpellingOf reports whether two names are spellings of the same key, such as max-size and maxSize. The numbers in the names must be
// equal, so node-1-11 is not a spelling of node-11-1.
func isSpellingOf(a, b string) bool {
	isNoDigit := func(c rune) bool { return c < '0' || c > '9' }
	return Canonical(a) == Canonical(b) && slices.Equal(strings.FieldsFunc(a, isNoDigit), strings.FieldsFunc(b, isNoDigit))
}

// InTheWay returns the keys of fs that must be removed before a field of another content can be added. For example, the value `pool: 5` is
// in the way of pool.size, and a section pool with the key size is in the way of `pool: 5`. Keys that are written flat, as in a properties
// file, don't get in each other's way.
func (fs *Fields) InTheWay(f *Field) (keys []*Field) {
	if f.in.typ == Properties || f.in.loggerAt(splitKey(f.Key)) > 0 {
		return nil
	}
	for n := 1; n < len(f.path); n++ {
		for _, own := range fs.byName[f.sectionName(n)] {
			isFlat := own.entry != nil && own.Kind != List && own.in.isDotted(own.entry)
			if own.Kind != Object && !isFlat {
				keys = append(keys, own)
			}
		}
	}
	isSection := fs.sections().spelled[f.spelled] || fs.sections().spellings[f.relaxed] > 0
	if f.Kind == Object || !isSection {
		return keys
	}
	for _, own := range fs.All {
		if own.isNestedIn(f.relaxed) {
			keys = append(keys, own)
		}
	}
	return keys
}

// isNestedIn reports whether a field is written inside the given section, at any depth. The section's name must have the normalized form of
// Field.relaxed.
func (f *Field) isNestedIn(section string) bool {
	for n := 1; n < len(f.path) && strings.HasPrefix(f.relaxed, section); n++ {
		if f.sectionName(n) == section {
			return true
		}
	}
	return false
}
