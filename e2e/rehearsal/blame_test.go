package rehearsal

import (
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// outage makes the first n pods report DOWN for a time, whatever their configuration is.
func (d *deployment) outage(n, seconds int) *deployment {
	for _, pod := range d.pods[:n] {
		pod.outage.Store(true)
	}
	d.wait(seconds)
	for _, pod := range d.pods[:n] {
		pod.outage.Store(false)
	}
	return d
}

// otherTrouble returns good rollouts, each beside a trouble that has another cause.
func otherTrouble() (all []operation) {
	good := func(d *deployment) *deployment {
		d.rollOut(harmless, time.Minute)
		return d
	}
	bad := func(d *deployment) *deployment {
		d.rollOutFile(sharedFile(d.name), reportsDown, time.Minute)
		return d
	}
	for _, n := range []int{2, 4} {
		all = append(all,
			operation{"outage as the last step begins", n, func(d *deployment) { good(d).awaitStep(2).outage(n, 40) }},
			operation{"outage in the last step", n, func(d *deployment) { good(d).awaitStep(2).wait(20).outage(n, 40) }},
			operation{"flapping in the last step", n, func(d *deployment) {
				good(d).awaitStep(2)
				for range 5 {
					d.outage(n, 9).wait(3)
				}
			}},
			operation{"shared with a later rollout", n, func(d *deployment) { bad(good(d).wait(15)) }},
			operation{"shared with an earlier rollout", n, func(d *deployment) { good(bad(d)) }},
		)
	}
	for _, n := range []int{1, 2} {
		all = append(all,
			operation{"one fails at once", n, func(d *deployment) { good(d).awaitStep(1).outage(1, 40) }},
			operation{"one fails later", n, func(d *deployment) { good(d).awaitStep(1).wait(20).outage(1, 40) }},
			operation{"one crashes later", n, func(d *deployment) { good(d).awaitStep(1).wait(20).restartInPlace(1, (*light).crash, 15, 8080) }},
		)
	}
	return append(all, operation{"one of many fails", 6, func(d *deployment) { good(d).awaitStep(1).outage(1, 40) }})
}

func TestOtherTroubleIsNotBlamed(t *testing.T) {
	s := install(t, setup{})
	var mu sync.Mutex
	results := make(map[string]int)
	sideBySide(s.deployAll(otherTrouble()), func(d *deployment) {
		d.run(d)
		awaitsRecheck := func(r *rolloutState) bool { return r.State == "rolledBack" && strings.Contains(r.Reason, "Failed:") }
		r := s.followRollout(d.file(), func(r *rolloutState) bool { return r.hasEnded() && !awaitsRecheck(r) })
		t.Logf("%s: %v", d.name, r)
		result := "blamed"
		switch paused := slices.ContainsFunc(r.Events, func(e rolloutState) bool { return e.State == "paused" }); {
		case r.State == "completed" && paused:
			result = "paused, then completed"
		case r.State == "completed":
			result = "completed"
		case r.State == "rolledBack" && strings.Contains(r.Reason, "Still failing after the rollback"):
			result = "rolled back, and still failing"
		default:
			t.Errorf("%s was blamed", d.name)
		}
		if file := sharedFile(d.name); file != "" {
			if bad := s.followRollout(file, (*rolloutState).hasEnded); bad.State != "rolledBack" {
				t.Errorf("%s: the bad change is %v", d.name, bad)
			}
		}
		mu.Lock()
		defer mu.Unlock()
		results[result]++
	})
	t.Log(results)
}
