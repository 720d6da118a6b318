package v1

import (
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/web/api/nacos"
)

const maxHistoryPage = 500

func (a *api) registerHistory(rt nacos.Router) {
	get := func(use string, h nacos.Handler) nacos.Handler {
		return gate(rt, nacos.ForConsole, "GET /v3/console/cs/history"+use, nacos.CheckedConfig(h))
	}
	rt.Add("/nacos/v1/cs/history", nacos.Get(
		a.serve(choose(get("", a.historyRow), form{"search", "accurate", get("/list", a.historyList)}))))
	rt.Add("/nacos/v1/cs/history/previous", nacos.Get(a.serve(get("/previous", a.historyPrevious))))
	rt.Add("/nacos/v1/cs/history/configs", nacos.Get(a.serve(get("/configs", a.configsOf))))
}

// historyList responds with the history of a configuration, newest first.
func (a *api) historyList(c *fiber.Ctx, p *nacos.Params) error {
	k, err := key(p)
	if err != nil {
		return err
	}
	pageNo, err := optionalNumber(p, "pageNo", 1)
	if err != nil {
		return err
	}
	pageSize, err := optionalNumber(p, "pageSize", 100)
	if err != nil {
		return err
	}
	if pageNo < 1 || pageSize < 1 {
		return caused(fiber.StatusBadRequest, "pageNo and pageSize must be greater than zero")
	}
	page, err := a.Ops.Configs.History(nacos.Context(c), a.Caller(c), auth.Read, k, p.Text("appName"), pageNo, min(pageSize, maxHistoryPage))
	if err != nil {
		return err
	}
	return sendJSON(c, fiber.StatusOK, nacos.PageOf(page, nacos.HistoryRowOf))
}

// historyRow responds with a history row and its content.
func (a *api) historyRow(c *fiber.Ctx, p *nacos.Params) error {
	return a.oneRow(c, p, "nid", false)
}

// historyPrevious responds with the newest history row of the configuration with the given row ID.
func (a *api) historyPrevious(c *fiber.Ctx, p *nacos.Params) error {
	return a.oneRow(c, p, "id", true)
}

func (a *api) oneRow(c *fiber.Ctx, p *nacos.Params, name string, latest bool) error {
	k, err := key(p)
	if err != nil {
		return err
	}
	text, ok := p.View(name)
	if !ok {
		return missing(name)
	}
	id, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	if err != nil {
		return notNumber(name, text)
	}
	row, err := a.ReadHistory(c, k, id, latest)
	switch {
	case err != nil:
		return err
	case row == nil:
		return nacos.SendText(c, fiber.StatusOK, nacos.JSONUTF8, "")
	}
	return sendJSON(c, fiber.StatusOK, nacos.HistoryDetailOf(row))
}

// configsOf responds with all configurations of a namespace, without contents.
func (a *api) configsOf(c *fiber.Ctx, p *nacos.Params) error {
	tenant, ok := p.View("tenant")
	if !ok {
		return missing("tenant")
	}
	list, err := a.NamedConfigs(c, nacos.LegacyNamespace(tenant))
	if err != nil {
		return err
	}
	return sendJSON(c, fiber.StatusOK, list)
}
