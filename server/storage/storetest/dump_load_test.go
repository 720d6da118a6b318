package storetest

import (
	"fmt"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

func TestHalfLoadedTablesDeleteNothing(t *testing.T) {
	t.Parallel()
	s := shareDB(t)
	for _, name := range []string{"x", "y", "z"} {
		s.exec(insertConfig(name, "", name, "2021-01-01 00:00:00", "1.4"), grayInsert(name, "", "tag_t", name),
			"INSERT INTO tenant_info (kp, tenant_id, tenant_name, gmt_create, gmt_modified) VALUES ('1', '"+name+"', 'N', 5, 6)",
			"INSERT INTO users (username, password, enabled) VALUES ('"+name+"', 'hash', TRUE)",
			"INSERT INTO roles (username, role) VALUES ('"+name+"', 'reader')",
			"INSERT INTO permissions (role, resource, action) VALUES ('"+name+"', 'dev:*:*', 'r')")
	}
	s.restart()
	s.scan(0)
	for _, c := range []struct{ table, column string }{
		{"config_info", "data_id"}, {"config_info_gray", "data_id"}, {"tenant_info", "tenant_id"},
		{"users", "username"}, {"roles", "username"}, {"permissions", "role"},
	} {
		t.Log("loading", c.table)
		s.exec("CREATE TABLE saved AS SELECT * FROM "+c.table, "DELETE FROM "+c.table+" WHERE "+c.column+" IN ('x', 'y', 'z')")
		for _, name := range []string{"x", "y", "z"} {
			reconcile(t, s.db, s.held, 0)
			s.exec("INSERT INTO " + c.table + " SELECT * FROM saved WHERE " + c.column + " = '" + name + "'")
		}
		s.exec("DROP TABLE saved")
	}
	s.scan(0)
}

func TestDeletionsBySQLArriveOnBusyServer(t *testing.T) {
	t.Parallel()
	s := shareDB(t)
	for i := range 4 {
		name := fmt.Sprint("deleted", i)
		mustCommit(t, s.db, publish(t, public(name), "x", ""), publish(t, public(fmt.Sprint("published", i)), "x", ""))
		s.exec("DELETE FROM config_info WHERE data_id = '"+name+"'", insertConfig(fmt.Sprint("inserted", i), "", "x", "2021-01-01 00:00:00", "1.4"))
		reconcile(t, s.db, s.held, 1+min(i, 1))
		if s.Item(public(fmt.Sprint("deleted", i-1))) != nil {
			t.Errorf("deletion %d has not arrived after two scans", i-1)
		}
	}
}

func TestDeletionWithHistoryArrivesAtFirstScan(t *testing.T) {
	t.Parallel()
	s := shareDB(t)
	s.exec("INSERT INTO his_config_info (id, data_id, group_id, content, op_type) SELECT id, data_id, group_id, content, 'D' FROM config_info",
		"DELETE FROM config_info")
	s.scan(1)
}

func TestLossEndsWhenTableStopsGrowing(t *testing.T) {
	t.Parallel()
	s := shareDB(t)
	for _, name := range []string{"b", "c", "d"} {
		mustCommit(t, s.db, publish(t, public(name), "x", ""))
	}
	slow := open(t, s.dsn, sqldb.Options{SettleTime: time.Hour})
	check := func(m *sqldb.DB, when string, wantLost bool) {
		t.Helper()
		if problem, err := m.Check(t.Context()); err != nil || (fault.CodeOf(problem) == sqldb.CodeLost) != wantLost {
			t.Fatalf("%s: want a loss: %t, got %v, %v", when, wantLost, problem, err)
		}
	}
	check(s.db, "at first", false)
	s.exec("CREATE TABLE saved AS SELECT * FROM config_info", "DELETE FROM config_info")
	check(slow, "emptied", true)
	s.exec("INSERT INTO config_info SELECT * FROM saved")
	check(slow, "completely restored", false)

	s.exec("DELETE FROM config_info")
	for _, name := range []string{"none", "a", "b", "c"} {
		s.exec("INSERT INTO config_info SELECT * FROM saved WHERE data_id = '" + name + "'")
		check(s.db, "loaded "+name, true)
		check(slow, "loaded "+name, true)
	}
	check(slow, "before the settle time", true)
	check(s.db, "after the settle time", false)
	check(slow, "after another node has ended the loss", false)
}
