package storetest

import (
	"slices"
	"testing"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

func attributesOf(s *config.Service, k config.Key) string {
	e := s.Item(k).Formal
	desc := "none"
	if e.Desc != nil {
		desc = *e.Desc
	}
	return e.Type + " " + desc + " " + config.JoinTags(e.Tags)
}

func TestPublishKeepsOmittedAttributes(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, n *node) {
		k := config.Key{Namespace: "public", Group: "g", DataID: "a.yaml"}
		main, empty := "main", ""
		for _, step := range []struct {
			draft config.PublishRequest
			want  string
		}{
			{config.PublishRequest{Attributes: config.Attributes{Type: "yaml", Desc: &main, Tags: []string{"core"}}}, "yaml main core"},
			{config.PublishRequest{Keep: config.AllFields}, "yaml main core"},
			{config.PublishRequest{Attributes: config.Attributes{Type: "json"}, Keep: config.AllFields &^ config.FieldType}, "json main core"},
			{config.PublishRequest{Attributes: config.Attributes{Desc: &empty}, Keep: config.AllFields &^ config.FieldDesc}, "json  core"},
			{config.PublishRequest{Keep: config.FieldTags}, "text none core"},
			{config.PublishRequest{}, "text none "},
		} {
			step.draft.Key, step.draft.Content = k, []byte("a: "+step.want)
			if _, err := n.Publish(t.Context(), journal.Actor{}, step.draft); err != nil {
				t.Fatal(err)
			}
			if got := attributesOf(n.Service, k); got != step.want {
				t.Errorf("%+v makes %q, want %q", step.draft, got, step.want)
			}
		}
	})
}

// Stored tags can contain commas. The history stores such a tag as several tags.
func TestRestoreSplitsTagsWithCommas(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, n *node) {
		k := config.Key{Namespace: "public", Group: "g", DataID: "t.yaml"}
		tags := []string{"eu,prod", "a,b", "c,d"}
		d := config.PublishRequest{Key: k, Content: []byte("a: 1"), Attributes: config.Attributes{Tags: tags}}
		if _, err := n.Publish(t.Context(), journal.Actor{}, d); err == nil {
			t.Fatal("a tag with a comma was taken")
		}
		d.Note.Kind = config.NoteClone // a clone accepts tags as they are
		out, err := n.Publish(t.Context(), journal.Actor{}, d)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := n.Publish(t.Context(), journal.Actor{}, config.PublishRequest{Key: k, Content: []byte("a: 2")}); err != nil {
			t.Fatal(err)
		}
		if _, err := n.Restore(t.Context(), journal.Actor{}, k, "", out.Revision, 0, config.Note{}); err != nil {
			t.Fatal(err)
		}
		if e := n.Item(k).Formal; string(e.Content) != "a: 1" || !slices.Equal(e.Tags, []string{"eu", "prod", "a", "b", "c", "d"}) {
			t.Errorf("restored is %+v", e)
		}
	})
}

func TestNacosDatabaseStoresOwners(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"1.4", "2.1", "2.5"} {
		t.Run(version, func(t *testing.T) {
			dsn := mariadbtest.Shared(t).Database(t)
			db := openSQL(t, dsn)
			mustExec(t, db, nacosSchema(version)...)
			mustExec(t, db, insertConfig("a", "", "old", "2021-01-01 00:00:00", version))
			m := open(t, dsn, sqldb.Options{Node: "a"})
			ownerOf := func(have sqldb.Held, dataID string) string {
				return have.Config(public(dataID)).Formal.Get(config.FieldOwner)
			}
			have := loadState(t, m)
			if got := ownerOf(have, "a"); got != "" {
				t.Errorf("the owner of a row of Nacos is %q", got)
			}
			mysqlNode(t, m).publish(t, config.PublishRequest{Key: public("a"), Content: []byte("new"), Attributes: config.Attributes{Type: "text", Owner: text("payments ä")}})
			have = loadState(t, m)

			mustExec(t, db, insertConfig("b", "", "of Nacos", "2022-01-01 00:00:00", version), // Nacos doesn't know the column
				"UPDATE config_info SET content = 'changed', md5 = '"+digest("changed")+"' WHERE data_id = 'a'")
			reconcile(t, m, have, 2)
			have = loadState(t, open(t, dsn, sqldb.Options{Node: "b"}))
			if a, b := ownerOf(have, "a"), ownerOf(have, "b"); a != "payments ä" || b != "" || string(have.Config(public("a")).Formal.Content) != "changed" {
				t.Errorf("after a restart, the owners are %q and %q", a, b)
			}
		})
	}
}
