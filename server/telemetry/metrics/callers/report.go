package callers

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// Period is a time range. Its ends are ages, so that nodes with different clocks agree on it.
type Period struct {
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
}

// Query selects requests.
type Query struct {
	Period
	// Operation limits the applications to those that used it, "" for all.
	Operation string `json:"operation,omitzero"`
	// ByErrors ranks by errors instead of requests.
	ByErrors bool `json:"byErrors,omitzero"`
}

// Row is an application or an operation. The name of an operation is "" if it is unknown.
type Row struct {
	Name string `json:"n"`
	Counts
}

// Report has the requests of a period. Its lists are ranked, and have no row without what they are ranked by.
type Report struct {
	// Period is what was counted: whole slots, and nothing before the node started. It is zero if that is nothing.
	Period
	Apps       []Row `json:"apps"`
	Operations []Row `json:"operations"`
}

// maxApps limits the applications that a Report names. The others count for Others.
const maxApps = 200

// Read returns the requests in the slots that overlap a period.
func (c *Counter) Read(q Query) Report {
	now := clock.Mono()
	c.mu.Lock()
	slots := append(slices.Clone(c.slots), c.current(now))
	c.mu.Unlock()
	var r Report
	apps, operations := make(sums), make(sums)
	for _, s := range slots {
		from, to := now.Sub(s.from), now.Sub(s.to)
		if to >= q.From || from <= q.To {
			continue
		}
		r.Period = Period{max(r.From, from), to}
		for _, x := range s.entries {
			operation := x.Operation()
			operations.add(Row{operation, x.Counts})
			if q.Operation == "" || q.Operation == operation {
				apps.add(Row{x.App, x.Counts})
			}
		}
	}
	r.Apps, r.Operations = apps.ranked(q), operations.ranked(q)
	if len(r.Apps) > maxApps {
		var rest Counts
		for _, x := range r.Apps[maxApps:] {
			delete(apps, x.Name)
			rest = rest.plus(x.Counts)
		}
		apps.add(Row{Others, rest})
		r.Apps = apps.ranked(q)
	}
	return r
}

// current returns what hasn't been collected yet. The caller holds c.mu.
func (c *Counter) current(now time.Time) slot {
	s := slot{from: c.collectedAt, to: now}
	add := func(x *cell) {
		s.entries = append(s.entries, entry{&x.Call, Counts{x.requests.Load(), x.errors.Load()}})
	}
	add(&c.overflow)
	for i := range c.cells {
		if x := c.cells[i].Load(); x != nil {
			add(x)
		}
	}
	return s
}

// Merge adds up the reports of several nodes. The period of the result includes all of theirs.
func Merge(q Query, reports []Report) (all Report) {
	apps, operations := make(sums), make(sums)
	for _, r := range reports {
		if r.Period == (Period{}) {
			continue
		}
		if all.Period == (Period{}) {
			all.Period = r.Period
		}
		all.Period = Period{max(all.From, r.From), min(all.To, r.To)}
		apps.add(r.Apps...)
		operations.add(r.Operations...)
	}
	all.Apps, all.Operations = apps.ranked(q), operations.ranked(q)
	return all
}

// Measure returns the number by which the query ranks.
func (q Query) Measure(n Counts) uint64 {
	if q.ByErrors {
		return n.Errors
	}
	return n.Requests
}

// sums has counts by name.
type sums map[string]Counts

func (s sums) add(rows ...Row) {
	for _, x := range rows {
		s[x.Name] = s[x.Name].plus(x.Counts)
	}
}

// ranked returns the largest first, and Others last.
func (s sums) ranked(q Query) (rows []Row) {
	for _, name := range slices.Sorted(maps.Keys(s)) {
		if name != Others && q.Measure(s[name]) > 0 {
			rows = append(rows, Row{name, s[name]})
		}
	}
	slices.SortStableFunc(rows, func(a, b Row) int { return cmp.Compare(q.Measure(b.Counts), q.Measure(a.Counts)) })
	if q.Measure(s[Others]) > 0 {
		rows = append(rows, Row{Others, s[Others]})
	}
	return rows
}
