package console_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/console/page"
)

const pathSetKey = "/console/configs/set-key"

func searched(search string, keys ...config.Key) url.Values {
	form := fields("ns", keys[0].Namespace, "back", page.ListURL(keys[0].Namespace, search, false))
	for _, k := range keys {
		form.Add("row", page.RowID(k))
	}
	return form
}

func (s *site) wantContent(t *testing.T, k config.Key, want string) {
	t.Helper()
	if got := s.content(k); got != want {
		t.Errorf("%s is %q, want %q", k, got, want)
	}
}

// says fails the test unless the message about the last action has this text.
func (a answer) says(message string) answer {
	a.t.Helper()
	if _, toast, _ := strings.Cut(a.body, `id="toasts"`); !strings.Contains(text("<"+toast), message) {
		a.t.Errorf("%s doesn't say %q: %.300s", a.Request.URL, message, text("<"+toast))
	}
	return a
}

func TestHiddenKeyIsSetInSelectedFilesWithOneUndo(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	contents := [][2]string{
		{"a.yml", "db:\r\n  password: %s # rotated monthly\r\n  token: Keep-1\r\n"},
		{"b.properties", "db.password=%s\n"},
		{"c.json", `{"db": {"password": "%s"}}`},
	}
	var keys []config.Key
	for _, c := range contents {
		s.publish("public", "g", c[0], fmt.Sprintf(c[1], "Old-1"), "ann")
		keys = append(keys, config.Key{Namespace: "public", Group: "g", DataID: c[0]})
	}
	other := config.Key{Namespace: "public", Group: "g", DataID: "d.yml"}
	s.publish("public", "g", other.DataID, "port: 1\n", "ann")
	s.get(page.ListURL("public", "key:password", false)).is(200, "Set key in all 3")

	review := s.post(pathSetKey, searched("key:password", append(keys, other)...)).is(200, "Current value: hidden", "Key not set").hides("Old-1")
	s.post(pathSetKey, review.form(pathSetKey)).is(400, "Enter a key and its new value")
	form := review.form(pathSetKey, "value", "New-2")
	s.post(pathSetKey+"?refresh=1", form).is(200, "db.password Secret changed").hides("Old-1", "Keep-1")
	done := s.follow(s.post(pathSetKey, form)).says("Set db.password in 3 configurations.")
	for i, c := range contents {
		s.wantContent(t, keys[i], fmt.Sprintf(c[1], "New-2"))
	}
	s.wantContent(t, other, "port: 1\n")
	s.post(pathSetKey, form).is(409, "Nothing was published")

	undo := s.follow(s.post(page.PathChangeSet, done.form(page.PathChangeSet)))
	s.post(page.PathUndo, formValues(undo)).is(303)
	for i, c := range contents {
		s.wantContent(t, keys[i], fmt.Sprintf(c[1], "Old-1"))
	}

	s.post(pathSetKey+"?refresh=1", review.form(pathSetKey, "value", "1", "key", "db")).is(200, "section")
	s.post(pathSetKey+"?refresh=1", review.form(pathSetKey, "value", "1", "add", "1")).is(200, "Keys 1 added")
}

func TestEachTargetKeepsItsApprovalAndRules(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	var keys []config.Key
	for i := range 50 {
		ns := fmt.Sprintf("n%02d", i)
		s.post(page.PathNamespaces, fields("id", ns, "name", ns)).is(303)
		s.publish(ns, "g", "app.yml", "host: "+ns+"\nretries: 3\n", "ann")
		keys = append(keys, config.Key{Namespace: ns, Group: "g", DataID: "app.yml"})
	}
	s.publish("n01", "g", "app.yml", "retries:\n  most: 3\n", "ann")
	s.saveSettings("n02", "approval", "1").is(303)

	form := searched("", keys...)
	form.Set("key", "retries")
	form.Set("value", "5")
	review := s.post(pathSetKey, form).is(200, "Same change in 49 configurations", "n02 Needs approval", "Publish and request")
	if n := strings.Count(review.body, `class="key-changes"`); n != 1 {
		t.Errorf("the edit is shown %d times", n)
	}
	result := s.follow(s.post(pathSetKey, review.form(pathSetKey)))
	result.is(200, "48 published · 1 requested · 1 refused", "n01 Refused", "n02 Requested app.yml Request 1", "n49 Published", "Undo published changes")
	s.wantContent(t, keys[2], "host: n02\nretries: 3\n")
	s.wantContent(t, keys[49], "host: n49\nretries: 5\n")
	s.follow(s.get("/console/configs/result?id=unknown")).says("expired")
}
