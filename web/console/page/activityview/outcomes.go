package activityview

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// addOutcomes adds a status to the feed rows in `out`, which correspond to `rows` by index. A change gets its outcome, and a
// published approval request gets its phase. The start of an incident gets its likely cause or its suspects. The returned
// outcomes have the same indexes.
func (b builder) addOutcomes(out []views.Row, rows []ops.ActivityRow) ([]ops.Outcome, error) {
	changes := make([][]ops.Version, len(rows))
	for i := range rows {
		switch x := &rows[i]; {
		case x.Step != nil && x.Step.Status == review.Published && !x.Step.RolledBack:
			stage := b.Ops.Requests.Phase(b.Ctx.UserContext(), b.Caller(), x.Step.Request)
			setState(&out[i], configview.PhaseState(b.Request, stage))
		case x.Incident != nil && !x.Ended:
			if err := b.addCause(&out[i], x); err != nil {
				return nil, err
			}
		default:
			changes[i] = x.Changes
		}
	}
	models, outcomes := outcomeview.OfChanges(b.Request, changes)
	for i, files := range changes {
		r, x := &out[i], &outcomes[i]
		if files == nil {
			continue
		}
		if !x.CanBeUndone() || x.DeletesUsedFile || x.UndoConflicts {
			r.Undo = ""
		}
		// The history of a configuration has a row for each step of a rollout.
		isEarlierStep := rows[i].Stages == nil && len(files) == 1 && x.Last.NID > files[0].NID
		if isEarlierStep {
			continue
		}
		if len(files) > maxMembers { // each refresh would read the whole set, so its line is only renewed with the list
			models[i].ID = ""
		}
		// The browser refreshes an outcome by its ID. No ID covers all files of a bulk change such as an import, so this
		// row's outcome gets none, and is only refreshed together with the whole feed.
		if len(files) > 1 && rows[i].Burst != nil {
			models[i].ID = ""
		}
		r.Outcome, r.OutcomeText = outcome.Line(models[i]), models[i].Text()
		if rows[i].Burst == nil {
			r.Details = models[i].MinorText()
		}
		if x.Health == ops.HealthFailed {
			r.Tone = "bad"
		}
		needsAction := x.IsBroken() && (x.CanBeUndone() || x.Failure != nil)
		r.Failing = r.Failing || needsAction
		if needsAction {
			for _, service := range x.Failures.Open().Services() {
				r.FailingServices = append(r.FailingServices, service.Name)
			}
		}
		if err := b.addSteps(r, &rows[i], x); err != nil {
			return nil, err
		}
	}
	return outcomes, nil
}

func (b builder) addCause(r *views.Row, x *ops.ActivityRow) error {
	cause, err := b.Ops.Outcomes.Cause(b.Ctx.UserContext(), b.Caller(), x.Incident)
	if cause != nil {
		author, _ := rollout.Signature(b.Request, cause)
		r.Summary = i18n.Fill(b.w.Cause, cause.Key.DataID, author, b.minute(cause.AtMs))
	}
	if err != nil {
		return err
	}
	suspects, err := b.Ops.Outcomes.Suspects(b.Ctx.UserContext(), b.Caller(), x.Incident)
	var names []string
	for _, v := range suspects {
		if !slices.Contains(names, v.Key.DataID) {
			names = append(names, v.Key.DataID)
		}
	}
	if names != nil {
		r.Summary = i18n.Fill(outcome.IncidentTextsIn(b.Words).Suspected, strings.Join(names, ", "))
	}
	return err
}
