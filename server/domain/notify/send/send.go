// Package send delivers notifications to their targets. Only the leader runs it.
//
// Each target gets its messages in order, and a slow one doesn't delay the others. A message that fails is retried at
// increasing intervals with the same ID, so that receivers can recognize duplicates.
package send

import (
	"context"
	"crypto/x509"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/notify/format"
)

// ErrNotPermitted is what Config.Dial returns for addresses that the server must not connect to. Such deliveries aren't
// retried.
var ErrNotPermitted = errors.New("connection refused by this server: link-local or cloud metadata address, or outside probe-networks")

// Config has the dependencies of a Sender.
type Config struct {
	Service *notify.Service
	Clock   clock.Clock
	Log     *slog.Logger
	// Dial connects to permitted addresses only.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Link returns the URL of a console page about a message, "" for none.
	Link func(*notify.Message) string
	Mail MailConfig
	// Version is sent in the header User-Agent.
	Version string
	// Roots are the trusted certificate authorities. Nil means those of the system.
	Roots *x509.CertPool
	// Timeout is the timeout of an attempt. Default 10 s.
	Timeout time.Duration
	// FirstRetry is the delay before the first retry. It doubles with each further one. Default 5 s.
	FirstRetry time.Duration
}

const (
	// maxAttempts and maxDelay limit the retries. With the default delay, the last attempt is after about 85 minutes.
	maxAttempts = 11
	maxDelay    = time.Hour
	// recordDelay is the retry delay when storing the result of a delivery fails.
	recordDelay = time.Second
)

// Stats counts attempts to deliver messages since the start.
type Stats struct{ Delivered, Failed uint64 }

// Sender delivers notifications.
type Sender struct {
	cfg  Config
	http *http.Client

	delivered, failed atomic.Uint64
}

// New returns a sender.
func New(c Config) *Sender {
	if c.Timeout <= 0 {
		c.Timeout = 10 * time.Second
	}
	if c.FirstRetry <= 0 {
		c.FirstRetry = 5 * time.Second
	}
	return &Sender{cfg: c, http: newClient(&c)}
}

// Stats returns the number of attempts.
func (s *Sender) Stats() Stats { return Stats{s.delivered.Load(), s.failed.Load()} }

// Run delivers messages until ctx ends. It can be called again, but not concurrently.
func (s *Sender) Run(ctx context.Context) error {
	defer s.http.CloseIdleConnections()
	var workers sync.WaitGroup
	defer workers.Wait()
	var mu sync.Mutex
	busy := make(map[string]bool) // names of targets with a running delivery
	finished := make(chan struct{}, 1)
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		next := time.Minute // only a safeguard, as changes wake this loop
		for _, t := range s.cfg.Service.Targets() {
			d := nextPending(t, s.cfg.Service.Deliveries(t.Name))
			mu.Lock()
			running := busy[t.Name]
			mu.Unlock()
			if d == nil || running {
				continue
			}
			if wait := time.Duration(d.NextMs-clock.Millis(s.cfg.Clock)) * time.Millisecond; wait > 0 {
				next = min(next, wait)
				continue
			}
			mu.Lock()
			busy[t.Name] = true
			mu.Unlock()
			workers.Go(func() {
				s.deliver(ctx, t, d)
				mu.Lock()
				delete(busy, t.Name)
				mu.Unlock()
				select {
				case finished <- struct{}{}:
				default:
				}
			})
		}
		timer.Reset(next)
		select {
		case <-ctx.Done():
			return nil
		case <-finished:
		case <-s.cfg.Service.Wake():
		case <-timer.C:
		}
	}
}

// nextPending returns the next delivery to a target, or nil if there is none. A new test message goes ahead of
// deliveries that are being retried. Disabled targets only get test messages.
func nextPending(t *notify.Target, list []*notify.Delivery) (next *notify.Delivery) {
	for _, d := range list {
		isTest := d.Message.Type == notify.TestMessage
		switch {
		case d.Status != notify.Pending || t.Disabled && !isTest:
		case isTest && d.Attempts == 0:
			return d
		case next == nil:
			next = d
		}
	}
	return next
}

// deliver makes one attempt and stores its result.
func (s *Sender) deliver(ctx context.Context, t *notify.Target, d *notify.Delivery) {
	start, startMs := clock.Mono(), clock.Millis(s.cfg.Clock)
	code, err := s.attempt(ctx, t, d)
	if ctx.Err() != nil {
		return // the next leader delivers it
	}
	result := *d
	result.Attempts++
	result.LastMs, result.TookMs, result.Code, result.NextMs, result.Reason = startMs, clock.Mono().Sub(start).Milliseconds(), code, 0, ""
	var partial *partialError
	if err == nil || errors.As(err, &partial) {
		result.Status = notify.Delivered
		s.delivered.Add(1)
		if err != nil {
			result.Reason = reasonOf(err, s.cfg.Timeout)
			s.cfg.Log.Warn("notification refused for some recipients", "target", t.Name, "id", d.ID, "error", result.Reason)
		}
	} else {
		s.failed.Add(1)
		result.Reason = reasonOf(err, s.cfg.Timeout)
		var final *finalError
		if result.Attempts >= maxAttempts || errors.As(err, &final) || errors.Is(err, ErrNotPermitted) {
			result.Status = notify.Failed
		} else {
			delay := min(s.cfg.FirstRetry<<(result.Attempts-1), maxDelay)
			result.NextMs = clock.Millis(s.cfg.Clock) + delay.Milliseconds()
		}
		s.cfg.Log.Warn("notification failed", "target", t.Name, "id", d.ID, "attempt", result.Attempts, "status", result.Status, "error", result.Reason)
	}
	for {
		err := s.cfg.Service.Record(ctx, notify.Update{Deliveries: []*notify.Delivery{&result}})
		if err == nil || ctx.Err() != nil {
			return
		}
		// Keep the target busy, or the message would be sent again.
		s.cfg.Log.Warn("storing the result of a notification failed, retrying", "error", err)
		select {
		case <-ctx.Done():
			return
		case <-time.After(recordDelay):
		}
	}
}

// attempt delivers a message and returns the status code of the response, 0 for none.
func (s *Sender) attempt(ctx context.Context, t *notify.Target, d *notify.Delivery) (code int, err error) {
	secrets, err := s.cfg.Service.Secrets(t)
	if err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Timeout)
	defer cancel()
	text := format.Of(&d.Message, t.Language, s.cfg.Link(&d.Message))
	if t.Kind == notify.Mail {
		return s.mail(ctx, t, d, text)
	}
	return s.post(ctx, t, d, text, secrets)
}

// finalError is an error that a retry can't fix.
type finalError struct{ error }

func (e *finalError) Unwrap() error { return e.error }

// maxReason is the maximum length of a reason in bytes.
const maxReason = 300

// reasonOf returns the text of an error for the delivery log, without the URL of the target.
func reasonOf(err error, timeout time.Duration) string {
	if errors.Is(err, ErrNotPermitted) {
		return ErrNotPermitted.Error()
	}
	var slow net.Error
	if errors.Is(err, context.DeadlineExceeded) || errors.As(err, &slow) && slow.Timeout() {
		return "no response within " + timeout.String()
	}
	var known *fault.Error
	if errors.As(err, &known) {
		return format.Line(known.Text, maxReason)
	}
	return format.Line(err.Error(), maxReason)
}
