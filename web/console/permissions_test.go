package console_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/console"
	"github.com/nacre-server/nacre/web/console/page"
)

// TestPermissionCheckAgreesWithConsole checks that the "Check permissions" page agrees with the access that every
// console page and form actually grants.
func TestPermissionCheckAgreesWithConsole(t *testing.T) {
	t.Parallel()
	if race.Enabled(t) {
		t.Skip("too many pages or rows for the race detector")
	}
	all := console.Register(fiber.New(), page.Deps{Settings: settings.Default()})
	if len(all) < 60 {
		t.Fatalf("only %d routes", len(all))
	}
	for name, with := range map[string][]servertest.Option{"with authentication": {servertest.With(withAuth)}, "without authentication": nil} {
		t.Run(name, func(t *testing.T) {
			s := signedIn(t, with...)
			c := comparison{site: s, says: map[string]string{}}
			for _, id := range []string{"dev", "test"} {
				s.post("/console/settings/namespaces", fields("id", id, "name", id)).is(303)
			}
			for user, grant := range map[string]string{
				"auditor": "*:*:* r", "operator": "*:*:* rw", "tester": "test:*:* r", "developer": "dev:*:* rw", "shop": "dev:shop:config/* rw", "caller": "dev:shop:naming/* r",
			} {
				resource, action, _ := strings.Cut(grant, " ")
				s.post("/console/settings/users", fields("name", user, "password", password, "role", user+"-role")).is(303)
				s.post("/console/settings/users/permit", fields("role", user+"-role", "resource", resource, "action", action)).is(303)
				b := s.newBrowser(t)
				b.tryLogin(user, password).is(303)
				b.csrf = b.get("/console/account").csrfToken()
				for _, ns := range []string{"dev", "test"} {
					published := s.publish(ns, "shop", "app", "a: "+user, admin)
					for _, r := range all {
						c.compare(t, b, user, r, ns)
					}
					now := s.Configs().Item(config.Key{Namespace: ns, Group: "shop", DataID: "app"})
					if !c.allows(t, user, auth.Write, "config", ns, "shop", "app") && (now == nil || now.Formal == nil || now.Formal.Revision != published) {
						t.Errorf("%s has changed the configuration in %s, but may not", user, ns)
					}
				}
			}
		})
	}
}

// comparison caches the answers of the permission check by query.
type comparison struct {
	*site
	says map[string]string
}

// allows returns the result of the permission check. If `group` and `name` are empty, it checks the whole
// namespace.
func (c comparison) allows(t *testing.T, user, action, kind, ns, group, name string) bool {
	t.Helper()
	query := fields("user", user, "action", action, "kind", kind, "ns", ns, "group", group, "name", name).Encode()
	if c.says[query] == "" {
		c.says[query] = first(checkResult, c.get("/console/settings/users/check?"+query).is(200).body)
	}
	if c.says[query] == "" {
		t.Fatalf("the page has no answer to %s", query)
	}
	return c.says[query] == "can"
}

var checkResult = regexp.MustCompile(`(?s)id="answer".*? (can|can&#39;t) `)

// compare requests a route for the configuration or service "app" in the group "shop". It fails the test if the
// result differs from the permission check.
func (c comparison) compare(t *testing.T, b *browser, user string, r page.Route, ns string) {
	t.Helper()
	if r.Access == page.Public || r.Access == page.Users || strings.ContainsAny(r.Path, ":*") {
		return
	}
	form := fields("ns", ns, "from", ns, "target", ns, "group", "shop", "dataId", "app", "name", "app")
	action, status := auth.Read, 0
	if r.Method == http.MethodPost {
		action, status = auth.Write, b.post(r.Path, form).StatusCode
	} else {
		status = b.get(r.Path + "?" + form.Encode()).StatusCode
	}
	if r.Access == page.Members {
		// The result depends on the objects in the form, but users who may change the whole namespace are never refused.
		if status == http.StatusForbidden && c.allows(t, user, auth.Write, "config", ns, "", "") && c.allows(t, user, auth.Write, "naming", ns, "", "") {
			t.Errorf("%s %s in %s refuses %s, who may change all of it", r.Method, r.Path, ns, user)
		}
		return
	}
	if r.Path == "/console/service/add" && status != http.StatusOK { // the form needs write permission
		if status == http.StatusForbidden && c.allows(t, user, auth.Write, "naming", ns, "shop", "app") {
			t.Errorf("%s in %s refuses %s, who may change the service", r.Path, ns, user)
		}
		return
	}
	kind := map[page.Access]string{page.ConfigAccess: "config", page.ServiceAccess: "naming", page.AdminsWrite: "server", page.Admins: "accounts"}[r.Access]
	if allowed := c.allows(t, user, action, kind, ns, "shop", "app"); allowed != (status != http.StatusForbidden) {
		t.Errorf("%s %s in %s answers %s with %d, but the page about permissions says that it is allowed: %v", r.Method, r.Path, ns, user, status, allowed)
	}
}
