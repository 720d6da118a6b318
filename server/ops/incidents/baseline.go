package incidents

import (
	"cmp"
	"maps"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// Only the leader checks instances. It stores which checks they pass, so that the next leader can distinguish a new failure
// from an instance that has always failed.

// inheritBaseline starts this leader's health tracking of a service. It loads the baseline that earlier leaders have stored, which says
// which checks the service's instances normally pass.
func (r *Recorder) inheritBaseline(k naming.Key, t *tracker, open *timeline.Incident) {
	stored := r.cfg.Timeline.Subject(k).Baseline
	// Ignore the stored baseline if a user has dismissed the service's incident since the baseline was stored.
	if t.endedMs > r.cfg.Timeline.Head().AtMs {
		stored = timeline.Baseline{}
	}
	t.examination = &examination{baseline: stored.Checks, exceptions: maps.Clone(stored.Exceptions)}
	t.baseline.Query = cmp.Or(t.baseline.Query, health.Down)
	// Failed health checks start an incident only if they passed before. So such an incident shows that the service's
	// health endpoint is normally up.
	if open != nil && open.Cause == timeline.FailedChecks {
		t.baseline = health.Checks{Endpoint: health.Up}
		t.wasReported = true
	}
	t.hasInherited = t.baseline != health.Checks{Query: health.Down}
}

// newExamined returns the initial health state of an instance that this leader sees for the first time. isFirst means that this leader also
// checks the instance's service for the first time.
func (r *Recorder) newExamined(nowMs int64, t *tracker, i *health.Instance, isFirst bool) *examined {
	address := i.Address()
	baseline, isException := t.exceptions[address]
	delete(t.exceptions, address)
	x := &examined{clientIP: i.ClientIP, baseline: baseline, isExcused: isException}
	if !isFirst {
		x.firstMs = nowMs
		return x
	}
	x.isInherited = t.hasInherited
	arrivedMs := t.runs.recent[address].arrivedMs
	wasNeverAsked := arrivedMs > max(r.sinceMs, r.cfg.Timeline.Head().AtMs-health.CheckInterval.Milliseconds())
	if isException || x.isInherited && wasNeverAsked { // The instance may still be starting.
		x.firstMs = arrivedMs
	}
	return x
}

// baselineToStore returns the baseline of a service for the next leader: which health checks its instances normally pass, and which failing
// instances must not start a new incident.
func (t *tracker) baselineToStore(nowMs int64, hasIncident bool) (b timeline.Baseline) {
	b.Checks.Learn(t.baseline)
	// Store that the service's Prometheus query returns no usable data. That is a normal state, because a query for errors
	// has no data until the first error occurs.
	if t.baseline.Query == health.Unusable {
		b.Checks.Query = health.Unusable
	}
	anyPassed := b.Checks != health.Checks{}
	settledMs := t.endedMs
	if !hasIncident && t.loss == nil {
		settledMs = max(settledMs, nowMs-health.FailureWindow.Milliseconds())
	}
	exceptions := make(map[string]health.Checks)
	for address, x := range t.instances {
		anyPassed = anyPassed || x.baseline.Passed()
		wasDismissed := x.isInherited && t.wasReported && !hasIncident
		if x.isExcused {
			exceptions[address] = x.baseline
		} else if wasDismissed || x.failingMs != 0 && x.failingMs <= settledMs {
			exceptions[address] = health.Checks{Endpoint: health.Down, Query: health.Down}
		}
	}
	if !anyPassed || len(exceptions) > timeline.MaxAddresses {
		return timeline.Baseline{}
	}
	if len(exceptions) > 0 {
		b.Exceptions = exceptions
	}
	return b
}

// addBaselines adds to a timeline batch each service whose expected health checks differ from the stored baseline. It skips
// services that use no configuration. Call it after addApps.
func (r *Recorder) addBaselines(b *batch) {
	added := make(map[naming.Key]int, len(b.Subjects))
	for n, s := range b.Subjects {
		added[s.Key] = n
	}
	open := r.openIncidents()
	for k, t := range r.services {
		s := r.cfg.Timeline.Subject(k)
		at, isAdded := added[k]
		if isAdded {
			s = b.Subjects[at]
		}
		if t.examination == nil || len(s.Uses) == 0 {
			continue
		}
		baseline := t.baselineToStore(b.nowMs, open[k] != nil)
		if baseline.Checks == s.Baseline.Checks && maps.Equal(baseline.Exceptions, s.Baseline.Exceptions) {
			continue
		}
		s = new(*s)
		s.Baseline = baseline
		if isAdded {
			b.Subjects[at] = s
		} else if len(b.Subjects) < maxRows {
			b.Subjects = append(b.Subjects, s)
		}
	}
}
