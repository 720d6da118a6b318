package v1

import (
	"cmp"
	"errors"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/api/nacos"
)

func (a *api) registerOps(rt nacos.Router) {
	admin := func(use string, h nacos.Handler) fiber.Handler {
		return a.serve(gate(rt, nacos.ForAdmins, use, nacos.CheckedConfig(h)))
	}
	rt.Add("/nacos/v1/cs/listener", nacos.Get(
		a.serve(gate(rt, nacos.ForConsole, "GET /v3/console/cs/config/listener/ip", nacos.CheckedConfig(a.listenersOf)))))
	rt.Add("/nacos/v1/cs/capacity",
		nacos.Get(admin("GET /v3/admin/cs/capacity", a.capacity)),
		nacos.Post(admin("POST /v3/admin/cs/capacity", a.setCapacity)))
	rt.Add("/nacos/v1/cs/health", nacos.Get(admin("", a.health)))
	rt.Add("/nacos/v1/cs/ops/localCache", nacos.Post(admin("POST /v3/admin/cs/ops/localCache", localCache)))
	rt.Add("/nacos/v1/cs/ops/log", nacos.Put(admin("PUT /v3/admin/cs/ops/log", a.setLogLevel)))
	rt.Add("/nacos/v1/cs/ops/derby", nacos.Get(admin("GET /v3/admin/cs/ops/derby", notDerby)))
	rt.Add("/nacos/v1/cs/ops/data/removal", nacos.Post(admin("POST /v3/admin/cs/ops/derby/import", notDerby)))
	rt.Add("/nacos/v1/cs/metrics/cluster", nacos.Get(admin("GET /v3/admin/cs/metrics/cluster", a.clientMetrics)))
	rt.Add("/nacos/v1/cs/metrics/current", nacos.Get(admin("GET /v3/admin/cs/metrics/ip", a.clientMetrics)))
	for _, path := range []string{"configWatchers", "watcherConfigs", "dataChange"} {
		rt.Add("/nacos/v1/cs/communication/"+path, nacos.Get(rt.Inner()))
	}
}

// listening is the response to both listener queries. The misspelled field name comes from Nacos.
type listening struct {
	CollectStatus int               `json:"collectStatus"`
	Status        map[string]string `json:"lisentersGroupkeyStatus"`
}

// listeners responds with the IP address of each client that listens to a configuration, and the MD5 of that
// client's content.
func (a *api) listeners(c *fiber.Ctx, p *nacos.Params) error {
	k, err := key(p)
	if err != nil {
		return err
	}
	if k.Group == "" {
		k.Group = "DEFAULT_GROUP"
	}
	status, err := a.ListenerMD5s(c, k)
	if err != nil {
		return err
	}
	return sendJSON(c, fiber.StatusOK, listening{fiber.StatusOK, status})
}

// listenersOf responds with the configurations that the clients at an IP address listen to. Unless all=true, it
// only includes the default namespace and namespaces whose ID contains the value of the `tenant` parameter.
func (a *api) listenersOf(c *fiber.Ctx, p *nacos.Params) error {
	ip, ok := p.Get("ip")
	if !ok {
		return missing("ip")
	}
	tenant, all := p.Text("tenant"), strings.EqualFold(p.Text("all"), "true")
	out := listening{CollectStatus: fiber.StatusOK, Status: map[string]string{}}
	list, silent, err := a.Ops.Clients.AtAddress(nacos.Context(c), a.Caller(c), ip)
	if err != nil {
		return err
	}
	nacos.WarnOfMissing(c, silent)
	for _, l := range list {
		if !l.Connected {
			continue
		}
		shown := nacos.LegacyTenant(l.Key.Namespace)
		if all || shown == "" || !nacos.Blank(tenant) && strings.Contains(shown, tenant) {
			out.Status[nacos.GroupKey(l.Key.DataID, l.Key.Group, shown)] = l.MD5
		}
	}
	return sendJSON(c, fiber.StatusOK, out)
}

// clientMetrics responds with the cached state of a configuration on each client at an IP address.
func (a *api) clientMetrics(c *fiber.Ctx, p *nacos.Params) error {
	ip, ok := p.Get("ip")
	if !ok {
		return missing("ip")
	}
	// Nacos declares both parameters as optional, but rejects requests without them.
	for _, name := range []string{"dataId", "group"} {
		if !p.Has(name) {
			return caused(fiber.StatusBadRequest, "invalid "+name+" : null")
		}
	}
	k, err := checkedKey(p)
	if err != nil {
		return err
	}
	caches, err := a.Ops.Clients.Caches(nacos.Context(c), a.Caller(c), ip, k)
	if err != nil {
		return err
	}
	return sendJSON(c, fiber.StatusOK, caches)
}

// health responds with UP if configurations can be served, otherwise with DOWN and the reason.
func (a *api) health(c *fiber.Ctx, _ *nacos.Params) error {
	if err := a.Ready(); err != nil {
		return sendText(c, fiber.StatusServiceUnavailable, "DOWN:"+fault.TextOf(err))
	}
	return sendText(c, fiber.StatusOK, "UP")
}

// localCache reports success without doing anything, as the in-memory state is always up to date with the
// store.
func localCache(c *fiber.Ctx, _ *nacos.Params) error { return sendText(c, fiber.StatusOK, "200") }

// setLogLevel sets the global log level. There are no levels per module.
func (a *api) setLogLevel(c *fiber.Ctx, p *nacos.Params) error {
	if err := require(p, missing, "logName", "logLevel"); err != nil {
		return err
	}
	if err := a.SetLogLevel(c, p.Text("logLevel")); err != nil {
		return err
	}
	return sendText(c, fiber.StatusOK, "200")
}

// notDerby rejects SQL queries and data files, which this server doesn't support.
func notDerby(c *fiber.Ctx, _ *nacos.Params) error {
	return sendJSON(c, fiber.StatusOK, nacos.RestOf(500, "The current storage mode is not Derby", nil))
}

// capacityRow is a quota. If a limit is 0, the default limit applies and is reported instead.
type capacityRow struct {
	ID           string  `json:"id"`
	Quota        int64   `json:"quota"`
	Usage        int64   `json:"usage"`
	MaxSize      int64   `json:"maxSize"`
	MaxAggrCount int64   `json:"maxAggrCount"`
	MaxAggrSize  int64   `json:"maxAggrSize"`
	GmtCreate    *string `json:"gmtCreate"`
	GmtModified  *string `json:"gmtModified"`
	Tenant       *string `json:"tenant,omitempty"`
	Group        *string `json:"group,omitempty"`
}

const capacityKeyMissing = "The parameter group and tenant cannot be empty at the same time"

// capacityOf returns the namespace or group that a quota request refers to. `field` is the parameter that specifies
// it ("group" or "tenant"), and `name` is that parameter's value.
func capacityOf(p *nacos.Params) (field, name, namespace, group string, ok bool) {
	tenant, g := p.Text("tenant"), p.Text("group")
	switch {
	case !nacos.Blank(g) && nacos.LegacyNamespace(tenant) == resource.DefaultNamespace:
		return "group", g, "", g, true
	case !nacos.Blank(tenant):
		return "tenant", tenant, nacos.LegacyNamespace(tenant), "", true
	}
	return "", "", "", "", false
}

func (a *api) capacity(c *fiber.Ctx, p *nacos.Params) error {
	_, _, namespace, group, ok := capacityOf(p)
	if !ok {
		return sendJSON(c, fiber.StatusBadRequest, nacos.RestOf(400, capacityKeyMissing, nil))
	}
	use, err := a.Ops.Configs.Capacity(nacos.Context(c), a.CallerAs(c, p.Operator()), namespace, group)
	if err != nil {
		return err
	}
	row := capacityRow{
		ID: nacos.ID(use.ID), Usage: use.Usage, Quota: cmp.Or(use.Quota, int64(a.Info.QuotaGroup)), MaxSize: cmp.Or(use.MaxSize, a.Info.QuotaMaxSize),
		MaxAggrCount: cmp.Or(use.MaxAggrCount, nacos.MaxAggrCount), MaxAggrSize: cmp.Or(use.MaxAggrSize, nacos.MaxAggrSize),
	}
	if namespace != "" {
		shown := nacos.LegacyTenant(namespace)
		row.Tenant = &shown
		row.Quota = cmp.Or(use.Capacity.Quota, int64(a.Info.QuotaNamespace))
	} else {
		row.Group = &group
	}
	return sendJSON(c, fiber.StatusOK, nacos.Rest("", row))
}

func (a *api) setCapacity(c *fiber.Ctx, p *nacos.Params) error {
	field, name, namespace, group, ok := capacityOf(p)
	if !ok {
		return sendJSON(c, fiber.StatusBadRequest, nacos.RestOf(400, capacityKeyMissing, false))
	}
	var limits config.CapacityLimits
	hasValue := false
	for name, to := range map[string]**int64{
		"quota": &limits.Quota, "maxSize": &limits.MaxSize, "maxAggrCount": &limits.MaxAggrCount, "maxAggrSize": &limits.MaxAggrSize,
	} {
		if text, _ := p.View(name); nacos.Blank(text) {
			continue
		}
		n, err := number(p, name)
		if err != nil {
			return err
		}
		hasValue, *to = true, new(int64(n))
	}
	if !hasValue {
		return sendJSON(c, fiber.StatusBadRequest,
			nacos.RestOf(400, "The parameters quota, maxSize, maxAggrCount, maxAggrSize cannot be empty at the same time", false))
	}
	if err := a.Ops.Configs.SetCapacity(nacos.Context(c), a.CallerAs(c, p.Operator()), namespace, group, limits); err != nil {
		var f *fault.Error
		if errors.As(err, &f) && f.Kind == fault.Invalid {
			return sendJSON(c, fiber.StatusBadRequest, nacos.RestOf(400, f.Text, false))
		}
		return err
	}
	return sendJSON(c, fiber.StatusOK, nacos.Rest("successfully updated the capacity information configuration of "+field+" to "+name, true))
}
