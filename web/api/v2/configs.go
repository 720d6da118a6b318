package v2

import (
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/utils"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// maxPageSize and maxHistoryPage are the maximum page sizes for configurations with their contents and for
// history rows.
const (
	maxPageSize    = 10_000
	maxHistoryPage = 500
)

// get responds with the content of a configuration in the envelope.
func (a *api) get(c *fiber.Ctx, p *nacos.Params) error {
	k, err := key(p)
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
		return nacos.SendJSON(c, fiber.StatusNotFound, "", nacos.Result{
			Code: nacos.ResourceNotFound, Message: nacos.ResourceNotFound.Text(), Data: nacos.Absent("config data not exist", k),
		})
	}
	if err := nacos.Allot(c, len(v.Content)); err != nil {
		return err
	}
	nacos.SetConfigHeaders(c, &v)
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSONUTF8, nacos.Result{Code: nacos.Success, Message: "success", Data: utils.UnsafeString(v.Content)})
}

// publish creates or updates a configuration or one of its canary releases.
func (a *api) publish(c *fiber.Ctx, p *nacos.Params) error {
	if err := p.RequireFields("String", "dataId", "group", "content"); err != nil {
		return err
	}
	k, err := checkedKey(p)
	if err != nil {
		return err
	}
	if _, err := checkedTag(p, nacos.CheckTag); err != nil {
		return err
	}
	if err := a.CheckContent(c, p, k); err != nil {
		return err
	}
	if err := a.Publish(c, p, k); err != nil {
		return err
	}
	return nacos.OK(c, true)
}

// remove removes a configuration or, if the `tag` parameter is set, a canary release.
func (a *api) remove(c *fiber.Ctx, p *nacos.Params) error {
	k, err := key(p)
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
	return nacos.OK(c, true)
}

// search responds with a page of configurations whose content matches a pattern. It doesn't use the envelope.
func (a *api) search(c *fiber.Ctx, p *nacos.Params) error {
	accurate := p.Is("search", "accurate")
	if accurate {
		if text := p.CheckConfig(); text != "" {
			return nacos.SendCheckFailure(c, text)
		}
	}
	if err := p.RequireArguments("String", "dataId", "group", "config_detail"); err != nil {
		return err
	}
	if err := p.RequireArguments("int", "pageNo", "pageSize"); err != nil {
		return err
	}
	no, size, err := page(p)
	if err != nil {
		return err
	}
	tenant := p.Text("tenant")
	f := config.Filter{
		Namespace: nacos.LegacyNamespace(tenant), NamespacePattern: !accurate && strings.Contains(tenant, "*"),
		DataID: p.Text("dataId"), Group: p.Text("group"), AppName: p.Text("appName"), Content: p.Text("config_detail"),
		Tags: resource.SplitList(p.Text("config_tags")), Types: resource.SplitList(p.Text("types")),
		Exact: accurate, WithContent: true, PageNo: no, PageSize: min(size, maxPageSize),
	}
	done, err := a.searches.take(nacos.Context(c), searchQueueLimit)
	if err != nil {
		return err
	}
	defer done()
	found, err := a.SearchConfigs(c, f, func(i *nacos.ConfigInfo) {
		if accurate {
			i.EncryptedDataKey = nil
		}
	})
	if err != nil {
		return err
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, found)
}

// historyList responds with the history of a configuration, newest first.
func (a *api) historyList(c *fiber.Ctx, p *nacos.Params) error {
	k, err := key(p)
	if err != nil {
		return err
	}
	no, size, err := page(p)
	if err != nil {
		return err
	}
	rows, err := a.Ops.Configs.History(nacos.Context(c), a.Caller(c), auth.Read, k, p.Text("appName"), no, min(size, maxHistoryPage))
	if err != nil {
		return err
	}
	return nacos.OK(c, nacos.PageOf(rows, nacos.HistoryRowOf))
}

// row returns the result of nacos.Deps.ReadHistory. `name` is the request parameter that contains the ID.
func (a *api) row(c *fiber.Ctx, p *nacos.Params, name string, latest bool) (*nacos.HistoryText, error) {
	k, err := key(p)
	if err != nil {
		return nil, err
	}
	id, err := rowID(p, name)
	if err != nil {
		return nil, err
	}
	return a.ReadHistory(c, k, id, latest)
}

// historyRow responds with a history row and its content, or with null if it doesn't exist.
func (a *api) historyRow(c *fiber.Ctx, p *nacos.Params) error {
	row, err := a.row(c, p, "nid", false)
	return sendRow(c, row, err)
}

// historyPrevious responds with the newest history row of the configuration with the given row ID.
func (a *api) historyPrevious(c *fiber.Ctx, p *nacos.Params) error {
	row, err := a.row(c, p, "id", true)
	return sendRow(c, row, err)
}

func sendRow(c *fiber.Ctx, row *nacos.HistoryText, err error) error {
	switch {
	case err != nil:
		return err
	case row == nil:
		return nacos.OK(c, nil)
	}
	return nacos.OK(c, nacos.HistoryDetailOf(row))
}

// pair contains a configuration before and after the change in a history row.
type pair struct {
	ID               string  `json:"id"`
	LastID           int     `json:"lastId"`
	DataID           string  `json:"dataId"`
	Group            string  `json:"group"`
	Tenant           string  `json:"tenant"`
	OpType           string  `json:"opType"`
	PublishType      string  `json:"publishType"`
	GrayName         string  `json:"grayName"`
	AppName          string  `json:"appName"`
	SrcIP            string  `json:"srcIp"`
	SrcUser          *string `json:"srcUser"`
	OriginalMD5      *string `json:"originalMd5"`
	OriginalContent  *string `json:"originalContent"`
	OriginalDataKey  *string `json:"originalEncryptedDataKey"`
	OriginalExtInfo  *string `json:"originalExtInfo"`
	UpdatedMD5       *string `json:"updatedMd5"`
	UpdatedContent   *string `json:"updatedContent"`
	UpdatedDataKey   *string `json:"updatedEncryptedDataKey"`
	UpdatedExtInfo   *string `json:"updateExtInfo"`
	CreatedTime      string  `json:"createdTime"`
	LastModifiedTime string  `json:"lastModifiedTime"`
}

// version contains the fields of one side of a pair: the configuration before or after the change.
type version struct{ md5, content, dataKey, extInfo *string }

func versionOf(h *ops.HistoryRow, text string) version {
	return version{&h.MD5, &text, &h.EncryptedDataKey, new(nacos.ExtInfo(h))}
}

// historyDetail responds with a configuration before and after the change in a history row.
func (a *api) historyDetail(c *fiber.Ctx, p *nacos.Params) error {
	row, err := a.row(c, p, "nid", false)
	switch {
	case err != nil:
		return err
	case row == nil:
		return nacos.OK(c, nil)
	}
	own := versionOf(row.HistoryRow, row.Text)
	var before, after version
	switch row.Op {
	case config.OpInsert:
		before, after = versionOf(&ops.HistoryRow{}, ""), own
	case config.OpUpdate:
		before = own
		if after, err = a.after(c, row); err != nil {
			return err
		}
	default:
		before = own
	}
	shown := nacos.HistoryRowOf(row.HistoryRow)
	return nacos.OK(c, pair{
		ID: shown.ID, LastID: shown.LastID, DataID: shown.DataID, Group: shown.Group, Tenant: shown.Tenant, OpType: shown.OpType,
		PublishType: shown.PublishType, GrayName: shown.GrayName, AppName: shown.AppName, SrcIP: shown.SrcIP, SrcUser: shown.SrcUser,
		OriginalMD5: before.md5, OriginalContent: before.content, OriginalDataKey: before.dataKey, OriginalExtInfo: before.extInfo,
		UpdatedMD5: after.md5, UpdatedContent: after.content, UpdatedDataKey: after.dataKey, UpdatedExtInfo: after.extInfo,
		CreatedTime: shown.CreatedTime, LastModifiedTime: shown.LastModifiedTime,
	})
}

// after returns the configuration as it was after the update in `row`. That is the version replaced by the next
// change, or the current version if there was no later change.
func (a *api) after(c *fiber.Ctx, row *nacos.HistoryText) (version, error) {
	next, err := a.Ops.Configs.RowAfter(nacos.Context(c), a.Caller(c), row.HistoryRow)
	if err != nil {
		return version{}, err
	}
	text, err := a.Clear(c, next.Content)
	return versionOf(next, text), err
}

// configsOf responds with all configurations of a namespace, without contents.
func (a *api) configsOf(c *fiber.Ctx, p *nacos.Params) error {
	namespace, ok := p.View("namespaceId")
	if !ok {
		return nacos.MissingArgument("namespaceId", "String")
	}
	list, err := a.NamedConfigs(c, nacos.LegacyNamespace(namespace))
	if err != nil {
		return err
	}
	return nacos.OK(c, list)
}
