package app

import (
	"context"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/cluster"
)

// queriedPeers sends the queries whose failures operators see. For a member that runs but is refused, the
// error names that refusal instead of calling the member unreachable.
type queriedPeers struct {
	cluster.Peers
	members *cluster.Members
}

// Call implements cluster.Peers.
func (p queriedPeers) Call(ctx context.Context, to, method string, body []byte) ([]byte, error) {
	answer, err := p.Peers.Call(ctx, to, method, body)
	if err == nil {
		return answer, nil
	}
	if m, _ := p.members.Get(to); m.Refused {
		return nil, fault.Wrap(fault.Unavailable, err, "%s", m.Reason).WithCode(fault.CodeOf(err))
	}
	return nil, err
}
