package metrics

import (
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
)

// Requests counts HTTP requests by route and status. A route must be a pattern of the router, not a path:
// paths are chosen by clients and would create an unlimited number of time series.
type Requests struct {
	desc   *prometheus.Desc
	routes sync.Map // route string → *statusCounts
}

// statusCounts are the counts of one route, by status. A route usually has only two or three statuses, so a
// short copy-on-write list is faster than a map.
type statusCounts struct {
	mu   sync.Mutex // held while the list is extended
	list atomic.Pointer[[]*statusCount]
}

type statusCount struct {
	code int
	n    atomic.Uint64
}

func newRequests() *Requests {
	return &Requests{desc: prometheus.NewDesc("nacre_http_requests_total",
		"HTTP requests, by route and status.", []string{"route", "code"}, nil)}
}

// Count counts a response. It costs two lookups and an atomic addition.
func (r *Requests) Count(route string, code int) {
	held, ok := r.routes.Load(route)
	if !ok {
		// Copy the key, because the string may refer to a reused buffer.
		held, _ = r.routes.LoadOrStore(string([]byte(route)), &statusCounts{})
	}
	held.(*statusCounts).of(code).n.Add(1)
}

func (s *statusCounts) of(code int) *statusCount {
	if c := s.find(code); c != nil {
		return c
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if c := s.find(code); c != nil {
		return c
	}
	var longer []*statusCount
	if old := s.list.Load(); old != nil {
		longer = append(longer, *old...)
	}
	c := &statusCount{code: code}
	longer = append(longer, c)
	s.list.Store(&longer)
	return c
}

func (s *statusCounts) find(code int) *statusCount {
	list := s.list.Load()
	if list == nil {
		return nil
	}
	for _, c := range *list {
		if c.code == code {
			return c
		}
	}
	return nil
}

// Describe implements prometheus.Collector.
func (r *Requests) Describe(ch chan<- *prometheus.Desc) { ch <- r.desc }

// Collect implements prometheus.Collector.
func (r *Requests) Collect(ch chan<- prometheus.Metric) {
	r.routes.Range(func(route, held any) bool {
		if list := held.(*statusCounts).list.Load(); list != nil {
			for _, c := range *list {
				ch <- prometheus.MustNewConstMetric(r.desc, prometheus.CounterValue, float64(c.n.Load()), route.(string), strconv.Itoa(c.code))
			}
		}
		return true
	})
}
