package page

import (
	"encoding/base64"
	"encoding/json"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/console/page/cookie"
)

// cookieFlash is the cookie with the message for the next page.
const cookieFlash = "nacre_flash"

// maxFlashText is the length in bytes after which a message gets no more warnings.
const maxFlashText = 1200

// Flash is a message about the last action, shown on the next page.
type Flash struct {
	Text string `json:"t"`
	// Bad is set if the action failed.
	Bad bool `json:"b,omitempty"`
	// To is the URL that the undo form is sent to, and Undo contains the form's fields. Both are empty if the
	// action can't be undone.
	To   string         `json:"a,omitempty"`
	Undo []layout.Field `json:"u,omitempty"`
	// Next is a link to the next step. It has no text if there is none.
	Next components.Tab `json:"n,omitzero"`
}

// Done redirects to path and shows a message there. The last two parameters are the URL and the fields of the
// undo form. The URL is "" if the action can't be undone.
func (r *Request) Done(path, text, to string, undo ...layout.Field) error {
	return r.DoneWith(path, Flash{Text: text, To: to, Undo: undo})
}

// DoneWith redirects to path and shows the message f there.
func (r *Request) DoneWith(path string, f Flash) error {
	r.SetFlash(f)
	return r.Ctx.Redirect(path, fiber.StatusSeeOther)
}

// SetFlash shows a message on the next page, followed by the warnings about this request. If the message is too large
// for a cookie, SetFlash drops the undo form.
func (r *Request) SetFlash(f Flash) {
	for _, warning := range r.Ctx.Response().Header.PeekAll(nacos.HeaderWarning) {
		if len(f.Text) > maxFlashText {
			f.Text += " …"
			break
		}
		f.Text = strings.TrimSpace(f.Text + " " + i18n.Fill(edit.TextsIn(r.Words).ChangeWarning, string(warning)))
	}
	if !f.Fits() {
		f.To, f.Undo, f.Next = "", nil, components.Tab{}
	}
	cookie.Set(r.Ctx, cookieFlash, seal(r.Token, f.encode()), time.Minute)
}

// Translate returns the warning about a side effect of a change. Warnings about removed keys are in the user's language,
// and all other warnings are in English.
func (r *Request) Translate(d ops.Disturbance) string {
	if d.Deletes {
		return i18n.Fill(publish.ProgressTextsIn(r.Words).KeptAfterDeletion, d.Key.DataID, r.HostsOf(d), d.KeyList())
	}
	w := edit.TextsIn(r.Words)
	switch d.Effect {
	case ops.Kept:
		return i18n.Fill(w.ValuesKept, d.Key.DataID, d.KeyList())
	case ops.NeedsRestart:
		return i18n.Fill(w.RestartNeeded, d.Key.DataID, r.HostsOf(d), d.KeyList())
	}
	return r.InZone(d.String())
}

// HostsOf lists the hosts that a side effect of a change reaches, and names the nodes whose clients are unknown.
func (r *Request) HostsOf(d ops.Disturbance) string {
	switch w := &r.Words.Clients; {
	case len(d.Missing) == 0:
		return d.ClientList()
	case d.Clients == 0:
		return i18n.Fill(w.OnMissingNodes, clusterquery.NamesOf(d.Missing))
	default:
		return i18n.Fill(w.AndOnMissingNodes, d.ClientList(), clusterquery.NamesOf(d.Missing))
	}
}

func (f *Flash) encode() string {
	b, _ := json.Marshal(f) // encoding strings can't fail
	return base64.RawURLEncoding.EncodeToString(b)
}

// Fits reports whether the message fits into a cookie. By default, nginx answers 502 if the headers of a response
// exceed 4 KiB together.
func (f *Flash) Fits() bool { return len(f.encode()) < 2700 }

// seal signs text with the session's secret. The signature proves that this server created the undo form,
// because other servers on the same host can set cookies too.
func seal(secret, text string) string { return text + "." + Derive(secret, "flash "+text) }

// toast returns the pending message and deletes it. Partial refreshes (HX-Request) can't show messages, so
// for them toast returns nil and keeps the message for the next page.
func (r *Request) toast() *layout.Toast {
	sealed := cookie.Get(r.Ctx, cookieFlash)
	if sealed == "" || r.Ctx.Get("HX-Request") != "" {
		return nil
	}
	cookie.Set(r.Ctx, cookieFlash, "", -1)
	text, _, _ := strings.Cut(sealed, ".")
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || !Equal(sealed, seal(r.Token, text)) {
		return nil
	}
	var f Flash
	if json.Unmarshal(b, &f) != nil || f.Text == "" {
		return nil
	}
	return &layout.Toast{Text: f.Text, Failed: f.Bad, UndoAction: LocalPath(f.To), Undo: f.Undo, NextText: f.Next.Text, NextHref: LocalPath(f.Next.Href)}
}
