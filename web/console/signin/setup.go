package signin

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/setuplink"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/login"
	"github.com/nacre-server/nacre/web/console/page"
)

const pathSetUp = setuplink.Path

// SetUpPath returns the path of the one-time link for creating the first administrator.
func SetUpPath(token string) string { return pathSetUp + token }

func (v *view) setUpPage() error {
	if err := v.Ops.Logins.Setup.CheckToken(v.Ctx.Params("token")); err != nil {
		return v.setUpClosed(err)
	}
	return v.askSetUp(fiber.StatusOK, login.SetUp{})
}

// setUpClosed explains why the setup link is no longer valid.
func (v *view) setUpClosed(err error) error {
	w := login.TextsIn(v.Words)
	m := login.SetUp{Page: v.Frame(w.SetUpTitle, ""), Texts: w, RestoreWait: v.RestoreWait()}
	switch fault.CodeOf(err) {
	case auth.CodeSetUp:
		v.Ctx.Status(fiber.StatusGone)
		m.Closed, m.ClosedText = w.SetUpUsed, w.SetUpUsedText
	case auth.CodeToken:
		v.Ctx.Status(fiber.StatusForbidden)
		m.Closed, m.ClosedText = v.Words.Faults.Title, w.SetUpWrong
	default:
		return err
	}
	return v.Render(login.SetUpPage(m))
}

func (v *view) askSetUp(status int, m login.SetUp) error {
	v.Ctx.Status(status)
	w := login.TextsIn(v.Words)
	m.Page, m.Texts, m.Action, m.EntryToken = v.Frame(w.SetUpTitle, ""), w, SetUpPath(v.Ctx.Params("token")), v.entryToken()
	if m.RestoreWait = v.RestoreWait(); m.RestoreWait != "" {
		m.Page = v.Frame(w.WaitTitle, "")
	}
	m.IsSubmitted = v.Ctx.Method() == fiber.MethodPost
	user := v.Ctx.FormValue("username")
	if user == "" {
		user = "nacos"
	}
	m.User = components.Field{Name: "username", Label: w.SetUpUser, Value: user, Required: true,
		Autocomplete: "username", Error: m.User.Error, Hint: w.UserRule}
	m.Password = page.PasswordField(v.Request, "password", w.SetUpPassword, m.Password.Error)
	m.Password.Autofocus = m.RestoreWait == "" || m.IsSubmitted
	m.RepeatPassword = components.Field{Name: "again", Label: w.SetUpAgain, Type: "password", Required: true, Autocomplete: "new-password", Error: m.RepeatPassword.Error}
	return v.Render(login.SetUpPage(m))
}

func (v *view) setUp() error {
	w := login.TextsIn(v.Words)
	if !v.hasEntryToken() {
		return v.RejectForm()
	}
	if err := v.Ops.Logins.Setup.CheckToken(v.Ctx.Params("token")); err != nil {
		return v.setUpClosed(err)
	}
	password := v.Ctx.FormValue("password")
	if password != v.Ctx.FormValue("again") {
		return v.askSetUp(fiber.StatusBadRequest, login.SetUp{RepeatPassword: components.Field{Error: w.PasswordDiffer}})
	}
	token, err := v.Ops.Logins.Setup.Complete(v.Ctx.UserContext(), v.Ctx.Params("token"), v.Ctx.FormValue("username"),
		password, v.ClientIP(v.Ctx), v.Ctx.Get(fiber.HeaderUserAgent))
	switch fault.CodeOf(err) {
	case auth.CodePassword:
		return v.askSetUp(fiber.StatusBadRequest, login.SetUp{Password: components.Field{Error: page.PasswordProblem(v.Request, password)}})
	case auth.CodeName:
		return v.askSetUp(fiber.StatusBadRequest, login.SetUp{User: components.Field{Error: w.UserRule}})
	case auth.CodeSetUp, auth.CodeToken:
		return v.setUpClosed(err)
	}
	if err != nil {
		return err
	}
	return v.startSessionAt(token, page.PathHome)
}
