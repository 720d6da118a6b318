package search

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
)

// TestFindReadsLikeApplications searches with and without signatures, and with and without hiding secrets.
func TestFindReadsLikeApplications(t *testing.T) {
	h := newFixture()
	for name, content := range map[string]string{
		"camel.yml":          "orders:\n  pool:\n    maxSize: 20 # small\ncreate-stock: 1\n",
		"merged.yml":         "password: abc\nbase: &base\n  max-size: 20\norders:\n  pool:\n    <<: *base\n",
		"overridden.yml":     "base: &base {max-size: 20}\norders.pool:\n  <<: *base\n  max-size: 30\n",
		"untyped":            "a=1\n#---\norders.pool.max_size=20\n",
		"inline.toml":        "[orders]\npool = {max_size = 20}\n",
		"commented":          "// a 5\" disk\n{\"disk\": { /* \"old\": { */ \"inches\": 5// why\n}}",
		"other.yml":          "stock:\n  pool:\n    max-size: 20\n",
		"notes.txt":          "orders.pool.maxSize=20\n",
		"escaped.properties": "title=\\u914d\\u7f6e\nurl=jdbc\\:mysql\\://\\\n  db\n",
		"escaped.json":       `{"title": "\u914d\u7f6e"}`,
		"escaped.yml":        "title: \"\\u914d\\u7f6e\"\nsql: 'it''s'\n",
	} {
		h.put(entry("ns/g/"+name, content))
	}
	service, _ := config.New(nil, config.Options{})
	for round := range 4 {
		if round == 2 {
			h.index.prefilter.refresh(t.Context())
		}
		for text, want := range map[string]string{
			"key:orders.pool.max-size":         "camel.yml inline.toml merged.yml overridden.yml untyped",
			"key:orders.pool.maxSize value:20": "camel.yml inline.toml merged.yml untyped",
			"orders.pool.max_size":             "camel.yml inline.toml merged.yml overridden.yml untyped",
			"key:title value:配置":               "escaped.json escaped.properties escaped.yml",
			"配置":                               "escaped.json escaped.properties escaped.yml",
			"title -配置":                        "",
			"value:jdbc:mysql://db":            "escaped.properties",
			"value:it's":                       "escaped.yml",
			"value:small":                      "",
			"key:disk.inches value:5":          "commented",
			"key:disk.old":                     "",
			"key:test":                         "",
		} {
			q, err := Parse(text, nowMs)
			if err != nil {
				t.Fatal(err)
			}
			if round%2 == 1 {
				q.shown = func(_ config.Key, it *config.Item) *config.Item { return service.Secrets.HideItem(it) }
			}
			r, err := h.index.Find(t.Context(), q, 1, 10)
			if got := strings.ReplaceAll(names(r), "ns/g/", ""); err != nil || got != want {
				t.Errorf("round %d: %s finds %q, want %q; error %v", round, text, got, want, err)
			}
		}
	}
	if r := find(t, h, "merged key:pool.maxSize"); len(r.Items) != 1 || r.Items[0].Hits[1].Line != 3 || r.Items[0].Hits[1].Path != "orders.pool.max-size" {
		t.Errorf("the merged key has the hits %+v", r.Items)
	}
}
