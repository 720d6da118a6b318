package incidents

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// Checker asks instances for their health; see probe.Apps.
type Checker interface {
	Covers(*health.Instance) bool
	Check(list []*health.Instance, every time.Duration) error
}

const (
	// For health.FailureWindow after a change, watchSample instances of each service that uses it are asked every
	// health.CheckInterval. If one of them fails, up to maxAsked are.
	watchSample = 10
	maxAsked    = 500
	// watchRate is the number of requests per second beyond which the interval grows.
	watchRate = 100
	// At other times, baselineSample instances are asked once per window. Without that, an application that always reports
	// DOWN would blame each change.
	baselineSample = 3
	// An instance that deregisters after failing its check for sickTime was probably stopped by a liveness probe.
	sickTime = 20 * time.Second
	// maxStartKeys limits the configurations whose visitors one batch looks at.
	maxStartKeys = 2000
)

// examination is what the leader knows of a service beyond the registry.
type examination struct {
	// files are the existing configurations that its clients subscribe to, and versions the number of their versions.
	files    []config.Key
	versions int
	subject  *timeline.Subject

	instances map[string]*examined // by address
	// baseline stands in for the baseline of instances that weren't asked before the change.
	baseline health.Checks
	// hasInherited means that an earlier leader has seen the service pass a health check. wasReported means that an earlier leader opened
	// an incident for failed checks, which was still open when this leader took over.
	hasInherited, wasReported bool
	// exceptions has the expected check results, by address, of the instances whose failed checks an earlier leader had
	// already accepted; see timeline.Baseline. An entry is removed when this leader first sees its instance.
	exceptions map[string]health.Checks
	// undecided means that an instance whose check is needed has no answer.
	undecided bool
	asked     int
	dueMs     int64
	verdicts  []health.Verdict

	// departed has the client addresses of the instances in tracker.left.
	departed map[string]bool
	// failedStarts has the processes that can't start.
	failedStarts []failedStart

	// failedChecks describes the instances that fail their checks, nil for none. blame and suspects are the failure's likely cause and its
	// suspected changes, except the changes with which an instance has since started successfully.
	failedChecks *failure
	blame        *health.Blame
	suspects     []health.Blame
	undo         undoWatch
	// archived has the latest ended incidents that this leader has archived with suspected changes, so that it can still rule these changes
	// out.
	archived []*archivedIncident
}

type examined struct {
	baseline health.Checks
	clientIP string
	// firstMs is when it appeared, 0 if that is unknown. failingMs is 0 unless it is failing.
	firstMs, failingMs int64
	// checkPassedMs is when the instance's health endpoint last reported it as up, or 0 if it never did.
	checkPassedMs int64
	// checkFailedMs is the latest time at which the instance is known to have been failing a health check.
	checkFailedMs int64
	// isExcused means that the instance's failed check doesn't count, because the check already failed before the configuration changed, or
	// because the instance is still starting.
	isExcused bool
	// isInherited means that an earlier leader has seen the instance pass its health checks, but this leader hasn't yet.
	isInherited bool
}

// noteFiles updates the configurations of a service, and when they last changed.
func (r *Recorder) noteFiles(nowMs int64, k naming.Key, t *tracker) {
	subject := r.cfg.Timeline.Subject(k)
	versions := 0
	t.files = t.files[:0]
	for _, u := range subject.Uses {
		it := r.cfg.Item(u.Key)
		if it == nil || u.UntilMs != 0 || apprecords.Is(u.Key) {
			continue
		}
		t.files = append(t.files, u.Key)
		versions += 1 + len(it.Grays)
		t.changedMs = max(t.changedMs, min(it.ChangedMs(), nowMs))
	}
	if versions < t.versions && subject == t.subject { // a deletion leaves no time
		t.changedMs = nowMs
	}
	if subject != t.subject && len(t.files) > 0 {
		t.dueMs = 0
	}
	t.versions = versions
	t.subject = subject
}

func (t *tracker) isWatched(nowMs int64) bool {
	return nowMs-t.changedMs < health.FailureWindow.Milliseconds()
}

// examine judges the instances of a service, and updates its tracker. c is nil if the registry hasn't changed. `open` is
// its latest open incident, or nil.
func (r *Recorder) examine(nowMs int64, k naming.Key, t *tracker, c *naming.Turnover, open *timeline.Incident) {
	if t.examination == nil {
		r.inheritBaseline(k, t, open)
	}
	wasWatched := t.isWatched(nowMs)
	r.noteFiles(nowMs, k, t)
	justChanged := !wasWatched && t.isWatched(nowMs)
	if c == nil && nowMs < t.dueMs && !justChanged {
		return
	}
	serving, left := t.serving, 0
	if c != nil {
		serving = c.After
		left = t.noteDepartures(nowMs, c.Withdrawn)
	}
	failing := r.judgeInstances(nowMs, k, t, open)
	t.change(nowMs, serving, min(failing, serving), left)
	if t.wasReported {
		t.dropLosses(nowMs, t.countFoundFailing(nowMs))
	}
}

// countFoundFailing counts the instances that a new leader has just checked for the first time, in the sample at nowMs, and
// found to be failing already. If only maxAsked instances are tracked, the count is extrapolated to the whole service.
func (t *tracker) countFoundFailing(nowMs int64) (n int) {
	for _, x := range t.instances {
		if x.isInherited && x.failingMs == nowMs {
			n++
		}
	}
	if len(t.instances) == maxAsked {
		return n * t.serving / maxAsked
	}
	return n
}

// noteDepartures returns how many of the withdrawn instances count as having left in order.
func (t *tracker) noteDepartures(nowMs int64, withdrawn []*naming.Instance) (left int) {
	if len(t.left) == 0 {
		t.departed = nil
	}
	for _, i := range withdrawn {
		x := t.instances[i.Of().Address()]
		if x != nil && x.failingMs != 0 && nowMs-x.failingMs >= sickTime.Milliseconds() {
			continue
		}
		left++
		if t.departed == nil {
			t.departed = make(map[string]bool)
		}
		if x != nil && len(t.departed) < maxAsked {
			t.departed[x.clientIP] = true
		}
	}
	return left
}

// judgeInstances asks the instances of a service as far as necessary, and returns how many of them fail a check.
func (r *Recorder) judgeInstances(nowMs int64, k naming.Key, t *tracker, open *timeline.Incident) (failing int) {
	t.dueMs = nowMs + health.FailAfter.Milliseconds()
	all := slices.DeleteFunc(r.cfg.Naming.Signals(k), func(i *health.Instance) bool {
		return i.Registration != health.Serving && i.Registration != health.Held
	})
	inIncident := open != nil && open.Cause == timeline.FailedChecks
	watched := t.isWatched(nowMs) || open != nil || t.loss != nil
	asked := r.ask(nowMs, t, all[:min(len(all), maxAsked)], watched, inIncident)

	before := t.instances
	t.instances = make(map[string]*examined, len(before))
	t.verdicts = nil
	t.undecided = false
	if len(asked)+len(t.files) == 0 {
		return 0
	}
	for _, i := range all[:min(len(all), maxAsked)] {
		address := i.Address()
		x := before[address]
		if x == nil {
			x = r.newExamined(nowMs, t, i, before == nil)
		}
		t.instances[address] = x
		if !asked[i] {
			// This instance wasn't checked in this sample. Once this node has been the leader for health.FailAfter, clear
			// isInherited anyway, so that a later failure of the instance counts as new rather than as one that began under the
			// previous leader.
			x.isInherited = x.isInherited && nowMs-r.leaderMs < health.FailAfter.Milliseconds()
			continue
		}
		state := t.judge(nowMs, i, x, watched, inIncident)
		if state != health.Healthy && i.Registration != health.Held {
			t.verdicts = append(t.verdicts, health.Verdict{Address: address, ClientIP: i.ClientIP, State: state, SinceMs: x.failingMs})
		}
		if x.failingMs != 0 {
			failing++
		}
	}
	if len(all) > maxAsked {
		failing = failing * len(all) / maxAsked
	}
	return failing
}

// ask gets the latest answers of a sample of instances, and returns the sample.
func (r *Recorder) ask(nowMs int64, t *tracker, all []*health.Instance, watched, inIncident bool) map[*health.Instance]bool {
	t.asked = 0
	list := slices.DeleteFunc(slices.Clone(all), func(i *health.Instance) bool { return !r.cfg.Checker.Covers(i) })
	if len(list) == 0 {
		return nil
	}
	size, every := baselineSample, health.FailureWindow
	switch {
	case watched:
		size, every = watchSample, max(health.CheckInterval, time.Duration(r.asked)*time.Second/watchRate)
	case t.baseline.Endpoint != health.Up && nowMs-t.roseMs < health.StartupTime.Milliseconds():
		every = 2 * health.CheckInterval
	case len(t.verdicts) > 0:
		every = health.FailAfter
	}
	if inIncident || slices.ContainsFunc(t.verdicts, func(v health.Verdict) bool { return v.State == health.Failing }) {
		size = maxAsked
	}
	list = list[:min(len(list), size)]
	if watched {
		t.asked = len(list)
	}
	if every < health.FailAfter || watched {
		t.dueMs = nowMs
	}
	_ = r.cfg.Checker.Check(list, every) // without a result, the instances that depend on the query are Unknown
	asked := make(map[*health.Instance]bool, len(list))
	for _, i := range list {
		asked[i] = true
	}
	return asked
}

// judge returns the state of an instance that was asked, and sets x.failingMs if it counts towards an incident.
func (t *tracker) judge(nowMs int64, i *health.Instance, x *examined, watched, inIncident bool) health.State {
	if i.Checks.Endpoint == health.Up && i.Last != nil && i.Last.Problem == "" {
		x.checkPassedMs = i.Last.AtMs
	}
	x.baseline.Learn(i.Checks)
	if x.baseline.Query == health.NotAsked && i.Checks.Query == health.Down && t.baseline.Query == health.Down {
		x.baseline.Query = health.Down
	}
	t.baseline.Learn(i.Checks)
	s := health.Signals{Registration: i.Registration, Baseline: x.baseline, Checks: i.Checks, Hangs: watched}
	started := inIncident || t.failing > 0 || nowMs-x.firstMs >= health.StartupTime.Milliseconds()
	othersHang := t.failing > 0 || inIncident && i.Checks.Query == health.NotAsked
	fails := i.Checks.Endpoint == health.Down || i.Checks.Endpoint == health.Silent && othersHang
	if x.baseline.Endpoint == health.NotAsked && started && fails {
		s.Baseline.Endpoint = t.baseline.Endpoint
	}
	state := health.Judge(s)
	unanswered := i.Checks == health.Checks{} || i.Checks.Endpoint == health.NotAsked && x.baseline.Endpoint != health.NotAsked
	t.undecided = t.undecided || inIncident && unanswered
	switch {
	case unanswered && x.failingMs == 0:
		return health.Healthy // the request is under way
	case state == health.Unknown && x.failingMs != 0 && (unanswered || i.Checks.Endpoint != health.Unusable):
		return state // no answer is no recovery
	case state != health.Failing:
		x.failingMs = 0
	case watched && x.failingMs == 0:
		x.failingMs = nowMs
		failed := t.runs.ended(nowMs, i.Address(), i.IP, x)
		failed.reportedDown = i.Checks.IsDown()
		failed.wasFoundFailing = x.isInherited
		t.runs.failed = keepLatest(append(t.runs.failed, failed))
	}
	x.noteAnswer(nowMs, i)
	if !watched && x.failingMs == 0 {
		x.baseline = i.Checks // what fails now is not the fault of the next change
		t.baseline = i.Checks
	}
	if i.Checks.IsDown() {
		return health.Failing
	}
	return state
}

// noteAnswer updates an instance's state from the health check result that has just been evaluated.
func (x *examined) noteAnswer(nowMs int64, i *health.Instance) {
	x.isExcused = x.failingMs == 0 && i.Checks.IsDown()
	endpointFails := i.Checks.Endpoint == health.Down || i.Checks.Endpoint == health.Silent
	switch {
	case x.failingMs == 0:
		awaitsEndpoint := i.Checks.Endpoint == health.NotAsked && i.Endpoint.Path != ""
		x.isInherited = x.isInherited && (endpointFails || awaitsEndpoint || x.isExcused)
	case endpointFails && i.Last != nil:
		x.checkFailedMs = i.Last.AtMs
	default:
		x.checkFailedMs = nowMs - queryMemory.Milliseconds()
	}
}

// examineDepartures looks for signs that instances which left in order didn't mean to.
func (r *Recorder) examineDepartures(ctx context.Context, nowMs int64) {
	keys := make(map[config.Key]bool)
	candidates := make(map[naming.Key]*tracker)
	open := r.openIncidents()
	for k, t := range r.services {
		if t.examination == nil || len(t.files) == 0 {
			continue
		}
		troubled := len(t.left)+len(t.lost)+len(t.failedStarts) > 0 || open[k] != nil
		t.failedStarts = nil
		if (troubled || t.isWatched(nowMs)) && len(keys) < maxStartKeys {
			candidates[k] = t
			for _, file := range t.files {
				keys[file] = true
			}
		}
	}
	if len(keys) == 0 {
		return
	}
	visitors := r.cfg.Visitors(ctx, slices.Collect(maps.Keys(keys)))
	departed := make(map[string][]*health.Instance)
	for _, i := range r.cfg.Naming.Departed() {
		departed[i.ClientIP] = append(departed[i.ClientIP], i)
	}
	// A process that reads a shared file and exits could belong to any service that uses the file. Its failed start counts for the service
	// with the strongest signs of owning the process.
	type claim struct {
		service string
		signs   int
	}
	strongest := make(map[process.ID]claim)
	for k, t := range candidates {
		t.failedStarts = r.findFailedStarts(nowMs, k, t, visitors, departed)
		for _, s := range t.failedStarts {
			if s.signs > strongest[s.ID].signs {
				strongest[s.ID] = claim{k.Name, s.signs}
			}
		}
	}
	for k, t := range candidates {
		t.failedStarts = slices.DeleteFunc(t.failedStarts, func(s failedStart) bool {
			return s.signs < strongest[s.ID].signs && !r.provides(strongest[s.ID].service, k)
		})
		s := health.Signals{Registration: health.Deregistered, Restarts: len(t.failedStarts) > 0, Lingers: r.lingers(t)}
		if health.Judge(s) != health.Left {
			t.blameDepartures()
			t.check(nowMs, k)
		}
	}
}

// failedStart is a process that has been failing to start since sinceMs or earlier.
type failedStart struct {
	process.ID
	sinceMs int64
	signs   int
}

// These bit flags are the signs that a process belongs to a service, weakest first: it reads a file that is named after the
// service, it has the address of a former instance, or its application provides the service.
const (
	readsOwnFile = 1 << iota
	hasOwnAddress
	hasOwnName
)

// findFailedStarts returns the processes of a service that keep reading its files and exiting.
func (r *Recorder) findFailedStarts(nowMs int64, k naming.Key, t *tracker, visitors map[config.Key]map[process.ID]health.Visits, departed map[string][]*health.Instance) []failedStart {
	// What visited before the trouble began is a script.
	sinceMs := t.movedMs
	for _, list := range []steps{t.left, t.lost} {
		if len(list) > 0 {
			sinceMs = min(sinceMs, list[0].atMs)
		}
	}
	sinceMs -= health.CheckInterval.Milliseconds() // samples are late
	if len(t.left)+len(t.lost) == 0 && t.serving > 0 {
		sinceMs = max(sinceMs, t.changedMs)
	}
	running := make(map[string]bool, len(t.instances))
	for _, x := range t.instances {
		running[x.clientIP] = true
	}
	period := health.Period{SinceMs: sinceMs, RecentMs: nowMs - health.Backoff.Milliseconds()}
	hadInstance := make(map[string]bool)
	for _, ended := range t.runs.failed {
		hadInstance[ended.clientIP] = true
	}
	failed := make(map[process.ID]failedStart)
	for _, file := range t.files {
		isOwnFile := process.HasFileOf([]string{file.DataID}, k.Name)
		hasNoOtherUser := r.apps.users[file] <= min(t.serving, 1)
		for id, v := range visitors[file] {
			if running[id.IP] || !v.FailsToStart(period, departed[id.IP]) {
				continue
			}
			s := failedStart{ID: id, sinceMs: v.PreviousMs, signs: failed[id].signs}
			if v.FirstMs >= sinceMs {
				s.sinceMs = v.FirstMs
			}
			if isOwnFile {
				s.signs |= readsOwnFile
			}
			if t.departed[id.IP] || hadInstance[id.IP] {
				s.signs |= hasOwnAddress
			}
			if r.provides(id.App, k) {
				s.signs |= hasOwnName
			}
			afterChange := v.FirstMs >= t.changedMs && t.changedMs > t.roseMs && nowMs-t.changedMs < timeline.RelatedWithin.Milliseconds()
			isNewVisitor := v.FirstMs >= sinceMs || afterChange
			if t.departed[id.IP] || isNewVisitor && (s.signs != 0 || hasNoOtherUser) {
				failed[id] = s
			}
		}
	}
	return slices.Collect(maps.Values(failed))
}

// provides reports whether an application is known to provide a service.
func (r *Recorder) provides(app string, k naming.Key) bool {
	return app == k.Name || slices.Contains(r.cfg.Timeline.Subject(naming.Key{Namespace: k.Namespace, Name: app}).Services, k)
}

// lingers reports whether the instances of a service deregistered on a change, while their processes keep running. They
// would have shut down by now.
func (r *Recorder) lingers(t *tracker) bool {
	if len(t.left) == 0 || len(t.departed) == 0 {
		return false
	}
	leftMs := t.left[len(t.left)-1].atMs
	onChange := leftMs >= t.changedMs && leftMs-t.changedMs <= health.FailAfter.Milliseconds()
	if !onChange || r.apps.atMs-leftMs < health.FailAfter.Milliseconds() {
		return false
	}
	for ip := range t.departed {
		if slices.ContainsFunc(t.files, func(k config.Key) bool { return !slices.Contains(r.apps.unregistered[ip], k) }) {
			return false
		}
	}
	return true
}

// report publishes the services that are not as healthy as the registry suggests.
func (r *Recorder) report(nowMs int64) {
	reports := []health.Report{}
	for k, t := range r.services {
		expected := t.expected(nowMs)
		if expected > t.serving || len(t.verdicts) > 0 || len(t.failedStarts) > 0 {
			reports = append(reports, health.Report{Service: k, Expected: expected, Instances: t.verdicts, FailedStarts: len(t.failedStarts), Blame: t.blame, Suspects: t.suspects})
		}
	}
	r.cfg.Report(&reports)
}

// cause says how the instances of the pending loss have failed.
func (t *tracker) cause() timeline.Cause {
	if t.loss.Cause == "" && len(t.failedStarts) > 0 {
		return timeline.FailedStarts
	}
	return t.loss.Cause
}
