//nacre:test norace

// Package repotest checks the repository as a whole: imports, tests and documents.
package repotest

import (
	"log"
	"os"
	"testing"
)

// TestMain runs the tests in the top folder, to which all their paths are relative.
func TestMain(m *testing.M) {
	if err := os.Chdir("../.."); err != nil {
		log.Fatal(err)
	}
	os.Exit(m.Run())
}
