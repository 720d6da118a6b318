package apitypes

// RemoveMemberBody names the member to remove from a cluster.
type RemoveMemberBody struct {
	Member string `json:"member" doc:"node ID, a prefix of it, node-name, or host:port"`
	Force  bool   `json:"force" optional:"true" doc:"remove the member even if this breaks the quorum"`
}

// TransferBody names the next leader.
type TransferBody struct {
	To string `json:"to" optional:"true" doc:"node ID, a prefix of it, node-name, or host:port of the new leader (default: a member that is up to date)"`
}

// MemberAnswer confirms a change of a cluster.
type MemberAnswer struct {
	Done bool `json:"done"`
}
