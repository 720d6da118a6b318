package editor

import (
	"context"
	"net/url"
	"strconv"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
)

// saveDraft saves the editor's content as a draft. If the content equals the published content, saveDraft
// deletes the draft instead. Users can still change an existing draft after their permissions were revoked.
func (v *view) saveDraft() error {
	wk := v.readForm()
	wk.draft = v.Revision("version")
	own := configview.OwnDraft(v.Request, wk.key)
	if own == nil { // also if there is nothing to save
		if err := v.allow(wk.key); err != nil {
			return err
		}
	}
	if own == nil && wk.base == 0 && len(wk.content) == 0 {
		return v.JSON(fiber.StatusOK, fiber.Map{"version": 0})
	}
	if (own == nil || own.Base != 0) && v.isTaken(&wk) { // the draft would open in place of the existing configuration
		return v.JSON(fiber.StatusUnprocessableEntity, fiber.Map{"error": edit.TextsIn(v.Words).NameTaken})
	}
	if h := v.publishedOf(wk.key, ""); h != nil && h.revision == wk.base && wk.equals(h) {
		if own == nil {
			return v.JSON(fiber.StatusOK, fiber.Map{"version": 0})
		}
		if own.Version == wk.draft {
			if err := v.Ops.Drafts.Drop(v.Ctx.UserContext(), v.Caller(), wk.key); err != nil {
				return err
			}
			return v.JSON(fiber.StatusOK, fiber.Map{"version": 0})
		}
	}
	version, err := v.Ops.Drafts.Save(v.Ctx.UserContext(), v.Caller(), wk.change(), wk.draft)
	if fault.CodeOf(err) == draft.CodeStale {
		var now uint64
		if own != nil {
			now = own.Version
		}
		return v.JSON(fiber.StatusConflict, fiber.Map{"version": now, "error": edit.TextsIn(v.Words).DraftConflict})
	}
	if err != nil {
		return err
	}
	return v.JSON(fiber.StatusOK, fiber.Map{"version": version})
}

// draftHolds tells the editor whether the draft is the result of a save whose answer it never got, as when the page was reloaded.
func (v *view) draftHolds() error {
	wk := v.readForm()
	return v.JSON(fiber.StatusOK, fiber.Map{"holds": v.Ops.Drafts.Holds(v.Caller(), wk.change())})
}

// matchDraft updates the form's draft version if saving with it can't lose anything. Otherwise it returns the version of the
// draft that the form doesn't continue, as when an undo has opened the editor.
func (v *view) matchDraft(wk *form) (other uint64) {
	switch own := configview.OwnDraft(v.Request, wk.key); {
	case !wk.hasDraft(), own == nil:
		wk.draft = 0
	case own.Version == wk.draft, v.Ops.Drafts.Holds(v.Caller(), wk.change()):
		wk.draft = own.Version
	default:
		return own.Version
	}
	return 0
}

// choicesQuery returns the parameters with which the address of a draft keeps the choices of the last review, which a draft doesn't store.
func (v *view) choicesQuery() string {
	if kept := v.KeptFormQuery(); kept != "" && v.choices() != nil {
		return "&" + kept
	}
	return ""
}

// showHiddenDraft answers in place of the editor, where anything typed would compete with a draft that the user can't see.
func (v *view) showHiddenDraft(d *ops.Draft) error {
	w := edit.TextsIn(v.Words)
	m := edit.HiddenDraft{
		Page: v.ConfigFrame(i18n.Fill(w.Title, d.Key.DataID), d.Key, page.TabContent), Heading: d.Key.DataID, Crumbs: v.crumbs(d.Key),
		Empty:      components.Empty{Icon: "locks", Title: w.DraftHidden, Text: i18n.Fill(w.DraftHiddenText, v.Moment(d.SavedMs).Relative)},
		DiscardURL: pathDrop, DiscardFields: append(page.KeyFields(d.Key), [2]string{"version", strconv.FormatUint(d.Version, 10)}),
	}
	reveal := pathReveal + page.KeyQuery(d.Key) + v.choicesQuery()
	if m.Reveal, m.Choices = v.RevealForm(d.Key, reveal, true), v.choices(); m.Reveal == nil {
		m.Empty.Text = i18n.Fill(w.DraftUnreadable, v.Moment(d.SavedMs).Relative)
		m.DraftsURL = page.PathDrafts + "?" + url.Values{"ns": {d.Key.Namespace}}.Encode()
	}
	return v.Render(edit.HiddenDraftPage(m))
}

// dropDraft discards the draft, unless another tab has saved it since this one did.
func (v *view) dropDraft() error {
	k, err := v.ConfigKey()
	if err != nil {
		return err
	}
	version, err := v.NumberCondition("version")
	if err != nil {
		return err
	}
	if own := configview.OwnDraft(v.Request, k); own != nil && own.Version != version {
		return v.DoneWith(page.PathEdit+page.KeyQuery(k), page.Flash{Text: edit.TextsIn(v.Words).NotDiscarded, Bad: true})
	}
	if err := v.Ops.Drafts.Drop(v.Ctx.UserContext(), v.Caller(), k); err != nil {
		return err
	}
	to := page.ConfigURL(k, page.TabContent)
	if v.publishedOf(k, "") == nil {
		to = page.PathNew + "?" + url.Values{"ns": {k.Namespace}}.Encode()
	}
	return v.Done(to, edit.TextsIn(v.Words).Discarded, "")
}

// keepDraft saves the form as a draft before the review, so that no changes are lost if the user closes the
// page. It ignores errors, because the review page also contains the form's values.
func (v *view) keepDraft(ctx context.Context, wk *form) {
	if !wk.hasDraft() || !v.IsWrite() {
		return
	}
	if own := configview.OwnDraft(v.Request, wk.key); own != nil && own.Base == wk.base && v.Ops.Drafts.Holds(v.Caller(), wk.change()) {
		wk.draft = own.Version
		return
	}
	if version, err := v.Ops.Drafts.Save(ctx, v.Caller(), wk.change(), wk.draft); err == nil {
		wk.draft = version
	}
}

// dropPublishedDraft deletes the draft after its content was published. It keeps the draft if another tab has
// saved a different version in the meantime.
func (v *view) dropPublishedDraft(wk *form) {
	own := configview.OwnDraft(v.Request, wk.key)
	if own == nil || !wk.hasDraft() || !v.IsWrite() {
		return
	}
	if own.Version != wk.draft && !v.Ops.Drafts.Holds(v.Caller(), wk.change()) {
		return
	}
	if err := v.Ops.Drafts.Drop(v.Ctx.UserContext(), v.Caller(), wk.key); err != nil {
		v.Log.Warn("delete published draft failed", "key", wk.key.String(), "error", err)
	}
}

const (
	pathDraft = "/console/draft"
	pathDrop  = pathDraft + "/drop"
	pathHolds = pathDraft + "/holds"
)

// draftFor returns the user's draft of a configuration, nil if there is none. Canaries have no drafts.
func (v *view) draftFor(k config.Key, gray string) (*ops.Draft, error) {
	if gray != "" {
		return nil, nil
	}
	return v.Ops.Drafts.Get(v.Ctx.UserContext(), v.Caller(), k)
}
