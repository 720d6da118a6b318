package editor

import (
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/web/console/page"
)

// The editor works with placeholders for secrets. Publishing replaces them.

const pathReveal = page.PathEdit + "/reveal"

// revealSecrets shows the editor with the secrets of the published version.
func (v *view) revealSecrets() error {
	k, err := v.ConfigKey()
	if err != nil {
		return err
	}
	if err := v.Reveal(k, 0, ""); err != nil {
		return err
	}
	return v.editPage()
}

// hideUnchanged replaces the secrets in the form with placeholders if they equal those of the published version.
// The form can contain plaintext secrets after the user revealed them. If the current request is one to reveal
// secrets, hideUnchanged does the opposite and replaces the placeholders with the secrets.
func (v *view) hideUnchanged(w *form) {
	ctx := v.Ctx.UserContext()
	if !v.Lens.ShowsAll() {
		w.content = v.Ops.Configs.Concealed(ctx, v.Caller(), w.change())
	} else if filled, err := v.Ops.Configs.Filled(ctx, v.Caller(), w.change()); err == nil {
		w.content, _ = ops.UnixLines(v.Lens.Text(filled))
	}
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
	m.Reveal = v.RevealForm(w.key, pathReveal+page.KeyQuery(w.key, "gray", w.gray), true)
}
