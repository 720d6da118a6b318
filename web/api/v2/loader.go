package v2

import (
	"encoding/json"
	"strconv"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/origin"
)

// registerLoader adds the routes that distribute clients over the nodes. As in Nacos, the responses have no
// envelope, and all routes use GET, even those that change something.
func (a *api) registerLoader(rt nacos.Router) {
	for path, one := range map[string]struct {
		method string
		handle nacos.Handler
	}{
		"current": {"GET", a.connections}, "cluster": {"GET", a.loads}, "reloadCurrent": {"POST", a.reload},
		"smartReloadCluster": {"POST", a.balance}, "reloadClient": {"POST", a.reloadClient},
	} {
		if one.method == fiber.MethodPost {
			one.handle = ownGet(one.handle)
		}
		rt.Add("/nacos/v2/core/loader/"+path, nacos.Get(
			rt.Gate(nacos.ForAdmins, one.method+" /v3/admin/core/loader/"+path, a.serve(one.handle))))
	}
}

// ownGet wraps h to reject possible cross-site requests from browsers.
func ownGet(h nacos.Handler) nacos.Handler {
	return func(c *fiber.Ctx, p *nacos.Params) error {
		if !origin.OwnGet(&c.Request().Header) {
			return fault.New(fault.Denied, "a browser may have sent this for a page of another site; use curl, or POST to /nacos/v3/admin/core/loader/")
		}
		return h(c, p)
	}
}

func (a *api) connections(c *fiber.Ctx, _ *nacos.Params) error {
	all, err := a.Connections(c)
	if err != nil {
		return err
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, all)
}

type nodeLoad struct {
	Address string   `json:"address"`
	Metric  loadText `json:"metric"`
}

type loadText struct {
	Load        string `json:"load"`
	SDKConCount string `json:"sdkConCount"`
	CPU         string `json:"cpu"`
	ConCount    string `json:"conCount"`
}

func (a *api) loads(c *fiber.Ctx, _ *nacos.Params) error {
	show := func(n nacos.NodeLoad) nodeLoad {
		return nodeLoad{n.Address, loadText{n.Load, strconv.Itoa(n.SDKs), n.CPU, strconv.Itoa(n.Connections)}}
	}
	loads, err := nacos.LoadsOf[nodeLoad, json.Number](c, &a.Deps.Deps, show)
	if err != nil {
		return err
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, loads)
}

func (a *api) reload(c *fiber.Ctx, p *nacos.Params) error {
	if !p.Has("count") {
		return nacos.MissingArgument("count", "Integer")
	}
	if err := a.Reload(c, p); err != nil {
		return err
	}
	return nacos.SendText(c, fiber.StatusOK, nacos.Text, "success")
}

// balance moves clients away from nodes that have more than their share.
func (a *api) balance(c *fiber.Ctx, p *nacos.Params) error {
	word, err := a.Balance(c, p)
	if err != nil {
		return err
	}
	return nacos.SendText(c, fiber.StatusOK, nacos.Text, word)
}

func (a *api) reloadClient(c *fiber.Ctx, p *nacos.Params) error {
	id := p.Text("connectionId")
	if !p.Has("connectionId") {
		return nacos.MissingArgument("connectionId", "String")
	}
	if err := a.ReloadClient(c, p, id); err != nil {
		return err
	}
	return nacos.SendText(c, fiber.StatusOK, nacos.Text, "success")
}
