package history

// Claim is what a node said about itself and its cluster.
type Claim struct {
	Node   int   `json:"node"`
	Call   int64 `json:"call"`
	Return int64 `json:"return"`
	// Ready is the answer of /readyz.
	Ready bool `json:"ready"`
	// Up, NotUp and Tolerance are what nacre cluster members shows.
	Up        []int `json:"up,omitempty"`
	NotUp     []int `json:"notUp,omitempty"`
	Tolerance int   `json:"tolerance,omitempty"`
	// Passed means that the check "cluster" had no finding.
	Passed   bool      `json:"passed,omitempty"`
	Findings []Subject `json:"findings,omitempty"`
}

// Subject is a problem that Nacre reports.
type Subject struct {
	// What is the ID of a finding, or the type of a notification.
	What string `json:"what"`
	// Node is 0 for the whole cluster.
	Node int `json:"node,omitempty"`
}

// Outage is the type of the notification that writes are refused.
const Outage = "cluster.outage"

// WrongClock is the ID of the finding about a node's clock.
const WrongClock = "clock-skew"

// Alarm is a notification that a problem has begun.
type Alarm struct {
	Subject
	At int64 `json:"at"`
}

// Probe is what a load balancer sees when it checks all nodes at once.
type Probe struct {
	Call   int64 `json:"call"`
	Return int64 `json:"return"`
	// Ready lists the nodes that passed /readyz, and Readable those that passed /readyz?for=reads.
	Ready    []int `json:"ready,omitempty"`
	Readable []int `json:"readable,omitempty"`
}
