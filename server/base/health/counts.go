package health

// Counts is what an application has counted itself. Requests to its actuator are left out.
type Counts struct {
	Requests int64 `json:"requests,omitzero"`
	// Failed counts the responses with a status of 400 or more, and Errors the lines that were logged as errors.
	Failed int64 `json:"failed,omitzero"`
	Errors int64 `json:"errors,omitzero"`
	// ServerErrors is the part of Failed with a status of 500 or more.
	ServerErrors int64 `json:"serverErrors,omitzero"`
	// TimeMs is the sum of the response times.
	TimeMs int64 `json:"timeMs,omitzero"`
}

// MinRequests is the fewest requests that test anything.
const MinRequests = 20

// Plus returns the sum.
func (c Counts) Plus(other Counts) Counts {
	c.Requests += other.Requests
	c.Failed += other.Failed
	c.Errors += other.Errors
	c.ServerErrors += other.ServerErrors
	c.TimeMs += other.TimeMs
	return c
}

// Since returns what was counted after an earlier reading, or since a restart. An actuator's counters can't be read at
// once, so the result can be slightly negative.
func (c Counts) Since(earlier Counts) Counts {
	if c.isRestartOf(earlier) {
		return c
	}
	return c.Plus(Counts{-earlier.Requests, -earlier.Failed, -earlier.Errors, -earlier.ServerErrors, -earlier.TimeMs})
}

func (c Counts) isRestartOf(earlier Counts) bool {
	return c.Errors < earlier.Errors || earlier.Requests-c.Requests >= MinRequests
}

// IsEnough reports whether there are enough requests for a test.
func (c Counts) IsEnough() bool { return c.Requests >= MinRequests }

// Of returns the count behind a signal.
func (c Counts) Of(s Signal) int64 {
	switch s {
	case ClientErrors:
		return max(c.Failed-c.ServerErrors, 0)
	case LoggedErrors, KeepsLogging:
		return max(c.Errors, 0)
	case Slower:
		return max(c.TimeMs, 0)
	}
	return max(c.ServerErrors, 0)
}

// Rate returns the count behind a signal per request. For Slower, that is the mean response time in milliseconds.
func (c Counts) Rate(s Signal) float64 { return float64(c.Of(s)) / c.exposure() }

func (c Counts) exposure() float64 { return float64(max(c.Requests, 1)) }

// Reading is the state of an application's counters. It is immutable.
type Reading struct {
	// Total is counted since the process started, and Recent since its last trouble ended, as far as earlier readings tell.
	Total  Counts `json:"total,omitzero"`
	Recent Counts `json:"recent,omitzero"`
}

// Counter follows the counters of one instance. The zero value has read nothing.
type Counter struct{ last Reading }

// Read returns the reading for the latest totals.
func (c *Counter) Read(total Counts) *Reading {
	added := total.Since(c.last.Total)
	if total.isRestartOf(c.last.Total) || hasEnded(c.last.Recent, added) {
		c.last.Recent = Counts{}
	}
	c.last = Reading{Total: total, Recent: c.last.Recent.Plus(added)}
	return new(c.last)
}

// hasEnded reports whether earlier counts had a trouble that the later ones don't.
func hasEnded(earlier, later Counts) bool {
	for _, s := range measured {
		if later.IsEnough() && s.exceeds(earlier, later) && s.chance(earlier, later, 1) <= certain {
			return true
		}
	}
	return false
}
