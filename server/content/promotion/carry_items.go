package promotion

import (
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
)

// This file moves, adds and removes the items of the lists that are compared item by item. Their keys are edited afterwards.

// listEdit is what the picked differences do to the items of one list.
type listEdit struct {
	id string
	// around has the lists that contain this one.
	around         listSet
	reorders       bool
	added, removed map[string]bool // by label
}

// editItems applies the picks that move, add or remove items, and makes the editor read the picks' lists by their items. It returns the
// edits of keys that remain. A new item is copied as a whole, so these include the removal of its keys that weren't picked.
func (e *editor) editItems(picks []Pick) ([]Pick, error) {
	edits, opened := make(map[string]*listEdit), make(listSet)
	for _, p := range picks {
		for _, id := range p.item.lists {
			opened[id] = true
		}
		if p.item.role != editsKey {
			edits[p.item.list()] = edits[p.item.list()].with(p.item)
		}
	}
	if len(opened) == 0 {
		return picks, nil
	}
	for _, p := range picks {
		if p.item.role == fillsNewItem && !edits[p.item.list()].added[p.item.label] {
			return nil, fault.New(fault.Invalid, "%s is in an item that the target lacks; select the item's id or name too", p.Key)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(edits)) {
		if err := e.editList(edits[id]); err != nil {
			return nil, err
		}
	}
	if err := e.Restart(opened.has); err != nil {
		return nil, err
	}
	e.align(e.source.ByItems(opened.has))
	return e.keyEdits(picks, edits), nil
}

// with adds a picked difference to l, which may be nil.
func (l *listEdit) with(p itemPlace) *listEdit {
	if l == nil {
		l = &listEdit{id: p.list(), around: make(listSet), added: make(map[string]bool), removed: make(map[string]bool)}
		for _, id := range p.lists[:len(p.lists)-1] {
			l.around[id] = true
		}
	}
	switch p.role {
	case ordersItems:
		l.reorders = true
	case addsItem:
		l.added[p.label] = true
	case removesItem:
		l.removed[p.label] = true
	default:
	}
	return l
}

func (e *editor) keyEdits(picks []Pick, edits map[string]*listEdit) (remaining []Pick) {
	isPicked := make(map[string]bool)
	for _, p := range picks {
		isPicked[p.ID] = true
		if p.item.role == editsKey || p.Value != nil {
			remaining = append(remaining, p)
		}
	}
	for _, a := range format.Align(e.source, e.target) {
		place := placeOf(either(a.A, a.B))
		if place.lists == nil || edits[place.list()] == nil {
			continue
		}
		if id := digest(a.ID); edits[place.list()].added[place.label] && !isPicked[id] {
			remaining = append(remaining, Pick{Difference: &Difference{ID: id}})
		}
	}
	return remaining
}

// editList removes items last, because they may be the only ones, and a list without items has no layout to follow.
func (e *editor) editList(l *listEdit) error {
	from := fieldByID(e.source.ByItems(l.around.has), l.id)
	steps := []struct {
		applies  bool
		intentOf func(*listPair) format.Intent
	}{
		{l.reorders, func(p *listPair) format.Intent { return format.Intent{Order: p.target.indexes(p.reordered())} }},
		{len(l.added) > 0, func(p *listPair) format.Intent { return format.Intent{From: from, Insertions: p.insertions(l.added)} }},
		{len(l.removed) > 0, func(p *listPair) format.Intent { return format.Intent{Order: p.target.indexesWithout(l.removed)} }},
	}
	for _, step := range steps {
		if !step.applies {
			continue
		}
		if err := e.Restart(l.around.has); err != nil {
			return err
		}
		own := fieldByID(e.Fields, l.id)
		if own == nil || from == nil {
			return fault.New(fault.Invalid, "the key of a list has a hidden part; skip its items, and edit them in the target")
		}
		in := step.intentOf(&listPair{labelsOf(from), labelsOf(own)})
		in.At = own
		if err := e.changeList(in); err != nil {
			return err
		}
	}
	return nil
}

func (e *editor) changeList(in format.Intent) (err error) {
	switch {
	case in.From != nil:
		err = e.Insert(in.From, in.Insertions)
	case len(in.Order) == 0:
		err = fault.New(fault.Invalid, "no item of %s would be left; select a new item too, or edit the content", in.At.Key)
	default:
		err = e.Rearrange(in.At, in.Order)
	}
	if err == nil {
		err = e.Verify()
	}
	if err == nil {
		err = e.Confirm([]format.Intent{in})
	}
	return err
}

func fieldByID(fields *format.Fields, id string) *format.Field {
	if i := slices.IndexFunc(fields.All, func(f *format.Field) bool { return f.ID == id }); i >= 0 {
		return fields.All[i]
	}
	return nil
}

// insertions returns where the source's items with the given labels go in the target.
func (p *listPair) insertions(added map[string]bool) (all []format.Insertion) {
	gaps := p.gaps()
	for i, label := range p.source.all {
		if added[label] {
			all = append(all, format.Insertion{Item: i, At: gaps[label].at})
		}
	}
	slices.SortStableFunc(all, func(a, b format.Insertion) int { return a.At - b.At })
	return all
}

func (l labels) indexes(some []string) (all []int) {
	for _, label := range some {
		all = append(all, l.at[label])
	}
	return all
}

func (l labels) indexesWithout(removed map[string]bool) []int {
	return l.indexes(slices.DeleteFunc(slices.Clone(l.all), func(label string) bool { return removed[label] }))
}
