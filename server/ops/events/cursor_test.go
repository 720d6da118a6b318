package events_test

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/notify"
)

// leadBriefly lets a new leader handle all events.
func (s *sources) leadBriefly(t *testing.T) {
	defer s.lead(t)()
	time.Sleep(time.Second)
}

// addByNacos adds a row that has no revision until `scan` is called.
func (s *sources) addByNacos(dataID string) (scan func()) {
	h := s.add("")
	h.Key.DataID, h.Revision = dataID, 0
	s.revision--
	return func() {
		s.revision++
		h.Revision = s.revision
	}
}

// keepRows deletes all history rows but the first n. Their IDs are used again.
func (s *sources) keepRows(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.history = s.history[:n]
}

// saveOldTarget saves the target with a start that has no position.
func (s *sources) saveOldTarget(t *testing.T) {
	end := s.service.End
	defer func() { s.service.End = end }()
	s.service.End = func(context.Context) (notify.Cursor, error) { return notify.Cursor{HistoryNID: s.lastNID()}, nil }
	s.target(t, nil)
	time.Sleep(time.Second)
}

// storeOldProgress stores progress whose cursors have no positions.
func (s *sources) storeOldProgress(t *testing.T, text string) {
	t.Helper()
	var p notify.Progress
	if err := json.Unmarshal([]byte(text), &p); err != nil {
		t.Fatal(err)
	}
	p.Version = s.service.Progress().Version + 1
	if err := s.service.Record(t.Context(), notify.Update{Progress: &p}); err != nil {
		t.Fatal(err)
	}
}

func TestNotificationsFollowPositions(t *testing.T) {
	for _, tt := range []struct {
		name string
		// play begins with the changes r11 and r12 in the rows 1 and 2, and without a target.
		play    func(*testing.T, *sources)
		want    string
		wantGap bool
	}{
		{name: "row that gets its revision after later ones", want: "r13 nacos", play: func(t *testing.T, s *sources) {
			s.target(t, nil)
			scan := s.addByNacos("nacos")
			s.publish(1)
			s.leadBriefly(t)
			scan()
		}},
		{name: "emptied history", want: "r13 r14 r15", wantGap: true, play: func(t *testing.T, s *sources) {
			s.target(t, nil)
			s.publish(1)
			s.leadBriefly(t)
			s.keepRows(0)
			s.publish(2)
		}},
		{name: "expired history", want: "r13 r15", wantGap: true, play: func(t *testing.T, s *sources) {
			s.target(t, nil)
			s.publish(3)
			s.history = slices.Delete(s.history, 3, 4)
			s.expiry = config.Expiry{NID: 4, BeforeMs: time.Now().UnixMilli() + 1}
		}},
		{name: "failover that loses a collected change", want: "other", play: func(t *testing.T, s *sources) {
			s.target(t, nil)
			s.publish(1)
			stop := s.lead(t)
			synctest.Wait() // the leader has read the change, and waits for more
			s.mu.Lock()
			s.history[2] = &config.History{NID: 3, Revision: 13, Key: config.Key{DataID: "other"}}
			s.mu.Unlock()
			time.Sleep(time.Second)
			stop()
		}},
		{name: "old start", want: "r13", play: func(t *testing.T, s *sources) {
			s.saveOldTarget(t)
			s.publish(1)
		}},
		{name: "old start, then emptied history", want: "r13 r14", wantGap: true, play: func(t *testing.T, s *sources) {
			s.saveOldTarget(t)
			s.publish(1)
			s.leadBriefly(t)
			s.keepRows(0)
			s.publish(1)
		}},
		{name: "old cursor", want: "r14 r15", play: func(t *testing.T, s *sources) {
			s.saveOldTarget(t)
			s.publish(3)
			s.storeOldProgress(t, `{"cursor":{"historyNid":3},"revision":13}`)
		}},
		{name: "old cursor after rows of Nacos", want: "r13 r16", play: func(t *testing.T, s *sources) {
			s.saveOldTarget(t)
			scanFirst, scanSecond := s.addByNacos("sent"), s.addByNacos("sent too")
			s.storeOldProgress(t, `{"cursor":{"historyNid":4},"revision":12}`)
			s.publish(1)
			scanFirst()
			s.leadBriefly(t)
			scanSecond()
			s.publish(1)
		}},
		{name: "old cursor beyond an emptied history", want: "r14", play: func(t *testing.T, s *sources) {
			s.saveOldTarget(t)
			s.publish(1)
			s.storeOldProgress(t, `{"cursor":{"historyNid":3},"revision":13}`)
			s.keepRows(0)
			s.publish(1)
		}},
		{name: "old backlog", want: "r14 r15 r16", play: func(t *testing.T, s *sources) {
			s.saveOldTarget(t)
			s.publish(4)
			s.storeOldProgress(t, `{"cursor":{"historyNid":5},"revision":15,"deferred":{"ops":{"historyNid":3}}}`)
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSources()
				s.publish(2)
				tt.play(t, s)
				s.leadBriefly(t)
				s.leadBriefly(t)

				var got []string
				for _, d := range s.service.Deliveries("ops") {
					for _, x := range d.Message.Items {
						got = append(got, x.DataID)
					}
				}
				if !slices.Equal(got, strings.Fields(tt.want)) {
					t.Errorf("notified of %q, want %s", got, tt.want)
				}
				if hasGap := strings.Contains(s.log.String(), "history was deleted"); hasGap != tt.wantGap {
					t.Errorf("the log is %q, want a gap: %t", s.log.String(), tt.wantGap)
				}
				if p := s.service.Progress(); p.Cursor.Position == "" || len(p.Deferred) > 0 {
					t.Errorf("the cursor is %+v with the backlogs %v, want a position and no backlog", p.Cursor, p.Deferred)
				}
			})
		})
	}
}
