package app

import (
	"testing"

	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/cluster/link"
)

func TestNodeWithAnotherDatabaseThanItsMembersWaits(t *testing.T) {
	t.Parallel()
	refused := cluster.Member{Listed: true, State: cluster.Isolation, Refusal: link.CodeOtherCluster}
	other := cluster.Member{Listed: true, State: cluster.Up, Cluster: "1"}
	own := cluster.Member{Listed: true, State: cluster.Up, Cluster: "2"}
	down := cluster.Member{Listed: true, State: cluster.Down}
	for name, c := range map[string]struct {
		members      []cluster.Member
		empty, waits bool
	}{
		"all others differ":              {[]cluster.Member{refused, refused}, false, true},
		"one differs, no data":           {[]cluster.Member{refused, down}, true, true},
		"met before the database":        {[]cluster.Member{other}, true, true},
		"one differs, with data":         {[]cluster.Member{refused, down}, false, false},
		"another member shares the data": {[]cluster.Member{refused, own}, true, false},
		"first node of a new cluster":    {[]cluster.Member{down, down}, true, false},
	} {
		if err := wrongDatabase("2", c.members, c.empty); (err != nil) != c.waits {
			t.Errorf("%s: %v", name, err)
		}
	}
}
