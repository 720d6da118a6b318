package readers

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

const (
	// Interval is the default time between the batches of a node.
	Interval = 30 * time.Second
	// batchesPerRenewal is how often the leader looks at the subscribers and the running applications: every ten minutes.
	batchesPerRenewal = 20
	// nameWait is how long the reads of an SDK without a name stay unsaved. Spring reads its files first, and registers the instance
	// that tells its name when it has started.
	nameWait = 5 * time.Minute
	// The timeline keeps about maxReaders readers with maxStored reads in all, which take about 50 MB.
	maxReaders, maxStored = 10_000, 500_000
	// maxBatch limits the readers and reads of one command.
	maxBatch = 20_000
	// Recent is for how many days a read counts as a use of the file.
	Recent = 30
)

// Fleet describes the clients that are connected to all nodes at one time.
type Fleet interface {
	// NameOf returns the application of an SDK that names none, "" if it is unknown. isConnected means that it may get a name later.
	NameOf(*Unsaved) (app string, isConnected bool)
	// Runs reports whether a reader has clients, and whether these have subscriptions or instances in its namespace. For a reader
	// without a name, this is a guess: any client at one of its addresses counts.
	Runs(*timeline.Reader) (runs, isResident bool)
	// Subscriptions returns the configurations that each application subscribes to. The clients without a name are the application "".
	Subscriptions() map[string]map[resource.ConfigKey]bool
	// Starts returns the running applications that may read configurations, except those whose start the record has.
	Starts(record []*timeline.Reader) []Start
	// OldestStartMs returns a time before which no running process of a reader has started, or math.MaxInt64 if none is known.
	OldestStartMs(*timeline.Reader) int64
	// IsComplete reports whether all nodes have responded.
	IsComplete() bool
}

// Sight says whether Nacre has seen an application start, and so knows the files that it reads only then.
type Sight int

// The values of Sight. An application has the highest value of its processes.
const (
	// Unknown means that it uses HTTP, may never read configurations, and connected after the watch began.
	Unknown Sight = iota + 1
	// Early is like Unknown for an application that was there when the watch began.
	Early
	// Unseen means that it uses configurations, and has only reconnected.
	Unseen
	Seen
)

// Start is the Sight of an application or, without a name, of the clients at one address.
type Start struct {
	timeline.ReaderID
	IP    string
	Sight Sight
	// ConnectedMs is when its first connection was opened. With several processes, it is the latest of their times.
	ConnectedMs int64
}

// Config has what a Recorder needs. All fields are required.
type Config struct {
	Log      *Log
	Timeline *timeline.Service
	Logger   *slog.Logger
	Interval time.Duration
	// Fleet must not ask other nodes before a method of its result is called.
	Fleet func(context.Context) Fleet
	// Ready reports whether this node is in touch with the cluster, and Leads whether it is the leader.
	Ready, Leads func() bool
	// Exists reports whether there is a configuration, and HasNamespace whether there is a namespace.
	Exists       func(resource.ConfigKey) bool
	HasNamespace func(id string) bool
}

// Recorder stores the reads of one node. On the leader, it also renews the reads of subscribers and of running applications.
// It is safe for concurrent use.
type Recorder struct{ cfg Config }

// NewRecorder returns a recorder.
func NewRecorder(c Config) *Recorder { return &Recorder{c} }

// Run records until ctx ends.
func (r *Recorder) Run(ctx context.Context) error {
	failing := false
	for led := 0; ; {
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(r.cfg.Interval):
		}
		err := r.Store(ctx, nameWait)
		if r.cfg.Leads() {
			led++
		} else {
			led = 0
		}
		if err == nil && led%batchesPerRenewal == 2 { // not at once, because the clients of a new leader may be reconnecting
			err = r.Renew(ctx)
		}
		if err != nil && !failing && ctx.Err() == nil {
			r.cfg.Logger.Info("recording readers failed, retrying", "error", err)
		}
		failing = err != nil
	}
}

func (r *Recorder) canStore() bool { return r.cfg.Ready() && r.cfg.Timeline.CanRecordReads() }

// Store stores the reads of this node that the timeline lacks. Connected SDKs get the time `wait` to tell their application.
// Stored reads stay in the log until the next call, so that a node that hasn't applied them yet still finds them.
func (r *Recorder) Store(ctx context.Context, wait time.Duration) error {
	list := r.cfg.Log.Unsaved(Filter{}) // also starts a new day
	if !r.canStore() {
		return nil
	}
	b, fleet := r.newBatch(), r.cfg.Fleet(ctx)
	waiting := make(map[source]bool)
	for i := range list {
		u := &list[i]
		if !u.NeedsName() {
			continue
		}
		app, isConnected := fleet.NameOf(u)
		if app != "" {
			r.cfg.Log.rename(u, app)
		}
		waiting[u.source] = isConnected
	}
	if len(waiting) > 0 {
		list = r.cfg.Log.Unsaved(Filter{})
	}
	for i := range list {
		u := &list[i]
		isConnected, wasAsked := waiting[u.source]
		mayGetName := u.NeedsName() && (isConnected || !wasAsked) && b.nowMs-u.firstMs < wait.Milliseconds()
		if !mayGetName && !b.add(&u.Reader) {
			r.cfg.Log.drop(u)
		}
	}
	return b.submit(ctx)
}

// Renew records today's subscribers and running applications, and removes what is of no use anymore. It is the leader's task.
func (r *Recorder) Renew(ctx context.Context) error {
	if !r.canStore() {
		return nil
	}
	b, fleet := r.newBatch(), r.cfg.Fleet(ctx)
	subscribers := make(map[timeline.ReaderID][]timeline.Read)
	for app, keys := range fleet.Subscriptions() {
		for k := range keys {
			if id := (timeline.ReaderID{Namespace: k.Namespace, App: StoredName(app)}); r.cfg.Exists(k) && !apprecords.Is(k) {
				subscribers[id] = append(subscribers[id], timeline.Read{Group: k.Group, DataID: k.DataID, SubscribedMs: b.nowMs})
			}
		}
	}
	for id, files := range subscribers {
		b.add(&timeline.Reader{ReaderID: id, Files: files})
	}
	all := r.cfg.Timeline.Readers()
	for _, s := range fleet.Starts(all) {
		switch {
		case !r.cfg.HasNamespace(s.Namespace):
		case s.Sight == Seen:
			b.add(&timeline.Reader{ReaderID: s.ReaderID, Starts: []string{s.IP}})
		case s.Sight == Unseen:
			b.add(&timeline.Reader{ReaderID: s.ReaderID, UnseenMs: b.nowMs})
		}
	}
	for _, stored := range all {
		if runs, isResident := fleet.Runs(stored); runs {
			b.add(&timeline.Reader{ReaderID: stored.ReaderID, RanMs: b.nowMs, IsResident: isResident})
		}
		// This keeps a later reconnect from looking like an old process.
		if slices.ContainsFunc(stored.Files, func(f timeline.Read) bool { return f.HadOlder }) && fleet.IsComplete() {
			if ms := fleet.OldestStartMs(stored); ms > stored.OldestStartMs && ms <= b.nowMs {
				b.updateOf(stored.ReaderID).OldestStartMs = ms
			}
		}
		r.forgetDeleted(b, stored)
	}
	b.retire(all)
	return b.submit(ctx)
}

// forgetDeleted removes the reads of files that no longer exist. They stay for a while, because a deletion can be undone.
func (r *Recorder) forgetDeleted(b *batch, stored *timeline.Reader) {
	hasNamespace := r.cfg.HasNamespace(stored.Namespace)
	for _, f := range stored.Files {
		isOld := Day(b.nowMs)-Day(UsedMs(f, stored.RanMs)) > Recent
		if (isOld || !hasNamespace) && !r.cfg.Exists(stored.Key(f)) {
			u := b.updateOf(stored.ReaderID)
			u.Forget = append(u.Forget, f)
		}
	}
	if !hasNamespace && len(stored.Files) == 0 {
		u := b.updateOf(stored.ReaderID)
		u.ForgetLostMs, u.ForgetStarts = stored.LostMs, true
	}
}

// UsedMs returns a time of the last day on which a read counts, given when its reader last ran. A read counts for as long as its
// application runs. But if a subscription lasted beyond the day of the last read, the use has ended with that subscription.
func UsedMs(f timeline.Read, ranMs int64) int64 {
	if Day(f.SubscribedMs) > Day(f.ReadMs) {
		return f.SubscribedMs
	}
	return max(f.ReadMs, ranMs)
}

// LostMs is like UsedMs for the reads for which a reader had no room. It is 0 if there were none.
func LostMs(r *timeline.Reader, ranMs int64) int64 {
	if r.LostMs == 0 {
		return 0
	}
	return max(r.LostMs, ranMs)
}

// batch collects the facts that the timeline lacks.
type batch struct {
	timeline *timeline.Service
	nowMs    int64
	updates  map[timeline.ReaderID]*timeline.ReaderUpdate
	// room is how many more readers and reads the timeline takes.
	room func() *room
}

type room struct{ readers, reads int }

func (r *Recorder) newBatch() *batch {
	b := &batch{timeline: r.cfg.Timeline, nowMs: clock.Millis(r.cfg.Log.clock), updates: map[timeline.ReaderID]*timeline.ReaderUpdate{}}
	b.room = sync.OnceValue(func() *room {
		left := room{maxReaders, maxStored}
		for _, stored := range b.timeline.Readers() {
			left.readers--
			left.reads -= len(stored.Files)
		}
		return &left
	})
	return b
}

func (b *batch) updateOf(id timeline.ReaderID) *timeline.ReaderUpdate {
	if b.updates[id] == nil {
		b.updates[id] = &timeline.ReaderUpdate{Reader: timeline.Reader{ReaderID: id}}
	}
	return b.updates[id]
}

// add adds what the timeline doesn't know of a reader, and reports whether there is any. If the timeline has no room for another
// reader, its reads count as those of the namespace's clients without a name.
func (b *batch) add(r *timeline.Reader) bool {
	stored := b.timeline.Reader(r.ReaderID)
	if isNew := stored.IsEmpty() && b.updates[r.ReaderID] == nil; isNew {
		if b.room().readers--; b.room().readers < 0 {
			stored = b.timeline.Reader(timeline.ReaderID{Namespace: r.Namespace})
		}
	}
	news := timeline.Reader{Hosts: r.Hosts, RanMs: r.RanMs, IsResident: r.IsResident, LostMs: r.LostMs, UnseenMs: r.UnseenMs}
	if stored.ReaderID == r.ReaderID {
		news.Starts = r.Starts
	}
	for _, f := range r.Files {
		switch known, isKnown := stored.Find(f.Group, f.DataID); {
		case isKnown && !isNewer(f, known):
		case isKnown:
			news.Files = append(news.Files, f)
		case len(stored.Files) < timeline.MaxReads && b.room().reads > 0:
			b.room().reads--
			news.Files = append(news.Files, f)
		default:
			news.LostMs = max(news.LostMs, f.ReadMs, f.SubscribedMs)
		}
	}
	hasNewHost := len(r.Hosts) > 0 && len(stored.Hosts) < timeline.MaxHosts && !slices.Contains(stored.Hosts, r.Hosts[0])
	hasNewDay := Day(news.RanMs) > Day(stored.RanMs) || Day(news.LostMs) > Day(stored.LostMs) || Day(news.UnseenMs) > Day(stored.UnseenMs)
	movesIn := news.IsResident && !stored.IsResident
	if len(news.Files)+len(news.Starts) == 0 && !hasNewHost && !hasNewDay && !movesIn {
		return false
	}
	u := b.updateOf(stored.ReaderID)
	u.Reader = *u.With(&news, timeline.MaxReads)
	return true
}

// isNewer reports whether a read is worth a write. A subscriber reads each new revision, which tells nothing.
func isNewer(f, known timeline.Read) bool {
	subscribes := Day(known.SubscribedMs) >= Day(f.ReadMs)
	return Day(f.ReadMs) > Day(known.ReadMs) || Day(f.SubscribedMs) > Day(known.SubscribedMs) || f.Revision > known.Revision && !subscribes
}

// retire keeps a tenth of the timeline's room free. The readers that were active longest ago lose their names: their reads move
// to the clients without a name.
func (b *batch) retire(all []*timeline.Reader) {
	left := *b.room()
	hasRoom := func() bool { return left.readers >= maxReaders/10 && left.reads >= maxStored/10 }
	if hasRoom() {
		return
	}
	active := make(map[*timeline.Reader]int64, len(all))
	for _, r := range all {
		active[r] = ActiveMs(r)
	}
	slices.SortFunc(all, func(x, y *timeline.Reader) int { return cmp.Compare(active[x], active[y]) })
	for _, r := range all {
		isInUse := Day(active[r]) == Day(b.nowMs) || b.updates[r.ReaderID] != nil
		if hasRoom() || isInUse || r.App+r.User == "" {
			continue
		}
		heir := timeline.Reader{ReaderID: timeline.ReaderID{Namespace: r.Namespace}, LostMs: LostMs(r, r.RanMs)}
		if r.Starts == nil {
			heir.UnseenMs = r.UnseenMs
		}
		for _, f := range r.Files {
			heir.Files = append(heir.Files, timeline.Read{Group: f.Group, DataID: f.DataID, ReadMs: UsedMs(f, r.RanMs)})
		}
		inherited := b.updateOf(heir.ReaderID)
		inherited.Reader = *inherited.With(&heir, timeline.MaxReads)
		u := b.updateOf(r.ReaderID)
		u.Forget, u.ForgetLostMs, u.ForgetStarts = r.Files, r.LostMs, true
		left.readers++
		left.reads += len(r.Files)
	}
}

// ActiveMs returns a time of the last day on which a reader has read, subscribed or run.
func ActiveMs(r *timeline.Reader) int64 {
	ms := max(r.RanMs, r.LostMs, r.UnseenMs)
	for _, f := range r.Files {
		ms = max(ms, f.ReadMs, f.SubscribedMs)
	}
	return ms
}

// submit writes nothing if there are no updates, unless the timeline doesn't know yet that reads are recorded.
func (b *batch) submit(ctx context.Context) error {
	// The heirs of retired readers come first, so that no read is lost if a later command fails.
	ids := slices.SortedFunc(maps.Keys(b.updates), func(x, y timeline.ReaderID) int { return cmp.Compare(x.App+x.User, y.App+y.User) })
	var updates []timeline.ReaderUpdate
	size := 0
	for i, id := range ids {
		u := b.updates[id]
		updates, size = append(updates, *u), size+1+len(u.Files)+len(u.Forget)
		if size >= maxBatch || i == len(ids)-1 {
			if err := b.timeline.RecordReads(ctx, b.nowMs, updates); err != nil {
				return err
			}
			updates, size = nil, 0
		}
	}
	if len(ids) == 0 && b.timeline.WatchedMs() == 0 {
		return b.timeline.RecordReads(ctx, b.nowMs, nil)
	}
	return nil
}

// Merge returns the stored readers with the unsaved reads of all nodes, in no particular order.
func Merge(stored []*timeline.Reader, unsaved []Unsaved, fleet Fleet) []*timeline.Reader {
	if len(unsaved) == 0 {
		return stored
	}
	all := make(map[timeline.ReaderID]*timeline.Reader, len(stored))
	for _, r := range stored {
		all[r.ReaderID] = r
	}
	for _, u := range unsaved {
		if u.NeedsName() {
			if app, _ := fleet.NameOf(&u); app != "" {
				u.App, u.User, u.Hosts = StoredName(app), "", nil
			}
		}
		all[u.ReaderID] = cmp.Or(all[u.ReaderID], &timeline.Reader{ReaderID: u.ReaderID}).With(&u.Reader, timeline.MaxReads)
	}
	return slices.Collect(maps.Values(all))
}
