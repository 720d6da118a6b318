package rpc

import (
	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
)

// A client gets one reason to move: either its connection ends, or it gets a reset and keeps the connection until it
// has left. SDKs reconnect once for each reason, and may register on the connection that they abandon.

// Disconnect ends the connection, which makes every SDK connect to the next server in its list. The client's
// registrations stay here for a while, so that it can register on the other server first.
func (c *Conn) Disconnect() {
	c.wasSentAway.Store(true)
	c.close()
}

// Reset asks the client to connect to the server whose main port is ip:port. If ip is "", the request names
// Config.Peer, or else no server. Clients open the new connection before they close the old one. The `done` callback,
// if not nil, is called with true if the client agrees, otherwise with false.
func (c *Conn) Reset(ip, port string, done func(ok bool)) {
	if done == nil {
		done = func(bool) {}
	}
	if peer := c.srv.cfg.Peer; ip == "" && peer != nil {
		ip, port = peer()
	}
	id := c.srv.nextID()
	b := append(requestBody(id), `,"module":"internal"`...)
	if ip != "" {
		b = append(b, `,"serverIp":`...)
		b = fastjson.AppendString(b, ip)
		b = append(b, `,"serverPort":`...)
		b = fastjson.AppendString(b, port)
	}
	b = append(b, '}')
	if !c.ask(id, payload.Encode("ConnectResetRequest", "", b), resetTimeout, done) {
		done(false)
	}
}

// Reload asks SDK clients to move to another server until only `keep` of them remain on this one. For ip and port, see
// Conn.Reset. It returns the number of clients that were asked.
func (s *Server) Reload(keep int, ip, port string) int {
	surplus := int(s.sdks.Load()) - keep
	n := 0
	for _, c := range s.Conns() {
		if n >= surplus {
			break
		}
		if c.sdk {
			c.Redirect(ip, port)
			n++
		}
	}
	return n
}
