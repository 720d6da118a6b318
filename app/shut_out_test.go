package app

import (
	"testing"

	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/cluster/link"
)

func TestOnlyNodeThatCannotJoinIsShutOut(t *testing.T) {
	t.Parallel()
	otherKey := cluster.Member{Listed: true, State: cluster.Isolation, Refusal: link.CodeOtherKey}
	otherCluster := cluster.Member{Listed: true, State: cluster.Isolation, Refusal: link.CodeOtherCluster}
	nacos := cluster.Member{Listed: true, State: cluster.Isolation}
	tooOld := cluster.Member{State: cluster.Down, Refusal: link.CodeTooOld}
	peer := cluster.Member{Listed: true, State: cluster.Starting}
	down := cluster.Member{Listed: true, State: cluster.Down}
	for name, c := range map[string]struct {
		members            []cluster.Member
		unresolved         string
		embedded, database bool
	}{
		"first to boot":              {[]cluster.Member{down, down}, "", false, false},
		"changed key":                {[]cluster.Member{otherKey, down}, "", true, true},
		"one wrong member":           {[]cluster.Member{otherKey, peer}, "", true, false},
		"rest of a former cluster":   {[]cluster.Member{otherCluster, peer}, "", true, false},
		"takeover beside Nacos":      {[]cluster.Member{nacos, nacos}, "", true, false},
		"too old member":             {members: []cluster.Member{tooOld, down}, embedded: true, database: true},
		"too old member, and a peer": {members: []cluster.Member{tooOld, peer}, embedded: true, database: true},
		"no DNS":                     {[]cluster.Member{down}, "nodes", true, true},
		"no DNS, a remembered peer":  {[]cluster.Member{down, peer}, "nodes", false, false},
	} {
		for onDatabase, want := range map[bool]bool{false: c.embedded, true: c.database} {
			if f := whyShutOut(c.members, c.unresolved, rejectionBy(c.members, onDatabase), onDatabase); (f != nil) != want {
				t.Errorf("%s, on a database %t: %v", name, onDatabase, f)
			}
		}
	}
}
