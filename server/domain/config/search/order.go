package search

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"unique"

	"github.com/nacre-server/nacre/server/domain/config"
)

// Order is the order of search results.
type Order uint8

// The orders. With ByGroup, results from several namespaces are sorted by namespace first. With any other
// order, the namespaces are mixed.
const (
	ByGroup    Order = iota // by group, then dataId
	ByName                  // by dataId, then group
	ByModified              // by the time of the last change, including canaries; oldest first
	BySize                  // by the size of the formal content; smallest first
	ByApp                   // by AppOf, then those that have it as an attribute, then like ByName
	orderCount
)

// row is a configuration in an ordering. value is the first sort key, 0 in the orders by name. In ByApp, app precedes it.
type row struct {
	value int64
	key   config.Key
	app   unique.Handle[string]
}

// row returns the row of an item, and false if the configuration doesn't exist.
func (o Order) row(k config.Key, it *config.Item) (r row, ok bool) {
	if !exists(it) {
		return row{}, false
	}
	r.key = k
	switch {
	case o == ByApp:
		r = appRow(k, it)
	case o == ByModified:
		r.value = changedMs(it)
	case o == BySize && it.Formal != nil:
		r.value = int64(len(it.Formal.Content))
	}
	return r, true
}

// compare compares rows by namespace, then like compareAll.
func (o Order) compare(a, b *row) int {
	if c := strings.Compare(a.key.Namespace, b.key.Namespace); c != 0 {
		return c
	}
	return o.compareAll(a, b)
}

// compareAll compares rows by the sort keys of the order. It uses the namespace only to break ties.
func (o Order) compareAll(a, b *row) int {
	if a.app != b.app {
		return strings.Compare(a.app.Value(), b.app.Value())
	}
	if c := cmp.Compare(a.value, b.value); c != 0 {
		return c
	}
	first, second := [2]string{a.key.DataID, b.key.DataID}, [2]string{a.key.Group, b.key.Group}
	if o == ByGroup {
		first, second = second, first
	}
	if c := strings.Compare(first[0], first[1]); c != 0 { // reading the other names would cause more cache misses
		return c
	}
	return cmp.Or(strings.Compare(second[0], second[1]), strings.Compare(a.key.Namespace, b.key.Namespace))
}

// maxPending is the maximum number of changes kept for the next search. If there are more, the list is
// dropped, and the next search reads all configurations again.
const maxPending = 1 << 16

// ordering is a sorted list of all configurations. It is created by the first search that needs it, and is then
// kept up to date. Lock order: merge, mu.
type ordering struct {
	by     Order
	source *Source

	merge sync.Mutex // held by the search that updates list

	mu      sync.Mutex // never held for long, so that `note` doesn't block
	list    rows
	known   bool  // `list` is complete except for `pending`
	pending []row // added or removed since list was updated
}

// note records that a configuration has changed. It does not block.
func (o *ordering) note(k config.Key, before, after *config.Item) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.known {
		return
	}
	was, had := o.by.row(k, before)
	now, has := o.by.row(k, after)
	if had == has && was == now {
		return
	}
	if len(o.pending) >= maxPending {
		o.known, o.pending, o.list = false, nil, rows{}
		return
	}
	if had {
		o.pending = append(o.pending, was)
	}
	if has {
		o.pending = append(o.pending, now)
	}
}

// take returns the list and the changes since the last call. If `known` is false, the list must be rebuilt.
func (o *ordering) take() (list rows, pending []row, known bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	list, pending, known = o.list, o.pending, o.known
	o.pending, o.known = nil, true
	return list, pending, known
}

// sorted returns the current list, sorted by compare.
func (o *ordering) sorted() rows {
	o.merge.Lock()
	defer o.merge.Unlock()
	list, pending, known := o.take()
	switch {
	case !known:
		list = o.read()
	case len(pending) > 0:
		list = list.with(o.changes(pending), o.by.compare)
	default:
		return list
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.known {
		o.list = list
	}
	return list
}

// read returns all configurations. Those that change meanwhile are already pending, so the next search checks
// them again.
func (o *ordering) read() rows {
	count := 0
	o.source.Each(func(config.Key, *config.Item) bool { // growing the list would allocate five times its size
		count++
		return true
	})
	all := make([]row, 0, count)
	o.source.Each(func(k config.Key, it *config.Item) bool {
		if r, ok := o.by.row(k, it); ok {
			all = append(all, r)
		}
		return true
	})
	slices.SortFunc(all, func(a, b row) int { return o.by.compare(&a, &b) })
	all = slices.Compact(all)
	var list rows
	for block := range slices.Chunk(all, blockSize) {
		list.append(slices.Clone(block))
	}
	return list
}

// changes turns the pending rows into changes to the list. It compares each row with the current configuration. If
// they differ, the old row is removed and the current one is added.
func (o *ordering) changes(pending []row) []change {
	out := make([]change, 0, len(pending))
	for _, r := range pending {
		now, ok := o.by.row(r.key, o.source.Get(r.key))
		out = append(out, change{r, ok && now == r})
		if ok && now != r {
			out = append(out, change{now, true})
		}
	}
	slices.SortFunc(out, func(a, b change) int { return o.by.compare(&a.row, &b.row) })
	return slices.CompactFunc(out, func(a, b change) bool { return a.row == b.row })
}
