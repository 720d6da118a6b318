package servertest

import (
	"net/http"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

func TestLastNodeWithFormerKeyStopsServing(t *testing.T) {
	t.Parallel()
	changeKeyNodeByNode(t, Cluster(t, 3, OnOwnHost()))
}

func TestLastNodeWithFormerKeyStopsServingOnMySQL(t *testing.T) {
	t.Parallel()
	changeKeyNodeByNode(t, Cluster(t, 3, OnOwnHost(), OnMySQL(mariadbtest.Shared(t).Database(t))))
}

func changeKeyNodeByNode(t *testing.T, c *Nodes) {
	c.Nodes[0].mustPublish(t, "a", "old")
	waitContent(t, c, "a", "old")
	restart := func(i int, suffix string) {
		succeed(t, c.Nodes[i].Stop())
		key := With(func(s *settings.Settings) { s.ClusterKey += suffix })
		c.Nodes[i] = c.start(InDir(c.Nodes[i].Dir), key, readyTimeout(100*time.Millisecond))
		c.List()
	}
	restart(1, "second")
	restart(2, "second")
	wantStatus(t, c.Nodes[1], http.StatusOK, "", "/readyz")
	wantStatus(t, c.Nodes[0], http.StatusServiceUnavailable, "restart this node with the cluster key", "/readyz?for=reads", readsOfA[0], pathOfInstances)
	await.True(t, "the node with the former key doesn't act as the leader", func() bool { return !c.Nodes[0].srv.Leads() })

	succeed(t, c.Nodes[2].Stop())
	restart(1, "third")
	restart(2, "fourth")
	wantStatus(t, c.Nodes[2], http.StatusServiceUnavailable, "rejects it", "/readyz?for=reads")
	if c.Nodes[2].srv.Leads() {
		t.Error("the rejected node acts as the leader, want it to run no task of the cluster")
	}
	wantStatus(t, c.Nodes[0], http.StatusOK, "", "/readyz?for=reads", readsOfA[0])
}
