//nacre:test system

// Package model runs publishers and listeners over gRPC and HTTP while clients disconnect, stall and
// reconnect and the server restarts. It checks that each client sees values in order and ends up with the
// latest ones.
package model

import (
	"context"
	"crypto/md5"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/trials"
)

var binary string

func TestMain(m *testing.M) { os.Exit(process.Main(m, &binary)) }

const (
	group = "model"
	// longWait is longer than await.Limit, so that a long poll can't make up for a lost notification by timing out.
	longWait = 5 * await.Limit
)

func digest(content string) string {
	if content == "" {
		return ""
	}
	sum := md5.Sum([]byte(content))
	return hex.EncodeToString(sum[:])
}

// key records every value sent for one configuration. It has a single publisher, so the order is known.
type key struct {
	id string

	mu     sync.Mutex
	at     map[string]int // last index in `values` by content; "" means deleted
	values []string
	acked  int // index of the last acknowledged value
}

func newKey(i int) *key {
	return &key{id: fmt.Sprintf("k%d", i), at: map[string]int{"": 0}, values: []string{""}}
}

// next records a value that is about to be sent and returns its index.
func (k *key) next(content string) int {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.values = append(k.values, content)
	k.at[content] = len(k.values) - 1
	return len(k.values) - 1
}

func (k *key) ack(i int) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.acked = i
}

// place returns the first index of `content`, starting at index `since`. It returns an error if the value is
// unknown or stale. "" can occur several times, once for each deletion.
func (k *key) place(content string, since int) (int, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if _, sent := k.at[content]; !sent {
		return 0, fmt.Errorf("%s: a value that was never published: %.60q", k.id, content)
	}
	for i := since; i < len(k.values); i++ {
		if k.values[i] == content {
			return i, nil
		}
	}
	return 0, fmt.Errorf("%s: %.40q (value %d) was seen after value %d", k.id, content, k.at[content], since)
}

// testRun is the shared state of a test run.
type testRun struct {
	t          *testing.T
	http, grpc string
	keys       []*key
	seen       atomic.Int64 // number of new values that clients have read
	acked      atomic.Int64
	quiet      atomic.Bool // set when fault injection ends

	mu     sync.Mutex
	err    []error
	random *rand.Rand
}

// intN returns a random number below n.
func (w *testRun) intN(n int) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.random.IntN(n)
}

func (w *testRun) fail(err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.err) < 10 {
		w.err = append(w.err, err)
	}
}

func (w *testRun) failed() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.err) > 0
}

// view is one client's copy of the keys it listens to.
type view struct {
	name string
	w    *testRun

	mu    sync.Mutex
	keys  []*key
	value []string // current content of each key
	place []int
}

func newView(w *testRun, name string, keys []*key) *view {
	return &view{name: name, w: w, keys: keys, value: make([]string, len(keys)), place: make([]int, len(keys))}
}

// learn records that the client read content for key i.
func (v *view) learn(i int, content string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.value[i] == content {
		return
	}
	place, err := v.keys[i].place(content, v.place[i])
	if err != nil {
		v.w.fail(fmt.Errorf("%s: %w", v.name, err))
		return
	}
	v.value[i], v.place[i] = content, place
	v.w.seen.Add(1)
}

func (v *view) md5(i int) string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return digest(v.value[i])
}

// behind returns an error unless the client has the final value of all its keys.
func (v *view) behind(final map[*key]string) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	for i, k := range v.keys {
		if v.value[i] != final[k] {
			return fmt.Errorf("%s has %.40q of %s, the server has %.40q", v.name, v.value[i], k.id, final[k])
		}
	}
	return nil
}

func (v *view) index(id string) int {
	for i, k := range v.keys {
		if k.id == id {
			return i
		}
	}
	return -1
}

// runSize is the size of a run. With NACRE_MODEL_DELIVERIES, the run continues until clients have read that
// many values.
type runSize struct {
	grpc, http, keys, perClient int
	// The server is restarted between two phases. A phase lasts until this many changes are acknowledged and this many
	// values are read.
	phases, changes, deliveries int64
	pause                       time.Duration // between two changes of one publisher
}

func settings(t *testing.T) runSize {
	s := runSize{grpc: 40, http: 20, keys: 12, perClient: 5, phases: 7, changes: 100, deliveries: 1500, pause: 10 * time.Millisecond}
	if testing.Short() {
		s.phases = 3
	}
	if v := os.Getenv("NACRE_MODEL_DELIVERIES"); v != "" {
		n, err := strconv.ParseInt(v, 10, 64)
		if err != nil {
			t.Fatalf("NACRE_MODEL_DELIVERIES: %v", err)
		}
		s.deliveries = 50_000
		s.phases = (n + s.deliveries - 1) / s.deliveries
		s.grpc, s.http, s.keys, s.perClient, s.pause = 400, 100, 40, 10, 20*time.Millisecond
	}
	return s
}

func TestAllClientsConvergeDespiteFaults(t *testing.T) {
	s := settings(t)
	dir := t.TempDir()
	p := process.Start(t, process.Config{Binary: binary, Dir: dir})
	seed := trials.Seed(t)
	w := &testRun{t: t, http: p.URL, grpc: p.GRPC, random: rand.New(rand.NewPCG(seed, 1))}
	for i := range s.keys {
		w.keys = append(w.keys, newKey(i))
	}

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	publishing, stopPublishing := context.WithCancel(ctx)
	defer stopPublishing()
	var clients, publishers sync.WaitGroup
	var views []*view
	for i := range s.grpc + s.http {
		keys := make([]*key, s.perClient)
		for j := range keys {
			keys[j] = w.keys[(i+j*(1+i%3))%len(w.keys)]
		}
		keys = distinct(keys)
		if i < s.grpc {
			c := &grpcClient{view: newView(w, fmt.Sprintf("grpc %d", i), keys)}
			views = append(views, c.view)
			clients.Go(func() { c.run(ctx) })
			continue
		}
		c := &pollClient{view: newView(w, fmt.Sprintf("poll %d", i), keys)}
		views = append(views, c.view)
		clients.Go(func() { c.run(ctx) })
	}
	const publisherCount = 4
	for i := range publisherCount {
		var own []*key
		for j := i; j < len(w.keys); j += publisherCount {
			own = append(own, w.keys[j])
		}
		publishers.Go(func() { (&publisher{w: w, keys: own, grpc: i%2 == 0, pause: s.pause}).run(publishing) })
	}

	p = w.disturb(s, p, process.Config{Binary: binary, Dir: dir, HTTP: strings.TrimPrefix(p.URL, "http://"), GRPC: p.GRPC})
	stopPublishing()
	publishers.Wait()
	w.quiet.Store(true)
	final := w.final()
	if err := await.Poll(func() error {
		for _, v := range views {
			if err := v.behind(final); err != nil {
				return err
			}
		}
		return nil
	}); err != nil {
		t.Errorf("%v after the last fault: %v", await.Limit, err)
	}
	stop()
	clients.Wait()
	for _, err := range w.err {
		t.Error(err)
	}
	t.Logf("%d changes acknowledged, %d values learned by %d gRPC clients and %d that poll", w.acked.Load(), w.seen.Load(), s.grpc, s.http)
	p.Terminate(t)
}

func distinct(keys []*key) []*key {
	had := make(map[*key]bool)
	out := keys[:0]
	for _, k := range keys {
		if !had[k] {
			had[k] = true
			out = append(out, k)
		}
	}
	return out
}

// disturb restarts the server between the phases of the run, with SIGKILL or gracefully. It returns the last process.
func (w *testRun) disturb(s runSize, p *process.Process, again process.Config) *process.Process {
	for phase := int64(1); ; phase++ {
		acked, seen := w.acked.Load(), w.seen.Load()
		await.Until(w.t, func() error {
			if changes, values := w.acked.Load()-acked, w.seen.Load()-seen; !w.failed() && (changes < s.changes || values < s.deliveries) {
				return fmt.Errorf("in phase %d, only %d changes were acknowledged and %d values read", phase, changes, values)
			}
			return nil
		})
		if phase >= s.phases || w.failed() {
			return p
		}
		if phase%2 == 1 {
			p.Kill()
		} else {
			p.Terminate(w.t)
		}
		p = process.Start(w.t, again)
	}
}

// final reads the server's final values and checks that no acknowledged write was lost.
func (w *testRun) final() map[*key]string {
	out := make(map[*key]string, len(w.keys))
	c := newHTTP()
	for _, k := range w.keys {
		content, err := get(context.Background(), c, w.http, k.id)
		if err != nil {
			w.fail(err)
			continue
		}
		if _, err := k.place(content, k.acked); err != nil {
			w.fail(fmt.Errorf("the server lost what it acknowledged: %w", err))
		}
		out[k] = content
	}
	return out
}
