package notifications

import (
	"net/url"
	"reflect"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/notifications"
	"github.com/nacre-server/nacre/web/console/page"
)

// newEvents are the events that are selected in the form for a new target.
var newEvents = []notify.Type{notify.ConfigChanged, notify.RolloutPaused, notify.RolloutEnded, notify.InstanceUnhealthy, notify.NodeDown, notify.CertificateExpiring}

// newPage shows the form for a new target. The query specifies the kind of target.
func (v *view) newPage() error {
	kind := notify.Kind(v.Ctx.Query("kind"))
	if kindName(views.TextsIn(v.Words), kind) == "" {
		kind = notify.Webhook
	}
	return v.showNew(kind, formOf(&notify.Target{Events: newEvents, StaleMs: notify.DefaultStale.Milliseconds(), Language: v.language()}))
}

func (v *view) showNew(kind notify.Kind, f views.Form) error {
	w := views.TextsIn(v.Words)
	f.IsNew = true
	m := views.New{
		Page: v.Frame(w.NewTitle, page.PathNotify), Texts: w,
		Crumbs: []components.Crumb{{Href: page.PathNotify, Text: w.Title}, {Text: w.New}}, Form: v.form(f, kind, pathNew, w.Create),
	}
	for _, k := range notify.Kinds {
		m.Kinds = append(m.Kinds, components.Tab{Href: pathNew + "?kind=" + string(k), Text: kindName(w, k), Current: k == kind})
	}
	return v.Render(views.NewPage(m))
}

// fieldsOf returns the fields of the form that shows a target, which lack its URL and key.
func fieldsOf(t *notify.Target) url.Values {
	fields := url.Values{
		"name":       {t.Name},
		"recipients": {strings.Join(t.Recipients, "\n")},
		"namespaces": {strings.Join(t.Namespaces, ", ")},
		"groups":     {strings.Join(t.Groups, ", ")},
		"owner":      {t.Owner},
		"stale":      {strconv.FormatFloat(float64(t.StaleMs)/60_000, 'f', -1, 64)},
		"language":   {t.Language},
	}
	for _, e := range t.Events {
		fields.Add("events", string(e))
	}
	if t.Disabled {
		fields.Set("disabled", "1")
	}
	return fields
}

// formOf returns a form with the values of a target.
func formOf(t *notify.Target) views.Form {
	fields := fieldsOf(t)
	f := formWith(fields)
	f.Stored = fields.Encode()
	return f
}

// formWith returns a form with these values, except for the key, which is never sent to a browser.
func formWith(fields url.Values) views.Form {
	field := func(name string) components.Field { return components.Field{Value: fields.Get(name)} }
	f := views.Form{
		Name: field("name"), URL: field("url"), Recipients: field("recipients"), Namespaces: field("namespaces"),
		Groups: field("groups"), Owner: field("owner"), Stale: field("stale"),
		Disabled: fields.Get("disabled") != "", Stored: fields.Get("stored"),
		Languages: page.Select(fields.Get("language"), components.Option{Value: "en"}, components.Option{Value: "zh"}),
	}
	for _, e := range fields["events"] {
		f.Events = append(f.Events, components.Option{Value: e, Selected: true})
	}
	return f
}

// form adds the labels, hints and options to f, which contains the values and errors.
func (v *view) form(f views.Form, kind notify.Kind, action, button string) views.Form {
	w := views.TextsIn(v.Words)
	f.Texts, f.Action, f.Kind, f.Button, f.CSRF, f.HasURL, f.HasKey = w, action, string(kind), button, v.CSRF(), kind != notify.Mail, kind.HasKey()
	f.Name.Name, f.Name.Label, f.Name.Required, f.Name.Autocomplete, f.Name.MaxLength = "name", w.Name, true, "off", strconv.Itoa(notify.MaxName)
	f.URL.Name, f.URL.Label, f.URL.Hint, f.URL.Type, f.URL.Required, f.URL.Autocomplete = "url", w.URL, w.URLKept, "url", f.IsNew, "off"
	f.Key.Name, f.Key.Label, f.Key.Hint, f.Key.Autocomplete = "key", w.Key, w.KeyKept, "off"
	if f.IsNew {
		f.Name.Hint, f.URL.Hint, f.Key.Hint = w.NameRule, w.URLHint, w.KeyOptional
		if kind == notify.Webhook {
			f.Key.Hint = w.KeyNew
		}
	}
	f.Recipients.Name, f.Recipients.Label, f.Recipients.Hint, f.Recipients.Required = "recipients", w.Recipients, w.RecipientsHint, true
	f.Namespaces.Name, f.Namespaces.Label, f.Namespaces.Hint = "namespaces", w.Namespaces, w.NamespacesHint
	f.Groups.Name, f.Groups.Label, f.Groups.Hint = "groups", w.Groups, w.GroupsHint
	f.Owner.Name, f.Owner.Label, f.Owner.Hint = "owner", w.Owner, w.OwnerHint
	f.Stale.Name, f.Stale.Label = "stale", w.Stale
	for i := range f.Languages {
		f.Languages[i].Text = map[string]string{"en": w.English, "zh": w.Chinese}[f.Languages[i].Value]
	}
	chosen := f.Events
	f.Events = nil
	for _, e := range notify.Types {
		o := components.Option{Value: string(e), Text: eventName(w, e)}
		if e == notify.InstanceUnhealthy {
			o.Text = w.ServiceIncident + " · " + o.Text
		}
		for _, c := range chosen {
			o.Selected = o.Selected || c.Value == o.Value
		}
		f.Events = append(f.Events, o)
	}
	return f
}

// editOf returns the edit that sets all fields of a form.
func editOf(fields url.Values) notify.TargetEdit {
	text := func(name string) string { return strings.TrimSpace(fields.Get(name)) }
	var events []notify.Type
	for _, e := range fields["events"] {
		events = append(events, notify.Type(e))
	}
	var recipients []string
	for line := range strings.Lines(fields.Get("recipients")) {
		recipients = append(recipients, page.SplitTags(line)...)
	}
	staleMs := int64(-1) // not a number
	if minutes, err := strconv.ParseFloat(text("stale"), 64); err == nil && minutes > 0 && minutes < 1e6 {
		staleMs = int64(minutes * 60_000)
	}
	return notify.TargetEdit{
		Name: text("name"), Secrets: notify.Secrets{URL: text("url"), Key: text("key")},
		Disabled: new(text("disabled") != ""), Events: &events, Recipients: &recipients,
		Namespaces: new(page.SplitTags(text("namespaces"))), Groups: new(page.SplitTags(text("groups"))),
		Owner: new(text("owner")), Language: new(text("language")), StaleMs: &staleMs,
	}
}

// editedFields returns the edit that sets only those fields of a form that differ from what it showed.
func editedFields(fields, stored url.Values) notify.TargetEdit {
	e, shown := editOf(fields), editOf(stored)
	e.Disabled = ifEdited(e.Disabled, shown.Disabled)
	e.Events = ifEdited(e.Events, shown.Events)
	e.Recipients = ifEdited(e.Recipients, shown.Recipients)
	e.Namespaces = ifEdited(e.Namespaces, shown.Namespaces)
	e.Groups = ifEdited(e.Groups, shown.Groups)
	e.Owner = ifEdited(e.Owner, shown.Owner)
	e.Language = ifEdited(e.Language, shown.Language)
	e.StaleMs = ifEdited(e.StaleMs, shown.StaleMs)
	return e
}

func ifEdited[T any](typed, shown *T) *T {
	if reflect.DeepEqual(typed, shown) {
		return nil
	}
	return typed
}

// addError adds err to the form. It returns false for errors that the form can't show.
func (v *view) addError(f *views.Form, err error) bool {
	w := views.TextsIn(v.Words)
	switch fault.CodeOf(err) {
	case notify.CodeName:
		f.Name.Error = w.NameBad
	case notify.CodeExists:
		f.Name.Error = w.NameTaken
	case notify.CodeURL:
		f.URL.Error = w.URLBad
	case notify.CodeKey:
		f.Key.Error = w.KeyBad
	case notify.CodeRecipients:
		f.Recipients.Error = w.RecipientsBad
	case notify.CodeEvents:
		f.EventsError = w.EventsBad
	case notify.CodeStale:
		f.Stale.Error = w.StaleBad
	case namespace.CodeAmbiguous, namespace.CodeAbsent:
		f.Namespaces.Error = v.ErrorText(err)
	case notify.CodeFilter:
		f.Namespaces.Error = w.FilterBad
	default:
		if fault.KindOf(err) != fault.Limited {
			return false
		}
		f.Problem = w.TooMany
	}
	v.Ctx.Status(page.StatusOf(err))
	return true
}

// store saves an edit whose namespaces may be given by name.
func (v *view) store(e notify.TargetEdit) (key string, err error) {
	if e.Namespaces != nil {
		if err := v.ResolveNamespaces(*e.Namespaces); err != nil {
			return "", err
		}
	}
	return v.targets.Save(v.Ctx.UserContext(), e)
}

func (v *view) create() error {
	fields := v.Form()
	e := editOf(fields)
	e.Kind, e.MustBeNew = notify.Kind(fields.Get("kind")), true
	key, err := v.store(e)
	if err != nil {
		if f := formWith(fields); v.addError(&f, err) {
			return v.showNew(e.Kind, f)
		}
		return err
	}
	if key != "" { // the key can only be shown in this response
		saved := v.targets.Target(e.Name)
		if saved == nil {
			return v.NotFound()
		}
		return v.showTarget(saved, formOf(saved), key)
	}
	return v.Done(targetURL(e.Name), i18n.Fill(views.TextsIn(v.Words).Added, e.Name), "")
}

// save stores the fields that the user has edited, so that it keeps what others have changed since the page was loaded.
func (v *view) save(before *notify.Target) error {
	fields := v.Form()
	stored, err := v.FieldsCondition("stored", "recipients", "namespaces", "groups", "owner", "stale", "language")
	if err != nil {
		f := formWith(fields)
		f.Problem = v.ErrorText(err)
		v.Ctx.Status(page.StatusOf(err))
		return v.showTarget(before, f, "")
	}
	e := editedFields(fields, stored)
	e.Name, e.MustExist = before.Name, true
	if _, err := v.store(e); err != nil {
		if f := formWith(fields); v.addError(&f, err) {
			return v.showTarget(before, f, "")
		}
		return err
	}
	return v.Done(targetURL(e.Name), i18n.Fill(views.TextsIn(v.Words).Saved, e.Name), "")
}
