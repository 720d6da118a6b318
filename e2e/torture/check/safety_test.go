package check

import (
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// slowDown changes a history as if the machine had been a hundred times slower.
func slowDown(h *history.History) {
	stretch := func(times ...*int64) {
		for _, t := range times {
			*t *= 100
		}
	}
	for _, o := range h.Ops {
		stretch(&o.Call, &o.Return)
	}
	for _, f := range h.Faults {
		stretch(&f.Begin, &f.Healed, &f.End, &f.CutFrom, &f.CutUntil, &f.Delay)
	}
	for _, n := range h.Notifications {
		stretch(&n.At)
	}
	for _, l := range h.Lives {
		stretch(&l.At)
	}
	for _, s := range h.Samples {
		stretch(&s.Call, &s.Return)
	}
	for _, f := range h.Finals {
		stretch(&f.At)
	}
	for _, r := range h.Received {
		stretch(&r.Opened, &r.At)
	}
}

func safetyOf(h *history.History) *Result {
	h.Run.SafetyOnly = true
	return Run(h, limits())
}

func TestSlowHistoryBreaksOnlyTimedRules(t *testing.T) {
	h := validHistory()
	slowDown(h)
	timed := Run(h, limits())
	for _, name := range []string{"I4 timely", "I6 dead", "P5 writes resume"} {
		if !reports(timed, name) {
			t.Errorf("the history is too fast to break %s: %q", name, timed.Violations)
		}
	}
	if r := safetyOf(h); len(r.Violations) > 0 {
		t.Errorf("%q", r.Violations)
	}
}

func TestSafetyVerdictsDoNotDependOnSpeed(t *testing.T) {
	for _, c := range violations {
		isTimed := slices.ContainsFunc(TimedRules(), func(name string) bool { return strings.HasPrefix(name, c.invariant) })
		t.Run(c.name, func(t *testing.T) {
			h := validHistory()
			c.breaks(h)
			fast := safetyOf(h)
			slowDown(h)
			for _, r := range []*Result{fast, safetyOf(h)} {
				if !isTimed && !reports(r, c.invariant) {
					t.Errorf("not found; found was %q", r.Violations)
				}
				for _, v := range r.Violations {
					if slices.Contains(TimedRules(), v.Invariant) {
						t.Errorf("a timed rule was judged: %s", v)
					}
				}
			}
		})
	}
}

func TestInstancesAreJudgedInTheEnd(t *testing.T) {
	list := func(instances ...string) func(*history.History) {
		return func(h *history.History) { h.Finals[1].Instances = map[string][]string{"svc": instances} }
	}
	event := func(instance, what string, at int64) func(*history.History) {
		return func(h *history.History) {
			h.Lives = append(h.Lives, &history.Life{Instance: instance, Service: "svc", What: what, At: at * second})
		}
	}
	for name, c := range map[string]struct {
		change          func(*history.History)
		missing, listed bool
	}{
		"a connected instance is missing":           {change: list("10.0.0.9:9"), missing: true},
		"an instance with heartbeats is missing":    {change: list("10.0.0.1:1"), missing: true},
		"a crashed instance is listed":              {change: list("10.0.0.1:1", "10.0.0.2:2", "10.0.0.9:9"), listed: true},
		"a silent instance is listed":               {change: event("10.0.0.9:9", history.Silent, 60), listed: true},
		"an instance registers after the last look": {change: event("10.0.0.3:3", history.Up, 62)},
		"an instance dies after the last look":      {change: event("10.0.0.1:1", history.Crash, 62)},
	} {
		h := validHistory()
		c.change(h)
		if r := safetyOf(h); reports(r, "I5") != c.missing || reports(r, "I6 dead") != c.listed {
			t.Errorf("%s: %q", name, r.Violations)
		}
	}
}

// A node may serve older data after a restart, which a client without a request in progress doesn't notice.
func TestReadsAreMonotonicOnlyUntilRestart(t *testing.T) {
	h := &history.History{Ops: []*history.Op{
		write(history.Put, 1, 1*second, "a", 1),
		write(history.Put, 1, 2*second, "b", 2),
		read(history.Local, 2, 3*second, "b", 2),
		read(history.Local, 2, 4*second, "a", 1),
	}}
	if !reports(safetyOf(h), "I3 monotonic") {
		t.Error("an older value from the same process was not found")
	}
	h.Ops[3].Start++
	if r := safetyOf(h); len(r.Violations) > 0 {
		t.Errorf("after a restart: %q", r.Violations)
	}
}
