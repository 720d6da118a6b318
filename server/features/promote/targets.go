package promote

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/ops"
)

// MaxTargets limits the targets of one promotion.
const MaxTargets = 100

// Release is a promotion to one or several targets.
type Release struct {
	// PendingQuery selects what to promote. Its field To is ignored in favor of Targets. If its field From is zero, the source is the stage
	// before the first target.
	PendingQuery
	// Targets are the stages to promote to. If the list is empty, they are the stages that follow From.
	Targets []stages.Stage
	// Choose, if not nil, returns the user's choices for a file that differs. A secret can't be copied from the source, so
	// a choice to promote one must supply a Value. Otherwise, the key stays undecided.
	Choose  func(to stages.Stage, f *FileDifferences) []Choice
	Choices []NamedChoice
	// Only limits the promotion to the keys for which the user has chosen Take. If Only is false, the pending keys that
	// need no decision are promoted, too, unless the user has chosen Skip or Keep for them.
	Only    bool
	Comment string
	Rollout *rollout.Plan
	// PublishMs schedules the publish, and SkipApproval bypasses a required approval; see ops.Spread.
	PublishMs    int64
	SkipApproval bool
	// PlansAgain says that the caller plans the changes with ops.Configs.Plan, and takes its warnings from there.
	PlansAgain bool
}

// ReleaseTarget is the plan for one target and, after Service.Release, its result.
type ReleaseTarget struct {
	*Differences
	// Planned has an entry for each of Differences.Files.
	Planned []PromotedFile
	// Left names the keys that wait for a decision, as FILE:KEY or, for a whole file, FILE.
	Left []string
	// Warnings has what a reviewer should know about the new contents. It is empty if those were not computed.
	Warnings []string
	// Partial means that the caller may not view all files of the two stages.
	Partial bool
	// Approval means that the target's changes need an approval.
	Approval bool
	// State is the outcome for this target, or "" if there is nothing to promote. Before the plan is published, State is either "" or
	// TargetRefused. Err says why the target failed or was refused.
	State   ops.TargetState
	Err     error
	Request uint64
	// Existing is as in ops.Opened.
	Existing review.Status
	// Results has the results of the files that were published.
	Results map[config.Key]ops.Result
}

// ReleasePlan is the plan or the result of a Release.
type ReleasePlan struct {
	From    stages.Stage
	Targets []ReleaseTarget
	// ID is a digest of what the plan would publish and keep. It shows whether a plan has changed since its preview.
	ID string
	// Set is the ID of the change set that contains all published files, or "" if there is none.
	Set string
}

// Ends returns the source and the targets of a promotion. A missing source defaults to the stage before the first target, and missing
// targets default to the stages after the source.
func (o *Service) Ends(c ops.Caller, from stages.Stage, targets []stages.Stage) (stages.Stage, []stages.Stage, error) {
	if err := o.ops.Configs.RequireSome(c, auth.View, from.Namespace); err != nil {
		return from, nil, err
	}
	find := func(s stages.Stage) (info ops.StageInfo) {
		known := o.ops.Stages.In(c, s.Namespace)
		if i := slices.IndexFunc(known, func(other ops.StageInfo) bool { return other.Stage == s }); i >= 0 {
			info = known[i]
		}
		return info
	}
	switch {
	case from.Namespace == "" && len(targets) == 0:
		return from, nil, fault.New(fault.Invalid, "name a source or a target stage")
	case from.Namespace == "":
		if from = find(targets[0]).Previous; from.Namespace == "" {
			return from, nil, fault.New(fault.Invalid, "no stage is known before %s, or you may not view it; name the source", targets[0])
		}
	case len(targets) == 0:
		if targets = find(from).Next; targets == nil {
			return from, nil, fault.New(fault.Invalid, "no stage is known after %s, or you may not view it; name the target", from)
		}
	case len(targets) > MaxTargets:
		return from, nil, fault.New(fault.Invalid, "there are %d targets, at most %d are allowed", len(targets), MaxTargets)
	}
	var distinct []stages.Stage
	for _, s := range targets {
		if !slices.Contains(distinct, s) {
			distinct = append(distinct, s)
		}
	}
	return from, distinct, nil
}

// PlanRelease returns what a promotion would publish. It needs only the permission to view, and doesn't check validation rules. A target
// that the caller may not view is refused.
func (o *Service) PlanRelease(ctx context.Context, c ops.Caller, r Release) (*ReleasePlan, error) {
	plan, err := o.decideRelease(ctx, c, r)
	if err != nil {
		return nil, err
	}
	return plan, o.addChanges(ctx, c, plan, &r)
}

// maxListedChanges is the largest number of files for which ListRelease computes the new contents.
const maxListedChanges = 20

// ListRelease is like PlanRelease, but doesn't compute the new contents if the promotion would publish more than
// maxListedChanges files, because that step takes most of the time.
func (o *Service) ListRelease(ctx context.Context, c ops.Caller, r Release) (*ReleasePlan, error) {
	plan, err := o.decideRelease(ctx, c, r)
	if err != nil {
		return nil, err
	}
	carried := 0
	for i := range plan.Targets {
		carried += len(plan.Targets[i].changes())
	}
	if carried > maxListedChanges {
		return plan, nil
	}
	return plan, o.addChanges(ctx, c, plan, &r)
}

// decideRelease returns a plan that says which keys are promoted, but doesn't have the files' new contents yet.
func (o *Service) decideRelease(ctx context.Context, c ops.Caller, r Release) (_ *ReleasePlan, err error) {
	r.From, r.Targets, err = o.Ends(c, r.From, r.Targets)
	if err != nil {
		return nil, err
	}
	plan := &ReleasePlan{From: r.From, Targets: make([]ReleaseTarget, len(r.Targets))}
	names := newNameResolver(&r)
	r.named = r.Choices
	id := sha256.New()
	for i, to := range r.Targets {
		t := &plan.Targets[i]
		r.To = to
		t.Differences, err = o.Compare(ctx, c, r.PendingQuery)
		if fault.KindOf(err) == fault.Denied && len(r.Targets) > 1 && c.SeesNamespace(r.From.Namespace) {
			*t = ReleaseTarget{Differences: &Differences{From: r.From, To: to}, State: ops.TargetRefused, Err: err}
			continue
		}
		if err != nil {
			return nil, err
		}
		choices, err := names.resolve(t.Differences)
		if err != nil {
			return nil, err
		}
		t.Approval = o.ops.Requests.Requires(to.Namespace)
		t.Partial = !c.ViewsAllIn(r.From.Namespace) || !c.ViewsAllIn(to.Namespace)
		t.decide(&r, choices)
		t.identify(id)
	}
	plan.ID = hex.EncodeToString(id.Sum(nil)[:12])
	if err := o.matchRepeats(ctx, c, &r, plan, names); err != nil {
		return nil, err
	}
	return plan, names.unmatched()
}

// decide applies the user's choices to the differences of one target, and fills t.Planned. t.Differences must already be set.
func (t *ReleaseTarget) decide(r *Release, named []Choice) {
	byFile := make(map[config.Key][]Choice)
	for _, choice := range named {
		byFile[choice.File] = append(byFile[choice.File], choice)
	}
	t.Planned = make([]PromotedFile, len(t.Files))
	for i := range t.Planned {
		f := &t.Planned[i]
		f.FileDifferences = t.Files[i]
		file := f.Source.Key
		if r.Choose != nil {
			byFile[file] = append(byFile[file], f.askForValues(r.Choose(t.To, &f.FileDifferences))...)
		}
		f.decide(byFile[file], r.Only)
	}
	// Recompute which keys must wait for a related key, because the user's choices may have settled that related key.
	t.askAboutParts()
	for i := range t.Planned {
		f := &t.Planned[i]
		f.pick(byFile[f.Source.Key])
		t.refuseFor(f)
		for j := range f.Keys {
			if k := &f.Keys[j]; k.Waits() {
				t.Left = append(t.Left, f.nameOf(k))
			}
		}
	}
	t.waitTogether()
}

// refuseFor refuses the target if one of its files has a problem.
func (t *ReleaseTarget) refuseFor(f *PromotedFile) {
	if f.Problem != "" && t.Err == nil {
		t.State, t.Err = ops.TargetRefused, fault.New(fault.Invalid, "%s: %s", f.Source.Key.DataID, f.Problem)
	}
}

// identify writes the input for the plan's ID to w: everything that determines what is published to this target, and which Keep decisions
// are stored.
func (t *ReleaseTarget) identify(w io.Writer) {
	for i := range t.Planned {
		f := &t.Planned[i]
		if len(f.keeps) > 0 {
			fmt.Fprintln(w, f.TargetKey, f.keeps)
		}
		if !f.Carries {
			continue
		}
		fmt.Fprintln(w, f.Source.Key.String(), f.TargetKey.String(), []uint64{f.Source.Revision, f.Target.Stamp().Revision})
		for _, p := range f.picks {
			fmt.Fprintln(w, p.ID, p.SourceMark, p.TargetMark, p.Proposed.Text)
			// The file is compared by lines. Which lines are promoted depends on the selected changes, so their number is
			// part of the plan's ID.
			if p.ID == "" {
				fmt.Fprintln(w, len(p.Changes))
			}
			switch {
			case p.Value == nil:
			// Don't hash a password that the user typed. The plan's ID is printed, and could be used to test guesses of
			// the password.
			case p.Source.Text == mask.Placeholder:
				fmt.Fprintln(w, mask.Placeholder)
			default:
				fmt.Fprintf(w, "%q\n", *p.Value)
			}
		}
	}
}

// addChanges computes the new content and the publish request for each file that a plan promotes.
func (o *Service) addChanges(ctx context.Context, c ops.Caller, plan *ReleasePlan, r *Release) error {
	var carrier ops.Carrier
	for i := range plan.Targets {
		t := &plan.Targets[i]
		for j := range t.Planned {
			f := &t.Planned[j]
			if err := ctx.Err(); err != nil {
				return fault.Wrap(fault.Unavailable, err, "the promotion was not planned in time; try again")
			}
			if !f.Carries {
				continue
			}
			parsed := new(format.Contents)
			if err := f.carry(parsed); err != nil {
				f.Carries, f.Problem = false, fault.TextOf(err)
				t.refuseFor(f)
				continue
			}
			f.Change.Note.Comment, f.Change.Rollout = r.Comment, r.Rollout
			f.Change.RevisionIsBase = true
			f.Slips = f.newSlips(parsed)
			for _, p := range f.Slips {
				t.Warnings = append(t.Warnings, fmt.Sprintf("%s: line %d: %s", f.TargetKey.DataID, p.Line, p.Text))
			}
			if !r.PlansAgain {
				own := f.Change
				own.Parsed = parsed
				t.Warnings = append(t.Warnings, o.ops.Rollouts.WarningsOf(ctx, c, own)...)
			}
			carrier.Attach(&f.Change, parsed)
		}
	}
	return nil
}

// changes returns the changes of a target, none if it is refused.
func (t *ReleaseTarget) changes() (list []ops.Change) {
	for i := range t.Planned {
		if f := &t.Planned[i]; f.Carries && t.Err == nil {
			list = append(list, f.Change)
		}
	}
	return list
}

// CheckRelease is like PlanRelease, but also does a dry run, and marks a target as refused if permissions or validation rules would reject
// its changes. The caller needs the permission to change at least one target.
func (o *Service) CheckRelease(ctx context.Context, c ops.Caller, r Release) (*ReleasePlan, error) {
	plan, err := o.planToWrite(ctx, c, r)
	if err != nil {
		return nil, err
	}
	for i := range plan.Targets {
		t := &plan.Targets[i]
		changes := t.changes()
		if len(changes) == 0 {
			continue
		}
		rows, refusal, err := o.ops.Configs.DryRun(ctx, c, changes, ops.Options{Approved: t.Approval, Split: !t.Approval})
		if err != nil {
			return nil, err
		}
		t.Warnings = append(t.Warnings, o.ops.Stages.WarnOfUntested(c, t.To, rows...)...)
		if refusal != nil {
			t.State, t.Err = ops.TargetRefused, refusal
		}
	}
	return plan, nil
}

func (o *Service) planToWrite(ctx context.Context, c ops.Caller, r Release) (_ *ReleasePlan, err error) {
	if err := o.ops.Stages.Sync(ctx); err != nil { // Sync before finding the targets, because the order of the stages may have changed.
		return nil, err
	}
	r.From, r.Targets, err = o.Ends(c, r.From, r.Targets)
	if err != nil {
		return nil, err
	}
	writes := func(s stages.Stage) bool {
		return c.MaySome(auth.Write, auth.Resource{Namespace: s.Namespace, Kind: auth.Configs})
	}
	if !slices.ContainsFunc(r.Targets, writes) {
		return nil, o.ops.Configs.RequireSome(c, auth.Write, r.Targets[0].Namespace)
	}
	plan, err := o.PlanRelease(ctx, c, r)
	if err != nil {
		return nil, err
	}
	for i := range plan.Targets {
		o.checkKeeps(c, &plan.Targets[i])
	}
	return plan, nil
}

// checkKeeps refuses a target if the plan has a Keep decision for a file that the caller may not change.
func (o *Service) checkKeeps(c ops.Caller, t *ReleaseTarget) {
	for i := 0; i < len(t.Planned) && t.Err == nil; i++ {
		if f := &t.Planned[i]; len(f.keeps) > 0 {
			t.Err = o.ops.Stages.AllowKeep(c, f.TargetKey)
		}
	}
	if t.Err != nil {
		t.State = ops.TargetRefused
	}
}

// Release publishes a promotion, and then stores its Keep decisions. Each target gets either all its changes or none. `seen`, unless empty,
// is the ID of the plan that the user previewed. If the plan has changed since then, Release changes nothing, and returns a Conflict fault
// with config.CodeCAS.
func (o *Service) Release(ctx context.Context, c ops.Caller, r Release, seen string) (*ReleasePlan, error) {
	plan, err := o.planToWrite(ctx, c, r)
	if err != nil {
		return nil, err
	}
	if seen != "" && seen != plan.ID {
		return nil, conflict("nothing was changed: configurations have changed since the preview")
	}
	if err := o.publish(ctx, c, plan, &r); err != nil {
		return nil, err
	}
	for i := range plan.Targets {
		t := &plan.Targets[i]
		if t.Err != nil {
			continue
		}
		if err := o.SaveKept(ctx, c, t); err != nil { // The target's changes stay published despite this error.
			t.Err = fault.Wrap(fault.KindOf(err), err, "the kept values were not saved: %s", fault.TextOf(err))
		}
	}
	return plan, nil
}

// publish publishes the changes of a plan, and records the results in the plan's targets.
func (o *Service) publish(ctx context.Context, c ops.Caller, plan *ReleasePlan, r *Release) error {
	spread := ops.Spread{Title: r.Comment, PublishMs: r.PublishMs, SkipApproval: r.SkipApproval, Atomic: true}
	var owners []*ReleaseTarget // owners[i] is the target of spread.Changes[i]
	for i := range plan.Targets {
		changes := plan.Targets[i].changes()
		if len(changes) > 1 && !r.SkipApproval && o.ops.Requests.Requires(changes[0].Key.Namespace) {
			summarizeTogether(changes)
		}
		for _, ch := range changes {
			spread.Changes = append(spread.Changes, ch)
			owners = append(owners, &plan.Targets[i])
		}
	}
	if len(spread.Changes) == 0 {
		return nil
	}
	result, err := o.ops.Configs.ApplyPerNamespace(ctx, c, spread)
	if err != nil {
		return err
	}
	plan.Set = result.Set
	for _, done := range result.Targets {
		for _, at := range done.Changes {
			t := owners[at]
			t.State, t.Err, t.Request = done.State, done.Err, done.Request
			t.Existing = done.Existing
			if t.Results == nil {
				t.Results = make(map[config.Key]ops.Result)
			}
			t.Results[spread.Changes[at].Key] = result.Rows[at].Result
			t.Warnings = append(t.Warnings, o.ops.Stages.WarnOfUntested(c, t.To, result.Rows[at])...)
		}
	}
	return nil
}
