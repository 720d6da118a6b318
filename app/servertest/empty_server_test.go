package servertest

import (
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

const (
	waitsForRestore = "waits for a restore"
	pathOfApp7      = "/nacos/v1/cs/configs?group=g&dataId=app7.yaml"
)

func backupsIn(dir string) []Option {
	return []Option{AdminPassword("correct horse battery"), With(func(s *settings.Settings) { s.BackupDir = dir })}
}

// lostServer returns a folder with the backup of a server that is gone, and the path of that backup.
func lostServer(t *testing.T, opts ...Option) (dir, file string) {
	s, dir := startWithData(t, opts...), t.TempDir()
	file = filepath.Join(dir, "rescue.gz")
	wantCommand(t, s, 0, "backup "+file)
	succeed(t, s.Stop())
	return dir, file
}

// wantCommand runs a command as the administrator, and checks its exit code and that its output matches the patterns.
func wantCommand(t *testing.T, s *Server, code int, args string, patterns ...string) {
	t.Helper()
	out, got := nacre(t, s, admin, strings.Fields(args)...)
	for _, p := range append(patterns, "") {
		if got != code || !regexp.MustCompile(p).MatchString(out) {
			t.Fatalf("%s: exit %d, want %d and %q:\n%s", args, got, code, p, out)
		}
	}
}

// wantWaiting checks that no client can take the server's answers for deletions.
func wantWaiting(t *testing.T, s *Server) {
	t.Helper()
	s.awaitAnswer(t, "/readyz", waitsForRestore)
	for _, path := range []string{pathOfApp7, "/readyz", "/readyz?for=reads", "/nacos/v1/ns/instance/list?serviceName=a", "/nacre/v1/namespaces", "/nacre/v1/archive"} {
		if code, body := get(t, s.URL+path); code != http.StatusServiceUnavailable {
			t.Errorf("%s: %d %s", path, code, body)
		}
	}
}

func TestEmptyServerWaitsForRestore(t *testing.T) {
	t.Parallel()
	waitForRestore(t)
}

func TestEmptyServerWaitsForRestoreOnMySQL(t *testing.T) {
	t.Parallel()
	waitForRestore(t, OnMySQL(mariadbtest.Shared(t).Database(t)))
}

func waitForRestore(t *testing.T, opts ...Option) {
	dir, file := lostServer(t)
	opts = append(backupsIn(dir), opts...)
	s := start(t, opts...)
	wantWaiting(t, s)
	startEmpty := "`nacre restore --start-empty --server " + s.URL + "`"
	wantCommand(t, s, 1, "doctor", waitsForRestore, "`nacre backups "+dir+"`", startEmpty)
	wantCommand(t, s, 1, "ls", startEmpty)
	wantCommand(t, s, 2, "restore", "`nacre backups --server "+s.URL+"`")
	wantCommand(t, s, 0, "backups", `ok +32 .*rescue.gz`)

	wantCommand(t, s, 0, "restore --yes --namespace dev "+file, "still refuses clients", startEmpty)
	succeed(t, s.Stop())
	s = start(t, append(opts, InDir(s.Dir))...) // a part of the data is no reason to serve
	wantWaiting(t, s)
	wantCommand(t, s, 0, "restore --yes --keep-waiting "+file, "still refuses clients")
	wantWaiting(t, s)
	if files, _ := os.ReadDir(dir); len(files) != 1 {
		t.Errorf("a waiting server took a backup: %v", files)
	}

	wantCommand(t, s, 0, "restore --yes "+file, "now serves clients")
	if code, body := get(t, s.URL+pathOfApp7); code != http.StatusOK || s.srv.Ready() != nil {
		t.Errorf("after the restore: %d %s, %v", code, body, s.srv.Ready())
	}
	s.awaitAnswer(t, "/metrics", `nacre_backup_age_seconds \d`)
	wantCommand(t, s, 0, "backups "+dir, `ok +32 .*/nacre-\d+T`)
}

func TestServerStartsEmptyOnPurpose(t *testing.T) {
	t.Parallel()
	dir, file := lostServer(t)
	s := start(t, backupsIn(dir)...)
	wantWaiting(t, s)
	if out, code := nacre(t, s, "NACRE_PASSWORD=wrong", "restore", "--start-empty"); code != 1 {
		t.Errorf("with a wrong password: %d %s", code, out)
	}
	wantCommand(t, s, 2, "restore --start-empty "+file)
	wantWaiting(t, s)
	wantCommand(t, s, 0, "restore --start-empty", "now serves clients")
	succeed(t, s.Stop())

	s = Start(t, append(backupsIn(dir), InDir(s.Dir))...)
	wantCommand(t, s, 0, "restore --start-empty", "doesn't wait")
	await.True(t, "doctor explains why there is no backup", func() bool {
		out, _ := nacre(t, s, admin, "doctor")
		return strings.Contains(out, "none while it is empty")
	})
	wantCommand(t, s, 1, "backup --keep 1 --dir "+dir, "the server is empty")
	if files, _ := os.ReadDir(dir); len(files) != 1 {
		t.Errorf("an empty server took a backup: %v", files)
	}
}

func TestEmptyAndDamagedBackups(t *testing.T) {
	t.Parallel()
	dir, s := t.TempDir(), Start(t, AdminPassword("correct horse battery"))
	empty := filepath.Join(dir, "nacre-20260101T000000Z-00000000.gz")
	wantCommand(t, s, 3, "backups "+dir, "no backups")
	wantCommand(t, s, 3, "backups", "set backup-dir")
	wantCommand(t, s, 0, "backup "+empty, "this backup is empty")
	wantCommand(t, s, 1, "restore --yes "+empty, "is empty: it has 0 configurations")
	s.mustPublish(t, "a", "1")
	wantCommand(t, s, 1, "restore --yes "+empty, "nothing was changed")
	wantCommand(t, s, 0, "restore --yes --allow-empty "+empty, "1 deleted")

	// Neither an empty backup nor a file of another program is a reason to wait.
	succeed(t, os.WriteFile(filepath.Join(dir, "dpkg.status.gz"), []byte("other"), 0o600))
	Start(t, backupsIn(dir)...)
	wantCommand(t, s, 0, "backups "+dir, `^CREATED.*\n.* empty +0 +0 +1 .*\n$`)

	succeed(t, os.Truncate(empty, 200))
	wantCommand(t, s, 1, "backups "+dir, "damaged", "truncated")
	wantWaiting(t, start(t, backupsIn(dir)...))
}

func TestServerThatHadDataNeverWaits(t *testing.T) {
	t.Parallel()
	dir, _ := lostServer(t)
	s := Start(t) // in use before it got backup-dir, for example only for discovery
	await.True(t, "the folder records that it was ready", func() bool {
		b, _ := os.ReadFile(filepath.Join(s.Dir, "storage.json"))
		return strings.Contains(string(b), `"ready"`)
	})
	succeed(t, s.Stop())
	Start(t, append(backupsIn(dir), InDir(s.Dir))...)
}

func TestEmptyClusterWaitsAndWipedNodeJoins(t *testing.T) {
	t.Parallel()
	dir, file := lostServer(t)
	c := &Nodes{t: t, conf: filepath.Join(t.TempDir(), "cluster.conf"), key: "the key of a cluster that has lost its data", size: 3}
	t.Cleanup(c.stopAll)
	for _, own := range []string{dir, t.TempDir(), t.TempDir()} { // the other two are new machines
		c.Nodes = append(c.Nodes, c.start(backupsIn(own)...))
	}
	c.List()
	for _, s := range c.Nodes {
		wantWaiting(t, s)
	}
	c.Nodes[1].waitAdmin(t)
	wantCommand(t, c.Nodes[1], 0, "restore --yes "+file, "now serves clients")
	c.WaitReady()

	c.opts = backupsIn(dir)
	c.Add().awaitAnswer(t, pathOfApp7, "a: 7")
}

// newOnDatabase returns a cluster on an empty database, in which no node runs yet. It also returns the address of the only
// listed member, which never responds.
func newOnDatabase(t *testing.T) (c *Nodes, absent string) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	succeed(t, err)
	t.Cleanup(func() { ln.Close() })
	go func() {
		for conn, err := ln.Accept(); err == nil; conn, err = ln.Accept() {
			conn.Close()
		}
	}()
	c = &Nodes{t: t, conf: filepath.Join(t.TempDir(), "cluster.conf"), key: "the key of a new cluster in " + t.Name()}
	c.opts = []Option{OnMySQL(mariadbtest.Shared(t).Database(t))}
	succeed(t, os.WriteFile(c.conf, fmt.Appendf(nil, "%s?peer_port=%d", ln.Addr(), ln.Addr().(*net.TCPAddr).Port), 0o600))
	return c, ln.Addr().String()
}

func TestNewNodeWaitsForMemberWithBackupOnMySQL(t *testing.T) {
	t.Parallel()
	dir, file := lostServer(t)
	c, absent := newOnDatabase(t)
	first := c.start(backupsIn(t.TempDir())...)
	first.awaitAnswer(t, pathOfApp7, "waits for members.*"+absent+".*--start-empty")

	c.Nodes = []*Server{first, c.start(backupsIn(dir)...)}
	c.List()
	wantWaiting(t, first)
	first.waitAdmin(t)
	wantCommand(t, first, 0, "restore --yes --namespace dev "+file, "still refuses clients")
	wantWaiting(t, c.Add()) // it finds a part of the data, and has no backup-dir

	wantCommand(t, first, 0, "restore --yes "+file, "now serves clients")
	for _, s := range c.Nodes {
		s.awaitAnswer(t, pathOfApp7, "a: 7")
	}
}

func TestDecisionToStartEmptyOutlastsItsNodeOnMySQL(t *testing.T) {
	t.Parallel()
	dir, _ := lostServer(t)
	c, absent := newOnDatabase(t)
	first := c.start(backupsIn(t.TempDir())...)
	first.awaitAnswer(t, "/readyz", absent)
	first.waitAdmin(t)
	wantCommand(t, first, 0, "restore --start-empty", "now serves clients")
	succeed(t, first.Stop())

	succeed(t, c.start(backupsIn(dir)...).waitReady())
}

func TestEncryptedBackupHasNoReadableCredential(t *testing.T) {
	t.Parallel()
	s := startWithData(t, withMaster(masterA))
	for _, r := range []struct{ method, path, query string }{
		{http.MethodPost, "instance", "ip=127.0.0.1&port=3306&ephemeral=false&metadata=password%3D" + marked},
		{http.MethodPut, "service", "protectThreshold=0&metadata=password%3D" + marked},
		{http.MethodPut, "cluster", "clusterName=DEFAULT&checkPort=3306&useInstancePort4Check=true&healthChecker=" +
			url.QueryEscape(`{"type":"MYSQL","user":"u","pwd":"`+marked+`","cmd":"select 1"}`)},
	} {
		req, err := http.NewRequestWithContext(t.Context(), r.method, fmt.Sprintf("%s/nacos/v1/ns/%s?serviceName=db&%s", s.URL, r.path, r.query), nil)
		succeed(t, err)
		res, err := http.DefaultClient.Do(req)
		succeed(t, err)
		if res.Body.Close(); res.StatusCode != http.StatusOK {
			t.Fatalf("%s: %s", r.path, res.Status)
		}
	}
	file := export(t, s, admin)
	for line := range strings.SplitSeq(rowsOf(t, file), "\n") {
		if strings.Contains(line, marked) || strings.Contains(line, s.Users().User("nacos").Hash) {
			t.Errorf("readable: %s", line)
		}
	}
	wantCommand(t, s, 0, "backups -o json "+file, `"encrypted": true`, `"configs": 32`)
	wantCommand(t, s, 0, "restore --yes "+file, "already matches")

	for _, command := range []string{"restore --yes ", "import --everything --policy overwrite --yes "} {
		other := Start(t, AdminPassword("correct horse battery"))
		wantCommand(t, other, 1, command+file, "master key")
		other = Start(t, AdminPassword("correct horse battery"), withMaster(masterB+"\n"+masterA))
		wantCommand(t, other, 0, command+file)
		other.awaitAnswer(t, "/nacos/v1/ns/service?serviceName=db", marked)
		if other.Users().User("nacos").Hash != s.Users().User("nacos").Hash {
			t.Errorf("%s: the password was not restored", command)
		}
	}
}
