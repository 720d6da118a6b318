package backup

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

func TestBackupsFromTheFutureComeLast(t *testing.T) {
	folder := NewFolder(t.TempDir())
	now := clock.NewFixed(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
	folder.Clock = now
	for name, ahead := range map[string]time.Duration{"old": -time.Hour, "peer": time.Second, "future": 8 * time.Hour} {
		path, at := filepath.Join(folder.Dir(), "nacre-"+name+".gz"), now.Now().Add(ahead)
		if err := os.WriteFile(path, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(path, at, at); err != nil {
			t.Fatal(err)
		}
	}
	files, err := folder.Files()
	var names []string
	for _, f := range files {
		names = append(names, filepath.Base(f.Path))
	}
	if got := strings.Join(names, " "); err != nil || got != "nacre-peer.gz nacre-old.gz nacre-future.gz" || !files[2].Future {
		t.Errorf("%s, %v", got, err)
	}
}
