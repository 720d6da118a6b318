package consensus

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
)

func TestNodeKeepsWritesAndIDAcrossRestart(t *testing.T) {
	t.Parallel()
	dir := fastDir(t)
	begin := time.Now()
	n := start(t, dir, nil)
	t.Logf("ready after %s", time.Since(begin))
	if err := n.Ready(); err != nil {
		t.Errorf("Ready: %v", err)
	}
	n.publish(t, 0, 100, 100)
	id := n.ID()
	stats := n.Stats()
	if stats.State != "leader" || stats.LastIndex < 100 || stats.AppliedIndex != stats.LastIndex || stats.Fsyncs < 200 {
		t.Errorf("stats are %+v", stats)
	}
	n.stop()
	if err := n.Ready(); fault.KindOf(err) != fault.Unavailable {
		t.Errorf("Ready after the end says %v", err)
	}
	n = start(t, dir, nil)
	checkSequence(t, n.ledger.applied(), 0, 100)
	if n.ID() != id {
		t.Errorf("the node was %s and is %s", id, n.ID())
	}
}

func TestCommitAndReadyFailBeforeRun(t *testing.T) {
	t.Parallel()
	dir := fastDir(t)
	l := openLedger(t, filepath.Join(dir, "image.json"))
	n, err := New(testConfig(t, dir, l))
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	if _, err := n.Commit(context.Background(), []journal.Command{command(1, 8)}); fault.KindOf(err) != fault.Unavailable {
		t.Errorf("Commit before Run says %v", err)
	}
	if err := n.Ready(); fault.KindOf(err) != fault.Unavailable {
		t.Errorf("Ready before Run says %v", err)
	}
}

func TestDataFolderIsLocked(t *testing.T) {
	t.Parallel()
	dir := fastDir(t)
	start(t, dir, nil)
	_, err := New(testConfig(t, dir, openLedger(t, filepath.Join(dir, "image.json"))))
	if fault.KindOf(err) != fault.Unavailable || !strings.Contains(err.Error(), dir) {
		t.Errorf("the second one got %v", err)
	}
}

func TestNodeFilesAreOwnerOnly(t *testing.T) {
	t.Parallel()
	dir := fastDir(t)
	start(t, dir, nil)
	for _, name := range []string{nodeFile, logFile, lockFile} {
		info, err := os.Stat(filepath.Join(dir, name))
		if err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s: %v %v", name, info.Mode(), err)
		}
	}
}

func TestNodeFileIsRestoredIfLostAndRejectedIfInvalid(t *testing.T) {
	t.Parallel()
	dir := fastDir(t)
	n := start(t, dir, nil)
	id := n.ID()
	n.stop()
	path := filepath.Join(dir, nodeFile)
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	n = start(t, dir, nil)
	if n.ID() != id {
		t.Errorf("the node was %s and is %s", id, n.ID())
	}
	n.stop()
	if err := writeNode(path, strings.Repeat("ab", 16)); err != nil {
		t.Fatal(err)
	}
	_, err := New(testConfig(t, dir, n.ledger))
	var state *StateError
	if !errors.As(err, &state) {
		t.Errorf("a foreign node file gives %v", err)
	}
	if err := os.WriteFile(path, []byte("nacre-node 1 abc 00000000\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err = New(testConfig(t, dir, n.ledger))
	var corrupt *CorruptError
	if !errors.As(err, &corrupt) || corrupt.File != path {
		t.Errorf("a damaged node file gives %v", err)
	}
}

func TestInterruptedBootstrapCompletesOnNextStart(t *testing.T) {
	t.Parallel()
	dir := fastDir(t)
	n, err := New(testConfig(t, dir, openLedger(t, filepath.Join(dir, "image.json"))))
	if err != nil {
		t.Fatal(err)
	}
	// Raft stores the term before it writes the initial configuration entry.
	if err := errors.Join(n.log.SetUint64(keyTerm, 1), n.Close()); err != nil {
		t.Fatal(err)
	}
	start(t, dir, nil).publish(t, 0, 3, 10)
}

func TestWaitReadyIgnoresCanceledContextWhenReady(t *testing.T) {
	t.Parallel()
	n := start(t, fastDir(t), nil)
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	for range 100 { // select chooses randomly between ready cases
		if err := n.WaitReady(ended); err != nil {
			t.Fatal(err)
		}
	}
}

// Events are emitted while an entry is applied, so a reader can ask for a change that the database hasn't received yet.
func TestStandaloneStrongReadWaitsForTheEntryBeingApplied(t *testing.T) {
	t.Parallel()
	n := start(t, fastDir(t), nil)
	space := make(chan struct{})
	n.ledger.mu.Lock()
	n.ledger.full = space
	n.ledger.mu.Unlock()
	var writer sync.WaitGroup
	writer.Go(func() { n.publish(t, 0, 1, 8) })
	await.True(t, "memory has the command", func() bool { return len(n.ledger.applied()) == 1 })

	ended, end := context.WithCancel(t.Context())
	end()
	if err := n.Strong(ended); fault.KindOf(err) != fault.Unavailable {
		t.Errorf("before the database has the entry: %v, want an Unavailable fault", err)
	}
	close(space)
	if err := n.Strong(t.Context()); err != nil {
		t.Errorf("after the database has the entry: %v, want no error", err)
	}
	writer.Wait()
}
