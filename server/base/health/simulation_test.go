package health

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/trials"
)

// replica has up to twice or half the traffic and errors of an average one, and bursts of its own.
type replica struct {
	traffic, errors, refusals, meanMs float64
	burst                             burst
}

// burst fails a share of the requests for up to 20 seconds, about every 30 minutes.
type burst struct {
	slotsLeft int
	share     float64
}

func (b *burst) next(r *rand.Rand) float64 {
	if b.slotsLeft == 0 && r.IntN(360) == 0 {
		*b = burst{1 + r.IntN(4), 0.05 + 0.95*r.Float64()}
	}
	if b.slotsLeft == 0 {
		return 0
	}
	b.slotsLeft--
	return b.share
}

func poisson(r *rand.Rand, mean float64) (n int64) {
	if mean > 30 {
		return int64(max(mean+math.Sqrt(mean)*r.NormFloat64(), 0))
	}
	for mean -= r.ExpFloat64(); mean > 0; mean -= r.ExpFloat64() {
		n++
	}
	return n
}

// serve returns the counts of some slots. Each 5xx is logged, and so are as many other errors.
func (p *replica) serve(r *rand.Rand, slots, failing float64) (c Counts) {
	c.Requests = poisson(r, p.traffic*slots)
	n := float64(c.Requests)
	c.ServerErrors = min(poisson(r, n*(p.errors+failing)), c.Requests)
	c.Failed = min(c.ServerErrors+poisson(r, n*p.refusals), c.Requests)
	c.Errors = c.ServerErrors + poisson(r, n*p.errors)
	c.TimeMs = int64(n * p.meanMs * math.Exp(r.NormFloat64()*(0.2+1/math.Sqrt(n+1))/math.Sqrt(slots)))
	return c
}

// pastSlots is the hour for which the replicas have run before a rollout.
const pastSlots = 720

// simulate plays a rollout of three default steps, with a look every 5 seconds. `harm` is the share of 5xx that it causes.
// A doubt is accepted, so that the later steps can still roll back.
func simulate(r *rand.Rand, perSecond, harm float64) (rolledBack, paused bool) {
	uneven := func(by float64) float64 { return math.Pow(by, 2*r.Float64()-1) }
	errors := []float64{0, 0.001, 0.01}[r.IntN(3)]
	size := []int{1, 2, 4, 4, 10, 20}[r.IntN(6)]
	fleet := make([]replica, size)
	all := make([]Process, size)
	for i := range fleet {
		fleet[i] = replica{traffic: 5 * perSecond * uneven(2), errors: errors * uneven(2), refusals: 0.03 * uneven(2), meanMs: 80 * uneven(1.5)}
	}
	var shared burst
	var outages float64
	for range pastSlots {
		outages += shared.next(r)
	}
	for i := range fleet {
		failing := outages
		for range pastSlots {
			failing += fleet[i].burst.next(r)
		}
		all[i].Before.Total = fleet[i].serve(r, pastSlots, failing/pastSlots)
		all[i].Step = fleet[i].serve(r, 1, 0)
	}
	var s Sample
	few := max(min(2, size-1), 1)
	for _, canaries := range []int{few, max(size/2, few), size} {
		for i := range all {
			p := &all[i]
			if i >= len(s.Canary) {
				p.Before.Recent = p.Step
			}
			p.Before.Total = p.Before.Total.Plus(p.Step)
			p.Step = Counts{}
		}
		s = Sample{Canary: all[:canaries], Control: all[canaries:], NoControl: canaries == size, Late: s.Slots != nil, Accepted: s.Accepted}
		for n, c := 0, (Comparison{}); n < 60 || c.Open && n < 120; n++ {
			slot := Slot{At: time.Unix(5*int64(n), 0)}
			outage := shared.next(r)
			for i := range fleet {
				failing := outage + fleet[i].burst.next(r)
				group := &slot.Control
				if i < canaries {
					group = &slot.Canary
					failing += harm
				}
				served := fleet[i].serve(r, 1, failing)
				*group = group.Plus(served)
				all[i].Step = all[i].Step.Plus(served)
			}
			s.Slots = append(s.Slots, slot)
			c = Compare(s)
			if c.Outcome == Worse {
				return true, paused
			}
			if c.Outcome == Doubtful && (c.Urgent || n >= 59 && !c.Open || n == 119) {
				paused = true
				s.Accepted = append(s.Accepted, c)
			}
		}
	}
	return false, paused
}

func TestSimulatedRollouts(t *testing.T) {
	harmless := trials.Count(t, 1000)
	for _, tc := range []struct {
		name                     string
		perSecond, harm          float64
		runs                     int
		maxRollbacks, maxStopped int
		minStopped               int
	}{
		{name: "harmless, low traffic", perSecond: 0.2, runs: harmless, maxStopped: harmless / 10},
		{name: "harmless, usual traffic", perSecond: 10, runs: harmless, maxStopped: harmless / 10},
		{name: "harmless, high traffic", perSecond: 1000, runs: harmless, maxStopped: harmless / 10},
		{name: "25% fail, low traffic", perSecond: 0.2, harm: 0.25, runs: 200, maxRollbacks: 200, maxStopped: 200, minStopped: 190},
		{name: "5% fail, usual traffic", perSecond: 10, harm: 0.05, runs: 200, maxRollbacks: 200, maxStopped: 200, minStopped: 190},
		{name: "1% fail, high traffic", perSecond: 1000, harm: 0.01, runs: 200, maxRollbacks: 200, maxStopped: 200, minStopped: 100},
	} {
		r := rand.New(rand.NewPCG(1, uint64(tc.perSecond)))
		var rollbacks, stopped int
		for range tc.runs {
			rolledBack, paused := simulate(r, tc.perSecond, tc.harm)
			if rolledBack {
				rollbacks++
			}
			if rolledBack || paused {
				stopped++
			}
		}
		t.Logf("%s: of %d, %d rolled back and %d more paused", tc.name, tc.runs, rollbacks, stopped-rollbacks)
		if rollbacks > tc.maxRollbacks || stopped > tc.maxStopped || stopped < tc.minStopped {
			t.Errorf("%s: want at most %d rollbacks, and %d to %d stopped", tc.name, tc.maxRollbacks, tc.minStopped, tc.maxStopped)
		}
	}
}
