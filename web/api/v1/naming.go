package v1

import (
	"errors"
	"math"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/web/api/nacos"
)

func (a *servicesAPI) register(rt nacos.Router) {
	rt.NoMethod = func(c *fiber.Ctx) error { return nacos.SendNotFound(c, a.Clock) }
	on := func(method string, class nacos.Class, use string, h nacos.Handler) nacos.Method {
		return nacos.Method{Name: method, Handler: rt.Gate(class, use, a.serveNaming(h))}
	}
	every := func(class nacos.Class, use string, h nacos.Handler) []nacos.Method {
		return nacos.EveryMethod(rt.Gate(class, use, a.serveNaming(h)))
	}

	const ns = "/nacos/v1/ns"
	rt.Add(ns+"/instance",
		on("POST", nacos.ForClients, "POST /v3/client/ns/instance", a.registerInstance),
		on("DELETE", nacos.ForClients, "DELETE /v3/client/ns/instance", a.deregisterInstance),
		on("PUT", nacos.ForAdmins, "PUT /v3/admin/ns/instance", a.updateInstance),
		on("PATCH", nacos.ForAdmins, "PUT /v3/admin/ns/instance/partial", a.patchInstance),
		on("GET", nacos.ForAdmins, "GET /v3/admin/ns/instance", a.instance))
	rt.Add(ns+"/instance/list", on("GET", nacos.ForClients, "GET /v3/client/ns/instance/list", a.instances))
	rt.Add(ns+"/instance/beat", on("PUT", nacos.ForClients, "POST /v3/client/ns/instance", a.beat))
	rt.Add(ns+"/instance/metadata/batch",
		on("PUT", nacos.ForAdmins, "PUT /v3/admin/ns/instance/metadata/batch", a.putMetadata),
		on("DELETE", nacos.ForAdmins, "DELETE /v3/admin/ns/instance/metadata/batch", a.deleteMetadata))
	rt.Add(ns+"/instance/statuses", every(nacos.ForAdmins, "", a.statuses)...)
	rt.Add(ns+"/service",
		on("POST", nacos.ForAdmins, "POST /v3/admin/ns/service", a.createService),
		on("PUT", nacos.ForAdmins, "PUT /v3/admin/ns/service", a.updateService),
		on("DELETE", nacos.ForAdmins, "DELETE /v3/admin/ns/service", a.removeService),
		on("GET", nacos.ForAdmins, "GET /v3/admin/ns/service", a.service))
	rt.Add(ns+"/service/list", on("GET", nacos.ForClients, "GET /v3/admin/ns/service/list", a.services))
	rt.Add(ns+"/service/names", every(nacos.ForAdmins, "", a.serviceNames)...)
	rt.Add(ns+"/service/subscribers", on("GET", nacos.ForAdmins, "GET /v3/admin/ns/service/subscribers", a.subscribers))
	rt.Add(ns+"/service/selector/types", on("GET", nacos.ForAdmins, "GET /v3/admin/ns/service/selector/types", selectorTypes))
	rt.Add(ns+"/catalog/services", on("GET", nacos.ForConsole, "GET /v3/console/ns/service/list", a.catalogServices))
	rt.Add(ns+"/catalog/service", on("GET", nacos.ForConsole, "GET /v3/console/ns/service", a.catalogService))
	rt.Add(ns+"/catalog/instances", every(nacos.ForConsole, "GET /v3/console/ns/instance/list", a.catalogInstances)...)
	rt.Add(ns+"/cluster", on("PUT", nacos.ForConsole, "PUT /v3/console/ns/service/cluster", a.setCluster))
	for _, path := range []string{"/health", "/health/instance"} {
		rt.Add(ns+path, on("PUT", nacos.ForAdmins, "PUT /v3/admin/health/instance", a.setHealth))
	}
	rt.Add(ns+"/health/server", every(nacos.ForAdmins, "", a.hello)...)
	rt.Add(ns+"/health/checkers", on("GET", nacos.ForAdmins, "GET /v3/admin/health/checkers", checkers))
	rt.Add(ns+"/raft/leader", on("GET", nacos.ForAdmins, "GET /v3/admin/core/cluster/node/list", a.leader))
	for _, ops := range []string{ns + "/operator", ns + "/ops"} {
		rt.Add(ops+"/metrics", on("GET", nacos.ForClients, "GET /v3/admin/ns/ops/metrics", a.metrics))
		rt.Add(ops+"/switches",
			on("GET", nacos.ForAdmins, "GET /v3/admin/ns/ops/switches", a.switches),
			on("PUT", nacos.ForAdmins, "PUT /v3/admin/ns/ops/switches", a.setSwitch))
		rt.Add(ops+"/log", on("PUT", nacos.ForAdmins, "PUT /v3/admin/ns/ops/log", a.setNamingLogLevel))
		rt.Add(ops+"/push/state", every(nacos.ForAdmins, "", a.pushState)...)
		rt.Add(ops+"/servers", on("GET", nacos.ForAdmins, "GET /v3/admin/core/cluster/node/list", a.servers))
		rt.Add(ops+"/distro/client", on("GET", nacos.ForAdmins, "GET /v3/admin/ns/client/distro", a.responsible))
	}
}

// serveNaming returns a Fiber handler for h. It applies the URL limits, the server status override and the
// parameter check, and reports errors in the format of the naming API.
func (a *servicesAPI) serveNaming(h nacos.Handler) fiber.Handler {
	h = a.Checked(h)
	return func(c *fiber.Ctx) error {
		if status := a.limited(c); status != 0 {
			return nacos.SendRaw(c, status, nacos.Text, nil)
		}
		if status := a.Ops.Services.Switches().OverriddenServerStatus; status != "" && !a.accepts(c, status) {
			return nacos.SendText(c, fiber.StatusServiceUnavailable, nacos.Text, "server is "+status+"now, please try again later!")
		}
		p, err := nacos.ParamsOf(c)
		defer p.Release()
		if err != nil {
			return a.failNaming(c, err)
		}
		if err := h(c, p); err != nil {
			return a.failNaming(c, explained(p, err))
		}
		return nil
	}
}

// accepts reports whether a request is allowed while the server status is overridden with `status`. Requests to the
// operator API are always allowed, so that operators can change the status back.
func (a *servicesAPI) accepts(c *fiber.Ctx, status string) bool {
	reads := c.Method() == fiber.MethodGet || c.Method() == fiber.MethodHead
	return status == "UP" || status == "WRITE_ONLY" && !reads || status == "READ_ONLY" && reads || operates(c)
}

// operates reports whether a request belongs to the operators' API, which must stay available.
func operates(c *fiber.Ctx) bool {
	return strings.HasPrefix(c.Path(), "/nacos/v1/ns/operator/") || strings.HasPrefix(c.Path(), "/nacos/v1/ns/ops/")
}

// limited returns the HTTP status for requests to a blocked URL, or 0 if the URL is not blocked.
func (a *servicesAPI) limited(c *fiber.Ctx) int {
	for _, l := range a.Ops.Services.Switches().Limited {
		if strings.HasPrefix(string(c.Context().RequestURI()), l.URL) && !operates(c) {
			return l.Status
		}
	}
	return 0
}

func (a *servicesAPI) failNaming(c *fiber.Ctx, err error) error {
	var f *failure
	if errors.As(err, &f) {
		if f.container {
			return nacos.SendContainerError(c, a.Clock, f.status, f.text)
		}
		return nacos.SendText(c, f.status, nacos.Text, f.text)
	}
	var check nacos.CheckFailure
	if errors.As(err, &check) {
		return nacos.SendCheckFailure(c, string(check))
	}
	nacos.LogInternal(c, a.Log, err)
	r := nacos.RefusalOf(err)
	if r.Status == fiber.StatusInternalServerError {
		return nacos.SendText(c, r.Status, nacos.Text, "caused: "+r.Text+";")
	}
	return nacos.SendText(c, r.Status, nacos.Text, r.Text)
}

// sendOK responds with "ok", which clients compare exactly. Java clients request HTML, so they get that
// content type. If err isn't nil, sendOK returns it instead.
func sendOK(c *fiber.Ctx, err error) error {
	if err != nil {
		return err
	}
	if accept := c.Context().Request.Header.Peek(fiber.HeaderAccept); len(accept) > 8 && string(accept[:9]) == "text/html" {
		return nacos.SendText(c, fiber.StatusOK, "text/html;charset=UTF-8", "ok")
	}
	return nacos.SendText(c, fiber.StatusOK, nacos.Text, "ok")
}

func badRequest(text string) error { return &failure{status: fiber.StatusBadRequest, text: text} }

// missingParam returns the failure for a missing required parameter.
func missingParam(text string) error {
	return &failure{status: fiber.StatusBadRequest, text: text, missing: true}
}

// optional returns a parameter without surrounding white space, or byDefault if it is blank or missing. The
// string is valid until the handler returns.
func optional(p *nacos.Params, name, byDefault string) string {
	v, _ := p.First(name)
	if v = strings.TrimSpace(v); v == "" {
		return byDefault
	}
	return v
}

// requiredParam returns a required parameter without surrounding white space. It returns an error if the parameter
// is blank or missing.
func requiredParam(p *nacos.Params, name string) (string, error) {
	v := optional(p, name, "")
	if v == "" {
		return "", missingParam("Param '" + name + "' is required.")
	}
	return v, nil
}

func wholeNumber(text string) (int, error) {
	n, err := strconv.ParseInt(text, 10, 32)
	if err != nil {
		return 0, badRequest("For input string: \"" + text + "\"")
	}
	return int(n), nil
}

// lenientNumber parses a number and returns 0 if it is invalid, as Nacos does in some places.
func lenientNumber(text string) int {
	n, err := strconv.ParseInt(text, 10, 32)
	if err != nil {
		return 0
	}
	return int(n)
}

// serviceKey returns the key of the service that a request names. Its strings are valid until the handler
// returns.
func serviceKey(p *nacos.Params) (naming.Key, error) {
	name := optional(p, "serviceName", "")
	if name == "" {
		return naming.Key{}, missingParam("Param 'serviceName' is required.")
	}
	k, bad := nacos.GroupedKey(optional(p, "namespaceId", ""), optional(p, "groupName", ""), name)
	if bad != "" {
		return k, &failure{status: fiber.StatusBadRequest, container: true, text: "Service name filter error,caused: " + bad + ";"}
	}
	return k, nil
}

func clusterOf(p *nacos.Params) string {
	return optional(p, "clusterName", resource.DefaultCluster)
}

// address returns the parameters ip and port of a request.
func address(p *nacos.Params) (ip string, port int, err error) {
	if ip, err = requiredParam(p, "ip"); err != nil {
		return "", 0, err
	}
	text, err := requiredParam(p, "port")
	if err != nil {
		return "", 0, err
	}
	port, err = wholeNumber(text)
	return ip, port, err
}

// instanceID returns the ID of the instance that a request names. Its cluster is "" if the request names none.
func instanceID(p *nacos.Params) (id naming.InstanceID, err error) {
	id.Cluster = optional(p, "clusterName", "")
	id.IP, id.Port, err = address(p)
	return id, err
}

// enabledWord returns the parameter enabled, which some SDKs call enable, or "" if the request has neither.
func enabledWord(p *nacos.Params) string { return optional(p, "enabled", optional(p, "enable", "")) }

func parseBool(word string) bool {
	yes, _ := nacos.ParseBool(word)
	return yes
}

// instanceForm parses the description of an instance into f, which the caller provides to avoid an
// allocation.
func (a *servicesAPI) instanceForm(c *fiber.Ctx, p *nacos.Params, f *nacos.InstanceForm) (err error) {
	if err = a.identity(c, p, f); err != nil {
		return err
	}
	i := &f.Instance
	i.Healthy = parseBool(optional(p, "healthy", "true"))
	weight, bad := nacos.Weight(optional(p, "weight", "1"))
	if bad != "" {
		return badRequest(bad)
	}
	i.Weight, i.Cluster = weight, clusterOf(p)
	word := enabledWord(p)
	i.Enabled, f.HasEnabled = word == "" || parseBool(word), word != ""
	i.Metadata, err = a.Metadata(optional(p, "metadata", ""))
	return err
}

// identity parses the service and the address of an instance into f.
func (a *servicesAPI) identity(c *fiber.Ctx, p *nacos.Params, f *nacos.InstanceForm) (err error) {
	if f.Service, err = a.Change(c, p, serviceKey); err != nil {
		return err
	}
	if f.Instance.IP, f.Instance.Port, err = address(p); err != nil {
		return err
	}
	word := optional(p, "ephemeral", "")
	f.KindUnspecified = word == ""
	f.Ephemeral = parseBool(word) || f.KindUnspecified && a.Ops.Services.Switches().DefaultInstanceEphemeral
	return nil
}

func (a *servicesAPI) registerInstance(c *fiber.Ctx, p *nacos.Params) error {
	var f nacos.InstanceForm
	if err := a.instanceForm(c, p, &f); err != nil {
		return err
	}
	a.SetInstanceID(&f)
	return sendOK(c, a.Register(c, p, &f))
}

func (a *servicesAPI) deregisterInstance(c *fiber.Ctx, p *nacos.Params) error {
	var f nacos.InstanceForm
	if err := a.identity(c, p, &f); err != nil {
		return err
	}
	return sendOK(c, a.Deregister(c, p, &f))
}

func (a *servicesAPI) updateInstance(c *fiber.Ctx, p *nacos.Params) error {
	var f nacos.InstanceForm
	if err := a.instanceForm(c, p, &f); err != nil {
		return err
	}
	return sendOK(c, a.UpdateInstance(c, p, &f))
}

// patchInstance changes the weight, the metadata and the enabled flag of an instance. Values that the
// request doesn't contain are kept.
func (a *servicesAPI) patchInstance(c *fiber.Ctx, p *nacos.Params) error {
	w, err := a.Change(c, p, serviceKey)
	if err != nil {
		return err
	}
	id, err := instanceID(p)
	if err != nil {
		return err
	}
	var patch naming.Patch
	if text := optional(p, "metadata", ""); text != "" {
		patch.ReplaceMetadata = true
		if patch.Metadata, err = a.Metadata(text); err != nil {
			return err
		}
	}
	if text := optional(p, "weight", ""); text != "" {
		weight, bad := nacos.Weight(text)
		if bad != "" {
			return badRequest(bad)
		}
		patch.Weight = &weight
	}
	if word := enabledWord(p); word != "" {
		enabled := parseBool(word)
		patch.Enabled = &enabled
	}
	return sendOK(c, a.PatchInstance(c, w, id, patch))
}

// instanceDetail is the response to a query for a single instance.
type instanceDetail struct {
	Service string `json:"service"`
	nacos.InstanceDetail
}

func (a *servicesAPI) instance(c *fiber.Ctx, p *nacos.Params) error {
	s, err := a.Read(c, p, serviceKey)
	if err != nil {
		return err
	}
	id, err := instanceID(p)
	if err != nil {
		return err
	}
	i, err := a.FindInstance(s, id)
	if err != nil {
		return err
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, instanceDetail{s.Key().Grouped(), nacos.InstanceDetailOf(s.Key(), i)})
}

// instances responds with a service as its clients see it. If the request contains a UDP port, it also
// subscribes the client.
func (a *servicesAPI) instances(c *fiber.Ctx, p *nacos.Params) error {
	s, err := a.Read(c, p, serviceKey)
	if err != nil {
		return err
	}
	clusters := optional(p, "clusters", "")
	port := 0
	if text := optional(p, "udpPort", ""); text != "" {
		if port, err = wholeNumber(text); err != nil {
			return err
		}
	}
	if port > 0 {
		a.Subscribe(c, optional(p, "clientIP", ""), port, s.Key(), clusters)
	}
	healthyOnly := strings.EqualFold(optional(p, "healthyOnly", ""), "true")
	return a.SendView(c, s.DeliverView(s.Lookup(naming.Query{Clusters: clusters, HealthyOnly: healthyOnly})), false)
}

func (a *servicesAPI) beat(c *fiber.Ctx, p *nacos.Params) error {
	w, err := a.Change(c, p, serviceKey)
	if err != nil {
		return err
	}
	h := nacos.Heartbeat{Service: w, IP: optional(p, "ip", ""), Cluster: clusterOf(p), Full: optional(p, "beat", "")}
	if text := optional(p, "port", ""); text != "" {
		if h.Port, err = wholeNumber(text); err != nil {
			return err
		}
	}
	beaten, err := a.Beat(c, h)
	if err != nil {
		return err
	}
	return a.SendBeatResponse(c, beaten)
}

func (a *servicesAPI) putMetadata(c *fiber.Ctx, p *nacos.Params) error {
	return a.changeMetadata(c, p, false)
}
func (a *servicesAPI) deleteMetadata(c *fiber.Ctx, p *nacos.Params) error {
	return a.changeMetadata(c, p, true)
}

func (a *servicesAPI) changeMetadata(c *fiber.Ctx, p *nacos.Params, drop bool) error {
	w, err := a.Change(c, p, serviceKey)
	if err != nil {
		return err
	}
	text, err := requiredParam(p, "metadata")
	if err != nil {
		return err
	}
	m, err := a.Metadata(text)
	if err != nil {
		return err
	}
	done, err := a.ChangeMetadata(c, w, optional(p, "instances", ""), m, drop)
	if err != nil {
		return err
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, nacos.Updated{Updated: done})
}

// statuses responds with the addresses of a service's instances and their health.
func (a *servicesAPI) statuses(c *fiber.Ctx, p *nacos.Params) error {
	key, ok := p.First("key")
	if !ok {
		return unbound("key")
	}
	return a.SendStatuses(c, key)
}

func (a *servicesAPI) metrics(c *fiber.Ctx, p *nacos.Params) error {
	only := strings.EqualFold(optional(p, "onlyStatus", "true"), "true")
	m := a.NamingMetrics(only, true)
	m.ResponsibleInstanceCount = m.InstanceCount
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, m)
}

func (a *servicesAPI) switches(c *fiber.Ctx, _ *nacos.Params) error {
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, a.NamingSwitches())
}

func (a *servicesAPI) setSwitch(c *fiber.Ctx, p *nacos.Params) error {
	if err := require(p, unbound, "entry", "value"); err != nil {
		return err
	}
	localOnly := strings.EqualFold(optional(p, "debug", ""), "true")
	return sendOK(c, a.SetSwitch(c, p, localOnly))
}

func (a *servicesAPI) setNamingLogLevel(c *fiber.Ctx, p *nacos.Params) error {
	if err := require(p, unbound, "logName", "logLevel"); err != nil {
		return err
	}
	return sendOK(c, a.SetLogLevel(c, p.Text("logLevel")))
}

// pushes are the statistics of notifications.
type pushes struct {
	Succeed uint64  `json:"succeed"`
	Total   uint64  `json:"total"`
	Ratio   float64 `json:"ratio"`
	Detail  *costs  `json:"detail,omitempty"`
	Reset   bool    `json:"reset"`
}

// costs contains the acknowledgment latencies of notifications in ms, or -1 before the first acknowledgment.
type costs struct {
	Average int64 `json:"avgPushCost"`
	Most    int64 `json:"maxPushCost"`
}

// pushState responds with the number of acknowledged notifications. The counters are never reset.
func (a *servicesAPI) pushState(c *fiber.Ctx, p *nacos.Params) error {
	s := a.Ops.Services.Stats()
	out := pushes{Succeed: s.Acks, Total: s.Pushes}
	if s.Pushes > 0 {
		out.Ratio = math.Round(float64(s.Acks)/float64(s.Pushes)*1e4) / 1e4
	}
	if parseBool(optional(p, "detail", "")) {
		out.Detail = &costs{s.MeanAckMs, s.SlowestAckMs}
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, out)
}

// responsible responds with the server that is responsible for an instance. That is always this server, because
// every node accepts all requests.
func (a *servicesAPI) responsible(c *fiber.Ctx, p *nacos.Params) error {
	if err := require(p, unbound, "ip", "port"); err != nil {
		return err
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, map[string]string{"responsibleServer": a.Info.Address})
}
