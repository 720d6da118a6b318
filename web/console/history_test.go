package console_test

import (
	"fmt"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

// keyOf returns the query or form parameters that identify a configuration.
func keyOf(k config.Key, more ...string) url.Values {
	q := url.Values{"ns": {k.Namespace}, "group": {k.Group}, "dataId": {k.DataID}}
	for i := 0; i+1 < len(more); i += 2 {
		q.Set(more[i], more[i+1])
	}
	return q
}

func (s *site) content(k config.Key) string {
	if it := s.Configs().Item(k); it != nil && it.Formal != nil {
		return string(it.Formal.Content)
	}
	return ""
}

func (s *site) remove(k config.Key) uint64 {
	s.t.Helper()
	out, err := s.Configs().Remove(s.t.Context(), journal.Actor{IP: "10.0.0.9"}, k, "", config.Note{})
	if err != nil {
		s.t.Fatal(err)
	}
	return out.Revision
}

func revision(n uint64) string { return strconv.FormatUint(n, 10) }

func TestHistoryShowsChangeUserTimeAndComment(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a.yaml"}
	s.publish("public", "g", "a.yaml", "a: 1\nb: 2\n", "")
	s.publishAs("alice", config.PublishRequest{Key: k, Content: []byte("a: 1\nb: 3\nc: 4\n"), Note: config.Note{Comment: "<b>why</b>"}})
	s.publishAs("", config.PublishRequest{Key: k, Content: []byte("a: 9\n"), Gray: &config.GrayTarget{Name: "beta", Rule: canary.Rule{Type: canary.RuleBeta, Version: "1.0.0", Expr: "10.0.0.1", Priority: 1}}})
	a := s.get("/console/config/history?"+keyOf(k).Encode()).is(200, "Canary started: beta", "<b>why</b> alice", "Revision 2 Current b 2 → 3 c Added 4", "Published 10.0.0.9").hides("+2 −1")
	if n := strings.Count(a.body, "/console/config/compare"); n != 1 {
		t.Errorf("%d rows offer Compare, want only the version that isn't current", n)
	}
	s.get("/console/config/history?"+keyOf(config.Key{Namespace: "public", Group: "g", DataID: "never"}).Encode()).is(200, "No history")
	s.get("/console/config/history?group=g").is(400)
}

func TestHistoryIsPaginated(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	for i := range 61 {
		s.publish("public", "g", "a", fmt.Sprint(i), "")
	}
	rows := regexp.MustCompile(`class="version-row`)
	older := regexp.MustCompile(`rel="next" href="([^"]+)"`)
	next := "/console/config/history?" + keyOf(k).Encode()
	for _, want := range []int{30, 30, 1} {
		a := s.get(next).is(200)
		if n := len(rows.FindAllString(a.body, -1)); n != want {
			t.Errorf("%d rows, want %d", n, want)
		}
		if want > 1 && strings.Count(a.body, `class="timeline-delta"`) != want { // the oldest row created it
			t.Error("not each row says how many lines it changed")
		}
		next = first(older, a.body)
	}
	if next != "" {
		t.Errorf("the last page leads to %s", next)
	}
}

func TestAnyTwoRevisionsCanBeCompared(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a.properties"}
	one := s.publish("public", "g", "a.properties", "port=1\nold=x\n", "")
	desc := "new words"
	two := s.publishAs("", config.PublishRequest{Key: k, Content: []byte("port=2\nnew=<y>\n"), Attributes: config.Attributes{Type: "properties", Desc: &desc}})
	path := func(from, to uint64, more string) string {
		return "/console/config/compare?" + keyOf(k, "from", revision(from), "to", revision(to)).Encode() + more
	}
	s.get(path(one, two, "")).is(200, "1 removed · 1 changed · 1 added", "new = <y>", "Attributes", "new words", fmt.Sprintf("Revision %d Restore this version", one), fmt.Sprintf("Revision %d Current", two))
	s.get(path(two, one, "&view=split")).is(200, "2 lines removed")
	s.get(path(two, two, "")).is(200, "No differences").hides("key changed", "keys changed")
	s.get("/console/config/compare?"+keyOf(k, "from", revision(one)).Encode()).is(200, fmt.Sprintf("Revision %d Current", two))
	s.get(path(one, 99, "")).is(404, "Revision 99 was not found")
	s.get("/console/config/version?"+keyOf(k, "v", revision(two)).Encode()).is(200, "Changed", "10.0.0.9", "port= 2", "new words")
	s.get("/console/config/version?" + keyOf(k, "v", "x").Encode()).is(404)
}

func TestRestoreShowsPreviewAndCreatesRevision(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	one := s.publish("public", "g", "a", "one", "")
	two := s.publish("public", "g", "a", "two", "")
	page := "/console/config/restore"
	s.get(page+"?"+keyOf(k, "v", revision(one)).Encode()).is(200, "Restore a to revision 1", "Restore this version", "one", "two")
	if a := s.get(page+"?"+keyOf(k, "v", revision(two)).Encode()).is(200, "Nothing has changed since then"); strings.Contains(a.body, `name="comment"`) {
		t.Error("the current version can be restored")
	}
	form := keyOf(k, "v", revision(one), "now", revision(one), "comment", "back")
	s.post(page, form).is(409, "changed in the meantime")
	form.Set("now", "0")
	s.post(page, form).is(409)
	if got := s.content(k); got != "two" {
		t.Fatalf("what nobody saw was replaced by %q", got)
	}
	form.Set("now", revision(two))
	form.Set("comment", strings.Repeat("x", config.MaxComment+1))
	s.post(page, form).is(400)
	form.Set("comment", "back")
	done := s.post(page, form).is(303)
	if to := done.Header.Get("Location"); !strings.HasPrefix(to, "/console/config?") || !strings.Contains(to, "published=3") {
		t.Errorf("sent to %s", to)
	}
	if got := s.content(k); got != "one" {
		t.Errorf("held is %q", got)
	}
	s.get("/console/config/history?"+keyOf(k).Encode()).is(200, "Restored, from revision 1", "back", "nacos")
	s.post(page, keyOf(k, "v", "77")).is(404)
}

func TestDeletedConfigsAreListedSearchedAndRestored(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "gone"}
	s.get("/console/configs?deleted=1").is(200, "No deleted configurations")
	s.publish("public", "g", "gone", "x=1", "")
	s.publish("public", "g", "stays", "x", "")
	at := s.remove(k)
	s.get("/console/configs?deleted=1").is(200, "gone", "10.0.0.9", "1–1 of 1").hides("stays")
	s.get("/console/configs?deleted=1&q=GON").is(200, "gone")
	s.get("/console/configs?deleted=1&q=other").is(200, "No deleted configuration matches")
	if to := s.get("/console/configs?deleted=1&page=7").is(303).Header.Get("Location"); !strings.Contains(to, "page=1") {
		t.Errorf("a page that is not there leads to %s", to)
	}
	s.get("/console/config/history?"+keyOf(k).Encode()).is(200, "Deleted", "Undo change")
	form := keyOf(k, "revision", revision(at))
	s.follow(s.post("/console/undo", form)).is(200, "x=1")
	if s.content(k) != "x=1" {
		t.Error("nothing is back")
	}
	s.post("/console/undo", form).is(409)
	at = s.remove(k)
	s.post("/console/undo", keyOf(k)).is(400, "The form is incomplete")
	s.post("/console/undo", keyOf(k, "revision", "1")).is(404)
	s.follow(s.post("/console/undo", keyOf(k, "revision", revision(at)))).is(200)
	s.get("/console/config/history?"+keyOf(k).Encode()).is(200, "Deletion undone")
}
