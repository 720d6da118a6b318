package process

import (
	"bytes"
	"debug/buildinfo"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// PreviousRelease is the commit of the only release whose nodes may run beside those of the current source.
const PreviousRelease = "2f774220646996e1ef183b7fbd6892bb230f41bf"

var building sync.Mutex

// Release returns the path of the binary of PreviousRelease. It builds the binary only once and keeps it in the
// repository's folder .cache. If the clone doesn't contain the commit, it skips the test.
// `binary` is the current binary, whose build flags it uses.
func Release(t *testing.T, binary string) string {
	t.Helper()
	building.Lock()
	defer building.Unlock()
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	built := filepath.Join(root, ".cache", "released", "nacre-"+PreviousRelease[:12])
	if _, err := os.Stat(built); err == nil {
		return built
	}
	if out, err := command(root, "git", "cat-file", "-e", PreviousRelease+"^{commit}"); err != nil {
		t.Skipf("this clone doesn't have the released commit %s, fetch the whole history to run this test: %s", PreviousRelease[:12], out)
	}
	sources := t.TempDir()
	archive := filepath.Join(sources, "sources.tar")
	if err := os.MkdirAll(filepath.Dir(built), 0o755); err != nil {
		t.Fatal(err)
	}
	// Rename the binary only when it is complete, because another test process may look for it.
	partial := fmt.Sprintf("%s.%d", built, os.Getpid())
	defer os.Remove(partial)
	for _, c := range [][]string{
		{root, "git", "archive", "--output", archive, PreviousRelease},
		{sources, "tar", "-xf", archive},
		// Dependencies get the flags of today's binary, so that they come from the build cache. Only the release's own
		// packages (./...) are compiled, without optimization or debug information.
		{sources, "go", "build", trimpathOf(t, binary), "-gcflags=./...=-N -l -dwarf=false", "-ldflags=-s -w", "-buildvcs=false", "-o", partial, "."},
	} {
		if out, err := command(c[0], c[1], c[2:]...); err != nil {
			t.Fatalf("%s: %v\n%s", strings.Join(c[1:], " "), err, out)
		}
	}
	if err := os.Rename(partial, built); err != nil {
		t.Fatal(err)
	}
	return built
}

// trimpathOf returns the flag -trimpath with the value that a binary was built with.
func trimpathOf(t *testing.T, path string) string {
	info, err := buildinfo.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range info.Settings {
		if s.Key == "-trimpath" {
			return s.Key + "=" + s.Value
		}
	}
	return "-trimpath=false"
}

func command(dir, name string, args ...string) (string, error) {
	c := exec.Command(name, args...)
	c.Dir = dir
	out, err := c.CombinedOutput()
	return string(bytes.TrimSpace(out)), err
}
