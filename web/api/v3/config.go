package v3

import (
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// maxPageSize is the maximum size of a page of configurations. A full page is about 3 MB.
const maxPageSize = 10_000

// basicInfo is a configuration without its content.
type basicInfo struct {
	ID          string  `json:"id"`
	NamespaceID string  `json:"namespaceId"`
	GroupName   string  `json:"groupName"`
	DataID      string  `json:"dataId"`
	MD5         *string `json:"md5"`
	Type        *string `json:"type"`
	AppName     string  `json:"appName"`
	CreateTime  int64   `json:"createTime"`
	ModifyTime  int64   `json:"modifyTime"`
}

// listInfo is a search result. Nacos 3.2 added the description and the tags.
type listInfo struct {
	basicInfo
	Desc       string `json:"desc,omitempty"`
	ConfigTags string `json:"configTags,omitempty"`
}

// detailInfo is a configuration with its content and all attributes.
type detailInfo struct {
	basicInfo
	Content          string  `json:"content"`
	Desc             *string `json:"desc"`
	EncryptedDataKey *string `json:"encryptedDataKey"`
	CreateUser       *string `json:"createUser"`
	CreateIP         *string `json:"createIp"`
	ConfigTags       *string `json:"configTags"`
}

func basicOf(k config.Key, id int64, md5 string) basicInfo {
	return basicInfo{ID: nacos.ID(id), NamespaceID: k.Namespace, GroupName: k.Group, DataID: k.DataID, MD5: nacos.NullText(md5)}
}

// listed converts a configuration for a list. Nacos leaves out the times there.
func listed(e *ops.Config) basicInfo {
	b := basicOf(e.Key, e.ID, e.MD5)
	b.Type, b.AppName = nacos.NullText(e.Type), e.AppName
	return b
}

func detailOf(e *ops.Config, content string) detailInfo {
	b := listed(e)
	b.CreateTime, b.ModifyTime = e.CreatedMs, e.ModifiedMs
	return detailInfo{
		basicInfo: b, Content: content, Desc: e.Desc, EncryptedDataKey: &e.EncryptedDataKey,
		CreateUser: nacos.NullText(e.SrcUser), CreateIP: nacos.NullText(e.SrcIP), ConfigTags: nacos.NullText(config.JoinTags(e.Tags)),
	}
}

func (a *api) getConfig(c *fiber.Ctx, p *nacos.Params, s side) error {
	k, err := keyOf(p)
	if err != nil {
		return err
	}
	it, err := a.Ops.Configs.Trusted(a.Caller(c), k, a.Ops.Configs.Read)
	switch e := it.Published(); {
	case err != nil:
		return err
	case e != nil:
		content, err := a.Clear(c, e.Content)
		if err != nil {
			return err
		}
		detail := detailOf(e, content)
		detail.NamespaceID = nacos.AsRequested(c, detail.NamespaceID)
		return nacos.OK(c, detail)
	case s == console:
		return nacos.OK(c, nil)
	}
	return notFound("%s", nacos.Absent("Config not exist, please publish Config first", k))
}

func (a *api) publishConfig(c *fiber.Ctx, p *nacos.Params) error {
	k, err := keyOf(p)
	if err != nil {
		return err
	}
	content, _ := p.Bytes("content")
	if config.IsBlank(content) {
		return nacos.MissingField("content", "String")
	}
	if text := nacos.CheckTag(p.Text("tag")); text != "" {
		return nacos.Refuse(400, nacos.ParameterInvalid, text)
	}
	if err := a.CheckContent(c, p, k); err != nil {
		return err
	}
	if err := a.Publish(c, p, k); err != nil {
		return err
	}
	return nacos.OK(c, true)
}

// setMetadata changes the description and the tags of a configuration. It keeps those that the request leaves out.
func (a *api) setMetadata(c *fiber.Ctx, p *nacos.Params) error {
	k, err := keyOf(p)
	if err != nil {
		return err
	}
	by := a.CallerAs(c, p.Operator())
	it, err := a.Ops.Configs.Get(by, k)
	if err != nil {
		return err
	}
	e := it.Published()
	if e == nil {
		return notFound("%s", nacos.Absent("Config not exist, please publish Config first", k))
	}
	change := ops.Change{From: e.Content, PublishRequest: config.PublishRequest{Key: k, Attributes: e.Attributes, IfRevision: e.Revision}}
	if desc, exists := p.Get("desc"); exists {
		change.Give(config.FieldDesc, desc)
	}
	if tags, exists := p.Get("configTags"); exists {
		change.Give(config.FieldTags, tags)
	}
	_, err = a.Ops.Configs.Write(c.UserContext(), by, change)
	return respond(c, true, err)
}

// removeConfig removes a configuration or, if the `tag` parameter is set, a canary release.
func (a *api) removeConfig(c *fiber.Ctx, p *nacos.Params) error {
	k, err := keyOf(p)
	if err != nil {
		return err
	}
	tag := strings.TrimSpace(p.Text("tag"))
	if text := nacos.CheckGrayName(tag); text != "" {
		return nacos.Refuse(400, nacos.ParameterInvalid, text)
	}
	if err := a.RemoveConfig(c, p, k, tag); err != nil {
		return err
	}
	return nacos.OK(c, true)
}

func (a *api) removeConfigs(c *fiber.Ctx, p *nacos.Params) error {
	ids, exists, err := numbers(p, "ids")
	switch {
	case err != nil:
		return err
	case !exists:
		return nacos.MissingArgument("ids", "List")
	}
	if err := a.Ops.Configs.RemoveIDs(c.UserContext(), a.CallerAs(c, p.Operator()), ids); err != nil {
		return err
	}
	return nacos.OK(c, true)
}

// listConfigs responds with a page of search results. The console's path /config/list supports neither
// search=accurate nor configDetail, but its path /config/searchDetail does.
func (a *api) listConfigs(c *fiber.Ctx, p *nacos.Params, s side) error {
	action := auth.View
	if strings.HasSuffix(c.Path(), "/searchDetail") {
		action = auth.Read
	}
	search := p.Text("search")
	exact := s == admin && search != "" && search != "blur"
	if exact {
		if err := check(p); err != nil {
			return err
		}
	}
	no, size, err := page(p)
	if err != nil {
		return err
	}
	namespace := nacos.Namespace(p.Text("namespaceId"))
	f := config.Filter{
		Namespace: namespace, NamespacePattern: !exact && strings.Contains(namespace, "*"), DataID: p.Text("dataId"), Group: p.Text("groupName"),
		Exact: exact, Types: resource.SplitList(p.Text("type")), Tags: resource.SplitList(p.Text("configTags")), PageNo: no, PageSize: min(size, maxPageSize),
	}
	if app := p.Text("appName"); !nacos.Blank(app) {
		f.AppName = app
	}
	if detail := p.Text("configDetail"); s == admin && !nacos.Blank(detail) {
		f.Content = detail
	}
	found, err := a.Ops.Configs.List(c.UserContext(), a.Caller(c), action, f)
	if err != nil {
		return err
	}
	return nacos.OK(c, nacos.PageOf(found, func(e *ops.Config) listInfo {
		b := listed(e)
		b.NamespaceID = nacos.AsRequested(c, b.NamespaceID)
		return listInfo{b, e.Get(config.FieldDesc), config.JoinTags(e.Tags)}
	}))
}
