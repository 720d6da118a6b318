package review

import (
	"cmp"
	"reflect"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/review/reviewpb"
)

// Owns implements journal.Domain.
func (*State) Owns(kind journal.Kind) bool { return messages[kind] != nil }

// Execute implements journal.Domain.
func (s *State) Execute(cmd journal.Command) (journal.Outcome, []journal.Change, error) {
	return s.Decide(cmd)
}

// Refused implements journal.Domain.
func (*State) Refused(f *fault.Error) journal.Outcome { return Outcome{Fault: f} }

// Empty implements journal.Domain.
func (*State) Empty() journal.Domain { return NewState() }

// Load implements journal.Domain.
func (s *State) Load(c journal.Change) {
	if c, ok := c.(Change); ok {
		s.put(c.After.Name, c.After)
	}
}

// ApplyExternal implements journal.Domain.
func (s *State) ApplyExternal(changes ...journal.Change) {
	for _, c := range changes {
		c, ok := c.(Change)
		if !ok {
			continue
		}
		before := s.put(cmp.Or(c.After, c.Before).Name, c.After)
		if s.onEvent == nil || c.After == nil || c.After.Request == nil || before != nil && reflect.DeepEqual(before.Request, c.After.Request) {
			continue
		}
		if steps := c.After.Request.Steps; len(steps) > 0 && steps[len(steps)-1].Number == 0 { // it was adopted
			continue
		}
		was := (*Request)(nil)
		if before != nil {
			was = before.Request
		}
		for _, e := range eventsBetween(was, c.After.Request) {
			s.onEvent(e)
		}
	}
}

// eventsBetween returns the events between two versions of a request, `was` and `now`. `was` is nil for a new request.
// Actions without a step are reconstructed from what the request itself records.
func eventsBetween(was, now *Request) (all []Event) {
	known := uint64(0)
	if was != nil && len(was.Steps) > 0 {
		known = was.Steps[len(was.Steps)-1].Number
	}
	if all = now.stepsAfter(known); len(all) > 0 {
		return all
	}
	add := func(action, user, text string) {
		all = append(all, Event{Action: action, Request: now, User: user, Text: text})
	}
	if was == nil {
		add(ActOpen, now.Author, now.Title)
		was = &Request{Status: Open, PublishMs: now.PublishMs}
		if now.Direct {
			was.Status = Scheduled
		}
	}
	for _, c := range now.Comments[min(len(was.Comments), len(now.Comments)):] {
		add(ActComment, c.User, c.Text)
	}
	approved := now.ReviewedMs != was.ReviewedMs && now.Status != Rejected
	if approved {
		add(ActApprove, now.Reviewer, "")
	}
	switch {
	case now.Status.IsClosed() && !was.Status.IsClosed():
		action := map[Status]string{Published: ActPublished, Rejected: ActReject, Withdrawn: ActWithdraw, Stale: ActStale, Failed: ActFailed}[now.Status]
		add(action, now.ClosedBy, now.Reason)
	case now.Status == Scheduled && !approved && (was.Status != Scheduled || was.PublishMs != now.PublishMs):
		add(ActSchedule, "", "")
	case now.Status == Approved && was.Status == Scheduled:
		add(ActCancel, "", "")
	}
	return all
}

// AuditRecords implements journal.Domain. Deleting old requests is not audited, because the server does that by itself.
func (*State) AuditRecords(_ string, cmd journal.Command, result journal.Outcome) []journal.AuditRecord {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil // Execute returns the same error, which stops the node
	}
	out, _ := result.(Outcome)
	record := func(action string, by *reviewpb.Actor, id uint64) journal.AuditRecord {
		return journal.AuditRecord{Action: "request." + action, User: by.GetUser(), IP: by.GetIp(), Name: strconv.FormatUint(id, 10)}
	}
	switch m := m.(type) {
	case *reviewpb.SetAccess:
		return []journal.AuditRecord{accessRecord(m)}
	case *reviewpb.SetStage:
		return []journal.AuditRecord{stageRecord(m)}
	case *reviewpb.Keep:
		if target := fileOf(m.Target); target == appliedFile(target.Namespace) { // nothing has changed
			return nil
		}
		return []journal.AuditRecord{keepRecord(m)}
	case *reviewpb.Production:
		action := "namespace.productionOff"
		if m.Production {
			action = "namespace.productionOn"
		}
		return []journal.AuditRecord{{Action: action, User: m.User, IP: m.Ip, Namespace: m.Namespace}}
	case *reviewpb.Open:
		if out.Fault != nil && out.Fault.Code == CodeNumberTaken { // the server tries again
			return nil
		}
		r := record(ActOpen, m.Actor, 0)
		if m.Emergency {
			r.Part = strings.TrimSuffix("emergency: "+m.Title, ": ")
		}
		if r.Namespace = m.Namespace; out.Request != nil {
			r.Name = strconv.FormatUint(out.Request.ID, 10)
		}
		return []journal.AuditRecord{r}
	case *reviewpb.Act:
		r := record(m.Action, m.Actor, m.Id)
		if r.Part = m.Canary; out.Request != nil {
			r.Namespace = out.Request.Namespace
		}
		return []journal.AuditRecord{r}
	case *reviewpb.Update:
		r := record(ActUpdate, m.Actor, m.Id)
		if out.Request != nil {
			r.Namespace = out.Request.Namespace
		}
		return []journal.AuditRecord{r}
	case *reviewpb.Adopt:
		r := record(ActOpen, m.Actor, m.Id)
		if r.Part = "restored from a backup"; out.Request != nil {
			r.Namespace = out.Request.Namespace
		}
		return []journal.AuditRecord{r}
	case *reviewpb.Policy:
		action := "namespace.approvalOff"
		if m.Required {
			action = "namespace.approvalOn"
		}
		r := journal.AuditRecord{Action: action, User: m.Actor.GetUser(), IP: m.Actor.GetIp(), Namespace: m.Namespace}
		if m.Reason != "" {
			r.Part = "reason " + m.Reason
		}
		return []journal.AuditRecord{r}
	}
	return nil
}
