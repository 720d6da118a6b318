package console_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

const (
	publishPath = "/console/config/publish"
	canaryPath  = "/console/config/canary"
)

func uintText(n uint64) string { return strconv.FormatUint(n, 10) }

// noopNotifier is a client that ignores notifications.
type noopNotifier struct{}

func (noopNotifier) Notify() {}

// listen connects a client that listens to a configuration in the default group.
func (s *site) listen(id, ip, app, dataID string) {
	s.t.Helper()
	session := s.Delivery().Open(delivery.Client{ID: id, Transport: delivery.GRPC, IP: ip, Remote: ip + ":1", App: app, SDK: "test:v1"}, noopNotifier{})
	atEnd(s.t, session.Close)
	if _, err := session.Listen([]delivery.Watch{{Key: config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: dataID}, MD5: "-"}}); err != nil {
		s.t.Fatal(err)
	}
}

func TestReviewNamesUnnamedClientsAfterTheirService(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "sales.txt", "a", "alice")
	s.listen("seller", "10.0.0.2", "unknown", "sales.txt")
	s.connection("seller", naming.Key{Namespace: "public", Group: "g", Name: "sales"}, "10.0.0.2")
	s.listen("other", "10.0.0.3", "unknown", "sales.txt")
	s.editAndReview("sales.txt", "content", "b").is(http.StatusOK, "sales 1", "unnamed 1")
}

func TestReviewShowsChangesAndAffectedClients(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.properties", "a=1\nb=2\nc=3\n", "alice")
	s.listen("1", "10.0.0.2", "shop", "a.properties")
	s.listen("2", "10.0.0.3", "shop", "a.properties")
	s.listen("3", "10.0.0.10", "<b>pay", "a.properties")
	change := []string{"content", "a=1\r\nb=20\r\nd=4 \r\n", "type", "properties"}
	review := s.editAndReview("a.properties", change...).is(http.StatusOK,
		"1 removed · 1 changed · 1 added", "c Removed 3", "b 2 → 20", "for 3 clients", "shop 2", "<b>pay 1", "trailing white space is part of the value", "Type Text → Properties")
	if a, b := strings.Index(review.body, "10.0.0.3"), strings.Index(review.body, "10.0.0.10"); a < 0 || b < a {
		t.Error("addresses are not in their order")
	}
	form := review.form(publishPath)
	split := s.postParts(reviewPath+"?view=split&space=ignore", form, nil).is(http.StatusOK)
	if !strings.Contains(split.body, `class="diff split"`) {
		t.Error("it is not shown side by side")
	}
	back := s.postParts(reviewPath, split.form(publishPath, "do", "back"), nil).is(http.StatusOK, "a.properties", "Review and publish").form(reviewPath)
	if back.Get("content") != change[1] || back.Get("type") != "properties" {
		t.Errorf("back in the editor: %v", back)
	}
}

func TestUnchangedConfigIsNotPublished(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	was := s.publish("public", "DEFAULT_GROUP", "a.txt", "one\n", "alice")
	s.editAndReview("a.txt").is(http.StatusOK, "No changes")
	form := s.editAndReview("a.txt", "content", "two\r\n").form(publishPath, "content", "one\r\n")
	s.postParts(publishPath, form, nil).is(http.StatusOK, "Nothing was published")
	if got := s.storedEntry("a.txt").Revision; got != was {
		t.Errorf("revision %d, was %d", got, was)
	}
}

func TestPublishCanBeUndoneFromResultPage(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one\n", "alice")
	page := s.follow(s.editAndPublish("a.txt", "content", "two\r\n")).is(http.StatusOK)
	undo := page.form("/console/config/restore")
	s.post("/console/config/restore", undo).is(http.StatusSeeOther)
	if got := string(s.storedEntry("a.txt").Content); got != "one\n" {
		t.Fatalf("%q", got)
	}
	s.publish("public", "DEFAULT_GROUP", "a.txt", "three\n", "bob")
	s.post("/console/config/restore", undo).is(http.StatusConflict)
	if got := string(s.storedEntry("a.txt").Content); got != "three\n" {
		t.Errorf("what was changed again is now %q", got)
	}
}

func TestPublishButtonNamesProduction(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("prod", "live")
	form := s.get(newPath+"?ns=prod").form(reviewPath, "dataId", "a.txt", "content", "x")
	review := s.postParts(reviewPath, form, nil).is(http.StatusOK, "Publish to live").hides("to confirm")
	s.postParts(publishPath, review.form(publishPath), nil).is(http.StatusSeeOther)
	if s.Configs().CountIn("prod") != 1 {
		t.Fatal("it was not published")
	}
}

func TestConsoleCreatesNoNamespaceByPublishing(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("prod", "Production")
	form := s.get(newPath+"?ns=prdo").form(reviewPath, "dataId", "a.txt", "content", "typed text")
	review := s.postParts(reviewPath, form, nil).is(http.StatusOK)
	s.postParts(publishPath, review.form(publishPath), nil).is(http.StatusNotFound, "did you mean prod?", "New namespace", "typed text")
	if n := s.Configs().CountIn("prdo"); n != 0 {
		t.Errorf("configurations in prdo = %d, want 0", n)
	}
}

func TestInvalidPublishFormIsShownAgain(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one", "alice")
	review := s.editAndReview("a.txt", "content", "two")
	for name, tc := range map[string]struct {
		fields []string
		says   string
	}{
		"a comment that is too long":     {[]string{"comment", strings.Repeat("é", 513)}, "Must not exceed 512 characters"},
		"a comment with a control":       {[]string{"comment", "a\x07"}, "contain control characters"},
		"some, but no address":           {[]string{"for", "some", "by", "ip"}, "Select or enter at least one address"},
		"some, but what is no address":   {[]string{"for", "some", "by", "ip", "others", "10.0.0.1, host"}, "host is not a valid IP address or CIDR range."},
		"some, but an address too large": {[]string{"for", "some", "by", "ip", "ip", "10.0.0.256"}, "10.0.0.256 is not a valid IP address or CIDR range."},
	} {
		again := s.postParts(publishPath, review.form(publishPath, append(tc.fields, "others", valueOf(tc.fields, "others"))...), nil).is(http.StatusBadRequest, tc.says)
		if got := again.form(publishPath); got.Get("content") != "two" || strings.TrimSpace(got.Get("comment")) != strings.TrimSpace(valueOf(tc.fields, "comment")) {
			t.Errorf("%s: %v", name, got)
		}
	}
	if got := string(s.storedEntry("a.txt").Content); got != "one" {
		t.Errorf("%q was published", got)
	}
}

func valueOf(fields []string, name string) string {
	for i := 0; i+1 < len(fields); i += 2 {
		if fields[i] == name {
			return fields[i+1]
		}
	}
	return ""
}

func (s *site) gray(dataID, name string) *config.Gray {
	return s.Configs().Item(config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: dataID}).Gray(name)
}

func TestCanaryIsStartedChangedPromotedAndStopped(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one\n", "alice")
	s.listen("1", "10.0.0.2", "shop", "a.txt")
	s.listen("2", "10.0.0.3", "shop", "a.txt")
	s.get("/console/config" + keyQuery("a.txt")).is(http.StatusOK).hides("Stop canary")

	form := s.editAndReview("a.txt", "content", "two\r\n").form(publishPath, "for", "some", "by", "ip", "others", "10.0.0.9 10.0.0.2")
	form["ip"] = []string{"10.0.0.2"}
	s.follow(s.postParts(publishPath, form, nil)).is(http.StatusOK)
	if g := s.gray("a.txt", "beta"); g == nil || g.Rule.Expr != "10.0.0.2,10.0.0.9" || string(g.Content) != "two\n" || string(s.storedEntry("a.txt").Content) != "one\n" {
		t.Fatalf("the canary is %+v", g)
	}
	page := s.get("/console/config"+keyQuery("a.txt")).is(http.StatusOK, "Canary: beta", "Clients at 10.0.0.2, 10.0.0.9", "1 client receives this canary", "1 line added", "All 2 clients")
	s.get(editPath + keyQuery("a.txt")).hides("Draft saved")

	edited := s.get(editPath+keyQuery("a.txt", "gray", "beta")).is(http.StatusOK, "canary beta").form(reviewPath, "content", "three\r\n")
	review := s.postParts(reviewPath, edited, nil).is(http.StatusOK, "1 client receives this canary")
	if f := review.form(publishPath); f.Get("ip") != "10.0.0.2" || f.Get("others") != "10.0.0.9" || f.Get("for") != "some" {
		t.Errorf("the addresses are offered as %v", f)
	}
	s.postParts(publishPath, review.form(publishPath, "others", ""), nil).is(http.StatusSeeOther)
	if g := s.gray("a.txt", "beta"); g.Rule.Expr != "10.0.0.2" || string(g.Content) != "three\n" {
		t.Fatalf("the canary is %+v", g)
	}

	s.follow(s.post(canaryPath+"/promote", page.form(canaryPath+"/promote"))).is(http.StatusOK, "Canary: beta")
	if s.gray("a.txt", "beta") == nil {
		t.Fatal("one that was changed after it was looked at was promoted")
	}
	page = s.get("/console/config" + keyQuery("a.txt"))
	s.post(canaryPath+"/promote", page.form(canaryPath+"/promote")).is(http.StatusSeeOther)
	if s.gray("a.txt", "beta") != nil || string(s.storedEntry("a.txt").Content) != "three\n" {
		t.Fatal("it was not promoted")
	}
	s.follow(s.post(canaryPath+"/stop", page.form(canaryPath+"/stop"))).is(http.StatusOK).hides("Stop canary")
	if s.storedEntry("a.txt") == nil {
		t.Fatal("stopping what is not there took the configuration away")
	}
	s.post(canaryPath+"/stop", url.Values{"ns": {"public"}, "group": {"DEFAULT_GROUP"}, "dataId": {"a.txt"}, "gray": {""}}).is(http.StatusSeeOther)
	if s.storedEntry("a.txt") == nil {
		t.Fatal("a canary without a name took the configuration away")
	}
}

func TestTagCanaryKeepsItsRule(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a.txt"}
	s.publishAs("alice", config.PublishRequest{Key: k, Content: []byte("tagged"), Gray: &config.GrayTarget{Name: "tag_blue", Rule: canary.TagRule("blue")}})
	s.get("/console/config"+keyQuery("a.txt")).is(http.StatusOK, "Clients with the tag blue", "all other clients see no content")
	form := s.get(editPath+keyQuery("a.txt", "gray", "tag_blue")).form(reviewPath, "content", "more")
	s.postParts(publishPath, s.postParts(reviewPath, form, nil).is(http.StatusOK).hides("Other addresses").form(publishPath), nil).is(http.StatusSeeOther)
	if g := s.gray("a.txt", "tag_blue"); g.Rule != canary.TagRule("blue") || string(g.Content) != "more" || s.storedEntry("a.txt") != nil {
		t.Errorf("%+v", g)
	}
	s.post(canaryPath+"/stop", s.get("/console/config"+keyQuery("a.txt")).form(canaryPath+"/stop")).to("/console/config" + keyQuery("a.txt"))
	s.get(editPath + keyQuery("a.txt", "gray", "tag_blue")).to("/console/config" + keyQuery("a.txt"))
}

func TestCanaryDoesNotOverwriteConcurrentCanary(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a.txt"}
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one", "alice")
	review := s.editAndReview("a.txt", "content", "two").form(publishPath, "for", "some", "by", "ip", "others", "10.0.0.1")
	s.publishAs("bob", config.PublishRequest{Key: k, Content: []byte("bob's"), Gray: &config.GrayTarget{Name: "beta", Rule: canary.BetaRule("10.0.0.7")}})
	s.postParts(publishPath, review, nil).is(http.StatusConflict, "Replaces the current canary: Clients at 10.0.0.7.")
	if g := s.gray("a.txt", "beta"); string(g.Content) != "bob's" {
		t.Errorf("%q", g.Content)
	}
}

func TestDuplicateSubmitsApplyOnce(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a.txt"}
	revision := s.publish(k.Namespace, k.Group, k.DataID, "old", admin)
	form := configParams(k)
	form.Set("content", "new")
	form.Set("type", "text")
	form.Set("base", fmt.Sprint(revision))
	var all sync.WaitGroup
	var created atomic.Int32
	for range 8 {
		all.Go(func() { s.postParts("/console/config/publish", form, nil) })
		all.Go(func() {
			if s.post("/console/settings/namespaces", fields("id", "twice", "name", "Duplicate")).StatusCode == 303 {
				created.Add(1)
			}
		})
	}
	all.Wait()
	versions, err := s.Configs().Versions.List(t.Context(), k, 0, 10)
	if err != nil || len(versions) != 2 {
		t.Errorf("%d changes, %v", len(versions), err)
	}
	rows := strings.Count(text(s.get("/console/settings/namespaces").body), "Duplicate twice")
	if created.Load() != 1 || rows != 1 {
		t.Errorf("the namespace was created %d times and is listed %d times, want 1 and 1", created.Load(), rows)
	}
}
