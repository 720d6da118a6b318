package console_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/ops"
)

// TestChangeIsApprovedByAnotherUser follows a change in a protected namespace through editing, comments, approval
// and publishing. It also checks that the author can't approve it.
func TestChangeIsApprovedByAnotherUser(t *testing.T) {
	t.Parallel()
	s := teams(t)
	alice, bob := s.member(t, "alice", "prod:*:*", "rw"), s.member(t, "bob", "prod:*:*", "rw")
	s.get("/console/settings/namespaces/edit?id=prod").is(200, "Require approval")
	s.get("/console/settings/namespaces/edit?id=public").is(200, "Require approval").hides("Description")
	s.follow(s.saveSettings("prod", "approval", "1")).is(200, "Changes require approval.")
	s.get("/console/settings/namespaces").is(200, "prod dev Approval")
	alice.post("/console/settings/namespaces/edit", s.settingsForm(t, "prod", "approval", "")).is(403)

	k := config.Key{Namespace: "prod", Group: "shop", DataID: "app.yml"}
	const key = "?ns=prod&group=shop&dataId=app.yml"
	before := s.content(k)
	edit := formValues(alice.get("/console/config/edit" + key))
	edit.Set("content", "port: 3\nhost: a\n")
	dialog := alice.post("/console/config/review", edit).is(200, "Changes in prod require the approval of another user", "Request approval").hides("Publish without approval")
	form := formValues(dialog)
	form.Set("comment", "new port")
	form.Del("do")
	asked := alice.post("/console/config/publish", form)
	request := alice.follow(asked).is(200, "Request 1", "new port", "Open", "port: 3", "Another user must approve your request", "No clients").hides("Approve ")
	if s.content(k) != before {
		t.Fatal("the change was published without an approval")
	}
	at := asked.Header.Get("Location")

	mine := formValues(request)
	mine.Set("do", "approve")
	alice.post("/console/requests/request", mine).is(403, "must be reviewed by a user other than")

	bob.get("/console/requests").is(200, "1 request waits for your approval", "new port", "alice")
	if !strings.Contains(bob.get("/console/requests").body, `class="nav-count"`) {
		t.Error("the navigation doesn't count the request")
	}
	line := first(regexp.MustCompile(`class="comment-link" href="([^"#]+)`), bob.get(at).is(200, "Approve", "Reject").body)
	inline := bob.get(strings.ReplaceAll(line, "&amp;", "&")).is(200, "Add comment")
	if n := strings.Count(inline.body, `id="comment"`); n != 1 {
		t.Errorf("%d forms for comments", n)
	}
	comment := fields("id", "1", "do", "comment", "item", "1", "side", "new", "line", "1", "comment-1-new-1-0", "Is it free?")
	bob.follow(bob.post("/console/requests/request", comment)).is(200, "Is it free?", "bob")
	long := strings.Repeat("x", review.MaxText+1)
	comment.Set("comment-1-new-1-0", long)
	bob.post("/console/requests/request", comment).is(400, long) // the typed text is still there
	s.member(t, "eve", "dev:*:*", "rw").get(at).is(404, "lack the permission v")

	bob.follow(bob.post("/console/requests/request", fields("id", "1", "updates", "0", "do", "approve"))).is(200, "Approved by bob", "Publish to prod No clients, now")
	alice.follow(alice.post("/console/requests/request", fields("id", "1", "updates", "0", "do", "publish"))).is(200, "Published", "Show published change")
	if got := s.content(k); got != "port: 3\nhost: a\n" {
		t.Errorf("published was %q", got)
	}

	// Deleting and restoring also require approval. An administrator can bypass it by giving a reason.
	alice.follow(alice.deleteConfig(fields("ns", "prod", "group", "shop", "dataId", "app.yml"))).is(200, "Request 2 Delete app.yml", "app.yml will be deleted")
	edit = formValues(s.get("/console/config/edit" + key))
	edit.Set("content", "port: 4\n")
	dialog = s.post("/console/config/review", edit).is(200, "Publish without approval")
	form = formValues(dialog)
	form.Set("do", "bypass")
	s.post("/console/config/publish", form).is(400, "Enter the reason")
	form.Set("comment", "outage")
	s.follow(s.post("/console/config/publish", form)).is(200)
	if got := s.content(k); got != "port: 4\n" {
		t.Errorf("published without approval was %q", got)
	}
	s.get("/console/activity/audit?action=emergency").is(200, "Published in an emergency", "outage")

	// In other namespaces, changes can be scheduled.
	edit = formValues(s.get("/console/config/edit" + shopKey))
	edit.Set("content", "port: 5\n")
	form = formValues(s.post("/console/config/review", edit).is(200, "When Now"))
	form.Set("do", "schedule")
	s.post("/console/config/publish", form).is(400, "Enter a date and time")
	form.Set("publishAt", "2020-01-01T00:00")
	s.post("/console/config/publish", form).is(400, "Enter a time in the future")
	form.Set("publishAt", s.clock.Now().Add(2*time.Hour).UTC().Format("2006-01-02T15:04"))
	s.follow(s.post("/console/config/publish", form)).is(200, "Scheduled without an approval", "Cancel schedule")
	s.later(2*time.Hour + 10*time.Minute)
	await.True(t, "the scheduled request has run", func() bool { return s.Requests().Get(3).Status != review.Scheduled })
	s.get("/console/requests/request?id=3").is(200, "Published", "late")
	if got := s.content(config.Key{Namespace: "dev", Group: "shop", DataID: "app.yml"}); got != "port: 5\n" {
		t.Errorf("published later was %q", got)
	}

	// The reviewer sees the attributes of a new configuration.
	k.DataID = "new.yml"
	s.Propose(t, "alice", ops.NewRequest{Changes: []ops.Change{{PublishRequest: config.PublishRequest{
		Key: k, Content: []byte("password: Maple0815\n"), Attributes: config.Attributes{Type: "yaml", Tags: []string{"billing"}},
	}}}})
	bob.get("/console/requests/request?id=4").is(200, "Reveal secrets").hides("Maple0815")
	bob.post("/console/requests/request?id=4&do=reveal", fields()).is(200, "Maple0815")
	s.get("/console/requests/request?id=4").is(200, "new.yml", "billing")
	approve := fields("id", "4", "updates", "0", "do", "approve", "publish", "1", "text", "Looks fine")
	bob.follow(bob.post("/console/requests/request", approve)).is(200, "Published", "Looks fine")
	if got := s.content(k); got != "password: Maple0815\n" {
		t.Errorf("published on approval was %q", got)
	}
}

// proposeInProd opens a request of alice that gives a YAML file in the group shop this content.
func proposeInProd(t *testing.T, s *site, dataID, content string, publishMs int64) {
	t.Helper()
	ch := ops.Change{}
	ch.Key = config.Key{Namespace: "prod", Group: "shop", DataID: dataID}
	ch.Content, ch.Type = []byte(content), "yaml"
	s.Propose(t, "alice", ops.NewRequest{Changes: []ops.Change{ch}, PublishMs: publishMs})
}

func TestApprovalsCountAllNamespaces(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.member(t, "alice", "prod:*:*", "rw")
	proposeInProd(t, s, "app.yml", "port: 3\n", 0)
	list := s.get("/console/requests?ns=dev").is(200, "1 request waits for your approval", "app.yml · prod")
	if !strings.Contains(list.body, `class="nav-count"`) {
		t.Error("with dev selected, the navigation doesn't count the request in prod")
	}
	s.get("/?ns=dev").is(200, "Waiting for you", "app.yml alice · prod just now Review")
	s.member(t, "eve", "dev:*:*", "rw").get("/console/requests?ns=dev").is(200, "Nothing waits").hides("app.yml")
}

func TestApproverSeesDistantChangesOfALongValue(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.member(t, "alice", "prod:*:*", "rw")
	for i, size := range []int{500, 50_000} {
		hosts := make([]string, size)
		for j := range hosts {
			hosts[j] = fmt.Sprint("host-", j)
		}
		name := fmt.Sprint("hosts-", size, ".yml")
		s.publish("prod", "shop", name, "hosts: "+strings.Join(hosts, ",")+"\n", "yaml")
		hosts[3], hosts[size-5] = "first-new", "second-new"
		proposeInProd(t, s, name, "hosts: "+strings.Join(hosts, ",")+"\n", 0)
		s.get(fmt.Sprint("/console/requests/request?id=", i+1)).is(200,
			"host-3 → first-new", fmt.Sprint("host-", size-5, " → second-new"), "Unchanged parts of long lines are left out",
		).hides("not shown", "shortened", "host-250,")
	}
}

func TestRequestRevealsOnlyTheChosenSecret(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.member(t, "alice", "prod:*:*", "rw")
	s.publish("prod", "shop", "db.yml", "password: Birch4711\ntoken: Cedar1234\n", "yaml")
	proposeInProd(t, s, "db.yml", "password: Maple0815\ntoken: Aspen5678\n", 0)
	const at = "/console/requests/request?id=1"
	s.get(at).is(200, "password Secret changed Reveal").hides("Maple0815", "Birch4711")
	s.post(at+"&do=reveal&item=1", fields("secret", "password")).is(200, "Birch4711 → Maple0815").hides("Cedar1234", "Aspen5678")
	s.post(at+"&do=reveal&item=2", fields("secret", "password")).is(400)
	s.get("/console/activity/audit?action=config.reveal").is(200, "Revealed secrets db.yml")
	viewer := s.member(t, "eve", "prod:*:*", "v")
	viewer.get(at).is(200).hides("Reveal")
	viewer.post(at+"&do=reveal&item=1", fields("secret", "password")).is(403).hides("Maple0815")
}

func TestRequestPromisesItsTimeOnlyWhileItCanKeepIt(t *testing.T) {
	t.Parallel()
	s := teams(t)
	alice := s.member(t, "alice", "prod:*:*", "rw")
	at := s.clock.Now().Add(time.Hour)
	proposeInProd(t, s, "app.yml", "port: 3\n", at.UnixMilli())
	proposeInProd(t, s, "late.yml", "port: 3\n", s.clock.Now().Add(time.Minute).UnixMilli())
	const first = "/console/requests/request?id=1"
	s.get(first).is(200, "Approve for ", at.UTC().Format("15:04")+" UTC No clients in prod").hides("Publishes")
	s.follow(s.post(first, fields("do", "approve", "updates", "0"))).is(200, "Publishes on")
	refused := s.post(first, fields("do", "publish", "updates", "0", "publishAt", "2020-01-01T01:00")).is(400, "Publishes on")
	if heading, _, _ := strings.Cut(refused.body, `id="request-merged"`); strings.Contains(heading, "data-later") {
		t.Error("after a refused time, the sentence follows the field, want the time that the request has")
	}
	s.publish("prod", "shop", "app.yml", "port: 4\n", "yaml")
	s.get(first).is(200, "Stale", "can't be published as it is").hides("Publishes", "Publish now")

	s.later(5 * time.Minute)
	s.get("/console/requests/request?id=2").is(200, "has passed", "Approve Publishes nothing yet").hides("Approve for", "Approve and")
	const late = "An approval no longer publishes this request."
	alice.get("/console/requests/request?id=2").is(200, "would be created", late, "To request another time now, withdraw")
	alice.post(reviewPath, alice.openRequested(2, "late.yml", "3", "4")).is(200, "has passed", late)
	alice.act(2, "do", "withdraw").is(303)
	next := s.clock.Now().Add(time.Hour).UTC()
	again := alice.post(reviewPath, alice.openRequested(2, "late.yml", "3", "3")).is(200)
	alice.follow(alice.post(publishPath, again.form(publishPath, "publishAt", next.Format("2006-01-02T15:04")))).
		is(200, "Continues request 2", "will be created", next.Format("15:04"))
}

func TestOverviewAsksForNoReviewOfAStaleRequest(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.member(t, "alice", "prod:*:*", "rw")
	s.saveSettings("prod", "approval", "1").is(303)
	k := config.Key{Namespace: "prod", Group: "shop", DataID: "app.yml"}
	s.Propose(t, "alice", ops.NewRequest{Changes: []ops.Change{{PublishRequest: config.PublishRequest{Key: k, Content: []byte("port: 3\n")}}}})
	s.get("/?ns=prod").is(200, "Waiting for you", "app.yml alice just now Review").hides("Stale")

	edit := formValues(s.get("/console/config/edit?" + keyOf(k).Encode()))
	edit.Set("content", "port: 4\n")
	form := formValues(s.post("/console/config/review", edit))
	form.Set("do", "bypass")
	form.Set("comment", "outage")
	s.post("/console/config/publish", form).is(303)
	s.get("/?ns=prod").is(200, "In progress", "Stale, needs an update").hides("Review")
	s.get("/console/requests").is(200, "Nothing waits for your approval", "Stale")
}

// TestReviewersSeeAllOfALargeRequest follows the links of a request whose changes don't fit on one page.
func TestReviewersSeeAllOfALargeRequest(t *testing.T) {
	t.Parallel()
	s := teams(t)
	var d ops.NewRequest
	for _, c := range [][2]string{
		{"long.txt", "password: hunter22\n" + strings.Repeat("line\n", 4499) + "end of the first\n"}, {"short.txt", "all of the second\n"},
		{"wide.txt", strings.Repeat("x", 70_000) + " end of the line"},
	} {
		k := config.Key{Namespace: "prod", Group: "shop", DataID: c[0]}
		d.Changes = append(d.Changes, ops.Change{PublishRequest: config.PublishRequest{Key: k, Content: []byte(c[1]), Attributes: config.Attributes{Type: "text"}}})
	}
	s.member(t, "alice", "prod:*:*", "rw")
	s.Propose(t, "alice", d)
	const at = "/console/requests/request?id=1"
	first := s.get(at).is(200, "long.txt", "short.txt", "Select the name").hides("end of the first", "all of the second")
	for _, link := range []string{"&amp;change=1&amp;from=4000", "&amp;change=2&amp;from=0"} {
		if !strings.Contains(first.body, link) {
			t.Errorf("the page has no link with %s", link)
		}
	}
	// Truncated content can be downloaded, with secrets masked.
	s.get(at+"&change=3&from=0").is(200, "More changes not shown", "Some changes in long lines are not shown", "Download diff").hides("end of the line")
	s.get(at+"&change=3&from=0&file=new3").is(200, "end of the line")
	file := s.get(at+"&file=diff1").is(200, "+end of the first", "((hidden))").hides("hunter22")
	if got := file.Header.Get("Content-Disposition"); got != "attachment; filename*=UTF-8''long.txt.diff" {
		t.Errorf("the file is sent as %s", got)
	}
	s.get(at+"&change=1&from=4000").is(200, "end of the first", "all of the second")
	s.get(at+"&change=2&from=0").is(200, "all of the second").hides("end of the first")
}

func TestActivityShowsHowFarARequestHasCome(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.member(t, "alice", "prod:*:*", "rw")
	s.saveSettings("prod", "approval", "1").is(303)
	k := config.Key{Namespace: "prod", Group: "shop", DataID: "app.yml"}
	for _, ip := range []string{"127.0.0.1", "127.0.0.2"} {
		s.startProcess(ip, k, s.content(k))
	}
	ch := ops.Change{Rollout: rollout.DefaultPlan()}
	ch.Key, ch.Content = k, []byte("port: 3\n")
	s.Propose(t, "alice", ops.NewRequest{Changes: []ops.Change{ch}})
	as := s.Ops().CallerOf(s.Users().User(admin), ops.Origin{})
	for _, action := range []string{review.ActApprove, ops.ActPublish} {
		if _, err := s.Ops().Requests.Act(t.Context(), as, 1, review.Action{Name: action}); err != nil {
			t.Fatal(err)
		}
	}
	const filtered = "/console/activity?ns=prod&kind=request"
	s.get(filtered).is(200, "Request 1 Rolling out").hides("Request 1 Published")
	if _, err := s.Ops().Configs.Promote(t.Context(), as.Because("outage"), ops.CanaryPromotion{Key: k, Gray: s.Configs().Item(k).Grays[0].Name}); err != nil {
		t.Fatal(err)
	}
	s.get(filtered).is(200, "Request 1 Published").hides("Rolling out")
}

func TestStepsOfRequestsAndRolloutsHaveTheirAuthors(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.clock.stop()
	alice, outsider := s.member(t, "alice", "prod:*:*", "rw"), s.member(t, "eve", "dev:*:*", "rw")
	s.saveSettings("prod", "approval", "1").is(303)
	k := config.Key{Namespace: "prod", Group: "shop", DataID: "app.yml"}
	for _, ip := range []string{"127.0.0.1", "127.0.0.2"} {
		s.startProcess(ip, k, s.content(k))
	}
	s.later(time.Minute)
	path := fmt.Sprint("/console/activity?all=1&from=", s.clock.Now().UnixMilli()-1000)
	ch := ops.Change{Rollout: rollout.DefaultPlan()}
	ch.Key, ch.Content = k, []byte("port: 3\n")
	s.Propose(t, "alice", ops.NewRequest{Changes: []ops.Change{ch}})
	as := s.Ops().CallerOf(s.Users().User(admin), ops.Origin{})
	for _, action := range []review.Action{{Name: review.ActComment, Text: "Why?"}, {Name: review.ActApprove}, {Name: ops.ActPublish}} {
		s.later(time.Second)
		if _, err := s.Ops().Requests.Act(t.Context(), as, 1, action); err != nil {
			t.Fatal(err)
		}
	}
	id := s.Ops().Rollouts.List(as, "prod")[0].ID
	for _, action := range []string{ops.ActPause, ops.ActResume, ops.ActPromote} {
		s.later(time.Second)
		steering := ops.Steering{Action: action, Comment: map[string]string{ops.ActPause: "Slow checkout"}[action]}
		if _, err := s.Ops().Rollouts.Act(t.Context(), as.Because("outage"), id, steering); err != nil {
			t.Fatal(err)
		}
	}
	alice.wantRows(path,
		"alice prod app.yml shop port 2 → 3 Request 1 outage 0/2 received",
		"nacos prod app.yml Finished the rollout early",
		"nacos prod app.yml Resumed the rollout",
		"nacos prod app.yml Paused the rollout Slow checkout",
		"nacos prod app.yml Published Request 1 Published",
		"nacos prod app.yml Approved Request 1 Published",
		"nacos prod app.yml Commented on a request Request 1 Why? Published",
		"alice prod app.yml Approval requested Request 1 Published")
	outsider.wantRows(path)
	alice.get("/?ns=prod").is(200, "Approved Request 1").hides("Published Request 1")
}
