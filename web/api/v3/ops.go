package v3

import (
	"fmt"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/web/api/nacos"
)

// localCache reports success without doing anything, as the in-memory state is always up to date with the
// store. Scripts expect the call to succeed.
func (a *api) localCache(c *fiber.Ctx, _ *nacos.Params) error {
	return nacos.OK(c, "Local cache updated from store successfully!")
}

// setLogLevel sets the global log level. There are no levels per module.
func (a *api) setLogLevel(c *fiber.Ctx, p *nacos.Params) error {
	name, level, err := nacos.LogChange(c, p)
	if err != nil {
		return err
	}
	if name == "" {
		return nacos.MissingArgument("logName", "String")
	}
	if level == "" {
		return nacos.MissingArgument("logLevel", "String")
	}
	if err := a.SetLogLevel(c, level); err != nil {
		return err
	}
	return nacos.OK(c, fmt.Sprintf("Log level updated successfully! Module: %s, Log Level: %s", name, level))
}

// derby rejects SQL queries, as this server doesn't use Derby and doesn't accept SQL.
func (a *api) derby(c *fiber.Ctx, p *nacos.Params) error {
	if !p.Has("sql") {
		return nacos.MissingArgument("sql", "String")
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, nacos.Result{Code: nacos.ServerError, Message: "The current storage mode is not Derby"})
}

func (a *api) derbyImport(c *fiber.Ctx, _ *nacos.Params) error {
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, nacos.Result{Code: 500, Message: "Limited to embedded storage mode"})
}

// clientMetrics responds with the cached state of a configuration on each client at an IP address. Only gRPC
// clients can be queried, not polling clients.
func (a *api) clientMetrics(c *fiber.Ctx, p *nacos.Params) error {
	if err := check(p); err != nil {
		return err
	}
	ip, err := p.Argument("ip", "String")
	if err != nil {
		return err
	}
	for _, name := range []string{"dataId", "groupName"} {
		if nacos.Blank(p.Text(name)) {
			return nacos.MissingArgument(name, "String")
		}
	}
	k, err := keyOf(p)
	if err != nil {
		return err
	}
	caches, err := a.Ops.Clients.Caches(nacos.Context(c), a.Caller(c), ip, k)
	if err != nil {
		return err
	}
	return nacos.OK(c, caches)
}
