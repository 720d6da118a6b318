package nacre

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"runtime/debug"
	"strconv"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/telemetry/feed"
	"github.com/nacre-server/nacre/web/api/openapi"
	"github.com/nacre-server/nacre/web/httpconn"
)

// feedInput selects the events of a stream.
type feedInput struct {
	Since     string   `query:"since" doc:"number of the last event received; 0 returns all available events. Default: only new events"`
	LastID    string   `header:"Last-Event-ID" doc:"same as since, and overrides it; browsers send it when they reconnect"`
	Namespace string   `query:"namespace" doc:"only events of this namespace and of the server"`
	Kind      []string `query:"kind" doc:"only these event types: config, gray, client, server, namespace, service, instance, lock, request, rollout, incident, or a full name such as config.published"`
	Text      string   `query:"text" doc:"only events that contain this text, such as a data ID, group, canary, user, application or address"`
}

// feedEvent gives the schema of an event its name in the OpenAPI document.
type feedEvent feed.Event

// feedGap is the data of the event gap.
type feedGap struct {
	Missed uint64 `json:"missed" doc:"minimum number of missed events"`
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
	}
}

const (
	mediaEvents = "text/event-stream"
	// heartbeat is the interval of keep-alive messages on an idle stream. They also reveal disconnected
	// clients.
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
	name, from := "Last-Event-ID", in.LastID
	if from == "" {
		name, from = "since", in.Since
	}
	at := sub.Last()
	if from != "" {
		if at, err = strconv.ParseUint(from, 10, 64); err != nil {
			return fault.New(fault.Invalid, "%s is %.40q, must be an event number", name, from)
		}
		if at == 0 {
			at = sub.First() - 1
		}
	}
	if a.Draining.Err() != nil {
		return fault.New(fault.Unavailable, "the server is stopping")
	}
	leave, err := sub.Enter()
	if err != nil {
		return err
	}
	c.Status(http.StatusOK)
	c.Set(fiber.HeaderContentType, mediaEvents)
	c.Set(fiber.HeaderCacheControl, "no-cache")
	c.Set("X-Accel-Buffering", "no")
	draining, log := a.Draining, a.Log // the writer runs after the handler has returned
	hurried := func() bool { return true }
	if nc, ok := httpconn.Of(c.Context()); ok {
		hurried = context.AfterFunc(draining, func() { nc.LimitWriteTime(shutdownWriteTimeout) })
	}
	c.Context().SetBodyStreamWriter(func(w *bufio.Writer) {
		defer leave()
		defer hurried()
		defer func() {
			if p := recover(); p != nil { // an unrecovered panic would end the process
				log.Error("live feed panicked", "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
			}
		}()
		stream(draining, w, sub, filter, at)
	})
	return nil
}

// stream writes events until ctx ends, the client disconnects, or its login or permission ends.
func stream(ctx context.Context, w *bufio.Writer, sub *ops.Subscription, filter feed.Filter, at uint64) {
	// The current event ID is sent first, and again with each heartbeat. A client that reconnects continues
	// from this ID, even if it has received no events because its filter excluded them.
	writePosition := func() { w.WriteString("id: " + strconv.FormatUint(at, 10) + "\n\n") }
	w.WriteString("retry: 1000\n")
	writePosition()
	if w.Flush() != nil {
		return
	}
	for {
		last := ctx.Err() != nil // events about the shutdown are still sent
		b, err := sub.Since(at, filter, feedBatch)
		if err != nil {
			return
		}
		if b.Missed > 0 {
			w.WriteString("id: " + strconv.FormatUint(b.AfterGap(), 10) + "\nevent: gap\ndata: {\"missed\":" + strconv.FormatUint(b.Missed, 10) + "}\n\n")
		}
		for i := range b.Events {
			e := &b.Events[i]
			data, err := json.Marshal(e)
			if err != nil {
				return
			}
			w.WriteString("id: " + strconv.FormatUint(e.Seq, 10) + "\nevent: " + string(e.Kind) + "\ndata: ")
			w.Write(data)
			w.WriteString("\n\n")
		}
		if b.Missed > 0 || len(b.Events) > 0 {
			if w.Flush() != nil {
				return
			}
		}
		if last {
			return
		}
		if b.Next != at || b.Missed > 0 {
			at = b.Next
			continue
		}
		wait, cancel := context.WithTimeout(ctx, heartbeat)
		err = sub.Wait(wait, at)
		cancel()
		if err != nil && ctx.Err() == nil {
			w.WriteString(": nothing new\n")
			writePosition()
			if w.Flush() != nil {
				return
			}
		}
	}
}
