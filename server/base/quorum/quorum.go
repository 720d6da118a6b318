// Package quorum computes how many nodes a cluster needs for writes, and how many failures it tolerates. Every page, command and
// check takes these figures from here.
package quorum

import "fmt"

// Count is the number of nodes that count for writes, and how many of them are up.
type Count struct {
	Voters, Up int
	// SharesDatabase means that the nodes store their data in one external database, so that a single node can write.
	SharesDatabase bool
}

// Majority returns the quorum of a raft group with this many voters.
func Majority(voters int) int { return voters/2 + 1 }

// Needed returns how many nodes must be up for writes.
func (c Count) Needed() int {
	if c.SharesDatabase {
		return 1
	}
	return Majority(c.Voters)
}

// HasQuorum reports whether enough nodes are up for writes.
func (c Count) HasQuorum() bool { return c.Up >= c.Needed() }

// Tolerance returns how many more nodes can fail without stopping writes. It is 0 without a quorum.
func (c Count) Tolerance() int { return max(c.Up-c.Needed(), 0) }

// WithNewVoter returns the count after a node has joined.
func (c Count) WithNewVoter() Count {
	c.Voters++
	c.Up++
	return c
}

// WithoutVoter returns the count after a voter was removed. isUp is the state of that voter.
func (c Count) WithoutVoter(isUp bool) Count {
	c.Voters--
	if isUp {
		c.Up--
	}
	return c
}

// String describes the count for the command line, such as "3 voters, 2 are up and 2 are required".
func (c Count) String() string {
	return fmt.Sprintf("%s, %s up and %s required", plural(c.Voters, "voter", "voters"), plural(c.Up, "is", "are"),
		plural(c.Needed(), "is", "are"))
}

// Summary returns a sentence with the count and the tolerance of a cluster that has a quorum.
func (c Count) Summary() string {
	return fmt.Sprintf("Of %s; tolerates %s.", c, plural(c.Tolerance(), "more failure", "more failures"))
}

func plural(n int, one, several string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprint(n, " ", several)
}
