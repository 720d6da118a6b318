package cluster

import (
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

func TestFormerMemberStaysHiddenWhileListed(t *testing.T) {
	t.Parallel()
	var w testCluster
	a, b := w.start(t, "a", options{cluster: "1"}), w.start(t, "b", options{cluster: "1"})
	writeMemberLists(t, []*node{a}, b)
	await.Until(t, func() error { return a.checkStates(map[string]State{"b": Up}) })
	b.stop()
	await.True(t, "a has forgotten b", func() bool {
		a.members.Forget("b")
		_, known := a.members.Get("b")
		return !known
	})
	if all := a.members.All(); len(all) != 1 {
		t.Errorf("members after the removal = %+v, want only a", all)
	}
	a.stop()
	again := w.start(t, "a", options{cluster: "1", dir: a.dir})
	<-again.members.FirstSeekDone()
	if all := again.members.All(); len(all) != 1 {
		t.Errorf("members after a restart = %+v, want only a", all)
	}
}

func TestNewNodeLearnsAboutMemberThatIsDown(t *testing.T) {
	t.Parallel()
	var w testCluster
	a, b := w.start(t, "a", options{cluster: "1"}), w.start(t, "b", options{cluster: "1"})
	writeMemberLists(t, []*node{a}, b)
	await.Until(t, func() error { return a.checkStates(map[string]State{"b": Up}) })
	b.stop()
	await.Until(t, func() error { return a.checkStates(map[string]State{"b": Down}) })
	c := w.start(t, "c", options{cluster: "1"})
	writeMemberLists(t, []*node{c}, a)
	await.Until(t, func() error {
		c.members.LearnAbout(t.Context(), []string{"a", "b", "c", "unknown"})
		return c.checkStates(map[string]State{"a": Up, "b": Down})
	})
	if got, _ := c.members.Get("b"); got.Addr() != b.members.Self().Addr() {
		t.Errorf("address of b = %s, want %s", got.Addr(), b.members.Self().Addr())
	}
}
