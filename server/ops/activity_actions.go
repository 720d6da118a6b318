package ops

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

const (
	// storeAttempts is the maximum number of attempts to store actions. An attempt can conflict with the leader, which writes to the
	// same part of the timeline.
	storeAttempts = 5
	// storeTimeout limits the wait for recording an operator's action in the timeline. The shorter outageTimeout applies
	// to actions that don't themselves write to the database. Those actions still work while the cluster can't accept
	// writes, and recording them must not delay the response for long.
	storeTimeout  = 10 * time.Second
	outageTimeout = 2 * time.Second
	// programLimit caps the recording of actions taken through the APIs of Nacos: they aren't recorded once the timeline
	// has this many actions in the current minute. Otherwise, a program that keeps adjusting weights would write to the
	// timeline constantly, and the leader's writes of incidents could keep failing with conflicts.
	programLimit = 30
	// actionGapMs is the longest pause between the instances of one action.
	actionGapMs = 10_000
	// eventDelayMs is the longest time from an operator's action to the timeline event that results from it. skewMs is the tolerated
	// difference between the clocks of nodes.
	eventDelayMs = 2 * timeline.MinuteMs
	skewMs       = 5000
)

// stateOf returns the kind of action that leads to the present state of an instance, and when its drain ends.
func (s Service) stateOf(id naming.InstanceID) (_ timeline.ActionKind, offlineMs int64) {
	id.Cluster = cmp.Or(id.Cluster, resource.DefaultCluster)
	o, i := s.Override(id), s.d.Naming.Instance(s.key, id)
	switch {
	case o != nil && o.Enabled != nil && !*o.Enabled:
		return timeline.TakenOffline, 0
	case hasDrain(o):
		return timeline.Drained, o.Drain.OfflineMs
	case i != nil && !i.Enabled:
		return timeline.TakenOffline, 0
	}
	return timeline.BroughtOnline, 0
}

func (w ServiceWriter) action(kind timeline.ActionKind, id naming.InstanceID) timeline.Action {
	return timeline.Action{
		Kind: kind, AtMs: clock.Millis(w.d.Clock), User: w.by.User, From: w.by.IP, Token: w.token,
		Key: w.key, Host: id.IP, Address: id.Address(),
	}
}

// settingsOf returns the weight that an instance has when it isn't being drained, and the metadata that an operator has set for
// it.
func (s Service) settingsOf(id naming.InstanceID) (weight float64, metadata naming.Metadata) {
	id.Cluster = cmp.Or(id.Cluster, resource.DefaultCluster)
	o := cmp.Or(s.Override(id), &naming.Override{})
	if o.Weight != nil {
		return *o.Weight, o.Metadata
	}
	if i := s.Registered(id); i != nil {
		return i.Weight, o.Metadata
	}
	return 1, o.Metadata
}

// watch notes the state, weight and metadata of an instance. The returned function returns timeline entries for what has changed
// since. There are none if the instance doesn't exist, because its override then affects no consumer.
func (w ServiceWriter) watch(id naming.InstanceID) (effects func() timeline.Actions) {
	if !w.hasInstance(id) {
		return func() timeline.Actions { return timeline.Actions{} }
	}
	oldState, oldOfflineMs := w.stateOf(id)
	oldWeight, oldMetadata := w.settingsOf(id)
	a := w.action("", id)
	return func() timeline.Actions {
		done := timeline.Actions{AtMs: a.AtMs}
		a.Kind, a.OfflineMs = w.stateOf(id)
		if a.Kind != oldState || a.OfflineMs != oldOfflineMs {
			done.List = []timeline.Action{a}
		}
		weight, metadata := w.settingsOf(id)
		op := timeline.Operation{AtMs: a.AtMs, User: a.User, From: a.From, Token: a.Token, Key: a.Key, Part: a.Address}
		if !slices.Equal(metadata, oldMetadata) {
			op.Action = timeline.MetadataChanged
			done.Operations = append(done.Operations, op)
		}
		if weight != oldWeight {
			op.Action, op.Before, op.After = timeline.WeightChanged, oldWeight, weight
			done.Operations = append(done.Operations, op)
		}
		return done
	}
}

// storeActions stores actions that were taken at the same time.
func (o Activity) storeActions(ctx context.Context, list ...timeline.Action) {
	if len(list) > 0 {
		o.store(ctx, timeline.Actions{AtMs: list[0].AtMs, List: list})
	}
}

// store records actions in the timeline. If that fails, it only logs the error, because the actions have already taken effect.
func (o Activity) store(ctx context.Context, done timeline.Actions) {
	o.storeWithin(ctx, storeTimeout, done)
}

func (o Activity) storeWithin(ctx context.Context, timeout time.Duration, done timeline.Actions) {
	if len(done.List)+len(done.Operations) == 0 || o.d.Timeline == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	defer cancel()
	err := o.d.Timeline.AddActions(ctx, done)
	for n := 1; n < storeAttempts && fault.KindOf(err) == fault.Conflict; n++ {
		if err = o.d.Strong(ctx); err == nil {
			err = o.d.Timeline.AddActions(ctx, done)
		}
	}
	if err != nil {
		o.d.Log.Info("recording an action failed", "error", err)
	}
}

// actionRows is the rowSource for operators' actions other than configuration changes, such as draining an instance or
// creating a user. It returns rows only for the activity feed.
func (o Activity) actionRows(ctx context.Context, s *activityScope, _ int) (rows []ActivityRow, horizon config.ChangePosition, _ error) {
	if !s.isFeed || !s.wants(RowInstances) && !s.wants(RowNode) {
		return nil, horizon, nil
	}
	pages := o.d.Timeline.Pages(s.floorMs-eventDelayMs-timeline.MinuteMs, s.Before.Ms+timeline.RelatedWithin.Milliseconds())
	pages = slices.DeleteFunc(pages, func(p *timeline.Page) bool { return !p.MayHaveActions() })
	if n := pagesWithinLimit(pages); n < len(pages) {
		pages = pages[len(pages)-n:]
		horizon.Ms = min(pages[0].AtMs, s.Before.Ms-1)
	}
	minutes, err := o.d.Timeline.Minutes(ctx, pages, false)
	var all []timeline.Action
	s.actions = make(map[naming.Key][]timeline.Action)
	for _, m := range minutes {
		for _, a := range m.Actions {
			if s.viewsService == nil || s.viewsService(a.Key) {
				all = append(all, a)
				s.actions[a.Key] = append(s.actions[a.Key], a)
			}
		}
	}
	nowMs := clock.Millis(o.d.Clock)
	for _, list := range slices.Backward(groupActions(all)) {
		if slices.ContainsFunc(list, s.hasAction) {
			isUnfinished := func(a timeline.Action) bool { return s.isUnfinished(a, nowMs) }
			rows = append(rows, ActivityRow{
				Kind: RowInstances, ChangePosition: config.ChangePosition{Ms: list[len(list)-1].AtMs},
				Actions: list, Unfinished: slices.ContainsFunc(list, isUnfinished),
			})
		}
	}
	return s.found(append(rows, s.operationRows(minutes)...)), horizon, err
}

// groupActions joins the consecutive actions of one author on one host, on one service, or on the services of one instance.
func groupActions(all []timeline.Action) (groups [][]timeline.Action) {
	var targets rowTargets
	for _, a := range all {
		if n := len(groups) - 1; n >= 0 && continues(groups[n][len(groups[n])-1], a, targets) {
			groups[n] = append(groups[n], a)
		} else {
			groups, targets = append(groups, []timeline.Action{a}), newRowTargets()
		}
		targets.add(a.Key, a.Address)
	}
	return groups
}

func continues(last, next timeline.Action, targets rowTargets) bool {
	sameAuthor := last.User == next.User && last.From == next.From && last.Token == next.Token
	sameKind := last.Kind == next.Kind && last.OfHost == next.OfHost
	sameObject := targets.overlaps(next.Key, next.Address)
	if next.OfHost {
		sameObject = last.Host == next.Host
	}
	isSame := sameAuthor && sameKind && sameObject
	return isSame && next.AtMs-last.AtMs <= actionGapMs
}

func (s *activityScope) hasAction(a timeline.Action) bool {
	return s.wants(RowInstances) && s.hasService(a.Key) && s.hasAuthor(a.User, a.Key.Name, a.Key.Group, a.Address)
}

// isUnfinished reports whether an action is a drain that is still running, or whose instance was brought online before it had
// gone offline. If another drain has replaced it meanwhile, that one decides.
func (s *activityScope) isUnfinished(drain timeline.Action, nowMs int64) bool {
	if drain.OfflineMs == 0 {
		return false
	}
	for _, a := range s.actions[drain.Key] {
		isDuring := a.Address == drain.Address && a.AtMs >= drain.AtMs && a.AtMs < drain.OfflineMs
		if isDuring && a.Kind == timeline.BroughtOnline {
			return true
		}
		if isDuring && a.Kind == timeline.Drained {
			drain = a
		}
	}
	return drain.OfflineMs > nowMs
}

// eventSigns maps an operator's action to the prefix that the instance's address gets in timeline.Event.Addresses as a
// result: '+' for up, '-' for down, and '~' for offline.
var eventSigns = map[timeline.ActionKind]byte{
	timeline.Drained: '~', timeline.TakenOffline: '~', timeline.BroughtOnline: '+', timeline.MarkedHealthy: '+', timeline.MarkedUnhealthy: '-',
}

// isExplainedByActions reports whether each instance that came or went in the event e did so because of a recent action of an
// operator.
func (s *activityScope) isExplainedByActions(e *timeline.Event) bool {
	if e.Kind != timeline.Instances || len(s.actions[e.Key]) == 0 {
		return false
	}
	var acted timeline.Event
	noted := make(map[string]bool)
	for _, a := range s.actions[e.Key] {
		if a.AtMs >= e.AtMs-eventDelayMs && a.AtMs <= e.AtMs+skewMs {
			acted.Note(eventSigns[a.Kind], nil)
			noted[string(eventSigns[a.Kind])+a.Address] = true
		}
	}
	coversCounts := e.Up <= acted.Up && e.Down <= acted.Down && e.Offline <= acted.Offline
	return coversCounts && !slices.ContainsFunc(e.Addresses, func(address string) bool { return !noted[address] })
}
