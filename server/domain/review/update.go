package review

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/review/reviewpb"
)

// Update replaces the items and contents of r, and clears its approval. The items must name the same configurations. It
// returns a Conflict fault (CodeState) if the request was closed or updated since r was read.
func (s *Service) Update(ctx context.Context, by Actor, r *Request, items []Item, contents []byte) error {
	key, stored, err := s.opts.Keys.Seal(ctx, contents)
	if err == nil {
		_, err = s.submit(ctx, KindUpdate, &reviewpb.Update{
			Id: r.ID, Items: itemsPB(items), Content: stored, ContentKey: key, Updates: r.Updates, Actor: by.pb(), AtMs: clock.Millis(s.clock), Numbered: true,
			KeepsPlaces: true,
		})
	}
	return err
}

func (s *State) update(m *reviewpb.Update) (Outcome, []journal.Change) {
	r := s.Get(m.Id)
	switch {
	case r == nil:
		return Outcome{Fault: fault.New(fault.NotFound, "request %d not found", m.Id)}, nil
	case r.Status.IsClosed():
		return Outcome{Fault: fault.New(fault.Conflict, "request %d is %s", r.ID, r.Status).WithCode(CodeState), Request: r}, nil
	case r.Updates != m.Updates || len(r.Items) != len(m.Items):
		return Outcome{Fault: r.updatedFault(), Request: r}, nil
	}
	next := *r
	next.Items, next.Updates, next.Comments = itemsOf(m.Items), r.Updates+1, slices.Clone(r.Comments)
	for i := range next.Comments { // their lines may have moved
		if c := &next.Comments[i]; c.Item > 0 && c.Item <= len(r.Items) && r.Items[c.Item-1] != next.Items[c.Item-1] {
			if m.KeepsPlaces {
				c.Earlier = r.PlaceOf(*c)
			}
			c.Item, c.Side, c.Line = 0, "", 0
		}
	}
	if !r.Direct {
		next.Status, next.Reviewer, next.ReviewerAs, next.ReviewedMs = Open, "", nil, 0
	}
	changes := s.apply(contentRow(r.ID), contentOf(m.Content, m.ContentKey), m.Content)
	return Outcome{Request: &next}, append(changes, s.record(&next, ActUpdate, "", m)...)
}

func (r *Request) updatedFault() *fault.Error {
	return fault.New(fault.Conflict, "request %d was updated (updates=%d); review it again", r.ID, r.Updates).WithCode(CodeState)
}

func itemsOf(list []*reviewpb.Item) (items []Item) {
	for _, i := range list {
		items = append(items, Item{Group: i.Group, DataID: i.DataId, Remove: i.Remove, Base: i.Base, MD5: i.Md5, Size: i.Size, Gray: i.Gray})
	}
	return items
}

func itemsPB(items []Item) (list []*reviewpb.Item) {
	for _, i := range items {
		list = append(list, &reviewpb.Item{Group: i.Group, DataId: i.DataID, Remove: i.Remove, Base: i.Base, Md5: i.MD5, Size: i.Size, Gray: i.Gray})
	}
	return list
}
