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
		b.add("off", b.w.Unknown).Title = b.w.ExpiredHint
	case x.Undo != nil:
		b.addUndo()
	case x.Phase == ops.PhaseSuperseded:
		b.addFailure()
		b.addDetail(b.w.Superseded)
	default:
		stage := configview.PhaseState(r, x.Phase)
		b.add(stage.Kind, stage.Text).Minor = x.Phase == ops.PhasePublished
		b.addDelivery()
		b.addWaitingReaders()
		b.addLeft()
		b.addHealth()
		b.addFailure()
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

// addDetail adds a part that a line leaves out.
func (b *builder) addDetail(text string) *views.Part {
	p := b.add("off", text)
	p.Minor = true
	return p
}

func (b *builder) addDelivery() {
	x := b.x
	// If the change has caused a failure or is suspected of it, don't show a partial count such as "3/5 received".
	// Clients that crashed because of the change would look as if they had never received it.
	if (x.IsBroken() || x.IsSuspect()) && x.Received < x.Clients {
		return
	}
	count := b.Count(x.Received) + "/" + b.ClientCount(x.Clients, x.Missing)
	received := i18n.Fill(b.w.Received, count)
	var p *views.Part
	switch {
	case len(x.Missing) > 0:
		p = b.add("off", b.w.Unknown)
		p.Title = b.AbsentNodes(x.Missing)
		// Although some nodes didn't respond, the count is shown if the other nodes report clients that haven't received
		// the change.
		if x.Received < x.Clients {
			p = b.add("wait", received)
		}
	case x.Clients == 0 && x.OnCanary > 0:
		b.addOnCanary()
		return
	case x.Clients == 0 && x.Left > 0: // addLeft says so
		return
	case x.Clients == 0 && len(x.Readers) > 0:
		p = b.addReaders()
	case x.Clients == 0 && x.MayHaveReaders:
		p = b.add("off", b.Words.Clients.ClientsUnknown)
		p.Title = views.ReaderTextsIn(b.Words).ReadsUnknown
	case x.Clients == 0:
		p = b.add("off", b.w.NoClients)
		p.Title = b.w.NoClientsHint
	case x.Received < x.Clients:
		p = b.add("wait", received)
	default:
		p = b.add("good", count)
		p.Long = received
		p.Title = b.passedHint()
		p.Minor = x.Health == ops.HealthFailed
		if configview.RestartLabel(b.Request, x.Readers...) != "" { // the count covers only subscribers
			p.Kind = "off"
		}
	}
	if x.IsBroken() {
		p.Kind, p.Minor = "off", true
	}
	if x.Files == 1 {
		p.Href = page.ConfigURL(x.Last.Key, page.TabClients)
	}
	if x.OnCanary > 0 {
		b.addOnCanary()
	}
}

// addReaders adds the applications that read the files of a change without subscribing.
func (b *builder) addReaders() *views.Part {
	p := b.add("off", configview.ReadBy(b.Request, b.x.Readers))
	p.Long = strings.Join(configview.WhoLacks(b.Request, b.x.Readers), " · ")
	p.Title = p.Long
	if label := configview.RestartLabel(b.Request, b.x.Readers...); label != "" {
		p.Kind, p.Text = "wait", label
	}
	return p
}

// addWaitingReaders adds the running applications that lack a change, if addDelivery has described its subscribers instead.
func (b *builder) addWaitingReaders() {
	x := b.x
	hasSubscribers := x.Clients+x.OnCanary+x.Left+len(x.Missing) > 0
	if !hasSubscribers || configview.RestartLabel(b.Request, x.Readers...) == "" {
		return
	}
	p := b.addReaders()
	p.Minor = x.IsBroken()
	if x.Files == 1 {
		p.Href = page.ConfigURL(x.Last.Key, page.TabClients)
	}
}

// addLeft mentions the clients that have disconnected without a sign of a crash. A line has room for that only if no
// client remains.
func (b *builder) addLeft() {
	if x := b.x; x.Left > 0 {
		b.add("off", i18n.Fill(b.w.Left, b.Count(x.Left))).Minor = x.Clients+x.OnCanary > 0
	}
}

// addOnCanary adds to a change's outcome how many clients are on a canary, and so aren't counted as recipients of the
// change. For a failed change, this part is marked as minor, so the one-line summary omits it.
func (b *builder) addOnCanary() {
	b.add("off", i18n.Fill(b.w.OnCanary, b.Count(b.x.OnCanary))).Minor = b.x.Health == ops.HealthFailed
}

// passedHint counts the instances that have passed a check. It is "" unless all is well.
func (b *builder) passedHint() string {
	if b.x.Health != ops.HealthPassed {
		return ""
	}
	hint := i18n.Fill(b.w.PassedHint, b.Count(b.x.Checked))
	if b.x.Unchecked > 0 {
		hint += " " + i18n.Fill(b.w.UncheckedHint, b.Count(b.x.Unchecked))
	}
	return hint
}

// addHealth says what evidence is missing, because a count alone means that the instances are healthy.
func (b *builder) addHealth() {
	var p *views.Part
	switch health := b.x.Health; {
	case len(b.x.Missing) > 0: // the delivery says so
		return
	case b.x.IsSuspect():
		// A change that is suspected of causing a failure gets no health label here, because addFailure labels it as a
		// suspect.
		return
	case health == ops.HealthChecking:
		p = b.add("off", b.w.Checking)
		p.Title = b.w.CheckingHint
	case health == ops.HealthNotChecked && b.x.HasInstances:
		p = b.add("off", b.w.NotChecked)
		p.Title = b.w.NotCheckedHint
	case health == ops.HealthUnknown:
		p = b.add("off", b.w.Unknown)
		p.Title = b.w.UnknownHint
	case health == ops.HealthDegraded && b.x.Clients > 0:
		p = b.add("off", b.w.Unknown)
		p.Title = b.w.DegradedHint
	default:
		return
	}
	p.Minor = b.x.Received < b.x.Clients
}

// addFailure adds the label about a failure to a change's outcome, and returns that label. The label says that the change
// has failed, that the applications have recovered, or that the change is only a suspect. It returns nil if the change has
// neither failed nor is a suspect.
func (b *builder) addFailure() (p *views.Part) {
	x, f := b.x, b.x.Failure
	switch {
	case x.IsSuspect() && !x.IsBroken():
		p = b.add("wait", b.w.Suspect)
		p.Title = b.w.SuspectHint
		f = x.SuspectOf
	case x.Health != ops.HealthFailed:
		return nil
	case x.IsBroken():
		p = b.add("bad", b.w.Failed)
	case f.HasRecovered():
		p = b.add("off", b.w.Recovered)
		p.Long = i18n.Fill(b.w.RecoveredAfter, b.duration(f.EndMs-f.StartMs))
	default:
		p = b.add("past", b.w.Failed)
	}
	if f != nil {
		p.Href = InvestigateURL(&f.Incident)
	} else if x.Lost > 0 {
		p.Title = i18n.Fill(b.w.Lost, b.Count(x.Lost))
	}
	return p
}

// addStart says nothing if that is unknown or would distract from a failure, or where no instance is registered.
func (b *builder) addStart() {
	switch {
	case b.x.IsBroken(), !b.x.HasInstances:
	case b.x.Start == ops.StartSeen:
		b.Start = b.w.Started
	case b.x.Start == ops.StartNotYet:
		b.Start = b.w.NotStarted
	}
}

func (b *builder) duration(ms int64) string {
	return b.Words.Time.For(max(time.Duration(ms)*time.Millisecond, time.Second))
}

// UndoText returns the word for a change that was taken back.
func UndoText(r *page.Request, x *ops.Outcome) string {
	if x.Phase == ops.PhaseStopped || x.Phase == ops.PhaseRolledBack {
		return views.TextsIn(r.Words).RolledBack
	}
	return views.TextsIn(r.Words).Undone
}

// addUndo describes a change that was taken back. While its failure lasts, a line says only that.
func (b *builder) addUndo() {
	x := b.x
	stillFails := x.Failure != nil && x.IsBroken()
	p := b.add("past", UndoText(b.Request, x))
	p.Long = i18n.Fill(b.w.By, p.Text, cmp.Or(x.Undo.User, x.Undo.IP, "Nacre"))
	p.Title = b.Moment(x.Undo.AtMs).Local
	p.Minor = stillFails
	if x.Failure == nil {
		return
	}
	if failure := b.addFailure(); failure != nil {
		failure.Minor = !stillFails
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
		b.addDetail(i18n.Fill(b.w.PromotedTo, strings.Join(names, ", "))).Href = page.ConfigURL(b.x.Promoted[0].Key, page.TabHistory)
	}
}

// addProblem describes a failure that lasts, with the ways out.
func (b *builder) addProblem() {
	x := b.x
	story := x.Failures.Open()
	if len(story) == 0 || !x.IsBroken() {
		return
	}
	f := story.Sum()
	b.Investigate = components.Tab{Text: b.w.Investigate, Href: StoryURL(story)}
	b.Problem = i18n.Fill(b.w.Problem, StoryNames(b.Request, story), DescribeIncident(b.Request, &f.Incident), b.duration(f.StartMs-x.Last.AtMs))
	b.Undo = UndoLink(b.Request, x)
}

// UndoLink returns the link that undoes the change whose outcome is `x`. It returns the zero value if the user may not write
// the file, nothing is left to undo, later changes conflict with the undo, or the undo would delete a file that applications
// use.
func UndoLink(r *page.Request, x *ops.Outcome) components.Tab {
	isPossible := x.Last.NID != 0 && x.CanBeUndone() && !x.DeletesUsedFile && !x.UndoConflicts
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

// StoryNames lists the first services or applications of a story, and counts the rest.
func StoryNames(r *page.Request, s ops.Story) string { return ListNames(r, s.Names()) }

// ListNames joins up to eight names with commas, and appends the number of any remaining names.
func ListNames(r *page.Request, names []string) string {
	const most = 8
	text := strings.Join(names[:min(len(names), most)], ", ")
	if more := len(names) - most; more > 0 {
		text += " " + i18n.Fill(activity.TextsIn(r.Words).More, r.Count(more))
	}
	return text
}
