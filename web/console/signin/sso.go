package signin

import (
	"encoding/base64"
	"regexp"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/login"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/cookie"
	"github.com/nacre-server/nacre/web/console/page/textview"
	"github.com/nacre-server/nacre/web/sso"
)

const (
	pathSSO       = page.PathLogin + "/sso"
	pathSSOReturn = pathSSO + "/return"
	cookieSSO     = "nacre_sso_"
	// maxBack is the maximum length in bytes of the URL to return to after the login. A cookie stores this
	// URL.
	maxBack = 2 << 10
	// ssoTimeout is the time limit for the login at the provider.
	ssoTimeout = 10 * time.Minute
)

// returnURL returns the URL to which the provider redirects the user after the login.
func (v *view) returnURL() string { return v.RequestedOrigin() + pathSSOReturn }

// redirectToProvider redirects the user to the SSO provider. A cookie stores the state of the login attempt.
func (v *view) redirectToProvider() error {
	if v.Ops.Logins.Setup.Needed() {
		return v.Redirect(page.PathLogin)
	}
	back := page.LocalPath(v.Ctx.Query("back", page.PathHome))
	if len(back) > maxBack {
		back = page.PathHome
	}
	return v.beginAttempt(back, false)
}

func (v *view) beginAttempt(back string, isRetry bool) error {
	to, attempt, err := v.SSO.Begin(v.returnURL(), isRetry, page.NewSecret)
	if err != nil {
		return v.showSSOError(err)
	}
	cookie.Set(v.Ctx, attemptCookie(attempt.State), base64.RawURLEncoding.EncodeToString([]byte(back))+"."+attempt.String(), ssoTimeout)
	return v.Redirect(to)
}

var unsafeInNames = regexp.MustCompile(`[^A-Za-z0-9]+`)

// attemptCookie returns the cookie name for a login attempt. Each attempt has its own cookie, so that several
// tabs can sign in at once.
func attemptCookie(state string) string {
	return cookieSSO + unsafeInNames.ReplaceAllString(state[:min(len(state), 8)], "")
}

// returnFromProvider completes the login after the provider has redirected the user back.
func (v *view) returnFromProvider() error {
	if v.Ops.Logins.Setup.Needed() { // the first user must be a local administrator
		return v.Redirect(page.PathLogin)
	}
	name := attemptCookie(v.Ctx.Query("state"))
	held := cookie.Get(v.Ctx, name)
	cookie.Set(v.Ctx, name, "", -1)
	back, text, _ := strings.Cut(held, ".")
	attempt, ok := sso.ParseAttempt(text)
	to, err := base64.RawURLEncoding.DecodeString(back)
	if !ok || err != nil {
		return v.showSSOError(fault.New(fault.Denied, "%s", login.TextsIn(v.Words).SSOTimeout))
	}
	if code := v.Ctx.Query("error"); code != "" {
		return v.handleRefusal(code, attempt, string(to))
	}
	who, err := v.SSO.Finish(v.Ctx.UserContext(), v.returnURL(), attempt, v.Ctx.Query("state"), v.Ctx.Query("code"))
	if err != nil {
		return v.showSSOError(err)
	}
	voucher := auth.ExternalIdentity{Name: who.Name, Account: who.Account, Roles: who.Roles, Mapped: v.SSO.Mapped(), Sent: who.Sent}
	token, err := v.Ops.Logins.WithSSO(v.Ctx.UserContext(), voucher, v.ClientIP(v.Ctx), v.Ctx.Get(fiber.HeaderUserAgent))
	if err != nil {
		return v.showSSOError(err)
	}
	v.startSession(token)
	if who.GroupsMissing != "" {
		v.Token = token
		v.SetFlash(page.Flash{Text: i18n.Fill(login.TextsIn(v.Words).SSONoGroups, textview.Short(who.GroupsMissing)), Bad: true})
	}
	return v.Redirect(page.LocalPath(string(to)))
}

// handleRefusal tries again with fewer scopes if that can help, and otherwise shows the provider's error.
func (v *view) handleRefusal(code string, attempt sso.Attempt, back string) error {
	w := login.TextsIn(v.Words)
	text := i18n.Fill(w.SSORefused, textview.Short(strings.TrimSpace(code+" "+v.Ctx.Query("error_description"))))
	if code == sso.ErrorScope {
		scopes, retry := v.SSO.Refused(attempt)
		if retry {
			return v.beginAttempt(back, true)
		}
		text = i18n.Fill(w.SSOScopes, text, strings.Join(scopes, ", "))
	}
	return v.showSSOError(fault.New(fault.Denied, "%s", text))
}

// showSSOError shows the login page with the reason why the SSO login failed.
func (v *view) showSSOError(err error) error {
	status := page.StatusOf(err)
	if status == fiber.StatusInternalServerError {
		return err
	}
	v.Ops.Logins.Log.RecordSSOFailure(v.Ctx.UserContext(), v.ClientIP(v.Ctx), err)
	if fault.CodeOf(err) == auth.CodeExists || fault.KindOf(err) == fault.Invalid {
		status = fiber.StatusForbidden
	}
	return v.askLogin(status, i18n.Fill(login.TextsIn(v.Words).SSOFailed, v.ErrorText(err)), "")
}
