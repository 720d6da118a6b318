package console_test

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/web/console/page"
)

func TestReviewHasAnAddressOnEveryNode(t *testing.T) {
	t.Parallel()
	_, sites := nodes(t)
	s := sites[0]
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one", "")
	var balanced []*browser // the session of the first node, on each node
	for _, node := range sites {
		b := *s.browser
		b.url = node.URL
		b.host = strings.TrimPrefix(s.URL, "http://") // the name of the cookie has the port
		b.shows(page.PathConfigs, "a.txt")
		balanced = append(balanced, &b)
	}

	address := s.editAndReview("a.txt", "content", "unpublished").Request.URL.RequestURI()
	form := balanced[1].get(address).is(200, "Review a.txt", "unpublished").form(publishPath)
	sites[1].get(address).is(200, "unpublished") // another session of the user
	sites[1].otherAdmin(t).get(address).is(303)
	balanced[2].postParts(publishPath, form, nil).is(303)
	s.shows(address, "Already published")

	noise := make([]byte, 1200<<10) // more than the nodes copy at once
	_, _ = rand.Read(noise)
	sent := s.upload("public", zipOf(t, [2]string{"g/b.txt", "imported"}, [2]string{"g/b.txt~", hex.EncodeToString(noise)}))
	form = importForm(balanced[1].follow(sent).is(200, "+ imported"))
	s.follow(balanced[2].post("/console/transfer/confirm", form)).is(200, "Imported 1 configuration")
}

func TestAddressOfAReviewWritesNothingAndNeedsTheRights(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.publish("dev", "g", "a.txt", "original", "")
	anna := s.member(t, "anna", "dev:*:*", "rw")
	form := fields("ns", "dev", "row", rowOf("dev", "g", "a.txt"), "search", "original", "find", "original", "with", "replaced")
	anna.preview("/console/configs/replace", form)
	edit := anna.get(editPath+"?ns=dev&group=g&dataId=a.txt").form(reviewPath, "content", "replaced")
	addresses := []string{
		anna.post("/console/configs/replace?refresh=1", form).Request.URL.RequestURI(),
		anna.post(reviewPath, edit).Request.URL.RequestURI(),
	}
	for _, address := range addresses {
		anna.get(address).is(200, "original", "replaced")
		s.get(address).is(303)
	}
	if got := string(s.entry("dev", "g", "a.txt").Content); got != "original" {
		t.Errorf("a link has published %q", got)
	}
	s.post("/console/settings/users/permit", fields("role", "annas", "resource", "public:*:*", "action", "r")).is(303)
	s.post("/console/settings/users/permit", fields("role", "annas", "resource", "dev:*:*", "action", "rw", "take", "true")).is(303)
	for _, address := range addresses {
		anna.get(address).is(403).hides("original", "replaced")
	}
}

func TestCopyIsReviewedUnderTheTargetAndRolledOut(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("test", "Test")
	s.publish("test", "DEFAULT_GROUP", "a.yml", "db: test\n", "")
	s.publish("public", "DEFAULT_GROUP", "a.yml", "db: live\n", "")
	for i := range 4 {
		s.listen(fmt.Sprint(i), fmt.Sprint("127.0.1.", i), "shop", "a.yml")
	}
	shown := s.post(page.PathClone, fields("ns", "test", "target", "public", "row", rowOf("test", "DEFAULT_GROUP", "a.yml")))
	shown.is(200, "will change in public for 4 clients : shop.", "db live → test", "Step 3 4 clients")
	if !strings.Contains(shown.body, `data-ns="public"`) {
		t.Error("the top bar doesn't show the target")
	}
	form := shown.form(page.PathClone, "for", "guarded", "comment", "as tested")
	form["take"] = form["seen"]
	s.follow(s.post(page.PathClone, form)).is(200, "Rollout running")
}

func TestCommentDoesNotSkipAnApproval(t *testing.T) {
	t.Parallel()
	s := teams(t)
	k := config.Key{Namespace: "prod", Group: "g", DataID: "a.txt"}
	one := s.publish("prod", "g", "a.txt", "one", "")
	s.publish("prod", "g", "a.txt", "two", "")
	s.saveSettings("prod", "approval", "1").is(303)
	const path = page.PathRestore
	shown := s.get(path+page.KeyQuery(k, "v", revision(one))).is(200, "Request approval", "Publish without approval")
	s.post(path, shown.form(path, "comment", "please")).to(page.RequestURL(1))
	s.post(path, shown.form(path, "do", "bypass")).is(400, "Enter the reason")
	s.post(path, shown.form(path, "do", "bypass", "comment", "outage")).is(303)
	if got := s.content(k); got != "one" {
		t.Errorf("published is %q", got)
	}
}

func TestDefaultCanaryReachesAClient(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one", "")
	s.listen("1", "127.0.1.1", "shop", "a.txt")
	form := s.editAndReview("a.txt", "content", "two").is(200, "1 of 1 client").form(publishPath, "for", "some")
	if form.Get("percent") == "10" {
		t.Fatal("the test needs a client outside the usual percentage")
	}
	s.follow(s.post(publishPath, form)).is(200, "Canary: "+form.Get("percent")+"%", "1 client receives this canary")
}

func TestLostClientsAreNamedUntilTheyAreBack(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a.txt"}
	s.publish(k.Namespace, k.Group, k.DataID, "good", "")
	t.Run("clients exit after a change", func(t *testing.T) {
		during := site{Server: s.Server, browser: s.newBrowser(t)}
		during.listen("1", "127.0.1.1", "shop", "a.txt")
		during.listen("2", "127.0.1.2", "shop", "a.txt")
		during.publish(k.Namespace, k.Group, k.DataID, "bad", "")
	})
	clients := page.ConfigURL(k, page.TabClients)
	s.get(clients).is(200, "2 clients disconnected after revision 2", "shop: 127.0.1.1, 127.0.1.2", "Undo change").hides("Show code samples")
	s.follow(s.post(page.PathUndo, s.get(page.UndoURL(2)).form(page.PathUndo))).is(200, "Undone by nacos 0 of 2 clients are back").hides("Undo change")
	s.listen("3", "127.0.1.3", "shop", "a.txt")
	s.listen("4", "127.0.1.4", "pay", "a.txt")
	s.get(clients).is(200, "Undone by nacos 1 of 2 clients are back")
}

func TestCompareFollowsTheNamesOfStages(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("t1", "Test")
	s.namespace("p1", "Production")
	s.publish("t1", "TEST_GROUP", "cart_test.yml", "hosts: [a, b]\n", "")
	s.publish("p1", "PROD_GROUP", "cart_prod.yml", "hosts: [c]\n", "")
	s.publish("t1", "TEST_GROUP", "pay_test.yml", "db: a\nretry: 3\n", "")
	s.publish("p1", "PROD_GROUP", "pay_prod.yml", "db: b\n", "")
	s.publish("t1", "TEST_GROUP", "new_test.yml", "a: 1\n", "")
	list := s.get(page.PathCompare+"?from=t1&to=p1&ns=p1").is(200, "new_prod.yml ← new_test.yml New configuration", "pay_prod.yml ← pay_test.yml db", "retry Test 3 Missing in the target")
	s.post(page.PathPromote, s.get(list.link("Promote to Production")).form(page.PathPromote)).is(303)
	copied := config.Key{Namespace: "p1", Group: "PROD_GROUP", DataID: "new_prod.yml"}
	switcher := s.get(page.ConfigURL(copied, page.TabContent)).is(200, "a: 1").body
	s.follow(s.get(first(regexp.MustCompile(`data-name="Test t1"><a href="([^"]+)"`), switcher))).is(200, "new_test.yml", "a: 1")
}

func TestScriptsGetTheReviewWithoutARedirect(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one", "")
	shown := s.post(reviewPath, s.get(editPath+keyQuery("a.txt")).form(reviewPath, "content", "two"), "Accept", "*/*").is(200)
	if shown.Request.Method != "POST" {
		t.Errorf("redirected to %s", shown.Request.URL)
	}
	s.post(publishPath, shown.form(publishPath), "Accept", "*/*").is(303)
	tags := s.post("/console/configs/tag", fields("row", rowOf("public", "DEFAULT_GROUP", "a.txt"), "add", "core"), "Accept", "*/*").is(200)
	s.post("/console/configs/tag", tags.form("/console/configs/tag"), "Accept", "*/*").is(303)
	if e := s.storedEntry("a.txt"); string(e.Content) != "two" || len(e.Tags) != 1 {
		t.Errorf("published is %q with the tags %v", e.Content, e.Tags)
	}
}

func TestStagesOfOneNamespaceAreCompared(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "pay-dev.yml", "db: a\n", "")
	s.publish("public", "g", "pay-test.yml", "db: b\nretry: 3\n", "")
	s.publish("public", "g", "pay-prod.yml", "db: c\n", "")
	s.publish("public", "g", "shop-demo.yml", "a: 1\n", "")
	s.publish("public", "TEST_GROUP", "new.yml", "a: 1\n", "")
	s.get(page.PathCompare).is(200, "pending from public (test) to public (prod)", "pay-prod.yml ← pay-test.yml db", "retry public (test) 3 Missing in the target").hides("pay-dev.yml", "shop-demo.yml")
	shown := s.post(page.PathPromote, fields("ns", "public", "row", rowOf("public", "TEST_GROUP", "new.yml")))
	s.post(page.PathPromote, shown.form(page.PathPromote)).is(303)
	if got := s.content(config.Key{Namespace: "public", Group: "PROD_GROUP", DataID: "new.yml"}); got != "a: 1\n" {
		t.Errorf("the copy is %q", got)
	}
	s.namespace("other", "Other")
	dev, prod := stages.Stage{Namespace: "public", Word: "dev"}, stages.Stage{Namespace: "public", Word: "prod"}
	s.get(page.PendingURL(dev, prod)).is(200, "pay-prod.yml ← pay-dev.yml", "Only in public (prod) · 1")
}

func TestOpenRequestFollowsButHidesApprovalOfAnUnseenUpdate(t *testing.T) {
	t.Parallel()
	s := teams(t)
	const path = "/console/requests/request"
	s.publish("prod", "g", "a.txt", "one\n2\n3\n4\nfive\n", "")
	s.saveSettings("prod", "approval", "1").is(303)
	bob := s.member(t, "bob", "prod:*:*", "rw")
	edit := s.get(editPath+"?ns=prod&group=g&dataId=a.txt").form(reviewPath, "content", "ONE\n2\n3\n4\nfive\n")
	s.post(publishPath, s.post(reviewPath, edit).form(publishPath)).to(page.RequestURL(1))
	refreshURL := regexp.MustCompile(`id="request-status"[^>]* hx-get="([^"]+)"`)
	open := first(refreshURL, bob.get(page.RequestURL(1)).body)
	bob.get(open).is(200, "Approve and publish")

	s.publish("prod", "g", "a.txt", "one\n2\n3\n4\nFIVE\n", "")
	bob.get(open).is(200, "Stale").hides("Approve and publish")
	s.post(path, fields("id", "1", "updates", "0", "do", "update")).is(303)
	outdated := bob.get(open).is(200, "Show update").hides("Approve and publish")
	if next := first(refreshURL, outdated.body); next != open {
		t.Errorf("the page with the old diff continues with %s", next)
	}

	open = first(refreshURL, bob.get(page.RequestURL(1)).body)
	bob.post(path, fields("id", "1", "updates", "1", "publish", "1")).is(303)
	bob.get(open).is(200, "Approved by bob", "Undo change")
}

func TestReplaceKeepsToRequiredRollouts(t *testing.T) {
	t.Parallel()
	s := teams(t)
	k := config.Key{Namespace: "dev", Group: "g", DataID: "a.txt"}
	s.publish("dev", "g", "a.txt", "original", "alice")
	s.startProcess("127.0.0.1", k, "original")
	anna := s.member(t, "anna", "dev:*:*", "rw")
	const path = "/console/configs/replace"
	form := fields("ns", "dev", "row", rowOf("dev", "g", "a.txt"), "search", "original", "find", "original", "with", "replaced")
	anna.preview(path, form).is(200, "1 match")
	if err := s.Requests().SetAccess(t.Context(), review.Actor{User: admin}, "dev", review.AccessChange{RequireRollout: new(true)}); err != nil {
		t.Fatal(err)
	}
	said := text(anna.post(path, form).body)
	if got := string(s.entry("dev", "g", "a.txt").Content); got != "original" || !strings.Contains(said, "requires a guarded rollout") {
		t.Errorf("published is %q, and the page says: %s", got, said)
	}
}

func TestReviewNotesAMissingLineBreakOnlyIfItMatters(t *testing.T) {
	t.Parallel()
	const note = "No newline at end of file"
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one", "")
	s.editAndReview("a.txt", "content", "two").is(200).hides(note)
	s.editAndReview("a.txt", "content", "one\ntwo").is(200, note)
}
