package follow

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

var errRefused = errors.New("refused")

// hasOutageAfter plays events, which are outageAfter apart. P is a publish, U a write of a user, and T a probe. In lower
// case, they fail. x is a publish that loses its connection.
func hasOutageAfter(events string) bool {
	var w writes
	now := time.Unix(0, 0)
	for _, event := range events {
		now = now.Add(outageAfter)
		switch event {
		case 'P':
			w.committed(now, []journal.Change{config.EntryChange{}})
		case 'U':
			w.committed(now, []journal.Change{auth.UserChange{}})
		case 'T':
			w.probed(now, nil)
		case 'p':
			w.failed(now, []journal.Command{{Kind: config.KindPublish}}, errRefused)
		case 'x':
			w.failed(now, []journal.Command{{Kind: config.KindPublish}}, io.EOF)
		case 'u':
			w.failed(now, []journal.Command{{Kind: auth.KindAddFirst}}, errRefused)
		case 't':
			w.probed(now, errRefused)
		}
	}
	return w.outage(now) != nil
}

func TestOutageAfterAllShortSequences(t *testing.T) {
	endings := map[string]bool{
		"P":    false, // A publish ends any outage.
		"TTT":  false, // A node that gets no writes recovers.
		"Puuu": false, "PttU": false, "PxxT": false,
		"pp": true, "pTpT": true, "pUpU": true, // Writes to other tables don't hide that publishes fail.
		"tt": true,
	}
	var play func(events string)
	play = func(events string) {
		isHarmless := strings.Count(events, "p") < 2 && strings.Count(events, "t") < 2
		if isHarmless && hasOutageAfter(events) {
			t.Fatalf("%s is an outage", events)
		}
		for ending, want := range endings {
			if hasOutageAfter(events+ending) != want {
				t.Fatalf("%s: want an outage: %t", events+ending, want)
			}
		}
		if len(events) < 4 {
			for _, next := range "PUTputx" {
				play(events + string(next))
			}
		}
	}
	play("")
}

func TestProbesBackOff(t *testing.T) {
	for err, want := range map[error][]int64{nil: {0, 10, 20}, errRefused: {0, 1, 3, 5, 9, 13, 17}} {
		var w writes
		var seconds []int64
		for now := time.Unix(0, 0); now.Unix() <= 20; now = now.Add(tailEvery) {
			if w.isProbeDue(now, probeEvery) {
				w.probed(now, err)
				seconds = append(seconds, now.Unix())
			}
		}
		if !slices.Equal(seconds, want) {
			t.Errorf("with the error %v, the probes are at %v, want %v", err, seconds, want)
		}
	}
}

// refuseRows makes the database fail with an error for an event, such as "INSERT ON users".
func refuseRows(t *testing.T, dsn, event, state, number string) (allow func()) {
	t.Helper()
	create := "CREATE TRIGGER refuse BEFORE " + event + " FOR EACH ROW " +
		"SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = " + number + ", MESSAGE_TEXT = 'its own words'"
	drop := "DROP TRIGGER refuse"
	if dbtest.OnPostgres() {
		create = "CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'its own words' USING ERRCODE = '" + state + "'; END $$; " +
			"CREATE TRIGGER refuse BEFORE " + event + " FOR EACH ROW EXECUTE FUNCTION refuse()"
		drop = "DROP FUNCTION refuse CASCADE"
	}
	execute(t, dsn, create)
	return func() { execute(t, dsn, drop) }
}

func TestPublishesThatKeepFailingAreAnOutage(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	n, _ := node(t, dsn)
	mustPublish(t, n, "before")
	for _, c := range []struct{ name, event, state, number string }{
		{"a full disk", "INSERT ON his_config_info", "53100", "1114"},
		{"no IDs left", "INSERT ON his_config_info", "2200H", "1467"},
		{"a missing privilege", "INSERT ON nacre_change", "42501", "1142"},
		{"another error", "UPDATE ON config_info", "XX001", "1030"},
	} {
		allow := refuseRows(t, dsn, c.event, c.state, c.number)
		if err := publish(t, n, c.name); err == nil || n.Ready() != nil {
			t.Errorf("%s: after one publish with the error %v, the node says: %v", c.name, err, n.Ready())
		}
		n.noteWrites(func(w *writes, now time.Time) { w.publishes.first, w.publishes.last = now, now.Add(time.Hour) })
		n.probe(t.Context())
		if why := n.State().Why; !strings.Contains(why, "its own words") {
			t.Errorf("%s: the node is not ready because: %q", c.name, why)
		}
		allow()
		if err := cmp.Or(publish(t, n, c.name), n.Ready()); err != nil {
			t.Errorf("%s: afterwards: %v", c.name, err)
		}
	}
}

func TestFailedProbesRefuseNoWrite(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	n, _ := node(t, dsn)
	allow := refuseRows(t, dsn, "UPDATE ON nacre_revision", "53100", "1114")
	for _, wantReady := range []bool{true, false} {
		n.probe(t.Context())
		if err := n.Ready(); (err == nil) != wantReady {
			t.Errorf("want ready: %t, got %v", wantReady, err)
		}
	}
	allow()
	if err := cmp.Or(publish(t, n, "accepted"), n.Ready()); err != nil {
		t.Error(err)
	}
}

func TestProbeAfterFailedPublishNeedsNoOtherTable(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	n, _ := node(t, dsn)
	refuseRows(t, dsn, "INSERT ON config_info", "53100", "1114")
	if err := publish(t, n, "refused"); !strings.Contains(fault.TextOf(err), "its own words") {
		t.Errorf("the publish: %v", err)
	}
	for _, table := range []string{"users", "config_info", "his_config_info", "nacre_secret"} {
		_, unlock := lockTable(t, dsn, table)
		if err := n.db.Load().Probe(t.Context()); err != nil {
			t.Errorf("with a lock on %s: %v", table, err)
		}
		unlock()
	}
	var sum int
	err := dbtest.Open(t, dsn).QueryRowContext(t.Context(), "SELECT revision + instances FROM nacre_revision").Scan(&sum)
	if err != nil || sum != 0 {
		t.Errorf("the probes changed the counters by %d: %v", sum, err)
	}
}

func TestLockedRowIsReportedButNoOutage(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	writer, _ := node(t, dsn)
	mustPublish(t, writer, "before")
	n, _ := hastyNode(t, dsn)
	tx, err := dbtest.Open(t, dsn).BeginTx(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(t.Context(), "UPDATE config_info SET c_desc = 'by hand'"); err != nil {
		t.Fatal(err)
	}
	await.True(t, "the node names the lock", func() bool {
		return publish(t, n, "locked") != nil && strings.Contains(fmt.Sprint(n.RefusedWrite()), "locks a row")
	})
	if err := n.lastHealth().writes.publishes.err; sqldb.IsLockedRow(err) {
		t.Errorf("the failure counts toward an outage: %v", err)
	}
}
