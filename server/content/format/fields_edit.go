package format

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
)

// FieldEditor changes the fields of a content in place, with values from other contents. Its methods take the fields of
// any content, and return the faults of Match. A change can affect other fields through YAML aliases, so callers must
// call Verify in the end.
type FieldEditor struct {
	o *Outline
	// Fields are the content's fields after the edits so far. `original` has the fields before the first edit.
	Fields, original *Fields
	// plain removes what doesn't count when values are compared.
	plain func(string) string
	// wanted maps the exact spelling of each edited key to the value that Verify expects, or to "" if the key was removed.
	wanted map[string]string
	// maps has the keys that must be read as maps even if an edit makes them look like lists. For example, tenants stays
	// a map if tenants[1001] is removed and only tenants[0] is left.
	maps nameSet
	// opens selects the lists that are read by their items, as in Fields.ByItems. It is nil for none.
	opens func(list *Field) bool
	// rounds counts the times that edits were applied.
	rounds int
}

// Each round of edits parses the whole content. maxWork limits the sum of its sizes, but minRounds are always allowed.
const (
	maxWork   = 32 << 20
	minRounds = 8
)

// NewFieldEditor returns an editor that starts with a content, which it leaves as it is. Two values are the same if `plain` returns the
// same text for them.
func NewFieldEditor(c *Content, plain func(string) string) (*FieldEditor, error) {
	fields, err := c.Fields()
	if err != nil {
		return nil, err
	}
	return &FieldEditor{o: fields.in, Fields: fields, original: fields, plain: plain, wanted: make(map[string]string), maps: fields.maps}, nil
}

// keepMapsOf prepares the edit of a field f that is inside a map, such as tenants[1001]. The field may come from another
// content. The editor then treats all maps of that content as maps in the edited content too, so that tenants[0] isn't
// mistaken for the item of a list.
func (e *FieldEditor) keepMapsOf(f *Field) {
	for i, s := range f.path {
		if s.inBrackets() && !e.maps[f.in.nameOf(f.path[:i])] {
			e.maps = e.maps.with(f.of.maps)
			e.Fields, e.original = e.Fields.withMaps(e.maps), e.original.withMaps(e.maps)
			return
		}
	}
}

// fieldsOf returns the fields of the edited content `next`. It reads the keys in e.maps as maps, even if they look like lists.
func (e *FieldEditor) fieldsOf(next interface{ Fields() (*Fields, error) }) (*Fields, error) {
	fields, err := next.Fields()
	if err != nil {
		return nil, err
	}
	fields = fields.withMaps(e.maps)
	if e.opens != nil {
		fields = fields.ByItems(e.opens).withMaps(e.maps)
	}
	return fields, nil
}

// Restart makes the edited content the original of further edits, which Verify and Confirm compare with. From then on, the editor
// reads the lists that `opens` selects by their items, as Fields.ByItems does. Call Verify first.
func (e *FieldEditor) Restart(opens func(list *Field) bool) error {
	if err := e.countRound(); err != nil {
		return err
	}
	e.opens = opens
	fields, err := e.fieldsOf(e.o)
	if err != nil {
		return err
	}
	e.Fields, e.original, e.maps = fields, fields, fields.maps
	clear(e.wanted)
	return nil
}

// Content returns the content with all changes. It must not be modified.
func (e *FieldEditor) Content() []byte { return e.o.text }

// Verify checks that the edited keys have their new values, and that all other keys have their original values. Otherwise, it returns an
// Invalid fault. It treats max-size and maxSize as different keys.
func (e *FieldEditor) Verify() error {
	for _, f := range slices.Concat(e.original.All, e.Fields.All) {
		want, edited := e.wanted[f.spelled]
		if !edited && (e.original.Fills(f) || e.Fields.Fills(f)) {
			continue
		}
		if !edited {
			want = e.valueOf(e.original.bySpelling[f.spelled])
		}
		if e.valueOf(e.Fields.bySpelling[f.spelled]) != want {
			return changesOtherKey(f.Key)
		}
	}
	return nil
}

// valueOf returns a field's value in a form that can be compared with ==. It returns "" for a nil field.
func (e *FieldEditor) valueOf(f *Field) string {
	if f == nil {
		return ""
	}
	return "=" + e.plain(f.Value)
}

// expect records the current value of an edited key, for Verify to check later. The value is recorded under the key's spelling in the
// original content, so that Verify notices if the edit went to another spelling by mistake.
func (e *FieldEditor) expect(at *Field) {
	own := e.Fields.match(at)
	place := e.original.match(at)
	if place == nil && own != nil && e.original.bySpelling[own.spelled] == nil {
		place = own
	}
	if place != nil {
		e.wanted[place.spelled] = e.valueOf(own)
	}
}

// Assignment gives the key of At the value of From. Both may belong to any content.
type Assignment struct{ At, From *Field }

func (e *FieldEditor) has(fields *Fields, a Assignment) bool {
	return e.valueOf(fields.match(a.At)) == e.valueOf(a.From)
}

// try applies a patch if it is valid, makes the assignments, and adds or removes no field.
func (e *FieldEditor) try(p patch, all ...Assignment) bool {
	return e.tryIf(p, func(fields *Fields) bool {
		fails := func(a Assignment) bool { return !e.has(fields, a) }
		return len(fields.All) == len(e.Fields.All) && !slices.ContainsFunc(all, fails)
	})
}

// tryIf applies a patch only if the patched content is valid and `accepts` returns true for its fields. It reports whether it applied the
// patch.
func (e *FieldEditor) tryIf(p patch, accepts func(*Fields) bool) bool {
	if p == nil {
		return false
	}
	fields, err := e.fieldsOf(e.o.others.Of(e.o.typ, e.o.textWith(p)))
	if err != nil || !accepts(fields) {
		return false
	}
	e.o, e.Fields = fields.in, fields
	return true
}

// apply makes edits. It leaves the earlier outline, to which fields refer, as it is.
func (e *FieldEditor) apply(edits ...Edit) error { return e.applyWith((*Outline).ApplyAll, edits) }

func (e *FieldEditor) countRound() error {
	e.rounds++
	if e.rounds > minRounds && e.rounds*len(e.o.text) > maxWork {
		return fault.New(fault.Limited, "too many of the keys must be edited one by one for a content of this size; select at most %d", e.rounds-1)
	}
	return nil
}

func (e *FieldEditor) applyWith(applyAll func(*Outline, []Edit) ([]Edited, error), edits []Edit) error {
	if err := e.countRound(); err != nil {
		return err
	}
	for i := range edits {
		edits[i].isCopy = true
	}
	next, err := e.o.reread(bytes.Clone(e.o.text))
	if err != nil {
		return err
	}
	if _, err := applyAll(next, edits); err != nil {
		return err
	}
	fields, err := e.fieldsOf(next)
	if err == nil {
		e.o, e.Fields = next, fields
	}
	return err
}

// Assign makes assignments. Values keep their spelling where that is possible, and new keys bring their comments.
func (e *FieldEditor) Assign(all []Assignment) error {
	var together patch
	var made []Assignment
	for _, a := range all {
		e.keepMapsOf(a.At)
		if p := e.transplant(e.Fields.match(a.At), a.From); p != nil {
			together = append(together, p...)
			made = append(made, a)
		}
	}
	e.try(together, made...) // one parse instead of one for each key
	if err := inBatches(e, all, e.addMissing); err != nil {
		return err
	}
	for _, a := range all {
		if err := e.assign(a); err != nil {
			return err
		}
		e.expect(a.At)
	}
	return nil
}

func (e *FieldEditor) assign(a Assignment) error {
	own, err := e.Fields.Match(a.At)
	if err == nil && own == nil {
		err = e.addMissing([]Assignment{a})
	}
	if err != nil {
		return err
	}
	own = e.Fields.match(a.At)
	if e.has(e.Fields, a) || e.try(e.transplant(own, a.From), a) {
		return nil
	}
	if err := e.apply(e.leafEdits(own, a.From)...); err != nil {
		return err
	}
	if !e.has(e.Fields, a) {
		return e.o.entangled(Key{Path: a.At.Key})
	}
	return nil
}

// Set gives a key a value that a user typed. If the key is a list, the text must be JSON.
func (e *FieldEditor) Set(at *Field, text string) error {
	e.keepMapsOf(at)
	if err := e.set(at, text); err != nil {
		return err
	}
	e.expect(at)
	return nil
}

func (e *FieldEditor) set(at *Field, text string) error {
	if at.Kind == List {
		typed, err := ReadFields(JSON, []byte(`{"list": `+text+`}`))
		if err != nil || len(typed.All) != 1 || typed.All[0].Kind != List {
			return fault.New(fault.Invalid, `the value of %s must be a list in JSON, such as ["a", "b"]`, at.Key)
		}
		list := typed.All[0]
		list.Value = e.o.listText(list.leaves, 0, true)
		return e.assign(Assignment{at, list})
	}
	if own := e.Fields.match(at); own == nil || own.isSection() || at.isSection() {
		if err := e.assign(Assignment{at, at}); err != nil { // for its type and comment
			return err
		}
	}
	own := e.Fields.match(at)
	return e.apply(Edit{Key: e.keyOf(own.path, own.document), Value: text})
}

func (f *Field) isSection() bool { return f.Kind == List || f.Kind == Object }

func (e *FieldEditor) isEmptySection(path keyPath, document int) bool {
	found, err := e.o.find(e.keyOf(path, document))
	if err != nil || len(found.exact) == 0 || len(found.below) > 0 {
		return false
	}
	section := found.exact[0]
	return section.kind == Object && len(section.children) == 0
}

func (e *FieldEditor) keyOf(path keyPath, document int) Key {
	path = e.Fields.indexed(path, document)
	if e.o.typ != Properties {
		return Key{quotePath(path), document}
	}
	text := path.String()
	if _, err := parseKey(text); err != nil || strings.Contains(text, `"`) || slices.ContainsFunc(path, step.isExact) {
		text = strconv.Quote(text)
	}
	return Key{text, document}
}

// leafEdits returns the edits that give a field a value, one single value after another.
func (e *FieldEditor) leafEdits(own, from *Field) (edits []Edit) {
	keyOf := func(l leaf) Key { return e.keyOf(slices.Concat(own.path, l.path), own.document) }
	wanted := from.singleValues()
	stays := make(map[string]bool)
	for _, l := range wanted {
		stays[e.o.spellingOf(l.path)] = true
	}
	had := make(map[string]string)
	for _, l := range slices.Backward(own.singleValues()) {
		had[e.o.spellingOf(l.path)] = e.plain(e.o.leafText(l, true))
		if !stays[e.o.spellingOf(l.path)] {
			edits = append(edits, Edit{Key: keyOf(l), Remove: true})
		}
	}
	if len(edits) > 0 && e.o.typ != Properties { // items would stay behind empty
		edits = []Edit{{Key: keyOf(leaf{}), Remove: true}}
		had = nil
	}
	for _, l := range wanted {
		if had[e.o.spellingOf(l.path)] != e.plain(e.o.leafText(l, true)) {
			edits = append(edits, Edit{Key: keyOf(l), Value: l.text, As: l.writtenAs()})
		}
	}
	return edits
}

func (f *Field) singleValues() []leaf {
	if f.Kind == List {
		return f.leaves
	}
	return []leaf{{kind: f.Kind, text: f.Text}}
}

// writtenAs returns Edit.As for the value.
func (l leaf) writtenAs() Kind {
	if l.kind == Bool && isBool(l.text) || l.kind == Number && isNumber(l.text) {
		return l.kind
	}
	return String
}

// addEmptyTable adds a TOML header such as [pool], if the copied value is an empty table that its source writes with a header. It reports
// whether it added the header.
func (e *FieldEditor) addEmptyTable(a Assignment) bool {
	if !e.isEmptyTable(a) {
		return false
	}
	header := e.o.endOfDocument(e.o.documents[0], "\n["+e.o.dottedKey(a.At.path)+"]")
	return e.tryIf(header, func(fields *Fields) bool { return e.has(fields, a) })
}

func (e *FieldEditor) isEmptyTable(a Assignment) bool {
	return e.o.typ == TOML && a.From.entry != nil && a.From.in.isTable(a.From.entry)
}

func commonPrefix(a, b []byte) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

// documentFor returns the document for a new key: of those with its profile, the one with the most similar key. It
// adds a document if there is none.
func (e *FieldEditor) documentFor(at *Field) (int, error) {
	best := 1 + slices.IndexFunc(e.Fields.about, func(d documentInfo) bool { return d.profile == at.Profile })
	if best > 0 && len(e.Fields.about) == 1 {
		return best, nil
	}
	most := 0
	for _, f := range e.Fields.All {
		shared := strings.Count(at.relaxed[:commonPrefix([]byte(at.relaxed), []byte(f.relaxed))], ".")
		if f.Profile == at.Profile && shared > most {
			best, most = f.document, shared
		}
	}
	if best > 0 {
		return best, nil
	}
	separator := map[Type]string{YAML: "---", Properties: "#---"}[e.o.typ]
	next := e.o.patched(e.o.endOfDocument(e.o.documents[len(e.o.documents)-1], separator))
	if next == nil || len(next.documents) == len(e.o.documents) {
		return 0, fault.New(fault.Invalid, "can't add a document for the profile of %s; edit the content instead", at.Key)
	}
	e.o = next
	var edits []Edit
	for _, f := range at.of.about[at.document-1].conditions {
		for _, l := range f.singleValues() {
			edits = append(edits, Edit{Key: e.keyOf(slices.Concat(f.path, l.path), len(next.documents)), Value: l.text})
		}
	}
	return len(next.documents), e.apply(edits...)
}

// comments returns the patch that copies the comments of a key, and those of the sections that were added for it to the
// content `before`.
func (e *FieldEditor) comments(own, like *Field, before *Outline) (p patch) {
	if like.in.typ != e.o.typ || own.entry == nil || like.entry == nil {
		return nil
	}
	if e.o.typ == JSON && !e.o.acceptsJSONComments() {
		return nil
	}
	source := like.in
	for to, from := own.entry, like.entry; to.parent != nil && from.parent != nil; to, from = to.parent, from.parent {
		isNew := to == own.entry || e.isAddedFor(own, to, before)
		if !isNew || !e.o.startsLine(to.start) || !source.startsLine(from.start) {
			break
		}
		for _, line := range source.commentsAbove(from) {
			p = append(p, insertAt(e.o.startOfLine(to.start), e.o.indent(to)+line+"\n"))
		}
	}
	if e.o.typ == JSON {
		comment, _ := source.jsonCommentAfter(like.entry)
		existing, endsLine := e.o.jsonCommentAfter(own.entry)
		if comment != "" && endsLine && existing == "" {
			p = append(p, insertAt(e.o.endOfLine(own.entry.to), comment))
		}
		return p
	}
	end := like.entry.to
	if after := source.text[end:source.endOfLine(end)]; e.o.typ != Properties && source.endsLine(end) && bytes.Contains(after, []byte("#")) {
		if after[0] == '#' {
			after = slices.Concat([]byte(" "), after)
		}
		p = append(p, insertAt(e.o.endOfLine(own.entry.to), string(after)))
	}
	return p
}

// commentsAbove returns the comment lines directly above an entry, without their indentation.
func (o *Outline) commentsAbove(e *entry) (lines []string) {
	if o.typ == JSON {
		return o.jsonCommentsAbove(e)
	}
	for line := o.line(e.start) - 1; line > 0; line-- {
		start := o.startOfLine(o.lineStarts()[line-1])
		text := string(o.text[o.skipBlanks(start):max(o.skipBlanks(start), o.lineEnd(line))])
		isComment := strings.HasPrefix(text, "#") || o.typ == Properties && strings.HasPrefix(text, "!")
		if !isComment || o.skipBlanks(start)-start > len(o.indent(e)) || strings.HasPrefix(text[1:], "---") {
			break
		}
		lines = append(lines, text)
	}
	slices.Reverse(lines)
	return lines
}

// transplant returns the patch that replaces the value of a field with the source text of another, nil if there is none.
func (e *FieldEditor) transplant(own, from *Field) patch {
	if own == nil || own.entry == nil || from.entry == nil || from.entry.alias != nil {
		return nil
	}
	o, source := e.o, from.in
	isTypedList := source.typ == JSON && from.Kind == List && o.typ != Properties
	if source.typ != o.typ && !isTypedList {
		return nil
	}
	to, value := own.entry, from.entry
	if source.isTable(value) || !o.canCopy(source, value) {
		return patch{{to.from, to.to, from.Text}}
	}
	if own.isBlockList() && from.isBlockList() {
		return e.transplantItems(own, from)
	}
	raw := func(start int) string {
		return reindent(source.text[start:value.to], source.indentOfLine(value), o.indentOfLine(to))
	}
	switch {
	case o.typ == Properties && (to.from == to.head && !isSeparator(o.byteAt(to.head-1))):
		return patch{{to.from, to.to, "=" + raw(value.from)}}
	case o.typ != YAML:
	case source.isBlockList(value), value.from == value.to:
		return patch{{o.afterHead(to), to.to, raw(source.afterHead(value))}}
	case o.isBlockList(to), to.from == to.to:
		return patch{{o.afterHead(to), to.to, " " + raw(value.from)}}
	}
	return patch{{to.from, to.to, raw(value.from)}}
}

func (o *Outline) isBlockList(e *entry) bool { return o.typ == YAML && e.kind == List && !e.inline }

// indentOfLine returns the indentation of the line in which an entry starts.
func (o *Outline) indentOfLine(e *entry) string {
	start := o.startOfLine(e.start)
	return string(o.text[start:o.skipBlanks(start)])
}

// reindent moves all lines of a text but the first from one indentation to another, and gives them LF line ends.
func reindent(text []byte, from, to string) string {
	lines := strings.Split(strings.ReplaceAll(string(text), "\r\n", "\n"), "\n")
	for i, line := range lines[1:] {
		if rest, ok := strings.CutPrefix(line, from); ok && line != "" {
			lines[i+1] = to + rest
		}
	}
	return strings.Join(lines, "\n")
}

// transplantItems is transplant for two YAML lists with dashes. Items that both have keep their text and comments.
func (e *FieldEditor) transplantItems(own, from *Field) patch {
	indent := e.o.indent(own.entry.children[0])
	kept := make(map[string][]string)
	for i, item := range own.Items(e.plain) {
		kept[item.Value] = append(kept[item.Value], own.itemLines(i, indent))
	}
	var text strings.Builder
	for i, item := range from.Items(e.plain) {
		if same := kept[item.Value]; len(same) > 0 {
			text.WriteString(same[0])
			kept[item.Value] = same[1:]
		} else {
			text.WriteString(from.itemLines(i, indent))
		}
	}
	return patch{{e.o.endOfLine(own.entry.head), e.o.endOfLine(own.entry.to), text.String()}}
}

// isBlockList reports whether a field is a YAML list with a dash for each item.
func (f *Field) isBlockList() bool { return f.hasItemEntries() && f.in.isBlockList(f.entry) }

// hasItemEntries reports whether a list is written under one key, with a child entry for each item. It is false for a list of separate
// keys, such as hosts[0] and hosts[1].
func (f *Field) hasItemEntries() bool {
	return f.entry != nil && len(f.leaves) > 0 && len(f.entry.children) == len(f.itemLeaves())
}

// itemLines returns the lines of an item with the comments above it. They start with a line break.
func (f *Field) itemLines(i int, indent string) string {
	from, to := f.itemRange(i)
	text := f.in.text[from:to]
	if i == 0 && f.isTopList() {
		text = slices.Concat([]byte("\n"), text)
	}
	return reindent(text, f.in.indent(f.entry.children[i]), indent)
}

// itemRange returns the offsets of the text that itemLines returns. The first item of a TopList has no line break before it.
func (f *Field) itemRange(i int) (from, to int) {
	item := f.entry.children[i]
	end := f.in.endOfLine(cmp.Or(item.to, item.head))
	start := f.entry.head
	switch {
	case i > 0:
		start = f.entry.children[i-1].to
	case f.isTopList():
		return f.in.startOfComments(item), end
	}
	return min(f.in.endOfLine(start), end), end
}

// startOfComments returns the offset of the first comment line directly above an entry, or else of the entry's own line.
func (o *Outline) startOfComments(e *entry) int {
	line := o.line(e.start) - len(o.commentsAbove(e))
	return o.startOfLine(o.lineStarts()[line-1])
}
