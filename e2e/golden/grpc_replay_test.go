package golden

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// Unlike the SDKs, the replaying client doesn't always listen again after it has learned of a change. Nacre then
// pushes the change after a delay. These are lower bounds of the delays.
const (
	repetition = 900 * time.Millisecond // after a push
	reminder   = 700 * time.Millisecond // after a listen response
)

// grpcReplay is the state of one transcript being replayed.
type grpcReplay struct {
	t     *testing.T
	name  string
	addr  string
	conns map[int]*conn
	// secrets replaces placeholders with tokens and passwords. It is nil if the transcript has none.
	secrets *strings.Replacer
	// oversize is the maximum message size in bytes.
	oversize int

	answers, pushes, acks, events, repeated, between int
	excepted                                         map[string]int
	left                                             map[string]int // number of skipped records by reason
}

// conn is one connection of the client.
type conn struct {
	*rpctest.Client
	halfClosed bool
	ids        map[string]string    // maps a push's recorded request ID to the actual one
	parts      map[string]string    // why a push was skipped, by recorded request ID
	told       map[string]time.Time // time of the first expected push, by keyOf
	changed    map[string]time.Time // when a listen request was sent whose response reported a change, by keyOf
	reminded   map[string]bool      // the client was out of sync long enough for a push, by keyOf
	last       map[string]*record   // last expected push, by keyOf

	mu    sync.Mutex
	queue []rpctest.Message
	wake  chan struct{}
}

func (c *conn) push(m rpctest.Message) bool {
	c.mu.Lock()
	c.queue = append(c.queue, m)
	c.mu.Unlock()
	select {
	case c.wake <- struct{}{}:
	default:
	}
	// The transcript contains the other acknowledgements. Without this one, a slow replay would be disconnected.
	return m.Type == "ClientDetectionRequest"
}

// take removes and returns the first queued push with the type and subject of want.
func (c *conn) take(want *record) (rpctest.Message, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, m := range c.queue {
		if m.Type == want.Type && subject(m.Body) == subject(want.Body) {
			c.queue = slices.Delete(c.queue, i, i+1)
			return m, true
		}
	}
	return rpctest.Message{}, false
}

func newGRPCReplay(t *testing.T, name, addr string) *grpcReplay {
	r := &grpcReplay{
		t: t, name: name, addr: addr, conns: map[int]*conn{}, oversize: 10 << 20,
		excepted: map[string]int{}, left: map[string]int{},
	}
	t.Cleanup(func() {
		for _, c := range r.conns {
			c.Close()
		}
	})
	return r
}

// conn returns connection n, dialing it on first use.
func (r *grpcReplay) conn(n int) *conn {
	if c := r.conns[n]; c != nil {
		return c
	}
	ctx, cancel := context.WithTimeout(r.t.Context(), await.Limit)
	defer cancel()
	c := &conn{
		ids: map[string]string{}, parts: map[string]string{}, told: map[string]time.Time{}, changed: map[string]time.Time{},
		reminded: map[string]bool{}, last: map[string]*record{}, wake: make(chan struct{}, 1),
	}
	var err error
	if c.Client, err = rpctest.Dial(ctx, r.addr, rpctest.Options{NoSetup: true, IP: "10.1.2.3", Push: c.push}); err != nil {
		r.t.Fatalf("connection %d: %v", n, err)
	}
	r.conns[n] = c
	return c
}

// run replays the whole transcript. The `before` callback, if not nil, is called before each record.
func (r *grpcReplay) run(before func(rest []record)) {
	list := loadTranscript(r.t, r.name)
	step := ""
	for i := range list {
		if before != nil {
			before(list[i:])
		}
		rec := &list[i]
		if rec.Step != "" {
			step = rec.Step
			continue
		}
		switch {
		case rec.Event != "":
			r.event(rec, step)
		case rec.Call == "unary" && rec.fromClient():
			r.call(rec, list[i+1:], step)
		case rec.Call == "unary": // a response; r.call has already compared it
		case rec.fromClient():
			r.say(rec, step)
		default:
			r.expectPush(rec, step)
		}
	}
	r.leftOver()
	r.report(len(list))
}

// call sends a unary request and compares the response.
func (r *grpcReplay) call(rec *record, rest []record, step string) {
	at := slices.IndexFunc(rest, func(x record) bool {
		return x.Conn == rec.Conn && x.Stream == rec.Stream && x.Call == "unary" && !x.fromClient()
	})
	if at < 0 {
		r.t.Errorf("%s: %s on connection %d, stream %d has no answer", step, rec.Type, rec.Conn, rec.Stream)
		return
	}
	c := r.conn(rec.Conn)
	ctx, cancel := context.WithTimeout(r.t.Context(), await.Limit)
	defer cancel()
	id := fmt.Sprintf("%s %d/%d", r.name, rec.Conn, rec.Stream)
	sent := now()
	got, err := c.CallWith(ctx, rec.Type, r.headers(rec), body(rec))
	if probeDependent[id] {
		_ = await.Poll(func() error { // a remaining difference is reported below
			if got, err = c.CallWith(ctx, rec.Type, r.headers(rec), body(rec)); err == nil && len(messageDifferences(&rest[at], got, c.ConnectionID)) > 0 {
				return errors.New("not probed yet")
			}
			return nil
		})
	}
	if rec.Type == "ConfigBatchListenRequest" {
		c.listened(rec, got, sent)
	}
	if err != nil {
		r.t.Errorf("%s: %s: %v", step, rec.Type, err)
		return
	}
	r.answers++
	if c.ConnectionID == "" {
		c.ConnectionID = got.Text("connectionId") // unknown so far because the server was starting
	}
	r.compare(&rest[at], id, got, c, step)
}

// listened records for how long the client is out of sync after a listen request that was sent at the given time.
func (c *conn) listened(request *record, response rpctest.Message, sent time.Time) {
	for _, key := range configKeys(request.Body, "configListenContexts") {
		c.reminded[key] = c.mayBeReminded(key)
		delete(c.changed, key)
	}
	for _, key := range configKeys(response.Body, "changedConfigs") {
		c.changed[key] = sent
	}
}

// mayBeReminded reports whether a change that a listen response has reported may also have been pushed.
func (c *conn) mayBeReminded(key string) bool {
	since, ok := c.changed[key]
	return c.reminded[key] || ok && now().Sub(since) >= reminder
}

// configKeys returns the keyOf of the pushes for the configurations in a list.
func configKeys(body []byte, field string) (keys []string) {
	list, _ := object(body)[field].([]any)
	for _, item := range list {
		b, _ := json.Marshal(item)
		keys = append(keys, keyOf(rpctest.Message{Type: "ConfigChangeNotifyRequest", Body: b}))
	}
	return keys
}

// headers returns the headers of a recorded client message with the secrets filled in.
func (r *grpcReplay) headers(rec *record) map[string]string {
	if r.secrets == nil {
		return rec.Headers
	}
	filled := make(map[string]string, len(rec.Headers))
	for name, value := range rec.Headers {
		filled[name] = r.secrets.Replace(value)
	}
	return filled
}

// body returns the body of a recorded client message.
func body(rec *record) []byte {
	if rec.Raw != "" {
		return []byte(rec.Raw)
	}
	return append([]byte{}, rec.Body...) // nil would be marshalled
}

func (r *grpcReplay) compare(want *record, id string, got rpctest.Message, c *conn, step string) {
	want = r.expected(want, id)
	if d := messageDifferences(want, got, c.ConnectionID); len(d) > 0 {
		r.t.Errorf("%s (%s): %s\n got %s\nwant %s %s", step, id, strings.Join(d, "; "), got, want.Type, want.Body)
	}
}

// expected returns the record with its exception applied, if it has one.
func (r *grpcReplay) expected(want *record, id string) *record {
	e, ok := grpcExceptions[id]
	if !ok {
		return want
	}
	changed := object(want.Body)
	e.apply(changed)
	copied := *want
	copied.Body, _ = json.Marshal(changed)
	r.excepted[id]++
	return &copied
}

// say sends a recorded client message on the stream.
func (r *grpcReplay) say(rec *record, step string) {
	c := r.conn(rec.Conn)
	b := body(rec)
	if id := rec.field("requestId"); id != "" && strings.HasSuffix(rec.Type, "Response") {
		if why := c.parts[id]; why != "" {
			r.left[why]++
			return
		}
		if came, ok := c.ids[id]; ok {
			b = bytes.Replace(b, []byte(`"requestId":"`+id+`"`), []byte(`"requestId":"`+came+`"`), 1)
		}
		r.acks++
	}
	if err := c.SendAs(rec.Type, r.headers(rec), b); err != nil {
		r.t.Errorf("%s: %s on the stream of connection %d: %v", step, rec.Type, rec.Conn, err)
		return
	}
	if rec.Type == "ConnectionSetupRequest" && object(rec.Body)["abilityTable"] == nil {
		r.registered(c, step) // this setup is not acknowledged; the SDKs sleep instead
	}
}

// registered waits until the server has processed a connection setup that it doesn't acknowledge.
func (r *grpcReplay) registered(c *conn, step string) {
	ctx, cancel := context.WithTimeout(r.t.Context(), await.Limit)
	defer cancel()
	for {
		m, err := c.Call(ctx, "HealthCheckRequest", struct{}{})
		if err != nil {
			r.t.Fatalf("%s: the client was not registered: %v", step, err)
		}
		if m.Int("errorCode") != 301 {
			return
		}
	}
}

// expectPush waits for a push and compares it.
func (r *grpcReplay) expectPush(rec *record, step string) {
	id := rec.field("requestId")
	why := ""
	switch rec.Type {
	case "ClientDetectionRequest":
		why = "20 s of silence"
	case "ConnectResetRequest":
		why = "an operator's wish to move a connection"
	}
	c := r.conn(rec.Conn)
	of := fmt.Sprintf("%s %d#%s", r.name, rec.Conn, id)
	if w := omittedPushes[of]; w != "" {
		why = w
	}
	if why != "" {
		r.left[why]++
		c.parts[id] = why
		return
	}
	want := r.expected(rec, of)
	limit := time.NewTimer(await.Limit)
	defer limit.Stop()
	var wrong []string
	for {
		if m, ok := c.take(rec); ok {
			d := messageDifferences(want, m, c.ConnectionID)
			if rec.Type == "NotifySubscriberRequest" && len(d) > 0 { // merging depends on timing, so only the final state must match
				r.between++
				wrong = append(d, m.String())
				r.acknowledge(c, m)
				continue
			}
			r.pushes++
			c.ids[id] = m.Text("requestId")
			if _, ok := c.told[keyOf(m)]; !ok { // a repetition may have been taken for a later push
				c.told[keyOf(m)] = now()
			}
			c.last[keyOf(m)] = want
			if len(d) > 0 {
				r.t.Errorf("%s (%s): %s\n got %s\nwant %s %s", step, of, strings.Join(d, "; "), m, want.Type, want.Body)
			}
			return
		}
		select {
		case <-c.wake:
		case <-limit.C:
			r.t.Errorf("%s (%s): connection %d was not told: %s %s\nbut %s", step, of, rec.Conn, want.Type, want.Body, strings.Join(wrong, "; "))
			return
		}
	}
}

// acknowledge confirms a push that is not in the transcript.
func (r *grpcReplay) acknowledge(c *conn, m rpctest.Message) {
	body := []byte(`{"resultCode":200,"requestId":"` + m.Text("requestId") + `"}`)
	if err := c.SendAs("NotifySubscriberResponse", nil, body); err != nil {
		r.t.Error(err)
	}
}

// keyOf identifies a push by type and subject.
func keyOf(m rpctest.Message) string { return m.Type + " " + subject(m.Body) }

// subject returns the service, configuration or pattern that a push refers to.
func subject(body []byte) string {
	m := object(body)
	if info, ok := m["serviceInfo"].(map[string]any); ok {
		return fmt.Sprint(info["groupName"], "@@", info["name"])
	}
	var parts []string
	for _, name := range []string{"groupKey", "serviceKey", "groupKeyPattern", "dataId", "group"} {
		if text, ok := m[name].(string); ok {
			parts = append(parts, text)
		}
	}
	return strings.Join(parts, " ")
}

// event replays a client transport event, or waits for a server transport event.
func (r *grpcReplay) event(rec *record, step string) {
	switch {
	case rec.Event == "tcp open":
		r.conn(rec.Conn)
	case rec.Event == "stream open":
		if err := r.conn(rec.Conn).Open(); err != nil {
			r.t.Fatalf("%s: the stream of connection %d: %v", step, rec.Conn, err)
		}
	case rec.Event == "half close" && rec.fromClient():
		c := r.conn(rec.Conn)
		c.halfClosed = true
		if err := c.CloseSend(); err != nil {
			r.t.Errorf("%s: %v", step, err)
		}
	case strings.HasPrefix(rec.Event, "grpc-status 0"):
		c := r.conn(rec.Conn)
		if !c.halfClosed && r.name != "starting" {
			r.left["20 s of silence"]++
			return
		}
		select {
		case <-c.Ended():
			if err := c.Err(); !errors.Is(err, io.EOF) {
				r.t.Errorf("%s: the stream of connection %d ended with %v, want status 0", step, rec.Conn, err)
			}
		case <-time.After(await.Limit):
			r.t.Errorf("%s: the stream of connection %d did not end", step, rec.Conn)
		}
	case strings.HasPrefix(rec.Event, "grpc-status 8"):
		r.tooLarge(r.conn(rec.Conn), step)
	case rec.Event == "tcp close", strings.HasPrefix(rec.Event, "RST_STREAM") && rec.fromClient():
		r.conn(rec.Conn).Close()
	case strings.HasPrefix(rec.Event, "GOAWAY"): // a separate event closes the connection
	default:
		r.t.Errorf("%s: an event that is not known: %s", step, rec.Event)
	}
	r.events++
}

// tooLarge sends a request above the size limit. The transcript omits that request.
func (r *grpcReplay) tooLarge(c *conn, step string) {
	ctx, cancel := context.WithTimeout(r.t.Context(), await.Limit)
	defer cancel()
	b := `{"dataId":"large","group":"G","content":"` + strings.Repeat("x", r.oversize) + `"}`
	if m, err := c.Call(ctx, "ConfigPublishRequest", []byte(b)); !rpctest.TooLarge(err) {
		r.t.Errorf("%s: %v, %v, want the status RESOURCE_EXHAUSTED", step, err, m.Type)
	}
}

// leftOver checks that every unmatched push is a repetition or listed in extraPushes.
func (r *grpcReplay) leftOver() {
	for n, c := range r.conns {
		c.mu.Lock()
		for _, m := range c.queue {
			told, ok := c.told[keyOf(m)]
			switch {
			case extraPushes[fmt.Sprintf("%s %d %s", r.name, n, keyOf(m))]:
			case m.Type == "NotifySubscriberRequest" && c.last[keyOf(m)] != nil && len(messageDifferences(c.last[keyOf(m)], m, c.ConnectionID)) == 0:
				r.repeated++ // repeats the last recorded push
			case ok && m.Type != "NotifySubscriberRequest" && clock.Since(clock.System{}, told) >= repetition, m.Type == "ClientDetectionRequest", c.mayBeReminded(keyOf(m)):
				r.repeated++
			default:
				r.t.Errorf("connection %d was told what nobody was: %s", n, m)
			}
		}
		c.mu.Unlock()
	}
}

func (r *grpcReplay) report(records int) {
	for id := range grpcExceptions {
		if strings.HasPrefix(id, r.name+" ") && r.excepted[id] == 0 {
			r.t.Errorf("the exception %s was not used", id)
		}
	}
	if r.answers == 0 {
		r.t.Error("nothing was replayed")
	}
	r.t.Logf("%s: %d records; compared %d answers and %d pushes, %d of them excepted; %d acknowledgements, %d events, %d repetitions, %d states between",
		r.name, records, r.answers, r.pushes, len(r.excepted), r.acks, r.events, r.repeated, r.between)
	for _, why := range slices.Sorted(maps.Keys(r.left)) {
		r.t.Logf("%s: left out %d records of %s", r.name, r.left[why], why)
	}
}
