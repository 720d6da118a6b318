package config

import (
	"context"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
)

// PromoteGray makes the content of the canary grayName the formal content and removes the canary, as one
// change with one revision. The formal content keeps its other attributes. PromoteGray blocks until the
// change is durable and readable on this node.
//
// ifRevision prevents lost updates. Pass the revision of the formal content or that of the canary, whichever
// is higher, or 0 to skip the check. If either has changed since then, PromoteGray returns a Conflict fault
// with CodeCAS. It returns a NotFound fault if the canary doesn't exist, a Limited fault if a quota is
// exceeded, and an Unavailable fault if the change can't be stored.
//
// An empty note.Kind becomes NotePromote, and a note.From of 0 becomes the revision of the canary.
func (s *Service) PromoteGray(ctx context.Context, by journal.Actor, k Key, grayName string, ifRevision uint64, note Note, guards ...journal.GuardMessage) (Outcome, error) {
	if note.Kind == "" {
		note.Kind = NotePromote
	}
	if err := CheckRemoval(k, grayName, note); err != nil {
		s.refused.Add(1)
		return Outcome{}, err
	}
	out, err := s.submit(ctx, KindPromote, &configpb.Promote{
		Key: keyPB(k), GrayName: grayName, IfRevision: ifRevision, Actor: actorPB(by), AtMs: clock.Millis(s.clock), Quota: s.quota, Note: note.pb(),
	}, guards...)
	if err == nil {
		s.published.Add(1)
	}
	return out, err
}

// checkPromotion returns why a promotion is refused, or nil, and whether its configuration exists.
func (d *decision) checkPromotion(p *configpb.Promote) (f *fault.Error, existed bool) {
	k := keyOf(p.Key)
	it := d.Get(k)
	g := it.Gray(p.GrayName)
	if g == nil {
		return fault.New(fault.NotFound, "%s has no canary %s", k, p.GrayName), false
	}
	existed = it.Formal != nil
	if p.IfRevision != 0 && max(g.Revision, it.Formal.revision()) > p.IfRevision {
		return fault.New(fault.Conflict, "%s changed after revision %d", k, p.IfRevision).WithCode(CodeCAS), existed
	}
	return d.checkQuota(k, p.Quota, contentSize(g.EncryptedDataKey, g.Content), !existed), existed
}

func (d *decision) promote(p *configpb.Promote) Outcome {
	if f, existed := d.checkPromotion(p); f != nil {
		return Outcome{Fault: f, Existed: existed}
	}
	k := keyOf(p.Key)
	it := d.Get(k)
	g := it.Gray(p.GrayName)
	before := it.Formal
	e := &Entry{Key: k, Attributes: Attributes{Type: TypeText, AppName: g.AppName}, CreatedMs: p.AtMs}
	if before != nil {
		*e = *before
	} else {
		e.ID = d.newID()
	}
	e.Content, e.MD5, e.EncryptedDataKey, e.Sealing = g.Content, g.MD5, g.EncryptedDataKey, g.Sealing
	e.SrcUser, e.SrcIP, e.ModifiedMs = p.Actor.GetUser(), p.Actor.GetIp(), p.AtMs
	e.Revision = d.newRevision()
	after := withoutGray(it, g.Name)
	after.Formal = e
	d.set(k, after)
	by := changeInfo{p.Actor, p.AtMs, noteOf(p.Note)}
	if by.note.From == 0 {
		by.note.From = g.Revision
	}
	d.changeEntry(before, e, by)
	d.removeGray(g, by, e.Revision)
	return Outcome{Revision: e.Revision, ID: e.ID, MD5: e.MD5, Existed: before != nil}
}

// changeEntry adds the change of the formal content and its history row to the decision. `before` is nil for a new
// configuration.
func (d *decision) changeEntry(before, after *Entry, by changeInfo) {
	d.changes = append(d.changes, EntryChange{Before: before, After: after})
	h := after.history(OpInsert, 0, by.note)
	if before != nil {
		h = before.history(OpUpdate, before.ID, by.note)
	}
	d.addHistory(h, by, after.Revision)
}
