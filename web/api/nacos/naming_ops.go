package nacos

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/naming/viewjson"
	"github.com/nacre-server/nacre/server/ops"
)

// InstanceForm is the description of an instance in a request.
type InstanceForm struct {
	Service   ops.ServiceWriter
	Instance  naming.Instance
	Ephemeral bool
	// KindUnspecified is set if the request doesn't specify whether the instance is ephemeral. Ephemeral then has
	// the default value.
	KindUnspecified bool
	// HasEnabled is set if the request specifies whether the instance is enabled.
	HasEnabled bool
}

// serials makes snowflake IDs unique within a millisecond.
var serials atomic.Uint64

// SetInstanceID determines the instance ID as in Nacos' v1 API: a snowflake ID if the metadata asks for
// one, otherwise ip#port#cluster#group@@service.
func (d Services) SetInstanceID(f *InstanceForm) {
	f.Instance.IDForm = naming.IDSimple
	if generator, _ := f.Instance.Metadata.Get(viewjson.IDGenerator); generator == "snowflake" {
		id := uint64(clock.Millis(d.Clock))<<22 | serials.Add(1)&(1<<22-1)
		cluster := f.Instance.Cluster
		if cluster == "" {
			cluster = resource.DefaultCluster
		}
		f.Instance.IDForm, f.Instance.ID = naming.IDGiven, strconv.FormatUint(id, 10)+"#"+cluster+"#"+f.Service.Key().Grouped()
	}
}

// Register registers an instance.
func (d Services) Register(c *fiber.Ctx, _ *Params, f *InstanceForm) error {
	return clusterRefusal(withSender(c, f.Service).Register(Context(c), f.Instance, f.Ephemeral), f.Instance.Cluster)
}

// clusterRefusal converts the fault for an invalid cluster name to Nacos' error. Other errors are returned
// unchanged.
func clusterRefusal(err error, cluster string) error {
	if fault.CodeOf(err) != naming.CodeCluster {
		return err
	}
	return Refuse(fiber.StatusBadRequest, InstanceError, "Instance 'clusterName' should be characters with only 0-9a-zA-Z-. (current: "+cluster+")")
}

// Deregister deregisters an instance. A missing instance is not an error. An instance that this request can't remove
// is one, except for SDKs, which would retry on every server and fail their application's shutdown.
func (d Services) Deregister(c *fiber.Ctx, _ *Params, f *InstanceForm) (err error) {
	ip, port := f.Instance.IP, f.Instance.Port
	only, existed := &f.Ephemeral, false
	if f.KindUnspecified {
		only = nil
		existed, err = f.Service.DeregisterEither(Context(c), ip, port, f.Ephemeral)
	} else {
		existed, err = f.Service.Deregister(Context(c), ip, port, f.Ephemeral)
	}
	if err != nil || existed || fromSDK(c) {
		return err
	}
	if err := f.Service.CheckDeregistered(Context(c), ip, port, only); err != nil {
		return Refuse(fiber.StatusBadRequest, InstanceError, fault.TextOf(err))
	}
	return nil
}

// fromSDK reports whether a request comes from the Nacos SDK of an application.
func fromSDK(c *fiber.Ctx) bool {
	return !strings.Contains(c.Path(), "/v3/admin/") &&
		(c.Get("Client-Version") != "" || strings.HasPrefix(strings.ToLower(c.Get(fiber.HeaderUserAgent)), "nacos-"))
}

// UpdateInstance overrides the attributes of an instance that a request contains. Spring Cloud calls it to
// mark an instance as down before it stops. The next instance may get the same address, so the override
// expires soon after the instance is deregistered; see Override.Brief.
func (d Services) UpdateInstance(c *fiber.Ctx, p *Params, f *InstanceForm) error {
	i := &f.Instance
	patch := naming.Patch{Metadata: i.Metadata, ReplaceMetadata: p.Has("metadata"), Temporary: true}
	if f.HasEnabled {
		patch.Enabled = &i.Enabled
	}
	if p.Field("weight", "") != "" {
		patch.Weight = &i.Weight
	}
	id := i.Of()
	if p.Field("clusterName", "") == "" {
		id.Cluster = ""
	}
	err := f.Service.SetOverride(Context(c), id, patch)
	if fault.CodeOf(err) == naming.CodeServiceAbsent {
		k := f.Service.Key()
		return Refuse(fiber.StatusBadRequest, InstanceError, "service not found, namespace: "+k.Namespace+", service: Service{namespace='"+k.Namespace+
			"', group='"+k.Group+"', name='"+k.Name+"', ephemeral="+strconv.FormatBool(f.Ephemeral)+", revision=0}")
	}
	return clusterRefusal(err, i.Cluster)
}

// FindInstance returns an instance with its overrides applied, even if it is disabled. If the service or
// the instance doesn't exist, it returns a Refusal.
func (d Services) FindInstance(s ops.Service, id naming.InstanceID) (*naming.Instance, error) {
	if i := s.Instance(id); i != nil {
		return s.Deliver([]*naming.Instance{i})[0], nil
	}
	return nil, instanceNotFound(s, id)
}

func instanceNotFound(s ops.Service, id naming.InstanceID) error {
	if len(s.Instances("")) == 0 {
		cluster := cmp.Or(id.Cluster, resource.DefaultCluster)
		return Refuse(fiber.StatusNotFound, ResourceNotFound, "no ips found for cluster "+cluster+" in service "+s.Key().Grouped())
	}
	return Refuse(fiber.StatusNotFound, ResourceNotFound, "no matched ip found!")
}

// PatchInstance overrides attributes of an existing instance.
func (d Services) PatchInstance(c *fiber.Ctx, w ops.ServiceWriter, id naming.InstanceID, patch naming.Patch) error {
	if len(w.Find(Context(c), id)) == 0 {
		return instanceNotFound(w.Service, id)
	}
	patch.Temporary = true
	return w.SetOverride(Context(c), id, patch)
}

// Heartbeat is a heartbeat request. A full heartbeat also has the `beat` parameter.
type Heartbeat struct {
	Service     ops.ServiceWriter
	IP, Cluster string
	Port        int
	// Full is the value of the `beat` parameter. It is "" in a light heartbeat.
	Full string
}

// Beat records a heartbeat. A full heartbeat registers an unknown instance.
func (d Services) Beat(c *fiber.Ctx, h Heartbeat) (naming.BeatResponse, error) {
	if Blank(h.Full) {
		return h.Service.Beat(naming.Instance{IP: h.IP, Port: h.Port}, false)
	}
	if limit := d.maxJSON(); len(h.Full) > limit {
		return naming.BeatResponse{}, Refuse(fiber.StatusBadRequest, ParameterInvalid, fmt.Sprintf("Param 'beat' is illegal, it has %d bytes, at most %d are allowed", len(h.Full), limit))
	}
	b, ok := Beat(h.Full)
	if !ok {
		return naming.BeatResponse{}, Refuse(fiber.StatusBadRequest, ParameterInvalid, "Param 'beat' is illegal, it should be the JSON of a heartbeat")
	}
	f := InstanceForm{Service: h.Service, Ephemeral: true, Instance: naming.Instance{
		IP: b.IP, Port: b.Port, Cluster: b.Cluster, Weight: b.Weight, Metadata: b.Metadata, Healthy: true, Enabled: true,
	}}
	if beaten, err := h.Service.Beat(f.Instance, false); beaten.Known || err != nil {
		return beaten, err
	}
	if Blank(f.Instance.Cluster) {
		f.Instance.Cluster = h.Cluster
	}
	d.SetInstanceID(&f)
	beaten, err := withSender(c, h.Service).Beat(f.Instance, true)
	return beaten, clusterRefusal(err, f.Instance.Cluster)
}

// SendBeatResponse responds to a heartbeat. No API version uses an envelope here.
func (d Services) SendBeatResponse(c *fiber.Ctx, beaten naming.BeatResponse) error {
	if err := SendRaw(c, fiber.StatusOK, JSON, nil); err != nil {
		return err
	}
	r := &c.Context().Response
	b := strconv.AppendInt(append(r.SwapBody(nil)[:0], `{"clientBeatInterval":`...), beaten.IntervalMs, 10)
	if beaten.Known {
		b = append(b, `,"code":10200,"lightBeatEnabled":`...)
	} else {
		b = append(b, `,"code":20404,"lightBeatEnabled":`...)
	}
	r.SwapBody(append(strconv.AppendBool(b, d.Ops.Services.Switches().LightBeatEnabled), '}'))
	return nil
}

// SendView responds with a service and its instances. If `enveloped` is true, it uses the v2 format with an
// envelope, and otherwise the v1 format.
func (d Services) SendView(c *fiber.Ctx, v *naming.View, enveloped bool) error {
	form := formV1
	if enveloped {
		form = formV2
	}
	cacheMs := d.Ops.Services.Switches().DefaultPushCacheMs
	encode := func(v *naming.View) []byte {
		b := make([]byte, 0, 256+len(v.Hosts)*384)
		if !enveloped {
			return viewjson.Append(b, v, viewjson.NameGroupedAndGroup, cacheMs)
		}
		return append(viewjson.Append(append(b, success...), v, viewjson.NameGroupedAndGroup, cacheMs), '}')
	}
	return SendRaw(c, fiber.StatusOK, JSON, v.EncodedFor(cacheMs, form, encode))
}

// success is the start of an envelope, up to its data.
const success = `{"code":0,"message":"success","data":`

// SendHosts responds with the instances of a view in the envelope.
func SendHosts(c *fiber.Ctx, v *naming.View) error {
	return SendRaw(c, fiber.StatusOK, JSON, v.Encoded(formV3, func(v *naming.View) []byte {
		return append(viewjson.AppendInstances(append(make([]byte, 0, 64+len(v.Hosts)*384), success...), v.Key, v.Hosts), '}')
	}))
}

// Instances encodes instances of a service as JSON.
type Instances struct {
	Key  naming.Key
	List []*naming.Instance
}

// MarshalJSON implements json.Marshaler.
func (i Instances) MarshalJSON() ([]byte, error) {
	return viewjson.AppendInstances(make([]byte, 0, 2+len(i.List)*384), i.Key, i.List), nil
}

// maxBatch is the maximum number of instances whose metadata one request may change.
const maxBatch = 1000

// ChangeMetadata overrides metadata of a service's instances. If `drop` is true, it removes the given keys from
// their overrides instead. `chosen` is a JSON list of instances. Unknown instances are skipped, and an empty list
// selects all. The result contains the changed instances in Nacos' notation. It omits those that keep a key because
// they registered it.
func (d Services) ChangeMetadata(c *fiber.Ctx, w ops.ServiceWriter, chosen string, m naming.Metadata, drop bool) ([]string, error) {
	var list []struct {
		IP          string      `json:"ip"`
		Port        json.Number `json:"port"` // also as a string
		ClusterName string      `json:"clusterName"`
	}
	if !Blank(chosen) && json.Unmarshal([]byte(chosen), &list) != nil {
		return nil, invalid(`Param 'instances' is illegal, it should be a JSON list such as [{"ip":"10.0.0.1","port":8080}]`)
	}
	w.CatchUp(Context(c), "", 0)
	all := w.Instances("")
	if len(list) > 0 {
		if len(list) > maxBatch {
			return nil, tooManyAtOnce(len(list))
		}
		all = nil
		for _, one := range list {
			port, _ := strconv.Atoi(one.Port.String()) // 0 if it is missing
			all = append(all, w.InstancesAt(naming.InstanceID{IP: one.IP, Port: port, Cluster: one.ClusterName})...)
		}
	}
	if len(all) > maxBatch {
		return nil, tooManyAtOnce(len(all))
	}
	patch := naming.Patch{Metadata: m, Temporary: true}
	if drop {
		patch.Metadata = nil
		for _, one := range m {
			patch.DropKeys = append(patch.DropKeys, one.Key)
		}
	}
	done := make([]string, 0, len(all))
	for _, i := range all {
		keeps := keepsKey(i, w.Override(i.Of()), patch.DropKeys)
		if err := w.SetOverride(Context(c), i.Of(), patch); err != nil {
			return nil, err
		}
		if keeps {
			continue
		}
		kind := "ephemeral"
		if !i.Ephemeral {
			kind = "persist"
		}
		done = append(done, i.IP+":"+strconv.Itoa(i.Port)+":unknown:"+i.Cluster+":"+kind)
	}
	return done, nil
}

// keepsKey reports whether an instance has one of the metadata keys from its registration, not from its override o,
// which may be nil.
func keepsKey(i *naming.Instance, o *naming.Override, keys []string) bool {
	return slices.ContainsFunc(keys, func(key string) bool {
		_, has := i.Metadata.Get(key)
		if has && o != nil {
			_, overridden := o.Metadata.Get(key)
			return !overridden
		}
		return has
	})
}

// UpdateService changes the settings of a service that a request contains.
func (d Services) UpdateService(c *fiber.Ctx, p *Params, w ops.ServiceWriter, s naming.Service) error {
	return w.Update(Context(c), func(to *naming.Service) error {
		if p.Field("protectThreshold", "") != "" {
			to.ProtectThreshold = s.ProtectThreshold
		}
		if p.Has("metadata") {
			to.Metadata = s.Metadata
		}
		if p.Has("selector") {
			to.Selector = s.Selector
		}
		return nil
	})
}

func tooManyAtOnce(n int) error {
	return Refuse(fiber.StatusBadRequest, ParameterInvalid, fmt.Sprintf("the metadata of %d instances can't be changed at once, at most %d can", n, maxBatch))
}

// maxSwitch is the maximum length of a switch's value in bytes.
const maxSwitch = 8192

// SetSwitch sets a switch of the registry: only on this node if localOnly is true, otherwise in the whole
// cluster.
func (d Services) SetSwitch(c *fiber.Ctx, p *Params, localOnly bool) error {
	entry, value := p.Text("entry"), p.Text("value")
	if len(value) > maxSwitch {
		return invalid(fmt.Sprintf("the value of the switch has %d bytes, at most %d are allowed", len(value), maxSwitch))
	}
	return d.Ops.Services.SetSwitch(Context(c), d.CallerAs(c, p.Operator()), entry, value, localOnly)
}

// maxSelector is the maximum length of a selector in bytes.
const maxSelector = 8192

// Updated is the response to a metadata change of several instances.
type Updated struct {
	Updated []string `json:"updated"`
}

// SelectorOf parses the `selector` parameter: JSON that may be URL-encoded twice.
func SelectorOf(text string) (naming.Selector, error) {
	if Blank(text) {
		return naming.Selector{}, nil
	}
	if decoded, err := url.QueryUnescape(text); err == nil && !json.Valid([]byte(text)) {
		text = decoded
	}
	var s struct{ Type, Expression string }
	if len(text) > maxSelector || json.Unmarshal([]byte(text), &s) != nil || s.Type == "" {
		return naming.Selector{}, Refuse(fiber.StatusBadRequest, SelectorError, noSelector)
	}
	out := naming.Selector{Type: s.Type}
	if s.Type == naming.SelectorLabel {
		out.Expression = s.Expression
	}
	return out, nil
}

// CheckerOf parses the parameter healthChecker of a cluster. An unknown type means no health check, as in
// Nacos.
func CheckerOf(text string) (naming.Checker, error) {
	var x struct {
		Type, Path, Headers, User, Pwd, Cmd string
		ExpectedResponseCode                int
	}
	if err := json.Unmarshal([]byte(text), &x); err != nil {
		return naming.Checker{}, Refuse(fiber.StatusBadRequest, ParameterInvalid, "Param 'healthChecker' is illegal, it should be JSON with a type")
	}
	checker := naming.Checker{Type: strings.ToUpper(x.Type)}
	switch checker.Type {
	case naming.CheckHTTP:
		checker.Path, checker.Headers, checker.Expected = x.Path, x.Headers, x.ExpectedResponseCode
		if checker.Expected == 0 {
			checker.Expected = fiber.StatusOK
		}
	case naming.CheckMySQL:
		checker.User, checker.Password, checker.Command = x.User, x.Pwd, x.Cmd
	}
	return checker, nil
}

// DescribeCluster sets the attributes of a cluster. `checker` and `metadata` are the unparsed request values for
// its health checker and metadata.
func (d Services) DescribeCluster(c *fiber.Ctx, p *Params, w ops.ServiceWriter, x naming.Cluster, checker, metadata string) (err error) {
	if x.Checker, err = CheckerOf(checker); err != nil {
		return err
	}
	if x.Metadata, err = d.Metadata(metadata); err != nil {
		return err
	}
	err = w.UpdateCluster(Context(c), x.Name, func(to *naming.Cluster) error {
		if !p.Has("metadata") {
			x.Metadata = to.Metadata
		}
		*to = x
		return nil
	})
	if fault.CodeOf(err) == naming.CodeServiceAbsent {
		return Refuse(fiber.StatusBadRequest, ServerError, "service not found groupName: "+w.Key().Group+",serviceName: "+w.Key().Name)
	}
	return err
}

// Subscribe registers the client that sent the request for UDP notifications, if its library supports them.
func (d Services) Subscribe(c *fiber.Ctx, clientIP string, port int, k naming.Key, clusters string) {
	if port <= 0 || port > 65535 || d.Subscribed == nil {
		return
	}
	agent := c.Get(fiber.HeaderUserAgent)
	if agent == "" {
		agent = c.Get("Client-Version")
	}
	if !d.supportsUDPPush(agent) {
		return
	}
	if checkIP(clientIP) != "" {
		return
	}
	d.Subscribed(UDPClient{
		Source: d.ClientIP(c), ReportedIP: clientIP, Port: port, Agent: truncate(agent, maxAgent), App: appOf(c), Caller: d.Caller(c).Lasting(),
	}, k, clusters)
}

// agents are the client libraries that support UDP notifications. Each entry names the registry switch that holds
// the library's minimum version.
var agents = [...]struct{ name, minimum string }{
	{"Nacos-Java-Client", "pushVersion.java"}, {"Nacos-Go-Client", "pushVersion.go"}, {"Nacos-C-Client", "pushVersion.c"}, {"vip-client4cpp", "pushVersion.c"},
	{"Nacos-CSharp-Client", "pushVersion.csharp"}, {"Nacos-DNS", ""},
}

func (d Services) supportsUDPPush(agent string) bool {
	if !d.Ops.Services.Switches().PushEnabled {
		return false
	}
	for _, a := range agents {
		if !strings.HasPrefix(agent, a.name) {
			continue
		}
		_, version, _ := strings.Cut(agent, ":v")
		return a.minimum == "" || !older(version, d.Ops.Services.Switches().Texts[a.minimum])
	}
	return false
}

// older reports whether `version` is lower than `minimum`, comparing their components numerically.
func older(version, minimum string) bool {
	for minimum != "" {
		var v, m string
		v, version, _ = strings.Cut(version, ".")
		m, minimum, _ = strings.Cut(minimum, ".")
		if a, b := leadingNumber(v), leadingNumber(m); a != b {
			return a < b
		}
	}
	return false
}

func leadingNumber(s string) int {
	end := 0
	for end < len(s) && end < 9 && s[end] >= '0' && s[end] <= '9' {
		end++
	}
	n, _ := strconv.Atoi(s[:end]) // 0 if there are no digits
	return n
}

// SwitchDomain contains the registry's switches in Nacos' format.
type SwitchDomain struct {
	Masters                                  []string        `json:"masters"`
	AdWeightMap                              map[string]int  `json:"adWeightMap"`
	DefaultPushCacheMillis                   json.Number     `json:"defaultPushCacheMillis"`
	ClientBeatInterval                       json.Number     `json:"clientBeatInterval"`
	DefaultCacheMillis                       json.Number     `json:"defaultCacheMillis"`
	DistroThreshold                          json.Number     `json:"distroThreshold"`
	HealthCheckEnabled                       bool            `json:"healthCheckEnabled"`
	AutoChangeHealthCheckEnabled             bool            `json:"autoChangeHealthCheckEnabled"`
	DistroEnabled                            bool            `json:"distroEnabled"`
	EnableStandalone                         bool            `json:"enableStandalone"`
	PushEnabled                              bool            `json:"pushEnabled"`
	CheckTimes                               json.Number     `json:"checkTimes"`
	HTTPHealthParams                         json.RawMessage `json:"httpHealthParams"`
	TCPHealthParams                          json.RawMessage `json:"tcpHealthParams"`
	MySQLHealthParams                        json.RawMessage `json:"mysqlHealthParams"`
	IncrementalList                          []string        `json:"incrementalList"`
	ServerStatusSynchronizationPeriodMillis  json.Number     `json:"serverStatusSynchronizationPeriodMillis"`
	ServiceStatusSynchronizationPeriodMillis json.Number     `json:"serviceStatusSynchronizationPeriodMillis"`
	DisableAddIP                             bool            `json:"disableAddIP"`
	SendBeatOnly                             bool            `json:"sendBeatOnly"`
	LightBeatEnabled                         bool            `json:"lightBeatEnabled"`
	LimitedURLMap                            map[string]int  `json:"limitedUrlMap"`
	DistroServerExpiredMillis                json.Number     `json:"distroServerExpiredMillis"`
	PushVersionOfGo                          string          `json:"pushVersionOfGo"`
	PushVersionOfJava                        string          `json:"pushVersionOfJava"`
	PushVersionOfPython                      string          `json:"pushVersionOfPython"`
	PushVersionOfC                           string          `json:"pushVersionOfC"`
	PushVersionOfCsharp                      string          `json:"pushVersionOfCsharp"`
	EnableAuthentication                     bool            `json:"enableAuthentication"`
	OverriddenServerStatus                   *string         `json:"overriddenServerStatus"`
	DefaultInstanceEphemeral                 bool            `json:"defaultInstanceEphemeral"`
	HealthCheckWhiteList                     []string        `json:"healthCheckWhiteList"`
	Name                                     string          `json:"name"`
	Checksum                                 *string         `json:"checksum"`
}

// NamingSwitches returns the registry's switches in Nacos' format.
func (d Services) NamingSwitches() SwitchDomain {
	switches := d.Ops.Services.Switches()
	texts := switches.Texts
	number := func(entry string) json.Number { return jsonNumber(texts[entry]) }
	on := func(entry string) bool { return strings.EqualFold(texts[entry], "true") }
	whiteList := resource.SplitList(texts["healthCheckWhiteList"])
	if whiteList == nil {
		whiteList = []string{}
	}
	limited := map[string]int{}
	for _, one := range switches.Limited {
		limited[one.URL] = one.Status
	}
	return SwitchDomain{
		Masters: resource.SplitList(texts["masters"]), AdWeightMap: map[string]int{}, DefaultPushCacheMillis: number("pushCacheMillis"),
		ClientBeatInterval: number("clientBeatInterval"), DefaultCacheMillis: number("defaultCacheMillis"), DistroThreshold: number("distroThreshold"),
		HealthCheckEnabled: on("check"), AutoChangeHealthCheckEnabled: on("autoChangeHealthCheckEnabled"), DistroEnabled: on("distro"), EnableStandalone: true,
		PushEnabled: on("pushEnabled"), CheckTimes: number("healthCheckTimes"), HTTPHealthParams: json.RawMessage(texts["httpHealthParams"]),
		TCPHealthParams: json.RawMessage(texts["tcpHealthParams"]), MySQLHealthParams: json.RawMessage(texts["mysqlHealthParams"]), IncrementalList: []string{},
		ServerStatusSynchronizationPeriodMillis:  number("serverStatusSynchronizationPeriodMillis"),
		ServiceStatusSynchronizationPeriodMillis: number("serviceStatusSynchronizationPeriodMillis"),
		DisableAddIP:                             on("disableAddIP"), SendBeatOnly: on("sendBeatOnly"), LightBeatEnabled: on("lightBeatEnabled"), LimitedURLMap: limited,
		DistroServerExpiredMillis: number("distroServerExpiredMillis"), PushVersionOfGo: texts["pushVersion.go"], PushVersionOfJava: texts["pushVersion.java"],
		PushVersionOfPython: texts["pushVersion.python"], PushVersionOfC: texts["pushVersion.c"], PushVersionOfCsharp: texts["pushVersion.csharp"],
		OverriddenServerStatus: NullText(texts["overriddenServerStatus"]), DefaultInstanceEphemeral: on("defaultInstanceEphemeral"),
		HealthCheckWhiteList: whiteList, Name: "00-00---000-NACOS_SWITCH_DOMAIN-000---00-00",
	}
}

// jsonNumber converts a number in Go's syntax to valid JSON. Any other text becomes 0.
func jsonNumber(text string) json.Number {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return json.Number(strconv.FormatInt(n, 10))
	}
	f, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsInf(f, 0) || math.IsNaN(f) {
		return "0"
	}
	return json.Number(strconv.FormatFloat(f, 'g', -1, 64))
}
