// Package namespaces implements the console pages that manage namespaces.
package namespaces

import (
	"cmp"
	"net/url"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/namespaces"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/paging"
)

// Section is the console section for namespaces.
var Section = page.Section{
	Path: page.PathNamespaces, Title: func(w *i18n.Words) string { return views.TextsIn(w).Title },
	Icon: "namespaces", In: page.PathSettings, Access: page.Members, Routes: routes,
}

func routes(r *page.Router) {
	on := page.With(func(r *page.Request) *view { return &view{r} })
	r.Get(page.PathNamespaces, on((*view).list))
	admins := r.For(page.Admins)
	admins.Post(page.PathNamespaces, on((*view).create))
	admins.Get(pathEdit, on((*view).editPage))
	admins.Post(pathEdit, on((*view).save))
	admins.Post(pathRollout, on((*view).setRolloutDefault))
	admins.Post(pathProduction, on((*view).setProduction))
	admins.Post(pathStage, on((*view).setStage))
	admins.Post(pathAccess, on((*view).setAccess))
	admins.Post(pathRemove, on((*view).delete))
	admins.Post(pathApproval, on((*view).setApproval))
}

type view struct{ *page.Request }

const (
	pathRollout    = page.PathNamespaces + "/rollout"
	pathProduction = page.PathNamespaces + "/production"
	pathEdit       = page.PathNamespaces + "/edit"
	pathRemove     = page.PathNamespaces + "/remove"
	// pathApproval sets whether changes in a namespace require an approval.
	pathApproval = page.PathNamespaces + "/approval"
)

// maxUnfiltered is the number of namespaces up to which the list has no filter.
const maxUnfiltered = 10

func (v *view) list() error { return v.showList(fiber.StatusOK, views.Form{}, "") }

// showList shows the namespaces and the form for a new one. problem is shown above the list, "" for none.
func (v *view) showList(status int, f views.Form, problem string) error {
	w := views.TextsIn(v.Words)
	m := views.List{Page: v.Frame(w.Title, page.PathNamespaces), Texts: w, Problem: problem, Filter: v.Ctx.Query("q")}
	if v.IsAdmin() {
		form := v.form(f, page.PathNamespaces, w.NewButton)
		form.Name.Autofocus = v.Ctx.Query("new") != "" || f.Problem != ""
		form.AndConfig = w.NewWithConfig
		m.Form = &form
	}
	list := v.FindNamespaces(m.Filter)
	chains := v.Ops.Stages.List(v.Caller())
	sortByStage(list, chains)
	m.Answer, m.HasStages = v.answer(chains), len(chains) > 0
	m.IsOpen = !v.Settings.Auth
	m.IsLong = m.Filter != "" || len(list) > maxUnfiltered
	pageNo := min(paging.Number(v.Ctx, "page"), max((len(list)+paging.PerPage-1)/paging.PerPage, 1))
	from := (pageNo - 1) * paging.PerPage
	shown := list[from:min(from+paging.PerPage, len(list))]
	apps, users := v.countApplications(shown), v.users()
	for _, n := range shown {
		row, err := v.row(n)
		if err != nil {
			return err
		}
		row.Previous = v.previousStage(n.ID, chains)
		row.Applications = components.Tab{Text: v.Count(apps[n.ID]), Href: page.PathApplications + "?" + url.Values{"ns": {n.ID}}.Encode()}
		row.Writers = v.writers(n.ID, users)
		m.Rows = append(m.Rows, row)
	}
	if len(list) == 0 {
		m.Empty = &components.Empty{Icon: "search", Title: w.None, Text: m.Filter}
	}
	q := url.Values{}
	if m.Filter != "" {
		q.Set("q", m.Filter)
	}
	m.Pager = paging.Links(v.Request, page.PathNamespaces, q, pageNo, len(list))
	return v.RenderStatus(status, views.ListPage(m))
}

func (v *view) countApplications(list []*namespace.Namespace) map[string]int {
	ids := make([]string, len(list))
	for i, n := range list {
		ids[i] = n.ID
	}
	return applications.Count(v.Ctx.UserContext(), v.Ops, v.Caller(), ids)
}

func (v *view) row(n *namespace.Namespace) (views.Row, error) {
	r := views.Row{
		Namespace: v.NamespaceItem(n.ID, n.Name, page.PathConfigs), Desc: n.Desc,
		ConfigsHref: page.PathConfigs + "?" + url.Values{"ns": {n.ID}}.Encode(),
	}
	if r.Count == "" { // the user may view only a part
		ctx, cancel := v.WithTimeout(v.Ctx.UserContext(), page.SearchTimeout)
		defer cancel()
		found, err := v.Ops.Configs.Search(ctx, v.Caller(), search.Query{Within: n.ID}, 1, 1)
		if err != nil {
			return r, err
		}
		r.Count = v.Count(found.Total)
	}
	r.RequiresApproval = v.Ops.Requests.Requires(n.ID)
	if v.IsAdmin() {
		r.EditHref = pathEdit + "?" + url.Values{"id": {n.ID}}.Encode()
	}
	return r, nil
}

// removal returns the dialog that deletes an empty namespace.
func (v *view) removal(n *namespace.Namespace) *components.Confirm {
	w := views.TextsIn(v.Words)
	c := &components.Confirm{
		ID: "remove", Title: i18n.Fill(w.RemoveTitle, n.Name), Text: w.RemoveText, Unaffected: w.RemoveStays, Action: pathRemove, Button: v.Words.Parts.Delete,
		Hidden: [][2]string{{"id", n.ID}}, CSRF: v.CSRF(), Words: &v.Words.Parts,
	}
	if v.IsProtected(n.ID) {
		c.RequiredText = n.Name
	}
	return c
}

// approval returns the form that sets whether changes in a namespace require an approval.
func (v *view) approval(n *namespace.Namespace) *components.Confirm {
	w := views.TextsIn(v.Words)
	c := &components.Confirm{
		ID: "approval-" + n.ID, NonDestructive: true, Title: i18n.Fill(w.ApprovalOnTitle, n.Name), Text: w.ApprovalOnText, Action: pathApproval, Button: w.ApprovalOn,
		Hidden: [][2]string{{"id", n.ID}, {"required", "1"}}, CSRF: v.CSRF(), Words: &v.Words.Parts,
	}
	if v.Ops.Requests.Requires(n.ID) {
		c.Title, c.Text, c.Button, c.Hidden[1][1] = i18n.Fill(w.ApprovalOffTitle, n.Name), w.ApprovalOffText, w.ApprovalOff, "0"
	} else {
		c.Checks = v.exemptions(v.access(n.ID))
	}
	return c
}

// reason returns the form that sets whether scripts must give a reason to skip the approval, nil if none is required.
func (v *view) reason(n *namespace.Namespace) *components.Confirm {
	if !v.Ops.Requests.Requires(n.ID) {
		return nil
	}
	w, c := views.TextsIn(v.Words), v.approval(n)
	c.ID, c.Title, c.Text, c.Button = "reason-"+n.ID, n.Name, w.ReasonOnText, w.ReasonOn
	if c.Hidden = [][2]string{{"id", n.ID}, {"required", "1"}, {"scripts", review.ReasonRequired}}; v.Ops.Requests.RequiresReason(n.ID) {
		c.Text, c.Button, c.Hidden[2][1] = w.ReasonOffText, w.ReasonOff, review.ReasonOptional
	}
	return c
}

// contentOf describes the configurations and services that must be deleted before the namespace, "" if there
// are none.
func (v *view) contentOf(namespace string) string {
	w := views.TextsIn(v.Words)
	var held []string
	if n := v.Ops.Namespaces.CountConfigs(v.Caller(), namespace); n > 0 {
		held = append(held, i18n.Fill(w.NotEmpty, v.Words.Number(n)))
	}
	if services, instances := v.Ops.Namespaces.CountServices(v.Caller(), namespace); services > 0 {
		held = append(held, i18n.Fill(w.HasServices, v.Count(services), v.Count(instances)))
	}
	return strings.Join(held, " ")
}

// form adds the labels, limits, action URL and button text to f, which contains the submitted values and errors.
func (v *view) form(f views.Form, action, button string) views.Form {
	w := views.TextsIn(v.Words)
	f.Action, f.Button = action, button
	f.Name.Name, f.Name.Label, f.Name.Hint, f.Name.Required, f.Name.MaxLength = "name", w.Name, w.NameHint, true, strconv.Itoa(namespace.MaxName)
	f.ID.Name, f.ID.Label, f.ID.Autocomplete = "id", w.ID, "off"
	if !f.ID.ReadOnly {
		f.ID.Hint = w.IDHint
	}
	f.Desc.Name, f.Desc.Label, f.Desc.MaxLength = "desc", v.Words.Parts.Desc, strconv.Itoa(namespace.MaxDesc)
	return f
}

// typed returns the form with the submitted values.
func (v *view) typed() views.Form {
	return views.Form{Name: components.Field{Value: v.Ctx.FormValue("name")}, ID: components.Field{Value: v.Ctx.FormValue("id")},
		Desc: components.Field{Value: v.Ctx.FormValue("desc")}}
}

// addError adds err to the form errors and returns the response status. For errors that the form can't show,
// it returns 0 and the caller must return err.
func (v *view) addError(f *views.Form, err error) (status int) {
	w := views.TextsIn(v.Words)
	switch fault.CodeOf(err) {
	case namespace.CodeIllegal:
		f.ID.Error = w.IDBad
	case namespace.CodeExists:
		f.ID.Error = w.IDTaken
		return fiber.StatusConflict
	case namespace.CodeIllegalName:
		if utf8.RuneCountInString(f.Desc.Value) > namespace.MaxDesc {
			f.Desc.Error = i18n.Fill(w.DescBad, strconv.Itoa(namespace.MaxDesc))
		} else {
			f.Name.Error = w.NameBad
		}
	case namespace.CodeTooMany:
		f.Problem = i18n.Fill(w.TooMany, v.Count(v.Ops.Namespaces.Len()))
		return fiber.StatusTooManyRequests
	default:
		return 0
	}
	return fiber.StatusBadRequest
}

func changeOf(id string, f views.Form) ops.NamespaceChange {
	return ops.NamespaceChange{ID: id, Name: strings.TrimSpace(f.Name.Value), Desc: strings.TrimSpace(f.Desc.Value)}
}

// proposedID returns the ID of a namespace that is created without one. The ID is random only if `name` isn't a valid ID.
// The name is preferred, because users expect an application with "namespace: dev" to find the namespace that they have
// named dev.
func proposedID(name string) string {
	if name != "" && resource.CheckNamespace(name) == nil {
		return name
	}
	return uuid.NewString()
}

func (v *view) create() error {
	f := v.typed()
	id := cmp.Or(strings.TrimSpace(f.ID.Value), proposedID(strings.TrimSpace(f.Name.Value)))
	_, err := v.Ops.Namespaces.Create(v.Ctx.UserContext(), v.Caller(), changeOf(id, f), false)
	if err != nil {
		if status := v.addError(&f, err); status != 0 {
			return v.showList(status, f, "")
		}
		return err
	}
	next := page.PathNamespaces
	if v.Ctx.FormValue("do") == "config" {
		next = page.PathNew + "?" + url.Values{"ns": {id}}.Encode()
	}
	return v.Done(next, i18n.Fill(views.TextsIn(v.Words).Added, f.Name.Value), "")
}

func notFound(id string) error {
	return fault.New(fault.NotFound, "namespace %q not found", id)
}

func (v *view) editPage() error {
	n, err := v.Ops.Namespaces.Get(v.Caller(), v.Ctx.Query("id"))
	if n == nil {
		return cmp.Or(err, notFound(v.Ctx.Query("id")))
	}
	return v.showEdit(fiber.StatusOK, n, formOf(n), v.access(n.ID))
}

func formOf(n *namespace.Namespace) views.Form {
	return views.Form{Name: components.Field{Value: n.Name}, Desc: components.Field{Value: n.Desc}}
}

func (v *view) showEdit(status int, n *namespace.Namespace, f views.Form, access review.AccessChange) error {
	w := views.TextsIn(v.Words)
	f.ID.Value, f.ID.ReadOnly = n.ID, true
	m := views.EditForm{
		Page: v.Frame(n.Name, page.PathNamespaces), Texts: w, Protected: v.IsProtected(n.ID), Default: n.ID == resource.DefaultNamespace, Production: v.production(n), Rollout: v.rolloutDefault(n),
		Crumbs: []components.Crumb{{Href: page.PathNamespaces, Text: w.Title}, {Text: n.Name}},
		Form:   v.form(f, pathEdit, v.Words.Parts.Save), Approval: v.approval(n), Reason: v.reason(n), ApprovalManual: v.ManualLink(page.HelpApproval),
		Access: v.accessForm(access), Stage: v.stageForm(n.ID), Answer: []components.State{{Text: w.ApprovalIsOff}},
	}
	if v.Ops.Requests.Requires(n.ID) {
		m.Answer[0].Text = w.ApprovalIsOn
	}
	if m.DeleteBlocked = v.contentOf(n.ID); m.DeleteBlocked == "" && !m.Default {
		m.Remove = v.removal(n)
	}
	return v.RenderStatus(status, views.EditPage(m))
}

func (v *view) save() error {
	f := v.typed()
	n, _ := v.Ops.Namespaces.Get(v.Caller(), f.ID.Value) // Update returns the fault
	existed, err := v.Ops.Namespaces.Update(v.Ctx.UserContext(), v.Caller(), changeOf(f.ID.Value, f))
	if err != nil && n != nil {
		if status := v.addError(&f, err); status != 0 {
			return v.showEdit(status, n, f, v.access(n.ID))
		}
	}
	if err != nil {
		return err
	}
	if !existed {
		return notFound(f.ID.Value)
	}
	return v.Done(page.PathNamespaces, i18n.Fill(views.TextsIn(v.Words).Saved, f.Name.Value), "")
}

func (v *view) setApproval() error {
	w, id, reason := views.TextsIn(v.Words), v.Ctx.FormValue("id"), v.Ctx.FormValue("scripts")
	required, err := strconv.ParseBool(v.Ctx.FormValue("required"))
	if err != nil || id == "" {
		return fault.New(fault.Invalid, "the form needs the fields id and required (1 or 0); reload the page")
	}
	if required && !v.Ops.Requests.Requires(id) {
		if err := v.saveExemptions(id); err != nil {
			return err
		}
	}
	if err := v.Ops.Requests.SetPolicy(v.Ctx.UserContext(), v.Caller(), id, required, reason); err != nil {
		return err
	}
	text := w.ApprovalEnded
	if reason != "" {
		text = w.Saved
	} else if required {
		text = w.ApprovalStarted
	}
	return v.Done(page.PathNamespaces, i18n.Fill(text, v.NamespaceName(id)), "")
}

func (v *view) delete() error {
	id := v.Ctx.FormValue("id")
	name := v.NamespaceName(id)
	if held := v.contentOf(id); held != "" {
		return v.showList(fiber.StatusConflict, views.Form{}, name+": "+held)
	}
	if v.IsProtected(id) && v.Ctx.FormValue("typed") != name {
		return v.showList(fiber.StatusBadRequest, views.Form{}, i18n.Fill(v.Words.Parts.TypeToConfirm, name))
	}
	switch existed, err := v.Ops.Namespaces.Remove(v.Ctx.UserContext(), v.Caller(), id); {
	case err != nil:
		return err
	case !existed:
		return notFound(id)
	}
	return v.Done(page.PathNamespaces, i18n.Fill(views.TextsIn(v.Words).Removed, name), "")
}
