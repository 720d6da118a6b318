package format

import (
	"math/bits"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
)

// maxKey is the maximum length of a key in bytes.
const maxKey = 2000

// step is one part of a key: a name, or a text in brackets such as the index of a list item.
type step struct {
	name string
	// exact means that the name was in quotes. It then matches only one whole name with the same spelling.
	exact bool
}

func indexStep(i int) step { return step{name: element("", i)} }

func (s step) isExact() bool { return s.exact }

func (s step) inBrackets() bool { return !s.exact && strings.HasPrefix(s.name, "[") }

// index returns the index of a list item, or -1 if the step is a name.
func (s step) index() int {
	if !s.inBrackets() {
		return -1
	}
	i, err := strconv.ParseUint(strings.Trim(s.name, "[]"), 10, 31)
	if err != nil {
		return -1
	}
	return int(i)
}

func isIndex(s step) bool { return s.index() >= 0 }

// keyPath is a key such as servers[0].host.
type keyPath []step

func (p keyPath) String() string {
	size := 0
	for _, s := range p {
		size += len(s.name) + len(".")
	}
	var b strings.Builder
	b.Grow(size)
	for i, s := range p {
		if i > 0 && !s.inBrackets() {
			b.WriteByte('.')
		}
		b.WriteString(s.name)
	}
	return b.String()
}

// digest has one byte for each of the first eight parts of a key, the same for all spellings. It spares lookups the
// comparison of most names.
type digest uint64

func (p keyPath) digest() (d digest) {
	parts, hash := 0, uint32(0)
	endPart := func() {
		if hash != 0 && parts < 8 {
			d |= digest(hash%255+1) << (8 * parts)
			parts++
		}
		hash = 0
	}
	for _, s := range p {
		for i := range len(s.name) {
			switch c := s.name[i]; {
			case c == '.', c == '[', c == ']':
				endPart()
			case !IsDash(c) && c != '"':
				hash = (hash ^ uint32(c|0x20)) * 16777619
			}
		}
		endPart()
	}
	return d
}

// common returns the number of equal parts at the start, or more.
func (d digest) common(other digest) int {
	if d == other {
		return maxKey
	}
	return bits.TrailingZeros64(uint64(d^other)) / 8
}

// overlaps is false if neither key starts with the other.
func (d digest) overlaps(other digest) bool {
	return min(d, other)>>(8*d.common(other)) == 0
}

// parseKey parses a key that a user typed. For a malformed key that isn't too long, it returns the path together with the error.
func parseKey(key string) (keyPath, error) {
	if len(key) > maxKey {
		return nil, fault.New(fault.Invalid, "the key has %d bytes, the limit is %d", len(key), maxKey)
	}
	path := splitKey(key)
	malformed := slices.ContainsFunc(path, func(s step) bool {
		unclosed := strings.HasPrefix(s.name, `"`) || s.inBrackets() && !strings.HasSuffix(s.name, "]")
		return !s.exact && (s.name == "" || s.name == "[]" || unclosed)
	})
	if malformed || strings.TrimSpace(key) != key {
		return path, fault.New(fault.Invalid, `invalid key %q, must look like pool.size, servers[0].host or hosts."example.com"`, shown(key))
	}
	return path, nil
}

// splitKey splits any text at its dots and brackets.
func splitKey(key string) (path keyPath) {
	for {
		s, rest := cutStep(key)
		path = append(path, s)
		if rest == "" {
			return path
		}
		key = strings.TrimPrefix(rest, ".")
	}
}

func cutStep(key string) (_ step, rest string) {
	if strings.HasPrefix(key, `"`) {
		if quoted, err := strconv.QuotedPrefix(key); err == nil {
			name, _ := strconv.Unquote(quoted) // QuotedPrefix has checked it
			return step{name, true}, key[len(quoted):]
		}
	}
	end := strings.IndexAny(key, ".[")
	if strings.HasPrefix(key, "[") {
		if end = strings.IndexByte(key, ']'); end >= 0 {
			end++
		}
	}
	if end < 0 {
		return step{name: key}, ""
	}
	return step{name: key[:end]}, key[end:]
}

// shared returns how many steps at the start of a key match the names of an entry, and whether they cover all of these.
func (o *Outline) shared(key, names keyPath) (n int, all bool) {
	for _, name := range names {
		if n < len(key) && key[n].name == name.name {
			n++
			continue
		}
		for _, part := range splitKey(name.name) {
			if n == len(key) || !o.sameName(key[n], part) {
				return n, false
			}
			n++
		}
	}
	return n, true
}

func (o *Outline) sameName(typed, written step) bool {
	if typed.exact || !o.typ.HasProfiles() {
		return typed.name == written.name
	}
	return Canonical(typed.name) == Canonical(written.name)
}

// hit is an entry whose path is the start of a key.
type hit struct {
	*entry
	// key is the part of the key up to the entry, as the content spells it, and rest the part below it.
	key, rest keyPath
	// via is the YAML alias or merge key through which the entry was reached, nil if it is written in that place.
	via *entry
	// overridable means that the entry is inherited by the mapping of `via` itself, which can have its own value.
	overridable bool
}

func (h hit) isSingle() bool { return !h.resolved().isSection() }

// lookup is what a content has for a key.
type lookup struct {
	// exact are the entries with the key, and parents those with a start of it.
	exact, parents []hit
	// below are the entries whose own names go on after the key, as pool.size does after pool.
	below []*entry
	// twin is an entry with a second spelling of the key, such as zh_CN in a content that also has the requested zh-CN. It is nil if there
	// is no such entry.
	twin *entry
}

func (o *Outline) search(h hit, found *lookup) {
	if len(h.rest) == 0 {
		found.exact = append(found.exact, h)
		return
	}
	if h.alias != nil {
		h.entry, h.via = h.alias, h.entry
	}
	found.parents = append(found.parents, h)
	h.eachMember(h.rest.digest(), nil, func(member, merge *entry) {
		n, all := o.shared(h.rest, member.names)
		if !all {
			if n == len(h.rest) {
				found.below = append(found.below, member)
			}
			return
		}
		next := hit{entry: member, key: slices.Concat(h.key, member.names), rest: h.rest[n:], via: h.via}
		if h.via == nil && merge != nil {
			next.via, next.overridable = merge, true
		}
		o.search(next, found)
	})
}

// eachMember visits the children of an entry that aren't overridden, and then those that it inherits, with their merge key.
// It skips those that don't overlap with a key. `overridden` may be nil.
func (e *entry) eachMember(key digest, overridden map[string]bool, visit func(member, merge *entry)) {
	var merges []*entry
	for _, c := range e.children {
		if c.merges {
			merges = append(merges, c)
		} else if c.digest.overlaps(key) && !overridden[c.names[0].name] {
			visit(c, nil)
		}
	}
	if merges == nil && overridden == nil {
		return
	}
	if overridden == nil {
		overridden = make(map[string]bool)
	}
	for _, c := range e.children {
		if c.digest.overlaps(key) {
			overridden[c.names[0].name] = true
		}
	}
	for _, merge := range merges {
		sources := []*entry{merge}
		if list := merge.resolved(); list.kind == List {
			sources = list.children
		}
		for _, source := range sources {
			source.resolved().eachMember(key, overridden, func(member, _ *entry) { visit(member, merge) })
		}
	}
}

// isConditional is Value.IsConditional for a document.
func (e *entry) isConditional() bool { return e.hasCondition("", keyPath{{name: "spring"}}.digest()) }

func (e *entry) hasCondition(parent string, among digest) (has bool) {
	e.eachMember(among, nil, func(member, _ *entry) {
		path, v := child(parent, Canonical(member.names[0].name)), member.resolved()
		if v.kind == Object {
			has = has || mayHoldCondition(path) && v.hasCondition(path, 0)
		} else {
			has = has || v.kind != Null && isCondition(path)
		}
	})
	return has
}
