package naming

import (
	"context"
	"net/netip"
	"sync"
	"sync/atomic"
)

// A gRPC client that ends closes its connection. An HTTP client that ends only falls silent, as it would in a network
// fault, so the hold needs further evidence for it.

// maxHoldProbes is how many silent instances one decision probes.
const maxHoldProbes = 16

// isLocal reports whether a program on this machine registered another address, as tests do. There is no network that
// could fail between it and the server, and a probe of that address would say nothing about it. A proxy looks the
// same, so this counts only with Config.ForThisMachine.
func isLocal(client, instance string) bool {
	ip, err := netip.ParseAddr(client)
	return err == nil && ip.IsLoopback() && client != instance
}

// processesEnded reports whether most of the new candidates are HTTP clients whose machines refuse connections. The
// network then works.
func (h *Hold) processesEnded(ctx context.Context, candidates []*absence) bool {
	probe := h.r.cfg.Probe
	if probe == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, silenceTimeout)
	defer cancel()
	var probes sync.WaitGroup
	var refused atomic.Int32
	var sampled int32
	for _, a := range candidates {
		if a.isHeld() || sampled == maxHoldProbes {
			continue
		}
		sampled++
		if addresses := a.client.addresses(); a.cause == heartbeatsStopped && len(addresses) > 0 {
			probes.Go(func() {
				if probe(ctx, addresses[0]) == Refuses {
					refused.Add(1)
				}
			})
		}
	}
	probes.Wait()
	return refused.Load()*2 > sampled
}
