package activityview

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
)

const (
	// maxListedSuspects is the maximum number of suspected changes on an incident's card. The limit doesn't apply on the
	// incident's own page.
	maxListedSuspects = 4
	// maxLaterVersions is the maximum number of a file's newest versions that are searched for an edit that may have fixed a
	// failure.
	maxLaterVersions = 20
)

// IncidentNotice returns the card of a failure for a page about its service, nil for nil.
func IncidentNotice(r *page.Request, f *ops.Failure) *outcome.Incident {
	if f == nil {
		return nil
	}
	ctx, cancel := outcomeview.WithTimeout(r)
	defer cancel()
	return new(StoryCard(ctx, r, ops.Story{f}))
}

// StoryCard returns the card of a story, whose title leads to the story's page. ctx limits the wait for the history.
func StoryCard(ctx context.Context, r *page.Request, story ops.Story) outcome.Incident {
	c := newCard(ctx, r, story, maxListedSuspects)
	c.Href = outcomeview.StoryURL(story)
	return c.Incident
}

// focusCard returns the card for the story's own page, which also has the other related changes and Dismiss.
func focusCard(r *page.Request, story ops.Story) outcome.Incident {
	ctx, cancel := outcomeview.WithTimeout(r)
	defer cancel()
	c := newCard(ctx, r, story, math.MaxInt)
	for i := range c.related {
		other, err := c.describe(&c.related[i])
		if err != nil {
			c.Note = c.texts.HistoryFailed
			break
		}
		c.Others = append(c.Others, other)
	}
	c.OthersText = i18n.Fill(c.texts.Others, r.Count(len(c.Others)))
	incidents := slices.DeleteFunc(slices.Clone(story), func(f *ops.Failure) bool { return f.Early })
	if form := DismissForm(r, incidents); form != nil {
		c.Dismiss = views.DismissButton(c.w, form)
	}
	return c.Incident
}

type card struct {
	builder
	outcome.Incident
	texts *outcome.IncidentTexts
	// sum is the story as one failure, and names lists its services.
	sum   *ops.Failure
	names string
	// related has the changes that preceded the failure, but are neither its likely cause nor suspects.
	related []ops.ActivityRow
}

func newCard(ctx context.Context, r *page.Request, story ops.Story, mostSuspects int) *card {
	f, w := story.Sum(), outcome.IncidentTextsIn(r.Words)
	c := &card{builder: newBuilder(r), texts: w, sum: f, names: outcomeview.StoryNames(r, story)}
	c.Incident = outcome.Incident{
		Label: w.NoCause, State: c.ending(), Start: r.Moment(f.StartMs), Lasts: f.EndMs == 0,
		Summary:   c.names + " " + outcomeview.DescribeIncident(r, &f.Incident),
		Instances: components.Instances{Healthy: max(f.Before-f.Lost, 0), Failing: f.Lost},
	}
	c.Title = c.Summary
	named, related, err := r.Ops.Activity.ChangesOf(ctx, r.Caller(), &f.Incident)
	c.related = related
	switch {
	case err != nil:
	case f.Blame != nil && len(named) > 0:
		err = c.addCause(ctx, &named[0])
	case f.Blame != nil:
		c.Label, c.Note = w.LikelyCause, w.HiddenCause
	case len(named) > 0:
		err = c.addSuspects(ctx, named, mostSuspects)
	case len(f.Suspects) > 0:
		c.Note = w.HiddenSuspects
	default:
		c.Note = c.lastChange()
	}
	if err != nil {
		c.Label, c.Note = w.CauseUnknown, w.HistoryFailed
	}
	if r.Scope() == "" {
		c.State = strings.TrimSuffix(r.NamespaceName(f.Key.Namespace)+" · "+c.State, " · ")
	}
	return c
}

// ending says how the failure has ended, or that it is no incident yet.
func (c *card) ending() string {
	switch f := c.sum; {
	case f.Early:
		return c.texts.Early
	case f.EndMs == 0:
		return ""
	case f.HasRecovered():
		return i18n.Fill(c.w.Recovered, c.Words.Time.For(time.Duration(f.EndMs-f.StartMs)*time.Millisecond))
	case f.Dismissed:
		return page.WithToken(c.w.Dismissed, f.User)
	}
	return c.w.Expired
}

// lead returns how long before the failure something happened.
func (c *card) lead(atMs int64) string {
	return c.Words.Time.For(max(time.Duration(c.sum.StartMs-atMs)*time.Millisecond, time.Second))
}

func (c *card) lastChange() string {
	k, atMs := c.Ops.Activity.LastChanged(c.Caller(), &c.sum.Incident)
	if len(c.related) > 0 {
		k, atMs = c.related[0].Changes[0].Key, c.related[0].Ms
	}
	if atMs == 0 {
		return ""
	}
	return i18n.Fill(c.texts.LastChange, k.DataID, c.lead(atMs))
}

// addCause makes the card about a change. If it fails, the card stays as it is.
func (c *card) addCause(ctx context.Context, cause *ops.ActivityRow) error {
	outcomes, err := c.Ops.Outcomes.Of(ctx, c.Caller(), [][]ops.Version{cause.Changes})
	if err != nil {
		return err
	}
	row := c.outline(cause)
	if err := c.summarize(&row, authored(cause)); err != nil {
		return err
	}
	x, v := &outcomes[0], &cause.Changes[0]
	followUp, err := c.followUp(ctx, cause, x)
	if err != nil {
		return err
	}
	title := c.texts.Changed
	if v.GrayName == "" {
		title = cmp.Or(map[string]string{config.OpInsert: c.texts.Created, config.OpDelete: c.texts.Deleted}[v.Op], title)
	}
	c.Label, c.Title = c.texts.LikelyCause, i18n.Fill(title, row.Author, v.Key.DataID)
	c.Href, c.Comment = c.versionLink(v).Href, row.Comment
	for _, k := range row.Keys {
		c.Keys = append(c.Keys, outcome.ChangedKey{Name: k.Name, Value: k.Value})
	}
	c.MoreKeys = cmp.Or(row.Delta, row.Summary)
	c.Evidence = []outcome.Evidence{c.passed(), c.received(x), c.failed()}
	c.Undo = outcomeview.UndoLink(c.Request, x)
	if followUp != nil {
		c.Evidence = append(c.Evidence, *followUp)
	}
	return nil
}

// addSuspects adds up to `most` of the suspected changes in `rows` to an incident's card. While the failure lasts, each
// change that the user can undo gets an Undo link.
func (c *card) addSuspects(ctx context.Context, rows []ops.ActivityRow, most int) error {
	changes := make([][]ops.Version, min(len(rows), most))
	for i := range changes {
		changes[i] = rows[i].Changes
	}
	outcomes, err := c.Ops.Outcomes.Of(ctx, c.Caller(), changes)
	if err != nil {
		return err
	}
	for i := range outcomes {
		s, err := c.describe(&rows[i])
		if err != nil {
			return err
		}
		s.FollowUp, err = c.followUp(ctx, &rows[i], &outcomes[i])
		if err != nil {
			return err
		}
		if c.Lasts {
			s.Undo = outcomeview.UndoLink(c.Request, &outcomes[i])
		}
		c.Suspects = append(c.Suspects, s)
	}
	c.Label, c.Note = i18n.Fill(c.texts.Suspects, c.Count(len(rows))), c.texts.BeforeFailure
	if c.sum.Cause == timeline.FailedStarts {
		c.Note = c.texts.SinceLastStart
	}
	if at := slices.IndexFunc(rows, func(x ops.ActivityRow) bool { return x.NID == c.sum.UndoneInVain }); at >= 0 {
		c.Note = i18n.Fill(c.texts.UndoneInVain, rows[at].Changes[0].Key.DataID)
		if c.Lasts {
			c.Note += " " + c.texts.MayNeedRestart
		}
	}
	if len(rows) < len(c.sum.Suspects) {
		c.Note += " " + c.texts.HiddenSuspects
	}
	if len(rows) > most {
		c.MoreSuspects = i18n.Fill(c.w.More, c.Count(len(rows)-most))
	}
	return nil
}

// describe returns the entry for the change `x` on an incident's card: what was changed, by whom, and when.
func (c *card) describe(x *ops.ActivityRow) (outcome.Suspect, error) {
	row := c.outline(x)
	err := c.summarize(&row, authored(x))
	when := i18n.Fill(c.texts.Earlier, c.lead(x.Ms))
	// A suspected change can be newer than the incident's start, if it was made after the application stopped and before
	// it failed to start again. Show the time of day then, instead of how long before the incident the change was made.
	if x.Ms > c.sum.StartMs {
		when = c.Moment(x.Ms).Clock
	} else if len(x.Stages) > 0 && c.lead(x.Stages[0].AtMs) != c.lead(x.Ms) {
		when = i18n.Fill(c.texts.InSteps, c.lead(x.Stages[0].AtMs), c.lead(x.Ms))
	}
	facts := strings.TrimSuffix(row.Author+" · "+when+" · "+row.Comment, " · ")
	return outcome.Suspect{Name: row.Name, Href: c.versionLink(&x.Changes[0]).Href, What: changedKeys(&row), Facts: facts}, err
}

// changedKeys returns one line that lists the changed keys of a feed row. For a row without keys, it returns the row's short
// description.
func changedKeys(row *views.Row) string {
	if len(row.Keys) == 0 {
		return row.Brief()
	}
	var parts []string
	for _, k := range row.Keys {
		parts = append(parts, strings.TrimSpace(k.Name+" "+k.Change))
	}
	return strings.TrimSpace(strings.Join(parts, ", ") + " " + cmp.Or(row.Delta, row.Summary))
}

// followUp describes how someone reacted to `change`, which is a suspect or the likely cause of a failure. The reaction is
// the undo of the change, or else the newest edit of the same keys that may have been a fix and was made before the failure
// ended. It returns nil if there is neither.
func (c *card) followUp(ctx context.Context, change *ops.ActivityRow, x *ops.Outcome) (*outcome.Evidence, error) {
	if x.Undo == nil && x.Phase != ops.PhaseSuperseded {
		return nil, nil
	}
	versions, err := c.Ops.Configs.Versions(ctx, c.Caller(), x.Last.Key, 0, maxLaterVersions)
	if len(versions) == 0 {
		return nil, err
	}
	v, text := x.Undo, c.texts.Undone
	if v == nil {
		edits := slices.DeleteFunc(slices.Clone(versions), func(v ops.Version) bool {
			mayBeFix := x.UndoConflicts || v.AtMs >= c.sum.StartMs && v.Kind != config.NoteUndo
			isBeforeEnd := c.Lasts || v.AtMs <= c.sum.EndMs
			return v.GrayName != "" || v.NID <= x.Last.NID || !mayBeFix || !isBeforeEnd
		})
		if v, err = c.firstWithSameKey(change, edits); v == nil {
			return nil, err
		}
		text = c.texts.ChangedAgain
	}
	e := &outcome.Evidence{Pearl: components.Offline, Time: c.Moment(v.AtMs), Text: i18n.Fill(text, cmp.Or(v.User, v.IP, "Nacre"))}
	if v.GrayName == "" {
		var row views.Row
		if err := c.summarize(&row, []ops.Version{*v}); err != nil {
			return nil, err
		}
		e.Detail = changedKeys(&row)
	}
	if v.GrayName != "" || v.Revision != versions[0].Revision { // clients are only counted for the current, published version
		return e, nil
	}
	counts := c.Ops.Clients.SyncCountsWithLost(ctx, c.Caller(), []config.Key{v.Key})
	received, all := counts[0].InSync, counts[0].Listeners+counts[0].Lost
	if all > 0 && len(counts[0].Missing) == 0 {
		e.Delivery = components.Tab{Text: i18n.Fill(c.texts.Delivered, c.Count(received), c.Count(all)), Href: page.ConfigURL(v.Key, page.TabClients)}
		if received == all {
			e.Pearl = components.Healthy
		}
	}
	return e, nil
}

// firstWithSameKey returns the first version in `edits` that modifies a key which `change` has modified too, or nil. If
// not all changed keys of an edit or of `change` are known, the two are assumed to have a key in common.
func (c *card) firstWithSameKey(change *ops.ActivityRow, edits []ops.Version) (*ops.Version, error) {
	var own views.Row
	if err := c.summarize(&own, authored(change)); err != nil {
		return nil, err
	}
	isOwn := make(map[string]bool)
	for _, k := range own.Keys {
		isOwn[k.Name] = true
	}
	isPartial := func(r *views.Row) bool { return len(r.Keys) == 0 || r.Delta != "" || r.Summary != "" }
	for n := range edits {
		var edit views.Row
		if err := c.summarize(&edit, edits[n:n+1]); err != nil {
			return nil, err
		}
		counts := isPartial(&own) || isPartial(&edit)
		for _, k := range edit.Keys {
			counts = counts || isOwn[k.Name]
		}
		if counts {
			return &edits[n], nil
		}
	}
	return nil, nil
}

// passed calls instances healthy only if they have health checks.
func (c *card) passed() outcome.Evidence {
	w := c.texts
	e := outcome.Evidence{Pearl: components.Healthy, Label: w.Before, Text: i18n.Fill(w.Instances, c.Count(c.sum.Before)), Detail: w.WereRunning}
	if c.sum.Cause == timeline.FailedChecks {
		e.Detail = w.WereHealthy
	}
	return e
}

// received returns the line on an incident's card that says who received the change that likely caused the incident. If
// every client is known to have received it, the line says that all N instances did. It counts the affected instances,
// because the file's clients may include other applications. In all other cases, the line only says that the change was
// published or has reached a canary.
func (c *card) received(x *ops.Outcome) outcome.Evidence {
	w := c.texts
	e := outcome.Evidence{Pearl: components.Healthy, Time: c.Moment(c.sum.Blame.AtMs), Text: w.TheChange, Detail: w.Published}
	if c.sum.Blame.Canary != "" {
		e.Detail = w.ReachedCanary
	}
	served := x.Received + x.Lost
	reachedAll := served == x.Clients && served >= c.sum.Before && x.OnCanary == 0 && x.Last.GrayName == ""
	if len(x.Missing) > 0 || !reachedAll {
		return e
	}
	e.Text, e.Detail = i18n.Fill(w.All, c.Count(c.sum.Before)), w.Received
	if c.sum.Before == 1 {
		e.Text = i18n.Fill(w.Instances, c.Count(1))
	}
	return e
}

func (c *card) failed() outcome.Evidence {
	f, where := c.sum, c.texts.In
	if f.Cause == timeline.FailedStarts {
		where = c.texts.InAndCannotStart
	}
	text := i18n.Fill(c.texts.Failed, c.Count(f.Lost), c.lead(f.Blame.AtMs))
	return outcome.Evidence{Pearl: components.Failing, Time: c.Start, Text: text, Detail: i18n.Fill(where, c.names)}
}
