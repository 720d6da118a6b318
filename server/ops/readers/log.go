// Package readers records which applications read which configurations. Each node notes the reads that it serves in a Log, and
// its Recorder stores what is new in the timeline. See DESIGN.md.
package readers

import (
	"hash/maphash"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

const (
	// maxUnsaved limits the reads in a Log, to about 20 MB. A reader counts as readerWeight reads.
	maxUnsaved   = 1 << 17
	readerWeight = 4
	// maxName limits the name of an application, in bytes.
	maxName = 128
)

// DayMs is the length of a day.
const DayMs = int64(24 * time.Hour / time.Millisecond)

// Day returns the number of the day in UTC that contains a time.
func Day(ms int64) int64 { return ms / DayMs }

// Client is the sender of a read. App and User are "" if it names none.
type Client struct {
	App, User string
	// IP and Connection are set for an SDK. They help to find its application if it names none. Connection is "" over HTTP.
	IP, Connection string
}

// source identifies a reader in a Log. Only a reader without a name has an address and a connection.
type source struct {
	timeline.ReaderID
	ip, connection string
}

type entry struct {
	files           map[resource.ConfigKey]timeline.Read
	firstMs, lostMs int64
	version         uint64
}

// Unsaved is a reader with the reads that a node hasn't stored yet, or has just stored.
type Unsaved struct {
	timeline.Reader
	// Connection is the ID of the connection of an SDK without a name, whose address is the only one of Hosts.
	Connection string `json:"connection,omitzero"`

	source  source
	firstMs int64
	version uint64
}

// NeedsName reports whether the reader is an SDK that names no application.
func (u *Unsaved) NeedsName() bool { return len(u.Hosts) > 0 }

// Log has the recent reads of one node. It is safe for concurrent use, and does nothing if it is nil.
type Log struct {
	clock clock.Clock
	seed  maphash.Seed
	// seen has the reads that were noted today. It may forget some, which are then noted again.
	seen atomic.Pointer[hashSet]
	// isFull is set while `size` has reached maxUnsaved.
	isFull atomic.Bool

	mu      sync.Mutex
	day     int64
	entries map[source]*entry
	size    int
	version uint64
}

// NewLog returns an empty log.
func NewLog(c clock.Clock) *Log {
	l := &Log{clock: c, seed: maphash.MakeSeed(), entries: make(map[source]*entry), day: Day(clock.Millis(c))}
	l.seen.Store(newHashSet(minSlots))
	return l
}

// Note records that a client has read a revision of a configuration. It retains k, but nothing of c. Only an application's
// first read of that revision in a day takes a lock or allocates.
func (l *Log) Note(c Client, k resource.ConfigKey, revision uint64) {
	if l == nil {
		return
	}
	if c.App = process.AppName(c.App); c.App != "" {
		c = Client{App: c.App}
	}
	namespace := l.mix(0, k.Namespace)
	hash := l.mix(l.mix(namespace+revision, k.Group), k.DataID)
	hash = l.mix(l.mix(l.mix(l.mix(hash, c.App), c.User), c.IP), c.Connection)
	seen := l.seen.Load()
	if seen.has(hash) || l.isFull.Load() && seen.has(namespace) {
		return
	}
	isRecord := apprecords.Is(k)
	nowMs := clock.Millis(l.clock)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.startDay(nowMs)
	switch {
	case isRecord:
	case l.size >= maxUnsaved:
		l.entryOf(source{ReaderID: timeline.ReaderID{Namespace: k.Namespace}}, nowMs).lostMs = nowMs
		hash = namespace
	default:
		id := timeline.ReaderID{Namespace: k.Namespace, App: StoredName(c.App), User: strings.Clone(c.User)}
		e := l.entryOf(source{id, strings.Clone(c.IP), strings.Clone(c.Connection)}, nowMs)
		l.add(e, k, timeline.Read{Group: k.Group, DataID: k.DataID, ReadMs: nowMs, Revision: revision})
	}
	l.seen.Store(l.seen.Load().with(hash))
}

// StoredName returns a copy of an application's name in the form in which it is stored.
func StoredName(app string) string {
	return strings.Clone(strings.ToValidUTF8(excerpt.LimitBytes(app, maxName), "?"))
}

func (l *Log) mix(hash uint64, text string) uint64 {
	const prime = 0x9e3779b97f4a7c15
	if text == "" {
		return hash * prime
	}
	return hash*prime + maphash.String(l.seed, text)
}

// startDay forgets which reads were noted if another day has begun. The log must be locked.
func (l *Log) startDay(nowMs int64) {
	if Day(nowMs) != l.day {
		l.day = Day(nowMs)
		l.seen.Store(newHashSet(minSlots))
	}
}

// entryOf returns the entry of a reader for a change. The log must be locked.
func (l *Log) entryOf(s source, nowMs int64) *entry {
	e := l.entries[s]
	if e == nil {
		e = &entry{files: make(map[resource.ConfigKey]timeline.Read), firstMs: nowMs}
		l.entries[s] = e
		l.grow(readerWeight)
	}
	l.version++
	e.version = l.version
	return e
}

func (l *Log) add(e *entry, k resource.ConfigKey, f timeline.Read) {
	before, isKnown := e.files[k]
	if !isKnown && len(e.files) == timeline.MaxReads {
		e.lostMs = max(e.lostMs, f.ReadMs)
		return
	}
	if !isKnown {
		l.grow(1)
	}
	e.files[k] = f.With(before)
}

func (l *Log) grow(by int) {
	l.size += by
	l.isFull.Store(l.size >= maxUnsaved)
}

// Filter selects readers. The zero value selects all.
type Filter struct {
	// Namespace is "" for all.
	Namespace string `json:"namespace,omitzero"`
	// Keys selects the readers that may have read one of these configurations. Their other files may be left out.
	Keys []resource.ConfigKey `json:"keys,omitzero"`
}

// Unsaved returns copies of the readers that f selects, in no particular order.
func (l *Log) Unsaved(f Filter) (list []Unsaved) {
	if l == nil {
		return nil
	}
	wanted := make(map[resource.ConfigKey]bool, len(f.Keys))
	for _, k := range f.Keys {
		wanted[k] = true
	}
	nowMs := clock.Millis(l.clock)
	l.mu.Lock()
	l.startDay(nowMs)
	for s, e := range l.entries {
		if f.Namespace != "" && s.Namespace != f.Namespace {
			continue
		}
		u := Unsaved{Connection: s.connection, source: s, firstMs: e.firstMs, version: e.version}
		u.ReaderID, u.LostMs = s.ReaderID, e.lostMs
		for k, read := range e.files {
			if len(wanted) == 0 || wanted[k] {
				u.Files = append(u.Files, read)
			}
		}
		if u.Files == nil && u.LostMs == 0 {
			continue
		}
		if s.ip != "" { // its other files may tell its name
			u.Hosts, u.Files = []string{s.ip}, slices.Collect(maps.Values(e.files))
		}
		list = append(list, u)
	}
	l.mu.Unlock()
	for _, u := range list {
		slices.SortFunc(u.Files, timeline.CompareReads)
	}
	return list
}

// rename moves the reads of an SDK without a name to its application.
func (l *Log) rename(u *Unsaved, app string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	from := l.entries[u.source]
	if from == nil {
		return
	}
	l.remove(u.source)
	to := l.entryOf(source{ReaderID: timeline.ReaderID{Namespace: u.Namespace, App: StoredName(app)}}, from.firstMs)
	to.lostMs = max(to.lostMs, from.lostMs)
	for k, f := range from.files {
		l.add(to, k, f)
	}
}

// drop removes a reader whose reads are stored, unless it has read more since.
func (l *Log) drop(u *Unsaved) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if e := l.entries[u.source]; e != nil && e.version == u.version {
		l.remove(u.source)
	}
}

func (l *Log) remove(s source) {
	l.grow(-readerWeight - len(l.entries[s].files))
	delete(l.entries, s)
	if len(l.entries) == 0 {
		l.entries = make(map[source]*entry) // a map doesn't shrink
	}
}
