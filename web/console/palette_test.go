package console_test

import (
	"encoding/json"
	"net/url"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// found returns the entries of the palette in the namespace dev, each as "kind: text (where)", and the first address.
func (b *browser) found(t *testing.T, text string) (entries []string, href string) {
	t.Helper()
	var got struct {
		Groups []struct {
			Kind    string
			Entries []struct{ Text, Where, Href string }
		}
	}
	if err := json.Unmarshal([]byte(b.get("/console/find?ns=dev&q="+url.QueryEscape(text)).is(200).body), &got); err != nil {
		t.Fatal(err)
	}
	for _, g := range got.Groups {
		for _, e := range g.Entries {
			entries = append(entries, g.Kind+": "+e.Text+" ("+e.Where+")")
		}
	}
	href, _, _ = strings.Cut(got.Groups[0].Entries[0].Href, "#")
	return entries, href
}

func TestPaletteUnderstandsVerbsTimesAndKeys(t *testing.T) {
	t.Parallel()
	s := teams(t)
	k := config.Key{Namespace: "dev", Group: "shop", DataID: "cart.yml"}
	s.publish("prod", "shop", "cart.yml", "pool:\n  max-size: 1\n  hidden: 1\n", "alice")
	s.publish("dev", "shop", "gone.yml", "a: 1\n", "alice")
	s.remove(config.Key{Namespace: "dev", Group: "shop", DataID: "gone.yml"})
	s.publish("dev", "shop", "cart.yml", "pool:\n  max-size: 20\n", "alice")
	s.publish("dev", "shop", "cart.yml", "pool:\n  max-size: 0\n", "alice")
	s.publishAs("", config.PublishRequest{
		Key: config.Key{Namespace: "dev", Group: "pay", DataID: "app.yml"}, Content: []byte("port: 9\n"),
		Gray: &config.GrayTarget{Name: "beta", Rule: canary.Rule{Type: canary.RuleBeta, Version: "1.0.0", Expr: "10.0.0.1", Priority: 1}},
	})
	s.connectListener(delivery.Client{ID: "c1", IP: "127.0.0.9", App: "basket"}).listen(k, "")
	provider := s.Naming().Open(naming.Client{ID: "c2", IP: "127.0.0.9", App: "basket"}, nil)
	if err := provider.Register(naming.Key{Namespace: "dev", Group: "shop", Name: "orders"}, naming.Instance{IP: "127.0.0.9", Port: 80, Weight: 1, Healthy: true, Enabled: true}); err != nil {
		t.Fatal(err)
	}
	reader := s.member(t, "reader", "dev:*:*", "r")
	for text, want := range map[string]string{
		"edit cart": "verbs: Edit cart.yml (shop · dev)", "Undo cart": "verbs: Undo change cart.yml (dev · pool.max-size 20 → 0", "撤销cart": "verbs: Undo change cart.yml (dev",
		"undo gone": "verbs: Undo change gone.yml (dev · Deleted", "roll back cart": "verbs: Undo change cart.yml (dev", "roll back dev": "verbs: Roll back dev (Whole namespace",
		"stop canary": "verbs: Stop canary app.yml (beta · dev)", "drain ord": "verbs: Drain orders", "drain 127.0.0.9": "verbs: Drain host 127.0.0.9 (1 instance)",
		"drain 127.0.0.9:80": "verbs: Drain orders (shop · dev)",
		"ord 0:05":           "activity: orders (Around ", "x 2020-01-02 03:04": "activity: x (Around 2020-01-02 03:04", "pool.maxSize": "keys: pool.max-size (cart.yml · dev)",
		"restore cart": "verbs: Restore cart.yml (dev / shop",
		"restore gone": "verbs: Restore gone.yml (dev / shop · Deleted",
		"hidden":       "keys: pool.hidden (cart.yml · prod)", "basket": "applications: basket (dev)", "undo zzz": "actions: Search for",
	} {
		entries, href := s.found(t, text)
		if !strings.HasPrefix(entries[0], want) {
			t.Errorf("%s finds %q, want %s first", text, entries, want)
		}
		s.get(href).is(200)
		if entries, _ = reader.found(t, text); strings.Contains(strings.Join(entries, " "), "verbs:") || strings.Contains(strings.Join(entries, " "), "prod") {
			t.Errorf("a reader of dev finds %q with %s", entries, text)
		}
	}
	if entries, _ := s.found(t, "127.0.0.9"); strings.Count(strings.Join(entries, " "), "clients:") != 1 {
		t.Errorf("one process is found as %q", entries)
	}
	s.get("/console/connect").is(200, "1 client connected")
}

func TestPaletteMatchesWordsAcrossNameNamespaceAndKey(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.post("/console/settings/namespaces", fields("id", "7f3a", "name", "Live Europe")).is(303)
	for _, ns := range []string{"dev", "7f3a"} {
		s.publish(ns, "g", "order.yml", "hikari:\n  maximum-pool-size: 1\n  idle: 1\n", "alice")
	}
	s.provide(naming.Key{Namespace: "7f3a", Group: "g", Name: "billing"}, "127.0.0.9", true)
	reader := s.member(t, "reader", "dev:*:*", "r")
	for text, want := range map[string]string{
		"order pool":        "keys: hikari.maximum-pool-size (order.yml · dev)",
		"pool size":         "keys: hikari.maximum-pool-size (order.yml · dev)",
		"POOL live order":   "keys: hikari.maximum-pool-size (order.yml · Live Europe)",
		"order live":        "configs: order.yml (g · Live Europe)",
		"live europe order": "configs: order.yml (g · Live Europe)",
		"edit order live":   "verbs: Edit order.yml (g · Live Europe)",
		"bill live":         "services: billing (g · Live Europe)",
		"order zzz":         "actions: Search for",
	} {
		if entries, _ := s.found(t, text); !strings.HasPrefix(entries[0], want) {
			t.Errorf("%s finds %q, want %s first", text, entries, want)
		}
		if entries, _ := reader.found(t, text); strings.Contains(strings.Join(entries, " "), "Europe") {
			t.Errorf("a reader of dev finds %q with %s", entries, text)
		}
	}
}
