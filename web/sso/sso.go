// Package sso implements single sign-on with an OpenID Connect provider.
//
// It uses the authorization code flow with PKCE. The state of a sign-in is stored in the browser, so that any
// node of a cluster can complete a sign-in that another node started.
package sso

import (
	"context"
	"crypto/subtle"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
	"golang.org/x/sync/singleflight"

	"github.com/nacre-server/nacre/server/base/fault"
)

// timeout is the timeout for requests to the provider.
const timeout = 10 * time.Second

// Config configures the provider and the mapping of its users.
type Config struct {
	// Issuer is the provider's URL, which is also the base of its discovery document.
	Issuer, ClientID, ClientSecret string
	// NameClaim is the claim that contains the user's name, GroupsClaim the one with the groups.
	NameClaim, GroupsClaim string
	// Roles maps groups to roles, as group=role.
	Roles []string
	// Scopes are requested besides openid. Without any, they are chosen from the provider's list.
	Scopes []string
}

// Provider is an OpenID Connect provider. It is safe for concurrent use.
type Provider struct {
	cfg    Config
	client *http.Client

	known atomic.Pointer[oidc.Provider] // nil until discovery has succeeded
	asked singleflight.Group
}

// New returns a Provider. It doesn't contact the provider, which may be unavailable when the server starts.
func New(cfg Config) *Provider {
	return &Provider{cfg: cfg, client: &http.Client{Timeout: timeout}}
}

// Attempt is the secret state of a sign-in, known only to the browser that started it. The strings contain no
// dots.
type Attempt struct {
	State, Nonce, Verifier string
	// IsRetry means that the provider has refused the scope groups, so this attempt doesn't request it.
	IsRetry bool
}

const retryMark = ".retry"

// String encodes the attempt as a single string.
func (a Attempt) String() string {
	s := a.State + "." + a.Nonce + "." + a.Verifier
	if a.IsRetry {
		s += retryMark
	}
	return s
}

// ParseAttempt parses the result of String. It returns false if s is invalid.
func ParseAttempt(s string) (a Attempt, ok bool) {
	s, isRetry := strings.CutSuffix(s, retryMark)
	part := strings.Split(s, ".")
	if len(part) != 3 || part[0] == "" || part[1] == "" || part[2] == "" {
		return a, false
	}
	return Attempt{part[0], part[1], part[2], isRetry}, true
}

// Person is a user as identified by the provider.
type Person struct {
	// Account identifies the provider and the user's ID at that provider. Unlike Name, it is never reassigned.
	Name, Account string
	Roles         []string
	// GroupsMissing is the reason why the provider didn't return the user's groups, or "" if it did. If it
	// isn't "", the person has no Roles.
	GroupsMissing string
	// Sent tells administrators what the provider sent, and why that gave no role if it didn't.
	Sent string
}

// Mapped returns all roles that the provider's groups can give.
func (p *Provider) Mapped() (roles []string) {
	for _, pair := range p.cfg.Roles {
		_, role, _ := strings.Cut(pair, "=")
		roles = append(roles, role)
	}
	return roles
}

// provider returns the result of OpenID Connect discovery. If discovery hasn't succeeded yet, it retries, and
// returns an Unavailable fault on failure.
func (p *Provider) provider() (*oidc.Provider, error) {
	if known := p.known.Load(); known != nil {
		return known, nil
	}
	_, err, _ := p.asked.Do("", func() (any, error) { // concurrent callers share one request
		// Don't use a request's context, because this context is used later to fetch the provider's keys. The HTTP
		// client has its own timeout for each request.
		known, err := oidc.NewProvider(oidc.ClientContext(context.Background(), p.client), p.cfg.Issuer)
		if err == nil {
			p.known.Store(known)
		}
		return nil, err
	})
	if err != nil {
		return nil, fault.Wrap(fault.Unavailable, err, "the identity provider is unreachable or its response is invalid; check the setting oidc-issuer and the server's log")
	}
	return p.known.Load(), nil
}

func (p *Provider) oauth(known *oidc.Provider, back string, a Attempt) *oauth2.Config {
	return &oauth2.Config{ClientID: p.cfg.ClientID, ClientSecret: p.cfg.ClientSecret, Endpoint: known.Endpoint(), RedirectURL: back, Scopes: p.scopes(known, a)}
}

func (p *Provider) scopes(known *oidc.Provider, a Attempt) []string {
	scopes := strings.Fields(strings.Join(p.cfg.Scopes, " ")) // providers document them with spaces
	if len(scopes) == 0 {
		scopes = []string{"profile", "email"}
	}
	if p.guessesGroups(known, a) {
		scopes = append(scopes, scopeGroups)
	}
	scopes = slices.DeleteFunc(scopes, func(s string) bool { return s == oidc.ScopeOpenID })
	return append([]string{oidc.ScopeOpenID}, scopes...)
}

// guessesGroups reports whether an attempt requests the scope groups only because the provider lists it. Keycloak
// lists the scopes of the whole realm, also those that it refuses to this client.
func (p *Provider) guessesGroups(known *oidc.Provider, a Attempt) bool {
	var has struct {
		Scopes []string `json:"scopes_supported"`
	}
	return len(p.cfg.Scopes) == 0 && !a.IsRetry && known.Claims(&has) == nil && slices.Contains(has.Scopes, scopeGroups)
}

// ErrorScope is the error code with which a provider refuses a scope.
const ErrorScope = "invalid_scope"

// Refused returns the scopes of an attempt that ended with ErrorScope, and whether a retry would request fewer.
func (p *Provider) Refused(a Attempt) (scopes []string, retry bool) {
	known, err := p.provider()
	if err != nil {
		return nil, false
	}
	return p.scopes(known, a), p.guessesGroups(known, a)
}

// scopeGroups is the scope that some providers require to return the groups.
const scopeGroups = "groups"

// Begin starts a sign-in. It returns the provider URL to redirect the browser to. After the login, the provider
// redirects the browser to `back`. `secret` must return an unguessable string. Begin returns an Unavailable fault
// if the provider is unreachable.
func (p *Provider) Begin(back string, isRetry bool, secret func() string) (url string, a Attempt, err error) {
	known, err := p.provider()
	if err != nil {
		return "", a, err
	}
	a = Attempt{State: secret(), Nonce: secret(), Verifier: oauth2.GenerateVerifier(), IsRetry: isRetry}
	return p.oauth(known, back, a).AuthCodeURL(a.State, oidc.Nonce(a.Nonce), oauth2.S256ChallengeOption(a.Verifier)), a, nil
}

// Finish completes a sign-in with the state and code that the provider returned. It returns a Denied fault if
// the sign-in is invalid, and an Unavailable fault if the provider is unreachable.
func (p *Provider) Finish(ctx context.Context, back string, a Attempt, state, code string) (who Person, err error) {
	if subtle.ConstantTimeCompare([]byte(state), []byte(a.State)) != 1 || code == "" {
		return who, fault.New(fault.Denied, "this sign-in was not started in this browser, or has expired; try again")
	}
	known, err := p.provider()
	if err != nil {
		return who, err
	}
	ctx = oidc.ClientContext(ctx, p.client)
	token, err := p.oauth(known, back, a).Exchange(ctx, code, oauth2.VerifierOption(a.Verifier))
	if err != nil {
		return who, fault.Wrap(fault.Denied, err, "the identity provider rejected the login: %s", err)
	}
	raw, _ := token.Extra("id_token").(string)
	id, err := known.Verifier(&oidc.Config{ClientID: p.cfg.ClientID}).Verify(ctx, raw)
	if err != nil {
		return who, fault.Wrap(fault.Denied, err, "the ID token of the identity provider is invalid: %s", err)
	}
	if subtle.ConstantTimeCompare([]byte(id.Nonce), []byte(a.Nonce)) != 1 {
		return who, fault.New(fault.Denied, "the identity provider returned the response of another sign-in; try again")
	}
	if id.Subject == "" { // all such people would have the same account
		return who, fault.New(fault.Denied, "the ID token of the identity provider has no subject")
	}
	claims := map[string]any{}
	if err := id.Claims(&claims); err != nil {
		return who, fault.Wrap(fault.Denied, err, "the claims of the identity provider can't be read")
	}
	p.addAccessTokenGroups(ctx, known, token, id.Subject, claims)
	infoErr := p.addUserInfo(ctx, known, token, id.Subject, claims)
	if who, err = p.person(claims); err != nil {
		return who, errors.Join(err, infoErr)
	}
	if infoErr != nil {
		who.GroupsMissing = infoErr.Error()
	}
	if who.GroupsMissing != "" {
		who.Roles, who.Sent = nil, "the groups are unknown: "+who.GroupsMissing
	}
	if a.IsRetry && len(who.Roles) == 0 {
		who.Sent += "; the provider refuses the scope groups to this client"
	}
	who.Account = id.Issuer + " " + id.Subject
	return who, nil
}

// person returns the user that the claims describe.
func (p *Provider) person(claims map[string]any) (who Person, err error) {
	name, _ := claims[p.cfg.NameClaim].(string)
	if name == "" {
		return who, fault.New(fault.Denied, "the identity provider sent no user name: the claim %q is missing (setting oidc-name-claim); it sent %s",
			p.cfg.NameClaim, claimNames(claims))
	}
	if told, verified := claims["email_verified"], isTrue(claims["email_verified"]); p.cfg.NameClaim == claimEmail && told != nil && !verified {
		return who, fault.New(fault.Denied, "the identity provider has not verified the email address %s, which is used as the user name", name)
	}
	who.Name = name
	if len(p.cfg.Roles) > 0 && p.groupsLeftOut(claims) {
		who.GroupsMissing = "the identity provider omits the groups of accounts with too many groups; configure it to send only groups assigned to the application"
		return who, nil
	}
	groups := textsOf(lookUp(claims, p.cfg.GroupsClaim))
	for _, pair := range p.cfg.Roles {
		group, role, _ := strings.Cut(pair, "=")
		// Keycloak sends paths, so that a subgroup can't pass for a top-level group.
		if group != "" && (slices.Contains(groups, group) || slices.Contains(groups, "/"+group)) {
			who.Roles = append(who.Roles, role)
		}
	}
	switch {
	case len(groups) == 0:
		who.Sent = fmt.Sprintf("no groups in the claim %q (setting oidc-groups-claim); the provider sent %s", p.cfg.GroupsClaim, claimNames(claims))
	case len(who.Roles) == 0:
		who.Sent = "oidc-roles names none of the groups " + strings.Join(groups, ", ")
	default:
		who.Sent = "from the groups " + strings.Join(groups, ", ")
	}
	return who, nil
}
