package v1

import (
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// maxPageSize is the maximum size of a page of configurations with their contents.
const maxPageSize = 10_000

// number returns a required integer parameter.
func number(p *nacos.Params, name string) (int, error) {
	text, ok := p.View(name)
	if !ok {
		return 0, missing(name)
	}
	n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 32)
	if err != nil {
		return 0, notNumber(name, text)
	}
	return int(n), nil
}

// optionalNumber returns an integer parameter, or byDefault if it is blank or missing.
func optionalNumber(p *nacos.Params, name string, byDefault int) (int, error) {
	if text, _ := p.View(name); nacos.Blank(text) {
		return byDefault, nil
	}
	return number(p, name)
}

// search responds with a page of configurations and their contents. With search=accurate, the filters must
// match exactly; with search=blur, they may contain the wildcard '*'.
func (a *api) search(c *fiber.Ctx, p *nacos.Params) error {
	blur := p.Is("search", "blur")
	if !blur {
		if text := p.CheckConfig(); text != "" {
			return nacos.SendCheckFailure(c, text)
		}
	}
	if err := require(p, missing, "dataId", "group"); err != nil {
		return err
	}
	pageNo, err := number(p, "pageNo")
	if err != nil {
		return err
	}
	pageSize, err := number(p, "pageSize")
	if err != nil {
		return err
	}
	f := config.Filter{
		DataID: p.Text("dataId"), Group: p.Text("group"), AppName: p.Text("appName"), Tags: resource.SplitList(p.Text("config_tags")),
		Exact: !blur, WithContent: true, PageNo: pageNo, PageSize: min(pageSize, maxPageSize),
	}
	if pageNo < 1 || pageSize < 1 {
		return caused(fiber.StatusBadRequest, "serialize page error, dataId="+f.DataID+", group="+f.Group, "pageNo and pageSize must be greater than zero")
	}
	tenant := p.Text("tenant")
	f.Namespace = nacos.LegacyNamespace(tenant)
	if blur {
		f.NamespacePattern = strings.Contains(tenant, "*")
		f.Types = resource.SplitList(p.Text("types"))
	}
	byTags := len(f.Tags) > 0
	page, err := a.SearchConfigs(c, f, func(i *nacos.ConfigInfo) { // as in Nacos, some fields are null, depending on the kind of search
		if i.Tenant = nacos.AsRequested(c, i.Tenant); !blur || byTags {
			i.EncryptedDataKey = nil
		}
		if byTags {
			i.MD5 = nil
		}
		if byTags && !blur {
			i.Type = nil
		}
	})
	if err != nil {
		return err
	}
	return sendJSON(c, fiber.StatusOK, page)
}
