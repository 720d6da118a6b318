package auth

import (
	"errors"

	"github.com/nacre-server/nacre/server/base/fault"
)

// loginRequired starts the text of each fault that tells a client without a usable login what to do.
const loginRequired = "login required: "

const (
	sendLogin  = loginRequired + "send a user name and password, or an access token"
	setAuthOff = "; for a local server without logins, set auth: off"
)

var (
	// ErrNoLogin is the fault for a request without credentials.
	ErrNoLogin = fault.New(fault.Denied, sendLogin).WithCode(CodeLogin)
	// ErrOtherHost replaces ErrNoLogin if "auth: off" doesn't cover the request's host name.
	ErrOtherHost = fault.New(fault.Denied, loginRequired+"auth: off applies only to the host localhost or a loopback address; "+
		"use such an address, log in, or set insecure to open the server to everyone who can reach it").WithCode(CodeLogin)

	errNoLocalLogin = fault.New(fault.Denied, sendLogin+setAuthOff).WithCode(CodeLogin)
	errNoUsers      = fault.New(fault.Denied, loginRequired+"no user exists yet, so open the setup link in the server's log"+setAuthOff).
			WithCode(CodeLogin)
)

// IsNoLogin reports whether Identify refused a request because it has no credentials.
func IsNoLogin(err error) bool {
	return errors.Is(err, ErrNoLogin) || errors.Is(err, errNoLocalLogin) || errors.Is(err, ErrOtherHost)
}

// ExplainRefusal returns a fault that names the setting with which a client would need no login, if its login is missing or no
// user exists yet. It returns other errors unchanged. For otherHost, see Credentials.
func (s *Service) ExplainRefusal(err error, otherHost bool) error {
	isMissing := errors.Is(err, ErrNoLogin)
	hasNoUsers := fault.CodeOf(err) == CodeLogin && s.Setup.Needed() && !s.Directory.Configured()
	switch {
	case otherHost && (isMissing || hasNoUsers):
		return ErrOtherHost
	case s.suggestAuthOff && isMissing:
		return errNoLocalLogin
	case s.suggestAuthOff && hasNoUsers:
		return errNoUsers
	}
	return err
}
