package manual

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
)

// receiver is a webhook that ignores requests with a known ID, as the manual says.
type receiver struct {
	mu      sync.Mutex
	known   map[string]bool
	dataIDs []string
}

func (h *receiver) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var m struct {
		Data struct{ Items []struct{ DataID string } }
	}
	if json.NewDecoder(r.Body).Decode(&m) != nil {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	id := r.Header.Get("webhook-id")
	if h.known[id] {
		return
	}
	h.known[id] = true
	for _, item := range m.Data.Items {
		h.dataIDs = append(h.dataIDs, item.DataID)
	}
}

// received returns the data IDs so far.
func (h *receiver) received() []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.dataIDs)
}

func TestWebhookGetsEachChangeOnceWhileOldAndNewLeadersAlternate(t *testing.T) {
	t.Parallel()
	const oldNode, newNode = 0, 1
	cluster := process.StartCluster(t, 3, process.Config{Binary: process.Release(t, binary), Dir: t.TempDir()})
	server := cluster.URL(oldNode)
	hook := &receiver{known: map[string]bool{}}
	target := map[string]any{"kind": "webhook", "url": serve(t, hook), "events": []string{"config.changed"}, "namespaces": []string{"public"}}
	mustCall(t, server, http.MethodPut, "/notifications/audit", target)
	cluster.Node(newNode).Terminate(t)
	cluster.SetBinary(newNode, binary)
	cluster.Start(newNode)

	var want []string
	publish := func() {
		want = append(want, fmt.Sprint("file", len(want)))
		// Unlike a PUT, this writes nothing if it is repeated after a lost answer.
		change := map[string]string{"group": "g", "dataId": want[len(want)-1], "content": "1"}
		mustCall(t, server, http.MethodPost, "/changes?exact", map[string]any{"changes": []any{change}})
	}
	for _, leader := range []int{oldNode, newNode, oldNode, newNode} {
		publish() // usually left to the next leader
		await.Until(t, func() error {
			if cluster.Leader(t.Context()) == leader {
				return nil
			}
			err := callAPI(server, http.MethodPost, "/cluster/transfer", map[string]string{"to": strings.TrimPrefix(cluster.URL(leader), "http://")})
			return fmt.Errorf("node %d doesn't lead yet; the transfer returned %w", leader, err)
		})
		publish()
		await.Until(t, func() error {
			if got := hook.received(); !slices.Equal(got, want) {
				return fmt.Errorf("with node %d as the leader, the webhook has %q, want %q", leader, got, want)
			}
			return nil
		})
	}
}
