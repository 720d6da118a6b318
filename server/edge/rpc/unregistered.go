package rpc

import "sync"

const (
	// A proxy is suspected if, within splitWithin ns, splitThreshold connections from one address send requests
	// without a registered client. A few such connections are normal when clients reconnect.
	splitThreshold = 5
	splitWithin    = int64(60e9)
	// splitHint explains the cause in the error message that the SDK logs.
	splitHint = " The calls of this client arrive on several connections: a proxy in between opens one per call, as nginx does with grpc_pass. Forward the gRPC port as TCP."
)

// splits detects proxies that spread a client's calls over several connections. This breaks clients, because
// the server identifies the client of a call only by its connection.
type splits struct {
	mu   sync.Mutex
	seen map[string]split
}

// split counts the connections from one address that sent requests without a registered client.
type split struct {
	since  int64 // in ns of Server.mono
	conns  int
	logged bool
}

// unregistered rejects a request on a connection without a registered client.
func (s *Server) unregistered(l *link) reply {
	const text = "Connection is unregistered."
	now := s.mono()
	s.splits.mu.Lock()
	at, ok := s.splits.seen[l.ip]
	if !ok || now-at.since > splitWithin {
		if s.splits.seen == nil || len(s.splits.seen) > 1000 {
			s.splits.seen = make(map[string]split)
		}
		at = split{since: now}
	}
	if !l.calledWithoutClient.Swap(true) {
		at.conns++
	}
	s.splits.seen[l.ip] = at
	s.splits.mu.Unlock()
	if at.conns < splitThreshold || !s.hasClientFromSameIP(l) {
		return s.refuse(codeUnknown, text)
	}
	if !at.logged {
		at.logged = true
		s.splits.mu.Lock()
		s.splits.seen[l.ip] = at
		s.splits.mu.Unlock()
		s.cfg.Log.Warn("gRPC calls arrive without their client's connection: a proxy opens a connection per call, as nginx does with grpc_pass; "+
			"forward the gRPC port as TCP", "from", l.ip)
	}
	return s.refuse(codeUnknown, text+splitHint)
}

// hasClientFromSameIP reports whether another connection from the address of l has a registered client.
func (s *Server) hasClientFromSameIP(l *link) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for other := range s.links {
		if other != l && other.ip == l.ip && other.registered.Load() != nil {
			return true
		}
	}
	return false
}
