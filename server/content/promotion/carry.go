package promotion

import (
	"bytes"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/excerpt"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
)

// Pick is a difference to carry.
type Pick struct {
	*Difference
	// Value replaces the proposed value, unless it is nil.
	Value *string
}

// needsWholeSource reports whether a pick does more than replace a value, so that the keys around it in the source can matter.
func (p Pick) needsWholeSource() bool {
	replacesValue := p.Source.Exists && p.Target.Exists && p.List == nil
	return !replacesValue || p.movedID != "" || p.spellings != nil
}

// Update returns the target's text with the picked differences applied. The text of all other keys stays exactly the same, including the
// placeholders of hidden secrets. Update returns an Invalid fault if such an edit is impossible.
func Update(source []byte, target *format.Content, picks []Pick) ([]byte, error) {
	if err := checkValues(picks); err != nil {
		return nil, err
	}
	if len(picks) == 1 && picks[0].ID == "" {
		t, text := target.Type(), carryLines(source, target.Text(), picks[0])
		if err := syntaxError(target.Others().Of(t, text)); err != nil && syntaxError(target) == nil {
			return nil, fault.New(fault.Invalid, "the result would not be valid %s: %s", t, fault.TextOf(err))
		}
		return text, nil
	}
	if !slices.ContainsFunc(picks, Pick.needsWholeSource) {
		part, _ := excerpt.Pair(format.NewContent(target.Type(), source), target)
		source = part.Text()
	}
	e, err := newEditor(source, target)
	if err != nil {
		return nil, err
	}
	picks, err = e.editItems(picks)
	if err != nil {
		return nil, err
	}
	return e.edit(picks)
}

// Create returns the text of a new file: the source's, with only the picked keys.
func Create(t format.Type, source []byte, picks []Pick) ([]byte, error) {
	if err := checkValues(picks); err != nil {
		return nil, err
	}
	if len(picks) == 1 && picks[0].ID == "" {
		return carryLines(source, nil, picks[0]), nil
	}
	parsed := new(format.Contents)
	e, err := newEditor(source, transferable(parsed, t, source))
	if err != nil {
		return nil, err
	}
	edits := slices.DeleteFunc(slices.Clone(picks), func(p Pick) bool { return p.Value == nil })
	picked := make(map[string]bool)
	for _, p := range picks {
		picked[p.ID] = true
	}
	for _, a := range format.Align(e.source, e.Fields) {
		if id := digest(a.ID); !picked[id] {
			edits = append(edits, Pick{Difference: &Difference{ID: id}})
		}
	}
	return e.edit(edits)
}

// Edit sets or removes one key of a file.
type Edit struct {
	// ID is that of a Cell.
	ID     string
	Value  string
	Remove bool
}

// Apply returns a text with edits. A key that it lacks gets the name, type and comment that it has in one of `others`.
func Apply(t format.Type, text []byte, others [][]byte, edits []Edit) ([]byte, error) {
	parsed := new(format.Contents)
	e, err := newEditor(text, parsed.Of(t, text))
	if err != nil {
		return nil, err
	}
	for _, other := range others {
		fields, _ := transferable(parsed, t, other).Fields() // nil after an error
		for i := 0; fields != nil && i < len(fields.All); i++ {
			id := digest(fields.All[i].ID)
			e.known[id] = either(e.known[id], fields.All[i])
		}
	}
	picks := make([]Pick, len(edits))
	for i, edit := range edits {
		if e.known[edit.ID] == nil {
			return nil, fault.New(fault.NotFound, "no stage has this key any more").WithCode(format.CodeUnknownKey)
		}
		picks[i].Difference = &Difference{ID: edit.ID}
		if !edit.Remove {
			picks[i].Value = &edit.Value
		}
	}
	return e.edit(picks)
}

func checkValues(picks []Pick) error {
	isPicked := make(map[string]bool)
	for _, p := range picks {
		isPicked[p.ID] = true
	}
	for _, p := range picks {
		switch {
		case p.MovesSecret() && p.Value == nil && !isPicked[p.Replaces]:
			return fault.New(fault.Invalid, "the hidden value of %s can only move to %s if the old key is removed; select its removal too, or enter a value",
				p.MovedFrom, p.Key)
		case p.HasFixedValue() && p.Value != nil:
			return fault.New(fault.Invalid, "%s can't get another value in a promotion; edit the target instead", p.Key)
		case !p.NeedsValue || p.Value != nil:
		case p.ID == "":
			return fault.New(fault.Invalid, "the content has a new hidden value; enter the target's content")
		default:
			return fault.New(fault.Invalid, "%s has a hidden value; enter the target's value", p.Key)
		}
	}
	return nil
}

func syntaxError(c *format.Content) error {
	if t := c.Type(); !t.HasTree() && t != format.XML {
		return nil
	}
	return c.Locate(func(format.Pair, int, int) {})
}

func (f *File) isValid() bool { return syntaxError(format.NewContent(f.Type, f.text())) == nil }

func carryLines(source, target []byte, p Pick) []byte {
	switch {
	case p.Value != nil:
		return []byte(*p.Value)
	case p.Overwrites:
		return withPlaceholdersOf(target, mask.Plain(source))
	}
	return withPlaceholdersOf(target, mask.Plain(p.merged))
}

// transferable returns a text without the numbers of its placeholders, which are only valid in its own file, and without
// the placeholders in its comments.
func transferable(parsed *format.Contents, t format.Type, text []byte) *format.Content {
	text = mask.Plain(text)
	plain := parsed.Of(t, text)
	if len(placeholdersIn(text)) == 0 {
		return plain
	}
	inValue := make(map[int]bool)
	err := plain.Locate(func(_ format.Pair, from, to int) {
		for _, at := range placeholdersIn(text[from:to]) {
			inValue[from+at] = true
		}
	})
	if err != nil {
		return plain
	}
	var out []byte
	done := 0
	for _, at := range placeholdersIn(text) {
		if !inValue[at] {
			out = append(out, text[done:at]...)
			done = at + len(mask.Placeholder)
		}
	}
	return parsed.Of(t, append(out, text[done:]...))
}

func placeholdersIn(text []byte) (offsets []int) {
	for at := 0; ; at += len(mask.Placeholder) {
		i := bytes.Index(text[at:], []byte(mask.Placeholder))
		if i < 0 {
			return offsets
		}
		at += i
		offsets = append(offsets, at)
	}
}

// editor edits a target with the keys of a source.
type editor struct {
	*format.FieldEditor
	// source and target are the fields of the two files before any edit of a key.
	source, target *format.Fields
	// known has a field for each Difference.ID: the source's, or else the target's.
	known map[string]*format.Field
}

func newEditor(source []byte, target *format.Content) (*editor, error) {
	// No later step needs the source, so it isn't kept with the target, unless they are equal.
	parsed := new(format.Contents)
	if bytes.Equal(source, target.Text()) {
		parsed = target.Others()
	}
	sourceFields, err := transferable(parsed, target.Type(), source).Fields()
	if err != nil {
		return nil, err
	}
	targetEditor, err := format.NewFieldEditor(target, plain)
	if err != nil {
		return nil, err
	}
	e := &editor{FieldEditor: targetEditor}
	e.align(sourceFields)
	return e, nil
}

// align pairs the keys of a source with those that the target has now.
func (e *editor) align(source *format.Fields) {
	e.source, e.target = source.Like(e.Fields), e.Fields.Like(source)
	e.known = make(map[string]*format.Field)
	for _, a := range format.Align(e.source, e.target) {
		e.known[digest(a.ID)] = either(a.A, a.B)
	}
}

// edit applies the picked differences to the target, and returns its new text. It returns an error unless the picked keys
// end up with their intended values and all other keys are unchanged.
func (e *editor) edit(picks []Pick) ([]byte, error) {
	var intents []format.Intent
	var respellings []format.Respelling
	var edited []*format.Field
	for _, p := range picks {
		in := e.intentOf(p)
		if in.At == nil { // The key can't be found, because a part of its name is a hidden secret.
			return nil, fault.New(fault.Invalid, "the key %s has a hidden part; skip it, and edit it in the target", p.Key)
		}
		intents, edited = append(intents, in), append(edited, in.At)
		if p.spellings != nil {
			respellings = append(respellings, format.Respelling{At: in.At, Names: p.spellings})
		}
	}
	confirm := func() error { return e.Confirm(intents) }
	respell := func() error { return e.Respell(respellings, edited) }
	for _, step := range append(e.steps(intents), e.Verify, confirm, respell) {
		if err := step(); err != nil {
			return nil, err
		}
	}
	return e.Content(), nil
}

// intentOf translates a picked difference into the edit to make: copy a value, set a value that the user entered, or
// remove the key.
func (e *editor) intentOf(p Pick) format.Intent {
	in := format.Intent{At: e.known[p.ID], Typed: p.Value}
	old := e.known[p.movedID]
	if old != nil && p.movedWith != nil {
		in.At = old.MovedTo(p.movedWith.old.name, p.movedWith.now.name)
	}
	switch {
	case p.Value != nil:
	case old != nil:
		in.From, _ = e.target.Match(old)
	case p.Source.Exists:
		in.From, in.Insertions = in.At, p.insertions
	}
	return in
}

// steps returns the edits in the order in which they must run. Keys are removed last, so that a section doesn't become empty in between and
// lose its position and layout. Only a key that blocks the addition of another key is removed first.
func (e *editor) steps(intents []format.Intent) []func() error {
	var edits []func() error
	var assigned []format.Assignment
	var removed []*format.Field
	for _, in := range intents {
		switch {
		case in.Typed != nil:
			if own, _ := e.target.Match(in.At); own == nil { // The target lacks the key, so add it before setting the user's value.
				assigned = append(assigned, format.Assignment{At: in.At, From: in.At})
			}
			edits = append(edits, func() error { return e.Set(in.At, *in.Typed) })
		case in.From == nil:
			removed = append(removed, in.At)
		case in.Insertions != nil:
			edits = append(edits, func() error { return e.Insert(in.At, in.Insertions) })
		default:
			assigned = append(assigned, format.Assignment{At: in.At, From: in.From})
		}
	}
	added, inTheWay := e.additions(assigned)
	var first, last []*format.Field
	for _, f := range removed {
		if own, _ := e.target.Match(f); inTheWay[own] {
			first = append(first, f)
		} else {
			last = append(last, f)
		}
	}
	makeRoom := func() error { return e.Remove(first, e.source, added...) }
	assign := func() error { return e.Assign(assigned) }
	remove := func() error { return e.Remove(last, e.source) }
	return slices.Concat([]func() error{makeRoom, assign}, edits, []func() error{remove})
}

// additions returns the assigned keys that the target lacks, and the keys of the target that must be removed before these can be added.
func (e *editor) additions(assigned []format.Assignment) (added []*format.Field, inTheWay map[*format.Field]bool) {
	inTheWay = make(map[*format.Field]bool)
	for _, a := range assigned {
		if own, _ := e.target.Match(a.At); own == nil {
			added = append(added, a.At)
			for _, f := range e.target.InTheWay(a.At) {
				inTheWay[f] = true
			}
		}
	}
	return added, inTheWay
}
