package rollout

import (
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
)

// serving gives each process two requests a second, of which one in 50 fails. `harm` changes what is added in a census.
func serving(harm func(a *app, added *health.Counts)) func(*app) {
	type counter struct {
		at      time.Duration
		window  health.Window
		reading *health.Reading
	}
	all := make(map[int]*counter)
	return func(a *app) {
		c := all[a.number]
		if c == nil {
			before := health.Counts{Requests: 1000, Failed: 20}
			c = &counter{at: a.at}
			c.reading = &health.Reading{Total: before, Recent: c.window.Add(before, 100)}
			all[a.number] = c
		}
		added := health.Counts{Requests: int64(2 * (a.at - c.at).Seconds())}
		added.Failed = int64(count(a.at%(25*time.Second) == 0))
		harm(a, &added)
		if a.at > c.at {
			c.at = a.at
			c.reading = &health.Reading{Total: c.reading.Total.Plus(added), Recent: c.window.Add(added, 100)}
		}
		a.Reading = c.reading
	}
}

func harms(condition func(*app) bool, harm func(*health.Counts)) func(*app) {
	return serving(func(a *app, added *health.Counts) {
		if condition(a) {
			harm(added)
		}
	})
}

func refuses(c *health.Counts) { c.Failed = c.Requests / 3 }

func TestCountsDecide(t *testing.T) {
	onReceipt := func(a *app) bool { return a.since == 0 }
	// As seen of nacos-client 3.0.3: one error every 5 seconds.
	throws := func(c *health.Counts) { *c = health.Counts{Errors: 1} }
	busyAndSlow := func(a *app, c *health.Counts) {
		c.Requests *= 20
		if a.since > health.CheckInterval {
			refuses(c)
		}
	}
	during := func(from, to float64) func(*app) bool { return func(a *app) bool { return inMinutes(a.at, from, to) } }
	for _, size := range []int{1, 2, 4, 40} {
		for name, tc := range map[string]struct {
			each         func(*app)
			want, reason string
		}{
			"as before":         {harms(hasCanary, func(*health.Counts) {}), undisturbed, "2% were 4xx or 5xx (usually 2%)"},
			"401":               {harms(hasCanary, refuses), rolledBack, "5xx (usually 2%)"},
			"401 under load":    {serving(busyAndSlow), rolledBack, ""},
			"200 with error":    {harms(hasCanary, func(c *health.Counts) { c.Errors = c.Requests / 3 }), rolledBack, "Logged errors per 100 responses: 3"},
			"refresh throws":    {harms(hasCanary, throws), rolledBack, "kept logging errors"},
			"refresh complains": {harms(onReceipt, func(c *health.Counts) { c.Errors = 2 }), undisturbed, ""},
			"no traffic":        {harms(during(0, 99), func(c *health.Counts) { *c = health.Counts{} }), undisturbed, "untested: too little traffic"},
			"one burst":         {harms(func(a *app) bool { return a.since == time.Minute }, func(c *health.Counts) { c.Errors = 30 }), undisturbed, ""},
			"always logs":       {harms(during(0, 99), func(c *health.Counts) { c.Errors = c.Failed }), undisturbed, ""},
			"late outage":       {harms(during(12, 16), refuses), "passed passed failures recovered passed completed", ""},
		} {
			r := (&fleet{size: size, each: tc.each}).play(t)
			if course(r) != tc.want || !strings.Contains(r.Last().Reason(), tc.reason) {
				t.Errorf("%s, %d clients: %s, want %s. %s", name, size, course(r), tc.want, r.Last().Reason())
			}
		}
	}
}

func TestReadingFromBeforeTheStepIsIgnored(t *testing.T) {
	current := harms(hasCanary, refuses)
	r := (&fleet{size: 2, each: func(a *app) {
		current(a)
		if a.at == health.CheckInterval { // what the leader read in an earlier rollout
			a.Reading = &health.Reading{Total: health.Counts{Requests: 900}}
		}
	}}).play(t)
	if course(r) != rolledBack || r.Last().Facts().Canary.Requests > 100 {
		t.Errorf("%s: %s", course(r), r.Last().Reason())
	}
}

func TestResultCountsClientsWithoutTraffic(t *testing.T) {
	isFirst := func(a *app) bool { return a.number == 0 }
	r := (&fleet{size: 4, each: harms(isFirst, func(c *health.Counts) { *c = health.Counts{} })}).play(t)
	if reason := r.Last().Reason(); !strings.Contains(reason, "of 3 clients") || !strings.Contains(reason, "Responses of 1 client untested") {
		t.Error(reason)
	}
}

func TestStartIsPartOfTheTest(t *testing.T) {
	const startAt = 20 * time.Minute
	starts := func(started bool, change func(*app, *health.Counts)) func(*app) {
		return serving(func(a *app, added *health.Counts) {
			if a.number < 4 {
				return
			}
			a.gone = a.at < startAt
			a.OldestMs = startMs + startAt.Milliseconds()
			a.Started = started
			change(a, added)
		})
	}
	works := func(*app, *health.Counts) {}
	const waited = "passed passed noStart "
	for name, tc := range map[string]struct {
		each func(*app)
		want string
	}{
		"works":           {starts(true, works), waited + "passed completed"},
		"only reconnects": {starts(false, works), waited + "paused"},
		"wrong password":  {starts(true, func(a *app, c *health.Counts) { c.Failed = c.Requests * int64(count(!a.gone)) }), waited + "failures paused"},
		"no traffic":      {starts(true, func(_ *app, c *health.Counts) { *c = health.Counts{} }), waited + "paused"},
		"no instance":     {starts(true, func(a *app, _ *health.Counts) { a.Registration = health.Unregistered }), waited + "paused"},
	} {
		plan := DefaultPlan()
		plan.AwaitStart = true
		r := (&fleet{plan: plan, size: 4, extra: 1, each: tc.each}).play(t)
		if r.Last().Cause == Failures && !strings.Contains(r.Last().Reason(), "read at startup may be wrong") {
			t.Errorf("%s: %s", name, r.Last().Reason())
		}
		if course(r) != tc.want || !r.IsActive() && !strings.HasSuffix(r.Last().Reason(), "1 client started with this content.") {
			t.Errorf("%s: %s, want %s. %s", name, course(r), tc.want, r.Last().Reason())
		}
	}
}

func TestRequiredTestWaitsForTraffic(t *testing.T) {
	idleUntil := func(at time.Duration) func(*app) {
		return harms(func(a *app) bool { return a.at < at }, func(c *health.Counts) { *c = health.Counts{} })
	}
	for want, each := range map[string]func(*app){
		undisturbed: idleUntil(0),
		"passed passed untested passed completed": idleUntil(20 * time.Minute),
		"passed passed untested paused":           isSilent,
	} {
		if r := (&fleet{size: 4, mustTest: true, each: each}).play(t); course(r) != want {
			t.Errorf("%s, want %s", course(r), want)
		}
	}
}

func TestRolloutSaysWhatItCanSee(t *testing.T) {
	answers := func(status int, problem health.Problem) func(*app) {
		return func(a *app) {
			a.Checks.Endpoint = health.Unusable
			a.Last = &health.Exchange{Port: 8080, Path: "/actuator/health", Status: status, Problem: problem}
		}
	}
	for want, each := range map[string]func(*app){
		"its health endpoint, failed responses, logged errors.":               serving(func(*app, *health.Counts) {}),
		"only crashes and failed starts. GET :8080/actuator/health: 401. Per": answers(401, health.NotActuator),
		"500, not an actuator's response. Add the actuator":                   answers(500, health.NotActuator),
		"The Prometheus query has no result":                                  func(a *app) { a.Checks.Query = health.Unusable },
		"It registers no instance":                                            func(a *app) { a.Registration = health.Unregistered },
		"Name its health endpoint":                                            func(a *app) { a.Endpoint.Path, a.Checks.Endpoint = "", "" },
	} {
		sees := (&fleet{size: 2, each: each}).play(t).Events[0].Facts().Sees
		if len(sees) != 1 || !strings.Contains(sees[0].String(), want) {
			t.Errorf("%v, want %s", sees, want)
		}
	}
}

func TestRecoveryByCountsNeedsTraffic(t *testing.T) {
	var healed, idle bool
	f := &fleet{size: 4}
	f.each = serving(func(a *app, added *health.Counts) {
		if idle {
			*added = health.Counts{}
		} else if hasCanary(a) && !healed {
			refuses(added)
		}
	})
	r := f.play(t)
	w := NewWatch(r, time.Time{}, false)
	for i, step := range []struct{ healed, idle, known, broken bool }{{}, {idle: true}, {known: true, broken: true}, {healed: true, known: true}} {
		healed, idle = step.healed, step.idle
		f.at += time.Minute
		if got, known := w.Recheck(f.census(), r); known != step.known || known && step.broken != (len(got.Broken) == 2) {
			t.Errorf("check %d: %+v, known: %v", i, got, known)
		}
	}
}
