package protocols

import (
	"encoding/json"
	"net/url"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/naming"
)

const (
	v1InstancePath = "/nacos/v1/ns/instance"
	v1ServicePath  = "/nacos/v1/ns/service"
	plainText      = "text/plain;charset=UTF-8"
)

// atPort is like instance, with a different port.
func atPort(port string, more ...string) url.Values {
	return form(append([]string{"serviceName", "s", "ip", "10.0.0.1", "port", port}, more...)...)
}

const portLine = "Param 'port' is illegal, the value should be between 0 and 65535.\r\n"

func illegalParam(name string) string {
	return "Param '" + name + "' is illegal, illegal characters should not appear in the param.\r\n"
}

func done(name, method, path string, f url.Values) scenario {
	return scenario{Name: name, Method: method, Path: path, Form: f, Want: "ok", WantHeader: map[string]string{"Content-Type": plainText}}
}

func refusedNaming(name, method, path string, f url.Values, status int, want string) scenario {
	return scenario{Name: name, Method: method, Path: path, Form: f, Status: status, Want: want}
}

func read(name, path string, has ...string) scenario {
	return scenario{Name: name, Method: "GET", Path: path, Has: has}
}

func TestRegisterInstance(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	list := v1InstancePath + "/list?serviceName=s"
	wrong := func(name string, f url.Values, want string) scenario {
		return refusedNaming(name, "POST", v1InstancePath, f, 400, want)
	}
	run(t, s, []scenario{
		wrong("without a service", form("ip", "10.0.0.1", "port", "80"), "Param 'serviceName' is required."),
		wrong("with a blank service", form("serviceName", " ", "ip", "10.0.0.1", "port", "80"), "Param 'serviceName' is required."),
		wrong("without an address", form("serviceName", "s", "port", "80"), "Param 'ip' is required."),
		wrong("without a port", form("serviceName", "s", "ip", "10.0.0.1"), "Param 'port' is required."),
		wrong("a port that is no number ends the line as on Windows", atPort("x"), portLine),
		wrong("a port beyond the last", atPort("65536"), portLine),
		wrong("a negative weight", instance("weight", "-0.1"), "instance format invalid: The weights range from 0.0 to 10000.0"),
		wrong("a weight of 10⁹", instance("weight", "1e9"), "instance format invalid: The weights range from 0.0 to 10000.0"),
		wrong("a weight that is NaN", instance("weight", "NaN"), "instance format invalid: The weights range from 0.0 to 10000.0"),
		wrong("a weight beyond any", instance("weight", "1e999"), "instance format invalid: The weights range from 0.0 to 10000.0"),
		wrong("a weight that is a word", instance("weight", "heavy"), `For input string: "heavy"`),
		wrong("metadata that are neither JSON nor pairs", instance("metadata", "a=b=c"), "metadata format incorrect:a=b=c"),
		wrong("metadata that end at an ampersand", instance("metadata", `{"a":"b=1`), `metadata format incorrect:{"a":"b=1 (cut off at an '&'? URL-encode it, for example with curl --data-urlencode)`),
		wrong("metadata of JSON with an object in it", instance("metadata", `{"a":{}}`), `metadata format incorrect:{"a":{}}`),
		wrong("metadata that are too long", instance("metadata", `{"k":"`+strings.Repeat("v", 65_536)+`"}`), "Param 'Metadata' is illegal, the param length should not exceed 65536.\r\n"),
		wrong("a cluster with an underscore", instance("clusterName", "a_b"), "Instance 'clusterName' should be characters with only 0-9a-zA-Z-. (current: a_b)"),
		wrong("a cluster with a dot", instance("cluster", "a.b"), illegalParam("cluster")),
		wrong("a namespace with a dot", instance("namespaceId", "a.b"), illegalParam("namespaceId/tenant")),
		wrong("a group with a slash", instance("groupName", "a/b"), illegalParam("group")),
		wrong("a name in Chinese", form("serviceName", "服务", "ip", "10.0.0.1", "port", "80"), illegalParam("serviceName")),
		wrong("a name in three parts", form("serviceName", "a@@b@@c", "ip", "10.0.0.1", "port", "80"), illegalParam("serviceName")),
		{Name: "a name with an empty group", Method: "POST", Path: v1InstancePath, Form: form("serviceName", "@@b", "ip", "10.0.0.1", "port", "80"), Status: 400, Has: []string{"Service name filter error,caused: Param 'serviceName' is illegal, groupName can't be empty;"}},
		{Name: "a group with an empty name", Method: "POST", Path: v1InstancePath, Form: form("serviceName", "g@@", "ip", "10.0.0.1", "port", "80"), Status: 400, Has: []string{"it should be format as 'groupName@@serviceName'"}},
		wrong("heartbeats less often than the timeout", instance("metadata", "preserved.heart.beat.interval=9000,preserved.heart.beat.timeout=3000"), "Instance 'heart beat interval' must less than 'heart beat timeout' and 'ip delete timeout'."),
		{Name: "a refused instance registers nothing", Method: "GET", Path: v1ServicePath + "/list?pageNo=1&pageSize=10", Want: `{"count":0,"doms":[]}`},

		done("with what it needs alone", "POST", v1InstancePath, instance()),
		{Name: "it is seen at once", Method: "GET", Path: list, Want: `{"name":"DEFAULT_GROUP@@s","groupName":"DEFAULT_GROUP","clusters":"","cacheMillis":10000,"hosts":[{"instanceId":"10.0.0.1#80#DEFAULT#DEFAULT_GROUP@@s","ip":"10.0.0.1","port":80,"weight":1.0,"healthy":true,"enabled":true,"ephemeral":true,"clusterName":"DEFAULT","serviceName":"DEFAULT_GROUP@@s","metadata":{},"instanceHeartBeatInterval":5000,"instanceHeartBeatTimeOut":15000,"ipDeleteTimeout":30000,"instanceIdGenerator":"simple"}],"lastRefTime":<*>,"checksum":"","allIPs":false,"allIps":false,"reachProtectionThreshold":false,"valid":true}`, WantHeader: map[string]string{"Content-Type": "application/json"}},
		done("again with everything, in the words of Python", "POST", v1InstancePath, instance("weight", "2.5", "enable", "True", "healthy", "true", "ephemeral", "True", "groupName", "DEFAULT_GROUP", "namespaceId", "", "metadata", `{"b": 1, "a": "é\"", "c": null, "d": true}`)),
		read("its attributes took the place of the ones before", list, `"weight":2.5,`, `"metadata":{"a":"é\"","b":"1","d":"true"}`, `"ipDeleteTimeout":30000}]`),
		done("all in the query, with the grouped name and nothing in the body", "POST", v1InstancePath+"?serviceName=DEFAULT_GROUP%40%40s&groupName=DEFAULT_GROUP&ip=10.0.0.2&port=80&metadata=x%3D1%2Cy%3D2", nil),
		read("pairs are metadata, too", list, `"metadata":{"x":"1","y":"2"}`),
		done("the first of a name counts, the query's before the body's", "POST", v1InstancePath+"?ip=10.0.0.3", form("serviceName", "s", "ip", "10.0.0.4", "port", "80")),
		read("and so it was", list, `"ip":"10.0.0.3"`),
		done("an unknown word means that it is disabled", "POST", v1InstancePath, form("serviceName", "s", "ip", "10.0.0.5", "port", "80", "enabled", "maybe")),
		{Name: "disabled ones are left out", Method: "GET", Path: list, HasNot: []string{"10.0.0.5"}},
		done("a snowflake for an id", "POST", v1InstancePath, form("serviceName", "s", "ip", "10.0.0.6", "port", "80", "metadata", "preserved.instance.id.generator=snowflake")),
		{Name: "it is there", Method: "GET", Path: v1InstancePath + "?serviceName=s&ip=10.0.0.6&port=80", Has: []string{`#DEFAULT#DEFAULT_GROUP@@s"`}, HasNot: []string{`"instanceId":"10.0.0.6`}},
		{Name: "Java 1.x asks for a page", Method: "POST", Path: v1InstancePath, Form: instance(), Header: map[string]string{"Accept": "text/html, image/gif, image/jpeg, */*; q=0.2"}, Want: "ok", WantHeader: map[string]string{"Content-Type": "text/html;charset=UTF-8"}},
		{Name: "but not of what it sent", Method: "POST", Path: v1InstancePath, Form: instance("weight", "<script>"), Header: map[string]string{"Accept": "text/html"}, Status: 400, WantHeader: map[string]string{"Content-Type": plainText}},

		done("a persistent one", "POST", v1InstancePath, form("serviceName", "p", "ip", "10.0.1.1", "port", "80", "ephemeral", "false")),
		wrong("an ephemeral one beside it", form("serviceName", "p", "ip", "10.0.1.2", "port", "80"), "errCode: 400, errMsg: Current service DEFAULT_GROUP@@p is persistent service, can't register ephemeral instance. "),
		wrong("a persistent one beside ephemeral ones", instance("ephemeral", "false"), "errCode: 400, errMsg: Current service DEFAULT_GROUP@@s is ephemeral service, can't register persistent instance. "),
		read("persistent ones are told apart", v1InstancePath+"/list?serviceName=p", `"ephemeral":false`),
		done("a namespace and a group of its own", "POST", v1InstancePath, instance("namespaceId", "dev", "groupName", "g")),
		read("which the grouped name finds, too", v1InstancePath+"/list?serviceName=g%40%40s&namespaceId=dev", `"instanceId":"10.0.0.1#80#DEFAULT#g@@s"`),
	})
}

func TestDeregisterInstance(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	list := v1InstancePath + "/list?serviceName=s"
	connected := s.Naming().Open(naming.Client{ID: "c1"}, nil)
	if err := connected.Register(naming.Key{Namespace: "public", Group: "DEFAULT_GROUP", Name: "g"}, naming.Instance{IP: "10.0.0.1", Port: 80}); err != nil {
		t.Fatal(err)
	}
	run(t, s, []scenario{
		done("an unknown one of an unknown service", "DELETE", v1InstancePath+"?serviceName=s&ip=10.0.0.1&port=80", nil),
		done("one is registered", "POST", v1InstancePath, instance()),
		done("and another", "POST", v1InstancePath, atPort("81")),
		done("an unknown one", "DELETE", v1InstancePath+"?serviceName=s&ip=10.0.0.9&port=80", nil),
		{Name: "one of the wrong kind", Method: "DELETE", Path: v1InstancePath + "?serviceName=s&ip=10.0.0.1&port=80&ephemeral=false", Status: 400, Has: []string{"registered with ephemeral=true"}},
		{Name: "one of a connection", Method: "DELETE", Path: v1InstancePath + "?serviceName=g&ip=10.0.0.1&port=80", Status: 400, Has: []string{"gRPC connection c1"}},
		{Name: "SDKs get the answer of Nacos", Method: "DELETE", Path: v1InstancePath + "?serviceName=g&ip=10.0.0.1&port=80", Header: map[string]string{"User-Agent": "Nacos-Java-Client:v1.4.8"}, Want: "ok"},
		read("both are there", list, `"port":80,`, `"port":81,`),
		done("one in the body", "DELETE", v1InstancePath, instance()),
		{Name: "the other is there", Method: "GET", Path: list, Has: []string{`"port":81,`}, HasNot: []string{`"port":80,`}},
		done("a persistent one", "POST", v1InstancePath, form("serviceName", "p", "ip", "10.0.1.1", "port", "80", "ephemeral", "false")),
		{Name: "not deregistered as an ephemeral one", Method: "DELETE", Path: v1InstancePath + "?serviceName=p&ip=10.0.1.1&port=80&ephemeral=true", Status: 400, Has: []string{"registered with ephemeral=false"}},
		read("and is there", v1InstancePath+"/list?serviceName=p", `"port":80,`),
		done("deregistered without saying which kind it is", "DELETE", v1InstancePath+"?serviceName=p&ip=10.0.1.1&port=80", nil),
		read("it is gone", v1InstancePath+"/list?serviceName=p", `"hosts":[]`),
	})
}

func TestHeartbeats(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	beat := func(name string, query url.Values, want string) scenario {
		return scenario{Name: name, Method: "PUT", Path: v1InstancePath + "/beat?" + query.Encode(), Want: want, WantHeader: map[string]string{"Content-Type": "application/json"}}
	}
	const (
		known   = `{"clientBeatInterval":5000,"code":10200,"lightBeatEnabled":true}`
		unknown = `{"clientBeatInterval":5000,"code":20404,"lightBeatEnabled":true}`
	)
	run(t, s, []scenario{
		beat("nothing but the service", form("serviceName", "s"), unknown),
		beat("a light one of what nobody knows", instance(), unknown),
		{Name: "and nobody knows it after it", Method: "GET", Path: v1ServicePath + "/list?pageNo=1&pageSize=10", Want: `{"count":0,"doms":[]}`},
		beat("a full one registers, whatever else is in it", form("serviceName", "DEFAULT_GROUP@@s", "beat", `{"ip":"10.0.0.1","port":80,"weight":2.0,"serviceName":"DEFAULT_GROUP@@s","cluster":"c1","metadata":{"k":"v"},"scheduled":true,"period":5000,"stopped":false,"ephemeral":true,"ak":null,"load":0.1,"x":[1]}`), known),
		read("it is there", v1InstancePath+"/list?serviceName=s", `"instanceId":"10.0.0.1#80#c1#DEFAULT_GROUP@@s"`, `"weight":2.0`, `"metadata":{"k":"v"}`),
		beat("then a light one is enough", instance("clusterName", "c1"), known),
		beat("numbers as texts", form("serviceName", "s", "beat", `{"ip":"10.0.0.1","port":"80"}`), known),
		beat("without a weight", form("serviceName", "s", "beat", `{"ip":"10.0.0.2","port":80}`), known),
		read("it has the weight 1", v1InstancePath+"/list?serviceName=s&clusters=DEFAULT", `"weight":1.0`),
		beat("the cluster of the request, where the heartbeat has none", form("serviceName", "s", "clusterName", "c2", "beat", `{"ip":"10.0.0.3","port":80,"cluster":""}`), known),
		read("and there it is", v1InstancePath+"/list?serviceName=s&clusters=c2", `"10.0.0.3"`),
		{Name: "in the body", Method: "PUT", Path: v1InstancePath + "/beat", Form: form("serviceName", "s", "beat", `{"ip":"10.0.0.1","port":80}`), Want: known},
		{Name: "no JSON", Method: "PUT", Path: v1InstancePath + "/beat", Form: form("serviceName", "s", "beat", "{nope"), Status: 400, Has: []string{"Param 'beat' is illegal"}},
		{Name: "JSON of something else", Method: "PUT", Path: v1InstancePath + "/beat", Form: form("serviceName", "s", "beat", "[]"), Status: 400, Has: []string{"Param 'beat' is illegal"}},
		{Name: "of an illegal instance", Method: "PUT", Path: v1InstancePath + "/beat", Form: form("serviceName", "s", "beat", `{"ip":"10.0.0.9","port":99999}`), Status: 400, Want: portLine},
		{Name: "of an instance without an address", Method: "PUT", Path: v1InstancePath + "/beat", Form: form("serviceName", "s", "beat", `{"port":80}`), Status: 400, Want: "Required parameter 'ip' type String is not present"},
		done("an instance with an interval of its own", "POST", v1InstancePath, form("serviceName", "s", "ip", "10.0.0.8", "port", "80", "metadata", "preserved.heart.beat.interval=1000")),
		beat("hears it", form("serviceName", "s", "ip", "10.0.0.8", "port", "80"), `{"clientBeatInterval":1000,"code":10200,"lightBeatEnabled":true}`),
		done("light heartbeats are switched off", "PUT", "/nacos/v1/ns/operator/switches", form("entry", "lightBeatEnabled", "value", "false")),
		beat("and every answer says so", instance(), `{"clientBeatInterval":5000,"code":10200,"lightBeatEnabled":false}`),
		done("the interval is another", "PUT", "/nacos/v1/ns/ops/switches", form("entry", "clientBeatInterval", "value", "7000")),
		beat("for whoever has none", form("serviceName", "none", "ip", "1.1.1.1", "port", "1"), `{"clientBeatInterval":7000,"code":20404,"lightBeatEnabled":false}`),
		done("a persistent service", "POST", v1InstancePath, form("serviceName", "p", "ip", "10.0.1.1", "port", "80", "ephemeral", "false")),
		{Name: "takes no heartbeats", Method: "PUT", Path: v1InstancePath + "/beat", Form: form("serviceName", "p", "beat", `{"ip":"10.0.1.2","port":80}`), Status: 400, Has: []string{"is persistent service"}},
	})
}

func TestInstanceOverrides(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	at := v1InstancePath + "?serviceName=s&ip=10.0.0.1&port=80"
	detail := func(name, weight, metadata string) scenario {
		return scenario{Name: name, Method: "GET", Path: at, Want: `{"service":"DEFAULT_GROUP@@s","ip":"10.0.0.1","port":80,"clusterName":"DEFAULT","weight":` + weight + `,"healthy":true,"instanceId":"10.0.0.1#80#DEFAULT#DEFAULT_GROUP@@s","metadata":` + metadata + `}`}
	}
	batch := func(name, method, metadata, instances, want string) scenario {
		return scenario{Name: name, Method: method, Path: v1InstancePath + "/metadata/batch?" + form("serviceName", "s", "metadata", metadata, "instances", instances).Encode(), Want: want}
	}
	run(t, s, []scenario{
		refusedNaming("an unknown service can't be changed", "PUT", v1InstancePath, instance(), 400, "service not found, namespace: public, service: Service{namespace='public', group='DEFAULT_GROUP', name='s', ephemeral=true, revision=0}"),
		refusedNaming("nor patched", "PATCH", v1InstancePath, instance(), 404, "no ips found for cluster DEFAULT in service DEFAULT_GROUP@@s"),
		refusedNaming("nor shown", "GET", at, nil, 404, "no ips found for cluster DEFAULT in service DEFAULT_GROUP@@s"),
		done("an instance", "POST", v1InstancePath, instance("metadata", "a=1")),
		refusedNaming("another is not there", "GET", v1InstancePath+"?serviceName=s&ip=10.0.0.1&port=81", nil, 404, "no matched ip found!"),
		refusedNaming("nor in another cluster", "GET", at+"&clusterName=c", nil, 404, "no matched ip found!"),
		done("weight and metadata are changed", "PUT", v1InstancePath, instance("weight", "5", "metadata", `{"b":"2"}`)),
		detail("metadata are laid over", "5.0", `{"a":"1","b":"2"}`),
		done("it registers again", "POST", v1InstancePath, instance("metadata", "a=3", "weight", "1")),
		detail("what was changed stays", "5.0", `{"a":"3","b":"2"}`),
		done("a change takes the place of the one before", "PUT", v1InstancePath, instance("metadata", `{"c":"4"}`)),
		detail("and keeps the weight that it leaves out", "5.0", `{"a":"3","c":"4"}`),
		done("a change of the weight", "PUT", v1InstancePath, instance("weight", "6")),
		detail("keeps the metadata", "6.0", `{"a":"3","c":"4"}`),
		done("a patch changes what it says alone", "PATCH", v1InstancePath, instance("weight", "7")),
		detail("the rest stays", "7.0", `{"a":"3","c":"4"}`),
		done("its metadata take the place of those before", "PATCH", v1InstancePath+"?serviceName=s&ip=10.0.0.1&port=80&metadata=d%3D5", nil),
		detail("and the weight stays", "7.0", `{"a":"3","d":"5"}`),
		batch("metadata of some", "PUT", `{"e":"6"}`, `[{"ip":"10.0.0.1","port":80},{"ip":"10.0.0.9","port":80}]`, `{"updated":["10.0.0.1:80:unknown:DEFAULT:ephemeral"]}`),
		detail("are laid over those before", "7.0", `{"a":"3","d":"5","e":"6"}`),
		{Name: "a malformed list doesn't mean all", Method: "DELETE", Path: v1InstancePath + "/metadata/batch?serviceName=s&metadata=e%3Dx&instances=nope", Status: 400, Has: []string{"Param 'instances' is illegal"}},
		batch("an instance that keeps a key is not reported as updated", "DELETE", `{"d":"x","a":"x"}`, ``, `{"updated":[]}`),
		detail("what is registered can't be taken away", "7.0", `{"a":"3","e":"6"}`),
		done("it is disabled", "PUT", v1InstancePath, instance("enabled", "false")),
		done("a change of the metadata doesn't enable it", "PUT", v1InstancePath, instance("metadata", "z=1")),
		{Name: "lists leave it out", Method: "GET", Path: v1InstancePath + "/list?serviceName=s", Has: []string{`"hosts":[]`}},
		{Name: "the catalog has it", Method: "GET", Path: "/nacos/v1/ns/catalog/instances?serviceName=s&clusterName=DEFAULT&pageNo=1&pageSize=10", Has: []string{`"enabled":false`, `"count":1`}},
		detail("and so has its own page", "7.0", `{"a":"3","z":"1"}`),
		done("what nobody registered yet can be disabled", "PUT", v1InstancePath, atPort("81", "enabled", "false")),
		done("and is when it comes", "POST", v1InstancePath, atPort("81")),
		{Name: "as if nobody had come", Method: "GET", Path: v1InstancePath + "/list?serviceName=s", Has: []string{`"hosts":[]`}},
		refusedNaming("a weight out of range", "PATCH", v1InstancePath, instance("weight", "10001"), 400, "instance format invalid: The weights range from 0.0 to 10000.0"),
		refusedNaming("without metadata", "PUT", v1InstancePath+"/metadata/batch", form("serviceName", "s"), 400, "Param 'metadata' is required."),
	})
}

func TestV1Services(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	get := func(name, service, want string) scenario {
		return scenario{Name: name, Method: "GET", Path: v1ServicePath + "?serviceName=" + service, Want: want}
	}
	run(t, s, []scenario{
		refusedNaming("without a name", "POST", v1ServicePath, form("x", "y"), 400, "Parameter 'serviceName' is missing"),
		refusedNaming("an unknown selector", "POST", v1ServicePath, form("serviceName", "a", "selector", `{"type":"nope"}`), 400, "not match any type of selector!"),
		refusedNaming("a selector that is no JSON", "POST", v1ServicePath, form("serviceName", "a", "selector", "x"), 400, "not match any type of selector!"),
		refusedNaming("an expression that is none", "POST", v1ServicePath, form("serviceName", "a", "selector", `{"type":"label","expression":"x"}`), 400, "not match any type of selector!"),
		refusedNaming("an unknown one is not shown", "GET", v1ServicePath+"?serviceName=a", nil, 400, "service not found, namespace: public, serviceName: DEFAULT_GROUP@@a"),
		refusedNaming("nor changed", "PUT", v1ServicePath, form("serviceName", "a", "protectThreshold", "0"), 400, "service DEFAULT_GROUP@@a not found!"),
		refusedNaming("nor taken away", "DELETE", v1ServicePath+"?serviceName=a", nil, 400, "service DEFAULT_GROUP@@a not found!"),
		done("it is created", "POST", v1ServicePath, form("serviceName", "a", "protectThreshold", "0.7", "metadata", "m=1")),
		refusedNaming("once", "POST", v1ServicePath, form("serviceName", "a"), 400, "specified service DEFAULT_GROUP@@a already exists!"),
		get("it is shown", "a", `{"namespaceId":"public","groupName":"DEFAULT_GROUP","name":"a","protectThreshold":0.7,"metadata":{"m":"1"},"selector":{"type":"none","contextType":"NONE"},"clusters":[]}`),
		refusedNaming("a change needs a threshold", "PUT", v1ServicePath, form("serviceName", "a"), 400, "Param 'protectThreshold' is required."),
		done("a change without metadata", "PUT", v1ServicePath, form("serviceName", "a", "protectThreshold", "0.5")),
		read("keeps it", v1ServicePath+"?serviceName=a", `"metadata":{"m":"1"}`),
		done("a change replaces what it contains", "PUT", v1ServicePath, form("serviceName", "a", "protectThreshold", "0", "metadata", "", "selector", url.QueryEscape(`{"type":"label","expression":"CONSUMER.label.B = PROVIDER.label.B & CONSUMER.label.A = PROVIDER.label.A"}`))),
		get("it did", "a", `{"namespaceId":"public","groupName":"DEFAULT_GROUP","name":"a","protectThreshold":0.0,"metadata":{},"selector":{"type":"label","expression":"CONSUMER.label.B = PROVIDER.label.B & CONSUMER.label.A = PROVIDER.label.A","labels":["A","B"],"contextType":"CMDB"},"clusters":[]}`),
		done("it holds persistent instances", "POST", v1InstancePath, form("serviceName", "a", "ip", "10.0.0.1", "port", "80", "ephemeral", "false", "clusterName", "c1")),
		refusedNaming("no others", "POST", v1InstancePath, form("serviceName", "a", "ip", "10.0.0.2", "port", "80"), 400, "errCode: 400, errMsg: Current service DEFAULT_GROUP@@a is persistent service, can't register ephemeral instance. "),
		refusedNaming("so it can't be taken away", "DELETE", v1ServicePath+"?serviceName=a", nil, 400, "Service DEFAULT_GROUP@@a is not empty, can't be delete. Please unregister instance first"),
		read("its cluster has the usual checker", v1ServicePath+"?serviceName=a", `"clusters":[{"name":"c1","healthChecker":{"type":"TCP"},"metadata":{}}]`),
		{Name: "a probed instance has the health that probes find", Method: "PUT", Path: "/nacos/v1/ns/health", Form: form("serviceName", "a", "ip", "10.0.0.1", "port", "80", "clusterName", "c1", "healthy", "false"), Status: 400, Want: "health check is still working, service: DEFAULT_GROUP@@a, cluster: c1"},
		refusedNaming("a cluster of an unknown service", "PUT", "/nacos/v1/ns/cluster", form("serviceName", "none", "clusterName", "c", "checkPort", "1", "useInstancePort4Check", "true", "healthChecker", "{}"), 400, "service not found groupName: DEFAULT_GROUP,serviceName: none"),
		refusedNaming("a checker that is no JSON", "PUT", "/nacos/v1/ns/cluster", form("serviceName", "a", "clusterName", "c1", "checkPort", "1", "useInstancePort4Check", "true", "healthChecker", "x"), 400, "Param 'healthChecker' is illegal, it should be JSON with a type"),
		done("a checker with a password", "PUT", "/nacos/v1/ns/cluster", form("serviceName", "a", "clusterName", "c1", "checkPort", "3306", "useInstancePort4Check", "false", "healthChecker", `{"type":"MYSQL","user":"u","pwd":"secret","cmd":"select 1"}`, "metadata", "x=y")),
		{Name: "which is not shown", Method: "GET", Path: "/nacos/v1/ns/catalog/service?serviceName=a", Has: []string{`"healthChecker":{"cmd":"select 1","pwd":"******","type":"MYSQL","user":"u"}`, `"defaultCheckPort":3306`, `"useIpPort4Check":false`}, HasNot: []string{"secret"}},
		done("nobody is to probe", "PUT", "/nacos/v1/ns/cluster", form("serviceName", "a", "clusterName", "c1", "checkPort", "80", "useInstancePort4Check", "true", "healthChecker", `{"type":"UNKNOWN"}`)),
		done("people say how it is", "PUT", "/nacos/v1/ns/health", form("serviceName", "a", "ip", "10.0.0.1", "port", "80", "clusterName", "c1", "valid", "off")),
		{Name: "with nothing healthy all are shown so", Method: "GET", Path: v1InstancePath + "/list?serviceName=a", Has: []string{`"healthy":true`, `"reachProtectionThreshold":true`}},
		{Name: "the catalog says how it is", Method: "GET", Path: "/nacos/v1/ns/catalog/services?pageNo=1&pageSize=10", Want: `{"count":1,"serviceList":[{"name":"a","groupName":"DEFAULT_GROUP","clusterCount":1,"ipCount":1,"healthyInstanceCount":0,"triggerFlag":"true"}]}`},
		done("an unknown instance has no health", "PUT", "/nacos/v1/ns/health/instance", form("serviceName", "a", "ip", "10.0.0.9", "port", "80", "clusterName", "c1", "healthy", "true")),
		refusedNaming("a health must be said", "PUT", "/nacos/v1/ns/health", form("serviceName", "a", "ip", "10.0.0.9", "port", "80"), 400, "Param 'healthy' is required."),
		done("the instance goes", "DELETE", v1InstancePath+"?serviceName=a&ip=10.0.0.1&port=80&ephemeral=false", nil),
		done("and the service", "DELETE", v1ServicePath+"?serviceName=a", nil),
		refusedNaming("it is gone", "GET", v1ServicePath+"?serviceName=a", nil, 400, "service not found, namespace: public, serviceName: DEFAULT_GROUP@@a"),
	})
}

func TestServiceLists(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	var list []scenario
	for _, name := range []string{"b", "a", "c"} {
		list = append(list, done("register "+name, "POST", v1InstancePath, form("serviceName", name, "ip", "10.0.0.1", "port", "80")))
	}
	catalog := func(name, query string, names ...string) scenario {
		return scenario{Name: name, Method: "GET", Path: "/nacos/v1/ns/catalog/services?pageNo=1&pageSize=10&" + query, Check: func(t *testing.T, body []byte) {
			var found struct {
				Count       int
				ServiceList []struct{ Name string }
			}
			if err := json.Unmarshal(body, &found); err != nil {
				t.Fatal(err)
			}
			got := make([]string, 0, 3)
			for _, one := range found.ServiceList {
				got = append(got, one.Name)
			}
			if strings.Join(got, " ") != strings.Join(names, " ") || found.Count != len(names) {
				t.Errorf("got %v, want %v", got, names)
			}
		}}
	}
	run(t, s, append(list, []scenario{
		done("an empty one", "POST", v1ServicePath, form("serviceName", "empty.one")),
		{Name: "a page", Method: "GET", Path: v1ServicePath + "/list?pageNo=1&pageSize=2", Want: `{"count":4,"doms":["a","b"]}`},
		{Name: "the next", Method: "GET", Path: v1ServicePath + "/list?pageNo=2&pageSize=2", Want: `{"count":4,"doms":["c","empty.one"]}`},
		{Name: "beyond the last", Method: "GET", Path: v1ServicePath + "/list?pageNo=3&pageSize=2", Want: `{"count":4,"doms":[]}`},
		{Name: "what is no number is the first", Method: "GET", Path: v1ServicePath + "/list?pageNo=x&pageSize=2", Want: `{"count":4,"doms":["a","b"]}`},
		{Name: "a page of nothing", Method: "GET", Path: v1ServicePath + "/list?pageNo=1&pageSize=-1", Want: `{"count":4,"doms":[]}`},
		{Name: "a page of all that there can be", Method: "GET", Path: v1ServicePath + "/list?pageNo=2147483647&pageSize=2147483647", Want: `{"count":4,"doms":[]}`},
		{Name: "another group", Method: "GET", Path: v1ServicePath + "/list?pageNo=1&pageSize=2&groupName=g", Want: `{"count":0,"doms":[]}`},
		refusedNaming("without a page", "GET", v1ServicePath+"/list?pageSize=2", nil, 400, "Param 'pageNo' is required."),
		refusedNaming("without a size", "GET", v1ServicePath+"/list?pageNo=2", nil, 400, "Param 'pageSize' is required."),
		catalog("all", "", "a", "b", "c", "empty.one"),
		catalog("those with instances", "hasIpCount=true", "a", "b", "c"),
		catalog("a part of the name", "serviceNameParam=ty.o", "empty.one"),
		catalog("an expression", "serviceNameParam="+url.QueryEscape("^$|[ab]$"), "a", "b"),
		catalog("a part of the group", "groupNameParam=FAULT&serviceNameParam=b", "b"),
		refusedNaming("an expression that is none", "GET", "/nacos/v1/ns/catalog/services?pageNo=1&pageSize=10&serviceNameParam=%5B", nil, 400, "error parsing regexp: missing closing ]: `[`"),
		refusedNaming("a catalog without a page", "GET", "/nacos/v1/ns/catalog/services", nil, 400, "Parameter 'pageNo' is missing"),
		read("names that match", v1ServicePath+"/names?expr=%5Eempty", `"services":{"public":[]}`),
		read("anywhere", v1ServicePath+"/names?expr=empty", `"services":{"public":["DEFAULT_GROUP@@empty.one"]}`, `"META-INF/services":`, `"count":1`),
		{Name: "nobody subscribes", Method: "GET", Path: v1ServicePath + "/subscribers?serviceName=a", Want: `{"subscribers":[],"count":0}`},
		{Name: "kinds of selectors", Method: "GET", Path: v1ServicePath + "/selector/types", Want: `{"code":200,"message":null,"data":["label","none"],"noRight":false}`},
		refusedNaming("the catalog of an unknown service", "GET", "/nacos/v1/ns/catalog/service?serviceName=none", nil, 404, "service DEFAULT_GROUP@@none is not found!"),
		refusedNaming("instances of an unknown service", "GET", "/nacos/v1/ns/catalog/instances?serviceName=none&clusterName=DEFAULT&pageNo=1&pageSize=1", nil, 404, "service DEFAULT_GROUP@@none is not found!"),
		refusedNaming("instances of an unknown cluster", "GET", "/nacos/v1/ns/catalog/instances?serviceName=a&clusterName=x&pageNo=1&pageSize=1", nil, 404, "cluster x is not found!"),
		{Name: "addresses with their health", Method: "POST", Path: v1InstancePath + "/statuses?key=public%23%23DEFAULT_GROUP@@a", Want: `{"ips":["10.0.0.1:80_true"]}`},
		refusedNaming("a key without a group", "GET", v1InstancePath+"/statuses?key=a", nil, 400, "Param 'serviceName' is illegal, it should be format as 'groupName@@serviceName'"),
	}...))
}

func isEmpty(t *testing.T, body []byte) {
	if len(body) > 0 {
		t.Errorf("the body is %q", body)
	}
}

func TestOperatorSwitchesAndMetrics(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	switches := func(name string, has ...string) scenario {
		return read(name, "/nacos/v1/ns/operator/switches", has...)
	}
	set := func(name, entry, value string) scenario {
		return done(name, "PUT", "/nacos/v1/ns/operator/switches", form("entry", entry, "value", value))
	}
	run(t, s, []scenario{
		{Name: "the state alone", Method: "GET", Path: "/nacos/v1/ns/operator/metrics", Want: `{"status":"UP"}`},
		{Name: "as other paths have it", Method: "GET", Path: "/nacos/v1/ns/ops/metrics?onlyStatus=true", Want: `{"status":"UP"}`},
		read("all figures", "/nacos/v1/ns/operator/metrics?onlyStatus=false", `"serviceCount":0,"instanceCount":0,"subscribeCount":0,"responsibleInstanceCount":0,"clientCount":0,"connectionBasedClientCount":0,"ephemeralIpPortClientCount":0,"persistentIpPortClientCount":0,"responsibleClientCount":0,"cpu":`, `"load":`, `"mem":`),
		switches("the default of switches", `"clientBeatInterval":5000`, `"distroThreshold":0.7`, `"httpHealthParams":{"max":5000,"min":500,"factor":0.85}`, `"overriddenServerStatus":null`, `"masters":null`, `"limitedUrlMap":{}`),
		set("an unknown switch", "nope", "1"),
		set("a number as Go reads it, too", "healthCheckTimes", "+4"),
		set("a version", "pushVersion", "java:9.9.9"),
		set("a list", "masters", "a,b"),
		set("a map", "limitedUrlMap", "/nacos/v1/x:503"),
		switches("they are set", `"checkTimes":4`, `"pushVersionOfJava":"9.9.9"`, `"masters":["a","b"]`, `"limitedUrlMap":{"/nacos/v1/x":503}`),
		set("a path is closed", "limitedUrlMap", "/nacos/v1/ns/instance/list:503,/nacos/v1/ns/instance/list?serviceName=open:404,/nacos/v1/ns/operator:500"),
		{Name: "it answers the status and nothing else", Method: "GET", Path: v1InstancePath + "/list?serviceName=none", Status: 503, Check: isEmpty},
		{Name: "the longest beginning counts", Method: "GET", Path: v1InstancePath + "/list?serviceName=open", Status: 404, Check: isEmpty},
		read("other paths are open", v1ServicePath+"/list?pageNo=1&pageSize=1", `"count":0`),
		switches("operators are not locked out", `"/nacos/v1/ns/instance/list":503`),
		refusedNaming("a URL without a status", "PUT", "/nacos/v1/ns/operator/switches", form("entry", "limitedUrlMap", "value", "/nacos"), 400, "invalid input for limited urls: /nacos"),
		refusedNaming("a status without a URL", "PUT", "/nacos/v1/ns/operator/switches", form("entry", "limitedUrlMap", "value", ":503"), 400, "url can not be empty, url: :503"),
		refusedNaming("a status that is none", "PUT", "/nacos/v1/ns/operator/switches", form("entry", "limitedUrlMap", "value", "/nacos:x"), 400, `For input string: "x"`),
		refusedNaming("a status that answers nothing", "PUT", "/nacos/v1/ns/operator/switches", form("entry", "limitedUrlMap", "value", "/nacos:100"), 400, "illegal normal status code: 100"),
		set("it is opened", "limitedUrlMap", ""),
		read("as it was", v1InstancePath+"/list?serviceName=none", `"hosts":[]`),
		done("the log says more", "PUT", "/nacos/v1/ns/operator/log", form("logName", "naming-main", "logLevel", "debug")),
		done("and less", "PUT", "/nacos/v1/ns/ops/log", form("logName", "naming-main", "logLevel", "INFO")),
		refusedNaming("a level that is none", "PUT", "/nacos/v1/ns/operator/log", form("logName", "naming-main", "logLevel", "loud"), 400, `unknown log level "loud", must be debug, info, warn or error`),
		refusedNaming("no level", "PUT", "/nacos/v1/ns/operator/log", form("logName", "naming-main"), 400, "Parameter 'logLevel' is missing"),
		refusedNaming("no number", "PUT", "/nacos/v1/ns/operator/switches", form("entry", "clientBeatInterval", "value", "abc"), 400, `For input string: "abc"`),
		refusedNaming("too little", "PUT", "/nacos/v1/ns/operator/switches", form("entry", "pushCacheMillis", "value", "5"), 400, "min cache time for http or tcp is too small(<10000)"),
		refusedNaming("no entry", "PUT", "/nacos/v1/ns/operator/switches", form("value", "5"), 400, "Parameter 'entry' is missing"),
		refusedNaming("no value", "PUT", "/nacos/v1/ns/operator/switches", form("entry", "check"), 400, "Parameter 'value' is missing"),
		set("clients are to ask less often", "pushCacheMillis", "20000"),
		read("they are told so", v1InstancePath+"/list?serviceName=none", `"cacheMillis":20000`),
		set("the server is to look as if it only read", "overriddenServerStatus", "READ_ONLY"),
		{Name: "so it says", Method: "GET", Path: "/nacos/v1/ns/operator/metrics", Want: `{"status":"READ_ONLY"}`},
		read("it reads", v1InstancePath+"/list?serviceName=none", `"hosts":[]`),
		refusedNaming("and does not write", "POST", v1InstancePath, instance(), 503, "server is READ_ONLYnow, please try again later!"),
		set("the way back", "overriddenServerStatus", "null"),
		done("it writes", "POST", v1InstancePath, instance()),
		read("pushes", "/nacos/v1/ns/operator/push/state?detail=true", `"succeed":0,"total":0,"ratio":0,`, `"detail":{"avgPushCost":-1,"maxPushCost":-1}`, `"reset":false`),
		read("who looks after an instance", "/nacos/v1/ns/operator/distro/client?ip=1.1.1.1&port=1", `{"responsibleServer":"`),
		read("hello", "/nacos/v1/ns/health/server", "total services: 1, local port:"),
		{Name: "kinds of checkers", Method: "GET", Path: "/nacos/v1/ns/health/checkers", Has: []string{`"TCP":{}`, `"NONE":{}`}},
		{Name: "an unknown path", Method: "GET", Path: "/nacos/v1/ns/nope", Status: 501, Has: []string{"no such api:GET:/nacos/v1/ns/nope"}},
		{Name: "an unknown method", Method: "POST", Path: v1InstancePath + "/list", Status: 501, Has: []string{"no such api:POST:/nacos/v1/ns/instance/list"}},
		read("members as the documents of 1.x have them", "/nacos/v1/ns/operator/servers", `{"servers":[{"ip":"127.0.0.1","port":`, `"state":"UP"`, `"servePort":`, `"site":"unknown","weight":1,"adWeight":0,"alive":true,"lastRefTime":`, `"key":"127.0.0.1:`),
		read("those that are up", "/nacos/v1/ns/operator/servers?healthy=true", `"alive":true`),
		read("who leads, JSON in JSON", "/nacos/v1/ns/raft/leader", `{"leader":"{\"heartbeatDueMs\":5000,\"ip\":\"127.0.0.1:`, `\"state\":\"LEADER\"`),
		{Name: "what only servers of 1.x told one another", Method: "GET", Path: "/nacos/v1/ns/raft/state", Status: 501},
		{Name: "HEAD", Method: "HEAD", Path: v1InstancePath + "/list?serviceName=none", WantHeader: map[string]string{"Content-Type": "application/json"}},
		{Name: "OPTIONS", Method: "OPTIONS", Path: v1InstancePath + "/list", WantHeader: map[string]string{"Allow": "GET,HEAD,OPTIONS"}},
	})
}

func TestPrometheusDiscoveryAtNacosPaths(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	one := `{"targets":["10.0.0.1:80"],"labels":{"__meta_clusterName":"c1","a_b_c":"1"}}`
	two := `{"targets":["10.0.0.2:81"],"labels":{"__meta_clusterName":"DEFAULT"}}`
	run(t, s, []scenario{
		{Name: "nothing", Method: "GET", Path: "/nacos/prometheus", Want: "[]"},
		done("an instance", "POST", v1InstancePath, instance("clusterName", "c1", "metadata", `{"a.b-c":"1"}`)),
		done("one of another namespace", "POST", v1InstancePath, form("serviceName", "g@@s", "ip", "10.0.0.2", "port", "81", "namespaceId", "x")),
		{Name: "all", Method: "GET", Path: "/nacos/prometheus", Want: "[" + one + "," + two + "]", WantHeader: map[string]string{"Content-Type": "application/json"}},
		{Name: "those of a namespace", Method: "GET", Path: "/nacos/prometheus/namespaceId/public", Want: "[" + one + "]"},
		{Name: "those of a service", Method: "GET", Path: "/nacos/prometheus/namespaceId/x/service/g%40%40s", Want: "[" + two + "]"},
		{Name: "those of a service of whatever group", Method: "GET", Path: "/nacos/prometheus/namespaceId/x/service/s", Want: "[" + two + "]"},
		{Name: "those of none", Method: "GET", Path: "/nacos/prometheus/namespaceId/x/service/none", Want: "[]"},
	})
}

func TestV1LegacyNamingAPICanBeDisabled(t *testing.T) {
	t.Parallel()
	s := start(t, func(s *settings.Settings) {
		s.APICompatClient, s.APICompatAdmin, s.APICompatConsole = false, false, false
	})
	gone := func(method, path, use string) scenario {
		return scenario{Name: method + " " + path, Method: method, Path: "/nacos/v1/ns" + path, Status: 410, Has: []string{"Current API will be deprecated", use}}
	}
	run(t, s, []scenario{
		gone("POST", "/instance", "POST ${contextPath:nacos}/v3/client/ns/instance"), gone("PUT", "/instance", "PUT ${contextPath:nacos}/v3/admin/ns/instance"),
		gone("PUT", "/instance/beat", "/v3/client/ns/instance"), gone("GET", "/instance/list", "/v3/client/ns/instance/list"), gone("GET", "/service", "/v3/admin/ns/service"),
		gone("GET", "/catalog/services", "/v3/console/ns/service/list"), gone("GET", "/operator/metrics", "/v3/admin/ns/ops/metrics"),
	})
}

func TestOversizedParametersAreRejected(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	long := func(n int) string { return strings.Repeat("x", n) }
	nulls := strings.Repeat(`"a":1,"b":null,`, 50_000)
	run(t, s, []scenario{
		done("a service", "POST", v1InstancePath, instance()),
		refusedNaming("a megabyte of metadata", "POST", v1InstancePath, instance("metadata", `{`+nulls+`"c":1}`), 400, "Param 'Metadata' is illegal, the param length should not exceed 65536.\r\n"),
		refusedNaming("a heartbeat of a cluster that can't be", "PUT", v1InstancePath+"/beat", form("serviceName", "other", "beat", `{"ip":"10.0.0.1","port":80,"weight":1,"cluster":"a_b"}`), 400,
			"Instance 'clusterName' should be characters with only 0-9a-zA-Z-. (current: a_b)"),
		refusedNaming("a megabyte of a heartbeat", "PUT", v1InstancePath+"/beat", form("serviceName", "s", "beat", `{"metadata":{`+nulls+`"c":1}}`), 400, "Param 'beat' is illegal, it has 750020 bytes, at most 524288 are allowed"),
		refusedNaming("a long expression", "GET", "/nacos/v1/ns/catalog/services?pageNo=1&pageSize=1&serviceNameParam=%5E"+long(512), nil, 400, "Param 'serviceName' is illegal, the param length should not exceed 512.\r\n"),
		refusedNaming("a long expression for names", "GET", v1ServicePath+"/names?expr="+long(1025), nil, 400, "the expression has 1025 bytes, at most 1024 are allowed"),
		refusedNaming("a long selector", "POST", v1ServicePath, form("serviceName", "t", "selector", `{"type":"label","expression":"CONSUMER.label.`+long(8192)+` = PROVIDER.label.`+long(8192)+`"}`), 400, "not match any type of selector!"),
		refusedNaming("a long switch", "PUT", "/nacos/v1/ns/operator/switches", form("entry", "pushEnabled", "value", long(8193)), 400, "the value of the switch has 8193 bytes, at most 8192 are allowed"),
		refusedNaming("metadata of 1,001 instances", "PUT", v1InstancePath+"/metadata/batch", form("serviceName", "s", "metadata", "a=b", "instances", "["+strings.Repeat(`{"ip":"10.0.0.1","port":80},`, 1000)+`{"ip":"10.0.0.1","port":80}]`), 400, "the metadata of 1001 instances can't be changed at once, at most 1000 can"),
		refusedNaming("a long name of a service", "POST", v1InstancePath, form("serviceName", long(513), "ip", "10.0.0.1", "port", "80"), 400, "Param 'serviceName' is illegal, the param length should not exceed 512.\r\n"),
		refusedNaming("a long address", "POST", v1InstancePath, form("serviceName", "s", "ip", long(129), "port", "80"), 400, "Param 'ip' is illegal, the param length should not exceed 128.\r\n"),
		done("a long name of a user is cut", "PUT", v1InstancePath, instance("weight", "2", "username", long(10_000))),
	})
}

// An override that an application sets is temporary, so the next instance at that address doesn't
// inherit it.
func TestOverridesFromV1APIAreTemporary(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	run(t, s, []scenario{
		done("one", "POST", v1InstancePath, instance()), done("another", "POST", v1InstancePath, atPort("81")), done("a third", "POST", v1InstancePath, atPort("82")),
		done("one is down", "PUT", v1InstancePath, instance("enabled", "false")), done("another is patched", "PATCH", v1InstancePath, atPort("81", "weight", "2")),
		{Name: "the third has metadata", Method: "PUT", Path: v1InstancePath + "/metadata/batch", Form: form("serviceName", "s", "metadata", `{"a":"b"}`, "instances", `[{"ip":"10.0.0.1","port":82}]`),
			Want: `{"updated":["10.0.0.1:82:unknown:DEFAULT:ephemeral"]}`},
	})
	laid := s.Naming().State().Overrides(naming.Key{Namespace: "public", Group: "DEFAULT_GROUP", Name: "s"})
	if len(laid) != 3 {
		t.Errorf("%d overrides", len(laid))
	}
	for _, o := range laid {
		if !o.Brief {
			t.Errorf("what lies over %d stays", o.Of.Port)
		}
	}
}

func TestNamespaceWithInstancesCannotBeDeleted(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	const says = "namespace dev is in use: it has 1 services with 1 instances"
	const namespaces = "/nacos/v1/console/namespaces"
	steps := []scenario{
		{Name: "create", Method: "POST", Path: namespaces, Form: form("customNamespaceId", "dev", "namespaceName", "dev"), Want: "true"},
		done("an instance", "POST", v1InstancePath, instance("namespaceId", "dev")),
	}
	for _, path := range []string{namespaces + "?namespaceId=dev", "/nacos/v2/console/namespace?namespaceId=dev", "/nacos/v3/admin/core/namespace?namespaceId=dev", "/nacre/v1/namespaces/dev"} {
		steps = append(steps, scenario{Name: "refused at " + path, Method: "DELETE", Path: path, Status: 409, Has: []string{says}})
	}
	run(t, s, append(steps,
		done("deregistered", "DELETE", v1InstancePath, instance("namespaceId", "dev")),
		scenario{Name: "removed", Method: "DELETE", Path: namespaces + "?namespaceId=dev", Want: "true"},
		scenario{Name: "and gone", Method: "GET", Path: "/nacre/v1/namespaces/dev", Status: 404}))
}
