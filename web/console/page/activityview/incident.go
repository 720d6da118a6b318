package activityview

import (
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
)

// IncidentNotice describes a failure for a page about its service, with a link to investigate it. It returns nil for nil.
func IncidentNotice(r *page.Request, f *ops.Failure) *outcome.Incident {
	if f == nil {
		return nil
	}
	m := describeStory(r, ops.Story{f}, false)
	m.Investigate = components.Tab{Text: m.Texts.Investigate, Href: outcomeview.InvestigateURL(&f.Incident)}
	return &m
}

// describeStory names the likely cause of a story, or else the last change. If `all` is set, it adds the other related ones.
func describeStory(r *page.Request, story ops.Story, all bool) outcome.Incident {
	f := story.Sum()
	b := builder{r, views.TextsIn(r.Words)}
	w := outcome.TextsIn(r.Words)
	m := outcome.Incident{
		Texts: w, Heading: outcomeview.StoryNames(r, story) + " " + outcomeview.DescribeIncident(r, &f.Incident), Start: r.Moment(f.StartMs),
		Kind: "off", Lasts: f.EndMs == 0, NoCause: w.NoCause,
	}
	switch {
	case f.Early:
		m.Kind, m.State = "bad", w.Early
	case m.Lasts:
		m.Kind, m.State = "bad", b.w.OpenIncident
	case f.HasRecovered():
		m.Kind, m.State = "good", i18n.Fill(b.w.Recovered, r.Words.Time.For(time.Duration(f.EndMs-f.StartMs)*time.Millisecond))
	case f.Dismissed:
		m.State = page.WithToken(b.w.Dismissed, f.User)
	default:
		m.State = b.w.Expired
	}
	if f.Blame != nil {
		m.NoCause = w.HiddenCause
	}
	if err := b.addSuspects(&m, f, all); err != nil {
		m.NoCause = w.CauseUnknown
	}
	return m
}

func (b builder) addSuspects(m *outcome.Incident, f *ops.Failure, all bool) error {
	ctx, cancel := outcomeview.WithTimeout(b.Request)
	defer cancel()
	cause, found, err := b.Ops.Activity.Suspects(ctx, b.Caller(), &f.Incident)
	if err != nil {
		return err
	}
	if cause != nil {
		found = append([]ops.ActivityRow{*cause}, found...)
	}
	if !all {
		found = found[:min(len(found), 1)]
	}
	changes := make([][]ops.Version, len(found))
	for i := range found {
		changes[i] = found[i].Changes
	}
	models, outcomes := outcomeview.OfChanges(b.Request, changes)
	for i := range found {
		x := &found[i]
		row := b.outline(x)
		if err := b.summarize(&row, authored(x)); err != nil {
			return err
		}
		before := b.Words.Time.For(max(time.Duration(f.StartMs-x.Ms)*time.Millisecond, time.Second))
		facts := strings.TrimSuffix(row.Author+" · "+i18n.Fill(m.Texts.Before, before)+" · "+row.Comment, " · ")
		s := outcome.Suspect{Name: row.Name, Href: b.versionLink(&x.Changes[0]).Href, What: row.Brief(), Facts: facts, Outcome: models[i]}
		if len(row.Keys) > 1 {
			s.What += " …"
		}
		switch {
		case i == 0 && cause != nil:
			m.Cause, m.Undo = &s, outcomeview.UndoLink(b.Request, &outcomes[i])
		case i == 0 && f.Blame == nil:
			m.Last = &s
		case all:
			m.Others = append(m.Others, s)
		}
	}
	m.OthersText = i18n.Fill(m.Texts.Others, b.Count(len(m.Others)))
	return nil
}
