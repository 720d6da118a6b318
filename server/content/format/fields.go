package format

import (
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Field is a key of a content, with the value that applications read. A whole list counts as one field, and an empty section does, too.
type Field struct {
	// ID identifies the field within its content. It consists of the profile and the normalized key, which is the same for
	// max-size and maxSize. If the content has several such spellings, the ID includes the exact spelling. To find the key in
	// another content, use Match.
	ID string
	// Key is spelled as in the content. Profile is the Spring profile to which the key's document is restricted, or "" if there is none.
	Key, Profile string
	Kind         Kind
	// Text is as in Scalar, or JSON for a list.
	Text string
	// Value is equal in two fields if applications read the same.
	Value string

	// spelled is the key in its exact spelling. relaxed is its normalized form, which is the same for max-size and maxSize. Both start with
	// the profile.
	spelled, relaxed string

	in       *Outline
	of       *Fields
	document int // from 1
	path     keyPath
	entry    *entry // nil if the value is inherited, or spread over several entries
	leaves   []leaf // of a list
}

// leaf is a value without children in a list. Its path starts at the list.
type leaf struct {
	path  keyPath
	kind  Kind
	text  string
	entry *entry
}

// Name returns the key in the same spelling for all contents.
func (f *Field) Name() string { return f.relaxed[len(f.Profile)+1:] }

// Fields are the fields of one content, in the content's order. If a key occurs twice with the same spelling, its last value counts. Fields
// are immutable and safe for concurrent use.
type Fields struct {
	All        []*Field
	bySpelling map[string]*Field
	byName     map[string][]*Field
	about      []documentInfo
	size       int

	// maps has the normalized names of the maps that are written with brackets, such as tenants for tenants[1001].
	// numberedLists has the normalized names of the lists that are written with indexes, such as hosts for hosts[0].
	maps          nameSet
	numberedLists []string
	// These fields serve the method Like, which may have to read the content again to compare it with another content. `in` is the parsed
	// content, `read` collects its fields, and `views` caches the result for each other content.
	in    *Outline
	read  fieldReader
	views sync.Map
	// open is set in the result of ByItems.
	open openLists

	sectionsOnce  sync.Once
	knownSections sectionIndex
}

// These are estimates of memory use, in bytes: fieldSize for each value, and stepSize for each part of the value's key.
// For example, server.port has two parts.
const (
	fieldSize = 400
	stepSize  = 24
)

// Size estimates the memory that the fields take, in bytes. With YAML aliases, the fields can be much larger than the content's text.
func (fs *Fields) Size() int { return fs.size }

// documentInfo has the profile of a document, and the fields that set it.
type documentInfo struct {
	profile    string
	conditions []*Field
}

// ReadFields returns the Fields of a content, or the faults of NewOutline and Outline.Fields.
func ReadFields(t Type, content []byte) (*Fields, error) { return NewContent(t, content).Fields() }

// Fields is the function ReadFields for this content.
func (c *Content) Fields() (*Fields, error) {
	return c.fields.get(func() (*Fields, error) {
		o, err := c.sharedOutline()
		if err != nil {
			return nil, err
		}
		return o.Fields()
	})
}

// ReadFieldsAsFormat6 reads the fields of a content by the older rules of Nacre's data format 6: every number in
// brackets is the index of a list, and 22:00 and 1_000 are strings rather than numbers. When users promote a
// configuration to another stage, they can choose to keep a value that differs. Such choices that were stored under
// format 6 can only be recognized with these rules.
func ReadFieldsAsFormat6(t Type, content []byte) (*Fields, error) {
	o, err := NewOutline(t, content)
	if err != nil {
		return nil, err
	}
	o.asFormat6 = true
	return o.Fields()
}

// Fields lists the keys that can be copied to another content. The keys that restrict a document to a profile are left out, and the keys of
// a content with only one document get no profile. A content that is one list has one field; see Fields.TopList. It returns an Invalid
// fault if any other document has no keys, and a Limited fault if the content exceeds MostPairs, MostDepth or MostFlattened.
func (o *Outline) Fields() (*Fields, error) {
	isList := len(o.documents) == 1 && o.documents[0].kind == List
	if !isList && slices.ContainsFunc(o.documents, func(d *entry) bool { return d.kind != Object && d.kind != Null }) {
		return nil, fault.New(fault.Invalid, "the content has no keys at its top")
	}
	return o.fields(false)
}

// fields collects the fields of all documents. With `whole`, as AllFields needs it, the keys that restrict a document to
// a Spring profile are included, and Field.Profile is set even if the content has only one document.
func (o *Outline) fields(whole bool) (*Fields, error) {
	return o.readFields(func(w *fieldWalker) (*Fields, error) { return w.allDocuments(whole) }, nil)
}

func (w *fieldWalker) allDocuments(whole bool) (*Fields, error) {
	fs := &Fields{open: w.open}
	var all []*Field
	for i, document := range w.documents {
		w.document, w.found, w.lists = i+1, nil, nil
		if document.kind == Object || document.kind == Null {
			w.members(document, nil, -1, false)
		} else {
			w.walk(document, nil, -1, false)
		}
		w.finishLists()
		var info documentInfo
		if w.typ.HasProfiles() && (whole || len(w.documents) > 1) {
			info = profileOf(w.found)
		}
		w.size += len(info.profile) * len(w.found)
		if err := w.overLimit(); err != nil {
			return nil, err
		}
		fs.about = append(fs.about, info)
		for _, f := range w.found {
			f.Profile = info.profile
			if whole || info.conditions == nil || !f.isCondition() {
				all = append(all, f)
			}
		}
	}
	fs.index(all)
	return fs, nil
}

// isCondition reports whether a field restricts its document to a profile, as spring.config.activate.on-profile does. Call it before
// Fields.index has put the profile in front of the field's name.
func (f *Field) isCondition() bool { return isCondition(f.relaxed) && f.Text != "" && f.Kind != Object }

func profileOf(document []*Field) (info documentInfo) {
	var profiles []string
	for _, f := range document {
		if f.isCondition() {
			info.conditions = append(info.conditions, f)
			profiles = append(profiles, f.Text)
		}
	}
	slices.Sort(profiles)
	info.profile = strings.Join(profiles, ", ")
	return info
}

// index stores the fields of all documents in fs, and builds the maps that find them by name. It puts each field's profile in front of its
// internal names.
func (fs *Fields) index(found []*Field) {
	fs.bySpelling = make(map[string]*Field, len(found))
	for _, f := range found {
		f.of = fs
		f.spelled, f.relaxed = f.Profile+"\x00"+f.spelled, f.Profile+"\x00"+f.relaxed
		if fs.open.lists[f.relaxed] != nil { // The open list overrides this value of an earlier document.
			continue
		}
		if earlier := fs.bySpelling[f.spelled]; earlier != nil {
			*earlier = *f
			continue
		}
		fs.bySpelling[f.spelled] = f
		fs.All = append(fs.All, f)
	}
	fs.All = slices.DeleteFunc(fs.All, func(f *Field) bool {
		filled := f.Kind == Object && fs.sections().spelled[f.spelled] // In TOML, the table [a] isn't empty if [a.b] exists.
		if filled {
			delete(fs.bySpelling, f.spelled)
		}
		return filled
	})
	fs.byName = make(map[string][]*Field, len(fs.All))
	for _, f := range fs.All {
		fs.byName[f.relaxed] = append(fs.byName[f.relaxed], f)
	}
	for _, f := range fs.All {
		f.ID = f.idAmong(len(fs.byName[f.relaxed]))
	}
}

// idAmong returns the ID of a field, given the number of ways in which its key is spelled, such as 2 for max-size and maxSize.
func (f *Field) idAmong(spellings int) string {
	if spellings == 1 {
		return f.relaxed
	}
	return f.relaxed + "\x00\x01" + f.spelled
}

// fieldWalker collects the fields of one document after another.
type fieldWalker struct {
	*Outline
	document, visited, size, depth int
	found                          []*Field
	lists                          map[string]*Field // the lists found so far, by the exact spelling of their keys
	maps                           nameSet
	brackets                       map[bracketOwner]nameSet
	open                           openLists
}

func (w *fieldWalker) overLimit() error {
	switch {
	case w.visited > MostPairs:
		return fault.New(fault.Limited, "the content has more than %d keys", MostPairs)
	case w.depth > MostDepth:
		return fault.New(fault.Limited, "the content is nested deeper than %d levels", MostDepth)
	case w.size > MostFlattened:
		return fault.New(fault.Limited, "the keys and values of the content have more than %d bytes", MostFlattened)
	}
	return nil
}

func (w *fieldWalker) members(e *entry, path keyPath, item int, inherited bool) {
	e.eachMember(0, nil, func(member, merge *entry) {
		w.visited++
		if w.overLimit() != nil {
			return
		}
		below, first := slices.Concat(path, w.stepsOf(member)), len(path)
		w.depth = max(w.depth, len(below))
		w.labelItems(below, len(path))
		if e.kind != List || !isIndex(below[first]) {
			first = w.firstItem(below, len(path))
		}
		if item >= 0 {
			first = item
		}
		if w.overLimit() == nil {
			w.walk(member, below, first, inherited || merge != nil)
		}
	})
}

// stepsOf returns the names of an entry. Spring also reads lists from names such as hosts[0].
func (w *fieldWalker) stepsOf(e *entry) keyPath {
	name := e.names[0].name
	if w.typ == Properties || w.typ == YAML && strings.Index(name, "[") > 0 {
		if steps := splitKey(name); steps.String() == name {
			return steps
		}
	}
	return e.names
}

// walk collects the fields of an entry and its children. `item` is the position of the first list index in `path`, or -1 if the entry isn't
// inside a list.
func (w *fieldWalker) walk(e *entry, path keyPath, item int, inherited bool) {
	v := e.resolved()
	for _, s := range path {
		w.size += stepSize + len(s.name)
	}
	w.size += len(v.value)
	switch {
	case item >= 0 && len(v.children) == 0:
		list := w.list(path[:item])
		list.leaves = append(list.leaves, leaf{path[item:], v.kindRead(), w.textRead(v), e})
	case item < 0 && (v.kind != Object || len(v.children) == 0):
		f := w.field(path, v.kindRead())
		if !inherited {
			f.entry = e
		}
		if v.kind != List {
			f.Text, f.Value = v.text(), w.valueText(v.kind, w.textRead(v))
		}
	}
	if len(v.children) > 0 {
		w.members(v, path, item, inherited || e.alias != nil)
	}
}

// text returns the text of a single value. It returns "{}" for a section and "[]" for a list.
func (e *entry) text() string {
	if e.isSection() {
		return emptySection(e.kind)
	}
	return e.value
}

func (w *fieldWalker) field(path keyPath, kind Kind) *Field {
	f := &Field{Key: path.String(), Kind: kind, in: w.Outline, document: w.document, path: path}
	f.spelled, f.relaxed = f.Key, Canonical(f.Key)
	if !w.typ.HasProfiles() {
		f.spelled = quotePath(path)
		f.relaxed = f.spelled
	}
	w.found = append(w.found, f)
	if kind == List {
		if w.lists == nil {
			w.lists = make(map[string]*Field)
		}
		w.lists[f.spelled] = f
	}
	return f
}

func (w *fieldWalker) list(path keyPath) *Field {
	if f := w.lists[w.spellingOf(path)]; f != nil {
		return f
	}
	return w.field(path, List)
}

func (w *fieldWalker) finishLists() {
	for _, f := range w.found {
		if f.Kind == List {
			f.Text, f.Value = w.listText(f.leaves, 0, false), w.listText(f.leaves, 0, true)
		}
	}
}

// spellingOf returns a path as a string that identifies its key. In YAML and properties, the name a.b gives the same string as b nested in
// a, because Spring reads both alike.
func (o *Outline) spellingOf(path keyPath) string {
	if o.typ.HasProfiles() {
		return path.String()
	}
	return quotePath(path)
}

// nameOf returns the same text for all spellings of a path.
func (o *Outline) nameOf(path keyPath) string {
	if o.typ.HasProfiles() {
		return Canonical(path.String())
	}
	return quotePath(path)
}

// quotePath returns a path as parseKey reads it.
func quotePath(path keyPath) string {
	quoted := make(keyPath, len(path))
	for i, s := range path {
		quoted[i] = s
		needsQuotes := s.exact || s.name == "" || strings.ContainsAny(s.name, `.["`) || strings.TrimSpace(s.name) != s.name
		if needsQuotes && !isIndex(s) {
			quoted[i].name = strconv.Quote(s.name)
		}
	}
	return quoted.String()
}

// kindRead returns the kind of an entry's value as applications see it. For example, Spring reads an unquoted 22:00 as a number.
func (e *entry) kindRead() Kind {
	if e.javaNumber {
		return Number
	}
	return e.kind
}

// textRead returns the text that applications get for a value without children.
func (o *Outline) textRead(e *entry) string {
	switch {
	case e.isSection():
		return emptySection(e.kind)
	case e.kind == Null:
		return ""
	case o.asFormat6:
		if text, changed := javaText(e.value); changed && o.typ == YAML && e.kind != String {
			return text
		}
	case o.typ == YAML && e.kindRead() != String:
		return springText(e.value)
	}
	return e.value
}

// valueText returns Field.Value for a single value. Spring converts values as it needs them, so "5" is the same as 5.
func (o *Outline) valueText(kind Kind, text string) string {
	if kind != Object && (o.typ.HasProfiles() || kind == String) {
		return `"` + text + `"`
	}
	return text
}

// listText writes the leaves below their first `depth` steps as JSON. With `canonical`, the result is a Field.Value.
func (o *Outline) listText(leaves []leaf, depth int, canonical bool) string {
	if len(leaves) == 0 {
		return "[]"
	}
	if l := leaves[len(leaves)-1]; len(l.path) <= depth {
		return o.leafText(l, canonical)
	}
	var order []step
	below := make(map[step][]leaf)
	for _, l := range leaves {
		if len(l.path) <= depth {
			continue
		}
		s := l.path[depth]
		if below[s] == nil {
			order = append(order, s)
		}
		below[s] = append(below[s], l)
	}
	isList := isIndex(order[0])
	allowsGaps := o.typ == XML || o.asFormat6
	for i := 0; isList && !allowsGaps && i < len(order); i++ {
		isList = below[indexStep(i)] != nil
	}
	if isList {
		slices.SortStableFunc(order, func(a, b step) int { return a.index() - b.index() })
	}
	spellings := make(map[string]int)
	for i := 0; canonical && !isList && i < len(order); i++ {
		spellings[o.nameOf(order[i:i+1])]++
	}
	parts := make([]string, len(order))
	for i, s := range order {
		parts[i] = o.listText(below[s], depth+1, canonical)
		switch {
		case isList:
		case canonical && spellings[o.nameOf(keyPath{s})] == 1:
			parts[i] = doubleQuoted(o.nameOf(keyPath{s})) + ": " + parts[i]
		default:
			parts[i] = doubleQuoted(s.name) + ": " + parts[i]
		}
	}
	if isList {
		return "[" + strings.Join(parts, ", ") + "]"
	}
	if canonical {
		slices.Sort(parts)
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

func (o *Outline) leafText(l leaf, canonical bool) string {
	switch {
	case l.kind == List, l.kind == Object:
		return l.text
	case canonical && o.typ.HasProfiles():
	case l.kind == Null:
		return "null"
	case l.kind == Bool && isBool(l.text), l.kind == Number && isNumber(l.text):
		return l.text
	}
	return doubleQuoted(l.text)
}
