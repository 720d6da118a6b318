package app

import (
	"cmp"
	"context"
	"time"

	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
)

// Tuning has the options that only tests and the demo set. Zero values select what a real server uses.
type Tuning struct {
	Timeouts Timeouts

	// ReadyTimeout is how long the server waits for the journal before it serves requests. After that, a node
	// without a leader serves the data it has. Default 10 s.
	ReadyTimeout time.Duration
	// NotifyInterval is the interval between checks of conditions for notifications. Default 5 s.
	NotifyInterval time.Duration
	// OutageDelay is how long writes must be refused before that is reported as an outage. Default 15 s.
	OutageDelay time.Duration
	// ActivityInterval is the interval between batches of incidents and events. Default 10 s.
	ActivityInterval time.Duration
	// IncidentDelay is how long instances must fail before an incident opens; see incidents.RecorderConfig.
	IncidentDelay time.Duration
	// RedirectInterval is how often a partitioned node disconnects new clients. Default 30 s.
	RedirectInterval time.Duration
	// SnapshotEntries is the number of new journal entries that cause a snapshot. Default: see consensus.Config.
	SnapshotEntries uint64
	// PasswordCost is the bcrypt cost of new password hashes.
	PasswordCost int

	// Backfill, if set, runs before the server takes its first sample for the charts. It must return when its context ends.
	Backfill func(context.Context, series.Backfill)
	// A request on Record makes the server store incidents and events at once.
	Record <-chan chan<- error
	// Fatal ends the process after a failure that leaves the state on disk unknown. Default: log the error and
	// exit with status 1.
	Fatal func(error)
	// Trimmed, if not nil, is called after each attempt to trim the history. The first attempt happens right after
	// startup.
	Trimmed func()
	// Sampled, if not nil, is called after the server has sampled the service registry for incidents once. The server then
	// stops sampling by itself, so that a test can take each further sample through Recorder.
	Sampled func()
}

// Timeouts lengthens the timeouts that a busy machine can exceed although nothing has failed. A new timeout of that kind
// takes its minimum from one of these fields.
type Timeouts struct {
	// Write is how long a write waits for raft to accept it, and how long for its confirmation or for the database. Reads
	// wait as long for the confirmation that the node is up to date. Default: see consensus.Config, and the packages follow
	// and serving.
	Write time.Duration
	// Part is the minimum time that a page or an API response waits for optional data, such as the results of other nodes.
	Part time.Duration
	// Call is the minimum time that other nodes get to answer.
	Call time.Duration
	// Election is how long nodes wait for each other before an election. Default: see consensus.Config.HeartbeatTimeout.
	Election time.Duration
	// Silence is the minimum time before a silent member counts as suspicious or down.
	Silence time.Duration
	// Stall is how long the process must not run to count as stalled. Default 1 s.
	Stall time.Duration
	// HandOver is the minimum time that a starting server waits for open requests before it hands its ports to the real servers.
	HandOver time.Duration
	// BeatGrace is extra time before an instance without heartbeats expires. It applies only to instances that use the
	// default heartbeat timeouts.
	BeatGrace time.Duration
}

// withDefaults fills in the values that package app uses itself. Other packages have their own defaults.
func (t Tuning) withDefaults() Tuning {
	t.ReadyTimeout = cmp.Or(t.ReadyTimeout, 10*time.Second)
	t.NotifyInterval = cmp.Or(t.NotifyInterval, 5*time.Second)
	t.OutageDelay = cmp.Or(t.OutageDelay, 15*time.Second)
	return t
}
