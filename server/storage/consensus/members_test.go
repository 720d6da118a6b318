package consensus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
)

func TestEmptyNodeJoinsViaSnapshotAndBecomesVoter(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, smallLog)
	for i := range uint64(trimmedCount) {
		c.members[i%3].publish(t, i, i+1, largeCommand)
	}
	leader := c.leader(c.members...)
	await.Until(t, func() error {
		if s := leader.Stats(); s.FirstIndex < 2 {
			return fmt.Errorf("the log begins with entry %d: a new node needs no snapshot", s.FirstIndex)
		}
		return nil
	})
	interrupted := 0
	c.network.mu.Lock()
	c.network.on = func(_, _, method string, answered bool) error {
		if method == methodSnapshot && interrupted < 2 && answered {
			interrupted++
			return fault.New(fault.Unavailable, "the connection broke")
		}
		return nil
	}
	c.network.mu.Unlock()
	const loads = "loading data from the leader"
	loading := errors.New("no snapshot was loaded")
	c.adjust = func(cfg *Config) {
		smallLog(cfg)
		cfg.Reload = func() error {
			loading = await.Poll(func() error {
				if err := c.members[3].Ready(); err == nil || !strings.Contains(err.Error(), loads) {
					return fmt.Errorf("while it loads the snapshot, Ready returns %v", err)
				}
				return nil
			})
			return nil
		}
	}
	fresh := c.start(fastDir(t))
	c.members = append(c.members, fresh)
	if err := fresh.Ready(); !fresh.Fresh() || fresh.ClusterID() != "" || fault.KindOf(err) != fault.Unavailable {
		t.Errorf("a new node is fresh: %v, of cluster %q, ready: %v", fresh.Fresh(), fresh.ClusterID(), err)
	}
	if err := fresh.Adopt("one"); err != nil {
		t.Fatal(err)
	}
	if err := c.followers(leader)[0].add(fresh.id); err != nil {
		t.Fatal(err)
	}
	c.ready(fresh)
	if loading != nil {
		t.Error(loading)
	}
	if c.network.count(methodSnapshot) == 0 || interrupted == 0 {
		t.Error("no snapshot was sent, or it was not interrupted")
	}
	if big := c.network.big.Load(); big > 1<<20 {
		t.Errorf("a call had %d bytes", big)
	}
	c.waitEqual(c.members...)
	await.Until(t, func() error {
		for _, s := range fresh.Servers() {
			if s.ID == fresh.id && s.Voter && s.Reached && s.Lag == 0 {
				return nil
			}
		}
		return fmt.Errorf("the node has no vote yet: %+v", fresh.Servers())
	})
	fresh.publish(t, trimmedCount, trimmedCount+50, 100)
	checkSequence(t, c.waitEqual(c.members...), 0, trimmedCount+50)
	if files, err := os.ReadDir(fresh.snaps.dir); err != nil || len(files) > 0 {
		t.Errorf("files were left behind: %v %v", files, err)
	}
}

func TestLaggingNodeCatchesUpViaSnapshot(t *testing.T) {
	t.Parallel()
	c := newStableCluster(t, smallLog)
	leader := c.leader(c.members...)
	late := c.followers(leader)[0]
	leader.publish(t, 0, 10, 10)
	late.stop()
	leader.publish(t, 10, 700, largeCommand)
	await.Until(t, func() error {
		s := leader.Stats()
		// If raft has already tried to send the stopped node a snapshot, the entries after that are rightly kept.
		isTooLarge := s.LogBytes > 700*largeCommand/2 && leader.ledger.copied() == 0
		if s.FirstIndex < 30 || isTooLarge {
			return fmt.Errorf("the log still begins with entry %d and has %d bytes", s.FirstIndex, s.LogBytes)
		}
		return nil
	})
	late = c.restart(late)
	c.ready(late)
	late.publish(t, 700, 710, 10)
	checkSequence(t, c.waitEqual(c.members...), 0, 710)
	if c.network.count(methodSnapshot) == 0 {
		t.Error("no snapshot was sent")
	}
}

func TestLeadershipTransfersOnRequestAndOnStop(t *testing.T) {
	t.Parallel()
	c := newStableCluster(t, neverTimeOut)
	w := c.write(c.members...)
	leader := c.leader(c.members...)
	others := c.followers(leader)
	if err := others[0].Transfer(t.Context(), others[1].id); err != nil {
		t.Fatal(err)
	}
	if now := c.leader(c.members...); now != others[1] {
		t.Errorf("node %s leads", now.id)
	}
	await.Until(t, w.more(50))
	if err := leader.Transfer(context.Background(), "nobody"); fault.KindOf(err) != fault.NotFound {
		t.Errorf("a transfer to nobody says %v", err)
	}
	others[1].awaitStop(t)
	rest := []*member{leader, others[0]}
	if c.leader(rest...) == nil {
		t.Error("no leader")
	}
	await.Until(t, w.more(50))
	if n := w.failed(); n > 20 { // writes on the stopped node may fail
		t.Errorf("%d writes had no answer", n)
	}
	acknowledged := w.end()
	checkExactlyOnce(t, c.waitEqual(rest...), acknowledged)
}

func TestClusterRestartsWithNewAddresses(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, nil)
	w := c.write(c.members...)
	await.Until(t, w.more(200))
	before := map[string]string{}
	for _, m := range c.members {
		before[m.id], _ = c.network.addressOf(m.id)
	}
	var kills sync.WaitGroup
	for _, m := range c.members {
		kills.Go(func() { c.kill(m) })
	}
	kills.Wait()
	acknowledged := w.end()
	begin := time.Now()
	for _, m := range slices.Clone(c.members) {
		if m = c.restart(m); m.ClusterID() != "one" || m.Fresh() {
			t.Errorf("a node that comes back is fresh or of cluster %q", m.ClusterID())
		}
		if now, _ := c.network.addressOf(m.id); now == before[m.id] {
			t.Errorf("node %s has its old address", m.id)
		}
	}
	c.leader(c.members...)
	t.Logf("a leader after %s", time.Since(begin))
	c.ready(c.members...)
	checkExactlyOnce(t, c.waitEqual(c.members...), acknowledged)
}

// Of four voters with one down, either follower can be removed, but not both.
func TestSimultaneousRemovalsKeepQuorum(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 4, func(c *Config) { c.HeartbeatTimeout = 5 * time.Second })
	leader := c.leader(c.members...)
	followers := c.followers(leader)
	down := followers[2]
	c.kill(down)
	await.Until(t, func() error {
		for _, s := range leader.Servers() {
			if s.Reached == (s.ID == down.id) {
				return fmt.Errorf("the members are %+v, want all but %s reached", leader.Servers(), down.id)
			}
		}
		return nil
	})
	results := make(chan error, 2)
	for _, m := range followers[:2] {
		go func() { results <- leader.Remove(t.Context(), m.id, false) }()
	}
	first, second := <-results, <-results
	if (first == nil) == (second == nil) || fault.KindOf(errors.Join(first, second)) != fault.Conflict {
		t.Fatalf("the removals returned %v and %v, want one success and one conflict", first, second)
	}
	leader.publish(t, 0, 10, 10)
}

func TestRemoveRejectsLossOfQuorum(t *testing.T) {
	t.Parallel()
	c := newStableCluster(t, nil)
	leader := c.leader(c.members...)
	others := c.followers(leader)
	reached := func(id string, want bool) func() error {
		return func() error {
			for _, s := range leader.Servers() {
				if s.ID == id && s.Reached == want {
					return nil
				}
			}
			return fmt.Errorf("reached is not %v: %+v", want, leader.Servers())
		}
	}
	await.Until(t, reached(others[0].id, true))
	await.Until(t, reached(others[1].id, true))
	c.kill(others[1])
	await.Until(t, reached(others[1].id, false))
	ctx := context.Background()
	if err := leader.Remove(ctx, others[0].id, false); fault.KindOf(err) != fault.Conflict {
		t.Errorf("the removal of one that is needed says %v", err)
	}
	if err := leader.Remove(ctx, "nobody", false); fault.KindOf(err) != fault.NotFound {
		t.Errorf("the removal of nobody says %v", err)
	}
	if err := others[0].Remove(ctx, others[1].id, false); err != nil {
		t.Errorf("the removal of the one that is down says %v", err)
	}
	leader.publish(t, 0, 10, 10)
	await.Until(t, func() error {
		if got := others[0].Servers(); len(got) != 2 {
			return fmt.Errorf("the members are %+v", got)
		}
		return nil
	})
	await.Until(t, reached(others[0].id, true))
	// A leader transfers leadership before it is removed. The last member can't be removed.
	await.Until(t, func() error { return leader.Remove(ctx, leader.id, false) })
	last := c.leader(others[0])
	last.publish(t, 10, 20, 10)
	checkSequence(t, last.ledger.applied(), 0, 20)
	if err := last.Remove(ctx, last.id, true); fault.KindOf(err) != fault.Conflict {
		t.Errorf("the removal of the last one says %v", err)
	}
}

func TestWipedNodeReplacesItsOldMember(t *testing.T) {
	t.Parallel()
	c := newStableCluster(t, nil)
	leader := c.leader(c.members...)
	gone := c.followers(leader)[0]
	leader.publish(t, 0, 10, 10)
	c.kill(gone)
	fresh := c.start(fastDir(t))
	c.network.mu.Lock()
	delete(c.network.where, gone.id)
	c.network.mu.Unlock()
	// Make the new node appear at the old node's address.
	for _, m := range c.members {
		m.members.peers.mu.Lock()
		m.members.peers.addresses[gone.id], _ = c.network.addressOf(fresh.id)
		m.members.peers.mu.Unlock()
	}
	if err := errors.Join(fresh.Adopt("one"), leader.add(fresh.id)); err != nil {
		t.Fatal(err)
	}
	c.members[slices.Index(c.members, gone)] = fresh
	await.Until(t, func() error {
		// The old member counts toward the quorum until it is removed, so the shorter timeout must apply. Its outage
		// never reaches replacedMemberTimeout.
		leader.members.peers.mu.Lock()
		leader.members.peers.known[gone.id] = peer{lastAnswer: clock.Mono().Add(-max(replacedByNewTimeout, reachableWindow))}
		leader.members.peers.mu.Unlock()
		servers := leader.Servers()
		for _, s := range servers {
			if s.ID == gone.id || !s.Voter {
				return fmt.Errorf("the members are %+v", servers)
			}
		}
		return nil
	})
	fresh.publish(t, 10, 20, 10)
	checkSequence(t, c.waitEqual(c.members...), 0, 20)
}

func TestRecoverSingleAfterQuorumLoss(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, nil)
	c.members[1].publish(t, 0, 30, 100)
	c.waitEqual(c.members...)
	m := c.members[2]
	for _, other := range c.members {
		other.stop()
	}
	l := openLedger(t, filepath.Join(m.dir, "image.json"))
	last := m.log.tail.Load().last
	for range 2 { // LastEntry is read-only
		if term, index, err := LastEntry(testConfig(t, m.dir, l)); err != nil || index != last || term == 0 {
			t.Errorf("it holds all up to term %d, entry %d, %v; the log ends with %d", term, index, err, last)
		}
	}
	if n, err := New(testConfig(t, m.dir, l)); err != nil {
		t.Fatal(err)
	} else if err := errors.Join(n.Run(t.Context()), n.Close()); err == nil || !strings.Contains(err.Error(), "cluster with 2 other nodes") {
		t.Errorf("started alone it says %v", err)
	}
	id, err := RecoverSingle(testConfig(t, m.dir, l))
	if err != nil || id == "" || id == "one" {
		t.Fatalf("recovered as %q, %v", id, err)
	}
	m = c.restart(m)
	c.ready(m)
	if m.ClusterID() != id || len(m.Servers()) != 1 {
		t.Errorf("it is of cluster %q with the members %+v", m.ClusterID(), m.Servers())
	}
	m.publish(t, 30, 40, 100)
	checkSequence(t, m.ledger.applied(), 0, 40)
	m.stop()
	// The folder also works in standalone mode.
	checkSequence(t, start(t, m.dir, nil).ledger.applied(), 0, 40)
}

func TestStandaloneNodeGrowsIntoCluster(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 0, nil)
	dir := fastDir(t)
	alone := start(t, dir, nil)
	alone.publish(t, 0, 25, 100)
	alone.stop()
	first := c.start(dir)
	c.members = append(c.members, first)
	c.ready(first)
	id := first.ClusterID()
	if id == "" || first.Fresh() {
		t.Errorf("it is of cluster %q, fresh: %v", id, first.Fresh())
	}
	if err := first.Bootstrap("other", []string{first.id}); fault.KindOf(err) != fault.Conflict {
		t.Errorf("another cluster is made of it: %v", err)
	}
	if err := first.Adopt("other"); fault.KindOf(err) != fault.Conflict {
		t.Errorf("another cluster takes it: %v", err)
	}
	for range 2 {
		m := c.start(fastDir(t))
		c.members = append(c.members, m)
		if err := errors.Join(m.Adopt(id), first.add(m.id)); err != nil {
			t.Fatal(err)
		}
	}
	c.ready(c.members...)
	c.members[2].publish(t, 25, 50, 100)
	checkSequence(t, c.waitEqual(c.members...), 0, 50)
}

// Three nodes accept writes concurrently while followers are killed and replay their logs. All databases must
// end up with the same commands in the same order.
func TestAllNodesApplyCommandsInSameOrder(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, nil)
	r := rand.New(rand.NewPCG(5, 6))
	w := c.write(c.members...)
	for range 3 {
		await.Until(t, w.more(100+r.IntN(200)))
		victim := c.followers(c.leader(c.members...))[r.IntN(2)]
		c.kill(victim)
		await.Until(t, w.more(100))
		c.ready(c.restart(victim))
		w.add(c.members...)
	}
	acknowledged := w.end()
	checkExactlyOnce(t, c.waitEqual(c.members...), acknowledged)
	var images [][]byte
	for _, m := range c.members {
		if _, err := m.ledger.Sync(context.Background(), m.ledger.Written()); err != nil {
			t.Fatal(err)
		}
		b, err := os.ReadFile(filepath.Join(m.dir, "image.json"))
		var f ledgerFile
		if err := errors.Join(err, json.Unmarshal(b, &f)); err != nil {
			t.Fatal(err)
		}
		b, err = json.Marshal(f.Rows)
		if err != nil {
			t.Fatal(err)
		}
		images = append(images, b)
	}
	if !slices.Equal(images[0], images[1]) || !slices.Equal(images[1], images[2]) {
		t.Error("the images differ")
	}
}

func TestForwardedEntryWithWrongOriginIsRejected(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, nil)
	n := c.members[0]
	term := n.raft.Load().CurrentTerm()
	group := []journal.Command{command(1, 10)}
	for name, entry := range map[string][]byte{
		"another node's":          journal.EncodeEntry(journal.Origin{Node: "b", Seq: 1, Term: term}, group),
		"nobody's":                journal.EncodeEntry(journal.Origin{}, group),
		"one without a term":      journal.EncodeEntry(journal.Origin{Node: "a", Seq: 1}, group),
		"bytes that are no entry": {9, 9},
	} {
		if _, err := n.serveApply(context.Background(), "a", entry); fault.KindOf(err) != fault.Invalid {
			t.Errorf("%s: %v", name, err)
		}
	}
	// An entry for another term is rejected. If it reaches the log anyway, it has no effect.
	stale := journal.EncodeEntry(journal.Origin{Node: "a", Seq: 1, Term: term + 1}, group)
	b, err := n.serveApply(context.Background(), "a", stale)
	var a accepted
	if err := errors.Join(err, json.Unmarshal(b, &a)); err != nil || a.Refused == "" {
		t.Errorf("it says %s, %v", b, err)
	}
	if _, err := n.propose(stale); err != nil {
		t.Fatal(err)
	}
	n.publish(t, 5, 6, 10)
	checkSequence(t, n.ledger.applied(), 5, 6)
}
