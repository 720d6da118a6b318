package storetest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/namespace/namespacepb"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// ignoringCase returns a node on tables with the collation that the schema of Nacos has had.
func ignoringCase(t *testing.T) (*node, *sqldb.DB) {
	dsn := mariadbtest.Shared(t).Database(t)
	m, db := open(t, dsn, sqldb.Options{}), openSQL(t, dsn)
	const tables = "config_info config_info_gray his_config_info config_tags_relation tenant_info tenant_capacity group_capacity"
	for table := range strings.FieldsSeq(tables) {
		mustExec(t, db, "ALTER TABLE "+table+" CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_ci")
	}
	mustExec(t, db, insertConfig("old", "", "x", "2021-01-01 00:00:00", ""))
	return mysqlNode(t, m), m
}

func keyIn(namespace, dataID string) config.Key {
	return config.Key{Namespace: namespace, Group: "g", DataID: dataID}
}

func TestListsKeepNamesApartThatDifferInCase(t *testing.T) {
	t.Parallel()
	n, _ := ignoringCase(t)
	for _, k := range []config.Key{
		keyIn("dev", "a"), keyIn("Dev", "b"), {Namespace: "dev", Group: "G", DataID: "c"},
		keyIn("public", "d"), keyIn("Public", "old"), keyIn("Dev", "gone"),
	} {
		n.publish(t, config.PublishRequest{Key: k, Content: []byte("text")})
	}
	n.remove(t, keyIn("Dev", "gone"))
	n.publish(t, config.PublishRequest{Key: keyIn("dev", "gone"), Content: []byte("other")})
	for _, c := range []struct {
		f    config.Filter
		want string
	}{
		{f: config.Filter{Namespace: "dev"}, want: "a c gone"},
		{f: config.Filter{Namespace: "Dev"}, want: "b"},
		{f: config.Filter{Namespace: "DEV"}, want: ""},
		{f: config.Filter{Namespace: "D*", NamespacePattern: true}, want: "b"},
		{f: config.Filter{Namespace: "dev", Content: "*text*"}, want: "a c"},
		{f: config.Filter{Namespace: "dev", Group: "G"}, want: "c"},
		{f: config.Filter{Namespace: "dev", DataID: "A"}, want: ""},
		{f: config.Filter{Namespace: "public"}, want: "old d"},
		{f: config.Filter{Namespace: "Public"}, want: "old"},
		{f: config.Filter{DataID: "old"}, want: "old old"},
	} {
		page, err := n.List(t.Context(), c.f)
		var names []string
		for _, e := range page.Items {
			names = append(names, e.Key.DataID)
		}
		if got := strings.Join(names, " "); err != nil || got != c.want || page.Total != len(names) {
			t.Errorf("%+v finds %q of %d, want %q; %v", c.f, got, page.Total, c.want, err)
		}
	}
	for id, want := range map[string]struct{ changes, deleted int }{"dev": {3, 0}, "Dev": {3, 1}} {
		deleted, err := n.Queries.Deleted(t.Context(), config.DeletedFilter{Namespace: id}, 1, 10)
		changes := allChanges(t, n.Queries, config.ChangeFilter{Namespace: id}, 10)
		if err != nil || deleted.Total != want.deleted || len(changes) != want.changes {
			t.Errorf("%s has %d changes and %d deleted files, want %+v; %v", id, len(changes), deleted.Total, want, err)
		}
	}
}

func TestWritesKeepNamespacesApartThatDifferInCase(t *testing.T) {
	t.Parallel()
	n, m := ignoringCase(t)
	write := func(c command, want fault.Kind) {
		t.Helper()
		checkFault(t, commitOne(t, m, c).Err(), want)
	}
	quota := func(id string, most int64) command {
		of := &configpb.SetCapacity_Namespace{Namespace: id}
		return command{config.KindSetCapacity, &configpb.SetCapacity{Of: of, Quota: &most, AtMs: 1000}}
	}
	for _, c := range []command{{namespace.KindCreate, &namespacepb.Create{Id: "dev", Name: "first"}}, quota("dev", 2)} {
		if err := commitOne(t, m, c).Err(); err != nil {
			t.Fatal(err)
		}
	}
	write(command{namespace.KindCreate, &namespacepb.Create{Id: "Dev", Name: "second"}}, fault.Conflict)
	write(quota("Dev", 9), fault.Conflict)
	commitOne(t, m, command{namespace.KindRemove, &namespacepb.Remove{Id: "Dev"}})
	if _, spaces := load(t, m); len(spaces.All()) != 1 || spaces.All()[0].ID != "dev" || spaces.All()[0].Name != "first" {
		t.Errorf("the namespaces are %+v", spaces.All())
	}

	n.publish(t, config.PublishRequest{Key: keyIn("Dev", "a"), Content: []byte("x")})
	for _, dataID := range []string{"b", "c"} {
		n.publish(t, config.PublishRequest{Key: keyIn("dev", dataID), Content: []byte("x")})
	}
	if _, err := n.Publish(t.Context(), alice, config.PublishRequest{Key: keyIn("dev", "d"), Content: []byte("x")}); err == nil {
		t.Error("the quota of dev admits a third configuration")
	}
	n.remove(t, keyIn("dev", "a"))
	if n.Item(keyIn("Dev", "a")) == nil {
		t.Error("a deletion in dev has deleted the configuration of Dev")
	}
}

func TestListsTakeManyTags(t *testing.T) {
	t.Parallel()
	tags := func(n int, format string) (all []string) {
		for i := range n {
			all = append(all, fmt.Sprintf(format, i))
		}
		return all
	}
	onBoth(t, func(t *testing.T, n *node) {
		n.publish(t, config.PublishRequest{Key: public("a"), Content: []byte("x"), Attributes: config.Attributes{Tags: []string{"t1499"}}})
		n.publish(t, config.PublishRequest{Key: public("b"), Content: []byte("x"), Attributes: config.Attributes{Tags: []string{"p199x"}}})
		for want, list := range [][]string{tags(1499, "t%d"), tags(1500, "t%d"), append(tags(9800, "t%d"), tags(200, "p%d*")...)} {
			page, err := n.List(t.Context(), config.Filter{Namespace: "public", Tags: list, PageSize: 10})
			if err != nil || page.Total != want {
				t.Errorf("%d tags find %d, want %d; %v", len(list), page.Total, want, err)
			}
		}
		for _, list := range [][]string{tags(10_001, "t%d"), tags(201, "p%d*")} {
			_, err := n.List(t.Context(), config.Filter{Tags: list})
			checkFault(t, err, fault.Invalid, "at most 10000")
		}
	})
}
