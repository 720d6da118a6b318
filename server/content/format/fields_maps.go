package format

import (
	"maps"
	"slices"
)

// This file tells lists from maps. Spring writes both with brackets: hosts[0] is an item of a list, and tenants[1001] is a
// key of a map. Only the numbers 0 to n without a gap are a list.

type nameSet map[string]bool

// isList reports whether the names are the indexes [0] to [n].
func (s nameSet) isList() bool {
	for i := range len(s) {
		if !s[indexStep(i).name] {
			return false
		}
	}
	return true
}

// with returns the union of two sets, and changes neither.
func (s nameSet) with(other nameSet) nameSet {
	if len(other) == 0 {
		return s
	}
	all := maps.Clone(other)
	maps.Copy(all, s)
	return all
}

// bracketOwner identifies a key that is followed by brackets, such as hosts in hosts[0], within one document.
type bracketOwner struct {
	document int
	name     string
}

// firstItem returns the position of the first list index in a path, searching from the position `from`, or -1 if there
// is none. It also records the parts in brackets, such as [0] or [1001], so that readFields can later decide which keys
// are lists and which are maps.
func (w *fieldWalker) firstItem(path keyPath, from int) int {
	item := -1
	for i := from; i < len(path) && w.overLimit() == nil; i++ {
		if _, isLabel := w.open.indexOf(w.Outline, path[:i+1], w.document); isLabel || !path[i].inBrackets() {
			continue
		}
		isMapKey := w.typ != XML && !w.asFormat6 && w.maps[w.recordBrackets(path[:i], path[i])]
		if item < 0 && !isMapKey && isIndex(path[i]) {
			item = i
		}
	}
	return item
}

// recordBrackets records that a path such as hosts is followed by a bracketed step such as [0]. It returns the path's
// normalized name, which is the same for max-size and maxSize.
func (w *fieldWalker) recordBrackets(path keyPath, s step) string {
	owner := bracketOwner{w.document, w.nameOf(path)}
	w.size += len(owner.name)
	if w.brackets == nil {
		w.brackets = make(map[bracketOwner]nameSet)
	}
	if w.brackets[owner] == nil {
		w.brackets[owner] = make(nameSet)
	}
	w.brackets[owner][s.name] = true
	return owner.name
}

// fieldReader walks a content or a list item, and returns its fields.
type fieldReader func(*fieldWalker) (*Fields, error)

// readFields returns the fields that `read` finds. `known` names the keys that must be read as maps rather than lists, for example because
// another content has a map there.
func (o *Outline) readFields(read fieldReader, known nameSet) (*Fields, error) {
	w := &fieldWalker{Outline: o, maps: known}
	fs, err := read(w)
	if err != nil {
		return nil, err
	}
	found := make(nameSet)
	for owner, names := range w.brackets {
		switch {
		case known[owner.name]:
		case names.isList():
			fs.numberedLists = append(fs.numberedLists, owner.name)
		default:
			found[owner.name] = true
		}
	}
	if len(found) > 0 {
		return o.readFields(read, known.with(found))
	}
	fs.size = w.size + fieldSize*w.visited
	fs.in, fs.read, fs.maps = o, read, known
	return fs, nil
}

// Like returns the fields of fs, read so that they can be compared with the other contents. For example, tenants[0] alone looks like an
// item of a list. But if another content has tenants[1001], Like reads tenants as a map in fs, too.
func (fs *Fields) Like(others ...*Fields) *Fields {
	for _, other := range others {
		if len(fs.numberedLists) == 0 || len(other.maps) == 0 {
			continue
		}
		view, ok := fs.views.Load(other)
		if !ok {
			view, _ = fs.views.LoadOrStore(other, fs.withMaps(other.maps))
		}
		fs = view.(*Fields)
	}
	return fs
}

func (fs *Fields) withMaps(names nameSet) *Fields {
	if !slices.ContainsFunc(fs.numberedLists, func(list string) bool { return names[list] }) {
		return fs
	}
	view, err := fs.in.readFields(fs.read, fs.maps.with(names))
	if err != nil { // If the keys can't be read as maps, they stay lists, and Match reports them as ambiguous.
		return fs
	}
	return view
}

// hasMapFor reports whether fs has a map, such as tenants[1001], where another content has a list of numbered keys, such as tenants[0].
func (fs *Fields) hasMapFor(other *Field) bool {
	return other.Kind == List && other.entry == nil && fs.maps[other.Name()] && fs.sections().spellings[other.relaxed] > 0
}

// withMapKeys prepares a path that is about to be added below a YAML entry. It marks the bracketed numbers that are keys of a map, so that
// they aren't written as list items. A number is such a key if Edit.inMap is set, or if it starts the path and the entry already has
// children with names in brackets.
func withMapKeys(edit Edit, parent *entry, path keyPath) keyPath {
	if parent.kind == List {
		return path
	}
	hasBrackets := isIndex(path[0]) && slices.ContainsFunc(parent.children, func(c *entry) bool { return c.names[0].inBrackets() })
	path = slices.Clone(path)
	for i, s := range path {
		if isIndex(s) && (edit.inMap || i == 0 && hasBrackets) {
			path[i].exact = true
		}
	}
	return path
}

// wasList reports whether numbered properties, such as hosts[0] and hosts[1], formed a list without gaps before an edit
// added or removed `item`. The caller warns about a gap only in such a list. If `item` is the first numbered property to
// be added, hosts[1] counts as a list that lacks hosts[0], but a higher number counts as the key of a map.
func (o *Outline) wasList(list keyPath, item step, document int) bool {
	found, err := o.find(Key{Path: list.String(), Document: document})
	if err != nil {
		return false
	}
	names := make(nameSet)
	for _, e := range found.below {
		if path := splitKey(e.names[0].name); len(path) > len(list) && path[len(list)].inBrackets() {
			names[path[len(list)].name] = true
		}
	}
	if names[item.name] {
		delete(names, item.name)
	} else {
		names[item.name] = true
	}
	return names.isList() && (len(names) > 0 || item.index() == 1)
}

// plainNames returns the unquoted parts of a YAML key that YAML doesn't read as strings, such as 404. Quoting such a part would change the
// key: Spring reads 404 as [404], but "404" as an ordinary name.
func (f *Field) plainNames() (names []string) {
	for e := f.entry; e != nil && f.in.typ == YAML; e = e.parent {
		if len(e.names) != 1 {
			continue
		}
		name := e.names[0].name
		if name != "" && yamlNonText.MatchString(name) && f.in.byteAt(e.start) == name[0] {
			names = append(names, name)
		}
	}
	return names
}
