package activityview

import (
	"hash/maphash"
	"slices"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
)

// memberSum is what happened to one service or application of a combined row.
type memberSum struct {
	key               naming.Key
	up, down, offline int
	incident          *timeline.Incident
}

// sumMembers returns the sum for each subject of a combined row, and that of all its events. The latter counts each
// address once.
func sumMembers(members []ops.Occurrence) (sums []memberSum, total memberSum) {
	seed := maphash.MakeSeed()
	index := make(map[uint64]int32, len(members)/2) // by the hash of the subject, which is a sixth of its size
	places := make([]int32, len(members))
	for i, r := range members {
		hash := maphash.Comparable(seed, r.Subject())
		at, known := index[hash]
		if !known {
			at = int32(len(index))
			index[hash] = at
		}
		places[i] = at
	}
	sums = make([]memberSum, len(index))
	for i, r := range members {
		at := places[i]
		sums[at].key = r.Subject()
		if r.Incident != nil {
			sums[at].incident, sums[at].down = r.Incident, r.Incident.Lost
			continue
		}
		for _, s := range [...]*memberSum{&sums[at], &total} {
			s.up, s.down, s.offline = s.up+r.Event.Up, s.down+r.Event.Down, s.offline+r.Event.Offline
		}
	}
	repeated := repeatedInstances(members)
	total.up, total.down, total.offline = total.up-repeated.Up, total.down-repeated.Down, total.offline-repeated.Offline
	return sums, total
}

// worst returns the n sums with the most losses, in that order. There can be thousands, so the others are not sorted.
func worst(sums []memberSum, n int) (list []*memberSum) {
	worstFirst := func(a, b *memberSum) int {
		if a.down != b.down {
			return b.down - a.down
		}
		return a.key.Compare(b.key)
	}
	for i := range sums {
		if s := &sums[i]; len(list) < n || worstFirst(s, list[n-1]) < 0 {
			at, _ := slices.BinarySearchFunc(list, s, worstFirst)
			list = slices.Insert(list[:min(len(list), n-1)], at, s)
		}
	}
	return list
}
