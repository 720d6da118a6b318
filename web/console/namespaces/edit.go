package namespaces

import (
	"cmp"
	"maps"
	"net/url"
	"slices"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/namespaces"
	"github.com/nacre-server/nacre/web/console/page"
)

func editURL(id string) string { return pathEdit + "?" + url.Values{"id": {id}}.Encode() }

func isDefault(n *namespace.Namespace) bool { return n.ID == resource.DefaultNamespace }

// edited returns the namespace that the request names.
func (v *view) edited() (*namespace.Namespace, error) {
	id := v.Value("id")
	n, err := v.Ops.Namespaces.Get(v.Caller(), id)
	if n == nil {
		return nil, cmp.Or(err, notFound(id))
	}
	return n, nil
}

func (v *view) editPage() error {
	n, err := v.edited()
	if err != nil {
		return err
	}
	m, err := v.settingsPage(n, nil)
	if err != nil {
		return err
	}
	return v.Render(views.SettingsPage(m))
}

// save writes the settings that differ from those that the page was loaded with. So it keeps what others have changed since.
func (v *view) save() error {
	n, err := v.edited()
	if err != nil {
		return err
	}
	stored := v.stored(n)
	shown, err := v.FieldsCondition("stored", slices.Collect(maps.Keys(stored))...)
	if err != nil {
		typed, _ := v.readChanges(n, stored)
		return v.showRefusal(typed, ops.SettingsProgress{}, err, v.ErrorText(err))
	}
	changes, overwritten := v.readChanges(n, shown)
	if overwritten != "" {
		reason := fault.New(fault.Conflict, "%s", overwritten)
		return v.showRefusal(changes, ops.SettingsProgress{}, reason, overwritten)
	}
	progress, err := v.write(n.ID, changes)
	switch {
	case err != nil && page.StatusOf(err) == fiber.StatusInternalServerError && len(progress.Saved) == 0:
		return err
	case err != nil:
		return v.showRefusal(changes, progress, err, v.ErrorText(err))
	case len(changes) == 0:
		return v.Redirect(editURL(n.ID))
	}
	message := i18n.Fill(views.TextsIn(v.Words).Saved, v.NamespaceName(n.ID))
	if changes.Has(fieldName) {
		message += v.sameNameNote(n.ID)
	}
	return v.Done(editURL(n.ID), message, "")
}

// readChanges returns the fields of the form that the user has edited. If another user has given one of them a third value since the
// page was shown, `overwritten` is the message that says so.
func (v *view) readChanges(n *namespace.Namespace, shown url.Values) (changes url.Values, overwritten string) {
	form := v.Form()
	stored := v.stored(n)
	changes = url.Values{}
	for field := range stored {
		if form.Get(field) != shown.Get(field) {
			changes.Set(field, form.Get(field))
		}
	}
	w := views.TextsIn(v.Words)
	// A check box has no third value.
	for _, f := range [][2]string{
		{fieldName, w.Name}, {fieldDesc, v.Words.Parts.Desc}, {fieldNetworks, w.Networks}, {fieldRollout, w.Rollout}, {fieldPrevious, w.Previous},
	} {
		field, now := f[0], stored.Get(f[0])
		if changes.Has(field) && now != shown.Get(field) && now != asStored(field, changes.Get(field)) {
			return changes, i18n.Fill(w.ChangedMeanwhile, f[1], v.valueName(field, now))
		}
	}
	return changes, ""
}

// showRefusal shows the form with the user's edits, and the text of the reason at the refused field.
func (v *view) showRefusal(changes url.Values, progress ops.SettingsProgress, reason error, text string) error {
	n, err := v.edited()
	if err != nil {
		return err
	}
	m, err := v.settingsPage(n, changes)
	if err != nil {
		return err
	}
	switch {
	case fault.KindOf(reason) != fault.Invalid || len(progress.Saved) > 0:
		m.Problem = text + v.savedNote(progress.Saved)
	case progress.Failed == ops.PartAccess:
		m.Networks.Error = text
	case progress.Failed == ops.PartStage:
		m.Stage.Error = text
	case progress.Failed != ops.PartDetails || isDefault(n) || v.addError(&m.Details, reason) == 0:
		m.Problem = text
	}
	return v.RenderStatus(page.StatusOf(reason), views.SettingsPage(m))
}

// settingsPage returns the page of a namespace, with unsaved changes in its fields.
func (v *view) settingsPage(n *namespace.Namespace, changes url.Values) (views.Settings, error) {
	w := views.TextsIn(v.Words)
	v.Namespace = n.ID // for the switcher
	stored := v.stored(n)
	values := maps.Clone(stored)
	maps.Copy(values, changes)
	check := func(field, label, turnsOn, turnsOff string) views.Check {
		c := views.Check{Name: field, Label: label, Checked: values.Get(field) != "", Consequence: turnsOn}
		if stored.Get(field) != "" {
			c.Consequence = turnsOff
		}
		return c
	}
	m := views.Settings{
		Page: v.Frame(n.Name, page.PathNamespaces), Texts: w, Address: editURL(n.ID), Stored: stored.Encode(), Default: isDefault(n),
		Crumbs: []components.Crumb{{Href: page.PathNamespaces, Text: w.Title}, {Text: n.Name}}, Answer: v.requirements(stored), Manual: v.ManualLink(page.HelpApproval),
		Production:  check(fieldProduction, w.ProductionOn, "", w.ProductionEnds),
		Approval:    check(fieldApproval, w.ApprovalOn, w.ApprovalStarts, w.ApprovalEnds),
		RequireTest: check(fieldRequireTest, w.RequireTest, "", ""),
		Exemptions:  []views.Check{check(fieldDubbo, w.ExemptDubbo, "", ""), check(fieldSentinel, w.ExemptSentinel, "", "")},
		PublicMCP:   check(fieldPublicMCP, w.PublicMCP, w.PublicMCPStarts, ""),
		Rollouts: page.Select(values.Get(fieldRollout),
			components.Option{Value: rolloutOptional, Text: w.Optional, Note: w.OptionalNote},
			components.Option{Value: rolloutPreselected, Text: w.Preselected, Note: w.PreselectedNote},
			components.Option{Value: rolloutRequired, Text: w.Required, Note: w.RequiredNote}),
		Networks: components.Field{Name: fieldNetworks, Label: w.Networks, Hint: w.NetworksHint, Value: values.Get(fieldNetworks), Placeholder: "10.1.0.0/16, 10.2.0.0/16"},
		Stage:    v.stageChoice(n.ID, values.Get(fieldPrevious)),
		Details:  v.form(views.Form{Name: components.Field{Value: values.Get(fieldName)}, Desc: components.Field{Value: values.Get(fieldDesc)}}),
	}
	m.Details.Name.Hint = ""
	if m.DeleteBlocked = v.contentOf(n.ID); m.DeleteBlocked == "" && !m.Default {
		m.Remove = v.removal(n)
	}
	rows, err := v.rows([]*namespace.Namespace{n})
	if err != nil {
		return m, err
	}
	m.Row = rows[0]
	return m, nil
}

// requirements returns the sentence that says what a change in a namespace needs.
func (v *view) requirements(stored url.Values) []components.State {
	w := views.TextsIn(v.Words)
	text := w.NeedsNothing
	switch approval, rollout := stored.Get(fieldApproval) != "", stored.Get(fieldRollout) == rolloutRequired; {
	case approval && rollout:
		text = w.NeedsBoth
	case approval:
		text = w.NeedsApproval
	case rollout:
		text = w.NeedsRollout
	}
	return []components.State{{Kind: "good", Text: text}}
}

// sameNameNote returns a sentence to append if another namespace has the same name, otherwise "".
func (v *view) sameNameNote(id string) string {
	for _, other := range v.Ops.Namespaces.Named(v.Caller(), v.NamespaceName(id)) {
		if other != id {
			return " " + i18n.Fill(views.TextsIn(v.Words).SameName, other)
		}
	}
	return ""
}
