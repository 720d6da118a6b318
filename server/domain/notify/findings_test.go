package notify_test

import (
	"testing"

	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/notify/notifytest"
)

func TestFailingTargetIsAFinding(t *testing.T) {
	type attempt struct {
		status   notify.Status
		attempts int
		afterMs  int64 // since the target was saved
	}
	for _, c := range []struct {
		name     string
		disabled bool
		attempts []attempt
		want     bool
	}{
		{name: "no message yet"},
		{name: "refused", attempts: []attempt{{notify.Delivered, 1, 1}, {notify.Failed, 1, 2}}, want: true},
		{name: "hiccup", attempts: []attempt{{notify.Pending, 3, 1}}},
		{name: "down, with a queue", attempts: []attempt{{notify.Pending, 4, 1}, {notify.Pending, 0, -1}}, want: true},
		{name: "tested, but still stuck", attempts: []attempt{{notify.Pending, 4, 1}, {notify.Delivered, 1, 2}}, want: true},
		{name: "corrected, but still stuck", attempts: []attempt{{notify.Pending, 4, -1}}, want: true},
		{name: "works again", attempts: []attempt{{notify.Failed, 1, 1}, {notify.Delivered, 1, 2}}},
		{name: "older message was retried", attempts: []attempt{{notify.Delivered, 1, 3}, {notify.Failed, 1, 2}}},
		{name: "corrected", attempts: []attempt{{notify.Failed, 1, -1}}},
		{name: "disabled", disabled: true, attempts: []attempt{{notify.Failed, 1, 1}}},
	} {
		s, _ := notifytest.New(nil)
		notifytest.Save(t, s, "ops", notify.Webhook, notify.Secrets{URL: "http://127.0.0.1:1/"}, func(t *notify.Target) { t.Disabled = c.disabled })
		record := func(d *notify.Delivery) {
			if err := s.Record(t.Context(), notify.Update{Deliveries: []*notify.Delivery{d}}); err != nil {
				t.Fatal(err)
			}
		}
		for _, a := range c.attempts {
			d := notify.NewDelivery("ops", notify.Message{Type: notify.NodeDown})
			record(d)
			d.Status = a.status
			d.Attempts = a.attempts
			d.LastMs = s.Target("ops").ModifiedMs + a.afterMs
			d.Reason = "status 404"
			record(d)
		}
		found := s.Findings()
		if (len(found) == 1) != c.want || c.want && found[0].EN.Problem != "Notifications don't reach the target ops: status 404." {
			t.Errorf("%s: %+v", c.name, found)
		}
	}
}
