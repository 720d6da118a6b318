package protocols

import (
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// TestHyperfRegistersAndSubscribes sends the requests of a provider with Hyperf 3.1.
func TestHyperfRegistersAndSubscribes(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	c := dial(t, s.GRPC, rpctest.Options{Setup: map[string]any{
		"clientVersion": "Nacos-Hyperf-Client:v3.1", "tenant": "", "labels": map[string]any{"source": "sdk", "module": "naming"},
	}})
	subscribed, _ := call(t, c, "SubscribeServiceRequest", service("orders", fields{"subscribe": true})).Field("serviceInfo").(map[string]any)
	const parameters = "allIPs cacheMillis checksum clusters groupName hosts lastRefTime name reachProtectionThreshold valid"
	if got := strings.Join(slices.Sorted(maps.Keys(subscribed)), " "); got != parameters {
		t.Errorf("the fields are %s, want %s", got, parameters)
	}
	instance := instanceAt(9504, fields{"ip": "127.0.0.5", "weight": 10, "metadata": fields{"protocol": "jsonrpc"}})
	call(t, c, "InstanceRequest", service("orders", fields{"type": "registerInstance", "instance": instance}))

	beat := url.Values{"serviceName": {"g@@orders"}, "beat": {`{"ip":"127.0.0.5","port":9504,"serviceName":"g@@orders","cluster":"DEFAULT"}`}}
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPut, s.URL+"/nacos/v1/ns/instance/beat?"+beat.Encode(), nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	check := func(when string) {
		hosts := rpctest.InfoOf(t, call(t, c, "ServiceQueryRequest", service("orders", nil))).Hosts
		if len(hosts) != 1 || hosts[0].Weight != 10 || hosts[0].Metadata["protocol"] != "jsonrpc" {
			t.Errorf("%s, the instances are %+v", when, hosts)
		}
	}
	check("after a heartbeat")
	call(t, c, "InstanceRequest", service("orders", fields{"type": "deregisterInstance", "instance": instance}))
	check("with only heartbeats")
}
