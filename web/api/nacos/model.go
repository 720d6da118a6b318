package nacos

import (
	"regexp"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/ops"
)

// Page is a page of a list in the responses of all API versions.
type Page[T any] struct {
	TotalCount     int `json:"totalCount"`
	PageNumber     int `json:"pageNumber"`
	PagesAvailable int `json:"pagesAvailable"`
	PageItems      []T `json:"pageItems"`
}

// PageOf converts p, calling show for each item.
func PageOf[T, U any](p config.Page[T], show func(T) U) Page[U] {
	out := Page[U]{TotalCount: p.Total, PageNumber: p.Number, PagesAvailable: p.Pages(), PageItems: make([]U, 0, len(p.Items))}
	for _, one := range p.Items {
		out.PageItems = append(out.PageItems, show(one))
	}
	return out
}

// ConfigInfo is a configuration in the responses of v1 and v2.
type ConfigInfo struct {
	ID               string  `json:"id"`
	DataID           string  `json:"dataId"`
	Group            string  `json:"group"`
	Content          *string `json:"content"`
	MD5              *string `json:"md5"`
	EncryptedDataKey *string `json:"encryptedDataKey"`
	Tenant           string  `json:"tenant"`
	AppName          string  `json:"appName"`
	Type             *string `json:"type"`
}

// ConfigInfoOf converts e with all its fields and this content.
func ConfigInfoOf(e *ops.Config, content string) ConfigInfo {
	return ConfigInfo{
		ID: ID(e.ID), DataID: e.Key.DataID, Group: e.Key.Group, Content: &content, MD5: &e.MD5,
		EncryptedDataKey: &e.EncryptedDataKey, Tenant: LegacyTenant(e.Key.Namespace), AppName: e.AppName, Type: NullText(e.Type),
	}
}

// NamedConfig is an entry in v1's and v2's list of all configurations of a namespace.
type NamedConfig struct {
	ConfigInfo
	LastModified int64 `json:"lastModified"`
}

// namedConfigOf converts e without its ID and content, as in Nacos' list.
func namedConfigOf(e *ops.Config) NamedConfig {
	return NamedConfig{
		ConfigInfo: ConfigInfo{
			ID: "0", DataID: e.Key.DataID, Group: e.Key.Group, Tenant: LegacyTenant(e.Key.Namespace), AppName: e.AppName, Type: NullText(e.Type),
		},
		LastModified: e.ModifiedMs,
	}
}

// HistoryRow is a history entry in the responses of v1 and v2.
type HistoryRow struct {
	ID               string  `json:"id"`
	LastID           int     `json:"lastId"`
	DataID           string  `json:"dataId"`
	Group            string  `json:"group"`
	Tenant           string  `json:"tenant"`
	AppName          string  `json:"appName"`
	MD5              *string `json:"md5"`
	Content          *string `json:"content"`
	SrcIP            string  `json:"srcIp"`
	SrcUser          *string `json:"srcUser"`
	OpType           string  `json:"opType"`
	PublishType      string  `json:"publishType"`
	GrayName         string  `json:"grayName"`
	ExtInfo          string  `json:"extInfo"`
	CreatedTime      string  `json:"createdTime"`
	LastModifiedTime string  `json:"lastModifiedTime"`
	EncryptedDataKey *string `json:"encryptedDataKey"`
}

// replaced matches a Nacre-only attribute of history rows: the revision that the change replaced.
var replaced = regexp.MustCompile(`,"was":\d+|"was":\d+,?`)

// ExtInfo returns the attributes of a history row, except for those that only Nacre uses.
func ExtInfo(h *ops.HistoryRow) string { return replaced.ReplaceAllString(h.ExtInfo, "") }

// HistoryRowOf converts h without its content, for lists.
func HistoryRowOf(h *ops.HistoryRow) HistoryRow {
	return HistoryRow{
		ID: ID(h.NID), LastID: -1, DataID: h.Key.DataID, Group: h.Key.Group, Tenant: LegacyTenant(h.Key.Namespace), AppName: h.AppName,
		SrcIP: h.SrcIP, SrcUser: NullText(h.SrcUser), OpType: h.Op, PublishType: h.PublishType, GrayName: h.GrayName, ExtInfo: ExtInfo(h),
		CreatedTime: ISOMillis(h.CreatedMs), LastModifiedTime: ISOMillis(h.ModifiedMs),
	}
}

// HistoryDetailOf converts h with its content.
func HistoryDetailOf(h *HistoryText) HistoryRow {
	row := HistoryRowOf(h.HistoryRow)
	row.MD5, row.Content, row.EncryptedDataKey = &h.MD5, &h.Text, &h.EncryptedDataKey
	return row
}

// NamespaceInfo is a namespace in the responses of all API versions.
type NamespaceInfo struct {
	Namespace         string `json:"namespace"`
	NamespaceShowName string `json:"namespaceShowName"`
	NamespaceDesc     string `json:"namespaceDesc"`
	Quota             int    `json:"quota"`
	ConfigCount       int64  `json:"configCount"`
	Type              int    `json:"type"`
}

// Types of namespaces. Custom namespaces have a different number in v3 than in v1 and v2.
const (
	NamespaceTypeDefault      = 0
	NamespaceTypeCustom       = 1
	NamespaceTypeLegacyCustom = 2
	namespaceQuota            = 200
)

// defaultNamespaceInfo returns the default namespace. `id` is its ID in the caller's API version.
func (d *Deps) defaultNamespaceInfo(by ops.Caller, id string) NamespaceInfo {
	return NamespaceInfo{
		Namespace: id, NamespaceShowName: "public", NamespaceDesc: "Default Namespace", Quota: namespaceQuota,
		ConfigCount: d.Ops.Namespaces.CountConfigs(by, resource.DefaultNamespace), Type: NamespaceTypeDefault,
	}
}

// namespaceInfoOf converts a custom namespace. `kind` is the type number of custom namespaces in the caller's API
// version.
func (d *Deps) namespaceInfoOf(by ops.Caller, n *namespace.Namespace, kind int) NamespaceInfo {
	return NamespaceInfo{
		Namespace: n.ID, NamespaceShowName: n.Name, NamespaceDesc: n.Desc, Quota: namespaceQuota,
		ConfigCount: d.Ops.Namespaces.CountConfigs(by, n.ID), Type: kind,
	}
}

// NamedConfigs returns the configurations of a namespace that the user may read, in the format of v1 and v2.
func (d *Deps) NamedConfigs(c *fiber.Ctx, namespace string) ([]NamedConfig, error) {
	list, err := d.Ops.Configs.InNamespace(d.Caller(c), auth.Read, namespace)
	out := make([]NamedConfig, len(list))
	for i, e := range list {
		out[i] = namedConfigOf(e)
	}
	return out, err
}
