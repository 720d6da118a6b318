package follow

import (
	"context"
	"encoding/binary"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// Peers calls the Handlers of other nodes on the same database.
type Peers interface {
	Call(ctx context.Context, to, method string, body []byte) ([]byte, error)
}

const (
	// methodChanged notifies another node of a new revision in the database.
	methodChanged = "external/changed"
	// methodRevision is the call that asks another node for the revision of its in-memory data. The call fails unless that
	// node is ready.
	methodRevision = "external/revision"
)

// notifyTimeout limits the notification of other nodes. A node that misses it finds the change within
// tailEvery by polling the database.
const notifyTimeout = 300 * time.Millisecond

// peerTimeout limits asking other nodes for their revision.
const peerTimeout = time.Second

// UsePeers makes the node notify other nodes of its commits. The `others` function returns their ids. Call UsePeers
// before Run.
func (n *Node) UsePeers(p Peers, others func() []string) { n.peers, n.others = p, others }

// Handlers returns the methods that other nodes may call, by name.
func (n *Node) Handlers() map[string]cluster.Handler {
	return map[string]cluster.Handler{methodChanged: n.serveChanged, methodRevision: n.serveRevision}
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

func (n *Node) serveRevision(context.Context, string, []byte) ([]byte, error) {
	if err := n.Ready(); err != nil {
		return nil, err
	}
	return binary.AppendUvarint(nil, n.at().Revision), nil
}

// Behind reports whether this node can't read the database while another node is ready and has a higher revision. If this
// node rejects the database (see Refuses), revisions can't be compared, and any ready node counts as being ahead. Because
// it requires a ready node, Behind is never true for all nodes at once.
func (n *Node) Behind() bool { return n.behind.Load() && n.lastHealth().reading != nil }

// Refuses reports whether this node rejects the database because the database was replaced or has lost changes. The
// database's revisions then can't be compared with this node's revisions.
func (n *Node) Refuses() bool { return fault.CodeOf(n.lastHealth().reading) == sqldb.CodeOtherDatabase }

// watchPeers runs until ctx ends. While this node can't read the database, it asks the other nodes for their revisions,
// and stores the result for the method Behind.
func (n *Node) watchPeers(ctx context.Context) error {
	if n.peers == nil {
		return nil
	}
	return n.every(ctx, tailEvery/2, func() {
		if n.lastHealth().reading == nil {
			n.behind.Store(false)
			return
		}
		var behind atomic.Bool
		n.callOthers(ctx, peerTimeout, methodRevision, nil, func(answer []byte) {
			if revision, _ := binary.Uvarint(answer); n.Refuses() || revision > n.at().Revision {
				behind.Store(true)
				// Mark this node as behind as soon as one answer shows it, because callOthers may still wait for nodes that don't answer.
				// The mark is only cleared after all calls have ended.
				n.behind.Store(true)
			}
		})
		n.behind.Store(behind.Load())
	})
}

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
			n.callOthers(ctx, notifyTimeout, methodChanged, binary.AppendUvarint(nil, n.committedLast()), func([]byte) {})
		}
	}
}

// callOthers calls a method on all other nodes at once, and passes the successful answers to f concurrently.
func (n *Node) callOthers(ctx context.Context, timeout time.Duration, method string, body []byte, f func(answer []byte)) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var all sync.WaitGroup
	for _, id := range n.others() {
		all.Go(func() {
			if answer, err := n.peers.Call(ctx, id, method, body); err == nil {
				f(answer)
			}
		})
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
