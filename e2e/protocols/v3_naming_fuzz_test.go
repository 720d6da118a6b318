package protocols

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/metrics/machine"
	"github.com/nacre-server/nacre/web/api/nacos"
	v1 "github.com/nacre-server/nacre/web/api/v1"
	v2 "github.com/nacre-server/nacre/web/api/v2"
	v3 "github.com/nacre-server/nacre/web/api/v3"
)

// memoryJournal is a journal that applies commands immediately.
type memoryJournal struct{ state *naming.State }

func (m memoryJournal) Submit(_ context.Context, cmd journal.Command) (journal.Result, error) {
	out, _, err := m.state.Decide(cmd)
	return journal.Result{Outcome: out}, err
}

// FuzzNaming sends arbitrary parameters to all naming routes. No response may report a server fault, and
// responses labeled as JSON must be valid JSON.
func FuzzNaming(f *testing.F) {
	registry, state := naming.New(naming.Config{Clock: clock.System{}, MaxInstances: 1000, MaxServices: 1000})
	registry.Use(memoryJournal{state})
	deps := nacos.Deps{
		Ops: ops.New(ops.Deps{Naming: registry, SetLogLevel: func(string) error { return nil }, Nodes: clusterquery.New(clusterquery.Config{Naming: registry})}), Clock: clock.System{}, Log: slog.New(slog.NewTextHandler(io.Discard, nil)), ClientIP: func(c *fiber.Ctx) string { return c.IP() },
		Switches: nacos.Switches{Clients: true, Admins: true, Console: true}, Machine: new(machine.Meter),
		Subscribed: func(nacos.UDPClient, naming.Key, string) {},
	}
	app := fiber.New(fiber.Config{CaseSensitive: true, StrictRouting: true, Immutable: true})
	v1.Register(app, v1.Deps{Deps: deps})
	v2.Register(app, v2.Deps{Deps: deps})
	v3.Register(app, v3.Deps{Deps: deps})
	var paths []string
	for _, routes := range app.Stack() {
		for _, r := range routes {
			if r.Method == fiber.MethodGet && strings.Contains(r.Path, "/ns/") {
				paths = append(paths, r.Path)
			}
		}
	}
	if len(paths) < 50 {
		f.Fatalf("only %d paths", len(paths))
	}
	methods := []string{"GET", "POST", "PUT", "DELETE", "PATCH"}
	instance := "serviceName=s&ip=10.0.0.1&port=80&groupName=g&namespaceId=n&clusterName=c&weight=1&enabled=true&healthy=true&metadata=a%3Db"
	for _, seed := range []string{
		instance, "serviceName=g%40%40s&pageNo=1&pageSize=2", "serviceName=s&protectThreshold=0.5&selector=%7B%22type%22%3A%22none%22%7D&metadata=%7B%22a%22%3A1%7D", "entry=check&value=true&debug=true",
		"serviceName=s&beat=%7B%22ip%22%3A%2210.0.0.1%22%2C%22port%22%3A80%7D", instance + "&checkPort=80&useInstancePort4Check=true&healthChecker=%7B%22type%22%3A%22HTTP%22%7D", "clientId=x",
		"serviceNameParam=%5B&groupNameParam=x&pageNo=1&pageSize=1&withInstances=true&hasIpCount=true", "key=n%23%23g%40%40s", instance + "&ephemeral=false", "serviceName=s&metadata=a%3Db&instances=%5B%5D",
		"serviceName=s&pageNo=-2147483648&pageSize=2147483647", "entry=overriddenServerStatus&value=READ_ONLY&debug=true", "entry=overriddenServerStatus&value=null&debug=true", "serviceName=%ff&ip=%ff&metadata=%ff%3D%ff",
	} {
		for path := range 8 {
			f.Add(uint8(path*13), uint8(path), seed, path%2 == 0)
		}
	}
	handle := app.Handler()
	f.Fuzz(func(t *testing.T, path, method uint8, form string, inQuery bool) {
		var ctx fasthttp.RequestCtx
		ctx.Request.Header.SetMethod(methods[int(method)%len(methods)])
		uri := strings.Replace(paths[int(path)%len(paths)], ":key", "g@@s", 1)
		if inQuery {
			ctx.Request.SetRequestURI(uri)
			ctx.Request.URI().SetQueryString(form)
		} else {
			ctx.Request.SetRequestURI(uri)
			ctx.Request.Header.SetContentType("application/x-www-form-urlencoded")
			ctx.Request.SetBodyString(form)
		}
		ctx.Request.Header.Set("User-Agent", "Nacos-Java-Client:v1.4.8")
		handle(&ctx)
		r := &ctx.Response
		if r.StatusCode() == fiber.StatusInternalServerError {
			t.Fatalf("%s %s %q: %d %s", ctx.Method(), uri, form, r.StatusCode(), r.Body())
		}
		if strings.HasPrefix(string(r.Header.ContentType()), "application/json") && len(r.Body()) > 0 && !json.Valid(r.Body()) {
			t.Fatalf("%s %s %q: %q is no JSON", ctx.Method(), uri, form, r.Body())
		}
	})
}
