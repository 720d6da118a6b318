package storetest

import (
	"bytes"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

func TestReadOnlyDatabaseOpensOnPostgres(t *testing.T) {
	t.Parallel()
	dsn := postgrestest.Shared(t).Database(t)
	mustCommit(t, open(t, dsn, sqldb.Options{}), publish(t, public("a"), "1", ""))
	// A start would complete the key of this row, and advance the sequence.
	mustExec(t, openSQL(t, dsn), "INSERT INTO config_info (id, data_id, content) VALUES (100, 'b', 'x')")
	m := open(t, dsn+"&default_transaction_read_only=on", sqldb.Options{})
	if configs, _ := load(t, m); string(configs.Get(public("a")).Formal.Content) != "1" {
		t.Error("the configuration is missing")
	}
	checkFault(t, m.Probe(t.Context()), fault.Unavailable, "is read-only", "in a read-only transaction (error 25006)")
}

func TestEmptiedDatabaseIsRefusedBeforeItIsMigrated(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	db := openSQL(t, dsn)
	m := open(t, dsn, sqldb.Options{})
	mustCommit(t, m, publish(t, public("a"), "1", ""), publish(t, public("b"), "1", ""))
	if problem, err := m.Check(t.Context()); problem != nil || err != nil {
		t.Fatal(problem, err)
	}
	last := valueOf(t, db, "SELECT MAX(version_id) FROM nacre_schema")
	mustExec(t, db, "TRUNCATE config_info", "DELETE FROM nacre_schema WHERE version_id = "+last)
	for range 2 {
		mustRefuse(t, dsn, sqldb.Options{}, fault.Unavailable, "has lost configurations")
	}
	if valueOf(t, db, "SELECT MAX(version_id) FROM nacre_schema") == last {
		t.Error("the refused database was migrated")
	}
}

func TestOwnTablesPassTenantCheckOfNacosOnPostgres(t *testing.T) {
	t.Parallel()
	const passing = "SELECT count(*) FROM information_schema.columns WHERE table_schema = current_schema() AND column_name = 'tenant_id' " +
		"AND table_name IN ('config_info', 'config_info_gray', 'config_tags_relation', 'his_config_info') AND is_nullable = 'NO' AND column_default LIKE '%''''%'"
	dsn := postgrestest.Shared(t).Database(t)
	db := openSQL(t, dsn)
	open(t, dsn, sqldb.Options{})
	if got := valueOf(t, db, passing); got != "4" {
		t.Errorf("%s new tables pass", got)
	}

	mustExec(t, db, "DELETE FROM nacre_schema WHERE version_id = 19", "ALTER TABLE config_info ALTER COLUMN tenant_id DROP NOT NULL",
		"INSERT INTO config_info (data_id, group_id, tenant_id, content) VALUES ('a', 'g', NULL, 'kept')")
	configs, _ := load(t, open(t, dsn, sqldb.Options{}))
	if got := valueOf(t, db, passing); got != "4" || configs.Get(public("a")) == nil {
		t.Errorf("%s tables pass after an upgrade, which has %+v", got, configs.Stats())
	}

	dsn, db = postgresOf(t, "plugin")
	open(t, dsn, sqldb.Options{})
	if got := valueOf(t, db, passing); got != "0" {
		t.Errorf("%s tables of an older Nacos refuse its NULL", got)
	}
}

func TestTakeoverNamesDisabledUsers(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	mustExec(t, openSQL(t, dsn), "CREATE TABLE users (username varchar(50) PRIMARY KEY, password varchar(500) NOT NULL, enabled boolean)",
		"INSERT INTO users VALUES ('anna', 'h', TRUE), ('orders', 'h', FALSE), ('two\nlines', 'h', NULL)")
	plan, err := sqldb.Plan(t.Context(), dsn, patient(sqldb.Options{}))
	if err != nil {
		t.Fatal(err)
	}
	notes := strings.Join(slices.DeleteFunc(plan, func(s string) bool { return !strings.HasPrefix(s, "-- ") }), "\n") + "\n"
	var log bytes.Buffer
	for range 2 { // only the first start takes over
		open(t, dsn, sqldb.Options{Log: slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))})
	}
	for _, text := range []string{notes, log.String()} {
		named := strings.Contains(text, "orders") && strings.Contains(text, "lines") && strings.Contains(text, "SET enabled = TRUE")
		if !named || strings.Count(text, "\n") != 2 {
			t.Errorf("said is %s", text)
		}
	}
}

func TestTakeoverNamesAIResources(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	db := openSQL(t, dsn)
	planned := func(statement string) bool {
		mustExec(t, db, statement)
		plan, err := sqldb.Plan(t.Context(), dsn, patient(sqldb.Options{}))
		if err != nil {
			t.Fatal(err)
		}
		return strings.Contains(strings.Join(plan, "\n"), "ai_resource")
	}
	if planned("CREATE TABLE ai_resource (name varchar(256))") || !planned("INSERT INTO ai_resource VALUES ('review')") {
		t.Error("the plan must name the table only if it has rows")
	}
	var log bytes.Buffer
	open(t, dsn, sqldb.Options{Log: slog.New(slog.NewTextHandler(&log, nil))})
	if !strings.Contains(log.String(), "ai_resource") {
		t.Errorf("the takeover logs %s", &log)
	}
}
