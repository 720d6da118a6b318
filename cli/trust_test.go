package cli_test

import (
	"crypto/tls"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/tlsconf/securetest"
)

func TestClientCommandsTrustCACert(t *testing.T) {
	resp := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"voters":1,"reached":1,"needed":1}`)
	})
	start := func(left time.Duration) (url, ca string) {
		t.Helper()
		pair := securetest.Files(t, left)
		cert, err := tls.LoadX509KeyPair(pair.Cert, pair.Key)
		if err != nil {
			t.Fatal(err)
		}
		s := httptest.NewUnstartedServer(resp)
		s.Config.ErrorLog = log.New(io.Discard, "", 0)
		s.TLS = &tls.Config{Certificates: []tls.Certificate{cert}}
		s.StartTLS()
		t.Cleanup(s.Close)
		return s.URL, pair.Cert
	}
	url, ca := start(24 * time.Hour)
	expired, old := start(-24 * time.Hour)
	text := filepath.Join(t.TempDir(), "text")
	if err := os.WriteFile(text, []byte("no certificate"), 0o600); err != nil {
		t.Fatal(err)
	}
	byName := strings.Replace(url, "127.0.0.1", "localhost", 1) // the certificate is for 127.0.0.1
	for _, tt := range []struct {
		name   string
		args   []string
		code   int
		stderr string
	}{
		{"its CA", []string{"--server", url, "--ca-cert", ca}, command.ExitOK, ""},
		{"no CA", []string{"--server", url}, command.ExitFail, "--ca-cert FILE or the environment variable SSL_CERT_FILE"},
		{"another name", []string{"--server", byName, "--ca-cert", ca}, command.ExitFail, "a --server address that matches the certificate"},
		{"an expired one", []string{"--server", expired, "--ca-cert", old}, command.ExitFail, "renew the certificate"},
		{"a missing file", []string{"--server", url, "--ca-cert", ca + "x"}, command.ExitUsage, "no such file"},
		{"a file without a certificate", []string{"--server", url, "--ca-cert", text}, command.ExitUsage, "contains no PEM certificate"},
	} {
		code, _, stderr := clitest.Run(t, nil, append([]string{"cluster", "members"}, tt.args...)...)
		if code != tt.code || !strings.Contains(stderr, tt.stderr) || strings.Contains(stderr, "nacre serve") {
			t.Errorf("%s: exit %d: %s", tt.name, code, stderr)
		}
	}
}

func TestAuthErrorsMentionFlagAndEnvVar(t *testing.T) {
	status := http.StatusUnauthorized
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, `{"error":{"kind":"denied","message":"the reason"}}`)
	}))
	defer s.Close()
	for _, tt := range []struct {
		name    string
		status  int
		environ []string
		want    string
	}{
		{"no login", http.StatusUnauthorized, nil, "Set the user with --user and the password in NACRE_PASSWORD."},
		{"a wrong password", http.StatusUnauthorized, []string{"NACRE_PASSWORD=x"}, "Tried to log in as --user anna with the password in NACRE_PASSWORD."},
		{"no permission", http.StatusForbidden, []string{"NACRE_PASSWORD=x"}, "The command ran as --user anna."},
	} {
		status = tt.status
		for _, args := range [][]string{{"cluster", "members"}, {"export", "--namespace", "public", "--out", filepath.Join(t.TempDir(), "x.zip")}, {"watch"}} {
			code, _, stderr := clitest.Run(t, tt.environ, append(args, "--server", s.URL, "--user", "anna")...)
			if code != command.ExitFail || !strings.Contains(stderr, "the reason") || !strings.Contains(stderr, tt.want) {
				t.Errorf("%s: %s: exit %d: %s", tt.name, args[0], code, stderr)
			}
		}
	}
}
