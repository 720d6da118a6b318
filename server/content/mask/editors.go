package mask

import (
	"bytes"
	"regexp"
)

// This file is for those who know more about an edit than its text shows. An editor gives placeholders a tag, so that it is certain
// where each one went, even between blocks that look the same. Tags last only while the text is in the editor.

// A tag is a zero and a check of the secret's key. So it is neither a position nor a Ref.
var tags = regexp.MustCompile(`\(\(hidden-0\d{8}\)\)`)

func (s *secret) tag() string { return placeholderOf("0" + check(8, s.key)) }

// tagged returns the secret whose tag a value has. It returns nil if there is none, as for a text from another configuration.
func (h *sheet) tagged(value []byte) *secret {
	tag := tags.Find(value)
	if tag == nil {
		return nil
	}
	if h.byTag == nil {
		h.byTag = make(map[string]*secret)
		for i := range h.secrets {
			if s := &h.secrets[i]; s.number == "" {
				h.byTag[s.tag()] = s
			}
		}
	}
	return h.byTag[string(tag)]
}

// byTag returns `was` if its tag may be in the place of s. Only a text that is still being edited can give it to a key that has its own
// secret: a tag names no version, so publishing such a text twice would undo the change.
func (x *resolver) byTag(s, was *secret) (*secret, error) {
	if was.byKey() == s.byKey() || x.now.mayBecome(was, s) {
		return was, nil
	}
	if x.isPartial && x.mayReplace(x.now, was, s) {
		return was, nil
	}
	return nil, errOtherKey
}

// trace finds the sources of the placeholders that have one.
func (r *Rules) trace(e Edit) *resolver {
	x := r.newResolver(e)
	x.isPartial = true
	x.align(x.edited, x.now)
	_ = x.findSources(x.marks()) // the publish reports refusals
	return x
}

// with returns the value of s with another placeholder.
func (s *secret) with(placeholder string) string {
	return placeholders.ReplaceAllLiteralString(string(s.raw), placeholder)
}

// Tag returns a text for an editor. A placeholder without a number gets a tag if a renamed key could be taken for it: another
// secret has the same name, or is in the same block.
func (r *Rules) Tag(e Edit) []byte {
	if !bytes.Contains(e.Text, []byte(Placeholder)) {
		return e.Text
	}
	x := r.trace(e)
	inBlock := make(map[*block]int)
	for i := range x.now.secrets {
		inBlock[x.now.secrets[i].block]++
	}
	return x.edited.print(func(_ int, s *secret) string {
		was := x.sources[s]
		if was == nil || was.number != "" || was.commented || !isAlone(s.raw, []byte(Placeholder)) {
			return string(s.raw)
		}
		if was.hasNamesake || inBlock[was.block] > 1 {
			return s.with(was.tag())
		}
		return string(s.raw)
	})
}

// HasTags is a quick check of whether Untag has anything to do.
func HasTags(text []byte) bool { return Has(text) && tags.Match(text) }

// Untag returns an editor's text without tags. e.Now is the version that the editor started from. A placeholder gets a Ref if it
// would otherwise stand for another secret than its tag does.
func (r *Rules) Untag(e Edit) []byte {
	if !HasTags(e.Text) {
		return e.Text
	}
	withoutTags := func(text []byte) []byte { return tags.ReplaceAllLiteral(text, []byte(Placeholder)) }
	x := r.trace(e)
	e.Text = withoutTags(e.Text)
	plain := r.trace(e)
	startOf := func(x *resolver, i int) int {
		if i >= len(x.edited.secrets) || x.sources[&x.edited.secrets[i]] == nil {
			return -1
		}
		return x.sources[&x.edited.secrets[i]].from
	}
	return withoutTags(x.edited.print(func(i int, s *secret) string {
		if was := x.now.tagged(s.raw); was != nil && startOf(x, i) != startOf(plain, i) {
			return s.with(placeholderOf(x.now.ref(was)))
		}
		return string(s.raw)
	}))
}

// Pin gives a Ref to each placeholder that would otherwise follow the values of its block to another key. It is for an edit of the
// current version that is known to rename nothing, such as setting keys.
func (r *Rules) Pin(e Edit) []byte {
	if !Has(e.Text) {
		return e.Text
	}
	x := r.newResolver(e)
	x.align(x.edited, x.now)
	return x.edited.print(func(_ int, s *secret) string {
		if isAlone(s.raw, []byte(Placeholder)) {
			if own, err := x.source(s); err == nil && len(x.claimsOn(s, own)) > 0 {
				return s.with(placeholderOf(x.now.ref(own)))
			}
		}
		return string(s.raw)
	})
}

// MarkReplaced returns the text of an edit for a comparison with the current version. It has ((hidden-changed)) for each placeholder
// that gives its key the secret of another key instead of its own. The result doesn't depend on the secrets.
func (r *Rules) MarkReplaced(e Edit) []byte {
	if !Has(e.Text) {
		return e.Text
	}
	x := r.trace(e)
	return x.edited.print(func(_ int, s *secret) string {
		switch was := x.sources[s]; {
		case was == nil:
		case !s.commented && x.now.hasOther(was, s):
			return s.with(placeholderOf("changed"))
		case x.now.label(was) == "":
			return s.with(Placeholder)
		}
		return string(s.raw)
	})
}

// hasOther reports whether the key or the named list item of s has a secret in this sheet, and `was` isn't that one.
func (h *sheet) hasOther(was, s *secret) bool {
	if was.byKey() != s.byKey() {
		return len(h.groups[s.byKey()]) > 0
	}
	return was.item != s.item && len(h.groups[s.byName()]) > 0
}
