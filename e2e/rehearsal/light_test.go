package rehearsal

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// light imitates an application with Spring Cloud Alibaba 2025.0: it has two connections and no name, listens to
// SERVICE.yml, serves /actuator/health, and deregisters before it disconnects. See also sharedFile.
type light struct {
	ip, service, token string
	number, port       int
	tls                *tls.Config
	content, shared    atomic.Value // the strings that it fetched last
	outage             atomic.Bool  // a dependency is down
	terminate          chan struct{}
	kill               context.CancelFunc
	exited             chan struct{}
}

// startLight starts n light clients, each at an address of its own, and waits until they are registered.
func (s *site) startLight(service string, n int) (clients []*light) {
	s.t.Helper()
	body, err := bodyOf(s.client.PostForm(publicURL+"/nacos/v1/auth/login", url.Values{"username": {appUser}, "password": {password}}))
	noError(s.t, err)
	var login struct{ AccessToken string }
	noError(s.t, json.Unmarshal(body, &login))
	for range n {
		clients = append(clients, s.launchLight(service, login.AccessToken))
	}
	eventually(s.t, func() error {
		for _, c := range clients {
			if c.content.Load() == nil {
				return fmt.Errorf("%s at %s has not started", service, c.ip)
			}
		}
		return nil
	})
	return clients
}

func (s *site) launchLight(service, token string) *light {
	s.lights++
	return s.launchLightAt(s.lights-1, 8080, service, token)
}

func (s *site) launchLightAt(number, port int, service, token string) *light {
	ctx, kill := context.WithCancel(s.t.Context())
	c := &light{
		ip: fmt.Sprintf("10.0.%d.%d", 2+number/250, 1+number%250), service: service, token: token, tls: s.tlsConfig(),
		number: number, port: port, terminate: make(chan struct{}), kill: kill, exited: make(chan struct{}),
	}
	runIP(s.t, "address", "replace", c.ip+"/16", "dev", "lan")
	listener, err := net.Listen("tcp", fmt.Sprint(c.ip, ":", port))
	noError(s.t, err)
	health := &http.Server{Handler: http.HandlerFunc(c.serveHealth)}
	go func() { _ = health.Serve(listener) }() // ends with Close
	go func() {
		defer close(c.exited)
		defer health.Close()
		for i := number; ctx.Err() == nil; i++ {
			if c.session(ctx, s.nodes[i%len(s.nodes)].ip+":9848") == nil {
				return
			}
			time.Sleep(500 * time.Millisecond) // not a wait: the SDK's backoff
		}
	}()
	s.t.Cleanup(c.crash)
	return c
}

// stop ends the client as SIGTERM does.
func (c *light) stop() {
	close(c.terminate)
	<-c.exited
}

func (c *light) crash() {
	c.kill()
	<-c.exited
}

const lightTimeout = 5 * time.Second

func (c *light) dial(ctx context.Context, node, module string, pushed chan struct{}) (*rpctest.Client, error) {
	ctx, cancel := context.WithTimeout(ctx, lightTimeout)
	defer cancel()
	fields := rpctest.JavaSetup("unknown")
	fields["labels"] = object{"source": "sdk", "module": module, "AppName": "unknown"}
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(c.ip)}}
	return rpctest.Dial(ctx, node, rpctest.Options{
		Setup: fields, IP: c.ip, TLS: c.tls, DisconnectOnReset: true,
		Dial: func(ctx context.Context, addr string) (net.Conn, error) { return dialer.DialContext(ctx, "tcp", addr) },
		Push: func(rpctest.Message) bool {
			select {
			case pushed <- struct{}{}:
			default:
			}
			return true
		},
	})
}

func (c *light) call(ctx context.Context, conn *rpctest.Client, kind string, body object) (rpctest.Message, error) {
	ctx, cancel := context.WithTimeout(ctx, lightTimeout)
	defer cancel()
	answer, err := conn.CallWith(ctx, kind, map[string]string{"accessToken": c.token}, body)
	const configNotFound = 300
	if err == nil && answer.Int("resultCode") != 200 && answer.Int("errorCode") != configNotFound {
		return answer, fmt.Errorf("%s: %s", kind, answer)
	}
	return answer, err
}

// session uses a node until that fails. It returns nil after an orderly stop.
func (c *light) session(ctx context.Context, node string) error {
	pushed := make(chan struct{}, 1)
	config, err := c.dial(ctx, node, "config", pushed)
	if err != nil {
		return err
	}
	defer config.Close()
	if err := c.boot(ctx, config); err != nil {
		return err
	}
	naming, err := c.dial(ctx, node, "naming", nil)
	if err != nil {
		return err
	}
	defer naming.Close()
	if err := c.changeInstance(ctx, naming, "registerInstance"); err != nil {
		return err
	}
	err = c.refresh(ctx, config)
	for err == nil {
		select {
		case <-pushed:
			err = errors.Join(c.refresh(ctx, config), c.react(ctx, naming))
		case <-time.After(lightTimeout):
			_, err = c.call(ctx, naming, "HealthCheckRequest", object{})
		case <-config.Ended():
			return errors.New("configuration stream ended")
		case <-naming.Ended():
			return errors.New("naming stream ended")
		case <-c.terminate:
			return c.changeInstance(ctx, naming, "deregisterInstance")
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return err
}

func (c *light) changeInstance(ctx context.Context, naming *rpctest.Client, action string) error {
	_, err := c.call(ctx, naming, "InstanceRequest", object{
		"type": action, "namespace": namespace, "groupName": "DEFAULT_GROUP", "serviceName": c.service,
		"instance": object{
			"ip": c.ip, "port": c.port, "weight": 1, "healthy": true, "enabled": true, "ephemeral": true, "clusterName": "DEFAULT",
			"metadata": object{"preserved.register.source": "SPRING_CLOUD"},
		},
	})
	return err
}

// sharedFile returns the second file of a service whose name begins with "shared", and otherwise "".
func sharedFile(service string) string {
	if !strings.HasPrefix(service, "shared") {
		return ""
	}
	return service + "-platform.yml"
}

func (c *light) refresh(ctx context.Context, config *rpctest.Client) error {
	if file := sharedFile(c.service); file != "" {
		if err := c.follow(ctx, config, file, &c.shared); err != nil {
			return err
		}
	}
	return c.follow(ctx, config, c.service+".yml", &c.content)
}

// follow fetches a configuration and listens to it, until the server reports no further change.
func (c *light) follow(ctx context.Context, config *rpctest.Client, dataID string, content *atomic.Value) error {
	for {
		key := object{"tenant": namespace, "group": "DEFAULT_GROUP", "dataId": dataID}
		fetched, err := c.call(ctx, config, "ConfigQueryRequest", key)
		if err != nil {
			return err
		}
		key["md5"] = fetched.Text("md5")
		answer, err := c.call(ctx, config, "ConfigBatchListenRequest", object{"listen": true, "configListenContexts": []object{key}})
		if err != nil {
			return err
		}
		content.Store(fetched.Text("content"))
		if changed, _ := answer.Field("changedConfigs").([]any); len(changed) == 0 {
			return nil
		}
	}
}
