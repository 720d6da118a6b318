package redirect

import "time"

// round is one occasion on which a node that still serves reads disconnects clients. It is immutable.
type round struct {
	at time.Time
	// ended is the number of connections that the round has ended.
	ended int
	// disconnected says when the clients of an address were last disconnected. It only has addresses that are connected, or
	// may still come back.
	disconnected map[string]time.Time
}

// nextRound returns the round after `last`, and the connections that it ends. The first round, whose `last` is nil, ends
// all of them. Later ones end those of applications that have started since, which may have picked an isolated node.
func nextRound(last *round, conns []Connection, now time.Time, interval time.Duration) (next *round, due []Connection) {
	next = &round{at: now, disconnected: make(map[string]time.Time)}
	if last == nil {
		for _, c := range conns {
			next.disconnected[c.Address] = now
		}
		next.ended = len(conns)
		return next, conns
	}
	// The Python SDK waits for each node that is down before it tries the next.
	returnTime := 2 * interval
	for address, at := range last.disconnected {
		if now.Sub(at) < returnTime {
			next.disconnected[address] = at
		}
	}
	// If most clients have found another node, a load balancer may have brought back the rest. They count as new.
	mostLeft := 2*len(conns) < last.ended
	var arrivals []Connection
	for _, c := range conns {
		switch {
		case mostLeft:
			delete(next.disconnected, c.Address)
			arrivals = append(arrivals, c)
		case last.cameBack(c, returnTime):
			next.disconnected[c.Address] = last.disconnected[c.Address]
		default:
			arrivals = append(arrivals, c)
		}
	}
	for _, c := range arrivals {
		if hasStarted := now.Sub(c.Since) >= interval; hasStarted {
			next.disconnected[c.Address] = now
		}
	}
	// An application's younger connections go with its first, or they would later seem to have come back.
	for _, c := range arrivals {
		if next.disconnected[c.Address].Equal(now) {
			due = append(due, c)
		}
	}
	next.ended = len(due)
	return next, due
}

// cameBack reports whether a connection belongs to a client that was disconnected before, and found no other node.
func (r *round) cameBack(c Connection, within time.Duration) bool {
	at, ok := r.disconnected[c.Address]
	return ok && c.Since.Sub(at) < within
}
