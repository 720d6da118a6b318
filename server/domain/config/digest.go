package config

// An edit by SQL leaves no trace if no node has the replaced content in memory. So the nodes store a Digest of their memory in
// the database, and a starting node compares it with what it has loaded. Unlike a Sum, a Digest covers only what the history
// can take back, so it may be out of date, as after a crash.

import (
	"context"
	"slices"
	"strings"
)

// Unrecorded is a revision of an external database that stands for changes without history rows, of unknown configurations.
type Unrecorded struct{ Revision uint64 }

// Size implements journal.Change.
func (Unrecorded) Size() int { return 0 }

// Digest is a checksum of all configurations and canaries at a revision. It is stored, so its hashes must not change.
type Digest struct {
	Revision uint64
	// Contents covers names and contents. Attributes covers the rest of what an edit can change, except for authors and times.
	Contents, Attributes uint64
}

// Snapshot has all configurations at a revision.
type Snapshot struct {
	Revision uint64
	Items    []*Item
}

func (s Snapshot) each(f func(v variant, md5 string)) {
	for _, it := range s.Items {
		if e := it.Formal; e != nil {
			f(variant{key: e.Key}, e.MD5)
		}
		for _, g := range it.Grays {
			f(variant{g.Key, g.Name}, g.MD5)
		}
	}
}

// hash returns what a variant with these texts adds to a Digest.
func (v variant) hash(texts ...string) uint64 {
	h := fnv(offset64)
	h.text(v.key.Namespace).text(v.key.Group).text(v.key.DataID).text(v.gray)
	for _, text := range texts {
		h.text(text)
	}
	return h.finalize()
}

// Digest returns the checksum of s.
func (s Snapshot) Digest() Digest {
	d := Digest{Revision: s.Revision}
	s.each(func(v variant, md5 string) { d.Contents += v.hash(md5) })
	for _, it := range s.Items {
		if it.Formal != nil {
			d.Attributes += it.Formal.attributesHash()
		}
		for _, g := range it.Grays {
			d.Attributes += variant{g.Key, g.Name}.hash(g.AppName, g.Rule.Type, g.Rule.Expr)
		}
	}
	return d
}

// attributesHash doesn't depend on the order of tags, or on attributes that are empty.
func (e *Entry) attributesHash() (sum uint64) {
	v := variant{key: e.Key}
	for i := range AttributeFields {
		if f := &AttributeFields[i]; f.ID != FieldTags && e.Get(f.ID) != "" {
			sum += v.hash(f.Name, e.Get(f.ID))
		}
	}
	for i, tag := range e.Tags {
		if !slices.Contains(e.Tags[:i], tag) {
			sum += v.hash(tag)
		}
	}
	return sum
}

// FollowsFrom reports whether the history explains all differences between an earlier digest and s. It takes the later changes
// back, and compares the result. Attributes count only if there are no such changes, because Nacos doesn't record all of them.
func (s Snapshot) FollowsFrom(ctx context.Context, earlier Digest, history Queries) (bool, error) {
	if earlier.Revision > s.Revision {
		return false, nil
	}
	spans, err := spansBetween(ctx, history, earlier.Revision+1, s.Revision)
	if err != nil {
		return false, err
	}
	if len(spans) == 0 {
		now := s.Digest()
		return now.Contents == earlier.Contents && now.Attributes == earlier.Attributes, nil
	}
	var contents uint64
	current := make(map[variant]string, len(spans))
	s.each(func(v variant, md5 string) {
		if _, hasChanged := spans[v]; hasChanged {
			current[v] = md5
		} else {
			contents += v.hash(md5)
		}
	})
	for v, span := range spans {
		if !span.last.leaves(current[v]) {
			return false, nil
		}
		if span.first.op != OpInsert {
			contents += v.hash(span.first.md5)
		}
	}
	return contents == earlier.Contents, nil
}

// loggedChange is what a history row says about a content: the MD5 is the new one for an insert, and otherwise the replaced one.
type loggedChange struct{ op, md5 string }

// leaves reports whether the change can result in a content with this MD5, which is "" for none.
func (c loggedChange) leaves(md5 string) bool {
	switch c.op {
	case OpInsert:
		return md5 == c.md5
	case OpDelete:
		return md5 == ""
	}
	return md5 != ""
}

// span has the first and the last of some changes of a variant.
type span struct{ first, last loggedChange }

// spansBetween returns the spans of the changes with revisions from `first` to `last`.
func spansBetween(ctx context.Context, history Queries, first, last uint64) (map[variant]span, error) {
	spans := make(map[variant]span)
	for first <= last {
		rows, err := history.ChangesBetween(ctx, first, last, replayRows)
		if err != nil {
			return nil, err
		}
		for _, h := range rows {
			v, c := variant{h.Key, h.GrayName}, loggedChange{strings.TrimSpace(h.Op), h.MD5}
			s, isKnown := spans[v]
			if s.last = c; !isKnown {
				s.first = c
			}
			spans[v] = s
		}
		if len(rows) < replayRows {
			break
		}
		first = max(first+1, rows[len(rows)-1].Revision) // the page may end within a revision
	}
	return spans, nil
}
