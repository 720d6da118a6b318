package manual

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
)

var watchScript = regexp.MustCompile("(?s)```sh watch\n(.*?)```")

func TestWatchScriptMissesNoChangeBeforeItsFirstEvent(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("jq"); err != nil {
		t.Skip("jq is not installed")
	}
	script := watchScript.FindStringSubmatch(read(t, "docs/monitoring.md"))[1]
	server, dir := process.Start(t, withLogins(t)).URL, t.TempDir()
	for name, command := range map[string]string{"load-all": "echo all", "load-one": `printf %s "$1" | jq -r .dataId`} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+command+" >>loaded\n"), 0o700); err != nil {
			t.Fatal(err)
		}
	}

	t.Run("first run", func(t *testing.T) {
		p := startProgram(t, dir, server, script)
		await.True(t, "the script has stored a position", func() bool { return strings.TrimSpace(p.read("position")) != "" })
	})
	mustCall(t, server, http.MethodPut, "/config?dataId=missed", map[string]string{"content": "1"})
	p := startProgram(t, dir, server, script)
	await.True(t, "the script has loaded the change", func() bool { return strings.Contains(p.read("loaded"), "missed\n") })
	if got := p.read("loaded"); got != "all\nmissed\n" {
		t.Errorf("the script loaded %q, want everything once, and then the change", got)
	}
}
