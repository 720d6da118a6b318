package ops

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

// fakeClients simulates n connected clients. If the `says` function returns "" for a client, that client times out
// after 3 s.
type fakeClients struct {
	n     int
	says  func(id string) string
	asked atomic.Int64
}

func (a *fakeClients) Connected() []ConnectedClient {
	out := make([]ConnectedClient, a.n)
	for i := range out {
		out[i] = ConnectedClient{Client: delivery.Client{ID: fmt.Sprint(i), IP: "10.1.2.3"}, SDK: true}
	}
	return append(out, ConnectedClient{Client: delivery.Client{ID: "elsewhere", IP: "10.1.2.4"}})
}
func (a *fakeClients) LimitClients(int, string, string)     {}
func (a *fakeClients) Redirect(string, string, string) bool { return false }
func (a *fakeClients) QueryCache(ctx context.Context, id string, _ config.Key) (json.RawMessage, error) {
	a.asked.Add(1)
	if text := a.says(id); text != "" {
		return json.RawMessage(text), nil
	}
	select {
	case <-ctx.Done():
	case <-time.After(3 * time.Second):
	}
	return nil, fault.New(fault.Unavailable, "silence")
}

func TestCachesBoundsTimeAndMemory(t *testing.T) {
	for _, tc := range []struct {
		name  string
		says  func(id string) string
		most  time.Duration
		check func(got map[string]any) bool
	}{
		{"all answer", func(id string) string { return `{"` + id + `":"x"}` }, 0, func(got map[string]any) bool {
			_, other := got["elsewhere"]
			return len(got) == 5000 && !other
		}},
		{"one answers", func(id string) string {
			if id == "7" {
				return `{"7":{"a":1}}`
			}
			return ""
		}, cacheQueryTimeout, func(got map[string]any) bool { return len(got) == 1 }},
		{"answers that are no objects", func(string) string { return `[1]` }, 0, func(got map[string]any) bool { return len(got) == 0 }},
		{"answers of 1 MiB", func(id string) string { return `{"` + id + `":"` + strings.Repeat("x", 1<<20) + `"}` }, 0, func(got map[string]any) bool { return len(got) == 15 }},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := clock.System{}.Now()
				o := New(Deps{Connections: &fakeClients{n: 5000, says: tc.says}, Log: slog.New(slog.DiscardHandler)})
				got, err := o.Clients.Caches(t.Context(), o.System(), "10.1.2.3", config.Key{Namespace: "public", Group: "g", DataID: "a"})
				if took := clock.Since(clock.System{}, began); err != nil || took > tc.most || !tc.check(got) {
					t.Errorf("%d answers after %s: %v", len(got), took, err)
				}
			})
		})
	}
}
