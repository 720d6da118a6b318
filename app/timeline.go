package app

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/ops/events"
	"github.com/nacre-server/nacre/server/ops/incidents"
)

// observer connects the recorder of the timeline to what it observes.
type observer struct{ *operations }

// run records from when the `serving` channel is closed until ctx ends.
func (s observer) run(ctx context.Context, serving <-chan struct{}) error {
	<-serving
	if s.tuning.Sampled == nil {
		return s.Recorder().Run(ctx)
	}
	s.Recorder().Sample()
	s.tuning.Sampled()
	return nil
}

// Recorder returns a new recorder of the timeline. Tests use it to take samples at times of their choice.
func (s *operations) Recorder() *incidents.Recorder {
	o := observer{s}
	return incidents.NewRecorder(incidents.RecorderConfig{
		Timeline: s.timeline, Naming: &s.naming.Queries, Clock: s.clock, Log: s.log,
		Interval: s.tuning.ActivityInterval, Retention: time.Duration(s.settings.HistoryRetention) * 24 * time.Hour,
		Delay: s.tuning.IncidentDelay, Requests: s.tuning.Record,
		Ready: func() bool { return s.backend.Ready() == nil }, Leads: s.Leads, Strong: s.confirmer.Strong,
		Item: s.configs.Item, Checker: notingChecker{s.incidentChecks, s.nodes}, Visitors: s.nodes.Visitors, Report: s.nodes.SetHealth,
		UnstoredDown: s.unstoredDown, HasLeft: s.hasLeft,
		Nodes: o.members, Usage: o.usage, Crashed: s.crashes.Store, Changes: o.changesBefore, Served: o.served, Undone: o.undone, Kept: o.kept,
		Notified: func(i *timeline.Incident, ended bool) bool { return events.Notified(s.notify, i, ended) },
	})
}

// notingChecker lets all nodes know which services have passed their checks.
type notingChecker struct {
	incidents.Checker
	nodes *clusterquery.Nodes
}

func (c notingChecker) Check(list []*health.Instance, every time.Duration) error {
	defer c.nodes.NoteChecks(list)
	return c.Checker.Check(list, every)
}

// downSince returns when each member that is down was last seen, by ID.
func (s *store) downSince() map[string]int64 {
	down := make(map[string]int64)
	if s.cluster != nil {
		for _, m := range s.cluster.members.All() {
			if m.State == cluster.Down {
				down[m.ID] = max(m.Seen.UnixMilli(), 1)
			}
		}
	}
	return down
}

// unstoredDown returns the members that went down while this node can't store that.
func (s *store) unstoredDown() (list []timeline.Node) {
	if s.cluster == nil || s.backend.Ready() == nil || s.backend.Removed() {
		return nil
	}
	down := s.downSince()
	for _, n := range s.timeline.Head().Nodes {
		// A member that this node hasn't seen since its own start went down at an unknown time.
		if n.DownMs == 0 && down[n.ID] >= s.started.UnixMilli() {
			n.DownMs = down[n.ID]
			list = append(list, n)
		}
	}
	return list
}

// hasLeft reports whether there is a raft group, and the node with this ID is no part of it.
func (s *store) hasLeft(id string) bool {
	e, isEmbedded := s.backend.(*embedded)
	return isEmbedded && !e.IsMember(id)
}

func (s observer) members(ctx context.Context) (all []timeline.Node) {
	down := s.downSince()
	report := s.check(ctx)
	for _, a := range report.Answers {
		if !report.HasJoined(a.ID) {
			continue
		}
		n := timeline.Node{ID: a.ID, Name: a.DisplayName(), StartedMs: a.Value.StartedMs, Leader: a.Local && s.cluster != nil}
		if s.cluster == nil {
			n.ID, n.Name = "", ""
		}
		n.Unstable = report.Stalls(a.ID) > 0
		if a.Err != nil && !n.Unstable {
			n.DownMs = down[a.ID]
		} else if a.Value.Hold.Instances > 0 {
			n.HoldMs = a.Value.Hold.SinceMs
		}
		all = append(all, n)
	}
	return all
}

func (s observer) usage(ctx context.Context) (all []delivery.Usage, partial bool) {
	down := s.downSince()
	for _, a := range s.nodes.Usage(ctx) {
		all, partial = append(all, a.Value), partial || a.Err != nil && down[a.ID] == 0
	}
	return all, partial
}

func (s observer) changesBefore(ctx context.Context, failures []incidents.Evidence) ([][]incidents.Change, error) {
	return s.ops.Outcomes.ChangesBefore(ctx, s.ops.System(), failures)
}

func (s observer) served(ctx context.Context, changes []health.Blame, ip string, sinceMs int64) ([]health.Blame, error) {
	return s.ops.Outcomes.Served(ctx, s.ops.System(), changes, ip, sinceMs)
}

func (s observer) undone(ctx context.Context, change health.Blame) (bool, error) {
	return s.ops.Outcomes.Undone(ctx, s.ops.System(), change)
}

func (s observer) kept(ctx context.Context, change health.Blame) (bool, error) {
	return s.ops.Outcomes.Kept(ctx, s.ops.System(), change)
}

// maxRelated is how many possibly related changes a notification names for each incident.
const maxRelated = 3

// related adds to the notification about an incident its likely cause, its suspects, and other changes that may be
// related. Changes in other namespaces are left out: the filter of a notification target is matched only against the
// failing service, so the recipients may not be meant to see other namespaces.
func (s observer) related(ctx context.Context, i *timeline.Incident, x *notify.Item) error {
	describe := func(changes ...ops.Version) (list []notify.Related) {
		for _, v := range changes {
			if v.Key.Namespace == i.Key.Namespace {
				list = append(list, notify.Related{
					Group: v.Key.Group, DataID: v.Key.DataID, Revision: v.Revision, User: v.User, AtMs: v.AtMs, UndoneInVain: v.NID == i.UndoneInVain,
				})
			}
		}
		return list
	}
	likely, err := s.ops.Outcomes.Cause(ctx, s.ops.System(), i)
	if err != nil {
		return err
	}
	if likely != nil && likely.Key.Namespace == i.Key.Namespace {
		x.LikelyCause = &describe(*likely)[0]
		x.LikelyCause.Change = i.Blame.Change
	}
	suspects, err := s.ops.Outcomes.Suspects(ctx, s.ops.System(), i)
	if err != nil {
		return err
	}
	x.Suspects = describe(suspects...)
	changes, err := s.ops.Activity.Related(ctx, s.ops.System(), i)
	related := describe(changes...)
	x.Related = related[:min(len(related), maxRelated)]
	return err
}
