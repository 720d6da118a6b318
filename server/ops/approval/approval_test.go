package approval

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
)

func TestWhoMayPublishWithoutApproval(t *testing.T) {
	t.Parallel()
	r := start(t)
	for name, c := range map[string]struct {
		user, source, comment, given string
		key                          config.Key
		want                         outcome
		emergency                    bool
		reason                       string
	}{
		"no policy":                 {user: "alice", source: journal.ByConsole, key: dev},
		"writer":                    {user: "alice", comment: "urgent", key: prod, want: required, emergency: true},
		"anonymous":                 {key: prod, want: required, emergency: true},
		"API without a reason":      {user: "erin", source: journal.ByV1, key: prod, emergency: true},
		"console without a reason":  {user: "erin", source: journal.ByConsole, comment: " ", key: prod, want: outcome{fault.Invalid, CodeReason}, emergency: true},
		"the comment is the reason": {user: "erin", source: journal.ByConsole, comment: " outage ", given: "other", key: prod, emergency: true, reason: "outage"},
		"a separate reason":         {user: "erin", source: journal.ByConsole, given: "outage", key: prod, emergency: true, reason: "outage"},
	} {
		ctx := WithReason(journal.WithSource(r.as(c.user), c.source), c.given)
		reason, needed, err := r.Unapproved(ctx, config.Unapproved{Key: c.key, MD5: config.MD5([]byte("new")), Comment: c.comment})
		if r.returned(err, c.want); needed != c.emergency || reason != c.reason {
			t.Errorf("%s: needs an approval: %v, reason %q", name, needed, reason)
		}
	}
}

func canaryOf(content, ips string) config.SetItem {
	item := publish(prod, content)
	item.Publish.Gray = &config.GrayTarget{Name: "beta", Rule: canary.BetaRule(ips)}
	return item
}

func TestApprovalOfACanaryCoversOnlyItsContent(t *testing.T) {
	t.Parallel()
	r := start(t)
	r.returned(r.write("alice", canaryOf("new", "127.0.0.1")), required)
	id := r.approved(canaryOf("new", "127.0.0.1"))
	_, err := r.Publish(t.Context(), alice, id)
	r.must(err)
	r.expect(id, review.Published, prod, "old")

	r.returned(r.write("alice", canaryOf("other", "127.0.0.1")), required)
	r.returned(r.write("alice", canaryOf("new", "127.0.0.1,127.0.0.2")), ok)
	_, err = r.cfg.Configs.PromoteGray(r.as("alice"), config.Actor{User: "alice"}, prod, "beta", 0, config.Note{})
	r.must(err)
	r.expect(id, review.Published, prod, "new")
}

func TestCanaryCanBeStoppedButNotPromotedOverAHotFix(t *testing.T) {
	t.Parallel()
	r := start(t)
	id := r.approved(canaryOf("new", "127.0.0.1"))
	_, err := r.Publish(t.Context(), alice, id)
	r.must(err)
	r.must(r.write("erin", publish(prod, "fixed")))

	_, err = r.cfg.Configs.PromoteGray(r.as("alice"), config.Actor{User: "alice"}, prod, "beta", 0, config.Note{})
	r.returned(err, required)
	_, err = r.cfg.Configs.Remove(r.as("alice"), config.Actor{User: "alice"}, prod, "beta", config.Note{})
	r.must(err)
	r.expect(id, review.Published, prod, "fixed")
}

func TestBadRequestsAreNotStored(t *testing.T) {
	t.Parallel()
	r := start(t)
	outdated, existing := publish(prod, "new"), publish(prod, "new")
	outdated.Publish.IfRevision, existing.IfAbsent = 1000, true
	half := strings.Repeat("x", maxContents/2+1)
	for name, c := range map[string]struct {
		draft Draft
		want  outcome
	}{
		"the same key twice": {Draft{Items: []config.SetItem{publish(prod, "1"), {Remove: prod}}}, outcome{kind: fault.Invalid}},
		"two namespaces":     {Draft{Items: []config.SetItem{publish(prod, "1"), publish(dev, "1")}}, outcome{kind: fault.Invalid}},
		"long comment":       {Draft{Title: strings.Repeat("订", config.MaxComment+1), Items: []config.SetItem{publish(prod, "1")}}, outcome{kind: fault.Invalid}},
		"outdated revision":  {Draft{Items: []config.SetItem{outdated}}, stale},
		"already exists":     {Draft{Items: []config.SetItem{existing}}, stale},
		"nothing to delete":  {Draft{Items: []config.SetItem{{Remove: config.Key{Namespace: "prod", Group: "g", DataID: "none"}}}}, outcome{kind: fault.NotFound}},
		"too large":          {Draft{Items: []config.SetItem{publish(prod, half), publish(prodB, half)}}, outcome{kind: fault.Limited}},
		"skips the approval": {Draft{Direct: true, PublishMs: r.now.Now().UnixMilli(), Items: []config.SetItem{publish(prod, "1")}}, required},
		"a time in the past": {Draft{PublishMs: 1, Items: []config.SetItem{publish(prod, "1")}}, outcome{kind: fault.Invalid}},
	} {
		_, err := r.ask("alice", c.draft)
		if r.returned(err, c.want); len(r.All()) > 0 {
			t.Fatalf("%s: the request was stored", name)
		}
	}
}

func TestRepeatedRequestReusesOnlyTheSameOpenOne(t *testing.T) {
	t.Parallel()
	r := start(t)
	ask := func(content, desc string, usable bool, want uint64) {
		t.Helper()
		item := publish(prod, content)
		item.Publish.Desc = &desc
		got, err := r.ask("alice", Draft{Items: []config.SetItem{item}, Reuse: func(*review.Request) bool { return usable }})
		if r.must(err); got.ID != want {
			t.Errorf("got request %d, want %d", got.ID, want)
		}
	}
	ask("new", "", true, 1)
	ask("new", "", true, 1)
	ask("other", "", true, 2)
	ask("new", "another description", true, 3)
	r.must(r.do("withdraw"))
	ask("new", "", true, 4)
	ask("new", "", false, 5)
}
