package lastknown

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// peer is another member. Its zero value is not running.
type peer struct {
	startedMs  int64
	remembered []naming.ServiceInstances
}

func (p *peer) RunSince(ms int64) bool { return p.startedMs != 0 && p.startedMs <= ms }

func (p *peer) Remembered(context.Context) []naming.ServiceInstances { return p.remembered }

func TestInstancesExpire(t *testing.T) {
	for _, c := range []struct {
		name          string
		running, down time.Duration
		listed        bool
	}{
		{"quick restart", 0, time.Minute, true},
		{"crash after a week without a change", 168 * time.Hour, time.Minute, true},
		{"start after two hours", 0, 2 * time.Hour, false},
		{"clock set back by a week", 0, -168 * time.Hour, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir, now := t.TempDir(), clock.NewFixed(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
			start := func() *File {
				registry, _ := naming.New(naming.Config{Clock: now})
				return New(dir, registry, &peer{}, now, slog.New(slog.DiscardHandler))
			}
			before := start()
			before.naming.Remember([]naming.ServiceInstances{{
				Key:       naming.Key{Namespace: "public", Group: "g", Name: "orders"},
				Instances: []*naming.Instance{{IP: "127.0.0.7", Port: 8080, Ephemeral: true, Healthy: true}},
			}})
			for _, passed := range []time.Duration{c.running, c.down} {
				if _, err := before.save(); err != nil {
					t.Fatal(err)
				}
				now.Add(passed)
			}
			after := start()
			after.Restore(t.Context(), true)
			if listed := len(after.naming.Remembered()) > 0; listed != c.listed {
				t.Errorf("listed: %v, want %v", listed, c.listed)
			}
		})
	}
}

func ordersAt(port int) []naming.ServiceInstances {
	return []naming.ServiceInstances{{
		Key:       naming.Key{Namespace: "public", Group: "g", Name: "orders"},
		Instances: []*naming.Instance{{IP: "127.0.0.7", Port: port, Ephemeral: true, Healthy: true}},
	}}
}

// Nodes on a database find each other only when it is back, which can be minutes after their start.
func TestPeerThatAppearsLaterReplacesOnlyOlderInstances(t *testing.T) {
	const savedPort, peersPort = 1, 2
	for _, c := range []struct {
		name        string
		peerStarted time.Duration // relative to the saving of the file
		wantPort    int
	}{
		{"the peer has restarted, too", time.Second, savedPort},
		{"the peer has been running all the time", -time.Hour, peersPort},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				other := &peer{remembered: ordersAt(peersPort)}
				registry, _ := naming.New(naming.Config{})
				file := New(t.TempDir(), registry, other, clock.System{}, slog.New(slog.DiscardHandler))
				if err := file.write(ordersAt(savedPort)); err != nil {
					t.Fatal(err)
				}
				startedMs := clock.Millis(clock.System{}) + c.peerStarted.Milliseconds()
				file.Restore(t.Context(), true)
				time.Sleep(2 * returnTime)

				other.startedMs = startedMs
				ctx, cancel := context.WithTimeout(t.Context(), 3*interval)
				defer cancel()
				file.Run(ctx)
				got := registry.Remembered()
				if len(got) != 1 || len(got[0].Instances) != 1 || got[0].Instances[0].Port != c.wantPort {
					t.Errorf("remembered = %+v, want only the instance with port %d", got, c.wantPort)
				}
			})
		})
	}
}
