// Package v2 implements version 2 of Nacos' HTTP API, which scripts use. It serves configurations under
// /nacos/v2/cs, services under /nacos/v2/ns, and the console's namespaces and health. Responses have an
// envelope with code, message and data.
//
// Where versions of Nacos differ, it behaves like 2.5.
package v2

import (
	"errors"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// Deps are the dependencies of the API.
type Deps struct{ nacos.Deps }

type api struct {
	Deps
	searches *slots
}

// servicesAPI contains the handlers for services and instances.
type servicesAPI struct {
	*api
	nacos.Services
}

// Register adds the routes to r. Their paths start with /nacos.
func Register(r fiber.Router, d Deps) {
	a := &api{d, newSlots()}
	rt := nacos.Router{Fiber: r, Clock: d.Clock, Switches: d.Switches, Strong: d.Strong, Staleness: d.Staleness}
	admin := func(use string, h nacos.Handler) fiber.Handler {
		return rt.Gate(nacos.ForAdmins, use, a.serve(nacos.CheckedConfig(h)))
	}
	rt.Add("/nacos/v2/cs/config",
		nacos.Post(admin("POST /v3/admin/cs/config", a.publish)),
		nacos.Delete(admin("DELETE /v3/admin/cs/config", a.remove)),
		nacos.Get(rt.Gate(nacos.ForAdmins, "GET /v3/admin/cs/config", a.serve(a.CheckedRead(a.get)))))
	rt.Add("/nacos/v2/cs/config/searchDetail",
		nacos.Get(rt.Gate(nacos.ForAdmins, "GET /v3/admin/cs/config/list", a.serve(a.search))))
	for path, h := range map[string]nacos.Handler{
		"/list": a.historyList, "": a.historyRow, "/detail": a.historyDetail, "/previous": a.historyPrevious, "/configs": a.configsOf,
	} {
		rt.Add("/nacos/v2/cs/history"+path, nacos.Get(admin("GET /v3/admin/cs/history"+path, h)))
	}
	a.registerLoader(rt)
	a.registerCluster(rt)
	a.registerConsole(rt)
	(&servicesAPI{a, nacos.Services{Deps: &a.Deps.Deps}}).register(rt)
}

// serve returns a Fiber handler that parses the parameters for h and responds to its errors.
func (a *api) serve(h nacos.Handler) fiber.Handler {
	return func(c *fiber.Ctx) error {
		p, err := nacos.ParamsOf(c)
		defer p.Release()
		if err != nil {
			return a.Fail(c, err)
		}
		err = h(c, p)
		if err == nil {
			return nil
		}
		var v *resource.Violation
		if errors.As(err, &v) {
			if text, ok := resource.Refusal(err); ok {
				return nacos.SendCheckFailure(c, text)
			}
		}
		return a.Fail(c, p.Explained(err))
	}
}

func invalid(text string) error {
	return nacos.Refuse(fiber.StatusBadRequest, nacos.ParameterInvalid, text)
}

func page(p *nacos.Params) (no, size int, err error) {
	if no, err = p.NumberField("pageNo", 1); err != nil {
		return 0, 0, err
	}
	if size, err = p.NumberField("pageSize", 100); err != nil {
		return 0, 0, err
	}
	if no < 1 || size < 1 {
		return 0, 0, invalid("pageNo and pageSize must be greater than zero")
	}
	return no, size, nil
}

// rowID returns a required parameter that contains a row ID.
func rowID(p *nacos.Params, name string) (int64, error) {
	text, ok := p.View(name)
	if !ok {
		return 0, nacos.MissingArgument(name, "Long")
	}
	id, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	if err != nil {
		return 0, invalid("Parameter '" + name + "' is not a number: \"" + text + "\"")
	}
	return id, nil
}

// key returns the key of the configuration that a request names. Its strings are valid until the handler
// returns.
func key(p *nacos.Params) (config.Key, error) {
	if err := p.RequireArguments("String", "dataId", "group"); err != nil {
		return config.Key{}, err
	}
	return checkedKey(p)
}

// checkedKey returns the key of the configuration that a request names, after Nacos' check of dataId and group.
// Both parameters must exist.
func checkedKey(p *nacos.Params) (config.Key, error) {
	dataID, _ := p.View("dataId")
	group, _ := p.View("group")
	namespace, _ := p.View("namespaceId")
	if text := nacos.CheckKeyWords(dataID, group); text != "" {
		return config.Key{}, invalid(text)
	}
	return config.Key{Namespace: nacos.LegacyNamespace(namespace), Group: strings.TrimSpace(group), DataID: strings.TrimSpace(dataID)}, nil
}

func checkedTag(p *nacos.Params, check func(string) string) (string, error) {
	tag, _ := p.View("tag")
	if text := check(tag); text != "" {
		return "", invalid(text)
	}
	return strings.TrimSpace(tag), nil
}
