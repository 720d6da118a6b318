//nacre:test norace

package authz_test

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
	v1 "github.com/nacre-server/nacre/web/api/v1"
	v3 "github.com/nacre-server/nacre/web/api/v3"
	"github.com/nacre-server/nacre/web/authz"
)

const password = "correct horse battery staple"

// hotPaths are the requests that applications send most often, with their limits of allocations.
var hotPaths = []struct {
	name, method, target, form string
	allocations                float64
}{
	{"publish v1", "POST", "/nacos/v1/cs/configs?tenant=dev&group=g&dataId=a", "content=" + strings.Repeat("x", 1024), 44},
	{"publish v3", "POST", "/nacos/v3/admin/cs/config?namespaceId=dev&groupName=g&dataId=a", "content=" + strings.Repeat("x", 1024), 50},
	{"read v1", "GET", "/nacos/v1/cs/configs?tenant=dev&group=g&dataId=a", "", 7},
	{"read v3", "GET", "/nacos/v3/client/cs/config?namespaceId=dev&groupName=g&dataId=a", "", 10},
}

// inMemory returns a function that sends a request with an access token, to a server without sockets and storage.
func inMemory(tb testing.TB) func(method, target, form string) {
	must := func(err error) {
		if err != nil {
			tb.Fatal(err)
		}
	}
	configs, configState := config.New(clock.System{}, config.Options{})
	users, userState := auth.New(clock.System{}, auth.Options{PasswordCost: passwords.MinCost})
	j := journaltest.New(configState, userState)
	configs.Use(j, nil)
	users.Use(j)
	_, err := users.Setup.AddFirst(tb.Context(), "nacos", password)
	must(err)
	must(users.Accounts.AddUser(tb.Context(), auth.Actor{User: "nacos"}, "dev", password, "devs"))
	_, err = users.Accounts.Permit(tb.Context(), auth.Actor{User: "nacos"}, false, auth.Permission{Role: "devs", Resource: "dev:*:*", Action: auth.ReadWrite})
	must(err)
	token, err := users.AccessTokens.Issue(users.User("dev"))
	must(err)

	app := fiber.New(fiber.Config{Immutable: true, StrictRouting: true, CaseSensitive: true})
	d := nacos.Deps{
		Ops: ops.New(ops.Deps{Auth: true, Users: users, Configs: configs}), Clock: clock.System{}, Log: slog.New(slog.DiscardHandler),
		Switches: nacos.Switches{Clients: true}, ClientIP: func(*fiber.Ctx) string { return "127.0.0.1" },
	}
	authz.Add(app, true, authz.Config{Ops: d.Ops, Clock: d.Clock, ClientIP: d.ClientIP})
	v1.Register(app, v1.Deps{Deps: d})
	v3.Register(app, v3.Deps{Deps: d})
	handler, ctx := app.Handler(), new(fasthttp.RequestCtx)
	return func(method, target, form string) {
		ctx.Request.Reset()
		ctx.Response.Reset()
		ctx.ResetUserValues()
		ctx.Request.Header.SetMethod(method)
		ctx.Request.Header.Set("accessToken", token)
		ctx.Request.Header.SetContentType(fiber.MIMEApplicationForm)
		ctx.Request.SetRequestURI(target)
		ctx.Request.SetBodyString(form)
		if handler(ctx); ctx.Response.StatusCode() != fiber.StatusOK {
			tb.Fatalf("%s %s: %s", method, target, ctx.Response.Body())
		}
	}
}

// The test isn't parallel, because the allocations of all goroutines count.
func TestAllocationsWithAuthentication(t *testing.T) {
	if race.Enabled(t) {
		t.Skip("the race detector changes allocations")
	}
	send := inMemory(t)
	for _, r := range hotPaths {
		if n := testing.AllocsPerRun(100, func() { send(r.method, r.target, r.form) }); n > r.allocations {
			t.Errorf("%s allocates %v times, at most %v are allowed", r.name, n, r.allocations)
		}
	}
}
