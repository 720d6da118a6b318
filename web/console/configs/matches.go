package configs

import (
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

const (
	// maxFolded is the number of matches that a page lists beyond the first ones of each row, and maxOfOneRow that of a page with one row.
	maxFolded, maxOfOneRow = 500, 2000
	// maxUnsearched is the number of unsearched configurations that are named outside the fold.
	maxUnsearched = 5
)

// addMatches adds the matches to the rows, and what the user needs to select the whole result.
func (v *view) addMatches(m *configs.List, f filter, found ops.Found) {
	w := configs.MatchTextsIn(v.Words)
	m.Search = f.String()
	m.Unsearched = v.unsearched(found.Unsearched)
	for i := range found.Items {
		m.Rows[i].Matches = v.matchesOf(&found.Items[i], f)
		m.HasMatches = m.HasMatches || found.Items[i].Matches > 0
	}
	switch {
	case f.only != "", !m.HasMatches && found.Pages() <= 1:
	case found.More, found.Count.IsPartial:
		m.SelectResult = w.SelectResult
	case m.HasMatches:
		m.ResultMatches, m.ResultRows = found.Count.Matches, found.Total
		m.SelectResult = i18n.Fill(w.SelectAll, v.Count(m.ResultMatches))
	default:
		m.ResultRows = found.Total
		m.SelectResult = i18n.Fill(w.SelectAll, v.Count(m.ResultRows))
	}
}

// countMatches returns the sentence about a result that has matches.
func (v *view) countMatches(found ops.Found) string {
	w, n := configs.MatchTextsIn(v.Words), found.Count
	matches, files := i18n.Fill(w.Matches, v.Count(n.Matches)), i18n.Fill(w.Configs, v.Count(n.Configs))
	switch {
	case found.More, n.IsPartial:
		return i18n.Fill(w.FoundAtLeast, matches, files)
	case found.Total > n.Configs:
		return i18n.Fill(w.FoundByName, i18n.Fill(w.Found, matches, files), v.Count(found.Total-n.Configs))
	}
	return i18n.Fill(w.Found, matches, files)
}

func (v *view) unsearched(keys []config.Key) *configs.Unsearched {
	if len(keys) == 0 {
		return nil
	}
	links := make([]configs.Link, len(keys))
	for i, k := range keys {
		where := k.Group + " · " + v.NamespaceName(k.Namespace)
		links[i] = configs.Link{Text: k.DataID, Href: page.ConfigURL(k, page.TabContent), Label: where}
	}
	first := min(len(links), maxUnsearched)
	text := i18n.Fill(configs.MatchTextsIn(v.Words).Unsearched, v.Count(len(keys)))
	return &configs.Unsearched{Text: text, First: links[:first], More: links[first:]}
}

func (v *view) matchesOf(r *ops.Match, f filter) (m configs.Matches) {
	if r.Matches == 0 {
		return m
	}
	w := configs.MatchTextsIn(v.Words)
	rowID, href := page.RowID(r.Key), page.ConfigURL(r.Key, page.TabContent)
	revision, digest := page.RevisionOf(r.Item.Formal), config.MD5([]byte(f.String()))[:8]
	var all []configs.Match
	for i := range r.Hits {
		h := &r.Hits[i]
		if h.Number == 0 {
			continue
		}
		one := configs.Match{ID: matchID(rowID, revision, digest, h.Number, h.Number), Place: v.placeOf(h), Href: href}
		if h.Gray == "" {
			one.Href += "#l" + strconv.Itoa(h.Line)
		}
		if h.IsKey {
			cut := strings.LastIndexByte(strings.TrimRight(h.Path, "."), '.') + 1
			one.Section, one.Name, one.Text = h.Path[:cut], h.Path[cut:], highlight(h.Value, h.ValueFrom, h.ValueTo)
		} else {
			one.Text = highlight(h.Text, h.From, h.To)
		}
		all = append(all, one)
	}
	first := min(len(all), search.FirstHits)
	if f.only != "" {
		first = len(all)
	}
	m.First, m.Folded, m.More = all[:first], all[first:], i18n.Fill(w.More, v.Count(r.Matches-first))
	if m.RestCount = r.Matches - len(all); m.RestCount > 0 {
		m.Rest = configs.Match{ID: matchID(rowID, revision, digest, len(all)+1, r.Matches), Place: i18n.Fill(w.More, v.Count(m.RestCount))}
		if f.only == "" {
			f.only = rowID
			m.Rest.Href = f.href(v.Namespace)
		}
	}
	return m
}

// placeOf names the line of a match, and its canary.
func (v *view) placeOf(h *search.Hit) string {
	w := configs.TextsIn(v.Words)
	line := i18n.Fill(w.HitLine, strconv.Itoa(h.Line))
	if h.Gray != "" {
		return i18n.Fill(w.HitVariant, h.Gray) + ", " + line
	}
	return line
}
