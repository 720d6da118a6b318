package timeline

import (
	"bytes"
	"compress/gzip"
	"encoding/gob"
	"errors"
	"hash/fnv"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
)

// MinuteMs is the period of a Minute.
const MinuteMs = 60_000

// Minute has what happened in one minute.
type Minute struct {
	// Levels has the healthy instances by namespace.
	Levels map[string]Level
	Events []Event
	// Ended has incidents that ended in this minute or shortly before.
	Ended []Incident
	// Actions and Operations are in the order in which they were stored.
	Actions    []Action
	Operations []Operation
}

// Level is the lowest and the last number of healthy instances in a minute.
type Level struct{ Low, Last int }

// addressesPerMinute limits the size of a minute in which all clients restart.
const addressesPerMinute = 5000

// Clone returns a copy that can be changed. m may be nil.
func (m *Minute) Clone() *Minute {
	if m == nil {
		return &Minute{}
	}
	return &Minute{maps.Clone(m.Levels), slices.Clone(m.Events), slices.Clone(m.Ended), slices.Clone(m.Actions), slices.Clone(m.Operations)}
}

// Add adds events in the order of their times, and merges those of one service or application.
func (m *Minute) Add(events []Event) {
	type subject struct {
		kind Kind
		key  resource.ServiceKey
	}
	at, room := make(map[subject]int, len(m.Events)), addressesPerMinute
	for i := range m.Events {
		e := &m.Events[i]
		at[subject{e.Kind, e.Key}], room = i, room-len(e.Addresses)
	}
	for _, e := range events {
		i, known := at[subject{e.Kind, e.Key}]
		if !known || e.Kind != Instances && e.Kind != Clients {
			i, at[subject{e.Kind, e.Key}] = len(m.Events), len(m.Events)
			m.Events = append(m.Events, Event{Kind: e.Kind, SinceMs: e.SinceMs, Key: e.Key, Before: e.Before, Low: e.Low})
		}
		x := &m.Events[i]
		x.AtMs, x.Low, x.After = e.AtMs, min(x.Low, e.Low), e.After
		x.Up, x.Down, x.Offline = x.Up+e.Up, x.Down+e.Down, x.Offline+e.Offline
		n := min(len(e.Addresses), MaxAddresses-len(x.Addresses), room)
		x.Addresses, room = append(slices.Clip(x.Addresses), e.Addresses[:n]...), room-n
	}
}

// SetLevels records the numbers of healthy instances by namespace.
func (m *Minute) SetLevels(healthy map[string]int) {
	levels := make(map[string]Level, len(healthy))
	for namespace, n := range healthy {
		if levels[namespace] = (Level{n, n}); m.Levels != nil {
			levels[namespace] = Level{min(m.Levels[namespace].Low, n), n}
		}
	}
	m.Levels = levels
}

// encode writes the levels first, so that they can be read alone.
func (m *Minute) encode() ([]byte, error) {
	var b bytes.Buffer
	z, _ := gzip.NewWriterLevel(&b, gzip.BestSpeed) // the level is valid
	w := gob.NewEncoder(z)
	err := errors.Join(w.Encode(m.Levels), w.Encode(Minute{Events: m.Events, Ended: m.Ended, Actions: m.Actions, Operations: m.Operations}), z.Close())
	return b.Bytes(), err
}

func decodeMinute(content []byte, onlyLevels bool) (*Minute, error) {
	z, err := gzip.NewReader(bytes.NewReader(content))
	if err != nil {
		return nil, err
	}
	m, r := &Minute{}, gob.NewDecoder(z)
	if err := r.Decode(&m.Levels); err != nil || onlyLevels {
		return m, err
	}
	return m, r.Decode(m)
}

// Page is the index entry of a Minute. It is immutable.
type Page struct {
	// AtMs is the start of the minute. Version and RanMs are those of the last Head that changed it.
	AtMs    int64  `json:"atMs"`
	Version uint64 `json:"version"`
	RanMs   int64  `json:"ranMs"`
	// SinceMs is the earliest start of its ended incidents, gaps and outages, 0 if it has none.
	SinceMs int64 `json:"sinceMs,omitzero"`
	// Size is the number of events, ended incidents, actions and operations in the minute. Low is each namespace's lowest
	// number of healthy instances in the minute, summed over all namespaces.
	Size      int  `json:"size"`
	Low       int  `json:"low,omitzero"`
	HasLevels bool `json:"hasLevels,omitzero"`
	// Words is a Bloom filter; see MayHave.
	Words []byte `json:"words"`
}

// maxWordBytes is the maximum size of Page.Words.
const maxWordBytes = 256

// MayHave returns false if no event has this word as its namespace, its name, or its kind up to the dot. It ignores case.
func (p *Page) MayHave(word string) bool {
	bits := p.bits(word)
	return !slices.ContainsFunc(bits[:], func(bit uint64) bool { return p.Words[bit/8]&(1<<(bit%8)) == 0 })
}

func (p *Page) addWord(word string) {
	for _, bit := range p.bits(word) {
		p.Words[bit/8] |= 1 << (bit % 8)
	}
}

func (p *Page) bits(word string) [3]uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(strings.ToLower(word))) // never fails
	sum, n := h.Sum64(), uint64(8*len(p.Words))
	return [3]uint64{sum % n, (sum >> 16) % n, (sum >> 32) % n}
}

// Group returns the kind up to the dot.
func (k Kind) Group() string {
	group, _, _ := strings.Cut(string(k), ".")
	return group
}

func (m *Minute) page(atMs int64, h *Head) *Page {
	p := &Page{AtMs: atMs, Version: h.Version, RanMs: h.RanMs, Size: len(m.Events) + len(m.Ended) + m.countActions(), SinceMs: math.MaxInt64, HasLevels: m.Levels != nil}
	p.Words = make([]byte, min(8+3*len(m.Events), maxWordBytes))
	for i := range m.Events {
		e := &m.Events[i]
		for _, word := range [...]string{e.Kind.Group(), e.Key.Namespace, e.Key.Name} {
			p.addWord(word)
		}
		if e.Kind == Gap || e.Kind.IsOutage() {
			p.SinceMs = min(p.SinceMs, e.SinceMs)
		}
	}
	if m.countActions() > 0 {
		p.addWord(actionWord)
	}
	for i := range m.Ended {
		p.SinceMs = min(p.SinceMs, m.Ended[i].StartMs)
	}
	if p.SinceMs == math.MaxInt64 {
		p.SinceMs = 0
	}
	for _, l := range m.Levels {
		p.Low += l.Low
	}
	return p
}
