package protocols

import (
	"log/slog"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
	v1 "github.com/nacre-server/nacre/web/api/v1"
)

// serve runs the app's handler repeatedly on the same request.
func serve(b *testing.B, app *fiber.App, uri string, want int) {
	h := app.Handler()
	var ctx fasthttp.RequestCtx
	var req fasthttp.Request
	req.SetRequestURI(uri)
	b.ReportAllocs()
	for b.Loop() {
		ctx.Init(&req, nil, nil)
		h(&ctx)
		if got := ctx.Response.StatusCode(); got != want {
			b.Fatalf("status %d", got)
		}
		ctx.Response.Reset()
	}
}

// BenchmarkGet compares a read through the handler with a bare handler that returns the same body and headers.
func BenchmarkGet(b *testing.B) {
	content := make([]byte, 1024)
	for i := range content {
		content[i] = 'x'
	}
	const uri = "http://127.0.0.1:8848/nacos/v1/cs/configs?dataId=app-1.yaml&group=DEFAULT_GROUP&tenant=dev"
	b.Run("v1", func(b *testing.B) {
		configs, state := config.New(clock.System{}, config.Options{})
		state.LoadEntry(&config.Entry{
			Key: resource.ConfigKey{Namespace: "dev", Group: "DEFAULT_GROUP", DataID: "app-1.yaml"}, Content: content, MD5: config.MD5(content), Attributes: config.Attributes{Type: "yaml"},
		})
		app := fiber.New(fiber.Config{Immutable: true, StrictRouting: true, CaseSensitive: true})
		v1.Register(app, v1.Deps{Deps: nacos.Deps{
			Ops: ops.New(ops.Deps{Configs: configs}), Clock: clock.System{}, Log: slog.Default(), Switches: nacos.Switches{Clients: true, Admins: true, Console: true},
			ClientIP: func(*fiber.Ctx) string { return "127.0.0.1" },
		}})
		serve(b, app, uri, fiber.StatusOK)
	})
	b.Run("bare", func(b *testing.B) {
		app := fiber.New(fiber.Config{Immutable: true, StrictRouting: true, CaseSensitive: true})
		app.Get("/nacos/v1/cs/configs", func(c *fiber.Ctx) error {
			c.Set("Config-Type", "yaml")
			c.Set("Content-MD5", "d41d8cd98f00b204e9800998ecf8427e")
			c.Set("Cache-Control", "no-cache,no-store")
			c.Set("Pragma", "no-cache")
			c.Set("Expires", "Thu, 01 Jan 1970 00:00:00 GMT")
			c.Set("Last-Modified", "Thu, 01 Jan 1970 00:00:00 GMT")
			c.Set("Encrypted-Data-Key", "")
			c.Set("Content-Type", "text/plain;charset=UTF-8")
			return c.Send(content)
		})
		serve(b, app, uri, fiber.StatusOK)
	})
}
