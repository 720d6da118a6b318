package incidents

import (
	"context"
	"fmt"
	"time"

	"github.com/nacre-server/nacre/server/domain/timeline"
)

const (
	// undoTime is how long instances have to pass their health checks again, once all clients have received the undo of a change. After
	// that, the undo counts as not having helped.
	undoTime = 15 * time.Second
	// queryMemory is how long a Prometheus query is assumed to keep reporting errors after they have stopped.
	queryMemory = 2 * time.Minute
)

// undoWatch tracks whether undoing a change helps the instances whose failed health checks were blamed on that change.
type undoWatch struct {
	change int64
	// receivedMs is when all clients were first seen to have received the undo, or 0 if some haven't yet.
	receivedMs int64
	didNotHelp bool
}

// watchUndos sets undo.didNotHelp for each service whose instances still fail their health checks undoTime after all clients
// received the undo of the likely cause.
func (r *Recorder) watchUndos(ctx context.Context, nowMs int64) error {
	open := r.openIncidents()
	undone := make(map[int64]bool)
	for k, t := range r.services {
		if t.failedChecks == nil {
			continue
		}
		cause, lost := t.blame, len(t.failedChecks.instances)
		if i := open[k]; i != nil && i.Cause == timeline.FailedChecks {
			cause, lost = i.Blame, i.Lost
		}
		if cause == nil {
			continue
		}
		if t.undo.change != cause.Change {
			t.undo = undoWatch{change: cause.Change}
		}
		if _, isKnown := undone[cause.NID]; !isKnown {
			var err error
			if undone[cause.NID], err = r.cfg.Undone(ctx, *cause); err != nil {
				return fmt.Errorf("read undo of the likely cause: %w", err)
			}
		}
		switch {
		case !undone[cause.NID]:
			t.undo.receivedMs = 0
		case t.undo.receivedMs == 0:
			t.undo.receivedMs = nowMs
		case t.countFailedSince(t.undo.receivedMs+undoTime.Milliseconds()) >= min(lost, len(t.instances)):
			t.undo.didNotHelp = true
		}
	}
	return nil
}

// countFailedSince counts the failing instances whose latest failed check is no older than sinceMs.
func (t *tracker) countFailedSince(sinceMs int64) (n int) {
	for _, x := range t.instances {
		if x.failingMs != 0 && x.checkFailedMs >= sinceMs {
			n++
		}
	}
	return n
}

// withdrawUndoneCause stops calling a change the likely cause of an incident if undoing the change didn't help. The change stays a suspect,
// because the processes may keep its values until they restart.
func (r *Recorder) withdrawUndoneCause(t *tracker, i *timeline.Incident) {
	if i.Blame == nil || t.examination == nil || !t.undo.didNotHelp || t.undo.change != i.Blame.Change {
		return
	}
	i.Suspects, i.UndoneInVain = i.AllSuspects(), i.Blame.NID
	i.Blame = nil
}
