package format

import (
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
)

// This file double-checks the result of a FieldEditor with independent code. It flattens the syntax tree of the content to the
// properties that a Spring application would get. It must not use Match, Items or Field.Value: the editor relies on them, so a bug in them
// would affect the edit and the check alike.

// Intent describes what an edit should do to one key, which At identifies. The key must get either the value of From, a
// field that is copied, or Typed, a text that a user entered. If From and Typed are nil, the key must be removed.
type Intent struct {
	At, From *Field
	Typed    *string
	// Insertions is set if the edit copies only some items of the list From, rather than the whole list. It names these items.
	Insertions []Insertion
	// Order is set, and From is nil, if the edit rearranges the items of the list At; see FieldEditor.Rearrange.
	Order []int
}

// address locates a property in a content by the number of its document, from 1, and its path. The path may also be a prefix, such as hosts
// for hosts[0].
type address struct {
	document int
	path     string
}

// property is a value that has no values nested in it, such as a string or a number, with its place in the content.
type property struct {
	address
	kind Kind
	text string
}

// flatContent is a content that was flattened to a list of properties, such as server.port=80.
type flatContent struct {
	typ Type
	// all has every property of the content, even a property that is overridden by a later one with the same key.
	all []property
	at  map[address]*property
	// brackets maps a path prefix to the bracketed texts that follow it, such as hosts to [0] and [1]. If these texts are the indexes 0 to
	// n, the prefix is a list, and `lists` has the properties in it.
	brackets map[address]map[string]bool
	lists    map[address][]property
	// keys has the addresses of the properties and lists, in the content's order. byName is built when it is needed; see named.
	keys   []address
	byName map[string][]address
}

func (o *Outline) flattenTree() (*flatContent, error) { return flattenTree(o.others.Of(o.typ, o.text)) }

func flattenTree(content *Content) (*flatContent, error) {
	d, err := content.Tree()
	if err != nil {
		return nil, err
	}
	c := &flatContent{typ: d.Type, brackets: make(map[address]map[string]bool), lists: make(map[address][]property)}
	for i, v := range d.Values {
		if v.Kind == List {
			c.add(address{i + 1, ""}, v)
		}
		for _, m := range v.Members {
			c.add(address{i + 1, c.name(m.Name)}, m.Value)
		}
	}
	c.findLists()
	c.at = make(map[address]*property, len(c.all))
	distinct := make([]address, 0, len(c.all))
	for i := range c.all {
		p := &c.all[i]
		if c.at[p.address] == nil {
			distinct = append(distinct, p.address)
		}
		c.at[p.address] = p
	}
	c.keys = make([]address, 0, len(distinct))
	for _, at := range distinct {
		for _, key := range c.keysOf(at) {
			if len(c.lists[key]) == 0 {
				c.keys = append(c.keys, key)
			}
			if key != at {
				c.lists[key] = append(c.lists[key], *c.at[at])
			}
		}
	}
	return c, nil
}

// named returns the keys with a relaxed path, which is the same for max-size and maxSize.
func (c *flatContent) named(relaxed string) []address {
	if c.byName == nil {
		c.byName = make(map[string][]address, len(c.keys))
		for _, key := range c.keys {
			name := c.relaxed(key.path)
			c.byName[name] = append(c.byName[name], key)
		}
	}
	return c.byName[relaxed]
}

// name returns a key's name as it appears in a path. In YAML and properties, the name is unchanged, because Spring reads a.b
// like nested keys. In other formats, a name with dots gets quotes, so that it stays one name.
func (c *flatContent) name(name string) string {
	if c.typ.HasProfiles() {
		return name
	}
	return quotePath(keyPath{{name: name}})
}

func (c *flatContent) relaxed(path string) string {
	if c.typ.HasProfiles() {
		return Canonical(path)
	}
	return path
}

func (c *flatContent) add(at address, v *Value) {
	for i, item := range v.Items {
		c.add(address{at.document, element(at.path, i)}, item)
	}
	for _, m := range v.Members {
		name := c.name(m.Name)
		if !strings.HasPrefix(name, "[") {
			name = "." + name
		}
		c.add(address{at.document, at.path + name}, m.Value)
	}
	if len(v.Items)+len(v.Members) > 0 {
		return
	}
	p := property{at, v.Kind, v.Text}
	switch {
	case v.Kind == List, v.Kind == Object:
		p.text = emptySection(v.Kind)
	case v.Kind == Null:
		p.text = ""
	case c.typ == YAML:
		p.text = v.springText
	}
	c.all = append(c.all, p)
}

func (c *flatContent) findLists() {
	starts := make(map[address]address) // Spring reads my-list[0] and myList[1] as items of one list.
	for _, p := range c.all {
		for i := range len(p.path) {
			if p.path[i] != '[' {
				continue
			}
			relaxed := address{p.document, c.relaxed(p.path[:i])}
			starts[address{p.document, p.path[:i]}] = relaxed
			if c.brackets[relaxed] == nil {
				c.brackets[relaxed] = make(map[string]bool)
			}
			text, _, _ := strings.Cut(p.path[i+1:], "]")
			c.brackets[relaxed][text] = true
		}
	}
	for start, relaxed := range starts {
		texts, n := c.brackets[relaxed], 0
		for texts[strconv.Itoa(n)] {
			n++
		}
		if n == len(texts) {
			c.lists[start] = []property{}
		}
	}
}

// keysOf returns the keys whose edit may change a property: the property's own key, and the keys of the lists that contain it.
func (c *flatContent) keysOf(p address) []address {
	keys := []address{p}
	for i := range len(p.path) {
		if list := (address{p.document, p.path[:i]}); p.path[i] == '[' && c.lists[list] != nil {
			keys = append(keys, list)
		}
	}
	return keys
}

// values returns the value of a key or, for a list, all values in the list. Each result has the path below the key, an equals sign and the
// text: "=80" for a single value, or "[0].port=80" in a list.
func (c *flatContent) values(key address, isList bool) (all []string) {
	if p, ok := c.at[key]; ok && (!isList || c.lists[key] == nil) {
		return []string{"=" + p.text}
	}
	for i := 0; isList && i < len(c.lists[key]); i++ {
		p := c.lists[key][i]
		all = append(all, p.path[len(key.path):]+"="+p.text)
	}
	return all
}

// confirmation compares a content before and after the edits of a FieldEditor, to check that only the intended keys have changed.
type confirmation struct {
	*FieldEditor
	before, after *flatContent
	sources       map[*Outline]*flatContent
	selected      map[address]bool
}

func (e *FieldEditor) newConfirmation(original *Outline) (*confirmation, error) {
	before, err := original.flattenTree()
	if err != nil {
		return nil, err
	}
	after, err := e.o.flattenTree()
	return &confirmation{e, before, after, map[*Outline]*flatContent{original: before}, make(map[address]bool)}, err
}

// Confirm checks that the edits gave each intended key its expected value, and changed neither the path nor the value of any other
// property. Otherwise, it returns an Invalid fault that names the wrong key.
func (e *FieldEditor) Confirm(intents []Intent) error {
	c, err := e.newConfirmation(e.original.in)
	if err != nil {
		return err
	}
	var unmet error
	for _, in := range intents {
		for _, key := range slices.Concat(c.find(c.before, in.At), c.find(c.after, in.At)) {
			c.selected[key] = true
		}
		if unmet == nil && !c.isMet(in) {
			unmet = fault.New(fault.Invalid, "the result would not have the selected change of %s; edit the content instead", in.At.Key)
		}
	}
	for _, side := range []*flatContent{c.before, c.after} {
		for _, p := range side.all {
			if c.isChanged(p) && !c.isSelected(side, p) {
				return changesOtherKey(p.path)
			}
		}
	}
	return unmet
}

func changesOtherKey(key string) error {
	return fault.New(fault.Invalid, "this would also change %s; select that key too, or edit the content", key)
}

// isChanged reports whether the edits have changed a property. It ignores empty sections, which applications don't see, and the keys that
// set the Spring profile of a newly added document.
func (c *confirmation) isChanged(p property) bool {
	isNewCondition := p.document > len(c.original.about) && isCondition(Canonical(p.path))
	before, after := c.before.at[p.address], c.after.at[p.address]
	isSame := before != nil && after != nil && *before == *after
	return p.kind != Object && !isNewCondition && !isSame
}

func (c *confirmation) isSelected(side *flatContent, p property) bool {
	return slices.ContainsFunc(side.keysOf(p.address), func(key address) bool { return c.selected[key] })
}

// find returns the addresses of a field's key in the documents that have the field's profile. Another spelling, such as maxSize for
// max-size, matches only if neither the original nor the edited content has the exact spelling.
func (c *confirmation) find(side *flatContent, f *Field) []address {
	path := f.in.spellingOf(c.indexedPath(f))
	name := side.relaxed(path)
	inProfile := func(key address) bool {
		return c.original.hasProfile(key.document, f.Profile) || c.Fields.hasProfile(key.document, f.Profile)
	}
	hasExact := slices.ContainsFunc(slices.Concat(c.before.named(name), c.after.named(name)), func(key address) bool {
		return key.path == path && inProfile(key)
	})
	return slices.DeleteFunc(slices.Clone(side.named(name)), func(key address) bool { return !inProfile(key) || hasExact && key.path != path })
}

// indexedPath returns the path of a field of any content, with the indexes that its items have in the edited content.
func (c *confirmation) indexedPath(f *Field) keyPath {
	if list, _ := f.Item(); list != nil && c.Fields.OpenList(list.ID) != nil {
		return c.Fields.indexed(f.path, c.Fields.OpenList(list.ID).document)
	}
	return f.path
}

func (fs *Fields) hasProfile(document int, profile string) bool {
	return document <= len(fs.about) && fs.about[document-1].profile == profile
}

// valuesIn returns the values that applications get for a field's key. If several documents have the key, the last document wins.
func (c *confirmation) valuesIn(side *flatContent, f *Field, isList bool) []string {
	keys := c.find(side, f)
	if len(keys) == 0 {
		return nil
	}
	return side.values(keys[len(keys)-1], isList)
}

func (c *confirmation) isMet(in Intent) bool {
	switch {
	case in.Typed != nil && in.At.Kind == List:
		typed, err := flattenTree(NewContent(JSON, []byte(`{"list": `+*in.Typed+`}`)))
		return err == nil && c.isSame(c.valuesIn(c.after, in.At, true), typed.values(address{1, "list"}, true))
	case in.Typed != nil: // The editor may have written the typed value as a string, a number or a boolean.
		var number Value
		number.setNumber(*in.Typed)
		word := springText(strings.ToLower(*in.Typed))
		if !isBool(word) {
			word = *in.Typed
		}
		got := c.valuesIn(c.after, in.At, false)
		return slices.ContainsFunc([]string{*in.Typed, number.Text, springText(*in.Typed), word}, func(text string) bool {
			return c.isSame(got, []string{"=" + text})
		})
	case in.Order != nil:
		return c.isSame(c.valuesIn(c.after, in.At, true), inOrder(c.valuesIn(c.before, in.At, true), in.Order))
	case in.From == nil:
		return c.valuesIn(c.after, in.At, in.At.Kind == List) == nil
	}
	source := in.From.in
	if c.sources[source] == nil {
		flat, err := source.flattenTree()
		if err != nil {
			return false
		}
		c.sources[source] = flat
	}
	isList := in.From.Kind == List
	want := c.sources[source].values(address{in.From.document, source.spellingOf(in.From.indexedPath())}, isList)
	if in.Insertions != nil {
		want = withInsertions(c.valuesIn(c.before, in.At, true), want, in.Insertions)
	}
	return want != nil && c.isSame(c.valuesIn(c.after, in.At, isList), want)
}

// isSame reports whether two results of flatContent.values are equal, ignoring their order and how their keys are spelled.
func (c *confirmation) isSame(a, b []string) bool {
	normalized := func(values []string) (all []string) {
		for _, v := range values {
			path, text, _ := strings.Cut(v, "=")
			all = append(all, c.after.relaxed(strings.ReplaceAll(path, `"`, ""))+"="+c.plain(text))
		}
		slices.Sort(all)
		return all
	}
	return slices.Equal(normalized(a), normalized(b))
}

// withInsertions returns the values that the target's list should have after the given items of the source's list were inserted.
func withInsertions(target, source []string, insertions []Insertion) []string {
	own, added := valuesByItem(target), valuesByItem(source)
	var items [][]string
	for at := 0; at <= len(own); at++ {
		for ; len(insertions) > 0 && insertions[0].At == at; insertions = insertions[1:] {
			items = append(items, added[element("", insertions[0].Item)])
		}
		items = append(items, own[element("", at)])
	}
	return valuesOfItems(items)
}

// inOrder returns the values that a list should have after FieldEditor.Rearrange.
func inOrder(list []string, order []int) []string {
	own := valuesByItem(list)
	var items [][]string
	for _, i := range order {
		items = append(items, own[element("", i)])
	}
	return valuesOfItems(items)
}

// valuesByItem groups the values of a list by their index, and cuts that index off.
func valuesByItem(values []string) map[string][]string {
	items := make(map[string][]string)
	for _, v := range values {
		if end := strings.IndexByte(v, ']') + 1; v[0] == '[' {
			items[v[:end]] = append(items[v[:end]], v[end:])
		}
	}
	return items
}

func valuesOfItems(items [][]string) (all []string) {
	for i, item := range items {
		for _, rest := range item {
			all = append(all, element("", i)+rest)
		}
	}
	return all
}
