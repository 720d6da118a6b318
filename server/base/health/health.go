// Package health judges the processes of applications. Rollouts, incidents and the console all use Judge; they differ only
// in how long a state must last, and in how many processes must have it.
package health

// State is the health of a process at one moment.
type State uint8

// The states.
const (
	Unknown State = iota
	// Healthy means that the process runs, and that none of its checks fails. It may have no checks; see Checks.Passed.
	Healthy
	Failing
	// Left means that it was stopped or taken out of service on purpose.
	Left
	FailedStart
)

// Registration is the state of a process in the service registry.
type Registration uint8

// The registrations. Of several at one address, the highest counts.
const (
	// Unregistered is for a process that only reads configurations.
	Unregistered Registration = iota
	// Lost means that the instance was removed without deregistering.
	Lost
	Deregistered
	// Disabled means that the application took the instance offline, and Drained that an operator did.
	Disabled
	Drained
	Serving
	// Held means that the instance is silent, and stays listed because the network may be at fault.
	Held
	Unhealthy
)

// IsOnline reports whether the instance is listed and meant to take calls.
func (r Registration) IsOnline() bool { return r >= Serving }

// Answer is the result of a check. Records of rollouts store it.
type Answer string

// The answers.
const (
	NotAsked Answer = ""
	Up       Answer = "up"
	Down     Answer = "down"
	// Silent is a timeout or a refused connection.
	Silent Answer = "silent"
	// Unusable says nothing about health: a 404, a login page, or a query without a series for the instance.
	Unusable Answer = "unusable"
)

// Checks has the answers of an application's health endpoint and of the Prometheus query.
type Checks struct {
	Endpoint Answer `json:"endpoint,omitzero"`
	Query    Answer `json:"query,omitzero"`
}

// Passed reports whether a check confirms that the application works.
func (c Checks) Passed() bool { return c.Endpoint == Up || c.Query == Up }

// IsDown reports whether a check fails.
func (c Checks) IsDown() bool { return c.Endpoint == Down || c.Query == Down }

// Learn updates a baseline: a check that passes now is expected to keep passing.
func (c *Checks) Learn(now Checks) {
	if now.Endpoint == Up {
		c.Endpoint = Up
	}
	if now.Query == Up || now.Query == Unusable && c.Query == Down {
		c.Query = now.Query
	}
}

// Signals is what the server knows of a process.
type Signals struct {
	Registration Registration
	// Disconnected means that it no longer subscribes to its configuration.
	Disconnected bool
	// Lingers means that it keeps running long after it has deregistered or disabled its instance.
	Lingers bool
	// Restarts means that it keeps reading its configuration and exiting.
	Restarts bool
	// Baseline has the answers from before the change in question, and Checks the current ones.
	Baseline, Checks Checks
	// Hangs means that the network is not to blame for a Silent endpoint.
	Hangs bool
}

// Judge returns the state of a process.
func Judge(s Signals) State {
	withdrawn := s.Registration == Deregistered || s.Registration == Disabled
	switch {
	case s.Registration == Drained:
		return Left
	case s.Restarts:
		return FailedStart
	case withdrawn && s.Lingers:
		return Failing
	case withdrawn:
		return Left
	case s.Registration == Held:
		return Unknown
	case s.Disconnected, s.Registration == Lost, s.Registration == Unhealthy:
		return Failing
	}
	return s.judgeChecks()
}

// judgeChecks ignores checks that failed before the change. Many applications always report DOWN for an unused dependency.
func (s Signals) judgeChecks() State {
	hadEndpoint := s.Baseline.Endpoint == Up
	switch {
	case hadEndpoint && s.Checks.Endpoint == Down:
		return Failing
	case hadEndpoint && s.Checks.Endpoint == Silent && s.Hangs:
		return Failing
	case s.Checks.Query == Down && s.Baseline.Query != Down:
		return Failing
	case hadEndpoint && s.Checks.Endpoint != Up:
		return Unknown
	case s.Baseline.Query == Up && s.Checks.Query != Up:
		return Unknown
	}
	return Healthy
}
