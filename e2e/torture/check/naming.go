package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// life is the recorded lifecycle of one instance.
type life struct {
	instance, service string
	up, end           int64  // end is 0 while the instance lives
	how               string // how the instance ended, such as history.Crash
	last              int    // node of its client when it ended
	patience          int64  // heartbeat timeout; 0 if the instance depends on a connection
	nodes             []int  // all nodes that it was registered on
	heard             []*history.Life
}

func (x *life) endedBy(at int64) bool { return x.end > 0 && x.end <= at }

// isHeard reports whether a node must list the instance at the given time. A connection-based instance must always
// be listed. A heartbeat-based instance must be listed if its client recently sent a heartbeat to a node whose
// updates reach the listing node, as reported by `reaches`.
func (x *life) isHeard(at int64, reaches func(node int, at int64) bool) bool {
	return x.patience == 0 || slices.ContainsFunc(x.heard, func(h *history.Life) bool {
		return h.At <= at && at-h.At < x.patience/2 && reaches(h.Node, h.At)
	})
}

func (b *indexedHistory) lives() map[string]*life {
	out := map[string]*life{}
	for _, l := range b.Lives {
		x := out[l.Instance]
		if x == nil {
			x = &life{instance: l.Instance, service: l.Service, up: l.At, patience: l.Patience}
			out[l.Instance] = x
		}
		switch {
		case l.What == history.Up:
			x.nodes = append(x.nodes, l.Node)
		case l.What == history.Heard:
			x.heard = append(x.heard, l)
		case x.end == 0:
			x.end, x.how, x.last = l.At, l.What, l.Node
		}
	}
	return out
}

// blocks reports whether a fault makes one node's calls to another one fail, although both stay in the cluster.
func blocks(f *history.Fault, from, to int) bool {
	switch f.Name {
	case "pair", "one-way":
		return slices.Contains(f.Nodes, from) && slices.Contains(f.Nodes, to)
	case "peer-port":
		return slices.Contains(f.Nodes, to)
	}
	return false
}

// live checks that every ready node lists all instances whose clients are alive.
func live(b *indexedHistory) (bad []string) {
	type place struct {
		node, start int
		service     string
	}
	samples := map[place][]*history.Sample{}
	for _, s := range b.Samples {
		if s.Subscriber == 0 {
			p := place{s.Node, s.Start, s.Service}
			samples[p] = append(samples[p], s)
		}
	}
	for _, list := range samples {
		slices.SortFunc(list, func(x, y *history.Sample) int { return int(x.Call - y.Call) })
	}
	cut := func(node int, at int64) bool {
		return slices.ContainsFunc(b.Faults, func(f *history.Fault) bool {
			return slices.Contains(f.Cut, node) && at >= f.CutFrom && at <= f.End+int64(b.limits.Settle)
		})
	}
	// `indirect` reports whether a node can't send its clients to another one, which then must fetch them.
	indirect := func(from, to int, at int64) bool {
		return slices.ContainsFunc(b.Faults, func(f *history.Fault) bool {
			return blocks(f, from, to) && at >= f.Begin && at <= f.End+int64(b.limits.Settle)
		})
	}
	allDown := func(from, to int64) bool {
		return slices.ContainsFunc(b.Faults, func(f *history.Fault) bool {
			return (f.AllDown || b.Run.Nodes == 1) && f.Begin <= to && from <= f.End+int64(b.limits.Settle)
		})
	}
	for _, x := range b.lives() {
		for p, list := range samples {
			if p.service != x.service {
				continue
			}
			reaches := func(node int, at int64) bool {
				return !cut(node, at) && (x.patience > int64(b.limits.Relay) || node == p.node || !indirect(node, p.node, at))
			}
			// `from` is the time when the instance went missing from the samples, or -1 if the latest sample
			// contains it.
			from := int64(-1)
			for _, s := range list {
				if s.Call < x.up || x.end > 0 && s.Return > x.end || cut(p.node, s.Call) || !x.isHeard(s.Call, reaches) {
					from = -1
					continue
				}
				if slices.Contains(s.Present, x.instance) {
					from = -1
					continue
				}
				if from < 0 {
					from = s.Call
				}
				gap, limit := time.Duration(s.Call-from), b.limits.Gap
				switch {
				case x.patience > 0 && !allDown(from, s.Call):
					limit = b.limits.GapHeard // the other nodes know the instance, even if one node fails
				case b.disturbed(from, s.Call):
					limit = b.limits.GapInFault
				}
				if gap > limit {
					bad = append(bad, fmt.Sprintf("instance %s of %s, registered on nodes %v since %s, is missing on node %d from %s for more than %v", x.instance, x.service, x.nodes, at(x.up), p.node, at(from), limit))
					break
				}
			}
		}
	}
	slices.Sort(bad)
	return bad
}

// mayHaveMissedEnd reports whether an instance's node may have died before notifying the other nodes that the
// instance ended. In that case, the other nodes keep the instance for a while.
func (b *indexedHistory) mayHaveMissedEnd(x *life) bool {
	return slices.ContainsFunc(b.Faults, func(f *history.Fault) bool {
		if f.AllDown { // the nodes list their last known instances, which they save about once a second
			return x.end > f.Begin-int64(3*time.Second) && x.end < f.End
		}
		return slices.Contains(f.Nodes, x.last) && x.end > f.Begin-int64(time.Second) && x.end < f.End
	})
}

// wasCutOffFrom reports whether an instance ended while a node that it had left was cut off. That node can't know of the end,
// and keeps waiting for the client.
func (b *indexedHistory) wasCutOffFrom(x *life, node int) bool {
	hasLeft := node != x.last && slices.Contains(x.nodes, node)
	return hasLeft && slices.ContainsFunc(b.Faults, func(f *history.Fault) bool {
		return slices.Contains(f.Cut, node) && x.end > f.Begin && x.end < f.End
	})
}

// The function `dead` checks that nodes stop listing an instance in time after its client has died. The time limit
// depends on the kind of client and on how it died.
func dead(b *indexedHistory) (bad []string) {
	lives := b.lives()
	reported := map[string]bool{}
	for _, s := range b.Samples {
		if s.Subscriber > 0 {
			continue
		}
		for _, name := range s.Present {
			x := lives[name]
			if x == nil || x.end == 0 || s.Call < x.end {
				continue
			}
			limit := b.limits.Crashed
			switch {
			case x.patience > 0 && x.how != history.Left:
				limit = b.limits.Beats
			case b.mayHaveMissedEnd(x), b.wasCutOffFrom(x, s.Node):
				limit = b.limits.Orphaned
			case x.how == history.Silent:
				limit = b.limits.Quiet
			}
			since := x.end
			if last := b.lastFault(s.Call); last > x.end {
				since = last // nodes restart their timeouts after a fault
			}
			if time.Duration(s.Call-since) > limit && !reported[name] {
				reported[name] = true
				bad = append(bad, fmt.Sprintf("instance %s of %s died at %s (%s), but node %d still listed it at %s", name, x.service, at(x.end), x.how, s.Node, at(s.Call)))
			}
		}
	}
	return bad
}

// missingInTheEnd checks that the final state of each node has the instances of all live clients.
func missingInTheEnd(b *indexedHistory) (bad []string) {
	for _, x := range b.lives() {
		for _, f := range b.Finals {
			if x.up <= f.At && !x.endedBy(f.At) && !slices.Contains(f.Instances[x.service], x.instance) {
				bad = append(bad, fmt.Sprintf("instance %s of %s, registered on nodes %v since %s, is missing on node %d at %s", x.instance, x.service, x.nodes, at(x.up), f.Node, at(f.At)))
			}
		}
	}
	slices.Sort(bad)
	return bad
}

// listedInTheEnd reports each instance of a dead client that a node still lists at the end of the test run.
func listedInTheEnd(b *indexedHistory) (bad []string) {
	for _, x := range b.lives() {
		for _, f := range b.Finals {
			if x.endedBy(f.At) && slices.Contains(f.Instances[x.service], x.instance) {
				bad = append(bad, fmt.Sprintf("instance %s of %s died at %s (%s), but node %d still listed it at %s", x.instance, x.service, at(x.end), x.how, f.Node, at(f.At)))
			}
		}
	}
	slices.Sort(bad)
	return bad
}

// subscribers checks that the last list that each subscriber accepted matches the final instances.
func subscribers(b *indexedHistory) (bad []string) {
	if len(b.Finals) == 0 {
		return nil
	}
	type place struct {
		subscriber int
		service    string
	}
	last := map[place]*history.Sample{}
	for _, s := range b.Samples {
		if s.Subscriber > 0 && s.Return <= b.Finals[0].At {
			last[place{s.Subscriber, s.Service}] = s
		}
	}
	for p, s := range last {
		if want := b.Finals[0].Instances[p.service]; !slices.Equal(want, s.Present) {
			bad = append(bad, fmt.Sprintf("subscriber %d on node %d last received, at %s, instances of %s: %v; expected %v", p.subscriber, s.Node, at(s.Return), p.service, s.Present, want))
		}
	}
	return bad
}
