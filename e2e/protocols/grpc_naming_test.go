package protocols

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// namingClient returns a naming client and a channel of its service pushes.
func namingClient(t *testing.T, addr string, acks bool) (*rpctest.Client, chan rpctest.ServiceInfo) {
	t.Helper()
	o, told := rpctest.NamingOptions(t, acks)
	return dial(t, addr, o), told
}

func instanceAt(port int, more fields) fields {
	i := fields{"ip": "10.0.0.1", "port": port}
	for k, v := range more {
		i[k] = v
	}
	return i
}

func service(name string, more fields) fields {
	f := fields{"namespace": "public", "groupName": "g", "serviceName": name}
	for k, v := range more {
		f[k] = v
	}
	return f
}

func TestInstanceLifecycle(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	sub, told := namingClient(t, s.GRPC, true)
	if i := rpctest.InfoOf(t, call(t, sub, "SubscribeServiceRequest", service("s", fields{"subscribe": true, "clusters": ""}))); len(i.Hosts) != 0 || i.Name != "s" || i.GroupName != "g" || i.CacheMillis != 10000 {
		t.Errorf("an unknown service: %+v", i)
	}
	pub, _ := namingClient(t, s.GRPC, true)
	m := call(t, pub, "InstanceRequest", service("s", fields{"type": "registerInstance", "instance": instanceAt(80, fields{"weight": 2.5, "metadata": fields{"a": "世界"}})}))
	if m.Type != "InstanceResponse" || m.Int("resultCode") != 200 || m.Text("type") != "registerInstance" {
		t.Fatal(m)
	}
	i := rpctest.WaitForPorts(t, told, "80 ")
	h := i.Hosts[0]
	if h.IP != "10.0.0.1" || h.Weight != 2.5 || !h.Healthy || !h.Enabled || !h.Ephemeral || h.ClusterName != "DEFAULT" || h.ServiceName != "g@@s" || h.Metadata["a"] != "世界" ||
		h.InstanceID != "10.0.0.1#80#null#g@@s" {
		t.Errorf("%+v", h)
	}
	// A query right after the registration already sees the instance.
	if i := rpctest.InfoOf(t, call(t, pub, "ServiceQueryRequest", service("s", fields{"healthyOnly": true}))); i.Ports() != "80 " {
		t.Errorf("queried %+v", i)
	}
	// A second registration on the same connection replaces the first.
	call(t, pub, "InstanceRequest", service("s", fields{"type": "registerInstance", "instance": instanceAt(81, nil)}))
	rpctest.WaitForPorts(t, told, "81 ")
	call(t, pub, "BatchInstanceRequest", service("s", fields{"type": "batchRegisterInstance", "instances": []fields{instanceAt(82, nil), instanceAt(83, fields{"clusterName": "c2"})}}))
	if i := rpctest.WaitForPorts(t, told, "82 83 "); i.LastRefTime == 0 {
		t.Errorf("%+v", i)
	}
	if i := rpctest.InfoOf(t, call(t, pub, "ServiceQueryRequest", service("s", fields{"cluster": "c2"}))); i.Ports() != "83 " || i.Clusters != "c2" {
		t.Errorf("of a cluster: %+v", i)
	}
	if m := call(t, pub, "ServiceListRequest", fields{"namespace": "public", "groupName": "g", "pageNo": 1, "pageSize": 10}); m.Int("count") != 1 || fmt.Sprint(m.Field("serviceNames")) != "[s]" {
		t.Errorf("listed %s", m)
	}
	pub.Close()
	rpctest.WaitForPorts(t, told, "")
	if m := call(t, sub, "SubscribeServiceRequest", service("s", fields{"subscribe": false, "clusters": "x"})); rpctest.InfoOf(t, m).Clusters != "x" || m.Int("resultCode") != 200 {
		t.Errorf("unsubscribed: %s", m)
	}
}

func TestDisconnectRemovesInstance(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	sub, told := namingClient(t, s.GRPC, true)
	call(t, sub, "SubscribeServiceRequest", service("s", fields{"subscribe": true}))
	pub, _ := namingClient(t, s.GRPC, true)
	call(t, pub, "InstanceRequest", service("s", fields{"type": "registerInstance", "instance": instanceAt(80, nil)}))
	rpctest.WaitForPorts(t, told, "80 ")
	pub.Close()
	rpctest.WaitForPorts(t, told, "")
}

func TestInstancesStayWhileRedirectedClientReconnects(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	sub, told := namingClient(t, s.GRPC, true)
	call(t, sub, "SubscribeServiceRequest", service("s", fields{"subscribe": true}))
	received := map[*rpctest.Client]chan rpctest.Message{}
	provide := func(port int) *rpctest.Client {
		messages := make(chan rpctest.Message, 100)
		c := dial(t, s.GRPC, rpctest.Options{Setup: rpctest.NamingSetup, Push: func(m rpctest.Message) bool { messages <- m; return true }})
		received[c] = messages
		instance := instanceAt(port, nil)
		if port != 80 {
			instance["ip"] = "127.0.2.1" // it refuses connections, so the instance stays for 10 s instead of 65 s
		}
		call(t, c, "InstanceRequest", service("s", fields{"type": "registerInstance", "instance": instance}))
		return c
	}
	comes, lost, dies := provide(80), provide(81), provide(82)
	rpctest.WaitForPorts(t, told, "80 81 82 ")
	for _, c := range []*rpctest.Client{comes, lost} {
		res, err := http.Post(s.URL+"/nacos/v3/admin/core/loader/reloadClient?redirectAddress=127.0.0.1:1&connectionId="+url.QueryEscape(c.ConnectionID), "", nil)
		if err != nil {
			t.Fatal(err)
		}
		res.Body.Close()
		if res.StatusCode != http.StatusOK {
			t.Fatal(res.Status)
		}
		next(t, received[c], "ConnectResetRequest")
		// After one round trip on the stream, the client has acknowledged the reset. After two, the server has read that.
		for range 2 {
			if err := c.Send("ConnectionSetupRequest", rpctest.NamingSetup); err != nil {
				t.Fatal(err)
			}
			next(t, received[c], "SetupAckRequest")
		}
	}
	start := clock.Mono()
	for _, c := range []*rpctest.Client{comes, lost, dies} {
		c.Close()
	}
	if i := await.Receive(t, "a push", told); i.Ports() != "80 81 " {
		t.Errorf("when they were gone there were %s", i.Ports())
	}
	provide(80) // the client returns on a new connection
	for {
		i := await.Receive(t, "a push", told)
		if i.Ports() == "80 81 " {
			continue
		}
		if took := clock.Mono().Sub(start); i.Ports() != "80 " || took < 9*time.Second {
			t.Errorf("after %s there were %s", took, i.Ports())
		}
		return
	}
}

func TestPersistentInstancesSurviveDisconnectAndRestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := servertest.Start(t, servertest.InDir(dir))
	c, _ := namingClient(t, s.GRPC, true)
	if m := call(t, c, "PersistentInstanceRequest", service("p", fields{"type": "registerInstance", "instance": instanceAt(80, fields{"ephemeral": false})})); m.Int("resultCode") != 200 {
		t.Fatal(m)
	}
	if m := call(t, c, "InstanceRequest", service("p", fields{"type": "registerInstance", "instance": instanceAt(81, nil)})); m.Int("resultCode") != 400 ||
		m.Text("message") != "errCode: 400, errMsg: Current service g@@p is persistent service, can't register ephemeral instance. " {
		t.Errorf("the other kind: %s", m)
	}
	c.Close()
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}
	s = servertest.Start(t, servertest.InDir(dir))
	c, _ = namingClient(t, s.GRPC, true)
	if i := rpctest.InfoOf(t, call(t, c, "ServiceQueryRequest", service("p", nil))); i.Ports() != "80 " || i.Hosts[0].Ephemeral {
		t.Errorf("after the restart: %+v", i)
	}
	for range 2 { // deregistering a missing instance succeeds
		if m := call(t, c, "PersistentInstanceRequest", service("p", fields{"type": "deregisterInstance", "instance": instanceAt(80, nil)})); m.Int("resultCode") != 200 {
			t.Error(m)
		}
	}
	if i := rpctest.InfoOf(t, call(t, c, "ServiceQueryRequest", service("p", nil))); len(i.Hosts) != 0 {
		t.Errorf("after it was taken away: %+v", i)
	}
}

func TestInvalidNamingRequestsAreRejected(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	c, _ := namingClient(t, s.GRPC, true)
	plain := dial(t, s.GRPC, rpctest.Options{})
	for name, tt := range map[string]struct {
		client *rpctest.Client
		typ    string
		body   fields
		code   int
	}{
		"no service":                   {c, "InstanceRequest", fields{"type": "registerInstance", "instance": instanceAt(80, nil)}, 500},
		"a name with @@":               {c, "ServiceQueryRequest", service("a@@b", nil), 400},
		"an unknown type":              {c, "InstanceRequest", service("s", fields{"type": "x", "instance": instanceAt(80, nil)}), 400},
		"no instance":                  {c, "InstanceRequest", service("s", fields{"type": "registerInstance"}), 400},
		"no instances":                 {c, "BatchInstanceRequest", service("s", fields{"type": "batchRegisterInstance"}), 500},
		"a batch of another type":      {c, "BatchInstanceRequest", service("s", fields{"type": "registerInstance", "instances": []fields{}}), 400},
		"a port that is none":          {c, "InstanceRequest", service("s", fields{"type": "registerInstance", "instance": instanceAt(70000, nil)}), 400},
		"a weight that is no number":   {c, "InstanceRequest", service("s", fields{"type": "registerInstance", "instance": instanceAt(80, fields{"weight": "x"})}), 502},
		"beats that contradict":        {c, "InstanceRequest", service("s", fields{"type": "registerInstance", "instance": instanceAt(80, fields{"metadata": fields{"preserved.heart.beat.interval": "9000", "preserved.heart.beat.timeout": "1000"}})}), 400},
		"metadata beyond the limit":    {c, "InstanceRequest", service("s", fields{"type": "registerInstance", "instance": instanceAt(80, fields{"metadata": fields{"a": strings.Repeat("x", 70_000)}})}), 400},
		"a connection of another kind": {plain, "InstanceRequest", service("s", fields{"type": "registerInstance", "instance": instanceAt(80, nil)}), -401},
		"subscribing on such a one":    {plain, "SubscribeServiceRequest", service("s", fields{"subscribe": true}), -401},
		"a subscription of nothing":    {c, "SubscribeServiceRequest", service("", fields{"subscribe": true}), 500},
		"persistent, unknown type":     {c, "PersistentInstanceRequest", service("s", fields{"type": "x", "instance": instanceAt(1, nil)}), 400},
		"persistent, no instance":      {c, "PersistentInstanceRequest", service("s", fields{"type": "registerInstance"}), 400},
		"persistent, invalid port":     {c, "PersistentInstanceRequest", service("s", fields{"type": "registerInstance", "instance": instanceAt(70000, fields{"ip": "127.0.0.1"})}), 400},
	} {
		m := call(t, tt.client, tt.typ, tt.body)
		if code := m.Int("errorCode"); code != tt.code && m.Int("resultCode") != tt.code {
			t.Errorf("%s: %s", name, m)
		}
	}
	if m := call(t, plain, "ServiceQueryRequest", service("s", nil)); m.Int("resultCode") != 200 {
		t.Errorf("asking works on any connection: %s", m)
	}
}

// Some clients resubscribe after a reconnect and ignore the response, so they need a push.
func TestSubscribeAlsoPushesCurrentState(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	pub, _ := namingClient(t, s.GRPC, true)
	mustCall(t, pub, "InstanceRequest", service("s", fields{"type": "registerInstance", "instance": instanceAt(80, nil)}))
	sub, told := namingClient(t, s.GRPC, true)
	for range 2 { // also for a repeated subscription
		answer := rpctest.InfoOf(t, mustCall(t, sub, "SubscribeServiceRequest", service("s", fields{"subscribe": true})))
		if i := rpctest.WaitForPorts(t, told, "80 "); i.LastRefTime != answer.LastRefTime {
			t.Errorf("told of %d, answered %d", i.LastRefTime, answer.LastRefTime)
		}
	}
	mustCall(t, sub, "SubscribeServiceRequest", service("none", fields{"subscribe": true}))
	if i := rpctest.WaitForPorts(t, told, ""); i.Name != "none" { // also for an unknown service
		t.Errorf("told of %+v", i)
	}
}

// The Java SDK never acknowledges the SetupAckRequest, which must not block a large first push.
func TestFirstPushMayBeLarge(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	sub, told := namingClient(t, s.GRPC, true)
	pub, _ := namingClient(t, s.GRPC, true)
	instances, want := make([]fields, 1000), "" // more than 300 KiB
	for i := range instances {
		instances[i] = instanceAt(i+1, nil)
		want += fmt.Sprint(i+1, " ")
	}
	call(t, pub, "BatchInstanceRequest", service("s", fields{"type": "batchRegisterInstance", "instances": instances}))
	call(t, sub, "SubscribeServiceRequest", service("s", fields{"subscribe": true})) // also causes a push
	rpctest.WaitForPorts(t, told, want)
	call(t, pub, "BatchInstanceRequest", service("s", fields{"type": "batchRegisterInstance", "instances": instances[:1]}))
	rpctest.WaitForPorts(t, told, "1 ")
}

func TestCacheMillisFollowsSwitch(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	c, _ := namingClient(t, s.GRPC, true)
	for _, want := range []string{"10000", "30000", "10000"} {
		if err := s.Naming().SetSwitch(t.Context(), naming.Actor{User: "alice"}, "pushCacheMillis", want, false); err != nil {
			t.Fatal(err)
		}
		if got := rpctest.InfoOf(t, call(t, c, "ServiceQueryRequest", service("s", nil))); fmt.Sprint(got.CacheMillis) != want {
			t.Errorf("clients are to ask again after %d ms, not %s", got.CacheMillis, want)
		}
	}
}
