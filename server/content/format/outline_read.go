package format

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/pelletier/go-toml/v2/unstable"
	"go.yaml.in/yaml/v4"

	"github.com/nacre-server/nacre/server/base/fastjson"
)

// This file finds the entries of an Outline. It builds no Values, which would double the memory.

// read checks the content and, if it is valid, finds its entries.
func (o *Outline) read(s *pairs) {
	_, base := o.body()
	switch o.typ {
	case Properties:
		o.addDocument(base)
		(&propParser{report: o.report, s: s, outline: o}).all()
	case YAML:
		parser := newYAMLParser(o.report, s)
		documents := parser.documents()
		if len(o.list) == 0 {
			o.readYAML(parser, documents)
		}
	case JSON:
		o.isJSON = true
		parseJSON(o.report, s)
		if len(o.list) == 0 {
			o.readJSON(o.addDocument(o.nextToken(base)))
		}
	case TOML:
		parseTOML(o.report, s)
		if len(o.list) == 0 {
			o.readTOML()
		}
	}
}

// byteAt returns the byte at an offset, 0 at the end.
func (r *report) byteAt(at int) byte {
	if at >= len(r.text) {
		return 0
	}
	return r.text[at]
}

// skipBlanks returns the offset after the spaces and tabs at an offset.
func (r *report) skipBlanks(at int) int {
	for isBlank(r.byteAt(at)) {
		at++
	}
	return at
}

// nextToken returns the offset after the white space and comments at an offset.
func (r *report) nextToken(at int) int {
	if r.isJSON {
		return nextJSONToken(r.text, at)
	}
	for at < len(r.text) {
		switch c := r.text[at]; {
		case c == '#':
			at = r.endOfLine(at)
		case c <= ' ':
			at++
		default:
			return at
		}
	}
	return len(r.text)
}

// nextItem is like nextToken, and also skips a comma.
func (r *report) nextItem(at int) int {
	at = r.nextToken(at)
	if r.byteAt(at) == ',' {
		return r.nextToken(at + 1)
	}
	return at
}

func (r *report) endOfLine(at int) int { return r.lineEnd(r.line(at)) }

// startOfLine never returns an offset in the byte order mark.
func (r *report) startOfLine(at int) int {
	_, first := r.body()
	return max(first, r.lineStarts()[r.line(at)-1])
}

// closeInline sets the end of an entry in brackets, after its children were read.
func (o *Outline) closeInline(e *entry) {
	end := e.from + 1
	if last := e.last(); last != nil {
		end = last.to
	}
	e.inline = true
	e.to = min(o.nextItem(end)+1, len(o.text))
}

// readJSON reads the value after the head of an entry.
func (o *Outline) readJSON(e *entry) {
	e.from = o.nextToken(e.head)
	e.kind = jsonKind(o.text[e.from])
	if !e.isSection() {
		e.value, e.to = o.jsonScalar(e.from)
		if e.kind == Null {
			e.value = "null"
		}
		return
	}
	at := o.nextToken(e.from + 1)
	for o.text[at] != ']' && o.text[at] != '}' && o.values <= o.mostValues {
		child := &entry{start: at, head: at}
		if e.kind == List {
			child.names = keyPath{indexStep(len(e.children))}
		} else {
			name, end := o.jsonScalar(at)
			child.names, child.head = keyPath{{name: name}}, o.nextToken(end)+len(":")
		}
		o.readJSON(o.add(e, child))
		at = min(o.nextItem(child.to), len(o.text)-1)
	}
	o.closeInline(e)
}

func (o *Outline) jsonScalar(at int) (text string, end int) {
	scanner := fastjson.Scanner{Text: o.text, At: at}
	v, _ := scanner.Scalar() // the content is valid
	return v.String(), scanner.At
}

// addProperty adds the logical line between two offsets to the last document.
func (o *Outline) addProperty(name, value string, start, end int) {
	e := o.add(o.documents[len(o.documents)-1], &entry{names: keyPath{{name: name}}, kind: String, value: value, start: start, to: end})
	e.head = e.start + propertyKeyEnd(o.text[e.start:e.to])
	if at := o.skipBlanks(e.head); isSeparator(o.byteAt(at)) {
		e.head = at + 1
	}
	e.from = min(o.skipBlanks(e.head), e.to)
}

// readTOML makes every table with a header a child of the document.
func (o *Outline) readTOML() {
	text, base := o.body()
	p := &tomlParser{report: o.report, base: base}
	document := o.addDocument(base)
	table := document
	items := make(map[string]int) // lengths of the arrays of tables
	p.u.Reset(text)
	for p.u.NextExpression() {
		n := p.u.Expression()
		if n.Kind == unstable.KeyValue {
			table.to = o.readTOMLPair(p, n, table).to
			continue
		}
		names := p.names(n.Key())
		end := o.endOfLine(names[0].from)
		table = &entry{kind: Object, start: o.startOfLine(names[0].from), head: end, from: end, to: end}
		id := ""
		for i, name := range names {
			table.names = append(table.names, step{name: name.text})
			id += fmt.Sprintf("%q", name.text)
			if n.Kind == unstable.ArrayTable && i == len(names)-1 {
				items[id]++
			}
			if count := items[id]; count > 0 {
				table.names = append(table.names, indexStep(count-1))
				id = element(id, count-1)
			}
		}
		o.add(document, table)
	}
}

func (o *Outline) readTOMLPair(p *tomlParser, n *unstable.Node, parent *entry) *entry {
	names := p.names(n.Key())
	e := &entry{start: names[0].from, head: o.skipBlanks(names[len(names)-1].to) + 1}
	for _, name := range names {
		e.names = append(e.names, step{name: name.text})
	}
	o.readTOMLValue(p, n.Value(), o.add(parent, e))
	return e
}

func (o *Outline) readTOMLValue(p *tomlParser, n *unstable.Node, e *entry) {
	e.from = o.nextToken(e.head)
	e.to = e.from + len(n.Data)
	e.kind, e.value = String, string(n.Data)
	switch n.Kind {
	case unstable.Array:
		e.kind = List
		end := e.from + 1
		for it := n.Children(); it.Next(); {
			at := o.nextItem(end)
			item := o.add(e, &entry{names: keyPath{indexStep(len(e.children))}, start: at, head: at})
			o.readTOMLValue(p, it.Node(), item)
			end = item.to
		}
		o.closeInline(e)
	case unstable.InlineTable:
		e.kind = Object
		for it := n.Children(); it.Next(); {
			o.readTOMLPair(p, it.Node(), e)
		}
		o.closeInline(e)
	case unstable.String:
		e.to = e.from + int(n.Raw.Length)
	case unstable.Bool:
		e.kind = Bool
	case unstable.Integer, unstable.Float:
		e.kind = Number
	}
}

// yamlOutliner converts the nodes of go-yaml to entries.
type yamlOutliner struct {
	*Outline
	parser  *yamlParser
	anchors map[*yaml.Node]*entry
}

func (o *Outline) readYAML(parser *yamlParser, documents []*yaml.Node) {
	_, base := o.body()
	y := &yamlOutliner{o, parser, make(map[*yaml.Node]*entry)}
	for _, n := range documents {
		document := o.addDocument(y.parser.offset(n.Line, n.Column))
		if len(n.Content) == 1 && !isEmptyNode(n.Content[0]) {
			y.read(n.Content[0], document)
		}
	}
	if len(documents) == 0 { // only comments
		o.addDocument(base)
	}
}

func isEmptyNode(n *yaml.Node) bool {
	return n.Kind == yaml.ScalarNode && n.Value == "" && n.Style&quotedStyles == 0
}

func (y *yamlOutliner) read(n *yaml.Node, e *entry) {
	if n.Anchor != "" {
		y.anchors[n] = e
	}
	e.from = y.skipAnchorAndTag(y.parser.offset(n.Line, n.Column))
	switch n.Kind {
	case yaml.AliasNode:
		e.alias, e.value = y.anchors[n.Alias], n.Value
		e.to = min(e.from+len("*")+len(n.Value), len(y.text))
		if e.alias != nil && e.alias.usedBy == nil {
			e.alias.usedBy = e
		}
		return
	case yaml.ScalarNode:
		y.readScalar(n, e)
		return
	case yaml.SequenceNode:
		y.readItems(n, e)
	case yaml.MappingNode:
		y.readMembers(n, e)
	}
	bracket := y.byteAt(e.from) == emptySection(e.kind)[0] // [a: b] has a mapping without braces
	if len(e.children) == 0 || n.Style&yaml.FlowStyle != 0 && bracket {
		y.closeInline(e)
	} else {
		e.to = e.last().to
	}
}

func (y *yamlOutliner) readScalar(n *yaml.Node, e *entry) {
	e.kind, e.value = String, n.Value
	switch n.ShortTag() {
	case "!!null":
		e.kind = Null
	case "!!bool":
		e.kind = Bool
	case "!!int", "!!float":
		e.kind = Number
	}
	if isPlain(n) && isSwitchWord(n.Value) {
		e.kind = Bool
	}
	if isPlain(n) && e.kind == String {
		_, e.javaNumber = javaText(n.Value)
	}
	if isEmptyNode(n) {
		e.from = y.afterHead(e)
		e.to = e.from
		return
	}
	e.from, e.to = y.parser.extent(n)
	if n.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0 && strings.TrimSpace(n.Value) == "" {
		e.to = y.endOfLine(e.from)
	}
}

// afterHead returns the offset after the separator of a YAML entry, and after an anchor or tag in the same line.
func (o *Outline) afterHead(e *entry) int {
	end := e.head
	for {
		at := o.skipBlanks(end)
		if c := o.byteAt(at); c != '&' && c != '!' {
			return end
		}
		length := bytes.IndexAny(o.text[at:], " \t\r\n,]}")
		if length < 0 {
			return len(o.text)
		}
		end = at + length
	}
}

func (y *yamlOutliner) readItems(n *yaml.Node, e *entry) {
	e.kind = List
	end := e.from
	for i, c := range n.Content {
		item := y.add(e, &entry{names: keyPath{indexStep(i)}})
		if n.Style&yaml.FlowStyle != 0 {
			item.start = y.parser.offset(c.Line, c.Column)
			item.head = item.start
		} else {
			item.start = y.nextToken(end)
			item.head = min(item.start+len("-"), len(y.text))
		}
		y.read(c, item)
		end = item.to
		y.free(n.Content[i : i+1])
	}
}

func (y *yamlOutliner) readMembers(n *yaml.Node, e *entry) {
	e.kind = Object
	for i := 0; i+1 < len(n.Content); i += 2 {
		k := n.Content[i]
		start := y.parser.offset(k.Line, k.Column)
		key := &entry{start: start, head: start, parent: e}
		y.read(k, key)
		member := y.add(e, &entry{names: keyPath{{name: keyText(k)}}, start: start, head: key.to, merges: isMerge(k)})
		if colon := y.nextToken(key.to); y.byteAt(colon) == ':' {
			member.head = colon + 1
		}
		y.read(n.Content[i+1], member)
		y.free(n.Content[i : i+2])
	}
}
