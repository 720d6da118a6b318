package ops

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/schema"
)

// warnings is a Request that collects its warnings.
type warnings []string

func (*warnings) Describe() string                        { return "" }
func (w *warnings) Warn(text string, _ ...advice.Command) { *w = append(*w, text) }

// desk is a rig whose namespace prod requires an approval. Its configuration k has the content "old".
type desk struct {
	*rig
	k     config.Key
	token *apitoken.Token
}

var byAdmin = auth.Actor{User: "admin"}

func newDesk(t *testing.T) *desk {
	t.Helper()
	d := &desk{rig: newRig(t), k: keyIn("prod", "a.yaml")}
	d.must(d.write("rw", put(d.k, "old")))
	d.must(d.Requests.SetPolicy(t.Context(), d.as("admin"), "prod", true))
	return d
}

func (d *desk) write(user string, ch Change) error {
	_, err := d.Configs.Write(d.t.Context(), d.as(user), ch)
	return err
}

func (d *desk) ask(c Caller, n NewRequest, changes ...Change) (*review.Request, error) {
	n.Namespace, n.Changes = "prod", changes
	opened, err := d.Requests.Open(d.t.Context(), c, n)
	return opened.Request, err
}

func asCanary(ch Change, name, ips string) Change {
	ch.Gray = &config.GrayTarget{Name: name, Rule: canary.BetaRule(ips)}
	return ch
}

// useJournal makes configurations and requests submit their commands to j.
func (r *rig) useJournal(j journal.Journal) {
	r.d.Configs.Use(j, r.db)
	r.d.Requests.Use(j, r.db)
	r.d.Rollouts.Use(j)
}

// do executes a step: a user, or "token" for a token of admin, and an action, mostly on request 1.
func (d *desk) do(step string) (err error) {
	ctx, hour := d.t.Context(), d.now.Now().Add(time.Hour).UnixMilli()
	user, action, _ := strings.Cut(step, " ")
	c, next := d.as(user), put(d.k, "new")
	if user == "token" {
		if d.token == nil {
			_, d.token, err = d.d.Users.APITokens.Create(ctx, byAdmin, auth.TokenRequest{Owner: "admin", Name: "ci", Access: apitoken.AccessAdmin, ExpiresMs: hour + time.Hour.Milliseconds()})
			d.must(err)
		}
		u := *d.d.Users.User("admin")
		u.Token = d.token
		c = d.CallerOf(&u, Origin{})
	}
	if strings.HasPrefix(action, "skips") {
		c = c.Because("outage")
	}
	switch action {
	case "asks":
		_, err = d.ask(c, NewRequest{}, next)
	case "asks for two":
		_, err = d.ask(c, NewRequest{}, next, put(keyIn("prod", "b"), "new"))
	case "asks for a tag":
		next.Give(config.FieldTags, "x")
		next.Keep &^= config.FieldTags
		_, err = d.ask(c, NewRequest{}, next)
	case "asks for a canary":
		_, err = d.ask(c, NewRequest{}, asCanary(next, "beta", "10.0.0.1"))
	case "skips later":
		_, err = d.ask(c, NewRequest{Direct: true, PublishMs: hour}, next)
	case "skips much later":
		_, err = d.ask(c, NewRequest{Direct: true, PublishMs: hour + 2*time.Hour.Milliseconds()}, next)
	case "sets a schema":
		next = put(d.k, "a: 1")
		next.Give(config.FieldSchema, portSchema)
		_, err = d.Configs.Write(ctx, c.Because("outage"), next)
	case "asks for no schema":
		next = put(d.k, "a: 2")
		next.Give(config.FieldSchema, "{}")
		_, err = d.ask(c, NewRequest{}, next)
	case "asks without attributes":
		next = put(d.k, "server: {port: 80800}")
		next.Keep = 0
		_, err = d.ask(c, NewRequest{}, next)
	case "enforces own schemas":
		d.saveRule(ruleFor("prod", ""))
	case "forbids all":
		d.saveRule(ruleFor("prod", "false"))
	case "tries", "widens":
		_, err = d.Configs.Write(ctx, c, asCanary(next, "beta", map[string]string{"tries": "10.0.0.1", "widens": "10.0.0.1,10.0.0.2"}[action]))
	case "copies", "moves":
		if next = asCanary(next, "other", "10.0.0.3"); action == "moves" {
			next.Replaces = "beta"
		}
		_, err = d.Configs.Write(ctx, c, next)
	case "stops":
		_, err = d.Configs.Write(ctx, c, Removal(d.k, "beta", config.Note{}))
	case "promotes":
		_, err = d.Configs.Promote(ctx, c, CanaryPromotion{Key: d.k, Gray: d.d.Configs.Item(d.k).Grays[0].Name, Force: true})
	case "fixes":
		_, err = d.Configs.Write(ctx, c, put(d.k, "fixed"))
	case "deletes":
		_, err = d.Configs.Write(ctx, c, Removal(d.k, "", config.Note{}))
	case "loses rights", "regains rights":
		_, err = d.d.Users.Accounts.Permit(ctx, byAdmin, action == "loses rights", auth.Permission{Role: user, Resource: "*:*:*", Action: user})
	case "loses e":
		_, err = d.d.Users.Accounts.Permit(ctx, byAdmin, false, auth.Permission{Role: user, Resource: "*:*:*", Action: auth.ReadWrite})
		d.must(err)
		err = d.do(user + " loses rights")
	case "is recreated":
		d.must(d.d.Users.Accounts.RemoveUser(ctx, byAdmin, user))
		d.now.Add(time.Second)
		d.must(d.d.Users.Accounts.AddUser(ctx, byAdmin, user, "correct horse battery staple", user))
		_ = d.do(user + " regains rights") // the role may have kept them
	case "is revoked":
		_, err = d.d.Users.APITokens.Revoke(ctx, byAdmin, d.token.ID)
	case "opens the namespace", "closes the namespace":
		err = d.Requests.SetPolicy(ctx, c, "prod", action == "closes the namespace")
	case "passes":
		wait, _ := time.ParseDuration(user)
		d.now.Add(wait)
		err = d.Requests.tend(ctx, 1, true)
	case "skips later without authority":
		r, items, err := d.Requests.compose(ctx, c, &NewRequest{Namespace: "prod", Direct: true, PublishMs: hour, Changes: []Change{next}})
		d.must(err)
		contents, err := encodeItems(items)
		d.must(err)
		_, err = d.d.Requests.Open(ctx, review.Actor{User: user}, r, contents)
		d.must(err)
	case "publishes without closing", "tries without closing":
		if action == "tries without closing" {
			next = asCanary(next, "beta", "10.0.0.1")
		}
		next.Note.Request = 1
		_, err = d.d.Configs.Publish(ctx, journal.Actor{User: user}, next.PublishRequest)
	case "closes without canary":
		_, err = d.d.Requests.Act(ctx, review.Actor{User: user}, 1, review.Action{Name: review.ActPublished})
	case review.ActSchedule:
		_, err = d.Requests.Act(ctx, c, 1, review.Action{Name: action, PublishMs: hour})
	default:
		_, err = d.Requests.Act(ctx, c, 1, review.Action{Name: action})
	}
	return err
}

func (d *desk) expect(status review.Status, content string) {
	d.t.Helper()
	if r, got := d.d.Requests.Get(1), string(d.Configs.current(d.k, "").clear()); r.Status != status || got != content {
		d.t.Errorf("the request is %s (%q) and the content is %q; want %s and %q", r.Status, r.Reason, got, status, content)
	}
}

func TestCourseOfARequest(t *testing.T) {
	t.Parallel()
	const approved, running = "rw asks, vw approve, ", "rw asks for a canary, vw approve, rw publish, "
	const unrecorded = "rw asks for a canary, vw approve, rw tries without closing, rw closes without canary, "
	for _, c := range []struct {
		steps   string // all but the last succeed
		last    fault.Code
		status  review.Status
		content string
	}{
		{approved + "1s passes", "", review.Approved, "old"},
		{approved + "rw publish", "", review.Published, "new"},
		{"rw asks, rw publish", review.CodeState, review.Open, "old"},
		{"rw asks, rw approve", review.CodeAuthor, review.Open, "old"},
		{"rw asks, v approve", auth.CodeMayNot, review.Open, "old"},
		{approved + "rwe approve", "", review.Approved, "old"},
		{approved + "rw approve", review.CodeAuthor, review.Approved, "old"},
		{approved + "rwe fixes, vw approve", config.CodeCAS, review.Approved, "fixed"},
		{approved + "rw publish, vw approve, rw publish", "", review.Published, "new"},
		{running + "vw stops, rw publish", review.CodeState, review.Published, "old"},
		{approved + "vw reject, rw publish", review.CodeState, review.Rejected, "old"},
		{approved + "rw withdraw, rw publish", review.CodeState, review.Withdrawn, "old"},
		{approved + "rw publish, rwe fixes, rw publish", review.CodeState, review.Published, "fixed"},
		{"rw asks, rwe fixes, vw approve", config.CodeCAS, review.Open, "fixed"},
		{approved + "rwe fixes, rw publish", config.CodeCAS, review.Approved, "fixed"},
		{"rw asks, rwe fixes, 1s passes", "", review.Open, "fixed"},
		{approved + "rw schedule, rwe fixes, 1h passes", "", review.Stale, "fixed"},
		{"rw asks, rw update", "", review.Open, "old"},
		{"rw asks, rwe fixes, rw update", CodeMerge, review.Open, "fixed"},
		{"rw asks, rw schedule", review.CodeState, review.Open, "old"},
		{approved + "rw schedule, 1s passes", "", review.Scheduled, "old"},
		{approved + "rw schedule, 1h passes", "", review.Published, "new"},
		{approved + "rw schedule, rw cancel, 1h passes", "", review.Approved, "old"},

		// Canaries
		{running + "vw widens, rw moves, vw promotes", "", review.Published, "new"},
		{"rw asks for a canary, vw approve, rwe fixes, rw publish", config.CodeCAS, review.Approved, "fixed"},
		{"rw asks for a canary, rwe widens, vw approve", config.CodeCAS, review.Open, "old"},
		{"rwe tries, rw asks for a canary, rwe widens, vw approve", config.CodeCAS, review.Open, "old"},
		{running + "rw copies", CodeApproval, review.Published, "old"},
		{running + "vw stops, rw tries", CodeApproval, review.Published, "old"},
		{running + "vw stops, rwe tries, rw promotes", CodeApproval, review.Published, "old"},
		{running + "rwe fixes, rw promotes", CodeApproval, review.Published, "fixed"},
		{running + "rw promotes, rw tries", CodeApproval, review.Published, "new"},
		{running + "vw loses rights, rw widens", CodeApproval, review.Published, "old"},
		{"rwe deletes, " + running + "rw stops", "", review.Published, ""},
		{"rwe deletes, rwe tries, rw asks, rw stops", CodeApproval, review.Open, ""},
		{"rw asks for a canary, vw approve, rwe opens the namespace", auth.CodeMayNot, review.Approved, "old"},
		{approved + "rw tries, rw widens, rw promotes", "", review.Published, "new"},
		{approved + "rw tries, rw publish", "", review.Published, "new"},
		{approved + "rw tries, vw stops, rw publish", review.CodeState, review.Published, "old"},
		{"rw asks for two, vw approve, rw tries", CodeApproval, review.Approved, "old"},
		{"rw asks for a tag, vw approve, rw tries", CodeApproval, review.Approved, "old"},

		// Rules that are newer than the request
		{approved + "admin forbids all, rw publish", schema.CodeBroken, review.Failed, "old"},
		{running + "admin forbids all, rw promotes", schema.CodeBroken, review.Published, "old"},
		{"admin sets a schema, rw asks without attributes, vw approve, admin enforces own schemas, rw publish", schema.CodeBroken, review.Failed, "a: 1"},
		{"admin sets a schema, rw asks for no schema, vw approve, admin enforces own schemas, admin publish", auth.CodeMayNot, review.Failed, "a: 1"},
		{"admin sets a schema, admin enforces own schemas, admin asks for no schema, vw approve, rw publish", "", review.Published, "a: 2"},

		// Stored requests that lack their canary or authority, or that were published but not closed
		{unrecorded + "rw widens, rw promotes", "", review.Published, "new"},
		{unrecorded + "vw stops, rw tries", CodeApproval, review.Published, "old"},
		{unrecorded + "rw widens, vw stops, rwe tries, rw promotes", CodeApproval, review.Published, "old"},
		{"rwe skips later without authority, 1h passes", "", review.Published, "new"},
		{"rwe skips later without authority, rwe is recreated, 1h passes", "", review.Failed, "old"},
		{approved + "rw publishes without closing, rwe fixes, rw publish", "", review.Published, "fixed"},
		{approved + "rw publishes without closing, rwe fixes, 1s passes", "", review.Published, "fixed"},

		// Authority
		{"w asks, w withdraw", "", review.Withdrawn, "old"},
		{"rw asks, rwe approve, rw schedule, vw publish", auth.CodeMayNot, review.Scheduled, "old"},
		{"rw asks, rwe approve, rw schedule, vw schedule", auth.CodeMayNot, review.Scheduled, "old"},
		{"rw asks, rwe approve, rw schedule, vw cancel", auth.CodeMayNot, review.Scheduled, "old"},
		{"rw asks, rwe approve, rw schedule, vw reject", "", review.Rejected, "old"},
		{approved + "rwe schedule, rw publish", auth.CodeMayNot, review.Scheduled, "old"},
		{approved + "rw schedule, vw schedule, rwe publish", "", review.Published, "new"},
		{"rwe skips later, 1h passes", "", review.Published, "new"},
		{"rwe skips later, admin publish", "", review.Published, "new"},
		{"rwe skips later, rw publish", auth.CodeMayNot, review.Scheduled, "old"},
		{"rwe skips later, rw schedule", auth.CodeMayNot, review.Scheduled, "old"},
		{"rwe skips later, rwe cancel, rwe schedule", review.CodeState, review.Withdrawn, "old"},
		{"rwe skips later, rwe loses e, 1h passes", "", review.Failed, "old"},
		{"rwe skips later, rwe loses rights, 1s passes, rwe regains rights, 1h passes", "", review.Failed, "old"},
		{"rwe skips later, rwe is recreated, admin publish", CodeApproval, review.Failed, "old"},
		{"token skips later, 1h passes", "", review.Published, "new"},
		{"token skips later, token is revoked, 1h passes", "", review.Failed, "old"},
		{"token skips later, 3h passes", "", review.Failed, "old"},
		{"token asks, 3h passes, rw approve, rw publish", "", review.Published, "new"},
		{"rw asks, token approve, token is revoked, rw publish", CodeApproval, review.Failed, "old"},
		{approved + "token schedule, token is revoked, 1h passes", "", review.Failed, "old"},
		{approved + "vw loses rights, rw publish", CodeApproval, review.Failed, "old"},
		{approved + "rw loses rights, vw publish", CodeApproval, review.Failed, "old"},
		{"admin opens the namespace, rw skips later, admin closes the namespace, 1h passes", "", review.Failed, "old"},
	} {
		t.Run(c.steps, func(t *testing.T) {
			t.Parallel()
			d := newDesk(t)
			var err error
			for step := range strings.SplitSeq(c.steps, ", ") {
				d.must(err)
				err = d.do(step)
			}
			if fault.CodeOf(err) != c.last || (err == nil) != (c.last == "") {
				t.Errorf("the last step returned %v, want the code %q", err, c.last)
			}
			d.expect(c.status, c.content)
		})
	}
}

// interrupted runs a publish of request 1 while `before` intercepts the commands.
func (d *desk) interrupted(before func(journal.Command) error) error {
	d.must(d.do("rw asks"))
	d.must(d.do("vw approve"))
	defer d.useJournal(d.journal)
	d.useJournal(journaltest.Func(func(ctx context.Context, cmd journal.Command) (journal.Result, error) {
		if err := before(cmd); err != nil {
			return journal.Result{}, err
		}
		return d.journal.Submit(ctx, cmd)
	}))
	return d.do("rw publish")
}

func TestWithdrawalDuringAPublishWins(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	err := d.interrupted(func(journal.Command) error {
		d.useJournal(d.journal)
		return d.do("rw withdraw")
	})
	if d.expect(review.Withdrawn, "old"); fault.CodeOf(err) != review.CodeState {
		t.Errorf("the publish returned %v", err)
	}
}

func TestOnlyPermanentFaultsCloseARequest(t *testing.T) {
	t.Parallel()
	for f, status := range map[*fault.Error]review.Status{
		fault.New(fault.Unavailable, "no leader"): review.Approved, fault.New(fault.Limited, "too many writes"): review.Approved,
		fault.New(fault.Limited, "quota reached").WithCode("quota"): review.Failed,
	} {
		d := newDesk(t)
		err := d.interrupted(func(cmd journal.Command) error {
			if cmd.Kind == journal.KindGuarded {
				return f
			}
			return nil
		})
		if d.expect(status, "old"); err == nil {
			t.Errorf("%v was not returned", f)
		}
		if r, _ := d.Requests.Get(d.as("v"), 1); strings.Contains(r.Reason, f.Text) {
			t.Errorf("a viewer gets the reason %q", r.Reason)
		}
	}
}

func TestBadRequestsAreNotStored(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	next, other := put(d.k, "new"), keyIn("prod", "b")
	outdated, existing, half := next, next, strings.Repeat("x", maxRequestBytes/2+1)
	outdated.IfRevision, existing.IfAbsent = 1000, true
	for name, n := range map[string]NewRequest{
		"the same key twice": {Changes: []Change{next, Removal(d.k, "", config.Note{})}},
		"two namespaces":     {Changes: []Change{next, put(keyIn("dev", "a"), "1")}},
		"a canary in a set":  {Changes: []Change{asCanary(next, "beta", "10.0.0.1"), put(other, "1")}},
		"long comment":       {Title: strings.Repeat("订", config.MaxComment+1), Changes: []Change{next}},
		"outdated revision":  {Changes: []Change{outdated}},
		"already exists":     {Changes: []Change{existing}},
		"nothing to delete":  {Changes: []Change{Removal(other, "", config.Note{})}},
		"too large":          {Changes: []Change{put(d.k, half), put(other, half)}},
		"skips the approval": {Direct: true, PublishMs: d.now.Now().UnixMilli(), Changes: []Change{next}},
		"a time in the past": {PublishMs: 1, Changes: []Change{next}},
	} {
		if _, err := d.ask(d.as("rw"), n, n.Changes...); err == nil || len(d.d.Requests.All()) > 0 {
			t.Fatalf("%s: %v", name, err)
		}
	}
}

func TestRequestsShowChangedSecretsButConfirmNoGuess(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	var audited []string
	d.d.Audit = func(_ string, r journal.AuditRecord, err error) {
		if err == nil {
			audited = append(audited, r.Action+" "+r.User+" "+r.Name)
		}
	}
	text := func(password string) Change { return put(d.k, "port: 2\npassword: "+password+"\n") }
	d.must(d.write("rwe", put(d.k, "port: 1\npassword: Tulip4711\n")))
	for i, c := range []struct {
		author, password string
		id               uint64
		marked           bool
	}{
		{"rw", "Tulip4711", 1, false}, {"rw", "Maple0815", 2, true}, {"rw", "Maple0815", 2, true}, {"vw", "((hidden))", 1, false},
		{"vw", "Tulip4711", 3, true}, {"vw", "Maple0815", 4, true}, {"vw", "Maple0815", 4, true},
	} {
		r, err := d.ask(d.as(c.author), NewRequest{}, text(c.password))
		d.must(err)
		list, err := d.Requests.Proposals(t.Context(), d.as("vw"), r.ID, 0, false)
		if d.must(err); r.ID != c.id || strings.Contains(string(list[0].New), "((hidden-changed))") != c.marked {
			t.Errorf("case %d: request %d shows %q", i, r.ID, list[0].New)
		}
	}
	if r, _ := d.Requests.Get(d.as("vw"), 2); r.Items[0].MD5 == config.MD5(text("Maple0815").Content) {
		t.Error("a viewer gets the MD5")
	}
	if _, err := d.Requests.Proposals(t.Context(), d.as("vw"), 2, 0, true); fault.KindOf(err) != fault.Denied {
		t.Errorf("a viewer's reveal returned %v", err)
	}
	list, err := d.Requests.Proposals(t.Context(), d.as("rwe"), 2, 0, true)
	if d.must(err); !strings.Contains(string(list[0].Old), "Tulip4711") || !strings.Contains(string(list[0].New), "Maple0815") || !slices.Equal(audited, []string{"config.reveal rwe " + d.k.DataID}) {
		t.Errorf("revealed %q and %q, audited %q", list[0].Old, list[0].New, audited)
	}

	// A canary with a guessed password matches only the user's own request.
	for _, id := range []uint64{2, 4} {
		_, err := d.Requests.Act(t.Context(), d.as("rwe"), id, review.Action{Name: review.ActApprove})
		d.must(err)
		if err := d.write("vw", asCanary(text("Maple0815"), "beta", "10.0.0.1")); (err == nil) != (id == 4) {
			t.Errorf("after the approval of request %d: %v", id, err)
		}
	}
}
