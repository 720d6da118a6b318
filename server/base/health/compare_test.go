//nacre:test norace // no concurrency

package health

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// ok is a slot of n requests that take 50 ms.
func ok(n int64) Counts { return Counts{Requests: n, TimeMs: 50 * n} }

func with5xx(n, bad int64) Counts { return ok(n).Plus(Counts{Failed: bad, ServerErrors: bad}) }
func with4xx(n, bad int64) Counts { return ok(n).Plus(Counts{Failed: bad}) }
func logging(n, bad int64) Counts { return ok(n).Plus(Counts{Errors: bad}) }
func warning(n, bad int64) Counts { return ok(n).Plus(Counts{Warnings: bad}) }
func with3xx(n, bad int64) Counts { return ok(n).Plus(Counts{Redirects: bad}) }

func slots(n int, canary, control Counts) []Slot {
	return slices.Repeat([]Slot{{Canary: canary, Control: control}}, n)
}

func past(c Counts) Reading { return Reading{Total: c, Recent: c} }

// step returns the sample of an application that had no errors before.
func step(parts ...[]Slot) Sample {
	s := Sample{Slots: slices.Concat(parts...)}
	sums := s.sums()
	s.Canary = []Process{{past(ok(10_000)), sums.Canary}}
	s.Control = []Process{{past(ok(10_000)), sums.Control}}
	for i := range s.Slots {
		s.Slots[i].At = time.Unix(5*int64(i), 0)
	}
	return s
}

func (s Sample) but(change func(*Sample)) Sample {
	change(&s)
	return s
}

func TestCompare(t *testing.T) {
	clean := func(n int) []Slot { return slots(n, ok(100), ok(100)) }
	broken := slots(10, with5xx(100, 100), ok(100))
	refusing := slots(10, with4xx(100, 14), ok(100))
	slow := slots(10, Counts{Requests: 100, TimeMs: 60_000}, ok(100))
	outage := slots(10, with5xx(100, 30), with5xx(100, 30))
	sparse := slices.Repeat(slices.Concat(slots(1, with5xx(25, 1), ok(25)), slots(3, ok(25), ok(25))), 15)
	alone := func(s *Sample) { s.NoControl = true }
	accepting := func(shown []Slot) func(*Sample) {
		return func(s *Sample) { s.Accepted = []Comparison{Compare(step(shown))} }
	}
	for _, tc := range []struct {
		name   string
		sample Sample
		want   string
	}{
		{"same", step(clean(60)), "passed []"},
		{"all are redirected", step(slots(10, with3xx(100, 100), ok(100))), "doubtful [redirects] urgent"},
		{"both groups redirect", step(slots(10, with3xx(100, 40), with3xx(100, 30))), "passed []"},
		{"a few redirects", step(slots(10, with3xx(100, 5), ok(100))), "passed []"},
		{"a flood of warnings", step(slots(10, warning(100, 60), ok(100))), "doubtful [loggedWarnings]"},
		{"warnings of a refresh", step(slots(1, warning(100, 300), ok(100)), clean(9)), "passed []"},
		{"old warnings", step(slots(10, warning(100, 60), ok(100))).but(func(s *Sample) { s.Canary[0].Before = past(warning(100, 50)) }), "passed []"},
		{"nothing read", step(), "untested []"},
		{"few requests", step(slots(19, ok(1), ok(100))), "untested []"},
		{"idle control group", step(slots(60, ok(100), ok(0))), "untested []"},
		{"few requests, all fail", step(slots(12, with5xx(1, 1), ok(1))), "worse [serverErrors]"},
		{"all fail", step(broken), "worse [serverErrors]"},
		{"all fail, for two slots so far", step(broken[:2]), "doubtful [serverErrors] open"},
		{"1% under load", step(slots(7, with5xx(1000, 10), ok(1000))), "worse [serverErrors]"},
		{"1% of five requests a second", step(sparse), "worse [serverErrors]"},
		{"1%, for a short step", step(sparse[:32]), "doubtful [serverErrors]"},
		{"harm begins late", step(clean(40), broken, broken, broken, broken), "worse [serverErrors]"},
		{"one in a million", step(slots(60, with5xx(1e6, 1), ok(1e6))), "passed []"},
		{"uneven replicas", step(slots(60, with5xx(1e4, 180), with5xx(1e4, 100))), "passed []"},
		{"a burst", step(clean(5), broken[:4], clean(5)), "passed []"},
		{"two bursts", step(broken[:4], clean(3), broken[:4]), "doubtful [serverErrors] urgent"},
		{"a burst, and then lasting errors", step(broken[:4], clean(3), broken), "worse [serverErrors]"},
		{"logged errors", step(clean(5), slots(20, logging(100, 25), ok(100))), "worse [loggedErrors]"},
		{"failed refresh under load", step(slots(7, logging(1e4, 1), ok(1e4))), "doubtful [keepsLogging]"},
		{"failed refresh without traffic", step(slots(7, logging(0, 1), ok(0))), "doubtful [keepsLogging]"},
		{"all log without traffic", step(slots(60, logging(0, 1), logging(0, 1))), "untested []"},
		{"refresh complains", step(slots(2, logging(100, 2), ok(100)), clean(5)), "passed []"},

		{"4xx", step(refusing), "doubtful [clientErrors] urgent"},
		{"slow", step(slow), "doubtful [slower]"},
		{"slow after the refresh", step(slow[:2], clean(10)), "passed []"},
		{"slow after a start", step(slow).but(func(s *Sample) { s.Cold = true }), "passed []"},
		{"1 ms becomes 5", step(slots(60, Counts{Requests: 100, TimeMs: 500}, Counts{Requests: 100, TimeMs: 100})), "passed []"},
		{"outage", step(outage), "doubtful [controlFails]"},
		{"only the others fail", step(slots(10, ok(100), with5xx(100, 30))), "doubtful [controlFails]"},
		{"outage since long", step(slots(10, with5xx(9, 9), with5xx(9, 9))).but(func(s *Sample) { s.Control[0].Before = past(with5xx(99, 99)) }), "doubtful [controlFails]"},
		{"failures can't double", step(slots(10, with5xx(100, 70), with5xx(100, 40))).but(func(s *Sample) { s.Control[0].Before = past(with5xx(99, 40)) }), "doubtful [serverErrors] urgent"},
		{"canary failed before", step(broken).but(func(s *Sample) { s.Canary[0].Before = past(with5xx(100, 90)) }), "doubtful [serverErrors] urgent"},
		{"canary had just begun to fail", step(broken).but(func(s *Sample) { s.Canary[0].Before = past(with5xx(10_000, 5)) }), "doubtful [serverErrors] urgent"},
		{"canary refused before", step(refusing).but(func(s *Sample) { s.Canary[0].Before = past(with4xx(100, 12)) }), "doubtful [clientErrors] urgent"},
		{"4xx can't double", step(slots(10, with4xx(5, 5), with4xx(10, 5))), "doubtful [clientErrors] urgent"},
		{"the others have a third as many", step(slots(20, with5xx(100, 9), with5xx(100, 3))), "doubtful [serverErrors] urgent"},
		{"all requests hang", step(slots(10, Counts{Open: 5}, ok(5))), "doubtful [hanging]"},
		{"requests stall briefly", step(slots(3, Counts{Open: 9}, ok(9)), slots(1, Counts{Open: -27}, ok(9)), clean(9)), "passed []"},

		{"alone", step(clean(10)).but(alone), "passed []"},
		{"alone, fails", step(broken).but(alone), "worse [serverErrors]"},
		{"alone, fails later", step(clean(10), broken).but(alone), "doubtful [serverErrors] urgent"},
		{"alone, in a later step", step(broken).but(alone).but(func(s *Sample) { s.Late = true }), "doubtful [serverErrors] urgent"},
		{"alone, failed before", step(broken).but(alone).but(func(s *Sample) { s.Canary[0].Before = past(with5xx(99, 99)) }), "doubtful [controlFails]"},
		{"alone, fails without a past", step(broken).but(alone).but(func(s *Sample) { s.Canary[0].Before = past(Counts{}) }), "doubtful [controlFails]"},
		{"alone, without a past", step(clean(10)).but(alone).but(func(s *Sample) { s.Canary[0].Before = past(Counts{}) }), "untested []"},

		{"accepted 4xx", step(refusing).but(accepting(refusing)), "passed [clientErrors]"},
		{"more than accepted", step(slots(10, with4xx(100, 60), ok(100))).but(accepting(refusing)), "doubtful [clientErrors] urgent"},
		{"other than accepted", step(broken).but(accepting(refusing)), "worse [serverErrors]"},
		{"accepted outage", step(outage).but(accepting(outage)), "accepted [controlFails]"},
	} {
		c := Compare(tc.sample)
		got := fmt.Sprint(c.Outcome, " ", c.Signals)
		if c.Open {
			got += " open"
		}
		if c.Urgent && c.Outcome == Doubtful {
			got += " urgent"
		}
		if got != tc.want {
			t.Errorf("%s: %s, want %s", tc.name, got, tc.want)
		}
		if text := c.Describe(Chinese(), false); strings.Contains(text, "%!") {
			t.Errorf("%s: %s", tc.name, text)
		}
	}
}

func TestDescribeGivesTheFiguresThatDecided(t *testing.T) {
	c := Compare(step(slots(10, with5xx(100, 4).Plus(Counts{Failed: 1}), with4xx(90, 1))))
	const want = "More 5xx responses. Canary: responses 1000, 5xx 40, 4xx 10, mean 50.0 ms. Others: responses 900, 5xx 0, 4xx 10, mean 50.0 ms."
	if got := c.Describe(English(), true); got != want {
		t.Error(got)
	}
}

func TestDescribeGivesOnlyAPastThatWasCounted(t *testing.T) {
	for want, before := range map[string]Counts{
		" Before the change: responses 30, 5xx 0, 4xx 0.":    {Requests: 30},
		" No responses were counted just before the change.": {},
	} {
		c := Comparison{Outcome: Doubtful, Signals: []Signal{ServerErrors}, Canary: with5xx(23, 14), Control: before, Before: true}
		if got := c.Describe(English(), true); !strings.HasSuffix(got, want) {
			t.Errorf("%s\nwant%s", got, want)
		}
	}
}

func TestSlowerThanBeforeMayHaveAnotherCause(t *testing.T) {
	for _, before := range []bool{false, true} {
		c := Comparison{Outcome: Doubtful, Signals: []Signal{Slower}, Canary: ok(100), Control: ok(100), Before: before}
		if got := c.Describe(English(), true); strings.Contains(got, English().OtherCause) != before {
			t.Error(got)
		}
	}
}

func TestPersists(t *testing.T) {
	c := Compare(step(slots(10, with5xx(100, 5), ok(100))))
	for later, want := range map[Counts]Answer{ok(50): Unusable, ok(200): Up, with5xx(200, 1): Up, with5xx(200, 9): Down} {
		if got := c.Persists(later); got != want {
			t.Errorf("%+v: %s, want %s", later, got, want)
		}
	}
}

func TestStreakEndsWithAnError(t *testing.T) {
	var c Counter
	for _, tc := range []struct {
		total Counts
		want  Streak
	}{
		{with5xx(1000, 10), Streak{0, 1000}},
		{with5xx(1100, 10), Streak{100, 1100}},
		{with5xx(1400, 10).Plus(Counts{Errors: 1}), Streak{400, 0}},
		{ok(30), Streak{30, 30}}, // restarted
	} {
		if got := c.Read(tc.total).Streak; got != tc.want {
			t.Errorf("at %+v: %+v, want %+v", tc.total, got, tc.want)
		}
	}
}

func TestOnlyWhatWasComparedHasPassed(t *testing.T) {
	clean := slots(10, ok(100), ok(100))
	noWindow := func(s *Sample) {
		s.NoControl = true
		s.Canary[0].Before = Reading{Total: with5xx(1000, 50)}
	}
	const statuses = "HTTP statuses passed; bodies are not checked. "
	for want, s := range map[string]Sample{
		"Responses partly untested":                     step(clean).but(func(s *Sample) { s.Capped = true }),
		English().Passed + " Hanging requests untested": step(clean).but(func(s *Sample) { s.LacksOpen = true }),
		statuses + "Response times and hanging":         step(clean).but(func(s *Sample) { s.Cold = true }),
		statuses + "Response times untested":            step(clean).but(noWindow),
		statuses + "Response times inconclusive: many":  step(clean, slots(10, Counts{Open: 100}, Counts{Open: 100})),
		"Responses untested: too few":                   step(slots(10, with5xx(100, 5), ok(0))).but(noWindow),
		statuses + "Response times inconclusive":        step(slots(2, Counts{Requests: 100, TimeMs: 90_000}, ok(100)), clean),
		"Response times passed. Errors inconclusive":    step(slots(2, with5xx(100, 90), ok(100)), clean),
	} {
		c := Compare(s)
		if got := c.Describe(English(), true); !strings.HasPrefix(got, want) || Chinese().Gaps[c.Gaps[0]] == "" {
			t.Errorf("%s\nwant %s, and a translation", got, want)
		}
	}
}

func TestSmallSampleWithMoreErrorsIsInconclusive(t *testing.T) {
	for _, tc := range []struct {
		canary, control Counts
		want            bool
	}{
		{with4xx(55, 8), with4xx(72, 2), true},
		{with4xx(63, 8), with4xx(46, 1), true},
		{with5xx(50, 2), ok(100), true},
		{logging(50, 2), ok(100), true},
		{with4xx(50, 1), ok(100), false},
		{with4xx(50, 3), with4xx(100, 4), false},
	} {
		s := step(slots(1, tc.canary, tc.control), slots(10, ok(1), ok(1)))
		if got := Compare(s).Describe(English(), false); strings.Contains(got, "Errors inconclusive") != tc.want {
			t.Errorf("%s\nwant inconclusive: %t", got, tc.want)
		}
	}
}
