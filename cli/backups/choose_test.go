package backups

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
)

func TestRestoreChoosesNewestSavedMemory(t *testing.T) {
	dir := t.TempDir()
	for i, name := range []string{"lost-100-ab.gz", "lost-66.gz", "lost-66-0f.gz", "rescue.gz"} {
		path, written := filepath.Join(dir, name), time.Unix(int64(1e9+60*i), 0)
		if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Chtimes(path, written, written)); err != nil {
			t.Fatal(err)
		}
	}
	for names, want := range map[string]string{
		"rescue.gz":                 "rescue.gz",
		"lost-66.gz lost-66-0f.gz":  "lost-66-0f.gz",
		"lost-66-0f.gz lost-66.gz":  "lost-66-0f.gz",
		"lost-100-ab.gz lost-66.gz": "lost-100-ab.gz",
		"lost-66.gz rescue.gz":      "",
		"lost-66.gz lost-67.gz":     "",
		"":                          "",
	} {
		var files []string
		for name := range strings.FieldsSeq(names) {
			files = append(files, filepath.Join(dir, name))
		}
		chosen, err := chooseFile(files, client.Target{})
		if _, got := filepath.Split(chosen); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v", names, got, err)
		}
	}
}
