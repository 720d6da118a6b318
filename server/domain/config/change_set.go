package config

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
)

// CodeSet is the fault code for a change that was not applied because another change in the same set was refused.
const CodeSet fault.Code = "set"

// SetItem is one change in a change set. It is a publish or, if Publish is nil, a removal. A removal deletes the
// formal content and all canaries of the key in Remove.
type SetItem struct {
	Publish *PublishRequest
	// IfAbsent refuses the publish if the configuration exists.
	IfAbsent bool
	// StopCanaries deletes the canaries of the configuration with the publish.
	StopCanaries bool

	Remove Key
	// Gray limits the removal to this canary. With Promote, its content is published first; see Service.PromoteGray.
	Gray    string
	Promote bool
	// IfRevision refuses the removal unless the current content has this revision; 0 allows any.
	IfRevision uint64
	// Note is the reason for the removal.
	Note Note
}

// Key returns the key of the configuration that changes.
func (i *SetItem) Key() Key {
	if i.Publish != nil {
		return i.Publish.Key
	}
	return i.Remove
}

// ChangeSet changes several configurations or their canaries atomically. It returns one outcome per item. If
// any item is refused, it returns the first fault, and every outcome contains a fault. Items with CodeSet would
// have been accepted on their own. Keys must be distinct.
//
// All changes get a common ID, which is in their notes and in Outcome.Set. Pass it to Versions.OfSet to find them.
func (s *Service) ChangeSet(ctx context.Context, by journal.Actor, items []SetItem, guards ...journal.GuardMessage) ([]Outcome, error) {
	return s.ChangeSetAs(ctx, by, s.NewSet(), items, guards...)
}

// Set is the ID and the time of a change set.
type Set struct {
	ID   string
	atMs int64
}

// NewSet returns a Set for changes that are made now.
func (s *Service) NewSet() Set {
	id, atMs := newSetID(clock.Millis(s.clock))
	return Set{id, atMs}
}

// ChangeSetAs is like ChangeSet for callers that need the ID in advance.
func (s *Service) ChangeSetAs(ctx context.Context, by journal.Actor, set Set, items []SetItem, guards ...journal.GuardMessage) ([]Outcome, error) {
	m := &configpb.ChangeSet{Items: make([]*configpb.ChangeSet_Item, 0, len(items))}
	seen := make(map[Key]bool, len(items))
	id, at := set.ID, set.atMs
	for i := range items {
		item, err := s.setItem(ctx, by, &items[i], id, at)
		if k := items[i].Key(); err == nil && seen[k] {
			err = fault.New(fault.Invalid, "%s occurs twice in the list of changes", k)
		}
		if err != nil {
			s.refused.Add(1)
			return nil, err
		}
		seen[items[i].Key()] = true
		m.Items = append(m.Items, item)
	}
	out, err := s.submit(ctx, KindChangeSet, m, guards...)
	if err != nil {
		return out.Items, err
	}
	out.Items = slices.Clone(out.Items) // the audit log reads the original concurrently
	for i, o := range out.Items {
		out.Items[i].Set = id
		switch {
		case items[i].Publish != nil, items[i].Promote:
			s.published.Add(1)
		case o.Revision > 0:
			s.removed.Add(1)
		}
	}
	return out.Items, nil
}

// setItem returns the command of one item. All items have the same ID and time.
func (s *Service) setItem(ctx context.Context, by journal.Actor, i *SetItem, id string, atMs int64) (*configpb.ChangeSet_Item, error) {
	if i.Publish == nil {
		if err := checkKey(i.Remove); err != nil {
			return nil, err
		}
		note := i.Note
		note.Set = id
		if i.Promote {
			note.Kind = NotePromote
			p := &configpb.Promote{Key: keyPB(i.Remove), GrayName: i.Gray, IfRevision: i.IfRevision, Actor: actorPB(by), AtMs: atMs, Quota: s.quota, Note: note.pb()}
			return &configpb.ChangeSet_Item{Promote: p}, note.check()
		}
		return &configpb.ChangeSet_Item{
			Remove:     &configpb.Remove{Key: keyPB(i.Remove), GrayName: i.Gray, Actor: actorPB(by), AtMs: atMs, Note: note.pb()},
			IfRevision: i.IfRevision,
			Canary:     i.Gray != "",
		}, i.Note.check()
	}
	request := *i.Publish
	request.Note.Set = id
	p, err := s.publishCommand(ctx, by, &request, s.sealer())
	if err != nil {
		return nil, err
	}
	p.AtMs = atMs
	return &configpb.ChangeSet_Item{Publish: p, IfAbsent: i.IfAbsent, StopCanaries: i.StopCanaries, Canary: p.Gray != nil}, nil
}

// changeSet applies all items or none. Their keys are distinct, so each item can be checked independently. The
// exception is quotas, which limit the total number of configurations.
func (d *decision) changeSet(m *configpb.ChangeSet) Outcome {
	out := Outcome{Items: make([]Outcome, len(m.Items))}
	room := setRoom{decision: d, added: make(map[capacityKey]int64)}
	for i, item := range m.Items {
		f, existed := d.checkSetItem(item)
		out.Items[i] = Outcome{Fault: f, Existed: existed}
		if item.Remove != nil && !item.Canary && existed {
			room.add(keyOf(item.Remove.GetKey()), -1)
		}
	}
	for i, item := range m.Items {
		of := &out.Items[i]
		inserts := item.Publish != nil && !item.Canary && !of.Existed
		if p := item.Publish; inserts && of.Fault == nil {
			of.Fault = room.insert(keyOf(p.Key), p.Quota)
		}
		if out.Fault == nil {
			out.Fault = of.Fault
		}
	}
	if out.Fault != nil {
		for i := range out.Items {
			if out.Items[i].Fault == nil {
				out.Items[i].Fault = fault.New(fault.Conflict, "not changed, because another change of the set was refused").WithCode(CodeSet)
			}
		}
		return out
	}
	for i, item := range m.Items {
		if item.Publish != nil {
			item.Publish.Quota = nil // checked above for the whole set
			if out.Items[i] = d.publish(item.Publish); item.StopCanaries {
				d.stopCanaries(item.Publish, out.Items[i].Revision)
			}
		} else if item.Promote != nil {
			item.Promote.Quota = nil
			out.Items[i] = d.promote(item.Promote)
		} else {
			out.Items[i] = d.remove(item.Remove)
		}
	}
	return out
}

// stopCanaries deletes all canaries as a part of the publish that has this revision.
func (d *decision) stopCanaries(p *configpb.Publish, revision uint64) {
	k := keyOf(p.Key)
	it := d.Get(k)
	d.set(k, &Item{Formal: it.Formal})
	for _, g := range it.Grays {
		d.removeGray(g, changeInfo{p.Actor, p.AtMs, noteOf(p.Note)}, revision)
	}
}

// checkSetItem returns why an item can't be applied, or nil, and whether its configuration exists.
func (d *decision) checkSetItem(item *configpb.ChangeSet_Item) (f *fault.Error, existed bool) {
	p := item.Publish
	switch {
	case item.Promote != nil:
		return d.checkPromotion(item.Promote)
	case item.Canary && p != nil:
		return d.checkGray(p)
	case item.Canary:
		return nil, d.Get(keyOf(item.Remove.GetKey())).Gray(item.Remove.GetGrayName()) != nil
	}
	if p == nil {
		current := d.Get(keyOf(item.Remove.GetKey()))
		existed = current.hasFormal()
		if item.IfRevision != 0 && (!existed || current.Formal.Revision != item.IfRevision) {
			return fault.New(fault.Conflict, "%s no longer has revision %d", keyOf(item.Remove.GetKey()), item.IfRevision).WithCode(CodeCAS), existed
		}
		return nil, existed
	}
	k := keyOf(p.Key)
	var before *Entry
	if current := d.Get(k); current.hasFormal() {
		before = current.Formal
	}
	if before != nil && item.IfAbsent {
		return fault.New(fault.Conflict, "configuration %s already exists", k).WithCode(CodeCAS), true
	}
	if f := d.checkQuota(k, p.Quota, contentSize(p.Attributes.GetEncryptedDataKey(), p.Content), false); f != nil {
		return f, before != nil
	}
	return checkCAS(p, before != nil, before.md5(), before.revision()), before != nil
}

// setRoom tracks the net number of configurations that a change set adds. The counts are negative if it removes
// more than it adds.
type setRoom struct {
	*decision
	added map[capacityKey]int64
	total int64
}

func (r *setRoom) add(k Key, n int64) {
	r.added[capacityOf(k)] += n
	r.total += n
}

// insert counts a new configuration, or returns a fault if it exceeds a quota.
func (r *setRoom) insert(k Key, q *configpb.Quota) *fault.Error {
	if q.GetCheck() {
		ck := capacityOf(k)
		if f := r.checkOwnQuota(ck, q, r.added[ck]+1); f != nil {
			return f
		}
		if f := r.checkClusterQuota(q, r.total+1); f != nil {
			return f
		}
	}
	r.add(k, 1)
	return nil
}

// newSetID returns a new ID for a change set and the time of its changes. The ID starts with this time, so that the
// changes can be found in the history of all configurations.
func newSetID(nowMs int64) (id string, atMs int64) {
	var b [6]byte
	_, _ = rand.Read(b[:]) // never fails
	return strconv.FormatInt(nowMs, 36) + "-" + hex.EncodeToString(b[:]), nowMs
}

// setTimeRounding is how much the database may round the time of a change. Nacos' MySQL tables store full seconds.
const setTimeRounding = 1000

// OfSet returns the changes of a change set in their order, without contents. The result is empty if the ID is
// unknown or the history has expired. If the database can't be read, OfSet returns an Unavailable fault.
func (vs *Versions) OfSet(ctx context.Context, id string) ([]Version, error) {
	text, _, _ := strings.Cut(id, "-")
	atMs, err := strconv.ParseInt(text, 36, 64)
	if err != nil || atMs <= 0 {
		return nil, nil
	}
	list, err := vs.setBetween(ctx, id, atMs-setTimeRounding, atMs+setTimeRounding)
	if err != nil || len(list) == 0 {
		return nil, err
	}
	if expired, err := vs.HasExpired(ctx, &list[0]); expired || err != nil { // some of its rows may be missing
		return nil, err
	}
	return list, nil
}

// SetOf is like OfSet for the set of a history row. It reads no rows of other times. Of an expired set, it returns the
// rows that remain.
func (vs *Versions) SetOf(ctx context.Context, row *Version) ([]Version, error) {
	return vs.setBetween(ctx, row.Set, row.AtMs, row.AtMs)
}

func (vs *Versions) setBetween(ctx context.Context, id string, fromMs, untilMs int64) ([]Version, error) {
	var rows []*History
	err := vs.queries.HistoryBetween(ctx, fromMs, untilMs, func(h *History) {
		if strings.Contains(h.ExtInfo, id) {
			rows = append(rows, h)
		}
	})
	slices.SortFunc(rows, func(a, b *History) int { return int(a.NID - b.NID) })
	list := make([]Version, 0, len(rows))
	for _, h := range rows {
		if v := h.Version(); v.Set == id {
			list = append(list, v)
		}
	}
	return list, err
}
