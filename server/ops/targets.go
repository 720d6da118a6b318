package ops

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/review"
)

// Spread is a list of changes in any number of namespaces.
type Spread struct {
	Changes []Change
	// Title and PublishMs are those of the requests. With a time, namespaces that need no approval get a schedule.
	Title     string
	PublishMs int64
	// SkipApproval publishes at once where the caller may skip approvals. The caller must have given a reason.
	SkipApproval bool
	// Atomic is as in Options.
	Atomic bool
}

// TargetState is what became of the changes in one namespace.
type TargetState string

// The states of a TargetResult. TargetStarted is a rollout. With TargetUnknown, some or all of the changes may have been made.
const (
	TargetPublished TargetState = "published"
	TargetStarted   TargetState = "started"
	TargetRequested TargetState = "requested"
	TargetScheduled TargetState = "scheduled"
	TargetRefused   TargetState = "refused"
	TargetUnknown   TargetState = "unknown"
)

// TargetResult is the result of a Spread in one namespace.
type TargetResult struct {
	Namespace string
	State     TargetState
	// Changes has the positions of the namespace's changes in the Spread.
	Changes []int
	// Request is the number of the request or schedule, 0 for none.
	Request uint64
	// Existing is as in Opened.
	Existing review.Status
	// Err says why the changes were refused, or why their result is unknown.
	Err error
}

// SpreadResult is the result of a Spread.
type SpreadResult struct {
	// Targets are in the order of their first change.
	Targets []TargetResult
	// Rows has one row for each change. It is zero unless publishing was tried.
	Rows []Row
	// Set is the change set of the published changes, "" for none.
	Set string
}

// ApplyPerNamespace makes all changes of a namespace or none, under that namespace's permissions, rules and approval. Those
// that can be published are one change set, and each other namespace gets a request. With a rollout, each namespace gets
// its own, as with Options.Split. After an error, nothing was changed.
func (o Configs) ApplyPerNamespace(ctx context.Context, c Caller, s Spread) (*SpreadResult, error) {
	result := &SpreadResult{Targets: targetsOf(s.Changes), Rows: make([]Row, len(s.Changes))}
	var now []*TargetResult
	for i := range result.Targets {
		t := &result.Targets[i]
		running, err := o.joinedByAll(ctx, c, s.at(t.Changes))
		if err != nil {
			return nil, err
		}
		if s.PublishMs != 0 || running == nil && o.mustAsk(c, &s, t.Namespace) {
			continue
		}
		p := o.newPlanner(c, modePreview, s.at(t.Changes), Options{Split: true})
		plan, _, err := p.all(ctx)
		if err != nil {
			return nil, err
		}
		if err := p.refusal(plan.Rows); err != nil {
			t.fail(err)
			continue
		}
		now = append(now, t)
	}
	if s.rollsOut() {
		for _, t := range now {
			o.startTarget(ctx, c, &s, t, result)
		}
	} else {
		o.publishTargets(ctx, c, &s, now, result)
	}
	for i := range result.Targets {
		if t := &result.Targets[i]; t.State == "" {
			o.requestTarget(ctx, c, &s, t)
		}
	}
	return result, nil
}

func targetsOf(changes []Change) (targets []TargetResult) {
	positions := make(map[string]int)
	for i := range changes {
		ns := changes[i].Key.Namespace
		if _, known := positions[ns]; !known {
			positions[ns] = len(targets)
			targets = append(targets, TargetResult{Namespace: ns})
		}
		t := &targets[positions[ns]]
		t.Changes = append(t.Changes, i)
	}
	return targets
}

func (s *Spread) at(positions []int) []Change {
	changes := make([]Change, len(positions))
	for i, at := range positions {
		changes[i] = s.Changes[at]
	}
	return changes
}

func (s *Spread) rollsOut() bool {
	return slices.ContainsFunc(s.Changes, func(ch Change) bool { return ch.Rollout != nil })
}

func (o Configs) mustAsk(c Caller, s *Spread, ns string) bool {
	skips := s.SkipApproval && c.MaySome(auth.Emergency, auth.Resource{Namespace: ns, Kind: auth.Configs})
	return Requests(o).Requires(ns) && !skips
}

func (t *TargetResult) fail(err error) {
	t.Err = err
	t.State = TargetRefused
	if permanent(err) == nil {
		t.State = TargetUnknown
	}
}

func (o Configs) publishTargets(ctx context.Context, c Caller, s *Spread, targets []*TargetResult, result *SpreadResult) {
	var positions []int
	for _, t := range targets {
		positions = append(positions, t.Changes...)
	}
	if len(positions) == 0 {
		return
	}
	plan, err := o.Apply(ctx, c, s.at(positions), Options{Atomic: s.Atomic, Split: true}, "")
	result.Set = plan.Set
	for i, row := range plan.Rows {
		result.Rows[positions[i]] = row
	}
	isWritten := func(at int) bool { return result.Rows[at].Revision != 0 }
	isUnwritten := func(at int) bool { return !isWritten(at) }
	for _, t := range targets {
		switch {
		case err == nil, !slices.ContainsFunc(t.Changes, isUnwritten):
			t.State = TargetPublished
		case slices.ContainsFunc(t.Changes, isWritten):
			t.State = TargetUnknown
			t.Err = err
		default:
			t.fail(err)
		}
	}
}

// startTarget starts the rollout of one namespace. There is no change set of all namespaces then.
func (o Configs) startTarget(ctx context.Context, c Caller, s *Spread, t *TargetResult, result *SpreadResult) {
	o.publishTargets(ctx, c, s, []*TargetResult{t}, result)
	result.Set = ""
	hasRollout := func(at int) bool { return result.Rows[at].Rollout != "" }
	if t.State == TargetPublished && slices.ContainsFunc(t.Changes, hasRollout) {
		t.State = TargetStarted
	}
}

func (o Configs) requestTarget(ctx context.Context, c Caller, s *Spread, t *TargetResult) {
	direct := !o.mustAsk(c, s, t.Namespace)
	opened, err := Requests(o).Open(ctx, c, NewRequest{
		Namespace: t.Namespace, Title: s.Title, PublishMs: s.PublishMs, Direct: direct, Changes: s.at(t.Changes),
	})
	if err != nil {
		t.fail(err)
		return
	}
	t.Request = opened.ID
	t.Existing = opened.Existing
	t.State = TargetRequested
	if direct {
		t.State = TargetScheduled
	}
}
