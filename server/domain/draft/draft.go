// Package draft stores unpublished edits of configurations.
//
// A draft belongs to one user and one configuration. Its content is stored on disk only; memory holds an Info
// for each draft.
package draft

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"maps"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/draft/draftpb"
)

// Draft is the unpublished content of a configuration, with its attributes.
type Draft struct {
	User                      string
	Key                       resource.ConfigKey
	Content                   []byte
	Type, Desc, AppName, Tags string
	Owner                     string
	// DataKey is the name of the key that encrypts the stored content, or "" if Content is unencrypted. A Service
	// always returns drafts decrypted.
	DataKey string
	// BaseRevision and BaseMD5 identify the published version that the draft is based on. BaseRevision is 0
	// for a new configuration.
	BaseRevision uint64
	BaseMD5      string
	// Version increases with each save. Save sets it.
	Version uint64
	// SavedMs is the time of the last save in Unix milliseconds. Save sets it.
	SavedMs int64
}

// Digest returns the hexadecimal SHA-256 of the draft's content and attributes.
func (d *Draft) Digest() string {
	h := sha256.New()
	var n [8]byte
	add := func(s string) {
		binary.LittleEndian.PutUint64(n[:], uint64(len(s)))
		h.Write(n[:])
		h.Write([]byte(s))
	}
	if d.Owner != "" { // the stored digests of drafts without an owner must stay valid
		// Prefix the owner with a marker. Without an owner, the input starts with the length of d.Type, which can
		// never equal this marker.
		h.Write([]byte("\xff\xff\xff\xff\xff\xff\xff\xff"))
		add(d.Owner)
	}
	for _, s := range []string{d.Type, d.Desc, d.AppName, d.Tags} {
		add(s)
	}
	h.Write(d.Content)
	return hex.EncodeToString(h.Sum(nil))
}

// pb returns the command that saves d, without its content and digest.
func (d *Draft) pb() *draftpb.Save {
	return &draftpb.Save{
		Of: of(d.User, d.Key), Type: d.Type, Desc: d.Desc, AppName: d.AppName, Tags: d.Tags, Owner: d.Owner,
		BaseRevision: d.BaseRevision, BaseMd5: d.BaseMD5,
	}
}

func (d *Draft) checkAttributes() error {
	for _, a := range []struct{ name, text string }{
		{"type", d.Type}, {"description", d.Desc}, {"application", d.AppName},
		{"list of tags", d.Tags}, {"owner", d.Owner}, {"digest", d.BaseMD5},
	} {
		switch {
		case !utf8.ValidString(a.text):
			return fault.New(fault.Invalid, "the %s must be UTF-8", a.name)
		case len(a.text) > maxAttribute:
			return fault.New(fault.Limited, "the %s has %d bytes, at most %d are allowed", a.name, len(a.text), maxAttribute)
		}
	}
	return nil
}

// Info is the part of a draft that is kept in memory. It is immutable.
type Info struct {
	User         string
	Key          resource.ConfigKey
	Version      uint64
	SavedMs      int64
	BaseRevision uint64
	BaseMD5      string
	// Size is the size of the content in bytes.
	Size int64
	// Digest is the result of Draft.Digest.
	Digest string
}

// Change is a change of a draft's row. Before is nil for a new draft. After is nil for a deleted draft.
type Change struct {
	Before *Info
	After  *Draft
	// AfterInfo is the Info of After.
	AfterInfo *Info
}

// Size implements journal.Change.
func (c Change) Size() int {
	if c.After == nil {
		return 0
	}
	return len(c.After.Content)
}

// Outcome is the result of a command. It implements journal.Outcome.
type Outcome struct {
	// Fault is the reason why the command was rejected, nil if it wasn't.
	Fault *fault.Error
	// Version is the version of the stored draft, 0 if there is none.
	Version uint64
}

// Err implements journal.Outcome.
func (o Outcome) Err() error { return journal.ErrOf(o.Fault) }

// CodeStale is the code of the Conflict fault when the draft was saved in another tab meanwhile.
const CodeStale fault.Code = "draftStale"

const firstKind journal.Kind = 500

// Command kinds of this package. Numbers must not be reused.
const (
	KindSave  = firstKind + 0
	KindDrop  = firstKind + 1
	KindSweep = firstKind + 2
)

// State holds the Info of all drafts in memory and decides commands on them. Only one goroutine may write;
// reads are safe at any time.
type State struct {
	mu     sync.RWMutex
	byUser map[string]map[resource.ConfigKey]*Info
	byKey  map[resource.ConfigKey]map[string]*Info
	bytes  int64
	others map[string]int64 // number of drafts per user that aren't loaded; see SetTotals
}

// NewState returns an empty state.
func NewState() *State {
	return &State{byUser: make(map[string]map[resource.ConfigKey]*Info), byKey: make(map[resource.ConfigKey]map[string]*Info)}
}

// put stores i and replaces the previous Info of the same user and key. s.mu must be held.
func (s *State) put(i *Info) {
	if before := s.byUser[i.User][i.Key]; before != nil {
		s.drop(before)
	}
	if s.byUser[i.User] == nil {
		s.byUser[i.User] = make(map[resource.ConfigKey]*Info)
	}
	if s.byKey[i.Key] == nil {
		s.byKey[i.Key] = make(map[string]*Info)
	}
	s.byUser[i.User][i.Key], s.byKey[i.Key][i.User] = i, i
	s.bytes += i.Size
}

// drop removes i, which must be stored. s.mu must be held.
func (s *State) drop(i *Info) {
	delete(s.byUser[i.User], i.Key)
	delete(s.byKey[i.Key], i.User)
	if len(s.byUser[i.User]) == 0 {
		delete(s.byUser, i.User)
	}
	if len(s.byKey[i.Key]) == 0 {
		delete(s.byKey, i.Key)
	}
	s.bytes -= i.Size
}

// Get returns the Info of a user's draft of a key, or nil if there is none.
func (s *State) Get(user string, key resource.ConfigKey) *Info {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.byUser[user][key]
}

// newestFirst sorts drafts by the time of their last save, the latest first.
func newestFirst(a, b *Info) int { return cmp.Or(cmp.Compare(b.SavedMs, a.SavedMs), compare(a, b)) }

func compare(a, b *Info) int {
	return cmp.Or(strings.Compare(a.User, b.User), strings.Compare(a.Key.Namespace, b.Key.Namespace),
		strings.Compare(a.Key.Group, b.Key.Group), strings.Compare(a.Key.DataID, b.Key.DataID))
}

// Of returns a user's drafts, the last saved first.
func (s *State) Of(user string) []*Info {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.SortedFunc(maps.Values(s.byUser[user]), newestFirst)
}

// Editing returns all users' drafts of a key, the last saved first.
func (s *State) Editing(key resource.ConfigKey) []*Info {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.SortedFunc(maps.Values(s.byKey[key]), newestFirst)
}

// All returns all drafts, sorted by user and key.
func (s *State) All() []*Info {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.all()
}

func (s *State) all() []*Info {
	var found []*Info
	for _, own := range s.byUser {
		found = slices.AppendSeq(found, maps.Values(own))
	}
	slices.SortFunc(found, compare)
	return found
}

var messages = journal.Messages{
	KindSave:  &draftpb.Save{},
	KindDrop:  &draftpb.Drop{},
	KindSweep: &draftpb.Sweep{},
}

// Decide executes cmd on the in-memory state. It returns the outcome and the changed rows.
func (s *State) Decide(cmd journal.Command) (Outcome, []journal.Change, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return Outcome{}, nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch m := m.(type) {
	case *draftpb.Save:
		out, changes := s.save(m)
		return out, changes, nil
	case *draftpb.Drop:
		current := s.byUser[m.Of.GetUser()][keyOf(m.Of)]
		if current == nil {
			return Outcome{}, nil, nil
		}
		s.drop(current)
		return Outcome{}, []journal.Change{Change{Before: current}}, nil
	case *draftpb.Sweep:
		return Outcome{}, s.sweep(m), nil
	}
	return Outcome{}, nil, nil
}

func (s *State) save(m *draftpb.Save) (Outcome, []journal.Change) {
	user, key := m.Of.GetUser(), keyOf(m.Of)
	current := s.byUser[user][key]
	// Versions keep increasing after a draft was deleted, so that a tab with the old version gets a conflict.
	out, next, size := Outcome{}, uint64(max(m.AtMs, 1)), int64(0)
	length := secret.Size(m.DataKey, int64(len(m.Content)))
	if current != nil {
		out.Version, size = current.Version, current.Size
		next = max(next, current.Version+1)
	}
	switch grown := s.bytes - size + length; {
	case out.Version != m.IfVersion:
		out.Fault = fault.New(fault.Conflict, "this draft was changed or discarded in another tab").WithCode(CodeStale)
		return out, nil
	case current == nil && m.MaxUser > 0 && int64(len(s.byUser[user]))+s.others[user] >= m.MaxUser:
		out.Fault = fault.New(fault.Limited, "limit of %d drafts reached; publish or discard some", m.MaxUser)
		return out, nil
	case m.MaxBytes > 0 && grown > m.MaxBytes && length > size:
		out.Fault = fault.New(fault.Limited, "the drafts would need %d bytes in total, the limit is %d; publish or discard some", grown, m.MaxBytes)
		return out, nil
	}
	if m.Resealed {
		next = out.Version
	}
	d := &Draft{
		User: user, Key: key, Content: m.Content, DataKey: m.DataKey, Type: m.Type, Desc: m.Desc, AppName: m.AppName, Tags: m.Tags, Owner: m.Owner,
		BaseRevision: m.BaseRevision, BaseMD5: m.BaseMd5, Version: next, SavedMs: m.AtMs,
	}
	info := &Info{
		User: user, Key: key, Version: next, SavedMs: m.AtMs, BaseRevision: m.BaseRevision, BaseMD5: m.BaseMd5,
		Size: length, Digest: m.Digest,
	}
	s.put(info)
	return Outcome{Version: next}, []journal.Change{Change{Before: current, After: d, AfterInfo: info}}
}

func (s *State) sweep(m *draftpb.Sweep) (changes []journal.Change) {
	for _, i := range s.all() {
		if i.SavedMs < m.BeforeMs && int64(len(changes)) < m.Limit {
			s.drop(i)
			changes = append(changes, Change{Before: i})
		}
	}
	return changes
}

func keyOf(of *draftpb.Of) resource.ConfigKey {
	return resource.ConfigKey{Namespace: of.GetNamespace(), Group: of.GetGroup(), DataID: of.GetDataId()}
}
