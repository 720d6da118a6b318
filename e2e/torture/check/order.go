package check

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

func keysOf[V any](m map[string]V) iter.Seq[string] { return maps.Keys(m) }

// acked returns the acknowledged changes with a known revision, in the order of their calls.
func (b *indexedHistory) acked() []*history.Op {
	var out []*history.Op
	for _, o := range b.Ops {
		if o.Writes() && o.Outcome == history.OK && o.Revision > 0 {
			out = append(out, o)
		}
	}
	slices.SortFunc(out, func(x, y *history.Op) int { return int(x.Call - y.Call) })
	return out
}

// order checks that later changes have higher revisions, across all keys, and that each revision is used only
// once.
func order(b *indexedHistory) (bad []string) {
	ops := b.acked()
	byRevision := map[uint64]*history.Op{}
	for _, o := range ops {
		if other := byRevision[o.Revision]; other != nil {
			bad = append(bad, fmt.Sprintf("%s and %s have the same revision", describe(other), describe(o)))
		}
		byRevision[o.Revision] = o
	}
	byReturn := slices.SortedFunc(slices.Values(ops), func(x, y *history.Op) int { return int(x.Return - y.Return) })
	var newest *history.Op
	i := 0
	for _, o := range ops {
		for ; i < len(byReturn) && byReturn[i].Return < o.Call; i++ {
			if newest == nil || byReturn[i].Revision > newest.Revision {
				newest = byReturn[i]
			}
		}
		if newest != nil && o.Revision < newest.Revision {
			bad = append(bad, fmt.Sprintf("%s began after %s had returned, but has an older revision", describe(o), describe(newest)))
		}
	}
	return bad
}

// reads returns the local reads that found a configuration, in the order of their calls.
func (b *indexedHistory) reads() []*history.Op {
	var out []*history.Op
	for _, o := range b.Ops {
		if o.Kind == history.Local && o.Outcome == history.OK && o.Revision > 0 {
			out = append(out, o)
		}
	}
	slices.SortFunc(out, func(x, y *history.Op) int { return int(x.Call - y.Call) })
	return out
}

// monotonic checks that a client never reads an older value of a key after a newer one on the same
// connection.
func monotonic(b *indexedHistory) (bad []string) {
	type session struct {
		client, node, session int
		// start tells the runs of the node apart. Reads before and after a restart must not count as one connection, even
		// if an idle client hasn't noticed that the restart closed its connection.
		start int
		key   string
	}
	last := map[session]*history.Op{}
	for _, o := range b.reads() {
		if !b.sent[o.Key+"\x00"+o.Value] {
			bad = append(bad, describe(o)+" returned a value that was never written")
		}
		s := session{o.Client, o.Node, o.Session, o.Start, o.Key}
		if before := last[s]; before != nil && o.Revision < before.Revision {
			bad = append(bad, fmt.Sprintf("%s returned an older value than %s", describe(o), describe(before)))
		}
		last[s] = o
	}
	return bad
}

// ownWrites checks read-your-writes consistency: until it restarts, a node must return each change that it
// acknowledged, or a newer value.
func ownWrites(b *indexedHistory) (bad []string) {
	type place struct {
		node, start int
		key         string
	}
	acked := map[place][]*history.Op{}
	for _, o := range b.acked() {
		p := place{o.Node, o.Start, o.Key}
		acked[p] = append(acked[p], o)
	}
	for _, ops := range acked {
		slices.SortFunc(ops, func(x, y *history.Op) int { return int(x.Return - y.Return) })
	}
	for _, o := range b.reads() {
		var newest *history.Op
		for _, a := range acked[place{o.Node, o.Start, o.Key}] {
			if a.Return >= o.Call {
				break
			}
			if newest == nil || a.Revision > newest.Revision {
				newest = a
			}
		}
		if newest != nil && o.Revision < newest.Revision {
			bad = append(bad, fmt.Sprintf("%s does not see %s", describe(o), describe(newest)))
		}
	}
	return bad
}

// stale checks how outdated local reads are while there is no fault.
func stale(b *indexedHistory) (bad []string) {
	acked := map[string][]*history.Op{}
	for _, o := range b.acked() {
		acked[o.Key] = append(acked[o.Key], o)
	}
	for _, o := range b.reads() {
		if b.disturbed(o.Call, o.Return) {
			continue
		}
		for _, a := range acked[o.Key] {
			if a.Return >= o.Call {
				continue
			}
			if a.Revision > o.Revision {
				behind := time.Duration(o.Call - a.Return)
				b.stalest = max(b.stalest, behind)
				if behind > b.limits.Stale {
					bad = append(bad, fmt.Sprintf("%s does not see %s, acknowledged %v earlier", describe(o), describe(a), behind))
					break
				}
			}
		}
	}
	return bad
}

// minority checks that a node without a majority acknowledges no writes and answers no strong reads.
func minority(b *indexedHistory) (bad []string) {
	for _, f := range b.Faults {
		for _, o := range b.Ops {
			if o.Outcome == history.OK && o.Kind != history.Local && slices.Contains(f.Cut, o.Node) && o.Call > f.CutFrom && o.Return < f.CutUntil {
				bad = append(bad, fmt.Sprintf("%s was acknowledged although the node had no quorum (%s)", describe(o), f.Name))
			}
		}
	}
	return bad
}

// refused checks that a node without a majority rejects writes in time.
func refused(b *indexedHistory) (bad []string) {
	for _, f := range b.Faults {
		for _, o := range b.Ops {
			from := f.CutFrom + int64(b.limits.Grace)
			if o.Writes() && slices.Contains(f.Cut, o.Node) && o.Call > from && o.Return < f.CutUntil && time.Duration(o.Return-o.Call) > b.limits.Refuse {
				bad = append(bad, fmt.Sprintf("%s took %v without a majority (%s)", describe(o), time.Duration(o.Return-o.Call), f.Name))
			}
		}
	}
	return bad
}

// writesResume checks that writes are soon acknowledged again after a fault, if a majority of the nodes is left.
func writesResume(b *indexedHistory) (bad []string) {
	var acked []int64
	tried := int64(0)
	for _, o := range b.Ops {
		if o.Writes() {
			tried = max(tried, o.Call)
			if o.Outcome == history.OK {
				acked = append(acked, o.Return)
			}
		}
	}
	slices.Sort(acked)
	for i, from := range acked {
		to := max(tried, from)
		if i+1 < len(acked) {
			to = acked[i+1]
		}
		gap := time.Duration(to - from)
		b.paused = max(b.paused, gap)
		stopped := slices.ContainsFunc(b.Faults, func(f *history.Fault) bool {
			noMajority := b.Run.Nodes < 3 || f.AllDown || len(f.Cut) >= b.Run.Nodes
			return (noMajority || f.Full || f.Unwritable) && f.Begin <= to && from <= f.End
		})
		if gap > b.limits.Pause && !stopped {
			bad = append(bad, fmt.Sprintf("no node acknowledged a write from %s to %s", at(from), at(to)))
		}
	}
	return bad
}

// raftBackoff is the longest pause of hashicorp/raft before it sends entries again to a node that has refused them.
const raftBackoff = 10240 * time.Millisecond

// fullRecovery checks that the cluster recovers completely in time after each fault, so that it tolerates the next
// one.
func fullRecovery(b *indexedHistory) (bad []string) {
	for _, f := range b.Faults {
		limit := b.limits.Recovery
		if f.Refuses {
			limit += raftBackoff
		}
		if elapsed := time.Duration(f.End - f.Healed); f.Healed > 0 && elapsed > limit {
			bad = append(bad, fmt.Sprintf("it took %v after %s of nodes %v until all nodes were ready and voters", elapsed, f.Name, f.Nodes))
		}
	}
	return bad
}

// durable checks that no write is acknowledged before a majority of the nodes can have synced it to disk.
func durable(b *indexedHistory) (bad []string) {
	for _, f := range b.Faults {
		if f.Delay == 0 {
			continue
		}
		for _, o := range b.Ops {
			if o.Writes() && o.Outcome == history.OK && o.Call > f.CutFrom && o.Return < f.CutUntil && o.Return-o.Call < f.Delay {
				bad = append(bad, fmt.Sprintf("%s was acknowledged after %v while each fsync took %v", describe(o), time.Duration(o.Return-o.Call), time.Duration(f.Delay)))
			}
		}
	}
	return bad
}
