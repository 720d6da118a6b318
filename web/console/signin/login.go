package signin

import (
	"net/url"
	"strconv"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/lockout"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/login"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/cookie"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

const (
	// entryLifetime is how long the login form remains valid.
	entryLifetime = time.Hour
)

// entryToken returns the CSRF token for forms without a session. It must match a cookie, so that other sites
// can't sign a user in. Neighbouring hosts can set that cookie, so the form's origin is checked, too.
func (v *view) entryToken() string {
	token := cookie.Get(v.Ctx, cookieEntry)
	if len(token) != len(page.NewSecret()) {
		token = page.NewSecret()
	}
	cookie.Set(v.Ctx, cookieEntry, token, entryLifetime)
	return page.Derive(token, "entry")
}

func (v *view) hasEntryToken() bool {
	token := cookie.Get(v.Ctx, cookieEntry)
	return token != "" && page.Equal(page.Derive(token, "entry"), v.Ctx.FormValue("entry"))
}

func (v *view) loginPage() error {
	if v.User != nil {
		return v.Redirect(page.LocalPath(v.Ctx.Query("back", page.PathHome)))
	}
	said := ""
	if v.Ctx.Query("left") != "" {
		said = login.TextsIn(v.Words).SignedOut
	}
	return v.askLogin(fiber.StatusOK, "", said)
}

func (v *view) askLogin(status int, problem, said string) error {
	v.Ctx.Status(status)
	w := login.TextsIn(v.Words)
	elsewhere := ""
	if v.SSO != nil {
		elsewhere = pathSSO + "?" + url.Values{"back": {page.LocalPath(v.Value("back"))}}.Encode()
	}
	noUsers := v.Ops.Logins.Setup.Needed()
	if reason := v.RestoreWait(); reason != "" && noUsers {
		return v.Render(login.SetUpPage(login.SetUp{Page: v.Frame(w.WaitTitle, ""), Texts: w, RestoreWait: reason}))
	}
	if err := v.Ready(); err != nil && noUsers { // the cluster may have users that this node hasn't loaded
		noUsers = false
		problem = v.ErrorText(err)
	}
	return v.Render(login.LoginPage(login.Login{
		SSOURL: elsewhere, Directory: v.Ops.Logins.Directory.Configured(),
		Page: v.Frame(w.Title, ""), Texts: w, NoUsers: noUsers, Example: v.Origin() + SetUpPath("…"),
		Problem: problem, Notice: said, Back: page.LocalPath(v.Value("back")), EntryToken: v.entryToken(),
		User: textview.Short(v.Ctx.FormValue("username")), SSOReturn: v.returnURL(),
	}))
}

func (v *view) login() error {
	w := login.TextsIn(v.Words)
	if !v.hasEntryToken() {
		return v.askLogin(fiber.StatusForbidden, v.Words.Faults.Forged, "")
	}
	token, err := v.Ops.Logins.WithPassword(v.Ctx.UserContext(), v.Ctx.FormValue("username"), v.Ctx.FormValue("password"),
		v.ClientIP(v.Ctx), v.Ctx.Get(fiber.HeaderUserAgent))
	switch fault.CodeOf(err) {
	case auth.CodeNeedsCode:
		return v.askCode(fiber.StatusOK, auth.ChallengeOf(err), "")
	case auth.CodeLogin:
		return v.askLogin(fiber.StatusUnauthorized, w.WrongPassword, "")
	case auth.CodeExists:
		return v.askLogin(fiber.StatusForbidden, w.DirectoryNamesake, "")
	case auth.CodeOutOfDate:
		return v.askLogin(fiber.StatusServiceUnavailable, w.WrongOrOutOfDate, "")
	case auth.CodeLocked, auth.CodeBusy:
		return v.askLogin(fiber.StatusTooManyRequests, v.limitError(err), "")
	}
	if fault.CodeOf(err) == auth.CodeDirectory {
		return v.askLogin(fiber.StatusServiceUnavailable, w.DirectoryDown, "")
	}
	if err != nil {
		return err
	}
	return v.startSessionAt(token, page.LocalPath(v.Ctx.FormValue("back")))
}

// limitError returns the text for too many login attempts and sets the Retry-After header.
func (v *view) limitError(err error) string {
	if fault.CodeOf(err) == auth.CodeBusy {
		return login.TextsIn(v.Words).Busy
	}
	wait := lockout.RetryAfter(err)
	v.Ctx.Set(fiber.HeaderRetryAfter, strconv.Itoa(int(wait/time.Second)))
	return i18n.Fill(login.TextsIn(v.Words).Locked, v.Words.Time.For(wait))
}

// startSessionAt starts a session in the browser and redirects to a page.
func (v *view) startSessionAt(token, to string) error {
	v.startSession(token)
	return v.Redirect(to)
}

// startSession stores the session token in the browser. It ends the browser's previous session, whose token
// is overwritten.
func (v *view) startSession(token string) {
	if v.User != nil {
		if err := v.Ops.Logins.Sessions.Logout(v.Ctx.UserContext(), v.Token); err != nil {
			v.Log.Warn("end previous session failed", "user", v.User.Name, "error", err)
		}
	}
	cookie.SetSession(v.Ctx, token, v.BrowserAddress())
	cookie.Set(v.Ctx, cookieEntry, "", -1)
}

func (v *view) logout() error {
	if err := v.Ops.Logins.Sessions.Logout(v.Ctx.UserContext(), v.Token); err != nil {
		return err
	}
	cookie.DeleteSession(v.Ctx)
	return v.Redirect(page.PathLogin + "?left=1")
}

const (
	cookieEntry = "nacre_entry"
)
