package upgrade

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

const (
	loadGroup = "load"
	nodes     = 3
	writers   = 3
	apps      = 6
)

// load simulates clients while nodes are replaced. Each writer publishes new configurations and also keeps
// overwriting one, called its register. Each app registers a service instance and listens to all registers.
type load struct {
	cluster *process.Cluster
	token   string
	// addresses has the instance of each app.
	addresses []*net.TCPAddr
	// `stopWriters` stops the writers, and `stop` stops all clients. Both wait until the clients have exited.
	stopWriters, stop func()

	mu       sync.Mutex
	acked    map[string]string   // acknowledged write-once contents, by data ID
	final    map[string]string   // last acknowledged contents of the registers, by data ID
	listened []map[string]string // last register contents read by each app
	failures []error
	lastErr  error // last error that ended an app's connection
}

// startLoad starts all clients and waits until the apps have registered their instances.
func startLoad(t *testing.T, k *process.Cluster, token string) *load {
	t.Helper()
	l := &load{cluster: k, token: token, acked: make(map[string]string), final: make(map[string]string)}
	ctx, cancel := context.WithCancel(t.Context())
	var writing, running, registering sync.WaitGroup
	done := make(chan struct{})
	for w := range writers {
		writing.Go(func() { l.write(ctx, done, w) })
	}
	l.stopWriters = sync.OnceFunc(func() { close(done); writing.Wait() })
	for range apps {
		l.listened, l.addresses = append(l.listened, make(map[string]string)), append(l.addresses, startInstance(t))
	}
	for a := range apps {
		registering.Add(1)
		registered := sync.OnceFunc(registering.Done)
		running.Go(func() { l.app(ctx, a, registered) })
	}
	l.stop = sync.OnceFunc(func() { l.stopWriters(); cancel(); running.Wait() })
	t.Cleanup(l.stop)
	all := make(chan struct{})
	go func() { registering.Wait(); close(all) }()
	await.Until(t, func() error {
		select {
		case <-all:
			return nil
		default:
			l.mu.Lock()
			defer l.mu.Unlock()
			return fmt.Errorf("not all instances are registered, the last failure was %w", l.lastErr)
		}
	})
	return l
}

func (l *load) fail(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failures = append(l.failures, err)
}

func register(w int) string { return "register-" + strconv.Itoa(w) }

// write runs writer w until `done` is closed. The writer alternates between publishing a new configuration and
// changing its register. If a node is unavailable, it tries the next one.
func (l *load) write(ctx context.Context, done <-chan struct{}, w int) {
	at := w
	publish := func(dataID, content string) bool {
		for ctx.Err() == nil {
			_, err := request(ctx, l.token, http.MethodPost, l.cluster.URL(at%l.cluster.Len())+"/nacos/v1/cs/configs",
				values("dataId", dataID, "group", loadGroup, "content", content))
			if err == nil {
				return true
			}
			if !errors.Is(err, errUnavailable) {
				l.fail(fmt.Errorf("publish %s: %w", dataID, err))
				return false
			}
			at++
			pause(ctx, 50*time.Millisecond)
		}
		return false
	}
	for n := 1; ctx.Err() == nil; n++ {
		select {
		case <-done:
			return
		default:
		}
		content := strconv.Itoa(n)
		if id := fmt.Sprintf("one-%d-%d", w, n); publish(id, content) {
			l.mu.Lock()
			l.acked[id] = content
			l.mu.Unlock()
		}
		if publish(register(w), content) {
			l.mu.Lock()
			l.final[register(w)] = content
			l.mu.Unlock()
		}
		pause(ctx, 150*time.Millisecond)
	}
}

// startInstance returns an address that accepts connections. Nodes use this to tell whether an instance is alive.
func startInstance(t *testing.T) *net.TCPAddr {
	s := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(s.Close)
	return s.Listener.Addr().(*net.TCPAddr)
}

// registration returns the request that registers an app's instance.
func registration(address *net.TCPAddr) map[string]any {
	return map[string]any{
		"namespace": "public", "groupName": loadGroup, "serviceName": "apps", "type": "registerInstance",
		"instance": map[string]any{"ip": address.IP.String(), "port": address.Port, "weight": 1, "healthy": true, "enabled": true, "ephemeral": true, "clusterName": "DEFAULT"},
	}
}

// instancesPath lists the instances of the apps.
const instancesPath = "/nacos/v1/ns/instance/list?serviceName=apps&groupName=" + loadGroup

// app keeps the instance of app a registered and listens to all registers. If its connection ends, it connects to the
// next node.
func (l *load) app(ctx context.Context, a int, registered func()) {
	for at := a; ctx.Err() == nil; at++ {
		if err := l.session(ctx, a, l.cluster.GRPC(at%l.cluster.Len()), registered); err != nil && ctx.Err() == nil {
			l.mu.Lock()
			l.lastErr = err
			l.mu.Unlock()
			pause(ctx, 50*time.Millisecond)
		}
	}
}

// setup is the setup message of a naming client, which may register instances. The server lets it listen to
// configurations, too.
var setup = map[string]any{
	"clientVersion": "Nacos-Java-Client:v3.1.1", "tenant": "", "abilityTable": map[string]any{},
	"labels": map[string]any{"source": "sdk", "module": "naming", "AppName": "app"},
}

func (l *load) session(ctx context.Context, a int, addr string, registered func()) error {
	changed, reset := make(chan string, 1000), make(chan rpctest.Message, 10)
	dialing, cancel := context.WithTimeout(ctx, await.Limit)
	defer cancel()
	c, err := rpctest.Dial(dialing, addr, rpctest.Options{Setup: setup, Push: func(m rpctest.Message) bool {
		if m.Type == "ConfigChangeNotifyRequest" {
			changed <- m.Text("dataId")
		}
		if m.Type == "ConnectResetRequest" {
			reset <- m
			return false
		}
		return true
	}})
	if err != nil {
		return err
	}
	defer c.Close()
	call := func(typ string, body map[string]any) (rpctest.Message, error) {
		ctx, cancel := context.WithTimeout(ctx, await.Limit)
		defer cancel()
		m, err := c.CallWith(ctx, typ, map[string]string{"accessToken": l.token}, body)
		if err == nil && !bytes.Contains(m.Body, []byte(`"resultCode":200`)) {
			err = fmt.Errorf("%s was answered with %s", typ, m)
		}
		return m, err
	}
	if _, err := call("InstanceRequest", registration(l.addresses[a])); err != nil {
		return err
	}
	registered()

	known := l.known(a)
	listen := make([]map[string]any, writers)
	for w := range listen {
		listen[w] = map[string]any{"dataId": register(w), "group": loadGroup, "tenant": "", "md5": md5Of(known[register(w)])}
	}
	m, err := call("ConfigBatchListenRequest", map[string]any{"listen": true, "configListenContexts": listen})
	if err != nil {
		return err
	}
	var answer struct {
		ChangedConfigs []struct{ DataID string }
	}
	if err := json.Unmarshal(m.Body, &answer); err != nil {
		return err
	}
	for _, one := range answer.ChangedConfigs {
		changed <- one.DataID
	}
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-c.Ended():
			return c.Err()
		case m := <-reset:
			// Closing at once could discard the acknowledgement, and the node would take the app for dead. The
			// request follows it on the same connection.
			if err := c.Ack(m); err != nil {
				return err
			}
			_, err := call("HealthCheckRequest", map[string]any{})
			return err
		case id := <-changed:
			m, err := call("ConfigQueryRequest", map[string]any{"dataId": id, "group": loadGroup, "tenant": ""})
			if err != nil {
				return err
			}
			l.mu.Lock()
			l.listened[a][id] = m.Text("content")
			l.mu.Unlock()
		case <-time.After(5 * time.Second):
			if _, err := call("HealthCheckRequest", map[string]any{}); err != nil {
				return err
			}
		}
	}
}

// known returns the last contents of the registers that app a has read.
func (l *load) known(a int) map[string]string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.listened[a])
}

func md5Of(content string) string {
	if content == "" {
		return ""
	}
	return config.MD5([]byte(content))
}
