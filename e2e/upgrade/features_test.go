package upgrade

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/storage/dbtest"
)

// masterKey encrypts the contents of the cluster.
const masterKey = "bWFzdGVyIGtleSBvZiB0aGUgdXBncmFkZSB0ZXN0cyE="

// confidential is part of the contents that must never be stored in clear.
const confidential = "confidential-content"

// features uses API tokens, approvals, encryption, owners and change sets.
type features struct {
	t       *testing.T
	cluster *process.Cluster
	admin   string // access token of the administrator, who reviews the requests of anna
	// oldToken and oldRequest were created before the upgrade.
	oldToken, oldRequest string
	tokens               int
}

func startFeatures(t *testing.T, k *process.Cluster, admin string) *features {
	f, base := &features{t: t, cluster: k, admin: admin}, k.URL(0)
	must(t, admin, http.MethodPost, base+"/nacos/v1/auth/users", values("username", "anna", "password", "seven green teapots 41"))
	must(t, admin, http.MethodPost, base+"/nacos/v1/auth/roles", values("username", "anna", "role", "authors"))
	must(t, admin, http.MethodPost, base+"/nacos/v1/auth/permissions", values("role", "authors", "resource", "*:*:*", "action", "rw"))
	must(t, admin, http.MethodPost, base+"/nacre/v1/namespaces", map[string]any{"id": "prod", "name": "Production"})
	must(t, admin, http.MethodPut, base+"/nacre/v1/approvals?namespace=prod&required=true", nil)
	f.oldToken, _ = f.createToken(0)
	f.oldRequest = f.open(0, f.oldToken, "old")
	return f
}

func (f *features) url(node int, path string) string {
	return f.cluster.URL(node%f.cluster.Len()) + "/nacre/v1" + path
}

func (f *features) find(text, pattern string) string {
	f.t.Helper()
	m := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if m == nil {
		f.t.Fatalf("%s is missing in %q", pattern, text)
	}
	return m[1]
}

// onAllNodes waits until the response or error of each node contains a text.
func (f *features) onAllNodes(token, path, want string) {
	f.t.Helper()
	for node := range f.cluster.Len() {
		await.Until(f.t, func() error {
			if text, err := request(f.t.Context(), token, http.MethodGet, f.url(node, path), nil); !strings.Contains(fmt.Sprint(text, err), want) {
				return fmt.Errorf("node %d, %s: %q is missing in %q, error %v", node, path, want, text, err)
			}
			return nil
		})
	}
}

// createToken returns a new API token of anna that all nodes accept.
func (f *features) createToken(node int) (token, id string) {
	f.t.Helper()
	var text string
	await.Until(f.t, func() (err error) {
		f.tokens++ // a new name, because the token of an attempt without a response is lost
		text, err = request(f.t.Context(), f.admin, http.MethodPost, f.url(node, "/tokens"), map[string]any{
			"name": fmt.Sprint("ci-", f.tokens), "owner": "anna", "access": "write", "namespaces": []string{"*"},
		})
		failUnlessUnavailable(f.t, err)
		return err
	})
	token = f.find(text, `"(nacre_[a-z0-9]{43})"`)
	f.onAllNodes(token, "/configs?namespace=prod", `"configs"`)
	return token, f.find(text, `"id":"([^"]+)"`)
}

// open opens a request for two new configurations, and returns its path.
func (f *features) open(node int, token, name string) string {
	f.t.Helper()
	text := must(f.t, token, http.MethodPost, f.url(node, "/requests?namespace=prod&reuse=true"), map[string]any{"changes": []map[string]any{
		{"group": "DEFAULT_GROUP", "dataId": name, "content": confidential + " " + name, "owner": "team-a"}, {"group": "DEFAULT_GROUP", "dataId": name + ".2", "content": confidential},
	}})
	return "/requests/" + f.find(text, `"id":(\d+)`)
}

// finish approves a request on a node, and publishes it on the next one.
func (f *features) finish(node int, token, path, name string) {
	f.t.Helper()
	f.onAllNodes(f.admin, path, `"status":"open"`)
	must(f.t, f.admin, http.MethodPost, f.url(node, path+"?action=approve"), nil)
	f.onAllNodes(f.admin, path, `"status":"approved"`)
	must(f.t, token, http.MethodPost, f.url(node+1, path+"?action=publish"), nil)
	f.onAllNodes(f.admin, path, `"status":"published"`)
	f.onAllNodes(token, "/config?namespace=prod&dataId="+name, confidential+" "+name)
	f.onAllNodes(token, "/config?namespace=prod&dataId="+name, `"owner":"team-a"`)
}

// use performs each step of each feature on each node, and continues on another one. tag makes names unique.
func (f *features) use(tag string) {
	f.t.Helper()
	for node := range f.cluster.Len() {
		name := fmt.Sprint(tag, "-", node)
		token, id := f.createToken(node)
		_, err := request(f.t.Context(), token, http.MethodPut, f.url(node, "/config?namespace=prod&dataId="+name), map[string]any{"content": "unapproved"})
		if !errors.Is(err, errUnavailable) && !strings.Contains(fmt.Sprint(err), ": 403 ") {
			f.t.Errorf("node %d answers a change without approval with %v", node, err)
		}
		f.finish(node+1, f.oldToken, f.open(node, token, name), name)
		must(f.t, f.admin, http.MethodDelete, f.url(node+1, "/tokens/"+id), nil)
		f.onAllNodes(token, "/configs?namespace=prod", ": 401 ")
		must(f.t, f.admin, http.MethodPost, f.url(node, "/secrets/keys/rotate"), nil)
	}
}

// check publishes the request from before the upgrade. It then searches the data folders in dir for contents in clear,
// and the database unless dsn is "".
func (f *features) check(dir, dsn string) {
	t := f.t
	f.finish(0, f.oldToken, f.oldRequest, "old")
	if err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			var content []byte
			if content, err = os.ReadFile(path); bytes.Contains(content, []byte(confidential)) {
				t.Errorf("%s has a content in clear", path)
			}
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil // a temporary file of a running node
		}
		return err
	}); err != nil {
		t.Error(err)
	}
	if dsn == "" {
		return
	}
	db := dbtest.Open(t, dsn)
	const count = "SELECT COUNT(*), COUNT(CASE WHEN content LIKE '%" + confidential + "%' THEN 1 END) FROM "
	for _, table := range []string{"config_info", "his_config_info"} {
		var all, inClear int
		err := db.QueryRowContext(t.Context(), count+table+" WHERE tenant_id = 'prod'").Scan(&all, &inClear)
		if err != nil || all == 0 || inClear > 0 {
			t.Errorf("%s has %d of %d contents in clear, error %v", table, inClear, all, err)
		}
	}
}

// leaderOf waits until the cluster has a leader, and returns the leader's number.
func leaderOf(t *testing.T, k *process.Cluster, token string) (leader int) {
	t.Helper()
	await.Until(t, func() error {
		var s struct {
			Leader  string
			Members []struct{ ID, Address string }
		}
		if err := json.Unmarshal([]byte(must(t, token, http.MethodGet, k.URL(0)+"/nacre/v1/cluster", nil)), &s); err != nil {
			return err
		}
		for _, m := range s.Members {
			for leader = range k.Len() {
				if s.Leader != "" && m.ID == s.Leader && k.URL(leader) == "http://"+m.Address {
					return nil
				}
			}
		}
		return fmt.Errorf("no leader: %+v", s)
	})
	return leader
}

// makeLeader transfers the leadership to a node.
func makeLeader(t *testing.T, k *process.Cluster, token string, node int) {
	t.Helper()
	await.Until(t, func() error {
		leader := leaderOf(t, k, token)
		if leader == node {
			return nil
		}
		_, err := request(t.Context(), token, http.MethodPost, k.URL(leader)+"/nacre/v1/cluster/transfer", map[string]any{"to": strings.TrimPrefix(k.URL(node), "http://")})
		return fmt.Errorf("node %d leads instead of node %d, the transfer returned %v", leader, node, err)
	})
}
