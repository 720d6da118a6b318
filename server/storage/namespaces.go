package storage

import (
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/namespace"
)

// NamespaceTable has the namespaces.
var NamespaceTable = Table[namespace.Namespace]{
	Name: "tenant_info", Key: []string{"tenant_id"},
	Columns: func(n *namespace.Namespace, column Column) {
		column("tenant_id", &n.ID)
		column("tenant_name", &n.Name)
		column("tenant_desc", &n.Desc)
		column("gmt_create", &n.CreatedMs)
		column("gmt_modified", &n.ModifiedMs)
	},
	Rest: func(_ *namespace.Namespace, column Column) {
		kind, source := TenantKind, tenantSource
		column("kp", &kind)
		column("create_source", &source)
	},
	Rows: func(c journal.Change) (before, after *namespace.Namespace, ok bool) {
		change, ok := c.(namespace.Change)
		return change.Before, change.After, ok
	},
	Change: func(before, after *namespace.Namespace) journal.Change {
		return namespace.Change{Before: before, After: after}
	},
	Log: func(n *namespace.Namespace) LogKey { return LogKey{"namespace", n.ID} },
	Logged: func(k LogKey) (*namespace.Namespace, bool) {
		return &namespace.Namespace{ID: k[1]}, k[0] == "namespace"
	},
}
