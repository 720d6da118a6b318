package events

import (
	"cmp"
	"context"
	"time"

	"golang.org/x/time/rate"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// Publisher adds changes to the feed. Its methods for committed changes run on the
// applying goroutine and do not block.
type Publisher struct {
	feed *feed.Feed
	// nodeName returns the display name of this node, or "" for a standalone node.
	nodeName  func() string
	lockLimit *rate.Limiter
	seen      map[notify.Mark]bool // the recent events that are in the feed
}

// NewPublisher returns a Publisher for the feed f.
func NewPublisher(f *feed.Feed, nodeName func() string) *Publisher {
	return &Publisher{feed: f, nodeName: nodeName, lockLimit: rate.NewLimiter(lockEventRate, lockEventBurst)}
}

// ConfigChanged adds a committed change to the feed.
func (p *Publisher) ConfigChanged(c config.Event) { p.feed.Append(OfConfig(c)) }

// OfConfig returns the feed event for a configuration change.
func OfConfig(c config.Event) feed.Event {
	e := feed.Event{
		Kind: feed.ConfigPublished, Namespace: c.Key.Namespace, Group: c.Key.Group, DataID: c.Key.DataID, Revision: c.Revision,
		Gray: c.Gray, User: c.User, IP: c.IP, Text: c.Note.Comment, Owner: c.Owner, Emergency: c.Note.Emergency, AtMs: c.AtMs,
	}
	if c.Position != (config.Position{}) {
		e.Position = c.Position.String()
	}
	switch {
	case c.Gray == "" && c.Op == config.OpDelete:
		e.Kind = feed.ConfigRemoved
	case c.Gray != "" && c.Op == config.OpInsert:
		e.Kind = feed.GrayStarted
	case c.Gray != "" && c.Op == config.OpUpdate:
		e.Kind = feed.GrayChanged
	case c.Gray != "":
		e.Kind = feed.GrayEnded
	}
	return e
}

// namespaceKinds maps operations on namespaces to event kinds of the feed.
var namespaceKinds = map[string]feed.Kind{
	namespace.OpCreate: feed.NamespaceCreated, namespace.OpUpdate: feed.NamespaceChanged, namespace.OpRemove: feed.NamespaceRemoved,
}

// NamespaceChanged adds a committed change to the feed.
func (p *Publisher) NamespaceChanged(c namespace.Event) {
	p.feed.Append(feed.Event{Kind: namespaceKinds[c.Op], Namespace: c.ID, Text: c.Name, User: c.User, IP: c.IP})
}

// requestKinds maps actions on approval requests to feed event kinds.
var requestKinds = map[string]feed.Kind{
	review.ActOpen: feed.RequestOpened, review.ActComment: feed.RequestCommented, review.ActApprove: feed.RequestApproved, review.ActReject: feed.RequestRejected,
	review.ActWithdraw: feed.RequestWithdrawn, review.ActSchedule: feed.RequestScheduled, review.ActCancel: feed.RequestScheduled,
	review.ActUpdate:    feed.RequestOpened, // it needs a new approval
	review.ActPublished: feed.RequestPublished, review.ActStale: feed.RequestFailed, review.ActFailed: feed.RequestFailed, review.ActBlocked: feed.RequestFailed,
}

// RequestChanged adds a committed change of a request to the feed.
func (p *Publisher) RequestChanged(c review.Event) { p.feed.Append(OfRequest(c)) }

// OfRequest returns the feed event for an action on a request.
func OfRequest(c review.Event) feed.Event {
	r, kind := c.Request, requestKinds[c.Action]
	if c.Action == review.ActOpen && r.Direct { // needs no approval
		kind = feed.RequestScheduled
	}
	if review.IsNotice(c.Action, c.User) {
		kind = feed.RequestFailed
	}
	if c.Action == review.ActFailed { // the reason can quote the content
		c.Text = ""
	}
	return feed.Event{
		AtMs: c.AtMs, Kind: kind, Request: r.ID, Namespace: r.Namespace, Group: r.Items[0].Group, DataID: r.Items[0].DataID,
		User: c.User, IP: c.IP, Author: r.Author, Text: cmp.Or(c.Text, r.Title), Emergency: r.Emergency && c.Action == review.ActOpen, Transient: c.Step == 0,
	}
}

// lockKinds maps operations on locks to event kinds of the feed.
var lockKinds = map[string]feed.Kind{lock.OpAcquire: feed.LockAcquired, lock.OpRelease: feed.LockReleased, lock.OpExpire: feed.LockExpired}

// Locks can change thousands of times a second, so their events are rate-limited to leave room for other events.
const (
	lockEventRate  = 10 // per second
	lockEventBurst = 1000
)

// LockChanged adds a committed change to the feed unless the limit is reached.
func (p *Publisher) LockChanged(c lock.Event) {
	if !p.lockLimit.AllowN(clock.Mono(), 1) {
		return
	}
	p.feed.Append(feed.Event{Kind: lockKinds[c.Op], Lock: c.Lock.Key, Token: c.Lock.Token, Text: cmp.Or(c.Lock.Owner, c.Lock.Client), User: c.User, IP: c.IP})
}

// deliveryKinds maps event kinds of the delivery ledger to those of the feed.
var deliveryKinds = map[delivery.Kind]feed.Kind{
	delivery.ClientConnected: feed.ClientConnected, delivery.ClientGone: feed.ClientGone, delivery.ClientBehind: feed.ClientBehind,
	delivery.ClientLooping: feed.ClientLooping, delivery.ClientInSync: feed.ClientInSync, delivery.ConfigInSync: feed.ConfigInSync,
}

// DeliveryChanged adds an event of the delivery ledger to the feed.
func (p *Publisher) DeliveryChanged(d delivery.Event) {
	e := feed.Event{
		Kind: deliveryKinds[d.Kind], Namespace: d.Key.Namespace, Group: d.Key.Group, DataID: d.Key.DataID, Revision: d.Revision, MD5: d.MD5,
		Node: p.nodeName(), ClientID: d.Client.ID, ClientIP: d.Client.IP, App: d.Client.App, SDK: d.Client.SDK, InSync: d.InSync, Listeners: d.Listeners,
	}
	if e.Namespace == "" {
		e.Namespace = d.Client.Tenant
	}
	p.feed.Append(e)
}

// readinessInterval is how often the readiness is checked for the feed.
const readinessInterval = time.Second

// RunReadiness adds an event to the feed when the server's readiness changes. It starts when the `serving` channel
// is closed and runs until ctx ends.
func (p *Publisher) RunReadiness(ctx context.Context, ready func() error, serving <-chan struct{}) error {
	<-serving
	last := "starting"
	for {
		now := "ready"
		if err := ready(); err != nil {
			now = "not ready: " + fault.TextOf(err)
		}
		if now != last {
			p.feed.Append(feed.Event{Kind: feed.ServerState, Node: p.nodeName(), Text: now})
			last = now
		}
		select {
		case <-ctx.Done():
			return nil // Server.serve reports shutdown before disconnecting subscribers
		case <-clock.NextTick(readinessInterval):
		}
	}
}

// namingKinds maps event kinds of the registry to those of the feed.
var namingKinds = map[naming.EventKind]feed.Kind{
	naming.ServiceAppeared: feed.ServiceAppeared, naming.ServiceGone: feed.ServiceGone, naming.ServiceDescribed: feed.ServiceDescribed,
	naming.ServiceRemoved: feed.ServiceRemoved, naming.InstanceUp: feed.InstanceUp, naming.InstanceDown: feed.InstanceDown,
	naming.InstanceChanged: feed.InstanceChanged, naming.InstanceRemoved: feed.InstanceRemoved, naming.InstanceOverridden: feed.InstanceOverridden,
}

// NamingChanged adds an event of the registry to the feed.
func (p *Publisher) NamingChanged(e naming.Event) {
	n := feed.Event{Kind: namingKinds[e.Kind], Namespace: e.Key.Namespace, Group: e.Key.Group, Service: e.Key.Name, User: e.By, Text: e.Detail}
	if e.Of.IP != "" {
		n.Instance, n.Cluster = e.Of.Address(), e.Of.Cluster
	}
	p.feed.Append(n)
}
