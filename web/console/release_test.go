package console_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/nacre-server/nacre/web/console/page"
)

const pathRelease = page.PathPromote + "?from=test&to=prod"

// decide sets the answer for a key, section or new file in the form of a review.
func (a answer) decide(form url.Values, name, decision string) {
	a.t.Helper()
	row := a.element("decision for "+name, func(n *html.Node) bool { return attr(n, "aria-label") == "Decision for "+name })
	form.Set("answer "+attr(row, "data-id"), decision)
}

const broker = "mq:\r\n  enabled: true\r\n  host: mq.test.example\r\n  password: Test-only-1\r\n"

func TestFileWithAnOpenDecisionWaitsAndOthersGoAhead(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	s.publish("test", "g", "order.yml", payment("test", 4, 10), "bob")
	s.publish("test", "g", "payment.yml", payment("test", 5, 10)+broker, "bob")
	const waits = "1 waits for a decision: payment.yml"
	s.get(pathPending).is(200, waits, "Hidden values are never copied")
	review := s.get(pathRelease).is(200, "Decisions 2 of 2 open", "1 configuration will be published "+waits, "other differences stay as they are").hides("Test-only-1")
	if strings.Index(review.body, "mq.password") > strings.Index(review.body, "order.yml") {
		t.Error("the decisions don't come first")
	}
	s.follow(s.post(page.PathPromote, review.form(page.PathPromote, "typed", "Production"))).says("Promoted 1 configuration to Production. " + waits)
	s.wantContent(t, staged("prod", "order.yml"), payment("prod", 4, 10))
	s.wantContent(t, staged("prod", "payment.yml"), payment("prod", 3, 10))

	review = s.get(pathRelease)
	form := review.form(page.PathPromote, review.field("New value of mq.host"), "mq.example")
	review.decide(form, "mq.password", "take") // without a value
	s.post(page.PathPromote, form).is(400, waits)
	form.Set(review.field("New value of mq.password"), "Own-1")
	s.post(page.PathPromote, form).is(303) // without a refresh, as in a browser without scripts
	s.wantContent(t, staged("prod", "payment.yml"), payment("prod", 5, 10)+"mq:\r\n  enabled: true\r\n  host: mq.example\r\n  password: Own-1\r\n")
}

func TestNewSectionIsSkippedOrKeptWithOneAnswer(t *testing.T) {
	t.Parallel()
	for decision, pending := range map[string]string{"skip": "1 waits for a decision", "keep": "No change in Test is waiting"} {
		t.Run(decision, func(t *testing.T) {
			t.Parallel()
			s := stagedSite(t)
			s.publish("test", "g", "payment.yml", payment("test", 5, 10)+broker, "bob")
			review := s.get(pathRelease).is(200, "mq 3 keys New section")
			form := review.form(page.PathPromote)
			review.decide(form, "mq", decision)
			s.post(page.PathPromote+"?refresh=1", form).is(200, "0 of 2 open", "1 configuration will be published")
			s.post(page.PathPromote, form).is(303)
			s.wantContent(t, staged("prod", "payment.yml"), payment("prod", 5, 10))
			s.get(pathPending).is(200, pending)
		})
	}
}

func TestRefusedFormKeepsNothing(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	s.publish("test", "g", "order.yml", payment("test", 4, 10), "bob")
	s.publish("test", "g", "payment.yml", payment("test", 5, 10)+broker, "bob")
	review := s.get(pathRelease)
	form := review.form(page.PathPromote, "typed", "another name")
	review.decide(form, "mq", "keep")
	s.post(page.PathPromote, form).is(400)
	form = review.form(page.PathPromote, "typed", "Production", "do", "schedule", "publishAt", "2001-01-01T00:00") // only the write refuses this time
	review.decide(form, "mq", "keep")
	s.post(page.PathPromote, form).is(400)
	s.get(pathPending).is(200, "1 waits for a decision: payment.yml")
}

func TestKeepingIsEnoughToSubmitAReview(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	s.publish("prod", "g", "payment.yml", payment("prod", 3, 30), "carol")
	s.publish("test", "g", "payment.yml", payment("test", 3, 1), "bob")
	s.publish("test", "g", "mocks.yml", "mock: true\nhost: mock.test.example\n", "bob")
	review := s.get(pathRelease).is(200, "Production has changed it, too: carol", "timeout 30 → 1", "2 wait for a decision")
	form := review.form(page.PathPromote)
	review.decide(form, "timeout", "keep")
	review.decide(form, "mocks.yml", "keep")
	s.follow(s.post(page.PathPromote, form)).says("Saved what to keep. Nothing was published.").is(200, "No change in Test is waiting")
	s.wantContent(t, staged("prod", "payment.yml"), payment("prod", 3, 30))
}

func TestPromotionRefusesAChangeThatItsReviewLacked(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	s.publish("test", "g", "payment.yml", payment("test", 5, 10), "bob")
	form := s.get(pathRelease).form(page.PathPromote, "typed", "Production")
	s.publish("test", "g", "order.yml", payment("test", 3, 10)+"debug: true\r\n", "bob")
	s.post(page.PathPromote, form).is(409, "Nothing was published", "debug")
	s.wantContent(t, staged("prod", "payment.yml"), payment("prod", 3, 10))
}

func TestReviewShowsEveryValueThatArrives(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	var content strings.Builder
	for i := range 210 {
		fmt.Fprintf(&content, "key%d: value%[1]d\n", i)
	}
	s.publish("test", "g", "new.yml", content.String(), "bob")
	long := strings.Repeat("x", 500)
	s.publish("prod", "g", "long.yml", "text: "+long+"old"+long+"\n", "ann")
	s.publish("test", "g", "long.yml", "text: "+long+"old"+long+"\n", "ann")
	s.publish("test", "g", "long.yml", "text: "+long+"new"+long+"\n", "bob")
	s.get(pathRelease).is(200, "Ready 211 keys", "key0 value0 Include Skip Keep", "key208 Added value208 key209 Added value209", "text … old → new …")
}

func TestRefusedFileStopsItsWholeStage(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	carl := s.member(t, "carl", "*:*:*", "r")
	s.post("/console/settings/users/permit", fields("role", "carls", "resource", "prod:g:*", "action", "w")).is(303)
	s.publish("test", "g", "payment.yml", payment("test", 5, 10), "bob")
	s.publish("test", "other", "new.yml", "size: 1\n", "bob")
	review := carl.get(pathRelease).is(200, "0 configurations will be published", "1 is refused: new.yml")
	form := review.form(page.PathPromote, "typed", "Production")
	carl.post(page.PathPromote, form).is(400)
	s.wantContent(t, staged("prod", "payment.yml"), payment("prod", 3, 10))
	review.decide(form, "new.yml", "skip")
	carl.post(page.PathPromote, form).is(303)
	s.wantContent(t, staged("prod", "payment.yml"), payment("prod", 5, 10))
}

func TestPromotionCanBeScheduledOrSkipItsApproval(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	s.publish("test", "g", "payment.yml", payment("test", 5, 10), "bob")
	later := s.clock.Now().Add(48 * time.Hour).Format("2006-01-02T15:04")
	s.follow(s.post(page.PathPromote, s.get(pathRelease).form(page.PathPromote, "do", "schedule", "publishAt", later))).is(200, "Scheduled")
	s.saveSettings("prod", "approval", "1").is(303)
	s.post(page.PathPromote, s.get(pathRelease).form(page.PathPromote)).is(303)
	s.wantContent(t, staged("prod", "payment.yml"), payment("prod", 3, 10))
	s.post(page.PathPromote, s.get(pathRelease).form(page.PathPromote, "do", "bypass", "comment", "Outage")).is(303)
	s.wantContent(t, staged("prod", "payment.yml"), payment("prod", 5, 10))
}

func TestReviewIsStaleIfAKeptKeyIsPendingAgain(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	s.publish("test", "g", "payment.yml", payment("test", 5, 10), "bob")
	s.publish("test", "g", "payment.yml", payment("test", 5, 20), "bob")
	press := func(label string) {
		list := s.get(pathPending)
		name, value := list.labeled(label)
		s.post(pathKeep, list.form(pathKeep, name, value)).is(303)
	}
	press("Keep Production's value: retries")
	form := s.get(pathRelease).form(page.PathPromote)
	press("Stop keeping: retries")
	s.post(page.PathPromote, form).is(409, "Nothing was published")
	s.wantContent(t, staged("prod", "payment.yml"), payment("prod", 3, 10))
}

func TestPartOfAChangeAsksAndNamesTheRest(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	s.publish("test", "g", "payment.yml", strings.Replace(payment("test", 5, 10), "Secret-test", "Secret-new", 1), "bob")
	shown := []string{"Belongs together with payment.yml:db.password", "The source changed this secret"}
	s.get(pathPending).is(200, shown...).is(200, "Changed in Test, but not promoted").hides("Secret-")
	review := s.get(pathRelease).is(200, shown...).hides("Secret-")
	s.post(page.PathPromote, review.form(page.PathPromote)).is(400, "1 waits for a decision")
	for key, decision := range map[string]string{"retries": "take", "db.password": "skip"} {
		form := review.form(page.PathPromote)
		review.decide(form, key, decision)
		s.post(page.PathPromote+"?refresh=1", form).is(200, "1 configuration will be published")
	}
	form := review.form(page.PathPromote, review.field("New value of db.password"), "Own-1\r\n", review.field("New value of retries"), "6")
	s.post(page.PathPromote, s.post(page.PathPromote+"?refresh=1", form).is(200, "0 of 1 open").form(page.PathPromote)).is(303)
	s.wantContent(t, staged("prod", "payment.yml"), strings.Replace(payment("prod", 6, 10), "Secret-prod", "Own-1", 1))
}

func TestLeftChangeOfAnotherFileCostsNoAction(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	s.publish("test", "g", "order.yml", strings.Replace(payment("test", 3, 10), "mysql.", "pg.", 1), "bob")
	s.get(pathRelease).is(200, "but not promoted order.yml g db.host")
	s.publish("test", "g", "payment.yml", payment("test", 5, 10), "bob")
	review := s.get(pathRelease).is(200, "but not promoted order.yml g db.host").hides("to confirm")
	s.post(page.PathPromote, review.form(page.PathPromote)).is(303)
	s.wantContent(t, staged("prod", "payment.yml"), payment("prod", 5, 10))
	s.wantContent(t, staged("prod", "order.yml"), payment("prod", 3, 10))
}

func TestRemovedSectionIsOneDecision(t *testing.T) {
	t.Parallel()
	const jobs = "jobs:\n  port: 1\n  worker:\n    store: disk\n"
	const before = "cache:\n  size: 1\n  ttl: 2\n  idle: 3\n"
	for decision, want := range map[string]string{"take": "cache:\n  size: 1\n  idle: 3\n", "keep": "cache:\n  size: 1\n  idle: 3\n" + jobs} {
		t.Run(decision, func(t *testing.T) {
			t.Parallel()
			s := stagedSite(t)
			s.publish("prod", "g", "jobs.yml", before+jobs, "ann")
			s.publish("test", "g", "jobs.yml", before+jobs, "ann")
			s.publish("test", "g", "jobs.yml", "cache:\n  size: 1\n", "bob")
			review := s.get(pathRelease).is(200, "3 of 3 open", "jobs Removed jobs.port, jobs.worker.store")
			form := review.form(page.PathPromote)
			review.decide(form, "jobs", decision)
			review.decide(form, "cache.ttl", "take") // its section stays, so each key has its own answer
			review.decide(form, "cache.idle", "keep")
			s.post(page.PathPromote, form).is(303)
			s.wantContent(t, staged("prod", "jobs.yml"), want)
			s.get(pathPending).is(200, "No change in Test is waiting")
		})
	}
}

func TestReviewShowsRoutesByTheirNames(t *testing.T) {
	t.Parallel()
	const orders, old, all = "- id: orders\n  a: 1\n  b: 2\n", "- id: old\n", "- id: all\n  path: /**\n"
	const pay = "- id: pay\n  timeout: 5\n"
	s := stagedSite(t)
	s.publish("prod", "g", "edge.yml", "routes:\n"+old+orders+all, "ann")
	s.publish("test", "g", "edge.yml", "routes:\n"+old+orders, "ann")
	s.publish("test", "g", "edge.yml", "routes:\n- id: orders\n"+pay, "bob")
	review := s.get(pathRelease).is(200, "routes[pay] 2 keys New section", "The target has other items at this place.", "4 of 4 open")
	form := review.form(page.PathPromote)
	review.decide(form, "routes[pay].id", "take")
	review.decide(form, "routes[old]", "take")
	review.decide(form, "routes[orders].a", "take") // its item stays, so each key has its own answer
	review.decide(form, "routes[orders].b", "keep")
	s.post(page.PathPromote, form).is(303)
	s.wantContent(t, staged("prod", "edge.yml"), "routes:\n- id: orders\n  b: 2\n"+pay+all)
	s.get(pathPending).is(200, "No change in Test is waiting")
}

func TestReviewWarnsOfTheTwinOfADotNetKey(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	s.publish("prod", "g", "app.json", `{"Cache": {"TTL": 1}}`, "ann")
	s.publish("test", "g", "app.json", `{"Cache": {}}`, "ann")
	s.publish("test", "g", "app.json", `{"Cache": {"Ttl": 2}}`, "bob")
	s.get(pathRelease).is(200, "key Ttl differs from the one in line 1")
}
