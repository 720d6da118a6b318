package scenario

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/apps"
	"github.com/nacre-server/nacre/e2e/bench/netx"
	"github.com/nacre-server/nacre/e2e/bench/openapi"
	"github.com/nacre-server/nacre/e2e/bench/payload"
	"github.com/nacre-server/nacre/e2e/bench/peer"
	"github.com/nacre-server/nacre/e2e/bench/proc"
	"github.com/nacre-server/nacre/e2e/bench/report"
	"github.com/nacre-server/nacre/e2e/bench/wire"
)

// The shape of a fleet.
const (
	appsPerService = 20
	sharedConfigs  = 2 // that all applications read
	ownConfigs     = 8 // of each service
	subscriptions  = 10
	firstAppPort   = 10000
)

const (
	// servedTimeout is how long a fleet may take until it is served.
	servedTimeout = 2 * time.Minute
	// rampStep is the number of applications that start together before a measurement.
	rampStep = 200
	// javaKeepAlive is how long Java keeps the connection of a login open.
	javaKeepAlive = 5 * time.Second
)

// site is a server or cluster that requires logins, with its applications.
type site struct {
	*Env
	server *peer.Server
	fleet  apps.Fleet
	dialer *netx.Dialer
	// user and token are shared by the applications. r-nacos would take minutes to issue a token to each.
	user, token string
	appsCtx     context.Context
	stopApps    context.CancelFunc
}

// startSite is startServer for scenarios that need applications.
func (e *Env) startSite(opts peer.Options, connections int) (*site, error) {
	if min(e.opts.Apps, e.opts.Replicas) < 1 {
		return nil, errors.New("-apps and -replicas must be at least 1")
	}
	return e.startServer(opts, connections)
}

// startServer starts the server for this number of connections. The caller must call stop.
func (e *Env) startServer(opts peer.Options, connections int) (*site, error) {
	if err := netx.CheckFileLimit(connections); err != nil {
		return nil, err
	}
	opts.Production = true
	opts.TLS = e.opts.TLS
	server, err := peer.Start(e.ctx, e.target.Name, e.target.Binary, opts)
	if err != nil {
		return nil, err
	}
	// Closed connections keep their ports for a while.
	s := &site{Env: e, server: server, dialer: netx.NewDialer(8 * connections), user: peer.Admin}
	s.appsCtx, s.stopApps = context.WithCancel(e.ctx)
	s.fleet.Login = s.logIn
	if err := s.prepare(); err != nil {
		s.stop()
		return nil, err
	}
	return s, nil
}

func (s *site) stop() {
	s.rest()
	s.stopApps()
	s.server.Stop()
	s.fleet.Wait()
}

// prepare creates the user and the list of nodes.
func (s *site) prepare() error {
	client := openapi.New(s.server.Addr, contextPath, 1)
	defer client.Close()
	// No user is created on r-nacos and Nacos 2.5, because they lack the user API of Nacos 3.
	if s.target.Name != peer.RNacos && s.target.Name != peer.Nacos {
		s.user = "applications"
		if err := s.eventually(func() error { return client.Login(peer.Admin, peer.Password) }); err != nil {
			return err
		}
		if err := client.AddUser(s.user, peer.Password); err != nil {
			return err
		}
	}
	if err := s.eventually(func() error { return client.Login(s.user, peer.Password) }); err != nil {
		return err
	}
	s.token = client.Token()
	addrs := []string{s.server.Addr}
	for i := 1; i < len(s.server.Nodes); i++ {
		addrs = append(addrs, s.server.Nodes[i].Addr)
	}
	scheme := "http://"
	if s.opts.TLS {
		scheme = "https://"
		// Java 17 and 21 have no post-quantum key exchange, which Go would prefer.
		s.server.TLS.CurvePreferences = []tls.CurveID{tls.X25519}
	}
	for _, addr := range addrs {
		node, err := NewTarget("", addr, 0, "")
		if err != nil {
			return err
		}
		opts := wire.Options{Addr: node.GRPCAddr, Token: s.token, Dial: s.dialer.Dial, TLS: s.server.TLS, Ping: s.opts.Ping, Timeout: s.opts.SDKTimeout}
		s.fleet.Nodes = append(s.fleet.Nodes, apps.Node{URL: scheme + addr, GRPC: wire.NewClient(opts)})
	}
	return nil
}

// newHTTPClient returns a client with connections of its own.
func (s *site) newHTTPClient() *http.Client {
	return &http.Client{Timeout: s.opts.Timeout, Transport: &http.Transport{
		TLSClientConfig: s.server.TLS, IdleConnTimeout: javaKeepAlive,
		DialContext: func(ctx context.Context, _, addr string) (net.Conn, error) { return s.dialer.Dial(ctx, addr) },
	}}
}

// fetchPage returns the body at an address. It posts the form, unless that is nil.
func fetchPage(ctx context.Context, client *http.Client, address string, form url.Values) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, strings.NewReader(form.Encode()))
	if err != nil {
		return nil, err
	}
	if form != nil {
		req.Method = http.MethodPost
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	res, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if res.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s %s: %s %.100q", req.Method, req.URL.Path, res.Status, body)
	}
	return body, err
}

func (s *site) logIn(ctx context.Context, base string) (string, error) {
	address := base + contextPath + "/v1/auth/users/login?username=" + s.user
	body, err := fetchPage(ctx, s.newHTTPClient(), address, url.Values{"password": {peer.Password}})
	if err != nil {
		return "", err
	}
	var answer struct{ AccessToken string }
	if json.Unmarshal(body, &answer) != nil || answer.AccessToken == "" {
		return "", fmt.Errorf("login returned no token: %.100q", body)
	}
	return answer.AccessToken, nil
}

// newApp returns application number i, which has logged in. The server never probes its address: see package process.
func (s *site) newApp(i int, name string) *apps.App {
	return &apps.App{Identity: wire.Identity{App: name, IP: instance(name, i).IP, Token: s.token}, Number: i, Port: firstAppPort + i}
}

// layout has the configurations and services of a fleet.
type layout struct {
	configs  []*apps.Config // the shared ones first
	services []*apps.Service
}

// publishLayout publishes the configurations for n applications.
func (s *site) publishLayout(n int) (*layout, error) {
	l := &layout{}
	for first := 0; first < n; first += appsPerService {
		service := &apps.Service{Name: s.name("app", len(l.services))}
		service.Expect(firstAppPort+first, min(appsPerService, n-first))
		l.services = append(l.services, service)
	}
	for _, id := range s.names("config", sharedConfigs+ownConfigs*len(l.services)) {
		l.configs = append(l.configs, &apps.Config{ID: id})
	}
	return l, s.publish(s.server.Addr, l.configs, 0)
}

// publish publishes a version of configurations over HTTP, and makes the applications expect it.
func (s *site) publish(addr string, configs []*apps.Config, version int) error {
	client := openapi.New(addr, contextPath, setupWorkers)
	defer client.Close()
	if err := client.Login(s.user, peer.Password); err != nil {
		return err
	}
	return s.setup(len(configs), func(i int) error {
		content := payload.Of(configs[i].ID, version, s.opts.Size)
		configs[i].Expect(content)
		return client.Publish(openapi.V1, configs[i].ID, content)
	})
}

// newApps returns n applications from number `first` on. Those beyond the layout have no subscribers.
func (s *site) newApps(l *layout, first, n int) (all []*apps.App) {
	for i := first; i < first+n; i++ {
		service := i / appsPerService
		a := s.newApp(i, s.name("app", service))
		own := l.configs[sharedConfigs+service%len(l.services)*ownConfigs:]
		a.Configs = slices.Concat(l.configs[:sharedConfigs], own[:ownConfigs])
		for k := range min(subscriptions, len(l.services)) {
			a.Services = append(a.Services, l.services[(service+1+k)%len(l.services)])
		}
		all = append(all, a)
	}
	return all
}

func (s *site) start(all []*apps.App) {
	for _, a := range all {
		s.fleet.Start(s.appsCtx, a)
	}
}

// rampUp starts applications step by step, and waits until they are served.
func (s *site) rampUp(all []*apps.App) error {
	for step := range slices.Chunk(all, rampStep) {
		s.start(step)
		// An application that doesn't connect is reported below.
		deadline := time.Now().Add(s.opts.SDKTimeout)
		for !step[len(step)-1].Registered() && time.Now().Before(deadline) {
			if !apps.Sleep(s.ctx, 10*time.Millisecond) {
				return s.ctx.Err()
			}
		}
	}
	if err := s.await(all); err != nil {
		return fmt.Errorf("before the measurement: %w", err)
	}
	apps.Sleep(s.ctx, s.opts.Settle)
	return nil
}

func (s *site) await(all []*apps.App) error {
	if err := apps.Await(s.ctx, all, servedTimeout); err != nil {
		return fmt.Errorf("%w; failures: %.500s", err, fmt.Sprint(s.fleet.Failures()))
	}
	return nil
}

// checkDelivery changes a shared configuration on the node at addr, and waits until all applications have read it.
func (s *site) checkDelivery(addr string, l *layout, all []*apps.App) error {
	if err := s.publish(addr, l.configs[:1], 1); err != nil {
		return err
	}
	return s.await(all)
}

// measure adds the time, CPU and memory that these processes need for `work` to the result.
func (s *site) measure(res *report.Result, n int, pids []int, work func() error) (err error) {
	if s.watch, err = proc.NewWatch(pids...); err != nil {
		return err
	}
	res.Addr = s.server.Addr
	res.Concurrency = n
	s.fleet.ResetCounts()
	before := s.usage(res)
	began := time.Now()
	if err := work(); err != nil {
		return err
	}
	res.Seconds = time.Since(began).Seconds()
	res.Ops = int64(n)
	cpu := s.usage(res).since(before)
	res.Add("time_s", res.Seconds, report.Lower)
	res.Add("cpu_s", cpu.server.Seconds(), report.Lower)
	res.Add("load_cpu_s", cpu.load.Seconds(), report.Neutral)
	res.Add("connections", float64(s.fleet.Connections.Load()), report.Neutral)
	res.Add("pushes", float64(s.fleet.Pushes.Load()), report.Neutral)
	retries := 0
	for text, count := range s.fleet.Failures() {
		retries += count
		res.Note(fmt.Sprintf("%d retries: %s", count, text))
	}
	res.Add("retries", float64(retries), report.Lower)
	s.addMemory(res, before)
	return nil
}
