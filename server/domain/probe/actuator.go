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
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/health"
)

const (
	maxMetricsAnswer = 4 << 20
	requestsMetric   = "http.server.requests"
	openMetric       = "http.server.requests.active"
	uptimeMetric     = "process.uptime"
	// uriLimit is the number of different URIs for which Spring Boot counts requests by default (its setting max-uri-tags).
	uriLimit = 100
	// maxOwnURIs limits the actuator's paths that are subtracted, each with a request.
	maxOwnURIs = 8
	// Registries differ in whether this filter takes the names of series or of their families.
	prometheusPath = "/prometheus?includedNames=http_server_requests_seconds,http_server_requests_seconds_count,http_server_requests_seconds_sum," +
		"http_server_requests_active_seconds,http_server_requests_active_seconds_active_count," +
		"logback_events,logback_events_total,log4j2_events,log4j2_events_total"
)

// metricsSource is where the actuator of Spring Boot 2.1 or later has its counters.
type metricsSource struct {
	prometheus bool
	// logMetric is "" if logged errors aren't counted.
	logMetric          string
	hasOpen, hasUptime bool
}

// counterHistory keeps the results of earlier readings of an instance's request counters, to compare the next reading with.
type counterHistory struct {
	health.Counter
	// served is the total number of requests that /actuator/metrics reported at the time readAt. It includes the requests to the actuator
	// itself.
	served int64
	readAt time.Time
}

// actuator reads the counters of one instance. It asks only for paths that the actuator has listed.
type actuator struct {
	apps *Apps
	key  endpointKey
	base string
	// last is the latest response, and failed means that one was of no use.
	last   *response
	failed bool
	// uris has the URIs for which the application counts requests. hasOpen means that the application reports its number of requests in
	// progress.
	uris    []string
	hasOpen bool
	// periodic means that the application resets its counters after each reporting interval, so they aren't totals since its start.
	periodic bool
}

// actuatorBase returns the path below which an actuator has its endpoints, "" if it can't list them.
func actuatorBase(e health.Endpoint) string {
	base, ok := strings.CutSuffix(e.Path, "/health")
	if !ok || e.Named && !strings.HasSuffix(base, "/actuator") {
		return ""
	}
	return base
}

// count reads an instance's counters of requests and logged errors from its Spring actuator. It returns nil if the totals since the
// instance's start aren't available.
func (a *Apps) count(ctx context.Context, k endpointKey, history *counterHistory) *health.Reading {
	r := &actuator{apps: a, key: k, base: actuatorBase(k.Endpoint)}
	source := a.cfg.Known.update(k, func(*endpointState) {}).metrics
	if source == nil {
		source = r.discover(ctx)
		// Forget the earlier readings, because another process may have had this address when they were taken.
		*history = counterHistory{}
	}
	var total health.Counts
	switch {
	case source == nil:
	case source.prometheus:
		total = r.scrape(ctx)
	default:
		total = r.query(ctx, source, history)
	}
	a.cfg.Known.update(k, func(s *endpointState) {
		switch {
		case r.periodic:
			s.noMetrics = new(r.last.Exchange)
			s.noMetrics.Path = r.base + "/metrics"
			s.noMetrics.Problem = health.Periodic
		case !r.failed:
			s.metrics = source
		case s.metrics == nil && r.last.Problem != health.NoResponse:
			s.noMetrics = new(r.last.Exchange)
			s.noMetrics.Problem = health.NoMetrics
		}
	})
	if r.failed || r.periodic {
		return nil
	}
	total.Open = max(total.Open-1, 0) // Nacre's own request for the metrics is among the requests in progress.
	reading := history.Read(total)
	reading.HasOpen = r.hasOpen
	reading.Capped = r.isCapped()
	return reading
}

// isCapped reports whether the application has reached Spring Boot's default limit of URIs, and so doesn't count requests to further URIs.
// An application that reports more URIs than the default has raised its limit, and isn't considered capped.
func (r *actuator) isCapped() bool {
	slices.Sort(r.uris)
	r.uris = slices.Compact(r.uris)
	// Spring Boot records requests in progress under the URI "UNKNOWN", which uses up one of the uriLimit URIs even if
	// r.uris doesn't list it.
	openTakesOne := r.hasOpen && !slices.Contains(r.uris, "UNKNOWN")
	return len(r.uris) == uriLimit || openTakesOne && len(r.uris) == uriLimit-1
}

func (r *actuator) get(ctx context.Context, path string) []byte {
	if r.failed {
		return nil
	}
	if r.last != nil {
		_ = r.apps.limit.Wait(ctx) // the request fails if ctx has ended
	}
	ctx, cancel := context.WithTimeout(ctx, appTimeout)
	defer cancel()
	r.last = r.apps.get(ctx, r.key, r.base+path, maxMetricsAnswer)
	if ctx.Err() != nil { // A timeout while reading the body doesn't prove that the application has no metrics.
		r.last.Problem = health.NoResponse
	}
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
	source := &metricsSource{hasOpen: slices.Contains(list.Names, openMetric), hasUptime: slices.Contains(list.Names, uptimeMetric)}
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
	seriesLine  = regexp.MustCompile(`(?m)^(http_server_requests_(?:seconds_(?:count|sum)|active_seconds_(?:active_|g)?count)|log(?:back|4j2)_events_total)(\{.*\}) (\S+)`)
	uriLabel    = regexp.MustCompile(`[{,]uri="([^"]*)"`)
	statusLabel = regexp.MustCompile(`[{,]status="([^"]*)"`)
	// Status 304 isn't counted as a redirect, because it only says that the caller's cached copy is current.
	countedStatus = regexp.MustCompile(`^(30[12378]|[45]\d\d)$`)
)

// countsOfStatus returns the counts for n responses with the given HTTP status, which must match countedStatus. A 3xx
// counts as a redirect, and a 4xx as a failure. A 5xx counts both as a failure and as a server error.
func countsOfStatus(status string, n int64) health.Counts {
	switch status[0] {
	case '3':
		return health.Counts{Redirects: n}
	case '4':
		return health.Counts{Failed: n}
	}
	return health.Counts{Failed: n, ServerErrors: n}
}

func (r *actuator) scrape(ctx context.Context) (c health.Counts) {
	found := false
	for _, m := range seriesLine.FindAllStringSubmatch(string(r.get(ctx, prometheusPath)), -1) {
		name, labels := m[1], m[2]
		value, _ := strconv.ParseFloat(m[3], 64)
		if strings.HasPrefix(name, "log") {
			if strings.Contains(labels, `level="error"`) {
				c.Errors += countOf(value)
			} else if strings.Contains(labels, `level="warn"`) {
				c.Warnings += countOf(value)
			}
			continue
		}
		if strings.Contains(name, "_active_") {
			r.hasOpen = true
			c.Open += countOf(value)
			continue
		}
		found = true
		if uri := uriLabel.FindStringSubmatch(labels); uri != nil {
			r.uris = append(r.uris, uri[1])
			if r.isOwn(uri[1]) {
				continue
			}
		}
		if strings.HasSuffix(name, "_sum") {
			c.TimeMs += countOf(1000 * value)
			continue
		}
		c.Requests += countOf(value)
		if status := statusLabel.FindStringSubmatch(labels); status != nil && countedStatus.MatchString(status[1]) {
			c = c.Plus(countsOfStatus(status[1], countOf(value)))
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

func (m *metric) value(statistic string) (_ float64, ok bool) {
	for _, x := range m.Measurements {
		if x.Statistic == statistic {
			return x.Value, true
		}
	}
	return 0, false
}

// ms returns a statistic of a time metric, converted to milliseconds. The reported unit varies, because it depends on the application's
// first Micrometer registry.
func (m *metric) ms(statistic string) int64 {
	perUnit := map[string]float64{"seconds": 1e3, "milliseconds": 1, "microseconds": 1e-3, "nanoseconds": 1e-6}[m.BaseUnit]
	value, _ := m.value(statistic)
	return countOf(perUnit * value)
}

func (r *actuator) metric(ctx context.Context, name, statistic string, tags ...string) (count int64, m metric) {
	r.decode(ctx, "/metrics/"+name+"?"+url.Values{"tag": tags}.Encode(), &m)
	value, ok := m.value(statistic)
	r.failed = r.failed || !ok
	return countOf(value), m
}

// requests returns the number and total duration of the application's requests that have the given metric tags. It subtracts the requests
// to the actuator itself. It reads their number after the total, so that an actuator request between the two reads can't be mistaken for
// real traffic.
func (r *actuator) requests(ctx context.Context, tags ...string) (c health.Counts, all metric) {
	c.Requests, all = r.metric(ctx, requestsMetric, "COUNT", tags...)
	c.TimeMs = all.ms("TOTAL_TIME")
	own := slices.DeleteFunc(slices.Clone(all.values("uri")), func(uri string) bool { return !r.isOwn(uri) })
	slices.Sort(own)
	for _, uri := range own[:min(len(own), maxOwnURIs)] {
		n, m := r.metric(ctx, requestsMetric, "COUNT", append(slices.Clip(tags), "uri:"+uri)...)
		c.Requests -= n
		c.TimeMs -= m.ms("TOTAL_TIME")
	}
	return c, all
}

// query reads the counters from /actuator/metrics. It recognizes failed requests by the tag "status" rather than "outcome", because a
// gateway reports the outcome UNKNOWN if its caller closes the connection at once.
func (r *actuator) query(ctx context.Context, source *metricsSource, history *counterHistory) health.Counts {
	c, all := r.requests(ctx)
	r.uris = all.values("uri")
	statuses := all.values("status")
	r.failed = r.failed || statuses == nil
	for _, status := range statuses {
		if !countedStatus.MatchString(status) {
			continue
		}
		part, _ := r.requests(ctx, "status:"+status)
		c = c.Plus(countsOfStatus(status, part.Requests))
	}
	if source.logMetric != "" {
		c.Errors, _ = r.metric(ctx, source.logMetric, "COUNT", "level:error")
		c.Warnings, _ = r.metric(ctx, source.logMetric, "COUNT", "level:warn")
	}
	if source.hasOpen {
		r.hasOpen = true
		c.Open, _ = r.metric(ctx, openMetric, "ACTIVE_TASKS")
	}
	if !r.failed {
		served, _ := all.value("COUNT")
		r.periodic = source.hasUptime && r.isPeriodic(ctx, countOf(served), history)
		history.served = countOf(served)
		history.readAt = clock.Mono()
	}
	return c
}

// isPeriodic reports whether the application's metrics cover only the last full interval, as with Micrometer's registry for InfluxDB,
// rather than the time since its start. The sign is that the request count falls without a restart, or stays the same although Nacre's
// previous reading should have raised it.
func (r *actuator) isPeriodic(ctx context.Context, served int64, history *counterHistory) bool {
	countsReadings := slices.ContainsFunc(r.uris, func(uri string) bool { return r.isOwn(uri) && strings.Contains(uri, "/metrics/") })
	isPlausible := served > history.served || served == history.served && !countsReadings
	if history.readAt.IsZero() || isPlausible {
		return false
	}
	_, uptime := r.metric(ctx, uptimeMetric, "VALUE")
	return !r.failed && uptime.ms("VALUE") > clock.Mono().Sub(history.readAt).Milliseconds()
}
