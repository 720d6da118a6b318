package probe

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/health"
)

const (
	maxMetricsAnswer = 4 << 20
	requestsMetric   = "http.server.requests"
	// maxOwnURIs limits the actuator's paths that are subtracted, each with a request.
	maxOwnURIs = 8
	// Registries differ in whether this filter takes the names of series or of their families.
	prometheusPath = "/prometheus?includedNames=http_server_requests_seconds,http_server_requests_seconds_count,http_server_requests_seconds_sum," +
		"logback_events,logback_events_total,log4j2_events,log4j2_events_total"
)

// metricsSource is where the actuator of Spring Boot 2.1 or later has its counters.
type metricsSource struct {
	prometheus bool
	// logMetric is "" if logged errors aren't counted.
	logMetric string
}

// actuator reads the counters of one instance. It asks only for paths that the actuator has listed.
type actuator struct {
	apps *Apps
	key  endpointKey
	base string
	// last is the latest response, and failed means that one was of no use.
	last   *response
	failed bool
}

// actuatorBase returns the path below which an actuator has its endpoints, "" if it can't list them.
func actuatorBase(e health.Endpoint) string {
	base, ok := strings.CutSuffix(e.Path, "/health")
	if !ok || e.Named && !strings.HasSuffix(base, "/actuator") {
		return ""
	}
	return base
}

// count returns what an instance has counted since its start. ok is false if that is unknown.
func (a *Apps) count(ctx context.Context, k endpointKey) (_ health.Counts, ok bool) {
	r := &actuator{apps: a, key: k, base: actuatorBase(k.Endpoint)}
	source := a.cfg.Known.update(k, func(*endpointState) {}).metrics
	if source == nil {
		source = r.discover(ctx)
	}
	var total health.Counts
	switch {
	case source == nil:
	case source.prometheus:
		total = r.scrape(ctx)
	default:
		total = r.query(ctx, source.logMetric)
	}
	a.cfg.Known.update(k, func(s *endpointState) {
		switch {
		case !r.failed:
			s.metrics = source
		case s.metrics == nil && r.last.Problem != health.NoResponse:
			s.noMetrics = new(r.last.Exchange)
			s.noMetrics.Problem = health.NoMetrics
		}
	})
	return total, !r.failed
}

func (r *actuator) get(ctx context.Context, path string) []byte {
	if r.failed {
		return nil
	}
	if r.last != nil {
		_ = r.apps.limit.Wait(ctx) // the request fails if ctx has ended
	}
	r.last = r.apps.get(ctx, r.key, r.base+path, maxMetricsAnswer)
	r.failed = r.last.Status != http.StatusOK || len(r.last.body) == maxMetricsAnswer
	return r.last.body
}

func (r *actuator) decode(ctx context.Context, path string, into any) {
	if json.Unmarshal(r.get(ctx, path), into) != nil {
		r.failed = true
	}
}

// discover returns nil if the actuator offers no counters. The Prometheus format has them all in one response.
func (r *actuator) discover(ctx context.Context) *metricsSource {
	var index struct {
		Links map[string]any `json:"_links"`
	}
	r.decode(ctx, "", &index)
	if index.Links["prometheus"] != nil {
		return &metricsSource{prometheus: true}
	}
	var list struct{ Names []string }
	if index.Links["metrics"] != nil {
		r.decode(ctx, "/metrics", &list)
	}
	if !slices.Contains(list.Names, requestsMetric) {
		r.failed = true
		return nil
	}
	source := new(metricsSource)
	for _, name := range []string{"log4j2.events", "logback.events"} {
		if slices.Contains(list.Names, name) {
			source.logMetric = name
		}
	}
	return source
}

// isOwn reports whether the tag uri belongs to the actuator. The tag lacks the application's context path.
func (r *actuator) isOwn(uri string) bool {
	for at := range r.base {
		if r.base[at] == '/' && strings.HasPrefix(uri+"/", r.base[at:]+"/") {
			return true
		}
	}
	return false
}

var (
	seriesLine  = regexp.MustCompile(`(?m)^(http_server_requests_seconds_(?:count|sum)|log(?:back|4j2)_events_total)(\{.*\}) (\S+)`)
	uriLabel    = regexp.MustCompile(`[{,]uri="([^"]*)"`)
	failedLabel = regexp.MustCompile(`[{,]status="([45])\d\d"`)
)

func (r *actuator) scrape(ctx context.Context) (c health.Counts) {
	found := false
	for _, m := range seriesLine.FindAllStringSubmatch(string(r.get(ctx, prometheusPath)), -1) {
		name, labels := m[1], m[2]
		value, _ := strconv.ParseFloat(m[3], 64)
		if strings.HasPrefix(name, "log") {
			if strings.Contains(labels, `level="error"`) {
				c.Errors += countOf(value)
			}
			continue
		}
		found = true
		if uri := uriLabel.FindStringSubmatch(labels); uri != nil && r.isOwn(uri[1]) {
			continue
		}
		if strings.HasSuffix(name, "_sum") {
			c.TimeMs += countOf(1000 * value)
			continue
		}
		c.Requests += countOf(value)
		class := failedLabel.FindStringSubmatch(labels)
		if class == nil {
			continue
		}
		c.Failed += countOf(value)
		if class[1] == "5" {
			c.ServerErrors += countOf(value)
		}
	}
	r.failed = r.failed || !found
	return c
}

// countOf returns 0 for a value that no counter can have.
func countOf(value float64) int64 {
	if value >= 0 && value < 1e15 {
		return int64(value)
	}
	return 0
}

// metric is a response of the endpoint metrics: the sum of all series with the requested tags.
type metric struct {
	BaseUnit     string
	Measurements []struct {
		Statistic string
		Value     float64
	}
	AvailableTags []struct {
		Tag    string
		Values []string
	}
}

func (m *metric) values(tag string) []string {
	for _, t := range m.AvailableTags {
		if t.Tag == tag {
			return t.Values
		}
	}
	return nil
}

func (r *actuator) metric(ctx context.Context, name string, tags ...string) (count int64, m metric) {
	r.decode(ctx, "/metrics/"+name+"?"+url.Values{"tag": tags}.Encode(), &m)
	for _, x := range m.Measurements {
		if x.Statistic == "COUNT" {
			return countOf(x.Value), m
		}
	}
	r.failed = true
	return 0, m
}

// timeMs returns the sum of the response times. Its unit is that of the application's first registry.
func (m *metric) timeMs() int64 {
	perUnit := map[string]float64{"seconds": 1e3, "milliseconds": 1, "microseconds": 1e-3, "nanoseconds": 1e-6}[m.BaseUnit]
	for _, x := range m.Measurements {
		if x.Statistic == "TOTAL_TIME" {
			return countOf(perUnit * x.Value)
		}
	}
	return 0
}

// requests counts the requests with some tags, and their time. It reads the actuator's own last, so that they never seem
// to be traffic.
func (r *actuator) requests(ctx context.Context, tags ...string) (c health.Counts, all metric) {
	c.Requests, all = r.metric(ctx, requestsMetric, tags...)
	c.TimeMs = all.timeMs()
	own := slices.DeleteFunc(slices.Clone(all.values("uri")), func(uri string) bool { return !r.isOwn(uri) })
	slices.Sort(own)
	for _, uri := range own[:min(len(own), maxOwnURIs)] {
		n, m := r.metric(ctx, requestsMetric, append(slices.Clip(tags), "uri:"+uri)...)
		c.Requests -= n
		c.TimeMs -= m.timeMs()
	}
	return c, all
}

func (r *actuator) query(ctx context.Context, logMetric string) health.Counts {
	c, all := r.requests(ctx)
	outcomes := all.values("outcome")
	r.failed = r.failed || outcomes == nil
	countOutcome := func(outcome string) int64 {
		if !slices.Contains(outcomes, outcome) { // that would be a 404
			return 0
		}
		part, _ := r.requests(ctx, "outcome:"+outcome)
		return part.Requests
	}
	c.ServerErrors = countOutcome("SERVER_ERROR")
	c.Failed = c.ServerErrors + countOutcome("CLIENT_ERROR")
	if logMetric != "" {
		c.Errors, _ = r.metric(ctx, logMetric, "level:error")
	}
	return c
}
