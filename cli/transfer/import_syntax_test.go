package transfer_test

import (
	"strings"
	"testing"
)

func TestImportSkipsConflictsAndWarnsAboutSlips(t *testing.T) {
	t.Parallel()
	b := newBackend(t)
	files := map[string]string{"g/a.properties": "a=1\n>>>>>>> main\n", "g/b.yml": "password: &hunter2\n"}
	code, stdout, stderr := b.run(t, "import", writeTree(t, files), "--namespace", "dev")
	if code != 1 || len(b.all("dev")) != 1 || strings.Contains(stderr, "hunter2") ||
		!strings.Contains(stdout, "line 2: marker of a merge conflict") || !strings.Contains(stderr, "b.yml: line 1: & at the start") {
		t.Errorf("code %d, imported %v: %s", code, b.all("dev"), stderr)
	}
}
