package naming

import (
	"slices"
	"time"
)

// Silence is a mass failure only if it reaches all three limits. The first two keep the hold away from small
// installations, and from the failure of one machine or of one client with many instances.
const (
	minSilentClients = 10
	minSilentHosts   = 3
	minSilentPercent = 30
)

// silenceWindow is how far apart two timeouts may be to count as simultaneous. Clients that are cut off in the same
// moment time out up to 7 s apart, because their last messages were not simultaneous.
const silenceWindow = 15 * time.Second

// SilenceNotice is how long before its timeout a gRPC client counts as silent. When the first client of a network
// fault times out, all others must already count.
const SilenceNotice = 7 * time.Second

// Silence counts the silent clients of a node.
type Silence struct {
	// Recent are those that are about to time out, or just did. Missing also includes those that were held earlier.
	Recent  Tally `json:"recent"`
	Missing Tally `json:"missing"`
}

// Tally counts clients and their instances.
type Tally struct {
	Clients   int `json:"clients"`
	Instances int `json:"instances"`
	// Hosts are some of the instances' IP addresses, without duplicates: only as many as a decision needs.
	Hosts []string `json:"hosts"`
	// ByService counts the instances by the text of their service's key.
	ByService map[string]int `json:"byService,omitempty"`
	// orphans are the instances whose node is down, too.
	orphans int
}

func (t *Tally) add(o Tally) {
	t.Clients, t.Instances = t.Clients+o.Clients, t.Instances+o.Instances
	for _, host := range o.Hosts {
		t.addHost(host)
	}
	for service, n := range o.ByService {
		t.addToService(service, n)
	}
}

func (t *Tally) addToService(service string, n int) {
	if t.ByService == nil {
		t.ByService = make(map[string]int)
	}
	t.ByService[service] += n
}

func (t *Tally) addHost(host string) {
	if len(t.Hosts) < minSilentHosts && !slices.Contains(t.Hosts, host) {
		t.Hosts = append(t.Hosts, host)
	}
}

// count adds an instance. `seen` has the clients that were counted so far.
func (t *Tally) count(service string, e *entry, seen map[*Session]bool) {
	t.Instances++
	t.addToService(service, 1)
	if e.pub.session.table != nil {
		t.orphans++
	}
	t.addHost(e.registered.IP)
	if !seen[e.pub.session] {
		seen[e.pub.session] = true
		t.Clients++
	}
}

// isMass reports whether t is a mass failure among `total` instances.
func (t *Tally) isMass(total int) bool {
	return t.Clients >= minSilentClients && len(t.Hosts) >= minSilentHosts && t.Instances*100 >= total*minSilentPercent
}

// suggestsNetwork reports whether t is a mass failure that a dead machine doesn't explain. Schedulers spread the
// replicas of a service, so a machine takes a minority of each with it. A network fault takes most instances, or most of
// each service that it hits, or a node together with its clients.
func (t *Tally) suggestsNetwork(registered *Tally) bool {
	if !t.isMass(registered.Instances) {
		return false
	}
	inLostServices := 0
	for service, silent := range t.ByService {
		if silent > 1 && silent*2 > registered.ByService[service] {
			inLostServices += silent
		}
	}
	return t.Instances*2 > registered.Instances || max(inLostServices, t.orphans)*2 > t.Instances
}

// SetSilent records whether a gRPC client will time out within SilenceNotice unless it responds.
func (c *Session) SetSilent(silent bool) { c.silent.Store(silent) }

// Silence counts the silent clients that this node owns. It passes over all instances.
func (h *Hold) Silence() Silence {
	s, _ := h.r.countSilent(false)
	return s
}

// countSilent returns two counts. `out` counts this node's clients that have stopped responding, and `registered` counts
// the ephemeral instances of the whole cluster. If `orphans` is set, `out` also includes the clients of nodes that are
// down, which this node knows from its replicated copies.
func (r *Registry) countSilent(orphans bool) (out Silence, registered Tally) {
	now, recent, missing := r.mono(), make(map[*Session]bool), make(map[*Session]bool)
	for _, k := range r.Queries.keys() {
		s := r.lock(&k)
		if s == nil {
			continue
		}
		service, before := k.String(), registered.Instances
		for e := range s.shownEntries { // the client of an older registration has reconnected
			if !e.registered.Ephemeral {
				continue
			}
			registered.Instances++
			if e.pub.session.table != nil && !orphans {
				continue
			}
			silent, heldAt := e.silence(now)
			if !silent {
				continue
			}
			out.Missing.count(service, e, missing)
			if heldAt == 0 || now-heldAt < int64(silenceWindow) {
				out.Recent.count(service, e, recent)
			}
		}
		s.mu.Unlock()
		registered.addToService(service, registered.Instances-before)
	}
	return out, registered
}

// silence reports whether the client of e is silent, and since when e is held, 0 if it is not. The caller holds the
// service's lock.
func (e *entry) silence(now int64) (silent bool, heldAt int64) {
	c, b, a := e.pub.session, e.pub.heartbeat, e.pub.absence()
	switch heldSince := e.pub.heldSince.Load(); {
	case a != nil && heldSince != 0:
		return true, heldSince
	case a != nil && c.table != nil:
		return a.waited() >= Grace-SilenceNotice && a.facts().mayBeCutOff(), 0
	case c.table != nil, c.local.Load():
		return false, 0
	case a != nil:
		return a.facts().mayBeCutOff(), 0
	case b == nil:
		return c.silent.Load(), 0
	}
	last := max(b.last.Load(), c.registry.HTTP.graceUntil.Load())
	times, quietMs := b.settings.Load(), (now-last)/int64(time.Millisecond)
	timeoutMs, intervalMs := min(times.TimeoutMs, times.DeleteMs), times.IntervalMs
	if !times.CustomInterval {
		intervalMs = c.registry.switches.Get().ClientBeatInterval
	}
	return quietMs >= min(max(timeoutMs/2, intervalMs*5/4), timeoutMs) && quietMs < timeoutMs+silenceWindow.Milliseconds(), 0
}
