package ops

// This file answers whether requests are stale, or will be, for lists and warnings. Whatever acts on a request calls Requests.follow.

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// staleCache remembers which changes of requests are stale. The zero value is an empty cache.
type staleCache struct {
	mu       sync.Mutex
	verdicts map[requestFile]verdict
	// loaded has the changes of recent requests, so that a plan for many files reads each request once.
	loaded      map[*review.Request][]storedItem
	loadedBytes int
}

// requestFile names one change of a request.
type requestFile struct {
	id    uint64
	index int
}

// verdict is whether a change is stale, with all that this depends on.
type verdict struct {
	inputs  verdictInputs
	isStale bool
}

type verdictInputs struct {
	createdMs                 int64
	updates                   uint32
	base, published, ofCanary uint64 // revisions
	period                    int64
}

const (
	maxVerdicts    = 100_000
	maxLoadedBytes = 2 * maxRequestBytes
	// recheckEvery is how often a request is checked although nothing has changed, because its base can expire from the history.
	recheckEvery = time.Hour
)

func (o Requests) period() int64 { return clock.Millis(o.d.Clock) / recheckEvery.Milliseconds() }

func (c *staleCache) get(of requestFile, inputs verdictInputs) (isStale, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	v, known := c.verdicts[of]
	return v.isStale, known && v.inputs == inputs
}

func (c *staleCache) put(of requestFile, v verdict) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.verdicts == nil || len(c.verdicts) >= maxVerdicts {
		c.verdicts = make(map[requestFile]verdict)
	}
	c.verdicts[of] = v
}

// loadCached is load with a cache, and without earlier texts. The result must not be modified.
func (o Requests) loadCached(ctx context.Context, r *review.Request) ([]storedItem, error) {
	c := o.d.stale
	c.mu.Lock()
	items := c.loaded[r]
	c.mu.Unlock()
	if items != nil {
		return items, nil
	}
	items, err := o.load(ctx, r)
	if err != nil {
		return nil, err
	}
	const overhead = 1024 // of an item, and of the request that the cache keeps alive
	size := 0
	for i := range items {
		items[i].Earlier = nil
		size += items[i].Size + overhead
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.loaded == nil || c.loadedBytes+size > maxLoadedBytes {
		c.loaded, c.loadedBytes = make(map[*review.Request][]storedItem), 0
	}
	c.loaded[r] = items
	c.loadedBytes += size
	return items, nil
}

// followOne returns change i of a request as a request of its own, moved onto a state of its configuration.
func (o Requests) followOne(ctx context.Context, r *review.Request, i int, onto *config.Item) (*following, error) {
	stored, err := o.loadCached(ctx, r)
	if err != nil {
		return nil, err
	}
	one := *r
	one.Items = r.Items[i : i+1]
	f := newFollowing(&one, stored[i:i+1])
	return f, o.followFile(ctx, f, 0, onto)
}

// IsStale reports whether a person must update a request before it can be approved or published. It reads the database only once
// after each change of the request or its configurations. While that fails, a request whose configuration has changed counts as stale.
func (o Requests) IsStale(r *review.Request) bool {
	if r.Status.IsClosed() {
		return false
	}
	for i := range r.Items {
		if o.isFileStale(r, i) {
			return true
		}
	}
	return false
}

func (o Requests) isFileStale(r *review.Request, i int) bool {
	item := &r.Items[i]
	now := o.d.Configs.Item(r.Key(item))
	inputs := verdictInputs{createdMs: r.CreatedMs, updates: r.Updates, base: item.Base, period: o.period()}
	if now != nil && now.Formal != nil {
		inputs.published = now.Formal.Revision
	}
	if g := now.Gray(item.Gray); g != nil {
		inputs.ofCanary = g.Revision
	}
	hasChanged := inputs.published != item.Base
	if !hasChanged && item.Gray == "" {
		return false
	}
	of := requestFile{r.ID, i}
	if isStale, known := o.d.stale.get(of, inputs); known {
		return isStale
	}
	if o.d.bases.isPaused() {
		return hasChanged
	}
	ctx, cancel := context.WithTimeout(context.Background(), max(baseTimeout, o.d.MinTimeout))
	defer cancel()
	f, err := o.followOne(ctx, r, i, now)
	if err != nil {
		if ctx.Err() != nil { // a list must not wait once for each request
			o.d.bases.pause()
		}
		return hasChanged
	}
	isStale := f.files[0].stale != ""
	o.d.stale.put(of, verdict{inputs, isStale})
	return isStale
}

// indexOf returns the index of the change of k in a request, -1 if it has none.
func indexOf(r *review.Request, k config.Key) int {
	return slices.IndexFunc(r.Items, func(it review.Item) bool { return r.Key(&it) == k })
}

// staleAfter returns why a complete change would make a pending request for its configuration stale, "" if it wouldn't.
func (o Requests) staleAfter(ctx context.Context, by *authority, ch *candidate, r *review.Request) StaleReason {
	i := indexOf(r, ch.Key)
	if !ch.changesPublished() && ch.Rollout == nil {
		if r.Items[i].Gray != ch.gray() {
			return ""
		}
		if stored, err := o.loadCached(ctx, r); err == nil && stored[i].Rollout != nil { // it waits for the canary instead
			return ""
		}
		return StaleCanaryChanged
	}
	if Configs(o).likenessAfter(by.caller, ch) == identical && ch.Gray == nil && !ch.stopCanaries {
		return ""
	}
	isPreview := by.previews() || by.isOutlook
	if isPreview && Configs(o).typedSecrets(by.caller, ch) != "" { // the result of the merge could confirm a guess
		return StaleSecret
	}
	if o.d.bases.isPaused() {
		return StaleVersion
	}
	ctx, cancel := context.WithTimeout(ctx, max(baseTimeout, o.d.MinTimeout))
	defer cancel()
	f, err := o.followOne(ctx, r, i, Configs(o).plannedItem(&ch.Change))
	if err != nil {
		return StaleVersion
	}
	return f.files[0].stale
}

// isBefore reports whether the server publishes a before b: by time, and then by number.
func isBefore(a, b *review.Request) bool {
	return a.PublishMs < b.PublishMs || a.PublishMs == b.PublishMs && a.ID < b.ID
}

// goesOutBefore reports whether a schedule will be published before the time that r has.
func (o Requests) goesOutBefore(schedule, r *review.Request) bool {
	hasTime := r.PublishMs != 0 && !o.IsMissed(r)
	return hasTime && schedule.Status == review.Scheduled && !o.IsMissed(schedule) && isBefore(schedule, r)
}

// overtaking returns the schedules that will be published before a request, and then make its change of k stale.
func (o Requests) overtaking(ctx context.Context, r *review.Request, k config.Key) (list []*review.Request, _ error) {
	for _, other := range o.d.Requests.Pending(k) {
		if !o.goesOutBefore(other, r) || o.IsStale(other) {
			continue
		}
		first, err := o.followOne(ctx, other, indexOf(other, k), o.d.Configs.Item(k))
		if err != nil {
			return nil, err
		}
		ch := first.items[0].change(first.Request, 0)
		if !ch.changesPublished() && ch.Rollout == nil {
			if ch.gray() == r.Items[indexOf(r, k)].Gray {
				list = append(list, other)
			}
			continue
		}
		second, err := o.followOne(ctx, r, indexOf(r, k), Configs(o).plannedItem(&ch))
		if err != nil {
			return nil, err
		}
		if second.files[0].stale != "" {
			list = append(list, other)
		}
	}
	slices.SortFunc(list, dueOrder)
	return list, nil
}

// dueOrder sorts requests as the server publishes them.
func dueOrder(a, b *review.Request) int {
	switch {
	case isBefore(a, b):
		return -1
	case isBefore(b, a):
		return 1
	}
	return 0
}
