package app

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/porttest"
	"github.com/nacre-server/nacre/server/base/settings"
)

func TestTakenPortNamesItsSetting(t *testing.T) {
	t.Parallel()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	env := newEnvironment(settings.Settings{HTTPAddr: taken.Addr().String()}, Options{})
	if _, err := openPorts(env, &keys{}); err == nil || !strings.Contains(err.Error(), "change http-addr") {
		t.Errorf("got %v, want the advice to change http-addr", err)
	}
}

func TestTakenDerivedPortAdvisesAnotherHTTPPort(t *testing.T) {
	t.Parallel()
	offsets := map[string]int{"grpc-addr": settings.GRPCOffset, "peer-addr": settings.PeerOffset, "raft-addr": settings.RaftOffset}
	for setting, offset := range offsets {
		t.Run(setting, func(t *testing.T) {
			port, err := porttest.Free(settings.GRPCOffset, settings.PeerOffset, settings.RaftOffset)
			if err != nil {
				t.Fatal(err)
			}
			taken, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port+offset))
			if err != nil {
				t.Fatal(err)
			}
			defer taken.Close()
			set := settings.Default()
			set.DataDir = t.TempDir()
			set.Mode = settings.ModeCluster
			set.Insecure, set.Auth = true, false
			set.HTTPAddr = fmt.Sprint("127.0.0.1:", port)
			set.Members = []string{set.HTTPAddr}
			want := setting + " follows from the HTTP port, so change http-addr"
			if err := startOnce(t.Context(), set); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		})
	}
}
