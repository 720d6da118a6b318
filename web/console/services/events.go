package services

import (
	"cmp"
	"net"
	"regexp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// instanceEvents returns the recorded events of an instance, newest first. `own` is the instance as it has registered, or nil.
func (v *instanceView) instanceEvents(all []naming.HistoryEntry, own *naming.Instance) (out []clients.Event) {
	w := &v.Words.Services
	overrides := overrideEvents{words: v.Words, registersOffline: own != nil && !own.Enabled}
	for _, n := range all {
		note := clients.Event{At: v.RecentMoment(n.AtMs)}
		note.State, note.Detail = overrides.describe(n)
		if n.By != "" {
			name, href := v.clientName(n.By)
			note.Name, note.Href = i18n.Fill(w.By, name), href
		}
		out = append(out, note)
	}
	slices.Reverse(out)
	return out
}

// client returns a client of the registry, or false if it is gone or the user may not see it.
func (v *instanceView) client(id string) (naming.ClientSummary, bool) {
	return v.Ops.Services.Visible(v.Caller()).ClientSummary(id)
}

// clientName returns the display name of the client that caused an event, and a link to the client's page if
// the client still exists.
func (v *instanceView) clientName(by string) (name, href string) {
	if c, ok := v.client(by); ok {
		return strings.TrimSpace(cmp.Or(c.Remote, withoutKind(c.ID)) + " " + process.AppName(c.App)), page.ClientURL(by)
	}
	if id := strings.Split(by, "_"); len(id) == 3 { // a closed connection's ID: time, address, port
		return net.JoinHostPort(id[1], id[2]), ""
	}
	return withoutKind(by), ""
}

// withoutKind returns the address of an HTTP client: its ID without the suffix that marks it as ephemeral or
// persistent.
func withoutKind(clientID string) string {
	return strings.TrimSuffix(strings.TrimSuffix(clientID, "#true"), "#false")
}

// phrase maps a message of the registry to its translation.
type phrase struct {
	pattern *regexp.Regexp
	text    func(*i18n.InstanceDetails) string
}

// sentences lists phrases that may contain commas, so they are matched against the whole message. Their captured
// groups are translated too.
var sentences = []phrase{
	{regexp.MustCompile(`^one of two registrations ended \((.+)\); that of (.+) is shown$`), func(d *i18n.InstanceDetails) string { return d.OneRegistrationEnded }},
	{regexp.MustCompile(`^connection closed: the connection ended$`), func(d *i18n.InstanceDetails) string { return d.ClosedAfterLoss }},
	{regexp.MustCompile(`^connection closed: (.+)$`), func(d *i18n.InstanceDetails) string { return d.ConnectionClosed }},
	{regexp.MustCompile(`^its node (.+) is down, and it did not come to another$`), func(d *i18n.InstanceDetails) string { return d.NodeDown }},
}

// parts are the messages that the registry joins with commas. The first match wins.
var parts = []phrase{
	{regexp.MustCompile(`^no heartbeat for (.+)$`), func(d *i18n.InstanceDetails) string { return d.NoBeat }},
	{regexp.MustCompile(`^(\d+(?:\.\d+)?) s$`), func(d *i18n.InstanceDetails) string { return d.Seconds }},
	{regexp.MustCompile(`^the connection ended$`), func(d *i18n.InstanceDetails) string { return d.ConnectionLost }},
	{regexp.MustCompile(`^deregistered$`), func(d *i18n.InstanceDetails) string { return d.Deregistered }},
	{regexp.MustCompile(`^as unhealthy$`), func(d *i18n.InstanceDetails) string { return d.RegisteredUnhealthy }},
	{regexp.MustCompile(`^the client registered others in its place$`), func(d *i18n.InstanceDetails) string { return d.Replaced }},
	{regexp.MustCompile(`^weight (.+)$`), func(d *i18n.InstanceDetails) string { return d.Weight }},
	{regexp.MustCompile(`^(\d+) keys of metadata$`), func(d *i18n.InstanceDetails) string { return d.Keys }},
	{regexp.MustCompile(`^drained within (.+)$`), func(d *i18n.InstanceDetails) string { return d.DrainedWithin }},
	{regexp.MustCompile(`^offline (.+) later$`), func(d *i18n.InstanceDetails) string { return d.OfflineLater }},
	{regexp.MustCompile(`^enabled true → false$`), func(d *i18n.InstanceDetails) string { return d.Disabled }},
	{regexp.MustCompile(`^enabled false → true$`), func(d *i18n.InstanceDetails) string { return d.Enabled }},
	{regexp.MustCompile(`^healthy true → false$`), func(d *i18n.InstanceDetails) string { return d.BecameUnhealthy }},
	{regexp.MustCompile(`^healthy false → true$`), func(d *i18n.InstanceDetails) string { return d.BecameHealthy }},
	{regexp.MustCompile(`^another instanceId$`), func(d *i18n.InstanceDetails) string { return d.IDChanged }},
	{regexp.MustCompile(`^its node no longer knows the client$`), func(d *i18n.InstanceDetails) string { return d.Unknown }},
	{regexp.MustCompile(`^deregistered on another node$`), func(d *i18n.InstanceDetails) string { return d.DeregisteredElsewhere }},
	{regexp.MustCompile(`^the client came again$`), func(d *i18n.InstanceDetails) string { return d.Reconnected }},
	{regexp.MustCompile(`^node (.+) owns the client now$`), func(d *i18n.InstanceDetails) string { return d.OwnerChanged }},
	{regexp.MustCompile(`^the client went to another server$`), func(d *i18n.InstanceDetails) string { return d.SwitchedServer }},
	{regexp.MustCompile(`^another service registered at its address$`), func(d *i18n.InstanceDetails) string { return d.AddressReused }},
	{regexp.MustCompile(`^the client stopped polling$`), func(d *i18n.InstanceDetails) string { return d.StoppedPolling }},
}

// translate translates text with the first phrase in list that matches it. Without a match, it returns the
// text unchanged and false.
func translate(w *i18n.Words, list []phrase, text string) (string, bool) {
	for _, d := range list {
		if m := d.pattern.FindStringSubmatch(text); m != nil {
			var values []any
			for _, one := range m[1:] {
				values = append(values, translateDetail(w, one))
			}
			return i18n.Fill(d.text(&w.Services.EventDetails), values...), true
		}
	}
	return text, false
}

// translateDetail translates the detail of a registry event: either a sentence or comma-separated parts. It
// stops at the first unknown part because the rest is metadata.
func translateDetail(w *i18n.Words, text string) string {
	if sentence, known := translate(w, sentences, text); known {
		return sentence
	}
	s := &w.Services
	said := strings.Split(text, ", ")
	for i, one := range said {
		switch one {
		case "online":
			said[i] = s.Online
			continue
		case "offline":
			said[i] = s.Offline
			continue
		}
		known := false
		if said[i], known = translate(w, parts, one); !known {
			break
		}
	}
	return strings.Join(said, ", ")
}

func eventState(words *i18n.Words, what naming.HistoryKind) components.State {
	w := &words.Services.EventNames
	switch what {
	case naming.Registered:
		return components.State{Kind: "good", Text: w.Registered}
	case naming.Reregistered:
		return components.State{Kind: "off", Text: w.Reregistered}
	case naming.Unhealthy:
		return components.State{Kind: "bad", Text: w.Unhealthy}
	case naming.Healthy:
		return components.State{Kind: "good", Text: w.Healthy}
	case naming.Removed:
		return components.State{Kind: "off", Text: w.Removed}
	case naming.Probed:
		return components.State{Kind: "off", Text: w.Probed}
	case naming.OverrideSet:
		return components.State{Kind: "off", Text: w.Overridden}
	}
	return components.State{Kind: "good", Text: w.OverrideCleared}
}
