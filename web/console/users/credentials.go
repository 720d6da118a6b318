package users

import (
	"cmp"
	"net/url"
	"strings"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/login"
	views "github.com/nacre-server/nacre/views/users"
	"github.com/nacre-server/nacre/web/console/page"
)

const (
	pathTwoFactor       = page.PathUsers + "/two-factor"
	pathTwoFactorPolicy = pathTwoFactor + "/policy"
)

// twoFactorPolicy returns the form that sets who must use two-factor login.
func (v *view) twoFactorPolicy() *views.TwoFactorPolicy {
	w := login.AccountTextsIn(v.Words)
	who, minimum := v.admin.TwoFactor.Policy()
	m := &views.TwoFactorPolicy{Title: w.Policy, Text: w.PolicyText, Label: w.PolicyLabel, Action: pathTwoFactorPolicy, Manual: v.ManualLink(page.HelpTwoFactor)}
	t := views.TextsIn(v.Words)
	m.Current = cmp.Or(map[string]string{auth.TwoFactorForAdmins: t.TwoFactorForAdmins, auth.TwoFactorForAll: t.TwoFactorForAll}[who],
		t.TwoFactorOptional)
	allowed := false
	for _, o := range []components.Option{{Value: auth.TwoFactorOptional, Text: w.PolicyOff}, {Value: auth.TwoFactorForAdmins, Text: w.PolicyAdmins}, {Value: auth.TwoFactorForAll, Text: w.PolicyAll}} {
		if o.Value == minimum && o.Value != auth.TwoFactorOptional {
			m.Text += " " + i18n.Fill(w.PolicySetting, o.Text)
		}
		if allowed = allowed || o.Value == minimum; allowed {
			o.Selected = o.Value == who
			m.Options = append(m.Options, o)
		}
	}
	return m
}

func (v *view) setTwoFactorPolicy() error {
	if err := v.admin.TwoFactor.SetPolicy(v.Ctx.UserContext(), v.admin.By, v.Ctx.FormValue("who")); err != nil {
		return err
	}
	return v.Done(page.PathUsers, login.AccountTextsIn(v.Words).PolicySaved, "")
}

// revokeField is the checkbox that revokes a user's API tokens together with the old password.
const revokeField = "revokeTokens"

// nameTokens adds the API tokens that a user holds to the dialogs that delete the user and set the password.
func (v *view) nameTokens(m *views.User, u *auth.User) {
	w := login.AccountTextsIn(v.Words)
	ending, staying := v.admin.HeldTokens(u.Name)
	note := ""
	if len(staying) > 0 {
		note = i18n.Fill(w.KeepsTokens, strings.Join(apitoken.Labels(staying), ", "))
	}
	if m.Remove != nil {
		m.Remove.Text, m.Remove.Note = w.WithRevoked(m.Remove.Text, apitoken.Labels(ending)), note
	}
	if m.Password == nil {
		return
	}
	m.Password.Note = note
	if len(ending) > 0 {
		label := i18n.Fill(w.RevokeHeld, strings.Join(apitoken.Labels(ending), ", "))
		m.Password.Options = []components.Check{{Name: revokeField, Value: "true", Label: label}}
	}
}

// addCredentials adds the user's API tokens and two-factor login to the user's page.
func (v *view) addCredentials(m *views.User, u *auth.User) {
	w := login.AccountTextsIn(v.Words)
	tokens := components.Fact{Name: w.Tokens, Value: v.Count(len(v.Ops.Accounts.Tokens(v.Caller(), u.Name)))}
	tokens.More, tokens.MoreHref = views.TextsIn(v.Words).ShowTokens, page.PathTokens+"?"+url.Values{"user": {u.Name}}.Encode()
	m.Facts = append(m.Facts, tokens)
	if usesProvider(u) {
		t := views.TextsIn(v.Words)
		logins := page.PathAudit + "?" + url.Values{"actor": {u.Name}, "action": {"login"}}.Encode()
		m.Facts = append(m.Facts, components.Fact{Name: t.ProviderGroups, Value: t.ProviderGroupsText, More: t.ShowLogins, MoreHref: logins})
	}
	if u.Foreign() {
		return
	}
	state := w.Off
	if v.admin.TwoFactor.Enabled(u.Name) {
		state = w.On
		if u.Name != v.User.Name {
			t := views.TextsIn(v.Words)
			m.RemoveTwoFactor = &components.Confirm{
				ID: "remove-two-factor", Title: i18n.Fill(t.RemoveTwoFactorTitle, u.Name), Text: t.RemoveTwoFactorText, Unaffected: t.RemoveTwoFactorStays,
				Action: pathTwoFactor, Button: t.RemoveTwoFactor, Hidden: [][2]string{{"user", u.Name}}, CSRF: v.CSRF(), Words: &v.Words.Parts,
			}
		}
	}
	m.Facts = append(m.Facts, components.Fact{Name: w.TwoFactor, Value: state})
}

// disableTwoFactor turns two-factor login off for a user who has lost the device.
func (v *view) disableTwoFactor(u *auth.User) error {
	if u.Name == v.User.Name { // turning it off for one's own account requires a code
		return v.Redirect(page.PathAccount + "/two-factor")
	}
	if err := v.admin.TwoFactor.Disable(v.Ctx.UserContext(), v.admin.By, u.Name, ""); err != nil {
		return err
	}
	return v.Done(page.UserURL(u.Name), i18n.Fill(views.TextsIn(v.Words).TwoFactorRemoved, u.Name), "")
}
