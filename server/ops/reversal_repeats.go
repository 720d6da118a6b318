package ops

// A rollback is a change, too. This file keeps a repeated undo of the last change from undoing the first one.

import (
	"bytes"
	"context"
	"strconv"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

// isRollback reports whether a version was written by an undo or a restore.
func isRollback(v *config.Version) bool {
	return v.Kind == config.NoteUndo || v.Kind == config.NoteRestore
}

// wentBack is like isRollback, but also knows a rollback that was published through a request.
func (o Configs) wentBack(ctx context.Context, v *config.Version) (bool, error) {
	if isRollback(v) || v.Request == 0 || v.GrayName != "" || o.d.Requests == nil {
		return isRollback(v), nil
	}
	r := o.d.Requests.Get(v.Request)
	if r == nil {
		return false, nil
	}
	items, err := Requests(o).load(ctx, r)
	if fault.KindOf(err) == fault.NotFound { // deleted meanwhile
		return false, nil
	}
	for i := range items {
		if r.Key(&r.Items[i]) == v.Key {
			return items[i].GoesBack, nil
		}
	}
	return false, err
}

// planAfterRollback answers the undo of a last change that is a rollback, in row i. If that has undone the change before it, the
// call is a repeat, and has no steps. Otherwise it is refused, because the caller may expect something else to happen.
func (o Configs) planAfterRollback(ctx context.Context, c Caller, h *historyReader, i int) (*Reversal, error) {
	last := h.rows[i]
	if last.GrayName != "" && last.Op == config.OpInsert { // canaries return just after their deleted configuration
		j := h.find(ctx, i, func(v *config.Version) bool { return !isRollback(v) || v.Op != config.OpInsert })
		if j > i && h.rows[j-1].GrayName == "" {
			i = j - 1
		}
	}
	undo := h.rows[i]
	j, err := h.lastAuthored(ctx, i+1)
	if err != nil {
		return nil, err
	}
	if j >= 0 && h.rows[j].GrayName == undo.GrayName {
		change := h.rows[j]
		switch undone, err := o.isUndone(ctx, h, &change); {
		case err != nil:
			return nil, err
		case undone:
			return &Reversal{Of: summaryOf(c, &change), UndoneBy: undo.Revision}, nil
		}
	}
	return nil, fault.New(fault.Invalid, "this would undo an undo: revision %d of %s was a rollback or restore; %s undoes it; "+
		"to go back further, name a revision from %s with --to",
		undo.Revision, undo.Key, undoCommand(&undo), advice.New("history").With(undo.Key.String()))
}

// isUndone reports whether the content is as before a change, which must not be a rollback itself.
func (o Configs) isUndone(ctx context.Context, h *historyReader, change *config.Version) (bool, error) {
	if back, err := o.wentBack(ctx, change); back || err != nil {
		return false, err
	}
	before, err := h.stateBefore(ctx, change)
	now := o.current(change.Key, change.GrayName)
	if before.kind != pastKnown || now.v == nil {
		return before.kind == pastAbsent && now.v == nil, err
	}
	return bytes.Equal(before.version.After.Content, now.clear()), err
}

// planAfterStop answers the undo of a last change, in row i, that is a canary or rollout and has ended. If a rollback has stopped
// it, the call is a repeat, and has no steps.
func planAfterStop(ctx context.Context, c Caller, h *historyReader, i int) (*Reversal, error) {
	change := h.rows[i]
	if stop := h.rows[h.newestOf(ctx, i)]; stop.Op == config.OpDelete && isRollback(&stop) {
		return &Reversal{Of: summaryOf(c, &change), UndoneBy: stop.Revision}, nil
	}
	const refusal = "the last change of %s was a canary or rollout that has already ended; to go back further, name a revision"
	return nil, fault.New(fault.Invalid, refusal, change.Key)
}

// undoCommand returns the command that undoes the whole change of a history row.
func undoCommand(v *config.Version) advice.Command {
	return advice.New("rollback", "-n", v.Key.Namespace, "--change", strconv.FormatInt(v.NID, 10))
}
