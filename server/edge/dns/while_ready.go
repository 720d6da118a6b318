package dns

import (
	"context"
	"errors"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// readyInterval is how often the server checks whether it can answer queries.
const readyInterval = 100 * time.Millisecond

// Reserve checks that an address is free, and returns it with its port.
func Reserve(addr string) (string, error) {
	udp, tcp, err := Listen(addr)
	if err != nil {
		return "", err
	}
	return tcp.Addr().String(), errors.Join(udp.Close(), tcp.Close())
}

// ServeWhileReady waits for the `start` channel to close, then answers queries until ctx ends. It only listens
// while the server can answer: resolvers such as CoreDNS try another node if the port is closed, but pass a
// SERVFAIL response on to the client.
func (s *Server) ServeWhileReady(ctx context.Context, addr string, start <-chan struct{}) error {
	select {
	case <-ctx.Done():
		return nil
	case <-start:
	}
	// wait waits until canServe succeeds (if serving is true) or fails (if serving is false). It returns
	// false if ctx ends first.
	wait := func(ctx context.Context, serving bool) bool {
		for (s.canServe() == nil) != serving {
			select {
			case <-ctx.Done():
				return false
			case <-clock.NextTick(readyInterval):
			}
		}
		return ctx.Err() == nil
	}
	for failed := false; wait(ctx, true); {
		udp, tcp, err := Listen(addr)
		if err != nil {
			if !failed {
				s.log.Error("DNS listen failed, retrying", "addr", addr, "error", err)
			}
			failed = true
			select {
			case <-ctx.Done():
			case <-clock.NextTick(readyInterval):
			}
			continue
		}
		failed = false
		s.log.Info("serving DNS", "zone", Zone, "addr", addr)
		serveCtx, stop := context.WithCancel(ctx)
		ended := make(chan error, 1)
		go func() {
			defer stop()
			ended <- s.Serve(serveCtx, udp, tcp)
		}()
		wait(serveCtx, false)
		stop()
		if err := <-ended; err != nil {
			return err
		}
	}
	return nil
}
