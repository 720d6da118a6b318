package sqldb

// Other programs change rows of configurations without giving them a revision. This file compares the rows that a
// transaction has loaded with the node's memory, and turns the differences into ordinary changes.

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage"
)

// contentRow is what the rows of config_info and config_info_gray have in common. It points into an Entry or a Gray.
type contentRow struct {
	table                  string
	id                     int64
	content                []byte
	md5, dataKey, user, ip *string
	modifiedMs             *int64
	revision               *uint64
}

func entryRow(e *config.Entry) *contentRow {
	if e == nil {
		return nil
	}
	return &contentRow{storage.ConfigTable.Name, e.ID, e.Content, &e.MD5, &e.EncryptedDataKey, &e.SrcUser, &e.SrcIP, &e.ModifiedMs, &e.Revision}
}

func grayRow(g *config.Gray) *contentRow {
	if g == nil {
		return nil
	}
	return &contentRow{storage.GrayTable.Name, g.ID, g.Content, &g.MD5, &g.EncryptedDataKey, &g.SrcUser, &g.SrcIP, &g.ModifiedMs, &g.Revision}
}

// derive sets the MD5 from the content, and removes the name of our data key if the content isn't encrypted. It reports
// whether the row had other values. Only a state with the key can derive the MD5 of an encrypted content.
func (r *contentRow) derive() (stale bool) {
	if secret.IsSealed(*r.dataKey) {
		if secret.LooksSealed(r.content) {
			return false
		}
		_, *r.dataKey = secret.Split(*r.dataKey)
		stale = true
	}
	stored := *r.md5
	*r.md5 = config.MD5(r.content)
	return stale || stored != *r.md5
}

// sum returns the checksum of the content, as the database computes it.
func (r *contentRow) sum(d dialect) string { return d.sumOf(&config.Entry{Content: r.content}) }

// correction returns the statement that stores the derived columns. Some schemas would update gmt_modified by themselves.
func (r *contentRow) correction(d dialect) (string, []any) {
	return "UPDATE " + r.table + " SET md5 = ?, encrypted_data_key = ?, gmt_modified = gmt_modified WHERE id = ? AND " + d.contentSum() + " = ?",
		[]any{*r.md5, *r.dataKey, r.id, r.sum(d)}
}

// rowAuthor is a row, under any name, with the author of its last change.
type rowAuthor struct {
	table, user string
	id          int64
}

func (r *contentRow) author() rowAuthor { return rowAuthor{r.table, *r.user, r.id} }

// authorsOf returns the rows that memory has for some configurations.
func authorsOf(have Held, keys map[config.Key]struct{}) map[rowAuthor]bool {
	authors := make(map[rowAuthor]bool)
	for k := range keys {
		item := cmp.Or(have.Config(k), &config.Item{})
		if item.Formal != nil {
			authors[entryRow(item.Formal).author()] = true
		}
		for _, g := range item.Grays {
			authors[grayRow(g).author()] = true
		}
	}
	return authors
}

// rowPair is a configuration or a canary in memory (`was`) and in the database (`is`), in the stored form. One may be nil.
type rowPair struct {
	key     grayKey
	logKey  storage.LogKey
	was, is *contentRow
	change  interface {
		journal.Change
		ExternalHistory() *config.History
	}
	// edited means that existence, content, attributes or rule differ.
	edited bool
}

// rewritten reports whether the id, time or author of a row that exists on both sides differ.
func (p *rowPair) rewritten() bool {
	sameAuthor := *p.was.user == *p.is.user && *p.was.ip == *p.is.ip
	return !sameAuthor || p.was.id != p.is.id || *p.was.modifiedMs != *p.is.modifiedMs
}

// pairsOf pairs the rows of a configuration and its canaries.
func pairsOf(k config.Key, was, is *config.Item) (pairs []rowPair) {
	was = cmp.Or(was, &config.Item{})
	is = cmp.Or(is, &config.Item{})
	if a, b := was.Formal.Stored(), is.Formal; a != nil || b != nil {
		pairs = append(pairs, rowPair{
			key: grayKey{Key: k}, logKey: storage.ConfigTable.Log(cmp.Or(a, b)), was: entryRow(a), is: entryRow(b),
			change: config.EntryChange{Before: a, After: b}, edited: a == nil || b == nil || !sameEntry(a, b),
		})
	}
	add := func(a, b *config.Gray) {
		g := cmp.Or(a, b)
		pairs = append(pairs, rowPair{
			key: grayKey{k, g.Name}, logKey: storage.GrayTable.Log(g), was: grayRow(a), is: grayRow(b),
			change: config.GrayChange{Before: a, After: b}, edited: a == nil || b == nil || !sameGray(a, b),
		})
	}
	for _, g := range is.Grays {
		add(was.Gray(g.Name).Stored(), g)
	}
	for _, g := range was.Grays {
		if is.Gray(g.Name) == nil {
			add(g.Stored(), nil)
		}
	}
	return pairs
}

func sameEntry(a, b *config.Entry) bool {
	return bytes.Equal(a.Content, b.Content) && a.Differ(&b.Attributes)&^config.FieldTags == 0 && sameTexts(a.Tags, b.Tags)
}

func sameGray(a, b *config.Gray) bool {
	sameAttributes := a.AppName == b.AppName && a.EncryptedDataKey == b.EncryptedDataKey
	return sameAttributes && a.Rule == b.Rule && bytes.Equal(a.Content, b.Content)
}

// recordBeforeWrite records the external changes of the rows that a group touches, so that its conditions see them.
// It costs no statement if there are none.
func (t *transaction) recordBeforeWrite(have Held) error {
	if have.Config == nil || len(t.configs.keys) == 0 {
		return nil
	}
	since := have.Revision()
	differs := func(p rowPair) bool {
		if p.is != nil && *p.is.revision > since && since < t.counted {
			return false // another node wrote it, so conditions that were based on memory fail anyway
		}
		return p.edited || t.configs.stale[p.logKey] || *p.was.md5 != *p.is.md5
	}
	var keys []config.Key
	for _, k := range sortedKeys(t.configs.keys) {
		if slices.ContainsFunc(pairsOf(k, have.Config(k), t.configs.Get(k)), differs) {
			keys = append(keys, k)
		}
	}
	if len(keys) == 0 {
		return nil
	}
	err := t.recordExternal(have, since, keys)
	if errors.Is(err, ErrTrimmed) {
		return fault.Wrap(fault.Unavailable, err, "this node must reload the database first; nothing was written, try again later")
	}
	return err
}

// recordExternal records the external changes of loaded configurations. Memory must have reached the revision `since`.
// A read-only transaction only finds out whether there are any.
func (t *transaction) recordExternal(have Held, since uint64, keys []config.Key) error {
	logged, err := t.changedSince(since)
	if err != nil {
		return err
	}
	unseen, err := t.unseenHistory(keys)
	if err != nil {
		return err
	}
	for _, k := range keys {
		pairs := pairsOf(k, have.Config(k), t.configs.Get(k))
		for _, p := range append(pairs, vanishedPairs(k, pairs, unseen)...) {
			_, late := logged[p.logKey]
			othersKnowMore := have.IsNew && !p.edited && len(p.explainedBy(unseen[p.key])) == 0
			if late || othersKnowMore || t.postpones(&p, unseen[p.key]) {
				delete(unseen, p.key) // left for the next scan
			} else if err := t.recordPair(&p, unseen[p.key]); err != nil {
				return err
			}
		}
	}
	return t.markSeen(unseen)
}

// vanishedPairs returns a pair without rows for each variant of k that only the history knows: another program has deleted
// it while no node was running, or has created and deleted it between two scans.
func vanishedPairs(k config.Key, known []rowPair, unseen map[grayKey][]unseenRow) (pairs []rowPair) {
	for key, rows := range unseen {
		if key.Key != k || slices.ContainsFunc(known, func(p rowPair) bool { return p.key == key }) {
			continue
		}
		entry, gray := &config.Entry{Key: k}, &config.Gray{Key: k, Name: key.name}
		p := rowPair{key: key, logKey: storage.ConfigTable.Log(entry), change: config.EntryChange{Before: entry}}
		if key.name != "" {
			p.logKey, p.change = storage.GrayTable.Log(gray), config.GrayChange{Before: gray}
		}
		if len(p.explainedBy(rows)) > 0 {
			pairs = append(pairs, p)
		}
	}
	return pairs
}

// explainedBy returns the history rows of the changes that led to the pair's row in the database, oldest first. It returns
// none if the last one doesn't match the result.
func (p *rowPair) explainedBy(unseen []unseenRow) []unseenRow {
	rows := slices.DeleteFunc(slices.Clone(unseen), func(h unseenRow) bool { return h.Superseded })
	if len(rows) == 0 || rows[len(rows)-1].isDeletion() != (p.is == nil) {
		return nil
	}
	return rows
}

// postpones reports whether a row is missing without a deletion in the history, and must be left to a later scan.
func (t *transaction) postpones(p *rowPair, unseen []unseenRow) bool {
	isDeletion := func(h unseenRow) bool { return h.isDeletion() && !h.Superseded }
	return p.is == nil && !slices.ContainsFunc(unseen, isDeletion) && t.deletions.postpone(p.logKey, p.key.Key)
}

// recordPair gives each change that another program has recorded a revision. If these don't account for the changed row,
// it adds a change of its own. The row gets the last revision.
func (t *transaction) recordPair(p *rowPair, unseen []unseenRow) error {
	if !p.edited && p.is != nil {
		// Memory has a change already if it was made before the node started. Only its traces show it.
		hasTraces := t.configs.stale[p.logKey] || slices.ContainsFunc(unseen, func(h unseenRow) bool { return !h.Superseded })
		if *p.is.md5 != *p.was.md5 { // an encrypted content
			*p.is.md5 = *p.was.md5
			statement, args := p.is.correction(t.db.dialect)
			if err := t.repair(statement, args...); err != nil {
				return err
			}
		}
		if !hasTraces && !p.rewritten() {
			return nil
		}
	}
	t.external++
	t.changes = append(t.changes, p.change)
	if t.reads {
		return nil
	}
	theirs := p.explainedBy(unseen)
	if err := t.giveRevisions(theirs); err != nil {
		return err
	}
	switch isRecorded := len(theirs) > 0 && (!p.edited || p.isRecordedBy(t.db.dialect, unseen)); {
	case isRecorded:
	case p.edited:
		t.revision++
		if err := t.addExternalHistory(p); err != nil {
			return err
		}
	default: // the replaced content is unknown, or the same
		t.revision++
	}
	if p.is == nil {
		return nil
	}
	*p.is.revision = t.revision
	return t.exec("UPDATE "+p.is.table+" SET revision = ?, md5 = ?, encrypted_data_key = ?, gmt_modified = gmt_modified WHERE id = ?",
		t.revision, *p.is.md5, *p.is.dataKey, p.is.id)
}

// isRecordedBy reports whether one of the history rows has the version that the change replaced, or records the insert.
func (p *rowPair) isRecordedBy(d dialect, unseen []unseenRow) bool {
	return slices.ContainsFunc(unseen, func(h unseenRow) bool {
		if p.was == nil {
			return h.OpType == config.OpInsert
		}
		return h.OpType != config.OpInsert && h.ContentSum == p.was.sum(d)
	})
}

func (t *transaction) addExternalHistory(p *rowPair) error {
	h := p.change.ExternalHistory()
	h.Revision = t.revision
	h.CreatedMs = seconds(t.db.opts.Clock.Now().UnixMilli())
	h.ModifiedMs = h.CreatedMs
	h.SrcUser = config.ExternalUser
	switch {
	case p.is == nil, *p.is.user == storage.Copier:
	case p.was == nil && !t.authors[p.is.author()], p.was != nil && *p.is.user != *p.was.user:
		h.SrcUser = cmp.Or(*p.is.user, h.SrcUser)
		h.SrcIP = *p.is.ip
	default: // the row still names the author of the previous change
		*p.is.user, *p.is.ip = h.SrcUser, ""
		*p.is.modifiedMs = max(*p.is.modifiedMs, h.ModifiedMs)
		err := t.exec("UPDATE "+p.is.table+" SET src_user = ?, src_ip = '', gmt_modified = ? WHERE id = ?", h.SrcUser, time.UnixMilli(*p.is.modifiedMs), p.is.id)
		if err != nil {
			return err
		}
	}
	err := t.db.dialect.survive(t, func() error {
		return insertRows(t, &storage.HistoryTable, []*config.History{t.configs.historyRow(h)}, nil)
	})
	if causeOf(err) == causeData { // clients must get the change nevertheless
		t.db.opts.Log.Warn("external change does not fit into the history", "config", h.Key.String(), "error", err)
		return nil
	}
	t.changes = append(t.changes, config.HistoryAdded{Row: h})
	return err
}

// repair executes a statement that changes nothing in memory. A read-only transaction only notes that it is needed.
func (t *transaction) repair(statement string, args ...any) error {
	t.repaired = true
	if t.reads {
		return nil
	}
	return t.exec(statement, args...)
}
