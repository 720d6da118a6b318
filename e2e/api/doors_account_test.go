package api

import (
	"fmt"
	"slices"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/nacre-server/nacre/server/domain/auth"
)

const newOwnPassword = "a password that is new 42"

// givenAccount creates the user {ns}, who is signed in to the console.
func givenAccount(w *world) {
	w.call("POST /users", `{"name":"{ns}","password":"{password}","permissions":[{"resource":"{ns}:*:*","action":"r"}]}`)
	w.signIn(w.ns)
}

// storedSessions lists the browsers of the sessions of the user {ns}.
func storedSessions(w *world) string {
	var agents []string
	for _, s := range w.Users().Sessions.List(w.ns) {
		agents = append(agents, s.Agent)
	}
	slices.Sort(agents)
	return fmt.Sprintf("%d sessions %q", len(agents), agents)
}

// signInElsewhere opens another session of the user {ns}, and returns its ID.
func signInElsewhere(w *world, agent string) string {
	token, err := w.Users().Logins.WithPassword(w.t.Context(), w.ns, password, "127.0.0.1", agent)
	if err != nil {
		w.t.Fatal(err)
	}
	_, session, _ := w.Users().Sessions.Find(token)
	return session.ID
}

func changePasswordAction() action {
	hasPassword := func(w *world, text string) bool { return w.Users().Accounts.HasPassword(w.t.Context(), w.ns, text) }
	return action{
		name: "change one's own password", given: givenAccount, want: []string{"new true"}, gone: []string{"old true"},
		stored: func(w *world) string {
			return fmt.Sprintf("old %t, new %t", hasPassword(w, password), hasPassword(w, newOwnPassword))
		},
		meanwhile: func(w *world) {
			if err := w.Users().Accounts.ResetPassword(w.t.Context(), auth.Actor{User: colleague}, w.ns, "set by a colleague 7"); err != nil {
				w.t.Fatal(err)
			}
		},
		doors: []door{{as: "{ns}", page: "/console/account", steps: []step{
			{form: "/console/account/password", set: map[string]string{"old": "{password}", "new": newOwnPassword, "again": newOwnPassword}},
		}}},
	}
}

func endSessionAction() action {
	return action{
		name: "end one's other session", stored: storedSessions, want: []string{"1 sessions"}, gone: []string{"laptop"},
		given: func(w *world) {
			givenAccount(w)
			w.set("session", signInElsewhere(w, "laptop"))
		},
		meanwhile: func(w *world) { signInElsewhere(w, "phone") }, survives: "phone",
		doors: []door{
			{as: "{ns}", page: "/console/account", steps: []step{{form: "/console/account/end", with: "session={session}"}}},
			{
				as: "{ns}", page: "/console/account", steps: []step{{form: "/console/account/end", with: "session=others"}},
				unguarded: "it locks out whoever else has signed in, so it must also end a session that is newer than the page",
			},
		},
	}
}

func signOutSelfAction() action {
	return action{
		name: "sign out", given: givenAccount, stored: storedSessions, want: []string{"0 sessions"},
		meanwhile: func(w *world) { signInElsewhere(w, "phone") }, survives: "phone",
		doors: []door{{as: "{ns}", page: "/console/account", steps: []step{{form: "/console/logout"}}}},
	}
}

// enableTwoFactor gives the user {ns} a new authenticator app, and returns one of its recovery codes.
func enableTwoFactor(w *world) string {
	appSecret := auth.NewFactorSecret()
	code, err := totp.GenerateCode(appSecret, time.Now())
	if err != nil {
		w.t.Fatal(err)
	}
	by := auth.Actor{User: w.ns, Session: w.Users().Sessions.List(w.ns)[0].ID}
	recovery, err := w.Users().Logins.EnableTwoFactor(w.t.Context(), by, password, appSecret, code)
	if err != nil {
		w.t.Fatal(err)
	}
	return recovery[0]
}

func turnOffOwnTwoFactorAction() action {
	return action{
		name: "turn off one's own two-factor login", want: []string{"two-factor false"},
		given: func(w *world) {
			givenAccount(w)
			w.set("code", enableTwoFactor(w))
		},
		stored:    func(w *world) string { return fmt.Sprint("two-factor ", w.Users().TwoFactor.Enabled(w.ns)) },
		unguarded: "its code is valid only for the authenticator app that is set up",
		doors: []door{{as: "{ns}", page: "/console/account/two-factor", steps: []step{
			{form: "/console/account/two-factor/off", set: map[string]string{"code": "{code}"}},
		}}},
	}
}
