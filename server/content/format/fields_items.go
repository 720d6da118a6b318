package format

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"
)

// This file reads a list by the names of its items, so that routes[orders].uri is the same key at any index.

// OrderLabel stands for the order of a list's items, as in routes[#order]. No item has this label.
const OrderLabel = "[#order]"

// Label returns an item's Name as a part of a key, such as [orders]. A number gets a # in front, so that it isn't an index.
// Characters that would end a key, here or on the command line, are escaped as in a URL.
func (item Item) Label() string {
	if strings.Trim(item.Name, "0123456789") == "" {
		return "[#" + item.Name + "]"
	}
	var label strings.Builder
	for _, c := range item.Name {
		if strings.ContainsRune(`[]=:#%"`, c) || unicode.IsControl(c) {
			fmt.Fprintf(&label, "%%%02X", c)
		} else {
			label.WriteRune(c)
		}
	}
	return "[" + label.String() + "]"
}

// Labels returns the labels of a list's items. It returns nil unless f is a list in which each item has a unique Name.
func (f *Field) Labels() (labels []string) {
	seen := make(nameSet)
	for _, item := range f.namedItems() {
		if item.Name == "" || seen[item.Name] {
			return nil
		}
		seen[item.Name] = true
		labels = append(labels, item.Label())
	}
	return labels
}

// TopList returns the only field of a content that is a list, such as a JSON array of routes. Its key is empty. TopList returns nil for
// other contents, and if fs is nil.
func (fs *Fields) TopList() *Field {
	if fs == nil || len(fs.All) != 1 || !fs.All[0].isTopList() {
		return nil
	}
	return fs.All[0]
}

func (f *Field) isTopList() bool { return f.Kind == List && f.entry != nil && f.entry.parent == nil }

// namedItems is a faster Items, which sets neither Text nor Value.
func (f *Field) namedItems() (items []Item) {
	if f == nil {
		return nil
	}
	for _, leaves := range f.itemLeaves() {
		items = append(items, Item{Name: itemName(leaves), list: f, leaves: leaves})
	}
	return items
}

// openLists describes the lists that are read by the names of their items. An address has the normalized name of a key.
type openLists struct {
	// lists has each list as one value, by Field.relaxed.
	lists map[string]*Field
	// labels maps routes[0] to [orders], and indexes maps routes[orders] to [0].
	labels, indexes map[address]step
	// nameKeys has the keys that name the items, such as routes[orders].id.
	nameKeys map[address]bool
	// repeated has the items, by Field.sectionName, whose name occurs more than once in their list.
	repeated nameSet
}

// ByItems returns the fields of fs with the keys of each item in place of the lists that `opens` selects. It also asks about the
// lists inside these items. An item without a unique name gets a label that matches no named item.
func (fs *Fields) ByItems(opens func(list *Field) bool) *Fields {
	read := fs.read
	for {
		lists := slices.DeleteFunc(slices.Clone(fs.All), func(f *Field) bool {
			hasOneSpelling := f.ID == f.relaxed
			return len(f.leaves) == 0 || !hasOneSpelling || !opens(f)
		})
		if len(lists) == 0 {
			return fs
		}
		open := fs.open.with(lists)
		view, err := fs.in.readFields(open.reader(read), fs.maps)
		if err != nil { // Labels are longer than indexes, so the keys can exceed a limit.
			return fs
		}
		fs = view
	}
}

func (open openLists) reader(read fieldReader) fieldReader {
	return func(w *fieldWalker) (*Fields, error) {
		w.open = open
		return read(w)
	}
}

// with returns a copy that has further lists.
func (open openLists) with(lists []*Field) openLists {
	next := openLists{make(map[string]*Field), make(map[address]step), make(map[address]step), make(map[address]bool), make(nameSet)}
	maps.Copy(next.lists, open.lists)
	maps.Copy(next.labels, open.labels)
	maps.Copy(next.indexes, open.indexes)
	maps.Copy(next.nameKeys, open.nameKeys)
	maps.Copy(next.repeated, open.repeated)
	for _, list := range lists {
		next.add(list)
	}
	return next
}

func (open openLists) add(list *Field) {
	open.lists[list.relaxed] = list
	addressOf := func(below ...step) address {
		return address{list.document, list.in.nameOf(slices.Concat(list.path, below))}
	}
	for _, item := range list.namedItems() {
		index, label := item.leaves[0].path[0], step{name: item.Label()}
		_, isRepeated := open.indexes[addressOf(label)]
		if isRepeated {
			open.repeated[list.Profile+"\x00"+addressOf(label).path] = true
		}
		if isRepeated || item.Name == "" {
			label.name = fmt.Sprintf("[#unnamed %d]", index.index())
		}
		open.labels[addressOf(index)], open.indexes[addressOf(label)] = label, index
		if name := nameLeaf(item.leaves); name != nil {
			open.nameKeys[addressOf(label, name.path[1])] = true
		}
	}
}

// labelItems replaces the indexes of open lists in a path with labels, from the position `from` on.
func (w *fieldWalker) labelItems(path keyPath, from int) {
	for i := from; i < len(path) && w.open.labels != nil; i++ {
		if !isIndex(path[i]) {
			continue
		}
		if label, ok := w.open.labels[address{w.document, w.nameOf(path[:i+1])}]; ok {
			path[i] = label
		}
	}
}

// indexOf returns the index for which the last step of a path is the label. ok is false if that step is no label.
func (open openLists) indexOf(o *Outline, path keyPath, document int) (index step, ok bool) {
	if open.indexes == nil || !path[len(path)-1].inBrackets() {
		return step{}, false
	}
	index, ok = open.indexes[address{document, o.nameOf(path)}]
	return index, ok
}

// indexed returns a path with the indexes that its items have in fs, in place of their labels.
func (fs *Fields) indexed(path keyPath, document int) keyPath {
	indexed := slices.Clone(path)
	for i := range path {
		if index, ok := fs.open.indexOf(fs.in, path[:i+1], document); ok {
			indexed[i] = index
		}
	}
	return indexed
}

// IndexedKey returns Key with indexes in place of labels, such as routes[0].uri for routes[orders].uri.
func (f *Field) IndexedKey() string { return f.indexedPath().String() }

func (f *Field) indexedPath() keyPath { return f.of.indexed(f.path, f.document) }

// Item returns the innermost item that contains a field of ByItems: its list and its label. list is nil if there is none.
func (f *Field) Item() (list *Field, label string) {
	for n := len(f.path) - 1; n >= 0; n-- {
		if _, ok := f.of.open.indexOf(f.in, f.path[:n+1], f.document); ok {
			return f.of.open.lists[f.sectionName(n)], f.path[n].name
		}
	}
	return nil, ""
}

// NamesItem reports whether a field of ByItems is the key "id" or "name" from which its item has its label.
func (f *Field) NamesItem() bool {
	return f.of.open.nameKeys[address{f.document, f.Name()}]
}

// SortsItem reports whether a field of ByItems is the key "order" of its item, by which a gateway sorts its routes.
func (f *Field) SortsItem() bool {
	list, _ := f.Item()
	return list != nil && len(f.path) == len(list.path)+2 && strings.EqualFold(f.path[len(f.path)-1].name, "order")
}

// OpenList returns the list with the given Field.ID that ByItems has replaced in fs, as one value. It returns nil if there is none.
func (fs *Fields) OpenList(id string) *Field { return fs.open.lists[id] }

// hasRepeatedItemFor reports whether a field of another content is in an item whose name occurs more than once in fs.
func (fs *Fields) hasRepeatedItemFor(other *Field) bool {
	for n := 1; n <= len(other.path) && len(fs.open.repeated) > 0; n++ {
		if fs.open.repeated[other.sectionName(n)] {
			return true
		}
	}
	return false
}
