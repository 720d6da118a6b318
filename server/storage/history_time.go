package storage

// Nacos' columns have no time zone, so their meaning changes with the clocks and with the settings of the database. In an
// external database, Nacre therefore also stores the time of a history row as an instant. The rows of other programs lack it.

import (
	"cmp"
	"database/sql"
	"slices"
	"strings"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/domain/config"
)

// instantColumn has the time of a history row in ms since 1970, or NULL. SQLite doesn't need it.
const instantColumn = "modified_ms"

// Instant is a history row as the value of instantColumn.
type Instant config.History

// Scan implements sql.Scanner. The row must already have the times of Nacos' columns.
func (i *Instant) Scan(v any) error {
	var ms sql.Null[int64]
	err := ms.Scan(v)
	if ms.Valid {
		i.set(ms.V)
	}
	return err
}

// set replaces the time of the change, and corrects the other time by the same amount.
func (i *Instant) set(ms int64) {
	i.CreatedMs += ms - i.ModifiedMs
	i.ModifiedMs = ms
}

// withInstant completes a list of columns of the history, if it has the time.
func withInstant(tx *gorm.DB, columns string) string {
	if isExternal(tx) && strings.Contains(columns, "gmt_modified") {
		return columns + ", " + instantColumn
	}
	return columns
}

// timeRun selects history rows that one index has in the order of their times.
type timeRun struct {
	db *gorm.DB
	// order lists the columns by which the rows are sorted. The last two are the time and the nid.
	order []string
}

// timeRange selects history rows that can be read in the order of their times without sorting. An external database has
// two runs: the rows with an instant, and the others.
type timeRange []timeRun

// byTime selects all rows. Without `hinted`, the database may choose another index, and sort.
func byTime(tx *gorm.DB, hinted bool) timeRange {
	local := []string{"gmt_modified", "nid"}
	if !isExternal(tx) {
		return timeRange{{tx.Table(HistoryTable.Name), local}}
	}
	if dialectOf(tx).hint == nil {
		// This column keeps PostgreSQL from using the index of all rows. With it, MySQL would sort.
		local = slices.Insert(local, 0, instantColumn)
	}
	from := func(i historyIndex) *gorm.DB {
		if hinted {
			return i.all(tx)
		}
		return tx.Table(HistoryTable.Name)
	}
	return timeRange{
		{from(byInstant).Where(instantColumn + " IS NOT NULL"), []string{instantColumn, "nid"}},
		{from(byLocalTime).Where(instantColumn + " IS NULL"), local},
	}
}

func (r timeRun) time() string { return r.order[len(r.order)-2] }

// where returns a part of r. In the condition, {time} is the time of a row, which can be compared with arguments of the type Millis.
func (r timeRun) where(condition string, args ...any) timeRun {
	args = slices.Clone(args)
	for i, arg := range args {
		if ms, isTime := arg.(Millis); isTime && r.time() == instantColumn {
			args[i] = int64(ms)
		}
	}
	r.db = r.db.Session(&gorm.Session{}).Where(strings.ReplaceAll(condition, "{time}", r.time()), args...)
	return r
}

// where is timeRun.where for all runs.
func (r timeRange) where(condition string, args ...any) (part timeRange) {
	for _, run := range r {
		part = append(part, run.where(condition, args...))
	}
	return part
}

// timeOrder is a direction in time.
type timeOrder int

const oldestFirst, newestFirst timeOrder = 1, -1

func (o timeOrder) compare(a, b config.ChangePosition) int {
	return int(o) * cmp.Or(cmp.Compare(a.Ms, b.Ms), cmp.Compare(a.NID, b.NID))
}

func positionOf(h *config.History) config.ChangePosition {
	return config.ChangePosition{Ms: h.ModifiedMs, NID: h.NID}
}

func (r timeRun) sorted(o timeOrder) *gorm.DB {
	direction := ""
	if o == newestFirst {
		direction = " DESC"
	}
	return r.db.Session(&gorm.Session{}).Order(strings.Join(r.order, direction+", ") + direction)
}

// rows returns the first rows of the run, without contents.
func (r timeRun) rows(o timeOrder, most int) ([]*config.History, error) {
	rows, err := findIn(r.sorted(o).Limit(most), &HistoryTable, "content")
	for _, h := range rows {
		h.Key.Namespace = NamespaceOf(h.Key.Namespace)
	}
	return rows, err
}

// rows returns the first rows, without contents.
func (r timeRange) rows(o timeOrder, most int) (all []*config.History, _ error) {
	for _, run := range r {
		rows, err := run.rows(o, most)
		if err != nil {
			return nil, err
		}
		all = append(all, rows...)
	}
	slices.SortFunc(all, func(a, b *config.History) int { return o.compare(positionOf(a), positionOf(b)) })
	return all[:min(len(all), most)], nil
}

// positions returns the positions of the first rows, after it has skipped some in each run. It reads only the indexes.
func (r timeRange) positions(o timeOrder, skip, most int) (all []config.ChangePosition, _ error) {
	for _, run := range r {
		var rows []struct {
			Nid int64
			Ms  Millis
		}
		if err := run.sorted(o).Select("nid, " + run.time() + " AS ms").Limit(most).Offset(skip).Find(&rows).Error; err != nil {
			return nil, err
		}
		for _, row := range rows {
			all = append(all, config.ChangePosition{Ms: int64(row.Ms), NID: row.Nid})
		}
	}
	slices.SortFunc(all, o.compare)
	return all[:min(len(all), most)], nil
}

// each calls f for all rows, oldest first and without contents. It reads each row once, in pages.
func (r timeRange) each(fromMs int64, f func(*config.History)) error {
	type cursor struct {
		at     config.ChangePosition
		page   []*config.History
		isLast bool
	}
	cursors := slices.Repeat([]cursor{{at: config.ChangePosition{Ms: fromMs}}}, len(r))
	for {
		var next *cursor
		for i, run := range r {
			c := &cursors[i]
			if len(c.page) == 0 && !c.isLast {
				rest := run.where("{time} >= ? AND ({time} > ? OR nid + 0 > ?)", Millis(c.at.Ms), Millis(c.at.Ms), c.at.NID)
				page, err := rest.rows(oldestFirst, RowsAtATime)
				if err != nil {
					return err
				}
				c.page, c.isLast = page, len(page) < RowsAtATime
			}
			if len(c.page) > 0 && (next == nil || oldestFirst.compare(positionOf(c.page[0]), positionOf(next.page[0])) < 0) {
				next = c
			}
		}
		if next == nil {
			return nil
		}
		h := next.page[0]
		next.at, next.page = positionOf(h), next.page[1:]
		f(h)
	}
}

// OldestHistory returns the nids of the oldest rows that were modified before a time.
func OldestHistory(tx *gorm.DB, beforeMs int64, most int) (nids []int64, _ error) {
	oldest, err := byTime(tx, true).where("{time} < ?", Millis(beforeMs)).positions(oldestFirst, 0, most)
	for _, p := range oldest {
		nids = append(nids, p.NID)
	}
	return nids, err
}
