package probe

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/recent"
)

// maxMisses is how often a path that no user has named may answer unlike an actuator. Each such request can put a stack
// trace in the application's log.
const maxMisses = 2

// Endpoints remembers how the endpoints of instances have answered. The zero value is ready, and safe for concurrent use.
type Endpoints struct {
	mu    sync.Mutex
	known recent.Map[endpointKey, endpointState]
}

type endpointKey struct {
	ip string
	health.Endpoint
}

type endpointState struct {
	// connectedMs tells the processes at one address apart.
	connectedMs int64
	last        *health.Exchange
	isActuator  bool
	misses      int
	// metrics is where its counters are, nil if that is unknown. noMetrics says why it has none.
	metrics   *metricsSource
	noMetrics *health.Exchange
}

// of returns the state of an instance's endpoint. A new process starts with none.
func (e *Endpoints) of(i *health.Instance) endpointState {
	e.mu.Lock()
	defer e.mu.Unlock()
	k := endpointKey{i.IP, i.Endpoint}
	s := recent.Get(&e.known, k)
	if i.ConnectedMs > s.connectedMs {
		s = endpointState{connectedMs: i.ConnectedMs, last: s.last}
		recent.Put(&e.known, k, s)
	}
	return s
}

func (e *Endpoints) update(k endpointKey, change func(*endpointState)) endpointState {
	e.mu.Lock()
	defer e.mu.Unlock()
	s := recent.Get(&e.known, k)
	change(&s)
	recent.Put(&e.known, k, s)
	return s
}

// LastExchange returns the last request of this node to the health endpoint of an instance, nil if there was none.
func (a *Apps) LastExchange(i *health.Instance) *health.Exchange {
	e := a.cfg.Known
	e.mu.Lock()
	defer e.mu.Unlock()
	return recent.Get(&e.known, endpointKey{i.IP, i.Endpoint}).last
}

// response is the start of an instance's response.
type response struct {
	health.Exchange
	contentType string
	body        []byte
}

// get requests a path, which may have a query, and reads up to `limit` bytes. It sends no credentials.
func (a *Apps) get(ctx context.Context, k endpointKey, path string, limit int64) *response {
	r := &response{Exchange: health.Exchange{AtMs: clock.Millis(a.cfg.Clock), Port: k.Port, Problem: health.NotPermitted}}
	r.Path, _, _ = strings.Cut(path, "?")
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://instance"+path, nil)
	if err != nil {
		return r
	}
	req.Host = net.JoinHostPort(strings.Trim(k.ip, "[]"), strconv.Itoa(k.Port))
	req.URL.Host = req.Host
	if k.TLS {
		req.URL.Scheme = "https"
	}
	req.Header.Set("User-Agent", "nacre-health-check")
	res, err := a.instances.Do(req)
	if errors.Is(err, ErrNotPermitted) {
		return r
	}
	if err != nil {
		r.Problem = health.NoResponse
		return r
	}
	defer res.Body.Close()
	r.Problem = ""
	r.Status = res.StatusCode
	r.contentType = res.Header.Get("Content-Type")
	r.body, err = io.ReadAll(io.LimitReader(res.Body, limit))
	if err != nil {
		r.body = nil
	}
	return r
}

// ask requests the health endpoint.
func (a *Apps) ask(ctx context.Context, k endpointKey) health.Answer {
	r := a.get(ctx, k, k.Path, maxAppAnswer)
	reported := r.actuatorAnswer()
	answer := health.Unusable
	a.cfg.Known.update(k, func(s *endpointState) {
		s.isActuator = s.isActuator || reported != health.Unusable
		switch {
		case r.Problem == health.NoResponse:
			answer = health.Silent
		case r.Problem != "":
		case r.Status >= http.StatusInternalServerError && (k.Named || s.isActuator):
			answer = health.Down
		case k.Named && r.Status/100 == 2:
			answer = health.Up
		case k.Named:
		case reported != health.Unusable:
			answer = reported
		default:
			r.Problem = health.NotActuator
			s.misses++
		}
		s.last = new(r.Exchange)
	})
	return answer
}

// actuatorAnswer returns Unusable unless the response is an actuator's. Many applications answer all other paths, too:
// with a page, or with an error as JSON and the status 200 or 500.
func (r *response) actuatorAnswer() health.Answer {
	var body struct{ Status any }
	_ = json.Unmarshal(r.body, &body) // a long body is cut off, so its type decides
	hasType := strings.Contains(r.contentType, "vnd.spring-boot.actuator")
	switch {
	case body.Status == "DOWN", body.Status == "OUT_OF_SERVICE":
		return health.Down
	case hasType && r.Status == http.StatusServiceUnavailable:
		return health.Down
	case r.Status == http.StatusOK && (body.Status == "UP" || hasType):
		return health.Up
	}
	return health.Unusable
}
