package configdetail

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/confirm"
	"github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/rollout"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// widening is the form that changes the clients of a running canary.
type widening struct {
	gray     string
	revision uint64 // revision of the canary when the user opened the form
	target   rollout.Target
	problem  string
}

// variants returns the contents of the canaries. `open` is the form that changes the clients of one of them, or nil to
// take its name from the query parameter "widen".
func (v *view) variants(it *ops.Item, open *widening) (list []views.Variant) {
	w := publish.TextsIn(v.Words)
	if g := it.Gray(v.Ctx.Query("widen")); open == nil && g != nil {
		open = &widening{gray: g.Name, target: rollout.Of(g), revision: g.Revision}
	}
	for _, g := range it.Grays {
		m := views.Variant{ID: variantID(g), Heading: i18n.Fill(w.CanaryDiff, rollout.Label(g.Name, g.Rule))}
		all, own, formal, typ := textview.Side{Name: w.Nothing}, textview.Side{Name: i18n.Fill(w.CanaryContent, rollout.Label(g.Name, g.Rule))}, ops.Content{}, config.TypeText
		if v.Ops.Rollouts.IsGuarded(g) {
			m.Heading = publish.EvidenceTextsIn(v.Words).Changes
			own.Name = publish.EvidenceTextsIn(v.Words).Content
		}
		if e := it.Formal; e != nil {
			all.Name, formal, typ = i18n.Fill(w.CanaryFormal, strconv.FormatUint(e.Revision, 10)), e.Content, e.Type
		}
		textview.Fill(v.Request, &all, &own, formal, g.Content)
		m.Note = strings.TrimLeft(v.notCompared(formal, g.Content), " ·")
		m.Diff, _ = textview.DifferenceOf(v.Request, all, own, textview.Options{
			Files: textview.Files{Address: page.ConfigURL(g.Key, page.TabContent), Name: g.Key.DataID, Number: int(g.ID)},
		})
		m.Keys = textview.KeyDifference(v.Request, textview.TypeOf(typ, g.Key, own.Content), all.Content, own.Content)
		if open != nil && open.gray == g.Name && v.canWrite() && rollout.IsEditable(g.Rule) {
			m.Widen = v.widenForm(open)
		}
		list = append(list, m)
	}
	return list
}

func variantID(g *ops.Canary) string { return "canary-" + strconv.FormatInt(g.ID, 10) }

// widenForm returns the form that changes the clients of a canary.
func (v *view) widenForm(open *widening) *views.Widen {
	c := rollout.CanaryOf(v.Request, v.key, open.gray)
	m := &views.Widen{
		Action: pathWiden, Hidden: append(page.KeyFields(v.key), [2]string{"gray", open.gray}, [2]string{"revision", strconv.FormatUint(open.revision, 10)}),
		Clients: c.Form(v.Request, &open.target, open.problem, false), Cancel: page.ConfigURL(v.key, page.TabContent),
	}
	m.Clients.ShowURL = pathWiden
	return m
}

// matchingClients responds with the clients that match the choice in the form.
func (v *view) matchingClients() error {
	c := rollout.CanaryOf(v.Request, v.key, v.Ctx.Query("gray"))
	t := rollout.Read(v.Request)
	return v.Render(publish.MatchingClients(c.Matches(v.Request, &t)))
}

// widen changes the clients of a canary, but not its content.
func (v *view) widen() error {
	w := publish.TextsIn(v.Words)
	open := widening{gray: v.Value("gray"), revision: v.Revision("revision"), target: rollout.Read(v.Request)}
	it := v.Item(v.key)
	g := it.Gray(open.gray)
	if g == nil {
		return v.refuse(w.CanaryNotFound)
	}
	rule, problem := open.target.Rule(v.Words)
	if problem == "" && rule.Type != g.Rule.Type {
		if other := rollout.Replaced(it, rule.Type); other != nil {
			problem = i18n.Fill(w.WidenExists, rollout.Describe(v.Words, other.Rule))
		}
	}
	open.problem = problem
	if v.Ctx.FormValue("do") == "clients" {
		return v.showContent(fiber.StatusOK, v.key, "", &open)
	}
	if problem != "" {
		return v.showContent(fiber.StatusBadRequest, v.key, "", &open)
	}
	before := rollout.Of(g)
	name, revision, err := v.retarget(g, it, rule, open.revision)
	switch {
	case fault.CodeOf(err) == config.CodeCAS:
		open.problem, open.revision = w.CanarySince, g.Revision
		return v.showContent(fiber.StatusConflict, v.key, "", &open)
	case err != nil && page.StatusOf(err) != fiber.StatusInternalServerError:
		open.problem = v.ErrorText(err)
		return v.showContent(page.StatusOf(err), v.key, "", &open)
	case err != nil:
		return err
	}
	if revision == 0 { // nothing has changed
		return v.Done(page.ConfigURL(v.key, page.TabContent), i18n.Fill(w.Widened, v.key.DataID), "")
	}
	undo := slices.Concat(page.KeyFields(v.key), before.Fields(), [][2]string{{"gray", name}, {"revision", strconv.FormatUint(revision, 10)}})
	return v.Done(page.ConfigURL(v.key, page.TabContent), i18n.Fill(w.Widened, v.key.DataID), pathWiden, page.Fields(undo)...)
}

// retarget changes the rule of canary g and returns the name of the canary that has the new rule. If the rule type
// changes, it publishes a new canary before removing g. This way, clients that match both rules never fall back to
// the non-canary content. It returns a Conflict fault (CodeCAS) if g is not at the given revision.
func (v *view) retarget(g *ops.Canary, it *ops.Item, rule canary.Rule, revision uint64) (name string, now uint64, err error) {
	if g.Revision != revision {
		return "", 0, fault.New(fault.Conflict, "canary %s has changed", g.Name).WithCode(config.CodeCAS)
	}
	d := config.PublishRequest{
		Key: v.key, Attributes: g.Attributes, Gray: &config.GrayTarget{Name: rollout.NameFor(it, g.Name, rule), Rule: rule},
	}
	if d.Gray.Name == g.Name {
		d.IfRevision = revision
	}
	out, err := v.Ops.Configs.Write(v.Ctx.UserContext(), v.Caller(), ops.Change{PublishRequest: d, From: g.Content, Replaces: g.Name})
	return d.Gray.Name, out.Revision, err
}

// promote publishes the content of a canary to all clients.
func (v *view) promote() error {
	k, gray, back := v.canaryForm()
	if back != nil {
		return back()
	}
	w := publish.TextsIn(v.Words)
	revision, err := v.PositiveCondition("revision")
	if err != nil {
		return err
	}
	done := v.wordFor(gray, w.Promoted, publish.EvidenceTextsIn(v.Words).Finished)
	out, err := v.Ops.Configs.Promote(v.Ctx.UserContext(), v.Caller(), ops.CanaryPromotion{Key: k, Gray: gray, IfRevision: revision})
	switch {
	case fault.CodeOf(err) == config.CodeCAS:
		return v.refuse(w.CanaryStale)
	case fault.CodeOf(err) == ops.CodeOutdatedCanary:
		return v.showContent(fiber.StatusConflict, k, i18n.Fill(w.Newer, strconv.FormatUint(newestFormal(v.Item(k)), 10)), nil)
	case fault.KindOf(err) == fault.NotFound:
		return v.refuse(w.CanaryNotFound)
	case err != nil:
		return err
	}
	return v.Done(review.ResultURL(v.Request, k, out.Revision), i18n.Fill(done, k.DataID), "")
}

// stopCanary stops the canary that the page has shown, or rolls back its rollout at whichever step that is by now.
func (v *view) stopCanary() error {
	k, gray, back := v.canaryForm()
	if back != nil {
		return back()
	}
	w := publish.TextsIn(v.Words)
	wentBack := publish.EvidenceTextsIn(v.Words).WentBack
	if id := v.Value("rollout"); id != "" {
		return v.rollBack(id, i18n.Fill(wentBack, k.DataID))
	}
	revision, err := v.PositiveCondition("revision")
	g := v.Item(k).Gray(gray)
	switch {
	case err != nil:
		return err
	case g == nil:
		return v.refuse(w.CanaryNotFound)
	case g.Revision > revision:
		return v.refuse(w.NotSteered)
	}
	removal := ops.Removal(k, gray, config.Note{})
	removal.IfRevision = g.Revision
	done := v.wordFor(gray, w.Stopped, wentBack)
	out, err := v.Ops.Configs.Write(v.Ctx.UserContext(), v.Caller(), removal)
	if err == nil && !out.Existed {
		return v.refuse(w.CanaryNotFound)
	}
	return v.finishSteering(err, i18n.Fill(done, k.DataID))
}

func (v *view) rollBack(id, done string) error {
	_, err := v.Ops.Rollouts.Act(v.Ctx.UserContext(), v.Caller(), id, ops.Steering{Action: ops.ActStop})
	if err == nil && v.Item(v.key).Gray(v.Value("gray")) != nil {
		return v.refuse(publish.TextsIn(v.Words).NotSteered) // it had ended before, and the page will show another one
	}
	return v.finishSteering(err, done)
}

// refuse returns to the configuration's page, which shows the current state and why nothing was done.
func (v *view) refuse(problem string) error {
	return v.DoneWith(page.ConfigURL(v.key, page.TabContent), page.Flash{Text: problem, Bad: true})
}

// finishSteering responds to an action on a canary or rollout.
func (v *view) finishSteering(err error, done string) error {
	w := publish.TextsIn(v.Words)
	switch {
	case err == nil:
		return v.Done(page.ConfigURL(v.key, page.TabContent), done, "")
	case fault.CodeOf(err) == config.CodeCAS:
		return v.refuse(w.NotSteered)
	case fault.CodeOf(err) == ops.CodeCanaryConflict:
		return v.refuse(i18n.Fill(w.Conflict, strconv.FormatUint(newestFormal(v.Item(v.key)), 10)))
	case page.StatusOf(err) == fiber.StatusInternalServerError:
		return err
	}
	return v.refuse(v.ErrorText(err))
}

// wordFor returns the text for a manual canary, or the one for a rollout.
func (v *view) wordFor(gray, manual, guarded string) string {
	if g := v.Item(v.key).Gray(gray); g != nil && v.Ops.Rollouts.IsGuarded(g) {
		return guarded
	}
	return manual
}

// steer pauses or resumes a rollout, or merges the published version into a canary.
func (v *view) steer() error {
	w := publish.TextsIn(v.Words)
	switch do := v.Value("do"); do {
	case ops.ActUpdate:
		return v.updateCanary()
	case ops.ActPause, ops.ActResume:
		events, err := v.PositiveCondition("events")
		if err != nil {
			return err
		}
		_, err = v.Ops.Rollouts.Act(v.Ctx.UserContext(), v.Caller(), v.Value("rollout"), ops.Steering{Action: do, IfEvents: int(events)})
		return v.finishSteering(err, map[string]string{ops.ActPause: w.Paused, ops.ActResume: w.Running}[do])
	default:
		return fault.New(fault.Invalid, "unknown action %.40q", do)
	}
}

// updateCanary merges the published version into a canary, if both are as the page has shown them.
func (v *view) updateCanary() error {
	ctx, w, gray := v.Ctx.UserContext(), publish.TextsIn(v.Words), v.Value("gray")
	revision, err := v.PositiveCondition("revision")
	if err != nil {
		return err
	}
	it := v.Item(v.key)
	if g := it.Gray(gray); g != nil && newestOf(it, g) != revision {
		return v.refuse(w.NotSteered)
	}
	_, err = v.Ops.Rollouts.Update(ctx, v.Caller(), v.key, gray, "")
	if fault.CodeOf(err) == ops.CodeApproval {
		var merged ops.Change
		if merged, err = v.Ops.Rollouts.Merged(ctx, v.Caller(), v.key, gray); err == nil {
			return confirm.AskApproval(v.Request, "", merged)
		}
	}
	return v.finishSteering(err, w.Updated)
}

// newestOf returns the revision of the latest change of a canary or its configuration.
func newestOf(it *ops.Item, g *ops.Canary) uint64 { return max(g.Revision, newestFormal(it)) }

func newestFormal(it *ops.Item) uint64 { return cmp.Or(it.Published(), &ops.Config{}).Revision }

// canaryForm returns the configuration key and the canary name from the form. If the form is invalid, `back` is a
// function that sends the error response. Otherwise `back` is nil.
func (v *view) canaryForm() (k config.Key, gray string, back func() error) {
	k, gray = v.key, v.Value("gray")
	if w := publish.TextsIn(v.Words); gray == "" { // an empty name would select the whole configuration
		return k, "", func() error {
			return v.refuse(w.CanaryNotFound)
		}
	}
	return k, gray, nil
}

const (
	pathPromote = page.PathConfig + "/canary/promote"
	pathStop    = page.PathConfig + "/canary/stop"
	pathSteer   = page.PathConfig + "/canary/steer"
	pathWiden   = page.PathConfig + "/canary/widen"
)
