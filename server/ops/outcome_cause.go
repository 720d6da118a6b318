package ops

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/recent"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

const (
	// causeWithin is how long before an incident its likely cause can be, unless processes fail to start.
	causeWithin = 10 * time.Minute
	// maxCandidates is the number of history rows before an incident that are considered.
	maxCandidates = 30
	// maxLookups is the number of incidents for which causesIn reads the history in one call.
	maxLookups = 10
)

// suspectSinceMs returns the time from which a change can be the likely cause of an incident.
func suspectSinceMs(i *timeline.Incident) int64 {
	if i.Cause == timeline.FailedStarts {
		return i.RelatedSinceMs()
	}
	return i.StartMs - causeWithin.Milliseconds()
}

// knownCauses caches likely causes. They depend only on the history before an incident and on the files of its service.
type knownCauses struct {
	mu   sync.Mutex
	list recent.Map[causeKey, knownCause]
}

type causeKey struct {
	service          naming.Key
	sinceMs, startMs int64
}

type knownCause struct {
	// subject is the one from which the cause was found. Subjects are immutable.
	subject *timeline.Subject
	change  *config.Version
}

func (o Outcomes) knownCause(i *timeline.Incident) (_ *config.Version, ok bool) {
	subject := o.d.Timeline.Subject(i.Key)
	o.d.causes.mu.Lock()
	defer o.d.causes.mu.Unlock()
	known := o.d.causes.list.Get(causeKey{i.Key, suspectSinceMs(i), i.StartMs})
	return known.change, known.subject == subject || len(subject.Uses) == 0
}

// causeOf returns the likely cause of an incident, or nil. It doesn't check permissions.
func (b *outcomeBatch) causeOf(ctx context.Context, i *timeline.Incident) (*config.Version, error) {
	if change, ok := b.knownCause(i); ok {
		return change, nil
	}
	subject := b.d.Timeline.Subject(i.Key)
	change, err := b.findCause(ctx, i)
	if err == nil {
		b.d.causes.mu.Lock()
		defer b.d.causes.mu.Unlock()
		b.d.causes.list.Put(causeKey{i.Key, suspectSinceMs(i), i.StartMs}, knownCause{subject, change})
	}
	return change, err
}

// causeRows returns the history rows of the likely cause of an incident, from all its stages.
func (b *outcomeBatch) causeRows(ctx context.Context, i *timeline.Incident) ([]int64, error) {
	cause, err := b.causeOf(ctx, i)
	if cause == nil || err != nil {
		return nil, err
	}
	if cause.GrayName == "" {
		return []int64{cause.NID}, nil
	}
	f, err := b.fateOf(ctx, *cause)
	if err != nil {
		return nil, err
	}
	return f.nids, nil
}

// findCause returns the last change before an incident that its service was still running with. So it skips what was
// undone or rolled back by then, the rows that did so, and publishes of the same content.
func (b *outcomeBatch) findCause(ctx context.Context, i *timeline.Incident) (*config.Version, error) {
	f := config.ChangeFilter{Keys: Activity(b.Outcomes).suspects(i), SinceMs: suspectSinceMs(i), Before: config.ChangePosition{Ms: i.StartMs + 1}}
	if len(f.Keys) == 0 {
		return nil, nil
	}
	rows, _, err := b.d.Configs.Versions.Recent(ctx, f, func(k config.Key) bool { return slices.Contains(f.Keys, k) }, maxCandidates)
	if err != nil {
		return nil, err
	}
	cancelled := make(map[int64]bool)
	for _, v := range rows {
		course, err := b.fateOf(ctx, v)
		if err != nil {
			return nil, err
		}
		if course.undo != nil && course.undo.AtMs <= i.StartMs {
			cancelled[v.NID] = true
			cancelled[course.undo.NID] = true
		}
	}
	for _, v := range rows {
		if cancelled[v.NID] || v.GrayName != "" && v.Op == config.OpDelete {
			continue
		}
		repeat, err := b.history(v.Key).isRepeat(ctx, &v)
		if !repeat || err != nil {
			return &v, err
		}
	}
	return nil, nil
}

// Cause returns the likely cause of an incident. It is nil if there is none, or the caller may not view it.
func (o Outcomes) Cause(ctx context.Context, c Caller, i *timeline.Incident) (*Version, error) {
	if err := c.allow(auth.View, auth.OfService(i.Key)); err != nil {
		return nil, err
	}
	v, err := o.newBatch(c).causeOf(ctx, i)
	if err != nil || v == nil || !c.views(v.Key) {
		return nil, err
	}
	return new(summaryOf(c, v)), nil
}

// UndoneBy returns Outcome.Undo of a change, without asking any node.
func (o Outcomes) UndoneBy(ctx context.Context, c Caller, change *Version) (*Version, error) {
	if err := c.allow(auth.View, auth.OfConfig(change.Key)); err != nil {
		return nil, err
	}
	f, err := o.newBatch(c).fateOf(ctx, change.stored())
	if err != nil || f.undo == nil {
		return nil, err
	}
	return new(summaryOf(c, f.undo)), nil
}

// causesIn returns history rows that are the likely causes of the incidents of a period, at least those of the wanted
// configurations. Each call looks up only some of the incidents that no call has seen, the newest first.
func (o Outcomes) causesIn(ctx context.Context, c Caller, fromMs, toMs int64, wanted func(config.Key) bool) (map[int64]bool, error) {
	list, _, _, err := Activity(o).spans(ctx, Activity(o).scope(c, ActivityQuery{}), fromMs, toMs)
	b := o.newBatch(c)
	nids := make(map[int64]bool)
	lookups := 0
	for _, i := range list {
		v, ok := o.knownCause(i)
		if !ok && err == nil && lookups < maxLookups && slices.ContainsFunc(Activity(o).suspects(i), wanted) {
			lookups++
			v, err = b.causeOf(ctx, i)
		}
		if v != nil && c.views(v.Key) {
			nids[v.NID] = true
		}
	}
	return nids, err
}
