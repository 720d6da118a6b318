package mask

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

// This file follows a secret whose key changes, because its line is commented out or in, or its block is moved.

// origin is what stays of a secret's place in such an edit. Like the place, it depends only on the masked text.
type origin struct {
	commented bool
	// leaf is the last name of the key. Namesakes are secrets with the same one.
	leaf        string
	hasNamesake bool
	// setting is the path of the value that has the secret, also in a comment. It is "" if that is unknown.
	setting string
	block   *block
	// lines is a hash of the secret's line and the one before, without comment markers.
	lines uint64
}

// block has hashes of the visible keys and values that have the same parent.
type block struct {
	members map[uint64]bool
	sum     uint64
}

// resembles reports whether another block has at least half of the members of b.
func (b *block) resembles(other *block) bool {
	if b.sum == other.sum {
		return len(b.members) > 0
	}
	shared := 0
	for member := range b.members {
		if other.members[member] {
			shared++
		}
	}
	return shared > 0 && 2*shared >= len(b.members)
}

// maxMembers limits the members by which blocks are compared.
const maxMembers = 100

// locateOrigins completes the origins of the secrets, after their paths were set.
func (h *sheet) locateOrigins(values []span) {
	namesakes := make(map[string]int)
	unknown := new(block)
	for i := range h.secrets {
		s := &h.secrets[i]
		s.leaf = lastName(s.path)
		s.commented = s.commented || strings.HasPrefix(s.path, commentPrefix+"~")
		s.block = unknown
		namesakes[s.leaf]++
	}
	ranges := make([]span, len(h.secrets))
	for i := range h.secrets {
		s := &h.secrets[i]
		s.hasNamesake = namesakes[s.leaf] > 1
		ranges[i] = span{from: s.at, to: s.end}
	}

	settings := slices.DeleteFunc(commentedSettings(h.syntax, h.masked, values), func(s setting) bool { return s.run == 0 || s.from == s.to })
	for _, v := range values {
		settings = append(settings, setting{span: v})
	}
	blocks := make(map[string]*block)
	for _, v := range settings {
		first := overlap(ranges, v.from, v.to)
		if first < 0 {
			continue
		}
		if blocks[v.parent()] == nil {
			blocks[v.parent()] = &block{members: make(map[uint64]bool)}
		}
		for i := first; i < len(ranges) && ranges[i].from < v.to; i++ {
			h.secrets[i].setting = format.Canonical(KeyOf(v.key))
			h.secrets[i].block = blocks[v.parent()]
		}
	}
	for _, v := range settings {
		b, value := blocks[v.parent()], h.masked[v.from:v.to]
		if b != nil && len(b.members) < maxMembers && !isHidden(value) {
			member := hash(lastName(v.key) + "=" + strings.Trim(string(Plain(value)), `"'`))
			b.members[member] = true
			b.sum += member
		}
	}
}

// parent identifies the block of a setting.
func (s *setting) parent() string { return strconv.Itoa(s.run) + " " + parentOf(s.key) }

func parentOf(path string) string { return path[:max(0, strings.LastIndexByte(path, '.'))] }

// lastNames returns the end of a path, with at most n names.
func lastNames(path string, n int) string {
	names := strings.Split(path, ".")
	return strings.Join(names[max(0, len(names)-n):], ".")
}

// IsRenested reports whether two dotted keys are equal apart from additional levels in one of them, as redis.password and
// data.redis.password are. It returns false if either key has only one level.
func IsRenested(a, b string) bool {
	short, long := strings.Split(a, "."), strings.Split(b, ".")
	if len(short) > len(long) {
		short, long = long, short
	}
	matched := 0
	for _, name := range long {
		if matched < len(short) && name == short[matched] {
			matched++
		}
	}
	return len(short) > 1 && matched == len(short)
}

// mayBecome reports whether s, a placeholder of an edited text, can be the secret `was` of this sheet.
func (h *sheet) mayBecome(was, s *secret) bool {
	switch {
	case was.leaf != s.leaf || s.path == "" || was.path == "":
		return false
	case s.commented:
		return true
	case was.commented && (was.setting == "" || was.setting == s.setting):
		return true
	case !was.commented && len(h.groups[s.byKey()]) > 0: // that key has its own secret
		return false
	case was.listed && s.listed && was.siblings != s.siblings && (was.item == 0 || was.item != s.item):
		return false
	}
	if was.setting == "" { // the text can't be parsed
		return was.lines == s.lines
	}
	sameProfile := was.scope == s.scope || was.scope == 0
	return was.block.resembles(s.block) || sameProfile && IsRenested(was.setting, s.setting)
}

// likeness is what namesakes must have in common to be paired.
type likeness struct {
	leaf, path string
	hash       uint64
}

// likenesses are tried in order, from the most specific.
var likenesses = []func(*secret) likeness{
	func(s *secret) likeness { return likeness{s.leaf, s.setting, s.scope + s.block.sum} },
	func(s *secret) likeness { return likeness{s.leaf, s.setting, s.scope} },
	func(s *secret) likeness { return likeness{s.leaf, lastNames(s.setting, 4), s.block.sum} },
	func(s *secret) likeness { return likeness{s.leaf, lastNames(s.setting, 3), s.block.sum} },
	func(s *secret) likeness { return likeness{s.leaf, lastNames(s.setting, 2), s.block.sum} },
	func(s *secret) likeness { return likeness{s.leaf, "", s.block.sum} },
	func(s *secret) likeness { return likeness{s.leaf, lastNames(s.setting, 2), 0} },
	func(s *secret) likeness { return likeness{s.leaf, "", s.lines} },
	func(s *secret) likeness { return likeness{s.leaf, "any", 0} },
}

// unmoved is the likeness of a comment that is as it was.
func unmoved(s *secret) likeness { return likeness{s.leaf, s.path, s.scope + s.block.sum + s.lead} }

// followMoves finds the sources of placeholders that their key doesn't identify. A pair counts only if neither side has
// a rival.
func (x *resolver) followMoves(lost []*secret) {
	x.pair(lost, unmoved, func(was *secret) bool { return was.commented && !x.used[was] })
	for _, like := range likenesses {
		x.pair(lost, like, func(was *secret) bool { return !was.commented && !x.used[was] })
		x.pair(lost, like, func(was *secret) bool { return was.commented && !x.used[was] })
		x.pair(lost, like, func(was *secret) bool { return !was.commented && x.used[was] })
	}
}

// pair gives placeholders their sources from the current secrets that `among` selects.
func (x *resolver) pair(lost []*secret, like func(*secret) likeness, among func(*secret) bool) {
	lost = slices.DeleteFunc(slices.Clone(lost), func(s *secret) bool { return x.sources[s] != nil })
	if len(lost) == 0 {
		return
	}
	candidates := make(map[likeness][]*secret)
	for i := range x.now.secrets {
		if was := &x.now.secrets[i]; among(was) {
			candidates[like(was)] = append(candidates[like(was)], was)
		}
	}
	rivals := make(map[likeness]int)
	for _, s := range lost {
		if !s.commented {
			rivals[like(s)]++
		}
	}
	for _, s := range lost {
		l := like(s)
		found := candidates[l]
		saysNothing := l.path == "" && l.hash == 0 // an unknown path, or an empty block
		if saysNothing || len(found) != 1 || !x.now.mayBecome(found[0], s) {
			continue
		}
		was := found[0]
		isCopy := s.commented && (was.setting == s.setting || was.lines == s.lines)
		isMove := !x.used[was] && (s.commented || rivals[l] == 1)
		if isCopy || isMove {
			x.take(was, s)
		}
	}
}

// textFor returns the source text of the secret `was` for the place of s. The further lines of a value follow the
// indentation and the comment marker of its first line.
func (x *resolver) textFor(was, s *secret) []byte {
	lines := bytes.Split(was.raw, []byte("\n"))
	t := x.edited.syntax
	if len(lines) == 1 || !t.HasTree() || t == format.JSON {
		return was.raw
	}
	shift := 0
	if t == format.YAML {
		shift = s.column() - was.column()
		// A block of text at the very end has no final line break, and must not gain one from the lines after it.
		header := string(bytes.TrimSpace(lines[0]))
		wasLast := was.to == len(was.text) && len(bytes.TrimSpace(s.text[s.to:])) > 0
		if wasLast && (header == "|" || header == ">") {
			lines[0] = slices.Concat(lines[0][:1], []byte("-"), lines[0][1:])
		}
	}
	if shift == 0 && was.commented == s.commented {
		return bytes.Join(lines, []byte("\n"))
	}
	for i, line := range lines[1:] {
		if marker := bytes.IndexAny(line, markers(t)); was.commented && marker >= 0 {
			line = slices.Concat(line[:marker], line[marker+1:])
		}
		if shift < 0 {
			line = line[min(-shift, indentOf(line)):]
		} else if len(bytes.TrimRight(line, "\r")) > 0 {
			line = slices.Concat(bytes.Repeat([]byte(" "), min(shift, maxShift)), line)
		}
		if s.commented {
			line = slices.Concat([]byte("#"), line)
		}
		lines[i+1] = line
	}
	return bytes.Join(lines, []byte("\n"))
}

// maxShift limits the indentation that is added to each line of a value.
const maxShift = 100

// column returns the column of the key in a secret's line, without comment markers.
func (s *secret) column() int {
	_, column := margin(s.linePrefix(), "#-")
	return column
}

// linePrefix returns the text before a secret in its line, or the end of that if it is long.
func (s *secret) linePrefix() []byte {
	before := s.text[max(0, s.from-maxPath):s.from]
	return before[bytes.LastIndexByte(before, '\n')+1:]
}

// withQuotes returns the secret with the quotes around it, or s itself if it has none. The search by lines leaves them out.
func (s *secret) withQuotes() *secret {
	if s.from == 0 || s.to == len(s.text) || !isQuote(s.text[s.to]) || s.text[s.from-1] != s.text[s.to] {
		return s
	}
	wide := *s
	wide.from, wide.to = s.from-1, s.to+1
	wide.raw = s.text[wide.from:wide.to]
	return &wide
}
