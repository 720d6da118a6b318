package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/ops"
)

// write writes files into dir. Empty content removes the file.
func write(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, content := range files {
		path := filepath.Join(dir, name)
		err := os.MkdirAll(filepath.Dir(path), 0o700)
		if content == "" {
			err = os.Remove(path)
		} else if err == nil {
			err = os.WriteFile(path, []byte(content), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestApplySyncsNamespaceWithFolder(t *testing.T) {
	t.Parallel()
	s, dir := clitest.NewShell(t, servertest.Start(t).URL), t.TempDir()
	s.Want(0, clitest.Words("put by-hand --content x"))
	s.Want(0, clitest.Words("put orders/app.yaml --content port:1 --desc kept --type text"))
	s.Want(1, []string{"apply", dir}, "has no configurations")
	write(t, dir, map[string]string{"orders/app.yaml": "port: 2\n", "orders/eu/db.yaml": "a: 1\n", "hosts": "h\n"})
	s.Want(4, []string{"apply", dir, "--dry-run"}, "create  DEFAULT_GROUP/hosts", "update  orders/app.yaml", "create  orders/eu:db.yaml")
	s.Want(3, clitest.Words("get hosts"))
	s.Want(0, []string{"apply", dir, "-m", "commit 1"}, "Applied 3 changes.")
	s.Want(0, clitest.Words("get orders/app.yaml -o json"), `"content": "port: 2\n"`, `"desc": "kept"`)
	s.Want(0, clitest.Words("history hosts"), "commit 1")
	s.Want(0, []string{"apply", dir, "--dry-run"}, "3 configurations are unchanged")

	// Without the tag, nothing is pruned.
	write(t, dir, map[string]string{"hosts": ""})
	s.Want(0, []string{"apply", dir, "--prune"}, "mark  orders/app.yaml", "Applied 2 changes.")
	s.Want(0, clitest.Words("get hosts"))
	write(t, dir, map[string]string{"hosts": "h\n"})
	s.Want(0, []string{"apply", dir, "--prune"}, "mark  DEFAULT_GROUP/hosts")
	write(t, dir, map[string]string{"hosts": ""})
	s.Want(0, []string{"apply", dir, "--prune", "-o", "json"}, `"action": "delete"`, `"applied": true`)
	s.Want(3, clitest.Words("get hosts"))
	s.Want(0, clitest.Words("get by-hand"))
}

func TestApplySetsAttributesFromMetadata(t *testing.T) {
	t.Parallel()
	s, dir := clitest.NewShell(t, servertest.Start(t).URL), t.TempDir()
	metadata := "metadata:\n- dataId: a\n  group: g\n  type: text\n  desc: exported\n  configTags: x\n"
	write(t, dir, map[string]string{"g/a": "1", "g/b": "1", "g/c": "1", ".metadata.yml": metadata})
	s.Want(0, []string{"apply", dir, "--prune"}, "Applied 3 changes.")
	s.Want(0, clitest.Words("get g/a -o json"), `"desc": "exported"`, `"x"`, `"apply"`)
	s.Want(0, []string{"apply", dir, "--prune"}, "3 configurations are unchanged")
	s.Want(0, []string{"apply", dir}, "3 configurations are unchanged") // the tag that --prune relies on is kept

	// Attributes that the metadata doesn't list keep their values on the server.
	s.Want(0, clitest.Words("put g/a --content 1 --desc mine --owner shop"))
	s.Want(0, clitest.Words("put g/b --content 1 --desc mine"))
	s.Want(4, []string{"apply", dir, "--dry-run"}, "update  g/a  description changed", "2 configurations are unchanged")
	write(t, dir, map[string]string{"g/b": "2"})
	s.Want(0, []string{"apply", dir}, "Applied 2 changes.")
	s.Want(0, clitest.Words("get g/a -o json"), `"desc": "exported"`, `"owner": "shop"`, `"x"`, `"apply"`)
	s.Want(0, clitest.Words("get g/b -o json"), `"content": "2"`, `"desc": "mine"`, `"apply"`)
	write(t, dir, map[string]string{".metadata.yml": metadata + "  owner: ops\n"})
	s.Want(0, []string{"apply", dir}, "update  g/a  owner changed", "Applied 1 change.")
	write(t, dir, map[string]string{"g/a": ""})
	s.Want(0, []string{"apply", dir, "--prune"}, "delete  g/a")
}

func TestExportedMetadataIsApplied(t *testing.T) {
	t.Parallel()
	s, dir := clitest.NewShell(t, servertest.Start(t).URL), t.TempDir()
	s.Want(0, clitest.Words("put hosts --content h --desc D --owner ops --tag x"))
	s.Want(0, clitest.Words("put g/a.yml --content a:1 --type text --no-validate"))
	s.Want(2, []string{"export", "--out", filepath.Join(dir, "a.zip"), "--metadata"}, "requires a folder")
	s.Want(0, []string{"export", "--out", dir, "--metadata"}, "written    2")
	s.Want(2, []string{"export", "--out", dir, "--metadata", "--group", "g"}, "would replace it")
	s.Want(0, []string{"apply", dir, "--dry-run"}, "2 configurations are unchanged")
	s.Want(0, []string{"apply", dir, "--dry-run", "--root-group", "DEFAULT_GROUP"}, "2 configurations are unchanged")
	s.Want(0, clitest.Words("rm hosts g/a.yml --yes"))
	write(t, dir, map[string]string{"new": "n"})
	s.Want(0, []string{"apply", dir}, "create  DEFAULT_GROUP/hosts", "create  DEFAULT_GROUP/new", "Applied 3 changes.")
	s.Want(0, clitest.Words("get hosts -o json"), `"desc": "D"`, `"owner": "ops"`, `"x"`)
	s.Want(0, clitest.Words("get g/a.yml -o json"), `"type": "text"`)
	write(t, dir, map[string]string{"hosts": "", "new": "", "renamed": "h"})
	s.Want(0, []string{"apply", dir}, "create  DEFAULT_GROUP/renamed")
}

func TestApplyIsAtomic(t *testing.T) {
	t.Parallel()
	s, dir := clitest.NewShell(t, servertest.Start(t).URL), t.TempDir()
	write(t, dir, map[string]string{"a.json": "{}", "b.json": "{", "c": "c"})
	s.Want(1, []string{"apply", dir}, "b.json is not valid json", "Nothing was changed")
	s.Want(0, clitest.Words("ls -q -o json"), "[]")
	s.Want(0, []string{"apply", dir, "--no-validate"}, "Applied 3 changes")
	s.Want(1, []string{"apply", dir, "-n", "prod"}, "namespace prod not found")

	// Someone changes a configuration while the user reads the plan.
	write(t, dir, map[string]string{"a.json": "[]", "c": "d"})
	x := s.InTerminal("apply", dir, "--no-validate")
	x.Await("Apply 2 changes to namespace public?", "")
	s.Want(0, clitest.Words("put c --content theirs"))
	x.Await("[y/N]", "y")
	x.Await("Nothing was applied", "")
	x.Exit(5)
	if got := s.Want(0, clitest.Words("get a.json")); got != "{}" {
		t.Errorf("a.json was changed to %s", got)
	}
}

func TestPruneKeepsSkippedFiles(t *testing.T) {
	t.Parallel()
	s, dir, other := clitest.NewShell(t, servertest.Start(t).URL), t.TempDir(), t.TempDir()
	write(t, dir, map[string]string{"a": "a", "b": "b", "c": "c"})
	s.Want(0, []string{"apply", dir, "--prune"})
	write(t, other, map[string]string{"x": "x"})
	s.Want(1, []string{"apply", other, "--prune"}, "--prune would delete 3 of the 3 configurations", "right folder?")
	s.Want(2, []string{"apply", filepath.Join(dir, "typo"), "--prune"}, "cannot read")
	s.Want(3, clitest.Words("get x"))
	write(t, dir, map[string]string{"b": " \n"}) // a blank file is no deletion
	s.Want(1, []string{"apply", dir, "--prune"}, "b: blank content")
	s.Want(0, clitest.Words("get b"), "b")
	s.Want(0, []string{"apply", other, "--prune", "--force"})
	s.Want(0, clitest.Words("ls -q"), "public/DEFAULT_GROUP/x\n")

	// If the metadata lists only files in folders, top-level files are refused, not deleted.
	write(t, other, map[string]string{"g/a": "1", "g/b": "1"})
	s.Want(0, []string{"apply", other, "--prune"}, "Applied 2 changes.")
	write(t, other, map[string]string{".metadata.yml": "metadata:\n- {dataId: a, group: g, type: text, desc: d}\n"})
	s.Want(1, []string{"apply", other, "--prune"}, "x: not in a group folder")
	s.Want(0, clitest.Words("get x"), "x")
}

func TestApplySplitsManyFilesIntoBatches(t *testing.T) {
	t.Parallel()
	s, dir := clitest.NewShell(t, servertest.Start(t).URL), t.TempDir()
	files := make(map[string]string)
	for i := range 1100 {
		files[fmt.Sprintf("g%d/f%d", i%7, i)] = "x"
	}
	write(t, dir, files)
	x := s.InTerminal("apply", dir)
	x.Await("Apply 1100 changes to namespace public?", "")
	s.Want(0, clitest.Words("put g6/f97 --content x")) // conflicts with the last batch
	x.Await("[y/N]", "y")
	x.Await("1000 of 1100 changes were applied", "")
	x.Exit(1)
	s.Want(0, []string{"apply", dir}, "Applied 99 changes.")
	if n := strings.Count(s.Want(0, clitest.Words("ls -q")), "\n"); n != 1100 {
		t.Errorf("%d configurations", n)
	}
}

func TestApplyDoesNotOpenDuplicateRequests(t *testing.T) {
	t.Parallel()
	const password = "correct horse battery"
	withAuth := servertest.With(func(s *settings.Settings) { s.Auth = true })
	s, dir := clitest.NewShell(t, servertest.Start(t, servertest.AdminPassword(password), withAuth).URL), t.TempDir()
	s.Environ = append(s.Environ, "NACRE_PASSWORD="+password)
	s.Want(0, clitest.Words("put g/a --content 1"))
	write(t, dir, map[string]string{"g/a": "2", "g/b": "1"})
	s.Want(0, []string{"apply", dir, "--request"}, "Opened request 1.")
	s.Want(0, []string{"apply", dir, "--request", "-m", "next commit"}, "Request 1 already has these changes")
	write(t, dir, map[string]string{".metadata.yml": "metadata:\n- dataId: a\n  group: g\n  type: text\n  desc: new\n"})
	s.Want(0, []string{"apply", dir, "--request"}, "Opened request 2.")
	s.Want(0, []string{"apply", dir, "--request"}, "Request 2 already has these changes")
	write(t, dir, map[string]string{"g/b": "2"})
	s.Want(0, []string{"apply", dir, "--request"}, "Opened request 3.")
	s.Want(0, clitest.Words("put g/a --content 3"))
	s.Want(0, []string{"apply", dir, "--request"}, "Opened request 4.") // the earlier requests are out of date
}

func TestApplyDeclaresEarlierMarkWithoutFailingThePipeline(t *testing.T) {
	t.Parallel()
	server, dir := servertest.Start(t, servertest.AdminPassword("correct horse battery")), t.TempDir()
	s := clitest.NewShell(t, server.URL)
	write(t, dir, map[string]string{"g/a": "1"})
	s.Want(0, clitest.Words("put g/a --content 1 --tag git")) // a stored mark without its declaration
	apply := []string{"apply", dir, "--prune", "--name", "git"}
	s.Want(0, append(apply, "--dry-run"), "mark  g/a")

	requireApproval := func(required bool) {
		admin := server.Ops().CallerOf(server.Users().User("nacos"), ops.Origin{})
		if err := server.Ops().Requests.SetPolicy(t.Context(), admin, "public", required); err != nil {
			t.Fatal(err)
		}
	}
	requireApproval(true)
	s.Want(0, apply, "1 configuration is unchanged")
	s.Want(0, append(apply, "--request"), "1 configuration is unchanged")

	requireApproval(false)
	s.Want(0, apply, "Applied 1 change.")
	s.Want(0, clitest.Words("get g/a -o json"), `"apply:git"`)
}
