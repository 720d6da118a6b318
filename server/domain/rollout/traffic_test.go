package rollout

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
)

// serving gives each process two requests a second of 50 ms, of which one in 50 is a 404. `harm` changes what is added in
// an observation.
func serving(harm func(a *app, added *health.Counts)) func(*app) {
	type counter struct {
		health.Counter
		at      time.Duration
		reading *health.Reading
	}
	all := make(map[int]*counter)
	return func(a *app) {
		c := all[a.number]
		if c == nil {
			c = &counter{at: a.at}
			c.reading = c.Read(health.Counts{Requests: 1000, Failed: 20, TimeMs: 50_000})
			c.reading.Recent = health.Counts{Requests: 50, Failed: 1, TimeMs: 2500}
			all[a.number] = c
		}
		added := health.Counts{Requests: int64(2 * (a.at - c.at).Seconds())}
		added.Failed = int64(count(a.at%(25*time.Second) == 0))
		added.TimeMs = 50 * added.Requests
		harm(a, &added)
		if a.at > c.at {
			c.at = a.at
			c.reading = c.Read(c.reading.Total.Plus(added))
		}
		a.Reading = c.reading
		a.ExpectsReading = true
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
func idles(c *health.Counts)   { *c = health.Counts{} }

func fails(c *health.Counts) {
	c.ServerErrors = c.Requests / 3
	c.Failed += c.ServerErrors
}

const asks = "doubtful paused"

func TestCountsDecide(t *testing.T) {
	onReceipt := func(a *app) bool { return a.since == 0 }
	// As seen of nacos-client 3.0.3: one error every 5 seconds.
	throws := func(c *health.Counts) { *c = health.Counts{Errors: 1} }
	rareEndpoint := func(a *app, c *health.Counts) {
		*c = health.Counts{Requests: 1000}
		if hasCanary(a) {
			c.Failed, c.ServerErrors = 10, 10
		}
	}
	during := func(from, to float64) func(*app) bool { return func(a *app) bool { return inMinutes(a.at, from, to) } }
	for _, size := range []int{1, 2, 4, 40} {
		for name, tc := range map[string]struct {
			each         func(*app)
			want, reason string
		}{
			"as before":         {harms(hasCanary, func(*health.Counts) {}), undisturbed, "Before the change: responses"},
			"500":               {harms(hasCanary, fails), rolledBack, "More 5xx responses. Canary: responses"},
			"1% of requests":    {serving(rareEndpoint), rolledBack, "More 5xx"},
			"401":               {harms(hasCanary, refuses), asks, "More 4xx"},
			"slow":              {harms(hasCanary, func(c *health.Counts) { c.TimeMs *= 12 }), asks, "Slower responses"},
			"200 with error":    {harms(hasCanary, func(c *health.Counts) { c.Errors = c.Requests / 3 }), rolledBack, "More logged errors"},
			"refresh throws":    {harms(hasCanary, throws), asks, "Errors are logged repeatedly."},
			"requests hang":     {harms(hasCanary, func(c *health.Counts) { c.Open = 2 }), asks, "Requests begin and don't end."},
			"refresh complains": {harms(onReceipt, func(c *health.Counts) { c.Errors = 2 }), undisturbed, ""},
			"no traffic":        {harms(during(0, 99), idles), undisturbed, "untested: too little traffic"},
			"one burst":         {harms(func(a *app) bool { return a.since == time.Minute }, func(c *health.Counts) { c.Errors = 30 }), undisturbed, ""},
			"early outage":      {harms(during(1, 99), fails), asks, ""},
			"late outage":       {harms(during(12, 16), fails), "passed passed " + asks, "Another cause is possible"},
		} {
			r := (&fleet{size: size, each: tc.each}).play(t)
			if course(r) != tc.want || !strings.Contains(r.Last().Reason(), tc.reason) {
				t.Errorf("%s, %d clients: %s, want %s. %s", name, size, course(r), tc.want, r.Last().Reason())
			}
		}
	}
}

func TestResumingAcceptsWhatWasShown(t *testing.T) {
	thenAlso := func(harm func(*health.Counts)) func(*app) {
		return serving(func(a *app, c *health.Counts) {
			if hasCanary(a) {
				refuses(c)
			}
			if hasCanary(a) && a.at > 2*time.Minute {
				harm(c)
			}
		})
	}
	for want, each := range map[string]func(*app){
		"doubtful user " + undisturbed: harms(hasCanary, refuses),
		"doubtful user " + rolledBack:  thenAlso(fails),
		"doubtful user " + asks:        thenAlso(func(c *health.Counts) { c.Failed = c.Requests }),
	} {
		r := (&fleet{size: 4, mustTest: true, resumes: 1, each: each}).play(t)
		if course(r) != want || r.Last().State == Completed && !strings.Contains(r.Last().Reason(), "Accepted by resuming: More 4xx") {
			t.Errorf("%s, want %s. %s", course(r), want, r.Last().Reason())
		}
	}
}

func TestEachApplicationIsComparedOnItsOwn(t *testing.T) {
	r := (&fleet{size: 20, each: serving(func(a *app, c *health.Counts) {
		if a.number%10 != 0 {
			c.Requests *= 1000
			return
		}
		a.Service.Name = "billing"
		if hasCanary(a) {
			fails(c)
		}
	})}).play(t)
	if reason := r.Last().Reason(); course(r) != rolledBack || !strings.HasPrefix(reason, "1 of 2 canary clients failed, 0 of 18 others. 0:80: More 5xx") {
		t.Errorf("%s: %s", course(r), reason)
	}
}

func TestEventsOfEarlierVersionsAreExplained(t *testing.T) {
	var e Event
	stored := `{"state":"rolledBack","cause":"failures","tallies":{"canary":{"failed":1,"of":1},"control":{"failed":0,"of":1}},` +
		`"rechecked":true,"broken":[{"ip":"a","traffic":{"known":true,"usual":{"requests":90},"failing":true}}],` +
		`"evidence":{"compared":1,"canary":{"requests":49,"failed":12},"usual":{"requests":90},"unrelated":true}}`
	if err := json.Unmarshal([]byte(stored), &e); err != nil {
		t.Fatal(err)
	}
	const want = "1 of 1 canary clients failed, 0 of 1 others. Of 49 responses, 12 were 4xx or 5xx (usually 0 of 90). " +
		"Still failing after the rollback: a. Restart these clients: they may have kept a value of the change."
	if e.Reason() != want {
		t.Error(e.Reason())
	}
}

func TestReadingFromBeforeTheStepIsIgnored(t *testing.T) {
	current := harms(hasCanary, fails)
	r := (&fleet{size: 2, each: func(a *app) {
		current(a)
		if a.at == health.CheckInterval { // what the leader read in an earlier rollout
			a.Reading = &health.Reading{Total: health.Counts{Requests: 900}}
		}
	}}).play(t)
	if course(r) != rolledBack || r.Last().Facts().Results[0].Canary.Requests > 200 {
		t.Errorf("%s: %s", course(r), r.Last().Reason())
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
		"wrong password":  {starts(true, func(a *app, c *health.Counts) { c.ServerErrors = c.Requests * int64(count(!a.gone)) }), waited + asks},
		"no traffic":      {starts(true, func(_ *app, c *health.Counts) { *c = health.Counts{} }), waited + "paused"},
		"no instance":     {starts(true, func(a *app, _ *health.Counts) { a.Registration = health.Unregistered }), waited + "paused"},
	} {
		plan := DefaultPlan()
		plan.AwaitStart = true
		r := (&fleet{plan: plan, size: 4, extra: 1, each: tc.each}).play(t)
		if r.Last().Cause == Doubtful && !strings.Contains(r.Last().Reason(), "New processes of 4:80: More 5xx") {
			t.Errorf("%s: %s", name, r.Last().Reason())
		}
		if course(r) != tc.want || !r.IsActive() && !strings.HasSuffix(r.Last().Reason(), "1 client started with this content.") {
			t.Errorf("%s: %s, want %s. %s", name, course(r), tc.want, r.Last().Reason())
		}
	}
}

func TestOnlyAPassedComparisonIsATest(t *testing.T) {
	idleThen := func(harm func(*app, *health.Counts)) func(*app) {
		return serving(func(a *app, c *health.Counts) {
			harm(a, c)
			if a.at < 20*time.Minute {
				idles(c)
			}
		})
	}
	canaryFails := func(a *app, c *health.Counts) { c.ServerErrors = c.Requests * int64(count(hasCanary(a))) }
	allFail := func(_ *app, c *health.Counts) { c.ServerErrors = c.Requests }
	for _, tc := range []struct {
		size, resumes int
		each          func(*app)
		want          string
	}{
		{4, 0, harms(func(a *app) bool { return a.at > 5*time.Minute }, idles), undisturbed},
		{4, 0, idleThen(func(*app, *health.Counts) {}), "passed untested passed passed completed"},
		{4, 0, idleThen(canaryFails), "passed untested doubtful " + rolledBack},
		{4, 1, idleThen(allFail), "passed untested doubtful user untested paused"},
		{1, 0, idleThen(canaryFails), "passed passed untested " + asks},
		{4, 0, isSilent, "passed untested paused"},
	} {
		if r := (&fleet{size: tc.size, mustTest: true, resumes: tc.resumes, each: tc.each}).play(t); course(r) != tc.want {
			t.Errorf("%s, want %s. %s", course(r), tc.want, r.Last().Reason())
		}
	}
}

func TestInconclusiveErrorsAreNoTest(t *testing.T) {
	for gap, want := range map[health.Gap]bool{health.GapBurst: false, health.GapHanging: true} {
		result := Result{Comparison: health.Comparison{Outcome: health.Passed, Gaps: []health.Gap{gap}}}
		e := Event{Evidence: &Evidence{Results: []Result{result}}}
		if e.isTested() != want {
			t.Errorf("gap %s: want tested: %t", gap, want)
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
		"its health endpoint, failed and slow responses, logged errors.":      serving(func(*app, *health.Counts) {}),
		"only crashes and failed starts. GET :8080/actuator/health: 401. Per": answers(401, health.NotActuator),
		"500, not an actuator's response. Add the actuator":                   answers(500, health.NotActuator),
		"The Prometheus query has no result":                                  func(a *app) { a.Checks.Query = health.Unusable },
		"its health endpoint. Its metrics have not been read yet.":            func(a *app) { a.ExpectsReading = true },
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
			fails(added)
		}
	})
	r := f.play(t)
	w := NewWatch(r, time.Time{}, false)
	for i, step := range []struct{ healed, idle, known, broken bool }{{}, {idle: true}, {known: true, broken: true}, {healed: true, known: true}} {
		healed, idle = step.healed, step.idle
		f.at += time.Minute
		if e := w.Recheck(f.observe(), r); (e != nil) != step.known || e != nil && step.broken != (len(e.Broken) == 2) {
			t.Errorf("check %d: %+v", i, e)
		}
	}
}

func TestBeforeIsARecentWindow(t *testing.T) {
	total := health.Counts{Requests: 100, TimeMs: 900_000}
	f := &fleet{size: 2, plan: DefaultPlan(), each: func(a *app) { a.Reading = &health.Reading{Total: total} }}
	window := health.Counts{Requests: 25, TimeMs: 500}
	c := f.observe()
	c.Sleep = func(time.Duration) {
		total = total.Plus(window)
		for _, list := range c.Instances {
			list[0].Reading = &health.Reading{Total: total}
		}
	}
	r, err := (&Record{ID: "a", Plan: f.plan}).Begin(Event{}, c, 0)
	if err != nil {
		t.Fatal(err)
	}
	step := health.Counts{Requests: 1500, TimeMs: 30_000}
	total = total.Plus(step)
	r, err = r.Begin(Event{Cause: Passed, Step: 2}, f.observe(), r.Last().Percent)
	if err != nil || len(r.Groups.Canary) != 2 {
		t.Fatal(r, err)
	}
	for _, m := range r.Groups.Canary {
		if want := map[string]health.Counts{"0": window, "1": step}[m.IP]; m.Reading.Recent != want {
			t.Errorf("%s: %+v, want %+v", m.Name(), m.Reading.Recent, want)
		}
	}
}
