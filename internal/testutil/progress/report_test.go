package main

import (
	"bufio"
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// samples are the tests of each package that the real go test runs.
var samples = map[string]string{
	"good": `
func TestPasses(t *testing.T) { t.Log("quiet"); t.Run("part", func(*testing.T) {}) }
func TestLacksProgram(t *testing.T) { t.Skip("there is no zsh") }
func TestSlow(t *testing.T) { t.Log("reduced for the race detector: TestSlow"); t.Skip("slow") }`,
	"wrong": `
func TestPasses(t *testing.T) { t.Log("quiet") }
func TestFails(t *testing.T) { t.Run("part", func(t *testing.T) { t.Error("got 1, want 2") }) }
func TestCrashes(t *testing.T) { go func() { panic("boom") }(); select {} }`,
	"broken": `
func TestBroken(t *testing.T) { missing() }`,
}

func TestReportOfRealRun(t *testing.T) {
	files := map[string]string{"go.mod": "module " + strings.TrimSuffix(module, "/")}
	for name, tests := range samples {
		files[name+"/a_test.go"] = "package a\nimport \"testing\"" + tests
	}
	run := exec.CommandContext(t.Context(), "go", "test", "-json", "-vet=off", "-count=1", "./...")
	run.Dir = t.TempDir()
	for name, text := range files {
		path := filepath.Join(run.Dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	events, _ := run.CombinedOutput() // two packages fail

	var out strings.Builder
	r := newReport(&out)
	r.expected = len(samples)
	follow(r, bufio.NewReader(bytes.NewReader(events)))

	for _, want := range []string{"FAIL: TestFails/part", "got 1, want 2", "panic: boom", "undefined: missing", "/3 good (", " 3/3 "} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing from:\n%s", want, &out)
		}
	}
	if strings.Contains(out.String(), "quiet") {
		t.Errorf("the output of a passed test is in:\n%s", &out)
	}
	got := slices.Concat(r.passed, r.skipped, r.reduced)
	want := []string{"good 1", "skipped TestLacksProgram: a_test.go:4: there is no zsh", "./good TestSlow"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
