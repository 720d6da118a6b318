package requests

import (
	"strings"

	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// maxMergedFiles limits the files whose later changes a page lists.
const maxMergedFiles = 5

// addMerged says which later changes the request includes.
func (s *shown) addMerged() {
	w, m, all := &s.w.Following, &s.m.Merged, s.blockers.Merged
	m.Detail = w.MergedWith
	switch isOnTime := s.r.Status == review.Scheduled && s.keepsTime(); {
	case s.isBlocked(), s.isOvertaken():
	case s.r.Reviewer != "" && isOnTime:
		m.Answer = w.StillApprovedOnTime
	case s.r.Reviewer != "":
		m.Answer = w.StillApproved
	case isOnTime:
		m.Answer = w.StillOnTime
	default:
		m.Answer = w.StillOpen
	}
	if more := len(all) - maxMergedFiles; more > 0 {
		m.More, all = i18n.Fill(w.MoreFiles, s.Count(more)), all[:maxMergedFiles]
	}
	for i := range all {
		later := &all[i]
		f := views.MergedFile{
			Href: page.ConfigURL(later.Key, page.TabHistory), By: i18n.Fill(w.PublishedBy, later.User), At: s.Moment(later.AtMs),
			Keys:       textview.KeyDifference(s.Request, textview.TypeOf(later.After.Type, later.Key, later.New), later.Old, later.New),
			Attributes: textview.Pairs(s.Request, configview.AttributePairs(s.Words, &later.Before, &later.After)),
		}
		if later.User == "" {
			f.By = history.TextsIn(s.Words).Published
		}
		if len(s.r.Items) > 1 {
			f.Name = later.Key.DataID
		}
		m.Files = append(m.Files, f)
	}
}

// isOvertaken reports whether an earlier schedule will make the request stale.
func (s *shown) isOvertaken() bool {
	for i := range s.blockers.Disturbs {
		if s.blockers.Disturbs[i].Effect == ops.Precedes {
			return true
		}
	}
	return false
}

// whyStale says why the request needs an update. For the first files, it names the keys and the users.
func (s *shown) whyStale() string {
	w, b := &s.w.Following, &s.blockers
	texts := map[ops.StaleReason]string{
		ops.StaleConflict: w.Conflict, ops.StaleNoKeys: w.NoKeys, ops.StaleDeleted: w.Deleted, ops.StaleVersion: w.OneVersion,
		ops.StaleCanaryEnded: w.CanaryEnded, ops.StaleCanaryChanged: w.CanaryChanged, ops.StaleSecret: w.Secret,
	}
	var sentences []string
	for _, stale := range b.Changed[:min(len(b.Changed), maxMergedFiles)] {
		sentences = append(sentences, i18n.Fill(texts[stale.Reason], stale.Key.DataID))
		if stale.Keys != nil {
			sentences = append(sentences, i18n.Fill(w.SameKeys, s.someOf(stale.Keys)))
		}
		if stale.Users != nil {
			sentences = append(sentences, i18n.Fill(w.ChangedBy, s.someOf(stale.Users)))
		}
	}
	var order []ops.StaleReason
	names := make(map[ops.StaleReason][]string)
	for _, stale := range b.Changed[min(len(b.Changed), maxMergedFiles):] {
		if names[stale.Reason] == nil {
			order = append(order, stale.Reason)
		}
		names[stale.Reason] = append(names[stale.Reason], stale.Key.DataID)
	}
	for _, reason := range order {
		sentences = append(sentences, i18n.Fill(texts[reason], strings.Join(names[reason], ", ")))
	}
	return strings.Join(append(sentences, w.NeedsUpdate), " ")
}

// someOf lists the first names, and counts the others.
func (s *shown) someOf(names []string) string {
	const most = 5
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return i18n.Fill(s.w.Following.AndMore, strings.Join(names[:most], ", "), s.Count(len(names)-most))
}

// compareWithPublished compares change i, which replaces a running canary, with the published version.
func (s *shown) compareWithPublished(i int, p *ops.Proposal) *views.ToAll {
	typ := textview.TypeOf(p.Type, s.r.Key(&s.r.Items[i]), p.New)
	m := &views.ToAll{Words: &s.Words.Parts, Note: s.w.Following.ReplacesCanary}
	m.Keys = textview.KeyDifference(s.Request, typ, p.Old, p.New)
	if m.Keys == nil || m.Keys.More != "" {
		published := textview.Side{Name: history.TextsIn(s.Words).Published, Content: p.Old}
		lines, _ := textview.DifferenceOf(s.Request, published, textview.Side{Name: s.w.After, Content: p.New}, textview.Options{Type: typ})
		m.Diff = &lines
	}
	return m
}

// storedLines maps the numbers of the lines that a diff shows to those in the stored request, to which comments refer. So a comment
// stays at its line when a merge moves that. A nil map keeps the numbers.
type storedLines struct{ ofOld, ofNew map[int]int }

// storedLinesOf returns the numbers for a diff of a proposal with these sides.
func storedLinesOf(p *ops.Proposal, before, after []byte) (lines storedLines) {
	if p.AsStored == nil {
		return lines
	}
	lines.ofNew = mapLines(p.AsStored.New, after)
	if p.OfCanary == nil {
		lines.ofOld = mapLines(p.AsStored.Old, before)
	}
	return lines
}

// mapLines returns the number in `stored` for each line of `merged` that has a counterpart there.
func mapLines(stored, merged []byte) map[int]int {
	numbers := make(map[int]int)
	for _, place := range diff.Lines(stored, merged, diff.Options{}).Places() {
		for _, line := range place.Same {
			numbers[line.B] = line.A
		}
		for i := range min(len(place.Left), len(place.Right)) {
			numbers[place.Right[i].B] = place.Left[i].A
		}
	}
	return numbers
}

func (l storedLines) old(shown int) int { return storedLine(l.ofOld, shown) }
func (l storedLines) new(shown int) int { return storedLine(l.ofNew, shown) }

// storedLine returns 0 for a line that only another change has added.
func storedLine(numbers map[int]int, shown int) int {
	if numbers == nil {
		return shown
	}
	return numbers[shown]
}
