package events

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// Rollouts and incidents are records that change, so their events have no position. A reader remembers each by its mark.

var rolloutKinds = map[rollout.State]feed.Kind{
	rollout.Running: feed.RolloutRunning, rollout.Paused: feed.RolloutPaused, rollout.Completed: feed.RolloutCompleted,
	rollout.RolledBack: feed.RolloutRolledBack, rollout.Stopped: feed.RolloutStopped,
}

// OfRollout returns the events of a guarded rollout from a time on, oldest first. They name its first configuration.
func OfRollout(r *rollout.Record, sinceMs int64) iter.Seq[Event] {
	return func(yield func(Event) bool) {
		for i := range r.Events {
			step := &r.Events[i]
			if step.AtMs < sinceMs {
				continue
			}
			e := feed.Event{
				AtMs: step.AtMs, Kind: rolloutKinds[step.State], Namespace: r.Key.Namespace, Group: r.Key.Group, DataID: r.Key.DataID,
				Rollout: r.ID, Request: r.Authority.Request, User: step.User, Text: step.Reason(),
			}
			if !yield(Event{Event: e, Record: r, Step: step}) {
				return
			}
		}
	}
}

// OfIncident returns the start of an incident and, once it is over, its end. Their texts are left to the reader.
func OfIncident(i *timeline.Incident) iter.Seq[Event] {
	return func(yield func(Event) bool) {
		e := feed.Event{AtMs: i.StartMs, Kind: feed.IncidentStarted, Namespace: i.Key.Namespace, Group: i.Key.Group, Service: i.Key.Name}
		if !yield(Event{Event: e, Incident: i}) || i.EndMs == 0 {
			return
		}
		e.AtMs = i.EndMs
		e.Kind = feed.IncidentEnded
		e.User = i.User
		yield(Event{Event: e, Incident: i})
	}
}

// endOf returns how an incident ended.
func endOf(i *timeline.Incident) string {
	switch {
	case i.Dismissed:
		return notify.ActionDismissed
	case i.Expired:
		return notify.ActionExpired
	}
	return notify.ActionRecovered
}

// inFeed returns the event as the feed shows it.
func (e *Event) inFeed() feed.Event {
	shown := e.Event
	switch e.Kind {
	case feed.IncidentStarted:
		shown.Text = fmt.Sprintf("%d of %d instances failed", e.Incident.Lost, e.Incident.Before)
	case feed.IncidentEnded:
		shown.Text = endOf(e.Incident)
	}
	return shown
}

// mark identifies the event of a rollout or incident.
func (e *Event) mark() notify.Mark {
	if e.Incident != nil {
		return incidentMark(e.Incident, e.Kind == feed.IncidentEnded)
	}
	return notify.Mark{Type: notices[e.Kind].of, ID: e.Rollout + " " + strconv.FormatInt(e.AtMs, 10)}
}

func incidentMark(i *timeline.Incident, ended bool) notify.Mark {
	phase := notify.Started
	if ended {
		phase = notify.Ended
	}
	return notify.Mark{Type: notify.IncidentMark, ID: i.ID() + " " + phase}
}

// Notified reports whether the notifications of the start or end of an incident are stored, or no target wants them.
// The timeline keeps an incident in memory until then.
func Notified(s *notify.Service, i *timeline.Incident, ended bool) bool {
	return !isWanted(s.Targets(), notify.ServiceIncident) || s.HasMark(incidentMark(i, ended))
}

func isWanted(targets []*notify.Target, of notify.Type) bool {
	return slices.ContainsFunc(targets, func(t *notify.Target) bool { return !t.Disabled && slices.Contains(t.Events, of.SelectedBy()) })
}

// rolloutNews is how long the event of a rollout is still reported, for example after an outage.
const rolloutNews = 24 * time.Hour

// Recent returns the latest events of rollouts, and those of the incidents that aren't archived, oldest first.
func (a *Reader) Recent() (list []Event) {
	sinceMs := a.stores.Clock.Now().Add(-rolloutNews).UnixMilli()
	for _, r := range a.stores.Rollouts.Select(func(r *rollout.Record) bool { return r.Plan != nil }) {
		list = slices.AppendSeq(list, OfRollout(r, sinceMs))
	}
	incidents := a.stores.Timeline.Incidents()
	slices.SortFunc(incidents, func(a, b *timeline.Incident) int { return cmp.Or(b.Lost-a.Lost, a.Key.Compare(b.Key)) })
	for _, i := range incidents {
		list = slices.AppendSeq(list, OfIncident(i))
	}
	slices.SortStableFunc(list, func(a, b Event) int { return cmp.Compare(a.AtMs, b.AtMs) })
	return list
}

// pastEvents is how many stored events a feed starts with.
const pastEvents = 1000

// Open opens the feed with the latest stored events, so that those that were replayed at startup don't appear as new.
// After an error, the feed is open but lacks some.
func (p *Publisher) Open(ctx context.Context, r *Reader) error {
	past, err := r.latest(ctx, pastEvents)
	past = append(past, p.unseen(r)...)
	slices.SortStableFunc(past, func(a, b feed.Event) int { return cmp.Compare(a.AtMs, b.AtMs) })
	p.feed.Open(past[max(len(past)-pastEvents, 0):]...)
	return err
}

// Follow adds the new events of rollouts and incidents to the feed until ctx ends. Call it after Open.
// It also keeps the newest position known, so that streams can begin while the database is down.
func (p *Publisher) Follow(ctx context.Context, r *Reader, past *Past, interval time.Duration) error {
	for {
		_, _ = past.Head(ctx) // a reader that needs it gets the error
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(interval):
		}
		for _, e := range p.unseen(r) {
			p.feed.Take(e) // each node reads them from its own copy
		}
	}
}

// unseen returns the recent events that the previous call didn't have.
func (p *Publisher) unseen(r *Reader) (list []feed.Event) {
	seen := make(map[notify.Mark]bool, len(p.seen))
	for _, e := range r.Recent() {
		m := e.mark()
		seen[m] = true
		if !p.seen[m] {
			list = append(list, e.inFeed())
		}
	}
	p.seen = seen
	return list
}

// readMarked collects the recent events that have no stored mark, and the marks whose events are gone.
func (w *Watcher) readMarked() {
	stored := w.cfg.Service.Marks()
	current := make(map[notify.Mark]bool)
	recent := w.cfg.Reader.Recent()
	recovering := recoveringStories(recent, clock.Millis(w.cfg.Clock))
	for _, e := range recent {
		if !isWanted(w.targets, notices[e.Kind].of) {
			continue
		}
		m := e.mark()
		current[m] = true
		announced := e.Kind == feed.IncidentStarted && e.Incident.Announced // a stored incident can be announced without a mark
		waits := e.Kind == feed.IncidentEnded && recovering[e.Incident.Story()]
		isNew := !stored[m] && !w.marks[m]
		if isNew && !announced && !waits {
			w.addMarked(&e, m)
		}
		if e.Step != nil && e.Step.State.WentBack() {
			m.ID += " " + notify.ActionStillFailing
			current[m] = true
			if len(e.Step.Broken) > 0 && !e.Step.Facts().Early && !stored[m] && !w.marks[m] {
				e.stillFailing = true
				w.addMarked(&e, m)
			}
		}
	}
	w.obsolete = nil
	for m := range stored {
		if !current[m] {
			w.obsolete = append(w.obsolete, m)
			w.touch()
		}
	}
}

// addMarked queues an event for notification, with a mark which records that the event was handled. The mark is stored in the same write as
// the messages, so that a later leader doesn't send them again.
func (w *Watcher) addMarked(e *Event, m notify.Mark) {
	w.marks[m] = true
	w.touch()
	w.add(e)
}

// recoveryWait is the longest time for which the notification of an incident's end is delayed while other incidents with the
// same cause are still open, so that one message can name them all.
const recoveryWait = time.Minute

// recoveringStories finds the groups of incidents with a common cause in which some incidents have just ended while others are
// still open. A group counts only for recoveryWait after its first incident has ended. The result has each group's key, as
// timeline.Incident.Story returns it.
func recoveringStories(recent []Event, nowMs int64) map[string]bool {
	open := make(map[string]bool)
	firstEndMs := make(map[string]int64)
	for i := range recent {
		x := recent[i].Incident
		switch {
		case x == nil || x.Story() == "":
		case x.EndMs == 0:
			open[x.Story()] = true
		default:
			firstEndMs[x.Story()] = min(x.EndMs, cmp.Or(firstEndMs[x.Story()], x.EndMs))
		}
	}
	maps.DeleteFunc(open, func(story string, _ bool) bool { return nowMs-firstEndMs[story] >= recoveryWait.Milliseconds() })
	return open
}
