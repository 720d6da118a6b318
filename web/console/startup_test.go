package console_test

import (
	"bytes"
	"context"
	"log/slog"
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/base/tlsconf/securetest"
)

// settingsFromCommand returns the server settings that result from a command shown on a page.
func settingsFromCommand(t *testing.T, command, environ string) (got settings.Settings) {
	t.Helper()
	words, err := exec.CommandContext(t.Context(), "sh", "-c", "nacre() { printf '%s\\0' \"$@\"; }\n"+command).Output()
	if err != nil {
		t.Fatalf("%v: %s", err, command)
	}
	var said bytes.Buffer
	env := cli.Env{Stdout: &said, Stderr: &said, Environ: []string{environ}, Serve: func(_ context.Context, s settings.Settings, _ *slog.Logger, _ *slog.LevelVar) error {
		got = s
		return nil
	}}
	log := slog.Default()
	defer slog.SetDefault(log)
	if code := cli.Main(t.Context(), strings.Split(strings.TrimRight(string(words), "\x00"), "\x00"), env); code != cli.ExitOK {
		t.Errorf("%d %s\n%s", code, &said, command)
	}
	return got
}

// The test is not parallel, because the commands replace the default logger.
//
//nacre:test programs
func TestAddNodeCommandsKeepServerSettings(t *testing.T) {
	const key = "the key of a cluster in a test"
	files := securetest.Files(t, 365*24*time.Hour)
	s := newSite(t, servertest.With(func(s *settings.Settings) {
		loaded, _, err := settings.Load(settings.Input{Environ: []string{"NACRE_CLUSTER_KEY=" + key}, Flags: map[string]string{
			"auth":      "off",
			"http-addr": "127.0.0.1:0", "grpc-addr": "127.0.0.1:0", "dns-addr": "127.0.0.1:0", "tls-cert-file": files.Cert, "tls-key-file": files.Key, "tls-only": "on", "data-dir": t.TempDir(),
		}})
		if err != nil {
			t.Fatal(err)
		}
		*s = loaded
	}))
	s.url = strings.Replace(s.url, "http:", "https:", 1)
	s.client.Transport.(*http.Transport).TLSClientConfig = files.Client(t)
	s.login()
	page := s.get("/console/cluster/add?this=10.0.0.1:8848&at=10.0.0.2:8848").is(200, "Valid for the address of the new machine: certificate in "+files.Cert)
	this, next := settingsFromCommand(t, codeOf(page.body, "first"), "NACRE_CLUSTER_KEY="+key), settingsFromCommand(t, codeOf(page.body, "next"), "NACRE_CLUSTER_KEY="+key)
	for _, got := range []settings.Settings{this, next} {
		if !got.TLSOnly || got.TLSCertFile != files.Cert || got.TLSKeyFile != files.Key || got.Mode != settings.ModeCluster || len(got.Members) != 2 {
			t.Errorf("it is started with %+v", got)
		}
	}
	if this.GRPCAddr != "127.0.0.1:0" || this.DNSAddr != "127.0.0.1:0" {
		t.Errorf("this server is started with gRPC at %q, and DNS at %q", this.GRPCAddr, this.DNSAddr)
	}
	if next.GRPCAddr != "" || next.DNSAddr != "" {
		t.Errorf("another one is started with gRPC at %q, and DNS at %q", next.GRPCAddr, next.DNSAddr)
	}
}
