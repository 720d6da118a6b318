package console_test

import (
	"database/sql"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

func searchURL(q string) string { return "/console/activity?all=1&match=all&q=" + url.QueryEscape(q) }

func TestHistoryPagesTakeFewQueriesOnMySQL(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.New(t, "--general-log", "--log-output=TABLE").Database(t)
	s := signedIn(t, servertest.OnMySQL(dsn))
	db, err := sql.Open("mysql", dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	hot := config.Key{Namespace: "public", Group: "g", DataID: "hot.yml"}
	for version := range 60 {
		list := []config.PublishRequest{{Key: hot, Content: fmt.Appendf(nil, "pool: %d", version)}}
		for i := range 7 {
			k := config.Key{Namespace: "public", Group: "g", DataID: fmt.Sprintf("app-%d.yml", (version*7+i)%100)}
			list = append(list, config.PublishRequest{Key: k, Content: fmt.Appendf(nil, "size: %d", version)})
		}
		if _, err := s.Configs().PublishMany(t.Context(), journal.Actor{User: "robot"}, list, config.Overwrite); err != nil {
			t.Fatal(err)
		}
	}
	logged := func() (n int) {
		const count = "SELECT count(*) FROM mysql.general_log WHERE command_type IN ('Query', 'Execute') " +
			"AND argument LIKE '%his_config_info%' AND argument NOT LIKE '%general_log%'"
		if err := db.QueryRow(count).Scan(&n); err != nil {
			t.Fatal(err)
		}
		return n
	}
	const most = 19
	tests := []struct{ name, path, shows string }{
		{name: "search without a match", path: "/console/activity?all=1&q=zebra", shows: "No matches so far"},
		{name: "history", path: historyURL(hot), shows: "pool 58 → 59"},
		{name: "filter without a match", path: historyURL(hot, "q", "zebra"), shows: "No matching versions"},
		{name: "filter for an old value", path: historyURL(hot, "q", "key:pool value:58"), shows: "pool 57 → 58"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := most + 1
			for try := 0; try < 5 && got > most; try++ { // background work may be counted, too
				before := logged()
				s.get(tt.path).is(200, tt.shows)
				got = logged() - before
			}
			if got == 0 || got > most {
				t.Errorf("%d queries of the history, want 1 to %d", got, most)
			}
		})
	}
}

func TestSearchFindsOutcomes(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for i, user := range []string{"alice", "bob", "carol"} {
		s.publish("public", "g", "a.yml", fmt.Sprint("flag: ", i%2), user)
	}
	tests := []struct{ filter, shows, hides string }{
		{filter: "undone", shows: "bob", hides: "carol"},
		{filter: `"no clients"`, shows: "carol", hides: "bob"},
		{filter: `"changed again"`, shows: "alice", hides: "carol"},
		{filter: "a.yml -undone", shows: "carol", hides: "bob"},
	}
	for _, tt := range tests {
		t.Run(tt.filter, func(t *testing.T) {
			s.get(searchURL(tt.filter)).is(200, tt.shows).hides(tt.hides)
		})
	}
}

func TestSearchFindsChangeByItsFailure(t *testing.T) {
	t.Parallel()
	f := newFleet(t)
	f.set("timeout: 2", "alice")
	crash := f.start("cart", "orders")
	f.pass(2 * time.Minute)
	f.pass(2 * time.Minute)
	f.set("timeout: 0", "bob")
	f.later(8 * time.Second)
	crash()
	f.pass(time.Minute)
	f.set("timeout: 1", "carol")
	for _, word := range []string{"failed", "orders"} {
		f.get(searchURL(word)+"&kind=change").is(200, "timeout 2 → 0").hides("timeout 0 → 1")
	}
}

func TestSearchFindsOldChangeByItsKind(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "a.yml", "a: 1", "anna")
	s.remove(config.Key{Namespace: "public", Group: "g", DataID: "a.yml"})
	s.script(t, "public", "robot", 400)
	s.get("/console/activity?q=deleted").is(200, "a.yml")
}

func TestSearchSkipsVersionsThatAreSecretAsAWhole(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for _, name := range []string{"tagged.yml", "deleted.yml", "recreated.yml"} {
		k := config.Key{Namespace: "public", Group: "g", DataID: name}
		s.publish("public", "g", name, "animal: giraffe", "alice")
		s.publish("public", "g", name, "animal: zebra", "alice")
		secret := config.Attributes{Tags: []string{config.TagSecret}}
		s.publishAs("alice", config.PublishRequest{Key: k, Content: []byte("animal: lion"), Attributes: secret})
		if name != "tagged.yml" {
			s.remove(k)
		}
		if name == "recreated.yml" {
			s.publish("public", "g", name, "plant: rose", "alice")
		}
		s.get(historyURL(k)).is(200, "alice").hides("giraffe", "zebra")
		s.get(historyURL(k, "q", "zebra")).is(200, "No matching versions")
	}
	for _, filter := range []string{"zebra", "key:animal"} {
		if page := text(s.get(searchURL(filter)).is(200).body); strings.Contains(page, ".yml") {
			t.Errorf("a search for %s finds a change, want none: %s", filter, page)
		}
	}
}
