package rawio

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"golang.org/x/net/nettest"
)

func connect() (a, b Conn, err error) {
	ln, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return a, b, err
	}
	defer ln.Close()
	client, err := net.DialTCP("tcp", nil, ln.Addr().(*net.TCPAddr))
	if err != nil {
		return a, b, err
	}
	server, err := ln.AcceptTCP()
	if err != nil {
		return a, b, errors.Join(err, client.Close())
	}
	return NewConn(client), NewConn(server), nil
}

func pair(t *testing.T) (a, b Conn) {
	t.Helper()
	a, b, err := connect()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { a.Close(); b.Close() })
	return a, b
}

func TestConnIsANetConn(t *testing.T) {
	nettest.TestConn(t, func() (net.Conn, net.Conn, func(), error) {
		a, b, err := connect()
		return a, b, func() { a.Close(); b.Close() }, err
	})
}

func TestInterruptedWriteReportsWhatWasSent(t *testing.T) {
	a, b := pair(t)
	data := bytes.Repeat([]byte("0123456"), 8<<20) // more than the sockets hold
	sent := make(chan int)
	go func() {
		n, err := a.Write(data)
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("Write returned %v, want a timeout", err)
		}
		a.Close()
		sent <- n
	}()
	first := make([]byte, 1)
	if _, err := b.Read(first); err != nil {
		t.Fatal(err)
	}
	_ = a.SetWriteDeadline(time.Unix(1, 0))
	n := <-sent
	rest, err := io.ReadAll(b)
	if err != nil || !bytes.Equal(append(first, rest...), data[:n]) {
		t.Errorf("received %d bytes and %v, but Write reported %d", 1+len(rest), err, n)
	}
}

func TestResetIsAnError(t *testing.T) {
	a, b := pair(t)
	_ = b.SetLinger(0)
	b.Close()
	var opErr *net.OpError
	if _, err := a.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNRESET) || !errors.As(err, &opErr) {
		t.Errorf("Read returned %#v", err)
	}
	if _, err := a.Write([]byte("x")); !errors.Is(err, syscall.EPIPE) {
		t.Errorf("Write returned %#v", err)
	}
}
