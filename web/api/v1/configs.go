package v1

import (
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

var (
	textPlain = []byte(nacos.Text)
	jsonLabel = []byte(nacos.JSONUTF8)
	trueBody  = []byte("true")
)

// key returns the key of the configuration that a request names. Its strings are valid until the handler
// returns.
func key(p *nacos.Params) (config.Key, error) {
	dataID, ok := p.View("dataId")
	if !ok {
		return config.Key{}, missing("dataId")
	}
	group, ok := p.View("group")
	if !ok {
		return config.Key{}, missing("group")
	}
	tenant, _ := p.View("tenant")
	return config.Key{Namespace: nacos.LegacyNamespace(tenant), Group: strings.TrimSpace(group), DataID: strings.TrimSpace(dataID)}, nil
}

// checkedKey is like `key`, but also applies Nacos' additional check of dataId and group.
func checkedKey(p *nacos.Params) (config.Key, error) {
	k, err := key(p)
	if err != nil {
		return k, err
	}
	if text := nacos.CheckKeyWords(k.DataID, k.Group); text != "" {
		return k, caused(fiber.StatusBadRequest, text)
	}
	return k, nil
}

// checkedTag returns the `tag` parameter, or "" if it is missing. `check` validates the tag and returns an error
// message if it is invalid.
func checkedTag(p *nacos.Params, check func(string) string) (string, error) {
	tag, _ := p.View("tag")
	if text := check(tag); text != "" {
		return "", caused(fiber.StatusBadRequest, text)
	}
	return strings.TrimSpace(tag), nil
}

// get responds with the content of a configuration, exactly as published.
func (a *api) get(c *fiber.Ctx, p *nacos.Params) error {
	k, err := checkedKey(p)
	if err != nil {
		return err
	}
	tag, err := checkedTag(p, nacos.CheckTag)
	if err != nil {
		return err
	}
	v, err := a.Serve(c, k, tag)
	if err != nil {
		return err
	}
	if !v.Found {
		return nacos.SendText(c, fiber.StatusNotFound, nacos.JSONUTF8, "config data not exist\n")
	}
	nacos.SetConfigHeaders(c, &v)
	res := &c.Context().Response
	res.Header.SetContentTypeBytes(textPlain)
	res.SetBodyRaw(v.Content)
	return nil
}

// publish creates or updates a configuration or one of its canary releases.
func (a *api) publish(c *fiber.Ctx, p *nacos.Params) error {
	k, err := key(p)
	if err != nil {
		return err
	}
	content, ok := p.View("content")
	if !ok {
		return missing("content")
	}
	if text := nacos.CheckKeyWords(k.DataID, k.Group); text != "" {
		return caused(fiber.StatusBadRequest, text)
	}
	if _, err := checkedTag(p, nacos.CheckTag); err != nil {
		return err
	}
	if err := a.CheckContent(c, p, k); err != nil {
		return err
	}
	err = a.Publish(c, p, k)
	if fault.CodeOf(err) == config.CodeBlank {
		return caused(fiber.StatusBadRequest, "content is blank : "+content)
	}
	if err != nil {
		return err
	}
	return sendTrue(c)
}

// sendTrue responds with "true" without a line end, because clients compare the body exactly.
func sendTrue(c *fiber.Ctx) error {
	res := &c.Context().Response
	res.Header.SetContentTypeBytes(jsonLabel)
	res.SetBodyRaw(trueBody)
	return nil
}

// remove removes a configuration or, if the `tag` parameter is set, a canary release.
func (a *api) remove(c *fiber.Ctx, p *nacos.Params) error {
	k, err := checkedKey(p)
	if err != nil {
		return err
	}
	tag, err := checkedTag(p, nacos.CheckGrayName)
	if err != nil {
		return err
	}
	if err := a.RemoveConfig(c, p, k, tag); err != nil {
		return err
	}
	return sendTrue(c)
}

// removeIDs removes the configurations with the given row IDs. Unknown IDs are ignored.
func (a *api) removeIDs(c *fiber.Ctx, p *nacos.Params) error {
	list, ok := p.View("ids")
	if !ok {
		return missing("ids")
	}
	ids, bad := nacos.IDs(list)
	if bad != "" {
		return notNumber("ids", bad)
	}
	if err := a.Ops.Configs.RemoveIDs(c.UserContext(), a.CallerAs(c, p.Operator()), ids); err != nil {
		return err
	}
	return sendJSON(c, fiber.StatusOK, nacos.Rest("", true))
}

// advanceInfo contains the attributes of a configuration in the catalog, without its content.
type advanceInfo struct {
	CreateTime int64   `json:"createTime"`
	ModifyTime int64   `json:"modifyTime"`
	CreateUser *string `json:"createUser"`
	CreateIP   *string `json:"createIp"`
	Desc       *string `json:"desc"`
	Use        *string `json:"use"`
	Effect     *string `json:"effect"`
	Type       *string `json:"type"`
	Schema     *string `json:"schema"`
	ConfigTags *string `json:"configTags"`
}

func advanceOf(e *ops.Config) advanceInfo {
	return advanceInfo{
		CreateTime: e.CreatedMs, ModifyTime: e.ModifiedMs, CreateUser: nacos.NullText(e.SrcUser), CreateIP: nacos.NullText(e.SrcIP),
		Desc: e.Desc, Use: e.Use, Effect: e.Effect, Type: nacos.NullText(e.Type), Schema: e.Schema, ConfigTags: nacos.NullText(config.JoinTags(e.Tags)),
	}
}

// allInfo is a configuration with its content and all attributes.
type allInfo struct {
	nacos.ConfigInfo
	CreateTime int64   `json:"createTime"`
	ModifyTime int64   `json:"modifyTime"`
	CreateUser *string `json:"createUser"`
	CreateIP   *string `json:"createIp"`
	Desc       *string `json:"desc"`
	Use        *string `json:"use"`
	Effect     *string `json:"effect"`
	Schema     *string `json:"schema"`
	ConfigTags *string `json:"configTags"`
}

// read returns the configuration that a request names, nil if there is none.
func (a *api) read(c *fiber.Ctx, p *nacos.Params) (*ops.Item, error) {
	k, err := checkedKey(p)
	if err != nil {
		return nil, err
	}
	return a.Ops.Configs.Trusted(a.Caller(c), k, a.Ops.Configs.Read)
}

// show responds with a configuration and all its attributes, or with an empty body if it doesn't exist.
func (a *api) show(c *fiber.Ctx, p *nacos.Params) error {
	it, err := a.read(c, p)
	if err != nil {
		return err
	}
	e := it.Published()
	if e == nil {
		return nacos.SendText(c, fiber.StatusOK, nacos.JSONUTF8, "")
	}
	content, err := a.Clear(c, e.Content)
	if err != nil {
		return err
	}
	info, x := nacos.ConfigInfoOf(e, content), advanceOf(e)
	info.Tenant = nacos.AsRequested(c, info.Tenant)
	return sendJSON(c, fiber.StatusOK, allInfo{
		ConfigInfo: info, CreateTime: x.CreateTime, ModifyTime: x.ModifyTime, CreateUser: x.CreateUser, CreateIP: x.CreateIP,
		Desc: x.Desc, Use: x.Use, Effect: x.Effect, Schema: x.Schema, ConfigTags: x.ConfigTags,
	})
}

// catalog responds with the attributes of a configuration, without its content.
func (a *api) catalog(c *fiber.Ctx, p *nacos.Params) error {
	it, err := a.read(c, p)
	if err != nil {
		return err
	}
	if e := it.Published(); e != nil {
		return sendJSON(c, fiber.StatusOK, nacos.Rest("", advanceOf(e)))
	}
	return sendJSON(c, fiber.StatusOK, nacos.Rest("", nil))
}

type betaInfo struct {
	nacos.ConfigInfo
	BetaIPs string `json:"betaIps"`
}

func (a *api) queryBeta(c *fiber.Ctx, p *nacos.Params) error {
	it, err := a.read(c, p)
	if err != nil {
		return err
	}
	g := it.Gray(canary.GrayBeta)
	if g == nil {
		return sendJSON(c, fiber.StatusOK, nacos.Rest("query beta ok", nil))
	}
	content, err := a.Clear(c, g.Content)
	if err != nil {
		return err
	}
	return sendJSON(c, fiber.StatusOK, nacos.Rest("query beta ok", betaInfo{
		ConfigInfo: nacos.ConfigInfo{
			ID: nacos.ID(g.ID), DataID: g.Key.DataID, Group: g.Key.Group, Content: &content, MD5: &g.MD5,
			Tenant: nacos.LegacyTenant(g.Key.Namespace), AppName: g.AppName,
		},
		BetaIPs: g.Rule.Expr,
	}))
}

// stopBeta removes the beta release of a configuration, if it has one.
func (a *api) stopBeta(c *fiber.Ctx, p *nacos.Params) error {
	k, err := checkedKey(p)
	if err != nil {
		return err
	}
	if err := a.RemoveConfig(c, p, k, canary.GrayBeta); err != nil {
		return err
	}
	return sendJSON(c, fiber.StatusOK, nacos.Rest("stop beta ok", true))
}
