package released

import (
	"bufio"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/storage/dbtest"
)

// storeVersion9 stores the kinds of data that format version 9 added, and data whose meaning follows from rules of the
// server, such as a name or a tag. It returns the paths that show them. dsn is "" for a data folder.
func storeVersion9(admin client, f *facts, dsn string) []string {
	admin.ok("PUT /nacre/v1/config?dataId=trailing.json", `{"content":"{\n  \"timeout\": 5,\n}\n","type":"json"}`)
	paths := []string{"/nacre/v1/config?dataId=trailing.json"}
	paths = append(paths, storeAppliedFolder(admin)...)
	paths = append(paths, storeOverrides(admin)...)
	storeNamedStages(admin)
	admin.ok("POST /nacre/v1/users", fmt.Sprintf(`{"name":"dora","password":%q,"permissions":[%s]}`, passwordOf("dora"),
		`{"resource":"gitops:*:*","action":"rw"},{"resource":"public:*:*","action":"v"},{"resource":"dev:shop:config/*","action":"r"}`))

	// This instance sends no heartbeats, and must still be registered when the server stops.
	metadata := url.QueryEscape(`{"preserved.heart.beat.timeout":"3600000","preserved.ip.delete.timeout":"3600000"}`)
	admin.ok("POST /nacos/v1/ns/instance", "serviceName=ephemeral&ip=127.1.0.90&port=8080&metadata="+metadata)

	storePosition(admin, f, dsn)
	return paths
}

// storeAppliedFolder publishes three files with the mark of nacre apply, and one without it.
func storeAppliedFolder(admin client) []string {
	admin.ok("POST /nacre/v1/namespaces", `{"id":"gitops","name":"gitops"}`)
	folder := writeFolder(admin.t, "one.yml", "two.yml", "three.yml")
	execute(admin.t, *recordData, "apply", folder, "--prune", "-y", "-n", "gitops", "--server", admin.base, "--user", "nacos")
	publishYAML(admin, "gitops", "manual.yml", "a: 1\n")
	return []string{"/nacre/v1/config?namespace=gitops&dataId=three.yml"}
}

// writeFolder returns a folder for nacre apply that has these files.
func writeFolder(t *testing.T, dataIDs ...string) string {
	t.Helper()
	dir := t.TempDir()
	group := filepath.Join(dir, "DEFAULT_GROUP")
	if err := os.Mkdir(group, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, dataID := range dataIDs {
		if err := os.WriteFile(filepath.Join(group, dataID), []byte("a: 1\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// storeOverrides enables an instance that has registered as disabled, and takes the host of another one offline.
func storeOverrides(admin client) []string {
	const register = "POST /nacos/v1/ns/instance"
	admin.ok(register, "serviceName=ledger&ip=192.0.2.50&port=80&ephemeral=false&enabled=false")
	admin.ok("PATCH /nacre/v1/naming/override?service=ledger&ip=192.0.2.50&port=80", `{"enabled":true}`)
	admin.ok(register, "serviceName=ledger&ip=192.0.2.51&port=80&ephemeral=false")
	execute(admin.t, *recordData, "host", "offline", "192.0.2.51", "--server", admin.base, "--user", "nacos")
	return []string{"/nacre/v1/naming/overrides?service=ledger"}
}

// namedStages are namespaces without a stored mark of production.
var namedStages = []struct {
	id, name     string
	isProduction bool
}{
	{id: "shop-prd", name: "Shop EU", isProduction: true},
	{id: "pre-prod", name: "Rehearsal", isProduction: true},
	{id: "spare", name: "Non-prod", isProduction: true},
	{id: "hangzhou", name: "生产环境", isProduction: true},
	{id: "online-shop", name: "Online shop"},
	{id: "release", name: "release"},
}

func storeNamedStages(admin client) {
	for _, n := range namedStages {
		admin.ok("POST /nacre/v1/namespaces", fmt.Sprintf(`{"id":%q,"name":%q}`, n.id, n.name))
	}
}

// storePosition notes a position of the feed, and then makes two changes. With a database, the position is that of an
// edit by SQL, so it depends on the mark of the scan.
func storePosition(admin client, f *facts, dsn string) {
	t := admin.t
	publishYAML(admin, "public", "followed.yml", "step: 1\n")
	if dsn != "" {
		const edit = "UPDATE config_info SET content = 'step: 2' WHERE data_id = 'followed.yml'"
		if _, err := dbtest.Open(t, dsn).ExecContext(t.Context(), edit); err != nil {
			t.Fatal(err)
		}
		awaitText(admin, "/nacre/v1/config?dataId=followed.yml", "step: 2")
	}
	f.Position = readFeed(admin, "now", "id: ", 1)[0]
	publishYAML(admin, "public", "followed.yml", "step: 3\n")
	admin.ok("DELETE /nacre/v1/config?dataId=followed.yml", "")
	f.LaterPositions = readPositions(admin, f.Position, 2)
}

// readFeed opens the feed of configurations after a position, and returns the values of the first lines with a prefix.
func readFeed(c client, after, prefix string, count int) (values []string) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), await.Limit)
	defer cancel()
	address := c.base + "/nacre/v1/feed?kind=config.published,config.removed&after=" + after
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		c.t.Fatal(err)
	}
	req.Header.Set("accessToken", c.token)
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		c.t.Fatal(err)
	}
	defer res.Body.Close()
	for lines := bufio.NewScanner(res.Body); len(values) < count; {
		if !lines.Scan() || lines.Text() == "event: gap" {
			c.t.Fatalf("feed after %s: status %d, %q and then %q, want %d values: %v", after, res.StatusCode, values, lines.Text(), count, lines.Err())
		}
		if value, ok := strings.CutPrefix(lines.Text(), prefix); ok {
			values = append(values, value)
		}
	}
	return values
}

// readPositions returns the positions of the first changes after a position.
func readPositions(c client, after string, count int) (positions []string) {
	c.t.Helper()
	for _, event := range readFeed(c, after, "data: ", count) {
		positions = append(positions, c.find(event, `"position":"([^"]+)"`))
	}
	return positions
}

func useVersion9(t *testing.T, base string, rec recording, whole bool) {
	admin := clientOf(t, base, "nacos")
	admin.ok("GET /nacre/v1/config/keys?dataId=trailing.json&key=timeout", "", "5")

	// The stored marks still decide what nacre apply may delete.
	nacre(t, base, "apply", writeFolder(t, "one.yml", "two.yml"), "--prune", "-y", "-n", "gitops", "--user", "nacos")
	admin.expect(http.StatusNotFound, "GET /nacre/v1/config?namespace=gitops&dataId=three.yml", "")
	admin.ok("GET /nacre/v1/config?namespace=gitops&dataId=manual.yml", "")

	// The role that was generated for a namespace is replaced, not kept beside the new one.
	const write = "PUT /nacre/v1/config?namespace=gitops&dataId=dora.txt"
	dora := clientOf(t, base, "dora")
	dora.ok(write, `{"content":"1"}`)
	nacre(t, base, "user", "grant", "dora", "gitops=r", "--user", "nacos")
	dora.expect(http.StatusForbidden, write, `{"content":"2"}`)
	dora.ok("GET /nacre/v1/config?dataId=trailing.json", "")

	for _, n := range namedStages {
		admin.ok("GET /nacre/v1/namespaces/"+n.id, "", fmt.Sprintf(`"production":%t`, n.isProduction))
	}

	const ledger = "GET /nacos/v1/ns/instance/list?serviceName=ledger"
	if listed := admin.ok(ledger, "", "192.0.2.50"); strings.Contains(listed, "192.0.2.51") {
		t.Errorf("consumers get the instance of the offline host, want only 192.0.2.50: %s", listed)
	}
	admin.ok("DELETE /nacre/v1/naming/host?ip=192.0.2.51", "", `"state":"online"`)
	admin.ok(ledger, "", "192.0.2.50", "192.0.2.51")

	if !whole {
		return // a restored server has other positions
	}
	if got := readPositions(admin, rec.Position, len(rec.LaterPositions)); !slices.Equal(got, rec.LaterPositions) {
		t.Errorf("the feed after %s has the positions %v, want %v", rec.Position, got, rec.LaterPositions)
	}
}

// After an upgrade, consumers must get the providers that haven't reconnected yet.
func TestReleasedLastKnownInstancesAreListed(t *testing.T) {
	forEachRelease(t, func(t *testing.T, r release) {
		if r.format < 9 {
			return
		}
		dir := t.TempDir()
		unpack(t, r.path("data.tgz"), dir)
		s := r.start(t, r.recording(t, ofFolder), servertest.InDir(filepath.Join(dir, "data")))
		clientOf(t, s.URL, "nacos").ok("GET /nacos/v1/ns/instance/list?serviceName=ephemeral", "", "127.1.0.90")
	})
}
