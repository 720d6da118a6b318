package v3

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// capacityInfo is the quota of a namespace or a group. Only one of GroupName and NamespaceID is set. The
// times are always null, as in Nacos 3.1.
type capacityInfo struct {
	ID           string `json:"id"`
	Quota        int64  `json:"quota"`
	Usage        int64  `json:"usage"`
	MaxSize      int64  `json:"maxSize"`
	MaxAggrCount int64  `json:"maxAggrCount"`
	MaxAggrSize  int64  `json:"maxAggrSize"`
	GmtCreate    *int64 `json:"gmtCreate"`
	GmtModified  *int64 `json:"gmtModified"`
	GroupName    string `json:"groupName,omitempty"`
	NamespaceID  string `json:"namespaceId,omitempty"`
}

// capacityOf returns the namespace or group whose quota a request is about.
func capacityOf(p *nacos.Params) (namespace, group string, err error) {
	if err := check(p); err != nil {
		return "", "", err
	}
	namespace, group = strings.TrimSpace(p.Text("namespaceId")), strings.TrimSpace(p.Text("groupName"))
	switch {
	case group != "" && nacos.Namespace(namespace) == resource.DefaultNamespace:
		return "", group, nil
	case namespace != "":
		return namespace, "", nil
	}
	return "", "", nacos.Missing("At least one of the parameters (groupName or namespaceId) must be provided")
}

func (a *api) getCapacity(c *fiber.Ctx, p *nacos.Params) error {
	ns, group, err := capacityOf(p)
	if err != nil {
		return err
	}
	row, err := a.Ops.Configs.Capacity(c.UserContext(), a.CallerAs(c, p.Operator()), ns, group)
	if err != nil {
		return err
	}
	quota := int64(a.Info.QuotaNamespace)
	if ns == "" {
		quota = int64(a.Info.QuotaGroup)
	}
	return nacos.OK(c, capacityInfo{
		ID: nacos.ID(row.ID), Quota: cmp.Or(row.Quota, quota), Usage: row.Usage, MaxSize: cmp.Or(row.MaxSize, a.Info.QuotaMaxSize),
		MaxAggrCount: cmp.Or(row.MaxAggrCount, nacos.MaxAggrCount), MaxAggrSize: cmp.Or(row.MaxAggrSize, nacos.MaxAggrSize), GroupName: group, NamespaceID: ns,
	})
}

func (a *api) setCapacity(c *fiber.Ctx, p *nacos.Params) error {
	ns, group, err := capacityOf(p)
	if err != nil {
		return err
	}
	var l config.CapacityLimits
	hasValue := false
	for name, to := range map[string]**int64{"quota": &l.Quota, "maxSize": &l.MaxSize, "maxAggrCount": &l.MaxAggrCount, "maxAggrSize": &l.MaxAggrSize} {
		text := p.Text(name)
		if text == "" {
			continue
		}
		n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 32)
		if err != nil {
			return notNumber(name, text)
		}
		hasValue, *to = true, &n
	}
	if !hasValue {
		return nacos.Missing("The parameters quota, maxSize, maxAggrCount, maxAggrSize cannot be empty at the same time")
	}
	if err := a.Ops.Configs.SetCapacity(c.UserContext(), a.CallerAs(c, p.Operator()), ns, group, l); err != nil {
		return err
	}
	return nacos.OK(c, true)
}
