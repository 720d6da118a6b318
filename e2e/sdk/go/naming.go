package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/nacos-group/nacos-sdk-go/v2/clients"
	"github.com/nacos-group/nacos-sdk-go/v2/clients/naming_client"
	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
	"github.com/nacos-group/nacos-sdk-go/v2/model"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

// registering is the argument that makes this program register an instance and then wait until it is
// killed.
const registering = "register-and-wait"

// `gone` is how long instances may remain visible after their client was killed. If the server didn't notice the
// end of the connection, its keepalive would remove them after 14 s.
const gone = 12 * time.Second

// namings checks services and instances. Client a registers instances. Client b queries services and
// subscribes to them.
type namings struct {
	s    *server
	a, b naming_client.INamingClient
}

// checkNaming runs the checks of services and instances on a separate server.
func checkNaming() error {
	s, err := newServer()
	if err != nil {
		return err
	}
	defer s.close()
	n := &namings{s: s}
	if n.a, err = connectNaming(s.dir, s.port); err != nil {
		return err
	}
	defer n.a.CloseClient()
	if n.b, err = connectNaming(s.dir, s.port); err != nil {
		return err
	}
	defer n.b.CloseClient()
	var failed []error
	for _, one := range []struct {
		name string
		run  func() error
	}{
		{"services: register, list, deregister", n.registers},
		{"services: groups and clusters", n.groups},
		{"services: only healthy ones are selected", n.selects},
		{"services: a subscriber is notified", n.subscribes},
		{"services: a batch", n.batch},
		{"services: a persistent instance", n.persistent},
		{"services: pages of services", n.pages},
		{"services: a killed client is removed when its connection closes", n.killed},
		{"services: the server is restarted in order", func() error { return n.restart(syscall.SIGTERM) }},
		{"services: the server is killed", func() error { return n.restart(syscall.SIGKILL) }},
	} {
		failed = append(failed, check(one.name, one.run))
	}
	return errors.Join(failed...)
}

func connectNaming(dir string, port int) (naming_client.INamingClient, error) {
	return connectNamingTo(dir, []constant.ServerConfig{{IpAddr: "127.0.0.1", Port: uint64(port)}})
}

func connectNamingTo(dir string, servers []constant.ServerConfig) (naming_client.INamingClient, error) {
	return clients.NewNamingClient(settingsOf(servers, dir, user, password).Param())
}

// registerAndWait registers an instance and then blocks, so that the parent process can kill this client.
func registerAndWait(service, port string) error {
	p, err := strconv.Atoi(port)
	if err != nil {
		return err
	}
	c, err := connectNaming(os.TempDir(), p)
	if err != nil {
		return err
	}
	if err := register(c, instance(service, "10.0.9.9", 99)); err != nil {
		return err
	}
	fmt.Println("registered")
	select {}
}

func instance(service, ip string, port uint64) vo.RegisterInstanceParam {
	return vo.RegisterInstanceParam{Ip: ip, Port: port, Weight: 1, Enable: true, Healthy: true, Ephemeral: true, ServiceName: service, GroupName: group}
}

func register(c naming_client.INamingClient, p vo.RegisterInstanceParam) error {
	ok, err := c.RegisterInstance(p)
	if err == nil && !ok {
		err = errors.New("registering answered false")
	}
	return err
}

func (n *namings) deregister(c naming_client.INamingClient, p vo.RegisterInstanceParam) error {
	ok, err := c.DeregisterInstance(vo.DeregisterInstanceParam{Ip: p.Ip, Port: p.Port, Cluster: p.ClusterName, ServiceName: p.ServiceName, GroupName: p.GroupName, Ephemeral: p.Ephemeral})
	if err == nil && !ok {
		err = errors.New("deregistering answered false")
	}
	return err
}

// shown formats instances as a sorted list of ip:port.
func shown(list []model.Instance) string {
	var out []string
	for _, i := range list {
		out = append(out, fmt.Sprintf("%s:%d", i.Ip, i.Port))
	}
	slices.Sort(out)
	return strings.Join(out, " ")
}

// served returns the instances that the server lists for a service, formatted by the function `shown`.
func (n *namings) served(service string) (string, error) {
	body, err := n.s.get("/nacos/v1/ns/instance/list?" + form("serviceName", group+"@@"+service).Encode())
	if err != nil {
		return "", err
	}
	var m model.Service
	if err := json.Unmarshal(body, &m); err != nil {
		return "", fmt.Errorf("%s: %w", body, err)
	}
	return shown(m.Hosts), nil
}

// until calls `get` repeatedly until it returns `want`.
func until(limit time.Duration, want string, get func() (string, error)) error {
	return poll(limit, func() error {
		if got, err := get(); err != nil || got != want {
			return fmt.Errorf("it is %q, want %q (%v)", got, want, err)
		}
		return nil
	})
}

func (n *namings) list(service string, clusters ...string) (string, error) {
	m, err := n.b.GetService(vo.GetServiceParam{ServiceName: service, GroupName: group, Clusters: clusters})
	return shown(m.Hosts), err
}

func (n *namings) registers() error {
	p := instance("go.a", "10.0.0.1", 80)
	p.Weight, p.Metadata = 2.5, map[string]string{"zone": "a", "unicode": "中文"}
	if err := register(n.a, p); err != nil {
		return err
	}
	m, err := n.b.GetService(vo.GetServiceParam{ServiceName: "go.a", GroupName: group})
	if err != nil || shown(m.Hosts) != "10.0.0.1:80" {
		return fmt.Errorf("listed %q: %w", shown(m.Hosts), err)
	}
	h := m.Hosts[0]
	if h.Weight != 2.5 || h.Metadata["zone"] != "a" || h.Metadata["unicode"] != "中文" || !h.Healthy || !h.Enable || !h.Ephemeral || h.ClusterName != "DEFAULT" {
		return fmt.Errorf("listed %+v", h)
	}
	p.Weight = 7
	if ok, err := n.a.UpdateInstance(vo.UpdateInstanceParam(p)); err != nil || !ok {
		return fmt.Errorf("updating: %t %w", ok, err)
	}
	if err := until(patience, "7", func() (string, error) {
		m, err := n.b.GetService(vo.GetServiceParam{ServiceName: "go.a", GroupName: group})
		if err != nil || len(m.Hosts) != 1 {
			return "", err
		}
		return fmt.Sprint(m.Hosts[0].Weight), nil
	}); err != nil {
		return err
	}
	if err := n.deregister(n.a, p); err != nil {
		return err
	}
	return until(patience, "", func() (string, error) { return n.list("go.a") })
}

func (n *namings) groups() error {
	one, two := instance("go.clusters", "10.0.0.1", 80), instance("go.clusters", "10.0.0.2", 80)
	one.ClusterName, two.ClusterName = "c1", "c2"
	if err := errors.Join(register(n.a, one), register(n.b, two)); err != nil {
		return err
	}
	for clusters, want := range map[string]string{"c1": "10.0.0.1:80", "c2": "10.0.0.2:80", "c1,c2": "10.0.0.1:80 10.0.0.2:80", "none": ""} {
		if err := until(patience, want, func() (string, error) { return n.list("go.clusters", strings.Split(clusters, ",")...) }); err != nil {
			return fmt.Errorf("clusters %s: %w", clusters, err)
		}
	}
	other := instance("go.clusters", "10.0.0.3", 80)
	other.GroupName = "other"
	if err := register(n.a, other); err != nil {
		return err
	}
	m, err := n.b.GetService(vo.GetServiceParam{ServiceName: "go.clusters", GroupName: "other"})
	if err != nil || shown(m.Hosts) != "10.0.0.3:80" {
		return fmt.Errorf("of the other group: %q %w", shown(m.Hosts), err)
	}
	return until(patience, "10.0.0.1:80 10.0.0.2:80", func() (string, error) { return n.list("go.clusters") })
}

func (n *namings) selects() error {
	good, bad := instance("go.health", "10.0.0.1", 80), instance("go.health", "10.0.0.2", 80)
	bad.Healthy = false
	if err := errors.Join(register(n.a, good), register(n.b, bad)); err != nil {
		return err
	}
	if err := until(patience, "10.0.0.1:80 10.0.0.2:80", func() (string, error) { return n.list("go.health") }); err != nil {
		return err
	}
	for range 20 {
		i, err := n.b.SelectOneHealthyInstance(vo.SelectOneHealthInstanceParam{ServiceName: "go.health", GroupName: group})
		if err != nil || i.Ip != "10.0.0.1" {
			return fmt.Errorf("selected %+v: %w", i, err)
		}
	}
	for healthy, want := range map[bool]string{true: "10.0.0.1:80", false: "10.0.0.2:80"} {
		list, err := n.b.SelectInstances(vo.SelectInstancesParam{ServiceName: "go.health", GroupName: group, HealthyOnly: healthy})
		if err != nil || shown(list) != want {
			return fmt.Errorf("healthy %t: %q %w", healthy, shown(list), err)
		}
	}
	return nil
}

func (n *namings) subscribes() error {
	var s seen
	p := &vo.SubscribeParam{ServiceName: "go.told", GroupName: group, SubscribeCallback: func(list []model.Instance, err error) { s.add(shown(list)) }}
	if err := n.b.Subscribe(p); err != nil {
		return err
	}
	i := instance("go.told", "10.0.0.1", 80)
	if err := register(n.a, i); err != nil {
		return err
	}
	if err := s.until("10.0.0.1:80", patience); err != nil {
		return err
	}
	if err := n.deregister(n.a, i); err != nil {
		return err
	}
	if err := s.until("", patience); err != nil {
		return err
	}
	if err := n.b.Unsubscribe(p); err != nil {
		return err
	}
	if err := register(n.a, i); err != nil {
		return err
	}
	// A change of another service serves as a marker.
	var marker seen
	if err := n.b.Subscribe(&vo.SubscribeParam{ServiceName: "go.marker", GroupName: group, SubscribeCallback: func(list []model.Instance, err error) { marker.add(shown(list)) }}); err != nil {
		return err
	}
	if err := errors.Join(register(n.a, instance("go.marker", "10.0.0.1", 80)), marker.until("10.0.0.1:80", patience)); err != nil {
		return err
	}
	if s.last() != "" {
		return errors.New("it was told after it had unsubscribed")
	}
	return nil
}

func (n *namings) batch() error {
	many := []vo.RegisterInstanceParam{instance("", "10.0.0.1", 80), instance("", "10.0.0.2", 80), instance("", "10.0.0.3", 80)}
	for _, tt := range []struct {
		list []vo.RegisterInstanceParam
		want string
	}{{many, "10.0.0.1:80 10.0.0.2:80 10.0.0.3:80"}, {many[1:], "10.0.0.2:80 10.0.0.3:80"}} {
		if ok, err := n.a.BatchRegisterInstance(vo.BatchRegisterInstanceParam{ServiceName: "go.batch", GroupName: group, Instances: tt.list}); err != nil || !ok {
			return fmt.Errorf("%t %w", ok, err)
		}
		if err := until(patience, tt.want, func() (string, error) { return n.list("go.batch") }); err != nil {
			return err
		}
	}
	return nil
}

// persistent checks a persistent instance, which the SDK registers over HTTP.
func (n *namings) persistent() error {
	i := instance("go.lasting", "127.0.0.1", uint64(n.s.port))
	i.Ephemeral = false
	c, err := connectNaming(n.s.dir, n.s.port)
	if err != nil {
		return err
	}
	if err := register(c, i); err != nil {
		return err
	}
	c.CloseClient()
	want := fmt.Sprintf("127.0.0.1:%d", n.s.port)
	if err := until(patience, want, func() (string, error) { return n.list("go.lasting") }); err != nil {
		return err
	}
	if err := n.deregister(n.a, i); err != nil {
		return err
	}
	return until(patience, "", func() (string, error) { return n.list("go.lasting") })
}

func (n *namings) pages() error {
	for i := range 25 {
		p := instance(fmt.Sprintf("go.page.%02d", i), "10.0.0.1", 80)
		p.GroupName = "pages"
		if err := register(n.a, p); err != nil {
			return err
		}
	}
	var all []string
	for page := uint32(1); page <= 4; page++ {
		m, err := n.b.GetAllServicesInfo(vo.GetAllServiceInfoParam{NameSpace: "public", GroupName: "pages", PageNo: page, PageSize: 10})
		if err != nil || m.Count != 25 {
			return fmt.Errorf("page %d: %+v %w", page, m, err)
		}
		all = append(all, m.Doms...)
	}
	slices.Sort(all)
	if all = slices.Compact(all); len(all) != 25 {
		return fmt.Errorf("the pages have %d services: %q", len(all), all)
	}
	return nil
}

func (n *namings) killed() error {
	var s seen
	if err := n.b.Subscribe(&vo.SubscribeParam{ServiceName: "go.killed", GroupName: group, SubscribeCallback: func(list []model.Instance, err error) { s.add(shown(list)) }}); err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	child := exec.Command(self, registering, "go.killed", strconv.Itoa(n.s.port))
	child.Stderr = os.Stderr
	if err := child.Start(); err != nil {
		return err
	}
	err = s.until("10.0.9.9:99", patience)
	_ = child.Process.Kill()
	_ = child.Wait()
	if err != nil {
		return err
	}
	if err := s.until("", gone); err != nil {
		return err
	}
	return until(patience, "", func() (string, error) { return n.served("go.killed") })
}

// restart restarts the server. Before that, both clients have registered instances, and b has subscribed to
// the service. Afterwards, each instance must be registered again exactly once.
func (n *namings) restart(sig syscall.Signal) error {
	service := fmt.Sprintf("go.restart.%d", sig)
	var s seen
	if err := n.b.Subscribe(&vo.SubscribeParam{ServiceName: service, GroupName: group, SubscribeCallback: func(list []model.Instance, err error) { s.add(shown(list)) }}); err != nil {
		return err
	}
	batch := []vo.RegisterInstanceParam{instance("", "10.0.0.1", 80), instance("", "10.0.0.2", 80)}
	if _, err := n.a.BatchRegisterInstance(vo.BatchRegisterInstanceParam{ServiceName: service, GroupName: group, Instances: batch}); err != nil {
		return err
	}
	if err := register(n.b, instance(service, "10.0.0.3", 80)); err != nil {
		return err
	}
	const want = "10.0.0.1:80 10.0.0.2:80 10.0.0.3:80"
	if err := s.until(want, patience); err != nil {
		return err
	}
	if err := n.s.restart(sig); err != nil {
		return err
	}
	registered := func() (string, error) { // consumers also get the last known instances
		body, err := n.s.get("/nacre/v1/naming/instances?" + form("group", group, "service", service).Encode())
		return fmt.Sprint(strings.Count(string(body), `"ephemeral":`)), err
	}
	if err := until(patience, "3", registered); err != nil {
		return err
	}
	if err := until(patience, want, func() (string, error) { return n.served(service) }); err != nil {
		return err
	}
	more := instance(service, "10.0.0.4", 80)
	more.ClusterName = "late"
	late, err := connectNaming(n.s.dir, n.s.port)
	if err != nil {
		return err
	}
	defer late.CloseClient()
	if err := register(late, more); err != nil {
		return err
	}
	if err := s.until(want+" 10.0.0.4:80", patience); err != nil {
		return fmt.Errorf("after the restart: %w", err)
	}
	got, err := n.served(service)
	if err != nil || got != want+" 10.0.0.4:80" {
		return fmt.Errorf("in the end there is %q: %w", got, err)
	}
	return nil
}
