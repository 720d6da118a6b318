package callers

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

const (
	// Slots are fineStep long. After an hour, they are merged into slots of coarseStep.
	fineStep, coarseStep = 10 * time.Second, 5 * time.Minute
	retention            = 24 * time.Hour
	// A slot names the application of this many calls with the most requests, and of those with the most errors.
	keptByRequests, keptByErrors = 48, 16
)

// Counts are numbers of requests, and of those that failed because of the server.
type Counts struct {
	Requests uint64 `json:"r"`
	Errors   uint64 `json:"e,omitzero"`
}

func (n Counts) plus(more Counts) Counts {
	return Counts{n.Requests + more.Requests, n.Errors + more.Errors}
}

// slot has the calls of a period.
type slot struct {
	from, to time.Time
	entries  []entry
}

type entry struct {
	*Call
	Counts
}

// tally sums entries by their call.
type tally map[Call]Counts

func (t tally) add(call Call, n Counts) {
	if n != (Counts{}) {
		t[call] = t[call].plus(n)
	}
}

// top returns the largest entries. The others count for Others, so that the sum of each operation stays exact.
func (t tally) top() []entry {
	all := make([]entry, 0, len(t))
	for call, n := range t {
		all = append(all, entry{&call, n})
	}
	if len(all) <= keptByRequests+keptByErrors {
		return all
	}
	slices.SortFunc(all, func(a, b entry) int { return cmp.Compare(b.Requests, a.Requests) })
	slices.SortStableFunc(all[keptByRequests:], func(a, b entry) int { return cmp.Compare(b.Errors, a.Errors) })
	rest := make(tally)
	for _, x := range all[keptByRequests+keptByErrors:] {
		rest.add(Call{Others, x.Method, x.Route}, x.Counts)
	}
	kept := slices.Clone(all[:keptByRequests+keptByErrors])
	for call, n := range rest {
		kept = append(kept, entry{&call, n})
	}
	return kept
}

// Run moves the counts into the history until ctx ends.
func (c *Counter) Run(ctx context.Context) error {
	tick := time.NewTicker(fineStep)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			c.collect(clock.Mono())
		}
	}
}

// collect closes the current slot, and frees the cells that were idle in it.
func (c *Counter) collect(now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	counted := make(tally)
	drain := func(x *cell) (idle bool) {
		n := Counts{x.requests.Swap(0), x.errors.Swap(0)}
		counted.add(x.Call, n)
		return n.Requests == 0
	}
	for _, x := range append(c.evicted, &c.overflow) {
		drain(x)
	}
	c.evicted = nil
	for i := range c.cells {
		if x := c.cells[i].Load(); x != nil && drain(x) {
			c.cells[i].Store(nil)
			c.evicted = append(c.evicted, x)
		}
	}
	c.slots = append(c.slots, slot{c.collectedAt, now, counted.top()})
	c.collectedAt = now
	c.compact(now)
}

// compact drops expired slots, and merges those that are older than an hour.
func (c *Counter) compact(now time.Time) {
	c.slots = slices.DeleteFunc(c.slots, func(s slot) bool { return now.Sub(s.to) > retention })
	for i := 1; i < len(c.slots) && now.Sub(c.slots[i].to) > time.Hour; i++ {
		older, newer := &c.slots[i-1], &c.slots[i]
		if older.to.Sub(older.from) >= coarseStep {
			continue
		}
		both := make(tally)
		for _, x := range slices.Concat(older.entries, newer.entries) {
			both.add(*x.Call, x.Counts)
		}
		*older = slot{older.from, newer.to, both.top()}
		c.slots = slices.Delete(c.slots, i, i+1)
		i--
	}
}
