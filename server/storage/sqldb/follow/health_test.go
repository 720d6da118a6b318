package follow

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"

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
	if _, err := n.Queries().List(t.Context(), config.Filter{PageSize: 10}); !isLost(err) || m.content() != "kept" || n.Behind() {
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

func TestLockedTableMakesNodeUnready(t *testing.T) {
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
			n.probe(t.Context())
			if why := n.State().Why; !strings.Contains(why, want) {
				t.Errorf("the node is not ready because: %q", why)
			}
			if table == "config_info" {
				if _, err := n.Queries().List(t.Context(), config.Filter{PageNo: 1, PageSize: 10}); !sqldb.IsBusy(err) {
					t.Errorf("a list: %v", err)
				}
			}
			unlock()
			run(t, n)
			await.Until(t, n.Ready)
			mustPublish(t, n, "after")
		})
	}
}

// refuseRows makes the database fail with an error for each INSERT or UPDATE of a row of config_info that meets a condition.
func refuseRows(t *testing.T, dsn, event, condition, state, number string) (allow func()) {
	t.Helper()
	create := "CREATE TRIGGER refuse BEFORE " + event + " ON config_info FOR EACH ROW IF " + condition + " THEN " +
		"SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = " + number + ", MESSAGE_TEXT = 'its own words'; END IF"
	drop := "DROP TRIGGER refuse"
	if dbtest.OnPostgres() {
		create = "CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'its own words' USING ERRCODE = '" + state + "'; END $$; " +
			"CREATE TRIGGER refuse BEFORE " + event + " ON config_info FOR EACH ROW WHEN (" + condition + ") EXECUTE FUNCTION refuse()"
		drop = "DROP FUNCTION refuse CASCADE"
	}
	execute(t, dsn, create)
	return func() { execute(t, dsn, drop) }
}

func TestProbeFailsWhileWritesFail(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	n, m := node(t, dsn)
	for i, c := range []struct {
		name, condition, state, number string
		unready                        bool
	}{
		{"a full disk", "TRUE", "53100", "1114", true},
		{"space only for small rows", "length(NEW.content) > 100", "53100", "1114", true},
		{"space for other rows", "NEW.data_id LIKE 'new%'", "53100", "1114", true},
		{"another error for all rows", "TRUE", "XX001", "1030", true},
		{"no IDs left", "TRUE", "2200H", "1467", true},
		{"an error for one row", "NEW.data_id LIKE 'new%'", "P0001", "1644", false},
		{"a value that is too long", "TRUE", "22001", "1406", false},
	} {
		allow := refuseRows(t, dsn, "INSERT", c.condition, c.state, c.number)
		before, id := n.State().Revision, fmt.Sprint("new", i)
		if err := publishAs(t, n, id, strings.Repeat("x", 200)); err != nil && !strings.Contains(fault.TextOf(err), "its own words") {
			t.Errorf("%s: the write: %v", c.name, err)
		}
		for range 3 {
			n.probe(t.Context())
			if why := n.State().Why; (why != "") != c.unready || c.unready && !strings.Contains(why, "its own words") {
				t.Errorf("%s: the node is not ready because: %q", c.name, why)
			}
		}
		allow()
		n.probe(t.Context())
		if err := cmp.Or(n.Ready(), n.Strong(t.Context())); err != nil || n.State().Revision != before || m.Stats().Configs != 0 {
			t.Errorf("%s: afterwards, the revision is %d instead of %d: %v", c.name, n.State().Revision, before, err)
		}
	}
	var rows int
	err := dbtest.Open(t, dsn).QueryRowContext(t.Context(), "SELECT (SELECT COUNT(*) FROM config_info) + (SELECT COUNT(*) FROM his_config_info)").Scan(&rows)
	if err != nil || rows != 0 {
		t.Errorf("the probes left %d rows: %v", rows, err)
	}
}

func TestProbeFailsWhileOnlyUpdatesFail(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	n, _ := node(t, dsn)
	mustPublish(t, n, "before")
	allow := refuseRows(t, dsn, "UPDATE", "TRUE", "P0001", "1644")
	if err := publish(t, n, "frozen"); err == nil {
		t.Fatal("the update succeeded")
	}
	n.probe(t.Context())
	if why := n.State().Why; !strings.Contains(why, "its own words") {
		t.Errorf("the node is not ready because: %q", why)
	}
	allow()
	n.probe(t.Context())
	mustPublish(t, n, "after")
}
