package storetest

import (
	"database/sql"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/porttest"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/namespace/namespacepb"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// postgresOf returns a database with the tables of one of postgrestest.NacosSchemas, after executing the statements.
func postgresOf(t *testing.T, schema string, statements ...string) (dsn string, db *sql.DB) {
	dsn = postgrestest.Shared(t).Database(t)
	db = openSQL(t, dsn)
	mustExec(t, db, postgrestest.NacosTables(schema)...)
	mustExec(t, db, statements...)
	return dsn, db
}

func valueOf(t *testing.T, db *sql.DB, query string) string {
	t.Helper()
	var value sql.NullString
	if err := db.QueryRow(query).Scan(&value); err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return value.String
}

// schemaOf describes all relations and their columns.
func schemaOf(t *testing.T, db *sql.DB) string {
	return valueOf(t, db, "SELECT string_agg(concat_ws(' ', relname, attname, atttypid, atttypmod, atthasdef), ',' ORDER BY relname, attname) "+
		"FROM pg_class c JOIN pg_attribute ON attrelid = c.oid WHERE relnamespace = 'public'::regnamespace")
}

func commitOne(t *testing.T, m *sqldb.DB, c command) journal.Outcome {
	t.Helper()
	cmd, err := c.encode(func(id int64) int64 { return id })
	if err != nil {
		t.Fatal(err)
	}
	results, err := m.Commit(t.Context(), []journal.Command{cmd})
	if err != nil {
		t.Fatal(err)
	}
	return results[0].Outcome
}

// importedRows have ids, as after the import of a dump without its sequences, and times in µs.
var importedRows = []string{
	`INSERT INTO config_info (id, data_id, group_id, content, gmt_modified, encrypted_data_key) VALUES (1, 'a', 'g', 'C:\new', '2024-05-06 07:08:09.987654', '')`,
	`INSERT INTO his_config_info (nid, id, data_id, group_id, content, op_type, gmt_modified, encrypted_data_key) VALUES (7, 0, 'a', 'g', 'C:\new', 'I', '2024-05-06 07:08:09.987654', '')`,
	"INSERT INTO users VALUES ('nacos', '$2a$10$x', TRUE), ('off', 'x', FALSE)",
}

func TestTakeoverOfEachSchemaOnPostgres(t *testing.T) {
	t.Parallel()
	for _, schema := range postgrestest.NacosSchemas {
		t.Run(schema, func(t *testing.T) {
			created := "1700000000123"
			if strings.HasPrefix(schema, "nacos") {
				created = "'2023-11-14 22:13:20.123456'"
			}
			dsn, db := postgresOf(t, schema, importedRows...)
			mustExec(t, db, "INSERT INTO tenant_info (id, kp, tenant_id, tenant_name, gmt_create, gmt_modified) VALUES (1, '1', 'dev', 'Dev', "+created+", "+created+")")
			m := open(t, dsn, sqldb.Options{})
			configs, spaces := load(t, m)
			if a := configs.Get(public("a")); a == nil || a.Formal.MD5 != digest(`C:\new`) || a.Formal.ModifiedMs != 1714979289987 {
				t.Fatalf("loaded %+v", a)
			}
			if all := spaces.All(); !slices.ContainsFunc(all, func(n *namespace.Namespace) bool { return n.ID == "dev" && n.CreatedMs == 1700000000123 }) {
				t.Errorf("loaded the namespaces %+v", all)
			}
			reconcile(t, m, loadState(t, m), 0)

			key := &configpb.Key{Namespace: "public", Group: "g", DataId: "a"}
			actor := &configpb.Actor{User: "u", Ip: "2001:db8:85a3:8d3:1319:8a2e:370:7348"}
			for _, c := range []command{
				{config.KindPublish, &configpb.Publish{Key: key, Content: []byte("2"), Md5: digest("2"), Attributes: &configpb.Attributes{}, Actor: actor, AtMs: 1_800_000_000_000}},
				{namespace.KindCreate, &namespacepb.Create{Id: "test", Name: "Test", AtMs: 1_800_000_000_123}},
			} {
				if err := commitOne(t, m, c).Err(); err != nil {
					t.Errorf("%T: %v", c.msg, err)
				}
			}
			mustCommit(t, m, publish(t, public("b"), "new", ""))
			mustExec(t, db, "INSERT INTO tenant_capacity (tenant_id, quota, max_size, max_aggr_count, max_aggr_size) VALUES ('dev', 1, 0, 0, 0)")
			reconcile(t, m, loadState(t, m), 0)
			page, err := m.Queries().History(t.Context(), public("a"), "", 1, 10)
			if err != nil || len(page.Items) != 2 || page.Items[0].NID <= 7 || page.Items[1].Op != config.OpInsert {
				t.Errorf("the history is %+v, %v", page.Items, err)
			}
			if got := valueOf(t, db, "SELECT count(*) FROM pg_indexes WHERE indexname LIKE 'nacre_history_%'"); got != "7" {
				t.Errorf("the history has %s of Nacre's indexes", got)
			}
			if _, err := db.Exec("INSERT INTO users VALUES ('off', 'y', TRUE)"); err == nil {
				t.Error("a user can exist twice")
			}
			if plan, err := sqldb.Plan(t.Context(), dsn, patient(sqldb.Options{})); err != nil || len(plan) > 0 {
				t.Errorf("the next start would execute %q, %v", plan, err)
			}
		})
	}
}

func TestUnusableDatabaseIsRefusedUnchangedOnPostgres(t *testing.T) {
	t.Parallel()
	const twice = "INSERT INTO config_info (data_id, group_id, tenant_id, content, encrypted_data_key) VALUES ('a', 'g', NULL, '1', ''), ('a', 'g', '', '2', '')"
	for statement, want := range map[string]string{
		twice: `config_info has duplicates of (data_id, group_id, tenant_id), where NULL counts as empty; keep one row of each (1 in all): (a,g,"")`,
		"INSERT INTO users VALUES ('u', '1', TRUE), ('u', '2', TRUE)":             "users has duplicates of (username)",
		"DROP TABLE config_info_gray":                                             "nacre migrate follow",
		"ALTER TABLE his_config_info DROP COLUMN ext_info":                        "his_config_info lacks the columns ext_info",
		"ALTER TABLE config_info ALTER gmt_modified TYPE timestamptz":             "config_info.gmt_modified has the type timestamptz, must be timestamp",
		"ALTER TABLE config_info ALTER id DROP DEFAULT":                           "config_info.id must be a serial",
		"ALTER TABLE config_info ADD shard int NOT NULL":                          "config_info.shard, which Nacre doesn't write, needs a default",
		"ALTER TABLE config_info SET UNLOGGED":                                    "config_info is unlogged",
		"CREATE VIEW addresses AS SELECT src_ip FROM his_config_info":             "view addresses depends on column",
		"CREATE TABLE other (a int); CREATE INDEX nacre_change_time ON other (a)": "already exists",
	} {
		dsn, db := postgresOf(t, "nacos-early", statement)
		before := schemaOf(t, db)
		mustRefuse(t, dsn, sqldb.Options{}, fault.Invalid, want, "nothing was changed there")
		if schemaOf(t, db) != before {
			t.Errorf("after %s, the refused start changed tables", statement)
		}
	}
}

func TestConnectionErrorsSuggestFixOnPostgres(t *testing.T) {
	t.Parallel()
	dsn := postgrestest.Shared(t).Database(t)
	name := databaseOf.FindStringSubmatch(dsn)[1]
	mustExec(t, openSQL(t, dsn), "CREATE DATABASE latin ENCODING 'LATIN1' TEMPLATE template0")
	t.Cleanup(func() { mustExec(t, openSQL(t, dsn), "DROP DATABASE latin WITH (FORCE)") })
	for wrong, want := range map[string]string{
		strings.Replace(dsn, ":nacre@", ":hunter2@", 1):    "rejected the login",
		strings.Replace(dsn, ":nacre@", ":hunter2%zz@", 1): "percent-encoded",
		strings.Replace(dsn, ":nacre@", ":hunter2/x@", 1):  "invalid PostgreSQL URL",
		strings.Replace(dsn, name, "missing", 1):           "CREATE DATABASE missing",
		strings.Replace(dsn, name, "latin", 1):             "its encoding is LATIN1",
		strings.Replace(dsn, "=disable", "=require", 1):    "doesn't support TLS",
		dsn + "&search_path=missing":                       "no schema of the search_path missing exists",
		dsn + "&tcpKeepAlive=true":                         "refused a parameter of the URL",
	} {
		_, err := sqldb.Open(t.Context(), wrong, patient(sqldb.Options{}))
		checkFault(t, err, fault.Invalid, want)
		if err != nil && strings.Contains(err.Error(), "hunter2") {
			t.Errorf("the error shows the password: %v", err)
		}
	}
	mustRefuse(t, "postgres://u:p@"+porttest.Refusing(t)+"/x", sqldb.Options{}, fault.Unavailable, "can't be reached")
}

func TestOwnerRunsPlanForRestrictedAccountOnPostgres(t *testing.T) {
	t.Parallel()
	dsn := postgrestest.Shared(t).Database(t)
	user := "few_" + databaseOf.FindStringSubmatch(dsn)[1]
	db := openSQL(t, dsn)
	db.SetMaxOpenConns(1)
	mustExec(t, db, `CREATE SCHEMA "Shop"`, `SET search_path = "Shop"`)
	mustExec(t, db, slices.Concat(postgrestest.NacosTables("nacos"), importedRows)...)
	mustExec(t, db, "RESET search_path", "CREATE USER "+user+" PASSWORD 'few'", `GRANT USAGE ON SCHEMA "Shop" TO `+user)
	few := strings.Replace(dsn, "nacre:nacre@", user+":few@", 1) + "&search_path=%22Shop%22"

	mustRefuse(t, few, sqldb.Options{}, fault.Invalid, "GRANT SELECT, INSERT, UPDATE, DELETE ON config_info, ")
	mustExec(t, db, `GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA "Shop" TO `+user)
	mustRefuse(t, few, sqldb.Options{}, fault.Invalid, `GRANT USAGE, UPDATE ON SEQUENCE "Shop".config_info_gray_id_seq, `)
	mustExec(t, db, `GRANT USAGE ON ALL SEQUENCES IN SCHEMA "Shop" TO `+user)
	mustRefuse(t, few, sqldb.Options{}, fault.Invalid, "may not change the tables", "nacre migrate plan")
	plan, err := sqldb.Plan(t.Context(), few, patient(sqldb.Options{}))
	if err != nil {
		t.Fatal(err)
	}
	mustExec(t, db, strings.Join(plan, ";\n"))
	mustRefuse(t, dsn, sqldb.Options{}, fault.Invalid, `its configurations are in the schema "Shop"`)

	m := open(t, few, sqldb.Options{})
	mustCommit(t, m, publish(t, public("a"), "2", ""), publish(t, public("b"), "1", ""))
	reconcile(t, m, loadState(t, m), 0)
	if problem, err := m.Check(t.Context()); problem != nil || err != nil {
		t.Error(problem, err)
	}
	if got := schemaOf(t, db); got != "" {
		t.Errorf("the schema public has %s", got)
	}
	checkRevokedPrivileges(t, m, db, `"Shop"`, user)

	mustExec(t, db, `REVOKE UPDATE ON ALL SEQUENCES IN SCHEMA "Shop" FROM `+user, `UPDATE "Shop".config_info SET id = id + 100`)
	mustRefuse(t, few, sqldb.Options{}, fault.Invalid, "may not advance it", `SELECT setval(E'"Shop".config_info_id_seq'`)
}

func TestConcurrentMigrationsSucceedOnPostgres(t *testing.T) {
	t.Parallel()
	dsn, db := postgresOf(t, "nacos", importedRows...)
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
	if got := valueOf(t, db, "SELECT count(*) - count(DISTINCT version_id) FROM nacre_schema"); got != "0" {
		t.Errorf("%s steps were applied twice", got)
	}
}

// A new table or column needs a migration for each database.
func TestSchemaMatchesMySQLOnPostgres(t *testing.T) {
	t.Parallel()
	columnsOf := func(dsn, schema string) (all []string) {
		open(t, dsn, sqldb.Options{})
		err := query(t.Context(), openSQL(t, dsn), "SELECT CONCAT(table_name, '.', column_name) FROM information_schema.columns WHERE table_schema = "+schema,
			func(scan func(...any) error) error {
				all = append(all, "")
				return scan(&all[len(all)-1])
			})
		if err != nil {
			t.Fatal(err)
		}
		return slices.Sorted(slices.Values(all))
	}
	mysql := columnsOf(mariadbtest.Shared(t).Database(t), "DATABASE()")
	postgres := columnsOf(postgrestest.Shared(t).Database(t), "'public'")
	if !slices.Equal(mysql, postgres) {
		t.Errorf("MySQL has %q,\nPostgreSQL has %q", mysql, postgres)
	}
}
