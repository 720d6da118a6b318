// Package services implements the console pages for services, their instances and subscribers.
package services

import (
	"cmp"
	"maps"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/paging"
)

// Section is the console section for services.
var Section = page.Section{
	Path: page.PathServices, Title: func(w *i18n.Words) string { return w.Services.Title },
	Icon: "services", Key: "s", In: page.PathApplications, NoTab: true,
	Scoped: true, PerNamespace: true, Access: page.Members, Needs: auth.Services, Routes: routes,
}

func routes(r *page.Router) {
	on := page.With(func(r *page.Request) *view { return &view{Request: r} })
	r.Get(page.PathServices, on((*view).list))
	r.Get(pathServiceNew, on((*view).newService))
	r.Get(page.PathHost, on(instancePage((*instanceView).host)))
	r.Post(page.PathHost, on(instancePage((*instanceView).changeHost)))
	r.For(page.Admins).Post(pathEndHold, on((*view).endHold))

	service := r.For(page.ServiceAccess)
	service.Get(page.PathService, on(withService(instancePage((*instanceView).instances))))
	service.Get(page.PathSubscribers, on(withService((*view).subscribers)))
	service.Get(pathActivity, on(withKey((*view).activity)))
	service.Get(pathServiceSettings, on(withService((*view).serviceSettings)))
	service.Get(pathServiceCluster, on(withService((*view).clusterSettings)))
	service.Get(pathInstanceAdd, on(withService(instancePage((*instanceView).newInstance))))
	service.Get(page.PathInstance, on(instancePage((*instanceView).instanceDetail)))
	service.Post(pathServiceDelete, on(withWriter((*view).deleteService)))
	service.Post(pathInstances, on(withWriter(instancePage((*instanceView).changeInstances))))
	service.Post(pathInstanceUndo, on(withWriter(instancePage((*instanceView).undo))))
	service.Post(pathInstanceRemove, on(withWriter(instancePage((*instanceView).removeInstance))))

	// The handlers of these forms show a refusal themselves, so that the user doesn't lose the typed values.
	r.Post(pathServiceNew, on((*view).addService))
	r.Post(pathServiceSettings, on(withService((*view).saveService)))
	r.Post(pathServiceCluster, on(withService((*view).saveCluster)))
	r.Post(pathInstanceAdd, on(withKey(instancePage((*instanceView).addInstance))))
	r.Post(page.PathInstance, on(instancePage((*instanceView).saveOverride)))
}

type view struct {
	*page.Request
	key     naming.Key                       // set by withKey and withService
	reader  ops.Service                      // set by read and change
	writer  ops.ServiceWriter                // set by change
	service naming.Summary                   // set by withService
	health  map[naming.Key]ops.ServiceHealth // set by problems
}

// instanceView handles the pages and forms about instances: the instance list (a service's main page), the
// instance details, and overrides.
type instanceView struct{ *view }

func instancePage(serve func(*instanceView) error) func(*view) error {
	return func(v *view) error { return serve(&instanceView{v}) }
}

// withKey reads the service key from the request before it calls serve. The service may not exist.
func withKey(serve func(*view) error) func(*view) error {
	return func(v *view) (err error) {
		if v.key, err = v.readKey(); err != nil {
			return err
		}
		return serve(v)
	}
}

// withWriter is like withKey, and calls serve only if the user may change the service.
func withWriter(serve func(*view) error) func(*view) error {
	return withKey(func(v *view) error {
		if err := v.change(); err != nil {
			return err
		}
		return serve(v)
	})
}

// withService loads the service before it calls serve. If it doesn't exist, the page offers to create it.
func withService(serve func(*view) error) func(*view) error {
	return withKey(func(v *view) error {
		if err := v.read(); err != nil {
			return err
		}
		var ok bool
		if v.service, ok = v.reader.Summary(); ok {
			return serve(v)
		}
		if v.problems()[v.key].Lost == 0 || v.Ctx.Path() != page.PathService {
			return v.missing()
		}
		v.service = naming.Summary{Key: v.key, Ephemeral: true}
		return serve(v)
	})
}

const (
	pathServiceNew = page.PathServices + "/new"

	pathServiceSettings = page.PathService + "/settings"
	pathServiceCluster  = page.PathService + "/cluster"
	pathServiceDelete   = page.PathService + "/delete"
	pathInstances       = page.PathService + "/instances"
	pathInstanceAdd     = page.PathService + "/add"
	pathInstanceUndo    = page.PathInstance + "/undo"
	pathInstanceRemove  = page.PathInstance + "/remove"
)

// Values of the query parameter "show", in addition to page.ShowUnhealthy.
const (
	showFilled = "filled"
)

// read sets the reader for v.key.
func (v *view) read() (err error) {
	v.reader, err = v.Ops.Services.Read(v.Caller(), v.key)
	return err
}

// change sets the writer for v.key.
func (v *view) change() (err error) {
	if v.writer, err = v.Ops.Services.Change(v.Caller(), v.key); err == nil {
		v.reader = v.writer.Service
	}
	return err
}

// canWrite reports whether the user may change a service and its instances.
func (v *view) canWrite(k naming.Key) bool { return v.Caller().May(auth.Write, auth.OfService(k)) }

// readKey reads the service key from the request and selects its namespace for the page. It returns an
// Invalid fault if the key is malformed.
func (v *view) readKey() (naming.Key, error) {
	k := naming.Key{Namespace: cmp.Or(v.Value("ns"), resource.DefaultNamespace), Group: cmp.Or(v.Value("group"), resource.DefaultGroup), Name: v.Value("name")}
	v.Namespace = k.Namespace
	if err := resource.CheckServiceKey(k); err != nil {
		return k, fault.Wrap(fault.Invalid, err, "%s", err.Error()).WithCode(naming.CodeName)
	}
	return k, nil
}

func keyFields(k naming.Key, more ...[2]string) [][2]string {
	return append([][2]string{{"ns", k.Namespace}, {"group", k.Group}, {"name", k.Name}}, more...)
}

func listURL(ns string) string { return page.PathServices + "?" + url.Values{"ns": {ns}}.Encode() }

// byService compares services for each sortable column.
var byService = map[string]func(a, b naming.Summary) int{
	"name":      func(a, b naming.Summary) int { return strings.Compare(a.Key.Name, b.Key.Name) },
	"group":     func(a, b naming.Summary) int { return strings.Compare(a.Key.Group, b.Key.Group) },
	"namespace": func(a, b naming.Summary) int { return strings.Compare(a.Key.Namespace, b.Key.Namespace) },
	"instances": func(a, b naming.Summary) int { return cmp.Compare(a.Instances, b.Instances) },
	"owner":     func(a, b naming.Summary) int { return strings.Compare(a.Settings.Owner(), b.Settings.Owner()) },
}

// list shows the services of a namespace or of all namespaces.
func (v *view) list() error {
	w, within := &v.Words.Services, v.Scope()
	all := within == ""
	services, err := v.Ops.Services.List(v.Caller(), within)
	if err != nil {
		return err
	}
	text, group, show, pageNo := strings.TrimSpace(v.Ctx.Query("text")), strings.TrimSpace(v.Ctx.Query("group")), v.Ctx.Query("show"), paging.Number(v.Ctx, "page")
	f := naming.Filter{Namespace: v.Namespace, AllNamespaces: all, Group: group, HasInstances: show == showFilled, Unhealthy: show == page.ShowUnhealthy}
	f.Name, f.Owner = splitOwner(text)
	owner := strings.TrimSpace(v.Ctx.Query("owner"))
	f.Owner = cmp.Or(owner, f.Owner)
	if isAddress(f.Name) {
		f.Name, f.Address = "", f.Name
	}
	app := v.Ctx.Query("app")
	q := v.ScopeQuery("text", text, "group", group, "show", show, "owner", owner, "app", app)
	order := paging.OrderOf(v.Ctx, page.PathServices, q, slices.Collect(maps.Keys(byService))...)
	found, total, count := v.find(services, f, app, order, pageNo)
	m := views.List{
		Page: v.Frame(w.Title, page.PathServices), Texts: w, Count: count, Hold: v.hold(),
		Live: clients.Refresh{URL: v.Here(), IntervalMs: page.PaceCalm, AlsoSelector: "#count"}, Pager: paging.ShortLinks(v.Request, page.PathServices, q, pageNo, total),
		Filter: views.Filter{
			Action: page.PathServices, Hidden: [][2]string{{"sort", order.Value()}, {"app", app}},
			Text: components.Field{Name: "text", Label: w.Filter, Value: text}, Second: components.Field{Name: "group", Label: w.FilterGroup, Value: group},
			Choices: []views.Select{{Name: "show", Label: w.Show,
				Options: options(show, "", w.ShowAll, showFilled, w.HideEmpty, page.ShowUnhealthy, w.OnlyUnhealthy)}},
		},
		Empty: components.Empty{Icon: "services", Title: w.Empty, Text: w.EmptyText,
			Href: page.PathConnect + "?" + url.Values{"ns": {v.Namespace}}.Encode(), Action: w.EmptyAction},
	}
	m.Crumbs = []components.Crumb{{Href: page.PathApplications + "?" + v.ScopeQuery().Encode(), Text: v.Words.Clients.AppsAndServices}}
	if app != "" {
		m.Title = i18n.Fill(clients.AppTextsIn(v.Words).ServicesOf, app)
		m.Crumbs = append(m.Crumbs, components.Crumb{Href: v.ApplicationURL(app), Text: app})
	}
	if v.Caller().MaySome(auth.Write, auth.Resource{Namespace: v.Namespace, Kind: auth.Services}) {
		m.NewHref = pathServiceNew + "?" + url.Values{"ns": {v.Namespace}}.Encode()
	}
	if _, err := netip.ParseAddr(f.Address); err == nil {
		m.Host = v.hostLink(f.Address)
	}
	m.Filter.Choices = append(m.Filter.Choices, v.ownerChoice(services.Owners(within), owner)...)
	if text+group+show+owner+app != "" {
		m.Empty = components.Empty{Icon: "search", Title: w.NoneFound, Text: w.NoneFoundText, Href: page.PathServices + "?" + v.ScopeQuery().Encode(), Action: w.ClearFilter}
	}
	m.Live.MissingNodes = v.AbsentNodes(services.CountSubscribers(v.Ctx.UserContext(), found))
	for i := range found {
		r := v.serviceRow(&found[i])
		m.Rows = append(m.Rows, r)
		m.Has.Clusters, m.Has.Protection, m.Has.Owner = m.Has.Clusters || found[i].Clusters > 1, m.Has.Protection || r.Protection != "", m.Has.Owner || r.Owner != ""
	}
	m.Has.Namespace = all
	m.Columns = []components.Column{order.Column("name", w.Name, ""), order.Column("group", w.Group, "")}
	add := func(there bool, c components.Column) {
		if there {
			m.Columns = append(m.Columns, c)
		}
	}
	add(all, order.Column("namespace", v.Words.Parts.Namespace, ""))
	add(true, order.Column("instances", w.Instances, ""))
	add(m.Has.Clusters, components.Column{Text: w.Clusters, Class: "number"})
	add(true, components.Column{Text: w.Subscribers, Class: "number"})
	add(true, components.Column{Text: w.Kind})
	add(m.Has.Protection, components.Column{Text: w.Protection})
	add(m.Has.Owner, order.Column("owner", v.Words.Parts.Owner, ""))
	return v.Render(views.ListPage(m))
}

// ownerChoice returns the filter by owner. It returns nil if no service in the list has an owner.
func (v *view) ownerChoice(owners []string, chosen string) []views.Select {
	if chosen != "" && !slices.Contains(owners, chosen) {
		owners = append(owners, chosen)
	}
	if len(owners) == 0 {
		return nil
	}
	list := []string{"", v.Words.Services.AllOwners}
	for _, o := range owners {
		list = append(list, o, o)
	}
	return []views.Select{{Name: "owner", Label: v.Words.Parts.Owner, Options: options(chosen, list...)}}
}

// find returns one page of the services that match f and that an application ("" for any) provides, and their total
// number. `count` is the total as display text.
// If f selects unhealthy services, the text also contains the number of unhealthy instances.
func (v *view) find(services ops.ServiceList, f naming.Filter, app string, order paging.Order, pageNo int) (found []naming.Summary, total int, count string) {
	w := &v.Words.Services
	found = v.problems().Troubled(services, f)
	if order.By+app == "" && !f.Unhealthy && len(found) == 0 {
		found, total = services.Catalog(f, pageNo, paging.PerPage)
		if last := paging.LastPage(pageNo, total); last < pageNo {
			found, total = services.Catalog(f, last, paging.PerPage)
		}
		return found, total, i18n.Fill(w.Count, v.Count(total))
	}
	if !f.Unhealthy {
		found = appendOthers(found, services, f)
	}
	if app != "" {
		provided := v.Ops.Clients.ServicesOf(v.Ctx.UserContext(), v.Caller(), v.Scope(), app)
		found = slices.DeleteFunc(found, func(s naming.Summary) bool { return !provided[s.Key] })
	}
	total = len(found)
	paging.SortBy(order, found, byService)
	count = i18n.Fill(w.Count, v.Count(total))
	if f.Unhealthy {
		unhealthy := 0
		for i := range found {
			healthy, expected := v.problems().Counts(&found[i])
			unhealthy += expected - healthy
		}
		count = i18n.Fill(w.CountUnhealthy, v.Count(unhealthy), v.Count(total))
	}
	return paging.Rows(found, pageNo), total, count
}

// ownerTerm matches the search term owner:TEAM. While the user types, a closing quotation mark may be missing.
var ownerTerm = regexp.MustCompile(`(?i)(?:^|\s)owner:("(?:\\"|[^"])*"?|\S*)`)

// splitOwner removes the term owner:TEAM from a search and returns the team.
func splitOwner(search string) (rest, owner string) {
	at := ownerTerm.FindStringSubmatchIndex(search)
	if at == nil {
		return search, ""
	}
	owner = search[at[2]:at[3]]
	if quoted, ok := strings.CutPrefix(owner, `"`); ok {
		owner = strings.ReplaceAll(strings.TrimSuffix(quoted, `"`), `\"`, `"`)
	}
	return strings.TrimSpace(search[:at[0]] + search[at[1]:]), owner
}

func ownerURL(ns, owner string) string {
	return page.PathServices + "?" + url.Values{"ns": {ns}, "owner": {owner}}.Encode()
}

// isAddress reports whether text is an IP address, with or without a port.
func isAddress(text string) bool {
	if _, err := netip.ParseAddr(text); err == nil {
		return true
	}
	_, err := netip.ParseAddrPort(text)
	return err == nil
}

// options builds select options from alternating values and texts.
func options(chosen string, valuesAndTexts ...string) (out []components.Option) {
	for i := 0; i+1 < len(valuesAndTexts); i += 2 {
		out = append(out, components.Option{Value: valuesAndTexts[i], Text: valuesAndTexts[i+1], Selected: valuesAndTexts[i] == chosen})
	}
	return out
}

func (v *view) serviceRow(s *naming.Summary) views.Row {
	r := views.Row{
		Href: page.ServiceURL(page.PathService, s.Key), Name: s.Key.Name, Group: s.Key.Group,
		State: v.problems().State(v.Request, s), Protection: v.protection(s), Protected: isProtected(s),
		Namespace: v.NamespaceName(s.Key.Namespace), Clusters: v.Count(s.Clusters), Subscribers: v.Count(s.Subscribers), SubscribersHref: page.ServiceURL(page.PathSubscribers, s.Key),
	}
	if s.Clusters < 2 {
		r.Clusters = ""
	}
	r.Kind, r.KindHint = v.kind(s)
	if r.Owner = s.Settings.Owner(); r.Owner != "" {
		r.OwnerHref = ownerURL(s.Key.Namespace, r.Owner)
	}
	r.Note = v.problems().Note(v.Request, s)
	if f := v.problems()[s.Key].Failure; f != nil {
		r.NoteHref = outcomeview.InvestigateURL(&f.Incident)
	}
	return r
}

func (v *view) kind(s *naming.Summary) (kind, hint string) {
	w := &v.Words.Services
	if s.Ephemeral {
		return w.Ephemeral, w.EphemeralHint
	}
	return w.Persistent, w.PersistentHint
}

// isProtected reports whether the service's protection threshold is triggered because too few instances are
// healthy. In that case, all instances are reported to clients as healthy.
func isProtected(s *naming.Summary) bool {
	online := s.Instances - s.Disabled
	return s.Settings != nil && online > 0 && float32(s.Serving)/float32(online) <= float32(s.Settings.ProtectThreshold)
}

// protection describes the protection threshold, "" if there is none.
func (v *view) protection(s *naming.Summary) string {
	if s.Settings == nil || s.Settings.ProtectThreshold <= 0 {
		return ""
	}
	return i18n.Fill(v.Words.Services.Threshold, formatFloat(s.Settings.ProtectThreshold*100))
}

func formatFloat(n float64) string { return strconv.FormatFloat(n, 'f', -1, 64) }

func (v *view) newService() error {
	if err := v.Ops.Services.AllowCreate(v.Caller(), v.Namespace); err != nil {
		return err
	}
	return v.showNewService(fiber.StatusOK,
		naming.Key{Namespace: v.Namespace, Group: cmp.Or(v.Ctx.Query("group"), resource.DefaultGroup), Name: v.Ctx.Query("name")},
		serviceForm{ephemeral: true}, nil)
}

// serviceForm contains the service fields as typed by the user.
type serviceForm struct {
	ephemeral                                        bool
	threshold, owner, metadata, selector, expression string
}

func (v *view) readForm() serviceForm {
	return serviceForm{
		ephemeral: v.Ctx.FormValue("kind") != "persistent", threshold: strings.TrimSpace(v.Ctx.FormValue("threshold")), owner: strings.TrimSpace(v.Ctx.FormValue("owner")),
		metadata: v.Ctx.FormValue("metadata"),
		selector: v.Ctx.FormValue("selector"), expression: strings.TrimSpace(v.Ctx.FormValue("expression")),
	}
}

// fieldErrors maps form fields to their errors. The key "" is for errors of the whole form.
type fieldErrors map[string]string

func (v *view) showNewService(status int, k naming.Key, t serviceForm, wrong fieldErrors) error {
	w := &v.Words.Services
	kind := "ephemeral"
	if !t.ephemeral {
		kind = "persistent"
	}
	m := views.FormPage{
		Page: v.Frame(w.NewTitle, page.PathServices), Crumbs: v.crumbs(k.Namespace, "", w.NewTitle), Title: w.NewTitle,
		Form: views.Form{
			Action: pathServiceNew, Button: w.Create, CSRF: v.CSRF(), Hidden: [][2]string{{"ns", k.Namespace}}, Problem: wrong[""],
			Fields: append([]views.FormField{
				{Field: components.Field{Name: "name", Label: w.Name, Value: k.Name, Hint: w.NameHint,
					Error: wrong["name"], Required: true, MaxLength: "512", Autofocus: true}},
				{Field: components.Field{Name: "group", Label: w.Group, Value: k.Group, Hint: w.GroupHint,
					Error: wrong["group"], Required: true, MaxLength: "128"}},
				{Field: components.Field{Name: "kind", Label: w.KindLabel},
					Options: options(kind, "ephemeral", w.Ephemeral+": "+w.EphemeralHint, "persistent", w.Persistent+": "+w.PersistentHint)},
			}, v.fields(t, wrong)...),
		},
	}
	return v.RenderStatus(status, views.FormOnly(m))
}

func (v *view) fields(t serviceForm, wrong fieldErrors) []views.FormField {
	w := &v.Words.Services
	return []views.FormField{
		{Field: components.Field{Name: "threshold", Label: w.ThresholdLabel, Value: cmp.Or(t.threshold, "0"),
			Hint: w.ThresholdHint, Error: wrong["threshold"], Type: "text"}},
		{Field: components.Field{Name: "owner", Label: v.Words.Parts.Owner, Value: t.owner, Hint: w.OwnerHint, Error: wrong["owner"]}},
		{Field: components.Field{Name: "metadata", Label: w.Metadata, Value: t.metadata, Hint: w.ServiceMetadataHint,
			Error: wrong["metadata"], Placeholder: "{}"}, Rows: "4"},
		{Field: components.Field{Name: "selector", Label: w.Selector},
			Options: options(t.selector, naming.SelectorNone, w.SelectorNone, naming.SelectorLabel, w.SelectorLabel)},
		{Field: components.Field{Name: "expression", Label: w.Expression, Value: t.expression, Hint: w.SelectorHint, Error: wrong["expression"]}},
	}
}

// description converts the form to a service and returns the errors by field.
func (v *view) description(k naming.Key, t serviceForm) (naming.Service, fieldErrors) {
	w, wrong := &v.Words.Services, fieldErrors{}
	d := naming.Service{Key: k, Ephemeral: t.ephemeral, Selector: naming.Selector{Type: naming.SelectorNone}}
	var err error
	if d.ProtectThreshold, err = strconv.ParseFloat(cmp.Or(t.threshold, "0"), 64); err != nil || !(d.ProtectThreshold >= 0 && d.ProtectThreshold <= 1) {
		wrong["threshold"] = w.ThresholdBad
	}
	d.Metadata, wrong = v.readMetadata(t.metadata, wrong)
	if other := d.Owner(); t.owner != "" && other != "" && other != t.owner {
		wrong["owner"] = i18n.Fill(w.OwnerTwice, other)
	} else if t.owner != "" {
		d.Metadata = naming.Metadata{{Key: naming.OwnerKey, Value: t.owner}}.MergeOver(d.Metadata)
	}
	if t.selector == naming.SelectorLabel {
		d.Selector = naming.Selector{Type: naming.SelectorLabel, Expression: t.expression}
		if _, err := d.Selector.Labels(); err != nil {
			wrong["expression"] = w.SelectorBad
		}
	}
	return d, wrong
}

// addError adds err to the form errors and returns the response status. For errors that the form can't show,
// it returns 0 and the caller must return err.
func (v *view) addError(err error, wrong fieldErrors) (status int) {
	w := &v.Words.Services
	switch fault.CodeOf(err) {
	case naming.CodeServiceExists:
		wrong["name"] = w.Exists
		return fiber.StatusConflict
	case naming.CodeWeight:
		wrong["weight"] = w.WeightBad
	case naming.CodePort:
		wrong["port"] = w.PortBad
	case naming.CodeKind:
		wrong[""] = w.WrongKind
	case naming.CodeMetadata:
		wrong["metadata"] = i18n.Fill(w.MetadataLong, v.Count(v.Ops.Services.MaxMetadata()))
	case naming.CodeName, naming.CodeCluster, naming.CodeBeats, naming.CodeSelector, naming.CodeLimit:
		wrong[""] = v.ErrorText(err)
	default:
		if kind := fault.KindOf(err); kind != fault.Unavailable && kind != fault.Limited && kind != fault.Denied {
			return 0
		}
		wrong[""] = v.ErrorText(err) // the user can retry, or copy what was typed
		return page.StatusOf(err)
	}
	return fiber.StatusBadRequest
}

func (v *view) addService() error {
	k, err := v.readKey()
	t := v.readForm()
	d, wrong := v.description(k, t)
	if err != nil {
		wrong["name"] = v.Words.Services.BadName
	}
	if len(wrong) > 0 {
		return v.showNewService(fiber.StatusBadRequest, k, t, wrong)
	}
	v.key = k
	if err = v.change(); err == nil {
		err = v.writer.Create(v.Ctx.UserContext(), d)
	}
	if err != nil {
		if status := v.addError(err, wrong); status != 0 {
			return v.showNewService(status, k, t, wrong)
		}
		return err
	}
	return v.Done(page.ServiceURL(page.PathService, k), i18n.Fill(v.Words.Services.Created, k.Name), "")
}
