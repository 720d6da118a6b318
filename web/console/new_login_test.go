package console_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/domain/config"
)

const pathNamespaces = "/console/settings/namespaces"

// otherAdmin returns the browser of a new administrator.
func (s *site) otherAdmin(t *testing.T) *browser {
	t.Helper()
	s.post("/console/settings/users", fields("name", "bob", "password", password, "roles", "ROLE_ADMIN")).is(303)
	b := s.newBrowser(t)
	b.tryLogin("bob", password).is(303)
	b.get("/console/settings/users").is(200)
	return b
}

func TestFormOutlivesItsSessionAndARestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := signedIn(t, servertest.InDir(dir))
	k := config.Key{Namespace: "public", Group: "g", DataID: "a.txt"}
	revision := s.publish(k.Namespace, k.Group, k.DataID, "old", admin)
	form := keyOf(k, "content", "typed text", "type", "text", "base", fmt.Sprint(revision), "csrf", s.csrf)
	s.post("/console/logout", nil).is(303)
	refusal := s.postParts("/console/config/publish", form, nil, "Origin", s.url).is(401, "session has expired", "reload this page")
	if strings.Contains(refusal.raw, "typed text") {
		t.Error("a page without a session has the input")
	}
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}

	s = signedIn(t, servertest.InDir(dir))
	s.postParts("/console/config/publish", form, nil, "Origin", s.url).is(303)
	if got := string(s.Configs().Item(k).Formal.Content); got != "typed text" {
		t.Errorf("published is %q", got)
	}
}

func TestInputStaysWithItsUser(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	bob := s.otherAdmin(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a.txt"}
	form := keyOf(k, "content", "typed text", "type", "text", "csrf", s.csrf)
	review := s.post("/console/config/review", form, "Accept", "text/html,application/xhtml+xml").is(200, "typed text").Request.URL.RequestURI()

	s.post("/console/logout", nil).is(303)
	bob.post("/console/config/publish", form, "Origin", s.url).is(401, "another user").hides("typed text")
	bob.get(review).hides("typed text")
	if s.Configs().Item(k) != nil {
		t.Error("the text was published in another name")
	}

	again := s.newBrowser(t)
	again.login()
	again.get(review).is(200, "typed text")
}

func TestOpenPagesLearnTheCurrentToken(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	token := func() string { return s.get("/console/standing").is(200).Header.Get("Nacre-Form-Token") }
	if got := token(); got != "none" {
		t.Errorf("a stranger gets %q", got)
	}
	s.login()
	s.post(pathNamespaces, fields("id", "made", "name", "made", "csrf", token())).is(303)
}

func TestStrangersGetSmallAnswers(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	large := strings.Repeat(`"`, 4<<20)
	for name, tc := range map[string]struct {
		path string
		form url.Values
	}{
		"a form": {pathNamespaces, fields("csrf", "x.y", "content", large)},
		"a name": {"/console/login", fields("username", large, "password", "x")},
		"a way":  {"/console/login", fields("username", "x", "password", "x", "back", "/console/"+large)},
	} {
		tc.form.Set("entry", s.get("/console/login").entryToken())
		if a := s.post(tc.path, tc.form).is(401); len(a.body) > 64<<10 {
			t.Errorf("%s of a stranger makes %d bytes", name, len(a.body))
		}
	}
}
