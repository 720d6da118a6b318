package consensus

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

// stopWithOlderCopy stops a follower, and returns it with a copy of its folder that lacks ten of twenty commands.
func (c *testCluster) stopWithOlderCopy(t *testing.T) (m *member, older string) {
	m = c.followers(c.leader(c.members...))[0]
	m.publish(t, 0, 10, 10)
	m.stop()
	older = fastDir(t)
	if err := os.CopyFS(older, os.DirFS(m.dir)); err != nil {
		t.Fatal(err)
	}
	m = c.restart(m)
	c.ready(m)
	m.publish(t, 10, 20, 10)
	for _, other := range c.followers(m) {
		await.Until(t, func() error {
			other.members.peers.mu.Lock()
			defer other.members.peers.mu.Unlock()
			if seen := other.members.peers.seen[m.id]; seen < m.log.tail.Load().tx {
				return fmt.Errorf("node %s has seen only %d writes", other.id, seen)
			}
			return nil
		})
	}
	m.stop()
	return m, older
}

// open returns the node in dir without running it, and a function that closes it.
func (c *testCluster) open(t *testing.T, dir string, fatal func(error)) (*Node, func()) {
	cfg := testConfig(t, dir, openLedger(t, filepath.Join(dir, "image.json")))
	id, stream := c.identify(dir)
	cfg.Cluster = &Cluster{Stream: stream, AddressOf: c.network.addressOf, Moved: c.network.movedFor(id), Known: c.network.known, Peers: testPeers{c.network, id}}
	cfg.Fatal = fatal
	n := mustNew(t, cfg)
	return n, func() {
		if err := errors.Join(n.Close(), stream.Close()); err != nil {
			t.Error(err)
		}
	}
}

func readLog(t *testing.T, dir string) []byte {
	b, err := os.ReadFile(filepath.Join(dir, logFile))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestOlderCopyIsRefusedAlikeOnEveryStart(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, nil)
	m, older := c.stopWithOlderCopy(t)
	before := readLog(t, older)
	refusal := func() string {
		n, closeNode := c.open(t, older, func(err error) { t.Error(err) })
		defer closeNode()
		ctx, cancel := context.WithTimeout(t.Context(), await.Limit)
		defer cancel()
		err := n.Run(ctx)
		if _, refused := errors.AsType[*StateError](err); !refused {
			t.Fatalf("Run returned %v", err)
		}
		return err.Error()
	}
	others := c.followers(m)
	for _, other := range others {
		other.stop()
	}
	for _, other := range others {
		c.restart(other)
	}
	first := refusal() // by nodes that have restarted since they saw the newer folder
	for range 20 {
		if again := refusal(); again != first {
			t.Fatalf("got %q after %q", again, first)
		}
	}
	if !bytes.Equal(readLog(t, older), before) {
		t.Error("a refused start wrote to the log")
	}
	c.ready(c.restart(m)) // the current folder is accepted
	checkSequence(t, c.waitEqual(c.members...), 0, 20)
}

func TestOlderCopyHasNoRaftConnectionsUntilMembersAnswer(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, nil)
	m, older := c.stopWithOlderCopy(t)
	before := readLog(t, older)
	var answering atomic.Bool
	c.network.mu.Lock()
	c.network.on = func(from, to, _ string, _ bool) error {
		if to == m.id || from == m.id && !answering.Load() {
			return errors.New("the peer port is closed")
		}
		return nil
	}
	c.network.mu.Unlock()
	died := make(chan error, 1)
	c.adjust = func(cfg *Config) { cfg.Fatal = func(err error) { died <- err } }
	old := c.start(older)
	asked := c.network.count(methodAdmission)
	await.True(t, "it has asked ten more times", func() bool { return c.network.count(methodAdmission) >= asked+20 })
	if leader := old.Leader(); leader != "" {
		t.Errorf("it follows %s", leader)
	}
	answering.Store(true)
	if err := await.Receive(t, "the refusal", died); !strings.Contains(err.Error(), "an older copy was restored") {
		t.Error(err)
	}
	old.stop()
	if !bytes.Equal(readLog(t, older), before) {
		t.Error("it wrote to the log")
	}
}

// pollAsLeader asks a node for its state, like a leader that has seen `more` writes than the node has.
func pollAsLeader(t *testing.T, n *Node, more uint64) error {
	body, _ := json.Marshal(stateRequest{Seen: map[string]uint64{n.id: n.log.tail.Load().tx + more}}) // has only numbers
	_, err := n.members.serveState(t.Context(), "leader", body)
	return err
}

func TestAdmissionNeedsLeaderOrMajorityOfNewestList(t *testing.T) {
	t.Parallel()
	node := func(id string, last uint64, voters string) witness {
		return witness{id: id, admissionAnswer: admissionAnswer{Last: position{last, 1}, Voters: strings.Fields(voters)}}
	}
	self := node("a", 5, "a b c")
	leader, differing := node("x", 9, "a x y z"), node("b", 9, "a b c")
	leader.LeadsCaller, differing.differs = true, true
	for name, c := range map[string]struct {
		witnesses []witness
		want      bool
	}{
		"alone":                   {[]witness{self}, false},
		"two of three":            {[]witness{self, node("b", 5, "a b c")}, true},
		"a voter without a list":  {[]witness{self, {id: "b"}}, true},
		"an emptied node":         {[]witness{self, {id: "new"}}, false},
		"only the leader":         {[]witness{self, leader}, true},
		"a node that differs":     {[]witness{self, differing}, false},
		"the cluster has grown":   {[]witness{self, node("b", 9, "a b c d e")}, false},
		"the cluster has shrunk":  {[]witness{node("a", 5, "a b c d e"), node("b", 9, "a b c")}, true},
		"the other list is older": {[]witness{self, node("b", 2, "a b c d e")}, true},
	} {
		if got := mayBeAdmitted(c.witnesses); got != c.want {
			t.Errorf("%s: admitted is %t", name, got)
		}
	}
}

// removeMember removes a node through `by`, and asks again while the cluster changes its leader.
func removeMember(t *testing.T, by, removed *member) {
	await.Until(t, func() error {
		if by.IsMember(removed.id) {
			return errors.Join(by.Remove(t.Context(), removed.id, true), errors.New("still a member"))
		}
		return by.Strong(t.Context())
	})
	removed.stop()
}

func TestTwoVotersOfThreeHaveQuorumAfterMissedShrinking(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 5, nil)
	stays, away := c.members[0], c.members[1]
	away.stop()
	removeMember(t, stays, c.members[4])
	removeMember(t, stays, c.members[3])
	c.kill(c.members[2])
	await.True(t, "there is no leader", func() bool { return stays.Leader() == "" })

	back := c.restart(away)
	c.ready(back)
	back.publish(t, 0, 1, 10)
}

func TestTwoVotersOfThreeHaveQuorumAfterMissedReplacement(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, nil)
	away, added := c.members[1], c.start(fastDir(t))
	away.stop()
	if err := errors.Join(added.Adopt("one"), c.members[0].add(added.id)); err != nil {
		t.Fatal(err)
	}
	await.True(t, "the new node has a vote", func() bool { return len(added.Voters()) == 4 })
	removeMember(t, added, c.members[2])
	c.kill(c.members[0])
	await.True(t, "there is no leader", func() bool { return added.Leader() == "" })

	back := c.restart(away)
	c.ready(back)
	back.publish(t, 0, 1, 10)
}

func TestLeaderStopsOlderCopy(t *testing.T) {
	t.Parallel()
	died := make(chan error, 1)
	c := newCluster(t, 1, func(cfg *Config) { cfg.Fatal = func(err error) { died <- err } })
	m := c.members[0]
	var state *StateError
	if err := pollAsLeader(t, m.Node, 1000); !errors.As(err, &state) || !errors.As(<-died, &state) {
		t.Errorf("a running node: %v", err)
	}
	m.stop()
	n, closeNode := c.open(t, m.dir, func(err error) { t.Error(err) })
	defer closeNode()
	if err := pollAsLeader(t, n, 1000); !errors.As(err, &state) || !errors.As(n.CheckStart(t.Context()), &state) {
		t.Errorf("a starting node: %v", err)
	}
}

// If a majority has lost data, its leader asks the node with the last copy to overwrite it.
func TestAcknowledgedEntriesAreNeverOverwritten(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, nil)
	m := c.members[0]
	m.publish(t, 0, 10, 10)
	m.stop()
	l := m.ledger
	if err := l.save(l.path); err != nil {
		t.Fatal(err)
	}
	died := make(chan error, 1)
	n, closeNode := c.open(t, m.dir, func(err error) { died <- err })
	defer closeNode()
	applied := n.AppliedIndex()
	if err := n.log.StoreLog(&raft.Log{Index: applied + 1, Term: 9, Type: raft.LogNoop}); err != nil {
		t.Fatal(err)
	}
	if err := n.log.DeleteRange(applied+1, applied+1); err != nil {
		t.Errorf("an entry that was not applied: %v", err)
	}
	before := readLog(t, m.dir)
	if err := n.log.DeleteRange(applied, applied); err == nil || !strings.Contains((<-died).Error(), filepath.Join(m.dir, logFile)) {
		t.Errorf("an applied entry: %v", err)
	}
	if !bytes.Equal(readLog(t, m.dir), before) {
		t.Error("the log was changed")
	}
}

// latePeer answers only after the asking node has written again.
type latePeer struct{ asking *Node }

func (p latePeer) Call(context.Context, string, string, []byte) ([]byte, error) {
	if err := p.asking.log.SetUint64([]byte("test/late"), 1); err != nil {
		return nil, err
	}
	return json.Marshal(admissionAnswer{CallerWrites: p.asking.log.tail.Load().tx})
}

func TestLateAnswerDoesNotRefuseCurrentLog(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, nil)
	m := c.followers(c.leader(c.members...))[0]
	m.stop()
	n, closeNode := c.open(t, m.dir, func(err error) { t.Error(err) })
	defer closeNode()
	n.cfg.Cluster.Peers = latePeer{n}
	if err := n.members.askForAdmission(t.Context(), []raft.Server{{ID: "late", Suffrage: raft.Voter}}); err != nil {
		t.Fatal(err)
	}
	if !n.isAdmitted() {
		t.Error("the node was not admitted")
	}
}
