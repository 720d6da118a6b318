package servertest

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/server/base/settings"
)

// TestCommandsPrintJSON checks the documented fields that scripts read.
func TestCommandsPrintJSON(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 1, OnOwnHost(), With(func(s *settings.Settings) { s.ClusterSize = 1 }))
	s := c.Nodes[0]
	s.mustPublish(t, "a.yaml", "x: 1")
	dir := t.TempDir()
	for name, text := range map[string]string{"g/a.yaml": "x: 2", "g/b.yaml": "x: 1", "g/empty": ""} {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	run := func(out any, args ...string) int {
		t.Helper()
		var stdout, stderr bytes.Buffer
		code := cli.Main(t.Context(), append(args, "-o", "json", "--server", s.URL), cli.Env{Stdout: &stdout, Stderr: &stderr})
		dec := json.NewDecoder(&stdout)
		dec.DisallowUnknownFields()
		if err := dec.Decode(out); err != nil || dec.More() {
			t.Fatalf("%v: %v; %s", args, err, stderr.String())
		}
		return code
	}
	var state struct {
		ID, Self, Leader, Waiting string
		Voters, Reached, Needed   int
		Members                   []struct {
			ID, Address, Version, State, Role, Why string
			Lag                                    uint64
		}
	}
	if code := run(&state, "cluster", "members"); code != 0 || state.Voters != 1 || len(state.Members) != 1 || state.Members[0].ID != state.Leader {
		t.Errorf("cluster members: exit %d, %+v", code, state)
	}
	var report struct {
		OK     bool
		Checks []struct{ State, Check, Text string }
	}
	if code := run(&report, "doctor"); (code == 0) != report.OK || len(report.Checks) < 5 || (report.Checks[0].State == "error") == report.OK {
		t.Errorf("doctor: exit %d, %+v", code, report)
	}
	type imported struct {
		Source, Server, Namespace string
		DryRun                    bool
		Configs                   []struct{ Group, DataID, Path, State, Result, Reason string }
		Skipped                   []struct{ Path, Kind, Reason string }
	}
	var refused, done imported
	if code := run(&refused, "import", dir, "--namespace=public"); code != 1 || len(refused.Configs) != 2 || refused.Configs[0].State != "conflict" || refused.Configs[0].Result != "" {
		t.Errorf("import with a conflict: exit %d, %+v", code, refused)
	}
	if code := run(&done, "import", dir, "--namespace=public", "--policy=overwrite"); code != 1 || len(done.Configs) != 2 || done.Configs[0].Result != "updated" || done.Configs[1].Result != "created" ||
		len(done.Skipped) != 1 || done.Skipped[0].Path != "g/empty" {
		t.Errorf("import: exit %d, %+v", code, done)
	}
}
