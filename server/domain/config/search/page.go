package search

import (
	"cmp"
	"container/heap"
	"slices"
	"sort"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/domain/config"
)

// span is the range of rows [from, to).
type span struct{ from, to int }

func countRows(spans []span) (total int) {
	for _, s := range spans {
		total += s.to - s.from
	}
	return total
}

// narrow returns the rows in the namespaces and groups that can match. exact reports whether all of these rows
// meet the conditions on groups and Query.Keep.
func (m *matcher) narrow(list *rows) (spans []span, exact bool) {
	spans = m.inNamespaces(list)
	restricted := m.q.Keep != nil && slices.ContainsFunc(spans, func(s span) bool {
		return s.from < s.to && m.q.kept(list.at(s.from).key.Namespace, "") != KeptAll
	})
	if !restricted && len(m.groups.any)+len(m.groups.none) == 0 {
		return spans, true
	}
	return m.inGroups(list, spans)
}

// inNamespaces returns the rows in the matching namespaces as spans. The result is a single span if no rows are
// excluded and they are already in query order. Otherwise, there is one span per namespace.
func (m *matcher) inNamespaces(list *rows) (spans []span) {
	all := span{0, list.len()}
	if w := m.q.Within; w != "" {
		all.from = list.search(func(r *row) bool { return r.key.Namespace >= w })
		all.to = list.search(func(r *row) bool { return r.key.Namespace > w })
	}
	chosen := len(m.q.Terms.Namespaces)+len(m.q.Not.Namespaces) > 0 || m.q.Keep != nil && m.q.KeepGroup != nil
	if !chosen && (m.q.Within != "" || m.q.Order == ByGroup) {
		return []span{all}
	}
	for all.from < all.to {
		ns := list.at(all.from).key.Namespace
		end := list.search(func(r *row) bool { return r.key.Namespace > ns })
		if oneOf(m.q.Terms.Namespaces, ns) && !same(m.q.Not.Namespaces, ns) && m.q.kept(ns, "") != KeptNone {
			spans = append(spans, span{all.from, end})
		}
		all.from = end
	}
	return spans
}

// maxGroups is the maximum number of groups that inGroups checks one by one.
const maxGroups = 1000

// inGroups narrows the spans to the groups that can match. If exact is false, the caller must filter the
// rows: the order isn't ByGroup, there are more than maxGroups groups, or Query.Keep rejects some of the rows.
func (m *matcher) inGroups(list *rows, spans []span) (in []span, exact bool) {
	if m.q.Order != ByGroup {
		return spans, false
	}
	checked, exact := 0, true
	for i, s := range spans {
		for s.from < s.to {
			if checked++; checked > maxGroups {
				return append(append(in, s), spans[i+1:]...), false
			}
			k := list.at(s.from).key
			end := min(s.to, list.search(func(r *row) bool {
				return cmp.Or(strings.Compare(r.key.Namespace, k.Namespace), strings.Compare(r.key.Group, k.Group)) > 0
			}))
			if kept := m.q.kept(k.Namespace, k.Group); kept != KeptNone && m.groups.fit(k.Group) {
				for _, p := range m.q.prefixes(k, kept) {
					if part := withPrefix(list, span{s.from, end}, p.Text); part.from < part.to {
						in, exact = append(in, part), exact && p.All
					}
				}
			}
			s.from = end
		}
	}
	return in, exact
}

// prefixes returns the Data ID prefixes that Keep can accept in the group of k.
func (q *Query) prefixes(k config.Key, kept Kept) []Prefix {
	if kept == KeptSome && q.KeepPrefixes != nil {
		return q.KeepPrefixes(k.Namespace, k.Group)
	}
	return []Prefix{{All: kept == KeptAll}}
}

// withPrefix narrows the rows of one group, which are sorted by Data ID, to those that start with prefix.
func withPrefix(list *rows, group span, prefix string) span {
	if prefix == "" {
		return group
	}
	first := func(from int, found func(dataID string) bool) int {
		return from + sort.Search(group.to-from, func(i int) bool { return found(list.at(from + i).key.DataID) })
	}
	from := first(group.from, func(id string) bool { return id >= prefix })
	return span{from, first(from, func(id string) bool { return !strings.HasPrefix(id, prefix) })}
}

// pick returns a page of the rows in the spans, in query order. `from` is the index of the page's first row.
func (q *Query) pick(list *rows, spans []span, from, most int) (keys []config.Key) {
	total := countRows(spans)
	if q.Order != ByGroup && len(spans) > 1 {
		return q.pickMerged(list, spans, from, min(from+most, total))
	}
	for i := from; i < min(from+most, total); i++ {
		at := i
		if q.Descending {
			at = total - 1 - i
		}
		for _, s := range spans {
			if at < s.to-s.from {
				keys = append(keys, list.at(s.from+at).key)
				break
			}
			at -= s.to - s.from
		}
	}
	return keys
}

// pickMerged returns a range of the rows in the spans, merged into one order.
func (q *Query) pickMerged(list *rows, spans []span, from, to int) (keys []config.Key) {
	h := q.merge(list, spans)
	for i := range to {
		if k := h.next(); i >= from {
			keys = append(keys, k)
		}
	}
	return keys
}

func (q *Query) merge(list *rows, spans []span) *merged {
	h := &merged{list: list, spans: slices.DeleteFunc(slices.Clone(spans), func(s span) bool { return s.from == s.to }), by: q.Order, descending: q.Descending}
	heap.Init(h)
	return h
}

// mergedBlocks merges the rows of the spans and divides them into blocks. Each call of `take` ignores its argument
// and returns the next block with its index. The rows of a block are in ascending order and have only their keys
// set. `take` is safe for concurrent use.
func (q *Query) mergedBlocks(list *rows, spans []span) (take func(int) (int, []row), count int) {
	total := countRows(spans)
	h, taken := q.merge(list, spans), 0
	var mu sync.Mutex
	return func(int) (int, []row) {
		mu.Lock()
		defer mu.Unlock()
		block := make([]row, 0, scanSize)
		for len(block) < scanSize && h.Len() > 0 {
			block = append(block, row{key: h.next()})
		}
		if q.Descending {
			slices.Reverse(block)
		}
		taken++
		return taken - 1, block
	}, (total + scanSize - 1) / scanSize
}

// merged is a heap of spans. The one with the next row is on top.
type merged struct {
	list       *rows
	spans      []span
	by         Order
	descending bool
}

func (h *merged) first(i int) *row {
	if h.descending {
		return h.list.at(h.spans[i].to - 1)
	}
	return h.list.at(h.spans[i].from)
}

func (h *merged) next() config.Key {
	k := h.first(0).key
	if h.descending {
		h.spans[0].to--
	} else {
		h.spans[0].from++
	}
	if h.spans[0].from < h.spans[0].to {
		heap.Fix(h, 0)
	} else {
		heap.Pop(h)
	}
	return k
}

// Len implements heap.Interface.
func (h *merged) Len() int { return len(h.spans) }

// Less implements heap.Interface.
func (h *merged) Less(i, j int) bool {
	if h.descending {
		i, j = j, i
	}
	return h.by.compareAll(h.first(i), h.first(j)) < 0
}

// Swap implements heap.Interface.
func (h *merged) Swap(i, j int) { h.spans[i], h.spans[j] = h.spans[j], h.spans[i] }

// Push implements heap.Interface. It is never called, because spans only become shorter.
func (h *merged) Push(any) { panic("merged spans are never extended") }

// Pop implements heap.Interface.
func (h *merged) Pop() any {
	h.spans = h.spans[:len(h.spans)-1]
	return nil
}
