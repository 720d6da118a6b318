package config

import (
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
)

// fullChecksum recomputes a state's checksum from scratch.
func fullChecksum(s *State) (sum uint64) {
	s.Each(func(k Key, it *Item) bool {
		sum += fingerprint(k, it)
		return true
	})
	return sum
}

func TestIncrementalChecksumMatchesFullScan(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		s, other := NewState(nil), NewState(nil)
		for range rapid.IntRange(1, 40).Draw(rt, "commands") {
			k := keyPB(key("public", "g", rapid.SampledFrom([]string{"a", "b", "c"}).Draw(rt, "key")))
			content := rapid.SampledFrom([]string{"x", "y"}).Draw(rt, "content")
			gray := rapid.Bool().Draw(rt, "gray")
			remove := rapid.Bool().Draw(rt, "remove")
			for _, one := range []*State{s, other} {
				if remove {
					mustDecide(t, one, KindRemove, &configpb.Remove{Key: k, Actor: &configpb.Actor{}})
					continue
				}
				p := publishPB(content)
				if gray {
					p = grayPB(canary.GrayBeta, canary.BetaRule("10.0.0.1"), content)
				}
				p.Key = k
				mustDecide(t, one, KindPublish, p)
			}
			if got := s.Sums().Now; got.Sum != fullChecksum(s) || got.Revision != s.Revision() {
				rt.Fatalf("the sum is %+v at revision %d, a scan has %d", got, s.Revision(), fullChecksum(s))
			}
		}
		if at, same, found := s.Sums().Compare(other.Sums()); !found || !same || at != s.Revision() {
			rt.Fatalf("two states after the same commands: %d %v %v", at, same, found)
		}
		loaded := NewState(nil)
		s.Each(func(_ Key, it *Item) bool {
			if it.Formal != nil {
				loaded.LoadEntry(it.Formal)
			}
			for _, g := range it.Grays {
				loaded.LoadGray(g)
			}
			return true
		})
		loaded.SetCounters(s.Counters())
		if loaded.Sums().Now != s.Sums().Now {
			rt.Fatalf("loaded: %+v, decided: %+v", loaded.Sums().Now, s.Sums().Now)
		}
	})
}

// Adopted rows keep their original revisions, so the node's revision may not advance.
func TestChecksumsDoNotMismatchDuringAdopt(t *testing.T) {
	ahead, behind := NewState(nil), NewState(nil)
	adopt := func(s *State, id string) {
		p := publishPB(id)
		p.Key = keyPB(key("public", "g", id))
		mustDecide(t, s, KindAdopt, &configpb.Adopt{Actor: &configpb.Actor{}, Rows: []*configpb.Adopt_Row{{Row: &configpb.Adopt_Row_Content{Content: &configpb.Adopt_Content{Publish: p, Revision: 1}}}}})
	}
	for _, s := range []*State{ahead, behind} {
		mustDecide(t, s, KindPublish, publishPB("own"))
		adopt(s, "a1")
	}
	adopt(ahead, "a2")
	if _, same, found := ahead.Sums().Compare(behind.Sums()); found && !same {
		t.Error("one that is behind counts as damaged")
	}
	adopt(behind, "a2")
	if _, same, found := ahead.Sums().Compare(behind.Sums()); !found || !same {
		t.Errorf("after the same commands: same %v, found %v", same, found)
	}
}

func TestChecksumsAreComparedAtCommonRevision(t *testing.T) {
	if race.Enabled(t) {
		t.Skip("slow with the race detector, and not concurrent")
	}
	ahead, behind := NewState(nil), NewState(nil)
	publish := func(s *State, i int) {
		mustDecide(t, s, KindPublish, publishPB(fmt.Sprint(i)))
	}
	for i := range 3 * markInterval {
		publish(ahead, i)
		if i < 2*markInterval+10 {
			publish(behind, i)
		}
	}
	if at, same, found := ahead.Sums().Compare(behind.Sums()); !found || !same || at != 2*markInterval {
		t.Errorf("compared at %d: same %v, found %v", at, same, found)
	}
	wrong := NewState(nil)
	publish(wrong, 99)
	for i := 1; i < 3*markInterval; i++ {
		publish(wrong, i)
	}
	wrong.LoadEntry(&Entry{Key: key("public", "g", "only here"), MD5: "x"})
	publish(wrong, 3*markInterval)
	publish(ahead, 3*markInterval)
	if _, same, found := ahead.Sums().Compare(wrong.Sums()); !found || same {
		t.Errorf("a node that has one more is told from the others: same %v, found %v", same, found)
	}
	if _, _, found := ahead.Sums().Compare(Sums{Now: Sum{Revision: 7}}); found {
		t.Error("nothing was at the same revision, and was compared")
	}
	for i := range (markCount + 9) * markInterval {
		publish(behind, i)
	}
	if n := len(behind.Sums().Marks); n != markCount {
		t.Errorf("%d marks are kept", n)
	}
}

// Two nodes apply the same log. From one entry on, one of them has a configuration more.
func TestChecksumsInLogFindEveryDivergence(t *testing.T) {
	const entries = 20
	play := func(extraAt int) (after [entries + 1]Sums) {
		s := NewState(nil)
		for i := 1; i <= entries; i++ {
			mustDecide(t, s, KindPublish, publishPB(fmt.Sprint(i/2)))
			if i == extraAt {
				extra := publishPB("extra")
				extra.Key = keyPB(key("public", "g", "extra"))
				mustDecide(t, s, KindPublish, extra)
			}
			s.ReachedIndex(uint64(i))
			after[i] = s.Sums()
		}
		return after
	}
	right := play(0)
	for extraAt := 1; extraAt <= entries; extraAt++ {
		wrong := play(extraAt)
		for a := 1; a <= entries; a++ {
			for b := 1; b <= entries; b++ {
				_, same, found := right[a].Compare(wrong[b])
				reached, distance := min(a, b), max(a-b, b-a)
				switch {
				case !found && reached > 2*distance:
					t.Fatalf("entries %d and %d were not compared", a, b)
				case found && !same && reached < extraAt:
					t.Fatalf("false alarm at entries %d and %d, before entry %d", a, b, extraAt)
				case same && reached-2*distance >= extraAt:
					t.Fatalf("entries %d and %d count as the same, although entry %d differs", a, b, extraAt)
				}
			}
		}
	}
}
