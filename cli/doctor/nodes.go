package doctor

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/clock"
)

// node is a server to check.
type node struct {
	name   string
	client *client.Client
	// ahead is how far the node's clock is ahead of this machine's.
	ahead time.Duration
}

// quorum reports the members that are down, how many more failures the cluster tolerates, and whether the members
// run different versions.
func (e *checker) quorum(s *client.ClusterState) {
	var unavailable []string
	for _, m := range s.Members {
		if m.State != "UP" {
			unavailable = append(unavailable, fmt.Sprintf("%s is %s (%s)", cmp.Or(m.Address, m.ID), m.State, m.Why))
		}
	}
	text := strings.TrimSpace(s.QuorumText())
	switch {
	case s.Voters > 0 && s.Reached < s.Needed:
		e.add(stateError, "cluster", "%s Start the missing nodes; if they are permanently lost, see `nacre cluster recover --help`. %s", text, strings.Join(unavailable, "; "))
	case len(unavailable) > 0:
		e.add(stateWarning, "cluster", "%s. %s", strings.Join(unavailable, "; "), text)
	case s.Voters > 1 && s.Reached == s.Needed:
		e.add(stateWarning, "cluster", "%s Two nodes tolerate no failure: add a third.", text)
	default:
		e.add(stateOK, "cluster", "%s", cmp.Or(text, fmt.Sprintf("all %d members are up", len(s.Members))))
	}
	var versions []string
	for _, m := range s.Members {
		if m.Version != "" && !slices.Contains(versions, m.Version) {
			versions = append(versions, m.Version)
		}
	}
	if len(versions) > 1 {
		e.add(stateWarning, "versions", "different versions: %s. Upgrade all nodes to the latest version", strings.Join(versions, " and "))
	} else {
		e.add(stateOK, "versions", "all nodes run version %s", strings.Join(versions, ""))
	}
}

// members returns the available nodes, each with a client for its own address.
func (e *checker) members(s *client.ClusterState) (list []node) {
	for _, m := range s.Members {
		if m.State != "DOWN" && m.State != "ISOLATION" && m.Address != "" {
			c := *e.server
			scheme, _, _ := strings.Cut(c.URL, "://")
			if c.URL = scheme + "://" + m.Address; m.ID == s.Self {
				c.URL = e.server.URL
			}
			list = append(list, node{name: m.Address, client: &c})
		}
	}
	return list
}

// checkNodes runs the per-node checks, such as clock, disk and file descriptors. It also checks that all nodes have
// the same configurations.
func (e *checker) checkNodes(nodes []node) {
	var free []node
	var hidden, full, filling, files, fewer, differ, noMetrics []string
	lowest := math.Inf(1)
	for _, n := range nodes {
		var s nodeStatus
		begin := clock.System{}.Now()
		if !e.status(n.client, &s) {
			hidden = append(hidden, n.name)
			continue
		}
		end := clock.System{}.Now()
		n.ahead = time.UnixMilli(s.NowMs).Sub(begin.Add(end.Sub(begin) / 2))
		free = append(free, n)
		if s.SecretKeysReplaced {
			e.add(stateWarning, "secrets", "secret-keys of %s replaces the built-in names of secrets, so other passwords are visible: start the list with + to add to them", n.name)
		}
		if n.client.URL != e.server.URL { // the first server has already been checked
			e.gRPC(hostOf(n.client.URL), portOf(n.client.URL))
		}
		free := e.diskFree(n.client)
		switch lowest = min(lowest, free); {
		case free < criticalDisk:
			full = append(full, fmt.Sprintf("%s has only %s free and refuses writes when the disk is full", n.name, output.Bytes(int64(free))))
		case free < lowDisk:
			filling = append(filling, fmt.Sprintf("%s has %s free", n.name, output.Bytes(int64(free))))
		}
		metrics := e.metrics(n.client)
		maxFiles, known := metrics["process_max_fds"]
		switch open := metrics["process_open_fds"]; {
		case !known:
			noMetrics = append(noMetrics, n.name)
		case open > maxFiles*8/10:
			files = append(files, fmt.Sprintf("%s uses %.0f of %.0f file descriptors, and each client needs one: raise its limit (ulimit -n, LimitNOFILE= in systemd)", n.name, open, maxFiles))
		case maxFiles < minOpenFiles:
			fewer = append(fewer, fmt.Sprintf("%s is limited to %.0f file descriptors, and each client needs one: raise its limit (ulimit -n, LimitNOFILE= in systemd)", n.name, maxFiles))
		}
		if metrics["nacre_cluster_nodes_differing"] > 0 {
			differ = append(differ, n.name)
		}
	}
	if len(hidden) > 0 {
		e.add(stateWarning, "nodes", "cannot connect to %s from here. SDKs connect to these addresses, so applications must be able to reach all of them", strings.Join(hidden, ", "))
	}
	e.clocks(free)
	e.ldap(free)
	if disk := "free space unknown"; len(free) > 0 {
		if !math.IsInf(lowest, 1) {
			disk = "at least " + output.Bytes(int64(lowest)) + " free"
		}
		e.addResult("disk", full, filling, disk)
	}
	if len(noMetrics) > 0 {
		e.add(stateWarning, "file descriptors", "%s: no metrics available, so file descriptors and configuration checksums were not checked", strings.Join(noMetrics, ", "))
		return
	}
	e.addResult("file descriptors", files, fewer, "limit is sufficient")
	if len(nodes) > 1 && len(differ) > 0 {
		e.add(stateError, "consistency", "%s reports a node with different configurations at the same revision. See the cluster page of the console for the damaged node and how to repair it", strings.Join(differ, ", "))
	} else if len(nodes) > 1 {
		e.add(stateOK, "consistency", "all nodes have the same configurations")
	}
}

// clocks compares the clocks of the nodes and of this machine.
func (e *checker) clocks(nodes []node) {
	all := append([]node{{name: "this machine"}}, nodes...)
	byClock := func(a, b node) int { return cmp.Compare(a.ahead, b.ahead) }
	first, last := slices.MaxFunc(all, byClock), slices.MinFunc(all, byClock)
	if apart := first.ahead - last.ahead; apart >= maxClockSkew {
		e.add(stateWarning, "clocks", "the clock of %s is %s ahead of %s: synchronize all machines with the same time server", first.name, apart.Round(time.Second/10), last.name)
		return
	}
	e.add(stateOK, "clocks", "in sync")
}

// diskFree returns the free bytes on the disk of a node's data folder, or infinity if unknown.
func (e *checker) diskFree(c *client.Client) float64 {
	ctx, cancel := context.WithTimeout(e.ctx, requestTimeout)
	defer cancel()
	var table struct {
		Series []struct{ Values []*float64 }
	}
	free := math.Inf(1)
	if c.Get(ctx, "/series", url.Values{"names": {"disk_free"}}, &table) != nil || len(table.Series) == 0 {
		return free
	}
	for _, v := range table.Series[0].Values {
		if v != nil {
			free = *v
		}
	}
	return free
}

// metrics returns a node's unlabeled metrics by name.
func (e *checker) metrics(c *client.Client) map[string]float64 {
	out := make(map[string]float64)
	_, text, err := e.get(c, "/metrics")
	if err != nil {
		return out
	}
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		if n, err := strconv.ParseFloat(value, 64); err == nil {
			out[name] = n
		}
	}
	return out
}
