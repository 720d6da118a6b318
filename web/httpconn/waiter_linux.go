package httpconn

import (
	"fmt"
	"os"
	"sync"
	"syscall"
)

// softLimit is the number of active connections at which the waiter starts to briefly delay further ones. If
// thousands of connections wake up at the same time, later ones can then reuse the buffers of earlier ones. The
// delay is limited to a few milliseconds, so slow requests don't block other connections.
const softLimit = 256

// waiter manages connections that have no goroutine or buffers: idle ones and those controlled by an Owner. It uses
// one epoll instance and waits for it through Go's network poller, so no thread is blocked. Events are one-shot: a
// connection must be rearmed after each event.
type waiter struct {
	srv  *Server
	file *os.File
	raw  syscall.RawConn
	fd   int

	mu    sync.Mutex // guards the fields below and Conn.since, .owner and .turn
	table []*Conn    // by file descriptor
	gen   int32
}

const (
	wantBytes = syscall.EPOLLIN | syscall.EPOLLRDHUP | syscall.EPOLLONESHOT
	wantEnd   = syscall.EPOLLRDHUP | syscall.EPOLLONESHOT
	isEnd     = syscall.EPOLLRDHUP | syscall.EPOLLHUP | syscall.EPOLLERR
)

func newWaiter(s *Server) (*waiter, error) {
	fd, err := syscall.EpollCreate1(syscall.EPOLL_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("epoll: %w", err)
	}
	if err := syscall.SetNonblock(fd, true); err != nil {
		_ = syscall.Close(fd)
		return nil, fmt.Errorf("epoll: %w", err)
	}
	w := &waiter{srv: s, fd: fd, file: os.NewFile(uintptr(fd), "epoll")}
	if w.raw, err = w.file.SyscallConn(); err != nil {
		_ = w.file.Close()
		return nil, fmt.Errorf("epoll: %w", err)
	}
	return w, nil
}

// add registers a new connection, which then waits for its first bytes.
func (w *waiter) add(c *Conn) error {
	raw, err := c.tcp.SyscallConn()
	if err != nil {
		return err
	}
	var socket int32
	if err := raw.Control(func(fd uintptr) { socket = int32(fd) }); err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	c.fd = socket
	w.gen++
	c.gen = w.gen
	c.since = w.second()
	for int(c.fd) >= len(w.table) {
		w.table = append(w.table, nil)
	}
	w.table[c.fd] = c
	return w.control(syscall.EPOLL_CTL_ADD, c, wantBytes)
}

// wait arms a connection in the `waiting` phase, so that it is served when bytes arrive.
func (w *waiter) wait(c *Conn) {
	w.mu.Lock()
	c.since = w.second()
	w.arm(c, wantBytes)
	w.mu.Unlock()
}

// watch registers o to be notified when the client disconnects. It also arms the connection for new bytes, so that
// Resume doesn't have to. If c.turn differs from `turn`, the connection was resumed in the meantime. o is then no
// longer its owner and isn't registered.
func (w *waiter) watch(c *Conn, o Owner, turn uint32) {
	w.mu.Lock()
	if c.turn == turn {
		c.owner = o
	}
	w.arm(c, wantBytes)
	w.mu.Unlock()
}

// forget removes a connection. It is called after the connection enters the `closed` phase and before the socket is
// closed.
func (w *waiter) forget(c *Conn) {
	w.mu.Lock()
	wasAdded := c.fd >= 0 // a shutdown can close a connection that is just being accepted
	if wasAdded && int(c.fd) < len(w.table) && w.table[c.fd] == c {
		w.table[c.fd] = nil
	}
	c.owner = nil
	w.mu.Unlock()
}

// arm sets the events that epoll reports for c next. The caller must hold mu. Otherwise, the descriptor of c
// could be closed and reused at the same time.
func (w *waiter) arm(c *Conn, events uint32) {
	if c.phase.Load() != closed {
		// The descriptor is open and registered, so this can't fail.
		_ = w.control(syscall.EPOLL_CTL_MOD, c, events)
	}
}

func (w *waiter) control(op int, c *Conn, events uint32) error {
	ev := syscall.EpollEvent{Events: events, Fd: c.fd, Pad: c.gen}
	return syscall.EpollCtl(w.fd, op, int(c.fd), &ev)
}

// run handles events until the waiter is closed.
func (w *waiter) run() {
	events := make([]syscall.EpollEvent, 128)
	happened := make([]pollEvent, 0, len(events))
	n := 0
	poll := func(uintptr) bool {
		for {
			var err error
			if n, err = syscall.EpollWait(w.fd, events, 0); err != syscall.EINTR {
				return n != 0 || err != nil
			}
		}
	}
	for {
		if err := w.raw.Read(poll); err != nil || n < 0 {
			return // the waiter was closed
		}
		happened = happened[:0]
		w.mu.Lock()
		for _, ev := range events[:n] {
			if int(ev.Fd) < len(w.table) {
				if c := w.table[ev.Fd]; c != nil && c.gen == ev.Pad {
					happened = append(happened, pollEvent{c, c.owner, ev.Events&isEnd != 0})
				}
			}
		}
		w.mu.Unlock()
		for i, h := range happened {
			w.handle(h)
			happened[i] = pollEvent{}
		}
		w.srv.throttle()
	}
}

type pollEvent struct {
	c     *Conn
	owner Owner
	end   bool
}

func (w *waiter) handle(h pollEvent) {
	c := h.c
	if c.phase.CompareAndSwap(waiting, serving) {
		w.srv.dispatch(c)
		return
	}
	if h.end {
		if p := c.phase.Load(); h.owner != nil && (p == parked || p == parkedReady) {
			h.owner.Disconnected()
		}
		return
	}
	if c.phase.CompareAndSwap(parked, parkedReady) {
		w.watchEnd(c)
		return
	}
	// The connection was resumed in the meantime. If it is already being served, there is nothing to do.
	if c.phase.CompareAndSwap(waiting, serving) {
		w.srv.dispatch(c)
	}
}

// watchEnd makes epoll report only a disconnect of c. It is used for a parked connection whose next request
// has already arrived. It does nothing if c was resumed in the meantime, because epoll must then still report
// new bytes.
func (w *waiter) watchEnd(c *Conn) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if c.phase.Load() == parkedReady {
		w.arm(c, wantEnd)
	}
}

// sweep closes waiting connections that exceeded the idle timeout. If `all` is true, it closes every waiting
// connection.
func (w *waiter) sweep(all bool) {
	var old []*Conn
	w.mu.Lock()
	now := w.second()
	reclaim := w.srv.blocksGRPC()
	for _, c := range w.table {
		if c != nil && (all || now-c.since > c.idleLimit(reclaim)) && c.phase.Load() == waiting {
			old = append(old, c)
		}
	}
	w.mu.Unlock()
	for _, c := range old {
		if c.phase.CompareAndSwap(waiting, serving) {
			c.closeNow()
		}
	}
}

func (w *waiter) close() { _ = w.file.Close() }
