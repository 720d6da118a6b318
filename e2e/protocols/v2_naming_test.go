package protocols

import (
	"net/url"
	"testing"

	"github.com/nacre-server/nacre/server/base/settings"
)

const (
	v2InstancePath = "/nacos/v2/ns/instance"
	v2ServicePath  = "/nacos/v2/ns/service"
	namingOK       = `{"code":0,"message":"success","data":"ok"}`
)

func failure(code, message, text string) string {
	return `{"code":` + code + `,"message":"` + message + `","data":"` + text + `"}`
}

func TestInstances(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	at := v2InstancePath + "?serviceName=s&ip=10.0.0.1&port=80"
	detail := func(name, weight, metadata string) scenario {
		return send(name, "GET", at, nil, `{"code":0,"message":"success","data":{"serviceName":"DEFAULT_GROUP@@s","ip":"10.0.0.1","port":80,"clusterName":"DEFAULT","weight":`+weight+`,"healthy":true,"instanceId":null,"metadata":`+metadata+`}}`)
	}
	grouped := func(more ...string) url.Values {
		return form(append([]string{"serviceName", "DEFAULT_GROUP@@s", "ip", "10.0.0.1", "port", "80"}, more...)...)
	}
	run(t, s, []scenario{
		rejected("without a service", "POST", v2InstancePath, form("ip", "10.0.0.1", "port", "80"), 400, v2Missing("Required parameter 'serviceName' type String is not present")),
		rejected("without an address", "POST", v2InstancePath, form("serviceName", "s", "port", "80"), 400, v2Missing("Required parameter 'ip' type String is not present")),
		rejected("without a port", "POST", v2InstancePath, form("serviceName", "s", "ip", "10.0.0.1"), 400, v2Missing("Required parameter 'port' type Integer is not present")),
		rejected("a port that is no number", "POST", v2InstancePath, form("serviceName", "s", "ip", "10.0.0.1", "port", "x"), 400, portLine),
		rejected("a weight out of range", "POST", v2InstancePath, instance("weight", "10001"), 400, failure("21001", "weight error", "instance format invalid: The weights range from 0.0 to 10000.0")),
		rejected("a weight that is a word", "POST", v2InstancePath, instance("weight", "x"), 400, v2Invalid(`Parameter 'weight' is not a number: \"x\"`)),
		rejected("a word that is neither true nor false", "POST", v2InstancePath, instance("enabled", "maybe"), 400, v2Invalid(`Parameter 'enabled' is neither true nor false: \"maybe\"`)),
		rejected("metadata that are none", "POST", v2InstancePath, instance("metadata", "x"), 400, failure("21002", "instance metadata error", "metadata format incorrect:x")),
		rejected("a cluster with an underscore", "POST", v2InstancePath, instance("clusterName", "a_b"), 400, failure("21004", "instance error", "Instance 'clusterName' should be characters with only 0-9a-zA-Z-. (current: a_b)")),
		rejected("heartbeats that contradict", "POST", v2InstancePath, instance("metadata", "preserved.heart.beat.interval=90000"), 400, failure("21004", "instance error", "Instance 'heart beat interval' must less than 'heart beat timeout' and 'ip delete timeout'.")),
		rejected("nothing was registered", "GET", at, nil, 404, failure("20004", "resource not found", "no ips found for cluster DEFAULT in service DEFAULT_GROUP@@s")),
		rejected("an unknown service is not changed", "PUT", v2InstancePath, instance(), 400, failure("21004", "instance error", "service not found, namespace: public, service: Service{namespace='public', group='DEFAULT_GROUP', name='s', ephemeral=true, revision=0}")),

		send("it is registered", "POST", v2InstancePath, instance("metadata", "a=1"), namingOK),
		send("without an id", "GET", v2InstancePath+"/list?serviceName=s", nil, `{"code":0,"message":"success","data":{"name":"DEFAULT_GROUP@@s","groupName":"DEFAULT_GROUP","clusters":"","cacheMillis":10000,"hosts":[{"ip":"10.0.0.1","port":80,"weight":1.0,"healthy":true,"enabled":true,"ephemeral":true,"clusterName":"DEFAULT","serviceName":"DEFAULT_GROUP@@s","metadata":{"a":"1"},"instanceHeartBeatInterval":5000,"instanceHeartBeatTimeOut":15000,"ipDeleteTimeout":30000}],"lastRefTime":<*>,"checksum":"","allIPs":false,"allIps":false,"reachProtectionThreshold":false,"valid":true}}`),
		detail("it is shown", "1.0", `{"a":"1"}`),
		rejected("another is not there", "GET", at+"&clusterName=c", nil, 404, failure("20004", "resource not found", "no matched ip found!")),
		rejected("the other kind", "POST", v2InstancePath, instance("ephemeral", "false"), 400, failure("30000", "server error", "errCode: 400, errMsg: Current service DEFAULT_GROUP@@s is ephemeral service, can't register persistent instance. ")),
		send("it is changed", "PUT", v2InstancePath, instance("weight", "3"), namingOK),
		{Name: "a patch has no envelope", Method: "PATCH", Path: v2InstancePath, Form: grouped("weight", "4", "enabled", "", "metadata", `{"b":"2"}`), Want: "ok", WantHeader: map[string]string{"Content-Type": "text/plain;charset=UTF-8"}},
		detail("both show", "4.0", `{"a":"1","b":"2"}`),
		rejected("a patch needs all parameters", "PATCH", v2InstancePath, grouped("weight", "4", "enabled", "true"), 400, v2Missing("Required request parameter 'metadata' for method parameter type String is not present")),
		rejected("a patch needs the grouped name", "PATCH", v2InstancePath, instance("weight", "4", "enabled", "true", "metadata", ""), 400, v2Invalid("Param 'serviceName' is illegal, it should be format as 'groupName@@serviceName'")),
		send("metadata of many", "PUT", v2InstancePath+"/metadata/batch", form("serviceName", "s", "metadata", `{"x":"y"}`), `{"code":0,"message":"success","data":{"updated":["10.0.0.1:80:unknown:DEFAULT:ephemeral"]}}`),
		send("and back", "DELETE", v2InstancePath+"/metadata/batch?serviceName=s&metadata=x%3Dy", nil, `{"code":0,"message":"success","data":{"updated":["10.0.0.1:80:unknown:DEFAULT:ephemeral"]}}`),
		rejected("metadata of many need metadata", "PUT", v2InstancePath+"/metadata/batch", form("serviceName", "s"), 400, v2Missing("Required parameter 'metadata' type String is not present")),
		send("a heartbeat has no envelope", "PUT", v2InstancePath+"/beat", grouped(), `{"clientBeatInterval":5000,"code":10200,"lightBeatEnabled":true}`),
		rejected("a heartbeat needs the grouped name", "PUT", v2InstancePath+"/beat", instance(), 400, v2Invalid("Param 'serviceName' is illegal, it should be format as 'groupName@@serviceName'")),
		rejected("a heartbeat that is no JSON", "PUT", v2InstancePath+"/beat", grouped("beat", "x"), 400, v2Invalid("Param 'beat' is illegal, it should be the JSON of a heartbeat")),
		send("statuses have none, either", "GET", v2InstancePath+"/statuses/public%23%23DEFAULT_GROUP@@s", nil, `{"ips":["10.0.0.1:80_true"]}`),
		rejected("statuses need the grouped name", "GET", v2InstancePath+"/statuses/s", nil, 400, v2Invalid("Param 'serviceName' is illegal, it should be format as 'groupName@@serviceName'")),
		send("one more, that is not healthy and disabled", "POST", v2InstancePath, form("serviceName", "s", "ip", "10.0.0.2", "port", "80", "healthy", "false", "enabled", "false"), namingOK),
		{Name: "the catalog has all", Method: "GET", Path: "/nacos/v2/ns/catalog/instances?serviceName=s&pageNo=1&pageSize=9", Has: []string{`"10.0.0.1"`, `"10.0.0.2"`, `"count":2`}},
		{Name: "or those that are healthy", Method: "GET", Path: "/nacos/v2/ns/catalog/instances?serviceName=s&pageNo=1&pageSize=9&healthyOnly=true", Has: []string{`"10.0.0.1"`, `"count":1`}, HasNot: []string{`"10.0.0.2"`}},
		{Name: "or those that are not enabled", Method: "GET", Path: "/nacos/v2/ns/catalog/instances?serviceName=s&pageNo=1&pageSize=9&enabledOnly=false", Has: []string{`"10.0.0.2"`, `"count":1`}, HasNot: []string{`"10.0.0.1"`}},
		send("a page beyond the last", "GET", "/nacos/v2/ns/catalog/instances?serviceName=s&pageNo=3&pageSize=9", nil, `{"code":0,"message":"success","data":{"count":2}}`),
		rejected("a page is needed", "GET", "/nacos/v2/ns/catalog/instances?serviceName=s&pageNo=3", nil, 400, v2Missing("Required request parameter 'pageSize' for method parameter type int is not present")),
		{Name: "lists leave disabled ones out", Method: "GET", Path: v2InstancePath + "/list?serviceName=s", HasNot: []string{"10.0.0.2"}},
		rejected("a list needs a service", "GET", v2InstancePath+"/list", nil, 400, v2Missing("Required request parameter 'serviceName' for method parameter type String is not present")),
		rejected("a list of a cluster that can't be", "GET", v2InstancePath+"/list?serviceName=s&clusterName=a,b.c", nil, 400, "Param 'cluster' is illegal, illegal characters should not appear in the param.\r\n"),
		rejected("manual health while checks are on", "PUT", "/nacos/v2/ns/health/instance", instance("healthy", "true"), 400, failure("30000", "server error", "health check is still working, service: DEFAULT_GROUP@@s, cluster: DEFAULT")),
		rejected("a health that is not said", "PUT", "/nacos/v2/ns/health", instance(), 400, v2Missing("Required parameter 'healthy' type Boolean is not present")),
		send("it is deregistered", "DELETE", at, nil, namingOK),
		send("which nobody minds twice", "DELETE", at, nil, namingOK),
	})
}

func TestV2Services(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	run(t, s, []scenario{
		rejected("without a name", "POST", v2ServicePath, form("x", "y"), 400, v2Missing("Required parameter 'serviceName' type String is not present")),
		rejected("an unknown selector", "POST", v2ServicePath, form("serviceName", "a", "selector", `{"type":"x"}`), 400, failure("21006", "selector error", "not match any type of selector!")),
		rejected("a threshold that is a word", "POST", v2ServicePath, form("serviceName", "a", "protectThreshold", "x"), 400, v2Invalid(`Parameter 'protectThreshold' is not a number: \"x\"`)),
		rejected("not there", "GET", v2ServicePath+"?serviceName=a", nil, 400, failure("21008", "service not exist", "service not found, namespace: public, serviceName: DEFAULT_GROUP@@a")),
		send("created", "POST", v2ServicePath, form("serviceName", "a", "ephemeral", "true", "protectThreshold", "0.1", "groupName", "g", "namespaceId", "dev"), namingOK),
		rejected("twice", "POST", v2ServicePath, form("serviceName", "a", "groupName", "g", "namespaceId", "dev"), 400, failure("21007", "service already exist", "specified service g@@a already exists!")),
		send("shown", "GET", v2ServicePath+"?serviceName=a&groupName=g&namespaceId=dev", nil, `{"code":0,"message":"success","data":{"namespace":"dev","serviceName":"a","groupName":"g","clusterMap":{},"metadata":{},"protectThreshold":0.1,"selector":{"type":"none","contextType":"NONE"},"ephemeral":true}}`),
		send("changed", "PUT", v2ServicePath, form("serviceName", "a", "groupName", "g", "namespaceId", "dev", "metadata", "k=v"), namingOK),
		{Name: "omitted fields are kept", Method: "GET", Path: v2ServicePath + "?serviceName=g@@a&namespaceId=dev", Has: []string{`"metadata":{"k":"v"},"protectThreshold":0.1`}},
		send("listed", "GET", v2ServicePath+"/list?groupName=g&namespaceId=dev", nil, `{"code":0,"message":"success","data":{"count":1,"services":["a"]}}`),
		send("in its group", "GET", v2ServicePath+"/list?namespaceId=dev", nil, `{"code":0,"message":"success","data":{"count":0,"services":[]}}`),
		rejected("a page that is a word", "GET", v2ServicePath+"/list?pageNo=x", nil, 400, v2Invalid(`Parameter 'pageNo' is not a number: \"x\"`)),
		send("taken away", "DELETE", v2ServicePath+"?serviceName=a&groupName=g&namespaceId=dev", nil, namingOK),
		rejected("not twice", "DELETE", v2ServicePath+"?serviceName=a&groupName=g&namespaceId=dev", nil, 400, failure("21008", "service not exist", "service g@@a not found!")),
		send("a switch", "PUT", "/nacos/v2/ns/ops/switches", form("entry", "healthCheckTimes", "value", "5", "debug", "true"), namingOK),
		{Name: "is set", Method: "GET", Path: "/nacos/v2/ns/operator/switches", Has: []string{`"checkTimes":5`}},
		rejected("a switch that can't be", "PUT", "/nacos/v2/ns/operator/switches", form("entry", "healthCheckTimes", "value", "x"), 400, v2Invalid(`For input string: \"x\"`)),
		rejected("a switch without a name", "PUT", "/nacos/v2/ns/operator/switches", form("value", "x"), 400, v2Missing("Required parameter 'entry' type String is not present")),
		send("metrics", "GET", "/nacos/v2/ns/operator/metrics", nil, `{"code":0,"message":"success","data":{"status":"UP"}}`),
		rejected("an unknown client", "GET", "/nacos/v2/ns/client?clientId=x", nil, 404, failure("20004", "resource not found", "clientId [ x ] not exist")),
		rejected("no client", "GET", "/nacos/v2/ns/client/publish/list", nil, 400, v2Missing("Required request parameter 'clientId' for method parameter type String is not present")),
		{Name: "an unknown path", Method: "GET", Path: "/nacos/v2/ns/nope", Status: 404},
		{Name: "an unknown method", Method: "POST", Path: v2InstancePath + "/list", Status: 405, WantHeader: map[string]string{"Allow": "GET"}},
	})
}

func TestV2LegacyNamingAPICanBeDisabled(t *testing.T) {
	t.Parallel()
	s := start(t, func(s *settings.Settings) { s.APICompatAdmin, s.APICompatConsole = false, false })
	run(t, s, []scenario{
		{Name: "for administrators", Method: "GET", Path: v2InstancePath + "/list?serviceName=s", Status: 410, Has: []string{"GET ${contextPath:nacos}/v3/admin/ns/instance/list"}},
		{Name: "for the console", Method: "GET", Path: "/nacos/v2/ns/catalog/instances", Status: 410, Has: []string{"nacos.core.api.compatibility.console.enabled"}},
	})
}
