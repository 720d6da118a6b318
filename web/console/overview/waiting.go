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
	"github.com/nacre-server/nacre/web/console/page/activityview"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/stageview"
)

// addRequests adds the schedules that didn't or can't go out, and the requests that wait. Those wait for their reviewers, for their
// authors if they are stale, for a user who publishes them, or for their time. The user's own are listed whatever the switcher selects.
func (v *view) addRequests(ctx context.Context) {
	all := page.PathRequests + "?show=open"
	isListed := v.addSchedules(ctx)
	var own, others []home.Item
	for _, r := range v.Ops.Requests.List(v.Caller(), "", true) {
		state, isOwn := v.waitsFor(r)
		item := v.request(r, state)
		if isOwn && state == "" {
			item.Action.Text = v.w.Review
		}
		switch {
		case isListed[r.ID]:
		case isOwn:
			own = append(own, item)
		case v.isInScope(r):
			others = append(others, item)
		}
	}
	v.m.Waiting = append(v.m.Waiting, v.limited(own, 0, all)...)
	v.m.InProgress = append(v.m.InProgress, v.limited(others, 0, all)...)
}

func (v *view) isInScope(r *review.Request) bool {
	return r.Namespace == cmp.Or(v.Scope(), r.Namespace)
}

// addSchedules adds those that need attention, and returns their numbers.
func (v *view) addSchedules(ctx context.Context) map[uint64]bool {
	isListed := make(map[uint64]bool)
	var items []home.Item
	all := page.PathRequests + "?show=open"
	add := func(r *review.Request, text, state string) {
		if !v.isInScope(r) && !r.IsAuthor(v.User.Name) {
			return
		}
		item := v.request(r, state)
		item.Tone, item.Text = "wait", text
		items, isListed[r.ID] = append(items, item), true
		if r.Status.IsClosed() {
			all = page.PathRequests + "?show=closed"
		}
	}
	for _, r := range v.Ops.Requests.Blocked(ctx, v.Caller(), "") {
		add(r, publish.ProgressTextsIn(v.Words).CannotRun, v.Appointment(r.PublishMs))
	}
	for _, r := range v.Ops.Requests.Unpublished(v.Caller()) {
		state := v.w.AwaitsApproval
		if r.Status.IsClosed() {
			state = activityview.RequestState(v.Words, r.Status).Text
		}
		add(r, i18n.Fill(v.w.NotPublished, v.Appointment(r.PublishMs)), state)
	}
	v.attend(items, all)
	return isListed
}

// waitsFor says what a request waits for, and whether that is this user. The state is "" if the user can review the request.
func (v *view) waitsFor(r *review.Request) (state string, isOwn bool) {
	isAuthor := r.IsAuthor(v.User.Name)
	switch {
	case v.Ops.Requests.IsStale(r):
		return v.w.NeedsUpdate, isAuthor
	case r.Status == review.Scheduled:
		return i18n.Fill(v.w.ScheduledFor, v.Appointment(r.PublishMs)), false
	case r.Status == review.Approved:
		return v.w.AwaitsPublish, (isAuthor || r.Reviewer == v.User.Name) && v.Ops.Requests.May(v.Caller(), r, ops.ActPublish)
	case v.Ops.Requests.MayReview(v.Caller(), r):
		return "", true
	}
	return v.w.AwaitsApproval, false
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
