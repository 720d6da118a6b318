package clusterquery

import (
	"bytes"
	"context"
	"crypto/sha256"
	"iter"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// ProcessCount is the number of client processes on this node and in the cluster. A process that is connected to two nodes counts as local
// on only one of them, so that the local counts add up to the cluster's count.
type ProcessCount struct {
	Local, Cluster int
	// Connections and Subscriptions say how much work the count was.
	Connections, Subscriptions int
}

// These ranks decide on which node a process with several connections is counted: the node of its highest-ranking connection. A connection
// that only subscribes to services ranks lowest, because the other nodes don't know about it.
const (
	rankSubscribes = iota + 1
	rankRegisters
	rankConnected
	rankListens
)

// placement has a connection's node and its rank, such as rankListens, which depends on what the connection is used
// for. A process with several connections is counted on the node of its highest-ranking connection. The zero value
// ranks below every connection.
type placement struct {
	rank    int
	node    string
	isLocal bool
}

// preferred chooses which of two connections decides on which node a process is counted. The higher rank wins. A hash of the process's
// address breaks ties, so that all nodes choose alike and processes are spread evenly.
func preferred(ip string, a, b placement) placement {
	order := a.rank - b.rank
	if order == 0 && a.node != b.node {
		x, y := sha256.Sum256([]byte(ip+a.node)), sha256.Sum256([]byte(ip+b.node))
		order = bytes.Compare(x[:], y[:])
	}
	if order < 0 {
		return b
	}
	return a
}

// CountProcesses counts the clients of the nodes that respond, and those that have instances.
func (n *Nodes) CountProcesses(ctx context.Context) (count ProcessCount) {
	var connections []process.Connection
	var placements []placement
	var roles []Role
	bare := map[string]placement{} // connections that have neither an application name nor configurations, by IP address
	responds := map[string]bool{}
	for _, a := range n.Usage(ctx) {
		responds[a.ID] = a.Err == nil
		for _, c := range a.Value.Clients {
			x := process.Connection{IP: c.IP, App: c.App, Language: c.Language}
			if process.AppName(c.App) == "" {
				for _, i := range c.Keys {
					x.DataIDs = append(x.DataIDs, a.Value.Keys[i].DataID)
				}
			}
			count.Subscriptions += len(c.Keys)
			at := placement{rankConnected, a.ID, a.Local}
			if len(c.Keys) > 0 {
				at.rank = rankListens
			} else if process.AppName(c.App) == "" {
				bare[c.IP] = preferred(c.IP, bare[c.IP], at)
				continue
			}
			connections = append(connections, x)
			placements = append(placements, at)
			roles = append(roles, Role{Files: filesAt(a.Value.Keys, c.Keys)})
		}
	}
	running := naming.ClientFilter{Keep: func(c *naming.Client) bool { return c.Kind != naming.PersistentClient }}
	for c := range n.cfg.Naming.Queries.Summaries(running) {
		connections = append(connections, process.Connection{IP: c.IP, App: c.App, Service: c.Service, Language: process.LanguageOf(c.SDK)})
		at := placement{rankSubscribes, c.Node, !c.Copy}
		if c.Published > 0 {
			at.rank = rankRegisters
		}
		placements = append(placements, at)
		// A client that has lost its node stays listed for a while beside its new connection, and is no second program.
		if c.Absent || c.Copy && !responds[c.Node] {
			c.Service = ""
		}
		roles = append(roles, Role{Service: c.Service})
	}
	all, hasProcess := map[process.ID]placement{}, map[string]bool{}
	members := map[process.ID][]int{} // the indexes of each one's connections
	for i, id := range process.Group(connections) {
		all[id] = preferred(id.IP, all[id], placements[i])
		hasProcess[id.IP] = true
		members[id] = append(members[id], i)
	}
	for ip, at := range bare {
		id := process.ID{IP: ip}
		if other, isUnnamed := all[id]; isUnnamed || !hasProcess[ip] {
			all[id] = preferred(ip, other, at)
		}
	}
	var own []Role
	for id, at := range all {
		own = own[:0]
		for _, i := range members[id] {
			own = append(own, roles[i])
		}
		copies := SeparatePrograms(own)
		for _, i := range copies {
			count.add(placements[members[id][i]])
		}
		if copies == nil {
			count.add(at)
		}
	}
	count.Connections = len(connections)
	return count
}

func (c *ProcessCount) add(at placement) {
	c.Cluster++
	if at.isLocal {
		c.Local++
	}
}

// filesAt returns Role.Files for the keys with the given indexes.
func filesAt(keys []config.Key, indexes []int32) iter.Seq[config.Key] {
	if len(indexes) == 0 {
		return nil
	}
	return func(yield func(config.Key) bool) {
		for _, i := range indexes {
			if !yield(keys[i]) {
				return
			}
		}
	}
}
