package diff

import (
	"bytes"
	"errors"

	"github.com/nacre-server/nacre/server/content/excerpt"
	"github.com/nacre-server/nacre/server/content/format"
)

// KeyChange is the change of one key. Before is empty for an added key. After is empty for a removed key.
type KeyChange struct {
	Key, Before, After string
}

// KeyChanges are the keys that differ between two contents. Added and Changed are in the order of the second content.
type KeyChanges struct {
	Added, Removed, Changed []KeyChange
}

// Empty reports whether the contents have the same keys with the same values.
func (c *KeyChanges) Empty() bool { return len(c.Added)+len(c.Removed)+len(c.Changed) == 0 }

// Keys compares two contents by their keys, as format.Align pairs them. A blank content has no keys. An item that was added
// to a list or removed from it is one change, whatever that does to the indexes of the others. A string differs from another
// value with the same text, such as "1" and 1; in that case, strings are shown in quotes. Keys returns the errors of
// format.AllFields, and an error for a content that is hidden as a whole.
func Keys(t format.Type, a, b []byte) (KeyChanges, error) {
	return KeysOf(format.NewContent(t, a), format.NewContent(t, b))
}

// KeysOf is Keys for two contents of one format that other steps may have parsed.
func KeysOf(a, b *format.Content) (KeyChanges, error) {
	if isHidden(a.Text()) || isHidden(b.Text()) {
		return KeyChanges{}, errors.New("the keys of a hidden content are unknown")
	}
	a, b = excerpt.Pair(a, b)
	before, err := fieldsOf(a, b.Text())
	if err != nil {
		return KeyChanges{}, err
	}
	after, err := fieldsOf(b, a.Text())
	if err != nil {
		return KeyChanges{}, err
	}
	var c comparer
	c.fields("", before, after)
	for _, changes := range [][]KeyChange{c.Added, c.Removed, c.Changed} {
		for i := range changes {
			changes[i].Key = b.Type().ShownKey(changes[i].Key)
		}
	}
	return c.KeyChanges, nil
}

// isHidden reports whether a content is only a placeholder, which would be a valid key in a properties file.
func isHidden(content []byte) bool {
	content = bytes.TrimSpace(content)
	return string(content) == "((hidden))" || string(content) == "((hidden-changed))"
}

func fieldsOf(c *format.Content, versions ...[]byte) (*format.Fields, error) {
	if len(bytes.Trim(c.Text(), " \t\r\n")) == 0 {
		return new(format.Fields), nil
	}
	return c.AllFields(versions...)
}

// maxListDepth is the number of levels of nested lists that are compared item by item. To save time, a list that is
// nested deeper is compared as one value.
const maxListDepth = 6

// comparer collects the changes between two contents. While its methods compare the fields inside a list item, their argument `parent` is
// the key of that item, such as routes[2].
type comparer struct {
	KeyChanges
	depth int
}

func (c *comparer) fields(parent string, before, after *format.Fields) {
	for _, k := range format.Align(after, before) {
		c.field(parent, k.B, k.A)
	}
}

// field records the changes between the old and the new value of a key. A value is nil if its content lacks the key.
func (c *comparer) field(parent string, before, after *format.Field) {
	switch {
	case before == nil, after == nil, changesShape(before, after):
		for _, s := range settingsOf(before) {
			c.Removed = append(c.Removed, KeyChange{Key: format.JoinKey(parent, s.Key), Before: s.Value})
		}
		for _, s := range settingsOf(after) {
			c.Added = append(c.Added, KeyChange{Key: format.JoinKey(parent, s.Key), After: s.Value})
		}
	case (hasItems(before) || hasItems(after)) && c.depth < maxListDepth:
		c.depth++
		c.items(format.JoinKey(parent, after.FullKey()), before.Items(asWritten), after.Items(asWritten))
		c.depth--
	case before.Text != after.Text:
		c.Changed = append(c.Changed, KeyChange{format.JoinKey(parent, after.FullKey()), before.Text, after.Text})
	case quoted(before) != quoted(after):
		c.Changed = append(c.Changed, KeyChange{format.JoinKey(parent, after.FullKey()), quoted(before), quoted(after)})
	}
}

// changesShape reports whether one of two values is a non-empty list, and the other value isn't a list.
func changesShape(a, b *format.Field) bool {
	return (hasItems(a) || hasItems(b)) && a.Kind != b.Kind
}

func hasItems(f *format.Field) bool { return f.Kind == format.List && f.Text != "[]" }

func asWritten(text string) string { return text }

func settingsOf(f *format.Field) []format.Setting {
	if f == nil {
		return nil
	}
	return f.Settings()
}

func quoted(f *format.Field) string {
	if f.Kind == format.String {
		return `"` + f.Text + `"`
	}
	return f.Text
}

// items records the changes between two versions of a list. It first pairs the items that have the same name or value. If both versions
// have the same number of unpaired items between two pairs, these items count as edited. Otherwise, the old items count as removed and the
// new items as added. An edited item has its name in its key, as in routes[orders].uri, if that identifies it in both versions.
func (c *comparer) items(list string, before, after []format.Item) {
	ids := make(map[string]int)
	names := sharedNames(before, after)
	keyOf := func(item format.Item) string {
		if names[item.Name] {
			return list + item.Label()
		}
		return list + item.Index()
	}
	s := diffIDs(intern(identities(before, names), ids, Options{}), intern(identities(after, names), ids, Options{}), wordBudget)
	for i, j := 0, 0; i < len(before) || j < len(after); {
		removed, added := countMarked(s.a[i:len(before)]), countMarked(s.b[j:len(after)])
		if removed == added {
			for range max(1, added) {
				c.fields(keyOf(after[j]), before[i].Fields(), after[j].Fields())
				i, j = i+1, j+1
			}
			continue
		}
		for _, item := range before[i : i+removed] {
			c.Removed = append(c.Removed, KeyChange{Key: list + item.Index(), Before: itemText(item)})
		}
		for _, item := range after[j : j+added] {
			c.Added = append(c.Added, KeyChange{Key: list + item.Index(), After: itemText(item)})
		}
		i, j = i+removed, j+added
	}
}

func countMarked(marks []bool) (n int) {
	for n < len(marks) && marks[n] {
		n++
	}
	return n
}

// sharedNames returns the item names that occur exactly once in each of two lists, and so identify an item in both.
func sharedNames(a, b []format.Item) map[string]bool {
	counts := make(map[string][2]int)
	for side, items := range [][]format.Item{a, b} {
		for _, item := range items {
			count := counts[item.Name]
			count[side]++
			counts[item.Name] = count
		}
	}
	names := make(map[string]bool)
	for name, count := range counts {
		names[name] = name != "" && count == [2]int{1, 1}
	}
	return names
}

func identities(items []format.Item, names map[string]bool) []string {
	all := make([]string, len(items))
	for i, item := range items {
		all[i] = item.Value
		if names[item.Name] {
			all[i] = "name " + item.Name
		}
	}
	return all
}

func itemText(item format.Item) string {
	if fields := item.Fields().All; len(fields) == 1 && fields[0].Key == "" {
		return fields[0].Text
	}
	return item.Text
}
