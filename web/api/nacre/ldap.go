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
	out := &ldapAnswer{Configured: a.Users.Directory.Configured(), Checks: []ldapStep{}}
	for _, f := range a.Users.Directory.Check(c.UserContext()) {
		out.Checks = append(out.Checks, ldapStep{f.Step, f.OK, f.Text})
	}
	return out, nil
}

func ldapOperations(a *api) []endpoint {
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "checkLDAP", Method: http.MethodGet, Path: "/ldap", Summary: "Check the connection of this node to the LDAP directory.",
			Example: ldapAnswer{Configured: true, Checks: []ldapStep{{"connection", true, "ldaps://ldap.example.com, encrypted"}, {"base", true, "dc=example,dc=com"}}},
		}, a.checkLDAP),
	}
}
