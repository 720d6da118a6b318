package transfer_test

import (
	"archive/zip"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/nacre-server/nacre/cli/internal/clitest"
)

func TestExportNamesReplacedFilesAndKeepsModesAndLinks(t *testing.T) {
	t.Parallel()
	b := newBackend(t)
	for name, content := range map[string]string{"private": "new", "link": "new", "same": "same", "added": "new", "twin": "other"} {
		b.put(t, "dev", "g", name, content)
	}
	before := map[string]string{"g/private": "old", "shared": "old", "g/same": "same", ".metadata.yml": "# by hand"}
	dir := writeTree(t, before)
	for _, err := range []error{
		os.Chmod(filepath.Join(dir, "g/private"), 0o660),
		os.Symlink(filepath.Join(dir, "shared"), filepath.Join(dir, "g/link")),
		os.Symlink("same", filepath.Join(dir, "g/twin")),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	before = readTree(t, dir)
	s := clitest.NewShell(t, b.url)
	export := []string{"export", "-n", "dev", "--out", dir, "--metadata"}

	x := s.InTerminal(export...)
	x.Await("Replace 3 files", "n")
	x.Exit(1)
	if diff := cmp.Diff(before, readTree(t, dir)); diff != "" {
		t.Errorf("a declined export changed the folder (-before +after):\n%s", diff)
	}

	s.Want(1, export, "to be replaced (3)\n  g/private\n  g/link\n  .metadata.yml\n", "g/twin is a link to the file of g/same")
	got := readTree(t, dir)
	delete(got, ".metadata.yml")
	want := map[string]string{"g/private": "new", "g/link": "new", "shared": "new", "g/added": "new", "g/same": "same", "g/twin": "same"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the folder after the export (-want +got):\n%s", diff)
	}
	for name, want := range map[string]string{"g/private": "-rw-rw----", "g/added": "-rw-------", "g/link": "L"} {
		info, err := os.Lstat(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		if got := info.Mode().String(); !strings.HasPrefix(got, want) {
			t.Errorf("%s has the mode %s, want %s", name, got, want)
		}
	}
}

func TestConfigurationsNamedLikeMetadataSurviveExport(t *testing.T) {
	t.Parallel()
	for _, format := range []string{"zip", "unpacked", "folder", "folder with metadata"} {
		t.Run(format, func(t *testing.T) {
			t.Parallel()
			b := newBackend(t)
			for _, group := range []string{"DEFAULT_GROUP", "g"} {
				for _, name := range []string{".metadata.yml", ".meta.yml"} {
					b.put(t, "public", group, name, "name: "+group+name)
				}
			}
			if format != "unpacked" { // a colon in a file's name doesn't stand for itself
				b.put(t, "public", "g", "a:.metadata.yml", "name: nested")
			}
			s := clitest.NewShell(t, b.url)
			out := filepath.Join(t.TempDir(), "out")
			export := []string{"export", "--out", out}
			if strings.HasPrefix(format, "folder") {
				export = append(export, "--format", "folder", fmt.Sprint("--metadata=", format != "folder"))
			}
			s.Want(0, export)
			if format == "unpacked" {
				out = unpack(t, out)
			}
			s.Want(0, []string{"import", out, "-n", "dev"})
			if diff := cmp.Diff(b.all("public"), b.all("dev")); diff != "" {
				t.Errorf("configurations (-exported +imported):\n%s", diff)
			}
		})
	}
}

// unpack returns a folder with the files of a ZIP file.
func unpack(t *testing.T, file string) string {
	t.Helper()
	z, err := zip.OpenReader(file)
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	dir := t.TempDir()
	if err := os.CopyFS(dir, z); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestExportsAreOnlyForTheirOwner(t *testing.T) {
	t.Parallel()
	b := newBackend(t)
	b.put(t, "dev", "g", "a", "password: x")
	dir := writeTree(t, map[string]string{"old.zip": "old"})
	if err := os.Chmod(filepath.Join(dir, "old.zip"), 0o666); err != nil {
		t.Fatal(err)
	}
	s := clitest.NewShell(t, b.url)
	for _, out := range []string{"new.zip", "old.zip", "folder/"} {
		s.Want(0, []string{"export", "-n", "dev", "--force", "--out", dir + "/" + out})
	}
	for _, name := range []string{"new.zip", "old.zip", "folder", "folder/g", "folder/g/a"} {
		info, err := os.Stat(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		if info.Mode()&0o077 != 0 {
			t.Errorf("after the export, %s has the mode %s, want access only for its owner", name, info.Mode())
		}
	}
}

func TestExportKeepsFileThatChangesDuringQuestion(t *testing.T) {
	t.Parallel()
	b := newBackend(t)
	b.put(t, "dev", "g", "a", "new")
	b.put(t, "dev", "g", "b", "new")
	dir := writeTree(t, map[string]string{"g/a": "old"})
	x := clitest.NewShell(t, b.url).InTerminal("export", "-n", "dev", "--out", dir)
	x.Await("Replace 1 file", "")
	if err := os.WriteFile(filepath.Join(dir, "g/b"), []byte("mine"), 0o600); err != nil {
		t.Fatal(err)
	}
	x.Await("[y/N]", "y")
	x.Exit(1)
	if diff := cmp.Diff(map[string]string{"g/a": "new", "g/b": "mine"}, readTree(t, dir)); diff != "" {
		t.Errorf("the folder after the export (-want +got):\n%s", diff)
	}
}
