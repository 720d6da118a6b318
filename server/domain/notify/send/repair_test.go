package send_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/notify/notifytest"
	"github.com/nacre-server/nacre/server/domain/notify/send"
)

func TestRepairedTargetGetsWaitingMessagesAtOnce(t *testing.T) {
	t.Parallel()
	retry := func(row int) func(*notify.Service, string) error {
		return func(s *notify.Service, _ string) error {
			_, err := s.Retry(t.Context(), journal.Actor{}, "a", s.Deliveries("a")[row].ID)
			return err
		}
	}
	for name, repair := range map[string]func(s *notify.Service, url string) error{
		"test message": func(s *notify.Service, _ string) error {
			_, err := s.Test(t.Context(), journal.Actor{}, "a")
			return err
		},
		"corrected URL": func(s *notify.Service, url string) error {
			_, err := s.Edit(t.Context(), journal.Actor{}, notify.TargetEdit{Name: "a", Secrets: notify.Secrets{URL: url + "/new"}})
			return err
		},
		"retry of a refused message":  retry(0),
		"retry of the first in line":  retry(1),
		"retry of a message after it": retry(3),
	} {
		t.Run(name, func(t *testing.T) {
			var repaired atomic.Bool
			v := receive(t, func(n int, w http.ResponseWriter, _ *http.Request) {
				if n == 1 {
					w.WriteHeader(http.StatusBadRequest)
				} else if !repaired.Load() {
					w.WriteHeader(http.StatusServiceUnavailable)
				}
			})
			s, _ := notifytest.New(nil)
			notifytest.Save(t, s, "a", notify.Webhook, notify.Secrets{URL: v.URL}, nil)
			queue(t, s, "a", notify.Message{Type: notify.TestMessage}, notify.Message{Type: notify.TestMessage}, hostile(), hostile())
			run(t, s, send.Config{FirstRetry: time.Hour})
			await.True(t, "a test message holds up the changes", func() bool { return s.Deliveries("a")[1].IsStuck() })
			repaired.Store(true)
			if err := repair(s, v.URL); err != nil {
				t.Fatal(err)
			}
			await.True(t, "nothing is pending", func() bool { return s.Pending() == 0 })
			var want, got []string
			for _, d := range s.Deliveries("a")[1:4] {
				want = append(want, d.ID)
			}
			for _, r := range v.requests()[len(v.requests())-3:] {
				got = append(got, r.header.Get("Webhook-Id"))
			}
			if strings.Join(got, " ") != strings.Join(want, " ") {
				t.Errorf("the last requests have the IDs %v, want %v", got, want)
			}
		})
	}
}

func TestRetriesOnRequestUseUpNoAttempts(t *testing.T) {
	t.Parallel()
	v := receive(t, func(_ int, w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) })
	s, _ := notifytest.New(nil)
	notifytest.Save(t, s, "a", notify.Webhook, notify.Secrets{URL: v.URL}, nil)
	queue(t, s, "a", hostile())
	run(t, s, send.Config{FirstRetry: 10 * time.Minute})
	for n := 1; n <= 15; n++ {
		await.True(t, "the attempt has ended", func() bool { return s.Deliveries("a")[0].Attempts == n })
		d := s.Deliveries("a")[0]
		if wait := (time.Duration(d.NextMs-d.LastMs-d.TookMs) * time.Millisecond).Round(time.Minute); !d.IsStuck() || wait != 10*time.Minute {
			t.Fatalf("after attempt %d: got %+v, want it pending for the first interval", n, d)
		}
		if _, err := s.Retry(t.Context(), journal.Actor{}, "a", d.ID); err != nil {
			t.Fatal(err)
		}
	}
}
