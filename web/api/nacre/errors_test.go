package nacre

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
)

func TestOnlyUnwrittenChangesInviteRetry(t *testing.T) {
	for result, failure := range map[string]error{"": fault.New(fault.Unavailable, "no leader"), "unknown": fault.Unconfirmed(nil, "timed out")} {
		app := fiber.New()
		app.Put("/", func(c *fiber.Ctx) error { return new(api).fail(c, failure) })
		res, err := app.Test(httptest.NewRequest(http.MethodPut, "/", nil), -1)
		if err != nil {
			t.Fatal(err)
		}
		var got apitypes.ErrorAnswer
		err = json.NewDecoder(res.Body).Decode(&got)
		res.Body.Close()
		if err != nil || res.StatusCode != http.StatusServiceUnavailable || got.Error.Kind != "unavailable" || got.Error.Result != result ||
			(res.Header.Get("Retry-After") != "") != (result == "") {
			t.Errorf("%v: %d %+v %v, %v", failure, res.StatusCode, got, res.Header, err)
		}
	}
}
