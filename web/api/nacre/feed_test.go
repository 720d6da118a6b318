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
