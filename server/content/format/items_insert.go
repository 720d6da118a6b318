package format

import (
	"bytes"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Insert copies items of a list, with their text and comments, into the same list of the content. The items that it has keep
// their bytes, apart from the indexes of properties. `all` must be in order, as Insertions returns it.
func (e *FieldEditor) Insert(from *Field, all []Insertion) error {
	own, err := e.Fields.Match(from)
	if err != nil || len(all) == 0 {
		return err
	}
	source, target := from.Items(e.plain), own.Items(e.plain)
	if len(target) == 0 && len(all) == len(source) {
		return e.Assign([]Assignment{{from, from}})
	}
	refusal := fault.New(fault.Invalid, "can't add the new items to %s as it is written; edit the content instead", from.Key)
	if len(target) == 0 || from.in.typ != e.o.typ {
		return refusal
	}
	in := inserter{Outline: e.o, own: own, from: from, source: source, target: target, before: make([][]int, len(target)+1)}
	for _, one := range all {
		in.before[one.At] = append(in.before[one.At], one.Item)
	}
	isRight := func(fields *Fields) bool {
		sameValue := func(a, b Item) bool { return a.Value == b.Value }
		return slices.EqualFunc(fields.bySpelling[own.spelled].Items(e.plain), in.result(), sameValue)
	}
	// The text of an item can depend on anchors, so the second attempt writes its values.
	if !e.tryIf(in.patch(from.hasItemEntries()), isRight) && !e.tryIf(in.patch(false), isRight) {
		return refusal
	}
	e.expect(from)
	return nil
}

// inserter writes the items of one list into another.
type inserter struct {
	*Outline
	own, from      *Field
	source, target []Item
	// before has the indexes of the new items for each position in the target.
	before [][]int
}

func (in *inserter) result() (items []Item) {
	for at, added := range in.before {
		for _, i := range added {
			items = append(items, in.source[i])
		}
		items = append(items, in.target[at:min(at+1, len(in.target))]...)
	}
	return items
}

// patch returns nil if the list is written in a way that it doesn't support. Without `copyText`, items become JSON.
func (in *inserter) patch(copyText bool) (p patch) {
	var insert func(at int, added []int, copyText bool) patch
	switch {
	case in.typ == Properties:
		return in.properties()
	case in.own.isBlockList():
		insert = in.blockItems
	case in.own.hasItemEntries():
		insert = in.inlineItems
	case in.typ == TOML && in.own.entry == nil && in.from.entry == nil:
		insert = in.tables
	default:
		return nil
	}
	for at, added := range in.before {
		if len(added) > 0 {
			p = append(p, insert(at, added, copyText)...)
		}
	}
	return p
}

func (in *inserter) blockItems(at int, added []int, copyText bool) (p patch) {
	list := in.own.entry
	indent, end := in.indent(list.children[0]), list.head
	if at > 0 {
		end = list.children[at-1].to
	}
	for _, i := range added {
		text := "\n" + indent + "- " + in.inlineText(i, indent, copyText)
		if copyText && in.from.in.isBlockList(in.from.entry) {
			text = in.from.itemLines(i, indent)
		}
		p = append(p, insertAt(in.endOfLine(end), text))
	}
	return p
}

// inlineText returns an item of the source as it can stand in brackets.
func (in *inserter) inlineText(i int, indent string, copyText bool) string {
	source := in.from.in
	if !copyText || !in.from.entry.inline {
		return source.listText(in.source[i].leaves, 1, false)
	}
	item := in.from.entry.children[i]
	return reindent(source.text[item.start:item.to], source.indentOfLine(item), indent)
}

func (in *inserter) inlineItems(at int, added []int, copyText bool) patch {
	items := in.own.entry.children
	neighbor := items[max(at-1, 0)]
	indent, separator := in.indentOfLine(neighbor), " "
	ownLines := in.startsLine(neighbor.start)
	if ownLines {
		separator = "\n" + indent
	}
	texts := make([]string, len(added))
	for n, i := range added {
		texts[n] = in.inlineText(i, indent, copyText)
	}
	text := strings.Join(texts, ","+separator)
	comma := in.nextToken(neighbor.to)
	switch { // a comment at the end of the neighbor's line stays there
	case at == 0:
		return patch{insertAt(neighbor.start, text+","+separator)}
	case ownLines && in.byteAt(comma) == ',' && in.endsLine(comma+1):
		return patch{insertAt(in.endOfLine(comma), separator+text+",")}
	case ownLines && in.byteAt(comma) != ',' && in.endsLine(neighbor.to):
		return patch{insertAt(neighbor.to, ","), insertAt(in.endOfLine(neighbor.to), separator+text)}
	}
	return patch{insertAt(neighbor.to, ","+separator+text)}
}

// tables inserts items of an array of tables.
func (in *inserter) tables(at int, added []int, _ bool) (p patch) {
	for _, i := range added {
		from, to := in.source[i].lines()
		text := reindent(in.from.in.text[from:to], "", "")
		if at == 0 {
			start, _ := in.target[0].lines()
			p = append(p, insertAt(start, text+"\n\n"))
		} else {
			_, end := in.target[at-1].lines()
			p = append(p, insertAt(end, "\n\n"+text))
		}
	}
	return p
}

// lines returns the range of the tables or properties of an item, with the comments above them.
func (item Item) lines() (from, to int) {
	o, first := item.list.in, item.leaves[0].entry
	for first.parent.parent != nil {
		first = first.parent
	}
	line := o.line(first.start) - len(o.commentsAbove(first))
	return o.startOfLine(o.lineStarts()[line-1]), o.endOfLine(item.leaves[len(item.leaves)-1].entry.to)
}

// properties inserts the lines of items, and renumbers the later ones.
func (in *inserter) properties() (p patch) {
	index := 0
	for at, added := range in.before {
		for _, i := range added {
			text := in.propertyLines(in.source[i], index)
			index++
			if at == 0 {
				start, _ := in.target[0].lines()
				p = append(p, insertAt(start, text+"\n"))
			} else {
				_, end := in.target[at-1].lines()
				p = append(p, insertAt(end, "\n"+text))
			}
		}
		if at < len(in.target) {
			p = append(p, in.renumbering(in.target[at], index)...)
			index++
		}
	}
	return p
}

func (in *inserter) propertyLines(item Item, index int) string {
	var lines []string
	source := in.from.in
	for _, l := range item.leaves {
		key := slices.Concat(in.own.path, keyPath{indexStep(index)}, l.path[1:]).String()
		keyEnd := l.entry.start + propertyKeyEnd(source.text[l.entry.start:l.entry.to])
		lines = append(lines, source.commentsAbove(l.entry)...)
		lines = append(lines, in.spellName(key)+reindent(source.text[keyEnd:l.entry.to], "", ""))
	}
	return strings.Join(lines, "\n")
}

func (in *inserter) renumbering(item Item, index int) (p patch) {
	for _, l := range item.leaves {
		old := l.path[0].name
		if i := bytes.Index(in.text[l.entry.start:l.entry.head], []byte(old)); i >= 0 {
			at := l.entry.start + i
			p = append(p, splice{at, at + len(old), indexStep(index).name})
		}
	}
	return p
}
