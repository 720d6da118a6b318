package app

import (
	"context"
	"encoding/json"
	"net"
	"slices"
	"strconv"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/version"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/edge/rpc"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// nacosMembers returns the members for the Nacos APIs.
func (s *node) nacosMembers() nacos.Cluster {
	if s.cluster == nil {
		return standaloneMembers{s}
	}
	return clusterMembers{s}
}

// clusterMembers implements nacos.Cluster for a cluster node.
type clusterMembers struct{ *node }

var _ nacos.Cluster = clusterMembers{}

// Members implements nacos.Cluster.
func (s clusterMembers) Members() []nacos.Member {
	all, voters, term := s.cluster.members.Shown(), s.backend.Voters(), s.backend.Stats().Term
	leaderID, leader := s.backend.Leader(), ""
	var raftMembers []string
	for _, m := range all {
		if slices.Contains(voters, m.ID) {
			raftMembers = append(raftMembers, m.RaftAddr())
		}
		if m.ID != "" && m.ID == leaderID {
			leader = m.RaftAddr()
		}
	}
	list := make([]nacos.Member, len(all))
	report := s.checked.report.Load()
	for i, m := range all {
		state := m.ShownState()
		if report != nil && (report.LacksStorage(m.ID) || report.Stalls(m.ID) > 0) { // other results are outdated too soon
			state, _ = shownState(m, report)
		}
		list[i] = nacos.Member{
			IP: m.Host, Port: m.Port, RaftPort: m.RaftPort, State: string(state), Version: m.Version, SeenMs: max(m.Seen.UnixMilli(), 0),
			Leads: m.ID != "" && m.ID == leaderID, Leader: leader, RaftMembers: raftMembers, Term: term, Meta: map[string]any{"nodeId": m.ID},
		}
	}
	if i := slices.IndexFunc(all, func(m cluster.Member) bool { return m.Self }); i > 0 {
		own := list[i]
		list = slices.Insert(slices.Delete(list, i, i+1), 0, own)
	}
	return list
}

// RaftID implements nacos.Cluster.
func (s clusterMembers) RaftID(address string) (string, error) {
	if s.settings.External() {
		return "", errNoRaft
	}
	id := ""
	for _, m := range s.cluster.members.All() {
		if address == m.Addr() || address == m.RaftAddr() || address == m.ID && m.ID != "" {
			id = m.ID
		}
	}
	if id == "" {
		return "", fault.New(fault.NotFound, "unknown member %s", address)
	}
	return id, nil
}

// SwitchLookup implements nacos.Cluster. All configured sources are always used, so it only checks that the
// requested source is configured.
func (s clusterMembers) SwitchLookup(kind string) error {
	setting, value := "cluster-conf", s.settings.ClusterConf
	if kind == "address-server" {
		setting, value = kind, s.settings.AddressServer
	}
	if value == "" {
		return fault.New(fault.Invalid, "%s is not set on this node", setting)
	}
	return nil
}

// standaloneMembers implements nacos.Cluster for a standalone node.
type standaloneMembers struct{ *node }

var _ nacos.Cluster = standaloneMembers{}

// Members implements nacos.Cluster.
func (a standaloneMembers) Members() []nacos.Member {
	host, _, err := net.SplitHostPort(a.Addr())
	if err != nil {
		host = a.Addr()
	}
	raftPort := a.port - 1000 // nothing listens there, but the Nacos console shows it
	m := nacos.Member{
		IP: host, Port: a.port, RaftPort: raftPort, State: "UP", Version: version.String(), SeenMs: clock.Millis(a.clock), Term: a.backend.Stats().Term, Leads: true,
		RaftMembers: []string{net.JoinHostPort(host, strconv.Itoa(raftPort))},
	}
	if a.backend.Stats().State == "leader" {
		m.Leader = m.RaftMembers[0]
	}
	return []nacos.Member{m}
}

var errStandalone = fault.New(fault.Invalid, "this is a standalone server without other members")

// RaftID implements nacos.Cluster.
func (a standaloneMembers) RaftID(string) (string, error) { return "", errStandalone }

// SwitchLookup implements nacos.Cluster.
func (a standaloneMembers) SwitchLookup(string) error {
	return fault.New(fault.Invalid, "this is a standalone server; it does not look up members")
}

// clients gives the APIs access to gRPC clients without depending on package rpc.
type clients struct{ *edges }

var _ ops.ClientConnections = clients{}

// Connected implements ops.ClientConnections.
func (c clients) Connected() []ops.ConnectedClient {
	conns := c.rpc.Conns()
	out := make([]ops.ConnectedClient, len(conns))
	for i, x := range conns {
		out[i] = ops.ConnectedClient{Client: x.Client, SDK: x.SDK(), LastActiveMs: x.LastActiveMs()}
	}
	return out
}

// LimitClients implements ops.ClientConnections.
func (c clients) LimitClients(keep int, ip, port string) { c.rpc.Reload(keep, ip, port) }

// Redirect implements ops.ClientConnections.
func (c clients) Redirect(id, ip, port string) bool {
	x := c.rpc.Conn(id)
	if x == nil {
		return false
	}
	x.Redirect(ip, port)
	return true
}

// QueryCache implements ops.ClientConnections.
func (c clients) QueryCache(ctx context.Context, id string, k config.Key) (json.RawMessage, error) {
	return c.rpc.ClientMetrics(ctx, id, []rpc.MetricKey{{Kind: rpc.MetricCache, Key: k}, {Kind: rpc.MetricSnapshot, Key: k}})
}
