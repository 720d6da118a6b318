package config

import (
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

// recordingState is a State that records its events and change notifications.
type recordingState struct {
	*State
	told    []Event
	changed map[Key]string
	gaps    int // calls of onUnrecorded
}

func newRecordingState() *recordingState {
	h := &recordingState{changed: map[Key]string{}}
	h.State = NewState(func(k Key, _, after *Item) { h.changed[k] = after.MD5For(canary.Client{}) })
	h.onEvent = func(x Event) {
		x.NID = 0 // only events from the database have it
		h.told = append(h.told, x)
	}
	h.onUnrecorded = func(uint64) { h.gaps++ }
	return h
}

// currentRows returns the current value in s of each changed row, as a later scan of the database would see it.
func currentRows(s *State, changes []journal.Change) []journal.Change {
	var rows []journal.Change
	for _, c := range changes {
		switch c := c.(type) {
		case EntryChange:
			k := afterOrBefore(c.Before, c.After).Key
			if it := s.Get(k); it.hasFormal() {
				rows = append(rows, EntryChange{After: it.Formal})
			} else {
				rows = append(rows, EntryChange{Before: &Entry{Key: k}})
			}
		case GrayChange:
			of := afterOrBefore(c.Before, c.After)
			if g := s.Get(of.Key).Gray(of.Name); g != nil {
				rows = append(rows, GrayChange{After: g})
			} else {
				rows = append(rows, GrayChange{Before: &Gray{Key: of.Key, Name: of.Name}})
			}
		case CapacityChange:
			rows = append(rows, CapacityChange{After: s.Capacity(c.After.Namespace, c.After.Group)})
		}
	}
	return rows
}

// TestApplyExternalMatchesDecide decides commands on one state. A second state applies each
// command's changes immediately and must emit the same events. A third only catches up occasionally from the
// current rows, and sees some of them twice. It gets each history row once, and must emit the same events, too.
func TestApplyExternalMatchesDecide(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		a, near, far := newRecordingState(), newRecordingState(), newRecordingState()
		var owed, last []journal.Change
		catchUp := func() {
			rows := append(last, currentRows(a.State, owed)...)
			for _, c := range owed {
				if h, ok := c.(HistoryAdded); ok && !h.Whole {
					rows = append(rows, h)
				}
			}
			far.ApplyExternal(rows...)
			far.Reach(a.Revision())
			last, owed = currentRows(a.State, owed), nil
		}
		for range rapid.IntRange(1, 60).Draw(rt, "n") {
			kind, m := drawCommand(rt)
			_, changes, err := a.Decide(command(t, kind, m))
			if err != nil {
				rt.Fatal(err)
			}
			near.ApplyExternal(changes...)
			near.Reach(a.Revision())
			checkCounts(rt, near.State)
			owed = append(owed, changes...)
			if rapid.IntRange(0, 3).Draw(rt, "look") == 0 {
				catchUp()
			}
		}
		catchUp()
		for name, s := range map[string]*recordingState{"near": near, "far": far} {
			if !reflect.DeepEqual(dump(a.State), dump(s.State)) || a.Sums().Now.Revision != s.Sums().Now.Revision || a.Sums().Now.Sum != s.Sums().Now.Sum || !reflect.DeepEqual(a.capacity, s.capacity) {
				rt.Fatalf("%s holds %+v, not %+v", name, dump(s.State), dump(a.State))
			}
			for k := range a.changed {
				if got := s.changed[k]; got != a.Get(k).MD5For(canary.Client{}) {
					rt.Fatalf("%s was told %q last of %v, held is %q", name, got, k, a.Get(k).MD5For(canary.Client{}))
				}
			}
			checkCounts(rt, s.State)
			if !reflect.DeepEqual(a.told, s.told) {
				rt.Fatalf("events of %s =\n%+v, want\n%+v", name, s.told, a.told)
			}
			if a.gaps == 0 && s.gaps > 0 {
				rt.Fatalf("%s reported %d unrecorded changes, want none", name, s.gaps)
			}
		}
	})
}

func TestApplyExternalIgnoresOlderRevisions(t *testing.T) {
	s := newRecordingState()
	_, first := mustDecide(t, s.State, KindPublish, publishPB("one"))
	_, gray := mustDecide(t, s.State, KindPublish, grayPB(canary.GrayBeta, canary.BetaRule("10.0.0.9"), "g1"))
	mustDecide(t, s.State, KindPublish, publishPB("two"))
	mustDecide(t, s.State, KindPublish, grayPB(canary.GrayBeta, canary.BetaRule("10.0.0.9"), "g2"))
	held := dump(s.State)
	s.told = nil
	s.ApplyExternal(append(first[:1:1], gray[0])...)
	if got := dump(s.State); !reflect.DeepEqual(got, held) || len(s.told) != 0 {
		t.Errorf("held is %+v, told was %+v", got, s.told)
	}
}

// A configuration that was deleted and then restored from a backup has its old revision again.
func TestApplyExternalAcceptsRecreatedConfigWithOlderRevision(t *testing.T) {
	s := newRecordingState()
	mustDecide(t, s.State, KindPublish, publishPB("one"))
	mustDecide(t, s.State, KindPublish, publishPB("two"))
	held := s.Get(key("public", "g", "a")).Formal
	anew := *held
	anew.ID, anew.Revision, anew.Content, anew.MD5 = held.ID+1, 1, []byte("old"), MD5([]byte("old"))
	s.told = nil
	s.ApplyExternal(EntryChange{After: &anew})
	s.Reach(3)
	if got := s.Get(held.Key).Formal; string(got.Content) != "old" || s.gaps != 1 {
		t.Errorf("content = %q after %d unrecorded changes, want the old one after 1", got.Content, s.gaps)
	}
}

func TestOnlyHistoryRowsCauseEvents(t *testing.T) {
	entry := &Entry{Key: testKey, ID: 7, Revision: 3, MD5: "m"}
	edited, resealed := *entry, *entry
	edited.MD5 = "n"
	resealed.EncryptedDataKey = "another key"
	row := HistoryAdded{Row: &History{Key: testKey, Op: OpUpdate, Revision: 4}}
	for name, tt := range map[string]struct {
		parts        [][]journal.Change
		events, gaps int
	}{
		"edit without a row":          {[][]journal.Change{{EntryChange{After: &edited}}}, 0, 1},
		"deletion without a row":      {[][]journal.Change{{EntryChange{Before: entry}}}, 0, 1},
		"edit with an imported row":   {[][]journal.Change{{EntryChange{After: &edited}, HistoryAdded{Row: row.Row, Whole: true}}}, 0, 1},
		"edit with its row":           {[][]journal.Change{{EntryChange{After: &edited}, row}}, 1, 0},
		"edit whose row comes later":  {[][]journal.Change{{EntryChange{After: &edited}}, {EntryChange{After: &edited}, row}}, 1, 0},
		"only the stored form is new": {[][]journal.Change{{EntryChange{After: &resealed}}}, 0, 0},
	} {
		s := newRecordingState()
		s.LoadEntry(entry)
		for _, part := range tt.parts {
			s.ApplyExternal(part...)
		}
		s.Reach(4)
		s.Reach(5)
		if len(s.told) != tt.events || s.gaps != tt.gaps {
			t.Errorf("%s: %d events and %d gaps, want %d and %d", name, len(s.told), s.gaps, tt.events, tt.gaps)
		}
	}
}
