package excerpt

import (
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/content/format"
)

// This file splits lines into entries, and checks that an entry is valid by itself. It knows only the most common way to write an entry,
// and leaves all others to the parser.

const (
	maxDepth = 30
	maxName  = 200
)

// block has the lines of a content or of a section. It has at least one entry.
type block struct {
	// comments has the comments and blank lines before the first entry.
	comments string
	entries  []entry
}

// entry is a line that starts with a key, together with the lines up to the next such line of its block.
type entry struct {
	name, text string
	// value is the rest of the first line, after the key and its separator.
	value string
	key   *key
}

// head returns the first line of the entry, and body the others.
func (e *entry) head() string { return e.text[:len(e.text)-len(e.body())] }

func (e *entry) body() string {
	_, body, _ := strings.Cut(e.text, "\n")
	return body
}

// section returns the block inside an entry of YAML. ok is false if the entry has another value.
func (e *entry) section() (_ block, ok bool) {
	if !isBlankOrComment(e.value) || !hasOrdinaryCharacters(e.head()) {
		return block{}, false
	}
	return splitYAML(e.body())
}

// syntax is YAML or properties.
type syntax struct{ typ format.Type }

// splitContent returns the entries of a whole content. ok is false if it has none, or if a line belongs to none.
func (s syntax) splitContent(text string) (_ block, ok bool) {
	if s.typ == format.Properties {
		return splitProperties(text)
	}
	if first, rest, _ := strings.Cut(text, "\n"); strings.TrimSuffix(first, "\r") == "---" {
		text = rest
	}
	b, ok := splitYAML(text)
	return b, ok && indentOf(b.entries[0].text) == 0
}

// splitter collects the entries of a block.
type splitter struct {
	block
	text string
	// start is the offset of the last entry, and end that of the next line.
	start, end int
}

// begin starts an entry with the next line.
func (s *splitter) begin(name, value string) {
	s.entries = append(s.entries, entry{name: name, value: value})
	s.start = s.end
}

// add appends the next line to the last entry, or to the comments before the first entry.
func (s *splitter) add(line string) {
	s.end += len(line)
	if len(s.entries) == 0 {
		s.comments = s.text[:s.end]
	} else {
		s.entries[len(s.entries)-1].text = s.text[s.start:s.end]
	}
}

func (s *splitter) result() (_ block, ok bool) {
	return s.block, len(s.entries) > 0 && hasOrdinaryCharacters(s.comments)
}

// splitYAML splits a block mapping. A list may have the indentation of its key.
func splitYAML(text string) (_ block, ok bool) {
	s, level := splitter{text: text}, 0
	for line := range strings.Lines(text) {
		indent := indentOf(line)
		rest := withoutLineEnd(line[indent:])
		isFirst := len(s.entries) == 0
		switch {
		case isBlankOrComment(rest):
		case !isFirst && indent < level:
			return block{}, false
		case !isFirst && (indent > level || isItem(rest)):
		default:
			name, value, isEntry := cutKey(rest)
			if !isEntry {
				return block{}, false
			}
			s.begin(name, value)
			level = indent
		}
		s.add(line)
	}
	return s.result()
}

func splitProperties(text string) (_ block, ok bool) {
	s, isContinued := splitter{text: text}, false
	for line := range strings.Lines(text) {
		rest := strings.TrimLeft(withoutLineEnd(line), " \t")
		isComment := !isContinued && (isBlankOrComment(rest) || rest[0] == '!')
		switch {
		case isContinued:
		case isComment:
			if rest != "" && strings.TrimRight(rest[1:], " \t") == "---" { // It may start a document.
				return block{}, false
			}
		default:
			name := nameAt(rest)
			value := strings.TrimLeft(rest[len(name):], " ")
			if name == "" || !strings.HasPrefix(value, "=") {
				return block{}, false
			}
			s.begin(name, value[1:])
		}
		isContinued = !isComment && (len(rest)-len(strings.TrimRight(rest, `\`)))%2 == 1
		s.add(line)
	}
	return s.result()
}

// isValid reports whether an entry is a valid content by itself. Its value then doesn't depend on the entries around it.
func (s syntax) isValid(e *entry, depth int) bool {
	if s.typ == format.Properties {
		return hasOrdinaryCharacters(e.text) && (!strings.Contains(e.text, `\`) || parses(s.typ, e))
	}
	return hasOrdinaryCharacters(e.text) && (isSimple(e, depth) || parses(s.typ, e))
}

func parses(t format.Type, e *entry) bool {
	_, err := format.ReadFields(t, []byte(e.text))
	return err == nil
}

// isSimple reports whether an entry of YAML is a scalar of one line, or a block mapping or block sequence with valid entries.
func isSimple(e *entry, depth int) bool {
	body := e.body()
	first := withoutComments(body)
	switch {
	case !isBlankOrComment(e.value):
		return first == "" && isSimpleScalar(e.value)
	case first == "":
		return true
	case isItem(withoutLineEnd(first[indentOf(first):])):
		return isSimpleList(first, depth+1)
	}
	return isSimpleMapping(body, depth+1)
}

func isSimpleMapping(text string, depth int) bool {
	b, ok := splitYAML(text)
	if !ok || depth > maxDepth {
		return false
	}
	names := make(map[string]bool, len(b.entries))
	for i := range b.entries {
		e := &b.entries[i]
		if names[e.name] || !isSimple(e, depth) && !parses(format.YAML, e) {
			return false
		}
		names[e.name] = true
	}
	return true
}

// isSimpleList takes a text that starts with the first item of a list.
func isSimpleList(text string, depth int) bool {
	indent := text[:indentOf(text)]
	items, ok := strings.CutPrefix(text, indent+"- ")
	for item := range strings.SplitSeq(items, "\n"+indent+"- ") {
		line, below, _ := strings.Cut(item, "\n")
		line = withoutLineEnd(line)
		if _, _, isEntry := cutKey(line); isEntry {
			ok = ok && isSimpleMapping(indent+"  "+item, depth)
		} else {
			ok = ok && isSimpleScalar(line) && withoutComments(below) == ""
		}
	}
	return ok
}

// isSimpleScalar reports whether the rest of a line is a plain scalar, or a quoted one without escapes.
func isSimpleScalar(text string) bool {
	text = strings.TrimRight(text, " ")
	if text == "" || strings.Contains(text, "\t") {
		return false
	}
	if quote := text[:1]; quote == `"` || quote == "'" {
		inside, isClosed := strings.CutSuffix(text[1:], quote)
		return isClosed && !strings.ContainsAny(inside, quote+`\`)
	}
	text, _, _ = strings.Cut(text, " #")
	hasKey := strings.Contains(text, ": ") || strings.HasSuffix(text, ":")
	return text != "" && !hasKey && !strings.Contains(" -?:,[]{}#&*!|>%@`", text[:1])
}

// cutKey splits a line of YAML such as "port: 8080" that has neither indentation nor a line end.
func cutKey(line string) (name, value string, ok bool) {
	name = nameAt(line)
	value, ok = strings.CutPrefix(line[len(name):], ":")
	isSeparated := value == "" || value[0] == ' '
	return name, value[indentOf(value):], ok && name != "" && isSeparated
}

// nameAt returns the key at the start of a line, or "" if there is none that needs no quotes or escapes.
func nameAt(line string) string {
	for i := range min(len(line), maxName) {
		switch c := line[i]; {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9', c == '_', c >= utf8.RuneSelf:
		case i > 0 && strings.IndexByte(".-[]/", c) >= 0:
		default:
			return line[:i]
		}
	}
	return ""
}

// hasOrdinaryCharacters reports whether a text is free of control characters, invalid bytes, and line breaks other than LF and CRLF.
func hasOrdinaryCharacters(text string) bool {
	for i, c := range text {
		switch {
		case ' ' <= c && c <= '~', c == '\n', c == '\t':
		case c == '\r' && strings.HasPrefix(text[i:], "\r\n"):
		case c < '\u00a0', c == '\u2028', c == '\u2029', c == '\ufeff', utf8.RuneError <= c && c <= '\uffff':
			return false
		}
	}
	return true
}

// withoutComments returns a text from its first line that is neither blank nor a comment.
func withoutComments(text string) string {
	for line := range strings.Lines(text) {
		if !isBlankOrComment(withoutLineEnd(line[indentOf(line):])) {
			break
		}
		text = text[len(line):]
	}
	return text
}

func indentOf(line string) (n int) {
	for n < len(line) && line[n] == ' ' {
		n++
	}
	return n
}

func withoutLineEnd(line string) string {
	return strings.TrimSuffix(strings.TrimSuffix(line, "\n"), "\r")
}

// isBlankOrComment and isItem take a line without its indentation.
func isBlankOrComment(rest string) bool { return rest == "" || rest[0] == '#' }
func isItem(rest string) bool           { return rest == "-" || strings.HasPrefix(rest, "- ") }
