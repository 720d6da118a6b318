package format

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Rearrange moves and removes the items of a list, with the comments above them. `order` has the indexes of the items that
// stay, in their new order, and must not be empty.
func (e *FieldEditor) Rearrange(list *Field, order []int) error {
	own, err := e.Fields.Match(list)
	if err != nil {
		return err
	}
	items := own.Items(e.plain)
	r := rearranger{inserter{Outline: e.o, own: own, from: own, target: items}, order}
	isRight := func(fields *Fields) bool {
		sameValue := func(item Item, i int) bool { return item.Value == items[i].Value }
		return slices.EqualFunc(fields.bySpelling[own.spelled].Items(e.plain), order, sameValue)
	}
	if !e.tryIf(r.patch(), isRight) {
		return fault.New(fault.Invalid, "can't move or remove the items of %s as it is written; edit the content instead", list.Key)
	}
	e.expect(list)
	return nil
}

// rearranger writes the items of a list into each other's places. The places of removed items go.
type rearranger struct {
	inserter
	order []int
}

// patch returns the text edits, or nil if the list's syntax isn't supported.
func (r *rearranger) patch() (p patch) {
	var put func(place, item, index int) patch
	var remove func(item int) patch
	switch {
	case r.typ == Properties:
		put, remove = r.putProperties, r.removeLines
	case r.own.isBlockList():
		return r.blockList()
	case r.own.hasItemEntries():
		put, remove = r.putInlineItem, r.removeInlineItem
	case r.typ == TOML && r.own.entry == nil:
		put, remove = r.putTable, r.removeTable
	default:
		return nil
	}
	places := slices.Sorted(slices.Values(r.order))
	for i := range r.target {
		if index, stays := slices.BinarySearch(places, i); stays {
			p = append(p, put(i, r.order[index], index)...)
		} else {
			p = append(p, remove(i)...)
		}
	}
	return p
}

func (r *rearranger) putProperties(place, item, index int) patch {
	if place == item {
		return r.renumbering(r.target[item], index)
	}
	from, to := r.target[place].lines()
	return patch{{from, to, r.propertyLines(r.target[item], index)}}
}

func (r *rearranger) removeLines(item int) patch {
	return patch{r.wholeLines(r.target[item].lines())}
}

// blockList writes the items of a YAML list with dashes in their new order.
func (r *rearranger) blockList() patch {
	var lines strings.Builder
	for _, item := range r.order {
		lines.WriteString(r.own.itemLines(item, r.indent(r.own.entry.children[0])))
	}
	text := lines.String()
	if r.own.isTopList() {
		text = strings.TrimLeft(text, "\n")
	}
	from, _ := r.own.itemRange(0)
	_, to := r.own.itemRange(len(r.target) - 1)
	return patch{{from, to, text}}
}

func (r *rearranger) putInlineItem(place, item, _ int) patch {
	if place == item {
		return nil
	}
	old, moved := r.own.entry.children[place], r.own.entry.children[item]
	return patch{{old.start, old.to, reindent(r.text[moved.start:moved.to], "", "")}}
}

// removeInlineItem removes an item with the comma after it. The items at the end go with the commas before them.
func (r *rearranger) removeInlineItem(item int) patch {
	items := r.own.entry.children
	if item < slices.Max(r.order) || item == len(items)-1 && slices.Contains(r.order, item-1) {
		return r.inlineRemoval(items[item])
	}
	return patch{{items[item-1].to, items[item].to, ""}}
}

func (r *rearranger) putTable(place, item, _ int) patch {
	if place == item {
		return nil
	}
	from, to := r.target[place].lines()
	start, end := r.target[item].lines()
	return patch{{from, to, reindent(r.text[start:end], "", "")}}
}

// removeTable removes an item of a TOML array of tables, and the empty line above it.
func (r *rearranger) removeTable(item int) patch {
	from, to := r.target[item].lines()
	if above := r.line(from) - 1; above > 0 && r.lineStarts()[above-1] == r.lineEnd(above) {
		from = r.lineEnd(above)
	}
	return patch{r.wholeLines(from, to)}
}
