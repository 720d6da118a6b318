// Package outcomeview describes what became of changes, so that all pages agree on it.
package outcomeview

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
)

type builder struct {
	*page.Request
	views.Model
	w *views.Texts
	x *ops.Outcome
}

// Describe returns the model of an outcome that no script refreshes.
func Describe(r *page.Request, x *ops.Outcome) views.Model {
	b := builder{Request: r, w: views.TextsIn(r.Words), x: x}
	switch {
	case x.Phase == ops.PhaseUnknown:
		b.add("off", b.w.Unavailable)
	case x.Undo != nil:
		b.addUndo()
	case x.Phase == ops.PhaseSuperseded:
		b.addHealth()
		b.add("off", b.w.Superseded).Minor = len(b.Parts)+len(x.Promoted) > 1
	default:
		stage := configview.PhaseState(r, x.Phase)
		isPlain := x.Phase == ops.PhasePublished
		if isPlain && x.IsBroken() {
			stage.Kind = "off"
		}
		b.add(stage.Kind, stage.Text).Minor = isPlain
		b.addDelivery()
		b.addHealth()
		b.addStart()
	}
	b.addPromotions()
	b.addProblem()
	return b.Model
}

func (b *builder) add(kind, text string) *views.Part {
	b.Parts = append(b.Parts, views.Part{State: components.State{Kind: kind, Text: text}})
	return &b.Parts[len(b.Parts)-1]
}

func (b *builder) addDelivery() {
	x := b.x
	if x.IsBroken() && x.Received < x.Clients { // clients that it has ended would look as if it never reached them
		return
	}
	p := b.add("good", i18n.Fill(b.w.Received, b.Count(x.Received), b.Count(x.Clients)))
	if x.Files == 1 {
		p.Href = page.ConfigURL(x.Last.Key, page.TabClients)
	}
	switch {
	case x.Incomplete:
		p.Kind, p.Text, p.Title = "off", b.w.Uncounted, b.w.UncountedHint
	case x.Clients == 0:
		p.Kind, p.Text = "off", b.w.NoClients
	case x.IsBroken(): // nothing about a harmful change is green
		p.Kind = "off"
	case x.Received < x.Clients:
		p.Kind = "wait"
	}
	if x.OnCanary > 0 {
		b.add("wait", i18n.Fill(b.w.OnCanary, b.Count(x.OnCanary)))
	}
}

func (b *builder) addHealth() {
	x := b.x
	var p *views.Part
	switch x.Health {
	case ops.HealthFailed:
		p = b.add("bad", b.withRecovery(b.w.Failed))
		if x.Failure == nil && x.Lost > 0 {
			p.Text = i18n.Fill(b.w.Lost, b.Count(x.Lost))
		}
		if !x.IsBroken() {
			p.Kind = "warn"
		}
	case ops.HealthDegraded: // it says nothing about the change
		return
	case ops.HealthPassed:
		p = b.add("good", b.w.Healthy)
		p.Title = i18n.Fill(b.w.PassedHint, b.Count(x.Checked))
		if x.Unchecked > 0 {
			p.Title += " " + i18n.Fill(b.w.UncheckedHint, b.Count(x.Unchecked))
		}
	case ops.HealthChecking:
		b.add("wait", b.w.Checking).Title = b.w.CheckingHint
	case ops.HealthNotChecked:
		b.add("off", b.w.NotChecked).Title = b.w.NotCheckedHint
	case ops.HealthUnknown:
		p = b.add("off", b.w.Unknown)
		p.Title, p.Minor = b.w.UnknownHint, x.Incomplete
	}
	if x.Failure != nil {
		p.Href = InvestigateURL(&x.Failure.Incident)
	}
}

// addStart says nothing if that is unknown, or would distract from a failure.
func (b *builder) addStart() {
	switch {
	case b.x.IsBroken():
	case b.x.Start == ops.StartSeen:
		b.Start = b.w.Started
	case b.x.Start == ops.StartNotYet:
		b.Start = b.w.NotStarted
	}
}

// withRecovery appends how long the failure lasted, if the service has recovered.
func (b *builder) withRecovery(text string) string {
	f := b.x.Failure
	if f == nil || !f.HasRecovered() {
		return text
	}
	return i18n.Fill(b.w.Recovered, text, b.duration(f.EndMs-f.StartMs))
}

func (b *builder) duration(ms int64) string {
	return b.Words.Time.For(max(time.Duration(ms)*time.Millisecond, time.Second))
}

func (b *builder) addUndo() {
	x := b.x
	user := cmp.Or(x.Undo.User, x.Undo.IP, "Nacre")
	texts := map[ops.Phase]string{ops.PhaseStopped: b.w.StoppedBy, ops.PhaseRolledBack: b.w.RolledBackBy}
	p := b.add("off", b.withRecovery(i18n.Fill(cmp.Or(texts[x.Phase], b.w.UndoneBy), user)))
	p.Title = b.Moment(x.Undo.AtMs).Local
	if x.Health == ops.HealthFailed {
		p.Kind = "warn"
	}
	if x.Failure == nil {
		return
	}
	p.Href = InvestigateURL(&x.Failure.Incident)
	if !x.Failure.HasRecovered() {
		p.Kind, p.Text = "bad", i18n.Fill(b.w.StillFailing, p.Text)
	}
}

func (b *builder) addPromotions() {
	var names []string
	for _, v := range b.x.Promoted {
		name := b.NamespaceName(v.Key.Namespace)
		if v.Key.Namespace == b.x.Last.Key.Namespace {
			name = v.Key.DataID
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if names != nil {
		b.add("good", i18n.Fill(b.w.PromotedTo, strings.Join(names, ", "))).Href = page.ConfigURL(b.x.Promoted[0].Key, page.TabHistory)
	}
}

// addProblem describes a failure that lasts, with the ways out.
func (b *builder) addProblem() {
	x, f := b.x, b.x.Failure
	if f == nil || !x.IsBroken() {
		return
	}
	b.Investigate = components.Tab{Text: b.w.Investigate, Href: InvestigateURL(&f.Incident)}
	b.Problem = i18n.Fill(b.w.Problem, f.Key.Name, DescribeIncident(b.Request, &f.Incident), b.duration(f.StartMs-x.Last.AtMs))
	b.Undo = UndoLink(b.Request, x)
}

// UndoLink returns the link that undoes a failed change. It is zero if the user may not, nothing is left to undo, or
// applications need a file that it would delete.
func UndoLink(r *page.Request, x *ops.Outcome) components.Tab {
	isPossible := x.Last.NID != 0 && x.CanBeUndone() && !x.DeletesUsedFile
	if !isPossible || !r.CanWrite(auth.OfConfig(x.Last.Key)) {
		return components.Tab{}
	}
	return components.Tab{Text: views.TextsIn(r.Words).Undo, Href: page.UndoURL(x.Last.NID)}
}

// InvestigateURL returns the address of the page about an incident.
func InvestigateURL(i *timeline.Incident) string {
	return page.ActivityURL(i.Key.Namespace, "service:"+page.QuoteSearch(i.Key.Name), i.StartMs)
}

// DescribeIncident says what happened to the service of an incident.
func DescribeIncident(r *page.Request, i *timeline.Incident) string {
	w := activity.TextsIn(r.Words)
	text := w.LostInstances
	switch i.Cause {
	case timeline.FailedChecks:
		text = w.FailedChecks
	case timeline.FailedStarts:
		text = w.FailedStarts
	}
	return i18n.Fill(text, r.Count(i.Lost), r.Count(i.Before))
}

// StoryURL returns the address of the page about a story.
func StoryURL(s ops.Story) string {
	if len(s.Services()) == 1 {
		return InvestigateURL(&s[0].Incident)
	}
	namespace := s[0].Key.Namespace
	if slices.ContainsFunc(s, func(f *ops.Failure) bool { return f.Key.Namespace != namespace }) {
		namespace = ""
	}
	return page.ActivityURL(namespace, "", s[0].StartMs)
}

// StoryNames lists the first services of a story, and counts the rest.
func StoryNames(r *page.Request, s ops.Story) string {
	const most = 8
	services := s.Services()
	var names []string
	for _, k := range services[:min(len(services), most)] {
		names = append(names, k.Name)
	}
	text := strings.Join(names, ", ")
	if more := len(services) - most; more > 0 {
		text += " " + i18n.Fill(activity.TextsIn(r.Words).More, r.Count(more))
	}
	return text
}
