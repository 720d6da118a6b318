package cluster

import (
	"strings"
	"testing"
)

func TestBelowLevelNamesOnlyMembersThatAreTooOld(t *testing.T) {
	members := []Member{
		{ID: "a", Host: "a", Port: 1, Level: 2}, {ID: "b", Host: "b", Port: 1, Level: 1}, {ID: "c", Host: "c", Port: 1, Level: 3},
		{Host: "listed-only", Port: 1},
	}
	for _, c := range []struct {
		level  int
		voters []string
		older  string
		lowest int
	}{
		{1, []string{"a", "b", "c"}, "", 1},
		{2, nil, "b:1", 1},
		{3, nil, "a:1 b:1", 1},
		{1, []string{"a", "unreached"}, "unreached", 0},
	} {
		if older, lowest := BelowLevel(c.level, members, c.voters); strings.Join(older, " ") != c.older || lowest != c.lowest {
			t.Errorf("level %d, voters %v: got %v and %d, want %q and %d", c.level, c.voters, older, lowest, c.older, c.lowest)
		}
	}
}

func TestRemovedMemberIsNotShownAsStarting(t *testing.T) {
	m := Member{State: Starting, Removed: true}.wire().member()
	if m.ShownState() != Isolation || m.Reason != reasonRemoved {
		t.Errorf("other nodes show %s (%s)", m.ShownState(), m.Reason)
	}
}
