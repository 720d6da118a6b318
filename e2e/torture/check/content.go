package check

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// lostWrites checks that each node has all acknowledged changes at the end, and only content that clients sent.
func lostWrites(b *indexedHistory) (bad []string) {
	newest := map[string]*history.Op{} // highest-revision acknowledged change of each key
	doubtful := map[string]bool{}      // keys that another operation may have changed since
	// Key and MD5 ("" for a removal) of each write without a response. A node may still apply it much later.
	unanswered := map[string]bool{}
	for _, o := range b.acked() {
		if n := newest[o.Key]; n == nil || o.Revision > n.Revision {
			newest[o.Key] = o
		}
	}
	for _, o := range b.Ops {
		if o.Writes() && o.Outcome == history.Unknown {
			unanswered[o.Key+"\x00"+contentOf(o)] = true
		}
		if n := newest[o.Key]; o.Writes() && n != nil && (o.Outcome == history.Unknown && o.Return > n.Call || o.Outcome == history.OK && o.Revision == 0 && o.Return > n.Call) {
			doubtful[o.Key] = true
		}
	}
	for _, f := range b.Finals {
		for _, o := range b.Ops {
			if o.Kind != history.Add {
				continue
			}
			held, ok := f.Configs[o.Key]
			switch {
			case o.Outcome == history.OK && !ok:
				bad = append(bad, fmt.Sprintf("node %d lacks %s, which was acknowledged: %s", f.Node, o.Key, describe(o)))
			case ok && held.MD5 != history.MD5(o.Value):
				bad = append(bad, fmt.Sprintf("node %d has different content for %s than was sent: %s", f.Node, o.Key, describe(o)))
			case ok && o.Outcome == history.Refused:
				bad = append(bad, fmt.Sprintf("node %d has %s, although the write was rejected (%s): %s", f.Node, o.Key, o.Text, describe(o)))
			}
		}
		for _, key := range slices.Sorted(keysOf(newest)) {
			o := newest[key]
			held, ok := f.Configs[key]
			switch {
			case ok && held.Revision < o.Revision:
				bad = append(bad, fmt.Sprintf("node %d has revision %d of %s, older than the acknowledged %s", f.Node, held.Revision, key, describe(o)))
			case doubtful[key]:
			case !ok && unanswered[key+"\x00"], ok && held.Revision > o.Revision && unanswered[key+"\x00"+held.MD5]:
			case !ok && o.Kind != history.Remove:
				bad = append(bad, fmt.Sprintf("node %d lacks %s after the acknowledged %s", f.Node, key, describe(o)))
			case ok && held.MD5 != history.MD5(o.Value):
				bad = append(bad, fmt.Sprintf("node %d has different content for %s than %s", f.Node, key, describe(o)))
			}
		}
		registers := map[string]bool{}
		for _, k := range b.Run.Keys {
			registers[k] = true
		}
		for _, key := range slices.Sorted(keysOf(f.Configs)) {
			if value := b.value[f.Configs[key].MD5]; registers[key] && !b.sent[key+"\x00"+value] {
				bad = append(bad, fmt.Sprintf("node %d has content for %s that no client sent", f.Node, key))
			}
		}
	}
	return bad
}

// contentOf returns the MD5 of the content that an operation writes, or "" for a removal.
func contentOf(o *history.Op) string {
	if o.Kind == history.Remove {
		return ""
	}
	return history.MD5(o.Value)
}

// converged checks that all nodes have the same data at the end.
func converged(b *indexedHistory) (bad []string) {
	if len(b.Finals) == 0 {
		return nil
	}
	one := b.Finals[0]
	for _, f := range b.Finals[1:] {
		for _, key := range keysOfBoth(one.Configs, f.Configs) {
			if x, y := one.Configs[key], f.Configs[key]; x != y {
				bad = append(bad, fmt.Sprintf("%s is %+v on node %d and %+v on node %d", key, x, one.Node, y, f.Node))
			}
		}
		for _, service := range keysOfBoth(one.Instances, f.Instances) {
			if x, y := one.Instances[service], f.Instances[service]; !slices.Equal(x, y) {
				bad = append(bad, fmt.Sprintf("%s has the instances %s on node %d and %s on node %d", service, strings.Join(x, " "), one.Node, strings.Join(y, " "), f.Node))
			}
		}
	}
	pasts := map[string]*history.Past{}
	for _, p := range b.Pasts {
		first := pasts[p.Key]
		if first == nil {
			pasts[p.Key] = p
		} else if !slices.Equal(first.Versions, p.Versions) {
			bad = append(bad, fmt.Sprintf("the history of %s has %d rows on node %d and %d on node %d, or they differ", p.Key, len(first.Versions), first.Node, len(p.Versions), p.Node))
		}
	}
	return bad
}

// keysOfBoth returns the keys that are in either map, sorted.
func keysOfBoth[V any](x, y map[string]V) []string {
	return slices.Compact(slices.Sorted(func(yield func(string) bool) {
		for k := range x {
			if !yield(k) {
				return
			}
		}
		for k := range y {
			if !yield(k) {
				return
			}
		}
	}))
}

// historyAuthors checks that each version in the history names the client that made the change.
func historyAuthors(b *indexedHistory) (bad []string) {
	authors := map[string]int{} // key and md5 → client
	removed := map[uint64]int{} // revision → client
	for _, o := range b.Ops {
		switch {
		case o.Kind == history.Remove && o.Outcome == history.OK:
			removed[o.Revision] = o.Client
		case o.Writes():
			authors[o.Key+"\x00"+history.MD5(o.Value)] = o.Client
		}
	}
	for _, p := range b.Pasts {
		for _, v := range p.Versions {
			client, known := removed[v.Revision]
			if v.Op != "D" {
				client, known = authors[p.Key+"\x00"+v.MD5]
			}
			if v.Operator == "" || known && v.Operator != strconv.Itoa(client) {
				bad = append(bad, fmt.Sprintf("revision %d of %s on node %d names %q as its author, not client %d", v.Revision, p.Key, p.Node, v.Operator, client))
			}
		}
	}
	return bad
}

// completeHistory checks that the history contains each acknowledged change exactly once, and no change that clients
// didn't make.
func completeHistory(b *indexedHistory) (bad []string) {
	for _, p := range b.Pasts {
		rows := map[string]int{}           // MD5 → number of versions
		removals := map[uint64]bool{}      // revisions of removals
		writes := map[string]*history.Op{} // MD5 → operation that wrote it
		found := map[uint64]string{}       // revision → MD5
		last := ^uint64(0)
		for _, o := range b.Ops {
			if o.Key == p.Key && o.Writes() && o.Value != "" {
				writes[history.MD5(o.Value)] = o
			}
		}
		for _, v := range p.Versions {
			if v.Revision >= last {
				bad = append(bad, fmt.Sprintf("the history of %s on node %d has revision %d after %d", p.Key, p.Node, v.Revision, last))
			}
			last = v.Revision
			if v.Op == "D" {
				removals[v.Revision] = true
				continue
			}
			found[v.Revision] = v.MD5
			rows[v.MD5]++
			o := writes[v.MD5]
			switch {
			case o == nil:
				bad = append(bad, fmt.Sprintf("revision %d of %s on node %d has content that no client sent", v.Revision, p.Key, p.Node))
			case rows[v.MD5] == 2:
				bad = append(bad, fmt.Sprintf("the history of %s on node %d contains a change twice: %s", p.Key, p.Node, describe(o)))
			case o.Outcome == history.Refused || o.Outcome == history.No:
				bad = append(bad, fmt.Sprintf("the history of %s on node %d contains a rejected change (%s): %s", p.Key, p.Node, o.Text, describe(o)))
			}
		}
		for _, o := range b.Ops {
			if o.Key != p.Key || !o.Writes() || o.Outcome != history.OK {
				continue
			}
			if o.Kind == history.Remove {
				if !removals[o.Revision] {
					bad = append(bad, fmt.Sprintf("the history of %s on node %d lacks a change: %s", p.Key, p.Node, describe(o)))
				}
			} else if sum := history.MD5(o.Value); rows[sum] == 0 || o.Revision > 0 && found[o.Revision] != sum {
				bad = append(bad, fmt.Sprintf("the history of %s on node %d lacks a change: %s", p.Key, p.Node, describe(o)))
			}
		}
	}
	return bad
}

// listening identifies a listener and one of its keys.
type listening struct {
	listener int
	key      string
}

// lastNotifications returns what each listener last received for each key.
func (b *indexedHistory) lastNotifications() map[listening]*history.Notification {
	last := map[listening]*history.Notification{}
	for _, t := range b.Notifications {
		last[listening{t.Listener, t.Key}] = t
	}
	return last
}

// listeners checks which values listeners received: only values that clients wrote, never an older value
// after a newer one on the same connection, and the final value in the end.
func listeners(b *indexedHistory) (bad []string) {
	if len(b.Finals) == 0 {
		return nil
	}
	newest := map[listening]*history.Notification{} // the last value that wasn't a removal
	for _, t := range b.Notifications {
		p := listening{t.Listener, t.Key}
		if t.Value == "" {
			continue
		}
		if !b.sent[t.Key+"\x00"+t.Value] {
			bad = append(bad, fmt.Sprintf("listener %d received value %s of %s, which no client wrote", t.Listener, t.Value, t.Key))
		}
		if n := newest[p]; n != nil && n.Session == t.Session && b.revision[t.Value] > 0 && b.revision[t.Value] < b.revision[n.Value] {
			bad = append(bad, fmt.Sprintf("listener %d on node %d received, at %s, value %s of %s (revision %d) after %s (revision %d)",
				t.Listener, t.Node, at(t.At), t.Value, t.Key, b.revision[t.Value], n.Value, b.revision[n.Value]))
		}
		newest[p] = t
	}
	for p, t := range b.lastNotifications() {
		if final := b.Finals[0].Configs[p.key]; history.MD5(t.Value) != final.MD5 {
			bad = append(bad, fmt.Sprintf("listener %d on node %d still has value %q of %s, received at %s, instead of revision %d", p.listener, t.Node, t.Value, p.key, at(t.At), final.Revision))
		}
	}
	slices.Sort(bad)
	return bad
}

// lateListeners checks that each listener received its last value of a key in time. The deadline is Limits.Notify after
// the key's last successful write or after the last fault, whichever is later.
func lateListeners(b *indexedHistory) (bad []string) {
	if len(b.Finals) == 0 {
		return nil
	}
	changed := map[string]int64{}
	for _, o := range b.Ops {
		if o.Writes() && o.Outcome == history.OK {
			changed[o.Key] = max(changed[o.Key], o.Return)
		}
	}
	for p, t := range b.lastNotifications() {
		if due := max(changed[p.key], b.lastFault(b.end)) + int64(b.limits.Notify); t.At > due {
			bad = append(bad, fmt.Sprintf("listener %d on node %d received the last value of %s at %s, after the deadline %s", p.listener, t.Node, p.key, at(t.At), at(due)))
		}
	}
	slices.Sort(bad)
	return bad
}
