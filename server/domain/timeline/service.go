package timeline

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/timeline/timelinepb"
)

// Contents reads the encoded minutes from the database.
type Contents interface {
	// TimelineContents returns the contents of the rows that exist, by name.
	TimelineContents(ctx context.Context, names []string) (map[string][]byte, error)
}

const (
	submitTimeout = 10 * time.Second
	// maxCached limits the cache of decoded minutes, in events. That is about 15 MB.
	maxCached = 80_000
)

// Service reads and writes the timeline. It is safe for concurrent use.
type Service struct {
	*State
	journal  journal.Journal
	contents Contents
	// adding is a semaphore that lets only one call of AddActions run at a time.
	adding chan struct{}

	cacheMu sync.Mutex
	cache   map[*Page]*Minute
	cached  int
}

// New returns a service with an empty state. Call Use before anything else.
func New() *Service { return &Service{State: NewState(), adding: make(chan struct{}, 1)} }

// Use connects the service to the storage.
func (s *Service) Use(j journal.Journal, c Contents) { s.journal, s.contents = j, c }

// Minutes returns the minutes of these pages, which must not be changed. If onlyLevels is set, they may lack the rest.
// A minute that has just expired is empty.
func (s *Service) Minutes(ctx context.Context, pages []*Page, onlyLevels bool) ([]*Minute, error) {
	out := make([]*Minute, len(pages))
	var names []string
	s.cacheMu.Lock()
	for i, p := range pages {
		if out[i] = s.cache[p]; out[i] == nil {
			names = append(names, pageRow(p.AtMs))
		}
	}
	s.cacheMu.Unlock()
	if len(names) == 0 {
		return out, nil
	}
	contents, err := s.contents.TimelineContents(ctx, names)
	if err != nil {
		return nil, err
	}
	for i, p := range pages {
		switch content := contents[pageRow(p.AtMs)]; {
		case out[i] != nil:
		case content == nil:
			out[i] = &Minute{}
		default:
			if out[i], err = decodeMinute(content, onlyLevels); err != nil {
				return nil, fmt.Errorf("decode activity of %s: %w", time.UnixMilli(p.AtMs).UTC().Format(time.RFC3339), err)
			}
			if !p.HasLevels {
				out[i].Levels = nil
			}
			if !onlyLevels {
				s.remember(p, out[i])
			}
		}
	}
	return out, nil
}

func (s *Service) remember(p *Page, m *Minute) {
	s.cacheMu.Lock()
	defer s.cacheMu.Unlock()
	size := 10 + p.Size + len(m.Levels)
	for i := range m.Events {
		size += len(m.Events[i].Addresses) / 4
	}
	if s.cached += size; s.cache == nil || s.cached > maxCached {
		s.cache, s.cached = make(map[*Page]*Minute), size
	}
	s.cache[p] = m
}

// Batch is what the leader stores at once.
type Batch struct {
	// Head has the version of the head that it replaces.
	Head Head
	// Minutes are by their start.
	Minutes   map[int64]*Minute
	Incidents []*Incident
	Subjects  []*Subject
	// The following are deleted.
	Archived  []*Incident
	Forgotten []*Subject
	Expired   []*Page
}

// IsEmpty reports whether the batch has nothing but its head.
func (b *Batch) IsEmpty() bool {
	return len(b.Minutes)+len(b.Incidents)+len(b.Subjects)+len(b.Archived)+len(b.Forgotten)+len(b.Expired) == 0
}

// Record stores a batch. It returns a Conflict fault if another batch was stored since its head was read.
func (s *Service) Record(ctx context.Context, b *Batch) error {
	m := &timelinepb.Record{IfVersion: b.Head.Version}
	put := func(name string, r *Row, content []byte) {
		row := &timelinepb.Row{Name: name, Content: content}
		if m.Rows = append(m.Rows, row); r != nil {
			row.Body, _ = json.Marshal(r) // has only numbers and texts
		}
	}
	head := b.Head
	head.Version++
	put(headRow, &Row{Head: &head}, nil)
	for _, p := range b.Expired {
		put(pageRow(p.AtMs), nil, nil)
	}
	for atMs, minute := range b.Minutes {
		content, err := minute.encode()
		if err != nil {
			return fmt.Errorf("encode activity: %w", err)
		}
		put(pageRow(atMs), &Row{Page: minute.page(atMs, &head)}, content)
	}
	for _, i := range b.Incidents {
		put(incidentPrefix+i.ID(), &Row{Incident: i}, nil)
	}
	for _, i := range b.Archived {
		put(incidentPrefix+i.ID(), nil, nil)
	}
	for _, x := range b.Subjects {
		put(subjectPrefix+digest(x.Key), &Row{Subject: x}, nil)
	}
	for _, x := range b.Forgotten {
		put(subjectPrefix+digest(x.Key), nil, nil)
	}
	_, err := journal.SubmitMessage[Outcome](ctx, s.journal, submitTimeout, KindRecord, m)
	return err
}

// changeMinute applies `change` to the timeline's record of the minute that contains atMs, and stores the result at once instead of in the
// leader's next batch. It returns the same errors as Record.
func (s *Service) changeMinute(ctx context.Context, head Head, atMs int64, change func(*Minute)) error {
	atMs -= atMs % MinuteMs
	stored, err := s.Minutes(ctx, s.Pages(atMs, atMs+1), false)
	if err != nil {
		return err
	}
	minute := cmp.Or(stored...).Clone()
	change(minute)
	return s.Record(ctx, &Batch{Head: head, Minutes: map[int64]*Minute{atMs: minute}})
}

// Dismiss ends an open incident. It returns ErrEnded if there is none with this ID.
func (s *Service) Dismiss(ctx context.Context, by journal.Actor, id string, atMs int64) error {
	_, err := journal.SubmitMessage[Outcome](ctx, s.journal, submitTimeout, KindDismiss, &timelinepb.Dismiss{Id: id, User: by.User, Ip: by.IP, AtMs: atMs})
	return err
}
