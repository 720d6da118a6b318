package sso

import (
	"context"
	"errors"
	"fmt"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// claimEmail is the name of the email claim. Some providers let users set it to any address.
const claimEmail = "email"

// addUserInfo fetches additional claims from the UserInfo endpoint if the ID token lacks the name or the groups.
// Some providers, such as Authelia since 4.39, return them only from this endpoint.
func (p *Provider) addUserInfo(ctx context.Context, known *oidc.Provider, token *oauth2.Token, subject string, claims map[string]any) error {
	groups := len(p.cfg.Roles) == 0 || claims[p.cfg.GroupsClaim] != nil || p.groupsLeftOut(claims)
	if name, _ := claims[p.cfg.NameClaim].(string); name != "" && groups || known.UserInfoEndpoint() == "" {
		return nil
	}
	info, err := known.UserInfo(ctx, oauth2.StaticTokenSource(token))
	if err != nil {
		return fmt.Errorf("read UserInfo of the identity provider: %w", err)
	}
	if info.Subject != subject { // OpenID Connect Core 5.3.2 forbids using such a response
		return errors.New("read UserInfo of the identity provider: it belongs to another account")
	}
	more := map[string]any{}
	if err := info.Claims(&more); err != nil {
		return fmt.Errorf("read UserInfo of the identity provider: %w", err)
	}
	for name, value := range more {
		if was := claims[name]; was == nil || was == "" {
			claims[name] = value
		}
	}
	return nil
}

// groupsLeftOut reports whether the provider left out the groups because there are too many. Entra ID then
// returns a reference to the groups instead.
func (p *Provider) groupsLeftOut(claims map[string]any) bool {
	elsewhere, _ := claims["_claim_names"].(map[string]any)
	return claims[p.cfg.GroupsClaim] == nil && (elsewhere[p.cfg.GroupsClaim] != nil || isTrue(claims["hasgroups"]))
}

// isTrue parses a boolean claim, which some providers send as a string.
func isTrue(claim any) bool { return claim == true || claim == "true" }
