// Package cluster tracks the members of the cluster: their addresses and health, which node owns which key, and how
// a new node joins a cluster or bootstraps one.
//
// The expected members come from a list (cluster.conf, the `members` setting, DNS, an address server). Gossip
// detects which of them are alive. DESIGN.md in this folder describes how the list and gossip are combined.
package cluster

import (
	"encoding/json"
	"fmt"
	"net"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
)

// State is the state of a member. The values are those of Nacos.
type State string

// The states of members.
const (
	// Starting is a running member that does not accept requests yet.
	Starting State = "STARTING"
	// Up is a member that accepts requests.
	Up State = "UP"
	// Suspicious is a member that was up and has not answered recently.
	Suspicious State = "SUSPICIOUS"
	// Down is a known or listed member that does not respond.
	Down State = "DOWN"
	// Isolation is a member that responds but was refused, because it has another key, belongs to another
	// cluster, or is too old.
	Isolation State = "ISOLATION"
)

// Member is one node of the cluster as this node sees it.
type Member struct {
	// ID is stored in the node's data folder. It is "" for a listed member that has never answered.
	ID string
	// Name is the member's place in the cluster, such as the name of a pod. It is "" if the address serves as that.
	Name string
	// Run identifies the process. It changes with each start.
	Run string
	// Host and the ports are the member's addresses.
	Host                                           string
	Port, GRPCPort, PeerPort, RaftPort, GossipPort int
	Version                                        string
	// Level is the member's journal.Level, which determines the commands that it understands.
	Level int
	// Cluster is the ID of its cluster, or "" if it has none yet.
	Cluster string
	State   State
	// Reason says why the member is not up. It is "" if the member is up.
	Reason       string
	Self, Listed bool
	// Refused is set if the node at the member's address responds, but one of the two nodes rejects the other. A known
	// member then has the state Down, because it takes no part in the cluster, and any other the state Isolation.
	Refused bool
	// Refusal is the cause of Refused, if package link has a code for it.
	Refusal fault.Code
	// Moved is set if the member previously had another address.
	Moved bool
	// Removed is set if the member still runs, but was removed from the cluster.
	Removed bool
	// Stopping is set if the member has announced the end of its process. It stays set while the member is down.
	Stopping bool
	// Closed is set while new nodes must not join the member's cluster through it.
	Closed bool
	// Seen is when the member was last known to be alive, by this node's clock.
	Seen time.Time

	startedMs int64 // when its process started, in ms since 1970, by its own clock
	// inherited means that the member was loaded from the saved member list, and that this node's own address has
	// changed since it last saw the member. This node may then be a clone, and the member may belong to the original
	// cluster. The member is therefore only contacted if the configured member list has its address.
	inherited bool
}

// StartedBefore reports whether the member's process started before a time in ms since 1970, by its own clock.
func (m Member) StartedBefore(ms int64) bool { return m.startedMs < ms }

// ReasonRemoved is the Reason of a removed member.
const ReasonRemoved = "it was removed from the cluster"

// ShownState returns the state that operators see. A removed member hands its clients over like one that is starting
// or stopping, but it won't come up. A refused member counts as down, but starting it doesn't help.
func (m Member) ShownState() State {
	isRemoved := m.Removed && m.State == Starting
	if isRemoved || m.Refused {
		return Isolation
	}
	return m.State
}

// Addr returns the member's HTTP address, which Nacos uses as the member's address.
func (m Member) Addr() string { return join(m.Host, m.Port) }

// PeerAddr returns the address of the member's peer RPC.
func (m Member) PeerAddr() string { return join(m.Host, m.PeerPort) }

// RaftAddr returns the address of the member's raft port.
func (m Member) RaftAddr() string { return join(m.Host, m.RaftPort) }

func join(host string, port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }

// Change is a change of a member. Before.ID is "" for a new member. After.ID is "" for a member that was forgotten.
type Change struct{ Before, After Member }

// ID returns the id of the member that changed.
func (c Change) ID() string {
	if c.After.ID != "" {
		return c.After.ID
	}
	return c.Before.ID
}

// wireMember is a member's description of itself in gossip and responses. Gossip limits the JSON to 512
// bytes.
type wireMember struct {
	ID       string `json:"i"`
	Run      string `json:"r"`
	Began    int64  `json:"b"`
	Host     string `json:"h"`
	Port     int    `json:"p"`
	GRPC     int    `json:"g"`
	Peer     int    `json:"e"`
	Raft     int    `json:"f"`
	Gossip   int    `json:"o"`
	Version  string `json:"v,omitempty"`
	Level    int    `json:"l,omitempty"`
	Cluster  string `json:"c,omitempty"`
	Up       bool   `json:"u,omitempty"`
	Removed  bool   `json:"x,omitempty"`
	Name     string `json:"n,omitempty"`
	Closed   bool   `json:"z,omitempty"`
	Stopping bool   `json:"t,omitempty"`
	// The remaining fields are only used in the file in which a node saves the members that it has seen.
	Moved bool `json:"m,omitempty"`
	// SeenFrom is the address that this node had when it last saw the member.
	SeenFrom string `json:"s,omitempty"`
	// Former is the listed address of a former member. Such an entry has no other fields.
	Former string `json:"d,omitempty"`
}

// maxHost limits the length of host names, so that a member's description fits into gossip.
const maxHost = 200

func (m Member) wire() wireMember {
	return wireMember{
		ID: m.ID, Run: m.Run, Began: m.startedMs, Host: m.Host, Port: m.Port, GRPC: m.GRPCPort, Peer: m.PeerPort, Raft: m.RaftPort,
		Gossip: m.GossipPort, Version: m.Version, Level: m.Level, Cluster: m.Cluster, Up: m.State == Up, Removed: m.Removed, Moved: m.Moved,
		Name: m.Name, Closed: m.Closed, Stopping: m.Stopping,
	}
}

func (w wireMember) member() Member {
	m := Member{
		ID: w.ID, Run: w.Run, startedMs: w.Began, Host: w.Host, Port: w.Port, GRPCPort: w.GRPC, PeerPort: w.Peer, RaftPort: w.Raft,
		GossipPort: w.Gossip, Version: w.Version, Level: w.Level, Cluster: w.Cluster, State: Starting, Reason: "starting", Moved: w.Moved,
		Name: w.Name, Closed: w.Closed, Stopping: w.Stopping,
	}
	if w.Up {
		m.State, m.Reason = Up, ""
	} else if w.Removed {
		m.Removed, m.Reason = true, ReasonRemoved
	}
	return m
}

func (w wireMember) check() error {
	for i, port := range []int{w.Raft, w.Port, w.GRPC, w.Peer, w.Gossip} {
		if i == 0 && port == 0 {
			continue // no raft with MySQL storage
		}
		if port < 1 || port > 65535 {
			return fmt.Errorf("invalid member port %d", port)
		}
	}
	if w.ID == "" || w.Run == "" || w.Host == "" || len(w.Host) > maxHost {
		return fmt.Errorf("member without ID or host")
	}
	return nil
}

func parseMember(b []byte) (w wireMember, err error) {
	if err := json.Unmarshal(b, &w); err != nil {
		return w, err
	}
	return w, w.check()
}
