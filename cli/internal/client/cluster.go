package client

import (
	"cmp"
	"fmt"

	"github.com/nacre-server/nacre/server/base/quorum"
)

// ClusterState is the server's view of its cluster, and the JSON output of nacre cluster members. Leader and Self
// are node IDs. The field Waiting explains why the server is not ready.
type ClusterState struct {
	ID      string          `json:"id"`
	Self    string          `json:"self"`
	Leader  string          `json:"leader"`
	Waiting string          `json:"waiting,omitempty"`
	Voters  int             `json:"voters"`
	Reached int             `json:"reached"`
	Needed  int             `json:"needed"`
	Members []ClusterMember `json:"members"`
}

// ClusterMember is a node of a cluster. The field Why gives the reason if its state is not UP.
type ClusterMember struct {
	ID      string `json:"id"`
	Name    string `json:"name,omitempty"`
	Address string `json:"address"`
	Version string `json:"version"`
	State   string `json:"state"`
	Role    string `json:"role"`
	Lag     uint64 `json:"lag"`
	Why     string `json:"why,omitempty"`
}

// QuorumText describes how many failures the cluster tolerates. It returns "" if the queried node doesn't know.
func (s *ClusterState) QuorumText() string {
	for _, m := range s.Members {
		// A removed node gets no more updates, so its state is stale.
		if s.Self != "" && m.ID == s.Self && m.Role == "none" {
			return ""
		}
	}
	switch count := (quorum.Count{Voters: s.Voters, Up: s.Reached}); {
	case s.Voters == 0:
		return ""
	case s.Reached == 0 && s.Leader == "": // only a leader counts them
		return fmt.Sprintf("No leader: %d of %d voters must reach each other. This node refuses writes.\n", count.Needed(), s.Voters)
	case count.HasQuorum():
		return count.Summary() + "\n"
	case s.Leader != "": // no reason to recover the cluster
		return fmt.Sprintf("Of %s. Writes can fail until the causes are fixed that the list of members has under WHY.\n", count)
	default:
		return fmt.Sprintf("No quorum: of %s. Writes can fail.\n", count)
	}
}

// LeaderName returns the node-name or else the address of the leader, or "" if there is none.
func (s *ClusterState) LeaderName() string {
	for _, m := range s.Members {
		if m.ID != "" && m.ID == s.Leader {
			return cmp.Or(m.Name, m.Address)
		}
	}
	return ""
}
