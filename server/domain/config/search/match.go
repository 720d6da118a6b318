package search

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config"
)

// matcher is a prepared query.
type matcher struct {
	q          Query
	all        bool // only namespaces and groups restrict the search
	attributes bool // attributes, authors or times restrict the search
	words, not []word
	groups     parts
	by         parts
	texts      []attributeParts
	pair       *pair
}

// attributeParts are conditions on one attribute.
type attributeParts struct {
	field config.Fields
	parts
}

// parts are conditions on a text. The text must contain a needle from the list "any", unless that list is
// empty. It must not contain a needle from the list "none".
type parts struct{ any, none []*needle }

func newParts(any, none []string) parts { return parts{needles(any), needles(none)} }

func needles(texts []string) []*needle {
	var out []*needle
	for _, t := range texts {
		out = append(out, newNeedle(t))
	}
	return out
}

func (p parts) fit(s string) bool {
	within := func(n *needle) bool { return n.in(s) }
	return (len(p.any) == 0 || slices.ContainsFunc(p.any, within)) && !slices.ContainsFunc(p.none, within)
}

// word is a search word, which may also be the path of a key.
type word struct {
	*needle
	path       *keyName // nil if the word can't be a path
	escapable  bool     // it has characters that contents write as escapes
	pattern    pattern  // nil if the word is only text
	onlyDataID bool     // only the pattern counts
}

// pair is a key and a value to search for. One of them may be nil.
type pair struct {
	key   *keyName
	value *needle
	// isKeyPartial is Query.IsKeyPartial.
	isKeyPartial bool
}

// fits reports whether a key with its value is one that is searched for.
func (p *pair) fits(path, value []byte) bool {
	switch {
	case p.value != nil && p.value.index(value) < 0:
		return false
	case p.key == nil:
		return true
	case p.isKeyPartial:
		return p.key.inPath(path)
	}
	return p.key.isPartOf(path)
}

func newMatcher(q Query) *matcher {
	m := &matcher{q: q, words: q.wordsOf(&q.Terms), not: q.wordsOf(&q.Not)}
	m.groups = newParts(q.Terms.Groups, q.Not.Groups)
	for _, f := range config.AttributeFields {
		if any, none := q.Terms.Attributes[f.ID], q.Not.Attributes[f.ID]; len(any)+len(none) > 0 {
			m.texts = append(m.texts, attributeParts{f.ID, newParts(any, none)})
		}
	}
	m.by = newParts(q.Terms.By, q.Not.By)
	if q.Key != "" || q.Value != "" {
		m.pair = newPair(q.Key, q.Value)
		m.pair.isKeyPartial = q.IsKeyPartial
	}
	for _, t := range []Terms{q.Terms, q.Not} {
		if len(t.Types)+len(t.Tags)+len(t.Attributes)+len(t.By) > 0 {
			m.attributes = true
		}
	}
	m.attributes = m.attributes || q.Only != nil || q.ChangedAfterMs != 0 || q.ChangedBeforeMs != 0
	asksForClients := q.Listener != "" || q.AsksForReads()
	m.all = !m.attributes && len(m.words)+len(m.not) == 0 && m.pair == nil && !asksForClients
	return m
}

func (q *Query) wordsOf(t *Terms) []word {
	words := newWords(t.Words)
	for i, text := range t.Words {
		if slices.Contains(t.Patterns, text) {
			words[i].pattern, words[i].onlyDataID = newPattern(text), q.PatternsOnly
		}
	}
	return words
}

func newWords(texts []string) []word {
	var out []word
	for _, t := range texts {
		w := word{needle: newNeedle(t), escapable: strings.ContainsFunc(t, func(r rune) bool {
			return r > '~' || strings.ContainsRune(` "'\/:=#!<>&`, r)
		})}
		if strings.ContainsAny(t, ".[") {
			w.path = newKeyName(t)
		}
		out = append(out, w)
	}
	return out
}

func newPair(key, value string) *pair {
	p := &pair{}
	if key != "" {
		p.key = newKeyName(key)
	}
	if value != "" {
		p.value = newNeedle(value)
	}
	return p
}

// scratch belongs to one goroutine.
type scratch struct {
	names []byte // buffer for searching a configuration's names all at once
	cost  int    // of the last match; see shownCost
}

// fitsByName reports whether the names alone satisfy the query. This avoids looking up the configuration, which
// causes CPU cache misses that cost more than searching short content.
func (m *matcher) fitsByName(names []byte) bool {
	if m.attributes || len(m.not) > 0 || m.pair != nil {
		return false
	}
	for i := range m.words {
		if !m.words[i].inNames(names) {
			return false
		}
	}
	return true
}

// fits reports whether the configuration k, which existed when the search began, matches the query.
func (m *matcher) fits(k config.Key, source *Source, s *scratch) bool {
	if !m.groups.fit(k.Group) || !m.fitListeners(k) {
		return false
	}
	if m.q.Only != nil && k != *m.q.Only {
		return false
	}
	names := append(append(append(s.names[:0], k.DataID...), 0), k.Group...)
	s.names = names
	if m.fitsByName(names) {
		return true
	}
	it := source.Get(k)
	if it == nil || m.attributes && !m.fitAttributes(it) {
		return false
	}
	if len(m.words)+len(m.not) == 0 && m.pair == nil {
		return true
	}
	if it.Formal != nil && it.Formal.Desc != nil {
		names = append(append(names, 0), *it.Formal.Desc...)
		s.names = names
	}
	// Hiding secrets is slow, so search the unmasked content first.
	check := m.q.shown != nil && m.pair != nil
	for i := range m.words {
		if w := &m.words[i]; !w.inNames(names) {
			if !w.inContents(k, it) {
				return false
			}
			check = check || m.q.shown != nil
		}
	}
	for i := range m.not {
		w := &m.not[i]
		if w.inNames(names) {
			return false
		}
		if m.q.shown != nil {
			check = check || w.mayBeShown(k, it)
		} else if w.inContents(k, it) {
			return false
		}
	}
	if m.pair != nil && !m.pair.inContents(k, it) {
		return false
	}
	if check || m.q.shown != nil && len(m.not) > 0 { // for excluded words, `check` depends on the secrets
		s.cost += shownCost
	}
	return !check || m.fitsShown(k, m.show(k, it), names)
}

// show returns the configuration as the user may see it, without the placeholders of secrets.
func (m *matcher) show(k config.Key, it *config.Item) *config.Item {
	seen := m.q.shown(k, it)
	if seen == it {
		return it
	}
	return withoutPlaceholders(seen)
}

// withoutPlaceholders returns a copy of an item in which searches can't match placeholders. Otherwise, searching
// for a substring of "hidden" would reveal whether a secret contains that substring, because a result must match
// both the masked and the original content.
func withoutPlaceholders(it *config.Item) *config.Item {
	out := &config.Item{Grays: make([]*config.Gray, len(it.Grays))}
	if it.Formal != nil {
		own := *it.Formal
		own.Content = mask.Blank(own.Content)
		out.Formal = &own
	}
	for i, g := range it.Grays {
		own := *g
		own.Content = mask.Blank(own.Content)
		out.Grays[i] = &own
	}
	return out
}

// fitsShown reports whether the configuration as the user may see it matches the words and the pair.
func (m *matcher) fitsShown(k config.Key, it *config.Item, names []byte) bool {
	for i := range m.words {
		if w := &m.words[i]; !w.inNames(names) && !w.inContents(k, it) {
			return false
		}
	}
	for i := range m.not {
		if m.not[i].inContents(k, it) {
			return false
		}
	}
	return m.pair == nil || m.pair.inContents(k, it)
}

// mayBeShown reports whether the word can occur in the contents after their secrets were hidden.
func (w *word) mayBeShown(k config.Key, it *config.Item) bool {
	if w.onlyDataID {
		return false
	}
	return w.inText(it) || (w.path != nil || w.escapable) && contents(k, it, func(_ string, t syntax, content []byte) bool {
		return w.path != nil && w.path.mayBeIn(content) || w.findDecoded(t, content).found
	})
}

func (m *matcher) fitListeners(k config.Key) bool {
	if m.q.AsksForReads() && (m.q.FitsReads == nil || !m.q.FitsReads(k)) {
		return false
	}
	return m.q.Listener == "" || m.q.HasListener(k) == (m.q.Listener != ListenerNone)
}

func (m *matcher) fitAttributes(it *config.Item) bool {
	none := config.Entry{}
	e := it.Formal
	if e == nil {
		e = &none
	}
	anyTag := func(list []string) bool {
		return slices.ContainsFunc(e.Tags, func(t string) bool { return same(list, strings.TrimSpace(t)) })
	}
	t, not := &m.q.Terms, &m.q.Not
	at := changedMs(it)
	return oneOf(t.Types, e.Type) && !same(not.Types, e.Type) &&
		(len(t.Tags) == 0 || anyTag(t.Tags)) && !anyTag(not.Tags) &&
		!slices.ContainsFunc(m.texts, func(p attributeParts) bool { return !p.fit(e.Get(p.field)) }) && m.by.fit(changedBy(it)) &&
		(m.q.ChangedAfterMs == 0 || at >= m.q.ChangedAfterMs) &&
		(m.q.ChangedBeforeMs == 0 || at < m.q.ChangedBeforeMs)
}

// changedMs returns the time of the last change of the item, including its canaries.
func changedMs(it *config.Item) (ms int64) {
	if it.Formal != nil {
		ms = it.Formal.ModifiedMs
	}
	for _, g := range it.Grays {
		ms = max(ms, g.ModifiedMs)
	}
	return ms
}

// changedBy returns the author of the last change of the item, including its canaries.
func changedBy(it *config.Item) string {
	var user string
	var ms int64 = -1
	if it.Formal != nil {
		user, ms = it.Formal.SrcUser, it.Formal.ModifiedMs
	}
	for _, g := range it.Grays {
		if g.ModifiedMs > ms {
			user, ms = g.SrcUser, g.ModifiedMs
		}
	}
	return user
}

// contents calls f for the formal content and for the content of each canary, until f returns true. It reports
// whether f returned true.
func contents(k config.Key, it *config.Item, f func(gray string, t syntax, content []byte) bool) bool {
	t := plain
	if it.Formal != nil {
		t = syntaxOf(it.Formal.Type, k.DataID)
		if f("", t, it.Formal.Content) {
			return true
		}
	} else {
		t = syntaxOf("", k.DataID)
	}
	for _, g := range it.Grays {
		if f(g.Name, t, g.Content) {
			return true
		}
	}
	return false
}

// inText reports whether the word occurs in the contents as they are written.
func (w *word) inText(it *config.Item) bool {
	return it.Formal != nil && w.index(it.Formal.Content) >= 0 ||
		slices.ContainsFunc(it.Grays, func(g *config.Gray) bool { return w.index(g.Content) >= 0 })
}

func (w *word) inContents(k config.Key, it *config.Item) bool {
	if w.onlyDataID {
		return false
	}
	return w.inText(it) || (w.path != nil || w.escapable) && contents(k, it, func(_ string, t syntax, content []byte) bool {
		return w.findDecoded(t, content).found
	})
}

// place is the position of a match in a content.
type place struct {
	found  bool
	offset int
	path   string // of the matching key, "" if the text itself was found
}

// find returns the position of the word in a content, either as text or in a key or value.
func (w *word) find(t syntax, content []byte) place {
	if i := w.index(content); i >= 0 {
		return place{found: true, offset: i}
	}
	return w.findDecoded(t, content)
}

// findDecoded returns the position of the first key whose path contains the word, or that has it in escapes.
func (w *word) findDecoded(t syntax, content []byte) place {
	if t == plain {
		return place{}
	}
	escaped := w.escapable && hasEscapes(t, content)
	if !escaped && (w.path == nil || !w.path.mayBeIn(content)) {
		return place{}
	}
	return findKey(t, content, func(path, value []byte) bool {
		return w.path != nil && w.path.inPath(path) || escaped && (w.index(value) >= 0 || w.index(path) >= 0)
	})
}

func (p *pair) inContents(k config.Key, it *config.Item) bool {
	return contents(k, it, func(_ string, t syntax, content []byte) bool { return p.find(t, content).found })
}

// find returns the position of the first entry that fits.
func (p *pair) find(t syntax, content []byte) place {
	written := func() bool {
		return (p.value == nil || p.value.index(content) >= 0) && (p.key == nil || p.key.mayBeIn(content))
	}
	if t == plain || !written() && !hasEscapes(t, content) {
		return place{}
	}
	return findKey(t, content, p.fits)
}

// findKey returns the position of the first entry that matches.
func findKey(t syntax, content []byte, matches func(path, value []byte) bool) (at place) {
	walkAll(t, content, func(path, value []byte, start int) bool {
		if matches(path, value) {
			at = place{found: true, offset: start, path: string(path)}
		}
		return !at.found
	})
	return at
}
