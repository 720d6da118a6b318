package activityview

import (
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// The limits of a search for one page of a file's history.
const (
	maxSearchedVersions = 500
	maxSearchedBytes    = 8 << 20
)

// HistoryQuery selects a page of a file's history.
type HistoryQuery struct {
	Key config.Key
	// Filter is a search text, as in the activity.
	Filter string
	// The page starts below the revision Before and, for rows that are no versions, before ToMs. Both are 0 for the first page.
	Before uint64
	ToMs   int64
}

// HistoryPage is a page of a file's history, newest first.
type HistoryPage struct {
	// Rows describes Found, in the same order.
	Found []ops.ActivityRow
	Rows  []views.Row
	// Last is the version below which the next page starts, nil if there is none.
	Last *ops.Version
	// Searched says how far back a search has come, if a limit has stopped it.
	Searched string
}

// History returns a page of a file's history. It returns an Invalid fault for a malformed filter.
func History(r *page.Request, q HistoryQuery) (p HistoryPage, _ error) {
	b := newBuilder(r)
	var scope ops.ActivityQuery
	s, err := b.parseSearch(q.Filter, &scope)
	if err != nil {
		return p, err
	}
	if scope.App+scope.Service+scope.User != "" {
		return p, fault.New(fault.Invalid, "%s", b.w.NoScope)
	}
	size := PageSize
	if s != nil {
		size = maxSearchedVersions
	}
	versions, isLast, err := Versions(r, q.Key, q.Before, size)
	if err != nil {
		return p, err
	}
	if !isLast {
		p.Last = &versions[len(versions)-1]
	}
	if p.Found, err = r.Ops.Activity.History(r.Ctx.UserContext(), r.Caller(), q.Key, versions, q.ToMs, isLast); err != nil {
		return p, err
	}
	if s != nil {
		if err := s.filterHistory(&p); err != nil {
			return p, err
		}
	}
	b.isSearched = s.keyTest()
	p.Rows, _, err = b.rows(p.Found)
	return p, err
}

// filterHistory keeps the matching rows. It ends the page early once that is full, or too much content has been compared.
func (s *rowSearch) filterHistory(p *HistoryPage) error {
	rows := p.Found
	p.Found = nil
	s.comparesLarge, s.limit = true, len(rows)
	var last *ops.Version
	candidates := s.prepare(rows)
	if s.err != nil {
		return s.err
	}
	for i := range candidates {
		c := &candidates[i]
		if c.Changes != nil {
			isDone := len(p.Found) >= PageSize || c.isSkipped
			if isDone && last != nil && last.Revision != c.Changes[0].Revision {
				p.Last = last
				break
			}
			last = &c.Changes[0]
		}
		if c.isOpen {
			s.decide(c)
		}
		if c.matches {
			p.Found = append(p.Found, rows[i])
		}
	}
	if p.Last == nil {
		return nil
	}
	// The next page has what else happened before its first version.
	p.Found = slices.DeleteFunc(p.Found, func(r ops.ActivityRow) bool { return r.Changes == nil && r.Ms < p.Last.AtMs })
	if len(p.Found) < PageSize {
		p.Searched = i18n.Fill(s.w.Searched, s.minute(p.Last.AtMs))
	}
	return nil
}

// Versions returns about `size` versions of a file below the revision `before`, newest first.
func Versions(r *page.Request, k config.Key, before uint64, size int) (_ []ops.Version, isLast bool, _ error) {
	list, err := r.Ops.Configs.Versions(r.Ctx.UserContext(), r.Caller(), k, before, size+1)
	shown := wholeChanges(list, size)
	return list[:shown], shown == len(list), err
}

// wholeChanges returns the number of versions to show on a page. It returns `size`, unless that would split
// versions with the same revision across two pages.
func wholeChanges(list []ops.Version, size int) int {
	parts := func(n int) bool { return n < len(list) && list[n-1].Revision == list[n].Revision }
	n := min(size, len(list))
	for n > 1 && parts(n) {
		n--
	}
	for n > 0 && parts(n) {
		n++
	}
	return n
}
