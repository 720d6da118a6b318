package web

import (
	"crypto/tls"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/base/settings"
)

func TestConsoleRequiresTLSFromOtherMachines(t *testing.T) {
	const (
		login                       = "GET /console/login"
		served, redirected, refused = http.StatusOK, http.StatusFound, http.StatusBadRequest
		https, plain, browser       = "X-Forwarded-Proto:https", "X-Forwarded-Proto:http", "Sec-Fetch-Mode:navigate"
	)
	cfg := Config{Settings: settings.Default(), TLS: &tls.Config{}, Log: slog.New(slog.DiscardHandler)}
	cfg.Settings.TrustedProxies = []string{"10.0.0.1", "10.1.0.0/16"}
	s, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Shutdown(t.Context())
	s.App().Use(func(c *fiber.Ctx) error { return c.SendString("served") })
	s.routes()
	for _, c := range []struct {
		name, peer, request, headers string
		want                         int
	}{
		{"other machine", "192.0.2.1", login, "", redirected},
		{"under the context path", "192.0.2.1", "GET /nacos/console/login", "", redirected},
		{"password in the form", "192.0.2.1", "POST /console/login", "", refused},
		{"SDK", "192.0.2.1", "POST /nacos/v1/auth/login", "", served},
		{"Prometheus", "192.0.2.1", "GET /metrics", "", served},
		{"this machine", "127.0.0.1", login, "", served},
		{"port of a container", "172.17.0.1", login, browser + " Host:localhost:8848", served},
		{"unlisted proxy", "192.0.2.1", login, https, refused},
		{"unlisted proxy without headers", "192.0.2.1", login, browser, refused},
		{"trusted proxy", "10.1.0.1", login, https, served},
		{"trusted proxy without headers", "10.0.0.1", login, "", served},
		{"trusted proxy without the scheme", "10.1.0.1", login, "X-Forwarded-For:192.0.2.1", served},
		{"trusted proxy behind one that ends TLS", "10.0.0.1", login, plain + " " + browser, served},
		{"plaintext to a trusted proxy", "10.0.0.1", login, plain, redirected},
		{"plaintext to a proxy on this machine", "127.0.0.1", login, plain, redirected},
		{"client in a trusted network", "10.1.0.1", login, "", redirected},
	} {
		t.Run(c.name, func(t *testing.T) {
			var request fasthttp.Request
			method, path, _ := strings.Cut(c.request, " ")
			request.Header.SetMethod(method)
			request.SetRequestURI(path)
			request.Header.SetHost("nacre.example:8848")
			for header := range strings.FieldsSeq(c.headers) {
				name, value, _ := strings.Cut(header, ":")
				request.Header.Set(name, value)
			}
			var ctx fasthttp.RequestCtx
			ctx.Init(&request, &net.TCPAddr{IP: net.ParseIP(c.peer)}, nil)
			s.serve(&ctx)
			if got := ctx.Response.StatusCode(); got != c.want {
				t.Errorf("%s from %s got %d %s, want %d", c.request, c.peer, got, ctx.Response.Body(), c.want)
			}
			to := string(ctx.Response.Header.Peek(fiber.HeaderLocation))
			if c.want == redirected && (!strings.HasPrefix(to, "https://nacre.example:8848/") || !strings.HasSuffix(to, "/console/login")) {
				t.Errorf("%s leads to %s, want the same page with https://", c.request, to)
			}
		})
	}
}
