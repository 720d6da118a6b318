package console_test

import (
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/notify/notifytest"
)

func TestNotificationTargetsAreManaged(t *testing.T) {
	t.Parallel()
	const secret = "secret-token"
	s := signedIn(t)
	var status atomic.Int64
	status.Store(http.StatusGone)
	hook := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(int(status.Load())) }))
	defer hook.Close()
	s.get("/console/settings/notifications").is(200, "No notification targets")
	s.get("/console/settings/notifications/new?kind=mail").is(200, "Recipients").hides("URL")
	s.get("/console/settings/notifications/new").is(200, "URL", "Leave empty to create one.", "Incident · Instance unhealthy").hides("Recipients")
	// `has` searches the whole page, including attributes and text outside the main element. `secret` is part of
	// the target's URL.
	has := func(a answer, texts ...string) {
		t.Helper()
		for _, want := range texts {
			if !strings.Contains(html.UnescapeString(a.body), want) {
				t.Errorf("%s lacks %q: %s", a.Request.URL, want, a.body)
			}
		}
		if strings.Contains(a.body, secret) {
			t.Errorf("%s shows the token", a.Request.URL)
		}
	}

	form := url.Values{"name": {"ops <b>"}, "kind": {"webhook"}, "url": {"ftp://x"}, "events": {"config.changed", "node.down"}, "stale": {"2.5"}, "language": {"en"},
		"namespaces": {"test, dev"}}
	has(s.post("/console/settings/notifications/new", form).is(404, "namespace test not found"), `value="test, dev"`)
	s.CreateNamespaces(t, "test", "dev")
	has(s.post("/console/settings/notifications/new", form).is(400, "Enter a URL that starts with https:// or http://."), `value="ops <b>"`, `value="test, dev"`)
	form.Set("url", hook.URL+"/"+secret)
	form.Set("stale", "soon")
	s.post("/console/settings/notifications/new", form).is(400, "Enter a number from 1 to 43200.")
	form.Set("stale", "2.5")
	created := s.post("/console/settings/notifications/new", form)
	has(created.is(200, "Copy this key to the receiver now", "ops <b>"))
	key := regexp.MustCompile(`whsec_[A-Za-z0-9+/=]{44}`).FindString(created.body)
	if key == "" {
		t.Fatal("the new key is not shown")
	}
	s.post("/console/settings/notifications/new", form).is(409, "This name is already in use.")
	target := "/console/settings/notifications/target?name=" + url.QueryEscape("ops <b>")
	page := s.get(target).is(200, "No messages yet")
	if has(page, `value="test, dev"`, `value="2.5"`); strings.Contains(page.body, key) {
		t.Error("the key is shown again")
	}

	name := url.Values{"name": {"ops <b>"}}
	has(s.follow(s.post("/console/settings/notifications/test", name)).is(200, "Test message from Nacre"), "Sending a test message to ops <b>.")
	wait := func(want notify.Status) (d *notify.Delivery) {
		t.Helper()
		await.Until(t, func() error {
			if d = s.Notify().Deliveries("ops <b>")[0]; d.Status != want {
				return fmt.Errorf("the delivery is %+v, want status %v", d, want)
			}
			return nil
		})
		return d
	}
	d := wait(notify.Failed)
	s.get(target).is(200, "Failed", "Reason: the receiver refused the message with status 410", "Retry")
	has(s.get("/console/settings/notifications").is(200, "Messages to ops <b> fail.", hook.URL, "Failed"))
	if overview := text(s.get("/?all=1").body); strings.Count(overview, "refused the message with status 410") != 1 {
		t.Errorf("the overview must name the failing target once, got: %s", overview)
	}
	status.Store(http.StatusOK)
	has(s.follow(s.post("/console/settings/notifications/retry", url.Values{"name": {"ops <b>"}, "id": {d.ID}})), "Sending the message again.")
	wait(notify.Delivered)
	s.get("/console/settings/notifications").is(200, "No target is failing.")
	s.get(target).is(200, "The last message was delivered just now.")
	resent := s.post("/console/settings/notifications/retry", url.Values{"name": {"ops <b>"}, "id": {d.ID}})
	has(s.follow(resent), "The message has already been delivered.")

	form.Del("url")
	form.Set("disabled", "1")
	has(s.post(target, form).is(400, "The form is incomplete", "Reload the page"), `name="disabled" value="1" checked`)
	form.Set("stored", s.get(target).hiddenValue("stored"))
	has(s.follow(s.post(target, form)).is(200, "Notifications are paused."), "Saved ops <b>.")
	has(s.get("/console/activity/audit?action=notify").is(200, "Saved a notification target", "Sent a test notification", "Retried a notification"))
	has(s.follow(s.submit(target, "/console/settings/notifications/remove")).is(200, "No notification targets"), "Deleted ops <b>.")
	s.get(target).is(404)
}

func TestTargetFailsWhileAMessageIsStuck(t *testing.T) {
	t.Parallel()
	var refused atomic.Value // the ID of the first message
	hook := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		id := r.Header.Get("Webhook-Id")
		if refused.CompareAndSwap(nil, id); refused.Load() == id {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	defer hook.Close()
	s := signedIn(t)
	notifytest.Save(t, s.Notify(), "ops", notify.Webhook, notify.Secrets{URL: hook.URL}, func(t *notify.Target) {
		t.Events = []notify.Type{notify.ApprovalRequested}
	})
	s.post("/console/settings/notifications/test", fields("name", "ops")).is(303)
	await.True(t, "the first message has failed", func() bool { return s.Notify().Deliveries("ops")[0].IsStuck() })
	s.post("/console/settings/notifications/test", fields("name", "ops")).is(303)
	await.True(t, "the second message is delivered", func() bool { return s.Notify().Deliveries("ops")[1].Status == notify.Delivered })
	s.get("/console/settings/notifications").is(200, "Messages to ops fail.", "Pending").hides("No target is failing.")
	s.get("/console/settings/notifications/target?name=ops").is(200, "Messages to ops fail.", "Retry")
}
