// Package longpoll keeps long polls waiting outside their handlers.
//
// A poll that waits in its handler costs a goroutine and the buffers of a request. A parked poll only costs
// its connection and a Poll: the handler has returned, and the Parker controls the connection until it
// responds. Then the connection goes back to the server, so the client can reuse it.
//
// # Usage
//
// A Poll is a delivery.Waiter. It must be passed to the delivery.PollClient of the request before it is
// parked:
//
//	client, changed, err := ledger.Poll(poller, watches)
//	if err != nil {
//		return err
//	}
//	if len(changed) > 0 {
//		client.EndPoll(false)
//		return answer(changed)
//	}
//	poll := parker.New(encode)
//	if changed := client.Wait(poll); len(changed) > 0 {
//		client.EndPoll(false)
//		return answer(changed) // the Poll needs no cleanup
//	}
//	return parker.Park(c.Context(), poll, hold, func() { client.EndPoll(poll.ClientLeft()) })
//
// Fire may be called between Wait and Park, or while the connection is being taken over. The response is then
// sent as soon as the poll is parked. A poll ends by exactly one of these: a change, the end of the hold
// time, a drain, or a disconnect of the client. The function passed to Park is then called once, even if Park
// returns an error. If Park returns nil, the handler must return nil without touching the response.
//
// # Goroutines
//
// Fire only adds the poll to a queue. A few writers encode and send the responses without waiting for
// clients. If a client's socket is full, a separate goroutine with a time limit takes over. One goroutine
// watches the hold times. The connection's server detects disconnects immediately.
package longpoll

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/web/httpconn"
)

// Header contains the header lines of Nacos' response to a long poll, except the length and date.
const Header = "Content-Type: application/json;charset=UTF-8\r\n" +
	"Cache-Control: no-cache, no-store, max-age=0, must-revalidate\r\n" +
	"Pragma: no-cache\r\nExpires: 0\r\n"

// Config configures a Parker. The zero value selects the defaults.
type Config struct {
	// MaxWaiting is the maximum number of waiting polls; default 100,000.
	MaxWaiting int
	// Writers is the number of goroutines that send responses; default one per processor, up to 4.
	Writers int
	// SlowWrite is the timeout for sending a response that doesn't fit into the socket's buffer at once;
	// default 5 s.
	SlowWrite time.Duration
	// MaxSlow is the maximum number of concurrent responses that don't fit into the socket's buffer at once.
	// If it is exceeded, the connection is closed. Default 64.
	MaxSlow int
	// Header contains the header lines of responses, each with its line end; default Header.
	Header string
	Log    *slog.Logger
}

func (c Config) withDefaults() Config {
	if c.MaxWaiting <= 0 {
		c.MaxWaiting = 100_000
	}
	if c.Writers <= 0 {
		c.Writers = min(runtime.GOMAXPROCS(0), 4)
	}
	if c.SlowWrite <= 0 {
		c.SlowWrite = 5 * time.Second
	}
	if c.MaxSlow <= 0 {
		c.MaxSlow = 64
	}
	if c.Header == "" {
		c.Header = Header
	}
	if c.Log == nil {
		c.Log = slog.Default()
	}
	return c
}

// Parker keeps polls waiting. Its methods are safe for concurrent use.
type Parker struct {
	cfg   Config
	epoch time.Time

	waiting atomic.Int64
	slow    chan struct{}
	stop    chan struct{}
	wake    chan struct{} // the earliest hold time changed
	group   sync.WaitGroup

	// Never hold mu and the queue's lock at the same time.
	mu       sync.Mutex // guards the fields below and, until a poll is queued, its deadline, state and key
	draining bool
	holds    holdHeap

	queue queue

	answered, timedOut, gone, refused, slowCount, dropped atomic.Int64
}

// Stats contains figures for metrics.
type Stats struct {
	// Waiting is the current number of waiting polls.
	Waiting int64
	// Answered, TimedOut and Gone count polls by how they ended: Answered by a change, TimedOut by the end of the
	// hold time or a drain, and Gone by a disconnect. Refused counts polls that exceeded Config.MaxWaiting.
	Answered, TimedOut, Gone, Refused int64
	// Slow counts responses that did not fit into the socket's buffer at once, and Dropped counts responses
	// that could not be delivered.
	Slow, Dropped int64
}

// New returns a Parker and starts its goroutines. Close stops them.
func New(cfg Config) *Parker {
	cfg = cfg.withDefaults()
	p := &Parker{cfg: cfg, epoch: clock.Mono(), slow: make(chan struct{}, cfg.MaxSlow),
		stop: make(chan struct{}), wake: make(chan struct{}, 1)}
	p.queue.init()
	for range cfg.Writers {
		p.group.Go(p.write)
	}
	p.group.Go(p.watchHolds)
	return p
}

// States of a poll.
const (
	stateNew   uint8 = iota // created, not parked yet
	stateFired              // fired before it was parked
	stateWaiting
	stateAnswering // queued for a response with its key
	stateEnding    // queued for an empty response
	stateEnded
)

// Poll is a long poll, created by Parker.New.
type Poll struct {
	parker    *Parker
	conn      *httpconn.Conn
	encode    func(resource.ConfigKey) []byte
	onEnd     func()
	key       resource.ConfigKey
	deadline  int64 // ns since the parker's epoch
	heapIndex int32 // index in `holds` plus 1, or 0 if not in the heap
	state     uint8
	close     bool // the client wants the connection closed
	isRefusal bool // `encode` returns the whole response; see DelayRefusal
}

// New returns a poll, which may be fired before it is parked. `encode` returns the response body for the changed
// key. It is called at most once, by a writer.
func (p *Parker) New(encode func(resource.ConfigKey) []byte) *Poll {
	return &Poll{parker: p, encode: encode}
}

// Fire sends a response with key, either now or as soon as the poll is parked. It never waits for the client
// and may be called by any goroutine. Calls after the first one or after the end of the poll do nothing.
func (q *Poll) Fire(key resource.ConfigKey) {
	p := q.parker
	p.mu.Lock()
	push := q.state == stateWaiting
	switch q.state {
	case stateNew:
		q.key, q.state = key, stateFired
	case stateWaiting:
		q.key, q.state = key, stateAnswering
	}
	p.mu.Unlock()
	if push {
		p.queue.push(q)
	}
}

// Park ends the handling of ctx and lets its client wait until q is fired or the hold time is over. In the
// latter case, the client gets an empty response. During a drain, it gets a response immediately. onEnd is
// called once when the poll has ended for any reason, and must not block. Park returns an Unavailable fault
// if too many polls are waiting or the node is full, and another error if ctx doesn't use a connection of package httpconn.
func (p *Parker) Park(ctx *fasthttp.RequestCtx, q *Poll, hold time.Duration, onEnd func()) error {
	n := p.addWaiting(q)
	if n == 0 {
		p.reply(ctx, q)
		onEnd()
		return nil
	}
	if n > int64(p.cfg.MaxWaiting) {
		p.waiting.Add(-1)
		p.refused.Add(1)
		ctx.SetUserValue(noRoom{}, true)
		onEnd()
		return fault.New(fault.Unavailable, "too many long polls, the limit of %d is reached", p.cfg.MaxWaiting)
	}
	c, ok := httpconn.Of(ctx)
	if !ok {
		p.waiting.Add(-1)
		onEnd()
		return errors.New("the connection does not support long polling")
	}
	if err := c.Admit(); err != nil {
		p.waiting.Add(-1)
		p.refused.Add(1)
		ctx.SetUserValue(noRoom{}, true)
		onEnd()
		return err
	}
	q.conn, q.onEnd = c, onEnd
	q.close = ctx.Request.Header.ConnectionClose() || !ctx.Request.Header.IsHTTP11() || ctx.Response.ConnectionClose()
	q.deadline = p.now() + int64(hold)
	httpconn.Detach(ctx, q)
	return nil
}

// addWaiting adds q to the waiting polls and returns their number. During a drain, it ends q immediately and
// returns 0. Otherwise the drain might never end, because clients send the next poll after each response.
func (p *Parker) addWaiting(q *Poll) int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.draining {
		return p.waiting.Add(1)
	}
	if q.state == stateFired {
		q.state = stateAnswering
	} else {
		q.state = stateEnding
	}
	return 0
}

// reply sends a normal response to a poll that ended before it was parked.
func (p *Parker) reply(ctx *fasthttp.RequestCtx, q *Poll) {
	if q.isRefusal {
		return
	}
	for line := range strings.Lines(p.cfg.Header) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		ctx.Response.Header.Set(name, value)
	}
	ctx.SetConnectionClose()
	if q.state == stateAnswering {
		p.answered.Add(1)
		ctx.SetBody(q.encode(q.key))
	} else {
		p.timedOut.Add(1)
	}
}

// Detached implements httpconn.Owner. It is called when the connection has left its server.
func (q *Poll) Detached() {
	p := q.parker
	p.mu.Lock()
	first := false
	switch {
	case q.state == stateFired:
		q.state = stateAnswering
	case p.draining:
		q.state = stateEnding
	default:
		q.state = stateWaiting
		first = p.holds.add(q)
	}
	push := q.state != stateWaiting
	p.mu.Unlock()
	if push {
		p.queue.push(q)
	} else if first {
		p.wakeUp()
	}
}

// Disconnected implements httpconn.Owner. It is called when the client has disconnected.
func (q *Poll) Disconnected() {
	p := q.parker
	p.mu.Lock()
	pending := q.state <= stateWaiting
	if pending {
		q.state = stateEnded
		p.holds.remove(q)
	}
	p.mu.Unlock()
	if pending {
		p.gone.Add(1)
		p.waiting.Add(-1)
		q.onEnd()
		q.conn.Abort()
	}
}

// ClientLeft reports whether the client disconnected while it waited. It must be called after the end of the poll.
func (q *Poll) ClientLeft() bool {
	q.parker.mu.Lock()
	defer q.parker.mu.Unlock()
	return q.state == stateEnded
}

// write sends responses until Close is called.
func (p *Parker) write() {
	w := httpconn.NewWriter()
	var batch []*Poll
	var buf []byte
	for {
		batch = p.queue.take(batch[:0])
		if len(batch) == 0 {
			return
		}
		p.mu.Lock()
		draining := p.draining
		for _, q := range batch {
			p.holds.remove(q)
		}
		p.mu.Unlock()
		for i, q := range batch {
			buf = p.answer(w, q, buf[:0], q.close || draining)
			batch[i] = nil
		}
		if cap(buf) > 64<<10 {
			buf = nil
		}
	}
}

// appendResponse appends the response for q to buf.
func (p *Parker) appendResponse(buf []byte, q *Poll, shut bool) []byte {
	if q.isRefusal {
		return append(buf, q.encode(q.key)...)
	}
	var body []byte
	if q.state == stateAnswering {
		p.answered.Add(1)
		body = q.encode(q.key)
	} else {
		p.timedOut.Add(1)
	}
	buf = append(buf, "HTTP/1.1 200 OK\r\nDate: "...)
	buf = fasthttp.AppendHTTPDate(buf, clock.Mono())
	buf = append(buf, "\r\n"...)
	buf = append(buf, p.cfg.Header...)
	if shut {
		buf = append(buf, "Connection: close\r\n"...)
	}
	buf = append(buf, "Content-Length: "...)
	buf = strconv.AppendInt(buf, int64(len(body)), 10)
	buf = append(buf, "\r\n\r\n"...)
	return append(buf, body...)
}

// answer sends the response for q, using buf. Then it returns the connection to its server or, if `shut` is true,
// closes it.
func (p *Parker) answer(w *httpconn.Writer, q *Poll, buf []byte, shut bool) []byte {
	c := q.conn
	buf = p.appendResponse(buf, q, shut)
	// The next poll may arrive at once on another connection. Until this one has ended, it would count as a second client.
	q.onEnd()
	rest, err := w.TryWrite(c, buf)
	p.waiting.Add(-1)
	switch {
	case err != nil:
		p.dropped.Add(1)
		c.Abort()
	case len(rest) > 0:
		p.writeSlowly(c, bytes.Clone(rest), shut)
	default:
		returnConn(c, shut)
	}
	return buf
}

// returnConn returns a connection to its server or closes it.
func returnConn(c *httpconn.Conn, shut bool) {
	if shut {
		c.Abort()
	} else {
		c.Resume()
	}
}

// writeSlowly sends the rest of a response in a separate goroutine.
func (p *Parker) writeSlowly(c *httpconn.Conn, rest []byte, shut bool) {
	p.slowCount.Add(1)
	select {
	case p.slow <- struct{}{}:
	default:
		p.dropped.Add(1)
		c.Abort()
		return
	}
	p.group.Go(func() {
		defer func() { <-p.slow }()
		if err := c.WriteWithin(rest, p.cfg.SlowWrite); err != nil {
			p.dropped.Add(1)
			c.Abort()
			return
		}
		returnConn(c, shut)
	})
}

// watchHolds ends polls when their hold time is over.
func (p *Parker) watchHolds() {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	var due []*Poll
	for {
		p.mu.Lock()
		now := p.now()
		next := int64(time.Hour)
		for len(p.holds) > 0 {
			first := p.holds[0]
			if first.deadline > now {
				next = first.deadline - now
				break
			}
			p.holds.remove(first)
			if first.state == stateWaiting {
				first.state = stateEnding
				due = append(due, first)
			}
		}
		p.mu.Unlock()
		for i, q := range due {
			p.queue.push(q)
			due[i] = nil
		}
		due = due[:0]
		timer.Reset(time.Duration(next))
		select {
		case <-timer.C:
		case <-p.wake:
		case <-p.stop:
			return
		}
	}
}

func (p *Parker) wakeUp() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// Waiting returns the number of waiting polls.
func (p *Parker) Waiting() int64 { return p.waiting.Load() }

// Stats returns the current figures.
func (p *Parker) Stats() Stats {
	return Stats{Waiting: p.waiting.Load(), Answered: p.answered.Load(), TimedOut: p.timedOut.Load(), Gone: p.gone.Load(),
		Refused: p.refused.Load(), Slow: p.slowCount.Load(), Dropped: p.dropped.Load()}
}

// Release ends all waiting polls with an empty response and returns their number.
func (p *Parker) Release() int {
	var list []*Poll
	p.mu.Lock()
	for _, q := range p.holds {
		if q.state == stateWaiting {
			q.state = stateEnding
			list = append(list, q)
		}
	}
	p.mu.Unlock()
	for _, q := range list {
		p.queue.push(q)
	}
	return len(list)
}

// Drain ends all waiting polls with an empty response. From then on, new polls end immediately, too. Drain
// blocks until the responses to the polls that were waiting are sent, or until ctx ends.
func (p *Parker) Drain(ctx context.Context) error {
	p.mu.Lock()
	p.draining = true
	p.mu.Unlock()
	p.Release()
	tick := time.NewTicker(2 * time.Millisecond)
	defer tick.Stop()
	for n := p.waiting.Load(); n > 0; n = p.waiting.Load() {
		select {
		case <-ctx.Done():
			return fmt.Errorf("%d long polls unanswered: %w", n, ctx.Err())
		case <-tick.C:
		}
	}
	return nil
}

// Close stops the goroutines. It may block for up to Config.SlowWrite. Polls that are still waiting are
// abandoned, so call Drain first.
func (p *Parker) Close() {
	close(p.stop)
	p.queue.close()
	p.group.Wait()
}

func (p *Parker) now() int64 { return int64(clock.Mono().Sub(p.epoch)) }

var _ httpconn.Owner = (*Poll)(nil)
