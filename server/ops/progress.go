package ops

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// Phase is how far a change has come.
type Phase string

// The phases of a change.
const (
	PhaseCanary     Phase = "canary"
	PhaseRollingOut Phase = "rollingOut"
	PhasePaused     Phase = "paused"
	PhasePublished  Phase = "published"
	PhaseStopped    Phase = "stopped"
	PhaseRolledBack Phase = "rolledBack"
	PhaseUndone     Phase = "undone"
	PhaseReplaced   Phase = "replaced" // later changes have overwritten it
	PhaseUnknown    Phase = "unknown"  // its history has expired
)

// Progress says how far a change has come, and which clients have it.
type Progress struct {
	// NID is the change's first history row, 0 if it is unknown.
	NID   int64
	Phase Phase
	// Rollout is the ID of its rollout, "" for none.
	Rollout string
	// Reason explains the phase of a rollout that the caller may see.
	Reason string
	Files  []Reach
	// Missing are the nodes that did not respond. Their clients are not counted.
	Missing []clusterquery.MissingNode
}

// CanBeUndone reports whether any part of the change may still be in effect.
func (p *Progress) CanBeUndone() bool {
	return !slices.Contains([]Phase{PhaseStopped, PhaseRolledBack, PhaseUndone, PhaseUnknown}, p.Phase)
}

// Reach counts the subscribers of one file of a change.
type Reach struct {
	Key config.Key
	// Have counts the clients that have fetched a version with the change. OnCanary counts the clients that don't get the change,
	// because they are on a canary that is based on an older version.
	Clients, Have, OnCanary int
}

// Phase returns how far the canary or rollout of a published request has come. It doesn't look at later changes.
func (o Requests) Phase(ctx context.Context, c Caller, id uint64) Phase {
	r, err := o.find(c, id)
	if err != nil {
		return PhaseUnknown
	}
	if r.Canary == "" && r.Items[0].Gray == "" {
		return PhasePublished
	}
	w, err := o.changeOf(ctx, r)
	if err != nil || w.rows == nil {
		return PhaseUnknown
	}
	return Configs(o).phaseOf(&w).Phase
}

// Progress returns the progress of a published request.
func (o Requests) Progress(ctx context.Context, c Caller, id uint64) (Progress, error) {
	r, err := o.find(c, id)
	if err != nil {
		return Progress{}, err
	}
	w, err := o.changeOf(ctx, r)
	if err != nil || w.rows == nil {
		return Progress{Phase: PhaseUnknown}, err
	}
	return Configs(o).progressOf(ctx, c, &w)
}

// Changes returns a history row of each configuration of a published request, or none if they have expired.
func (o Requests) Changes(ctx context.Context, c Caller, id uint64) ([]Version, error) {
	r, err := o.find(c, id)
	if err != nil {
		return nil, err
	}
	w, err := o.changeOf(ctx, r)
	if w.edit || len(w.rows) == 1 && w.rows[0].GrayName != "" { // its canary may have been edited since
		w.rows = []config.Version{w.first}
	}
	return withoutImplied(summariesOf(c, w.rows)), err
}

// rowsOf returns history rows of a request for one configuration, newest first. It looks at the time of publishing first,
// because any number of versions can have followed.
func (o Requests) rowsOf(ctx context.Context, r *review.Request) (rows []config.Version, _ error) {
	const marginMs = 2000
	k := r.Key(&r.Items[0])
	matches := func(v *config.Version) bool { return v.Request == r.ID && v.Op != config.OpDelete }
	err := o.d.Configs.Queries.HistoryBetween(ctx, r.ClosedMs-marginMs, r.ClosedMs+marginMs, func(h *config.History) {
		if h.Key != k {
			return
		}
		if v := h.Version(); matches(&v) {
			rows = slices.Insert(rows, 0, v)
		}
	})
	if err != nil || len(rows) > 0 || r.ClosedMs < o.d.Configs.HistoryStartMs() {
		return rows, err
	}
	h := Configs(o).readHistory(k)
	if i := h.find(ctx, 0, matches); i >= 0 {
		rows = h.rows[i:]
	}
	return rows, h.err
}

// changeOf returns the change that a request has published. It is zero if the history no longer has it.
func (o Requests) changeOf(ctx context.Context, r *review.Request) (wholeChange, error) {
	rows, err := o.d.Configs.Versions.OfSet(ctx, r.Set)
	if r.Set == "" {
		rows, err = o.rowsOf(ctx, r)
	}
	if err != nil || len(rows) == 0 {
		return wholeChange{}, err
	}
	return Configs(o).wholeChangeOf(ctx, rows[0])
}

// rolloutAt returns the rollout whose last change of a file has this revision, nil if there is none.
func (o Configs) rolloutAt(k config.Key, revision uint64) *rollout.Record {
	if o.d.Rollouts == nil {
		return nil
	}
	found := o.d.Rollouts.Select(func(r *rollout.Record) bool {
		f, ok := r.File(k)
		return ok && f.Revision == revision && r.Plan != nil
	})
	if len(found) == 0 {
		return nil
	}
	return Rollouts(o).settled(found[0])
}

// phaseOf returns the progress of a change without its files.
func (o Configs) phaseOf(w *wholeChange) Progress {
	v := &w.rows[0]
	p := Progress{NID: w.first.NID}
	var state rollout.State
	if r := o.rolloutAt(v.Key, v.Revision); r != nil {
		p.Rollout = r.ID
		state = r.Last().State
	}
	switch {
	case w.isPublished():
		p.Phase = PhasePublished
	case state == rollout.RolledBack:
		p.Phase = PhaseRolledBack
	case v.Op == config.OpDelete:
		p.Phase = PhaseStopped
	case state == rollout.Running:
		p.Phase = PhaseRollingOut
	case state == rollout.Paused:
		p.Phase = PhasePaused
	default:
		p.Phase = PhaseCanary
	}
	return p
}

func (o Configs) progressOf(ctx context.Context, c Caller, w *wholeChange) (Progress, error) {
	p := o.phaseOf(w)
	if r, err := Rollouts(o).Get(c, p.Rollout); err == nil {
		p.Reason = r.Last().Reason()
	}
	published := w.isPublished()
	phases := make(map[Phase]bool)
	for i := range w.rows {
		v := &w.rows[i]
		if published && v.GrayName != "" {
			continue
		}
		phase, err := o.remainsOf(ctx, c, v, w, p.Phase)
		if err != nil {
			return p, err
		}
		phases[phase] = true
		live := phase == p.Phase && p.CanBeUndone()
		if err := o.addReach(ctx, &p, v, live); err != nil {
			return p, err
		}
	}
	for _, phase := range []Phase{p.Phase, PhaseReplaced, PhaseUndone} {
		if phases[phase] {
			p.Phase = phase
			break
		}
	}
	return p, nil
}

// remainsOf returns `reached` if the current version still has one file's change, and otherwise what became of it.
func (o Configs) remainsOf(ctx context.Context, c Caller, v *config.Version, w *wholeChange, reached Phase) (Phase, error) {
	if v.GrayName != "" {
		if v.Key != w.first.Key || v.Op == config.OpDelete {
			return reached, nil
		}
		rows, err := o.readHistory(v.Key).courseOf(ctx, v)
		if rows.part(w.first.NID).last().NID != v.NID {
			return PhaseReplaced, err
		}
		return reached, err
	}
	if o.isLatest(v) {
		return reached, nil
	}
	s, err := o.undoStep(ctx, c, v)
	switch {
	case err != nil:
		return PhaseUnknown, err
	case s.Conflict && v.Op == config.OpInsert && s.Now != nil: // it still exists
	case s.Conflict:
		return PhaseReplaced, nil
	case s.changesNothing():
		return PhaseUndone, nil
	}
	return reached, nil
}

// addReach counts the subscribers of the file in row v. `live` means that the change is still in effect; otherwise, no
// subscriber counts as having it.
func (o Configs) addReach(ctx context.Context, p *Progress, v *config.Version, live bool) error {
	d := o.d.Nodes.Delivery(ctx, v.Key)
	p.Missing = clusterquery.JoinMissing(p.Missing, d.Missing)
	p.Files = append(p.Files, Reach{Key: v.Key, Clients: d.Total().Listeners})
	if !live {
		return nil
	}
	reach := &p.Files[len(p.Files)-1]
	reach.Have = d.Versions[v.GrayName].InSync
	it := o.d.Configs.Item(v.Key)
	if it == nil || v.GrayName != "" {
		return nil
	}
	for _, g := range it.Grays {
		base, err := Rollouts(o).baseOf(ctx, it, g)
		if err != nil {
			return err
		}
		if base >= v.Revision {
			reach.Have += d.Versions[g.Name].InSync
		} else {
			reach.OnCanary += d.Versions[g.Name].Listeners
		}
	}
	return nil
}
