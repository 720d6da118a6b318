//nacre:test norace

package v3

import (
	"io"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/web/api/nacos"
)

func TestAllReadinessPathsReportNotReady(t *testing.T) {
	app := fiber.New()
	Register(app, Deps{Deps: nacos.Deps{
		Clock: clock.System{}, Ready: func() error { return fault.New(fault.Unavailable, "no leader is known") },
	}})
	for _, path := range []string{"/nacos/v3/admin/core/state/readiness", "/nacos/v3/console/health/readiness"} {
		res, err := app.Test(httptest.NewRequest("GET", path, nil), int(await.Limit.Milliseconds()))
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(res.Body)
		res.Body.Close()
		if err != nil || res.StatusCode != 503 || !strings.Contains(string(body), `"code":30000`) || !strings.Contains(string(body), "no leader is known") {
			t.Errorf("%s: %d %s, %v", path, res.StatusCode, body, err)
		}
	}
}
