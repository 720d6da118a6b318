package auth

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
)

const (
	// tokenGrace is how long an expired token is still accepted, because some SDKs renew late when a server
	// didn't respond.
	tokenGrace = TokenLife / 30 // 10 minutes
	// recentLogin is how long after the login an access token counts as the password that it was issued for.
	recentLogin = 15 * time.Minute
	// maxClockSkew is the tolerated clock difference between two nodes.
	maxClockSkew = time.Minute
	// maxTokens is the maximum number of cached tokens.
	maxTokens = 50_000
)

// AccessTokens issues and verifies the signed tokens that applications receive when they log in.
type AccessTokens struct {
	*store
	apiTokens *APITokens
	sessions  *Sessions
	keys      func() [][]byte // see Options.TokenKeys
	nacosKey  []byte

	mu     sync.RWMutex
	claims map[string]claim // of verified tokens, because clients send their token with each request
}

type claim struct {
	user    string
	expires time.Time
	// created is the user's CreatedMs, which distinguishes the user from others with the same name. It is nil in
	// the tokens of Nacos.
	created *int64
	// byNacos reports whether a former Nacos server issued the token.
	byNacos bool
	// password is the passwordStamp of the user at the login. It is "" in the tokens of Nacos and of the previous release.
	password string
	// session is the ID of the session with which the token ends, nil for none.
	session []byte

	// holder and markID are derived from the user, and are renewed when the user changes.
	holder tokenHolder
	markID string
}

// issuedTo reports whether the token was issued to u, and not to an earlier user with the same name. `replaced`
// means that such an earlier user is known to have existed.
func (c claim) issuedTo(u *User, replaced bool) bool {
	if c.created != nil {
		return *c.created == u.CreatedMs
	}
	if c.byNacos && !replaced { // the user may have been imported from Nacos after the token was issued
		return true
	}
	return c.expires.Add(maxClockSkew-TokenLife).UnixMilli() >= u.CreatedMs
}

// TokenExpiredText is the reason for refusing an access token that is too old.
const TokenExpiredText = "the access token has expired; log in again"

// errNoKey means that the signing key hasn't been loaded yet, because the database was unreachable at
// startup.
var errNoKey = fault.New(fault.Unavailable, "logins are unavailable: the server is waiting for its database")

// Issue returns an access token for u that is valid for TokenLife. It has the format of Nacos' tokens. It
// returns an Unavailable fault while the signing key isn't loaded.
func (at *AccessTokens) Issue(u *User) (string, error) { return at.issue(u, "") }

// IssueForCommand is like Issue for the login of the command line. It opens a session, and the token ends with it. If the
// session can't be stored, the token has none, because operators need their login to repair the server.
func (at *AccessTokens) IssueForCommand(ctx context.Context, u *User, ip string) (string, error) {
	if at.outage.isActive() {
		return at.Issue(u)
	}
	id, err := at.sessions.openForCommand(ctx, u, ip)
	if err != nil && fault.KindOf(err) == fault.Denied {
		return "", err
	}
	return at.issue(u, id)
}

func (at *AccessTokens) issue(u *User, session string) (string, error) {
	keys := at.keys()
	if len(keys) == 0 {
		return "", errNoKey
	}
	claims := jwt.MapClaims{"sub": u.Name, "exp": at.clock.Now().Add(TokenLife).Unix(), "created": u.CreatedMs, "stamp": u.passwordStamp()}
	if session != "" {
		claims["sid"] = session
	}
	t := jwt.NewWithClaims(jwt.SigningMethodHS256, claims)
	delete(t.Header, "typ")
	return t.SignedString(keys[0])
}

// SecretOf returns a secret for u alone, which lasts as long as the signing key. It is nil while that key isn't loaded.
func (at *AccessTokens) SecretOf(u *User) []byte {
	keys := at.keys()
	if len(keys) == 0 {
		return nil
	}
	mac := hmac.New(sha256.New, keys[0])
	mac.Write(fmt.Appendf(nil, "secret of user %d %s", u.CreatedMs, u.Name))
	return mac.Sum(nil)
}

// These refusals can come from a node that hasn't received a new token, user, password or session yet.
var (
	errUnknownToken = fault.New(fault.Denied, invalidTokenText).WithCode(CodeForged)
	errUnknownOwner = fault.New(fault.Denied, "the owner of the API token no longer exists").WithCode(CodeExpired)
	errUnknownUser  = fault.New(fault.Denied, "the user of the access token no longer exists").WithCode(CodeExpired)
	errNewPassword  = fault.New(fault.Denied, "the password was changed after this login; log in again").WithCode(CodeExpired)
	errSignedOut    = fault.New(fault.Denied, "this login was signed out; log in again").WithCode(CodeExpired)
)

const invalidTokenText = "invalid API token; it may have been revoked"

// Check is like Verify, but if this node doesn't know the token or its user, Check first waits for the cluster's latest changes and tries
// again. It can also return the faults of Service.CatchUp.
func (at *AccessTokens) Check(ctx context.Context, token string, m Miss) (*User, error) {
	u, err := at.Verify(token)
	isMiss := errors.Is(err, errUnknownToken) || errors.Is(err, errUnknownOwner) || errors.Is(err, errUnknownUser) ||
		errors.Is(err, errNewPassword) || errors.Is(err, errSignedOut)
	if !isMiss {
		return u, err
	}
	if err := at.CatchUp(ctx, m); err != nil {
		return nil, err
	}
	return at.Verify(token)
}

// Verify returns the user of an access token or an API token. It reads memory only. It returns a Denied fault if the
// token wasn't issued by this server (CodeForged), or if it has ended by expiry, a new password, a logout or the deletion of
// its user (CodeExpired). It returns an Unavailable fault while the signing key isn't loaded.
func (at *AccessTokens) Verify(token string) (*User, error) {
	if strings.HasPrefix(token, apitoken.Prefix) {
		return at.apiTokens.verify(token)
	}
	at.mu.RLock()
	c, ok := at.claims[token]
	at.mu.RUnlock()
	if !ok {
		keys := at.keys()
		if len(keys) == 0 {
			return nil, errNoKey
		}
		var err error
		if c, err = parseToken(token, keys); err != nil {
			return nil, fault.Wrap(fault.Denied, err, "invalid access token; log in again").WithCode(CodeForged)
		}
		if c.created == nil && at.nacosKey != nil {
			_, err := parseToken(token, [][]byte{at.nacosKey})
			c.byNacos = err == nil
		}
		at.remember(token, c)
	}
	now := at.clock.Now()
	if now.After(c.expires.Add(tokenGrace)) {
		return nil, fault.New(fault.Denied, TokenExpiredText).WithCode(CodeExpired)
	}
	u := at.state.User(c.user)
	if u == nil || !c.issuedTo(u, at.state.wasRemoved(c.user)) {
		return nil, errUnknownUser
	}
	if u.Disabled() {
		return nil, fault.New(fault.Denied, "the user of the access token is disabled in the LDAP directory").WithCode(CodeExpired)
	}
	if c.holder.owner != u {
		if c.password != "" && c.password != u.passwordStamp() {
			return nil, errNewPassword
		}
		held := *u
		held.LoginExpiresMs, held.session = c.expires.UnixMilli(), c.session
		c.holder, c.markID = tokenHolder{u, &held}, u.markID()
		at.remember(token, c)
	}
	if c.password == "" && !u.Foreign() && at.predatesPassword(&c, now) {
		return nil, errNewPassword
	}
	if c.session != nil && !at.hasSession(c.session, true) {
		return nil, errSignedOut
	}
	return c.holder.user, nil
}

// predatesPassword reports whether a token that doesn't name its password was issued for an earlier one.
func (at *AccessTokens) predatesPassword(c *claim, now time.Time) bool {
	sinceMs, imported := at.state.passwordSince(c.user, c.markID)
	if sinceMs == 0 || imported && c.byNacos { // Nacos issued the token for the password that came from there
		return false
	}
	issued := c.expires.Add(-TokenLife)
	hasLongerLife := issued.After(now.Add(maxClockSkew)) // a setting of Nacos, which hides the token's age
	return issued.UnixMilli() <= sinceMs || hasLongerLife
}

// StillValid reports whether the token that u authenticated with, if any, has neither expired nor been revoked.
// Whatever is issued to u must end when it returns false, or when Service.Current returns nil.
func (at *AccessTokens) StillValid(u *User) bool {
	now := at.clock.Now()
	if u.Token != nil {
		return !u.Token.Expired(now.UnixMilli()) && !at.apiTokens.revoked(u.Token)
	}
	return u.LoginExpiresMs == 0 || !now.After(time.UnixMilli(u.LoginExpiresMs).Add(tokenGrace))
}

// signingMethods are the accepted signing methods. Nacos chooses one of them by the size of its key. New
// tokens are signed with the first.
var signingMethods = []string{jwt.SigningMethodHS256.Name, jwt.SigningMethodHS384.Name, jwt.SigningMethodHS512.Name}

func parseToken(token string, keys [][]byte) (claim, error) {
	var claims struct {
		jwt.RegisteredClaims
		Created *int64 `json:"created"`
		Stamp   string `json:"stamp"`
		Session string `json:"sid"`
	}
	set := jwt.VerificationKeySet{}
	for _, key := range keys {
		set.Keys = append(set.Keys, key)
	}
	p := jwt.NewParser(jwt.WithValidMethods(signingMethods), jwt.WithoutClaimsValidation())
	if _, err := p.ParseWithClaims(token, &claims, func(*jwt.Token) (any, error) { return set, nil }); err != nil {
		return claim{}, err
	}
	if claims.Subject == "" || claims.ExpiresAt == nil {
		return claim{}, errors.New("missing user or expiry time")
	}
	c := claim{user: claims.Subject, expires: claims.ExpiresAt.Time, created: claims.Created, password: claims.Stamp}
	if claims.Session != "" {
		c.session = []byte(claims.Session)
	}
	return c, nil
}

// userNameOf returns the user of a token whose signature Verify has accepted, even if the token has ended. It returns "" for others.
func (at *AccessTokens) userNameOf(token string) string {
	at.mu.RLock()
	defer at.mu.RUnlock()
	return at.claims[token].user
}

func (at *AccessTokens) remember(token string, c claim) {
	at.mu.Lock()
	defer at.mu.Unlock()
	if at.claims == nil || len(at.claims) >= maxTokens {
		at.claims = make(map[string]claim)
	}
	at.claims[strings.Clone(token)] = c // clone it, because the token is part of a larger buffer
}
