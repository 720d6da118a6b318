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
	// Open is the number of requests that have begun and not ended. In the difference between two readings, Open is the
	// growth of that number.
	Open int64 `json:"open,omitzero"`
	// Redirects counts the responses with a status of 3xx, except 304. Warnings counts the lines that were logged as warnings.
	Redirects int64 `json:"redirects,omitzero"`
	Warnings  int64 `json:"warnings,omitzero"`
}

// MinRequests is the number of requests that a group of clients must have served for a meaningful comparison. A canary
// with fewer requests can't pass.
const MinRequests = 20

// Plus returns the sum.
func (c Counts) Plus(other Counts) Counts {
	c.Requests += other.Requests
	c.Failed += other.Failed
	c.Errors += other.Errors
	c.ServerErrors += other.ServerErrors
	c.TimeMs += other.TimeMs
	c.Open += other.Open
	c.Redirects += other.Redirects
	c.Warnings += other.Warnings
	return c
}

// Since returns what was counted after an earlier reading, or since a restart. An actuator's counters can't be read at
// once, so the result can be slightly negative.
func (c Counts) Since(earlier Counts) Counts {
	if c.isRestartOf(earlier) {
		return c
	}
	return c.Plus(Counts{
		-earlier.Requests, -earlier.Failed, -earlier.Errors, -earlier.ServerErrors,
		-earlier.TimeMs, -earlier.Open, -earlier.Redirects, -earlier.Warnings,
	})
}

func (c Counts) isRestartOf(earlier Counts) bool {
	return c.Errors < earlier.Errors || earlier.Requests-c.Requests >= MinRequests
}

// IsEnough reports whether there are enough requests for a meaningful comparison.
func (c Counts) IsEnough() bool { return c.Requests >= MinRequests }

// Of returns the counter that a signal is based on, such as the number of 4xx responses for ClientErrors.
func (c Counts) Of(s Signal) int64 {
	switch s {
	case ClientErrors:
		return max(c.Failed-c.ServerErrors, 0)
	case LoggedErrors, KeepsLogging:
		return max(c.Errors, 0)
	case Redirects:
		return max(c.Redirects, 0)
	case LoggedWarnings:
		return max(c.Warnings, 0)
	case Hanging:
		return max(c.Open, 0)
	case Slower:
		return max(c.TimeMs, 0)
	}
	return max(c.ServerErrors, 0)
}

// Rate returns the signal's counter divided by the number of requests. For Slower, the result is the mean response time in
// milliseconds.
func (c Counts) Rate(s Signal) float64 { return float64(c.Of(s)) / c.exposure() }

func (c Counts) exposure() float64 { return float64(max(c.Requests, 1)) }

// Reading is the state of an application's counters. It is immutable.
type Reading struct {
	// Total has the counts since the process started. A rollout sets Recent to the counts of the period just before the
	// process received the change.
	Total  Counts `json:"total,omitzero"`
	Recent Counts `json:"recent,omitzero"`
	Streak Streak `json:"streak,omitzero"`
	// HasOpen means that the process reports its open requests, which Spring Boot 2 doesn't.
	HasOpen bool `json:"-"`
	// Capped means that the process has reached Spring's limit on the number of different URIs in its metrics. Requests
	// to further URIs aren't counted.
	Capped bool `json:"-"`
}

// Streak has the numbers of requests that a process is known to have served since its last 5xx and its last logged error.
type Streak struct {
	No5xx    int64 `json:"no5xx,omitzero"`
	NoErrors int64 `json:"noErrors,omitzero"`
}

func (s Streak) without(signal Signal) int64 {
	if signal == ServerErrors {
		return s.No5xx
	}
	return s.NoErrors
}

// Counter tracks the request and error counters of one instance from one reading to the next. The zero value is ready for
// the first reading.
type Counter struct{ last Reading }

// Read returns the reading for the latest totals.
func (c *Counter) Read(total Counts) *Reading {
	added := total.Since(c.last.Total)
	extend := func(s Signal) int64 {
		if added.Of(s) > 0 {
			return 0
		}
		return min(c.last.Streak.without(s)+added.Requests, total.Requests)
	}
	c.last = Reading{Total: total, Streak: Streak{extend(ServerErrors), extend(LoggedErrors)}}
	return new(c.last)
}
