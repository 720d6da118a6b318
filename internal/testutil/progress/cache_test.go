package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestCacheRepeatsPackagesThatUsePrograms(t *testing.T) {
	passedSamples(t, "CACHED=1") // fills the cache
	for setting, want := range map[string][]string{
		"CACHED=1": {"alone 1 cached", "program 1"},
		"CACHED=":  {"alone 1", "program 1"},
	} {
		if got := passedSamples(t, setting); !slices.Equal(got, want) {
			t.Errorf("with %s: got %q, want %q", setting, got, want)
		}
	}
}

// passedSamples tests the packages in testdata with scripts/gotest.sh, and returns its sorted lines about them.
func passedSamples(t *testing.T, setting string) []string {
	t.Helper()
	const dir = "internal/testutil/progress/testdata/"
	passed := filepath.Join(t.TempDir(), "passed")
	run := exec.CommandContext(t.Context(), "bash", "../../../scripts/gotest.sh", "./"+dir+"alone", "./"+dir+"program")
	run.Env = append(os.Environ(), setting, "PASSED="+passed)
	if out, err := run.CombinedOutput(); err != nil {
		t.Fatalf("gotest.sh: %v\n%s", err, out)
	}
	text, err := os.ReadFile(passed)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.ReplaceAll(strings.TrimSpace(string(text)), dir, "")
	return slices.Sorted(strings.SplitSeq(lines, "\n"))
}
