package transport

import "time"

// floodGuard detects clients that keep the server busy without making calls.
type floodGuard struct {
	second     time.Duration // start of the second that overhead belongs to
	lastPing   time.Duration
	overhead   int32
	earlyPings uint8
	sentData   bool // DATA or HEADERS since the last ping
}

// countOverhead counts a frame that doesn't advance a call.
func (g *floodGuard) countOverhead() *connError {
	if t := now(); t-g.second >= time.Second {
		g.second, g.overhead = t, 0
	}
	if g.overhead++; g.overhead > maxOverhead {
		return calmDown("too many frames without data")
	}
	return nil
}

// countPing applies gRPC's keepalive policy. Clients recognize its reason, and then ping less often.
func (g *floodGuard) countPing() *connError {
	t := now()
	switch {
	case g.sentData:
		g.earlyPings = 0
	case g.lastPing != 0 && t-g.lastPing < minPingInterval:
		g.earlyPings++
	}
	g.lastPing, g.sentData = t, false
	if g.earlyPings > maxEarlyPings {
		return calmDown("too_many_pings")
	}
	return nil
}

// countSent counts a DATA frame that the server sends.
func (g *floodGuard) countSent(size int, endsMessage bool) {
	g.sentData = true
	if endsMessage || size >= minUsefulData {
		g.overhead = max(g.overhead-overheadPerFrame, -maxOverhead)
	}
}
