package ops

import (
	"bytes"
	"context"
	"strings"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
)

// maskedSearchLimit is the number of results beyond the requested page after which a search stops if it must hide
// secrets. Hiding those of all matches would take too long.
const maskedSearchLimit = 10_000

// Found is a page of search results.
type Found struct {
	config.Page[Match]
	// More means that the search ended early, so that there may be more results than Total.
	More bool
}

// Match is a configuration that a search found.
type Match struct {
	Key  config.Key
	Item *Item
	Hits []search.Hit
}

// restrict limits a search to the configurations that the caller may view. q.Within must already be set.
func restrict(c Caller, q *search.Query) {
	access, ok := c.access(auth.View)
	q.Keep = c.configs(auth.View, q.Within)
	q.KeepGroup = nil
	q.KeepPrefixes = nil
	if !ok {
		return
	}
	q.KeepGroup = func(ns, group string) search.Kept {
		switch in := (auth.Resource{Namespace: ns, Group: group, Kind: auth.Configs}); {
		case access.May(auth.View, in):
			return search.KeptAll
		case access.MaySome(auth.View, in):
			return search.KeptSome
		}
		return search.KeptNone
	}
	q.KeepPrefixes = func(ns, group string) (prefixes []search.Prefix) {
		for _, text := range access.ReadablePrefixes(ns, group) {
			// If a permission matches this pattern as a literal name, it covers every name with this prefix.
			all := auth.Resource{Namespace: ns, Group: group, Kind: auth.Configs, Name: text + "*"}
			prefixes = append(prefixes, search.Prefix{Text: text, All: access.May(auth.View, all)})
		}
		return prefixes
	}
}

// Search finds configurations that the caller may view. It looks into secrets only for callers who may read them, and
// never with a console login.
func (o Configs) Search(ctx context.Context, c Caller, q search.Query, page, size int) (Found, error) {
	restrict(c, &q)
	console := c.from.Session != ""
	if console || !c.May(auth.Read, auth.Resource{Namespace: q.Within, Kind: auth.Configs}) {
		search.Mask(&q, func(k config.Key, it *config.Item) *config.Item {
			if !console && c.reads(k) {
				return it
			}
			return o.d.Configs.Secrets.HideItem(it)
		})
		if q.Enough == 0 && len(q.Terms.Words)+len(q.Not.Words)+len(q.Key)+len(q.Value) > 0 {
			q.Enough = maskedSearchLimit
		}
	}
	found, err := o.d.Search.Find(ctx, q, page, size)
	return Found{More: found.More, Page: mapPage(c, found.Page, func(c Caller, r search.Row) Match {
		it := o.d.Configs.Item(r.Key) // r.Item may be masked
		if it == nil {
			it = r.Item
		}
		m := Match{r.Key, o.itemOf(c, it), r.Hits}
		c.revealHits(&m)
		return m
	})}, err
}

// revealHits records a reveal if the caller gets a matching line that has a secret.
func (c Caller) revealHits(m *Match) {
	for _, h := range m.Hits {
		from := m.Item.Published()
		if g := m.Item.Gray(h.Gray); g != nil {
			from = &g.Config
		}
		if h.Line > 0 && from != nil && c.getsClear(from.Content) {
			line := strings.Trim(h.Text, "… ")
			c.revealPart(from.Content, "\n"+line, func(masked []byte) bool { return !bytes.Contains(masked, []byte(line)) })
		}
	}
}
