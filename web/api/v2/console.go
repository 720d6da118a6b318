package v2

import (
	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

func (a *api) registerConsole(rt nacos.Router) {
	on := func(use string, h nacos.Handler) fiber.Handler {
		return rt.Gate(nacos.ForConsole, use, a.serve(nacos.CheckedConsole(h)))
	}
	rt.Add("/nacos/v2/console/namespace/list", nacos.Get(on("GET /v3/console/core/namespace/list", a.namespaces)))
	rt.Add("/nacos/v2/console/namespace",
		nacos.Get(on("GET /v3/console/core/namespace", a.namespace)),
		nacos.Post(on("POST /v3/console/core/namespace", a.createNamespace)),
		nacos.Put(on("PUT /v3/console/core/namespace", a.updateNamespace)),
		nacos.Delete(on("DELETE /v3/console/core/namespace", a.removeNamespace)))
	rt.Add("/nacos/v2/console/health/liveness", nacos.Get(on("GET /v3/console/health/liveness", liveness)))
	rt.Add("/nacos/v2/console/health/readiness", nacos.Get(on("GET /v3/console/health/readiness", a.readiness)))
}

func (a *api) namespaces(c *fiber.Ctx, _ *nacos.Params) error {
	return nacos.OK(c, a.ListNamespaces(c, true))
}

func (a *api) namespace(c *fiber.Ctx, p *nacos.Params) error {
	id, err := p.Argument("namespaceId", "String")
	if err != nil {
		return err
	}
	info, err := a.ShowNamespace(c, id, true)
	if err != nil {
		return err
	}
	return nacos.OK(c, info)
}

// fields returns the namespace ID and the name in a request that creates or updates a namespace.
func fields(p *nacos.Params) (id, name string, err error) {
	if name = p.Text("namespaceName"); nacos.Blank(name) {
		return "", "", nacos.Missing("required parameter 'namespaceName' is missing")
	}
	if !p.Has("namespaceId") {
		return "", "", nacos.Missing("required parameter 'namespaceId' is missing")
	}
	return p.Text("namespaceId"), name, nil
}

func (a *api) createNamespace(c *fiber.Ctx, p *nacos.Params) error {
	id, name, err := fields(p)
	if err != nil {
		return err
	}
	if nacos.Blank(id) {
		id = uuid.NewString()
	}
	_, err = a.Ops.Namespaces.Create(nacos.Context(c), a.CallerAs(c, p.Operator()), ops.NamespaceChange{ID: id, Name: name, Desc: p.Text("namespaceDesc")}, false)
	if err != nil && fault.KindOf(err) == fault.Conflict {
		return nacos.Refuse(fiber.StatusBadRequest, nacos.IllegalNamespace, "the namespaceId is existed, namespaceId: "+id)
	}
	if err != nil {
		return err
	}
	return nacos.OK(c, true)
}

// updateNamespace changes the name and description of a namespace. An unknown namespace is not an error.
func (a *api) updateNamespace(c *fiber.Ctx, p *nacos.Params) error {
	id, name, err := fields(p)
	if err != nil {
		return err
	}
	if _, err := a.Ops.Namespaces.Update(nacos.Context(c), a.CallerAs(c, p.Operator()), ops.NamespaceChange{ID: id, Name: name, Desc: p.Text("namespaceDesc")}); err != nil {
		return err
	}
	return nacos.OK(c, true)
}

// removeNamespace removes a namespace, but not its contents.
func (a *api) removeNamespace(c *fiber.Ctx, p *nacos.Params) error {
	id, ok := p.Get("namespaceId")
	if !ok {
		return nacos.MissingArgument("namespaceId", "String")
	}
	if _, err := a.Ops.Namespaces.Remove(nacos.Context(c), a.CallerAs(c, p.Operator()), id, ops.DeleteOptions{}); err != nil {
		return err
	}
	return nacos.OK(c, true)
}

func liveness(c *fiber.Ctx, _ *nacos.Params) error { return nacos.OK(c, "ok") }

func (a *api) readiness(c *fiber.Ctx, _ *nacos.Params) error {
	if err := a.Ready(); err != nil {
		return nacos.Refuse(fiber.StatusServiceUnavailable, nacos.ServerError, fault.TextOf(err))
	}
	return nacos.OK(c, "ok")
}
