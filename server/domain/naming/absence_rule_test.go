package naming

import (
	"testing"
	"time"
)

// allAbsenceFacts returns every combination of facts.
func allAbsenceFacts() (all []absenceFacts) {
	for why := nodeLost; why <= ownerLost; why++ {
		for answer := notProbed; answer <= Unprobeable; answer++ {
			for _, silentFor := range []time.Duration{0, time.Second, time.Minute, time.Hour} {
				for _, hold := range []time.Duration{0, 40 * time.Second, 5 * time.Minute} {
					for _, returnsQuickly := range []bool{false, true} {
						f := absenceFacts{cause: why, answer: answer, returnsQuickly: returnsQuickly, silentFor: silentFor, hold: hold}
						held := f
						held.isHeld = true
						all = append(all, f, held)
					}
				}
			}
		}
	}
	return all
}

func TestAbsenceLimitKeepsItsPromisesForAllFacts(t *testing.T) {
	for _, f := range allAbsenceFacts() {
		limit := f.limit()
		isOutOfSight := f.cause == nodeLost || f.cause == moved || f.cause == restarted
		isOpen := f.answer == Accepts || f.answer == notProbed
		for promise, isBroken := range map[string]bool{
			"nothing stays longer than instance-hold, or 65 s": limit > max(f.hold, 65*time.Second),
			"a mass failure is held for instance-hold":         f.isHeld && f.answer != Refuses && limit != f.hold,
			"a refusal ends every absence within 15 s":         f.answer == Refuses && limit > 15*time.Second,
		} {
			if isBroken {
				t.Errorf("%+v has the limit %s, but %s", f, limit, promise)
			}
		}
		if f.isHeld {
			continue
		}
		for promise, isBroken := range map[string]bool{
			"more than 65 s need an open port and a silent member":  limit > 65*time.Second && (!isOpen || f.silentFor == 0),
			"a crash after a move takes effect within 5 s":          f.cause == reconnecting && limit+reviewPause >= 5*time.Second,
			"a probe replaces a heartbeat only for a silent member": f.cause == heartbeatsStopped && f.silentFor == 0 && limit > 0,
			"the slowest SDK gets 65 s unless its port refuses": isOutOfSight && !f.returnsQuickly && f.answer != Refuses &&
				limit < 65*time.Second,
			"an open port lasts as long as a member is silent": f.needsProbe() && isOpen && limit < min(f.silentFor+time.Second, f.hold),
		} {
			if isBroken {
				t.Errorf("%+v has the limit %s, but %s", f, limit, promise)
			}
		}
	}
}
