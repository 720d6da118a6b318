package console_test

import (
	"context"
	"encoding/csv"
	"fmt"
	"io"
	"log/slog"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
)

const exportActivity = "/console/activity?export=csv&"

// exported returns some columns of each row of an export, joined by |.
func (b *browser) exported(query string, columns ...string) (rows []string) {
	b.t.Helper()
	a := b.get(exportActivity + query).is(200)
	all, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(a.raw, nacos.ByteOrderMark))).ReadAll()
	if err != nil {
		b.t.Fatalf("the export of %s is no CSV: %v: %.200s", query, err, a.raw)
	}
	for _, row := range all[1:] {
		var cells []string
		for _, name := range columns {
			cells = append(cells, row[slices.Index(all[0], name)])
		}
		rows = append(rows, strings.Join(cells, "|"))
	}
	return rows
}

func TestActivityExportAnswersAnAuditor(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	s.post("/console/settings/namespaces", fields("id", "prod", "name", "prod")).is(303)
	s.publish("public", "shop", "other.yml", "a: 1\n", "anna")
	s.publish("prod", "shop", "app.yml", "port: 1\npassword: Maple0815\n", "anna")
	k := config.Key{Namespace: "prod", Group: "shop", DataID: "app.yml"}
	s.publishAs("anna", config.PublishRequest{Key: k, Content: []byte("port: 2\npassword: Birch4711\n"), Note: config.Note{Comment: "=1+1"}})
	s.member(t, "alice", "prod:*:*", "rw")
	viewer := s.member(t, "vera", "prod:*:*", "v")
	s.saveSettings("prod", "approval", "1")
	proposeInProd(t, s, "app.yml", "port: 3\npassword: Birch4711\n", 0)
	s.post("/console/requests/request", fields("id", "1", "updates", "0", "do", "approve", "publish", "1")).is(303)
	edit := formValues(s.get("/console/config/edit?ns=prod&group=shop&dataId=app.yml"))
	edit.Set("content", "port: 3\npassword: ((hidden))\nretries: 5\n")
	s.post("/console/config/publish", s.post(reviewPath, edit).form("/console/config/publish", "do", "bypass", "comment", "outage")).is(303)

	today := s.clock.Now().UTC().Format(time.DateOnly)
	all := []string{
		"nacos|prod|app.yml|retries|outage|||outage", "alice|prod|app.yml|port||1|nacos|",
		"anna|prod|app.yml|port, password|'=1+1|||", "anna|prod|app.yml|||||",
	}
	for query, want := range map[string][]string{
		"all=1": all, "all=1&to=" + today: all, "ns=prod&q=key:password": all[2:], "ns=prod&q=user:alice": all[1:2],
		"ns=prod&q=Birch4711": nil, "ns=prod&to=2020-01-01": nil,
	} {
		got := viewer.exported(query, "author", "namespace", "file", "keys", "comment", "request", "approver", "emergency")
		if !slices.Equal(got, want) {
			t.Errorf("export of %s = %q, want %q", query, got, want)
		}
	}
	s.get(exportActivity+"all=1").is(200, "other.yml").hides("Maple0815", "Birch4711")
	s.get(exportActivity+"all=1&from=2020-01-01").is(200, "export.retention")
	viewer.get(exportActivity + "ns=public").is(403)
	viewer.get(exportActivity+"ns=prod&from=soon").is(400, "soon", "Export CSV")
	viewer.get(exportActivity+"ns=prod&kind=incident").is(400, "only changes")
}

func TestActivityExportHasAllRows(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	const files = 330 // more than a page compares, and than one batch
	for _, content := range []string{"n: off\n", "n: on\n"} {
		var changes []ops.Change
		for i := range files {
			k := config.Key{Namespace: "public", Group: "g", DataID: fmt.Sprintf("f%d.yml", i)}
			changes = append(changes, ops.Change{PublishRequest: config.PublishRequest{Key: k, Content: []byte(content)}})
		}
		if _, err := s.Ops().Configs.Apply(t.Context(), s.Ops().System(), changes, ops.Options{}, ""); err != nil {
			t.Fatal(err)
		}
	}
	for query, want := range map[string]int{"all=1": 2 * files, "all=1&q=value:on": files, "all=1&q=f17.yml": 2} {
		rows := s.exported(query, "file", "revision")
		if distinct := len(slices.Compact(slices.Sorted(slices.Values(rows)))); len(rows) != want || distinct != want {
			t.Errorf("export of %s has %d rows, %d of them distinct, want %d", query, len(rows), distinct, want)
		}
	}
}

func TestActivityExportSaysThatItIsIncomplete(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "a.yml", "a: 1\n", "anna")
	running, shutDown := context.WithCancel(t.Context())
	defer shutDown()
	var file []byte
	var readErr error
	download := func(r *page.Request) error {
		export, err := activityview.Export(r.Lasting())
		if err == nil {
			shutDown()
			file, readErr = io.ReadAll(export)
		}
		return err
	}
	app := fiber.New()
	deps := page.Deps{
		Ops: s.Ops(), Settings: settings.Default(), Clock: s.clock, Log: slog.New(s.log), Draining: running,
		ClientIP: func(c *fiber.Ctx) string { return c.IP() },
	}
	page.Register(app, deps, nil, &page.Section{Access: page.Members, Routes: func(r *page.Router) { r.Get(page.PathActivity, download) }})
	request := httptest.NewRequestWithContext(t.Context(), "GET", page.PathActivity, nil)
	request.Host = strings.TrimPrefix(s.url, "http://")
	request.Header.Set("Cookie", s.cookies())
	response, err := app.Test(request, -1)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	rows := strings.Split(strings.TrimSpace(string(file)), "\n")
	if readErr == nil || len(rows) != 3 || !strings.Contains(rows[2], "export.incomplete") {
		t.Errorf("export during a shutdown = %q with the error %v, want one change, a row export.incomplete and an error", rows, readErr)
	}
}
