package naming

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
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
	// probeInterval is the pause between two rounds of probes.
	probeInterval = 5 * time.Second
	// maxProbes is the maximum number of concurrent probes.
	maxProbes = 256
	// maxProbedAddresses is how many addresses of a client are probed. Even if it has thousands of instances, a few
	// are enough to tell whether it is alive.
	maxProbedAddresses = 3
)

// probeTarget is a client whose instances are absent.
type probeTarget struct {
	// addresses are the host:port of some of its instances. The list is empty if no instance has a port.
	addresses []string
	record    func(Answer)
}

// probeAbsent probes the absent instances regularly until ctx ends. A client that has just left this node is probed
// without waiting for the next round. The loss of a node starts a round, because heartbeats may be about to time out.
func (r *Registry) probeAbsent(ctx context.Context) {
	lastRound := r.mono()
	nextRound := lastRound + int64(probeInterval)
	for {
		select {
		case <-ctx.Done():
			return
		case <-clock.NextTick(absenceInterval):
		}
		lostAt, isNodeDown := r.copies.lastNodeLoss()
		isNewLoss := isNodeDown && lostAt >= lastRound
		if r.mono() < nextRound && !isNewLoss {
			wasProbed := func(c *Session) bool { return c.lastAnswer() != notProbed }
			r.probeAll(ctx, targetsOf(slices.DeleteFunc(r.moved.all(), wasProbed)))
			continue
		}
		lastRound = r.mono()
		r.probeAll(ctx, slices.Concat(r.HTTP.probeTargets(), r.remembered.probeTargets(), targetsOf(r.absentSessions())))
		nextRound = r.mono() + int64(probeInterval)
	}
}

func targetsOf(clients []*Session) (targets []probeTarget) {
	for _, c := range clients {
		targets = append(targets, probeTarget{c.addresses(), c.setAnswer})
	}
	return targets
}

// probeAll probes the targets, and returns when it has recorded all answers.
func (r *Registry) probeAll(ctx context.Context, targets []probeTarget) {
	var probes sync.WaitGroup
	slots := make(chan struct{}, maxProbes)
	for _, target := range targets {
		slots <- struct{}{}
		probes.Go(func() {
			defer func() { <-slots }()
			if answer := r.probe(ctx, target.addresses); ctx.Err() == nil {
				target.record(answer)
			}
		})
	}
	probes.Wait()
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

func (c *Session) setAnswer(a Answer) { c.answer.Store(uint32(a)) }

// lastAnswer returns the result of the last probe since the client became absent.
func (c *Session) lastAnswer() Answer { return Answer(c.answer.Load()) }

// addresses returns up to maxProbedAddresses different addresses of instances that the client published.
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
