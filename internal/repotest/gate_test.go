package repotest

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// fakeMake records its target, and fails as a linter does if the target is the one in FAIL.
const fakeMake = `#!/bin/sh
echo "$1" >>targets
[ "$1" = "$FAIL" ] || exit 0
echo "app/app.go:1:2: wrong verb"
exit 2
`

func TestGateEndsAtEarlyFailure(t *testing.T) {
	early := []string{"check-generated", "lint", "compile-tests", "build"}
	for i, failing := range early {
		summary, targets, err := runGate(t, failing)
		if err == nil || !slices.Equal(targets, early[:i+1]) {
			t.Errorf("%s fails: the gate ran %q, and returned %v", failing, targets, err)
		}
		for _, want := range []string{"wrong verb", "all steps after", "to repeat what failed:\nmake " + failing + "\n"} {
			if !strings.Contains(summary, want) {
				t.Errorf("%q is missing from:\n%s", want, summary)
			}
		}
	}
}

func TestGateContinuesAfterFailedTests(t *testing.T) {
	summary, all, err := runGate(t, "")
	if err != nil || strings.Contains(summary, "to repeat") {
		t.Fatalf("nothing fails, but the gate returned %v:\n%s", err, summary)
	}
	for failing, command := range map[string]string{"test": "make test RACE=1", "sdk": "make sdk"} {
		summary, targets, err := runGate(t, failing)
		if err == nil || len(targets) != len(all) {
			t.Errorf("%s fails: the gate ran %q, and returned %v", failing, targets, err)
		}
		if !strings.Contains(summary, "to repeat what failed:\n"+command+"\n") {
			t.Errorf("%q is missing from:\n%s", command, summary)
		}
	}
}

// runGate runs a copy of .ci/run with fakeMake, and returns its summary and the targets that it called.
func runGate(t *testing.T, failing string) (summary string, targets []string, exit error) {
	t.Helper()
	gate, err := os.ReadFile(".ci/run")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for name, text := range map[string]string{".ci/run": string(gate), "bin/make": fakeMake, "scripts/setup.sh": "#!/bin/sh\n"} {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	run := exec.CommandContext(t.Context(), "bash", filepath.Join(dir, ".ci/run"))
	run.Env = append(os.Environ(), "PATH="+dir+"/bin:"+os.Getenv("PATH"), "FAIL="+failing)
	out, exit := run.CombinedOutput()
	called, err := os.ReadFile(filepath.Join(dir, "targets"))
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	_, summary, _ = strings.Cut(string(out), "=== summary")
	return summary, strings.Fields(string(called)), exit
}
