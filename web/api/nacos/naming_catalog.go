package nacos

import (
	"cmp"
	"encoding/json"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
)

// DefaultPort is the port that Nacos reports for a cluster's instances. It has no effect.
const DefaultPort = 80

// ServiceDetail is a service with its clusters in the responses of v1 and v2.
type ServiceDetail struct {
	Namespace        string                   `json:"namespace"`
	ServiceName      string                   `json:"serviceName"`
	GroupName        string                   `json:"groupName"`
	ClusterMap       map[string]ClusterDetail `json:"clusterMap"`
	Metadata         map[string]string        `json:"metadata"`
	ProtectThreshold json.Number              `json:"protectThreshold"`
	Selector         Selector                 `json:"selector"`
	Ephemeral        bool                     `json:"ephemeral"`
}

// ClusterDetail is a cluster in a ServiceDetail.
type ClusterDetail struct {
	ClusterName   string            `json:"clusterName"`
	HealthChecker map[string]any    `json:"healthChecker"`
	Metadata      map[string]string `json:"metadata"`
	Hosts         []HostDetail      `json:"hosts"`
}

// HostDetail is an instance in a ClusterDetail.
type HostDetail struct {
	Valid    bool              `json:"valid"`
	Metadata map[string]string `json:"metadata"`
	Port     int               `json:"port"`
	IP       string            `json:"ip"`
	Weight   json.Number       `json:"weight"`
	Enabled  bool              `json:"enabled"`
}

// InstanceDetail is a single instance in the responses of v1 and v2, without the name of its service.
type InstanceDetail struct {
	IP          string            `json:"ip"`
	Port        int               `json:"port"`
	ClusterName string            `json:"clusterName"`
	Weight      json.Number       `json:"weight"`
	Healthy     bool              `json:"healthy"`
	InstanceID  *string           `json:"instanceId"`
	Metadata    map[string]string `json:"metadata"`
}

// InstanceDetailOf converts an instance of the service k.
func InstanceDetailOf(k naming.Key, i *naming.Instance) InstanceDetail {
	id := NullText(string(i.AppendID(nil, k)))
	return InstanceDetail{i.IP, i.Port, i.Cluster, Decimal(i.Weight), i.Healthy, id, i.Metadata.Map()}
}

// ServiceDetailOf converts a service with the summary s for v1 and v2, optionally with its instances.
func (d Services) ServiceDetailOf(service ops.Service, s *naming.Summary, instances bool) ServiceDetail {
	x := d.SettingsOf(service, s)
	out := ServiceDetail{
		Namespace: s.Key.Namespace, ServiceName: s.Key.Name, GroupName: s.Key.Group, ClusterMap: map[string]ClusterDetail{},
		Metadata: x.Metadata.Map(), ProtectThreshold: Threshold(x.ProtectThreshold), Selector: SelectorBody(x.Selector), Ephemeral: s.Ephemeral,
	}
	for _, one := range service.Clusters() {
		cluster := ClusterDetail{ClusterName: one.Name, HealthChecker: CheckerBody(one.Checker), Metadata: service.Show(one.Metadata).Map()}
		if instances {
			cluster.Hosts = []HostDetail{}
			for _, i := range service.ShowInstances(service.Instances(one.Name)) {
				cluster.Hosts = append(cluster.Hosts, HostDetail{i.Healthy, i.Metadata.Map(), i.Port, i.IP, Decimal(i.Weight), i.Enabled})
			}
		}
		out.ClusterMap[one.Name] = cluster
	}
	return out
}

// InstancesOf returns all instances of a service's cluster, or a Refusal if the service or the cluster
// doesn't exist.
func (d Services) InstancesOf(s ops.Service, cluster string) ([]*naming.Instance, error) {
	if !s.Exists() {
		return nil, Refuse(fiber.StatusNotFound, ServerError, "service "+s.Key().Grouped()+" is not found!")
	}
	list := s.Instances(cluster)
	if len(list) == 0 {
		for _, one := range s.Clusters() {
			if one.Name == cluster {
				return nil, nil
			}
		}
		return nil, Refuse(fiber.StatusNotFound, ServerError, "cluster "+cluster+" is not found!")
	}
	return s.ShowInstances(list), nil
}

// SetHealth sets the health of a persistent instance. It fails if the cluster has a health check.
func (d Services) SetHealth(c *fiber.Ctx, w ops.ServiceWriter, id naming.InstanceID, healthy bool) error {
	if found := w.Find(Context(c), id); len(found) > 0 {
		id = found[0].Of()
	}
	id.Cluster = cmp.Or(id.Cluster, resource.DefaultCluster)
	if w.Cluster(id.Cluster).Checker.Type != naming.CheckNone {
		return Refuse(fiber.StatusBadRequest, ServerError, "health check is still working, service: "+w.Key().Grouped()+", cluster: "+id.Cluster)
	}
	return w.SetHealth(Context(c), id, healthy)
}

// Addresses lists the instances of a service as ip:port_healthy.
type Addresses struct {
	IPs []string `json:"ips"`
}

// SendStatuses responds with the instances of the service with the given key, namespace##group@@name or group@@name.
func (d Services) SendStatuses(c *fiber.Ctx, key string) error {
	namespace, service, ok := strings.Cut(key, "##")
	if !ok {
		namespace, service = "", key
	}
	if !strings.Contains(service, "@@") {
		return invalid(NotGrouped)
	}
	k, bad := GroupedKey(namespace, "", service)
	if bad != "" {
		return invalid(bad)
	}
	s, err := d.Ops.Services.Read(d.Caller(c), k)
	if err != nil {
		return err
	}
	out := Addresses{[]string{}}
	for _, i := range s.Instances("") {
		out.IPs = append(out.IPs, i.IP+":"+strconv.Itoa(i.Port)+"_"+strconv.FormatBool(i.Healthy))
	}
	return SendJSON(c, fiber.StatusOK, JSON, out)
}
