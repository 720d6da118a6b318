package config

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/secret"
)

// Page is one page of a list. Page numbers start at 1.
type Page[T any] struct {
	Total  int
	Number int
	Size   int
	Items  []T
}

// Pages returns the total number of pages.
func (p Page[T]) Pages() int {
	if p.Size <= 0 {
		return 0
	}
	return (p.Total + p.Size - 1) / p.Size
}

// Filter selects the configurations of a list. Empty fields match everything.
//
// In a pattern, '*' matches any characters; all other characters match themselves, case-sensitively.
type Filter struct {
	// Namespace is the canonical ID; empty means all namespaces. If NamespacePattern is set, it is a pattern.
	Namespace        string
	NamespacePattern bool
	DataID           string
	Group            string
	Content          string
	// Exact means that DataID, Group and Tags are plain values instead of patterns. Content is always a
	// pattern.
	Exact   bool
	AppName string
	// Tags selects configurations that have at least one of these tags.
	Tags  []string
	Types []string
	// IDs, if not empty, restricts the list to these row IDs.
	IDs []int64
	// WithContent includes Content in the results; otherwise it is nil.
	WithContent bool
	PageNo      int
	PageSize    int
}

// Queries are the reads that need the database, because memory lacks the data or the requested order. Each
// call first waits until all changes that this node has applied are visible in the database. If the database
// can't be read, it returns an Unavailable fault.
type Queries interface {
	// List returns configurations ordered by ID.
	List(ctx context.Context, f Filter) (Page[*Entry], error)
	// History returns the rows of one key, newest first, without contents.
	History(ctx context.Context, key Key, appName string, pageNo, pageSize int) (Page[*History], error)
	// HistoryRow returns one row with content, nil if there is none.
	HistoryRow(ctx context.Context, nid int64) (*History, error)
	// HistoryRows returns those of some rows that exist, with contents and ordered by NID. It doesn't set Shared or Displaced.
	HistoryRows(ctx context.Context, nids []int64) ([]*History, error)
	// HistoryContents returns those of some rows that exist, in any order and without Next. A row lacks its content if that is
	// larger than maxSize bytes.
	HistoryContents(ctx context.Context, nids []int64, maxSize int) ([]Revision, error)
	// HistoryNextContents is like HistoryContents for at least the HistoryNext of each row. It doesn't set Shared or Displaced.
	HistoryNextContents(ctx context.Context, rows []*History, maxSize int) ([]Revision, error)
	// KeysWithHistory reports for each of these keys whether it has a row.
	KeysWithHistory(ctx context.Context, keys []Key) (map[Key]bool, error)
	// KeysWithRemoval reports for each of these keys whether Removals finds a row with the word.
	KeysWithRemoval(ctx context.Context, keys []Key, word string) (map[Key]bool, error)
	// WholeHistories returns all rows of some keys, with contents and with their stored MD5s. It returns nil if there may be more than
	// mostRows rows, or if their contents may have more than mostBytes bytes.
	WholeHistories(ctx context.Context, keys []Key, mostRows int, mostBytes int64) (Histories, error)
	// HistoryPrevious returns the newest row of the configuration with this ID, nil if there is none.
	HistoryPrevious(ctx context.Context, configID int64) (*History, error)
	// HistoryNext returns the next newer row with the same key, publish type and gray name as the given row, or nil
	// if there is none.
	HistoryNext(ctx context.Context, row *History) (*History, error)
	// Revisions returns a page of the history rows of one key, newest first and without contents. `before` is 0 for
	// the first page. For later pages, it is History.At of the previous page's last row. `most` limits the number
	// of rows, but the rows of one change are never split between pages.
	Revisions(ctx context.Context, key Key, before uint64, most int) ([]Revision, error)
	// HistoryAt returns two history rows, with contents, for the canary grayName ("" for the formal content). `row`
	// is the change that created this revision, and `next` is the change that replaced it. If no change is recorded
	// as replacing this revision, `next` is the first row after `row`. If `row` is also missing, `next` is the
	// first row with a higher revision. A missing row is nil.
	HistoryAt(ctx context.Context, key Key, grayName string, revision uint64) (row, next *History, err error)
	// HistoryEnds returns the oldest and the newest row of the formal content and of each canary of key,
	// without contents.
	HistoryEnds(ctx context.Context, key Key) ([]HistoryEnds, error)
	// HistoryOf returns the rows of key that belong to one change, with contents. revision identifies the
	// change, as returned by History.At.
	HistoryOf(ctx context.Context, key Key, revision uint64) ([]*History, error)
	// Removals returns the rows of the removals of key's formal content since this revision whose ExtInfo contains a
	// lowercase word in any case. The zero key selects all configurations. The rows have only Key, Op and ExtInfo.
	Removals(ctx context.Context, key Key, since uint64, word string) ([]*History, error)
	// HistoryHas reports whether key has a row with this revision.
	HistoryHas(ctx context.Context, key Key, revision uint64) (bool, error)
	// HistoryLinks returns all rows of key's canary grayName ("" for the formal content), ordered by NID.
	HistoryLinks(ctx context.Context, key Key, grayName string) ([]HistoryLink, error)
	// Deleted returns the newest removal of each configuration that currently has no formal content, newest
	// first, without contents.
	Deleted(ctx context.Context, f DeletedFilter, pageNo, pageSize int) (Page[*History], error)
	// Changes returns changes of any configuration, newest first and without contents. It reads only a limited part
	// of the history, even if few changes match.
	Changes(ctx context.Context, f ChangeFilter, most int) (Changes, error)
	// HistoryBetween calls f for each row modified between fromMs and untilMs, both inclusive, ordered by
	// time and NID. The rows have no contents.
	HistoryBetween(ctx context.Context, fromMs, untilMs int64, f func(*History)) error
	// HistoryAfter returns up to `most` rows with an NID above nid, ordered by NID and without contents.
	HistoryAfter(ctx context.Context, nid int64, most int) ([]*History, error)
	// ChangesBetween returns up to `most` of the rows that are changes (see Position), with revisions from `first` to
	// `last`. They are in the order of positions, and have no contents.
	ChangesBetween(ctx context.Context, first, last uint64, most int) ([]*History, error)
	// LastChanges is like ChangesBetween for the highest revision up to `last` that has changes.
	LastChanges(ctx context.Context, last uint64) ([]*History, error)
	// HistoryInClear returns the next batch of unencrypted history rows with an NID above nid, in their stored form
	// and ordered by NID. The batch includes all such rows up to the NID upTo. It is empty if none are left.
	HistoryInClear(ctx context.Context, nid int64) (rows []*History, upTo int64, err error)
	// HistoryAge returns the recorded age of the history, nil if none was recorded, and the NID of the newest
	// row, 0 if there is none.
	HistoryAge(ctx context.Context) (age *clock.Age, newest int64, err error)
	// HistoryExpiry returns the recorded Expiry, which is zero if none was recorded. Call it after reading the rows that it
	// is applied to, so that it accounts for every row that was missing.
	HistoryExpiry(ctx context.Context) (Expiry, error)
	// HistoryUntil returns the NID and the time of the last row modified at ms or earlier, 0 if there is
	// none.
	HistoryUntil(ctx context.Context, ms int64) (nid, modifiedMs int64, err error)
	// HistoryExpired describes the rows that can be deleted: those that were modified before the time ms and whose
	// NID is at most nid. Rows with higher NIDs have not existed long enough.
	HistoryExpired(ctx context.Context, ms, nid int64) (ExpiredHistory, error)
}

// ErrListFromMemory is what a storage returns from Queries.List while its database is unavailable.
var ErrListFromMemory = errors.New("the database is unavailable")

// Revision is a history row without content, together with a summary of the next row.
type Revision struct {
	History
	// Size is the length in bytes of the row's own content.
	Size int64
	// Next is the next newer row of the same canary or formal content. It stores the content that this row's
	// change created. If Next is nil, that content is the current one.
	Next *NextRow
}

// Histories has the history rows of some keys, newest first. A key without rows has an entry, too.
type Histories map[Key][]*History

// NextRow describes the next newer row of a canary or formal content.
type NextRow struct {
	Op   string
	MD5  string
	Size int64
	// Was is the result of History.Was.
	Was uint64
}

// HistoryEnds are the oldest and the newest history row of a canary or formal content.
type HistoryEnds struct {
	Oldest Revision
	Newest History
}

// DeletedFilter selects removed configurations. Empty fields match everything.
type DeletedFilter struct {
	// Namespace is the canonical ID.
	Namespace string
	// Text must be part of the dataId or the group, ignoring case.
	Text string
}

// openQueries decrypts the results of Queries.
type openQueries struct {
	Queries
	state *State
}

// openAll decrypts the history rows of a query result. It returns the result, along with the query's error or else
// the first decryption error.
func openAll[T any](q *openQueries, result T, err error, rows ...*History) (T, error) {
	for _, h := range rows {
		err = cmp.Or(err, h.open(q.state.keys))
	}
	return result, err
}

// List implements Queries. The database can't search encrypted contents, so those searches run in memory.
func (q *openQueries) List(ctx context.Context, f Filter) (Page[*Entry], error) {
	if f.Content != "" && q.state.keys.Active() {
		return q.state.list(f), nil
	}
	page, err := q.Queries.List(ctx, f)
	if errors.Is(err, ErrListFromMemory) {
		return q.state.list(f), nil
	}
	for i, e := range page.Items {
		if e.Content == nil {
			_, e.EncryptedDataKey = secret.Split(e.EncryptedDataKey)
			continue
		}
		n, failed := e.opened(q.state.keys)
		page.Items[i], err = n, cmp.Or(err, failed)
	}
	return page, err
}

// list returns a page of the configurations that match f, like Queries.List.
func (s *State) list(f Filter) Page[*Entry] {
	var found []*Entry
	s.Each(func(_ Key, it *Item) bool {
		if it.hasFormal() && f.matches(it.Formal) {
			found = append(found, it.Formal)
		}
		return true
	})
	slices.SortFunc(found, func(a, b *Entry) int { return cmp.Compare(a.ID, b.ID) })
	page := Page[*Entry]{Total: len(found), Number: max(f.PageNo, 1), Size: f.PageSize}
	if f.PageSize > 0 {
		from := min(page.Number-1, len(found)/f.PageSize+1) * f.PageSize
		found = found[min(from, len(found)):min(from+f.PageSize, len(found))]
	}
	for _, e := range found {
		n := *e
		if !f.WithContent {
			n.Content = nil
		}
		page.Items = append(page.Items, &n)
	}
	return page
}

// matches reports whether f selects e.
func (f *Filter) matches(e *Entry) bool {
	name := func(pattern, value string, exact bool) bool {
		return pattern == "" || exact && pattern == value || !exact && resource.MatchPattern(pattern, []byte(value))
	}
	return name(f.Namespace, e.Key.Namespace, !f.NamespacePattern) && name(f.DataID, e.Key.DataID, f.Exact) && name(f.Group, e.Key.Group, f.Exact) &&
		(f.AppName == "" || f.AppName == e.AppName) &&
		(len(f.Types) == 0 || slices.Contains(f.Types, cmp.Or(e.Type, TypeText))) &&
		(len(f.IDs) == 0 || slices.Contains(f.IDs, e.ID)) &&
		(len(f.Tags) == 0 || slices.ContainsFunc(f.Tags, func(tag string) bool {
			return slices.ContainsFunc(e.Tags, func(t string) bool { return name(tag, t, f.Exact) })
		})) &&
		(f.Content == "" || resource.MatchPattern(f.Content, e.Content))
}

// History implements Queries.
func (q *openQueries) History(ctx context.Context, key Key, appName string, pageNo, pageSize int) (Page[*History], error) {
	page, err := q.Queries.History(ctx, key, appName, pageNo, pageSize)
	return openAll(q, page, err, page.Items...)
}

// HistoryRow implements Queries.
func (q *openQueries) HistoryRow(ctx context.Context, nid int64) (*History, error) {
	h, err := q.Queries.HistoryRow(ctx, nid)
	return openAll(q, h, err, h)
}

// HistoryRows implements Queries.
func (q *openQueries) HistoryRows(ctx context.Context, nids []int64) ([]*History, error) {
	list, err := q.Queries.HistoryRows(ctx, nids)
	return openAll(q, list, err, list...)
}

// WholeHistories implements Queries.
func (q *openQueries) WholeHistories(ctx context.Context, keys []Key, mostRows int, mostBytes int64) (Histories, error) {
	histories, err := q.Queries.WholeHistories(ctx, keys, mostRows, mostBytes)
	for _, rows := range histories {
		for _, h := range rows {
			_, failed := h.decrypt(q.state.keys)
			err = cmp.Or(err, failed)
		}
	}
	return histories, err
}

// HistoryPrevious implements Queries.
func (q *openQueries) HistoryPrevious(ctx context.Context, configID int64) (*History, error) {
	h, err := q.Queries.HistoryPrevious(ctx, configID)
	return openAll(q, h, err, h)
}

// HistoryNext implements Queries.
func (q *openQueries) HistoryNext(ctx context.Context, row *History) (*History, error) {
	h, err := q.Queries.HistoryNext(ctx, row)
	return openAll(q, h, err, h)
}

// Revisions implements Queries.
func (q *openQueries) Revisions(ctx context.Context, key Key, before uint64, most int) ([]Revision, error) {
	return q.openRevisions(q.Queries.Revisions(ctx, key, before, most))
}

// HistoryContents implements Queries.
func (q *openQueries) HistoryContents(ctx context.Context, nids []int64, maxSize int) ([]Revision, error) {
	return q.openRevisions(q.Queries.HistoryContents(ctx, nids, maxSize))
}

// HistoryNextContents implements Queries.
func (q *openQueries) HistoryNextContents(ctx context.Context, rows []*History, maxSize int) ([]Revision, error) {
	return q.openRevisions(q.Queries.HistoryNextContents(ctx, rows, maxSize))
}

func (q *openQueries) openRevisions(list []Revision, err error) ([]Revision, error) {
	for i := range list {
		err = cmp.Or(err, list[i].open(q.state.keys))
	}
	return list, err
}

// HistoryAt implements Queries.
func (q *openQueries) HistoryAt(ctx context.Context, key Key, grayName string, revision uint64) (row, next *History, err error) {
	row, next, err = q.Queries.HistoryAt(ctx, key, grayName, revision)
	_, err = openAll(q, 0, err, row, next)
	return row, next, err
}

// HistoryEnds implements Queries.
func (q *openQueries) HistoryEnds(ctx context.Context, key Key) ([]HistoryEnds, error) {
	list, err := q.Queries.HistoryEnds(ctx, key)
	for i := range list {
		_, err = openAll(q, 0, err, &list[i].Oldest.History, &list[i].Newest)
	}
	return list, err
}

// HistoryOf implements Queries.
func (q *openQueries) HistoryOf(ctx context.Context, key Key, revision uint64) ([]*History, error) {
	list, err := q.Queries.HistoryOf(ctx, key, revision)
	return openAll(q, list, err, list...)
}

// Deleted implements Queries.
func (q *openQueries) Deleted(ctx context.Context, f DeletedFilter, pageNo, pageSize int) (Page[*History], error) {
	page, err := q.Queries.Deleted(ctx, f, pageNo, pageSize)
	return openAll(q, page, err, page.Items...)
}

// Changes implements Queries.
func (q *openQueries) Changes(ctx context.Context, f ChangeFilter, most int) (Changes, error) {
	found, err := q.Queries.Changes(ctx, f, most)
	return openAll(q, found, err, found.Rows...)
}

// HistoryBetween implements Queries.
func (q *openQueries) HistoryBetween(ctx context.Context, fromMs, untilMs int64, f func(*History)) error {
	return q.Queries.HistoryBetween(ctx, fromMs, untilMs, func(h *History) {
		_ = h.open(q.state.keys) // the rows have no contents
		f(h)
	})
}
