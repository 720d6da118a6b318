package consensus

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
)

// With smallLog, a cluster trims its log after trimmedCount commands of largeCommand bytes, although it keeps
// minTrailing entries. About 32 such commands cause a snapshot.
const trimmedCount, largeCommand = 2 * minTrailing, 8 << 10

func smallLog(c *Config) {
	c.SnapshotBytes = 256 << 10
	c.TrailingEntries = 4
	c.TrailingBytes = 1 << 20
}

func TestNodeRestartsFromTrimmedLog(t *testing.T) {
	t.Parallel()
	dir := fastDir(t)
	next := uint64(0)
	for round := range 3 {
		n := start(t, dir, smallLog)
		checkSequence(t, n.ledger.applied(), 0, next)
		n.publish(t, next, next+400, 4096)
		next += 400
		await.Until(t, func() error {
			if s := n.Stats(); s.SnapshotIndex == 0 || s.FirstIndex <= 1 || s.LogBytes > 800<<10 {
				return fmt.Errorf("round %d: the log is not trimmed: %+v", round, s)
			}
			return nil
		})
		s := n.Stats()
		n.ledger.mu.Lock()
		durable := n.ledger.durable
		n.ledger.mu.Unlock()
		if s.FirstIndex > durable+1 {
			t.Errorf("the log begins with entry %d, and the image is durable up to %d only", s.FirstIndex, durable)
		}
		n.stop()
	}
	checkSequence(t, start(t, dir, smallLog).ledger.applied(), 0, next)
}

func TestStoppingNodeTakesSnapshotOfLargeLog(t *testing.T) {
	t.Parallel()
	dir := fastDir(t)
	n := start(t, dir, nil)
	n.publish(t, 0, 10, stopSnapshotBytes/8)
	before := n.Stats()
	if before.SnapshotIndex != 0 {
		t.Fatalf("there is a snapshot before the stop: %+v", before)
	}
	n.stop()
	if got := start(t, dir, nil).Stats().SnapshotIndex; got != before.LastIndex {
		t.Errorf("the snapshot is at entry %d, want %d", got, before.LastIndex)
	}
}

func TestReplaySkipsEntriesAlreadyInDatabase(t *testing.T) {
	t.Parallel()
	dir := fastDir(t)
	n := start(t, dir, nil)
	n.publish(t, 0, 50, 10)
	if _, err := n.ledger.Sync(context.Background(), n.AppliedIndex()); err != nil {
		t.Fatal(err)
	}
	n.publish(t, 50, 60, 10)
	n.stop()
	n = start(t, dir, nil) // loads 50 from the database, replays 10
	if got := len(n.ledger.rows); got != 60 {
		t.Errorf("the image holds %d rows", got)
	}
	checkSequence(t, n.ledger.applied(), 0, 60)
}

func TestMismatchedLogAndDatabaseAreRejected(t *testing.T) {
	t.Parallel()
	build := func(t *testing.T) (dir string, early map[string][]byte) {
		dir, early = fastDir(t), map[string][]byte{}
		for round := range 2 {
			n := start(t, dir, smallLog)
			n.publish(t, uint64(round)*200, uint64(round)*200+200, 4096)
			await.Until(t, func() error {
				if s := n.Stats(); s.FirstIndex < uint64(round)*200+100 {
					return fmt.Errorf("not trimmed: %+v", s)
				}
				return nil
			})
			n.stop()
			if round == 0 {
				for _, name := range []string{logFile, "image.json"} {
					b, err := os.ReadFile(filepath.Join(dir, name))
					if err != nil {
						t.Fatal(err)
					}
					early[name] = b
				}
			}
		}
		return dir, early
	}
	built, early := build(t)
	for name, spoil := range map[string]func(dir string, early map[string][]byte) error{
		"an older log is put back": func(d string, e map[string][]byte) error {
			return os.WriteFile(filepath.Join(d, logFile), e[logFile], 0o600)
		},
		"the log is lost": func(d string, _ map[string][]byte) error { return os.Remove(filepath.Join(d, logFile)) },
		"an older image is put back": func(d string, e map[string][]byte) error {
			return os.WriteFile(filepath.Join(d, "image.json"), e["image.json"], 0o600)
		},
		"the image is lost": func(d string, _ map[string][]byte) error { return os.Remove(filepath.Join(d, "image.json")) },
	} {
		t.Run(name, func(t *testing.T) {
			dir := fastDir(t)
			if err := errors.Join(os.CopyFS(dir, os.DirFS(built)), spoil(dir, early)); err != nil {
				t.Fatal(err)
			}
			n, err := New(testConfig(t, dir, openLedger(t, filepath.Join(dir, "image.json"))))
			var state *StateError
			if !errors.As(err, &state) || state.Dir != dir {
				t.Errorf("it gives %v", err)
			}
			if err == nil {
				n.Close()
			}
		})
	}
}

func TestLostDatabaseIsRebuiltFromUntrimmedLog(t *testing.T) {
	t.Parallel()
	dir := fastDir(t)
	n := start(t, dir, func(c *Config) { c.Database.(*ledger).lag = 10 })
	n.publish(t, 0, 100, 10)
	n.stop()
	if err := os.Remove(filepath.Join(dir, "image.json")); err != nil {
		t.Fatal(err)
	}
	checkSequence(t, start(t, dir, nil).ledger.applied(), 0, 100)
}

func TestCheckConsistent(t *testing.T) {
	at := func(first, last uint64) *tail { return &tail{first: first, last: last} }
	for _, tt := range []struct {
		name  string
		tail  *tail
		mark  *mark
		image uint64
		ok    bool
	}{
		{"a new folder", at(0, 0), nil, 0, true},
		{"nothing trimmed, the image behind", at(1, 9), nil, 4, true},
		{"nothing trimmed, the image lost", at(1, 9), nil, 0, true},
		{"the image beyond the log", at(1, 9), nil, 10, false},
		{"trimmed to the image", at(8, 9), &mark{Index: 7, DatabaseIndex: 7}, 7, true},
		{"trimmed, entries that change nothing between", at(8, 9), &mark{Index: 7, DatabaseIndex: 5}, 5, true},
		{"trimmed beyond the image", at(9, 9), &mark{Index: 7, DatabaseIndex: 7}, 7, false},
		{"the image older than at the snapshot", at(5, 9), &mark{Index: 7, DatabaseIndex: 7}, 6, false},
		{"a log without its beginning", at(5, 9), nil, 9, false},
		{"all trimmed", at(0, 0), &mark{Index: 9, DatabaseIndex: 9}, 9, true},
		{"a received snapshot beyond its index", at(0, 0), &mark{Index: 9, DatabaseIndex: 12}, 12, true},
		{"the image beyond a received snapshot", at(0, 0), &mark{Index: 9, DatabaseIndex: 12}, 13, false},
	} {
		if err := checkConsistent("/data", tt.tail, tt.mark, tt.image); (err == nil) != tt.ok {
			t.Errorf("%s: %v", tt.name, err)
		}
	}
}

// snapshotOf returns a snapshot of a node that holds the commands 0..count-1, as it would be sent.
func snapshotOf(t *testing.T, count uint64) (*raft.SnapshotMeta, []byte) {
	t.Helper()
	n := start(t, fastDir(t), nil)
	n.publish(t, 0, count, 100)
	future := n.raft.Load().Snapshot()
	if err := future.Error(); err != nil {
		t.Fatal(err)
	}
	meta, r, err := future.Open()
	if err != nil {
		t.Fatal(err)
	}
	b, err := io.ReadAll(r)
	if err := errors.Join(err, r.Close()); err != nil {
		t.Fatal(err)
	}
	n.snaps.copies.drop(r.(*reader).copy)
	if meta.Size != int64(len(b)) {
		t.Errorf("the snapshot says it has %d bytes, and has %d", meta.Size, len(b))
	}
	if left, _ := os.ReadDir(n.snaps.dir); len(left) != 0 {
		t.Errorf("the copy was left behind: %v", left)
	}
	return meta, b
}

// verifySnapshot has n verify a received snapshot and returns the data that is passed on to raft.
func verifySnapshot(t *testing.T, n *Node, snapshot []byte) ([]byte, error) {
	t.Helper()
	f, err := os.CreateTemp(n.snaps.dir, "incoming-")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.Write(snapshot); err != nil {
		t.Fatal(err)
	}
	a, err := n.snaps.verifyReceived(f, int64(len(snapshot)))
	if err != nil {
		return nil, errors.Join(err, os.Remove(f.Name()))
	}
	return json.Marshal(a)
}

// storeSnapshot stores a received snapshot on n, as raft does before it restores the snapshot.
func storeSnapshot(t *testing.T, n *Node, meta *raft.SnapshotMeta, index uint64, snapshot []byte) {
	t.Helper()
	arrival, err := verifySnapshot(t, n, snapshot)
	if err != nil {
		t.Fatal(err)
	}
	sink, err := n.snaps.Create(1, index, meta.Term, meta.Configuration, meta.ConfigurationIndex, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := sink.Write(arrival); err != nil {
		t.Fatal(err)
	}
	if err := sink.Close(); err != nil {
		t.Fatal(err)
	}
}

func TestReceivedSnapshotReplacesDatabaseAndMemory(t *testing.T) {
	t.Parallel()
	meta, b := snapshotOf(t, 500)
	dir := fastDir(t)
	reloads := 0
	n := start(t, dir, func(c *Config) { c.Reload = func() error { reloads++; return nil } })
	n.publish(t, 9000, 9010, 100)
	arrival, err := verifySnapshot(t, n.Node, b)
	if err != nil {
		t.Fatal(err)
	}
	meta.Size = int64(len(arrival))
	if err := n.raft.Load().Restore(meta, bytes.NewReader(arrival), await.Limit); err != nil {
		t.Fatal(err)
	}
	if reloads != 1 {
		t.Errorf("memory was loaded anew %d times", reloads)
	}
	checkSequence(t, n.ledger.applied(), 0, 500)
	n.publish(t, 500, 550, 100)
	n.stop()
	n = start(t, dir, nil)
	checkSequence(t, n.ledger.applied(), 0, 550)
	if left, _ := os.ReadDir(n.snaps.dir); len(left) != 0 {
		t.Errorf("files were left behind: %v", left)
	}
}

func TestSnapshotReceivedBeforeCrashIsRestoredAtStart(t *testing.T) {
	t.Parallel()
	meta, b := snapshotOf(t, 500)
	dir := fastDir(t)
	n := start(t, dir, nil)
	n.publish(t, 9000, 9010, 100)
	n.stop()
	l := n.ledger
	n.Node = mustNew(t, testConfig(t, dir, l))
	storeSnapshot(t, n.Node, meta, meta.Index, b)
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	reloaded := false
	cfg := testConfig(t, dir, l)
	cfg.Reload = func() error { reloaded = true; return nil }
	retry := mustNew(t, cfg)
	checkSequence(t, l.applied(), 0, 500)
	if last, _ := retry.log.LastIndex(); !reloaded || last != 0 || retry.AppliedIndex() != l.Written() {
		t.Errorf("memory loaded anew: %v; the log ends with %d; applied up to %d of %d", reloaded, last, retry.AppliedIndex(), l.Written())
	}
	if err := retry.Close(); err != nil {
		t.Fatal(err)
	}
	// The snapshot has another node's membership, so no leader can be elected. Only check the data.
	l = openLedger(t, filepath.Join(dir, "image.json"))
	retry = mustNew(t, testConfig(t, dir, l))
	checkSequence(t, l.applied(), 0, 500)
	if err := retry.Close(); err != nil {
		t.Fatal(err)
	}
}

func TestRecoversFromCrashBetweenRestoreAndMarkUpdate(t *testing.T) {
	t.Parallel()
	meta, b := snapshotOf(t, 50)
	l := openLedger(t, filepath.Join(fastDir(t), "image.json"))
	cfg := testConfig(t, fastDir(t), l)
	n := mustNew(t, cfg)
	storeSnapshot(t, n, meta, meta.Index, b)
	err := l.Replace(context.Background(), filepath.Join(n.snaps.dir, n.snaps.mark().ID))
	if err := errors.Join(err, n.Close()); err != nil {
		t.Fatal(err)
	}
	n = mustNew(t, cfg)
	defer n.Close()
	checkSequence(t, l.applied(), 0, 50)
	if m := n.snaps.mark(); m.Received {
		t.Errorf("the mark is still %+v", m)
	}
}

func mustNew(t *testing.T, cfg Config) *Node {
	t.Helper()
	n, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func TestCorruptSnapshotIsRejected(t *testing.T) {
	t.Parallel()
	_, b := snapshotOf(t, 50)
	dir := fastDir(t)
	n := mustNew(t, testConfig(t, dir, openLedger(t, filepath.Join(dir, "image.json"))))
	defer n.Close()
	for name, spoil := range map[string]func([]byte) []byte{
		"a bit of the head":   func(b []byte) []byte { b[20] ^= 1; return b },
		"a bit of the mark":   func(b []byte) []byte { b[2] ^= 1; return b },
		"a bit of the image":  func(b []byte) []byte { b[100] ^= 1; return b },
		"a bit of the end":    func(b []byte) []byte { b[len(b)-1] ^= 1; return b },
		"its end is missing":  func(b []byte) []byte { return b[:len(b)-10] },
		"it is a single byte": func(b []byte) []byte { return b[:1] },
	} {
		t.Run(name, func(t *testing.T) {
			var damage *CorruptError
			if _, err := verifySnapshot(t, n, spoil(slices.Clone(b))); !errors.As(err, &damage) {
				t.Errorf("it was taken: %v", err)
			}
			if n.snaps.mark() != nil {
				t.Error("a mark was kept")
			}
			if left, _ := os.ReadDir(n.snaps.dir); len(left) != 0 {
				t.Errorf("files were left behind: %v", left)
			}
		})
	}
}

func TestUndecodableEntryIsFatal(t *testing.T) {
	t.Parallel()
	dir := fastDir(t)
	died := make(chan error, 1)
	l := openLedger(t, filepath.Join(dir, "image.json"))
	cfg := testConfig(t, dir, l)
	cfg.Fatal = func(err error) { died <- err }
	f := &fsm{snaps: &snapshots{}, applier: l, database: l, fail: cfg.Fatal}
	if err, ok := f.Apply(&raft.Log{Index: 3, Data: []byte{99}}).(error); !ok {
		t.Errorf("the answer is %v", err)
	}
	if err := <-died; err == nil {
		t.Error("it did not end")
	}
	good := journal.EncodeEntry(journal.Origin{}, []journal.Command{command(1, 8)})
	if err, ok := f.Apply(&raft.Log{Index: 4, Data: good}).(error); !ok || len(l.applied()) != 0 {
		t.Errorf("something was applied after it: %v %v", err, l.applied())
	}
}

func TestLeftoverSnapshotCopyIsRemovedAtStart(t *testing.T) {
	t.Parallel()
	dir := fastDir(t)
	n := start(t, dir, nil)
	n.publish(t, 0, 10, 100)
	n.snapshot(n.raft.Load())
	if _, _, err := n.snaps.Open(n.snaps.mark().ID); err != nil {
		t.Fatal(err)
	}
	crashed := filepath.Join(fastDir(t), "crashed")
	if err := os.CopyFS(crashed, os.DirFS(n.snaps.dir)); err != nil {
		t.Fatal(err)
	}
	n.stop()
	if err := os.CopyFS(n.snaps.dir, os.DirFS(crashed)); err != nil {
		t.Fatal(err)
	}
	if left, err := os.ReadDir(n.snaps.dir); err != nil || len(left) == 0 {
		t.Fatalf("no copy was under way: %v %v", left, err)
	}
	n = start(t, dir, nil)
	checkSequence(t, n.ledger.applied(), 0, 10)
	if left, err := os.ReadDir(filepath.Join(dir, snapshotDir)); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v %v", left, err)
	}
}

// A leader copies its database when it sends a snapshot, so the copy may be ahead of the snapshot's index.
func TestRecoverSingleWithDatabaseAheadOfSnapshotIndex(t *testing.T) {
	t.Parallel()
	meta, b := snapshotOf(t, 500)
	dir := fastDir(t)
	n := start(t, dir, nil)
	n.publish(t, 9000, 9010, 100)
	n.stop()
	l := n.ledger
	n.Node = mustNew(t, testConfig(t, dir, l))
	storeSnapshot(t, n.Node, meta, meta.Index-20, b)
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := RecoverSingle(testConfig(t, dir, l)); err != nil {
		t.Fatal(err)
	}
	n = start(t, dir, nil)
	n.publish(t, 500, 510, 100)
	checkSequence(t, n.ledger.applied(), 0, 510)
}

func TestOlderSnapshotMarkIsRejected(t *testing.T) {
	t.Parallel()
	n := start(t, fastDir(t), nil)
	n.publish(t, 0, 10, 10)
	if err := n.snaps.storeMark(mark{ID: "2-8", Index: 8, Term: 2}); err != nil {
		t.Fatal(err)
	}
	if err := n.snaps.storeMark(mark{ID: "2-7", Index: 7, Term: 2}); err == nil || n.snaps.mark().Index != 8 {
		t.Errorf("kept: %v, the last is %+v", err, n.snaps.mark())
	}
}
