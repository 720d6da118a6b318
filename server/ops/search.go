package ops

import (
	"bytes"
	"context"
	"slices"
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
	// Count is set for search.Query.CountsMatches.
	Count search.Count
	// Unsearched is set by SearchText; see Configs.Unsearched.
	Unsearched []config.Key
}

// Match is a configuration that a search found.
type Match struct {
	Key  config.Key
	Item *Item
	Hits []search.Hit
	// Matches is the number of matches in the contents, of which Hits may lack some.
	Matches int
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

// confine limits a search to what the caller may view. It looks into secrets only for callers who may read them, and never with a
// console login.
func (o Configs) confine(c Caller, q *search.Query) {
	restrict(c, q)
	if c.from.Session == "" && c.May(auth.Read, auth.Resource{Namespace: q.Within, Kind: auth.Configs}) {
		return
	}
	search.Mask(q, func(k config.Key, it *config.Item) *config.Item {
		if c.searchesSecrets(k) {
			return it
		}
		return o.d.Configs.Secrets.HideItem(it)
	})
	if q.Enough == 0 && len(q.Terms.Words)+len(q.Not.Words)+len(q.Key)+len(q.Value) > 0 {
		q.Enough = maskedSearchLimit
	}
}

func (c Caller) searchesSecrets(k config.Key) bool { return c.from.Session == "" && c.reads(k) }

// Search finds configurations that the caller may view. It looks into secrets only for callers who may read them, and
// never with a console login.
func (o Configs) Search(ctx context.Context, c Caller, q search.Query, page, size int) (Found, error) {
	o.confine(c, &q)
	found, err := o.d.Search.Find(ctx, q, page, size)
	return Found{More: found.More, Count: found.Count, Page: mapPage(c, found.Page, func(c Caller, r search.Row) Match {
		m := Match{Key: r.Key, Item: o.itemOf(c, r.Item), Hits: r.Hits, Matches: r.Matches}
		c.revealHits(&m)
		return m
	})}, err
}

// Unsearched returns the configurations that a search covers, but whose whole contents it can't see: those with the tag secret, unless
// it looks into secrets, and those that a client has encrypted. It returns up to 1,000 of each kind.
func (o Configs) Unsearched(ctx context.Context, c Caller, q search.Query) (keys []config.Key, _ error) {
	if !q.SearchesContents() {
		return nil, nil
	}
	restrict(c, &q)
	if !q.PatternsOnly {
		q.Terms.Patterns = nil
	}
	q.Terms.Words, q.Key, q.Value = slices.Clone(q.Terms.Patterns), "", ""
	q.Not.Words, q.PatternsOnly = q.Not.Patterns, true
	tagged, encrypted := q, q
	tagged.Terms.Tags = []string{config.TagSecret}
	encrypted.Terms.Words = append(slices.Clone(q.Terms.Words), "cipher-*")
	encrypted.Terms.Patterns = encrypted.Terms.Words
	isWanted := func(tag string) bool {
		return slices.ContainsFunc(q.Terms.Tags, func(wanted string) bool { return strings.EqualFold(wanted, tag) })
	}
	for _, kind := range []search.Query{tagged, encrypted} {
		found, err := o.d.Search.FindAll(ctx, kind, maxSet)
		if err != nil {
			return nil, err
		}
		for _, row := range found.Items {
			e := row.Item.Formal
			if e == nil || len(q.Terms.Tags) > 0 && !slices.ContainsFunc(e.Tags, isWanted) {
				continue
			}
			isHidden := e.Opaque() || e.IsSecret() && !c.searchesSecrets(row.Key)
			if isHidden && !slices.Contains(keys, row.Key) {
				keys = append(keys, row.Key)
			}
		}
	}
	return keys, nil
}

// revealHits records a reveal if the caller gets a matching line that has a secret.
func (c Caller) revealHits(m *Match) {
	lines := make(map[string][]string) // by canary
	for _, h := range m.Hits {
		if h.Line > 0 {
			lines[h.Gray] = append(lines[h.Gray], strings.Trim(h.Text, "… "))
		}
	}
	for gray, shown := range lines {
		from := m.Item.Published()
		if g := m.Item.Gray(gray); g != nil {
			from = &g.Config
		}
		if from != nil && c.getsClear(from.Content) {
			c.revealPart(from.Content, "\n"+strings.Join(shown, "\n"), func(masked []byte) bool { return !hasLines(masked, shown) })
		}
	}
}

// hasLines reports whether a text contains all lines. It reads the text once if they are in order.
func hasLines(text []byte, lines []string) bool {
	rest := text
	for _, line := range lines {
		if i := bytes.Index(rest, []byte(line)); i >= 0 {
			rest = rest[i:]
		} else if !bytes.Contains(text, []byte(line)) {
			return false
		}
	}
	return true
}
