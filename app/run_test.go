package app

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"reflect"
	"runtime"
	"runtime/pprof"
	"strings"
	"sync"
	"testing"

	"golang.org/x/crypto/bcrypt"

	"github.com/nacre-server/nacre/app/memory"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
)

func testSettings(t *testing.T) settings.Settings {
	s := settings.Default()
	s.HTTPAddr, s.DataDir, s.Auth = "127.0.0.1:0", t.TempDir(), false
	return s
}

// patient is for the single servers of these tests, which can't import servertest.
var patient = Tuning{Timeouts: Timeouts{Write: await.Limit, Part: await.Limit, Stall: await.Limit, HandOver: await.Limit}}

func newTestServer(t *testing.T) *Server {
	t.Helper()
	tuning := Tuning{Fatal: func(err error) { t.Log(err) }, Timeouts: patient.Timeouts}
	srv, err := New(context.Background(), testSettings(t), Options{Log: slog.New(slog.NewTextHandler(io.Discard, nil)), Tuning: tuning})
	if err != nil {
		t.Fatal(err)
	}
	return srv
}

func TestRunWithCanceledContextReturnsNil(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	for range 3 {
		if err := newTestServer(t).Run(ctx); err != nil {
			t.Error(err)
		}
	}
}

func TestRunFailsWhenJournalCannotStart(t *testing.T) {
	t.Parallel()
	srv := newTestServer(t)
	if err := srv.backend.(*embedded).Node.Close(); err != nil { // makes raft's writes fail
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), await.Limit)
	defer cancel()
	err := srv.Run(ctx)
	if ctx.Err() != nil || err == nil {
		t.Errorf("Run went on until it was told to stop, and said: %v", err)
	}
	t.Log(err)
}

// servingLog is a log output that closes `serving` when the server logs that it serves requests.
type servingLog struct{ serving chan struct{} }

func (l servingLog) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte(" msg=serving ")) {
		close(l.serving)
	}
	return len(line), nil
}

// runLikeMain calls Run with the options of the binary, and returns when the server serves requests. stop returns
// after Run.
func runLikeMain(t *testing.T, s settings.Settings) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	log, ended := servingLog{make(chan struct{})}, make(chan error, 1)
	go func() { ended <- Run(ctx, s, Options{Log: slog.New(slog.NewTextHandler(log, nil))}) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := await.Receive(t, "the end of Run", ended); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(stop)
	await.Receive(t, "the server to serve", log.serving)
	return stop
}

func TestLogNamesTheConsoleByItsPublicURL(t *testing.T) {
	t.Parallel()
	s, log := testSettings(t), make(logLines, 100)
	s.ConsoleURL = "https://nacre.example.com/"
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- Run(ctx, s, Options{Log: slog.New(slog.NewTextHandler(log, nil))}) }()
	defer await.Receive(t, "the end of Run", ended)
	defer cancel()
	var said string
	for _, want := range []string{"url=https://nacre.example.com/console/setup/", "console=https://nacre.example.com/ "} {
		for !strings.Contains(said, want) {
			said += await.Receive(t, "a log line with "+want, log)
		}
	}
}

// logLines is a log output that drops the lines for which it has no room.
type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	select {
	case l <- string(line):
	default:
	}
	return len(line), nil
}

func TestRunHashesPasswordsWithDefaultCost(t *testing.T) {
	t.Setenv("NACRE_ADMIN_PASSWORD", "correct horse battery")
	s := testSettings(t)
	stop := runLikeMain(t, s)
	stop()
	stored, err := New(t.Context(), s, Options{Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer stored.Close()
	admin := stored.Users().User("nacos")
	if admin == nil {
		t.Fatal("the administrator was not stored")
	}
	if cost, err := bcrypt.Cost([]byte(admin.Hash)); err != nil || cost != bcrypt.DefaultCost {
		t.Errorf("bcrypt cost is %d (%v), want %d", cost, err, bcrypt.DefaultCost)
	}
}

// TestRunReleasesIdleMemory looks for the goroutine. Package memory tests what it does.
func TestRunReleasesIdleMemory(t *testing.T) {
	name := runtime.FuncForPC(reflect.ValueOf(memory.Release).Pointer()).Name()
	running := func() bool {
		var stacks strings.Builder
		_ = pprof.Lookup("goroutine").WriteTo(&stacks, 2)
		return strings.Contains(stacks.String(), name+"(")
	}
	stop := runLikeMain(t, testSettings(t))
	await.True(t, name+" runs", running)
	stop()
	if running() {
		t.Errorf("%s still runs after Run has returned", name)
	}
}
