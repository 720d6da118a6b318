package overview

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	guarded "github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/home"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
	"github.com/nacre-server/nacre/web/console/page/clusterview"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

const (
	// maxItems limits the items of one kind.
	maxItems = 10
	pastDay  = 24 * time.Hour
)

// todo collects what needs attention in the selected namespace.
type todo struct {
	*view
	w *home.Texts
	home.Attention
	// silent has the names of the nodes that did not respond.
	silent []string
	// open has the first open stories, and covered the configurations that a canary already names.
	open    []ops.Story
	covered map[config.Key]bool
}

// attention returns what needs attention, most urgent first. `stored` limits the wait for the database.
func (v *view) attention(stored context.Context, s *clusterview.State, h cluster.Health) home.Attention {
	t := &todo{view: v, w: home.TextsIn(v.Words), covered: map[config.Key]bool{}}
	t.addServer(s, h)
	t.addIncidents(stored)
	t.addOutages(stored)
	// A node that hangs delays every question, so they share one limit.
	ctx, cancel := context.WithTimeout(v.Ctx.UserContext(), page.SearchTimeout)
	defer cancel()
	stale, staleLeft := t.staleClients(ctx)
	urgent, running, left := t.canaries(ctx)
	t.add(urgent, 0, "")
	t.addServices()
	t.addLosses()
	t.addFindings(s, finding.Warning)
	t.add(stale, staleLeft, page.PathClients+"?"+t.ScopeQuery("state", page.StateBehind).Encode())
	t.addNotifications()
	t.addRequests(stored)
	t.add(running, left, page.PathConfigs+"?"+t.ScopeQuery().Encode())
	if slices.Sort(t.silent); len(t.silent) > 0 {
		t.Unknown = slices.Insert(t.Unknown, 0, i18n.Fill(t.w.Silent, strings.Join(slices.Compact(t.silent), ", ")))
	}
	slices.SortStableFunc(t.Past, func(a, b home.Item) int { return strings.Compare(b.Time.Absolute, a.Time.Absolute) })
	return t.Attention
}

// add adds items of one kind. Those beyond maxItems, and `left` more, become one link to `all`.
func (t *todo) add(items []home.Item, left int, all string) {
	t.Total += len(items) + left
	if all != "" && len(items) > maxItems {
		items, left = items[:maxItems], left+len(items)-maxItems
	}
	if t.Items = append(t.Items, items...); left > 0 {
		t.Items = append(t.Items, home.Item{Icon: "more", Text: i18n.Fill(activity.TextsIn(t.Words).More, t.Count(left)), Action: home.Link{Href: all, Text: activity.TextsIn(t.Words).ViewAll}})
	}
}

func (t *todo) addServer(s *clusterview.State, h cluster.Health) {
	for i := range s.Answers {
		if a := &s.Answers[i]; a.Err != nil {
			t.silent = append(t.silent, t.Ops.Nodes.NameOf(a.ID))
		}
	}
	item := home.Item{Tone: "wait", Icon: "cluster", Text: h.Title()}
	if t.CanOpen(page.PathCluster) {
		item.Action = home.Link{Href: page.PathCluster, Text: t.w.View}
	}
	if h.Kind == cluster.Down {
		item.Tone = "bad"
		t.Unknown = append(t.Unknown, t.w.NotRecorded)
	}
	if h.Kind != cluster.Healthy && len(h.Problems) == 0 {
		t.add([]home.Item{item}, 0, "")
	}
	t.addFindings(s, finding.Error)
}

func (t *todo) addFindings(s *clusterview.State, severity finding.Severity) {
	if !t.Caller().ViewsAll() {
		return
	}
	for _, f := range s.Findings {
		if f.ID == finding.Unreachable.ID && s.Responding < s.Needed {
			continue // its advice to remove the node needs a quorum
		}
		if f.Severity == severity {
			t.add([]home.Item{t.findingItem(f)}, 0, "")
		}
	}
}

func (t *todo) findingItem(f finding.Finding) home.Item {
	text := clusterview.Describe(t.Request, f)
	item := home.Item{Tone: "wait", Icon: "warning", Text: text.Problem, Note: text.Fix}
	if f.Severity == finding.Error {
		item.Tone = "bad"
	}
	switch {
	case f.Check == finding.CheckApplications:
		item.Action = home.Link{Href: page.PathApplications + "?all=1", Text: t.w.View}
	case f.Node != "", f.Check == finding.CheckCluster:
		item.Action = home.Link{Href: page.PathCluster, Text: t.w.View}
	}
	return item
}

// addIncidents adds one item for each story.
func (t *todo) addIncidents(ctx context.Context) {
	w := activity.TextsIn(t.Words)
	list, open, err := t.Ops.Activity.Stories(ctx, t.Caller(), t.Scope(), t.Now.Add(-pastDay).UnixMilli(), 2*maxItems)
	if err != nil {
		t.Unknown = append(t.Unknown, t.w.NoIncidents)
	}
	var items []home.Item
	for _, story := range list {
		i := story.Sum()
		item := home.Item{
			Tone: "bad", Icon: "warning", Name: outcomeview.StoryNames(t.Request, story), Text: outcomeview.DescribeIncident(t.Request, &i.Incident),
			Namespace: t.NamespaceName(i.Key.Namespace), Time: t.Moment(i.StartMs), Action: home.Link{Href: outcomeview.StoryURL(story), Text: w.Investigate},
		}
		if i.EndMs != 0 {
			item.Tone, item.Icon, item.Note = "good", "good", i18n.Fill(w.Recovered, t.Words.Time.For(time.Duration(i.EndMs-i.StartMs)*time.Millisecond))
			if i.Dismissed {
				item.Tone, item.Icon, item.Note = "", "off", page.WithToken(w.Dismissed, i.User)
			} else if i.Expired {
				item.Tone, item.Icon, item.Note = "", "off", w.Expired
			}
			t.Past = append(t.Past, item)
			continue
		}
		item.Dismiss = activityview.DismissForm(t.Request, story)
		items = append(items, item)
	}
	t.open = list[:len(items)]
	t.addCauses(ctx, items[:min(len(items), maxItems)])
	t.PastHref = page.PathActivity + "?" + t.ScopeQuery("kind", string(ops.RowIncident), "last", "24h").Encode()
	t.add(items, open-len(items), page.PathActivity+"?"+t.ScopeQuery("kind", string(ops.RowIncident), "last", "720h").Encode())
}

// addCauses names the likely cause of each open story, and offers to undo it or says who did. Without one, it names the last
// change. If the history can't be read, Investigate shows the error.
func (t *todo) addCauses(ctx context.Context, items []home.Item) {
	causes := make([][]ops.Version, len(items))
	for n := range items {
		i := &t.open[n][0].Incident
		before := func(v *ops.Version) string {
			return t.Words.Time.For(max(time.Duration(i.StartMs-v.AtMs)*time.Millisecond, time.Second))
		}
		if i.Blame == nil {
			if related, _ := t.Ops.Activity.Related(ctx, t.Caller(), i); len(related) > 0 {
				items[n].Note = i18n.Fill(t.w.LastChange, related[0].Key.DataID, before(&related[0]))
			}
		} else if cause, _ := t.Ops.Outcomes.Cause(ctx, t.Caller(), i); cause != nil {
			items[n].Note = i18n.Fill(t.w.AfterChange, before(cause), cause.Key.DataID)
			causes[n] = []ops.Version{*cause}
		}
	}
	outcomes, _ := t.Ops.Outcomes.Of(ctx, t.Caller(), causes)
	for n := range outcomes {
		x := &outcomes[n]
		items[n].Undo = outcomeview.UndoLink(t.Request, x).Href
		if x.Undo != nil {
			items[n].Note += " · " + t.describeUndo(x.Undo, t.open[n])
		}
	}
}

func (t *todo) describeUndo(undo *ops.Version, story ops.Story) string {
	back, lost := 0, 0
	for _, i := range story {
		lost += i.Lost
		if s := t.services.list[i.Key]; s != nil {
			healthy, _ := t.services.Counts(s)
			back += min(max(healthy-(i.Before-i.Lost), 0), i.Lost)
		}
	}
	return i18n.Fill(t.w.Undone, cmp.Or(undo.User, undo.IP, "Nacre"), t.Count(back), t.Count(lost))
}

func (t *todo) inScope(namespace string) bool { return t.Scope() == "" || t.Scope() == namespace }

// addServices adds the services that have a problem, but no incident.
func (t *todo) addServices() {
	var items []home.Item
	for i := range t.services.troubled {
		s := &t.services.troubled[i]
		state := t.services.State(t.Request, s)
		if !t.inScope(s.Key.Namespace) || t.services.Health[s.Key].Incident || severity(state) == 0 {
			continue
		}
		items = append(items, home.Item{
			Tone: "wait", Icon: "services", Name: s.Key.Name, Text: state.Text, Note: t.services.Note(t.Request, s), Namespace: t.NamespaceName(s.Key.Namespace),
			Action: home.Link{Href: page.ServiceURL(page.PathService, s.Key), Text: t.w.View},
		})
	}
	t.add(items, 0, page.PathServices+"?"+t.ScopeQuery("show", page.ShowUnhealthy).Encode())
}

// addLosses adds the configurations that have lost clients since their last change.
func (t *todo) addLosses() {
	var items []home.Item
	for _, s := range t.losses {
		isTold := slices.ContainsFunc(t.open, func(story ops.Story) bool { return t.Ops.Activity.Uses(t.Caller(), story, s.Key) })
		if !t.inScope(s.Key.Namespace) || t.covered[s.Key] || isTold {
			continue
		}
		items = append(items, home.Item{
			Tone: "wait", Icon: "clients", Name: s.Key.DataID, Text: configview.DescribeLoss(t.Request, s), Namespace: t.NamespaceName(s.Key.Namespace),
			Action: home.Link{Href: page.ConfigURL(s.Key, page.TabClients), Text: t.w.View},
		})
	}
	t.add(items, 0, page.PathConfigs+"?"+t.ScopeQuery().Encode())
}

// canaries returns those that are paused or have lost clients, the others, and how many were not looked at. Rollouts
// that were rolled back are added to the past, unless clients are still failing.
func (t *todo) canaries(ctx context.Context) (urgent, running []home.Item, left int) {
	w := publish.TextsIn(t.Words)
	list, left := t.Ops.Rollouts.Attention(ctx, t.Caller(), t.Scope(), maxItems)
	for i := range list {
		s := &list[i]
		item := home.Item{
			Icon: "canary", Name: s.Key.DataID, Text: i18n.Fill(w.CanaryHeading, s.Name), Namespace: t.NamespaceName(s.Key.Namespace),
			Action: home.Link{Href: page.ConfigURL(s.Key, page.TabContent), Text: t.w.View},
		}
		if g := t.Item(s.Key).Gray(s.Name); g != nil {
			item.Text = i18n.Fill(w.CanaryHeading, rollout.Label(g.Name, g.Rule))
			item.Time, item.Note = t.Moment(g.ModifiedMs), rollout.Describe(t.Words, g.Rule)
		}
		state := guarded.Running
		if r := s.Rollout; r != nil {
			e := r.Last()
			state, item.Time, item.Note = e.State, t.Moment(e.AtMs), rollout.Reason(t.Request, e)
			if len(e.Broken) > 0 { // also after a rollback by a user
				state = guarded.RolledBack
			}
			if item.Text = map[guarded.State]string{guarded.Running: w.Running, guarded.Paused: w.Paused, guarded.RolledBack: w.RolledBack}[state]; item.Text == "" {
				continue // it has just ended
			}
		}
		t.silent = append(t.silent, s.Missing...)
		switch {
		case len(s.Missing) == 0 && s.Gone.Canary.Failed > 0:
			item.Tone, item.Note = "wait", rollout.Tallies(t.Request, w.Gone, s.Gone)
		case s.Unhealthy.Canary.Failed > 0:
			item.Tone, item.Note = "wait", rollout.Tallies(t.Request, w.Unhealthy, s.Unhealthy)
		case state == guarded.Paused:
			item.Tone, item.Icon = "wait", "pause"
		}
		if s.IsFailing() {
			item.Tone, item.Icon = "bad", "warning"
		}
		switch {
		case state == guarded.RolledBack && !s.IsFailing():
			t.Past = append(t.Past, item)
		case item.Tone != "":
			t.covered[s.Key] = true
			urgent = append(urgent, item)
		default:
			running = append(running, item)
		}
	}
	return urgent, running, left
}

// staleClients returns the configurations with clients that have been out of date for a minute.
func (t *todo) staleClients(ctx context.Context) (items []home.Item, left int) {
	found := t.Ops.Clients.Stale(ctx, t.Caller(), t.Scope(), time.Minute)
	if t.silent = append(t.silent, found.Missing...); found.Truncated {
		t.Unknown = append(t.Unknown, t.w.TooManyStale)
	}
	for _, s := range found.Configs[:min(len(found.Configs), maxItems)] {
		items = append(items, home.Item{
			Tone: "wait", Icon: "clients", Name: s.Key.DataID, Text: i18n.Fill(t.w.Stale, t.Count(s.Clients)), Namespace: t.NamespaceName(s.Key.Namespace),
			Time: t.Moment(t.Now.UnixMilli() - s.BehindMs), Action: home.Link{Href: page.ConfigURL(s.Key, page.TabClients), Text: t.w.View},
		})
	}
	return items, len(found.Configs) - len(items)
}

// addNotifications adds the targets whose last attempt failed. Like the server, they belong to no namespace.
func (t *todo) addNotifications() {
	if !t.IsAdmin() {
		return
	}
	targets, err := t.Ops.Notifications.Manage(t.Caller())
	if err != nil {
		return
	}
	var items []home.Item
	for _, target := range targets.Targets() {
		var last *notify.Delivery
		for _, d := range targets.Deliveries(target.Name) {
			if (d.Attempts > 0 || d.Status == notify.Failed) && (last == nil || d.LastMs >= last.LastMs) {
				last = d
			}
		}
		if last != nil && last.Status != notify.Delivered && !target.Disabled {
			items = append(items, home.Item{
				Tone: "wait", Icon: "notify", Name: target.Name, Text: t.w.NotifyFailed, Note: last.Reason, Time: t.Moment(last.LastMs),
				Action: home.Link{Href: page.PathNotify, Text: t.w.View},
			})
		}
	}
	t.add(items, 0, page.PathNotify)
}

// addRequests adds the open requests. Those that the user can approve come first.
func (t *todo) addRequests(ctx context.Context) {
	var own, others []home.Item
	for _, r := range t.Ops.Requests.Blocked(ctx, t.Caller(), t.Scope()) {
		own = append(own, home.Item{
			Tone: "wait", Icon: "check", Name: i18n.Fill(activity.TextsIn(t.Words).Request, strconv.FormatUint(r.ID, 10)), Text: publish.ProgressTextsIn(t.Words).CannotRun,
			Note: configview.RequestTitle(t.Request, r), Namespace: t.NamespaceName(r.Namespace), Time: t.Moment(r.CreatedMs),
			Action: home.Link{Href: page.RequestURL(r.ID), Text: t.w.View},
		})
	}
	for _, r := range t.Ops.Requests.List(t.Caller(), t.Scope(), true) {
		if r.Status != review.Open {
			continue
		}
		item := home.Item{
			Icon: "check", Name: i18n.Fill(activity.TextsIn(t.Words).Request, strconv.FormatUint(r.ID, 10)), Text: t.w.AwaitsApproval,
			Note: configview.RequestTitle(t.Request, r), Namespace: t.NamespaceName(r.Namespace), Time: t.Moment(r.CreatedMs),
			Action: home.Link{Href: page.RequestURL(r.ID), Text: t.w.View},
		}
		stale := t.Ops.Requests.IsStale(r)
		if stale {
			item.Text = t.w.NeedsUpdate
		}
		if stale || r.IsAuthor(t.User.Name) || !t.Ops.Requests.May(t.Caller(), r, review.ActApprove) {
			others = append(others, item)
			continue
		}
		item.Text, item.Action.Text = t.w.NeedsApproval, t.w.Review
		own = append(own, item)
	}
	t.add(append(own, others...), 0, page.PathRequests+"?"+t.ScopeQuery("show", "open").Encode())
}

// addOutages adds the outages of the last day to the past.
func (t *todo) addOutages(ctx context.Context) {
	list, _ := t.Ops.Activity.Outages(ctx, t.Caller(), t.Now.Add(-pastDay).UnixMilli()) // addIncidents reads the same rows, and reports errors
	for _, e := range list[max(len(list)-maxItems, 0):] {
		row := activityview.Outage(t.Request, &e)
		t.Past = append(t.Past, home.Item{
			Tone: "wait", Icon: "cluster", Name: row.Name, Text: row.Text, Time: t.Moment(e.SinceMs),
			Action: home.Link{Href: page.ActivityURL("", "", e.AtMs), Text: activity.TextsIn(t.Words).Investigate},
		})
	}
}
