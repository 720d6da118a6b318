package app

import (
	"bytes"
	"cmp"
	"context"
	"math"
	"os"
	"path/filepath"
	"runtime"
	rt "runtime/metrics"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/metrics"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
)

const (
	// seriesFile stores the time series in the data folder, so that charts survive a restart.
	seriesFile = "charts.json.gz"
	// peerSeriesFile stores those of the nodes that are down.
	peerSeriesFile = "charts-peers.json.gz"
	// seriesInterval is how often new samples are written. A crash loses at most one interval and one sample.
	seriesInterval = 15 * time.Second
)

// openSeries creates the time series that the node records for charts, and loads those of the last run.
func (s *monitoring) openSeries() *series.Series {
	recorded := s.timeSeries()
	path := filepath.Join(s.settings.DataDir, seriesFile)
	if err := recorded.Restore(path); err != nil {
		s.log.Warn("read charts of the last run failed, starting with empty ones", "file", path, "error", err)
	}
	return recorded
}

// recordSeries samples the time series, and writes them to the data folder regularly and when ctx ends.
func (s *monitoring) recordSeries(ctx context.Context) (runErr error) {
	path, failing := filepath.Join(s.settings.DataDir, seriesFile), false
	if s.tuning.Backfill != nil {
		recount := func(ctx context.Context) { s.processes.store(s.nodes.CountProcesses(ctx)) }
		s.tuning.Backfill(ctx, series.Backfill{Series: s.series, Recount: recount, CopyPeers: s.nodes.CopyHistories})
		if ctx.Err() != nil {
			return s.series.Save(path)
		}
	}
	ended := make(chan error)
	go func() { ended <- s.series.Run(ctx) }()
	tick := time.NewTicker(seriesInterval)
	defer tick.Stop()
	for running := true; running; {
		save := s.series.Checkpoint
		select {
		case runErr = <-ended:
			running = false
			s.series.Sample()
			save = s.series.Save
		case <-tick.C:
		}
		err := save(path)
		if err != nil && !failing { // not fatal: the node can still serve, for example with a full disk
			s.log.Warn("write charts failed, retrying", "file", path, "error", err)
		}
		failing = err != nil
	}
	return runErr
}

func (s *monitoring) timeSeries() *series.Series {
	ms := func(q float64, h metrics.Histogram) func() float64 {
		return series.Quantile(q, 1000, func() series.Buckets { return metrics.BucketsOf(h) })
	}
	changes, pushes, fsync := s.metrics.ChangeSeconds(), s.metrics.PushSeconds(), s.metrics.FsyncSeconds()
	cpuMicros := series.Rate(func() uint64 { return uint64(platform.CPUTime().Microseconds()) })
	return series.New(s.clock, []series.Source{
		{Name: "publishes", Unit: series.PerSecond, Read: series.Rate(func() uint64 { return s.configs.WriteStats().Published })},
		{Name: "publish_p50", Unit: "ms", Read: ms(.5, changes)},
		{Name: "publish_p99", Unit: "ms", Read: ms(.99, changes)},
		{Name: "reads", Unit: series.PerSecond, Read: series.Rate(s.metrics.ReadCount)},
		{Name: "requests", Unit: series.PerSecond, Read: series.Rate(func() uint64 { return s.metrics.Requests().Total() + s.rpc.Stats().Requests })},
		{Name: "pushes", Unit: series.PerSecond, Read: series.Rate(func() uint64 { return s.ledger.Summary().Pushes })},
		{Name: "push_p50", Unit: "ms", Read: ms(.5, pushes)},
		{Name: "push_p99", Unit: "ms", Read: ms(.99, pushes)},
		{Name: "connections", Read: func() float64 { return float64(s.web.Stats().Conns.Open + s.rpc.Stats().Open) }},
		{Name: "clients", Read: func() float64 { d := s.ledger.Summary(); return float64(d.GRPCClients + d.HTTPClients) }},
		{Name: "polls", Read: func() float64 { polls, _ := s.ledger.WaitingPolls(); return float64(polls) }},
		{Name: "behind", Read: func() float64 { return float64(s.ledger.Summary().Behind) }},
		{Name: "fsync_p50", Unit: "ms", Read: ms(.5, fsync)},
		{Name: "fsync_p99", Unit: "ms", Read: ms(.99, fsync)},
		{Name: "rss", Unit: "bytes", Read: residentBytes},
		{Name: "heap", Unit: "bytes", Read: heapBytes},
		{Name: "goroutines", Read: func() float64 { return float64(runtime.NumGoroutine()) }},
		{Name: "disk_free", Unit: "bytes", Read: func() float64 { return freeBytes(s.settings.DataDir) }},
		{Name: "errors", Unit: series.PerSecond, Read: series.Rate(s.serverErrors)},
		{Name: "cpu", Unit: "percent", Read: func() float64 { return cpuMicros() / 1e6 * 100 }},
		{Name: "instances", Read: func() float64 { return float64(s.naming.Stats().Instances) }},
		{Name: "processes", Read: func() float64 { return float64(s.processes.local.Load()) }},
		{Name: "cluster_processes", Read: func() float64 { return float64(s.processes.cluster.Load()) }},
		{Name: "round_trip", Unit: "ms", Read: s.roundTrip},
		{Name: "findings", Read: s.ownFindings},
		{Name: "outage", Read: s.inOutage},
		{Name: "failing", Read: s.failingInstances},
		{Name: "leader", Read: s.leadership},
	})
}

// serverErrors counts the API requests that failed through no fault of the client. The route "other" has /readyz.
func (s *monitoring) serverErrors() uint64 {
	return s.metrics.Requests().ServerErrors("other") + s.rpc.Stats().ServerErrors
}

// roundTrip returns the response time of the nearest node in ms, so that one slow node doesn't raise it for all.
func (s *monitoring) roundTrip() float64 {
	var times series.Values
	for _, r := range s.nodes.Reaches() {
		if r.OK {
			times = append(times, series.Value(cmp.Or(r.MedianMicros, r.Micros))/1000)
		}
	}
	return float64(times.Min())
}

// ownFindings returns the number of findings about this node, except that it isn't ready, which follows each start.
func (s *monitoring) ownFindings() (count float64) {
	if report := s.checked.report.Load(); report != nil {
		for _, f := range report.Findings {
			if f.NodeID == report.Answers[0].ID && f.ID != finding.NotReady.ID {
				count++
			}
		}
	}
	return count
}

// inOutage returns 1 while this node lacks a quorum, its database or its disk, and 0 otherwise.
func (s *monitoring) inOutage() float64 {
	if s.storageStatus().Cause != "" {
		return 1
	}
	return 0
}

// leadership returns 1 while this node is the leader, and 0 otherwise.
func (s *monitoring) leadership() float64 {
	if s.Leads() {
		return 1
	}
	return 0
}

// failingInstances counts the instances that are lost, unhealthy or fail their checks, each address once. Only the leader
// has the results of the checks, so other nodes return NaN.
func (s *monitoring) failingInstances() float64 {
	if !s.Leads() || s.backend.Ready() != nil {
		return math.NaN()
	}
	// The timeout keeps the count of failing instances from blocking while a newly elected leader is still collecting the
	// results of health checks from the other nodes.
	ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
	defer cancel()
	failing := make(map[[2]string]bool) // by namespace and address
	for _, x := range s.naming.Queries.Unhealthy(math.MaxInt) {
		failing[[2]string{x.Key.Namespace, x.Of.Address()}] = true
	}
	// Lost instances have no address. All services of an application lose the same ones.
	lost, count := make(map[[2]string]int), 0
	for k, h := range s.ops.Services.Visible(s.ops.System()).Health(ctx) {
		for _, v := range h.Instances {
			if v.State == health.Failing {
				failing[[2]string{k.Namespace, v.Address}] = true
			}
		}
		app := [2]string{k.Namespace, cmp.Or(s.timeline.Provider(k), k.String())}
		count += max(h.Lost-lost[app], 0)
		lost[app] = max(lost[app], h.Lost)
	}
	return float64(count + len(failing))
}

// processCounts has the latest results of countProcesses.
type processCounts struct{ local, cluster atomic.Int64 }

func (p *processCounts) store(count clusterquery.ProcessCount) {
	p.local.Store(int64(count.Local))
	p.cluster.Store(int64(count.Cluster))
}

// countProcesses counts the clients for the charts until ctx ends. The more there are, the less often.
func (s *monitoring) countProcesses(ctx context.Context) error {
	for {
		count := s.nodes.CountProcesses(ctx)
		s.processes.store(count)
		rest := time.Duration(count.Connections+count.Subscriptions/10) * 2 * time.Millisecond
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(min(5*time.Second+rest, 2*time.Minute)):
		}
	}
}

// heapBytes returns the size of all heap objects.
func heapBytes() float64 {
	heap := []rt.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	rt.Read(heap)
	return float64(heap[0].Value.Uint64())
}

// residentBytes returns the process's resident memory, or NaN if unknown.
func residentBytes() float64 {
	text, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		return math.NaN()
	}
	if fields := bytes.Fields(text); len(fields) > 1 {
		if pages, err := strconv.ParseUint(string(fields[1]), 10, 64); err == nil {
			return float64(pages) * float64(os.Getpagesize())
		}
	}
	return math.NaN()
}

// freeBytes returns the free disk space for dir, or NaN if unknown.
func freeBytes(dir string) float64 {
	d, err := platform.DiskOf(dir)
	if err != nil {
		return math.NaN()
	}
	return float64(d.Free)
}
