package clientview

import (
	"testing"

	"github.com/nacre-server/nacre/server/naming"
)

func TestUnconnectedSkipsCopyFromFailedNode(t *testing.T) {
	keep := Unconnected()
	for _, tc := range []struct {
		client naming.Client
		want   bool
	}{
		{naming.Client{ID: "10.0.0.1:80#true", Kind: naming.HeartbeatClient, Node: "new"}, true},
		{naming.Client{ID: "10.0.0.1:80#true", Kind: naming.HeartbeatClient, Node: "failed"}, false},
		{naming.Client{ID: "10.0.0.2:80#true", Kind: naming.HeartbeatClient, Node: "failed"}, true},
		{naming.Client{ID: "connection", Kind: naming.GRPCClient}, false},
	} {
		if got := keep(&tc.client); got != tc.want {
			t.Errorf("%s on node %q: kept = %t", tc.client.ID, tc.client.Node, got)
		}
	}
}
