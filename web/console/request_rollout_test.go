package console_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/web/console/page"
)

// requestForSixClients opens request 1 with the given fields of the review, and returns the browser of an approver. The
// file has six clients, and the instance with the address `offline` is offline.
func requestForSixClients(t *testing.T, offline string, decision ...string) *browser {
	t.Helper()
	s := teams(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one", "")
	for i := range 6 {
		id, ip := fmt.Sprint(i), fmt.Sprint("127.0.1.", i+1)
		s.listen(id, ip, "shop", "a.txt")
		session := s.Naming().Open(naming.Client{ID: id, IP: ip, App: "shop"}, nil)
		instance := naming.Instance{IP: ip, Port: 80, Weight: 1, Healthy: true, Enabled: ip != offline, Ephemeral: true}
		if err := session.Register(naming.Key{Namespace: "public", Group: "g", Name: "shop"}, instance); err != nil {
			t.Fatal(err)
		}
	}
	s.saveSettings("public", "approval", "1").is(303)
	bob := s.member(t, "bob", "public:*:*", "rw")
	s.post(publishPath, s.editAndReview("a.txt", "content", "two").form(publishPath, decision...)).to(page.RequestURL(1))
	return bob
}

// approveAndExpect approves and publishes request 1, and checks the message on the next page.
func approveAndExpect(t *testing.T, approver *browser, message string) {
	t.Helper()
	next := approver.follow(approver.post("/console/requests/request", fields("id", "1", "updates", "0", "publish", "1")))
	if _, toast, _ := strings.Cut(next.body, `id="toasts"`); !strings.Contains(toast, message) {
		t.Errorf("the message after the approval is %.500s, want %q", toast, message)
	}
}

func TestRequestedRolloutCountsOfflineClientAndSaysThatItStarted(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, offline string
		first         int
	}{
		{name: "offline client in a later step", offline: "127.0.1.6", first: 2},
		{name: "offline client in the first step", offline: "127.0.1.1", first: 3},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			bob := requestForSixClients(t, c.offline, "for", "guarded")
			button := fmt.Sprintf("%d of 6 clients first", c.first)
			bob.get(page.RequestURL(1)).is(200, "for 6 clients (shop), in 3 steps.", button, "Step 3 6 clients")
			approveAndExpect(t, bob, "Started the rollout of request 1.")
			bob.get(page.RequestURL(1)).is(200, fmt.Sprintf("0/%d received", c.first))
			bob.get("/console/config"+keyQuery("a.txt")).is(200, "Rollout running", "Step 3 6 clients")
		})
	}
}

func TestApprovedCanarySaysThatItStarted(t *testing.T) {
	t.Parallel()
	bob := requestForSixClients(t, "", "for", "some", "by", "ip", "others", "127.0.1.2")
	approveAndExpect(t, bob, "Started the canary of request 1.")
}

func TestSentenceNamesApplicationsBeforeTheTime(t *testing.T) {
	t.Parallel()
	bob := requestForSixClients(t, "", page.FieldPublishAt, time.Now().Add(48*time.Hour).Format("2006-01-02T15:04"))
	bob.get(page.RequestURL(1)).is(200, "for 6 clients (shop) on ").hides(": shop.")
}
