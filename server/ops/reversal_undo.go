package ops

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
)

// editableRow returns a history row if the caller may view and change its configuration.
func (o Configs) editableRow(ctx context.Context, c Caller, nid int64) (config.Version, error) {
	row, err := o.historyRow(ctx, nid)
	if err != nil {
		return config.Version{}, err
	}
	if err := c.allowFound(auth.View, row.Key); err != nil {
		return config.Version{}, err
	}
	return row.Version(), c.allowReversal(auth.OfConfig(row.Key))
}

// planChange undoes the change of a history row. A row that only repeated a change is refused or, with skipRepeats, stands
// for that change.
func (o Configs) planChange(ctx context.Context, c Caller, nid int64, skipRepeats bool) (*Reversal, error) {
	v, err := o.editableRow(ctx, c, nid)
	if err != nil {
		return nil, err
	}
	r, err := o.planRow(ctx, c, v)
	if err != nil || len(r.Steps) > 0 {
		return r, err
	}
	h := o.readHistory(v.Key)
	if repeat, err := h.isRepeat(ctx, &v); !repeat {
		return r, err
	}
	i, err := h.lastAuthored(ctx, h.find(ctx, 0, func(x *config.Version) bool { return x.NID == nid }))
	switch {
	case err != nil:
		return nil, err
	case i < 0 || h.rows[i].NID == 0:
		return nil, unknownPast(v.Key)
	case !skipRepeats:
		return nil, fault.New(fault.Invalid, "change %d published what %s already had; the change before it is %d", nid, v.Key, h.rows[i].NID)
	}
	r, err = o.planRow(ctx, c, h.rows[i])
	if err == nil {
		r.Repeated = true
	}
	return r, err
}

// planRow undoes the whole change that a row belongs to.
func (o Configs) planRow(ctx context.Context, c Caller, v config.Version) (*Reversal, error) {
	w, err := o.wholeChangeOf(ctx, v)
	if err != nil {
		return nil, err
	}
	for i := range w.rows {
		of := auth.OfConfig(w.rows[i].Key)
		if !c.May(auth.View, of) {
			return nil, fault.New(fault.Denied, "permission denied: this change includes configurations that you may not view; going back needs the permission v for all of them")
		}
		if err := c.allowReversal(of); err != nil {
			return nil, err
		}
	}
	if err := o.requireAllFiles(ctx, &w); err != nil {
		return nil, err
	}
	first := &w.rows[0]
	deletion := first.Op == config.OpDelete && first.GrayName == ""
	oneFile := first.Key == w.rows[len(w.rows)-1].Key
	if deletion && oneFile && o.isLatest(first) {
		return o.planDeletion(ctx, c, first.Key, first.Revision, config.NoteUndo)
	}
	r, err := o.undo(ctx, c, &w)
	if err != nil {
		return nil, err
	}
	r.Steps = slices.DeleteFunc(r.Steps, func(s Reverse) bool { return !s.Conflict && s.changesNothing() && s.Stops == nil })
	return r, nil
}

// isOfExpiredSet reports whether a row belongs to a change set whose other files are no longer known.
func (o Configs) isOfExpiredSet(ctx context.Context, v *config.Version) (bool, error) {
	if v.Set == "" {
		return false, nil
	}
	return o.d.Configs.Versions.HasExpired(ctx, v)
}

// requireAllFiles refuses a change of which the history may have only some files.
func (o Configs) requireAllFiles(ctx context.Context, w *wholeChange) error {
	v, instead := &w.first, "stop the canary"
	if w.isPublished() {
		v, instead = &w.rows[0], "restore an earlier version"
	}
	expired, err := o.isOfExpiredSet(ctx, v)
	if expired {
		return fault.New(fault.Invalid, "this change is older than the history's retention, and may have included other files, so it can't be undone as a whole; "+
			"%s of %s instead", instead, v.Key)
	}
	return err
}

// undo returns the steps that take a change back: they revert what is published, and stop what is still a canary.
func (o Configs) undo(ctx context.Context, c Caller, w *wholeChange) (*Reversal, error) {
	r := &Reversal{Of: summaryOf(c, &w.first)}
	published := w.isPublished()
	for i := range w.rows {
		v := &w.rows[i]
		var s Reverse
		var err error
		switch {
		case v.GrayName == "":
			s, err = o.undoStep(ctx, c, v)
			if err == nil && !s.Conflict && s.changesNothing() {
				err = o.stopIfRepeated(ctx, c, v, &s)
			}
		case v.Op == config.OpDelete:
			r.Ended = r.Ended || published && v.Kind != config.NotePromote
			continue
		case w.edit && Rollouts(o).active(v.Key, v.GrayName) == nil:
			s, err = o.undoStep(ctx, c, &w.first)
		default:
			s = o.stepTo(c, v.Key, v.GrayName, nil, config.NoteUndo)
			s.Later = []Version{summaryOf(c, v)}
		}
		if err != nil {
			return nil, err
		}
		r.Steps = append(r.Steps, s)
	}
	return r, nil
}

// undoStep reverts one history row, and keeps later changes.
func (o Configs) undoStep(ctx context.Context, c Caller, v *config.Version) (Reverse, error) {
	before, err := o.versionBefore(ctx, c, v)
	if err != nil {
		return Reverse{}, err
	}
	s := o.stepTo(c, v.Key, v.GrayName, before, config.NoteUndo)
	s.Later = []Version{summaryOf(c, v)}
	if s.changesNothing() || o.isLatest(v) {
		return s, nil
	}

	after, err := o.readVersion(ctx, c, o.d.Configs.Versions.At, v.Key, v.GrayName, v.Revision)
	switch {
	case err != nil:
		return s, err
	case s.Now == nil, after == nil, after.After == nil:
		s.Conflict = true
	case before == nil: // deleting it must not lose later changes
		s.Conflict = !diff.SameLines(after.After.Content.clear(), s.Now.Content.clear())
	default:
		merged, ok := merge(*after.After, *before.After, s.Now)
		s.Conflict = !ok
		s.Change.From = merged.Content
		s.Change.Attributes = merged.Attributes
		if g := o.d.Configs.Item(v.Key).Gray(v.GrayName); g != nil && before.After.Rule == after.After.Rule {
			s.Change.Gray.Rule = g.Rule
		}
	}
	if s.Conflict {
		s.Change.From = Content{}
		s.Change.Remove = false
	}
	return s, nil
}

// stopIfRepeated makes the step for a row that is undone already stop a rollout that makes the same change again.
func (o Configs) stopIfRepeated(ctx context.Context, c Caller, v *config.Version, s *Reverse) error {
	g := o.canaryOfRollout(c, v.Key)
	if g == nil || s.Change.Remove {
		return nil
	}
	before, err := o.versionBefore(ctx, c, v)
	if before == nil || err != nil {
		return err
	}
	after, err := o.readVersion(ctx, c, o.d.Configs.Versions.At, v.Key, "", v.Revision)
	if after == nil || after.After == nil {
		return err
	}
	undone, ok := merge(Body{Content: after.After.Content}, Body{Content: before.After.Content}, &g.Config)
	if ok && !bytes.Equal(undone.Content.clear(), g.Content.clear()) {
		o.stopCanariesWith(c, s)
	}
	return nil
}

// isLatest reports whether the configuration or canary is as a history row has left it.
func (o Configs) isLatest(v *config.Version) bool {
	now := o.current(v.Key, v.GrayName)
	if v.Op == config.OpDelete {
		return now.v == nil
	}
	return now.Revision() == v.Revision
}

func (o Configs) planSet(ctx context.Context, c Caller, id string) (*Reversal, error) {
	rows, err := o.d.Configs.Versions.OfSet(ctx, id)
	if err != nil {
		return nil, err
	}
	if len(rows) == 0 {
		return nil, fault.New(fault.NotFound, "change set %.40s is unknown, or its history has expired", id)
	}
	w, err := o.wholeChangeOf(ctx, rows[0])
	if err != nil {
		return nil, err
	}
	var changed []string
	for i := range w.rows {
		v := &w.rows[i]
		if err := c.allowFound(auth.Write, v.Key); err != nil {
			return nil, err
		}
		if v.GrayName == "" && !o.isLatest(v) {
			changed = append(changed, v.Key.String())
		}
	}
	if changed != nil {
		return nil, conflict("changed since: %s", strings.Join(changed, ", "))
	}
	r, err := o.undo(ctx, c, &w)
	if err == nil && len(r.Steps) == 0 {
		return nil, conflict("the canaries of change set %s have already ended", id)
	}
	return r, err
}

// planLast undoes the last change of a configuration. A rollout is always taken back with all its files. Other files
// that were merely published together with it stay, with a warning.
func (o Configs) planLast(ctx context.Context, c Caller, k config.Key) (*Reversal, error) {
	h := o.readHistory(k)
	i, err := h.lastAuthored(ctx, 0)
	if err != nil {
		return nil, err
	}
	if i < 0 {
		return nil, config.NotFound(k)
	}
	last := h.rows[i]
	switch back, err := o.wentBack(ctx, &last); {
	case err != nil:
		return nil, err
	case back:
		return o.planAfterRollback(ctx, c, h, i)
	}
	setHasExpired, err := o.isOfExpiredSet(ctx, &last)
	if err != nil {
		return nil, err
	}
	if setHasExpired && last.GrayName == "" {
		c.warn("the last change of %s is older than the history's retention; any configurations that were changed together with it stay as they are", k.DataID)
	}
	rolledOutTogether := last.Kind == config.NotePromote && last.Set != "" && !setHasExpired
	var r *Reversal
	if last.GrayName != "" || rolledOutTogether {
		r, err = o.planRow(ctx, c, last)
	} else {
		r, err = o.planLastPublish(ctx, c, &last)
	}
	switch {
	case err != nil:
		return nil, err
	case len(r.Steps) > 0:
		return r, nil
	case last.GrayName != "":
		return planAfterStop(ctx, c, h, i)
	}
	return nil, fault.New(fault.Invalid, "undoing the last change of %s would change nothing; to go back further, name a revision", k)
}

// planLastPublish undoes the last change of a configuration, which was no canary.
func (o Configs) planLastPublish(ctx context.Context, c Caller, last *config.Version) (*Reversal, error) {
	k := last.Key
	set, err := o.d.Configs.Versions.OfSet(ctx, last.Set)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(set, func(v config.Version) bool { return v.Key != k }) {
		c.warn("%s was changed together with other configurations, which stay as they are; %s undoes all", k.DataID, undoCommand(last))
	}
	if last.Op == config.OpDelete {
		return o.planDeletion(ctx, c, k, last.Revision, config.NoteRestore)
	}
	before, err := o.versionBefore(ctx, c, last)
	if err != nil {
		return nil, err
	}
	if before == nil {
		remove := advice.New("rm", k.String())
		return nil, fault.New(fault.Invalid, "%s did not exist on this server just before its last change, which created it; %s deletes it", k, remove)
	}
	s := o.stepTo(c, k, "", before, config.NoteRestore)
	if s.changesNothing() {
		return &Reversal{Of: *before}, nil
	}
	if s.Now != nil && bytes.Equal(s.Now.Content.clear(), before.After.Content.clear()) {
		return nil, fault.New(fault.Invalid, "the last change of %s changed only attributes; %s undoes it; "+
			"for an earlier content, name a revision from %s with --to", k, undoCommand(last), advice.New("history").With(k.String()))
	}
	s.Later = []Version{summaryOf(c, last)}
	return &Reversal{Of: *before, Steps: []Reverse{s}}, nil
}
