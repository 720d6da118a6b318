package ops

import (
	"context"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/ops/readers"
)

// ReadGap says why a search such as read:>30d leaves out files that may be unused.
type ReadGap struct {
	// Missing are the nodes that did not respond. The search then lists no file as unread.
	Missing []clusterquery.MissingNode
	// IsShort means that not all reads of the period are recorded. WatchedMs is the time from which they are, or 0 if there is none.
	IsShort   bool
	WatchedMs int64
}

// SelectByReads prepares the operator read: of a query whose namespace is set. A file counts as unread only if that is a fact: it
// existed throughout the period, all nodes respond, and all reads of the period are recorded.
func (o Configs) SelectByReads(ctx context.Context, c Caller, q *search.Query) (gap ReadGap) {
	if !q.AsksForReads() {
		return gap
	}
	hasListener, silent := o.d.Nodes.Listened(ctx, false)
	x := o.d.readRecordOf(ctx, readers.Filter{Namespace: q.Within})
	x.missing = clusterquery.JoinMissing(x.missing, silent)
	gap.Missing = x.missing

	afterMs, beforeMs := q.ReadAfterMs, q.ReadBeforeMs
	watchedMs, _ := x.watchedMs("")
	isWatched := func(sinceMs int64) bool { return sinceMs != 0 && sinceMs <= beforeMs }
	gap.IsShort, gap.WatchedMs = beforeMs != 0 && len(x.missing) == 0 && !isWatched(watchedMs), watchedMs
	lastMs, hasLostReads := make(map[config.Key]int64), make(map[string]bool)
	for namespace, list := range x.byNamespace {
		if sinceMs, _ := x.watchedMs(namespace); isWatched(watchedMs) && !isWatched(sinceMs) {
			hasLostReads[namespace] = true
			if c.SeesNamespace(namespace) {
				gap.IsShort, gap.WatchedMs = true, sinceMs
			}
		}
		for _, r := range list {
			ranMs, _ := x.ranMs(r)
			for _, f := range r.Files {
				lastMs[r.Key(f)] = max(lastMs[r.Key(f)], endOfDay(readers.UsedMs(f, ranMs)))
			}
		}
	}
	q.FitsReads = func(k config.Key) bool {
		wasReadSince := func(ms int64) bool { return lastMs[k] > ms || hasListener(k) }
		if afterMs != 0 && !wasReadSince(afterMs) {
			return false
		}
		if beforeMs == 0 {
			return true
		}
		if !isWatched(watchedMs) || hasLostReads[k.Namespace] || wasReadSince(beforeMs) {
			return false
		}
		e := o.formal(k)
		return e != nil && e.CreatedMs <= beforeMs && !apprecords.Is(k)
	}
	return gap
}

// warnOfGap tells the caller of a search that the record of reads is too short.
func (c Caller) warnOfGap(gap ReadGap) {
	switch {
	case !gap.IsShort:
	case gap.WatchedMs == 0:
		c.warn("not all reads are recorded, so read: leaves out the configurations that may have been read")
	default:
		c.warn("all reads are recorded only since %s, so read: leaves out the configurations that may have been read", utcTime(gap.WatchedMs))
	}
}
