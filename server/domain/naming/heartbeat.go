package naming

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

// Owners determines which node owns each HeartbeatClient, and forwards client requests to other nodes.
type Owners interface {
	// Owner returns the id of the node that should own the client at an address, ip:port. It returns "" if no
	// such node is known.
	Owner(address string) string
	// Others returns the ids of the other nodes that are up.
	Others() []string
	// Forward forwards a client request to another node. If that fails before ctx expires, the caller handles the
	// request locally.
	Forward(ctx context.Context, node string, q *namingpb.Asked) (*namingpb.Answered, error)
}

const (
	// forwardTimeout is the timeout of a request that is forwarded to another node.
	forwardTimeout = 1500 * time.Millisecond
	// secondHopTimeout is the timeout of the requests that a node sends to other nodes while it handles a forwarded request. It must be
	// shorter than forwardTimeout.
	secondHopTimeout = time.Second
)

// HTTPClients registers instances that are kept alive by heartbeats, on the node that owns them.
type HTTPClients struct {
	r      *Registry
	owners Owners // nil on a standalone node
	// graceUntil is the time before which no heartbeat counts as missed, in registry time.
	graceUntil atomic.Int64
}

// UseOwners makes the registry part of a cluster. Call it once, before serving.
func (h *HTTPClients) UseOwners(o Owners) { h.owners = o }

// remoteOwner returns the node that handles requests for the client at an address, or "" if that is this node.
// While a client moves to a new owner, the old owner handles its requests until the new one has taken over.
func (h *HTTPClients) remoteOwner(a addr) string {
	if h.owners == nil || h.r.addrSession(clientAddr{a, true}) != nil {
		return ""
	}
	node := h.owners.Owner(a.String())
	if node == h.r.node() {
		return ""
	}
	return node
}

// forward forwards a client request to another node, and reports whether the node answered.
func (h *HTTPClients) forward(node string, q *namingpb.Asked) (*namingpb.Answered, bool) {
	return h.forwardWithin(max(forwardTimeout, h.r.cfg.MinCallTimeout), node, q)
}

func (h *HTTPClients) forwardWithin(timeout time.Duration, node string, q *namingpb.Asked) (*namingpb.Answered, bool) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	out, err := h.owners.Forward(ctx, node, q)
	if err != nil {
		return nil, false
	}
	for _, m := range out.GetClient() {
		_ = h.r.copies.merge(m) // if this fails, the next comparison of the nodes' data updates the copy
	}
	return out, true
}

func newForwardRequest(kind namingpb.Asked_What, by Actor, k Key, i *Instance) *namingpb.Asked {
	return &namingpb.Asked{What: kind, Actor: by.pb(), Key: keyPB(k), Instance: instancePB(i), App: by.App, Sdk: by.SDK}
}

func faultOf(a *namingpb.Answered) error {
	if a.GetFault() == 0 {
		return nil
	}
	return fault.New(fault.Kind(a.GetFault()-1), "%s", a.GetText()).WithCode(fault.Code(a.GetCode()))
}

// HandleForwarded handles a client request that another node forwarded.
func (h *HTTPClients) HandleForwarded(q *namingpb.Asked) *namingpb.Answered {
	k, i, a := keyOf(q.GetKey()), instanceOf(q.GetInstance()), q.GetActor()
	by := Actor{User: a.GetUser(), IP: a.GetIp(), Client: a.GetClient(), App: q.GetApp(), SDK: q.GetSdk()}
	for _, m := range q.GetClient() {
		_ = h.r.copies.merge(m) // if this fails, the next comparison of the nodes' data updates the copy
	}
	before := h.r.revisions.Load()
	out := new(namingpb.Answered)
	var err error
	switch q.GetWhat() {
	case namingpb.Asked_REGISTER:
		err = h.registerLocally(by, k, i)
	case namingpb.Asked_DEREGISTER:
		out.Known, err = h.deregisterLocally(by, k, i.IP, i.Port, !q.GetOnly())
	case namingpb.Asked_BEAT, namingpb.Asked_FULL_BEAT:
		var b BeatResponse
		b, err = h.beatLocally(by, k, i, q.GetWhat() == namingpb.Asked_FULL_BEAT)
		out.Known, out.IntervalMs = b.Known, b.IntervalMs
	case namingpb.Asked_DEREGISTER_MOVED:
		out.Known = h.r.deregisterMoved(k, &i, by.Client)
		return out
	case namingpb.Asked_LOOK_UP:
		out.Client = h.r.recentClients(k, addr{i.IP, i.Port})
		return out
	}
	if err != nil {
		out.Fault, out.Text, out.Code = uint32(fault.KindOf(err))+1, fault.TextOf(err), string(fault.CodeOf(err))
		return out
	}
	if h.r.revisions.Load() != before {
		out.Client = h.r.copies.encodeForAnswer(clientAddr{addr{i.IP, i.Port}, true}.id(true))
	}
	return out
}

// Register registers an instance that is kept alive by heartbeats. The registration counts as the first
// heartbeat. It replaces the instance that the same address and port registered in the service before. It may
// wait for another node. It returns an Invalid fault if a name or value is invalid, and a Limited fault if a
// limit is reached.
func (h *HTTPClients) Register(by Actor, k Key, i Instance) error {
	if node := h.remoteOwner(addr{i.IP, i.Port}); node != "" {
		instance, err := h.r.validatedCopy(i, true)
		if err != nil {
			return err
		}
		if err := checkKey(&k); err != nil {
			return err
		}
		if out, ok := h.forward(node, newForwardRequest(namingpb.Asked_REGISTER, by, k, instance)); ok {
			return faultOf(out)
		}
	}
	return h.registerLocally(by, k, i)
}

func (h *HTTPClients) registerLocally(by Actor, k Key, i Instance) error {
	instance, err := h.r.validatedCopy(i, true)
	if err != nil {
		return err
	}
	h.awaitKindChange(k)
	for {
		c := h.r.getOrCreateSession(clientAddr{addr{instance.IP, instance.Port}, true})
		instance.IP = c.client.IP // shares the string
		c.local.Store(h.r.cfg.ForThisMachine && isLocal(by.IP, instance.IP))
		c.registersItself.Store(by.IP == instance.IP)
		err := c.publish(k, []*Instance{instance}, by.String())
		if err == nil {
			c.setApplication(cmp.Or(by.App, c.impliedApplication(k, instance)), by.SDK)
		}
		if fault.CodeOf(err) != CodeGone {
			if err != nil {
				c.closeIfUnused()
			}
			return err
		}
	}
}

// awaitKindChange waits for the journal if a service seems to be persistent. Another node may just have acknowledged
// the removal of its last instance.
func (h *HTTPClients) awaitKindChange(k Key) {
	if h.r.cfg.Strong == nil || h.r.serviceKind(k) != persistentKind {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), secondHopTimeout)
	defer cancel()
	_ = h.r.cfg.Strong(ctx) // without a quorum or database, this node's instances decide
}

// Deregister removes the instance that an address and port registered in a service over HTTP, or an absent one,
// and reports whether there was one. As in Nacos, the cluster of the instance doesn't matter. It may wait for other
// nodes. It returns an Unavailable fault if a node that owns the instance does not respond. The instance may
// then stay registered until its heartbeats time out.
func (h *HTTPClients) Deregister(by Actor, k Key, ip string, port int) (bool, error) {
	wasAbsent := h.r.deregisterAbsent(k, addr{ip, port}, by.String())
	if node := h.remoteOwner(addr{ip, port}); node != "" {
		if out, ok := h.forward(node, newForwardRequest(namingpb.Asked_DEREGISTER, by, k, &Instance{IP: ip, Port: port})); ok {
			return wasAbsent || out.GetKnown(), faultOf(out)
		}
	}
	existed, err := h.deregisterLocally(by, k, ip, port, true)
	return wasAbsent || existed, err
}

// deregisterLocally removes an instance from this node, and from this node's copies of clients whose node is down.
// If `all` is set, it also removes the instance from the other nodes.
func (h *HTTPClients) deregisterLocally(by Actor, k Key, ip string, port int, all bool) (existed bool, err error) {
	a := clientAddr{addr{ip, port}, true}
	h.r.forgetAddress(k, a.addr) // this node may have missed that the instance had returned
	if h.owners != nil {
		h.r.copies.recordDeregistration(a.id(true), k)
	}
	if c := h.r.addrSession(a); c != nil {
		existed = c.unpublish(k, reasonDeregistered, by.String())
		h.r.Overrides.dropRemovable()
	}
	if h.owners == nil {
		return existed, nil
	}
	copied, owners := h.r.copies.deregisterCopies(a.id(true), k)
	existed = existed || copied
	known := existed || len(owners) > 0
	if !all || !known {
		return existed, nil
	}
	q := newForwardRequest(namingpb.Asked_DEREGISTER, by, k, &Instance{IP: ip, Port: port})
	q.Only, q.Client = true, h.r.copies.encodeForAnswer(a.id(true))
	elsewhere, err := h.deregisterElsewhere(q, owners)
	return existed || elsewhere, err
}

// deregisterElsewhere sends a deregistration to all other nodes, not only to the client's owner. While the nodes disagree about which nodes
// are up, any node may be taking over the client, using its replicated copy. It returns an error only if one of the client's known `owners`
// doesn't respond.
func (h *HTTPClients) deregisterElsewhere(q *namingpb.Asked, owners []string) (existed bool, err error) {
	nodes := slices.Concat(owners, h.owners.Others())
	slices.Sort(nodes)
	nodes = slices.Compact(nodes)
	answers := make([]*namingpb.Answered, len(nodes))
	var requests sync.WaitGroup
	for n, node := range nodes {
		requests.Go(func() { answers[n], _ = h.forwardWithin(max(secondHopTimeout, h.r.cfg.MinCallTimeout/2), node, q) })
	}
	requests.Wait()
	for n, node := range nodes {
		existed = existed || answers[n].GetKnown()
		if answers[n] == nil && slices.Contains(owners, node) {
			err = fault.Unconfirmed(nil, "node %s, which owns the instance, did not confirm the deregistration", node)
		}
	}
	return existed, err
}

// BeatResponse is the response to a heartbeat.
type BeatResponse struct {
	// Known means that the instance existed, or was registered by this heartbeat. If it is false, the client
	// must register the instance.
	Known bool
	// IntervalMs is the time until the client should send the next heartbeat.
	IntervalMs int64
}

// Beat records a heartbeat of an instance. A full heartbeat contains the whole registration, so an unknown
// instance is registered. A light heartbeat has only address and port. Beat may wait for another node. For a
// full heartbeat, the faults are those of Register.
func (h *HTTPClients) Beat(by Actor, k Key, i Instance, full bool) (BeatResponse, error) {
	if node := h.remoteOwner(addr{i.IP, i.Port}); node != "" {
		kind, instance := namingpb.Asked_BEAT, &i
		if full {
			var err error
			if instance, err = h.r.validatedCopy(i, true); err != nil {
				return BeatResponse{}, err
			}
			if err := checkKey(&k); err != nil {
				return BeatResponse{}, err
			}
			kind = namingpb.Asked_FULL_BEAT
		}
		if out, ok := h.forward(node, newForwardRequest(kind, by, k, instance)); ok {
			return BeatResponse{Known: out.GetKnown(), IntervalMs: out.GetIntervalMs()}, faultOf(out)
		}
	}
	return h.beatLocally(by, k, i, full)
}

func (h *HTTPClients) beatLocally(by Actor, k Key, i Instance, full bool) (BeatResponse, error) {
	out := BeatResponse{IntervalMs: h.r.switches.Get().ClientBeatInterval}
	a := clientAddr{addr{i.IP, i.Port}, true}
	c := h.r.addrSession(a)
	var p *publication
	exists := false
	if c != nil {
		p, exists = c.publication(k)
	}
	if !exists && h.owners != nil && h.r.copies.takeOver(a, k) {
		return h.beatLocally(by, k, i, full)
	}
	if !exists {
		if !full {
			return out, nil
		}
		i = h.completeBeat(k, i)
		if err := h.registerLocally(by, k, i); err != nil {
			return out, err
		}
		out.Known = true
		if times := BeatSettingsOf(i.Metadata.normal()); times.CustomInterval {
			out.IntervalMs = times.IntervalMs
		}
		return out, nil
	}
	h.r.counts.heartbeats.Add(1)
	if failpoint.Inject("bug/deaf-to-heartbeats") == nil {
		p.recordHeartbeat()
	}
	c.RecordActivity()
	if p.heartbeat.unhealthy.Load() {
		h.markRecovered(p)
	}
	if times := p.heartbeat.settings.Load(); times.CustomInterval {
		out.IntervalMs = times.IntervalMs
	}
	out.Known = true
	return out, nil
}

// completeBeat returns the instance that a full heartbeat registers. One without metadata repeats the gRPC registration
// at its address: Hyperf sends both, and relies on the heartbeats alone after a reconnect.
func (h *HTTPClients) completeBeat(k Key, i Instance) Instance {
	if len(i.Metadata) > 0 {
		return i
	}
	s := h.r.lock(&k)
	if s == nil {
		return i
	}
	defer s.mu.Unlock()
	for _, e := range s.entriesNamed(&i) {
		if e.pub.session.client.Kind == GRPCClient {
			i.Weight, i.Metadata, i.Enabled = e.registered.Weight, e.registered.Metadata, e.registered.Enabled
			break
		}
	}
	return i
}

// heartbeat is the heartbeat state of a publication. The service's lock guards the timer and writes to the
// settings. The settings can be read without the lock.
type heartbeat struct {
	timer     timer
	last      atomic.Int64            // when the last heartbeat was received, in registry time
	absence   atomic.Pointer[absence] // nil unless the instance is absent or held
	unhealthy atomic.Bool             // the instance is shown as unhealthy
	settings  atomic.Pointer[BeatSettings]
}

func newHeartbeat(p *publication) *heartbeat {
	b := &heartbeat{timer: timer{pub: p}}
	b.settings.Store(&DefaultBeatSettings)
	return b
}

func (p *publication) recordHeartbeat() { p.heartbeat.last.Store(p.service.registry.mono()) }

// recordRemoteHeartbeat keeps an instance alive while this node takes over its client, but another node still
// receives the client's heartbeats.
func (p *publication) recordRemoteHeartbeat() {
	p.recordHeartbeat()
	if p.heartbeat.unhealthy.Load() {
		p.service.registry.HTTP.markRecovered(p)
	}
}

// resetHeartbeatTimer schedules the next heartbeat check for the currently published instance. The caller holds the
// service's lock.
func (p *publication) resetHeartbeatTimer() {
	if p.removed || len(p.entries) == 0 {
		return
	}
	e, b, r := p.entries[0], p.heartbeat, p.service.registry
	times, grace := &DefaultBeatSettings, r.cfg.BeatGrace
	if settings := BeatSettingsOf(e.shown.Metadata); settings != DefaultBeatSettings {
		times, grace = &settings, 0
	}
	b.settings.Store(times)
	b.unhealthy.Store(!e.registered.Healthy)
	wait := times.DeleteMs
	if e.registered.Healthy && (times.TimeoutMs < wait || r.cfg.NoExpiry) {
		wait = times.TimeoutMs
	} else if r.cfg.NoExpiry {
		r.wheel.remove(&b.timer)
		return
	}
	r.wheel.set(&b.timer, max(b.last.Load(), r.HTTP.graceUntil.Load())+wait*int64(time.Millisecond)+int64(grace))
}

// checkHeartbeat is called when the heartbeat timer of p is due. If heartbeats are missing, it marks the
// instance as unhealthy or removes it.
func (h *HTTPClients) checkHeartbeat(p *publication, now int64) {
	p.service.mu.Lock()
	defer h.r.release(p.service)
	h.checkHeartbeatLocked(p, now, true)
}

// checkHeartbeatLocked is checkHeartbeat for a caller that holds the service's lock. If mayBeAbsent is set, a healthy
// instance can become absent first.
func (h *HTTPClients) checkHeartbeatLocked(p *publication, now int64, mayBeAbsent bool) {
	s := p.service
	if p.removed || len(p.entries) == 0 || p.heartbeat.absence.Load() != nil {
		return
	}
	e, times := p.entries[0], p.heartbeat.settings.Load()
	lastHeard := max(p.heartbeat.last.Load(), h.graceUntil.Load())
	silent := (now - lastHeard) / int64(time.Millisecond)
	hasJustTimedOut := e.registered.Healthy && silent >= min(times.TimeoutMs, times.DeleteMs)
	switch {
	case mayBeAbsent && hasJustTimedOut && p.becomeAbsent(lastHeard):
		return
	case silent >= times.DeleteMs && !h.r.cfg.NoExpiry:
		h.r.counts.expired.Add(1)
		s.removeClientLocked(p.session, fmt.Sprintf("no heartbeat for %s", formatSeconds(silent)), p.session.client.ID)
		return
	case silent >= times.TimeoutMs && e.registered.Healthy:
		h.r.counts.unhealthy.Add(1)
		s.setHealth(e, false, fmt.Sprintf("no heartbeat for %s", formatSeconds(silent)), p.session.client.ID)
		s.changed()
	}
	p.resetHeartbeatTimer()
}

func formatSeconds(ms int64) string {
	return strconv.FormatFloat(float64(ms/100)/10, 'f', -1, 64) + " s"
}

// setHealth sets the health of an instance. The caller holds s.mu, and calls s.changed afterwards.
func (s *service) setHealth(e *entry, healthy bool, reason, by string) {
	instance := *e.registered
	instance.Healthy = healthy
	s.replace(e, &instance)
	c := e.pub.session
	c.mu.Lock()
	c.bumpRevision("")
	c.mu.Unlock()
	if s.replacementFor(e.registered) != e {
		return // this registration isn't shown, because another node receives the heartbeats
	}
	entryKind, eventKind := Unhealthy, InstanceDown
	if healthy {
		entryKind, eventKind = Healthy, InstanceUp
	}
	s.addHistory(e.registered, entryKind, reason, by)
	s.emitEvent(eventKind, e, reason, by)
}

// closeIfUnused closes the session of a HeartbeatClient that has no publications.
func (c *Session) closeIfUnused() {
	c.mu.Lock()
	unused := c.pubs.Len() == 0 && !c.closed
	if unused {
		c.closed = true
	}
	c.mu.Unlock()
	if unused {
		c.registry.dropSession(c)
	}
}

// markRecovered marks an instance as healthy after its heartbeats resumed.
func (h *HTTPClients) markRecovered(p *publication) {
	s := p.service
	s.mu.Lock()
	defer h.r.release(s)
	if p.removed || len(p.entries) == 0 || p.entries[0].registered.Healthy {
		return
	}
	s.setHealth(p.entries[0], true, "a heartbeat was heard again", p.session.client.ID)
	s.changed()
	p.resetHeartbeatTimer()
}
