package app

import (
	"context"
	"errors"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/version"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/notify/send"
	"github.com/nacre-server/nacre/server/domain/probe"
	"github.com/nacre-server/nacre/server/ops/checks"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/ops/events"
	"github.com/nacre-server/nacre/web/console/page"
)

// notifications connects the notifications to their sources. Its methods run on the leader.
type notifications struct{ *operations }

// newSender returns the sender of notifications.
func newSender(s *store) *send.Sender {
	set := s.settings
	return send.New(send.Config{
		Service: s.notify, Clock: s.clock, Log: s.log, Version: version.String(), Link: s.notificationLink,
		Mail: send.MailConfig{Addr: set.SMTPAddr, From: set.SMTPFrom, TLS: set.SMTPTLS, Username: set.SMTPUsername, Password: set.SMTPPassword},
		Dial: func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := s.networks.DialContext(ctx, network, address)
			if errors.Is(err, probe.ErrNotPermitted) {
				return nil, send.ErrNotPermitted
			}
			return conn, err
		},
	})
}

// watch creates notifications until ctx ends.
func (s notifications) watch(ctx context.Context) error {
	down := &downMembers{grace: graceChecks * s.tuning.NotifyInterval}
	conditions := func(ctx context.Context, wanted events.Wanted) events.Found { return s.conditions(ctx, wanted, down) }
	return events.NewWatcher(events.WatcherConfig{
		Service: s.notify, Feed: s.feed, Clock: s.clock, Log: s.log, Reader: s.activity, Strong: s.confirmer.Strong,
		Items: s.describer().Items, Conditions: conditions, Pause: s.tuning.NotifyInterval / 5, Interval: s.tuning.NotifyInterval,
	}).Run(ctx)
}

func (s notifications) describer() events.Describer {
	return events.Describer{
		Namespace: s.namespaceItem, Config: s.configItem, Request: s.requests.Get, Related: observer(s).related,
		Exists: func(k config.Key) bool { return s.configs.Item(k) != nil },
	}
}

// isInUse implements notify.Service.InUse.
func (s *domains) isInUse(group, owner string) (found bool) {
	s.configs.Each(func(k config.Key, it *config.Item) bool {
		found = found || group != "" && resource.MatchPattern(group, []byte(k.Group)) || owner != "" && it.Formal != nil && it.Formal.Get(config.FieldOwner) == owner
		return !found
	})
	return found || group != "" && s.naming.Queries.HasGroup(group)
}

// openFeed opens the feed with the latest stored events.
func (s *store) openFeed(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	err := s.events.Open(ctx, s.activity)
	if err != nil && !errors.Is(ctx.Err(), context.Canceled) {
		s.log.Info("feed starts without earlier events", "why", fault.TextOf(err))
	}
}

// followFeed adds rollouts and incidents to the feed, from when the `serving` channel is closed until ctx ends.
func (s *store) followFeed(ctx context.Context, serving <-chan struct{}) error {
	<-serving
	return s.events.Follow(ctx, s.activity, s.feedPast, time.Second)
}

func (s notifications) namespaceItem(id string) notify.Item {
	return notify.Item{Namespace: id, NamespaceName: s.namespaces.NameOf(id), Production: s.ops.Namespaces.IsProduction(id)}
}

func (s notifications) configItem(k config.Key) notify.Item {
	x := s.namespaceItem(k.Namespace)
	x.Group, x.DataID = k.Group, k.DataID
	if i := s.configs.Item(k); i != nil && i.Formal != nil && i.Formal.Owner != nil {
		x.Owner = *i.Formal.Owner
	}
	return x
}

// instanceItem returns the ID and the item of a condition of an instance.
func (s notifications) instanceItem(k naming.Key, of naming.InstanceID, sinceMs int64) (string, notify.Item) {
	x := s.namespaceItem(k.Namespace)
	x.Group, x.Service, x.Instance, x.SinceMs = k.Group, k.Name, net.JoinHostPort(of.IP, strconv.Itoa(of.Port)), sinceMs
	return strings.Join([]string{k.Namespace, k.Group, k.Name, x.Instance, of.Cluster}, "\x00"), x
}

// maxConditions limits the number of unhealthy instances, and of stale clients per node, that one check collects. A
// list that reaches the limit may be incomplete, so a condition missing from it may still be active.
const maxConditions = clusterquery.MaxStale

// conditions returns the current conditions of the wanted types.
func (s notifications) conditions(ctx context.Context, wanted events.Wanted, down *downMembers) events.Found {
	var found events.Found
	silent := make(map[string]bool) // nodes whose response failed or was truncated, by name
	tooMany := false                // the list of unhealthy instances was truncated
	add := func(of notify.Type, id string, afterMs int64, x notify.Item) {
		found.Conditions = append(found.Conditions, &notify.Condition{Type: of, ID: id, AfterMs: afterMs, Item: x})
	}
	now := clock.Millis(s.clock)
	if len(wanted[notify.InstanceUnhealthy]) > 0 {
		unhealthy := s.naming.Queries.Unhealthy(maxConditions)
		tooMany = len(unhealthy) == maxConditions
		for _, u := range unhealthy {
			id, x := s.instanceItem(u.Key, u.Of, now)
			add(notify.InstanceUnhealthy, id, 0, x)
		}
	}
	if crashes := s.crashes.Load(); crashes != nil && len(wanted[notify.InstanceCrashed]) > 0 {
		for _, c := range (*crashes)[:min(len(*crashes), maxConditions)] {
			id, x := s.instanceItem(c.Key, c.Instance.Of(), c.AtMs)
			add(notify.InstanceCrashed, id, 0, x)
		}
	}
	if limits := wanted[notify.ClientStale]; len(limits) > 0 {
		for _, a := range s.nodes.Stale(ctx, slices.Min(limits)) {
			silent[a.Name] = a.Err != nil || len(a.Value) >= maxConditions
			for _, c := range a.Value {
				x := s.configItem(c.Key)
				x.Client, x.ClientIP, x.App, x.Node, x.SinceMs = c.ClientID, c.IP, c.App, a.Name, now-c.BehindMs
				client := c.ClientID
				if delivery.IsPollClient(client) { // it has another ID on each node that its polls reach
					client = c.IP + " " + c.App
				}
				for _, after := range limits {
					if c.BehindMs >= after {
						add(notify.ClientStale, strings.Join([]string{client, c.Key.Namespace, c.Key.Group, c.Key.DataID}, "\x00"), after, x)
					}
				}
			}
		}
	}
	report := sync.OnceValue(func() *checks.Report { return s.check(ctx) })
	found.Conditions = append(found.Conditions, s.findingConditions(report, wanted, silent)...)
	if len(wanted[notify.NodeDown]) > 0 && s.cluster != nil {
		members := s.cluster.members.All()
		for _, m := range down.update(members, s.clock.Now()) {
			item := notify.Item{Node: m.Addr(), SinceMs: max(m.Seen.UnixMilli(), 0)}
			if m.Refused {
				item.Reason = m.Reason
			}
			add(notify.NodeDown, memberKey(m), 0, item)
		}
		for _, m := range down.updateRunning(members, report()) {
			add(notify.NodeDown, memberKey(m), 0, notify.Item{Node: m.Addr(), Reason: m.Reason, SinceMs: now - down.grace.Milliseconds()})
		}
	}
	found.Unknown = func(c *notify.Condition) bool {
		if c.Type == notify.NodeDown { // a new leader may not know for how long
			return down.has(c.ID)
		}
		if c.Type == notify.ServerFinding {
			return silent[c.Item.Node]
		}
		return tooMany && c.Type == notify.InstanceUnhealthy || (c.Type == notify.ClientStale || c.Type == notify.CertificateExpiring || c.Type == notify.InstanceHeld) && silent[c.Item.Node]
	}
	return found
}

// notificationLink returns the URL of the console page for a notification.
func (s *ports) notificationLink(m *notify.Message) string {
	path := page.PathHome
	switch {
	case m.Type == notify.ServerFinding: // the overview lists them
	case m.Type == notify.TestMessage:
		path = page.PathNotify
	case m.Type == notify.NodeDown || m.Type == notify.Outage || m.Type == notify.CertificateExpiring:
		path = page.PathCluster
	case m.Type == notify.InstanceHeld:
		path = page.PathServices + "?all=1"
	case (m.Type == notify.ServiceIncident || m.Type == notify.InstanceCrashed) && m.Total == 1:
		path = page.ActivityURL(m.Items[0].Namespace, "service:"+page.QuoteSearch(m.Items[0].Service), m.Items[0].SinceMs)
	case m.Type == notify.ServiceIncident || m.Type == notify.InstanceCrashed:
		path = page.ActivityURL("", "", m.AtMs)
	case m.Type == notify.ClientStale:
		path = page.PathClients + "?all=1&state=" + page.StateBehind
	case m.Type == notify.InstanceUnhealthy && len(m.Items) > 0:
		path = page.PathServices + "?ns=" + url.QueryEscape(m.Items[0].Namespace) + "&show=" + page.ShowUnhealthy
	case m.Type == notify.ApprovalRequested || m.Type == notify.ApprovalDecided && (len(m.Items) == 0 || m.Items[0].Request > 0):
		if path = page.PathRequests; m.Total == 1 && len(m.Items) == 1 {
			path = page.RequestURL(m.Items[0].Request)
		}
	case (m.Total == 1 || m.Type.IsOfRollout()) && len(m.Items) > 0:
		x := m.Items[0]
		path = page.ConfigURL(config.Key{Namespace: x.Namespace, Group: x.Group, DataID: x.DataID}, page.TabHistory)
	case len(m.Items) > 0:
		path = page.ActivityURL(m.Items[0].Namespace, "", m.AtMs) + "&kind=change"
	}
	return s.consoleURL() + path
}
