package notify

import "time"

// Repair identifies the last signs that a target may work again: its last change, and its last delivered test message. The times
// come from the clocks of different nodes, so they are only compared for equality.
type Repair struct {
	SavedMs  int64 `json:"savedMs,omitempty"`
	TestedMs int64 `json:"testedMs,omitempty"`
}

// lastRepair returns the Repair of a target whose deliveries are in list.
func (s *Service) lastRepair(target string, list []*Delivery) (r Repair) {
	if t := s.Target(target); t != nil {
		r.SavedMs = t.ModifiedMs
	}
	for _, d := range list {
		if d.Status == Delivered && d.Message.Type == TestMessage {
			r.TestedMs = max(r.TestedMs, d.LastMs)
		}
	}
	return r
}

// Current returns a delivery that is not in the journal as Deliveries would return it.
func (s *Service) Current(d *Delivery) *Delivery {
	return d.after(s.lastRepair(d.Target, s.storedDeliveries(d.Target)))
}

// after returns d as it is after a repair: a pending delivery whose last attempt was before that repair is due.
func (d *Delivery) after(r Repair) *Delivery {
	if d.Status != Pending || d.Repair == r {
		return d
	}
	due := d.restarted()
	due.Repair = r
	return due
}

// restarted returns a copy of d that is due, and has all its retries ahead. It keeps the reason of the last failure.
func (d *Delivery) restarted() *Delivery {
	due := *d
	due.NextMs, due.EarlierAttempts = 0, d.Attempts
	return &due
}

// isBackingOff reports whether the next attempt is so far ahead that the leader can't be making it now.
func (d *Delivery) isBackingOff(nowMs int64) bool {
	return d.Status == Pending && d.NextMs > nowMs+time.Second.Milliseconds()
}

// IsStuck reports whether d is still pending after a failed attempt, and holds up the later messages of its target.
func (d *Delivery) IsStuck() bool {
	return d.Status == Pending && d.Attempts > 0 && len(d.Remaining) == 0
}
