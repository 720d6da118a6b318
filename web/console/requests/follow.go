package requests

import (
	"net/url"
	"strconv"

	"github.com/nacre-server/nacre/server/domain/review"
	views "github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
)

// Parameters of the refresh of an open page, which say what its diffs show.
const (
	// paramShown marks a refresh. Its value is the number of updates that the diffs include.
	paramShown = "shown"
	// paramKeys is the number of changed keys, and paramSecrets says that the user can reveal secrets.
	paramKeys    = "keys"
	paramSecrets = "secrets"
)

// A refresh validates all configurations of a request, so one with more than manyItems is refreshed every slowPace ms.
const (
	manyItems = 20
	slowPace  = "15000"
)

func updatesOf(r *review.Request) string { return strconv.FormatUint(uint64(r.Updates), 10) }

// follow makes the page of a request refresh its state, sentence, decision and comments.
func (s *shown) follow(updates string) {
	query := url.Values{paramShown: {updates}, paramKeys: {strconv.Itoa(s.keys)}, paramSecrets: {strconv.FormatBool(s.mayReveal)}}
	s.m.RefreshURL = page.AddQuery(page.RequestURL(s.r.ID), query.Encode())
	s.m.PaceMs = s.PaceByCost()
	if len(s.r.Items) > manyItems {
		s.m.PaceMs = slowPace
	}
}

// refresh answers an open page, without the diffs. They never change while a user reads them: after an update, a link
// replaces the actions, so that a reviewer approves only what they have seen.
func (v *view) refresh(r *review.Request) error {
	last, err := v.Ops.Requests.Proposals(v.Ctx.UserContext(), v.Caller(), r.ID, len(r.Items)-1, false)
	if err != nil {
		return err
	}
	s := v.begin(r)
	s.first = &last[0]
	s.keys, _ = strconv.Atoi(v.Value(paramKeys))
	s.mayReveal = v.Value(paramSecrets) == "true"
	s.shownUpdates = v.Revision(paramShown)
	s.isOutdated = s.shownUpdates != uint64(r.Updates)
	if err := s.addState(s.countClients()); err != nil {
		return err
	}
	s.follow(v.Value(paramShown))
	return v.Render(views.RequestPage(s.m))
}
