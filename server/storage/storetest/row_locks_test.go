package storetest

import (
	"bytes"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// retryLog is a log that signals the retries of transactions.
type retryLog chan struct{}

func (l retryLog) logger() *slog.Logger {
	return slog.New(slog.NewTextHandler(l, &slog.HandlerOptions{Level: slog.LevelDebug}))
}

func (l retryLog) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("transaction failed, retrying")) && len(l) == 0 {
		l <- struct{}{}
	}
	return len(line), nil
}

// holdLocks executes a statement in a transaction that stays open until `release` is called or the test ends.
func holdLocks(t *testing.T, dsn, statement string) (release func()) {
	t.Helper()
	tx, err := openSQL(t, dsn).Begin()
	if err != nil {
		t.Fatal(err)
	}
	release = func() { _ = tx.Rollback() }
	t.Cleanup(release)
	if _, err := tx.Exec(statement); err != nil {
		t.Fatal(err)
	}
	return release
}

const editFirstRow = "UPDATE config_info SET c_desc = 'by hand' WHERE id = 1"

func TestLockedRowFailsOnlyItsCommands(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, locked, statement string }{
		{"update", "held", editFirstRow},
		{"delete", "held", "DELETE FROM config_info WHERE id = 1"},
		{"canary", "held", grayInsert("held", "public", "beta", "theirs") + "; " + editFirstRow},
		{"insert", "inserted", insertConfig("inserted", "public", "theirs", "2021-01-01 00:00:00", "")},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			dsn := dbtest.Shared(t).Database(t)
			first := open(t, dsn, sqldb.Options{})
			mustCommit(t, first, publish(t, public("held"), "old", ""))
			mustCommit(t, first, publish(t, public("other"), "old", ""))
			holdLocks(t, dsn, c.statement)
			m := open(t, dsn, sqldb.Options{WriteTimeout: 3 * time.Second})
			names := []string{c.locked, "other", c.locked, "created", c.locked, "other"}
			var group []journal.Command
			for i, name := range names {
				group = append(group, publish(t, public(name), fmt.Sprint(i), ""))
			}
			await.Until(t, func() error { // a busy machine can exceed the write timeout
				results, err := m.Commit(t.Context(), group)
				for i, r := range results {
					err := r.Outcome.Err()
					isRefused := sqldb.IsLockedRow(err) && fault.KindOf(err) == fault.Unavailable
					if names[i] == c.locked && !isRefused || names[i] != c.locked && err != nil {
						return fmt.Errorf("publish %d of %s returned %v", i, names[i], err)
					}
				}
				return err
			})
			if got := valueOf(t, openSQL(t, dsn), "SELECT content FROM config_info WHERE data_id = 'other'"); got != "5" {
				t.Errorf("the other configuration has %q", got)
			}
			mustCommit(t, first, remove(t, public("other")))
		})
	}
}

func TestWriteOutlastsRowLockWithoutBlockingOtherNodes(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	retried := make(retryLog, 1)
	waiting, other := open(t, dsn, sqldb.Options{WriteTimeout: time.Hour, Log: retried.logger()}), open(t, dsn, sqldb.Options{})
	mustCommit(t, other, publish(t, public("held"), "1", ""))
	release := holdLocks(t, dsn, editFirstRow)
	ended := commitLater(t, t.Context(), waiting, publish(t, public("held"), "2", ""))
	await.Receive(t, "a retry of the write", retried)
	mustCommit(t, other, publish(t, public("other"), "1", ""))
	release()
	if err := await.Receive(t, "the end of the write", ended); err != nil {
		t.Error(err)
	}
}
