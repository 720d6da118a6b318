package crash

import (
	"bufio"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/tlsconf/securetest"
)

func TestSIGHUPDuringBackupLeavesNoPartialFile(t *testing.T) {
	t.Parallel()
	dir, under := t.TempDir(), make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/nacre/v1/archive" {
			_, _ = io.WriteString(w, `{"ticket":"x","server":"y"}`)
			return
		}
		_, _ = io.WriteString(w, "the begin of it")
		_ = http.NewResponseController(w).Flush()
		close(under)
		<-r.Context().Done()
	}))
	defer server.Close()
	command := exec.CommandContext(t.Context(), binary, "backup", "--dir", dir)
	command.Env = append(os.Environ(), "NACRE_SERVER="+server.URL, "NACRE_PASSWORD=x")
	var said strings.Builder
	command.Stderr = &said
	heard := make(chan os.Signal, 1) // so the child doesn't inherit nohup's SIG_IGN
	signal.Notify(heard, syscall.SIGHUP)
	defer signal.Stop(heard)
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	await.Receive(t, "the request for the backup", under)
	for range 2 { // both the shell and the kernel send one
		if err := command.Process.Signal(syscall.SIGHUP); err != nil {
			t.Log(err) // the process has already exited
		}
	}
	late := time.AfterFunc(await.Limit, func() { _ = command.Process.Kill() })
	defer late.Stop()
	_ = command.Wait()
	if code := command.ProcessState.ExitCode(); code != 1 {
		t.Errorf("it ended with %d: %s", code, &said)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) != 0 {
		t.Errorf("%v stay behind, %v", left, err)
	}
}

// TestSIGHUPReloads checks that after SIGHUP the server still responds, has reloaded its certificate and shuts
// down cleanly.
func TestSIGHUPReloads(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	pair := securetest.Files(t, 24*time.Hour)
	command := exec.CommandContext(t.Context(), binary, "serve", "--http-addr", "127.0.0.1:0", "--log-format", "json", "--data-dir", dir,
		"--auth", "off", "--tls-cert-file", pair.Cert, "--tls-key-file", pair.Key)
	log, err := command.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	heard := make(chan os.Signal, 1)
	signal.Notify(heard, syscall.SIGHUP)
	defer signal.Stop(heard)
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	late := time.AfterFunc(await.Limit, func() { _ = command.Process.Kill() })
	defer late.Stop()
	lines := bufio.NewScanner(log)
	until := func(text string) {
		t.Helper()
		for lines.Scan() {
			if strings.Contains(lines.Text(), text) {
				return
			}
		}
		t.Fatalf("the log ends without %q", text)
	}
	send := func(s syscall.Signal) {
		t.Helper()
		if err := command.Process.Signal(s); err != nil {
			t.Fatal(err)
		}
	}
	until(`"msg":"serving"`)
	for range 2 {
		pair.Renew(t, 48*time.Hour)
		send(syscall.SIGHUP)
		until("new certificate loaded")
		until("certificate files reloaded")
	}
	send(syscall.SIGTERM)
	until(`"msg":"stopped"`)
	if err := command.Wait(); err != nil {
		t.Error(err)
	}
}
