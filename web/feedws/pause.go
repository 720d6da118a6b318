package feedws

import "time"

const (
	// heldReportInterval is how often a paused client is sent the number of held-back events. Unchanged counts
	// aren't sent.
	heldReportInterval = 250 * time.Millisecond
	// maxHeld is the maximum reported number of held-back events. Further events aren't counted.
	maxHeld = 1000
)

// heldEvents counts the events that are held back during a pause.
type heldEvents struct {
	tick     *time.Ticker // stopped unless the client has paused
	last     uint64       // number of the last event that was counted
	count    int
	reported int
}

// pause starts or ends a pause. It resets the count.
func (r *reader) pause(on bool) {
	r.paused = on
	r.held.last, r.held.count, r.held.reported = r.at, 0, 0
	if on {
		r.held.tick.Reset(heldReportInterval)
	} else {
		r.held.tick.Stop()
	}
}

// reportHeld reports the number of held events if it changed.
func (r *reader) reportHeld() error {
	h := &r.held
	for {
		b, err := r.since(h.last)
		if err != nil {
			return err
		}
		if h.count >= maxHeld {
			break
		}
		h.count += len(b.Events)
		if b.Next == h.last {
			break
		}
		h.last = b.Next
	}
	if h.count == h.reported {
		return nil
	}
	h.reported = h.count
	return r.send(message{Type: "held", Count: min(h.count, maxHeld), More: h.count > maxHeld})
}
