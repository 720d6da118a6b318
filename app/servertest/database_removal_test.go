package servertest

import (
	"database/sql"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

func TestRemovalReachesEveryNodeOnMySQL(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	c := Cluster(t, 4, OnMySQL(dsn))
	id := c.Nodes[3].Members().Self().ID
	awaitState := func(want cluster.State, nodes ...*Server) {
		t.Helper()
		for _, s := range nodes {
			await.True(t, "the member has the state "+string(want), func() bool {
				m, _ := s.Members().Get(id)
				return m.State == want
			})
		}
	}
	awaitState(cluster.Up, c.Nodes...)
	succeed(t, c.Nodes[2].Stop())
	succeed(t, c.Nodes[3].Stop())
	awaitState(cluster.Down, c.Nodes[:2]...)

	wantOutput(t, c.Nodes[0], 0, "was removed", "cluster", "remove", id)
	if m, known := c.Nodes[1].Members().Get(id); known {
		t.Fatalf("another node still has the member: %+v", m)
	}
	late := c.Restart(2)
	await.True(t, "a node that was off forgets the member", func() bool {
		_, known := late.Members().Get(id)
		return !known
	})

	// A removed node that runs again is a member, so its next failure must be reported.
	c.Restart(3)
	awaitState(cluster.Up, c.Nodes[0])
	db, err := sql.Open("mysql", dsn)
	succeed(t, err)
	defer db.Close()
	await.True(t, "the record of the removal is deleted", func() bool {
		var rows int
		succeed(t, db.QueryRowContext(t.Context(), "SELECT COUNT(*) FROM nacre_timeline WHERE name LIKE 'fact/%'").Scan(&rows))
		return rows == 0
	})
}
