package requests

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	views "github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	reviewpage "github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/rollout"
	"github.com/nacre-server/nacre/web/console/page/stageview"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// position returns where the page starts: the number of the configuration (starting at 1) and the line in its diff
// (starting at 0). Requests with many changes span several pages.
func (v *view) position(r *review.Request) (number, line int) {
	number, _ = strconv.Atoi(v.Value("change"))
	if number < 1 || number > len(r.Items) {
		return 1, 0
	}
	line, _ = strconv.Atoi(v.Value("from"))
	return number, max(line, 0)
}

// address returns the URL of the current page of a request.
func (v *view) address(r *review.Request) string {
	number, line := v.position(r)
	return positionURL(r, number, line) + v.viewQuery()
}

func positionURL(r *review.Request, number, line int) string {
	if number == 1 && line == 0 {
		return page.RequestURL(r.ID)
	}
	return fmt.Sprintf("%s&change=%d&from=%d", page.RequestURL(r.ID), number, line)
}

// viewQuery returns the parameters that keep the view of the diffs in a link.
func (v *view) viewQuery() (query string) {
	if v.Value("view") == "split" {
		query += "&view=split"
	}
	if v.Value("space") == "ignore" {
		query += "&space=ignore"
	}
	return query
}

// placeFields returns the hidden fields with which a form returns to this page.
func (s *shown) placeFields() [][2]string {
	number, line := s.position(s.r)
	return [][2]string{
		{"id", strconv.FormatUint(s.r.ID, 10)}, {"change", strconv.Itoa(number)}, {"from", strconv.Itoa(line)},
		{"view", s.Value("view")}, {"space", s.Value("space")},
	}
}

// proposals returns the changes from index `from` on, with the secrets that the form asks to reveal.
func (s *shown) proposals(from int) ([]ops.Proposal, error) {
	ctx, reveals := s.Ctx.UserContext(), s.reveals
	name := s.Ctx.FormValue("secret")
	list, err := s.Ops.Requests.Proposals(ctx, s.Caller(), s.r.ID, from, reveals && name == "")
	if err != nil || !reveals || name == "" {
		return list, err
	}
	number, _ := strconv.Atoi(s.Value("item"))
	one, err := s.Ops.Requests.RevealSecret(ctx, s.Caller(), s.r.ID, number-1, config.SecretKey(name))
	if err == nil && number > from {
		list[number-1-from] = one
	}
	return list, err
}

// addFiles adds the differences of as many files as fit on the page, and links to the others.
func (s *shown) addFiles(counted []reviewpage.File) error {
	r, m := s.r, &s.m.Changes
	first, from := s.position(r)
	proposals, err := s.proposals(first - 1)
	if err != nil {
		return err
	}
	s.first = &proposals[0]
	left := textview.MaxDiffRows
	for i := first - 1; i < len(r.Items); i++ {
		p := &proposals[i+1-first]
		f, next := s.file(i, p, from)
		f.Clients = counted[i].Clients
		from = 0
		if left <= 0 && f.Diff.Message == "" { // the page is full: show a summary and a link to the diff
			if f.Keys != nil {
				f.Keys = &components.Keys{Summary: f.Keys.Summary}
			}
			m.Files = append(m.Files, s.continued(i+1, 0, f))
			continue
		}
		if err := s.addIntro(&f, i, p); err != nil {
			return err
		}
		if len(r.Items) > 1 {
			textview.Limit(&f.Diff, &left)
		}
		if next == 0 {
			m.Files = append(m.Files, f)
			continue
		}
		f.Diff.Truncated = ""
		m.Files = append(m.Files, f)
		m.Files = append(m.Files, s.continued(i+1, next, publish.File{DataID: f.DataID, Group: f.Group, Open: true, Diff: f.Diff}))
	}
	m.IsSingle = len(r.Items) == 1 && len(m.Files) == 1
	m.IsNamed = m.IsSingle
	m.Views = components.Segments(publish.TextsIn(s.Words).Difference, textview.ViewTabs(s.Request, positionURL(r, first, 0)))
	return nil
}

// continued replaces the diff of a file with a link to the page that starts with this diff.
func (s *shown) continued(number, line int, f publish.File) publish.File {
	f.Href = positionURL(s.r, number, line) + s.viewQuery()
	f.Diff = components.Diff{Left: f.Diff.Left, Right: f.Diff.Right, Message: s.w.MoreLines}
	return f
}

func (s *shown) addIntro(f *publish.File, i int, p *ops.Proposal) (err error) {
	var intro views.FileIntro
	if it := s.Item(s.r.Key(&s.r.Items[i])); p.Unsure {
		intro.Note = s.w.Unsure
	} else if p.StopsCanaries && it != nil && len(it.Grays) > 0 {
		intro.Note = s.w.StopsCanaries
	}
	if p.OfCanary != nil && !s.r.Status.IsClosed() {
		intro.ToAll = s.compareWithPublished(i, p)
	}
	if len(s.r.Items) > 1 {
		intro.Edit = s.editOf(i)
	}
	intro.Origin, err = stageview.Origin(s.Request, p.Origin)
	f.Intro = views.IntroView(intro)
	return err
}

// file shows the change to one configuration. It compares with the version or the canary that the request replaces; see
// ops.Proposal. The diff starts at line `from`. If it is too long for one page, `next` is
// the line where it continues, otherwise 0.
func (s *shown) file(i int, p *ops.Proposal, from int) (f publish.File, next int) {
	w, item := s.w, &s.r.Items[i]
	k := s.r.Key(item)
	f = publish.File{
		DataID: k.DataID, Group: k.Group, Href: page.ConfigURL(k, page.TabContent), ClientsHref: page.ConfigURL(k, page.TabClients),
		Open: true, Attributes: s.attributes(p),
	}
	before, after := textview.Side{Name: w.Nothing, Content: p.Old}, textview.Side{Name: w.After, Content: p.New}
	typ := textview.TypeOf(p.Type, k, p.New)
	switch {
	case p.OfCanary != nil:
		before, after.Content = textview.Side{Name: w.RunningCanary, Content: p.OfCanary.Old}, p.OfCanary.New
	case p.Base != 0:
		before.Name = i18n.Fill(w.Before, page.RevisionName(p.Base))
	default:
		f.State = components.State{Kind: "good", Text: w.Creates}
	}
	if item.Remove {
		f.State = components.State{Kind: "warn", Text: w.Deletes}
		after.Name, typ = w.Nothing, cmp.Or(p.Type, config.TypeText)
	}
	if p.Rule != nil && p.Rollout == nil {
		f.Notes = []string{i18n.Fill(w.Canary, rollout.Describe(s.Words, *p.Rule))}
	}
	var d history.Difference
	parsed := new(format.Contents)
	next = textview.ComparePart(s.Request, &d, before, after, textview.Options{
		Type: typ, Start: from, Files: textview.Files{Address: positionURL(s.r, i+1, 0), Name: k.DataID, Number: i + 1},
		Parsed: parsed,
	})
	f.Keys, f.Diff = d.Keys, d.Diff
	s.addLineComments(&f.Diff, i+1, storedLinesOf(p, before.Content, after.Content))
	s.offerReveal(&f, i, p)
	if s.r.Status == review.Open {
		f.Overlaps = configview.Overlaps(s.Request, s.overlapFinder(), k, parsed.Of(format.Type(typ), p.Old), parsed.Of(format.Type(typ), p.New))
	}
	if len(s.r.Items) == 1 && f.Keys != nil {
		f.Overlaps.MoveBelow(publish.OverlapTextsIn(s.Words), f.Keys.Rows)
		if item.Base != 0 && !item.Remove && f.ChangesOnlyKeys() {
			s.keys = len(f.Keys.Rows)
		}
	}
	return f, next
}

// attributes returns the attributes that a change replaces, and the clients of a canary that it replaces. It is nil for none.
func (s *shown) attributes(p *ops.Proposal) *components.Keys {
	pairs := [][3]string{{s.Words.Parts.Type, p.Before.Type, p.After.Type}}
	pairs = append(pairs, configview.AttributePairs(s.Words, &p.Before, &p.After)...)
	if p.OldRule != nil {
		pairs = append(pairs, [3]string{s.w.Clients, rollout.Describe(s.Words, *p.OldRule), rollout.Describe(s.Words, *p.Rule)})
	}
	return textview.Pairs(s.Request, pairs)
}

// offerReveal gives each changed key with a secret a button, if the user may read the file.
func (s *shown) offerReveal(f *publish.File, i int, p *ops.Proposal) {
	if !p.Hidden || !s.Caller().May(auth.Read, auth.OfConfig(s.r.Key(&s.r.Items[i]))) {
		return
	}
	s.mayReveal = true
	if f.Keys == nil || p.Before.IsSecret() || p.After.IsSecret() {
		return
	}
	f.Keys.RevealForm = fmt.Sprint("reveal-", i+1)
	hasButtons := false
	for j := range f.Keys.Rows {
		if c := &f.Keys.Rows[j]; c.HasSecret {
			c.Reveal = i18n.Fill(components.SecretTextsIn(s.Words).RevealOne, config.SecretKey(c.Key))
			hasButtons = true
		}
	}
	if hasButtons {
		action := fmt.Sprintf("%s&do=%s&item=%d", s.address(s.r), doReveal, i+1)
		s.m.Reveals = append(s.m.Reveals, components.Reveal{FormID: f.Keys.RevealForm, Action: action, CSRF: s.CSRF()})
	}
}

// overlapFinder returns the one finder for all files of the request.
func (s *shown) overlapFinder() *ops.OverlapFinder {
	if s.overlaps == nil {
		s.overlaps = s.Ops.Configs.Overlaps(s.Ctx.UserContext(), s.Caller(), s.configKeys())
	}
	return s.overlaps
}
