package ops

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// maxTargets limits the targets of one promotion.
const maxTargets = 100

// NamedChoice is like Choice for scripts, which know names instead of IDs.
type NamedChoice struct {
	// Key is a key, or a section for the pending keys in it. "" is the whole file.
	Key string
	// File is the source's data ID, with its group before a slash if needed. With "", Key is looked for in all files.
	File string
	// Profile selects one of several documents with the key, "" for all.
	Profile string
	Value   *string
	Skip    bool
	// Overwrite agrees to replace a content whose lines can't be merged.
	Overwrite bool
}

// nameScope says how names are resolved.
type nameScope struct {
	// oneFile means that the query selects a single file, and keeps that the names are those of values to keep.
	oneFile, keeps bool
}

func (n *NamedChoice) String() string {
	if n.File != "" && n.Key != "" {
		return n.File + ":" + n.Key
	}
	return n.File + n.Key
}

// Release is a promotion to one or several targets.
type Release struct {
	// PendingQuery has no To. If From is zero, it is the stage before the first target.
	PendingQuery
	// Targets are the stages after From if there are none.
	Targets []stages.Stage
	// Only is as in Promotion.
	Only    bool
	Choices []NamedChoice
	Comment string
	Rollout *rollout.Plan
}

// ReleaseTarget is the plan for one target and, after Stages.Release, its result.
type ReleaseTarget struct {
	*Differences
	// Planned has an entry for each of Differences.Files.
	Planned []PromotedFile
	// Left names the pending keys that are neither carried nor skipped on purpose, as FILE:KEY or, for a whole file, FILE.
	Left []string
	// Approval means that the target's changes need an approval.
	Approval bool
	// State is "" if nothing is carried, and in a plan unless it is TargetRefused. Err is as in TargetResult.
	State   TargetState
	Err     error
	Request uint64
	// Results has the results of the files that were published.
	Results map[config.Key]Result
}

// ReleasePlan is the plan or the result of a Release.
type ReleasePlan struct {
	From    stages.Stage
	Targets []ReleaseTarget
	// ID differs if what is carried does.
	ID string
	// Set is the change set of all that was published, "" for none.
	Set string
}

// Ends returns the source and the targets of a release, with the defaults.
func (o Stages) Ends(c Caller, from stages.Stage, targets []stages.Stage) (stages.Stage, []stages.Stage, error) {
	if err := Configs(o).RequireSome(c, auth.View, from.Namespace); err != nil {
		return from, nil, err
	}
	find := func(s stages.Stage) (info StageInfo) {
		known := o.In(c, s.Namespace)
		if i := slices.IndexFunc(known, func(other StageInfo) bool { return other.Stage == s }); i >= 0 {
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
	case len(targets) > maxTargets:
		return from, nil, fault.New(fault.Invalid, "there are %d targets, at most %d are allowed", len(targets), maxTargets)
	}
	var distinct []stages.Stage
	for _, s := range targets {
		if !slices.Contains(distinct, s) {
			distinct = append(distinct, s)
		}
	}
	return from, distinct, nil
}

// PlanRelease returns what a release would carry. It needs only the permission to view, and checks no rules. A target
// that the caller may not view is refused.
func (o Stages) PlanRelease(ctx context.Context, c Caller, r Release) (_ *ReleasePlan, err error) {
	r.From, r.Targets, err = o.Ends(c, r.From, r.Targets)
	if err != nil {
		return nil, err
	}
	plan := &ReleasePlan{From: r.From, Targets: make([]ReleaseTarget, len(r.Targets))}
	matched := make([]bool, len(r.Choices))
	id := sha256.New()
	for i, to := range r.Targets {
		t := &plan.Targets[i]
		r.To = to
		t.Differences, err = o.Compare(ctx, c, r.PendingQuery)
		if fault.KindOf(err) == fault.Denied && len(r.Targets) > 1 && c.SeesNamespace(r.From.Namespace) {
			*t = ReleaseTarget{Differences: &Differences{From: r.From, To: to}, State: TargetRefused, Err: err}
			continue
		}
		if err == nil {
			err = o.planTarget(t, &r, matched)
		}
		if err != nil {
			return nil, err
		}
		for _, f := range t.Planned {
			if f.Carries {
				fmt.Fprintln(id, f.TargetKey, f.Change.IfRevision, f.Source.Key, f.Source.Revision, config.MD5(f.Change.Content))
				Rollouts(o).warnOfRepeat(ctx, c, f.Change)
			}
		}
	}
	if i := slices.Index(matched, false); i >= 0 {
		return nil, unmatched(&r.Choices[i])
	}
	plan.ID = hex.EncodeToString(id.Sum(nil)[:12])
	return plan, nil
}

func unmatched(n *NamedChoice) error {
	if n.File != "" {
		return fault.New(fault.NotFound, "%.200s has no known difference between the stages; hidden values are not compared", n.String())
	}
	return fault.New(fault.NotFound, "%.200s is not pending; if it differs in another way, name its file as in FILE:KEY", n.String())
}

// planTarget completes a target that has its differences. It marks the choices that match one.
func (o Stages) planTarget(t *ReleaseTarget, r *Release, matched []bool) (err error) {
	choices, err := t.resolve(r.Choices, nameScope{oneFile: len(r.Files) == 1}, matched)
	if err != nil {
		return err
	}
	t.Planned, err = o.plan(t.Differences, r.Only, choices)
	if err != nil {
		return err
	}
	t.Approval = Requests(o).Requires(t.To.Namespace)
	decided := make(map[Choice]bool)
	named := make(map[config.Key]bool)
	for _, choice := range choices {
		decided[Choice{File: choice.File, ID: choice.ID}] = choice.Skip || choice.Value != nil
		named[choice.File] = true
	}
	for i := range t.Planned {
		f := &t.Planned[i]
		f.Change.Note.Comment = r.Comment
		f.Change.Rollout = r.Rollout
		awaitsDecision := f.Target == nil && !named[f.Source.Key]
		if f.Problem != "" && !awaitsDecision && t.Err == nil {
			t.State, t.Err = TargetRefused, fault.New(fault.Invalid, "%s: %s", f.Source.Key.DataID, f.Problem)
		}
		for j := range f.Keys {
			k := &f.Keys[j]
			isOpen := k.State == promotion.Pending || k.State == promotion.Unknown
			isDecided := r.Only || decided[Choice{File: f.Source.Key}] || decided[Choice{File: f.Source.Key, ID: k.ID}]
			if isOpen && !k.Selected && !isDecided {
				t.Left = append(t.Left, (&NamedChoice{File: f.Source.Key.DataID, Key: k.Key}).String())
			}
			k.Selected = k.Selected && f.Carries
		}
	}
	return nil
}

// resolve returns the choices that names stand for, and marks those that match. Unless a name has a file, or the query
// only one, it matches only pending keys, so that it can't overwrite own values elsewhere.
func (d *Differences) resolve(names []NamedChoice, scope nameScope, matched []bool) (choices []Choice, _ error) {
	for i := range names {
		n := &names[i]
		if n.File == "" && n.Key == "" {
			return nil, fault.New(fault.Invalid, "a choice needs a key or a file")
		}
		for j := range d.Files {
			f := &d.Files[j]
			k := f.Source.Key
			if n.File != "" && n.File != k.DataID && n.File != k.Group+"/"+k.DataID {
				continue
			}
			overwrites := n.Key == "" && f.Keys[0].Overwrites && !n.Skip && !scope.keeps && n.Value == nil
			if overwrites && !n.Overwrite {
				return nil, fault.New(fault.Invalid, "the lines of %s can't be merged; agree to overwrite its whole content, or edit it in the target", k.DataID)
			}
			for _, id := range n.idsIn(f, scope) {
				matched[i] = true
				choices = append(choices, Choice{File: k, ID: id, Value: n.Value, Skip: n.Skip})
			}
		}
	}
	return choices, nil
}

func (n *NamedChoice) idsIn(f *FileDifferences, scope nameScope) (ids []string) {
	if n.Key == "" {
		return []string{""}
	}
	spell := func(key string) string { return key }
	if stageType(f.Source).HasProfiles() {
		spell = format.Canonical
	}
	for _, k := range f.Keys {
		isOpen := k.State == promotion.Pending || k.State == promotion.Kept && n.Skip
		isNamed := spell(k.Key) == spell(n.Key) && (isOpen || scope.oneFile || n.File != "")
		// Values that may belong to the source are only carried by their own names.
		isHarmless := k.Selected || k.Caution == promotion.Removal || n.Skip || scope.keeps
		isInSection := strings.HasPrefix(spell(k.Key), spell(n.Key)+".") && n.Value == nil && isOpen && isHarmless
		if (isNamed || isInSection) && k.Profile == cmp.Or(n.Profile, k.Profile) {
			ids = append(ids, k.ID)
		}
	}
	return ids
}

// changes returns the changes of a target, none if it is refused.
func (t *ReleaseTarget) changes() (list []Change) {
	for _, f := range t.Planned {
		if f.Carries && t.Err == nil {
			list = append(list, f.Change)
		}
	}
	return list
}

// warnOfUntested warns the caller of the changes that the target's rollout can't test.
func (t *ReleaseTarget) warnOfUntested(c Caller, rows ...Row) {
	for i := range rows {
		if reason := rows[i].Untested; reason != "" {
			c.warn("untested in %s: %s", t.To, reason)
		}
	}
}

// CheckRelease is like PlanRelease, and also refuses the targets whose permissions or rules would. It needs the
// permission to change one of them.
func (o Stages) CheckRelease(ctx context.Context, c Caller, r Release) (*ReleasePlan, error) {
	plan, err := o.planToWrite(ctx, c, r)
	if err != nil {
		return nil, err
	}
	for i := range plan.Targets {
		t := &plan.Targets[i]
		p := Configs(o).newPlanner(c, t.changes(), Options{Approved: t.Approval, Split: !t.Approval})
		if len(p.want) == 0 {
			continue
		}
		p.preview = true
		checked, _, err := p.all(ctx)
		if err == nil {
			err = p.refusal(checked.Rows)
			t.warnOfUntested(c, checked.Rows...)
		}
		if err != nil && permanent(err) == nil {
			return nil, err
		}
		if err != nil {
			t.State, t.Err = TargetRefused, err
		}
	}
	return plan, nil
}

func (o Stages) planToWrite(ctx context.Context, c Caller, r Release) (_ *ReleasePlan, err error) {
	if err := o.d.Strong(ctx); err != nil { // the order of the stages may be new, too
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
		return nil, Configs(o).RequireSome(c, auth.Write, r.Targets[0].Namespace)
	}
	return o.PlanRelease(ctx, c, r)
}

// Release makes all changes of a target or none; see Configs.ApplyPerNamespace. If `seen` is the ID of a plan that
// differs, it changes nothing and returns a Conflict fault with config.CodeCAS.
func (o Stages) Release(ctx context.Context, c Caller, r Release, seen string) (*ReleasePlan, error) {
	plan, err := o.planToWrite(ctx, c, r)
	if err != nil {
		return nil, err
	}
	if seen != "" && seen != plan.ID {
		return nil, conflict("nothing was changed: configurations have changed since the preview")
	}
	spread := Spread{Title: r.Comment, Atomic: true}
	var owners []*ReleaseTarget // of each change
	for i := range plan.Targets {
		for _, ch := range plan.Targets[i].changes() {
			spread.Changes = append(spread.Changes, ch)
			owners = append(owners, &plan.Targets[i])
		}
	}
	if len(spread.Changes) == 0 {
		return plan, nil
	}
	result, err := Configs(o).ApplyPerNamespace(ctx, c, spread)
	if err != nil {
		return nil, err
	}
	plan.Set = result.Set
	for _, done := range result.Targets {
		for _, at := range done.Changes {
			t := owners[at]
			t.State, t.Err, t.Request = done.State, done.Err, done.Request
			if t.Results == nil {
				t.Results = make(map[config.Key]Result)
			}
			t.Results[spread.Changes[at].Key] = result.Rows[at].Result
			t.warnOfUntested(c, result.Rows[at])
		}
	}
	return plan, nil
}

// KeepNamed is like Keep for the differences that names stand for, in all targets of a release. It returns their number.
func (o Stages) KeepNamed(ctx context.Context, c Caller, r Release) (n int, err error) {
	if err := o.d.Strong(ctx); err != nil {
		return 0, err
	}
	r.From, r.Targets, err = o.Ends(c, r.From, r.Targets)
	if err != nil {
		return 0, err
	}
	matched := make([]bool, len(r.Choices))
	choices := make([][]Choice, len(r.Targets))
	for i, to := range r.Targets {
		if err := Configs(o).RequireSome(c, auth.Write, to.Namespace); err != nil {
			return 0, err
		}
		r.To = to
		d, err := o.Compare(ctx, c, r.PendingQuery)
		if err == nil {
			choices[i], err = d.resolve(r.Choices, nameScope{oneFile: len(r.Files) == 1, keeps: true}, matched)
		}
		if err != nil {
			return 0, err
		}
	}
	if i := slices.Index(matched, false); i >= 0 {
		return 0, unmatched(&r.Choices[i])
	}
	for i, to := range r.Targets {
		if choices[i] == nil {
			continue
		}
		if err := o.Keep(ctx, c, r.From, to, choices[i]); err != nil {
			return n, err
		}
		n += len(choices[i])
	}
	return n, nil
}
