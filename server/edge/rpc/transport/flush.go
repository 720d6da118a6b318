package transport

import (
	"sync"
	"syscall"
	"time"

	"github.com/nacre-server/nacre/server/base/capacity"
	"github.com/nacre-server/nacre/server/base/rawio"
)

// writeBatch is the number of encoded bytes above which further messages stay queued. Queued messages are shared
// with other connections, whereas encoding copies them.
const writeBatch = 64 << 10

// buffer holds encoded frames. Connections borrow one only until it is written.
type buffer struct {
	data    []byte
	written int
	err     error
	write   func(fd uintptr) bool // tryWrite, allocated once
}

var writeBuffers = sync.Pool{New: func() any {
	b := &buffer{}
	b.write = b.tryWrite
	return b
}}

func (b *buffer) len() int {
	if b == nil {
		return 0
	}
	return len(b.data)
}

// tryWrite writes as much as the socket accepts without waiting.
func (b *buffer) tryWrite(fd uintptr) bool {
	if b.written, b.err = rawio.Write(fd, b.data); b.err == syscall.EAGAIN {
		b.err = nil
	}
	return true
}

func (b *buffer) writeNow(raw syscall.RawConn) {
	if err := raw.Write(b.write); err != nil {
		b.err = err
	}
}

// release returns b to the pool.
func (b *buffer) release() {
	if cap(b.data) <= 2*writeBatch {
		b.data, b.written, b.err = b.data[:0], 0, nil
		writeBuffers.Put(b)
	}
}

// flush sends what the client has room for. It never waits: if the socket is full, or if there is much to write,
// another goroutine continues. c.mu must be held, and is released during writes.
func (c *Conn) flush() {
	if c.flushing || c.phase == closed || c.out == nil && c.queued.Load() == 0 {
		return
	}
	c.flushing = true
	var b *buffer
	_, raw := c.wire()
	for i := 0; i < 4 && raw != nil && c.phase < hangingUp; i++ {
		if b = c.takeFrames(); b == nil {
			c.flushing = false
			return
		}
		c.mu.Unlock()
		if c.encrypt(b); b.err == nil {
			b.writeNow(raw)
		}
		c.mu.Lock()
		if b.err == nil && b.written < len(b.data) && c.phase != closed {
			break
		}
		c.finishWrite(b)
		b = nil
	}
	if c.phase != closed {
		c.goFlush(b)
	}
}

// goFlush continues a flush with blocking writes, starting with the rest of b if it isn't nil.
func (c *Conn) goFlush(b *buffer) {
	c.goTask(func(c *Conn) {
		if b != nil {
			c.writeRest(b)
		}
		c.mu.Lock()
		if b != nil {
			c.finishWrite(b)
		}
		for b = c.takeFrames(); b != nil; b = c.takeFrames() {
			c.mu.Unlock()
			if c.encrypt(b); b.err == nil {
				c.writeRest(b)
			}
			c.mu.Lock()
			c.finishWrite(b)
		}
		c.flushing = false
		last := c.phase == hangingUp
		if last {
			c.phase = closed
		}
		c.mu.Unlock()
		if last {
			c.closeWrite()
		}
	})
}

// writeRest writes what remains of b, and waits for the client if necessary.
func (c *Conn) writeRest(b *buffer) {
	if b.len() > capacity.FreeUnread {
		unread := c.srv.cfg.Capacity.Track(b.data, c)
		defer c.srv.cfg.Capacity.Untrack(unread)
	}
	socket, _ := c.wire()
	_, b.err = socket.Write(b.data[b.written:])
}

// takeFrames returns the frames to write next, or nil. c.mu must be held.
func (c *Conn) takeFrames() *buffer {
	if c.phase == closed {
		return nil
	}
	c.encodeQueued()
	b := c.out
	c.out = nil
	return b
}

// finishWrite releases b, and ends the connection if writing it failed. c.mu must be held.
func (c *Conn) finishWrite(b *buffer) {
	if b.err != nil {
		c.phase = closed
		_ = c.socket.SetReadDeadline(time.Unix(1, 0)) // wakes the connection's goroutine
	}
	b.release()
}
