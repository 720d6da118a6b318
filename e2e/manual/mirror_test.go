package manual

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
)

// mirrorBlocks matches the mirror program, and the commands that start it.
var mirrorBlocks = regexp.MustCompile("(?s)```python\n(.*?)```.*?```sh mirror\n(.*?)```")

// withLogins returns the configuration of a server that requires logins.
func withLogins(t *testing.T) process.Config {
	return process.Config{Binary: binary, Dir: t.TempDir(), Args: []string{"--auth", "on"}, Env: []string{"NACRE_ADMIN_PASSWORD=" + password}}
}

// mirror is the manual's mirror of the namespace accounting.
type mirror struct {
	program
	t *testing.T
	// want has the contents that the folder must have, by GROUP/DATA_ID.
	want map[string]string
}

// newMirror creates the namespace. It doesn't start the program.
func newMirror(t *testing.T, server string) *mirror {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("python3 is not installed")
	}
	mustCall(t, server, http.MethodPost, "/namespaces", map[string]string{"id": "accounting", "name": "accounting"})
	return &mirror{program: program{t.TempDir()}, t: t, want: map[string]string{}}
}

// start creates the token on a server, and starts the program with the address of a proxy.
func (m *mirror) start(server, proxy string) {
	blocks := mirrorBlocks.FindStringSubmatch(read(m.t, "docs/api.md"))
	if blocks == nil {
		m.t.Fatal("docs/api.md has no mirror program")
	}
	m.write("mirror.py", blocks[1])
	startProgram(m.t, m.dir, server, serverAddress.ReplaceAllString(blocks[2], proxy))
}

func (m *mirror) write(name, content string) {
	path := filepath.Join(m.dir, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(content), 0o600)); err != nil {
		m.t.Fatal(err)
	}
}

func (m *mirror) publish(server, name, content string) {
	m.t.Helper()
	mustCall(m.t, server, http.MethodPut, configPath(name), map[string]string{"content": content})
	m.want[name] = content
}

func (m *mirror) remove(server, name string) {
	m.t.Helper()
	mustCall(m.t, server, http.MethodDelete, configPath(name), nil)
	delete(m.want, name)
}

// awaitEqual waits until the folder has exactly the wanted files.
func (m *mirror) awaitEqual(when string) {
	m.t.Helper()
	folder := os.DirFS(filepath.Join(m.dir, "accounting"))
	await.Until(m.t, func() error {
		names, _ := fs.Glob(folder, "*/*") // the pattern is valid
		for _, name := range names {
			if _, ok := m.want[name]; !ok {
				return fmt.Errorf("%s, the mirror has %s, want no such file", when, name)
			}
		}
		for name, want := range m.want {
			if got := m.read("accounting/" + name); got != want {
				return fmt.Errorf("%s, the mirror's %s has %q, want %q", when, name, got, want)
			}
		}
		return nil
	})
}

func TestMirrorFollowsAClusterThroughRestartsAndAnOutage(t *testing.T) {
	t.Parallel()
	cluster := process.StartCluster(t, 3, withLogins(t))
	m := newMirror(t, cluster.URL(0))
	m.publish(cluster.URL(0), "shop/tax.yml", "rate: 19")
	balancer := roundRobin(cluster.URL(0), cluster.URL(1), cluster.URL(2))
	var lists atomic.Int64
	m.start(cluster.URL(0), serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/nacre/v1/feed" && r.FormValue("consistency") != "strong" {
			t.Errorf("the mirror requests %s, want consistency=strong", r.URL)
		}
		if r.URL.Path == "/nacre/v1/configs" {
			lists.Add(1)
		}
		balancer.ServeHTTP(w, r)
	})))
	m.awaitEqual("after its start")
	listsAtStart := lists.Load()

	for i := range cluster.Len() {
		other := cluster.URL((i + 1) % cluster.Len())
		m.publish(other, "shop/short-lived.yml", fmt.Sprint("round: ", i))
		cluster.Node(i).Terminate(t)
		m.publish(other, "shop/tax.yml", fmt.Sprint("rate: ", i))
		m.publish(other, fmt.Sprint("node/", i), "税率: é\r\n")
		m.remove(other, "shop/short-lived.yml")
		m.awaitEqual(fmt.Sprintf("while node %d is stopped", i))
		cluster.Start(i)
	}

	m.publish(cluster.URL(0), "shop/tax.yml", "rate: 7")
	cluster.Kill()
	cluster.Start(0, 1, 2)
	m.publish(cluster.URL(0), "shop/late.yml", "late: true")
	m.awaitEqual("after all nodes were killed")
	if more := lists.Load() - listsAtStart; more != 0 {
		t.Errorf("the mirror requested %d more lists, want it to resume without a gap", more)
	}
}

func TestMirrorListsAllPagesWhileFilesAreDeleted(t *testing.T) {
	t.Parallel()
	const files, deleted, step = 520, 3, 50
	server := process.Start(t, withLogins(t)).URL
	m := newMirror(t, server)
	var configs []map[string]string
	for i := range files {
		dataID := fmt.Sprintf("file%03d", i)
		configs = append(configs, map[string]string{"group": "shop", "dataId": dataID, "content": dataID})
		if i >= deleted {
			m.want["shop/"+dataID] = dataID
		}
	}
	mustCall(t, server, http.MethodPost, "/imports?namespace=accounting", map[string]any{"configs": configs})
	m.write("accounting/shop/deleted-before-the-start", "old")

	proxy := roundRobin(server)
	var requests, lists atomic.Int64
	m.start(server, serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch requests.Add(1) % 10 {
		case 1:
			w.WriteHeader(http.StatusBadGateway)
			return
		case 3:
			http.NotFound(w, r) // as a proxy without a route
			return
		}
		if r.URL.Path == "/nacre/v1/configs" && lists.Load() < deleted { // each deletion moves a file to the first page
			if err := callAPI(server, http.MethodDelete, configPath(fmt.Sprintf("shop/file%03d", lists.Add(1)-1)), nil); err != nil {
				t.Error(err)
			}
		}
		proxy.ServeHTTP(w, r)
	})))

	// The mirror reads one file at a time. On a busy machine, all of them take longer than one wait may.
	for want := int64(step); want < files; want += step {
		await.True(t, fmt.Sprintf("the mirror has sent %d requests", want), func() bool { return requests.Load() >= want })
	}
	m.awaitEqual("after its start")
}

func TestMirrorWritesOnlyPublishedContentsInItsFolder(t *testing.T) {
	t.Parallel()
	server := process.Start(t, withLogins(t)).URL
	m := newMirror(t, server)
	m.publish(server, "shop/.env", "A=1")
	m.publish(server, "商店/税率:1.yml", "rate: 19")
	m.start(server, server)
	m.awaitEqual("after its start")

	for _, name := range []string{"../outside", "./inside", "shop/..", "shop/" + strings.Repeat("税", 100)} {
		mustCall(t, server, http.MethodPut, configPath(name), map[string]string{"content": "skipped"})
	}
	mustCall(t, server, http.MethodPut, configPath("shop/.env"), map[string]any{"content": "A=2", "gray": map[string]string{"tag": "canary"}})
	m.publish(server, "shop/marker", "last")

	m.awaitEqual("after names that are no file names")
	if got := m.read("outside") + m.read("accounting/inside"); got != "" {
		t.Errorf("a file outside the groups' folders has %q, want no such file", got)
	}
}

func TestMirrorListsAgainAfterAGap(t *testing.T) {
	t.Parallel()
	config := withLogins(t)
	server := process.Start(t, config)
	config.HTTP, config.GRPC = strings.TrimPrefix(server.URL, "http://"), server.GRPC
	m := newMirror(t, server.URL)
	m.publish(server.URL, "shop/tax.yml", "rate: 19")
	m.publish(server.URL, "shop/kept.yml", "kept: true")
	m.start(server.URL, server.URL)
	m.awaitEqual("after its start")
	server.Terminate(t)
	olderCopy, olderFiles := filepath.Join(t.TempDir(), "data"), maps.Clone(m.want)
	copyFolder(t, config.Dir, olderCopy)

	server = process.Start(t, config)
	m.publish(server.URL, "shop/tax.yml", "rate: 20")
	m.publish(server.URL, "shop/late.yml", "late: true")
	m.remove(server.URL, "shop/kept.yml")
	m.awaitEqual("after a restart")
	server.Terminate(t)

	config.Dir, m.want = olderCopy, olderFiles
	process.Start(t, config)
	m.awaitEqual("after a start from an older copy")
}

func TestMirrorReadsOnlyFilesWhoseMD5Differs(t *testing.T) {
	t.Parallel()
	server := process.Start(t, withLogins(t)).URL
	m := newMirror(t, server)
	m.publish(server, "shop/same.yml", "税率: 19\r\n")
	m.publish(server, "shop/stale.yml", "rate: 19")
	m.write("accounting/shop/same.yml", m.want["shop/same.yml"])
	m.write("accounting/shop/stale.yml", "rate: 7")
	proxy := roundRobin(server)
	m.start(server, serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("dataId") == "same.yml" {
			t.Errorf("the mirror requests %s, want it to skip a file that it has", r.URL)
		}
		proxy.ServeHTTP(w, r)
	})))
	m.awaitEqual("after its start")
	m.publish(server, "shop/marker", "last")
	m.awaitEqual("after a later change")
}
