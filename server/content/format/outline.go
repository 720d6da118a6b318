package format

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Codes of faults about a key.
const (
	// CodeAmbiguousKey means that a key occurs several times.
	CodeAmbiguousKey fault.Code = "ambiguousKey"
	// CodeAmbiguousDocument means that a key fits several documents.
	CodeAmbiguousDocument fault.Code = "ambiguousDocument"
	// CodeUnknownKey means that the content doesn't have a key.
	CodeUnknownKey fault.Code = "unknownKey"
	// CodeOtherType means that a new value doesn't have the kind of the old one.
	CodeOtherType fault.Code = "otherType"
)

// Outline is a content with the exact position of each key, so that one can be read, set or removed while all other bytes
// stay. Its faults quote no values.
type Outline struct {
	*report
	typ       Type
	documents []*entry
	// others has the contents of the same job, and gets the texts that edits produce. It may be nil.
	others *Contents
	// values counts the entries that were parsed. Only the first mostValues entries are stored.
	values, mostValues int
	// sketching allows edits that aren't verified one by one, and sketched means that there are some; see ApplyAll.
	sketching, sketched bool
	// plainNames lists the parts of the key being added that must be written without quotes; see Edit.plainNames.
	plainNames []string
	// asFormat6 makes the outline read fields by the older rules of data format version 6; see ReadFieldsAsFormat6.
	asFormat6 bool
}

// mostEntries limits the memory of an Outline, in which each value takes about 200 bytes.
const mostEntries = 1_200_000

// entry is a document, a key with its value, or a list item.
type entry struct {
	// names is the key in the parent. Only TOML has several: a dotted key, or the whole path of a table.
	names  keyPath
	digest digest // of names
	kind   Kind
	value  string
	// start is the offset of the key or dash, and head the offset after its separator. The value is at from:to.
	start, head, from, to int
	children              []*entry
	parent                *entry
	// inline means that the children are in brackets, with commas between them.
	inline bool
	merges bool // the key is YAML's <<
	// javaNumber means that Spring reads this string as a number, because it has no quotes. An example is 22:00.
	javaNumber bool

	alias  *entry // the entry that this YAML alias refers to
	usedBy *entry // the first alias that refers to this entry
}

// add appends a child entry, whose names must already be set, to its parent. Once the outline has mostValues entries, further children are
// counted but not stored.
func (o *Outline) add(parent, child *entry) *entry {
	child.parent = parent
	child.digest = child.names.digest()
	o.values++
	if o.values <= o.mostValues {
		parent.children = append(parent.children, child)
	}
	return child
}

func (e *entry) resolved() *entry { return cmp.Or(e.alias, e) }

func (e *entry) isSection() bool { return e.kind == List || e.kind == Object }

// last returns the last child, nil if there is none.
func (e *entry) last() *entry {
	if len(e.children) == 0 {
		return nil
	}
	return e.children[len(e.children)-1]
}

func (e *entry) document() *entry {
	for e.parent != nil {
		e = e.parent
	}
	return e
}

// path returns the key as the content spells it.
func (e *entry) path() keyPath {
	if e.parent == nil {
		return nil
	}
	return append(e.parent.path(), e.names...)
}

// NewOutline parses a content. It returns the faults of Parse, and an Invalid fault if the format has no tree.
func NewOutline(t Type, content []byte) (*Outline, error) {
	return NewContent(t, content).newOutline(content, mostEntries)
}

// NewOutline is the function NewOutline for this content, which edits of the outline leave as it is.
func (c *Content) NewOutline() (*Outline, error) {
	return c.newOutline(bytes.Clone(c.text), mostEntries)
}

// reread returns an outline of another text of the same job, which edits may modify.
func (o *Outline) reread(text []byte) (*Outline, error) {
	return o.others.Of(o.typ, text).newOutline(text, mostEntries)
}

// newOutline finds the entries of the content. The outline refers to `text`, which is the content's text or a copy.
func (c *Content) newOutline(text []byte, mostValues int) (*Outline, error) {
	t := c.typ
	if !t.HasTree() {
		return nil, fault.New(fault.Invalid, "single keys need the type yaml, properties, json or toml, not %s", t)
	}
	o := &Outline{report: c.newReport(), typ: t, others: c.others, mostValues: mostValues}
	o.text = text
	if err := o.parse(o.read); err != nil {
		return nil, fault.Wrap(fault.KindOf(err), err, "can't parse the content as %s: %s", t, fault.TextOf(err))
	}
	if o.values > mostValues {
		return nil, fault.New(fault.Limited, "single keys work for contents with up to %d values, and this one has more", mostValues)
	}
	return o, nil
}

// sharedOutline is NewOutline for callers that need its Fields, and apply no edits to it.
func (c *Content) sharedOutline() (*Outline, error) {
	return c.outline.get(func() (*Outline, error) {
		o, err := c.newOutline(c.text, MostPairs)
		if err == nil {
			o.lineStarts() // or readers would compute them concurrently
		}
		return o, err
	})
}

func (o *Outline) addDocument(at int) *entry {
	e := &entry{kind: Object, start: at, head: at, from: at, to: at}
	o.documents = append(o.documents, e)
	return e
}

// Content returns the content with all edits. It must not be modified.
func (o *Outline) Content() []byte { return o.text }

// Key selects a value.
type Key struct {
	// Path is a key such as servers[0].host. In YAML and properties, max-size also matches other spellings that Spring accepts, such as
	// maxSize, unless the content has the exact spelling. A name in double quotes matches only exactly, and may contain dots.
	Path string
	// Document is the number of a document of YAML or properties, from 1. With 0, all are searched.
	Document int
}

// Scalar is the value of a key.
type Scalar struct {
	Kind Kind
	// Text is a string without quotes and escapes, or any other value as it is written.
	Text string
	Line int
	// Quote is the quotation mark around the value, 0 for none.
	Quote byte
	// IsAlias means that the value is written elsewhere, and reached through a YAML alias or merge key.
	IsAlias bool
	// Warning says if the content spells the key differently, "" otherwise.
	Warning string
}

// Get returns the value of a key. It returns a NotFound fault if the key is missing, and an Invalid fault if it is
// ambiguous or names a section.
func (o *Outline) Get(k Key) (Scalar, error) {
	found, err := o.find(k)
	if err != nil {
		return Scalar{}, err
	}
	if len(found.exact) == 0 {
		return Scalar{}, o.missing(k, found)
	}
	h := found.exact[0]
	e := h.resolved()
	if len(e.children) > 0 {
		return Scalar{}, o.notSingle(k, e)
	}
	return Scalar{
		Kind: e.kind, Text: e.text(), Line: o.line(h.start), Quote: o.quoteOf(e), IsAlias: h.alias != nil || h.via != nil,
		Warning: o.matchWarning(k, found),
	}, nil
}

// quoteOf returns the quotation mark with which the value of an entry starts, 0 for none.
func (o *Outline) quoteOf(e *entry) byte {
	if c := o.byteAt(e.from); c == '"' || c == '\'' {
		return c
	}
	return 0
}

func emptySection(kind Kind) string {
	if kind == List {
		return "[]"
	}
	return "{}"
}

// find looks up a key, which must not be ambiguous.
func (o *Outline) find(k Key) (*lookup, error) {
	path, malformed := parseKey(k.Path)
	if path == nil {
		return nil, malformed
	}
	if k.Document < 0 || k.Document > len(o.documents) {
		return nil, fault.New(fault.Invalid, "document %d does not exist, the content has %d", k.Document, len(o.documents))
	}
	found := new(lookup)
	for i, document := range o.documents {
		if k.Document == 0 || k.Document == i+1 {
			o.search(hit{entry: document, rest: path}, found)
		}
	}
	if malformed != nil && len(found.exact) == 0 { // mime..pdf is the listed name of the key ".pdf" in mime, but can't create it
		return nil, malformed
	}
	if o.loggerAt(path) > 0 && slices.ContainsFunc(found.exact, hit.isSingle) {
		found.exact = slices.DeleteFunc(found.exact, hit.isPackage)
	}
	if err := o.preferSpelling(k, path, found); err != nil {
		return nil, err
	}
	if len(found.exact) > 1 {
		return nil, o.ambiguous(k.Path+" is ambiguous: it is in", found.exact)
	}
	return found, nil
}

// spellingWarning returns a warning if a key has found an entry with another spelling.
func (o *Outline) spellingWarning(k Key, h hit) string {
	typed := splitKey(k.Path)
	typed = typed[:len(typed)-len(h.rest)]
	if h.key.String() == typed.String() {
		return ""
	}
	return fmt.Sprintf("%s matches %s in line %d, as it does in Spring; a name in double quotes matches only its own spelling",
		typed, h.key, o.line(h.start))
}

// ambiguous returns a fault that completes a sentence with the lines of several entries.
func (o *Outline) ambiguous(sentence string, hits []hit) error {
	const most = 20
	oneDocument := hits[0].document() == hits[len(hits)-1].document()
	var places []string
	for _, h := range hits[:min(most, len(hits))] {
		place := "line " + strconv.Itoa(o.line(h.start))
		if !oneDocument {
			place += " (document " + strconv.Itoa(slices.Index(o.documents, h.document())+1) + ")"
		}
		places = append(places, place)
	}
	if len(hits) > most {
		places = append(places, strconv.Itoa(len(hits)-most)+" more")
	}
	advice, code := "choose a document", CodeAmbiguousDocument
	if oneDocument {
		advice, code = "delete all but one, or put a name in double quotes to choose its exact spelling", CodeAmbiguousKey
	}
	last := len(places) - 1
	return fault.New(fault.Invalid, "%s %s and %s; %s", sentence, strings.Join(places[:last], ", "), places[last], advice).WithCode(code)
}

func (o *Outline) missing(k Key, found *lookup) error {
	if len(found.below) > 0 {
		return o.notSingle(k, found.below[0])
	}
	if twin := o.twinOf(k); twin != nil {
		return fault.New(fault.NotFound, "key %s not found, did you mean %s?", k.Path, twin.path()).WithCode(CodeUnknownKey)
	}
	return fault.New(fault.NotFound, "key %s not found", k.Path).WithCode(CodeUnknownKey)
}

func (o *Outline) notSingle(k Key, section *entry) error {
	example := section
	for len(example.children) > 0 {
		example = example.last()
	}
	return fault.New(fault.Invalid, "%s in line %d is a section or list, not a single value; name a key in it, such as %s",
		k.Path, o.line(section.start), example.path())
}

// checksum covers all values with their documents and keys, except for those in some entries. It ignores the order and
// the indexes of list items.
func (o *Outline) checksum(except ...*entry) (sum uint64) {
	const prime = 1099511628211
	skipped := make(map[*entry]bool, len(except))
	for _, e := range except {
		skipped[e] = true
	}
	var walk func(e *entry, path uint64)
	walk = func(e *entry, path uint64) {
		if skipped[e] {
			return
		}
		for _, s := range e.names {
			if !isIndex(s) {
				path = (path ^ xxhash.Sum64String(s.name)) * prime
			}
		}
		if !e.isSection() {
			sum += ((path + uint64(e.kind)) ^ xxhash.Sum64String(e.value)) * prime
		}
		for _, c := range e.children {
			walk(c, path)
		}
	}
	for i, document := range o.documents {
		walk(document, uint64(i))
	}
	return sum
}
