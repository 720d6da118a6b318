package servertest

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/notify/format"
)

// loseLog hides the raft log of a running node, which then stores nothing. The returned function puts it back.
func loseLog(t *testing.T, s *Server) (restore func()) {
	t.Helper()
	path := filepath.Join(s.Dir, "raft.db")
	succeed(t, os.Rename(path, path+".hidden"))
	return func() { succeed(t, os.Rename(path+".hidden", path)) }
}

func TestNodeThatStoresNothingIsNotUp(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3, OnOwnHost(), AdminPassword(loginPassword), outageDelay(3*time.Second), NotifyInterval(500*time.Millisecond))
	h, at := hookForOutages(t, c), c.Leader()
	leader, broken, other := c.Nodes[at], c.Nodes[(at+1)%3], c.Nodes[(at+2)%3]
	members := func(want ...string) {
		t.Helper()
		await.Until(t, func() error {
			out, _ := nacre(t, leader, admin, "cluster", "members")
			for _, text := range want {
				if !strings.Contains(out, text) {
					return fmt.Errorf("missing %q in:\n%s", text, out)
				}
			}
			return nil
		})
	}
	members("tolerates 1 more failure")
	clients := grpcClients(t, broken)

	defer loseLog(t, broken)()
	members("SUSPICIOUS", "the data folder", "tolerates 0 more failures")
	wantOutput(t, leader, 1, "would lose its quorum", "cluster", "remove", other.Members().Self().ID)
	wantOutput(t, leader, 1, "cannot become the leader", "cluster", "transfer-leader", broken.Members().Self().ID)
	for module, client := range clients { // this happens only after the node has judged its outage
		await.Receive(t, "the redirect of the client for "+module, client.Ended())
	}
	succeed(t, publish(leader, "still", "works"))
	announced := func() bool { // the first election may have counted as an outage, too
		h.mu.Lock()
		defer h.mu.Unlock()
		return slices.ContainsFunc(h.got, func(e format.Event) bool {
			return e.Type == notify.Outage && strings.Contains(e.Data.Items[0].Reason, "data folder")
		})
	}
	if announced() {
		t.Error("one node's trouble was announced as an outage")
	}

	defer loseLog(t, other)()
	await.Until(t, func() error {
		if status, body := leader.readyz(t); status != http.StatusServiceUnavailable || !strings.Contains(body, "no quorum") {
			return fmt.Errorf("the leader's readiness is %d %s", status, body)
		}
		return nil
	})
	await.True(t, "the outage is announced", announced)
}
