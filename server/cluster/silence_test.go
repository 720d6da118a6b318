package cluster

import (
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

// threeMembers returns a cluster whose first node sees the others as up.
func threeMembers(t *testing.T) (a, b, c *node) {
	t.Helper()
	var w testCluster
	a, b, c = w.start(t, "a", options{cluster: "1"}), w.start(t, "b", options{cluster: "1"}), w.start(t, "c", options{cluster: "1"})
	writeMemberLists(t, []*node{a, b, c}, a, b, c)
	await.Until(t, func() error { return a.checkStates(map[string]State{"b": Up, "c": Up}) })
	<-a.members.FirstSeekDone()
	return a, b, c
}

// keepPortOpen accepts connections at the address of a node that has ended, as a node does that is cut off.
func keepPortOpen(t *testing.T, n *node) net.Listener {
	t.Helper()
	ln, err := net.Listen("tcp", n.members.Self().Addr())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = ln.Close() })
	return ln
}

// expectSilent waits until the nodes with these IDs have been down for closeTime, and then for a result of HasSilent.
func (n *node) expectSilent(t *testing.T, want bool, ids ...string) {
	t.Helper()
	for _, id := range ids {
		await.True(t, id+" has been down for long enough", func() bool {
			o, _ := n.members.Get(id)
			n.members.mu.Lock()
			defer n.members.mu.Unlock()
			l := n.members.losses[lossKey(o)]
			return l != nil && time.Since(l.since) > closeTime
		})
	}
	await.True(t, fmt.Sprint("HasSilent returns ", want), func() bool { return n.members.HasSilent(time.Hour) == want })
}

func TestMemberIsSilentWhileItsPortIsOpen(t *testing.T) {
	t.Parallel()
	a, _, c := threeMembers(t)
	c.kill()
	port := keepPortOpen(t, c)
	a.expectSilent(t, true, "c")
	if a.members.HasSilent(0) {
		t.Error("the member must not count as silent after the limit")
	}
	_ = port.Close()
	a.expectSilent(t, false, "c")
	keepPortOpen(t, c) // it starts again, but is cut off
	a.expectSilent(t, true, "c")
}

// Without a majority, only the announcement can show that a member is gone.
func TestMembersThatAnnouncedTheirEndAreNotSilent(t *testing.T) {
	t.Parallel()
	a, b, c := threeMembers(t)
	for id, n := range map[string]*node{"b": b, "c": c} {
		n.members.SetStopping()
		await.True(t, "the announcement of "+id+" has arrived", func() bool {
			o, _ := a.members.Get(id)
			return o.Stopping
		})
	}
	b.stop()
	c.stop()
	a.expectSilent(t, false, "b", "c")
}

func TestRefusalProvesNothingWithoutAMajority(t *testing.T) {
	t.Parallel()
	a, b, c := threeMembers(t)
	b.kill()
	port := keepPortOpen(t, b)
	c.kill()
	a.expectSilent(t, true, "b", "c")
	_ = port.Close()
	a.members.checkLosses(t.Context())
	a.expectSilent(t, true, "b", "c")
	a.members.Forget("b")
	a.members.Forget("c")
	writeMemberLists(t, []*node{a}, a)
	a.expectSilent(t, false)
}
