package servertest

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
)

func TestFeedReportsEditsOfAStoppedDatabaseOnMySQL(t *testing.T) {
	t.Parallel()
	reportEditsOfAStoppedDatabase(t, mariadbtest.Shared(t).Database(t))
}

func TestFeedReportsEditsOfAStoppedDatabaseOnPostgres(t *testing.T) {
	t.Parallel()
	reportEditsOfAStoppedDatabase(t, postgrestest.Shared(t).Database(t))
}

func reportEditsOfAStoppedDatabase(t *testing.T, dsn string) {
	s := Start(t, OnDatabase(dsn))
	s.mustPublish(t, "a", "first")
	s.mustPublish(t, "b", "first")
	position := openChanges(t, s, "now").id
	for _, edit := range []string{
		"UPDATE config_info SET content = 'theirs', md5 = MD5('theirs') WHERE data_id = 'a'",
		"DELETE FROM config_info WHERE data_id = 'b'",
	} {
		awaitDigest(t, dsn)
		succeed(t, s.Stop())
		succeed(t, onlyError(dbtest.Open(t, dsn).ExecContext(t.Context(), edit)))
		s = Start(t, OnDatabase(dsn), InDir(s.Dir))
		afterGap := openChanges(t, s, position).want("gap")[0].position
		s.mustPublish(t, "later", edit)

		s = restart(t, s, OnDatabase(dsn))
		openChanges(t, s, position).want("gap")
		position = openChanges(t, s, afterGap).want("config.published later")[0].position
	}
}

// awaitDigest waits until the first scan of a server has ended.
func awaitDigest(t *testing.T, dsn string) {
	db := dbtest.Open(t, dsn)
	await.Until(t, func() error {
		return db.QueryRow("SELECT name FROM nacre_secret WHERE name = 'digest'").Scan(new(string))
	})
}

func TestRollbackToATimeAfterTheDatabaseChangedItsZoneOnMySQL(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.New(t, "--default-time-zone=+04:15").Database(t)
	now := clock.NewFixed(clock.System{}.Now())
	setClock := func(ago time.Duration) { now.Add(clock.System{}.Now().Sub(now.Now()) - ago) }
	s := Start(t, OnDatabase(dsn), OnClock(now))
	setClock(20 * time.Minute)
	s.mustPublish(t, "untouched", "x")
	setClock(15 * time.Minute)
	s.mustPublish(t, "a", "good")
	goodUntil := now.Now().Add(time.Minute).Truncate(time.Second)
	setClock(10 * time.Minute)
	for _, zone := range []string{"+03:15", "+12:15"} {
		s.mustPublish(t, "a", "bad")
		succeed(t, onlyError(dbtest.Open(t, dsn).ExecContext(t.Context(), "SET GLOBAL time_zone = '"+zone+"'")))
		setClock(0)
		s = restart(t, s, OnDatabase(dsn), OnClock(now))
		url := fmt.Sprint(s.URL, "/nacre/v1/rollback?namespace=public&deleteCreated=true&atMs=", goodUntil.UnixMilli())
		if status, answer := httpDo(t, "POST", url, ""); status != http.StatusOK {
			t.Fatalf("the rollback in %s: %d %s", zone, status, answer)
		}
		succeed(t, s.holds(t, "a", "good"), s.holds(t, "untouched", "x"))
	}
}
