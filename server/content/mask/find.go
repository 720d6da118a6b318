package mask

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

// span is a secret in a content.
type span struct {
	from, to int
	// key identifies the secret: its path without list indexes or, in unparsed text, the name that precedes it.
	// Several secrets can have the same key.
	key string
	// quoted means that the placeholder needs quotes, because it replaces a quoted value (including the quotes) or
	// a number.
	quoted bool
	// unlisted means that the secret is certainly outside of any list item or comment.
	unlisted bool
}

// finder collects the secrets of one content.
type finder struct {
	matcher
	text    []byte
	quotes  bool // placeholders need quotes
	spans   []span
	typ     format.Type
	whole   bool   // a single value of one line is being searched, so quotes in it end nothing
	depth   int    // how often the text was unescaped
	openKey string // the key of the list or comment in which a key block has begun and not ended
	option  level  // of the previous value, if that is an option such as --password
	// knowsLists means that a value's key, such as hosts[0], reliably shows whether the value is inside a list item. It
	// is false if the content may have YAML aliases, which can reuse a value elsewhere.
	knowsLists bool
	// `known` has the byte ranges of all values. A comment can't start inside one.
	known []span
	// These fields handle objects such as {"name": "DB_PASSWORD", "value": "…"}. `named` records the objects whose
	// "name" member is a secret key. `values` has the "value" members, which are secret if their object is in
	// `named`.
	named  map[string]level
	values []candidate
}

type candidate struct {
	span
	parent, value string
}

// find returns the secrets in the content, in order and without overlaps. `parsed` is false if the content was
// searched line by line, because it is plain text or has a syntax error.
func (r *Rules) find(t Type, text []byte) (spans []span, parsed bool) {
	if whole, ok := r.findNamed(t.name, text); ok {
		return []span{whole}, false
	}
	if t.alsoDetected {
		return r.findEither(t.declared, text)
	}
	found := format.Derive(r.parsed.Of(t.declared, text), searchBy(r.list), func() (s search) {
		s.spans, s.parsed = r.findAs(t.declared, text)
		return s
	})
	return slices.Clone(found.spans), found.parsed
}

// searchBy identifies a search of a content by the list of its rules.
type searchBy string

// search has the results of findAs.
type search struct {
	spans  []span
	parsed bool
}

// findAs is find for one format.
func (r *Rules) findAs(t format.Type, text []byte) (spans []span, parsed bool) {
	f, parsed := r.findValues(t, text)
	if !parsed {
		return r.findLines(text), false
	}
	f.whole = false
	f.comments(t)
	if t == format.YAML {
		f.spans = followAliases(text, f.spans)
	}
	return merge(f.spans), true
}

// findValues searches the values of a content, but not its comments. A value has one span for each key that hides it.
func (r *Rules) findValues(t format.Type, text []byte) (_ *finder, parsed bool) {
	f := &finder{matcher: matcher{r, make(map[string]part)}, text: text, quotes: t == format.JSON || t == format.TOML, typ: t, named: make(map[string]level)}
	f.knowsLists = t.HasTree() && !MayHaveAliases(text)
	if t == format.Text || t == format.HTML || r.parsed.Of(t, text).Locate(f.visit) != nil {
		return f, false
	}
	f.addNamedValues()
	return f, true
}

func (f *finder) addNamedValues() {
	for _, c := range f.values {
		if f.named[c.parent].hides(c.value) {
			f.spans = append(f.spans, c.span)
		}
	}
}

// findLines returns the secrets of a content whose syntax is unknown.
func (r *Rules) findLines(text []byte) []span {
	f := &finder{matcher: matcher{r, make(map[string]part)}, text: text}
	f.lines(0, len(text), "")
	return merge(followAliases(text, f.spans))
}

// merge sorts spans and combines those that overlap.
func merge(spans []span) []span {
	slices.SortStableFunc(spans, func(a, b span) int { return cmp.Or(a.from-b.from, b.to-a.to) })
	out := spans[:0]
	for _, s := range spans {
		if n := len(out); n > 0 && s.from < out[n-1].to {
			out[n-1].to = max(out[n-1].to, s.to)
			out[n-1].unlisted = out[n-1].unlisted && s.unlisted
			continue
		}
		out = append(out, s)
	}
	return out
}

var (
	indexes = regexp.MustCompile(`\[\d+\]`)
	// harmless matches values that are never secret, whatever their key: variable references, message placeholders,
	// and on/off words.
	harmless = regexp.MustCompile(`^(?:(?:\$\{[\w.\-]+:-?)*\$\{[\w.\-]+(?::-?|:?\?[^}]*)?\}+|@[a-z]+\.[a-z.\-]+@|\{\d?\}|\{\{ ?[\w.]+ ?\}\}|%[sdv]|true|false|null|none|~|yes|no|on|off)?$`)
	keyLike  = regexp.MustCompile(`^[\pL\w.:\-]+$`)
)

// namesKey and holdsValue match the normalized members of objects such as {"name": "DB_PASSWORD", "value": "…"}.
// Spring Cloud Gateway names arguments _genkey_0 and _genkey_1 by their position.
var (
	namesKey   = oneOf("name key id property header param paramname parametername parameterkey genkey0")
	holdsValue = oneOf("value val values default defaultvalue choices content paramvalue parametervalue regexp replacement genkey1")
)

// levelOfName returns the level of a value that is the name of another value.
func (m *matcher) levelOfName(name string) level {
	if len(name) > 200 {
		return never
	}
	if l := m.level(name); l != never && keyLike.MatchString(name) {
		return l
	}
	return never
}

func isHarmless(value string) bool {
	value = strings.TrimSpace(value)
	if len(value) > len("false") && strings.IndexByte("$@{", value[0]) < 0 { // most values, which the expression would refuse slowly
		return false
	}
	return len(value) < 200 && harmless.MatchString(strings.ToLower(value))
}

// visit processes a value of a parsed content.
func (f *finder) visit(p format.Pair, from, to int) {
	if from >= to {
		if f.typ == format.YAML {
			f.misreadValue(p.Key, from)
		}
		return
	}
	f.known = append(f.known, span{from: from, to: to})
	parent, last := "", p.Key
	if i := strings.LastIndexByte(p.Key, '.'); i >= 0 {
		parent, last = p.Key[:i], p.Key[i+1:]
	}
	name := f.part(last).text
	l := max(f.level(p.Key), f.named[p.Key])
	if namesKey(name) {
		if named := f.levelOfName(p.Value); named != never {
			f.named[parent] = max(f.named[parent], named)
		}
	}
	if name == "issecret" && p.Value == "true" { // as in the headers and variables of MCP servers
		f.named[parent] = always
	}
	if strings.HasPrefix(p.Value, "--") {
		f.option = f.levelOfName(p.Value)
	} else if f.option != never {
		if strings.HasSuffix(last, "]") {
			l = max(l, f.option)
		}
		f.option = never
	}
	hidden := l.hides(p.Value)
	if !hidden && !holdsValue(name) && !f.mayHoldSecret(p.Value) || isHarmless(p.Value) { // the common case
		return
	}
	s := span{from, to, KeyOf(p.Key), f.quotes, f.knowsLists && !isItem(p.Key)}
	// Without quotes, a placeholder would swallow a comment that follows directly, as in password: "x"# old.
	if f.typ == format.YAML && bytes.HasPrefix(f.text[to:], []byte("#")) {
		s.quoted = true
	}
	if hidden {
		f.spans = append(f.spans, s)
		return
	}
	if holdsValue(name) && !isOpenPredicate(name, p.Value) {
		f.values = append(f.values, candidate{s, parent, p.Value})
	}
	if f.mayHoldSecret(p.Value) {
		f.whole = !strings.Contains(p.Value, "\n")
		first := len(f.spans)
		f.inside(s)
		for i := first; i < len(f.spans); i++ {
			f.spans[i].unlisted = s.unlisted
		}
	}
}

// misread matches a line whose unquoted value YAML takes for a tag, an anchor or a key without a value.
var misread = regexp.MustCompile(`^[ \t-]*[\w.\-]+: +([!&]\S+|\{[^\s:,{}]+\})\s*(?:#.*)?$`)

// misreadValue hides such a value of a secret key, as in password: !Qaz2wsx. `at` is the offset of the empty value that YAML finds.
func (f *finder) misreadValue(key string, at int) {
	const maxDistance = 1000
	near := max(0, at-maxDistance)
	start := at
	for isComment := true; isComment && start > near; { // the offset can be after the blanks and comments that follow
		before := bytes.TrimRight(f.text[near:start], " \t\r\n")
		start = near + bytes.LastIndexByte(before, '\n') + 1
		isComment = bytes.HasPrefix(bytes.TrimLeft(f.text[start:at], " \t"), []byte("#"))
	}
	m := misread.FindSubmatchIndex(f.text[start:lineEnd(f.text, start, min(len(f.text), at+maxDistance))])
	if m == nil {
		return
	}
	from, to := start+m[2], start+m[3]
	value := string(f.text[from:to])
	if value[0] == '{' {
		key = strings.TrimSuffix(key, "."+value[1:len(value)-1])
	}
	if f.secret(key) && !isHarmless(value) && !strings.HasPrefix(value, "!!") {
		f.spans = append(f.spans, span{from: from, to: to, key: KeyOf(key), unlisted: f.knowsLists && !isItem(key)})
	}
}

// mayHoldSecret is a quick check of whether finder.inside could find a secret in a value.
func (f *finder) mayHoldSecret(value string) bool {
	return f.openKey != "" || strings.ContainsAny(value, "=:@ ") || strings.Contains(value, "：")
}

// inside finds secrets in a value that is not secret as a whole.
func (f *finder) inside(s span) {
	raw := f.text[s.from:s.to]
	if q := raw[0]; len(raw) > 1 && (q == '"' || q == '\'') && raw[len(raw)-1] == q {
		n := 1
		if f.typ == format.TOML && len(raw) > 5 && raw[1] == q {
			n = 3
		}
		s.from, s.to = s.from+n, s.to-n
	}
	switch {
	case f.typ == format.XML && bytes.Contains(raw, []byte("]]>")):
		s.to = s.from + bytes.LastIndex(f.text[s.from:s.to], []byte("]]>"))
	case f.typ == format.XML:
		if f.unescaped(s.from, s.to, s.key, entities) {
			return
		}
	case f.typ == format.Properties || raw[0] == '"':
		if f.unescaped(s.from, s.to, s.key, backslashes) {
			return
		}
	}
	f.lines(s.from, s.to, s.key)
}

// comments finds secrets in the comments, which are between the values.
func (f *finder) comments(t format.Type) {
	if t == format.JSON {
		f.jsonComments()
		return
	}
	f.known = merge(f.known)
	f.commentedOut()
	at := 0
	for _, k := range f.known {
		f.gap(t, at, k.from)
		at = k.to
	}
	f.gap(t, at, len(f.text))
}

// commentPrefix starts the keys of secrets in comments.
const commentPrefix = "#"

// gap finds secrets in the comments of a range that contains no values.
func (f *finder) gap(t format.Type, from, to int) {
	for from < to {
		if t == format.XML {
			start := bytes.Index(f.text[from:to], []byte("<!--"))
			if start < 0 {
				return
			}
			start += from
			end := bytes.Index(f.text[start:to], []byte("-->"))
			if end < 0 {
				return
			}
			f.lines(start+4, start+end, commentPrefix)
			from = start + end
			continue
		}
		i := bytes.IndexByte(f.text[from:to], '#')
		if t == format.Properties {
			i = bytes.IndexAny(f.text[from:to], "#!")
		}
		if i < 0 {
			return
		}
		from += i + 1
		if before := from - 2; before >= 0 && f.text[before] > ' ' {
			continue
		}
		end := lineEnd(f.text, from, to)
		f.lines(from, end, commentPrefix)
		from = end
	}
}

// lineEnd returns the offset of the first line end in text[from:to], or the end of that range.
func lineEnd(text []byte, from, to int) int {
	if i := bytes.IndexByte(text[from:to], '\n'); i >= 0 {
		return from + i
	}
	return to
}
