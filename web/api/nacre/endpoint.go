package nacre

import (
	"reflect"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/web/api/openapi"
)

// endpoint is an entry of the table from which the routes and the OpenAPI document are generated.
type endpoint struct {
	openapi.Operation
	// Handler is the function that was passed to jsonEndpoint or rawEndpoint.
	Handler any
	// Call calls the handler with a pointer to its input. It returns a pointer to the result, or nil if the
	// handler writes the response itself.
	Call func(c *fiber.Ctx, in any) (out any, err error)
}

// jsonEndpoint returns an operation handled by f. The request is parsed into a struct of type In (see openapi.Decode for
// its tags), and the result of f is sent as JSON.
func jsonEndpoint[In, Out any](o openapi.Operation, f func(*fiber.Ctx, *In) (Out, error)) endpoint {
	o.In, o.Out = reflect.TypeFor[In](), reflect.TypeFor[Out]()
	return endpoint{o, f, func(c *fiber.Ctx, in any) (any, error) {
		out, err := f(c, in.(*In))
		return &out, err
	}}
}

// rawEndpoint returns an operation for a function that writes the response itself.
func rawEndpoint[In any](o openapi.Operation, f func(*fiber.Ctx, *In) error) endpoint {
	o.In = reflect.TypeFor[In]()
	return endpoint{o, f, func(c *fiber.Ctx, in any) (any, error) { return nil, f(c, in.(*In)) }}
}

// fiberPath returns the path in Fiber's syntax, with :name for {name}.
func (o *endpoint) fiberPath() string {
	return strings.ReplaceAll(strings.ReplaceAll(o.Path, "{", ":"), "}", "")
}
