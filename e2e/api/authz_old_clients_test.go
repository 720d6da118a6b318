package api

import (
	"encoding/json"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

const (
	readDev  = "/nacos/v1/cs/configs?tenant=dev&group=g&dataId=a"
	queryDev = `{"tenant":"dev","group":"g","dataId":"a"}`
)

// startWithNetworks starts a server whose user dev is that of the network 127.0.0.0/24.
func startWithNetworks(t *testing.T, proxies ...string) *servertest.Server {
	t.Helper()
	s, _, _ := startWithDevUser(t, servertest.With(func(s *settings.Settings) {
		s.NetworkUsers, s.TrustedProxies = []string{"127.0.0.0/24=dev"}, proxies
	}))
	return s
}

// dialWithoutLogin connects a gRPC client that claims the address 127.0.0.7. The result checks a part of a response.
func dialWithoutLogin(t *testing.T, s *servertest.Server) (expect func(typ, body, want string)) {
	t.Helper()
	setup := map[string]any{"labels": map[string]string{"source": "sdk", "module": "naming"}}
	client, err := rpctest.Dial(t.Context(), s.GRPC, rpctest.Options{IP: "127.0.0.7", Setup: setup})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return func(typ, body, want string) {
		t.Helper()
		if m, err := client.Call(t.Context(), typ, json.RawMessage(body)); err != nil || !strings.Contains(string(m.Body), want) {
			t.Errorf("%s %s: got %s, %v; want %s", typ, body, m.Body, err, want)
		}
	}
}

func expectStatus(t *testing.T, s *servertest.Server, request, header, value string, want int) {
	t.Helper()
	method, path, _ := strings.Cut(request, " ")
	if got := ask(t, s, method, path, header, value, nil); got != want {
		t.Errorf("%s with %s %q: status %d, want %d", request, header, value, got, want)
	}
}

func TestNetworkActsAsItsUserAndNoMore(t *testing.T) {
	t.Parallel()
	s := startWithNetworks(t)
	expectStatus(t, s, "POST "+readDev+"&content=x", "", "", 200)
	expectStatus(t, s, "GET "+readDev, "", "", 200)
	expectStatus(t, s, "GET /nacos/v1/cs/configs?tenant=prod&group=g&dataId=a", "", "", 403)
	expectStatus(t, s, "GET "+readDev+"&username=dev&password=wrong", "", "", 403)
	expectStatus(t, s, "GET "+readDev, "X-Forwarded-For", "127.0.0.9", 403)
	expectStatus(t, s, "POST /nacos/v1/auth/login?username=dev&password=", "", "", 403)
	expectStatus(t, s, "GET /console/applications", "", "", http.StatusSeeOther)
	for _, route := range guardedRoutes(s) {
		method, path, _ := strings.Cut(route, " ")
		isForApplications := strings.HasPrefix(path, "/nacos/") && !slices.ContainsFunc([]string{"/auth/", "/console/", "/v0"}, func(part string) bool {
			return strings.Contains(path, part)
		})
		if isForApplications || slices.Contains(open, route) {
			continue
		}
		if status := ask(t, s, method, path+"?username=dev&namespaceId=dev", "", "", nil); !slices.Contains([]int{401, 403, 405}, status) {
			t.Errorf("%s is answered with %d", route, status)
		}
	}

	expect := dialWithoutLogin(t, s)
	expect("ConfigPublishRequest", `{"tenant":"dev","group":"g","dataId":"a","content":"y"}`, `"success":true`)
	expect("ConfigQueryRequest", queryDev, `"content":"y"`)
	expect("ConfigQueryRequest", `{"tenant":"prod","group":"g","dataId":"a"}`, "authorization failed")
	for action, want := range map[string]int{"login.network": 1, "config.publish": 2} {
		page, err := s.Audit().Find(t.Context(), audit.Filter{Action: action, Actor: "network 127.0.0.0/24"}, 0, 5)
		if err != nil || len(page.Entries) != want || page.Entries[0].User != "dev" {
			t.Errorf("%s in the audit log: %+v, %v", action, page.Entries, err)
		}
	}

	if _, err := s.Users().Accounts.SetRole(t.Context(), auth.Actor{User: "nacos"}, auth.RoleAdmin, false, "dev"); err != nil {
		t.Fatal(err)
	}
	expectStatus(t, s, "GET "+readDev, "", "", 403)
	dialWithoutLogin(t, s)("ConfigQueryRequest", queryDev, "User not found")
	awaitFinding(t, s, "in network-users is an administrator")
}

func awaitFinding(t *testing.T, s *servertest.Server, text string) {
	t.Helper()
	await.True(t, "a finding with "+text, func() bool {
		_, body := send(t, s, loginOf("nacos"), "GET", "/nacre/v1/findings", "")
		return strings.Contains(body, text)
	})
}

func TestNetworkFollowsTrustedProxies(t *testing.T) {
	t.Parallel()
	s := startWithNetworks(t, "127.0.0.1")
	for client, want := range map[string]int{"127.0.0.9": 404, "127.1.0.9": 403, "127.0.0.9, 127.1.0.9": 403, "127.0.0.1": 403, "unknown": 403, "": 403} {
		expectStatus(t, s, "GET "+readDev, "X-Forwarded-For", client, want)
	}
	dialWithoutLogin(t, s)("ConfigQueryRequest", queryDev, "User not found")
}

func TestRangeOfProxiesCannotPoseAsNetwork(t *testing.T) {
	t.Parallel()
	inRange := startWithNetworks(t, "127.0.0.0/30")
	for _, header := range []string{"X-Forwarded-For", "X-Real-IP"} {
		expectStatus(t, inRange, "GET "+readDev, header, "127.0.0.9", 403)
	}
	listed := startWithNetworks(t, "127.0.0.0/30", "127.0.0.1")
	expectStatus(t, listed, "GET "+readDev, "X-Forwarded-For", "127.0.0.9", 404)
	// A member of the range sends a false header through the real proxy.
	expectStatus(t, listed, "GET "+readDev, "X-Forwarded-For", "127.0.0.9, 127.0.0.2", 403)
}

func TestOldClientsAreNamedAndTheirRefusalsExplained(t *testing.T) {
	t.Parallel()
	s := start(t)
	token, err := s.Users().AccessTokens.Issue(s.Users().User("nacos"))
	if err != nil {
		t.Fatal(err)
	}
	const java, register = "Nacos-Java-Client:v1.4.2", "POST /nacos/v1/ns/instance?ip=127.0.0.1&"
	login := "&accessToken=" + token
	for range 20 {
		expectStatus(t, s, register+"port=1&serviceName=a&app=ancient", "User-Agent", "Nacos-Java-Client:v1.1.4", 403)
		expectStatus(t, s, register+"port=2&serviceName=b&app=dotted&namespaceId=shop.dev"+login, "User-Agent", java, 400)
	}
	awaitFinding(t, s, "ancient (127.0.0.1) are refused, because nacos-client before 1.2")
	awaitFinding(t, s, "register in the service shop.dev/DEFAULT_GROUP/b")
	expectStatus(t, s, register+"port=3&serviceName=c&app=clustered&clusterName=a_b"+login, "User-Agent", java, 400)
	problems := s.Ops().Clients.Diagnose(t.Context(), s.Ops().System(), "", nil, func(string) bool { return true })
	for _, app := range []string{"dotted", "clustered"} {
		if list := problems[app]; len(list) != 1 || list[0].Kind != ops.RefusedRegistration {
			t.Errorf("%s has the problems %+v", app, list)
		}
	}

	socket, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	_, port, _ := net.SplitHostPort(socket.LocalAddr().String())
	dubbo := "port=5&app=unknown&serviceName=providers:X::&metadata=" + url.QueryEscape(`{"application":"stock"}`)
	await.True(t, "three named processes", func() bool { // like an SDK, it renews what would expire
		expectStatus(t, s, register+dubbo+login, "User-Agent", java, 200)
		expectStatus(t, s, register+"port=4&serviceName=d&app=billing"+login, "User-Agent", java, 200)
		expectStatus(t, s, "GET /nacos/v1/ns/instance/list?serviceName=d&app=mailer&clientIP=127.0.1.1&udpPort="+port+login, "User-Agent", java, 200)
		processes, _ := s.Ops().Clients.Processes(t.Context(), s.Ops().System(), "")
		var got []string
		for _, p := range processes {
			got = append(got, p.App+"@"+p.IP)
		}
		slices.Sort(got)
		return slices.Equal(got, []string{"billing@127.0.0.1", "mailer@127.0.0.1", "stock@127.0.0.1"})
	})
}

func TestInvalidNamesOverGRPC(t *testing.T) {
	t.Parallel()
	s := startWithNetworks(t)
	expectStatus(t, s, "POST "+readDev+"&content=x", "", "", 200)
	expect := dialWithoutLogin(t, s)
	const invalid, forbidden = `{"tenant":"dev","group":"g","dataId":"X:1:blue,green.configurators","md5":"x"}`, `{"tenant":"prod","group":"g","dataId":"a"}`
	expect("ConfigBatchListenRequest", `{"configListenContexts":[`+invalid+`]}`, `"success":true`)
	expect("ConfigBatchListenRequest", `{"configListenContexts":[`+invalid+","+forbidden+","+queryDev+`]}`, `"changedConfigs":[{"group":"g","dataId":"a","tenant":"dev"}]`)
	expect("InstanceRequest", `{"namespace":"dev","serviceName":"订单","type":"registerInstance","instance":{"ip":"127.0.0.1","port":1}}`, "Param check invalid")
	problems := s.Ops().Clients.Diagnose(t.Context(), s.Ops().System(), "", nil, func(string) bool { return true })
	if list := problems["订单"]; len(list) != 1 || !strings.Contains(list[0].Reason, "Chinese") {
		t.Errorf("problems: %+v", problems)
	}
}
