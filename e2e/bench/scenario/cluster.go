package scenario

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/etcd"
	"github.com/nacre-server/nacre/e2e/bench/payload"
	"github.com/nacre-server/nacre/e2e/bench/peer"
	"github.com/nacre-server/nacre/e2e/bench/report"
	"github.com/nacre-server/nacre/e2e/bench/wire"
)

// nodeConn is a connection to a node of Nacre or etcd.
type nodeConn interface {
	Publish(id, content string) error
	Query(id string) (string, error)
	Remove(id string) error
	Close()
}

// nodeOf returns the node of the ith connection. The leader is node 0.
func (e *Env) nodeOf(i int) int {
	if e.opts.Leader {
		return 0
	}
	return i % len(e.nodes)
}

// dialNodes opens n connections with `dial`.
func (e *Env) dialNodes(n int, dial func(i int) (nodeConn, error)) ([]nodeConn, error) {
	conns := make([]nodeConn, n)
	err := e.setup(n, func(i int) error {
		conn, err := dial(i)
		if err == nil {
			conns[i] = conn
		}
		return err
	})
	if err != nil {
		closeNodes(conns)
	}
	return conns, err
}

func closeNodes(conns []nodeConn) {
	for _, c := range conns {
		if c != nil {
			c.Close()
		}
	}
}

func (e *Env) dialNode(node int) (nodeConn, error) {
	if e.target.Name == peer.Etcd {
		return etcd.Dial(e.ctx, e.target.Nodes[node].GRPCAddr)
	}
	return e.nodes[node].Dial(e.ctx, "config", nil)
}

// clusterStore writes over connections that the workers share, and reads from all nodes.
type clusterStore struct{ writers, readers []nodeConn }

// newClusterStore rounds Options.Connections up, so that all nodes can get the same number.
func newClusterStore(e *Env) (store, error) {
	nodes := len(e.nodes)
	readers, err := e.dialNodes(nodes, e.dialNode)
	if err != nil {
		return nil, err
	}
	n := (e.opts.Connections + nodes - 1) / nodes * nodes
	writers, err := e.dialNodes(n, func(i int) (nodeConn, error) { return e.dialNode(e.nodeOf(i)) })
	if err != nil {
		closeNodes(readers)
		return nil, err
	}
	return &clusterStore{writers: writers, readers: readers}, nil
}

func (s *clusterStore) publish(worker int, id, content string) error {
	return s.writers[worker%len(s.writers)].Publish(id, content)
}

func (s *clusterStore) remove(worker int, id string) error {
	return s.writers[worker%len(s.writers)].Remove(id)
}

// get returns an error unless all nodes have the same content.
func (s *clusterStore) get(_ int, id string) (content string, err error) {
	for node, conn := range s.readers {
		got, err := conn.Query(id)
		if err == nil && node > 0 {
			err = payload.Same(id, got, content)
		}
		if err != nil {
			return "", fmt.Errorf("node %d: %w", node, err)
		}
		content = got
	}
	return content, nil
}

func (s *clusterStore) close() {
	closeNodes(s.writers)
	closeNodes(s.readers)
}

func clusterPublish(e *Env, res *report.Result) error {
	s, err := newClusterStore(e)
	if err != nil {
		return err
	}
	return publishLoad(e, res, s)
}

// clusterFanout measures the time from a write to the leader until all listeners have the new content.
func clusterFanout(e *Env, res *report.Result) error {
	s, err := newClusterStore(e)
	if err != nil {
		return err
	}
	defer s.close()
	w, err := e.publishWatched(s)
	if err != nil {
		return err
	}
	defer w.remove()

	before := e.usage(res)
	fan := newFanout(e, e.opts.Concurrency)
	var errs failures
	conns, err := e.dialNodes(e.opts.Concurrency, func(i int) (nodeConn, error) {
		return e.dialListener(e.nodeOf(i), w.id, func(content string, err error) {
			if err != nil {
				errs.add(err)
			} else if content == w.content() {
				fan.current.Load().Notified(i, time.Now())
			}
		})
	})
	if err != nil {
		return err
	}
	defer closeNodes(conns)
	var listeners []*wire.Conn // unlike etcd watchers, they listen again after each change
	for _, conn := range conns {
		if listener, ok := conn.(*wire.Conn); ok {
			listeners = append(listeners, listener)
		}
	}

	for range e.opts.Repeats {
		if err := w.listenAndChange(res, fan, listeners); err != nil {
			return err
		}
	}
	fan.report(res, before)
	reportLost(res, listeners)
	errs.into(res)
	return nil
}

// dialListener opens a connection that passes each new content of a configuration to onContent. An etcd event contains
// the content. A Nacos push only names the configuration, so the listener then queries it.
func (e *Env) dialListener(node int, id string, onContent func(string, error)) (nodeConn, error) {
	if e.target.Name == peer.Etcd {
		conn, err := etcd.Dial(e.ctx, e.target.Nodes[node].GRPCAddr)
		if err != nil {
			return nil, err
		}
		if err := conn.Watch(id, onContent); err != nil {
			conn.Close()
			return nil, err
		}
		return conn, nil
	}
	var self atomic.Pointer[wire.Conn] // set before the caller can listen
	conn, err := e.nodes[node].Dial(e.ctx, "config", func(kind string, push *wire.Push, _ time.Time) {
		if kind == wire.KindConfigChanged && push.DataID == id {
			go func() { onContent(self.Load().Query(id)) }()
		}
	})
	self.Store(conn)
	return conn, err
}
