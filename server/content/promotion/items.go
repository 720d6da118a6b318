package promotion

import (
	"slices"

	"github.com/nacre-server/nacre/server/content/format"
)

// This file compares a list item by item if each of its items has a unique "id" or "name" in both files. The keys of such an item
// are ordinary keys, such as routes[orders].uri.

// listSet has the Field.ID of each list that is read by its items.
type listSet map[string]bool

func (s listSet) has(list *format.Field) bool { return s[list.ID] }

// itemRole says what promoting a difference does to the items of a list.
type itemRole uint8

const (
	editsKey     itemRole = iota // changes no more than a key
	fillsNewItem                 // is a key of an item that the target lacks
	addsItem                     // is the "id" or "name" of such an item
	removesItem
	ordersItems
)

// itemPlace locates a difference in a list that is compared item by item. It is zero for all other differences.
type itemPlace struct {
	// lists has the Field.ID of the list, after those of the lists around it.
	lists []string
	label string
	role  itemRole
}

func placeOf(f *format.Field) (p itemPlace) {
	list, label := f.Item()
	if list != nil {
		p = placeIn(list, label)
	}
	return p
}

func placeIn(list *format.Field, label string) itemPlace {
	return itemPlace{lists: append(placeOf(list).lists, list.ID), label: label}
}

func (p itemPlace) list() string { return p.lists[len(p.lists)-1] }

func (p itemPlace) isSameItem(other itemPlace) bool {
	return p.label == other.label && slices.Equal(p.lists, other.lists)
}

// HasFixedValue reports whether a user can't enter another value, because the difference adds, removes or moves an item.
func (d *Difference) HasFixedValue() bool {
	return d.item.role != editsKey && d.item.role != fillsNewItem
}

// isNamedList reports whether a key is a list whose items have unique, visible names in both files, and the same name means the
// same item.
func isNamedList(a format.Aligned) bool {
	isNamed := func(f *format.Field) bool {
		labels := f.Labels()
		return labels != nil && f.ID == a.ID && !slices.ContainsFunc(labels, isHidden)
	}
	return isNamed(a.A) && isNamed(a.B) && !format.HasNamesakes(a.A, a.B, plain)
}

func hasNamedItem(list *format.Field) bool {
	return slices.ContainsFunc(list.Items(plain), func(item format.Item) bool { return item.Name != "" })
}

// namedLists returns the lists to compare item by item. `whole` has the differences with each list as one value. A list stays one value
// if the source has respelled a key in it, or if its history is ambiguous.
func (c *comparison) namedLists(whole map[string]*key) listSet {
	lists := make(listSet)
	source, target := c.source.fields, c.target.fields
	for {
		found := len(lists)
		for _, a := range format.Align(source, target) {
			if !isNamedList(a) {
				continue
			}
			outer, _ := a.A.Item()
			k := whole[digest(a.ID)]
			if outer != nil || k != nil && k.spellings == nil && k.Caution != Ambiguous {
				lists[a.ID] = true
			}
		}
		if len(lists) == found {
			return lists
		}
		source, target = c.source.fields.ByItems(lists.has), c.target.fields.ByItems(lists.has)
	}
}

// listPair has the labels of a list's items in both files.
type listPair struct{ source, target labels }

// pairsOf returns the lists that are read by their items, by Field.ID.
func (c *comparison) pairsOf(lists listSet) map[string]*listPair {
	pairs := make(map[string]*listPair)
	for id := range lists {
		pairs[id] = &listPair{labelsOf(c.source.fields.OpenList(id)), labelsOf(c.target.fields.OpenList(id))}
	}
	return pairs
}

// hasOpened reports whether both files could be read by the items of all lists. That fails if their keys become too large.
func (c *comparison) hasOpened(lists listSet) bool {
	for id := range lists {
		if c.source.fields.OpenList(id) == nil || c.target.fields.OpenList(id) == nil {
			return false
		}
	}
	return true
}

// placeOf returns the place of a key. isPartOfRemoval means that only the target has the key's item, and that another key stands for it.
func (c *comparison) placeOf(a format.Aligned) (p itemPlace, isPartOfRemoval bool) {
	f := either(a.A, a.B)
	p = placeOf(f)
	if p.lists == nil {
		return p, false
	}
	switch pair := c.lists[p.list()]; {
	case !pair.source.has(p.label):
		p.role = removesItem
		return p, !f.NamesItem()
	case pair.target.has(p.label):
	case f.NamesItem():
		p.role = addsItem
	default:
		p.role = fillsNewItem
	}
	return p, false
}

// addItemChanges completes the keys that add or remove an item, and appends a key for each list whose order differs.
func (c *comparison) addItemChanges(keys []*key) []*key {
	orders := c.orderKeys()
	isMoved := make(map[string]bool)
	for _, k := range orders {
		isMoved[k.item.list()] = k.Answer == Carry
	}
	gaps := make(map[string]map[string]gap)
	for id, pair := range c.lists {
		if isMoved[id] {
			pair = &listPair{pair.source, newLabels(pair.reordered())}
		}
		gaps[id] = pair.gaps()
	}
	for _, k := range keys {
		switch k.item.role {
		case removesItem:
			k.standForItem(c.lists[k.item.list()].target)
		case addsItem:
			if !gaps[k.item.list()][k.item.label].isCertain {
				k.askAboutOrder()
			}
		default:
		}
	}
	c.askAboutSortKeys(keys)
	return append(keys, orders...)
}

// standForItem turns the difference of an item's "id" or "name" into that of the whole item, which only the target has.
func (k *key) standForItem(target labels) {
	list, label := k.targetField.Item()
	text := target.items[target.at[label]].Text
	k.Key, k.Target = list.Key+label, Value{Exists: true, Text: text, Hidden: isHidden(text)}
}

// askAboutOrder replaces any other caution, because no other one says where the item goes.
func (k *key) askAboutOrder() {
	k.Caution = Order
	if k.IsOpen() {
		k.Answer = Decide
	}
}

// linkToLists gives each key in an item the difference of its whole list, and the marks under which that list may have been kept.
func linkToLists(keys []*key, whole map[string]*key) {
	lists := make(map[string]*Difference)
	marks := make(map[string][]string)
	for _, k := range keys {
		if k.item.lists == nil {
			continue
		}
		id := k.item.lists[0]
		list := whole[digest(id)]
		if lists[id] == nil {
			lists[id] = new(list.Difference)
			marks[id] = append(list.marksOfEdits(id), list.ownMarks()...)
			k.sharedSize = list.Size() + 32*len(marks[id])
		}
		// A decision to keep the list still holds for a key that the source hasn't changed since.
		first := len(list.edits)
		if k.Changed && k.edits != nil {
			first, _ = slices.BinarySearchFunc(list.edits, k.edits.last().index, func(s step, index int) int { return s.index - index })
		}
		k.List, k.FormerMarks = lists[id], marks[id][first:]
	}
}

func (d *Difference) ownMarks() []string { return append([]string{d.SourceMark}, d.FormerMarks...) }

// marksOfEdits returns a digest, in the form of Difference.SourceMark, for each value that the source has had.
func (k *key) marksOfEdits(id string) (marks []string) {
	for _, s := range k.edits {
		if k.ID == "" {
			marks = append(marks, contentMark(s.Version))
		} else {
			marks = append(marks, digest(id, s.value))
		}
	}
	return marks
}

// addItemMarks handles the lists that are one value, although some of their items have names. Their keys may have been kept while all
// items had one, so the marks of these keys become MergedMarks of the list.
func (c *comparison) addItemMarks(keys []*key) {
	byList := make(map[string]*key)
	opened := make(listSet)
	for _, k := range keys {
		if k.Source.List && k.Target.List && hasNamedItem(k.sourceField) {
			byList[k.sourceField.ID], opened[k.sourceField.ID] = k, true
			for _, s := range k.edits {
				k.MergedMarks = append(k.MergedMarks, orderMark(k.sourceField.ID, s.field))
			}
		}
	}
	for id := range c.lists {
		opened[id] = true
	}
	for found := 0; len(byList) > 0 && found < len(opened); {
		found = len(opened)
		for _, a := range format.Align(c.source.whole.ByItems(opened.has), c.target.whole.ByItems(opened.has)) {
			lists := placeOf(either(a.A, a.B)).lists
			i := slices.IndexFunc(lists, func(id string) bool { return byList[id] != nil })
			if i < 0 || canonical(a.A) == canonical(a.B) {
				continue
			}
			k := byList[lists[i]]
			k.MergedMarks = append(k.MergedMarks, digest(a.ID, canonical(a.A)))
			if isNamedList(a) {
				opened[a.ID] = true
			}
		}
	}
}

// WithWholeLists returns differences in which each list that `isWhole` selects is one value again, in place of the keys of its items.
func WithWholeLists(all []Difference, isWhole func(list *Difference) bool) (result []Difference) {
	replaced := make(map[*Difference]bool)
	for i := range all {
		switch list := all[i].List; {
		case replaced[list]:
		case list != nil && isWhole(list):
			replaced[list] = true
			result = append(result, *list)
		default:
			result = append(result, all[i])
		}
	}
	return result
}
