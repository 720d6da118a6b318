package backup

import (
	"context"
	"io"
	"path/filepath"
	"testing"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
)

func TestCreateNeedsNoWritableFolder(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	t.Setenv("TMPDIR", missing)
	s := New(Config{
		Clock: clock.System{}, Dir: missing, Configs: &config.Service{Queries: completeHistory{}}, ID: func() string { return "id" },
		Read: func(context.Context, func(journal.Change)) (uint64, error) { return 1, nil },
	})
	archive, size, err := s.Create(t.Context(), CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	if n, err := io.Copy(io.Discard, archive); err != nil || n != size || n == 0 {
		t.Errorf("read %d of %d bytes: %v", n, size, err)
	}
}

// completeHistory is a history of which nothing has expired.
type completeHistory struct{ config.Queries }

func (completeHistory) HistoryExpiry(context.Context) (config.Expiry, error) {
	return config.Expiry{}, nil
}
