package rpc

import (
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
)

const (
	// moveTimeout is the maximum time between asking a client to move and its disconnect. If the
	// client disconnects later, its instances are removed immediately.
	moveTimeout = 30 * time.Second
	// movedRetention is how long the instances of a moved client stay registered here. Java clients register
	// again up to three seconds after they have connected to the other server, and subscribers must not lose
	// the instances in the meantime. SDKs of other languages take longer; see naming.Session.HasUnmovedInstances.
	movedRetention = 5 * time.Second
)

// Redirect asks a client to move to another server, like Reset. The difference is that the client's registrations
// stay here for a while after it disconnects, so that it can register on the other server first.
func (c *Conn) Redirect(ip, port string) {
	c.askedToMoveAt.Store(c.srv.mono()) // not on its answer, which may be lost when it closes the connection
	c.Reset(ip, port, nil)
}

// movedClients holds the registrations of clients that moved to another server.
type movedClients struct {
	mu      sync.Mutex
	clients []movedClient
}

type movedClient struct {
	session ops.ServiceSession
	at      int64 // time of the disconnect, in ns of Server.mono
	slow    bool  // the SDK may need naming.ReturnTime to register again
}

// expired reports whether the client has had enough time to register on the other server. The full time is only for
// clients that are known to be alive or to be slow.
func (g movedClient) expired(now int64) bool {
	switch gone := time.Duration(now - g.at); {
	case !g.session.HasUnmovedInstances():
		return gone >= movedRetention
	case g.slow || g.session.AcceptsConnections():
		return gone >= naming.ReturnTime
	default: // its instances can't be probed
		return gone >= naming.Grace
	}
}

// retain keeps the registrations of c for a while if the client disconnected because it was
// asked to move. Otherwise it returns false, and the caller must remove the registrations.
func (m *movedClients) retain(c *Conn) bool {
	now, asked := c.srv.mono(), c.askedToMoveAt.Load()
	if asked == 0 || now-asked > int64(moveTimeout) {
		return false
	}
	c.naming.MarkMoving()
	m.mu.Lock()
	defer m.mu.Unlock()
	m.clients = append(m.clients, movedClient{c.naming, now, c.ignoresReset})
	return true
}

// closeExpired closes the naming sessions of moved clients after their retention time.
func (m *movedClients) closeExpired(now int64) {
	var over []movedClient
	m.mu.Lock()
	m.clients = slices.DeleteFunc(m.clients, func(g movedClient) bool {
		expired := g.expired(now)
		if expired {
			over = append(over, g)
		}
		return expired
	})
	m.mu.Unlock()
	for _, g := range over {
		g.session.Close("the client went to another server")
	}
}
