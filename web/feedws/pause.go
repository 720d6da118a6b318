package feedws

import (
	"time"

	"github.com/nacre-server/nacre/server/ops"
)

const (
	// heldReportInterval is how often a paused client is sent the number of held-back events. Unchanged counts
	// aren't sent.
	heldReportInterval = 250 * time.Millisecond
	// maxHeld is the maximum reported number of held-back events. Further events aren't counted.
	maxHeld = 1000
)

// heldEvents counts the events that are held back during a pause.
type heldEvents struct {
	tick     *time.Ticker     // stopped unless the client has paused
	ahead    ops.Subscription // reads on, to count
	count    int
	reported int
}

// pause starts or ends a pause. It resets the count.
func (r *reader) pause(on bool) {
	r.paused = on
	r.held.ahead, r.held.count, r.held.reported = *r.sub, 0, 0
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
		ahead := h.ahead
		b, err := r.read(&ahead)
		if err != nil {
			return err
		}
		if h.count >= maxHeld || b.IsLast {
			break
		}
		h.count += len(b.Events)
		h.ahead = ahead
	}
	if h.count == h.reported {
		return nil
	}
	h.reported = h.count
	return r.send(message{Type: "held", Count: min(h.count, maxHeld), More: h.count > maxHeld})
}
