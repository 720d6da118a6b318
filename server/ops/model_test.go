package ops

import (
	"archive/zip"
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// modelUsers are the users of the model, with their permissions.
var modelUsers = map[string]string{"ann": "rw", "bob": "rw", "vic": "vw", "eve": "rwe"}

// TestModelOfAProtectedNamespace plays random actions of several users. After each, the oracle checks what clients get.
func TestModelOfAProtectedNamespace(t *testing.T) {
	t.Parallel()
	race.SkipSequential(t)
	r, runs, worked := newRig(t), 0, make(map[string]int)
	for name := range modelUsers {
		r.must(r.d.Users.Accounts.AddUser(t.Context(), auth.Actor{User: "admin"}, name, "correct horse battery staple", name))
	}
	var names []string
	for _, a := range modelActions {
		names = append(names, slices.Repeat([]string{a.name}, a.weight)...)
	}
	rapid.Check(t, func(rt *rapid.T) {
		runs++
		m := newModel(r, rt, fmt.Sprint("prod", runs))
		for step := range 40 {
			name := pick(m, "action", names)
			m.user, m.warned = pick(m, "user", slices.Sorted(maps.Keys(modelUsers))), nil
			m.reason = ""
			if m.maySkip(m.user) && step%4 != 0 {
				m.reason = "outage"
			}
			before, revision := m.items, m.Configs.Revision()
			err := modelActions[slices.IndexFunc(modelActions, func(a modelAction) bool { return a.name == name })].do(m)
			if rt.Logf("%s by %s: %v", name, m.user, err); err != nil && fault.KindOf(err) == fault.Internal {
				rt.Fatal(err)
			}
			if m.check(); err == nil {
				m.checkSuccess(before, revision)
				if worked[name]++; m.reason == "" {
					worked[name+" with an approval"]++
				}
			}
		}
		if runs == 1 {
			newModel(r, rt, "scripted").promoteApprovedCanary()
			worked["widen with an approval"]++
			worked["promote with an approval"]++
		}
	})
	t.Log(worked)
	if os.Getenv("RAPID_SEED") != "1" {
		return // other seeds can miss a rare action by chance
	}
	for _, name := range append(slices.Compact(names), "canary with an approval", "widen with an approval", "promote with an approval", "step with an approval") {
		if worked[name] == 0 && runs >= 100 && !t.Failed() {
			t.Errorf("%s never succeeded", name)
		}
	}
}

// model is one run in a namespace of its own.
type model struct {
	*rig
	oracle
	ns     string
	keys   []config.Key
	serial int
	// texts are the contents that users have sent or seen, to send them again.
	texts []string
	// outdated has the IDs of the canaries that lack a hot fix.
	outdated map[int64]bool
}

// pick draws evenly. The generators of rapid prefer small values, which would starve most actions.
func pick[T any](m *model, label string, of []T) T {
	n := 0
	for _, bit := range rapid.SliceOfN(rapid.Bool(), 8, 8).Draw(m.rt, label) {
		if n *= 2; bit {
			n++
		}
	}
	return of[n%len(of)]
}

func (m *model) oneIn(n int, label string) bool {
	return pick(m, label, append(make([]bool, n-1), true))
}

func newModel(r *rig, rt *rapid.T, ns string) *model {
	m := &model{rig: r, ns: ns, keys: []config.Key{keyIn(ns, "a.yaml"), keyIn(ns, "b.yaml")}, outdated: make(map[int64]bool)}
	m.oracle = oracle{r: r, rt: rt, revoked: make(map[string]bool), unapproved: make(map[string]bool), typed: make(map[[3]string]bool)}
	m.need(r.d.Namespaces.Create(r.t.Context(), journal.Actor{}, ns, ns, ""))
	for name := range modelUsers {
		m.permit(name, false)
	}
	for _, k := range m.keys {
		m.serial++
		text := fmt.Sprintf("version: %[1]d\npassword: pw-top-%[1]d\nsources:\n- name: orders\n  password: pw-orders-%[1]d\n- name: billing\n  password: pw-billing-%[1]d\n", m.serial)
		_, err := r.Configs.Write(r.t.Context(), r.as("admin"), put(k, m.sent(k, text)))
		m.need(err)
	}
	m.need(r.Requests.SetPolicy(r.t.Context(), r.as("admin"), ns, true))
	m.served = m.serve(m.keys)
	return m
}

func (m *model) check() { m.judge(m.serve(m.keys)) }

func (m *model) permit(user string, revoke bool) {
	_, err := m.d.Users.Accounts.Permit(m.t.Context(), auth.Actor{User: "admin"}, revoke, auth.Permission{Role: user, Resource: m.ns + ":*:*", Action: modelUsers[user]})
	m.need(err)
	m.revoked[user] = revoke
}

func (m *model) caller() Caller {
	return m.CallerOf(m.d.Users.User(m.user), Origin{Request: &m.warned, Reason: m.reason})
}

func (m *model) key() config.Key { return pick(m, "key", m.keys) }

var errNothing = fault.New(fault.NotFound, "nothing to act on")

// text returns an earlier text, or an edit of the current content with its secrets hidden.
func (m *model) text(k config.Key) string {
	it := m.Configs.Find(m.as("admin"), k).Published()
	if it == nil || len(m.texts) > 0 && m.oneIn(5, "again") {
		return m.sent(k, pick(m, "text", append([]string{"version: 0\npassword: pw-top-0\n"}, m.texts...)))
	}
	m.serial++
	lines := strings.SplitAfter(it.Content.String(), "\n")
	lines[0] = fmt.Sprintf("version: %d\n", m.serial)
	switch edit := pick(m, "edit", []string{"", "", "top", "entry", "reorder", "drop"}); {
	case edit == "top":
		lines[1] = fmt.Sprintf("password: pw-top-%d\n", m.serial)
	case len(lines) < 7:
	case edit == "entry":
		lines[4] = fmt.Sprintf("  password: pw-%s-%d\n", strings.Fields(lines[3])[2], m.serial)
	case edit == "reorder":
		lines[3], lines[4], lines[5], lines[6] = lines[5], lines[6], lines[3], lines[4]
	case edit == "drop":
		lines = slices.Delete(lines, 3, 5)
	}
	m.texts = append(m.texts, strings.Join(lines, ""))
	return m.sent(k, m.texts[len(m.texts)-1])
}

// ticket returns a request, mostly one for which `likely` is true.
func (m *model) ticket(likely func(*ticket) bool) *ticket {
	list := slices.DeleteFunc(slices.Clone(m.tickets), func(x *ticket) bool { return !likely(x) })
	if len(list) == 0 || m.oneIn(6, "any request") {
		list = m.tickets
	}
	if len(list) == 0 {
		return &ticket{}
	}
	return pick(m, "request", list[max(len(list)-3, 0):])
}

func (m *model) act(x *ticket, action string, publishMs int64) error {
	_, err := m.Requests.Act(m.t.Context(), m.caller(), x.id, review.Action{Name: action, PublishMs: publishMs})
	return err
}

func (m *model) open(direct bool, changes ...Change) error {
	n := NewRequest{Namespace: m.ns, Direct: direct, Changes: changes}
	if direct {
		n.PublishMs = m.now.Now().Add(110 * time.Minute).UnixMilli()
	}
	r, err := m.Requests.Open(m.t.Context(), m.caller(), n)
	if err != nil || r.Existing != "" {
		return err
	}
	shown, err := m.Requests.Proposals(m.t.Context(), m.as("admin"), r.ID, 0, true)
	m.need(err)
	x := &ticket{id: r.ID, author: m.user, direct: direct, dueMs: n.PublishMs, texts: make(map[config.Key]string), bases: make(map[config.Key]string)}
	x.staged = len(changes) == 1 || changes[0].Rollout != nil
	for i, p := range shown {
		k := changes[i].Key
		x.texts[k], x.bases[k] = withoutFix(p.New), m.served[view{k, ordinary}]
	}
	m.tickets = append(m.tickets, x)
	return nil
}

// submit makes a change at once or asks for an approval.
func (m *model) submit(ch Change) error {
	if m.oneIn(2, "ask") {
		return m.open(false, ch)
	}
	_, err := m.Configs.Write(m.t.Context(), m.caller(), ch)
	if err == nil {
		m.checkHeld(ch)
	}
	return err
}

func (m *model) someChange() int64 {
	list, err := m.Configs.Versions(m.t.Context(), m.as("admin"), m.key(), 0, 3)
	m.need(err)
	return pick(m, "change", list).NID
}

// reverse makes the changes of a preview or asks for an approval. A merge may give a version the passwords of another
// one, but only in the same slot.
func (m *model) reverse(r *Reversal, err error) error {
	if err != nil || r.Changes() == nil {
		return cmp.Or(err, error(errNothing))
	}
	for _, ch := range r.Changes() {
		if version, _ := passwordsOf(string(ch.From.clear())); ch.From.Revision() == 0 {
			for x := range maps.Clone(m.typed) {
				m.typed[[3]string{version, x[1], x[2]}] = true
			}
		}
	}
	if m.oneIn(2, "ask") {
		return m.open(false, r.Changes()...)
	}
	_, err = m.Configs.Rollback(m.t.Context(), m.caller(), r)
	if err == nil {
		m.checkHeld(r.Changes()...)
	}
	return err
}

func (m *model) target() *config.GrayTarget {
	return pick(m, "clients", []*config.GrayTarget{
		{Name: "beta", Rule: canary.BetaRule("10.0.0.1")}, {Name: "beta", Rule: canary.BetaRule("10.0.0.1,10.0.0.2")}, {Name: "tag_x", Rule: canary.TagRule("x")},
	})
}

// withCanary returns an action on a running canary.
func withCanary(do func(*model, *Canary) error) func(*model) error {
	return func(m *model) error {
		var all []*Canary
		for _, k := range m.keys {
			if it := m.Configs.Find(m.as("admin"), k); it != nil {
				all = append(all, it.Grays...)
			}
		}
		if len(all) == 0 {
			return errNothing
		}
		return do(m, pick(m, "canary", all))
	}
}

// withRollout returns an action on a running or paused rollout.
func withRollout(do func(*model, *rollout.Record) error) func(*model) error {
	return withCanary(func(m *model, g *Canary) error {
		if r := m.Rollouts.active(g.Key, g.Name); r != nil {
			return do(m, r)
		}
		return errNothing
	})
}

// hotFix publishes a change of k that its canaries lack.
func (m *model) hotFix(k config.Key) error {
	it := m.d.Configs.Item(k)
	if m.serial++; it.Formal == nil {
		return errNothing
	}
	text := strings.Replace(withoutFix(it.Formal.Content), "sources:", fmt.Sprint("sources: # fix ", m.serial), 1)
	out, err := m.Configs.Write(m.t.Context(), m.as("admin").Because("hot fix"), put(k, text))
	m.need(err)
	for _, d := range out.Disturbs {
		m.warned.Warn(d.String())
		if d.Effect == Merged && !strings.Contains(string(m.d.Configs.Item(k).Gray(d.Canary).Content), fixPattern.FindString(text)) {
			m.rt.Fatalf("the clients of the rollout lack the hot fix: %s", d)
		}
	}
	for _, g := range it.Grays {
		m.outdated[g.ID] = true
	}
	return nil
}

// keepingFixes runs an action that may promote the canary `name`, and fails if that drops a hot fix.
func (m *model) keepingFixes(k config.Key, name string, force bool, do func() error) error {
	before := m.d.Configs.Item(k)
	err := do()
	if m.Configs.formal(k) != before.Formal && m.outdated[before.Gray(name).ID] && !force && !m.hasFix(k, before) {
		m.rt.Fatalf("promoting %s of %s dropped a hot fix", name, k)
	}
	return err
}

type modelAction struct {
	name   string
	weight int
	do     func(*model) error
}

var modelActions = []modelAction{
	{"request", 7, func(m *model) error {
		k := m.key()
		changes := []Change{put(k, m.text(k))}
		switch pick(m, "kind", []string{"", "", "canary", "canary", "rollout", "rollout", "both", "both", "both rolled out", "delete"}) {
		case "both rolled out":
			other := m.keys[1-slices.Index(m.keys, k)]
			changes = append(changes, put(other, m.text(other)))
			guardedRollout(&changes[0])
			guardedRollout(&changes[1])
		case "canary":
			changes[0].Gray = m.target()
		case "rollout":
			guardedRollout(&changes[0])
		case "both":
			other := m.keys[1-slices.Index(m.keys, k)]
			changes = append(changes, put(other, m.text(other)))
		case "delete":
			changes[0] = Removal(k, "", config.Note{})
		}
		return m.open(false, changes...)
	}},
	{"approve", 9, func(m *model) error {
		x := m.ticket(func(x *ticket) bool { return x.reviewer == "" && !x.direct && !x.ended })
		err := m.act(x, review.ActApprove, 0)
		if err == nil && x.reviewer == "" { // a second approval changes nothing
			x.reviewer = m.user
		}
		return err
	}},
	{"publish a request", 5, func(m *model) error { return m.act(m.ticket((*ticket).ready), ActPublish, 0) }},
	{"withdraw", 1, func(m *model) error {
		x := m.ticket((*ticket).ready)
		err := m.act(x, review.ActWithdraw, 0)
		x.ended = x.ended || err == nil
		return err
	}},
	{"schedule", 2, func(m *model) error {
		x, at := m.ticket((*ticket).ready), m.now.Now().Add(50*time.Minute).UnixMilli()
		err := m.act(x, review.ActSchedule, at)
		if err == nil && m.maySkip(m.user) {
			x.dueMs = at
		}
		return err
	}},
	{"schedule without approval", 3, func(m *model) error {
		k := m.key()
		return m.open(true, put(k, m.text(k)))
	}},
	{"wait", 2, func(m *model) error {
		m.now.Add(time.Hour)
		m.user = ""
		for _, x := range m.tickets {
			m.need(m.Requests.tend(m.t.Context(), x.id, true))
			m.check()
			x.ended = x.ended || !x.used && (m.revoked[x.author] || m.revoked[x.reviewer])
		}
		return nil
	}},
	{"publish", 2, func(m *model) error {
		k := m.key()
		ch := put(k, m.text(k))
		_, err := m.Configs.Write(m.t.Context(), m.caller(), ch)
		if err == nil {
			m.checkHeld(ch)
		}
		return err
	}},
	{"canary", 6, func(m *model) error {
		k, x := m.key(), m.ticket(func(x *ticket) bool { return x.reviewer != "" })
		ch := put(k, m.sent(k, cmp.Or(x.texts[k], m.text(k))))
		ch.Gray = m.target()
		_, err := m.Configs.Write(m.t.Context(), m.caller(), ch)
		return err
	}},
	{"widen", 3, withCanary(func(m *model, g *Canary) error {
		ch := put(g.Key, "")
		ch.From, ch.Gray, ch.Replaces = g.Content, m.target(), g.Name
		_, err := m.Configs.Write(m.t.Context(), m.caller(), ch)
		if err == nil {
			m.outdated[m.d.Configs.Item(g.Key).Gray(ch.gray()).ID] = m.outdated[g.ID]
		}
		return err
	})},
	{"hot fix", 2, withCanary(func(m *model, g *Canary) error { return m.hotFix(g.Key) })},
	{"merge", 6, withRollout(func(m *model, r *rollout.Record) error {
		if err := m.hotFix(r.Key); err != nil {
			return err
		}
		before := m.d.Configs.Item(r.Key)
		if _, err := m.Rollouts.Act(m.t.Context(), m.caller(), r.ID, Steering{Action: ActUpdate}); err != nil {
			return err
		}
		g := m.d.Configs.Item(r.Key).Gray(r.Name)
		if !bytes.Contains(g.Content, fixPattern.Find(before.Formal.Content)) {
			m.rt.Fatalf("the merge lacks the hot fix:\n%s", g.Content)
		}
		delete(m.outdated, g.ID)
		return nil
	})},
	{"stop", 3, withCanary(func(m *model, g *Canary) error {
		_, err := m.Configs.Write(m.t.Context(), m.caller(), Removal(g.Key, g.Name, config.Note{}))
		return err
	})},
	{"promote", 3, withCanary(func(m *model, g *Canary) error {
		force := m.oneIn(2, "force")
		return m.keepingFixes(g.Key, g.Name, force, func() error {
			_, err := m.Configs.Promote(m.t.Context(), m.caller(), CanaryPromotion{Key: g.Key, Gray: g.Name, Force: force})
			return err
		})
	})},
	{"rollout", 4, func(m *model) error {
		k, x := m.key(), m.ticket(func(x *ticket) bool { return x.reviewer != "" })
		ch := put(k, m.sent(k, cmp.Or(x.texts[k], m.text(k))))
		guardedRollout(&ch)
		_, err := m.Configs.Write(m.t.Context(), m.caller(), ch)
		return err
	}},
	{"step", 5, withRollout(func(m *model, r *rollout.Record) error {
		m.user = ""
		return m.keepingFixes(r.Key, r.Name, false, func() error { return m.passStep(r) })
	})},
	{"fail", 2, withRollout(func(m *model, r *rollout.Record) error {
		m.user = ""
		return m.failStep(r, pick(m, "failed", []int{1, 10}))
	})},
	{"steer", 4, withRollout(func(m *model, r *rollout.Record) error {
		action, force := pick(m, "steer", []string{ActPause, ActResume, ActResume, ActPromote, ActStop}), m.oneIn(2, "force")
		return m.keepingFixes(r.Key, r.Name, force, func() error {
			_, err := m.Rollouts.Act(m.t.Context(), m.caller(), r.ID, Steering{Action: action, Force: force})
			return err
		})
	})},
	{"rollback", 2, func(m *model) error {
		k := m.key()
		list, err := m.Configs.Versions(m.t.Context(), m.as("admin"), k, 0, 5)
		m.need(err)
		v := pick(m, "version", list)
		r, err := m.Configs.PlanRollback(m.t.Context(), m.caller(), Target{Kind: Republish, Key: k, Gray: v.GrayName, Revision: v.Revision})
		if err != nil {
			return err
		}
		return m.submit(r.Changes()[0])
	}},
	{"undo", 2, func(m *model) error {
		return m.reverse(m.Configs.PlanRollback(m.t.Context(), m.caller(), Target{Kind: OneChange, NID: m.someChange()}))
	}},
	{"undo the last change", 2, func(m *model) error {
		return m.reverse(m.Configs.PlanRollback(m.t.Context(), m.caller(), Target{Kind: LastChange, Key: m.key()}))
	}},
	{"roll back the namespace", 1, func(m *model) error {
		return m.reverse(m.Configs.PlanRollback(m.t.Context(), m.caller(), Target{Kind: BeforeChange, NID: m.someChange(), Whole: true}))
	}},
	{"clone", 1, func(m *model) error {
		from := m.Configs.formal(m.keys[0])
		if from == nil {
			return errNothing
		}
		return succeeded(m.Configs.Clone(m.t.Context(), m.caller(), m.ns, []importexport.Pick{{ID: from.ID, Name: nameOf(m.keys[1])}}, config.Overwrite))
	}},
	{"import", 1, func(m *model) error {
		var b bytes.Buffer
		z := zip.NewWriter(&b)
		for _, k := range m.keys {
			w, err := z.CreateHeader(&zip.FileHeader{Name: k.Group + "/" + k.DataID})
			m.need(err)
			fmt.Fprint(w, m.text(k))
		}
		m.need(z.Close())
		return succeeded(m.Configs.Import(m.t.Context(), m.caller(), Upload{Namespace: m.ns, File: bytes.NewReader(b.Bytes()), Size: int64(b.Len())}, config.Overwrite, false))
	}},
	{"revoke", 2, func(m *model) error {
		for _, user := range slices.Sorted(maps.Keys(modelUsers)) { // one at a time, or little else would succeed
			if m.revoked[user] {
				m.permit(user, false)
			}
		}
		m.permit(m.user, true)
		return nil
	}},
	{"restart", 1, func(m *model) error {
		m.restart()
		return nil
	}},
}

func succeeded(r importexport.Report, err error) error {
	if err == nil && r.Succeeded == 0 {
		return errNothing
	}
	return err
}
