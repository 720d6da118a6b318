package overview

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/home"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/stageview"
)

// addRequests adds the schedules that can't run, and the open requests. Those wait for their reviewers or, if they are
// stale, for their authors. Requests that wait for this user are listed whatever the switcher selects.
func (v *view) addRequests(ctx context.Context) {
	var blocked, own, others []home.Item
	for _, r := range v.Ops.Requests.Blocked(ctx, v.Caller(), v.Scope()) {
		item := v.request(r, "")
		item.Tone, item.Text = "wait", publish.ProgressTextsIn(v.Words).CannotRun
		blocked = append(blocked, item)
	}
	for _, r := range v.Ops.Requests.Waiting(v.Caller()) {
		item := v.request(r, "")
		item.Action.Text = v.w.Review
		own = append(own, item)
	}
	for _, r := range v.Ops.Requests.List(v.Caller(), "", true) {
		switch isStale := v.Ops.Requests.IsStale(r); {
		case r.Status != review.Open:
		case isStale && r.IsAuthor(v.User.Name):
			own = append(own, v.request(r, v.w.NeedsUpdate))
		case r.Namespace != cmp.Or(v.Scope(), r.Namespace):
		case isStale:
			others = append(others, v.request(r, v.w.NeedsUpdate))
		case !v.Ops.Requests.MayReview(v.Caller(), r):
			others = append(others, v.request(r, v.w.AwaitsApproval))
		}
	}
	all := page.PathRequests + "?show=open"
	v.attend(blocked, all)
	v.m.Waiting = append(v.m.Waiting, v.limited(own, 0, all)...)
	v.m.InProgress = append(v.m.InProgress, v.limited(others, 0, all)...)
}

func (v *view) request(r *review.Request, state string) home.Item {
	files := ""
	if r.Title != "" { // otherwise the title names them
		files = v.files(len(r.Items), r.Items[0].DataID)
	}
	return home.Item{
		Name: configview.RequestTitle(v.Request, r), Note: v.note(r.Namespace, state, files, r.Author), Time: v.Moment(r.CreatedMs),
		Action: v.viewLink(page.RequestURL(r.ID)),
	}
}

// files counts some configurations, or names the only one.
func (v *view) files(count int, first string) string {
	if count == 1 {
		return first
	}
	return i18n.Fill(activity.TextsIn(v.Words).Configs, v.Count(count))
}

// maxSteps limits the pairs of stages that the page compares.
const maxSteps = 8

// addPromotions adds the pending changes into and out of the selected namespace.
func (v *view) addPromotions(ctx context.Context) {
	ctx, cancel := v.WithTimeout(ctx, time.Second)
	defer cancel()
	w, steps := environments.TextsIn(v.Words), v.steps()
	for _, to := range steps[:min(len(steps), maxSteps)] {
		from, list := v.Ops.Stages.Name(to.Previous), v.viewLink(page.PendingURL(to.Previous, to.Stage))
		d, err := v.Promotions.Compare(ctx, v.Caller(), promote.PendingQuery{From: to.Previous, To: to.Stage, Quick: true})
		if err != nil {
			item := home.Item{Name: from + " → " + to.Name, Note: w.TimedOut, Action: list}
			if errors.Is(err, promote.ErrTooManyFiles) {
				item.Note = v.w.NotCompared
			}
			v.m.InProgress = append(v.m.InProgress, item)
			continue
		}
		if count, first, isRequested := filesOf(d.OpenByChange()); !isRequested {
			item := home.Item{Name: i18n.Fill(v.w.Pending, v.files(count, first), from), Note: i18n.Fill(v.w.NotYetIn, to.Name), Action: list}
			if v.MayPromoteTo(to.Stage) {
				item.Action = components.Tab{Text: w.Promote, Href: page.PromoteURL(to.Previous, to.Stage)}
			}
			v.addPending(item, to.Stage)
		}
		if count := len(d.ByChange(promotion.HotFix)); count > 0 {
			v.addPending(home.Item{Name: i18n.Fill(v.w.HotFixes, v.Count(count), to.Name), Note: i18n.Fill(v.w.NotYetIn, from), Action: list}, to.Previous)
		}
	}
	if more := len(steps) - maxSteps; more > 0 {
		v.m.InProgress = append(v.m.InProgress, home.Item{Note: i18n.Fill(w.MoreStages, v.Count(more))})
	}
}

func (v *view) addPending(item home.Item, target stages.Stage) {
	if v.MayPromoteTo(target) {
		v.m.Waiting = append(v.m.Waiting, item)
	} else {
		v.m.InProgress = append(v.m.InProgress, item)
	}
}

// filesOf counts the configurations of some changes, and names one. isRequested means that each waits for an open request.
func filesOf(changes []promote.PendingChange) (count int, name string, isRequested bool) {
	files := make(map[config.Key]bool)
	isRequested = true
	for _, c := range changes {
		for i := range c.Files {
			f := &c.Files[i]
			files[f.TargetKey] = true
			name = f.Source.Key.DataID
			isRequested = isRequested && f.Request != 0
		}
	}
	return len(files), name, isRequested
}

// steps returns the stages whose pending changes concern the selected namespace, the last stage first.
func (v *view) steps() []ops.StageInfo {
	all := append(v.Ops.Stages.List(v.Caller()), stageview.Within(v.Request, cmp.Or(v.Scope(), v.Namespace))...)
	all = slices.DeleteFunc(all, func(s ops.StageInfo) bool {
		isOther := v.Scope() != "" && s.Namespace != v.Scope() && s.Previous.Namespace != v.Scope()
		isVisible := stageview.Views(v.Request, s.Stage) && stageview.Views(v.Request, s.Previous)
		return s.Previous == (stages.Stage{}) || isOther || !isVisible
	})
	slices.Reverse(all)
	return all
}
