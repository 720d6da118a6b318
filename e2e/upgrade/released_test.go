// Package upgrade tests clusters in which some nodes run a release of Nacre and others the current source.
// Each release is built from its git commit.
package upgrade

import (
	"flag"
	"os"
	"testing"

	"github.com/nacre-server/nacre/e2e/process"
)

// release is a released version. e2e/released has the data that each of them stored.
type release struct {
	commit string
	// level is its journal.Level. Level 1 has owners, API tokens, approvals and encryption. Level 2 has rollouts.
	// Level 4 has PostgreSQL. Level 5 has the likely causes of incidents and the comparisons of rollouts.
	// Level 6 has the suspects of incidents. Level 7 has versions that outlive the retention.
	// Level 8 has users with more than 100 roles.
	level int
	// forgetsOnStop is set if a stopping node leaves the instances of its disconnected clients out of its last
	// responses. See TestStoppingNodeListsItsInstances.
	forgetsOnStop bool
}

var releases = []release{
	{commit: "1caef9e76a85aebd4dddea343802233cdb10a0c9", level: 0, forgetsOnStop: true},
	{commit: "a9ef104be84f2032f2e1d882c59b8597f3cda69e", level: 1, forgetsOnStop: true},
	{commit: "9e6d9cbeecae38970f269d1d1a131ede453c32a5", level: 2},
	{commit: "bd94f984fab27a5999c1f9a416f038ed920bc79a", level: 3},
	{commit: "fa693571b84b4d2e4a3f11381c1fe0498499df52", level: 4},
	{commit: "af9413f3e7176c59322af09548172b34f0c653da", level: 5},
	{commit: "ecd2c472d4c04b87e9dae251296774730e14ecd9", level: 6},
	{commit: "d0f0a6d476e238e89324d80f23702d94b553a8ad", level: 7},
	{commit: "9219b20f2faaf43b7dfa4cc8ac2376049157c4bb", level: 7},
	{commit: "2f774220646996e1ef183b7fbd6892bb230f41bf", level: 8},
}

var binary string

func TestMain(m *testing.M) { os.Exit(process.Main(m, &binary)) }

var allReleases = flag.Bool("all-releases", false, "upgrade from every release, as make test-extended does")

// forEachRelease runs a test for the last release, or with -all-releases for all of them in parallel. Building one takes
// minutes. e2e/released always opens the data of every release.
func forEachRelease(t *testing.T, test func(*testing.T, release)) {
	selected := releases[len(releases)-1:]
	if *allReleases {
		selected = releases
	}
	for _, r := range selected {
		t.Run(r.commit[:8], func(t *testing.T) {
			t.Parallel()
			test(t, r)
		})
	}
}

func (r release) build(t *testing.T) string { return process.Release(t, r.commit, binary) }
