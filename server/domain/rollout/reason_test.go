package rollout

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
)

func TestReasonSaysWhatFailed(t *testing.T) {
	for want, harm := range map[string]func(*app){
		"4 failed the health check.":                      reportsDown,
		"4 stopped answering the health check.":           isSilent,
		"4 disconnected without deregistering.":           exits,
		"4 failed the Prometheus query.":                  func(a *app) { a.Checks.Query = health.Down },
		"4 had an unhealthy instance.":                    func(a *app) { a.Registration = health.Unhealthy },
		"4 stayed connected, but had no instance online.": func(a *app) { a.Registration = health.Deregistered },
		"4 did not confirm the change.":                   func(a *app) { a.Behind, a.BehindMs = true, a.since.Milliseconds() },
		"4 kept restarting.":                              func(a *app) { a.OldestMs = a.lastCrashMs() },
	} {
		e := (&fleet{each: when(hasCanary, harm)}).play(t).Last()
		if !strings.Contains(e.Reason(), "others. "+want+" Failed:") || !strings.HasPrefix(e.Facts().DescribeSymptoms(Chinese()), "4 个") {
			t.Errorf("%s\nwant %s", e.Reason(), want)
		}
	}
}

func TestPassedStepClaimsOnlyWhatItSaw(t *testing.T) {
	r := (&fleet{size: 3, each: serving(func(*app, *health.Counts) {})}).play(t)
	for i, want := range []string{"In the previous step, 0 of 1 canary", "In the previous step, 0 of 2 canary", "0 of 3 canary"} {
		if got := r.Events[i+1].Reason(); !strings.HasPrefix(got, want) {
			t.Errorf("%s\nwant %s", got, want)
		}
	}
}

func TestPauseSaysThatErrorsPredateTheChange(t *testing.T) {
	for recent, want := range map[int64]bool{0: false, 2: true} {
		serve := harms(hasCanary, func(c *health.Counts) { c.Errors = 1 })
		r := (&fleet{size: 3, until: Doubtful, each: func(a *app) {
			serve(a)
			if a.number == 0 {
				a.Reading = &health.Reading{Total: a.Reading.Total.Plus(health.Counts{Errors: 15}), Recent: health.Counts{Requests: 25, Errors: recent}}
			}
		}}).play(t)
		_, figures, says := strings.Cut(r.Last().Summary(), "The canary already had errors just before the change: ")
		if course(r) != asks || says != want || says && figures != "responses 25, 5xx 0, logged errors 2." {
			t.Errorf("%d recent errors: %s. %s", recent, course(r), r.Last().Summary())
		}
	}
}

func TestOverdueStepSaysWhyItWaits(t *testing.T) {
	atTheEnd := func(a *app) bool { return hasCanary(a) && inMinutes(a.at, 4.9, 5.3) }
	for want, f := range map[Delay]*fleet{
		delayClients:    {each: when(atTheEnd, func(a *app) { a.Behind = true })},
		delayComparison: {each: harms(atTheEnd, fails)},
		delayMetrics:    {each: withoutMetrics(func(a *app) bool { return a.at < 2*time.Minute }, func(*health.Counts) {})},
		delayNodes: {edit: func(c *Observation, at time.Duration, _ int) {
			if inMinutes(at, 1, 2) {
				c.Missing = []string{"n2"}
			}
		}},
	} {
		r := f.play(t)
		if course(r) != undisturbed || !slices.Equal(f.delays, []Delay{want}) || English().Delays[want] == "" || Chinese().Delays[want] == "" {
			t.Errorf("%s: %q, want %s", course(r), f.delays, want)
		}
	}
}

// The client fails each check, every 10 seconds. The fourth check shows that its failure has outlasted the rollback.
func TestFailureAfterALaterChangeIsNotStillFailing(t *testing.T) {
	for changedBefore := 1; changedBefore <= 6; changedBefore++ {
		f := &fleet{size: 2, each: when(hasCanary, reportsDown)}
		r := f.play(t)
		w := NewWatch(r, time.Time{}, false)
		for check := 1; check <= 6; check++ {
			f.at += 10 * time.Second
			w.ChangedAgain = func(*health.Instance) bool { return check >= changedBefore }
			if e := w.Recheck(f.observe(), r); e != nil {
				*r.Last() = *e
			}
		}
		want := "Failing now: 0:80. Their configuration has changed again"
		if changedBefore > 4 {
			want = "Still failing after the rollback: 0:80."
		}
		if got := r.Last().Reason(); !strings.Contains(got, want) {
			t.Errorf("changed before check %d: %s", changedBefore, got)
		}
		if e := r.Last(); len(e.Broken) != 1 || e.Facts().Early {
			t.Errorf("changed before check %d: nobody is notified of %+v", changedBefore, e)
		}
	}
}

// recoveringFleet has one process that passes its check when it is asked again.
type recoveringFleet struct{ *fleet }

func (recoveringFleet) Await(list []*health.Instance, _ time.Duration) {
	for _, i := range list {
		if i.IP == "0" {
			i.Checks.Endpoint = health.Up
		}
	}
}

func TestStatusDoesNotRepeatAnOldFailure(t *testing.T) {
	f := &fleet{size: 3, until: Passed}
	r := f.play(t)
	f.each = reportsDown
	c := f.observe()
	c.Checker = recoveringFleet{f}
	if _, unhealthy := r.Groups.Health(c); unhealthy != (Tallies{Tally{1, 2}, Tally{1, 1}}) {
		t.Errorf("%+v", unhealthy)
	}
}
