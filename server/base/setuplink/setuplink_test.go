package setuplink

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/platform"
)

func TestSecretOf(t *testing.T) {
	for _, c := range []struct{ name, text string }{
		{name: "secret", text: " ABC234\n"},
		{name: "link", text: "http://host:8848/console/setup/ABC234"},
		{name: "link with a query", text: "https://host/nacre/console/setup/ABC234?lang=zh"},
		{name: "JSON log line", text: `{"msg":"no administrator yet","url":"http://host/console/setup/ABC234"}`},
		{name: "log of two starts", text: "url=http://host/console/setup/OLD\nurl=http://host/console/setup/ABC234\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := SecretOf(c.text); got != "ABC234" {
				t.Errorf("SecretOf(%q) = %q, want ABC234", c.text, got)
			}
		})
	}
}

func TestSecretIsFoundOnlyForItsServer(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("other systems don't show a process its own locks")
	}
	for _, c := range []struct {
		name, listener, target string
		stopped, otherMachine  bool
		want                   string
	}{
		{name: "same address", listener: "127.0.0.1:8848", target: "127.0.0.1:8848", want: "secret"},
		{name: "all addresses", listener: "[::]:8848", target: "127.0.0.1:8848", want: "secret"},
		{name: "another port", listener: "127.0.0.1:8848", target: "127.0.0.1:8849"},
		{name: "another loopback address", listener: "127.0.0.1:8848", target: "[::1]:8848"},
		{name: "another host", listener: "[::]:8848", target: "192.0.2.1:8848"},
		{name: "host name", listener: "127.0.0.1:8848", target: "localhost:8848"},
		{name: "stopped server", listener: "127.0.0.1:8848", target: "127.0.0.1:8848", stopped: true},
		{name: "folder of another machine", listener: "127.0.0.1:8848", target: "127.0.0.1:8848", otherMachine: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			must(t, Save(dir, c.listener, "secret"))
			lock, err := os.Create(filepath.Join(dir, lockName))
			must(t, err)
			defer lock.Close()
			if !c.stopped {
				must(t, platform.TryLock(lock))
			}
			if path := filepath.Join(dir, fileName); c.otherMachine {
				b, err := os.ReadFile(path)
				must(t, err)
				must(t, os.WriteFile(path, []byte(strings.Replace(string(b), `"network":"`, `"network":"other-`, 1)), 0o600))
			}
			if got := Find(dir, c.target); got != c.want {
				t.Errorf("Find for %s of a server on %s = %q, want %q", c.target, c.listener, got, c.want)
			}
		})
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
