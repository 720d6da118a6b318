package storetest

import (
	"cmp"
	"database/sql"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// sharedDB is a node on a database that the test also changes with SQL.
type sharedDB struct {
	*config.Service
	t    *testing.T
	dsn  string
	sql  *sql.DB
	db   *sqldb.DB
	held sqldb.Held
	keys *secret.Keyring
}

// shareDB takes over a database of Nacos 1.4 that has the configuration "a", after executing the statements.
func shareDB(t *testing.T, statements ...string) *sharedDB {
	s := &sharedDB{t: t, dsn: dbtest.Shared(t).Database(t)}
	s.sql = openSQL(t, s.dsn)
	s.exec(nacosTables("1.4")...)
	s.exec(insertConfig("a", "", "first", "2021-01-01 00:00:00", "1.4"))
	s.exec(statements...)
	s.restart()
	return s
}

func (s *sharedDB) restart() {
	var state *config.State
	s.Service, state = config.New(clock.System{}, config.Options{Keyring: s.keys})
	s.db = open(s.t, s.dsn, sqldb.Options{
		Held: sqldb.Held{Revision: state.Revision, Config: state.Get},
		Committed: func(_, after sqldb.Place, changes []journal.Change) {
			state.ApplyExternal(changes...)
			state.Reach(after.Revision)
		},
	})
	if _, err := s.db.Load(s.t.Context(), state.Load); err != nil {
		s.t.Fatal(err)
	}
	s.held = loadState(s.t, s.db)
	s.held.Revision, s.held.Config, s.held.EachConfig = state.Revision, state.Get, state.Each
	s.Use(unbatched{s.db}, s.db.Queries())
}

func (s *sharedDB) exec(statements ...string) {
	s.t.Helper()
	mustExec(s.t, s.sql, statements...)
}

// scan expects a number of external changes, and that the next scan writes nothing.
func (s *sharedDB) scan(want int) {
	s.t.Helper()
	reconcile(s.t, s.db, s.held, want)
	revision := s.Revision()
	reconcile(s.t, s.db, s.held, 0)
	if s.Revision() != revision {
		s.t.Error("the second scan wrote something")
	}
}

// change executes a statement, and expects one external change. A deletion takes two scans.
func (s *sharedDB) change(statement string) {
	s.t.Helper()
	s.exec(statement)
	if strings.HasPrefix(statement, "DELETE") {
		reconcile(s.t, s.db, s.held, 0)
	}
	s.scan(1)
}

// has compares the values of an SQL expression, joined by commas.
func (s *sharedDB) has(expression, from, want string) {
	s.t.Helper()
	var got sql.NullString
	values, order, _ := strings.Cut(expression, " ORDER BY ")
	values = strings.Replace(values, "op_type", "RTRIM(op_type)", 1)
	order = cmp.Or(order, "id")
	joined := either("GROUP_CONCAT("+values+" ORDER BY "+order+")", "string_agg(concat("+values+"), ',' ORDER BY "+order+")")
	if err := s.sql.QueryRow("SELECT " + joined + " FROM " + from).Scan(&got); err != nil || got.String != want {
		s.t.Errorf("%s has %q, want %q; %v", from, got.String, want, err)
	}
}

func (s *sharedDB) put(r config.PublishRequest) error {
	r.Key, r.Content = public("a"), []byte("ours")
	_, err := s.Publish(s.t.Context(), alice, r)
	return err
}

const (
	editBySQL = "UPDATE config_info SET content = 'theirs'"
	// publishAtNacos writes what Nacos 2.3.2 does.
	publishAtNacos = "INSERT INTO his_config_info (id, data_id, group_id, content, md5, op_type, src_user) SELECT id, data_id, group_id, content, md5, 'U', 'nacos' FROM config_info; " +
		editBySQL + ", md5 = 'ce97a90ef59e9c768263754682f68bd6', gmt_modified = NOW()"
	insertBeta  = "INSERT INTO config_info_beta (data_id, group_id, content, beta_ips) VALUES ('a', 'g', 'beta', '127.0.0.9')"
	historyLine = "op_type, ' ', content, ' ', src_user ORDER BY nid"
)

func TestTakeoverDerivesMD5WithoutRecordingChange(t *testing.T) {
	t.Parallel()
	mariadbtest.Need(t)
	s := shareDB(t, editBySQL, insertBeta, "INSERT INTO config_info (data_id, group_id, tenant_id, content) VALUES ('b', 'g', NULL, 'b'), ('a', 'g', NULL, 'duplicate')")
	s.scan(0)
	a, b := s.Item(public("a")), s.Item(public("b"))
	if a.Formal.MD5 != digest("theirs") || a.Grays[0].MD5 != digest("beta") || b.Formal.MD5 != digest("b") {
		t.Errorf("loaded %+v, %+v and %+v", a.Formal, a.Grays[0], b.Formal)
	}
	s.has("md5 ORDER BY id", "config_info WHERE tenant_id = ''", digest("theirs")+","+digest("b"))
	s.has(historyLine, "his_config_info", "")
}

func TestStaleMD5OfEncryptedRowIsCorrected(t *testing.T) {
	t.Parallel()
	s := shareDB(t)
	masters, err := secret.ParseMasters(strings.Repeat("k", 40))
	if err != nil {
		t.Fatal(err)
	}
	s.keys = secret.NewKeyring(masters...)
	s.keys.Add(s.keys.NewRoot(1))
	s.restart()
	if _, err := s.SealStored(t.Context(), 0); err != nil {
		t.Fatal(err)
	}
	s.exec("UPDATE config_info SET md5 = 'stale'")
	s.restart()
	s.scan(0)
	s.has("md5", "config_info WHERE content <> 'first'", digest("first"))
	s.exec(editBySQL)
	s.scan(1)
	s.has("md5", "his_config_info WHERE content <> 'first'", digest("first"))
}

func TestRestartedNodeLeavesAnEditToNodesThatHaveTheOldContent(t *testing.T) {
	t.Parallel()
	running := shareDB(t)
	running.exec(editBySQL)
	restarted := *running
	restarted.restart()
	restarted.held.IsNew = true
	restarted.scan(0)
	running.scan(1)
	running.has(historyLine, "his_config_info", "U first (database)")
}

func TestRenameBySQLIsNotCreditedToPreviousAuthor(t *testing.T) {
	t.Parallel()
	s := shareDB(t)
	s.exec("UPDATE config_info SET data_id = 'b'")
	reconcile(t, s.db, s.held, 1)
	s.scan(1)
	s.has("src_user", "config_info", "(database)")
	s.exec("UPDATE config_info SET data_id = 'c', src_user = 'dba'")
	reconcile(t, s.db, s.held, 1)
	s.scan(1)
	s.has(historyLine, "his_config_info WHERE op_type = 'I'", "I first (database),I first dba")
}

func TestExternalChangesGetOneHistoryRow(t *testing.T) {
	t.Parallel()
	s := shareDB(t)
	for _, statement := range []string{
		publishAtNacos, "UPDATE config_info SET content = 'first'", "UPDATE config_info SET content = 'named', src_user = 'dba'",
		"DELETE FROM config_info", insertConfig("a", "", "again", "2021-01-01 00:00:00", "1.4"),
	} {
		s.change(statement)
	}
	s.has(historyLine, "his_config_info", "U first nacos,U theirs (database),U first dba,D named (database),I again old")
	list, err := s.Versions.List(t.Context(), public("a"), 0, 10)
	if err != nil || len(list) != 6 || slices.ContainsFunc(list, func(v config.Version) bool { return !v.Known }) {
		t.Errorf("the versions are %+v, %v", list, err)
	}
}

func TestChangeOfNacosIsNotRecordedTwiceInTruncatedHistory(t *testing.T) {
	t.Parallel()
	s := shareDB(t, publishAtNacos, "UPDATE config_info SET content = 'first'")
	s.exec("TRUNCATE his_config_info")
	s.scan(0)
	s.exec(publishAtNacos)
	s.scan(1)
	s.has(historyLine, "his_config_info", "U first nacos")
}

func TestConditionalWriteFailsAfterExternalChange(t *testing.T) {
	t.Parallel()
	byRevision, byMD5 := config.PublishRequest{IfRevision: config.ExternalRevision}, config.PublishRequest{CASMD5: digest("first")}
	for name, c := range map[string]struct {
		statement string
		request   config.PublishRequest
		restart   bool
	}{
		"Nacos":               {publishAtNacos, byRevision, false},
		"SQL":                 {editBySQL, byRevision, false},
		"SQL and MD5":         {editBySQL, byMD5, false},
		"attribute":           {"UPDATE config_info SET type = 'json'", byRevision, false},
		"Nacos while stopped": {publishAtNacos, byRevision, true},
		"SQL while stopped":   {editBySQL, byRevision, true},
	} {
		t.Run(name, func(t *testing.T) {
			s := shareDB(t)
			s.exec(c.statement)
			if c.restart {
				s.restart()
				s.scan(1)
			}
			if err := s.put(c.request); fault.CodeOf(err) != config.CodeCAS {
				t.Fatalf("the write returned %v, want a conflict", err)
			}
			s.scan(0)
			if err := s.put(config.PublishRequest{IfRevision: s.Item(public("a")).Formal.Revision}); err != nil {
				t.Errorf("the retry failed: %v", err)
			}
		})
	}
}

func TestUnconditionalWriteKeepsBothEarlierVersions(t *testing.T) {
	t.Parallel()
	s := shareDB(t)
	s.exec(editBySQL)
	if err := s.put(config.PublishRequest{}); err != nil {
		t.Fatal(err)
	}
	s.scan(0)
	s.has(historyLine, "his_config_info", "U first (database),U theirs alice")
}

func TestBetasAreSharedWithOldTables(t *testing.T) {
	t.Parallel()
	mariadbtest.Need(t)
	s := shareDB(t, insertBeta)
	for _, step := range [][2]string{
		{"UPDATE config_info_beta SET content = 'fixed'", "fixed"}, {"DELETE FROM config_info_beta", "first"}, {insertBeta, "beta"},
	} {
		s.change(step[0])
		if s.Item(public("a")).MD5For(canary.Client{IP: "127.0.0.9"}) != digest(step[1]) {
			t.Errorf("after %s, the client doesn't get %q", step[0], step[1])
		}
	}
	if _, err := s.PromoteGray(t.Context(), alice, public("a"), canary.GrayBeta, 0, config.Note{}); err != nil {
		t.Fatal(err)
	}
	s.has("content", "config_info_beta", "")
	beta := &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("127.0.0.8")}
	for _, target := range []*config.GrayTarget{beta, {Name: "tag_x", Rule: canary.TagRule("x")}} {
		if err := s.put(config.PublishRequest{Gray: target}); err != nil {
			t.Fatal(err)
		}
	}
	s.scan(0)
	s.has("content, ' ', beta_ips", "config_info_beta", "ours 127.0.0.8")
	s.has("content, ' ', tag_id", "config_info_tag", "ours x")

	s.exec("DELETE FROM config_info_beta")
	if _, err := s.PromoteGray(t.Context(), alice, public("a"), canary.GrayBeta, 0, config.Note{}); fault.KindOf(err) != fault.NotFound {
		t.Errorf("promoting a beta that Nacos has just stopped returned %v", err)
	}
	s.exec("DROP TABLE config_info_beta, config_info_tag")
	s.scan(0)
	if err := s.put(config.PublishRequest{Gray: beta}); err != nil {
		t.Errorf("without the old tables: %v", err)
	}
}

func TestUnusableDatabaseIsRefusedUnchanged(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	db := openSQL(t, dsn)
	mustExec(t, db, nacosSchema("1.4")...)
	mustExec(t, db, "ALTER TABLE users DROP COLUMN enabled", "ALTER TABLE his_config_info ENGINE=MyISAM", "ALTER TABLE config_info MODIFY id bigint NOT NULL")
	before := describe(t, db)
	mustRefuse(t, dsn, sqldb.Options{}, fault.Invalid, "users lacks the columns enabled", "his_config_info ENGINE=InnoDB", "config_info.id must be AUTO_INCREMENT")

	proxy, through := newDBProxy(t, dsn)
	proxy.garbles = "START TRANSACTION WITH CONSISTENT SNAPSHOT," // a syntax error for TiDB
	mustRefuse(t, through, sqldb.Options{}, fault.Invalid, "doesn't support START TRANSACTION")
	if !slices.Equal(before, describe(t, db)) {
		t.Error("the refused start changed tables")
	}
}

func TestSessionCharacterSetIsOverridden(t *testing.T) {
	t.Parallel()
	mariadbtest.Need(t)
	s := shareDB(t, "UPDATE config_info SET content = '欢迎'")
	s.dsn += "?charset=latin1"
	s.restart()
	if got := string(s.Item(public("a")).Formal.Content); got != "欢迎" {
		t.Errorf("loaded %q", got)
	}
}

func TestNewConnectionsUseCurrentLogin(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	var current atomic.Value
	current.Store(dsn)
	wrong := strings.Replace(dsn, "nacre:nacre@", "nacre:old@", 1)
	m := open(t, wrong, sqldb.Options{CurrentDSN: func() string { return current.Load().(string) }})
	current.Store(wrong)
	_, err := m.Queries().HistoryRow(t.Context(), 1) // queries have their own connections
	checkFault(t, err, fault.Invalid, either("rejected the DSN's user", "rejected the login"))
	current.Store(dsn)
	if _, err := m.Queries().HistoryRow(t.Context(), 1); err != nil {
		t.Error(err)
	}
}
