package format

import (
	"bytes"
	"slices"
	"strings"
)

// This file decides which bytes an Edit changes. New lines follow the indentation and line ends of their neighbors.

// splice replaces a range of a content. Its text has LF line ends.
type splice struct {
	from, to int
	text     string
}

// patch is one way to make an edit.
type patch []splice

func insertAt(at int, text string) splice { return splice{at, at, text} }

// patched returns the outline of the content with a patch, nil if that isn't valid.
func (o *Outline) patched(p patch) *Outline {
	next, err := o.reread(o.textWith(p))
	if err != nil {
		return nil
	}
	return next
}

func (o *Outline) textWith(p patch) []byte {
	o.spaceComments(p)
	slices.SortStableFunc(p, func(a, b splice) int { return a.from - b.from })
	out := make([]byte, 0, len(o.text)+len(p[0].text))
	at := 0
	for _, s := range p {
		out = append(out, o.text[at:max(at, s.from)]...)
		out = append(out, strings.ReplaceAll(s.text, "\n", o.lineBreakNear(s.from))...)
		at = max(at, s.to)
	}
	return append(out, o.text[at:]...)
}

func (o *Outline) lineBreakNear(at int) string {
	starts := o.lineStarts()
	if len(starts) == 1 {
		return "\n"
	}
	line := min(o.line(at), len(starts)-1)
	return string(o.text[o.lineEnd(line):starts[line]])
}

// startsLine reports whether only indentation precedes an offset.
func (o *Outline) startsLine(at int) bool { return o.skipBlanks(o.startOfLine(at)) >= at }

// endsLine reports whether at most a comment follows an offset.
func (o *Outline) endsLine(at int) bool {
	if o.typ == JSON {
		return o.endsJSONLine(at)
	}
	return o.nextToken(at) >= o.endOfLine(at)
}

// indent returns the white space that aligns a new line with an entry.
func (o *Outline) indent(e *entry) string {
	start := o.startOfLine(e.start)
	if o.startsLine(e.start) {
		return string(o.text[start:e.start])
	}
	return strings.Repeat(" ", e.start-start)
}

// indentStep returns the indentation of one level of YAML.
func (o *Outline) indentStep(near *entry) string {
	for _, e := range near.document().children {
		if e.kind == Object && !e.inline {
			return strings.Repeat(" ", max(1, len(o.indent(e.last()))-len(o.indent(e))))
		}
	}
	return "  "
}

// separator returns the text between a new key and its value, as a sibling has it. sibling may be nil.
func (o *Outline) separator(sibling *entry) string {
	if o.typ == YAML {
		return ": "
	}
	if sibling == nil || sibling.head < sibling.start+2 || !isSeparator(o.text[sibling.head-1]) {
		return map[Type]string{JSON: ": ", TOML: " = ", Properties: "="}[o.typ]
	}
	text := string(o.text[sibling.head-1])
	if isBlank(o.text[sibling.head-2]) {
		return " " + text + " "
	}
	if sibling.from > sibling.head {
		return text + " "
	}
	return text
}

// replacement returns the patch that gives an entry another value.
func (o *Outline) replacement(e *entry, value literal) patch {
	text := o.spell(value, e.parent.inline)
	switch {
	case o.typ == YAML && e.from == e.to:
		text = " " + text
	case o.typ == YAML && (o.text[e.from] == '|' || o.text[e.from] == '>'):
		header := o.text[e.from:o.endOfLine(e.from)]
		text += string(bytes.TrimLeft(header, "|>+-0123456789")) // its comment
	case o.typ == Properties && e.start+propertyKeyEnd(o.text[e.start:e.to]) == e.to:
		text = "=" + text
	}
	return patch{{e.from, e.to, text}}
}

// insertions returns the ways to add a path with a value to an entry, best first.
func (o *Outline) insertions(parent *entry, path keyPath, value literal) []patch {
	inBrackets := o.typ == JSON || parent.parent != nil && parent.parent.inline
	switch {
	case parent.kind == Null && inBrackets:
		text := o.inlineValue(path, value)
		if parent.from == parent.to {
			text = " " + text
		}
		return []patch{{{parent.from, parent.to, text}}}
	case o.typ == YAML && !inBrackets && len(parent.children) == 0:
		return []patch{o.firstYAMLChild(parent, path, value)}
	case parent.inline:
		return []patch{o.inlineInsertion(parent, path, value)}
	case o.typ == YAML:
		return o.yamlInsertions(parent, path, value)
	case o.typ == TOML:
		return o.tomlInsertions(parent, path, value)
	}
	sibling := o.nearest(parent.children, splitKey(path[0].name))
	line := o.spellName(path[0].name) + o.separator(sibling) + o.spell(value, false)
	if sibling == nil {
		return []patch{o.endOfDocument(parent, line)}
	}
	line = "\n" + o.indent(sibling) + line
	// A backslash at the end of the content needs an empty line after it.
	return []patch{{insertAt(sibling.to, line)}, {insertAt(sibling.to, "\n"+line)}}
}

// nearest returns the last of the pairs that share the longest start with a path, nil if there are none.
func (o *Outline) nearest(entries []*entry, path keyPath) (best *entry) {
	most, key := -1, path.digest()
	for _, e := range slices.Backward(entries) {
		if e.digest.common(key) <= most || o.isTable(e) {
			continue
		}
		if n, _ := o.shared(path, e.names); n > most {
			best, most = e, n
		}
	}
	return best
}

// isTable reports whether an entry is a TOML table with a header.
func (o *Outline) isTable(e *entry) bool { return o.typ == TOML && e.kind == Object && !e.inline }

// endOfDocument returns the patch that appends lines to a document.
func (o *Outline) endOfDocument(document *entry, lines string) patch {
	end := len(o.text)
	if next := slices.Index(o.documents, document) + 1; next < len(o.documents) {
		end = o.documents[next].start
	}
	if o.startOfLine(end) == end {
		return patch{insertAt(end, lines+"\n")}
	}
	return patch{insertAt(end, "\n"+lines)}
}

// yamlLines returns a path with its value as nested blocks. The first line lacks its indentation.
func (o *Outline) yamlLines(parent *entry, indent string, path keyPath, value literal) string {
	var b strings.Builder
	level := o.indentStep(parent)
	for i, s := range path {
		switch {
		case isIndex(s):
			indent += "  "
			b.WriteString("- ")
		case i == len(path)-1:
			b.WriteString(o.spellName(s.name) + ": ")
		default:
			indent += level
			b.WriteString(o.spellName(s.name) + ":\n" + indent)
		}
	}
	return b.String() + o.spell(value, false)
}

// firstYAMLChild returns the patch that replaces a missing value, null, {} or [] with a block.
func (o *Outline) firstYAMLChild(parent *entry, path keyPath, value literal) patch {
	if parent.parent == nil {
		lines := o.yamlLines(parent, "", path, value)
		if parent.from == parent.to {
			return o.endOfDocument(parent, lines)
		}
		return patch{{parent.from, parent.to, lines}}
	}
	indent := o.indent(parent) + o.indentStep(parent)
	lines := o.yamlLines(parent, indent, path, value)
	if parent.parent.kind == List && parent.inline {
		return patch{{parent.from, parent.to, o.yamlLines(parent, o.indent(&entry{start: parent.from}), path, value)}}
	}
	from := len(bytes.TrimRight(o.text[:parent.from], " "))
	return patch{{from, parent.to, ""}, insertAt(o.endOfLine(parent.to), "\n"+indent+lines)}
}

func (o *Outline) yamlInsertions(parent *entry, path keyPath, value literal) []patch {
	last := parent.last()
	indent := o.indent(last)
	lines := o.yamlLines(parent, indent, path, value)
	after := insertAt(o.endOfLine(last.to), "\n"+indent+lines)
	before := insertAt(last.start, lines+"\n"+indent) // the line breaks after a block of text can be part of it
	return []patch{{after}, {before}}
}

func (o *Outline) tomlInsertions(table *entry, path keyPath, value literal) (patches []patch) {
	sibling := o.nearest(table.children, path)
	section, name := path[:len(path)-1], path[len(path)-1:]
	if o.continuesTables(table, path) {
		header := "\n[[" + o.dottedKey(slices.DeleteFunc(append(table.path(), section...), isIndex)) + "]]\n"
		return []patch{o.endOfDocument(table.document(), header+o.inlineEntry(name, value, nil))}
	}
	dotted := sibling != nil && sibling.names[0].name == path[0].name // then a header can be invalid
	if table.parent == nil && len(section) > 0 && !dotted && !slices.ContainsFunc(path, isIndex) {
		header := "\n[" + o.dottedKey(section) + "]\n"
		patches = append(patches, o.endOfDocument(table, header+o.inlineEntry(name, value, sibling)))
	}
	line := o.inlineEntry(path, value, sibling)
	switch {
	case sibling != nil:
		return append(patches, patch{insertAt(o.endOfLine(sibling.to), "\n"+o.indent(sibling)+line)})
	case table.parent != nil:
		return append(patches, patch{insertAt(table.head, "\n"+line)})
	}
	return append(patches, patch{insertAt(table.start, line+"\n")})
}

// continuesTables reports whether a path below a TOML table is a key in the next item of an array of tables.
func (o *Outline) continuesTables(table *entry, path keyPath) bool {
	item := len(path) - 2
	if o.typ != TOML || item < 0 || path[item].index() < 1 {
		return false
	}
	previous := slices.Concat(table.path(), path[:item], keyPath{indexStep(path[item].index() - 1)})
	key := previous.digest()
	return slices.ContainsFunc(table.document().children, func(e *entry) bool {
		if e.digest != key {
			return false
		}
		n, all := o.shared(previous, e.names)
		return all && n == len(previous)
	})
}

func (o *Outline) dottedKey(path keyPath) string {
	names := make([]string, len(path))
	for i, s := range path {
		names[i] = o.spellName(s.name)
	}
	return strings.Join(names, ".")
}

// inlineEntry returns a path with its value as a list item or member in one line.
func (o *Outline) inlineEntry(path keyPath, value literal, sibling *entry) string {
	if isIndex(path[0]) {
		return o.inlineValue(path[1:], value)
	}
	n := 1
	for o.typ == TOML && n < len(path) && !isIndex(path[n]) {
		n++
	}
	return o.dottedKey(path[:n]) + o.separator(sibling) + o.inlineValue(path[n:], value)
}

func (o *Outline) inlineValue(path keyPath, value literal) string {
	switch {
	case len(path) == 0:
		return o.spell(value, true)
	case isIndex(path[0]):
		return "[" + o.inlineEntry(path, value, nil) + "]"
	}
	return "{" + o.inlineEntry(path, value, nil) + "}"
}

func (o *Outline) inlineInsertion(parent *entry, path keyPath, value literal) patch {
	last := parent.last()
	text := o.inlineEntry(path, value, last)
	switch {
	case last == nil:
		return patch{insertAt(parent.from+1, text)}
	case !o.startsLine(last.start) && o.separator(last) == ":":
		return patch{insertAt(last.to, ","+text)}
	case !o.startsLine(last.start):
		return patch{insertAt(last.to, ", "+text)}
	}
	line := "\n" + o.indent(last) + text
	if comma := o.nextToken(last.to); o.byteAt(comma) == ',' && o.endsLine(comma+1) {
		return patch{insertAt(o.endOfLine(comma), line+",")}
	}
	if o.endsLine(last.to) {
		return patch{insertAt(last.to, ","), insertAt(o.endOfLine(last.to), line)}
	}
	return patch{insertAt(last.to, ","+line)}
}

// removals returns the ways to remove entries, best first.
func (o *Outline) removals(entries []*entry) []patch {
	var p patch
	for _, e := range entries {
		p = append(p, o.removal(e)...)
	}
	last := p[len(p)-1]
	line := o.line(last.from)
	removesLastLine := last.to == len(o.text) && last.from == o.startOfLine(last.from) && last.text == ""
	if !removesLastLine || line == 1 || o.startOfLine(last.to) == last.to {
		return []patch{p}
	}
	// The content had no final line break, and gets one only if a block of text needs it.
	return []patch{append(slices.Clone(p), splice{o.lineEnd(line - 1), last.from, ""}), p}
}

func (o *Outline) removal(e *entry) patch {
	parent := e.parent
	switch {
	case parent.inline:
		return o.inlineRemoval(e)
	case o.typ != YAML:
	case len(parent.children) == 1 && (parent.parent == nil || !o.startsLine(e.start)):
		return patch{{e.start, e.to, emptySection(parent.kind)}}
	case len(parent.children) == 1: // the section would become null
		return patch{insertAt(o.afterHead(parent), " "+emptySection(parent.kind)), o.wholeLines(e.start, e.to)}
	case !o.startsLine(e.start): // the next line moves up to the dash
		return patch{{e.start, o.skipBlanks(o.wholeLines(e.start, e.to).to), ""}}
	}
	return patch{o.wholeLines(e.start, e.to)}
}

// wholeLines returns the splice that removes the lines of a range.
func (o *Outline) wholeLines(from, to int) splice {
	end := len(o.text)
	if line := o.line(to); line < len(o.lineStarts()) {
		end = o.lineStarts()[line]
	}
	return splice{o.startOfLine(from), end, ""}
}

// inlineRemoval removes an entry in brackets with the comma after it or, for the last one, before it.
func (o *Outline) inlineRemoval(e *entry) (p patch) {
	from, to := e.start, e.to
	siblings := e.parent.children
	if comma := o.nextToken(to); o.byteAt(comma) == ',' {
		if o.line(comma) > o.line(to) && o.hasJSONComment(to, comma) {
			return patch{{from, to, ""}, {comma, comma + 1, ""}}
		}
		to = o.skipBlanks(comma + 1)
	} else if len(siblings) > 1 {
		comma = o.nextToken(siblings[len(siblings)-2].to)
		if o.line(comma) == o.line(from) && !o.hasJSONComment(comma, from) {
			from = comma
		} else {
			p = patch{{comma, min(comma+1, len(o.text)), ""}}
		}
	}
	if o.startsLine(from) && o.endsLine(to) {
		return append(p, o.wholeLines(from, to))
	}
	return append(p, splice{from, to, ""})
}
