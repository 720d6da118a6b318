package editor

import (
	"slices"
	"strconv"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// target returns the part of the form where the user chooses whether to publish to all clients or as a canary.
func (v *view) target(wk *form, h *published, p decision) publish.Target {
	t := publish.Target{Canary: p.canary}
	w, it := publish.TextsIn(v.Words), v.Item(wk.key)
	if wk.gray == "" && it.Published() != nil {
		t.Guarded = rollout.GuardedChoice(v.Request, []config.Key{wk.key}, p.guarded)
		manual := slices.ContainsFunc(it.Grays, func(g *ops.Canary) bool { return !v.Ops.Rollouts.IsGuarded(g) })
		if manual && !v.Ops.Requests.Requires(wk.key.Namespace) {
			t.Merge = publish.Option{Value: "1", Text: w.Merge, Selected: p.merge}
		}
	}
	if wk.gray != "" {
		for _, s := range v.Ops.Rollouts.Status(v.Ctx.UserContext(), v.Caller(), wk.key) {
			if newer := strconv.FormatUint(s.Newer, 10); s.Name == wk.gray && s.Newer != 0 {
				t.Includes = publish.Option{Value: newer, Text: i18n.Fill(w.Includes, newer), Selected: v.Revision("includes") == s.Newer}
			}
		}
		if _, t.FixedRule = fixedRule(wk, h); t.FixedRule {
			return t
		}
		t.Fixed = true
	}
	c := rollout.CanaryOf(v.Request, wk.key, wk.gray)
	t.Clients = c.Form(v.Request, &p.target, p.wrongTarget, true)
	t.Clients.ShowURL = pathReview
	isChosen := p.canary || p.guarded // by the user, by the namespace's default, or because the change has failed before
	if len(c.Listeners)+len(c.Missing) == 0 && !isChosen && !v.mayNeedRollout(wk.key) {
		t.Folded, t.Guarded = true, nil
	}
	return t
}

// mayNeedRollout reports whether the ways to publish matter for a file without clients: it has a canary, its namespace requires
// rollouts, or the user may not see its clients.
func (v *view) mayNeedRollout(k config.Key) bool {
	if rollout.Latest(v.Item(k)) != 0 || v.Ops.Namespaces.Access(v.Caller(), k.Namespace).RequireRollout {
		return true
	}
	return !v.seesClients(k)
}

// seesClients reports whether the user may list the clients of k.
func (v *view) seesClients(k config.Key) bool { return v.Caller().May(auth.View, auth.OfConfig(k)) }
