package app

import (
	"errors"
	"log/slog"
	"testing"

	"github.com/nacre-server/nacre/server/base/health"
)

type removedBackend struct{ backend }

func (removedBackend) Removed() bool { return true }
func (removedBackend) Ready() error  { return errors.New("this node was removed") }

func TestExcludedNodeWaitsForNoClients(t *testing.T) {
	t.Parallel()
	s, err := New(t.Context(), testSettings(t), Options{Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if got := s.reconnectWait(); got != health.ReconnectTime {
		t.Errorf("a node that is starting waits %s for its clients, want %s", got, health.ReconnectTime)
	}
	s.backend = removedBackend{s.backend}
	if got := s.reconnectWait(); got != 0 {
		t.Errorf("a removed node waits %s for its clients, want 0", got)
	}
}
