package console_test

import (
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/web/console"
	"github.com/nacre-server/nacre/web/console/page"
)

// TestPagesHideSecrets reads every page as an administrator and as a user who may only view, and then edits the
// configuration without seeing its password.
func TestPagesHideSecrets(t *testing.T) {
	t.Parallel()
	race.SkipSequential(t)
	s := signedIn(t, servertest.With(withAuth))
	for _, id := range []string{"dev", "test"} {
		s.post("/console/settings/namespaces", fields("id", id, "name", id)).is(303)
	}
	s.post("/console/settings/users", fields("name", "vera", "password", password, "access-dev", "vw", "access-test", "rw")).is(303)
	vera := s.newBrowser(t)
	vera.tryLogin("vera", password).is(303)
	vera.csrf = vera.get("/console/account").csrfToken()

	const secret = "hunter2"
	k := config.Key{Namespace: "dev", Group: "shop", DataID: "app.yml"}
	publish := func(ns, password, port string) uint64 {
		return s.publish(ns, "shop", "app.yml", "db:\n  password: "+password+"\n  url: mysql://root:"+password+"@db/shop\n  port: "+port+"\n", admin)
	}
	first := publish("dev", secret+"-old", "1")
	second := publish("dev", secret, "2")
	publish("test", secret+"-test", "3")
	if _, err := s.Configs().Publish(t.Context(), journal.Actor{}, config.PublishRequest{Key: k, Content: []byte("db: {password: " + secret + "-canary}\n"), Gray: &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("10.0.0.1")}}); err != nil {
		t.Fatal(err)
	}
	name := fields("ns", "dev", "group", "shop", "dataId", "app.yml").Encode()
	version := func(revision uint64) string { return strconv.FormatUint(revision, 10) }
	paths := []string{
		"/console/configs?ns=dev&q=password", "/console/configs?ns=dev&q=" + secret, "/console/config/version?" + name + "&v=" + version(second),
		"/console/config/compare?" + name + "&from=" + version(first) + "&to=" + version(second), "/console/config/restore?" + name + "&v=" + version(first),
		"/console/configs/compare?ns=test&from=dev", "/console/configs/promote?from=dev&to=test", "/console/config/keys?" + name, "/console/config/raw?get=1&" + name, "/console/config/raw?gray=beta&" + name,
		page.PathEdit + "?gray=beta&" + name,
	}
	for _, r := range console.Register(fiber.New(), page.Deps{Settings: settings.Default()}) {
		if r.Method == http.MethodGet && !strings.ContainsAny(r.Path, ":*") && !strings.Contains(r.Path, "login") {
			paths = append(paths, r.Path+"?"+fields("ns", "dev", "from", "test", "group", "shop", "dataId", "app.yml", "name", "app", "v", version(second)).Encode())
		}
	}
	for _, path := range paths {
		for user, b := range map[string]*browser{"the administrator": s.browser, "vera": vera} {
			a := b.get(path)
			if strings.Contains(a.body, secret) && !strings.Contains(path, "q="+secret) {
				i := strings.Index(a.body, secret)
				t.Errorf("%s shows %s a secret: %s", path, user, a.body[max(0, i-200):i+50])
			}
			if it := s.Configs().Item(k); b == vera && (strings.Contains(a.body, it.Formal.MD5) || strings.Contains(a.body, it.Grays[0].MD5)) {
				t.Errorf("%s shows vera the MD5 of a content with a secret", path)
			}
		}
	}
	vera.get("/console/config?"+name).is(200, "password: ((hidden)) url: mysql://root:((hidden))@db/shop port: 2").hides("Reveal secrets")
	vera.get(paths[1]).is(200).hides("app.yml")
	vera.get(paths[3]).is(200, "-changed")

	t.Run("preview of an import", func(t *testing.T) {
		e := s.Configs().Item(k).Formal
		for content, says := range map[string]string{string(e.Content): "Conflicts 1", string(s.Configs().Secrets.HideEntry(e).Content): "Nothing to import"} {
			vera.follow(vera.upload("dev", zipOf(t, [2]string{"shop/app.yml", content})).is(303)).is(200, says).hides(secret)
		}
	})
	t.Run("edit", func(t *testing.T) {
		form := fields("ns", "dev", "group", "shop", "dataId", "app.yml", "type", "yaml", "base", version(second),
			"content", "db:\n  password: ((hidden))\n  url: mysql://root:((hidden))@db2/shop\n  port: 2\n")
		vera.post("/console/config/review", form).is(200, "db2").hides(secret)
		vera.post("/console/config/publish", form).is(303)
		if got := string(s.Configs().Item(k).Formal.Content); got != "db:\n  password: "+secret+"\n  url: mysql://root:"+secret+"@db2/shop\n  port: 2\n" {
			t.Errorf("published %s", got)
		}
		form.Set("base", version(s.Configs().Item(k).Formal.Revision))
		form.Set("content", "note: ((hidden))\n")
		vera.post("/console/config/review", form).is(400, "stands for a hidden value")
		vera.post("/console/config/publish", form).is(400, "stands for a hidden value")
	})
	t.Run("copy to another namespace", func(t *testing.T) {
		form := fields("ns", "dev", "row", "ns=dev&group=shop&dataId=app.yml", "target", "test")
		vera.preview("/console/configs/clone", form).hides(secret)
		form["take"] = form["seen"]
		vera.post("/console/configs/clone", form).is(303)
		if got := string(s.Configs().Item(config.Key{Namespace: "test", Group: "shop", DataID: "app.yml"}).Formal.Content); strings.Contains(got, secret+"\n") {
			t.Errorf("a copy has the secret: %s", got)
		}
	})
	t.Run("reveal", func(t *testing.T) {
		vera.post("/console/config/reveal?"+name, nil).is(403)
		vera.post(page.PathEdit+"/reveal?"+name, nil).is(403)
		s.get("/console/config?"+name).is(200, "Reveal secrets")
		vera.post("/console/config/reveal?"+name, fields("secret", "db.password")).is(403)
		one := s.post("/console/config/reveal?"+name, fields("secret", "db.password")).is(200, "password: "+secret, "((hidden))", "Reveal secrets")
		one.hides("root:" + secret) // the password in the URL was not asked for
		s.post("/console/config/reveal?of=version&v="+version(first)+"&"+name, fields("secret", "db[7].password")).is(200, secret+"-old", "((hidden))")
		s.post("/console/config/reveal?"+name, nil).is(200, "password: "+secret)
		s.post("/console/config/reveal?of=version&v="+version(first)+"&"+name, nil).is(200, secret+"-old")
		edit := s.post(page.PathEdit+"/reveal?"+name, nil).is(200, "password: "+secret)
		if strings.Contains(edit.body, "((hidden") {
			t.Error("the editor still has placeholders")
		}
		// The review page masks unchanged secrets, even after the editor has revealed them.
		content := string(s.Configs().Item(k).Formal.Content)
		s.post("/console/config/review", fields("ns", "dev", "group", "shop", "dataId", "app.yml", "type", "yaml", "base", version(s.Configs().Item(k).Formal.Revision),
			"content", strings.Replace(content, "port: 2", "port: 5", 1))).is(200, "port: 5").hides(secret)
		s.get("/console/config?"+name).is(200, "((hidden))").hides(secret)
		s.get("/console/transfer/export?ns=dev").is(200)
		s.get("/console/activity/audit?action=config.export").is(200, "Exported configurations", "app.yml")
		s.get("/console/activity/audit?action=config.reveal").is(200, "Revealed secrets", "app.yml", "Denied")
	})
}
