package golden

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/edge/rpc"
	"github.com/nacre-server/nacre/server/ops"
)

func TestRecordedTranscripts(t *testing.T) {
	t.Parallel()
	asNacos := servertest.With(func(s *settings.Settings) { s.MaxMetadata = 1024 })
	for _, name := range []string{"raw", "java3", "java2", "go", "python"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			newGRPCReplay(t, name, servertest.Start(t, asNacos).GRPC).run(nil)
		})
		t.Run(name+" on the port of HTTP", func(t *testing.T) {
			t.Parallel()
			newGRPCReplay(t, name, strings.TrimPrefix(servertest.Start(t, asNacos).URL, "http://")).run(nil)
		})
	}
}

// TestRecordedTranscriptDuringStartup replays requests that were sent before the server was ready.
func TestRecordedTranscriptDuringStartup(t *testing.T) {
	t.Parallel()
	var ready atomic.Bool
	addr := startBareServer(t, &ready)
	newGRPCReplay(t, "starting", addr).run(func(rest []record) {
		if ready.Load() || rest[0].Call != "unary" || !rest[0].fromClient() {
			return
		}
		for _, x := range rest { // ready as of the first successful recorded server check
			if x.Conn == rest[0].Conn && x.Stream == rest[0].Stream && !x.fromClient() {
				ready.Store(x.Type == "ServerCheckResponse")
				return
			}
		}
	})
	if !ready.Load() {
		t.Error("the server never became ready")
	}
}

// startBareServer runs a gRPC server without storage. `ready` controls its readiness.
func startBareServer(t *testing.T, ready *atomic.Bool) (addr string) {
	configs, state := config.New(clock.System{}, config.Options{})
	ledger := delivery.New(delivery.Config{Clock: clock.System{}, Item: state.Get, Revision: state.Revision})
	s := rpc.New(rpc.Config{
		Ops: ops.New(ops.Deps{Configs: configs, Delivery: ledger}), Clock: clock.System{}, Log: slog.New(slog.NewTextHandler(io.Discard, nil)),
		Ready: func() error {
			if !ready.Load() {
				return errors.New("the server is starting")
			}
			return nil
		},
	})
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 2)
	go func() { done <- s.Serve(ln) }()
	go func() { done <- s.Run(context.Background()) }()
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), await.Limit)
		defer cancel()
		if err := s.Shutdown(ctx); err != nil {
			t.Error(err)
		}
		for range 2 {
			if err := <-done; err != nil {
				t.Error(err)
			}
		}
	})
	return ln.Addr().String()
}
