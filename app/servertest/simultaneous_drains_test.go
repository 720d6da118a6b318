package servertest

import (
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
)

func TestSimultaneousDrains(t *testing.T) {
	t.Parallel()
	drainSimultaneously(t, Start(t))
}

func TestSimultaneousDrainsAcrossNodes(t *testing.T) {
	t.Parallel()
	drainSimultaneously(t, Cluster(t, 3).Nodes...)
}

func TestSimultaneousDrainsAcrossNodesOnMySQL(t *testing.T) {
	t.Parallel()
	drainSimultaneously(t, Cluster(t, 2, OnDatabase(mariadbtest.Shared(t).Database(t))).Nodes...)
}

func TestSimultaneousDrainsAcrossNodesOnPostgres(t *testing.T) {
	t.Parallel()
	drainSimultaneously(t, Cluster(t, 2, OnDatabase(postgrestest.Shared(t).Database(t))).Nodes...)
}

// takeOut takes the instance at an address out of a service, on one node. It reports whether the guard has let it.
type takeOut func(s *Server, k naming.Key, ip string) (bool, error)

func drainHostOverAPI(s *Server, _ naming.Key, ip string) (bool, error) {
	res, err := client.Post(s.URL+"/nacre/v1/naming/host?over=0s&wait=0s&ip="+ip, "", nil)
	if err != nil {
		return false, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK && res.StatusCode != http.StatusConflict {
		return false, fmt.Errorf("drain of %s: status %d, want 200 or 409", ip, res.StatusCode)
	}
	return res.StatusCode == http.StatusOK, nil
}

func drainSimultaneously(t *testing.T, nodes ...*Server) {
	// This is the operation behind the console's buttons.
	takeOffline := func(s *Server, k naming.Key, ip string) (bool, error) {
		goal := ops.InstanceGoal{Key: k, ID: naming.InstanceID{IP: ip, Port: 80}, Goal: ops.Offline()}
		_, err := s.Ops().Services.EditInstances(t.Context(), s.Ops().System(), []ops.InstanceGoal{goal}, ops.InstanceOptions{})
		if fault.CodeOf(err) == ops.CodeLastInstance {
			return false, nil
		}
		return err == nil, err
	}
	for n, c := range []struct {
		name                 string
		ways                 []takeOut
		rounds, hosts, spare int
		wantAccepted         int
	}{
		{name: "two hosts", ways: []takeOut{drainHostOverAPI}, rounds: 30, hosts: 2, wantAccepted: 1},
		{name: "two actions in the console", ways: []takeOut{takeOffline}, rounds: 30, hosts: 2, wantAccepted: 1},
		{name: "a host and the console", ways: []takeOut{drainHostOverAPI, takeOffline}, rounds: 30, hosts: 2, wantAccepted: 1},
		{name: "50 hosts of 51", ways: []takeOut{drainHostOverAPI}, rounds: 1, hosts: 50, spare: 1, wantAccepted: 50},
		{name: "all 50 hosts", ways: []takeOut{drainHostOverAPI}, rounds: 1, hosts: 50, wantAccepted: 49},
	} {
		t.Run(c.name, func(t *testing.T) {
			services, addresses := make([]naming.Key, c.rounds), make([][]string, c.rounds)
			for round := range c.rounds {
				services[round] = naming.Key{Namespace: "prod", Group: "g", Name: fmt.Sprintf("shop-%d-%d", n, round)}
				for host := range c.hosts + c.spare {
					ip := fmt.Sprintf("127.%d.%d.%d", 10+n, round, 1+host)
					provider := nodes[host%len(nodes)].Naming().Open(naming.Client{ID: ip, IP: ip}, silentClient{})
					instance := naming.Instance{IP: ip, Port: 80, Weight: 1, Healthy: true, Enabled: true}
					succeed(t, provider.Register(services[round], instance))
					addresses[round] = append(addresses[round], ip)
				}
			}
			for round, k := range services {
				awaitListed(t, nodes, k, c.hosts+c.spare)
				accepted := make([]bool, c.hosts)
				var all sync.WaitGroup
				start := make(chan struct{})
				for host, ip := range addresses[round][:c.hosts] {
					all.Go(func() {
						<-start
						var err error
						if accepted[host], err = c.ways[host%len(c.ways)](nodes[(round+host)%len(nodes)], k, ip); err != nil {
							t.Error(err)
						}
					})
				}
				close(start)
				all.Wait()
				if got := len(slices.DeleteFunc(accepted, func(ok bool) bool { return !ok })); got != c.wantAccepted {
					t.Errorf("round %d: %d of %d changes were accepted, want %d", round, got, c.hosts, c.wantAccepted)
					continue
				}
				awaitListed(t, nodes, k, 1)
			}
		})
	}
}

// awaitListed waits until the consumers on all nodes get a number of instances.
func awaitListed(t *testing.T, nodes []*Server, k naming.Key, want int) {
	t.Helper()
	await.Until(t, func() error {
		for n, s := range nodes {
			if got := len(s.Naming().Lookup(k, naming.Query{}).Hosts); got != want {
				return fmt.Errorf("node %d lists %d instances of %s, want %d", n, got, k, want)
			}
		}
		return nil
	})
}

func TestScriptIsWarnedWhenItTakesTheLastInstance(t *testing.T) {
	t.Parallel()
	s := instanceScript{t, Start(t), "shop"}
	s.register(80, "EAST")
	s.register(81, "EAST")
	for port, want := range []string{"", "no other instance of public/g/shop is serving"} {
		target := fmt.Sprintf("/nacre/v1/naming/drain?group=g&service=shop&ip=127.0.0.21&port=%d", 80+port)
		res, err := client.Post(s.server.URL+target, "", nil)
		succeed(t, err)
		res.Body.Close()
		if got := res.Header.Get("Nacre-Warning"); res.StatusCode != http.StatusOK || got != want {
			t.Errorf("POST %s: %d with the warning %q, want 200 with %q", target, res.StatusCode, got, want)
		}
	}
}
