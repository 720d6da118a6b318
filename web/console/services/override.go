package services

import (
	"cmp"
	"slices"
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
	m *views.InstanceDetail, i *ops.AppInstance, id naming.InstanceID, own *naming.Instance, f *editedForm, wrong fieldErrors,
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
		fields := instanceFields(v.key, id, [2]string{fieldEdit, name}, [2]string{fieldShown, f.shown})
		if others := v.othersVersion(i, id, name); others != "" {
			fields = append(fields, [2]string{fieldOthers, others})
		}
		return fields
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
	covers := v.coverageText(i)
	states := options(f.get("enabled"), "", enabled, "true", w.Online, "false", w.Offline)
	m.State = &views.Dialog{
		Form:   *form(texts.ApplyState, views.FormField{Field: components.Field{Name: "enabled", Label: w.State}, Options: states}),
		Opener: texts.OverrideState, Title: i18n.Fill(texts.StateTitle, id.Address()), Text: joinSentences(w.OverrideText, covers),
	}
	inRow(&m.Weight, texts.ApplyWeight, views.FormField{
		Field:     components.Field{Name: "weight", Label: w.Weight, Hint: joinSentences(w.WeightHint, covers), Placeholder: weight},
		SliderMax: formatFloat(most), Step: formatFloat(most / 20),
	})
	metadataHint := w.MetadataHint
	if len(i.Services) > 1 {
		metadataHint = joinSentences(metadataHint, i18n.Fill(texts.OnlyService, v.key.Name))
	}
	inRow(&m.Metadata, texts.ApplyMetadata, views.FormField{
		Field: components.Field{Name: "metadata", Label: texts.OwnMetadata, Hint: metadataHint, Placeholder: metadata}, Rows: "5",
	})
	if o := v.reader.Override(id); o != nil && o.Weight != nil && own != nil {
		button := i18n.Fill(texts.ResetWeight, weight)
		m.ResetWeight = &views.Form{Action: page.PathInstance, Button: button, CSRF: v.CSRF(), Hidden: hidden("weight")}
	}
	if v.canWrite(v.key) && !v.Ops.Services.MayChange(v.Caller(), i) {
		m.State, m.ResetWeight, m.Weight.Href, m.Weight.Form = nil, nil, "", nil
	}
}

// fieldOthers is the hidden field with the result of othersVersion.
const fieldOthers = "others"

// isShared reports whether a field of an override applies to all services of an instance. Each service has its own metadata.
func isShared(field string) bool { return field != "metadata" }

// othersVersion identifies the values that a shared field has in the other services of an instance, "" if there are none.
func (v *instanceView) othersVersion(i *ops.AppInstance, id naming.InstanceID, field string) string {
	if len(i.Services) == 1 || !isShared(field) {
		return ""
	}
	var values []string
	for n := range i.Services {
		if r := &i.Services[n]; r.Key != v.key || r.Of() != id {
			values = append(values, v.overrideValues(r.Override)[field])
		}
	}
	return hashOf(strings.Join(values, ","))
}

// overrideGoals returns the goals that save a field of the override in the page's service. `p` has all values of that override. A shared
// field is saved in the instance's other services, too, and they keep their other values.
func (v *instanceView) overrideGoals(i *ops.AppInstance, id naming.InstanceID, field string, p naming.Patch) ([]ops.InstanceGoal, error) {
	goals, err := v.Ops.Services.GoalsFor(v.Caller(), i, naming.Goal{}, v.isSure())
	isEnabled := p.Enabled != nil && *p.Enabled
	bringsOnline := field == "enabled" && isEnabled && !p.Temporary
	for n := range goals {
		g, patch := &goals[n], p
		if g.Key != v.key || g.ID != id {
			patch, _ = v.readOverride(v.overrideValues(i.Services[n].Override).get) // stored values are valid
			if field == "weight" {
				patch.Weight = p.Weight
			} else {
				patch.Enabled = p.Enabled
			}
		}
		g.Patch = patch
		if bringsOnline {
			g.Goal = ops.Online(patch)
		}
	}
	return goals, err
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
		i := v.Ops.Services.Visible(v.Caller()).InstanceAt(k, id, nil)
		if own := i.In(k, id.Cluster); !isShared(only) {
			i = i.Only(own)
		}
		// A value that the page's service has already can be new to the other services.
		o, hasOthers := i.In(k, id.Cluster).Override, len(i.Services) > 1
		f := v.readEdits("", v.overrideValues(o), hasOthers)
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
		if v.Ctx.FormValue(fieldOthers) != v.othersVersion(i, id, only) && !v.hasEverywhere(i, only, p) {
			return v.showInstance(fiber.StatusConflict, k, id, f, fieldErrors{"": views.InstanceTextsIn(v.Words).OthersStale})
		}
		var result ops.InstanceResult
		goals, err := v.overrideGoals(i, id, only, p)
		if err == nil {
			result, err = v.Ops.Services.EditInstances(v.Ctx.UserContext(), v.Caller(), goals, ops.InstanceOptions{Shown: i.Version()})
		}
		switch code := fault.CodeOf(err); {
		case err == nil:
			text := joinSentences(i18n.Fill(w.OverrideSaved, id.Address()), v.servicesText([]naming.InstanceID{id}, result.Edits))
			return v.DoneWith(back, v.withUndo(text, back, result.Edits))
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

// hasEverywhere reports whether all services of an instance have the value of a field already, as they do when a form is sent twice.
func (v *instanceView) hasEverywhere(i *ops.AppInstance, field string, p naming.Patch) bool {
	wanted := v.overrideValues(&naming.Override{Enabled: p.Enabled, Weight: p.Weight})[field]
	return !slices.ContainsFunc(i.Services, func(r ops.Registration) bool { return v.overrideValues(r.Override)[field] != wanted })
}

// staleOverrideText says that another user has changed the override to o, which may be nil.
func (v *instanceView) staleOverrideText(o *naming.Override) string {
	w := &v.Words.Services
	if o == nil {
		return w.OverrideResetStale
	}
	return i18n.Fill(w.OverrideStale, v.Subject(o.User, o.IP), v.Moment(o.AtMs).Relative, translateDetail(v.Words, o.String()))
}
