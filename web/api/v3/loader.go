package v3

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/web/api/nacos"
)

func (a *api) connections(c *fiber.Ctx, _ *nacos.Params) error {
	all, err := a.Connections(c)
	if err != nil {
		return err
	}
	return nacos.OK(c, all)
}

type nodeLoad struct {
	Address     string `json:"address"`
	SDKConCount int    `json:"sdkConCount"`
	ConCount    int    `json:"conCount"`
	Load        string `json:"load"`
	CPU         string `json:"cpu"`
}

func (a *api) loads(c *fiber.Ctx, _ *nacos.Params) error {
	loads, err := nacos.LoadsOf[nodeLoad, string](c, &a.Deps.Deps, func(n nacos.NodeLoad) nodeLoad {
		return nodeLoad{n.Address, n.SDKs, n.Connections, n.Load, n.CPU}
	})
	if err != nil {
		return err
	}
	return nacos.OK(c, loads)
}

// reload asks surplus clients to reconnect to another server.
func (a *api) reload(c *fiber.Ctx, p *nacos.Params) error {
	if _, err := p.Argument("count", "String"); err != nil {
		return err
	}
	if err := a.Reload(c, p); err != nil {
		return err
	}
	return nacos.OK(c, "success")
}

// balance moves clients away from nodes that have more than their share.
func (a *api) balance(c *fiber.Ctx, p *nacos.Params) error {
	word, err := a.Balance(c, p)
	if err != nil {
		return err
	}
	if word == nacos.BalanceFailed {
		return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, nacos.Result{Code: nacos.ServerError, Message: "Smart reload failed, please try again later."})
	}
	return nacos.OK(c, word)
}

func (a *api) reloadClient(c *fiber.Ctx, p *nacos.Params) error {
	id, err := p.Argument("connectionId", "String")
	if err != nil {
		return err
	}
	if err := a.ReloadClient(c, p, id); err != nil {
		return err
	}
	return nacos.OK(c, "success")
}
