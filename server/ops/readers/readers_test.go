package readers

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

const day = 24 * time.Hour

// rig is a node with a recorder. It is also its Fleet.
type rig struct {
	*Recorder
	t        *testing.T
	clock    *clock.Fixed
	log      *Log
	timeline *timeline.Service
	journal  *journaltest.Journal
	// older is the answer of journal.Mixed.Older.
	older string
	// running has the subscriptions of the running applications, and names the application of each connection.
	running map[string]map[resource.ConfigKey]bool
	names   map[string]string
	deleted bool
}

func newRig(t *testing.T) *rig {
	r := &rig{t: t, clock: clock.NewFixed(time.Date(2026, 1, 3, 12, 0, 0, 0, time.UTC)), timeline: timeline.New()}
	r.log, r.journal = NewLog(r.clock), journaltest.New(r.timeline.State)
	r.timeline.Use(journal.Mixed{Journal: r.journal, Older: func() string { return r.older }}, nil)
	yes := func() bool { return true }
	r.Recorder = NewRecorder(Config{
		Log: r.log, Timeline: r.timeline, Logger: slog.Default(), Fleet: func(context.Context) Fleet { return r }, Ready: yes, Leads: yes,
		Exists: func(resource.ConfigKey) bool { return !r.deleted }, HasNamespace: func(string) bool { return true },
	})
	return r
}

func (r *rig) NameOf(u *Unsaved) (string, bool) {
	app, isConnected := r.names[u.Connection]
	return app, isConnected
}

func (r *rig) Runs(x *timeline.Reader) (runs, isResident bool) {
	_, runs = r.running[x.App]
	return runs, false
}

func (r *rig) Subscriptions() map[string]map[resource.ConfigKey]bool { return r.running }

func (r *rig) Starts([]*timeline.Reader) []Start { return nil }

func (r *rig) OldestStartMs(*timeline.Reader) int64 { return 0 }

func (r *rig) IsComplete() bool { return true }

// tick runs what the leader does regularly, and returns the number of its writes.
func (r *rig) tick() int {
	r.t.Helper()
	before := r.journal.Count()
	if err := r.Store(r.t.Context(), nameWait); err != nil {
		r.t.Fatal(err)
	}
	if err := r.Renew(r.t.Context()); err != nil {
		r.t.Fatal(err)
	}
	return r.journal.Count() - before
}

func (r *rig) stored(app string) *timeline.Reader {
	return r.timeline.Reader(timeline.ReaderID{Namespace: "prod", App: app})
}

// idleDays returns how many days ago a stored read last counted, or -1 if there is none.
func (r *rig) idleDays(app string, k resource.ConfigKey) int64 {
	f, found := r.stored(app).Find(k.Group, k.DataID)
	if !found {
		return -1
	}
	return Day(clock.Millis(r.clock)) - Day(UsedMs(f, r.stored(app).RanMs))
}

func file(n int) resource.ConfigKey {
	return resource.ConfigKey{Namespace: "prod", Group: "g", DataID: fmt.Sprintf("file-%d.yml", n)}
}

func TestWritesAreBoundedByApplications(t *testing.T) {
	t.Parallel()
	const apps, clients, files = 100, 10_000, 100_000
	r := newRig(t)
	keys := make([]resource.ConfigKey, files)
	for i := range keys {
		keys[i] = file(i)
	}
	// Each client reads ten of its application's files in each round, and each round reaches all files.
	round := func(n int) (writes int) {
		for c := range clients {
			client := Client{App: fmt.Sprint("app-", c%apps), IP: fmt.Sprint("10.0.", c), Connection: fmt.Sprint(n, "-", c)}
			for i := range files / clients {
				r.log.Note(client, keys[c%apps*(files/apps)+(c/apps*10+i+n)%(files/apps)], 1)
			}
		}
		r.clock.Add(Interval)
		return r.tick()
	}
	if writes, most := round(0), files/maxBatch+1; writes > most {
		t.Errorf("writes for the first reads = %d, want at most %d", writes, most)
	}
	if writes := round(1) + round(2); writes != 0 {
		t.Errorf("writes for further reads of that day = %d, want 0", writes)
	}
	if rows, reads := len(r.timeline.Readers()), len(r.stored("app-7").Files); rows != apps || reads != files/apps {
		t.Errorf("stored %d readers, one with %d files; want %d with %d each", rows, reads, apps, files/apps)
	}
	if left := r.log.Unsaved(Filter{}); left != nil {
		t.Errorf("%d readers stay in the log after they were stored, want 0", len(left))
	}
}

func TestRepeatedReadTakesNoLockAndNoMemory(t *testing.T) {
	r := newRig(t)
	k := file(1)
	for _, c := range []Client{{App: "billing"}, {User: "ci"}, {App: "unknown", IP: "10.0.0.1", Connection: "1"}} {
		r.log.Note(c, k, 1)
		r.log.mu.Lock() // a read that wants the lock never returns
		allocations := testing.AllocsPerRun(100, func() { r.log.Note(c, k, 1) })
		r.log.mu.Unlock()
		if allocations > 0 {
			t.Errorf("allocations for a repeated read of %+v = %v, want 0", c, allocations)
		}
	}
}

func BenchmarkRepeatedRead(b *testing.B) {
	l, k := NewLog(clock.System{}), resource.ConfigKey{Namespace: "production", Group: "DEFAULT_GROUP", DataID: "application-prod.yml"}
	for b.Loop() {
		l.Note(Client{App: "billing", User: "shop", IP: "10.0.0.1"}, k, 1)
	}
}

func TestReadCountsWhileItsApplicationRuns(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	atStartup, subscribed, dropped := file(1), file(2), file(3)
	for _, k := range []resource.ConfigKey{atStartup, subscribed, dropped} {
		r.log.Note(Client{App: "billing"}, k, 1)
	}
	r.log.Note(Client{App: "job"}, atStartup, 1)
	r.running = map[string]map[resource.ConfigKey]bool{"billing": {subscribed: true, dropped: true}}
	pass := func(days int) {
		for range days {
			r.clock.Add(day)
			r.tick()
			if writes := r.tick(); writes != 0 {
				t.Fatalf("writes after the day's first = %d, want 0", writes)
			}
		}
	}
	r.tick()
	pass(2)
	delete(r.running["billing"], dropped)
	pass(38)
	got := fmt.Sprint(r.idleDays("billing", atStartup), r.idleDays("billing", subscribed), r.idleDays("billing", dropped),
		r.idleDays("job", atStartup))
	if want := "0 0 38 40"; got != want {
		t.Errorf("idle days of a read at startup, a subscription, an ended one and a job's read = %s, want %s", got, want)
	}
	r.running, r.deleted = nil, true
	pass(Recent)
	if days := r.idleDays("billing", atStartup); days != Recent {
		t.Errorf("idle days after the application has stopped = %d, want %d", days, Recent)
	}
	pass(1)
	if left := r.timeline.Readers(); len(left) != 0 {
		t.Errorf("readers of files that were deleted long ago = %+v, want none", left[0])
	}
}

func TestSDKGetsTimeToTellItsName(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.names = map[string]string{"spring": "", "silent": ""}
	for n, connection := range []string{"spring", "silent", "exited"} {
		r.log.Note(Client{App: "unknown", IP: "10.0.0.1", Connection: connection}, file(n), 1)
	}
	r.tick()
	if files := r.stored("").Files; len(files) != 1 || files[0].DataID != file(2).DataID {
		t.Errorf("stored at once: %v, want only the read of the client that has exited", files)
	}
	r.names["spring"] = "orders"
	r.clock.Add(nameWait)
	r.tick()
	if named, unnamed := r.stored("orders").Files, r.stored("").Files; len(named) != 1 || len(unnamed) != 2 {
		t.Errorf("stored %v for orders and %v without a name, want 1 and 2 reads", named, unnamed)
	}
}

func TestReadsWaitForOlderNodes(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.older = "upgrade 10.0.0.2:8848"
	r.log.Note(Client{App: "billing"}, file(1), 1)
	r.log.Note(Client{App: "billing"}, resource.ConfigKey{Namespace: "prod", Group: "mapping", DataID: "shop.Stock"}, 1)
	if writes := r.tick(); writes != 0 || r.timeline.WatchedMs() != 0 {
		t.Errorf("beside an older node: %d writes, watched from %d; want neither", writes, r.timeline.WatchedMs())
	}
	r.older = ""
	r.tick()
	if files := r.stored("billing").Files; len(files) != 1 || r.timeline.WatchedMs() != clock.Millis(r.clock) {
		t.Errorf("after the upgrade: %v, watched from %d; want the read without Dubbo's record, from now on", files, r.timeline.WatchedMs())
	}
}

func TestInventedNamesStayWithinLimits(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	k := file(1)
	for n := range maxUnsaved / readerWeight {
		r.log.Note(Client{App: fmt.Sprint(n, "\xff", strings.Repeat("x", 2*maxName))}, k, 1)
	}
	if r.log.size > maxUnsaved+2*readerWeight+1 {
		t.Errorf("size of the log = %d, want about %d at most", r.log.size, maxUnsaved)
	}
	r.tick()
	unnamed := r.stored("")
	if rows := len(r.timeline.Readers()); rows > maxReaders+1 || len(unnamed.Files) != 1 || unnamed.LostMs == 0 {
		t.Errorf("%d readers, and without a name %+v; want at most %d, and the rest as unnamed or lost", rows, unnamed, maxReaders+1)
	}
	r.tick()
	r.clock.Add(day)
	r.tick()
	r.log.Note(Client{App: "billing"}, k, 1)
	r.tick()
	if days := r.idleDays("billing", k); days != 0 {
		t.Errorf("idle days of a new application on the next day = %d, want 0", days)
	}
}

func TestReaderOfTooManyFilesLeavesATrace(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	writes := 0
	for n := range 4 * timeline.MaxReads {
		r.log.Note(Client{App: "backup"}, file(n), 1)
		if (n+1)%timeline.MaxReads == 0 {
			writes += r.tick() + r.tick()
		}
	}
	if x := r.stored("backup"); len(x.Files) != timeline.MaxReads || x.LostMs == 0 || writes != 2 {
		t.Errorf("%d files, lost at %d, in %d writes; want %d files and the loss in 2", len(x.Files), x.LostMs, writes, timeline.MaxReads)
	}
}
