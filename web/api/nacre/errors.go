package nacre

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
	"github.com/nacre-server/nacre/web/api/apierror"
	"github.com/nacre-server/nacre/web/api/openapi"
)

// errorResponses describes the error responses for the OpenAPI document.
var errorResponses = map[int]openapi.ErrorResponse{
	http.StatusBadRequest:   errorResponse("The request is invalid.", fault.New(fault.Invalid, `parameter "page" is "x", must be an integer`)),
	http.StatusUnauthorized: errorResponse("The login is missing, wrong or expired.", auth.ErrNoLogin),
	http.StatusForbidden: errorResponse("Permission denied, or quota exceeded.",
		fault.New(fault.Limited, "namespace dev has reached its quota of 200 configurations").WithCode(config.CodeQuotaNamespace)),
	http.StatusNotFound: errorResponse("Resource not found.", config.NotFound(config.Key{Namespace: "dev", Group: "DEFAULT_GROUP", DataID: "app.yaml"})),
	http.StatusConflict: errorResponse("A precondition failed; nothing was changed.",
		fault.New(fault.Conflict, "dev/DEFAULT_GROUP/app.yaml has the MD5 5eb63bbbe01eeed093cb22bb8f5acdc3, which does not match If-Match").WithCode(config.CodeCAS)),
	http.StatusRequestEntityTooLarge: errorResponse("The content or request is too large.",
		fault.New(fault.Limited, "the content of app.yaml has 10485761 bytes, at most 10485760 are allowed (setting max-config-size)").WithCode(config.CodeTooLarge)),
	http.StatusTooManyRequests:     errorResponse("A limit was reached.", fault.New(fault.Limited, "limit of 100000 namespaces reached")),
	http.StatusInternalServerError: errorResponse("Internal server error; see the server log.", fault.New(fault.Internal, "internal error")),
	http.StatusServiceUnavailable: errorResponse("Temporarily unavailable; retry the request, unless result is unknown.",
		fault.New(fault.Unavailable, "the server is stopping")),
}

func errorResponse(text string, example error) openapi.ErrorResponse {
	return openapi.ErrorResponse{Text: text, Example: apierror.Answer(example)}
}

// codesText lists the codes of errors for the OpenAPI document. They are no enum there, because generated clients would
// reject those of a later version.
func codesText() string {
	var b strings.Builder
	b.WriteString("\n\nThe `code` of an error is its `kind`, or one of these:\n")
	for _, c := range apierror.Codes {
		fmt.Fprintf(&b, "\n- `%s`: %s", c.Name, c.Meaning)
	}
	return b.String()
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
		return sendError(c, routing.Code, fault.New(fault.Invalid, "%s", routing.Message))
	}
	status := statusOf(err)
	switch {
	case fault.CodeOf(err) == fault.CodeUnconfirmed: // without Retry-After, which clients take as a request to repeat the write
	case status == http.StatusInternalServerError:
		a.Log.Error("API request failed", "method", c.Method(), "path", c.Path(), "err", err)
	case status == http.StatusServiceUnavailable:
		c.Set(fiber.HeaderRetryAfter, "1")
	}
	return sendError(c, status, err)
}

func sendError(c *fiber.Ctx, status int, err error) error {
	return c.Status(status).JSON(apierror.Answer(err))
}
