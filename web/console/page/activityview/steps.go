package activityview

import (
	"cmp"
	"math"
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// sortByNewestStep sorts feed rows, newest first, by the time of their latest nested step, such as an undo, and puts them
// under that day's heading. Steps after the end of the time range of `q` are ignored. A row without steps is sorted by its
// own time.
func (b builder) sortByNewestStep(rows []views.Row, q ops.ActivityQuery) {
	endMs := cmp.Or(q.Before.Ms, q.ToMs, math.MaxInt64)
	newest := func(r *views.Row) int64 {
		atMs := r.AtMs
		for i := range r.Steps {
			if ms := r.Steps[i].AtMs; ms < endMs {
				atMs = max(atMs, ms)
			}
		}
		return atMs
	}
	slices.SortStableFunc(rows, func(x, y views.Row) int { return cmp.Compare(newest(&y), newest(&x)) })
	for i := range rows {
		r := &rows[i]
		dayMs := newest(r)
		if dayMs == r.AtMs {
			continue
		}
		r.Day, r.Time = b.day(dayMs), b.clock(r.AtMs, dayMs)
		for j := range r.Steps {
			if step := &r.Steps[j]; step.Time.Clock != "" {
				step.Time = b.clock(step.AtMs, dayMs)
			}
		}
	}
}

// addStep nests a step below a row, in the order of their times.
func (b builder) addStep(r *views.Row, atMs int64, step views.Row) {
	step.AtMs, step.Time = atMs, b.clock(atMs, r.AtMs)
	at := len(r.Steps)
	for at > 0 && r.Steps[at-1].AtMs > atMs {
		at--
	}
	r.Steps = slices.Insert(r.Steps, at, step)
}

// addSteps nests what followed a change below its row: a failure, the end of its canary, and the recovery.
func (b builder) addSteps(r *views.Row, x *ops.ActivityRow, o *ops.Outcome) error {
	w := outcome.TextsIn(b.Words)
	failed := views.Row{Name: w.Failed, Tone: "bad"}
	if o.IsBroken() && r.Undo != "" {
		failed.Outcome = views.Button(r.Undo, b.w.Undo)
	}
	switch story := storyOf(x, o); {
	case story != nil:
		f := story.Sum()
		later := b.duration(f.StartMs - f.Blame.AtMs)
		failed.Text = i18n.Fill(b.w.FailedAfter, b.Count(f.Lost), b.Count(f.Before), outcomeview.StoryNames(b.Request, story), later)
		b.addStep(r, f.StartMs, failed)
		b.addEnd(r, &f.Incident)
	case o.Lost > 0:
		failed.Text = i18n.Fill(b.w.ClientsGone, b.Count(o.Lost), b.Count(o.Clients))
		b.addStep(r, x.Ms, failed)
		r.Steps[0].Time = components.Moment{} // it is not recorded
	case o.Health == ops.HealthFailed && x.Stages != nil:
		b.addRolloutFailure(r, o, failed)
	}
	r.Urgent = failed.Outcome != nil && len(r.Steps) > 0
	b.addStagesOfOthers(r, x.Stages)
	if x.Stages == nil || o.Undo == nil || o.Undo.GrayName == "" {
		return nil
	}
	back := views.Row{Name: w.RolledBack}
	back.Author, _ = rollout.Signature(b.Request, o.Undo)
	if ended := b.Ops.Rollouts.At(b.Caller(), o.Undo.Key, o.Undo.Revision); ended != nil && len(r.Steps) == 0 && ended.Last().User == "" {
		back.Summary = rollout.ShortReason(b.Request, ended.Last())
	}
	err := b.addKeys(&back, authored(x), backwards)
	b.addStep(r, o.Undo.AtMs, back)
	return err
}

// withoutUrgency moves Undo from the step of a failure into the expanded row.
func withoutUrgency(r *views.Row) {
	r.Urgent = false
	for i := range r.Steps {
		if r.Steps[i].Tone == "bad" {
			r.Steps[i].Outcome = nil
		}
	}
}

// storyOf returns the failures to nest below a change. An incident that began much later has a row of its own.
func storyOf(x *ops.ActivityRow, o *ops.Outcome) ops.Story {
	if x.Story != nil || o.Health != ops.HealthFailed || o.Failure == nil {
		return x.Story
	}
	if f := o.Failure; f.Early || f.StartMs-f.Blame.AtMs <= timeline.RelatedWithin.Milliseconds() {
		return o.Failures
	}
	return nil
}

func (b builder) addRolloutFailure(r *views.Row, o *ops.Outcome, failed views.Row) {
	record := b.Ops.Rollouts.At(b.Caller(), o.Last.Key, o.Last.Revision)
	if record == nil {
		return
	}
	for _, e := range slices.Backward(record.Events) {
		if e.Cause.IsFailure() {
			failed.Text = rollout.ShortReason(b.Request, &e)
			b.addStep(r, e.AtMs, failed)
			return
		}
	}
}

// addEnd nests the end of an incident, if it has one.
func (b builder) addEnd(r *views.Row, i *timeline.Incident) {
	switch {
	case i.Dismissed:
		b.addStep(r, i.EndMs, views.Row{Author: i.User, Name: b.w.Closed, Text: b.w.Dismissed})
	case i.Expired:
		b.addStep(r, i.EndMs, views.Row{Name: b.w.Closed, Text: b.w.Expired})
	case i.EndMs != 0:
		after := i18n.Fill(b.w.After, b.duration(i.EndMs-i.StartMs))
		b.addStep(r, i.EndMs, views.Row{Name: outcome.TextsIn(b.Words).Recovered, Summary: after})
	}
}

// addStagesOfOthers shows what other users did to a canary, such as promoting it, as nested steps below the canary's row
// `r`. `stages` has the canary's versions, oldest first. Versions by the canary's author get no step. The function does
// nothing for a guarded rollout, whose steps have their own rows.
func (b builder) addStagesOfOthers(r *views.Row, stages []ops.Version) {
	if len(stages) < 2 || b.Ops.Rollouts.Made(&stages[0]) {
		return
	}
	for _, v := range stages[1:] {
		if v.User == "" || v.User == stages[0].User || v.Op == config.OpDelete {
			continue
		}
		step := views.Row{Name: v.Key.DataID}
		// Leave the source revision out of the step's text. Revision numbers are only shown on a configuration's history
		// page.
		v.From = 0
		_, step.Text = ChangeKind(b.Request, &v)
		step.Author, step.Comment = rollout.Signature(b.Request, &v)
		b.addStep(r, v.AtMs, step)
	}
}

// nestUndos shows the undo of each failed change as a step below that change. If this step replaces the undo's own row, it
// sets `nested` at that row's index. The undo of a change that didn't fail stays an ordinary row.
func (b builder) nestUndos(out []views.Row, rows []ops.ActivityRow, outcomes []ops.Outcome, nested []bool) error {
	for i := range slices.Backward(rows) {
		o := &outcomes[i]
		wasUndone := o.Undo != nil && o.Undo.GrayName == "" && rows[i].Burst == nil
		if !wasUndone || nested[i] || o.Health != ops.HealthFailed {
			continue
		}
		at := slices.IndexFunc(rows, func(x ops.ActivityRow) bool { return onlyUndoes(&x, &rows[i], o.Undo) })
		isFree := at >= 0 && !nested[at] && out[at].Steps == nil
		step := views.Row{Name: outcomeview.UndoText(b.Request, o)}
		step.Author, step.Comment = rollout.Signature(b.Request, o.Undo)
		if isFree {
			nested[at] = true
			step.Keys, step.Delta, step.Summary, step.Outcome = out[at].Keys, out[at].Delta, out[at].Summary, out[at].Outcome
			out[i].Marked = out[i].Marked || out[at].Marked
			out[i].Links = append(out[i].Links, views.Link{Href: out[at].Links[0].Href, Text: b.w.ViewUndo})
		} else if err := b.summarize(&step, []ops.Version{*o.Undo}); err != nil {
			return err
		}
		b.addStep(&out[i], o.Undo.AtMs, step)
	}
	return nil
}

// onlyUndoes reports whether a row has the undo of a change, and touches no other configurations.
func onlyUndoes(x, change *ops.ActivityRow, undo *ops.Version) bool {
	isUndo := func(v ops.Version) bool { return v.NID == undo.NID }
	if x.Burst != nil || !slices.ContainsFunc(x.Changes, isUndo) {
		return false
	}
	return !slices.ContainsFunc(x.Changes, func(v ops.Version) bool {
		return !slices.ContainsFunc(change.Changes, func(own ops.Version) bool { return own.Key == v.Key })
	})
}
