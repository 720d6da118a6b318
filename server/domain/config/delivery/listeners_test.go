package delivery

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

func TestListenerFilter(t *testing.T) {
	w, k := newTestLedger(0), key("a")
	w.set(k, "m1", &config.Gray{Name: "beta", MD5: "b1", Rule: canary.Rule{Type: canary.RuleBeta, Expr: "10.0.0.2"}})
	one := w.Open(Client{ID: "one", Transport: GRPC, IP: "10.0.0.1", Remote: "10.0.0.1:5000", App: "Orders", SDK: "Go", Labels: map[string]string{"zone": "east"}}, &notificationCounter{})
	two, _ := open(w, "two", "10.0.0.2")
	three, _ := open(w, "three", "10.0.0.3")
	listen(t, one, "m1", k)
	listen(t, two, "b1", k)
	listen(t, three, "old", k)
	poll(t, w, Poller{IP: "10.0.0.4", Port: 9, App: "legacy"}, watches("m1", k)).EndPoll(false)
	for name, tc := range map[string]struct {
		where ListenerFilter
		want  []string
	}{
		"all, stale first":                   {ListenerFilter{}, []string{"10.0.0.3", "10.0.0.1", "10.0.0.2", "10.0.0.4"}},
		"not in sync":                        {ListenerFilter{NotInSync: true}, []string{"10.0.0.3"}},
		"in sync":                            {ListenerFilter{State: InSync}, []string{"10.0.0.1", "10.0.0.2", "10.0.0.4"}},
		"canary":                             {ListenerFilter{Gray: true}, []string{"10.0.0.2"}},
		"by application, in another case":    {ListenerFilter{Text: " orders "}, []string{"10.0.0.1"}},
		"by a label":                         {ListenerFilter{Text: "zone=east"}, []string{"10.0.0.1"}},
		"by the address of a polling client": {ListenerFilter{Text: "10.0.0.4:9"}, []string{"10.0.0.4"}},
		"text without a match":               {ListenerFilter{Text: "nowhere"}, nil},
		"text and state without a match":     {ListenerFilter{Text: "orders", State: Looping}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			x := w.Listeners(k, tc.where, 1, 100)
			if x.Total != len(tc.want) || len(x.Rows) != len(tc.want) || x.All != (SyncCounts{Listeners: 4, InSync: 3, Behind: 1}) {
				t.Fatalf("%d of %+v, want %v", x.Total, x.All, tc.want)
			}
			for i, ip := range tc.want {
				if x.Rows[i].Client.IP != ip {
					t.Errorf("%d is %s, want %s", i, x.Rows[i].Client.IP, ip)
				}
			}
		})
	}
	if x := w.Listeners(key("other"), ListenerFilter{}, 1, 10); x.Total != 0 || x.All.Listeners != 0 || x.Revision != 0 {
		t.Errorf("key without listeners: %+v", x)
	}
}

func TestListenersReportSyncDuration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, k := newTestLedger(0), key("a")
		w.set(k, "m1")
		s, _ := open(w, "one", "10.0.0.1")
		listen(t, s, "m1", k)
		if x := w.Listeners(k, ListenerFilter{}, 1, 10); x.ChangedMs != 0 || x.SyncedMs != 0 {
			t.Errorf("before the first change: %+v", x)
		}
		changed := w.wall()
		w.set(k, "m2")
		if x := w.Listeners(k, ListenerFilter{}, 1, 10); x.ChangedMs != changed || x.SyncedMs != 0 || x.BehindMs != changed || x.Revision != 2 {
			t.Errorf("while the change is pending: %+v", x)
		}
		time.Sleep(400 * time.Millisecond)
		s.TakePending(nil, 10)
		listen(t, s, "m2", k)
		time.Sleep(time.Minute)
		listen(t, s, "m2", k) // a second confirmation
		if x := w.Listeners(k, ListenerFilter{}, 1, 10); x.SyncedMs-x.ChangedMs != 400 || x.BehindMs != 0 || x.Revision != 2 {
			t.Errorf("want in sync after 400 ms, got %+v", x)
		}
	})
}

func TestNotifyAgainPushesToStaleClients(t *testing.T) {
	w, k := newTestLedger(0), key("a")
	w.set(k, "m1")
	slow, slowNotified := open(w, "slow", "10.0.0.1")
	quick, quickNotified := open(w, "quick", "10.0.0.2")
	for _, s := range []*Session{slow, quick} {
		listen(t, s, "m1", k)
	}
	poll(t, w, Poller{IP: "10.0.0.3", Port: 1}, watches("m1", k)).EndPoll(false)
	w.set(k, "m2")
	take := func(s *Session, attempt int) {
		t.Helper()
		if p := s.TakePending(nil, 10); len(p) != 1 || p[0].Revision != 2 || p[0].Attempt != attempt {
			t.Fatalf("took %+v, want attempt %d", p, attempt)
		}
	}
	take(slow, 1)
	take(quick, 1)
	if n := w.NotifyAgain(k, ""); n != 2 {
		t.Errorf("%d notified, want both gRPC clients", n)
	}
	take(slow, 2)
	take(quick, 2)
	listen(t, quick, "m2", k)
	before := quickNotified.n.Load()
	for _, tc := range []struct {
		name, id string
		key      config.Key
		want     int
	}{
		{"all stale clients", "", k, 1},
		{"stale client with a queued push", "slow", k, 1},
		{"client in sync", "quick", k, 0},
		{"unknown client", "gone", k, 0},
		{"key without listeners", "", key("other"), 0},
	} {
		if n := w.NotifyAgain(tc.key, tc.id); n != tc.want {
			t.Errorf("%s: %d, want %d", tc.name, n, tc.want)
		}
	}
	take(slow, 3)
	if p := slow.TakePending(nil, 10); len(p) != 0 {
		t.Errorf("%+v is due, too", p)
	}
	if quickNotified.n.Load() != before || slowNotified.n.Load() < 3 {
		t.Errorf("notified %d and %d times", slowNotified.n.Load(), quickNotified.n.Load())
	}
	slow.Close()
	if n := w.NotifyAgain(k, ""); n != 0 {
		t.Errorf("%d notified after the last stale client left", n)
	}
}
