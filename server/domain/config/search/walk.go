package search

import (
	"bytes"
	"strconv"
	"sync"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/content/format"
)

// syntax is the notation of a content, which determines how its keys are found.
type syntax uint8

const (
	plain syntax = iota // no keys
	yaml
	properties
	toml
	jsonText
	xmlText
	unnamed // walk detects it from the content, which costs too much to do before it is needed
)

// syntaxOf returns the syntax of the format that format.TypeOf finds for a configuration.
func syntaxOf(typ, dataID string) syntax {
	if t, ok := format.Named(typ, dataID); ok {
		return syntaxOfFormat(t)
	}
	return unnamed
}

func syntaxOfFormat(t format.Type) syntax {
	switch t {
	case format.YAML:
		return yaml
	case format.Properties:
		return properties
	case format.TOML:
		return toml
	case format.JSON:
		return jsonText
	case format.XML:
		return xmlText
	}
	return plain
}

// of returns the syntax of a content, which is never `unnamed`.
func (t syntax) of(content []byte) syntax {
	if t == unnamed {
		return syntaxOfFormat(format.Detect("", content))
	}
	return t
}

// visit is called for each key with its full path, the text after it in the same line, and the offset of the
// line (in JSON, of the key). If the value continues, visit may be called again with the same path for each
// further line. path and value are valid only until visit returns. If visit returns false, the walk ends.
type visit func(path, value []byte, start int) bool

// walk finds the keys of a content in one pass, with almost no allocations. It is made for searching, not for
// validation: it supports the common forms of each syntax and tolerates invalid content. walkAll adds the other
// forms.
//
// It shares the JSON tokenizer, the properties splitter and the escapes with package format, but uses a full parser
// only for XML. The parsers stop at the first error and are slower: 40 times for YAML, 15 for TOML and properties,
// 5 for JSON (BenchmarkKeys). Even if only the prefilter's candidates are parsed, the key searches of
// BenchmarkFind take 13 to 74 times the CPU time.
func walk(t syntax, content []byte, f visit) {
	w := walkers.Get().(*walker)
	w.content, w.at, w.start, w.visit, w.path, w.levels = content, 0, 0, f, w.path[:0], w.levels[:0]
	defer func() {
		w.content, w.visit = nil, nil
		if cap(w.decoded) > maxParsed {
			w.decoded = nil
		}
		walkers.Put(w)
	}()
	switch t.of(content) {
	case yaml:
		w.yaml()
	case properties:
		w.properties()
	case toml:
		w.toml()
	case jsonText:
		w.json(&fastjson.Scanner{Text: format.BlankJSONComments(content)}, false)
	case xmlText:
		walkParsed(format.XML, content, f)
	case plain, unnamed:
	}
}

// walkers are reused, because a search may walk through 100,000 contents.
var walkers = sync.Pool{New: func() any { return new(walker) }}

type walker struct {
	content []byte
	at      int
	start   int // offset of the current line or, in JSON, of the current key
	visit   visit
	path    []byte
	levels  []level
	decoded []byte // buffer for a text without its escapes
}

// level is a key or list element that contains the current line.
type level struct {
	indent int
	length int // length of the path outside this level
	index  int // index of the element, -1 for a key
}

// Limits on the nesting depth and on the length of a path.
const (
	maxLevels = 100
	maxPath   = 1024
)

// next returns the next line without its line break, or false at the end of the content.
func (w *walker) next() ([]byte, bool) {
	if w.at >= len(w.content) {
		return nil, false
	}
	rest := w.content[w.at:]
	n := bytes.IndexByte(rest, '\n')
	if n < 0 {
		n = len(rest)
	}
	w.start = w.at
	w.at += n + 1
	return bytes.TrimSuffix(rest[:n], []byte{'\r'}), true
}

func (w *walker) pushKey(indent int, key []byte) {
	w.levels = append(w.levels, level{indent, len(w.path), -1})
	if len(w.path) > 0 {
		w.path = append(w.path, '.')
	}
	w.path = append(w.path, key[:min(len(key), max(maxPath-len(w.path), 0))]...)
}

func (w *walker) pushIndex(indent, index int) {
	w.levels = append(w.levels, level{indent, len(w.path), index})
	w.path = append(strconv.AppendInt(append(w.path, '['), int64(index), 10), ']')
}

func (w *walker) pop() level {
	l := w.levels[len(w.levels)-1]
	w.levels = w.levels[:len(w.levels)-1]
	w.path = w.path[:l.length]
	return l
}

// popTo removes all levels at indent or deeper.
func (w *walker) popTo(indent int) {
	for len(w.levels) > 0 && w.levels[len(w.levels)-1].indent >= indent {
		w.pop()
	}
}

// yaml reads block collections. Lines without a key belong to the previous key.
func (w *walker) yaml() {
	block := -1 // the indent of the key of a block scalar, -1 outside of one
	documents := 0
	for {
		line, ok := w.next()
		if !ok {
			return
		}
		text := bytes.TrimLeft(line, " ")
		indent := len(line) - len(text)
		if block >= 0 && (indent > block || len(text) == 0) {
			if len(text) > 0 && !w.visit(w.path, text, w.start) {
				return
			}
			continue
		}
		block = -1
		if len(text) == 0 || text[0] == '#' || text[0] == '%' {
			continue
		}
		if indent == 0 && bytes.HasPrefix(text, []byte("---")) {
			w.popTo(0)
			w.path = append(w.path[:0], format.DocumentPath(documents)...)
			documents++
			continue
		}
		documents = max(documents, 1)
		if len(w.levels) > maxLevels {
			w.popTo(indent)
		}
		for len(w.levels) <= maxLevels && text[0] == '-' && (len(text) == 1 || text[1] == ' ') {
			w.element(indent)
			rest := bytes.TrimLeft(text[1:], " ")
			indent += len(text) - len(rest)
			if text = rest; len(text) == 0 {
				break
			}
		}
		value := text
		if key, after, ok := yamlKey(text); ok {
			if text[0] == '"' {
				key = w.unescape(format.YAML, key)
			}
			w.popTo(indent)
			w.pushKey(indent, key)
			value = after
		}
		if len(value) > 0 && value[0] == '&' { // an anchor
			_, value, _ = bytes.Cut(value, []byte{' '})
		}
		if len(value) > 0 && (value[0] == '{' || value[0] == '[') {
			// `value` is a subslice of `line`, so the difference between their capacities is its offset in the
			// line.
			if !w.flow(w.start + cap(line) - cap(value)) {
				return
			}
			continue
		}
		if !w.visit(w.path, w.scalar(format.YAML, value), w.start) {
			return
		}
		if len(value) > 0 && (value[0] == '|' || value[0] == '>') {
			block = indent
			if n := len(w.levels); n > 0 {
				block = w.levels[n-1].indent
			}
		}
	}
}

// flow reads the YAML flow collection that starts at offset `from`, and moves w to the line after the collection.
// It returns false if the walk must end.
func (w *walker) flow(from int) bool {
	more := true
	inner := walker{path: w.path, visit: func(path, value []byte, start int) bool {
		more = w.visit(path, value, start)
		return more
	}}
	s := fastjson.Scanner{Text: w.content, At: from}
	inner.json(&s, true)
	if s.At > w.at {
		w.at = s.At
		w.next()
	}
	return more
}

// element moves to the next element of the list at indent, or starts the list.
func (w *walker) element(indent int) {
	index := 0
	for len(w.levels) > 0 {
		top := w.levels[len(w.levels)-1]
		if top.indent < indent || top.indent == indent && top.index < 0 {
			break
		}
		if w.pop(); top.indent == indent {
			index = top.index + 1
			break
		}
	}
	w.pushIndex(indent, index)
}

// yamlKey splits a line without indentation into key and value.
func yamlKey(text []byte) (key, value []byte, ok bool) {
	from := 0
	if len(text) > 0 && (text[0] == '"' || text[0] == '\'') {
		end := bytes.IndexByte(text[1:], text[0])
		if end < 0 {
			return nil, nil, false
		}
		from = end + 2
	} else if len(text) > 0 && (text[0] == '{' || text[0] == '[') {
		return nil, nil, false
	}
	for i := from; i < len(text); i++ {
		switch text[i] {
		case '#':
			if i > 0 && text[i-1] == ' ' {
				return nil, nil, false
			}
		case ':':
			if i+1 == len(text) || text[i+1] == ' ' || text[i+1] == '\t' {
				return unquote(bytes.TrimRight(text[:i], " ")), bytes.TrimSpace(text[i+1:]), true
			}
		}
		if from > 0 && text[i] != ':' && text[i] != ' ' {
			return nil, nil, false // a quoted text can be followed only by a colon
		}
	}
	return nil, nil, false
}

// unquote removes quotation marks and any comment after them.
func unquote(value []byte) []byte {
	if len(value) > 1 && (value[0] == '"' || value[0] == '\'') {
		if end := bytes.LastIndexByte(value[1:], value[0]); end >= 0 {
			return value[1 : end+1]
		}
	}
	return value
}

// scalar returns the text of a YAML or TOML value without quotes, escapes and comment. It is valid until the next call.
func (w *walker) scalar(t format.Type, value []byte) []byte {
	switch {
	case len(value) == 0:
	case value[0] == '"':
		return w.unescape(t, unquote(value))
	case value[0] == '\'':
		if value = unquote(value); t == format.YAML && bytes.Contains(value, twoQuotes) {
			return bytes.ReplaceAll(value, twoQuotes, twoQuotes[:1])
		}
	case value[0] == '#':
		return nil
	case value[0] != '[' && value[0] != '{' && bytes.IndexByte(value, '#') > 0:
		value, _, _ = bytes.Cut(value, []byte(" #"))
	}
	return value
}

// twoQuotes is how YAML escapes a quote in single quotes.
var twoQuotes = []byte("''")

// unescape returns a text with its escapes decoded. It is valid until the next call.
func (w *walker) unescape(t format.Type, text []byte) []byte {
	if bytes.IndexByte(text, '\\') < 0 {
		return text
	}
	w.decoded = format.AppendUnescaped(w.decoded[:0], t, text)
	return w.decoded
}

// properties visits each natural line. After the last line of a continued value, it also visits the whole value.
func (w *walker) properties() {
	var splitter format.PropertySplitter
	var whole []byte
	documents, prefix := 0, ""
	for line, more := w.next(); more; line, more = w.next() {
		l, ok := splitter.Split(line)
		if !ok {
			if format.StartsDocument(w.content, w.start) {
				documents++
				prefix = format.DocumentPath(documents) + "."
			}
			continue
		}
		if l.First {
			w.path, whole = append(w.path[:0], prefix...), whole[:0]
		}
		key := w.unescape(format.Properties, l.Key)
		w.path = append(w.path, key[:min(len(key), max(maxPath-len(w.path), 0))]...)
		value := w.unescape(format.Properties, l.Value)
		if !w.visit(w.path, value, w.start) {
			return
		}
		if splitter.Continues() || !l.First {
			whole = append(whole, value...)
		}
		if !splitter.Continues() && !l.First && !w.visit(w.path, whole, w.start) {
			return
		}
	}
}

func (w *walker) toml() {
	var table []byte // path of the current table
	var open []byte  // end mark of the current multi-line string
	lists := tableLists{}
	for {
		line, ok := w.next()
		if !ok {
			return
		}
		text := bytes.TrimSpace(line)
		if open != nil {
			if bytes.Contains(text, open) {
				open = nil
			}
			if !w.visit(w.path, text, w.start) {
				return
			}
			continue
		}
		if len(text) == 0 || text[0] == '#' {
			continue
		}
		if name, list, ok := tomlTable(text); ok {
			table = lists.pathOf(table[:0], name, list)
			w.path = append(w.path[:0], table...)
			if !w.visit(w.path, nil, w.start) {
				return
			}
			continue
		}
		value := text
		if key, after, ok := bytes.Cut(text, []byte("=")); ok && text[0] != '"' || ok && bytes.Count(key, []byte{'"'}) == 2 {
			w.path = append(w.path[:0], table...)
			if len(table) > 0 {
				w.path = append(w.path, '.')
			}
			key = unquote(bytes.TrimSpace(key))
			w.path = append(w.path, key[:min(len(key), maxPath)]...)
			value = bytes.TrimSpace(after)
			for _, marks := range [][]byte{[]byte(`"""`), []byte(`'''`)} {
				if bytes.HasPrefix(value, marks) && !bytes.Contains(value[3:], marks) {
					open = marks
				}
			}
		}
		if !w.visit(w.path, w.scalar(format.TOML, value), w.start) {
			return
		}
		// A list of plain values in one line is written as in YAML.
		isList := open == nil && len(value) < len(text) && bytes.HasPrefix(value, []byte("["))
		if isList && bytes.HasSuffix(value, []byte("]")) && !w.flow(w.start+cap(line)-cap(value)) {
			return
		}
	}
}

// tomlTable parses [name] or [[name]].
func tomlTable(text []byte) (name []byte, list, ok bool) {
	if text[0] != '[' {
		return nil, false, false
	}
	end := bytes.IndexByte(text, ']')
	if end < 0 {
		return nil, false, false
	}
	if name = text[1:min(end, maxPath)]; len(name) > 0 && name[0] == '[' {
		return bytes.TrimSpace(name[1:]), true, true
	}
	name = bytes.TrimSpace(name)
	return name, false, len(name) > 0 && bytes.IndexByte(name, ',') < 0
}

// tableLists has the index of the latest item of each list of tables, by the list's path, such as servers[0].disk.
type tableLists map[string]int

// pathOf appends the path of the table with this header to `path`. isList means that the header starts the next item of a list.
func (lists tableLists) pathOf(path, name []byte, isList bool) []byte {
	for {
		part, rest, hasMore := bytes.Cut(name, []byte("."))
		path = append(path, part...)
		index, exists := lists[string(path)]
		if isList && !hasMore {
			if exists {
				index++
			}
			lists[string(path)], exists = index, true
		}
		if exists {
			path = append(strconv.AppendInt(append(path, '['), int64(index), 10), ']')
		}
		if !hasMore {
			return path
		}
		path, name = append(path, '.'), rest
	}
}
