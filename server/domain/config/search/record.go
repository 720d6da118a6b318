package search

import (
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
)

// Record is something other than a stored configuration that a Query can select, such as a change. It must have no
// secrets, and no placeholders of secrets.
type Record struct {
	Namespace, Group, By string
	AtMs                 int64
	// Attributes are those of the record's configuration.
	Attributes config.Attributes
	// Texts and Settings are what words match. Key and Value match only Settings.
	Texts    []string
	Settings []Setting
	// DataIDs are what patterns match.
	DataIDs []string
}

// Setting is a key with a value.
type Setting struct{ Key, Value string }

// RecordMatcher compares records with a query, in the way that a search compares configurations.
type RecordMatcher struct{ m *matcher }

// NewRecordMatcher prepares a query. It ignores Listener.
func NewRecordMatcher(q Query) RecordMatcher { return RecordMatcher{newMatcher(q)} }

// Verdict says whether a record matches, and whether further texts or settings could change that.
type Verdict struct{ matches, open bool }

// Matches reports whether the record matches as it is.
func (v Verdict) Matches() bool { return v.matches }

// IsOpen reports whether it is worth adding what is slow to read, and asking again.
func (v Verdict) IsOpen() bool { return v.open }

// Match compares a record with the query.
func (x RecordMatcher) Match(r *Record) Verdict {
	m := x.m
	inNamespace := oneOf(m.q.Terms.Namespaces, r.Namespace) && !same(m.q.Not.Namespaces, r.Namespace)
	asItem := config.Item{Formal: &config.Entry{Attributes: r.Attributes, SrcUser: r.By, ModifiedMs: r.AtMs}}
	if !inNamespace || !m.groups.fit(r.Group) || !m.fitAttributes(&asItem) || slices.ContainsFunc(m.not, r.has) {
		return Verdict{}
	}
	matches := r.hasAll(m)
	return Verdict{matches: matches, open: !matches || len(m.not) > 0}
}

func (r *Record) has(w word) bool {
	if w.pattern != nil && slices.ContainsFunc(r.DataIDs, func(id string) bool { return w.pattern.matches([]byte(id)) }) {
		return true
	}
	return slices.ContainsFunc(r.Texts, w.in) || slices.ContainsFunc(r.Settings, func(s Setting) bool {
		return w.in(s.Key) || w.in(s.Value) || w.path != nil && w.path.inPath([]byte(s.Key))
	})
}

// hasAll reports whether the record has all words, and the key with the value.
func (r *Record) hasAll(m *matcher) bool {
	if slices.ContainsFunc(m.words, func(w word) bool { return !r.has(w) }) {
		return false
	}
	p := m.pair
	return p == nil || slices.ContainsFunc(r.Settings, func(s Setting) bool { return p.fits([]byte(s.Key), []byte(s.Value)) })
}

// MatchesAll reports whether the text of a query had no conditions.
func (q *Query) MatchesAll() bool {
	restricted := len(q.Terms.Namespaces)+len(q.Not.Namespaces)+len(q.Terms.Groups)+len(q.Not.Groups) > 0
	return !restricted && newMatcher(*q).all
}
