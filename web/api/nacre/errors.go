package nacre

import (
	"errors"
	"net/http"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
	"github.com/nacre-server/nacre/web/api/openapi"
)

// errorAnswer is the body of all error responses.
type errorAnswer struct {
	Error errorBody `json:"error"`
}

type errorBody struct {
	Kind    string `json:"kind" enum:"internal,invalid,notFound,conflict,denied,limited,unavailable" doc:"error type for programs"`
	Message string `json:"message" doc:"description for people"`
	Result  string `json:"result,omitempty" enum:"unknown" doc:"unknown: the write may have taken effect, or may still do so; check before you repeat it"`
}

// errorResponses describes the error responses for the OpenAPI document.
var errorResponses = map[int]openapi.ErrorResponse{
	http.StatusBadRequest:            {Text: "The request is invalid.", Example: errorAnswer{errorBody{Kind: "invalid", Message: `parameter "page" is "x", must be an integer`}}},
	http.StatusUnauthorized:          {Text: "The login is missing, wrong or expired.", Example: errorAnswer{errorBody{Kind: "denied", Message: "login required: send a user name and password, or an access token"}}},
	http.StatusForbidden:             {Text: "Permission denied, or quota exceeded.", Example: errorAnswer{errorBody{Kind: "limited", Message: "namespace dev has reached its quota of 200 configurations"}}},
	http.StatusNotFound:              {Text: "Resource not found.", Example: errorAnswer{errorBody{Kind: "notFound", Message: "configuration dev/DEFAULT_GROUP/app.yaml not found"}}},
	http.StatusConflict:              {Text: "A precondition failed; nothing was changed.", Example: errorAnswer{errorBody{Kind: "conflict", Message: "dev/DEFAULT_GROUP/app.yaml has the MD5 5eb63bbbe01eeed093cb22bb8f5acdc3, which does not match If-Match"}}},
	http.StatusRequestEntityTooLarge: {Text: "The content or request is too large.", Example: errorAnswer{errorBody{Kind: "limited", Message: "the content of app.yaml has 10485761 bytes, at most 10485760 are allowed (setting max-config-size)"}}},
	http.StatusTooManyRequests:       {Text: "A limit was reached.", Example: errorAnswer{errorBody{Kind: "limited", Message: "limit of 100000 namespaces reached"}}},
	http.StatusInternalServerError:   {Text: "Internal server error; see the server log.", Example: errorAnswer{errorBody{Kind: "internal", Message: "internal error"}}},
	http.StatusServiceUnavailable:    {Text: "Temporarily unavailable; retry the request, unless result is unknown.", Example: errorAnswer{errorBody{Kind: "unavailable", Message: "the server is stopping"}}},
}

// statusOf returns the HTTP status of a fault.
func statusOf(err error) int {
	switch fault.KindOf(err) {
	case fault.Invalid:
		return http.StatusBadRequest
	case fault.NotFound:
		return http.StatusNotFound
	case fault.Conflict:
		return http.StatusConflict
	case fault.Denied:
		return http.StatusForbidden
	case fault.Unavailable:
		return http.StatusServiceUnavailable
	case fault.Limited:
		switch fault.CodeOf(err) {
		case config.CodeTooLarge, config.CodeMaxSize, importexport.CodeTooMuch:
			return http.StatusRequestEntityTooLarge
		case config.CodeQuotaCluster, config.CodeQuotaGroup, config.CodeQuotaNamespace, config.CodeGrayTooMany:
			return http.StatusForbidden
		}
		return http.StatusTooManyRequests
	}
	return http.StatusInternalServerError
}

// fail sends the error response for err. Internal errors are logged here.
func (a *api) fail(c *fiber.Ctx, err error) error {
	var routing *fiber.Error
	if errors.As(err, &routing) {
		return sendError(c, routing.Code, fault.Invalid, routing.Message)
	}
	status := statusOf(err)
	if fault.CodeOf(err) == fault.CodeUnconfirmed { // without Retry-After, which clients take as a request to repeat the write
		return c.Status(status).JSON(errorAnswer{errorBody{Kind: fault.KindOf(err).String(), Message: fault.TextOf(err), Result: "unknown"}})
	}
	switch status {
	case http.StatusInternalServerError:
		a.Log.Error("API request failed", "method", c.Method(), "path", c.Path(), "err", err)
	case http.StatusServiceUnavailable:
		c.Set(fiber.HeaderRetryAfter, "1")
	}
	return sendError(c, status, fault.KindOf(err), fault.TextOf(err))
}

func sendError(c *fiber.Ctx, status int, kind fault.Kind, message string) error {
	return c.Status(status).JSON(errorAnswer{errorBody{Kind: kind.String(), Message: message}})
}
