// Package eventview describes the event kinds of the live feed.
package eventview

import (
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/telemetry/feed"
	feedviews "github.com/nacre-server/nacre/views/feed"
	"github.com/nacre-server/nacre/web/console/page"
)

// Kind describes an event kind. Message is its sentence with placeholders, and Name its display name. Tone is
// "good", "bad", "wait" or "". Part is the tab of the configuration page that events link to.
type Kind struct {
	Message, Name, Tone, Part string
}

// Kinds returns the descriptions of all event kinds.
func Kinds(w *feedviews.Texts) map[feed.Kind]Kind {
	s, n := &w.EventMessages, &w.EventNames
	return map[feed.Kind]Kind{
		feed.ConfigPublished:    {s.ConfigPublished, n.ConfigPublished, "", page.TabContent},
		feed.ConfigRemoved:      {s.ConfigRemoved, n.ConfigRemoved, "bad", page.TabHistory},
		feed.ConfigInSync:       {s.ConfigInSync, n.ConfigInSync, "good", page.TabClients},
		feed.GrayStarted:        {s.GrayStarted, n.GrayStarted, "", page.TabCanary},
		feed.GrayChanged:        {s.GrayChanged, n.GrayChanged, "", page.TabCanary},
		feed.GrayEnded:          {s.GrayEnded, n.GrayEnded, "", page.TabCanary},
		feed.ClientConnected:    {s.ClientConnected, n.ClientConnected, "", page.TabClients},
		feed.ClientGone:         {s.ClientGone, n.ClientGone, "", page.TabClients},
		feed.ClientBehind:       {s.ClientBehind, n.ClientBehind, "wait", page.TabClients},
		feed.ClientLooping:      {s.ClientLooping, n.ClientLooping, "bad", page.TabClients},
		feed.ClientInSync:       {s.ClientInSync, n.ClientInSync, "good", page.TabClients},
		feed.ServerState:        {Message: s.ServerState, Name: n.ServerState},
		feed.NamespaceCreated:   {Message: s.NamespaceCreated, Name: n.NamespaceCreated},
		feed.NamespaceChanged:   {Message: s.NamespaceChanged, Name: n.NamespaceChanged},
		feed.NamespaceRemoved:   {Message: s.NamespaceRemoved, Name: n.NamespaceRemoved, Tone: "bad"},
		feed.ServiceAppeared:    {Message: s.ServiceAppeared, Name: n.ServiceAppeared, Tone: "good"},
		feed.ServiceGone:        {Message: s.ServiceGone, Name: n.ServiceGone, Tone: "wait"},
		feed.ServiceDescribed:   {Message: s.ServiceDescribed, Name: n.ServiceDescribed},
		feed.ServiceRemoved:     {Message: s.ServiceRemoved, Name: n.ServiceRemoved, Tone: "bad"},
		feed.InstanceUp:         {Message: s.InstanceUp, Name: n.InstanceUp, Tone: "good"},
		feed.InstanceDown:       {Message: s.InstanceDown, Name: n.InstanceDown, Tone: "bad"},
		feed.InstanceChanged:    {Message: s.InstanceChanged, Name: n.InstanceChanged},
		feed.InstanceRemoved:    {Message: s.InstanceRemoved, Name: n.InstanceRemoved, Tone: "wait"},
		feed.InstanceOverridden: {Message: s.InstanceOverridden, Name: n.InstanceOverridden, Tone: "wait"},
		feed.LockAcquired:       {Message: s.LockAcquired, Name: n.LockAcquired},
		feed.LockReleased:       {Message: s.LockReleased, Name: n.LockReleased},
		feed.LockExpired:        {Message: s.LockExpired, Name: n.LockExpired, Tone: "wait"},
		feed.RequestOpened:      {Message: s.RequestOpened, Name: n.RequestOpened, Tone: "wait"},
		feed.RequestCommented:   {Message: s.RequestCommented, Name: n.RequestCommented},
		feed.RequestApproved:    {Message: s.RequestApproved, Name: n.RequestApproved, Tone: "good"},
		feed.RequestRejected:    {Message: s.RequestRejected, Name: n.RequestRejected, Tone: "bad"},
		feed.RequestWithdrawn:   {Message: s.RequestWithdrawn, Name: n.RequestWithdrawn},
		feed.RequestScheduled:   {Message: s.RequestScheduled, Name: n.RequestScheduled},
		feed.RequestPublished:   {Message: s.RequestPublished, Name: n.RequestPublished, Tone: "good"},
		feed.RequestFailed:      {Message: s.RequestFailed, Name: n.RequestFailed, Tone: "bad"},
	}
}

// Name returns the name of an event kind in the user's language.
func Name(r *page.Request, k feed.Kind) string { return Kinds(feedviews.TextsIn(r.Words))[k].Name }

// Tone returns the components.State kind, such as "good" or "bad", for an event on a client's page.
func Tone(k feed.Kind) string {
	switch k {
	case feed.ClientBehind:
		return "wait"
	case feed.ClientLooping:
		return "bad"
	case feed.ClientGone:
		return "off"
	}
	return "good"
}

// ConfigKey returns the key of the event's configuration.
func ConfigKey(e *feed.Event) config.Key {
	return config.Key{Namespace: e.Namespace, Group: e.Group, DataID: e.DataID}
}
