package link

import (
	"errors"
	"net"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// Listener accepts connections from nodes after a successful handshake. Handshakes run concurrently, so a
// silent client does not block others.
type Listener struct {
	net.Listener
	link  *Link
	ready chan *Conn
	done  chan struct{}
	err   error // why the accept loop ended; valid once `ready` is closed
	once  sync.Once

	mu               sync.Mutex
	handshakes       map[net.Conn]struct{} // connections with a handshake in progress
	handshakesByAddr map[string]int        // number of handshakes in progress, by address
}

// Listen creates a Listener that takes ownership of ln.
func (l *Link) Listen(ln net.Listener) *Listener {
	s := &Listener{Listener: ln, link: l, ready: make(chan *Conn), done: make(chan struct{}), handshakes: make(map[net.Conn]struct{}), handshakesByAddr: make(map[string]int)}
	go s.run() // ends when ln is closed; Close waits by draining s.ready
	return s
}

func (s *Listener) run() {
	var handshakes sync.WaitGroup
	slots := make(chan struct{}, maxHandshakes)
	for {
		nc, err := s.Listener.Accept()
		if err != nil {
			if s.ended(err) {
				s.err = err
				break
			}
			s.link.warnLimited("incoming node connection failed", s.Listener.Addr().String(), err.Error())
			continue // temporary, for example too many open files
		}
		ip, _, _ := net.SplitHostPort(nc.RemoteAddr().String())
		if !s.beginHandshake(ip) {
			_ = nc.Close()
			continue
		}
		select {
		case slots <- struct{}{}:
		case <-s.done:
			s.endHandshake(ip)
			_ = nc.Close()
			continue
		}
		handshakes.Go(func() {
			defer func() { <-slots; s.endHandshake(ip) }()
			s.handshake(nc)
		})
	}
	handshakes.Wait()
	close(s.ready)
}

// acceptPause is the pause after an accept error.
const acceptPause = 20 * time.Millisecond

// ended reports whether an accept error is permanent. After a temporary error, it waits for acceptPause.
func (s *Listener) ended(err error) bool {
	if errors.Is(err, net.ErrClosed) {
		return true
	}
	select {
	case <-s.done:
		return true
	case <-time.After(acceptPause):
		return false
	}
}

// beginHandshake reports whether another handshake from this address may start. If so, the caller must call
// endHandshake after the handshake.
func (s *Listener) beginHandshake(ip string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.handshakesByAddr[ip] >= maxHandshakesPerAddress {
		return false
	}
	s.handshakesByAddr[ip]++
	return true
}

func (s *Listener) endHandshake(ip string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.handshakesByAddr[ip]--; s.handshakesByAddr[ip] == 0 {
		delete(s.handshakesByAddr, ip)
	}
}

func (s *Listener) handshake(nc net.Conn) {
	if !s.trackHandshake(nc) {
		_ = nc.Close()
		return
	}
	c, err := s.link.accept(nc)
	s.mu.Lock()
	delete(s.handshakes, nc)
	s.mu.Unlock()
	if err != nil {
		_ = nc.Close()
		var reason *refusal
		if text := s.link.explain(err); text != "" && !(errors.As(err, &reason) && reason.self) {
			s.link.warnLimited("incoming node connection rejected", nc.RemoteAddr().String(), text)
		}
		return
	}
	select {
	case s.ready <- c:
	case <-s.done:
		_ = c.Close()
	}
}

// trackHandshake registers a connection during its handshake, so that Close can abort it. It returns false after
// Close.
func (s *Listener) trackHandshake(nc net.Conn) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case <-s.done:
		return false
	default:
	}
	s.handshakes[nc] = struct{}{}
	return true
}

// Accept implements net.Listener. It returns a *Conn.
func (s *Listener) Accept() (net.Conn, error) {
	c, ok := <-s.ready
	if !ok {
		return nil, s.err
	}
	return c, nil
}

// Close implements net.Listener. It waits for running handshakes to end. Accepted connections stay open.
func (s *Listener) Close() (err error) {
	s.once.Do(func() {
		err = s.Listener.Close()
		s.mu.Lock()
		close(s.done)
		for nc := range s.handshakes {
			_ = nc.SetDeadline(clock.Mono())
		}
		s.mu.Unlock()
	})
	for c := range s.ready { // until run has returned
		_ = c.Close()
	}
	return err
}
