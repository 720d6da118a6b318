package console_test

import (
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/console/page"
)

const (
	pathPending  = page.PathCompare + "?ns=prod"
	pathKeep     = page.PathCompare + "/keep"
	pathEditKeys = "/console/config/keys/review"
)

// element returns the first element of the page for which `is` is true.
func (a answer) element(what string, is func(*html.Node) bool) *html.Node {
	a.t.Helper()
	root, err := html.Parse(strings.NewReader(a.body))
	if err != nil {
		a.t.Fatal(err)
	}
	n := find(root, is)
	if n == nil {
		a.t.Fatalf("%s has no %s: %d %s", a.Request.URL, what, a.StatusCode, text(a.body))
	}
	return n
}

// link returns the address of the first link with this text.
func (a answer) link(label string) string {
	a.t.Helper()
	is := func(n *html.Node) bool { return n.Data == "a" && n.FirstChild != nil && n.FirstChild.Data == label }
	return attr(a.element("link "+label, is), "href")
}

// labeled returns the name and the value of the field or button with this accessible name.
func (a answer) labeled(label string) (name, value string) {
	a.t.Helper()
	n := a.element("field "+label, func(n *html.Node) bool { return attr(n, "aria-label") == label })
	return attr(n, "name"), attr(n, "value")
}

func (a answer) field(label string) string {
	a.t.Helper()
	name, _ := a.labeled(label)
	return name
}

func staged(ns, dataID string) config.Key {
	return config.Key{Namespace: ns, Group: "g", DataID: dataID}
}

func payment(ns string, retries, timeout int) string {
	return fmt.Sprintf("# %s\r\ndb:\r\n  host: mysql.%s.example\r\n  password: Secret-%s\r\nretries: %d\r\ntimeout: %d\r\n", ns, ns, ns, retries, timeout)
}

// stagedSite returns a server whose Test and Production have always differed in their hosts and passwords.
func stagedSite(t *testing.T) *site {
	s := signedIn(t, servertest.With(withAuth))
	for ns, name := range map[string]string{"test": "Test", "prod": "Production"} {
		s.post(page.PathNamespaces, fields("id", ns, "name", name)).is(303)
		for _, dataID := range []string{"order.yml", "payment.yml"} {
			s.publish(ns, "g", dataID, payment(ns, 3, 10), "ann")
		}
	}
	s.later(time.Minute)
	return s
}

func TestPendingChangeIsPromotedFromTheOverview(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	s.get(pathPending).is(200, "No change in Test is waiting for Production", "Lasting differences · 2 configurations")
	s.get("/?ns=prod").is(200).hides("Not yet in")
	s.publish("test", "g", "payment.yml", payment("test", 5, 10), "bob")

	for _, ns := range []string{"test", "prod", "public"} {
		s.get(page.PathCompare+"?ns="+ns).is(200, "1 change is pending from Test to Production", "payment.yml retries 3 → 5", "bob").hides("Secret-")
	}
	s.get(page.ConfigURL(staged("test", "payment.yml"), page.TabContent)).is(200, "Not yet in Production: retries", "Promote to Production")
	s.get(page.ConfigURL(staged("prod", "payment.yml"), page.TabContent)).is(200, "Pending from Test: retries")
	s.get(page.ConfigURL(staged("prod", "order.yml"), page.TabContent)).is(200).hides("Pending from")

	review := s.get(s.get("/?ns=prod").is(200, "Waiting for you payment.yml in Test Not yet in Production").link("Promote")).is(200, "Promote to Production", "1 configuration changed in Test", "Keys 1 changed")
	form := review.form(page.PathPromote)
	done := s.follow(s.post(page.PathPromote, form)).says("Promoted 1 configuration to Production.")
	s.wantContent(t, staged("prod", "payment.yml"), payment("prod", 5, 10))
	s.get(pathPending).is(200, "No change in Test is waiting")
	s.post(page.PathPromote, form).is(409, "Nothing was published")

	s.post(page.PathUndo, formValues(s.follow(s.post(page.PathChangeSet, done.form(page.PathChangeSet))))).is(303)
	s.wantContent(t, staged("prod", "payment.yml"), payment("prod", 3, 10))
	s.get(pathPending).is(200, "Undone in Production", "No change in Test is waiting")
}

func TestUndoneReleaseCanBePromotedAgain(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	order := config.PublishRequest{Key: staged("test", "order.yml"), Content: []byte(payment("test", 4, 10))}
	order.Note.Comment = "EXPERIMENT"
	s.publishAs("carol", order)
	s.publish("test", "g", "new.yml", "size: 1\n", "dora")
	s.publish("test", "g", "payment.yml", payment("test", 5, 10), "bob")
	list := s.get(pathPending).is(200)
	list.labeled("Keep Production without new.yml")
	review := s.get(list.link("Promote all")).is(200, "EXPERIMENT · carol", "1 key New configuration dora")
	done := s.follow(s.post(page.PathPromote, review.form(page.PathPromote, "typed", "Production")))
	undo := formValues(s.follow(s.post(page.PathChangeSet, done.form(page.PathChangeSet))))
	undo.Set("typed", "Production")
	s.post(page.PathUndo, undo).is(303)

	s.get(list.link("Promote to Production")).is(200, "retries", "The target had this value, and went back").hides("Nothing to promote")
	list = s.get(pathPending).is(200, "new.yml Deleted in Production").hides("New configuration")
	review = s.get(list.link("Promote again")).is(200, "EXPERIMENT · carol", "went back", "creates it again")
	s.post(page.PathPromote, review.form(page.PathPromote, "typed", "Production")).is(303)
	s.wantContent(t, staged("prod", "order.yml"), payment("prod", 4, 10))
	s.wantContent(t, staged("prod", "payment.yml"), payment("prod", 5, 10))
	s.wantContent(t, staged("prod", "new.yml"), "size: 1\n")
}

func TestLongValuesAreCutAroundTheirDifference(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	routes := "routes:\n" + strings.Repeat("  - 路由\n", 100)
	s.publish("prod", "g", "routes.yml", routes+"  - orders\n", "ann")
	s.publish("test", "g", "routes.yml", routes+"  - orders\n", "ann")
	s.publish("test", "g", "routes.yml", routes+"  - refunds\n", "bob")
	s.get(pathPending).is(200, "routes …", "refunds", "Removes from the list")
}

func TestPromotionCarriesOnlyItsScope(t *testing.T) {
	t.Parallel()
	row := rowOf("test", "g", "payment.yml")
	changeOf := func(list answer, position int) string {
		return regexp.MustCompile(`name="row" value="(\d+)"`).FindAllStringSubmatch(list.body, -1)[position][1]
	}
	for name, c := range map[string]struct {
		open           func(s *site, published answer) answer
		payment, order string
	}{
		"message after a publish": {
			func(s *site, published answer) answer {
				return s.get(html.UnescapeString(first(regexp.MustCompile(`class="toast".*?href="([^"]+)"`), published.body)))
			}, payment("prod", 3, 20), payment("prod", 3, 10),
		},
		"file": {
			func(s *site, published answer) answer { return s.get(published.link("Promote to Production")) },
			payment("prod", 5, 20), payment("prod", 3, 10),
		},
		"selected files": {
			func(s *site, _ answer) answer { return s.post(page.PathPromote, fields("ns", "test", "row", row)) },
			payment("prod", 5, 20), payment("prod", 3, 10),
		},
		"selected changes": {
			func(s *site, _ answer) answer {
				list := s.get(pathPending)
				form := list.form(page.PathPromote)
				form["row"] = []string{changeOf(list, 0), changeOf(list, 2)}
				return s.post(page.PathPromote, form)
			}, payment("prod", 3, 20), payment("prod", 4, 10),
		},
		"application": {
			func(s *site, _ answer) answer { return s.get(s.get(pathPending + "&app=payment").link("Promote all")) },
			payment("prod", 5, 20), payment("prod", 3, 10),
		},
		"everything": {
			func(s *site, _ answer) answer { return s.get(s.get(pathPending).link("Promote all")) },
			payment("prod", 5, 20), payment("prod", 4, 10),
		},
		"one configuration": {
			func(s *site, _ answer) answer {
				return s.get(pageOf(page.PathPromote, fields("from", "test", "to", "prod", "file", rowOf("test", "g", "order.yml"))))
			}, payment("prod", 3, 10), payment("prod", 4, 10),
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := stagedSite(t)
			s.publish("test", "g", "order.yml", payment("test", 4, 10), "bob")
			s.publish("test", "g", "payment.yml", payment("test", 5, 10), "bob")
			edit := s.get(page.PathEdit + "?" + row).form(reviewPath)
			edit.Set("content", strings.Replace(edit.Get("content"), "timeout: 10", "timeout: 20", 1))
			published := s.follow(s.post(publishPath, s.post(reviewPath, edit).form(publishPath)))

			s.post(page.PathPromote, c.open(s, published).is(200).form(page.PathPromote, "typed", "Production")).is(303)
			s.wantContent(t, staged("prod", "payment.yml"), c.payment)
			s.wantContent(t, staged("prod", "order.yml"), c.order)
		})
	}
}

func TestValuesOfAPromotionCanBeEdited(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	s.publish("test", "g", "payment.yml", payment("test", 5, 10)+"cache: redis.test.example\r\n", "bob")
	review := s.get(s.get(pathPending).link("Promote to Production")).is(200, "Contains “test”, which names the source stage")
	edited := review.form(page.PathPromote, review.field("New value of retries"), "7")
	review.decide(edited, "cache", "keep")
	s.post(page.PathPromote, edited).is(303)
	s.wantContent(t, staged("prod", "payment.yml"), payment("prod", 7, 10))

	s.publish("test", "g", "new.yml", payment("test", 1, 1), "bob")
	review = s.get(s.get(page.ConfigURL(staged("test", "new.yml"), page.TabContent)).link("Promote to Production"))
	review.is(200, "New configuration", "2 of 2 open", "1 waits for a decision: new.yml").hides("Secret-test")
	s.post(page.PathPromote, review.form(page.PathPromote)).is(400)
	form := review.form(page.PathPromote, review.field("New value of db.host"), "db.example", review.field("New value of db.password"), "Own-1")
	form.Set(review.field("New value of timeout"), "9")
	s.post(page.PathPromote, s.post(page.PathPromote+"?refresh=1", form).is(200).form(page.PathPromote)).is(303)
	s.wantContent(t, staged("prod", "new.yml"), "# test\r\ndb:\r\n  host: db.example\r\n  password: Own-1\r\nretries: 1\r\ntimeout: 9\r\n")
}

func TestHotFixGoesBackAndValuesCanBeKept(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	s.publish("prod", "g", "order.yml", payment("prod", 3, 30), "bob")
	s.publish("test", "g", "payment.yml", payment("test", 5, 10), "bob")
	list := s.get(pathPending).is(200, "Changes made in Production that Test lacks 1 order.yml timeout 10 → 30")
	s.get(page.ConfigURL(staged("test", "order.yml"), page.TabContent)).is(200, "Changed only in Production: timeout")
	s.post(page.PathPromote, s.get(list.link("Promote to Test")).form(page.PathPromote)).is(303)
	s.wantContent(t, staged("test", "order.yml"), payment("test", 3, 30))

	name, value := list.labeled("Keep Production's value: retries")
	list = s.follow(s.post(pathKeep, list.form(pathKeep, name, value))).is(200, "No change in Test is waiting", "Kept until the next change").hides("Changes made in Production")
	name, value = list.labeled("Stop keeping: retries")
	s.follow(s.post(pathKeep, list.form(pathKeep, name, value))).is(200, "1 change is pending").hides("Kept until")
}

func TestOnePromotionReachesManyTargets(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	q := url.Values{"from": {"test"}, "to": {"prod"}}
	for _, ns := range []string{"eu", "us", "asia"} {
		s.post(page.PathNamespaces, fields("id", ns, "name", ns)).is(303)
		s.publish(ns, "g", "payment.yml", payment(ns, 3, 10), "ann")
		q.Add("to", ns)
	}
	s.saveSettings("prod", "approval", "1").is(303)
	carl := s.member(t, "carl", "*:*:*", "r")
	for _, ns := range []string{"prod", "eu", "us"} {
		s.post("/console/settings/users/permit", fields("role", "carls", "resource", ns+":*:*", "action", "w")).is(303)
	}
	s.later(time.Minute)
	s.publish("test", "g", "payment.yml", payment("test", 5, 10), "bob")
	s.later(2 * time.Hour)

	review := carl.get(page.PathPromote+"?"+q.Encode()).is(200, "Promote to 4 stages", "Same change in 3 configurations")
	review.hides("will be published once approved") // only one of them waits for that
	if n := strings.Count(review.body, `aria-label="Decision for retries"`); n != 1 {
		t.Errorf("the key is offered %d times", n)
	}
	result := carl.follow(carl.post(page.PathPromote, review.form(page.PathPromote)))
	result.is(200, "2 published · 1 requested · 1 refused", "asia Refused payment.yml", "may not change")
	for ns, retries := range map[string]int{"eu": 5, "us": 5, "asia": 3, "prod": 3} {
		s.wantContent(t, staged(ns, "payment.yml"), payment(ns, retries, 10))
	}
	s.get(result.link("Request 1")).is(200, "Promoted from Test payment.yml · bob published there 2 h", "No clients there", "No incident")
	s.member(t, "dora", "prod:*:*", "rw").get(result.link("Request 1")).is(200, "you may not view it").hides("bob", "from Test")
	s.member(t, "emil", "eu:*:*", "r").get("/console/config/history?"+keyOf(staged("eu", "payment.yml")).Encode()).is(200, "Promoted").hides("from Test")
	s.get(pathPending).is(200, "payment.yml In request 1")
	s.publish("test", "g", "payment.yml", payment("test", 5, 20), "bob")
	s.get(pathPending).is(200, "Open request 1 timeout", "In request 1 retries")
	s.get(page.PathRequests+"?ns=test").is(200, "Open")

	// The overview leaves a requested file to its request, but counts it like the review that it links to.
	s.get("/?ns=prod").is(200).hides("Not yet in Production")
	s.publish("test", "g", "order.yml", payment("test", 4, 10), "bob")
	s.get(s.get("/?ns=prod").is(200, "2 configurations in Test Not yet in Production").link("Promote")).is(200, "2 configurations changed in Test")
}

func TestKeysAreEditedSideBySide(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	k := staged("test", "payment.yml")
	s.publish("test", "g", k.DataID, payment("test", 5, 10)+"é: \"20\"\r\n", "bob")
	table := s.get(page.ConfigURL(k, page.TabKeys)).is(200, "Key Test Production", "retries 5 bob", "3 Pending ann", "Differences 3").hides("Secret-")
	s.get(page.ConfigURL(k, page.TabKeys, "show", "differences")).is(200, "db.host").hides("timeout")
	s.get(page.KeyURL(k, "timeout")).is(200, "timeout 10").hides("db.host")
	s.follow(s.post(pathEditKeys, table.form(pathEditKeys))).says("No value was changed.")
	if got := first(regexp.MustCompile(`data-select="([^"]*)"`), s.get(page.PathEdit+page.KeyQuery(k, "key", "é")).body); got == "" {
		t.Error("the editor doesn't select the value")
	}

	form := table.form(pathEditKeys, table.field("é in Production"), "21", table.field("db.password in Production"), "Own-2", table.field("é in Test"), "")
	s.publish("prod", "g", k.DataID, payment("prod", 3, 11), "ann") // not taken back
	review := s.post(pathEditKeys, form).is(200, "Keys 1 removed", "Keys 1 changed · 1 added")
	s.follow(s.post(pathEditKeys, review.form(pathEditKeys, "typed", "Production"))).says("Published 2 configurations.")
	s.wantContent(t, k, payment("test", 5, 10))
	s.wantContent(t, staged("prod", k.DataID), strings.Replace(payment("prod", 3, 11), "Secret-prod", "Own-2", 1)+"é: \"21\"\r\n")

	s.publish("test", "g", "plain.txt", "hello", "bob")
	s.get(page.ConfigURL(staged("test", "plain.txt"), page.TabKeys)).is(200, "No keys")
}

func TestKeyThatAColleagueHasChangedIsOnlyOverwrittenOnPurpose(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	k := staged("test", "payment.yml")
	table := s.get(page.ConfigURL(k, page.TabKeys))
	s.publish("test", "g", k.DataID, payment("test", 7, 10), "bob")
	review := s.post(pathEditKeys, table.form(pathEditKeys, table.field("retries in Test"), "9")).is(200, "Overwrite retries in Test", "bob")
	s.post(pathEditKeys, review.form(pathEditKeys)).is(409, "while you were editing")
	s.wantContent(t, k, payment("test", 7, 10))
	box := review.element("checkbox", func(n *html.Node) bool { return attr(n, "name") == "overwrite" })
	s.post(pathEditKeys, review.form(pathEditKeys, "overwrite", attr(box, "value"))).is(303)
	s.wantContent(t, k, payment("test", 9, 10))
}

func TestOrderOfStagesCanBeSetAndKeysStaySmall(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.get(page.PathCompare).is(200, "Only one stage")
	previous := "*first"
	for stage := range 8 {
		ns := fmt.Sprint("ring", stage)
		s.namespace(ns, ns)
		var content strings.Builder
		for i := range 2000 {
			fmt.Fprintf(&content, "section%d.key%d=%d\n", i/20, i, i+stage*(i/1999))
		}
		s.publish(ns, "g", "big.properties", content.String(), "ann")
		s.saveSettings(ns, "previous", previous).is(303)
		previous = ns
	}
	s.get(page.PathNamespaces+"/edit?id=ring1").is(200, "ring0 → ring1", "ring1 → ring2")
	s.saveSettings("ring0", "previous", "ring7").is(400, "cycle")
	s.get(page.PathCompare+"?ns=ring4").is(200, "No change in ring3 is waiting for ring4")

	table := s.get(page.ConfigURL(staged("ring4", "big.properties"), page.TabKeys))
	table.is(200, "ring0 ring1 ring2 ring3 ring4 ring5 ring6 ring7 section99.key1999", "All keys 2,000", "1–100 of 2,000")
	if len(table.body) > 600<<10 {
		t.Errorf("the page has %d bytes", len(table.body))
	}
	s.saveSettings("ring7", "previous", "*names").is(303)
	s.get(page.PathNamespaces+"/edit?id=ring7").is(200, "Detected: no stage")
}

func TestCopyOverwritesOnlyIfSelected(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	review := s.post(page.PathClone, fields("ns", "test", "row", rowOf("test", "g", "order.yml"), "target", "prod")).is(200, "Will be overwritten")
	s.post(page.PathClone, review.form(page.PathClone)).is(400, "Select at least one")
	s.get(review.link("Promote changes only")).is(200, "Promote to Production", "Only the included keys")
	s.wantContent(t, staged("prod", "order.yml"), payment("prod", 3, 10))
}
