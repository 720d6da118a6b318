// Package signin implements login, with a password or through an SSO provider, and the account page.
package signin

import (
	"net/url"
	"slices"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/login"
	"github.com/nacre-server/nacre/web/console/page"
)

// Section contains the login, setup and account pages.
var Section = page.Section{
	Path:   page.PathLogin,
	Routes: routes,
}

func routes(r *page.Router) {
	on, own := page.With(newView), page.WithChecked(ownView)
	public, account := r.For(page.Public), r.For(page.Users)
	public.Get(page.PathLogin, on((*view).loginPage))
	public.Post(page.PathLogin, on((*view).login))
	if r.SSO != nil {
		public.Get(pathSSO, on((*view).redirectToProvider))
		public.Get(pathSSOReturn, on((*view).returnFromProvider))
	}
	public.Get(pathSetUp+":token", on((*view).setUpPage))
	public.Post(pathSetUp+":token", on((*view).setUp))
	account.Post(page.PathLogout, on((*view).logout))
	account.Get(page.PathAccount, own((*view).account))
	account.Post(page.PathAccount+"/password", own((*view).changePassword))
	account.Post(page.PathAccount+"/end", own((*view).endSessions))
	twoFactorRoutes(public, account)
	tokenRoutes(account)
}

type view struct {
	*page.Request
	own *ops.Account // only on the account pages
}

func newView(r *page.Request) *view { return &view{Request: r} }

func ownView(r *page.Request) (*view, error) {
	own, err := r.Ops.Accounts.Own(r.Caller())
	return &view{Request: r, own: own}, err
}

// Require responds to requests that lack a valid session, a valid CSRF token or the required permission. It also
// handles forms submitted by users who must set up a second factor first.
func Require(r *page.Request) error {
	v := newView(r)
	home := !v.IsWrite() && slices.Contains(page.HomePaths, v.Ctx.Path())
	switch {
	case v.IsWrite():
		return v.refuseForm()
	case v.User != nil:
		return v.showNoAccess()
	case v.WantsJSON() && !home:
		return v.JSON(fiber.StatusUnauthorized, fiber.Map{"error": v.Words.Faults.Expired})
	case !home:
		return v.Redirect(page.PathLogin + "?" + url.Values{"back": {v.Here()}}.Encode())
	case v.Ctx.Get("HX-Request") != "": // live.ts recognizes an expired session by the path of the login page
		return v.Redirect(page.PathLogin)
	}
	return v.loginPage()
}

// showNoAccess responds to a user who can't view the console.
func (v *view) showNoAccess() error {
	w := login.TextsIn(v.Words)
	if v.WantsJSON() {
		return v.JSON(fiber.StatusForbidden, fiber.Map{"error": w.ApplicationTitle})
	}
	return v.RenderStatus(fiber.StatusForbidden, login.NoAccessPage(login.NoAccess{
		Page: v.Frame(w.ApplicationTitle, ""), Texts: w, Text: i18n.Fill(w.ApplicationText, v.User.Name),
	}))
}
