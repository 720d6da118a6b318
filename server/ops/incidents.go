package ops

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/incidents"
)

// Incident is an incident with the changes that may be related to it, newest first.
type Incident struct {
	timeline.Incident
	Related []Version
}

// Incidents returns the open incidents of a namespace ("" for all), and then those that ended after sinceMs, each newest
// first. It returns at most `most`, and the number of all open ones.
func (o Activity) Incidents(ctx context.Context, c Caller, namespace string, sinceMs int64, most int) (list []Incident, open int, _ error) {
	found, open, err := o.latestIncidents(ctx, c, namespace, sinceMs, most)
	for _, i := range found {
		if err == nil {
			x := Incident{Incident: *i}
			x.Related, err = o.Related(ctx, c, i)
			list = append(list, x)
		}
	}
	return list, open, err
}

// latestIncidents is like Incidents without the related changes.
func (o Activity) latestIncidents(ctx context.Context, c Caller, namespace string, sinceMs int64, most int) (_ []*timeline.Incident, open int, _ error) {
	all, _, err := o.spans(ctx, o.scope(c, ActivityQuery{Namespace: namespace}), sinceMs, math.MaxInt64)
	slices.SortStableFunc(all, func(a, b *timeline.Incident) int { return cmp.Compare(min(a.EndMs, 1), min(b.EndMs, 1)) })
	for _, i := range all {
		if i.EndMs == 0 {
			open++
		}
	}
	return all[:min(len(all), most)], open, err
}

// OpenIncidents is like Incidents without those that have ended. It reads nothing from the database if `most` is 0.
func (o Activity) OpenIncidents(ctx context.Context, c Caller, namespace string, most int) (list []Incident, open int, _ error) {
	return o.Incidents(ctx, c, namespace, math.MaxInt64, most)
}

// Ongoing returns the open incidents of a namespace ("" for all), grouped by cause into stories, newest first. It includes services whose
// instances fail after a change, even if they haven't failed long enough for an incident. `problems` is the result of ServiceList.Health
// for the same caller.
func (o Activity) Ongoing(ctx context.Context, c Caller, namespace string, problems map[naming.Key]ServiceHealth) []Story {
	var early []*Failure
	for k, h := range problems {
		isBlamed := h.Failure != nil && h.Failure.Early && len(h.Failure.Named()) > 0
		if isBlamed && k.Namespace == cmp.Or(namespace, k.Namespace) {
			early = append(early, h.Failure)
		}
	}
	slices.SortFunc(early, func(a, b *Failure) int { return cmp.Or(cmp.Compare(b.StartMs, a.StartMs), a.Key.Compare(b.Key)) })
	open, _, _ := o.latestIncidents(ctx, c, namespace, math.MaxInt64, math.MaxInt) // Open incidents are in memory, so reading them can't fail.
	return cardsOf(append(early, o.d.failuresOf(open)...))
}

// CountOpen counts the open incidents that the caller may view, by namespace. Incidents with a common cause count as one. The entry "" is
// for all namespaces.
func (o Activity) CountOpen(c Caller) map[string]int {
	type story struct{ namespace, key string }
	counts, seen := make(map[string]int), make(map[story]bool)
	for _, i := range o.d.Timeline.Incidents() {
		if i.EndMs != 0 || !c.May(auth.View, auth.OfService(i.Key)) {
			continue
		}
		for _, namespace := range [...]string{"", i.Key.Namespace} {
			if s := (story{namespace, i.Story()}); s.key == "" || !seen[s] {
				seen[s] = true
				counts[namespace]++
			}
		}
	}
	return counts
}

// spans returns the incidents that overlap a period, newest first. If there are too many to read, it
// prefers those that ended last, but before toMs. The result is complete from the time `complete`.
func (o Activity) spans(ctx context.Context, s *activityScope, fromMs, toMs int64) (list []*timeline.Incident, complete int64, _ error) {
	add := func(i *timeline.Incident) {
		overlaps := i.StartMs < toMs && (i.EndMs == 0 || i.EndMs >= fromMs)
		if overlaps && s.hasService(i.Key) {
			list = append(list, i)
		}
	}
	for _, i := range o.d.Timeline.Incidents() {
		add(i)
	}
	pages := slices.DeleteFunc(o.d.Timeline.Pages(fromMs-timeline.MinuteMs, math.MaxInt64), func(p *timeline.Page) bool { return p.SinceMs == 0 || p.SinceMs >= toMs })
	if n := pagesWithinLimit(pages); n < len(pages) {
		pages = pages[len(pages)-n:]
		complete = min(pages[0].AtMs, toMs-1)
	}
	minutes, err := o.d.Timeline.Minutes(ctx, pages, false)
	for _, m := range minutes {
		for i := range m.Ended {
			add(&m.Ended[i])
		}
	}
	newestFirst := func(a, b *timeline.Incident) int {
		if a.StartMs != b.StartMs {
			return cmp.Compare(b.StartMs, a.StartMs)
		}
		return a.Key.Compare(b.Key)
	}
	slices.SortFunc(list, newestFirst)
	// An incident is listed twice if it was archived meanwhile.
	list = slices.CompactFunc(list, func(a, b *timeline.Incident) bool { return newestFirst(a, b) == 0 })
	return list, complete, err
}

// maxRelated is the most changes that Related returns.
const maxRelated = 10

// Related returns the changes shortly before an incident, or since the last start that worked, of the configurations that
// the clients of its service subscribed to, newest first.
func (o Activity) Related(ctx context.Context, c Caller, i *timeline.Incident) ([]Version, error) {
	if err := c.allow(auth.View, auth.OfService(i.Key)); err != nil {
		return nil, err
	}
	f := config.ChangeFilter{Keys: o.filesOf(i), SinceMs: i.RelatedSinceMs(), Before: config.ChangePosition{Ms: i.StartMs + 1}}
	if len(f.Keys) == 0 {
		return nil, nil
	}
	list, _, err := o.d.Configs.Versions.Recent(ctx, f, func(k config.Key) bool { return slices.Contains(f.Keys, k) && c.May(auth.View, auth.OfConfig(k)) }, maxRelated)
	return withoutImplied(summariesOf(c, list)), err
}

// LastChanged returns the most recently changed configuration that an incident's service uses, and the time of that
// change, however long ago. It ignores configurations that the caller may not view. It returns zero values if none is
// left, if the latest change came after the incident began, or if the caller may not view the service.
func (o Activity) LastChanged(c Caller, i *timeline.Incident) (last config.Key, atMs int64) {
	for _, k := range o.filesOf(i) {
		if ms := o.d.Configs.Item(k).ChangedMs(); ms > atMs && c.views(k) {
			last, atMs = k, ms
		}
	}
	if atMs > i.StartMs || !c.May(auth.View, auth.OfService(i.Key)) {
		return config.Key{}, 0
	}
	return last, atMs
}

// filesOf returns the configurations that the clients of a service subscribed to shortly before an incident.
func (o Activity) filesOf(i *timeline.Incident) (keys []config.Key) {
	for _, u := range o.usesAt(i.Key, i.StartMs) {
		keys = append(keys, u.Key)
	}
	return keys
}

func (o Activity) usesAt(service naming.Key, atMs int64) []timeline.Use {
	return slices.DeleteFunc(slices.Clone(o.d.Timeline.Subject(service).Uses), func(u timeline.Use) bool {
		isLater := u.FromMs > atMs+timeline.MinuteMs // The timeline records a subscription up to a minute late.
		hasEnded := u.UntilMs != 0 && u.UntilMs < atMs-timeline.RelatedWithin.Milliseconds()
		return isLater || hasEnded || apprecords.Is(u.Key)
	})
}

// Dismiss ends an open incident, as after a planned scale-down. It needs the permission to change the service.
func (o Activity) Dismiss(ctx context.Context, c Caller, id string) error {
	if err := o.d.Strong(ctx); err != nil {
		return err
	}
	i := o.d.Timeline.Incident(id)
	if i == nil || !c.May(auth.View, auth.OfService(i.Key)) && !c.May(auth.Write, auth.OfService(i.Key)) {
		return timeline.ErrEnded
	}
	if err := c.allow(auth.Write, auth.OfService(i.Key)); err != nil {
		return err
	}
	return o.d.Timeline.Dismiss(ctx, c.actor(), id, clock.Millis(o.d.Clock))
}

// SeenApp is an application in one namespace, with what its clients used last.
type SeenApp struct {
	Namespace, Name string
	// GoneMs is since when it has had no clients. It is 0 if it had some at the last count, up to a minute ago.
	GoneMs   int64
	Configs  []config.Key
	Services []naming.Key
}

// Apps returns the applications of a namespace ("" for all) that had clients in the last 7 days, sorted by name.
func (o Activity) Apps(c Caller, namespace string) []SeenApp {
	return o.appsWhere(c, namespace, func(*timeline.Subject) bool { return true })
}

// AppsNamed is like Apps for the names that `keep` accepts.
func (o Activity) AppsNamed(c Caller, namespace string, keep func(string) bool) []SeenApp {
	return o.appsWhere(c, namespace, func(s *timeline.Subject) bool { return keep(s.Key.Name) })
}

// AppsMatching is like Apps, but returns an application only if `name` accepts its name or `service` accepts one of its services.
func (o Activity) AppsMatching(c Caller, namespace string, name func(string) bool, service func(naming.Key) bool) []SeenApp {
	matches := func(k naming.Key) bool { return service(k) && c.May(auth.View, auth.OfService(k)) }
	return o.appsWhere(c, namespace, func(s *timeline.Subject) bool { return name(s.Key.Name) || slices.ContainsFunc(s.Services, matches) })
}

func (o Activity) appsWhere(c Caller, namespace string, keep func(*timeline.Subject) bool) (list []SeenApp) {
	oldest := clock.Millis(o.d.Clock) - incidents.AppsKept.Milliseconds()
	for _, s := range o.d.Timeline.Subjects() {
		inNamespace := namespace == "" || s.Key.Namespace == namespace
		isRecent := s.GoneMs == 0 || s.GoneMs >= oldest
		if s.IsApp() && inNamespace && isRecent && keep(s) {
			if app, visible := c.seenApp(s); visible {
				list = append(list, app)
			}
		}
	}
	slices.SortFunc(list, func(a, b SeenApp) int {
		return cmp.Or(strings.Compare(a.Name, b.Name), strings.Compare(a.Namespace, b.Namespace))
	})
	return list
}

// seenApp returns the part of an application that the caller may view, and whether there is any.
func (c Caller) seenApp(s *timeline.Subject) (app SeenApp, visible bool) {
	app = SeenApp{Namespace: s.Key.Namespace, Name: s.Key.Name, GoneMs: s.GoneMs}
	for _, u := range s.Uses {
		if u.UntilMs == 0 && c.May(auth.View, auth.OfConfig(u.Key)) {
			app.Configs = append(app.Configs, u.Key)
		}
	}
	for _, k := range s.Services {
		if c.May(auth.View, auth.OfService(k)) {
			app.Services = append(app.Services, k)
		}
	}
	idle := len(s.Uses)+len(s.Services) == 0 && !c.d.belongsElsewhere(s.Key)
	return app, len(app.Configs)+len(app.Services) > 0 || idle && c.May(auth.View, auth.Resource{Namespace: app.Namespace, Kind: auth.Configs})
}

// belongsElsewhere reports whether an application is listed in the default namespace only by accident: it has used nothing there, and is
// known in another namespace. This happens because a connection for service discovery names no namespace, and is counted in the default
// namespace until it registers an instance.
func (d *Deps) belongsElsewhere(app naming.Key) bool {
	if app.Namespace != resource.DefaultNamespace {
		return false
	}
	if s := d.Timeline.Subject(app); len(s.Uses)+len(s.Services) > 0 {
		return false
	}
	for _, n := range d.Namespaces.All() {
		if n.ID != app.Namespace && d.Timeline.Knows(naming.Key{Namespace: n.ID, Name: app.Name}) {
			return true
		}
	}
	return false
}
