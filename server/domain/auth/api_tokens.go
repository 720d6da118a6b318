package auth

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken/apitokenpb"
)

const (
	// MaxTokens is the maximum number of unexpired API tokens per user. Expired tokens stay listed for a while and
	// count only towards maxStoredTokens.
	MaxTokens       = 100
	maxStoredTokens = 10 * MaxTokens
	// maxTokenNamespaces is the maximum number of namespaces in the scope of a token.
	maxTokenNamespaces = 200
	// expiredTokenRetention is how long expired API tokens stay listed. The server must also have been running for
	// at least expiredTokenRuntime during that time. This keeps a fast clock from deleting valid tokens.
	expiredTokenRetention = 30 * 24 * time.Hour
	expiredTokenRuntime   = 7 * 24 * time.Hour
	// recordUseInterval is the minimum time between two writes of a token's last use.
	recordUseInterval = 10 * time.Minute
)

// APITokens manages the long-lived tokens that users create for scripts and applications.
type APITokens struct {
	*store
	log     *SecurityLog
	tokens  *apitoken.State
	expired clock.Durations[string] // how long each token has been expired; only maintain uses it

	mu      sync.RWMutex
	holders map[string]tokenHolder // by token id, so that requests don't allocate a new User
}

// administers reports whether the account is an administrator, regardless of the scope of an API token.
func (u *User) administers() bool { return slices.Contains(u.Roles, RoleAdmin) }

// tokenCovers reports whether the request's API token, if there is one, permits an action in a namespace. ""
// means all namespaces.
func (u *User) tokenCovers(action, namespace string) bool {
	t := u.Token
	switch {
	case t == nil || t.Access == apitoken.AccessAdmin:
		return true
	case strings.Contains(action, Emergency):
		return false
	}
	return t.Covers(namespace) && (t.Writes() || !strings.Contains(action, Write))
}

// scopeText describes what a token permits.
func scopeText(t *apitoken.Token) string {
	switch {
	case t.Access == apitoken.AccessAdmin:
		return "administration"
	case len(t.Namespaces) == 0:
		return "no namespace"
	case t.Covers(""):
		return t.Access + " in all namespaces"
	}
	return t.Access + " in " + strings.Join(t.Namespaces, ", ")
}

type tokenHolder struct {
	owner *User // as stored in State
	user  *User // a copy of owner with Token set
}

// verify returns the user of an API token. It returns a Denied fault if the token is unknown (CodeForged), or
// if it has expired or its owner was deleted (CodeExpired).
func (a *APITokens) verify(secret string) (*User, error) {
	now := clock.Millis(a.clock)
	t := a.tokens.Use(secret, now)
	switch {
	case t == nil && apitoken.IsSecret(secret):
		return nil, errUnknownToken
	case t == nil, a.isOrphan(t):
		return nil, fault.New(fault.Denied, invalidTokenText).WithCode(CodeForged)
	}
	if t.Expired(now) {
		return nil, fault.New(fault.Denied, "the API token %q expired at %s; create a new one", t.Name, time.UnixMilli(t.ExpiresMs).UTC().Format(time.RFC3339)).WithCode(CodeExpired)
	}
	if u := a.userOf(t); u != nil {
		return u, nil
	}
	return nil, errUnknownOwner
}

// revoked reports whether a token or one of its parents was revoked. Revoke misses a child that is just being created.
func (a *APITokens) revoked(t *apitoken.Token) bool {
	return a.tokens.Get(t.ID) == nil || a.isOrphan(t)
}

// isOrphan reports whether a token has ended with a parent or with its creator, although it is still stored. Another
// program can delete a user, and revoking the tokens of a deleted user can fail.
func (a *APITokens) isOrphan(t *apitoken.Token) bool {
	for _, id := range t.Parents {
		if p := a.tokens.Get(id); p == nil || a.isDeleted(p.Owner) || a.lostCreator(p) {
			return true
		}
	}
	return a.lostCreator(t)
}

func (a *APITokens) lostCreator(t *apitoken.Token) bool {
	return t.Access == apitoken.AccessAdmin && t.CreatedBy != t.Owner && a.isDeleted(t.CreatedBy)
}

// isDeleted reports whether this process has seen the deletion of a user. A creator that is merely unknown may be the setup link.
func (a *APITokens) isDeleted(name string) bool {
	return a.state.User(name) == nil && a.state.wasRemoved(name)
}

// revokeOrphans revokes the tokens for which isOrphan is true, so that they don't return with a restart.
func (a *APITokens) revokeOrphans(ctx context.Context) error {
	orphans := slices.DeleteFunc(a.tokens.All(""), func(t *apitoken.Token) bool { return !a.isOrphan(t) })
	if len(orphans) == 0 {
		return nil
	}
	_, err := a.revoke(ctx, Actor{}, false, orphans...)
	return err
}

// userOf returns the owner of a token, limited to the token's scope. It returns nil if the owner was deleted
// or disabled.
func (a *APITokens) userOf(t *apitoken.Token) *User {
	owner := a.state.User(t.Owner)
	if owner == nil || owner.CreatedMs != t.OwnerMs || owner.Disabled() {
		return nil
	}
	a.mu.RLock()
	cached := a.holders[t.ID]
	a.mu.RUnlock()
	if cached.owner == owner && cached.user.Token == t {
		return cached.user
	}
	u := *owner
	u.Token = t
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.holders == nil || len(a.holders) >= maxTokens {
		a.holders = make(map[string]tokenHolder)
	}
	a.holders[t.ID] = tokenHolder{owner, &u}
	return &u
}

// currentUser returns the user of an API token with its current roles and scope, or nil if the token is no longer
// valid.
func (a *APITokens) currentUser(u *User) *User {
	t := a.tokens.Get(u.Token.ID)
	if t == nil || t.Expired(clock.Millis(a.clock)) || a.isOrphan(t) {
		return nil
	}
	return a.userOf(t)
}

// TokenRequest describes a new API token.
type TokenRequest struct {
	Owner, Name string
	// Access is one of the access levels of package apitoken. Namespaces are ids or apitoken.AllNamespaces;
	// without any, the token gives no access to configurations and services.
	Access     string
	Namespaces []string
	// ExpiresMs is the expiry time, 0 for never.
	ExpiresMs int64
	// Creator is the authenticated user who asks for the token, nil for the server itself.
	Creator *User
}

func (r *TokenRequest) check(nowMs int64) error {
	switch {
	case !namePattern.MatchString(r.Name):
		return fault.New(fault.Invalid, "a token name must have 1 to %d letters, digits, dots, dashes, underscores or @, and start with a letter or digit", maxRole).WithCode(CodeName)
	case !slices.Contains([]string{apitoken.AccessRead, apitoken.AccessWrite, apitoken.AccessAdmin}, r.Access):
		return fault.New(fault.Invalid, "access is %.40q, must be %s, %s or %s", r.Access, apitoken.AccessRead, apitoken.AccessWrite, apitoken.AccessAdmin)
	case r.Access == apitoken.AccessAdmin && len(r.Namespaces) > 0 && !slices.Contains(r.Namespaces, apitoken.AllNamespaces):
		return fault.New(fault.Invalid, "the access %s can't be limited to namespaces; leave them out, or use the access %s", r.Access, apitoken.AccessWrite)
	case r.ExpiresMs != 0 && r.ExpiresMs <= nowMs:
		return fault.New(fault.Invalid, "the expiry time must be in the future")
	}
	for _, id := range r.Namespaces {
		if id == apitoken.AllNamespaces {
			continue
		}
		if err := resource.CheckNamespace(id); err != nil || id == "" {
			return fault.New(fault.Invalid, "invalid namespace %.40q: use namespace ids, or %s for all", id, apitoken.AllNamespaces)
		}
	}
	return r.CheckSize()
}

// CheckSize returns an Invalid fault if the request has too many namespaces.
func (r *TokenRequest) CheckSize() error {
	if len(r.Namespaces) > maxTokenNamespaces {
		return fault.New(fault.Invalid, "a token can have up to %d namespaces; use %s for all", maxTokenNamespaces, apitoken.AllNamespaces)
	}
	return nil
}

// limitTo keeps the new token within the token that its creator authenticated with. It returns the new token's parents.
func (r *TokenRequest) limitTo(nowMs int64) (parents []string, _ error) {
	outlives := func(endMs int64) bool { return endMs != 0 && (r.ExpiresMs == 0 || r.ExpiresMs > endMs) }
	switch caller := r.Creator; {
	case caller == nil:
	case caller.Token != nil && caller.Token.Access != apitoken.AccessAdmin:
		return nil, fault.New(fault.Denied, "permission denied: the API token %q can't create tokens; log in instead", caller.Token.Name).WithCode(CodeMayNot)
	case caller.Token != nil:
		if outlives(caller.Token.ExpiresMs) {
			r.ExpiresMs = caller.Token.ExpiresMs
		}
		return append(slices.Clone(caller.Token.Parents), caller.Token.ID), nil
	case outlives(caller.LoginExpiresMs) && nowMs > caller.LoginExpiresMs-(TokenLife-recentLogin).Milliseconds():
		return nil, fault.New(fault.Denied, "the new token would outlive your login, which is more than %.0f minutes old; log in again", recentLogin.Minutes()).WithCode(CodeMayNot)
	}
	return nil, nil
}

// Create creates an API token and returns it with its secret text, which is not stored. Users can create
// tokens for themselves, administrators also for others. It returns a Conflict fault if the owner has a token
// with this name. If the creator sent an API token, the new one ends with it at the latest.
func (a *APITokens) Create(ctx context.Context, by Actor, r TokenRequest) (secret string, _ *apitoken.Token, err error) {
	if by.User != r.Owner && !a.isAdmin(by) {
		return "", nil, a.log.denyNonAdmin(ctx, by, "token.create", r.Owner)
	}
	now := clock.Millis(a.clock)
	if err := r.check(now); err != nil {
		return "", nil, err
	}
	parents, err := r.limitTo(now)
	if err != nil {
		return "", nil, err
	}
	owner, own, valid := a.state.User(r.Owner), a.List(r.Owner), 0
	for _, t := range own {
		if !t.Expired(now) {
			valid++
		}
	}
	switch {
	case owner == nil:
		return "", nil, unknownUser(r.Owner)
	case r.Access == apitoken.AccessAdmin && !owner.administers():
		return "", nil, fault.New(fault.Invalid, "%q is not an administrator, so its tokens can't permit administration", r.Owner)
	case slices.ContainsFunc(own, func(t *apitoken.Token) bool { return t.Name == r.Name }):
		return "", nil, apitoken.NameTaken(r.Owner, r.Name)
	case valid >= MaxTokens, len(own) >= maxStoredTokens:
		return "", nil, fault.New(fault.Limited, "limit of %d API tokens per user reached; revoke unused ones", MaxTokens)
	}
	if r.Access == apitoken.AccessAdmin {
		r.Namespaces = []string{apitoken.AllNamespaces}
	}
	id, secret, hash := apitoken.NewSecret()
	_, err = a.submitToken(ctx, apitoken.KindCreate, &apitokenpb.Create{
		Id: id, Hash: hash, Owner: owner.Name, OwnerCreatedMs: owner.CreatedMs, Name: r.Name, Access: r.Access, Parents: parents,
		Namespaces: slices.Compact(slices.Sorted(slices.Values(r.Namespaces))), AtMs: now, ExpiresMs: r.ExpiresMs, Actor: &apitokenpb.Actor{User: by.User, Ip: by.IP},
		UniqueName: true,
	})
	if err != nil {
		return "", nil, err
	}
	if c := r.Creator; c != nil && c.Token == nil && a.currentLogin(c) == nil {
		// The login has ended meanwhile, and its tokens may have been revoked before this one was stored.
		_, _ = a.revoke(ctx, by, false, &apitoken.Token{ID: id}) // harmless if it fails, because the secret is discarded
		return "", nil, errSignedOut
	}
	a.log.logChange(by, "API token created", "user", r.Owner, "token", r.Name)
	return secret, a.tokens.Get(id), nil
}

// Revoke revokes an API token and those that it created, on all nodes as soon as they apply it. Administrators can
// revoke any token, other users only their own. It returns false if the token is unknown or the actor may not
// revoke it.
func (a *APITokens) Revoke(ctx context.Context, by Actor, id string) (bool, error) {
	t := a.tokens.Get(id)
	if t == nil || by.User != t.Owner && !a.isAdmin(by) {
		return false, nil
	}
	out, err := a.revoke(ctx, by, false, t)
	if err == nil {
		a.log.logChange(by, "API token revoked", "user", t.Owner, "token", t.Name)
	}
	return out.Changed > 0, err
}

// List returns the API tokens of a user, or of all users if user is "", by owner and name.
func (a *APITokens) List(user string) []*apitoken.Token { return a.tokens.All(user) }

// LastUse returns when an API token was last used, in Unix milliseconds, or 0 for never. Use on other nodes shows
// up with a delay of a few minutes.
func (a *APITokens) LastUse(id string) int64 { return a.tokens.LastUse(id) }

func (a *APITokens) revoke(ctx context.Context, by Actor, sweep bool, tokens ...*apitoken.Token) (apitoken.Outcome, error) {
	m := &apitokenpb.Revoke{Sweep: sweep, Actor: &apitokenpb.Actor{User: by.User, Ip: by.IP}}
	for _, t := range apitoken.EndingWith(a.tokens.All(""), tokens...) {
		m.Tokens = append(m.Tokens, &apitokenpb.Revoke_Token{Id: t.ID, Owner: t.Owner, Name: t.Name})
	}
	return a.submitToken(ctx, apitoken.KindRevoke, m)
}

// RevokeHeld revokes the API tokens that end when a user leaves; see apitoken.HeldBy. It returns a Denied fault unless the
// actor is an administrator.
func (a *APITokens) RevokeHeld(ctx context.Context, by Actor, user string) error {
	if !a.isAdmin(by) {
		return a.log.denyNonAdmin(ctx, by, "token.revoke", user)
	}
	return a.revokeHeld(ctx, by, user)
}

func (a *APITokens) revokeHeld(ctx context.Context, by Actor, user string) error {
	ending, _ := apitoken.HeldBy(a.tokens.All(""), user)
	if len(ending) == 0 {
		return nil
	}
	_, err := a.revoke(ctx, by, false, ending...)
	return err
}

// Get returns the API token with this id, or nil if there is none.
func (a *APITokens) Get(id string) *apitoken.Token { return a.tokens.Get(id) }

// CheckToken returns a fault if an API token of another server can't be imported.
func CheckToken(t *apitoken.Token) error {
	r := TokenRequest{Owner: t.Owner, Name: t.Name, Access: t.Access, Namespaces: t.Namespaces}
	if len(t.ID) != 10 || len(t.Hash) != 64 || t.Owner == "" {
		return fault.New(fault.Invalid, "an API token needs an id, a hash and an owner")
	}
	return r.check(0)
}

// Import imports an API token from another server, so that scripts can continue to use it. Its owner must exist.
func (a *APITokens) Import(ctx context.Context, by Actor, t *apitoken.Token) error {
	owner := a.state.User(t.Owner)
	if owner == nil {
		return unknownUser(t.Owner)
	}
	_, err := a.submitToken(ctx, apitoken.KindCreate, &apitokenpb.Create{
		Id: t.ID, Hash: t.Hash, Owner: owner.Name, OwnerCreatedMs: owner.CreatedMs, Name: t.Name, Access: t.Access, Parents: t.Parents,
		Namespaces: slices.Clone(t.Namespaces), AtMs: t.CreatedMs, ExpiresMs: t.ExpiresMs, Actor: &apitokenpb.Actor{User: by.User, Ip: by.IP},
		CreatedBy: new(t.CreatedBy),
	})
	return err
}

// maintain stores when API tokens were last used, and deletes tokens that expired long ago.
func (a *APITokens) maintain(ctx context.Context) error {
	now := clock.Millis(a.clock)
	var uses []*apitokenpb.RecordUse_Use
	var expired []string
	all := a.tokens.All("")
	for _, t := range all {
		if t.Expired(now - (expiredTokenRetention - expiredTokenRuntime).Milliseconds()) {
			expired = append(expired, t.ID)
			continue
		}
		used := a.tokens.LastUse(t.ID)
		if used > 0 && (t.UsedMs == 0 || used-t.UsedMs >= recordUseInterval.Milliseconds()) && len(uses) < maxBatch {
			uses = append(uses, &apitokenpb.RecordUse_Use{Id: t.ID, AtMs: used})
		}
	}
	if expired = a.expired.AtLeast(expiredTokenRuntime, expired); len(expired) > 0 {
		old := slices.DeleteFunc(all, func(t *apitoken.Token) bool { return !slices.Contains(expired, t.ID) })
		if _, err := a.revoke(ctx, Actor{}, true, old[:min(len(old), maxBatch)]...); err != nil {
			return err
		}
	}
	if len(uses) > 0 {
		_, err := a.submitToken(ctx, apitoken.KindRecordUse, &apitokenpb.RecordUse{Uses: uses})
		return err
	}
	return nil
}

func (a *APITokens) submitToken(ctx context.Context, kind journal.Kind, m proto.Message) (apitoken.Outcome, error) {
	return journal.SubmitMessage[apitoken.Outcome](ctx, a.journal, a.submitTimeout, kind, m)
}
