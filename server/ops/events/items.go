package events

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// notices maps the kinds of events that targets can select to the types and actions of notifications.
var notices = map[feed.Kind]struct {
	of     notify.Type
	action string
}{
	feed.ConfigPublished:   {notify.ConfigChanged, notify.ActionPublished},
	feed.ConfigRemoved:     {notify.ConfigChanged, notify.ActionDeleted},
	feed.GrayStarted:       {notify.ConfigChanged, notify.ActionCanaryStarted},
	feed.GrayChanged:       {notify.ConfigChanged, notify.ActionCanaryChanged},
	feed.GrayEnded:         {notify.ConfigChanged, notify.ActionCanaryEnded},
	feed.RequestOpened:     {notify.ApprovalRequested, notify.ActionRequested},
	feed.RequestApproved:   {notify.ApprovalDecided, notify.ActionApproved},
	feed.RequestRejected:   {notify.ApprovalDecided, notify.ActionRejected},
	feed.RequestScheduled:  {notify.ApprovalDecided, notify.ActionSkipped},
	feed.RequestWithdrawn:  {notify.ApprovalDecided, notify.ActionWithdrawn},
	feed.RequestFailed:     {notify.ApprovalDecided, notify.ActionFailed},
	feed.RolloutPaused:     {of: notify.RolloutPaused},
	feed.RolloutCompleted:  {of: notify.RolloutEnded},
	feed.RolloutRolledBack: {of: notify.RolloutEnded},
	feed.RolloutStopped:    {of: notify.RolloutEnded},
	feed.IncidentStarted:   {of: notify.ServiceIncident},
	feed.IncidentEnded:     {of: notify.ServiceIncident},
}

// Item is an item with the type and phase of its notification.
type Item struct {
	Type  notify.Type
	Phase string
	notify.Item
	// related, if set, adds to the item the configuration changes that preceded its incident. It needs a database query, so it is called
	// only for the items that a message lists.
	related func(context.Context, *notify.Item) error
}

// complete reads the details of an item, once.
func (x *Item) complete(ctx context.Context) error {
	if x.related == nil {
		return nil
	}
	if err := x.related(ctx, &x.Item); err != nil {
		return err
	}
	x.related = nil
	return nil
}

// Describer turns events into the items of notifications.
type Describer struct {
	// Namespace and Config return an item with what targets select by.
	Namespace func(id string) notify.Item
	Config    func(config.Key) notify.Item
	Exists    func(config.Key) bool
	// Request returns nil for an unknown number.
	Request func(uint64) *review.Request
	// Related adds to the notification item of an incident the configuration changes that may have caused the incident. It
	// sets the item's fields LikelyCause, Suspects and Related.
	Related func(context.Context, *timeline.Incident, *notify.Item) error
}

// Items returns the ways to notify of an event. For a request or rollout, it returns one item for each combination of
// group and owner, using the first configuration with that combination. A change that skipped an approval also reaches
// the targets that select only decisions.
func (d Describer) Items(e *Event) (all []Item) {
	notice, ok := notices[e.Kind]
	if !ok || e.Kind == feed.RequestScheduled && !e.Emergency {
		return nil
	}
	if e.Incident != nil {
		return []Item{d.incidentItem(e)}
	}
	type selector struct{ group, owner string }
	seen := make(map[selector]bool)
	for _, k := range d.keysOf(e) {
		x := d.configItem(e, k)
		if by := (selector{x.Group, x.Owner}); !seen[by] {
			seen[by] = true
			all = append(all, Item{Type: notice.of, Item: x})
		}
	}
	if e.Emergency && notice.of == notify.ConfigChanged {
		skipped := Item{Type: notify.ApprovalDecided, Item: all[0].Item}
		skipped.Action = notify.ActionSkipped
		all = append(all, skipped)
	}
	return all
}

func (d Describer) keysOf(e *Event) (keys []config.Key) {
	if e.Record != nil {
		return e.Record.Keys()
	}
	r := d.Request(e.Request)
	if r == nil {
		return []config.Key{{Namespace: e.Namespace, Group: e.Group, DataID: e.DataID}}
	}
	for i := range r.Items {
		keys = append(keys, r.Key(&r.Items[i]))
	}
	return keys
}

// reasonWithShare returns the explanation of a rollout's event. Unless the rollout has completed, the text starts with the percentage of
// clients that it had reached.
func reasonWithShare(e *Event) string {
	for i := range e.Record.Events {
		if &e.Record.Events[i] == e.Step && e.Step.State != rollout.Completed {
			return fmt.Sprintf("Reached %d%% of the clients. %s", e.Record.ShareAt(i), e.Step.Explanation())
		}
	}
	return e.Text
}

func (d Describer) configItem(e *Event, k config.Key) notify.Item {
	x := d.Config(k)
	x.Request = e.Request
	if e.Step != nil {
		x.Action = string(e.Step.State)
		x.Rollout = e.Rollout
		x.Reason = reasonWithShare(e)
		x.SinceMs = e.AtMs
		x.Advice = adviceFor(e.Step)
		if e.stillFailing {
			x.Action, x.Advice = notify.ActionStillFailing, notify.RestartFailing
			x.Reason = "Still failing: " + rollout.Names(e.Step.Broken) + "."
			if e.Step.Facts().ChangedAgain {
				x.Reason = fmt.Sprintf(rollout.English().ChangedAgain, rollout.Names(e.Step.Broken))
			}
		}
		return x
	}
	x.Action = notices[e.Kind].action
	x.Canary = e.Gray
	x.Revision = e.Revision
	x.Position = e.Position
	x.Comment = e.Text
	x.Emergency = e.Emergency
	if e.Kind != feed.RequestFailed { // not the fault of the user who tried to publish it
		x.User = e.User
	} else if r := d.Request(e.Request); r != nil && r.PublishMs != 0 && r.Status.IsClosed() {
		x.Comment = withScheduledTime(r, e.Text)
	}
	if e.Kind == feed.ConfigRemoved || !d.Exists(k) {
		x.Owner = cmp.Or(e.Owner, x.Owner)
	}
	return x
}

// withScheduledTime returns the reason why a schedule isn't published, in a text that names its time.
func withScheduledTime(r *review.Request, reason string) string {
	at := clock.Readable(r.PublishMs)
	if strings.Contains(reason, at) {
		return reason
	}
	return strings.TrimSuffix(fmt.Sprintf("The change that %s scheduled for %s was not published: %s", r.Author, at, reason), ": ")
}

// adviceFor returns what a person should do after the event of a rollout, "" for nothing.
func adviceFor(e *rollout.Event) notify.Advice {
	switch {
	case e.State.WentBack() && e.Facts().AddedKeys > 0:
		return notify.RestartCanary
	case e.State != rollout.Paused, e.Cause == rollout.ByUser:
		return ""
	case e.Cause == rollout.NoStart:
		return notify.RestartOne
	case e.Cause == rollout.Published:
		return notify.UpdateRollout
	case e.EndsByItself():
		return notify.RemoveCause
	}
	return notify.Decide
}

func (d Describer) incidentItem(e *Event) Item {
	i := e.Incident
	x := Item{Type: notify.ServiceIncident, Phase: notify.Started, Item: d.Namespace(e.Namespace)}
	x.Group, x.Service = e.Group, e.Service
	x.Instances, x.Lost = i.Before, i.Lost
	x.SinceMs = i.StartMs
	x.Cause = string(i.Cause)
	x.related = func(ctx context.Context, item *notify.Item) error { return d.Related(ctx, i, item) }
	if e.Kind == feed.IncidentEnded {
		x.Phase = notify.Ended
		x.Action = endOf(i)
		x.UntilMs = i.EndMs
		x.User = e.User
	}
	return x
}
