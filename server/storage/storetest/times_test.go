package storetest

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
	"github.com/nacre-server/nacre/server/storage"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// atOffset returns the parameter for sessions that are some hours ahead of UTC, in a zone without a name.
func atOffset(hours int) string {
	return either("?time_zone="+url.QueryEscape(fmt.Sprintf("'+%02d:00'", hours)), fmt.Sprintf("&timezone=Etc/GMT-%d", hours))
}

// inZone returns the parameter with which Nacre takes the database's times for those of a zone.
func inZone(name string) string { return either("?loc=", "&timezone=") + url.QueryEscape(name) }

// timesOfAllReads returns the times of the history of "a" in ms, oldest first, as each kind of query has them.
func timesOfAllReads(t *testing.T, m *sqldb.DB, fromMs, untilMs int64) map[string][]int64 {
	t.Helper()
	q, found := m.Queries(), make(map[string][]int64)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	add := func(read string, rows ...*config.History) {
		for _, h := range rows {
			found[read] = append(found[read], h.ModifiedMs)
		}
	}
	check(q.HistoryBetween(t.Context(), fromMs, untilMs, func(h *config.History) { add("between", h) }))
	_, err := m.LoadAll(t.Context(), func(c journal.Change) {
		if h, ok := c.(config.HistoryAdded); ok {
			add("backup", h.Row)
			found["created"] = append(found["created"], h.Row.CreatedMs)
		}
	})
	check(err)
	feed, err := q.ChangesBetween(t.Context(), 0, config.LastRevision, storage.AllRows)
	check(err)
	add("feed", feed...)
	for _, h := range feed {
		row, err := q.HistoryRow(t.Context(), h.NID)
		check(err)
		add("row", row)
	}
	page, err := q.History(t.Context(), public("a"), "", 1, 100)
	check(err)
	add("page", page.Items...)
	revisions, err := q.Revisions(t.Context(), public("a"), 0, 100)
	check(err)
	for _, r := range revisions {
		add("revisions", &r.History)
	}
	add("activity", allChanges(t, q, config.ChangeFilter{SinceMs: fromMs}, 1)...)
	for _, newestFirst := range []string{"page", "revisions", "activity"} {
		slices.Reverse(found[newestFirst])
	}
	return found
}

func allChanges(t *testing.T, q config.Queries, f config.ChangeFilter, pageSize int) (all []*config.History) {
	t.Helper()
	for {
		page, err := q.Changes(t.Context(), f, pageSize)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, page.Rows...)
		if f.Before = page.Next; page.Next == (config.ChangePosition{}) {
			return all
		}
	}
}

func TestHistoryKeepsItsTimesInAnyZone(t *testing.T) {
	t.Parallel()
	start := time.Date(2024, time.October, 27, 0, 10, 0, 0, time.UTC) // 50 minutes before the clocks of Europe go back
	for name, params := range map[string]struct{ written, read string }{
		"the clocks go back":        {written: atOffset(2), read: atOffset(1)},
		"the clocks go forward":     {written: atOffset(1), read: atOffset(2)},
		"the database changes zone": {written: atOffset(0), read: atOffset(8)},
		"UTC was taken for London":  {written: inZone("Europe/London"), read: inZone("UTC")},
		"the repeated hour":         {written: inZone("Europe/Berlin"), read: inZone("Europe/Berlin")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dsn := dbtest.Shared(t).Database(t)
			n := mysqlNode(t, open(t, dsn+params.written, sqldb.Options{}))
			n.now.Add(start.Sub(n.now.Now()))
			var want []int64
			for i := range 4 {
				n.publish(t, config.PublishRequest{Key: public("a"), Content: []byte(fmt.Sprint(i))})
				want = append(want, n.now.Now().UnixMilli())
				n.now.Add(35 * time.Minute)
			}
			m := open(t, dsn+params.read, sqldb.Options{})
			reads := timesOfAllReads(t, m, want[0], want[3])
			for _, read := range []string{"between", "backup", "created", "feed", "row", "page", "revisions", "activity"} {
				if !slices.Equal(reads[read], want) {
					t.Errorf("%s has the times %v, want %v", read, reads[read], want)
				}
			}
			for i, ms := range want {
				if _, got, err := m.Queries().HistoryUntil(t.Context(), ms+1000); got != ms || err != nil {
					t.Errorf("the last change until %d is from %d, %v", ms, got, err)
				}
				if expired, err := m.Queries().HistoryExpired(t.Context(), ms, 100); expired.Rows != int64(i) || err != nil {
					t.Errorf("%d rows are older than row %d, %v", expired.Rows, i, err)
				}
			}
		})
	}
}

// Nacos and the previous release write no instants, and can do so between the writes of this one.
func TestRowsWithAndWithoutInstantsFormOneHistory(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	m, db := open(t, dsn+atOffset(8), sqldb.Options{}), openSQL(t, dsn)
	start := time.Date(2024, time.May, 1, 0, 0, 0, 0, time.UTC)
	const total = 2*storage.RowsAtATime + 300
	var rows []string
	var want []int64
	for i := range total {
		at := start.Add(time.Duration(i/3) * time.Second)
		instant, local := "NULL", at.Add(8*time.Hour)
		if i%2 == 0 {
			instant, local = fmt.Sprint(at.UnixMilli()), at
		}
		rows = append(rows, fmt.Sprintf("(%d, 0, 'a', 'g', 'dev', '', 'U', '%s', %s)", i+1, local.Format(time.DateTime), instant))
		want = append(want, int64(i+1))
	}
	mustExec(t, db, "INSERT INTO his_config_info (nid, id, data_id, group_id, tenant_id, content, op_type, gmt_modified, modified_ms) "+
		"VALUES "+strings.Join(rows, ", "))
	var got []int64
	untilMs := start.Add(time.Hour).UnixMilli()
	err := m.Queries().HistoryBetween(t.Context(), start.UnixMilli(), untilMs, func(h *config.History) { got = append(got, h.NID) })
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("the rows by time are %v, %v", got, err)
	}
	for _, f := range []config.ChangeFilter{{}, {Namespace: "dev"}, {Keys: []config.Key{{Namespace: "dev", Group: "g", DataID: "a"}}}} {
		got = nil
		for _, h := range slices.Backward(allChanges(t, m.Queries(), f, 97)) {
			got = append(got, h.NID)
		}
		if !slices.Equal(got, want) {
			t.Errorf("the changes for %+v are %v", f, got)
		}
	}
	trim := command{config.KindTrimHistory, &configpb.TrimHistory{BeforeMs: untilMs, Limit: 11}}
	if err := commitOne(t, m, trim).Err(); err != nil {
		t.Fatal(err)
	}
	if got := valueOf(t, db, "SELECT CONCAT(MIN(nid), ' ', COUNT(*)) FROM his_config_info"); got != fmt.Sprint(12, total-11) {
		t.Errorf("the first row and the number of rows after a trim are %s", got)
	}
}

func TestQueriesByTimeReadFewRowsOfEitherKind(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.New(t).Database(t) // the counters are global
	q, db := open(t, dsn+"?loc=UTC", sqldb.Options{}).Queries(), openSQL(t, dsn)
	mustExec(t, db, "INSERT INTO his_config_info (id, data_id, group_id, content, gmt_modified) VALUES (0, 'a', 'g', '', '2024-01-01')")
	for range 13 {
		mustExec(t, db, "INSERT INTO his_config_info (id, data_id, group_id, content, gmt_modified) "+
			"SELECT 0, 'a', 'g', '', gmt_modified + INTERVAL (SELECT COUNT(*) FROM his_config_info) SECOND FROM his_config_info")
	}
	mustExec(t, db, "UPDATE his_config_info SET modified_ms = 1000 * TIMESTAMPDIFF(SECOND, '1970-01-01', gmt_modified) WHERE nid % 2 = 0")
	ms := time.Date(2024, time.January, 1, 1, 0, 0, 0, time.UTC).UnixMilli()
	reads := func() int { return statusSum(t, db, "Handler_read_next", "Handler_read_prev", "Handler_read_rnd_next") }
	first := reads()
	before := reads()
	overhead := before - first // MySQL counts the rows of its own status table
	_, newestErr := q.Changes(t.Context(), config.ChangeFilter{}, 20)
	_, pageErr := q.Changes(t.Context(), config.ChangeFilter{Before: config.ChangePosition{Ms: ms}}, 20)
	_, _, untilErr := q.HistoryUntil(t.Context(), ms)
	betweenErr := q.HistoryBetween(t.Context(), ms, ms+20_000, func(*config.History) {})
	if n, err := reads()-before-overhead, errors.Join(newestErr, pageErr, untilErr, betweenErr); n > 1000 || err != nil {
		t.Errorf("the queries have read %d of 8,192 rows, %v", n, err)
	}
}

// The previous release refuses a schema with a higher version than its own.
func TestInstantsAreAddedWithoutANewSchemaVersion(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	db := openSQL(t, dsn)
	db.SetMaxOpenConns(1) // the plan for PostgreSQL is a transaction
	mustCommit(t, open(t, dsn, sqldb.Options{}), publish(t, public("a"), "1", ""))
	const dropColumn = "ALTER TABLE his_config_info DROP COLUMN modified_ms"
	for _, byOwner := range []bool{false, true} {
		mustExec(t, db, either(dropColumn+", DROP INDEX nacre_instant, DROP INDEX nacre_local_time", dropColumn))
		plan := mustPlan(t, dsn)
		if got := strings.Count(strings.Join(plan, "\n"), "his_config_info"); got < 3 {
			t.Errorf("the plan is %q", plan)
		}
		if byOwner {
			mustExec(t, db, plan...)
		}
		steps := valueOf(t, db, "SELECT CONCAT(MAX(version_id), ' ', COUNT(*)) FROM nacre_schema")
		page, err := open(t, dsn, sqldb.Options{}).Queries().History(t.Context(), public("a"), "", 1, 10)
		if err != nil || len(page.Items) != 1 || page.Items[0].ModifiedMs != 1_700_000_000_000 {
			t.Errorf("the earlier history is %+v, %v", page.Items, err)
		}
		after := valueOf(t, db, "SELECT CONCAT(MAX(version_id), ' ', COUNT(*)) FROM nacre_schema")
		if after != steps || !strings.HasPrefix(after, either("18 ", "19 ")) {
			t.Errorf("the version and the number of steps are %s, and were %s", after, steps)
		}
		if plan := mustPlan(t, dsn); len(plan) > 0 {
			t.Errorf("the plan still has %q", plan)
		}
	}
}
