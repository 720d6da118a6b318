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
}

func newRecordingState() *recordingState {
	h := &recordingState{changed: map[Key]string{}}
	h.State = NewState(func(k Key, _, after *Item) { h.changed[k] = after.MD5For(canary.Client{}) })
	h.onEvent = func(x Event) { h.told = append(h.told, x) }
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
// current rows, and sees some of them twice.
func TestApplyExternalMatchesDecide(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		a, near, far := newRecordingState(), newRecordingState(), newRecordingState()
		var owed, last []journal.Change
		catchUp := func() {
			far.ApplyExternal(append(last, currentRows(a.State, owed)...)...)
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
		}
		if !reflect.DeepEqual(a.told, near.told) {
			rt.Fatalf("told\n%+v, not\n%+v", near.told, a.told)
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
	if got := s.Get(held.Key).Formal; string(got.Content) != "old" || len(s.told) != 1 {
		t.Errorf("held is %+v, told was %+v", got, s.told)
	}
}

// TestExternalChangeWithoutHistoryEmitsOneEvent covers a row that was edited directly in the database.
func TestExternalChangeWithoutHistoryEmitsOneEvent(t *testing.T) {
	s := newRecordingState()
	e := &Entry{Key: testKey, ID: 7, Revision: 3, MD5: "m", SrcUser: "alice", SrcIP: "10.0.0.1"}
	changed := *e
	changed.MD5 = "n" // a direct edit doesn't change the revision
	for range 2 {
		s.ApplyExternal(EntryChange{After: e})
	}
	s.ApplyExternal(EntryChange{After: &changed})
	for range 2 {
		s.ApplyExternal(EntryChange{Before: &Entry{Key: testKey}})
	}
	by := Event{Key: testKey, Revision: 3, User: "alice", IP: "10.0.0.1"}
	inserted, updated, removed := by, by, Event{Key: testKey, Op: OpDelete, Revision: 3}
	inserted.Op, inserted.MD5, updated.Op, updated.MD5 = OpInsert, "m", OpUpdate, "n"
	if want := []Event{inserted, updated, removed}; !reflect.DeepEqual(s.told, want) {
		t.Errorf("told %+v, want %+v", s.told, want)
	}
}
