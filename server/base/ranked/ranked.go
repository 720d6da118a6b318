// Package ranked selects one page of a sorted list without sorting or storing the whole list.
package ranked

import (
	"iter"
	"sort"
)

// Page returns up to `limit` items in the order of `compare`, after skipping the first `from`. It also returns the
// number of all items. The order of equal items is not defined.
//
// Page stores at most twice from+limit items. For the first pages, it compares most items only once.
func Page[T any](items iter.Seq[T], from, limit int, compare func(a, b *T) int) (page []T, total int) {
	from = max(from, 0)
	var best []T
	sortBest := func() { sort.Slice(best, func(i, j int) bool { return compare(&best[i], &best[j]) < 0 }) }
	cutoff := -1 // once set, best[:cutoff+1] is sorted, and items after best[cutoff] can't be on the page
	for x := range items {
		if total++; limit <= 0 {
			continue
		}
		best = append(best, x)
		if last := len(best) - 1; cutoff >= 0 && compare(&best[last], &best[cutoff]) >= 0 {
			best = best[:last]
		} else if len(best)/2-from >= limit {
			sortBest()
			best, cutoff = best[:from+limit], from+limit-1
		}
	}
	if from >= len(best) {
		return nil, total
	}
	sortBest()
	return best[from:][:min(limit, len(best)-from)], total
}
