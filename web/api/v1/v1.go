// Package v1 implements version 1 of Nacos' HTTP API, which is used by SDKs up to 1.x, scripts and the
// console of 2.x. It serves configurations under /nacos/v1/cs, services under /nacos/v1/ns, and the console's
// namespaces, state and health.
//
// Where versions of Nacos differ, it behaves like 2.5. Clients compare responses byte by byte, so texts and
// content types are part of the protocol, however odd they are.
package v1

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/longpoll"
)

// Deps are the dependencies of the API.
type Deps struct {
	nacos.Deps
	// Park holds long polls until something changes.
	Park *longpoll.Parker
	// AcceptsListeners returns an error if this node currently accepts no listeners. It may be nil.
	AcceptsListeners func() error
}

type api struct{ Deps }

// servicesAPI contains the handlers for services and instances.
type servicesAPI struct {
	*api
	nacos.Services
}

// Register adds the routes to r. Their paths start with /nacos.
func Register(r fiber.Router, d Deps) {
	a := &api{d}
	rt := nacos.Router{Fiber: r, Clock: d.Clock, Switches: d.Switches, Strong: d.Strong, Staleness: d.Staleness}
	a.registerConfigs(rt)
	a.registerHistory(rt)
	a.registerOps(rt)
	a.registerConsole(rt)
	a.registerCluster(rt)
	n := &servicesAPI{a, nacos.Services{Deps: &a.Deps.Deps}}
	n.register(rt)
	n.registerPrometheus(rt)
}

// serve returns a Fiber handler that parses the parameters for h and responds to its errors.
func (a *api) serve(h nacos.Handler) fiber.Handler {
	return func(c *fiber.Ctx) error {
		p, err := nacos.ParamsOf(c)
		defer p.Release()
		if err != nil {
			return a.fail(c, err)
		}
		if err := h(c, p); err != nil {
			return a.fail(c, explained(p, err))
		}
		return nil
	}
}

// gate returns h if `class` is enabled, otherwise a handler that responds with 410. `use` is the method and path of
// the replacement API; see nacos.Router.Gate.
func gate(rt nacos.Router, class nacos.Class, use string, h nacos.Handler) nacos.Handler {
	if handler := rt.Gone(class, use); handler != nil {
		return func(c *fiber.Ctx, _ *nacos.Params) error { return handler(c) }
	}
	return h
}

func (a *api) registerConfigs(rt nacos.Router) {
	open := func(use string, h nacos.Handler) nacos.Handler { return gate(rt, nacos.ForClients, use, h) }
	console := func(use string, h nacos.Handler) nacos.Handler { return gate(rt, nacos.ForConsole, use, h) }
	rt.Add("/nacos/v1/cs/configs",
		nacos.Get(a.serve(choose(open("GET /v3/client/cs/config", a.CheckedRead(a.get)),
			form{"search", "accurate", console("GET /v3/console/cs/config/list", a.search)},
			form{"search", "blur", console("GET /v3/console/cs/config/list", a.search)},
			form{"show", "all", console("GET /v3/console/cs/config", nacos.CheckedConfig(a.show))},
			form{"beta", "true", console("GET /v3/console/cs/config/beta", nacos.CheckedConfig(a.queryBeta))},
			form{"export", "true", console("GET /v3/console/cs/config/export", a.export)},
			form{"exportV2", "true", console("GET /v3/console/cs/config/export2", a.export)}))),
		nacos.Post(a.serve(choose(open("POST /v3/admin/cs/config", nacos.CheckedConfig(a.publish)),
			form{"import", "true", console("GET /v3/console/cs/config/import", nacos.CheckedConfig(a.importZip))},
			form{"clone", "true", console("GET /v3/console/cs/config/clone", nacos.CheckedConfig(a.clone))}))),
		nacos.Delete(a.serve(choose(open("DELETE /v3/admin/cs/config", nacos.CheckedConfig(a.remove)),
			form{"delType", "ids", console("GET /v3/console/cs/config/batchDelete", nacos.CheckedConfig(a.removeIDs))},
			form{"beta", "true", console("DELETE /v3/console/cs/config/beta", nacos.CheckedConfig(a.stopBeta))}))))
	rt.Add("/nacos/v1/cs/configs/listener",
		nacos.Post(a.serve(open("", a.listen))),
		nacos.Get(a.serve(console("GET /v3/console/cs/config/listener", nacos.CheckedConfig(a.listeners)))))
	rt.Add("/nacos/v1/cs/configs/catalog",
		nacos.Get(a.serve(gate(rt, nacos.ForAdmins, "GET /v3/admin/cs/config", nacos.CheckedConfig(a.catalog)))))
}

// form is a parameter value that selects another handler for the same path and method.
type form struct {
	name, value string
	handler     nacos.Handler
}

// choose returns a handler that dispatches by parameter value to the first matching entry in `forms`. If none
// matches, it calls `plain`.
func choose(plain nacos.Handler, forms ...form) nacos.Handler {
	return func(c *fiber.Ctx, p *nacos.Params) error {
		for i := range forms {
			if f := &forms[i]; p.Is(f.name, f.value) {
				return f.handler(c, p)
			}
		}
		return plain(c, p)
	}
}
