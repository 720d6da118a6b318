package storetest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

func TestStartNeedsNoDefaultRowFormat(t *testing.T) {
	t.Parallel()
	server := mariadbtest.New(t, "--innodb-default-row-format=COMPACT")
	for _, version := range []string{"", "1.4", "2.1", "2.5"} {
		dsn := server.Database(t)
		if version != "" {
			mustExec(t, openSQL(t, dsn), mariadbtest.NacosTables(version)...)
		}
		mustCommit(t, open(t, dsn, sqldb.Options{}), publish(t, public("a"), "1", ""))
	}
}

func TestLastingErrorsOfMySQLEndTheStart(t *testing.T) {
	t.Parallel()
	var indexes []string
	for i := range 60 {
		indexes = append(indexes, fmt.Sprintf("ADD INDEX own%d (md5)", i))
	}
	const history = "ALTER TABLE his_config_info "
	for name, c := range map[string]struct{ statement, params, refused, remedy string }{
		"unknown parameter": {statement: "DO 0", params: "?useSSL=false", refused: "error 1193", remedy: "parameter of the DSN"},
		"unknown zone":      {statement: "DO 0", params: "?time_zone=%27Mars%27", refused: "error 1298", remedy: "parameter of the DSN"},
		"too many indexes":  {statement: history + strings.Join(indexes, ", "), refused: "CREATE INDEX", remedy: "Drop indexes"},
		"foreign table":     {statement: "CREATE TABLE nacre_secret (a int)", refused: "a query", remedy: "Undo the changes"},
		"view":              {statement: "CREATE VIEW nacre_draft AS SELECT 1 AS a", refused: "ALTER TABLE", remedy: "nacre migrate plan"},
		"short index keys": {
			statement: history + "ROW_FORMAT=COMPACT, MODIFY group_id varchar(255) CHARACTER SET utf8mb4",
			refused:   "767", remedy: "ROW_FORMAT=DYNAMIC",
		},
	} {
		t.Run(name, func(t *testing.T) {
			dsn := mariadbtest.Shared(t).Database(t)
			mustExec(t, openSQL(t, dsn), append(mariadbtest.NacosTables("2.5"), c.statement)...)
			mustRefuse(t, dsn+c.params, sqldb.Options{}, fault.Invalid, c.refused, c.remedy)
		})
	}
}

func TestLockedAccountEndsTheStart(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	name := databaseOf.FindStringSubmatch(dsn)[1]
	db, account := openSQL(t, dsn), "'locked_"+name+"'@'127.0.0.1'"
	mustExec(t, db, "CREATE USER "+account+" IDENTIFIED BY 'x' ACCOUNT LOCK", "GRANT ALL ON "+name+".* TO "+account)
	t.Cleanup(func() { mustExec(t, db, "DROP USER "+account) })
	dsn = strings.Replace(dsn, "nacre:nacre@", "locked_"+name+":x@", 1)
	mustRefuse(t, dsn, sqldb.Options{}, fault.Invalid, "ACCOUNT UNLOCK")
	mustExec(t, db, "ALTER USER "+account+" PASSWORD EXPIRE ACCOUNT UNLOCK")
	mustRefuse(t, dsn, sqldb.Options{}, fault.Invalid, "has expired", "ALTER USER")
}

func TestOnlyLastingErrorsEndTheStartOnPostgres(t *testing.T) {
	t.Parallel()
	dsn := postgrestest.Shared(t).Database(t)
	db := openSQL(t, dsn)
	fail := func(state string) {
		mustExec(t, db, "CREATE OR REPLACE FUNCTION fail() RETURNS event_trigger LANGUAGE plpgsql AS "+
			"$$ BEGIN RAISE EXCEPTION 'no' USING ERRCODE = '"+state+"'; END $$")
	}
	fail("53200") // out of memory
	mustExec(t, db, "CREATE EVENT TRIGGER fail ON ddl_command_start WHEN TAG IN ('CREATE TABLE') EXECUTE FUNCTION fail()")
	mustRefuse(t, dsn, sqldb.Options{}, fault.Unavailable, "53200")
	fail("55000")
	mustRefuse(t, dsn, sqldb.Options{}, fault.Invalid, "nothing was changed there", "nacre migrate plan")
	mustExec(t, db, "DROP EVENT TRIGGER fail")
	open(t, dsn, sqldb.Options{})
	mustExec(t, db, "ALTER TABLE nacre_secret RENAME value TO other")
	mustRefuse(t, dsn, sqldb.Options{}, fault.Invalid, "42703", "Undo the changes")
}
