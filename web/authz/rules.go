package authz

import (
	"cmp"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// audience is the group of users that may send a request.
type audience = ops.Audience

const (
	admin           = ops.ForAdmins
	viewer          = ops.ForViewers
	permitted       = ops.ForPermitted
	partlyPermitted = ops.ForPartlyPermitted
	signedIn        = ops.ForUsers
	owner           = ops.ForOwners
	everyone        = ops.ForEveryone
)

type requirement struct {
	audience audience
	action   string
	resource auth.Resource
	// unique rejects repeated names, as the audiences with a resource do.
	unique bool
}

// rule returns the requirement for a request.
type rule func(c *fiber.Ctx, p *nacos.Params) requirement

// requirementOf returns the requirement for a request. It returns an Invalid fault if a parameter that identifies
// the resource, such as dataId, occurs more than once.
func requirementOf(c *fiber.Ctx, p *nacos.Params) (requirement, error) {
	path := c.Path()
	r := rules[path]
	for i := 0; r == nil && i < len(prefixRules); i++ {
		if strings.HasPrefix(path, prefixRules[i].prefix) {
			r = prefixRules[i].rule
		}
	}
	switch {
	case r != nil:
		n := r(c, p)
		// The handlers of /nacre/ reject repeated parameters themselves.
		if n.audience != permitted && n.audience != partlyPermitted && !n.unique || strings.HasPrefix(path, "/nacre/") {
			return n, nil
		}
		return n, p.RequireUnique("namespaceId", "tenant", "namespace", "targetNamespaceId", "groupName", "group", "dataId", "serviceName", "key")
	case reads(c) && !strings.HasPrefix(path, "/nacos/v1/auth/") && !strings.HasPrefix(path, "/nacos/v3/auth/"):
		return requirement{audience: viewer}, nil
	}
	return requirement{audience: admin}, nil
}

func reads(c *fiber.Ctx) bool { return c.Method() == fiber.MethodGet || c.Method() == fiber.MethodHead }

// requireAudience returns a rule that requires the audience w for all methods.
func requireAudience(w audience) rule {
	return func(*fiber.Ctx, *nacos.Params) requirement { return requirement{audience: w} }
}

// configs is the rule for the routes of configurations, whose operations check the permissions.
func configs(*fiber.Ctx, *nacos.Params) requirement {
	return requirement{audience: signedIn, unique: true}
}

// reader returns a rule that requires the audience w for reads, and an administrator for other methods.
func reader(w audience) rule {
	return func(c *fiber.Ctx, _ *nacos.Params) requirement {
		if reads(c) {
			return requirement{audience: w}
		}
		return requirement{audience: admin}
	}
}

// requirePartly requires a permission for at least part of r. The handler restricts lists and changes to what
// the user may access.
func requirePartly(c *fiber.Ctx, r auth.Resource) requirement {
	n := on(c, r)
	n.audience = partlyPermitted
	return n
}

// anyOf returns a rule that requires a permission for at least one resource of a kind; see requirePartly.
func anyOf(kind auth.Kind) rule {
	return func(c *fiber.Ctx, _ *nacos.Params) requirement { return requirePartly(c, auth.All(kind)) }
}

// readOnly returns a rule that applies r to reads and requires an administrator for other methods.
func readOnly(r rule) rule {
	return func(c *fiber.Ctx, p *nacos.Params) requirement {
		if reads(c) {
			return r(c, p)
		}
		return requirement{audience: admin}
	}
}

// on returns the requirement for a request about r: read permission for r, or write permission if the method
// changes something.
func on(c *fiber.Ctx, r auth.Resource) requirement {
	if reads(c) {
		return requirement{audience: permitted, action: auth.Read, resource: r}
	}
	return requirement{audience: permitted, action: auth.Write, resource: r}
}

// paramNames contains an API version's parameter names for a configuration key, and its namespace parser.
type paramNames struct {
	namespace, group string
	id               func(string) string
}

var (
	namesV1 = paramNames{"tenant", "group", nacos.LegacyNamespace}
	namesV3 = paramNames{"namespaceId", "groupName", nacos.Namespace}
)

// config is the rule for the configuration that a request names.
func (n paramNames) config(c *fiber.Ctx, p *nacos.Params) requirement {
	r := n.of(p)
	r.Group, r.Name = strings.TrimSpace(p.Text(n.group)), strings.TrimSpace(p.Text("dataId"))
	return on(c, r)
}

func (n paramNames) of(p *nacos.Params) auth.Resource {
	return auth.Resource{Namespace: n.id(p.Text(n.namespace)), Kind: auth.Configs}
}

// nacreRule is the rule for a resource in Nacre's API. `name` is the query parameter that contains the
// configuration's dataId or the service's name. The handlers of this API read parameters only from the query
// string.
func nacreRule(kind auth.Kind, name string) rule {
	return func(c *fiber.Ctx, _ *nacos.Params) requirement {
		q := c.Context().QueryArgs()
		return on(c, auth.Resource{
			Namespace: nacos.Namespace(string(q.Peek("namespace"))), Group: cmp.Or(string(q.Peek("group")), resource.DefaultGroup), Kind: kind, Name: string(q.Peek(name)),
		})
	}
}

// nacreListRule is the rule for all resources of a kind in the namespace of a request. "*" means all
// namespaces; byDefault is used if the parameter is missing.
func nacreListRule(kind auth.Kind, byDefault string) rule {
	return func(c *fiber.Ctx, _ *nacos.Params) requirement {
		r := auth.Resource{Kind: kind}
		if ns := cmp.Or(string(c.Context().QueryArgs().Peek("namespace")), byDefault); ns != everywhere {
			r.Namespace = nacos.Namespace(ns)
		}
		return requirePartly(c, r)
	}
}

const everywhere = "*"

// rules maps paths to their rules.
var rules = withCommon(map[string]rule{
	// Logins need no authentication, and neither do health checks by load balancers and SDKs.
	"/nacos/v1/auth/login": requireAudience(everyone), "/nacos/v1/auth/users/login": requireAudience(everyone), "/nacos/v3/auth/user/login": requireAudience(everyone),
	"/nacos/v1/auth/users/admin": requireAudience(everyone), "/nacos/v3/auth/user/admin": requireAudience(everyone),
	"/nacos/v1/console/health/liveness": reader(everyone), "/nacos/v1/console/health/readiness": reader(everyone),
	"/nacos/v2/console/health/liveness": reader(everyone), "/nacos/v2/console/health/readiness": reader(everyone),
	"/nacos/v3/console/health/liveness": reader(everyone), "/nacos/v3/console/health/readiness": reader(everyone),
	"/nacos/v3/admin/core/state": reader(everyone), "/nacos/v3/admin/core/state/liveness": reader(everyone), "/nacos/v3/admin/core/state/readiness": reader(everyone),
	"/nacos/v1/console/server/state": reader(everyone), "/nacos/v3/console/server/state": reader(everyone),
	"/nacos/v3/console/server/announcement": reader(everyone), "/nacos/v3/console/server/guide": reader(everyone),
	"/nacos/actuator/health": reader(everyone), "/nacos/v1/cs/health": reader(everyone),
	"/nacos/v1/ns/operator/metrics": reader(everyone), "/nacos/v1/ns/ops/metrics": reader(everyone),
	"/nacre/openapi.json": reader(everyone),
	"/nacos/":             reader(everyone), "/nacos/index.html": reader(everyone), // redirects to the console
	// These operations check a password, the setup token or a ticket.
	"/nacre/v1/archive": requireAudience(everyone), "/nacre/v1/archive/tickets": requireAudience(everyone), "/nacre/v1/archive/rows": requireAudience(everyone),
	"/nacre/v1/archive/parts": requireAudience(everyone), "/nacre/v1/archive/restore": requireAudience(everyone),

	"/nacre/v1/notifications": requireAudience(admin),
	"/nacre/v1/audit":         requireAudience(admin),

	// These paths change something, although the method is GET.
	"/nacos/v2/core/loader/reloadCurrent": requireAudience(admin), "/nacos/v2/core/loader/smartReloadCluster": requireAudience(admin), "/nacos/v2/core/loader/reloadClient": requireAudience(admin),

	"/metrics":                       reader(signedIn), // scrapers may use any account, as the metrics contain no names of configurations or services
	"/nacos/v1/ns/operator/switches": reader(signedIn),
	"/nacos/v1/auth/users":           ownPassword, "/nacos/v3/auth/user": ownPassword,

	// The handlers leave out namespaces that the user may not see.
	"/nacos/v1/console/namespaces": reader(signedIn), "/nacos/v2/console/namespace/list": reader(signedIn), "/nacos/v2/console/namespace": reader(signedIn),
	"/nacos/v3/admin/core/namespace": reader(signedIn), "/nacos/v3/admin/core/namespace/list": reader(signedIn), "/nacos/v3/admin/core/namespace/check": reader(signedIn),
	"/nacos/v3/console/core/namespace": reader(signedIn), "/nacos/v3/console/core/namespace/list": reader(signedIn), "/nacos/v3/console/core/namespace/exist": reader(signedIn),
	"/nacre/v1/namespaces": reader(signedIn), "/nacre/v1/locks": anyUser, "/nacre/v1/tokens": tokens,
	"/nacre/v1/requests": anyUser, "/nacre/v1/approvals": reader(signedIn),
	"/nacre/v1/schemas": requireAudience(signedIn), // the handlers check the permissions for the configurations of a rule

	"/nacre/v1/config": configs, "/nacre/v1/history": configs, "/nacre/v1/versions": configs,
	"/nacre/v1/version": configs, "/nacre/v1/restore": configs, "/nacre/v1/promote": configs,
	"/nacre/v1/delivery": requireAudience(signedIn),
	"/nacre/v1/configs":  configs, "/nacre/v1/deleted": configs, "/nacre/v1/export": configs,
	"/nacre/v1/imports": configs, "/nacre/v1/imports/plan": configs, "/nacre/v1/changes": configs, "/nacre/v1/changes/revert": configs,
	"/nacre/v1/search": configs, "/nacre/v1/delivery/clients": requireAudience(signedIn),
	"/nacre/v1/feed": reader(signedIn), "/nacre/v1/validate": requireAudience(signedIn),

	"/nacos/v1/cs/configs": configs, "/nacos/v1/cs/configs/listener": listener, "/nacos/v1/cs/configs/catalog": configs,
	"/nacos/v1/cs/listener": anyOf(auth.Configs), "/nacos/v1/cs/capacity": readOnly(configs),
	"/nacos/v1/cs/metrics/cluster": namesV1.config, "/nacos/v1/cs/metrics/current": namesV1.config,
	"/nacos/v1/cs/history": configs, "/nacos/v1/cs/history/previous": configs, "/nacos/v1/cs/history/configs": configs,

	"/nacos/v2/cs/config": configs, "/nacos/v2/cs/config/searchDetail": configs,
	"/nacos/v2/cs/history": configs, "/nacos/v2/cs/history/detail": configs, "/nacos/v2/cs/history/list": configs,
	"/nacos/v2/cs/history/previous": configs, "/nacos/v2/cs/history/configs": configs,

	"/nacos/v3/client/cs/config":      namesV3.config,
	"/nacos/v3/admin/cs/config/batch": configs, "/nacos/v3/console/cs/config/batchDelete": configs,
	"/nacos/v3/admin/cs/config/export": configs, "/nacos/v3/console/cs/config/export2": configs,
	"/nacos/v3/admin/cs/config/clone": configs, "/nacos/v3/console/cs/config/clone": configs,
	"/nacos/v3/admin/cs/listener": anyOf(auth.Configs), "/nacos/v3/console/cs/config/listener/ip": anyOf(auth.Configs),
	"/nacos/v3/console/cs/config/searchDetail": configs, "/nacos/v3/admin/cs/capacity": readOnly(configs),
	"/nacos/v3/admin/cs/metrics/cluster": namesV3.config, "/nacos/v3/admin/cs/metrics/ip": namesV3.config,
})

func withCommon(paths map[string]rule) map[string]rule {
	for prefixes, of := range common {
		for prefix := range strings.FieldsSeq(prefixes) {
			for path, r := range of {
				paths[prefix+path] = r
			}
		}
	}
	return paths
}

// prefixRules contains the rules for path prefixes. They apply to paths that are not in the `rules` map.
var prefixRules = []struct {
	prefix string
	rule
}{
	{"/nacre/v1/schemas/", requireAudience(signedIn)},
	{"/nacre/v1/locks/", anyUser}, {"/nacre/v1/tokens/", tokens},
	{"/nacre/v1/requests/", anyUser}, // the handlers check the permissions for the configurations
	{"/nacre/v1/namespaces/", reader(signedIn)},
	{"/nacre/v1/notifications/", requireAudience(admin)},
	{"/nacre/v1/history/", readOnly(configs)},
	{"/nacre/v1/delivery/clients/", reader(signedIn)},
	{"/nacre/v1/naming/clients/", reader(signedIn)}, {"/nacos/prometheus/", reader(signedIn)}, {"/nacos/v2/ns/instance/statuses/", requireAudience(signedIn)},
}

// common contains the rules for paths that exist in several versions or parts of Nacos' API. Each key is a
// space-separated list of path prefixes.
var common = map[string]map[string]rule{
	"/nacos/v3/admin/cs /nacos/v3/console/cs": {
		"/config": configs, "/config/beta": configs, "/config/list": configs, "/config/listener": namesV3.config, "/config/import": configs,
		"/history": configs, "/history/list": configs, "/history/previous": configs, "/history/configs": configs,
	},
	"/nacre/v1": anySignedIn("/naming/service /naming/services /naming/instances /naming/instances/events /naming/override /naming/overrides /naming/drain /naming/clients /sd/prometheus"),
	"/nacos":    anySignedIn("/prometheus"),

	"/nacos/v1/ns /nacos/v2/ns /nacos/v3/admin/ns": anySignedIn("/instance /instance/list /instance/beat /instance/metadata/batch /service /service/list /health /health/instance"),
	"/nacos/v3/admin/ns /nacos/v3/console/ns":      anySignedIn("/instance /instance/list /service /service/list /service/subscribers /service/selector/types"),
	"/nacos/v2/ns /nacos/v3/admin/ns":              anySignedIn("/client /client/list /client/publish/list /client/subscribe/list /client/service/publisher/list /client/service/subscriber/list"),

	"/nacos/v1/ns": anySignedIn("/instance/statuses /service/names /service/subscribers /service/selector/types /health/checkers /cluster /catalog/services /catalog/service /catalog/instances"),
	"/nacos/v2/ns": anySignedIn("/catalog/instances"),
	"/nacos/v3":    anySignedIn("/client/ns/instance /client/ns/instance/list /admin/ns/instance/partial /admin/ns/cluster /admin/ns/health/checkers /console/ns/service/cluster"),
}

// anySignedIn returns the rules for a space-separated list of paths whose operations check all permissions.
func anySignedIn(paths string) map[string]rule {
	of := map[string]rule{}
	for path := range strings.FieldsSeq(paths) {
		of[path] = requireAudience(signedIn)
	}
	return of
}

// listener is the rule for a path that serves two purposes. Reads return the listeners of a configuration. Other
// methods are long polls, whose handler checks the permission for each configuration.
func listener(c *fiber.Ctx, p *nacos.Params) requirement {
	if reads(c) {
		return namesV1.config(c, p)
	}
	return requirement{audience: signedIn}
}

// ownPassword allows all users to change their own password.
func ownPassword(c *fiber.Ctx, _ *nacos.Params) requirement {
	if c.Method() == fiber.MethodPut {
		return requirement{audience: owner}
	}
	return requirement{audience: admin}
}

// anyUser allows all users to acquire locks and to work on approval requests. The handlers check the permissions
// for configurations and for other users' locks. Read-only API tokens can't change anything.
func anyUser(c *fiber.Ctx, _ *nacos.Params) requirement {
	if reads(c) {
		return requirement{audience: signedIn}
	}
	return requirement{audience: signedIn, action: auth.Write}
}

// tokens allows all users to manage their own API tokens. Package ops leaves out the tokens of other users.
func tokens(c *fiber.Ctx, _ *nacos.Params) requirement {
	if reads(c) {
		return requirement{audience: signedIn}
	}
	return requirement{audience: owner}
}
