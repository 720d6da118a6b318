package editor

import (
	"bytes"
	"unicode/utf16"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// The editor works with placeholders for secrets. Publishing replaces them.

const pathReveal = page.PathEdit + "/reveal"

// revealSecrets shows the editor with the secrets of the published version. The editor's script sends its text,
// and gets only that text back.
func (v *view) revealSecrets() error {
	k, err := v.ConfigKey()
	if err != nil {
		return err
	}
	if err := v.Reveal(k, ""); err != nil {
		return err
	}
	if v.Ctx.FormValue("content") == "" {
		return v.editPage()
	}
	wk := v.readForm()
	return v.JSON(fiber.StatusOK, fiber.Map{"content": string(wk.content), "original": string(v.original(&wk))})
}

// placeholderProblems returns an error for each placeholder that publishing couldn't replace, such as one in a copied block.
func (v *view) placeholderProblems(wk *form) (list []format.Problem) {
	refusals, err := v.Ops.Configs.RefusedPlaceholders(v.Ctx.UserContext(), v.Caller(), wk.change())
	if err != nil {
		return []format.Problem{{Line: 1, Column: 1, EndColumn: 1, Severity: format.Warning, Text: v.ErrorText(err)}}
	}
	for _, r := range refusals {
		before := wk.content[:r.From]
		column := 1
		for _, char := range string(before[bytes.LastIndexByte(before, '\n')+1:]) {
			column += utf16.RuneLen(char)
		}
		text := edit.TextsIn(v.Words).TypeSecret
		if v.Words.Tag == i18n.All[0].Tag { // reasons are only in English; the review shows the first one in every language
			text += " This placeholder " + r.Reason + "."
		}
		list = append(list, format.Problem{
			Line: 1 + bytes.Count(before, []byte("\n")), Column: column, EndColumn: column + r.To - r.From,
			Severity: format.Error, Text: text,
		})
	}
	return list
}

// hideUnchanged replaces the secrets in the form with placeholders if they equal those of the published version.
// The form can contain plaintext secrets after the user revealed them. If the current request is one to reveal
// secrets, hideUnchanged does the opposite and replaces the placeholders with the secrets.
func (v *view) hideUnchanged(w *form) {
	ctx := v.Ctx.UserContext()
	w.content = v.Ops.Configs.Untagged(ctx, v.Caller(), w.change())
	if !v.Lens.ShowsAll() {
		w.content = v.Ops.Configs.Concealed(ctx, v.Caller(), w.change())
	} else if filled, err := v.Ops.Configs.PartlyFilled(ctx, v.Caller(), w.change()); err == nil {
		w.content, _ = ops.UnixLines(v.Lens.Text(filled))
	}
}

// editorText returns the form's content for the browser. hideUnchanged removes the tags of its placeholders again.
func (v *view) editorText(w form) string {
	return string(v.Ops.Configs.Tagged(v.Ctx.UserContext(), v.Caller(), w.change()))
}

// addSecretsNotice explains the placeholders in the content, and offers to reveal the secrets.
func (v *view) addSecretsNotice(m *edit.Model, w *form) {
	if !ops.HasPlaceholders(w.content) {
		return
	}
	m.SecretsNotice = components.SecretTextsIn(v.Words).Edit
	if !v.CanWrite(auth.OfConfig(w.key)) {
		m.SecretsNotice = components.SecretTextsIn(v.Words).ReadOnly
	}
	hasStored := v.Item(w.key) != nil || w.hasRequestedSecrets()
	m.Reveal = v.RevealForm(w.key, pathReveal+page.KeyQuery(w.key, w.request.query("gray", w.gray)...), hasStored)
}
