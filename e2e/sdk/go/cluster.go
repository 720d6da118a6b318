package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacos-group/nacos-sdk-go/v2/clients/config_client"
	"github.com/nacos-group/nacos-sdk-go/v2/clients/naming_client"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

// All clients first connect to a single node and are then distributed over three nodes. `listeners` is the number
// of clients that listen to a configuration, and `providers` is the number of clients that register an instance.
const (
	listeners = 75
	providers = 15
	// byItself is how long to wait for the leader to rebalance the clients automatically. The leader checks the
	// distribution once a minute.
	byItself = time.Minute + patience
	// maxForgotten is how many listeners the SDK may forget while clients move; see allTold.
	maxForgotten = 3
)

// crowd is a set of clients that are configured with the addresses of all nodes.
type crowd struct {
	nodes  []*server
	listen []config_client.IConfigClient
	seen   []*seen // values that each listener received
	wanted string  // addresses of the instances that every node must list at any time
}

// newCluster starts one node, and prepares two others that can join it. The nodes have different hosts but
// the same port: when a server redirects nacos-sdk-go, the SDK uses only the host of the new address, and
// takes the port from its own server list.
func newCluster() (nodes []*server, err error) {
	hosts := []string{"127.0.0.1", "127.0.0.2", "127.0.0.3"}
	for i, host := range hosts {
		s, err := reserve(1000, 1001, -1000, -999)
		if err != nil {
			return nodes, err
		}
		nodes = append(nodes, s)
		s.host, s.port, s.others = host, nodes[0].port, slices.Concat(hosts[:i], hosts[i+1:])
		s.args = []string{"--mode", "cluster", "--cluster-conf", nodes[0].list(), "--cluster-size", "1", "--rebalance-skew", "20"}
	}
	return nodes, errors.Join(nodes[0].writeList(nodes[:1]), nodes[0].start())
}

func (s *server) list() string { return filepath.Join(s.dir, "members.conf") }

// writeList writes the list of the cluster members.
func (s *server) writeList(nodes []*server) error {
	var text strings.Builder
	for _, n := range nodes {
		fmt.Fprintln(&text, n.address())
	}
	return os.WriteFile(s.list(), []byte(text.String()), 0o600)
}

// checkCluster connects all clients to the only running node. Then it starts two more nodes and checks that
// the clients are distributed over all three.
func checkCluster() (err error) {
	nodes, err := newCluster()
	defer func() {
		for _, s := range nodes {
			s.close()
		}
	}()
	if err != nil {
		return err
	}
	k := &crowd{nodes: nodes}
	var namings []naming_client.INamingClient
	defer func() {
		for _, c := range k.listen {
			c.CloseClient()
		}
		for _, c := range namings {
			c.CloseClient()
		}
	}()
	for range listeners {
		c, err := connect(nodes[0], "")
		if err != nil {
			return err
		}
		k.listen = append(k.listen, c)
		s, err := listen(c, "moved")
		if err != nil {
			return err
		}
		k.seen = append(k.seen, s)
	}
	for i := range providers {
		c, err := connectNamingTo(nodes[0].dir, nodes[0].known())
		if err != nil {
			return err
		}
		namings = append(namings, c)
		if err := register(c, instance("moved", fmt.Sprintf("127.7.0.%d", 100+i), 80)); err != nil {
			return err
		}
		k.wanted += fmt.Sprintf("127.7.0.%d ", 100+i)
	}
	// The SDK connects only when it has a request to send, and then tries one server after another.
	if err := poll(patience, func() error {
		if spread, err := k.spread(); err != nil || spread[0] != listeners+providers {
			return fmt.Errorf("the clients did not come to the one node that is there: %v (%v)", spread, err)
		}
		return nil
	}); err != nil {
		return err
	}
	if err := nodes[0].writeList(nodes); err != nil {
		return err
	}
	for _, s := range nodes[1:] {
		if err := s.start(); err != nil {
			return err
		}
	}
	return errors.Join(
		check("cluster: clients are spread by themselves, and miss nothing", func() error {
			return k.moves(func() error { return nil }, byItself, func(spread []int) bool { return spread[len(spread)-1] < listeners+providers-20 })
		}),
		check("cluster: clients are spread by Nacos' request, and miss nothing", func() error {
			return k.moves(func() error {
				_, err := k.nodes[1].get("/nacos/v2/core/loader/smartReloadCluster?loaderFactor=0.1")
				return err
			}, patience, func(spread []int) bool { return len(spread) == 3 && spread[2] <= (listeners+providers)/3*11/10+1 })
		}),
	)
}

// moves calls `move` repeatedly until `done` accepts the distribution of the clients. It returns an error if this
// takes longer than `most`. Meanwhile, it keeps changing a configuration, and checks that no node loses an instance
// for long.
func (k *crowd) moves(move func() error, most time.Duration, done func(spread []int) bool) error {
	start, changes, away := time.Now(), 0, time.Duration(0)
	maxAway := patience
	if timingEnabled() {
		maxAway = gone
	}
	var spread []int
	for ; ; changes++ {
		// Repeat the request, because each one moves the surplus clients of a node to only one other node.
		if changes%12 == 1 {
			if err := move(); err != nil {
				return err
			}
		}
		if err := k.nodes[changes%3].publish(form("dataId", "moved", "group", group, "content", strconv.Itoa(changes))); err != nil {
			return err
		}
		for i := range k.nodes {
			for missing := time.Now(); ; time.Sleep(10 * time.Millisecond) {
				lacks, err := k.lacks(i)
				if err != nil {
					return err
				}
				if lacks == "" {
					break
				}
				if away = max(away, time.Since(missing)); away > maxAway {
					return fmt.Errorf("after %v, node %d does not know the instances %s", maxAway, i, lacks)
				}
			}
		}
		var err error
		if spread, err = k.spread(); err != nil {
			return err
		}
		if done(spread) {
			break
		}
		if time.Since(start) > most {
			return fmt.Errorf("after %s the clients are spread as %v", time.Since(start), spread)
		}
		time.Sleep(200 * time.Millisecond) // not a wait: pacing of the changes
	}
	fmt.Printf("       clients on the nodes: %v after %.1f s and %d changes; an instance was missing for %d ms at the most\n", spread, time.Since(start).Seconds(), changes+1, away.Milliseconds())
	return k.allTold(strconv.Itoa(changes))
}

// allTold waits until every listener's latest value is `want`. If a listening round that began before a redirect
// ends after the move, the SDK forgets the listener. The nodes then don't know that listener, so allTold re-registers
// up to maxForgotten of them.
func (k *crowd) allTold(want string) error {
	var forgot []int
	end := time.Now().Add(patience)
	for i, s := range k.seen {
		if err := s.until(want, time.Until(end)); err != nil {
			if forgot = append(forgot, i); len(forgot) > maxForgotten {
				return fmt.Errorf("clients %v: %w", forgot, err)
			}
		}
	}
	if len(forgot) == 0 {
		return nil
	}
	body, err := k.nodes[0].get("/nacre/v1/delivery?" + form("group", group, "dataId", "moved").Encode())
	if err != nil {
		return err
	}
	var standing struct{ Listeners int }
	if err := json.Unmarshal(body, &standing); err != nil || standing.Listeners != listeners-len(forgot) {
		return fmt.Errorf("clients %v were not told of %s, and the nodes know of %d that listen (%w)", forgot, want, standing.Listeners, err)
	}
	fmt.Printf("       the SDK does not listen any more in the clients %v; they listen anew\n", forgot)
	for _, i := range forgot {
		if err := k.listen[i].CancelListenConfig(vo.ConfigParam{DataId: "moved", Group: group}); err != nil {
			return err
		}
		if k.seen[i], err = listen(k.listen[i], "moved"); err != nil {
			return err
		}
		if err := k.seen[i].until(want, patience); err != nil {
			return fmt.Errorf("client %d, which listens anew: %w", i, err)
		}
	}
	return nil
}

// lacks returns the expected instances that are missing from a node's list.
func (k *crowd) lacks(node int) (out string, err error) {
	body, err := k.nodes[node].get("/nacos/v1/ns/instance/list?" + form("serviceName", group+"@@moved").Encode())
	for _, ip := range strings.Fields(k.wanted) {
		if !strings.Contains(string(body), `"`+ip+`"`) {
			out += ip + " "
		}
	}
	return out, err
}

// spread returns the number of clients on each node, in ascending order.
func (k *crowd) spread() ([]int, error) {
	body, err := k.nodes[0].get("/nacos/v2/core/loader/cluster")
	if err != nil {
		return nil, err
	}
	var all struct {
		Detail []struct{ Metric struct{ SDKConCount string } }
	}
	if err := json.Unmarshal(body, &all); err != nil || len(all.Detail) == 0 {
		return nil, fmt.Errorf("the load of the nodes is %s (%v)", body, err)
	}
	out := make([]int, len(all.Detail))
	for i, d := range all.Detail {
		if out[i], err = strconv.Atoi(d.Metric.SDKConCount); err != nil {
			return nil, err
		}
	}
	slices.Sort(out)
	return out, nil
}
