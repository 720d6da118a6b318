package emptyguard

import (
	"reflect"
	"testing"

	"github.com/nacre-server/nacre/server/domain/timeline/facts"
)

// allFacts yields every combination of facts, including those that are added later.
func allFacts(yield func(Facts) bool) {
	var f Facts
	var fields []*bool
	for _, field := range reflect.VisibleFields(reflect.TypeOf(f)) {
		if !field.Anonymous {
			fields = append(fields, reflect.ValueOf(&f).Elem().FieldByIndex(field.Index).Addr().Interface().(*bool))
		}
	}
	for bits := range 1 << len(fields) {
		for i, field := range fields {
			*field = bits>>i&1 == 1
		}
		if !yield(f) {
			return
		}
	}
}

// afterwards returns the facts of the next check, once the node has acted on its verdict.
func afterwards(f Facts, v Verdict) Facts {
	f.Waited = f.Waited || v.Share == facts.Waited
	f.Started = f.Started || v.Share == facts.Started
	f.HadData = f.HadData || v.Share == facts.HadData
	f.Doubted = f.Doubted || v.Share == facts.Doubted
	f.HasSettled = f.HasSettled || v.Phase == Settled
	f.Serves = f.Serves || v.Phase != Waiting
	f.HasWaited = v.Phase == Waiting && (f.HasWaited || v.Cause == EarlierBackup)
	return f
}

// brokenPromise returns the first promise that the verdict for f breaks, or "".
func brokenPromise(f Facts) string {
	v := Decide(f)
	waits := v.Phase == Waiting
	saysNotFound := v.Phase == Looking || v.Phase == Settled
	inWait := (f.HasWaited || f.Waited) && !f.Started
	neverHadData := !f.HasData && !f.HadData && !f.HasSettled && !f.Opened && !f.PeerIsSettled
	suspects := f.Backup || f.SawBackup || f.Unreadable || f.Doubted || f.FoundLate
	next := Decide(afterwards(f, v))
	withoutSurvey := f
	withoutSurvey.Survey = Survey{}
	switch {
	case neverHadData && f.Backup && saysNotFound:
		return "an empty server beside a backup never says not found"
	case neverHadData && f.Unreadable && !f.HadClients && saysNotFound:
		return "an unused server that can't read its folder doesn't guess"
	case neverHadData && v.Phase == Settled:
		return "a server that has never had data keeps looking"
	case f.Doubted && !f.Opened && v.Phase != Doubting:
		return "only a restore or a decision ends a stored doubt, and discovery goes on until then"
	case f.FoundLate && !f.Opened && saysNotFound:
		return "data is no reason to ignore the backup of a predecessor"
	case f.Opened && v != (Verdict{Phase: Settled}):
		return "a restore or a decision ends every wait and doubt"
	case waits && (f.Serves || f.HasSettled || f.HadData || f.Started):
		return "a server that serves, or has had data, never waits"
	case waits && !inWait && (f.HadClients || f.HasData):
		return "data or clients, if only for discovery, keep a wait from beginning"
	case inWait && !f.Serves && !f.HasSettled && !f.Opened && !f.Doubted && !f.CaughtUp && (f.Backup || f.PeerIsSettled) && !waits:
		return "a part of a restore is no reason to serve"
	case !suspects && !f.MemberIsSilent && !f.PeerIsSettled && !saysNotFound:
		return "a first installation starts"
	case !suspects && v.Phase == Doubting:
		return "a doubt needs a backup or an unreadable folder"
	case f.HasData && !f.Predates && !f.FoundLate && !f.Doubted && v.Phase == Doubting:
		return "a server's own backup causes no doubt"
	case v.Share == facts.Doubted && !f.FoundLate && !(f.Backup && f.CaughtUp):
		return "only a backup that a current node has seen makes the cluster doubt"
	case (waits || v.Phase == Doubting) && v.Cause == NoCause:
		return "each refusal has a reason"
	case v.Share == facts.HadData && (!f.HasData || inWait):
		return "only data that is no part of a restore ends the search for the whole cluster"
	case waits != (v.Share == facts.Waited):
		return "a wait is stored before a restore can write"
	case f.isDecided() && Decide(withoutSurvey) != v:
		return "a node that skips the survey needs none"
	case next.Phase != v.Phase && (v.Phase != Looking || next.Phase != Settled):
		return "acting on a verdict doesn't overturn it"
	}
	return ""
}

func TestDecideKeepsItsPromisesForAllFacts(t *testing.T) {
	for f := range allFacts {
		if f.Serves && f.HasWaited { // a node records the end of its wait before it serves
			continue
		}
		if f.HadData && f.isInterrupted() { // it isn't stored during a wait, and no wait begins afterwards
			continue
		}
		if promise := brokenPromise(f); promise != "" {
			t.Fatalf("%+v gives %+v, want that %s", f, Decide(f), promise)
		}
	}
}
