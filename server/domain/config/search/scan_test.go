package search

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/domain/config"
)

// scanAll returns the keys that a search must find, by reading all names and contents.
func scanAll(h *fixture, q Query) (found []string) {
	in := func(k config.Key, it *config.Item, w *word) bool {
		names := k.DataID + "\x00" + k.Group
		if it.Formal != nil && it.Formal.Desc != nil {
			names += "\x00" + *it.Formal.Desc
		}
		return w.in(names) || w.inContents(k, it)
	}
	words, not := newWords(q.Terms.Words), newWords(q.Not.Words)
	h.Each(func(k config.Key, it *config.Item) bool {
		shown := q.shown(k, it)
		if shown != it {
			shown = withoutPlaceholders(shown)
		}
		for _, seen := range []*config.Item{it, shown} {
			for i := range words {
				if !in(k, seen, &words[i]) {
					return true
				}
			}
			if (q.Key != "" || q.Value != "") && !newPair(q.Key, q.Value).inContents(k, seen) {
				return true
			}
		}
		for i := range not {
			if in(k, shown, &not[i]) {
				return true
			}
		}
		if q.Keep(k) {
			found = append(found, k.String())
		}
		return true
	})
	slices.Sort(found)
	return found
}

// TestFindMatchesFullScan compares searches with reading everything, after random changes. The user may not read all
// configurations and doesn't see secrets. Signatures are missing, current or out of date.
func TestFindMatchesFullScan(t *testing.T) {
	service, _ := config.New(nil, config.Options{})
	texts := []string{
		"redis", "Redis-7", "is-42", "timeout", "TIME", "cache", "配置中心", "置中", "ЗАПРОС", "запрос", "прос", "Ärger", "ärGER", "ß", "\xff\xfe", "K", "k8s", "ıI", "Ⱥⱥ", "ǅungla",
		"spring.redis.host", "is.ho", "spring", "host", "list[0].a", "s3cr3t", "password", "((hidden", "hidden", "den-1", "den))\nx", ")", "ab", "b", "x: y", "of till",
	}
	word := rapid.OneOf(rapid.SampledFrom(texts), rapid.Custom(func(t *rapid.T) string {
		s := rapid.SampledFrom(texts).Draw(t, "of")
		from := rapid.IntRange(0, len(s)-1).Draw(t, "from")
		return s[from:rapid.IntRange(from+1, len(s)).Draw(t, "to")]
	}))
	content := rapid.Custom(func(t *rapid.T) string {
		var b strings.Builder
		for range rapid.IntRange(0, 6).Draw(t, "lines") {
			line := rapid.SampledFrom([]string{"%s: %s\n", "spring:\n  redis:\n    host: %s\n    list: [{a: %s}]\n", "password: %s%s\n", "  - password: %s\n  - token: %s\n", "# %s %s\n"}).Draw(t, "line")
			fmt.Fprintf(&b, line, word.Draw(t, "first"), word.Draw(t, "second"))
		}
		return b.String()
	})
	name := rapid.SampledFrom([]string{"a", "B", "redis", "запрос", "c-7"})
	rapid.Check(t, func(t *rapid.T) {
		h := newFixture()
		for range rapid.IntRange(1, 4).Draw(t, "rounds") {
			for range rapid.IntRange(0, 12).Draw(t, "changes") {
				k := config.Key{Namespace: name.Draw(t, "namespace"), Group: name.Draw(t, "group"), DataID: name.Draw(t, "dataId")}
				text := content.Draw(t, "content")
				switch rapid.IntRange(0, 9).Draw(t, "change") {
				case 0:
					if h.Get(k) != nil {
						h.remove(k)
					}
				case 1, 2:
					h.gray(config.Gray{Key: k, Name: "beta", Content: []byte(text), MD5: config.MD5([]byte(text))})
				default:
					e := entry(k.Namespace+"/"+k.Group+"/"+k.DataID, text)
					e.Type = rapid.SampledFrom([]string{"yaml", "properties", "json", "text", "xml"}).Draw(t, "type")
					if rapid.Bool().Draw(t, "described") {
						desc := word.Draw(t, "desc")
						e.Desc = &desc
					}
					if rapid.IntRange(0, 9).Draw(t, "secret") == 0 {
						e.Tags = []string{config.TagSecret}
					}
					h.put(e)
				}
			}
			if rapid.IntRange(0, 2).Draw(t, "refresh") > 0 {
				h.index.prefilter.refresh(t.Context())
			}
			for range 4 {
				hidden := name.Draw(t, "unreadable group")
				q := Query{
					Terms: Terms{Words: rapid.SliceOfN(word, 0, 2).Draw(t, "words")}, Not: Terms{Words: rapid.SliceOfN(word, 0, 1).Draw(t, "not")},
					Keep:  func(k config.Key) bool { return k.Group != hidden },
					shown: func(_ config.Key, it *config.Item) *config.Item { return service.Secrets.HideItem(it) },
					Order: Order(rapid.IntRange(0, int(orderCount)-1).Draw(t, "order")),
				}
				if rapid.IntRange(0, 3).Draw(t, "pair") == 0 {
					q.Key, q.Value = rapid.SampledFrom([]string{"", "host", "spring.redis", "password"}).Draw(t, "key"), word.Draw(t, "value")
				}
				if rapid.Bool().Draw(t, "reader") {
					q.shown = func(_ config.Key, it *config.Item) *config.Item { return it }
				}
				found, err := h.index.Find(t.Context(), q, 1, MaxSize)
				if err != nil {
					t.Fatal(err)
				}
				got := make([]string, len(found.Items))
				for i := range found.Items {
					got[i] = found.Items[i].Key.String()
				}
				plain, _ := New(Source{Get: h.Get, Each: h.Each}).Find(t.Context(), q, 1, MaxSize)
				if names(found) != names(plain) {
					t.Fatalf("order %d: %s with signatures, %s without", q.Order, names(found), names(plain))
				}
				slices.Sort(got)
				if want := scanAll(h, q); !slices.Equal(got, want) {
					t.Fatalf("%q without %q, key %q, value %q: found %v, want %v", q.Terms.Words, q.Not.Words, q.Key, q.Value, got, want)
				}
			}
		}
	})
}

// TestPlaceholdersDoNotLeakSecrets searches for parts of placeholders that also occur in a secret.
func TestPlaceholdersDoNotLeakSecrets(t *testing.T) {
	service, _ := config.New(nil, config.Options{})
	for _, secret := range []string{"hidden-1", "xyz"} {
		h := newFixture()
		e := entry("ns/g/a.yaml", "pins:\n  - password: "+secret+"\n  - password: abc\n")
		e.Type = "yaml"
		h.put(e)
		for text, want := range map[string]int{
			"pins": 1, "key:password": 1, "hidden": 0, "id": 0, "1": 0, "value:den": 0, "key:password value:1": 0, "-hidden": 1, "-1": 1,
		} {
			q, err := Parse(text, nowMs)
			if err != nil {
				t.Fatal(err)
			}
			q.shown = func(_ config.Key, it *config.Item) *config.Item { return service.Secrets.HideItem(it) }
			if r, err := h.index.Find(t.Context(), q, 1, 10); err != nil || r.Total != want {
				t.Errorf("the secret %s: %s finds %d, not %d: %v", secret, text, r.Total, want, err)
			}
		}
	}
}

func TestHitsAreOutsidePlaceholders(t *testing.T) {
	service, _ := config.New(nil, config.Options{})
	h := newFixture()
	e := entry("ns/g/a.yaml", "password: xyz\n# a hidden feature\n")
	e.Type = "yaml"
	h.put(e)
	q := Query{Terms: Terms{Words: []string{"hidden"}}, shown: func(_ config.Key, it *config.Item) *config.Item { return service.Secrets.HideItem(it) }}
	r, err := h.index.Find(t.Context(), q, 1, 10)
	if err != nil || len(r.Items) != 1 || len(r.Items[0].Hits) != 1 || r.Items[0].Hits[0].Line != 2 {
		t.Errorf("%+v, %v", r, err)
	}
}

// TestCommonWordsHideFewSecrets checks that only a limited number of configurations are masked to produce one page,
// because masking is slow.
func TestCommonWordsHideFewSecrets(t *testing.T) {
	h := sampleFixture(3000)
	hidden := new(atomic.Int64)
	q := Query{Enough: 10_000, shown: func(_ config.Key, it *config.Item) *config.Item { hidden.Add(1); return it }}
	for text, most := range map[string]int64{"service-00": 0, "-wrong": 0, "datasource": 1000} {
		var err error
		if q.Terms, q.Not = (Terms{Words: []string{text}}), (Terms{}); text[0] == '-' {
			q.Terms, q.Not = Terms{}, Terms{Words: []string{text[1:]}}
		}
		hidden.Store(0)
		found, err := h.index.Find(t.Context(), q, 1, 100)
		if got := hidden.Load(); err != nil || len(found.Items) != 100 || got > most {
			t.Errorf("%s: %d results on the page, %d contents hidden, at most %d expected; error %v", text, len(found.Items), got, most, err)
		}
	}
}

// TestEndingEarlyFindsTheNextPage checks a search that could end exactly at the end of its page.
func TestEndingEarlyFindsTheNextPage(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	h := newFixture()
	for i := range 10 * scanSize {
		h.put(entry(fmt.Sprintf("ns/g/%04d", i), "word"))
	}
	q := Query{Terms: Terms{Words: []string{"word"}}, Enough: 1, shown: func(_ config.Key, it *config.Item) *config.Item { return it }}
	found, err := h.index.Find(t.Context(), q, 2, scanSize)
	if err != nil || !found.More || found.Total <= 2*scanSize {
		t.Errorf("%d results for two pages of %d, more: %t, error %v", found.Total, scanSize, found.More, err)
	}
}

// TestEndingEarlyDoesNotDependOnSecrets searches for a word that every second configuration shows, and that the others
// may have in a secret.
func TestEndingEarlyDoesNotDependOnSecrets(t *testing.T) {
	for _, secret := range []string{"word", "else"} {
		h := newFixture()
		for i := range 10 * scanSize {
			h.put(entry(fmt.Sprintf("ns/g/%04d", i), []string{"word", "token=" + secret}[i%2]))
		}
		hide := func(_ config.Key, it *config.Item) *config.Item {
			if string(it.Formal.Content) == "word" {
				return it
			}
			return &config.Item{Formal: &config.Entry{Content: []byte("((hidden))")}}
		}
		for descending, first := range map[bool]string{false: "0000", true: "0638"} {
			q := Query{Terms: Terms{Words: []string{"word"}}, Enough: 100*(1+shownCost) - 10, Descending: descending, shown: hide}
			if found, err := h.index.Find(t.Context(), q, 1, 10); err != nil || !found.More || found.Total != 100 || found.Items[0].Key.DataID != first {
				t.Errorf("secret %s, descending %t: %+v, %v", secret, descending, found, err)
			}
		}
	}
}
