package activityview

import (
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

// sumMembers returns the sum for each subject of a combined row, and that of all its events.
func sumMembers(members []ops.Occurrence) (sums []memberSum, total memberSum) {
	index := make(map[naming.Key]int)
	for _, r := range members {
		if _, ok := index[r.Subject()]; !ok {
			index[r.Subject()] = len(index)
		}
	}
	sums = make([]memberSum, len(index))
	for _, r := range members {
		at := index[r.Subject()]
		sums[at].key = r.Subject()
		if r.Incident != nil {
			sums[at].incident, sums[at].down = r.Incident, r.Incident.Lost
			continue
		}
		for _, s := range [...]*memberSum{&sums[at], &total} {
			s.up, s.down, s.offline = s.up+r.Event.Up, s.down+r.Event.Down, s.offline+r.Event.Offline
		}
	}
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
