package protocols

import (
	"net/url"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/web/api/apitest"
)

const (
	clientNs  = "/nacos/v3/client/ns/instance"
	adminNs   = "/nacos/v3/admin/ns"
	consoleNs = "/nacos/v3/console/ns"
)

func v3Instance(more ...string) url.Values {
	return v3Form(append([]string{"serviceName", "s", "ip", "10.0.0.1", "port", "80"}, more...)...)
}

// host returns the expected JSON of an instance.
func host(ip, cluster, weight, metadata, end string) string {
	return `{"ip":"` + ip + `","port":80,"weight":` + weight + `,"healthy":true,"enabled":true,"ephemeral":true,"clusterName":"` + cluster + `","serviceName":"DEFAULT_GROUP@@s","metadata":` + metadata +
		`,"instanceHeartBeatInterval":5000,"instanceHeartBeatTimeOut":15000,"ipDeleteTimeout":30000` + end + `}`
}

func data(v string) string { return `{"code":0,"message":"success","data":` + v + `}` }

const simple = `,"instanceIdGenerator":"simple"`

func TestNamingClientAPI(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t, servertest.With(trustProxies))
	list := clientNs + "/list?serviceName=s"
	apitest.Run(t, s.URL, s.Configs(), []scenario{
		rejected("without a service", "POST", clientNs, v3Form("ip", "10.0.0.1", "port", "80"), 400, v3Missing("serviceName")),
		rejected("without an address", "POST", clientNs, v3Form("serviceName", "s", "port", "80"), 400, v3Missing("ip")),
		rejected("a weight out of range", "POST", clientNs, v3Instance("weight", "-1"), 400, v3Refused(21001, "weight error", "instance format invalid: The weights range from 0.0 to 10000.0")),
		rejected("a name in Chinese", "POST", clientNs, v3Instance("groupName", "组"), 400, "Param 'group' is illegal, illegal characters should not appear in the param.\r\n"),
		send("a heartbeat of what nobody knows has its code, and is no failure", "POST", clientNs, v3Instance("heartBeat", "true"), `{"code":21003,"message":"instance not found","data":null}`),
		send("no service has no instances", "GET", list, nil, data("[]")),
		rejected("a list needs a service", "GET", clientNs+"/list", nil, 400, v3Missing("serviceName")),
		send("registered", "POST", clientNs, v3Instance("metadata", `{"a":"b"}`), namingOK),
		send("in another cluster", "POST", clientNs, v3Form("serviceName", "s", "ip", "10.0.0.2", "port", "80", "clusterName", "c1"), namingOK),
		send("a disabled one", "POST", clientNs, v3Form("serviceName", "s", "ip", "10.0.0.3", "port", "80", "enabled", "false"), namingOK),
		send("a heartbeat", "POST", clientNs, v3Instance("heartBeat", "true"), namingOK),
		send("lists are of the usual cluster", "GET", list, nil, data("["+host("10.0.0.1", "DEFAULT", "1.0", `{"a":"b"}`, "")+"]")),
		send("unless they say", "GET", list+"&clusterName=c1", nil, data("["+host("10.0.0.2", "c1", "1.0", "{}", simple)+"]")),
		{Name: "of several", Method: "GET", Path: list + "&clusterName=DEFAULT,c1&healthyOnly=true", Has: []string{"10.0.0.1", "10.0.0.2"}, HasNot: []string{"10.0.0.3"}},
		send("deregistered", "DELETE", clientNs+"?serviceName=s&ip=10.0.0.1&port=80", nil, namingOK),
		send("twice", "DELETE", clientNs, v3Instance(), namingOK),
		send("it is gone", "GET", list, nil, data("[]")),
		{Name: "an unknown method", Method: "PUT", Path: clientNs, Status: 405},
	})
}

func TestNamingAdminAPI(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t, servertest.With(trustProxies))
	at := adminNs + "/instance"
	absent := v3Refused(30000, "server error", "service DEFAULT_GROUP@@none is not found!")
	cluster := v3Form("serviceName", "s", "clusterName", "DEFAULT", "checkPort", "80", "useInstancePort4Check", "true", "healthChecker", `{"type":"NONE"}`)
	apitest.Run(t, s.URL, s.Configs(), []scenario{
		send("registered", "POST", at, v3Instance("metadata", "a=b"), namingOK),
		send("shown", "GET", at+"?serviceName=s&ip=10.0.0.1&port=80", nil, data(host("10.0.0.1", "DEFAULT", "1.0", `{"a":"b"}`, ""))),
		rejected("not there", "GET", at+"?serviceName=s&ip=10.0.0.9&port=80", nil, 404, v3Refused(20004, "resource not found", "no matched ip found!")),
		send("patched", "PUT", at+"/partial", v3Instance("weight", "2"), namingOK),
		send("patched once more", "PUT", at+"/partial", v3Instance("metadata", `{"p":"1"}`), namingOK),
		send("what a patch does not say stays", "GET", at+"?serviceName=s&ip=10.0.0.1&port=80", nil, data(host("10.0.0.1", "DEFAULT", "2.0", `{"a":"b","p":"1"}`, ""))),
		send("metadata of many", "PUT", at+"/metadata/batch", v3Form("serviceName", "s", "metadata", `{"x":"1"}`, "instances", `[{"ip":"10.0.0.1","port":80}]`), data(`{"updated":["10.0.0.1:80:unknown:DEFAULT:ephemeral"]}`)),
		send("and back", "DELETE", at+"/metadata/batch?serviceName=s&metadata=x%3D1", nil, data(`{"updated":["10.0.0.1:80:unknown:DEFAULT:ephemeral"]}`)),
		send("changed by the console", "PUT", consoleNs+"/instance", v3Instance("weight", "3", "metadata", "q=2"), namingOK),
		send("listed", "GET", at+"/list?serviceName=s", nil, data("["+host("10.0.0.1", "DEFAULT", "3.0", `{"a":"b","q":"2"}`, "")+"]")),
		send("a page of them", "POST", consoleNs+"/instance/list", v3Form("serviceName", "s", "pageNo", "1", "pageSize", "1"), data(`{"totalCount":1,"pageNumber":1,"pagesAvailable":1,"pageItems":[`+host("10.0.0.1", "DEFAULT", "3.0", `{"a":"b","q":"2"}`, "")+"]}")),
		send("an empty page", "GET", consoleNs+"/instance/list?serviceName=s&pageNo=2&pageSize=1", nil, data(`{"totalCount":1,"pageNumber":2,"pagesAvailable":1,"pageItems":[]}`)),
		rejected("instances of no service", "GET", at+"/list?serviceName=none", nil, 404, absent),
		rejected("on the console, too", "GET", consoleNs+"/instance/list?serviceName=none", nil, 404, absent),
		rejected("instances of no cluster", "GET", at+"/list?serviceName=s&clusterName=x", nil, 404, v3Refused(30000, "server error", "cluster x is not found!")),
		rejected("manual health while checks are on", "PUT", adminNs+"/health/instance", v3Instance("healthy", "true"), 400, v3Refused(30000, "server error", "health check is still working, service: DEFAULT_GROUP@@s, cluster: DEFAULT")),
		send("a cluster", "PUT", adminNs+"/cluster", cluster, namingOK),
		send("on the console, too", "PUT", consoleNs+"/service/cluster", cluster, namingOK),
		rejected("a cluster without a checker", "PUT", adminNs+"/cluster", v3Form("serviceName", "s", "clusterName", "c", "checkPort", "1", "useInstancePort4Check", "true"), 400, v3Missing("healthChecker")),
		rejected("a cluster of no service", "PUT", adminNs+"/cluster", v3Form("serviceName", "none", "clusterName", "c", "checkPort", "1", "useInstancePort4Check", "true", "healthChecker", "{}"), 400, v3Refused(30000, "server error", "service not found groupName: DEFAULT_GROUP,serviceName: none")),
		send("a service", "GET", adminNs+"/service?serviceName=s", nil, data(`{"namespaceId":"public","serviceName":"s","groupName":"DEFAULT_GROUP","clusterMap":{"DEFAULT":{"clusterName":"DEFAULT","healthChecker":{"type":"NONE"},"healthyCheckPort":80,"useInstancePortForCheck":true,"metadata":{},"hosts":null}},"metadata":{},"protectThreshold":0.0,"selector":{"type":"none","contextType":"NONE"},"ephemeral":true}`)),
		rejected("no service", "GET", adminNs+"/service?serviceName=none", nil, 400, v3Refused(21008, "service not exist", "service not found, namespace: public, serviceName: DEFAULT_GROUP@@none")),
		rejected("no service on the console", "GET", consoleNs+"/service?serviceName=none", nil, 404, absent),
		send("created", "POST", consoleNs+"/service", v3Form("serviceName", "e", "groupName", "g", "protectThreshold", "0.2", "selector", `{"type":"label","expression":"CONSUMER.label.A = PROVIDER.label.A"}`), namingOK),
		rejected("twice", "POST", adminNs+"/service", v3Form("serviceName", "e", "groupName", "g"), 400, v3Refused(21007, "service already exist", "specified service g@@e already exists!")),
		send("changed", "PUT", adminNs+"/service", v3Form("serviceName", "e", "groupName", "g", "protectThreshold", "0.4"), namingOK),
		rejected("an unknown one changed", "PUT", consoleNs+"/service", v3Form("serviceName", "none"), 400, v3Refused(21008, "service not exist", "service DEFAULT_GROUP@@none not found!")),
		send("listed", "GET", adminNs+"/service/list?pageNo=1&pageSize=1", nil, data(`{"totalCount":2,"pageNumber":1,"pagesAvailable":2,"pageItems":[{"name":"s","groupName":"DEFAULT_GROUP","clusterCount":1,"ipCount":1,"healthyInstanceCount":1,"triggerFlag":"false"}]}`)),
		send("those with instances", "GET", consoleNs+"/service/list?groupNameParam=g&ignoreEmptyService=true", nil, data(`{"totalCount":1,"pageNumber":1,"pagesAvailable":1,"pageItems":[{"name":"s","groupName":"DEFAULT_GROUP","clusterCount":1,"ipCount":1,"healthyInstanceCount":1,"triggerFlag":"false"}]}`)),
		send("with their instances", "GET", consoleNs+"/service/list?serviceNameParam=s&withInstances=true", nil, data(`{"totalCount":1,"pageNumber":1,"pagesAvailable":1,"pageItems":[{"namespaceId":null,"serviceName":"s","groupName":"DEFAULT_GROUP","clusterMap":{"DEFAULT":{"clusterName":null,"healthChecker":null,"healthyCheckPort":80,"useInstancePortForCheck":true,"metadata":null,"hosts":[`+host("10.0.0.1", "DEFAULT", "3.0", `{"a":"b","q":"2"}`, "")+`]}},"metadata":{},"protectThreshold":0.0,"selector":null,"ephemeral":null}]}`)),
		rejected("a page that is none", "GET", adminNs+"/service/list?pageNo=0", nil, 400, v3Invalid("Required parameter 'pageNo' should be positive integer, current is 0")),
		rejected("an expression that is none", "GET", adminNs+"/service/list?serviceNameParam=%5B", nil, 400, v3Invalid("error parsing regexp: missing closing ]: `[`")),
		rejected("taken away with instances", "DELETE", adminNs+"/service?serviceName=s", nil, 400, v3Refused(21009, "service delete failure", "Service DEFAULT_GROUP@@s is not empty, can't be delete. Please unregister instance first")),
		send("taken away", "DELETE", consoleNs+"/service?serviceName=e&groupName=g", nil, namingOK),
		send("nobody subscribes", "GET", adminNs+"/service/subscribers?serviceName=s", nil, data(`{"totalCount":0,"pageNumber":1,"pagesAvailable":0,"pageItems":[]}`)),
		send("kinds of selectors", "GET", consoleNs+"/service/selector/types", nil, data(`["label","none"]`)),
		{Name: "kinds of checkers", Method: "GET", Path: adminNs + "/health/checkers", Has: []string{`"MYSQL":{"cmd":null,"pwd":null,"user":null}`}},
		send("clients", "GET", adminNs+"/client/list", nil, data(`["10.0.0.1:80#true"]`)),
		send("one of them", "GET", adminNs+"/client?clientId=10.0.0.1:80%23true", nil, data(`{"clientId":"10.0.0.1:80#true","ephemeral":true,"lastUpdatedTime":<*>,"clientType":"ipPort","connectType":null,"appName":null,"version":null,"clientIp":"10.0.0.1","clientPort":80}`)),
		rejected("another", "GET", adminNs+"/client?clientId=x", nil, 404, v3Refused(20004, "resource not found", "clientId [ x ] not exist")),
		send("what it registered", "GET", adminNs+"/client/publish/list?clientId=10.0.0.1:80%23true", nil, data(`[{"namespaceId":"public","groupName":"DEFAULT_GROUP","serviceName":"s","publisherInfo":{"clientId":null,"ip":"10.0.0.1","port":80,"clusterName":"DEFAULT"},"subscriberInfo":null}]`)),
		send("who registered", "GET", adminNs+"/client/service/publisher/list?serviceName=s&ip=10.0.0.1", nil, data(`[{"clientId":"10.0.0.1:80#true","ip":"10.0.0.1","port":80,"clusterName":"DEFAULT"}]`)),
		send("at another port", "GET", adminNs+"/client/service/publisher/list?serviceName=s&port=81", nil, data(`[]`)),
		{Name: "who looks after it", Method: "GET", Path: adminNs + "/client/distro?ip=10.0.0.1&port=80", Has: []string{`{"responsibleServer":"`}},
		send("a switch", "PUT", adminNs+"/ops/switches", v3Form("entry", "healthCheckTimes", "value", "5"), namingOK),
		{Name: "is set", Method: "GET", Path: adminNs + "/ops/switches", Has: []string{`"checkTimes":5`}},
		{Name: "metrics", Method: "GET", Path: adminNs + "/ops/metrics?onlyStatus=false", Has: []string{`"status":"UP","serviceCount":1,"instanceCount":1`}, HasNot: []string{`"cpu"`}},
		{Name: "a level by JSON", Method: "PUT", Path: "/nacos/v3/admin/core/ops/log", ContentType: "application/json", Body: `{"logName":"x","logLevel":"info"}`, Has: []string{"Log Level: info"}},
		{Name: "a level by JSON, v2", Method: "PUT", Path: "/nacos/v2/core/ops/log", ContentType: "application/json", Body: `{"logName":"x","logLevel":"info"}`, Has: []string{`"code":200`}},
		rejected("a level of the log that is none", "PUT", adminNs+"/ops/log?logName=x&logLevel=loud", nil, 400, ""),
	})
}
