package config

import (
	"strings"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
)

const firstKind journal.Kind = 100

// The command kinds of this package. Never reuse a number.
const (
	KindPublish     = firstKind + 0
	KindPublishMany = firstKind + 1
	KindRemove      = firstKind + 2
	KindRemoveMany  = firstKind + 3
	KindSetCapacity = firstKind + 4
	KindTrimHistory = firstKind + 5
	KindPromote     = firstKind + 6
	KindAdopt       = firstKind + 7
	KindChangeSet   = firstKind + 8
	KindSeal        = firstKind + 9
)

var messages = journal.Messages{
	KindPublish:     &configpb.Publish{},
	KindPublishMany: &configpb.PublishMany{},
	KindRemove:      &configpb.Remove{},
	KindRemoveMany:  &configpb.RemoveMany{},
	KindSetCapacity: &configpb.SetCapacity{},
	KindTrimHistory: &configpb.TrimHistory{},
	KindPromote:     &configpb.Promote{},
	KindAdopt:       &configpb.Adopt{},
	KindChangeSet:   &configpb.ChangeSet{},
	KindSeal:        &configpb.Seal{},
}

// Touched lists the rows and counts that State.Decide needs for a command.
type Touched struct {
	// Keys are the keys whose items are needed.
	Keys []Key
	// Capacities are the quota rows that are needed. If Quota is set, the command checks quotas, so State.Usage
	// must also be loaded, for these rows and for the whole cluster.
	Capacities []Capacity
	Quota      bool
}

// Touches returns what State.Decide needs for cmd. With MySQL, only these rows are loaded before cmd is
// executed.
func Touches(cmd journal.Command) (Touched, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return Touched{}, err
	}
	var t Touched
	switch m := m.(type) {
	case *configpb.Publish:
		t.publish(m.Key, m.Quota)
	case *configpb.PublishMany:
		for _, p := range m.Items {
			t.publish(p.Key, p.Quota)
		}
	case *configpb.Remove:
		t.Keys = append(t.Keys, keyOf(m.Key))
	case *configpb.RemoveMany:
		for _, r := range m.Items {
			t.Keys = append(t.Keys, keyOf(r.Key))
		}
	case *configpb.Promote:
		t.publish(m.Key, m.Quota)
	case *configpb.Adopt:
		t.adopt(m)
	case *configpb.ChangeSet:
		for _, i := range m.Items {
			if i.Publish != nil {
				t.publish(i.Publish.Key, i.Publish.Quota)
			} else if i.Promote != nil {
				t.publish(i.Promote.Key, i.Promote.Quota)
			} else {
				t.Keys = append(t.Keys, keyOf(i.Remove.GetKey()))
			}
		}
	case *configpb.Seal:
		for _, c := range m.Contents {
			t.Keys = append(t.Keys, keyOf(c.Key))
		}
	case *configpb.SetCapacity:
		t.Capacities = append(t.Capacities, Capacity{Namespace: m.GetNamespace(), Group: m.GetGroup()})
	}
	return t, nil
}

func (t *Touched) publish(key *configpb.Key, q *configpb.Quota) {
	k := keyOf(key)
	t.Keys = append(t.Keys, k)
	if q.GetCheck() {
		t.Quota = true
		c := capacityOf(k)
		t.Capacities = append(t.Capacities, Capacity{Namespace: c.namespace, Group: c.group}, Capacity{})
	}
}

// Decide checks cmd and applies it to the state. It returns the outcome and the changed rows. An error means
// that the command can't be decoded; if the command is refused, the Outcome has the Fault.
func (s *State) Decide(cmd journal.Command) (Outcome, []journal.Change, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return Outcome{}, nil, err
	}
	var d decision
	d.State = s
	switch m := m.(type) {
	case *configpb.Publish:
		d.out = d.publish(m)
	case *configpb.PublishMany:
		d.out = d.publishMany(m)
	case *configpb.Remove:
		d.out = d.remove(m)
	case *configpb.RemoveMany:
		for _, r := range m.Items {
			d.out.Items = append(d.out.Items, d.remove(r))
		}
	case *configpb.Promote:
		d.out = d.promote(m)
	case *configpb.Adopt:
		d.out = d.adopt(m)
	case *configpb.ChangeSet:
		d.out = d.changeSet(m)
	case *configpb.Seal:
		d.out = d.seal(m)
	case *configpb.SetCapacity:
		d.out = d.setCapacity(m)
	case *configpb.TrimHistory:
		trimmed := HistoryTrimmed{BeforeMs: m.BeforeMs, Limit: m.Limit}
		if len(m.Marks) > 0 {
			trimmed.Age = &clock.Age{RanMs: m.RanMs}
			copy(trimmed.Age.Marks[:], m.Marks)
		}
		if e := m.Expiry; e != nil {
			trimmed.NIDs = e.DeletedNids
			trimmed.Expiry = &Expiry{BeforeMs: e.BeforeMs, NID: e.Nid, PrunedTo: e.PrunedTo}
		}
		d.changes = append(d.changes, trimmed)
	}
	s.sums.record(s.Revision(), s.nextRowID())
	return d.out, d.changes, d.err
}

// decision is the context of one Decide call.
type decision struct {
	*State
	out     Outcome
	changes []journal.Change
	err     error // a content can't be decrypted
}

func keyOf(k *configpb.Key) Key {
	return Key{Namespace: k.GetNamespace(), Group: k.GetGroup(), DataID: k.GetDataId()}
}

// capacityOf returns the key of the quota row for a configuration. As in Nacos, this is the row of its
// namespace or, in the default namespace, the row of its group.
func capacityOf(k Key) capacityKey {
	if k.Namespace == resource.DefaultNamespace {
		return capacityKey{group: k.Group}
	}
	return capacityKey{namespace: k.Namespace}
}

func (d *decision) newID() int64 {
	if d.databaseIDs {
		return 0
	}
	d.nextID++
	return d.nextID - 1
}

// nextRowID returns the ID of the next row, or 0 if the database assigns IDs.
func (s *State) nextRowID() int64 {
	if s.databaseIDs {
		return 0
	}
	return s.nextID
}

func (d *decision) newRevision() uint64 { return d.revision.Add(1) }

func (d *decision) publishMany(m *configpb.PublishMany) Outcome {
	var out Outcome
	aborted := false
	for _, p := range m.Items {
		current := d.Get(keyOf(p.Key)).hasFormal()
		switch {
		case aborted:
			out.Items = append(out.Items, Outcome{Skipped: true})
		case current && m.IfPresent != configpb.IfPresent_UPDATE:
			aborted = m.IfPresent == configpb.IfPresent_ABORT
			out.Items = append(out.Items, Outcome{Skipped: true, Existed: true})
		default:
			out.Items = append(out.Items, d.publish(p))
		}
	}
	return out
}

func (d *decision) publish(p *configpb.Publish) Outcome {
	if p.Gray != nil {
		return d.publishGray(p)
	}
	k := keyOf(p.Key)
	it := d.Get(k)
	var before *Entry
	if it != nil {
		before = it.Formal
	}
	if f := d.checkQuota(k, p.Quota, contentSize(p.Attributes.GetEncryptedDataKey(), p.Content), before == nil); f != nil {
		return Outcome{Fault: f, Existed: before != nil}
	}
	if f := checkCAS(p, before != nil, before.md5(), before.revision()); f != nil {
		return Outcome{Fault: f, Existed: before != nil}
	}
	if before != nil && before.ModifiedMs > p.AtMs && failpoint.Inject("bug/apply-by-time") != nil {
		return Outcome{Revision: before.Revision, ID: before.ID, MD5: before.MD5, Existed: true}
	}
	e := d.openEntry(entryOf(p, before))
	if before == nil {
		e.ID = d.newID()
	}
	e.Revision = d.newRevision()
	after := &Item{Formal: e}
	if it != nil {
		after.Grays = it.Grays
	}
	d.set(k, after)
	d.changeEntry(before, e, changeInfo{p.Actor, p.AtMs, noteOf(p.Note)})
	return Outcome{Revision: e.Revision, ID: e.ID, MD5: e.MD5, Existed: before != nil}
}

// checkCAS checks the expected MD5 and revision of a publish. As in Nacos, the MD5 is ignored if the
// configuration doesn't exist or is stored without an MD5. The revision must always match.
func checkCAS(p *configpb.Publish, exists bool, current string, revision uint64) *fault.Error {
	if failpoint.Inject("bug/blind-cas") != nil {
		return nil
	}
	if p.IfRevision != 0 && p.IfRevision != revision {
		return fault.New(fault.Conflict, "%s no longer has revision %d", keyOf(p.Key), p.IfRevision).WithCode(CodeCAS)
	}
	if p.CasMd5 == "" || !exists || current == "" || current == p.CasMd5 {
		return nil
	}
	return ErrCAS
}

func (e *Entry) md5() string {
	if e == nil {
		return ""
	}
	return e.MD5
}

func (e *Entry) revision() uint64 {
	if e == nil {
		return 0
	}
	return e.Revision
}

func entryOf(p *configpb.Publish, before *Entry) *Entry {
	e := &Entry{
		Key: keyOf(p.Key), Content: p.Content, MD5: p.Md5, Attributes: decide(p.Attributes, before),
		SrcUser: p.Actor.GetUser(), SrcIP: p.Actor.GetIp(), CreatedMs: p.AtMs, ModifiedMs: p.AtMs,
	}
	if before != nil {
		e.Key = before.Key // reuse the strings of the old key to save memory
		e.ID, e.CreatedMs = before.ID, before.CreatedMs
	}
	return e
}

// checkGray returns why the publish of a canary is refused, or nil, and whether the canary exists.
func (d *decision) checkGray(p *configpb.Publish) (f *fault.Error, existed bool) {
	k := keyOf(p.Key)
	it := d.Get(k)
	if before := it.Gray(p.Gray.Name); before != nil {
		return checkCAS(p, true, before.MD5, before.Revision), true
	}
	if most := int(p.Gray.MaxPerConfig); most > 0 && it.grayCount() >= most {
		return fault.New(fault.Limited, "%s already has %d canaries, the maximum is %d; stop one first", k, it.grayCount(), most).WithCode(CodeGrayTooMany), false
	}
	return checkCAS(p, false, "", 0), false
}

func (d *decision) publishGray(p *configpb.Publish) Outcome {
	if f, existed := d.checkGray(p); f != nil {
		return Outcome{Fault: f, Existed: existed}
	}
	k := keyOf(p.Key)
	it := d.Get(k)
	before := it.Gray(p.Gray.Name)
	g := &Gray{
		Key: k, Name: p.Gray.Name,
		Rule:    canary.Rule{Type: p.Gray.Type, Version: p.Gray.Version, Expr: p.Gray.Expr, Priority: p.Gray.Priority},
		Content: p.Content, MD5: p.Md5, AppName: p.Attributes.GetAppName(), EncryptedDataKey: p.Attributes.GetEncryptedDataKey(),
		SrcUser: p.Actor.GetUser(), SrcIP: p.Actor.GetIp(), CreatedMs: p.AtMs, ModifiedMs: p.AtMs,
	}
	if before != nil {
		g.ID, g.CreatedMs = before.ID, before.CreatedMs
		if p.Attributes == nil || p.Attributes.AppName == nil {
			g.AppName = before.AppName
		}
	} else {
		g.ID = d.newID()
	}
	g.Revision = d.newRevision()
	g = d.openGray(g)
	d.set(k, withGray(it, g))
	d.changes = append(d.changes, GrayChange{Before: before, After: g})
	by := changeInfo{p.Actor, p.AtMs, noteOf(p.Note)}
	h := g.history(OpInsert, 0, by.note)
	if before != nil {
		h = before.history(OpUpdate, before.ID, by.note)
	}
	d.addHistory(h, by, g.Revision)
	return Outcome{Revision: g.Revision, ID: g.ID, MD5: g.MD5, Existed: before != nil}
}

// remove deletes one canary, or the formal content together with all canaries, so that no canary outlives its
// configuration.
func (d *decision) remove(r *configpb.Remove) Outcome {
	k := keyOf(r.Key)
	it := d.Get(k)
	by := changeInfo{r.Actor, r.AtMs, noteOf(r.Note)}
	if r.GrayName != "" {
		g := it.Gray(r.GrayName)
		if g == nil {
			return Outcome{}
		}
		if r.IfRevision != 0 && r.IfRevision != g.Revision {
			f := fault.New(fault.Conflict, "the canary %s of %s no longer has revision %d", g.Name, k, r.IfRevision)
			return Outcome{Fault: f.WithCode(CodeCAS), Existed: true}
		}
		rev := d.newRevision()
		d.set(k, withoutGray(it, r.GrayName))
		d.removeGray(g, by, rev)
		return Outcome{Revision: rev, ID: g.ID, Existed: true}
	}
	if it == nil || r.Id != 0 && (it.Formal == nil || it.Formal.ID != r.Id) {
		return Outcome{}
	}
	if it.hasFormal() && it.Formal.IsSecret() {
		d.deleted.add(k)
	}
	rev := d.newRevision()
	d.set(k, nil)
	out := Outcome{Revision: rev}
	if e := it.Formal; e != nil {
		d.changes = append(d.changes, EntryChange{Before: e})
		d.addHistory(e.history(OpDelete, e.ID, by.note), by, rev)
		out.ID, out.Existed = e.ID, true
	}
	for _, g := range it.Grays {
		d.removeGray(g, by, rev)
	}
	return out
}

func (d *decision) removeGray(g *Gray, by changeInfo, rev uint64) {
	d.changes = append(d.changes, GrayChange{Before: g})
	d.addHistory(g.history(OpDelete, g.ID, by.note), by, rev)
}

// changeInfo is the author, time and reason of a change.
type changeInfo struct {
	actor *configpb.Actor
	atMs  int64
	note  Note
}

// addHistory adds h as the history row of the change with revision rev, and emits the event.
func (d *decision) addHistory(h *History, by changeInfo, rev uint64) {
	h.SrcUser, h.SrcIP, h.Revision = by.actor.GetUser(), by.actor.GetIp(), rev
	if failpoint.Inject("bug/nameless-history") != nil {
		h.SrcUser = ""
	}
	h.CreatedMs, h.ModifiedMs = by.atMs, by.atMs
	if !d.databaseIDs {
		h.NID = d.nextHistory
		d.nextHistory++
	}
	d.changes = append(d.changes, HistoryAdded{Row: h})
	if d.onEvent != nil {
		d.position = d.position.next(h)
		d.onEvent(h.changeWithNote(d.position, by.note))
	}
}

// removedOwner returns the owner of a configuration that the change removed, "" for other changes.
func (h *History) removedOwner() string {
	if h.Op != OpDelete || h.GrayName != "" {
		return ""
	}
	return h.body().Get(FieldOwner)
}

// replacedAt returns the revision of the content that a change replaced, 0 for an insert.
func replacedAt(op string, revision uint64) uint64 {
	if op == OpInsert {
		return 0
	}
	return revision
}

func (e *Entry) history(op string, id int64, n Note) *History {
	return &History{
		ConfigID: id, Key: e.Key, Content: e.Content, MD5: e.MD5, AppName: e.AppName, EncryptedDataKey: e.EncryptedDataKey, Sealing: e.Sealing,
		Op: op, PublishType: PublishFormal, ExtInfo: e.extInfo(replacedAt(op, e.Revision), n),
	}
}

func (g *Gray) history(op string, id int64, n Note) *History {
	return &History{
		ConfigID: id, Key: g.Key, Content: g.Content, MD5: g.MD5, AppName: g.AppName, EncryptedDataKey: g.EncryptedDataKey, Sealing: g.Sealing,
		Op: op, PublishType: PublishGray, GrayName: g.Name, ExtInfo: g.extInfo(replacedAt(op, g.Revision), n),
	}
}

// checkQuota returns a fault if publishing `length` bytes to k exceeds a quota. q holds the quota settings of the
// submitting node; if they don't enable quotas, nothing is checked.
func (s *State) checkQuota(k Key, q *configpb.Quota, length int, inserting bool) *fault.Error {
	if !q.GetCheck() {
		return nil
	}
	ck := capacityOf(k)
	row := s.Capacity(ck.namespace, ck.group)
	size := q.MaxSize
	if row != nil && row.MaxSize > 0 {
		size = row.MaxSize
	}
	if n := int64(length); size > 0 && n > size {
		return fault.New(fault.Limited, "the content has %d bytes, %s allows %d for one configuration", n, ck, size).WithCode(CodeMaxSize)
	}
	if !inserting {
		return nil
	}
	return s.checkCountQuota(ck, q, 1)
}

func (d *decision) setCapacity(m *configpb.SetCapacity) Outcome {
	ck := capacityKey{m.GetNamespace(), m.GetGroup()}
	before := d.Capacity(ck.namespace, ck.group)
	c := Capacity{Namespace: ck.namespace, Group: ck.group, CreatedMs: m.AtMs}
	if before != nil {
		c = *before
	} else {
		c.ID = d.newID()
	}
	c.ModifiedMs = m.AtMs
	for to, from := range map[*int64]*int64{&c.Quota: m.Quota, &c.MaxSize: m.MaxSize, &c.MaxAggrCount: m.MaxAggrCount, &c.MaxAggrSize: m.MaxAggrSize} {
		if from != nil {
			*to = *from
		}
	}
	d.LoadCapacity(&c)
	d.changes = append(d.changes, CapacityChange{Before: before, After: &c})
	return Outcome{Revision: d.newRevision(), ID: c.ID, Existed: before != nil, Capacity: &c}
}

// JoinTags joins tags with commas, the form in which Nacos shows them.
func JoinTags(tags []string) string { return strings.Join(tags, ",") }
