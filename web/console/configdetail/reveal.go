package configdetail

import (
	"net/url"

	"github.com/nacre-server/nacre/server/domain/config"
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
	revision := uint64(0)
	switch of {
	case ofVersion:
		revision, _ = parseVersionID(v.Ctx.Query("v"))
	case ofCompare:
		revision, _ = parseVersionID(v.Ctx.Query("from"))
	}
	var err error
	if name := v.Ctx.FormValue(fieldSecret); name != "" {
		if of == ofVersion || of == ofCompare {
			name = config.SecretKey(name) // diffs identify secrets by key; use it in the audit log
		}
		err = v.Secrets.RevealOne(v.key, revision, name)
	} else {
		err = v.Secrets.Reveal(v.key, revision)
	}
	if err != nil {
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

// showSecrets shows the content with a button to reveal each secret. e is the unmasked configuration.
func (v *view) showSecrets(m *views.Content, shown, e *config.Entry) {
	own := *shown
	var all []config.Secret
	own.Content, all = v.Configs.HideExcept(e, v.Secrets.Shown)
	v.showEntry(m, &own)
	if m.Reveal == nil {
		return
	}
	for _, s := range all {
		m.Secrets = append(m.Secrets, views.Secret{Name: s.Name, Title: i18n.Fill(components.SecretTextsIn(v.Words).RevealOne, s.Name), From: s.From, To: s.To, Shown: s.Shown})
	}
}

// addKeyButtons adds a reveal button to each secret in the list of changed keys.
func (v *view) addKeyButtons(m *history.Comparison) {
	if m.Reveal == nil || m.Keys == nil || v.Secrets.HideAll {
		return
	}
	for i := range m.Keys.Rows {
		if c := &m.Keys.Rows[i]; page.HasHidden([]byte(c.Before + c.After)) {
			c.Reveal = i18n.Fill(components.SecretTextsIn(v.Words).RevealOne, config.SecretKey(c.Key))
		}
	}
}

// addReveal adds a button that reveals the secrets in the content. If they are already revealed, the button
// downloads the content with its secrets instead.
func (v *view) addReveal(m *views.Content, e *config.Entry) {
	if !v.Secrets.Revealed {
		m.Reveal = v.Secrets.RevealForm(v.key, pathReveal+page.KeyQuery(v.key), page.HasHidden(e.Content))
		return
	}
	m.RawHref, m.GetHref = "", ""
	m.Reveal = &components.Reveal{Action: pathReveal + page.KeyQuery(v.key, "of", ofDownload, "get", "1"), CSRF: v.CSRF(), Text: components.SecretTextsIn(v.Words).Download}
}

// revealComparison returns the form that reveals the secrets in a comparison of contents, or nil if there are none
// to reveal.
func (v *view) revealComparison(of string, contents ...[]byte) *components.Reveal {
	hidden := v.Secrets.HideAll
	for _, c := range contents {
		hidden = hidden || page.HasHidden(v.Secrets.Hide(v.key, "", c))
	}
	q, err := url.ParseQuery(string(v.Ctx.Context().URI().QueryString()))
	if err != nil {
		return nil
	}
	q.Set("of", of)
	return v.Secrets.RevealForm(v.key, pathReveal+"?"+q.Encode(), hidden)
}
