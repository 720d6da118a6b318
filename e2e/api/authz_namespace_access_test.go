package api

import (
	"net/url"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// expectedCall is a request, with the status and a part of the body of its response.
type expectedCall struct {
	user, method, target, body string
	status                     int
	has                        string
}

func expectCalls(t *testing.T, s *servertest.Server, calls []expectedCall) {
	t.Helper()
	for _, c := range calls {
		status, answer := send(t, s, loginOf(c.user), c.method, c.target, c.body)
		if status != c.status || !strings.Contains(answer, c.has) {
			t.Errorf("%s: %s %s %s: %d %s, want %d with %q", c.user, c.method, c.target, c.body, status, answer, c.status, c.has)
		}
	}
}

const devAccess = "/nacre/v1/access?namespace=dev"

func TestExemptionOpensOnlyRecordsOfItsFramework(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	publish := func(group, dataID, content string, status int, has string) expectedCall {
		form := url.Values{"tenant": {"dev"}, "group": {group}, "dataId": {dataID}, "content": {content}}
		return expectedCall{"dev", "POST", "/nacos/v1/cs/configs", form.Encode(), status, has}
	}
	const definition = "com.example.Orders:::provider:shop"
	expectCalls(t, s, []expectedCall{
		publish("mapping", "routes", "written: by a person", 200, "true"),
		{"nacos", "PUT", "/nacre/v1/approvals?namespace=dev&required=true", "", 200, ""},
		publish("mapping", "com.example.Orders", "shop", 403, "exempt what dubbo writes"),
		{"dev", "PATCH", devAccess, `{"exempt":["dubbo"]}`, 403, ""},
		{"nacos", "PATCH", devAccess, `{"exempt":["*"]}`, 400, "only dubbo and sentinel"},
		{"nacos", "PATCH", devAccess, `{"exempt":["Dubbo"]}`, 200, ""},
		{"nacos", "PATCH", devAccess, `{"publicMcp":true}`, 200, `"exempt":["dubbo"]`},

		publish("mapping", "com.example.Orders", "shop", 200, "true"),
		publish("mapping", "com.example.Orders", "shop,web", 200, "true"),
		publish("dubbo", definition, `{"parameters":{}}`, 200, "true"),
		{"dev", "DELETE", "/nacos/v1/cs/configs?tenant=dev&group=dubbo&dataId=" + definition, "", 200, "true"},

		publish("mapping", "com.example.Orders", "pool: 1", 403, "approval"),
		publish("mapping", "routes", "shop", 403, "approval"),
		publish("dubbo", "dubbo.properties", "a=1", 403, "approval"),
		publish("SENTINEL_GROUP", "shop-flow-rules", "[]", 403, "exempt what sentinel writes"),
		{"dev", "DELETE", "/nacos/v1/cs/configs?tenant=dev&group=mapping&dataId=routes", "", 403, "approval"},
		{"dev", "PUT", "/nacre/v1/config?namespace=dev&group=mapping&dataId=com.example.Orders", `{"content":"web","gray":{"tag":"a"}}`, 403, "approval"},

		{"nacos", "PATCH", devAccess, `{"exempt":[]}`, 200, `"exempt":[]`},
		publish("mapping", "com.example.Billing", "shop", 403, "approval"),
	})
}

// Applications often log in as the administrator, and their frameworks can't give a reason.
func TestFrameworksLoggedInAsAdministratorNeedNoReason(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	expectCalls(t, s, []expectedCall{
		{"nacos", "PUT", "/nacre/v1/approvals?namespace=prod&required=true", "", 200, ""},
		{"nacos", "PATCH", "/nacre/v1/access?namespace=prod", `{"requireRollout":true}`, 200, ""},

		// Spring reads its configuration and registers.
		{"nacos", "GET", "/nacos/v1/cs/configs?tenant=prod&group=g&dataId=a", "", 200, secret},
		{"nacos", "POST", "/nacos/v1/ns/instance", "namespaceId=prod&serviceName=shop&port=1&ip=127.0.0.1", 200, "ok"},
	})
	client, err := rpctest.Dial(t.Context(), s.GRPC, rpctest.Options{Setup: rpctest.JavaSetup("prod")})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	const revision = "7d2f0c6b1e9a4d58b3c1f0e2a6d94b77"
	const definition = `{"parameters":{"side":"provider","application":"shop"},"canonicalName":"com.example.Orders","methods":[],"types":[]}`
	for _, tc := range []struct {
		name, group, dataID, content string
		isRefused                    bool
	}{
		{name: "mapping", group: "mapping", dataID: "com.example.Orders", content: "shop,web"},
		{name: "mapping of Dubbo 2.7", group: "mapping-com.example.Orders", dataID: "shop", content: "1700000000000"},
		{name: "provider", group: "dubbo", dataID: "com.example.Orders:::provider:shop", content: definition},
		{name: "consumer", group: "dubbo", dataID: "com.example.Orders:1.0.0:eu:consumer:web", content: `{"side":"consumer"}`},
		{name: "metadata", group: revision, dataID: "shop", content: `{"app":"shop","revision":"` + revision + `","services":{}}`},
		{name: "flow rules", group: "SENTINEL_GROUP", dataID: "shop-flow-rules", content: `[{"resource":"/orders","grade":1,"count":5.0}]`},
		{name: "settings of Dubbo", group: "dubbo", dataID: "dubbo.properties", content: "dubbo.consumer.timeout=1", isRefused: true},
		{name: "no mapping", group: "mapping", dataID: "routes", content: "pool: 1", isRefused: true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			form := url.Values{"tenant": {"prod"}, "namespaceId": {"prod"}, "group": {tc.group}, "dataId": {tc.dataID}, "content": {tc.content}}
			status, overHTTP, overGRPC := 200, "true", `"resultCode":200`
			if tc.isRefused {
				status, overHTTP, overGRPC = 403, "Nacre-Reason", "nacre_reason"
			}
			expectCalls(t, s, []expectedCall{
				{"nacos", "POST", "/nacos/v1/cs/configs", form.Encode(), status, overHTTP},
				{"nacos", "POST", "/nacos/v2/cs/config", form.Encode(), status, overHTTP},
			})
			for _, request := range []string{"ConfigPublishRequest", "ConfigRemoveRequest"} {
				answer, err := client.CallWith(t.Context(), request, map[string]string{"username": "nacos", "password": password},
					map[string]any{"tenant": "prod", "group": tc.group, "dataId": tc.dataID, "content": tc.content})
				isRemovalOfNothing := tc.isRefused && request == "ConfigRemoveRequest"
				if err != nil || !isRemovalOfNothing && !strings.Contains(string(answer.Body), overGRPC) {
					t.Errorf("%s is answered %s, error %v", request, answer.Body, err)
				}
			}
		})
	}
}

func TestNamespaceAcceptsInstancesOnlyFromItsNetworks(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	const instance, orders = "/nacos/v1/ns/instance", "namespaceId=dev&serviceName=orders&port=1&ip="
	beat := "namespaceId=dev&serviceName=orders&beat=" + url.QueryEscape(`{"ip":"127.2.0.1","port":1}`)
	expectCalls(t, s, []expectedCall{
		{"nacos", "POST", "/nacre/v1/namespaces", `{"id":"dev","name":"dev"}`, 200, ""},
		{"nacos", "PATCH", devAccess, `{"networks":["office"]}`, 400, "not a network"},
		{"nacos", "PATCH", devAccess, `{"networks":["127.1.2.3/16"]}`, 200, `["127.1.0.0/16"]`},
		{"dev", "POST", instance, orders + "127.1.0.1", 403, "client's address 127.0.0.1"},
		{"dev", "POST", instance, orders + "laptop.invalid", 403, "client's address"},
		{"dev", "POST", instance, "namespaceId=dev&serviceName=db&ephemeral=false&port=1&ip=127.1.0.1", 200, "ok"},
		{"nacos", "PATCH", devAccess, `{"networks":["127.1.0.0/16","127.0.0.1"]}`, 200, ""},
		{"dev", "POST", instance, orders + "127.1.0.1", 200, "ok"},
		{"dev", "POST", instance, orders + "127.2.0.1", 403, "instance's address 127.2.0.1"},
		{"dev", "PUT", instance + "/beat", beat, 403, "instance's address"},
		{"nacos", "POST", instance, "serviceName=orders&port=1&ip=127.2.0.1", 200, "ok"},
	})

	client, err := rpctest.Dial(t.Context(), s.GRPC, rpctest.Options{Setup: map[string]any{"labels": map[string]string{"source": "sdk", "module": "naming"}}})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	laptop := map[string]any{"ip": "127.2.0.1", "port": 1, "ephemeral": true}
	for request, action := range map[string]string{"InstanceRequest": "registerInstance", "BatchInstanceRequest": "batchRegisterInstance"} {
		answer, err := client.CallWith(t.Context(), request, map[string]string{"username": "dev", "password": password}, map[string]any{
			"namespace": "dev", "groupName": "DEFAULT_GROUP", "serviceName": "orders", "type": action, "instance": laptop, "instances": []any{laptop},
		})
		if err != nil || !strings.Contains(string(answer.Body), "outside the networks") {
			t.Errorf("%s is answered %s, error %v", request, answer.Body, err)
		}
	}
}

//nacre:test nopostgres // Nacos' tables have whole seconds, so the publish looks older than the namespace
func TestApplicationCannotTakeOverNameOfNamespace(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	expectCalls(t, s, []expectedCall{
		{"nacos", "POST", "/nacre/v1/namespaces", `{"id":"dev","name":"shop"}`, 200, ""},
		{"nacos", "POST", "/nacos/v1/ns/instance", "namespaceId=shop&serviceName=orders&port=1&ip=127.0.0.1", 200, "ok"},
		{"nacos", "POST", "/nacos/v1/cs/configs", "tenant=shop&group=g&dataId=own&content=x", 200, "true"},
		{"dev", "GET", "/nacre/v1/namespaces/shop", "", 200, `"id":"dev"`},
		{"nacos", "PUT", "/nacre/v1/config?namespace=shop&group=g&dataId=pool", `{"content":"20"}`, 200, ""},
		{"dev", "GET", "/nacos/v1/cs/configs?tenant=dev&group=g&dataId=pool", "", 200, "20"},

		// Nor does a new name take over an ID that scripts already use.
		{"nacos", "POST", "/nacre/v1/namespaces", `{"id":"7f3a","name":"prod"}`, 200, ""},
		{"nacos", "GET", "/nacre/v1/namespaces/prod", "", 200, `"id":"prod"`},
	})
}
