package ops

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/ops/readers"
)

// HeaderInspect is the HTTP header with which a program says that it reads a configuration only to show, compare or change it.
const HeaderInspect = "Nacre-Inspect"

// noteRead records the caller as a reader of a stored configuration.
func (c *Caller) noteRead(k config.Key, revision uint64) {
	if c.mode == system {
		return
	}
	client := readers.Client{App: c.from.App}
	if c.user != nil {
		client.User = c.user.Name
	}
	if c.from.SDK {
		client.IP, client.Connection = c.from.IP, c.from.Connection
	}
	c.d.Reads.Note(client, k, revision)
}

// NoteFetch records that the caller has read a configuration through Nacre's own API. Only a caller with an API token becomes a reader.
func (o Configs) NoteFetch(c Caller, k config.Key) {
	if e := o.formal(k); e != nil && c.user != nil && c.user.Token != nil && c.views(k) {
		c.noteRead(e.Key, e.Revision)
	}
}

// Reader is an application that has read a configuration.
type Reader struct {
	// App is "" for a reader without a name, which is known by its User. That is "" without a login.
	App, User string
	// ReadMs is a time of the last day on which it read the file. It is 0 if it has only subscribed.
	ReadMs int64
	// IdleDays is how many days ago the read last counted, in UTC. It is 0 for as long as the application runs.
	IdleDays int
	// Runs means that it has clients now that may depend on the file, and Subscribes that one of them subscribes to the file.
	Runs, Subscribes bool
	// MayRun takes the place of Runs for a reader without a name, of which it is only known that some client runs on its host.
	MayRun bool
	// HasCurrent means that one of its clients has read the published version.
	HasCurrent bool
	// MayHaveOlder means that, although it HasCurrent, a process that read an earlier version may still be running.
	MayHaveOlder bool
}

// WaitsForRestart reports whether the reader runs with an earlier version, and isn't notified of the published one.
func (r Reader) WaitsForRestart() bool { return r.Runs && !r.Subscribes && !r.HasCurrent }

// Name returns the application or, without one, the user. It may be "".
func (r Reader) Name() string { return cmp.Or(r.App, r.User) }

// Readers is what is known about the readers of a configuration.
type Readers struct {
	// List has the latest readers first.
	List []Reader
	// IsPartial means that an application that reads too many files to record may be using this one, too.
	IsPartial bool
	// MayBeNeeded means that there are no recent readers, but an application that wasn't seen starting may have read it.
	MayBeNeeded bool
}

// MayLackSome reports whether a running application may use the configuration, although List lacks it.
func (r Readers) MayLackSome() bool { return r.IsPartial || r.MayBeNeeded }

// Recent returns the readers of the last 30 days.
func (r Readers) Recent() []Reader {
	return withoutAny(r.List, func(x Reader) bool { return x.IdleDays > readers.Recent })
}

// Unsubscribed returns the readers of the last 30 days that aren't notified of a change.
func (r Readers) Unsubscribed() []Reader {
	return withoutAny(r.Recent(), func(x Reader) bool { return x.Subscribes })
}

// readRecord has the stored and the unsaved reads at one time.
type readRecord struct {
	d           *Deps
	nowMs       int64
	byNamespace map[string][]*timeline.Reader
	fleet       readerFleet
	missing     []clusterquery.MissingNode
	// starts has the result of Fleet.Starts by namespace.
	starts func() map[string][]readers.Start
}

// readRecordOf asks all nodes for the readers that f selects. The record may have more.
func (d *Deps) readRecordOf(ctx context.Context, f readers.Filter) *readRecord {
	x := &readRecord{d: d, nowMs: clock.Millis(d.Clock), byNamespace: make(map[string][]*timeline.Reader)}
	if d.Reads == nil {
		return x
	}
	x.fleet = Clients{d}.fleet(ctx, Caller{d: d, mode: system})
	var unsaved []readers.Unsaved
	unsaved, x.missing = d.Nodes.UnsavedReads(ctx, f) // first, because a node drops the reads that it has stored
	record := readers.Merge(d.Timeline.Readers(), unsaved, x.fleet)
	for _, r := range record {
		if r.Namespace == cmp.Or(f.Namespace, r.Namespace) {
			x.byNamespace[r.Namespace] = append(x.byNamespace[r.Namespace], r)
		}
	}
	x.starts = sync.OnceValue(func() map[string][]readers.Start {
		all := make(map[string][]readers.Start)
		list := x.fleet.Starts(record)
		if len(f.Keys) > 0 && slices.ContainsFunc(list, mustRestart) { // the unsaved read of another file may show a start
			others, _ := d.Nodes.UnsavedReads(ctx, readers.Filter{Namespace: f.Namespace})
			list = x.fleet.Starts(readers.Merge(d.Timeline.Readers(), others, x.fleet))
		}
		for _, s := range list {
			all[s.Namespace] = append(all[s.Namespace], s)
		}
		return all
	})
	return x
}

// ranMs returns a time of the last day on which a reader has run.
func (x *readRecord) ranMs(r *timeline.Reader) (_ int64, runs bool) {
	if runs, _ = x.fleet.Runs(r); runs {
		return x.nowMs, true
	}
	return r.RanMs, false
}

func (x *readRecord) daysSince(ms int64) int {
	return int(max(readers.Day(x.nowMs)-readers.Day(ms), 0))
}

// endOfDay returns the time of the last read that a record of the time ms can stand for. A node notices a new day with its next batch.
func endOfDay(ms int64) int64 {
	return (readers.Day(ms)+1)*readers.DayMs + (readers.Interval + time.Minute).Milliseconds()
}

// lostUntilMs returns the time until which reads in a namespace may be missing for lack of room, or 0 if none are.
func (x *readRecord) lostUntilMs(namespace string) (ms int64) {
	for _, r := range x.byNamespace[namespace] {
		if r.LostMs != 0 {
			ranMs, _ := x.ranMs(r)
			ms = max(ms, endOfDay(readers.LostMs(r, ranMs)))
		}
	}
	return ms
}

func (x *readRecord) describe(r *timeline.Reader, f timeline.Read) Reader {
	k := r.Key(f)
	ranMs, runs := x.ranMs(r)
	out := Reader{App: r.App, User: r.User, ReadMs: f.ReadMs, Subscribes: x.fleet.subscribes(r, k)}
	if !out.Subscribes {
		out.IdleDays = x.daysSince(readers.UsedMs(f, ranMs))
	}
	inUse := runs && readers.UsedMs(f, ranMs) >= ranMs
	out.Runs = out.Subscribes || inUse && r.App != ""
	out.MayRun = inUse && !out.Runs
	if e := (Configs{x.d}).formal(k); e != nil {
		out.HasCurrent = f.ReadMs != 0 && f.Revision >= e.Revision
		hadBoth := out.HasCurrent && f.HadOlder && out.Runs && !out.Subscribes
		out.MayHaveOlder = hadBoth && x.fleet.OldestStartMs(r) < e.ModifiedMs
	}
	return out
}

func (x *readRecord) of(k config.Key) (out Readers) {
	if apprecords.Is(k) { // their reads aren't recorded
		return out
	}
	out.IsPartial = x.lostUntilMs(k.Namespace) > x.nowMs
	for _, r := range x.byNamespace[k.Namespace] {
		if f, found := r.Find(k.Group, k.DataID); found {
			out.List = append(out.List, x.describe(r, f))
		}
	}
	slices.SortFunc(out.List, compareReaders)
	out.MayBeNeeded = len(x.missing)+len(out.Recent()) == 0 && x.mayBeNeeded(k)
	return out
}

// mayHaveStartedWith reports whether a reader that may be running has read the published version of a file without subscribing.
func (x *readRecord) mayHaveStartedWith(k config.Key) bool {
	e := Configs{x.d}.formal(k)
	return e != nil && slices.ContainsFunc(x.byNamespace[k.Namespace], func(r *timeline.Reader) bool {
		f, found := r.Find(k.Group, k.DataID)
		if !found || f.Revision < e.Revision {
			return false
		}
		reader := x.describe(r, f)
		return reader.MayRun || reader.Runs && !reader.Subscribes
	})
}

// waitingFor returns the running applications that may lack the published version of a file with subscribers. Most of its readers
// are these subscribers, so it looks at the connected clients only if the record leaves a doubt.
func (x *readRecord) waitingFor(k config.Key) (out Readers) {
	e := Configs{x.d}.formal(k)
	for _, r := range x.byNamespace[k.Namespace] {
		f, found := r.Find(k.Group, k.DataID)
		if !found || e == nil || r.App == "" {
			continue
		}
		hasReadOlder := f.ReadMs != 0 && (f.Revision < e.Revision || f.HadOlder)
		if !hasReadOlder || x.daysSince(f.SubscribedMs) == 0 {
			continue
		}
		if reader := x.describe(r, f); reader.WaitsForRestart() || reader.MayHaveOlder {
			out.List = append(out.List, reader)
		}
	}
	return out
}

func compareReaders(a, b Reader) int {
	isAnonymous := func(r Reader) int { return 1 - min(len(r.Name()), 1) }
	return cmp.Or(a.IdleDays-b.IdleDays, isAnonymous(a)-isAnonymous(b), cmp.Compare(a.Name(), b.Name()), cmp.Compare(a.User, b.User))
}

// filesOf returns the files that a reader has used in its last 30 days, which may be long ago.
func (x *readRecord) filesOf(r *timeline.Reader) []timeline.Read {
	lastDay := readers.Day(readers.ActiveMs(r))
	return withoutAny(r.Files, func(f timeline.Read) bool { return lastDay-readers.Day(readers.UsedMs(f, r.RanMs)) > readers.Recent })
}

// Readers returns the readers of each configuration on all nodes. It returns none for a configuration that the caller may neither
// view nor change.
func (o Clients) Readers(ctx context.Context, c Caller, keys []config.Key) map[config.Key]Readers {
	keys = withoutAny(keys, func(k config.Key) bool { return !c.seesDelivery(k) })
	if len(keys) == 0 {
		return nil
	}
	x := o.d.readRecordOf(ctx, readers.Filter{Keys: keys})
	all := make(map[config.Key]Readers, len(keys))
	for _, k := range keys {
		all[k] = x.of(k)
	}
	return all
}

// ReadBy returns the configurations of a namespace ("" for all) that an application has read in its last 30 days, as far as the
// caller may view them.
func (o Configs) ReadBy(ctx context.Context, c Caller, namespace, app string) map[config.Key]Reader {
	if app == "" {
		return nil
	}
	files := make(map[config.Key]Reader)
	x := o.d.readRecordOf(ctx, readers.Filter{Namespace: namespace})
	for _, list := range x.byNamespace {
		for _, r := range list {
			if r.App != app {
				continue
			}
			for _, f := range x.filesOf(r) {
				if c.views(r.Key(f)) {
					files[r.Key(f)] = x.describe(r, f)
				}
			}
		}
	}
	return files
}

// maxNamedReaders is how many readers a warning names.
const maxNamedReaders = 10

// missedByReaders returns a warning if a change deletes a configuration that was read in the last 30 days, or may have been read
// before Nacre watched. No person would see a warning about a request through the APIs of Nacos, so those get none.
func (o Configs) missedByReaders(ctx context.Context, by *authority, ch *candidate) []Disturbance {
	c := by.caller
	if !by.applies(ruleReaders, ch) || c.usesNacosAPI() || o.d.Reads == nil {
		return nil
	}
	e := o.formal(ch.Key)
	if e == nil || !c.seesDelivery(ch.Key) {
		return nil
	}
	if by.reads[ch.Key.Namespace] == nil {
		if by.reads == nil {
			by.reads, by.watches = make(map[string]*readRecord), make(map[string]*Watch)
		}
		by.reads[ch.Key.Namespace] = o.d.readRecordOf(ctx, readers.Filter{Namespace: ch.Key.Namespace})
	}
	x := by.reads[ch.Key.Namespace]
	d := Disturbance{Key: ch.Key, Kind: OfReaders, Effect: Missed, Readers: x.of(ch.Key).Recent()}
	// On a new server, the watch begins with the first batch, but no earlier read is missing.
	predatesWatch := e.CreatedMs < o.d.Timeline.WatchedMs()-2*readers.Interval.Milliseconds()
	if len(d.Readers) == 0 && predatesWatch && !apprecords.Is(ch.Key) {
		if by.watches[ch.Key.Namespace] == nil {
			by.watches[ch.Key.Namespace] = new(x.watchOf(ch.Key.Namespace).shownTo(ctx, c))
		}
		d.Unwatched = by.watches[ch.Key.Namespace].MustRestart
	}
	if len(d.Readers)+len(d.Unwatched) == 0 {
		return nil
	}
	return []Disturbance{d}
}

// ReaderNames returns the names of readers for an API. A reader with neither a name nor a user is "".
func ReaderNames(list []Reader) (names []string) {
	for _, r := range list {
		names = append(names, r.Name())
	}
	return names
}

// joinNames lists the first names of readers.
func joinNames(all []string) string {
	names := slices.Clone(all[:min(len(all), maxNamedReaders)])
	for i := range names {
		names[i] = cmp.Or(names[i], "an unnamed client")
	}
	list := strings.Join(names, ", ")
	if more := len(all) - len(names); more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return list
}

func (d Disturbance) whoReads() string {
	if len(d.Readers) == 0 {
		const text = "%s may be needed by %s, whose reads at startup are unknown until a restart"
		return fmt.Sprintf(text, d.Key.DataID, joinNames(d.Unwatched))
	}
	const text = "%s was read in the last 30 days by %s, which may fail to start without it"
	return fmt.Sprintf(text, d.Key.DataID, joinNames(ReaderNames(d.Readers)))
}
