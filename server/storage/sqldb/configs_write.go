package sqldb

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage"
)

// configWriter collects configuration changes and writes them in bulk. If a row changes several times, only its
// last state is written. A row that is created and deleted in the same group is still inserted first, because its
// database-assigned id is needed for the history, the outcome and the next row with that key.
type configWriter struct {
	entries    map[config.Key]*slot[config.Entry]
	variants   map[grayKey]*slot[config.Gray]
	entryOrder []config.Key
	grayOrder  []grayKey
	steps      []storage.HistoryStep
	capacities []*config.Capacity
	// outcome maps the revision of a change to the row id that its outcome reports. The id is set when the
	// row is inserted.
	outcome map[uint64]*int64
}

// slot is one row with its pending changes.
type slot[T any] struct {
	rowSlot
	after *T
	tags  []string // of a configuration, as stored in the database
	dirty bool
}

type rowSlot struct {
	rows []rowRef // as stored in the database; empty until the row is inserted
	gone []rowRef // to be deleted
	ids  []*int64 // set to the row's id after the insert
	last int64    // id of the row removed last
}

func newConfigWriter() configWriter {
	return configWriter{entries: make(map[config.Key]*slot[config.Entry]), variants: make(map[grayKey]*slot[config.Gray]), outcome: make(map[uint64]*int64)}
}

// add implements part. It collects the change. If the change deletes a row that is not inserted yet, add
// first writes all changes collected so far.
func (p *configPart) add(c journal.Change) (bool, error) {
	switch c := c.(type) {
	case config.EntryChange:
		return true, p.addEntry(c)
	case config.GrayChange:
		return true, p.addGray(c)
	case config.HistoryAdded:
		p.addHistory(c.Row, c.Whole)
	case config.HistorySealed:
		p.steps = append(p.steps, storage.HistoryStep{Sealed: c.Row})
	case config.HistoryTrimmed:
		p.steps = append(p.steps, storage.HistoryStep{Trim: &c})
	case config.CapacityChange:
		c.After.CreatedMs, c.After.ModifiedMs = seconds(c.After.CreatedMs), seconds(c.After.ModifiedMs)
		p.capacities = append(p.capacities, c.After)
	default:
		return false, nil
	}
	return true, nil
}

// seconds truncates a time in ms to the precision of Nacos' datetime columns. Without this, nodes that read
// the row from the database would have another time than this node.
func seconds(ms int64) int64 { return ms - ms%1000 }

func (p *configPart) entrySlot(k config.Key) *slot[config.Entry] {
	s := p.entries[k]
	if s == nil {
		s = &slot[config.Entry]{rowSlot: rowSlot{rows: p.rows[k]}}
		p.entries[k] = s
		p.entryOrder = append(p.entryOrder, k)
	}
	return s
}

func (p *configPart) addEntry(c config.EntryChange) error {
	if c.After == nil {
		s := p.entrySlot(c.Before.Key)
		if len(s.rows) == 0 {
			if err := p.flush(p.t); err != nil {
				return err
			}
		}
		s.remove(c.Before.ID)
		s.after, s.tags, s.dirty = nil, nil, true
		return nil
	}
	s := p.entrySlot(c.After.Key)
	if s.after == nil && c.Before != nil {
		s.tags = c.Before.Tags
	}
	e := c.After
	e.CreatedMs, e.ModifiedMs = seconds(e.CreatedMs), seconds(e.ModifiedMs)
	s.after, s.dirty = e, true
	s.expect(&e.ID)
	p.outcome[e.Revision] = &e.ID
	return nil
}

func (p *configPart) addGray(c config.GrayChange) error {
	of := c.After
	if of == nil {
		of = c.Before
	}
	k := grayKey{of.Key, of.Name}
	s := p.variants[k]
	if s == nil {
		s = &slot[config.Gray]{rowSlot: rowSlot{rows: p.grayRows[k]}}
		p.variants[k] = s
		p.grayOrder = append(p.grayOrder, k)
	}
	if c.After == nil {
		if len(s.rows) == 0 {
			if err := p.flush(p.t); err != nil {
				return err
			}
		}
		s.remove(c.Before.ID)
		s.after, s.dirty = nil, true
		return nil
	}
	s.after, s.dirty = c.After, true
	s.expect(&c.After.ID)
	p.outcome[c.After.Revision] = &c.After.ID
	return nil
}

// expect sets *id to the row's id. If the row is not inserted yet, this is deferred until after the insert.
func (s *rowSlot) expect(id *int64) {
	if len(s.rows) == 0 {
		*id = 0
		s.ids = append(s.ids, id)
	} else {
		*id = s.rows[0].id
	}
}

func (s *rowSlot) remove(id int64) {
	s.gone = append(s.gone, s.rows...)
	s.last, s.rows = id, nil
}

func (s *rowSlot) inserted(r rowRef) {
	s.rows = append(s.rows, r)
	for _, id := range s.ids {
		*id = r.id
	}
	s.ids = nil
}

// addHistory collects a history row. Unless `whole` is set, the row belongs to the most recently added change and
// takes its configuration id from that change.
func (p *configPart) addHistory(h *config.History, whole bool) {
	h.CreatedMs, h.ModifiedMs = seconds(h.CreatedMs), seconds(h.ModifiedMs)
	p.steps = append(p.steps, storage.HistoryStep{Row: h})
	if whole {
		return
	}
	var s *rowSlot
	if h.PublishType == config.PublishGray {
		s = &p.variants[grayKey{h.Key, h.GrayName}].rowSlot
	} else {
		s = &p.entrySlot(h.Key).rowSlot
	}
	switch h.Op {
	case config.OpUpdate:
		s.expect(&h.ConfigID)
	case config.OpDelete:
		h.ConfigID = s.last
		if p.outcome[h.Revision] == nil { // a key's formal content is deleted before its canary releases
			id := s.last
			p.outcome[h.Revision] = &id
		}
	}
}

// fill sets the ids assigned by the database in an outcome and its items.
func (p *configPart) fill(o *config.Outcome) {
	if o.ID == 0 && o.Revision != 0 {
		switch id := p.outcome[o.Revision]; {
		case o.Capacity != nil:
			o.ID = o.Capacity.ID
		case id != nil && (o.Existed || o.MD5 != ""):
			o.ID = *id
		}
	}
	for i := range o.Items {
		p.fill(&o.Items[i])
	}
}

// flush implements the part interface.
func (p *configPart) flush(*transaction) error {
	for _, step := range []func() error{p.flushDeleted, p.flushEntries, p.flushGrays, p.flushHistory, p.flushCapacities} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

func (p *configPart) flushDeleted() error {
	var entries, grays []int64
	for _, k := range p.entryOrder {
		s := p.entries[k]
		entries, s.gone = appendIDs(entries, s.gone), nil
	}
	for _, k := range p.grayOrder {
		s := p.variants[k]
		grays, s.gone = appendIDs(grays, s.gone), nil
	}
	if err := p.deleteIDs(storage.TagTable.Name, entries); err != nil {
		return err
	}
	if err := p.deleteIDs(storage.ConfigTable.Name, entries); err != nil {
		return err
	}
	return p.deleteIDs(storage.GrayTable.Name, grays)
}

func appendIDs(ids []int64, rows []rowRef) []int64 {
	for _, r := range rows {
		ids = append(ids, r.id)
	}
	return ids
}

func (p *configPart) deleteIDs(table string, ids []int64) error {
	slices.Sort(ids)
	all := make([]any, len(ids))
	for i, id := range ids {
		all[i] = id
	}
	return p.t.deleteRows(table, "id", all)
}

// tenantOf returns the tenant_id that a new row of a namespace gets.
func (t *transaction) tenantOf(namespace string) string {
	if namespace == resource.DefaultNamespace {
		return t.tenant
	}
	return namespace
}

// copyRow sets id, tenant_id and src_user for an update of a key's i-th row. A key can have two rows (see
// storage.TenantOld), and an update gives both the same timestamp. If new rows use the Nacos 3 tenant_id, copyRow
// marks the second row as a copy, so that the first row is still preferred.
func (p *configPart) copyRow(i int, ref rowRef, id *int64, tenant, user *string) {
	*id, *tenant = ref.id, ref.tenant
	if i > 0 && p.t.tenant == storage.TenantNew {
		*user = storage.Copier
	}
}

// Columns that an update sets. A row keeps its key and tenant_id.
var (
	setConfig = &upsert{storage.ConfigTable.Key, changing(&storage.ConfigTable, "data_id", "group_id", "tenant_id")}
	setGray   = &upsert{storage.GrayTable.Key, changing(&storage.GrayTable, "data_id", "group_id", "tenant_id", "gray_name")}
)

func (p *configPart) flushEntries() error {
	var update, insert []*config.Entry
	var fresh []config.Key
	for _, k := range p.entryOrder {
		s := p.entries[k]
		if !s.dirty || s.after == nil {
			continue
		}
		for i, ref := range s.rows {
			row := *s.after
			p.copyRow(i, ref, &row.ID, &row.Key.Namespace, &row.SrcUser)
			update = append(update, &row)
		}
		if len(s.rows) == 0 {
			row := *s.after
			row.ID, row.Key.Namespace = 0, p.t.tenantOf(k.Namespace)
			insert, fresh = append(insert, &row), append(fresh, k)
		}
	}
	if err := insertRows(p.t, &storage.ConfigTable, update, setConfig); err != nil {
		return err
	}
	// No upsert here: if another program has inserted the same key meanwhile, this statement
	// must fail, because the commands were executed without that row.
	if err := insertRows(p.t, &storage.ConfigTable, insert, nil); err != nil {
		return err
	}
	if err := p.readEntryIDs(fresh); err != nil {
		return err
	}
	if err := p.flushTags(); err != nil {
		return err
	}
	for _, k := range p.entryOrder {
		p.entries[k].dirty = false
	}
	return nil
}

// idRow is the key and id of a row whose id the database assigned.
type idRow struct {
	ID       int64
	DataID   string
	GroupID  string
	TenantID string
	GrayName string
}

func (r *idRow) key() config.Key {
	return config.Key{Namespace: storage.NamespaceOf(r.TenantID), Group: r.GroupID, DataID: r.DataID}
}

// readEntryIDs reads the ids of rows just inserted. They can't be derived from the first id, because
// auto_increment_increment is a server setting.
func (p *configPart) readEntryIDs(keys []config.Key) error {
	slices.SortFunc(keys, byIndex)
	for part := range slices.Chunk(keys, keysAtOnce) {
		var rows []idRow
		if err := whereKeys(p.t.tx.Table(storage.ConfigTable.Name), part).Select("id, data_id, group_id, tenant_id").Find(&rows).Error; err != nil {
			return err
		}
		for _, r := range rows {
			if s := p.entries[r.key()]; s != nil {
				s.inserted(rowRef{r.ID, r.TenantID})
			}
		}
	}
	for _, k := range keys {
		if len(p.entries[k].rows) == 0 {
			return fmt.Errorf("inserted row of %s not found", k)
		}
	}
	return nil
}

// flushTags replaces the stored tags of configurations whose tags have changed.
func (p *configPart) flushTags() error {
	var stale []int64
	var rows []*storage.TagRow
	for _, k := range p.entryOrder {
		s := p.entries[k]
		copies := len(s.rows) > 1 // the tags of a second row may differ from those in memory
		if !s.dirty || s.after == nil || !copies && slices.Equal(s.tags, s.after.Tags) {
			continue
		}
		for _, ref := range s.rows {
			if len(s.tags) > 0 || copies {
				stale = append(stale, ref.id)
			}
			for i, tag := range s.after.Tags {
				if !slices.Contains(s.after.Tags[:i], tag) {
					rows = append(rows, &storage.TagRow{ID: ref.id, TagName: tag, DataID: k.DataID, GroupID: k.Group, TenantID: ref.tenant})
				}
			}
		}
		s.tags = s.after.Tags
	}
	if err := p.deleteIDs(storage.TagTable.Name, stale); err != nil {
		return err
	}
	return insertRows(p.t, &storage.TagTable, rows, nil)
}

func (p *configPart) flushGrays() error {
	var update, insert []*config.Gray
	var fresh []config.Key
	for _, k := range p.grayOrder {
		s := p.variants[k]
		if !s.dirty {
			continue
		}
		if err := p.t.pushOldCanary(k, s.after); err != nil {
			return err
		}
		if s.dirty = false; s.after == nil {
			continue
		}
		for i, ref := range s.rows {
			row := *s.after
			p.copyRow(i, ref, &row.ID, &row.Key.Namespace, &row.SrcUser)
			update = append(update, &row)
		}
		if len(s.rows) == 0 {
			row := *s.after
			row.ID, row.Key.Namespace = 0, p.t.tenantOf(k.Namespace)
			insert = append(insert, &row)
			if !slices.Contains(fresh, k.Key) {
				fresh = append(fresh, k.Key)
			}
		}
	}
	if err := insertRows(p.t, &storage.GrayTable, update, setGray); err != nil {
		return err
	}
	if err := insertRows(p.t, &storage.GrayTable, insert, nil); err != nil {
		return err
	}
	slices.SortFunc(fresh, byIndex)
	for part := range slices.Chunk(fresh, keysAtOnce) {
		var rows []idRow
		if err := whereKeys(p.t.tx.Table(storage.GrayTable.Name), part).Select("id, data_id, group_id, tenant_id, gray_name").Find(&rows).Error; err != nil {
			return err
		}
		for _, r := range rows {
			if s := p.variants[grayKey{r.key(), r.GrayName}]; s != nil && len(s.rows) == 0 {
				s.inserted(rowRef{r.ID, r.TenantID})
			}
		}
	}
	return nil
}

// flushHistory inserts rows and trims the table, in the order of the changes.
func (p *configPart) flushHistory() error {
	var rows []*config.History
	for _, step := range p.steps {
		if step.Row != nil {
			rows = append(rows, p.historyRow(step.Row))
			continue
		}
		if err := insertRows(p.t, &storage.HistoryTable, rows, nil); err != nil {
			return err
		}
		rows = nil
		if h := step.Sealed; h != nil {
			err := p.t.exec("UPDATE his_config_info SET content = ?, encrypted_data_key = ? WHERE nid = ?", h.Content, h.EncryptedDataKey, h.NID)
			if err != nil {
				return err
			}
			continue
		}
		if err := p.t.trimHistory(step.Trim); err != nil {
			return err
		}
	}
	p.steps = nil
	return insertRows(p.t, &storage.HistoryTable, rows, nil)
}

// historyRow returns the history row to insert. It has the same tenant_id as the configuration's row, because
// a Nacos server that shares the database finds deleted configurations by tenant_id.
func (p *configPart) historyRow(h *config.History) *config.History {
	row := *h
	row.NID, row.Key.Namespace = 0, p.t.tenantOf(h.Key.Namespace)
	refs := p.rows[h.Key]
	if h.PublishType == config.PublishGray {
		refs = p.grayRows[grayKey{h.Key, h.GrayName}]
	}
	for i, ref := range refs {
		if i == 0 || ref.tenant == p.t.tenant {
			row.Key.Namespace = ref.tenant
		}
	}
	return &row
}

func (p *configPart) flushCapacities() error {
	last := make(map[storage.LogKey]*config.Capacity)
	for _, c := range p.capacities {
		last[storage.TenantCapacityTable.Log(c)] = c
	}
	for _, c := range p.capacities {
		table := p.quotaTable(c)
		of := last[table.Log(c)]
		if c != of {
			continue
		}
		row := *c
		row.ID = 0 // 0 lets the database assign the id; an existing row is found by its name
		update := table.upsert()
		if table.found[table.Log(c)] == nil {
			update = nil // a new row must not replace one whose name the collation treats as equal
		}
		if err := insertRows(p.t, table.Table, []*config.Capacity{&row}, update); err != nil {
			return err
		}
		table.found[table.Log(c)] = c
		if column, name := table.id(c); c.ID == 0 {
			if err := p.t.tx.Raw("SELECT id FROM "+table.Name+" WHERE "+column+" = ?", name).Scan(&c.ID).Error; err != nil {
				return err
			}
		}
	}
	// Outcomes of earlier commands on the same row have their own copies, which need the id, too.
	for _, c := range p.capacities {
		if c.ID == 0 {
			c.ID = last[storage.TenantCapacityTable.Log(c)].ID
		}
	}
	p.capacities = nil
	return nil
}

// trimHistory deletes the rows that c covers, and stores c.Age and c.Expiry if they are set.
func (t *transaction) trimHistory(c *config.HistoryTrimmed) error {
	nids := c.NIDs
	if c.Limit > 0 {
		oldest, err := storage.OldestHistory(t.tx, c.BeforeMs, int(c.Limit))
		if err != nil {
			return err
		}
		nids = slices.Concat(nids, oldest)
	}
	if len(nids) > 0 {
		if err := t.tx.Exec("DELETE FROM his_config_info WHERE nid IN " + storage.IDList(nids)).Error; err != nil {
			return err
		}
	}
	var args []any
	add := func(name string, value *int64) error {
		args = append(args, name, strconv.FormatInt(*value, 10))
		return nil
	}
	if c.Age != nil {
		_ = storage.EachAge(c.Age, add)
	}
	if c.Expiry != nil {
		_ = storage.EachExpiry(c.Expiry, add)
	}
	if args == nil {
		return nil
	}
	return t.tx.Exec(t.db.setSecrets(len(args)/2), args...).Error
}
