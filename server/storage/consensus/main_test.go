//nacre:test first

package consensus

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/journal"
)

func TestMain(m *testing.M) {
	if dir := os.Getenv(childDir); dir != "" {
		runChild(dir)
	}
	// raft never answers a proposal or membership change that was pending when it shut down.
	goleak.VerifyTestMain(m, goleak.IgnoreTopFunction("github.com/hashicorp/raft.(*deferError).Error"))
}

const kindTest journal.Kind = 999

type outcome struct{}

func (outcome) Err() error { return nil }

// change is the database write for the command with this number.
type change struct{ id uint64 }

func (change) Size() int { return 0 }

// ledger is a fake applier and database. Both record the command numbers in order. The database saves them to a
// file on Sync and after every `lag` writes.
type ledger struct {
	path string
	// lag is the number of writes after which the file is saved without a Sync. If it is 0, only Sync saves
	// it.
	lag int

	mu      sync.Mutex
	memory  []uint64 // applied commands
	index   uint64   // index of the last write
	rows    []uint64 // commands in the database
	behind  int
	durable uint64
	syncs   int
	syncErr error
	slow    time.Duration // delay of Copy, Verify and Sync
	full    chan struct{} // non-nil while the disk is full
	hasty   chan struct{} // closed by FailFast
	copies  []time.Time   // start of each Copy
	copyErr error
	damaged bool // the database and its copies fail verification
}

type ledgerFile struct {
	Index   uint64
	Rows    []uint64
	Damaged bool
}

var errDamaged = errors.New("the checksum of a history row does not match")

func openLedger(t testing.TB, path string) *ledger {
	t.Helper()
	l := &ledger{path: path, hasty: make(chan struct{})}
	if err := l.load(); err != nil {
		t.Fatal(err)
	}
	return l
}

func (l *ledger) load() error {
	b, err := os.ReadFile(l.path)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	var f ledgerFile
	if err := errors.Join(err, json.Unmarshal(b, &f)); err != nil {
		return err
	}
	l.index, l.durable, l.rows = f.Index, f.Index, f.Rows
	l.memory = append([]uint64(nil), f.Rows...)
	return nil
}

func (l *ledger) Apply(index uint64, group []journal.Command) ([]journal.Result, []journal.Change, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	var results []journal.Result
	var changes []journal.Change
	for _, c := range group {
		if c.Kind != kindTest || len(c.Body) < 8 {
			return nil, nil, fmt.Errorf("entry %d holds kind %d", index, c.Kind)
		}
		id := binary.BigEndian.Uint64(c.Body)
		l.memory = append(l.memory, id)
		results = append(results, journal.Result{Index: index, Outcome: outcome{}})
		changes = append(changes, change{id})
	}
	return results, changes, nil
}

func (l *ledger) Write(index uint64, changes []journal.Change) error {
	l.mu.Lock()
	if full := l.full; full != nil {
		l.mu.Unlock()
		select {
		case <-full:
		case <-l.hasty:
			return errors.New("the disk is full")
		}
		l.mu.Lock()
	}
	defer l.mu.Unlock()
	if index <= l.index {
		return fmt.Errorf("entry %d after %d", index, l.index)
	}
	l.index = index
	for _, c := range changes {
		l.rows = append(l.rows, c.(change).id)
	}
	if l.behind++; l.lag > 0 && l.behind >= l.lag {
		return l.save(l.path)
	}
	return nil
}

func (l *ledger) FailFast() { close(l.hasty) }

func (l *ledger) save(path string) error {
	b, err := json.Marshal(ledgerFile{l.index, l.rows, l.damaged})
	if err != nil {
		return err
	}
	l.behind, l.durable = 0, l.index
	return atomicfile.Write(path, b)
}

func (l *ledger) Written() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.index
}

func (l *ledger) wait() {
	l.mu.Lock()
	slow := l.slow
	l.mu.Unlock()
	time.Sleep(slow) // not a wait: a large database
}

func (l *ledger) Sync(_ context.Context, index uint64) (uint64, error) {
	l.wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	if index > l.index {
		return 0, fmt.Errorf("entry %d was never written, %d is the last", index, l.index)
	}
	l.syncs++
	if l.syncErr != nil {
		return 0, l.syncErr
	}
	return l.index, l.save(l.path)
}

func (l *ledger) Copy(_ context.Context, path string) (uint64, error) {
	l.wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.copies = append(l.copies, time.Now())
	if l.copyErr != nil {
		return 0, l.copyErr
	}
	b, err := json.Marshal(ledgerFile{l.index, l.rows, l.damaged})
	return l.index, errors.Join(err, atomicfile.Write(path, b))
}

func (l *ledger) Verify(ctx context.Context, path string) error {
	l.wait()
	b, err := os.ReadFile(path)
	var f ledgerFile
	if err := errors.Join(err, json.Unmarshal(b, &f), ctx.Err()); err != nil {
		return err
	}
	if f.Damaged {
		return errDamaged
	}
	return nil
}

func (l *ledger) VerifyHistory(context.Context) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.damaged {
		return errDamaged
	}
	return nil
}

func (l *ledger) Replace(ctx context.Context, path string) error {
	if err := l.Verify(ctx, path); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := os.Rename(path, l.path); err != nil {
		return err
	}
	return l.load()
}

// applied returns a copy of the applied command numbers.
func (l *ledger) applied() []uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return append([]uint64(nil), l.memory...)
}

func command(id uint64, size int) journal.Command {
	return journal.Command{Kind: kindTest, Body: binary.BigEndian.AppendUint64(make([]byte, 0, max(size, 8)), id)[:max(size, 8)]}
}

func discardLogger() *slog.Logger { return slog.New(slog.DiscardHandler) }

// running is a started node with its ledger and the journal.Group that submits to it.
type running struct {
	*Node
	ledger *ledger
	group  *journal.Group
	stop   func()
}

func testConfig(t testing.TB, dir string, l *ledger) Config {
	return Config{Dir: dir, Database: l, Applier: l, Reload: func() error { return nil }, Logger: discardLogger(),
		EnqueueTimeout: await.Limit, ConfirmTimeout: await.Limit,
		Fatal: func(err error) { panic(fmt.Sprintf("the node died: %v", err)) }}
}

// start runs a node on dir until the test ends or stop is called.
func start(t testing.TB, dir string, adjust func(*Config)) *running {
	t.Helper()
	l := openLedger(t, filepath.Join(dir, "image.json"))
	cfg := testConfig(t, dir, l)
	if adjust != nil {
		adjust(&cfg)
	}
	n, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	r := &running{Node: n, ledger: l, group: journal.NewGroup(n, journal.GroupConfig{})}
	ctx, cancel := context.WithCancel(context.Background())
	groupCtx, stopGroup := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	groupDone := make(chan struct{})
	wg.Go(func() {
		if err := n.Run(ctx); err != nil {
			t.Errorf("Run: %v", err)
		}
	})
	go func() { defer close(groupDone); _ = r.group.Run(groupCtx) }()
	r.stop = sync.OnceFunc(func() {
		stopGroup()
		<-groupDone
		cancel()
		wg.Wait()
		if err := n.Close(); err != nil {
			t.Errorf("Close: %v", err)
		}
	})
	t.Cleanup(func() { r.awaitStop(t) })
	wait, done := context.WithTimeout(context.Background(), await.Limit)
	defer done()
	if err := n.WaitReady(wait); err != nil {
		t.Fatal(err)
	}
	return r
}

// awaitStop stops the node and fails the test if that hangs.
func (r *running) awaitStop(t testing.TB) {
	t.Helper()
	ended := make(chan struct{})
	go func() { defer close(ended); r.stop() }()
	await.Receive(t, "the node to stop", ended)
}

// publish submits commands with the numbers from..to-1 and fails the test on an error.
func (r *running) publish(t testing.TB, from, to uint64, size int) {
	t.Helper()
	for id := from; id < to; id++ {
		if _, err := r.group.Submit(context.Background(), command(id, size)); err != nil {
			t.Fatal(err)
		}
	}
}

func checkSequence(t testing.TB, got []uint64, from, to uint64) {
	t.Helper()
	if uint64(len(got)) != to-from {
		t.Fatalf("%d commands were applied instead of %d", len(got), to-from)
	}
	for i, id := range got {
		if id != from+uint64(i) {
			t.Fatalf("command %d was applied at place %d instead of %d", id, i, from+uint64(i))
		}
	}
}
