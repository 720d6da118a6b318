package services

// A form saves only the fields that the user has edited. For that, it carries a hash of each value that it showed.

import (
	"hash/fnv"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
)

// fieldShown is the hidden field that says what a form or dialog showed.
const fieldShown = "shown"

// formValues are the texts of a form's fields, by name.
type formValues map[string]string

func (f formValues) get(name string) string { return f[name] }

// hashes returns the value of fieldShown for a form with these values.
func (f formValues) hashes() string {
	q := url.Values{}
	for name, text := range f {
		q.Set(name, hashOf(text))
	}
	return q.Encode()
}

// hashOf ignores surrounding spaces, and the line endings that browsers change.
func hashOf(text string) string {
	h := fnv.New64a()
	h.Write([]byte(strings.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n"))))
	return strconv.FormatUint(h.Sum64(), 36)
}

// editedForm is a submitted form, merged with the current values.
type editedForm struct {
	// values has the typed text of each edited field, and the current text of the others.
	values formValues
	// shown is the value of fieldShown for showing the form again.
	shown string

	// prefix is what the names of its fields start with in the request.
	prefix  string
	current formValues
	edited  map[string]bool
	// contested lists the edited fields that another user has changed, too.
	contested []string
	// incomplete is the fault of a form that doesn't say what it showed. Only a form that replaces nothing can do without that.
	incomplete error
}

// newForm returns a form that shows the current values.
func newForm(current formValues) *editedForm {
	return &editedForm{values: current, shown: current.hashes()}
}

// fieldEdit names the only field of a form that edits one value of several. In an address, it opens that form.
const fieldEdit = "edit"

// readEdits merges the submitted fields whose names start with `prefix` with the current values. With `all`, every field
// counts as edited.
func (v *view) readEdits(prefix string, current formValues, all bool) *editedForm {
	f := &editedForm{values: maps.Clone(current), prefix: prefix, current: current, edited: map[string]bool{}}
	f.shown = v.Ctx.FormValue(prefix + fieldShown)
	var shown url.Values
	shown, f.incomplete = v.FieldsCondition(prefix+fieldShown, slices.Collect(maps.Keys(current))...)
	only := v.Ctx.FormValue(fieldEdit)
	for name := range current {
		if only != "" && name != only {
			continue
		}
		typed := strings.TrimSpace(v.Ctx.FormValue(prefix + name))
		if !all && hashOf(typed) == shown.Get(name) {
			continue
		}
		f.values[name], f.edited[name] = typed, true
		if hashOf(current[name]) != shown.Get(name) {
			f.contested = append(f.contested, name)
		}
	}
	return f
}

func (f *editedForm) get(name string) string { return f.values[name] }

// entered reports whether the user has typed a new value into a field.
func (f *editedForm) entered(name string) bool { return f.edited[name] && f.values[name] != "" }

// conflicts returns the fields in which `saved`, the values to save, would overwrite a change by another user. If there are any, the
// form is based on the current values from now on, so that submitting it again overwrites them.
func (f *editedForm) conflicts(saved formValues) []string {
	names := slices.DeleteFunc(slices.Clone(f.contested), func(name string) bool { return saved[name] == f.current[name] })
	if len(names) > 0 {
		f.shown = f.current.hashes()
	}
	return names
}

// errFormInvalid ends a write whose form has errors, which the handler shows.
var errFormInvalid = fault.New(fault.Invalid, "invalid form data")

// checkEdits returns an Invalid fault if the form has errors or is incomplete, or a Conflict fault that names the fields in which
// `saved` would overwrite a change by another user.
func (v *view) checkEdits(f *editedForm, saved formValues, fields []views.FormField, wrong fieldErrors) error {
	if len(wrong) > 0 {
		return errFormInvalid
	}
	if f.incomplete != nil {
		wrong[""] = v.ErrorText(f.incomplete)
		return f.incomplete
	}
	names := f.conflicts(saved)
	if len(names) == 0 {
		return nil
	}
	var list []string
	for _, p := range fields {
		if slices.Contains(names, p.Field.Name) {
			list = append(list, p.Field.Label+": "+strconv.Quote(f.current[p.Field.Name]))
		}
	}
	wrong[""] = i18n.Fill(v.Words.Services.FieldsStale, strings.Join(list, ", "))
	return fault.New(fault.Conflict, "%s", wrong[""])
}
