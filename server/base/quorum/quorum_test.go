package quorum

import (
	"math/bits"
	"testing"
)

// A cluster is a set of voters and the set of those that are up, with one bit per node.
type cluster struct{ voters, up uint }

// writes reports whether the nodes that are up outnumber the others, so that no other group can write at the same time.
func (c cluster) writes() bool { return bits.OnesCount(c.up) > bits.OnesCount(c.voters&^c.up) }

// survives lets every set of nodes fail, and returns the largest size at which none of them stops writes.
func (c cluster) survives() int {
	smallestFatal := bits.OnesCount(c.up)
	for failed := range c.up + 1 {
		if failed&^c.up == 0 && !(cluster{c.voters, c.up &^ failed}).writes() {
			smallestFatal = min(smallestFatal, bits.OnesCount(failed))
		}
	}
	return max(smallestFatal-1, 0)
}

func TestEveryChangeOfSmallClusters(t *testing.T) {
	const newNode = 1 << 5
	for size := 1; size <= 5; size++ {
		for up := range uint(1) << size {
			before := cluster{1<<size - 1, up}
			check := func(change string, got Count, want cluster) {
				if got.HasQuorum() != want.writes() || got.Tolerance() != want.survives() {
					t.Errorf("voters %05b, up %05b, %s: quorum %t and tolerance %d, want %t and %d",
						before.voters, up, change, got.HasQuorum(), got.Tolerance(), want.writes(), want.survives())
				}
			}
			count := Count{Voters: size, Up: bits.OnesCount(up)}
			check("no change", count, before)
			check("added", count.WithNewVoter(), cluster{before.voters | newNode, up | newNode})
			for i := range size {
				old := uint(1) << i
				left := cluster{before.voters &^ old, up &^ old}
				check("removed", count.WithoutVoter(up&old != 0), left)
				check("replaced", count.WithNewVoter().WithoutVoter(up&old != 0), cluster{left.voters | newNode, left.up | newNode})
			}
		}
	}
}

func TestOneNodeIsEnoughOnASharedDatabase(t *testing.T) {
	for up, want := range []int{0, 0, 1, 2} {
		if c := (Count{Voters: 3, Up: up, SharesDatabase: true}); c.Tolerance() != want || c.HasQuorum() != (up > 0) {
			t.Errorf("%d of 3 up: tolerance %d and quorum %t, want %d and %t", up, c.Tolerance(), c.HasQuorum(), want, up > 0)
		}
	}
}

func TestSummary(t *testing.T) {
	for want, c := range map[string]Count{
		"Of 1 voter, 1 is up and 1 is required; tolerates 0 more failures.":   {Voters: 1, Up: 1},
		"Of 3 voters, 3 are up and 2 are required; tolerates 1 more failure.": {Voters: 3, Up: 3},
	} {
		if got := c.Summary(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
