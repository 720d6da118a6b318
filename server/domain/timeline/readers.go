package timeline

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/timeline/timelinepb"
)

// Limits of a Reader.
const (
	MaxReads = 2000
	MaxHosts = 32
)

// ReaderID identifies an application in one namespace. A reader without a name is known by its User, which is "" without a login.
type ReaderID struct {
	Namespace string `json:"namespace"`
	App       string `json:"app,omitzero"`
	User      string `json:"user,omitzero"`
}

func (id ReaderID) row() string {
	return readerPrefix + digest(resource.ServiceKey{Namespace: id.Namespace, Group: id.User, Name: id.App})
}

// Reader has the configurations that an application has read. It is immutable. Its times are exact only to the day in UTC.
type Reader struct {
	ReaderID
	// Files is sorted by CompareReads.
	Files []Read `json:"files,omitzero"`
	// Hosts has the latest addresses of SDKs without a name, by which they are recognized while they run.
	Hosts []string `json:"hosts,omitzero"`
	// RanMs is when the reader was last seen running.
	RanMs int64 `json:"ranMs,omitzero"`
	// IsResident means that the application has had subscriptions or instances in this namespace. Its namesakes in other
	// namespaces are then other stages of it.
	IsResident bool `json:"resident,omitzero"`
	// LostMs is the time of the last read for which there was no room. It may have been a read of any file of the namespace.
	LostMs int64 `json:"lostMs,omitzero"`
	// Starts has addresses at which the reader was seen starting, so that the files which it reads only then are known. One is
	// enough for an application with a name.
	Starts []string `json:"starts,omitzero"`
	// UnseenMs is when it last ran without having been seen starting. It may have needed any file of the namespace.
	UnseenMs int64 `json:"unseenMs,omitzero"`
	// OldestStartMs is an exact time before which none of its running processes has started. It is 0 if none is known.
	OldestStartMs int64 `json:"oldestStartMs,omitzero"`
}

// IsEmpty reports whether the reader has nothing that is worth storing.
func (r *Reader) IsEmpty() bool {
	return len(r.Files)+len(r.Starts) == 0 && r.LostMs == 0 && r.UnseenMs == 0
}

// Read says when a reader last read a configuration, and when it last subscribed to it. One of the times may be 0.
type Read struct {
	Group        string `json:"g"`
	DataID       string `json:"d"`
	ReadMs       int64  `json:"r,omitzero"`
	SubscribedMs int64  `json:"s,omitzero"`
	// Revision is the newest one that it has read. It isn't kept up to date for a subscriber.
	Revision uint64 `json:"v,omitzero"`
	// HadOlder means that it has also read an earlier revision, which one of its processes may still have.
	HadOlder bool `json:"o,omitzero"`
}

// With returns a read that has the facts of both.
func (f Read) With(more Read) Read {
	differ := f.Revision != 0 && more.Revision != 0 && f.Revision != more.Revision
	f.HadOlder = f.HadOlder || more.HadOlder || differ
	f.ReadMs, f.SubscribedMs, f.Revision = max(f.ReadMs, more.ReadMs), max(f.SubscribedMs, more.SubscribedMs), max(f.Revision, more.Revision)
	return f
}

// CompareReads orders reads by their configurations.
func CompareReads(a, b Read) int {
	return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.DataID, b.DataID))
}

// Key returns the configuration of one of the reader's files.
func (r *Reader) Key(f Read) resource.ConfigKey {
	return resource.ConfigKey{Namespace: r.Namespace, Group: f.Group, DataID: f.DataID}
}

// Find returns the reader's record of a configuration in its namespace.
func (r *Reader) Find(group, dataID string) (Read, bool) {
	i, found := slices.BinarySearchFunc(r.Files, Read{Group: group, DataID: dataID}, CompareReads)
	if !found {
		return Read{}, false
	}
	return r.Files[i], true
}

// With returns a reader that has the facts of both, with the ID of r. Files beyond `limit` only leave a trace in LostMs.
func (r *Reader) With(more *Reader, limit int) *Reader {
	next := &Reader{
		ReaderID: r.ReaderID, Files: slices.Clone(r.Files),
		Hosts: latestHosts(more.Hosts, r.Hosts), Starts: latestHosts(more.Starts, r.Starts),
		RanMs: max(r.RanMs, more.RanMs), IsResident: r.IsResident || more.IsResident, LostMs: max(r.LostMs, more.LostMs),
		UnseenMs: max(r.UnseenMs, more.UnseenMs), OldestStartMs: max(r.OldestStartMs, more.OldestStartMs),
	}
	for _, f := range more.Files {
		switch i, found := slices.BinarySearchFunc(r.Files, f, CompareReads); {
		case found:
			next.Files[i] = next.Files[i].With(f)
		case len(next.Files) < limit:
			next.Files = append(next.Files, f)
		default:
			next.LostMs = max(next.LostMs, f.ReadMs, f.SubscribedMs)
		}
	}
	slices.SortFunc(next.Files, CompareReads)
	return next
}

func latestHosts(newer, older []string) []string {
	all := slices.Clone(newer)
	for _, host := range older {
		if len(all) < MaxHosts && !slices.Contains(all, host) {
			all = append(all, host)
		}
	}
	return all
}

// ReaderUpdate adds facts to a stored Reader, and then removes others. A reader that is then empty is deleted.
type ReaderUpdate struct {
	Reader
	// Forget has files that are removed, unless they have been read again since.
	Forget []Read `json:"forget,omitzero"`
	// ForgetLostMs clears LostMs, unless that is later.
	ForgetLostMs int64 `json:"forgetLostMs,omitzero"`
	// ForgetStarts clears Starts and UnseenMs.
	ForgetStarts bool `json:"forgetStarts,omitzero"`
}

// Reader returns a reader, which has only its ID if it isn't stored.
func (s *State) Reader(id ReaderID) *Reader {
	if r := s.Get(id.row()); r != nil && r.Reader != nil {
		return r.Reader
	}
	return &Reader{ReaderID: id}
}

// Readers returns all stored readers in no particular order.
func (s *State) Readers() []*Reader {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Collect(maps.Values(s.readers))
}

// WatchedMs returns the time from which all nodes have recorded reads, or 0 if they don't yet.
func (s *State) WatchedMs() int64 {
	if r := s.Get(watchRow); r != nil {
		return r.WatchedMs
	}
	return 0
}

func decodeUpdates(m *timelinepb.RecordReads) ([]ReaderUpdate, error) {
	updates := make([]ReaderUpdate, len(m.Updates))
	for i, body := range m.Updates {
		if err := json.Unmarshal(body, &updates[i]); err != nil {
			return nil, fmt.Errorf("decode a reader of the timeline: %w", err)
		}
	}
	return updates, nil
}

// recordReads merges the updates into the stored readers, so that all nodes can store theirs without a condition.
func (s *State) recordReads(m *timelinepb.RecordReads) (_ journal.Outcome, changes []journal.Change, _ error) {
	updates, err := decodeUpdates(m)
	if err != nil {
		return nil, nil, err
	}
	put := func(name string, after *Row) {
		if before := s.Put(name, after).Before; before != nil || after != nil {
			changes = append(changes, Change{Before: before, After: after})
		}
	}
	if s.WatchedMs() == 0 {
		put(watchRow, &Row{Name: watchRow, WatchedMs: m.AtMs})
	}
	for _, u := range updates {
		next := s.Reader(u.ReaderID).With(&u.Reader, MaxReads)
		next.Files = slices.DeleteFunc(next.Files, func(f Read) bool {
			i, found := slices.BinarySearchFunc(u.Forget, f, CompareReads)
			return found && u.Forget[i] == f
		})
		if next.LostMs <= u.ForgetLostMs {
			next.LostMs = 0
		}
		if u.ForgetStarts {
			next.Starts, next.UnseenMs = nil, 0
		}
		if len(next.Files) == 0 {
			next.Files = nil // as it is decoded from the database
		}
		if next.IsEmpty() {
			put(u.row(), nil)
		} else {
			put(u.row(), &Row{Name: u.row(), Reader: next})
		}
	}
	return Outcome{}, changes, nil
}

// CanRecordReads reports whether all nodes know the command of RecordReads.
func (s *Service) CanRecordReads() bool {
	return journal.CanUse(s.journal, "nacre.timeline.RecordReads")
}

// RecordReads stores updates of different readers. The time of the first call becomes WatchedMs.
func (s *Service) RecordReads(ctx context.Context, nowMs int64, updates []ReaderUpdate) error {
	m := &timelinepb.RecordReads{AtMs: nowMs}
	for i := range updates {
		body, _ := json.Marshal(&updates[i]) // has only numbers and texts
		m.Updates = append(m.Updates, body)
	}
	_, err := journal.SubmitMessage[Outcome](ctx, s.journal, submitTimeout, KindRecordReads, m)
	return err
}
