package naming

import (
	"context"
	"slices"
	"sync"
	"time"
)

// Answer is the result of connecting to the port of an instance.
type Answer uint32

// The results of a probe.
const (
	notProbed Answer = iota
	// Accepts means that the instance accepts the connection.
	Accepts
	// Refuses means that the machine of the instance refuses the connection. Only this shows that the instance is dead.
	Refuses
	// NoAnswer means that the connection isn't established in time.
	NoAnswer
	// Unprobeable means that this node has no route to the instance, or is not permitted to connect to it.
	Unprobeable
)

const (
	// probeInterval is how often an absent client is probed.
	probeInterval = 5 * time.Second
	// maxProbes is the maximum number of concurrent probes.
	maxProbes = 256
	// maxProbedAddresses is how many addresses of a client are probed. Even if it has thousands of instances, a few
	// are enough to tell whether it is alive.
	maxProbedAddresses = 3
)

// prober connects to the ports of absent clients.
type prober struct {
	registry *Registry
	slots    chan struct{}
	running  sync.WaitGroup
}

func newProber(r *Registry) *prober {
	return &prober{registry: r, slots: make(chan struct{}, maxProbes)}
}

// startDue starts the probes that are due. They may have to wait for a slot, but an instance stays until its first
// probe has ended, so thousands of silent addresses can't cost a reachable one its place.
func (p *prober) startDue(ctx context.Context, all []*absence) {
	now := p.registry.mono()
	var due []*absence
	for _, a := range all {
		isDue := p.registry.cfg.Probe != nil && now >= a.probeAt && a.facts().needsProbe()
		if isDue && !a.isProbing.Swap(true) {
			a.probeAt = now + int64(probeInterval-absenceInterval/2) // the tick that is nearest to the end of the interval
			due = append(due, a)
		}
	}
	if len(due) == 0 {
		return
	}
	p.running.Go(func() {
		for _, a := range due {
			p.slots <- struct{}{}
			p.running.Go(func() {
				defer func() { <-p.slots }()
				p.probeClient(ctx, a)
			})
		}
	})
}

func (p *prober) probeClient(ctx context.Context, a *absence) {
	defer a.isProbing.Store(false)
	answer := p.registry.probe(ctx, a.client.addresses())
	if ctx.Err() != nil {
		return
	}
	if a.answer.Store(uint32(answer)); a.isOverdue() {
		p.registry.absences.requestReview()
	}
}

// probe returns Accepts if one of the addresses does, and Unprobeable if none of them can be probed. Each is tried
// twice, because a packet may have been lost.
func (r *Registry) probe(ctx context.Context, addresses []string) Answer {
	result := Unprobeable
	for range 2 {
		for _, address := range addresses {
			switch answer := r.cfg.Probe(ctx, address); {
			case answer == Accepts:
				return answer
			case answer == NoAnswer, answer == Refuses && result == Unprobeable:
				result = answer
			}
		}
	}
	return result
}

// probed returns the address to probe, or none if it has no port.
func (a addr) probed() []string {
	if a.port == 0 {
		return nil
	}
	return []string{InstanceID{IP: a.ip, Port: a.port}.Address()}
}

// addresses implements absentee. It returns up to maxProbedAddresses different addresses of instances that the client published.
func (c *Session) addresses() (list []string) {
	for _, p := range c.publications() {
		p.service.mu.Lock()
		step := max(len(p.entries)/maxProbedAddresses, 1)
		for n := 0; n < len(p.entries) && len(list) < maxProbedAddresses; n += step {
			if id := p.entries[n].registered.Of(); id.Port != 0 && !slices.Contains(list, id.Address()) {
				list = append(list, id.Address())
			}
		}
		p.service.mu.Unlock()
		if len(list) == maxProbedAddresses {
			break
		}
	}
	return list
}
