package page

import (
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/views/components"
)

// Reveal lets the rest of this request show the secret of k with this name, or all for ""; see ops.Configs.Reveal.
func (r *Request) Reveal(k config.Key, name string) (err error) {
	r.Lens, err = r.Ops.Configs.Reveal(r.Caller(), k, name)
	return err
}

// RevealForm returns the form that reloads the page with the secrets of k revealed. It returns nil if the page has
// no hidden secrets, or if the user may not see them. `action` is the form's action URL.
func (r *Request) RevealForm(k config.Key, action string, hidden bool) *components.Reveal {
	if !hidden || r.Lens.ShowsAll() || !r.Caller().May(auth.Read, auth.OfConfig(k)) {
		return nil
	}
	return &components.Reveal{Action: action, CSRF: r.CSRF(), Text: components.SecretTextsIn(r.Words).Reveal}
}
