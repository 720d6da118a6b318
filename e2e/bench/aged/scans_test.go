//nacre:test system

package aged

import (
	"database/sql"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/sqlwork"
)

// database is a storage whose work can be counted.
type database struct {
	*sql.DB
	option servertest.Option
	// take returns the work since its last call, by query.
	take func() map[string]int
	// filler has an INSERT for each table besides the history that grows with time. It adds a row for each of the history.
	filler []string
	// statistics is a statement that sets what the query planner knows of the filled tables. It is optional.
	statistics string
}

func TestPagesScanNoGrowingTable(t *testing.T) {
	t.Parallel()
	sqlwork.Watch()
	compareWork(t, 2000, func() database {
		dir := t.TempDir()
		const rows = " SELECT 'filler' || nid, 0, x'', x'' FROM his_config_info LIMIT ?"
		return database{
			DB: open(t, "sqlite3", filepath.Join(dir, "nacre.db")+"?_busy_timeout=60000"), option: servertest.InDir(dir), take: sqlwork.Take,
			filler: []string{"INSERT INTO nacre_timeline" + rows, "INSERT INTO nacre_review" + rows},
		}
	})
}

func TestPagesScanNoGrowingTableOnMySQL(t *testing.T) {
	t.Parallel()
	server := mariadbtest.New(t, "--log-output=TABLE", "--slow-query-log", "--long-query-time=0", "--min-examined-row-limit=10", "--loose-debug-no-sync", "--loose-innodb-flush-method=nosync",
		"--optimizer-switch=index_condition_pushdown=off", // which would hide rows from the count
		// Plans depend on the statistics, which InnoDB otherwise samples at random, and in the background.
		"--innodb-stats-auto-recalc=OFF", "--innodb-stats-persistent-sample-pages=10000")
	for name, statistics := range map[string]string{
		"statistics of the empty tables": "FLUSH TABLES",
		"current statistics":             "ANALYZE TABLE his_config_info, config_info, nacre_timeline, nacre_review",
	} {
		t.Run(name, func(t *testing.T) {
			compareWork(t, 300, func() database {
				dsn := server.Database(t)
				db := open(t, "mysql", dsn)
				const rows = " concat('filler', nid), '{}', '' FROM his_config_info LIMIT ?"
				return database{
					DB: db, option: servertest.OnMySQL(dsn), take: func() map[string]int { return takeSlowLog(t, db) },
					filler:     []string{"INSERT INTO nacre_timeline SELECT" + rows, "INSERT INTO nacre_review SELECT nid," + rows},
					statistics: statistics,
				}
			})
		})
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, driver, dsn string) *sql.DB {
	db, err := sql.Open(driver, dsn)
	check(t, err)
	t.Cleanup(func() { _ = db.Close() })
	return db
}

func takeSlowLog(t *testing.T, db *sql.DB) map[string]int {
	rows, err := db.Query("SELECT sql_text, rows_examined FROM mysql.slow_log WHERE sql_text LIKE 'SELECT%' AND sql_text NOT LIKE '%slow_log%'")
	check(t, err)
	defer rows.Close()
	work := make(map[string]int)
	for rows.Next() {
		var query string
		var n int
		check(t, rows.Scan(&query, &n))
		work[query] += n
	}
	check(t, rows.Err())
	if len(work) > 0 {
		_, err = db.Exec("TRUNCATE mysql.slow_log")
		check(t, err)
	}
	return work
}

// compareWork fails for each page that makes the database work harder when its tables are twice as long. The shorter
// history already exceeds what one search reads. `noise` is the work that doesn't count. Only a search for a word must cover the
// whole history, so its work may double.
func compareWork(t *testing.T, noise int, create func() database) {
	limits := make(map[string]int)
	pages, work, stop := startAged(t, create(), 11_000)
	for name, address := range pages {
		total, _ := work(address)
		if name == "search for text" {
			total *= 2
		}
		limits[name] = total + total/10 + noise
	}
	stop()
	if limits["search for user"] < 5_000 {
		t.Fatal("the work of a search was not counted")
	}
	pages, work, stop = startAged(t, create(), 22_000)
	defer stop()
	compared := 0
	for name, address := range pages {
		limit, ok := limits[name]
		if !ok {
			continue
		}
		if strings.HasPrefix(name, "/console/") {
			compared++
		}
		total, query := work(address)
		if total > limit { // it may have filled a cache, or a background task was counted
			total, query = work(address)
		}
		if total > limit {
			t.Errorf("%s: work of %d exceeds %d, mostly in %.500s", address, total, limit, query)
		}
	}
	if compared < 30 {
		t.Errorf("only %d pages of the console were found", compared)
	}
	t.Logf("%d pages, %d of them by links", len(pages), compared)
}

type silentClient struct{}

func (silentClient) Notify() {}

func startAged(t *testing.T, db database, rows int) (pages map[string]string, work func(address string) (total int, heaviest string), stop func()) {
	const password = "correct horse battery"
	now := clock.NewFixed(time.Now())
	s := servertest.Start(t, db.option, servertest.AdminPassword(password), servertest.OnClock(now))
	h := History{Rows: rows, BusyEvery: 2, DeleteEvery: 1_000_000, Files: 10, End: now.Now()}
	for part := range slices.Chunk(slices.Collect(h.All()), 500) {
		_, err := s.Configs().Adopt(t.Context(), journal.Actor{}, part, false)
		check(t, err)
	}
	change := ops.Change{PublishRequest: config.PublishRequest{Key: Busy, Content: []byte("a: 1")}}
	s.Propose(t, "nacos", ops.NewRequest{Title: "later", Direct: true, PublishMs: h.End.Add(time.Hour).UnixMilli(), Changes: []ops.Change{change}})
	for i := range 3 { // fills the timeline
		s.Recorder().Sample()
		client := s.Naming().Open(naming.Client{ID: fmt.Sprint(i), IP: "127.0.0.1"}, silentClient{})
		check(t, client.Register(naming.Key{Namespace: "public", Group: "g", Name: "orders"}, naming.Instance{IP: "127.0.0.1", Port: 1 + i, Weight: 1, Healthy: true, Enabled: true}))
		s.Recorder().Sample()
		now.Add(time.Minute)
		check(t, s.Recorder().Store(t.Context()))
	}
	b, err := SignIn(s.URL, "nacos", password, nil)
	check(t, err)
	for _, insert := range db.filler {
		_, err := db.Exec(insert, rows/10)
		check(t, err)
	}
	if db.statistics != "" {
		_, err := db.Exec(db.statistics)
		check(t, err)
	}
	db.take()
	unreported := make(map[string]map[string]int)
	get := func(address string) (string, error) {
		body, err := b.Get(address)
		unreported[address] = db.take()
		return body, err
	}
	pages, err = b.Pages(h, get)
	check(t, err)
	work = func(address string) (total int, heaviest string) {
		if unreported[address] == nil {
			_, err := get(address)
			check(t, err)
		}
		queries := unreported[address]
		delete(unreported, address)
		for query, n := range queries {
			total += n
			if n > queries[heaviest] {
				heaviest = query
			}
		}
		return total, heaviest
	}
	return pages, work, func() {
		b.Close()
		check(t, s.Stop())
	}
}
