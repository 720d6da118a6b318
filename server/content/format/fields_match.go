package format

import (
	"fmt"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
)

// This file finds the key of a content that corresponds to a key of another content, or to a key that a user typed. The same spelling
// always matches. Another spelling with the same relaxed name, which ignores case, dashes and underscores, matches only if no other key
// could be meant. The reason is that Spring binds max-size and maxSize to one property, but keeps zh-CN and zh_CN apart as the keys of a
// map.

// Match returns the field of fs that corresponds to a field of any content, or nil if there is none. It prefers the same spelling. Another
// spelling, such as maxSize for max-size, matches if each content spells the key in only one way. If the match is uncertain, Match returns
// an Invalid fault with CodeAmbiguousKey.
func (fs *Fields) Match(other *Field) (*Field, error) {
	fs = fs.Like(other.of)
	if fs.hasRepeatedItemFor(other) {
		return nil, fault.New(fault.Invalid, "%s is ambiguous: several items of its list have that name; edit the content instead",
			other.Key).WithCode(CodeAmbiguousKey)
	}
	if f := fs.bySpelling[other.spelled]; f != nil {
		return f, nil
	}
	if fs.hasMapFor(other) {
		return nil, fault.New(fault.Invalid, "%s is ambiguous: its numbers may be the indexes of a list, or the keys of a map; edit the content instead",
			other.Key).WithCode(CodeAmbiguousKey)
	}
	similar := fs.byName[other.relaxed]
	free := slices.IndexFunc(similar, func(f *Field) bool { return other.of.bySpelling[f.spelled] == nil })
	if free < 0 {
		return nil, nil
	}
	f := similar[free]
	isUnique := len(similar) == 1 && len(other.of.byName[other.relaxed]) <= 1
	if !isUnique || !isSpellingOf(f.Key, other.Key) || inOtherSection(f, other) {
		return nil, fault.New(fault.Invalid, "%s is ambiguous: it may be %s, or a key of its own; spell both alike, or edit the content",
			other.Key, f.Key).WithCode(CodeAmbiguousKey)
	}
	return f, nil
}

// match is like Match, but returns nil instead of an error for an ambiguous key.
func (fs *Fields) match(other *Field) *Field {
	f, _ := fs.Match(other)
	return f
}

// inOtherSection reports whether two similar keys, such as zh-CN.title and zh_CN.title, belong to different sections. They do if one of
// their contents has a section with each of the two spellings.
func inOtherSection(a, b *Field) bool {
	x, y := a.spelled, b.spelled
	for {
		i, j := strings.LastIndexByte(x, '.'), strings.LastIndexByte(y, '.')
		if i < 0 || j < 0 || x[:i] == y[:j] {
			return false
		}
		x, y = x[:i], y[:j]
		if a.of.sections().spelled[y] || b.of.sections().spelled[x] {
			return true
		}
	}
}

// Fills reports whether f, which may belong to another content, is an empty section, and fs has keys inside that section.
func (fs *Fields) Fills(f *Field) bool {
	if f.Kind != Object {
		return false
	}
	own := fs.sections()
	return own.spelled[f.spelled] || own.spellings[f.relaxed] == 1 && f.of.sections().spellings[f.relaxed] == 0
}

// sectionIndex lists the non-empty sections of a content.
type sectionIndex struct {
	spelled map[string]bool
	// spellings maps the normalized name of each section to the number of ways in which the content spells it, such as 2 for
	// zh-CN and zh_CN.
	spellings map[string]int
}

func (fs *Fields) sections() *sectionIndex {
	fs.sectionsOnce.Do(func() {
		s := sectionIndex{make(map[string]bool), make(map[string]int)}
		for _, f := range fs.All {
			s.addAround(f)
		}
		fs.knownSections = s
	})
	return &fs.knownSections
}

func (s sectionIndex) addAround(f *Field) {
	top := len(f.Profile) + 1
	for name := f.spelled; len(name) > top; {
		name = name[:max(top, strings.LastIndexAny(name, ".["))]
		if s.spelled[name] {
			return
		}
		s.spelled[name] = true
		if f.in.typ.HasProfiles() {
			s.spellings[name[:top]+Canonical(name[top:])]++
		}
	}
}

// sectionName returns the name of the section that consists of the first n parts of a field's key, such as a.b for a.b.c
// and n = 2. Like Field.relaxed, the name is normalized and starts with the profile.
func (f *Field) sectionName(n int) string { return f.Profile + "\x00" + f.in.nameOf(f.path[:n]) }

// distinctPath returns the path of a field for looking it up. If the field's content spells a name of the path in several ways, such as
// zh-CN and zh_CN, that name is marked to match only its exact spelling.
func (f *Field) distinctPath() keyPath {
	path := slices.Clone(f.path)
	for i, s := range path {
		name := f.sectionName(i + 1)
		path[i].exact = !s.inBrackets() && f.of.sections().spellings[name]+len(f.of.byName[name]) > 1
	}
	return path
}

// Aligned pairs the fields that two contents have for the same key.
type Aligned struct {
	// ID is unique among the keys of both contents. Like Field.ID, it consists of the profile and the normalized key. If
	// two separate keys have the same normalized form, such as zh-CN and zh_CN, their IDs also include the exact
	// spelling.
	ID string
	// A and B are the key's fields in the first and the second content. A field is nil if its content lacks the key.
	A, B *Field
	// Err is the error of Match if the key is ambiguous. In that case, only one of A and B is set.
	Err error
}

// Align pairs the keys of two contents. The keys of a come first, in their order, followed by the keys that only b has. An empty section is
// left out if the other content has keys inside that section.
func Align(a, b *Fields) []Aligned {
	a, b = a.Like(b), b.Like(a)
	all := make([]Aligned, 0, len(a.All))
	matched := make(map[*Field]bool, len(b.All))
	for _, f := range a.All {
		other, err := b.Match(f)
		matched[other] = true
		if other != nil || !b.Fills(f) {
			all = append(all, Aligned{A: f, B: other, Err: err})
		}
	}
	for _, f := range b.All {
		if !matched[f] && !a.Fills(f) {
			_, err := a.Match(f)
			all = append(all, Aligned{B: f, Err: err})
		}
	}
	spellings := make(map[string]int, len(all))
	for _, k := range all {
		spellings[k.field().relaxed]++
	}
	for i, k := range all {
		all[i].ID = k.field().idAmong(spellings[k.field().relaxed])
	}
	return all
}

func (k Aligned) field() *Field {
	if k.A != nil {
		return k.A
	}
	return k.B
}

// preferSpelling narrows the search results for a key that a user typed. If the user typed zh-CN, and a document has both zh-CN and zh_CN,
// the results under zh_CN are dropped. It returns an Invalid fault if the whole key was found only among the dropped results.
func (o *Outline) preferSpelling(k Key, path keyPath, found *lookup) error {
	if !o.typ.HasProfiles() {
		return nil
	}
	s := spellingSearch{Outline: o, typed: splitKey(path.String())}
	found.parents = slices.DeleteFunc(found.parents, func(h hit) bool { return s.isTwin(h.entry, h.key) })
	found.below = slices.DeleteFunc(found.below, func(e *entry) bool { return s.isTwin(e, e.path()) })
	found.exact = slices.DeleteFunc(found.exact, func(h hit) bool {
		isTwin := s.isTwin(h.entry, h.key)
		if isTwin {
			found.twin = h.entry
		}
		return isTwin
	})
	if found.twin == nil || len(found.exact) > 0 {
		return nil
	}
	return fault.New(fault.Invalid, "%s is ambiguous: it may be %s in line %d, or a new key; put a name in double quotes to choose its exact spelling",
		k.Path, found.twin.path(), o.line(found.twin.start)).WithCode(CodeAmbiguousKey)
}

// spellingSearch finds out which prefixes of a user's key each document has in exactly the spelling that the user typed.
type spellingSearch struct {
	*Outline
	typed keyPath
	known map[keyStart]bool
}

type keyStart struct {
	document *entry
	steps    int
}

// isTwin reports whether an entry spells a name differently than the user typed it, although the entry's document also has the typed
// spelling. For example, zh_CN is a twin if the user typed zh-CN and the document has both.
func (s *spellingSearch) isTwin(e *entry, key keyPath) bool {
	if len(key) == 0 {
		return false
	}
	written := splitKey(key.String())
	for i := range min(len(written), len(s.typed)) {
		if written[i].name != s.typed[i].name {
			return s.has(keyStart{e.document(), i + 1})
		}
	}
	return false
}

func (s *spellingSearch) has(start keyStart) bool {
	if has, ok := s.known[start]; ok {
		return has
	}
	path := slices.Clone(s.typed[:start.steps])
	for i := range path {
		path[i].exact = !path[i].inBrackets()
	}
	var found lookup
	s.search(hit{entry: start.document, rest: path}, &found)
	if s.known == nil {
		s.known = make(map[keyStart]bool)
	}
	s.known[start] = len(found.exact)+len(found.below) > 0
	return s.known[start]
}

// matchWarning returns a warning if the content spells a key differently than the user typed it, or has a second spelling besides the typed
// one.
func (o *Outline) matchWarning(k Key, found *lookup) string {
	if found.twin == nil {
		return o.spellingWarning(k, found.exact[0])
	}
	return fmt.Sprintf("%s in line %d is a key of its own, but Spring reads it as the same property unless both are keys of a map",
		found.twin.path(), o.line(found.twin.start))
}
