package health

import "time"

// The times by which rollouts and incidents judge processes. A rollout with short steps shrinks some of them.
const (
	// CheckInterval is the time between two checks of a process that is watched, and the wait for an answer.
	CheckInterval = 5 * time.Second
	// FailAfter is how long a state must last to count. That includes running on after deregistering: Spring Cloud Alibaba
	// does so for 10 seconds, and Kubernetes allows 30.
	FailAfter = 30 * time.Second
	// ReconnectTime is how long clients get to catch up with a node that has started, or with a change that they missed.
	ReconnectTime = time.Minute
	// StartupTime is how long a process counts as new. It may fail its health check until then.
	StartupTime = 2 * time.Minute
	// FailureWindow is how long failures add up, and how long they are attributed to a change.
	FailureWindow = 5 * time.Minute
	// Backoff is longer than Kubernetes waits between two starts.
	Backoff = 6 * time.Minute
)
