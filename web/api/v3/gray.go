package v3

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// grayInfo is a canary release.
type grayInfo struct {
	detailInfo
	GrayName string `json:"grayName"`
	GrayRule string `json:"grayRule"`
}

// grayOf converts a canary release. Only the console API includes the type, which is taken from the formal
// (non-canary) configuration.
func grayOf(g *ops.Canary, content string, formal *ops.Config, s side) grayInfo {
	b := basicOf(g.Key, g.ID, g.MD5)
	b.AppName, b.ModifyTime = g.AppName, g.ModifiedMs
	if s == console && formal != nil {
		b.Type = &formal.Type
	}
	return grayInfo{
		detailInfo: detailInfo{basicInfo: b, Content: content, EncryptedDataKey: nacos.NullText(g.EncryptedDataKey), CreateUser: nacos.NullText(g.SrcUser)},
		GrayName:   g.Name, GrayRule: g.Rule.JSON(),
	}
}

func (a *api) getBeta(c *fiber.Ctx, p *nacos.Params, s side) error {
	k, err := keyOf(p)
	if err != nil {
		return err
	}
	it, err := a.Ops.Configs.Trusted(a.Caller(c), k, a.Ops.Configs.Read)
	switch g := it.Gray(canary.GrayBeta); {
	case err != nil:
		return err
	case g != nil:
		content, err := a.Clear(c, g.Content)
		if err != nil {
			return err
		}
		return nacos.OK(c, grayOf(g, content, it.Formal, s))
	case s == console:
		return nacos.OK(c, nil)
	}
	return notFound("%s", nacos.Absent("Config is not in beta", k))
}

func (a *api) removeBeta(c *fiber.Ctx, p *nacos.Params) error {
	k, err := keyOf(p)
	if err != nil {
		return err
	}
	if err := a.RemoveConfig(c, p, k, canary.GrayBeta); err != nil {
		return err
	}
	return nacos.OK(c, true)
}

// listenerInfo contains the MD5s of the clients' contents. In a query by configuration, the keys are client
// addresses. In a query by address, they are the configurations' group keys (see nacos.GroupKey).
type listenerInfo struct {
	QueryType       string            `json:"queryType"`
	ListenersStatus map[string]string `json:"listenersStatus"`
}

func (a *api) listenersOfConfig(c *fiber.Ctx, p *nacos.Params) error {
	k, err := keyOf(p)
	if err != nil {
		return err
	}
	status, err := a.ListenerMD5s(c, k)
	if err != nil {
		return err
	}
	return nacos.OK(c, listenerInfo{"config", status})
}

// listenersOfAddress responds with the configurations that the clients at an IP address listen to, in one
// namespace or in all.
func (a *api) listenersOfAddress(c *fiber.Ctx, p *nacos.Params) error {
	if err := check(p); err != nil {
		return err
	}
	ip, err := p.Argument("ip", "String")
	if err != nil {
		return err
	}
	ns, all := nacos.Namespace(p.Text("namespaceId")), boolParam(p, "all")
	info := listenerInfo{QueryType: "ip", ListenersStatus: make(map[string]string)}
	list, missing, err := a.Ops.Clients.AtAddress(nacos.Context(c), a.Caller(c), ip)
	if err != nil {
		return err
	}
	nacos.WarnOfMissing(c, missing)
	for _, l := range list {
		if !l.Connected {
			continue
		}
		if all || l.Key.Namespace == ns {
			info.ListenersStatus[nacos.GroupKey(l.Key.DataID, l.Key.Group, l.Key.Namespace)] = l.MD5
		}
	}
	return nacos.OK(c, info)
}
