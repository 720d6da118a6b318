//nacre:test system
//nacre:test first

package upgrade

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
)

func TestRollingUpgrade(t *testing.T) {
	t.Parallel()
	testRollingUpgrade(t, "")
}

func TestRollingUpgradeOnMySQL(t *testing.T) {
	t.Parallel()
	testRollingUpgrade(t, mariadbtest.New(t).Database(t))
}

func TestRollingUpgradeOnPostgres(t *testing.T) {
	t.Parallel()
	testRollingUpgrade(t, postgrestest.New(t).Database(t))
}

// testRollingUpgrade upgrades the nodes of a cluster one at a time, the leader last, while clients publish, listen
// and register. After each step, upgraded and old nodes must accept all kinds of changes that the release has, and
// have the same data. If dsn is "", the nodes use their data folders.
func testRollingUpgrade(t *testing.T, dsn string) {
	c := process.Config{
		Binary: process.Release(t, binary), Dir: t.TempDir(), Args: []string{"--auth", "on"},
		Env: []string{"NACRE_ADMIN_PASSWORD=" + adminPassword, "NACRE_MASTER_KEY=" + masterKey},
	}
	if dsn != "" {
		c.Args = append(c.Args, process.DatabaseArgs(dsn)...)
	}
	k := process.StartCluster(t, nodes, c)
	var processes []*process.Process
	for i := range nodes {
		processes = append(processes, k.Node(i))
	}
	t.Cleanup(func() {
		for _, p := range processes {
			if t.Failed() {
				t.Logf("log of %s:\n%s", p.URL, p.Log())
			}
		}
	})
	token := login(t, k.URL(0), "nacos", adminPassword)
	paths, port := slices.Clone(comparedPaths), strconv.Itoa(startInstance(t).Port)
	change := func(node int, tag string) {
		changeEverything(t, k.URL(node), token, tag, port)
		paths = append(paths, comparedPathsOf(tag, port)...)
	}
	change(0, "released")
	f := startFeatures(t, k, token)
	rolling := f.startRollout()
	l := startLoad(t, k, f.oldToken)
	leader := 0
	if dsn == "" { // clusters with a database have no leader
		leader = leaderOf(t, k, token)
	}
	order := []int{(leader + 1) % nodes, (leader + 2) % nodes, leader}
	l.watch(t)
	for step, i := range order {
		k.Node(i).Terminate(t)
		k.SetBinary(i, binary)
		k.Start(i)
		processes = append(processes, k.Node(i))
		if old := order[nodes-1]; dsn != "" && step == 0 { // the release must accept the updated tables
			k.Node(old).Terminate(t)
			k.Start(old)
			processes = append(processes, k.Node(old))
		}
		// Change data on the upgraded node and on the next one, which still has the old version until the last step.
		for _, n := range []int{i, order[(step+1)%nodes]} {
			change(n, fmt.Sprintf("step%d-node%d", step, n))
		}
		if dsn != "" || step == nodes-1 {
			f.use(fmt.Sprint("step", step))
		} else {
			for _, n := range []int{i, leader} { // an upgraded node leads, then an old one
				makeLeader(t, k, token, n)
				f.use(fmt.Sprintf("step%d-leader%d", step, n))
			}
		}
		sameOnAllNodes(t, k, token, true, paths...)
	}
	f.check(c.Dir, dsn)
	rolling.finish()
	l.settle(t)
	l.stop()
	if got := must(t, login(t, k.URL(leader), "user-released", "password of released"), http.MethodGet,
		k.URL(leader)+"/nacos/v1/cs/configs?tenant=ns-released&dataId=secret.txt&group=g", nil); got != "of released" {
		t.Errorf("the user with a permission reads %q", got)
	}
	l.check(t)
	sameOnAllNodes(t, k, token, false, paths...)
	for i := range k.Len() {
		for _, line := range errorLines(k.Node(i).Log()) {
			t.Errorf("node %d: %s", i, line)
		}
	}
}

// changeEverything makes changes of all kinds through the node at base. tag makes the names of the changed objects unique.
// port is that of a persistent instance.
func changeEverything(t *testing.T, base, token, tag, port string) {
	t.Helper()
	namespace := "ns-" + tag
	must(t, token, http.MethodPost, base+"/nacos/v1/console/namespaces", values("customNamespaceId", namespace, "namespaceName", tag, "namespaceDesc", "made by "+tag))
	must(t, token, http.MethodPost, base+"/nacos/v1/auth/users", values("username", "user-"+tag, "password", "password of "+tag))
	must(t, token, http.MethodPost, base+"/nacos/v1/auth/roles", values("username", "user-"+tag, "role", "role-"+tag))
	must(t, token, http.MethodPost, base+"/nacos/v1/auth/permissions", values("role", "role-"+tag, "resource", namespace+":*:*", "action", "r"))

	publish := base + "/nacos/v1/cs/configs"
	described := values("dataId", "app.yml", "group", tag, "content", "a: 1", "type", "yaml", "desc", "d", "appName", "shop", "config_tags", "x,y", "src_user", tag)
	must(t, token, http.MethodPost, publish, described)
	must(t, token, http.MethodPost, publish, values("dataId", "app.yml", "group", tag, "content", "a: 2"))
	must(t, token, http.MethodPost, publish, values("dataId", "gone", "group", tag, "content", "x"))
	must(t, token, http.MethodDelete, publish+"?"+values("dataId", "gone", "group", tag).Encode(), nil)
	must(t, token, http.MethodPost, publish, values("dataId", "secret.txt", "group", "g", "tenant", namespace, "content", "of "+tag))

	instance := values("serviceName", "db", "groupName", tag, "ip", "127.0.0.1", "port", port, "ephemeral", "false", "weight", "2")
	must(t, token, http.MethodPost, base+"/nacos/v1/ns/instance", instance)
	at := values("group", tag, "service", "db", "ip", "127.0.0.1", "port", port, "operator", "ops")
	must(t, token, http.MethodPatch, base+"/nacre/v1/naming/override?"+at.Encode(), map[string]any{"weight": 7})
	must(t, token, http.MethodPost, base+"/nacre/v1/locks", map[string]any{"key": "lock-" + tag, "owner": tag, "leaseMs": 1800000})
}

// comparedPaths contains paths for which all nodes must return the same data.
var comparedPaths = []string{
	"/nacre/v1/namespaces?size=500", "/nacre/v1/deleted?size=500", "/nacre/v1/locks?size=500",
	"/nacos/v1/auth/users?search=accurate&pageNo=1&pageSize=500", "/nacos/v1/auth/roles?search=accurate&pageNo=1&pageSize=500",
	"/nacos/v1/auth/permissions?search=accurate&pageNo=1&pageSize=500",
}

// comparedPathsOf returns the paths to compare for the objects that changeEverything created with this tag.
func comparedPathsOf(tag, port string) []string {
	group, service := "group="+tag, "group="+tag+"&service=db"
	return []string{
		"/nacre/v1/configs?namespace=public&" + group, "/nacre/v1/config?dataId=app.yml&" + group, "/nacre/v1/versions?dataId=app.yml&" + group,
		"/nacre/v1/history?dataId=gone&" + group, "/nacre/v1/config?dataId=secret.txt&group=g&namespace=ns-" + tag,
		"/nacre/v1/naming/overrides?" + service, "/nacos/v1/ns/instance?ip=127.0.0.1&port=" + port + "&serviceName=db&groupName=" + tag,
	}
}

// sameOnAllNodes waits until all nodes return the same data for each of the paths. While clients are `writing`, it
// ignores the revision of the whole server, which increases between two requests.
func sameOnAllNodes(t *testing.T, k *process.Cluster, token string, writing bool, paths ...string) {
	t.Helper()
	for _, path := range paths {
		await.Until(t, func() error {
			var first any
			for i := range k.Len() {
				text, err := request(t.Context(), token, http.MethodGet, k.URL(i)+path, nil)
				if err != nil {
					return err
				}
				var answer any
				if err := json.Unmarshal([]byte(text), &answer); err != nil {
					return fmt.Errorf("%s: %w: %s", path, err, text)
				}
				if list, ok := answer.(map[string]any); ok && writing && strings.HasPrefix(path, "/nacre/v1/configs?") {
					delete(list, "revision")
				}
				if i == 0 {
					first = answer
				} else if err := differ(first, answer, path); err != nil {
					return fmt.Errorf("node 0 and node %d differ: %w", i, err)
				}
			}
			return nil
		})
	}
}

// differ returns an error for the first difference between two responses. It ignores fields that only one version has,
// and leftMs, which changes constantly.
func differ(a, b any, at string) error {
	switch a := a.(type) {
	case map[string]any:
		b, _ := b.(map[string]any)
		for name, value := range a {
			other, both := b[name]
			if !both || name == "leftMs" {
				continue
			}
			if err := differ(value, other, at+" "+name); err != nil {
				return err
			}
		}
		return nil
	case []any:
		b, _ := b.([]any)
		if len(a) != len(b) {
			return fmt.Errorf("%s has %d and %d items", at, len(a), len(b))
		}
		for i := range a {
			if err := differ(a[i], b[i], fmt.Sprintf("%s[%d]", at, i)); err != nil {
				return err
			}
		}
		return nil
	}
	if a != b {
		return fmt.Errorf("%s is %v and %v", at, a, b)
	}
	return nil
}

// settle stops the writers when they have published enough. It then waits until all apps have read the last contents of the registers, and all nodes list
// exactly the instances of the apps.
func (l *load) settle(t *testing.T) {
	t.Helper()
	await.True(t, "50 publishes are acknowledged", func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		return len(l.acked) >= 50
	})
	l.stopWriters()
	await.Until(t, func() error {
		for a := range apps {
			seen := l.known(a)
			for id, content := range l.final {
				if seen[id] != content {
					return fmt.Errorf("app %d was last notified of %q for %s, which is %q", a, seen[id], id, content)
				}
			}
		}
		return nil
	})
	var want []string
	for _, a := range l.addresses {
		want = append(want, a.String())
	}
	slices.Sort(want)
	for i := range l.cluster.Len() {
		await.Until(t, func() error {
			got, err := l.instances(t.Context(), i)
			if err == nil && !slices.Equal(got, want) {
				err = fmt.Errorf("node %d lists the instances %v, not %v", i, got, want)
			}
			return err
		})
	}
}

// watch checks continuously that each available node lists the instances of all apps. It ends when l.stop is called.
func (l *load) watch(t *testing.T) {
	// Nodes copy new instances to each other within a moment.
	await.Until(t, func() error {
		for i := range l.cluster.Len() {
			if got, err := l.instances(t.Context(), i); err != nil || len(got) != apps {
				return fmt.Errorf("node %d lists the instances %v, error %v", i, got, err)
			}
		}
		return nil
	})
	ctx, cancel := context.WithCancel(t.Context())
	var watching sync.WaitGroup
	stop := l.stop
	l.stop = sync.OnceFunc(func() { cancel(); watching.Wait(); stop() })
	t.Cleanup(l.stop)
	for i := range nodes {
		watching.Go(func() {
			for ; ctx.Err() == nil; pause(ctx, 100*time.Millisecond) {
				if got, err := l.instances(ctx, i); err == nil && len(got) != apps {
					l.fail(fmt.Errorf("at %s, node %d lists only the instances %v of %v", time.Now().Format(time.StampMilli), i, got, l.addresses))
				}
			}
		})
	}
}

// instances returns the sorted addresses of the apps' instances that a node lists.
func (l *load) instances(ctx context.Context, node int) ([]string, error) {
	text, err := request(ctx, l.token, http.MethodGet, l.cluster.URL(node)+instancesPath, nil)
	if err != nil {
		return nil, err
	}
	var list struct {
		Hosts []struct {
			IP   string
			Port int
		}
	}
	err = json.Unmarshal([]byte(text), &list)
	out := make([]string, len(list.Hosts))
	for i, h := range list.Hosts {
		out[i] = fmt.Sprintf("%s:%d", h.IP, h.Port)
	}
	slices.Sort(out)
	return out, err
}

// check fails the test if a request of the clients failed, or if a node has lost an acknowledged publish.
func (l *load) check(t *testing.T) {
	t.Helper()
	if err := l.failures; len(err) > 0 {
		t.Errorf("%d requests failed, the first with %v", len(err), err[0])
	}
	t.Logf("%d publishes were acknowledged", len(l.acked))
	for i := range l.cluster.Len() {
		var lost []string
		for id, content := range l.acked {
			got, err := request(t.Context(), l.token, http.MethodGet, l.cluster.URL(i)+"/nacos/v1/cs/configs?"+values("dataId", id, "group", loadGroup).Encode(), nil)
			if err != nil || got != content {
				lost = append(lost, fmt.Sprintf("%s: %q %v", id, got, err))
			}
		}
		if len(lost) > 0 {
			slices.Sort(lost)
			t.Errorf("node %d lost %d acknowledged publishes:\n%s", i, len(lost), strings.Join(lost, "\n"))
		}
	}
}
