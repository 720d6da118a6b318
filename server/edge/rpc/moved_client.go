package rpc

import "time"

// moveTimeout is the maximum time between asking a client to move and its disconnect. If the
// client disconnects later, its instances are removed immediately.
const moveTimeout = 30 * time.Second

// Redirect asks a client to move to another server, like Reset. The difference is that the client's registrations
// stay here for a while after it disconnects, so that it can register on the other server first.
func (c *Conn) Redirect(ip, port string) {
	c.askedToMoveAt.Store(c.srv.mono()) // not on its answer, which may be lost when it closes the connection
	c.Reset(ip, port, nil)
}

// isMoving reports whether a client whose connection has ended is on its way to another server.
func (c *Conn) isMoving() bool {
	switch {
	case c.wasSentAway.Load():
		return true
	case c.ignoresResets:
		// This SDK cancels its stream before it leaves a server, which a crashed process can't do.
		return c.wasAskedToMove() && c.hasCancelled.Load()
	}
	return c.wasAskedToMove()
}

// wasAskedToMove reports whether the client was recently asked to move to another server.
func (c *Conn) wasAskedToMove() bool {
	asked := c.askedToMoveAt.Load()
	return asked != 0 && c.srv.mono()-asked <= int64(moveTimeout)
}
