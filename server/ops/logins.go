package ops

import (
	"context"

	"github.com/nacre-server/nacre/server/domain/auth"
)

// Logins finds out who sends a request, and records refusals. It comes before a Caller, so it takes none.
type Logins struct {
	identifier
	signIn
	// Required means that applications must log in.
	Required bool

	AccessTokens *auth.AccessTokens
	Clients      *auth.Clients
	Log          *auth.SecurityLog
	Sessions     interface {
		Use(token string) (*auth.User, *auth.Session, bool)
		Find(token string) (*auth.User, *auth.Session, bool)
		Await(ctx context.Context, token string) error
		Logout(ctx context.Context, token string) error
	}
	Setup interface {
		Needed() bool
		CheckToken(token string) error
		Complete(ctx context.Context, token, name, password, ip, agent string) (string, error)
	}
	TwoFactor interface {
		SetupRequired(*auth.User, *auth.Session) bool
	}
	Directory interface{ Configured() bool }
}

type identifier interface {
	Identify(ctx context.Context, c auth.Credentials) (*auth.User, error)
	CatchUp(ctx context.Context, m auth.Miss) error
	Current(u *auth.User) *auth.User
	ExplainRefusal(err error, otherHost bool) error
	RecordRejection(ctx context.Context, a auth.Attempt, err error) error
}

type signIn interface {
	WithPassword(ctx context.Context, name, password, ip, agent string) (string, error)
	WithCode(ctx context.Context, challenge, code, ip, agent string) (string, error)
	WithSSO(ctx context.Context, who auth.ExternalIdentity, ip, agent string) (string, error)
}

func newLogins(d *Deps) *Logins {
	if s := d.Users; s != nil {
		return &Logins{s, s.Logins, d.Auth, s.AccessTokens, s.Clients, s.Log, s.Sessions, s.Setup, s.TwoFactor, s.Directory}
	}
	return &Logins{Required: d.Auth}
}

// UserOfSession returns the user and the session of a token, nil if the session has ended or the user must set up a second
// factor first. It doesn't extend the session.
func (l *Logins) UserOfSession(token string) (*auth.User, *auth.Session) {
	if token == "" {
		return nil, nil
	}
	u, n, _ := l.Sessions.Find(token)
	if l.TwoFactor.SetupRequired(u, n) {
		return nil, nil
	}
	return u, n
}
