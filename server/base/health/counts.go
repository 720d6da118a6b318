package health

import "math"

// Counts is what an application has counted itself. Requests to its actuator are left out.
type Counts struct {
	Requests int64 `json:"requests,omitzero"`
	// Failed counts the responses with a status of 400 or more, and Errors the lines that were logged as errors.
	Failed int64 `json:"failed,omitzero"`
	Errors int64 `json:"errors,omitzero"`
}

const (
	// MinRequests is the fewest requests from which a share is calculated.
	MinRequests = 20
	// usualRequests is the size of the window of Reading.Recent.
	usualRequests = 100
	// margin is how far a share must rise to matter.
	margin = 0.05
	// minScore is the z-score of a rise that happens by chance once in 2,000 comparisons.
	minScore = 3.3
)

// Plus returns the sum.
func (c Counts) Plus(other Counts) Counts {
	return Counts{c.Requests + other.Requests, c.Failed + other.Failed, c.Errors + other.Errors}
}

// Since returns what was counted after an earlier reading, or since a restart. An actuator's counters can't be read at
// once, so the result can be slightly negative.
func (c Counts) Since(earlier Counts) Counts {
	restarted := c.Errors < earlier.Errors || earlier.Requests-c.Requests >= MinRequests
	if restarted {
		return c
	}
	return Counts{c.Requests - earlier.Requests, c.Failed - earlier.Failed, c.Errors - earlier.Errors}
}

// IsEnough reports whether there are enough requests for a comparison.
func (c Counts) IsEnough() bool { return c.Requests >= MinRequests }

// FailedShare returns the share of failed responses, from 0 to 1.
func (c Counts) FailedShare() float64 { return c.share(c.Failed) }

// ErrorShare returns the logged errors per request, from 0 to 1.
func (c Counts) ErrorShare() float64 { return c.share(c.Errors) }

func (c Counts) share(n int64) float64 {
	return min(max(float64(n)/float64(max(c.Requests, 1)), 0), 1)
}

// Compare returns Up if neither share is notably higher than usual, and Down if one is and that is no coincidence.
// Otherwise, as with too few requests, it returns Unusable.
func (c Counts) Compare(usual Counts) Answer {
	if !c.IsEnough() || !usual.IsEnough() {
		return Unusable
	}
	answer := Up
	n, m := float64(c.Requests), float64(usual.Requests)
	for _, share := range []func(Counts) float64{Counts.FailedShare, Counts.ErrorShare} {
		rise := share(c) - share(usual)
		if rise < margin {
			continue
		}
		pooled := (share(c)*n + share(usual)*m) / (n + m)
		deviation := math.Sqrt(pooled * (1 - pooled) * (1/n + 1/m))
		if rise >= minScore*deviation {
			return Down
		}
		answer = Unusable
	}
	return answer
}

// Window sums the latest counts. The zero value is empty.
type Window struct{ older, newer Counts }

// Add returns the latest counts: those of at least `size` requests, if there were as many.
func (w *Window) Add(c Counts, size int64) Counts {
	w.newer = w.newer.Plus(c)
	if w.newer.Requests >= size {
		*w = Window{older: w.newer}
	}
	return w.older.Plus(w.newer)
}

// Reading is the state of an application's counters. It is immutable.
type Reading struct {
	// Total is counted since the process started. Recent is its latest part, as far as earlier readings tell.
	Total, Recent Counts
}

// Counter follows the counters of one instance. The zero value has read nothing.
type Counter struct {
	total  Counts
	window Window
}

// Read returns the reading for the latest totals.
func (c *Counter) Read(total Counts) *Reading {
	added := total.Since(c.total)
	c.total = total
	recent := c.window.Add(added, usualRequests)
	if recent.IsEnough() && added.IsEnough() && recent.Compare(added) != Up { // a trouble that has ended is not usual
		c.window = Window{}
		recent = c.window.Add(added, usualRequests)
	}
	return &Reading{Total: total, Recent: recent}
}
