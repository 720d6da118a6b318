package requests

import (
	"strconv"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	views "github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	reviewpage "github.com/nacre-server/nacre/web/console/page/review"
)

// shown is the page of a request while it is built.
type shown struct {
	*view
	r *review.Request
	m views.Request
	w *views.Texts
	// first is the first change that the page has loaded. All changes of a request have the same plan.
	first *ops.Proposal
	// keys is the number of keys that change, 0 unless the request changes nothing but keys of one file.
	keys int
	// mayReveal means that secrets are hidden which the user may read.
	mayReveal bool
	// isOutdated means that the request was updated after its diffs were shown.
	isOutdated bool
	// shownUpdates is the number of updates that the diffs of a refreshed page include.
	shownUpdates uint64
	// lineField is the name of the field for a comment that a diff has, "" for none.
	lineField string
	mayEdit   bool
	blockers  ops.Blockers
	overlaps  *ops.OverlapFinder
	refusal   refusal
}

// refusal says why an action has failed: above the page, beside the comment, or beside the time.
type refusal struct{ problem, comment, time string }

func (v *view) show() error {
	r, err := v.Ops.Requests.Get(v.Caller(), v.Revision("id"))
	if err != nil {
		return err
	}
	if v.Value(paramShown) != "" {
		return v.refresh(r)
	}
	return v.render(fiber.StatusOK, r, refusal{})
}

// begin returns the page of a request with the parts that don't depend on its contents.
func (v *view) begin(r *review.Request) *shown {
	w := views.TextsIn(v.Words)
	number := i18n.Fill(w.Heading, strconv.FormatUint(r.ID, 10))
	v.Namespace = r.Namespace // shown in the page layout
	s := &shown{view: v, r: r, w: w, mayEdit: v.Ops.Requests.MayEdit(v.Caller(), r)}
	s.m = views.Request{
		Page: v.Frame(number, page.PathRequests), Texts: w, Number: number, Address: page.RequestURL(r.ID),
		Title:     configview.RequestTitle(v.Request, r),
		Requested: i18n.Fill(w.RequestedBy, r.Author, v.Moment(r.CreatedMs).Relative), Created: v.Moment(r.CreatedMs), State: v.stateOf(r),
	}
	if group := r.Items[0].Group; len(r.Items) == 1 && group != resource.DefaultGroup {
		s.m.Group = group
	}
	return s
}

// render shows a request with its diffs.
func (v *view) render(status int, r *review.Request, why refusal) error {
	s := v.begin(r)
	s.refusal, s.m.Problem = why, why.problem
	clients := s.countClients()
	if err := s.addFiles(clients.Files); err != nil {
		return err
	}
	if err := s.addUpdate(); err != nil {
		return err
	}
	if err := s.addState(clients); err != nil {
		return err
	}
	if why == (refusal{}) { // a refresh would reset the refused input
		s.follow(updatesOf(r))
	}
	return v.RenderStatus(status, views.RequestPage(s.m))
}

func (s *shown) configKeys() []config.Key {
	keys := make([]config.Key, len(s.r.Items))
	for i := range keys {
		keys[i] = s.r.Key(&s.r.Items[i])
	}
	return keys
}

// countClients returns a review that has only the files of the request, with the numbers of their clients.
func (s *shown) countClients() *reviewpage.Review {
	clients := &reviewpage.Review{Request: s.Request, Files: make([]reviewpage.File, len(s.r.Items))}
	for i, k := range s.configKeys() {
		clients.Files[i].Change.Key = k
		clients.Files[i].Change.Remove = s.r.Items[i].Remove
	}
	clients.CountClients()
	return clients
}

// addState adds all that can change while the page is open.
func (s *shown) addState(clients *reviewpage.Review) (err error) {
	r := s.r
	target := publish.Namespace{Namespace: s.NamespaceItem(r.Namespace, s.NamespaceName(r.Namespace), page.PathConfigs)}
	s.m.Sentence.Targets = []publish.Namespace{target}
	if err := s.addThread(); err != nil {
		return err
	}
	s.addForm()
	if !r.Status.IsClosed() {
		if s.blockers, err = s.Ops.Requests.Blockers(s.Ctx.UserContext(), s.Caller(), r.ID); err != nil {
			return err
		}
		s.m.Sentence.Impact = clients.Impact(clients.Files)
	}
	s.addAnswer()
	s.addNotes()
	s.addPlan()
	if !r.Status.IsClosed() {
		way := s.way()
		s.addChecks()
		s.addDecision(&way)
		s.addReach(&way)
		s.offerUnseen()
	}
	s.addEdit()
	s.addLinks()
	s.addMore()
	if r.Status == review.Published {
		return s.addOutcome()
	}
	return nil
}

// addAnswer begins the sentence. For a closed request, it only names what was requested.
func (s *shown) addAnswer() {
	w, r := publish.TextsIn(s.Words), s.r
	what := i18n.Fill(s.w.Several, s.Count(len(r.Items)))
	if len(r.Items) == 1 {
		what = publish.LinkSlot
		s.m.Sentence.File = components.Tab{Text: r.Items[0].DataID, Href: page.ConfigURL(r.Key(&r.Items[0]), page.TabContent)}
	}
	if s.keys > 0 {
		what = i18n.Fill(s.w.KeysOf, i18n.Fill(environments.TextsIn(s.Words).Keys, s.Count(s.keys)), what)
	}
	deletes, creates, changes := w.WillDelete, s.w.WillCreate, w.WillChange
	if s.isBlocked() || s.isOvertaken() || s.hasPassed() {
		deletes, creates, changes = s.w.WouldDelete, s.w.WouldCreate, s.w.WouldChange
	}
	switch {
	case r.Status.IsClosed():
		s.m.Sentence.Answer = what
	case s.onlyDeletes():
		s.m.Sentence.Answer = i18n.Fill(deletes, what)
	case len(r.Items) == 1 && r.Items[0].Base == 0:
		s.m.Sentence.Answer = i18n.Fill(creates, what)
	default:
		s.m.Sentence.Answer = i18n.Fill(changes, what)
	}
}

func (s *shown) onlyDeletes() bool {
	for i := range s.r.Items {
		if !s.r.Items[i].Remove {
			return false
		}
	}
	return true
}

// addReach ends the sentence with the clients, and with the time if the request will keep it.
func (s *shown) addReach(way *reviewpage.Way) {
	m := &s.m.Sentence
	end := way.SentenceEnd(&m.Impact)
	if len(s.r.Items) == 1 && way.Reach != "" {
		end.Href = page.ConfigURL(s.r.Key(&s.r.Items[0]), page.TabClients)
	}
	m.Reaches = []publish.Reach{end}
	if s.keepsTime() && !s.isOvertaken() {
		m.Time.Plain = reviewpage.OnTime(s.Words, s.Appointment(s.r.PublishMs))
	}
	// A time in the field must not pass for the one that the request has, and a refused time is no plan.
	if s.m.When != nil && s.r.Status != review.Scheduled && s.refusal == (refusal{}) {
		m.Time.Now, m.Time.Later = m.Time.Plain, reviewpage.OnTime(s.Words, publish.TimeSlot)
	}
}
