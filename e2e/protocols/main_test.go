//nacre:test first
//nacre:test mysql
//nacre:test postgres

// Package protocols tests the client protocols against whole servers: Nacos' HTTP APIs v1, v2 and v3, gRPC,
// the MCP registry and the WebSocket feed. The name of each file starts with its protocol.
package protocols

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/nacre-server/nacre/server/storage/dbtest"
)

// TestMain checks that no goroutines are left, apart from those that libraries keep after a server stops.
func TestMain(m *testing.M) {
	goleak.VerifyTestMain(withDatabase{m}, goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*workerPool).Start.func2"),
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.updateServerDate.func1"),
		goleak.IgnoreTopFunction("github.com/hashicorp/memberlist.(*Memberlist).probeNode"),
		goleak.IgnoreTopFunction("github.com/hashicorp/raft.(*deferError).Error"))
}

// withDatabase runs the tests, and then removes the database server that they share if servertest.StorageEnv selects one.
type withDatabase struct{ m *testing.M }

func (w withDatabase) Run() int { return dbtest.Main(w.m) }
