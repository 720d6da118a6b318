package search

import (
	"cmp"
	"context"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

// Row is a configuration in a search result.
type Row struct {
	Key config.Key
	// Item is its current content. Formal is nil if only canaries were published.
	Item *config.Item
	// Hits has the words that were found in names or in the description, followed by the matches in the contents.
	Hits []Hit
	// Matches is the number of matches. Hits has fewer if Query.MaxHits was reached.
	Matches int
}

// Result is one page of results, in the order of the query.
type Result struct {
	config.Page[Row]
	// More reports whether the search ended early, because of Query.Enough or a timeout. Total then counts only the
	// results found so far, and more may follow them.
	More bool
	// Count is set for Query.CountsMatches.
	Count Count
}

// Count is the number of matches in all results, and of the configurations that have some.
type Count struct {
	Matches, Configs int
	// IsPartial means that some results were too many to be counted.
	IsPartial bool
}

// maxCountedBytes is the size of the contents beyond a page whose matches are counted.
const maxCountedBytes = 8 << 20

// MaxSize is the maximum number of rows per page.
const MaxSize = 500

// Up to maxAtOnce searches run at the same time, and up to maxWaiting searches wait in the queue.
const (
	maxAtOnce  = 2
	maxWaiting = 64
)

// Find returns one page of the configurations that match q. Pages start at 1. It searches contents on all
// processors and queues behind other searches. It returns an Unavailable fault if ctx ends before anything is
// found, and a Limited fault if too many searches are waiting. Without conditions other than namespaces and
// groups, its cost doesn't depend on the number of configurations.
func (x *Index) Find(ctx context.Context, q Query, page, size int) (Result, error) {
	page, size = max(page, 1), min(max(size, 1), MaxSize)
	find := x.find
	if q.NamesFirst && len(q.Terms.Words) > 0 {
		find = x.findNamesFirst
	}
	out, err := find(ctx, q, (page-1)*size, size)
	out.Number, out.Size = page, size
	return out, err
}

// FindAll returns the first `most` configurations that match q, without hits. It is like Find otherwise.
func (x *Index) FindAll(ctx context.Context, q Query, most int) (Result, error) {
	q.Enough, q.SkipHits, q.CountsMatches = 1, true, false
	return x.find(ctx, q, 0, most)
}

// findNamesFirst is like find, but the configurations that have all words in their data ID come before the others.
func (x *Index) findNamesFirst(ctx context.Context, q Query, from, size int) (Result, error) {
	words := q.wordsOf(&q.Terms)
	only := func(named bool) Query {
		part := q
		part.Keep = func(k config.Key) bool {
			isNamed := !slices.ContainsFunc(words, func(w word) bool { return !w.inDataID(k.DataID) })
			return isNamed == named && (q.Keep == nil || q.Keep(k))
		}
		return part
	}
	first, err := x.find(ctx, only(true), from, size)
	if err != nil || first.More {
		return first, err
	}
	rest, err := x.find(ctx, only(false), max(from-first.Total, 0), size-len(first.Items))
	if err != nil && ctx.Err() != nil && len(first.Items) > 0 { // the time is up, but the page has results
		first.More = true
		return first, nil
	}
	rest.Items = append(first.Items, rest.Items...)
	rest.Total += first.Total
	rest.Count.Matches += first.Count.Matches
	rest.Count.Configs += first.Count.Configs
	rest.Count.IsPartial = rest.Count.IsPartial || first.Count.IsPartial
	return rest, err
}

// inDataID reports whether a data ID contains the word, or matches it as a pattern.
func (w *word) inDataID(id string) bool {
	return w.in(id) || w.pattern != nil && w.pattern.matches([]byte(id))
}

// find returns up to `size` results, starting at the zero-based position `from`.
func (x *Index) find(ctx context.Context, q Query, from, size int) (out Result, _ error) {
	m := newMatcher(q)
	list, ok := x.prefilter.candidates(&q)
	if !ok {
		list = x.orders[q.Order].sorted()
	}
	spans, exact := m.narrow(&list)
	total, counted := countRows(spans), exact && m.all
	if !counted {
		// Find one result beyond the page, to know whether there is a next page.
		least, enough := from+size+1, 0
		if total, counted = x.countByGroup(m); counted {
			enough = least
		} else if q.Enough > 0 {
			least, enough = max(least, q.Least), from+size+q.Enough
		}
		var err error
		if list, spans, out.More, err = x.scan(ctx, m, &list, spans, least, enough); err != nil {
			return Result{}, err
		}
		if counted && countRows(spans) >= least {
			out.More = false
		} else {
			total = countRows(spans)
		}
	}
	out.Total = total
	out.Items = x.load(m, q.pick(&list, spans, from, size))
	if q.CountsMatches && q.SearchesContents() {
		out.Count = x.countMatches(m, out.Items, q.pick(&list, spans, 0, total))
	}
	return out, nil
}

// countMatches counts the matches of all results, of which those on the page are counted already.
func (x *Index) countMatches(m *matcher, page []Row, all []config.Key) (c Count) {
	add := func(r Row) {
		c.Matches += r.Matches
		c.Configs += min(r.Matches, 1)
	}
	isCounted := make(map[config.Key]bool, len(page))
	for _, r := range page {
		isCounted[r.Key] = true
		add(r)
	}
	left := maxCountedBytes
	for _, k := range all {
		it := x.source.Get(k)
		if it == nil || isCounted[k] {
			continue
		}
		if c.IsPartial = left < 0; c.IsPartial {
			break
		}
		add(m.row(k, it, 0))
		contents(k, it, func(_ string, _ syntax, content []byte) bool {
			left -= len(content)
			return false
		})
	}
	return c
}

// countByGroup counts the results of a query without a scan, using the ByGroup ordering. It is for queries with any
// other order. ok is false if the results don't consist of whole groups.
func (x *Index) countByGroup(m *matcher) (total int, ok bool) {
	if !m.all || m.q.Order == ByGroup {
		return 0, false
	}
	byGroup := *m
	byGroup.q.Order = ByGroup
	list := x.orders[ByGroup].sorted()
	spans, exact := byGroup.narrow(&list)
	return countRows(spans), exact
}

// load returns the configurations with these keys. It omits those that were deleted since the search.
func (x *Index) load(m *matcher, keys []config.Key) []Row {
	out := make([]Row, 0, len(keys))
	left := cmp.Or(m.q.MaxHits, maxHits)
	for _, k := range keys {
		switch it := x.source.Get(k); {
		case it == nil:
		case m.q.SkipHits:
			out = append(out, Row{Key: k, Item: it})
		default:
			row := m.row(k, it, FirstHits+left)
			left -= min(max(row.Matches-FirstHits, 0), left)
			out = append(out, row)
		}
	}
	return out
}

const (
	// scanSize is the number of rows that are searched before a search checks whether it has enough results.
	scanSize = 64
	// shownCost is the cost of hiding the secrets of one configuration, as a multiple of the cost of finding one
	// result.
	shownCost = 20
)

// scan returns the matching rows. in[i] is the range of result rows that come from spans[i].
//
// If `enough` is not 0, scan stops after that many matches or when ctx ends, and `more` reports whether it skipped
// rows. It then returns the first matches in query order, and may merge the spans into one to find them. If scan
// must hide secrets, it stops earlier, but not before it has found `least` matches. Where it stops then depends only on
// the matches, because the other rows that it looks at depend on their secrets.
func (x *Index) scan(ctx context.Context, m *matcher, list *rows, spans []span, least, enough int) (found rows, in []span, more bool, err error) {
	var blocks [][]row
	ends := make([]int, len(spans)) // the number of blocks up to the end of each span
	for i, s := range spans {
		for _, block := range list.part(s.from, s.to) {
			blocks = slices.AppendSeq(blocks, slices.Chunk(block, scanSize))
		}
		ends[i] = len(blocks)
	}
	at := func(i int) int { // the index of the i-th block in the order of the query
		if m.q.Descending {
			return len(blocks) - 1 - i
		}
		return i
	}
	take := func(i int) (int, []row) { return i, blocks[at(i)] }
	if enough > 0 && m.q.Order != ByGroup && len(spans) > 1 { // the first results can come from any of the namespaces
		var n int
		take, n = m.q.mergedBlocks(list, spans)
		blocks, ends = make([][]row, n), []int{n}
	}
	matches, searched := make([][]row, len(blocks)), make([]bool, len(blocks))
	costs := make([][]int, len(blocks)) // of each match, if secrets are hidden
	var total, cost atomic.Int64
	done := func() bool { return enough > 0 && total.Load() >= int64(least) && cost.Load() >= int64(enough) }
	err = x.each(ctx, len(blocks), done, func() func(int) {
		var s scratch
		return func(i int) {
			i, block := take(i)
			i = at(i)
			spent := 0
			for _, r := range block {
				if ctx.Err() != nil { // checked for every name: searching a single content can take a second
					return
				}
				if s.cost = 1; (m.q.Keep == nil || m.q.Keep(r.key)) && (m.all && m.groups.fit(r.key.Group) || !m.all && m.fits(r.key, &x.source, &s)) {
					matches[i], spent = append(matches[i], r), spent+s.cost
					if m.q.shown != nil && enough > 0 {
						costs[i] = append(costs[i], s.cost)
					}
				}
			}
			searched[i] = true
			total.Add(int64(len(matches[i])))
			cost.Add(int64(spent))
		}
	})
	if err != nil && (enough == 0 || total.Load() == 0) {
		return rows{}, nil, false, err
	}
	for i := range blocks { // drop the matches after the last needed one, or after a block that was not searched completely
		if more = more || !searched[at(i)]; more {
			matches[at(i)] = nil
			continue
		}
		block, cost := matches[at(i)], costs[at(i)]
		if m.q.Descending {
			slices.Reverse(cost)
		}
		for n := 0; n < len(cost) && !more; n++ {
			least, enough = least-1, enough-cost[n]
			if more = least <= 0 && enough <= 0; more && m.q.Descending {
				matches[at(i)] = block[len(block)-n-1:]
			} else if more {
				matches[at(i)] = block[:n+1]
			}
		}
	}
	next := 0
	for _, end := range ends {
		from := found.len()
		for ; next < end; next++ {
			if len(matches[next]) > 0 {
				found.append(matches[next])
			}
		}
		in = append(in, span{from, found.len()})
	}
	if err != nil && found.len() == 0 { // all matches came after the first skipped row
		return rows{}, nil, false, err
	}
	return found, in, more, nil
}

// each processes the numbers from 0 to count-1 in ascending order on all processors, until `done` returns true.
// Each goroutine calls `worker` once to get a function, and then calls that function with each of its numbers.
func (x *Index) each(ctx context.Context, count int, done func() bool, worker func() func(int)) error {
	if err := x.enter(ctx); err != nil {
		return err
	}
	defer func() { <-x.turns }()
	var next atomic.Int64
	var workers sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), count) {
		workers.Go(func() {
			do := worker()
			for ctx.Err() == nil && !done() {
				i := int(next.Add(1)) - 1
				if i >= count {
					return
				}
				do(i)
			}
		})
	}
	workers.Wait()
	return ended(ctx)
}

// enter waits until this search can run.
func (x *Index) enter(ctx context.Context) error {
	defer x.waiting.Add(-1)
	if x.waiting.Add(1) > maxWaiting {
		return fault.New(fault.Limited, "%d searches already waiting; try again in a moment", maxWaiting)
	}
	select {
	case x.turns <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ended(ctx)
	}
}

func ended(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return fault.Wrap(fault.Unavailable, err, "the search timed out; narrow it down with ns:, group: or type:")
	}
	return nil
}

// oneOf reports whether list is empty or contains s.
func oneOf(list []string, s string) bool { return len(list) == 0 || same(list, s) }

// same reports whether list contains s, ignoring case.
func same(list []string, s string) bool {
	return slices.ContainsFunc(list, func(l string) bool { return strings.EqualFold(l, s) })
}
