package review

import (
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/views/requests"
)

// Update describes a review whose changes come from a request, and keep its clients.
type Update struct {
	// Way is the way to publish that the request has, such as publish.WayCanary.
	Way string
	// IsNew means that the request is closed, so the changes go into a new one. Asks means that this one needs an approval.
	IsNew, Asks bool
	// NeedsTime means that the new request can only be scheduled.
	NeedsTime bool
	// Detail is the second line of the button that updates the request.
	Detail string
}

// addUpdate completes the form for Review.Updates. A request that is updated keeps its title and schedule, too.
func (r *Review) addUpdate(m *publish.Model, files []File) {
	u, f, place := r.Updates, m.Form, r.place(files)
	way := AllWay(To(r.Words, r.Verb, place), place, &m.Impact)
	switch u.Way {
	case publish.WayGuarded:
		way = GuardedWay(r.Words, place)
	case publish.WayCanary:
		way = CanaryWay(r.Words, place)
	}
	m.Reaches = []publish.Reach{way.SentenceEnd(&m.Impact)}
	texts := requests.TextsIn(r.Words)
	if !u.IsNew {
		f.Commit.Labels = []publish.Label{{Action: publish.Phrase{Plain: texts.Update}, Detail: publish.Phrase{Plain: u.Detail}}}
		return
	}
	f.Comment, f.When = r.commentField(), WhenField(r.Request, r.Decision.wrongTime)
	m.Time.Later = OnTime(r.Words, publish.TimeSlot)
	f.Commit.Labels = []publish.Label{way.Label(r.Words, true)}
	switch label := &f.Commit.Labels[0]; {
	case u.NeedsTime:
		f.When.Unset = publish.DecisionTextsIn(r.Words).SetTime
		label.Action.Plain, label.Action.Now = texts.ScheduleAgain, texts.ScheduleAgain
		label.Detail = publish.Phrase{Plain: way.Scope(r.Words)}
	case u.Asks:
		f.Approval, f.When.Unset = texts.NeedsOther, publish.DecisionTextsIn(r.Words).AfterApproval
		*label = way.requestLabel(r.Words)
	}
}
