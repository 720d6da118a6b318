package console_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

func TestBandsFollowTheLeaderOnMySQL(t *testing.T) {
	t.Parallel()
	c, sites := nodes(t, servertest.OnMySQL(mariadbtest.New(t).Database(t)))
	lead := c.Leader()
	here, old := sites[(lead+1)%3], sites[lead].Members().Self().Addr()
	endWith := func(wantOld string, wantOthers ...string) {
		t.Helper()
		await.Until(t, func() error {
			var gotOld string
			var others []string
			for _, n := range here.charts("/console/cluster").Nodes {
				switch {
				case len(n.Band) == 0:
				case n.Name == old:
					gotOld = n.Band[len(n.Band)-1].Kind
				default:
					others = append(others, n.Band[len(n.Band)-1].Kind)
				}
			}
			if slices.Sort(others); gotOld != wantOld || !slices.Equal(others, wantOthers) {
				return fmt.Errorf("the old leader's band ends with %q, the others with %q; want %q and %q", gotOld, others, wantOld, wantOthers)
			}
			return nil
		})
	}
	endWith("leads", "follows", "follows")
	if err := sites[lead].Stop(); err != nil {
		t.Fatal(err)
	}
	endWith("down", "follows", "leads")
}
