// Package check finds violations of Nacre's guarantees in a history of the torture test.
//
// Each function checks one guarantee and returns its violations. Tests, and runs of nodes with deliberate
// bugs, show that each function can detect violations.
package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// Violation is a broken guarantee.
type Violation struct {
	Invariant string
	Text      string
}

// String returns the violation as one line.
func (v Violation) String() string { return v.Invariant + ": " + v.Text }

// Limits are the guaranteed times plus a margin for a busy machine with two cores.
type Limits struct {
	// Stale is the maximum staleness of a local read while there is no fault.
	Stale time.Duration
	// Notify is the time limit for every listener to receive the latest value, counted from the last fault or
	// change, whichever is later.
	Notify time.Duration
	// Gap is how long a live instance may be missing from a node's list. During a fault and shortly after it,
	// GapInFault applies instead.
	Gap, GapInFault time.Duration
	// GapHeard is how long an instance may be missing if its heartbeats are answered. It also applies while a
	// single node is down.
	GapHeard time.Duration
	// Relay applies if one node can't connect to another one. It is how long that one may take to fetch its
	// clients, or to get them from a third node. An instance whose heartbeat timeout is shorter may expire meanwhile.
	Relay time.Duration
	// Crashed, Quiet, Orphaned and Beats limit how long an instance may remain visible after its client died.
	// Crashed applies if the connection was closed, and Quiet if it stays open but idle. Orphaned applies if the
	// client's node died at the same time. Beats applies to instances that use heartbeats instead of a connection.
	Crashed, Quiet, Orphaned, Beats time.Duration
	// Settle is how long after a fault the cluster still counts as disturbed.
	Settle time.Duration
	// Recovery is how long recovery may take once a fault is repaired. After that, all nodes must be ready, accept
	// writes and be voters, and there must be no other voters.
	Recovery time.Duration
	// Pause is the maximum time without an acknowledged write while a majority of the nodes runs.
	Pause time.Duration
	// Refuse is how long a node without a majority may take to reject a write.
	Refuse time.Duration
	// Grace is how long after a node loses quorum the Refuse limit starts to apply. The delay is needed because a
	// leader waits for writes in progress.
	Grace time.Duration
	// Untrue is how long a status may contradict the faults. Unstable is how long a node may count as unstable
	// after its last stall.
	Untrue, Unstable time.Duration
	// Unreadable is how long all nodes may fail the check for reads. Green is how long a node may stay ready while
	// its writes fail.
	Unreadable, Green time.Duration
	// Search is the timeout for the linearizability check of one key.
	Search time.Duration
}

// Default holds the default limits for a run. They are longer than the guaranteed times. The report contains the
// measured times.
var Default = Limits{
	Stale: 3 * time.Second, Notify: 8 * time.Second, Gap: 2 * time.Second, GapInFault: 6 * time.Second, GapHeard: 400 * time.Millisecond, Relay: 8 * time.Second,
	Crashed: 5 * time.Second, Quiet: 18 * time.Second, Orphaned: 30 * time.Second, Beats: 36 * time.Second,
	Settle: 5 * time.Second, Recovery: 9 * time.Second, Pause: 6 * time.Second, Refuse: 5 * time.Second, Grace: 3 * time.Second, Search: 60 * time.Second,
	Untrue: 15 * time.Second, Unstable: 30 * time.Second, Unreadable: time.Second, Green: 30 * time.Second,
}

// withDatabase returns the limits for nodes that share a database. A node that loses its database rejects new
// writes immediately, and fails in-flight writes within 3 s.
func (l Limits) withDatabase() Limits {
	l.Refuse, l.Grace = 4*time.Second, 0
	return l
}

// Result contains the findings of all checks.
type Result struct {
	Violations []Violation
	// Undecided lists the keys whose linearizability check timed out.
	Undecided []string
	// Checked is the number of operations in the linearizability checks.
	Checked int
	// Stalest is the highest staleness of a local read while there was no fault.
	Stalest time.Duration
	// Paused is the longest time without an acknowledged write.
	Paused time.Duration
}

// rule is an invariant of the cluster: its name, and a function that finds its violations in the recorded history.
type rule struct {
	name string
	find func(*indexedHistory) []string
}

// safetyRules are the invariants that a correct cluster satisfies however slow the machine is. Linearizability is such an
// invariant too, but the function `registers` checks it separately.
var safetyRules = []rule{
	{"I1 no lost writes", lostWrites},
	{"I2 total order of changes", order},
	{"I3 monotonic reads", monotonic},
	{"I3 read your writes", ownWrites},
	{"I4 listener notifications", listeners},
	{"I4 no step backwards", stepsBackwards},
	{"I6 subscriber notifications", subscribers},
	{"I7 all nodes converge", converged},
	{"I8 complete history", completeHistory},
	{"I10 authors in the history", historyAuthors},
	{"I9 no acknowledgement without a quorum", minority},
	{"P1 durable before acknowledged", durable},
	{"F1 the feed equals the history", feedEqualsHistory},
	{"F2 one position for each change", feedPositions},
	{"F3 no gap without a loss", feedGaps},
	{"F4 mirrors equal the server", mirrors},
	{"F5 the webhook equals the history", webhookEqualsHistory},
}

// timedRules depend on elapsed time, so a correct cluster can break them on a slow or busy machine.
var timedRules = []rule{
	{"I3 bounded staleness", stale},
	{"I4 timely notifications", lateListeners},
	{"I5 live instances are listed", live},
	{"I6 dead instances expire", dead},
	{"P5 timely rejection", refused},
	{"P5 writes resume", writesResume},
	{"P5 full recovery", fullRecovery},
	{"S1 green statuses are true", untrueGreen},
	{"S2 no false alarms", falseAlarms},
	{"S3 no false notifications", falseNotifications},
	{"S4 some node serves reads", noReadableNode},
	{"S5 failing writes are reported", greenWithoutWrites},
}

// eventualRules check which instances are listed at the end of a test run. They replace the timed rules about instances
// if history.Run.SafetyOnly is set. Other runs can't use them, because those runs don't wait until the instances of all
// dead clients have expired.
var eventualRules = []rule{
	{"I5 live instances are listed in the end", missingInTheEnd},
	{"I6 dead instances expire in the end", listedInTheEnd},
}

// TimedRules returns the names of the rules that are not judged if history.Run.SafetyOnly is set.
func TimedRules() (names []string) {
	for _, r := range timedRules {
		names = append(names, r.name)
	}
	return names
}

// Run runs the checks. It leaves out those that depend on elapsed time if h.Run.SafetyOnly is set.
func Run(h *history.History, l Limits) *Result {
	if h.Run.Storage != "" {
		l = l.withDatabase()
	}
	b := newBook(h, l)
	r := &Result{}
	for _, x := range h.Broken {
		r.Violations = append(r.Violations, Violation{"harness", x.What})
	}
	rules := slices.Concat(safetyRules, timedRules)
	if h.Run.SafetyOnly {
		rules = slices.Concat(safetyRules, eventualRules)
	}
	for _, c := range rules {
		for _, text := range first(c.find(b), 5) {
			r.Violations = append(r.Violations, Violation{c.name, text})
		}
	}
	registers(b, r)
	r.Stalest, r.Paused = b.stalest, b.paused
	return r
}

// first returns the first n texts, and a line with the number of omitted ones.
func first(texts []string, n int) []string {
	if len(texts) <= n {
		return texts
	}
	return append(slices.Clone(texts[:n]), fmt.Sprintf("and %d more", len(texts)-n))
}

// indexedHistory is a history with indexes for the checks.
type indexedHistory struct {
	*history.History
	limits Limits
	end    int64 // when the last operation ended
	// revision maps each value to its revision, if that is known. Values are unique.
	revision map[string]uint64
	value    map[string]string // MD5 → value, of all values that clients sent
	sent     map[string]bool
	stalest  time.Duration
	paused   time.Duration
}

func newBook(h *history.History, l Limits) *indexedHistory {
	b := &indexedHistory{History: h, limits: l, revision: map[string]uint64{}, value: map[string]string{}, sent: map[string]bool{}}
	for _, o := range h.Ops {
		b.end = max(b.end, o.Return)
		if o.Value == "" {
			continue
		}
		if o.Writes() {
			b.sent[o.Key+"\x00"+o.Value] = true
			b.value[history.MD5(o.Value)] = o.Value
		}
		if o.Outcome == history.OK && o.Revision > 0 {
			b.revision[o.Value] = o.Revision
		}
	}
	for _, p := range h.Pasts {
		for _, v := range p.Versions {
			if value := b.value[v.MD5]; value != "" && v.Op != "D" && b.revision[value] == 0 {
				b.revision[value] = v.Revision
			}
		}
	}
	return b
}

// disturbed reports whether the cluster was disturbed at any time between `begin` and `end`. A disturbance lasts
// from the start of a fault until limits.Settle after its end. If nodes are given, only faults on these nodes
// count.
func (b *indexedHistory) disturbed(begin, end int64, nodes ...int) bool {
	return slices.ContainsFunc(b.Faults, func(f *history.Fault) bool {
		return f.Begin <= end && begin <= f.End+int64(b.limits.Settle) &&
			(len(nodes) == 0 || slices.ContainsFunc(nodes, func(n int) bool { return slices.Contains(f.Nodes, n) }))
	})
}

// lastFault returns the latest end time of the faults that had begun by the given time.
func (b *indexedHistory) lastFault(at int64) int64 {
	var end int64
	for _, f := range b.Faults {
		if f.Begin <= at {
			end = max(end, f.End)
		}
	}
	return end
}

// at formats a time of the run.
func at(t int64) string { return fmt.Sprintf("%.3f s", float64(t)/1e9) }

func describe(o *history.Op) string {
	s := fmt.Sprintf("client %d's %s of %s on node %d (%s to %s)", o.Client, o.Kind, o.Key, o.Node, at(o.Call), at(o.Return))
	if o.Value != "" {
		s += " value " + o.Value
	}
	if o.Revision > 0 {
		s += fmt.Sprintf(" revision %d", o.Revision)
	}
	return s
}
