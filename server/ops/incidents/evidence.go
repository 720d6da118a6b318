package incidents

import (
	"context"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

const (
	// causeWithin is how long after they got a change running instances can fail because of it.
	causeWithin = 10 * time.Minute
	// blameTimeout limits how long a sample waits for the history.
	blameTimeout = 2 * time.Second
)

// Evidence says which changes the failing instances of a service were healthy without.
type Evidence struct {
	Service  naming.Key
	FailedMs int64
	// They were running when the changes after RunningMs were made.
	RunningMs int64
	// GoodStartMs is the last start that passed, if they failed when they started. Otherwise it is 0.
	GoodStartMs int64
	// IPs are the addresses of the instances and their clients.
	IPs []string
}

// run is the life of an instance. It has passed once it was healthy health.FailAfter after it arrived, or later.
type run struct {
	arrivedMs int64
	passed    bool
}

// endedRun is an instance that failed or left.
type endedRun struct {
	run
	ip, clientIP string
}

// runs remembers when the instances of a service started. Followers do so too, for when they become the leader.
type runs struct {
	// recent has the instances by address, until they have passed and are older than causeWithin.
	recent map[string]run
	// failed has the latest instances that failed, and withdrawn those that left in order, oldest first.
	failed, withdrawn []endedRun
	// goodStartMs is the arrival of the latest instance that has passed, 0 for none.
	goodStartMs int64
}

func (s *runs) ended(address, ip, clientIP string) endedRun {
	r, isRecent := s.recent[address]
	r.passed = r.passed || !isRecent
	return endedRun{r, ip, clientIP}
}

func keepLatest(list []endedRun) []endedRun { return list[max(len(list)-maxAsked, 0):] }

// noteTurnover records the instances that came and went. Call it before they are judged.
func (t *tracker) noteTurnover(nowMs int64, c *naming.Turnover) {
	end := func(list []endedRun, gone []*naming.Instance) []endedRun {
		for _, i := range gone {
			address := i.Of().Address()
			x := &examined{}
			if t.examination != nil && t.instances[address] != nil {
				x = t.instances[address]
			}
			if x.failingMs == 0 { // else it is recorded already
				list = append(list, t.runs.ended(address, i.IP, x.clientIP))
			}
			delete(t.runs.recent, address)
		}
		return keepLatest(list)
	}
	t.runs.failed = end(t.runs.failed, c.Lost)
	t.runs.withdrawn = end(t.runs.withdrawn, c.Withdrawn)
	if t.runs.recent == nil {
		t.runs.recent = make(map[string]run, len(c.Gained))
	}
	for _, i := range c.Gained {
		t.runs.recent[i.Of().Address()] = run{arrivedMs: nowMs}
	}
}

// notePasses marks the instances that have passed. Call it before noteTurnover.
func (t *tracker) notePasses(nowMs int64, u unconfirmed) {
	for address, r := range t.runs.recent {
		ageMs := nowMs - r.arrivedMs
		if !r.passed && ageMs >= health.FailAfter.Milliseconds() && !t.hasVerdict(address) && !u.has(address) {
			r.passed = true
			t.runs.recent[address] = r
			if t.loss == nil || r.arrivedMs < t.loss.StartMs { // a later one may have started with the undo
				t.runs.goodStartMs = max(t.runs.goodStartMs, r.arrivedMs)
			}
		}
		if r.passed && ageMs > causeWithin.Milliseconds() {
			delete(t.runs.recent, address)
		}
	}
	if len(t.runs.recent) == 0 {
		t.runs.recent = nil
	}
}

func (t *tracker) hasVerdict(address string) bool {
	return t.examination != nil && slices.ContainsFunc(t.verdicts, func(v health.Verdict) bool { return v.Address == address })
}

// evidence describes the last n instances that failed.
func (t *tracker) evidence(k naming.Key, failedMs int64, n int) Evidence {
	e := Evidence{Service: k, FailedMs: failedMs, RunningMs: failedMs}
	for _, r := range t.runs.failed[max(len(t.runs.failed)-n, 0):] {
		e.RunningMs = min(e.RunningMs, max(r.arrivedMs, failedMs-causeWithin.Milliseconds()))
		e.IPs = append(e.IPs, r.ip, r.clientIP)
		if !r.passed {
			e.GoodStartMs = t.runs.goodStartMs
		}
	}
	if len(t.failedStarts) > 0 {
		e.GoodStartMs = t.runs.goodStartMs
		e.RunningMs = max(e.RunningMs, e.GoodStartMs)
		e.IPs = append(e.IPs, t.failedStarts...)
	}
	return e
}

// blameFailingChecks finds the likely cause for the services whose instances have begun to fail their checks. If the
// history can't be read, the next sample tries again.
func (r *Recorder) blameFailingChecks() {
	var evidence []Evidence
	for k, t := range r.services {
		failedMs, n := t.firstFailingCheck()
		if n == 0 {
			t.blame, t.blamedMs = nil, 0
		} else if failedMs != t.blamedMs {
			evidence = append(evidence, t.evidence(k, failedMs, n))
		}
	}
	if evidence == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), blameTimeout)
	defer cancel()
	found, _ := r.cfg.Blame(ctx, evidence)
	for n, blame := range found {
		t := r.services[evidence[n].Service]
		t.blame, t.blamedMs = blame, evidence[n].FailedMs
	}
}

// firstFailingCheck returns since when instances fail their checks, and their number.
func (t *tracker) firstFailingCheck() (sinceMs int64, n int) {
	for _, v := range t.verdicts {
		if v.SinceMs == 0 {
			continue
		}
		if n == 0 || v.SinceMs < sinceMs {
			sinceMs = v.SinceMs
		}
		n++
	}
	return sinceMs, n
}

// confirmedLosses returns the incidents that can start, with their likely causes.
func (r *Recorder) confirmedLosses(ctx context.Context, most int) (list []*timeline.Incident, _ error) {
	var evidence []Evidence
	for k, t := range r.services {
		if t.confirmed && len(list) < most {
			list = append(list, new(*t.loss))
			evidence = append(evidence, t.evidence(k, t.loss.StartMs, t.loss.Lost))
		}
	}
	if list == nil || !r.cfg.Timeline.StoresBlame() {
		return list, nil
	}
	found, err := r.cfg.Blame(ctx, evidence)
	for n, blame := range found {
		list[n].Blame = blame
	}
	return list, err
}

// awaitedChanges returns the likely causes of new incidents that are about to cause further ones. Their incidents wait
// for those, for up to health.FailAfter, so that one notification names them all.
func (r *Recorder) awaitedChanges(nowMs int64, list []*timeline.Incident) map[int64]bool {
	awaited := make(map[int64]bool)
	for _, i := range list {
		if i.Blame == nil {
			continue
		}
		if nowMs-i.StartMs >= 2*health.FailAfter.Milliseconds() {
			awaited[i.Blame.Change] = false
		} else if _, known := awaited[i.Blame.Change]; !known {
			awaited[i.Blame.Change] = slices.ContainsFunc(r.cfg.Timeline.Users(i.Blame.Key), func(k naming.Key) bool {
				t := r.services[k]
				return t != nil && t.loss != nil && !t.confirmed
			})
		}
	}
	return awaited
}
