package servertest

import (
	"crypto/md5"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

func TestNodeThatBootsFirstMovesNoListenerBack(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3, OnOwnHost())
	c.Nodes[0].mustPublish(t, "a", "old")
	waitContent(t, c, "a", "old")
	leader := c.Leader()
	off := (leader + 1) % 3
	succeed(t, c.Nodes[off].Stop())
	c.Nodes[leader].mustPublish(t, "a", "new")
	c.Nodes[leader].mustPublish(t, "later", "new")
	c.stopAll()
	s := c.start(InDir(c.Nodes[off].Dir), readyTimeout(100*time.Millisecond))
	c.Nodes[off] = s
	waitContent(t, c, "a", "old") // for a client that has nothing

	const refusal = "not caught up since its start"
	for _, path := range []string{"/nacos/v1/cs/configs?group", "/nacos/v2/cs/config?group", "/nacos/v3/client/cs/config?groupName", "/nacre/v1/config?group"} {
		if status, body := httpDo(t, "GET", s.URL+path+"=g&dataId=later", ""); status != http.StatusServiceUnavailable {
			t.Errorf("%s: %d %s", path, status, body)
		}
	}
	await.True(t, "the poll is refused", func() bool { // at times, the node redirects its clients instead
		status, body := poll(t, s, "new")
		if status != http.StatusServiceUnavailable {
			t.Fatalf("the poll got %d %s", status, body)
		}
		return strings.Contains(body, refusal)
	})
	name := map[string]any{"dataId": "later", "group": "g", "md5": fmt.Sprintf("%x", md5.Sum([]byte("new")))}
	want := map[string]string{"ConfigQueryRequest": refusal, "ConfigBatchListenRequest": `"changedConfigs":[],"success":true`}
	for typ, body := range map[string]any{
		"ConfigQueryRequest":       name,
		"ConfigBatchListenRequest": map[string]any{"listen": true, "configListenContexts": []any{name}},
	} {
		await.Until(t, func() error {
			client, err := rpctest.Dial(t.Context(), s.GRPC, rpctest.Options{})
			if err != nil {
				return err
			}
			defer client.Close()
			answer, err := client.Call(t.Context(), typ, body)
			if err == nil && !strings.Contains(answer.String(), want[typ]) {
				return fmt.Errorf("%s got %s", typ, answer)
			}
			return err
		})
	}

	c.Restart(leader)
	c.List()
	c.WaitReady()
	if status, body := httpDo(t, "GET", s.URL+"/nacos/v1/cs/configs?group=g&dataId=missing", ""); status != http.StatusNotFound {
		t.Errorf("with a leader: %d %s", status, body)
	}
	waitContent(t, c, "a", "new")
}

func TestNodeWithChangedKeyServesNoClients(t *testing.T) {
	t.Parallel()
	restartWithChangedKey(t, Cluster(t, 3, OnOwnHost(), AdminPassword(loginPassword)))
}

func TestNodeWithChangedKeyServesNoClientsOnMySQL(t *testing.T) {
	t.Parallel()
	restartWithChangedKey(t, Cluster(t, 2, OnOwnHost(), AdminPassword(loginPassword), OnMySQL(mariadbtest.Shared(t).Database(t))))
}

func restartWithChangedKey(t *testing.T, c *Nodes) {
	c.Nodes[0].mustPublish(t, "a", "old")
	waitContent(t, c, "a", "old")
	succeed(t, c.Nodes[1].Stop())
	newKey := With(func(s *settings.Settings) { s.ClusterKey += " that has changed" })
	s := c.start(InDir(c.Nodes[1].Dir), newKey, readyTimeout(100*time.Millisecond))
	c.Nodes[1] = s
	c.List()
	wantStatus(t, s, http.StatusServiceUnavailable, "rejects it", "/readyz", "/readyz?for=reads", readsOfA[0], pathOfInstances)
	wantOutput(t, s, 0, "", "backup", "--stale", filepath.Join(t.TempDir(), "rescue.nacre"))
	wantStatus(t, c.Nodes[0], http.StatusOK, "", "/readyz")

	for _, other := range c.Nodes {
		if other != s {
			succeed(t, other.Stop())
		}
	}
	await.True(t, "the other members are silent", func() bool {
		return !slices.ContainsFunc(s.Members().All(), func(m cluster.Member) bool { return m.State == cluster.Isolation })
	})
	wantStatus(t, s, http.StatusServiceUnavailable, "rejects it", "/readyz?for=reads", pathOfInstances)
}

// The node's log is right, so only the checksums show that its database is that of another server.
func TestNodeThatDiffersFromMajorityStopsServing(t *testing.T) {
	t.Parallel()
	foreign := Start(t)
	foreign.mustPublish(t, "foreign", "1")
	succeed(t, foreign.Stop())
	database, err := os.ReadFile(filepath.Join(foreign.Dir, "nacre.db"))
	succeed(t, err)
	c := Cluster(t, 3, OnOwnHost())
	for i := range 20 {
		c.Nodes[0].mustPublish(t, "a", fmt.Sprint(i))
	}
	waitContent(t, c, "a", "19")
	leader := c.Leader()
	wrong := (leader + 1) % 3
	succeed(t, c.Nodes[wrong].Stop())
	succeed(t, os.WriteFile(filepath.Join(c.Nodes[wrong].Dir, "nacre.db"), database, 0o600))

	s := c.Restart(wrong)
	c.List()
	await.True(t, "the node refuses reads", func() bool {
		_, err := read(s, "foreign")
		return err != nil && strings.Contains(err.Error(), "has diverged from its cluster")
	})
	c.Nodes[leader].mustPublish(t, "a", "the others go on")
}
