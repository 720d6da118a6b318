package clusterquery

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// Node is the state of a node as reported by itself.
type Node struct {
	ID       string `json:"id"`
	HTTPAddr string `json:"httpAddr"`
	GRPCAddr string `json:"grpcAddr"`
	Version  string `json:"version"`
	// StartedMs and NowMs are times of the node's own clock, in ms since 1970.
	StartedMs int64 `json:"startedMs"`
	NowMs     int64 `json:"nowMs"`
	// NotReady says why the node is not ready. It is "" if the node is ready.
	NotReady string `json:"notReady,omitempty"`
	// ReadOnly means that it serves reads and discovery all the same.
	ReadOnly bool `json:"readOnly,omitempty"`
	// RefusesReads means that it serves no configurations. It overrides ReadOnly.
	RefusesReads bool `json:"refusesReads,omitempty"`
	// Removed means that the node knows that it was removed from the cluster.
	Removed bool `json:"removed,omitempty"`
	// Stalls is how often an unstable node stalled in the last minute. It is 0 for a stable node.
	Stalls int `json:"stalls,omitempty"`
	// Leader is set if the node is the leader. LeaderID is the ID of the leader that the node knows, or "".
	// State is the node's own raft state.
	Leader   bool   `json:"leader"`
	LeaderID string `json:"leaderId,omitempty"`
	State    string `json:"state"`
	// Database is the name of the MySQL database, or "" with embedded storage. DatabaseDown says why the database
	// is unavailable, or is "" if it is available. DatabaseSinceMs is when its availability last changed.
	Database        string `json:"database,omitempty"`
	DatabaseDown    string `json:"databaseDown,omitempty"`
	DatabaseSinceMs int64  `json:"databaseSinceMs,omitempty"`
	// Term and the indexes are raft values. WrittenIndex is the last index written to the database.
	Term          uint64 `json:"term"`
	CommitIndex   uint64 `json:"commitIndex"`
	AppliedIndex  uint64 `json:"appliedIndex"`
	WrittenIndex  uint64 `json:"writtenIndex"`
	LastLog       uint64 `json:"lastLog"`
	SnapshotIndex uint64 `json:"snapshotIndex"`
	// SnapshotMs is when the last snapshot was taken, in ms since 1970; 0 if unknown.
	SnapshotMs int64 `json:"snapshotMs,omitempty"`
	// Fsyncs is the number of journal fsyncs since the start. FsyncP99 is the 99th percentile of recent fsync
	// durations in ms; 0 if there were none.
	Fsyncs   uint64  `json:"fsyncs"`
	FsyncP99 float64 `json:"fsyncP99"`
	// FsyncMedian is the usual duration of recent fsyncs in ms; 0 if there were too few.
	FsyncMedian float64 `json:"fsyncMedian,omitempty"`
	// RSS, DiskFree, DiskTotal, LogBytes and ImageBytes are in bytes; 0 if unknown.
	RSS        uint64 `json:"rss"`
	DiskFree   uint64 `json:"diskFree"`
	DiskTotal  uint64 `json:"diskTotal"`
	LogBytes   uint64 `json:"logBytes"`
	ImageBytes uint64 `json:"imageBytes"`
	// Commands is the number of writes since the start.
	Commands uint64 `json:"commands"`
	// Voters are the IDs of the voting raft members known to the node. Servers is the leader's view of the members;
	// only the leader sets it.
	Voters  []string      `json:"voters,omitempty"`
	Servers []ServerState `json:"servers,omitempty"`

	Configs  int64            `json:"configs"`
	Revision uint64           `json:"revision"`
	Clients  delivery.Summary `json:"clients"`
	Sums     config.Sums      `json:"sums"`
	// CertUntilMs is when the TLS certificate expires, in ms since 1970; 0 if there is none. CertDue means that
	// the certificate should have been renewed by now. CertProblem is the reason if a new certificate can't be
	// loaded.
	CertUntilMs int64  `json:"certUntilMs,omitempty"`
	CertDue     bool   `json:"certDue,omitempty"`
	CertProblem string `json:"certProblem,omitempty"`
	// Hold describes the silent instances that the node keeps listed.
	Hold naming.HoldState `json:"hold,omitzero"`
	// Reaches are the results of the node's last connection checks to the other nodes.
	Reaches []Reach `json:"reaches,omitempty"`
	// Findings are the results of the node's own checks. Passed has the text for each of them if no node has a finding.
	// LocalNode sets neither.
	Findings []finding.Finding `json:"findings,omitempty"`
	Passed   []finding.Passed  `json:"passed,omitempty"`
}

// ServerState is a member of the raft group as seen by the leader.
type ServerState struct {
	ID    string `json:"id"`
	Voter bool   `json:"voter"`
	// Match is the last journal index that the member is known to have. ContactMs is the time since its last
	// response, or -1 if there was none.
	Match     uint64 `json:"match"`
	ContactMs int64  `json:"contactMs"`
}

// Reach is the result of a node's connection checks to another node.
type Reach struct {
	ID string `json:"id"`
	OK bool   `json:"ok"`
	// Micros is the response time in µs.
	Micros int64 `json:"micros,omitempty"`
	// MedianMicros is the median of the last medianChecks responses, 0 if there were fewer or OK is false.
	MedianMicros int64 `json:"medianMicros,omitempty"`
	// SinceMs is when OK last changed, in ms since 1970.
	SinceMs int64 `json:"sinceMs"`
	// Stalls is Node.Stalls of the other node. It is kept for a few seconds while that node is silent.
	Stalls int `json:"stalls,omitempty"`
	// Timed means that the other node has answered with its time. That node's clock is then at least AheadMs ahead of
	// this node's clock, or behind it if AheadMs is negative.
	Timed   bool  `json:"timed,omitempty"`
	AheadMs int64 `json:"aheadMs,omitempty"`
}

// pong is the response to a ping.
type pong struct {
	Stalls int   `json:"stalls,omitempty"`
	NowMs  int64 `json:"nowMs,omitempty"`
}

const medianChecks = 15

// ReachOf returns the result of the node's checks of another node.
func (n *Node) ReachOf(id string) (_ Reach, known bool) {
	for _, r := range n.Reaches {
		if r.ID == id {
			return r, true
		}
	}
	return Reach{}, false
}

// LocalNode returns the state of this node.
func (n *Nodes) LocalNode() Node {
	x := n.cfg.Node()
	x.NowMs = clock.Millis(n.cfg.Clock)
	if n.cfg.Ledger != nil {
		x.Clients = n.cfg.Ledger.Summary()
	}
	if n.cfg.Sums != nil {
		x.Sums = n.cfg.Sums()
	}
	x.Reaches = n.reach.list()
	x.Stalls = n.stalls.count()
	return x
}

func (n *Nodes) checkedNode(context.Context, empty) (Node, error) {
	x := n.LocalNode()
	if n.cfg.Check != nil {
		x.Findings, x.Passed = n.cfg.Check()
	}
	return x, nil
}

// Reaches returns the results of this node's last connection checks to the other nodes.
func (n *Nodes) Reaches() []Reach { return n.reach.list() }

// reachInterval is how often a node checks whether it can reach the others. It is also the timeout of a check.
const reachInterval = time.Second

// reachability tracks which nodes this one can reach.
type reachability struct {
	mu  sync.Mutex
	now map[string]Reach
	// recent has the last response times of each node in µs.
	recent map[string][]int64
}

func (r *reachability) list() []Reach {
	r.mu.Lock()
	defer r.mu.Unlock()
	var out []Reach
	for _, id := range slices.Sorted(maps.Keys(r.now)) {
		out = append(out, r.now[id])
	}
	return out
}

// pingAll pings every other node.
func (r *reachability) pingAll(ctx context.Context, n *Nodes) {
	others := n.others()
	found := make([]Reach, len(others))
	var all sync.WaitGroup
	slots := make(chan struct{}, maxConcurrentRequests)
	for i, m := range others {
		all.Go(func() {
			slots <- struct{}{}
			defer func() { <-slots }()
			start, sentMs := clock.Mono(), clock.Millis(n.cfg.Clock)
			answer, err := call[pong](ctx, &n.Fanout, m.ID, n.ping.Method, []byte("{}"), reachInterval)
			n.recordPing(m.ID, err)
			found[i] = Reach{ID: m.ID, OK: err == nil, Micros: clock.Mono().Sub(start).Microseconds(), SinceMs: clock.Millis(n.cfg.Clock)}
			found[i].Stalls = answer.Stalls
			if err == nil {
				found[i].Timed = true
				found[i].AheadMs = leastAhead(answer.NowMs, sentMs, clock.Millis(n.cfg.Clock))
			}
		})
	}
	all.Wait()
	if ctx.Err() != nil {
		return
	}
	n.followMajority(found)
	r.mu.Lock()
	defer r.mu.Unlock()
	before, recent := r.now, r.recent
	r.recent = make(map[string][]int64, len(found))
	r.now = make(map[string]Reach, len(found))
	for _, x := range found {
		if b, ok := before[x.ID]; ok && b.OK == x.OK {
			x.SinceMs = b.SinceMs
		}
		if !x.OK && clock.Millis(n.cfg.Clock)-x.SinceMs < stallMemory.Milliseconds() {
			x.Stalls = before[x.ID].Stalls
		}
		times := recent[x.ID]
		if x.OK {
			times = append(times[max(len(times)+1-medianChecks, 0):], x.Micros)
		} else {
			x.Micros = 0
		}
		if x.OK && len(times) == medianChecks {
			x.MedianMicros = slices.Sorted(slices.Values(times))[medianChecks/2]
		}
		r.recent[x.ID] = times
		r.now[x.ID] = x
	}
}

// Run does the background work until ctx ends: it checks connections to the other nodes, compares
// configurations, follows the other nodes' feeds and time series, and balances clients. A standalone node only watches for stalls.
func (n *Nodes) Run(ctx context.Context) error {
	defer n.stash.clear()
	if n.Others == nil {
		n.watchStalls(ctx)
		return nil
	}
	var all sync.WaitGroup
	all.Go(func() { n.watchStalls(ctx) })
	every := func(d time.Duration, do func(context.Context)) {
		all.Go(func() {
			t := time.NewTicker(d)
			defer t.Stop()
			for {
				do(ctx)
				select {
				case <-ctx.Done():
					return
				case <-t.C:
				}
			}
		})
	}
	every(reachInterval, func(ctx context.Context) { n.reach.pingAll(ctx, n) })
	every(compareInterval, n.compare)
	if n.cfg.Series != nil {
		n.loadHistories()
		every(copyInterval, n.CopyHistories)
	}
	if n.cfg.Feed != nil {
		all.Go(func() { n.follow(ctx) })
	}
	if n.cfg.Skew > 0 {
		every(balanceInterval, n.balanceBySkew)
	}
	all.Wait()
	return nil
}
