package storage

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// The kinds of rows of the registry.
const (
	RegistryInstance = "instance"
	RegistryService  = "service"
	RegistryCluster  = "cluster"
	RegistryOverride = "override"
	RegistrySwitch   = "switch"
)

// RegistryTable has all kinds of rows of the registry. Their values are stored as JSON, because they are
// queried only in memory.
var RegistryTable = Table[RegistryRow]{
	Name: "nacre_registry", Key: []string{"kind", "tenant_id", "group_id", "service", "name"},
	// Load services before their clusters, instances and overrides.
	Order: "kind DESC, tenant_id, group_id, service, name",
	Columns: func(r *RegistryRow, column Column) {
		column("kind", (*Word)(&r.kind))
		column("tenant_id", (*Word)(&r.key.Namespace))
		column("group_id", (*Word)(&r.key.Group))
		column("service", (*Word)(&r.key.Name))
		column("name", &r.name)
		column("body", r)
	},
	Rows:   RegistryRows,
	Change: RegistryChange,
	Log:    func(r *RegistryRow) LogKey { return LogKey{r.kind, r.key.Namespace, r.key.Group, r.key.Name, r.name} },
	Logged: loggedRow,
	Hashes: func(r *RegistryRow, column Column) {
		id, service := RowID(r.kind, r.key.Namespace, r.key.Group, r.key.Name, r.name), ServiceID(r.key)
		column("row_id", &id)
		column("service_id", &service)
	},
}

// RegistryRow is a row of the registry.
type RegistryRow struct {
	kind string
	key  naming.Key
	// name identifies the row among those of the same kind and service.
	name string
	// value is stored as JSON. When a row is deleted, its checksum is computed from memory. So fields added
	// in later versions must be omitted if zero (omitzero), or the checksums of older rows would no longer
	// match.
	value any
}

// Marshal implements Document.
func (r *RegistryRow) Marshal() ([]byte, error) { return json.Marshal(r.value) }

// Unmarshal implements Document.
func (r *RegistryRow) Unmarshal(body []byte) error {
	switch r.kind {
	case RegistryInstance:
		r.value = new(naming.Persistent)
	case RegistryService:
		r.value = new(naming.Service)
	case RegistryCluster:
		r.value = new(naming.Cluster)
	case RegistryOverride:
		r.value = new(naming.Override)
	case RegistrySwitch:
		r.value = new(naming.Switch)
	default:
		return fmt.Errorf("unknown kind %q in a registry row", r.kind)
	}
	return json.Unmarshal(body, r.value)
}

// RegistryChange is the reverse of RegistryRows.
func RegistryChange(before, after *RegistryRow) journal.Change {
	switch cmp.Or(after, before).kind {
	case RegistryInstance:
		return naming.InstanceChange{Before: valueOf[naming.Persistent](before), After: valueOf[naming.Persistent](after)}
	case RegistryService:
		return naming.ServiceChange{Before: valueOf[naming.Service](before), After: valueOf[naming.Service](after)}
	case RegistryCluster:
		return naming.ClusterChange{Before: valueOf[naming.Cluster](before), After: valueOf[naming.Cluster](after)}
	case RegistryOverride:
		return naming.OverrideChange{Before: valueOf[naming.Override](before), After: valueOf[naming.Override](after)}
	}
	return naming.SwitchChange{Before: valueOf[naming.Switch](before), After: valueOf[naming.Switch](after)}
}

func valueOf[T any](r *RegistryRow) *T {
	if r == nil {
		return nil
	}
	return r.value.(*T)
}

// loggedRow converts a change log key to a row. Only the row's key is set.
func loggedRow(k LogKey) (*RegistryRow, bool) {
	r := &RegistryRow{kind: k[0], key: naming.Key{Namespace: k[1], Group: k[2], Name: k[3]}, name: k[4]}
	switch r.kind {
	case RegistryInstance:
		ip, port, ok := addressOf(r.name)
		r.value = &naming.Persistent{Key: r.key, Instance: naming.Instance{IP: ip, Port: port}}
		return r, ok
	case RegistryService:
		r.value = &naming.Service{Key: r.key}
	case RegistryCluster:
		r.value = &naming.Cluster{Key: r.key, Name: r.name}
	case RegistryOverride:
		// ip:port:cluster. An IPv6 address contains colons, a cluster name doesn't.
		at := max(strings.LastIndex(r.name, ":"), 0)
		ip, port, ok := addressOf(r.name[:at])
		r.value = &naming.Override{Key: r.key, Of: naming.InstanceID{IP: ip, Port: port, Cluster: strings.TrimPrefix(r.name[at:], ":")}}
		return r, ok
	case RegistrySwitch:
		r.value = &naming.Switch{Entry: r.name}
	default:
		return nil, false
	}
	return r, true
}

// addressOf is the reverse of instanceName.
func addressOf(name string) (ip string, port int, ok bool) {
	at := strings.LastIndex(name, ":")
	if at < 0 {
		return "", 0, false
	}
	port, err := strconv.Atoi(name[at+1:])
	return name[:at], port, err == nil
}

func instanceName(ip string, port int) string { return ip + ":" + strconv.Itoa(port) }

func whereInstance(v *naming.Persistent) (naming.Key, string) {
	return v.Key, instanceName(v.Instance.IP, v.Instance.Port)
}
func whereService(v *naming.Service) (naming.Key, string) { return v.Key, "" }
func whereCluster(v *naming.Cluster) (naming.Key, string) { return v.Key, v.Name }
func whereOverride(v *naming.Override) (naming.Key, string) {
	return v.Key, instanceName(v.Of.IP, v.Of.Port) + ":" + v.Of.Cluster
}
func whereSwitch(v *naming.Switch) (naming.Key, string) { return naming.Key{}, v.Entry }

// RegistryRows returns the rows before and after a change of the registry. ok is false for other changes.
func RegistryRows(c journal.Change) (before, after *RegistryRow, ok bool) {
	switch c := c.(type) {
	case naming.InstanceChange:
		before, after = registryRows(RegistryInstance, c.Before, c.After, whereInstance)
	case naming.ServiceChange:
		before, after = registryRows(RegistryService, c.Before, c.After, whereService)
	case naming.ClusterChange:
		before, after = registryRows(RegistryCluster, c.Before, c.After, whereCluster)
	case naming.OverrideChange:
		before, after = registryRows(RegistryOverride, c.Before, c.After, whereOverride)
	case naming.SwitchChange:
		before, after = registryRows(RegistrySwitch, c.Before, c.After, whereSwitch)
	default:
		return nil, nil, false
	}
	return before, after, true
}

func registryRows[T any](kind string, before, after *T, where func(*T) (naming.Key, string)) (was, is *RegistryRow) {
	row := func(v *T) *RegistryRow {
		if v == nil {
			return nil
		}
		key, name := where(v)
		return &RegistryRow{kind, key, name, v}
	}
	return row(before), row(after)
}
