package palette

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/web/console/page"
)

// Limits on the searches that one text causes.
const (
	maxReadings = 4
	maxWords    = 5
)

// without returns the words that a text doesn't contain.
func without(words []string, text string) []string {
	return slices.DeleteFunc(slices.Clone(words), func(word string) bool { return contains(text, word) })
}

// place returns the text in which words can match a namespace or group.
func (v *view) place(namespace, group string) string {
	return namespace + " " + v.NamespaceName(namespace) + " " + group
}

// reading is one way to understand a search: some of its words name a namespace ("" for none), and these are the others.
type reading struct {
	namespace string
	words     []string
}

// readings returns the plain reading, followed by those with a namespace. The search index knows only their IDs.
func (v *view) readings(words []string) []reading {
	var list []reading
	for _, n := range v.FindNamespaces("") {
		rest := without(words, n.Name)
		if len(rest) == 0 && len(words) > 1 {
			rest = words[:1]
		}
		if len(rest) > 0 && len(rest) < len(words) {
			list = append(list, reading{n.ID, rest})
		}
	}
	slices.SortStableFunc(list, func(a, b reading) int {
		return cmp.Or(len(a.words)-len(b.words), v.distance(a.namespace)-v.distance(b.namespace))
	})
	return append([]reading{{"", words}}, list[:min(len(list), maxReadings)]...)
}

// named returns the configurations whose name, group and namespace match a text. Those that contain its words come before
// those with scattered letters, and then those in the current namespace come first.
func (v *view) named(ctx context.Context, text string) (keys []config.Key, _ error) {
	words := strings.Fields(text)
	for _, r := range v.readings(words) {
		found, err := v.Ops.Configs.Named(ctx, v.Caller(), strings.Join(r.words, " ")+" "+r.namespace, 4*maxEntries)
		if err != nil {
			return nil, err
		}
		for _, k := range found {
			if k.Namespace == cmp.Or(r.namespace, k.Namespace) && !slices.Contains(keys, k) {
				keys = append(keys, k)
			}
		}
	}
	slices.SortStableFunc(keys, func(a, b config.Key) int {
		return cmp.Or(len(v.unmatched(words, a))-len(v.unmatched(words, b)), v.distance(a.Namespace)-v.distance(b.Namespace))
	})
	return keys, nil
}

// unmatched returns the words that are not in the name, group or namespace of a configuration.
func (v *view) unmatched(words []string, k config.Key) []string {
	return without(words, k.DataID+" "+v.place(k.Namespace, k.Group))
}

// keysByWords returns the keys that contain those words that their configuration doesn't match.
func (v *view) keysByWords(ctx context.Context, words []string) (list []entry) {
	if len(words) > maxWords {
		return nil
	}
	for _, k := range v.candidates(ctx, words) {
		rest := v.unmatched(words, k)
		e := v.Published(k)
		if len(rest) == 0 || e == nil || e.Content.Size() > maxParsed {
			continue
		}
		for _, s := range e.Settings() {
			if len(without(rest, s.Key+" "+format.Canonical(s.Key))) == 0 {
				list = append(list, entry{Text: s.Key, Where: v.where(k.Namespace, k.DataID), Href: page.KeyURL(k, s.Key)})
			}
			if len(list) == maxEntries {
				return list
			}
		}
	}
	return list
}

// candidates returns the configurations in which keysByWords looks: those that a word names, and those that contain all
// words. It ignores timeouts, after which the palette still offers the search of contents.
func (v *view) candidates(ctx context.Context, words []string) (keys []config.Key) {
	for _, r := range v.readings(words) {
		within := cmp.Or(r.namespace, v.Namespace)
		for _, word := range r.words {
			named, _ := v.Ops.Configs.Named(ctx, v.Caller(), word+" "+within, maxEntries)
			keys = append(keys, named...)
		}
		q := search.Query{Terms: search.Terms{Words: r.words}, Within: r.namespace, Enough: 1, SkipHits: true}
		found, _ := v.Ops.Configs.Search(ctx, v.Caller(), q, 1, search.MaxMatches)
		for _, m := range found.Items {
			keys = append(keys, m.Key)
		}
	}
	slices.SortFunc(keys, func(a, b config.Key) int {
		byWords := len(v.unmatched(words, a)) - len(v.unmatched(words, b))
		return cmp.Or(byWords, v.distance(a.Namespace)-v.distance(b.Namespace), strings.Compare(a.String(), b.String()))
	})
	keys = slices.Compact(keys)
	return keys[:min(len(keys), 3*maxEntries)]
}
