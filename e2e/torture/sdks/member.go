package sdks

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// discoverySDK is a program that behaves as e2e/sdk/go/discovery_app.go describes.
type discoverySDK struct {
	name    string
	command []string
	ports   int // that it registers, from firstPort on
	// heartbeats is set if the SDK uses HTTP instead of a gRPC connection.
	heartbeats bool
	// pollInterval is how often a consumer asks for its lists, if it can't rely on pushes.
	pollInterval time.Duration
	// resubscribeDelay is how long a consumer may take to subscribe again on another node.
	resubscribeDelay time.Duration
	// returnsSlowly is set if the nodes give the SDK their longest time to register again when probes get no answer.
	returnsSlowly bool
	// takesPorts is set if the program's first argument is the number of its ports.
	takesPorts bool
}

// arguments returns those of the program that precede the common ones.
func (s discoverySDK) arguments() []string {
	if s.takesPorts {
		return append(slices.Clone(s.command[1:]), strconv.Itoa(s.ports))
	}
	return s.command[1:]
}

const firstPort = 8080

var goDiscovery = discoverySDK{name: "go", command: []string{".cache/sdk/go-check", "outage-app", "discovery"}, ports: 1}

var discoverySDKs = []discoverySDK{
	javaDiscovery("2.5.1"),
	javaDiscovery("3.1.1"),
	goDiscovery,
	{
		name: "python-grpc", command: []string{".cache/sdk/python/bin/python", "e2e/sdk/python/discovery_app.py", "grpc"},
		ports: 1, resubscribeDelay: 30 * time.Second, returnsSlowly: true,
	},
	{
		name: "python-http", command: []string{".cache/sdk/python-http/bin/python", "e2e/sdk/python/discovery_app.py", "http"},
		ports: 1, heartbeats: true, pollInterval: time.Second,
	},
	{
		name: "node", command: []string{"node", "e2e/sdk/node/discovery_app.mjs"},
		ports: 1, heartbeats: true, pollInterval: 10 * time.Second,
	},
}

func javaDiscovery(version string) discoverySDK {
	return discoverySDK{name: "java-" + version, command: javaCommand(version, "DiscoveryApp"), ports: 10, takesPorts: true}
}

func sdksWithHeartbeats(heartbeats bool) []discoverySDK {
	return slices.DeleteFunc(slices.Clone(discoverySDKs), func(s discoverySDK) bool { return s.heartbeats != heartbeats })
}

// All members subscribe to both services.
const (
	// commonService has all providers.
	commonService = "common"
	// localService has only those that start on healthyNode, so that it doesn't change when the others move.
	localService = "local"
)

var services = []string{commonService, localService}

// member is an application on its own host, which is both a provider and a consumer.
type member struct {
	process
	name string
	sdk  discoverySDK
	host int // ID in the network
	ip   string
	home int // the node on which it started

	forwarder *process // nil unless the way is Forwarder

	registered, killed time.Time
	lists              []list // guarded by mu
}

// list is what a consumer holds of a service from a time on.
type list struct {
	since     time.Time
	service   string
	addresses []string
}

func (m *member) record(subject, value string) {
	if service, ok := strings.CutPrefix(subject, "list "); ok {
		addresses := strings.FieldsFunc(value, func(r rune) bool { return r == ',' })
		m.lists = append(m.lists, list{since: time.Now(), service: service, addresses: addresses})
	}
}

// awaitStart reports whether the process has registered and subscribed, instead of exiting or hanging.
func (m *member) awaitStart() bool {
	err := eventually(func() error {
		if m.hasEnded() {
			return nil
		}
		return m.expect("started", "true")
	})
	return err == nil && !m.hasEnded()
}

// listsOf returns the lists that the consumer has held of a service, oldest first.
func (m *member) listsOf(service string) []list {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(m.lists), func(l list) bool { return l.service != service })
}

func (m *member) providedServices() []string {
	if m.home == healthyNode {
		return services
	}
	return []string{commonService}
}

// addressesIn returns the instances that the provider registers in a service.
func (m *member) addressesIn(service string) (addresses []string) {
	if !slices.Contains(m.providedServices(), service) {
		return nil
	}
	for i := range m.sdk.ports {
		addresses = append(addresses, fmt.Sprintf("%s:%d", m.ip, firstPort+i))
	}
	return addresses
}

func (m *member) isAlive() bool { return m.killed.IsZero() }

func (m *member) crash() {
	m.killed = time.Now()
	m.kill()
}

// hang suspends the process, which counts as dead from then on.
func (m *member) hang() error {
	m.killed = time.Now()
	return syscall.Kill(-m.cmd.Process.Pid, syscall.SIGSTOP)
}
