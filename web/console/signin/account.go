package signin

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/login"
	"github.com/nacre-server/nacre/web/console/page"
)

func (v *view) account() error { return v.showAccount(fiber.StatusOK, "", "", "") }

func (v *view) showAccount(status int, oldProblem, newProblem, againProblem string) error {
	v.Ctx.Status(status)
	w := login.TextsIn(v.Words)
	m := login.Account{
		Page: v.Frame(w.AccountTitle, ""), Texts: w, Tabs: v.accountTabs(page.PathAccount), UserHidden: v.User.Name, SSO: v.User.Foreign(), Directory: v.User.InDirectory(),
		OldPassword:    components.Field{Name: "old", Label: w.OldPassword, Type: "password", Required: true, Autocomplete: "current-password", Error: oldProblem},
		NewPassword:    page.PasswordField(v.Request, "new", w.NewPassword, newProblem),
		RepeatPassword: components.Field{Name: "again", Label: w.SetUpAgain, Type: "password", Required: true, Autocomplete: "new-password", Error: againProblem},
	}
	for _, s := range v.Auth.Sessions.List(v.User.Name) {
		m.Sessions = append(m.Sessions, login.Session{
			ID: s.ID, IP: s.IP, Browser: browserName(v.Words, s.Agent), Agent: s.Agent,
			Since: v.Moment(s.CreatedMs), LastSeen: v.Moment(v.Auth.Sessions.LastSeen(s.ID)), Current: s.ID == v.Session.ID,
		})
	}
	return v.Render(login.AccountPage(m))
}

func (v *view) changePassword() error {
	w := login.TextsIn(v.Words)
	password := v.Ctx.FormValue("new")
	if password != v.Ctx.FormValue("again") {
		return v.showAccount(fiber.StatusBadRequest, "", "", w.PasswordDiffer)
	}
	err := v.Auth.Logins.ChangePassword(v.Ctx.UserContext(), v.AuthActor(), v.User.Name, v.Ctx.FormValue("old"), password)
	switch fault.CodeOf(err) {
	case auth.CodeLogin:
		return v.showAccount(fiber.StatusBadRequest, w.OldPasswordWrong, "", "")
	case auth.CodeLocked, auth.CodeBusy:
		return v.showAccount(fiber.StatusTooManyRequests, v.limitError(err), "", "")
	case auth.CodePassword:
		return v.showAccount(fiber.StatusBadRequest, "", page.PasswordProblem(v.Request, password), "")
	}
	if err != nil {
		return err
	}
	return v.Done(page.PathAccount, w.PasswordChanged, "")
}

func (v *view) endSessions() error {
	w := login.TextsIn(v.Words)
	if id := v.Ctx.FormValue("session"); id != "others" {
		if _, err := v.Auth.Sessions.End(v.Ctx.UserContext(), v.AuthActor(), id); err != nil {
			return err
		}
		return v.Done(page.PathAccount, w.SessionEnded, "")
	}
	n, err := v.Auth.Sessions.EndAll(v.Ctx.UserContext(), v.AuthActor(), v.User.Name, v.Session.ID)
	if err != nil {
		return err
	}
	return v.Done(page.PathAccount, i18n.Fill(w.SessionsEnded, v.Count(n)), "")
}
