package diff

import (
	"slices"

	"github.com/nacre-server/nacre/server/base/format"
)

// KeyChange is the change of one key. Before is empty for an added key. After is empty for a removed key.
type KeyChange struct {
	Key, Before, After string
}

// KeyChanges are the keys that differ between two contents. Added and Changed are in the order of the second
// content, Removed is in the order of the first.
type KeyChanges struct {
	Added, Removed, Changed []KeyChange
}

// Empty reports whether the contents have the same keys with the same values.
func (c *KeyChanges) Empty() bool { return len(c.Added)+len(c.Removed)+len(c.Changed) == 0 }

// Keys compares two contents by their keys. A blank content has no keys. A string differs from another value
// with the same text, such as "1" and 1; in that case, strings are shown in quotes. If format.Flatten returns
// an error for a or b, Keys returns that error.
func Keys(t format.Type, a, b []byte) (KeyChanges, error) {
	var c KeyChanges
	before, err := flatten(t, a)
	if err != nil {
		return c, err
	}
	after, err := flatten(t, b)
	if err != nil {
		return c, err
	}
	old, now := byKey(before), byKey(after)
	for _, p := range before {
		if _, stays := now[p.Key]; !stays && len(old[p.Key]) > 0 {
			c.Removed = append(c.Removed, KeyChange{Key: p.Key, Before: shown(old[p.Key], false)})
			old[p.Key] = nil
		}
	}
	for _, p := range after {
		was, is := old[p.Key], now[p.Key]
		switch {
		case len(is) == 0: // a duplicate of a key that was already compared
		case len(was) == 0:
			c.Added = append(c.Added, KeyChange{Key: p.Key, After: shown(is, false)})
		case !slices.Equal(was, is):
			kinds := shown(was, false) == shown(is, false)
			c.Changed = append(c.Changed, KeyChange{p.Key, shown(was, kinds), shown(is, kinds)})
		}
		now[p.Key] = nil
	}
	return c, nil
}

func flatten(t format.Type, content []byte) ([]format.Pair, error) {
	if isBlank(content) {
		return nil, nil
	}
	return format.Flatten(t, content)
}

func isBlank(content []byte) bool {
	return !slices.ContainsFunc(content, func(c byte) bool { return c != ' ' && c != '\t' && c != '\r' && c != '\n' })
}

// value is one value of a key. Formats that allow duplicate keys can have several per key.
type value struct {
	text   string
	quoted bool
}

func byKey(pairs []format.Pair) map[string][]value {
	m := make(map[string][]value, len(pairs))
	for _, p := range pairs {
		m[p.Key] = append(m[p.Key], value{p.Value, p.Quoted})
	}
	return m
}

// shown formats values for display. If `quotes` is true, it puts strings in quotes.
func shown(values []value, quotes bool) string {
	out := ""
	for i, v := range values {
		if i > 0 {
			out += ", "
		}
		if quotes && v.quoted {
			out += `"` + v.text + `"`
		} else {
			out += v.text
		}
	}
	return out
}
