package auth

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base32"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
)

// Setup creates the first administrator, through a setup link or from the server's settings.
type Setup struct {
	*store
	hasher     *passwords.Hasher
	accounts   *Accounts
	sessions   *Sessions
	localToken string        // secret of the setup link that only this process accepts
	sharedKey  func() []byte // see Options.SetUpKey
}

// Needed reports whether no user exists yet.
func (s *Setup) Needed() bool { return s.state.empty() }

// Token returns the secret of the setup link for creating the first administrator, or "" if a user
// exists. Without Options.SetUpKey, each process has its own secret.
func (s *Setup) Token() string {
	if !s.Needed() {
		return ""
	}
	return cmp.Or(s.sharedToken(), s.localToken)
}

// sharedToken returns the secret of the setup link that all nodes accept, or "" if there is none.
func (s *Setup) sharedToken() string {
	if s.sharedKey == nil {
		return ""
	}
	key := s.sharedKey()
	if key == nil {
		return ""
	}
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte("setup link"))
	return base32.StdEncoding.EncodeToString(mac.Sum(nil))[:len(s.localToken)]
}

// Complete creates the first administrator, opens a session and returns its token. It returns a Conflict fault
// with code CodeSetUp if a user already exists, a Denied fault with code CodeToken if the token of the setup
// link is wrong, and an Invalid fault if the name or password is invalid.
func (s *Setup) Complete(ctx context.Context, token, name, password, ip, agent string) (string, error) {
	if err := s.CheckToken(token); err != nil {
		return "", err
	}
	session, n := s.sessions.prepare(name, ip, agent)
	if err := s.addFirst(ctx, name, password, n); err != nil {
		return "", err
	}
	return session, nil
}

// CheckToken returns nil if the token of a setup link is valid, otherwise the fault that Complete would return.
func (s *Setup) CheckToken(token string) error {
	if !s.Needed() {
		return fault.New(fault.Conflict, "this link has already been used: the administrator exists; log in instead").WithCode(CodeSetUp)
	}
	own := subtle.ConstantTimeCompare([]byte(token), []byte(s.localToken)) == 1
	if !own && subtle.ConstantTimeCompare([]byte(token), []byte(cmp.Or(s.sharedToken(), s.localToken))) != 1 {
		return fault.New(fault.Denied, "this link has expired; use the latest one in the server log").WithCode(CodeToken)
	}
	return nil
}

// AddFirst creates the first administrator without a setup link. It does nothing if any user exists. It
// returns an Invalid fault if the name or password is invalid.
func (s *Setup) AddFirst(ctx context.Context, name, password string) (created bool, err error) {
	if !s.Needed() {
		return false, nil
	}
	err = s.addFirst(ctx, name, password, nil)
	if fault.CodeOf(err) == CodeSetUp {
		return false, nil // another node has just created the administrator
	}
	return err == nil, err
}

func (s *Setup) addFirst(ctx context.Context, name, password string, n *authpb.Session) error {
	if err := checkName(name); err != nil {
		return err
	}
	if err := passwords.Check(name, password); err != nil {
		return err
	}
	hash, err := s.hasher.Hash(ctx, password)
	if err != nil {
		return err
	}
	if err := s.accounts.dropLeftovers(ctx, name); err != nil {
		return err
	}
	_, err = s.submit(ctx, KindAddFirst, &authpb.AddFirst{Name: name, Hash: hash, Roles: []string{RoleAdmin}, AtMs: clock.Millis(s.clock), Session: n})
	return err
}
