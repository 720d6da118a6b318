package storetest

import (
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/migrations"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// seedNacosCanaries creates the tables of Nacos 1.4 and a configuration with two canaries.
func seedNacosCanaries(t *testing.T, dsn string) {
	t.Helper()
	db := openSQL(t, dsn)
	mustExec(t, db, nacosSchema("1.4")...)
	mustExec(t, db, insertConfig("a", "", "formal", "2021-01-01 00:00:00", "1.4"),
		fmt.Sprintf("INSERT INTO config_info_beta (data_id, group_id, tenant_id, content, md5, beta_ips) VALUES ('a', 'g', '', 'gray', '%s', '1.1.1.1')", digest("gray")),
		fmt.Sprintf("INSERT INTO config_info_tag (data_id, group_id, tenant_id, content, md5, tag_id) VALUES ('a', 'g', '', 'tagged', '%s', 'x')", digest("tagged")))
}

// startInterrupter interrupts each startup as soon as it has sent a write statement that no earlier startup
// reached.
type startInterrupter struct {
	mu      sync.Mutex
	reached map[string]bool
	stopped bool
	all     []string
}

var changes = regexp.MustCompile(`^(CREATE|ALTER|INSERT|UPDATE|DELETE|COMMIT)`)

func (o *startInterrupter) stops(statement string) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.all = append(o.all, statement)
	if o.stopped || !changes.MatchString(statement) {
		return o.stopped
	}
	text, _, _ := strings.Cut(statement, "'") // what follows may be random
	o.stopped, o.reached[text] = !o.reached[text], true
	return false
}

func (o *startInterrupter) next() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.stopped = false
}

// deniedByClusters matches statements that Percona XtraDB Cluster rejects in strict mode. Galera rejects some
// of them.
var deniedByClusters = regexp.MustCompile(`GET_LOCK|LOCK TABLE|CREATE TABLE [^(]* SELECT`)

// MySQL commits every DDL statement separately, so an interrupted start leaves a migration partly applied.
func TestInterruptedMigrationCompletesOnNextStart(t *testing.T) {
	t.Parallel()
	server := mariadbtest.Shared(t)
	whole, dsn := server.Database(t), server.Database(t)
	seedNacosCanaries(t, whole)
	seedNacosCanaries(t, dsn)
	open(t, whole, sqldb.Options{})

	o := &startInterrupter{reached: map[string]bool{}}
	c, through := newDBProxy(t, dsn)
	c.stops = o.stops
	starts := 0
	for ; ; starts++ {
		o.next()
		m, err := sqldb.Open(t.Context(), through, patient(sqldb.Options{}))
		if err == nil {
			m.Close()
			break
		}
		if fault.KindOf(err) != fault.Unavailable || starts == 200 {
			t.Fatalf("start %d: %v", starts, err)
		}
	}
	if starts < 20 {
		t.Errorf("only %d starts were interrupted", starts)
	}
	if got, want := describe(t, openSQL(t, dsn)), describe(t, openSQL(t, whole)); !slices.Equal(got, want) {
		t.Errorf("the tables are\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	m := open(t, dsn, sqldb.Options{})
	if configs, _ := load(t, m); len(configs.Get(public("a")).Grays) != 2 {
		t.Errorf("served is %+v", configs.Get(public("a")))
	}
	mustCommit(t, m, publish(t, public("b"), "1", ""))
	for _, statement := range o.all {
		if deniedByClusters.MatchString(statement) {
			t.Errorf("clusters refuse %s", statement)
		}
	}
}

// MariaDB opens every table and view of the server for a query of information_schema that doesn't name the database.
// The test is not parallel, because it reads a global counter.
func TestOpenReadsNoOtherDatabases(t *testing.T) {
	server := mariadbtest.Shared(t)
	other := openSQL(t, server.Database(t))
	mustExec(t, other, "CREATE VIEW v AS SELECT 1 AS content")
	if err := other.QueryRow("SHOW GLOBAL STATUS LIKE 'Opened_views'").Scan(new(string), new(int)); errors.Is(err, sql.ErrNoRows) {
		t.Skip("only MariaDB counts opened views")
	}
	before := statusSum(t, other, "Opened_views")
	open(t, server.Database(t), sqldb.Options{})
	if n := statusSum(t, other, "Opened_views") - before; n != 0 {
		t.Errorf("Open made the server open %d views of other databases", n)
	}
}

func TestConcurrentMigrationsSucceed(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	seedNacosCanaries(t, dsn)
	errs := make(chan error, 4)
	for range cap(errs) {
		go func() {
			m, err := sqldb.Open(t.Context(), dsn, patient(sqldb.Options{}))
			if err == nil {
				err = m.Close()
			}
			errs <- err
		}()
	}
	for range cap(errs) {
		if err := <-errs; err != nil {
			t.Error(err)
		}
	}
	files, err := fs.Glob(migrations.MySQL(), "*.sql")
	if err != nil {
		t.Fatal(err)
	}
	var steps, grays int
	if err := openSQL(t, dsn).QueryRow("SELECT COUNT(DISTINCT version_id), (SELECT COUNT(*) FROM config_info_gray) FROM nacre_schema WHERE version_id > 0").Scan(&steps, &grays); err != nil ||
		steps != len(files) || grays != 2 { // one step is written in Go, and the compatible file is not recorded
		t.Errorf("%d steps are recorded, want %d, and %d canaries copied; %v", steps, len(files), grays, err)
	}
}

func TestMissingPrivilegeIsReportedBeforeMigration(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	name := databaseOf.FindStringSubmatch(dsn)[1]
	db := openSQL(t, dsn)
	user := "new_" + name
	mustExec(t, db, fmt.Sprintf("CREATE USER '%s'@'127.0.0.%%' IDENTIFIED BY 'few'", user))
	t.Cleanup(func() { mustExec(t, db, fmt.Sprintf("DROP USER '%s'@'127.0.0.%%'", user)) })
	few := strings.Replace(dsn, "nacre:nacre@", user+":few@", 1)
	grant := func(rights string) {
		mustExec(t, db, fmt.Sprintf("GRANT %s ON %s.* TO '%s'@'127.0.0.%%'", rights, name, user))
	}
	grant("SELECT, CREATE, ALTER, INDEX")
	for _, right := range []string{"DELETE", "INSERT", "UPDATE"} {
		for range 2 {
			mustRefuse(t, few, sqldb.Options{}, fault.Invalid, "may not "+right, "GRANT SELECT, INSERT, UPDATE, DELETE", "TO '"+user+"'@'127.0.0.%'")
		}
		if columns := strings.Join(describe(t, db), "\n"); columns != "" {
			t.Errorf("without %s there are the columns\n%s", right, columns)
		}
		grant(right)
	}
	mustCommit(t, open(t, few, sqldb.Options{}), publish(t, public("a"), "1", ""))
}
