package v2

import (
	"slices"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/web/api/nacos"
)

// registerCluster adds the cluster routes for operators.
func (a *api) registerCluster(rt nacos.Router) {
	const at = "/nacos/v2/core/cluster"
	on := func(method, use string, h nacos.Handler) nacos.Method {
		return nacos.Method{Name: method, Handler: rt.Gate(nacos.ForAdmins, use, a.serve(h))}
	}
	rt.Add(at+"/node/self", on(fiber.MethodGet, "GET /v3/admin/core/cluster/node/self", a.SendSelf))
	rt.Add(at+"/node/list",
		on(fiber.MethodGet, "GET {contextPath:nacos}/v3/admin/core/cluster/node/list", a.SendMembers),
		on(fiber.MethodPut, "PUT /v3/admin/core/cluster/node/list", a.DescribeMembers))
	rt.Add(at+"/node/self/health", on(fiber.MethodGet, "GET /v3/admin/core/cluster/node/self", a.SendSelfState))
	rt.Add(at+"/lookup", on(fiber.MethodPut, "PUT /v3/admin/core/cluster/lookup", a.ChangeLookup))
	rt.Add(at+"/nodes", on(fiber.MethodDelete, "", a.leave))
	rt.Add("/nacos/v2/core/ops/raft", on(fiber.MethodPost, "POST /v3/admin/core/ops/raft", a.raft))
	rt.Add("/nacos/v2/core/ops/ids", on(fiber.MethodGet, "GET /v3/admin/core/ops/ids", a.ids))
	rt.Add("/nacos/v2/core/ops/log", on(fiber.MethodPut, "PUT /v3/admin/core/ops/log", a.setLogLevel))
}

func (a *api) setLogLevel(c *fiber.Ctx, p *nacos.Params) error {
	_, level, err := nacos.LogChange(c, p)
	if err == nil {
		err = a.SetLogLevel(c, level)
	}
	if err != nil {
		return err
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, nacos.Rest("", nil))
}

// leave always fails, as in Nacos. A node leaves when it stops, or when an operator removes it from the raft
// group.
func (a *api) leave(c *fiber.Ctx, _ *nacos.Params) error {
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, nacos.RestOf(405, "DELETE /v2/core/cluster/nodes API not allow to use temporarily.", nil))
}

// raft and ids respond with the envelope of v1, as in Nacos.
func (a *api) raft(c *fiber.Ctx, _ *nacos.Params) error {
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, a.OperateRaft(c, slices.Clone(c.Body())))
}

func (a *api) ids(c *fiber.Ctx, _ *nacos.Params) error {
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, nacos.Rest("", a.IDList()))
}
