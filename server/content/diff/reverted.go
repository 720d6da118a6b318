package diff

import (
	"bytes"
	"errors"
	"slices"

	"github.com/nacre-server/nacre/server/content/format"
)

// Reverted returns the keys that were changed, added or removed between `base` and `now`, and that `next` has as they were in
// `base`. A blank content has no keys. It returns an error if a content can't be read by keys, as Keys does.
func Reverted(t format.Type, base, now, next []byte) ([]string, error) {
	texts := [][]byte{base, now, next}
	if slices.ContainsFunc(texts, isHidden) {
		return nil, errors.New("the keys of a hidden content are unknown")
	}
	var parsed format.Contents // two of the texts are often equal
	var sides [3]*format.Fields
	for i, text := range texts {
		var err error
		if sides[i], err = fieldsOf(parsed.Of(t, text), texts...); err != nil {
			return nil, err
		}
	}
	keys := revertedFields("", sides[0], sides[1], sides[2], 0)
	for i := range keys {
		keys[i] = t.ShownKey(keys[i])
	}
	return keys, nil
}

// RevertsLines is like Reverted for contents without keys. It reports whether `next` has a line of `base` that `now` has changed or
// removed, or lacks a line that `now` has added. The order of the lines and their indentation don't count.
func RevertsLines(base, now, next []byte) bool {
	inBase, inNow, inNext := distinctLines(base), distinctLines(now), distinctLines(next)
	var removed, added, kept int
	for line := range inBase {
		if inNow[line] {
			continue
		}
		if inNext[line] {
			return true
		}
		removed++
	}
	for line := range inNow {
		if inBase[line] {
			continue
		}
		added++
		if inNext[line] {
			kept++
		}
	}
	// Each removed line accounts for one added line, as its new value. `next` may have a third value instead.
	return added > max(removed, kept)
}

func distinctLines(text []byte) map[string]bool {
	set := make(map[string]bool)
	for line := range bytes.Lines(text) {
		if line = bytes.TrimSpace(line); len(line) > 0 {
			set[string(line)] = true
		}
	}
	return set
}

// revertedFields is Reverted for the fields of three contents, or of three list items with the key `parent`.
func revertedFields(parent string, base, now, next *format.Fields, depth int) (keys []string) {
	base, now, next = base.Like(now, next), now.Like(base, next), next.Like(base, now)
	for _, k := range format.Align(base, now) {
		if sameValue(k.A, k.B) {
			continue
		}
		known := k.A
		if known == nil {
			known = k.B
		}
		key := format.JoinKey(parent, known.FullKey())
		wanted, _ := next.Match(known) // an ambiguous key counts as missing
		switch {
		case sameValue(k.A, wanted):
			keys = append(keys, key)
		case isList(k.A) && isList(k.B) && isList(wanted) && depth < maxListDepth:
			keys = append(keys, revertedItems(key, k.A.Items(asWritten), k.B.Items(asWritten), wanted.Items(asWritten), depth+1)...)
		}
	}
	return keys
}

func isList(f *format.Field) bool { return f != nil && f.Kind == format.List }

func sameValue(a, b *format.Field) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Value == b.Value
}

// revertedItems is Reverted for three versions of a list. Items are paired by their names if all have one, and otherwise by their values.
func revertedItems(list string, base, now, next []format.Item, depth int) (keys []string) {
	if hasNames(base) && hasNames(now) && hasNames(next) {
		return revertedNamedItems(list, base, now, next, depth)
	}
	removed, added := without(base, now), without(now, base)
	dropped := without(added, without(next, base))
	returns := len(without(removed, without(base, next))) > 0
	// An item that was replaced and isn't back may have got a third value, so only the loss of an additional item counts.
	if returns || len(dropped) > len(removed) {
		return []string{list}
	}
	if len(base) != len(now) || len(base) != len(next) {
		return nil
	}
	for i, item := range now {
		if slices.ContainsFunc(dropped, func(d format.Item) bool { return d.Value == item.Value }) {
			keys = append(keys, revertedFields(list+item.Index(), base[i].Fields(), item.Fields(), next[i].Fields(), depth)...)
		}
	}
	return keys
}

func revertedNamedItems(list string, base, now, next []format.Item, depth int) (keys []string) {
	inBase, inNow, inNext := byName(base), byName(now), byName(next)
	for _, item := range base {
		changed, isKept := inNow[item.Name]
		wanted, isWanted := inNext[item.Name]
		switch {
		case isWanted && !isKept:
			keys = append(keys, list+item.Label())
		case isWanted && changed.Value != item.Value:
			keys = append(keys, revertedFields(list+item.Label(), item.Fields(), changed.Fields(), wanted.Fields(), depth)...)
		}
	}
	for _, item := range now {
		_, isOld := inBase[item.Name]
		if _, isWanted := inNext[item.Name]; !isOld && !isWanted {
			keys = append(keys, list+item.Label())
		}
	}
	return keys
}

func byName(items []format.Item) map[string]format.Item {
	named := make(map[string]format.Item, len(items))
	for _, item := range items {
		if item.Name != "" {
			named[item.Name] = item
		}
	}
	return named
}

// hasNames reports whether each item has a name of its own.
func hasNames(items []format.Item) bool { return len(byName(items)) == len(items) }

// without returns the items whose values `others` lacks. Each of the others cancels one item.
func without(items, others []format.Item) (rest []format.Item) {
	counts := make(map[string]int, len(others))
	for _, item := range others {
		counts[item.Value]++
	}
	for _, item := range items {
		counts[item.Value]--
		if counts[item.Value] < 0 {
			rest = append(rest, item)
		}
	}
	return rest
}
