package nacre

import (
	"net/http"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/web/api/openapi"
)

type ldapIn struct{}

type ldapAnswer struct {
	Configured bool       `json:"configured" doc:"whether this node has LDAP settings"`
	Checks     []ldapStep `json:"checks" doc:"in order; a failed step can prevent the next ones"`
}

type ldapStep struct {
	Step string `json:"step" doc:"connection, search account or base"`
	OK   bool   `json:"ok"`
	Text string `json:"text"`
}

// checkLDAP connects to the LDAP directory as a login would, but without a user.
func (a *api) checkLDAP(c *fiber.Ctx, _ *ldapIn) (*ldapAnswer, error) {
	found, err := a.Ops.Accounts.CheckDirectory(c.UserContext(), a.Caller(c))
	out := &ldapAnswer{Configured: a.Ops.Logins.Directory.Configured(), Checks: []ldapStep{}}
	for _, f := range found {
		out.Checks = append(out.Checks, ldapStep{f.Step, f.OK, f.Text})
	}
	return out, err
}

func ldapOperations(a *api) []endpoint {
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "checkLDAP", Method: http.MethodGet, Path: "/ldap", Summary: "Check the connection of this node to the LDAP directory.",
			Example: ldapAnswer{Configured: true, Checks: []ldapStep{{"connection", true, "ldaps://ldap.example.com, encrypted"}, {"base", true, "dc=example,dc=com"}}},
		}, a.checkLDAP),
	}
}
