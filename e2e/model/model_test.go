// Package model runs publishers and listeners over gRPC and HTTP while clients disconnect, stall and
// reconnect and the server restarts. It checks that each client sees values in order and ends up with the
// latest ones.
package model

import (
	"context"
	"crypto/md5"
	"encoding/hex"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nacre-server/nacre/e2e/process"
)

var binary string

func TestMain(m *testing.M) { os.Exit(process.Main(m, &binary)) }

const (
	group     = "model"
	longWait  = 20 * time.Second
	quietWait = 15 * time.Second // time for all clients to converge after the last fault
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

	mu  sync.Mutex
	err []error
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
	time                        time.Duration
	deliveries                  int64
	restarts                    bool
	pause                       time.Duration // between two changes of one publisher
}

func settings(t *testing.T) runSize {
	s := runSize{grpc: 40, http: 20, keys: 12, perClient: 5, time: 25 * time.Second, restarts: true, pause: 10 * time.Millisecond}
	if testing.Short() {
		s.time = 8 * time.Second
	}
	if v := os.Getenv("NACRE_MODEL_DELIVERIES"); v != "" {
		n, err := strconv.ParseInt(v, 10, 64)
		if err != nil {
			t.Fatalf("NACRE_MODEL_DELIVERIES: %v", err)
		}
		s.deliveries, s.time = n, time.Hour
		s.grpc, s.http, s.keys, s.perClient, s.pause = 400, 100, 40, 10, 20*time.Millisecond
	}
	return s
}

func TestAllClientsConvergeDespiteFaults(t *testing.T) {
	s := settings(t)
	dir := t.TempDir()
	p := process.Start(t, process.Config{Binary: binary, Dir: dir})
	w := &testRun{t: t, http: p.URL, grpc: p.GRPC}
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

	p = w.disturb(ctx, s, p, process.Config{Binary: binary, Dir: dir, HTTP: strings.TrimPrefix(p.URL, "http://"), GRPC: p.GRPC})
	stopPublishing()
	publishers.Wait()
	w.quiet.Store(true)
	final := w.final()
	var last error
	for deadline := time.Now().Add(quietWait); ; {
		last = nil
		for _, v := range views {
			if last = v.behind(final); last != nil {
				break
			}
		}
		if last == nil || time.Now().After(deadline) {
			break
		}
		time.Sleep(20 * time.Millisecond)
	}
	if last != nil {
		t.Errorf("%v after the last fault: %v", quietWait, last)
	}
	stop()
	clients.Wait()
	for _, err := range w.err {
		t.Error(err)
	}
	t.Logf("%d changes acknowledged, %d values learned by %d gRPC clients and %d that poll", w.acked.Load(), w.seen.Load(), s.grpc, s.http)
	if w.acked.Load() < 50 || w.seen.Load() < 500 {
		t.Errorf("too little happened for a verdict")
	}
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

// disturb periodically restarts the server, with SIGKILL or gracefully, until the run is over. It returns the
// last process.
func (w *testRun) disturb(ctx context.Context, s runSize, p *process.Process, again process.Config) *process.Process {
	end := time.Now().Add(s.time)
	const every = 4 * time.Second
	for n := 0; time.Now().Before(end) && !w.failed(); n++ {
		for wait := time.Now().Add(every); time.Now().Before(wait) && time.Now().Before(end); {
			if s.deliveries > 0 && w.seen.Load() >= s.deliveries {
				return p
			}
			time.Sleep(50 * time.Millisecond)
		}
		if !s.restarts || ctx.Err() != nil || !time.Now().Before(end) || s.deliveries > 0 && n%5 != 0 {
			continue
		}
		if n%2 == 0 {
			p.Kill()
		} else {
			p.Terminate(w.t)
		}
		p = process.Start(w.t, again)
	}
	return p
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
