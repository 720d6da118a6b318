package format

import (
	"slices"
	"strings"
)

// Item is an item of a list.
type Item struct {
	// Text is the item as JSON. Value is its normalized form, which is equal for two items that applications read alike.
	Text, Value string
	// Name is the value of the key "id" or "name" inside the item, or "" if the item has neither key.
	Name string

	list   *Field
	leaves []leaf
}

// Items returns the items of the list f, or nil if f is nil or has no items. The function `plain` is applied to each
// item's Text, Value and Name. It removes what comparisons should ignore, such as the numbers in the placeholders of
// hidden secrets.
func (f *Field) Items(plain func(string) string) (items []Item) {
	if f == nil {
		return nil
	}
	for _, leaves := range f.itemLeaves() {
		text, value := f.in.listText(leaves, 1, false), f.in.listText(leaves, 1, true)
		items = append(items, Item{plain(text), plain(value), plain(itemName(leaves)), f, leaves})
	}
	return items
}

// itemLeaves groups the single values in a list by the item that contains them. The items are in the order of their indexes.
func (f *Field) itemLeaves() (items [][]leaf) {
	leaves := slices.Clone(f.leaves)
	slices.SortStableFunc(leaves, func(a, b leaf) int { return a.path[0].index() - b.path[0].index() })
	start := 0
	for i, l := range leaves {
		if i+1 == len(leaves) || leaves[i+1].path[0] != l.path[0] {
			items = append(items, leaves[start:i+1])
			start = i + 1
		}
	}
	return items
}

func itemName(leaves []leaf) string {
	if name := nameLeaf(leaves); name != nil {
		return name.text
	}
	return ""
}

// nameLeaf returns the value that names an item, nil if there is none.
func nameLeaf(leaves []leaf) *leaf {
	for _, key := range []string{"id", "name"} {
		for i, l := range leaves {
			if len(l.path) == 2 && strings.EqualFold(strings.TrimPrefix(l.path[1].name, "@"), key) {
				return &leaves[i]
			}
		}
	}
	return nil
}

// Fields returns the keys inside a list item. If the item is a single value or a nested list, the result is one field with an empty key.
func (item Item) Fields() *Fields {
	fs, _ := item.list.in.readFields(item.read, nil) // item.read never fails
	return fs
}

func (item Item) read(w *fieldWalker) (*Fields, error) {
	w.document = 1
	for _, l := range item.leaves {
		w.walk(l.entry, l.path[1:], w.firstItem(l.path[1:], 0), true)
	}
	w.finishLists()
	fs := new(Fields)
	fs.index(w.found)
	return fs, nil
}

// Index returns an item's index with its brackets, such as "[2]".
func (item Item) Index() string { return item.leaves[0].path[0].name }

func (item Item) isSingle() bool { return len(item.leaves[len(item.leaves)-1].path) == 1 }

// AddedItems returns the indexes of the items of `after` that `before` lacks. ok is false if anything else differs.
func AddedItems(before, after []Item) (added []int, ok bool) {
	for i, item := range after {
		if len(before) > 0 && before[0].Value == item.Value {
			before = before[1:]
		} else {
			added = append(added, i)
		}
	}
	if len(before) > 0 {
		return nil, false
	}
	return added, true
}

// Insertion puts an item of one list into another.
type Insertion struct {
	// Item is the item's index in the source list. The item is inserted before the index At of the target list, counted before any
	// insertion.
	Item, At int
}

// Insertions finds the items that the list `source` has gained since its earlier version `base`, and returns where to insert them into the
// list `target`. Items that the target already has are skipped. ok is false if the source has changed in any other way, if the target has a
// different item with the same Name or an item of its own with the same Type, or if an item's position in the target is uncertain.
func Insertions(base, source, target []Item) (all []Insertion, ok bool) {
	added, ok := AddedItems(base, source)
	if !ok {
		return nil, false
	}
	from, into := indexItems(source), indexItems(target)
	ownTypes := into.typesBeyond(from)
	var missing []int
	for _, i := range added {
		item := source[i]
		switch copies := len(into.byValue[item.Value]); {
		case copies >= len(from.byValue[item.Value]):
		case copies > 0, len(into.byName[item.Name]) > 0, ownTypes[item.Type()]:
			return nil, false
		default:
			missing = append(missing, i)
		}
	}
	for len(missing) > 0 {
		n := 1
		for n < len(missing) && missing[n] == missing[0]+n {
			n++
		}
		at := into.placeFor(from, missing[0], missing[0]+n)
		if at < 0 || len(all) > 0 && at < all[len(all)-1].At {
			return nil, false
		}
		for _, i := range missing[:n] {
			all = append(all, Insertion{i, at})
		}
		missing = missing[n:]
	}
	return all, true
}

// itemIndex finds the positions of a list's items by their value or name.
type itemIndex struct {
	items           []Item
	byValue, byName map[string][]int
}

func indexItems(items []Item) itemIndex {
	x := itemIndex{items, make(map[string][]int), make(map[string][]int)}
	for i, item := range items {
		x.byValue[item.Value] = append(x.byValue[item.Value], i)
		if item.Name != "" {
			x.byName[item.Name] = append(x.byName[item.Name], i)
		}
	}
	return x
}

// typesBeyond returns the Type of each item of x that the other list lacks.
func (x itemIndex) typesBeyond(other itemIndex) nameSet {
	types := make(nameSet)
	for _, item := range x.items {
		if item.Type() != "" && other.byValue[item.Value] == nil {
			types[item.Type()] = true
		}
	}
	return types
}

// counterpart returns the position in x of the item that has the same value or name as item i of the source list. It returns -1 if there is
// no unique match.
func (x itemIndex) counterpart(source itemIndex, i int) int {
	if i < 0 || i >= len(source.items) {
		return -1
	}
	item := source.items[i]
	if same := x.byValue[item.Value]; len(same) == 1 && len(source.byValue[item.Value]) == 1 {
		return same[0]
	}
	if same := x.byName[item.Name]; len(same) == 1 && len(source.byName[item.Name]) == 1 {
		return same[0]
	}
	return -1
}

// placeFor returns the index in the target list x at which to insert the source's items [first:end], so that they keep
// their neighbors. It returns -1 if the position is uncertain. For example, if the source is [A, new, B] and the target
// is [A, C, B], the new item could go before or after C. A single value is then put after A, but an object, such as a
// gateway route, gets -1, because the order of objects may matter.
func (x itemIndex) placeFor(source itemIndex, first, end int) int {
	if len(x.items) == 0 && end-first == len(source.items) {
		return 0
	}
	previous, next := x.counterpart(source, first-1), x.counterpart(source, end)
	at := next
	if previous >= 0 {
		at = previous + 1
	}
	followsOwn := first == 0 && at != 0
	precedesOwn := end == len(source.items) && at != len(x.items)
	hasOwnBetween := next >= 0 && at != next
	switch {
	case next >= 0 && at > next: // The target has the two neighbors of the new items in reverse order.
		return -1
	case source.items[first].isSingle():
		return at
	case followsOwn, precedesOwn, hasOwnBetween:
		return -1
	}
	return at
}
