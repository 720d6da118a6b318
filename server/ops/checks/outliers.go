package checks

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// A node is slow if it takes at least this long, and slowFactor times as long as the others. So slow hardware or a long
// distance that all nodes share is no finding.
const (
	slowResponseMs = 100
	slowFsyncMs    = 50
	slowFactor     = 5
)

// linkGraceMs is the time that nodes get to connect to one that has started or returned.
const linkGraceMs = 10_000

// checkOutliers finds the nodes that respond, but are slower than the others or can't reach some. The stalls of an unstable
// node would look like either.
func (r *Report) checkOutliers() {
	up := slices.DeleteFunc(slices.Clone(r.Answers), func(a answer) bool { return a.Err != nil || a.Value.Stalls > 0 })
	for i := range up {
		a := &up[i]
		r.checkResponses(a, up)
		r.checkFsync(a, up)
	}
	r.checkLinks(up)
}

func (r *Report) checkResponses(a *answer, up []answer) {
	var toNode, others []int64
	for i := range up {
		for _, link := range up[i].Value.Reaches {
			switch {
			case up[i].ID == a.ID, link.MedianMicros == 0:
			case link.ID == a.ID:
				toNode = append(toNode, link.MedianMicros/1000)
			default:
				others = append(others, link.MedianMicros/1000)
			}
		}
	}
	if len(toNode) == 0 || len(others) == 0 {
		return
	}
	if ms := slices.Min(toNode); ms >= max(slowResponseMs, slowFactor*slices.Min(others)) {
		r.add(a.Member, finding.SlowNode.New("", ms))
	}
}

func (r *Report) checkFsync(a *answer, up []answer) {
	ms := a.Value.FsyncMedian
	isMuchFaster := func(other answer) bool {
		return other.Value.FsyncMedian > 0 && other.Value.FsyncMedian*slowFactor <= ms
	}
	stalls := slices.ContainsFunc(a.Value.Findings, func(f finding.Finding) bool { return f.ID == finding.DiskStalls.ID })
	if !stalls && ms >= slowFsyncMs && slices.ContainsFunc(up, isMuchFaster) {
		r.add(a.Member, finding.SlowDisk.New("", int(ms)))
	}
}

// checkLinks reports broken connections between nodes. If at least half of all members can't reach a node, that node is
// reported as blocked. Any other broken connection is reported without saying which end is at fault.
func (r *Report) checkLinks(up []answer) {
	unreached := make(map[string][]string) // for each node's ID, the names of the nodes that it can't reach
	for i := range up {
		to := &up[i]
		failing := slices.DeleteFunc(slices.Clone(up), func(from answer) bool { return !r.isLinkDown(&from, to.ID) })
		var names []string
		for _, from := range failing {
			names = append(names, from.DisplayName())
		}
		if 2*len(failing) >= len(r.Answers) {
			r.add(to.Member, finding.Blocked.New("", strings.Join(names, ", ")))
			continue
		}
		for _, from := range failing {
			unreached[from.ID] = append(unreached[from.ID], to.DisplayName())
		}
	}
	for i := range up {
		if names := unreached[up[i].ID]; len(names) > 0 {
			r.add(up[i].Member, finding.LinkDown.New("", strings.Join(names, ", ")))
		}
	}
}

func (r *Report) isLinkDown(from *answer, to string) bool {
	here := &r.Answers[0].Value
	link, known := from.Value.ReachOf(to)
	isDown := known && !link.OK && from.Value.NowMs-link.SinceMs >= linkGraceMs
	return isDown && isSettled(here, from.ID) && isSettled(here, to)
}

// isSettled reports whether a node has been responding to this one for some time.
func isSettled(here *clusterquery.Node, id string) bool {
	if id == here.ID {
		return here.NowMs-here.StartedMs >= linkGraceMs
	}
	link, _ := here.ReachOf(id)
	return link.OK && here.NowMs-link.SinceMs >= linkGraceMs
}
