package timeline

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/timeline/timelinepb"
)

const firstKind journal.Kind = 1200

// Command kinds of this package. Numbers must not be reused.
const (
	KindRecord      = firstKind + 0
	KindDismiss     = firstKind + 1
	KindRecordReads = firstKind + 2
)

var messages = journal.Messages{
	KindRecord: &timelinepb.Record{}, KindDismiss: &timelinepb.Dismiss{}, KindRecordReads: &timelinepb.RecordReads{},
}

// Names of rows, and their prefixes.
const (
	headRow        = "head"
	pagePrefix     = "minute/"
	incidentPrefix = "incident/"
	subjectPrefix  = "subject/"
	readerPrefix   = "reader/"
	watchRow       = "readers"
)

func pageRow(atMs int64) string { return pagePrefix + strconv.FormatInt(atMs, 10) }

// Row is the part of a row that is kept in memory. At most one field besides Name is set. It is immutable.
type Row struct {
	Name      string    `json:"-"`
	Head      *Head     `json:"head,omitzero"`
	Page      *Page     `json:"page,omitzero"`
	Incident  *Incident `json:"incident,omitzero"`
	Subject   *Subject  `json:"subject,omitzero"`
	Reader    *Reader   `json:"reader,omitzero"`
	WatchedMs int64     `json:"watchedMs,omitzero"`
}

// Change is a change of a row. Before is nil for a new row, and After for a deleted one. Content is the encoded Minute
// of a page.
type Change struct {
	Before, After *Row
	Content       []byte
}

// Size implements journal.Change.
func (c Change) Size() int { return len(c.Content) }

// Outcome is the result of a command. Incident is the one that was dismissed.
type Outcome struct {
	Fault    *fault.Error
	Incident *Incident
}

// Err implements journal.Outcome.
func (o Outcome) Err() error { return journal.ErrOf(o.Fault) }

// State holds the rows and decides commands. Only one goroutine may write; reads are safe at any time.
type State struct {
	journal.Records[Row]

	mu        sync.RWMutex
	pages     []*Page // oldest first
	incidents map[string]*Incident
	subjects  map[resource.ServiceKey]*Subject
	keys      map[string]resource.ServiceKey // of the subjects, by row
	readers   map[string]*Reader             // by row
	// users has the results of Users. It is nil after a subject has changed.
	users map[resource.ConfigKey][]resource.ServiceKey
	// providers has the results of Provider. It is nil after a subject has changed.
	providers map[resource.ServiceKey]string
}

// NewState returns an empty state.
func NewState() *State {
	s := &State{incidents: make(map[string]*Incident), subjects: make(map[resource.ServiceKey]*Subject), keys: make(map[string]resource.ServiceKey)}
	s.readers = make(map[string]*Reader)
	s.Records = journal.NewRecords(func(r *Row) string { return r.Name }, s.index)
	return s
}

func (s *State) index(name string, r *Row) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if strings.HasPrefix(name, subjectPrefix) {
		s.users, s.providers = nil, nil
	}
	delete(s.incidents, name)
	delete(s.subjects, s.keys[name])
	delete(s.keys, name)
	delete(s.readers, name)
	switch minute, isPage := strings.CutPrefix(name, pagePrefix); {
	case isPage:
		atMs, _ := strconv.ParseInt(minute, 10, 64)
		i, found := s.search(atMs)
		if found {
			s.pages = slices.Delete(s.pages, i, i+1)
		}
		if r != nil && r.Page != nil {
			s.pages = slices.Insert(s.pages, i, r.Page)
		}
	case r == nil:
	case r.Incident != nil:
		s.incidents[name] = r.Incident
	case r.Reader != nil:
		s.readers[name] = r.Reader
	case r.Subject != nil:
		s.subjects[r.Subject.Key], s.keys[name] = r.Subject, r.Subject.Key
	}
}

func (s *State) search(atMs int64) (int, bool) {
	return slices.BinarySearchFunc(s.pages, atMs, func(p *Page, atMs int64) int { return cmp.Compare(p.AtMs, atMs) })
}

// Head returns the description of the last batch.
func (s *State) Head() Head {
	if r := s.Get(headRow); r != nil && r.Head != nil {
		return *r.Head
	}
	return Head{Idle: true}
}

// Pages returns the pages of the minutes that begin at or after fromMs and before toMs, oldest first.
func (s *State) Pages(fromMs, toMs int64) []*Page {
	s.mu.RLock()
	defer s.mu.RUnlock()
	from, _ := s.search(fromMs)
	to, _ := s.search(max(fromMs, toMs))
	return slices.Clone(s.pages[from:to])
}

// Incidents returns the incidents that are open, or have ended but are not in a Minute yet, in no particular order.
func (s *State) Incidents() []*Incident {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Collect(maps.Values(s.incidents))
}

// Incident returns one of Incidents by its ID, or nil.
func (s *State) Incident(id string) *Incident {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.incidents[incidentPrefix+id]
}

// Subjects returns all subjects in no particular order.
func (s *State) Subjects() []*Subject {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Collect(maps.Values(s.subjects))
}

// Users returns the services whose clients subscribe to a configuration, or did, in no particular order. The result must
// not be changed.
func (s *State) Users(k resource.ConfigKey) []resource.ServiceKey {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.users != nil {
		return s.users[k]
	}
	s.users = make(map[resource.ConfigKey][]resource.ServiceKey)
	for service, x := range s.subjects {
		for _, u := range x.Uses {
			list := s.users[u.Key]
			isListed := len(list) > 0 && list[len(list)-1] == service
			if !x.IsApp() && !isListed {
				s.users[u.Key] = append(list, service)
			}
		}
	}
	return s.users[k]
}

// Provider returns the name of the application that provided a service last. It returns "" if there is none, or several.
func (s *State) Provider(service resource.ServiceKey) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.providers != nil {
		return s.providers[service]
	}
	s.providers = make(map[resource.ServiceKey]string)
	for app, x := range s.subjects {
		for _, k := range x.Services {
			if _, isShared := s.providers[k]; isShared {
				s.providers[k] = ""
			} else {
				s.providers[k] = app.Name
			}
		}
	}
	return s.providers[service]
}

// Knows reports whether a subject is stored.
func (s *State) Knows(k resource.ServiceKey) bool { return s.Get(subjectPrefix+digest(k)) != nil }

// Subject returns a subject, which has only its key if it is unknown.
func (s *State) Subject(k resource.ServiceKey) *Subject {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if x := s.subjects[k]; x != nil {
		return x
	}
	return &Subject{Key: k}
}

// Touches returns the names of the rows that are needed to decide cmd.
func Touches(cmd journal.Command) (names []string, _ error) {
	m, err := messages.Decode(cmd)
	switch m := m.(type) {
	case *timelinepb.Record:
		names = append(names, headRow)
		for _, r := range m.Rows {
			names = append(names, r.GetName())
		}
	case *timelinepb.RecordReads:
		var updates []ReaderUpdate
		updates, err = decodeUpdates(m)
		names = append(names, watchRow)
		for _, u := range updates {
			names = append(names, u.row())
		}
	case *timelinepb.Dismiss:
		names = append(names, incidentPrefix+m.Id)
	}
	return names, err
}

// Execute implements journal.Domain.
func (s *State) Execute(cmd journal.Command) (_ journal.Outcome, changes []journal.Change, _ error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil, nil, err
	}
	if reads, ok := m.(*timelinepb.RecordReads); ok {
		return s.recordReads(reads)
	}
	if d, ok := m.(*timelinepb.Dismiss); ok {
		open := s.Incident(d.Id)
		if open == nil || open.EndMs != 0 {
			return Outcome{Fault: ErrEnded}, nil, nil
		}
		i := *open
		i.EndMs, i.Dismissed, i.User = max(d.AtMs, i.StartMs), true, d.User
		after := &Row{Name: incidentPrefix + d.Id, Incident: &i}
		return Outcome{Incident: &i}, []journal.Change{Change{Before: s.Put(after.Name, after).Before, After: after}}, nil
	}
	record := m.(*timelinepb.Record)
	if record.IfVersion != s.Head().Version {
		return Outcome{Fault: fault.New(fault.Conflict, "another node has recorded activity meanwhile")}, nil, nil
	}
	for _, r := range record.Rows {
		c := Change{Before: s.Get(r.GetName()), Content: r.GetContent()}
		if len(r.GetBody()) > 0 {
			c.After = &Row{Name: r.Name}
			if err := json.Unmarshal(r.Body, c.After); err != nil {
				return nil, nil, fmt.Errorf("decode row %s of the timeline: %w", r.Name, err)
			}
		}
		dismissed := c.Before != nil && c.Before.Incident != nil && c.Before.Incident.Dismissed
		if c.After == nil && c.Before != nil || c.After != nil && !dismissed {
			s.Put(r.GetName(), c.After)
			changes = append(changes, c)
		}
	}
	return Outcome{}, changes, nil
}

// ErrEnded means that an incident can't be dismissed, because it is not open.
var ErrEnded = fault.New(fault.NotFound, "this incident has already ended")

// Owns implements journal.Domain.
func (*State) Owns(kind journal.Kind) bool { return kind >= KindRecord && kind <= KindRecordReads }

// Refused implements journal.Domain.
func (*State) Refused(f *fault.Error) journal.Outcome { return Outcome{Fault: f} }

// Empty implements journal.Domain.
func (*State) Empty() journal.Domain { return NewState() }

// Load implements journal.Domain.
func (s *State) Load(c journal.Change) { s.ApplyExternal(c) }

// ApplyExternal implements journal.Domain.
func (s *State) ApplyExternal(changes ...journal.Change) {
	for _, c := range changes {
		if c, ok := c.(Change); ok {
			s.Put(cmp.Or(c.After, c.Before).Name, c.After)
		}
	}
}

// AuditRecords implements journal.Domain.
func (*State) AuditRecords(_ string, cmd journal.Command, out journal.Outcome) []journal.AuditRecord {
	if cmd.Kind != KindDismiss {
		return nil
	}
	m, _ := messages.Decode(cmd) // Execute returns the same error, which stops the node
	d, _ := m.(*timelinepb.Dismiss)
	r := journal.AuditRecord{Action: "incident.dismiss", User: d.GetUser(), IP: d.GetIp(), Part: d.GetId()}
	if o, _ := out.(Outcome); o.Incident != nil {
		r.Namespace, r.Group, r.Name = o.Incident.Key.Namespace, o.Incident.Key.Group, o.Incident.Key.Name
	}
	return []journal.AuditRecord{r}
}
