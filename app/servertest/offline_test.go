package servertest

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/features/activity"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

// instanceScript sends a release script's requests for one service. Its instances have the IP address 127.0.0.21.
type instanceScript struct {
	t       *testing.T
	server  *Server
	service string
}

// offlineRequests take an instance offline or online, without its cluster. ENABLED stands for false or true.
var offlineRequests = []string{
	"PUT /nacos/v1/ns/instance?enabled=ENABLED",
	"PUT /nacos/v2/ns/instance?enabled=ENABLED",
	"PUT /nacos/v3/admin/ns/instance?enabled=ENABLED",
	"PUT /nacos/v3/console/ns/instance?enabled=ENABLED",
	`PATCH /nacre/v1/naming/override? {"enabled":ENABLED}`,
}

// partialRequests are like offlineRequests, but need a registered instance.
var partialRequests = []string{
	"PATCH /nacos/v1/ns/instance?enabled=ENABLED",
	"PATCH /nacos/v2/ns/instance?enabled=ENABLED&weight=1&metadata=",
	"PUT /nacos/v3/admin/ns/instance/partial?enabled=ENABLED",
}

// send adds the service and an address to a request of the form "METHOD PATH?QUERY [BODY]", and expects the status 200.
func (s instanceScript) send(request string, port int) string {
	s.t.Helper()
	method, rest, _ := strings.Cut(request, " ")
	target, body, _ := strings.Cut(rest, " ")
	service := "serviceName=g@@"
	if strings.HasPrefix(target, "/nacre/") {
		service = "group=g&service="
	}
	target += fmt.Sprintf("&%s%s&ip=127.0.0.21&port=%d", service, s.service, port)
	header := []string{"Authorization", basicLogin}
	if body != "" {
		header = append(header, "Content-Type", "application/json")
	}
	status, answer := httpDo(s.t, method, s.server.URL+target, body, header...)
	if status != http.StatusOK {
		s.t.Fatalf("%s %s: %d %s, want 200", method, target, status, answer)
	}
	return answer
}

var basicLogin = "Basic " + base64.StdEncoding.EncodeToString([]byte("nacos:"+loginPassword))

func (s instanceScript) setEnabled(request string, port int, enabled bool) {
	s.t.Helper()
	s.send(strings.Replace(request, "ENABLED", fmt.Sprint(enabled), 1), port)
}

// register registers an instance as a gRPC client does. After `crash`, the instance is gone, and its override stays.
func (s instanceScript) register(port int, cluster string) (crash func()) {
	s.t.Helper()
	session := s.server.Naming().Open(naming.Client{ID: fmt.Sprint(s.service, port, cluster)}, silentClient{})
	instance := naming.Instance{IP: "127.0.0.21", Port: port, Cluster: cluster, Weight: 1, Healthy: true, Enabled: true}
	succeed(s.t, session.Register(serviceKey(s.service), instance))
	return func() { session.Close("test") }
}

// wantListed checks the instances that consumers get, as "PORT CLUSTER".
func (s instanceScript) wantListed(when string, want ...string) {
	s.t.Helper()
	var got []string
	for _, i := range s.server.Naming().Lookup(serviceKey(s.service), naming.Query{}).Hosts {
		got = append(got, fmt.Sprint(i.Port, " ", i.Cluster))
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("%s, consumers get %q, want %q", when, got, want)
	}
}

// eachRequest runs a subtest with a service of its own for each request.
func eachRequest(t *testing.T, requests []string, test func(s instanceScript, request string)) {
	server := Start(t, AdminPassword(loginPassword))
	for n, request := range requests {
		t.Run(request, func(t *testing.T) { test(instanceScript{t, server, fmt.Sprint("shop", n)}, request) })
	}
}

func TestOfflineFindsInstanceWithoutCluster(t *testing.T) {
	t.Parallel()
	eachRequest(t, slices.Concat(offlineRequests, partialRequests), func(s instanceScript, request string) {
		s.register(80, "EAST")
		s.register(80, "WEST")
		s.register(81, "EAST")
		s.setEnabled(request, 80, false)
		s.wantListed("offline", "81 EAST")
		s.setEnabled(request, 80, true)
		s.wantListed("online again", "80 EAST", "80 WEST", "81 EAST")
	})
}

func TestOfflineWithClusterLeavesOtherClusters(t *testing.T) {
	t.Parallel()
	s := instanceScript{t, Start(t, AdminPassword(loginPassword)), "shop"}
	s.register(80, "EAST")
	s.register(80, "WEST")
	s.send("PUT /nacos/v1/ns/instance?enabled=false&clusterName=DEFAULT", 80)
	s.send("PUT /nacos/v1/ns/instance?enabled=false&clusterName=WEST", 80)
	s.wantListed("with WEST offline", "80 EAST")
}

func TestOverrideWithoutClusterWaitsForInstance(t *testing.T) {
	t.Parallel()
	eachRequest(t, offlineRequests, func(s instanceScript, request string) {
		s.register(80, "EAST")
		s.setEnabled(request, 81, false)
		s.setEnabled(request, 82, false)
		s.register(81, "DEFAULT")
		s.register(82, "EAST")
		s.wantListed("after offline and the registrations", "80 EAST")
		s.setEnabled(request, 81, true)
		s.setEnabled(request, 82, true)
		s.register(82, "DEFAULT")
		s.wantListed("online", "80 EAST", "81 DEFAULT", "82 DEFAULT", "82 EAST")
	})
}

func TestOnlineWithoutClusterFindsOverrideOfStoppedInstance(t *testing.T) {
	t.Parallel()
	eachRequest(t, append([]string{"DELETE /nacre/v1/naming/override?"}, offlineRequests...), func(s instanceScript, request string) {
		s.register(80, "EAST")
		crash := s.register(81, "WEST")
		s.send(`PATCH /nacre/v1/naming/override?cluster=WEST {"enabled":false}`, 81)
		crash()
		s.setEnabled(request, 81, true)
		s.register(81, "WEST")
		s.wantListed("after the restart", "80 EAST", "81 WEST")
	})
}

func TestOtherChangesFindInstanceWithoutCluster(t *testing.T) {
	t.Parallel()
	s := instanceScript{t, Start(t, AdminPassword(loginPassword)), "shop"}
	s.register(80, "EAST")
	batch := "/ns/instance/metadata/batch?instances=" + url.QueryEscape(`[{"ip":"127.0.0.21","port":80}]`) + "&metadata="
	const shown = "GET /nacre/v1/naming/instances/events?"
	for _, step := range []struct{ request, want string }{
		{"PUT /nacos/v1/ns/instance?weight=3", "ok"},
		{"PUT /nacos/v1" + batch + "a=1", "127.0.0.21:80:unknown:EAST"},
		{"PUT /nacos/v2" + batch + "b=2", "127.0.0.21:80:unknown:EAST"},
		{"PUT /nacos/v3/admin" + batch + "c=3", "127.0.0.21:80:unknown:EAST"},
		{"DELETE /nacos/v1" + batch + "b=2", "127.0.0.21:80:unknown:EAST"},
		{shown, `"weight":3,"healthy":true,"enabled":true,"ephemeral":true,"metadata":{"a":"1","c":"3"}`},
		{`PATCH /nacre/v1/naming/override? {"weight":4}`, `"shown":{"ip":"127.0.0.21","port":80,"cluster":"EAST","weight":4`},
		{"POST /nacre/v1/naming/drain?over=0s&wait=0s", `"cluster":"EAST"`},
		{"GET /nacre/v1/naming/drain?", `"state":"offline"`},
		{"DELETE /nacre/v1/naming/drain?", `"existed":true`},
		{"DELETE /nacre/v1/naming/override?", `"existed":true`},
		{shown, `"weight":1,"healthy":true,"enabled":true,"ephemeral":true,"metadata":{}`},
	} {
		if answer := s.send(step.request, 80); !strings.Contains(answer, step.want) {
			t.Errorf("%s: %s, want %s", step.request, answer, step.want)
		}
	}
}

// registerUnprobed registers a persistent instance at port 80 in the cluster EAST, which has no health check.
func (s instanceScript) registerUnprobed() {
	s.t.Helper()
	s.send("POST /nacos/v1/ns/service?", 0)
	s.send("PUT /nacos/v1/ns/cluster?clusterName=EAST&checkPort=80&useInstancePort4Check=true&healthChecker="+url.QueryEscape(`{"type":"NONE"}`), 0)
	s.send("POST /nacos/v1/ns/instance?clusterName=EAST&ephemeral=false", 80)
}

func TestSetHealthFindsInstanceWithoutCluster(t *testing.T) {
	t.Parallel()
	s := instanceScript{t, Start(t, AdminPassword(loginPassword)), "database"}
	s.registerUnprobed()
	s.send("PUT /nacos/v1/ns/health/instance?healthy=false", 80)
	if list := s.server.Naming().Instances(serviceKey(s.service), "EAST"); len(list) != 1 || list[0].Healthy {
		t.Errorf("the instances are %+v, want one that is unhealthy", list)
	}
}

func TestOfflineFindsInstanceJustRegisteredOnAnotherNode(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3, AdminPassword(loginPassword))
	c.Nodes[0].waitAdmin(t)
	c.Nodes[1].waitAdmin(t)
	for n, request := range slices.Concat(offlineRequests, partialRequests) {
		service := fmt.Sprint("shop", n)
		provider, script := instanceScript{t, c.Nodes[0], service}, instanceScript{t, c.Nodes[1], service}
		provider.register(80, "EAST")
		script.setEnabled(request, 80, false)
		if list := script.server.Naming().Instances(serviceKey(service), "EAST"); len(list) != 1 || list[0].Enabled {
			t.Errorf("after %s, the instances are %+v, want one that is offline", request, list)
		}
	}
}

func TestActivityOmitsUnknownInstances(t *testing.T) {
	t.Parallel()
	s := instanceScript{t, Start(t, AdminPassword(loginPassword)), "shop"}
	s.register(80, "EAST")
	for n, request := range offlineRequests {
		s.setEnabled(request, 90+n, false)
	}
	s.send(`PATCH /nacre/v1/naming/override? {"weight":2,"metadata":{"a":"1"}}`, 90)
	s.send("DELETE /nacre/v1/naming/override?", 90)
	s.send("PUT /nacos/v1/ns/instance?enabled=false", 80)

	o := s.server.Ops()
	page, err := activity.Feed(t.Context(), o, o.System(), activity.Query{}, 100)
	succeed(t, err)
	var got []string
	for _, row := range page.Rows {
		for _, a := range row.Actions {
			got = append(got, a.Address)
		}
		for _, op := range row.Operations {
			if op.Key.Name == s.service {
				got = append(got, op.Action+" "+op.Part)
			}
		}
	}
	if want := []string{"127.0.0.21:80"}; !slices.Equal(got, want) {
		t.Errorf("the activity has %q, want %q", got, want)
	}
}

func TestAuditOmitsChangesWithoutEffect(t *testing.T) {
	t.Parallel()
	s := instanceScript{t, Start(t, AdminPassword(loginPassword)), "database"}
	s.registerUnprobed()
	for _, port := range []int{80, 81} {
		s.send("PUT /nacos/v1/ns/health/instance?clusterName=EAST&healthy=false", port)
		s.send("DELETE /nacre/v1/naming/drain?", port)
		s.send("DELETE /nacre/v1/naming/override?", port)
	}
	s.server.Audit().Written(t.Context())
	page, err := s.server.Audit().Find(t.Context(), audit.Filter{}, 0, 100)
	succeed(t, err)
	var got []string
	for _, e := range page.Entries {
		if strings.HasPrefix(e.Action, "instance.") {
			got = append(got, e.Action)
		}
	}
	if want := []string{"instance.health", "instance.register"}; !slices.Equal(got, want) {
		t.Errorf("the audit log has %q, want %q", got, want)
	}
}
