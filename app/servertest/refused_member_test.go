package servertest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

func TestHealthyNodesNameWrongKeyOfMember(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3, OnOwnHost(), AdminPassword(loginPassword))
	healthy := c.Nodes[0]
	healthy.waitAdmin(t)
	awaitOutput := func(want, unwanted string, args ...string) {
		t.Helper()
		await.Until(t, func() error {
			if out, _ := nacre(t, healthy, admin, args...); !strings.Contains(out, want) || strings.Contains(out, unwanted) {
				return fmt.Errorf("nacre %v must say %q, and not %q:\n%s", args, want, unwanted, out)
			}
			return nil
		})
	}

	c.RestartWithKey(2, "another key that is long enough")
	awaitOutput("ISOLATION", "DOWN", "cluster", "members")
	awaitOutput("different cluster key", "not responding", "cluster", "members")
	awaitOutput("Compare the cluster keys", "Start it and check the network", "doctor")
	status, body := httpDo(t, "GET", healthy.URL+"/nacos/v1/core/cluster/nodes", "", "Authorization", basicLogin)
	if status != http.StatusOK || !strings.Contains(body, `"state":"ISOLATION"`) {
		t.Errorf("Nacos' API answers %d %s, want a member in ISOLATION", status, body)
	}

	c.RestartWithKey(2, c.key)
	awaitOutput("3 are up", "cluster key", "doctor")
	awaitOutput("UP", "ISOLATION", "cluster", "members")
}
