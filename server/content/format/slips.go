package format

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"
	"go.yaml.in/yaml/v4"
)

// This file finds slips: mistakes that parsers accept, but that change a value.

// codeConflict is the Problem.Code of a merge conflict's marker.
const codeConflict = "conflict"

// checkConflicts reports each merge conflict at its first marker, which may be all that is left of it. A row of equals signs is no
// marker on its own, because it also underlines headings, and neither is a banner such as ">>>>>>> Shop <<<<<<<".
func (r *report) checkConflicts() {
	const length = 7
	text, at := r.body()
	open := false
	for line := range bytes.Lines(text) {
		if len(line) == length || len(line) > length && line[length] <= ' ' {
			opens, closes := string(line[:length]) == "<<<<<<<", string(line[:length]) == ">>>>>>>"
			if (opens || closes) && !isBanner(line[length:]) {
				if opens || !open {
					r.add(Error, codeConflict, at, at+length, nil)
				}
				open = opens
			}
		}
		at += len(line)
	}
}

func isBanner(label []byte) bool {
	return bytes.Contains(label, []byte("<<<")) || bytes.Contains(label, []byte(">>>"))
}

// ConflictLine returns the line of the first merge conflict in a content, 0 if there is none. It doesn't parse the content.
func ConflictLine(content []byte) int {
	r := newReport(content)
	r.checkConflicts()
	if len(r.list) == 0 {
		return 0
	}
	return r.line(r.list[0].from)
}

// checkKey warns about a key at offset `at` that its document already has, or that sets the profile of more keys than
// intended.
func (p *propParser) checkKey(name string, at int) {
	id := Canonical(name)
	switch first, twice := p.seen[id]; {
	case !twice:
		p.seen[id] = propKey{name, at}
	case first.name == name:
		p.warn("propDuplicate", at, at+len(name), shown(name), p.line(first.at))
	default:
		p.warn("sameKey", at, at+len(name), p.line(first.at))
	}
	if p.dashes > 0 && isCondition(id) {
		p.warn("propSeparator", p.lineStarts()[p.line(p.dashes)-1], p.dashes)
	}
	p.dashes = 0
}

// checkLoneKey warns about a key without a value between two offsets. An INI file gets one warning for all its sections,
// and none for the keys that they repeat.
func (p *propParser) checkLoneKey(name string, from, to int) {
	isSection := strings.HasPrefix(name, "[") && strings.HasSuffix(name, "]")
	if !isSection || !p.inSection {
		p.warn("propNoValue", from, to)
	}
	if isSection {
		p.inSection = true
		p.seen = make(map[string]propKey)
	}
}

// phrase matches a text for people.
var phrase = regexp.MustCompile(`^(?:\p{Lu}\p{Ll}+|\pL+(?: \pL+)+)[.:!?]?$`)

// toleratesSpace reports whether white space after a value is harmless: in a message, and for Log4j. Spring trims a number
// when it converts it, but not in a placeholder such as ${server.port}.
func toleratesSpace(t *propText) bool {
	key, value := string(t.key), strings.TrimSpace(string(t.value))
	if isPasswordName(key) {
		return false
	}
	return strings.HasPrefix(key, "log4j.") || phrase.MatchString(value)
}

// trailingComment matches a comment in a value. "Order #5", "#{a}" and lists of colors are none.
var trailingComment = regexp.MustCompile(`(?:^|[ \t])(#+|//)(?:[ \t]|$)|[ \t](#)[^\s\d{]`)

// checkValue warns about the syntax of other formats in the logical line between two offsets.
func (p *propParser) checkValue(t *propText, from, to int) {
	if t.from == 0 || t.from >= to {
		return
	}
	source := p.text[t.from:to]
	if !t.separated && startsWithKey(source) {
		p.warn("propSpace", from, t.from)
	}
	if quote := source[0]; (quote == '"' || quote == '\'') && len(source) > 1 && bytes.IndexByte(source[1:], quote) == len(source)-2 {
		p.warn("propQuotes", t.from, to)
	}
	if !bytes.ContainsAny(source, "#/") || len(source) == 1 || source[0] == '#' && source[1] > ' ' {
		return
	}
	if m := trailingComment.FindSubmatchIndex(source); m != nil {
		p.warn("propComment", t.from+max(m[2], m[4]), to)
	}
}

// checkContinued warns if the backslash that ends at offset `end` joins a line that looks like the next property, as
// after a Windows folder.
func (p *propParser) checkContinued(end int, next []byte) {
	if end > 1 && strings.IndexByte(" \t,;&?=:", p.text[end-2]) < 0 && startsWithKey(next) {
		p.warn("propJoined", end-1, end)
	}
}

var (
	keyAndEquals = regexp.MustCompile(`^[A-Za-z][\w.\-\[\]]* ?=`)
	keyAndColon  = regexp.MustCompile(`^[A-Za-z][\w\-]*:[\w$"']`)
)

func startsWithKey(text []byte) bool { return keyAndEquals.Match(text) }

// isPassword reports whether the key k, which may be nil, usually has a single random text as its value.
func isPassword(k *yaml.Node) bool { return k != nil && isPasswordName(k.Value) }

func isPasswordName(key string) bool {
	name := Canonical(key)
	return slices.ContainsFunc([]string{"password", "passwd", "pwd", "passphrase", "secret", "token", "secretkey", "accesskey", "apikey"},
		func(end string) bool { return strings.HasSuffix(name, end) }) || name == "pass"
}

// oneWordComment matches a comment that may be meant as a value: a single word of ASCII characters, directly after the #.
var oneWordComment = regexp.MustCompile(`^#([!-~]+)[ \t]*(?:[\r\n]|$| #)`)

// isRestOfPassword reports whether a text starts with a comment that is no ordinary word.
func isRestOfPassword(text []byte) bool {
	m := oneWordComment.FindSubmatch(text)
	return m != nil && bytes.ContainsAny(m[1], "0123456789!#$%&*+=?@^~")
}

// textKey matches the keys whose values are texts even if they look like a switch, as Norway's code NO does.
var textKey = regexp.MustCompile(`(?:country|region|province|state|lang|language|locale|code|name|label|text|answer|mode)$`)

// expectsText reports whether a word such as no or off is probably not meant as a boolean. k is its key, nil in a list.
func expectsText(k *yaml.Node) bool {
	return k == nil || isPassword(k) || textKey.MatchString(Canonical(k.Value))
}

// valueSlips warns about a value v that the author probably meant as a text. k is its key, nil in a list.
func (p *yamlParser) valueSlips(k, v *yaml.Node) {
	at := p.offset(v.Line, v.Column)
	if at >= len(p.text) {
		return
	}
	if p.startsWithIndicator(k, v, p.text[at:]) {
		p.warn("yamlIndicator", at, at+1, string(p.text[at]))
		return
	}
	if text := v.Value; v.Style == yaml.DoubleQuotedStyle && len(text) > 2 && isLetter(text[0]) && text[1] == ':' && text[2] < ' ' {
		p.warn("yamlBackslash", at, quotedEnd(p.text, at))
	}
	if !isPlain(v) || v.Value == "" {
		return
	}
	from, to := p.extent(v)
	if rest := bytes.TrimLeft(p.text[to:], " "); isPassword(k) && isRestOfPassword(rest) {
		p.warn("yamlCutOff", len(p.text)-len(rest), len(p.text))
	}
	if k != nil && v.Line > k.Line && keyAndColon.MatchString(v.Value) {
		colon := from + strings.IndexByte(v.Value, ':')
		p.warn("yamlSpace", colon, colon+1)
	}
	if !strings.Contains(v.Value, " - ") {
		return
	}
	at = from
	for line := range bytes.Lines(p.text[from:to]) {
		if item := bytes.TrimLeft(line, " "); at > from && bytes.HasPrefix(item, []byte("- ")) {
			p.warn("yamlJoined", at+len(line)-len(item), to)
			return
		}
		at += len(line)
	}
}

// startsWithIndicator reports whether YAML takes the first character of the value v for syntax, although it is probably
// part of a text. source is the content from that character on.
func (p *yamlParser) startsWithIndicator(k, v *yaml.Node, source []byte) bool {
	scalar := v.Kind == yaml.ScalarNode
	switch source[0] {
	case '&':
		return scalar && v.Anchor != "" && !p.used[v] && (v.Value == "" || isPassword(k))
	case '!': // other tags have their own warning
		return scalar && (len(source) == 1 || source[1] <= ' ') && isPassword(k)
	case '|', '>':
		return scalar && v.Value == "" && isPassword(k)
	case '[':
		return v.Kind == yaml.SequenceNode && len(v.Content) == 1 && isPlain(v.Content[0]) && isPassword(k)
	case '{':
		if v.Kind != yaml.MappingNode || v.Style&yaml.FlowStyle == 0 || len(v.Content) == 0 {
			return false
		}
		first, value := v.Content[0], v.Content[1]
		if !isPlain(first) || strings.Contains(first.Value, ":") || !isPlain(value) || value.Value != "" {
			return false
		}
		_, end := p.extent(first)
		return !bytes.HasPrefix(bytes.TrimLeft(p.text[end:], " "), []byte{':'})
	}
	return false
}

// sameKeys warns about values that Spring reads as the same key, such as max-size and maxSize, or a.b and b below a.
// path is a hash of the canonical path of n, and `seen` has the keys by such hashes.
func (p *yamlParser) sameKeys(n *yaml.Node, path uint64, seen map[uint64]*yaml.Node) {
	const prime = 1099511628211
	if n.Kind != yaml.MappingNode {
		for i, c := range n.Content {
			p.sameKeys(c, (path^uint64(i+1))*prime, seen)
		}
		return
	}
	for i := 0; i+1 < len(n.Content) && !p.full(); i += 2 {
		k, v, id := n.Content[i], n.Content[i+1], path
		if k.Kind != yaml.ScalarNode || isMerge(k) {
			continue
		}
		for name := range strings.SplitSeq(Canonical(k.Value), ".") {
			id = (id ^ xxhash.Sum64String(name)) * prime
		}
		if first := seen[id]; first != nil && v.Kind != yaml.MappingNode {
			at := p.offset(k.Line, k.Column)
			p.warn("sameKey", at, at+len(k.Value), first.Line)
			continue
		}
		if v.Kind != yaml.MappingNode {
			seen[id] = k
		}
		p.sameKeys(v, id, seen)
	}
}
