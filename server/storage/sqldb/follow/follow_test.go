//nacre:test postgres-short

package follow

import (
	"context"
	"database/sql"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

func TestMain(m *testing.M) { os.Exit(dbtest.Main(m)) }

// configs is a Memory that contains only configurations.
type configs struct {
	*config.State
	loads    int
	diskFull atomic.Bool
}

// save writes the content of `key` as the backup.
func (c *configs) save(_ context.Context, w io.Writer) error {
	if c.diskFull.Load() {
		return errors.New("no space left")
	}
	_, err := io.WriteString(w, c.content())
	return err
}

func (c *configs) Load(ctx context.Context, db *sqldb.DB) (func(), sqldb.Place, error) {
	fresh := config.NewState(nil)
	loaded, err := db.Load(ctx, fresh.Load)
	return func() { c.Replace(fresh); c.loads++ }, sqldb.Place{Revision: loaded.Index, Change: loaded.Change}, err
}

func node(t *testing.T, dsn string) (*Node, *configs) {
	t.Helper()
	return nodeWithTimeout(t, dsn, await.Limit)
}

// hastyNode is a node with the default timeouts, for tests that wait until one of them expires.
func hastyNode(t *testing.T, dsn string) (*Node, *configs) {
	t.Helper()
	return nodeWithTimeout(t, dsn, 0)
}

func nodeWithTimeout(t *testing.T, dsn string, timeout time.Duration) (*Node, *configs) {
	t.Helper()
	m := &configs{State: config.NewState(nil)}
	n, err := New(t.Context(), Config{
		Dir: t.TempDir(), Node: fmt.Sprintf("%032d", len(dsn)), DSN: dsn, Memory: m, Save: m.save, ReconcileEvery: 50 * time.Millisecond, Timeout: timeout,
		Held: sqldb.Held{Config: m.Get, EachConfig: m.Each, Namespaces: func() []*namespace.Namespace { return nil }, Users: func() []*auth.User { return nil },
			Permissions: func() []auth.Permission { return nil }},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	})
	return n, m
}

// run runs the node until stop is called or the test ends.
func run(t *testing.T, n *Node) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- n.Run(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(stop)
	return stop
}

var key = config.Key{Namespace: "public", Group: "g", DataID: "a"}

func publish(t *testing.T, n *Node, content string) error {
	t.Helper()
	return publishAs(t, n, key.DataID, content)
}

func publishAs(t *testing.T, n *Node, dataID, content string) error {
	t.Helper()
	body, err := proto.Marshal(&configpb.Publish{
		Key: &configpb.Key{Namespace: key.Namespace, Group: key.Group, DataId: dataID}, Content: []byte(content), Md5: config.MD5([]byte(content)),
		Actor: &configpb.Actor{User: "alice", Ip: "10.0.0.1"}, AtMs: 1_800_000_000_000, Attributes: &configpb.Attributes{Type: config.TypeText},
	})
	if err != nil {
		t.Fatal(err)
	}
	_, err = n.Commit(t.Context(), []journal.Command{{Kind: config.KindPublish, Body: body}})
	return err
}

func mustPublish(t *testing.T, n *Node, content string) {
	t.Helper()
	if err := publish(t, n, content); err != nil {
		t.Fatal(err)
	}
}

func (c *configs) content() string {
	if it := c.Get(key); it != nil {
		return string(it.Formal.Content)
	}
	return ""
}

func execute(t *testing.T, dsn string, statements ...string) {
	t.Helper()
	db := dbtest.Open(t, dsn)
	defer db.Close()
	for _, s := range statements {
		if _, err := db.ExecContext(t.Context(), s); err != nil {
			t.Fatalf("%s: %v", s, err)
		}
	}
}

// awaitBlockedRead waits until a query that matches the LIKE pattern waits for a table of db.
func awaitBlockedRead(t *testing.T, db *sql.DB, pattern string) {
	t.Helper()
	await.Until(t, func() error {
		var waiting int
		query := "SELECT COUNT(*) FROM information_schema.processlist WHERE db = DATABASE() AND info LIKE ? AND state LIKE 'Waiting%'"
		if dbtest.OnPostgres() {
			query = "SELECT COUNT(*) FROM pg_stat_activity WHERE datname = current_database() AND replace(query, '\"', '`') LIKE $1 AND wait_event_type = 'Lock'"
		}
		err := db.QueryRowContext(t.Context(), query, pattern).Scan(&waiting)
		if err == nil && waiting == 0 {
			err = errors.New("no query waits for the table")
		}
		return err
	})
}

func TestNodeReloadsWhenChangeLogIsTrimmed(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	a, _ := node(t, dsn)
	b, behind := node(t, dsn)
	for i := range 3 {
		mustPublish(t, a, fmt.Sprint(i))
	}
	execute(t, dsn, "DELETE FROM nacre_change")
	if err := b.Strong(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := behind.content(); got != "2" || behind.loads != 2 || behind.Revision() != a.State().Revision {
		t.Errorf("%q at %d after %d loads, the other is at %d", got, behind.Revision(), behind.loads, a.State().Revision)
	}
}

func TestCommitCatchesUpBeforeReturning(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	a, one := node(t, dsn)
	b, two := node(t, dsn)
	for i := range 5 {
		mustPublish(t, a, fmt.Sprint("a", i))
		if got := one.content(); got != fmt.Sprint("a", i) {
			t.Fatalf("a holds %q", got)
		}
		mustPublish(t, b, fmt.Sprint("b", i))
		if got := two.content(); got != fmt.Sprint("b", i) {
			t.Fatalf("b holds %q", got)
		}
	}
	if err := a.Strong(t.Context()); err != nil {
		t.Fatal(err)
	}
	if one.Sums().Now != two.Sums().Now {
		t.Errorf("%+v and %+v", one.Sums(), two.Sums())
	}
}

// A node that writes continuously must still catch up.
func TestFollowAppliesChangesDespiteConcurrentCommit(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	a, _ := node(t, dsn)
	b, behind := node(t, dsn)
	mustPublish(t, a, "1")
	db, unlock := lockConfigs(t, dsn)
	read := make(chan error, 1)
	go func() { read <- b.follow(t.Context(), a.at()) }()
	awaitBlockedRead(t, db, "SELECT%`config_info`%")
	b.committed(sqldb.Place{Revision: 90}, sqldb.Place{Revision: 100}, nil)
	execute(t, dsn, "DELETE FROM nacre_change") // a second read would now force a full reload
	unlock()
	if err := <-read; err != nil || behind.content() != "1" || behind.loads != 1 {
		t.Errorf("%q is held after %d loads, %v", behind.content(), behind.loads, err)
	}
}

func TestManualDatabaseChangesAreDetected(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	a, one := node(t, dsn)
	b, two := node(t, dsn)
	mustPublish(t, a, "by us")
	run(t, a)
	run(t, b)
	execute(t, dsn, "UPDATE config_info SET content = 'by hand' WHERE data_id = 'a'")
	for _, m := range []*configs{one, two} {
		await.Until(t, func() error {
			it := m.Get(key)
			if it == nil || string(it.Formal.Content) != "by hand" || it.Formal.MD5 != config.MD5([]byte("by hand")) {
				return fmt.Errorf("held is %+v", it)
			}
			return nil
		})
	}
	execute(t, dsn, "DELETE FROM config_info WHERE data_id = 'a'")
	for _, m := range []*configs{one, two} {
		await.Until(t, func() error {
			if it := m.Get(key); it != nil {
				return fmt.Errorf("held is %+v", it)
			}
			return nil
		})
	}
}

// The scanning node may have loaded a manual change at startup, in which case its scans don't detect that change.
func TestNodeWithoutDutiesDetectsManualChange(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	a, one := node(t, dsn)
	a.cfg.Duties = func() bool { return false }
	mustPublish(t, a, "by us")
	execute(t, dsn, "UPDATE config_info SET content = 'by hand' WHERE data_id = 'a'")
	b, two := node(t, dsn)
	if got := two.content(); got != "by hand" {
		t.Fatalf("loaded was %q", got)
	}
	run(t, a)
	run(t, b)
	await.Until(t, func() error {
		if got := one.content(); got != "by hand" {
			return fmt.Errorf("held is %q", got)
		}
		return nil
	})
}

// recordingPeers is a fake peer client that records the revisions sent to it.
type recordingPeers chan uint64

func (h recordingPeers) Call(_ context.Context, _, _ string, body []byte) ([]byte, error) {
	revision, _ := binary.Uvarint(body)
	h <- revision
	return nil, nil
}

func TestPeersAreNotifiedOfCommitBeforeLocalCatchUp(t *testing.T) {
	t.Parallel()
	n, _ := node(t, dbtest.Shared(t).Database(t))
	told := make(recordingPeers, 10)
	n.UsePeers(told, func() []string { return []string{"other"} })
	run(t, n)
	// Other nodes wrote up to revision 90, which this node hasn't read yet.
	n.committed(sqldb.Place{Revision: 90}, sqldb.Place{Revision: 100}, nil)
	if got := await.Receive(t, "a notification", told); got != 100 {
		t.Errorf("told was %d", got)
	}
}

func TestEmptiedDatabaseRejectsWrites(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	n, m := node(t, dsn)
	mustPublish(t, n, "kept")
	run(t, n)
	execute(t, dsn, "DROP TABLE nacre_revision")
	await.Until(t, func() error {
		err := n.Ready()
		if err == nil {
			return fmt.Errorf("it is ready")
		}
		return nil
	})
	if err := publish(t, n, "lost"); fault.KindOf(err) != fault.Unavailable {
		t.Errorf("a write: %v", err)
	}
	if got := m.content(); got != "kept" {
		t.Errorf("served is %q", got)
	}
}

func TestDatabaseHangDuringFollowIsDetected(t *testing.T) {
	t.Parallel()
	server := dbtest.New(t)
	dsn := server.Database(t)
	n, m := hastyNode(t, dsn)
	mustPublish(t, n, "kept")
	run(t, n)
	db, unlock := lockConfigs(t, dsn)
	execute(t, dsn, "UPDATE nacre_revision SET revision = revision + 1")
	// The node has seen the new revision and is blocked reading the rows.
	awaitBlockedRead(t, db, "SELECT%FROM config_info%")
	if err := n.lastHealth().reading; err != nil {
		t.Errorf("a database that is slow with a part of it is taken for gone: %v", err)
	}
	server.Pause(t)
	await.True(t, "the node can't read", func() bool { return n.lastHealth().reading != nil })
	// The check of the revision must detect it, not the much longer timeout of the blocked read.
	if why := n.State().Why; !strings.Contains(why, fmt.Sprint("did not respond within ", askTimeout)) {
		t.Errorf("the node is not ready because: %s", why)
	}
	server.Resume(t)
	unlock()
	await.Until(t, n.Ready)
	mustPublish(t, n, "after")
	if got := m.content(); got != "after" {
		t.Errorf("held is %q", got)
	}
}

// A write reads the history of a deleted configuration, and must be refused as soon as any other.
func TestQueryEndsWhenDatabaseFallsSilent(t *testing.T) {
	t.Parallel()
	server := dbtest.New(t)
	n, _ := hastyNode(t, server.Database(t))
	mustPublish(t, n, "kept")
	if _, err := n.Queries().HistoryEnds(t.Context(), key); err != nil {
		t.Fatal(err)
	}
	if err := n.Strong(t.Context()); err != nil { // both now have an open connection
		t.Fatal(err)
	}
	server.Pause(t)
	defer server.Resume(t)
	_, err := n.Queries().HistoryEnds(t.Context(), key)
	if want := fmt.Sprint("did not respond within ", askTimeout); !strings.Contains(fault.TextOf(err), want) {
		t.Errorf("the query ended with %v, want that the database %s", err, want)
	}
}

// lockConfigs blocks all access to config_info until unlock is called or the test ends.
func lockConfigs(t *testing.T, dsn string) (db *sql.DB, unlock func()) {
	t.Helper()
	return lockTable(t, dsn, "config_info")
}

func lockTable(t *testing.T, dsn, table string) (db *sql.DB, unlock func()) {
	t.Helper()
	db = dbtest.Open(t, dsn)
	conn, err := db.Conn(t.Context()) // table locks belong to a connection
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	mustExec := func(statement string) {
		if _, err := conn.ExecContext(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
	lock, release := "LOCK TABLES "+table+" WRITE", "UNLOCK TABLES"
	if dbtest.OnPostgres() {
		lock, release = "BEGIN; LOCK TABLE "+table, "ROLLBACK"
	}
	mustExec(lock)
	return db, func() { mustExec(release) }
}
