package nacre

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops"
)

// Cluster lists the cluster members.
type Cluster interface {
	// State returns the members as this node and the leader see them. It blocks for up to three seconds.
	State() ClusterState
}

// ClusterState is the state of the cluster.
type ClusterState struct {
	ID      string          `json:"id" doc:"cluster ID; empty while this node belongs to no cluster"`
	Self    string          `json:"self" doc:"ID of the node that answered"`
	Leader  string          `json:"leader" doc:"ID of the leader, empty if unknown"`
	Voters  int             `json:"voters" doc:"number of voters"`
	Reached int             `json:"reached" doc:"voters that are up: they can store, vote and serve; 0 without a leader"`
	Needed  int             `json:"needed" doc:"quorum required for writes"`
	Waiting string          `json:"waiting" doc:"reason why this node is not ready, else empty"`
	Members []ClusterMember `json:"members" doc:"members by address"`
}

// ClusterMember is a node of the cluster.
type ClusterMember struct {
	ID         string `json:"id" doc:"empty for listed members that were never reached"`
	Name       string `json:"name,omitempty" doc:"the setting node-name, such as the name of a pod"`
	Address    string `json:"address" doc:"HTTP address (host:port)"`
	GRPCPort   int    `json:"grpcPort"`
	PeerPort   int    `json:"peerPort"`
	RaftPort   int    `json:"raftPort"`
	GossipPort int    `json:"gossipPort"`
	Version    string `json:"version"`
	State      string `json:"state" doc:"STARTING, UP, SUSPICIOUS, DOWN or ISOLATION"`
	Why        string `json:"why" doc:"reason if the state is not UP"`
	Listed     bool   `json:"listed" doc:"whether the member list contains this node"`
	Role       string `json:"role" doc:"leader, voter, learner, or none for nodes outside the Raft group"`
	Lag        uint64 `json:"lag" doc:"replication lag in log entries"`
	ContactMs  int64  `json:"contactMs" doc:"time since the leader last received a response, -1 for none since its election"`
}

type clusterIn struct{}

func (a *api) cluster(c *fiber.Ctx, _ *clusterIn) (*ClusterState, error) {
	if _, err := a.Ops.Nodes.Inspect(a.Caller(c)); err != nil {
		return nil, err
	}
	if a.Members == nil {
		return nil, ops.ErrStandalone
	}
	s := a.Members.State()
	return &s, nil
}

type removeMemberIn struct {
	Body apitypes.RemoveMemberBody `body:"true"`
}

func (a *api) removeMember(c *fiber.Ctx, in *removeMemberIn) (*apitypes.MemberAnswer, error) {
	op, err := a.Ops.Nodes.Operate(a.Caller(c))
	if err != nil {
		return nil, err
	}
	if in.Body.Member == "" {
		return nil, fault.New(fault.Invalid, "member is required: the ID or host:port of a node")
	}
	if err := op.Remove(c.UserContext(), in.Body.Member, in.Body.Force); err != nil {
		return nil, err
	}
	a.Log.Info("cluster member removed", "member", in.Body.Member, "force", in.Body.Force, "from", a.ClientIP(c))
	return &apitypes.MemberAnswer{Done: true}, nil
}

type transferIn struct {
	Body apitypes.TransferBody `body:"true"`
}

func (a *api) transferLeader(c *fiber.Ctx, in *transferIn) (*apitypes.MemberAnswer, error) {
	op, err := a.Ops.Nodes.Operate(a.Caller(c))
	if err != nil {
		return nil, err
	}
	if err := op.Transfer(c.UserContext(), in.Body.To); err != nil {
		return nil, err
	}
	a.Log.Info("leadership transferred", "to", in.Body.To, "from", a.ClientIP(c))
	return &apitypes.MemberAnswer{Done: true}, nil
}
