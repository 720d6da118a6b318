package nacre

import (
	"net/http"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/api/openapi"
)

// tokensAPI are the operations on API tokens.
type tokensAPI struct{ *api }

// DefaultTokenLife is the lifetime of an API token if the request doesn't set one.
const DefaultTokenLife = 90 * 24 * time.Hour

type tokenBody struct {
	ID         string   `json:"id" doc:"the 10 characters after nacre_ in the token"`
	Name       string   `json:"name"`
	Owner      string   `json:"owner" doc:"user as whom the token acts"`
	Access     string   `json:"access" enum:"read,write,admin" doc:"admin permits everything that the owner may do"`
	Namespaces []string `json:"namespaces" doc:"namespace IDs, or * for all"`
	CreatedBy  string   `json:"createdBy"`
	CreatedMs  int64    `json:"createdMs"`
	ExpiresMs  int64    `json:"expiresMs" doc:"expiry time in ms since 1970, 0 for never"`
	UsedMs     int64    `json:"usedMs" doc:"last use in ms since 1970, 0 for never. Uses on other nodes appear after up to 10 minutes"`
	Current    bool     `json:"current" doc:"whether this request was sent with the token"`
}

func (a tokensAPI) body(c *fiber.Ctx, t *apitoken.Token) tokenBody {
	by := nacos.LoginOf(c).User.Token
	return tokenBody{
		ID: t.ID, Name: t.Name, Owner: t.Owner, Access: t.Access, Namespaces: append([]string{}, t.Namespaces...), CreatedBy: t.CreatedBy,
		CreatedMs: t.CreatedMs, ExpiresMs: t.ExpiresMs, UsedMs: t.UsedMs, Current: by != nil && by.ID == t.ID,
	}
}

type tokensIn struct {
	User string `query:"user" doc:"only tokens of this user" example:"alice"`
	pageIn
}

type tokenPage struct {
	Total  int         `json:"total"`
	Page   int         `json:"page"`
	Pages  int         `json:"pages"`
	Tokens []tokenBody `json:"tokens" doc:"by owner and name"`
}

func (a tokensAPI) tokens(c *fiber.Ctx, in *tokensIn) (*tokenPage, error) {
	found := a.Ops.Accounts.Tokens(a.Caller(c), in.User)
	out := &tokenPage{Total: len(found), Page: in.Page, Pages: in.pageCount(len(found)), Tokens: []tokenBody{}}
	for _, one := range nacos.PageOfList(found, in.Page, in.Size) {
		out.Tokens = append(out.Tokens, a.body(c, one))
	}
	return out, nil
}

type createTokenIn struct {
	Body apitypes.CreateTokenBody `body:"true"`
}

type createdToken struct {
	tokenBody
	Token string `json:"token" doc:"the token, to send as Authorization: Bearer. It can't be retrieved again"`
}

func (a tokensAPI) createToken(c *fiber.Ctx, in *createTokenIn) (*createdToken, error) {
	by, b := a.Caller(c), &in.Body
	r := auth.TokenRequest{Owner: b.Owner, Name: b.Name, Access: b.Access, ExpiresMs: clock.Millis(a.Clock) + DefaultTokenLife.Milliseconds()}
	if r.Owner == "" {
		r.Owner = by.Name()
	}
	if r.Access == "" {
		r.Access = apitoken.AccessRead
	}
	if b.ExpiresMs != nil {
		r.ExpiresMs = *b.ExpiresMs
	}
	r.Namespaces = b.Namespaces
	secret, t, err := a.Ops.Accounts.CreateToken(c.UserContext(), by, r)
	if err != nil {
		return nil, err
	}
	if t.ExpiresMs != r.ExpiresMs {
		c.Response().Header.Add(nacos.HeaderWarning, "the new token expires earlier, together with the API token that created it")
	}
	c.Set(fiber.HeaderCacheControl, "no-store")
	return &createdToken{a.body(c, t), secret}, nil
}

type tokenIn struct {
	ID string `path:"id" doc:"token ID" example:"k3v9q2xw7a"`
}

func (a tokensAPI) revokeToken(c *fiber.Ctx, in *tokenIn) (*apitypes.RevokedToken, error) {
	derived := a.Ops.Accounts.DerivedTokens(a.Caller(c), in.ID)
	revoked, err := a.Ops.Accounts.RevokeToken(c.UserContext(), a.Caller(c), in.ID)
	if err == nil && !revoked {
		return nil, fault.New(fault.NotFound, "API token %.40s not found", in.ID)
	}
	return &apitypes.RevokedToken{Revoked: revoked, Derived: derived}, err
}

func (a tokensAPI) logout(c *fiber.Ctx, _ *struct{}) (*apitypes.Logout, error) {
	return &apitypes.Logout{Ended: true}, a.Ops.Accounts.Logout(c.UserContext(), a.Caller(c))
}

func (a tokensAPI) operations() []endpoint {
	example := tokenBody{
		ID: "k3v9q2xw7a", Name: "ci-deploy", Owner: "alice", Access: apitoken.AccessWrite, Namespaces: []string{"dev"}, CreatedBy: "alice",
		CreatedMs: exampleMs, ExpiresMs: exampleMs + DefaultTokenLife.Milliseconds(), UsedMs: exampleMs + 60_000,
	}
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "listTokens", Method: http.MethodGet, Path: "/tokens", Summary: "List API tokens.",
			Text:    "Returns your own tokens, for administrators all. A request with an API token that doesn't permit administration gets only that token.",
			Example: tokenPage{Total: 1, Page: 1, Pages: 1, Tokens: []tokenBody{example}},
		}, a.tokens),
		jsonEndpoint(openapi.Operation{
			ID: "createToken", Method: http.MethodPost, Path: "/tokens", Summary: "Create an API token.",
			OnlyCreates: true,
			Text: "The token is only in this response. Requires a login, or an API token that permits administration. " +
				"A token that another one created expires and is revoked with it. A login that is older than 15 minutes can't create a token that outlives it.",
			Faults:  []int{http.StatusNotFound, http.StatusConflict, http.StatusTooManyRequests, http.StatusServiceUnavailable},
			Example: createdToken{example, "nacre_k3v9q2xw7a5tq7bzmxw4h2nd6rjy3kfpvea20o8tc1v"},
		}, a.createToken),
		jsonEndpoint(openapi.Operation{
			ID: "revokeToken", Method: http.MethodDelete, Path: "/tokens/{id}", Summary: "Revoke an API token on all nodes.",
			Faults: []int{http.StatusNotFound, http.StatusServiceUnavailable}, Example: apitypes.RevokedToken{Revoked: true},
		}, a.revokeToken),
		jsonEndpoint(openapi.Operation{
			ID: "logout", Method: http.MethodDelete, Path: "/login", Summary: "End the login of the command line that sends this request.",
			Text:   "Requires the token that the command line got at its login. A password, an API token or an SDK's access token has no session, and is refused.",
			Faults: []int{http.StatusForbidden, http.StatusServiceUnavailable}, Example: apitypes.Logout{Ended: true},
		}, a.logout),
	}
}
