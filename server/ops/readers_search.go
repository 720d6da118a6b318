package ops

import (
	"context"
	"maps"
	"slices"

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
	// IsShort means that not all reads of the period are recorded.
	IsShort bool
	// Watch combines the searched namespaces that the caller may see.
	Watch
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
	var isWatchedIn func(namespace string) bool
	if beforeMs != 0 {
		gap.Watch, gap.IsShort, isWatchedIn = x.watchOfAll(ctx, c, q.Within, beforeMs)
	}
	lastMs := make(map[config.Key]int64)
	for _, list := range x.byNamespace {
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
		if !isWatchedIn(k.Namespace) || wasReadSince(beforeMs) {
			return false
		}
		e := o.formal(k)
		return e != nil && e.CreatedMs <= beforeMs && !apprecords.Is(k)
	}
	return gap
}

// watchOfAll combines the watches of the namespaces that the caller may see, or has only that of `within` unless this is "". It
// also reports whether one of them begins after sinceMs, and which namespaces have been watched since then.
func (x *readRecord) watchOfAll(
	ctx context.Context, c Caller, within string, sinceMs int64,
) (all Watch, isShort bool, _ func(string) bool) {
	covers := func(w Watch) bool { return w.SinceMs != 0 && w.SinceMs <= sinceMs }
	all = x.watchOf("")
	hasBegun, isIncomplete := covers(all), make(map[string]bool)
	namespaces := []string{within}
	if within == "" && x.starts != nil {
		namespaces = slices.AppendSeq(slices.Collect(maps.Keys(x.byNamespace)), maps.Keys(x.starts()))
	}
	for _, namespace := range slices.Compact(slices.Sorted(slices.Values(namespaces))) {
		w := x.watchOf(namespace)
		isIncomplete[namespace] = !covers(w)
		if !c.SeesNamespace(namespace) {
			continue
		}
		all.MustRestart, all.Uncertain = append(all.MustRestart, w.MustRestart...), append(all.Uncertain, w.Uncertain...)
		if all.SinceMs != 0 && (w.SinceMs == 0 || w.SinceMs > all.SinceMs) {
			all.SinceMs = w.SinceMs
		}
	}
	isWatchedIn := func(namespace string) bool { return hasBegun && !isIncomplete[namespace] }
	return all.shownTo(ctx, c), len(x.missing) == 0 && !covers(all), isWatchedIn
}

// warnOfGap tells the caller of a search that the record of reads is too short.
func (c Caller) warnOfGap(gap ReadGap) {
	switch {
	case !gap.IsShort:
	case len(gap.MustRestart) > 0:
		const text = "read: leaves out the configurations that may have been read at startup by %s; restart each to record its reads"
		c.warn(text, joinNames(gap.MustRestart))
	case gap.SinceMs == 0:
		c.warn("not all reads are recorded, so read: leaves out the configurations that may have been read")
	default:
		c.warn("all reads are recorded only since %s, so read: leaves out the configurations that may have been read", utcTime(gap.SinceMs))
	}
	if len(gap.Uncertain) > 0 {
		c.warn("the server can't tell whether %s read configurations before it recorded reads", joinNames(gap.Uncertain))
	}
}
