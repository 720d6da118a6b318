package naming

import (
	"context"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

// recentRegistration is how long a registration may be unknown to other nodes: until their next comparison.
const recentRegistration = 5 * time.Second

// CatchUp fetches what other nodes have just acknowledged about a service. Behind a load balancer, the request after
// a registration may arrive here before the registration does. Call CatchUp before refusing a change because
// something doesn't exist. It always includes the instance at ip and port, unless ip is "".
//
// It skips nodes that don't respond, and does nothing on a standalone server.
func (r *Registry) CatchUp(ctx context.Context, k Key, ip string, port int) {
	var requests sync.WaitGroup
	defer requests.Wait()
	if r.HTTP.owners != nil && checkKey(&k) == nil {
		q := newForwardRequest(namingpb.Asked_LOOK_UP, Actor{}, k, &Instance{IP: ip, Port: port})
		for _, node := range r.HTTP.owners.Others() {
			requests.Go(func() { r.HTTP.forward(node, q) })
		}
	}
	if r.cfg.Strong != nil {
		ctx, cancel := context.WithTimeout(ctx, forwardTimeout)
		defer cancel()
		_ = r.cfg.Strong(ctx) // without a quorum or database, the write that follows reports it
	}
}

// ExistsAnywhere is Exists, but also finds a service that was just created on another node.
func (r *Registry) ExistsAnywhere(ctx context.Context, k Key) bool {
	if r.Exists(k) {
		return true
	}
	r.CatchUp(ctx, k, "", 0)
	return r.Exists(k)
}

// recentClients answers CatchUp. It returns the clients of this node that registered in a service recently, or
// have the instance at an address, as many as fit into a response.
func (r *Registry) recentClients(k Key, a addr) (list []*namingpb.Copy) {
	s := r.lock(&k)
	if s == nil {
		return nil
	}
	var ids []string
	seen, since := make(map[*Session]bool), r.wall()-recentRegistration.Milliseconds()
	for _, e := range s.sorted {
		switch c := e.pub.session; {
		case c.table != nil || !e.registered.Ephemeral:
		case a == addr{e.registered.IP, e.registered.Port}:
			seen[c], ids = true, append([]string{c.client.ID}, ids...)
		case !seen[c] && e.pub.sinceMs >= since:
			seen[c], ids = true, append(ids, c.client.ID)
		}
	}
	s.mu.Unlock()
	size := 0
	for _, id := range ids {
		for _, m := range r.copies.encodeForAnswer(id) {
			list, size = append(list, m), size+proto.Size(m)
		}
		if size > maxAnswerBytes {
			break
		}
	}
	return list
}
