// Package metrics provides the node's Prometheus metrics. It is the only package that uses the Prometheus
// library.
//
// Domains count with their own atomics and don't depend on this package, which reads them through the
// functions in Sources on each scrape. The API layers use Counter, Histogram and Requests, which cost one or
// two atomic additions per request.
package metrics

import (
	"io"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/common/expfmt"

	"github.com/nacre-server/nacre/server/base/version"
)

// Registry contains all metrics of a node. It is safe for concurrent use.
type Registry struct {
	reg      *prometheus.Registry
	reads    *prometheus.CounterVec
	refused  *prometheus.CounterVec
	requests *Requests
	groups   Histogram
	fsync    Histogram
	changes  Histogram
	pushes   Histogram
}

// Counter is a counter metric.
type Counter interface{ Inc() }

// Histogram is a histogram metric.
type Histogram interface{ Observe(float64) }

// latencyBuckets are the buckets for latencies in seconds, narrow enough for accurate quantiles.
var latencyBuckets = []float64{
	.0005, .00075, .001, .0015, .002, .003, .004, .006, .008, .012, .016, .024, .032, .048, .064, .096, .128, .192, .256, .384, .512, .768, 1, 2, 4, 8,
}

// New returns a registry with the counters and histograms. AddSources adds the other metrics.
func New() *Registry {
	r := &Registry{reg: prometheus.NewRegistry()}
	r.reg.MustRegister(
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
	)
	info := version.Get()
	build := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "nacre_build_info", Help: "Build information; the value is always 1.",
		ConstLabels: prometheus.Labels{"version": info.Version, "commit": info.Commit, "go": info.Go},
	})
	build.Set(1)
	r.reads = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "nacre_config_reads_total", Help: "Reads of single configurations, by API.",
	}, []string{"api"})
	r.refused = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "nacre_refused_total", Help: "Requests denied by authentication or authorization, by reason.",
	}, []string{"why"})
	groups := prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "nacre_journal_group_size", Help: "Commands per fsync of the Raft log.",
		Buckets: []float64{1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024},
	})
	fsync := prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "nacre_journal_fsync_seconds", Help: "Duration of an fsync of the Raft log.",
		Buckets: []float64{.00025, .0005, .001, .002, .004, .008, .016, .032, .064, .128, .256, .512, 1, 4},
	})
	changes := prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "nacre_config_change_seconds", Help: "Time from submitting a configuration change until it is durable and applied.",
		Buckets: latencyBuckets,
	})
	pushes := prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "nacre_push_ack_seconds", Help: "Time until a client acknowledges a push, or confirms the response to a long poll with its next poll.",
		Buckets: latencyBuckets,
	})
	r.groups, r.fsync, r.changes, r.pushes = groups, fsync, changes, pushes
	r.requests = newRequests()
	r.reg.MustRegister(build, r.reads, r.refused, groups, fsync, changes, pushes, r.requests)
	return r
}

// AddSources makes the registry read the values of s on each scrape. Call it once.
func (r *Registry) AddSources(s Sources) { r.reg.MustRegister(newSourceCollector(s)) }

// Reads returns the read counter of an API: v1, v2, v3, nacre or grpc. Store the result instead of calling it
// for each read.
func (r *Registry) Reads(api string) Counter { return r.reads.WithLabelValues(api) }

// Refused returns the counter of requests denied for a reason, which is a fault code of package auth.
func (r *Registry) Refused(why string) Counter { return r.refused.WithLabelValues(why) }

// GroupSize returns the histogram of the number of commands per group.
func (r *Registry) GroupSize() Histogram { return r.groups }

// FsyncSeconds returns the histogram of the duration of durable journal writes, in seconds.
func (r *Registry) FsyncSeconds() Histogram { return r.fsync }

// ChangeSeconds returns the histogram of the time until a configuration change is durable and applied, in
// seconds.
func (r *Registry) ChangeSeconds() Histogram { return r.changes }

// PushSeconds returns the histogram of the time until a push is acknowledged, in seconds.
func (r *Registry) PushSeconds() Histogram { return r.pushes }

// Requests returns the counter of HTTP requests.
func (r *Registry) Requests() *Requests { return r.requests }

// ContentType is the content type of WriteText's output.
const ContentType = "text/plain; version=0.0.4; charset=utf-8"

// WriteText writes all metrics in the Prometheus text format. It takes a few milliseconds.
func (r *Registry) WriteText(w io.Writer) error {
	families, err := r.reg.Gather()
	if err != nil {
		return err
	}
	enc := expfmt.NewEncoder(w, expfmt.NewFormat(expfmt.TypeTextPlain))
	for _, f := range families {
		if err := enc.Encode(f); err != nil {
			return err
		}
	}
	return nil
}
