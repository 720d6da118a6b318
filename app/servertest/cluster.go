package servertest

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/cluster"
)

// Nodes is a test cluster.
type Nodes struct {
	// Nodes are the nodes in the order in which they were started. Stopped nodes keep their index.
	Nodes []*Server

	t    testing.TB
	conf string
	// key is unique, because nodes keep contacting the ports of stopped members, which another test may reuse.
	key  string
	opts []Option
	size int
}

// Cluster starts n nodes of one cluster on free ports and waits until all are ready. They run until the test
// ends.
func Cluster(t testing.TB, n int, opts ...Option) *Nodes {
	t.Helper()
	c := &Nodes{t: t, conf: filepath.Join(t.TempDir(), "cluster.conf"), key: "the key of a cluster in a test " + rand.Text(), opts: opts, size: n}
	for range n {
		c.Nodes = append(c.Nodes, c.start())
	}
	c.List()
	c.WaitReady()
	// Stop all nodes concurrently. When stopped one by one, the last ones have no node to hand over to.
	t.Cleanup(c.stopAll)
	return c
}

func (c *Nodes) start(opts ...Option) *Server {
	c.t.Helper()
	base := []Option{With(func(s *settings.Settings) {
		s.Mode, s.ClusterConf, s.ClusterKey, s.ClusterSize = settings.ModeCluster, c.conf, c.key, c.size
	})}
	return start(c.t, append(append(base, c.opts...), opts...)...)
}

// List writes the running nodes to the member list that all nodes watch.
func (c *Nodes) List() {
	c.t.Helper()
	var text strings.Builder
	for _, s := range c.Nodes {
		if s.stop != nil {
			fmt.Fprintln(&text, s.srv.Entry())
		}
	}
	fresh := c.conf + ".new"
	if err := os.WriteFile(fresh, []byte(text.String()), 0o600); err != nil {
		c.t.Fatal(err)
	}
	if err := os.Rename(fresh, c.conf); err != nil {
		c.t.Fatal(err)
	}
}

// WaitReady waits until every running node is ready.
func (c *Nodes) WaitReady() {
	c.t.Helper()
	for i, s := range c.Nodes {
		if s.stop == nil {
			continue
		}
		if err := s.waitReady(); err != nil {
			c.t.Fatalf("node %d: %v", i, err)
		}
	}
}

// Add starts another, empty node and adds it to the member list. It doesn't wait until the node is ready.
func (c *Nodes) Add() *Server {
	c.t.Helper()
	s := c.start()
	c.Nodes = append(c.Nodes, s)
	c.List()
	return s
}

// Restart starts the stopped node i again with its data, but with new addresses. Call List to update the
// member list.
func (c *Nodes) Restart(i int) *Server {
	c.t.Helper()
	c.Nodes[i] = c.start(InDir(c.Nodes[i].Dir))
	return c.Nodes[i]
}

// RestartWithKey stops node i, and starts it at the same addresses with a cluster key. It doesn't wait until the node is
// ready. Use OnOwnHost, so that no other test takes the ports meanwhile.
func (c *Nodes) RestartWithKey(i int, key string) {
	c.t.Helper()
	self := c.Nodes[i].Members().Self()
	if err := c.Nodes[i].Stop(); err != nil {
		c.t.Fatal(err)
	}
	c.Nodes[i] = c.start(InDir(c.Nodes[i].Dir), func(o *options) {
		o.server.Tuning.ReadyTimeout = 100 * time.Millisecond
		o.settings.ClusterKey = key
		o.settings.HTTPAddr = self.Addr()
		o.settings.GRPCAddr = fmt.Sprint(self.Host, ":", self.GRPCPort)
		o.settings.GossipAddr = fmt.Sprint(self.Host, ":", self.GossipPort)
		o.settings.PeerAddr, o.settings.RaftAddr = self.PeerAddr(), self.RaftAddr()
	})
}

// Leader waits until the cluster has a leader and returns its index.
func (c *Nodes) Leader() int {
	c.t.Helper()
	var leader int
	await.True(c.t, "a node is the leader", func() bool {
		leader = slices.IndexFunc(c.Nodes, func(s *Server) bool { return s.stop != nil && s.srv.Leads() })
		return leader >= 0
	})
	return leader
}

func (c *Nodes) stopAll() {
	var all sync.WaitGroup
	for _, s := range c.Nodes {
		all.Go(func() {
			if err := s.Stop(); err != nil {
				c.t.Errorf("a node ended with: %v", err)
			}
		})
	}
	all.Wait()
}

// Members returns the server's view of the cluster members.
func (s *Server) Members() *cluster.Members { return s.srv.Members() }
