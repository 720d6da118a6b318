package incidents

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// This file finds the configuration changes that may have caused a failure. It reads them from the history, applies the rules of
// judgment.go, and revises the result when new evidence arrives.

const (
	// blameTimeout limits how long the recorder's periodic health sample waits for reading the configuration history.
	blameTimeout = 2 * time.Second
	// maxSuspects is the maximum number of suspected changes for one failure. The newest changes are kept.
	maxSuspects = 30
	// maxArchived is the maximum number of archived incidents per service that the leader keeps revising. If an instance later
	// starts successfully with a suspected change, the change is removed from these incidents.
	maxArchived = 10
)

// findSuspects looks up the changes that could have caused each failure, and stores them in the failure. evidence[i] belongs to
// failures[i].
func (r *Recorder) findSuspects(ctx context.Context, failures []*failure, evidence []Evidence) error {
	if len(failures) == 0 {
		return nil
	}
	found, err := r.cfg.Changes(ctx, evidence)
	if err != nil {
		return fmt.Errorf("read changes before a failure: %w", err)
	}
	for n, f := range failures {
		for _, change := range found[n] {
			if !f.isSuspect(change.Blame) || len(f.suspects) == maxSuspects {
				continue
			}
			f.suspects = append(f.suspects, change.Blame)
			if change.IsUndo {
				f.undos = append(f.undos, change.Blame)
			}
		}
		// If every suspected change only undid an earlier change, suspect none. Blaming an undo would suggest that the
		// user should publish the undone change again.
		if len(f.undos) == len(f.suspects) {
			f.suspects, f.undos = nil, nil
		}
	}
	return r.findMissed(ctx, failures, evidence)
}

// findMissed finds the suspected changes that some failing instance never received, because they were canaries for other clients. It checks
// only the instances that failed most recently.
func (r *Recorder) findMissed(ctx context.Context, failures []*failure, evidence []Evidence) error {
	var owners []*failure
	var perInstance []Evidence
	for n, f := range failures {
		if !slices.ContainsFunc(f.suspects, func(s health.Blame) bool { return s.Canary != "" }) {
			continue
		}
		for _, i := range f.instances[max(len(f.instances)-watchSample, 0):] {
			e := evidence[n]
			e.IPs = []string{i.ip, i.clientIP}
			owners, perInstance = append(owners, f), append(perInstance, e)
		}
	}
	if len(owners) == 0 {
		return nil
	}
	received, err := r.cfg.Changes(ctx, perInstance)
	if err != nil {
		return fmt.Errorf("read changes of failing instances: %w", err)
	}
	for n, f := range owners {
		for _, s := range f.suspects {
			if !slices.ContainsFunc(received[n], func(c Change) bool { return c.Change == s.Change }) {
				f.missed = append(f.missed, s)
			}
		}
	}
	return nil
}

// blameFailingChecks finds the suspected changes and the likely cause for each service whose instances fail their health checks, even if no
// incident has started yet. After an error, the recorder tries again with its next sample.
func (r *Recorder) blameFailingChecks(nowMs int64) error {
	ctx, cancel := context.WithTimeout(context.Background(), blameTimeout)
	defer cancel()
	var trackers []*tracker
	var all, added []*failure
	var evidence []Evidence
	for k, t := range r.services {
		failedMs, n := t.firstFailingCheck()
		if n == 0 {
			t.failedChecks, t.blame, t.suspects = nil, nil, nil
			continue
		}
		f := t.failedChecks
		if f == nil || f.startMs != failedMs || n > len(f.instances) {
			f = t.failure(failedMs, n, n+t.healthy())
			added, evidence = append(added, f), append(evidence, t.evidence(k, f))
		}
		trackers, all = append(trackers, t), append(all, f)
	}
	if err := r.findSuspects(ctx, added, evidence); err != nil {
		return err
	}
	for n, cause := range likelyCauses(all) {
		t, f := trackers[n], all[n]
		i := timeline.Incident{StartMs: f.startMs, Blame: cause, Suspects: t.suspects}
		if t.failedChecks == nil || f.startMs != t.failedChecks.startMs {
			i.Suspects = f.suspects
		}
		if cause != nil && !slices.Contains(i.Suspects, *cause) { // An earlier sample has already ruled this change out.
			i.Blame = nil
		}
		if err := r.clearSuspects(ctx, &i, t.runs.lastPassed); err != nil {
			return err
		}
		r.withdrawUndoneCause(t, &i)
		t.failedChecks, t.blame, t.suspects = f, i.Blame, i.Suspects
	}
	return r.watchUndos(ctx, nowMs)
}

// blame sets the suspected changes and the likely cause of each incident. It also considers the other services that are failing, because a
// change that they all received is a more likely cause.
func (r *Recorder) blame(ctx context.Context, list []*timeline.Incident) error {
	if len(list) == 0 {
		return nil
	}
	var failures, judged []*failure
	var evidence []Evidence
	added := make(map[naming.Key]bool)
	add := func(i *timeline.Incident) {
		t := r.services[i.Key]
		f := t.failure(i.StartMs, i.Lost, i.Before)
		failures, evidence = append(failures, f), append(evidence, t.evidence(i.Key, f))
		added[i.Key] = true
	}
	for _, i := range list {
		add(i)
	}
	open := r.openIncidents()
	for k, t := range r.services {
		switch {
		case added[k]:
		case t.loss != nil:
			add(t.loss)
		case open[k] != nil:
			judged = append(judged, &failure{startMs: open[k].StartMs, suspects: open[k].AllSuspects(), storedCause: open[k].Blame})
		case t.failedChecks != nil:
			judged = append(judged, t.failedChecks)
		}
	}
	if err := r.findSuspects(ctx, failures, evidence); err != nil {
		return err
	}
	causes := likelyCauses(slices.Concat(failures, judged))
	for n, i := range list {
		i.Blame = causes[n]
		i.Suspects = failures[n].suspects
		r.withdrawUndoneCause(r.services[i.Key], i)
		if err := r.clearSuspects(ctx, i, r.services[i.Key].runs.lastPassed); err != nil {
			return err
		}
	}
	return nil
}

// blameFailedStarts looks again for the cause of an open incident whose instances disappeared without an explanation, once it turns out
// that new instances fail to start.
func (r *Recorder) blameFailedStarts(ctx context.Context, open []*timeline.Incident) error {
	var list []*timeline.Incident
	for _, i := range open {
		t := r.services[i.Key]
		isUnexplained := i.Cause == "" && i.Blame == nil
		cannotStart := t != nil && len(t.failedStarts) > 0 && t.runs.goodStartMs < i.StartMs
		if isUnexplained && cannotStart {
			i.Cause, i.LastStartMs = timeline.FailedStarts, t.runs.goodStartMs
			list = append(list, i)
		}
	}
	return r.blame(ctx, list)
}

// clearSuspects stops suspecting a change for an incident if an instance has started successfully with that change's content
// after the incident began. `start` describes that instance. A registration soon after this node began to observe doesn't
// count, because it may be only a reconnection.
func (r *Recorder) clearSuspects(ctx context.Context, i *timeline.Incident, start run) error {
	suspects := i.AllSuspects()
	mayHaveReconnected := start.arrivedMs-r.sinceMs < health.ReconnectTime.Milliseconds()
	if len(suspects) == 0 || start.arrivedMs <= i.StartMs || mayHaveReconnected {
		return nil
	}
	startedWith, err := r.cfg.Served(ctx, suspects, start.ip, start.arrivedMs)
	if err != nil {
		return fmt.Errorf("read contents of suspects: %w", err)
	}
	if i.Blame != nil && !slices.Contains(withoutCleared(suspects, startedWith), *i.Blame) {
		i.Blame = nil
	}
	i.Suspects = withoutCleared(i.Suspects, startedWith)
	return nil
}

// reviewRecovery checks the cause of an incident again when its service has just recovered, so that the notification of the recovery
// doesn't blame the wrong change.
func (r *Recorder) reviewRecovery(ctx context.Context, nowMs int64, t *tracker, i *timeline.Incident) error {
	if i.EndMs == 0 || i.Expired {
		return nil
	}
	if err := r.withdrawCauseInUse(ctx, i); err != nil {
		return err
	}
	return r.awaitGoodStart(ctx, nowMs, t, i)
}

// withdrawCauseInUse stops calling a change the likely cause if the instances pass their health checks again while the change is still
// published. The change stays a suspect, because it may cause failures only some of the time.
func (r *Recorder) withdrawCauseInUse(ctx context.Context, i *timeline.Incident) error {
	if i.Blame == nil || i.Cause != timeline.FailedChecks {
		return nil
	}
	inUse, err := r.cfg.Kept(ctx, *i.Blame)
	if err != nil {
		return fmt.Errorf("read content of the likely cause: %w", err)
	}
	if inUse {
		i.Blame = nil
	}
	return nil
}

// awaitGoodStart keeps a recovered incident open while a new instance is starting with a suspected change. It waits only if a
// successful start would rule that change out and leave the incident without a likely cause. Without the wait, the notification
// of the recovery would still blame the change.
func (r *Recorder) awaitGoodStart(ctx context.Context, nowMs int64, t *tracker, i *timeline.Incident) error {
	after := *i
	err := r.clearSuspects(ctx, &after, t.runs.starting(nowMs))
	if after.Blame == nil && len(after.AllSuspects()) < len(i.AllSuspects()) {
		i.EndMs = 0
	}
	return err
}

// archivedIncident is an ended incident that has suspected changes. It is stored in the timeline's record of the minute that contains atMs.
type archivedIncident struct {
	timeline.Incident
	atMs int64
	// comparedMs is the registration time of the last successfully started instance that clearArchived has used to rule
	// out suspects of this incident. It prevents repeating that work for the same instance.
	comparedMs int64
}

// clearArchived revises incidents that are already archived, for example because a user dismissed them. If an instance has since started
// successfully with a suspected change, the incident is added to the batch without that suspect.
func (r *Recorder) clearArchived(ctx context.Context, b *batch) error {
	for _, t := range r.services {
		for _, stored := range t.archived {
			if stored.comparedMs == t.runs.lastPassed.arrivedMs {
				continue
			}
			i := stored.Incident
			if err := r.clearSuspects(ctx, &i, t.runs.lastPassed); err != nil {
				return err
			}
			isStillStored := len(r.cfg.Timeline.Pages(stored.atMs-timeline.MinuteMs+1, stored.atMs+1)) > 0
			if isStillStored && len(i.AllSuspects()) < len(stored.AllSuspects()) {
				b.cleared[stored] = i
			} else {
				stored.comparedMs = t.runs.lastPassed.arrivedMs
			}
		}
	}
	return nil
}

// noteArchived updates the recorder's in-memory list of archived incidents after a batch was stored in the timeline.
func (r *Recorder) noteArchived(b *batch) {
	for stored, i := range b.cleared {
		stored.Incident = i
	}
	for _, i := range b.Archived {
		if t := r.services[i.Key]; t != nil && len(i.AllSuspects()) > 0 {
			t.archived = append(t.archived, &archivedIncident{Incident: *i, atMs: max(i.EndMs, b.nowMs)})
			t.archived = t.archived[max(len(t.archived)-maxArchived, 0):]
		}
	}
}

// confirmedLosses returns up to `most` losses of instances that have lasted long enough to become incidents, with their
// suspected changes and likely causes. While clients are reconnecting after a node's start, a missing instance may still be
// alive, so only losses from failed health checks are returned.
func (r *Recorder) confirmedLosses(ctx context.Context, most int, clientsReconnect bool) (list []*timeline.Incident, _ error) {
	for _, t := range r.services {
		if !t.confirmed || len(list) >= most {
			continue
		}
		if !clientsReconnect || t.failing >= t.loss.Lost {
			list = append(list, new(*t.loss))
		}
	}
	return list, r.blame(ctx, list)
}

// awaitedStories decides which new incidents to delay, so that one notification can name all services that fail for the same
// cause. The result maps each group of incidents, by its timeline.Incident.Story key, to true if further services are likely to
// join it. A group isn't delayed once one of its failures is twice as old as health.FailAfter.
func (r *Recorder) awaitedStories(nowMs int64, list []*timeline.Incident) map[string]bool {
	hasFailingUser := func(s health.Blame) bool {
		return slices.ContainsFunc(r.cfg.Timeline.Users(s.Key), func(k naming.Key) bool {
			t := r.services[k]
			return t != nil && t.loss != nil && !t.confirmed
		})
	}
	awaited := make(map[string]bool)
	for _, i := range list {
		story, ageMs := i.Story(), nowMs-i.StartMs
		if story == "" || ageMs >= 2*health.FailAfter.Milliseconds() {
			awaited[story] = false
		} else if _, known := awaited[story]; !known {
			// Delay an incident that has no likely cause and is younger than promptTime: another service may still fail,
			// and so show which suspected change is the cause. An incident can only be this young if RecorderConfig.Delay
			// is short.
			isUndecided := i.Blame == nil && ageMs < promptTime.Milliseconds()
			awaited[story] = isUndecided || slices.ContainsFunc(i.Named(), hasFailingUser)
		}
	}
	return awaited
}
