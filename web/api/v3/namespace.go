package v3

import (
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

func (a *api) listNamespaces(c *fiber.Ctx, _ *nacos.Params) error {
	return nacos.OK(c, a.ListNamespaces(c, false))
}

// checkNamespaces does Nacos' parameter check for namespaces, which only exists in the console's API.
func checkNamespaces(p *nacos.Params, s side) error {
	if s == console {
		if text := p.CheckConsole(); text != "" {
			return nacos.CheckFailure(text)
		}
	}
	return nil
}

func (a *api) getNamespace(c *fiber.Ctx, p *nacos.Params, s side) error {
	if err := checkNamespaces(p, s); err != nil {
		return err
	}
	id, err := p.Argument("namespaceId", "String")
	if err != nil {
		return err
	}
	info, err := a.ShowNamespace(c, id, false)
	if err != nil {
		return err
	}
	return nacos.OK(c, info)
}

func missingFormField(name string) error {
	return nacos.Missing("required parameter '" + name + "' is missing")
}

func (a *api) createNamespace(c *fiber.Ctx, p *nacos.Params, s side) error {
	if err := checkNamespaces(p, s); err != nil {
		return err
	}
	idName := "namespaceId"
	if s == console {
		idName = "customNamespaceId"
	}
	id, exists := p.Get(idName)
	if s == admin && !exists {
		return missingFormField(idName)
	}
	if !p.Has("namespaceName") {
		return missingFormField("namespaceName")
	}
	if id = strings.TrimSpace(id); id == "" {
		id = uuid.NewString()
	}
	_, err := a.Ops.Namespaces.Create(c.UserContext(), a.CallerAs(c, p.Operator()), ops.NamespaceChange{ID: id, Name: p.Text("namespaceName"), Desc: p.Text("namespaceDesc")}, false)
	if err != nil {
		return namespaceRefusal(err, id, p.Text("namespaceName"))
	}
	return nacos.OK(c, true)
}

// namespaceRefusal converts the error for an invalid ID or name to Nacos' wording.
func namespaceRefusal(err error, id, name string) error {
	switch fault.CodeOf(err) {
	case namespace.CodeIllegal:
		if len(id) > resource.MaxNamespace {
			return nacos.Refuse(400, nacos.IllegalNamespace, "too long namespaceId, over 64")
		}
		return nacos.Refuse(400, nacos.IllegalNamespace, "namespaceId ["+id+"] mismatch the pattern")
	case namespace.CodeIllegalName:
		if nacos.Blank(name) || strings.ContainsAny(name, "@#$%^&*") {
			return nacos.Refuse(400, nacos.IllegalNamespace, "namespaceName ["+name+"] contains illegal char")
		}
	case namespace.CodeExists:
		if id == resource.DefaultNamespace {
			return nacos.Refuse(400, nacos.NamespaceExists, "namespaceId ["+id+"] is default namespace id and already exist.")
		}
	}
	return err
}

// updateNamespace updates a namespace. It also reports success if the namespace doesn't exist, as in Nacos.
func (a *api) updateNamespace(c *fiber.Ctx, p *nacos.Params, s side) error {
	if err := checkNamespaces(p, s); err != nil {
		return err
	}
	for _, name := range []string{"namespaceId", "namespaceName"} {
		if !p.Has(name) {
			return missingFormField(name)
		}
	}
	id := strings.TrimSpace(p.Text("namespaceId"))
	if _, err := a.Ops.Namespaces.Update(c.UserContext(), a.CallerAs(c, p.Operator()), ops.NamespaceChange{ID: id, Name: p.Text("namespaceName"), Desc: p.Text("namespaceDesc")}); err != nil {
		return namespaceRefusal(err, id, p.Text("namespaceName"))
	}
	return nacos.OK(c, true)
}

// removeNamespace removes a namespace. It also reports success for an unknown namespace and for the default
// one.
func (a *api) removeNamespace(c *fiber.Ctx, p *nacos.Params) error {
	id, err := p.Argument("namespaceId", "String")
	if err != nil {
		return err
	}
	if id != resource.DefaultNamespace && a.Ops.Namespaces.Exists(a.Caller(c), id) {
		if _, err := a.Ops.Namespaces.Remove(c.UserContext(), a.CallerAs(c, p.Operator()), id, ops.DeleteOptions{}); err != nil {
			return err
		}
	}
	return nacos.OK(c, true)
}

// countNamespace responds with the number of database rows for a namespace ID, which is 0 for the default
// namespace.
func (a *api) countNamespace(c *fiber.Ctx, p *nacos.Params) error {
	id, err := p.Argument("namespaceId", "String")
	if err != nil {
		return err
	}
	if id == resource.DefaultNamespace || !a.Ops.Namespaces.Created(a.Caller(c), id) {
		return nacos.OK(c, 0)
	}
	return nacos.OK(c, 1)
}

// namespaceExists reports whether a namespace ID is in use. For a blank ID it responds with false, because
// createNamespace then generates an unused ID.
func (a *api) namespaceExists(c *fiber.Ctx, p *nacos.Params) error {
	if err := checkNamespaces(p, console); err != nil {
		return err
	}
	id, err := p.Argument("customNamespaceId", "String")
	if err != nil {
		return err
	}
	return nacos.OK(c, !nacos.Blank(id) && a.Ops.Namespaces.Created(a.Caller(c), id))
}
