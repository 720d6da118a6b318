package v1

import (
	"errors"
	"html"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// failure is an error specific to this API version. Its text is sent unchanged.
type failure struct {
	status int
	text   string
	// container selects the error page of Nacos' servlet container as the response, with `text` as its message.
	container bool
	// missing means that a parameter is missing in the request.
	missing bool
}

func (f *failure) Error() string { return f.text }

// caused returns a failure in the format of Nacos' exception handler: the error, followed by its causes.
func caused(status int, texts ...string) error {
	var b strings.Builder
	for _, t := range texts {
		b.WriteString("caused: " + t + ";")
	}
	return &failure{status: status, text: b.String()}
}

func missing(name string) error {
	return &failure{status: fiber.StatusBadRequest, text: "Required parameter '" + name + "' is not present.", container: true, missing: true}
}

// unbound returns the naming API's failure for a missing parameter, for cases where Nacos uses Spring's parameter
// binding.
func unbound(name string) error { return badRequest("Parameter '" + name + "' is missing") }

// require returns fail(name) for the first parameter that is missing from the request, or nil if none is.
func require(p *nacos.Params, fail func(name string) error, names ...string) error {
	for _, name := range names {
		if !p.Has(name) {
			return fail(name)
		}
	}
	return nil
}

// explained adds the cause to a failure about a missing parameter; see nacos.Params.Explain.
func explained(p *nacos.Params, err error) error {
	var f *failure
	if errors.As(err, &f) && f.missing {
		f.text = p.Explain(f.text)
	}
	return err
}

// notNumber returns the failure for a parameter that is not a number.
func notNumber(name, value string) error {
	cause := "For input string: \"" + value + "\""
	return caused(fiber.StatusBadRequest, "Method parameter '"+name+"': Failed to convert value to a number; "+cause, cause)
}

// fail responds to err in the format of this API version.
func (a *api) fail(c *fiber.Ctx, err error) error {
	var f *failure
	if errors.As(err, &f) {
		if f.container {
			return nacos.SendContainerError(c, a.Clock, f.status, f.text)
		}
		return sendText(c, f.status, f.text)
	}
	if fault.CodeOf(err) == auth.CodeMayNot {
		return a.Fail(c, err)
	}
	var v *resource.Violation
	if errors.As(err, &v) {
		if text, ok := resource.Refusal(err); ok {
			return nacos.SendCheckFailure(c, text)
		}
		return sendText(c, fiber.StatusBadRequest, "caused: invalid "+string(v.Field)+" : "+v.Value+";")
	}
	if fault.CodeOf(err) == config.CodeAttribute {
		return nacos.SendText(c, fiber.StatusBadRequest, nacos.JSONUTF8, "false")
	}
	nacos.LogInternal(c, a.Log, err)
	r := nacos.RefusalOf(err)
	return sendText(c, r.Status, "caused: "+r.Text+";")
}

// sendText responds with `text` and the content type that Nacos uses. Under /v1/cs, the content type is JSON,
// although the body isn't. Elsewhere, it is plain text, and HTML characters are escaped.
func sendText(c *fiber.Ctx, status int, text string) error {
	if strings.HasPrefix(c.Path(), "/nacos/v1/cs") {
		return nacos.SendText(c, status, nacos.JSONUTF8, text)
	}
	return nacos.SendText(c, status, nacos.Text, html.EscapeString(text))
}

// sendJSON responds with v and the content type that Nacos uses for the path.
func sendJSON(c *fiber.Ctx, status int, v any) error {
	if strings.HasPrefix(c.Path(), "/nacos/v1/cs") {
		return nacos.SendJSON(c, status, nacos.JSONUTF8, v)
	}
	return nacos.SendJSON(c, status, nacos.JSON, v)
}
