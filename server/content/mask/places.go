package mask

import (
	"bytes"
	"hash/maphash"
	"regexp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

// place distinguishes a secret from others with the same key. It depends only on the masked text. Its numbers are hashes, and
// 0 for nothing.
type place struct {
	path string // the key in the masked text, "" if the secret isn't found there
	// scope is the profile or section. Like the key, it is part of what a secret is for.
	scope uint64
	// item is the names of the list items around the secret, and siblings all visible values in them.
	item, siblings uint64
	// lead is the visible text of the secret's line and the one before.
	lead   uint64
	listed bool
}

// group selects the secrets of a sheet that have something in common.
type group struct {
	key         string
	by          byte
	scope, hash uint64
}

func (s *secret) byKey() group      { return group{s.path, 'k', s.scope, 0} }
func (s *secret) bySiblings() group { return group{s.path, 's', s.scope, s.siblings} }

func (s *secret) byName() group {
	if s.item == 0 {
		return group{}
	}
	return group{s.path, 'n', s.scope, s.item}
}

// sheet is a version with its secrets and their places.
type sheet struct {
	Version
	masked  []byte // with positions
	secrets []secret
	syntax  format.Type // in which the places were found, Text for a search by lines
	parsed  []span      // the values of the masked text in that syntax
	groups  map[group][]*secret
	unknown map[*sheet]map[group][]*secret    // see unknownTo
	values  map[**secret]map[string][]*secret // see withValue
	digest  []byte                            // see ref
	renames *renames                          // see renamesTo
	byTag   map[string]*secret                // see tagged
	// isDecoded means that decode has run, and parses is its result.
	isDecoded, parses bool
}

func (r *Rules) read(v Version) *sheet {
	spans, _ := r.find(v.Type, v.Text)
	return r.withPlaces(r.sheetOf(v, spans))
}

// sheetOf returns a sheet whose secrets have no places yet.
func (r *Rules) sheetOf(v Version, spans []span) *sheet {
	v.Parsed = r.parsed
	h := &sheet{Version: v, unknown: make(map[*sheet]map[group][]*secret), values: make(map[**secret]map[string][]*secret)}
	h.masked, h.secrets = hide(spans, v.Text)
	return h
}

func (r *Rules) withPlaces(h *sheet) *sheet {
	if len(h.secrets) > 0 {
		r.locate(h, h.Type)
	}
	return h
}

// needsPlaces reports whether a secret shares its key with another one, or may be in a list or a comment.
func (h *sheet) needsPlaces() bool {
	return slices.ContainsFunc(h.secrets, func(s secret) bool { return s.number != "" || !s.unlisted })
}

// align makes the places in two sheets comparable: if one can't be parsed, both are searched by lines.
func (r *Rules) align(a, b *sheet) {
	switch {
	case a.syntax == format.Text && b.syntax != format.Text:
		r.locate(b, Only(format.Text))
	case b.syntax == format.Text && a.syntax != format.Text:
		r.locate(a, Only(format.Text))
	}
}

// near returns the secrets that are in the same list item as s, judging by the visible values.
func (h *sheet) near(s *secret) []*secret {
	if same := h.groups[s.bySiblings()]; len(same) > 0 {
		return same
	}
	return h.groups[s.byName()]
}

// same returns the secrets with the value of s, a secret of another sheet, that are in its list item or, if that is
// unknown, in one that the other sheet doesn't have.
func (h *sheet) same(other *sheet, s *secret) []*secret {
	near := h.near(s)
	if len(near) == 0 {
		near = h.unknownTo(other, s)
	}
	return h.withValue(near, s.raw)
}

// unknownTo returns the secrets with the key of s whose list items another sheet doesn't have.
func (h *sheet) unknownTo(other *sheet, s *secret) []*secret {
	if h.unknown[other] == nil {
		h.unknown[other] = make(map[group][]*secret)
		for i := range h.secrets {
			if own := &h.secrets[i]; len(other.near(own)) == 0 {
				h.unknown[other][own.byKey()] = append(h.unknown[other][own.byKey()], own)
			}
		}
	}
	return h.unknown[other][s.byKey()]
}

// withValue returns the secrets of a group that have a value. It indexes the group, so that long lists take linear time.
func (h *sheet) withValue(of []*secret, raw []byte) []*secret {
	if len(of) == 0 {
		return nil
	}
	index := h.values[&of[0]]
	if index == nil {
		index = make(map[string][]*secret)
		for _, s := range of {
			index[string(s.raw)] = append(index[string(s.raw)], s)
		}
		h.values[&of[0]] = index
	}
	return index[string(raw)]
}

// hasValue reports whether a group has the value of s, a secret of another sheet, in any spelling.
func (h *sheet) hasValue(of []*secret, other *sheet, s *secret) bool {
	if len(h.withValue(of, s.raw)) > 0 {
		return true
	}
	return slices.ContainsFunc(of[:min(len(of), maxMembers)], func(own *secret) bool { return h.isRespelled(own, other, s) })
}

// print returns the text with other texts in place of its secrets.
func (h *sheet) print(text func(int, *secret) string) []byte {
	if len(h.secrets) == 0 {
		return h.Text
	}
	out, at := make([]byte, 0, len(h.Text)), 0
	for i := range h.secrets {
		s := &h.secrets[i]
		out, at = append(append(out, h.Text[at:s.from]...), text(i, s)...), s.to
	}
	return append(out, h.Text[at:]...)
}

var (
	seed      = maphash.MakeSeed()
	documents = regexp.MustCompile(`^[#!]?---\s*(?:#|$)`)
	profile   = regexp.MustCompile(`^[\w.]*(?:on-profile|profiles) *[:=] *(\S.*)`)
)

// profileIn returns the profiles to which a line restricts its document, "" for any other line.
func profileIn(line string) string {
	if !strings.Contains(line, "profile") { // much faster than the expression
		return ""
	}
	if m := profile.FindStringSubmatch(line); m != nil {
		return m[1]
	}
	return ""
}

func hash(text string) uint64 { return maphash.String(seed, text) }

// locate sets the places of the secrets, with the masked text read as type t.
func (r *Rules) locate(h *sheet, t Type) {
	blank := bytes.Clone(h.masked)
	for i := range h.secrets {
		s := &h.secrets[i]
		clear(blank[s.at:s.end])
		s.place, s.origin = place{}, origin{}
	}
	visible := func(from, to int) string { return strings.ReplaceAll(string(blank[from:to]), "\x00", "") }
	values := h.parse(r.parsed, t)
	h.parsed = values
	h.locateInLines(visible)
	h.locateInValues(values, visible)
	spans, _ := r.find(Only(h.syntax), h.masked)
	var others []span // those that only the other format has
	h.groups = make(map[group][]*secret)
	for i := range h.secrets {
		s := &h.secrets[i]
		if at := overlap(spans, s.at, s.end); at >= 0 {
			s.path = spans[at].key
		} else {
			if others == nil {
				others, _ = r.find(t, h.masked)
			}
			if at = overlap(others, s.at, s.end); at < 0 {
				continue
			}
			s.path = others[at].key
		}
		for _, g := range []group{s.byKey(), s.bySiblings(), s.byName()} {
			if g.key != "" {
				h.groups[g] = append(h.groups[g], s)
			}
		}
	}
	h.locateOrigins(values)
}

// parse sets the syntax of the masked text, and returns its values in order, with their full paths as keys.
func (h *sheet) parse(parsed *format.Contents, t Type) (values []span) {
	types := []format.Type{t.declared}
	if t.alsoDetected {
		if types = append(types, format.Detect("", h.masked)); types[0] == format.Properties { // which accepts any text
			slices.Reverse(types)
		}
	}
	for _, h.syntax = range types {
		values = nil
		if h.syntax != format.Text && parsed.Of(h.syntax, h.masked).Locate(func(p format.Pair, from, to int) {
			if from < to {
				values = append(values, span{from: from, to: to, key: p.Key})
			}
		}) == nil {
			return merge(values)
		}
	}
	h.syntax = format.Text
	return nil
}

// locateInLines sets the places from documents, sections and indentation.
func (h *sheet) locateInLines(visible func(from, to int) string) {
	type parent struct {
		indent      int
		scope, item uint64
	}
	parents := []parent{{indent: -1}}
	var section, lead, bareLead, profiles uint64
	first, next, several := 0, 0, false
	endDocument := func() {
		for ; several && first < next; first++ {
			h.secrets[first].scope += profiles
		}
		profiles = 0
	}
	for from, to := 0, 0; from < len(h.masked); from = to + 1 {
		to = lineEnd(h.masked, from, len(h.masked))
		line := strings.TrimSpace(visible(from, to))
		own, indent, dash := hash(line), indentOf(h.masked[from:to]), strings.HasPrefix(line, "- ")
		if strings.Contains(line, "---") && documents.MatchString(line) {
			several = several || lead != 0
			endDocument()
		} else if name := profileIn(line); name != "" {
			profiles += hash(name)
		}
		p := parent{}
		if line != "" && line[0] != '#' {
			if line[0] == '[' && line[len(line)-1] == ']' && (h.syntax == format.Text || h.syntax == format.Properties) {
				section = own
			}
			if dash {
				indent++
			}
			for parents[len(parents)-1].indent >= indent {
				parents = parents[:len(parents)-1]
			}
			if h.syntax == format.Text {
				p = parents[len(parents)-1]
			}
			if strings.HasSuffix(line, ":") || strings.HasSuffix(line, "{") {
				parents = append(parents, parent{indent, p.scope + own, p.item})
			} else {
				parents = append(parents, parent{indent, p.scope, p.item + own})
			}
		}
		bare := hash(strings.Trim(line, "#!;/<-> \t"))
		isComment := h.syntax == format.Text && strings.IndexAny(line, "#;/") == 0
		for ; next < len(h.secrets) && h.secrets[next].at <= to; next++ {
			h.secrets[next].origin = origin{commented: isComment, lines: bareLead + bare}
			h.secrets[next].place = place{scope: section + p.scope, item: p.item, siblings: p.item + own, lead: lead + own, listed: dash || p.item != 0}
		}
		if line != "" {
			lead, bareLead = own, bare
		}
	}
	endDocument()
}

// locateInValues sets the places of the secrets that are in parsed values.
func (h *sheet) locateInValues(values []span, visible func(from, to int) string) {
	names, siblings := make(map[string]uint64), make(map[string]uint64)
	for _, v := range values {
		if text := strings.Trim(visible(v.from, v.to), `"'`); text != "" {
			home := h.home(v.key)
			member := strings.TrimPrefix(v.key[len(home):], ".")
			one := hash(KeyOf(member) + "=" + text)
			if siblings[home] += one; namesKey(normalize(member)) {
				names[home] += one
			}
		}
	}
	for i := range h.secrets {
		s := &h.secrets[i]
		at := overlap(values, s.at, s.end)
		if at < 0 {
			continue
		}
		key, named := values[at].key, false
		s.item, s.siblings, s.listed = 0, 0, isItem(key)
		around := h.home(key)
		if h.syntax == format.XML { // the element may have attributes
			around = key
		}
		for {
			named = named || s.siblings == 0 && names[around] != 0
			s.item, s.siblings = s.item+names[around], s.siblings+siblings[around]
			outer := h.home(strings.TrimSuffix(around, "]"))
			if h.syntax == format.XML && outer == "" || h.syntax != format.XML && !isItem(outer) {
				break
			}
			around = outer
		}
		if !named {
			s.item = 0
		}
		s.listed = s.listed || h.syntax == format.XML && named
	}
}

// isItem reports whether a path is in a list item. A document is none.
func isItem(path string) bool {
	return strings.Count(path, "]") > strings.Count(path[:min(len(path), 4)], "---[")
}

// home returns the path of the innermost list item that has a value or, without one, of its parent. In XML, any
// element may be repeated.
func (h *sheet) home(path string) string {
	if h.syntax != format.XML && isItem(path) {
		return path[:strings.LastIndexByte(path, ']')+1]
	}
	return path[:max(0, strings.LastIndexByte(path, '.'))]
}
