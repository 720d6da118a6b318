// Package machines injects faults of whole machines: restored snapshots, clones and power cuts.
//
// Some of these faults lose acknowledged writes by their nature, so the rules of package check don't apply. Each fault
// gets a new cluster with few writes, and is judged by what applications and operators can see.
package machines

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/lab"
	"github.com/nacre-server/nacre/e2e/torture/load"
)

// Nodes is the size of the cluster that the faults need.
const Nodes = 3

// These are the names of the rules that a cluster must satisfy during and after a fault. Each reported violation starts
// with one of these names. DESIGN.md in the parent folder explains the rules.
const (
	ruleSameContents  = "M1 same contents or an alarm"
	ruleCloneIsolated = "M2 no change from a clone"
	ruleOriginalWorks = "M3 originals accept writes"
	ruleBootOrder     = "M4 boot order harms no application"
	ruleNoLostWrite   = "M5 one old disk loses no write"
	ruleGap           = "M6 a gap exactly after a loss"
	ruleRecovery      = "recovery"
)

const (
	// recoveryTimeout is how long nodes may take to become ready, to commit a write or to stop.
	recoveryTimeout = 30 * time.Second
	// verdictWait is how long the test waits for a node with doubtful data, such as a restored disk, to become ready or
	// to exit. If the node does neither in that time, the test continues without reporting a violation.
	verdictWait = 12 * time.Second
	// retryInterval is the pause before a failed check or a background action is repeated.
	retryInterval = 250 * time.Millisecond
)

// Fault is a test scenario in which something happens to whole machines, such as a power cut or a restored snapshot.
type Fault struct {
	Name, Description string

	inject func(*episode, context.Context) error
}

// Faults lists all faults.
var Faults = []Fault{
	{"snapshots", "nodes are restored from snapshots of different moments", (*episode).snapshots},
	{"old-disk", "one node is restored from a snapshot while all nodes are shut down", (*episode).oldDisk},
	{"clone-stopped", "a stopped cluster is cloned, and all six machines boot", (*episode).cloneStopped},
	{"clone-running", "a running cluster is cloned, and the clones boot", (*episode).cloneRunning},
	{"power-cut", "the power fails after one node was off, and the nodes boot in each order", (*episode).powerCuts},
}

// Select returns the faults with the comma-separated names, or every fault for "all".
func Select(names string) ([]Fault, error) {
	if names == "all" {
		return Faults, nil
	}
	var selected []Fault
	for name := range strings.SplitSeq(names, ",") {
		i := slices.IndexFunc(Faults, func(f Fault) bool { return f.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("unknown fault of machines %q; see --list", name)
		}
		selected = append(selected, Faults[i])
	}
	return selected, nil
}

// Options configure one episode, which is the run of one fault on a new cluster.
type Options struct {
	// Seed determines the affected nodes, the order of booting and the number of writes.
	Seed uint64
	// SafetyOnly is for slow or busy machines. It extends the time limits so that they only detect hangs. A fault that
	// has several rounds, such as one for each order of booting, runs only its first round.
	SafetyOnly bool
	// Say prints progress messages.
	Say func(format string, args ...any)
}

type episode struct {
	Options

	lab *lab.Lab
	rnd *rand.Rand
	// committed has the last committed content of each configuration. The test numbers its writes and publishes that
	// number as the content, so the seventh write publishes "7".
	committed map[string]string
	writes    int

	mu         sync.Mutex
	violations map[string]error // the first violation of each rule, by the rule's name
}

// Run starts the nodes of the new test cluster l, injects the fault, and returns the first violation of each rule.
func (f Fault) Run(ctx context.Context, l *lab.Lab, o Options) []error {
	e := &episode{Options: o, lab: l, rnd: rand.New(rand.NewPCG(o.Seed, 0)), committed: map[string]string{}, violations: map[string]error{}}
	err := e.bootstrap(ctx)
	if err == nil {
		err = f.inject(e, ctx)
	}
	if err == nil && !e.failed() {
		err = e.awaitNoAlarm(ctx)
	}
	e.judge(ruleRecovery, err)
	violations := make([]error, 0, len(e.violations))
	for _, rule := range slices.Sorted(maps.Keys(e.violations)) {
		violations = append(violations, e.violations[rule])
	}
	return violations
}

// judge records err, unless it is nil, as a violation of the rule.
func (e *episode) judge(rule string, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if err != nil && e.violations[rule] == nil {
		e.violations[rule] = fmt.Errorf("%s, at %s: %w", rule, time.Now().Format(time.TimeOnly), err)
	}
}

func (e *episode) failed() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return len(e.violations) > 0
}

// limit returns the timeout for an operation that must take at most d on an idle machine. The timeout is d itself,
// unless SafetyOnly extends it so that it only detects a hang.
func (e *episode) limit(d time.Duration) time.Duration {
	if e.SafetyOnly {
		return d + load.Hang
	}
	return d
}

// await repeats a check until it passes, for as long as a recovery may take.
func (e *episode) await(check func() error) error { return eventually(e.limit(recoveryTimeout), check) }

// eventually repeats a check until it passes, and returns its last error if that takes longer than d.
func eventually(d time.Duration, check func() error) error {
	for end := time.Now().Add(d); ; time.Sleep(retryInterval) {
		err := check()
		if err == nil || time.Now().After(end) {
			return err
		}
	}
}

// repeat calls f in the background, again and again, until stop is called.
func repeat(ctx context.Context, f func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil {
			f(ctx)
			select {
			case <-ctx.Done():
			case <-time.After(retryInterval):
			}
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// shuffled returns the IDs in an order that the seed determines.
func (e *episode) shuffled(ids []int) []int {
	ids = slices.Clone(ids)
	e.rnd.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	return ids
}
