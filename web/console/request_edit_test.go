package console_test

import (
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/console/page"
)

const requestPath = "/console/requests/request"

func inShop(dataID string) config.Key {
	return config.Key{Namespace: "prod", Group: "shop", DataID: dataID}
}

func yamlChange(dataID, content string) ops.Change {
	ch := ops.Change{}
	ch.Key, ch.Content, ch.Type = inShop(dataID), []byte(content), "yaml"
	return ch
}

// conversation returns a site whose namespace prod needs approvals, with an author who has these permissions, and a reviewer.
func conversation(t *testing.T, permissions string) (s *site, alice, bob *browser) {
	t.Helper()
	s = teams(t)
	alice, bob = s.member(t, "alice", "prod:*:*", permissions), s.member(t, "bob", "prod:*:*", "rw")
	s.saveSettings("prod", "approval", "1").is(303)
	return s, alice, bob
}

// openRequested returns the editor's form for a file of a request, after replacing `old` in its text.
func (b *browser) openRequested(id uint64, dataID, old, with string) url.Values {
	b.t.Helper()
	form := b.get(page.EditRequestURL(id, inShop(dataID))).is(200).form(reviewPath)
	if !strings.Contains(form.Get("content"), old) {
		b.t.Fatalf("the editor of request %d has %q, want a text with %q", id, form.Get("content"), old)
	}
	form.Set("content", strings.Replace(form.Get("content"), old, with, 1))
	return form
}

// confirm reviews an editor's form, and presses the review's button, which must have this text.
func (b *browser) confirm(form url.Values, button string) answer {
	b.t.Helper()
	return b.post(publishPath, b.post(reviewPath, form).is(200, button).form(publishPath))
}

func (b *browser) act(id uint64, changes ...string) answer {
	b.t.Helper()
	return b.submit(page.RequestURL(id), requestPath, changes...)
}

func TestAuthorEditsARequestInPlace(t *testing.T) {
	t.Parallel()
	s, alice, bob := conversation(t, "rw")
	s.publish("prod", "shop", "jobs.yml", "workers: 4\nretries: 3\nidle: 1\n", "")
	k, at := inShop("jobs.yml"), page.RequestURL(1)
	own := page.PathEdit + page.KeyQuery(k)
	alice.submit(own, reviewPath, "content", "my: draft\n").is(200)
	more := yamlChange("jobs.yml", "workers: 64\nretries: 5\nidle: 1\n")
	s.Propose(t, "alice", ops.NewRequest{Title: "More load", Changes: []ops.Change{more}})

	alice.get(page.ConfigURL(k, page.TabContent)).is(200, "Request 1 by alice waits for approval", "Edit request")
	bob.get(own).is(200, "Request 1 by alice waits for approval").hides("Edit request")
	bob.get("/console/configs?ns=prod").is(200, "jobs.yml 1 waiting change")
	bob.get(at).is(200).hides("Edit request")
	bob.follow(bob.get(page.EditRequestURL(1, k)).to(at)).is(200)

	bob.act(1, "do", "approve", "text", "Fine for now", "comment-1-new-1-0", "Rather 8").to(at)
	alice.get("/?ns=dev").is(200, "Waiting for you More load Approved, not yet published")
	s.publish("prod", "shop", "jobs.yml", "workers: 4\nretries: 3\nidle: 2\n", "")
	alice.act(1, "edit", "1", "text", "Will do").to(page.EditRequestURL(1, k))
	alice.get(page.EditRequestURL(1, k)).is(200, "3 comments", "alice Will do", "bob Rather 8 jobs.yml, line 1 workers: 64").hides("Outdated")
	alice.confirm(alice.openRequested(1, "jobs.yml", "idle: 2", "idle: 2"), "Update request").to(at)
	alice.get(at).is(200, "Approved by bob", "Fine for now", "Rather 8", "Will do")

	otherTab := alice.post(reviewPath, alice.openRequested(1, "jobs.yml", "retries: 5", "retries: 6")).form(publishPath)
	unseen := bob.get(at).form(requestPath, "do", "reject", "text", "Too many")
	edited := alice.openRequested(1, "jobs.yml", "64", "8")
	update := alice.post(reviewPath, edited).is(200, "Update request Needs a new approval").form(publishPath)
	for range 2 {
		alice.post(publishPath, update).to(at)
	}
	alice.post(publishPath, otherTab).is(409, "was updated after you opened it", "retries: 6")
	if r := s.Requests().Get(1); r.Updates != 1 || r.Status != review.Open {
		t.Errorf("the request is %s after %d updates, want open after 1", r.Status, r.Updates)
	}
	bob.post(requestPath, unseen).is(409, "Changes in the update", "Too many")
	bob.get(at).is(200, "Updated since your last review. Show update", "alice updated the request")
	bob.get(at).is(200, "jobs.yml, line 1 Outdated workers: 64 bob", "Rather 8")
	shown := text(bob.get(at + "&since=0").is(200).body)
	since, _, _ := strings.Cut(shown, "The whole request follows")
	if !strings.Contains(since, "workers 64 → 8") || strings.Contains(since, "idle 1") {
		t.Errorf("the update is shown as %q, want only workers 64 → 8", since)
	}
	unseen.Set("do", "comment")
	unseen.Set("comment-1-new-2-0", "Typed before the update")
	unseen.Set("comment-1-old-1-0", "Was enough")
	bob.post(requestPath, unseen).is(303)
	late := bob.follow(bob.post(requestPath, unseen)).is(200, "Changes in the update", "workers 64 → 8")
	late.is(200, "jobs.yml, line 2 retries: 5 bob", "Typed before the update", "jobs.yml, old line 1 workers: 4 bob")
	if got := s.Requests().Get(1).Comments; len(got) != 6 {
		t.Errorf("comments after a form with three was sent twice = %+v, want 6", got)
	}
	bob.act(1, "publish", "1").to(at)
	s.wantContent(t, inShop("jobs.yml"), "workers: 8\nretries: 5\nidle: 2\n")
	alice.get(own).is(200, "my: draft")
}

func TestEditedRequestKeepsItsSecrets(t *testing.T) {
	t.Parallel()
	const (
		same      = "token: Cedar1234\nusers:\n- name: a\n  password: Alder1\n- name: b\n"
		before    = "port: 1\npassword: Birch4711\n" + same + "  password: Beech2\n"
		requested = "port: 2\npassword: Maple0815\n" + same + "  password: Larch3\nsecret: Pine5\n"
	)
	for _, permissions := range []string{"vw", "rw"} {
		t.Run(permissions, func(t *testing.T) {
			t.Parallel()
			s, alice, bob := conversation(t, permissions)
			s.publish("prod", "shop", "db.yml", before, "")
			whole := yamlChange("key.yml", "port: 2\nplain: Spruce9\n")
			whole.Tags = []string{config.TagSecret}
			s.Propose(t, "alice", ops.NewRequest{Changes: []ops.Change{yamlChange("db.yml", requested), whole}})
			s.publish("prod", "shop", "db.yml", strings.Replace(before, "Cedar1234", "Rotated77", 1), "")
			secrets := []string{"Birch4711", "Maple0815", "Cedar1234", "Rotated77", "Alder1", "Larch3", "Pine5", "Spruce9"}

			bob.act(1, "do", "comment", "comment-1-new-2-0", "Too short", "comment-1-old-2-0", "Known", "comment-2-new-1-0", "Why?").is(303)
			alice.get(page.EditRequestURL(1, inShop("db.yml"))).
				is(200, "db.yml, line 2 password: ((hidden))", "keeps the secret of the request").hides(secrets...)
			shown := alice.post(reviewPath, alice.openRequested(1, "db.yml", "port: 2", "port: 3")).is(200).hides(secrets...)
			alice.post(publishPath, shown.form(publishPath)).to(page.RequestURL(1))
			moved := alice.openRequested(1, "db.yml", "port: 3", "port: ((hidden-changed))")
			alice.post(reviewPath, moved).is(400, "line 1").hides(secrets...)

			form := alice.openRequested(1, "key.yml", ops.RequestedSecret, ops.RequestedSecret)
			if form.Set("tags", ""); permissions == "vw" {
				alice.post(reviewPath, form).is(400, "keep the tag secret").hides(secrets...)
			}
			form.Set("tags", "secret,billing")
			alice.confirm(form, "Update request").to(page.RequestURL(1))

			// An author who may not read secrets mustn't learn which of the typed ones are right.
			marks := strings.Count(alice.openRequested(1, "db.yml", "port", "port").Get("content"), ops.RequestedSecret)
			if want := map[string]int{"vw": 5, "rw": 3}[permissions]; marks != want {
				t.Errorf("secrets that are marked as changed = %d, want %d", marks, want)
			}
			alice.get(page.RequestURL(1)+"&since=0").is(200, "Changes in the update", "line 2 Outdated password: ((hidden))").hides(secrets...)
			bob.act(1, "publish", "1").to(page.RequestURL(1))
			s.wantContent(t, inShop("db.yml"), strings.NewReplacer("port: 2", "port: 3", "Cedar1234", "Rotated77").Replace(requested))
			s.wantContent(t, inShop("key.yml"), "port: 2\nplain: Spruce9\n")
		})
	}
}

func TestEditedRequestKeepsItsCanary(t *testing.T) {
	t.Parallel()
	s, alice, bob := conversation(t, "vw")
	s.publish("prod", "shop", "pay.yml", "timeout: 10\npassword: Birch4711\n", "")
	for i, timeout := range []string{"20", "30"} { // a new canary, and an edit of it
		id := uint64(i + 1)
		ch := yamlChange("pay.yml", "timeout: 999\npassword: ((hidden))\n")
		ch.Gray = &config.GrayTarget{Name: canary.GrayTagPrefix + "blue", Rule: canary.TagRule("blue")}
		s.Propose(t, "alice", ops.NewRequest{Changes: []ops.Change{ch}})
		alice.confirm(alice.openRequested(id, "pay.yml", "999", timeout), "Update request").to(page.RequestURL(id))
		bob.get(page.RequestURL(id)).is(200, []string{"Approve and start canary", "Approve and update canary"}[i])
		bob.follow(bob.act(id, "publish", "1").to(page.RequestURL(id))).is(200).hides("Replaces the running canary")
		want := "timeout: " + timeout + "\npassword: Birch4711\n"
		if g := s.Configs().Item(ch.Key).Gray(ch.Gray.Name); g == nil || string(g.Content) != want || g.Rule != ch.Gray.Rule {
			t.Fatalf("after request %d, the canary = %+v, want %q for the tag blue", id, g, want)
		}
	}
	s.wantContent(t, inShop("pay.yml"), "timeout: 10\npassword: Birch4711\n")
}

func TestClosedRequestIsEditedAsANewOne(t *testing.T) {
	t.Parallel()
	s, alice, bob := conversation(t, "rw")
	s.publish("prod", "shop", "a.yml", "a: 1\nb: 1\n", "")
	changes := []ops.Change{
		yamlChange("new.yml", "n: 64\n"), yamlChange("a.yml", "a: 2\nb: 1\n"), ops.Removal(inShop("app.yml"), "", config.Note{}),
	}
	s.Propose(t, "alice", ops.NewRequest{Title: "More load", Changes: changes})
	editing := alice.post(reviewPath, alice.openRequested(1, "new.yml", "64", "7")).form(publishPath)
	bob.act(1, "do", "reject", "text", "Make it 6").to(page.RequestURL(1))
	alice.post(publishPath, editing).is(409, "was closed while you edited it", "n: 7", "bob Make it 6")
	s.publish("prod", "shop", "a.yml", "a: 1\nb: 2\n", "")

	alice.get(page.RequestURL(1)).is(200, "Edit as new request")
	shown := alice.post(reviewPath, alice.openRequested(1, "new.yml", "64", "6"))
	form := shown.is(200, "More load", "a.yml", "a 1 → 2", "app.yml", "Request approval").hides("b 2 → 1").form(publishPath)
	for range 2 {
		alice.post(publishPath, form).to(page.RequestURL(2))
	}
	alice.get(page.RequestURL(1)).is(200, "Continued in request 2").hides("Edit as new request")
	bob.get(page.RequestURL(2)).is(200, "More load", "Continues request 1")
	bob.act(2, "publish", "1").to(page.RequestURL(2))
	s.wantContent(t, inShop("new.yml"), "n: 6\n")
	s.wantContent(t, inShop("a.yml"), "a: 2\nb: 2\n")

	s.Propose(t, "alice", ops.NewRequest{Title: "Clean up", Changes: []ops.Change{ops.Removal(inShop("a.yml"), "", config.Note{})}})
	alice.act(3, "do", "withdraw").to(page.RequestURL(3))
	alice.follow(alice.act(3, "do", "continue").to(page.RequestURL(4))).is(200, "Clean up", "a.yml will be deleted", "Continues request 3")
}

func TestDroppedScheduleNeedsAttention(t *testing.T) {
	t.Parallel()
	s := teams(t)
	alice, viewer := s.member(t, "alice", "prod:*:*", "rw"), s.member(t, "vera", "prod:*:*", "v")
	outsider := s.member(t, "eve", "dev:*:*", "rw")
	at := s.clock.Now().Add(time.Hour)
	clock := at.UTC().Format("15:04") + " UTC"
	for _, name := range []string{"a.yml", "b.yml"} {
		s.publish("prod", "shop", name, "price: 10\n", "")
		sale := []ops.Change{yamlChange(name, "price: 5\n")}
		s.Propose(t, "alice", ops.NewRequest{Direct: true, PublishMs: at.UnixMilli(), Changes: sale})
	}
	alice.confirm(alice.openRequested(1, "a.yml", "5", "6"), "Keeps its time").to(page.RequestURL(1))
	viewer.get("/console/requests").is(200, "Scheduled · ", clock)
	viewer.get(page.ConfigURL(inShop("a.yml"), page.TabContent)).is(200, "Request 1 by alice is scheduled for", clock)
	viewer.get("/?ns=prod").is(200, "In progress", "Scheduled for").hides("Needs attention")

	for _, name := range []string{"a.yml", "b.yml"} {
		s.publish("prod", "shop", name, "price: 11\n", "")
	}
	viewer.get("/?ns=prod").is(200, "2 problems", "can't be published as scheduled")
	s.later(time.Hour + time.Minute)
	await.True(t, "both schedules are closed", func() bool { return s.Requests().Get(1).IsDropped() && s.Requests().Get(2).IsDropped() })
	viewer.get("/?ns=prod").is(200, "2 problems", "a.yml was not published on", clock)
	alice.get("/?ns=dev").is(200, "2 problems")
	outsider.get("/?all=1").is(200).hides("Needs attention", "a.yml")

	viewer.act(2, "do", "dismiss").is(403, "Not published on", "permission")
	alice.follow(alice.act(2, "do", "dismiss", "text", "Sale is off")).is(200, "Dismissed by alice", "Sale is off")
	viewer.get("/?ns=prod").is(200, "1 problem").hides("b.yml was not")
	form := alice.openRequested(1, "a.yml", "<<<<<<<", "")
	form.Set("content", "price: 6\n")
	alice.confirm(form, "Publish to prod").to(page.RequestURL(3))
	await.True(t, "the price is published", func() bool { return s.content(inShop("a.yml")) == "price: 6\n" })
	viewer.get("/?ns=prod").is(200).hides("Needs attention")
}

func TestRefusalKeepsWhatWasTypedOnARequest(t *testing.T) {
	t.Parallel()
	s, alice, _ := conversation(t, "vw")
	s.Propose(t, "alice", ops.NewRequest{Changes: []ops.Change{yamlChange("db.yml", "password: Maple0815\n")}})
	for _, do := range []string{"reveal", "approve"} {
		refused := alice.act(1, "do", do, "text", "General", "comment-1-new-1-0", "At a line")
		refused.is(403, "db.yml will be created", "General", "At a line")
	}
	alice.act(1, "do", "reveal", "comment-1-new-1-0", "First", "comment-1-new-7-0", "Second").
		is(403, "First", "Unsent comment on db.yml, line 7 Second")
	alice.act(1, "do", "unheard-of", "text", "General").is(400, "db.yml will be created", "General")
	if got := s.Requests().Get(1).Comments; len(got) != 1 || got[0].Line != 1 {
		t.Errorf("saved comments = %+v, want only the one at line 1", got)
	}
}
