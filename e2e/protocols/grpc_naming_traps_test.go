package protocols

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// register sends a registration request for one instance.
func register(t *testing.T, c *rpctest.Client, name string, i fields) rpctest.Message {
	t.Helper()
	return call(t, c, "InstanceRequest", service(name, fields{"type": "registerInstance", "instance": i}))
}

// batch sends a batch registration request.
func batch(t *testing.T, c *rpctest.Client, name string, list ...fields) rpctest.Message {
	t.Helper()
	return call(t, c, "BatchInstanceRequest", service(name, fields{"type": "batchRegisterInstance", "instances": append([]fields{}, list...)}))
}

func TestInstanceFieldsMatchSDKExpectations(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	c, _ := namingClient(t, s.GRPC, true)
	for name, tt := range map[string]struct {
		sent fields
		want string // expected part of the host's JSON
	}{
		"without a cluster, as Java":  {nil, `"instanceId":"10.0.0.1#80#null#g@@s"`},
		"with a blank one, as Go":     {fields{"clusterName": ""}, `"instanceId":"10.0.0.1#80##g@@s"`},
		"which is the default one":    {fields{"clusterName": ""}, `"clusterName":"DEFAULT"`},
		"with a cluster":              {fields{"clusterName": "c1"}, `"instanceId":"10.0.0.1#80#c1#g@@s"`},
		"with an id of its own":       {fields{"instanceId": "mine"}, `"instanceId":"mine"`},
		"with a snowflake":            {fields{"metadata": fields{"preserved.instance.id.generator": "snowflake"}}, `"instanceIdGenerator":"snowflake"`},
		"without metadata":            {nil, `"metadata":{}`},
		"whose metadata are null":     {fields{"metadata": nil}, `"metadata":{}`},
		"with a value that is null":   {fields{"metadata": fields{"a": nil, "b": "1"}}, `"metadata":{"b":"1"}`},
		"without a generator of ids":  {nil, `"instanceIdGenerator":"simple"`},
		"that says it is persistent":  {fields{"ephemeral": false}, `"ephemeral":true`},
		"that names another service":  {fields{"serviceName": "x"}, `"serviceName":"g@@s"`},
		"that is not healthy":         {fields{"healthy": false}, `"healthy":false`},
		"without a weight":            {nil, `"weight":1.0`},
		"with times of its heartbeat": {fields{"metadata": fields{"preserved.heart.beat.interval": "1000"}}, `"instanceHeartBeatInterval":1000`},
	} {
		if m := register(t, c, "s", instanceAt(80, tt.sent)); m.Int("resultCode") != 200 {
			t.Errorf("%s: %s", name, m)
		}
		if m := call(t, c, "ServiceQueryRequest", service("s", nil)); !strings.Contains(string(m.Body), tt.want) {
			t.Errorf("%s: no %s in %s", name, tt.want, m)
		}
	}
}

func TestConnectionHasOneRegistrationPerService(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	c, _ := namingClient(t, s.GRPC, true)
	other, _ := namingClient(t, s.GRPC, true)
	register(t, other, "s", instanceAt(90, nil))
	shown := func(what, want string) {
		t.Helper()
		if i := rpctest.InfoOf(t, call(t, c, "ServiceQueryRequest", service("s", nil))); i.Ports() != want {
			t.Errorf("%s: %q, want %q", what, i.Ports(), want)
		}
	}
	register(t, c, "s", instanceAt(80, nil))
	register(t, c, "s", instanceAt(81, fields{"ip": "10.0.0.2"}))
	shown("the second takes the place of the first", "90 81 ")
	batch(t, c, "s", instanceAt(80, fields{"weight": 1}), instanceAt(82, nil), instanceAt(80, fields{"weight": 3}))
	shown("of a batch each is there once", "80 82 90 ")
	if i := rpctest.InfoOf(t, call(t, c, "ServiceQueryRequest", service("s", nil))); i.Hosts[0].Weight != 3 {
		t.Errorf("the last of a batch does not count: %+v", i.Hosts[0])
	}
	batch(t, c, "s")
	shown("an empty batch takes all away", "90 ")
	batch(t, c, "s", instanceAt(80, nil), instanceAt(82, nil))
	m := call(t, c, "InstanceRequest", service("s", fields{"type": "deregisterInstance", "instance": instanceAt(1, fields{"ip": "9.9.9.9"})}))
	if m.Int("resultCode") != 200 || m.Text("type") != "deregisterInstance" {
		t.Error(m)
	}
	shown("an address that is not in the batch changes nothing", "80 82 90 ")
	for range 2 {
		call(t, c, "InstanceRequest", service("s", fields{"type": "deregisterInstance", "instance": instanceAt(80, nil)}))
		shown("only the named instance leaves a batch", "82 90 ")
	}
	register(t, c, "s", instanceAt(80, nil))
	call(t, c, "InstanceRequest", service("s", fields{"type": "deregisterInstance", "instance": instanceAt(1, nil)}))
	shown("a single instance goes whatever address is named, and nothing of others", "90 ")
	if m := call(t, c, "PersistentInstanceRequest", service("a b", fields{"type": "registerInstance"})); m.Type != "InstanceResponse" || m.Int("errorCode") != 400 {
		t.Errorf("a refusal must have a type that SDKs know: %s", m)
	}
	if m := call(t, c, "InstanceRequest", service("none", fields{"type": "deregisterInstance"})); m.Int("resultCode") != 200 {
		t.Errorf("what is not there can be deregistered: %s", m)
	}
	for _, weight := range []any{-1, 10_001, 1e9} {
		if m := register(t, c, "s", instanceAt(80, fields{"weight": weight})); m.Int("resultCode") == 200 {
			t.Errorf("the weight %v: %s", weight, m)
		}
	}
	shown("nothing wrong is registered", "90 ")
}

func TestQueryAndSubscriptionFilters(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	pub, _ := namingClient(t, s.GRPC, true)
	sub, told := namingClient(t, s.GRPC, true)
	batch(t, pub, "s", instanceAt(80, nil), instanceAt(81, fields{"clusterName": "c1"}), instanceAt(82, fields{"enabled": false}),
		instanceAt(83, fields{"healthy": false}), instanceAt(84, fields{"clusterName": "c2"}))
	asked := func(what string, more fields, want string) {
		t.Helper()
		if i := rpctest.InfoOf(t, call(t, sub, "ServiceQueryRequest", service("s", more))); i.Ports() != want {
			t.Errorf("%s: %q, want %q", what, i.Ports(), want)
		}
	}
	asked("all that are enabled", nil, "80 81 83 84 ")
	asked("those that are healthy", fields{"healthyOnly": true}, "80 81 84 ")
	asked("Python's name for it counts for nothing", fields{"healthOnly": true}, "80 81 83 84 ")
	asked("those of two clusters", fields{"cluster": "c1,c2"}, "81 84 ")

	answer := rpctest.InfoOf(t, call(t, sub, "SubscribeServiceRequest", service("s", fields{"subscribe": true, "clusters": "c1"})))
	if answer.Ports() != "81 " || answer.Clusters != "c1" {
		t.Errorf("subscribed to a cluster: %+v", answer)
	}
	if i := rpctest.WaitForPorts(t, told, "81 "); i.Clusters != "c1" {
		t.Errorf("told of %q", i.Clusters)
	}
	call(t, sub, "SubscribeServiceRequest", service("s", fields{"subscribe": true, "clusters": "c2"}))
	if i := rpctest.WaitForPorts(t, told, "84 "); i.Clusters != "c2" {
		t.Errorf("the second subscription does not take the place of the first: told of %q", i.Clusters)
	}
	batch(t, pub, "s", instanceAt(85, fields{"clusterName": "c1"}), instanceAt(86, fields{"clusterName": "c2"}))
	rpctest.WaitForPorts(t, told, "86 ")
	if i := rpctest.InfoOf(t, call(t, sub, "SubscribeServiceRequest", service("s", fields{"subscribe": false, "clusters": "c1"}))); i.Ports() != "85 " || i.Clusters != "c1" {
		t.Errorf("unsubscribed: %+v", i)
	}
	register(t, pub, "s", instanceAt(87, fields{"clusterName": "c2"}))
	mustCall(t, sub, "SubscribeServiceRequest", service("other", fields{"subscribe": true}))
	if i := await.Receive(t, "a push", told); i.Name != "other" { // any unwanted push would arrive before this one
		t.Errorf("received a push for %s after the subscription ended: %q", i.Name, i.Ports())
	}
	if m := call(t, sub, "SubscribeServiceRequest", service("never", fields{"subscribe": false})); m.Int("resultCode") != 200 {
		t.Errorf("unsubscribing without a subscription: %s", m)
	}
}

func TestServiceListPaging(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	c, _ := namingClient(t, s.GRPC, true)
	for _, name := range []string{"a", "b", "c"} {
		register(t, c, name, instanceAt(80, nil))
	}
	for name, tt := range map[string]struct {
		page  fields
		count int
		want  string
	}{
		"the first":              {fields{"pageNo": 1, "pageSize": 2}, 3, "[a b]"},
		"the second":             {fields{"pageNo": 2, "pageSize": 2}, 3, "[c]"},
		"beyond the last":        {fields{"pageNo": 3, "pageSize": 2}, 3, "[]"},
		"0 is the first":         {fields{"pageNo": 0, "pageSize": 2}, 3, "[a b]"},
		"without a size nothing": {nil, 3, "[]"},
		"the selector is of Go":  {fields{"pageNo": 1, "pageSize": 9, "selector": `{"type":"x"}`}, 3, "[a b c]"},
		"of another group":       {fields{"pageNo": 1, "pageSize": 2, "groupName": "G"}, 0, "[]"},
	} {
		m := call(t, c, "ServiceListRequest", service("", tt.page))
		if got := fmt.Sprint(m.Field("serviceNames")); m.Int("count") != tt.count || got != tt.want {
			t.Errorf("%s: %s, want %d %s", name, m, tt.count, tt.want)
		}
	}
}
