package app

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/base/settings"
)

// startOnce creates a server and closes it.
func startOnce(ctx context.Context, set settings.Settings) error {
	s, err := New(ctx, set, Options{Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	return s.Close()
}

func TestStartWaitsForKeyStore(t *testing.T) {
	t.Parallel()
	for _, firstExitCode := range []int{1, 0} { // a pipe hides the failure of its first program
		set := testSettings(t)
		set.MasterKeyCommand = fmt.Sprintf("mkdir '%s' && exit %d; echo '%s'", filepath.Join(t.TempDir(), "asked"), firstExitCode, secret.NewMasterText())
		if err := startOnce(t.Context(), set); err != nil {
			t.Errorf("after the exit code %d: %v", firstExitCode, err)
		}
	}

	set := testSettings(t)
	set.MasterKeyCommand = filepath.Join(t.TempDir(), "missing")
	err := startOnce(t.Context(), set)
	if _, isInvalid := errors.AsType[*settings.Error](err); !isInvalid {
		t.Errorf("a missing program: %v", err)
	}

	set.MasterKeyCommand = "false"
	stopped, stop := context.WithCancel(t.Context())
	stop()
	if err := startOnce(stopped, set); !errors.Is(err, context.Canceled) {
		t.Errorf("a stop during the wait: %v", err)
	}
}

func TestWeakAdminPasswordRefusesOnlyTheFirstStart(t *testing.T) {
	t.Parallel()
	set := testSettings(t)
	start := func(password string) (*Server, error) {
		tuning := Tuning{PasswordCost: bcrypt.MinCost, Timeouts: patient.Timeouts}
		return New(t.Context(), set, Options{Log: slog.New(slog.DiscardHandler), AdminPassword: password, Tuning: tuning})
	}
	if _, err := start("x"); !strings.Contains(fmt.Sprint(err), "NACRE_ADMIN_PASSWORD") {
		t.Fatalf("a first start with a weak password: %v", err)
	}
	for _, password := range []string{"seventeen quiet lighthouses", "x"} {
		s, err := start(password)
		if err != nil {
			t.Fatalf("with the password %q: %v", password, err)
		}
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() { ended <- s.Run(ctx) }()
		await.True(t, "the administrator exists", func() bool { return s.Ready() == nil && !s.users.Setup.Needed() })
		stop()
		if err := await.Receive(t, "the end of Run", ended); err != nil {
			t.Fatal(err)
		}
	}
}

// A publish that waited for the start could overwrite what its sender has since published on another node.
func TestStartingServerRefusesRequests(t *testing.T) {
	t.Parallel()
	s, err := New(t.Context(), testSettings(t), Options{Log: slog.New(slog.DiscardHandler), Tuning: patient})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	client := &http.Client{Timeout: await.Limit, Transport: &http.Transport{DisableKeepAlives: true}}
	expect := func(method, path string, status int, text string) {
		t.Helper()
		req, _ := http.NewRequestWithContext(t.Context(), method, "http://"+s.Addr()+path, nil)
		res, err := client.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		body, _ := io.ReadAll(res.Body)
		if res.StatusCode != status || !strings.Contains(string(body), text) {
			t.Errorf("%s %s: %d %s", method, path, res.StatusCode, body)
		}
	}
	const file, reason = "/nacos/v1/cs/configs?dataId=a&group=g", "the server is starting"
	expect("POST", file+"&content=abandoned", http.StatusServiceUnavailable, reason)
	for _, path := range []string{file, "/", "/readyz", "/readyz?for=reads"} {
		expect("GET", path, http.StatusServiceUnavailable, reason)
	}
	expect("GET", "/livez", http.StatusOK, "ok")
	began := time.Now()
	expect("POST", "/nacos/v1/cs/configs/listener", http.StatusServiceUnavailable, reason)
	if took := time.Since(began); took < time.Second {
		t.Errorf("a poll was refused after only %v", took)
	}
	grpc, err := net.Dial("tcp", s.GRPCAddr())
	if err != nil {
		t.Fatal(err)
	}
	defer grpc.Close()
	_ = grpc.SetDeadline(time.Now().Add(await.Limit))
	if _, err := grpc.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("the gRPC connection wasn't closed: %v", err)
	}

	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	await.Until(t, s.Ready)
	expect("GET", file, http.StatusNotFound, "")
	stop()
	if err := await.Receive(t, "the end of Run", ended); err != nil {
		t.Fatal(err)
	}
}
