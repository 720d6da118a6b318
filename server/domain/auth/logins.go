package auth

import (
	"context"
	"encoding/base32"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
)

// maxHashing is the maximum number of console passwords that are hashed concurrently. maxHashWaiting is the
// maximum number that wait for a free slot. It exceeds maxAddressFailures, so that one address can't fill the queue.
const maxHashing, maxHashWaiting = 2, 32

// Logins authenticates people; applications use Clients. It opens sessions and handles the account changes that
// require the user's password.
type Logins struct {
	*store
	log       *SecurityLog
	hasher    *passwords.Hasher
	attempts  *attemptLimiter
	accounts  *Accounts
	sessions  *Sessions
	twoFactor *TwoFactor
	directory *Directory
	clients   *Clients

	auditTrail func(ctx context.Context, user string, sinceMs int64) []journal.AuditRecord // see Options.AuditTrail
}

// WithPassword opens a session and returns its token, which is not stored anywhere. For unknown users and
// wrong passwords it returns the same Denied fault with code CodeLogin, after the same time. Local users take
// precedence over LDAP users. If the directory is down, WithPassword returns an Unavailable fault with code
// CodeDirectory. A node that can't catch up returns the fault of Service.CatchUp instead of CodeLogin.
//
// A user name is locked after 5 failures, even if no such user exists. WithPassword then returns a Limited fault
// with code CodeLocked; see lockout.RetryAfter. Failures for other names only slow the address down; see attemptLimiter.
// If there are too many concurrent logins, it returns a Limited fault with code CodeBusy.
//
// If the password is correct and the user logs in with a second factor, WithPassword returns a Denied fault
// with code CodeNeedsCode. Call WithCode with its ChallengeOf next.
func (l *Logins) WithPassword(ctx context.Context, name, password, ip, agent string) (string, error) {
	u, err := l.verify(ctx, name, password, ip)
	if err != nil {
		if fault.CodeOf(err) != CodeNeedsCode {
			l.log.RecordDenial(ctx, Attempt{Name: name, IP: ip}, err)
		}
		return "", err
	}
	return l.sessions.open(ctx, u, ip, agent)
}

// WithCode completes a login that needs a code of the user's authenticator app, or a recovery code. It opens
// a session and returns its token. It returns a Denied fault with code CodeCode if the code is wrong or was
// used before, and with CodeChallenge if the login must be started again. Wrong codes count as failed logins;
// see WithPassword.
func (l *Logins) WithCode(ctx context.Context, challenge, code, ip, agent string) (string, error) {
	u, f := l.twoFactor.challenged(challenge)
	if u == nil {
		if err := l.CatchUp(ctx, Miss{}); err != nil {
			return "", err
		}
		u, f = l.twoFactor.challenged(challenge)
	}
	if u == nil {
		return "", fault.New(fault.Denied, "the login took too long; enter your password again").WithCode(CodeChallenge)
	}
	if err := l.twoFactor.checkCode(ctx, f, code, ip); err != nil {
		l.log.RecordDenial(ctx, Attempt{Name: u.Name, IP: ip, Request: "second factor"}, err)
		return "", err
	}
	return l.sessions.open(ctx, u, ip, agent)
}

// Check verifies a name and password like WithPassword, but returns the user instead of opening a session.
// Like Clients.Check, it also accepts an API token as the password, which users with a second factor must
// use.
func (l *Logins) Check(ctx context.Context, name, password, ip string) (*User, error) {
	if apitoken.IsSecret(password) {
		return l.clients.Check(ctx, name, password, ip)
	}
	u, err := l.verify(ctx, name, password, ip)
	if fault.CodeOf(err) == CodeNeedsCode {
		return nil, applicationNeedsToken(u.Name)
	}
	return u, err
}

// verify checks a name and password and returns the user. If the user also needs a code, it returns both the user
// and the CodeNeedsCode fault; see WithPassword.
func (l *Logins) verify(ctx context.Context, name, password, ip string) (_ *User, err error) {
	try, err := l.attempts.begin(l.twoFactor.lockKey(name), name, ip)
	if err != nil {
		return nil, err
	}
	outOfDate := l.CatchUp(ctx, Miss{})
	defer func() {
		try.end(ctx, err) // A wrong password counts toward the lockout, even if this node may be out of date.
		if outOfDate != nil && fault.CodeOf(err) == CodeLogin {
			err = outOfDate
		}
	}()
	u := l.state.User(name)
	known, err := try.matches(ctx, l.hasher, u, password)
	if err != nil {
		return nil, err
	}
	placeholder := known && l.state.hasPlaceholder(u, password)
	if placeholder {
		l.log.logPlaceholder(name, ip)
	}
	if !known || placeholder {
		if u, err = try.askDirectory(ctx, name, password); err != nil {
			return nil, err
		}
	}
	l.log.logDefaultPassword(name, password)
	return u, l.twoFactor.codeRequired(u) // if a code is required, only the code resets the failure count
}

func invalidCredentials() *fault.Error {
	return fault.New(fault.Denied, "incorrect user name or password").WithCode(CodeLogin)
}

// ChangePassword changes a user's password and ends the user's sessions except by.Session. It returns a
// Denied fault with code CodeLogin if the old password is wrong, and a Limited fault in the same cases as
// WithPassword. It returns an Invalid fault with code CodePassword if the new password is unacceptable, and a
// Conflict fault with code CodeChanged if the password was changed concurrently.
func (l *Logins) ChangePassword(ctx context.Context, by Actor, name, old, new string) error {
	if by.User != name {
		return fault.New(fault.Denied, "permission denied: only %q can change this password", name)
	}
	u, err := l.verify(ctx, name, old, by.IP)
	if err == nil && u.Name != name { // the password matched the LDAP user with this name instead
		err = invalidCredentials()
	}
	if err != nil && fault.CodeOf(err) != CodeNeedsCode {
		l.log.RecordDenial(ctx, Attempt{Name: name, IP: by.IP, Request: "change of the password"}, err)
		return err
	}
	if new == old {
		return fault.New(fault.Invalid, "the new password must differ from the old one").WithCode(CodePassword)
	}
	if err := passwords.Check(name, new); err != nil {
		return err
	}
	return l.accounts.setPassword(ctx, by, u, new)
}

// EnableTwoFactor enables two-factor login for the actor, who must confirm it with the password and a code
// for the new secret. It returns recovery codes, which are not stored. It returns the faults of
// ChangePassword for a wrong password, a Denied fault with code CodeCode for a wrong code, and a Conflict
// fault if two-factor login is already on.
func (l *Logins) EnableTwoFactor(ctx context.Context, by Actor, password, secret, code string) ([]string, error) {
	u := l.state.User(by.User)
	switch raw, err := base32.StdEncoding.DecodeString(secret); {
	case u == nil:
		return nil, unknownUser(by.User)
	case u.Foreign():
		return nil, hasNoPassword(by.User)
	case l.twoFactor.Enabled(by.User):
		return nil, fault.New(fault.Conflict, "two-factor login is already on for %q", by.User).WithCode(CodeExists)
	case err != nil || len(raw) != factorSecretSize:
		return nil, fault.New(fault.Invalid, "invalid secret; reload the page")
	}
	found, err := l.verify(ctx, by.User, password, by.IP)
	// The password may have matched the LDAP user with this name instead.
	if err == nil && found.Name != by.User {
		err = invalidCredentials()
	}
	if err != nil {
		l.log.RecordDenial(ctx, Attempt{Name: by.User, IP: by.IP, Request: "two-factor login"}, err)
		return nil, err
	}
	return l.twoFactor.enable(ctx, by, secret, code)
}

// hashToCompare returns the hash of u's password, or a dummy if u is nil or has no password of its own.
func hashToCompare(h *passwords.Hasher, u *User) string {
	if u == nil || u.Foreign() {
		return h.DummyHash()
	}
	return u.Hash
}
