package signin

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/views/errorpage"
	"github.com/nacre-server/nacre/views/login"
	"github.com/nacre-server/nacre/web/console/page"
)

// refuseForm says why a form wasn't processed. The console's script usually holds such a form back.
func (v *view) refuseForm() error {
	w := login.TextsIn(v.Words)
	signIn := errorpage.Link{Href: page.PathLogin, Text: v.Words.Frame.SignInElsewhere}
	switch {
	case !v.IsFromOwnPage() && !v.MayBeBehindProxy():
		return v.RejectForm()
	case v.User == nil && v.Ctx.Path() == page.PathLogout && !v.WantsJSON():
		return v.askLogin(fiber.StatusUnauthorized, "", w.SignedOut)
	case v.User == nil:
		return v.askToResend(fiber.StatusUnauthorized, w.SessionExpired, signIn)
	case v.IsOthersForm():
		return v.askToResend(fiber.StatusUnauthorized, w.OthersForm, signIn)
	case !v.IsOwnForm():
		return v.RejectForm()
	case v.NeedsTwoFactor():
		return v.askToResend(fiber.StatusForbidden, w.TwoFactorFirst, errorpage.Link{Href: page.PathTwoFactor, Text: w.SetUpTwoFactor})
	}
	return v.showNoAccess()
}

// askToResend leads to a step in another tab. The browser keeps the form, and sends it again when this tab is reloaded.
func (v *view) askToResend(status int, reason string, step errorpage.Link) error {
	if v.WantsJSON() {
		return v.JSON(status, fiber.Map{"error": v.Words.Faults.Expired})
	}
	frame := v.Frame(login.TextsIn(v.Words).NotProcessed, "")
	frame.AnswersForm = false // the script would drop the form from the browser's history
	step.InNewTab = true
	return v.RenderStatus(status, errorpage.Page(errorpage.Model{Page: frame, Text: reason, Next: step}))
}
