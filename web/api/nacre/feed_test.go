package nacre

import (
	"bufio"
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/events"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

func TestQuietStreamOfBusyServerGetsHeartbeatsUntilItsClientLeaves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := feed.New(clock.System{}, 0)
		f.Open()
		o := ops.New(ops.Deps{Feed: f})
		sub, err := o.Feed.Subscribe(o.System())
		if err == nil {
			err = sub.Open(t.Context(), events.Start{})
		}
		if err != nil {
			t.Fatal(err)
		}
		go func() {
			for {
				select {
				case <-t.Context().Done():
					return
				case <-time.After(2 * time.Second):
					f.Append(feed.Event{Kind: feed.ConfigPublished, Namespace: "busy"})
				}
			}
		}()

		var sent bytes.Buffer
		w := bufio.NewWriter(&sent)
		s := eventStream{w: w, json: json.NewEncoder(w), sub: sub, filter: feed.Filter{Namespace: "quiet"}}
		opened := time.Now()
		s.run(t.Context(), func() bool { return time.Since(opened) > 50*time.Second })
		if got := strings.Count(sent.String(), ": nothing new\nid: "); got != 3 || time.Since(opened) != 4*heartbeat {
			t.Errorf("the stream ended after %v with %d heartbeats, want 1m0s and 3:\n%s", time.Since(opened), got, &sent)
		}
	})
}

// streamFor returns what a stream sends until its second heartbeat is due.
func streamFor(t *testing.T, d ops.Deps, after string, hello bool) string {
	t.Helper()
	d.Feed = feed.New(clock.NewFixed(time.UnixMilli(5)), 0)
	d.Feed.Open()
	d.Feed.SetPosition(d.Feed.Head(), "7.0-00000001")
	d.FeedPast = events.NewPast(events.PastConfig{Feed: d.Feed})
	o := ops.New(d)
	start, err := events.ParseStart(after, after != "", "", "")
	if err != nil {
		t.Fatal(err)
	}
	sub, err := o.Feed.Subscribe(o.System())
	if err == nil {
		err = sub.Open(t.Context(), start)
	}
	if err != nil {
		t.Fatal(err)
	}
	var sent bytes.Buffer
	w := bufio.NewWriter(&sent)
	s := eventStream{w: w, json: json.NewEncoder(w), sub: sub, hello: hello}
	opened := time.Now()
	s.run(t.Context(), func() bool { return time.Since(opened) > heartbeat })
	return sent.String()
}

func TestIDsHaveDataOnlyWithHello(t *testing.T) {
	for _, tt := range []struct {
		name, after string
		hello       bool
		// message is the first message, and the heartbeat except for its name.
		message string
	}{
		{name: "not requested", after: "now", message: "id: 7.0-00000001\n\n"},
		{name: "positions", after: "now", hello: true, message: "id: 7.0-00000001\nevent: hello\ndata: {\"position\":\"7.0-00000001\"}\n\n"},
		{name: "numbers", hello: true, message: "id: 4999\nevent: hello\ndata: {\"next\":4999}\n\n"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				want := "retry: 1000\n" + tt.message + ": nothing new\n" + strings.Replace(tt.message, "hello", "at", 1)
				if got := streamFor(t, ops.Deps{}, tt.after, tt.hello); got != want {
					t.Errorf("the stream is %q, want %q", got, want)
				}
			})
		})
	}
}

func TestStreamEndsWithItsReasonIfTheNodeStaysCutOff(t *testing.T) {
	const reason = "\n: closing: this node is disconnected from the cluster and may miss changes; try another node\n"
	for cutOffFor, wantsEnd := range map[time.Duration]bool{5 * time.Second: false, time.Hour: true} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			got := streamFor(t, ops.Deps{IsCutOff: func() bool { return time.Since(began) < cutOffFor }}, "now", false)
			if strings.HasSuffix(got, reason) != wantsEnd {
				t.Errorf("cut off for %v, the stream is %q, want it to end with the reason: %t", cutOffFor, got, wantsEnd)
			}
		})
	}
}
