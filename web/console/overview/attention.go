package overview

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/domain/config"
	guarded "github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/home"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clusterview"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/rollout"
	"github.com/nacre-server/nacre/web/console/page/serviceview"
)

// maxItems limits the items of one kind.
const maxItems = 5

// addAttention adds the problems that neither a card nor a tile explains, most urgent first.
func (v *view) addAttention() {
	losses := v.Ops.Clients.Losses(v.Ctx.UserContext(), v.Caller(), v.Scope())
	// A node that hangs delays every question, so they share one limit.
	ctx, cancel := v.WithTimeout(v.Ctx.UserContext(), page.SearchTimeout)
	defer cancel()
	v.addFindings(finding.Error)
	covered := v.addCanaries(ctx)
	v.addProblems()
	v.addLosses(losses, covered)
	v.addFindings(finding.Warning)
	v.addStaleClients(ctx)
}

// attend adds items of one kind to those that need attention. `all` is the address of their list.
func (v *view) attend(items []home.Item, all string) {
	v.itemCount += len(items)
	v.m.Attention = append(v.m.Attention, v.limited(items, 0, all)...)
}

// limited replaces the items beyond maxItems, and `left` more, with one link to `all`.
func (v *view) limited(items []home.Item, left int, all string) []home.Item {
	left += max(len(items)-maxItems, 0)
	if left == 0 {
		return items
	}
	rest := home.Item{Text: v.more(left, all).Text, Action: components.Tab{Text: activity.TextsIn(v.Words).ViewAll, Href: all}}
	return append(items[:min(len(items), maxItems)], rest)
}

func (v *view) viewLink(href string) components.Tab {
	return components.Tab{Text: v.w.View, Href: href}
}

// note joins the parts of an item's second line. It names the namespace unless the switcher selects it.
func (v *view) note(namespace string, parts ...string) string {
	if v.Scope() != namespace {
		parts = append(parts, v.NamespaceName(namespace))
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), " · ")
}

// findings returns none to users with limited permissions, because they contain the addresses of nodes.
func (v *view) findings() []finding.Finding {
	if !v.Caller().ViewsAll() {
		return nil
	}
	return clusterview.MergeNodes(v.cluster.Causes())
}

func (v *view) addFindings(severity finding.Severity) {
	for _, f := range v.findings() {
		// The advice to remove an unreachable node needs a quorum.
		isUseless := f.ID == finding.Unreachable.ID && v.cluster.Responding < v.cluster.Needed
		if isUseless || f.Severity != severity {
			continue
		}
		text := clusterview.Describe(v.Request, f)
		item := home.Item{Tone: "wait", Text: text.Problem, Note: text.Fix}
		if severity == finding.Error {
			item.Tone = "bad"
		}
		switch runbook := clusterview.Runbook(f); {
		case f.ID == finding.TargetFails.ID && v.IsAdmin():
			item.Action = v.viewLink(page.PathNotify)
		case runbook != "":
			item.Action = clusterview.RunbookLink(v.Request, runbook)
		case f.Check == finding.CheckApplications:
			item.Action = v.viewLink(page.PathApplications + "?all=1")
		case f.Node != "", f.Check == finding.CheckCluster:
			item.Action = v.viewLink(page.PathCluster)
		}
		v.attend([]home.Item{item}, "")
	}
}

// addProblems adds the applications that don't get what they ask for, unless a finding already says that they are refused.
// The refused come first.
func (v *view) addProblems() {
	hasFinding := make(map[ops.ProblemKind]bool)
	for _, f := range v.findings() {
		switch f.ID {
		case finding.LoginRefused.ID, finding.LoginNotRenewed.ID:
			hasFinding[ops.RefusedLogin] = true
		case finding.RegistrationRefused.ID:
			hasFinding[ops.RefusedRegistration] = true
		}
	}
	var refused, others []string
	for name, list := range v.problems {
		switch {
		case !serviceview.NeedsAttention(list), hasFinding[list[0].Kind]:
		case serviceview.IsRefused(list):
			refused = append(refused, name)
		default:
			others = append(others, name)
		}
	}
	slices.Sort(refused)
	slices.Sort(others)
	names := append(refused, others...)
	items := make([]home.Item, len(names))
	for i, name := range names[:min(len(names), maxItems)] { // the rest is only counted
		p := serviceview.Problem(v.Request, v.problems[name][0])
		items[i] = home.Item{
			Tone: p.Tone, Name: cmp.Or(name, v.Words.Clients.NoApp) + ":", Text: p.Text, Note: p.Fix, Time: p.Time, Action: v.viewLink(v.ApplicationURL(name)),
		}
	}
	v.attend(items, page.PathApplications+"?"+v.ScopeQuery().Encode())
}

// addLosses adds the configurations that have lost clients since their last change, unless a canary or a story says so.
func (v *view) addLosses(losses []ops.ConfigClients, covered map[config.Key]bool) {
	var items []home.Item
	for _, s := range losses {
		tells := func(story ops.Story) bool { return v.Ops.Activity.Uses(v.Caller(), story, s.Key) }
		if covered[s.Key] || slices.ContainsFunc(v.stories, tells) {
			continue
		}
		items = append(items, home.Item{
			Tone: "wait", Name: s.Key.DataID, Text: configview.DescribeLoss(v.Request, s), Note: v.note(s.Key.Namespace),
			Action: v.viewLink(page.ConfigURL(s.Key, page.TabClients)),
		})
	}
	v.attend(items, page.PathConfigs+"?"+v.ScopeQuery().Encode())
}

// addCanaries adds those that are paused or have lost clients, and returns their configurations. The others are in progress.
func (v *view) addCanaries(ctx context.Context) map[config.Key]bool {
	list, left := v.Ops.Rollouts.Attention(ctx, v.Caller(), v.Scope(), 2*maxItems)
	covered := make(map[config.Key]bool)
	var urgent, running []home.Item
	for i := range list {
		s := &list[i]
		v.silent = append(v.silent, s.Missing...)
		item, lasts := v.canary(s)
		switch {
		case !lasts:
		case item.Tone != "":
			covered[s.Key] = true
			urgent = append(urgent, item)
		default:
			running = append(running, item)
		}
	}
	all := page.PathConfigs + "?" + v.ScopeQuery().Encode()
	v.attend(urgent, all)
	v.m.InProgress = append(v.m.InProgress, v.limited(running, left, all)...)
	return covered
}

// canary describes a canary or rollout. One that was rolled back lasts as long as its clients fail.
func (v *view) canary(s *ops.CanaryStatus) (_ home.Item, lasts bool) {
	w := publish.TextsIn(v.Words)
	item := home.Item{Name: s.Key.DataID, Text: i18n.Fill(w.CanaryHeading, s.Name), Action: v.viewLink(page.ConfigURL(s.Key, page.TabContent))}
	if g := v.Item(s.Key).Gray(s.Name); g != nil {
		item.Text = i18n.Fill(w.CanaryHeading, rollout.Label(g.Name, g.Rule))
		item.Time, item.Note = v.Moment(g.ModifiedMs), rollout.Describe(v.Words, g.Rule)
	}
	state := guarded.Running
	if r := s.Rollout; r != nil {
		e := r.Last()
		state, item.Time, item.Note = e.State, v.Moment(e.AtMs), rollout.Reason(v.Request, e)
		if delay := rollout.Delay(v.Request, r); delay != "" {
			item.Note = delay
		}
		if len(e.Broken) > 0 { // also after a rollback by a user
			state = guarded.RolledBack
		}
		item.Text = map[guarded.State]string{guarded.Running: w.Running, guarded.Paused: w.Paused, guarded.RolledBack: w.RolledBack}[state]
	}
	switch {
	case len(s.Missing) == 0 && s.Gone.Canary.Failed > 0:
		item.Tone, item.Note = "wait", rollout.Tallies(v.Request, w.Gone, s.Gone)
	case s.Unhealthy.Canary.Failed > 0:
		item.Tone, item.Note = "wait", rollout.Tallies(v.Request, w.Unhealthy, s.Unhealthy)
	case state == guarded.Paused:
		item.Tone = "wait"
	}
	if s.IsFailing() {
		item.Tone = "bad"
	}
	if s.Rollout != nil {
		item.Note = rollout.WithAdvice(v.Request, s.Rollout.Last(), item.Note)
	}
	item.Note = v.note(s.Key.Namespace, item.Note)
	return item, item.Text != "" && (state != guarded.RolledBack || s.IsFailing())
}

// addStaleClients adds the configurations with clients that have been out of date for a minute.
func (v *view) addStaleClients(ctx context.Context) {
	found := v.Ops.Clients.Stale(ctx, v.Caller(), v.Scope(), time.Minute)
	v.silent = append(v.silent, found.Missing...)
	if found.Truncated {
		v.unknown = append(v.unknown, v.w.TooManyStale)
	}
	var items []home.Item
	for _, s := range found.Configs {
		items = append(items, home.Item{
			Tone: "wait", Name: s.Key.DataID, Text: i18n.Fill(v.w.Stale, v.Count(s.Clients)), Note: v.note(s.Key.Namespace),
			Time: v.Moment(v.Now.UnixMilli() - s.BehindMs), Action: v.viewLink(page.ConfigURL(s.Key, page.TabClients)),
		})
	}
	v.attend(items, page.PathClients+"?"+v.ScopeQuery("state", page.StateBehind).Encode())
}
