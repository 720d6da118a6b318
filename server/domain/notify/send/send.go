// Package send delivers notifications to their targets. Only the leader runs it.
//
// Each target gets its messages in order, and a slow target doesn't delay the others. A message that fails is retried at increasing
// intervals with the same ID, so that receivers can recognize duplicates. A delivered test message, a change of the target or a
// retry on request ends that wait, and the intervals begin again. Requests to a chat service stay within its rate limit, and the
// messages that queue up meanwhile are combined. If a chat refuses a combined message, its parts are sent one by one.
package send

import (
	"context"
	"crypto/x509"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"slices"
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
	// Pause returns the minimum time between two requests to a target. Default: what the chat of this kind accepts.
	Pause func(notify.Kind) time.Duration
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
	mechanism         atomic.Int32 // index of the SMTP mechanism that worked last
}

// New returns a sender.
func New(c Config) *Sender {
	if c.Timeout <= 0 {
		c.Timeout = 10 * time.Second
	}
	if c.FirstRetry <= 0 {
		c.FirstRetry = 5 * time.Second
	}
	if c.Pause == nil {
		c.Pause = pauseOf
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
	lanes := lanes{busy: make(map[string]bool), free: make(map[string]int64)}
	finished := make(chan struct{}, 1)
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		next := time.Minute // only a safeguard, as changes wake this loop
		for _, t := range s.cfg.Service.Targets() {
			if lanes.isBusy(t.Name) { // before reading the deliveries, which a running attempt changes
				continue
			}
			list := s.cfg.Service.Deliveries(t.Name)
			// Read the target again, so that it is at least as new as the repair that the deliveries name.
			if t = s.cfg.Service.Target(t.Name); t == nil {
				continue
			}
			d := nextPending(t, list)
			if d == nil {
				continue
			}
			pauseMs, robot, now := s.cfg.Pause(t.Kind).Milliseconds(), s.robotOf(t), clock.Millis(s.cfg.Clock)
			if due := max(d.NextMs, lanes.freeAt(robot, list, pauseMs, now)); due > now {
				next = min(next, time.Duration(due-now)*time.Millisecond)
				continue
			}
			if !lanes.acquire(t.Name, robot, now) {
				continue
			}
			workers.Go(func() {
				s.deliver(ctx, t, d, list)
				lanes.release(t.Name, robot, clock.Millis(s.cfg.Clock), pauseMs)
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
// deliveries that are being retried. Mail that only some recipients lack doesn't hold up later mail. Disabled targets
// only get test messages.
func nextPending(t *notify.Target, list []*notify.Delivery) (next *notify.Delivery) {
	queued := false // whether the first delivery for all recipients was seen
	for _, d := range list {
		isTest, forAll := d.Message.Type == notify.TestMessage, len(d.Remaining) == 0
		switch {
		case d.Status != notify.Pending || t.Disabled && !isTest:
		case isTest && d.Attempts == 0:
			return d
		case forAll && queued:
		default:
			if queued = queued || forAll; next == nil || d.NextMs < next.NextMs {
				next = d
			}
		}
	}
	return next
}

// deliver makes one attempt for d, one of the target's deliveries in list, and stores its result.
func (s *Sender) deliver(ctx context.Context, t *notify.Target, d *notify.Delivery, list []*notify.Delivery) {
	start, startMs := clock.Mono(), clock.Millis(s.cfg.Clock)
	batch, text := s.combine(t, d, list)
	code, failure := s.attempt(ctx, t, d, text)
	if ctx.Err() != nil {
		return // the next leader delivers it
	}
	_, isRefused := errors.AsType[*finalError](failure)
	var update notify.Update
	for _, d := range batch {
		result := *d
		result.Attempts++
		result.LastMs, result.TookMs, result.Code, result.NextMs, result.Reason = startMs, clock.Mono().Sub(start).Milliseconds(), code, 0, ""
		if isRefused && len(batch) > 1 { // The chat doesn't say which of the combined messages it refuses, so retry each alone.
			result.Alone, result.Reason = true, reasonOf(failure, s.cfg.Timeout)
			s.failed.Add(1)
		} else {
			s.settle(&result, failure, list)
		}
		update.Deliveries = append(update.Deliveries, &result)
	}
	for {
		err := s.cfg.Service.Record(ctx, update)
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

// SendNow makes one attempt for a delivery that is not in the journal, and returns it with the result. Any node may call
// it.
func (s *Sender) SendNow(ctx context.Context, t *notify.Target, d *notify.Delivery) *notify.Delivery {
	defer s.http.CloseIdleConnections()
	result := *d
	result.Attempts++
	result.LastMs = clock.Millis(s.cfg.Clock)
	start := clock.Mono()
	_, text := s.combine(t, d, nil)
	code, failure := s.attempt(ctx, t, d, text)
	if failure != nil && ctx.Err() != nil {
		return d
	}
	result.TookMs = clock.Mono().Sub(start).Milliseconds()
	result.Code = code
	result.NextMs = 0
	result.Reason = ""
	s.settle(&result, failure, nil)
	return &result
}

// settle sets the status of d after an attempt that ended with err. list has the deliveries of its target.
func (s *Sender) settle(d *notify.Delivery, err error, list []*notify.Delivery) {
	partial, isPartial := errors.AsType[*partialError](err)
	if err != nil {
		d.Reason = reasonOf(err, s.cfg.Timeout)
	}
	if err == nil || isPartial && len(partial.retry) == 0 {
		d.Status, d.Remaining = notify.Delivered, nil
		s.delivered.Add(1)
		if err != nil {
			s.cfg.Log.Warn("notification refused for some recipients", "target", d.Target, "id", d.ID, "error", d.Reason)
		}
		return
	}
	s.failed.Add(1)
	_, final := errors.AsType[*finalError](err)
	if isPartial {
		d.Remaining = partial.retry
		// Retries for single recipients must leave room for new mail.
		pending := slices.DeleteFunc(slices.Clone(list), func(x *notify.Delivery) bool { return x.Status != notify.Pending })
		final = len(pending) > notify.MaxPending/2
	}
	attempts := d.Attempts - d.EarlierAttempts
	if attempts >= maxAttempts || final || errors.Is(err, ErrNotPermitted) {
		d.Status = notify.Failed
	} else {
		delay := s.cfg.FirstRetry << (attempts - 1)
		if later, ok := errors.AsType[*laterError](err); ok {
			delay = max(delay, later.wait)
		}
		d.NextMs = clock.Millis(s.cfg.Clock) + min(delay, maxDelay).Milliseconds()
	}
	s.cfg.Log.Warn("notification failed", "target", d.Target, "id", d.ID, "attempt", d.Attempts, "status", d.Status, "error", d.Reason)
}

// attempt delivers a message and returns the status code of the response, 0 for none.
func (s *Sender) attempt(ctx context.Context, t *notify.Target, d *notify.Delivery, text format.Text) (code int, err error) {
	secrets, err := s.cfg.Service.Secrets(t)
	if err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Timeout)
	defer cancel()
	if t.Kind == notify.Mail {
		return s.mail(ctx, t, d, text)
	}
	return s.post(ctx, t, d, text, secrets)
}

// finalError is an error that a retry can't fix.
type finalError struct{ error }

func (e *finalError) Unwrap() error { return e.error }

// laterError is an error of a receiver that may have asked to wait before the next attempt.
type laterError struct {
	error
	wait time.Duration
}

func (e *laterError) Unwrap() error { return e.error }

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
