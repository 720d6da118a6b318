package checks

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// If nodes' clocks differ by harmfulSkew or more, the check reports an error, because histories, schedules and backups
// then get wrong times.
const harmfulSkew = time.Minute

// checkClocks reports the nodes whose clock differs from the clocks of the majority. If no majority agrees on the time, it reports every
// node whose clock differs from another node's.
func (r *Report) checkClocks() {
	isHarmful := false
	for i := range r.Answers {
		a := &r.Answers[i]
		link, isWrong := wrongClock(a.Value.Reaches)
		if a.Err != nil || !isWrong {
			continue
		}
		kind := finding.ClockAhead
		if link.AheadMs > 0 {
			kind = finding.ClockBehind
		}
		skew := (time.Duration(link.AheadMs) * time.Millisecond).Abs().Round(time.Second)
		if skew >= harmfulSkew {
			kind.Severity = finding.Error
			isHarmful = true
		}
		r.add(a.Member, kind.New("", skew, r.nameOf(link.ID)))
	}
	// A wrong clock can make fresh tokens look expired, so drop the finding that blames clients for not renewing their
	// tokens.
	if isHarmful {
		r.Findings = slices.DeleteFunc(r.Findings, func(f finding.Finding) bool { return f.ID == finding.LoginNotRenewed.ID })
	}
}

// wrongClock reports whether a node's clock is wrong. `links` has the results of that node's connection checks to the
// other nodes, including their clock differences. If the clock is wrong, it also returns a result that shows the
// difference.
func wrongClock(links []clusterquery.Reach) (_ clusterquery.Reach, isWrong bool) {
	aheadMs, hasMajority := clusterquery.MajorityAhead(links)
	for _, link := range links {
		if link.ClockDiffers() && (!hasMajority || link.AheadMs == aheadMs) {
			return link, true
		}
	}
	return clusterquery.Reach{}, false
}

func (r *Report) nameOf(id string) string {
	if a := r.answerOf(id); a != nil {
		return a.DisplayName()
	}
	return id
}
