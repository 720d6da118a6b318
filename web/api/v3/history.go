package v3

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// maxHistoryPage is the maximum page size, as in Nacos. Larger values are reduced to it.
const maxHistoryPage = 500

// historyInfo is a history row in a list.
type historyInfo struct {
	basicInfo
	SrcIP       *string `json:"srcIp"`
	SrcUser     *string `json:"srcUser"`
	OpType      string  `json:"opType"`
	PublishType string  `json:"publishType"`
}

// historyDetail is a history row with its content.
type historyDetail struct {
	historyInfo
	Content          string `json:"content"`
	EncryptedDataKey string `json:"encryptedDataKey"`
	GrayName         string `json:"grayName"`
	ExtInfo          string `json:"extInfo"`
}

func historyOf(h *ops.HistoryRow) historyInfo {
	b := basicOf(h.Key, h.NID, h.MD5)
	b.AppName, b.CreateTime, b.ModifyTime = h.AppName, h.CreatedMs, h.ModifiedMs
	return historyInfo{basicInfo: b, SrcIP: nacos.NullText(h.SrcIP), SrcUser: nacos.NullText(h.SrcUser), OpType: h.Op, PublishType: h.PublishType}
}

func historyDetailOf(h *nacos.HistoryText) historyDetail {
	return historyDetail{historyInfo: historyOf(h.HistoryRow), Content: h.Text, EncryptedDataKey: h.EncryptedDataKey, GrayName: h.GrayName, ExtInfo: nacos.ExtInfo(h.HistoryRow)}
}

func (a *api) listHistory(c *fiber.Ctx, p *nacos.Params) error {
	k, err := keyOf(p)
	if err != nil {
		return err
	}
	no, size, err := page(p)
	if err != nil {
		return err
	}
	found, err := a.Ops.Configs.History(c.UserContext(), a.Caller(c), auth.View, k, "", no, min(size, maxHistoryPage))
	if err != nil {
		return err
	}
	return nacos.OK(c, nacos.PageOf(found, func(h *ops.HistoryRow) historyInfo {
		row := historyOf(h)
		row.MD5 = nil
		return row
	}))
}

func (a *api) historyRow(c *fiber.Ctx, p *nacos.Params) error {
	return a.sendRow(c, p, "nid", "certain config history for nid = %d not exist", false)
}

func (a *api) previousHistory(c *fiber.Ctx, p *nacos.Params) error {
	return a.sendRow(c, p, "id", "previous config history for id = %d not exist", true)
}

// sendRow responds with the result of nacos.Deps.ReadHistory. `name` is the request parameter that contains the ID, and
// `absent` is the error message if there is no such row.
func (a *api) sendRow(c *fiber.Ctx, p *nacos.Params, name, absent string, latest bool) error {
	k, err := keyOf(p)
	if err != nil {
		return err
	}
	id, err := number(p, name)
	if err != nil {
		return err
	}
	h, err := a.ReadHistory(c, k, id, latest)
	switch {
	case err != nil:
		return err
	case h == nil:
		return notFound(absent, id)
	}
	return nacos.OK(c, historyDetailOf(h))
}

// historyConfigs responds with all configurations of a namespace, for selection lists in the console. Nacos
// leaves out IDs and MD5s here.
func (a *api) historyConfigs(c *fiber.Ctx, p *nacos.Params) error {
	if err := check(p); err != nil {
		return err
	}
	ns, err := p.Argument("namespaceId", "String")
	if err != nil {
		return err
	}
	entries, err := a.Ops.Configs.InNamespace(a.Caller(c), auth.View, nacos.Namespace(ns))
	if err != nil {
		return err
	}
	out := make([]basicInfo, 0, len(entries))
	for _, e := range entries {
		b := basicOf(e.Key, 0, "")
		b.Type, b.AppName, b.ModifyTime = nacos.NullText(e.Type), e.AppName, e.ModifiedMs
		out = append(out, b)
	}
	return nacos.OK(c, out)
}
