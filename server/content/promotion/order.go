package promotion

import (
	"maps"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

// This file places the items of a list that is compared item by item. Order decides which route of a gateway matches, so an item must
// not get behind one of the target's own by accident. "Shared" items are those that both files have.

// labels has the labels of a list's items, in their order.
type labels struct {
	all []string
	at  map[string]int
	// items is set only by labelsOf.
	items []format.Item
}

func newLabels(all []string) labels {
	l := labels{all: all, at: make(map[string]int, len(all))}
	for i, label := range all {
		l.at[label] = i
	}
	return l
}

// labelsOf returns the labels of a list, which may be nil.
func labelsOf(list *format.Field) labels {
	items := list.Items(plain)
	all := make([]string, len(items))
	for i, item := range items {
		all[i] = item.Label()
	}
	l := newLabels(all)
	l.items = items
	return l
}

func (l labels) has(label string) bool {
	_, ok := l.at[label]
	return ok
}

// among returns the labels that `other` has, too.
func (l labels) among(other labels) []string {
	return slices.DeleteFunc(slices.Clone(l.all), func(label string) bool { return !other.has(label) })
}

// agreesWith reports whether the labels that l shares with `order` are in that order.
func (l labels) agreesWith(order labels) bool { return slices.Equal(l.among(order), order.among(l)) }

// gap is where a new item goes: before the index `at` of the target.
type gap struct {
	at        int
	isCertain bool
}

// gaps returns the place for each item that only the source has, by label: directly after the shared item before it, but never behind
// the shared item after it. The place is certain if these neighbors, or the ends of the list, are adjacent in the target.
func (p *listPair) gaps() map[string]gap {
	gaps := make(map[string]gap)
	afterPrevious := 0
	var waiting []string
	placeBefore := func(next int) {
		for _, label := range waiting {
			gaps[label] = gap{min(afterPrevious, next), afterPrevious == next}
		}
		afterPrevious, waiting = next+1, nil
	}
	for _, label := range p.source.all {
		if at, isShared := p.target.at[label]; isShared {
			placeBefore(at)
		} else {
			waiting = append(waiting, label)
		}
	}
	placeBefore(len(p.target.all))
	return gaps
}

// reordered returns the target's labels with the shared items in the source's order. Each of the target's own items stays behind all
// items that were before it.
func (p *listPair) reordered() (all []string) {
	shared := newLabels(p.source.among(p.target))
	done := 0
	for _, label := range p.target.all {
		if !shared.has(label) {
			all = append(all, label)
		} else if end := shared.at[label] + 1; end > done {
			all = append(all, shared.all[done:end]...)
			done = end
		}
	}
	return all
}

// movesAreCertain reports whether the shared items can take the source's order without passing one of the target's own items, and
// without being moved next to one.
func (p *listPair) movesAreCertain() bool {
	before, after := p.target.all, p.reordered()
	first, last := 0, len(before)-1
	for before[first] == after[first] {
		first++
	}
	for before[last] == after[last] {
		last--
	}
	isOwn := func(label string) bool { return !p.source.has(label) }
	followsOwn, precedesOwn := first > 0 && isOwn(before[first-1]), last+1 < len(before) && isOwn(before[last+1])
	switch {
	case slices.ContainsFunc(before[first:last+1], isOwn):
		return false
	case last == first+1: // Either of two swapped items can count as the one that moves.
		return !followsOwn || !precedesOwn
	}
	movesToFront, movesToEnd := after[first] != before[first+1], after[last] != before[last-1]
	landsBesideOwn := followsOwn && movesToFront || precedesOwn && movesToEnd
	return !landsBesideOwn
}

// askAboutSortKeys handles the key "order", which moves a route without changing its position in the list. The move is uncertain if
// the target has items of its own, or its own "order" for another item.
func (c *comparison) askAboutSortKeys(keys []*key) {
	sortKeys := slices.DeleteFunc(slices.Clone(keys), func(k *key) bool { return !either(k.sourceField, k.targetField).SortsItem() })
	hasOwn := make(map[string]bool)
	for id, pair := range c.lists {
		hasOwn[id] = len(pair.target.among(pair.source)) < len(pair.target.all)
	}
	for _, k := range sortKeys {
		if k.item.role == editsKey && !k.IsOpen() {
			hasOwn[k.item.list()] = true
		}
	}
	for _, k := range sortKeys {
		if k.IsOpen() && hasOwn[k.item.list()] {
			k.Ask(Order)
		}
	}
}

// orderKeys returns a key for each list whose shared items have another order in the target.
func (c *comparison) orderKeys() (keys []*key) {
	for _, id := range slices.Sorted(maps.Keys(c.lists)) {
		if pair := c.lists[id]; !pair.source.agreesWith(pair.target) {
			keys = append(keys, c.orderKey(id, pair))
		}
	}
	return keys
}

func (c *comparison) orderKey(id string, pair *listPair) *key {
	list := c.source.fields.OpenList(id)
	source, target := newLabels(pair.source.among(pair.target)), newLabels(pair.target.among(pair.source))
	k := &key{sourceField: list, targetField: c.target.fields.OpenList(id)}
	k.past = pastOf(c.source.orders(id, source, target), c.target.orders(id, target, source), isPromoted)
	k.Difference = Difference{
		ID: digest(id, format.OrderLabel), Key: list.Key + format.OrderLabel, Profile: list.Profile, Answer: Leave,
		Source: source.value(), Target: target.value(), Proposed: source.value(),
		SourceMark: orderMark(id, k.edits.last().field), TargetMark: orderMark(id, k.targetSteps.last().field),
		item: placeIn(list, format.OrderLabel),
	}
	k.item.role = ordersItems
	k.answer(c.forward, format.Aligned{})
	if !pair.movesAreCertain() {
		k.askAboutOrder()
	}
	k.addEdits(c.source.File, nil)
	return k
}

// orderMark identifies an order by the list of the version that set it, so that the mark outlasts later additions.
func orderMark(id string, list *format.Field) string {
	return digest(id, format.OrderLabel, strings.Join(labelsOf(list).all, ""))
}

// value returns the labels as a text such as "orders, reports".
func (l labels) value() Value {
	names := make([]string, len(l.all))
	for i, label := range l.all {
		names[i] = strings.TrimPrefix(strings.Trim(label, "[]"), "#")
	}
	return Value{Exists: true, Text: strings.Join(names, ", ")}
}

// orders returns the orders that the shared items of a list have had. `now` is the current one, and `other` that of the other file. A
// version that lacks some of the items counts as having a known order that fits it, so that an addition isn't a move.
func (s *side) orders(id string, now, other labels) (t timeline) {
	var steps []step
	order := now
	for i, fields := range slices.Backward(s.versions) {
		if fields == nil {
			continue
		}
		list := fields.OpenList(id)
		switch was := labelsOf(list); {
		case was.agreesWith(order):
		case was.agreesWith(other):
			order = other
		default:
			order = newLabels(was.among(now))
		}
		steps = append(steps, step{Version: &s.Versions[i], index: i, value: strings.Join(order.all, ""), field: list})
	}
	for _, one := range slices.Backward(steps) {
		t = t.with(one)
	}
	return t
}
