// Package feedws serves the change feed over WebSocket at /ws/feed, for browsers. It is the only package
// that uses the WebSocket library.
//
// Messages in both directions are JSON objects with a type. The server sends these types:
//
//   - hello {epoch, first, last, next}: the first message. The epoch changes with each start of the server.
//   - events {events, next}: new events that match the filter.
//   - gap {missed, next}: the number of events that are no longer available.
//   - at {next}: the current position, sent from time to time if the filter selects few events.
//   - held {count, more}: the number of events held back during a pause; they follow when it ends.
//
// To continue after a disconnect, clients reconnect with the last value of next (?since=). Clients may send
// the types filter {namespace, kinds, text}, pause and resume. Namespace, kind and text may also be URL
// parameters.
//
// With ?after=, messages have a position instead of the numbers epoch, first, last and next. It resumes the changes of
// configurations on any node.
package feedws

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"runtime/debug"
	"strconv"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/websocket/v2"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/events"
	"github.com/nacre-server/nacre/server/telemetry/feed"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/console/page/cookie"
	"github.com/nacre-server/nacre/web/origin"
)

// Path is the path of the feed.
const Path = "/ws/feed"

// Close codes, in addition to 1001 when the server stops and 1013 when it can't deliver (RFC 6455 §7.4).
const (
	// CloseInvalid means that the client sent an invalid message or filter.
	CloseInvalid = 4000
	// CloseEnded means that the user may no longer read the feed.
	CloseEnded = 4001
	// CloseSlow means that the client doesn't read fast enough.
	CloseSlow = 4008
)

// Config contains limits, for tests. Zero values select the defaults.
type Config struct {
	// Unread is the maximum number of unacknowledged bytes per client. The default, 256 KiB, fits into the
	// buffers of a connection, so that the close message can still be delivered.
	Unread int
	// UnreadTimeout is how long a client may exceed the Unread limit. Default 15 s.
	UnreadTimeout time.Duration
	// PingEvery is the interval of pings. Default 20 s.
	PingEvery time.Duration
}

// Deps are the dependencies of the feed.
type Deps struct {
	Log *slog.Logger
	// Subscribe returns the events for the sender of a request. It is called before the upgrade.
	Subscribe func(*fiber.Ctx) (*ops.Subscription, error)
	// Draining is canceled when the server stops.
	Draining context.Context
	Config   Config
}

// Keys of the values that the handler passes to the upgraded connection: the subscription and the connection.
const localReader, localConn = "reader", "conn"

const (
	writeWait = 10 * time.Second
	// closeWait is how long to wait for the client's close message.
	closeWait = time.Second
	maxBatch  = 200
	// maxMessage is the maximum size of a client's message in bytes.
	maxMessage = 4 << 10
	// maxMessages is the maximum number of messages per second from a client.
	maxMessages = 20
)

// Register adds the route of the feed to r.
func Register(r fiber.Router, d Deps) {
	set := func(p *time.Duration, v time.Duration) {
		if *p <= 0 {
			*p = v
		}
	}
	set(&d.Config.UnreadTimeout, 15*time.Second)
	set(&d.Config.PingEvery, 20*time.Second)
	if d.Log == nil {
		d.Log = slog.Default()
	}
	if d.Config.Unread <= 0 {
		d.Config.Unread = 256 << 10
	}
	upgrade := websocket.New(func(c *websocket.Conn) { d.serve(c) }, websocket.Config{WriteBufferSize: 4 << 10})
	r.Get(Path, d.enter, upgrade)
}

// enter validates the request before the upgrade.
func (d *Deps) enter(c *fiber.Ctx) error {
	if !websocket.IsWebSocketUpgrade(c) {
		c.Set(fiber.HeaderUpgrade, "websocket")
		return refuse(c, fiber.StatusUpgradeRequired, "this endpoint requires a WebSocket; scripts can use GET /nacre/v1/feed")
	}
	var known origin.Evidence
	if nacos.LoginOf(c).Session != "" { // a neighbouring host can invent a session's cookies
		known.Address = cookie.Address(c)
	}
	if !origin.Own(&c.Request().Header, known) {
		return refuse(c, fiber.StatusForbidden, "pages of "+strconv.Quote(clip(c.Get(fiber.HeaderOrigin)))+" must not read the feed of this server")
	}
	sub, err := d.Subscribe(c)
	if err != nil {
		return refuse(c, fiber.StatusForbidden, fault.TextOf(err))
	}
	c.Locals(localReader, sub)
	if d.Draining.Err() != nil {
		return refuse(c, fiber.StatusServiceUnavailable, "the server is stopping")
	}
	_, err = parseFilter(c.Query)
	start, startErr := events.ParseStart(c.Query("after"), c.Context().QueryArgs().Has("after"), c.Query("since"), "")
	if err := cmp.Or(err, startErr); err != nil {
		return refuse(c, fiber.StatusBadRequest, fault.TextOf(err))
	}
	if sub.Full() {
		return refuse(c, fiber.StatusServiceUnavailable, fmt.Sprintf("too many clients read the feed: at most %d can; try again later", feed.MaxReaders))
	}
	if err := sub.Open(d.Draining, start); err != nil {
		return refuse(c, fiber.StatusServiceUnavailable, fault.TextOf(err))
	}
	c.Locals(localConn, c.Context().Conn())
	if err := c.Next(); err != nil {
		return refuse(c, fiber.StatusBadRequest, "the upgrade to WebSocket failed: a header of the handshake is missing or wrong")
	}
	return nil
}

func refuse(c *fiber.Ctx, status int, text string) error {
	return c.Status(status).SendString(text + "\n")
}

// clip shortens a text so that it fits into a close message.
func clip(s string) string { return excerpt.LimitBytes(s, 100) }

// parseFilter reads the filter from the URL parameters.
func parseFilter(query func(key string, fallback ...string) string) (feed.Filter, error) {
	return feed.ParseFilter(query("namespace"), query("kind"), query("text"))
}

// clientRequest is a message from the client.
type clientRequest struct {
	Type      string `json:"type"`
	Namespace string `json:"namespace"`
	Kinds     string `json:"kinds"`
	Text      string `json:"text"`
}

// message is a message to the client.
type message struct {
	Type   string       `json:"type"`
	Epoch  uint64       `json:"epoch,omitempty"`
	First  uint64       `json:"first,omitempty"`
	Last   uint64       `json:"last,omitempty"`
	Events []feed.Event `json:"events,omitempty"`
	cursor
	Missed uint64 `json:"missed,omitempty"`
	Count  int    `json:"count,omitempty"`
	More   bool   `json:"more,omitempty"`
}

// cursor says where a client resumes. Only one field is set.
type cursor struct {
	Next     uint64 `json:"next,omitempty"`
	Position string `json:"position,omitempty"`
}

// closeError is an error that closes the connection with a code and a reason.
type closeError struct {
	code   int
	reason string
}

// Error implements error.
func (f closeError) Error() string { return f.reason }

// reader is a connected client.
type reader struct {
	*Deps
	conn     *websocket.Conn
	ctx      context.Context
	filter   feed.Filter
	reported cursor // the last one sent to the client
	sub      *ops.Subscription
	paused   bool
	held     heldEvents
	requests chan clientRequest
	pongs    chan int64
	ended    chan struct{} // closed when receive has returned
	err      error         // result of receive; valid once ended is closed
	sent     int64         // total bytes sent
	acked    int64         // bytes that the client has acknowledged
}

func (d *Deps) serve(c *websocket.Conn) {
	defer func() {
		if p := recover(); p != nil { // an unrecovered panic would end the process
			d.Log.Error("live feed panicked", "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
		}
	}()
	sub, _ := c.Locals(localReader).(*ops.Subscription)
	leave, err := sub.Enter()
	if err != nil { // the limit was reached after `enter` checked it
		_ = c.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(websocket.CloseTryAgainLater, fault.TextOf(err)), clock.Mono().Add(time.Second))
		return
	}
	defer leave()
	ctx, cancel := context.WithCancel(d.Draining)
	defer cancel()
	filter, err := parseFilter(c.Query)
	if err != nil {
		return // can't happen: `enter` has already validated it
	}
	r := &reader{Deps: d, sub: sub, conn: c, ctx: ctx, filter: filter, requests: make(chan clientRequest), pongs: make(chan int64, 1), ended: make(chan struct{})}
	go func() {
		defer close(r.ended)
		r.err = r.receive()
	}()
	err = r.write()
	cancel()
	var bye closeError
	switch {
	case d.Draining.Err() != nil:
		r.finish()
		bye = closeError{websocket.CloseGoingAway, "the server is stopping"}
	case errors.As(err, &bye):
	default:
		bye = closeError{websocket.CloseNormalClosure, ""}
	}
	_ = c.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(bye.code, bye.reason), clock.Mono().Add(time.Second))
	r.leave() // the library closes the connection when this function returns
}

// receive reads the client's messages until the connection ends. It runs concurrently with `write`.
func (r *reader) receive() (err error) {
	defer func() {
		if p := recover(); p != nil { // the library panics on repeated reads after an error
			err = errors.New("read after an error")
		}
	}()
	r.conn.SetReadLimit(maxMessage)
	r.alive()
	r.conn.SetPongHandler(func(text string) error {
		r.alive()
		if n, err := strconv.ParseInt(text, 10, 64); err == nil {
			select {
			case <-r.pongs: // discard an older pong
			default:
			}
			r.pongs <- n
		}
		return nil
	})
	window, n := clock.Mono(), 0
	for {
		_, b, err := r.conn.ReadMessage()
		if err != nil {
			return err
		}
		r.alive()
		if now := clock.Mono(); now.Sub(window) > time.Second {
			window, n = now, 0
		}
		if n++; n > maxMessages {
			return closeError{CloseInvalid, "too many messages: at most 20 per second are allowed"}
		}
		w, err := parseRequest(b)
		if err != nil {
			return err
		}
		select {
		case r.requests <- w:
		case <-r.ctx.Done():
			return nil
		}
	}
}

// alive extends the read deadline after a sign of life from the client. Only the goroutine that runs
// receive may call it.
func (r *reader) alive() { _ = r.conn.SetReadDeadline(clock.Mono().Add(3 * r.Config.PingEvery)) }

// leave waits briefly for the client's close message. If the connection were closed earlier, the client might
// not receive the server's close message.
func (r *reader) leave() {
	late := time.NewTimer(closeWait)
	defer late.Stop()
	select {
	case <-r.ended:
	case <-late.C:
		if c, ok := r.conn.Locals(localConn).(interface{ CloseRead() error }); ok {
			_ = c.CloseRead() // an error means that the client has already disconnected
		}
		<-r.ended
	}
}

func parseRequest(b []byte) (clientRequest, error) {
	var w clientRequest
	if err := json.Unmarshal(b, &w); err != nil {
		return w, closeError{CloseInvalid, "invalid message, must be a JSON object with type, namespace, kinds and text"}
	}
	switch w.Type {
	case "filter", "pause", "resume":
		return w, nil
	}
	return w, closeError{CloseInvalid, "invalid message type, must be filter, pause or resume"}
}

// write sends messages until the connection should be closed, and returns the reason.
func (r *reader) write() error {
	hello := message{Type: "hello"}
	if r.sub.Position() == "" {
		hello.Epoch, hello.First, hello.Last = r.sub.Epoch(), r.sub.First(), r.sub.Last()
	}
	if err := r.sendWithCursor(hello); err != nil {
		return err
	}
	news := make(chan struct{}, 1)
	ping := time.NewTicker(r.Config.PingEvery)
	defer ping.Stop()
	r.held.tick = time.NewTicker(heldReportInterval)
	r.held.tick.Stop()
	defer r.held.tick.Stop()
	ctx, stop := context.WithCancel(r.ctx)
	waiting := make(chan struct{})
	go r.wait(ctx, r.sub.Last(), news, waiting)
	defer func() { stop(); <-waiting }()
	for {
		if err := r.catchUp(); err != nil {
			return err
		}
		select {
		case <-r.ctx.Done():
			return nil
		case <-r.ended:
			return r.err
		case w := <-r.requests:
			if err := r.apply(w); err != nil {
				return err
			}
		case n := <-r.pongs:
			r.acked = max(r.acked, min(n, r.sent))
		case <-ping.C:
			if err := r.place(); err != nil {
				return err
			}
			if err := r.ping(); err != nil {
				return err
			}
		case <-r.held.tick.C:
			if err := r.reportHeld(); err != nil {
				return err
			}
		case <-news:
		}
	}
}

// read returns the next matching events of sub. It returns a closeError if the user may no longer read the feed, or the node
// can't deliver.
func (r *reader) read(sub *ops.Subscription) (events.Batch, error) {
	b, err := sub.Read(r.ctx, r.filter, maxBatch)
	switch {
	case err == nil:
		return b, nil
	case fault.KindOf(err) == fault.Denied:
		return b, closeError{CloseEnded, fault.TextOf(err)}
	}
	return b, closeError{websocket.CloseTryAgainLater, clip(fault.TextOf(err))}
}

// wait signals the `news` channel whenever there are new events.
func (r *reader) wait(ctx context.Context, at uint64, news chan<- struct{}, done chan<- struct{}) {
	defer close(done)
	for r.sub.Wait(ctx, at) == nil {
		at = r.sub.Last() // read before the notification, so that later events cause another one
		select {
		case news <- struct{}{}:
		case <-ctx.Done():
			return
		}
	}
}

func (r *reader) apply(w clientRequest) error {
	switch w.Type {
	case "pause":
		r.pause(true)
	case "resume":
		r.pause(false)
	case "filter":
		f, err := feed.ParseFilter(w.Namespace, w.Kinds, w.Text)
		if err != nil {
			return closeError{CloseInvalid, clip(fault.TextOf(err))}
		}
		r.filter = f
		r.pause(r.paused)
	}
	return nil
}

// catchUp sends all events that the client has not received yet.
func (r *reader) catchUp() error {
	for r.ctx.Err() == nil && !r.paused {
		b, err := r.read(r.sub)
		if err != nil || b.IsLast {
			return err
		}
		if err := r.sendBatch(b); err != nil {
			return err
		}
		if len(b.Events) > 0 {
			if err := r.ping(); err != nil {
				return err
			}
		}
		if err := r.room(); err != nil {
			return err
		}
	}
	return nil
}

func (r *reader) sendBatch(b events.Batch) error {
	switch {
	case b.Missed > 0:
		return r.sendWithCursor(message{Type: "gap", Missed: b.Missed})
	case len(b.Events) > 0:
		return r.sendWithCursor(message{Type: "events", Events: b.Events})
	}
	return nil
}

func (r *reader) cursor() cursor {
	if position := r.sub.Position(); position != "" {
		return cursor{Position: position}
	}
	return cursor{Next: r.sub.Seq()}
}

func (r *reader) sendWithCursor(m message) error {
	m.cursor = r.cursor()
	r.reported = m.cursor
	return r.send(m)
}

// place sends the current cursor to a client that received no events recently. Otherwise it might reconnect with one
// whose events are no longer available.
func (r *reader) place() error {
	if r.cursor() == r.reported {
		return nil
	}
	return r.sendWithCursor(message{Type: "at"})
}

// finish sends the last events before the shutdown, unless the client is far behind.
func (r *reader) finish() {
	if r.paused || r.sent-r.acked > int64(r.Config.Unread)/2 {
		return
	}
	if b, err := r.read(r.sub); err == nil {
		_ = r.sendBatch(b) // errors don't matter, as the connection is closed next
	}
}

// room blocks until the client has acknowledged enough data. It returns an error if that takes longer than
// Config.UnreadTimeout.
func (r *reader) room() error {
	if r.sent-r.acked <= int64(r.Config.Unread) {
		return nil
	}
	late := time.NewTimer(r.Config.UnreadTimeout)
	defer late.Stop()
	for r.sent-r.acked > int64(r.Config.Unread) {
		select {
		case n := <-r.pongs:
			r.acked = max(r.acked, min(n, r.sent))
		case w := <-r.requests:
			if err := r.apply(w); err != nil {
				return err
			}
		case <-r.ended:
			return r.err
		case <-r.ctx.Done():
			return nil
		case <-late.C:
			r.sub.CutOff()
			return closeError{CloseSlow, "too slow: reconnect with after or since, or use a narrower filter"}
		}
	}
	return nil
}

// ping asks the client to acknowledge everything sent so far.
func (r *reader) ping() error {
	return r.conn.WriteControl(websocket.PingMessage, strconv.AppendInt(nil, r.sent, 10), clock.Mono().Add(writeWait))
}

func (r *reader) send(m message) error {
	b, err := json.Marshal(m)
	if err != nil {
		return err
	}
	if err := r.conn.SetWriteDeadline(clock.Mono().Add(writeWait)); err != nil {
		return err
	}
	r.sent += int64(len(b))
	err = r.conn.WriteMessage(websocket.TextMessage, b)
	if errors.Is(err, os.ErrDeadlineExceeded) { // no close message is possible, as part of this message may have been sent
		r.sub.CutOff()
	}
	return err
}
