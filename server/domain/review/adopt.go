package review

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/review/reviewpb"
)

// IsSame reports whether r is this server's state of a request of a backup.
func (r *Request) IsSame(archived *Request) bool {
	hasNumber := r.ID == archived.ID || r.FormerID == archived.ID
	if !hasNumber {
		return false
	}
	return r.CreatedMs == archived.CreatedMs && r.Author == archived.Author && r.Namespace == archived.Namespace
}

// Find returns this server's state of a request of a backup, or nil.
func (s *State) Find(archived *Request) *Request {
	if r := s.Get(archived.ID); r != nil && r.IsSame(archived) {
		return r
	}
	for row := range s.Each {
		if row.Request != nil && row.Request.IsSame(archived) {
			return row.Request
		}
	}
	return nil
}

// WithContents returns a request together with its contents, which are nil if they are damaged. If the request was updated
// since r was read, it returns the newer one.
func (s *Service) WithContents(ctx context.Context, r *Request) (*Request, []byte, error) {
	for {
		before := s.row(contentRow(r.ID))
		contents, err := s.Contents(ctx, r.ID)
		switch now := s.Get(r.ID); {
		case now != nil && now.Updates > r.Updates:
			r = now
		case s.row(contentRow(r.ID)) != before: // they were encrypted meanwhile
		case now == nil, now.Updates < r.Updates: // memory is behind the database
			return r, nil, fault.New(fault.Unavailable, "request %d has just changed; try again", r.ID)
		case fault.CodeOf(err) == codeDamaged:
			return r, nil, nil
		default:
			return r, contents, err
		}
	}
}

// CheckAdopted returns an Invalid fault if a request of a backup can't be stored.
func CheckAdopted(r *Request) error {
	if r == nil || r.ID == 0 || r.Status.IsClosed() || len(r.Items) == 0 {
		return fault.New(fault.Invalid, "it is not an open request with a number and changes")
	}
	for i := range r.Items {
		if err := resource.CheckKey(r.Key(&r.Items[i])); err != nil {
			return fault.Wrap(fault.Invalid, err, "%s", err.Error())
		}
	}
	for _, step := range r.Steps {
		if step.Comment > len(r.Comments) || step.Action == ActBlocked && step.Comment < 1 {
			return fault.New(fault.Invalid, "it refers to a comment that it doesn't have")
		}
	}
	return nil
}

// CanAdopt reports whether all nodes know the command of Adopt.
func (s *Service) CanAdopt() bool { return journal.CanUse(s.journal, "nacre.review.Adopt") }

// Adopt stores an open request of a backup, or replaces an earlier copy that is still open. The request gets a new number if
// another one has its own. Its revisions and authorities must be those of this server.
func (s *Service) Adopt(ctx context.Context, by Actor, r Request, contents []byte) error {
	if earlier := s.Find(&r); earlier != nil {
		r.ID, r.FormerID = earlier.ID, earlier.FormerID
	} else if r.FormerID = 0; s.Get(r.ID) != nil {
		r.ID, r.FormerID = s.NextID(), r.ID
	}
	if r.PublishMs != 0 && r.PublishMs <= clock.Millis(s.clock) {
		r.MissedMs = r.PublishMs
	}
	r.Steps = slices.Clone(r.Steps)
	for i := range r.Steps { // the feed reports only the steps that were taken on this server
		r.Steps[i].Number = 0
	}
	body, err := json.Marshal(r)
	if err != nil {
		return err
	}
	key, stored, err := s.opts.Keys.Seal(ctx, contents)
	if err == nil {
		_, err = s.submit(ctx, KindAdopt, &reviewpb.Adopt{Id: r.ID, Request: body, Content: stored, ContentKey: key, Actor: by.pb()})
	}
	return err
}

func (s *State) adopt(m *reviewpb.Adopt) (Outcome, []journal.Change) {
	var r *Request
	if json.Unmarshal(m.Request, &r) != nil || r == nil || r.ID != m.Id || len(r.Items) == 0 {
		return Outcome{Fault: fault.New(fault.Invalid, "request %d is malformed", m.Id)}, nil
	}
	switch now := s.Get(r.ID); {
	case now != nil && !now.IsSame(r):
		return Outcome{Fault: fault.New(fault.Conflict, "request %d was opened at the same time", r.ID).WithCode(CodeNumberTaken)}, nil
	case now != nil && now.Status.IsClosed(): // no approval is used twice
		return Outcome{Request: now}, nil
	}
	var changes []journal.Change
	if r.ID > s.last() {
		changes = s.apply(rowLast, &Row{Last: r.ID}, nil)
	}
	changes = append(changes, s.apply(contentRow(r.ID), contentOf(m.Content, m.ContentKey), m.Content)...)
	return Outcome{Request: r}, append(changes, s.apply(requestRow(r.ID), &Row{Request: r}, nil)...)
}
