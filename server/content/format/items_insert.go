package format

import (
	"bytes"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Insert copies items of the list `from`, with their formatting and comments, into the corresponding list of the edited content. The text
// of the existing items doesn't change, except that indexes in a properties file are renumbered. `all` must be in the order in which
// Insertions returns it.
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
	// The first attempt copies the items' text, which may refer to YAML anchors that the target lacks. The second attempt writes the
	// resolved values.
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
	// before[i] lists the source's items, by index, that are inserted before item i of the target. The last element lists the items to
	// append.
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

// patch returns the text edits that insert the items, or nil if the list's syntax isn't supported. If `copyText` is false, the items are
// written as JSON instead of being copied from the source's text.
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

func (in *inserter) blockItems(at int, added []int, copyText bool) patch {
	list := in.own.entry
	indent, end := in.indent(list.children[0]), list.head
	if at > 0 {
		end = list.children[at-1].to
	}
	var lines strings.Builder
	for _, i := range added {
		text := "\n" + indent + "- " + in.inlineText(i, indent, copyText)
		if copyText && in.from.in.isBlockList(in.from.entry) {
			text = in.from.itemLines(i, indent)
		}
		lines.WriteString(text)
	}
	if at == 0 && in.own.isTopList() {
		return patch{insertAt(in.startOfComments(list.children[0]), strings.TrimLeft(lines.String(), "\n")+"\n")}
	}
	return patch{insertAt(in.endOfLine(end), lines.String())}
}

// inlineText returns the text of the source's item i in a form that is valid in an inline list, such as [a, b].
func (in *inserter) inlineText(i int, indent string, copyText bool) string {
	source := in.from.in
	if !copyText || !in.from.entry.inline || !in.canCopy(source, in.from.entry.children[i]) {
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
	switch {
	case ownLines:
		separator = "\n" + indent
	case in.typ == JSON && bytes.Contains(in.text[neighbor.start:neighbor.to], []byte(`":"`)): // minified
		separator = ""
	}
	texts := make([]string, len(added))
	for n, i := range added {
		texts[n] = in.inlineText(i, indent, copyText)
	}
	text := strings.Join(texts, ","+separator)
	comma := in.nextToken(neighbor.to)
	switch { // A comment at the end of the neighboring item's line must stay on that line.
	case at == 0:
		return patch{insertAt(neighbor.start, text+","+separator)}
	case ownLines && in.byteAt(comma) == ',' && in.endsLine(comma+1):
		return patch{insertAt(in.endOfLine(comma), separator+text+",")}
	case ownLines && in.byteAt(comma) != ',' && in.endsLine(neighbor.to):
		return patch{insertAt(neighbor.to, ","), insertAt(in.endOfLine(neighbor.to), separator+text)}
	}
	return patch{insertAt(neighbor.to, ","+separator+text)}
}

// tables returns the patch that inserts items into a TOML array of tables, such as [[servers]].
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

// lines returns the byte range of a list item that is written as TOML tables or as lines of properties, including the comments above the
// item.
func (item Item) lines() (from, to int) {
	o, first := item.list.in, item.leaves[0].entry
	for first.parent.parent != nil {
		first = first.parent
	}
	return o.startOfComments(first), o.endOfLine(item.leaves[len(item.leaves)-1].entry.to)
}

// properties returns the patch that inserts list items into a properties file, and renumbers the items that follow them.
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
		key := slices.Concat(in.own.indexedPath(), keyPath{indexStep(index)}, l.path[1:]).String()
		keyEnd := l.entry.start + propertyKeyEnd(source.text[l.entry.start:l.entry.to])
		lines = append(lines, source.commentsAbove(l.entry)...)
		lines = append(lines, in.spellName(key)+reindent(source.text[keyEnd:l.entry.to], "", ""))
	}
	return strings.Join(lines, "\n")
}

func (in *inserter) renumbering(item Item, index int) (p patch) {
	outerBrackets := strings.Count(in.own.IndexedKey(), "[") // as in routes[0].filters
	for _, l := range item.leaves {
		parts := bytes.SplitAfterN(in.text[l.entry.start:l.entry.head], []byte("["), outerBrackets+2)
		at := l.entry.head - len(parts[len(parts)-1]) - len("[")
		p = append(p, splice{at, at + len(l.path[0].name), indexStep(index).name})
	}
	return p
}
