package format

import (
	"bytes"
	"strings"
)

// This file keeps the comments of JSON intact in edits. All ranges must start outside of strings and comments.

// hasJSONComment reports whether the content is JSON, and has a comment in a range.
func (o *Outline) hasJSONComment(from, to int) bool {
	return o.typ == JSON && from < to && hasJSONComments(o.text[from:to])
}

// acceptsJSONComments reports whether comments may be copied into the content. Only a comment that is already there shows
// that the file's applications accept them.
func (o *Outline) acceptsJSONComments() bool { return o.hasJSONComment(0, len(o.text)) }

// canCopy reports whether the text of a value in another content has no comments or trailing commas that this content
// doesn't accept.
func (o *Outline) canCopy(source *Outline, e *entry) bool {
	hasComma := source.typ == JSON && trailingComma(source.text[e.from:e.to]) >= 0
	if hasComma && trailingComma(o.text) < 0 {
		return false
	}
	return !source.hasJSONComment(e.from, e.to) || o.acceptsJSONComments()
}

// endsJSONLine is endsLine for JSON. It is false if a comment continues in the next line.
func (o *Outline) endsJSONLine(at int) bool {
	end := o.endOfLine(at)
	return nextJSONToken(o.text[:end], at) == end
}

// jsonCommentsAbove is commentsAbove for JSON.
func (o *Outline) jsonCommentsAbove(e *entry) []string {
	gap := e.parent.from + 1
	if i := e.parent.childrenBefore(e.start); i > 0 {
		gap = o.nextToken(e.parent.children[i-1].to) + len(",")
	}
	start, end := -1, gap
	for from, to := range JSONComments(o.text[gap:e.start]) {
		followsBlankLine := o.line(gap+from) > o.line(end)+1
		if o.startsLine(gap+from) && (start < 0 || followsBlankLine) {
			start = gap + from
		}
		end = gap + to
	}
	if start < 0 || o.line(end)+1 != o.line(e.start) {
		return nil
	}
	return strings.Split(reindent(o.text[start:end], o.indent(e), ""), "\n")
}

// jsonCommentAfter returns the comment after an entry and its comma, with the blanks before it. ok is false if the entry
// doesn't end its line.
func (o *Outline) jsonCommentAfter(e *entry) (comment string, ok bool) {
	at := e.to
	if comma := o.skipBlanks(at); o.byteAt(comma) == ',' {
		at = comma + 1
	}
	if !o.endsLine(at) {
		return "", false
	}
	return string(bytes.TrimRight(o.text[at:o.endOfLine(at)], " \t")), true
}
