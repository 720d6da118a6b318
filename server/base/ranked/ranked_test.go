package ranked

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

func compareInts(a, b *int) int { return cmp.Compare(*a, *b) }

func TestPageEqualsPartOfSortedList(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		list := make([]int, r.IntN(60))
		for i := range list {
			list[i] = r.IntN(40)
		}
		from, limit := r.IntN(30)-2, r.IntN(20)-2
		if r.IntN(10) == 0 {
			limit = math.MaxInt
		}
		want := slices.Sorted(slices.Values(list))[min(max(from, 0), len(list)):]
		want = want[:min(max(limit, 0), len(want))]
		if got, total := Page(slices.Values(list), from, limit, compareInts); !slices.Equal(got, want) || total != len(list) {
			t.Fatalf("Page(%v, %d, %d) = %v, %d; want %v, %d", list, from, limit, got, total, want, len(list))
		}
	}
}

func TestFirstPageTakesFewComparisons(t *testing.T) {
	const length = 100_000
	comparisons := 0
	Page(slices.Values(rand.New(rand.NewPCG(1, 2)).Perm(length)), 0, 100, func(a, b *int) int {
		comparisons++
		return compareInts(a, b)
	})
	if comparisons > 2*length {
		t.Errorf("%d comparisons for %d elements, want at most %d", comparisons, length, 2*length)
	}
}
