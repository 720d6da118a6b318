package load

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
	"github.com/nacre-server/nacre/e2e/torture/lab"
)

// Hot is the number of keys that change all the time. The others rarely change, so that a missing
// notification isn't hidden by the next change.
const Hot = 10

// Config defines how many clients there are, and what they work with.
type Config struct {
	Keys       []string // keys that writers change; must have more than Hot
	Services   []string
	Writers    int // clients that read and change Keys
	Adders     int // clients that publish their own configurations
	Listeners  int // gRPC listeners; in addition, half as many clients use long polls
	Roamers    int // gRPC listeners that keep moving between nodes; as many do so with long polls
	Publishers int // gRPC clients with one instance each
	Beaters    int // HTTP heartbeat clients with one instance each
	Watchers   int // subscribers of all services
	// SafetyOnly adapts the load to a slow machine, on which rules with time limits aren't checked. Clients write less
	// often, the clients that only those rules need aren't started, and checks retry their failed requests.
	SafetyOnly bool
}

// World is a cluster with its clients.
type World struct {
	lab          *lab.Lab
	rec          *history.Recorder
	cfg          Config
	nodes        atomic.Pointer[[]int] // IDs of the nodes that clients use
	lastReceived sync.Map              // subscriberID → last received MD5 or addresses

	// observing is locked while a client records a list of instances that it received, or an event of its own instance.
	// RecordFinalState takes the lock too, so that it decides whether clients and nodes agree from the same records that
	// the checks later read from the history.
	observing sync.Mutex
	alive     map[instanceID]bool // false for the instances of dead clients

	// `silent` holds the connections that clients left open after they stopped sending. The keys have the type
	// *silenceableConn.
	silent sync.Map

	// holdWrites is locked for reading during each write, so that HoldWrites can wait for them.
	holdWrites sync.RWMutex

	readers  []*reader
	receiver changeReceiver
	// rewritten has the files of MakeOtherChanges that can have several changes.
	rewritten []string

	clients  atomic.Int64
	values   atomic.Int64
	address  atomic.Int64
	writing  sync.WaitGroup // clients that Pause stops
	watching sync.WaitGroup // clients that End stops
	stop     context.CancelFunc
	end      context.CancelFunc
	life     context.Context
}

// subscriberID identifies a client that listens to a key or subscribes to a service.
type subscriberID struct {
	client  int
	service bool
	name    string
}

// instanceID identifies an instance by its service and its ip:port.
type instanceID struct{ service, address string }

// Start starts all clients. Writers and adders run until Pause is called, and the other clients run until End is
// called.
func Start(l *lab.Lab, rec *history.Recorder, cfg Config) *World {
	w := &World{lab: l, rec: rec, cfg: cfg, alive: map[instanceID]bool{}}
	w.SetNodes(l.IDs())
	writing, stop := context.WithCancel(context.Background())
	life, end := context.WithCancel(context.Background())
	w.stop, w.end, w.life = stop, end, life
	for i := range cfg.Writers {
		c := w.client()
		c.home = i
		w.writing.Go(func() { c.runSharedWrites(writing) })
	}
	for i := range cfg.Adders {
		c := w.client()
		c.home = i
		w.writing.Go(func() { c.runOwnWrites(writing) })
	}
	for i := range cfg.Listeners {
		c := w.client()
		c.home = i
		w.watching.Go(func() { c.runListener(life) })
		if i%2 == 0 {
			c := w.client()
			c.home = i / 2
			w.watching.Go(func() { c.runPoller(life) })
		}
	}
	for i := range cfg.Roamers {
		listener, poller := w.client(), w.client()
		listener.home, poller.home = i, i
		w.watching.Go(func() { listener.runRoamer(life, listener.visitWithGRPC) })
		w.watching.Go(func() { poller.runRoamer(life, poller.visitWithPoll) })
	}
	for i := range cfg.Publishers {
		c := w.client()
		c.home = i
		w.watching.Go(func() { c.runPublisher(life, writing, cfg.Services[i%len(cfg.Services)]) })
	}
	for i := range cfg.Beaters {
		c := w.client()
		c.home = i
		r := slow
		if i%2 == 0 {
			r = quick
		}
		w.watching.Go(func() { c.runHeartbeats(life, cfg.Services[i%len(cfg.Services)], r, i%5 == 0) })
	}
	for i := range cfg.Watchers {
		c := w.client()
		c.home = i
		w.watching.Go(func() { c.runSubscriber(life, i+1) })
	}
	if cfg.SafetyOnly {
		return w
	}
	for i := range l.IDs() {
		c := w.client()
		c.home = i
		w.watching.Go(func() { c.runSampler(life) })
		observer := w.client()
		observer.home = i
		w.watching.Go(func() { observer.runClaims(life) })
	}
	w.watching.Go(func() { w.runProbes(life) })
	return w
}

// SetNodes sets the nodes that the clients use.
func (w *World) SetNodes(ids []int) {
	ids = slices.Clone(ids)
	w.nodes.Store(&ids)
}

// Pause stops the clients that change configurations and waits for them. Clients with instances continue, but
// their instances don't change any more.
func (w *World) Pause() {
	w.stop()
	w.writing.Wait()
}

// HoldWrites waits for the writes in progress, and delays all further ones until release is called.
func (w *World) HoldWrites() (release func()) {
	w.holdWrites.Lock()
	return w.holdWrites.Unlock
}

// End stops all clients and waits for them.
func (w *World) End() {
	w.stop()
	w.end()
	w.writing.Wait()
	w.watching.Wait()
	w.silent.Range(func(l, _ any) bool { _ = l.(*silenceableConn).conn.Close(); return true })
}

// client is one client. It is not safe for concurrent use.
type client struct {
	w        *World
	id, home int
	rnd      *rand.Rand
	apis     map[int]*api
	sessions map[int]int
}

func (w *World) client() *client {
	id := int(w.clients.Add(1))
	return &client{w: w, id: id, rnd: rand.New(rand.NewPCG(uint64(id), 7)), apis: map[int]*api{}, sessions: map[int]int{}}
}

func (c *client) nodes() []int { return *c.w.nodes.Load() }

// anyNode usually returns the client's own node, and sometimes a random one. If the choice was always random,
// all clients would soon be waiting for a paused node.
func (c *client) anyNode() int {
	if c.rnd.IntN(10) > 0 {
		return c.nth(0)
	}
	return c.randomNode()
}

func (c *client) randomNode() int {
	ids := c.nodes()
	return ids[c.rnd.IntN(len(ids))]
}

// nth returns the i-th node in the client's order of preference.
func (c *client) nth(i int) int {
	ids := c.nodes()
	return ids[(c.home+i)%len(ids)]
}

func (c *client) api(node int) *api {
	if c.apis[node] == nil {
		c.apis[node] = newAPI(c.w.lab.URL(node), len(c.nodes()) > 1)
	}
	return c.apis[node]
}

func (c *client) value() string { return fmt.Sprintf("c%d.%d", c.id, c.w.values.Add(1)) }

// op performs an operation and records it.
func (c *client) op(node int, o *history.Op, do func(*api) answer) {
	n := c.w.lab.Node(node)
	if n == nil {
		return
	}
	if o.Writes() {
		c.w.holdWrites.RLock()
		defer c.w.holdWrites.RUnlock()
	}
	o.Client, o.Node, o.Start, o.Session = c.id, node, n.Starts(), c.sessions[node]
	o.Call = c.w.rec.Now()
	r := do(c.api(node))
	o.Return = c.w.rec.Now()
	if r.broken() {
		c.sessions[node]++
	}
	if !o.Writes() && o.Outcome != history.OK {
		return // a failed read says nothing about the state
	}
	c.w.rec.Record(history.Entry{Op: o})
}

// known is the last state of a key that a client has seen.
type known struct {
	value    string
	revision uint64
}

// runSharedWrites reads and changes shared configurations on all nodes.
func (c *client) runSharedWrites(ctx context.Context) {
	last := map[string]known{}
	// Most operations compete for the first `Hot` keys. On average, one in `oneIn` operations uses one of the other keys.
	oneIn := 100
	if c.w.cfg.SafetyOnly {
		oneIn = 10
	}
	for ctx.Err() == nil {
		node, key := c.anyNode(), c.w.cfg.Keys[c.rnd.IntN(Hot)]
		if c.rnd.IntN(oneIn) == 0 {
			key = c.w.cfg.Keys[Hot+c.rnd.IntN(len(c.w.cfg.Keys)-Hot)]
		}
		o := &history.Op{Key: key}
		k := last[key]
		by := func(a *api) answer { return a.write(context.Background(), o) }
		switch d := c.rnd.IntN(100); {
		case d < 35:
			o.Kind, o.Value = history.Put, c.value()
		case d < 50 && k.revision > 0:
			o.Kind, o.Value, o.Expect = history.CAS, c.value(), k.revision
		case d < 56 && k.value != "":
			o.Kind, o.Value, o.ExpectMD5 = history.CAS, c.value(), history.MD5(k.value)
			by = func(a *api) answer { return a.nacos(context.Background(), o, 1) }
		case d < 60:
			o.Kind, o.Value = history.Create, c.value()
		case d < 64:
			o.Kind = history.Remove
			by = func(a *api) answer { return a.remove(context.Background(), o) }
		case d < 86:
			o.Kind = history.Strong
			by = func(a *api) answer { return a.read(context.Background(), o) }
		default:
			o.Kind = history.Local
			by = func(a *api) answer { return a.read(context.Background(), o) }
		}
		c.op(node, o, by)
		switch o.Outcome {
		case history.OK:
			last[key] = known{o.Value, o.Revision}
		case history.No:
			delete(last, key)
		case history.Refused, history.Unknown:
			pause(ctx, 100*time.Millisecond)
		}
		pause(ctx, c.writerPause())
	}
}

// WriteThrough changes shared configurations through one node until ctx ends. It begins with a few keys that rarely change.
// While another node is paused, most writers soon wait for it, so it would otherwise miss too little to need a snapshot.
func (w *World) WriteThrough(ctx context.Context, node int) {
	const rareChanges = 3
	c := w.client()
	w.writing.Go(func() {
		for changed := 0; ctx.Err() == nil; pause(ctx, c.writerPause()) {
			keys := w.cfg.Keys[:Hot]
			if changed < rareChanges {
				keys = w.cfg.Keys[Hot:]
			}
			o := &history.Op{Kind: history.Put, Key: keys[c.rnd.IntN(len(keys))], Value: c.value()}
			c.op(node, o, func(a *api) answer { return a.write(context.Background(), o) })
			if o.Outcome == history.OK {
				changed++
			}
		}
	})
}

// pace is the interval between the operations of each writing client if Config.SafetyOnly is set.
const pace = 500 * time.Millisecond

// writerPause returns how long a writer waits after an operation. If Config.SafetyOnly is set, all writers wait until the
// next multiple of `pace`, so that their infrequent operations still run concurrently.
func (c *client) writerPause() time.Duration {
	if c.w.cfg.SafetyOnly {
		return pace - time.Duration(c.w.rec.Now())%pace
	}
	return time.Duration(10+c.rnd.IntN(15)) * time.Millisecond
}

// addedPrefix starts the data IDs of runOwnWrites.
const addedPrefix = "set."

// runOwnWrites publishes configurations that no other client changes, through all versions of Nacos' API.
func (c *client) runOwnWrites(ctx context.Context) {
	// The interval includes the duration of the request, so that a slower disk doesn't reduce the load.
	each := 50 * time.Millisecond
	if c.w.cfg.SafetyOnly {
		each = pace
		// Start after a random delay, so that this client's writes fall between those of the clients that change shared
		// keys, which all write at the same moments.
		pause(ctx, time.Duration(c.rnd.Int64N(int64(pace))))
	}
	for i := 0; ctx.Err() == nil; i++ {
		begin := time.Now()
		o := &history.Op{Kind: history.Add, Key: fmt.Sprintf("%s%d.%d", addedPrefix, c.id, i), Value: c.value()}
		version := 1 + i%3
		c.op(c.anyNode(), o, func(a *api) answer { return a.nacos(context.Background(), o, version) })
		if o.Outcome != history.OK {
			pause(ctx, 100*time.Millisecond)
		}
		pause(ctx, each-time.Since(begin)+time.Duration(c.rnd.IntN(6))*time.Millisecond)
	}
}

// RecordFinalState records the final state of all nodes. All writers must have stopped. It waits until all nodes,
// listeners and subscribers have the same state or ctx ends. Then it records the configurations, the
// instances, a strong read of each key and its history.
func (w *World) RecordFinalState(ctx context.Context) error {
	// The checks ignore pushes after this time, because instances can still expire after the final state was
	// read.
	var at int64
	var finals []*history.Final
	interval := 300 * time.Millisecond
	if w.cfg.SafetyOnly {
		// Compare the nodes less often. This mode waits many seconds for dead instances to expire, and each comparison is
		// expensive, because it lists all configurations.
		interval = 2 * time.Second
	}
	for {
		err := w.Insist(func() (err error) {
			finals, err = w.finals(context.Background())
			return err
		})
		if err != nil {
			return err
		}
		w.observing.Lock()
		at = w.rec.Now()
		agreed := w.agreed(finals)
		w.observing.Unlock()
		if agreed || ctx.Err() != nil {
			break
		}
		pause(ctx, interval)
	}
	if err := w.Insist(func() error { return w.readAllFromMemory(context.Background(), finals) }); err != nil {
		return err
	}
	for _, f := range finals {
		f.At = at
		w.rec.Record(history.Entry{Final: f})
	}
	return w.recordDetails(context.Background())
}

// Hang is the extra time that is added to timeouts if Config.SafetyOnly is set, so that they expire only if the cluster
// hangs, and not because the machine is slow.
const Hang = time.Minute

// Insist calls `requests` and returns its error. Normally, it makes only one attempt. If Config.SafetyOnly is set, the
// machine may be slow, so Insist retries until the call succeeds or the duration Hang has passed.
func (w *World) Insist(requests func() error) error {
	for end := time.Now().Add(Hang); ; time.Sleep(200 * time.Millisecond) {
		err := requests()
		if err == nil || !w.cfg.SafetyOnly || time.Now().After(end) {
			return err
		}
	}
}

// finals returns the current state of all nodes.
func (w *World) finals(ctx context.Context) ([]*history.Final, error) {
	var out []*history.Final
	for _, node := range w.lab.IDs() {
		a := newAPI(w.lab.URL(node), false)
		f := &history.Final{Node: node, Instances: map[string][]string{}}
		var err error
		if f.Configs, err = a.configs(ctx); err == nil {
			err = w.readFromMemory(ctx, f, w.cfg.Keys)
		}
		if err != nil {
			return nil, fmt.Errorf("node %d: %w", node, err)
		}
		for _, s := range w.cfg.Services {
			if f.Instances[s], err = a.instances(ctx, s); err != nil {
				return nil, fmt.Errorf("node %d: %w", node, err)
			}
		}
		out = append(out, f)
	}
	return out, nil
}

// agreed reports whether all nodes have the same state, and all listeners and subscribers know it. If
// Config.SafetyOnly is set, that state must also have exactly the live instances. The caller locks w.observing.
func (w *World) agreed(finals []*history.Final) bool {
	one := finals[0]
	for _, f := range finals[1:] {
		if !maps.Equal(one.Configs, f.Configs) || !maps.EqualFunc(one.Instances, f.Instances, slices.Equal) {
			return false
		}
	}
	for id, alive := range w.alive {
		if w.cfg.SafetyOnly && slices.Contains(one.Instances[id.service], id.address) != alive {
			return false
		}
	}
	agreed := true
	w.lastReceived.Range(func(k, v any) bool {
		t := k.(subscriberID)
		if t.service {
			agreed = slices.Equal(v.([]string), one.Instances[t.name])
		} else {
			agreed = v == one.Configs[t.name].MD5
		}
		return agreed
	})
	return agreed
}

// recordDetails records a strong read and the history of each key on each node.
func (w *World) recordDetails(ctx context.Context) error {
	for _, node := range w.lab.IDs() {
		c := w.client()
		for _, key := range w.cfg.Keys {
			err := w.Insist(func() error {
				o := &history.Op{Kind: history.Strong, Key: key}
				c.op(node, o, func(a *api) answer { return a.read(ctx, o) })
				if o.Outcome != history.OK {
					return fmt.Errorf("node %d does not answer strong reads at the end: %s", node, o.Text)
				}
				return nil
			})
			if err != nil {
				return err
			}
		}
		for _, key := range w.cfg.Keys {
			var versions []history.Version
			err := w.Insist(func() (err error) {
				versions, err = c.api(node).versions(ctx, key)
				return err
			})
			if err != nil {
				return fmt.Errorf("node %d: %w", node, err)
			}
			w.rec.Record(history.Entry{Past: &history.Past{Node: node, Key: key, Versions: versions}})
		}
	}
	return nil
}

// CheckWrite publishes a configuration on the node, and returns nil if the node acknowledges it.
func (w *World) CheckWrite(ctx context.Context, node int) error {
	return w.addKey(ctx, node, "probe.")
}

// addKey publishes a new configuration whose data ID has a prefix.
func (w *World) addKey(ctx context.Context, node int, prefix string) error {
	c := w.client()
	o := &history.Op{Kind: history.Add, Key: fmt.Sprint(prefix, c.id), Value: c.value()}
	c.op(node, o, func(a *api) answer { return a.nacos(ctx, o, 1) })
	if o.Outcome != history.OK {
		return fmt.Errorf("node %d does not accept writes: %s %s", node, o.Outcome, o.Text)
	}
	return nil
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// hosts returns the addresses of the healthy instances in a JSON description of a service, sorted.
func hosts(body []byte) ([]string, error) {
	var info struct {
		Hosts []struct {
			IP      string
			Port    int
			Healthy bool
		}
	}
	if err := json.Unmarshal(body, &info); err != nil {
		return nil, errors.Join(err, errors.New(string(body)))
	}
	out := make([]string, 0, len(info.Hosts))
	for _, h := range info.Hosts {
		if h.Healthy {
			out = append(out, fmt.Sprintf("%s:%d", h.IP, h.Port))
		}
	}
	slices.Sort(out)
	return out, nil
}
