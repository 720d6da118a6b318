package configdetail

import (
	"cmp"
	"net/url"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	views "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

const pathReveal = page.PathConfig + "/reveal"

// Values of the query parameter "of": the page to show again with its secrets. The default is the content.
const (
	ofVersion  = "version"
	ofCompare  = "compare"
	ofDownload = "download"
)

// fieldSecret is the form field that names a single secret to reveal.
const fieldSecret = "secret"

// reveal shows a page with all of its secrets revealed, or just one.
func (v *view) reveal() error {
	of := v.Ctx.Query("of")
	name := v.Ctx.FormValue(fieldSecret)
	if of == ofVersion || of == ofCompare {
		name = config.SecretKey(name) // diffs identify secrets by key
	}
	if err := v.Reveal(v.key, name); err != nil {
		return err
	}
	switch of {
	case ofVersion:
		return v.version()
	case ofCompare:
		return v.compare()
	case ofDownload:
		return v.raw()
	}
	return v.content()
}

// addKeyButtons adds a reveal button to each secret in the list of changed keys.
func (v *view) addKeyButtons(m *history.Difference, before, after ops.Content) {
	if m.Reveal == nil || m.Keys == nil || before.IsSecret() || after.IsSecret() {
		return
	}
	m.Keys.RevealForm = cmp.Or(m.Reveal.FormID, components.RevealForm)
	for i := range m.Keys.Rows {
		if c := &m.Keys.Rows[i]; c.HasSecret {
			c.Reveal = i18n.Fill(components.SecretTextsIn(v.Words).RevealOne, config.SecretKey(c.Key))
		}
	}
}

// addReveal adds buttons that reveal all secrets in the content, or one. If they are already revealed, a button
// downloads the content with its secrets instead.
func (v *view) addReveal(m *views.Content, e *ops.Config, secrets []config.Secret) {
	if !v.Lens.ShowsAll() {
		mayHaveSecrets := len(secrets) > 0 || e.Content.IsSecret() // HasSecrets may have to parse the content again.
		if m.Reveal = v.RevealForm(v.key, pathReveal+page.KeyQuery(v.key), mayHaveSecrets && e.Content.HasSecrets()); m.Reveal != nil {
			for _, s := range secrets {
				m.Secrets = append(m.Secrets, views.Secret{Name: s.Name, Title: i18n.Fill(components.SecretTextsIn(v.Words).RevealOne, s.Name), From: s.From, To: s.To, Shown: s.Shown})
			}
		}
		return
	}
	m.RawHref = ""
	m.Reveal = &components.Reveal{Action: pathReveal + page.KeyQuery(v.key, "of", ofDownload, "get", "1"), CSRF: v.CSRF(), Text: components.SecretTextsIn(v.Words).Download}
}

// revealComparison returns the form that reveals the secrets in a comparison of contents, or nil if there are none
// to reveal.
func (v *view) revealComparison(of string, before, after ops.Content) *components.Reveal {
	q, err := url.ParseQuery(string(v.Ctx.Context().URI().QueryString()))
	if err != nil {
		return nil
	}
	q.Set("of", of)
	// The parameter "status" marks a background refresh. It is removed, because submitting the form must load a whole page.
	q.Del("status")
	q.Del(paramPart)
	return v.RevealForm(v.key, pathReveal+"?"+q.Encode(), before.HasSecrets() || after.HasSecrets())
}
