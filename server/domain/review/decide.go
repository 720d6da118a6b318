package review

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/review/reviewpb"
)

// Codes of Conflict and Denied faults.
const (
	// CodeAuthor means that the author tried to approve their own request.
	CodeAuthor fault.Code = "reviewAuthor"
	// CodeState means that the state of the request doesn't allow the action.
	CodeState fault.Code = "reviewState"
	// CodeTime is the code of an Invalid fault if the time to publish is in the past, or too far ahead.
	CodeTime fault.Code = "reviewTime"
	// CodeNumberTaken means that another request was opened first, and has the number that the new one expected.
	CodeNumberTaken fault.Code = "reviewNumberTaken"
	// codeDamaged means that the stored contents of a request differ from their digest.
	codeDamaged fault.Code = "reviewDamaged"
)

var messages = journal.Messages{
	KindAccess:     &reviewpb.SetAccess{},
	KindProduction: &reviewpb.Production{},
	KindStage:      &reviewpb.SetStage{},
	KindKeep:       &reviewpb.Keep{},

	KindOpen:    &reviewpb.Open{},
	KindAct:     &reviewpb.Act{},
	KindPolicy:  &reviewpb.Policy{},
	KindSweep:   &reviewpb.Sweep{},
	KindSeal:    &reviewpb.Seal{},
	KindReserve: &reviewpb.Reserve{},
	KindUpdate:  &reviewpb.Update{},
	KindAdopt:   &reviewpb.Adopt{},
}

// Touches returns the names of the rows needed to decide cmd. Storage types that load data on demand use it.
func Touches(cmd journal.Command) ([]string, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil, err
	}
	switch m := m.(type) {
	case *reviewpb.Open:
		return []string{rowLast, rowStep}, nil
	case *reviewpb.Act:
		return []string{requestRow(m.Id), rowStep}, nil
	case *reviewpb.Update:
		return []string{requestRow(m.Id), contentRow(m.Id), rowStep}, nil
	case *reviewpb.Adopt:
		return []string{requestRow(m.Id), contentRow(m.Id), rowLast}, nil
	case *reviewpb.Policy:
		return []string{rowPolicy + m.Namespace}, nil
	case *reviewpb.Sweep:
		var names []string
		for _, id := range m.Ids {
			names = append(names, requestRow(id), contentRow(id))
		}
		return names, nil
	case *reviewpb.Seal:
		return []string{contentRow(m.Id)}, nil
	case *reviewpb.SetAccess:
		return []string{rowAccess + m.Namespace}, nil
	case *reviewpb.Production:
		return []string{rowProduction + m.Namespace}, nil
	case *reviewpb.SetStage:
		return []string{rowStage + m.Namespace}, nil
	case *reviewpb.Keep:
		return []string{keptRow(fileOf(m.Source), fileOf(m.Target))}, nil
	case *reviewpb.Reserve:
		return []string{rowLast}, nil
	}
	return nil, nil
}

// Decide executes cmd on the in-memory state. It returns the outcome and the changed rows.
func (s *State) Decide(cmd journal.Command) (Outcome, []journal.Change, error) {
	return s.decide(cmd, 0)
}

// decide is like Decide. `revision` is that of the change that cmd guards, 0 for none.
func (s *State) decide(cmd journal.Command, revision uint64) (Outcome, []journal.Change, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return Outcome{}, nil, err
	}
	switch m := m.(type) {
	case *reviewpb.Open:
		out, changes := s.open(m)
		return out, changes, nil
	case *reviewpb.Act:
		if m.Dismisses {
			out, changes := s.dismiss(m)
			return out, changes, nil
		}
		before := s.Get(m.Id)
		after, f := before.after(m)
		if f != nil {
			return Outcome{Fault: f, Request: before}, nil, nil
		}
		if m.Canary != "" {
			after.Canary, after.CanaryRevision = m.Canary, revision
		}
		return Outcome{Request: after}, s.record(after, m.Action, m.Text, m), nil
	case *reviewpb.Update:
		out, changes := s.update(m)
		return out, changes, nil
	case *reviewpb.Adopt:
		out, changes := s.adopt(m)
		return out, changes, nil
	case *reviewpb.Policy:
		row, was := (*Row)(nil), s.HasReasonOption(m.Namespace)
		reason := m.Required && (m.Reason == reasonRequired || m.Reason == "" && was)
		if m.Required {
			row = &Row{Policy: &Policy{User: m.Actor.GetUser(), AtMs: m.AtMs, Reason: reason}}
		}
		if s.Requires(m.Namespace) == m.Required && reason == was {
			return Outcome{}, nil, nil
		}
		return Outcome{}, s.apply(rowPolicy+m.Namespace, row, nil), nil
	case *reviewpb.Sweep:
		var changes []journal.Change
		for _, id := range m.Ids {
			if r := s.Get(id); r != nil && r.Status.IsClosed() {
				changes = append(append(changes, s.apply(requestRow(id), nil, nil)...), s.apply(contentRow(id), nil, nil)...)
			}
		}
		return Outcome{}, changes, nil
	case *reviewpb.Seal:
		name := contentRow(m.Id)
		if row := s.row(name); row == nil || row.Content == nil || row.Content.Digest != m.IfDigest {
			return Outcome{}, nil, nil
		}
		return Outcome{}, s.apply(name, contentOf(m.Content, m.ContentKey), m.Content), nil
	case *reviewpb.SetAccess:
		return Outcome{}, s.setAccess(m), nil
	case *reviewpb.Production:
		return Outcome{}, s.apply(rowProduction+m.Namespace, &Row{Production: &m.Production}, nil), nil
	case *reviewpb.SetStage:
		return Outcome{}, s.setStage(m), nil
	case *reviewpb.Keep:
		return Outcome{}, s.keep(m), nil
	case *reviewpb.Reserve:
		if m.Last <= s.last() {
			return Outcome{}, nil, nil
		}
		return Outcome{}, s.apply(rowLast, &Row{Last: m.Last}, nil), nil
	}
	return Outcome{}, nil, nil
}

// apply stores a row, or deletes it if `after` is nil, and returns the change.
func (s *State) apply(name string, after *Row, stored []byte) []journal.Change {
	if after != nil {
		after.Name = name
	}
	before := s.put(name, after)
	if before == nil && after == nil {
		return nil
	}
	return []journal.Change{Change{Before: before, After: after, Stored: stored}}
}

// last returns the number of the last request.
func (s *State) last() uint64 {
	if row := s.row(rowLast); row != nil {
		return row.Last
	}
	return 0
}

// NextID returns the number that the next request gets.
func (s *State) NextID() uint64 { return s.last() + 1 }

func (s *State) open(m *reviewpb.Open) (Outcome, []journal.Change) {
	if m.IfId != 0 && m.IfId != s.NextID() {
		return Outcome{Fault: fault.New(fault.Conflict, "request %d was opened at the same time", m.IfId).WithCode(CodeNumberTaken)}, nil
	}
	r := &Request{
		ID: s.NextID(), Namespace: m.Namespace, Title: m.Title, Author: m.Actor.GetUser(), AuthorIP: m.Actor.GetIp(), CreatedMs: m.AtMs, Status: Open,
		PublishMs: m.PublishMs, Direct: m.Direct, Emergency: m.Emergency, AuthorAs: authorityOf(m.Actor), Follows: m.Follows,
	}
	if m.PublishMs > 0 {
		r.SchedulerAs = r.AuthorAs
	}
	if m.Direct {
		r.Status = Scheduled
	}
	r.Items = itemsOf(m.Items)
	changes := s.apply(rowLast, &Row{Last: r.ID}, nil)
	changes = append(changes, s.apply(contentRow(r.ID), contentOf(m.Content, m.ContentKey), m.Content)...)
	return Outcome{Request: r}, append(changes, s.record(r, ActOpen, r.Title, m)...)
}

func authorityOf(by *reviewpb.Actor) *Authority {
	if by.GetAuthority() == nil {
		return nil
	}
	return &Authority{User: by.User, CreatedMs: by.Authority.CreatedMs, Token: by.Authority.Token}
}

// contentOf returns the row that describes stored contents.
func contentOf(stored []byte, key string) *Row {
	return &Row{Content: &Content{Size: int64(len(stored)), Digest: digest(stored), Key: key}}
}

func digest(stored []byte) string {
	sum := sha256.Sum256(stored)
	return hex.EncodeToString(sum[:])
}

// after returns the request as it is after an action, or the reason why the action is rejected.
func (r *Request) after(m *reviewpb.Act) (*Request, *fault.Error) {
	if r == nil {
		return nil, fault.New(fault.NotFound, "request %d not found", m.Id)
	}
	if m.IfUpdates != nil && *m.IfUpdates != r.Updates {
		return nil, r.updatedFault()
	}
	user := m.Actor.GetUser()
	next := *r
	set := func(status Status, from ...Status) *fault.Error {
		if !slices.Contains(from, r.Status) {
			return fault.New(fault.Conflict, "request %d is %s", r.ID, r.Status).WithCode(CodeState)
		}
		if next.Status = status; status.IsClosed() {
			next.ClosedBy, next.ClosedMs = user, m.AtMs
		}
		return nil
	}
	var f *fault.Error
	switch m.Action {
	case ActComment:
		c := Comment{User: user, AtMs: m.AtMs, Text: m.Text, Item: int(m.Item), Side: m.Side, Line: int(m.Line)}
		if at := m.Earlier; at != nil {
			c.Earlier = Place{Item: int(at.Item), Side: at.Side, Line: int(at.Line), Updates: at.Updates}
		}
		next.Comments = append(slices.Clip(r.Comments), c)
	case ActApprove, ActReject:
		if r.IsAuthor(user) || user == "" {
			return nil, fault.New(fault.Denied, "request %d must be reviewed by a user other than its author %s", r.ID, r.Author).WithCode(CodeAuthor)
		}
		if m.Action == ActApprove && m.Updates != r.Updates {
			return nil, r.updatedFault()
		}
		next.Reviewer, next.ReviewerAs, next.ReviewedMs = user, authorityOf(m.Actor), m.AtMs
		if m.Action == ActApprove && strings.TrimSpace(m.Text) != "" {
			next.Comments = append(slices.Clip(r.Comments), Comment{User: user, AtMs: m.AtMs, Text: m.Text})
		}
		switch {
		case m.Action == ActReject:
			next.Reason = m.Text
			f = set(Rejected, Open, Approved, Scheduled)
		case m.Unschedule:
			next.PublishMs, next.SchedulerAs = 0, nil
			f = set(Approved, Open)
		case r.PublishMs > 0:
			f = set(Scheduled, Open)
		default:
			f = set(Approved, Open)
		}
	case ActBlocked:
		next.Comments = append(slices.Clip(r.Comments), Comment{AtMs: m.AtMs, Text: m.Text})
		f = set(Scheduled, Scheduled)
	case ActWithdraw:
		f = set(Withdrawn, Open, Approved, Scheduled)
	case ActSchedule:
		next.PublishMs, next.SchedulerAs = m.PublishMs, authorityOf(m.Actor)
		f = set(Scheduled, Approved, Scheduled)
	case ActCancel:
		next.PublishMs, next.SchedulerAs = 0, nil
		if f = set(Approved, Scheduled); r.Direct {
			f = set(Withdrawn, Scheduled)
		}
	case ActPublished:
		if m.Continues {
			if r.Status != Published || r.CanaryRevision != m.IfRevision {
				f = fault.New(fault.Conflict, "the canary of request %d has changed", r.ID).WithCode(CodeState)
			}
			break
		}
		next.Set, next.SchedulerAs = m.Set, nil
		// The request may have been withdrawn or rejected while its changes were being published.
		f = set(Published, Approved, Scheduled, Withdrawn, Rejected)
	case ActStale, ActFailed:
		next.Reason = m.Text
		f = set(map[string]Status{ActStale: Stale, ActFailed: Failed}[m.Action], Open, Approved, Scheduled)
	default:
		f = fault.New(fault.Invalid, "unknown action %.40q", m.Action)
	}
	return &next, f
}
