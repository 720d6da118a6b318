package servertest

import (
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/ldap/ldaptest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

func outageDelay(d time.Duration) Option { return func(o *options) { o.server.Tuning.OutageDelay = d } }

func hookForOutages(t *testing.T, c *Nodes) *hook {
	t.Helper()
	h := newHook(t)
	target := notify.Target{Name: "ops", Kind: notify.Webhook, Events: []notify.Type{notify.NodeDown}, Language: "en"}
	succeed(t, onlyError(c.Nodes[0].Notify().Save(t.Context(), journal.Actor{}, target, notify.Secrets{URL: h.URL}, true)))
	for _, s := range c.Nodes {
		await.True(t, "the node has the target", func() bool { return s.Notify().Target("ops") != nil })
	}
	return h
}

func awaitOutageInActivity(t *testing.T, s *Server, kind timeline.Kind) {
	t.Helper()
	await.Until(t, func() error {
		p, err := s.Ops().Activity.Rows(t.Context(), s.Ops().System(), ops.ActivityQuery{Kinds: []ops.RowKind{ops.RowIncident}}, 10)
		if len(p.Rows) == 0 || p.Rows[0].Event.Kind != kind || p.Rows[0].Event.Key.Name != "" {
			return fmt.Errorf("incidents %+v, %v", p.Rows, err)
		}
		return nil
	})
}

func wantOutput(t *testing.T, s *Server, code int, text string, args ...string) {
	t.Helper()
	if out, got := nacre(t, s, admin, args...); got != code || !strings.Contains(out, text) {
		t.Errorf("nacre %v exits with %d, want %d and %q:\n%s", args, got, code, text, out)
	}
}

func TestSurvivorOfLostQuorumNotifiesAndServes(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3, OnOwnHost(), AdminPassword(loginPassword), outageDelay(5*time.Second))
	h, s := hookForOutages(t, c), c.Nodes[0]
	succeed(t, publish(s, "kept", "v"))
	whole := rowsOf(t, export(t, s, admin))
	succeed(t, c.Nodes[1].Stop(), c.Nodes[2].Stop())

	if x := h.find(t, notify.Outage, notify.Started).Data.Items[0]; !strings.Contains(x.Reason, "no quorum") {
		t.Errorf("notification %+v", x)
	}
	for _, path := range []string{"/v1/ns/operator/metrics", "/v1/cs/health", "/actuator/health", "/v3/console/health/readiness"} {
		if status, body := httpDo(t, "GET", s.URL+"/nacos"+path, ""); status != http.StatusOK || strings.Contains(body, "DOWN") {
			t.Errorf("%s: %d %s", path, status, body)
		}
	}
	file := filepath.Join(t.TempDir(), "saved.gz")
	wantOutput(t, s, 0, "may be out of date", "backup", "--stale", file, "--server", c.Nodes[1].URL+","+s.URL)
	if diff := cmp.Diff(whole, rowsOf(t, file)); diff != "" {
		t.Error(diff)
	}

	c.Restart(1)
	c.List()
	h.find(t, notify.Outage, notify.Ended)
	awaitOutageInActivity(t, c.Nodes[1], timeline.NoQuorum)
	wantOutput(t, s, 0, "may be out of date", "restore", "--dry-run", file)
}

func TestSessionOfAnOutageWorksOnAllNodesOnMySQL(t *testing.T) {
	t.Parallel()
	db := mariadbtest.New(t)
	c := Cluster(t, 2, OnMySQL(db.Database(t)), AdminPassword(loginPassword), outageDelay(3*time.Second))
	h := hookForOutages(t, c)
	await.True(t, "the nodes know each other", func() bool {
		_, known := c.Nodes[0].Members().Get(c.Nodes[1].Members().Self().ID)
		return known
	})
	db.Kill(t)
	h.find(t, notify.Outage, notify.Started)
	token, err := c.Nodes[0].Users().Logins.WithPassword(t.Context(), "nacos", loginPassword, "127.0.0.1", "")
	if _, _, ok := c.Nodes[1].Users().Sessions.Use(token); !ok {
		t.Errorf("the other node refuses the session: %v", err)
	}

	succeed(t, db.Start())
	h.find(t, notify.Outage, notify.Ended)
	awaitOutageInActivity(t, c.Nodes[1], timeline.NoDatabase)
	h.find(t, notify.Outage, notify.Started) // still only one
}

func TestMemoryHasAllOfABackupExceptHistoryOnMySQL(t *testing.T) {
	t.Parallel()
	db := mariadbtest.New(t)
	key, _ := nacre(t, &Server{}, admin, "secrets", "new-key")
	encrypted := With(func(s *settings.Settings) { s.MasterKey = strings.TrimSpace(key) })
	s := startWithData(t, OnMySQL(db.Database(t)), encrypted)
	history := regexp.MustCompile(`(?m)^\{"kind":"history".*\n`)
	whole := history.ReplaceAllString(rowsOf(t, export(t, s, admin)), "")
	db.Kill(t)
	await.True(t, "the outage is noticed", func() bool { return s.srv.Ready() != nil })

	file := filepath.Join(t.TempDir(), "saved.gz")
	wantOutput(t, s, 1, "--stale", "backup", file)
	wantOutput(t, s, 0, "no history", "backup", "--stale", file)
	if diff := cmp.Diff(whole, rowsOf(t, file)); diff != "" {
		t.Error(diff)
	}
	wantOutput(t, s, 0, "app29.yaml", "ls")
	wantOutput(t, s, 0, "may be out of date", "export", "--out", t.TempDir())
	succeed(t, db.Start())
	fresh, setUp := startEmpty(t, encrypted)
	wantRestore(t, fresh, setUp, 0, file+" --yes")
	succeed(t, fresh.holds(t, "app29.yaml", "a: 29\n"))
}

func TestOnlyAnUnusedStandaloneServerJoins(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 1, AdminPassword(loginPassword))
	succeed(t, publish(c.Nodes[0], "kept", "v"))
	join := func(use func(*Server), password string) *Server {
		alone := Start(t, AdminPassword(password))
		use(alone)
		succeed(t, alone.Stop())
		return c.start(InDir(alone.Dir))
	}
	for _, s := range []*Server{
		join(func(s *Server) { succeed(t, publish(s, "own", "v")) }, loginPassword),
		join(func(*Server) {}, "an administrator of its own"),
	} {
		await.Until(t, func() error {
			status, body := httpDo(t, "GET", s.URL+"/readyz?for=reads", "")
			if status == http.StatusOK {
				t.Fatal("a node with data of its own is ready")
			}
			if !strings.Contains(body, "data of its own") {
				return fmt.Errorf("reason: %s", body)
			}
			return nil
		})
	}
	c.Nodes = append(c.Nodes, join(func(*Server) {}, loginPassword))
	c.WaitReady()
	if voters := c.Nodes[0].srv.ClusterState().Voters; voters != 2 {
		t.Errorf("the new node is ready with %d voters", voters)
	}
	waitContent(t, c, "kept", "v")
}

func TestDoctorDoesNotBlameThePortOfStartingNode(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 1)
	succeed(t, c.Nodes[0].Stop())
	c.size = 2
	s := c.start(readyTimeout(time.Hour), With(func(s *settings.Settings) { s.HTTPAddr = ownHost() + ":18848" }))
	wantCommand(t, s, 1, "doctor", "the server is starting", "warning +gRPC .* is open")
}

func TestDoctorNamesTheConsolePort(t *testing.T) {
	t.Parallel()
	s := Start(t, With(func(s *settings.Settings) { s.ConsoleAddr = "127.0.0.1:0" }))
	out, code := nacre(t, s, admin, "doctor", "--server", s.ConsoleURL())
	if code != 1 || !strings.Contains(out, "serves only the console") || !strings.Contains(out, "1 error found") {
		t.Errorf("exit %d:\n%s", code, out)
	}
}

func TestNodeWithoutDataDoesNotBlameThePassword(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 2, OnOwnHost(), AdminPassword(loginPassword), With(func(s *settings.Settings) { s.Auth = true }))
	// A leader that hasn't yet noticed the loss of its quorum would still send its data to the new node.
	succeed(t, c.Nodes[0].Stop(), c.Nodes[1].Stop())
	s := c.start()
	s.waitStarted(t)
	wantOutput(t, s, 1, "can't check logins", "doctor")
	if status, body := httpDo(t, "GET", s.URL+"/nacre/v1/cluster", "", "username", "nacos", "password", loginPassword); status != http.StatusServiceUnavailable {
		t.Errorf("%d %s", status, body)
	}
	if _, body := get(t, s.URL+"/console/login"); !strings.Contains(body, "Sign in") || strings.Contains(body, "No administrator") {
		t.Errorf("login page: %s", body)
	}
}

//nacre:test programs
func TestLDAPSignInWithoutQuorum(t *testing.T) {
	t.Parallel()
	d := ldaptest.Start(t)
	c := Cluster(t, 2, AdminPassword(loginPassword), withLDAP(d))
	s := c.Nodes[0]
	signIn := func(name, password string) error {
		token, err := s.Users().Logins.WithPassword(t.Context(), name, password, "127.0.0.1", "")
		if _, _, ok := s.Users().Sessions.Use(token); ok != (err == nil) {
			t.Errorf("%s has a session: %t, after the error %v", name, ok, err)
		}
		return err
	}
	await.Until(t, func() error { return signIn("anna", ldapPassword) })
	succeed(t, c.Nodes[1].Stop())
	await.True(t, "the outage is noticed", func() bool { return s.srv.Ready() != nil })

	succeed(t, signIn("anna", ldapPassword))
	if err := signIn("anna", "wrong"); fault.CodeOf(err) != auth.CodeOutOfDate {
		t.Errorf("wrong password: %v", err)
	}
	if err := signIn("ben", ldapPassword); fault.KindOf(err) != fault.Unavailable {
		t.Errorf("first sign-in: %v", err)
	}
	d.Modify("dn: cn=shop,ou=groups,dc=example,dc=com\nchangetype: modify\ndelete: member\nmember: uid=anna,ou=people,dc=example,dc=com\n")
	if err := signIn("anna", ldapPassword); fault.KindOf(err) != fault.Unavailable {
		t.Errorf("after the loss of a role: %v", err)
	}
}
