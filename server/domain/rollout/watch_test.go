package rollout

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
)

const (
	undisturbed = "passed passed passed completed"
	rolledBack  = "failures rolledBack"
)

func when(condition func(*app) bool, change func(*app)) func(*app) {
	return func(a *app) {
		if condition(a) {
			change(a)
		}
	}
}

func hasCanary(a *app) bool { return a.since >= 0 }
func exits(a *app)          { a.gone = true }
func reportsDown(a *app)    { a.Checks.Endpoint = health.Down }
func isSilent(a *app)       { a.Checks.Endpoint = health.Silent }

// lastCrashMs returns when a process last exited that does so on receiving the canary, and again after each start.
func (a *app) lastCrashMs() int64 { return startMs + (a.at - a.since%a.restartDelay).Milliseconds() }

func inMinutes(at time.Duration, from, to float64) bool {
	return at.Minutes() >= from && at.Minutes() < to
}

func TestHarmIsRolledBackInTheFirstStep(t *testing.T) {
	for name, harm := range map[string]func(*app){
		"exits":        exits,
		"reports DOWN": reportsDown,
		"exits at a reused address": func(a *app) {
			a.stop(-time.Hour)
			a.Service.Name = "former"
		},
		"fails the query":     func(a *app) { a.Checks.Query = health.Down },
		"stops polling":       func(a *app) { a.Polling, a.IdleMs = true, a.since.Milliseconds() },
		"turns unhealthy":     func(a *app) { a.Registration = health.Unhealthy },
		"deregisters":         func(a *app) { a.Registration = health.Deregistered },
		"never confirms":      func(a *app) { a.Behind, a.BehindMs = true, (a.since + a.restartDelay/4).Milliseconds() },
		"keeps deregistering": func(a *app) { a.DeregisteredMs = startMs + a.at.Milliseconds() },
		"keeps crashing":      func(a *app) { a.OldestMs = a.lastCrashMs() },
		"crashes polling":     func(a *app) { a.Polling, a.LeftMs = true, a.lastCrashMs() },
	} {
		for _, plan := range []*Plan{DefaultPlan(), {Steps: []int{10, 100}, StepMs: 30_000}} {
			limit := plan.scaled(time.Minute)
			if name == "deregisters" || name == "never confirms" {
				limit = max(limit, health.FailAfter+time.Second)
			}
			if name == "stops polling" {
				limit = max(limit, pollGap+time.Second)
			}
			for size, want := range map[int]Tallies{1: {Tally{1, 1}, Tally{}}, 2: {Tally{1, 1}, Tally{0, 1}}, 40: {Tally{4, 4}, Tally{0, 36}}} {
				r := (&fleet{plan: plan, size: size, each: when(hasCanary, harm)}).play(t)
				if e := r.Last(); course(r) != rolledBack || e.AtMs-startMs > limit.Milliseconds() || e.Tallies != want {
					t.Errorf("%s, %d clients, step of %v: %s after %d ms: %s", name, size, plan.Step(), course(r), e.AtMs-startMs, e.Reason())
				}
			}
		}
	}
}

// An application that handles a change before it polls again is no faster in short steps.
func TestShortStepsWaitForTheNextPoll(t *testing.T) {
	pauses := func(a *app) {
		a.Polling = true
		sincePoll := (a.at + time.Duration(a.number)*time.Second) % (4 * time.Second)
		a.IdleMs = max(sincePoll-time.Second, 0).Milliseconds()
	}
	stops := when(hasCanary, func(a *app) { a.Polling, a.IdleMs = true, a.since.Milliseconds() })
	for _, stepMs := range []int64{2_000, 10_000, 30_000} {
		plan := &Plan{Steps: []int{10, 50, 100}, StepMs: stepMs}
		if r := (&fleet{plan: plan, each: pauses}).play(t); course(r) != undisturbed {
			t.Errorf("pauses of 3 s in steps of %v: %s. %s", plan.Step(), course(r), r.Last().Reason())
		}
		if r := (&fleet{plan: plan, each: stops}).play(t); course(r) != rolledBack {
			t.Errorf("no more polls in steps of %v: %s. %s", plan.Step(), course(r), r.Last().Reason())
		}
	}
}

// visitors makes addresses with these percentiles read the configuration every 20 seconds, and leave.
func visitors(from time.Duration, failsWithPublished bool, percentiles ...int) func(*Observation, time.Duration, int) {
	all := make(map[process.ID]health.Visitor)
	return func(c *Observation, at time.Duration, percent int) {
		for _, p := range percentiles {
			id := process.ID{IP: fmt.Sprint("new", p)}
			visit := health.Visits{FirstMs: c.AtMs, LastMs: c.AtMs}
			switch {
			case at == 0 && from < 0:
				all[id] = health.Visitor{Published: health.Visits{FirstMs: 1, LastMs: 1}}
			case at < from, at%(20*time.Second) != 0:
			case p < percent:
				all[id] = all[id].Merge(health.Visitor{Canary: visit})
			case failsWithPublished:
				all[id] = all[id].Merge(health.Visitor{Published: visit})
			}
		}
		c.Visitors = all
	}
}

// twoPerHost puts a second unnamed application on each of 20 hosts.
func twoPerHost(neighbor func(*app)) func(*app) {
	return func(a *app) {
		a.IP = strconv.Itoa(a.number / 2)
		a.Percentile = a.number / 2 * 5
		if a.number%2 == 1 {
			a.Port = 81
			a.Service.Name = "neighbor"
			neighbor(a)
		}
	}
}

func TestCourseOfRollout(t *testing.T) {
	stopsAt := func(at time.Duration, below int) func(*app) {
		return when(func(a *app) bool { return a.at >= at && a.number < below }, func(a *app) { a.stop(at) })
	}
	during := func(from, to float64, below int) func(*app) bool {
		return func(a *app) bool { return inMinutes(a.at, from, to) && a.number < below }
	}
	billing := func(numbers map[int]bool, harm func(*app)) func(*app) {
		return when(func(a *app) bool { return numbers[a.number] }, func(a *app) {
			a.Service.Name = "billing"
			harm(a)
		})
	}
	exitsLate := when(func(a *app) bool { return a.since > 290*time.Second }, exits)
	crashesEvery3Minutes := when(hasCanary, func(a *app) {
		a.gone = a.since%(3*time.Minute) >= 2*time.Minute
		a.OldestMs = startMs + a.since.Truncate(3*time.Minute).Milliseconds()
	})
	deregistersInterfaces := func(c *Observation, at time.Duration, _ int) {
		if inMinutes(at, 1, 1.5) {
			i := &health.Instance{IP: "0", Port: 80, Registration: health.Deregistered, DeregisteredMs: c.AtMs}
			i.Service.Name = fmt.Sprint("interface ", at)
			c.AddInstance(i.IP, i)
		}
	}
	nodeDown := func(to float64) func(*Observation, time.Duration, int) {
		return func(c *Observation, at time.Duration, _ int) {
			if inMinutes(at, 4, to) {
				c.Missing = []string{"n2"}
			}
		}
	}
	for name, tc := range map[string]struct {
		fleet
		want string
	}{
		"one replica":      {fleet{size: 1}, undisturbed},
		"always DOWN":      {fleet{each: reportsDown}, undisturbed},
		"behind firewall":  {fleet{each: isSilent}, undisturbed},
		"named but silent": {fleet{each: func(a *app) { a.Endpoint.Named, a.Checks.Endpoint = true, health.Silent }}, "noAnswer paused"},
		"late crash":       {fleet{each: exitsLate}, "failures " + rolledBack},
		"slow crash loop":  {fleet{each: crashesEvery3Minutes}, "failures recovered failures recovered failures " + rolledBack},
		"canary hangs":     {fleet{each: when(hasCanary, isSilent)}, rolledBack},
		"flapping health":  {fleet{each: when(func(a *app) bool { return hasCanary(a) && a.at%(15*time.Second) != 0 }, reportsDown)}, rolledBack},
		"shuts down":       {fleet{each: when(hasCanary, func(a *app) { a.stop(a.at - a.since) })}, "regrouped failures paused"},

		"network outage":    {fleet{each: when(during(1, 8, 40), isSilent)}, "noAnswer recovered " + undisturbed},
		"one killed":        {fleet{each: when(during(1, 99, 1), exits)}, "failures paused"},
		"node stays down":   {fleet{edit: nodeDown(99)}, undisturbed},
		"node returns late": {fleet{edit: nodeDown(12)}, undisturbed},
		"node is cut off":   {fleet{edit: nodeDown(12), each: when(func(a *app) bool { return inMinutes(a.at, 4, 12) && a.number%2 == 0 }, exits)}, "unreachable recovered " + undisturbed},
		"node restarts":     {fleet{edit: nodeDown(5), each: when(during(4, 4.8, 10), exits)}, undisturbed},
		"query fails": {fleet{queryErr: func(at time.Duration) error {
			return map[bool]error{true: errors.New("status 503")}[at < 8*time.Minute]
		}}, "queryFailed recovered " + undisturbed},

		"canary pods removed":      {fleet{each: stopsAt(time.Second, 4)}, "regrouped " + undisturbed},
		"Dubbo shuts down":         {fleet{size: 2, edit: deregistersInterfaces, each: stopsAt(90*time.Second, 1)}, "regrouped " + undisturbed},
		"scaled to zero at once":   {fleet{each: stopsAt(time.Minute, 40)}, "noClients paused"},
		"scaled to zero last step": {fleet{each: stopsAt(11*time.Minute, 40)}, undisturbed},
		"polling client restarts": {fleet{each: func(a *app) {
			a.Polling = true
			if away := a.since - time.Minute; away > 0 {
				a.LeftMs = 1
				a.IdleMs = away.Milliseconds() * int64(count(away < 25*time.Second))
			}
		}}, undisturbed},

		"polling clients change nodes": {fleet{each: func(a *app) {
			a.Polling = true
			a.Registration = health.Unregistered
			a.OldestMs = startMs + a.at.Truncate(30*time.Second).Milliseconds()
			a.gone = a.since > time.Minute
		}}, "failures " + rolledBack},

		"small application dies":      {fleet{each: billing(map[int]bool{30: true, 31: true}, when(hasCanary, exits))}, "passed passed " + rolledBack},
		"small application dies late": {fleet{each: billing(map[int]bool{10: true, 31: true}, exitsLate)}, "passed failures paused"},
		"neighbor stops":              {fleet{each: twoPerHost(stopsAt(time.Second, 40))}, undisturbed},
		"neighbor dies":               {fleet{each: twoPerHost(when(func(a *app) bool { return a.at > 0 && a.number < 4 }, exits))}, rolledBack},

		"new pods can't start": {fleet{edit: visitors(time.Minute, false, 1, 2, 70)}, "failedStarts paused"},
		"one pod can't start":  {fleet{edit: visitors(time.Minute, false, 30)}, "passed failedStarts paused"},
		"broken image":         {fleet{edit: visitors(time.Minute, true, 1, 2, 70)}, undisturbed},
		"scripts":              {fleet{edit: visitors(-1, true, 1, 2)}, undisturbed},
	} {
		if r := tc.play(t); course(r) != tc.want {
			t.Errorf("%s: %s, want %s. %s", name, course(r), tc.want, r.Last().Reason())
		}
	}
}

// TestRolloutOutlastsDeployment restarts the canary's clients first, which is the worst order.
func TestRolloutOutlastsDeployment(t *testing.T) {
	const s, size = time.Second, 12
	for _, d := range []struct{ newIPs, orderly bool }{{false, false}, {false, true}, {true, false}, {true, true}} {
		for _, batch := range []int{1, 2, 4} {
			for _, down := range []time.Duration{40 * s, 120 * s} {
				for _, begin := range []time.Duration{s, 20 * s, 301 * s, 601 * s} {
					// That looks exactly like a crash: only clients that just received the canary are gone, and they stay away.
					if !d.orderly && down > restartTime && batch == 2 && begin == s {
						continue
					}
					r := (&fleet{size: size, extra: size * count(d.newIPs), each: func(a *app) {
						stop := begin + time.Duration(a.number%size/batch)*down
						isOld := a.number < size
						if d.orderly && isOld && a.at >= stop {
							a.stop(stop)
						}
						a.gone = a.at >= stop || !isOld
						if a.at >= stop+down && isOld != d.newIPs {
							a.gone = false
							a.Registration = health.Serving
							a.OldestMs = startMs + (stop + down).Milliseconds()
						}
					}}).play(t)
					if r.Last().State != Completed || d.orderly && strings.Contains(course(r), "failures") {
						t.Errorf("%+v, %d at a time for %v from %v: %s: %s", d, batch, down, begin, course(r), r.Last().Reason())
					}
				}
			}
		}
	}
}

func TestEarlierFailedStartsDontHideTheNext(t *testing.T) {
	const restartAt = 20 * time.Minute
	plan := DefaultPlan()
	plan.AwaitStart = true
	// Visits that go on while the process runs are those of a script on its host.
	for connectedMs, want := range map[int64]Cause{300: FailedStarts, 150: NoStart} {
		f := &fleet{plan: plan, size: 3}
		f.each = func(a *app) {
			a.OldestMs = connectedMs
			if a.number == 0 && a.at >= restartAt {
				a.stop(restartAt)
			}
		}
		f.edit = func(c *Observation, at time.Duration, _ int) {
			v := health.Visitor{Published: health.Visits{FirstMs: 100, PreviousMs: 100, LastMs: 200}}
			if at > restartAt {
				v.Canary.LastMs = startMs + restartAt.Milliseconds() + 1
			}
			c.Visitors[process.ID{IP: "0"}] = v
		}
		if r := f.play(t); r.Last().Cause != want {
			t.Errorf("connected at %d: %s, want %s", connectedMs, course(r), want)
		}
	}
}

func TestReplicaOfAnEarlierGroupFailsToStart(t *testing.T) {
	const stopAt, startAt = time.Minute, 7 * time.Minute
	f := &fleet{size: 3}
	f.each = func(a *app) {
		if a.number == 0 && a.at >= stopAt {
			a.stop(stopAt)
		}
	}
	f.edit = func(c *Observation, at time.Duration, _ int) {
		if at > startAt {
			c.Visitors[process.ID{IP: "0"}] = health.Visitor{Canary: health.Visits{LastMs: startMs + startAt.Milliseconds()}}
		}
	}
	if got := course(f.play(t)); !strings.HasPrefix(got, string(Regrouped)) || !strings.Contains(got, string(FailedStarts)) {
		t.Error(got)
	}
}

func TestResultSaysWhatWasChecked(t *testing.T) {
	const notStarted = " The rollout saw no process start with this content, so it did not test values that are read only at startup."
	failsInLastStep := func(a *app) bool { return a.number == 0 && a.at > 12*time.Minute }
	for want, each := range map[string]func(*app){
		"0 of 2 canary clients failed. Health checked on 2 of 2. Responses not checked." + notStarted:                                                     nil,
		"2 canary clients stayed connected. Health not checked." + notStarted:                                                                             isSilent,
		"2 canary clients stayed connected. Health checked on 1 of 2. Responses not checked." + notStarted:                                                when(func(a *app) bool { return a.number == 0 }, reportsDown),
		"1 of 2 canary clients failed. 1 failed the health check. No other clients are left to compare with, so another cause is possible. Failed: 0:80.": when(failsInLastStep, reportsDown),
		"1 of 1 canary clients failed, 0 of 1 others. 1 failed the health check. Failed: 0:80.":                                                           when(hasCanary, reportsDown),
	} {
		if got := (&fleet{size: 2, each: each}).play(t).Last().Reason(); got != want {
			t.Errorf("%s\nwant %s", got, want)
		}
	}
}

func TestClientsStayBrokenAfterRollback(t *testing.T) {
	f := &fleet{each: when(hasCanary, reportsDown)}
	r := f.play(t)
	f.each = when(func(a *app) bool { return a.number == 2 }, reportsDown)
	w := NewWatch(r, time.Time{}, false)
	if e := w.Recheck(f.observe(), r); e == nil || Names(e.Broken) != "2:80" {
		t.Errorf("%+v", e)
	}
}

func TestFailureLastsOnlyAfterTimeToRecover(t *testing.T) {
	const never = 1000
	// The numbers are seconds after the rollback.
	for _, tc := range []struct{ receives, heals, named, lasting int }{
		{0, never, 5, 35},
		{0, 35, 5, never},
		{6, 7, never, never},
		{20, 50, 20, never},
		{20, never, 20, 50},
		{55, never, 55, 85},
		{never, never, 60, 60},
	} {
		f := &fleet{size: 2, each: when(hasCanary, reportsDown)}
		r := f.play(t)
		r.Last().AtMs = f.observe().AtMs
		w := NewWatch(r, time.Time{}, false)
		named, lasting := never, never
		for second := 5; second <= 100; second += 5 {
			f.at += 5 * time.Second
			f.each = func(a *app) {
				a.Behind = second < tc.receives
				if second < tc.heals {
					reportsDown(a)
				}
			}
			e := w.Recheck(f.observe(), r)
			if e == nil {
				continue
			}
			*r.Last() = *e
			if e.Broken != nil {
				named = min(named, second)
			}
			if e.Broken != nil && !e.Facts().Early {
				lasting = second
			}
		}
		if named != tc.named || lasting != tc.lasting {
			t.Errorf("%+v: named after %d, lasting after %d", tc, named, lasting)
		}
	}
}

func TestBeginChoosesGroups(t *testing.T) {
	for _, tt := range []struct {
		percentiles []int
		connections int
		want        string
	}{
		{[]int{5, 40, 90}, 3, "6%: 1 and 2"},
		{[]int{0, 1, 2, 3, 50}, 5, "2%: 2 and 3"},
		{[]int{5, 40}, 2, "6%: 1 and 1"},
		{[]int{5}, 1, "100%: 1 and 0"},
		{[]int{7, 7}, 2, "100%: 2 and 0"},
		{nil, 0, "needs a healthy client"},
		{[]int{5}, 20, "can't tell the clients apart: 20 connections come from 1"},
	} {
		c := &Observation{Clients: make(map[process.ID]Client), Connections: tt.connections}
		for i, p := range tt.percentiles {
			c.Clients[process.ID{App: fmt.Sprint(i)}] = Client{Percentile: p}
		}
		r, err := (&Record{Plan: DefaultPlan()}).Begin(Event{}, c, 0)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprintf("%d%%: %d and %d", r.Last().Percent, len(r.Groups.Canary), len(r.Groups.Control))
		}
		if !strings.Contains(got, tt.want) {
			t.Errorf("%v: %s, want %s", tt.percentiles, got, tt.want)
		}
	}
}
