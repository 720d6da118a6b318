package search

import (
	"bytes"
	"html"

	"github.com/nacre-server/nacre/server/content/format"
)

// keyEntry is a key of a content, with the text that belongs to it.
type keyEntry struct {
	path, value []byte
	// start and end enclose the key and its value, as far as these are in one line. They are equal if the entry has no text of its own.
	start, end int
	// isSection means that other keys are below this one.
	isSection bool
	// continues means that the entry is a further line of the previous entry's value. isJoined means that it repeats all these lines.
	continues, isJoined bool
}

// isKey reports whether the entry is a key with a single value, which can be set or removed.
func (e *keyEntry) isKey() bool {
	isMerge := bytes.HasSuffix(e.path, []byte("<<"))
	return len(e.path) > 0 && !isMerge && !e.isSection && !e.continues
}

// eachEntry calls f for the keys that are written in a content, in order. The entry is valid only until f returns.
func eachEntry(t syntax, content []byte, f func(*keyEntry)) {
	if t == xmlText {
		eachXMLEntry(content, f)
		return
	}
	var held keyEntry // an keyEntry ends where the next one starts
	isHeld := false
	walk(t, content, func(path, value []byte, start int) bool {
		isSameKey := isHeld && bytes.Equal(path, held.path)
		isJoined := isSameKey && start <= held.start
		if isHeld {
			limit := max(start, held.start)
			if isJoined {
				limit = len(content)
			}
			held.finish(content[:limit])
			opensList := t == toml && isSameKey && value == nil // a list is visited as a text first, and then item by item
			held.isSection = opensList || t != properties && isBelow(path, held.path)
			f(&held)
		}
		held = keyEntry{
			path: append(held.path[:0], path...), value: append(held.value[:0], value...), start: start,
			continues: isJoined || isSameKey && !startsWithKey(content[start:], path), isJoined: isJoined,
		}
		isHeld = true
		return true
	})
	if isHeld {
		held.finish(content)
		f(&held)
	}
}

// finish ends the entry with its line, or with the text if that ends first.
func (e *keyEntry) finish(text []byte) {
	e.end = e.start
	if !e.isJoined {
		e.end = after(text, '\n', e.start)
	}
}

// eachXMLEntry calls f for the texts and attributes of XML. The text of an entry is only its value.
func eachXMLEntry(content []byte, f func(*keyEntry)) {
	if len(content) > maxParsed {
		return
	}
	var all []keyEntry
	err := format.Locate(format.XML, content, func(p format.Pair, from, to int) {
		value := html.UnescapeString(string(content[from:to]))
		all = append(all, keyEntry{path: []byte(p.Key), value: []byte(value), start: from, end: to})
	})
	for i := 0; err == nil && i < len(all); i++ {
		f(&all[i])
	}
}

// isBelow reports whether a path is within a section.
func isBelow(path, section []byte) bool {
	rest, ok := bytes.CutPrefix(path, section)
	return ok && len(rest) > 0 && (len(section) == 0 || rest[0] == '.' || rest[0] == '[')
}

// startsWithKey reports whether a text starts with the end of a path and a separator. It tells a repeated key from
// a further line of a value.
func startsWithKey(text, path []byte) bool {
	text = text[:min(len(text), maxPath)]
	end := bytes.IndexAny(text, ":=\n")
	if end < 0 || text[end] == '\n' {
		return false
	}
	name := bytes.Trim(text[:end], " \t\"'")
	return len(name) > 0 && bytes.HasSuffix(path, name)
}

// valueStart returns the offset after the entry's key.
func (e *keyEntry) valueStart(t syntax, content []byte) int {
	isItem := t != properties && bytes.HasSuffix(e.path, []byte("]"))
	if isItem || e.continues || t == xmlText {
		return e.start
	}
	text := content[:e.end]
	at := e.end - len(bytes.TrimLeft(text[e.start:], " \t-"))
	if at < e.end && t != properties && (text[at] == '"' || text[at] == '\'') {
		at = after(text, text[at], at+1)
	}
	for ; at < e.end; at++ {
		switch c := text[at]; {
		case c == '\\':
			at++
		case c == ':' && t != toml, c == '=' && (t == toml || t == properties), c == ' ' && t == properties:
			return at + 1
		}
	}
	return e.end
}
