package facts

import (
	"context"
	"testing"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

func TestLaggingNodeWritesFactsBetweenBatches(t *testing.T) {
	leader, lagging := timeline.New(), timeline.NewState()
	j := journaltest.New(leader.State)
	leader.Use(j, nil)
	var pending []journal.Change
	j.OnApply(func(_ journal.Command, changes []journal.Change) { pending = append(pending, changes...) })
	s := Store{State: lagging, Journal: j, CatchUp: func(context.Context) error {
		lagging.ApplyExternal(pending...)
		return nil
	}}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(leader.Record(t.Context(), &timeline.Batch{}))
	next := &timeline.Batch{Head: leader.Head()}
	must(s.Add(t.Context(), Removed("a")))
	must(s.Add(t.Context(), Removed("b")))
	must(leader.Record(t.Context(), next))
	must(s.Delete(t.Context(), Removed("b")))
	must(s.CatchUp(t.Context()))
	if a, b := s.Has(Removed("a")), s.Has(Removed("b")); !a || b {
		t.Errorf("has the added fact: %v, has the deleted fact: %v", a, b)
	}
}
