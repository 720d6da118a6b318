// Package servertest runs complete servers for tests, with real ports and files.
package servertest

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/incidents"
	"github.com/nacre-server/nacre/server/ops/readers"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/sqlitetest"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

// Option configures a test server.
type Option func(*options)

type options struct {
	settings settings.Settings
	server   app.Options
	isHasty  bool
}

// With changes settings.
func With(change func(*settings.Settings)) Option {
	return func(o *options) { change(&o.settings) }
}

// InDir stores the server's data in dir, so that a test can restart the server with it. Without this option, the
// server starts with an empty database that is already migrated.
func InDir(dir string) Option {
	return With(func(s *settings.Settings) { s.DataDir = dir })
}

// OnOwnHost makes a server, or all nodes of a cluster, listen on a loopback address that no other test uses. Use it
// if a port must stay unused: on 127.0.0.1, another test may take the port of a stopped server.
// A node that starts without a quorum would take that test's node for a member with another key, and serve nothing.
func OnOwnHost() Option {
	addr := ownHost() + ":0"
	return With(func(s *settings.Settings) { s.HTTPAddr = addr })
}

// ownHost returns one of eight million loopback addresses.
func ownHost() string {
	var b [3]byte
	_, _ = rand.Read(b[:]) // never fails
	return fmt.Sprintf("127.%d.%d.%d", 128|b[0], b[1], 1+b[2]%254)
}

// OnDatabase stores all data in an external database of package dbtest.
func OnDatabase(dsn string) Option {
	return With(func(s *settings.Settings) { s.UseDatabase(dbtest.StorageOf(dsn), dsn) })
}

// OnMySQL is OnDatabase for tests that need MySQL.
func OnMySQL(dsn string) Option { return OnDatabase(dsn) }

// StorageEnv is an environment variable. If it is mysql or postgres, every standalone server uses its own database,
// on one database server for all tests of the process. A server restarted in the same folder uses the same
// database again.
const StorageEnv = dbtest.StorageEnv

// databases maps the data folders of servers to their databases.
var databases sync.Map

func onDatabase(t testing.TB, o *options) {
	s := &o.settings
	if !settings.IsExternal(os.Getenv(StorageEnv)) || s.External() || s.Mode == settings.ModeCluster {
		return
	}
	dsn, ok := databases.Load(s.DataDir)
	if !ok {
		dsn = dbtest.Shared(t).Database(t)
		databases.Store(s.DataDir, dsn)
	}
	OnDatabase(dsn.(string))(o)
}

// AdminPassword creates the first administrator, nacos, with this password.
func AdminPassword(password string) Option {
	return func(o *options) { o.server.AdminPassword = password }
}

// OnClock makes the server use c as its clock.
func OnClock(c clock.Clock) Option {
	return func(o *options) { o.server.Clock = c }
}

// NotifyInterval sets the interval between checks of conditions for notifications.
func NotifyInterval(d time.Duration) Option {
	return func(o *options) { o.server.Tuning.NotifyInterval = d }
}

// LogTo sends the server's log to h.
func LogTo(h slog.Handler) Option {
	return func(o *options) { o.server.Log = slog.New(h) }
}

// Server is a running test server.
type Server struct {
	// URL is http://host:port, without a trailing slash.
	URL string
	// GRPC is the host:port of gRPC for clients.
	GRPC string
	// DNS is the host:port of the DNS server, "" if it is off.
	DNS string
	// Dir is the data folder.
	Dir string

	srv  *app.Server
	stop context.CancelFunc
	done chan error
	// The `trimmed` channel is closed after the history is first trimmed. It is nil in a cluster. If that trim
	// finds rows, it records their age, which uses one revision on MySQL. Tests that count revisions must not race
	// with it.
	trimmed chan struct{}
	// The `sampled` channel is closed when the server has taken its only automatic sample of the service registry. Tests
	// take their own samples afterwards, so that the automatic sample can't overwrite their results.
	sampled chan struct{}
}

// Start starts a server on a free loopback port and waits until it is ready. It runs until the test ends. If
// NACRE_TEST_LOG is set, the server logs warnings and errors to standard error.
func Start(t testing.TB, opts ...Option) *Server {
	t.Helper()
	s := start(t, opts...)
	if err := s.waitReady(); err != nil {
		t.Fatal(err)
	}
	await.Receive(t, "the first sample of the registry", s.sampled)
	if s.trimmed != nil {
		await.Receive(t, "the first trim of the history", s.trimmed)
	}
	return s
}

// waitAdmin waits until the first administrator exists. Another node may create it.
func (s *Server) waitAdmin(t testing.TB) {
	t.Helper()
	await.True(t, "the administrator exists", func() bool { return !s.srv.Users().Setup.Needed() })
}

func start(t testing.TB, opts ...Option) *Server {
	t.Helper()
	o := options{settings: settings.Default()}
	o.settings.HTTPAddr, o.settings.Auth = "127.0.0.1:0", false
	o.settings.ProbeNetworks = []string{"127.0.0.0/8", "::1"} // tests register made-up addresses
	o.server.Tuning.ActivityInterval = 24 * time.Hour         // tests count commands; see app.Server.Recorder
	o.settings.BackupDir = settings.BackupsOff
	o.server.Tuning.PasswordCost = passwords.MinCost
	o.server.Level = new(slog.LevelVar)
	o.server.Level.Set(slog.LevelWarn)
	o.server.Log = slog.New(slog.NewTextHandler(logTarget(), &slog.HandlerOptions{Level: o.server.Level}))
	for _, f := range opts {
		f(&o)
	}
	ownDir := o.settings.DataDir == settings.Default().DataDir
	if ownDir {
		o.settings.DataDir = t.TempDir()
	}
	onDatabase(t, &o)
	o.server.Tuning.Timeouts = timeouts(&o)
	if ownDir && o.settings.Storage == settings.StorageSQLite {
		if err := sqlitetest.Create(filepath.Join(o.settings.DataDir, "nacre.db")); err != nil {
			t.Fatal(err)
		}
	}
	var trimmed chan struct{}
	if o.settings.Mode != settings.ModeCluster {
		trimmed = make(chan struct{})
		o.server.Tuning.Trimmed = sync.OnceFunc(func() { close(trimmed) })
	}
	sampled := make(chan struct{})
	o.server.Tuning.Sampled = func() { close(sampled) }
	ctx, stop := context.WithCancel(context.Background())
	srv, err := app.New(ctx, o.settings, o.server)
	if err != nil {
		stop()
		t.Fatalf("starting a server: %v", err)
	}
	s := &Server{
		URL: "http://" + srv.Addr(), GRPC: srv.GRPCAddr(), DNS: srv.DNSAddr(), Dir: o.settings.DataDir,
		srv: srv, stop: stop, done: make(chan error, 1), trimmed: trimmed, sampled: sampled,
	}
	go func() { s.done <- srv.Run(ctx) }()
	t.Cleanup(func() {
		if err := s.Stop(); err != nil {
			t.Errorf("the server ended with: %v", err)
		}
		// Let the garbage collector free the stopped server. Package testing keeps the cleanup functions of a parallel
		// test, which refer to `s`, until all tests have ended.
		s.srv = nil
	})
	return s
}

func logTarget() io.Writer {
	if os.Getenv("NACRE_TEST_LOG") == "" {
		return io.Discard
	}
	return os.Stderr
}

// ConsoleURL returns the URL of the console without a trailing slash.
func (s *Server) ConsoleURL() string { return "http://" + s.srv.ConsoleAddr() }

// Delivery returns the server's ledger of listeners.
func (s *Server) Delivery() *delivery.Ledger { return s.srv.Delivery() }

// Configs returns the server's configuration service, for tests that bypass the APIs.
func (s *Server) Configs() *config.Service { return s.srv.Configs() }

// Users returns the server's user service, for tests that bypass the APIs.
func (s *Server) Users() *auth.Service { return s.srv.Users() }

// Naming returns the server's service registry, for tests that bypass the APIs.
func (s *Server) Naming() *naming.Registry { return s.srv.Naming() }

// Notify returns the server's notification service, for tests that bypass the APIs.
func (s *Server) Notify() *notify.Service { return s.srv.Notify() }

// Recorder returns a recorder of the timeline for the test to drive. The server's own one stores nothing.
func (s *Server) Recorder() *incidents.Recorder { return s.srv.Recorder() }

// ReadRecorder returns the recorder of readers. A test server stores reads only when a test calls it.
func (s *Server) ReadRecorder() *readers.Recorder { return s.srv.ReadRecorder() }

// Drafts returns the server's draft service, for tests that bypass the APIs.
func (s *Server) Drafts() *draft.Service { return s.srv.Drafts() }

// Ops returns the operations.
func (s *Server) Ops() *ops.Ops { return s.srv.Ops() }

// Promotions returns the server's service that promotes configurations between stages.
func (s *Server) Promotions() *promote.Service { return s.srv.Promotions() }

// CreateNamespaces creates namespaces that are named after their IDs.
func (s *Server) CreateNamespaces(t testing.TB, ids ...string) {
	t.Helper()
	for _, id := range ids {
		if _, err := s.Ops().Namespaces.Create(t.Context(), s.Ops().System(), ops.NamespaceChange{ID: id, Name: id}, false); err != nil {
			t.Fatalf("create namespace %s: %v", id, err)
		}
	}
}

// UseNamespace makes a namespace exist as an application does, by registering an instance in it. That takes no revision.
func (s *Server) UseNamespace(t testing.TB, id string) {
	t.Helper()
	// The instance sends no heartbeats, and must outlast the test.
	lasting := naming.MetadataOf(map[string]string{"preserved.heart.beat.timeout": "3600000", "preserved.ip.delete.timeout": "3600000"})
	instance := naming.Instance{IP: "127.0.0.1", Port: 1, Weight: 1, Healthy: true, Enabled: true, Metadata: lasting}
	if err := s.Naming().HTTP.Register(naming.Actor{}, naming.Key{Namespace: id, Group: "g", Name: "resident"}, instance); err != nil {
		t.Fatalf("register an instance in %s: %v", id, err)
	}
}

// Propose opens a request as a user, in the namespace of its changes.
func (s *Server) Propose(t testing.TB, user string, n ops.NewRequest) *review.Request {
	t.Helper()
	n.Namespace = n.Changes[0].Key.Namespace
	r, err := s.Ops().Requests.Open(t.Context(), s.Ops().CallerOf(s.Users().User(user), ops.Origin{}), n)
	if err != nil {
		t.Fatal(err)
	}
	return r.Request
}

// Requests returns the requests for approval.
func (s *Server) Requests() *review.Service { return s.srv.Requests() }

// Locks returns the server's lock service, for tests that bypass the APIs.
func (s *Server) Locks() *lock.Service { return s.srv.Locks() }

// Audit returns the server's audit log, for tests that bypass the APIs.
func (s *Server) Audit() *audit.Log { return s.srv.Audit() }

// Routes returns the method and path of each route of the server.
func (s *Server) Routes() []string { return s.srv.Routes() }

// RequestTypes returns the types of the gRPC requests that the server handles.
func (s *Server) RequestTypes() []string { return s.srv.RequestTypes() }

// Stop shuts the server down gracefully and returns the error of its Run. Further calls return nil.
func (s *Server) Stop() error {
	if s.stop == nil {
		return nil
	}
	s.stop()
	s.stop = nil
	select {
	case err := <-s.done:
		return err
	case <-time.After(await.Limit):
		return fmt.Errorf("the server did not stop within %v", await.Limit)
	}
}

func (s *Server) waitReady() error {
	client := &http.Client{Timeout: await.Limit, Transport: &http.Transport{}}
	defer client.CloseIdleConnections()
	err := await.Poll(func() error {
		res, err := client.Get(s.URL + "/readyz")
		if err != nil {
			return err
		}
		defer res.Body.Close()
		if body, _ := io.ReadAll(res.Body); res.StatusCode != http.StatusOK {
			return fmt.Errorf("%d %s", res.StatusCode, body)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("the server was not ready within %v: %w", await.Limit, err)
	}
	return nil
}
