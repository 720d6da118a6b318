package rpc

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

func TestServerCheckNeedsNoSetup(t *testing.T) {
	t.Parallel()
	_, addr := startServer(t)
	p := connectClient(t, addr, false, rpctest.Options{NoSetup: true})
	m := p.call("ServerCheckRequest", `{"requestId":"77"}`)
	want := regexp.MustCompile(`^\{"resultCode":200,"errorCode":0,"connectionId":"\d{13}_127\.0\.0\.1_\d+","supportAbilityNegotiation":true,"success":true\}$`)
	if m.Type != "ServerCheckResponse" || m.ClientIP != "" || m.Headers != nil || !want.Match(m.Body) || m.Text("connectionId") != p.ConnectionID {
		t.Errorf("%+v %s", m, m.Body)
	}
}

func TestSetupIsAcknowledgedOnlyWithAbilityTable(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t)
	for _, r := range []struct {
		name      string
		abilities any
		acked     bool
	}{
		{"a table", map[string]bool{"fuzzyWatch": true}, true},
		{"an empty table", map[string]bool{}, true},
		{"none, as Go and C#, whose reader ends when it is sent one", nil, false},
	} {
		t.Run(r.name, func(t *testing.T) {
			p := connectClient(t, addr, false, rpctest.Options{Setup: setupWith(r.abilities, sdk)})
			s.Conn(p.ConnectionID).Reset("", "", nil) // arrives after anything sent earlier
			first := await.Receive(t, "a message", p.sent)
			if (first.Type == "SetupAckRequest") != r.acked {
				t.Fatal(first)
			}
			if r.acked && (first.Field("requestId") != nil || first.Field("abilityTable") == nil || first.Field("headers") == nil) {
				t.Error(first)
			}
			if table, _ := first.Field("abilityTable").(map[string]any); r.acked && (table["lock"] != true || table["mcp"] != true || table["radV1"] != false) {
				t.Errorf("abilities %v: each one that SDKs know must be there", table)
			}
		})
	}
}

func TestRequestChecksRunInNacosOrder(t *testing.T) {
	t.Parallel()
	var starting atomic.Bool
	_, addr := startServer(t, func(cfg *Config) {
		cfg.Ready = func() error {
			if starting.Load() {
				return fault.New(fault.Unavailable, "starting")
			}
			return nil
		}
	})
	stranger := connectClient(t, addr, false, rpctest.Options{NoSetup: true})
	client := connectClient(t, addr, false, rpctest.Options{})
	for _, r := range []struct {
		name     string
		starting bool
		p        *testClient
		typ      string
		body     string
		code     int
	}{
		{"a type between servers while starting", true, stranger, "DistroDataRequest", `{}`, 502},
		{"a type between servers from a client", false, client, "ServerReloadRequest", `{}`, 502},
		{"ConfigChangeClusterSyncRequest from a client", false, client, "ConfigChangeClusterSyncRequest", `{}`, 502},
		{"MemberReportRequest from a client", false, client, "MemberReportRequest", `{}`, 502},
		{"ServerLoaderInfoRequest from a client", false, client, "ServerLoaderInfoRequest", `{}`, 502},
		{"a server check while starting", true, stranger, "ServerCheckRequest", `{}`, 300},
		{"a request while starting", true, client, "ConfigQueryRequest", `{"dataId":"a","group":"g"}`, 300},
		{"an unknown type while starting", true, client, "NoSuchRequest", `{}`, 300},
		{"an unknown type of a stranger", false, stranger, "NoSuchRequest", `{}`, 302},
		{"an unknown type", false, client, "NoSuchRequest", `{}`, 302},
		{"a blank type", false, client, "", `{}`, 302},
		{"a response", false, client, "ConfigQueryResponse", `{}`, 302},
		{"an old acknowledgement", false, client, "PushAckRequest", `{"requestId":"1","success":true}`, 302},
		{"a push", false, client, "ConfigChangeNotifyRequest", `{}`, 302},
		{"an introduction that is no stream's", false, client, "ConnectionSetupRequest", `{}`, 302},
		{"a health check of a stranger", false, stranger, "HealthCheckRequest", `{}`, 301},
		{"a query of a stranger that can't be read", false, stranger, "ConfigQueryRequest", `{`, 301},
		{"a query that can't be read", false, client, "ConfigQueryRequest", `{`, 502},
		{"an empty body", false, client, "ConfigQueryRequest", ``, 502},
		{"an object for a text", false, client, "ConfigQueryRequest", `{"dataId":{},"group":"g"}`, 502},
		{"a text that is no truth value", false, client, "ConfigBatchListenRequest", `{"listen":"x"}`, 502},
	} {
		starting.Store(r.starting)
		m := r.p.call(r.typ, r.body)
		if m.Type != "ErrorResponse" || m.Int("resultCode") != 500 || m.Int("errorCode") != r.code || m.Field("success") != false || m.Text("message") == "" || m.Field("requestId") != nil {
			t.Errorf("%s: %s, want an ErrorResponse with 500 and %d", r.name, m, r.code)
		}
		if r.code == 300 && m.Text("message") != "Server is starting,please try later." {
			t.Errorf("%s: %s", r.name, m)
		}
	}
	starting.Store(false)
	if m := client.call("HealthCheckRequest", `{}`); m.Type != "HealthCheckResponse" || string(m.Body) != okBody {
		t.Error(m)
	}
}

func TestStreamOpenedDuringStartupClosesCleanly(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t, func(cfg *Config) { cfg.Ready = func() error { return errors.New("starting") } })
	p := connectClient(t, addr, false, rpctest.Options{NoSetup: true})
	if err := p.Open(); err != nil {
		t.Fatal(err)
	}
	if err := p.Send("ConnectionSetupRequest", rpctest.JavaSetup("a")); err != nil {
		t.Fatal(err)
	}
	if err := p.waitEnd(); !errors.Is(err, io.EOF) || len(p.sent) != 0 {
		t.Errorf("it ended with %v, after %d messages, want status 0 and none", err, len(p.sent))
	}
	waitOpen(t, s, 0)
}

func TestSecondSetupIsAcknowledgedAndIgnored(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t)
	p := connectClient(t, addr, false, rpctest.Options{})
	p.next("SetupAckRequest")
	p.call("ConfigBatchListenRequest", `{"configListenContexts":[{"dataId":"a","group":"g","md5":""}]}`)
	before := s.Conn(p.ConnectionID)
	if err := p.Send("ConnectionSetupRequest", rpctest.JavaSetup("another")); err != nil {
		t.Fatal(err)
	}
	p.next("SetupAckRequest")
	if c := s.Conn(p.ConnectionID); c != before || c.Client.App != "test" {
		t.Error("it is another client now")
	}
	p.call("ConfigPublishRequest", `{"dataId":"a","group":"g","content":"x"}`)
	p.next("ConfigChangeNotifyRequest")
}

func TestNewStreamReplacesStreamOfSilentClient(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t)
	p := connectClient(t, addr, true, rpctest.Options{})
	before := s.Conn(p.ConnectionID)
	if err := p.Open(); err != nil {
		t.Fatal(err)
	}
	if err := p.Send("ConnectionSetupRequest", rpctest.JavaSetup("again")); err != nil {
		t.Fatal(err)
	}
	p.next("ClientDetectionRequest")
	monitorAfter(s, takeoverWait)
	await.Until(t, func() error {
		if c := s.Conn(p.ConnectionID); c == nil || c == before {
			return errors.New("it was not taken over")
		}
		return nil
	})
	waitRegistered(t, s, 1)
	if n := s.sdks.Load(); n != 1 || before.Open() {
		t.Errorf("%d clients are counted", n)
	}
	if m := p.call("HealthCheckRequest", `{}`); m.Int("resultCode") != 200 {
		t.Error(m)
	}
}

// TestSecondClientOnConnectionIsRejected simulates a proxy that multiplexes two clients over one HTTP/2
// connection.
func TestSecondClientOnConnectionIsRejected(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t)
	first := connectClient(t, addr, false, rpctest.Options{})
	before := s.Conn(first.ConnectionID)
	if err := first.Open(); err != nil {
		t.Fatal(err)
	}
	if err := first.Send("ConnectionSetupRequest", rpctest.JavaSetup("second")); err != nil {
		t.Fatal(err)
	}
	err := first.waitEnd()
	if status.Code(err) != codes.FailedPrecondition || !strings.Contains(err.Error(), "another client already uses this HTTP/2 connection") {
		t.Errorf("the second client got %v", err)
	}
	if c := s.Conn(first.ConnectionID); c != before || !before.Open() {
		t.Error("the first client lost its connection")
	}
	if m := first.call("HealthCheckRequest", `{}`); m.Int("resultCode") != 200 {
		t.Error(m)
	}
}

func TestDisconnectRemovesClientAndListeners(t *testing.T) {
	t.Parallel()
	domains := memoryDomains()
	s, addr := startOn(t, domains)
	key := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	for name, leave := range map[string]func(p *testClient){
		"it closes its side, as Java": func(p *testClient) {
			if err := p.CloseSend(); err != nil {
				t.Fatal(err)
			}
			if err := p.waitEnd(); !errors.Is(err, io.EOF) {
				t.Errorf("answered with %v, want status 0", err)
			}
			if m := p.call("HealthCheckRequest", `{}`); m.Int("errorCode") != 301 {
				t.Errorf("a client without a stream: %s", m)
			}
		},
		"it cancels and closes, as Go and Python": func(p *testClient) { p.Close() },
	} {
		t.Run(name, func(t *testing.T) {
			p := connectClient(t, addr, false, rpctest.Options{})
			p.call("ConfigBatchListenRequest", `{"configListenContexts":[{"dataId":"a","group":"g","md5":""}]}`)
			if n := len(domains.Delivery.ListeningsOfConfig(key)); n != 1 {
				t.Fatalf("%d listen", n)
			}
			leave(p)
			waitRegistered(t, s, 0)
			await.Until(t, func() error {
				if n := len(domains.Delivery.ListeningsOfConfig(key)); n != 0 {
					return fmt.Errorf("%d listen still", n)
				}
				return nil
			})
		})
	}
}

func TestSilentClientsGetDetectionRequest(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t)
	lively := connectClient(t, addr, false, rpctest.Options{})
	odd := connectClient(t, addr, true, rpctest.Options{Setup: setupWith(nil, sdk)})
	mute := connectClient(t, addr, true, rpctest.Options{})
	busy := connectClient(t, addr, true, rpctest.Options{})
	monitorAfterActivity(s, silenceTimeout-time.Second)
	for _, c := range s.Conns() {
		if c.detecting.Load() {
			t.Error("a client was asked before its time")
		}
	}
	monitorAfter(s, silenceTimeout+time.Second)
	for _, p := range []*testClient{lively, odd, mute, busy} {
		m := p.next("ClientDetectionRequest")
		if id := m.Text("requestId"); !regexp.MustCompile(`^\d+$`).MatchString(id) || m.Field("headers") == nil {
			t.Error(m)
		}
		if p == odd { // the Go SDK acknowledges every push with a NotifySubscriberResponse and success=false
			if err := p.Send("NotifySubscriberResponse", []byte(`{"requestId":"`+m.Text("requestId")+`","resultCode":200,"success":false}`)); err != nil {
				t.Fatal(err)
			}
		}
	}
	busy.call("HealthCheckRequest", `{}`) // a request also counts as activity
	await.Until(t, func() error {
		for _, p := range []*testClient{lively, odd} {
			if c := s.Conn(p.ConnectionID); c == nil || c.detecting.Load() {
				return errors.New("its answer was not heard")
			}
		}
		return nil
	})
	if c := s.Conn(mute.ConnectionID); c == nil || !c.detecting.Load() {
		t.Fatal("it was given up before its time")
	}
	monitorAfter(s, detectTimeout+time.Second) // the response deadline has passed
	_ = mute.waitEnd()
	if m := lively.call("HealthCheckRequest", `{}`); m.Int("resultCode") != 200 {
		t.Error(m)
	}
	for name, p := range map[string]*testClient{"lively": lively, "odd": odd, "busy": busy} {
		if s.Conn(p.ConnectionID) == nil {
			t.Errorf("the %s client was closed", name)
		}
	}
	waitRegistered(t, s, 3)
	if n := s.Stats().TimedOut; n != 1 {
		t.Errorf("%d were closed", n)
	}
}

// The other tests call the monitor themselves. This one checks that Run does.
func TestRunDisconnectsSilentClient(t *testing.T) {
	t.Parallel()
	Simulate(t, func(t *testing.T, s Simulated) {
		p := connectClient(t, "pipe", true, rpctest.Options{Dial: s.Dial})
		time.Sleep(silenceTimeout + detectTimeout - tick) // not a wait: simulated silence
		if p.next("ClientDetectionRequest"); s.Conn(p.ConnectionID) == nil {
			t.Fatal("disconnected before the timeout")
		}
		time.Sleep(3 * tick) // not a wait: simulated silence
		if st := s.Stats(); st.Registered != 0 || st.TimedOut != 1 {
			t.Errorf("after the timeout: %+v", st)
		}
	})
}

func TestHyperfIsNotCheckedBetweenItsHealthChecks(t *testing.T) {
	t.Parallel()
	s, addr := startOn(t, withNaming())
	setup := setupWith(map[string]bool{}, map[string]string{"source": "sdk", "module": "naming"})
	setup["clientVersion"] = "Nacos-Hyperf-Client:v3.1"
	owner := connectClient(t, addr, true, rpctest.Options{Setup: setup})
	owner.call("InstanceRequest", `{"namespace":"public","serviceName":"s","groupName":"g","type":"registerInstance","instance":{"ip":"127.0.0.5","port":1}}`)
	monitorAfterActivity(s, 11*time.Second)
	if s.Conn(owner.ConnectionID).detecting.Load() {
		t.Error("a detection request was sent")
	}
	monitorAfterActivity(s, silenceTimeout+tick)
	owner.next("ClientDetectionRequest")
}

// The instances of a dead client must be removed within 15 s of its last activity, because other clients keep
// calling them.
func TestClientsWithInstancesAreCheckedSooner(t *testing.T) {
	t.Parallel()
	domains := withNaming()
	s, addr := startOn(t, domains)
	names := setupWith(map[string]bool{}, map[string]string{"source": "sdk", "module": "naming"})
	owner, other := connectClient(t, addr, true, rpctest.Options{Setup: names}), connectClient(t, addr, true, rpctest.Options{Setup: names})
	k := naming.Key{Namespace: "public", Group: "g", Name: "s"}
	owner.call("InstanceRequest", `{"namespace":"public","serviceName":"s","groupName":"g","type":"registerInstance","instance":{"ip":"10.0.0.1","port":1}}`)
	before := recordActivity(s)
	monitorAt(s, before+int64(ownerSilenceTimeout+tick))
	owner.next("ClientDetectionRequest")
	monitorAt(s, before+int64(detectTimeout/2))
	if n := len(domains.Naming.Lookup(k, naming.Query{}).Hosts); n != 1 {
		t.Errorf("%d instances are there before its time is over", n)
	}
	now := s.mono()
	s.Conn(other.ConnectionID).link.active.Store(now) // real time must not add to its silence
	monitorAt(s, now+int64(detectTimeout+time.Second))
	_ = owner.waitEnd()
	if ownerSilenceTimeout+tick+detectTimeout+tick > 15*time.Second {
		t.Error("that is more than 15 s")
	}
	if c := s.Conn(other.ConnectionID); c == nil || c.detecting.Load() {
		t.Error("the one that registered nothing was asked, too")
	}
}

// A client that is still reading a large push can't be sent a detection request, but gets the same time to
// show activity.
func TestClientWithUnreadPushesGetsFullTimeout(t *testing.T) {
	t.Parallel()
	s, addr := startOn(t, withNaming())
	p := connectClient(t, addr, true, rpctest.Options{Setup: setupWith(map[string]bool{}, map[string]string{"source": "sdk", "module": "naming"})})
	p.call("InstanceRequest", `{"namespace":"public","serviceName":"s","groupName":"g","type":"registerInstance","instance":{"ip":"10.0.0.1","port":1}}`)
	long := payload.Encode("NotifySubscriberRequest", "", []byte(`{"requestId":"1","x":"`+strings.Repeat("x", maxUnread)+`"}`))
	if !s.Conn(p.ConnectionID).ask(s.nextID(), long, time.Minute, func(bool) {}) {
		t.Fatal("it was not sent")
	}
	monitorAfterActivity(s, ownerSilenceTimeout+tick)
	if s.Conn(p.ConnectionID) == nil {
		t.Fatal("it was given up at once")
	}
	monitorAfter(s, ownerSilenceTimeout+detectTimeout+tick)
	_ = p.waitEnd()
}

func TestClientsThatAnswerDetectionStayConnected(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t)
	const n = 40
	for range n {
		connectClient(t, addr, false, rpctest.Options{}) // Nacos sometimes closes the last client to respond
	}
	monitorAfter(s, silenceTimeout+time.Second)
	await.Until(t, func() error {
		for _, c := range s.Conns() {
			if c.detecting.Load() {
				return errors.New("not all answered")
			}
		}
		return nil
	})
	monitorAfter(s, detectTimeout+time.Second)
	if got := s.Stats().Registered; got != n {
		t.Errorf("%d of %d are left", got, n)
	}
}

func TestConnectionWithoutSetupTimesOut(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t)
	p := connectClient(t, addr, false, rpctest.Options{NoSetup: true})
	if err := p.Open(); err != nil {
		t.Fatal(err)
	}
	if err := p.Send("NotifySubscriberResponse", []byte(`{"requestId":"1","resultCode":200}`)); err != nil {
		t.Fatal(err)
	}
	monitorAfterActivity(s, setupTimeout-time.Second)
	p.call("ServerCheckRequest", `{}`)
	monitorAfter(s, setupTimeout+time.Second)
	_ = p.waitEnd()
}

func TestResetWithAndWithoutRedirectAddress(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t)
	p := connectClient(t, addr, false, rpctest.Options{})
	agreed := make(chan bool, 2)
	s.Conn(p.ConnectionID).Reset("", "", func(ok bool) { agreed <- ok })
	m := p.next("ConnectResetRequest")
	if m.Field("serverIp") != nil || m.Field("serverPort") != nil || m.Field("connectionId") != nil || m.Text("requestId") == "" || !await.Receive(t, "the answer", agreed) {
		t.Errorf("without an address: %s", m)
	}
	s.Conn(p.ConnectionID).Reset("10.0.0.9", "8848", func(ok bool) { agreed <- ok })
	m = p.next("ConnectResetRequest")
	if m.Field("serverIp") != "10.0.0.9" || m.Field("serverPort") != "8848" || !await.Receive(t, "the answer", agreed) {
		t.Errorf("with an address: %s", m)
	}
}

func TestReloadRedirectsSurplusSDKClients(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t)
	var asked sync.WaitGroup
	asked.Add(2)
	count := func(m rpctest.Message) bool {
		if m.Type == "ConnectResetRequest" && m.Text("serverIp") == "10.0.0.9" {
			asked.Done()
		}
		return true
	}
	for range 5 {
		connectClient(t, addr, false, rpctest.Options{Push: count})
	}
	connectClient(t, addr, false, rpctest.Options{Setup: setupWith(nil, map[string]string{"source": "cluster"}), Push: count})
	if n := s.Reload(3, "10.0.0.9", "8848"); n != 2 {
		t.Errorf("%d were asked", n)
	}
	asked.Wait()
	if n := s.Reload(10, "", ""); n != 0 {
		t.Errorf("%d were asked", n)
	}
}

func TestClientIPComesFromSetup(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t)
	for _, r := range []struct{ claimed, want string }{
		{"10.1.2.3", "10.1.2.3"}, {"not an address", "not an address"}, {strings.Repeat("1", 65), "127.0.0.1"},
	} {
		p := connectClient(t, addr, false, rpctest.Options{IP: r.claimed})
		c := s.Conn(p.ConnectionID)
		if c.Client.IP != r.want || !strings.HasPrefix(c.Client.Remote, "127.0.0.1:") {
			t.Errorf("%q became %q at %s", r.claimed, c.Client.IP, c.Client.Remote)
		}
	}
}

func TestConnectionsAboveLimitAreClosedCleanly(t *testing.T) {
	t.Parallel()
	for _, r := range []struct {
		name   string
		limits Limits
		third  string // IP address of the rejected client
		fits   string // IP address of a client that is still accepted, "" for none
	}{
		{"in all", Limits{Connections: 2}, "10.0.0.2", ""},
		{"from one address", Limits{PerIP: 2}, "10.0.0.1", "10.0.0.2"},
	} {
		t.Run(r.name, func(t *testing.T) {
			s, addr := startServer(t, func(cfg *Config) { cfg.Limits = r.limits })
			first := connectClient(t, addr, false, rpctest.Options{IP: "10.0.0.1"})
			connectClient(t, addr, false, rpctest.Options{IP: "10.0.0.1"})
			p := connectClient(t, addr, false, rpctest.Options{IP: r.third, NoSetup: true})
			if err := p.Open(); err != nil {
				t.Fatal(err)
			}
			if err := p.Send("ConnectionSetupRequest", rpctest.JavaSetup("a")); err != nil {
				t.Fatal(err)
			}
			if err := p.waitEnd(); !errors.Is(err, io.EOF) || len(p.sent) != 0 {
				t.Errorf("it ended with %v after %d messages, want status 0 and none", err, len(p.sent))
			}
			if n := s.Stats().Refused; n != 1 {
				t.Errorf("%d were refused", n)
			}
			// Servers are not limited.
			connectClient(t, addr, false, rpctest.Options{IP: r.third, Setup: setupWith(nil, map[string]string{"source": "cluster"})})
			if r.fits != "" {
				connectClient(t, addr, false, rpctest.Options{IP: r.fits})
			}
			first.Close()
			await.Until(t, func() error {
				if s.sdks.Load() > 2 || s.Conn(first.ConnectionID) != nil {
					return errors.New("it is still counted")
				}
				return nil
			})
			connectClient(t, addr, false, rpctest.Options{IP: "10.0.0.1"})
		})
	}
}

func TestRequestsAboveRateLimitAreDelayedAndRejected(t *testing.T) {
	t.Parallel()
	const rate = 3
	Simulate(t, func(t *testing.T, s Simulated) {
		p := connectClient(t, "pipe", false, rpctest.Options{Dial: s.Dial})
		began := clock.Mono()
		for i := range rate {
			if m := p.call("ConfigQueryRequest", `{"dataId":"a","group":"g"}`); m.Int("errorCode") != 300 {
				t.Errorf("request %d: %s", i, m)
			}
		}
		m := p.call("ConfigQueryRequest", `{"dataId":"a","group":"g"}`)
		if m.Type != "ConfigQueryResponse" || m.Int("resultCode") != 500 || m.Int("errorCode") != 503 || m.Int("lastModified") != 0 || m.Field("beta") != false {
			t.Error(m)
		}
		if d := clock.Mono().Sub(began); d != rateLimitDelay {
			t.Errorf("answered after %v", d)
		}
	}, func(cfg *Config) { cfg.Limits.Rate = rate })
}

func TestThousandDisconnectedClientsLeakNothing(t *testing.T) {
	domains := memoryDomains()
	s, addr := startOn(t, domains)
	connectClient(t, addr, false, rpctest.Options{}).Close()
	waitRegistered(t, s, 0)
	before := goleak.IgnoreCurrent()
	each := 125
	if race.Enabled(t) || testing.Short() {
		each = 25
	}
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			for i := range each {
				ctx, cancel := context.WithTimeout(context.Background(), await.Limit)
				c, err := rpctest.Dial(ctx, addr, rpctest.Options{})
				if err == nil {
					_, err = c.Call(ctx, "ConfigBatchListenRequest", []byte(`{"configListenContexts":[{"dataId":"a","group":"g","md5":""},{"dataId":"b","group":"g","md5":"x"}]}`))
					if i%2 == 0 {
						_ = c.CloseSend()
					}
					c.Close()
				}
				cancel()
				if err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	all.Wait()
	waitOpen(t, s, 0)
	idleStacks := goleak.IgnoreAnyFunction("github.com/nacre-server/nacre/server/edge/rpc/transport.newStack.func1")
	await.Until(t, func() error { return goleak.Find(before, idleStacks) })
	if st := s.Stats(); st.Open != 0 || s.sdks.Load() != 0 || len(s.perIP) != 0 {
		t.Errorf("%+v, %d, %v", st, s.sdks.Load(), s.perIP)
	}
	sum := domains.Delivery.Summary()
	sum.Pushes, sum.Acks, sum.Resent = 0, 0, 0 // cumulative counters; a client that was slow to disconnect may have been notified of b
	if sum != (delivery.Summary{}) {
		t.Errorf("the ledger knows %+v", sum)
	}
}
