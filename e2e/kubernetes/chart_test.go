package kubernetes

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/timing"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

const (
	ipv4 = "10.244.0."
	ipv6 = "fd00:10:244::"
	// noDelay speeds up the tests that have no clients.
	noDelay = "settings.shutdown-delay=0s"
	// shutdownDelay is the chart's default for how long a pod keeps serving after it has stopped being ready.
	shutdownDelay = 5 * time.Second

	configs = "/nacos/v1/cs/configs"
)

// client gives up on the address of a pod that is gone.
var client = &http.Client{Timeout: await.Limit, Transport: &http.Transport{DisableKeepAlives: true, DialContext: (&net.Dialer{Timeout: 2 * time.Second}).DialContext}}

// request sends a GET request as the administrator, or a POST request if there is a form.
func (p *pod) request(path string, form url.Values) (string, error) {
	method := http.MethodGet
	if form != nil {
		method = http.MethodPost
	}
	req, err := http.NewRequest(method, "http://"+p.addr("8848")+path, strings.NewReader(form.Encode()))
	if err != nil {
		return "", err
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if strings.HasPrefix(path, "/nac") { // probes have no login
		req.SetBasicAuth("nacos", secret)
	}
	res, err := client.Do(req)
	if err != nil {
		return "", err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if res.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s: %s %s", req.URL, res.Status, body)
	}
	return string(body), err
}

func (p *pod) read(dataID string) error {
	_, err := p.request(configs+"?group=g&dataId="+dataID, nil)
	return err
}

// publish writes a configuration, and waits until all pods serve it and the first one.
func (c *cluster) publish(dataID string) {
	c.t.Helper()
	await.Until(c.t, func() error {
		_, err := c.pods[0].request(configs, url.Values{"dataId": {dataID}, "group": {"g"}, "content": {"x"}})
		return err
	})
	for _, p := range c.pods {
		await.Until(c.t, func() error { return errors.Join(p.read(dataID), p.read("kept")) })
	}
}

// awaitMembers waits until the pods are the only members, and all vote.
func (c *cluster) awaitMembers() {
	c.t.Helper()
	await.Until(c.t, func() error {
		var state struct {
			Voters, Reached int
			Members         []struct{}
		}
		text, err := c.pods[0].request("/nacre/v1/cluster", nil)
		err = errors.Join(err, json.Unmarshal([]byte(text), &state))
		if n := len(c.pods); state.Voters != n || state.Reached != n || len(state.Members) != n {
			return fmt.Errorf("%d pods, but: %s %v", n, text, err)
		}
		return nil
	})
}

// endpoints returns the pods that the Service selects.
func (c *cluster) endpoints() []*pod {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(slices.Collect(maps.Values(c.pods)), func(p *pod) bool {
		for label, value := range c.service.Spec.Selector {
			if p.template.Metadata.Labels[label] != value {
				return true
			}
		}
		return false
	})
}

// keepReading reads from every pod a moment after it was seen ready, as a Service with late endpoints does, until stop is
// called. No read may fail, except on a machine so busy that the read ends after the pod's shutdown delay.
func (c *cluster) keepReading() (stop func()) {
	ctx, cancel := context.WithCancel(c.t.Context())
	var readers sync.WaitGroup
	readers.Go(func() {
		for ctx.Err() == nil {
			for _, p := range c.endpoints() {
				readers.Go(func() {
					begin := time.Now()
					if p.ready() != nil {
						return
					}
					time.Sleep(time.Second) // not a wait: the delay of the endpoints
					err := p.read("kept")
					inTime := time.Since(begin) < shutdownDelay
					if err != nil && (inTime || timing.Enabled()) {
						c.t.Errorf("a client of the Service: %v", err)
					}
				})
			}
			time.Sleep(300 * time.Millisecond) // not a wait: the pace of the client
		}
	})
	return func() {
		cancel()
		readers.Wait()
	}
}

func TestRollingUpdateKeepsClientsWorking(t *testing.T) {
	run(t, ipv4, nil, func(c *cluster) {
		defer c.keepReading()()
		before := c.pods[0]
		c.follow("Update")
		if c.pods[0] == before {
			t.Error("the update restarted no pod")
		}
		c.publish("updated")
		c.awaitMembers()
	})
}

func TestEveryVolumeIsReplacedInTurn(t *testing.T) {
	run(t, ipv6, []string{noDelay}, func(c *cluster) {
		for _, name := range []string{"nacre-2", "nacre-1", "nacre-0"} {
			c.follow("Replace a volume", "nacre-2", name)
		}
		c.publish("replaced")
		c.awaitMembers()
	})
}

func TestScalingUpAndDown(t *testing.T) {
	run(t, ipv4, []string{noDelay, "replicas=1"}, func(c *cluster) {
		c.follow("Scale")
		c.awaitMembers()
		first := c.pods[0]
		for _, replicas := range []string{"replicas=3", "replicas=4"} { // the fourth pod has its old volume
			c.follow("Scale", "replicas=5", replicas)
			c.awaitMembers()
			c.publish(strings.ReplaceAll(replicas, "=", "-"))
		}
		if c.pods[0] != first {
			t.Error("scaling restarted a pod")
		}
		for n := 3; n > 0; n-- {
			c.execute(fmt.Sprint("nacre cluster remove nacre-", n))
		}
		c.follow("Scale", "replicas=5", "replicas=1")
		c.publish("alone")
	})
}

func TestRunbooksForLostQuorumAndPassword(t *testing.T) {
	run(t, ipv4, []string{noDelay}, func(c *cluster) {
		c.stop(syscall.SIGKILL, 1, 2)
		c.deleteVolumes(1, 2)
		c.reconcile()
		await.True(t, "the quorum is lost", func() bool {
			_, err := c.pods[0].request("/readyz", nil)
			return err != nil && strings.Contains(err.Error(), "no quorum")
		})
		if err := errors.Join(c.pods[0].ready(), c.pods[0].read("kept")); err != nil {
			t.Errorf("the last pod left the Service: %v", err)
		}
		c.follow("Lost quorum")
		c.publish("recovered")
		c.awaitMembers()

		c.stdin = "seventeen quiet lighthouses"
		c.follow("Lost password")
		c.must(c.cli(c.stdin, "get", "g/kept"))
	})
}

func TestRunbookForRestore(t *testing.T) {
	run(t, ipv4, []string{noDelay}, func(c *cluster) {
		for _, line := range c.commands("Back up and restore") {
			if strings.Contains(line, "nacre restore") && (c.pods[0].read("kept") == nil || len(c.endpoints()) > 0) {
				t.Error("before the restore, the cluster must be empty and out of the Service")
			}
			c.execute(line)
			c.settle()
		}
		c.publish("restored")
		if n := len(c.endpoints()); n != 3 {
			t.Errorf("the Service has %d pods", n)
		}
	})
}

// sidecar returns the address of a proxy for the Service's gRPC port. As Istio documents it, the protocol is the port's
// appProtocol or else its name. TCP is forwarded as it is, and gRPC request by request over shared connections.
func (c *cluster) sidecar() string {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = ln.Close() })
	target := c.pods[1].addr("9848")
	if port := c.service.Spec.Ports[1]; port.AppProtocol != "tcp" && !strings.HasPrefix(port.Name, "tcp") {
		h2c := new(http.Protocols)
		h2c.SetUnencryptedHTTP2(true)
		proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: target})
		proxy.Transport = &http.Transport{Protocols: h2c}
		go func() { _ = (&http.Server{Handler: proxy, Protocols: h2c}).Serve(ln) }()
		return ln.Addr().String()
	}
	relay := func(to, from net.Conn) {
		defer to.Close()
		_, _ = io.Copy(to, from) // the client notices failures
	}
	go func() {
		for {
			in, err := ln.Accept()
			if err != nil {
				return
			}
			if out, err := net.Dial("tcp", target); err == nil {
				go relay(in, out)
				go relay(out, in)
			}
		}
	}()
	return ln.Addr().String()
}

func TestClientsBehindASidecarKeepTheirOwnInstances(t *testing.T) {
	run(t, ipv4, []string{noDelay}, func(c *cluster) {
		var login struct{ AccessToken string }
		text, err := c.pods[0].request("/nacos/v1/auth/login", url.Values{"username": {"nacos"}, "password": {secret}})
		if err := errors.Join(err, json.Unmarshal([]byte(text), &login)); err != nil {
			t.Fatal(err)
		}
		sidecar := c.sidecar()
		setup := rpctest.JavaSetup("orders")
		setup["labels"] = map[string]string{"source": "sdk", "module": "naming"}
		var apps []*rpctest.Client
		for _, ip := range []string{"127.0.1.1", "127.0.1.2"} {
			app, err := rpctest.Dial(t.Context(), sidecar, rpctest.Options{IP: ip, Setup: setup})
			if err != nil {
				t.Fatal(err)
			}
			apps = append(apps, app)
			answer, err := app.CallWith(t.Context(), "InstanceRequest", map[string]string{"accessToken": login.AccessToken}, map[string]any{
				"type": "registerInstance", "namespace": "public", "groupName": "DEFAULT_GROUP", "serviceName": "orders",
				"instance": map[string]any{"ip": ip, "port": 8080, "weight": 1, "healthy": true, "enabled": true, "ephemeral": true},
			})
			if err != nil || answer.Int("resultCode") != http.StatusOK {
				t.Fatal(answer, err)
			}
		}
		for i, app := range apps {
			await.True(t, "the instances of the connected clients are listed", func() bool {
				text, _ := c.pods[0].request("/nacos/v1/ns/instance/list?serviceName=orders", nil)
				return strings.Count(text, `"ip"`) == len(apps)-i
			})
			app.Close()
		}
	})
}
