package v1

import (
	"errors"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

func (a *api) registerConsole(rt nacos.Router) {
	on := func(use string, h nacos.Handler) nacos.Handler {
		return gate(rt, nacos.ForConsole, use, nacos.CheckedConsole(h))
	}
	rt.Add("/nacos/v1/console/namespaces",
		nacos.Get(a.serve(choose(on("GET /v3/console/core/namespace/list", a.namespaces),
			form{"show", "all", on("GET /v3/console/core/namespace", a.namespace)},
			form{"checkNamespaceIdExist", "true", on("GET /v3/console/core/namespace/exist", a.namespaceExists)}))),
		nacos.Post(a.serve(on("POST /v3/console/core/namespace", a.createNamespace))),
		nacos.Put(a.serve(on("PUT /v3/console/core/namespace", a.updateNamespace))),
		nacos.Delete(a.serve(on("DELETE /v3/console/core/namespace", a.removeNamespace))))
	for path, h := range map[string]nacos.Handler{
		"/server/state": a.state, "/server/announcement": a.announcement, "/server/guide": noGuide,
		"/health/liveness": liveness, "/health/readiness": a.readiness,
	} {
		rt.Add("/nacos/v1/console"+path, nacos.Get(a.serve(on("GET /v3/console"+path, h))))
	}
}

// required returns a required parameter of the console's handlers. If it is missing, the status is 500, as in
// Nacos.
func required(p *nacos.Params, name string) (string, error) {
	v, ok := p.Get(name)
	if !ok {
		return "", caused(fiber.StatusInternalServerError, "Required request parameter '"+name+"' for method parameter type String is not present")
	}
	return v, nil
}

func sendBool(c *fiber.Ctx, yes bool) error { return sendJSON(c, fiber.StatusOK, yes) }

func (a *api) namespaces(c *fiber.Ctx, _ *nacos.Params) error {
	return sendJSON(c, fiber.StatusOK, nacos.Rest("", a.ListNamespaces(c, true)))
}

func (a *api) namespace(c *fiber.Ctx, p *nacos.Params) error {
	id, err := required(p, "namespaceId")
	if err != nil {
		return err
	}
	info, err := a.ShowNamespace(c, id, true)
	var refusal *nacos.Refusal
	if errors.As(err, &refusal) && refusal.Code == nacos.NamespaceNotExist {
		return caused(fiber.StatusInternalServerError, refusal.Text)
	}
	if err != nil {
		return err
	}
	return sendJSON(c, fiber.StatusOK, info)
}

func (a *api) namespaceExists(c *fiber.Ctx, p *nacos.Params) error {
	id, err := required(p, "customNamespaceId")
	if err != nil {
		return err
	}
	return sendBool(c, !nacos.Blank(id) && a.Ops.Namespaces.Created(a.Caller(c), id))
}

// createNamespace creates a namespace. If the ID is already in use, it responds with false.
func (a *api) createNamespace(c *fiber.Ctx, p *nacos.Params) error {
	id, err := required(p, "customNamespaceId")
	if err != nil {
		return err
	}
	name, err := required(p, "namespaceName")
	if err != nil {
		return err
	}
	if nacos.Blank(id) {
		id = uuid.NewString()
	}
	_, err = a.Ops.Namespaces.Create(nacos.Context(c), a.CallerAs(c, p.Operator()), ops.NamespaceChange{ID: id, Name: name, Desc: p.Text("namespaceDesc")}, false)
	switch fault.KindOf(err) {
	case fault.Conflict, fault.Invalid:
		return sendBool(c, false)
	}
	if err != nil {
		return err
	}
	return sendBool(c, true)
}

// updateNamespace changes the name and description of a namespace. An unknown namespace is not an error.
func (a *api) updateNamespace(c *fiber.Ctx, p *nacos.Params) error {
	id, err := required(p, "namespace")
	if err != nil {
		return err
	}
	name, err := required(p, "namespaceShowName")
	if err != nil {
		return err
	}
	_, err = a.Ops.Namespaces.Update(nacos.Context(c), a.CallerAs(c, p.Operator()), ops.NamespaceChange{ID: id, Name: name, Desc: p.Text("namespaceDesc")})
	if fault.KindOf(err) == fault.Invalid {
		return sendBool(c, false)
	}
	if err != nil {
		return err
	}
	return sendBool(c, true)
}

// removeNamespace removes a namespace, but not its contents.
func (a *api) removeNamespace(c *fiber.Ctx, p *nacos.Params) error {
	id, err := required(p, "namespaceId")
	if err != nil {
		return err
	}
	if _, err := a.Ops.Namespaces.Remove(nacos.Context(c), a.CallerAs(c, p.Operator()), id, ops.DeleteOptions{}); err != nil {
		return err
	}
	return sendBool(c, true)
}

// state responds with the server state, which the old console requests at startup.
func (a *api) state(c *fiber.Ctx, _ *nacos.Params) error {
	return sendJSON(c, fiber.StatusOK, a.Info.State(c))
}

func (a *api) announcement(c *fiber.Ctx, p *nacos.Params) error {
	return sendJSON(c, fiber.StatusOK, nacos.Rest("", a.Info.Announcement(p.Text("language"))))
}

// noGuide responds that there is no guide.
func noGuide(c *fiber.Ctx, _ *nacos.Params) error {
	return sendJSON(c, fiber.StatusOK, nacos.Rest("", nil))
}

func liveness(c *fiber.Ctx, _ *nacos.Params) error { return sendText(c, fiber.StatusOK, "OK") }

func (a *api) readiness(c *fiber.Ctx, _ *nacos.Params) error {
	if err := a.Ready(); err != nil {
		return sendText(c, fiber.StatusServiceUnavailable, fault.TextOf(err))
	}
	return sendText(c, fiber.StatusOK, "OK")
}
