package format

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"regexp"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"
)

const (
	// mostValues is the maximum number of values that expanding the aliases may add to a YAML content.
	mostValues = 1_000_000
	// mostWork is the limit for workOf. Each unit costs go-yaml about 1 µs and 300 bytes.
	mostWork = 1_000_000
	// javaLimit is the default limit of SnakeYAML, in characters.
	javaLimit = 3 << 20
)

// yamlParser parses all documents of a YAML content into nodes and checks these.
type yamlParser struct {
	*report
	s     *pairs
	base  int   // offset at which go-yaml's input starts
	lines []int // offsets of line starts, with the line breaks of YAML
	sizes map[*yaml.Node]size
	trees map[*yaml.Node]*Value // values of anchors
	used  map[*yaml.Node]bool   // anchors that an alias refers to
	extra int                   // number of values that expanding aliases has added, over all documents so far
	near  place                 // last result of `offset`; keeps long lines linear to scan
}

// place is a position as go-yaml counts it, with its offset.
type place struct{ line, column, at int }

func parseYAML(r *report, s *pairs) { newYAMLParser(r, s).documents() }

func newYAMLParser(r *report, s *pairs) *yamlParser {
	_, base := r.body()
	return &yamlParser{report: r, s: s, base: base, sizes: make(map[*yaml.Node]size), used: make(map[*yaml.Node]bool)}
}

// documents checks the content. It returns the documents, nil after an error that ends the parsing.
func (p *yamlParser) documents() []*yaml.Node {
	r, s := p.report, p.s
	text, base := r.body()
	nodes, err := r.yamlNodes()
	p.lines = nodes.lines
	if i := nodes.control; i >= 0 {
		_, n := utf8.DecodeRune(text[i:])
		r.fail("yamlControl", base+i, base+i+n)
		return nil
	}
	if nodes.isTooLarge {
		r.warn("yamlLarge", base, base, mostWork)
		s.tooLarge()
		return nil
	}
	if len(text) > javaLimit && utf8.RuneCount(text) > javaLimit {
		r.warn("yamlJava", base, base, utf8.RuneCount(text), javaLimit)
	}
	docs := nodes.documents
	for _, mark := range nodes.comments {
		at := p.offset(mark.Line, mark.Column)
		r.warn("yamlComment", at, at+1)
	}
	for i, doc := range docs {
		if !p.walk(doc, 0) || !p.expands(doc) {
			return nil
		}
		if err == nil && len(r.list) == 0 && s.wanted() {
			p.flatten(DocumentPath(i), doc, doc.Line, 0)
		}
		if r.tree != nil && err == nil {
			r.tree.Values = append(r.tree.Values, p.tree(doc))
		}
	}
	if err != nil {
		p.syntax(err)
		return nil
	}
	if len(docs) == 1 && docs[0].Kind == yaml.DocumentNode && len(docs[0].Content) == 1 {
		if n := docs[0].Content[0]; n.Kind == yaml.ScalarNode && n.ShortTag() == "!!str" && n.Style == 0 {
			p.warn("yamlPlain", p.offset(n.Line, n.Column), p.lineEnd(p.line(p.offset(n.Line, n.Column))))
		}
	}
	if s == nil {
		p.checkReaders(docs)
	}
	return docs
}

// yamlNodes is a parsed YAML text. Its offsets start after the byte order mark.
type yamlNodes struct {
	// control is the offset of the first control character, or -1. A text that has one, or is too large, isn't parsed.
	control    int
	isTooLarge bool
	// documents and comments are the results of loadYAML, and lines that of yamlLines.
	documents []*yaml.Node
	comments  []yaml.Mark
	lines     []int
}

// yamlNodes parses the text, unless an earlier pass has.
func (r *report) yamlNodes() (yamlNodes, error) {
	return cmp.Or(r.nodes, new(once[yamlNodes])).get(func() (nodes yamlNodes, err error) {
		text, _ := r.body()
		nodes.control, nodes.isTooLarge = bytes.IndexFunc(text, isControl), workOf(text) > mostWork
		if nodes.control < 0 && !nodes.isTooLarge {
			nodes.lines = yamlLines(text)
			nodes.documents, nodes.comments, err = loadYAML(r.text)
		}
		return nodes, err
	})
}

// free drops nodes that this pass has read, so that memory doesn't hold both them and its result. Shared nodes stay.
func (r *report) free(nodes []*yaml.Node) {
	if r.nodes == nil {
		clear(nodes)
	}
}

// workOf estimates the cost of parsing text by counting the characters that can start a value. Characters
// that are expensive to parse count more than once.
func workOf(text []byte) int {
	n := 0
	for i, c := range text {
		switch c {
		case ',':
			n += 2 // go-yaml moves pending tokens on the line to look for a colon
		case ':', '[', '{':
			n++
		case '-', '?', '.':
			if i+1 == len(text) || text[i+1] <= ' ' {
				n++
			}
			if i > 1 && text[i-1] == c && text[i-2] == c && (i == 2 || text[i-3] == '\n' || text[i-3] == '\r') {
				n += 4 // "---" or "...": a new document is expensive
			}
		}
	}
	return n
}

// newerYAML matches a %YAML directive with a version that go-yaml rejects, although all parsers treat 1.x
// as 1.1.
var newerYAML = regexp.MustCompile(`(?m)^\x{feff}?%YAML[ \t]+1\.[02-9]\b`)

// loadYAML returns the documents before the first error, the comments that lack a space before them, and the error. text must
// still have its byte order mark, or go-yaml would take a second one for it.
func loadYAML(text []byte) ([]*yaml.Node, []yaml.Mark, error) {
	docs, comments, err := loadWithSpaces(text)
	// Replace only after the error, because a line of a string can look like a directive.
	if e := (*yaml.LoadError)(nil); errors.As(err, &e) && e.Message == "found incompatible YAML document" {
		return loadWithSpaces(newerYAML.ReplaceAllFunc(text, func(directive []byte) []byte {
			return append(bytes.Clone(directive[:len(directive)-1]), '1')
		}))
	}
	return docs, comments, err
}

func loadDocuments(text []byte) ([]*yaml.Node, error) {
	l, err := yaml.NewLoader(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	var docs []*yaml.Node
	for {
		n := new(yaml.Node)
		if err := l.Load(n); err != nil {
			if err == io.EOF {
				return docs, nil
			}
			return docs, err
		}
		docs = append(docs, n)
	}
}

func isControl(c rune) bool {
	return c < ' ' && c != '\t' && c != '\n' && c != '\r' || c >= 0x7f && c < 0xa0 && c != 0x85 || c == 0xfffe || c == 0xffff
}

// offset converts a position of go-yaml to an offset. Lines start at 1 and end at YAML line breaks;
// columns are characters from 1.
func (p *yamlParser) offset(line, column int) int {
	if p.lines == nil {
		p.lines = yamlLines(p.text[p.base:])
	}
	if line < 1 {
		return p.base
	}
	at, from := len(p.text), 1
	switch {
	case line == p.near.line && column >= p.near.column:
		at, from = p.near.at, p.near.column
	case line <= len(p.lines):
		at = p.base + p.lines[line-1]
	}
	for ; from < column && at < len(p.text); from++ {
		_, n := utf8.DecodeRune(p.text[at:])
		at += n
	}
	p.near = place{line, from, at}
	return at
}

// yamlLines returns the offsets of line starts. NEL, LS and PS count as line breaks.
func yamlLines(text []byte) []int {
	starts := make([]int, 1, 2+bytes.Count(text, []byte{'\n'}))
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\r' && i+1 < len(text) && text[i+1] == '\n':
		case c == '\n', c == '\r':
			starts = append(starts, i+1)
		case c == 0xc2 && bytes.HasPrefix(text[i:], []byte("\u0085")):
			starts = append(starts, i+2)
		case c == 0xe2 && (bytes.HasPrefix(text[i:], []byte("\u2028")) || bytes.HasPrefix(text[i:], []byte("\u2029"))):
			starts = append(starts, i+3)
		}
	}
	return starts
}

// walk reports duplicate keys and nesting that is too deep. It returns false if the nesting is too deep.
func (p *yamlParser) walk(n *yaml.Node, depth int) bool {
	if depth > MostDepth {
		at := p.offset(n.Line, n.Column)
		p.fail("tooDeep", at, at+1, MostDepth)
		return false
	}
	if n.Kind == yaml.MappingNode {
		p.duplicates(n)
	}
	for _, c := range n.Content {
		if !p.walk(c, depth+1) {
			return false
		}
	}
	return true
}

func (p *yamlParser) duplicates(n *yaml.Node) {
	type name struct{ tag, value string }
	seen := make(map[name]*yaml.Node, len(n.Content)/2)
	for i := 0; i+1 < len(n.Content); i += 2 {
		k := n.Content[i]
		if k.Kind != yaml.ScalarNode || isMerge(k) {
			continue
		}
		id := name{k.ShortTag(), k.Value}
		if first := seen[id]; first != nil {
			line := p.line(p.offset(first.Line, 1)) // finding its column could take as long as the line is
			at := p.offset(k.Line, k.Column)
			p.fail("yamlDuplicate", at, at+len(k.Value), shown(k.Value), line)
			continue
		}
		seen[id] = k
	}
}

func isMerge(k *yaml.Node) bool {
	return k.Kind == yaml.ScalarNode && k.Value == "<<" && (k.Tag == "" || k.Tag == "!" || k.ShortTag() == "!!merge")
}

// expands reports aliases that contain themselves, and a content that would expand to too many values. It
// returns false if it has reported an error.
func (p *yamlParser) expands(doc *yaml.Node) bool {
	s, ok := p.size(doc)
	p.extra += s.extra
	if ok && p.extra > mostValues {
		p.fail("yamlExpansion", p.offset(doc.Line, doc.Column), p.offset(doc.Line, doc.Column), mostValues)
		return false
	}
	return ok
}

// size is the number of values in a node. `own` counts the values written in the node, and `extra` those added by
// expanding its aliases. `underWay` is set while the size is being computed, to detect an alias that contains
// itself.
type size struct {
	own, extra int
	underWay   bool
}

// size returns the size of n, or false if an alias contains itself.
func (p *yamlParser) size(n *yaml.Node) (size, bool) {
	const most = 1 << 40 // prevents integer overflow
	if n.Anchor != "" {
		if s, known := p.sizes[n]; known {
			return s, !s.underWay
		}
		p.sizes[n] = size{underWay: true}
	}
	total := size{own: 1}
	for _, c := range n.Content {
		alias := c.Kind == yaml.AliasNode
		if alias {
			c = c.Alias
			p.used[c] = true
		}
		s, ok := p.size(c)
		switch {
		case !ok && alias && p.sizes[c].underWay:
			p.loop(n, c)
			return size{}, false
		case !ok:
			return size{}, false
		case alias:
			total.extra += s.own + s.extra
		default:
			total.own += s.own
			total.extra += s.extra
		}
		total.extra = min(total.extra, most)
	}
	if n.Anchor != "" {
		p.sizes[n] = total
	}
	return total, true
}

// loop reports the first alias in n that refers to target.
func (p *yamlParser) loop(n, target *yaml.Node) {
	for _, c := range n.Content {
		if c.Kind == yaml.AliasNode && c.Alias == target {
			at := p.offset(c.Line, c.Column)
			p.fail("yamlLoop", at, at+1+len(c.Value), shown(c.Value))
			return
		}
	}
}

// flatten adds the pairs of n. `line` is the line number of its key, counted by YAML's line break rules.
func (p *yamlParser) flatten(path string, n *yaml.Node, line, depth int) {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	if !p.s.wanted() {
		return
	}
	if depth > MostDepth {
		p.s.tooDeep()
		return
	}
	at := func(text string, quoted bool) {
		p.s.add(Pair{path, text, quoted, p.line(p.offset(line, 1))})
	}
	switch n.Kind {
	case yaml.DocumentNode:
		for _, c := range n.Content {
			p.flatten(path, c, c.Line, depth)
		}
	case yaml.ScalarNode:
		if p.s.visit == nil {
			at(n.Value, n.ShortTag() == "!!str")
			break
		}
		from, to := p.extent(n)
		p.s.place(Pair{path, n.Value, n.ShortTag() == "!!str", 0}, from, to)
	case yaml.SequenceNode:
		if len(n.Content) == 0 {
			at("[]", false)
		}
		for i, c := range n.Content {
			p.flatten(element(path, i), c, c.Line, depth+1)
			p.release(n.Content[i : i+1])
		}
	case yaml.MappingNode:
		if len(n.Content) == 0 {
			at("{}", false)
		}
		p.members(path, n, nil, depth)
	}
}

// release frees nodes whose pairs were added, unless aliases may need them again.
func (p *yamlParser) release(nodes []*yaml.Node) {
	if len(p.sizes) == 0 {
		p.free(nodes)
	}
}

// members adds the pairs of a mapping, except for the keys in `hidden`, and adds its keys to `hidden` unless that is
// nil. The pairs that the mapping inherits through "<<" come last.
func (p *yamlParser) members(path string, n *yaml.Node, hidden map[string]bool, depth int) {
	var merged []*yaml.Node
	for i := 0; i+1 < len(n.Content); i += 2 {
		if k := n.Content[i]; isMerge(k) {
			merged = append(merged, n.Content[i+1])
		}
	}
	if merged != nil && hidden == nil {
		hidden = make(map[string]bool, len(n.Content)/2)
	}
	for i := 0; i+1 < len(n.Content); i += 2 {
		k := n.Content[i]
		name := keyText(k)
		if isMerge(k) || hidden[name] {
			continue
		}
		p.flatten(child(path, name), n.Content[i+1], k.Line, depth+1)
		if hidden == nil {
			p.release(n.Content[i : i+2])
		}
	}
	for i := 0; hidden != nil && i+1 < len(n.Content); i += 2 {
		hidden[keyText(n.Content[i])] = true
	}
	for _, m := range merged {
		p.merge(path, m, hidden, depth+1)
	}
}

// merge adds the pairs that a mapping inherits from m through "<<", except for the keys in `hidden`. If several
// merged mappings have the same key, the first one wins.
func (p *yamlParser) merge(path string, m *yaml.Node, hidden map[string]bool, depth int) {
	if m.Kind == yaml.AliasNode {
		m = m.Alias
	}
	if !p.s.wanted() {
		return
	}
	if depth > MostDepth {
		p.s.tooDeep()
		return
	}
	switch m.Kind {
	case yaml.MappingNode:
		p.members(path, m, hidden, depth)
	case yaml.SequenceNode:
		for _, c := range m.Content {
			p.merge(path, c, hidden, depth+1)
		}
	}
}

// keyText returns a key as it appears in a path.
func keyText(k *yaml.Node) string {
	if k.Kind == yaml.AliasNode {
		k = k.Alias
	}
	if k.Kind == yaml.ScalarNode {
		return k.Value
	}
	return "?"
}
