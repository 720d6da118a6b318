package editor

import (
	"context"
	"net/url"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/edit"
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
	if wk.gray != "" || !v.IsWrite() {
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
	if own == nil || wk.gray != "" || !v.IsWrite() {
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
)

// draftFor returns the user's draft of a configuration, nil if there is none. Canaries have no drafts.
func (v *view) draftFor(k config.Key, gray string) (*ops.Draft, error) {
	if gray != "" {
		return nil, nil
	}
	return v.Ops.Drafts.Get(v.Ctx.UserContext(), v.Caller(), k)
}
