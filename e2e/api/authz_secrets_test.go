package api

import (
	"archive/zip"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

// TestViewersGetNoSecrets sends the requests in devRequests as a user with view and write permission, and then
// edits the content that this user receives.
func TestViewersGetNoSecrets(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	seedMarkedData(t, s)
	ctx, by := t.Context(), auth.Actor{User: "nacos"}
	for user, action := range map[string]string{"viewer": auth.ViewWrite, "deployer": auth.Write} {
		if err := s.Users().Accounts.AddUser(ctx, by, user, password, user+"s"); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Users().Accounts.Permit(ctx, by, false, auth.Permission{Role: user + "s", Resource: "dev:*:*", Action: action}); err != nil {
			t.Fatal(err)
		}
	}
	const hidden = "hunter2"
	k := config.Key{Namespace: "dev", Group: "g", DataID: "a"}
	var digests []string // hashes that would help to guess the secret
	for _, note := range []string{"first", "marked"} {
		d := config.PublishRequest{Key: k, Content: []byte("db:\n  password: " + hidden + "\n  port: 1\nnote: " + note + "\n"), Attributes: config.Attributes{Type: "yaml"}}
		if _, err := s.Configs().Publish(ctx, journal.Actor{}, d); err != nil {
			t.Fatal(err)
		}
		digests = append(digests, config.MD5(d.Content))
	}
	rows, err := s.Configs().Queries.History(ctx, k, "", 1, 9)
	if err != nil || len(rows.Items) == 0 {
		t.Fatal(rows, err)
	}
	e := s.Configs().Item(k).Formal
	fill := strings.NewReplacer("NID", wireID(rows.Items[0].NID), "ID", wireID(e.ID), "REV", wireID(int64(e.Revision)))
	get := func(target string) (int, string) {
		status, body := send(t, s, loginOf("viewer"), http.MethodGet, target, "")
		if z, err := zip.NewReader(strings.NewReader(body), int64(len(body))); err == nil {
			for _, f := range z.File {
				in, err := f.Open()
				if err != nil {
					t.Fatal(err)
				}
				content, _ := io.ReadAll(in)
				body += string(content)
			}
		}
		if strings.Contains(body, hidden) {
			t.Errorf("%s shows a secret: %d %.500s", target, status, body)
		}
		for _, md5 := range digests {
			if strings.Contains(body, md5) {
				t.Errorf("%s shows the MD5 of a content with a secret: %d %.500s", target, status, body)
			}
		}
		return status, body
	}
	for _, one := range devRequests {
		method, target, _ := strings.Cut(fill.Replace(one.request), " ")
		if one.writes || method != http.MethodGet || strings.HasSuffix(target, "=SET") { // this test creates no change set
			continue
		}
		status, body := get(target)
		shows := one.shows
		if target == "/nacre/v1/history/"+wireID(rows.Items[0].NID) {
			shows = "((hidden))"
		}
		if strings.HasPrefix(target, "/nacre/") && (status != http.StatusOK || !strings.Contains(body, shows)) {
			t.Errorf("%s answers %d %.300s", target, status, body)
		}
	}
	for target, want := range map[string]string{
		"/nacos/v1/cs/configs?dataId=a&group=g&tenant=dev":              "the permission v hides secrets",
		"/nacre/v1/config?namespace=dev&group=g&dataId=a":               "((hidden))",
		"/nacre/v1/version?namespace=dev&group=g&dataId=a&revision=REV": "((hidden))",
		"/nacre/v1/export?namespace=dev":                                "((hidden))",
		"/nacre/v1/search?q=port":                                       `"total":1`,
		"/nacre/v1/search?q=hunter":                                     `"total":0`,
		"/nacre/v1/search?q=value:hunter":                               `"total":0`,
		"/nacre/v1/search?q=port%20-hunter2":                            `"total":1`,
		"/nacre/v1/configs?namespace=dev&content=hunter":                `"total":0`,
	} {
		if _, body := get(fill.Replace(target)); !strings.Contains(body, want) {
			t.Errorf("%s does not show %q: %.500s", target, want, body)
		}
	}

	_, body := get("/nacre/v1/config?namespace=dev&group=g&dataId=a")
	var shown struct{ MD5 string }
	if err := json.Unmarshal([]byte(body), &shown); err != nil || len(shown.MD5) != 32 {
		t.Errorf("%v: the checksum is %q", err, shown.MD5)
	}
	for _, one := range []struct {
		user, md5, state string
	}{{"viewer", config.MD5(s.Configs().Secrets.HideEntry(e).Content), "same"}, {"viewer", e.MD5, "conflict"}, {"deployer", e.MD5, "conflict"}} {
		plan := fmt.Sprintf(`{"configs":[{"group":"g","dataId":"a","md5":%q,"size":1}]}`, one.md5)
		if _, answer := send(t, s, loginOf(one.user), http.MethodPost, "/nacre/v1/imports/plan?namespace=dev", plan); !strings.Contains(answer, `"state":"`+one.state+`"`) || one.user == "viewer" && strings.Contains(answer, e.MD5) {
			t.Errorf("a plan of %s is answered with %s, not %s", one.user, answer, one.state)
		}
	}
	for _, one := range []struct {
		user, md5, result string
	}{{"viewer", e.MD5, `"refused":1`}, {"viewer", "", `"updated":1`}, {"deployer", e.MD5, `"refused":1`}} {
		if _, err := s.Configs().Publish(ctx, journal.Actor{}, config.PublishRequest{Key: k, Content: e.Content, Keep: config.AllFields}); err != nil {
			t.Fatal(err)
		}
		if one.md5 == "" { // the checksum changes with each revision
			_, body := get("/nacre/v1/config?namespace=dev&group=g&dataId=a")
			if err := json.Unmarshal([]byte(body), &shown); err != nil {
				t.Fatal(err)
			}
			one.md5 = shown.MD5
		}
		item := fmt.Sprintf(`{"configs":[{"group":"g","dataId":"a","content":"db:\n  password: ((hidden))\n","type":"yaml","ifMd5":%q}]}`, one.md5)
		if _, answer := send(t, s, loginOf(one.user), http.MethodPost, "/nacre/v1/imports?namespace=dev&policy=overwrite", item); !strings.Contains(answer, one.result) {
			t.Errorf("an import of %s with a condition is answered with %s, not %s", one.user, answer, one.result)
		}
	}
	if _, err := s.Configs().Publish(ctx, journal.Actor{}, config.PublishRequest{Key: k, Content: e.Content, Keep: config.AllFields}); err != nil {
		t.Fatal(err)
	}
	guess := fmt.Sprintf(`{"configs":[{"group":"g","dataId":"a","content":%q,"type":"yaml"}]}`, e.Content)
	if _, answer := send(t, s, loginOf("viewer"), http.MethodPost, "/nacre/v1/imports?namespace=dev&policy=skip", guess); !strings.Contains(answer, `"skipped":1`) {
		t.Errorf("an import with the right guess is answered with %s", answer)
	}

	put := func(content string) (int, string) {
		body, _ := json.Marshal(map[string]string{"content": content, "type": "yaml"})
		return send(t, s, loginOf("viewer"), http.MethodPut, "/nacre/v1/config?namespace=dev&group=g&dataId=a", string(body))
	}
	now := func() string { return string(s.Configs().Item(k).Formal.Content) }
	if status, body := put("db:\n  password: ((hidden))\n  port: 2\n"); status != http.StatusOK || now() != "db:\n  password: hunter2\n  port: 2\n" {
		t.Errorf("after an edit with a placeholder: %d %s: %s", status, body, now())
	}
	for _, content := range []string{"note: ((hidden))\n", "mail:\n  password: ((hidden))\n", "# ((hidden))\ndb: 1\n", "db:\n  password: ((hidden-2))\n", "db: {password: x((hidden))}\n"} {
		if status, body := put(content); status != http.StatusBadRequest || !strings.Contains(body, "stands for a hidden value") {
			t.Errorf("%q is answered with %d %s", content, status, body)
		}
	}
	form := url.Values{"tenant": {"dev"}, "group": {"g"}, "dataId": {"new"}, "content": {"password: ((hidden))"}}
	if status, body := send(t, s, loginOf("viewer"), http.MethodPost, "/nacos/v1/cs/configs", form.Encode()); status != http.StatusBadRequest || s.Configs().Item(config.Key{Namespace: "dev", Group: "g", DataID: "new"}) != nil {
		t.Errorf("a placeholder without a value is answered with %d %s", status, body)
	}
	whole := config.Key{Namespace: "dev", Group: "g", DataID: "whole"}
	if _, err := s.Configs().Publish(ctx, journal.Actor{}, config.PublishRequest{Key: whole, Content: []byte(hidden), Attributes: config.Attributes{Tags: []string{"Secret"}}}); err != nil {
		t.Fatal(err)
	}
	const path = "/nacre/v1/config?namespace=dev&group=g&dataId=whole"
	if _, body := get(path); !strings.Contains(body, `"content":"((hidden))"`) {
		t.Errorf("a secret configuration is shown as %s", body)
	}
	for body, want := range map[string]int{`{"content":"((hidden))","desc":"x"}`: 200, `{"content":"((hidden))","tags":[]}`: 400, `{"content":"a ((hidden))"}`: 400} {
		if status, answer := send(t, s, loginOf("viewer"), http.MethodPut, path, body); status != want || string(s.Configs().Item(whole).Formal.Content) != hidden {
			t.Errorf("%s is answered with %d %s", body, status, answer)
		}
	}
	// Removing the tag would expose the versions published before it was added.
	former := config.Key{Namespace: "dev", Group: "g", DataID: "former"}
	first, err := s.Configs().Publish(ctx, journal.Actor{}, config.PublishRequest{Key: former, Content: []byte(hidden)})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Configs().Publish(ctx, journal.Actor{}, config.PublishRequest{Key: former, Content: []byte("x"), Attributes: config.Attributes{Tags: []string{"secret"}}}); err != nil {
		t.Fatal(err)
	}
	const own, nacos = "namespace=dev&group=g&dataId=former", "tenant=dev&group=g&dataId=former"
	for _, one := range []struct {
		method, target, body string
		status               int
	}{
		{"PUT", "/nacre/v1/config?" + own, `{"content":"new","tags":[]}`, 400},
		{"POST", "/nacre/v1/restore?" + own + "&revision=" + wireID(int64(first.Revision)), "", 200}, // keeps the tag
		{"POST", "/nacos/v1/cs/configs", nacos + "&content=new&config_tags=a", 200},
		{"POST", "/nacos/v1/cs/configs", nacos + "&content=new", 200},
		{"DELETE", "/nacos/v1/cs/configs?" + nacos, "", 200},
		{"PUT", "/nacre/v1/config?" + own, `{"content":"new","tags":[]}`, 400},
		{"POST", "/nacos/v1/cs/configs", nacos + "&content=new", 200},
	} {
		if status, answer := send(t, s, loginOf("viewer"), one.method, one.target, one.body); status != one.status {
			t.Errorf("%s %s %s is answered with %d %s", one.method, one.target, one.body, status, answer)
		}
	}
	if !s.Configs().Secrets.IsSecret(former) {
		t.Error("a configuration is no longer secret after it was deleted and created again")
	}
	get("/nacre/v1/version?" + own + "&revision=" + wireID(int64(first.Revision)))
	// The history of a deleted configuration also hides the content of its canaries, although canaries have no
	// tags.
	canary := config.PublishRequest{Key: whole, Content: []byte(hidden + " canary"), Gray: &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("10.0.0.1")}}
	if _, err := s.Configs().Publish(ctx, journal.Actor{}, canary); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Configs().Remove(ctx, journal.Actor{}, whole, "", config.Note{}); err != nil {
		t.Fatal(err)
	}
	gone, err := s.Configs().Queries.History(ctx, whole, "", 1, 9)
	if err != nil || len(gone.Items) < 4 {
		t.Fatal(gone, err)
	}
	for _, h := range gone.Items {
		if _, body := get("/nacre/v1/history/" + wireID(h.NID)); !strings.Contains(body, `"content":"((hidden))"`) {
			t.Errorf("the history of a deleted secret configuration shows %s", body)
		}
	}
	items := `{"configs":[{"group":"g","dataId":"a","content":%q,"type":"yaml"},{"group":"g","dataId":"b","content":"password: ((hidden))"},{"group":"g","dataId":"c","content":"x"}]}`
	_, body = send(t, s, loginOf("viewer"), http.MethodPost, "/nacre/v1/imports?namespace=dev&policy=overwrite", fmt.Sprintf(items, "db:\n  password: ((hidden))\n  port: 3\n"))
	if !strings.Contains(body, `"updated":1`) || !strings.Contains(body, `"refused":1`) || !strings.Contains(body, `"created":1`) || now() != "db:\n  password: hunter2\n  port: 3\n" {
		t.Errorf("the import is answered with %s: %s", body, now())
	}
}
