package requests

import (
	"cmp"
	"slices"

	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	views "github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	reviewpage "github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// addForm adds the fields that all actions send.
func (s *shown) addForm() {
	s.m.Action = pathRequest
	s.m.Hidden = append(s.placeFields(), [2]string{"updates", updatesOf(s.r)})
	s.m.Comment = s.commentField(fieldText, s.w.Comment)
	s.m.Comment.Error = s.refusal.comment
	s.addUnsent()
	if !s.r.Status.IsClosed() {
		s.m.Comment.Placeholder = s.w.Optional
	}
}

// addPlan describes the rollout or the canary of a request, and what an approval of it covers.
func (s *shown) addPlan() {
	p, covers := s.first, s.w.Rollout
	switch {
	case p.Rollout != nil:
		s.m.Plan, covers = rollout.DescribePlan(s.Words, p.Rollout), s.w.AllSteps
	case p.Rule != nil && len(s.r.Items) == 1: // otherwise each file has its own
		s.m.Plan = i18n.Fill(s.w.Canary, rollout.Describe(s.Words, *p.Rule))
	}
	if s.r.Status.IsClosed() {
		if s.m.Plan != "" {
			s.m.Notes = append(s.m.Notes, s.m.Plan)
		}
		s.m.Plan = ""
		return
	}
	if s.r.CoversRollout() {
		s.m.Hints = append(s.m.Hints, covers)
	}
	if p.Rollout == nil {
		return
	}
	var steps publish.Guarded
	if rollout.Preview(s.Request, &steps, s.configKeys(), p.Rollout); steps.Sizes != nil || s.mayWrite() {
		s.m.Guarded = &steps
	}
}

func (s *shown) mayWrite() bool { return s.Ops.Requests.May(s.Caller(), s.r, review.ActUpdate) }

// way returns how the request would be published now.
func (s *shown) way() reviewpage.Way {
	place := s.NamespaceName(s.r.Namespace)
	switch p := s.first; {
	case p.Rollout != nil:
		way := reviewpage.GuardedWay(s.Words, place)
		if g := s.m.Guarded; g != nil {
			way.Clients, way.Reach = cmp.Or(g.FirstStep, way.Clients), cmp.Or(g.Reach, way.Reach)
		}
		if count := s.m.Sentence.Impact.Count; count != "" {
			way.Reach, way.Steps = count, i18n.Fill(publish.DecisionTextsIn(s.Words).InSteps, "", s.Count(len(p.Rollout.Steps)))
		}
		return way
	case slices.ContainsFunc(s.r.Items, func(it review.Item) bool { return it.Gray != "" }):
		return s.canaryWay(place)
	case s.onlyDeletes():
		return reviewpage.AllWay(reviewpage.In(s.Words, s.w.Deletes, place), place, &s.m.Sentence.Impact)
	default:
		return reviewpage.AllWay(reviewpage.To(s.Words, publish.TextsIn(s.Words).Publish, place), place, &s.m.Sentence.Impact)
	}
}

// canaryWay counts the clients of a canary of one file. Among several files, some may be for all clients.
func (s *shown) canaryWay(place string) reviewpage.Way {
	way := reviewpage.CanaryWay(s.Words, place)
	switch k := s.r.Key(&s.r.Items[0]); {
	case slices.ContainsFunc(s.r.Items, func(it review.Item) bool { return it.Gray == "" }):
		way = reviewpage.AllWay(reviewpage.To(s.Words, publish.TextsIn(s.Words).Publish, place), place, &s.m.Sentence.Impact)
		way.Clients = s.w.AllAndCanary
	case len(s.r.Items) == 1 && s.first.Rule != nil:
		if reach := rollout.CanaryOf(s.Request, k, s.r.Items[0].Gray).MatchesOf(s.Request, *s.first.Rule).Reach; reach != "" {
			way.Clients, way.Reach = reach, reach
		}
	}
	if editsCanary(s.r, s.first) {
		way.Action = reviewpage.In(s.Words, publish.TextsIn(s.Words).Update, place)
	}
	return way
}

// editsCanary reports whether p is the only change of a request, and replaces a running canary.
func editsCanary(r *review.Request, p *ops.Proposal) bool {
	return len(r.Items) == 1 && p.OfCanary != nil && p.Rollout == nil
}

func (s *shown) isStale() bool { return s.blockers.Changed != nil }

func (s *shown) isBlocked() bool { return s.isStale() || s.blockers.Invalid != nil }

// hasPassed reports whether the request is too late for its time.
func (s *shown) hasPassed() bool {
	return s.Ops.Requests.IsOverdue(s.r) || s.Ops.Requests.IsMissed(s.r)
}

// keepsTime reports whether the request has a time at which it can be published as it is.
func (s *shown) keepsTime() bool { return s.r.PublishMs != 0 && !s.isBlocked() && !s.hasPassed() }

// addDecision adds the filled button of a request that isn't closed, if the user has a next step.
func (s *shown) addDecision(way *reviewpage.Way) {
	r := s.r
	mayReview := s.Ops.Requests.MayReview(s.Caller(), r)
	switch {
	case s.isOutdated:
		s.m.Checks = []components.State{{Text: s.w.WasUpdated}}
		s.m.Next = components.Tab{Text: s.w.ShowUpdate, Href: sinceURL(r, s.shownUpdates)}
		return
	case s.isStale():
		s.offerUpdate()
	case s.isBlocked():
	case mayReview:
		s.offerApproval(way)
	case r.Status != review.Open && s.Ops.Requests.May(s.Caller(), r, ops.ActPublish):
		s.m.When = reviewpage.WhenField(s.Request, s.refusal.time)
		s.m.Commit = &publish.Commit{ID: "do-publish", Name: "do", Value: ops.ActPublish, Labels: []publish.Label{way.Label(s.Words, true)}}
		// A second tap on "Approve for…" must not publish now.
		if s.keepsTime() && s.m.When.Field.Value == "" && s.refusal.time == "" {
			s.m.Fold = s.w.Reschedule
		}
	}
	switch {
	case mayReview:
		s.m.Others = []views.Button{{Do: review.ActReject, Text: s.w.Reject}}
	case r.Status != review.Open:
	case r.IsAuthor(s.User.Name):
		s.m.Hints = slices.Insert(s.m.Hints, 0, s.w.NeedsOther)
		if s.hasPassed() {
			s.m.Hints = slices.Insert(s.m.Hints, 1, s.w.AskAnotherTime)
		}
	default:
		s.m.Hints = slices.Insert(s.m.Hints, 0, s.w.NeedsWrite)
	}
}

// commit returns the filled button for an action whose label no field changes.
func commit(do, action, detail string) *publish.Commit {
	label := publish.Label{Action: publish.Phrase{Plain: action}, Detail: publish.Phrase{Plain: detail}}
	return &publish.Commit{ID: "do-" + do, Name: "do", Value: do, Labels: []publish.Label{label}}
}

// offerApproval lets the user approve the request as it was made: for its time, or else for now.
func (s *shown) offerApproval(way *reviewpage.Way) {
	w := s.w
	switch {
	case s.hasPassed():
		s.m.Commit = commit(review.ActApprove, w.Approve, w.PublishesNothing)
	case s.keepsTime():
		s.m.Commit = commit(review.ActApprove, i18n.Fill(w.ApproveFor, s.Appointment(s.r.PublishMs)), way.Scope(s.Words))
	default:
		action := map[string]string{
			publish.WayAll: w.ApproveAndPublish, publish.WayGuarded: w.ApproveAndRollOut, publish.WayCanary: w.ApproveAndCanary,
		}[way.Kind]
		if s.onlyDeletes() {
			action = w.ApproveAndDelete
		} else if editsCanary(s.r, s.first) {
			action = w.ApproveCanaryEdit
		}
		clients := i18n.Fill(publish.DecisionTextsIn(s.Words).ClientsIn, way.Clients, way.Place)
		s.m.Commit = commit("approve-publish", action, i18n.Fill(publish.DecisionTextsIn(s.Words).AtOnce, clients))
		s.m.Commit.Name, s.m.Commit.Value = fieldPublish, "1"
	}
}

// offerUpdate lets the user merge newer versions into the request. Only its author can resolve a conflict.
func (s *shown) offerUpdate() {
	r, b := s.r, &s.blockers
	isOwn := r.Author == s.User.Name
	switch {
	case !s.mayWrite():
	case b.Conflicts != nil:
		k := b.Conflicts[0]
		if edit := s.editOf(slices.Index(s.configKeys(), k)); edit != nil {
			edit.ID, edit.Text, edit.Detail = "edit-request", s.w.Update, s.w.OpensConflict
			s.m.Edit = edit
		}
	case isOwn || !r.Direct:
		detail := s.w.MergesNewer
		if now := s.Published(b.Changed[0].Key); len(b.Changed) == 1 && now != nil {
			detail = i18n.Fill(s.w.MergesRevision, page.RevisionName(now.Revision))
		}
		s.m.Commit = commit(review.ActUpdate, s.w.Update, detail)
	}
}

// addMore adds the rare actions that the user may take.
func (s *shown) addMore() {
	r := s.r
	offer := func(isOffered bool, do, text string) {
		if isOffered && !s.isOutdated {
			s.m.More = append(s.m.More, views.Button{Do: do, Text: text})
		}
	}
	isFilled := s.m.Commit != nil && s.m.Commit.Value == review.ActApprove
	approve := s.w.ApproveOnly
	if r.PublishMs != 0 && !s.hasPassed() {
		approve = i18n.Fill(s.w.ApproveFor, s.Appointment(r.PublishMs))
	}
	offer(s.Ops.Requests.MayReview(s.Caller(), r) && !s.isStale() && !isFilled, review.ActApprove, approve)
	offer(s.mayReveal, doReveal, components.SecretTextsIn(s.Words).Reveal)
	offer(r.Status == review.Scheduled && s.Ops.Requests.May(s.Caller(), r, review.ActCancel), review.ActCancel, s.w.Cancel)
	offer(!r.Status.IsClosed() && (r.IsAuthor(s.User.Name) || s.Caller().IsAdmin()), review.ActWithdraw, s.w.Withdraw)
}
