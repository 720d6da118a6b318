// Package upgrade tests clusters in which some nodes run the previous release of Nacre and others the current source.
// The release is built from its git commit. e2e/released opens the data of all releases.
package upgrade

import (
	"os"
	"testing"

	"github.com/nacre-server/nacre/e2e/process"
)

var binary string

func TestMain(m *testing.M) { os.Exit(process.Main(m, &binary)) }
