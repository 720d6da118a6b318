package cluster

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/quorum"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// failuresSurvived stops one node after the other for as long as those that run outnumber the rest. It returns -1 if they never did.
func failuresSurvived(voters, up int) int {
	if up <= voters-up {
		return -1
	}
	return 1 + failuresSurvived(voters, up-1)
}

func TestTextsStateTheToleranceOfEverySmallCluster(t *testing.T) {
	f := &page.Format{Words: i18n.All[0]}
	for voters := 1; voters <= 5; voters++ {
		for up := 1; up <= voters; up++ {
			now := quorum.Count{Voters: voters, Up: up}
			survived, says := failuresSurvived(voters, up), describeRemaining(f, now)
			want := fmt.Sprintf("fault tolerance of %d.", survived)
			if survived < 0 {
				want = "Writes will stop"
			}
			if !strings.Contains(says, want) {
				t.Errorf("a removal leaves %d of %d up: the dialog says %q, want %q", up, voters, says, want)
			}
			for _, c := range []struct {
				name string
				g    growth
				// stages has the changes of the voters, and of those that are up, in the table's rows after the first.
				stages [][2]int
			}{
				{"add", growth{}, [][2]int{{1, 1}, {2, 2}}},
				{"added", growth{hasJoined: true}, nil},
				{"replace a running node", growth{replacesVoter: true, isOldUp: true}, [][2]int{{1, 1}, {0, 0}}},
				{"replace a running node, joined", growth{replacesVoter: true, isOldUp: true, hasJoined: true}, [][2]int{{-1, -1}}},
				{"replace a lost node", growth{replacesVoter: true}, [][2]int{{1, 1}, {0, 1}}},
				{"replace a lost node, joined", growth{replacesVoter: true, hasJoined: true}, [][2]int{{-1, 0}}},
				{"replace a lost node by name", growth{replacesVoter: true, leavesFirst: true}, [][2]int{{0, 1}}},
			} {
				if c.g.replacesVoter && !c.g.isOldUp && up == voters {
					continue
				}
				if survived < 0 { // no node can join
					c.stages = nil
				}
				var got, want []string
				for _, d := range append([][2]int{{}}, c.stages...) {
					want = append(want, fmt.Sprint(voters+d[0], up+d[1], max(failuresSurvived(voters+d[0], up+d[1]), 0)))
				}
				c.g.now = now
				_, rows := c.g.describe(f)
				for _, r := range rows {
					got = append(got, r.Members+" "+r.Up+" "+r.Tolerated)
				}
				if fmt.Sprintf("%q", got) != fmt.Sprintf("%q", want) {
					t.Errorf("%s with %d of %d up: voters, up and tolerance are %q, want %q", c.name, up, voters, got, want)
				}
			}
		}
	}
}
