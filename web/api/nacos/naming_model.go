package nacos

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
)

// Selector is a service selector in responses.
type Selector struct {
	Type        string   `json:"type"`
	Expression  string   `json:"expression,omitempty"`
	Labels      []string `json:"labels,omitempty"`
	ContextType string   `json:"contextType"`
}

// SelectorBody converts s for a response.
func SelectorBody(s naming.Selector) Selector {
	if s.Type != naming.SelectorLabel {
		return Selector{Type: naming.SelectorNone, ContextType: "NONE"}
	}
	labels, _ := s.Labels() // validated when it was set
	return Selector{Type: s.Type, Expression: s.Expression, Labels: labels, ContextType: "CMDB"}
}

// SelectorTypes are the supported selector types.
var SelectorTypes = []string{"label", "none"}

// CheckerBody converts a cluster's health checker for a response.
func CheckerBody(x naming.Checker) map[string]any {
	out := map[string]any{"type": x.Type}
	switch x.Type {
	case naming.CheckHTTP:
		out["path"], out["headers"], out["expectedResponseCode"] = x.Path, x.Headers, x.Expected
	case naming.CheckMySQL:
		out["user"], out["pwd"], out["cmd"] = x.User, x.Password, x.Command
	}
	return out
}

// Checkers are the supported health checkers with their fields.
var Checkers = map[string]any{
	"TCP": map[string]any{}, "HTTP": map[string]any{"path": "", "headers": "", "expectedResponseCode": 200},
	"MYSQL": map[string]any{"user": nil, "pwd": nil, "cmd": nil}, "NONE": map[string]any{},
}

// SettingsOf returns the description of a service with the summary s as its caller may see it, or the defaults if it has none.
func (d Services) SettingsOf(service ops.Service, s *naming.Summary) naming.Service {
	if s.Settings != nil {
		x := *s.Settings
		x.Metadata = service.Show(x.Metadata)
		return x
	}
	return naming.Service{Key: s.Key, Ephemeral: s.Ephemeral}
}

// Threshold formats a protection threshold as Java formats a float.
func Threshold(f float64) json.Number {
	return Decimal(shortest32(f))
}

// shortest32 returns the number with the shortest decimal form that still parses to the same 32-bit float.
func shortest32(f float64) float64 {
	short, err := strconv.ParseFloat(strconv.FormatFloat(f, 'g', -1, 32), 64)
	if err != nil || math.IsInf(short, 0) {
		return f
	}
	return short
}

// ServiceView is a service in the catalog.
type ServiceView struct {
	Name                 string `json:"name"`
	GroupName            string `json:"groupName"`
	ClusterCount         int    `json:"clusterCount"`
	IPCount              int    `json:"ipCount"`
	HealthyInstanceCount int    `json:"healthyInstanceCount"`
	TriggerFlag          string `json:"triggerFlag"`
}

// ServiceViews converts services for the catalog.
func ServiceViews(list []naming.Summary) []ServiceView {
	out := make([]ServiceView, len(list))
	for i, s := range list {
		threshold := 0.0
		if s.Settings != nil {
			threshold = s.Settings.ProtectThreshold
		}
		triggered := s.Instances > 0 && float64(s.Healthy)/float64(s.Instances) <= threshold
		out[i] = ServiceView{
			Name: s.Key.Name, GroupName: s.Key.Group, ClusterCount: s.Clusters, IPCount: s.Instances,
			HealthyInstanceCount: s.Healthy, TriggerFlag: strconv.FormatBool(triggered),
		}
	}
	return out
}

// plain matches search terms that can be compared as substrings. A '.' in such a term is compared
// literally, although it is an operator in regular expressions.
var plain = regexp.MustCompile(`^[\w.:/@-]*$`)

// CatalogQuery selects the services in a catalog.
type CatalogQuery struct {
	Namespace, Group, Name string
	HideEmpty              bool
}

// Catalog returns a page of services and their total number. The group and name filters are case-insensitive
// substrings or regular expressions. For an invalid expression, it returns a Refusal with status 400.
func (d Services) Catalog(list ops.ServiceList, q CatalogQuery, page, size int) (found []naming.Summary, total int, err error) {
	f := naming.Filter{Namespace: q.Namespace, HasInstances: q.HideEmpty}
	if plain.MatchString(q.Group) && plain.MatchString(q.Name) {
		f.Group, f.Name = q.Group, q.Name
		found, total = list.Catalog(f, page, size)
		return found, total, nil
	}
	group, err := Pattern(q.Group)
	if err != nil {
		return nil, 0, err
	}
	name, err := Pattern(q.Name)
	if err != nil {
		return nil, 0, err
	}
	all, _ := list.Catalog(f, 1, math.MaxInt)
	all = slices.DeleteFunc(all, func(s naming.Summary) bool { return !group.MatchString(s.Key.Group) || !name.MatchString(s.Key.Name) })
	return PageOfList(all, page, size), len(all), nil
}

// maxPattern is the maximum length of a regular expression in bytes.
const maxPattern = 1024

// Pattern compiles a regular expression for names. If it is invalid, Pattern returns a Refusal with status
// 400.
func Pattern(expr string) (*regexp.Regexp, error) {
	if len(expr) > maxPattern {
		return nil, invalid(fmt.Sprintf("the expression has %d bytes, at most %d are allowed", len(expr), maxPattern))
	}
	re, err := regexp.Compile(expr)
	if err != nil {
		return nil, invalid(err.Error())
	}
	return re, nil
}

// PageOfList returns a page of a list. Pages count from 1; smaller numbers mean the first page.
func PageOfList[T any](all []T, page, size int) []T {
	if size <= 0 {
		return nil
	}
	page = max(page, 1) - 1
	if page > len(all)/size {
		return nil
	}
	from := page * size
	return all[from:min(from+min(size, len(all)), len(all))]
}

// PageFor returns the response for a page. `items` contains only this page's items, and `total` is the number of
// items on all pages.
func PageFor[T any](items []T, total, page, size int) Page[T] {
	if items == nil {
		items = []T{}
	}
	return Page[T]{TotalCount: total, PageNumber: page, PagesAvailable: (total + size - 1) / size, PageItems: items}
}

// SubscriberOf returns the address and port of a subscriber as Nacos reports them. Subscribers with a gRPC
// connection have no port.
func SubscriberOf(c *naming.Client) (ip string, port int, address string) {
	if c.Kind == naming.GRPCClient {
		return c.IP, 0, c.IP
	}
	return c.IP, c.Port, c.IP + ":" + strconv.Itoa(c.Port)
}

// ClientInfo is a client in the responses of v2 and v3.
type ClientInfo struct {
	ClientID        string  `json:"clientId"`
	Ephemeral       bool    `json:"ephemeral"`
	LastUpdatedTime int64   `json:"lastUpdatedTime"`
	ClientType      string  `json:"clientType"`
	ConnectType     *string `json:"connectType"`
	AppName         *string `json:"appName"`
	Version         *string `json:"version"`
	ClientIP        *string `json:"clientIp"`
	ClientPort      int     `json:"clientPort"`
}

// ClientInfoOf converts c for v2 and v3.
func ClientInfoOf(c *naming.ClientState) ClientInfo {
	out := ClientInfo{ClientID: c.ID, Ephemeral: c.Kind != naming.PersistentClient, LastUpdatedTime: c.SeenMs, ClientType: "ipPort"}
	if c.Kind == naming.GRPCClient {
		grpc := "GRPC"
		out.ClientType, out.ConnectType = "connection", &grpc
		out.AppName, out.Version, out.ClientIP = &c.App, &c.SDK, &c.IP
		if i := strings.LastIndexByte(c.Remote, ':'); i >= 0 {
			out.ClientPort, _ = strconv.Atoi(c.Remote[i+1:]) // 0 if there is no port
		}
	} else {
		out.ClientIP, out.ClientPort = NullText(c.IP), c.Port
	}
	return out
}

// NamingStatus returns the server's state as the naming API reports it.
func (d Services) NamingStatus() string {
	if s := d.Ops.Services.Switches().OverriddenServerStatus; s != "" {
		return s
	}
	if d.CheckOpen != nil && d.CheckOpen() != nil {
		return "DOWN"
	}
	return "UP"
}

// Metrics are the metrics of the naming API. Fields that an API version doesn't have are nil.
type Metrics struct {
	Status                     string       `json:"status"`
	ServiceCount               *int64       `json:"serviceCount,omitempty"`
	InstanceCount              *int64       `json:"instanceCount,omitempty"`
	SubscribeCount             *int64       `json:"subscribeCount,omitempty"`
	ResponsibleInstanceCount   *int64       `json:"responsibleInstanceCount,omitempty"`
	ClientCount                *int64       `json:"clientCount,omitempty"`
	ConnectionBasedClientCount *int64       `json:"connectionBasedClientCount,omitempty"`
	EphemeralIPPortClientCount *int64       `json:"ephemeralIpPortClientCount,omitempty"`
	PersistentIPPortClients    *int64       `json:"persistentIpPortClientCount,omitempty"`
	ResponsibleClientCount     *int64       `json:"responsibleClientCount,omitempty"`
	CPU                        *json.Number `json:"cpu,omitempty"`
	Load                       *json.Number `json:"load,omitempty"`
	Mem                        *json.Number `json:"mem,omitempty"`
}

// NamingMetrics returns the metrics of the registry. If `machine` is true, they include the host's CPU, load and
// memory. If `onlyStatus` is true, they contain only the status.
func (d Services) NamingMetrics(onlyStatus, machine bool) Metrics {
	m := Metrics{Status: d.NamingStatus()}
	if onlyStatus {
		return m
	}
	s := d.Ops.Services.Stats()
	ephemeral := s.HeartbeatClients + s.UDPClients
	clients := s.Connections + ephemeral + s.PersistentClients
	m.ServiceCount, m.InstanceCount, m.SubscribeCount = &s.Services, &s.Instances, &s.Subscriptions
	m.ClientCount, m.ConnectionBasedClientCount, m.ResponsibleClientCount = &clients, &s.Connections, &clients
	m.EphemeralIPPortClientCount, m.PersistentIPPortClients = &ephemeral, &s.PersistentClients
	if machine && d.Machine != nil {
		load, cpu := d.Machine.Load()
		m.Load, m.CPU, m.Mem = new(json.Number(load)), new(json.Number(cpu)), new(memoryUsed())
	}
	return m
}

// memoryUsed returns the fraction of the host's memory that is in use, or -1 on systems that don't provide
// it.
func memoryUsed() json.Number {
	b, err := os.ReadFile("/proc/meminfo")
	if err != nil {
		return "-1"
	}
	var total, available float64
	for line := range strings.Lines(string(b)) {
		f := strings.Fields(line)
		if len(f) < 2 {
			continue
		}
		switch n, _ := strconv.ParseFloat(f[1], 64); f[0] {
		case "MemTotal:":
			total = n
		case "MemAvailable:":
			available = n
		}
	}
	if total == 0 {
		return "-1"
	}
	return json.Number(strconv.FormatFloat(1-available/total, 'f', 4, 64))
}
