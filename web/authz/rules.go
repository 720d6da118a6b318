package authz

import (
	"strings"

	"github.com/nacre-server/nacre/server/ops"
)

// gate says who may use a path: with GET and HEAD, and with other methods.
type gate struct{ read, write ops.Audience }

var (
	open     = gate{ops.ForEveryone, ops.ForEveryone}
	probes   = gate{ops.ForEveryone, ops.ForAdmins}
	users    = gate{ops.ForUsers, ops.ForUsers}
	writers  = gate{ops.ForUsers, ops.ForWriters}
	owners   = gate{ops.ForUsers, ops.ForOwners}
	readOnly = gate{ops.ForUsers, ops.ForAdmins}
	admins   = gate{ops.ForAdmins, ops.ForAdmins}
	// accounts opens only PUT to owners, with which all users change their own password.
	accounts = gate{ops.ForAdmins, ops.ForOwners}
	// closed is the gate of all paths that aren't listed.
	closed = gate{ops.ForViewers, ops.ForAdmins}
)

// routes lists paths as the combinations of space-separated prefixes and ends. A last * stands for any rest. Behind
// gates that admit all users, the operations check the permissions.
var routes = []struct {
	gate
	prefixes, ends string
}{
	{open, "/nacos", "/v1/auth/login /v1/auth/users/login /v1/auth/users/admin /v3/auth/user/login /v3/auth/user/admin"},
	// Hyperf with `version: 2.0` logs in here. Nacos 2.5 lacks the path, too, and a 403 would suggest that the user lacks a role.
	{open, "/nacos", "/v2/auth/user/login"},
	// These operations check a password, the setup token or a ticket.
	{open, "/nacre/v1", "/archive /archive/tickets /archive/rows /archive/parts /archive/restore /archive/backups"},

	{probes, "/nacos/v1/console/health /nacos/v2/console/health /nacos/v3/console/health /nacos/v3/admin/core/state", "/liveness /readiness"},
	{probes, "/nacos/v3", "/admin/core/state /console/server/state /console/server/announcement /console/server/guide"},
	{probes, "/nacos", "/ /index.html /actuator/health /v1/console/server/state /v1/cs/health /v1/ns/operator/metrics /v1/ns/ops/metrics"},
	{probes, "/nacre", "/openapi.json"},

	{accounts, "/nacos", "/v1/auth/users /v3/auth/user"},
	{admins, "/nacos/v1 /nacos/v3", "/auth/*"},
	{admins, "/nacre/v1", "/audit /users /notifications /notifications/*"},
	{admins, "/nacos/v2/core/loader", "/reloadCurrent /smartReloadCluster /reloadClient"}, // they change something with GET
	{admins, "/nacre/v1", "/bridges/rows"},
	{writers, "/nacre/v1", "/bridges /bridges/run /bridges/probe /bridges/copies"},
	{owners, "/nacre/v1", "/tokens /tokens/*"},
	{users, "/nacre/v1", "/login"},
	{writers, "/nacre/v1", "/locks /locks/* /requests /requests/* /rollouts /rollouts/* /incidents /incidents/*"},

	{readOnly, "/", "metrics"}, // they have no names of configurations or services
	{readOnly, "/nacre/v1", "/namespaces /namespaces/* /access /approvals /feed /history/* /delivery/clients/* /naming/clients/*"},
	{readOnly, "/nacos", "/prometheus/* /v1/ns/operator/switches /v1/cs/capacity /v3/admin/cs/capacity"},
	{readOnly, "/nacos", "/v1/console/namespaces /v2/console/namespace /v2/console/namespace/list /v3/admin/core/namespace/check /v3/console/core/namespace/exist"},
	{readOnly, "/nacos/v3/admin/core /nacos/v3/console/core", "/namespace /namespace/list"},

	// Configurations
	{users, "/nacre/v1", "/config /config/keys /configs /history /versions /version /deleted /restore /rollback /promote /update-gray /search /changes /changes/revert /activity /outcome /outcomes"},
	{readOnly, "/nacre/v1", "/stages /stages/keys"},
	{users, "/nacre/v1", "/promotions /promotions/keep /changes/applied"},
	{users, "/nacre/v1", "/export /imports /imports/plan /delivery /delivery/clients /validate /schemas /schemas/*"},
	{users, "/nacos/v1/cs", "/configs /configs/listener /configs/catalog /listener /metrics/cluster /metrics/current"},
	{users, "/nacos/v1/cs /nacos/v2/cs /nacos/v3/admin/cs /nacos/v3/console/cs", "/history /history/previous /history/configs"},
	{users, "/nacos/v2/cs", "/config /config/searchDetail /history/detail /history/list"},
	{users, "/nacos/v3/admin/cs /nacos/v3/console/cs", "/config /config/beta /config/list /config/listener /config/import /config/clone /history/list"},
	{users, "/nacos/v3/admin/cs", "/config/batch /config/export /config/metadata /listener /metrics/cluster /metrics/ip"},
	{users, "/nacos/v3/console/cs", "/config/batchDelete /config/export2 /config/listener/ip /config/searchDetail"},
	{users, "/nacos/v3/client", "/cs/config /ns/instance /ns/instance/list"},

	// Services
	{users, "/nacre/v1/naming", "/service /services /instances /instances/events /override /overrides /drain /host /clients"},
	{users, "/", "nacre/v1/sd/prometheus nacos/prometheus"},
	{users, "/nacos/v1/ns /nacos/v2/ns /nacos/v3/admin/ns", "/instance /instance/list /instance/beat /instance/metadata/batch /service /service/list /health /health/instance"},
	{users, "/nacos/v3/admin/ns /nacos/v3/console/ns", "/instance /instance/list /service /service/list /service/subscribers /service/selector/types"},
	{users, "/nacos/v2/ns /nacos/v3/admin/ns", "/client /client/list /client/publish/list /client/subscribe/list /client/service/publisher/list /client/service/subscriber/list"},
	{users, "/nacos/v1/ns", "/instance/statuses /service/names /service/subscribers /service/selector/types /health/checkers /cluster /catalog/services /catalog/service /catalog/instances"},
	{users, "/nacos/v2/ns", "/catalog/instances /instance/statuses/*"},
	{users, "/nacos/v3", "/admin/ns/instance/partial /admin/ns/cluster /admin/ns/health/checkers /console/ns/service/cluster"},

	// AI registries
	{users, "/nacos", "/v3/admin/ai/* /v3/client/ai/* /v3/console/ai/* /v0/* /v0.1/*"},
}

var gates = func() map[string]gate {
	all := make(map[string]gate)
	for _, r := range routes {
		for prefix := range strings.FieldsSeq(r.prefixes) {
			for end := range strings.FieldsSeq(r.ends) {
				all[prefix+end] = r.gate
			}
		}
	}
	return all
}()

// gateOf returns the gate of a path.
func gateOf(path string) gate {
	if g, listed := gates[path]; listed {
		return g
	}
	for i := range min(len(path), 64) { // no listed folder is longer
		if path[i] == '/' {
			if g, listed := gates[path[:i+1]+"*"]; listed {
				return g
			}
		}
	}
	return closed
}
