package environments

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/configs"
	views "github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/confirm"
	"github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/rollout"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// promotionReview is the page on which the user checks and confirms a planned promotion.
type promotionReview struct {
	*review.Review
	view    *view
	release promote.Release
	planned *promote.ReleasePlan
	// seen is a digest of all differences that the review lists. The same digest and the same choices by the user result
	// in the same plan.
	seen string
	// published has the files that the promotion will publish or submit for approval.
	published []review.File
	tally     views.Tally
}

// plan plans the promotion with the user's choices, and fills the review with the resulting files and rows.
func (r *promotionReview) plan(s *scope) (err error) {
	form := newChoiceForm(r.Form(), s, newSharedValues(r.Ops.Stages, r.Caller()))
	query := promote.PendingQuery{From: s.from, Files: s.files, App: s.app, Changes: s.changes, Again: s.again, Filter: s.filter}
	r.release = promote.Release{PendingQuery: query, Targets: s.targets, Choose: form.choose, PlansAgain: true}
	r.planned, err = r.Promotions.PlanRelease(r.Ctx.UserContext(), r.Caller(), r.release)
	if err != nil {
		return err
	}
	r.seen = form.seen
	rows := newReleaseView(r.view, form, len(s.targets))
	var waiting []string
	var left []review.File
	for i := range r.planned.Targets {
		t := &r.planned.Targets[i]
		if t.Err != nil && len(t.Planned) == 0 {
			f := review.File{NoDiff: true}
			f.Change.Key.Namespace = t.To.Namespace
			f.Problem = r.ErrorText(t.Err)
			r.Files = append(r.Files, f)
		}
		for j := range t.Planned {
			p := &t.Planned[j]
			isListed := rows.add(p, t.To)
			mayChange := slices.ContainsFunc(p.Keys, func(k promote.KeyDifference) bool { return k.IsOpen() || k.Selected })
			switch {
			case mayChange || form.listsAll:
				r.Files = append(r.Files, r.fileOf(p))
			case isListed:
				left = append(left, r.fileOf(p))
			}
			if p.Waits {
				waiting = append(waiting, p.TargetKey.DataID)
			}
		}
	}
	// `left` has the files that differ between the stages, but that the promotion won't change. They only count as files
	// of the review if there are no others. If they always counted, the form could ask the user to confirm a change of
	// several files although only one file changes.
	if len(r.Files) == 0 {
		r.Files = left
	}
	if len(r.Files) == 0 {
		return nil
	}
	if err := r.Plan(); err != nil {
		return err
	}
	m := rows.model()
	m.Seen, m.LeftHref = r.seen, r.Back+"#leave"
	source := r.Ops.Stages.Name(s.from)
	m.LeftTitle = i18n.Fill(r.view.w.LeftChanges, source)
	m.Target.Name = r.view.targetsName(s)
	m.Target.Protected = len(s.targets) == 1 && r.IsProtected(s.targets[0].Namespace)
	if changed := len(m.Decide) + len(m.Carry); changed > 0 {
		r.Lead = i18n.Fill(r.view.w.ReviewChanged, r.Count(changed), source) + " " + r.Lead
	}
	r.count(waiting)
	r.Choices, r.Tally = views.ReleaseView(m), views.TallyView(r.tally)
	return nil
}

func (r *promotionReview) fileOf(p *promote.PromotedFile) review.File {
	f := review.File{Change: p.Change, NoDiff: !p.Carries}
	f.Change.Key = p.TargetKey
	f.Problem = p.Problem
	f.Skipped = !p.Carries && f.Problem == ""
	f.Omitted = f.Skipped
	if p.Request != 0 && p.Carries {
		r.Notes = append(r.Notes, p.TargetKey.DataID+": "+i18n.Fill(r.view.w.Request, strconv.FormatUint(p.Request, 10)))
	}
	for _, slip := range p.Slips {
		line := i18n.Fill(configs.TextsIn(r.Words).HitLine, strconv.Itoa(slip.Line))
		r.Notes = append(r.Notes, p.TargetKey.DataID+": "+line+": "+textview.ProblemText(r.Request, slip))
	}
	return f
}

// problemOf returns why the promotion to a target stage is refused, or "" if the review knows no reason. If one file is
// refused, no file is promoted to that stage.
func (r *promotionReview) problemOf(t *promote.ReleaseTarget) string {
	for _, f := range r.filesOf(t) {
		if f.Problem != "" {
			return f.Problem
		}
	}
	return ""
}

// filesOf returns the files that the plan would change in the target stage `t`, including refused files.
func (r *promotionReview) filesOf(t *promote.ReleaseTarget) []review.File {
	own := make(map[config.Key]bool)
	for i := range t.Planned {
		own[t.Planned[i].TargetKey] = true
	}
	return slices.DeleteFunc(slices.Clone(r.Files), func(f review.File) bool { return f.Skipped || !own[f.Change.Key] })
}

// count collects the files that the promotion will publish, and builds the summary of published, waiting and refused files.
func (r *promotionReview) count(waiting []string) {
	w := r.view.w
	for i := range r.planned.Targets {
		if t := &r.planned.Targets[i]; r.problemOf(t) == "" {
			r.published = append(r.published, r.filesOf(t)...)
		}
	}
	files := r.published
	published := w.WillPublish
	isDirect := func(f review.File) bool { return !r.Ops.Requests.Requires(f.Change.Key.Namespace) }
	// The summary says that the files will be submitted for approval only if all of them need approval. Otherwise it says
	// that they will be published, and the form mentions any approval separately.
	if len(files) > 0 && !slices.ContainsFunc(files, isDirect) {
		published = w.WillRequest
	}
	r.tally = views.Tally{Published: i18n.Fill(published, r.Count(len(files))), Waiting: r.view.waitingText(waiting)}
	var refused []string
	for i := range r.Files {
		if k := r.Files[i].Change.Key; r.Files[i].Problem != "" {
			refused = append(refused, cmp.Or(k.DataID, k.Namespace))
			r.tally.Shown = review.Token(r.tally.Shown, k)
		}
	}
	if refused != nil {
		r.tally.Refused = i18n.Fill(w.Refused, r.Count(len(refused)), r.view.firstNames(refused))
	}
}

// waitingText names the files that wait for a decision, "" for none.
func (v *view) waitingText(names []string) string {
	if len(names) == 0 {
		return ""
	}
	distinct := slices.Compact(slices.Sorted(slices.Values(names)))
	return i18n.Fill(v.w.Waiting, v.Count(len(names)), v.firstNames(distinct))
}

// submit carries out the promotion. If the differences between the stages have changed since the user saw them, it shows
// the review again instead.
func (r *promotionReview) submit() error {
	if r.seen == "" || r.Value("seen") != r.seen {
		return r.ShowStale()
	}
	// With the submitted choices, some files can't be promoted, and the user hasn't seen this list of refused files yet.
	// Show the review again with the list before anything is published.
	if r.tally.Shown != "" && r.Value("refusals") != r.tally.Shown {
		return r.Show(fiber.StatusBadRequest, r.tally.Refused)
	}
	keeps := slices.ContainsFunc(r.planned.Targets, func(t promote.ReleaseTarget) bool { return t.Keeps() })
	if len(r.published) > 0 {
		if problem, isValid := r.CheckForm(r.published); !isValid {
			return r.Show(fiber.StatusBadRequest, problem)
		}
		r.release.SkipApproval = r.Decision.Bypasses
		r.release.Comment, r.release.PublishMs = r.Decision.Comment, r.Decision.PublishMs
	} else if !keeps || r.tally.Refused != "" {
		return r.Show(fiber.StatusBadRequest, cmp.Or(r.tally.Refused, r.tally.Waiting, r.view.w.SelectKeys))
	}
	if r.IsGuarded() {
		r.release.Rollout = rollout.ReadPlan(r.Request)
	}
	result, err := r.Promotions.Release(r.Ctx.UserContext(), r.Caller(), r.release, r.planned.ID)
	if err != nil {
		return r.ShowRefusal(err)
	}
	return r.respond(result)
}

// respond sends the user to the page with the result of a promotion, or shows the review again if the only target was refused.
func (r *promotionReview) respond(result *promote.ReleasePlan) error {
	var results []review.TargetResult
	var failure error
	exists := false
	for i := range result.Targets {
		t := &result.Targets[i]
		if t.State == "" && t.Err == nil {
			continue
		}
		own := review.TargetResult{Namespace: t.To.Namespace, Files: r.filesOf(t), State: cmp.Or(t.State, ops.TargetRefused), Request: t.Request}
		for j := range own.Files {
			own.Files[j].Plan.Result = t.Results[own.Files[j].Change.Key]
		}
		if t.Err != nil {
			failure, own.Reason = t.Err, cmp.Or(r.problemOf(t), r.ErrorText(t.Err))
		}
		exists = t.Existing != ""
		results = append(results, own)
	}
	switch {
	case len(results) == 0:
		return r.DoneWith(r.Back, page.Flash{Text: r.withWaiting(r.view.w.KeptOnly)})
	case len(results) == 1 && results[0].State == ops.TargetRefused:
		return r.ShowRefusal(failure)
	case len(results) > 1 || failure != nil:
		return r.FinishTargets(results, result.Set, r.done)
	case results[0].Request != 0:
		return confirm.Opened(r.Request, results[0].Request, results[0].State == ops.TargetScheduled, exists)
	}
	return r.Finish(results[0].Files, result.Set, nil, r.done)
}

// done returns the page and the message that follow the promotion.
func (r *promotionReview) done(written []review.File) (to, message string) {
	if len(written) == 0 {
		return "", ""
	}
	first := &written[0]
	message = r.withWaiting(i18n.Fill(r.view.w.Promoted, r.Count(len(written)), r.NamespaceName(first.Change.Key.Namespace)))
	switch {
	case len(r.planned.Targets) > 1:
		return "", message
	case len(written) == 1 && r.tally.Waiting == "":
		return review.ResultURL(r.Request, first.Change.Key, first.Plan.Revision), message
	}
	return r.Back, message
}

func (r *promotionReview) withWaiting(message string) string {
	if r.tally.Waiting == "" {
		return message
	}
	return message + " " + r.tally.Waiting
}
