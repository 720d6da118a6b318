// Package excerpt removes the keys that several versions of a content have in common, so that a comparison of these versions parses only
// the keys that differ. Most edits change a few lines, and finding these lines takes a fraction of the time of a parse.
//
// The package reads no values. It splits the lines of YAML or properties into entries, and returns no excerpts if it is in doubt.
package excerpt

import (
	"cmp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

// Contents above these limits get no excerpts, because they may be too large for format.ReadFields although their excerpts aren't.
const (
	maxBytes      = 4 << 20
	maxSeparators = format.MostPairs / 2
)

// Of returns an excerpt of each text. All texts are valid, and a key of an excerpt has the value that it has in the text. A key that is
// left out is written alike in all texts, and no remaining key can be another spelling of it.
//
// isNeeded selects keys that stay as long as any of their siblings does. Of returns nil if it can't leave anything out, if a text is
// invalid or has several documents, or if the format is neither YAML nor properties.
func Of(t format.Type, texts [][]byte, isNeeded func(name string) bool) [][]byte {
	if !t.HasProfiles() {
		return nil
	}
	c := &cutter{syntax: syntax{t}, isNeeded: isNeeded, excerpts: make([][]byte, len(texts))}
	blocks := make([]block, len(texts))
	for i, content := range texts {
		text := string(content)
		if len(text) > maxBytes || max(strings.Count(text, ":"), strings.Count(text, "\n"))+strings.Count(text, ",") > maxSeparators {
			return nil
		}
		var ok bool
		if blocks[i], ok = c.splitContent(text); !ok {
			return nil
		}
	}
	if !c.cut(blocks, 0) || !c.hasOmitted {
		return nil
	}
	return c.excerpts
}

// Pair returns the excerpts of two contents of one format, or the contents themselves if they have none.
func Pair(a, b *format.Content) (_, _ *format.Content) {
	texts := Of(a.Type(), [][]byte{a.Text(), b.Text()}, func(string) bool { return false })
	if texts == nil {
		return a, b
	}
	return format.NewContent(a.Type(), texts[0]), format.NewContent(b.Type(), texts[1])
}

// cutter writes the excerpts of several texts.
type cutter struct {
	syntax
	isNeeded   func(name string) bool
	excerpts   [][]byte
	hasOmitted bool
}

// key has the entries with one name in the blocks that the texts have for one section.
type key struct {
	name    string
	entries []*entry // in the order of the texts
	last    int      // the index of the last text that has the key
	// isIsolated means that each text has the key once, and that no other key overlaps with it.
	isIsolated bool
	isRepeated bool
	isOmitted  bool
}

// cut appends to each excerpt the entries of its block that must stay. It returns false if a block may be invalid.
func (c *cutter) cut(blocks []block, depth int) bool {
	keys := keysOf(blocks)
	for _, k := range keys {
		if k.isRepeated && c.typ == format.YAML {
			return false
		}
		differs := slices.ContainsFunc(k.entries, func(e *entry) bool { return e.text != k.entries[0].text })
		k.isOmitted = k.isIsolated && !differs && !c.isNeeded(k.name)
	}
	keepOneIfEmpty(blocks, keys)
	for _, k := range keys {
		if !c.shorten(k, depth) {
			return false
		}
	}
	for i, b := range blocks {
		c.excerpts[i] = append(c.excerpts[i], b.comments...)
		for j := range b.entries {
			if e := &b.entries[j]; !e.key.isOmitted {
				c.excerpts[i] = append(c.excerpts[i], e.text...)
			}
		}
	}
	return true
}

// shorten checks that the entries of a key are valid. If the key is a section that stays, it replaces their texts with excerpts.
func (c *cutter) shorten(k *key, depth int) bool {
	if k.isOmitted {
		c.hasOmitted = true
		return c.isValid(k.entries[0], depth)
	}
	if blocks := c.sections(k, depth); blocks != nil {
		inner := &cutter{syntax: c.syntax, isNeeded: c.isNeeded, excerpts: make([][]byte, len(blocks))}
		for i, e := range k.entries {
			inner.excerpts[i] = []byte(e.head())
		}
		if !inner.cut(blocks, depth+1) {
			return false
		}
		for i, e := range k.entries {
			e.text = string(inner.excerpts[i])
		}
		c.hasOmitted = c.hasOmitted || inner.hasOmitted
		return true
	}
	for i, e := range k.entries {
		isChecked := i > 0 && e.text == k.entries[i-1].text
		if !isChecked && !c.isValid(e, depth) {
			return false
		}
	}
	return true
}

// sections returns the blocks inside the entries of a key, or nil unless the key is an isolated section in all texts.
func (c *cutter) sections(k *key, depth int) []block {
	if !k.isIsolated || c.typ != format.YAML || depth >= maxDepth {
		return nil
	}
	var blocks []block
	for _, e := range k.entries {
		b, ok := e.section()
		if !ok {
			return nil
		}
		blocks = append(blocks, b)
	}
	return blocks
}

// keysOf groups the entries of the blocks by their names, and sets entry.key.
func keysOf(blocks []block) (keys []*key) {
	byName := make(map[string]*key, len(blocks[0].entries))
	for i, b := range blocks {
		for j := range b.entries {
			e := &b.entries[j]
			k := byName[e.name]
			if k == nil {
				k = &key{name: e.name, entries: make([]*entry, 0, len(blocks)), last: -1}
				byName[e.name] = k
				keys = append(keys, k)
			}
			k.isRepeated = k.isRepeated || k.last == i
			k.entries, k.last = append(k.entries, e), i
			e.key = k
		}
	}
	overlaps := overlapsOf(keys)
	for _, k := range keys {
		k.isIsolated = len(k.entries) == len(blocks) && !k.isRepeated
		for path := range pathsOf(k.name) {
			k.isIsolated = k.isIsolated && (len(overlaps) == 0 || !overlaps[format.Canonical(path)])
		}
	}
	return keys
}

// overlapsOf returns the canonical paths that several keys lay claim to. Such a path has two spellings, as zh-CN and zh_CN, or it is the
// name of one key and a part of another, as pool is for pool and pool.size, and hosts for hosts[0] and hosts[1].
func overlapsOf(keys []*key) map[string]bool {
	type use struct {
		spelling string
		isWhole  bool
	}
	uses := make(map[string]use, len(keys))
	overlaps := make(map[string]bool)
	for _, k := range keys {
		for path, isWhole := range pathsOf(k.name) {
			canonical := format.Canonical(path)
			first, isUsed := uses[canonical]
			switch {
			case !isUsed:
				uses[canonical] = use{path, isWhole}
			case first.spelling != path, first.isWhole, isWhole:
				overlaps[canonical] = true
			}
		}
	}
	return overlaps
}

// pathsOf yields a, a.b and a.b.c for the name a.b.c[0].d. isWhole is set for the last of them.
func pathsOf(name string) func(yield func(path string, isWhole bool) bool) {
	return func(yield func(string, bool) bool) {
		name, _, _ := strings.Cut(name, "[")
		for i := range len(name) {
			if name[i] == '.' && !yield(name[:i], false) {
				return
			}
		}
		yield(name, true)
	}
}

// keepOneIfEmpty keeps the shortest of the omitted keys if a block would have no entry left, which would turn its section into a value.
func keepOneIfEmpty(blocks []block, keys []*key) {
	isEmpty := func(b block) bool {
		return !slices.ContainsFunc(b.entries, func(e entry) bool { return !e.key.isOmitted })
	}
	if !slices.ContainsFunc(blocks, isEmpty) {
		return
	}
	omitted := slices.DeleteFunc(slices.Clone(keys), func(k *key) bool { return !k.isOmitted })
	slices.MinFunc(omitted, func(a, b *key) int { return cmp.Compare(len(a.entries[0].text), len(b.entries[0].text)) }).isOmitted = false
}
