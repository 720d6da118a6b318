package console_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

const widenPath = canaryPath + "/widen"

// pod connects a client that listens to a configuration in the default group. It returns the client properties used
// by canary rules.
func (s *site) pod(ip, app string, labels map[string]string, dataID string) canary.Client {
	s.t.Helper()
	all := map[string]string{canary.LabelApp: app}
	for k, v := range labels {
		all["app_"+k] = v
	}
	c := delivery.Client{ID: ip, Transport: delivery.GRPC, IP: ip, Remote: ip + ":1", App: app, SDK: "test:v1", Labels: all}
	session := s.Delivery().Open(c, noopNotifier{})
	atEnd(s.t, session.Close)
	if _, err := session.Listen([]delivery.Watch{{Key: config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: dataID}, MD5: "-"}}); err != nil {
		s.t.Fatal(err)
	}
	return canary.Client{IP: ip, Labels: all}
}

func TestReviewSaysWhyItSuggestsAHigherPercentage(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one\n", "alice")
	const reason = "no connected client receives the canary"
	s.editAndReview("a.txt", "content", "two\n").is(http.StatusOK).hides(reason)
	if canary.PercentRule(10).Matches(s.pod("10.0.0.1", "shop", nil, "a.txt")) {
		t.Fatal("the client is among the first 10%, want one with another address")
	}
	s.editAndReview("a.txt", "content", "two\n").is(http.StatusOK, reason)
}

func TestCanaryStartsWithAPercentageAndIsWidened(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one\n", "alice")
	matching := map[int]int{}
	for i := range 30 {
		c := s.pod(fmt.Sprintf("10.0.0.%d", i+1), "shop", map[string]string{"zone": fmt.Sprintf("z%d", i%3)}, "a.txt")
		for _, percent := range []int{10, 50} {
			if canary.PercentRule(percent).Matches(c) {
				matching[percent]++
			}
		}
	}
	sees := func(percent int) string { return fmt.Sprintf("%d of 30 clients match", matching[percent]) }
	receive := func(percent int) string { return fmt.Sprintf("%d clients receive this canary", matching[percent]) }

	review := s.editAndReview("a.txt", "content", "two\r\n").is(http.StatusOK, sees(10), "zone=z1 10 clients", "shop 30 clients")
	again := s.postParts(reviewPath, review.form(publishPath, "for", "some", "percent", "50", "do", "clients"), nil).is(http.StatusOK, sees(50))
	if f := again.form(publishPath); f.Get("for") != "some" || f.Get("percent") != "50" {
		t.Errorf("the choice was lost: %v", f)
	}
	s.postParts(publishPath, review.form(publishPath, "for", "some", "percent", "0"), nil).is(http.StatusBadRequest, "Enter a whole number from 1 to 100.")
	s.follow(s.postParts(publishPath, review.form(publishPath, "for", "some"), nil)).is(http.StatusOK, "10% of all clients", receive(10))
	first := s.gray("a.txt", canary.GrayPercent)
	if first == nil || first.Rule != canary.PercentRule(10) || string(first.Content) != "two\n" || string(s.storedEntry("a.txt").Content) != "one\n" {
		t.Fatalf("the canary is %+v", first)
	}

	s.get(canaryPath+"/clients"+keyQuery("a.txt", "gray", "percent", "by", "percent", "percent", "50")).is(http.StatusOK, sees(50), "canary by percentage")
	open := s.get("/console/config"+keyQuery("a.txt", "widen", "percent")).is(http.StatusOK, "Clients of this canary", sees(10))
	s.post(widenPath, open.form(widenPath, "percent", "101")).is(http.StatusBadRequest, "Enter a whole number from 1 to 100.")
	s.post(widenPath, open.form(widenPath, "percent", "50", "do", "clients")).is(http.StatusOK, sees(50))
	widened := s.follow(s.post(widenPath, open.form(widenPath, "percent", "50"))).is(http.StatusOK, "50% of all clients", receive(50))
	undone := s.follow(s.post(widenPath, widened.form(widenPath))).is(http.StatusOK, "10% of all clients", receive(10))
	s.follow(s.post(widenPath, undone.form(widenPath))).is(http.StatusOK, "50% of all clients", receive(50))
	if g := s.gray("a.txt", canary.GrayPercent); g.Rule != canary.PercentRule(50) || string(g.Content) != "two\n" || g.ID != first.ID {
		t.Fatalf("the canary is %+v", g)
	}
	s.post(widenPath, open.form(widenPath, "percent", "90")).is(http.StatusConflict, "Check the rollout")

	open = s.get("/console/config" + keyQuery("a.txt", "widen", "percent"))
	s.follow(s.post(widenPath, open.form(widenPath, "by", "app", "client-app", "shop", "other-apps", "pay"))).is(http.StatusOK, "Clients of shop, pay", "30 clients receive this canary")
	if s.gray("a.txt", canary.GrayPercent) != nil {
		t.Error("the canary for a percentage is still there")
	}
	const name = "tagv2_AppName_shop_pay"
	if g := s.gray("a.txt", name); g == nil || g.Rule != canary.LabelRule("AppName=shop,pay") || string(g.Content) != "two\n" {
		t.Fatalf("the canary is %+v", g)
	}
	open = s.get("/console/config"+keyQuery("a.txt", "widen", name)).is(http.StatusOK, "30 of 30 clients match")
	if f := open.form(widenPath); f.Get("client-app") != "shop" || f.Get("other-apps") != "pay" {
		t.Errorf("the applications are offered as %v", f)
	}
	f := open.form(widenPath, "by", "label", "other-labels", "zone=z2&&env=prod || zone = z9")
	f["client-label"] = []string{"zone=z0", "zone=z1"}
	s.follow(s.post(widenPath, f)).is(http.StatusOK, "20 clients receive this canary")
	if g := s.gray("a.txt", name); g == nil || g.Rule != canary.LabelRule("zone=z0,z1,z9||zone=z2&&env=prod") {
		t.Fatalf("the canary is %+v", g)
	}
	s.post(widenPath, open.form(widenPath, "by", "label", "other-labels", "zone")).is(http.StatusBadRequest, "Enter labels as key=value")

	page := s.get("/console/config" + keyQuery("a.txt"))
	s.post(canaryPath+"/promote", page.form(canaryPath+"/promote")).is(http.StatusSeeOther)
	if got := string(s.storedEntry("a.txt").Content); got != "two\n" || len(s.Configs().Item(s.storedEntry("a.txt").Key).Grays) != 0 {
		t.Errorf("after promoting, all clients receive %q", got)
	}
}

func TestWideningDoesNotOverwriteOtherCanaryKind(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a.txt"}
	s.publishAs("alice", config.PublishRequest{Key: k, Content: []byte("A"), Gray: &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("10.0.0.1")}})
	s.publishAs("alice", config.PublishRequest{Key: k, Content: []byte("B"), Gray: &config.GrayTarget{Name: canary.GrayPercent, Rule: canary.PercentRule(5)}})
	open := s.get("/console/config" + keyQuery("a.txt", "widen", "beta"))
	s.post(widenPath, open.form(widenPath, "by", "percent", "percent", "20")).is(http.StatusBadRequest, "Another canary of this type exists: 5% of all clients.")
	if a, b := s.gray("a.txt", "beta"), s.gray("a.txt", "percent"); string(a.Content) != "A" || string(b.Content) != "B" || b.Rule != canary.PercentRule(5) {
		t.Errorf("%+v, %+v", a, b)
	}
}

func TestCanaryConfirmationsNameTheClientsThatChange(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a.txt"}
	for _, ip := range []string{"10.0.0.1", "10.0.0.2", "10.0.0.3"} {
		s.pod(ip, "shop", nil, "a.txt")
	}
	s.publishAs("alice", config.PublishRequest{Key: k, Content: []byte("A"), Gray: &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("10.0.0.1")}})
	s.get("/console/config"+keyQuery("a.txt")).is(http.StatusOK, "1 client will find no configuration", "All 3 clients receive this version").
		hides("return to the published version", "The replaced version")
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one", "alice")
	s.publishAs("alice", config.PublishRequest{Key: k, Content: []byte("B"), Gray: &config.GrayTarget{Name: "other", Rule: canary.LabelRule("AppName=pay")}})
	s.get("/console/config"+keyQuery("a.txt")).is(http.StatusOK, "1 client returns to the published version", "2 of 3 clients receive this version", "The replaced version")
}

func TestWideningInProductionNeedsNoTyping(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("prod", "live")
	k := config.Key{Namespace: "prod", Group: "DEFAULT_GROUP", DataID: "a.txt"}
	s.publishAs("alice", config.PublishRequest{Key: k, Content: []byte("A"), Gray: &config.GrayTarget{Name: canary.GrayPercent, Rule: canary.PercentRule(5)}})
	open := s.get("/console/config" + keyQuery("a.txt", "ns", "prod", "widen", "percent")).is(http.StatusOK)
	s.post(widenPath, open.form(widenPath, "percent", "40")).is(http.StatusSeeOther)
	if g := s.Configs().Item(k).Gray(canary.GrayPercent); g.Rule != canary.PercentRule(40) {
		t.Errorf("%+v", g.Rule)
	}
}

func TestReadersSeeCanariesWithoutButtons(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	k := config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a.txt"}
	s.publishAs("alice", config.PublishRequest{Key: k, Content: []byte("A"), Gray: &config.GrayTarget{Name: canary.GrayPercent, Rule: canary.PercentRule(5)}})
	s.get("/console/config"+keyQuery("a.txt")).is(http.StatusOK, "Change clients", "Publish to all", "Stop canary")
	reader := s.member(t, "reader", "public:*:*", "r")
	reader.get("/console/config"+keyQuery("a.txt", "widen", "percent")).is(http.StatusOK, "5% of all clients").hides("Publish to all", "Stop canary", "Change clients")
	reader.post(widenPath, fields("ns", "public", "group", "DEFAULT_GROUP", "dataId", "a.txt", "gray", "percent", "by", "percent", "percent", "50")).is(http.StatusForbidden)
}

func TestClientsTabCountsOneClientInTheSingular(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one", "")
	s.listen("2", "127.0.1.2", "shop", "a.txt")
	session := s.Delivery().Open(delivery.Client{ID: "1", IP: "127.0.1.1"}, noopNotifier{})
	atEnd(t, session.Close)
	k := config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a.txt"}
	if _, err := session.Listen([]delivery.Watch{{Key: k, MD5: s.storedEntry("a.txt").MD5}}); err != nil {
		t.Fatal(err)
	}
	review := s.editAndReview("a.txt", "content", "two")
	s.postParts(publishPath, review.form(publishPath, "for", "some", "by", "ip", "others", "127.0.1.2"), nil).is(http.StatusSeeOther)
	s.get("/console/config/clients"+keyQuery("a.txt")).is(http.StatusOK, "1 of 2 has revision 1.")
}

func TestBannerKeepsLostClientsAndHotFixes(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a.txt"}
	at := "/console/config" + keyQuery("a.txt")
	s.publish("public", "DEFAULT_GROUP", "a.txt", "a\n-\nb\n", "alice")
	s.pod("10.0.0.2", "shop", nil, "a.txt")
	victim := s.Delivery().Open(delivery.Client{ID: "1", IP: "10.0.0.1"}, noopNotifier{})
	if _, err := victim.Listen([]delivery.Watch{{Key: k}}); err != nil {
		t.Fatal(err)
	}
	review := s.editAndReview("a.txt", "content", "A\r\n-\r\nb\r\n").is(http.StatusOK, "can't see wrong results", "sees only crashes and failed starts")
	s.postParts(publishPath, review.form(publishPath, "for", "some", "by", "ip", "others", "10.0.0.1"), nil).is(http.StatusSeeOther)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "a\n-\nB\n", "bob")
	s.get("/console/config/clients"+keyQuery("a.txt")).is(http.StatusOK, "0 of 2 have revision 3. 1 keeps the canary.", "Nacre can't see whether")
	victim.Close()
	outdated := s.get(at).is(http.StatusOK, "1 of 1 canary clients disconnected, 0 of 1 others.", "0/1 received", "Revision 3 was published after this canary.").hides("Publish this canary to all clients?")
	s.post(canaryPath+"/promote", outdated.form(canaryPath+"/stop")).is(http.StatusConflict, "Revision 3")
	s.post(canaryPath+"/steer", outdated.form(canaryPath+"/steer", "do", "update")).is(http.StatusSeeOther)
	s.postParts(publishPath, s.editAndReview("a.txt", "content", "a\r\n-\r\nC\r\n").form(publishPath), nil).is(http.StatusSeeOther)
	s.post(canaryPath+"/promote", s.get(at).form(canaryPath+"/promote")).is(http.StatusSeeOther)
	if got := string(s.storedEntry("a.txt").Content); got != "A\n-\nC\n" {
		t.Errorf("published %q", got)
	}
}
