package mask

import (
	"bytes"
	"regexp"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

// This file reads settings that are commented out as if they were active, so that they hide the same values.

// setting is a key with its value, found by reading lines.
type setting struct {
	span  // of the value, with the full path as key
	value string
	// start is the offset of the line.
	start int
	// run numbers the groups of comment lines from 1. It is 0 for an active line.
	run int
}

// section is a key that has the lines below it.
type section struct {
	outer  *section
	column int
	path   string
	isItem bool
}

// maxPath limits the path of a section, and so its depth.
const maxPath = 1000

// settingReader reads the lines of YAML, properties or TOML.
type settingReader struct {
	typ  format.Type
	text []byte
	// active is the section of the last active line, and current that of the last line.
	active, current *section
	found           []setting
}

// commentedSettings returns the settings in comment lines, and the active ones that may name them, as in
// "name: DB_PASSWORD". `values` are the sorted ranges of the active values.
func commentedSettings(t format.Type, text []byte, values []span) []setting {
	if t == format.JSON {
		return readJSONComments(text).settings
	}
	if !t.HasTree() || !bytes.ContainsAny(text, markers(t)) {
		return nil
	}
	root := &section{column: -1}
	r := &settingReader{typ: t, text: text, active: root, current: root}
	run := 1
	for from := len(text) - len(bytes.TrimPrefix(text, []byte("\ufeff"))); from < len(text); {
		end := lineEnd(text, from, len(text))
		line := bytes.TrimSpace(text[from:end])
		switch {
		case len(line) == 0:
			run++
		case overlap(values, from, from+1) >= 0:
		case r.isComment(line):
			end = max(end, r.read(from, end, run))
		default:
			r.current = r.active
			r.read(from, end, 0)
			r.active = r.current
			run++
		}
		from = lineEnd(text, end, len(text)) + 1
	}
	return r.found
}

// markers returns the characters that start a comment line.
func markers(t format.Type) string {
	if t == format.Properties {
		return "#!"
	}
	return "#"
}

func (r *settingReader) isComment(line []byte) bool {
	line = bytes.TrimSpace(line)
	return len(line) > 0 && strings.IndexByte(markers(r.typ), line[0]) >= 0
}

// margin returns the length of the start of a line that consists of blanks and some characters, and its width
// without comment markers.
func margin(line []byte, characters string) (length, column int) {
	length = len(line) - len(bytes.TrimLeft(line, " \t"+characters))
	return length, length - bytes.Count(line[:length], []byte("#"))
}

// read reads one line, and returns the end of its value, which may be in a later line.
func (r *settingReader) read(from, end, run int) int {
	length, column := margin(r.text[from:end], markers(r.typ))
	line := bytes.TrimRight(r.text[from+length:end], "\r")
	end = from + length + len(line)
	if r.typ == format.TOML && bytes.HasPrefix(line, []byte("[")) {
		name, _, _ := strings.Cut(strings.TrimLeft(string(line), "["), "]")
		r.current = &section{path: name[:min(len(name), maxPath)] + itemAt(from)}
		return end
	}
	depth := column
	if run > 0 {
		depth &^= 1 // editors add a space after the marker
	}
	isItem := r.typ == format.YAML && bytes.HasPrefix(line, []byte("- "))
	if isItem {
		r.leave(depth, true)
		r.enter(depth, r.current.path+itemAt(from), true)
		line = bytes.TrimLeft(line[1:], " ")
		depth += len("- ")
	}
	name, value := r.cut(line)
	if name == "" && !isItem {
		return end
	}
	r.leave(depth, false)
	s := setting{span: span{from: end - len(value), key: strings.Trim(r.current.path+"."+name, ".")}, start: from, run: run}
	if r.typ == format.YAML && (len(value) == 0 || value[0] == '#') {
		r.enter(depth, s.key, false)
		if run > 0 && isRemark(value) {
			s.to = s.from
			r.found = append(r.found, s)
		}
		return end
	}
	if len(value) == 0 || run == 0 && !namesKey(lastName(name)) {
		return end
	}
	if isItem && name != "" {
		column += len("- ")
	}
	s.to = r.valueEnd(s.from, end, column)
	r.add(s)
	return s.to
}

// isRemark reports whether the comment after an empty value is a text, rather than a password that starts with #.
func isRemark(comment []byte) bool {
	return len(comment) > 1 && (comment[1] == ' ' || comment[1] > '~')
}

// itemAt returns a list index that no other line has.
func itemAt(offset int) string { return "[" + strconv.Itoa(offset) + "]" }

// leave ends the YAML sections that a line isn't in. A list may be indented like its key.
func (r *settingReader) leave(column int, isItem bool) {
	for r.current.outer != nil && r.current.column >= column {
		if isItem && r.current.column == column && !r.current.isItem {
			return
		}
		r.current = r.current.outer
	}
}

func (r *settingReader) enter(column int, path string, isItem bool) {
	if len(path) < maxPath {
		r.current = &section{r.current, column, path, isItem}
	}
}

// anchorOrTag matches what precedes a YAML value.
var anchorOrTag = regexp.MustCompile(`^(?:(?:&[\w.-]+|!![a-z]+)(?: +|$))+`)

// cut splits a line into a name and the text from its value on. The name is "" if there is none.
func (r *settingReader) cut(line []byte) (name string, value []byte) {
	end := 0
	for end < len(line) && (isName(line[end]) || isQuote(line[end])) {
		end++
	}
	value = line
	rest := bytes.TrimLeft(line[end:], " \t")
	separated := len(rest) > 0 && (rest[0] == '=' || rest[0] == ':')
	if r.typ == format.YAML {
		separated = bytes.HasPrefix(rest, []byte(": ")) || string(rest) == ":"
	}
	if separated && !bytes.HasPrefix(rest, []byte("://")) {
		name = strings.Trim(string(line[:end]), `"'`)
		value = bytes.TrimLeft(rest[1:], " \t")
	}
	if r.typ == format.YAML {
		value = value[len(anchorOrTag.Find(value)):]
	}
	return name, value
}

func isQuote(c byte) bool { return c == '"' || c == '\'' }

// quotedValue matches a string of YAML or TOML, followed by at most a comment.
var quotedValue = regexp.MustCompile(`^(""".*?"""|'''.*?'''|"(?:[^"\\]|\\.)*"|'(?:[^']|'')*')[ \t]*(?:#|$)`)

// withoutComment returns the value at the start of the rest of a line of YAML or TOML.
func withoutComment(rest []byte) []byte {
	if m := quotedValue.FindSubmatch(rest); m != nil {
		return m[1]
	}
	if len(rest) > 0 && strings.IndexByte(`"'[{`, rest[0]) < 0 {
		rest, _, _ = bytes.Cut(rest, []byte(" #"))
	}
	return bytes.TrimRight(rest, " \t\r")
}

// valueEnd returns the end of a value that starts in text[from:end], and may go on in comment lines. Its key is in `column`.
func (r *settingReader) valueEnd(from, end, column int) int {
	first := r.text[from:end]
	if r.typ != format.Properties {
		first = withoutComment(first)
	}
	to := from + len(first)
	for at := lineEnd(r.text, end, len(r.text)) + 1; at < len(r.text); at = end + 1 {
		end = lineEnd(r.text, at, len(r.text))
		line := bytes.TrimRight(r.text[at:end], "\r")
		length, indent := margin(line, markers(r.typ))
		if length == len(line) && r.typ != format.Properties {
			continue
		}
		if !r.isComment(line) || !r.continues(r.text[from:to], line[length:], indent-column) {
			break
		}
		to = at + len(line)
	}
	return to
}

// continues reports whether a comment line belongs to the value before it. It is indented `deeper` than the key.
func (r *settingReader) continues(value, line []byte, deeper int) bool {
	switch {
	case r.typ == format.Properties:
		return escapesLineEnd(value)
	case r.typ == format.TOML:
		opens := bytes.HasPrefix(value, []byte(`"""`)) || bytes.HasPrefix(value, []byte(`'''`))
		return opens && !bytes.HasSuffix(value[3:], value[:3])
	case value[0] == '|', value[0] == '>':
		return deeper > 0
	case isQuote(value[0]):
		return deeper > 0 && !bytes.HasSuffix(value[1:], value[:1])
	}
	return deeper > 1 && !bytes.ContainsAny(line, " :") && isRandom(string(line)) // a wrapped key
}

// add adds a setting or, if its value is in brackets, the settings in it.
func (r *settingReader) add(s setting) {
	raw := string(r.text[s.from:s.to])
	if r.typ != format.Properties && (raw[0] == '[' || raw[0] == '{') {
		prefix := map[format.Type]string{format.YAML: "k: ", format.TOML: "k= "}[r.typ]
		var inner []setting
		err := format.Locate(r.typ, []byte(prefix+raw), func(p format.Pair, from, to int) {
			if shift := s.from - len(prefix); from < to {
				inner = append(inner, setting{span{from: from + shift, to: to + shift, key: s.key + p.Key[1:]}, p.Value, s.start, s.run})
			}
		})
		if err == nil {
			r.found = append(r.found, inner...)
			return
		}
	}
	s.value = strings.Trim(raw, `"'`)
	r.found = append(r.found, s)
}

// commentedOut finds the secrets of the settings in comments. It adds their lines to f.known, and leaves the other comments
// to the search by lines.
func (f *finder) commentedOut() {
	settings := commentedSettings(f.typ, f.text, f.known)
	if len(settings) == 0 {
		return
	}
	sub := &finder{matcher: f.matcher, text: f.text, quotes: f.quotes, typ: f.typ, named: make(map[string]level)}
	for _, s := range settings {
		sub.visit(format.Pair{Key: s.key, Value: s.value}, s.from, s.to)
		sub.openKey = ""
	}
	sub.addNamedValues()
	spans := merge(sub.spans)
	for _, s := range settings {
		if s.from == s.to {
			f.known = append(f.known, span{from: s.start, to: s.to})
			continue
		}
		first := overlap(spans, s.from, s.to)
		if first < 0 || s.run == 0 || !f.isReliable(s, spans[first]) {
			continue
		}
		f.known = append(f.known, span{from: s.start, to: s.to})
		for i := first; i < len(spans) && spans[i].from < s.to; i++ {
			secret := spans[i]
			secret.key = commentPrefix + "~" + f.nameInComment(secret.key)
			f.spans = append(f.spans, secret)
		}
	}
	f.known = merge(f.known)
}

// isReliable reports whether a comment is better read as a setting than by lines. `first` is its first secret.
func (f *finder) isReliable(s setting, first span) bool {
	multiLine := strings.Contains(s.value, "\n")
	switch {
	case keyStart.MatchString(s.value) && !keyEnd.MatchString(s.value):
		return false
	case first.from > s.from || first.to < s.to:
		return !multiLine
	case multiLine, isQuote(f.text[s.from]), f.typ == format.Properties:
		return true
	}
	// A note in a section such as "token" is no secret.
	isProse := strings.ContainsFunc(s.value, func(c rune) bool { return c == ' ' || c > '~' })
	return !isProse || f.level(s.key) == always
}

// nameInComment returns the name that the search by lines gives to the secret with this key.
func (f *finder) nameInComment(key string) string {
	if i := strings.LastIndexByte(key, '~'); i >= 0 || f.typ == format.Properties {
		return normalize(key[i+1:])
	}
	return lastName(key)
}

// lastName returns the normalized end of a secret's key, which is the same in any section and in a comment.
func lastName(key string) string { return normalize(key[strings.LastIndexAny(key, ".~")+1:]) }
