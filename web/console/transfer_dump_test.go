package console_test

import (
	"net/url"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
)

func TestSQLDumpIsImportedByNamespace(t *testing.T) {
	t.Parallel()
	const insert = "INSERT INTO config_info (data_id, group_id, tenant_id, content) VALUES "
	s := signedIn(t)
	s.upload("public", []byte(insert+"\n('a', 'g', '', 'cut")).is(400, "SQL dump", "line 2")
	s.follow(s.upload("public", []byte(insert+"('a', 'g', '', 'x')"))).is(200, "New 1")

	sent := s.upload("public", []byte(insert+"('a', 'g', 'd1', 'x'); INSERT INTO users VALUES (1); INSERT INTO tenant_info SET kp = 1, tenant_id = 'd1', tenant_name = 'Shop'"))
	s.follow(sent).is(200, "Shop d1 1 Missing Create and preview", "not imported: users")
	list, err := url.Parse(sent.Header.Get("Location"))
	if err != nil {
		t.Fatal(err)
	}
	for _, choice := range [][2]string{{"source", "d1"}, {"here", "public"}} {
		preview := s.follow(s.post(list.Path, url.Values{"id": list.Query()["id"], choice[0]: {"d1"}})).is(200, "New 1")
		s.follow(s.post("/console/transfer/confirm", importForm(preview))).is(200, "Imported 1", "Choose next namespace")
		if got := s.content(config.Key{Namespace: choice[1], Group: "g", DataID: "a"}); got != "x" {
			t.Errorf("%s has %q", choice[1], got)
		}
	}
	s.follow(sent).is(200, "Shop d1 1 Imported")
	s.get(list.Path + "?id=other").is(410)
}

func TestSQLDumpAsksForItsDialect(t *testing.T) {
	t.Parallel()
	const dump = `INSERT INTO config_info (data_id, group_id, content) VALUES ('a', 'g', 'C:\new');`
	s := signedIn(t)
	choose := func(script, dialect string) url.Values {
		sent := s.upload("public", []byte(script))
		s.follow(sent).is(200, "Read as MySQL", "Read as PostgreSQL")
		question, err := url.Parse(sent.Header.Get("Location"))
		if err != nil {
			t.Fatal(err)
		}
		return url.Values{"id": question.Query()["id"], "dialect": {dialect}}
	}
	preview := s.follow(s.post("/console/transfer/dialect", choose(dump, "postgres"))).is(200, "New 1")
	s.follow(s.post("/console/transfer/confirm", importForm(preview))).is(200, "Imported 1")
	if got := s.content(config.Key{Namespace: "public", Group: "g", DataID: "a"}); got != `C:\new` {
		t.Errorf("imported %q", got)
	}
	s.follow(s.post("/console/transfer/dialect", choose(dump+"INSERT INTO ai_resource VALUES (1)", "mysql"))).is(200, "not imported: ai_resource")
	s.post("/console/transfer/dialect", choose(dump+"\nCALL refresh()", "postgres")).is(400, "line 2")
}
