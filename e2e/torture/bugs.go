package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/nemesis"
)

// bug is a defect in the server that a failpoint enables, to check that the torture test detects it.
type bug struct {
	name        string // failpoint that enables the bug
	what        string
	action      string
	nodes       int
	faults      []nemesis.Step
	minDuration time.Duration // minimum duration of the load
	// invariants are the guarantees that the bug breaks. The bug counts as found if the checks report one
	// of them.
	invariants []string
}

// random returns faults whose nodes and durations depend on the seed.
func random(names ...string) (steps []nemesis.Step) {
	for _, name := range names {
		steps = append(steps, nemesis.Step{Name: name})
	}
	return steps
}

// These faults are for three nodes. The first choice is a node's index, or 3 for the leader. The second adds milliseconds.
var (
	leaderKills = slices.Repeat([]nemesis.Step{{Name: "kill", Choices: []int{3, 0}}}, 8)
	longPauses  = []nemesis.Step{
		{Name: "pause", Choices: []int{0, 6900}},
		{Name: "pause", Choices: []int{1, 6900}},
		{Name: "pause", Choices: []int{2, 6900}},
	}
)

var bugs = []bug{
	{"bug/ack-before-fsync", "the log is written without fsync", "error", 1, random("fsync-slow"), 0, []string{"P1"}},
	{"bug/apply-by-time", "changes with an older timestamp than the current one are dropped", "error", 1, random("clock", "clock"), 0, []string{"I1", "I2", "I8"}},
	{"bug/blind-cas", "conditions of writes are not checked", "error", 1, random("pause"), 0, []string{"I2 linearizable"}},
	{"bug/memory-not-changed", "writes do not update the in-memory state", "error%100", 1, random("pause"), 0, []string{"I1", "I2", "I3", "I8"}},
	{"bug/index-without-content", "the database records a journal entry as applied without its changes", "error%50", 1, random("kill", "kill"), 0, []string{"I1", "I2", "I8", "harness"}},
	{"bug/refused-but-done", "a write is rejected as not written, but takes effect", "error%50", 1, random("pause"), 0, []string{"I1", "I8"}},
	{"bug/done-twice", "a change is applied twice", "error%50", 1, random("pause"), 0, []string{"I8"}},
	{"bug/nameless-history", "the history lacks the author of a change", "error%50", 1, random("pause"), 0, []string{"I10"}},
	{"bug/dropped-push", "a listener is not notified of a change", "error%3", 1, random("pause"), 0, []string{"I4"}},
	{"bug/lingering-instance", "instances are not removed when their connection ends", "error%2", 1, random("pause"), 0, []string{"I6"}},
	{"bug/deaf-to-heartbeats", "heartbeats are answered, but not recorded", "error", 1, random("clock"), 25 * time.Second, []string{"I5"}},
	{"bug/stale-strong-read", "strong reads return the local in-memory state", "error", 3, random("pair", "partition"), 0, []string{"I2 linearizable", "I9"}},
	{"bug/lease-read", "a leader does not confirm its leadership before a strong read", "error", 3, random("partition", "blackhole", "partition", "blackhole"), 0, []string{"I2 linearizable", "I9"}},
	{"bug/retry-in-doubt", "a write with an unknown outcome is retried", "error", 3, leaderKills, 0, []string{"I1", "I2", "I8"}},
	{"bug/snapshot-without-wake", "listeners are not notified of changes from a snapshot", "error", 3, longPauses, 0, []string{"I4"}},
	{"bug/feed-skips-history", "a reader that is behind the node's memory continues at the newest change", "error", 1, random("kill"), 0, []string{"F1"}},
	{"bug/unfenced-owner", "a node removes a client that another node owns by now", "error", 3, random("kill", "kill", "kill"), 25 * time.Second, []string{"I5"}},
	{"bug/dropped-update", "a subscriber is not notified of a change", "error%3", 1, random("pause"), 0, []string{"I6"}},
	{"bug/up-if-responding", "a node that stores nothing counts as up", "error", 3, random("folder-lost"), 0, []string{"S1"}},
	{"bug/blind-to-stalls", "stalls are not noticed", "error", 3, random("stall"), 0, []string{"S1"}},
	{"bug/outage-of-one", "one node's trouble is announced as an outage of the cluster", "error", 3, random("folder-lost"), 0, []string{"S3"}},
	{"bug/unstable-forever", "a node that has stalled never counts as stable again", "error", 3, random("stall"), 75 * time.Second, []string{"S2"}},
}

// attempts is the maximum number of episodes for each bug. Some bugs only have an effect if several events
// coincide.
const attempts = 6

// points returns the failpoints to set on all nodes.
func (b *bug) points() string { return b.name + "=" + b.action + "," + smallLog }

// findBugs runs episodes with each selected bug until the checks detect it. It returns the exit code.
func (o *options) findBugs(namespaces bool) int {
	missed := 0
	var table strings.Builder
	for _, b := range o.applicableBugs() {
		if o.bugs != "all" && !strings.Contains(","+o.bugs+",", ","+b.name+",") {
			continue
		}
		line := "NOT FOUND"
		for attempt := range uint64(attempts) {
			opts := *o
			opts.nodes, opts.duration = b.nodes, max(o.duration, b.minDuration)
			e := &episode{options: &opts, namespaces: namespaces, seed: o.seeds[0] + attempt, bug: b.name, points: b.points(), faults: b.faults}
			r := e.run()
			if r.err != nil || r.void != "" {
				line = fmt.Sprintf("NOT FOUND: %v %s", r.err, r.void)
				continue
			}
			if !o.keep {
				_ = os.RemoveAll(filepath.Dir(r.file))
			}
			if v := b.found(r); v != "" {
				line = fmt.Sprintf("found by seed %d: %.160s", e.seed, v)
				break
			}
		}
		if strings.HasPrefix(line, "NOT") {
			missed++
		}
		fmt.Fprintf(&table, "%-26s %s\n", b.name, line)
		fmt.Printf("%-26s %s\n", b.name, line)
	}
	fmt.Printf("\nknown bugs:\n%s", table.String())
	if missed > 0 {
		return 1
	}
	return 0
}

// found returns the first violation of one of b.invariants, or "" if there is none.
func (b *bug) found(r outcome) string {
	for _, v := range r.result.Violations {
		for _, name := range b.invariants {
			if strings.HasPrefix(v.Invariant, name) {
				return v.String()
			}
		}
	}
	return ""
}
