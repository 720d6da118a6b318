package serving

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
)

// allFacts yields every combination of facts, including those that are added later.
func allFacts(yield func(Facts) bool) {
	var f Facts
	var fields, setValues []reflect.Value
	for _, field := range reflect.VisibleFields(reflect.TypeOf(f)) {
		if field.Anonymous {
			continue
		}
		set := reflect.ValueOf(true)
		if field.Type.Kind() != reflect.Bool {
			set = reflect.ValueOf(fault.New(fault.Unavailable, "%s", field.Name))
		}
		fields = append(fields, reflect.ValueOf(&f).Elem().FieldByIndex(field.Index))
		setValues = append(setValues, set)
	}
	var vary func(i int) bool
	vary = func(i int) bool {
		if i == len(fields) {
			return yield(f)
		}
		fields[i].SetZero()
		if !vary(i + 1) {
			return false
		}
		fields[i].Set(setValues[i])
		return vary(i + 1)
	}
	vary(0)
}

func anyOf(errs ...error) bool { return errors.Join(errs...) != nil }

// brokenPromise returns the first promise that the verdict for f breaks, or "".
func brokenPromise(f Facts) string {
	v := Decide(f)
	cheap := Decide(Facts{Data: f.Data, Confirmation: f.Confirmation})
	closed := f.Starting || anyOf(f.Excluded, f.Loading, f.ShutOut, f.Restore)
	current := f.Single || f.Recent
	knowsBetter := !current && f.PeerIsCurrent
	unverified := !current && !f.Ever
	failing := !current && f.Failure != nil
	unwritable := f.Stopping || anyOf(f.Folder, f.Storage, f.Pending, f.Unwritable)
	waits := f.Pending != nil && f.Storage == nil
	updated := unverified && !f.Unchanged
	switch {
	case anyOf(v.Clients) != closed:
		return "discovery works unless the node is closed"
	case anyOf(v.Reads) != (closed || knowsBetter):
		return "reads work unless the node knows a better one"
	case anyOf(v.Missing) != (closed || knowsBetter || unverified):
		return "only a node that was confirmed reports a missing file"
	case anyOf(v.Writes) != (!closed && (knowsBetter || unverified) && f.Storage != nil):
		return "a write waits only on a node that may be up to date"
	case anyOf(v.Ready) != (closed || knowsBetter || unverified || failing || unwritable):
		return "a node is ready unless something is known to be wrong"
	case anyOf(v.ReadyForReads) != (closed || knowsBetter || updated || waits || f.Stopping):
		return "an outage keeps the node in the load balancer"
	case v.ReadyForReads != nil && !errors.Is(v.ReadyForReads, v.Ready):
		return "both checks give the same reason"
	case v.Ready != nil && fault.KindOf(v.Ready) != fault.Unavailable:
		return "each reason is shown to users"
	case (knowsBetter || f.ShutOut != nil || f.OthersWork) && !v.Redirect:
		return "clients leave a node that is behind, or alone in refusing writes"
	case v.Redirect && !anyOf(f.Storage, f.ShutOut) && !f.PeerIsCurrent && !f.OthersWork:
		return "clients stay on a healthy node"
	case cheap.State != v.State || !errors.Is(cheap.Reads, v.Reads) || !errors.Is(cheap.Missing, v.Missing):
		return "reads don't depend on Health"
	}
	return ""
}

func TestDecideKeepsItsPromisesForAllFacts(t *testing.T) {
	for f := range allFacts {
		if promise := brokenPromise(f); promise != "" {
			t.Fatalf("%s: %+v gives %+v", promise, f, Decide(f))
		}
	}
}

func TestDecideNamesStateAndReason(t *testing.T) {
	down := fault.New(fault.Unavailable, "no leader")
	raft := Health{Storage: down, UsesRaft: true}
	for name, c := range map[string]struct {
		facts    Facts
		state    State
		reason   string
		redirect bool
	}{
		"election":      {Facts{Confirmation: Confirmation{Ever: true, Recent: true}, Health: raft}, Current, "no leader", true},
		"lost quorum":   {Facts{Confirmation: Confirmation{Ever: true}, Health: raft}, Outage, "no leader", true},
		"lost database": {Facts{Confirmation: Confirmation{Ever: true}, Health: Health{Storage: down}}, Outage, "no leader", false},
		"first to boot": {Facts{Health: raft}, Unverified, "no leader", true},
		"cut off":       {Facts{Confirmation: Confirmation{PeerIsCurrent: true}, Health: raft}, Behind, "no leader; another node is up to date", true},
		"changed key":   {Facts{Data: Data{ShutOut: fault.New(fault.Unavailable, "rejected")}, Health: raft}, Closed, "rejected", true},
	} {
		v := Decide(c.facts)
		if v.State != c.state || !strings.HasPrefix(fault.TextOf(v.Ready), c.reason) || v.Redirect != c.redirect {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

func TestDecideDoesNotAllocateForHealthyNode(t *testing.T) {
	healthy := Facts{Confirmation: Confirmation{Ever: true, Recent: true}}
	if n := testing.AllocsPerRun(10, func() { _ = Decide(healthy) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}
