package backup

import (
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
)

// storedHistory is the history of a backup in a scratch file, decrypted and checked.
type storedHistory struct {
	file      *scratch
	batches   []historyBatch
	slots     map[int64]int // the number of rows in each slot of time
	count     Count
	refused   []*step
	expiredMs int64 // see Header.ExpiredMs

	// The batch that is being collected:
	rows  []storedRow
	marks []historyMark
	bytes int
}

// historyBatch has the rows of one command, and a historyMark for each.
type historyBatch struct {
	rows, marks block
	period      period
}

// storedRow repeats the key, because gob skips it in Fields.
type storedRow struct {
	Key    config.Key
	Fields *historyRow
}

// historyMark identifies a history row, which has no key. The digests differ if the backup has a wrong MD5.
type historyMark struct {
	Archived, Corrected Digest
	Slot                int64
}

// period is a range of slots, including both ends.
type period struct{ first, last int64 }

const (
	slotMs = 60_000
	// comparedRows is how many history rows are compared in memory at once, unless one slot has more.
	comparedRows = 50_000
)

func (h *storedHistory) add(run *importRun, c config.HistoryAdded) error {
	opened, err := run.open(c)
	if err != nil {
		h.refused = append(h.refused, &step{RestoreRow: RestoreRow{State: StateRefused, Kind: History, Name: nameOf(c), Reason: reasonOf(err)}})
		return nil
	}
	if len(h.rows) == commandRows || h.bytes+commandSize(opened) > commandBytes {
		if err := h.flush(); err != nil {
			return err
		}
	}
	row := opened.(config.HistoryAdded).Row
	digest := DigestOf(c, Seconds)
	mark := historyMark{Archived: digest, Corrected: digest, Slot: row.ModifiedMs / slotMs}
	if row.MD5 != c.Row.MD5 {
		mark.Corrected = DigestOf(opened, Seconds)
	}
	_, fields := rowOf(opened)
	h.rows = append(h.rows, storedRow{row.Key, fields.(*historyRow)})
	h.marks = append(h.marks, mark)
	h.bytes += commandSize(opened)
	h.slots[mark.Slot]++
	h.count = h.count.plus(digest)
	return nil
}

func (h *storedHistory) flush() (err error) {
	if len(h.rows) == 0 {
		return nil
	}
	b := historyBatch{period: period{h.marks[0].Slot, h.marks[0].Slot}}
	for _, m := range h.marks {
		b.period = period{min(b.period.first, m.Slot), max(b.period.last, m.Slot)}
	}
	if b.rows, err = h.file.store(h.rows); err != nil {
		return err
	}
	b.marks, err = h.file.store(h.marks)
	h.batches = append(h.batches, b)
	h.rows, h.marks, h.bytes = nil, nil, 0
	return err
}

// periods divides the history by time. The order of its rows can be any: imports add old ones at the end.
func (h *storedHistory) periods() (all []period) {
	rows := 0
	for _, slot := range slices.Sorted(maps.Keys(h.slots)) {
		if len(all) == 0 || rows+h.slots[slot] > comparedRows {
			all = append(all, period{first: slot})
			rows = 0
		}
		all[len(all)-1].last = slot
		rows += h.slots[slot]
	}
	return all
}

// eachMark visits the rows of a period with their positions.
func (h *storedHistory) eachMark(p period, visit func(batch, row int, m historyMark)) error {
	for i, b := range h.batches {
		if b.period.last < p.first || b.period.first > p.last {
			continue
		}
		var marks []historyMark
		if err := h.file.load(b.marks, &marks); err != nil {
			return err
		}
		for j, m := range marks {
			if m.Slot >= p.first && m.Slot <= p.last {
				visit(i, j, m)
			}
		}
	}
	return nil
}

// compareHistory counts the backup's history rows that the server has, and sets r.missing to the others.
func (r *restore) compareHistory(phase string) (same Count, _ error) {
	h := r.upload.unpacked.history
	r.missing = make([][commandRows]bool, len(h.batches))
	found := make(pastRows)
	total := r.upload.unpacked.rows
	done := total - int(h.count.Rows)
	for _, p := range h.periods() {
		if err := r.advance(phase, done, total); err != nil {
			return same, err
		}
		clear(found)
		err := h.eachMark(p, func(_, _ int, m historyMark) { found[m.Archived], found[m.Corrected] = 0, 0 })
		if err != nil {
			return same, err
		}
		fromMs := p.first * slotMs
		if p.first <= 0 { // the division rounds times before 1970 up
			fromMs -= slotMs
		}
		err = r.cfg.Configs.Queries.HistoryBetween(r.ctx, fromMs, (p.last+1)*slotMs-1, func(row *config.History) {
			d := DigestOf(config.HistoryAdded{Row: row}, Seconds)
			if _, wanted := found[d]; wanted {
				found[d]++
			}
		})
		if err != nil {
			return same, err
		}
		err = h.eachMark(p, func(batch, row int, m historyMark) {
			done++
			if found.take(m.Archived) || found.take(m.Corrected) {
				same = same.plus(m.Archived)
			} else {
				r.missing[batch][row] = true
			}
		})
		if err != nil {
			return same, err
		}
	}
	return same, nil
}

func (r *restore) hasHistory() bool {
	h := r.upload.unpacked.history
	return r.Namespace == "" && len(h.batches)+len(h.refused) > 0
}

func (r *restore) planHistory() (err error) {
	if !r.hasHistory() {
		return nil
	}
	if _, r.plannedNID, err = r.cfg.Configs.Queries.HistoryAge(r.ctx); err != nil {
		return err
	}
	same, err := r.compareHistory(PhaseComparing)
	h := r.upload.unpacked.history
	k := r.report.kind(History)
	k.Same = same.Rows
	k.New = h.count.Rows - same.Rows
	k.Refused = int64(len(h.refused))
	r.report.History = int(k.New)
	r.extras = append(r.extras, h.refused...)
	return err
}

// checkNoImport returns a fault if another node has imported history since the plan. Both would add the same rows.
func (r *restore) checkNoImport() error {
	for nid := r.plannedNID; ; {
		rows, err := r.cfg.Configs.Queries.HistoryAfter(r.ctx, nid, commandRows)
		if slices.ContainsFunc(rows, (*config.History).IsImported) {
			return errImporting
		}
		if err != nil || len(rows) < commandRows {
			return err
		}
		nid = rows[len(rows)-1].NID
	}
}

// writeHistory adds the missing rows in the order of the backup.
func (r *restore) writeHistory() error {
	if r.report.History == 0 {
		return nil
	}
	if err := r.checkNoImport(); err != nil {
		return err
	}
	h := r.upload.unpacked.history
	total := r.upload.unpacked.rows
	done := total - r.report.History
	for i, b := range h.batches {
		if !slices.Contains(r.missing[i][:], true) {
			continue
		}
		if err := r.advance(PhaseWriting, done, total); err != nil {
			return err
		}
		var rows []storedRow
		if err := h.file.load(b.rows, &rows); err != nil {
			return err
		}
		t := r.newRun(r.ctx, ImportOptions{Replace: true, By: journal.Actor{User: r.by.User, IP: r.by.IP}}, len(rows))
		for j, row := range rows {
			if r.missing[i][j] {
				row.Fields.keyRow = keyOf(row.Key)
				t.rows[j] = row.Fields.change()
				done++
			}
		}
		if err := r.start(); err != nil {
			return err
		}
		if err := t.write(); err != nil {
			return err
		}
		for _, result := range t.out.Rows {
			if result.State == StateRefused {
				return fault.New(fault.Invalid, "%s %s: %s", History, result.Name, result.Reason)
			}
		}
	}
	return nil
}

// adoptExpiry keeps the expired part of the backup's history from counting as complete on this server.
func (r *restore) adoptExpiry() error {
	if !r.hasHistory() {
		return nil
	}
	h := r.upload.unpacked.history
	hasExpiredRows := slices.ContainsFunc(h.batches, func(b historyBatch) bool { return b.period.first*slotMs < h.expiredMs })
	if !hasExpiredRows {
		return nil
	}
	return r.cfg.Configs.AdoptExpiry(r.ctx, h.expiredMs)
}

func (r *restore) verifyHistory() (err error) {
	if !r.hasHistory() {
		return nil
	}
	k := r.report.kind(History)
	k.Archive = r.upload.unpacked.history.count
	k.Server, err = r.compareHistory(PhaseVerifying)
	return err
}
