//go:build h2spec

package transport

import (
	"net"
	"os"
	"os/exec"
	"regexp"
	"sync"
	"testing"
)

// allPassed matches the summary of h2spec, which also exits with 0 if it has skipped cases or found none.
var allPassed = regexp.MustCompile(`\d{3} tests, \d+ passed, 0 skipped, 0 failed`)

// TestH2spec runs the conformance suite that H2SPEC names. See scripts/http2.sh.
func TestH2spec(t *testing.T) {
	withAndWithoutTLS(t, func(t *testing.T, s *testServer) {
		s.linger = hangUpTimeout
		host, port, _ := net.SplitHostPort(s.ln.Addr().String())
		args := []string{"--strict", "--timeout", "8", "--host", host, "--port", port} // less than prefaceTimeout
		if s.serverTLS != nil {
			s.serverTLS.NextProtos = []string{"h2"}
			args = append(args, "--tls", "--insecure")
		}
		var accepting sync.WaitGroup
		defer accepting.Wait()
		defer s.ln.Close()
		accepting.Go(s.acceptAll)
		out, err := exec.CommandContext(t.Context(), os.Getenv("H2SPEC"), args...).CombinedOutput()
		if err != nil || !allPassed.Match(out) {
			t.Fatalf("h2spec: %v\n%s", err, out)
		}
		t.Logf("%s", allPassed.Find(out))
	})
}

// acceptAll serves connections until the listener is closed.
func (s *testServer) acceptAll() {
	for {
		socket, err := s.ln.Accept()
		if err != nil {
			return
		}
		if s.serverTLS != nil {
			encrypted := s.secure(socket, s.serverTLS)
			if err := encrypted.Handshake(); err != nil {
				s.t.Error(err)
			}
			socket = encrypted
		}
		h := &echo{closed: make(chan struct{})}
		h.conn = s.NewConn(socket, h)
		h.conn.Start(nil)
	}
}
