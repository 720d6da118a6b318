package servertest

import (
	"fmt"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
)

func TestSimultaneousRequestsAcrossNodes(t *testing.T) {
	t.Parallel()
	requestSimultaneously(t, Cluster(t, 3, AdminPassword(loginPassword)).Nodes)
}

func TestSimultaneousRequestsAcrossNodesOnPostgres(t *testing.T) {
	t.Parallel()
	requestSimultaneously(t, Cluster(t, 2, AdminPassword(loginPassword), OnDatabase(postgrestest.Shared(t).Database(t))).Nodes)
}

// requestSimultaneously sends each of several changes to all nodes at once. Each must get one request.
func requestSimultaneously(t *testing.T, nodes []*Server) {
	const changes = 10
	var sent sync.WaitGroup
	for _, s := range nodes {
		s.waitAdmin(t)
	}
	for n := range changes {
		k := config.Key{Namespace: "public", Group: "shop", DataID: fmt.Sprintf("app%d.yaml", n)}
		change := ops.Change{PublishRequest: config.PublishRequest{Key: k, Content: []byte("workers: 2")}}
		for _, s := range nodes {
			sent.Go(func() {
				author := s.Ops().CallerOf(s.Users().User("nacos"), ops.Origin{})
				if _, err := s.Ops().Requests.Open(t.Context(), author, ops.NewRequest{Namespace: "public", Changes: []ops.Change{change}}); err != nil {
					t.Errorf("request for %s: got %v, want it opened or found", k, err)
				}
			})
		}
	}
	sent.Wait()
	opened := 0
	for _, s := range nodes { // the node that opened the last request knows all
		opened = max(opened, len(s.Requests().All()))
	}
	if opened != changes {
		t.Errorf("%d changes sent to %d nodes opened %d requests, want %d", changes, len(nodes), opened, changes)
	}
}
