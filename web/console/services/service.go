package services

import (
	"cmp"
	"encoding/json"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
	"github.com/nacre-server/nacre/web/console/page/clientview"
	"github.com/nacre-server/nacre/web/console/page/confirm"
	"github.com/nacre-server/nacre/web/console/page/paging"
)

// crumbs returns the breadcrumbs of a service's pages.
func (v *view) crumbs(ns, group, last string) []components.Crumb {
	crumbs := []components.Crumb{{Href: listURL(ns), Text: v.NamespaceName(ns)}}
	if group != "" {
		crumbs = append(crumbs, components.Crumb{Href: page.PathServices + "?" + url.Values{"ns": {ns}, "group": {group}}.Encode(), Text: group})
	}
	return append(crumbs, components.Crumb{Text: last})
}

// missing responds with status 404 and offers to create the service.
func (v *view) missing() error {
	k := v.key
	w, at := &v.Words.Services, page.ServiceURL(page.PathService, k)
	if path := v.Ctx.Path(); path == page.PathService || path == page.PathSubscribers { // keep the filter
		at = v.Here()
	}
	m := views.NotFound{
		Page: v.Frame(w.NotFound, page.PathServices), Crumbs: v.crumbs(k.Namespace, k.Group, k.Name), Name: k.Name,
		Empty: components.Empty{Icon: "services", Title: w.NotFound, Text: w.NotFoundText},
		Live:  clients.Refresh{URL: at, IntervalMs: page.PaceWarm, AlsoSelector: "#service-state"},
	}
	if near, found := v.Ops.Services.Visible(v.Caller()).Nearest(k); found {
		m.Empty.Text += " " + i18n.Fill(w.NotFoundNear, near.Name, v.NamespaceName(near.Namespace)+" / "+near.Group)
	}
	m.Activity = components.Tab{Href: page.ServiceURL(pathActivity, k), Text: activity.TextsIn(v.Words).Title}
	if v.canWrite(k) {
		m.Empty.Href, m.Empty.Action = page.ServiceURL(pathServiceNew, k), w.NotFoundAction
	}
	return v.RenderStatus(fiber.StatusNotFound, views.NotFoundPage(m))
}

// head returns the header and tabs of a service's pages, and the nodes that didn't report their subscribers.
func (v *view) head(s *naming.Summary, path string) (views.Head, []clusterquery.MissingNode) {
	w, k := &v.Words.Services, s.Key
	kind, _ := v.kind(s)
	gone := v.reader.CountSubscribers(v.Ctx.UserContext(), s)
	h := views.Head{
		Page: v.Frame(k.Name, page.PathServices), Texts: w, Name: k.Name, Crumbs: v.crumbs(k.Namespace, k.Group, k.Name),
		State: v.problems().State(v.Request, s), Chips: []string{kind},
		Tabs: []components.Tab{
			{Text: w.TabInstances, Href: page.ServiceURL(page.PathService, k), Count: v.Count(s.Instances), Current: path == page.PathService},
			{Text: w.TabSubscribers, Href: page.ServiceURL(page.PathSubscribers, k), Count: v.Count(s.Subscribers),
				Key: "l", Current: path == page.PathSubscribers},
			{Text: activity.TextsIn(v.Words).Title, Href: page.ServiceURL(pathActivity, k), Key: "h", Current: path == pathActivity},
			{Text: w.TabSettings, Href: page.ServiceURL(pathServiceSettings, k), Key: "e", Current: path == pathServiceSettings},
		},
	}
	if h.Owner = s.Settings.Owner(); h.Owner != "" {
		h.OwnerHref = ownerURL(k.Namespace, h.Owner)
	}
	if note := v.problems().Note(v.Request, s); note != "" {
		h.Chips = append(h.Chips, note)
	}
	h.Incident = activityview.IncidentNotice(v.Request, v.problems()[k].Failure)
	if isProtected(s) {
		h.Protected = w.ProtectedText
	}
	if !v.canWrite(k) {
		return h, gone
	}
	if !s.Ephemeral || s.Instances == 0 {
		h.AddHref = page.ServiceURL(pathInstanceAdd, k)
	}
	if s.Instances == 0 {
		h.Delete = &components.Confirm{
			ID: "delete", Title: w.DeleteTitle, Text: w.DeleteText, Unaffected: w.DeleteStays, Action: pathServiceDelete,
			Button: v.Words.Parts.Delete, Hidden: keyFields(k), CSRF: v.CSRF(), Words: &v.Words.Parts,
		}
		if v.IsProtected(k.Namespace) {
			h.Delete.RequiredText = v.NamespaceName(k.Namespace)
		}
	}
	return h, gone
}

func (v *view) deleteService() error {
	k := v.key
	err := confirm.RequireTyped(v.Request, k.Namespace)
	if err == nil {
		err = v.writer.Remove(v.Ctx.UserContext())
	}
	if err != nil {
		return err
	}
	return v.Done(listURL(k.Namespace), i18n.Fill(v.Words.Services.Deleted, k.Name), "")
}

func (v *view) subscribers() error {
	s := v.service
	w := &v.Words.Services
	text, pageNo := strings.TrimSpace(v.Ctx.Query("text")), paging.Number(v.Ctx, "page")
	all, gone := v.reader.Subscribers(v.Ctx.UserContext())
	shown := slices.DeleteFunc(slices.Clone(all), func(x clusterquery.Subscriber) bool {
		return !containsFold(text, x.Client.ID, x.Client.Remote, x.Client.IP, x.Client.App, x.Client.SDK)
	})
	q := url.Values{"ns": {s.Key.Namespace}, "group": {s.Key.Group}, "name": {s.Key.Name}, "text": {text}}
	head, _ := v.head(&s, page.PathSubscribers)
	m := views.Subscribers{
		Head: head, ClientTexts: &v.Words.Clients, Live: clients.Refresh{URL: v.Here(), IntervalMs: page.PaceWarm,
			AlsoSelector: "#service-state", MissingNodes: v.AbsentNodes(gone)}, Pager: paging.ShortLinks(v.Request, page.PathSubscribers, q, pageNo, len(shown)),
		Filter: views.Filter{Action: page.PathSubscribers, Hidden: keyFields(s.Key),
			Text: components.Field{Name: "text", Label: v.Words.Clients.Filter, Value: text}},
		Empty: components.Empty{Icon: "clients", Title: w.None, Text: w.NoneText, Href: page.PathConnect, Action: w.EmptyAction},
	}
	if len(all) > 0 {
		m.Empty = components.Empty{Icon: "search", Title: v.Words.Clients.NoneFound, Text: v.Words.Clients.NoneFoundText,
			Href: page.ServiceURL(page.PathSubscribers, s.Key), Action: v.Words.Clients.ShowAll}
	}
	for _, x := range paging.Rows(shown, pageNo) {
		row := views.Subscriber{ClientInfo: v.subscriber(&x), State: clientview.SubscriberState(v.Request, s.Key, &x.Subscriber),
			Clusters: cmp.Or(x.Clusters, w.AllClusters), Push: v.RecentMoment(x.PushedMs), Ack: v.RecentMoment(x.AckedMs)}
		if !x.InSync && x.Attempts > 1 {
			row.Note = i18n.Fill(v.Words.Clients.Attempts, v.Count(x.Attempts))
		}
		m.Rows = append(m.Rows, row)
	}
	return v.Render(views.SubscribersPage(m))
}

// containsFold reports whether at least one of the strings contains text, ignoring case.
func containsFold(text string, in ...string) bool {
	text = strings.ToLower(text)
	return slices.ContainsFunc(in, func(s string) bool { return strings.Contains(strings.ToLower(s), text) })
}

func (v *view) subscriber(x *clusterquery.Subscriber) clients.ClientInfo {
	who := clientview.Registered(v.Request, &x.Client)
	who.Node, who.Href = clientview.NodeName(v.Request, x.Node), clientview.URL(v.Request, x.Client.ID, x.Node)
	who.Since = v.RecentMoment(x.SinceMs)
	return who
}

// changedBy inserts the user and the time of a change into text.
func (v *view) changedBy(text, user, ip string, ms int64) string {
	return i18n.Fill(text, v.Subject(user, ip), v.Moment(ms).Relative)
}

func (v *view) serviceSettings() error {
	s := v.service
	t := serviceForm{selector: naming.SelectorNone}
	if d := s.Settings; d != nil {
		t = serviceForm{threshold: formatFloat(d.ProtectThreshold), metadata: formatMetadata(d.Metadata.Without(naming.OwnerKey)),
			owner: d.Owner(), selector: cmp.Or(d.Selector.Type, naming.SelectorNone), expression: d.Selector.Expression}
	}
	return v.showSettings(fiber.StatusOK, &s, t, nil)
}

func (v *view) showSettings(status int, s *naming.Summary, t serviceForm, wrong fieldErrors) error {
	w := &v.Words.Services
	head, _ := v.head(s, pathServiceSettings)
	m := views.Settings{
		Head: head, Note: w.ClustersText,
		Form: views.Form{Action: pathServiceSettings, Button: v.Words.Parts.Save, CSRF: v.CSRF(),
			Hidden: keyFields(s.Key), Problem: wrong[""], Fields: v.fields(t, wrong)},
	}
	if v.canWrite(s.Key) {
		m.New = page.ServiceURL(pathServiceCluster, s.Key)
	} else if status == fiber.StatusOK {
		m.Form.Button = ""
	}
	if s.Ephemeral {
		m.Note = w.EphemeralChecks
	}
	if d := s.Settings; d != nil {
		m.LastChange = v.changedBy(w.SettingsBy, d.User, d.IP, d.ModifiedMs)
	}
	for _, c := range v.reader.Clusters() {
		m.Clusters = append(m.Clusters, views.ClusterRow{Href: page.ServiceURL(pathServiceCluster, s.Key, "cluster", c.Name),
			Name: c.Name, Checker: v.checkerName(c.Checker.Type), Edit: v.Words.Parts.Edit + ": " + c.Name})
	}
	return v.RenderStatus(status, views.SettingsPage(m))
}

func (v *view) saveService() error {
	s := v.service
	t := v.readForm()
	d, wrong := v.description(s.Key, t)
	status := fiber.StatusBadRequest
	if len(wrong) == 0 {
		err := v.change()
		if err == nil {
			err = v.writer.Update(v.Ctx.UserContext(), d)
		}
		if err == nil {
			return v.Done(page.ServiceURL(pathServiceSettings, s.Key), v.Words.Services.Saved, "")
		}
		if status = v.addError(err, wrong); status == 0 {
			return err
		}
	}
	return v.showSettings(status, &s, t, wrong)
}

// readMetadata parses a JSON object whose values are strings, numbers or booleans. Empty text means no metadata. It
// adds any errors to `wrong` and returns the updated map.
func (v *view) readMetadata(text string, wrong fieldErrors) (naming.Metadata, fieldErrors) {
	if strings.TrimSpace(text) == "" {
		return nil, wrong
	}
	held := map[string]string{}
	var read map[string]any
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	bad := d.Decode(&read) != nil || d.More() || read == nil
	for k, x := range read {
		switch x := x.(type) {
		case string:
			held[k] = x
		case json.Number:
			held[k] = x.String()
		case bool:
			held[k] = strconv.FormatBool(x)
		default:
			bad = true
		}
	}
	if bad {
		wrong["metadata"] = v.Words.Services.MetadataBad
		return nil, wrong
	}
	m := naming.MetadataOf(held)
	if naming.CheckMetadata(m, v.Ops.Services.MaxMetadata()) != nil {
		wrong["metadata"] = i18n.Fill(v.Words.Services.MetadataLong, v.Count(v.Ops.Services.MaxMetadata()))
	}
	return m, wrong
}

// formatMetadata returns metadata as indented JSON, "" for none.
func formatMetadata(m naming.Metadata) string {
	if len(m) == 0 {
		return ""
	}
	b := &strings.Builder{}
	e := json.NewEncoder(b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	_ = e.Encode(m.Map()) // encoding a map of strings can't fail
	return strings.TrimSpace(b.String())
}

func (v *view) checkers() [][2]string {
	w := &v.Words.Services
	return [][2]string{{naming.CheckTCP, w.CheckTCP}, {naming.CheckHTTP, w.CheckHTTP}, {naming.CheckMySQL, w.CheckMySQL},
		{naming.CheckGRPC, w.CheckGRPC}, {naming.CheckNone, w.CheckNone}}
}

func (v *view) checkerName(kind string) string {
	for _, c := range v.checkers() {
		if c[0] == kind {
			return c[1]
		}
	}
	return kind
}

func (v *view) clusterSettings() error {
	s := v.service
	c := *naming.DefaultClusterOf(s.Key, v.Ctx.Query("cluster"))
	if c.Name != "" {
		c = v.reader.Cluster(c.Name)
	}
	return v.showCluster(fiber.StatusOK, c, c.Name != "", formatMetadata(c.Metadata), nil)
}

// showCluster shows the settings form of a cluster. If `fixed` is set, the name can't be edited.
func (v *view) showCluster(status int, c naming.Cluster, fixed bool, metadata string, wrong fieldErrors) error {
	w := &v.Words.Services
	kinds := make([]string, 0, 10)
	for _, k := range v.checkers() {
		kinds = append(kinds, k[0], k[1])
	}
	title := w.NewCluster
	name := components.Field{Name: "cluster", Label: w.Cluster, Value: c.Name, Hint: w.ClusterHint, Error: wrong["cluster"], MaxLength: "64", ReadOnly: fixed}
	if fixed {
		title, name.Hint = i18n.Fill(w.ClusterOf, c.Name), ""
	}
	expected, port := "", ""
	if c.Checker.Expected != 0 {
		expected = strconv.Itoa(c.Checker.Expected)
	}
	if c.CheckPort != 0 {
		port = strconv.Itoa(c.CheckPort)
	}
	crumbs := v.crumbs(c.Key.Namespace, c.Key.Group, title)
	crumbs = slices.Insert(crumbs, len(crumbs)-1, components.Crumb{Href: page.ServiceURL(pathServiceSettings, c.Key), Text: c.Key.Name})
	m := views.FormPage{
		Page: v.Frame(title, page.PathServices), Crumbs: crumbs, Title: title, Lead: w.ClustersText,
		Form: views.Form{
			Action: pathServiceCluster, Button: v.Words.Parts.Save, CSRF: v.CSRF(), Hidden: keyFields(c.Key), Problem: wrong[""],
			Fields: []views.FormField{
				{Field: name},
				{Field: components.Field{Name: "checker", Label: w.Checker}, Options: options(c.Checker.Type, kinds...)},
				{Field: components.Field{Name: "ownPort", Label: w.UseInstancePort}, Check: true, Checked: c.UseInstancePort},
				{Field: components.Field{Name: "port", Label: w.CheckPort, Value: port, Hint: w.CheckPortHint, Error: wrong["port"]}},
				{Title: w.HTTPFields, CheckType: "http"},
				{Field: components.Field{Name: "path", Label: w.CheckPath, Value: c.Checker.Path, Placeholder: "/health"}, CheckType: "http"},
				{Field: components.Field{Name: "headers", Label: w.CheckHeaders, Value: c.Checker.Headers, Hint: w.CheckHeadersHint}, CheckType: "http"},
				{Field: components.Field{Name: "expected", Label: w.CheckExpected, Value: expected, Placeholder: "200"}, CheckType: "http"},
				{Title: w.MySQLFields, CheckType: "mysql"},
				{Field: components.Field{Name: "user", Label: w.CheckUser, Value: c.Checker.User, Autocomplete: "off"}, CheckType: "mysql"},
				{Field: components.Field{Name: "password", Label: w.CheckPassword, Type: "password",
					Hint: w.CheckPasswordHint, Autocomplete: "new-password"}, CheckType: "mysql"},
				{Field: components.Field{Name: "command", Label: w.CheckCommand, Value: c.Checker.Command, Placeholder: "SELECT 1"}, CheckType: "mysql"},
				{Field: components.Field{Name: "metadata", Label: w.Metadata, Value: metadata,
					Hint: w.ServiceMetadataHint, Error: wrong["metadata"], Placeholder: "{}"}, Rows: "3"},
			},
		},
	}
	if status == fiber.StatusOK && !v.canWrite(c.Key) {
		m.Form.Button = ""
	}
	return v.RenderStatus(status, views.FormOnly(m))
}

func (v *view) saveCluster() error {
	s := v.service
	typed := func(name string) string { return strings.TrimSpace(v.Ctx.FormValue(name)) }
	c := naming.Cluster{Key: s.Key, Name: cmp.Or(typed("cluster"), "DEFAULT"), UseInstancePort: v.Ctx.FormValue("ownPort") == "true"}
	wrong, status := fieldErrors{}, fiber.StatusBadRequest
	var err error
	if c.CheckPort, err = strconv.Atoi(cmp.Or(typed("port"), "0")); err != nil || c.CheckPort < 0 || c.CheckPort > 65535 {
		wrong["port"] = v.Words.Services.PortBad
	}
	c.Metadata, wrong = v.readMetadata(v.Ctx.FormValue("metadata"), wrong)
	held := v.reader.Cluster(c.Name)
	c.Checker = naming.Checker{Type: typed("checker")}
	switch c.Checker.Type {
	case naming.CheckHTTP:
		c.Checker.Path, c.Checker.Headers = typed("path"), typed("headers")
		c.Checker.Expected, _ = strconv.Atoi(typed("expected")) // 0 means the default
	case naming.CheckMySQL:
		c.Checker.User, c.Checker.Password, c.Checker.Command = typed("user"), cmp.Or(v.Ctx.FormValue("password"), held.Checker.Password), typed("command")
	}
	if len(wrong) == 0 {
		if err = v.change(); err == nil {
			err = v.writer.SetCluster(v.Ctx.UserContext(), c)
		}
		if err == nil {
			return v.Done(page.ServiceURL(pathServiceSettings, s.Key), i18n.Fill(v.Words.Services.ClusterSaved, c.Name), "")
		}
		if status = v.addError(err, wrong); status == 0 {
			return err
		}
	}
	return v.showCluster(status, c, false, v.Ctx.FormValue("metadata"), wrong)
}
