package format

import (
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
)

// This file adds and removes the keys of a FieldEditor. It edits many keys at once, because each round parses the content.

// inBatches calls `edit` for all items at once. If that fails, it undoes the attempt and tries each half. So an unusual
// key doesn't slow down the others, and an error is always that of one key.
func inBatches[T any](e *FieldEditor, items []T, edit func([]T) error) error {
	if len(items) == 0 {
		return nil
	}
	o, fields := e.o, e.Fields
	err := edit(items)
	if err == nil || len(items) == 1 || fault.KindOf(err) == fault.Limited {
		return err
	}
	e.o, e.Fields = o, fields
	half := len(items) / 2
	if err := inBatches(e, items[:half], edit); err != nil {
		return err
	}
	return inBatches(e, items[half:], edit)
}

// applyBatch is apply for inBatches. It fails if the edits of several keys can't be sketched.
func (e *FieldEditor) applyBatch(edits []Edit, keys int) error {
	if keys == 1 {
		return e.apply(edits...)
	}
	return e.applyWith(func(o *Outline, edits []Edit) ([]Edited, error) { return o.applyEach(edits, true) }, edits)
}

// addMissing adds the keys that the content lacks, with their comments. If there is only one, it may get a wrong value.
func (e *FieldEditor) addMissing(all []Assignment) error {
	missing := slices.DeleteFunc(slices.Clone(all), func(a Assignment) bool {
		own, err := e.Fields.Match(a.At)
		return own != nil || err != nil
	})
	if len(missing) == 0 {
		return nil
	}
	if len(missing) > 1 && slices.ContainsFunc(missing, e.isEmptyTable) {
		return errSketch
	}
	var edits []Edit
	for _, a := range missing {
		document, err := e.documentFor(a.At)
		if err != nil {
			return err
		}
		edits = append(edits, e.additions(a, document)...)
	}
	before, first := e.o, missing[0]
	if !e.addEmptyTable(first) {
		if err := e.applyBatch(edits, len(missing)); err != nil {
			if others := e.Fields.InTheWay(first.At); others != nil {
				return fault.New(fault.Invalid, "can't add %s, because %s is in the way; select its removal too, or edit the content", first.At.Key, others[0].Key)
			}
			return err
		}
	}
	return e.complete(missing, before)
}

// additions returns the edits that add a key. Except in properties, it gets a stand-in for its value.
func (e *FieldEditor) additions(a Assignment, document int) (edits []Edit) {
	values := []leaf{{text: "x"}}
	if e.o.typ == Properties && len(a.From.singleValues()) > 0 {
		values = a.From.singleValues()
	}
	for _, l := range values {
		key := e.keyOf(slices.Concat(a.At.distinctPath(), l.path), document)
		edits = append(edits, Edit{Key: key, Value: l.text, As: String, inMap: true, plainNames: a.At.plainNames()})
	}
	return edits
}

// complete copies the values and comments of the keys that were added to the content `before`.
func (e *FieldEditor) complete(added []Assignment, before *Outline) error {
	var values, comments patch
	var made []Assignment
	for _, a := range added {
		own := e.Fields.match(a.At)
		if own == nil {
			return e.o.entangled(Key{Path: a.At.Key})
		}
		comments = append(comments, e.comments(own, a.At, before)...)
		if value := e.transplant(own, a.From); value != nil {
			values = append(values, value...)
			made = append(made, a)
		}
	}
	switch {
	case values != nil && e.try(slices.Concat(values, comments), made...):
	case values != nil && len(added) > 1:
		return errSketch
	default:
		e.try(comments)
	}
	return nil
}

// isAddedFor reports whether a section starts with a field, and is missing from the content `before`.
func (e *FieldEditor) isAddedFor(f *Field, section *entry, before *Outline) bool {
	for at := f.entry; at != section; at = at.parent {
		if at.parent.children[0] != at {
			return false
		}
	}
	path := section.path()
	for i := range path {
		path[i].exact = !path[i].inBrackets()
	}
	var found lookup
	before.search(hit{entry: before.documents[f.document-1], rest: path}, &found)
	return len(found.exact) == 0
}

// Remove removes fields, and the sections that become empty as a result. An empty section stays if the content `source`, which may be nil,
// has the same empty section, or if one of the `arriving` keys is about to be added to the section.
func (e *FieldEditor) Remove(all []*Field, source *Fields, arriving ...*Field) error {
	for _, at := range all {
		e.keepMapsOf(at)
	}
	var fields []*Field
	for _, at := range all {
		f, err := e.Fields.Match(at)
		if err != nil {
			return err
		}
		if f != nil {
			fields = append(fields, f)
		}
	}
	for len(fields) > 0 {
		if err := inBatches(e, fields, e.removePresent); err != nil {
			return err
		}
		if err := e.removeEmptySections(fields, source, arriving); err != nil {
			return err
		}
		for i, f := range fields {
			e.wanted[f.spelled] = ""
			fields[i] = e.Fields.bySpelling[f.spelled] // An earlier document of the content may have the same key.
		}
		fields = slices.DeleteFunc(fields, func(f *Field) bool { return f == nil })
	}
	return nil
}

// removePresent skips the fields that are already gone, as those of an alias are with those of its anchor.
func (e *FieldEditor) removePresent(fields []*Field) error {
	var edits []Edit
	for _, f := range fields {
		if f = e.Fields.bySpelling[f.spelled]; f != nil {
			edits = append(edits, Edit{Key: e.keyOf(f.path, f.document), Remove: true})
		}
	}
	return e.applyBatch(edits, len(edits))
}

// removeEmptySections removes the sections that contained removed fields and are now empty, from the innermost ones
// outwards, with the exceptions that Remove describes.
func (e *FieldEditor) removeEmptySections(removed []*Field, source *Fields, arriving []*Field) error {
	stays := func(name string) bool {
		isEmptyInSource := source != nil && slices.ContainsFunc(source.byName[name], func(s *Field) bool { return s.Kind == Object })
		return isEmptyInSource || slices.ContainsFunc(arriving, func(a *Field) bool { return a.isNestedIn(name) })
	}
	deepest := slices.MaxFunc(removed, func(a, b *Field) int { return len(a.path) - len(b.path) })
	for n := len(deepest.path) - 1; n > 0; n-- {
		var edits []Edit
		seen := make(map[Key]bool)
		for _, f := range removed {
			if len(f.path) <= n {
				continue
			}
			key := e.keyOf(f.path[:n], f.document)
			if !seen[key] && e.isEmptySection(f.path[:n], f.document) && !stays(f.sectionName(n)) {
				edits = append(edits, Edit{Key: key, Remove: true})
			}
			seen[key] = true
		}
		if err := inBatches(e, edits, e.removeSections); err != nil {
			return err
		}
	}
	return nil
}

func (e *FieldEditor) removeSections(edits []Edit) error {
	err := e.applyBatch(edits, len(edits))
	if len(edits) == 1 && fault.KindOf(err) != fault.Limited { // A section stays if a YAML alias refers to it.
		return nil
	}
	return err
}
