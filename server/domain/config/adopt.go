package config

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
)

// Adopt imports rows from another server as one command, with their original times, authors and revisions. Pass
// each row as a change with only After set, or as a HistoryAdded. History rows are always appended, in the given
// order. A configuration, canary or quota row that already exists with different values is replaced only if
// `replace` is true. The results are in the order of the rows. Changes in the namespaces `unapproved` are emergencies.
//
// Call CheckRow for each row first, and keep the contents of one call within about 1 MiB.
func (s *Service) Adopt(ctx context.Context, by journal.Actor, rows []journal.Change, replace bool, unapproved ...string) ([]journal.Adopted, error) {
	return s.adopt(ctx, by, rows, &configpb.Adopt{Replace: replace, Unapproved: unapproved})
}

// Record is like Adopt, but new configurations and canaries also get a new revision and a history row.
func (s *Service) Record(ctx context.Context, by journal.Actor, rows []journal.Change, replace bool, unapproved ...string) ([]journal.Adopted, error) {
	return s.adopt(ctx, by, rows, &configpb.Adopt{Replace: replace, Record: true, Unapproved: unapproved})
}

func (s *Service) adopt(ctx context.Context, by journal.Actor, rows []journal.Change, m *configpb.Adopt) ([]journal.Adopted, error) {
	seal := s.sealer()
	m.Actor, m.AtMs = actorPB(by), clock.Millis(s.clock)
	for _, c := range rows {
		row := &configpb.Adopt_Row{}
		switch c := c.(type) {
		case EntryChange:
			row.Row = &configpb.Adopt_Row_Content{Content: formalPB(c.After)}
		case GrayChange:
			row.Row = &configpb.Adopt_Row_Content{Content: grayRowPB(c.After)}
		case CapacityChange:
			row.Row = &configpb.Adopt_Row_Limits{Limits: capacityPB(c.After)}
		case HistoryAdded:
			row.Row = &configpb.Adopt_Row_Past{Past: historyPB(c.Row)}
		}
		if err := seal.adopted(ctx, row); err != nil {
			return nil, err
		}
		m.Rows = append(m.Rows, row)
	}
	out, err := s.submit(ctx, KindAdopt, m)
	return out.Adopted, err
}

// OpenRow returns a row of another server with its content decrypted, and the MD5 derived from it. It returns a fault
// if the row is encrypted with a key that this server doesn't know.
func (s *Service) OpenRow(c journal.Change) (journal.Change, error) {
	var err error
	switch c := c.(type) {
	case EntryChange:
		e := *c.After
		e.EncryptedDataKey, e.Content, err = s.unsealed(e.EncryptedDataKey, e.Content)
		e.MD5 = MD5(e.Content)
		return EntryChange{After: &e}, err
	case GrayChange:
		g := *c.After
		g.EncryptedDataKey, g.Content, err = s.unsealed(g.EncryptedDataKey, g.Content)
		g.MD5 = MD5(g.Content)
		return GrayChange{After: &g}, err
	case HistoryAdded:
		h := *c.Row
		h.EncryptedDataKey, h.Content, err = s.unsealed(h.EncryptedDataKey, h.Content)
		h.MD5 = MD5(h.Content)
		return HistoryAdded{Row: &h, Whole: c.Whole}, err
	}
	return c, nil
}

// unsealed removes the server's at-rest encryption from a content. Client-side encryption stays in place.
func (s *Service) unsealed(column string, content []byte) (clientKey string, clear []byte, err error) {
	name, clientKey := secret.Split(column)
	if name != "" && secret.LooksSealed(content) { // another program may have replaced it with plaintext
		content, err = s.state.keys.Open(name, content)
	}
	return clientKey, content, err
}

// maxStoredName is the width of the widest column for names in any version of Nacos' tables.
const maxStoredName = 256

// CheckRow returns a fault if a row of another server can't be stored. It accepts names and contents that can't be
// published, because other programs write them to a shared database, and its backups must be restorable.
func (s *Service) CheckRow(c journal.Change) error {
	content, key, revision := []byte(nil), Key{}, uint64(0)
	grayName := ""
	switch c := c.(type) {
	case EntryChange:
		content, key, revision = c.After.Content, c.After.Key, c.After.Revision
	case GrayChange:
		content, key, revision = c.After.Content, c.After.Key, c.After.Revision
		grayName = c.After.Name
	case HistoryAdded:
		content, key, revision = c.Row.Content, c.Row.Key, c.Row.Revision
	default:
		return nil
	}
	for _, name := range []string{key.Namespace, key.Group, key.DataID, grayName} {
		if n := utf8.RuneCountInString(name); n > maxStoredName {
			return fault.New(fault.Invalid, "the name %.40q has %d characters, at most %d are allowed", name, n, maxStoredName).WithCode(CodeName)
		}
	}
	most := max(s.opts.MaxContent, defaultMaxContent) // a lowered limit applies only to new contents
	switch {
	case key.Namespace == "":
		return fault.New(fault.Invalid, "the namespace is missing").WithCode(CodeName)
	case revision >= maxRevision:
		return fault.New(fault.Invalid, "the revision is %d, must be below %d", revision, uint64(maxRevision))
	case len(content) > most:
		return fault.New(fault.Limited, "the content has %d bytes, at most %d are allowed (setting max-config-size)", len(content), most).WithCode(CodeTooLarge)
	}
	return nil
}

// Limits returns the quota row of a namespace, or of a group if namespace is empty; nil if there is none.
func (s *Service) Limits(namespace, group string) *Capacity {
	return s.state.Capacity(namespace, group)
}

func formalPB(e *Entry) *configpb.Adopt_Content {
	a := e.Attributes
	a.Type = cmp.Or(a.Type, TypeText)
	return &configpb.Adopt_Content{
		CreatedMs: e.CreatedMs, Revision: e.Revision,
		Publish: &configpb.Publish{
			Key: keyPB(e.Key), Content: e.Content, Md5: e.MD5, Actor: actorPB(journal.Actor{User: e.SrcUser, IP: e.SrcIP}), AtMs: e.ModifiedMs, Attributes: a.pb(0),
		},
	}
}

func grayRowPB(g *Gray) *configpb.Adopt_Content {
	return &configpb.Adopt_Content{
		CreatedMs: g.CreatedMs, Revision: g.Revision,
		Publish: &configpb.Publish{
			Key: keyPB(g.Key), Content: g.Content, Md5: g.MD5, Actor: actorPB(journal.Actor{User: g.SrcUser, IP: g.SrcIP}), AtMs: g.ModifiedMs,
			Attributes: &configpb.Attributes{AppName: &g.AppName, EncryptedDataKey: g.EncryptedDataKey},
			Gray:       &configpb.Gray{Name: g.Name, Type: g.Rule.Type, Version: g.Rule.Version, Expr: g.Rule.Expr, Priority: g.Rule.Priority},
		},
	}
}

func capacityPB(c *Capacity) *configpb.Adopt_Limits {
	m := &configpb.SetCapacity{Quota: &c.Quota, MaxSize: &c.MaxSize, MaxAggrCount: &c.MaxAggrCount, MaxAggrSize: &c.MaxAggrSize, AtMs: c.ModifiedMs}
	if m.Of = (&configpb.SetCapacity_Group{Group: c.Group}); c.Namespace != "" {
		m.Of = &configpb.SetCapacity_Namespace{Namespace: c.Namespace}
	}
	return &configpb.Adopt_Limits{Set: m, CreatedMs: c.CreatedMs}
}

// ImportMark ends the ext_info of imported history rows. It is white space, so that Nacos can still read the column.
const ImportMark = "\t"

// IsImported reports whether the row records a change that was made on another server.
func (h *History) IsImported() bool { return strings.HasSuffix(h.ExtInfo, ImportMark) }

// Info returns ExtInfo as APIs and backups show it, without the mark of an import or a scan.
func (h *History) Info() string {
	return strings.TrimSuffix(strings.TrimSuffix(h.ExtInfo, h.scanMark()), ImportMark)
}

func historyPB(h *History) *configpb.Adopt_Past {
	return &configpb.Adopt_Past{
		Key: keyPB(h.Key), Revision: h.Revision, Content: h.Content, Md5: h.MD5, AppName: h.AppName, EncryptedDataKey: h.EncryptedDataKey,
		Actor: actorPB(journal.Actor{User: h.SrcUser, IP: h.SrcIP}), Op: h.Op, PublishType: h.PublishType, GrayName: h.GrayName, ExtInfo: h.Info() + ImportMark,
		CreatedMs: h.CreatedMs, ModifiedMs: h.ModifiedMs, Held: h.ConfigID != 0,
	}
}

func (t *Touched) adopt(m *configpb.Adopt) {
	for _, r := range m.Rows {
		switch {
		case r.GetContent() != nil:
			t.Keys = append(t.Keys, keyOf(r.GetContent().GetPublish().GetKey()))
		case r.GetPast() != nil:
			t.Keys = append(t.Keys, keyOf(r.GetPast().GetKey()))
		case r.GetLimits() != nil:
			t.Capacities = append(t.Capacities, Capacity{Namespace: r.GetLimits().GetSet().GetNamespace(), Group: r.GetLimits().GetSet().GetGroup()})
		}
	}
}

// adoptReason is the reason of imported rows that skip an approval.
const adoptReason = "imported from a backup"

func (d *decision) adopt(m *configpb.Adopt) (out Outcome) {
	for _, r := range m.Rows {
		by := changeInfo{m.Actor, m.AtMs, Note{Kind: NoteImport}}
		if slices.Contains(m.Unapproved, r.GetContent().GetPublish().GetKey().GetNamespace()) {
			by.note.Emergency, by.note.Comment = true, adoptReason
		}
		became := journal.AdoptedNew
		switch {
		case r.GetContent().GetPublish().GetGray() != nil:
			became = d.adoptGray(r.GetContent(), m, by)
		case r.GetContent() != nil:
			became = d.adoptEntry(r.GetContent(), m, by)
		case r.GetLimits() != nil:
			became = d.adoptCapacity(r.GetLimits(), m.Replace)
		case r.GetPast() != nil:
			d.adoptHistory(r.GetPast())
		}
		out.Adopted = append(out.Adopted, became)
	}
	return out
}

// importedRevision returns the revision for an imported row that had revision r on the other server: r
// itself, or a new revision if r is 0 or `renew` is set. In both cases, later changes get higher revisions.
func (d *decision) importedRevision(r uint64, renew bool) uint64 {
	if d.raiseRevision(r); r == 0 || renew {
		return d.newRevision()
	}
	return r
}

// raiseRevision makes later changes get revisions above r. If an imported row replaces an existing one, call
// raiseRevision with the imported revision before newRevision, because the imported history has revisions up
// to that one.
func (d *decision) raiseRevision(r uint64) {
	if r > d.Revision() {
		d.revision.Store(r)
	}
}

func (d *decision) adoptEntry(c *configpb.Adopt_Content, m *configpb.Adopt, by changeInfo) journal.Adopted {
	e := d.openEntry(entryOf(c.Publish, nil))
	e.CreatedMs = c.CreatedMs
	it := d.Get(e.Key)
	before := (*Entry)(nil)
	if it != nil {
		before = it.Formal
	}
	became := journal.DecideAdoption(before != nil, before != nil && before.equivalent(e), m.Replace)
	switch became {
	case journal.AdoptedNew:
		e.ID, e.Revision = d.newID(), d.importedRevision(c.Revision, m.Record)
	case journal.AdoptedReplaced:
		d.raiseRevision(c.Revision)
		e.ID, e.Revision, e.Key = before.ID, d.newRevision(), before.Key
	default:
		return became
	}
	after := &Item{Formal: e}
	if it != nil {
		after.Grays = it.Grays
	}
	d.set(e.Key, after)
	if before != nil || m.Record {
		d.changeEntry(before, e, by)
		return became
	}
	d.changes = append(d.changes, EntryChange{After: e})
	d.reportUnrecorded()
	return became
}

func (d *decision) adoptGray(c *configpb.Adopt_Content, m *configpb.Adopt, by changeInfo) journal.Adopted {
	p := c.Publish
	k := keyOf(p.Key)
	it := d.Get(k)
	before := it.Gray(p.Gray.Name)
	g := &Gray{
		Key: k, Name: p.Gray.Name, Rule: canary.Rule{Type: p.Gray.Type, Version: p.Gray.Version, Expr: p.Gray.Expr, Priority: p.Gray.Priority},
		Content: p.Content, MD5: p.Md5, AppName: p.Attributes.GetAppName(), EncryptedDataKey: p.Attributes.GetEncryptedDataKey(),
		SrcUser: p.Actor.GetUser(), SrcIP: p.Actor.GetIp(), CreatedMs: c.CreatedMs, ModifiedMs: p.AtMs,
	}
	g = d.openGray(g)
	became := journal.DecideAdoption(before != nil, before != nil && before.equivalent(g), m.Replace)
	switch became {
	case journal.AdoptedNew:
		g.ID, g.Revision = d.newID(), d.importedRevision(c.Revision, m.Record)
	case journal.AdoptedReplaced:
		d.raiseRevision(c.Revision)
		g.ID, g.Revision = before.ID, d.newRevision()
	default:
		return became
	}
	d.set(k, withGray(it, g))
	d.changes = append(d.changes, GrayChange{Before: before, After: g})
	switch {
	case before != nil:
		d.addHistory(before.history(OpUpdate, before.ID, by.note), by, g.Revision)
	case m.Record:
		d.addHistory(g.history(OpInsert, 0, by.note), by, g.Revision)
	default:
		d.reportUnrecorded()
	}
	return became
}

func (d *decision) adoptCapacity(l *configpb.Adopt_Limits, replace bool) journal.Adopted {
	m := l.Set
	c := Capacity{
		Namespace: m.GetNamespace(), Group: m.GetGroup(), Quota: m.GetQuota(), MaxSize: m.GetMaxSize(), MaxAggrCount: m.GetMaxAggrCount(),
		MaxAggrSize: m.GetMaxAggrSize(), CreatedMs: l.CreatedMs, ModifiedMs: m.GetAtMs(),
	}
	before := d.Capacity(c.Namespace, c.Group)
	became := journal.DecideAdoption(before != nil, before != nil && before.equivalent(&c), replace)
	switch became {
	case journal.AdoptedNew:
		c.ID = d.newID()
	case journal.AdoptedReplaced:
		c.ID = before.ID
	default:
		return became
	}
	d.LoadCapacity(&c)
	d.changes = append(d.changes, CapacityChange{Before: before, After: &c})
	d.newRevision()
	return became
}

// adoptHistory adds an imported history row. Its ConfigID refers to a row of the source server, so
// adoptHistory replaces it with the ID of the same configuration or canary on this server, or with 0 if there
// is none.
func (d *decision) adoptHistory(p *configpb.Adopt_Past) {
	h := pastHistory(p)
	if h.deletesSecret() {
		d.deleted.add(h.Key)
	}
	if it := d.Get(h.Key); p.Held && it != nil {
		if g := it.Gray(h.GrayName); g != nil {
			h.ConfigID = g.ID
		} else if h.GrayName == "" && it.Formal != nil {
			h.ConfigID = it.Formal.ID
		}
	}
	d.raiseRevision(h.Revision)
	if !d.databaseIDs {
		h.NID = d.nextHistory
		d.nextHistory++
	}
	d.changes = append(d.changes, HistoryAdded{Row: h, Whole: true})
}

// pastHistory is the inverse of historyPB, but doesn't set the row's IDs.
func pastHistory(p *configpb.Adopt_Past) *History {
	return &History{
		Key: keyOf(p.GetKey()), Revision: p.GetRevision(), Content: p.GetContent(), MD5: p.GetMd5(), AppName: p.GetAppName(), EncryptedDataKey: p.GetEncryptedDataKey(),
		SrcUser: p.GetActor().GetUser(), SrcIP: p.GetActor().GetIp(), Op: p.GetOp(), PublishType: p.GetPublishType(), GrayName: p.GetGrayName(), ExtInfo: p.GetExtInfo(),
		CreatedMs: p.GetCreatedMs(), ModifiedMs: p.GetModifiedMs(),
	}
}

// sameSecond reports whether two times in ms are in the same second. Every database supports this precision.
func sameSecond(a, b int64) bool { return a/1000 == b/1000 }

// equivalent reports whether o has the same content, attributes, author and times. IDs and revisions are
// ignored.
func (e *Entry) equivalent(o *Entry) bool {
	return e.MD5 == o.MD5 && e.Attributes.Equal(&o.Attributes) && e.SrcUser == o.SrcUser && e.SrcIP == o.SrcIP &&
		sameSecond(e.CreatedMs, o.CreatedMs) && sameSecond(e.ModifiedMs, o.ModifiedMs)
}

func (g *Gray) equivalent(o *Gray) bool {
	return g.MD5 == o.MD5 && g.Rule == o.Rule && g.AppName == o.AppName && g.EncryptedDataKey == o.EncryptedDataKey &&
		g.SrcUser == o.SrcUser && g.SrcIP == o.SrcIP && sameSecond(g.CreatedMs, o.CreatedMs) && sameSecond(g.ModifiedMs, o.ModifiedMs)
}

func (c *Capacity) equivalent(o *Capacity) bool {
	return c.Quota == o.Quota && c.MaxSize == o.MaxSize && c.MaxAggrCount == o.MaxAggrCount && c.MaxAggrSize == o.MaxAggrSize &&
		sameSecond(c.CreatedMs, o.CreatedMs) && sameSecond(c.ModifiedMs, o.ModifiedMs)
}
