package console_test

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"maps"
	"math/big"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/porttest"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
)

// provider is a mock OpenID Connect provider that treats every visitor as signed in with the given claims.
type provider struct {
	*httptest.Server
	key     *rsa.PrivateKey
	claims  jwt.MapClaims
	access  jwt.MapClaims  // further claims of the access token; nil makes it opaque
	info    map[string]any // UserInfo response; nil disables the endpoint
	asked   url.Values     // query of the last authorization request
	broken  string         // claim to make invalid
	refused string         // scope that this client may not request
}

// providerKey returns the signing key of all providers, because generating one is slow.
var providerKey = sync.OnceValues(func() (*rsa.PrivateKey, error) { return rsa.GenerateKey(rand.Reader, 2048) })

func newProvider(t *testing.T) *provider {
	key, err := providerKey()
	if err != nil {
		t.Fatal(err)
	}
	p := &provider{key: key}
	answer := func(w http.ResponseWriter, v any) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(v)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/.well-known/openid-configuration", func(w http.ResponseWriter, r *http.Request) {
		described := map[string]any{
			"issuer": p.URL, "authorization_endpoint": p.URL + "/auth", "token_endpoint": p.URL + "/token", "jwks_uri": p.URL + "/keys",
			"id_token_signing_alg_values_supported": []string{"RS256"}, "scopes_supported": []string{"openid", "groups"},
		}
		if p.info != nil {
			described["userinfo_endpoint"] = p.URL + "/userinfo"
		}
		answer(w, described)
	})
	mux.HandleFunc("/userinfo", func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer x" || p.info["sub"] == nil {
			http.Error(w, "not now", http.StatusServiceUnavailable)
			return
		}
		answer(w, p.info)
	})
	mux.HandleFunc("/keys", func(w http.ResponseWriter, r *http.Request) {
		part := base64.RawURLEncoding.EncodeToString
		answer(w, map[string]any{"keys": []any{map[string]string{"kty": "RSA", "kid": "1", "alg": "RS256", "use": "sig", "n": part(key.N.Bytes()), "e": part(big.NewInt(int64(key.E)).Bytes())}}})
	})
	mux.HandleFunc("/auth", func(w http.ResponseWriter, r *http.Request) {
		p.asked = r.URL.Query()
		result := url.Values{"code": {"the code"}, "state": {p.asked.Get("state")}}
		if slices.Contains(strings.Fields(p.asked.Get("scope")), p.refused) {
			result = url.Values{"error": {"invalid_scope"}, "state": result["state"]}
		}
		http.Redirect(w, r, p.asked.Get("redirect_uri")+"?"+result.Encode(), http.StatusFound)
	})
	mux.HandleFunc("/token", func(w http.ResponseWriter, r *http.Request) {
		sum := sha256.Sum256([]byte(r.FormValue("code_verifier")))
		if r.FormValue("code") != "the code" || base64.RawURLEncoding.EncodeToString(sum[:]) != p.asked.Get("code_challenge") || r.FormValue("redirect_uri") != p.asked.Get("redirect_uri") {
			http.Error(w, `{"error":"invalid_grant"}`, http.StatusBadRequest)
			return
		}
		c := jwt.MapClaims{"iss": p.URL, "aud": "nacre", "sub": "1", "nonce": p.asked.Get("nonce"), "iat": time.Now().Unix(), "exp": time.Now().Add(time.Minute).Unix()}
		for k, v := range p.claims {
			c[k] = v
		}
		if p.broken != "" {
			c[p.broken] = "another"
		}
		token := jwt.NewWithClaims(jwt.SigningMethodRS256, c)
		token.Header["kid"] = "1"
		signed, err := token.SignedString(key)
		if err != nil {
			t.Error(err)
		}
		access := "x"
		if p.access != nil {
			maps.Copy(c, p.access)
			access, _ = token.SignedString(key) // as above
		}
		answer(w, map[string]any{"access_token": access, "token_type": "Bearer", "id_token": signed})
	})
	p.Server = httptest.NewServer(mux)
	t.Cleanup(p.Close)
	return p
}

// siteWithSSO starts a server that uses p for single sign-on.
func siteWithSSO(t *testing.T, p *provider) *site {
	return newSite(t, servertest.With(func(s *settings.Settings) {
		s.OIDCIssuer, s.OIDCClientID, s.OIDCClientSecret, s.OIDCRoles = p.URL, "nacre", "secret", []string{"operators=ROLE_ADMIN", "shop=shop-reader"}
	}))
}

// loginViaProvider follows the redirects to the provider and back, and returns the final response.
func (b *browser) loginViaProvider(t *testing.T, p *provider, from string) answer {
	t.Helper()
	return b.visitProvider(t, b.get(from))
}

// visitProvider follows a redirect to the provider, and the one back.
func (b *browser) visitProvider(t *testing.T, redirect answer) answer {
	t.Helper()
	to := redirect.is(303).Header.Get("Location")
	client := &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	defer client.CloseIdleConnections()
	res, err := client.Get(to)
	if err != nil {
		t.Fatal(err)
	}
	res.Body.Close()
	back, err := url.Parse(res.Header.Get("Location"))
	if err != nil || back.Path != "/console/login/sso/return" {
		t.Fatalf("the provider sends back to %s", back)
	}
	return b.get(back.RequestURI())
}

func TestSSOWithRefusedScopes(t *testing.T) {
	t.Parallel()
	const start = "/console/login/sso?back=/console/settings/users"
	p := newProvider(t)
	p.claims = jwt.MapClaims{"preferred_username": "ann", "groups": []string{"operators"}}
	s := siteWithSSO(t, p)
	p.refused = "groups" // it is listed, but belongs to another application
	s.follow(s.visitProvider(t, s.loginViaProvider(t, p, start))).is(200, "ann", "ROLE_ADMIN")

	p.refused = "email"
	b := s.newBrowser(t)
	b.visitProvider(t, b.loginViaProvider(t, p, start)).is(403, "invalid_scope", "the scopes openid, profile, email, or set oidc-scopes")

	s = newSite(t, servertest.With(func(s *settings.Settings) {
		s.OIDCIssuer, s.OIDCClientID, s.OIDCRoles = p.URL, "nacre", []string{"operators=ROLE_ADMIN"}
		s.OIDCScopes = []string{"profile openid", "teams"}
	}))
	s.follow(s.loginViaProvider(t, p, start)).is(200, "ann", "ROLE_ADMIN")
	if got := p.asked.Get("scope"); got != "openid profile teams" {
		t.Errorf("requested %q", got)
	}
}

func TestSSOLoginMapsGroupsToRoles(t *testing.T) {
	t.Parallel()
	p := newProvider(t)
	s := siteWithSSO(t, p)
	s.get("/console/login?back=/console/settings/users").is(200, "Single sign-on")
	p.claims = jwt.MapClaims{"preferred_username": "ann@example.com", "groups": []string{"operators", "all"}}
	const sso = "/console/login/sso?back=/console/settings/users"
	s.follow(s.loginViaProvider(t, p, sso)).is(200, "ann@example.com", "ROLE_ADMIN")
	s.get("/console/account").is(200, "have no password here")
	if scope := p.asked.Get("scope"); !strings.Contains(scope, "groups") {
		t.Errorf("asked is for %q", scope)
	}

	// A user who is removed from a group loses the group's role at the next login, but keeps roles assigned in
	// Nacre.
	if _, err := s.Users().Accounts.SetRole(t.Context(), auth.Actor{User: admin}, "given-here", false, "ann@example.com"); err != nil {
		t.Fatal(err)
	}
	p.claims["groups"] = []string{"shop"}
	reader := s.newBrowser(t)
	reader.loginViaProvider(t, p, sso).is(303)
	reader.get("/").is(403, "has no permission for any namespace")
	if got := strings.Join(s.Users().User("ann@example.com").Roles, " "); got != "given-here shop-reader" {
		t.Errorf("the roles are %s", got)
	}
	if a := s.newBrowser(t).tryLogin("ann@example.com", "{oidc}"); a.StatusCode != http.StatusUnauthorized {
		t.Errorf("a password is answered with %d", a.StatusCode)
	}
}

func TestSSORejectsInvalidLogins(t *testing.T) {
	t.Parallel()
	p := newProvider(t)
	s := siteWithSSO(t, p)
	const sso = "/console/login/sso"
	p.claims = jwt.MapClaims{"preferred_username": admin}
	s.loginViaProvider(t, p, sso).is(403, "with a local password")
	p.claims = jwt.MapClaims{"preferred_username": "ann", "sub": ""}
	s.loginViaProvider(t, p, sso).is(403, "no subject")
	p.claims = jwt.MapClaims{"name": "Ann"}
	s.loginViaProvider(t, p, sso).is(403, "oidc-name-claim")
	p.claims = jwt.MapClaims{"preferred_username": "ann"}
	for _, p.broken = range []string{"nonce", "aud", "iss"} {
		s.loginViaProvider(t, p, sso).is(403, "Single sign-on failed")
	}
	p.broken = ""
	s.newBrowser(t).loginViaProvider(t, p, sso).is(303)

	s.get("/console/login/sso/return?code=x&state=y").is(403, "started in another browser")
	to, err := url.Parse(s.get(sso).is(303).Header.Get("Location"))
	if err != nil {
		t.Fatal(err)
	}
	state := to.Query().Get("state")
	s.get("/console/login/sso/return?code=the+code&state="+state[:8]+"another").is(403, "try again")
	to, _ = url.Parse(s.get(sso).is(303).Header.Get("Location")) // parsed successfully above
	s.get("/console/login/sso/return?error=access_denied&error_description=not+today&state="+to.Query().Get("state")).is(403, "access_denied not today")
	s.get(sso + "?back=https://elsewhere.example/").is(303)
	down := &provider{Server: &httptest.Server{URL: "http://" + porttest.Refusing(t)}}
	siteWithSSO(t, down).get(sso).is(503, "is unreachable or its response is invalid")
}

func TestSSOLoginCompletesInTwoTabs(t *testing.T) {
	t.Parallel()
	p := newProvider(t)
	p.claims = jwt.MapClaims{"preferred_username": "ann"}
	s := siteWithSSO(t, p)
	first := s.get("/console/login/sso?back=/console/" + strings.Repeat("x", 3000)).is(303)
	s.loginViaProvider(t, p, "/console/login/sso").is(303)
	to, err := url.Parse(first.Header.Get("Location"))
	if err != nil {
		t.Fatal(err)
	}
	p.asked = to.Query()
	if a := s.get("/console/login/sso/return?code=the+code&state=" + p.asked.Get("state")).is(303); a.Header.Get("Location") != "/" {
		t.Errorf("it goes on to %s", a.Header.Get("Location"))
	}
}

func TestSSOUserHasNoPasswordAndCanBeSignedOut(t *testing.T) {
	t.Parallel()
	p := newProvider(t)
	p.claims = jwt.MapClaims{"preferred_username": "ann", "groups": "operators"}
	s := siteWithSSO(t, p)
	ann := s.newBrowser(t)
	ann.loginViaProvider(t, p, "/console/login/sso").is(303)
	s.login()
	s.get("/console/settings/users/user?user=ann").is(200, "signs in through single sign-on", "Sign out everywhere").hides("Set password")
	if err := s.Users().Accounts.ResetPassword(t.Context(), auth.Actor{User: admin}, "ann", password); fault.CodeOf(err) != auth.CodeForeign {
		t.Errorf("a password is set: %v", err)
	}
	s.follow(s.post("/console/settings/users/end", url.Values{"user": {"ann"}}).is(303)).is(200)
	ann.get("/console/account").is(303)
}

func TestFormSurvivesSSOLoginInAnotherTab(t *testing.T) {
	t.Parallel()
	p := newProvider(t)
	p.claims = jwt.MapClaims{"preferred_username": "ann", "groups": "operators"}
	s := siteWithSSO(t, p)
	s.follow(s.loginViaProvider(t, p, "/console/login/sso"))
	s.csrf = s.get("/console/account").is(200).csrfToken()
	if _, err := s.Users().Sessions.EndAll(t.Context(), auth.Actor{User: admin}, "ann", ""); err != nil {
		t.Fatal(err)
	}
	form := fields("id", "typed", "name", "what was typed", "csrf", s.csrf)
	s.post("/console/settings/namespaces", form, "Origin", s.URL).is(401, "reload this page")
	s.loginViaProvider(t, p, "/console/login/sso").is(303) // in another tab
	s.follow(s.post("/console/settings/namespaces", form, "Origin", s.URL)).is(200, "what was typed")
}
