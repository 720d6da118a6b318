package servertest

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// replaceNode starts a cluster, loses a node, and returns its replacement at a new address and the lost node's ID. The lost
// node is still a voter, and no node can tell the replacement about it.
func replaceNode(t *testing.T) (replacement *Server, lost string) {
	t.Helper()
	c := Cluster(t, 3, OnOwnHost(), AdminPassword("correct horse battery"), withMaster(masterA))
	lost = c.Nodes[2].Members().Self().ID
	succeed(t, c.Nodes[2].Stop())
	for _, s := range c.Nodes[:2] {
		await.True(t, "the lost node is down", func() bool {
			m, _ := s.Members().Get(lost)
			return m.State == cluster.Down
		})
	}
	await.True(t, "no node knows the lost one", func() bool { // a node that still does can tell the other
		c.Nodes[0].Members().Forget(lost)
		c.Nodes[1].Members().Forget(lost)
		_, firstKnows := c.Nodes[0].Members().Get(lost)
		_, secondKnows := c.Nodes[1].Members().Get(lost)
		return !firstKnows && !secondKnows
	})
	replacement = c.Add()
	c.WaitReady()
	replacement.waitAdmin(t)
	if m, isMet := replacement.Members().Get(lost); isMet {
		t.Fatalf("the replacement knows the lost node as %+v, want it unknown", m)
	}
	return replacement, lost
}

func TestReplacementAcceptsWritesBeforeLostNodeIsRemoved(t *testing.T) {
	t.Parallel()
	s, lost := replaceNode(t)
	folder, backup := t.TempDir(), filepath.Join(t.TempDir(), "backup.gz")
	for _, name := range []string{"one.yml", "two.yml"} {
		succeed(t, os.WriteFile(filepath.Join(folder, name), []byte("a: 1\n"), 0o600))
	}
	run := func(args ...string) string {
		t.Helper()
		out, code := nacre(t, s, admin, args...)
		if code != 0 {
			t.Errorf("nacre %s: exit code %d, want 0:\n%s", strings.Join(args, " "), code, out)
		}
		return out
	}
	call := func(method, path, body string) {
		t.Helper()
		if status, answer := httpDo(t, method, s.URL+"/nacre/v1"+path, body, "Content-Type", "application/json"); status != http.StatusOK {
			t.Errorf("%s %s: status %d, want 200: %s", method, path, status, answer)
		}
	}

	run("namespaces", "create", "dev")
	run("namespaces", "create", "test")
	run("put", "owned.yml", "-n", "dev", "--content", "a: 1", "--owner", "shop")
	run("apply", folder, "-n", "dev", "--yes")
	run("set", "one.yml", "a=2", "-n", "dev")
	run("rollback", "one.yml", "-n", "dev", "--yes")
	run("import", folder, "-n", "test", "--yes")
	run("promote", "owned.yml", "--from", "dev", "--to", "test", "--yes")
	run("rm", "two.yml", "-n", "dev", "--yes")
	run("put", "one.yml", "-n", "dev", "--content", "a: 3", "--request")
	run("request", "withdraw", "1")
	run("token", "create", "ci", "-n", "dev")
	run("secrets", "rotate")
	run("backup", backup)
	run("restore", backup, "--yes")

	run("namespaces", "create", "empty")
	run("namespaces", "rm", "empty", "--yes")
	call(http.MethodPut, "/schemas/ports", `{"namespaces":["dev"],"dataId":"*.json","schema":"{}"}`)
	call(http.MethodPost, "/locks", `{"key":"job","owner":"a","leaseMs":60000}`)

	orders := naming.Key{Namespace: "public", Group: "DEFAULT_GROUP", Name: "orders"}
	for _, ip := range []string{"127.0.0.2", "127.0.0.3"} {
		instance := naming.Instance{IP: ip, Port: 80, Weight: 1, Enabled: true, Healthy: true}
		succeed(t, s.Naming().RegisterPersistent(t.Context(), naming.Actor{}, orders, instance))
	}
	run("instance", "offline", "orders", "127.0.0.2:80", "--caller-cache", "0s")
	run("host", "offline", "127.0.0.3", "--force", "--caller-cache", "0s")

	out, _ := nacre(t, s, admin, "doctor")
	if !strings.Contains(out, "results leave out "+lost) || strings.Contains(strings.ToLower(out), "upgrade") {
		t.Errorf("nacre doctor printed\n%s\nwant %s as left out, and no advice to upgrade", out, lost)
	}

	// This comes last, because it requires a second factor of the administrator.
	succeed(t, onlyError(s.Users().Accounts.SetRole(t.Context(), auth.Actor{User: "nacos"}, "dev", false, "nacos")))
	read := auth.Permission{Role: "dev", Resource: "dev:*:*", Action: auth.Read}
	succeed(t, onlyError(s.Users().Accounts.Permit(t.Context(), auth.Actor{User: "nacos"}, false, read)))
	seedAccess(t, s)
}
