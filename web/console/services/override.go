package services

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
)

// overrideValues returns an override, which may be nil, as its form shows it.
func (v *view) overrideValues(o *naming.Override) formValues {
	o = cmp.Or(o, &naming.Override{})
	f := formValues{"enabled": "", "weight": "", "metadata": v.hiddenMetadata(o.Metadata)}
	if o.Enabled != nil {
		f["enabled"] = strconv.FormatBool(*o.Enabled)
	}
	if o.Weight != nil {
		f["weight"] = formatFloat(*o.Weight)
	}
	return f
}

// readOverride returns the patch that sets an override to the values of a form, and the errors by field.
func (v *instanceView) readOverride(value func(string) string) (p naming.Patch, wrong fieldErrors) {
	p.Exact, wrong = true, fieldErrors{}
	switch state := value("enabled"); state {
	case "true", "false":
		p.Enabled = new(state == "true")
	case "":
	default:
		wrong[""] = v.ErrorText(errFormInvalid)
	}
	if text := strings.TrimSpace(value("weight")); text != "" {
		n, err := strconv.ParseFloat(text, 64)
		if err != nil || naming.CheckWeight(n) != nil {
			wrong["weight"] = v.Words.Services.WeightBad
		}
		p.Weight = &n
	}
	p.Metadata, wrong = v.readMetadata(value("metadata"), wrong)
	return p, wrong
}

// addOverrideForms adds the forms for the state, weight and metadata of an instance. `own` is the instance as it has registered, or nil.
// The request's fieldEdit selects the form to open, which shows the errors.
func (v *instanceView) addOverrideForms(
	m *views.InstanceDetail, id naming.InstanceID, own *naming.Instance, f *editedForm, wrong fieldErrors,
) {
	w, texts, back := &v.Words.Services, views.InstanceTextsIn(v.Words), page.InstanceURL(v.key, id)
	enabled, weight, metadata := w.AsRegistered, "", "{}"
	most := 2.0 // slider maximum: twice the registered weight, 2 if there is none
	if own != nil {
		if own.Weight > 0 {
			most = min(2*own.Weight, naming.MaxWeight)
		}
		weight, metadata = formatFloat(own.Weight), cmp.Or(v.hiddenMetadata(own.Metadata), "{}")
		if enabled = i18n.Fill(w.AsRegisteredIs, w.Online); !own.Enabled {
			enabled = i18n.Fill(w.AsRegisteredIs, w.Offline)
		}
	}
	open := v.Value(fieldEdit)
	hidden := func(name string) [][2]string {
		return instanceFields(v.key, id, [2]string{fieldEdit, name}, [2]string{fieldShown, f.shown})
	}
	form := func(button string, field views.FormField) *views.Form {
		name := field.Field.Name
		field.Field.Value, field.Field.Error, field.Field.Autofocus = f.get(name), wrong[name], true
		form := &views.Form{
			Action: page.PathInstance, Button: button, CSRF: v.CSRF(), Hidden: hidden(name), Fields: []views.FormField{field},
			Cancel: v.Words.Parts.Cancel, Back: back,
		}
		if name == open {
			form.Problem = cmp.Or(wrong[""], wrong[fieldSure])
		}
		if name == open && wrong[fieldSure] != "" {
			form.Hidden = append(form.Hidden, [2]string{fieldSure, "1"})
		}
		return form
	}
	inRow := func(row *views.Editable, button string, field views.FormField) {
		if name := field.Field.Name; name == open {
			row.Form = form(button, field)
		} else {
			row.Href = page.AddQuery(back, fieldEdit+"="+name)
		}
	}
	states := options(f.get("enabled"), "", enabled, "true", w.Online, "false", w.Offline)
	m.State = &views.Dialog{
		Form:   *form(texts.ApplyState, views.FormField{Field: components.Field{Name: "enabled", Label: w.State}, Options: states}),
		Opener: texts.OverrideState, Title: i18n.Fill(texts.StateTitle, id.Address()), Text: w.OverrideText,
	}
	inRow(&m.Weight, texts.ApplyWeight, views.FormField{
		Field:     components.Field{Name: "weight", Label: w.Weight, Hint: w.WeightHint, Placeholder: weight},
		SliderMax: formatFloat(most), Step: formatFloat(most / 20),
	})
	inRow(&m.Metadata, texts.ApplyMetadata, views.FormField{
		Field: components.Field{Name: "metadata", Label: texts.OwnMetadata, Hint: w.MetadataHint, Placeholder: metadata}, Rows: "5",
	})
	if o := v.reader.Override(id); o != nil && o.Weight != nil && own != nil {
		button := i18n.Fill(texts.ResetWeight, weight)
		m.ResetWeight = &views.Form{Action: page.PathInstance, Button: button, CSRF: v.CSRF(), Hidden: hidden("weight")}
	}
}

// mergeAttempts is how often the form of an override is merged with the current one, if that changes while it is saved.
const mergeAttempts = 3

// saveOverride saves the field of an override that the form edits. If another user has changed it since the form was loaded, it
// shows a conflict instead.
func (v *instanceView) saveOverride() error {
	k, id, err := v.instanceKey()
	if err != nil {
		return err
	}
	only, err := v.Condition(fieldEdit)
	if err != nil {
		return err
	}
	if _, isField := v.overrideValues(nil)[only]; !isField {
		return errFormInvalid
	}
	w, back := &v.Words.Services, page.InstanceURL(k, id)
	for attempt := 1; ; attempt++ {
		o := v.reader.Override(id)
		f := v.readEdits("", v.overrideValues(o), false)
		p, wrong := v.readOverride(f.get)
		if f.incomplete != nil {
			wrong[""] = v.ErrorText(f.incomplete)
		}
		if len(wrong) > 0 {
			return v.showInstance(fiber.StatusBadRequest, k, id, f, wrong)
		}
		if len(f.conflicts(v.overrideValues(&naming.Override{Enabled: p.Enabled, Weight: p.Weight, Metadata: p.Metadata}))) > 0 {
			return v.showInstance(fiber.StatusConflict, k, id, f, fieldErrors{"": v.staleOverrideText(o)})
		}
		p.Temporary = len(f.edited) == 0 // without an edit, a temporary override stays so
		goal := ops.InstanceGoal{Key: k, ID: id, Goal: naming.Goal{Patch: p}, Force: v.isSure()}
		if f.edited["enabled"] && f.get("enabled") == "true" {
			goal.Goal = ops.Online(p)
		}
		asMerged := ops.InstanceOptions{Shown: ops.OverridesVersion(o)}
		result, err := v.Ops.Services.EditInstances(v.Ctx.UserContext(), v.Caller(), []ops.InstanceGoal{goal}, asMerged)
		switch code := fault.CodeOf(err); {
		case err == nil:
			return v.DoneWith(back, v.withUndo(i18n.Fill(w.OverrideSaved, id.Address()), back, result.Edits))
		case code == ops.CodeNotAsShown && attempt < mergeAttempts:
			continue
		case code == ops.CodeLastInstance:
			return v.showInstance(fiber.StatusConflict, k, id, f, fieldErrors{fieldSure: w.NoneServing + " " + w.ApplyAnyway})
		}
		status := v.addError(err, wrong)
		if status == 0 {
			return err
		}
		return v.showInstance(status, k, id, f, wrong)
	}
}

// staleOverrideText says that another user has changed the override to o, which may be nil.
func (v *instanceView) staleOverrideText(o *naming.Override) string {
	w := &v.Words.Services
	if o == nil {
		return w.OverrideResetStale
	}
	return i18n.Fill(w.OverrideStale, v.Subject(o.User, o.IP), v.Moment(o.AtMs).Relative, translateDetail(v.Words, o.String()))
}
