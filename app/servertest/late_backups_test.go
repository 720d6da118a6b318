package servertest

import (
	"crypto/md5"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

const mayHaveLostIt = "may have lost it"

// unreadableFolder returns a path that even root can't list, because it is a link to itself.
func unreadableFolder(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), "backups")
	succeed(t, os.Symlink(dir, dir))
	return dir
}

func registerOnLoopback(t *testing.T, s *Server) {
	t.Helper()
	address := s.URL + "/nacos/v1/ns/instance?serviceName=orders&ip=127.0.0.1&port=8080"
	if status, body := httpDo(t, http.MethodPost, address, ""); status != http.StatusOK {
		t.Fatalf("registering an instance = %d %s, want 200", status, body)
	}
}

// awaitRecord waits until the data folder says how far the server has been used.
func awaitRecord(t *testing.T, s *Server, want string) {
	t.Helper()
	await.True(t, "the server records the state "+want, func() bool {
		state, _ := os.ReadFile(filepath.Join(s.Dir, "restore"))
		return string(state) == want+"\n"
	})
}

// wantDoubting checks that a server is ready, but lets no client take a missing configuration for a deleted one.
func wantDoubting(t *testing.T, s *Server) {
	t.Helper()
	s.awaitAnswer(t, pathOfApp7, mayHaveLostIt)
	wantStatus(t, s, http.StatusServiceUnavailable, mayHaveLostIt, pathOfApp7, "/nacos/v2/cs/config?group=g&dataId=app7.yaml",
		"/nacos/v3/client/cs/config?groupName=g&dataId=app7.yaml", "/nacre/v1/config?group=g&dataId=app7.yaml")
	wantStatus(t, s, http.StatusOK, "", "/readyz", "/readyz?for=reads")
	registerOnLoopback(t, s)
}

func TestEmptyServerWaitsForUnreadableFolder(t *testing.T) {
	t.Parallel()
	dir := unreadableFolder(t)
	s := start(t, backupsIn(dir)...)
	s.awaitAnswer(t, "/readyz", "waits for its backup folder.*"+dir)
	wantStatus(t, s, http.StatusServiceUnavailable, "can't read", pathOfApp7)

	succeed(t, os.Remove(dir))
	succeed(t, s.waitReady())
	wantStatus(t, s, http.StatusNotFound, "", pathOfApp7)
}

func TestUnreadableFolderStopsNoServerWithClients(t *testing.T) {
	t.Parallel()
	s := Start(t, backupsIn(t.TempDir())...)
	registerOnLoopback(t, s)
	awaitRecord(t, s, "used")
	succeed(t, s.Stop())

	s = Start(t, append(backupsIn(unreadableFolder(t)), InDir(s.Dir))...)
	wantStatus(t, s, http.StatusNotFound, "", pathOfApp7)
	wantCommand(t, s, 1, "doctor", "can't look for earlier backups")
}

func TestLateBackupsAreNoticed(t *testing.T) {
	t.Parallel()
	lost, _ := lostServer(t)
	dir := filepath.Join(t.TempDir(), "backups")
	opts := append(backupsIn(dir), With(func(s *settings.Settings) { s.BackupInterval = time.Second }))
	s := Start(t, opts...)
	wantStatus(t, s, http.StatusNotFound, "", pathOfApp7)

	succeed(t, os.Rename(lost, dir))
	s.mustPublish(t, "written-at-once", "1")
	wantDoubting(t, s)
	succeed(t, s.Stop())
	s = Start(t, append(opts, InDir(s.Dir))...)
	wantDoubting(t, s)
	wantStatus(t, s, http.StatusOK, "1", "/nacos/v1/cs/configs?group=g&dataId=written-at-once")
	wantCommand(t, s, 1, "doctor", dir+" has earlier backups", "`nacre restore --start-empty --server "+s.URL+"`")
	content := filepath.Join(t.TempDir(), "new.yaml")
	succeed(t, os.WriteFile(content, []byte("a: 1\n"), 0o600))
	wantCommand(t, s, 0, "put new.yaml "+content, mayHaveLostIt, "Created")
	wantCommand(t, s, 1, "get g/app7.yaml a", mayHaveLostIt)
	if status, body := poll(t, s, "what the client has"); status != http.StatusServiceUnavailable {
		t.Errorf("a poll for a missing file = %d %s, want 503", status, body)
	}
	if files, _ := os.ReadDir(dir); len(files) != 1 {
		t.Errorf("the folder has %v, want only the earlier backup", files)
	}

	file := filepath.Join(dir, "rescue.gz")
	wantCommand(t, s, 0, "restore --yes --namespace dev "+file, "still reports no configuration as missing")
	wantDoubting(t, s)
	wantCommand(t, s, 0, "restore --yes "+file, "now serves clients")
	wantStatus(t, s, http.StatusOK, "a: 7", pathOfApp7)
	wantStatus(t, s, http.StatusNotFound, "", "/nacos/v1/cs/configs?group=g&dataId=missing")
	s.awaitAnswer(t, "/metrics", `nacre_backup_age_seconds \d`)
}

func TestBackupsAfterTheFirstPublishAreNoticed(t *testing.T) {
	t.Parallel()
	_, lost := lostServer(t)
	dir := t.TempDir()
	s := Start(t, backupsIn(dir)...)
	s.mustPublish(t, "written-at-once", "1")
	awaitRecord(t, s, "settled")

	file := filepath.Join(dir, "rescue.gz")
	succeed(t, os.Rename(lost, file))
	wantDoubting(t, s)
	wantCommand(t, s, 1, "doctor", dir+" has earlier backups")
	wantCommand(t, s, 0, "restore --yes "+file, "now serves clients")
	wantStatus(t, s, http.StatusOK, "a: 7", pathOfApp7)
}

func TestLateBackupsOnOneNodeReachTheCluster(t *testing.T) {
	t.Parallel()
	lost, _ := lostServer(t)
	c := &Nodes{t: t, conf: filepath.Join(t.TempDir(), "cluster.conf"), key: "the key of a cluster whose mount is late", size: 2}
	t.Cleanup(c.stopAll)
	dir := filepath.Join(t.TempDir(), "backups")
	c.Nodes = []*Server{c.start(backupsIn(dir)...), c.start(backupsIn(t.TempDir())...)}
	c.List()
	c.WaitReady()
	succeed(t, os.Rename(lost, dir))
	other := c.Nodes[1]
	wantDoubting(t, other)

	other.awaitAnswer(t, "/nacre/v1/findings", dir+" has earlier backups")

	client, err := rpctest.Dial(t.Context(), other.GRPC, rpctest.Options{})
	succeed(t, err)
	defer client.Close()
	held := map[string]any{"dataId": "app7.yaml", "group": "g", "md5": fmt.Sprintf("%x", md5.Sum([]byte("a: 7")))}
	answer, err := client.Call(t.Context(), "ConfigBatchListenRequest", map[string]any{"listen": true, "configListenContexts": []any{held}})
	succeed(t, err)
	if want := `"changedConfigs":[],"success":true`; !strings.Contains(answer.String(), want) {
		t.Errorf("listening for a lost file = %s, want %s", answer, want)
	}

	wantCommand(t, other, 0, "restore --start-empty", "without a restore")
	for _, s := range c.Nodes {
		await.True(t, "the file is reported as missing", func() bool {
			status, _ := get(t, s.URL+pathOfApp7)
			return status == http.StatusNotFound
		})
	}
}

func TestOwnFirstBackupCausesNoDoubt(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := Start(t, backupsIn(dir)...)
	s.mustPublish(t, "a", "1")
	wantCommand(t, s, 0, "backup --dir "+dir)
	awaitRecord(t, s, "settled")
	wantStatus(t, s, http.StatusNotFound, "", pathOfApp7)
}
