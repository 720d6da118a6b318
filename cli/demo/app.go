package demo

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/nacre-server/nacre/server/base/resource"
)

// app is one instance of a sample application. It listens to its configurations, registers, subscribes to the applications
// that it calls, and fails its health check while it can't use its configuration.
type app struct {
	service
	namespace string
	// clientIP is the address of the instance's host. Canary releases select instances by this address.
	clientIP string
	// ip and port are the address under which the instance registers.
	ip   string
	port int
	// start connects the instance to the cluster. crash closes its connections without deregistering it.
	start, crash func()

	mu sync.Mutex
	// problems has the state of each module's connection and each configuration, nil if it works.
	problems map[string]error
}

// Production has hostsPerZone hosts in each zone. All addresses are those of the loopback interface.
const zones, hostsPerZone = 3, 4

// placeApps returns the instances of the demo's shop, spread over hosts so that no host runs two instances of one application.
func placeApps() []*app {
	var apps []*app
	placed := 0
	for i, s := range services() {
		for range s.replicas {
			ip := fmt.Sprintf("127.4.%d.%d", 1+placed%zones, 11+placed/zones%hostsPerZone)
			apps = append(apps, &app{service: s, namespace: production, clientIP: ip})
			placed++
		}
		apps = append(apps, &app{service: s, namespace: staging, clientIP: fmt.Sprintf("127.5.1.%d", 11+i%hostsPerZone)})
	}
	return apps
}

// startApps returns when all applications are connected. They run until ctx ends.
func startApps(ctx context.Context, tasks *sync.WaitGroup, c *cluster) (apps []*app, err error) {
	apps = placeApps()
	for i, a := range apps {
		a.problems = map[string]error{moduleConfig: errDisconnected, moduleNaming: errDisconnected}
		// Fall back to 127.0.0.1, which is the only loopback address that macOS has by default.
		for _, a.ip = range []string{a.clientIP, host} {
			a.port, err = serveHTTP(ctx, tasks, a.ip, http.HandlerFunc(a.serveHealth))
			if err == nil {
				break
			}
		}
		if err != nil {
			return nil, err
		}
		a.start = func() {
			var running context.Context
			running, a.crash = context.WithCancel(ctx)
			tasks.Go(func() { a.stayConnected(running, c.nodes, i, moduleConfig, a.listen) })
			tasks.Go(func() { a.stayConnected(running, c.nodes, i, moduleNaming, a.register) })
		}
		a.start()
	}
	return apps, awaitApps(ctx, apps, (*app).connectionProblem)
}

// awaitApps waits until no application has a problem.
func awaitApps(ctx context.Context, apps []*app, problem func(*app) error) error {
	return retry(ctx, func(context.Context) error {
		for _, a := range apps {
			if err := problem(a); err != nil {
				return err
			}
		}
		return nil
	})
}

const moduleConfig, moduleNaming = "config", "naming"

var errDisconnected = errors.New("not connected")

func (a *app) setProblem(subject string, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.problems[subject] = err
}

func (a *app) firstProblem(subjects ...string) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, subject := range subjects {
		if err := a.problems[subject]; err != nil {
			return fmt.Errorf("%s: %s: %w", a.name, subject, err)
		}
	}
	return nil
}

func (a *app) connectionProblem() error { return a.firstProblem(moduleConfig, moduleNaming) }

func (a *app) configProblem() error { return a.firstProblem(a.files()...) }

func (a *app) serveHealth(w http.ResponseWriter, _ *http.Request) {
	if err := a.configProblem(); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "ok")
}

// reconnectDelay is how long an application waits before it tries the next node.
const reconnectDelay = 100 * time.Millisecond

// stayConnected runs a session on one node after the other, until ctx ends. If a node redirects the client, it goes
// at once to the node that was named.
func (a *app) stayConnected(ctx context.Context, nodes []*node, first int, module string, session func(context.Context, *connection) error) {
	for i := first; ctx.Err() == nil; i++ {
		c, err := connect(ctx, loopback(nodes[i%len(nodes)].port+grpcOffset), a, module)
		if err == nil {
			err = session(ctx, c)
			c.close()
		}
		a.setProblem(module, err)
		named := slices.IndexFunc(nodes, func(n *node) bool { return c != nil && c.redirectPort == strconv.Itoa(n.port) })
		if named >= 0 {
			i = named - 1
			continue
		}
		sleep(ctx, reconnectDelay)
	}
}

// listen keeps the configurations up to date until the connection fails.
func (a *app) listen(ctx context.Context, c *connection) error {
	md5s := make(map[string]string)
	fetch := func(file string) error {
		m, err := c.call(ctx, "ConfigQueryRequest", object{"tenant": a.namespace, "group": resource.DefaultGroup, "dataId": file})
		if err == nil {
			md5s[file] = m.MD5
			a.setProblem(file, checkConfig(m.Content))
		}
		return err
	}
	for _, file := range a.files() {
		if err := fetch(file); err != nil {
			return err
		}
	}
	for {
		var known []object
		for file, md5 := range md5s {
			known = append(known, object{"tenant": a.namespace, "group": resource.DefaultGroup, "dataId": file, "md5": md5})
		}
		m, err := c.call(ctx, "ConfigBatchListenRequest", object{"listen": true, "configListenContexts": known})
		if err != nil {
			return err
		}
		for _, changed := range m.ChangedConfigs {
			if err := fetch(changed.DataID); err != nil {
				return err
			}
		}
		if len(m.ChangedConfigs) > 0 {
			// The next listen request confirms to the server that the instance has received the change.
			continue
		}
		a.setProblem(moduleConfig, nil)
		if !c.wait(ctx) {
			return errDisconnected
		}
	}
}

// A sample application fails its health check if its pool size or its read timeout is below these limits.
const minPoolSize, minReadTimeoutMs = 10, 1000

// checkConfig returns why an application can't work with the content of one of its files.
func checkConfig(content string) error {
	var config struct {
		Spring struct {
			Datasource struct {
				Hikari struct {
					MaximumPoolSize *int `yaml:"maximum-pool-size"`
				}
			}
		}
		Clients struct {
			ReadTimeout *int `yaml:"read-timeout"`
		}
	}
	if err := yaml.Unmarshal([]byte(content), &config); err != nil {
		return errors.New("invalid YAML, or a value of the wrong type")
	}
	if size := config.Spring.Datasource.Hikari.MaximumPoolSize; size != nil && *size < minPoolSize {
		return errors.New("the connection pool is exhausted")
	}
	if timeout := config.Clients.ReadTimeout; timeout != nil && *timeout < minReadTimeoutMs {
		return errors.New("calls to other applications time out")
	}
	return nil
}

// register keeps the instance registered and its subscriptions open until the connection fails.
func (a *app) register(ctx context.Context, c *connection) error {
	metadata := object{}
	if !a.unchecked {
		metadata["nacre.health.path"] = "/health"
	}
	for _, name := range a.provided() {
		_, err := c.call(ctx, "InstanceRequest", object{
			"namespace": a.namespace, "groupName": resource.DefaultGroup, "serviceName": name, "type": "registerInstance",
			"instance": object{
				"ip": a.ip, "port": a.port, "weight": 1, "healthy": true, "enabled": true, "ephemeral": true, "clusterName": "DEFAULT",
				"metadata": metadata,
			},
		})
		if err != nil {
			return err
		}
	}
	for _, name := range a.calls {
		request := object{"namespace": a.namespace, "groupName": resource.DefaultGroup, "serviceName": name, "subscribe": true}
		if _, err := c.call(ctx, "SubscribeServiceRequest", request); err != nil {
			return err
		}
	}
	a.setProblem(moduleNaming, nil)
	for c.wait(ctx) {
		if _, err := c.call(ctx, "HealthCheckRequest", object{}); err != nil {
			return err
		}
	}
	return errDisconnected
}
