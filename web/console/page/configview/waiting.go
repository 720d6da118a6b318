package configview

import (
	"slices"
	"strconv"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
)

// maxWaiting is the number of requests that the line of a configuration names.
const maxWaiting = 3

// WaitingChanges returns the line that names the requests and schedules for a configuration, without the request `except`.
func WaitingChanges(r *page.Request, k config.Key, except uint64) (line components.WaitingChanges) {
	w := requests.TextsIn(r.Words)
	list := slices.DeleteFunc(r.Ops.Requests.For(r.Caller(), k), func(of *review.Request) bool { return of.ID == except })
	for _, of := range list[:min(len(list), maxWaiting)] {
		one := components.WaitingChange{
			Link: components.Tab{Text: i18n.Fill(w.Heading, strconv.FormatUint(of.ID, 10)), Href: page.RequestURL(of.ID)},
			Text: i18n.Fill(w.ByAuthor, of.Author, waitsFor(r, of)), Title: of.Title,
		}
		hasContent := slices.ContainsFunc(of.Items, func(it review.Item) bool { return of.Key(&it) == k && !it.Remove })
		if hasContent && r.Ops.Requests.MayEdit(r.Caller(), of) {
			one.Edit = components.Tab{Text: w.Edit, Href: page.EditRequestURL(of.ID, k)}
		}
		line.List = append(line.List, one)
	}
	if more := len(list) - maxWaiting; more > 0 {
		line.More = components.Tab{Text: i18n.Fill(activity.TextsIn(r.Words).More, r.Count(more)), Href: page.PathRequests + "?show=open"}
	}
	return line
}

// waitsFor says what a request waits for, with its time or else its age.
func waitsFor(r *page.Request, of *review.Request) string {
	w, age := requests.TextsIn(r.Words), r.Moment(of.CreatedMs).Relative
	switch {
	case r.Ops.Requests.IsStale(of):
		return i18n.Fill(w.IsStale, age)
	case r.Ops.Requests.IsMissed(of), r.Ops.Requests.IsOverdue(of):
		return i18n.Fill(w.WasDue, r.Appointment(of.PublishMs))
	case of.Status == review.Scheduled:
		return i18n.Fill(w.IsScheduled, r.Appointment(of.PublishMs))
	case of.Status == review.Approved:
		return i18n.Fill(w.IsApproved, r.Moment(of.ReviewedMs).Relative)
	case of.PublishMs != 0:
		return i18n.Fill(w.IsOpenFor, r.Appointment(of.PublishMs))
	}
	return i18n.Fill(w.IsOpen, age)
}

// WaitingMark returns the link that marks a configuration with requests or schedules in a list. It is zero if there are none.
func WaitingMark(r *page.Request, k config.Key) components.Tab {
	switch w, list := requests.TextsIn(r.Words), r.Ops.Requests.For(r.Caller(), k); {
	case len(list) == 0:
		return components.Tab{}
	case len(list) > 1:
		return components.Tab{Text: i18n.Fill(w.WaitingChanges, r.Count(len(list))), Href: page.ConfigURL(k, page.TabContent)}
	default:
		return components.Tab{Text: i18n.Fill(w.WaitingChanges, r.Count(1)), Href: page.RequestURL(list[0].ID)}
	}
}
