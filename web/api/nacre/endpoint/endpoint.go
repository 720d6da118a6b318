// Package endpoint binds the operations of Nacre's own API to their handlers. It also contains the parameters and
// responses that several groups of operations share.
package endpoint

import (
	"reflect"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/web/api/openapi"
)

// Endpoint is an entry of the table from which the routes and the OpenAPI document are generated.
type Endpoint struct {
	openapi.Operation
	// Handler is the function that was passed to JSON or Raw.
	Handler any
	// Call calls the handler with a pointer to its input. It returns a pointer to the result, or nil if the
	// handler writes the response itself.
	Call func(c *fiber.Ctx, in any) (out any, err error)
}

// JSON returns an operation handled by f. The request is parsed into a struct of type In (see openapi.Decode for
// its tags), and the result of f is sent as JSON.
func JSON[In, Out any](o openapi.Operation, f func(*fiber.Ctx, *In) (Out, error)) Endpoint {
	o.In, o.Out = reflect.TypeFor[In](), reflect.TypeFor[Out]()
	return Endpoint{o, f, func(c *fiber.Ctx, in any) (any, error) {
		out, err := f(c, in.(*In))
		return &out, err
	}}
}

// Raw returns an operation for a function that writes the response itself.
func Raw[In any](o openapi.Operation, f func(*fiber.Ctx, *In) error) Endpoint {
	o.In = reflect.TypeFor[In]()
	return Endpoint{o, f, func(c *fiber.Ctx, in any) (any, error) { return nil, f(c, in.(*In)) }}
}

// FiberPath returns the path in Fiber's syntax, with :name for {name}.
func (o *Endpoint) FiberPath() string {
	return strings.NewReplacer("{", ":", "}", "").Replace(o.Path)
}
