package servertest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
)

func TestKeptVersionsStayExpiredOnOtherNodesAndServers(t *testing.T) {
	t.Parallel()
	const month = 31 * 24 * time.Hour
	now := clock.NewFixed(time.Now().Add(-month))
	log := &setupLog{}
	c := Cluster(t, 3, OnClock(now), LogTo(log), AdminPassword("correct horse battery"))
	log.await(t)
	leader := c.Nodes[c.Leader()]
	for i := range 12 {
		succeed(t, publish(leader, "a", fmt.Sprint(i)))
	}
	retention := leader.Configs().Retention()
	succeed(t, onlyError(retention.Trim(t.Context(), 0)))
	now.Add(month)
	hasTenExpiredRows := func(s *Server) bool {
		rows, err := s.Configs().Queries.HistoryAfter(t.Context(), 0, 20)
		succeed(t, err)
		recent, _, err := s.Configs().Versions.Recent(t.Context(), config.ChangeFilter{}, nil, 20)
		succeed(t, err)
		return len(rows)-len(recent) == 10
	}
	for _, node := range c.Nodes {
		await.True(t, "the node has ten expired versions", func() bool {
			succeed(t, onlyError(retention.Trim(t.Context(), month)))
			return hasTenExpiredRows(node)
		})
	}
	path := export(t, leader, admin)
	for _, command := range []string{"restore --yes", "import --everything"} {
		s, secret := startEmpty(t)
		if out, code := nacre(t, s, secret, append(strings.Fields(command), path)...); code != 0 || !hasTenExpiredRows(s) {
			t.Errorf("%s did not add ten expired versions: %d\n%s", command, code, out)
		}
	}
}
