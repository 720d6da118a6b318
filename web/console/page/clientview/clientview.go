// Package clientview describes clients for the tables of several sections.
package clientview

import (
	"cmp"
	"maps"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	views "github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// URL returns the URL of a client's page. In a cluster it includes the node, because the IDs of polling
// clients are only unique per node.
func URL(r *page.Request, id string, at clusterquery.Member) string {
	if !r.Ops.Nodes.Clustered() {
		return page.ClientURL(id)
	}
	return page.PathClient + "?" + url.Values{"id": {id}, "node": {at.ID}}.Encode()
}

// NodeName returns the name of a node for a table row, "" on a standalone server.
func NodeName(r *page.Request, m clusterquery.Member) string {
	if !r.Ops.Nodes.Clustered() {
		return ""
	}
	return m.DisplayName()
}

// Listener describes a client that listens to configurations.
func Listener(r *page.Request, c *delivery.Client, connected bool, at clusterquery.Member) views.ClientInfo {
	w := &r.Words.Clients
	out := views.ClientInfo{ID: c.ID, Href: URL(r, c.ID, at), Node: NodeName(r, at), Address: c.Remote,
		App: cmp.Or(process.AppName(c.App), w.NoApp), SDK: c.SDK, Since: r.RecentMoment(c.ConnectedMs), Transport: w.GRPC}
	out.Name = name(r, c.ID, c.App, out.Address)
	if host := trimPort(c.Remote); host != c.IP {
		out.ReportedIP = c.IP
	}
	if c.Transport == delivery.HTTP {
		if out.Transport, out.PollState = w.HTTP, w.Polling; !connected {
			out.PollState = w.BetweenPolls
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.Labels)) {
		if own, ok := strings.CutPrefix(name, appLabelPrefix); ok { // skip labels set by the SDK
			out.Labels = append(out.Labels, own+"="+c.Labels[name])
		}
	}
	return out
}

// appLabelPrefix is the prefix of connection labels set by the application. Other labels describe the SDK.
const appLabelPrefix = "app_"

// name returns the display name of a client. In order of preference, it uses the application name, the first
// service that the client registers, or the client's address.
func name(r *page.Request, id, app, address string) string {
	if app = process.AppName(app); app != "" {
		return app
	}
	client, _ := r.Ops.Services.Visible(r.Caller()).ClientSummary(id)
	return cmp.Or(client.Service, address)
}

// trimPort returns an address without its port and without brackets.
func trimPort(remote string) string {
	host, _, found := strings.Cut(remote, "]")
	if found {
		return strings.TrimPrefix(host, "[")
	}
	if i := strings.LastIndexByte(remote, ':'); i >= 0 {
		return remote[:i]
	}
	return remote
}

// Delivery describes whether a listener has received the current content.
func Delivery(r *page.Request, x *delivery.Listening) views.Delivery {
	w := &r.Words.Clients
	s := views.Delivery{State: deliveryState(r, x), Push: r.RecentMoment(x.PushedMs), Ack: r.RecentMoment(x.AckedMs)}
	if x.Client.Transport == delivery.HTTP && x.State == delivery.InSync {
		s.Ack = r.RecentMoment(x.ListenedMs) // a poll with the current MD5 acknowledges the content
	}
	if x.Gray != "" {
		s.Canary = i18n.Fill(w.Canary, rollout.Name(r.Words, x.Gray))
	}
	switch x.State {
	case delivery.Looping:
		s.Hint = w.LoopingHint
	case delivery.NeverAcked:
		s.Hint = w.NeverAckedHint
	case delivery.Behind:
		if x.Client.Transport == delivery.HTTP {
			s.Hint = w.PollHint
		}
	}
	if x.State == delivery.Looping || x.State == delivery.NeverAcked {
		s.Notes = append(s.Notes, i18n.Fill(cluster.TextsIn(r.Words).DownFor, r.Since(x.SinceMs)))
	}
	if x.State != delivery.InSync && x.Attempts > 1 {
		s.Notes = append(s.Notes, i18n.Fill(w.Attempts, r.Count(x.Attempts)))
	}
	return s
}

func deliveryState(r *page.Request, x *delivery.Listening) components.State {
	p := &r.Words.Parts
	switch x.State {
	case delivery.InSync:
		return components.State{Kind: "good", Text: p.InSync}
	case delivery.Looping:
		return components.State{Kind: "bad", Text: p.Looping}
	case delivery.NeverAcked:
		return components.State{Kind: "bad", Text: p.NeverAcked}
	}
	return components.State{Kind: "wait", Text: i18n.Fill(p.BehindFor, r.Since(x.SinceMs))}
}

// Registered describes a client of the service registry.
func Registered(r *page.Request, c *naming.Client) views.ClientInfo {
	w := &r.Words.Clients
	who := views.ClientInfo{
		ID: c.ID, Href: page.ClientURL(c.ID), Address: cmp.Or(c.Remote, net.JoinHostPort(c.IP, strconv.Itoa(c.Port))),
		App: cmp.Or(process.AppName(c.App), w.NoApp), SDK: c.SDK, Since: r.RecentMoment(c.ConnectedMs), Transport: Transport(r, c.Kind),
	}
	who.Name = name(r, c.ID, c.App, who.Address)
	if host := trimPort(c.Remote); c.Remote != "" && host != c.IP {
		who.ReportedIP = c.IP
	}
	return who
}

// Transport returns the display name of a registry client's transport.
func Transport(r *page.Request, kind naming.ClientKind) string {
	switch kind {
	case naming.HeartbeatClient:
		return r.Words.Services.ClientBeats
	case naming.PersistentClient:
		return r.Words.Services.ClientPersistent
	case naming.UDPClient:
		return r.Words.Services.ClientUDP
	}
	return r.Words.Clients.GRPC
}

// SubscriberState describes whether a subscriber has received the current instances. Having none is no alarm by itself,
// because Dubbo subscribes to names that no provider uses.
func SubscriberState(r *page.Request, k naming.Key, x *naming.Subscriber) components.State {
	service, err := r.Ops.Services.Read(r.Caller(), k)
	if err == nil && x.InSync && !applications.IsReachable(service, x.Clusters) {
		return components.State{Kind: "off", Text: views.DiagnosisIn(r.Words).NoProvider}
	}
	if x.InSync {
		return components.State{Kind: "good", Text: r.Words.Parts.InSync}
	}
	return components.State{Kind: "wait", Text: r.Words.Parts.Behind}
}
