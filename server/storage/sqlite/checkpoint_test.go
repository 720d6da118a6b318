package sqlite

import (
	"os"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
)

func TestCopyLeavesTheEndOfTheCheckpointToTheWriter(t *testing.T) {
	t.Parallel()
	i := openDB(t, Config{})
	fill(t, i, newMachine(), 300)
	if err := i.copyWithoutSync(testCtx(t)); err != nil {
		t.Fatal(err)
	}
	// With no page left, SQLite would have synced the file.
	if left, err := i.files.checkpoint.behind(); left != 1 || err != nil {
		t.Errorf("%d pages are left: %v", left, err)
	}
	if info, err := os.Stat(i.cfg.Path); err != nil || info.Size() < 300<<10 {
		t.Errorf("the contents were not copied: %v", err)
	}
	if _, done, err := i.checkpoint(testCtx(t)); !done || err != nil {
		t.Errorf("checkpoint: done %v, %v", done, err)
	}
}

func TestCheckpointDoesNotWaitForGatheredChanges(t *testing.T) {
	t.Parallel()
	i := openDB(t, Config{Gather: time.Hour})
	index, changes := newMachine().apply(t, []journal.Command{command(config.KindPublish, publish(nthKey(1), "x", 1))})
	if err := i.Write(index, changes); err != nil {
		t.Fatal(err)
	}
	for range 10 { // the writer may take the first ones before it starts to gather
		if durable, done, err := i.checkpoint(testCtx(t)); durable != 0 || !done || err != nil {
			t.Fatalf("checkpoint: index %d, done %v, %v", durable, done, err)
		}
	}
}
