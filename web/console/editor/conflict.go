package editor

import (
	"cmp"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/console/page"
)

// fieldUndone is the field with the revision whose undo waits for the user's answers about attributes.
const fieldUndone = "undone"

// mergePage opens the merge view for an undo that conflicts with the current version. Secrets that it
// changes are marked, and must be entered again.
func (v *view) mergePage() error {
	k, err := v.ConfigKey()
	if err = cmp.Or(err, v.Ops.Configs.AllowEdit(v.Caller(), k)); err != nil {
		return err
	}
	wk := form{key: k}
	if err := v.readUndo(&wk); err != nil {
		return err
	}
	h := v.publishedOf(k, wk.gray)
	if !wk.isStale(h) || v.notEditable(wk.content) != nil {
		return v.Redirect(page.PathEdit + page.KeyQuery(k, "gray", wk.gray))
	}
	if wk.content, wk.crlf = ops.UnixLines(wk.content); h != nil {
		_, wk.crlf = ops.UnixLines(h.content)
	}
	defer v.Ctx.Status(fiber.StatusOK)
	return v.merge(&wk, h)
}

// readUndo fills the form as if the user had edited the result of a change back to the version before it.
func (v *view) readUndo(wk *form) error {
	revision, gray := page.ParseVersionID(v.Value("undo"))
	before, err := v.Ops.Configs.Replaced(v.Ctx.UserContext(), v.Caller(), wk.key, gray, revision)
	if before == nil {
		return cmp.Or(err, error(fault.New(fault.NotFound, "revision %d of %s is no longer available", revision, wk.key)))
	}
	wk.gray, wk.base, wk.undo, wk.Attributes = gray, revision, revision, before.After.Attributes
	after := v.baseVersion(v.Ctx.UserContext(), wk)
	if after == nil {
		after, wk.base = &ops.Body{}, 0
	}
	_, wk.content = v.Ops.Configs.Sides(v.Caller(), v.Lens, after.Content, before.After.Content)
	return err
}
