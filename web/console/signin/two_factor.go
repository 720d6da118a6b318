package signin

import (
	"fmt"
	"strings"

	"github.com/boombuler/barcode/qr"
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/login"
	"github.com/nacre-server/nacre/web/console/page"
)

const (
	pathCode     = page.PathLogin + "/code"
	pathNewToken = page.PathTokens + "/new"
)

func twoFactorRoutes(public, account *page.Router) {
	on := page.WithChecked(ownView)
	public.Post(pathCode, page.With(newView)((*view).enterCode))
	account.Get(page.PathTwoFactor, on(func(v *view) error { return v.showTwoFactor(fiber.StatusOK, login.TwoFactor{}) }))
	account.Post(page.PathTwoFactor, on((*view).enableTwoFactor))
	account.Post(page.PathTwoFactor+"/off", on((*view).disableTwoFactor))
}

// accountFrame returns the frame of the account page at a path, with the tabs that the user can open.
func (v *view) accountFrame(title, current string) layout.Page {
	w, p := login.AccountTextsIn(v.Words), v.Frame(title, "")
	if v.NeedsTwoFactor() { // the other pages are blocked until a second factor is set up
		return p
	}
	p.ItemName = w.Sections
	p.ItemTabs = []components.Tab{
		{Href: page.PathAccount, Text: login.TextsIn(v.Words).AccountTitle}, {Href: page.PathTokens, Text: w.Tokens}, {Href: page.PathTwoFactor, Text: w.TwoFactor},
	}
	for i := range p.ItemTabs {
		p.ItemTabs[i].Current = p.ItemTabs[i].Href == current
	}
	return p
}

// askCode shows the second step of a login.
func (v *view) askCode(status int, challenge, problem string) error {
	w := login.AccountTextsIn(v.Words)
	return v.RenderStatus(status, login.CodePage(login.Code{
		Page: v.Frame(w.EnterCode, ""), Texts: w, Problem: problem, Challenge: challenge, EntryToken: v.entryToken(),
		Back: page.LocalPath(v.Ctx.FormValue("back")),
	}))
}

// enterCode completes a login with a code.
func (v *view) enterCode() error {
	if !v.hasEntryToken() {
		return v.askLogin(fiber.StatusForbidden, v.Words.Faults.Forged, "")
	}
	challenge := v.Ctx.FormValue("challenge")
	token, err := v.Ops.Logins.WithCode(v.Ctx.UserContext(), challenge, v.Ctx.FormValue("code"), v.ClientIP(v.Ctx), v.Ctx.Get(fiber.HeaderUserAgent))
	switch fault.CodeOf(err) {
	case auth.CodeCode:
		return v.askCode(fiber.StatusUnauthorized, challenge, login.AccountTextsIn(v.Words).WrongCode)
	case auth.CodeChallenge, auth.CodeLogin: // CodeLogin: the password has just been changed
		return v.askLogin(fiber.StatusUnauthorized, login.AccountTextsIn(v.Words).TooLate, "")
	case auth.CodeLocked, auth.CodeBusy:
		return v.askCode(fiber.StatusTooManyRequests, challenge, v.limitError(err))
	}
	if err != nil {
		return err
	}
	return v.startSessionAt(token, page.LocalPath(v.Ctx.FormValue("back")))
}

func (v *view) showTwoFactor(status int, m login.TwoFactor) error {
	w := login.AccountTextsIn(v.Words)
	m.Page, m.Texts = v.accountFrame(w.TwoFactor, page.PathTwoFactor), w
	on, codesLeft := v.own.TwoFactor()
	m.SSO, m.On = v.User.Foreign(), on
	m.Code = components.Field{Name: "code", Label: w.Code, Hint: w.CodeHint, Required: true, Autocomplete: "one-time-code", MaxLength: "40", Error: m.Code.Error}
	m.Password = components.Field{Name: "password", Label: w.Password, Type: "password", Required: true, Autocomplete: "current-password", Error: m.Password.Error}
	switch {
	case m.SSO:
		m.Answer = []components.State{{Text: w.SSO}}
	case m.On:
		m.Code.Hint = ""
		if len(m.NewRecovery) == 0 { // nothing may lead away from codes that are shown once
			m.Scripts, m.TokenHref = w.ScriptsOn, pathNewToken
		}
		m.Answer = []components.State{{Kind: "good", Text: w.TurnedOn}, {Text: i18n.Fill(w.RecoveryLeft, v.Count(codesLeft))}}
	default:
		m.Answer = []components.State{{Kind: "good", Text: w.TurnedOff}, {Text: w.TwoFactorText}}
		m.Scripts, m.TokenHref = w.ScriptsOff, pathNewToken
		if v.NeedsTwoFactor() {
			m.Scripts, m.TokenHref = w.ScriptsRequired, ""
			m.Answer = []components.State{{Kind: "wait", Text: w.Required}}
		}
		if len(m.Secret) != len(auth.NewFactorSecret()) || strings.Trim(m.Secret, "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567") != "" {
			m.Secret = auth.NewFactorSecret()
		}
		var err error
		if m.QRPath, m.QRSize, err = qrPath(auth.FactorURL("Nacre "+v.Ctx.Hostname(), v.User.Name, m.Secret)); err != nil {
			return err
		}
		for i := 0; i < len(m.Secret); i += 4 {
			m.SecretText = strings.TrimSpace(m.SecretText + " " + m.Secret[i:i+4])
		}
	}
	return v.RenderStatus(status, login.TwoFactorPage(m))
}

// qrPath returns a QR code as an SVG path of its dark modules (squares), and the code's size including the quiet
// zone (margin).
func qrPath(text string) (path, size string, err error) {
	const quiet = 4
	code, err := qr.Encode(text, qr.M, qr.Unicode)
	if err != nil {
		return "", "", fmt.Errorf("create QR code: %w", err)
	}
	var b strings.Builder
	width := code.Bounds().Dx()
	for y := range width {
		for x := range width {
			if r, _, _, _ := code.At(x, y).RGBA(); r == 0 {
				fmt.Fprintf(&b, "M%d %dh1v1h-1z", x+quiet, y+quiet)
			}
		}
	}
	return b.String(), fmt.Sprint(width + 2*quiet), nil
}

func (v *view) enableTwoFactor() error {
	w := login.AccountTextsIn(v.Words)
	m := login.TwoFactor{Secret: v.Ctx.FormValue("secret")}
	codes, err := v.own.EnableTwoFactor(v.Ctx.UserContext(), v.Ctx.FormValue("password"), m.Secret, v.Ctx.FormValue("code"))
	switch fault.CodeOf(err) {
	case auth.CodeCode:
		m.Code.Error = w.WrongCode
		return v.showTwoFactor(fiber.StatusBadRequest, m)
	case auth.CodeLogin:
		m.Password.Error = w.WrongPassword
		return v.showTwoFactor(fiber.StatusBadRequest, m)
	case auth.CodeLocked, auth.CodeBusy:
		m.Problem = v.limitError(err)
		return v.showTwoFactor(fiber.StatusTooManyRequests, m)
	}
	if err != nil {
		return err
	}
	return v.showTwoFactor(fiber.StatusOK, login.TwoFactor{NewRecovery: codes})
}

func (v *view) disableTwoFactor() error {
	w := login.AccountTextsIn(v.Words)
	err := v.own.DisableTwoFactor(v.Ctx.UserContext(), v.Ctx.FormValue("code"))
	switch fault.CodeOf(err) {
	case auth.CodeCode:
		return v.showTwoFactor(fiber.StatusBadRequest, login.TwoFactor{Code: components.Field{Error: w.WrongCode}})
	case auth.CodeLocked, auth.CodeBusy:
		return v.showTwoFactor(fiber.StatusTooManyRequests, login.TwoFactor{Problem: v.limitError(err)})
	}
	if err != nil {
		return err
	}
	return v.Done(page.PathTwoFactor, w.TurnedOff, "")
}
