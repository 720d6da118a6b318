package promotion

import (
	"bytes"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
)

// Pick is a difference to carry.
type Pick struct {
	*Difference
	// Value replaces the proposed value, unless it is nil.
	Value *string
}

// maxWork limits the bytes that one file's edits parse, apart from those that only replace a value.
const maxWork = 16 << 20

// Carry returns the target's text with the picked differences. All its other keys keep their values and their bytes, and
// so do its placeholders. It returns an Invalid fault if that is impossible.
func Carry(t format.Type, source, target []byte, picks []Pick) ([]byte, error) {
	if err := checkValues(picks); err != nil {
		return nil, err
	}
	if len(picks) == 1 && picks[0].ID == "" {
		text := carryLines(source, target, picks[0])
		if err := syntaxError(t, text); err != nil && syntaxError(t, target) == nil {
			return nil, fault.New(fault.Invalid, "the result would not be valid %s: %s", t, fault.TextOf(err))
		}
		return text, nil
	}
	e, err := newEditor(t, source, target)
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
	e, err := newEditor(t, source, transferable(t, source))
	if err != nil {
		return nil, err
	}
	edits := slices.DeleteFunc(slices.Clone(picks), func(p Pick) bool { return p.Value == nil })
	picked := make(map[string]bool)
	for _, p := range picks {
		picked[p.ID] = true
	}
	for _, f := range e.Fields.All {
		if id := digest(f.ID); !picked[id] {
			edits = append(edits, Pick{Difference: &Difference{ID: id, Key: f.Key}})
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
	e, err := newEditor(t, text, text)
	if err != nil {
		return nil, err
	}
	for _, other := range others {
		if fields := fieldsOf(t, transferable(t, other)); fields != nil {
			e.learn(fields)
		}
	}
	picks := make([]Pick, len(edits))
	for i, edit := range edits {
		f := e.known[edit.ID]
		if f == nil {
			return nil, fault.New(fault.NotFound, "no stage has this key any more").WithCode(format.CodeUnknownKey)
		}
		picks[i].Difference = &Difference{ID: edit.ID, Key: f.Key}
		if !edit.Remove {
			picks[i].Value = &edit.Value
		}
	}
	return e.edit(picks)
}

func checkValues(picks []Pick) error {
	for _, p := range picks {
		switch {
		case !p.NeedsValue || p.Value != nil:
		case p.ID == "":
			return fault.New(fault.Invalid, "the content has a new hidden value; enter the target's content")
		default:
			return fault.New(fault.Invalid, "%s has a hidden value; enter the target's value", p.Key)
		}
	}
	return nil
}

func syntaxError(t format.Type, text []byte) error {
	if !t.HasTree() && t != format.XML {
		return nil
	}
	return format.Locate(t, text, func(format.Pair, int, int) {})
}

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
func transferable(t format.Type, text []byte) []byte {
	text = mask.Plain(text)
	inValue := make(map[int]bool)
	err := format.Locate(t, text, func(_ format.Pair, from, to int) {
		for _, at := range placeholdersIn(text[from:to]) {
			inValue[from+at] = true
		}
	})
	if err != nil {
		return text
	}
	var out []byte
	done := 0
	for _, at := range placeholdersIn(text) {
		if !inValue[at] {
			out = append(out, text[done:at]...)
			done = at + len(mask.Placeholder)
		}
	}
	return append(out, text[done:]...)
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
	before *format.Fields
	// known has a field for each Difference.ID: the source's, or else the target's.
	known map[string]*format.Field
}

func newEditor(t format.Type, source, target []byte) (*editor, error) {
	from, err := format.NewFieldEditor(t, transferable(t, source), plain)
	if err != nil {
		return nil, err
	}
	into, err := format.NewFieldEditor(t, target, plain)
	if err != nil {
		return nil, err
	}
	e := &editor{FieldEditor: into, before: into.Fields, known: make(map[string]*format.Field)}
	e.learn(from.Fields)
	e.learn(into.Fields)
	return e, nil
}

func (e *editor) learn(fields *format.Fields) {
	for _, f := range fields.All {
		if id := digest(f.ID); e.known[id] == nil {
			e.known[id] = f
		}
	}
}

// edit makes the removals first, because they can make room for other keys.
func (e *editor) edit(picks []Pick) ([]byte, error) {
	var removed []*format.Field
	var assigned, inOrder []format.Assignment
	var typed []Pick
	picked := make(map[string]bool)
	parses := 0
	for _, p := range picks {
		f := e.known[p.ID]
		picked[f.ID] = true
		switch {
		case p.Value != nil:
			typed = append(typed, p)
		case !p.Source.Exists:
			removed = append(removed, f)
		case p.movedID != "":
			assigned = append(assigned, format.Assignment{At: f, From: e.before.Get(p.movedID)})
		default:
			assigned = append(assigned, format.Assignment{At: f, From: f})
		}
		if p.Value == nil && p.Source.Exists {
			inOrder = append(inOrder, assigned[len(assigned)-1])
		} else if p.Value != nil && e.before.Get(f.ID) == nil { // it gets its place first
			inOrder = append(inOrder, format.Assignment{At: f, From: f})
		}
		if p.Value != nil || !p.Source.Exists || !p.Target.Exists {
			parses++
		}
	}
	if most := max(1, maxWork/(len(e.Content())+40*parses+1)); parses > most {
		return nil, fault.New(fault.Limited, "%d keys are added, removed or edited, at most %d can be in a content of this size; select fewer", parses, most)
	}
	for _, f := range removed {
		if err := e.Remove(f, nil); err != nil {
			return nil, err
		}
	}
	if err := e.Assign(inOrder); err != nil {
		return nil, err
	}
	for _, p := range typed {
		if err := e.Set(e.known[p.ID], *p.Value); err != nil {
			return nil, err
		}
	}
	return e.Content(), e.check(picked, assigned)
}

// check returns a fault unless the assignments hold and only the picked keys have changed.
func (e *editor) check(picked map[string]bool, assigned []format.Assignment) error {
	wanted := make(map[string]string)
	for _, a := range assigned {
		wanted[a.At.ID] = canonical(a.From)
	}
	for _, f := range slices.Concat(e.before.All, e.Fields.All) {
		want, isAssigned := wanted[f.ID]
		if !picked[f.ID] {
			want = canonical(e.before.Get(f.ID))
		}
		if (isAssigned || !picked[f.ID]) && canonical(e.Fields.Get(f.ID)) != want {
			return fault.New(fault.Invalid, "this would also change %s; select that key too, or edit the content", f.Key)
		}
	}
	return nil
}
