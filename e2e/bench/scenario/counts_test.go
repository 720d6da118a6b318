package scenario

import (
	"fmt"
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/e2e/bench/peer"
	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/internal/testutil/timing"
	"github.com/nacre-server/nacre/server/base/settings"
)

var nacreBinary string

func TestMain(m *testing.M) { os.Exit(process.Main(m, &nacreBinary)) }

// TestCountAllocations counts from socket to socket, including the few allocations of the client. It isn't parallel,
// because those of all goroutines count.
func TestCountAllocations(t *testing.T) {
	if race.Enabled(t) {
		t.Skip("the race detector changes allocations")
	}
	// The counts are exact, except that of a publish, which varies by a few with the scheduling of Raft.
	limits := []struct {
		operation    string
		open, logins float64
	}{
		{"read HTTP", 7.5, 8.5},
		{"read gRPC", 8.5, 9.5},
		{"publish HTTP", 184, 185},
		{"publish gRPC", 203, 206},
		{"register HTTP", 20.5, 22.5},
		{"register gRPC", 29.5, 32.5},
		{"push config HTTP", 7.8, 7.8},
		{"push config gRPC", 17, 20},
		{"push service gRPC", 11.5, 11.5},
	}
	for _, logins := range []bool{false, true} {
		t.Run(fmt.Sprint("logins=", logins), func(t *testing.T) {
			s := servertest.Start(t, servertest.AdminPassword(peer.Password), servertest.With(func(s *settings.Settings) { s.Auth = logins }))
			// A pool allocates after a collection, and when a goroutine moves to another processor.
			defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
			defer debug.SetGCPercent(debug.SetGCPercent(-1))
			d := newDriver(t, &process.Process{URL: s.URL, GRPC: s.GRPC}, logins)
			for _, row := range limits {
				limit := row.open
				if logins {
					limit = row.logins
				}
				// On a slow machine, every batch of publishes or pushes can include deferred work.
				isLong := strings.HasPrefix(row.operation, "publish") || strings.HasPrefix(row.operation, "push")
				if isLong && !timing.Enabled() {
					limit *= 1.25
				}
				d.check(row.operation, "allocations", limit, allocations)
			}
		})
	}
}

// TestCountSystemCalls counts the reads and writes of the binary, on sockets and files, and the syncs of its log.
// A request takes one read, and a second one unless the next request has already arrived; the limits allow for both.
func TestCountSystemCalls(t *testing.T) {
	if _, err := os.Stat("/proc/self/io"); err != nil {
		t.Skip("the system doesn't count system calls:", err)
	}
	limits := []struct {
		operation            string
		reads, writes, syncs float64 // syncs are counted unless the limit is 0
	}{
		{"read HTTP", 2.5, 1.5, 0},
		{"read gRPC", 2.5, 1.5, 0},
		{"publish HTTP", 3.5, 7, 2.5},
		{"publish gRPC", 3.5, 7, 2.5},
		{"register HTTP", 2.5, 1.5, 0},
		{"register gRPC", 2.5, 1.5, 0},
		{"push config HTTP", 0.5, 1.5, 0},
		{"push config gRPC", 4.5, 2.5, 0},
		{"push service gRPC", 4.5, 2.5, 0},
	}
	// With more processors, Go's scheduler often wakes its poller, which takes a write and a read.
	p, err := process.Try(process.Config{Binary: nacreBinary, Dir: t.TempDir(), Env: []string{"GOMAXPROCS=1"}})
	must(t, err)
	t.Cleanup(p.Kill)
	d := newDriver(t, p, false)
	for _, row := range limits {
		d.check(row.operation, "reads", row.reads, func() float64 { return ioCounter(t, p.PID(), "syscr") })
		d.check(row.operation, "writes", row.writes, func() float64 { return ioCounter(t, p.PID(), "syscw") })
		if row.syncs > 0 {
			d.check(row.operation, "syncs", row.syncs, func() float64 { return d.metric("nacre_journal_fsyncs_total") })
		}
	}
}

// check fails if an operation raises the counter by more than the limit. A limit lies between the usual count and
// that count plus one.
//
// It takes the cheapest of several short batches. That leaves out timers and deferred work, such as the update of SQLite,
// whose share depends on the speed of the machine. On a busy machine, it may take many batches to get one without them.
func (d *driver) check(name, unit string, limit float64, counter func() float64) {
	d.t.Helper()
	const maxBatches = 200
	op := d.operations[name]
	least := math.Inf(1)
	for i := 0; i < op.batches || least > limit && i < maxBatches; i++ {
		if op.prepare != nil {
			op.prepare()
		}
		before := counter()
		op.run()
		least = min(least, (counter()-before)/float64(op.size))
	}
	if least > limit {
		d.t.Errorf("%s: %.2f %s, the limit is %v", name, least, unit, limit)
	} else {
		d.t.Logf("%s: %.2f %s, the limit is %v", name, least, unit, limit)
	}
}

func allocations() float64 {
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return float64(stats.Mallocs)
}

// ioCounter returns a field of /proc/PID/io.
func ioCounter(t *testing.T, pid int, name string) (n float64) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/io", pid))
	must(t, err)
	_, value, _ := strings.Cut(string(text), name+":")
	_, err = fmt.Sscan(value, &n)
	must(t, err)
	return n
}

func must(t *testing.T, err error) {
	if err != nil {
		t.Helper()
		t.Fatal(err)
	}
}
