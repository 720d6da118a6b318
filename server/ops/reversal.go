package ops

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

// Target says what to go back to.
type Target struct {
	Kind TargetKind
	Key  config.Key
	// Gray is the name of a canary, "" for the configuration itself.
	Gray     string
	Revision uint64
	// NID is a history row.
	NID  int64
	Set  string
	AtMs int64
	// Whole extends BeforeChange to the namespace.
	Whole bool
	// SkipRepeats lets OneChange undo the change that a row only repeated, instead of refusing.
	SkipRepeats bool
	// KeepCreated moves the steps with Reverse.CreatedLater to Reversal.Kept.
	KeepCreated bool
	// IsUndo makes the history call a Deletion an undo instead of a restore.
	IsUndo bool
	// KeepRollout lets a rollout continue after ToRevision, for the undo of a hot fix.
	KeepRollout bool

	// IfMatch and IfRevision are as in Change. They are refused unless going back concerns one configuration.
	IfMatch    string
	IfRevision uint64
	// OnlyGroup is the group to which the caller expects the changes to be limited, nil if they named none.
	OnlyGroup *string
}

// TargetKind is a way to go back. Its comment names the fields of Target that it uses.
type TargetKind uint8

// The kinds of targets. The last three need only the permission to write, and their previews have no current contents.
const (
	LastChange   TargetKind = iota // Key: undoes the last change that a user made, but never a rollback
	OneChange                      // NID, SkipRepeats: undoes the whole change at any stage, and keeps later ones
	ToRevision                     // Key, Gray, Revision, KeepRollout: restores a version
	BeforeChange                   // NID, Whole: also reverts all later changes
	ToTime                         // Key.Namespace, AtMs
	Republish                      // like ToRevision, even if nothing changes
	OneSet                         // Set: like OneChange, but refused after later changes
	Deletion                       // Key, Revision: restores a deleted configuration with its canaries
)

// Reversal is the preview of an undo or a rollback. It leaves out the configurations that would stay as they are.
type Reversal struct {
	// Of is the change to undo, or the first that is rolled back. For a time, it has only the namespace and AtMs.
	Of Version
	// The caller may remove Steps before Rollback.
	Steps []Reverse
	// Kept are the steps that Target.KeepCreated leaves out.
	Kept []Reverse
	// Ended means that the undone change ended canaries, which are not restored.
	Ended bool
	// Repeated means that the row of the target only repeated the change Of.
	Repeated bool
	// UndoneBy is the revision of the rollback that has already undone a LastChange, 0 for none. There are no steps then.
	UndoneBy uint64
	// Comment is the user's own reason. Without one, the history gets Summary.
	Comment, Summary string

	asSet    bool
	canaries []Change // to restore after their deleted configuration
}

// Reverse is what a Reversal does to one configuration or canary.
type Reverse struct {
	// Change fails if the configuration is no longer as in Now, which is nil if it doesn't exist.
	Change Change
	Now    *Config
	// Stops are the canaries that end, and Later the changes that are reverted, oldest first.
	Stops []*Canary
	Later []Version
	// Conflict means that later changes prevent the undo. Change must not be made then.
	Conflict bool
	// CreatedLater means that the rollback of a namespace would delete a configuration. A user must choose that.
	CreatedLater bool
}

// ID identifies the steps together with the revisions that they replace.
func (r *Reversal) ID() string {
	tokens := make([]string, len(r.Steps))
	for i := range r.Steps {
		tokens[i] = r.Steps[i].Token()
	}
	return config.MD5([]byte(strings.Join(tokens, "\n")))
}

// Token identifies a step together with the revisions that it replaces.
func (s *Reverse) Token() string {
	token := fmt.Sprint(s.Change.Key, " ", s.Change.IfRevision)
	for _, g := range s.Stops {
		token += fmt.Sprint(" ", g.Revision)
	}
	return token
}

// changesNothing reports whether the configuration is already as a step would leave it, except for its canaries.
func (s *Reverse) changesNothing() bool {
	ch := &s.Change
	if ch.Remove || s.Now == nil {
		return ch.Remove && s.Now == nil
	}
	a := ch.Attributes
	if s.Now.IsSecret() && !a.IsSecret() { // the tag stays
		a.Tags = append(slices.Clip(a.Tags), config.TagSecret)
	}
	return ch.Gray == nil && bytes.Equal(ch.From.clear(), s.Now.Content.clear()) && s.Now.Differ(&a)&^config.FieldDataKey == 0
}

// Changes returns the changes of the steps that have no conflict, for a plan or a request.
func (r *Reversal) Changes() (changes []Change) {
	for _, s := range r.Steps {
		if !s.Conflict {
			s.Change.Note.Comment = r.Comment
			s.Change.Summary = r.Summary
			changes = append(changes, s.Change)
		}
	}
	return changes
}

// OnlyStops reports whether the reversal just stops a canary or rollout, which needs no approval.
func (r *Reversal) OnlyStops() bool { return len(r.Steps) > 0 && r.Steps[0].Change.StopsCanary() }

// CanWait reports whether a schedule can do all that the reversal does. It can neither stop a canary alone, nor restore one with
// its deleted configuration.
func (r *Reversal) CanWait() bool {
	return len(r.canaries) == 0 && !slices.ContainsFunc(r.Steps, func(s Reverse) bool { return s.Change.StopsCanary() })
}

// Conflicts returns a fault with config.CodeCAS that names the steps with a conflict, nil if there are none.
func (r *Reversal) Conflicts() error {
	var names []string
	for i := range r.Steps {
		if s := &r.Steps[i]; s.Conflict {
			names = append(names, s.Change.Key.String())
		}
	}
	if names == nil {
		return nil
	}
	return conflict("changed since: %s", strings.Join(names, ", "))
}

// PlanRollback previews going back. It needs the permissions to view and change all configurations concerned.
func (o Configs) PlanRollback(ctx context.Context, c Caller, to Target) (*Reversal, error) {
	if err := o.allowTarget(c, to); err != nil {
		return nil, err
	}
	if err := o.d.Strong(ctx); err != nil {
		return nil, err
	}
	return o.planTarget(ctx, c, to)
}

// planTarget is PlanRollback after allowTarget, on the state of this node.
func (o Configs) planTarget(ctx context.Context, c Caller, to Target) (r *Reversal, err error) {
	switch to.Kind {
	case LastChange:
		r, err = o.planLast(ctx, c, to.Key)
	case OneChange:
		r, err = o.planChange(ctx, c, to.NID, to.SkipRepeats)
	case ToRevision, Republish:
		r, err = o.planRevision(ctx, c, to)
	case BeforeChange:
		r, err = o.planBefore(ctx, c, to.NID, to.Whole)
	case ToTime:
		r, err = o.planTime(ctx, c, to.Key.Namespace, to.AtMs)
	case OneSet:
		r, err = o.planSet(ctx, c, to.Set)
	default:
		kind := config.NoteRestore
		if to.IsUndo {
			kind = config.NoteUndo
		}
		r, err = o.planDeletion(ctx, c, to.Key, to.Revision, kind)
	}
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(r.checkGroup(to), o.applyConditions(c, r, to), r.checkNamespace(to)); err != nil {
		return nil, err
	}
	r.asSet = slices.Contains([]TargetKind{OneChange, BeforeChange, ToTime, OneSet}, to.Kind)
	if ns := r.Of.Key.Namespace; r.asSet && len(r.Steps) > 0 && !o.d.Namespaces.Exists(ns) {
		c.warn("the namespace %s was deleted, and going back creates it again; the history lacks its name and description", ns)
	}
	if to.Kind >= Republish {
		r.Of = Version{Key: r.Of.Key}
		for i, s := range r.Steps {
			r.Steps[i] = Reverse{Change: s.Change}
		}
	}
	var carrier Carrier
	for i := range r.Steps {
		carrier.Attach(&r.Steps[i].Change, nil)
	}
	if to.KeepCreated {
		r.Kept = slices.DeleteFunc(slices.Clone(r.Steps), func(s Reverse) bool { return !s.CreatedLater })
		r.Steps = slices.DeleteFunc(r.Steps, func(s Reverse) bool { return s.CreatedLater })
	}
	return r, nil
}

// allowTarget checks the permissions that don't depend on the history.
func (o Configs) allowTarget(c Caller, to Target) error {
	switch to.Kind {
	case LastChange, ToRevision:
		return c.allowReversal(auth.OfConfig(to.Key))
	case Republish, Deletion:
		return c.allow(auth.Write, auth.OfConfig(to.Key))
	case ToTime:
		return c.allowReversal(auth.Resource{Namespace: to.Key.Namespace, Kind: auth.Configs})
	}
	return explainDenial(o.RequireSome(c, auth.Write, to.Key.Namespace), "the permission w for the configurations that it changes")
}

// allowReversal returns a Denied fault that names the missing permissions, unless the caller may view and change r.
func (c Caller) allowReversal(r auth.Resource) error {
	what := "it"
	if r.Name == "" {
		what = "the whole namespace"
	}
	err := c.allow(auth.Write, r)
	switch {
	case err == nil:
		return explainDenial(c.allow(auth.View, r), "the permission v for "+what)
	case c.May(auth.View, r):
		return explainDenial(err, "the permission w for "+what)
	}
	return explainDenial(err, "the permissions v and w for "+what)
}

func explainDenial(err error, missing string) error {
	if err == nil || errors.Is(err, errLogin) {
		return err
	}
	return fault.Wrap(fault.KindOf(err), err, "%s; going back needs %s", fault.TextOf(err), missing).WithCode(fault.CodeOf(err))
}

// CheckRollback returns the plan of each step, assuming an approval. The row of a step with a conflict is empty.
func (o Configs) CheckRollback(ctx context.Context, c Caller, r *Reversal) ([]Row, error) {
	plan, err := o.Plan(ctx, c, r.Changes(), Options{Atomic: true, Each: r.OnlyStops(), Approved: true})
	if err != nil {
		return nil, err
	}
	rows := plan.Rows
	for i := range r.Steps {
		if r.Steps[i].Conflict {
			rows = slices.Insert(rows, i, Row{})
		}
	}
	return rows, nil
}

// Rollback makes the changes of a preview, all or none. It fails with config.CodeCAS if a step has a conflict or is
// outdated. The result is never nil, and has one row for each step.
func (o Configs) Rollback(ctx context.Context, c Caller, r *Reversal) (*Plan, error) {
	if err := r.Conflicts(); err != nil || len(r.Steps) == 0 {
		return &Plan{}, err
	}
	plan, err := o.reverse(ctx, c, r)
	if err != nil {
		return plan, err
	}
	for _, ch := range r.canaries {
		ch.Note.Comment = r.Comment
		ch.Note.Kind = r.Steps[0].Change.Note.Kind
		if reason := o.restoreCanary(ctx, c, ch); reason != "" {
			plan.Rows[0].NotRestored = append(plan.Rows[0].NotRestored, config.NotRestored{Gray: ch.gray(), Reason: reason})
		}
	}
	return plan, nil
}

func (o Configs) reverse(ctx context.Context, c Caller, r *Reversal) (*Plan, error) {
	changes := r.Changes()
	if changes[0].Gray == nil && (r.asSet || len(changes) > 1) {
		return o.Apply(ctx, c, changes, Options{Atomic: true}, "")
	}
	out, err := o.Write(ctx, c, changes[0]) // the other files of a rollout stop with the first
	if err != nil {
		return &Plan{}, err
	}
	if out.Revision == 0 {
		return &Plan{}, conflict("nothing was changed: the canary of %s has just ended, and may have been promoted", changes[0].Key)
	}
	plan := &Plan{Written: len(changes)}
	for i := range changes {
		plan.Rows = append(plan.Rows, Row{Key: changes[i].Key, Result: out})
	}
	return plan, nil
}

// restoreCanary returns why it couldn't restore a canary, "" after success.
func (o Configs) restoreCanary(ctx context.Context, c Caller, ch Change) string {
	if o.rolloutAt(ch.Key, ch.From.Revision()) != nil {
		return "its rollout has ended; start a new one"
	}
	_, err := o.Write(ctx, c, ch)
	switch {
	case err == nil:
		return ""
	case fault.CodeOf(err) == config.CodeCAS:
		return "a newer one exists"
	}
	return fault.TextOf(err)
}

func revisionNotFound(k config.Key, revision uint64) error {
	return fault.New(fault.NotFound, "revision %d of %s is no longer available", revision, k).WithCode(config.CodeRevisionAbsent)
}

// stepTo returns the step that replaces the current version with an old one, or deletes it if that is nil.
func (o Configs) stepTo(c Caller, k config.Key, gray string, to *Version, kind string) Reverse {
	it := o.itemOf(c, o.d.Configs.Item(k))
	s := Reverse{Change: Removal(k, gray, config.Note{Kind: kind})}
	ch := &s.Change
	if gray == "" {
		s.Now = it.Published()
	} else if g := it.Gray(gray); g != nil {
		s.Now = &g.Config
	}
	if s.Now != nil {
		ch.IfRevision = s.Now.Revision
	}
	if to == nil {
		if gray == "" && s.Now != nil {
			s.Stops = it.Grays
		}
		return s
	}
	ch.Remove = false
	ch.IfAbsent = s.Now == nil
	ch.From = to.After.Content
	ch.Attributes = to.After.Attributes
	ch.Note.From = to.Revision
	if gray != "" {
		ch.Gray.Rule = to.After.Rule
	}
	return s
}

// canaryOfRollout returns the canary of the running or paused rollout of a configuration, nil if there is none.
func (o Configs) canaryOfRollout(c Caller, k config.Key) *Canary {
	if o.rolloutOf(k) == nil {
		return nil
	}
	return o.itemOf(c, o.d.Configs.Item(k)).Gray(canary.GrayPercent)
}

// stopCanariesWith makes the publish of a step also stop the canaries of its configuration.
func (o Configs) stopCanariesWith(c Caller, s *Reverse) {
	s.Change.stopCanaries = true
	if it := o.itemOf(c, o.d.Configs.Item(s.Change.Key)); it != nil {
		s.Stops = it.Grays
	}
}

// planRevision returns a configuration or canary to the version that a change created or, for a removal, removed. A rollout
// stops, because it would replace that version. Without one, other canaries keep running.
func (o Configs) planRevision(ctx context.Context, c Caller, to Target) (*Reversal, error) {
	versions := &o.d.Configs.Versions
	old, err := o.readVersion(ctx, c, versions.At, to.Key, to.Gray, to.Revision)
	if old != nil && old.Op == config.OpDelete {
		old, err = o.readVersion(ctx, c, versions.Replaced, to.Key, to.Gray, to.Revision)
	}
	if err != nil {
		return nil, err
	}
	if old == nil || old.After == nil {
		return nil, revisionNotFound(to.Key, to.Revision)
	}
	s := o.stepTo(c, to.Key, to.Gray, old, config.NoteRestore)
	s.Change.Note.From = to.Revision
	var rolling *Canary
	if to.Gray == "" && !to.KeepRollout {
		rolling = o.canaryOfRollout(c, to.Key)
	}
	if rolling != nil {
		o.stopCanariesWith(c, &s)
	}
	if to.Kind == Republish {
		s.Change.IfRevision = 0
		s.Change.IfAbsent = false
		return &Reversal{Of: *old, Steps: []Reverse{s}}, nil
	}
	switch {
	case s.changesNothing() && rolling != nil:
		return &Reversal{Of: *old, Steps: []Reverse{o.stepTo(c, to.Key, rolling.Name, nil, config.NoteUndo)}}, nil
	case s.changesNothing():
		return &Reversal{Of: *old}, nil
	}
	list, err := o.Versions(ctx, c, to.Key, 0, maxSet)
	for _, v := range list {
		if v.GrayName != to.Gray {
			continue
		}
		if v.Revision == old.Revision {
			break
		}
		s.Later = append(s.Later, v)
	}
	slices.Reverse(s.Later)
	return &Reversal{Of: *old, Steps: []Reverse{s}}, err
}

// planDeletion restores what was deleted at a revision. It fails later if the configuration exists again.
func (o Configs) planDeletion(ctx context.Context, c Caller, k config.Key, revision uint64, kind string) (*Reversal, error) {
	rows, err := o.d.Configs.Queries.HistoryOf(ctx, k, revision)
	if err != nil {
		return nil, err
	}
	r := &Reversal{}
	for _, h := range rows {
		if h.Op != config.OpDelete {
			return nil, revisionNotFound(k, revision)
		}
		b := o.d.Configs.Versions.BodyOf(h)
		content, err := o.pastContent(ctx, k, h.GrayName, h.Was(), b)
		if err != nil {
			return nil, err
		}
		s := o.stepTo(c, k, h.GrayName, &Version{Revision: revision, After: &Body{content, b.Attributes, b.Rule}}, kind)
		s.Change.IfRevision = 0
		s.Change.IfAbsent = true
		if h.GrayName != "" {
			r.canaries = append(r.canaries, s.Change)
			continue
		}
		r.Of = summaryOf(c, new(h.Version()))
		s.Later = []Version{r.Of}
		r.Steps = []Reverse{s}
	}
	if r.Steps == nil {
		return nil, revisionNotFound(k, revision)
	}
	return r, nil
}
