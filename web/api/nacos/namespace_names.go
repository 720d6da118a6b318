package nacos

import (
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/namespace"
)

// HeaderNamespace is a request header of Nacre's API. With the value "id", the parameter `namespace` is never
// a name, and only a write needs the namespace to exist. Programs that copy data between servers send it.
const HeaderNamespace = "Nacre-Namespace"

func isLiteral(c *fiber.Ctx) bool {
	return string(c.Request().Header.PeekCanonical([]byte(HeaderNamespace))) == "id"
}

// FindNamespace looks up a namespace by ID or name, among those that the user may see. Only Nacre's API accepts
// names: in Nacos' APIs, every text is an ID.
func (d *Deps) FindNamespace(c *fiber.Ctx, text string) (namespace.Match, error) {
	text, by := Namespace(text), d.Caller(c)
	if d.Strong != nil && !d.Ops.Namespaces.Exists(by, text) {
		// Another node may just have created the namespace. Reads also work without a leader.
		if err := d.Strong(c.UserContext()); err != nil && c.Method() != fiber.MethodGet {
			return namespace.Match{}, err
		}
	}
	return d.Ops.Namespaces.Resolve(by, text)
}

type namespaceKey struct{}

// ResolveNamespace replaces a name in the query parameter `namespace` with the ID. It looks the name up only once
// per request, so that the permission check and the handler use the same namespace.
func (d *Deps) ResolveNamespace(c *fiber.Ctx) (namespace.Match, error) {
	if m, done := c.Locals(namespaceKey{}).(namespace.Match); done {
		return m, nil
	}
	args := c.Context().QueryArgs()
	text := Namespace(string(args.Peek("namespace")))
	if text == resource.DefaultNamespace || strings.Contains(text, "*") || len(args.PeekMulti("namespace")) > 1 || isLiteral(c) {
		return namespace.Match{ID: text}, nil
	}
	m, err := d.FindNamespace(c, text)
	if err == nil {
		args.Set("namespace", m.ID)
		c.Locals(namespaceKey{}, m)
	}
	return m, err
}
