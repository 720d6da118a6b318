package check

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/content/format"
)

// cursor is what a user is typing: a key or a value.
type cursor struct {
	// path has the keys of the objects that enclose the cursor. If the cursor is in a value, the path also includes
	// the key of that value. A list element is "[]".
	path  []string
	value bool
	// typed is the part of the key or value that is already there, without quotes.
	typed string
	// quoted means that the user has typed an opening quote.
	quoted bool
}

// cursorAt returns what the user is typing at the end of `text`. The text is usually not syntactically valid. ok is
// false if neither a key nor a value can be completed there.
func cursorAt(t format.Type, text string) (c cursor, ok bool) {
	switch t {
	case format.YAML:
		return yamlCursor(strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n"))
	case format.JSON:
		return jsonCursor(text)
	case format.Properties:
		return propertiesCursor(text[strings.LastIndexAny(text, "\r\n")+1:])
	}
	return c, false
}

func propertiesCursor(line string) (c cursor, ok bool) {
	line = strings.TrimLeft(line, " \t\f")
	if strings.HasPrefix(line, "#") || strings.HasPrefix(line, "!") {
		return c, false
	}
	end := strings.IndexAny(line, "=:")
	if end < 0 {
		return cursor{typed: line}, !strings.ContainsAny(line, " \t")
	}
	return cursor{path: []string{strings.TrimRight(line[:end], " \t")}, value: true, typed: strings.TrimLeft(line[end+1:], " \t")}, true
}

// yamlLine is a line in block style: any number of dashes, and a key.
type yamlLine struct {
	dashes []int // their columns
	column int   // of the key
	key    string
	// rest is the text after the colon. If there is no colon, hasKey is false and `rest` is the whole text.
	rest   string
	hasKey bool
}

func parseYAMLLine(s string) (l yamlLine) {
	rest := strings.TrimLeft(s, " ")
	for strings.HasPrefix(rest, "- ") || rest == "-" {
		l.dashes = append(l.dashes, len(s)-len(rest))
		rest = strings.TrimLeft(rest[1:], " ")
	}
	l.column = len(s) - len(rest)
	colon := strings.Index(rest, ": ")
	if colon < 0 && strings.HasSuffix(rest, ":") {
		colon = len(rest) - 1
	}
	if colon <= 0 || rest[0] == '#' || rest[0] == '{' || rest[0] == '[' {
		l.rest = rest
		return l
	}
	l.key, l.hasKey, l.rest = strings.Trim(strings.TrimSpace(rest[:colon]), `"'`), true, strings.TrimLeft(rest[colon+1:], " ")
	return l
}

func yamlCursor(lines []string) (c cursor, ok bool) {
	last := parseYAMLLine(lines[len(lines)-1])
	if strings.HasPrefix(last.rest, "#") || strings.Contains(last.rest, " #") || strings.ContainsAny(last.rest, "{[") {
		return c, false
	}
	c.value, c.typed = last.hasKey, last.rest
	if c.quoted = strings.HasPrefix(c.typed, `"`) || strings.HasPrefix(c.typed, "'"); c.quoted {
		c.typed = c.typed[1:]
	}
	if last.hasKey {
		c.path = []string{last.key}
	}
	column := last.column
	enter := func(l yamlLine) { // adds the list elements that the line is in
		for i := len(l.dashes) - 1; i >= 0; i-- {
			if l.dashes[i] < column {
				c.path = append(c.path, "[]")
				column = l.dashes[i]
			}
		}
	}
	enter(last)
	inList := len(last.dashes) > 0
	for i := len(lines) - 2; i >= 0; i-- {
		line := lines[i]
		if strings.HasPrefix(line, "---") {
			break
		}
		if text := strings.TrimSpace(line); text == "" || text[0] == '#' {
			continue
		}
		l := parseYAMLLine(line)
		isParent := l.column < column || inList && l.column == column && len(l.dashes) == 0
		if l.hasKey && isParent && (l.rest == "" || strings.HasPrefix(l.rest, "#") || strings.HasPrefix(l.rest, "&")) {
			c.path = append(c.path, l.key)
			column, inList = l.column, false
		} else if l.hasKey && isParent {
			return c, false // below a key that has a value, e.g. in a multi-line string
		}
		if n := len(c.path); len(l.dashes) > 0 && l.dashes[0] < column {
			enter(l)
			inList = len(c.path) > n
		}
	}
	slices.Reverse(c.path)
	return c, true
}

func jsonCursor(text string) (c cursor, ok bool) {
	type level struct {
		list  bool
		key   string
		value bool // after the colon
	}
	var levels []level
	text = strings.TrimPrefix(text, "\ufeff")
	for _, end := range format.JSONComments([]byte(text + " */")) {
		if end > len(text) { // the cursor is in this comment
			return c, false
		}
	}
	text = string(format.BlankJSONComments([]byte(text)))
	bare, start := "", 0 // a number or word that is not in quotes, and its offset
	s := fastjson.Scanner{Text: []byte(text), SingleLine: true}
	for kind, from, token := s.Next(); kind != fastjson.End; kind, from, token = s.Next() {
		top := len(levels) - 1
		switch kind {
		case '{', '[':
			levels = append(levels, level{list: kind == '[', value: kind == '['})
			bare = ""
		case '}', ']':
			if levels = levels[:max(top, 0)]; len(levels) == 0 {
				return c, false
			}
			bare = ""
		case ',':
			if top >= 0 {
				levels[top].value = levels[top].list
			}
			bare = ""
		case ':':
			if top >= 0 {
				levels[top].value = true
			}
			bare = ""
		case fastjson.Unclosed: // the string that the user is typing
			c.typed, c.quoted, bare = string(token), true, ""
		case fastjson.Quoted:
			if top >= 0 && !levels[top].value {
				levels[top].key = string(token)
			}
			bare, start = "-", s.At-1 // punctuation must follow
		case fastjson.Word:
			if bare == "" {
				start = from
			}
			bare = text[start:s.At]
		}
	}
	if len(levels) == 0 || bare == "-" {
		return c, false
	}
	for i, l := range levels {
		switch {
		case l.list:
			c.path = append(c.path, "[]")
		case i < len(levels)-1 || l.value:
			c.path = append(c.path, l.key)
		}
	}
	if !c.quoted {
		c.typed = bare
	}
	c.value = levels[len(levels)-1].value
	return c, true
}
