package follow

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

func TestLossIsToldApartFromDeletions(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	n, _ := node(t, dsn)
	const (
		accept   = "DELETE FROM nacre_secret WHERE name = 'configurations'"
		all      = "DELETE FROM config_info"
		truncate = "TRUNCATE config_info"
		history  = "INSERT INTO his_config_info (id, data_id, group_id, content, op_type) SELECT id, data_id, group_id, content, 'D' FROM config_info"
	)
	for _, c := range []struct {
		name       string
		rows       int
		statements []string
		lost       bool
	}{
		{"truncated", 3, []string{truncate}, true},
		{"truncated with one row", 1, []string{truncate}, true},
		{"truncated and written", 3, []string{truncate, "INSERT INTO config_info (data_id, group_id, content) VALUES ('new', 'g', 'x')"}, true},
		{"emptied", 3, []string{all}, true},
		{"mostly gone", 12, []string{all + " WHERE length(data_id) <= 10"}, true},
		{"accepted", 3, []string{truncate, accept}, false},
		{"some rows by hand", 3, []string{all + " WHERE length(data_id) > 1"}, false},
		{"the last row by hand", 1, []string{all}, false},
		{"all by Nacos", 12, []string{history, all}, false},
	} {
		fill := []string{all, accept}
		for i := range c.rows {
			fill = append(fill, "INSERT INTO config_info (data_id, group_id, content) VALUES ('"+strings.Repeat("a", i+1)+"', 'g', 'x')")
		}
		execute(t, dsn, fill...)
		n.check(t.Context())
		execute(t, dsn, c.statements...)
		n.check(t.Context())
		if err := n.lastHealth().contents; isLost(err) != c.lost || !c.lost && err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}

func TestLostConfigurationsAreKeptAndRefuseStart(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	n, m := node(t, dsn)
	mustPublish(t, n, "kept")
	n.check(t.Context())
	execute(t, dsn, "TRUNCATE config_info")

	have := n.cfg.Held
	have.Revision = func() uint64 { return n.State().Revision }
	if _, err := n.db.Load().Reconcile(t.Context(), have); !isLost(err) {
		t.Errorf("a scan: %v", err)
	}
	if _, err := n.LoadAll(t.Context(), func(journal.Change) {}); !isLost(err) {
		t.Errorf("a backup: %v", err)
	}
	_, err := New(t.Context(), Config{Dir: t.TempDir(), Node: "b", DSN: dsn, Memory: &configs{State: config.NewState(nil)}})
	if fault.KindOf(err) != fault.Invalid || !strings.Contains(fault.TextOf(err), "To accept the loss") {
		t.Errorf("a start: %v", err)
	}
	run(t, n)
	await.True(t, "the node reports the loss", func() bool { return strings.Contains(n.State().Why, "has lost configurations") })
	if _, err := n.Queries().List(t.Context(), config.Filter{PageSize: 10}); !isLost(err) || m.content() != "kept" {
		t.Errorf("it has %q, and lists: %v", m.content(), err)
	}
	checkSaved(t, n, "kept")
	execute(t, dsn, "DELETE FROM nacre_secret WHERE name = 'configurations'")
	await.True(t, "the loss is accepted", func() bool { return n.Ready() == nil && m.content() == "" })

	execute(t, dsn, "ALTER TABLE config_info RENAME TO away")
	await.True(t, "the node reports the missing table", func() bool { return strings.Contains(n.State().Why, "config_info") })
	execute(t, dsn, "ALTER TABLE away RENAME TO config_info")
	await.Until(t, n.Ready)
}

// lockOn returns how the database describes a wait for the lock of lockTable.
func lockOn(table string) string {
	if dbtest.OnPostgres() {
		return "holds AccessExclusiveLock on the table " + table
	}
	return "Waiting for table"
}

func TestNodeThatIsBehindNamesTheLockThatStopsIt(t *testing.T) {
	t.Parallel()
	for _, table := range []string{"config_info", "nacre_change", "nacre_revision"} {
		t.Run(table, func(t *testing.T) {
			t.Parallel()
			dsn := dbtest.Shared(t).Database(t)
			writer, _ := node(t, dsn)
			behind, memory := hastyNode(t, dsn)
			mustPublish(t, writer, "missed")
			_, unlock := lockTable(t, dsn, table)
			ctx, cancel := context.WithTimeout(t.Context(), 2*askTimeout) // instead of the long limit of a query
			defer cancel()
			if err := behind.look(ctx); !strings.Contains(fault.TextOf(err), lockOn(table)) {
				t.Errorf("following failed with: %v", err)
			}
			unlock()
			run(t, behind)
			await.True(t, "the node has caught up", func() bool { return memory.content() == "missed" })
		})
	}
}

func TestLockedTableIsNamedAndRefusesNoLaterWrite(t *testing.T) {
	t.Parallel()
	for _, table := range []string{"config_info", "nacre_change", "config_info_gray"} {
		t.Run(table, func(t *testing.T) {
			t.Parallel()
			dsn := dbtest.Shared(t).Database(t)
			n, _ := hastyNode(t, dsn)
			mustPublish(t, n, "before")
			_, unlock := lockTable(t, dsn, table)
			want := lockOn(table)
			if err := publish(t, n, "locked"); !strings.Contains(fault.TextOf(err), want) {
				t.Errorf("the write: %v", err)
			}
			if err := n.RefusedWrite(); !strings.Contains(fault.TextOf(err), want) || n.Ready() != nil {
				t.Errorf("the node reports %v, and is not ready because: %v", err, n.Ready())
			}
			if table == "config_info" {
				if _, err := n.Queries().List(t.Context(), config.Filter{PageNo: 1, PageSize: 10}); !sqldb.IsBusy(err) {
					t.Errorf("a list: %v", err)
				}
			}
			unlock()
			mustPublish(t, n, "after")
		})
	}
}

func TestStartWaitsForClock(t *testing.T) {
	t.Parallel()
	first, _ := node(t, dbtest.Shared(t).Database(t))
	cfg, wrong := first.cfg, &offsetClock{}
	cfg.Clock = wrong
	wrong.hours.Store(1)
	n, err := New(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })
	if why := n.State().Why; n.Loaded() || !strings.Contains(why, "waiting for its database: the clock") {
		t.Errorf("the node is not ready because: %q", why)
	}
	wrong.hours.Store(0)
	run(t, n)
	await.Until(t, n.Ready)

	wrong.hours.Store(-1)
	await.True(t, "the running node knows the difference", func() bool { return n.ClockAhead().Round(time.Hour) == time.Hour })
	mustPublish(t, n, "with a wrong clock")
	wrong.hours.Store(0)
	await.True(t, "the difference has ended", func() bool { return n.ClockAhead() == 0 })
}

// offsetClock runs some hours ahead of the system's clock.
type offsetClock struct{ hours atomic.Int64 }

func (c *offsetClock) Now() time.Time {
	return time.Now().Add(time.Duration(c.hours.Load()) * time.Hour)
}
