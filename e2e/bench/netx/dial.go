// Package netx opens many connections from one machine.
package netx

import (
	"context"
	"net"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	// portsPerSource is the maximum number of connections per source address. Linux has 28232 ephemeral
	// ports, and becomes slow at finding a free one when half of them are in use.
	portsPerSource = 10000
	// ipBindAddressNoPort is the socket option IP_BIND_ADDRESS_NO_PORT. The kernel then chooses the local port when
	// connecting, not when binding, so that connections from different addresses can use the same port.
	ipBindAddressNoPort = 24
	dialTimeout         = 20 * time.Second
)

// Dialer opens TCP connections. If one local address has too few ports for all connections to a loopback server, it
// spreads them over several addresses 127.0.0.x.
type Dialer struct {
	sources int
	next    atomic.Uint64
}

// NewDialer returns a dialer for this number of concurrent connections.
func NewDialer(connections int) *Dialer {
	return &Dialer{sources: 1 + connections/portsPerSource}
}

// Dial opens one TCP connection.
func (d *Dialer) Dial(ctx context.Context, addr string) (net.Conn, error) {
	dialer := net.Dialer{Timeout: dialTimeout, KeepAlive: -1}
	if d.sources > 1 && isLoopback(addr) {
		source := byte(1 + d.next.Add(1)%uint64(d.sources))
		dialer.LocalAddr = &net.TCPAddr{IP: net.IPv4(127, 0, 0, source)}
		dialer.Control = lateBindPort
	}
	return dialer.DialContext(ctx, "tcp4", addr)
}

func isLoopback(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return false
	}
	ip := net.ParseIP(host)
	return host == "localhost" || (ip != nil && ip.IsLoopback())
}

func lateBindPort(_, _ string, raw syscall.RawConn) error {
	var err error
	if ctrlErr := raw.Control(func(fd uintptr) {
		err = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_IP, ipBindAddressNoPort, 1)
	}); ctrlErr != nil {
		return ctrlErr
	}
	return err
}
