package rehearsal

import (
	"crypto/tls"
	"errors"
)

// reachThroughProxy makes one attempt on each of the proxy's ports.
func (s *site) reachThroughProxy() (httpErr, grpcErr error) {
	dialer := tls.Dialer{Config: s.tlsConfig()}
	dialer.Config.ServerName = "nacre.example.com"
	conn, grpcErr := dialer.DialContext(s.t.Context(), "tcp", proxyIP+":9848")
	if grpcErr == nil {
		grpcErr = conn.Close()
	}
	return s.getJSON(publicURL+"/livez", nil), grpcErr
}

// expectProxyUsesReturnedNodes restarts all nodes. nginx avoids a node for ten seconds after a failure, but must not
// refuse clients when that leaves it no node. A quick rolling upgrade has the same effect.
func (s *site) expectProxyUsesReturnedNodes() {
	s.t.Helper()
	const attempts = 10 // for gRPC, each of nginx's workers counts failures by itself
	s.onAllNodes("systemctl stop nacre")
	for range attempts {
		if httpErr, grpcErr := s.reachThroughProxy(); httpErr == nil || grpcErr == nil {
			s.t.Fatalf("without nodes, HTTP fails with %v and gRPC with %v", httpErr, grpcErr)
		}
	}
	s.onAllNodes("systemctl start nacre")
	s.awaitReady()
	for range attempts {
		noError(s.t, errors.Join(s.reachThroughProxy()))
	}
}
