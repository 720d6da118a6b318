// Package namespaces implements the console pages that manage namespaces.
package namespaces

import (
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
	admins.Post(pathRemove, on((*view).delete))
}

type view struct{ *page.Request }

const (
	pathEdit   = page.PathNamespaces + "/edit"
	pathRemove = page.PathNamespaces + "/remove"
)

// maxUnfiltered is the number of namespaces up to which the list has no filter.
const maxUnfiltered = 10

func (v *view) list() error { return v.showList(fiber.StatusOK, views.Form{}, "") }

// showList shows the namespaces and the form for a new one. problem is shown above the list, "" for none.
func (v *view) showList(status int, f views.Form, problem string) error {
	w := views.TextsIn(v.Words)
	m := views.List{Page: v.Frame(w.Title, page.PathNamespaces), Texts: w, Problem: problem, Filter: v.Ctx.Query("q")}
	if v.IsAdmin() {
		m.Form = new(v.form(f))
		m.Form.Opened = strconv.FormatInt(v.Now.UnixMilli(), 10)
		m.ShowsForm = v.Ctx.Query("new") != "" || status != fiber.StatusOK && problem == ""
	}
	list := v.FindNamespaces(m.Filter)
	chains := v.Ops.Stages.List(v.Caller())
	sortByStage(list, chains)
	m.Answer, m.HasStages = v.answer(chains), len(chains) > 0
	m.IsOpen = !v.Settings.Auth
	m.IsLong = m.Filter != "" || len(list) > maxUnfiltered
	pageNo := min(paging.Number(v.Ctx, "page"), max((len(list)+paging.PerPage-1)/paging.PerPage, 1))
	from := (pageNo - 1) * paging.PerPage
	var err error
	if m.Rows, err = v.rows(list[from:min(from+paging.PerPage, len(list))]); err != nil {
		return err
	}
	for i := range m.Rows {
		m.Rows[i].Previous = v.previousStage(m.Rows[i].ID, chains)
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

// rows describes namespaces with their contents and writers.
func (v *view) rows(list []*namespace.Namespace) (rows []views.Row, _ error) {
	ids := make([]string, len(list))
	for i, n := range list {
		ids[i] = n.ID
	}
	apps, users := applications.Count(v.Ctx.UserContext(), v.Ops, v.Caller(), ids), v.users()
	for _, n := range list {
		row, err := v.row(n)
		if err != nil {
			return nil, err
		}
		row.Applications = components.Tab{Text: v.Count(apps[n.ID]), Href: page.PathApplications + "?" + url.Values{"ns": {n.ID}}.Encode()}
		row.Writers = v.writers(n.ID, users)
		rows = append(rows, row)
	}
	return rows, nil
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
	w := views.TextsIn(v.Words)
	switch approval, rollout := v.Ops.Requests.Requires(n.ID), v.Ops.Namespaces.Access(v.Caller(), n.ID).RequireRollout; {
	case approval && rollout:
		r.Requires = w.ApprovalAndRollout
	case approval:
		r.Requires = w.Approval
	case rollout:
		r.Requires = w.Rollout
	}
	if r.OpenHref = r.ConfigsHref; v.IsAdmin() {
		r.OpenHref = editURL(n.ID)
	}
	return r, nil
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

// form adds the labels and limits to f, which contains the submitted values and errors.
func (v *view) form(f views.Form) views.Form {
	w := views.TextsIn(v.Words)
	f.Name.Name, f.Name.Label, f.Name.Hint, f.Name.Required, f.Name.MaxLength = "name", w.Name, w.NameHint, true, strconv.Itoa(namespace.MaxName)
	f.ID.Name, f.ID.Label, f.ID.Hint, f.ID.Autocomplete = "id", w.ID, w.IDHint, "off"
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

// proposedID returns the ID of a namespace that is created without one. The name is preferred, because users expect an application
// with "namespace: dev" to find the namespace that they have named dev. If the name isn't a valid ID, the ID looks random, but is the
// same if the form is sent again.
func (v *view) proposedID(n ops.NamespaceChange) string {
	if n.Name != "" && resource.CheckNamespace(n.Name) == nil {
		return n.Name
	}
	form := url.Values{"opened": {v.Ctx.FormValue("opened")}, "name": {n.Name}, "desc": {n.Desc}}
	return uuid.NewSHA1(uuid.Nil, []byte(page.Derive(v.Token, "namespace "+form.Encode()))).String()
}

func (v *view) create() error {
	f := v.typed()
	n := changeOf(strings.TrimSpace(f.ID.Value), f)
	isGenerated := false
	if n.ID == "" {
		n.ID = v.proposedID(n)
		isGenerated = n.ID != n.Name
	}
	id := n.ID
	_, err := v.Ops.Namespaces.Create(v.Ctx.UserContext(), v.Caller(), n, false)
	isResent := isGenerated && fault.CodeOf(err) == namespace.CodeExists && v.NamespaceName(id) == n.Name
	if err != nil && !isResent {
		if status := v.addError(&f, err); status != 0 {
			return v.showList(status, f, "")
		}
		return err
	}
	next := page.PathNamespaces
	if v.Ctx.FormValue("do") == "config" {
		next = page.PathNew + "?" + url.Values{"ns": {id}}.Encode()
	}
	added := i18n.Fill(views.TextsIn(v.Words).Added, f.Name.Value) + v.sameNameNote(id)
	return v.Done(next, strings.TrimSpace(added+" "+v.HoldersNote(id)), "")
}

func notFound(id string) error {
	return fault.New(fault.NotFound, "namespace %q not found", id)
}
