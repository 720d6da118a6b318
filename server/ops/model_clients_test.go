package ops

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// checkSuccess checks what clients hold after any action that reported success. A client that misses a publish must be
// on a canary that the writer was warned of, and no client has only some files of a running rollout.
func (m *model) checkSuccess(before map[config.Key]*config.Item, revision uint64) {
	for k, was := range before {
		now := m.d.Configs.Item(k)
		published := m.Configs.current(k, "").Revision() > revision
		if was == nil || !published || m.user == "" {
			continue
		}
		if was.Formal != nil && bytes.Equal(was.Formal.Content, now.Formal.Content) { // no client misses anything
			continue
		}
		for _, g := range now.Grays {
			named := slices.ContainsFunc(m.warned, func(text string) bool {
				return strings.HasPrefix(text, k.DataID) && (strings.Contains(text, "canary "+g.Name) || strings.Contains(text, "rollout"))
			})
			if was.Gray(g.Name) != nil && !named {
				m.rt.Fatalf("the clients of %s don't get the published %s, and the writer got only %q", g.Name, k, m.warned)
			}
		}
	}
	for _, r := range m.d.Rollouts.Select(func(r *rollout.Record) bool { return r.Key.Namespace == m.ns && r.Plan != nil }) {
		for _, f := range r.Files() {
			g := m.d.Configs.Item(f.Key).Gray(r.Name)
			if !r.IsActive() && g != nil && g.Revision == f.Revision {
				m.rt.Fatalf("a rollout is %s, but clients still get its %s", r.Last().State, f.Key)
			}
			if r.Last().State == rollout.Running && (g == nil || g.Rule != canary.PercentRule(r.Last().Percent)) {
				m.rt.Fatalf("a rollout runs at %d%%, but %s has %+v", r.Last().Percent, f.Key, g)
			}
		}
	}
}

// checkHeld checks that each client holds what successful changes have promised it.
func (m *model) checkHeld(changes ...Change) {
	served := m.serve(m.keys)
	for _, ch := range changes {
		it := m.d.Configs.Item(ch.Key)
		if ch.StopsCanary() && it.Gray(ch.gray()) != nil {
			m.rt.Fatalf("%s of %s is still running", ch.gray(), ch.Key)
		}
		want, _ := passwordsOf(cmp.Or(string(ch.From.clear()), string(ch.Content)))
		for i, client := range modelClients {
			gets := ""
			if it != nil && it.Match(client) != nil {
				gets = it.Match(client).Name
			}
			reached := gets == ch.gray() || ch.stopCanaries
			if got, _ := passwordsOf(served[view{ch.Key, i}]); reached && got != want {
				m.rt.Fatalf("client %d of %s holds %q, not %q", i, ch.Key, got, want)
			}
		}
	}
}

// hasFix reports whether k still has the hot fix that it had before.
func (m *model) hasFix(k config.Key, before *config.Item) bool {
	return bytes.Contains(m.Configs.formal(k).Content, fixPattern.Find(before.Formal.Content))
}

// promoteApprovedCanary starts, widens and promotes a canary with one approval. That sequence is too long to be drawn reliably.
func (m *model) promoteApprovedCanary() {
	k := m.keys[0]
	ch := put(k, m.sent(k, "version: 0\npassword: pw-top-0\n"))
	m.user = "ann"
	m.need(m.open(false, asCanary(ch, "beta", "10.0.0.1")))
	x := m.tickets[0]
	m.user = "bob"
	m.need(m.act(x, review.ActApprove, 0))
	x.reviewer = m.user
	m.need(m.act(x, ActPublish, 0))
	m.check()
	wider := asCanary(put(k, ""), "beta", "10.0.0.1,10.0.0.2")
	wider.From, wider.Replaces = m.Configs.current(k, "beta"), "beta"
	_, err := m.Configs.Write(m.t.Context(), m.caller(), wider)
	m.need(err)
	m.check()
	_, err = m.Configs.Promote(m.t.Context(), m.caller(), CanaryPromotion{Key: k, Gray: "beta"})
	m.need(err)
	m.check()
	m.checkHeld(ch)
}
