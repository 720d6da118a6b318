package sqlite

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/trials"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage/diskfault"
)

// openFaulty opens a database on a disk that can be made to fail.
func openFaulty(t testing.TB, cfg Config) (*DB, *diskfault.Disk) {
	t.Helper()
	dir := fastDir(t)
	d, closeDisk, err := diskfault.New(dir)
	if err != nil {
		t.Fatal(err)
	}
	cfg.Path, cfg.VFS = filepath.Join(dir, "nacre.db"), diskfault.VFS
	if err := createDatabase(cfg.Path); err != nil {
		t.Fatal(err)
	}
	i, err := Open(context.Background(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = i.Close() // may return an injected error
		closeDisk()
	})
	return i, d
}

func TestFailedSyncIsFatal(t *testing.T) {
	t.Parallel()
	i, d := openFaulty(t, Config{})
	fill(t, i, newMachine(), 100)
	d.Fail(diskfault.Sync, 0)
	if index, err := i.Sync(testCtx(t), 1); err == nil {
		t.Fatalf("index %d was said to be durable after a failed fsync", index)
	}
	await.Receive(t, "the database to fail", i.Failed())
	// The kernel may drop dirty pages after a failed fsync, so a retry must not report success.
	if _, err := i.Sync(testCtx(t), 1); err == nil {
		t.Fatal("a second Sync went well")
	}
	if err := i.Write(1000, nil); err == nil {
		t.Fatal("the image goes on")
	}
}

func TestFailedBackgroundSyncIsFatal(t *testing.T) {
	t.Parallel()
	i, d := openFaulty(t, Config{CheckpointPages: 20})
	d.Fail(diskfault.Sync, 0)
	m := newMachine()
	for n := 0; i.Err() == nil; n++ {
		index, changes := m.apply(t, []journal.Command{command(config.KindPublish, publish(nthKey(n), kib(n), 1))})
		if err := i.Write(index, changes); err != nil {
			break
		}
	}
	await.Receive(t, "the database to fail", i.Failed())
}

func TestFailedWriteLeavesOnlyCompleteTransactions(t *testing.T) {
	t.Parallel()
	// A write can fail after its transaction has reached the file. A second database without faults provides the
	// expected state for every index.
	whole := openDB(t, Config{})
	m, states := newMachine(), map[uint64][32]byte{0: dumpHash(t, whole)}
	var log [][]journal.Change
	for n := range trials.Count(t, 40) {
		i, d := openFaulty(t, Config{CheckpointPages: 30})
		d.Fail(diskfault.Write, n*5)
		var durable uint64
		for index := uint64(1); i.Err() == nil; index++ {
			if index > m.index {
				_, changes := m.apply(t, []journal.Command{command(config.KindPublish, publish(nthKey(int(m.index%9)), kib(int(m.index)), 1))})
				if err := whole.Write(index, changes); err != nil {
					t.Fatal(err)
				}
				log, states[index] = append(log, changes), dumpHash(t, whole) // waits for the write
			}
			changes := log[index-1]
			if i.Write(index, changes) != nil || i.WaitFor(context.Background(), index) != nil {
				break
			}
			if index%7 == 0 {
				if got, err := i.Sync(context.Background(), index); err == nil {
					durable = got
				}
			}
		}
		await.Receive(t, "the database to fail", i.Failed())
		// Reopen a copy of the files, as a restart would.
		next := filepath.Join(fastDir(t), "nacre.db")
		copyFiles(t, i.cfg.Path, next)
		again := openDB(t, Config{Path: next})
		if w := again.Written(); w < durable || dumpHash(t, again) != states[w] {
			t.Fatalf("failing write %d: found at index %d, durable were %d", n*5, w, durable)
		}
		if err := again.VerifyHistory(testCtx(t)); err != nil {
			t.Fatal(err)
		}
	}
}

// TestWritesResumeAfterFullDisk fills the disk at different writes. No write may fail or be lost once space is
// freed.
func TestWritesResumeAfterFullDisk(t *testing.T) {
	t.Parallel()
	for n := range 12 {
		i, d := openFaulty(t, Config{CheckpointPages: 30})
		whole := openDB(t, Config{})
		d.Fill(n * 7)
		m := newMachine()
		handed := make(chan error, 1)
		go func() { // Write waits while the disk is full
			for range 60 {
				index, changes := m.apply(t, []journal.Command{command(config.KindPublish, publish(nthKey(int(m.index%9)), kib(int(m.index)), 1))})
				if err := errors.Join(whole.Write(index, changes), i.Write(index, changes)); err != nil {
					handed <- err
					return
				}
			}
			handed <- nil
		}()
		await.True(t, "writes are pending or done", func() bool { return i.Stats().BehindBytes > 0 || len(handed) > 0 })
		d.Free()
		if err := <-handed; err != nil {
			t.Fatalf("full from write %d on: %v", n*7, err)
		}
		if durable, err := i.Sync(testCtx(t), 60); err != nil || durable != 60 {
			t.Fatalf("full from write %d on: durable up to %d, %v", n*7, durable, err)
		}
		if dumpHash(t, i) != dumpHash(t, whole) {
			t.Fatalf("full from write %d on: the image is another one", n*7)
		}
	}
}

func TestCloseDoesNotWaitForDiskSpace(t *testing.T) {
	t.Parallel()
	i, d := openFaulty(t, Config{})
	d.Fill(0)
	m := newMachine()
	index, changes := m.apply(t, []journal.Command{command(config.KindPublish, publish(nthKey(1), kib(1), 1))})
	if err := i.Write(index, changes); err != nil {
		t.Fatal(err)
	}
	if err := i.Close(); err == nil {
		t.Error("the image was closed as if all had been written")
	}
}

func TestQueryIsUnavailableOnReadError(t *testing.T) {
	t.Parallel()
	i, d := openFaulty(t, Config{})
	fill(t, i, newMachine(), 3000)
	if _, err := i.Sync(testCtx(t), 1); err != nil {
		t.Fatal(err)
	}
	d.Fail(diskfault.Read, 0)
	if _, err := i.List(testCtx(t), config.Filter{Content: "*nowhere*", PageSize: 10}); fault.KindOf(err) != fault.Unavailable {
		t.Fatalf("got %v", err)
	}
}

// TestSyncedWritesSurvivePowerLoss simulates power loss at random points. Whichever unsynced writes reach
// the disk, the database must open and contain everything that Sync confirmed.
func TestSyncedWritesSurvivePowerLoss(t *testing.T) {
	t.Parallel()
	lost := filepath.Join(fastDir(t), "lost")
	older := 0
	for run := range trials.Count(t, 12) {
		r := rand.New(rand.NewPCG(uint64(run), 3))
		i, d := openFaulty(t, Config{CheckpointPages: int64(5 + r.IntN(60))})
		m, states := newMachine(), map[uint64][32]byte{0: dumpHash(t, i)}
		var durable uint64
		for range 40 {
			index, changes := m.apply(t, []journal.Command{command(config.KindPublish, publish(nthKey(r.IntN(20)), kib(r.IntN(1000)), int64(m.index)))})
			if err := i.Write(index, changes); err != nil {
				t.Fatal(err)
			}
			states[index] = dumpHash(t, i)
			if r.IntN(6) == 0 {
				var err error
				if durable, err = i.Sync(testCtx(t), index); err != nil {
					t.Fatal(err)
				}
			}
			if r.IntN(2) == 0 {
				continue
			}
			if err := os.RemoveAll(lost); err != nil {
				t.Fatal(err)
			}
			if err := os.Mkdir(lost, 0o700); err != nil {
				t.Fatal(err)
			}
			if err := d.LosePower(r, lost); err != nil {
				t.Fatal(err)
			}
			again, err := Open(testCtx(t), Config{Path: filepath.Join(lost, "nacre.db")})
			if err != nil {
				t.Fatalf("run %d at index %d, %d durable: %v", run, index, durable, err)
			}
			if w := again.Written(); w < durable || dumpHash(t, again) != states[w] {
				t.Fatalf("run %d: power lost at index %d, %d durable, found at %d", run, index, durable, w)
			}
			if again.Written() < index {
				older++
			}
			if err := again.VerifyHistory(testCtx(t)); err != nil {
				t.Fatal(err)
			}
			if err := again.Close(); err != nil {
				t.Fatal(err)
			}
		}
	}
	if older == 0 {
		t.Fatal("no loss of power took anything: nothing was tried")
	}
}
