package incidents

import (
	"cmp"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// Evidence describes the failing instances of a service, for searching the history for the changes made since they were last known to work.
type Evidence struct {
	Service  naming.Key
	FailedMs int64
	// RunningMs is when the oldest failing instance registered, but at most suspectTime before the failure. The search for
	// changes starts at this time, or at GoodStartMs if that is set and earlier.
	RunningMs int64
	// GoodStartMs is set if the instances fail during startup. It is the time of the service's last successful start. Otherwise it is 0.
	GoodStartMs int64
	// IPs are the addresses of the instances and their clients.
	IPs []string
}

// Change is a configuration change that was delivered to a service's failing instances.
type Change struct {
	health.Blame
	// IsUndo means that the change only reverted another recent change.
	IsUndo bool
}

// run describes an instance from the time of its registration, arrivedMs. `passed` means that its start was successful: it was seen healthy
// at least health.FailAfter after it registered.
type run struct {
	ip        string
	arrivedMs int64
	passed    bool
}

// endedRun is an instance that failed or deregistered.
type endedRun struct {
	run
	clientIP string
	endedMs  int64
	// deregistered means that the instance deregistered itself, as in a clean shutdown. passedLastCheck means that it disappeared while its
	// health checks were passing.
	deregistered, passedLastCheck bool
	// reportedDown means that a health check got the answer that the instance is down, rather than no answer at all.
	reportedDown bool
	// wasFoundFailing means that the instance was already failing when this node became the leader, so it really failed earlier than
	// endedMs.
	wasFoundFailing bool
	// checkPassedMs is when the instance's health endpoint last reported it as up, or 0 if that is unknown.
	checkPassedMs int64
}

// endedWithin reports whether the instance was running at the time atMs, and failed or deregistered at most d later.
func (r endedRun) endedWithin(d time.Duration, atMs int64) bool {
	return r.arrivedMs < atMs && atMs <= r.endedMs && r.endedMs-atMs <= d.Milliseconds()
}

// runs remembers when the instances of a service started. Followers record these times, too, so that they know them if they become the
// leader.
type runs struct {
	// recent has the recently registered instances by address. An instance is removed once it has started successfully and is older than
	// suspectTime.
	recent map[string]run
	// failed has the latest instances that failed, and `withdrawn` has the latest instances that deregistered cleanly. Both lists have the
	// oldest first.
	failed, withdrawn []endedRun
	// goodStartMs is the registration time of the latest instance that started successfully, or 0 if there is none. While
	// the service has a failure that isn't stored as an incident yet, instances that registered after it began don't
	// count.
	goodStartMs int64
	// lastPassed is the latest instance that started successfully. Unlike goodStartMs, it also counts instances that registered after the
	// current failure began.
	lastPassed run
}

func (s *runs) ended(nowMs int64, address, ip string, x *examined) endedRun {
	r, isRecent := s.recent[address]
	r.ip, r.passed = ip, r.passed || !isRecent
	return endedRun{run: r, clientIP: x.clientIP, endedMs: nowMs, checkPassedMs: x.checkPassedMs}
}

func keepLatest(list []endedRun) []endedRun { return list[max(len(list)-maxAsked, 0):] }

// noteTurnover records the instances that have registered, failed or deregistered since the last sample. Call it before evaluating their
// health checks.
func (t *tracker) noteTurnover(nowMs int64, c *naming.Turnover) {
	end := func(list []endedRun, gone []*naming.Instance, deregistered bool) []endedRun {
		for _, i := range gone {
			address := i.Of().Address()
			x := &examined{}
			if t.examination != nil && t.instances[address] != nil {
				x = t.instances[address]
			}
			// Skip an instance that was failing its health checks, because it was recorded as failed when the checks began
			// to fail.
			if x.failingMs == 0 {
				r := t.runs.ended(nowMs, address, i.IP, x)
				r.deregistered = deregistered
				r.passedLastCheck = t.examination != nil && t.baseline.Endpoint == health.Up && !t.hasVerdict(address)
				list = append(list, r)
			}
			delete(t.runs.recent, address)
		}
		return keepLatest(list)
	}
	t.runs.failed = end(t.runs.failed, c.Lost, false)
	t.runs.withdrawn = end(t.runs.withdrawn, c.Withdrawn, true)
	if t.runs.recent == nil {
		t.runs.recent = make(map[string]run, len(c.Gained))
	}
	for _, i := range c.Gained {
		t.runs.recent[i.Of().Address()] = run{ip: i.IP, arrivedMs: nowMs}
	}
}

// notePasses marks the new instances that have started successfully, which means that they are healthy health.FailAfter after registering.
// Call it before noteTurnover.
func (t *tracker) notePasses(nowMs int64, u unconfirmed) {
	for address, r := range t.runs.recent {
		ageMs := nowMs - r.arrivedMs
		if !r.passed && ageMs >= health.FailAfter.Milliseconds() && !t.hasVerdict(address) && !u.has(address) {
			r.passed = true
			t.runs.recent[address] = r
			if r.arrivedMs > t.runs.lastPassed.arrivedMs {
				t.runs.lastPassed = r
			}
			// Changes before goodStartMs count as harmless, so don't advance it for an instance that registered after the
			// failure began. That instance may be healthy only because the harmful change was undone in the meantime.
			if t.loss == nil || r.arrivedMs < t.loss.StartMs {
				t.runs.goodStartMs = max(t.runs.goodStartMs, r.arrivedMs)
			}
		}
		if r.passed && ageMs > suspectTime.Milliseconds() {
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

// starting returns the newest instance that has just registered and whose start may soon count as successful, or the zero value.
func (s *runs) starting(nowMs int64) (newest run) {
	for _, r := range s.recent {
		isOverdue := nowMs-r.arrivedMs >= 2*health.FailAfter.Milliseconds()
		if !r.passed && !isOverdue && r.arrivedMs > newest.arrivedMs {
			newest = r
		}
	}
	return newest
}

// failure builds a failure from the service's n most recently failed instances. `total` is the number of the service's
// instances, including the failed ones. The caller must look up the suspected changes.
func (t *tracker) failure(startMs int64, n, total int) *failure {
	f := &failure{startMs: startMs, instances: slices.Clone(t.runs.failed[max(len(t.runs.failed)-n, 0):]), hasSurvivors: n < total}
	for _, arrivedMs := range []int64{t.runs.goodStartMs, t.runs.lastPassed.arrivedMs} {
		if arrivedMs < startMs {
			f.goodStartMs = max(f.goodStartMs, arrivedMs)
		}
	}
	nonePassed := len(f.instances) > 0 && !slices.ContainsFunc(f.instances, func(r endedRun) bool { return r.passed })
	f.cannotStart = nonePassed || len(t.failedStarts) > 0
	return f
}

// evidence returns the period and the client addresses for which to search the history for changes that could have caused a failure.
func (t *tracker) evidence(k naming.Key, f *failure) Evidence {
	e := Evidence{Service: k, FailedMs: f.startMs, RunningMs: f.startMs}
	for _, r := range f.instances {
		e.RunningMs = min(e.RunningMs, max(r.arrivedMs, f.startMs-suspectTime.Milliseconds()))
		e.IPs = append(e.IPs, r.ip, r.clientIP)
	}
	if f.cannotStart {
		e.GoodStartMs = f.goodStartMs
	}
	var firstAttemptMs int64
	for _, s := range t.failedStarts {
		e.IPs = append(e.IPs, s.IP)
		firstAttemptMs = min(s.sinceMs, cmp.Or(firstAttemptMs, s.sinceMs))
	}
	e.FailedMs = max(e.FailedMs, firstAttemptMs) // Include changes that were made between an instance's stop and its failed restart.
	return e
}

// firstFailingCheck returns when the first of the currently failing instances began to fail its health checks, and how many instances are
// failing.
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
