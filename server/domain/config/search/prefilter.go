package search

import (
	"context"
	"slices"
	"sort"
	"sync"

	"github.com/nacre-server/nacre/server/domain/config"
)

const (
	// refreshAfter is the number of changes after which a search requests new signatures for them.
	refreshAfter = 256
	// maxSorted is the maximum number of candidates that a search sorts. If there are more, the search scans the
	// sorted list of all configurations instead, which lets it stop early.
	maxSorted = 20_000
)

// prefilter rules out configurations by their signatures, so that a search doesn't have to read them.
// Signatures are computed in the background, and only on request. A configuration that has changed
// since then is never ruled out.
type prefilter struct {
	source *Source
	wanted chan struct{} // requests a refresh

	mu        sync.Mutex   // never held for long, so that `note` doesn't block
	list      []signed     // sorted ByGroup; immutable
	changed   []config.Key // keys changed since `list` was computed; append-only
	following bool         // changes are recorded
	ready     bool         // `list` is complete except for `changed`
}

// note records that a configuration has changed. After maxPending changes without a refresh, it drops all
// signatures. It does not block.
func (p *prefilter) note(k config.Key) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case !p.following:
	case len(p.changed) < maxPending:
		p.changed = append(p.changed, k)
	default:
		p.list, p.changed, p.following, p.ready = nil, nil, false, false
	}
}

// current returns the signatures and the configurations that have changed since they were computed. It
// requests a refresh if there are no signatures or many changes.
func (p *prefilter) current() (list []signed, changed []config.Key, ready bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.ready || len(p.changed) >= refreshAfter {
		p.requestRefresh()
	}
	return p.list, p.changed, p.ready
}

// prepare requests a refresh if there are no signatures.
func (p *prefilter) prepare() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.ready {
		p.requestRefresh()
	}
}

func (p *prefilter) requestRefresh() {
	select {
	case p.wanted <- struct{}{}:
	default:
	}
}

// refresh computes the signatures that are missing or out of date. Only one goroutine may call it at a time.
func (p *prefilter) refresh(ctx context.Context) {
	p.mu.Lock()
	old, changed, ready := p.list, p.changed, p.ready
	p.following = true
	p.mu.Unlock()
	if ready && len(changed) == 0 {
		return
	}
	keys := slices.Clone(changed)
	if !ready {
		p.source.Each(func(k config.Key, _ *config.Item) bool {
			keys = append(keys, k)
			return true
		})
	}
	slices.SortFunc(keys, compareKeys)
	keys = slices.Compact(keys)
	list := make([]signed, 0, len(old)+len(keys))
	var s signer
	for _, k := range keys {
		if ctx.Err() != nil {
			return
		}
		at, found := slices.BinarySearchFunc(old, k, func(e signed, k config.Key) int { return compareKeys(e.key, k) })
		list = append(list, old[:at]...)
		if found {
			at++
		}
		old = old[at:]
		if it := p.source.Get(k); exists(it) {
			list = append(list, s.sign(k, it))
		}
	}
	list = append(list, old...)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.following { // otherwise, `note` has dropped changes in the meantime
		p.list, p.changed, p.ready = list, slices.Clone(p.changed[len(changed):]), true
	}
}

func compareKeys(a, b config.Key) int { return ByGroup.compare(&row{key: a}, &row{key: b}) }

// candidates returns the configurations that can match q, sorted like the ordering of q. If ok is false, the
// caller must search all configurations.
func (p *prefilter) candidates(q *Query) (found rows, ok bool) {
	list, changed, ready := p.current()
	grams := q.grams()
	if !ready || len(grams) == 0 || len(changed) > maxSorted {
		return rows{}, false
	}
	most := maxSorted
	if q.Order == ByGroup { // already sorted
		most = max(most, len(list)/2)
	}
	if ns := q.Within; ns != "" {
		list = list[sort.Search(len(list), func(i int) bool { return list[i].key.Namespace >= ns }):]
		list = list[:sort.Search(len(list), func(i int) bool { return list[i].key.Namespace > ns })]
	}
	var passed []int32
	for i := range list {
		if list[i].mayContain(grams) {
			if passed = append(passed, int32(i)); len(passed) > most {
				return rows{}, false
			}
		}
	}
	for block := range slices.Chunk(p.sortedRows(q.Order, list, passed, changed), blockSize) {
		found.append(block)
	}
	return found, true
}

// sortedRows returns one row for each key in `changed`, and one for each entry of `list` whose index is in
// `passed`. It omits deleted configurations.
func (p *prefilter) sortedRows(by Order, list []signed, passed []int32, changed []config.Key) []row {
	all := make([]row, len(passed))
	for i, at := range passed {
		all[i].key = list[at].key
	}
	changes := make([]change, 0, len(changed))
	for _, k := range slices.Compact(slices.SortedFunc(slices.Values(changed), compareKeys)) {
		changes = append(changes, change{row{key: k}, exists(p.source.Get(k))})
	}
	if len(changes) > 0 {
		all = merge(all, changes, ByGroup.compare)
	}
	if by == ByModified || by == BySize {
		for i := range all {
			if r, ok := by.row(all[i].key, p.source.Get(all[i].key)); ok {
				all[i] = r
			}
		}
	}
	if by == ByApp { // also those that were just deleted, because each row needs an application
		for i := range all {
			all[i] = appRow(all[i].key, p.source.Get(all[i].key))
		}
	}
	if by != ByGroup {
		slices.SortFunc(all, func(a, b row) int { return by.compare(&a, &b) })
	}
	return all
}
