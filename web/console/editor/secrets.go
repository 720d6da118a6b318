package editor

import (
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/web/console/page"
)

// The editor works with placeholders for secrets. Publishing replaces them; see config.Secrets.PutBack.

const pathReveal = page.PathEdit + "/reveal"

// revealSecrets shows the editor with the secrets of the published version.
func (v *view) revealSecrets() error {
	k, err := v.ConfigKey()
	if err != nil {
		return err
	}
	if err := v.Secrets.Reveal(k, 0); err != nil {
		return err
	}
	return v.editPage()
}

// hideUnchanged replaces the secrets in the form with placeholders if they equal those of the published version.
// The form can contain plaintext secrets after the user revealed them. If the current request is one to reveal
// secrets, hideUnchanged does the opposite and replaces the placeholders with the secrets.
func (v *view) hideUnchanged(w *form) {
	if !v.Secrets.Readable(w.key) {
		return
	}
	if v.Secrets.Revealed {
		d := config.PublishRequest{Key: w.key, Content: w.content, Attributes: w.Attributes}
		if w.gray != "" {
			d.Gray = &config.GrayTarget{Name: w.gray}
		}
		if v.Configs.Secrets.PutBack(&d) == nil {
			w.content, _ = unixLines(d.Content)
		}
		return
	}
	it := v.Configs.Item(w.key)
	if it == nil {
		return
	}
	var stored []byte
	g := it.Gray(w.gray)
	if g != nil {
		stored = g.Content
	} else if it.Formal != nil {
		stored = it.Formal.Content
	}
	stored, _ = unixLines(stored)
	w.content = v.Configs.Secrets.HideUnchanged(w.key, g != nil, w.Type, w.content, stored)
}

// addSecretsNotice explains the placeholders in the content, and offers to reveal the secrets.
func (v *view) addSecretsNotice(m *edit.Model, w *form) {
	if !page.HasHidden(w.content) {
		return
	}
	m.SecretsNotice = components.SecretTextsIn(v.Words).Edit
	if !v.CanWrite(auth.OfConfig(w.key)) {
		m.SecretsNotice = components.SecretTextsIn(v.Words).ReadOnly
	}
	m.Reveal = v.Secrets.RevealForm(w.key, pathReveal+page.KeyQuery(w.key, "gray", w.gray), true)
}
