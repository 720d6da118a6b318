package nacre

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"reflect"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/events"
	"github.com/nacre-server/nacre/server/telemetry/feed"
	"github.com/nacre-server/nacre/web/api/openapi"
	"github.com/nacre-server/nacre/web/httpconn"
)

// feedInput selects the events of a stream.
type feedInput struct {
	After     string   `query:"after" doc:"position of the last event received, or now for only new events. Each change of a configuration then arrives once and in order, on any node"`
	Since     string   `query:"since" doc:"without after: this node's number of the last event received; 0 returns all available events. Default: only new events"`
	LastID    string   `header:"Last-Event-ID" doc:"overrides the value of after or since; browsers send it when they reconnect"`
	Hello     bool     `query:"hello" doc:"begin with the event hello, and send heartbeats as the event at. Both have the position as data, for libraries that ignore an id without data"`
	Namespace string   `query:"namespace" doc:"only events of this namespace and of the server"`
	Kind      []string `query:"kind" doc:"only these event types: config, gray, client, server, namespace, service, instance, lock, request, rollout, incident, or a full name such as config.published"`
	Text      string   `query:"text" doc:"only events that contain this text, such as a data ID, group, canary, user, application or address"`
}

// feedEvent gives the schema of an event its name in the OpenAPI document.
type feedEvent feed.Event

// feedGap is the data of the event gap.
type feedGap struct {
	Missed   uint64 `json:"missed" doc:"minimum number of missed events"`
	Position string `json:"position,omitempty" doc:"with after: the position at which the stream continues"`
}

// feedPlace is the data of the events hello and at.
type feedPlace struct {
	Position string `json:"position,omitempty" doc:"with after: the position from which to resume"`
	Next     uint64 `json:"next,omitempty" doc:"without after: the number from which to resume"`
}

// feedEvents describes the events that stream writes.
func feedEvents() []openapi.Events {
	var kinds []string
	for _, kind := range feed.Kinds {
		kinds = append(kinds, string(kind))
	}
	return []openapi.Events{
		{Names: kinds, Data: reflect.TypeFor[feedEvent]()},
		{Names: []string{"gap"}, Data: reflect.TypeFor[feedGap]()},
		{Names: []string{"hello", "at"}, Data: reflect.TypeFor[feedPlace]()},
	}
}

const (
	mediaEvents = "text/event-stream"
	// heartbeat is the interval of keep-alive messages, and of the checks that the client is still connected.
	heartbeat = 15 * time.Second
	feedBatch = 200
	// shutdownWriteTimeout is the write timeout for the last events when the server stops.
	shutdownWriteTimeout = time.Second
)

// feed streams events as server-sent events until the client disconnects or the server stops.
func (a *api) feed(c *fiber.Ctx, in *feedInput) error {
	sub, err := a.Subscribe(c)
	if err != nil {
		return err
	}
	kinds := ""
	for _, k := range in.Kind {
		kinds += k + ","
	}
	filter, err := feed.ParseFilter(in.Namespace, kinds, in.Text)
	if err != nil {
		return err
	}
	start, err := events.ParseStart(in.After, c.Context().QueryArgs().Has("after"), in.Since, in.LastID)
	if err != nil {
		return err
	}
	if a.Draining.Err() != nil {
		return fault.New(fault.Unavailable, "the server is stopping")
	}
	leave, err := sub.Enter()
	if err != nil {
		return err
	}
	if err := sub.Open(a.Draining, start); err != nil {
		leave()
		return err
	}
	c.Status(http.StatusOK)
	c.Set(fiber.HeaderContentType, mediaEvents)
	c.Set(fiber.HeaderCacheControl, "no-cache")
	c.Set("X-Accel-Buffering", "no")
	draining, log, hello := a.Draining, a.Log, in.Hello // the writer runs after the handler has returned
	hurried := func() bool { return true }
	hasLeft := func() bool { return false }
	if nc, ok := httpconn.Of(c.Context()); ok {
		hurried = context.AfterFunc(draining, func() { nc.LimitWriteTime(shutdownWriteTimeout) })
		hasLeft = nc.HasEnded
	}
	c.Context().SetBodyStreamWriter(func(w *bufio.Writer) {
		defer leave()
		defer hurried()
		defer func() {
			if p := recover(); p != nil { // an unrecovered panic would end the process
				log.Error("live feed panicked", "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
			}
		}()
		s := eventStream{w: w, json: json.NewEncoder(w), sub: sub, filter: filter, log: log, hello: hello}
		s.run(draining, hasLeft)
	})
	return nil
}

// eventStream writes server-sent events. Its writer keeps the first error, which Flush returns.
type eventStream struct {
	w      *bufio.Writer
	json   *json.Encoder
	sub    *ops.Subscription
	filter feed.Filter
	log    *slog.Logger
	// hello gives data to the IDs that belong to no event.
	hello bool
}

// run writes events until ctx ends, the client disconnects, its login or permission ends, or the node can't deliver.
func (s *eventStream) run(ctx context.Context, hasLeft func() bool) {
	// The current ID is sent first, and again with each heartbeat. A client that reconnects continues from this ID, even
	// if it has received no events because its filter excluded them.
	s.w.WriteString("retry: 1000\n")
	for name := "hello"; ; name = "at" {
		if s.writePlace(name) != nil || s.w.Flush() != nil || !s.runUntilHeartbeat(ctx) || hasLeft() {
			return
		}
		s.w.WriteString(": nothing new\n")
	}
}

// writePlace writes the current ID. It is an event with this name only if the reader has asked for that.
func (s *eventStream) writePlace(name string) error {
	if !s.hello {
		_, err := s.w.WriteString("id: " + s.resumeID() + "\n\n")
		return err
	}
	place := feedPlace{Position: s.sub.Position()}
	if place.Position == "" {
		place.Next = s.sub.Seq()
	}
	return s.writeEvent(s.resumeID(), name, place)
}

// writeReason says why the stream ends. It uses a comment, because readers take an event with data for a change.
func (s *eventStream) writeReason(err error) {
	if fault.KindOf(err) == fault.Internal {
		s.log.Error("reading the feed failed", "error", err)
	}
	s.w.WriteString(": closing: " + strings.Join(strings.Fields(fault.TextOf(err)), " ") + "\n")
	_ = s.w.Flush() // the stream ends anyway
}

// runUntilHeartbeat writes events until a heartbeat is due. It returns false if the stream must end.
func (s *eventStream) runUntilHeartbeat(ctx context.Context) bool {
	due, cancel := context.WithTimeout(ctx, heartbeat)
	defer cancel()
	for {
		isStopping := ctx.Err() != nil // events about the shutdown are still sent
		position := s.sub.Position()
		b, err := s.sub.Read(ctx, s.filter, feedBatch)
		if err != nil && ctx.Err() == nil {
			s.writeReason(err)
		}
		if err != nil || s.write(b, position) != nil || isStopping {
			return false
		}
		if b.IsLast {
			_ = s.sub.Wait(due, s.sub.Seq()) // fails only if `due` has ended
		}
		if due.Err() != nil && ctx.Err() == nil {
			return true
		}
	}
}

// resumeID returns the ID from which the stream resumes after the last batch.
func (s *eventStream) resumeID() string {
	return cmp.Or(s.sub.Position(), strconv.FormatUint(s.sub.Seq(), 10))
}

// write sends a batch. `position` is that of the stream before it, "" if the stream has numbers.
func (s *eventStream) write(b events.Batch, position string) error {
	if b.Missed > 0 {
		if err := s.writeEvent(s.resumeID(), "gap", feedGap{Missed: b.Missed, Position: s.sub.Position()}); err != nil {
			return err
		}
	}
	for i := range b.Events {
		e := &b.Events[i]
		var id string
		if position == "" {
			id = strconv.FormatUint(e.Seq, 10)
		} else {
			position = cmp.Or(e.Position, position)
			id = position
		}
		if err := s.writeEvent(id, string(e.Kind), e); err != nil {
			return err
		}
	}
	return s.w.Flush()
}

func (s *eventStream) writeEvent(id, name string, data any) error {
	for _, text := range [...]string{"id: ", id, "\nevent: ", name, "\ndata: "} {
		s.w.WriteString(text)
	}
	if err := s.json.Encode(data); err != nil { // it ends the line
		return err
	}
	return s.w.WriteByte('\n')
}
