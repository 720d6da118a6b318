// Package login contains the views for setup, login and the account.
package login

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
)

// Login is the login page. NoUsers reports whether the first user still has to be created.
type Login struct {
	layout.Page
	Texts      *Texts
	NoUsers    bool
	Example    string
	Problem    string
	Notice     string
	Back       string
	EntryToken string
	User       string
	// Directory reports whether users of an LDAP directory can log in.
	Directory bool
	// SSOURL is the URL of the SSO login, "" if SSO isn't configured.
	SSOURL string
	// SSOReturn is the URL to which the provider sends the user back.
	SSOReturn string
}

// NoAccess is shown to users who can't view the console.
type NoAccess struct {
	layout.Page
	Texts *Texts
	Text  string
}

// SetUp is the page of the one-time setup link.
type SetUp struct {
	layout.Page
	Texts *Texts
	// Closed and ClosedText explain why the setup link is no longer valid. Both are "" if the link is valid.
	Closed, ClosedText       string
	Action, EntryToken       string
	User                     components.Field
	Password, RepeatPassword components.Field
	// RestoreWait is the server's reason if it waits for a restore. The page then explains that, and has a form only with an Action.
	RestoreWait string
	// IsSubmitted means that the form is shown again, with its errors.
	IsSubmitted bool
}

// Account is the user's account page.
type Account struct {
	layout.Page
	Texts                    *Texts
	Sessions                 []Session
	OldPassword, NewPassword components.Field
	RepeatPassword           components.Field
	UserHidden               string
	// SSO means that the user signs in with SSO and has no local password.
	SSO bool
	// Directory means that the user signs in with the password of the LDAP directory.
	Directory bool
}

// Session is an active session of the user.
type Session struct {
	ID, IP, Browser string
	// Agent is the full user agent.
	Agent           string
	Since, LastSeen components.Moment
	Current         bool
}
