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
	"time"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	views "github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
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
	out.Labels = Labels(c)
	return out
}

// Labels returns the labels that the application has set, as name=value. It skips those of the SDK.
func Labels(c *delivery.Client) (list []string) {
	for _, name := range slices.Sorted(maps.Keys(c.Labels)) {
		if own, ok := strings.CutPrefix(name, appLabelPrefix); ok {
			list = append(list, own+"="+c.Labels[name])
		}
	}
	return list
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

// State names the state of a listener that is out of date.
func State(r *page.Request, x *delivery.Listening) components.State {
	switch w := &r.Words.Parts; x.State {
	case delivery.Looping:
		return components.State{Kind: "bad", Text: w.Looping}
	case delivery.NeverAcked:
		return components.State{Kind: "bad", Text: w.NeverAcked}
	default:
		return components.State{Kind: "wait", Text: w.Behind}
	}
}

// longestPollPause is the longest time between two polls of a working client. SDKs poll again at once, or some seconds after an error.
const longestPollPause = 10 * time.Second

// Reason explains why a listener is out of date. It returns "" if there is nothing to add to its State.
func Reason(r *page.Request, x *delivery.Listening) string {
	switch w := views.TextsIn(r.Words); {
	case x.State == delivery.InSync:
		return ""
	case x.State == delivery.Looping:
		return w.Looping
	case x.State == delivery.NeverAcked:
		return i18n.Fill(w.NeverAcked, r.Count(x.Attempts))
	case !x.Connected && r.Now.UnixMilli()-max(x.SinceMs, x.PushedMs, x.ListenedMs) > longestPollPause.Milliseconds():
		return w.StoppedPolling
	case x.Client.Transport == delivery.HTTP:
		return w.NextPoll
	}
	return attempts(r, x.Attempts)
}

// attempts says how often a client was notified, if that happened more than once.
func attempts(r *page.Request, n int) string {
	if n < 2 {
		return ""
	}
	return i18n.Fill(r.Words.Clients.Attempts, r.Count(n))
}

// Exchanges returns the times of a listener's last push and acknowledgment, "" if it had neither.
func Exchanges(r *page.Request, x *delivery.Listening) string {
	if x.Client.Transport == delivery.HTTP && x.State == delivery.InSync {
		return exchanges(r, x.PushedMs, x.ListenedMs) // a poll with the current MD5 acknowledges the content
	}
	return exchanges(r, x.PushedMs, x.AckedMs)
}

func exchanges(r *page.Request, pushedMs, ackedMs int64) string {
	w := views.TextsIn(r.Words)
	var parts []string
	if pushedMs > 0 {
		parts = append(parts, i18n.Fill(w.LastPush, r.Moment(pushedMs).Clock))
	}
	if ackedMs > 0 {
		parts = append(parts, i18n.Fill(w.LastAck, r.Moment(ackedMs).Clock))
	}
	return strings.Join(parts, " ")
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
