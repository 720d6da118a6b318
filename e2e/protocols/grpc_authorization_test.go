package protocols

import (
	"context"
	"fmt"
	"maps"
	"net"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

const password = "correct horse battery staple"

// startAuthServer starts a server with authentication on and a user "shop" who can read and write the default
// namespace.
func startAuthServer(t *testing.T) *servertest.Server {
	s := servertest.Start(t, servertest.AdminPassword(password), servertest.With(func(s *settings.Settings) { s.Auth = true }))
	by := auth.Actor{User: "nacos"}
	if err := s.Users().Accounts.AddUser(t.Context(), by, "shop", password, "shops"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Users().Accounts.Permit(t.Context(), by, false, auth.Permission{Role: "shops", Resource: "public:*:*", Action: auth.ReadWrite}); err != nil {
		t.Fatal(err)
	}
	return s
}

func callAs(t *testing.T, c *rpctest.Client, name, password, typ string, body any) rpctest.Message {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), await.Limit)
	defer cancel()
	m, err := c.CallWith(ctx, typ, map[string]string{"username": name, "password": password}, body)
	if err != nil {
		t.Fatalf("%s: %v", typ, err)
	}
	return m
}

func TestEveryRequestTypeChecksPermissions(t *testing.T) {
	t.Parallel()
	s := startAuthServer(t)
	token, _, err := s.Users().APITokens.Create(t.Context(), auth.Actor{User: "nacos"}, auth.TokenRequest{Owner: "nacos", Name: "reader", Access: apitoken.AccessRead, Namespaces: []string{"prod"}})
	if err != nil {
		t.Fatal(err)
	}
	name := fields{"tenant": "prod", "group": "g", "dataId": "a"}
	body := fields{ // valid for every type
		"content": "x", "configListenContexts": []fields{name}, "groupKeyPattern": "prod>>g>>*", "watchType": "WATCH",
		"namespace": "prod", "groupName": "g", "serviceName": "a", "type": "registerInstance", "instance": fields{"ip": "127.0.0.1", "port": 1}, "subscribe": true,
		"lockInstance": fields{"key": "a", "lockType": "NACOS_LOCK", "expiredTime": 1000}, "lockOperationEnum": "ACQUIRE",
		"namespaceId": "prod", "mcpName": "a", "agentName": "a", "promptKey": "a",
	}
	maps.Copy(body, name)
	reads := regexp.MustCompile("Query|Listen|Watch|Subscribe|List")
	setup := rpctest.JavaSetup("test")
	setup["labels"] = map[string]string{"source": "sdk", "module": "ai"} // can also do all that module=naming can
	c := dial(t, s.GRPC, rpctest.Options{Setup: setup})
	for _, typ := range s.RequestTypes() {
		if typ == "HealthCheckRequest" {
			continue
		}
		if body["type"] = "registerInstance"; strings.HasSuffix(typ, "EndpointRequest") {
			body["type"] = "registerEndpoint"
		}
		if m := callAs(t, c, "shop", password, typ, body); (m.Int("errorCode") == 403) == (typ == "LockOperationRequest") {
			t.Errorf("%s in another namespace: %s", typ, m)
		}
		if m := callAs(t, c, "nacos", token, typ, body); (m.Int("errorCode") == 403) == reads.MatchString(typ) {
			t.Errorf("%s with a read-only token: %s", typ, m)
		}
	}
}

func TestLockoutUsesSocketAddressNotClaimedIP(t *testing.T) {
	t.Parallel()
	s := startAuthServer(t)
	c := dial(t, s.GRPC, rpctest.Options{IP: "10.0.0.7"})
	for i := range 20 {
		if m := callAs(t, c, "shop", fmt.Sprint("guess ", i), "ConfigQueryRequest", fields{"dataId": "a", "group": "g"}); m.Int("errorCode") != 403 {
			t.Fatal(m)
		}
	}
	if _, err := s.Users().Clients.Check(t.Context(), "shop", password, "10.0.0.7"); err != nil {
		t.Errorf("who was named is locked out: %v", err)
	}
	if _, err := s.Users().Clients.Check(t.Context(), "shop", password, "127.0.0.1"); fault.CodeOf(err) != auth.CodeLocked {
		t.Errorf("who guessed may go on: %v", err)
	}
}

func TestClientIsNotifiedOnlyOfReadableConfigs(t *testing.T) {
	t.Parallel()
	s := startAuthServer(t)
	pushes := make(chan rpctest.Message, 10)
	c := dial(t, s.GRPC, rpctest.Options{Push: func(m rpctest.Message) bool { pushes <- m; return true }})
	next(t, pushes, "SetupAckRequest")
	both := fields{"listen": true, "configListenContexts": []fields{{"dataId": "a", "group": "g", "tenant": "", "md5": ""}, {"dataId": "a", "group": "g", "tenant": "prod", "md5": ""}}}
	if m := callAs(t, c, "shop", password, "ConfigBatchListenRequest", both); m.Int("resultCode") != 200 {
		t.Fatal(m)
	}
	one := fields{"listen": true, "configListenContexts": []fields{{"dataId": "a", "group": "g", "tenant": "prod", "md5": ""}}}
	if m := callAs(t, c, "shop", password, "ConfigBatchListenRequest", one); m.Int("errorCode") != 403 {
		t.Errorf("nothing of what it asks for may be read: %s", m)
	}
	for _, tenant := range []string{"prod", ""} {
		if m := callAs(t, c, "nacos", password, "ConfigPublishRequest", fields{"dataId": "a", "group": "g", "tenant": tenant, "content": "x"}); m.Int("resultCode") != 200 {
			t.Fatal(m)
		}
	}
	if m := await.Receive(t, "a push", pushes); m.Type != "ConfigChangeNotifyRequest" || m.Text("tenant") != "" {
		t.Errorf("it was told of %s", m)
	}
}

func TestLabelOfConnectionNamesEmergency(t *testing.T) {
	t.Parallel()
	s := startAuthServer(t)
	if err := s.Requests().SetPolicy(t.Context(), review.Actor{User: "nacos"}, "public", true); err != nil {
		t.Fatal(err)
	}
	plain := dial(t, s.GRPC, rpctest.Options{})
	labeled := dial(t, s.GRPC, rpctest.Options{Setup: map[string]any{"labels": map[string]string{"app_nacre_reason": "deployment"}}})
	for _, typ := range []string{"ConfigPublishRequest", "ConfigRemoveRequest"} {
		change := fields{"dataId": "a", "group": "g", "content": "x"}
		if m := callAs(t, plain, "nacos", password, typ, change); m.Int("resultCode") == 200 || !strings.Contains(m.Text("message"), "nacre_reason") {
			t.Errorf("without a reason: %s", m)
		}
		if m := callAs(t, labeled, "nacos", password, typ, change); m.Int("resultCode") != 200 {
			t.Errorf("with the label: %s", m)
		}
	}
}

func TestDeletingUserDisconnectsClient(t *testing.T) {
	t.Parallel()
	s := startAuthServer(t)
	c := dial(t, s.GRPC, rpctest.Options{Setup: fields{"clientVersion": "Nacos-Java-Client:v3.1.0", "tenant": "", "labels": fields{"source": "sdk", "module": "naming"}, "abilityTable": fields{}}})
	k := naming.Key{Namespace: "public", Group: "G", Name: "s"}
	body := fields{"namespace": "public", "groupName": "G", "serviceName": "s", "type": "registerInstance", "instance": fields{"ip": "10.0.0.1", "port": 80}}
	if m := callAs(t, c, "shop", password, "InstanceRequest", body); m.Int("resultCode") != 200 {
		t.Fatal(m)
	}
	if err := s.Users().Accounts.RemoveUser(t.Context(), auth.Actor{User: "nacos"}, "shop"); err != nil {
		t.Fatal(err)
	}
	await.Receive(t, "the end of the stream", c.Ended())
	await.True(t, "its instance is removed", func() bool { return len(s.Naming().Lookup(k, naming.Query{}).Hosts) == 0 })
}

// permit grants the role "shops" read and write access to a resource, or revokes it if `take` is true.
func permit(t *testing.T, s *servertest.Server, take bool, resource string) {
	t.Helper()
	n, err := s.Users().Accounts.Permit(t.Context(), auth.Actor{User: "nacos"}, take, auth.Permission{Role: "shops", Resource: resource, Action: auth.ReadWrite})
	if err != nil || n != 1 {
		t.Fatal(n, err)
	}
}

func TestRevokingPermissionStopsPushes(t *testing.T) {
	t.Parallel()
	s := startAuthServer(t)
	permit(t, s, false, "prod:*:*")
	pushes := make(chan rpctest.Message, 100)
	c := dial(t, s.GRPC, rpctest.Options{
		Setup: fields{"clientVersion": "Nacos-Java-Client:v3.1.0", "tenant": "", "labels": fields{"source": "sdk", "module": "naming"}, "abilityTable": fields{}},
		Push:  func(m rpctest.Message) bool { pushes <- m; return true },
	})
	ask := func(typ string, body fields) rpctest.Message {
		t.Helper()
		return callAs(t, c, "shop", password, typ, body)
	}
	withheld := false
	next := func(typ, in string) { // skips other pushes, including resent ones
		t.Helper()
		for {
			m := await.Receive(t, "a "+typ+" with "+in, pushes)
			if m.Type == typ && strings.Contains(string(m.Body), in) {
				return
			}
			if withheld && strings.Contains(string(m.Body), "secret") {
				t.Fatalf("was sent %s", m)
			}
		}
	}
	service := func(subscribe bool) fields {
		return fields{"namespace": "prod", "groupName": "G", "serviceName": "s", "subscribe": subscribe, "clusters": ""}
	}
	listen := func(listen bool) fields {
		return fields{"listen": listen, "configListenContexts": []fields{{"dataId": "secret", "group": "g", "tenant": "prod", "md5": ""}, {"dataId": "open", "group": "g", "tenant": "", "md5": ""}}}
	}
	watch := func(kind string) fields {
		return fields{"groupKeyPattern": "prod>>g>>*", "watchType": kind, "initializing": false, "receivedGroupKeys": []string{}}
	}
	for typ, body := range map[string]fields{"SubscribeServiceRequest": service(true), "ConfigBatchListenRequest": listen(true), "ConfigFuzzyWatchRequest": watch("WATCH")} {
		if m := ask(typ, body); m.Int("resultCode") != 200 {
			t.Fatal(m)
		}
	}
	register := func(name string, port int) {
		t.Helper()
		err := s.Naming().RegisterPersistent(t.Context(), naming.Actor{}, naming.Key{Namespace: "prod", Group: "G", Name: name}, naming.Instance{IP: "10.0.0.1", Port: port, Weight: 1, Healthy: true, Enabled: true})
		if err != nil {
			t.Fatal(err)
		}
	}
	publish := func(ns, id string) {
		t.Helper()
		if _, err := s.Configs().Publish(t.Context(), journal.Actor{}, config.PublishRequest{Key: config.Key{Namespace: ns, Group: "g", DataID: id}, Content: []byte(id)}); err != nil {
			t.Fatal(err)
		}
	}
	register("s", 1001)
	next("NotifySubscriberRequest", "1001")

	permit(t, s, true, "prod:*:*")
	withheld = true
	register("s", 1002)
	publish("prod", "secret") // the call to `next` fails if this is pushed
	publish("public", "open")
	next("ConfigChangeNotifyRequest", "open")
	if m := ask("SubscribeServiceRequest", service(true)); m.Int("errorCode") != 403 {
		t.Errorf("subscribing goes on: %s", m)
	}

	permit(t, s, false, "prod:*:*")
	withheld = false
	next("NotifySubscriberRequest", "1002") // the withheld changes arrive now
	next("ConfigChangeNotifyRequest", "secret")
	permit(t, s, true, "prod:*:*")
	for _, one := range []struct {
		typ  string
		body fields
	}{
		{"SubscribeServiceRequest", service(false)}, {"ConfigBatchListenRequest", listen(false)}, {"ConfigFuzzyWatchRequest", watch("CANCEL_WATCH")},
	} {
		m := callAs(t, c, "shop", password, one.typ, one.body)
		if m.Int("resultCode") != 200 || strings.Contains(string(m.Body), "10.0.0.1") {
			t.Errorf("%s is answered with %s", one.typ, m)
		}
	}
	if l := s.Naming().Queries.Subscribers(naming.Key{Namespace: "prod", Group: "G", Name: "s"}); len(l) != 0 {
		t.Errorf("%d subscribe still", len(l))
	}
}

// TestOnlyWritersDeregisterForOtherConnections uses an instance whose client is moving to another connection.
func TestOnlyWritersDeregisterForOtherConnections(t *testing.T) {
	t.Parallel()
	s := startAuthServer(t)
	k := naming.Key{Namespace: "prod", Group: "G", Name: "s"}
	ln, err := net.Listen("tcp", "127.0.0.1:0") // the server may check whether the instance is reachable
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	port := ln.Addr().(*net.TCPAddr).Port
	before := s.Naming().Open(naming.Client{ID: "before"}, nil)
	if err := before.Register(k, naming.Instance{IP: "127.0.0.1", Port: port, Weight: 1, Healthy: true, Enabled: true}); err != nil {
		t.Fatal(err)
	}
	before.MarkMoving()
	c, _ := namingClient(t, s.GRPC, true)
	for _, one := range []struct {
		may  bool
		left int
	}{{false, 1}, {true, 0}} {
		if one.may {
			permit(t, s, false, "prod:*:*")
		}
		m := callAs(t, c, "shop", password, "InstanceRequest", fields{
			"namespace": k.Namespace, "groupName": k.Group, "serviceName": k.Name, "type": "deregisterInstance", "instance": fields{"ip": "127.0.0.1", "port": port},
		})
		if done := m.Int("resultCode") == 200; done != one.may {
			t.Fatal(m)
		}
		if n := len(s.Naming().Instances(k, "")); n != one.left {
			t.Errorf("permitted: %t; %d instances are left, want %d", one.may, n, one.left)
		}
	}
}
