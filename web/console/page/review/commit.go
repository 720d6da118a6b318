package review

import (
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
)

// Way is one way to publish some changes, in the words of the filled button and of the sentence.
type Way struct {
	// Kind is one of the constants of package publish, such as publish.WayGuarded.
	Kind string
	// Action makes the changes now, as in "Publish to Production". Place names their namespaces.
	Action, Place string
	// Clients is for the button, as in "All 6 clients", and Reach for the sentence, as in "6 clients".
	Clients, Reach string
	// ClientsFact and ReachFact name the facts that replace these two, if the user can edit what they count.
	ClientsFact, ReachFact string
	// Steps follows Reach and its applications, as in ", in 3 steps". It is "" if there are no steps, or Reach names them.
	Steps string
}

// AllWay returns the way that publishes to all clients at once.
func AllWay(action, place string, impact *publish.Impact) Way {
	return Way{Kind: publish.WayAll, Action: action, Place: place, Clients: impact.Receivers, Reach: impact.Count}
}

// GuardedWay returns the way of a guarded rollout whose steps aren't counted.
func GuardedWay(words *i18n.Words, place string) Way {
	w := publish.DecisionTextsIn(words)
	return Way{Kind: publish.WayGuarded, Action: In(words, w.StartRollout, place), Place: place, Clients: w.StepByStep, Reach: w.ReachSteps}
}

// CanaryWay returns the way of a canary whose clients aren't counted.
func CanaryWay(words *i18n.Words, place string) Way {
	w := publish.DecisionTextsIn(words)
	return Way{Kind: publish.WayCanary, Action: In(words, w.StartCanary, place), Place: place, Clients: w.Selected, Reach: w.ReachSelected}
}

// In returns an action with its place, as in "Undo in Production".
func In(words *i18n.Words, verb, place string) string {
	return i18n.Fill(requests.TextsIn(words).InNamespace, verb, place)
}

// To returns an action with its destination, as in "Publish to Production".
func To(words *i18n.Words, verb, place string) string {
	return i18n.Fill(requests.TextsIn(words).ToNamespace, verb, place)
}

// scope names the way, its place and some clients, for a button whose action names none of them.
func (way *Way) scope(words *i18n.Words, clients string) string {
	switch w := publish.DecisionTextsIn(words); way.Kind {
	case publish.WayGuarded:
		return i18n.Fill(w.RolloutIn, way.Place, clients)
	case publish.WayCanary:
		return i18n.Fill(w.CanaryIn, way.Place, clients)
	default:
		return i18n.Fill(w.ClientsIn, clients, way.Place)
	}
}

// Scope names the way, its place and its clients, as in "All 6 clients in Production".
func (way *Way) Scope(words *i18n.Words) string { return way.scope(words, way.Clients) }

// detail returns the second line of a button without its texts, and what stands for the clients in those of a script.
func (way *Way) detail() (_ publish.Phrase, clients string) {
	if way.ClientsFact == "" {
		return publish.Phrase{}, way.Clients
	}
	return publish.Phrase{Fact: way.ClientsFact, Unknown: way.Clients}, publish.FactSlot
}

// Label returns the label of a button that makes the changes. With `offersTime`, the form can schedule them instead.
func (way *Way) Label(words *i18n.Words, offersTime bool) publish.Label {
	w := publish.DecisionTextsIn(words)
	detail, clients := way.detail()
	detail.Plain = i18n.Fill(w.AtOnce, way.Clients)
	detail.Now = i18n.Fill(w.AtOnce, clients)
	action := publish.Phrase{Plain: way.Action}
	if offersTime {
		action.Now, action.Later = way.Action, i18n.Fill(w.ScheduleFor, publish.TimeSlot)
		detail.Plain, detail.Later = i18n.Fill(w.AtOnceOrLater, way.Clients), way.scope(words, clients)
	}
	return publish.Label{Action: action, Detail: detail}
}

// requestLabel returns the label of a button that requests an approval, for the time that the user may enter.
func (way *Way) requestLabel(words *i18n.Words) publish.Label {
	detail, clients := way.detail()
	detail.Plain = way.Scope(words)
	detail.Now = way.scope(words, clients)
	detail.Later = detail.Now + "\n" + publish.TimeSlot
	return publish.Label{Action: publish.Phrase{Plain: requests.TextsIn(words).RequestApproval}, Detail: detail}
}

// mixedLabel returns the label of a button that makes some changes, and requests an approval for the others.
func (way *Way) mixedLabel(words *i18n.Words, action string) publish.Label {
	w := publish.DecisionTextsIn(words)
	detail, clients := way.detail()
	detail.Plain = i18n.Fill(w.AtOnceOrLater, way.Scope(words))
	detail.Now = i18n.Fill(w.AtOnce, way.scope(words, clients))
	detail.Later = i18n.Fill(w.AtTime, way.scope(words, clients), publish.TimeSlot)
	later := requests.TextsIn(words).ScheduleAndRequest
	return publish.Label{Action: publish.Phrase{Plain: action, Now: action, Later: later}, Detail: detail}
}

// SentenceEnd returns the end of the sentence, which names the applications unless only some of their clients get the change.
func (way *Way) SentenceEnd(impact *publish.Impact) publish.Reach {
	end := publish.Reach{Clients: publish.Phrase{Plain: way.Reach}, Steps: way.Steps}
	switch {
	case way.ReachFact != "":
		end.Clients = publish.Phrase{Plain: way.Reach, Now: publish.FactSlot, Later: publish.FactSlot, Fact: way.ReachFact, Unknown: way.Reach}
	case way.Kind != publish.WayCanary && impact.Apps != "":
		end.Apps = impact.Apps
		if impact.Canaries != "" {
			end.End = " " + impact.Canaries
		}
	}
	return end
}

// OnTime returns the part of the sentence that names a time, which may be publish.TimeSlot.
func OnTime(words *i18n.Words, time string) string {
	return " " + i18n.Fill(publish.DecisionTextsIn(words).On, time)
}

// WhenField returns the field for the time of a decision. `problem` is its error, "" for none.
func WhenField(r *page.Request, problem string) *publish.When {
	w := publish.DecisionTextsIn(r.Words)
	f := page.TimeField(r.Ctx, page.FieldPublishAt, requests.TextsIn(r.Words).PublishAt)
	f.Hint, f.Error = i18n.Fill(w.TimeHint, page.ZoneOf(r.Ctx).String()), problem
	return &publish.When{Field: f, Unset: w.Now}
}

// ways returns the ways to publish that a form offers.
func (r *Review) ways(t *publish.Target, place string, impact *publish.Impact) []Way {
	all := AllWay(To(r.Words, r.Verb, place), place, impact)
	if r.Reverts {
		all.Action = In(r.Words, r.Verb, place)
	}
	if t == nil {
		return []Way{all}
	}
	canary := CanaryWay(r.Words, place)
	canary.ClientsFact, canary.ReachFact = publish.FactMatches, publish.FactMatches
	if t.Fixed || t.FixedRule {
		canary.Action = In(r.Words, publish.TextsIn(r.Words).Update, place)
		if t.FixedRule {
			canary = Way{Kind: canary.Kind, Action: canary.Action, Place: place, Clients: impact.Receivers}
		}
		return []Way{canary}
	}
	ways := []Way{all}
	if t.Guarded != nil {
		guarded := GuardedWay(r.Words, place)
		guarded.ClientsFact, guarded.ReachFact = publish.FactFirstStep, publish.FactSteps
		ways = append(ways, guarded)
	}
	if t.OffersCanary() {
		ways = append(ways, canary)
	}
	return ways
}
