package servertest

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

// awaitAnswer waits until the answer to a GET matches a pattern.
func (s *Server) awaitAnswer(t *testing.T, path, pattern string) {
	t.Helper()
	await.Until(t, func() error {
		if _, body := get(t, s.URL+path); !regexp.MustCompile(pattern).MatchString(body) {
			return fmt.Errorf("%s doesn't match %s: %s", path, pattern, body)
		}
		return nil
	})
}

func TestLostMasterKeyIsReportedEverywhere(t *testing.T) {
	t.Parallel()
	h, file := newHook(t), filepath.Join(t.TempDir(), "master.key")
	newKey := func() { succeed(t, os.WriteFile(file, []byte(secret.NewMasterText()), 0o600)) }
	newKey()
	s := Start(t, OnOwnHost(), AdminPassword(loginPassword), NotifyInterval(100*time.Millisecond), With(func(o *settings.Settings) { o.MasterKeyFile = file }))
	s.mustPublish(t, "a", "1")
	target := notify.Target{Name: "ops", Kind: notify.Webhook, Events: []notify.Type{notify.NodeDown}, Language: "en"}
	succeed(t, onlyError(s.Notify().Save(t.Context(), journal.Actor{User: "ann"}, target, notify.Secrets{URL: h.URL}, true)))
	s.awaitAnswer(t, "/metrics", `nacre_findings{check="keys",severity="error"} 0`)

	succeed(t, os.Remove(file))
	for _, args := range [][]string{{"doctor"}, {"secrets", "status"}, {"backup", "--dir", t.TempDir()}} {
		if out, _ := nacre(t, s, "NACRE_PASSWORD="+loginPassword, args...); !strings.Contains(out, "won't find the master key") {
			t.Errorf("%v: %s", args, out)
		}
	}
	s.awaitAnswer(t, "/metrics", `nacre_findings{check="keys",severity="error"} 1`)
	if f := h.find(t, notify.ServerFinding, notify.Started).Data.Items[0].Finding; !strings.Contains(f.EN.Fix, "nacre secrets rotate") {
		t.Errorf("notified of %+v", f)
	}

	newKey()
	s.awaitAnswer(t, "/nacre/v1/findings", "is in use, but missing")
	succeed(t, onlyError(s.Ops().Backups.RotateKey(t.Context(), s.Ops().System())))
	h.find(t, notify.ServerFinding, notify.Ended)
}

func TestFindingsCoverKeyFilesOfAllNodes(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "cluster.key")
	succeed(t, os.WriteFile(file, []byte("the key of this cluster"), 0o600))
	c := Cluster(t, 3, With(func(o *settings.Settings) { o.ClusterKey, o.ClusterKeyFile = "", file }))
	c.Nodes[0].awaitAnswer(t, "/nacre/v1/findings", `"findings":\[\]`)
	succeed(t, os.WriteFile(file, []byte("the key of another cluster"), 0o600))
	c.Nodes[0].awaitAnswer(t, "/nacre/v1/findings", "(cluster-key-changed.*){3}")
	succeed(t, os.Remove(file))
	c.Nodes[0].awaitAnswer(t, "/nacre/v1/findings", "(key-file-lost.*){3}")
}

func TestScheduledBackupRestores(t *testing.T) {
	t.Parallel()
	restoreScheduledBackup(t)
}

func TestScheduledBackupRestoresOnMySQL(t *testing.T) {
	t.Parallel()
	restoreScheduledBackup(t, OnMySQL(mariadbtest.New(t).Database(t)))
}

func restoreScheduledBackup(t *testing.T, opts ...Option) {
	key, dir := withMaster(secret.NewMasterText()), t.TempDir()
	s := Start(t, append(opts, key, AdminPassword(loginPassword))...)
	s.mustPublish(t, "a", "saved")
	succeed(t, s.Stop())
	s = Start(t, append(opts, key, InDir(s.Dir), With(func(o *settings.Settings) { o.BackupDir = dir }))...)
	s.awaitAnswer(t, "/metrics", `nacre_backup_age_seconds \d`)
	files, err := filepath.Glob(filepath.Join(dir, "*"))
	if err != nil || len(files) != 1 {
		t.Fatal(files, err)
	}
	other := Start(t, key, AdminPassword(loginPassword))
	wantRestore(t, other, "NACRE_PASSWORD="+loginPassword, 0, "--yes "+files[0], "Restored:")
	succeed(t, other.holds(t, "a", "saved"))
}

func TestCommandsListRevokedTokens(t *testing.T) {
	t.Parallel()
	s := Start(t, AdminPassword(loginPassword), withAuth(true))
	create := func(name string, creator *auth.User) *auth.User {
		request := auth.TokenRequest{Owner: "nacos", Name: name, Access: apitoken.AccessAdmin, Creator: creator}
		text, _, err := s.Users().APITokens.Create(t.Context(), auth.Actor{User: "nacos"}, request)
		succeed(t, err)
		u, err := s.Users().AccessTokens.Verify(text)
		succeed(t, err)
		return u
	}
	create("deploy", create("ci", nil))
	create("prometheus", nil)
	if out, code := nacre(t, s, "NACRE_PASSWORD="+loginPassword, "token", "revoke", "ci"); code != 0 || !strings.Contains(out, "Revoked deploy (nacos)") {
		t.Errorf("exit %d: %s", code, out)
	}
	succeed(t, s.Stop())
	if done, err := resetPassword(t, s, "", false); err != nil || !strings.HasSuffix(done, ":\n  prometheus (nacos)") {
		t.Error(done, err)
	}
}

func TestNodeWithWrongClockIsReportedAndAcceptsTokens(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 2, withAuth(true), AdminPassword(loginPassword), NotifyInterval(100*time.Millisecond))
	c.Nodes[0].waitAdmin(t)
	ahead := c.start(OnClock(lateClock(-8 * time.Hour)))
	c.Nodes = append(c.Nodes, ahead)
	c.List()
	c.WaitReady()
	token := c.Nodes[0].login(t, loginForm).Token
	for path, pattern := range map[string]string{
		"/nacre/v1/findings": `"findings":\[\{"id":"clock-skew","check":"clocks","severity":"error"[^{]*\]`,
		"/metrics":           `nacre_findings{check="clocks",severity="error"} 1`,
	} {
		await.Until(t, func() error {
			if _, body := httpDo(t, http.MethodGet, ahead.URL+path, "", "accessToken", token); !regexp.MustCompile(pattern).MatchString(body) {
				return fmt.Errorf("%s: %.500s", path, body)
			}
			return nil
		})
	}
}
