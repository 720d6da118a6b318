package servertest

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

func TestWipedNodeReplacesItsOldMember(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3, OnOwnHost())
	if err := publish(c.Nodes[0], "kept", "v"); err != nil {
		t.Fatal(err)
	}
	wiped := c.Leader()
	was := c.Nodes[wiped].Members().Self()
	if err := c.Nodes[wiped].Stop(); err != nil {
		t.Fatal(err)
	}
	c.Nodes[wiped] = c.start(With(func(s *settings.Settings) {
		s.HTTPAddr = was.Addr() // same address as before
		s.RaftAddr, s.PeerAddr = was.RaftAddr(), was.PeerAddr()
		s.GRPCAddr, s.GossipAddr = "127.0.0.1:0", was.Host+":0"
	}))
	c.WaitReady()
	waitContent(t, c, "kept", "v")
	await.Until(t, func() error {
		for _, s := range c.Nodes {
			st := s.srv.ClusterState()
			if st.Voters != 3 || st.Reached != 3 {
				return fmt.Errorf("of %d voters %d are reached", st.Voters, st.Reached)
			}
			for _, m := range s.Members().All() {
				if m.ID == was.ID {
					return fmt.Errorf("node %s still knows the old one, as %s", s.Members().Self().ID, m.State)
				}
			}
		}
		return nil
	})
}

func TestRecoverSingleAfterQuorumLoss(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3, OnOwnHost())
	if err := publish(c.Nodes[0], "kept", "v"); err != nil {
		t.Fatal(err)
	}
	waitContent(t, c, "kept", "v")
	c.stopAll()
	set := settings.Default()
	set.DataDir = c.Nodes[1].Dir
	if id, err := app.RecoverSingle(t.Context(), set, slog.New(slog.DiscardHandler)); err != nil || id == "" {
		t.Fatalf("recovering gave %q, %v", id, err)
	}
	s := c.Restart(1)
	c.List()
	c.WaitReady()
	if err := publish(s, "alone", "v"); err != nil {
		t.Fatal(err)
	}
	waitContent(t, c, "kept", "v")

	// A former member that still has its old data is rejected.
	old := c.Restart(2)
	await.Until(t, func() error {
		for _, m := range old.Members().All() {
			if strings.Contains(m.Reason, "belongs to cluster") {
				return nil
			}
		}
		return fmt.Errorf("it sees %+v", old.Members().All())
	})
	if _, err := read(old, "alone"); err == nil {
		t.Error("a node of the old cluster has what was written to the new one")
	}
	if err := old.Stop(); err != nil {
		t.Fatal(err)
	}

	// It can join with an empty data folder.
	c.Nodes[2] = c.start()
	c.List()
	c.WaitReady()
	waitContent(t, c, "alone", "v")
}

func TestRemovedNodeStopsServing(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3, OnOwnHost())
	if err := publish(c.Nodes[0], "kept", "v"); err != nil {
		t.Fatal(err)
	}
	waitContent(t, c, "kept", "v")
	gone := (c.Leader() + 1) % 3
	id := c.Nodes[gone].Members().Self().ID
	res, err := client.Post(c.Nodes[gone].URL+"/nacos/v1/core/ops/raft", "application/json", strings.NewReader(`{"command":"removePeer","value":"`+id+`"}`))
	if err != nil {
		t.Fatal(err)
	}
	b, _ := io.ReadAll(res.Body)
	res.Body.Close()
	if !strings.Contains(string(b), `"code":200`) {
		t.Fatalf("removing it is answered %s", b)
	}
	await.Until(t, func() error {
		if _, err := read(c.Nodes[gone], "kept"); err == nil {
			return errors.New("it answers from what it has, which grows old")
		}
		if m, _ := c.Nodes[(gone+1)%3].Members().Get(id); m.State == cluster.Up {
			return errors.New("the others take it for one that takes requests")
		}
		return nil
	})
}

// Raft sends a removed node no further entries, and doesn't ensure that it gets the entry that removes it.
func TestNodeThatMissedItsRemovalStopsServing(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3, OnOwnHost())
	c.Nodes[0].mustPublish(t, "kept", "v")
	waitContent(t, c, "kept", "v")
	gone := (c.Leader() + 1) % 3
	id := c.Nodes[gone].Members().Self().ID
	if err := c.Nodes[gone].Stop(); err != nil {
		t.Fatal(err)
	}
	if out, code := nacre(t, c.Nodes[(gone+1)%3], "X=", "cluster", "remove", id); code != 0 {
		t.Fatalf("remove: %d\n%s", code, out)
	}
	s := c.start(InDir(c.Nodes[gone].Dir), readyTimeout(100*time.Millisecond))
	await.Until(t, func() error {
		if _, err := read(s, "kept"); !strings.Contains(fmt.Sprint(err), "removed from its cluster") {
			return fmt.Errorf("a read ends with %v", err)
		}
		return nil
	})
}

// A node that starts without a quorum must redirect its clients. Otherwise they would read stale data for as long
// as they stay connected.
func TestNodeStartedWithoutQuorumRedirectsClients(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3, OnOwnHost())
	c.Nodes[0].mustPublish(t, "a", "before")
	waitContent(t, c, "a", "before")
	c.stopAll()
	// On the same host, one of its new ports could be that of a stopped member, which would then seem to reject it.
	s := c.start(InDir(c.Nodes[1].Dir), OnOwnHost(), redirectInterval(time.Second), readyTimeout(100*time.Millisecond))
	await.Until(t, func() error {
		client, err := rpctest.Dial(t.Context(), s.GRPC, rpctest.Options{})
		if err != nil {
			return errors.Join(err, s.srv.Ready())
		}
		defer client.Close()
		await.Receive(t, "the redirect", client.Ended())
		return nil
	})
}
