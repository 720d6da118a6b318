package storage

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"strings"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/config"
)

// sizedRow is a row of history without content, and the length of the stored content in bytes.
type sizedRow struct {
	Row  HistoryRow `gorm:"embedded"`
	Size int64
}

// size returns the length of the plaintext.
func (r *sizedRow) size() int64 { return secret.Size(TextOf(r.Row.EncryptedDataKey), r.Size) }

// described lists the columns of a HistoryRow without its content.
const described = "nid, id, data_id, group_id, tenant_id, md5, gmt_create, gmt_modified, src_user, src_ip, op_type, app_name, " +
	"encrypted_data_key, publish_type, gray_name, ext_info, revision"

// sized lists the columns of a sizedRow. SQLite gets a content's length without reading it.
const sized = described + ", octet_length(content) AS size"

// oneChange is an upper bound for the history rows that one command adds for one configuration.
const oneChange = 64

// ofVariant restricts db to the rows of a canary release, or of the formal content if grayName is empty.
func ofVariant(db *gorm.DB, grayName string) *gorm.DB {
	return db.Where("coalesce(gray_name, '') = ?", grayName)
}

// Revisions implements config.Queries. A history that fits on its first page takes one query.
func (q Queries) Revisions(ctx context.Context, key config.Key, before uint64, most int) ([]config.Revision, error) {
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return nil, err
	}
	list, err := revisionsBefore(db, key, before, max(most, 0))
	return list, done(err)
}

// revisionsBefore needs no transaction, because new rows come after those that it has read.
func revisionsBefore(db *gorm.DB, key config.Key, before uint64, most int) ([]config.Revision, error) {
	find := rangeOfKey(db, key)
	if before > 0 {
		nid, err := rowBefore(db, key, before)
		if err != nil {
			return nil, err
		}
		find = find.where("nid < ?", nid)
	}
	rows, err := find.rows(sized, newestRow, most+1)
	isWhole := before == 0 && len(rows) <= most
	if wholeChanges(rows, most) > most {
		rows, err = find.rows(sized, newestRow, most+oneChange)
	}
	if err != nil {
		return nil, err
	}
	list, err := withNext(db, key, rows[:wholeChanges(rows, most)], before > 0)
	if err != nil {
		return nil, err
	}
	found := make([]*config.History, len(list))
	for i := range list {
		found[i] = &list[i].History
	}
	if !isWhole {
		return list, markShared(db, key, found...)
	}
	slices.Reverse(found)
	markSharedAmong(found, found)
	return list, nil
}

// Removals implements config.Queries.
func (q Queries) Removals(ctx context.Context, key config.Key, since uint64, word string) (list []*config.History, _ error) {
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return nil, err
	}
	var rows []HistoryRow
	err = db.Transaction(func(tx *gorm.DB) (err error) {
		find := byRemoval.all(tx)
		if key != (config.Key{}) {
			find = byRemoval.of(tx, key)
		}
		find = find.Where(isRemoval).Session(&gorm.Session{})
		var nid int64
		if since > 0 {
			var some []int64 // most configurations were never deleted
			if err := find.Limit(1).Pluck("nid", &some).Error; err != nil || len(some) == 0 {
				return err
			}
			if nid, err = rowBefore(tx, key, since); err != nil {
				return err
			}
		}
		return find.Where("nid >= ? AND "+dialectOf(tx).hasLower("?", "ext_info"), nid, word).Select("tenant_id, group_id, data_id, ext_info").Find(&rows).Error
	})
	for i := range rows {
		h := rows[i].History()
		h.Op, list = config.OpDelete, append(list, h)
	}
	return list, done(err)
}

// rowBefore returns the nid boundary for a revision: history rows of the key with a lower nid are older than the
// revision. It returns 0 if there are no older rows.
func rowBefore(tx *gorm.DB, key config.Key, revision uint64) (int64, error) {
	if nid, _ := config.HistoryRowID(revision); nid != 0 {
		return nid, nil
	}
	revision = min(revision, math.MaxInt64)
	var nids []int64
	if err := byRevision.of(tx, key).Where("revision = ?", revision).Pluck("nid", &nids).Error; err != nil {
		return 0, err
	}
	if len(nids) > 0 {
		return slices.Min(nids), nil
	}
	older, err := rangeOfKey(tx, key).where("revision > 0 AND revision < ?", revision).rows("nid", newestRow, 1)
	if len(older) == 0 {
		return 0, err
	}
	return older[0].Row.NID + 1, nil
}

// wholeChanges returns how many leading rows to keep. The limit is `most`, but it is exceeded to keep the rows of
// one change together.
func wholeChanges(rows []sizedRow, most int) int {
	n := min(most, len(rows))
	for n > 0 && n < len(rows) && rows[n].Row.Revision > 0 && rows[n].Row.Revision == rows[n-1].Row.Revision {
		n++
	}
	return n
}

// replacing restricts r to rows whose ext_info says that they replaced this revision. Read them by highestRevision,
// so that changes made on this server come before imported ones, which have lower revisions.
func replacing(r historyRange, revision uint64) historyRange {
	// This is the format that History.Was parses. It can't match inside JSON strings, where quotes are escaped.
	was := `"was":` + strconv.FormatUint(revision, 10)
	has := dialectOf(r[0]).has("ext_info", "?")
	return r.where("("+has+" OR "+has+")", was+",", was+"}")
}

// withNext converts rows, which are sorted newest first, and sets each row's Next to the row that replaced its
// revision according to ext_info. If there is no such row, Next is the following row of the same canary or formal
// content. Set `newer` if the table may contain newer rows than the given ones.
func withNext(tx *gorm.DB, key config.Key, rows []sizedRow, newer bool) ([]config.Revision, error) {
	list := make([]config.Revision, len(rows))
	next := make(map[string]*config.NextRow)
	for i := range rows {
		r := &list[i]
		r.History, r.Size = *rows[i].Row.History(), rows[i].size()
		after := func() historyRange { return rangeOfVariant(tx, key, r.GrayName).where("nid > ?", r.NID) }
		known, seen := next[r.GrayName]
		if !seen && newer {
			var err error
			if known, err = nextIn(after(), oldestRow); err != nil {
				return nil, err
			}
		}
		if r.Next = known; known != nil && r.Op == config.OpUpdate && r.Revision > 0 && known.Was != r.Revision {
			replaced, err := nextIn(replacing(after(), r.Revision), highestRevision)
			if err != nil {
				return nil, err
			}
			r.Next = cmp.Or(replaced, known)
		}
		next[r.GrayName] = nextRow(&r.History, r.Size)
	}
	return list, nil
}

// nextIn returns the first row of r, nil if there is none.
func nextIn(r historyRange, order rowOrder) (*config.NextRow, error) {
	found, err := r.rows(sized, order, 1)
	if len(found) == 0 {
		return nil, err
	}
	return nextRow(found[0].Row.History(), found[0].size()), nil
}

func nextRow(h *config.History, size int64) *config.NextRow {
	return &config.NextRow{Op: h.Op, MD5: h.MD5, Size: size, Was: h.Was()}
}

// HistoryAt implements config.Queries.
func (q Queries) HistoryAt(ctx context.Context, key config.Key, grayName string, revision uint64) (row, next *config.History, err error) {
	if revision == 0 || revision > math.MaxInt64 {
		return nil, nil, nil // such a revision doesn't identify a change
	}
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return nil, nil, err
	}
	err = db.Transaction(func(tx *gorm.DB) error {
		if row, err = first(ofVariant(byRevision.of(tx, key), grayName).Where("revision = ?", revision).Order("nid")); err != nil {
			return err
		}
		if row != nil {
			if err := markShared(tx, key, row); err != nil {
				return err
			}
			if row.Displaced {
				row = nil
			}
		}
		variant := rangeOfVariant(tx, key, grayName)
		after := variant.where("revision > ?", revision)
		if row != nil {
			after = variant.where("nid > ?", row.NID)
		}
		if next, err = after.first(oldestRow); err != nil || next == nil || next.Was() == revision {
			return err
		}
		if row != nil && row.Op == config.OpDelete { // it left nothing to replace
			return nil
		}
		// `next` didn't replace this revision. Imported rows can precede the row that did, so search for it.
		replaced, err := replacing(after, revision).first(highestRevision)
		next = cmp.Or(replaced, next)
		return err
	})
	if err = done(err); err != nil {
		return nil, nil, err
	}
	return row, next, nil
}

// HistoryEnds implements config.Queries.
func (q Queries) HistoryEnds(ctx context.Context, key config.Key) ([]config.HistoryEnds, error) {
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return nil, err
	}
	var list []config.HistoryEnds
	err = db.Transaction(func(tx *gorm.DB) error {
		add := func(oldest *sizedRow) error {
			newest, err := rangeOfVariant(tx, key, TextOf(oldest.Row.GrayName)).rows(described, newestRow, 1)
			if len(newest) > 0 {
				list = append(list, config.HistoryEnds{Oldest: config.Revision{History: *oldest.Row.History(), Size: oldest.size()}, Newest: *newest[0].Row.History()})
			}
			return err
		}
		formal, err := rangeOfVariant(tx, key, "").rows(sized, oldestRow, 1)
		if len(formal) > 0 {
			err = add(&formal[0])
		}
		for name := ""; err == nil; {
			var next []sizedRow
			// SQLite seeks by the first of two lower bounds.
			err = byCanary.of(tx, key).Where("gray_name > ? AND gray_name > ''", name).
				Select(withInstant(tx, sized)).Order("gray_name, nid").Limit(1).Find(&next).Error
			if err != nil || len(next) == 0 {
				break
			}
			name = TextOf(next[0].Row.GrayName)
			err = add(&next[0])
		}
		return err
	})
	slices.SortFunc(list, func(a, b config.HistoryEnds) int { return cmp.Compare(b.Newest.NID, a.Newest.NID) })
	return list, done(err)
}

// first returns the first result of the query, nil if there is none.
func first(find *gorm.DB) (*config.History, error) {
	var rows []HistoryRow
	if err := find.Limit(1).Find(&rows).Error; err != nil || len(rows) == 0 {
		return nil, err
	}
	return rows[0].History(), nil
}

// HistoryOf implements config.Queries.
func (q Queries) HistoryOf(ctx context.Context, key config.Key, revision uint64) ([]*config.History, error) {
	if revision == 0 || revision > math.MaxInt64 {
		return nil, nil
	}
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return nil, err
	}
	var list []*config.History
	err = db.Transaction(func(tx *gorm.DB) error {
		find := func() *gorm.DB { return byRevision.of(tx, key) }
		one := find().Where("revision = ?", revision)
		if nid, _ := config.HistoryRowID(revision); nid != 0 {
			one = ofKey(tx, key, TenantsOf(key.Namespace)...).Where("nid = ?", nid)
		}
		row, err := first(one.Order("nid"))
		if err != nil || row == nil {
			return err
		}
		if row.Revision == 0 {
			list = []*config.History{row}
			return nil
		}
		var rows []HistoryRow
		if err := find().Where("revision = ?", row.Revision).Order("nid").Limit(oneChange).Find(&rows).Error; err != nil {
			return err
		}
		for i := range rows {
			if h := rows[i].History(); sameChange(h, row) {
				list = append(list, h)
			}
		}
		return nil
	})
	return list, done(err)
}

// sameChange reports whether two rows of one configuration with the same revision belong to the same change.
// An imported row can have the same revision as another change.
func sameChange(a, b *config.History) bool {
	return a.ModifiedMs == b.ModifiedMs && a.SrcUser == b.SrcUser && a.SrcIP == b.SrcIP
}

// revisionsOf returns the revisions of the rows that have one.
func revisionsOf(list []*config.History) (revisions []int64) {
	for _, h := range list {
		if h.Revision != 0 {
			revisions = append(revisions, int64(h.Revision))
		}
	}
	return revisions
}

// markShared sets Shared on the given history rows if several changes of the key have their revision, which can
// happen after an import. Such a revision refers to the change that was stored first, so rows of the later changes
// are also marked Displaced.
func markShared(tx *gorm.DB, key config.Key, list ...*config.History) error {
	revisions := revisionsOf(list)
	if len(revisions) == 0 {
		return nil
	}
	var rows []HistoryRow
	columns := withInstant(tx, "nid, revision, gmt_modified, src_user, src_ip")
	err := byRevision.of(tx, key).Where("revision IN " + IDList(revisions)).Select(columns).Order("nid").Find(&rows).Error
	if err != nil {
		return err
	}
	all := make([]*config.History, len(rows))
	for i := range rows {
		all[i] = rows[i].History()
	}
	markSharedAmong(all, list)
	return nil
}

// markSharedAmong is like markShared if `all` has at least the key's rows with the revisions of `list`, oldest first.
func markSharedAmong(all, list []*config.History) {
	means, shared := make(map[uint64]*config.History), make(map[uint64]bool)
	for _, h := range all {
		if of := means[h.Revision]; of == nil {
			means[h.Revision] = h
		} else if h.Revision != 0 && !sameChange(of, h) {
			shared[h.Revision] = true
		}
	}
	for _, h := range list {
		h.Shared = shared[h.Revision]
		h.Displaced = h.Shared && !sameChange(means[h.Revision], h)
	}
}

// HistoryHas implements config.Queries.
func (q Queries) HistoryHas(ctx context.Context, key config.Key, revision uint64) (bool, error) {
	if revision > math.MaxInt64 {
		return false, nil
	}
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return false, err
	}
	var found []int64
	err = byRevision.of(db, key).Where("revision = ?", revision).Limit(1).Pluck("nid", &found).Error
	return len(found) > 0, done(err)
}

// HistoryLinks implements config.Queries.
func (q Queries) HistoryLinks(ctx context.Context, key config.Key, grayName string) ([]config.HistoryLink, error) {
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return nil, err
	}
	var rows []sizedRow
	err = ofVariant(byKey.of(db, key), grayName).Select("nid, revision, op_type, md5, ext_info, encrypted_data_key, octet_length(content) AS size").Order("nid").Find(&rows).Error
	links := make([]config.HistoryLink, len(rows))
	for i := range rows {
		h := rows[i].Row.History()
		links[i] = config.HistoryLink{NID: h.NID, Revision: h.Revision, NextRow: *nextRow(h, rows[i].size())}
	}
	return links, done(err)
}

// HistoryAfter implements config.Queries.
func (q Queries) HistoryAfter(ctx context.Context, nid int64, most int) ([]*config.History, error) {
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return nil, err
	}
	rows, err := Find(db.Where("nid > ?", max(nid, 0)).Order("nid").Limit(most), &HistoryTable, "content")
	for _, h := range rows {
		h.Key.Namespace = NamespaceOf(h.Key.Namespace)
	}
	return rows, done(err)
}

// HistoryBetween implements config.Queries.
func (q Queries) HistoryBetween(ctx context.Context, fromMs, untilMs int64, f func(*config.History)) error {
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return err
	}
	return done(db.Transaction(func(tx *gorm.DB) error {
		return byTime(tx, true).where("{time} <= ?", Millis(untilMs)).each(fromMs, f)
	}))
}

// Deleted implements config.Queries.
func (q Queries) Deleted(ctx context.Context, f config.DeletedFilter, pageNo, pageSize int) (config.Page[*config.History], error) {
	page := config.Page[*config.History]{Number: max(pageNo, 1), Size: max(pageSize, 0)}
	if err := checkPattern(f.Text); err != nil {
		return page, err
	}
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return page, err
	}
	err = db.Transaction(func(tx *gorm.DB) error {
		newest := func() *gorm.DB { return tx.Table("(?) AS d", deletedIDs(tx, f)) }
		var nids []int64
		if nids, page.Total, err = pageOf(newest, "nid", "nid DESC", page.Number, page.Size); err != nil || len(nids) == 0 {
			return err
		}
		page.Items, err = Find(tx.Where("nid IN "+IDList(nids)).Order("nid DESC"), &HistoryTable, "content")
		if err != nil {
			return err
		}
		for _, h := range page.Items {
			h.Key.Namespace = NamespaceOf(h.Key.Namespace)
		}
		return markAllShared(tx, page.Items)
	})
	return page, done(err)
}

// markAllShared is markShared for rows of many configurations. One query rules out nearly all of them.
func markAllShared(tx *gorm.DB, list []*config.History) error {
	revisions := revisionsOf(list)
	if len(revisions) == 0 {
		return nil
	}
	var repeated []int64
	err := byRevision.all(tx).Where("revision IN "+IDList(revisions)).Group("revision, data_id").Having("count(*) > 1").Pluck("revision", &repeated).Error
	if err != nil {
		return err
	}
	for _, h := range list {
		if !slices.Contains(repeated, int64(h.Revision)) {
			continue
		}
		if err := markShared(tx, h.Key, h); err != nil {
			return err
		}
	}
	return nil
}

// deletedIDs selects the nid of the latest deletion for each configuration that matches f and currently has no
// formal content.
func deletedIDs(tx *gorm.DB, f config.DeletedFilter) *gorm.DB {
	tenant, same := "h.tenant_id", SameName(tx, "c.tenant_id", "h.tenant_id")
	d := dialectOf(tx)
	table := d.indexed("h", byRemoval) // which has all columns that are needed
	if isExternal(tx) {
		table = "his_config_info h"
		tenant = "CASE h.tenant_id WHEN '' THEN '" + TenantNew + "' ELSE h.tenant_id END"
		same = "(" + same + " OR " + InDefault(tx, "c.tenant_id") + " AND " + InDefault(tx, "h.tenant_id") + ")"
	}
	same = SameName(tx, "c.data_id", "h.data_id") + " AND " + SameName(tx, "c.group_id", "h.group_id") + " AND " + same
	db := tx.Table(table).Select("max(h.nid) AS nid").
		Where(isRemoval).
		Where("NOT EXISTS (SELECT 1 FROM config_info c WHERE " + same + ")").
		Group(d.withCase(tenant) + ", " + d.withCase("h.group_id") + ", " + d.withCase("h.data_id"))
	if f.Namespace != "" {
		c := isOneOf(tx, "h.tenant_id", TenantsOf(f.Namespace))
		db = db.Where(c.sql, c.args...)
	}
	if f.Text != "" {
		piece := strings.ToLower(f.Text)
		db = db.Where(d.hasLower("?", "h.data_id", "h.group_id"), piece, piece)
	}
	return db
}
