package console_test

import (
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

func TestRequestSaysWhatItWasMergedWith(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.member(t, "alice", "prod:*:*", "rw")
	s.publish("prod", "shop", "sale.yml", "mode: a\nprice: 10\n", "carol")
	at := s.clock.Now().Add(time.Hour)
	proposeInProd(t, s, "sale.yml", "mode: a\nprice: 5\n", at.UnixMilli())
	address := page.RequestURL(1)
	s.post(address, fields("do", "approve", "updates", "0")).is(303)
	comment := review.Action{Name: review.ActComment, Text: "Is this net?", Item: 1, Side: review.SideNew, Line: 2}
	if _, err := s.Requests().Act(t.Context(), review.Actor{User: "alice"}, 1, comment); err != nil {
		t.Fatal(err)
	}

	s.publish("prod", "shop", "sale.yml", "name: shop\nmode: c\nprice: 10\n", "carol")
	s.get(address).is(200, "Still approved and on time.", "a → c", "Last published by carol", "Publishes on").hides("Stale")
	body := s.get(address).body
	line, text := strings.Index(body, "at=1-new-2#"), strings.Index(body, comment.Text)
	if line < strings.LastIndex(body, "mode") || text < line {
		t.Errorf("the comment is at byte %d and its line at %d, want both below the line of the key mode", text, line)
	}

	s.publish("prod", "shop", "sale.yml", "name: shop\nmode: c\nprice: 11\n", "carol")
	await.True(t, "the server comments", func() bool { return s.Requests().Get(1).BlockedNotice() != "" })
	local := at.In(time.FixedZone("", 345*60)).Format("15:04") + " UTC+5:45 can't be published: it is stale"
	s.get(address).is(200, "sale.yml would change", "Both change price. Changed by carol.").hides("will change")
	s.get(address, "Cookie", "nacre_zone=345:Asia/Kathmandu").is(200, "Conflicts with a newer version: sale.yml.", local).hides("Still")
}

func TestSchedulesOfOneKeySayWhichNeedsAnUpdate(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.member(t, "alice", "prod:*:*", "rw")
	s.publish("prod", "shop", "sale.yml", "mode: a\nprice: 10\n", "carol")
	proposeInProd(t, s, "sale.yml", "mode: a\nprice: 5\n", s.clock.Now().Add(time.Hour).UnixMilli())
	s.post(page.RequestURL(1), fields("do", "approve", "updates", "0")).is(303)
	reviewOf := func(content string) answer {
		return s.post(reviewPath, s.get(editPath+"?ns=prod&group=shop&dataId=sale.yml").form(reviewPath, "content", content))
	}
	reviewOf("mode: c\nprice: 10\n").is(200).hides("need an update", "unless it is updated")
	reviewOf("mode: a\nprice: 7\n").is(200, "that request will need an update. If it goes out later, this change will.")
	proposeInProd(t, s, "sale.yml", "mode: a\nprice: 7\n", s.clock.Now().Add(2*time.Hour).UnixMilli())
	s.get(page.RequestURL(2)).is(200, "is published first", "This request will then need an update").hides("unless it is updated")
}

func TestRequestToEditACanaryShowsThatCanary(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.member(t, "alice", "prod:*:*", "rw")
	k := config.Key{Namespace: "prod", Group: "shop", DataID: "pay.yml"}
	s.publish(k.Namespace, k.Group, k.DataID, "timeout: 10\n", "carol")
	withTimeout := func(value string) ops.Change {
		beta := &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("10.0.0.1")}
		return ops.Change{PublishRequest: config.PublishRequest{Key: k, Content: []byte("timeout: " + value + "\n"), Gray: beta}}
	}
	write := func(ch ops.Change) {
		if _, err := s.Ops().Configs.Write(t.Context(), s.Ops().System(), ch); err != nil {
			t.Fatal(err)
		}
	}
	write(withTimeout("20"))
	s.Propose(t, "alice", ops.NewRequest{Changes: []ops.Change{withTimeout("999")}})
	address := page.RequestURL(1)
	s.get(address).is(200, "Replaces the running canary", "10 → 999", "20 → 999", "Approve and update canary")

	write(ops.Removal(k, canary.GrayBeta, config.Note{}))
	s.get(address).is(200, "Stale", "has ended: pay.yml", "Update request").hides("Approve and", "Replaces the running")
	s.post(address, fields("updates", "0", "publish", "1")).is(409, "Update request")
	s.post(address, fields("updates", "0", "do", "update")).is(303)
	s.get(address).is(200, "10 → 999", "Approve and start canary").hides("20 → 999", "Stale")
}
