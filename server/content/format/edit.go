package format

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Edit sets or removes one key.
type Edit struct {
	Key
	Remove bool
	// Value is the text that applications must read. It gets quotes and escapes as needed.
	Value string
	// As is String, Number or Bool. Without it, a value keeps its kind: a Value of another kind is refused, unless it is a
	// placeholder such as ${PORT}. A new value is a number or boolean if Value looks like one.
	As Kind
	// Quote is the quotation mark that a string gets, if it can. With 0, it keeps that of the old value.
	Quote byte

	// inMap means that a number in brackets in the new key, as in tenants[1001], is the key of a map rather than the index of a list.
	inMap bool
	// plainNames lists the parts of a new key, such as 404, that must be written without quotes, although YAML then reads them as numbers
	// or booleans.
	plainNames []string
	// isCopy means that the key comes from another content, and wasn't typed.
	isCopy bool
}

// Effect is what an Edit did.
type Effect string

// The effects of edits.
const (
	Added     Effect = "added"
	Changed   Effect = "changed"
	Removed   Effect = "removed"
	Unchanged Effect = "unchanged"
)

// Edited is the result of an Edit.
type Edited struct {
	// Key is spelled as in the content.
	Key    string
	Effect Effect
	// Warning describes a side effect, "" for none.
	Warning string
}

// Apply is ApplyAll for one edit. It parses the whole content, so don't call it in a loop.
func (o *Outline) Apply(edit Edit) (Edited, error) {
	done, err := o.ApplyAll([]Edit{edit})
	if err != nil {
		return Edited{}, err
	}
	return done[0], nil
}

// ApplyAll makes edits in order, or returns a fault and leaves the content as it is. It parses the result, and accepts it
// only if the keys have their values and all others have theirs. Removing a missing key is a NotFound fault.
//
// It first sketches all edits, and parses once. Only if the result isn't as expected does it parse after each edit.
func (o *Outline) ApplyAll(edits []Edit) ([]Edited, error) {
	original := o.text
	done, err := o.applyEach(edits, true)
	if errors.Is(err, errSketch) {
		if err = o.reset(original); err == nil {
			done, err = o.applyEach(edits, false)
		}
	}
	if err != nil {
		return nil, cmp.Or(o.reset(original), err)
	}
	return done, nil
}

func (o *Outline) applyEach(edits []Edit, sketching bool) (all []Edited, _ error) {
	o.sketching = sketching
	for _, edit := range edits {
		done, err := o.apply(edit)
		if err != nil {
			return nil, err
		}
		all = append(all, done)
	}
	return all, o.verifySketches()
}

// reset returns to an earlier content.
func (o *Outline) reset(text []byte) error {
	if !o.sketched && bytes.Equal(o.text, text) {
		return nil
	}
	o.documents = nil
	old, err := o.reread(text)
	if err == nil {
		o.adopt(old)
	}
	return err
}

// adopt continues with another content.
func (o *Outline) adopt(next *Outline) {
	next.sketching = o.sketching
	*o = *next
}

func (o *Outline) apply(edit Edit) (Edited, error) {
	if !utf8.ValidString(edit.Path) || !utf8.ValidString(edit.Value) {
		return Edited{}, fault.New(fault.Invalid, "keys and values must be valid UTF-8")
	}
	found, err := o.find(edit.Key)
	switch {
	case err != nil:
		return Edited{}, err
	case edit.Remove:
		return o.remove(edit.Key, found)
	case len(found.exact) == 0, found.exact[0].isPackage() && o.loggerAt(splitKey(edit.Path)) > 0:
		o.plainNames = edit.plainNames
		return o.insert(edit, found)
	}
	spelling := o.matchWarning(edit.Key, found)
	done, err := o.replace(edit, found.exact[0])
	done.warn(spelling)
	return done, err
}

func (e *Edited) warn(text string) {
	if e.Warning != "" && text != "" {
		e.Warning += "; "
	}
	e.Warning += text
}

func (o *Outline) replace(edit Edit, h hit) (Edited, error) {
	old := h.resolved()
	if len(old.children) > 0 {
		return Edited{}, o.notSingle(edit.Key, old)
	}
	if edit.As == Null && old.holds(edit.Value) {
		return Edited{Key: h.key.String(), Effect: Unchanged}, nil
	}
	value, err := o.literalOf(edit, old)
	switch {
	case err != nil:
		return Edited{}, err
	case old.value == value.text && old.kindRead() == value.kind && !o.isTOMLDate(old):
		return Edited{Key: h.key.String(), Effect: Unchanged}, nil
	case h.overridable:
		return o.acceptValue(edit.Key, value, Changed, site{parent: h.via.parent}, o.insertions(h.via.parent, h.names, value))
	case h.via != nil:
		return Edited{}, o.inherited(edit.Key, h)
	}
	return o.acceptValue(edit.Key, value, Changed, site{replaced: h.entry}, []patch{o.replacement(h.entry, value)})
}

// holds reports whether an entry without children has a value, in its own kind.
func (e *entry) holds(text string) bool {
	if e.isSection() {
		return text == emptySection(e.kind)
	}
	return e.kind != Null && !e.javaNumber && e.value == text
}

func (o *Outline) inherited(k Key, h hit) error {
	return fault.New(fault.Invalid, "%s comes from the alias in line %d; change %s in line %d, or replace the alias",
		k.Path, o.line(h.via.start), h.path(), o.line(h.start))
}

func (o *Outline) insert(edit Edit, found *lookup) (Edited, error) {
	if o.typ == TOML && len(found.below) > 0 {
		return Edited{}, o.notSingle(edit.Key, found.below[0])
	}
	if !edit.isCopy {
		if err := o.checkTwin(edit.Key); err != nil {
			return Edited{}, err
		}
	}
	logger := o.loggerAt(splitKey(edit.Path))
	if logger > 0 {
		found.parents = slices.DeleteFunc(found.parents, hit.refusesLogger)
	}
	parent, err := o.parentFor(edit.Key, found.parents)
	if err != nil {
		return Edited{}, err
	}
	path := parent.rest
	switch {
	case o.typ == Properties && !slices.ContainsFunc(path, func(s step) bool { return s.exact }):
		path = keyPath{{edit.Path, true}}
	case o.typ == Properties, o.hasFlatKeys(parent):
		path = keyPath{{path.String(), true}}
	case logger > 0:
		path = o.loggerPath(parent, len(splitKey(edit.Path))-logger)
	case o.typ == YAML:
		path = withMapKeys(edit, parent.entry, path)
	}
	if err := o.checkNewPath(edit.Key, parent, path); err != nil {
		return Edited{}, err
	}
	value, err := o.literalOf(edit, parent.typicalItem(path))
	if err != nil {
		return Edited{}, err
	}
	at := site{parent: parent.entry}
	switch {
	case parent.kind == Null, o.typ == YAML && len(parent.children) == 0:
		at = site{replaced: parent.entry}
	case o.continuesTables(parent.entry, path):
		at = site{parent: parent.document(), names: slices.Concat(parent.path(), path[:len(path)-1])}
	}
	spelling := o.spellingWarning(edit.Key, parent)
	done, err := o.acceptValue(edit.Key, value, Added, at, o.insertions(parent.entry, path, value))
	if err == nil && o.typ == Properties {
		done.warn(o.gapWarning(edit.Key))
	}
	done.warn(spelling)
	return done, err
}

// typicalItem returns the item whose kind a new item at a path takes: the last one of a list of single values of one kind.
// It returns nil if there is none.
func (e *entry) typicalItem(path keyPath) *entry {
	last := e.last()
	if e.kind != List || len(path) > 1 || last == nil || last.isSection() {
		return nil
	}
	if slices.ContainsFunc(e.children, func(item *entry) bool { return item.kind != last.kind }) {
		return nil
	}
	return last
}

// gapWarning returns a warning if a list in properties lacks the item of a key or the one before it, and has the next.
// Renumbering would change other keys.
func (o *Outline) gapWarning(k Key) string {
	has := func(item string) bool {
		found, err := o.find(Key{Path: item, Document: k.Document})
		return err != nil || len(found.exact)+len(found.below) > 0
	}
	path := splitKey(k.Path)
	for at, s := range path {
		list := path[:at].String()
		for i := max(0, s.index()-1); i <= s.index(); i++ {
			if !has(element(list, i)) && has(element(list, i+1)) && o.wasList(path[:at], s, k.Document) {
				return fmt.Sprintf("%s is missing, and Spring refuses a list with a gap; renumber the later items, unless they are keys of a map", element(list, i))
			}
		}
	}
	return ""
}

// isFlatList reports whether the properties below a key are one list, or one item of a list. Other keys that merely start
// alike, such as the names of loggers, are independent.
func (o *Outline) isFlatList(k Key, found *lookup) bool {
	if o.typ != Properties || len(found.exact) > 0 {
		return false
	}
	path := splitKey(k.Path)
	isItem := isIndex(path[len(path)-1])
	for _, e := range found.below {
		inList := isItem || isIndex(splitKey(e.names[0].name)[len(path)])
		if !inList || e.document() != found.below[0].document() {
			return false
		}
	}
	return true
}

// parentFor returns the entry that gets a new key: the one with the longest part of it, in a document that always applies.
func (o *Outline) parentFor(k Key, parents []hit) (hit, error) {
	chosen := k.Document != 0 || len(o.documents) == 1
	var best []hit
	for _, h := range parents {
		// The flat keys a.b and a.b.c can both have a value.
		flat := !h.isSection() && (o.typ == Properties || o.isDotted(h.entry))
		switch {
		case flat, !chosen && h.document().isConditional():
		case len(best) == 0 || len(h.rest) < len(best[0].rest):
			best = []hit{h}
		case len(h.rest) == len(best[0].rest) && h.document() == best[0].document():
			best = append(best, h)
		}
	}
	switch {
	case len(best) == 0:
		documents := slices.DeleteFunc(parents, func(h hit) bool { return h.parent != nil })
		if len(documents) < 2 {
			return hit{}, o.entangled(k)
		}
		return hit{}, o.ambiguous(k.Path+" is new, and each document has a profile: they start in", documents)
	case len(best) > 1:
		return hit{}, o.ambiguous(k.Path+" is ambiguous: its section is in", best)
	case best[0].via != nil:
		return hit{}, o.inherited(k, best[0])
	}
	return best[0], nil
}

// isDotted reports whether an entry of YAML or JSON has a name such as pool.size.
func (o *Outline) isDotted(e *entry) bool {
	return o.typ != TOML && len(e.names) == 1 && len(splitKey(e.names[0].name)) > 1
}

// hasFlatKeys reports whether a mapping writes keys like the new one with dots, instead of nesting them.
func (o *Outline) hasFlatKeys(parent hit) bool {
	return o.hasSibling(parent, o.isDotted)
}

// hasSibling reports whether a child that starts with the same name as the rest of a key meets a condition.
func (o *Outline) hasSibling(parent hit, meets func(*entry) bool) bool {
	key := parent.rest.digest()
	return slices.ContainsFunc(parent.children, func(c *entry) bool {
		if c.digest.common(key) == 0 {
			return false
		}
		n, _ := o.shared(parent.rest, c.names)
		return n > 0 && meets(c)
	})
}

// checkNewPath refuses a path that doesn't fit the kind of its parent, or that would leave a gap in a list.
func (o *Outline) checkNewPath(k Key, parent hit, path keyPath) error {
	line := o.line(parent.start)
	switch {
	case !parent.isSection() && parent.kind != Null:
		return fault.New(fault.Invalid, "can't add %s: %s in line %d has a single value, not a section; remove that key first%s",
			k.Path, cmp.Or(parent.key.String(), "the document"), line, dottedHint(parent))
	case parent.kind == Object && isIndex(path[0]):
		return fault.New(fault.Invalid, "can't add %s: line %d has a section, not a list", k.Path, line)
	case parent.kind == List && path[0].index() != len(parent.children):
		return fault.New(fault.Invalid, "can't add %s: the next item of the list in line %d is [%d]", k.Path, line, len(parent.children))
	case parent.kind == List:
		path = path[1:]
	case o.continuesTables(parent.entry, path):
		return nil
	}
	if slices.ContainsFunc(path, func(s step) bool { return s.index() > 0 }) {
		return fault.New(fault.Invalid, "can't add %s: the list items before it are missing; indexes start at [0]", k.Path)
	}
	return nil
}

// dottedHint completes a refusal with the key that adds a name with dots beside a single value, "" if there is none.
func dottedHint(single hit) string {
	if single.parent == nil || single.parent.kind != Object || slices.ContainsFunc(single.rest, step.inBrackets) {
		return ""
	}
	section := single.key[:len(single.key)-1]
	name := slices.Concat(single.key[len(section):], single.rest).String()
	return ", or write " + child(section.String(), strconv.Quote(name)) + " for a name with a dot"
}

// acceptValue applies the first patch that sets a key and changes nothing else but the entry that it replaces.
func (o *Outline) acceptValue(k Key, value literal, effect Effect, at site, patches []patch) (Edited, error) {
	holder := func(in *Outline) *hit {
		found, err := in.find(k)
		if err != nil || len(found.exact) == 0 || found.exact[0].kind != value.kind || found.exact[0].value != value.text {
			return nil
		}
		return &found.exact[0]
	}
	result := func(h *hit) Edited {
		done := Edited{Key: h.path().String(), Effect: effect, Warning: value.warning}
		done.warn(o.aliasWarning(k, h.entry))
		return done
	}
	if o.sketching && at.canSketch() {
		if !o.sketchValue(patches[0], at) {
			return Edited{}, errSketch
		}
		if h := holder(o); h != nil {
			return result(h), nil
		}
		return Edited{}, errSketch
	}
	others := o.checksum(at.replaced)
	for _, p := range patches {
		next := o.patched(p)
		if next == nil {
			continue
		}
		if h := holder(next); h != nil && next.checksum(h.entry) == others {
			o.adopt(next)
			return result(h), nil
		}
	}
	return Edited{}, o.entangled(k)
}

func (o *Outline) entangled(k Key) error {
	if o.sketched {
		return errSketch
	}
	return fault.New(fault.Invalid, "%s can't be changed without affecting other keys; edit the content instead", k.Path)
}

// aliasWarning returns a warning if an alias repeats an entry.
func (o *Outline) aliasWarning(k Key, e *entry) string {
	for ; e != nil; e = e.parent {
		if e.usedBy != nil {
			return fmt.Sprintf("the change of %s also applies to its aliases, such as the one in line %d", k.Path, o.line(e.usedBy.start))
		}
	}
	return ""
}

func (o *Outline) remove(k Key, found *lookup) (Edited, error) {
	var entries []*entry
	done := Edited{Key: k.Path, Effect: Removed}
	for _, h := range found.exact {
		if h.via != nil {
			return Edited{}, o.inherited(k, h)
		}
		if h.usedBy != nil {
			return Edited{}, fault.New(fault.Invalid, "can't remove %s: the alias in line %d refers to it", k.Path, o.line(h.usedBy.start))
		}
		entries = append(entries, h.entry)
		done.Key = h.path().String()
		done.warn(o.aliasWarning(k, h.entry))
		done.warn(o.matchWarning(k, found))
	}
	if o.typ == TOML || o.isFlatList(k, found) { // the parts can be anywhere
		entries = append(entries, found.below...)
	}
	if len(entries) == 0 {
		return Edited{}, o.missing(k, found)
	}
	if len(found.exact) == 0 && o.typ == Properties {
		typed := splitKey(k.Path)
		written := splitKey(entries[0].names[0].name)
		done.warn(o.spellingWarning(k, hit{entry: entries[0], key: written[:min(len(typed), len(written))]}))
	}
	if err := o.acceptRemoval(k, entries); err != nil {
		return Edited{}, err
	}
	if o.typ == Properties {
		done.warn(o.gapWarning(k))
	} else if left, err := o.find(k); err == nil && len(left.exact) > 0 && left.exact[0].via != nil {
		done.warn(fmt.Sprintf("%s now inherits its value from line %d", k.Path, o.line(left.exact[0].start)))
	}
	return done, nil
}

// acceptRemoval applies the first patch that removes entries and changes nothing else.
func (o *Outline) acceptRemoval(k Key, entries []*entry) error {
	patches := o.removals(entries)
	if o.sketching && !slices.ContainsFunc(entries, o.needsParserToRemove) {
		if !o.sketchRemoval(patches[0], entries) {
			return errSketch
		}
		return nil
	}
	others := o.checksum(entries...)
	for _, p := range patches {
		if next := o.patched(p); next != nil && next.checksum() == others {
			o.adopt(next)
			return nil
		}
	}
	return o.entangled(k)
}
