package servertest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/base/tlsconf/securetest"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/notify/format"
)

// hook is a webhook receiver on loopback.
type hook struct {
	*httptest.Server
	mu  sync.Mutex
	ids []string
	got []format.Event
}

func newHook(t *testing.T) *hook {
	h := &hook{}
	h.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var e format.Event
		if err := json.NewDecoder(r.Body).Decode(&e); err != nil {
			w.WriteHeader(http.StatusBadRequest)
		}
		h.mu.Lock()
		defer h.mu.Unlock()
		if id := r.Header.Get("webhook-id"); !slices.Contains(h.ids, id) {
			h.ids, h.got = append(h.ids, id), append(h.got, e)
		}
	}))
	t.Cleanup(h.Close)
	return h
}

// events returns what the hook has received.
func (h *hook) events() []format.Event {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.got)
}

// find returns the only event of a type and phase, waiting for it.
func (h *hook) find(t *testing.T, of notify.Type, phase string) (found format.Event) {
	t.Helper()
	await.Until(t, func() error {
		h.mu.Lock()
		defer h.mu.Unlock()
		n := 0
		for _, e := range h.got {
			if e.Type == of && e.Data.Phase == phase {
				found = e
				n++
			}
		}
		if n > 1 {
			t.Fatalf("%d events %s %s", n, of, phase)
		}
		if n == 0 {
			return fmt.Errorf("no event %s %s among %+v", of, phase, h.got)
		}
		return nil
	})
	return found
}

// silentClient never fetches a change.
type silentClient struct{}

func (silentClient) Notify() {}

// TestClusterSendsEachNotificationOnce covers changes on several nodes, a stale client, unhealthy instances
// and a leader restart.
func TestClusterSendsEachNotificationOnce(t *testing.T) {
	t.Parallel()
	ctx, h := t.Context(), newHook(t)
	c := Cluster(t, 3, NotifyInterval(200*time.Millisecond), OnOwnHost())
	led := c.Leader()
	one, other := c.Nodes[(led+1)%3], c.Nodes[(led+2)%3]
	// Unhealthy instances are selected later, once all exist. Otherwise, they could be reported in several messages.
	events := slices.DeleteFunc(slices.Clone(notify.Types), func(of notify.Type) bool { return of == notify.InstanceUnhealthy })
	target := notify.Target{Name: "ops", Kind: notify.Webhook, Events: events, StaleMs: 1000, Language: "en"}
	if _, err := one.Notify().Save(ctx, journal.Actor{User: "ann"}, target, notify.Secrets{URL: h.URL}, true); err != nil {
		t.Fatal(err)
	}

	key := config.Key{Namespace: "prod", Group: "g", DataID: "a"}
	stale := other.Delivery().Open(delivery.Client{ID: "c1", Transport: delivery.GRPC, IP: "127.0.0.5", App: "shop"}, silentClient{})
	if _, err := stale.Listen([]delivery.Watch{{Key: key}}); err != nil {
		t.Fatal(err)
	}
	if _, err := one.Configs().Publish(ctx, journal.Actor{User: "ann"}, config.PublishRequest{Key: key, Content: []byte("secret content"), Note: config.Note{Comment: "why"}}); err != nil {
		t.Fatal(err)
	}
	if err := publish(other, "not-production", "x"); err != nil {
		t.Fatal(err)
	}
	changed := h.find(t, notify.ConfigChanged, "")
	if x := changed.Data.Items[0]; changed.Data.Total != 1 || x.DataID != "a" || x.User != "ann" || x.Comment != "why" || x.Action != notify.ActionPublished || !x.Production {
		t.Errorf("change %+v", changed)
	}
	if e := h.find(t, notify.ClientStale, notify.Started); e.Data.Total != 1 || e.Data.Items[0].App != "shop" || e.Data.Items[0].DataID != "a" {
		t.Errorf("stale client %+v", e)
	}

	service := naming.Key{Namespace: "public", Group: "g", Name: "orders"}
	if err := one.Naming().Commands.CreateService(ctx, naming.Actor{}, naming.Service{Key: service}); err != nil {
		t.Fatal(err)
	}
	if err := one.Naming().Commands.SetCluster(ctx, naming.Actor{}, naming.Cluster{Key: service, Checker: naming.Checker{Type: naming.CheckNone}}); err != nil {
		t.Fatal(err)
	}
	for i := range 20 {
		of := naming.Instance{IP: "127.0.0.7", Port: 9000 + i, Weight: 1, Enabled: true}
		if err := one.Naming().RegisterPersistent(ctx, naming.Actor{}, service, of); err != nil {
			t.Fatal(err)
		}
		if err := one.Naming().Commands.SetHealth(ctx, naming.Actor{}, service, naming.InstanceID{IP: of.IP, Port: of.Port, Cluster: "DEFAULT"}, false); err != nil {
			t.Fatal(err)
		}
	}
	target.Events = notify.Types
	if _, err := one.Notify().Save(ctx, journal.Actor{User: "ann"}, target, notify.Secrets{URL: h.URL}, false); err != nil {
		t.Fatal(err)
	}
	if e := h.find(t, notify.InstanceUnhealthy, notify.Started); e.Data.Total != 20 || e.Data.Items[0].Service != "orders" {
		t.Errorf("unhealthy instances %+v", e)
	}

	// Stop the leader. The new leader reports that, but doesn't repeat earlier notifications.
	address := c.Nodes[led].Members().Self().Addr()
	if err := c.Nodes[led].Stop(); err != nil {
		t.Fatal(err)
	}
	if e := h.find(t, notify.NodeDown, notify.Started); e.Data.Total != 1 || e.Data.Items[0].Node != address {
		t.Errorf("node down %+v, want %s", e, address)
	}
	stale.Close()
	h.find(t, notify.ClientStale, notify.Ended)
	c.Restart(led)
	c.List()
	c.WaitReady()
	h.find(t, notify.NodeDown, notify.Ended)
	await.Until(t, func() error { // all nodes have the same delivery log
		for i, s := range c.Nodes {
			if n, pending := len(s.Notify().Deliveries("ops")), s.Notify().Pending(); n != 6 || pending != 0 {
				received, _ := json.Marshal(h.events())
				return fmt.Errorf("node %d has %d deliveries, %d pending; received: %s", i, n, pending, received)
			}
		}
		return nil
	})
	if got := h.events(); len(got) != 6 {
		t.Errorf("%d messages: %+v", len(got), got)
	}
}

func TestCertificateExpiryAlertEndsOnRenewal(t *testing.T) {
	t.Parallel()
	h, files := newHook(t), securetest.Files(t, 5*24*time.Hour)
	s := Start(t, NotifyInterval(100*time.Millisecond), With(func(o *settings.Settings) { o.TLSCertFile, o.TLSKeyFile = files.Cert, files.Key }))
	target := notify.Target{Name: "ops", Kind: notify.Webhook, Events: []notify.Type{notify.CertificateExpiring}, Language: "en"}
	if _, err := s.Notify().Save(t.Context(), journal.Actor{User: "ann"}, target, notify.Secrets{URL: h.URL}, true); err != nil {
		t.Fatal(err)
	}
	h.find(t, notify.CertificateExpiring, notify.Started)
	files.Renew(t, 300*24*time.Hour)
	h.find(t, notify.CertificateExpiring, notify.Ended)
}

func TestInstanceHoldIsNotified(t *testing.T) {
	t.Parallel()
	h, s := newHook(t), Start(t, NotifyInterval(100*time.Millisecond))
	target := notify.Target{Name: "ops", Kind: notify.Webhook, Events: []notify.Type{notify.InstanceUnhealthy}, Language: "en"}
	if _, err := s.Notify().Save(t.Context(), journal.Actor{User: "ann"}, target, notify.Secrets{URL: h.URL}, true); err != nil {
		t.Fatal(err)
	}
	var c *naming.Session
	for n := range 10 {
		ip := fmt.Sprint("127.0.1.", n+1)
		c = s.Naming().Open(naming.Client{ID: ip}, nil)
		if err := c.Register(orders, naming.Instance{IP: ip, Healthy: true}); err != nil {
			t.Fatal(err)
		}
		c.SetSilent(true)
	}
	c.CloseSilent()
	h.find(t, notify.InstanceHeld, notify.Started)
	s.Naming().Hold.End()
	h.find(t, notify.InstanceHeld, notify.Ended)
}
