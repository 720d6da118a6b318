//nacre:test norace
//nacre:test postgres // for gRPC; the HTTP tests run again on MariaDB

package golden

import (
	"os"
	"testing"

	"github.com/nacre-server/nacre/server/storage/dbtest"
)

// TestMain removes the database server that the tests share if servertest.StorageEnv selects one.
func TestMain(m *testing.M) { os.Exit(dbtest.Main(m)) }
