package console_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/web/console/page"
)

func TestChangesKeepSecrets(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	for _, id := range []string{"dev", "test"} {
		s.post("/console/settings/namespaces", fields("id", id, "name", id)).is(303)
	}
	s.post("/console/settings/users", fields("name", "vera", "password", password, "access-dev", "vw", "access-test", "rw")).is(303)
	vera := s.newBrowser(t)
	vera.tryLogin("vera", password).is(303)
	vera.csrf = vera.get("/console/account").csrfToken()
	key := func(dataID string) config.Key { return config.Key{Namespace: "dev", Group: "g", DataID: dataID} }
	edit := func(dataID string, base uint64, content string, more ...string) url.Values {
		return fields(append(more, "ns", "dev", "group", "g", "dataId", dataID, "type", "yaml", "base", revision(base), "content", content)...)
	}
	startCanary := func(dataID, content string) {
		s.publishAs("", config.PublishRequest{Key: key(dataID), Content: []byte(content), Gray: &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("10.0.0.1")}})
	}

	t.Run("replace", func(t *testing.T) {
		const path = "/console/configs/replace"
		s.describe("dev", "g", "r.properties", "lang=en\na.password=Tulip-1\nb.password=Tulip-2\n", "properties", "")
		form := fields("ns", "dev", "row", rowOf("dev", "g", "r.properties"), "search", "=", "with", "b.")
		for _, find := range []string{"hidden", "=((", "))\nb", "\x7f", "Tulip"} {
			form.Set("find", find)
			s.post(path, form).is(200, "isn't written there: line 1, line 2, line 3", "Hidden values are not searched")
		}
		form.Set("find", "a.")
		if s.preview(path, form).is(200, "would move the hidden value"); len(form["take"]) > 0 {
			t.Error("the page offers to give a secret to another key")
		}
		form.Set("find", "en")
		form.Set("with", "zh")
		vera.preview(path, form).is(200, "1 match")
		vera.post(path, form).is(303)
		if got := s.content(key("r.properties")); got != "lang=zh\na.password=Tulip-1\nb.password=Tulip-2\n" {
			t.Errorf("published %q", got)
		}
	})
	t.Run("a right guess looks like a wrong one", func(t *testing.T) {
		base := s.publish("dev", "g", "g.yml", "password: Tulip-1\n", "")
		promotion := pageOf(page.PathPromote, fields("ns", "dev", "from", "test", "to", "dev", "file", rowOf("test", "g", "g.yml")))
		s.publish("test", "g", "g.yml", "password: Tulip-0\n", "")
		vera.get("/console/configs/compare?ns=dev&from=test&to=dev&q=g.yml").is(200).hides("password")
		vera.get(promotion).is(200, "Hidden values are not compared")
		for _, guess := range []string{"password: Tulip-1\n", "password: Tulip-2\n"} {
			s.publish("test", "g", "g.yml", guess, "")
			vera.post("/console/config/review", edit("g.yml", base, guess)).is(200, "-changed")
			vera.get("/console/configs/drafts?ns=dev").is(200, "-changed").hides("Tulip")
			vera.get("/console/configs/compare?ns=dev&from=test&to=dev&q=g.yml").is(200, "password").hides("Tulip")
			vera.get(promotion).is(200, "The source changed this secret").hides("Tulip")
			vera.post(page.PathClone, fields("ns", "test", "row", rowOf("test", "g", "g.yml"), "target", "dev")).is(200, "Will be overwritten")
			sent := vera.upload("dev", zipOf(t, [2]string{"g/g.yml", guess})).is(303)
			vera.follow(sent).is(200, "Conflicts 1")
			vera.get(sent.Header.Get("Location")+"&row=0").is(200, "-changed")
			startCanary("g.yml", guess)
			vera.get(page.ConfigURL(key("g.yml"), page.TabContent)).is(200, "Hidden values are not compared").hides("-changed")
		}
	})
	t.Run("a canary from the editor has the secrets of the configuration", func(t *testing.T) {
		base := s.publish("dev", "g", "c.yml", "password: Tulip-1\nport: 1\n", "")
		startCanary("c.yml", "password: Tulip-2\n")
		latest := s.Configs().Item(key("c.yml")).Grays[0].Revision
		vera.post("/console/config/publish", edit("c.yml", base, "password: ((hidden))\nport: 2\n", "for", "some", "by", "ip", "others", "10.0.0.2", "canary", revision(latest))).is(303)
		if got := string(s.Configs().Item(key("c.yml")).Gray(canary.GrayBeta).Content); got != "password: Tulip-1\nport: 2\n" {
			t.Errorf("the canary is %q", got)
		}
	})
	t.Run("a merge keeps a rotated secret and the tag secret", func(t *testing.T) {
		base := s.publish("dev", "g", "m.yml", "password: Tulip-1\na: 1\nport: 1\n", "")
		s.publish("dev", "g", "m.yml", "password: Tulip-2\na: 1\nport: 1\n", "")
		revealed := edit("m.yml", base, "password: Tulip-1\na: 1\nport: 2\n", "tags", "mine")
		if a := s.post("/console/config/review", revealed).is(409, "The newer version has changed a hidden value", "port: 2"); strings.Contains(a.body, "Tulip") {
			t.Error("the conflict page has a secret")
		}
		s.describe("dev", "g", "m.yml", "password: Tulip-2\na: 1\nport: 1\n", "yaml", "", config.TagSecret)
		if a := s.post("/console/config/review", revealed).is(409); !strings.Contains(a.body, "secret,mine") {
			t.Error("the merge dropped the tag secret")
		}
	})
	t.Run("passwords in lists", func(t *testing.T) {
		item := func(name, port, password string) string {
			return "- name: " + name + "\n  port: " + port + "\n  password: " + password + "\n"
		}
		k, a, b, c := key("l.yml"), item("a", "1", "Tulip-1"), item("b", "2", "Tulip-2"), item("c", "3", "Tulip-3")
		name := keyOf(k).Encode()
		typed := func(editor answer, old, with string) url.Values {
			form := editor.form(reviewPath)
			form.Set("content", strings.Replace(form.Get("content"), old, with, 1))
			return form
		}
		finish := func(user *browser, review answer, want string) {
			t.Helper()
			user.post(publishPath, review.is(200).hides("Tulip", "-changed").form(publishPath)).is(303)
			if got := s.content(k); got != want {
				t.Errorf("published %q, want %q", got, want)
			}
		}
		for user, open := range map[*browser]func() answer{
			vera:      func() answer { return vera.get(page.PathEdit + "?" + name) },
			s.browser: func() answer { return s.post(page.PathEdit+"/reveal?"+name, nil) },
		} {
			s.publish("dev", "g", "l.yml", a+b+c, "")
			finish(user, user.post(reviewPath, typed(open(), "port: 2", "port: 4")), a+item("b", "4", "Tulip-2")+c)

			form := typed(open(), "port: 1", "port: 5")
			user.post("/console/draft", form).is(200)
			s.publish("dev", "g", "l.yml", a+item("b", "4", "Tulip-2")+item("c", "3", "Tulip-9"), "")
			merged := user.post(reviewPath, user.get(page.PathEdit+"?"+name).form(reviewPath)).is(409).hides("<<<<<<<", "Tulip")
			finish(user, user.post(reviewPath, merged.form(reviewPath)), item("a", "5", "Tulip-1")+item("b", "4", "Tulip-2")+item("c", "3", "Tulip-9"))
		}

		s.publish("dev", "g", "l.yml", item("a", "6", "Tulip-1")+b, "")
		s.publish("test", "g", "l.yml", item("a", "6", "Maple-1")+item("b", "2", "Maple-2"), "")
		row := rowOf("dev", "g", "l.yml")
		form := fields("ns", "dev", "row", row, "search", "port", "find", "port: 2", "with", "port: 7")
		vera.preview("/console/configs/replace", form).is(200, "1 match")
		vera.post("/console/configs/replace", form).is(303)
		form = fields("ns", "dev", "row", row, "target", "test")
		vera.preview(page.PathClone, form).hides("Tulip", "Maple", "-changed")
		form["take"] = form["seen"]
		vera.post(page.PathClone, form).is(303)
		if got := string(s.entry("test", "g", "l.yml").Content); got != item("a", "6", "Maple-1")+item("b", "7", "Maple-2") {
			t.Errorf("the copy is %q", got)
		}
	})
	t.Run("a draft with revealed secrets needs another reveal", func(t *testing.T) {
		s.describe("dev", "g", "d.yml", "word: Tulip-1\n", "yaml", "", config.TagSecret)
		name := keyOf(key("d.yml")).Encode()
		s.post("/console/draft", edit("d.yml", s.entry("dev", "g", "d.yml").Revision, "word: Tulip-1\nport: 1\n", "tags", "secret")).is(200)
		for _, path := range []string{page.PathEdit + "?" + name, "/console/configs/drafts?ns=dev"} {
			if strings.Contains(s.get(path).is(200).body, "Tulip") {
				t.Errorf("%s has a secret", path)
			}
		}
		s.post(page.PathEdit+"/reveal?"+name, nil).is(200, "word: Tulip-1 port: 1")
	})
	t.Run("removing the tag secret shows a warning", func(t *testing.T) {
		s.describe("dev", "g", "t.yml", "a: 1\n", "yaml", "", config.TagSecret)
		form := fields("ns", "dev", "row", rowOf("dev", "g", "t.yml"), "remove", "secret")
		vera.post("/console/configs/tag", form).is(200, "can only be removed").hides("Comment")
		s.preview("/console/configs/tag", form)
		if a := s.follow(s.post("/console/configs/tag", form)); !strings.Contains(a.body, "Warning: t.yml no longer has the tag secret") {
			t.Error("the next page has no warning")
		}
	})
	t.Run("a deletion keeps to its preview", func(t *testing.T) {
		s.publish("dev", "g", "x", "1", "")
		form := url.Values{"ns": {"dev"}, "row": {rowOf("dev", "g", "x"), rowOf("dev", "g", "y")}}
		_, seen, _ := strings.Cut(s.post("/console/configs/delete", form).is(200).body, "/delete?seen=")
		s.publish("dev", "g", "y", "1", "")
		form.Set("typed", "2")
		s.post("/console/configs/delete?seen="+seen[:strings.IndexByte(seen, '"')], form).is(409, "changed in the meantime")
	})
}

func TestEditorMarksCopiedPlaceholderAndRevealsTheOthers(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	const block = "main:\n  password: ((hidden))\n"
	const copied = block + "副本: {password: ((hidden))}\n"
	const marked = `"line":3,"column":16,"endColumn":26,"severity":"error"`
	base := s.publish("public", "DEFAULT_GROUP", "db.yml", "main:\n  password: Tulip-1\n", "")
	query := keyQuery("db.yml", "base", revision(base))
	send := func(path, content string) answer { return s.post(path, fields("type", "yaml", "content", content)) }

	send("/console/check"+query, block).is(200, `"problems":[]`)
	send("/console/check"+query, copied).is(200, marked).hides("Tulip", `"line":2`)
	send("/console/check"+query, " ").is(200, "must not be empty")
	send("/console/check"+keyQuery("new.yml"), block).is(200, "Type the value here")
	send(reviewPath+query, copied).is(400, "1 problem", "Line 3, column 16", "Reveal secrets").hides("Tulip")
	send(editPath+"/reveal"+query, copied).is(200, "password: Tulip-1", "{password: ((hidden))}")

	s.post("/console/settings/users", fields("name", "vera", "password", password, "access-public", "vw")).is(303)
	vera := s.newBrowser(t)
	vera.tryLogin("vera", password).is(303)
	vera.csrf = vera.get("/console/account").csrfToken()
	vera.post("/console/check"+query, fields("type", "yaml", "content", copied)).is(200, marked)
	vera.post(editPath+"/reveal"+query, fields("type", "yaml", "content", copied)).is(403).hides("Tulip")

	// The review will merge a colleague's removal of the secret, so the placeholder is no problem.
	s.publish("public", "DEFAULT_GROUP", "db.yml", "main: {}\n", "bob")
	send("/console/check"+query, copied).is(200, marked).hides(`"line":2`)
}

func TestCopyWithHiddenValuesOpensInEditor(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.publish("dev", "shop", "db.yml", "host: db-1\npassword: Tulip-7\n", "alice")
	editor := s.member(t, "masked", "dev:*:*", "vw")
	copied := editor.post("/console/configs/clone?refresh=1", fields("ns", "dev", "row", rowOf("dev", "shop", "db.yml"), "target", "dev"))
	form := editor.follow(copied).is(200, "New configuration", "host: db-1", "((hidden))").hides("Tulip").form(reviewPath)
	editor.postParts(reviewPath, form, nil).is(400)
	form.Set("content", "host: db-1\npassword: Daisy-8\n")
	editor.postParts(publishPath, editor.postParts(reviewPath, form, nil).form(publishPath), nil).is(303)
	s.get("/console/config?ns=dev&group=shop&dataId=db-copy.yml").is(200, "host: db-1")
}

func TestChangedValueShowsNoPartOfASecret(t *testing.T) {
	t.Parallel()
	s := teams(t)
	const address = "url: jdbc:mysql://db-1.prod.internal:3306/orders?useSSL=%s&password=%s\napi-token: %s\n"
	token := strings.Repeat("Tulip7", 12)
	before := s.publish("dev", "shop", "db.yml", fmt.Sprintf(address, "true", "Tulip-old", token+"a"), "alice")
	after := s.publish("dev", "shop", "db.yml", fmt.Sprintf(address, "false", "Tulip-new", token+"b"), "alice")
	const key = "?ns=dev&group=shop&dataId=db.yml"
	version := fmt.Sprint("/console/config/version", key, "&v=", after)
	for _, b := range []*browser{s.browser, s.member(t, "viewer", "dev:*:*", "v")} {
		for _, path := range []string{"/console/config/history" + key, "/console/activity?ns=dev", version, version + "&part=1", fmt.Sprint("/console/config/compare", key, "&from=", before)} {
			if a := b.get(path).is(200, "useSSL= true → false"); strings.Contains(a.raw, "Tulip") {
				t.Errorf("%s shows a part of a secret", path)
			}
		}
	}
}
