package app

import (
	"math/rand/v2"
	"strconv"

	"github.com/nacre-server/nacre/app/redirect"
	"github.com/nacre-server/nacre/server/cluster"
)

// acceptClient implements rpc.Config.AcceptsClients.
func (s *edges) acceptClient(address string) error {
	if err := s.readVerdict().Reads; err != nil {
		return err
	}
	return s.redirector.AcceptClient(address)
}

// admitsClients implements naming.Config.AdmitsClients. A node that only refuses reads counts as admitting them, because
// its clients can register on the node that is up to date.
func (s *edges) admitsClients() bool {
	return s.checkOpen() == nil && !s.redirector.RejectsClients()
}

// isMemberSilent implements naming.Config.IsMemberSilent.
func (s *store) isMemberSilent() bool {
	return s.cluster != nil && s.cluster.members.HasSilent(s.settings.InstanceHold)
}

// sdkConnections implements redirect.Redirector.Connections.
func (s *edges) sdkConnections() (sdks []redirect.Connection) {
	for _, c := range s.rpc.Conns() {
		if c.SDK() {
			sdks = append(sdks, redirect.Connection{Address: c.Client.IP, Since: c.ConnectedAt(), Disconnect: c.Disconnect})
		}
	}
	return sdks
}

// randomPeer implements rpc.Config.Peer. It only names a member that is up, because the Go SDK tries no other server
// until it has reached the named one.
func (s *store) randomPeer() (host, port string) {
	if s.cluster == nil {
		return "", ""
	}
	var peers []cluster.Member
	for _, m := range s.cluster.members.All() {
		if !m.Self && m.State == cluster.Up {
			peers = append(peers, m)
		}
	}
	if len(peers) == 0 {
		return "", ""
	}
	peer := peers[rand.IntN(len(peers))]
	return peer.Host, strconv.Itoa(peer.Port)
}
