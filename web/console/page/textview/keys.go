package textview

import (
	"cmp"
	"strings"

	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// maxKeyRows is the number of changed keys that a page lists.
const maxKeyRows = 40

// The values of components.KeyChange.Kind.
const (
	added   = "added"
	removed = "removed"
	changed = "changed"
)

// KeyDifference compares two contents by key. It returns nil for types without keys, such as plain text, and
// for invalid content.
func KeyDifference(r *page.Request, typ string, a, b []byte) *components.Keys {
	return KeyDifferenceOf(r, format.NewContent(format.Type(typ), a), format.NewContent(format.Type(typ), b))
}

// KeyDifferenceOf is KeyDifference for contents that other steps may have parsed.
func KeyDifferenceOf(r *page.Request, a, b *format.Content) *components.Keys {
	changes, err := diff.KeysOf(a, b)
	if err != nil {
		return nil
	}
	w, m := &r.Words.Parts, &components.Keys{RevealForm: components.RevealForm}
	var counts []string
	all := 0
	add := func(kind, count string, list []diff.KeyChange) {
		if all += len(list); len(list) > 0 {
			counts = append(counts, i18n.Fill(count, r.Count(len(list))))
		}
		for _, c := range list[:min(len(list), maxKeyRows-len(m.Rows))] {
			m.Rows = append(m.Rows, keyChange(w, kind, c))
		}
	}
	add(removed, w.KeysRemoved, changes.Removed)
	add(changed, w.KeysChanged, changes.Changed)
	add(added, w.KeysAdded, changes.Added)
	m.Summary = cmp.Or(strings.Join(counts, " · "), i18n.Fill(w.KeysChanged, r.Count(0)))
	if all > len(m.Rows) {
		m.More = i18n.Fill(w.MoreKeys, r.Count(all-len(m.Rows)))
	}
	return m
}

func keyChange(w *i18n.Parts, kind string, c diff.KeyChange) components.KeyChange {
	row := components.KeyChange{Kind: kind, Key: c.Key, HasSecret: ops.HasPlaceholders([]byte(c.Before + c.After))}
	switch kind {
	case added:
		row.Value = ThreeLines.Added(w.KeyAdded, c.After)
	case removed:
		row.Value = ThreeLines.Removed(w.KeyRemoved, c.Before)
	default:
		row.Value = ThreeLines.Changed(w, c.Before, c.After)
	}
	return row
}

// Pairs returns the values that changed, nil for none. Each input element consists of a name, the old value and the new
// value.
func Pairs(r *page.Request, all [][3]string) *components.Keys {
	var list []components.KeyChange
	for _, x := range all {
		kind := changed
		switch {
		case x[1] == x[2]:
			continue
		case x[1] == "":
			kind = added
		case x[2] == "":
			kind = removed
		}
		list = append(list, keyChange(&r.Words.Parts, kind, diff.KeyChange{Key: x[0], Before: x[1], After: x[2]}))
	}
	if list == nil {
		return nil
	}
	return &components.Keys{Rows: list}
}
