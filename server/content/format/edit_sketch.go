package format

import (
	"errors"
	"slices"
	"sort"
	"strings"
)

// A sketch makes an edit without parsing the whole content: it changes the text in place, moves the offsets behind the
// change, and parses only the new text. The entries then say what the content must be, and verifySketches checks that.
// So a wrong sketch costs time, but never gives a wrong result.

// errSketch means that the content is not as its sketches expect.
var errSketch = errors.New("sketch failed")

// site is where a new value goes: into a new child of parent, or into the entry `replaced`.
type site struct {
	parent, replaced *entry
	// names are those of the new child, if its own text doesn't tell them.
	names keyPath
}

func (s site) canSketch() bool {
	return s.replaced == nil || s.replaced.parent != nil && s.replaced.alias == nil
}

// needsParserToRemove reports whether removing an entry has effects that a sketch doesn't follow: on anchors, on the
// numbers of TOML tables, or on the whole document.
func (o *Outline) needsParserToRemove(e *entry) bool {
	numbered := o.isTable(e) && slices.ContainsFunc(e.names, isIndex)
	return numbered || e.hasAlias() || e.parent.parent == nil && len(e.parent.children) == 1
}

func (e *entry) hasAlias() bool {
	return e.alias != nil || slices.ContainsFunc(e.children, (*entry).hasAlias)
}

// verifySketches parses the content, and returns errSketch unless it has the values of the entries.
func (o *Outline) verifySketches() error {
	if !o.sketched {
		return nil
	}
	want := o.checksum()
	o.documents = nil // so that only one outline is in memory
	next, err := o.reread(slices.Clip(o.text))
	if err != nil || next.checksum() != want {
		return errSketch
	}
	o.adopt(next)
	return nil
}

// sketchValue applies a patch that writes one value. It returns false if the new text is anything else.
func (o *Outline) sketchValue(p patch, at site) bool {
	if at.replaced != nil {
		return o.rewrite(p, at.replaced)
	}
	parent := at.parent
	from, to := o.spliceAll(p, parent.document())
	added := o.parseChild(parent, from, to)
	if added == nil {
		return false
	}
	switch {
	case at.names != nil:
		added.names = at.names
	case parent.kind == List:
		added.names = keyPath{indexStep(len(parent.children))}
	}
	added.parent, added.digest = parent, added.names.digest()
	parent.children = slices.Insert(parent.children, parent.childrenBefore(added.start), added)
	parent.updateEnds()
	return true
}

// sketchRemoval applies a patch that removes entries.
func (o *Outline) sketchRemoval(p patch, entries []*entry) bool {
	if parent := entries[0].parent; o.typ == YAML && !parent.inline && len(parent.children) == 1 {
		return o.rewrite(p, parent) && len(parent.children) == 0
	}
	for _, e := range entries {
		siblings := e.parent.children
		i := slices.Index(siblings, e)
		for j := len(siblings) - 1; j > i && e.parent.kind == List; j-- {
			siblings[j].names, siblings[j].digest = siblings[j-1].names, siblings[j-1].digest
		}
		e.parent.children = slices.Delete(siblings, i, i+1)
	}
	o.spliceAll(p, entries[0].document())
	entries[0].parent.updateEnds()
	return true
}

// rewrite applies a patch within the value of an entry, and reads that value again.
func (o *Outline) rewrite(p patch, e *entry) bool {
	tail := len(o.text) - e.to
	for _, s := range p {
		tail = min(tail, len(o.text)-s.to)
	}
	start := e.start
	o.spliceAll(p, e.document())
	read := o.parseChild(e.parent, start, len(o.text)-tail)
	if read == nil {
		return false
	}
	read.names, read.digest, read.parent, read.usedBy = e.names, e.digest, e.parent, e.usedBy
	*e = *read // aliases point to e
	for _, c := range e.children {
		c.parent = e
	}
	e.parent.updateEnds()
	return true
}

// parseChild parses a range of the content as a child of an entry. It returns nil unless that has exactly one value.
func (o *Outline) parseChild(parent *entry, from, to int) *entry {
	if from > to {
		return nil
	}
	text := string(o.text[from:to])
	var before, after string
	if parent.inline {
		trimmed := strings.TrimLeft(text, ",")
		from += len(text) - len(trimmed)
		text = strings.TrimRight(trimmed, ",")
		brackets := emptySection(parent.kind)
		before, after = brackets[:1], brackets[1:]
	} else if o.typ == YAML {
		before = strings.Repeat(" ", from-min(from, o.startOfLine(from)))
	}
	named := parent.inline && o.typ == TOML
	if named {
		before = "v=" + before
	}
	part, err := NewOutline(o.typ, []byte(before+text+after))
	if err != nil || len(part.documents) != 1 {
		return nil
	}
	root := part.documents[0]
	if named {
		root = root.last()
	}
	if root == nil || len(root.children) == 0 || !root.isChain() {
		return nil
	}
	root.last().shift(from - len(before))
	return root.last()
}

// isChain reports whether an entry leads to one value.
func (e *entry) isChain() bool {
	return len(e.children) == 0 || len(e.children) == 1 && e.children[0].isChain()
}

// childrenBefore returns the number of children that start before an offset.
func (e *entry) childrenBefore(at int) int {
	return sort.Search(len(e.children), func(i int) bool { return e.children[i].start >= at })
}

// updateEnds lets an entry and its parents end with their last children, unless they end with a bracket.
func (e *entry) updateEnds() {
	for ; e != nil && !e.inline; e = e.parent {
		e.to = e.head
		if last := e.last(); last != nil {
			e.to = last.to
		}
	}
}

// spliceAll applies a patch to a document. It returns the range of the text of its last splice.
func (o *Outline) spliceAll(p patch, document *entry) (from, to int) {
	if !o.sketched { // the text belongs to the caller
		o.text = append(make([]byte, 0, len(o.text)+4096), o.text...)
		o.sketched = true
	}
	o.spaceComments(p)
	slices.SortStableFunc(p, func(a, b splice) int { return a.from - b.from })
	for i, s := range p {
		p[i].text = strings.ReplaceAll(s.text, "\n", o.lineBreakNear(s.from))
	}
	last := p[len(p)-1]
	tail := len(o.text) - last.to
	limit := len(o.text)
	for _, s := range slices.Backward(p) {
		s.to = max(s.from, min(s.to, limit))
		limit = s.from
		o.spliceText(s)
		i := slices.Index(o.documents, document)
		document.follow(s)
		for _, later := range o.documents[i+1:] {
			later.shift(s.growth())
		}
	}
	to = len(o.text) - tail
	return max(0, to-len(last.text)), to
}

func (s splice) growth() int { return len(s.text) - (s.to - s.from) }

// spliceText changes the text and its lines.
func (o *Outline) spliceText(s splice) {
	first, next := o.line(s.from), o.line(s.to)
	for i := next; i < len(o.lines); i++ {
		o.lines[i] += s.growth()
	}
	added := newReport([]byte(s.text))
	starts := added.lineStarts()[1:]
	for i := range starts {
		starts[i] += s.from
	}
	o.lines = slices.Replace(o.lines, first, next, starts...)
	o.text = slices.Replace(o.text, s.from, s.to, added.text...)
}

// follow moves the offsets of an entry that starts before a splice, and those of its children.
func (e *entry) follow(s splice) {
	for _, at := range []*int{&e.start, &e.head, &e.from, &e.to} {
		if *at > s.from {
			*at = max(*at, s.to) + s.growth()
		}
	}
	i := e.childrenBefore(s.to)
	if i > 0 {
		e.children[i-1].follow(s)
	}
	for _, c := range e.children[i:] {
		c.shift(s.growth())
	}
}

// shift moves all offsets of an entry and its children.
func (e *entry) shift(by int) {
	e.start += by
	e.head += by
	e.from += by
	e.to += by
	for _, c := range e.children {
		c.shift(by)
	}
}
