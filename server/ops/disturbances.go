package ops

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// Disturbance is a side effect of a change: on another change that is in progress, such as a canary or an approval request, or on running
// clients.
type Disturbance struct {
	Key    config.Key
	Kind   DisturbedKind
	Effect Effect
	// Canary and Rollout are the name of a canary and the ID of its rollout, if it has one.
	Canary, Rollout string
	// Request is the number of a request or schedule, and PublishMs its time.
	Request   uint64
	PublishMs int64
	// EitherWay means that the change has no time yet. If it gets a later one than the schedule, it becomes stale instead.
	EitherWay bool
	// EndedMs and Namespace are when and where a rollout was rolled back. For OfIncident, it is when the version was published.
	EndedMs   int64
	Namespace string
	// Failed is set if the change repeats a rollout that was rolled back, and counts the clients that failed in that
	// rollout. Keys has the keys that the change removes or, for the effect Repeated, the keys that it sets to values that
	// did harm before. Keys is empty if the change repeats the whole content of the harmful version.
	Failed rollout.Tally
	Keys   []string
	// Deletes means that the keys are removed because their whole file is deleted.
	Deletes bool
	// User is the author of the other change, "" if the caller may not view it.
	User string
	// Clients is the number of affected clients. For the effect Bypassed, it counts the clients that keep the old content. For the kind
	// OfClients, it counts hosts. Addresses lists the first few of their addresses.
	Clients   int
	Addresses []string
	// Missing are the nodes that did not respond. Their clients may be affected too, but are neither counted nor listed.
	Missing []clusterquery.MissingNode
	// Readers is set for OfReaders. If there are none, Unwatched has Watch.MustRestart.
	Readers   []Reader
	Unwatched []string
}

// DisturbedKind is a kind of change in progress.
type DisturbedKind string

// The kinds of a Disturbance.
const (
	OfRollout  DisturbedKind = "rollout"
	OfCanary   DisturbedKind = "canary"
	OfSchedule DisturbedKind = "schedule"
	OfRequest  DisturbedKind = "request"
	// OfRollback is a rollout that was rolled back. Its effect is Repeated.
	OfRollback DisturbedKind = "rollback"
	// OfIncident is an earlier version that probably caused an incident. Its effect is Repeated.
	OfIncident DisturbedKind = "incident"
	// OfClients means that a change removes keys that running Java clients have already loaded. The effect is Kept or NeedsRestart.
	OfClients DisturbedKind = "clients"
	// OfReaders means that a change deletes a file that applications have read in the last 30 days. Its effect is Missed.
	OfReaders DisturbedKind = "readers"
)

// Effect is what happens to a change in progress.
type Effect string

// The effects of a Disturbance.
const (
	Merged   Effect = "merged"   // its clients get the change, too
	Bypassed Effect = "bypassed" // its clients keep their content; a rollout pauses
	Paused   Effect = "paused"
	Stopped  Effect = "stopped"
	Replaced Effect = "replaced"
	Stale    Effect = "stale"    // it must be updated before it can be published
	Repeated Effect = "repeated" // the change has the same content
	Kept     Effect = "kept"     // running clients may keep the values of the removed keys
	Missed   Effect = "missed"   // its readers won't find the file
	// Precedes means that a schedule is published before the request that is being checked, and makes that request stale.
	Precedes Effect = "precedes"
	// Restarted is reported instead of Paused if the rollout also returns to its first step.
	Restarted Effect = "restarted"
	// NeedsRestart is reported instead of Kept after a rollback or undo has removed the keys: the clients may have to restart to drop the
	// values.
	NeedsRestart Effect = "needsRestart"
)

// String describes the disturbance in a sentence that fits a preview and a result.
func (d Disturbance) String() string {
	var subject string
	switch d.Kind {
	case OfRollout:
		subject = "the rollout"
	case OfCanary:
		subject = "the canary " + d.Canary
	default:
		subject = fmt.Sprint("request ", d.Request)
	}
	if d.User != "" {
		subject += " by " + d.User
	}
	name := d.Key.DataID
	switch {
	case d.Kind == OfClients:
		return d.whatIsKept()
	case d.Kind == OfReaders:
		return d.whoReads()
	case d.Kind == OfRollback:
		return fmt.Sprintf("%s: %s was rolled back in namespace %s at %s: %s", name, d.whatRepeats(), d.Namespace, utcTime(d.EndedMs), d.whoFailed())
	case d.Kind == OfIncident:
		return fmt.Sprintf("%s: %s was published at %s, and probably caused an incident", name, d.whatRepeats(), utcTime(d.EndedMs))
	case d.Effect == Merged:
		return fmt.Sprintf("%s: this change is merged into %s", name, subject)
	case d.Effect == Bypassed && d.Kind == OfRollout:
		return fmt.Sprintf("%s: %s pauses without this change; %s until you update or stop it", name, subject, d.whoKeeps())
	case d.Effect == Bypassed:
		return fmt.Sprintf("%s: %s doesn't get this change; %s until you update or stop it", name, subject, d.whoKeeps())
	case d.Effect == Restarted:
		return fmt.Sprintf("%s: %s pauses and returns to its first step; the other clients get the published version", name, subject)
	case d.Effect == Precedes:
		const text = "%s: %s is published first, at %s; this request will then need an update"
		return fmt.Sprintf(text, name, subject, clock.Readable(d.PublishMs))
	case d.Kind == OfSchedule:
		const text = "%s: %s, scheduled for %s, will not be published unless it is updated"
		return fmt.Sprintf(text, name, subject, clock.Readable(d.PublishMs))
	case d.Kind == OfRequest:
		return fmt.Sprintf("%s: %s becomes stale, and must be updated before it can be published", name, subject)
	}
	return fmt.Sprintf("%s: %s is %s by this change", name, subject, d.Effect)
}

func (d Disturbance) whatRepeats() string {
	if d.Keys == nil {
		return "this content"
	}
	return "this value of " + d.KeyList()
}

// KeyList joins the first of Keys.
func (d Disturbance) KeyList() string { return excerpt.Shorten(strings.Join(d.Keys, ", "), 120) }

func (d Disturbance) whoFailed() string {
	if d.Failed.Failed == 0 {
		return "its clients failed, or their responses were in doubt"
	}
	return fmt.Sprintf("%d of %d clients failed", d.Failed.Failed, d.Failed.Of)
}

func (d Disturbance) whoKeeps() string {
	switch {
	case len(d.Missing) > 0:
		return fmt.Sprintf("its clients on %s keep the old content", d.hosts())
	case d.Clients == 0:
		return "its clients keep the old content"
	case d.Clients == 1:
		return fmt.Sprintf("1 client (%s) keeps the old content", d.ClientList())
	}
	return fmt.Sprintf("%d clients (%s) keep the old content", d.Clients, d.ClientList())
}

// ClientList joins the addresses, and shows if there are more.
func (d Disturbance) ClientList() string {
	list := strings.Join(d.Addresses, ", ")
	if d.Clients > len(d.Addresses) {
		list += ", ..."
	}
	return list
}

// hosts is like ClientList, but also names the nodes whose clients are unknown.
func (d Disturbance) hosts() string {
	if len(d.Missing) == 0 {
		return d.ClientList()
	}
	unknown := fmt.Sprintf("any host connected to %s (no response)", clusterquery.NamesOf(d.Missing))
	if d.Clients == 0 {
		return unknown
	}
	return d.ClientList() + " and " + unknown
}

// disturbances returns what a change is about to disturb, assuming that merges into canaries succeed. It allocates nothing if there
// is no canary and no request.
func (o Configs) disturbances(ctx context.Context, by *authority, ch *candidate) []Disturbance {
	list := o.disturbedCanaries(by, ch)
	if by.applies(ruleRepeatedHarm, ch) {
		if r := Rollouts(o).rolledBack(by.caller, ch); r != nil {
			list = append(list, repeatOf(ch.Key, r, nil))
		}
	}
	if o.d.Requests == nil {
		return list
	}
	own := cmp.Or(by.request, ch.approval)
	for _, r := range o.d.Requests.Pending(ch.Key) {
		isOwn := own != nil && own.ID == r.ID
		isGoneBy := by.isOutlook && Requests(o).goesOutBefore(r, own)
		if isOwn || isGoneBy || Requests(o).IsStale(r) {
			continue
		}
		if reason := Requests(o).staleAfter(ctx, by, ch, r); reason != "" {
			d := by.caller.disturbedRequest(ch.Key, r)
			isTimed := own != nil && own.PublishMs != 0
			d.EitherWay = !isTimed && (reason == StaleConflict || reason == StaleNoKeys)
			list = append(list, d)
		}
	}
	return list
}

// disturbedRequest describes a request that becomes stale.
func (c Caller) disturbedRequest(k config.Key, r *review.Request) Disturbance {
	d := Disturbance{Key: k, Kind: OfRequest, Effect: Stale, Request: r.ID}
	if r.PublishMs != 0 {
		d.Kind = OfSchedule
		d.PublishMs = r.PublishMs
	}
	if c.mayAll(auth.View, r) {
		d.User = r.Author
	}
	return d
}

// disturbedCanaries returns what a change does to the canaries and rollouts of its configuration.
func (o Configs) disturbedCanaries(by *authority, ch *candidate) (list []Disturbance) {
	it := o.d.Configs.Item(ch.Key)
	if it == nil || !by.applies(ruleDisturbedCanaries, ch) {
		return nil
	}
	for _, g := range it.Grays {
		if d := o.disturbedCanary(by, ch, g); d.Effect != "" {
			list = append(list, d)
		}
	}
	return list
}

// disturbedCanary returns what a change does to a canary of its configuration. The effect is "" for nothing.
func (o Configs) disturbedCanary(by *authority, ch *candidate, g *config.Gray) Disturbance {
	d := Disturbance{Key: ch.Key, Kind: OfCanary, Canary: g.Name, User: g.SrcUser}
	r := Rollouts(o).active(ch.Key, g.Name)
	if r != nil {
		d.Kind = OfRollout
		d.Rollout = r.ID
		d.User = r.Events[0].User
	}
	if !by.caller.May(auth.View, auth.OfConfig(ch.Key)) {
		d.User = ""
	}
	isTarget := g.Name == ch.gray()
	isOwnStep := by.mode == modeRollout || ch.continuesRollout()
	replacesRollout := r != nil && !isTarget && g.Name == ch.Replaces
	switch {
	case r != nil && ch.supersedes != nil:
		d.Effect = Stopped
	case isOwnStep, ch.kind == kindPromoteCanary && isTarget:
	case ch.kind == kindStopCanary:
		if isTarget && r != nil && len(r.Others) > 0 {
			d.Effect = Stopped
		}
	case ch.Remove, ch.stopCanaries, replacesRollout:
		d.Effect = Stopped
	case ch.changesPublished():
		d.Effect = o.effectOfPublish(by.caller, ch, g, r != nil)
	case r != nil && ch.restarts && r.Last().Step > 0:
		d.Effect = Restarted
	case r != nil:
		d.Effect = Paused
	case isTarget && ch.From.v == nil && g.SrcUser != by.author().User:
		d.Effect = Replaced
	}
	return d
}

// effectOfPublish returns what a publish to all clients does to a canary. The same content again does nothing, unless the caller
// asks to merge it into a canary that lacks it.
func (o Configs) effectOfPublish(c Caller, ch *candidate, g *config.Gray, isRollout bool) Effect {
	it := o.d.Configs.Item(ch.Key)
	switch {
	case ch.MergeCanaries && it != nil && Rollouts(o).newer(it, g) != 0:
		return Merged
	case o.likenessAfter(c, ch) >= equalContent:
		return ""
	case ch.MergeCanaries, isRollout:
		return Merged
	}
	return Bypassed
}

// previewDisturbances also tries the merges, unless a conflict could confirm a guess of a secret.
func (o Configs) previewDisturbances(ctx context.Context, by *authority, ch *candidate) []Disturbance {
	list := slices.DeleteFunc(o.disturbances(ctx, by, ch), func(d Disturbance) bool {
		return d.Effect == Stale && by.request == nil && Requests(o).alreadyHas(ctx, by.caller, d.Request, ch)
	})
	it := o.d.Configs.Item(ch.Key)
	for i := range list {
		d := &list[i]
		g := it.Gray(d.Canary)
		if d.Effect == Merged && g != nil && o.typedSecrets(by.caller, ch) == "" {
			if _, err := Rollouts(o).mergeCanary(ctx, it, g, o.proposed(&ch.PublishRequest)); err != nil {
				d.Effect = Bypassed
			}
		}
		o.addClients(ctx, d)
	}
	return slices.Concat(list, o.keptValues(ctx, by, ch), o.missedByReaders(ctx, by, ch))
}

// Repeats reports whether a change with these disturbances has done harm before.
func Repeats(list []Disturbance) bool {
	return slices.ContainsFunc(list, func(d Disturbance) bool { return d.Effect == Repeated })
}

// followUp brings a committed change to the canaries that get it, ends the rollouts that have lost a canary, and warns
// the caller. The change stays if any of this fails.
func (o Configs) followUp(ctx context.Context, c Caller, ch *candidate) {
	for _, warning := range ch.warnings {
		c.warn("%s %s", ch.Key.DataID, warning)
	}
	for i := range ch.disturbs {
		d := &ch.disturbs[i]
		if d.Effect == Merged && !Rollouts(o).deliverFix(ctx, c, d, ch.out.Revision) {
			d.Effect = Bypassed
		}
		if d.Effect == Stopped && d.Kind == OfRollout && ch.supersedes == nil {
			if err := Rollouts(o).settleNow(ctx, d.Rollout); err != nil {
				c.warn("the rollout of %s has not ended yet, and the server keeps trying: %s", ch.Key.DataID, fault.TextOf(err))
			}
		}
		if d.Effect == Kept && (ch.goesBack() || ch.StopsCanary()) {
			d.Effect = NeedsRestart
		}
		if d.Kind == OfCanary && c.from.Via == journal.ByGRPC { // Nacos has canaries, too, and its response has no message
			continue
		}
		o.addClients(ctx, d)
		text := d.String()
		if c.from.Translator != nil {
			text = c.from.Translator.Translate(*d)
		}
		c.warn("%s", text)
	}
}

// addClients adds the clients that keep their content.
func (o Configs) addClients(ctx context.Context, d *Disturbance) {
	const listed = 5
	if d.Effect != Bypassed || o.d.Nodes == nil {
		return
	}
	var addresses []string
	listeners, missing := o.d.Nodes.OfConfig(ctx, d.Key)
	for _, l := range listeners {
		if l.Gray == d.Canary {
			addresses = append(addresses, l.Client.IP)
		}
	}
	slices.Sort(addresses)
	d.Clients, d.Missing = len(addresses), missing
	d.Addresses = addresses[:min(len(addresses), listed)]
}

// Disturbs returns a row with only what a change would disturb, or nothing if it would be refused. Unlike Plan, it uses
// the state of this node, so that pages can show it without a quorum.
func (o Configs) Disturbs(ctx context.Context, c Caller, want Change) Row {
	by := authority{caller: c, mode: modePreview}
	ch := candidate{Change: want}
	r := Row{Key: want.Key}
	if o.complete(ctx, &by, &ch) == nil {
		r.Disturbs = o.recall(ctx, &by, &ch, o.previewDisturbances(ctx, &by, &ch))
	}
	return r
}
