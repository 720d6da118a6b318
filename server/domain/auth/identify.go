package auth

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Credentials are an application's access token, its user name and password, or both.
type Credentials struct {
	Token, Name, Password string
	// IP is the address of the application.
	IP string
	// Probe means that a request without credentials only finds out whether it needs any, which is no failed login.
	Probe bool
	// Inline means that the request is handled on a goroutine that must not wait. It must be false if the credentials have a password.
	Inline bool
	// AllowNetwork lets a request without a login act as the user that is configured for its IP range. FromProxy means
	// that IP is the address of a proxy. A request with FromProxy is never admitted by its address, because the real
	// client is unknown.
	AllowNetwork, FromProxy bool
	// OtherHost means that the request needs a login only because "auth: off" doesn't cover its host name.
	OtherHost bool
}

// PlaceholderToken is the token that a login with wrong credentials gets while authentication is off, as in Nacos. It
// lets an SDK start even if it is configured with a user that the server doesn't know.
const PlaceholderToken = "AUTH_DISABLED"

// Identify authenticates an application and returns its user. It tries the token first, and then the password. If both
// are wrong, it returns the token's fault. A request with neither acts as the user that is configured for its IP range,
// if there is one and c.AllowNetwork is set. Otherwise, such a request gets ErrNoLogin.
func (s *Service) Identify(ctx context.Context, c Credentials) (*User, error) {
	u, err := s.identify(ctx, c)
	isBareProbe := c.Probe && c.Token == "" && c.Name == ""
	if err != nil && isBareProbe {
		return nil, s.ExplainRefusal(err, c.OtherHost)
	}
	if err != nil && !errors.Is(err, ErrMustWait) {
		name := cmp.Or(c.Name, s.AccessTokens.userNameOf(c.Token))
		return nil, s.RecordRejection(ctx, Attempt{Name: name, IP: c.IP}, s.ExplainRefusal(err, c.OtherHost))
	}
	return u, err
}

func (s *Service) identify(ctx context.Context, c Credentials) (*User, error) {
	hasPassword := c.Name != "" && c.Password != ""
	hasToken := c.Token != "" && c.Token != PlaceholderToken
	if c.AllowNetwork && !hasPassword && !hasToken {
		if u, err := s.Networks.admit(ctx, c); u != nil || err != nil {
			return u, err
		}
	}
	if hasToken || c.Token != "" && !c.OtherHost {
		u, err := s.AccessTokens.Check(ctx, c.Token, Miss{Inline: c.Inline})
		if err != nil && hasPassword {
			if u, wrong := s.Clients.Check(ctx, c.Name, c.Password, c.IP); wrong == nil {
				return u, nil
			}
		}
		return u, err
	}
	if hasPassword {
		return s.Clients.Check(ctx, c.Name, c.Password, c.IP)
	}
	return nil, ErrNoLogin
}

// RecordRejection counts a rejected client and writes the rejection to the log and the audit log. Identical
// rejections are logged at most once in ten minutes. It returns err.
func (s *Service) RecordRejection(ctx context.Context, a Attempt, err error) error {
	if s.onRejected != nil {
		s.onRejected(fault.CodeOf(err))
	}
	s.Log.logRejection("application request denied", a.Name, a.IP, err)
	s.Log.RecordDenial(ctx, a, err)
	return err
}

// NotAuthorized is the message of Nacos for a user who lacks a permission.
const NotAuthorized = "Code: 403, Message: authorization failed!."

// userNotFound is the message of Nacos for a login that is wrong or missing.
const userNotFound = "Code: 401, Message: User not found! Please check user exist or password is right!."

// Refusal returns the message that Nacos sends to a rejected client, or "" if err has another cause. SDKs
// check the code in the message, and their users search for its text. If the login is missing, what to do follows that text.
func Refusal(err error) string {
	switch fault.CodeOf(err) {
	case CodeLogin:
		if advice, isMissing := strings.CutPrefix(fault.TextOf(err), loginRequired); isMissing {
			return userNotFound + " Login required: " + advice
		}
		return userNotFound
	case CodeForged:
		return "Code: 401, Message: token invalid!."
	case CodeExpired:
		return "Code: 401, Message: token expired!."
	case CodeMayNot:
		if strings.HasSuffix(fault.TextOf(err), viewOnly) {
			return strings.TrimSuffix(NotAuthorized, ".") + viewOnly
		}
		return NotAuthorized
	case CodeNeedsCode:
		return "Code: 401, Message: " + fault.TextOf(err) + "!."
	}
	return ""
}

// userKey is the context key of a request's user.
type userKey struct{}

// WithUser returns a context for requests of the authenticated user u.
func WithUser(ctx context.Context, u *User) context.Context {
	return context.WithValue(ctx, userKey{}, u)
}

// UserOf returns the authenticated user of the request of ctx, nil if there is none.
func UserOf(ctx context.Context) *User {
	u, _ := ctx.Value(userKey{}).(*User)
	return u
}
