package probe

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/recent"
)

// The limits of the requests of one Apps.
const (
	appTimeout    = 5 * time.Second
	appRate       = 200 // per second
	appConcurrent = 100
	appQueue      = 4096
	maxAppAnswer  = 16 << 10 // bytes, for the header and for the body
	minAppPause   = 500 * time.Millisecond
	minCountPause = time.Second
	// readingTimeout is the timeout for reading all counters of one instance, which can take a dozen HTTP requests.
	readingTimeout = 30 * time.Second
	// An endpoint that hasn't reported its health in its first hopelessAfter requests is asked only every hopelessPause.
	hopelessAfter = 3
	hopelessPause = time.Minute
	// lateAfter is how long an answer stays valid after the next one is due.
	lateAfter = 20 * time.Second
)

// AppsConfig says how applications are asked.
type AppsConfig struct {
	Networks Networks
	// Endpoints allows requests to instances.
	Endpoints bool
	// Query is evaluated by the Prometheus server at QueryURL. Both are "" for none.
	QueryURL, Query string
	// Known lets several Apps share what they learn. It and Clock may be nil.
	Known *Endpoints
	Clock clock.Clock
}

// Apps asks applications for their health, in the background and only on demand. Its results never change what the
// registry tells clients. It is safe for concurrent use.
type Apps struct {
	cfg                   AppsConfig
	instances, prometheus *http.Client
	queue                 chan *request
	limit                 *rate.Limiter

	mu       sync.Mutex
	requests recent.Map[appTarget, *request]
}

// appTarget is a health endpoint, or the counters next to it. The zero value is the query.
type appTarget struct {
	endpointKey
	counts bool
}

// request is the state of a target. Apps.mu guards the fields from reply on; those before belong to the running request.
type request struct {
	target  appTarget
	history counterHistory

	reply
	// asked is when the last request was queued, and answered when the last one ended.
	asked, answered time.Time
	tries           int
	reported        bool          // it has been Up or Down
	done            chan struct{} // nil unless a request is queued or running
}

type reply struct {
	answer  health.Answer
	reading *health.Reading
	series  seriesAnswers
	err     error
}

// NewApps returns an Apps that sends its requests while Run runs.
func NewApps(c AppsConfig) *Apps {
	noRedirect := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	if c.Known == nil {
		c.Known = new(Endpoints)
	}
	if c.Clock == nil {
		c.Clock = clock.System{}
	}
	return &Apps{
		cfg: c, queue: make(chan *request, appQueue), limit: rate.NewLimiter(appRate, appRate),
		instances: &http.Client{CheckRedirect: noRedirect, Transport: &http.Transport{
			DialContext: c.Networks.DialContext, DisableKeepAlives: true, DisableCompression: true, MaxResponseHeaderBytes: maxAppAnswer,
			TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, //nolint:gosec // certificates don't name the addresses of pods, and no secret is sent
		}},
		// The server's settings name this address, so it needn't be in probe-networks.
		prometheus: &http.Client{CheckRedirect: noRedirect, Transport: &http.Transport{
			DialContext: Networks{}.DialContext, DisableKeepAlives: true, MaxResponseHeaderBytes: maxAppAnswer,
		}},
	}
}

// Run sends requests until ctx ends.
func (a *Apps) Run(ctx context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	slots := make(chan struct{}, appConcurrent)
	for a.limit.Wait(ctx) == nil {
		select {
		case <-ctx.Done():
		case r := <-a.queue:
			slots <- struct{}{}
			running.Go(func() {
				a.send(ctx, r)
				<-slots
			})
		}
	}
	return nil
}

// Covers reports whether there is a way to check an instance.
func (a *Apps) Covers(i *health.Instance) bool {
	return a.hasEndpoint(i) || a.cfg.Query != "" && i.Registration.IsOnline()
}

func (a *Apps) hasEndpoint(i *health.Instance) bool {
	return a.cfg.Endpoints && i.Endpoint.Path != "" && i.Registration.IsOnline()
}

// Check sets the Checks of instances to the latest answers, and asks again where those are older than `every`. It doesn't
// block. It returns an error if there is a query without a current result.
func (a *Apps) Check(list []*health.Instance, every time.Duration) error {
	_, err := a.check(list, every)
	return err
}

// Await is like Check, but waits for new answers until ctx ends.
func (a *Apps) Await(ctx context.Context, list []*health.Instance) {
	wait := func(pending []chan struct{}, _ error) {
		for _, done := range pending {
			select {
			case <-done:
			case <-ctx.Done():
			}
		}
	}
	wait(a.check(list, 0))
	if slices.ContainsFunc(list, func(i *health.Instance) bool { return i.Counting && i.Reading == nil }) {
		wait(a.check(list, 2*appTimeout)) // counters are read only from a known actuator
	}
	_ = a.Check(list, 2*appTimeout) // a failed query leaves its answers empty
}

// round is one call of check. Apps.mu is locked.
type round struct {
	*Apps
	now     time.Time
	every   time.Duration
	pending []chan struct{}
}

func (a *Apps) check(list []*health.Instance, every time.Duration) (pending []chan struct{}, _ error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	r := round{Apps: a, now: clock.Mono(), every: every}
	var query reply
	if a.cfg.Query != "" {
		query = r.latest(appTarget{}, minAppPause)
	}
	for _, i := range list {
		i.Checks = health.Checks{Query: query.series.answerFor(i)}
		i.Asked = true
		if a.hasEndpoint(i) {
			r.checkEndpoint(i)
		} else {
			i.Endpoint.Named = false // nothing can depend on requests that are turned off
		}
	}
	return r.pending, query.err
}

func (r *round) checkEndpoint(i *health.Instance) {
	k := endpointKey{i.IP, i.Endpoint}
	known := r.cfg.Known.of(i)
	i.Reading = nil
	i.ExpectsReading = i.Counting && known.isActuator && known.noMetrics == nil && actuatorBase(i.Endpoint) != ""
	i.Last = known.last
	i.NoMetrics = known.noMetrics
	if known.misses >= maxMisses && !known.isActuator {
		i.Checks.Endpoint = health.Unusable
		return
	}
	i.Checks.Endpoint = r.latest(appTarget{endpointKey: k}, minAppPause).answer
	if i.ExpectsReading {
		i.Reading = r.latest(appTarget{endpointKey: k, counts: true}, minCountPause).reading
	}
}

// latest returns the last reply of a target, and asks again if that is due.
func (r *round) latest(t appTarget, minPause time.Duration) reply {
	q := recent.Get(&r.requests, t)
	if q == nil {
		q = &request{target: t}
	}
	pause := max(r.every, minPause)
	hopeless := t.Path != "" && !t.Named && !q.reported && q.tries >= hopelessAfter
	if hopeless && r.every > 0 {
		pause = max(pause, hopelessPause)
	}
	if q.done == nil && r.now.Sub(q.asked) >= pause*9/10 { // callers come at about this interval
		r.enqueue(q, r.now)
	}
	if q.done != nil && (!hopeless || q.answer != health.Silent) {
		r.pending = append(r.pending, q.done)
	}
	if r.now.Sub(q.answered) > pause+lateAfter {
		return reply{err: errNoResult}
	}
	return q.reply
}

// enqueue schedules a request, unless the queue is full. The caller holds a.mu.
func (a *Apps) enqueue(r *request, now time.Time) {
	select {
	case a.queue <- r:
		r.asked = now
		r.done = make(chan struct{})
		recent.Put(&a.requests, r.target, r)
	default:
	}
}

func (a *Apps) send(ctx context.Context, r *request) {
	timeout := appTimeout
	if r.target.counts {
		timeout = readingTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var got reply
	switch t := r.target; {
	case t.Path == "":
		got.series, got.err = a.evaluate(ctx)
	case t.counts:
		got.reading = a.count(ctx, t.endpointKey, &r.history)
	default:
		got.answer = a.ask(ctx, t.endpointKey)
	}
	a.trace(r.target, got)
	a.mu.Lock()
	defer a.mu.Unlock()
	r.reply = got
	r.answered = clock.Mono()
	r.tries++
	r.reported = r.reported || got.answer == health.Up || got.answer == health.Down || got.reading != nil
	close(r.done)
	r.done = nil
}

// trace records the reply of an instance; see failpoint.Trace.
func (a *Apps) trace(t appTarget, got reply) {
	if !failpoint.CanTrace || t.Path == "" {
		return
	}
	words := []any{fmt.Sprint(t.ip, ":", t.Port), "answers", got.answer}
	if t.counts {
		words = []any{words[0], "counts"}
	}
	if r := got.reading; r != nil {
		words = append(words, r.Total.Requests, r.Total.Failed, r.Total.Errors, r.Total.ServerErrors, r.Total.TimeMs, r.Total.Open)
	}
	failpoint.Trace(clock.Millis(a.cfg.Clock), words...)
}
