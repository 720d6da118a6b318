package rollout

import (
	"cmp"
	"slices"
)

// spread describes how many processes a canary selects at each percentage.
type spread struct {
	// below[p] is the number of processes that a canary of p percent selects.
	below [101]int
	// majority is the lowest canary percentage that selects more than half of the processes of some application. Applications with a single
	// process don't count.
	majority int
}

func (c *Observation) spread() *spread {
	s := &spread{majority: 100}
	percentiles := make(map[string][]int)
	for id, client := range c.Clients {
		for _, m := range c.appendMembers(nil, id) {
			s.below[client.Percentile+1]++
			percentiles[m.application()] = append(percentiles[m.application()], client.Percentile)
		}
	}
	for p := range 100 {
		s.below[p+1] += s.below[p]
	}
	for _, list := range percentiles {
		if len(list) > 1 {
			slices.Sort(list)
			s.majority = min(s.majority, list[len(list)/2]+1)
		}
	}
	return s
}

// percentFor returns the percentage to put into a canary rule so that it selects `share` percent of the processes. The two
// numbers differ, because processes aren't spread evenly over the percentages. The result is never below `floor`.
//
// It raises the percentage until the rule selects that share and at least two processes, but stops early at two limits.
// For a share below 100, it stops before all processes are selected. For a share below 50, once one process is selected,
// it stops before a majority of one application or of all processes is selected. It returns 100 if every percentage
// selects either no process or all of them.
func (s *spread) percentFor(share, floor int) int {
	all := s.below[100]
	if share == 100 || all == 0 {
		return max(share, floor)
	}
	percent := 0
	for p := floor; p < 100 && s.below[p] < all; p++ {
		takesMost := p >= s.majority || 2*s.below[p] > all
		if share < 50 && takesMost && percent > 0 {
			break
		}
		if s.below[p] > s.below[percent] {
			percent = p
		}
		if s.below[p] >= 2 && s.below[p]*100 >= share*all {
			break
		}
	}
	return cmp.Or(percent, 100)
}

// sizesFrom predicts how many processes have the change in each step of a plan, starting at `step`, whose canary rule has the given
// percentage. The entries of earlier steps are 0. Only the processes of `fit` decide the percentages, but the others receive the
// change too, so they count.
func (c *Observation) sizesFrom(fit *spread, plan *Plan, step, percent int) []int {
	sizes := make([]int, len(plan.Steps))
	for i := step; i < len(sizes); i++ {
		if i > step {
			percent = fit.percentFor(plan.Steps[i], percent)
		}
		for id, client := range c.Clients {
			if client.isPresent() && (client.Percentile < percent || plan.Steps[i] == 100) {
				sizes[i] += len(c.appendMembers(nil, id))
			}
		}
	}
	return sizes
}

// StepSizes returns how many clients had the canary in each step, or are expected to. It is nil if that wasn't stored.
func (r *Record) StepSizes() []int {
	for _, e := range slices.Backward(r.Events) {
		if sizes := e.Facts().Sizes; sizes != nil {
			return sizes
		}
	}
	return nil
}

// ShareAt returns the percentage of the clients that had the canary when the step of r.Events[event] began, such as 33
// for one of three. Unless all clients had it, the result is between 1 and 99. If the record doesn't store the numbers of
// clients, ShareAt returns the planned percentage.
func (r *Record) ShareAt(event int) int {
	e := &r.Events[event]
	if e.State == Completed {
		return 100
	}
	sizes := (&Record{Events: r.Events[:event+1]}).StepSizes()
	if len(sizes) == 0 || sizes[len(sizes)-1] == 0 {
		return r.Plan.Steps[e.Step]
	}
	reached, all := sizes[e.Step], sizes[len(sizes)-1]
	if reached >= all {
		return 100
	}
	return min(max((100*reached+all/2)/all, 1), 99)
}

// Share returns the percentage of the clients that the rollout's latest step has reached; see ShareAt.
func (r *Record) Share() int { return r.ShareAt(len(r.Events) - 1) }
