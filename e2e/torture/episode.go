package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/check"
	"github.com/nacre-server/nacre/e2e/torture/history"
	"github.com/nacre-server/nacre/e2e/torture/lab"
	"github.com/nacre-server/nacre/e2e/torture/load"
	"github.com/nacre-server/nacre/e2e/torture/nemesis"
	"github.com/nacre-server/nacre/server/base/settings"
)

const (
	// minWriteRate is how many writes per second must be acknowledged before the first fault. Otherwise the
	// episode is void.
	minWriteRate = 200
	// warmUp is how long an episode may take to reach minWriteRate.
	warmUp = 15 * time.Second
	// settleTimeout is how long nodes, listeners and subscribers may take to reach the same state after the load has
	// ended. After a restart of all nodes, 10 s of it can pass until the last known instances have expired.
	settleTimeout = 22 * time.Second
)

// episode is one run of a cluster under load, with faults.
type episode struct {
	*options
	namespaces bool
	seed       uint64
	faults     []nemesis.Step
	bug        string
	points     string // failpoints of all nodes
}

// outcome is the result of an episode.
type outcome struct {
	history *history.History
	result  *check.Result
	file    string
	acks    int
	void    string // why the episode is void, or ""
	err     error
}

func (e *episode) say(format string, args ...any) {
	fmt.Printf("seed %d: "+format+"\n", append([]any{e.seed}, args...)...)
}

func (e *episode) names() (out []string) {
	for _, f := range e.faults {
		out = append(out, f.Name)
	}
	return out
}

func (e *episode) run() (o outcome) {
	name := fmt.Sprintf("seed-%d", e.seed)
	if e.bug != "" {
		name += "-" + filepath.Base(e.bug)
	}
	dir := filepath.Join(e.out, name)
	if o.err = errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o755)); o.err != nil {
		return o
	}
	o.file = filepath.Join(dir, "history.jsonl")
	rec, err := history.NewRecorder(o.file)
	if err != nil {
		o.err = err
		return o
	}
	r := history.Run{Seed: e.seed, Nodes: e.nodes, Faults: e.names(), Bug: e.bug, Points: e.points, Seconds: int(e.duration.Seconds()), SafetyOnly: e.safetyOnly}
	r.Readers = load.Readers
	if settings.IsExternal(e.storage) {
		r.Storage = e.storage
	}
	for i := range load.Hot + 20 {
		r.Keys = append(r.Keys, fmt.Sprint("k", i))
	}
	for i := 0; i < 4 && e.naming; i++ {
		r.Services = append(r.Services, fmt.Sprint("s", i))
	}
	rec.Record(history.Entry{Run: &r})
	rnd := rand.New(rand.NewPCG(e.seed, 42))
	o.void, o.err = e.work(dir, rec, &r, rnd)
	o.acks = rec.Acks()
	h, err := rec.Close()
	if o.err == nil {
		o.err = err
	}
	if o.err == nil && o.void == "" {
		o.history, o.result = h, check.Run(h, check.Default)
	}
	return o
}

// work starts nodes and clients, injects the faults and records the final state.
func (e *episode) work(dir string, rec *history.Recorder, r *history.Run, rnd *rand.Rand) (void string, err error) {
	net, err := e.network(rnd)
	if err != nil {
		return "", err
	}
	l, err := lab.New(net, e.nodes, lab.Config{Binary: e.binary, Dir: dir, Storage: e.storage, Small: e.namespaces && nemesis.NeedsSmall(e.names()), Points: e.points})
	if err != nil {
		net.Close()
		return "", err
	}
	defer l.Close()
	for _, id := range l.IDs() {
		if err := l.Node(id).Start(); err != nil {
			return "", err
		}
	}
	n := &nemesis.Nemesis{Lab: l, Rec: rec, Rnd: rnd, Say: e.say, SafetyOnly: e.safetyOnly}
	ctx, cancel := context.WithTimeout(context.Background(), n.Limit(30*time.Second))
	defer cancel()
	for _, id := range l.IDs() {
		if err := l.Node(id).WaitReady(ctx); err != nil {
			return "", err
		}
	}
	first, err := firstPosition(l, n.Limit(settleTimeout))
	if err != nil {
		return "", err
	}
	clients := load.Config{Keys: r.Keys, Services: r.Services, Writers: 10, Adders: 24, Listeners: 2 * e.nodes, Roamers: e.nodes - 1}
	switch {
	case e.safetyOnly:
		clients.SafetyOnly, clients.Adders = true, 2*e.nodes
	case l.Database != nil: // an external database slows writes down, so the same load needs more clients
		clients.Adders = 30
	}
	if e.naming {
		clients.Publishers, clients.Beaters, clients.Watchers = 12, 10, e.nodes
	}
	w := load.Start(l, rec, clients)
	defer w.End()
	w.StartReaders(first)
	n.World = w
	if err := w.ReceiveChanges(); err != nil {
		return "", err
	}
	required := 1
	if !e.safetyOnly {
		required = minWriteRate
		if err := w.ReceiveAlarms(); err != nil {
			return "", err
		}
	}
	rate, ok := waitForLoad(rec, required, n.Limit(warmUp))
	if !ok {
		return fmt.Sprintf("only %d writes/s were acknowledged before the first fault, %d are required", rate, required), nil
	}
	e.say("%d writes/s before the first fault; faults %v", rate, e.names())
	begin := time.Now()
	record := func(problem error) {
		if problem != nil {
			rec.Record(history.Entry{Broken: &history.Broken{What: problem.Error(), At: rec.Now()}})
		}
	}
	for round, f := range e.faults {
		record(w.MakeOtherChanges(context.Background(), round, nemesis.MayRestart(e.faults[round:])))
		n.Do(context.Background(), f)
		time.Sleep(1500 * time.Millisecond)
	}
	time.Sleep(max(0, e.duration-time.Since(begin)))
	w.Pause()
	n.WaitRecovered(context.Background())
	// The readers end first, because their reads make nodes catch up, which would hide a node that doesn't do so itself.
	record(w.EndReaders(context.Background(), n.Limit(settleTimeout)))
	if l.Database != nil {
		record(w.FinalWrite(context.Background()))
	}
	quiet, done := context.WithTimeout(context.Background(), n.Limit(settleTimeout))
	defer done()
	record(w.RecordFinalState(quiet))
	return "", nil
}

// firstPosition returns the feed's position in a cluster without changes.
func firstPosition(l *lab.Lab, limit time.Duration) (string, error) {
	for end := time.Now().Add(limit); ; time.Sleep(100 * time.Millisecond) {
		position, err := load.FeedPosition(context.Background(), l, l.IDs()[0])
		if err == nil || time.Now().After(end) {
			return position, err
		}
	}
}

func (e *episode) network(rnd *rand.Rand) (*lab.Network, error) {
	port := 8848
	if !e.namespaces {
		port = 20_000 + rnd.IntN(8)*2_500 + os.Getpid()%100
	}
	return lab.NewNetwork(e.namespaces, port)
}

// waitForLoad waits until the cluster acknowledges at least `required` writes per second, measured over two seconds. It
// returns the last measured rate, and false if `limit` passes first.
func waitForLoad(rec *history.Recorder, required int, limit time.Duration) (rate int, ok bool) {
	const window = 2 * time.Second
	for begin := time.Now(); time.Since(begin) < limit; {
		before, from := rec.Acks(), time.Now()
		time.Sleep(window)
		rate = int(float64(rec.Acks()-before) / time.Since(from).Seconds())
		if rate >= required {
			return rate, true
		}
	}
	return rate, false
}

// feedSummary says how much the readers of the feed have checked.
func feedSummary(h *history.History) string {
	kinds := map[string]int{}
	opened := map[int]int64{} // reader → its last stream
	resumptions := 0
	for _, r := range h.Received {
		kinds[r.Kind]++
		if last, ok := opened[r.Reader]; ok && last != r.Opened {
			resumptions++
		}
		opened[r.Reader] = r.Opened
	}
	changes := len(h.Received) - kinds[history.Gap] - kinds[history.Joined]
	return fmt.Sprintf("%d readers of the feed received %d changes and %d gaps, and resumed %d times; the webhook received %d items",
		h.Run.Readers, changes, kinds[history.Gap], resumptions, max(len(h.Hooked)-1, 0))
}

// report prints the findings and returns the exit code.
func report(h *history.History, r *check.Result, out io.Writer) int {
	counts := map[string]int{}
	var end int64
	for _, o := range h.Ops {
		counts[o.Outcome]++
		end = max(end, o.Return)
	}
	fmt.Fprintf(out, "seed %d: %d operations in %.0f s: %d succeeded, %d with a failed condition, %d rejected, %d with an unknown outcome; %d in linearizability checks\n",
		h.Run.Seed, len(h.Ops), float64(end)/1e9, counts[history.OK], counts[history.No], counts[history.Refused], counts[history.Unknown], r.Checked)
	fmt.Fprintf(out, "seed %d: %d listener notifications, %d samples of services, %d instance events\n", h.Run.Seed, len(h.Notifications), len(h.Samples), len(h.Lives))
	fmt.Fprintf(out, "seed %d: %s\n", h.Run.Seed, feedSummary(h))
	if !h.Run.SafetyOnly {
		fmt.Fprintf(out, "seed %d: local reads at most %v behind; longest time without an acknowledgement %v; %d statuses, %d alarms\n",
			h.Run.Seed, r.Stalest.Round(time.Millisecond), r.Paused.Round(time.Millisecond), len(h.Claims), len(h.Alarms))
	}
	for _, v := range r.Violations {
		fmt.Fprintf(out, "seed %d: VIOLATION %s\n", h.Run.Seed, v)
	}
	failed := len(r.Violations) > 0
	for _, key := range r.Undecided {
		if h.Run.SafetyOnly {
			fmt.Fprintf(out, "not tested: linearizability of %s in seed %d: the search timed out\n", key, h.Run.Seed)
			continue
		}
		fmt.Fprintf(out, "seed %d: UNDECIDED: the linearizability check of %s timed out\n", h.Run.Seed, key)
		failed = true
	}
	if failed {
		return 1
	}
	return 0
}
