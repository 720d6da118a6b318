package storetest

import (
	"database/sql"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/namespace/namespacepb"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// commitRecorder records the revisions reported to a node's Committed callback.
type commitRecorder struct {
	mu        sync.Mutex
	revisions []uint64
}

func (o *commitRecorder) committed(before, after sqldb.Place, _ []journal.Change) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.revisions = append(o.revisions, before.Revision+1, after.Revision)
}

func TestCompareAndSetAcrossNodesLosesNoUpdate(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	const keys, rounds, contenders = 3, 25, 2
	var nodes [2]*sqldb.DB
	var heard [2]commitRecorder
	for i := range nodes {
		nodes[i] = open(t, dsn, sqldb.Options{Committed: heard[i].committed})
	}
	key := func(n int) config.Key { return public(fmt.Sprintf("counter%d", n)) }
	for n := range keys {
		mustCommit(t, nodes[0], publish(t, key(n), "0", ""))
	}
	type win struct {
		node, worker, key, value int
		revision                 uint64
	}
	var mu sync.Mutex
	var wins []win
	var wg sync.WaitGroup
	db := openSQL(t, dsn)
	for i, m := range nodes {
		for worker := range contenders {
			wg.Go(func() {
				// Each worker reads a counter and tries to increment it with compare-and-set.
				for n := range keys * rounds {
					k := n % keys
					var value int
					if err := db.QueryRow("SELECT content FROM config_info WHERE data_id = '" + key(k).DataID + "'").Scan(&value); err != nil {
						t.Error(err)
						return
					}
					results, err := m.Commit(t.Context(), []journal.Command{publish(t, key(k), fmt.Sprint(value+1), digest(fmt.Sprint(value)))})
					if err != nil {
						t.Error(err)
						return
					}
					if o := results[0].Outcome.(config.Outcome); o.Fault == nil {
						mu.Lock()
						wins = append(wins, win{i, worker, k, value + 1, o.Revision})
						mu.Unlock()
					} else if o.Fault.Code != config.CodeCAS {
						t.Error(o.Fault)
					}
				}
			})
		}
	}
	wg.Wait()
	slices.SortFunc(wins, func(a, b win) int { return int(a.revision) - int(b.revision) })
	at := map[int]int{}
	for i, w := range wins {
		if want := uint64(keys + 1 + i); w.revision != want {
			t.Fatalf("the %dth change has the revision %d, want %d", i, w.revision, want)
		}
		if at[w.key]++; at[w.key] != w.value {
			t.Fatalf("revision %d made %s %d, want %d: an update was lost", w.revision, key(w.key), w.value, at[w.key])
		}
	}
	configs, _ := load(t, nodes[1])
	for n := range keys {
		if got := string(configs.Get(key(n)).Formal.Content); got != fmt.Sprint(at[n]) {
			t.Errorf("%s ended at %s, want %d", key(n), got, at[n])
		}
	}
	for i := range heard {
		if !slices.IsSorted(heard[i].revisions) {
			t.Errorf("node %d was told of revisions out of order", i)
		}
	}
	t.Logf("%d of %d attempts won", len(wins), keys*rounds*contenders*len(nodes))
}

func TestUnstorableValueFailsOnlyItsCommand(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	mustExec(t, openSQL(t, dsn), nacosSchema("2.5")...) // utf8: no character beyond the BMP
	m := open(t, dsn, sqldb.Options{})
	var group []journal.Command
	for i := range 40 {
		content := "fits"
		switch i {
		case 7:
			content = "does not 🦪"
		case 31:
			content = "no UTF-8 \xff"
		}
		group = append(group, publish(t, public(fmt.Sprintf("c%d", i)), content, ""))
	}
	long, err := proto.Marshal(&namespacepb.Create{Id: "n", Name: strings.Repeat("x", 129)})
	if err != nil {
		t.Fatal(err)
	}
	group = append(group, journal.Command{Kind: namespace.KindCreate, Body: long})
	results, err := m.Commit(t.Context(), group)
	if err != nil {
		t.Fatal(err)
	}
	var refused []int
	for i, r := range results {
		if err := r.Outcome.Err(); err != nil {
			refused = append(refused, i)
			if fault.KindOf(err) != fault.Invalid || !strings.Contains(err.Error(), "does not fit") {
				t.Errorf("%d was refused with %v", i, err)
			}
		}
	}
	if !slices.Equal(refused, []int{7, 31, 40}) {
		t.Errorf("refused were %v", refused)
	}
	if configs, _ := load(t, m); configs.Stats().Configs != 38 {
		t.Errorf("stored were %+v", configs.Stats())
	}
}

// The Nacos script creates the canary table with a case-insensitive collation.
func TestCanaryNameCaseCollisionFailsOnlyItsCommand(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	mustExec(t, openSQL(t, dsn), nacosSchema("2.5")...)
	m := open(t, dsn, sqldb.Options{})
	var group []journal.Command
	for _, name := range []string{"tag_x", "tag_y", "tag_X"} {
		body, err := proto.Marshal(&configpb.Publish{
			Key: &configpb.Key{Namespace: "public", Group: "g", DataId: "a"}, Content: []byte(name), Md5: digest(name), AtMs: 1000, Attributes: &configpb.Attributes{},
			Actor: &configpb.Actor{}, Gray: &configpb.Gray{Name: name, Type: canary.RuleTag, Version: canary.RuleVersion, Expr: name, Priority: canary.PriorityTag},
		})
		if err != nil {
			t.Fatal(err)
		}
		group = append(group, journal.Command{Kind: config.KindPublish, Body: body})
	}
	results, err := m.Commit(t.Context(), append(group, publish(t, public("A"), "another key", "")))
	if err != nil {
		t.Fatal(err)
	}
	for i, r := range results {
		if err := r.Outcome.Err(); i != 2 && err != nil || i == 2 && fault.KindOf(err) != fault.Conflict {
			t.Errorf("%d: %v", i, err)
		}
	}
	configs, _ := load(t, m)
	if it := configs.Get(public("a")); it == nil || len(it.Grays) != 2 || configs.Get(public("A")) == nil {
		t.Errorf("stored is %+v", it)
	}
}

//nacre:test nomysqld
func TestLargeContentsAreSplitAcrossStatements(t *testing.T) {
	t.Parallel()
	m := open(t, dbtest.Shared(t).Database(t), sqldb.Options{})
	large := strings.Repeat("0123456789abcde\n", 10<<20/16)
	var group []journal.Command
	for i := range 2 { // together more than max_allowed_packet, which is 16 MiB
		group = append(group, publish(t, public(fmt.Sprint(i)), large, ""))
	}
	mustCommit(t, m, group...)
	mustCommit(t, m, group...)
	configs, _ := load(t, m)
	if s := configs.Stats(); s.Configs != 2 || s.Bytes != int64(2*len(large)) {
		t.Errorf("stored are %+v", s)
	}
}

//nacre:test nomysqld
func TestContentAboveMaxPacketFailsOnlyItsCommand(t *testing.T) {
	t.Parallel()
	server := mariadbtest.New(t)
	dsn := server.Database(t)
	mustExec(t, openSQL(t, dsn), "SET GLOBAL max_allowed_packet = 1048576")
	m := open(t, dsn, sqldb.Options{})
	results, err := m.Commit(t.Context(), []journal.Command{
		publish(t, public("a"), "small", ""), publish(t, public("b"), strings.Repeat("0123456789abcde\n", 3<<20/16), ""), publish(t, public("c"), "small", ""),
	})
	if err != nil {
		t.Fatal(err)
	}
	for i, r := range results {
		if err := r.Outcome.Err(); i != 1 && err != nil || i == 1 && (fault.KindOf(err) != fault.Invalid || !strings.Contains(err.Error(), "max_allowed_packet")) {
			t.Errorf("%d: %v", i, err)
		}
	}
}

// countWaitingForTable counts the queries that wait for a table lock in the database of db. It doesn't use
// information_schema.processlist, which MySQL can't read while a query contains binary data.
func countWaitingForTable(db *sql.DB) (n int, err error) {
	var own string
	if err := db.QueryRow("SELECT DATABASE()").Scan(&own); err != nil {
		return 0, err
	}
	rows, err := db.Query("SHOW PROCESSLIST")
	if err != nil {
		return 0, err
	}
	defer rows.Close()
	columns, err := rows.Columns()
	if err != nil {
		return 0, err
	}
	var database, state, ignored sql.NullString
	row := slices.Repeat([]any{&ignored}, len(columns))
	row[slices.Index(columns, "db")], row[slices.Index(columns, "State")] = &database, &state
	for rows.Next() {
		if err := rows.Scan(row...); err != nil {
			return 0, err
		}
		if database.String == own && strings.HasPrefix(state.String, "Waiting for table") {
			n++
		}
	}
	return n, rows.Err()
}

func TestSlowQueriesDoNotBlockWrites(t *testing.T) {
	t.Parallel()
	const maxConns, queryConns, queries = 16, 10, 40
	dsn := mariadbtest.Shared(t).Database(t)
	m := open(t, dsn, sqldb.Options{MaxConns: maxConns})
	other := openSQL(t, dsn)
	other.SetMaxOpenConns(1) // table locks belong to a connection
	mustExec(t, other, "LOCK TABLES nacre_draft WRITE")
	var reading sync.WaitGroup
	var returned atomic.Int32
	for range queries {
		reading.Go(func() {
			_, _ = m.Draft(t.Context(), "u", public("a"))
			returned.Add(1)
		})
	}
	await.Until(t, func() error {
		blocked, err := countWaitingForTable(other)
		if err == nil && blocked < queryConns {
			err = fmt.Errorf("%d queries wait for the lock, want %d", blocked, queryConns)
		}
		return err
	})
	for i := range 5 {
		mustCommit(t, m, publish(t, public("a"), fmt.Sprint(i), ""))
		if _, err := m.Place(t.Context()); err != nil {
			t.Error(err)
		}
	}
	if n := returned.Load(); n != 0 {
		t.Errorf("%d queries returned before the writes were done", n)
	}
	mustExec(t, other, "UNLOCK TABLES")
	reading.Wait()
}

func TestCommitTimesOutOnExternalRowLock(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	mustCommit(t, open(t, dsn, sqldb.Options{}), publish(t, public("a"), "1", ""))
	m := open(t, dsn, sqldb.Options{WriteTimeout: 3 * time.Second})
	other, err := openSQL(t, dsn).Begin()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := other.Exec("UPDATE config_info SET content = 'theirs' WHERE data_id = 'a'"); err != nil {
		t.Fatal(err)
	}
	write, ended := publish(t, public("a"), "2", ""), make(chan error, 1)
	go func() {
		_, err := m.Commit(t.Context(), []journal.Command{write})
		ended <- err
	}()
	checkFault(t, await.Receive(t, "the end of the write", ended), fault.Unavailable, "nothing was written")
	if err := other.Rollback(); err != nil {
		t.Fatal(err)
	}
	if out := awaitCommit(t, m, publish(t, public("a"), "2", digest("1"))); out.Fault != nil || out.Revision != 2 {
		t.Errorf("after the lock was gone: %+v", out)
	}
}

func TestCompareAndSetSeesConcurrentExternalInsert(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	retried := make(retryLog, 1)
	m := open(t, dsn, sqldb.Options{Log: retried.logger()})
	other, err := openSQL(t, dsn).Begin()
	if err != nil {
		t.Fatal(err)
	}
	defer other.Rollback()
	// The row is uncommitted: the node can neither lock it nor insert its own.
	if _, err := other.Exec(insertConfig("a", "public", "theirs", "2021-01-01 00:00:00", "")); err != nil {
		t.Fatal(err)
	}
	got := make(chan config.Outcome, 1)
	go func() {
		results, err := m.Commit(t.Context(), []journal.Command{publish(t, public("a"), "ours", digest("not theirs"))})
		if err != nil {
			t.Error(err)
			close(got)
			return
		}
		got <- results[0].Outcome.(config.Outcome)
	}()
	await.Receive(t, "a retry of the write", retried)
	if err := other.Commit(); err != nil {
		t.Fatal(err)
	}
	if out := <-got; !out.Existed || out.Fault == nil || out.Fault.Code != config.CodeCAS {
		t.Errorf("the compare-and-set saw %+v", out)
	}
}

func TestTimesUseSessionTimeZone(t *testing.T) {
	t.Parallel()
	for _, zone := range []string{"+00:00", "+08:00", "-03:30"} {
		dsn := mariadbtest.Shared(t).Database(t) + "?time_zone=" + url.QueryEscape("'"+zone+"'")
		m := open(t, dsn, sqldb.Options{})
		mustCommit(t, m, publish(t, public("a"), "1", ""))
		db := openSQL(t, dsn[:strings.Index(dsn, "?")])
		var unix float64
		if err := db.QueryRow("SELECT UNIX_TIMESTAMP(CONVERT_TZ(gmt_modified, ?, @@session.time_zone)) FROM config_info", zone).Scan(&unix); err != nil || unix != 1_700_000_000 {
			t.Errorf("in %s the time is %f, %v", zone, unix, err)
		}
		if configs, _ := load(t, m); configs.Get(public("a")).Formal.ModifiedMs != 1_700_000_000_000 {
			t.Errorf("in %s %d is read", zone, configs.Get(public("a")).Formal.ModifiedMs)
		}
	}
}

// A commit must find its rows by index, in Nacos tables as well as in Nacre's. A table scan would lock every
// row. The test is not parallel, because it reads the server's global counters.
//
//nacre:test nomysqld
func TestRowsAreLockedByIndex(t *testing.T) {
	for _, version := range []string{"", "2.5"} {
		dsn := mariadbtest.Shared(t).Database(t)
		db := openSQL(t, dsn)
		if version != "" {
			mustExec(t, db, nacosSchema(version)...)
		}
		m := open(t, dsn, sqldb.Options{})
		var all []journal.Command
		for i := range 9000 {
			all = append(all, publish(t, config.Key{Namespace: []string{"public", "dev"}[i%2], Group: fmt.Sprint("g", i%7), DataID: fmt.Sprint("id", i)}, "x", ""))
		}
		for group := range slices.Chunk(all, 500) { // on a busy machine, one write of all would time out
			mustCommit(t, m, group...)
		}
		mustExec(t, db, "ANALYZE TABLE config_info")
		read := func() int {
			return statusSum(t, db, "Handler_read_rnd_next", "Handler_read_next", "Handler_read_first")
		}
		before := read()
		mustCommit(t, m, all[:500]...)
		// The status query itself reads a few hundred rows.
		if n := read() - before; n > 5000 {
			t.Errorf("%q: a group of 500 of 9000 read %d rows in a row", version, n)
		} else {
			t.Logf("%q: %d rows read in a row", version, n)
		}
	}
}

func TestQueriesSeeCommittedWrites(t *testing.T) {
	t.Parallel()
	m := open(t, dbtest.Shared(t).Database(t), sqldb.Options{})
	tagged, err := proto.Marshal(&configpb.Publish{
		Key: &configpb.Key{Namespace: "public", Group: "g", DataId: "tagged"}, Content: []byte("with tags"), Md5: digest("with tags"),
		Attributes: &configpb.Attributes{Type: "yaml", TagsGiven: true, Tags: []string{"t2", "t1"}}, Actor: &configpb.Actor{User: "u"}, AtMs: 1_700_000_000_000,
	})
	if err != nil {
		t.Fatal(err)
	}
	out := mustCommit(t, m, publish(t, public("a"), "one", ""), publish(t, public("b"), "two_x", ""), publish(t, config.Key{Namespace: "dev", Group: "g", DataID: "a"}, "three", ""),
		journal.Command{Kind: config.KindPublish, Body: tagged}, publish(t, public("a"), "one more", ""))
	q := m.Queries()
	for _, tt := range []struct {
		name string
		f    config.Filter
		want string
	}{
		{"everything", config.Filter{}, "a b a tagged"},
		{"the default namespace", config.Filter{Namespace: "public"}, "a b tagged"},
		{"a pattern of namespaces", config.Filter{Namespace: "p*c", NamespacePattern: true}, "a b tagged"},
		{"another namespace", config.Filter{Namespace: "dev"}, "a"},
		{"a pattern of dataIds", config.Filter{DataID: "t*"}, "tagged"},
		{"an exact dataId with a star", config.Filter{DataID: "t*", Exact: true}, ""},
		{"a tag", config.Filter{Tags: []string{"t1"}}, "tagged"},
		{"a type", config.Filter{Types: []string{"yaml"}}, "tagged"},
		{"a piece of the content", config.Filter{Content: "*w*"}, "b tagged"},
		{"case counts", config.Filter{DataID: "A"}, ""},
	} {
		tt.f.PageNo, tt.f.PageSize = 1, 10
		page, err := q.List(t.Context(), tt.f)
		if err != nil {
			t.Fatal(tt.name, err)
		}
		var ids []string
		for _, e := range page.Items {
			ids = append(ids, e.Key.DataID)
		}
		if got := strings.Join(ids, " "); got != tt.want || page.Total != len(ids) {
			t.Errorf("%s: %d: %s, want %s", tt.name, page.Total, got, tt.want)
		}
	}
	history, err := q.History(t.Context(), public("a"), "", 1, 10)
	if err != nil || history.Total != 2 || len(history.Items) != 2 || history.Items[0].Op != config.OpUpdate {
		t.Fatalf("history %+v, %v", history, err)
	}
	row, err := q.HistoryRow(t.Context(), history.Items[1].NID)
	if err != nil || string(row.Content) != "one" || row.Key != public("a") {
		t.Errorf("the oldest row is %+v, %v", row, err)
	}
	next, err := q.HistoryNext(t.Context(), row)
	if err != nil || next == nil || next.NID != history.Items[0].NID {
		t.Errorf("the next row is %+v, %v", next, err)
	}
	previous, err := q.HistoryPrevious(t.Context(), out[0].ID)
	if err != nil || previous == nil || previous.NID != history.Items[0].NID {
		t.Errorf("the previous row is %+v, %v", previous, err)
	}
	for ms, want := range map[int64]bool{1_700_000_000_000: false, 1_700_000_001_000: true} {
		if found, err := q.HistoryExpired(t.Context(), ms, 1<<40); found.Rows > 0 != want || found.Kept || err != nil {
			t.Errorf("older than %d: %+v, %v", ms, found, err)
		}
	}
	page, err := q.Changes(t.Context(), config.ChangeFilter{Namespace: "public"}, 1)
	if err != nil || len(page.Rows) != 1 || page.Next.NID != page.Rows[0].NID {
		t.Fatalf("newest change: %+v, %v", page, err)
	}
	if older, err := q.Changes(t.Context(), config.ChangeFilter{Namespace: "public", Before: page.Next}, 1); err != nil || len(older.Rows) != 1 || older.Rows[0].NID == page.Next.NID {
		t.Errorf("change before %v: %+v, %v", page.Next, older, err)
	}
}
