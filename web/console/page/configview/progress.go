package configview

import (
	"strconv"

	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// maxNotices limits the disturbances that a page lists.
const maxNotices = 20

// ShowDisturbances makes the page of a preview name the changes in progress that its rows affect.
func ShowDisturbances(r *page.Request, rows ...ops.Row) {
	r.Notices = Disturbances(r, rows...)
}

// Disturbances returns a sentence for each change in progress that the rows of a plan affect.
func Disturbances(r *page.Request, rows ...ops.Row) (texts []string) {
	for i := range rows {
		for _, d := range rows[i].Disturbs {
			texts = append(texts, disturbance(r, d))
		}
	}
	if more := len(texts) - maxNotices; more > 0 {
		texts = append(texts[:maxNotices], i18n.Fill(publish.ProgressTextsIn(r.Words).More, r.Count(more)))
	}
	return texts
}

func disturbance(r *page.Request, d ops.Disturbance) string {
	w := publish.ProgressTextsIn(r.Words)
	subject := i18n.Fill(w.Request, strconv.FormatUint(d.Request, 10))
	switch d.Kind {
	case ops.OfRollback, ops.OfIncident:
		return repeat(r, d)
	case ops.OfClients:
		if d.Deletes {
			return r.Translate(d)
		}
		return i18n.Fill(w.Kept, d.Key.DataID, d.KeyList())
	case ops.OfReaders:
		if len(d.Readers) == 0 {
			return i18n.Fill(outcome.ReaderTextsIn(r.Words).MayBeNeeded, d.Key.DataID, firstNames(r, d.Unwatched, namesInSentence))
		}
		return i18n.Fill(outcome.ReaderTextsIn(r.Words).ReadBeforeDeletion, d.Key.DataID, readerNames(r, d.Readers, namesInSentence))
	case ops.OfRollout:
		subject = w.Rollout
	case ops.OfCanary:
		subject = i18n.Fill(w.Canary, rollout.Name(r.Words, d.Canary))
	}
	if d.User != "" {
		subject += i18n.Fill(w.Author, d.User)
	}
	if d.Kind == ops.OfSchedule {
		text := w.Blocked
		if d.Effect == ops.Precedes {
			text = w.Precedes
		} else if d.EitherWay {
			text = w.EitherWay
		}
		return i18n.Fill(text, d.Key.DataID, subject, r.Appointment(d.PublishMs))
	}
	effects := map[ops.Effect]string{
		ops.Merged: w.Merged, ops.Bypassed: w.Bypassed, ops.Paused: w.Paused, ops.Stopped: w.Stopped, ops.Replaced: w.Replaced, ops.Stale: w.Stale,
		ops.Restarted: w.Restarted,
	}
	text := i18n.Fill(effects[d.Effect], d.Key.DataID, subject)
	if d.Clients > 0 {
		text += " " + i18n.Fill(w.Keep, r.ClientCount(d.Clients, d.Missing), r.HostsOf(d))
	}
	return text
}

// repeat says what harm a change has done before.
func repeat(r *page.Request, d ops.Disturbance) string {
	w := publish.ProgressTextsIn(r.Words)
	what := w.ThisContent
	if d.Keys != nil {
		what = i18n.Fill(w.ThisValue, d.KeyList())
	}
	if d.Kind == ops.OfIncident {
		return i18n.Fill(w.Caused, d.Key.DataID, what, r.Moment(d.EndedMs).Clock)
	}
	text := i18n.Fill(w.Repeated, d.Key.DataID, what, r.NamespaceName(d.Namespace), r.Moment(d.EndedMs).Clock)
	if d.Failed.Failed > 0 {
		text += " " + i18n.Fill(w.Failed, r.Count(d.Failed.Failed), r.Count(d.Failed.Of))
	}
	return text
}

// PhaseState returns the label and the color for the phase of a change, such as rolling out or published.
func PhaseState(r *page.Request, phase ops.Phase) components.State {
	n := &publish.ProgressTextsIn(r.Words).Stages
	return map[ops.Phase]components.State{
		ops.PhaseCanary:     {Kind: "wait", Text: n.Canary},
		ops.PhaseRollingOut: {Kind: "wait", Text: n.RollingOut},
		ops.PhasePaused:     {Kind: "warn", Text: n.Paused},
		ops.PhasePublished:  {Kind: "good", Text: n.Published},
		ops.PhaseStopped:    {Kind: "off", Text: n.Stopped},
		ops.PhaseRolledBack: {Kind: "bad", Text: n.RolledBack},
		ops.PhaseUndone:     {Kind: "off", Text: n.Undone},
		ops.PhaseReplaced:   {Kind: "off", Text: n.Replaced},
		ops.PhaseSuperseded: {Kind: "off", Text: outcome.TextsIn(r.Words).Superseded},
		ops.PhaseUnknown:    {Kind: "off", Text: n.Unknown},
	}[phase]
}
