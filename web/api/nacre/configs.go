package nacre

import (
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/utils"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// keyIn are the parameters that identify a configuration.
type keyIn struct {
	Namespace string `query:"namespace" empty:"allowed" doc:"namespace ID or name (default: public)" example:"dev"`
	Group     string `query:"group" default:"DEFAULT_GROUP" doc:"group name" example:"DEFAULT_GROUP"`
	DataID    string `query:"dataId" required:"true" doc:"data ID" example:"app.yaml"`
}

func (in *keyIn) key() config.Key {
	return config.Key{Namespace: nacos.Namespace(in.Namespace), Group: in.Group, DataID: in.DataID}
}

type listIn struct {
	Namespace string   `query:"namespace" doc:"namespace ID or name (default: public); * for all" example:"dev"`
	Group     string   `query:"group" doc:"group name; * is a wildcard" example:"DEFAULT_GROUP"`
	DataID    string   `query:"dataId" doc:"data ID; * is a wildcard" example:"*.yaml"`
	Content   string   `query:"content" doc:"part of the content; * is a wildcard" example:"jdbc:mysql"`
	AppName   string   `query:"appName" doc:"application name"`
	Tags      []string `query:"tag" max:"5" doc:"match any of these tags"`
	Types     []string `query:"type" max:"8" doc:"match any of these types" example:"yaml,json"`
	pageIn
	readIn
}

// configRow is a configuration in a list.
type configRow struct {
	Namespace  string   `json:"namespace"`
	Group      string   `json:"group"`
	DataID     string   `json:"dataId"`
	ID         int64    `json:"id" doc:"numeric ID used by the Nacos API"`
	MD5        string   `json:"md5" doc:"MD5 of the content (lower-case hex)"`
	Type       string   `json:"type"`
	AppName    string   `json:"appName"`
	Tags       []string `json:"tags"`
	Desc       string   `json:"desc"`
	Revision   uint64   `json:"revision" doc:"revision of the last change"`
	ModifiedMs int64    `json:"modifiedMs"`
	ModifiedBy string   `json:"modifiedBy" doc:"user of the last change, empty if unknown"`
}

type configPage struct {
	Revision uint64      `json:"revision" doc:"latest revision on this server"`
	Total    int         `json:"total"`
	Page     int         `json:"page"`
	Pages    int         `json:"pages"`
	Configs  []configRow `json:"configs"`
}

func (a *api) list(c *fiber.Ctx, in *listIn) (*configPage, error) {
	f := config.Filter{
		DataID: in.DataID, Group: in.Group, AppName: in.AppName, Tags: in.Tags, Types: in.Types, PageNo: in.Page, PageSize: in.Size,
	}
	if in.Namespace != "*" {
		f.Namespace = nacos.Namespace(in.Namespace)
	}
	if in.Content != "" {
		f.Content = "*" + strings.Trim(in.Content, "*") + "*"
	}
	p, err := a.Ops.Configs.List(c.UserContext(), a.Caller(c), auth.View, f)
	if err != nil {
		return nil, err
	}
	a.warnIfReadOnly(c, in.readIn)
	out := &configPage{Revision: a.Ops.Configs.Revision(), Total: p.Total, Page: in.Page, Pages: p.Pages(), Configs: make([]configRow, 0, len(p.Items))}
	for _, e := range p.Items {
		out.Configs = append(out.Configs, configRowOf(e))
	}
	return out, nil
}

func configRowOf(e *ops.Config) configRow {
	return configRow{
		Namespace: e.Key.Namespace, Group: e.Key.Group, DataID: e.Key.DataID, ID: e.ID, MD5: e.MD5, Type: e.Type, AppName: e.AppName,
		Tags: notNil(e.Tags), Desc: text(e.Desc), Revision: e.Revision, ModifiedMs: e.ModifiedMs, ModifiedBy: e.SrcUser,
	}
}

// grayBody is a canary release of a configuration.
type grayBody struct {
	Name       string   `json:"name" doc:"beta, percent, tag_ followed by the tag, or a custom name"`
	Rule       ruleBody `json:"rule"`
	Content    string   `json:"content"`
	MD5        string   `json:"md5"`
	Revision   uint64   `json:"revision"`
	ModifiedMs int64    `json:"modifiedMs"`
}

// ruleBody selects the clients of a canary release.
type ruleBody struct {
	Type     string `json:"type" enum:"beta,tag,tagv2,nacre-percent" doc:"tagv2 for label rules"`
	Expr     string `json:"expr" doc:"comma-separated addresses (beta), a tag, label conditions (tagv2), or a percentage (nacre-percent)"`
	Priority int64  `json:"priority" doc:"if several canaries match, the highest priority applies"`
}

// configBody is a configuration with its content.
type configBody struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	DataID    string `json:"dataId"`
	Published bool   `json:"published" doc:"false if only canaries are published; the content fields are then empty"`
	ID        int64  `json:"id"`
	Content   string `json:"content"`
	MD5       string `json:"md5"`
	attributes
	Revision     uint64     `json:"revision"`
	CreatedMs    int64      `json:"createdMs"`
	ModifiedMs   int64      `json:"modifiedMs"`
	ModifiedBy   string     `json:"modifiedBy"`
	ModifiedFrom string     `json:"modifiedFrom" doc:"IP address of the last change"`
	Grays        []grayBody `json:"grays" doc:"canaries"`
}

type getIn struct {
	keyIn
	readIn
}

func (a *api) get(c *fiber.Ctx, in *getIn) (*configBody, error) {
	k, by := in.key(), a.Caller(c)
	a.CountRead()
	it, err := a.Ops.Configs.Trusted(by, k, a.Ops.Configs.Get)
	if err != nil {
		return nil, err
	}
	if it == nil {
		return nil, config.NotFound(k)
	}
	if err := nacos.AllotForItem(c, it); err != nil {
		return nil, err
	}
	a.noteFetch(c, by, k)
	out := &configBody{Namespace: k.Namespace, Group: k.Group, DataID: k.DataID, attributes: attributesOf(&config.Attributes{}), Grays: []grayBody{}}
	if e := it.Formal; e != nil {
		out.Published, out.ID, out.Content, out.MD5, out.attributes = true, e.ID, a.textOf(by, e.Content), e.MD5, attributesOf(&e.Attributes)
		out.Revision, out.CreatedMs, out.ModifiedMs, out.ModifiedBy, out.ModifiedFrom = e.Revision, e.CreatedMs, e.ModifiedMs, e.SrcUser, e.SrcIP
		c.Set(fiber.HeaderETag, `"`+e.MD5+`"`)
	}
	for _, g := range it.Grays {
		out.Grays = append(out.Grays, grayBody{
			Name: g.Name, Rule: ruleBody{g.Rule.Type, g.Rule.Expr, int64(g.Rule.Priority)}, Content: a.textOf(by, g.Content),
			MD5: g.MD5, Revision: g.Revision, ModifiedMs: g.ModifiedMs,
		})
	}
	return out, nil
}

// noteFetch records the sender of a request as a reader, unless it only inspects the configuration.
func (a *api) noteFetch(c *fiber.Ctx, by ops.Caller, k config.Key) {
	if c.Get(ops.HeaderInspect) != "true" {
		a.Ops.Configs.NoteFetch(by, k)
	}
}

// textOf returns a content as the caller may see it. It makes no copy, because contents are immutable and can be large.
func (a *api) textOf(by ops.Caller, content ops.Content) string {
	return utils.UnsafeString(a.Ops.Configs.Text(by, content))
}

func text(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

// attributes are the attributes of a configuration in responses.
type attributes struct {
	Type             string   `json:"type" doc:"text, yaml, properties, json, toml, xml, html or unset"`
	AppName          string   `json:"appName"`
	Tags             []string `json:"tags"`
	Desc             string   `json:"desc"`
	Use              string   `json:"use"`
	Effect           string   `json:"effect"`
	Schema           string   `json:"schema"`
	EncryptedDataKey string   `json:"encryptedDataKey" doc:"data key of content encrypted by the client"`
	Owner            string   `json:"owner" doc:"responsible team"`
}

func attributesOf(a *config.Attributes) attributes {
	return attributes{
		Type: a.Type, AppName: a.AppName, Tags: notNil(a.Tags), Desc: text(a.Desc), Use: text(a.Use), Effect: text(a.Effect),
		Schema: text(a.Schema), EncryptedDataKey: a.EncryptedDataKey, Owner: text(a.Owner),
	}
}

// valuesOf returns the attributes, and which of them the request contains.
func valuesOf(g *apitypes.GivenAttributes) (a config.Attributes, fields config.Fields) {
	for _, one := range []struct {
		field config.Fields
		value *string
	}{
		{config.FieldType, g.Type}, {config.FieldAppName, g.AppName}, {config.FieldDesc, g.Desc}, {config.FieldUse, g.Use},
		{config.FieldEffect, g.Effect}, {config.FieldSchema, g.Schema}, {config.FieldDataKey, &g.EncryptedDataKey}, {config.FieldOwner, g.Owner},
	} {
		if one.value != nil {
			a.Set(one.field, *one.value)
			fields |= one.field
		}
	}
	if a.Tags = g.Tags; g.Tags != nil {
		fields |= config.FieldTags
	}
	return a, fields
}
