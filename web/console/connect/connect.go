// Package connect implements the page that shows how applications connect to this server.
package connect

import (
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	snippetviews "github.com/nacre-server/nacre/views/config"
	views "github.com/nacre-server/nacre/views/connect"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/manual"
	"github.com/nacre-server/nacre/web/console/page/snippets"
)

// Section is the console section with connection settings and code snippets.
var Section = page.Section{
	Path: page.PathConnect, Title: func(w *i18n.Words) string { return views.TextsIn(w).Title },
	Icon: "connect", In: page.PathApplications, NoTab: true, PerNamespace: true, Access: page.Members, Routes: routes,
}

func routes(r *page.Router) {
	on := page.With(func(r *page.Request) *view { return &view{r} })
	r.Get(page.PathConnect, on((*view).show))
}

type view struct{ *page.Request }

// onePort is the value of the query parameter "ports" that selects the snippets for gRPC on the HTTP port.
const onePort = "one"

// show shows addresses, settings and code snippets for a namespace.
func (v *view) show() error {
	w := views.TextsIn(v.Words)
	k := config.Key{Namespace: v.Namespace, Group: v.Ctx.Query("group", resource.DefaultGroup), DataID: v.Ctx.Query("dataId", page.FirstDataID)}
	m := views.Model{Texts: w, Group: components.Field{Name: "group", Label: w.Group, Value: k.Group},
		DataID: components.Field{Name: "dataId", Label: w.DataID, Value: k.DataID}}
	// The snippets are pasted into shells, so they must not contain invalid names.
	if err := v.CheckKey(k); err != nil {
		m.DataID.Error = v.ErrorText(err)
		v.Namespace = resource.DefaultNamespace
		k = config.Key{Namespace: resource.DefaultNamespace, Group: resource.DefaultGroup, DataID: page.FirstDataID}
		v.Ctx.Status(fiber.StatusBadRequest)
	}
	m.Page, m.Facts, m.Checks, m.Proxy, m.ClientsHref = v.Frame(w.Title, page.PathConnect), v.facts(k.Namespace), v.checks(k), v.proxy(), page.PathClients
	_, m.PortWarning = snippets.Ports(v.Request)
	m.Connected, m.Missing = v.connected()
	grpc := v.GRPCPort
	if m.Port = v.Ctx.Query("ports"); m.Port == onePort {
		grpc, m.PortText = v.Port, i18n.Fill(w.PortsOneText, strconv.Itoa(v.Port))
	} else {
		m.Port, m.PortText = "", i18n.Fill(w.PortsTwoText, strconv.Itoa(v.Port), strconv.Itoa(v.GRPCPort))
	}
	all := snippets.All(v.Request, k, grpc)
	m.Snippet = all[max(slices.IndexFunc(all, func(s snippetviews.Snippet) bool { return s.ID == v.Ctx.Query("sdk") }), 0)]
	at := func(sdk, ports string) string {
		more := []string{"sdk", sdk}
		if ports != "" {
			more = append(more, "ports", ports)
		}
		return page.PathConnect + page.KeyQuery(k, more...) + "#code"
	}
	for _, s := range all {
		m.SDKs = append(m.SDKs, components.Tab{Text: s.Title, Href: at(s.ID, m.Port), Current: s.ID == m.Snippet.ID})
	}
	m.Ports = []components.Tab{
		{Text: w.PortsTwo, Href: at(m.Snippet.ID, ""), Current: m.Port == ""},
		{Text: w.PortsOne, Href: at(m.Snippet.ID, onePort), Current: m.Port == onePort},
	}
	return v.Render(views.Page(m))
}

func (v *view) facts(ns string) []components.Fact {
	w := views.TextsIn(v.Words)
	grpc := net.JoinHostPort(snippets.ClientHost(v.Request), strconv.Itoa(v.GRPCPort))
	named := components.Fact{Name: w.Namespace, Value: ns, Mono: true, CopyText: ns, Title: w.NamespaceNote}
	if ns == resource.DefaultNamespace {
		named = components.Fact{Name: w.Namespace, Value: w.NamespaceDefault}
	}
	facts := []components.Fact{
		{Name: w.HTTP, Value: snippets.ServerAddr(v.Request), Mono: true, CopyText: snippets.ServerAddr(v.Request), Title: w.HTTPNote},
		{Name: w.GRPC, Value: grpc, Mono: true, CopyText: grpc, Title: w.GRPCNote},
		named,
		{Name: w.Firewall, Value: i18n.Fill(w.FirewallPorts, strconv.Itoa(v.Port), strconv.Itoa(v.GRPCPort))},
	}
	login := w.LoginNone
	if v.Settings.Auth {
		login = w.LoginNeeded
	}
	facts = append(facts, components.Fact{Name: w.Login, Value: login})
	switch {
	case v.Settings.TLSOnly:
		facts = append(facts, components.Fact{Name: w.TLS, Value: w.TLSNeeded, More: w.TLSNote, MoreHref: manual.URL(page.HelpTLS)})
	case v.Settings.TLSCertFile != "":
		facts = append(facts, components.Fact{Name: w.TLS, Value: w.TLSOptional, More: w.TLSNote, MoreHref: manual.URL(page.HelpTLS)})
	}
	return facts
}

// connected says how many clients are connected and which one came last, and which nodes didn't respond.
func (v *view) connected() (text, missing string) {
	w := views.TextsIn(v.Words)
	clients, absent := v.Ops.Clients.Processes(v.Ctx.UserContext(), v.Caller(), "")
	number := v.ClientCount(ops.CountClients(clients), absent)
	if len(clients) == 0 && len(absent) > 0 {
		return v.Words.Clients.ClientsUnknown, v.AbsentNodes(absent)
	}
	if len(absent) > 0 {
		return i18n.Fill(w.Connected, number), v.AbsentNodes(absent)
	}
	if len(clients) == 0 {
		return w.NoClients, ""
	}
	if node, err := v.Ops.Nodes.Inspect(v.Caller()); err == nil {
		if last, ok := node.LatestClient(); ok {
			return i18n.Fill(w.ConnectedLast, number, last.IP, last.SDK, v.Moment(last.ConnectedMs).Relative), ""
		}
	}
	return i18n.Fill(w.Connected, number), ""
}

// checks returns commands that test the connection to this server.
func (v *view) checks(k config.Key) []views.Check {
	w := views.TextsIn(v.Words)
	at := v.APIOrigin()
	grpc, speak := url.URL{Scheme: "http", Host: net.JoinHostPort(snippets.ClientHost(v.Request), strconv.Itoa(v.GRPCPort)),
		Path: "/"}, "--http2-prior-knowledge"
	if v.Settings.TLSOnly {
		grpc.Scheme, speak = "https", "--http2"
	}
	return []views.Check{
		{Title: w.CheckHTTP, Text: w.CheckHTTPText, Output: "ready", Command: fmt.Sprintf("curl '%s/readyz'", at)},
		{Title: w.CheckGRPC, Text: w.CheckGRPCText, Output: "2",
			Command: fmt.Sprintf("curl -s -o /dev/null -w '%%{http_version}\\n' %s '%s'", speak, grpc.String())},
		{Title: w.CheckRead, Text: w.CheckReadText, Output: w.CheckReadAnswer,
			Command: snippets.AsMe(v.Request, fmt.Sprintf("curl '%s'", snippets.ReadURL(v.Request, k)))},
	}
}

// proxy returns an nginx configuration for this server.
func (v *view) proxy() string {
	listen := strconv.Itoa(v.Port)
	upstream := "http://" + snippets.ServerAddr(v.Request)
	if v.Settings.TLSOnly {
		listen += ` ssl;
    ssl_certificate /etc/nginx/cert.pem;
    ssl_certificate_key /etc/nginx/key.pem`
		upstream = "https://" + snippets.ServerAddr(v.Request)
	}
	return fmt.Sprintf(`# in http { … }
server {
    listen %[1]s;
    client_max_body_size %[3]dm;
    location / {
        proxy_pass %[4]s;
        proxy_http_version 1.1;
        proxy_set_header Host $http_host;
        proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
        proxy_set_header X-Forwarded-Proto $scheme;
        proxy_set_header Upgrade $http_upgrade;
        proxy_set_header Connection $http_connection;
        proxy_read_timeout 120s;
        proxy_buffering off;
    }
}

# beside http { … }
stream {
    server {
        listen %[2]d;
        proxy_pass %[5]s;
        proxy_timeout 1h;
    }
}`, listen, v.GRPCPort, (v.Settings.BodyLimit()+1<<20-1)>>20, upstream,
		net.JoinHostPort(snippets.ClientHost(v.Request), strconv.Itoa(v.GRPCPort)))
}
