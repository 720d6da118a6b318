package probe

import (
	"container/heap"
	"context"
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/naming/switches"
)

// Registry is the part of the service registry that a Runner uses.
type Registry interface {
	// SaveProbeResults sets the health of instances to the results of probes. RecordProbe adds a result to the
	// history of an instance.
	SaveProbeResults(ctx context.Context, by naming.Actor, found []naming.ProbeResult) error
	RecordProbe(naming.ProbeResult)
	Switches() *switches.Values
}

// Clusters returns the settings of a cluster, which say how its instances are probed.
type Clusters func(k naming.Key, cluster string) *naming.Cluster

const (
	// maxProbes is the limit of concurrent probes. At most maxSilentProbes of them are for instances whose last
	// probe timed out, so that many unreachable machines don't delay the probes of other instances.
	maxProbes, maxSilentProbes = 64, 32
	// timeoutThreshold is the duration above which a failed probe counts as timed out.
	timeoutThreshold = 400 * time.Millisecond
	// idleSleep is how long a Runner sleeps when it has nothing to do.
	idleSleep = time.Minute
	// disabledRecheck is how often to check whether probing was turned on again.
	disabledRecheck = 5 * time.Second
)

// pace is the interval between two probes of an instance. It grows with the response time.
type pace struct {
	min, max time.Duration
	factor   float64
}

// paceOf returns the pace for a type of checker, as set in the switches. It returns false if instances with
// that checker are not probed.
func paceOf(sw *switches.Values, checker string) (pace, bool) {
	var p switches.HealthParams
	switch checker {
	case TCP, GRPC:
		p = sw.TCPHealth
	case HTTP:
		p = sw.HTTPHealth
	case MySQL:
		p = sw.MySQLHealth
	default:
		return pace{}, false
	}
	return pace{time.Duration(p.Min) * time.Millisecond, time.Duration(p.Max) * time.Millisecond, p.Factor}, true
}

// firstInterval returns the delay between the first and the second probe of an instance. It is random, from
// two to seven seconds, so that not all instances are probed together.
func firstInterval() time.Duration { return 2*time.Second + rand.N(5*time.Second) }

type targetID struct {
	key      naming.Key
	instance naming.InstanceID
}

// clusterID identifies a cluster of a service.
type clusterID struct {
	key     naming.Key
	cluster string
}

func (i targetID) cluster() clusterID { return clusterID{i.key, i.instance.Cluster} }

// target is an instance that is probed.
type target struct {
	targetID
	healthy        bool // as in the registry
	due            time.Time
	interval       time.Duration
	probes         int
	contradictions int    // consecutive results that contradict `healthy`
	text           string // text of the last result
	index          int    // index in its queue, -1 while it is being probed or is assigned to another node
	silent         bool   // in the silent queue; only changed while not queued
	removed        bool
}

// Mine reports whether this node probes the instance at an address, ip:port. It is called with the runner's
// lock held, and must not block.
type Mine func(address string) bool

// Runner probes the persistent instances that are assigned to this node, and reports changes of their health.
// Call Changed for each existing instance and each change, and Reassign when instances are assigned to other
// nodes.
type Runner struct {
	registry        Registry
	clusterSettings Clusters
	isMine          Mine
	prober          *Prober
	by              naming.Actor

	mu         sync.Mutex
	targets    map[targetID]*target
	clusters   map[clusterID]map[*target]struct{} // all targets, by cluster
	unassigned map[*target]struct{}               // targets that other nodes probe
	queue      queue
	silent     queue // targets whose last probe timed out, or that were unhealthy when they were added
	// `running` is the number of running probes. runningSilent is how many of them are for silent targets.
	running, runningSilent int
	wake                   chan struct{}
}

// NewRunner returns a runner that connects to permitted networks only. The caller runs Run.
func NewRunner(r Registry, clusters Clusters, mine Mine, networks Networks) *Runner {
	return &Runner{
		registry: r, clusterSettings: clusters, isMine: mine, prober: New(networks), by: naming.Actor{User: naming.ProbeUser},
		targets: make(map[targetID]*target), clusters: make(map[clusterID]map[*target]struct{}), unassigned: make(map[*target]struct{}), wake: make(chan struct{}, 1),
	}
}

// address returns the address that determines which node probes the instance.
func (t *target) address() string {
	return net.JoinHostPort(t.instance.IP, strconv.Itoa(t.instance.Port))
}

// Changed records a persistent instance that was added, changed or removed. It is meant for
// naming.Config.PersistentChanged, and does not block.
func (r *Runner) Changed(before, after *naming.Persistent) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if before != nil {
		old := targetID{before.Key, before.Instance.Of()}
		if after == nil || old != (targetID{after.Key, after.Instance.Of()}) {
			r.drop(old)
		}
	}
	if after == nil {
		return
	}
	now := targetID{after.Key, after.Instance.Of()}
	t := r.targets[now]
	if t == nil {
		t = &target{targetID: now, index: -1, due: clock.Mono(), silent: !after.Instance.Healthy}
		r.targets[now] = t
		if r.clusters[now.cluster()] == nil {
			r.clusters[now.cluster()] = make(map[*target]struct{})
		}
		r.clusters[now.cluster()][t] = struct{}{}
		heap.Push(r.queueOf(t), t)
		r.wakeRun()
	}
	if t.healthy != after.Instance.Healthy {
		t.healthy, t.contradictions = after.Instance.Healthy, 0
	}
}

// ClusterChanged probes the instances of a cluster immediately. It is meant for naming.Config.ClusterChanged, and
// does not block.
func (r *Runner) ClusterChanged(k naming.Key, cluster string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for t := range r.clusters[clusterID{k, cluster}] {
		if t.index >= 0 {
			t.due, t.contradictions = clock.Mono(), 0
			heap.Fix(r.queueOf(t), t.index)
		}
	}
	r.wakeRun()
}

// Reassign makes this node probe the instances that are now assigned to it, within a second. Instances that
// are no longer assigned to it are dropped when their next probe is due. It does not block.
func (r *Runner) Reassign() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for t := range r.unassigned {
		if r.isMine(t.address()) {
			delete(r.unassigned, t)
			// Another node has already probed the instance, so skip the random first interval.
			t.probes, t.contradictions, t.text = 1, 0, ""
			t.due, t.silent = clock.Mono().Add(rand.N(time.Second)), !t.healthy
			heap.Push(r.queueOf(t), t)
		}
	}
	r.wakeRun()
}

func (r *Runner) queueOf(t *target) *queue {
	if t.silent {
		return &r.silent
	}
	return &r.queue
}

func (r *Runner) drop(i targetID) {
	if t := r.targets[i]; t != nil {
		t.removed = true
		delete(r.unassigned, t)
		if t.index >= 0 {
			heap.Remove(r.queueOf(t), t.index)
		}
		delete(r.targets, i)
		if delete(r.clusters[i.cluster()], t); len(r.clusters[i.cluster()]) == 0 {
			delete(r.clusters, i.cluster())
		}
	}
}

func (r *Runner) wakeRun() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// Len returns how many instances this node probes.
func (r *Runner) Len() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.targets) - len(r.unassigned)
}

// Run probes until ctx ends.
func (r *Runner) Run(ctx context.Context) error {
	defer r.prober.Close()
	var asking sync.WaitGroup
	defer asking.Wait()
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		wait := disabledRecheck
		if r.registry.Switches().HealthCheckEnabled {
			wait = idleSleep
			for {
				t, next := r.next()
				if t == nil {
					wait = min(wait, next)
					break
				}
				asking.Go(func() { r.probe(ctx, t) })
			}
		}
		timer.Reset(wait)
		select {
		case <-ctx.Done():
			return nil
		case <-timer.C:
		case <-r.wake:
		}
	}
}

// next removes and returns the target whose probe is due first. If none is due, it returns nil and how long
// to wait. If the limit of concurrent probes is reached, it also returns nil; requeue then wakes Run when a
// probe ends.
func (r *Runner) next() (*target, time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for r.running < maxProbes {
		q := &r.queue
		if len(r.silent) > 0 && r.runningSilent < maxSilentProbes && (len(r.queue) == 0 || r.silent[0].due.Before(r.queue[0].due)) {
			q = &r.silent
		}
		if len(*q) == 0 {
			break
		}
		if wait := (*q)[0].due.Sub(clock.Mono()); wait > 0 {
			return nil, wait
		}
		t := heap.Pop(q).(*target)
		if !r.isMine(t.address()) {
			r.unassigned[t] = struct{}{}
			continue
		}
		r.running++
		if t.silent {
			r.runningSilent++
		}
		return t, 0
	}
	return nil, idleSleep
}

// probe probes one instance, reports changes of its health, and schedules the next probe.
func (r *Runner) probe(ctx context.Context, t *target) {
	c := r.clusterSettings(t.key, t.instance.Cluster)
	at := t.instance
	if !c.UseInstancePort && c.CheckPort != 0 {
		at.Port = c.CheckPort
	}
	checker := Checker{
		Type: c.Checker.Type, Path: c.Checker.Path, Headers: c.Checker.Headers, Code: c.Checker.Expected,
		User: c.Checker.User, Password: c.Checker.Password, Command: c.Checker.Command,
	}
	p, probed := paceOf(r.registry.Switches(), checker.Type)
	var result Result
	if probed {
		result = r.prober.Ask(ctx, checker, at.Address())
		if ctx.Err() != nil {
			return
		}
		// If the settings were changed during the probe, its result no longer applies.
		if r.clusterSettings(t.key, t.instance.Cluster).Checker != c.Checker {
			r.requeue(t, t.silent)
			return
		}
		probed = !result.Forbidden
	}
	found := naming.ProbeResult{Key: t.key, Instance: t.instance, Healthy: result.OK, Detail: checker.Type + ": " + result.Text}
	flips, news := r.recordResult(t, p, probed, result)
	switch {
	case flips:
		// If the write fails, the next probe reports the change again.
		_ = r.registry.SaveProbeResults(ctx, r.by, []naming.ProbeResult{found})
	case news:
		r.registry.RecordProbe(found)
	}
	r.requeue(t, !result.OK && result.Took >= timeoutThreshold)
}

// recordResult records a result. It reports whether the result changes the health, and whether its text is
// new.
func (r *Runner) recordResult(t *target, p pace, probed bool, result Result) (flips, news bool) {
	times := int(max(r.registry.Switches().CheckTimes, 1))
	r.mu.Lock()
	defer r.mu.Unlock()
	t.probes++
	switch {
	case !probed: // health checks are off for the cluster, or the address is forbidden
		t.interval = idleSleep
		news = t.text != result.Text
		t.text = result.Text
		return false, news
	case t.probes == 1:
		t.interval = firstInterval()
	case t.probes == 2:
		t.interval = p.min
		fallthrough
	default:
		took := result.Took
		if !result.OK { // as in Nacos: a failure lengthens the interval, even if it was fast
			took = p.max
		}
		t.interval = min(max(time.Duration(p.factor*float64(t.interval)+(1-p.factor)*float64(took)), p.min), p.max)
	}
	news = t.text != result.Text
	t.text = result.Text
	if result.OK == t.healthy {
		t.contradictions = 0
		return false, news
	}
	t.contradictions++
	// The health changes after several identical results in a row, or immediately after a definite failure
	// (Result.Certain).
	return result.Certain || t.contradictions >= times, news
}

// requeue is called after a probe. It puts the target back into one of the queues.
func (r *Runner) requeue(t *target, silent bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.running == maxProbes || r.runningSilent == maxSilentProbes {
		r.wakeRun() // the limit was reached, so other targets may be waiting
	}
	r.running--
	if t.silent {
		r.runningSilent--
	}
	if t.removed {
		return
	}
	t.due, t.silent = clock.Mono().Add(t.interval), silent
	heap.Push(r.queueOf(t), t)
	if t.index == 0 {
		r.wakeRun()
	}
}

// queue is a heap of targets, ordered by when they are due.
type queue []*target

// Len implements heap.Interface.
func (q queue) Len() int { return len(q) }

// Less implements heap.Interface.
func (q queue) Less(i, j int) bool { return q[i].due.Before(q[j].due) }

// Swap implements heap.Interface.
func (q queue) Swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	q[i].index, q[j].index = i, j
}

// Push implements heap.Interface.
func (q *queue) Push(x any) {
	t := x.(*target)
	t.index = len(*q)
	*q = append(*q, t)
}

// Pop implements heap.Interface.
func (q *queue) Pop() any {
	old := *q
	t := old[len(old)-1]
	old[len(old)-1] = nil
	*q = old[:len(old)-1]
	t.index = -1
	return t
}
