package scenario

import (
	"errors"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/nacre-server/nacre/e2e/bench/load"
	"github.com/nacre-server/nacre/e2e/bench/report"
)

const (
	pageSize  = 4096
	filePages = 256
	// syncRate is low enough for one writer on any SSD.
	syncRate    = 100
	maxSyncTime = 5 * time.Second
)

// addSyncTimes measures what a durable publish costs at least on the disk of the temporary folder: two synced writes into
// a file that doesn't grow, as in Nacre's log. Servers that the benchmark starts keep their data in that folder.
func (e *Env) addSyncTimes(res *report.Result) error {
	dir, err := os.MkdirTemp("", "nacre-bench")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	file, err := os.OpenFile(filepath.Join(dir, "log"), os.O_CREATE|os.O_WRONLY|unix.O_DSYNC, 0o600)
	if err != nil {
		return err
	}
	defer file.Close()
	if _, err := file.Write(make([]byte, filePages*pageSize)); err != nil {
		return err
	}
	page := make([]byte, pageSize)
	syncTwice := func(n int) error {
		_, entryErr := file.WriteAt(page, int64(1+n%(filePages-1))*pageSize)
		_, headErr := file.WriteAt(page, 0)
		return errors.Join(entryErr, headErr)
	}
	outcome := load.Run(e.ctx, load.Plan{
		Concurrency: 1, Rate: syncRate, Duration: min(e.opts.Duration, maxSyncTime),
		NewWorker: func(int) load.Worker { return syncTwice },
	})
	res.AddErrors(outcome.Errors, outcome.ErrorSamples)
	addLatency(res, "syncs_", outcome.Latency)
	return nil
}
