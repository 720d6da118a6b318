package cluster

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/cluster/link"
)

func TestBelowLevelSaysWhatToDo(t *testing.T) {
	const startB = "start or remove b:1 (unreachable, version unknown)"
	for _, c := range []struct {
		name   string
		b      Member
		voters []string
		want   string
	}{
		{name: "all have it", b: Member{Level: 9, State: Up}, voters: []string{"a", "b"}},
		{name: "a dead member has it", b: Member{Level: 9, State: Down}},
		{name: "previous release", b: Member{Level: 8, State: Up}, want: "upgrade b:1"},
		{name: "last seen with the previous release", b: Member{Level: 8, State: Down}, want: startB},
		{name: "last seen with an older one", b: Member{Level: 7, State: Down}, want: startB},
		{name: "refused", b: Member{Level: 7, State: Down, Refusal: link.CodeTooOld}, want: "upgrade b:1"},
		{
			name: "unmet voter", b: Member{Level: 8, State: Up}, voters: []string{"c"},
			want: "upgrade b:1, and start or remove c (unreachable, version unknown)",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.b.ID, c.b.Host, c.b.Port = "b", "b", 1
			members := []Member{{ID: "a", Host: "a", Port: 1, Level: 9, State: Up}, c.b, {Host: "listed-only", Port: 1}}
			if got := BelowLevel(9, members, c.voters); got != c.want {
				t.Errorf("BelowLevel(9) = %q, want %q", got, c.want)
			}
		})
	}
}

// The nodes of three versions. Each accepts the one before it.
var (
	tooOld   = options{cluster: "1", level: 7}
	previous = options{cluster: "1", level: 8, oldest: 7}
	current  = options{cluster: "1", level: 9, oldest: 8}
)

func TestTooOldNodeIsRefusedUntilItIsUpgraded(t *testing.T) {
	t.Parallel()
	var w testCluster
	a, b := w.start(t, "a", tooOld), w.start(t, "b", tooOld)
	writeMemberLists(t, []*node{a, b}, a, b)
	a.awaitShown(t, Up, "")
	upgrade := func(n *node, o options) *node {
		n.stop()
		o.dir, o.port = n.dir, n.members.Self().Port
		return w.start(t, n.id, o)
	}

	a = upgrade(a, current)
	reason := link.TooOld(b.members.Self().Addr(), a.members.Self().Addr()).Text
	if err := a.members.ConfirmLevel(t.Context(), "b"); fault.CodeOf(err) != link.CodeTooOld {
		t.Errorf("ConfirmLevel of the old node returned %v, want %q", err, reason)
	}
	a.awaitShown(t, Isolation, reason)
	if _, ok := a.members.PeerAddr("b"); ok {
		t.Error("the old node may be called, want no calls")
	}
	await.Until(t, func() error {
		if m, _ := b.members.Get("a"); m.ShownState() != Isolation || !strings.Contains(m.Reason, reason) {
			return fmt.Errorf("the old node shows the new one as %s (%s), want %s (%s)", m.ShownState(), m.Reason, Isolation, reason)
		}
		return nil
	})
	await.True(t, "the old node logs the reason", func() bool { return strings.Contains(b.log.String(), reason) })
	if n := strings.Count(a.log.String(), "level=ERROR"); n != 1 {
		t.Errorf("the new node logs %d errors, want one:\n%s", n, a.log)
	}

	upgrade(b, previous) // a's saved member list still has the old level
	if err := a.members.ConfirmLevel(t.Context(), "b"); err != nil {
		t.Errorf("ConfirmLevel of the upgraded node returned %v, want nil", err)
	}
	a.awaitShown(t, Up, "")
}

func TestGossipAdmitsNoTooOldNodeThroughAThird(t *testing.T) {
	t.Parallel()
	var w testCluster
	old, between := w.start(t, "old", tooOld), w.start(t, "between", previous)
	writeMemberLists(t, []*node{between}, old)
	await.Until(t, func() error { return between.checkStates(map[string]State{"old": Up}) })

	n := w.start(t, "new", current)
	writeMemberLists(t, []*node{n}, between)

	await.True(t, "the new node logs the old one", func() bool { return strings.Contains(n.log.String(), link.FixTooOld) })
	await.Until(t, func() error { return n.checkStates(map[string]State{"between": Up}) })
	if err := n.members.ConfirmLevel(t.Context(), "old"); err == nil {
		t.Error("ConfirmLevel of the old node returned nil, want an error")
	}
}

func TestRemovedMemberIsNotShownAsStarting(t *testing.T) {
	m := Member{State: Starting, Removed: true}.wire().member()
	if m.ShownState() != Isolation || m.Reason != ReasonRemoved {
		t.Errorf("other nodes show %s (%s)", m.ShownState(), m.Reason)
	}
}
