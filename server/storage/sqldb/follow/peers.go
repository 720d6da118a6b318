package follow

import (
	"context"
	"encoding/binary"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// Peers calls the Handlers of other nodes on the same database.
type Peers interface {
	Call(ctx context.Context, to, method string, body []byte) ([]byte, error)
}

// methodChanged notifies another node of a new revision in the database.
const methodChanged = "external/changed"

// notifyTimeout limits the notification of other nodes. A node that misses it finds the change within
// tailEvery by polling the database.
const notifyTimeout = 300 * time.Millisecond

// UsePeers makes the node notify other nodes of its commits. The `others` function returns their ids. Call UsePeers
// before Run.
func (n *Node) UsePeers(p Peers, others func() []string) { n.peers, n.others = p, others }

// Handlers returns the methods that other nodes may call, by name.
func (n *Node) Handlers() map[string]cluster.Handler {
	return map[string]cluster.Handler{methodChanged: n.serveChanged}
}

func (n *Node) serveChanged(_ context.Context, _ string, body []byte) ([]byte, error) {
	revision, size := binary.Uvarint(body)
	if size <= 0 {
		return nil, fault.New(fault.Invalid, "invalid revision")
	}
	if revision > n.at().Revision {
		ring(n.wake)
	}
	return nil, nil
}

// Refuses reports whether this node rejects the database because the database was replaced or has lost changes. The
// database's revisions then can't be compared with this node's revisions.
func (n *Node) Refuses() bool { return fault.CodeOf(n.lastHealth().reading) == sqldb.CodeOtherDatabase }

// ring signals a channel with a buffer of one. It does not block.
func ring(bell chan struct{}) {
	select {
	case bell <- struct{}{}:
	default:
	}
}

func (n *Node) committedLast() uint64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.newest
}

// notify notifies other nodes of commits until ctx ends. Commits made during a notification are combined into
// the next.
func (n *Node) notify(ctx context.Context) error {
	if n.peers == nil {
		return nil
	}
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-n.changed:
			n.notifyOthers(ctx, binary.AppendUvarint(nil, n.committedLast()))
		}
	}
}

// notifyOthers sends a revision to all other nodes at once.
func (n *Node) notifyOthers(ctx context.Context, revision []byte) {
	ctx, cancel := context.WithTimeout(ctx, notifyTimeout)
	defer cancel()
	var all sync.WaitGroup
	for _, id := range n.others() {
		all.Go(func() { _, _ = n.peers.Call(ctx, id, methodChanged, revision) })
	}
	all.Wait()
}

// ClusterID returns the id of the node's database, "" before the first connection. Nodes with the same id
// form a cluster.
func (n *Node) ClusterID() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.state.ID
}
