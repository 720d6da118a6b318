package format

import (
	"bytes"
	"slices"
	"sync"
)

// Limits for what one Contents keeps. A parsed text takes up to 40 times its size.
const (
	mostKept      = 64
	mostKeptBytes = 6 << 20
)

// Contents lets the steps of one job, such as the checks, the merge and the diff of a change, share their work: equal texts get the same
// Content. It needs no cleanup, and should be dropped with its job. The zero value is ready, and a nil Contents shares nothing.
// It is safe for concurrent use.
type Contents struct {
	mu    sync.Mutex
	kept  []*Content
	bytes int
}

// Of returns the Content of a text, which the caller may modify afterwards only if it is done with the result. Beyond the limits, a text is
// parsed for each use, as with a nil Contents.
func (s *Contents) Of(t Type, text []byte) *Content {
	if s == nil {
		return &Content{typ: t, text: text}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := slices.IndexFunc(s.kept, func(c *Content) bool { return c.typ == t && bytes.Equal(c.text, text) }); i >= 0 {
		return s.kept[i]
	}
	if len(s.kept) == mostKept || s.bytes+len(text) > mostKeptBytes {
		return &Content{typ: t, text: text, others: s}
	}
	c := &Content{typ: t, text: bytes.Clone(text), others: s, isKept: true}
	s.kept = append(s.kept, c)
	s.bytes += len(text)
	return c
}

// Len returns the number of texts that are kept.
func (s *Contents) Len() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.kept)
}

// Size returns the total length of the texts that are kept, in bytes.
func (s *Contents) Size() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.bytes
}

// Content is a text in one format, with what has been read from it. Its results are shared, and must not be modified. It is safe for
// concurrent use.
type Content struct {
	typ  Type
	text []byte
	// others has the contents of the same job, and gets the texts that edits of this one produce.
	others *Contents
	// isKept means that more questions may follow. Otherwise, the parser frees each part of the syntax tree once it has read it.
	isKept bool

	nodes             once[yamlNodes]
	values            once[locatedValues]
	outline           once[*Outline]
	fields, allFields once[*Fields]
	derived           sync.Map
}

// once is a result that is computed when it is first needed.
type once[T any] struct {
	sync.Once
	value T
	err   error
}

func (o *once[T]) get(read func() (T, error)) (T, error) {
	o.Do(func() { o.value, o.err = read() })
	return o.value, o.err
}

// NewContent returns the Content of a text that isn't shared with other steps.
func NewContent(t Type, text []byte) *Content { return (*Contents)(nil).Of(t, text) }

// Type returns the format in which the content is read.
func (c *Content) Type() Type { return c.typ }

// Text returns the text, which must not be modified.
func (c *Content) Text() []byte { return c.text }

// Others returns the Contents that c came from, nil for none.
func (c *Content) Others() *Contents { return c.others }

// Derive returns what another package reads from a content, such as its secrets. It calls `read` only for the first use of a key, which
// should have a type of that package.
func Derive[T any](c *Content, key any, read func() T) T {
	known, ok := c.derived.Load(key)
	if !ok {
		known, _ = c.derived.LoadOrStore(key, read())
	}
	value, _ := known.(T)
	return value
}

// newReport starts a pass over the content.
func (c *Content) newReport() *report {
	r := newReport(c.text)
	if c.isKept {
		r.nodes = &c.nodes
	}
	return r
}
