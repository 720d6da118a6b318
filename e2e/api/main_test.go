//nacre:test norace
//nacre:test postgres

// Package api tests Nacre's own HTTP API against whole servers. The files whose names start with authz test
// logins and permissions on all APIs.
package api

import (
	"os"
	"testing"

	"github.com/nacre-server/nacre/server/storage/dbtest"
)

// TestMain removes the database server that the tests share if servertest.StorageEnv selects one.
func TestMain(m *testing.M) { os.Exit(dbtest.Main(m)) }
