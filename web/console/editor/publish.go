package editor

import (
	"bytes"
	"context"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/confirm"
	"github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

func (v *view) showEditor(status int, wk form, wrong formErrors) error {
	if err := v.keepEditor(&wk, "back"); err != nil {
		return err
	}
	return v.RenderStatus(status, edit.EditorPage(v.editor(wk, wrong)))
}

// reviewURL returns the address of the review without its kept form.
func reviewURL(wk *form) string {
	if wk.gray != "" {
		return pathReview + page.KeyQuery(wk.key, wk.request.query("gray", wk.gray)...)
	}
	return pathReview + page.KeyQuery(wk.key, wk.request.query()...)
}

// keepEditor gives an address to an editor that answers a form. `do` is the field with which review shows it again.
func (v *view) keepEditor(wk *form, do string) error {
	if !v.IsWrite() || !v.IsNavigation() {
		return nil
	}
	fields := url.Values{"content": {string(wk.content)}, "do": {do}}
	for _, f := range append(wk.fields(v.Words), v.choices()...) {
		fields.Set(f[0], f[1])
	}
	for name, value := range v.Fields() {
		if strings.HasPrefix(name, fieldKeep) || name == fieldUndone {
			fields.Set(name, value)
		}
	}
	return v.KeepForm(reviewURL(wk), fields)
}

// choices returns the fields of the review that the editor passes on to the next one. After a merge, a scheduled change or
// a rollout must not become a publish to all clients now.
func (v *view) choices() (fields [][2]string) {
	if way := v.Value("for"); way == "some" || way == "guarded" {
		fields = append(fields, [2]string{"for", way})
	}
	for _, name := range []string{"comment", page.FieldSkipRollout, page.FieldPublishAt, "steps", "step", "await-start"} {
		if value := v.Ctx.FormValue(name); value != "" {
			fields = append(fields, [2]string{name, value})
		}
	}
	return fields
}

// keptReview serves the address of a review. If its form is gone, as after a restart, the editor has the draft.
func (v *view) keptReview() error {
	if _, err := v.LoadForm(); err != nil {
		return err
	}
	if v.HasForm() {
		return v.review()
	}
	k, err := v.ConfigKey()
	if err != nil {
		return review.Expired(v.Request, page.PathConfigs)
	}
	if id := v.Revision(fieldRequest); id != 0 {
		return review.Expired(v.Request, page.EditRequestURL(id, k))
	}
	return review.Expired(v.Request, page.PathEdit+page.KeyQuery(k, "gray", v.Value("gray")))
}

// review shows the changes before they are published. If the form field "do" is set, it formats the content
// or returns to the editor instead.
func (v *view) review() error {
	wk := v.readForm()
	switch v.Ctx.FormValue("do") {
	case "layout":
		laid, problem := v.formatted(wk)
		if problem != "" {
			return v.showEditor(fiber.StatusBadRequest, wk, formErrors{problem: problem, problems: v.problemsOf(&wk)})
		}
		wk.content = laid
		return v.showEditor(fiber.StatusOK, wk, formErrors{})
	case "back":
		return v.showEditor(fiber.StatusOK, wk, formErrors{})
	}
	if err := v.allow(wk.key); err != nil {
		return v.showEditor(fiber.StatusForbidden, wk, formErrors{problem: v.deniedText(err, &wk)})
	}
	return v.ifValid(&wk, func(h *published, warnings []format.Problem) error {
		v.keepDraft(v.Ctx.UserContext(), &wk)
		p := v.newDecision(&wk, h)
		if v.Ctx.FormValue("by") != "" { // sent by the review page: keep its choices
			p, _ = v.readDecision(&wk, h)
		}
		return v.showReview(fiber.StatusOK, &wk, h, warnings, p)
	})
}

// allow returns a Denied fault unless the user may both read and write the configuration. It returns nil for
// an invalid key, so that validate can report what is wrong with the key.
func (v *view) allow(k config.Key) error {
	if resource.CheckKey(k) != nil {
		return nil
	}
	return v.Ops.Configs.AllowEdit(v.Caller(), k)
}

// showDenied responds to a user who may not publish the form, and keeps everything they typed.
func (v *view) showDenied(wk *form, err error) error {
	wrong, ok := v.validate(wk)
	h := v.publishedOf(wk.key, wk.gray)
	mayReview := wk.request.id == 0 && v.Caller().May(auth.View, auth.OfConfig(wk.key)) // the review needs the published content
	if !ok || wk.isStale(h) || !mayReview {
		wrong.problem = v.deniedText(err, wk)
		return v.showEditor(fiber.StatusForbidden, *wk, wrong)
	}
	p, _ := v.readDecision(wk, h)
	p.problem = v.deniedText(err, wk)
	return v.showReview(fiber.StatusForbidden, wk, h, wrong.problems, p)
}

// deniedText returns the message for a denied publish. It gives the reason, says that the user's text is still on
// the page, and names who can grant access.
func (v *view) deniedText(err error, wk *form) string {
	return v.ErrorText(err) + ". " + edit.TextsIn(v.Words).TextKept + v.askOwner(v.publishedOf(wk.key, wk.gray))
}

// askOwner returns a sentence that names the configuration's owner, for users who may not change it. It returns ""
// if there is no owner or h is nil.
func (v *view) askOwner(h *published) string {
	if h == nil || h.Get(config.FieldOwner) == "" {
		return ""
	}
	return " " + i18n.Fill(edit.TextsIn(v.Words).AskOwner, h.Get(config.FieldOwner))
}

// ifValid calls `next` if the form can be published. Otherwise it shows the errors, a merge with a newer version,
// or a notice that nothing changed.
func (v *view) ifValid(wk *form, next func(*published, []format.Problem) error) error {
	if status, problem := v.checkRequest(wk); problem != "" {
		return v.showEditor(status, *wk, formErrors{problem: problem})
	}
	wrong, ok := v.validate(wk)
	if !ok {
		return v.showEditor(fiber.StatusBadRequest, *wk, wrong)
	}
	h := v.publishedOf(wk.key, wk.gray)
	if !wk.isStale(h) {
		// Check the secrets now, so that the user gets the error in the editor and not after the review.
		if _, err := v.Ops.Configs.Filled(v.Ctx.UserContext(), v.Caller(), wk.toPublish()); err != nil {
			wrong.problem = v.ErrorText(err)
			wrong.problems = append(wrong.problems, v.placeholderProblems(wk)...)
			return v.showEditor(fiber.StatusBadRequest, *wk, wrong)
		}
	}
	// A request can't drop one of its files, so it can leave that one as it is.
	hasOtherFiles := wk.request.text != nil && len(wk.request.text.Request.Items) > 1
	switch {
	case wk.gray == "" && wk.equals(h) && !hasOtherFiles:
		v.dropPublishedDraft(wk)
		return v.showNoChange(wk, h)
	case v.isTaken(wk):
		return v.showEditor(fiber.StatusConflict, *wk, wrong)
	case wk.isStale(h):
		v.keepDraft(v.Ctx.UserContext(), wk)
		return v.merge(wk, h)
	}
	return next(h, wrong.problems)
}

// decision contains the user's choices in the review.
type decision struct {
	review.Decision
	// `canary` is set if only the clients selected by `target` receive the change. `latest` is the revision of the
	// latest canary that the user saw, 0 for none.
	canary bool
	target rollout.Target
	latest uint64
	// `guarded` publishes in steps. `merge` also merges the change into the canaries.
	guarded, merge bool
	// Errors shown in the form.
	problem, wrongTarget string
}

func (v *view) newDecision(wk *form, h *published) decision {
	it := v.Item(wk.key)
	p := decision{canary: wk.gray != "" || v.Ctx.FormValue("for") == "some", latest: rollout.Latest(it), merge: true}
	p.guarded = !p.canary && (v.Ctx.FormValue("for") == "guarded" || v.Ops.Rollouts.Suggests(wk.key.Namespace))
	now := it.Gray(wk.gray)
	if wk.gray == "" && it != nil {
		if i := slices.IndexFunc(it.Grays, func(g *ops.Canary) bool { return rollout.IsEditable(g.Rule) }); i >= 0 {
			now = it.Grays[i]
		}
	}
	p.target = rollout.Of(now)
	return p
}

// fieldCiphertext is the checkbox with which the user confirms that they have encrypted the new content themselves.
const fieldCiphertext = "ciphertext"

// changesCiphertext reports whether the form replaces a content that a client has encrypted.
func (w *form) changesCiphertext(h *published) bool {
	return h != nil && h.isEncrypted() && !bytes.Equal(w.publishedContent(), h.content)
}

// readDecision reads the choices from the form. ok is false if they contain errors.
func (v *view) readDecision(wk *form, h *published) (p decision, ok bool) {
	p = decision{
		Decision: review.Decide(v.Request, v.Ops.Requests.Requires(wk.key.Namespace)),
		canary:   wk.gray != "" || v.Ctx.FormValue("for") == "some", target: rollout.Read(v.Request), latest: v.Revision("canary"),
		guarded: v.Ctx.FormValue("for") == "guarded", merge: v.Ctx.FormValue("merge") != "",
	}
	if _, fixed := fixedRule(wk, h); p.canary && !fixed && wk.request.id == 0 {
		_, p.wrongTarget = p.target.Rule(v.Words)
	}
	if p.Scheduled && p.merge && !p.canary && !p.guarded {
		p.problem = requests.TextsIn(v.Words).NoLaterMerge
	}
	if wk.changesCiphertext(h) && v.Value(fieldCiphertext) == "" {
		p.problem = edit.TextsIn(v.Words).Encrypted
	}
	return p, p.IsValid() && p.wrongTarget == "" && p.problem == ""
}

func (v *view) publish() error {
	wk := v.readForm()
	if err := v.allow(wk.key); err != nil {
		return v.showDenied(&wk, err)
	}
	return v.ifValid(&wk, func(h *published, warnings []format.Problem) error {
		p, ok := v.readDecision(&wk, h)
		if !ok {
			return v.showReview(fiber.StatusBadRequest, &wk, h, warnings, p)
		}
		if wk.request.id != 0 {
			return v.submitRequest(&wk, h, warnings, &p)
		}
		if p.Asks || p.Scheduled {
			return v.ask(&wk, h, warnings, &p)
		}
		out, err := v.save(v.Ctx.UserContext(), &wk, h, &p)
		revision := out.Revision
		switch {
		case fault.CodeOf(err) == config.CodeCAS:
			now := v.publishedOf(wk.key, wk.gray)
			if v.isTaken(&wk) {
				return v.showEditor(fiber.StatusConflict, wk, formErrors{})
			}
			if wk.isStale(now) {
				return v.merge(&wk, now)
			}
			p.problem, p.latest = publish.TextsIn(v.Words).CanarySince, v.newDecision(&wk, now).latest
			return v.showReview(fiber.StatusConflict, &wk, now, warnings, p)
		case err != nil && page.StatusOf(err) == fiber.StatusInternalServerError:
			return err
		case err != nil:
			p.problem = v.ErrorText(err)
			return v.showReview(page.StatusOf(err), &wk, h, warnings, p)
		}
		// Canaries don't change the type and the application. If the user changed them, keep the draft until the canary is
		// promoted.
		if !p.canary || h == nil || !wk.changesAttributes(h) {
			v.dropPublishedDraft(&wk)
		}
		to := review.ResultURL(v.Request, wk.key, revision)
		switch {
		case p.canary:
			to = page.ConfigURL(wk.key, page.TabContent, "published", strconv.FormatUint(revision, 10))
			return v.Done(to, i18n.Fill(publish.TextsIn(v.Words).DoneSome, wk.key.DataID), "")
		case p.guarded:
			return v.Done(page.ConfigURL(wk.key, page.TabContent), i18n.Fill(publish.TextsIn(v.Words).DoneGuarded, wk.key.DataID), "")
		case p.merge && slices.ContainsFunc(out.Disturbs, func(d ops.Disturbance) bool { return d.Effect == ops.Bypassed }):
			return v.DoneWith(to, page.Flash{Text: i18n.Fill(publish.TextsIn(v.Words).NotMerged, wk.key.DataID), Bad: true})
		}
		done := page.Flash{Text: i18n.Fill(publish.TextsIn(v.Words).Done, wk.key.DataID), Next: v.PromoteLink(wk.key, revision)}
		if wk.base != 0 {
			done.To = page.PathRestore
			done.Undo = restoreFields(&wk, revision)
		}
		return v.DoneWith(to, done)
	})
}

// restoreFields returns the fields of the undo form. The form restores the previous version, unless the
// configuration has changed again.
func restoreFields(wk *form, by uint64) []layout.Field {
	var list []layout.Field
	for _, f := range append(page.KeyFields(wk.key), [2]string{"v", page.VersionID(wk.base, "")}, [2]string{"now", strconv.FormatUint(by, 10)}) {
		list = append(list, layout.Field{Name: f[0], Value: f[1]})
	}
	return list
}

// save publishes the form. It returns a Conflict fault (CodeCAS) if another version was published after the
// user opened the editor.
func (v *view) save(ctx context.Context, wk *form, h *published, p *decision) (ops.Result, error) {
	d, err := v.request(wk, h, p)
	if err != nil {
		return ops.Result{}, err
	}
	return v.Ops.Configs.Write(ctx, v.Caller(), d)
}

// ask opens a request for approval, or schedules the changes.
func (v *view) ask(wk *form, h *published, warnings []format.Problem, p *decision) error {
	d, err := v.request(wk, h, p)
	if err == nil {
		err = confirm.OpenRequest(v.Request, ops.NewRequest{Title: p.Comment, PublishMs: p.PublishMs, Direct: p.Scheduled, Changes: []ops.Change{d}})
	}
	switch status := page.StatusOf(err); {
	case err == nil:
		v.dropPublishedDraft(wk)
		return nil
	case status == fiber.StatusInternalServerError:
		return err
	default:
		p.problem = p.Refused(v.Request, err)
		return v.showReview(status, wk, h, warnings, *p)
	}
}

// request returns the change that publishes the form.
func (v *view) request(wk *form, h *published, p *decision) (d ops.Change, err error) {
	d.PublishRequest = config.PublishRequest{
		Key: wk.key, Content: wk.publishedContent(), IfRevision: wk.base, Note: config.Note{Comment: p.Comment},
	}
	d.Parsed = wk.parsed
	d.MergeCanaries = p.merge && !v.Ops.Requests.Requires(wk.key.Namespace)
	d.IfAbsent = wk.base == 0 && !p.canary
	if h != nil && h.entry != nil {
		d.Attributes, d.Unhide = h.entry.Attributes, len(v.Values("tags")) > 0 && !slices.Equal(wk.Tags, h.Tags)
	}
	d.Copy(configview.Edited, &wk.Attributes)
	if p.guarded {
		d.Rollout = rollout.ReadPlan(v.Request)
		d.RevisionIsBase = true
	}
	if p.canary {
		it := v.Item(wk.key)
		if d.Gray = v.canaryTarget(it, wk, h, p); wk.gray != "" {
			d.Keep, d.Base = config.FieldAppName, v.Revision("includes")
			if h != nil {
				d.EncryptedDataKey = h.gray.EncryptedDataKey
			}
		} else {
			if rollout.Latest(it) != p.latest {
				return d, fault.New(fault.Conflict, "the canaries of %s have changed; reload and try again", wk.key).WithCode(config.CodeCAS)
			}
			if h != nil && ops.HasPlaceholders(d.Content) { // they stand for the configuration's secrets, not for those of the canary
				typed := wk.toPublish()
				typed.Type = h.Type
				if d.From, err = v.Ops.Configs.Filled(v.Ctx.UserContext(), v.Caller(), typed); err != nil {
					return d, err
				}
			}
			d.IfRevision, d.Base = 0, wk.base
			d.RefuseDropped = true
			if g := it.Gray(d.Gray.Name); g != nil {
				d.IfRevision = g.Revision
			}
		}
	}
	return d, nil
}

func (v *view) canaryTarget(it *ops.Item, wk *form, h *published, p *decision) *config.GrayTarget {
	if rule, fixed := fixedRule(wk, h); fixed {
		return &config.GrayTarget{Name: wk.gray, Rule: rule}
	}
	rule, _ := p.target.Rule(v.Words)
	return &config.GrayTarget{Name: rollout.NameFor(it, wk.gray, rule), Rule: rule}
}

// fixedRule returns the rule of the edited canary. The second result reports whether the rule can't be
// changed in the form.
func fixedRule(wk *form, h *published) (canary.Rule, bool) {
	if h != nil && h.gray != nil {
		return h.gray.Rule, !rollout.IsEditable(h.gray.Rule)
	}
	tag, fixed := strings.CutPrefix(wk.gray, canary.GrayTagPrefix) // the canary was stopped in the meantime
	return canary.TagRule(tag), fixed
}

func (v *view) showNoChange(wk *form, h *published) error {
	w := publish.TextsIn(v.Words)
	r := v.reviewOf(wk)
	r.Empty = &components.Empty{Title: w.NothingNew, Text: w.NothingNewText, Href: page.ConfigURL(wk.key, page.TabContent), Action: edit.TextsIn(v.Words).Back, Icon: "good"}
	if wk.request.id != 0 {
		r.Empty.Href, r.Empty.Action = page.RequestURL(wk.request.id), edit.TextsIn(v.Words).BackToRequest
	}
	if wk.isStale(h) {
		r.Empty.Title = w.AlreadyPublished
		r.Empty.Text = i18n.Fill(w.AlreadyPublishedText, strconv.FormatUint(h.revision, 10))
	}
	return r.Show(fiber.StatusOK, "")
}

// reviewOf returns the review of a form, without its file.
func (v *view) reviewOf(wk *form) *review.Review {
	w := publish.TextsIn(v.Words)
	r := &review.Review{Request: v.Request, Verb: w.Publish, Gradual: true, Address: reviewURL(wk)}
	r.Proposal = publish.Proposal{
		Heading: i18n.Fill(w.Title, wk.key.DataID), Group: v.groupLink(wk.key),
		Action: pathPublish, Hidden: wk.fields(v.Words), Content: string(wk.content), Editor: pathReview, Keep: review.Token(wk.key, wk.gray),
	}
	return r
}

func (v *view) showReview(status int, wk *form, h *published, warnings []format.Problem, p decision) error {
	r := v.reviewOf(wk)
	r.Decision = p.Decision
	r.Hidden = append(r.Hidden, [2]string{"canary", strconv.FormatUint(p.latest, 10)})
	if r.Redirects(status) { // the choice of clients is too expensive to build twice
		return r.Show(status, "")
	}
	if wk.changesCiphertext(h) {
		label := edit.TextsIn(v.Words).IsCiphertext
		r.Checks = []components.Check{{Name: fieldCiphertext, Value: "1", Label: label, Checked: v.Value(fieldCiphertext) != ""}}
	}
	for _, one := range v.problemList(warnings) {
		r.Warnings = append(r.Warnings, publish.Warning{Place: one.Place, Text: one.Text})
	}
	if v.isApplied(wk) {
		r.Warnings = append(r.Warnings, publish.Warning{Text: edit.TextsIn(v.Words).Applied})
	}
	f := review.File{Change: wk.toPublish()}
	f.Notes = []string{v.typeName(wk.Type), v.Words.Size(int64(len(f.Change.Content)))}
	if wk.gray != "" {
		f.Notes = append(f.Notes, i18n.Fill(edit.TextsIn(v.Words).Variant, rollout.Name(v.Words, wk.gray)))
	}
	if wk.request.id != 0 {
		r.Files = []review.File{f}
		return v.showRequestReview(status, r, wk, p.problem)
	}
	if ch, err := v.request(wk, h, &p); err == nil {
		f.Plan = v.Ops.Configs.Disturbs(v.Ctx.UserContext(), v.Caller(), ch)
	}
	r.Files = []review.File{f}
	if v.Value("for") == "" && !p.canary && ops.Repeats(f.Plan.Disturbs) {
		p.guarded = true
	}
	r.Target = new(v.target(wk, h, p))
	if review.ChangedAttributes(v.Request, &f.Change) != nil {
		r.Target.Attributes = publish.TextsIn(v.Words).ForSomeAttributes
	}
	return r.Show(status, p.problem)
}
