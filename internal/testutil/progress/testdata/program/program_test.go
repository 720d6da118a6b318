package program

import (
	"os/exec"
	"testing"
)

// TestWithProgram is an input of TestCacheRepeatsPackagesThatUsePrograms.
func TestWithProgram(t *testing.T) {
	if err := exec.CommandContext(t.Context(), "true").Run(); err != nil {
		t.Fatal(err)
	}
}
