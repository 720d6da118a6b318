package cluster

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

// awaitShown waits until n shows b as its only peer, in a state and with a reason that contains `reason`.
func (n *node) awaitShown(t *testing.T, state State, reason string) {
	t.Helper()
	await.Until(t, func() error {
		shown := n.members.Shown()
		for _, m := range shown {
			isExpected := m.ID == "b" && m.ShownState() == state && strings.Contains(m.Reason, reason)
			if isExpected && len(shown) == 2 {
				return nil
			}
		}
		return fmt.Errorf("%s shows %+v, want itself and b as %s (%s)", n.id, shown, state, reason)
	})
}

func TestKnownMemberIsShownWithItsRefusal(t *testing.T) {
	t.Parallel()
	otherKey := options{cluster: "1", key: "another key, long enough, too"}
	for name, c := range map[string]struct {
		wrong    options
		reason   string
		unlisted bool
	}{
		"another key":     {otherKey, "different cluster key", false},
		"another cluster": {options{cluster: "2"}, "belongs to cluster", false},
		"not listed":      {otherKey, "different cluster key", true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var w testCluster
			a, b := w.start(t, "a", options{cluster: "1"}), w.start(t, "b", options{cluster: "1"})
			writeMemberLists(t, []*node{b}, a, b)
			if !c.unlisted {
				writeMemberLists(t, []*node{a}, a, b)
			}
			restart := func(n *node, o options) *node {
				n.stop()
				o.dir, o.port = n.dir, n.members.Self().Port
				return w.start(t, n.id, o)
			}
			a.awaitShown(t, Up, "")

			b = restart(b, c.wrong)
			a.awaitShown(t, Isolation, c.reason)
			if m, _ := a.members.Get("b"); m.State != Down {
				t.Errorf("the refused member counts as %s, want %s", m.State, Down)
			}
			a = restart(a, options{cluster: "1"})
			a.awaitShown(t, Isolation, c.reason)

			b.stop()
			a.awaitShown(t, Down, "not responding")
			b = restart(b, c.wrong)
			a.awaitShown(t, Isolation, c.reason)
			restart(b, options{cluster: "1"})
			a.awaitShown(t, Up, "")
		})
	}
}
