package rpc

import (
	"crypto/tls"
	"net"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/clock"
	"github.com/nacre-server/nacre/server/tlsconf"
	"github.com/nacre-server/nacre/server/tlsconf/securetest"
)

// TestHangUpDoesNotWaitForBlockedTLSWrite hangs up on a TLS client that doesn't read while a write to it
// is blocked. Waiting would stall the monitor of all connections.
func TestHangUpDoesNotWaitForBlockedTLSWrite(t *testing.T) {
	files := securetest.Files(t, time.Hour)
	certificate, err := tlsconf.Load(files.Cert, files.Key)
	if err != nil {
		t.Fatal(err)
	}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	met := make(chan error, 1)
	go func() {
		c, err := tls.Dial("tcp", ln.Addr().String(), files.Client(t))
		if err == nil {
			t.Cleanup(func() { c.Close() })
		}
		met <- err
	}()
	nc, err := ln.Accept()
	if err != nil {
		t.Fatal(err)
	}
	l := &link{Conn: tls.Server(nc, certificate.Config()), encrypted: true}
	defer nc.Close()
	written, ended := make(chan struct{}, 1<<10), make(chan struct{})
	go func() {
		defer close(ended)
		for piece := make([]byte, 64<<10); ; {
			if _, err := l.Conn.Write(piece); err != nil {
				return
			}
			written <- struct{}{}
		}
	}()
	if err := <-met; err != nil {
		t.Fatal(err)
	}
	for blocked := false; !blocked; {
		select {
		case <-written:
		case <-time.After(200 * time.Millisecond):
			blocked = true
		}
	}
	began := clock.Mono()
	l.hangUp()
	if took := clock.Mono().Sub(began); took > hangUpTime/2 {
		t.Errorf("it took %v", took)
	}
	<-ended
}
